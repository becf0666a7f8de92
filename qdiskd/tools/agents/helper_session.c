/* SPDX-License-Identifier: BSD-3-Clause */
/* What the modes of qdisk-fence-helper share; see fence_helper.h. */
#include "fence_helper.h"

#include <stdio.h>

#include "daemon/status/server.h"
#include "fence_client.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

static bool heartbeat_fetch(const struct fence_task *task, struct fence_heartbeat *ret)
{
	char id[16];

	/* cluster.conf and the CIB may have other names than corosync.conf. */
	(void)snprintf(id, sizeof(id), "%u", task->node_id);
	return fence_client_heartbeat(STATUS_SOCKET, id, &ret->incarnation, &ret->sequence);
}

struct fence_session *fence_helper_session_new(const struct fence_task *task, const char *path,
					       fence_msg_fn note, void *arg)
{
	struct fence_session *s = fence_session_new(task, path, note, arg);

	if (s)
		s->heartbeat = heartbeat_fetch;
	else
		(void)tool_error(TOOL_NO, "fence agents cannot be run: %m");
	return s;
}

void fence_helper_note_print(void *arg, enum fence_msg kind, const char *text)
{
	char *problem = arg;

	if (kind == FENCE_MSG_PROBLEM && problem && !problem[0])
		(void)snprintf(problem, STATUS_REASON_LEN, "%s", text);
	if (kind != FENCE_MSG_STEP && kind != FENCE_MSG_REASON && kind != FENCE_MSG_OUTPUT)
		return;
	(void)puts(text);
	(void)fflush(stdout);
}
