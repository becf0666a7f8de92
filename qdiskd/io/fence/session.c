/* SPDX-License-Identifier: BSD-3-Clause */
/* The context of a series of fencing commands. See session.h. */
#include "session.h"

#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/config.h"

/* SIGPIPE means that the daemon has died and can no longer authorize another attempt. */
static const int stop_signals[] = { SIGTERM, SIGINT, SIGHUP, SIGPIPE };

struct fence_session *fence_session_new(const struct fence_task *task, const char *path,
					fence_msg_fn on_message, void *arg)
{
	struct fence_session *s = calloc(1, sizeof(*s));

	if (!s || runner_open(&s->runner, NULL) != 0) {
		free(s);
		return NULL;
	}
	if (path)
		(void)snprintf(s->runner.path, sizeof(s->runner.path), "PATH=%s", path);
	s->task = *task;
	s->on_message = on_message;
	s->arg = arg;
	return s;
}

void fence_session_free(struct fence_session *s)
{
	if (!s)
		return;
	runner_close(&s->runner);
	cib_done(&s->cib);
	free(s);
}

void fence_signals_defer(void)
{
	sigset_t set;

	(void)sigemptyset(&set);
	for (size_t i = 0; i < sizeof(stop_signals) / sizeof(stop_signals[0]); i++)
		(void)sigaddset(&set, stop_signals[i]);
	(void)sigprocmask(SIG_BLOCK, &set, NULL); /* cannot fail: the arguments are valid */
}

void fence_caller_outlive(void)
{
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGPIPE);
	(void)sigprocmask(SIG_BLOCK, &set, NULL); /* cannot fail: the arguments are valid */
}

bool fence_stop_requested(void)
{
	sigset_t pending;

	if (sigpending(&pending) != 0)
		return false;
	for (size_t i = 0; i < sizeof(stop_signals) / sizeof(stop_signals[0]); i++) {
		if (sigismember(&pending, stop_signals[i]) == 1)
			return true;
	}
	return false;
}

bool fence_is_unwanted(void)
{
	struct pollfd output = { .fd = STDOUT_FILENO };

	return fence_stop_requested() || (poll(&output, 1, 0) > 0 && (output.revents & POLLERR));
}

void fence_log(const struct fence_session *s, enum fence_msg kind, const char *format, ...)
{
	char text[FENCE_MSG_LEN];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* truncation is harmless */
	va_end(ap);
	s->on_message(s->arg, kind, text);
}

void fence_log_output(const struct fence_session *s, const char *agent, const char *args,
		      const struct runner_result *result)
{
	char line[RUNNER_TAIL + 1];

	fence_last_lines(result, args, line);
	if (line[0])
		fence_log(s, FENCE_MSG_OUTPUT, "agent %s output: %s", agent, line);
}

const struct cib *fence_session_cib(struct fence_session *s)
{
	char error[CONFIG_ERROR_LEN] = "";

	if (!s->cib_tried && access(s->task.cib_path, F_OK) == 0) {
		s->cib_valid = cib_read(s->task.cib_path, &s->cib, error, sizeof(error)) == 0;
		if (!s->cib_valid)
			fence_log(s, FENCE_MSG_REASON, "%s", error);
	}
	s->cib_tried = true;
	return s->cib_valid ? &s->cib : NULL;
}

enum cib_limit fence_session_cib_exceeds(struct fence_session *s)
{
	return fence_session_cib(s) ? CIB_LIMIT_NONE : s->cib.exceeds;
}

const struct cib_node *fence_session_cib_node(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	return cib ? cib_node_find(cib, s->task.node_id, s->task.name) : NULL;
}

const char *fence_session_cib_name(struct fence_session *s)
{
	const struct cib_node *node = fence_session_cib_node(s);

	return node ? node->name : s->task.name;
}

uint64_t fence_operation_limit_ms(struct fence_session *s)
{
	return cib_operation_limit_ms(fence_session_cib(s), fence_session_cib_node(s),
				      s->task.base_timeout_ms);
}
