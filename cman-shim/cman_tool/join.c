/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool join: generates corosync.conf, starts corosync and qdiskd, and optionally waits. */
#include "conf.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "io/system/clock.h"

/*
 * corosync needs about a second after its start before it responds, and longer on a busy machine.
 */
#define COROSYNC_START_TIMEOUT_MS 20000u
#define POLL_INTERVAL_MS	  100

/* Connect to the corosync that was just started. Return NULL, with errno set, if that fails. */
static cman_handle_t await_corosync(uint64_t limit_ms)
{
	const uint64_t end_ms = clock_now_ms() + limit_ms;
	cman_handle_t handle;

	while (!(handle = cman_admin_init(NULL)) && errno == ECONNREFUSED &&
	       clock_now_ms() < end_ms)
		clock_pause(POLL_INTERVAL_MS);
	return handle;
}

static int start(const struct cman_tool_options *o, const struct cman_tool_conf *conf,
		 cman_handle_t *ret_handle)
{
	if (cman_tool_service_start(o, "corosync") != 0)
		return EXIT_FAILURE;
	*ret_handle = await_corosync(COROSYNC_START_TIMEOUT_MS);
	if (!*ret_handle)
		return cman_tool_fail(
			"corosync was started but does not respond: %s; check its log",
			cman_tool_error_text(errno));
	if (conf->has_device && !cman_tool_start_qdiskd(*ret_handle, o))
		return EXIT_FAILURE;
	return EXIT_SUCCESS;
}

/* Fail if corosync is already running, or if this user may not start it. Return the exit code. */
static int check_can_join(void)
{
	cman_handle_t handle;

	if (geteuid() != 0)
		return cman_tool_fail_open(EACCES);
	handle = cman_admin_init(NULL);
	if (!handle && errno == ECONNREFUSED)
		return EXIT_SUCCESS;
	if (!handle)
		return cman_tool_fail_open(errno);
	(void)cman_finish(handle);
	return cman_tool_fail("Node is already active");
}

int cman_tool_join(const struct cman_tool_options *o)
{
	static struct cman_tool_conf conf; /* large */
	const uint64_t deadline_ms = cman_tool_deadline(o);
	cman_handle_t handle = NULL;
	int code = check_can_join();

	if (code != EXIT_SUCCESS)
		return code;
	if (!cman_tool_conf_make(o, &conf) || (conf.has_device && !cman_tool_disk_is_usable(o)))
		return cman_tool_fail("Not joining, configuration is not valid");
	if (!cman_tool_conf_install(o, &conf))
		return EXIT_FAILURE;
	code = start(o, &conf, &handle);
	if (code != EXIT_SUCCESS) {
		(void)cman_tool_service_stop(o, "corosync");
		cman_tool_conf_restore(&conf);
	} else if (o->wait || o->wait_quorate) {
		code = cman_tool_await(handle, o->wait_quorate, deadline_ms);
	}
	if (handle)
		(void)cman_finish(handle);
	return code;
}
