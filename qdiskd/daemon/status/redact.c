/* SPDX-License-Identifier: BSD-3-Clause */
/* Remove possible secrets from the status before an unprivileged user sees it; see server.h. */
#include "server.h"

#include <stdio.h>
#include <string.h>

#define PATH_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/._+-"

void status_redact_command(char command[QD_PROGRAM_LEN])
{
	const size_t length = strspn(command, PATH_CHARACTERS);

	if (command[length] == '\0')
		return;
	if (length > 0 && command[length] == ' ')
		(void)snprintf(command + length, QD_PROGRAM_LEN - length, " ...");
	else
		(void)snprintf(command, QD_PROGRAM_LEN, "...");
}

/* An empty reason means that there is no problem, so it must stay empty. */
static void redact_reason(char reason[QD_FINDING_LEN])
{
	if (reason[0] != '\0')
		(void)snprintf(reason, QD_FINDING_LEN, STATUS_REASON_FOR_ROOT);
}

void status_redact(struct status_snapshot *snapshot)
{
	for (uint32_t i = 0; i < snapshot->heuristic_count; i++)
		status_redact_command(snapshot->heuristic[i].program);
	redact_reason(snapshot->reject_reason);
	redact_reason(snapshot->startup_problem);
	redact_reason(snapshot->check_error);
}
