/* qdiskd/incident/incident.c and explain.c: what went wrong, out of many events. */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "qd_protocol.h"
#include "incident/node_state.h"
#include "incident/incident.h"

#define NIGHT_MS 1700000000000ull
#define MAX	 64u

static struct timeline_event events[MAX];
static struct timeline timeline;
static struct incident incidents[INCIDENTS_MAX];
static char title[INCIDENT_TEXT_LEN], text[INCIDENT_TEXT_LEN];

/* `members`: of the writer's ring. */
static void put(double at_s, uint32_t writer, const char *name, uint32_t node, qd_mask members,
		const char *line)
{
	struct timeline_event *e = &events[timeline.count++];

	*e = (struct timeline_event){ .at_ms = NIGHT_MS + (uint64_t)(at_s * 1000),
				      .data = { .number = timeline.count,
						.writer = (uint8_t)writer,
						.node = (uint8_t)node,
						.flags = QD_EVENT_CONNECTED |
							 (strstr(name, "lost") ? 0
									       : QD_EVENT_QUORATE),
						.members = members } };
	(void)snprintf(e->data.name, sizeof(e->data.name), "%s", name);
	(void)snprintf(e->data.text, sizeof(e->data.text), "%s", line);
}

/* Return the detail of the event that put() added last. */
static struct qd_event_detail *last(void)
{
	return &events[timeline.count - 1].data.detail;
}

/* Three nodes that run, with n1 as their master. */
static void well(void)
{
	setenv("TZ", "UTC", 1);
	timeline = (struct timeline){ .event = events };
	for (uint32_t id = 1; id <= 3; id++) {
		(void)snprintf(timeline.node[id - 1].name, QD_NAME_LEN, "n%u", id);
		put(0, id, "membership-changed", id, 7, "");
		put(0, id, "quorum-back", id, 7, "");
	}
	put(1, 1, "master", 1, 7, "");
}

static void assert_told(const char *wanted_title, const char *words)
{
	assert_int_equal(incidents_find(&timeline, NIGHT_MS, incidents), 1);
	incident_title(&incidents[0], title);
	incident_explain(&incidents[0], text);
	assert_string_equal(title, wanted_title);
	if (!strstr(text, words))
		print_error("%s\n", text);
	has(text, words);
}

TEST(fenced_master_without_a_word_lost_its_power_or_crashed, well)
{
	put(103.9, 3, "node-dead", 1, 7,
	    "node 1 is dead: no update for 3900 ms, and no other sign of life");
	last()->age_ms = 3900;
	put(105, 2, "node-fenced", 1, 7, "fence node 1 success");
	put(106, 2, "master", 2, 7, "");
	put(130, 1, "started", 1, 0, "");
	put(133, 1, "quorum-back", 1, 7, "");
	assert_told(
		"n1 was fenced by n2",
		"n1 gave its last sign of life at 22:15:00, and had told of no trouble before.");
	assert_told("n1 was fenced by n2", "It was the master; n2 took over after 6.0 s. n2 and n3 "
					   "stayed quorate all the time. "
					   "n1 was quorate again at 22:15:33, 33.0 s later.");
}

CASE(fenced_node_that_nobody_saw_die_has_no_time_of_death, well,
     put(105, 2, "node-fenced", 1, 7, ""),
     assert_told("n1 was fenced by n2", "n1 gave its last sign of life some time before 22:15:05"))

TEST(fenced_node_whose_disk_hung_before_tells_of_the_disk, well)
{
	put(100, 2, "disk-hangs", 2, 7, "");
	put(107, 2, "vote-lost", 2, 7, "vote withdrawn: writes to the quorum disk do not complete");
	put(150, 1, "node-dead", 2, 7,
	    "node 2 has not written to the quorum disk for 50000 ms (path_timeout), evicting it");
	last()->age_ms = 50000;
	put(152, 1, "node-fenced", 2, 7, "");
	assert_told("n2 was fenced by n1", "The quorum disk did not answer n2 from 22:15:00 on.");
	assert_told("n2 was fenced by n1", "n2 has not been quorate since.");
}

/* Eight seconds before the power cut the disk had been slow to answer, once. */
TEST(disk_that_answered_again_is_not_blamed_for_a_crash, well)
{
	put(100, 2, "disk-hangs", 2, 7, "");
	put(100.6, 2, "disk-answers", 2, 7, "");
	put(112, 1, "node-dead", 2, 7, "node 2 is dead: no update for 3900 ms, and no other sign");
	last()->age_ms = 3900;
	put(113, 1, "node-fenced", 2, 7, "");
	assert_told("n2 was fenced by n1", "n2 gave its last sign of life at 22:15:08");
}

TEST(another_node_lost_later_is_an_incident_of_its_own, well)
{
	put(100, 1, "node-dead", 2, 7, "");
	put(101, 1, "node-fenced", 2, 7, "");
	put(127, 3, "node-dead", 1, 5, "");
	put(128, 3, "node-fenced", 1, 5, "");
	assert_int_equal(incidents_find(&timeline, NIGHT_MS, incidents), 2);
	assert_int_equal(incidents[0].victim, 2);
	assert_int_equal(incidents[1].victim, 1);
}

TEST(quorum_that_was_lost_just_before_another_node_has_not_stayed, well)
{
	put(100, 1, "node-fenced", 3, 7, "");
	put(150, 2, "quorum-lost", 2, 2, "");
	put(167, 2, "node-fenced", 1, 2, "");
	assert_int_equal(incidents_find(&timeline, NIGHT_MS, incidents), 2);
	incident_explain(&incidents[1], text);
	has(text, "n2 lost the quorum.");
}

TEST(node_that_is_lost_while_the_disk_is_away_may_live, well)
{
	put(100, 2, "disk-lost-for-all", 2, 7,
	    "the quorum disk is away for all nodes: the cluster goes on without it");
	last()->reason = QD_EVENT_REASON(QD_REASON_OUTAGE);
	put(115, 2, "membership-changed", 2, 6, "");
	put(118, 2, "node-fenced", 1, 6, "");
	put(125, 2, "master", 2, 6, "");
	put(125, 2, "outage-ended", 2, 6, "");
	put(126, 2, "node-dead", 1, 6,
	    "node 1 is dead: no update for 29000 ms, and no other sign of life");
	last()->age_ms = 29000;
	assert_told(
		"n1 was fenced by n2",
		"without its quorum disk since 22:15:00, and corosync's ring lost n1 shortly before "
		"22:15:15. It died, or the network to it failed");
	assert_null(strstr(text, "took over"));
}

TEST(power_failure_of_all_nodes_is_told, well)
{
	for (uint32_t id = 1; id <= 3; id++) {
		put(200 + id, id, "started", id, 0, "");
		events[timeline.count - 1].data.flags = 0;
	}
	put(220, 1, "quorum-back", 1, 7, "");
	assert_told("n1, n2 and n3 went down unseen", "Started again at 22:16:41: n1, n2 and n3.");
}

/* An upgrade, or systemd after a crash of the program: the node was quorate all the time. */
CASE(daemon_that_changes_is_no_incident, well, put(200, 1, "started", 1, 7, ""),
     is(incidents_find(&timeline, NIGHT_MS, incidents), 0))

TEST(cut_network_names_both_sides, well)
{
	for (uint32_t id = 2; id <= 3; id++) {
		put(100, id, "vote-lost", id, 6,
		    "vote withdrawn: the master is in another partition");
		last()->reason = QD_EVENT_REASON(QD_REASON_OTHER_PARTITION);
		put(100, id, "membership-changed", id, 6, "");
		put(100, id, "quorum-lost", id, 6, "");
	}
	put(101, 1, "membership-changed", 1, 1, "");
	assert_told("n2 and n3 lost the quorum",
		    "n2 and n3 on one side, n1 on the other. Probably the network between them "
		    "failed, because both sides went on writing to the quorum disk.");
	assert_told("n2 and n3 lost the quorum", "n1 stayed quorate all the time.");
}

/* n1 crashed, and nobody was left to evict it. */
TEST(node_left_alone_by_a_crash_does_not_blame_the_network, well)
{
	put(104, 2, "node-dead", 1, 7, "node 1 is dead: no update for 4000 ms, and no other sign");
	last()->age_ms = 4000;
	put(104, 2, "membership-changed", 2, 6, "");
	put(104, 2, "quorum-lost", 2, 6, "");
	assert_told("n2 lost the quorum", "The network is probably well, because n1 had stopped, "
					  "fallen silent or lost corosync just before.");
}

TEST(failed_heuristic_is_named, well)
{
	put(100, 3, "heuristic-down", 3, 7, "Heuristic: 'sh -c \"it's\"' DOWN (2/2)");
	*last() = (struct qd_event_detail){ .command_offset = 12, .command_length = 12 };
	put(103, 3, "vote-lost", 3, 7, "vote withdrawn: a node with a better score is running");
	last()->reason = QD_EVENT_REASON(QD_REASON_OUTRANKED);
	put(105, 3, "self-fenced", 3, 7, "score insufficient and reboot=\"1\" - REBOOTING");
	last()->reason = QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	assert_told("n3 rebooted itself", "The heuristic \"sh -c \"it's\"\" failed on n3 at "
					  "22:15:00. Another node was fitter");
}

CASE(node_whose_disk_hung_kept_its_quorum, well, put(100, 2, "disk-hangs", 2, 7, ""),
     put(115, 2, "disk-answers", 2, 7, ""),
     assert_told("n2 could not use the quorum disk", "n2 itself stayed quorate, too."))

/* A corosync that hangs still counts as connected and quorate. */
TEST(node_without_corosync_is_neither_quorate_nor_not, well)
{
	const uint8_t all = QD_EVENT_CONNECTED | QD_EVENT_QUORATE;
	struct conditions c = { .now = 1u << IS_QUORATE };

	put(100, 1, "corosync-lost", 1, 7, "corosync does not answer");
	events[timeline.count - 1].data.flags = all;
	put(101, 1, "master", 2, 7, "Node 2 is the master");
	events[timeline.count - 1].data.flags = all;
	for (uint32_t i = timeline.count - 2; i < timeline.count; i++) {
		conditions_apply(&c, 1, &events[i]);
		assert_int_equal(c.now, 1u << LACKS_COROSYNC);
	}
	put(120, 1, "corosync-back", 1, 1, "corosync is back");
	events[timeline.count - 1].data.flags = QD_EVENT_CONNECTED;
	conditions_apply(&c, 1, &events[timeline.count - 1]);
	assert_int_equal(c.now, 1u << IS_INQUORATE);
	put(120, 1, "quorum-lost", 1, 1, "this node is no longer quorate");
	assert_told("n1 lost its corosync",
		    "Whether n1 was quorate while corosync did not answer is not known. "
		    "n1 has not been quorate since.");
}

CASE(clean_stop_is_no_crash, well, put(100, 2, "stopping", 2, 7, ""),
     put(100, 2, "vote-lost", 2, 7, "vote withdrawn: stopping"),
     assert_told("qdiskd was stopped on n2", "Somebody stopped it at 22:15:00, cleanly"))

/* The machine was shut down, and has booted again. The last word of before was not that it stops. */
TEST(clean_reboot_is_no_crash, well)
{
	put(100, 2, "stopping", 2, 7, "stopping: withdrawing the vote");
	put(100, 2, "vote-lost", 2, 7, "vote withdrawn: stopping");
	events[timeline.count - 1].data.flags |= QD_EVENT_QUORATE;
	put(165, 2, "started", 2, 0, "");
	events[timeline.count - 1].data.flags = 0;
	put(167, 2, "quorum-back", 2, 7, "");
	assert_told("qdiskd was stopped on n2", "Somebody stopped it at 22:15:00, cleanly");
}

CASE(self_fence_is_reported_with_its_reason, well,
     put(100, 2, "self-fenced", 2, 7, "score insufficient - REBOOTING"),
     assert_told("n2 rebooted itself", "It said: score insufficient - REBOOTING."))

TEST(quiet_time_parts_incidents, well)
{
	put(100, 2, "disk-hangs", 2, 7, "");
	put(180, 2, "disk-answers", 2, 7, "");
	put(280, 3, "disk-hangs", 3, 7, "");
	put(380, 3, "reloaded", 3, 7, "");
	assert_int_equal(incidents_find(&timeline, NIGHT_MS, incidents), 2);
	assert_int_equal(incidents[1].victim, 3);
	assert_int_equal(incidents_find(&timeline, NIGHT_MS + 200000, incidents), 1);
	assert_int_equal(incidents_find(&timeline, NIGHT_MS + 300000, incidents), 0);
}

/* A hundred of them: the newest are told. */
TEST(too_many_incidents_leave_the_newest)
{
	static struct timeline_event many[100];
	struct timeline long_timeline = { .event = many, .count = 100 };

	for (uint32_t i = 0; i < 100; i++) {
		many[i] = (struct timeline_event){ .at_ms = NIGHT_MS + i * 100000ull,
						   .data = { .writer = 1, .node = 1 } };
		(void)snprintf(many[i].data.name, sizeof(many[i].data.name), "disk-hangs");
	}
	assert_int_equal(incidents_find(&long_timeline, 0, incidents), INCIDENTS_MAX);
	assert_int_equal(incidents[INCIDENTS_MAX - 1].first, 99);
	assert_int_equal(incidents[0].first, 100 - INCIDENTS_MAX);
}

/* ---- Codes decide, and the wording of a message does not ---- */

/* This text contains every phrase that once influenced the explanation. */
#define MISLEADING \
	"'x' for 9000 ms: score, evicted, another partition, master_wins, goes on without it"

TEST(time_of_death_comes_from_heartbeat_age, well)
{
	put(100, 1, "node-dead", 2, 7, MISLEADING);
	is(timeline_event_start_ms(&events[timeline.count - 1]), NIGHT_MS + 100000);
	last()->age_ms = 4000;
	is(timeline_event_start_ms(&events[timeline.count - 1]), NIGHT_MS + 96000);
}

TEST(partition_is_recognized_by_reason_code, well)
{
	put(100, 2, "vote-lost", 2, 7, MISLEADING);
	assert_told("n2 gave no votes of the quorum disk", MISLEADING);
	last()->reason = QD_EVENT_REASON(QD_REASON_OTHER_PARTITION);
	events[timeline.count - 1].data.text[0] = '\0';
	assert_told("n2 gave no votes of the quorum disk", "found the master in another part");
}

TEST(eviction_is_recognized_by_reason_code, well)
{
	put(100, 2, "self-fenced", 2, 7, MISLEADING);
	assert_told("n2 rebooted itself", MISLEADING);
	last()->reason = QD_EVENT_REASON(QD_SELF_FENCE_EVICTED);
	events[timeline.count - 1].data.text[0] = '\0';
	assert_told("n2 rebooted itself", "Probably it had stood still");
}

TEST(outage_mode_is_recognized_by_reason_code, well)
{
	struct qd_eventlog_event *outage = &events[timeline.count].data;

	put(100, 2, "disk-lost-for-all", 2, 7, MISLEADING);
	put(115, 2, "membership-changed", 2, 6, "");
	put(118, 2, "node-fenced", 1, 6, "");
	assert_told("n1 was fenced by n2", "n1 gave its last sign of life");
	outage->detail.reason = QD_EVENT_REASON(QD_REASON_OUTAGE);
	outage->text[0] = '\0';
	assert_told("n1 was fenced by n2", "without its quorum disk since 22:15:00");
}

TEST(heuristic_and_low_score_are_recognized_by_detail, well)
{
	put(100, 3, "heuristic-down", 3, 7, "'x': ping failed");
	*last() = (struct qd_event_detail){ .command_offset = 5, .command_length = 4 };
	put(103, 3, "vote-lost", 3, 7, MISLEADING);
	assert_told("A heuristic failed on n3", "\"ping\" failed on n3 at 22:15:00.\n");
	last()->reason = QD_EVENT_REASON(QD_REASON_OUTRANKED);
	events[timeline.count - 1].data.text[0] = '\0';
	assert_told("A heuristic failed on n3", "Another node was fitter");
}

TEST(heuristic_command_is_empty_when_offset_is_past_the_text, well)
{
	put(100, 3, "heuristic-down", 3, 7, "short");
	*last() = (struct qd_event_detail){ .command_offset = 255, .command_length = 255 };
	assert_told("A heuristic failed on n3", "The heuristic \"\" failed");
}

TEST(master_wins_is_recognized_by_reason_code, well)
{
	struct conditions c = { .now = 0 };

	put(100, 2, "vote-lost", 2, 7, "");
	last()->reason = QD_EVENT_REASON(QD_REASON_MASTER_WINS);
	conditions_apply(&c, 2, &events[timeline.count - 1]);
	assert_false(condition_is(&c, WITHHOLDS_VOTE));
	put(101, 2, "vote-lost", 2, 7, MISLEADING);
	conditions_apply(&c, 2, &events[timeline.count - 1]);
	assert_true(condition_is(&c, WITHHOLDS_VOTE));
}

/* ---- How it stands at the end ---- */

static void assert_summary(double at_s, bool well, const char *wanted)
{
	static char said[SUMMARY_LEN];

	assert_int_equal(summary_format(&timeline, NIGHT_MS + (uint64_t)(at_s * 1000), true, said),
			 well);
	assert_string_equal(said, wanted);
}

TEST(end_with_all_quorate_is_well_again_since_the_last_trouble, well)
{
	put(100, 2, "vote-lost", 2, 2, "vote withdrawn: the master is in another partition");
	last()->reason = QD_EVENT_REASON(QD_REASON_OTHER_PARTITION);
	put(100, 2, "quorum-lost", 2, 2, "");
	put(110, 2, "vote-back", 2, 7, "");
	put(112, 2, "quorum-back", 2, 7, "");
	put(120, 1, "reloaded", 1, 7, "");
	assert_summary(130, true, "All is well again since 22:15:10: n1, n2 and n3 are quorate.\n");
}

TEST(end_tells_what_a_node_still_lacks, well)
{
	put(100, 2, "heuristic-down", 2, 7, "");
	put(103, 2, "vote-lost", 2, 7, "vote withdrawn: a node with a better score is running");
	last()->reason = QD_EVENT_REASON(QD_REASON_OUTRANKED);
	events[timeline.count - 1].data.flags |= QD_EVENT_QUORATE;
	events[timeline.count - 1].data.score_max = 1;
	put(104, 1, "node-dead", 3, 7, "node 3 is dead: no update for 4000 ms, and");
	last()->age_ms = 4000;
	put(105, 1, "fencing-failed", 3, 7, "");
	assert_summary(130, false,
		       "n2 is quorate, but still fails a heuristic (since 22:15:00) and gives no "
		       "votes of the quorum disk (since 22:15:03).\n"
		       "n3 gives no sign of life (since 22:15:00), and could not be fenced (since "
		       "22:15:05).\n"
		       "All is well elsewhere: n1 is quorate.\n");
}

/* All lost their power at once: nobody was left to write that down. */
TEST(end_without_heartbeats_is_not_well, well)
{
	for (uint32_t i = 0; i < 3; i++) {
		timeline.node[i].clock_known = true;
		timeline.node[i].last_heartbeat_ms = NIGHT_MS + 100000;
	}
	assert_summary(
		86400, false,
		"No node has written to the quorum disk since 14 November, 22:15:00. This is "
		"how it stood then:\n"
		"All is well again since 14 November, 22:13:20: n1, n2 and n3 are quorate.\n");
	timeline.node[0].last_heartbeat_ms = NIGHT_MS + 200000;
	timeline.node[1].last_heartbeat_ms = NIGHT_MS + 200000;
	assert_summary(200, false,
		       "n3 gives no sign of life (since 22:15:00).\n"
		       "All is well elsewhere: n1 and n2 are quorate.\n");
}
