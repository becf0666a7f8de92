/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-fence-helper: the helper program that runs fence agents and Pacemaker's tools.
 *
 *	qdisk-fence-helper --task NAME		run a task for qdiskd; see io/fence/task.h
 *	qdisk-fence-helper -t [FILE [NODE]]	test fence devices for 'qdisk-tool test-fence'
 *	qdisk-fence-helper --wait-unfenced	wait until this node is unfenced, for qdisk-unfence.service
 *
 * The last two forms exit with the statuses of qdisk-tool. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/config.h"
#include "io/corosync/cs.h"
#include "io/fence/session.h"
#include "io/fence/trust.h"
#include "fence_client.h"
#include "tools/client/exit_status.h"
#include "io/pacemaker/survey.h"
#include "io/pacemaker/tools.h"
#include "io/system/guests.h"
#include "io/system/host.h"
#include "daemon/status/server.h"
#include "io/system/clock.h"
#include "io/system/host.h"
#include "tools/client/text.h"

#define COROSYNC_TIMEOUT_MS 3000u
#define UNFENCED_POLL_MS    200

static bool heartbeat_fetch(const struct fence_task *task, struct fence_heartbeat *ret)
{
	char id[16];

	/* cluster.conf and the CIB may have other names than corosync.conf. */
	(void)snprintf(id, sizeof(id), "%u", task->node_id);
	return fence_client_heartbeat(STATUS_SOCKET, id, &ret->incarnation, &ret->sequence);
}

static struct fence_session *session_new(const struct fence_task *task, const char *path,
					 fence_msg_fn note, void *arg)
{
	struct fence_session *s = fence_session_new(task, path, note, arg);

	if (s)
		s->heartbeat = heartbeat_fetch;
	else
		(void)tool_error(TOOL_NO, "fence agents cannot be run: %m");
	return s;
}

/* ---- Tasks of the daemon ---- */

static void note_send(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	(void)printf("%c %s\n", (char)kind, text);
	(void)fflush(stdout);
}

static enum fence_outcome task_methods(struct fence_session *s)
{
	fence_signals_defer();
	return fence_methods(s);
}

static enum fence_outcome task_wake(struct fence_session *s)
{
	const int code = pacemaker_wake(&s->runner, s->task.base_timeout_ms);

	if (code == PACEMAKER_NOT_RUNNING || code == PACEMAKER_NOT_INSTALLED)
		return FENCE_UNDEFINED;
	return code == 0 ? FENCE_SUCCEEDED : FENCE_FAILED;
}

static enum fence_outcome task_survey(struct fence_session *s)
{
	struct survey survey = { .state = SURVEY_ABSENT };
	char text[FENCE_MSG_LEN];

	if (access(s->task.cib_path, F_OK) == 0)
		survey = survey_take(&s->runner, fence_session_cib(s));
	if (survey.state != SURVEY_ABSENT)
		survey.cib_exceeds = fence_session_cib_exceeds(s);
	if (survey.state == SURVEY_ABSENT && host_is_proxmox())
		survey.guests = guests_find(GUESTS_LRM_PID_FILE);
	survey_format(&survey, text, sizeof(text));
	fence_log(s, FENCE_MSG_SURVEY, "%s", text);
	return FENCE_SUCCEEDED;
}

static enum fence_outcome task_links(struct fence_session *s)
{
	qd_mask down[CS_LINKS_MAX];
	char text[FENCE_MSG_LEN] = "";

	if (cs_links_down(down) != 0)
		return FENCE_FAILED;
	for (unsigned link = 0; link < CS_LINKS_MAX; link++)
		qd_text_add(text, sizeof(text), "%llx ", (unsigned long long)down[link]);
	fence_log(s, FENCE_MSG_RESULT, "%s", text);
	return FENCE_SUCCEEDED;
}

/* Pacemaker recovers the services only after one of its own devices has fenced the node, whatever
 * qdiskd's methods have done. If Pacemaker cannot be asked now, the test of the methods stands. */
static enum fence_outcome task_test_both(struct fence_session *s)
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

/* An administrator may have unfenced the node since the daemon's last attempt. */
static enum fence_outcome task_unfence(struct fence_session *s)
{
	if (access(FENCE_UNFENCED_FILE, F_OK) == 0)
		return FENCE_SUCCEEDED;
	return fence_unfence(s, /* leave_to_pacemaker */ true);
}

static enum fence_outcome task_access(struct fence_session *s)
{
	const enum fence_outcome outcome = fence_own_access(s, NULL);

	if (outcome != FENCE_UNDEFINED)
		return outcome;
	return fence_pacemaker_is_fencing(s) ? FENCE_PENDING : fence_pacemaker_keys(s);
}

static enum fence_outcome task_run(struct fence_session *s, const char *name)
{
	static const struct {
		const char *name;
		enum fence_outcome (*run)(struct fence_session *s);
	} tasks[] = {
		{ FENCE_TASK_HISTORY, fence_pacemaker_history },
		{ FENCE_TASK_METHODS, task_methods },
		{ FENCE_TASK_WAIT, fence_pacemaker_wait },
		{ FENCE_TASK_ACCEPT, fence_pacemaker_accept },
		{ FENCE_TASK_PACEMAKER, fence_pacemaker_request },
		{ FENCE_TASK_WAKE, task_wake },
		{ FENCE_TASK_SURVEY, task_survey },
		{ FENCE_TASK_LINKS, task_links },
		{ FENCE_TASK_TEST_METHODS, fence_test },
		{ FENCE_TASK_TEST_PACEMAKER, fence_pacemaker_test },
		{ FENCE_TASK_TEST_BOTH, task_test_both },
		{ FENCE_TASK_PROBE_DEVICE, fence_probe_device },
		{ FENCE_TASK_PROBE_PING, fence_probe_ping },
		{ FENCE_TASK_PROBE_RACE, fence_probe_race },
		{ FENCE_TASK_PROBE_NETWORK, fence_probe_network },
		{ FENCE_TASK_PROBE_PACEMAKER, fence_probe_pacemaker },
		{ FENCE_TASK_PROBE_HISTORY, fence_pacemaker_progress },
		{ FENCE_TASK_UNFENCE, task_unfence },
		{ FENCE_TASK_ACCESS, task_access },
		{ FENCE_TASK_TRUST_REVIEW, fence_trust_review },
		{ FENCE_TASK_TRUST_REVOKE, fence_trust_revoke },
		{ FENCE_TASK_TRUST_RESTORE, fence_trust_restore },
	};

	for (size_t i = 0; i < sizeof(tasks) / sizeof(tasks[0]); i++) {
		if (strcmp(tasks[i].name, name) == 0)
			return tasks[i].run(s);
	}
	fence_log(s, FENCE_MSG_PROBLEM, QDISK_FENCE " does not know the task '%s'", name);
	return FENCE_FAILED;
}

static enum fence_outcome task_main(struct qd_config *config, const char *name)
{
	enum fence_outcome outcome = FENCE_FAILED;
	struct fence_session *s = NULL;
	struct fence_task task;
	char *description = NULL;
	size_t size = 0;

	if (getdelim(&description, &size, '\0', stdin) > 0 &&
	    fence_task_parse(description, config, &task) == 0)
		s = session_new(&task, getenv("PATH"), note_send, NULL);
	else
		note_send(NULL, FENCE_MSG_PROBLEM, QDISK_FENCE " cannot parse its task");
	if (s) {
		s->periodic = true;
		outcome = task_run(s, name);
	}
	fence_session_free(s);
	free(description);
	return outcome;
}

/* ---- The test for an administrator ---- */

/* Print a progress message, the reason for a failure or an agent's output. If `arg` is not NULL,
 * it is a buffer of STATUS_REASON_LEN bytes that receives the first problem reported. */
static void note_print(void *arg, enum fence_msg kind, const char *text)
{
	char *problem = arg;

	if (kind == FENCE_MSG_PROBLEM && problem && !problem[0])
		(void)snprintf(problem, STATUS_REASON_LEN, "%s", text);
	if (kind != FENCE_MSG_STEP && kind != FENCE_MSG_REASON && kind != FENCE_MSG_OUTPUT)
		return;
	(void)puts(text);
	(void)fflush(stdout);
}

/* What "qdisk-tool test-fence" examines. */
struct subject {
	struct qd_config *config; /* cluster.conf; it has no nodes if there is no such file */
	bool pacemaker;		  /* Pacemaker's devices are tested too */
	uint32_t self_id;	  /* 0 if it is not known */
	const char *node;	  /* the only node to test, or NULL */
	unsigned tested, passed;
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

/* Test the devices of one node, and report the outcome to the daemon. */
static void node_test(struct subject *t, uint32_t id, const char *name)
{
	const struct qd_config_node *node = qd_config_node_of(t->config, id);
	const bool methods = node && node->method_count;
	const struct fence_task task = fence_task_of(t->config, id, 0, name);
	char problem[STATUS_REASON_LEN] = "", id_text[16];
	enum fence_outcome outcome = FENCE_FAILED;
	struct fence_session *s;
	bool lacks_device;

	if (t->pacemaker && !tests_pacemaker(t, id) && !methods)
		return;
	s = session_new(&task, NULL, note_print, problem);
	if (s && tests_pacemaker(t, id))
		outcome = methods ? task_test_both(s) : fence_pacemaker_test(s);
	else if (s)
		outcome = fence_test(s);
	lacks_device = s && !methods && outcome == FENCE_UNDEFINED && lacks_pacemaker_device(t, s);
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
	     cs_config_read(COROSYNC_TIMEOUT_MS, &corosync, error, sizeof(error)) != 0)) {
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
	return t->passed == t->tested ? TOOL_OK : TOOL_NO;
}

/* A `file` that the administrator names is tested alone, without Pacemaker's devices. */
static int test_main(struct qd_config *config, const char *file, const char *node)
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

/* ---- Holding Pacemaker back until this node is unfenced ---- */

static bool any_node_unfences(const struct qd_config *config)
{
	for (uint32_t i = 0; i < config->node_count; i++) {
		if (config->node[i].unfence_count)
			return true;
	}
	return false;
}

/* Return true unless it is certain that qdiskd has nothing to unfence on this node. */
static bool unfencing_expected(const struct qd_config *config)
{
	static struct qd_cs_config corosync; /* large */
	char error[CS_ERROR_LEN];
	struct fence_task task;
	struct fence_session *s;
	bool needed;

	if (config->quorumd_line == 0 || !any_node_unfences(config))
		return false;
	if (cs_config_read(COROSYNC_TIMEOUT_MS, &corosync, error, sizeof(error)) != 0)
		return true;
	task = fence_task_of(config, corosync.node_id, corosync.node_id, "");
	s = session_new(&task, NULL, note_print, NULL);
	needed = !s || fence_unfence_needed(s);
	fence_session_free(s);
	return needed;
}

/* Return true if Pacemaker must still wait. A configuration that cannot be read does not hold it
 * back, because most clusters have nothing to unfence, and a typing error must not stop them. */
static bool must_wait(struct qd_config *config)
{
	char error[CONFIG_ERROR_LEN];

	if (access(FENCE_UNFENCED_FILE, F_OK) == 0 || access(config_file(), F_OK) != 0)
		return false;
	if (config_load(config_file(), config, error, sizeof(error)) == 0)
		return unfencing_expected(config);
	(void)printf(
		"Pacemaker starts, although it is not known whether this node must be unfenced "
		"first: %s\n",
		error);
	return false;
}

static int wait_unfenced_main(struct qd_config *config)
{
	/* The configuration is read again now and then, because an administrator may change it. */
	enum { POLLS_PER_READ = 25 };

	for (bool first = true; must_wait(config); first = false) {
		if (first)
			(void)puts("Pacemaker waits until qdiskd has unfenced this node, which it "
				   "does once the node is quorate; see 'qdisk-tool status'");
		(void)fflush(stdout);
		for (int i = 0; i < POLLS_PER_READ && access(FENCE_UNFENCED_FILE, F_OK) != 0; i++)
			clock_pause(UNFENCED_POLL_MS);
	}
	return TOOL_OK;
}

int main(int argc, char **argv)
{
	static struct qd_config config; /* large */

	if (argc == 3 && strcmp(argv[1], "--task") == 0)
		return (int)task_main(&config, argv[2]);
	if (argc == 2 && strcmp(argv[1], "--wait-unfenced") == 0)
		return wait_unfenced_main(&config);
	if (argc > 1 && strcmp(argv[1], "-t") == 0)
		return test_main(&config, argc > 2 && argv[2][0] ? argv[2] : NULL,
				 argc > 3 ? argv[3] : NULL);
	(void)fprintf(stderr,
		      "usage: qdisk-fence-helper --task NAME | -t [FILE [NODE]] | --wait-unfenced\n"
		      "This program is run by qdiskd, qdisk-tool and systemd.\n");
	return TOOL_USAGE;
}
