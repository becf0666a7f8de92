/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the content of the status, both as JSON and in the text format of CMAN's status file. */
#include "status_fixture.h"

#include <json-c/json.h>

/*
 * In strict mode, json-c 0.18 (as in Debian 13) mistakes every byte above 0x7f for a control
 * character: https://github.com/json-c/json-c/issues/875
 */
#define STRICT (JSON_C_VERSION_NUM >> 8 == 18 ? 0 : JSON_TOKENER_STRICT)

/* Send a request and return the parsed reply. The caller releases it. */
static json_object *request_json(const char *request)
{
	json_tokener *t = json_tokener_new();
	json_object *o;

	ask(request);
	json_tokener_set_flags(t, STRICT | JSON_TOKENER_VALIDATE_UTF8);
	o = json_tokener_parse_ex(t, reply, (int)strlen(reply));
	assert_int_equal(json_tokener_get_error(t), json_tokener_success);
	json_tokener_free(t);
	assert_non_null(o);
	return o;
}

/* ---- JSON ---- */

#define ZEROS "0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0"

TEST(status_request_gets_one_json_object_and_the_connection_closes, setup)
{
	static const char expected[] =
		"{\"version\":1,\"cluster\":\"rig\",\"node_id\":1,\"node_name\":\"n1\","
		"\"device\":\"/dev/qlun\",\"label\":\"rig\",\"state\":\"master\",\"score\":1,"
		"\"score_max\":2,\"score_required\":1,\"score_stable_ms\":0,"
		"\"daemon_version\":\"" QD_VERSION "\",\"master\":1,"
		"\"visible\":[1,3],\"initializing\":[2],\"quorate_set\":[1,3],"
		"\"timings\":{\"interval_ms\":200,\"tko\":8,\"tko_up\":2,\"upgrade_wait\":2,"
		"\"master_wait\":3},\"if_lost\":[{\"loss\":\"master\",\"survives\":true,"
		"\"node\":1,\"what\":\"n1 (master)\",\"then\":\"n3 keeps quorum with 3 of 5 votes\"},"
		"{\"loss\":\"node\",\"survives\":true,\"node\":3,\"what\":\"n3\","
		"\"then\":\"n1 keeps quorum with 3 of 5 votes\"},{\"loss\":\"disk\","
		"\"survives\":false,\"what\":\"quorum disk\",\"then\":\"n1 and n3 LOSE QUORUM with 2 of 5 votes"
		" (3 needed)\"},{\"loss\":\"network\",\"survives\":true,\"what\":\"network\","
		"\"then\":\"n1 or n3 keeps quorum with 3 of 5 votes\"},"
		"{\"loss\":\"path\",\"survives\":true,\"what\":\"one node's disk\","
		"\"then\":\"that node loses quorum, and is evicted after path_timeout\"}],\"safe\":false,"
		"\"verdict\":\"would NOT survive the next failure.\","
		"\"problems\":[{\"level\":\"warning\",\"name\":\"next-failure\","
		"\"text\":\"the cluster would lose quorum if the quorum disk failed now\","
		"\"remedy\":\"bring n2 back into the cluster; 'qdisk-tool why' shows what happened\"},"
		"{\"level\":\"warning\",\"name\":\"heuristic\","
		"\"text\":\"a heuristic is failing on this node: false\","
		"\"remedy\":\"read the reason in 'journalctl -u qdiskd', and run the command manually\"}],"
		"\"vote\":{\"state\":\"cast\",\"votes\":2,\"reason\":\"in-quorate-set\","
		"\"reason_text\":\"the master counts on me\","
		"\"expired\":false,\"master_wins\":false},\"voting_mark\":{\"voting\":true,"
		"\"view\":[1,3]},\"corosync\":{\"connected\":true,\"ring_id\":\"1.2c\","
		"\"members\":[1,3],\"quorate\":true,\"expected_votes\":5,\"total_votes\":4,"
		"\"quorum\":3},\"nodes\":[{\"id\":1,\"name\":\"n1\",\"state\":\"master\","
		"\"up\":true,\"disk\":\"ok\",\"missed\":0,\"votes\":1,\"score\":1,"
		"\"score_max\":2,\"since_ms\":12000,\"voting\":true,\"evicted\":false,"
		"\"daemon_version\":\"0.2.0\"},{\"id\":2,\"name\":\"n2\",\"state\":\"evicted\","
		"\"up\":false,\"disk\":\"DOWN\",\"missed\":9,\"votes\":1,\"score\":0,"
		"\"score_max\":0,\"since_ms\":3000,\"voting\":false,\"evicted\":true,"
		"\"daemon_version\":null},{\"id\":3,\"name\":\"n3\",\"state\":\"running\","
		"\"up\":true,\"disk\":\"ok\",\"missed\":0,\"votes\":1,\"score\":2,"
		"\"score_max\":2,\"since_ms\":11500,\"voting\":false,\"evicted\":false,"
		"\"daemon_version\":\"0.2.10\"}],"
		"\"heuristics\":[{\"program\":\"qdisk-ping \\\"gw\\\"\",\"score\":1,\"up\":true,"
		"\"misses\":0,\"tko\":2},{\"program\":\"false\",\"score\":1,\"up\":false,"
		"\"misses\":3,\"tko\":3}],\"fencing\":[],\"fence_devices\":[],"
		"\"latency\":{\"read_us\":120,\"write_us\":90,\"in_flight_ms\":0,\"failing\":null,"
		"\"read\":{\"median_us\":118,\"p99_us\":240,\"max_us\":302,"
		"\"ever\":{\"median_us\":119,\"p99_us\":255,\"max_us\":31000},\"sum_us\":0,"
		"\"powers\":[" ZEROS
		"]},\"write\":{\"median_us\":88,\"p99_us\":140,\"max_us\":1002,"
		"\"ever\":{\"median_us\":89,\"p99_us\":155,\"max_us\":41000},\"sum_us\":0,"
		"\"powers\":[" ZEROS "]}},\"counts\":{\"fenced\":1,\"fencing_failed\":0,"
		"\"fencing_impossible\":0,\"votes_lost\":2,\"masters\":3,\"io_errors\":0,"
		"\"io_late\":4,\"io_late_vote_kept\":3},\"daemon\":{\"program\":\"\",\"inode\":0,"
		"\"file\":\"\",\"read_s\":0},\"config_rejected\":null,\"next_start\":null,"
		"\"restart\":null,\"restart_risk\":null,\"maintenance_s\":0,\"fencing_suspended\":null,"
		"\"pacemaker\":null,\"fencing_order\":null,\"last_fence\":{\"node\":2,"
		"\"result\":\"success\",\"age_ms\":1200},\"cycles\":1234,\"late_ticks\":1,"
		"\"uptime_ms\":12345,\"fence_proofs\":[]}";
	json_object *o = request_json("status");

	assert_string_equal(json_object_to_json_string_ext(
				    o, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE),
			    expected);
	(void)json_object_put(o);
}

TEST(status_of_an_empty_snapshot_is_valid_json, setup)
{
	json_object *o, *fence;

	memset(&snapshot, 0, sizeof(snapshot));
	o = request_json("status\n");
	assert_true(json_object_object_get_ex(o, "last_fence", &fence));
	assert_null(fence);
	(void)json_object_put(o);
}

TEST(status_lists_the_nodes_being_fenced, setup)
{
	json_object *o, *fencing;

	snapshot_fences();
	o = request_json("status");
	assert_true(json_object_object_get_ex(o, "fencing", &fencing));
	assert_string_equal(
		json_object_to_json_string_ext(fencing, JSON_C_TO_STRING_PLAIN),
		"[{\"node\":2,\"tries\":2,\"by\":\"fence_apc\",\"method\":1,\"device\":2,\"for_ms\":3200},"
		"{\"node\":3,\"tries\":3,\"next_ms\":900}]");
	(void)json_object_put(o);
}

CASE(status_unknown_request_gets_an_error, setup, (void)json_object_put(request_json("statusx")),
     has(reply, "\"error\""))

TEST(status_hostile_texts_stay_valid_json, setup)
{
	static const char bad[] =
		"\xc0\xaf \xed\xa0\x80 \xf5\x80\x80\x80 \xe2\x82 \xff \xf0\x8f\xbf\xbf";
	json_object *o, *label;

	for (int i = 1; i < QD_LABEL_LEN; i++)
		snapshot.label[i - 1] = (char)(i + (i > 60 ? 100 : 0));
	(void)snprintf(snapshot.cluster, sizeof(snapshot.cluster), "%s", bad);
	(void)snprintf(snapshot.node_name, sizeof(snapshot.node_name),
		       "gr\xc3\xbc\xc3\x9f \xf0\x9f\x90\x8c");
	o = request_json("status");
	assert_true(json_object_object_get_ex(o, "label", &label));
	assert_int_equal(json_object_get_string(label)[0], 1);
	assert_true(json_object_object_get_ex(o, "node_name", &label));
	assert_string_equal(json_object_get_string(label), snapshot.node_name);
	(void)json_object_put(o);
}

/* Fill every text to its maximum length with `byte`, and give the numbers their largest values. */
static void snapshot_fill_longest(struct status_snapshot *s, int byte)
{
#define LONGEST(text) (memset(text, byte, sizeof(text) - 1), (text)[sizeof(text) - 1] = '\0')
	memset(s, 0xff, sizeof(*s));
	s->state = QD_STATE_INIT;
	s->vote = QD_VOTE_WITHDRAWN;
	s->fence_result = QD_FENCE_UNDEFINED;
	s->mark_voting = s->corosync.connected = s->corosync.quorate = false;
	s->corosync.device_disabled = s->two_node = false;
	s->unused_slots_fail = s->storage.in_cib = true;
	s->restart_required = false;
	s->traffic_stalled = s->links_unknown = true;
	s->has_guests = s->uses_proofs = true;
	s->fences_first = s->trust_unchecked = true;
	s->node_count = QD_NODE_MAX;
	s->heuristic_count = QD_HEURISTICS_MAX;
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		s->node[i].state = QD_STATE_INIT;
		s->node[i].up = s->node[i].voting = s->node[i].evicted = false;
		s->node[i].reported_off = s->node[i].finds_device_failing = false;
		s->node[i].degraded = true;
		s->node[i].guests = QD_GUESTS_UNMANAGED;
		s->node[i].fencing.state = STATUS_FENCING_RUNS;
		s->node[i].proof.state = STATUS_BY_FENCING;
		s->node[i].waiting = false;
		s->node[i].stepped_down = true;
		s->node[i].timeout = STATUS_TIMEOUT_SELF_FENCE;
		s->node[i].fencing.has_device = true;
		LONGEST(s->node[i].name);
		LONGEST(s->node[i].fencing.by);
		LONGEST(s->node[i].device);
	}
	for (uint32_t i = 0; i < QD_HEURISTICS_MAX; i++) {
		LONGEST(s->heuristic[i].program);
		s->heuristic[i].up = false;
	}
	s->master_wins = s->failing.write = s->outage.active = s->outage.possible = false;
	s->maintenance_s = 0;
	s->fences = s->pacemaker.action_off = true;
	s->pacemaker.state = SURVEY_RUNNING;
	s->pacemaker.cluster.maintenance_mode = s->pacemaker.cluster.fencing_disabled = true;
	s->pacemaker.cluster.freezes = s->pacemaker.may_only_isolate = true;
	s->pacemaker.has_dlm = s->starting.unlimited = false;
	s->suspension = STATUS_SUSPENDED_BY_PEER;
	s->self_fences = true;
	LONGEST(s->maintenance_reason);
	LONGEST(s->stray_name);
	LONGEST(s->cluster);
	LONGEST(s->node_name);
	LONGEST(s->device);
	LONGEST(s->label);
	LONGEST(s->vote_reason);
	LONGEST(s->reason);
	LONGEST(s->program);
	LONGEST(s->file);
	LONGEST(s->reject_reason);
	LONGEST(s->startup_problem);
	LONGEST(s->check_error);
	LONGEST(s->shared_interface);
	LONGEST(s->restart);
	s->restart_risk = s->startup_problem;
	LONGEST(s->storage.why);
	s->storage.state = STATUS_STORAGE_UNFENCING_FAILS;
}

TEST(status_of_the_largest_snapshot_fits_in_one_reply, setup)
{
	static const int bytes[] = { 0x01, '"', 'x', 0xff };

	for (size_t i = 0; i < sizeof(bytes) / sizeof(bytes[0]); i++) {
		snapshot_fill_longest(&snapshot, bytes[i]);
		(void)json_object_put(request_json("status"));
		is_between(strlen(reply), 40000, STATUS_REPLY_MAX - 1);
	}
}

/* ---- CMAN's text format ---- */

static void text_is(const char *expected)
{
	static char text[STATUS_TEXT_MAX];

	assert_int_equal(status_text(&snapshot, text, sizeof(text)), strlen(expected));
	assert_string_equal(text, expected);
}

TEST(status_text_matches_cman_while_initializing, setup)
{
	snapshot.wall_s = 1795290887;
	snapshot.state = QD_STATE_INIT;
	snapshot.score_max = 1;
	snapshot.master = 2;
	snapshot.initializing = 6;
	snapshot.visible = 1;
	text_is("Time Stamp: Sat Nov 21 19:54:47 2026\nNode ID: 1\n"
		"Score: 1/1 (Minimum required = 1)\nCurrent state: Initializing\n"
		"Initializing Set: { 2 3 }\nVisible Set: { 1 }\n\n");
}

TEST(status_text_matches_cman_while_running_without_a_master, setup)
{
	snapshot.wall_s = 1795290893;
	snapshot.state = QD_STATE_RUN;
	snapshot.score_max = 1;
	snapshot.node_id = 2;
	snapshot.master = 0;
	snapshot.initializing = 5;
	snapshot.visible = 2;
	text_is("Time Stamp: Sat Nov 21 19:54:53 2026\nNode ID: 2\n"
		"Score: 1/1 (Minimum required = 1)\nCurrent state: Running\n"
		"Initializing Set: { 1 3 }\nVisible Set: { 2 }\nMaster Node ID: (none)\n\n");
}

TEST(status_text_matches_cman_on_the_master, setup)
{
	snapshot.score_max = 1;
	snapshot.initializing = 0;
	text_is("Time Stamp: Sat Nov 21 19:55:18 2026\nNode ID: 1\n"
		"Score: 1/1 (Minimum required = 1)\nCurrent state: Master\n"
		"Initializing Set: { }\nVisible Set: { 1 3 }\nMaster Node ID: 1\n"
		"Quorate Set: { 1 3 }\n\n");
	snapshot.wall_s = 1793491203; /* a single-digit day of the month */
	text_is("Time Stamp: Sun Nov  1 00:00:03 2026\nNode ID: 1\n"
		"Score: 1/1 (Minimum required = 1)\nCurrent state: Master\n"
		"Initializing Set: { }\nVisible Set: { 1 3 }\nMaster Node ID: 1\n"
		"Quorate Set: { 1 3 }\n\n");
}
