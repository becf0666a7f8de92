/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool leave: undo what join did, in the opposite order. */
#include "cman_tool.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "io/system/clock.h"

/*
 * Wait until the corosync process (a pidfd) has exited. It is not enough that corosync has
 * stopped responding, because an immediate `cman_tool join` would still find the process.
 */
static int await_end(const struct cman_tool_options *o, int corosync, uint64_t deadline_ms)
{
	const uint64_t now_ms = clock_now_ms();
	int limit_ms = deadline_ms > now_ms ? (int)(deadline_ms - now_ms) : 0;

	if (deadline_ms == 0)
		limit_ms = o->wait ? -1 : (int)CMAN_TOOL_CONFIRM_MS;
	if (corosync < 0 || cman_tool_service_await_end(corosync, limit_ms) == 0)
		return EXIT_SUCCESS;
	(void)fputs("Timed-out waiting for cluster\n", stderr);
	return CMAN_TOOL_TIMED_OUT;
}

static bool is_only_member(cman_handle_t handle)
{
	cman_extra_info_t info;

	return cman_tool_info(handle, &info) && info.ei_members == 1;
}

static int shut_down(cman_handle_t handle, const struct cman_tool_options *o)
{
	const bool had_qdiskd = cman_tool_service_runs("qdiskd");
	const bool hands_over = had_qdiskd && !is_only_member(handle);
	int code, flags = o->leave_forced ? CMAN_SHUTDOWN_ANYWAY : 0;

	/*
	 * Stop qdiskd first. It hands over the master role and withdraws its vote, so that no other
	 * node has to wait for this one. If it fails to exit in time, it has still withdrawn its
	 * vote, so the node leaves regardless. The only member asks corosync first instead, because a
	 * refusal would otherwise cost it its quorum.
	 */
	if (hands_over)
		(void)cman_tool_service_stop(o, "qdiskd");
	if (o->leave_removed) {
		flags |= CMAN_SHUTDOWN_REMOVED;
		cman_tool_note("remove does not lower the expected votes with corosync 3; "
			       "delete this node from the other nodes' configuration");
	}
	if (cman_shutdown(handle, flags) == 0) {
		if (had_qdiskd && !hands_over)
			(void)cman_tool_service_stop(o, "qdiskd");
		return EXIT_SUCCESS;
	}
	code = cman_tool_fail_errno("Error leaving cluster");
	if (hands_over) /* the node remains a member, so it needs qdiskd again */
		(void)cman_tool_service_start(o, "qdiskd");
	return code;
}

int cman_tool_leave(cman_handle_t handle, const struct cman_tool_options *o)
{
	const uint64_t deadline_ms = cman_tool_deadline(o);
	int corosync, code;

	if (!o->leave_forced && cman_tool_pacemaker_runs()) {
		cman_tool_note("Error leaving cluster: %s", cman_tool_error_text(EBUSY));
		return cman_tool_fail("Pacemaker is running; run 'systemctl stop pacemaker' first");
	}
	corosync = cman_tool_service_find("corosync");
	code = shut_down(handle, o);
	if (code == EXIT_SUCCESS)
		code = await_end(o, corosync, deadline_ms);
	if (corosync >= 0)
		(void)close(corosync);
	return code;
}
