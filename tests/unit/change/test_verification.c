/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the commands with which the setup scripts verify a change against the running corosync.
 * A false success leaves a cluster with a broken change. Stubs supply corosync's answers, because
 * most of these states are brief in a real cluster.
 */
#include "helper_fixture.h"

#include <corosync/corotypes.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "io/corosync/cs.h"
#include "tools/change/helper.h"
#include "io/system/ipc_owner.h"

#define FLAG(name) VOTEQUORUM_INFO_##name
#define VOTING \
	(FLAG(QUORATE) | FLAG(QDEVICE_REGISTERED) | FLAG(QDEVICE_ALIVE) | FLAG(QDEVICE_CAST_VOTE))

static struct qd_cs_config running;
static struct votequorum_info node[4]; /* indexed by node ID */
static cs_error_t connection;
static char new_file[64], old_file[64];

/* ---- Stubs for corosync ---- */

int cs_config_read(uint32_t timeout_ms, struct qd_cs_config *ret, char *ret_error, size_t size)
{
	(void)timeout_ms;
	*ret = running;
	(void)snprintf(ret_error, size, "%s", running.known ? "" : "corosync is not running");
	return running.known ? 0 : -ENOTCONN;
}

int ipc_owner_check(enum ipc_server server, const char *name, char ret_warning[IPC_WARNING_LEN])
{
	(void)server, (void)name;
	if (ret_warning)
		ret_warning[0] = '\0';
	return 0;
}

cs_error_t votequorum_initialize(votequorum_handle_t *ret_handle, votequorum_callbacks_t *callbacks)
{
	(void)callbacks;
	*ret_handle = 1;
	return connection;
}

cs_error_t votequorum_getinfo(votequorum_handle_t handle, unsigned id, struct votequorum_info *ret)
{
	(void)handle;
	*ret = node[id];
	return node[id].node_state ? CS_OK : CS_ERR_NOT_EXIST;
}

cs_error_t votequorum_finalize(votequorum_handle_t handle)
{
	(void)handle;
	return CS_OK;
}

/* ---- The fixture ---- */

/* Write a corosync.conf that matches `running`, apart from these additional lines. */
static void file_write(const char *path, const char *totem, const char *qdisk)
{
	FILE *out = fopen(path, "we");

	assert_non_null(out);
	(void)fprintf(out,
		      "totem {\ncluster_name: c\n%s}\n"
		      "nodelist {\nnode {\nname: n1\nnodeid: 1\nring0_addr: a\n}\n"
		      "node {\nname: n2\nnodeid: 2\nring0_addr: b\n}\n}\n"
		      "quorum {\nprovider: corosync_votequorum\ndevice {\nmodel: qdisk\n"
		      "timeout: 6200\nsync_timeout: 3000\nqdisk {\nlabel: q\n%s}\n}\n}\n",
		      totem, qdisk);
	is(fclose(out), 0);
}

static void files_remove(void)
{
	is(unlink(new_file), 0);
	is(unlink(old_file), 0);
}

/* Two nodes run, and both cast the vote of the quorum disk. */
static void cluster(void)
{
	running = (struct qd_cs_config){ .known = true,
					 .node_id = 1,
					 .cluster = "c",
					 .node_count = 2,
					 .node = { { 1, 1, "n1" }, { 2, 1, "n2" }, { 3, 1, "n3" } },
					 .token_ms = 3000,
					 .consensus_ms = 3600,
					 .model = "qdisk",
					 .device_timeout_ms = 6200,
					 .device_sync_timeout_ms = 3000 };
	node[1] = node[2] = (struct votequorum_info){ .node_state = VOTEQUORUM_NODESTATE_MEMBER,
						      .flags = VOTING,
						      .qdevice_votes = 1,
						      .total_votes = 3,
						      .highest_expected = 3 };
	connection = CS_OK;
	(void)snprintf(new_file, sizeof(new_file), "%s/new", work_dir);
	(void)snprintf(old_file, sizeof(old_file), "%s/old", work_dir);
	file_write(new_file, "", "");
	file_write(old_file, "", "");
	test_after(files_remove);
}

#define succeeds(status, output) (is(status, 0), assert_string_equal(printed, output))
#define fails(status, reason)	 (is(status, 1), has(printed, reason))

/* ---- Votes ---- */

static int counted(void)
{
	return HELPER(helper_device_counted, "1", "2");
}

CASE(vote_that_all_nodes_cast_is_counted, cluster, succeeds(counted(), ""))
CASE(vote_is_counted_while_a_new_node_is_absent, cluster, running.node_count = 3,
     node[1].highest_expected = node[2].highest_expected = 4, succeeds(counted(), ""))
CASE(unregistered_device_is_not_counted, cluster, node[2].flags ^= FLAG(QDEVICE_REGISTERED),
     fails(counted(), "not active on node n2"))
CASE(dead_device_is_not_counted, cluster, node[1].flags ^= FLAG(QDEVICE_ALIVE),
     fails(counted(), "not active on node n1"))
CASE(withheld_vote_is_not_counted, cluster, node[2].flags ^= FLAG(QDEVICE_CAST_VOTE),
     fails(counted(), "node n2 does not cast"))
CASE(vote_is_not_counted_with_wait_for_all, cluster, node[1].flags |= FLAG(WAIT_FOR_ALL),
     fails(counted(), "wait_for_all stays active"))
CASE(vote_is_not_counted_if_corosync_expects_more, cluster, node[2].highest_expected = 4,
     fails(counted(), "node n2 counts 3 votes, but corosync expects 4"))
CASE(vote_of_an_unlisted_node_is_not_counted, cluster,
     fails(HELPER(helper_device_counted, "3"), "corosync does not list node 3"))
CASE(vote_is_not_counted_if_corosync_does_not_answer, cluster, connection = CS_ERR_LIBRARY,
     fails(counted(), "does not report the votes of node 1"), running.known = false,
     fails(counted(), "corosync is not running"))

TEST(device_is_absent_only_if_all_nodes_are_quorate_without_it, cluster)
{
	node[1].flags = FLAG(QUORATE);
	fails(HELPER(helper_device_absent, NULL), "still registered on node n2");
	node[2].flags = 0;
	fails(HELPER(helper_device_absent, NULL), "not quorate");
	node[2].flags = FLAG(QUORATE);
	succeeds(HELPER(helper_device_absent, NULL), "");
	node[2].node_state = VOTEQUORUM_NODESTATE_DEAD;
	fails(HELPER(helper_device_absent, NULL), "node n2 is not a member");
}

TEST(options_that_outlast_a_reload_are_listed, cluster)
{
	succeeds(HELPER(helper_startup_options, NULL), "");
	node[1].flags = FLAG(LAST_MAN_STANDING) | FLAG(AUTO_TIE_BREAKER) | FLAG(ALLOW_DOWNSCALE) |
			FLAG(WAIT_FOR_ALL);
	succeeds(HELPER(helper_startup_options, NULL),
		 "last_man_standing\nauto_tie_breaker\nallow_downscale\nwait_for_all\n");
	node[1].flags = FLAG(WAIT_FOR_ALL) | FLAG(TWONODE);
	succeeds(HELPER(helper_startup_options, NULL), "");
	running.wait_for_all = true;
	succeeds(HELPER(helper_startup_options, NULL), "wait_for_all\n");
}

/* ---- Whether corosync has loaded a file ---- */

static int loaded(void)
{
	return HELPER(helper_loaded, new_file);
}

CASE(file_with_the_running_values_is_loaded, cluster, succeeds(loaded(), ""),
     running.consensus_ms--, succeeds(loaded(), ""))
CASE(file_is_not_loaded_without_corosync, cluster, running.known = false,
     fails(loaded(), "corosync is not running"))

TEST(file_is_not_loaded_if_any_value_differs, cluster)
{
	running.device_sync_timeout_ms = 1;
	fails(loaded(), "quorum.device.sync_timeout is 1 instead of 3000");
	running.device_timeout_ms = 2;
	fails(loaded(), "quorum.device.timeout is 2 instead of 6200");
	running.consensus_ms = 3;
	fails(loaded(), "consensus timeout is 3 instead of 3600");
	running.token_ms = 4;
	fails(loaded(), "token timeout is 4 instead of 3000");
	running.node_count = 3;
	fails(loaded(), "number of nodes is 3 instead of 2");
	running.model[0] = '\0';
	fails(loaded(), "does not have a quorum device");
}

/* ---- Whether qdiskd would accept a file ---- */

CASE(valid_file_passes_the_check, cluster, is(HELPER(helper_check, new_file), 0))
CASE(check_reports_an_invalid_number, cluster, file_write(new_file, "token: 3s\n", ""),
     fails(HELPER(helper_check, new_file), "totem.token: '3s' is not a valid number"))
CASE(check_reports_an_invalid_setting, cluster, file_write(new_file, "", "tko: many\n"),
     fails(HELPER(helper_check, new_file), "tko"))
CASE(check_reports_unmatched_braces, cluster, file_write(new_file, "a {\n", ""),
     fails(HELPER(helper_check, new_file), "the file ends inside a section"))
CASE(check_reports_a_missing_file, cluster,
     fails(HELPER(helper_check, "/nonexistent"), "/nonexistent cannot be read"))
CASE(check_reports_timings_that_do_not_fit, cluster,
     file_write(new_file, "", "interval: 10s\ntko: 10\n"), is(HELPER(helper_check, new_file), 1),
     has(printed, "timeout"), lacks(printed, "Warning"))

/* This closes the preceding section, and leaves the new one open for file_write() to close. */
#define HEURISTICS(lines) "}\nheuristics {\n" lines

static int heuristics(void)
{
	return HELPER(helper_heuristics, new_file, old_file);
}

CASE(node_without_heuristics_has_a_sufficient_score, cluster, succeeds(heuristics(), ""))
CASE(new_heuristic_that_succeeds_is_accepted, cluster,
     file_write(new_file, "", HEURISTICS("exec_a: true\n")), succeeds(heuristics(), ""))

TEST(failing_heuristic_is_accepted_only_if_it_is_old_and_the_score_suffices, cluster)
{
	file_write(old_file, "", HEURISTICS("exec_a: true\n"));
	file_write(new_file, "", "min_score: 1\n" HEURISTICS("exec_a: true\nexec_b: false\n"));
	fails(heuristics(), "the new heuristic 'false' fails");
	file_write(old_file, "", HEURISTICS("exec_b: false\n"));
	succeeds(heuristics(), "");
	file_write(new_file, "", "min_score: 2\n" HEURISTICS("exec_a: true\nexec_b: false\n"));
	fails(heuristics(), "the score would be 1 of 2, but 2 is required");
}
