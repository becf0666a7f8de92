/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the summary that `qdisk-tool status` prints: whether the cluster would survive the next
 * failure, what is wrong now, and what effect each possible failure would have.
 */
#include "io/disk/device.h"
#include "daemon/status/facts.h"
#include "status_fixture.h"
#include "tools/tool/cmd_status.h"

#define UNWRAPPED 400u /* a width at which no line is wrapped */

static char shown[16384];

/* Render the summary for a terminal of this width. */
static const char *screen(unsigned width, bool color)
{
	FILE *out = fmemopen(shown, sizeof(shown), "w");

	assert_non_null(out);
	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	assert_true(tool_status_show(reply,
				     &(struct screen){ .out = out, .width = width, .color = color },
				     false) >= 0);
	(void)fclose(out);
	return shown;
}

static void assert_shows(const char *expected)
{
	if (!strstr(screen(UNWRAPPED, false), expected))
		fail_msg("no \"%s\" in:\n%s", expected, shown);
}

static void assert_does_not_show(const char *expected)
{
	if (strstr(screen(UNWRAPPED, false), expected))
		fail_msg("\"%s\" in:\n%s", expected, shown);
}

/* Make all three nodes healthy. */
static void all_healthy(void)
{
	snapshot.node[1] = snapshot.node[2];
	snapshot.node[1].id = 2;
	(void)snprintf(snapshot.node[1].name, sizeof(snapshot.node[1].name), "n2");
	snapshot.visible = snapshot.corosync.members = snapshot.quorate_set = 7;
	snapshot.corosync.total_votes = 5;
	snapshot.initializing = 0;
	snapshot.heuristic[1].up = true;
}

/* Make a healthy two-node cluster. The quorum device has one vote, which only the master casts. */
static void two_nodes(void)
{
	all_healthy();
	snapshot.node_count = 2;
	snapshot.votes = 1;
	snapshot.master_wins = true;
	snapshot.visible = snapshot.corosync.members = snapshot.quorate_set = 3;
	snapshot.corosync.total_votes = snapshot.corosync.expected_votes = 3;
	snapshot.corosync.quorum = 2;
}

TEST(status_of_a_healthy_cluster_is_one_screen_without_warnings, setup)
{
	two_nodes();
	assert_string_equal(
		screen(SCREEN_WIDTH, false),
		"Cluster rig would survive the next failure.\n"
		"\n"
		"NODE  QDISKD   DISK  COROSYNC  VOTE   SCORE  SINCE\n"
		"n1    master   ok    member    yes    1/2    12.0 s\n"
		"n2    running  ok    member    spare  2/2    11.5 s\n"
		"\n"
		"IF THIS FAILS NOW\n"
		"n1 (master)       n2 keeps quorum with 2 of 3 votes\n"
		"n2                n1 keeps quorum with 2 of 3 votes\n"
		"quorum disk       n1 and n2 keep quorum with 2 of 3 votes\n"
		"network           n1 or n2 keeps quorum with 2 of 3 votes\n"
		"one node's disk   that node keeps quorum, and is evicted after path_timeout\n");
}

TEST(status_shows_the_effect_of_the_next_failure, setup)
{
	assert_shows("Cluster rig would NOT survive the next failure.\n");
	assert_shows("  ! the cluster would lose quorum if the quorum disk failed now\n");
	assert_shows("    > bring n2 back into the cluster; 'qdisk-tool why'");
	assert_shows("quorum disk       n1 and n3 LOSE QUORUM with 2 of 5 votes (3 needed)\n");
	assert_shows("n3                n1 keeps quorum with 3 of 5 votes\n");
	all_healthy();
	assert_shows("Cluster rig would survive the next failure.\n");
	assert_does_not_show("  ! ");
}

/* A node boots without its storage: corosync sees it, the quorum disk does not. */
TEST(status_names_the_member_that_is_not_on_the_disk, setup)
{
	two_nodes();
	snapshot.node[1].up = false;
	snapshot.node[1].state = QD_STATE_NONE;
	snapshot.visible = 1;
	assert_shows("would NOT survive");
	assert_shows("  ! n2 is a corosync member, but is not active on the quorum disk\n"
		     "    > run 'systemctl start qdiskd; qdisk-tool status' on n2\n");
	assert_shows("  ! the cluster would lose quorum if n1 failed now\n");
	assert_shows("n1 (master)       n2 LOSES QUORUM with 1 of 3 votes (2 needed)\n");
}

/* The peer has reported its disk failure, although its heartbeat has not timed out yet. */
CASE(status_names_the_member_that_reports_a_disk_failure, setup, two_nodes(),
     snapshot.corosync.disk_failed = qd_bit(2), assert_shows("would NOT survive"),
     assert_shows("n2    running  FAILS "),
     assert_shows("  ! n2 is a corosync member, but is not active on the quorum disk\n"
		  "    > run 'qdisk-tool status' on n2 to see its disk error\n"))

/* Latencies and node states that were read before the disk failed would be misleading. */
TEST(status_shows_no_stale_data_while_the_disk_fails, setup)
{
	all_healthy();
	snapshot.failing = (struct status_failing){ .error = EIO, .since_ms = NOW_MS - 20000 };
	assert_shows("  ! quorum disk I/O has been failing on this node for 20.0 s: "
		     "cannot read /dev/qlun: Input/output error\n");
	assert_shows("Cluster rig cannot be assessed: this node cannot access the quorum disk.\n");
	assert_shows("n1    master  FAILS  ");
	assert_shows("n2    ?       ?      member    ?  ");
	assert_does_not_show("IF THIS FAILS");
	snapshot.failing.error = EBADE; /* strerror() would give "Invalid exchange" */
	assert_shows("reserved by another host\n    > find the holder with "
		     "'sg_persist --in --read-reservation /dev/qlun'");
	snapshot.failing.error = DEVICE_LABEL_CHANGED; /* a blank disk under the old name */
	assert_shows(device_error(DEVICE_LABEL_CHANGED));
	assert_shows("> run 'mkqdisk -L'");
	snapshot.failing.error = 0;
	snapshot.io_since_ms = NOW_MS - 1000;
	assert_shows("  ! quorum disk I/O has been hanging on this node for 1.0 s: /dev/qlun\n");
	assert_shows("n1    master   HANGS  ");
}

TEST(status_predicts_nothing_while_the_disk_hangs, setup)
{
	all_healthy();
	assert_shows("IF THIS FAILS");
	snapshot.io_since_ms = NOW_MS - 1000;
	assert_shows("HANGS");
	assert_does_not_show("IF THIS FAILS");
	assert_shows("Cluster rig cannot be assessed");
}

CASE(status_reports_a_lost_storage_path, setup, all_healthy(),
     (void)check_finding_parse("warning\tpath-lost\t/dev/qlun has only 1 of 2 paths\tmultipath -ll",
			       &snapshot.paths),
     assert_shows(
	     "  ! a path to the quorum disk is down: /dev/qlun has only 1 of 2 paths\n    > multipath -ll\n"))
CASE(lost_path_is_reported_when_message_has_no_remedy, setup, all_healthy(),
     (void)check_finding_parse("warning\tpath-lost\tany text", &snapshot.paths),
     assert_shows("  ! a path to the quorum disk is down: any text\n"))
CASE(status_makes_no_prediction_while_an_unreadable_slot_may_hide_a_mark, setup, all_healthy(),
     snapshot.unreadable_slots = qd_bit(9),
     assert_shows("cannot be assessed: a slot on the quorum disk is corrupt."),
     assert_shows("the slot of node 9 is corrupt, so a membership change may"))
CASE(status_gives_the_remedy_when_fencing_fails, setup, snapshot_fences(),
     assert_shows("  ! fencing of n3 has not succeeded yet, so its services cannot be recovered\n"),
     assert_shows("is powered off, run 'qdisk-tool fence-ack n3'\n"))

/* Node 2 has been off for this long, and ran last. */
static void waits_for_node_2(int64_t ago_s)
{
	two_nodes();
	snapshot.corosync.quorate = false;
	snapshot.corosync.members = snapshot.visible = qd_bit(1);
	snapshot.wall_s = 1700000000;
	snapshot.starting =
		(struct status_starting){ .newer = qd_bit(2),
					  .awaited = qd_bit(2),
					  .last_node = 2,
					  .last_wall_s = (uint64_t)(1700000000 - ago_s) };
}

CASE(status_names_the_node_that_ran_last_and_the_override, setup, waits_for_node_2(3 * 3600),
     assert_shows("data may be outdated, so it waits for n2; n2 last ran 3 h ago"),
     assert_shows("'qdisk-tool fence-ack --all'"))
CASE(status_gives_no_age_for_a_last_run_in_the_future, setup, waits_for_node_2(-60),
     assert_shows("n2 ran last, at a time"))
CASE(status_offers_no_override_while_the_newer_node_runs, setup, waits_for_node_2(0),
     snapshot.visible |= qd_bit(2), assert_shows("waits for n2; n2 is running"),
     assert_does_not_show("fence-ack"))
CASE(status_offers_no_override_while_the_newer_node_itself_waits, setup, waits_for_node_2(0),
     snapshot.node[1].waiting = true, assert_shows("waits for n2; n2 is running"),
     assert_does_not_show("fence-ack"))
CASE(status_says_so_if_the_disk_does_not_show_the_last_node, setup, waits_for_node_2(0),
     snapshot.starting.last_node = 0, assert_shows("does not show which node ran last"))

static void spares_n2(void)
{
	setup();
	waits_for_node_2(0);
	snapshot.starting = (struct status_starting){ .awaited = qd_bit(2) };
}

CASE(starting_node_names_the_awaited_node_and_the_command, spares_n2,
     assert_shows("is starting and waits for n2"), assert_shows("ends after startup_fence_delay"),
     assert_shows("fence-ack --all"))
CASE(wait_without_a_limit_names_no_timeout, spares_n2, snapshot.starting.unlimited = true,
     assert_shows("has no time limit"))

/* Node 3 was the last node to fail, but it has since been removed from the cluster. */
CASE(status_omits_the_fencing_failure_of_a_removed_node, setup, two_nodes(),
     snapshot.fence_node = 3, snapshot.fence_result = QD_FENCE_UNDEFINED,
     assert_does_not_show("no fence method is available for"), snapshot.node_count = 3,
     assert_shows("no fence method is available for n3"))
CASE(status_reports_a_failing_fence_device, setup,
     (void)snprintf(snapshot.node[2].device, STATUS_REASON_LEN,
		    "pdu (fence_apc) FAILS, error: no route"),
     assert_shows(
	     "  ! a fence device of n3 fails: pdu (fence_apc) FAILS, error: no route\n    > fix the "
	     "device or its settings, then run 'qdisk-tool test-fence'\n"))

TEST(status_reports_loss_of_quorum_first, setup)
{
	snapshot.corosync.quorate = false;
	assert_memory_equal(screen(SCREEN_WIDTH, false),
			    "Cluster rig HAS NO QUORUM on this node.\n"
			    "  ! this node has no quorum: it has 4 of 5 votes and needs 3\n",
			    90);
	assert_does_not_show("IF THIS FAILS");
	snapshot.corosync.connected = false;
	assert_shows("  ! corosync is not running or does not respond\n"
		     "    > run 'systemctl status corosync'\n");
}

static unsigned longest_line(const char *text)
{
	unsigned longest = 0;

	for (; *text; text += strcspn(text, "\n") + (text[strcspn(text, "\n")] == '\n')) {
		char line[1024];

		(void)snprintf(line, sizeof(line), "%.*s", (int)strcspn(text, "\n"), text);
		if (screen_columns(line) > longest)
			longest = screen_columns(line);
	}
	return longest;
}

TEST(status_fits_into_its_terminal, setup)
{
	static const char longname[] =
		"gr\xc3\xbc\xc3\x9f-dich-node-with-a-name-that-is-longer-than-anything";

	(void)snprintf(snapshot.node[2].name, sizeof(snapshot.node[2].name), "n3");
	for (unsigned width = SCREEN_WIDTH_MIN; width <= 132; width++)
		is_between(longest_line(screen(width, false)), 10, width);
	(void)snprintf(snapshot.node[2].name, sizeof(snapshot.node[2].name), "%s", longname);
	is_between(longest_line(screen(SCREEN_WIDTH, false)), 10, SCREEN_WIDTH);
}

TEST(status_uses_color_only_if_requested, setup)
{
	struct screen s;
	FILE *out = tmpfile();

	assert_null(strchr(screen(SCREEN_WIDTH, false), '\033'));
	assert_non_null(strchr(screen(SCREEN_WIDTH, true), '\033'));
	assert_non_null(out);
	s = screen_of(out);
	assert_false(s.color);
	assert_int_equal(s.width, SCREEN_WIDTH);
	(void)fclose(out);
}

TEST(status_shows_the_duration_and_the_risks_of_a_disk_outage, setup)
{
	two_nodes();
	snapshot.master = 0;
	snapshot.corosync.disk_failed = 3;
	snapshot.outage = (struct status_outage){ .active = true, .since_ms = NOW_MS - 20000 };
	assert_shows("would survive the next failure");
	assert_shows("has been unavailable for 20.0 s; the cluster is in outage mode");
	assert_shows("network           n1 or n2 has no quorum until fencing");
	assert_shows("n1                n2 has no quorum until fencing has succeeded");
}

TEST(winner_of_a_partition_is_said_to_wait_if_it_fences_first, setup)
{
	two_nodes();
	snapshot.fences_first = true;
	assert_shows("would survive the next failure");
	assert_shows("network           n1 or n2 has no quorum until fencing");
	assert_shows("n2                n1 keeps quorum");
}

static void pair_with_plain_services(void)
{
	setup();
	two_nodes();
	snapshot.fences = snapshot.pacemaker.cluster.freezes = true;
	snapshot.pacemaker.state = SURVEY_RUNNING;
	snapshot.pacemaker.recovery = CIB_RECOVERY_PLAIN;
	snapshot.pacemaker.cluster.nodes.online = 3;
}

#define SCHEDULER "Pacemaker fences after the vote: "

CASE(screen_says_that_qdiskd_fences_first, pair_with_plain_services, snapshot.fences_first = true,
     assert_shows("qdiskd fences before the vote: all services are plain"),
     snapshot.corosync.quorum = 1, assert_shows(SCHEDULER "the survivors need no vote"))
CASE(screen_says_that_an_old_member_is_fenced_first, pair_with_plain_services,
     snapshot.fences_first = true, snapshot.pacemaker.recovery = CIB_RECOVERY_UNKNOWN,
     assert_shows("qdiskd fences before the vote: a member has not been upgraded"))
CASE(screen_says_why_the_scheduler_fences, pair_with_plain_services,
     snapshot.pacemaker.recovery = CIB_RECOVERY_UNKNOWN,
     assert_shows(SCHEDULER "Pacemaker's configuration is unknown"),
     assert_shows("network           n1 or n2 keeps quorum"),
     snapshot.pacemaker.may_leave_running = true,
     assert_shows(SCHEDULER "the fencing may leave the node running"),
     snapshot.pacemaker.cluster.freezes = false,
     assert_shows(SCHEDULER "no-quorum-policy is not freeze"), snapshot.fences = false,
     assert_shows(SCHEDULER "qdiskd is configured not to fence"))

/* ---- Each remedy fits its situation ---- */

/* n2 has left the membership of a pair, and is still writing heartbeats. */
static void partition(void)
{
	setup();
	two_nodes();
	snapshot.corosync.members = qd_bit(1);
	snapshot.corosync.total_votes = 2;
}

static void quorum_lost(void)
{
	snapshot.corosync.quorate = false;
	snapshot.corosync.total_votes = 1;
	snapshot.vote = QD_VOTE_WITHDRAWN;
}

TEST(both_sides_of_a_partition_point_to_the_network, partition)
{
	assert_shows("failed now\n    > n2 is writing heartbeats");
	assert_shows("if corosync is running there, check the cluster network");
	assert_does_not_show("start");
	quorum_lost();
	assert_shows("needs 2\n    > n2 is writing heartbeats");
	assert_does_not_show("start");
}

TEST(node_with_missed_heartbeats_is_not_said_to_write_them, partition)
{
	assert_string_equal(status_disk_text(&snapshot, &snapshot.node[1], NOW_MS), "ok");
	snapshot.node[1].missed = STATUS_MISSED_MAX + 1;
	assert_does_not_show("is writing heartbeats");
	assert_string_equal(status_disk_text(&snapshot, &snapshot.node[1], NOW_MS), "?");
}

TEST(node_that_boots_into_a_partition_is_not_shown_as_failed, partition)
{
	snapshot.node[1].up = false;
	snapshot.node[1].state = QD_STATE_INIT;
	snapshot.initializing = qd_bit(2);
	assert_shows("n2    initializing");
	assert_shows("if corosync is running there, check the cluster network");
}

TEST(node_that_has_stepped_down_is_not_to_be_started, partition)
{
	snapshot.node[1].up = false;
	snapshot.node[1].waiting = true;
	snapshot.node[1].state = QD_STATE_NONE;
	assert_shows("n2    waiting  ok");
	assert_shows("if corosync is running there, check the cluster network");
	snapshot.corosync.members |= qd_bit(2);
	assert_does_not_show("start");
}

TEST(partition_is_not_claimed_without_recent_heartbeats, partition)
{
	snapshot.node[1].missed = 5;
	assert_shows("> check whether corosync is running on n2");
	snapshot.node[1].missed = 0;
	snapshot.failing.error = EIO;
	quorum_lost();
	assert_shows(
		"> restore access to the quorum disk, and check whether corosync is running on n2");
}

TEST(only_a_stopped_node_is_to_be_started, partition)
{
	snapshot.node[1].up = false;
	assert_shows("n2    timed-out");
	assert_does_not_show("systemctl start");
	snapshot.node[1].state = QD_STATE_NONE;
	assert_shows("n2    stopped");
	assert_shows("> run 'systemctl start corosync qdiskd' on n2\n");
	snapshot.node[1].fencing.state = STATUS_FENCING_RUNS;
	assert_does_not_show("systemctl start");
}

TEST(vote_of_a_node_that_has_timed_out_is_unknown, partition)
{
	snapshot.node[1].up = false;
	snapshot.node[1].voting = true;
	assert_shows("n2    timed-out  DOWN  -         ? ");
}

TEST(last_node_without_the_disk_announces_the_end_of_its_lease, partition)
{
	snapshot.lease_until_ms = NOW_MS + 1;
	assert_does_not_show("lease");
	snapshot.io_since_ms = NOW_MS - 5000;
	assert_shows("WILL LOSE QUORUM when this node's survivor lease ends");
	snapshot.io_since_ms = 0;
	snapshot.failing.error = EIO;
	assert_shows("loses quorum when its survivor lease ends");
	snapshot.lease_until_ms = NOW_MS;
	assert_does_not_show("lease");
}

TEST(end_of_the_lease_is_harmless_if_outage_mode_follows, partition)
{
	snapshot.lease_until_ms = NOW_MS + 1;
	snapshot.failing.error = EIO;
	snapshot.outage.possible = snapshot.outage.active = true;
	assert_shows("lease");
	snapshot.outage.stopped = qd_bit(2);
	assert_does_not_show("lease");
}

/* A node that resets itself because of its score has stepped down first. */
TEST(node_that_falls_silent_after_stepping_down_has_not_stopped, partition)
{
	snapshot.node[1].up = false;
	snapshot.node[1].state = QD_STATE_NONE;
	snapshot.node[1].stepped_down = true;
	assert_shows("n2    timed-out");
	assert_does_not_show("systemctl start");
}

TEST(corosync_is_not_to_be_restarted_with_an_invalid_configuration, partition)
{
	quorum_lost();
	snapshot.vote = QD_VOTE_CAST;
	assert_shows("and restart corosync");
	snapshot.corosync.device_disabled = true;
	assert_does_not_show("and restart corosync");
}

TEST(proxmox_is_told_to_edit_its_own_corosync_conf, partition)
{
	snapshot.proxmox = snapshot.two_node = snapshot.corosync.device_disabled = true;
	assert_shows("remove two_node from /etc/pve/corosync.conf");
	assert_shows("fix /etc/pve/corosync.conf");
	assert_does_not_show("corosync-cfgtool -R");
}

TEST(withdrawn_vote_has_the_remedy_for_its_reason, partition)
{
	quorum_lost();
	(void)snprintf(snapshot.reason, sizeof(snapshot.reason), "slot-overwritten");
	assert_shows("> check whether another machine uses this node ID");
}

TEST(node_with_a_failed_disk_is_not_shown_as_initializing, setup)
{
	snapshot.state = snapshot.node[0].state = QD_STATE_INIT;
	assert_shows("n1    initializing");
	snapshot.io_since_ms = NOW_MS - 5000;
	assert_shows("n1    no-disk  HANGS");
	snapshot.failing.error = EIO;
	assert_shows("n1    no-disk  FAILS");
}

TEST(lost_reservation_key_blocks_the_takeover_and_needs_unfencing, setup)
{
	two_nodes();
	snapshot.fences = true;
	snapshot.storage =
		(struct status_storage){ .state = STATUS_STORAGE_CUT_OFF, .in_cib = true };
	assert_shows("n2                n1 keeps quorum with 2 of 3 votes, but n1 has no access");
	has(reply, "\"loss\": \"node\", \"survives\": false");
	assert_shows("run 'stonith_admin --unfence n1'");

	/* The storage has lost the peer's key, too. */
	snapshot.node[1].finds_device_failing = true;
	assert_shows("> run 'qdisk-tool status' on the other nodes");
	assert_does_not_show("test-fence");
	snapshot.node[1].reported_off = true;
	(void)snprintf(snapshot.node[1].device, STATUS_REASON_LEN, "no key");
	assert_does_not_show("test-fence");
}

TEST(takeover_is_not_promised_if_storage_access_is_unknown, setup)
{
	two_nodes();
	snapshot.storage.state = STATUS_STORAGE_UNKNOWN;
	assert_shows("but it is not known whether n1 can access shared storage");
	assert_shows("Cluster rig cannot be assessed");
}

TEST(each_obstacle_in_pacemaker_has_its_own_remedy, setup)
{
	struct pacemaker_cluster *cluster = &snapshot.pacemaker.cluster;

	two_nodes();
	snapshot.pacemaker.state = SURVEY_RUNNING;
	cluster->nodes.online = qd_bit(1);
	assert_shows("> start Pacemaker on n2");
	cluster->nodes.online |= qd_bit(2);
	cluster->no_device = qd_bit(2);
	assert_shows("> enable or configure a fence device for n2");
	cluster->nodes.standby = qd_bit(2);
	assert_shows("take n2 out of standby");
}

TEST(table_shows_which_node_runs_the_services, setup)
{
	struct pacemaker_nodes *nodes = &snapshot.pacemaker.cluster.nodes;

	two_nodes();
	snapshot.pacemaker.state = SURVEY_RUNNING;
	*nodes = (struct pacemaker_nodes){ .online = 3, .serving = qd_bit(2) };
	assert_shows("NODE  QDISKD   SERVICES  DISK ");
	assert_shows("n1    master   none      ok ");
	assert_shows("n2    running  active    ok ");
	nodes->unclean = qd_bit(2);
	assert_shows("n2    running  unclean ");
	snapshot.pacemaker.state = SURVEY_STOPPED;
	assert_shows("n1    master   ?  ");
}

TEST(table_shows_which_node_runs_the_guests, setup)
{
	two_nodes();
	snapshot.has_guests = true;
	snapshot.node[0].guests = QD_GUESTS_NONE;
	snapshot.node[1].guests = QD_GUESTS_HA;
	assert_shows("NODE  QDISKD   GUESTS  DISK ");
	assert_shows("n1    master   none    ok ");
	assert_shows("n2    running  HA      ok ");
}

TEST(node_that_shuts_down_is_not_in_standby, setup)
{
	two_nodes();
	snapshot.pacemaker.state = SURVEY_RUNNING;
	snapshot.pacemaker.cluster.nodes =
		(struct pacemaker_nodes){ .online = 3, .standby = 2, .stopping = 2 };
	assert_shows("because Pacemaker is shutting down on n2");
	assert_does_not_show("standby");
}

TEST(timeout_names_the_command_and_is_not_hidden_by_a_window, setup)
{
	two_nodes();
	snapshot.fences = true;
	snapshot.node[1].timeout = snapshot.node[0].timeout = STATUS_TIMEOUT_PATH;
	assert_shows(
		"  ! n1 may be fenced after path_timeout, because it has lost the quorum disk");
	assert_shows("  ! n2 will be fenced after path_timeout, because");
	assert_shows("run 'qdisk-tool maintenance 30m' on n1\n");
	snapshot.maintenance_s = 10;
	strcpy(snapshot.maintenance_reason, "new switch");
	assert_shows("  ! n2 will be fenced after path_timeout, but not during the maintenance");
	assert_shows("Reason: new switch\n");
}

TEST(lost_storage_is_critical_and_replaces_the_promise, setup)
{
	two_nodes();
	snapshot.fences = true;
	snapshot.storage_lost = qd_bit(2);
	assert_shows("HAS SERVICES WITHOUT STORAGE on n2.");
	assert_shows(
		"  ! the services on n2 have lost their storage: reads of a block device hang");
	assert_shows("n2 has no access");
	assert_does_not_show("will be fenced");
	snapshot.node[1].timeout = STATUS_TIMEOUT_STORAGE;
	assert_shows("  ! n2 will be fenced after the default path_timeout or sooner");
	snapshot.storage_lost = snapshot.storage_fails = qd_bit(1);
	strcpy(snapshot.lost_device, "/dev/sdb");
	assert_shows("  ! the services on n1 have lost their storage: reads of /dev/sdb fail");
}

TEST(member_that_is_halfway_to_its_timeout_prevents_a_promise, setup)
{
	two_nodes();
	snapshot.node[1].missed = snapshot.timings.tko / 2;
	assert_shows("would survive");
	snapshot.node[1].missed++;
	assert_shows("cannot be assessed: a member is missing its heartbeats.");
}

CASE(status_names_each_link_that_is_down, setup, all_healthy(), snapshot.link_down[0] = 2,
     snapshot.link_down[3] = 6,
     assert_shows("  ! a corosync link is down: link 0 to n2; link 3 to n2 and n3\n"))

CASE(status_says_that_the_links_are_unknown, setup, all_healthy(), snapshot.links_unknown = true,
     assert_shows("  ! the state of corosync's links is unknown"))

CASE(status_names_a_removed_node_that_writes_to_the_disk, setup, two_nodes(),
     snapshot.strays = qd_bit(3), strcpy(snapshot.stray_name, "n3"),
     assert_shows("would NOT survive"), assert_shows("  ! node ID 3 (n3) is writing to the"))

TEST(line_is_not_wrapped_between_a_number_and_its_unit, setup)
{
	two_nodes();
	strcpy(snapshot.check_error, "a stall lasts 150 s");
	for (unsigned width = 40; width <= 80; width++) {
		has(screen(width, false), "150 s\n");
		lacks(shown, "150\n");
	}
}

TEST(prediction_shows_the_whole_name_of_a_node, setup)
{
	two_nodes();
	(void)snprintf(snapshot.node[0].name, sizeof(snapshot.node[0].name),
		       "database-1.example.com");
	assert_shows("\ndatabase-1.example.com (master)\n                  n2 keeps quorum");
}

TEST(last_proof_of_each_fence_device_is_shown_and_its_lack_is_no_problem, setup)
{
	all_healthy();
	assert_does_not_show("PROVEN");
	snapshot.node[0].proof.state = STATUS_UNPROVEN;
	snapshot.node[1].proof = (struct status_proof){ STATUS_BY_DRILL, 1700000000 };
	snapshot.node[2].proof = (struct status_proof){ STATUS_BY_FENCING, 1700086400 };
	assert_shows("\nFENCE DEVICES LAST PROVEN\n"
		     "n1                not proven; see 'qdisk-tool drill --help'\n"
		     "n2                2023-11-14 22:13, by a drill\n"
		     "n3                2023-11-15 22:13, by a real fencing\n");
	has(reply, "\"problems\": []");
}
