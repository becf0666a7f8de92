/* SPDX-License-Identifier: BSD-3-Clause */
/* Report problems during startup, to the destination that suits how the daemon was started. */
#include "startup_log.h"

#include <stdarg.h>
#include <stdio.h>
#include <syslog.h>

#include "daemon.h"
#include "runtime.h"
#include "io/system/log.h"

/* After a restart in the background, stderr is /dev/null, so use the log. */
void startup_emit(struct daemon *d, const char *text)
{
	if (!restart_has_happened(&d->restarted) || d->options.foreground)
		fprintf(stderr, "qdiskd: %s\n", text);
	else if (daemon_log(d) == 0)
		log_line(LOG_ERR, "%s", text);
}

void startup_log(struct daemon *d, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(d->startup_message, sizeof(d->startup_message), format, ap);
	va_end(ap);
	if (!d->refused_start.since_s)
		startup_emit(d, d->startup_message);
}
