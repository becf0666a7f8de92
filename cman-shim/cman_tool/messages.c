/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool: messages on stderr. */
#include "cman_tool.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>

#include "io/system/ipc_owner.h"

__attribute__((format(printf, 1, 0))) static void message_print(const char *format, va_list args)
{
	(void)fprintf(stderr, "%s: ", program_invocation_name);
	(void)vfprintf(stderr, format, args);
	(void)fputc('\n', stderr);
}

void cman_tool_note(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	message_print(format, args);
	va_end(args);
}

int cman_tool_fail(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	message_print(format, args);
	va_end(args);
	return EXIT_FAILURE;
}

int cman_tool_fail_errno(const char *what)
{
	return cman_tool_fail("%s: %s", what, cman_tool_error_text(errno));
}

bool cman_tool_refuse(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	message_print(format, args);
	va_end(args);
	return false;
}

bool cman_tool_refuse_errno(const char *what)
{
	return cman_tool_refuse("%s: %s", what, cman_tool_error_text(errno));
}

int cman_tool_fail_open(int error)
{
	char warning[IPC_WARNING_LEN];

	if (error == EACCES)
		return cman_tool_fail("Cannot open connection to cman, permission denied.");
	if (error == ETIMEDOUT || error == EAGAIN)
		return cman_tool_fail("Cannot open connection to cman: " CMAN_TOOL_HUNG);
	cman_tool_note("Cannot open connection to cman, is it running ?");
	if (ipc_owner_check(IPC_COROSYNC, "cmap", warning) != 0 && warning[0])
		cman_tool_note("%s", warning);
	if (error == ENOENT)
		cman_tool_note("corosync is running without votequorum; add "
			       "\"provider: corosync_votequorum\" to the quorum section of "
			       "corosync.conf and restart corosync");
	return EXIT_FAILURE;
}
