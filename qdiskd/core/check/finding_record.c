/* SPDX-License-Identifier: BSD-3-Clause */
/* The records in which helper programs report findings; see check_finding_parse(). */
#include "config_check.h"

#include <stdio.h>
#include <string.h>

/* Copy the next field, truncated to `size` bytes, and advance *at to the field after it. */
static void field_take(const char **at, char *ret_text, size_t size)
{
	const size_t length = strcspn(*at, "\t");

	(void)snprintf(ret_text, size, "%.*s", (int)length, *at);
	*at += length + ((*at)[length] == '\t');
}

bool check_finding_parse(const char *line, struct check_finding *ret)
{
	char severity[16];

	field_take(&line, severity, sizeof(severity));
	field_take(&line, ret->name, sizeof(ret->name));
	field_take(&line, ret->text, sizeof(ret->text));
	field_take(&line, ret->remedy, sizeof(ret->remedy));
	if (strcmp(severity, "error") == 0)
		ret->severity = QD_SEV_ERROR;
	else if (strcmp(severity, "warning") == 0)
		ret->severity = QD_SEV_WARNING;
	else
		return false;
	return ret->name[0] && ret->text[0];
}

void check_add_record(struct check_report *r, const char *line)
{
	struct check_finding f;

	if (check_finding_parse(line, &f))
		check_add_finding(r, f.severity, f.name, f.remedy, "%s", f.text);
	else
		check_add_finding(r, QD_SEV_WARNING, "agent-metadata", "", "%s", line);
}
