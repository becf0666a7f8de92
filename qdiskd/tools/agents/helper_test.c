/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-fence-helper -t: test the fence devices for an administrator. */
#include "fence_helper.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/status/server.h"
#include "fence_client.h"
#include "io/config/config.h"
#include "io/corosync/cs.h"
#include "io/fence/trust.h"
#include "io/system/host.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

/* Pacemaker recovers the services only after one of its own devices has fenced the node, whatever
 * qdiskd's methods have done. If Pacemaker cannot be asked now, the test of the methods stands. */
enum fence_outcome fence_helper_test_both(struct fence_session *s)
{
	const enum fence_outcome methods = fence_test(s), devices = fence_pacemaker_test(s);

	if (devices == FENCE_PENDING)
		return methods;
	if (methods == FENCE_FAILED && (devices == FENCE_SUCCEEDED || devices == FENCE_DEGRADED) &&
	    fence_pacemaker_has_own_devices(s))
		return FENCE_DEGRADED;

	/* An answer of fence_qdisk says nothing about the methods for which it stands. */
	if (methods == FENCE_UNDEFINED && devices == FENCE_SUCCEEDED &&
	    !fence_pacemaker_has_own_devices(s))
		return FENCE_UNDEFINED;
	return fence_outcome_worse(methods, devices);
}

/* What "qdisk-tool test-fence" examines. */
struct subject {
	struct qd_config *config; /* cluster.conf; it has no nodes if there is no such file */
	bool pacemaker;		  /* Pacemaker's devices are tested too */
	uint32_t self_id;	  /* 0 if it is not known */
	const char *node;	  /* the only node to test, or NULL */
	unsigned tested, passed;
	bool has_liar; /* a device of a selected node has reported a false success */
};

/* `configured` is false if the node has no method, and Pacemaker's devices were not examined. */
static void verdict_print(const char *name, enum fence_outcome outcome, bool configured)
{
	if (outcome == FENCE_SUCCEEDED)
		(void)printf("%s can be fenced\n", name);
	else if (outcome == FENCE_DEGRADED)
		(void)printf("%s can be fenced, but has lost redundancy\n", name);
	else if (outcome == FENCE_FAILED)
		(void)printf("%s CANNOT BE FENCED from this node\n", name);
	else if (outcome == FENCE_UNDEFINED && !configured)
		(void)printf(
			"%s: NO FENCE METHOD is configured for qdiskd; the node can be fenced only if Pacemaker has a device for it\n",
			name);
	else
		(void)printf("it is NOT KNOWN whether %s can be fenced\n", name);
}

/* Pacemaker does not let a node fence itself if another node can, and often bans a node's device
 * from that node. Its devices for this node are therefore tested only on request. */
static bool tests_pacemaker(const struct subject *t, uint32_t id)
{
	return t->pacemaker && (id != t->self_id || t->node);
}

static bool lacks_pacemaker_device(const struct subject *t, struct fence_session *s)
{
	const struct cib *cib = t->pacemaker ? fence_session_cib(s) : NULL;

	return cib && !cib_has_fencing(cib, fence_session_cib_node(s));
}

/* Return true, and say so, if a device of the node has reported a false success. It would pass a test. */
static bool false_success_print(const struct fence_task *task)
{
	struct fence_session *s =
		fence_helper_session_new(task, NULL, fence_helper_note_print, NULL);
	char devices[STATUS_DEVICES_LEN];
	const bool revoked = s && fence_trust_is_revoked(s, devices, sizeof(devices));

	if (revoked)
		(void)printf(
			"%s CANNOT BE FENCED RELIABLY: its fence device (%s) has reported a false success; correct it, and prove it with 'qdisk-tool drill %s' on another node\n",
			task->name, devices[0] ? devices : "name unknown", task->name);
	fence_session_free(s);
	return revoked;
}

/* Test the devices of one node, and report the outcome to the daemon. */
static void node_test(struct subject *t, uint32_t id, const char *name)
{
	const struct qd_config_node *node = qd_config_node_of(t->config, id);
	const bool methods = node && node->method_count;
	const struct fence_task task = fence_task_of(t->config, id, 0, name);
	char problem[STATUS_REASON_LEN] = "", id_text[16];
	enum fence_outcome outcome = FENCE_FAILED;
	struct fence_session *s;
	const bool has_lied = false_success_print(&task);
	bool lacks_device;

	t->has_liar |= has_lied;
	if (t->pacemaker && !tests_pacemaker(t, id) && !methods)
		return;
	s = fence_helper_session_new(&task, NULL, fence_helper_note_print, problem);
	if (s && tests_pacemaker(t, id))
		outcome = methods ? fence_helper_test_both(s) : fence_pacemaker_test(s);
	else if (s)
		outcome = fence_test(s);
	lacks_device = s && !methods && outcome == FENCE_UNDEFINED && lacks_pacemaker_device(t, s);
	if (!has_lied)
		verdict_print(s && !node ? fence_session_cib_name(s) : name,
			      lacks_device ? FENCE_FAILED : outcome, methods || t->pacemaker);
	fence_session_free(s);
	(void)snprintf(id_text, sizeof(id_text), "%u", id);

	/* Methods that cannot be tested are assumed to work, which ends an earlier problem. */
	fence_client_tested(STATUS_SOCKET, id_text,
			    methods && outcome == FENCE_UNDEFINED ? FENCE_SUCCEEDED : outcome,
			    problem);
	t->tested++;
	t->passed += outcome == FENCE_SUCCEEDED;
}

/* A node can be named as in corosync.conf, as in Pacemaker, or by its ID. */
static bool is_selected(const struct subject *t, const struct cib *cib, uint32_t id,
			const char *name)
{
	const struct cib_node *entry = cib_node_find(cib, id, name);
	unsigned number;

	return !t->node || strcmp(t->node, name) == 0 ||
	       (entry && strcmp(t->node, entry->name) == 0) ||
	       (tool_number(t->node, 1, QD_NODE_MAX, &number) && number == id);
}

static int nodes_test(struct subject *t, const char *file)
{
	static struct qd_cs_config corosync; /* large */
	static struct cib cib;		     /* large */
	char error[CONFIG_ERROR_LEN];

	if (t->pacemaker &&
	    (cib_read(CIB_FILE, &cib, error, sizeof(error)) != 0 ||
	     cs_config_read(FENCE_HELPER_COROSYNC_MS, &corosync, error, sizeof(error)) != 0)) {
		if (!file || cib.exceeds != CIB_LIMIT_NONE)
			return tool_error(TOOL_CONFIG, "%s", error);
		t->pacemaker = false;
	}
	t->self_id = corosync.node_id;
	for (uint32_t i = 0; i < (file ? t->config->node_count : corosync.node_count); i++) {
		const uint32_t id = file ? t->config->node[i].node_id : corosync.node[i].node_id;
		const char *name = file ? t->config->node[i].name : corosync.node[i].name;

		if (is_selected(t, &cib, id, name))
			node_test(t, id, name);
	}
	if (!t->tested)
		return tool_error(TOOL_NO, "%s: no such node in %s", t->node ? t->node : "all",
				  file ? file : CONFIG_COROSYNC);
	return t->passed == t->tested && !t->has_liar ? TOOL_OK : TOOL_NO;
}

int fence_helper_test_fence(struct qd_config *config, const char *file, const char *node)
{
	struct subject t = { .config = config,
			     .pacemaker = !file && access(CIB_FILE, F_OK) == 0,
			     .node = node };
	char error[CONFIG_ERROR_LEN];

	if (!file && (getenv("COROSYNC_CLUSTER_CONFIG_FILE") || access(CONFIG_FILE, F_OK) == 0))
		file = config_file();
	if (!file && !t.pacemaker && host_is_proxmox())
		return tool_error(TOOL_CONFIG,
				  "there is no fence device to test, and none is needed: "
				  "the HA manager of Proxmox VE fences nodes by itself");
	if (!file && !t.pacemaker)
		return tool_error(
			TOOL_CONFIG,
			"there is no fence device to test: this node has neither " CONFIG_FILE
			" nor a configuration of Pacemaker");
	if (file && config_load(file, config, error, sizeof(error)) != 0)
		return tool_error(TOOL_CONFIG, "%s", error);
	return nodes_test(&t, file);
}
