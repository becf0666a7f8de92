/* SPDX-License-Identifier: BSD-3-Clause */
/* qdiskd/tools/incident: an explanation states only what the records show. */
#include <stdlib.h>
#include <string.h>

#include "../expected.h"

#include "qd_protocol.h"
#include "tools/incident/explain.h"
#include "tools/incident/incident_json.h"
#include "tools/incident/node_state.h"
#include "tools/incident/now.h"
#include "tools/incident/report.h"

#define NIGHT_MS 1700000000000ull /* 22:13:20, so that second 100 is 22:15:00 */

/* Every event has this message, so that only names and codes can decide. */
#define MISLEADING "'x' for 9000 ms: score, evicted, another partition, stopping"

static struct timeline_event events[128];
static struct timeline timeline;
static struct incident incidents[INCIDENTS_MAX];
static struct qd_eventlog_event state[3]; /* what each node records with its next event */
static uint64_t title_ms;
static char title[INCIDENT_TEXT_LEN], text[INCIDENT_TEXT_LEN];

static uint64_t ms(double at_s)
{
	return NIGHT_MS + (uint64_t)(at_s * 1000);
}

static struct qd_event_detail *put(double at_s, uint8_t writer, const char *name, uint8_t node)
{
	struct timeline_event *e = &events[timeline.count++];

	state[writer - 1].number++;
	*e = (struct timeline_event){ .at_ms = ms(at_s), .data = state[writer - 1] };
	e->data.node = node;
	(void)snprintf(e->data.name, sizeof(e->data.name), "%s", name);
	return &e->data.detail;
}

static void membership(double at_s, uint8_t id, qd_mask members, bool quorate)
{
	state[id - 1].members = members;
	state[id - 1].flags = QD_EVENT_CONNECTED | (quorate ? QD_EVENT_QUORATE : 0);
	put(at_s, id, "membership-changed", id);
}

static void heartbeats_until(double at_s, uint8_t id)
{
	timeline.node[id - 1].current =
		(struct last_cycle){ ms(at_s), state[id - 1].flags & QD_EVENT_QUORATE };
}

static void start(double at_s, uint8_t id, uint8_t reason)
{
	timeline.node[id - 1].previous = timeline.node[id - 1].current;
	timeline.node[id - 1].current.at_ms = 0;
	state[id - 1].flags = 0;
	state[id - 1].members = 0;
	put(at_s, id, "started", id)->reason = reason;
}

static void dies(double at_s, uint8_t id, uint8_t witness)
{
	heartbeats_until(at_s, id);
	put(at_s + 3, witness, "node-dead", id)->age_ms = 3000;
}

static void cluster(uint8_t count)
{
	setenv("TZ", "UTC", 1);
	timeline = (struct timeline){ .event = events };
	for (uint8_t id = 1; id <= count; id++) {
		(void)snprintf(timeline.node[id - 1].name, QD_NAME_LEN, "n%u", id);
		state[id - 1] = (struct qd_eventlog_event){ .writer = id, .text = MISLEADING };
		membership(0, id, (1u << count) - 1, true);
	}
}

static void pair(void)
{
	cluster(2);
}

static void trio(void)
{
	cluster(3);
}

/*
 * Check the causes and the wording of all incidents, and keep the title and the text of the last
 * one. `running` still write heartbeats.
 */
static void assert_causes(qd_mask running, const char *expected)
{
	char found[256] = "";
	struct causes all;
	uint32_t count;

	for_each_node (id, running)
		heartbeats_until(20000, (uint8_t)id);
	timeline_finish(&timeline, ms(20000), 0);
	count = incidents_find(&timeline, 0, incidents);
	for (uint32_t i = 0; i < count; i++) {
		causes_find(&incidents[i], &all);
		for (uint32_t n = 0; n < all.count; n++)
			qd_text_add(found, sizeof(found), "%s%s%s",
				    n	? "+"
				    : i ? ", "
					: "",
				    cause_name(all.cause[n].kind), all.cause[n].guess ? "?" : "");
		title_ms = incident_title(&incidents[i], title);
		incident_explain(&incidents[i], text);
		(void)fprintf(output(), "%s (second %.1f)\n%s", title,
			      (double)(title_ms - NIGHT_MS) / 1000, text);
	}
	output_is_expected("incidents.txt");
	assert_string_equal(found, expected);
}

/* Check a node's quorum states in the last incident, each with the second at which it begins. */
static void assert_quorum(uint32_t id, const char *expected)
{
	const uint32_t count = incidents_find(&timeline, 0, incidents);
	char found[256] = "";
	struct span span;
	uint64_t end_ms;

	incident_period(&incidents[count - 1], &span.to_ms, &end_ms);
	while (node_span_next(&timeline, id, QUORUM_STATE, end_ms, &span))
		qd_text_add(found, sizeof(found), "%s%s %u", found[0] ? ", " : "",
			    quorum_state_name(span.conditions),
			    (unsigned)((span.from_ms - NIGHT_MS) / 1000));
	assert_string_equal(found, expected);
}

/* Describe the present as the daemon on n2 reports it. */
static void now_on_n2(const char *corosync)
{
	char reply[512];
	json_object *status;

	(void)snprintf(reply, sizeof(reply),
		       "{'node_id':2,'node_name':'n2','corosync':{%s},'nodes':["
		       "{'id':1,'name':'n1','disk':'DOWN'},{'id':2,'name':'n2','disk':'ok'}]}",
		       corosync);
	status = json_tokener_parse(reply);
	(void)now_describe(&timeline, status, text);
	json_object_put(status);
	(void)fprintf(output(), "%s\n", text);
	output_is_expected("incidents.txt");
}

/* ---- Situations that were once explained falsely ---- */

TEST(node_that_stays_off_after_a_blackout_is_not_reported_as_quorate, pair)
{
	heartbeats_until(100, 1);
	heartbeats_until(100, 2);
	start(400, 2, QD_STARTED_BOOT);
	membership(401, 2, 2, false);
	put(1000, 2, "fence-confirmed", 1);
	put(1000, 2, "node-fenced", 1);
	assert_causes(2, "blackout?");
	has(text, "Cause: Unknown: ");
	has(text, "end at about 22:15:00");
	has(text, "At 22:30:00, an administrator confirmed that n1 was down.");
	assert_quorum(1, "quorate 98, unknown 100");
	lacks(text, "kept quorum");
	lacks(text, "was fenced");
	now_on_n2("'connected':true,'members':[2]");
	has(text, "Now: n2 is inquorate");
	has(text, "Do not assume that n1 is powered off.");
}

TEST(loss_of_quorum_during_a_disk_outage_is_reported_with_the_outage, pair)
{
	heartbeats_until(100, 2);
	put(102, 1, "disk-lost-for-all", 1);
	membership(400, 1, 1, false);
	put(470, 1, "node-fenced", 2);
	membership(471, 1, 1, true);
	assert_causes(1, "disk-outage, disk-outage+unknown");
	has(title, "quorum disk");
	has(text, "n2 left the corosync membership at 22:20:00.");
	has(text, "n1 had no quorum from 22:20:00 to 22:21:11.");
}

TEST(wait_for_a_fencing_explains_the_loss_of_quorum, pair)
{
	membership(100, 1, 1, false);
	membership(100.1, 2, 2, false);
	put(101, 1, "fencing-decided", 2)->reason = QD_FENCE_REASON_LOST;
	put(104, 1, "node-fenced", 2);
	membership(105, 1, 1, true);
	assert_causes(1, "partition");
	has(text, "n1 had no quorum from 22:15:00 to 22:15:05, because it fenced before it voted.");
}

TEST(partition_is_not_taken_for_a_pause_or_a_fence_request, pair)
{
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	put(100.5, 1, "fence-requested", 2);
	put(100.6, 1, "node-evicted", 2);
	put(100.8, 2, "self-fenced", 2)->reason = QD_EVENT_REASON(QD_SELF_FENCE_EVICTED);
	assert_causes(1, "partition");
	has(text, "Cause: A network partition separated n1 from n2 at 22:15:00.");
	has(text, "Effect: n1 kept quorum. n2 lost quorum at 22:15:00.");
}

TEST(requested_fencing_is_not_blamed_on_corosync, pair)
{
	put(100, 1, "fence-requested", 2);
	put(100.5, 2, "corosync-lost", 2);
	heartbeats_until(100, 2);
	put(101, 1, "node-fenced", 2);
	membership(105, 1, 1, true);
	assert_causes(1, "fence-request");
}

TEST(node_that_boots_before_a_slow_agent_returns_is_not_reported_as_off, pair)
{
	dies(100, 2, 1);
	start(120, 2, QD_STARTED_BOOT);
	membership(122, 2, 3, true);
	put(130, 1, "node-fenced", 2);
	assert_causes(3, "unknown");
	assert_quorum(2, "quorate 98, unknown 100, quorate 122");
	now_on_n2("'connected':true,'quorate':true,'members':[1,2]");
	assert_string_equal(text, "Now: n2 is quorate (members: n1 and n2).");
}

CASE(remedy_for_a_file_names_the_nfs_server, pair, timeline.storage = STORAGE_FILE,
     put(100, 2, "disk-hangs", 2), put(115, 2, "disk-answers", 2), assert_causes(3, "disk-access"),
     has(text, "from 22:15:00 to 22:15:15."), has(text, "Check the NFS server"),
     lacks(text, "multipath"))

TEST(killed_daemon_is_not_taken_for_a_power_failure, pair)
{
	heartbeats_until(100, 1);
	start(102, 1, QD_STARTED_AGAIN);
	membership(102, 1, 3, true);
	assert_causes(3, "unknown");
	has(text, "qdiskd on n1 started again at 22:15:02, with no record of a clean stop.");
	has(text, "n2 kept quorum.\nAction: Run `journalctl -u qdiskd` on n1.");
}

TEST(member_without_heartbeats_is_not_taken_for_a_power_failure, pair)
{
	heartbeats_until(100, 1);
	put(106, 2, "node-timed-out", 1);
	timeline.members = 3;
	assert_causes(2, "unknown");
	has(text, "n1 writes no heartbeats but is still a corosync member");
	has(text, "Action: Run `qdisk-tool why` on n1.");
}

TEST(reboot_of_unknown_cause_leads_to_the_fencing_history, pair)
{
	dies(100, 1, 2);
	membership(106, 2, 2, true);
	start(120, 1, QD_STARTED_BOOT);
	timeline.members = 3;
	assert_causes(3, "unknown");
	lacks(text, "power failure");
	has(text, "`stonith_admin --history '*' -V`");
}

TEST(end_of_the_loser_of_a_partition_is_not_taken_for_a_power_failure, pair)
{
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, true); /* corosync reports the quorum separately */
	state[1].flags = QD_EVENT_CONNECTED;
	put(100.1, 2, "quorum-lost", 2);
	dies(102, 2, 1);
	put(105, 1, "node-evicted", 2);
	assert_causes(1, "partition+unknown");
	has(text, "The heartbeats of n2 stopped afterward.");
}

TEST(blackout_is_recognized_after_a_boot_without_the_disk, pair)
{
	heartbeats_until(100, 1);
	heartbeats_until(100, 2);
	start(400, 1, QD_STARTED_BOOT);
	put(420, 1, "started", 1);
	assert_causes(1, "blackout?");
	has(text, "end at about 22:15:00");
}

static void last_node_loses_the_disk_and_is_reset(double at_s)
{
	put(100, 2, "stopping", 2);
	membership(101, 1, 1, true);
	heartbeats_until(at_s, 1);
	put(at_s + 1, 1, "disk-errors", 1);
	state[0].flags = QD_EVENT_CONNECTED;
	put(at_s + 40, 1, "quorum-lost", 1);
	start(at_s + 240, 1, QD_STARTED_BOOT);
}

CASE(reset_is_explained_by_a_disk_failure_soon_after_a_stop, pair,
     last_node_loses_the_disk_and_is_reset(105), assert_causes(1, "stop+disk-access"),
     has(text, "n1 lost quorum"))

CASE(reset_is_explained_by_a_disk_failure_long_after_a_stop, pair,
     last_node_loses_the_disk_and_is_reset(140), assert_causes(1, "stop, disk-access"),
     has(text, "n1 lost quorum"))

CASE(clean_stop_does_not_hide_the_remedy_for_a_fault, pair, put(100, 2, "stopping", 2),
     put(102, 1, "disk-lost", 1), put(140, 1, "quorum-lost", 1),
     assert_causes(1, "stop+disk-access"), has(text, "Action: Check the storage"))

/* The command runs on n1, whose first daemon since the boot started at this time. */
static void n1_times_out(double up_since_s)
{
	timeline.node[0].up_since_ms = ms(up_since_s);
	put(106, 2, "node-timed-out", 1);
	assert_causes(2, "unknown");
}

CASE(local_machine_has_not_lost_power, pair, n1_times_out(0), lacks(text, "Unknown"),
     has(text, "the machine kept running"), has(text, "Run `journalctl -u qdiskd` on n1."))

CASE(local_machine_that_booted_later_may_have_lost_power, pair, n1_times_out(200),
     has(text, "Unknown: the heartbeats of n1 stopped"))

CASE(end_of_all_daemons_is_no_blackout_on_a_machine_that_kept_running, pair,
     timeline.node[0].up_since_ms = ms(0), heartbeats_until(100, 1), heartbeats_until(100, 2),
     assert_causes(0, "unknown+unknown"))

CASE(member_whose_heartbeats_resumed_has_not_lost_power, pair, put(106, 2, "node-timed-out", 1),
     put(120, 2, "node-back", 1), assert_causes(3, "unknown"), lacks(text, "Unknown"))

CASE(neither_an_early_return_nor_the_local_boot_hides_a_blackout, pair,
     timeline.node[1].up_since_ms = ms(149), heartbeats_until(100, 1), heartbeats_until(100, 2),
     start(150, 2, QD_STARTED_BOOT), put(151, 2, "node-back", 1), start(152, 1, QD_STARTED_BOOT),
     assert_causes(3, "blackout?"))

CASE(node_that_left_but_did_not_boot_has_not_lost_power, pair, dies(100, 1, 2),
     membership(106, 2, 2, true), start(120, 1, QD_STARTED_AGAIN), assert_causes(3, "unknown"),
     lacks(text, "Unknown"))

static void member_is_declared_dead(double at_s)
{
	timeline.members = 3;
	timeline.leave_ms = 6600;
	dies(at_s, 1, 2);
	assert_causes(2, "unknown");
}

CASE(dead_node_that_remains_a_member_has_not_lost_power, pair, member_is_declared_dead(19980),
     has(text, "is still a corosync member"))

CASE(dead_node_that_corosync_may_still_remove_may_have_lost_power, pair,
     member_is_declared_dead(19994), has(text, "Unknown: the heartbeats of n1 stopped"))

TEST(fencing_is_not_mentioned_without_a_record, pair)
{
	membership(100, 1, 1, true);
	membership(100, 2, 2, false);
	assert_causes(3, "partition");
	has(text, "n2 lost quorum at 22:15:00.");
	lacks(text, "enc");
}

TEST(turn_that_passes_after_two_minutes_belongs_to_its_partition, pair)
{
	membership(100, 1, 1, true);
	membership(100, 2, 2, false);
	state[0].flags = QD_EVENT_CONNECTED;
	put(110, 1, "quorum-lost", 1);
	membership(232, 2, 2, true);
	put(242, 2, "vote-lost", 2);
	assert_causes(3, "partition");
}

TEST(partition_is_recognized_despite_an_incomplete_log, pair)
{
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	dies(102, 2, 1);
	state[0].lost = 2;
	put(110, 1, "node-fenced", 2);
	assert_causes(1, "partition");
}

CASE(fencing_is_not_mentioned_after_a_harmless_fault, pair, put(100, 2, "disk-hangs", 2),
     assert_causes(3, "disk-access"), lacks(text, "encing"))

static void power_cut_on_a_slow_disk(void)
{
	pair();
	put(95, 1, "disk-hangs", 1);
	dies(100, 2, 1);
}

CASE(title_has_the_time_of_the_fencing, power_cut_on_a_slow_disk, put(110, 1, "node-fenced", 2),
     assert_causes(1, "unknown"), is(title_ms, ms(110)))

CASE(title_has_the_time_of_the_failed_fencing, power_cut_on_a_slow_disk,
     put(110, 1, "fencing-failed", 2), assert_causes(1, "unknown"), is(title_ms, ms(110)))

CASE(fence_test_is_not_advised_after_a_successful_retry, power_cut_on_a_slow_disk,
     put(110, 1, "fencing-failed", 2), put(115, 1, "node-fenced", 2), assert_causes(1, "unknown"),
     has(text, "failed to fence"), lacks(text, "test-fence"))

CASE(title_has_the_time_of_the_failure, power_cut_on_a_slow_disk, assert_causes(1, "unknown"),
     is(title_ms, ms(100)))

TEST(failure_is_dated_by_the_last_heartbeat_as_soon_as_a_peer_has_noticed_it, pair)
{
	timeline.node[0].heartbeat_timeout_ms = 6400;
	heartbeats_until(19992, 1);
	put(19999, 2, "node-timed-out", 1);
	assert_causes(2, "unknown");
	is(title_ms, ms(19992));
}

TEST(power_cut_is_not_blamed_on_a_disk_path_that_has_recovered, pair)
{
	put(100, 2, "disk-errors", 2);
	put(106, 1, "node-timed-out", 2);
	put(118, 2, "disk-errors-over", 2);
	put(119, 1, "node-back", 2);
	dies(126, 2, 1);
	membership(133, 1, 1, true);
	put(136, 1, "node-fenced", 2);
	assert_causes(1, "disk-access, unknown");
	has(text, "n2 stopped at about 22:15:26");
}

/* n2 loses its link, is fenced and returns. n1 records that at second 140, and n2 at `n2_s`. */
static void fenced_node_returns(double n2_s)
{
	pair();
	put(97, 2, "link-lost", 2);
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	heartbeats_until(104, 2);
	put(105, 1, "node-fenced", 2);
	start(135, 2, QD_STARTED_BOOT);
	membership(140, 1, 3, true);
	membership(n2_s, 2, 3, true);
}

static void other_node_dies(double at_s)
{
	dies(at_s, 1, 2);
	membership(at_s + 6, 2, 2, true);
	put(at_s + 9, 2, "node-fenced", 1);
	assert_causes(2, "partition, unknown");
	assert_string_equal(title, "n1 was fenced");
}

CASE(crash_just_after_a_recovery_is_not_blamed_on_the_previous_fault, NULL,
     fenced_node_returns(140), other_node_dies(141))
CASE(last_record_may_precede_the_end_of_the_recovery, NULL, fenced_node_returns(141),
     other_node_dies(140.5))

/* ---- Causes ---- */

CASE(crash_is_not_blamed_on_the_network, pair, dies(100, 1, 2), membership(104, 2, 2, true),
     put(105, 2, "node-fenced", 1), assert_causes(2, "unknown"),
     assert_string_equal(title, "n1 was fenced"), has(text, "n1 stopped at about 22:15:00"))

CASE(disk_that_recovered_is_not_blamed_for_a_crash, pair, put(99, 2, "disk-hangs", 2),
     put(99.6, 2, "disk-answers", 2), dies(100, 2, 1), assert_causes(1, "unknown"))

CASE(slow_disk_is_not_blamed_for_a_crash_when_the_log_lags, pair, put(95, 2, "disk-hangs", 2),
     dies(100, 2, 1), assert_causes(1, "unknown"))

CASE(crash_is_dated_by_the_heartbeats_and_not_by_the_membership, pair, membership(106, 2, 2, true),
     put(106.5, 2, "node-dead", 1)->age_ms = 6500, assert_causes(2, "unknown"),
     has(text, "n1 stopped at about 22:15:00"))

CASE(fenced_node_without_records_has_no_time_of_death, pair, put(105, 2, "node-fenced", 1),
     assert_causes(2, "unknown"), lacks(text, "stopped at"), assert_quorum(1, "unknown 103"))

TEST(path_timeout_is_explained_from_the_record_of_the_master, pair)
{
	heartbeats_until(100, 2);
	*put(250, 1, "node-dead", 2) =
		(struct qd_event_detail){ .reason = QD_DEAD_PATH_TIMEOUT, .age_ms = 150000 };
	put(252, 1, "node-fenced", 2)->reason = QD_FENCED_FABRIC;
	assert_causes(1, "disk-access");
	has(text, "unavailable to n2 from 22:15:00; no end");
	has(text, "fenced, though perhaps not powered off,");
}

TEST(removal_of_a_dc_without_the_disk_is_explained, pair)
{
	heartbeats_until(100, 2);
	*put(137, 1, "node-dead", 2) =
		(struct qd_event_detail){ .reason = QD_DEAD_DC, .age_ms = 37000 };
	assert_causes(1, "disk-access");
	has(text, "n2 was Pacemaker's DC");
	has(text, "n1 stopped its corosync at 22:15:37");
}

TEST(lost_storage_explains_the_silence_of_a_member, pair)
{
	heartbeats_until(100, 2);
	put(105, 1, "storage-lost", 2);
	put(107, 1, "node-timed-out", 2);
	assert_causes(1, "disk-access");
	has(text, "By 22:15:05, the services on n2 had lost their storage too.");
}

TEST(partition_explains_a_node_that_pacemaker_has_fenced_on_its_own, pair)
{
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	dies(102, 2, 1);
	put(105, 1, "node-evicted", 2);
	put(105.2, 1, "node-fenced", 2);
	assert_causes(1, "partition");
}

CASE(partition_that_one_side_recorded_is_a_guess, pair, membership(100, 1, 1, true),
     heartbeats_until(100, 2), put(101, 1, "node-fenced", 2), assert_causes(1, "partition?"))

TEST(stall_is_not_blamed_on_the_disk_or_the_network, pair)
{
	membership(106, 1, 1, true);
	put(115, 2, "stalled", 2)->age_ms = 15000;
	put(115, 2, "disk-lost", 2)->age_ms = 15200;
	membership(115.5, 2, 2, false);
	assert_causes(3, "stall");
	assert_quorum(2, "quorate 97, unknown 100, quorate 115, inquorate 115");
}

TEST(pause_that_stops_the_clock_is_not_taken_for_a_partition, pair)
{
	dies(100, 1, 2);
	membership(106, 2, 2, true);
	membership(115, 1, 1, false);
	assert_causes(3, "unknown");
}

TEST(heuristic_is_named_if_it_lowered_the_rank, pair)
{
	*put(100, 2, "heuristic-down", 2) =
		(struct qd_event_detail){ .command_offset = 1, .command_length = 1 };
	put(105, 2, "self-fenced", 2)->reason = QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	assert_causes(1, "heuristic");
	has(text, "The heuristic \"x\" failed on n2 at 22:15:00.");
}

CASE(title_names_all_nodes_on_which_a_heuristic_failed, pair, put(100, 1, "heuristic-down", 1),
     put(101, 2, "heuristic-down", 2), assert_causes(3, "heuristic+heuristic"),
     has(title, "A heuristic failed on n1 and n2"))

/* The router fails for n3, and for a while also for n1. */
static void two_nodes_step_down_and_one_recovers(void)
{
	trio();
	put(80, 3, "heuristic-down", 3);
	put(81, 1, "heuristic-down", 1);
	put(90, 3, "vote-lost", 3)->reason = QD_EVENT_REASON(QD_REASON_OUTRANKED);
	put(91, 1, "vote-lost", 1)->reason = QD_EVENT_REASON(QD_REASON_OUTRANKED);
	put(95, 1, "heuristic-up", 1);
}

TEST(heuristic_is_not_blamed_for_the_fencing_of_another_node, two_nodes_step_down_and_one_recovers)
{
	put(100, 3, "self-fenced", 3)->reason = QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	put(110, 2, "node-fenced", 3);
	assert_causes(3, "heuristic");
	lacks(text, "failed on n1");
}

TEST(heuristic_is_not_blamed_for_a_fencing_after_its_recovery, two_nodes_step_down_and_one_recovers)
{
	dies(110, 1, 2);
	put(120, 2, "node-fenced", 1);
	assert_causes(6, "unknown");
}

TEST(request_is_the_cause_of_startup_fencing)
{
	cluster(1);
	(void)snprintf(timeline.node[1].name, QD_NAME_LEN, "n2");
	put(64, 1, "fence-requested", 2);
	put(67, 1, "node-fenced", 2);
	assert_causes(1, "fence-request");
	has(text, "asked n1 to fence the absent node n2");
}

/* With a long token timeout, a ping heuristic fails before corosync notices the lost link. */
static void heuristic_fails_before_a_partition(uint8_t unlinked)
{
	put(90, 2, "heuristic-down", 2);
	put(97, unlinked, "link-lost", unlinked);
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	put(105, 2, "self-fenced", 2)->reason = QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	assert_causes(1, "heuristic+partition");
}

CASE(lost_link_is_the_remedy_for_the_heuristic_of_that_node, pair,
     heuristic_fails_before_a_partition(2), has(text, "Action: Check the cable"))
CASE(lost_link_is_no_remedy_for_the_heuristic_of_another_node, pair,
     heuristic_fails_before_a_partition(1), has(text, "Action: Run the heuristic on n2"))

/* The command of one heuristic is "x", and that of the other is empty. */
static void two_heuristics_fail_and_one_recovers(bool x_fails_first)
{
	const struct qd_event_detail x = { .command_offset = 1, .command_length = 1 };

	if (!x_fails_first)
		put(90, 2, "heuristic-down", 2);
	*put(91, 2, "heuristic-down", 2) = x;
	if (x_fails_first)
		put(92, 2, "heuristic-down", 2);
	put(96, 2, "heuristic-up", 2);
	put(105, 2, "self-fenced", 2)->reason = QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	assert_causes(1, "heuristic");
	has(text, "The heuristic \"x\" failed");
}

CASE(heuristic_is_blamed_although_a_later_one_has_recovered, pair,
     two_heuristics_fail_and_one_recovers(true))
CASE(heuristic_is_blamed_although_an_earlier_one_has_recovered, pair,
     two_heuristics_fail_and_one_recovers(false))

TEST(confirmation_does_not_hide_a_fencing_after_the_next_boot, pair)
{
	put(100, 1, "fence-confirmed", 2);
	put(100, 1, "node-fenced", 2);
	start(120, 2, QD_STARTED_BOOT);
	put(130, 1, "node-fenced", 2);
	assert_causes(1, "unknown");
	has(text, "n2 was fenced no later than 22:15:30");
}

CASE(heuristic_is_not_blamed_for_a_crash, pair, put(95, 2, "heuristic-down", 2), dies(100, 2, 1),
     assert_causes(1, "unknown"))

TEST(heuristic_command_is_empty_when_offset_is_past_the_text, pair)
{
	*put(100, 2, "heuristic-down", 2) =
		(struct qd_event_detail){ .command_offset = 255, .command_length = 255 };
	assert_causes(3, "heuristic");
	has(text, "The heuristic \"\" failed");
}

CASE(staggered_stop_of_all_nodes_is_a_cluster_stop, pair, put(100, 2, "stopping", 2),
     put(100.1, 2, "vote-lost", 2), membership(101, 1, 1, true), put(140, 1, "stopping", 1),
     start(5000, 2, QD_STARTED_BOOT), assert_causes(2, "cluster-stop"))

CASE(rolling_restart_is_no_cluster_stop, pair, put(100, 2, "stopping", 2),
     start(105, 2, QD_STARTED_AGAIN), put(120, 1, "stopping", 1), assert_causes(2, "stop"))

CASE(blackout_without_cycle_history_has_no_time, pair, start(200, 1, QD_STARTED_BOOT),
     start(230, 2, QD_STARTED_BOOT), assert_causes(3, "blackout?"), has(text, "at an unknown time"))

CASE(crash_of_all_daemons_is_no_blackout, pair, start(200, 1, QD_STARTED_AGAIN),
     start(201, 2, QD_STARTED_AGAIN), assert_causes(3, "unknown+unknown"))

/* ---- Recovery of the disk ---- */

TEST(reading_of_a_new_master_is_no_recovery_from_write_errors, pair)
{
	put(101, 1, "disk-errors", 1)->age_ms = 1000;
	put(106, 1, "master", 2);
	put(160, 1, "disk-errors-over", 1);
	assert_causes(3, "disk-access");
	has(text, "unavailable to n1 from 22:15:00 to 22:16:00.");
}

TEST(reading_of_a_new_master_is_no_recovery_from_a_hung_write, pair)
{
	put(100, 1, "disk-hangs", 1);
	put(106, 1, "master", 2);
	assert_causes(3, "disk-access");
	has(text, "no end is recorded");
}

TEST(node_lacks_the_disk_after_the_outage_has_ended_for_its_peer, pair)
{
	put(100, 1, "disk-errors", 1);
	put(103, 1, "disk-lost-for-all", 1);
	put(104, 2, "disk-errors", 2);
	put(129, 2, "disk-errors-over", 2);
	put(130, 1, "outage-ended", 1);
	assert_causes(3, "disk-outage");
	has(text, "from 22:15:00 to 22:15:29.");
	assert_true(node_state_at(&timeline, 1, ms(140)) & LACKS_DISK);
}

/* Each node has this many requests that take a second. */
static void late_requests(unsigned count)
{
	for (uint8_t id = 1; id <= 2; id++) {
		for (unsigned n = 0; n < count; n++) {
			put(100 + 2 * n, id, "disk-hangs", id);
			put(101 + 2 * n, id, "disk-answers", id);
			if (n == 0)
				put(101, id, "disk-slow", id);
		}
		put(130, id, "disk-latency-ok", id);
	}
}

CASE(series_of_late_requests_is_a_slow_disk, pair, late_requests(10),
     assert_causes(3, "disk-slow+disk-slow"),
     assert_string_equal(title, "The quorum disk was slow for n1 and n2"),
     has(text, "slow for n1 from 22:15:00 to 22:15:30."))

CASE(single_late_request_is_an_interruption, pair, late_requests(1),
     assert_causes(3, "disk-access+disk-access"))

TEST(node_that_had_the_disk_until_it_failed_is_not_part_of_the_outage, pair)
{
	put(100, 2, "disk-errors", 2);
	put(105, 2, "disk-lost", 2);
	heartbeats_until(118, 1);
	membership(124, 2, 2, false);
	put(124, 2, "disk-lost-for-all", 2);
	assert_causes(2, "disk-outage+unknown");
	has(text, "unavailable to n2 from 22:15:00");
}

/* n1 and n2 lose the disk together with n3, and enter outage mode once corosync has dropped n3. */
static void link_to_n3_and_the_disk_fails(bool n3_loses_the_disk)
{
	const uint8_t last = n3_loses_the_disk ? 3 : 2;

	for (uint8_t id = 1; id <= last; id++)
		put(id == 3 ? 102 : 100, id, "disk-hangs", id);
	membership(108, 1, 3, true);
	membership(108, 2, 3, true);
	membership(108, 3, 4, false);
	put(109, 1, "disk-lost-for-all", 1);
	put(109, 2, "disk-lost-for-all", 2);
}

CASE(separated_node_that_kept_the_disk_is_not_part_of_the_outage, trio,
     link_to_n3_and_the_disk_fails(false), assert_causes(7, "disk-outage+partition"),
     has(text, "unavailable to n1 and n2 from 22:15:00"))

CASE(separated_node_that_recorded_its_loss_of_the_disk_is_part_of_the_outage, trio,
     link_to_n3_and_the_disk_fails(true), assert_causes(7, "disk-outage+partition"),
     has(text, "unavailable to n1, n2 and n3 from 22:15:00"))

TEST(member_whose_qdiskd_has_died_is_not_said_to_have_lacked_the_disk, pair)
{
	dies(10, 2, 1);
	put(1000, 1, "disk-hangs", 1);
	put(1006, 1, "disk-lost-for-all", 1);
	assert_causes(1, "unknown, disk-outage");
	has(text, "unavailable to n1 from");
}

TEST(members_of_an_earlier_outage_are_not_part_of_the_next, trio)
{
	put(10, 1, "disk-hangs", 1);
	put(16, 1, "disk-lost-for-all", 1);
	put(20, 1, "disk-answers", 1);
	link_to_n3_and_the_disk_fails(false);
	assert_causes(7, "disk-outage, disk-outage+partition");
	has(text, "unavailable to n1 and n2 from 22:15:00");
}

TEST(node_that_left_without_records_is_not_said_to_have_lacked_the_disk, pair)
{
	put(100, 1, "disk-hangs", 1);
	heartbeats_until(100, 2);
	membership(108, 1, 1, false);
	put(110, 1, "disk-lost-for-all", 1);
	assert_causes(1, "disk-outage+unknown");
	has(text, "unavailable to n1 from 22:15:00");
}

TEST(member_whose_qdiskd_has_stopped_is_not_part_of_the_outage, pair)
{
	put(10, 2, "stopping", 2);
	put(1000, 1, "disk-lost-for-all", 1);
	assert_causes(1, "stop, disk-outage");
	has(text, "unavailable to n1 from 22:30:00");
}

TEST(member_whose_qdiskd_has_started_again_is_part_of_the_outage, pair)
{
	put(10, 2, "stopping", 2);
	start(20, 2, QD_STARTED_BOOT);
	membership(21, 2, 3, true);
	heartbeats_until(998, 2);
	put(1000, 1, "disk-lost-for-all", 1);
	assert_causes(1, "stop, disk-outage");
	has(text, "unavailable to n1 and n2 from 22:30:00");
}

TEST(slow_disk_is_mentioned_with_the_loss_of_quorum, pair)
{
	put(95, 2, "disk-slow", 2);
	dies(100, 1, 2);
	membership(108, 2, 2, false);
	membership(118, 2, 2, true);
	assert_causes(2, "disk-slow, unknown");
	has(text, "n2 had no quorum from 22:15:08 to 22:15:18. Its quorum disk was slow.");
}

/* ---- Quorum ---- */

TEST(quorum_is_unknown_during_a_pause_that_only_a_peer_recorded, pair)
{
	dies(100, 1, 2);
	membership(106, 2, 2, true);
	membership(115, 1, 1, false);
	assert_causes(3, "unknown");
	assert_quorum(1, "quorate 98, unknown 100, inquorate 115");
}

TEST(clock_that_was_set_back_is_reported_as_a_limitation, pair)
{
	static const struct tool_area area;
	FILE *out = fmemopen(text, sizeof(text), "w");

	put(4000, 1, "stopping", 1);
	start(500, 1, QD_STARTED_BOOT);
	timeline_finish(&timeline, ms(20000), 0);
	timeline_print_limitations(&timeline, &area, "", out);
	(void)fclose(out);
	has(text, "n1: its events are out of order");
	lacks(text, "n2: ");
}

TEST(quorum_is_unknown_while_corosync_hangs, pair)
{
	put(100, 1, "corosync-lost", 1)->reason = QD_COROSYNC_STALLED;
	put(101, 1, "master", 2);
	put(120, 1, "corosync-back", 1);
	assert_causes(3, "corosync");
	assert_quorum(1, "quorate 98, unknown 100, quorate 120");
	has(text, "Effect: n2 kept quorum.");
}

CASE(quorum_is_unknown_across_missing_events, pair, state[0].number++, put(100, 1, "reloaded", 1),
     assert_causes(3, ""), is(node_state_at(&timeline, 1, ms(50)), 0),
     is(node_state_at(&timeline, 1, ms(150)), IS_QUORATE))

CASE(present_is_unknown_without_a_daemon, pair, assert_false(now_describe(&timeline, NULL, text)),
     has(text, "Now: unknown"), now_on_n2("'quorate':true"), has(text, "quorum state is unknown"))

TEST(late_request_does_not_make_the_disk_unusable, pair)
{
	json_object *status = json_tokener_parse(
		"{'node_id':2,'node_name':'n2','nodes':[{'id':2,'name':'n2','disk':'HANGS'}]}");

	(void)now_describe(&timeline, status, text);
	json_object_put(status);
	has(text, "n2 is waiting for the quorum disk");
	lacks(text, "cannot use");
}

/* ---- Grouping ---- */

CASE(later_loss_of_another_node_is_another_incident, trio, dies(100, 2, 1), dies(127, 1, 3),
     assert_causes(4, "unknown, unknown"))

CASE(fenced_node_that_corosync_drops_with_the_next_is_no_cause, trio, dies(100, 3, 2),
     put(106, 2, "node-fenced", 3), dies(115, 1, 2), membership(125, 2, 2, true),
     assert_causes(2, "unknown, unknown"))

CASE(return_of_a_fenced_node_is_no_incident, pair, dies(100, 2, 1), start(900, 2, QD_STARTED_BOOT),
     assert_causes(3, "unknown"))

/* n2 loses its cable at second 100, is fenced, and is a member again at second 125. */
static void cable_pull_and_recovery(void)
{
	pair();
	put(97, 2, "link-lost", 2);
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
	heartbeats_until(102, 2);
	put(104, 1, "node-fenced", 2);
	start(120, 2, QD_STARTED_BOOT);
	membership(121, 2, 2, false);
	put(122, 1, "node-back", 2);
	membership(125, 1, 3, true);
	membership(125, 2, 3, true);
}

TEST(node_that_lost_its_link_is_named, cable_pull_and_recovery)
{
	assert_causes(3, "partition");
	assert_string_equal(
		text, "Cause: n2 lost the network link (no carrier); corosync split at 22:15:00.\n"
		      "Effect: n1 kept quorum. n2 was fenced no later than 22:15:04.\n"
		      "Action: Check the cable, network adapter and switch port of n2.\n");
}

TEST(lost_link_is_not_blamed_for_the_next_partition, pair)
{
	put(97, 2, "link-lost", 2);
	for (unsigned at = 100; at <= 110; at += 10) {
		membership(at, 1, 1, true);
		membership(at, 2, 2, false);
		membership(at + 3, 1, 3, true);
		membership(at + 3, 2, 3, true);
	}
	assert_causes(3, "partition, partition");
	lacks(text, "link");
}

TEST(power_cut_soon_after_a_recovery_is_a_new_incident, cable_pull_and_recovery)
{
	dies(130, 1, 2);
	put(135, 2, "node-fenced", 1);
	assert_causes(2, "partition, unknown");
	assert_string_equal(title, "n1 was fenced");
}

TEST(exit_of_corosync_soon_after_a_recovery_is_the_cause, cable_pull_and_recovery)
{
	put(160, 1, "corosync-lost", 1);
	membership(164, 2, 2, true);
	assert_causes(3, "partition, corosync");
}

TEST(exit_of_corosync_stays_with_the_loss_that_it_causes, trio)
{
	dies(100, 3, 1);
	put(130, 1, "corosync-lost", 1);
	membership(134, 2, 2, true);
	assert_causes(3, "unknown, corosync");
}

TEST(clean_restart_is_not_the_cause_of_a_later_fault, pair)
{
	put(100, 1, "stopping", 1);
	start(101, 1, QD_STARTED_AGAIN);
	membership(102, 1, 3, true);
	dies(108, 2, 1);
	put(113, 1, "node-fenced", 2);
	assert_causes(1, "stop, unknown");
	lacks(text, "cleanly");
}

TEST(each_of_several_disk_faults_is_an_incident, cable_pull_and_recovery)
{
	put(130, 2, "disk-errors", 2);
	put(135, 2, "disk-errors-over", 2);
	put(140, 1, "disk-hangs", 1);
	put(145, 1, "disk-answers", 1);
	put(150, 1, "disk-slow", 1);
	put(160, 1, "disk-lost-for-all", 1);
	assert_causes(3, "partition, disk-access, disk-access, disk-outage");
}

TEST(outage_in_progress_is_the_headline_although_fencing_has_failed, pair)
{
	dies(100, 2, 1);
	put(105, 1, "fencing-failed", 2);
	put(130, 1, "disk-lost-for-all", 1);
	assert_causes(1, "unknown+disk-outage");
	has(title, "The quorum disk");
	has(text, "Action: Check the storage");
}

TEST(return_of_a_fenced_node_is_no_cause_of_the_next_incident, pair)
{
	dies(100, 2, 1);
	put(104, 1, "node-fenced", 2);
	membership(105, 1, 1, true);
	put(130, 1, "disk-hangs", 1);
	put(135, 1, "disk-answers", 1);
	start(150, 2, QD_STARTED_BOOT);
	assert_causes(3, "unknown, disk-access");
}

TEST(incident_continues_until_the_fenced_node_has_left_the_membership, pair)
{
	dies(100, 2, 1);
	put(104, 1, "node-fenced", 2);
	put(120, 1, "disk-hangs", 1);
	put(121, 1, "disk-answers", 1);
	membership(130, 1, 1, true);
	assert_causes(1, "unknown");
}

TEST(node_that_is_fenced_for_having_left_belongs_to_the_partition, pair)
{
	membership(100, 1, 1, true);
	membership(100, 2, 2, false);
	membership(103, 1, 3, true);
	membership(103, 2, 3, true);
	dies(110, 2, 1);
	put(114, 1, "node-fenced", 2);
	assert_causes(1, "partition");
}

/* The next event of n1 shows that n2 has left again. The administrator asks at second 20000. */
static void n2_leaves_after_a_rejoin(void)
{
	pair();
	timeline.node[1].heartbeat_timeout_ms = 6400;
	membership(19964, 1, 1, true);
	membership(19964, 2, 2, false);
	membership(19989, 1, 3, true);
	membership(19989, 2, 3, true);
	heartbeats_until(19992, 2);
	state[0].members = 1;
}

TEST(fencing_after_a_rejoin_belongs_to_the_partition_at_once, n2_leaves_after_a_rejoin)
{
	put(19998.3, 1, "node-dead", 2)->age_ms = 6300;
	membership(19998.5, 1, 1, true);
	put(19999, 1, "node-fenced", 2);
	assert_causes(1, "partition");
}

TEST(fencing_belongs_to_the_partition_if_the_membership_is_logged_first, n2_leaves_after_a_rejoin)
{
	membership(19998.2, 1, 1, true);
	put(19998.3, 1, "node-dead", 2)->age_ms = 6300;
	put(19999, 1, "node-fenced", 2);
	assert_causes(1, "partition");
}

TEST(stall_after_a_rejoin_is_a_new_incident, n2_leaves_after_a_rejoin)
{
	put(19998.3, 1, "node-dead", 2)->age_ms = 6300;
	put(19999, 2, "stalled", 2)->age_ms = 7000;
	assert_causes(3, "partition, stall");
}

TEST(heartbeats_have_not_ended_if_they_resumed_after_a_declared_death, pair)
{
	put(19999.5, 1, "node-dead", 2)->age_ms = 6300;
	heartbeats_until(19999, 2); /* the cycle history has whole seconds */
	timeline_finish(&timeline, ms(20000), 1);
	for (uint32_t n = 0; n < timeline.count; n++)
		assert_false(event_is(&events[n], EVENT_LAST_HEARTBEAT));
}

/* The master has fenced n3, but dies before the others learn of that. Its successor fences again. */
TEST(repeated_fencing_is_not_dated_as_a_new_loss, trio)
{
	dies(100, 3, 1);
	put(115, 1, "node-fenced", 3);
	dies(115, 1, 2);
	put(125, 2, "node-evicted", 3);
	put(127, 2, "node-fenced", 3);
	put(128, 2, "node-fenced", 1);
	assert_causes(2, "unknown, unknown");
	assert_string_equal(title, "n1 was fenced");
	has(text, "n3, which was lost earlier, was fenced no later than 22:15:27.");
}

TEST(quiet_time_separates_incidents, pair)
{
	put(100, 2, "disk-hangs", 2);
	put(180, 2, "disk-answers", 2);
	put(280, 1, "disk-slow", 1);
	put(380, 1, "reloaded", 1);
	assert_causes(3, "disk-access, disk-slow");
	is(incidents_find(&timeline, ms(200), incidents), 1);
	is(incidents_find(&timeline, ms(300), incidents), 0);
}

TEST(newest_incidents_are_kept_and_printed_as_valid_json, pair)
{
	char *json = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&json, &size);
	json_object *parsed;

	for (unsigned i = 1; i <= 100; i++)
		put(100.0 * i, 1, "disk-hangs", 1);
	timeline_finish(&timeline, ms(20000), 0);
	is(incidents_find(&timeline, 0, incidents), INCIDENTS_MAX);
	is(incidents[INCIDENTS_MAX - 1].from_ms, ms(10000));
	is(incidents_print_json(&timeline, incidents, INCIDENTS_MAX, NULL, out), 0);
	(void)fclose(out);
	parsed = json_tokener_parse(json);
	is(reply_count(reply_get(parsed, "incidents")), INCIDENTS_MAX);
	json_object_put(parsed);
	free(json);
}

/* ---- Whole reports ---- */

#define HEALTHY \
	"'node_id':1,'node_name':'n1','corosync':{'connected':true,'quorate':true,'members':[1,2]}"

/* Print the page without the style sheet and the version, which say nothing about the incidents. */
static void assert_page(const char *reply, double since_s, FILE *journal)
{
	static uint8_t slots[3 * QD_SLOT_BYTES];
	static char page[1 << 16];
	const struct tool_area area = { .path = "/dev/quorum",
					.size = 4 << 20,
					.label = { .has_ext = true, .cluster = "a&b" },
					.slots = 2,
					.bytes = slots };
	const struct report report = { .area = &area,
				       .timeline = &timeline,
				       .status = json_tokener_parse(reply),
				       .since_ms = ms(since_s),
				       .now_ms = ms(20000),
				       .host = "n1",
				       .journal = journal };
	FILE *out = fmemopen(page, sizeof(page), "w");
	const char *style, *body, *version;

	report_write(&report, out);
	is(fclose(out), 0);
	json_object_put(report.status);
	style = strstr(page, "<style>\n");
	body = strstr(page, "</style>");
	version = strstr(page, QD_VERSION " on ");
	assert_true(style && body && version);
	(void)fprintf(output(), "%.*s%.*s%s", (int)(style - page), page, (int)(version - body),
		      body, version + strlen(QD_VERSION " "));
	output_is_expected("incidents.txt");
}

/* The disk of n2 hangs for a while. On the next day, n2 is cut off from the network and fenced. */
static void two_incidents(void)
{
	pair();
	state[0].level = 5;
	put(1, 1, "master", 1);
	events[timeline.count - 1].data.lost = 2;
	state[1].level = 4;
	put(100, 2, "disk-hangs", 2);
	put(115, 2, "disk-answers", 2);
	membership(9000, 1, 1, true);
	membership(9000.1, 2, 2, false);
	dies(9002, 2, 1);
	state[0].level = 3;
	put(9010, 1, "node-fenced", 2);
	assert_causes(1, "disk-access, partition");
}

TEST(page_has_the_newest_incident_first_and_a_lane_for_each_node, two_incidents)
{
	char lines[] = "first <line>\nsecond line\n";
	FILE *journal = fmemopen(lines, strlen(lines), "r");

	assert_page("{" HEALTHY ",'problems':[{'name':'x'}]}", 0.5, journal);
	(void)fclose(journal);
}

CASE(page_for_a_quiet_period_shows_the_lanes_of_that_period, two_incidents,
     assert_page("{" HEALTHY "}", 10000, NULL))

CASE(page_without_events_has_no_chart, pair, timeline.count = 0, assert_page("null", 0, NULL))

TEST(json_has_the_causes_quorum_states_and_events_of_each_incident, two_incidents)
{
	json_object *status = json_tokener_parse("{" HEALTHY "}");

	is(incidents_print_json(&timeline, incidents, 2, status, output()), 0);
	json_object_put(status);
	output_is_expected("incidents.txt");
}

TEST(present_is_described_for_each_state_of_the_daemon, pair)
{
	static const char *const replies[] = {
		"null",
		"{'node_id':1,'node_name':'n1'}",
		"{" HEALTHY
		",'nodes':[{'id':1,'name':'n1','disk':'ok'},{'id':2,'name':'n2','disk':'DOWN'}]}",
		"{" HEALTHY ",'problems':[{'name':'x'}]}",
		"{" HEALTHY
		",'problems':[{'name':'x'}],'nodes':[{'id':1,'name':'n1','disk':'HANGS'}]}",
		"{" HEALTHY
		",'problems':[{}],'nodes':[{'id':1,'name':'n1','disk':'FAILS'},{'id':3,'name':'n3','disk':'ok'}]}",
		("{'node_id':1,'node_name':'n1','corosync':{'connected':true,'members':[1]},"
		 "'problems':[{'name':'x','text':'no'},{'name':'startup-wait','text':'n2 ran later'}]}"),
	};

	for (size_t i = 0; i < sizeof(replies) / sizeof(replies[0]); i++) {
		json_object *status = json_tokener_parse(replies[i]);
		const bool healthy = now_describe(&timeline, status, text);

		(void)fprintf(output(), "%s %s\n", healthy ? "healthy" : "ill", text);
		json_object_put(status);
	}
	output_is_expected("incidents.txt");
}

/* ---- The reasons of qdiskd's own fencing ---- */

static void fences_n2(double at_s, enum qd_fence_reason reason)
{
	put(at_s, 1, "fencing-decided", 2)->reason = (uint8_t)reason;
	put(at_s + 3, 1, "node-fenced", 2);
}

CASE(fencing_after_the_startup_wait_has_a_cause, pair, heartbeats_until(100, 1),
     heartbeats_until(100, 2), start(200, 1, QD_STARTED_BOOT),
     fences_n2(500, QD_FENCE_REASON_ABSENT), assert_causes(1, "blackout?+fence-decision"))
CASE(fencing_of_a_stopped_node_has_a_cause, pair, put(100, 2, "stopping", 2),
     fences_n2(120, QD_FENCE_REASON_ABSENT), assert_causes(1, "stop+fence-decision"))
CASE(confirmation_of_a_stopped_node_is_no_further_loss, pair, put(100, 2, "stopping", 2),
     put(120, 1, "fence-confirmed", 2), put(120, 1, "node-fenced", 2), assert_causes(1, "stop"))

/* The loser can learn of its defeat from the disk before any corosync reports a membership. */
static void vote_is_lost_before_the_partition(double at_s)
{
	put(at_s, 2, "vote-lost", 2);
	membership(100, 1, 1, true);
	membership(100.1, 2, 2, false);
}

CASE(lost_vote_belongs_to_the_partition_that_follows, pair, vote_is_lost_before_the_partition(96),
     assert_causes(3, "partition"))
CASE(lost_vote_does_not_belong_to_a_much_later_partition, pair,
     vote_is_lost_before_the_partition(80), assert_causes(3, "unknown, partition"))

/* ---- Statements that the records do not support ---- */

/* An administrator's request leaves these records: qdiskd adopts the result from Pacemaker. */
TEST(death_is_not_given_as_the_reason_for_a_fencing, pair)
{
	dies(100, 2, 1);
	fences_n2(104, QD_FENCE_REASON_DEAD);
	assert_causes(1, "unknown");
	lacks(text, "decided");
	lacks(text, "because");
}

TEST(missing_record_is_no_effect, pair)
{
	heartbeats_until(100, 1);
	heartbeats_until(100, 2);
	start(400, 2, QD_STARTED_BOOT);
	membership(401, 2, 2, false);
	assert_causes(2, "blackout?");
	lacks(text, "Effect:");
}

TEST(successive_stops_do_not_share_one_time, pair)
{
	put(100, 2, "stopping", 2);
	put(109, 1, "stopping", 1);
	assert_causes(0, "cluster-stop");
	has(text, "on n1 and n2, beginning at 22:15:00.");
}

TEST(fencing_of_a_stopped_node_by_pacemaker_is_no_unknown_failure, pair)
{
	put(100, 2, "stopping", 2);
	put(160, 1, "node-fenced", 2);
	assert_causes(1, "stop+unknown");
	has(text, "The records do not show why n2 was fenced.");
	lacks(text, "Unknown");
}

TEST(slow_heuristic_is_reported_as_timed_out, pair)
{
	put(100, 2, "heuristic-down", 2)->reason = QD_HEURISTIC_TIMED_OUT;
	assert_causes(3, "heuristic");
	has(text, "timed out on n2");
	has(text, "Run the heuristic on n2 to find out why it fails or is slow");
}

/* Pacemaker stops corosync on a node that has booted before its fencing was acknowledged. */
TEST(loss_of_corosync_refers_to_the_fencing_history, pair)
{
	put(100, 2, "corosync-lost", 2);
	assert_causes(3, "corosync");
	has(text, "stonith_admin --history");
}

/* ---- Fencing that only Pacemaker wanted ---- */

TEST(fencing_after_a_clean_stop_is_no_clean_stop, pair)
{
	put(100, 2, "stopping", 2);
	heartbeats_until(100, 2);
	membership(101, 1, 1, true);
	put(106, 1, "pacemaker-fenced", 2)->age_ms = 4000;
	assert_causes(1, "stop+fence-request");
	has(title, "n2 was fenced");
	lacks(text, "Action: None");
}

TEST(fencing_that_began_before_the_silence_is_its_cause, pair)
{
	dies(102, 2, 1);
	put(105.5, 1, "pacemaker-fenced", 2)->age_ms = 5500;
	membership(108, 1, 1, true);
	assert_causes(1, "fence-request");
	has(text, "Pacemaker began to fence n2 at about 22:15:00");
}

TEST(fencing_that_began_after_the_silence_is_not_its_cause, pair)
{
	dies(100, 2, 1);
	membership(106, 1, 1, true);
	put(110, 1, "pacemaker-fenced", 2)->age_ms = 4100;
	assert_causes(1, "unknown");
	has(title, "n2 was fenced");
}

TEST(false_success_is_no_fencing_and_names_the_device, pair)
{
	membership(100, 1, 1, true);
	membership(100, 2, 2, false);
	put(104, 1, "pacemaker-fenced", 2)->age_ms = 3000;
	put(105, 2, "self-fenced", 2);
	heartbeats_until(105, 2);
	(void)snprintf(state[0].text, sizeof(state[0].text), "by bmc2");
	*put(105.2, 1, "false-success", 2) =
		(struct qd_event_detail){ .command_offset = 3, .command_length = 4 };
	put(106, 1, "node-fenced", 2);
	assert_causes(1, "partition");
	has(title, "Fencing of n2 reported a false success");
	has(text, "n2 was reported as fenced by bmc2, but kept running");
	lacks(text, "was fenced");
}
