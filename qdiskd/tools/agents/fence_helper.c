/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-fence-helper: the helper program that runs fence agents and Pacemaker's tools.
 *
 *	qdisk-fence-helper --task NAME		run a task for qdiskd; see io/fence/task.h
 *	qdisk-fence-helper -t [FILE [NODE]]	test fence devices for 'qdisk-tool test-fence'
 *	qdisk-fence-helper --wait-unfenced	wait until this node is unfenced, for qdisk-unfence.service
 *
 * The last two forms exit with the statuses of qdisk-tool. This file has the tasks of the first. */
#include "fence_helper.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/status/server.h"
#include "fence_client.h"
#include "io/corosync/cs.h"
#include "io/fence/trust.h"
#include "tools/client/exit_status.h"
#include "io/pacemaker/survey.h"
#include "io/pacemaker/tools.h"
#include "io/system/guests.h"
#include "io/system/host.h"

#define CRM_MON_TIMEOUT_MS 10000u
#define DATA_READ_LIMIT_MS 3000
#define SLOW_READ_LIMIT_MS 25000 /* the first result must last; see daemon/monitor_storage.c */

static void note_send(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	(void)printf("%c %s\n", (char)kind, text);
	(void)fflush(stdout);
}

static enum fence_outcome task_methods(struct fence_session *s)
{
	fence_signals_defer();
	return fence_once(s, fence_methods);
}

static enum fence_outcome task_request(struct fence_session *s)
{
	fence_caller_outlive();
	return fence_once(s, fence_pacemaker_request);
}

/* The false success may be the recorded one, which must not stand in for a corrected device. */
static enum fence_outcome task_trust_revoke(struct fence_session *s)
{
	fence_record_discard(s);
	return fence_trust_revoke(s);
}

static enum fence_outcome update_outcome(int code)
{
	if (code == PACEMAKER_NOT_RUNNING || code == PACEMAKER_NOT_INSTALLED)
		return FENCE_UNDEFINED;
	return code == 0 ? FENCE_SUCCEEDED : FENCE_FAILED;
}

static enum fence_outcome task_wake(struct fence_session *s)
{
	return update_outcome(pacemaker_wake(&s->runner, s->task.base_timeout_ms));
}

static enum fence_outcome task_terminate(struct fence_session *s)
{
	return update_outcome(pacemaker_terminate(&s->runner, fence_session_cib_name(s),
						  /* wanted */ true, s->task.base_timeout_ms));
}

static enum fence_outcome task_spare(struct fence_session *s)
{
	return update_outcome(pacemaker_terminate(&s->runner, fence_session_cib_name(s),
						  /* wanted */ false, s->task.base_timeout_ms));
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

/* Report the state of the devices, and return it or a negative errno. */
static int storage_report(struct fence_session *s, const struct data_disks *disks, int limit_ms)
{
	const char *path;
	const int state = data_disks_read(disks, limit_ms, &path);

	if (state >= 0)
		fence_log(s, FENCE_MSG_RESULT, "%d %s", state, path);
	return state;
}

/* A hang is reported early, because that starts its timeout. A second result ends it if the storage is
 * merely slow. */
static enum fence_outcome task_storage(struct fence_session *s)
{
	static struct data_disks disks; /* large */
	const struct cib *cib = fence_session_cib(s);
	int state;

	disks.mounts = "/proc/self/mountinfo";
	if (!cib || pacemaker_disks_fetch(&s->runner, cib, s->task.self_id, CRM_MON_TIMEOUT_MS,
					  &disks) != 0)
		return FENCE_FAILED;
	state = storage_report(s, &disks, DATA_READ_LIMIT_MS);
	if (state == QD_STORAGE_HANGS)
		state = storage_report(s, &disks, SLOW_READ_LIMIT_MS);
	return state < 0 ? FENCE_FAILED : FENCE_SUCCEEDED;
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
		{ FENCE_TASK_METHODS, task_methods },
		{ FENCE_TASK_CONFIRM, fence_pacemaker_confirm },
		{ FENCE_TASK_ACCEPT, fence_pacemaker_accept },
		{ FENCE_TASK_PACEMAKER, task_request },
		{ FENCE_TASK_WAKE, task_wake },
		{ FENCE_TASK_TERMINATE, task_terminate },
		{ FENCE_TASK_SPARE, task_spare },
		{ FENCE_TASK_SURVEY, task_survey },
		{ FENCE_TASK_LINKS, task_links },
		{ FENCE_TASK_STORAGE, task_storage },
		{ FENCE_TASK_TEST_METHODS, fence_test },
		{ FENCE_TASK_TEST_PACEMAKER, fence_pacemaker_test },
		{ FENCE_TASK_TEST_BOTH, fence_helper_test_both },
		{ FENCE_TASK_POWER_METHODS, fence_power_of_methods },
		{ FENCE_TASK_POWER_PACEMAKER, fence_power_of_pacemaker },
		{ FENCE_TASK_POWER_BOTH, fence_power_of_both },
		{ FENCE_TASK_PROBE_DEVICE, fence_probe_device },
		{ FENCE_TASK_PROBE_PING, fence_probe_ping },
		{ FENCE_TASK_PROBE_RACE, fence_probe_race },
		{ FENCE_TASK_PROBE_NETWORK, fence_probe_network },
		{ FENCE_TASK_PROBE_PACEMAKER, fence_probe_pacemaker },
		{ FENCE_TASK_UNFENCE, task_unfence },
		{ FENCE_TASK_ACCESS, task_access },
		{ FENCE_TASK_TRUST_REVIEW, fence_trust_review },
		{ FENCE_TASK_TRUST_REVOKE, task_trust_revoke },
		{ FENCE_TASK_TRUST_RESTORE, fence_trust_restore },
		{ FENCE_TASK_PROOF_SAVE, fence_trust_save_proof },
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
		s = fence_helper_session_new(&task, getenv("PATH"), note_send, NULL);
	else
		note_send(NULL, FENCE_MSG_PROBLEM, QDISK_FENCE " cannot parse its task");
	if (s) {
		s->periodic = true;
		outcome = task_run(s, name);
		if (s->power_answers)
			fence_power_send(s);
		if (s->left_off) /* the process that has started this one may be gone */
			fence_client_left_off(STATUS_SOCKET, task.node_id);
	}
	fence_session_free(s);
	free(description);
	return outcome;
}

int main(int argc, char **argv)
{
	static struct qd_config config; /* large */

	if (argc == 3 && strcmp(argv[1], "--task") == 0)
		return (int)task_main(&config, argv[2]);
	if (argc == 2 && strcmp(argv[1], "--wait-unfenced") == 0)
		return fence_helper_wait_unfenced(&config);
	if (argc > 1 && strcmp(argv[1], "-t") == 0)
		return fence_helper_test_fence(&config, argc > 2 && argv[2][0] ? argv[2] : NULL,
					       argc > 3 ? argv[3] : NULL);
	(void)fprintf(stderr,
		      "usage: qdisk-fence-helper --task NAME | -t [FILE [NODE]] | --wait-unfenced\n"
		      "This program is run by qdiskd, qdisk-tool and systemd.\n");
	return TOOL_USAGE;
}
