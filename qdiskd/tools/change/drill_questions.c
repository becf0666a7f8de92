/* SPDX-License-Identifier: BSD-3-Clause */
/* What "qdisk-tool drill" asks of qdiskd and of cluster.conf; see helper.h. */
#include "helper.h"

#include <stdio.h>
#include <string.h>

#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "io/config/config.h"
#include "io/fence/session.h"
#include "tools/client/text.h"

#define TIMEOUT_MS  3000u
#define MESSAGE_LEN 640u

int helper_drill(char **args)
{
	char request[MESSAGE_LEN], reply[MESSAGE_LEN];
	int rc;

	(void)snprintf(request, sizeof(request), "drill %.256s %.16s", args[0], args[1]);
	rc = tool_ask(STATUS_SOCKET, request, TIMEOUT_MS, reply, sizeof(reply));
	if (rc < 0) {
		tool_ask_explain(rc, reply, sizeof(reply));
		(void)fputs("absent ", stdout);
	}
	reply[strcspn(reply, "\n")] = '\0';
	tool_text_show(stdout, reply);
	(void)putchar('\n');
	return 0;
}

static void message_ignore(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg, (void)kind, (void)text;
}

int helper_methods_cut_power(char **args)
{
	static struct qd_config config; /* large */
	const struct qd_config_node *node;
	char error[CONFIG_ERROR_LEN];
	struct fence_session *session;
	struct fence_task task;
	unsigned id;
	bool cuts;

	if (!tool_number(args[0], 1, QD_NODE_MAX, &id))
		helper_fail("%s is not a node ID from 1 to %d", args[0], QD_NODE_MAX);
	if (config_load(config_file(), &config, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	node = qd_config_node_of(&config, id);
	if (!node || !node->method_count)
		return 1;
	task = fence_task_of(&config, id, /* self_id */ 0, node->name);
	session = fence_session_new(&task, NULL, message_ignore, NULL);
	if (!session)
		helper_fail("fence agents cannot be run: %m");
	cuts = fence_methods_cut_power(session);
	fence_session_free(session);
	return cuts ? 0 : 1;
}
