/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which partition keeps the master role after a network failure
 * (qdiskd/core/protocol/partition.c). See doc/protocol.txt, "Partitions". */
#include "protocol_scene.h"

#define FENCES	QD_EXT_CAN_FENCE
#define ACTIVE	QD_EXT_ACTIVE
#define SERVING (QD_EXT_ACTIVE | QD_EXT_SERVING)
#define KEEP	QD_EXT_GATEWAY_ANSWERS

/* Node 1 is the master of `nodes` nodes. */
static void master_of(uint32_t nodes)
{
	no_master(1, nodes);
	m.acking = m.s.params.nodes & ~qd_bit(1);
	cycles(20);
	is(m.s.role, QD_STATE_MASTER);
	reset_record();
}

static void master_of_pair(void)
{
	master_of(2);
}

static void traffic_stalls(void)
{
	m.in.cs.test_sent_ms = m.tick_ms;
	cycles(5);
}

static void finds(uint32_t id, uint32_t results)
{
	const uint32_t promoted = results & QD_PROBE_PROMOTED;

	if (id == m.s.params.node_id) {
		m.in.probe = (struct qd_probe){ .id = m.s.partition.probe_id, .results = results };
		return;
	}
	peer(id)->ext.flags =
		(peer(id)->ext.flags & ~(uint32_t)QD_EXT_PROBE_RESULTS) | (results & ~promoted);
	peer(id)->flags = (uint16_t)(promoted * QD_BLOCK_PROMOTED_UNIT);
}

/* This node's corosync forms a membership of `members`. The other nodes still show the old one. */
static void separates(qd_mask members)
{
	for_each_node (id, m.s.params.nodes & ~members)
		peer_ring(id, 1, m.s.params.nodes);
	m.in.cs.test_sent_ms = 0;
	set_membership(2, members);
	cycle();
}

/* Return the node that is to be master after a partition of a pair with these probe results. */
static uint32_t winner_of_pair(uint32_t master_finds, uint32_t follower_finds)
{
	master_of_pair();
	m.in.fencing.means.joined = true; /* and ignores quorum, so that its services stay */
	traffic_stalls();
	finds(1, master_finds);
	finds(2, follower_finds);
	separates(qd_bit(1));
	is(m.cast, m.s.role == QD_STATE_MASTER);
	return m.s.role == QD_STATE_MASTER ? 1 : written()->ext.successor;
}

/* ---- The test of the traffic ---- */

TEST(block_asks_for_tests_only_while_a_test_message_is_overdue, master)
{
	m.in.cs.test_sent_ms = m.tick_ms + m.s.params.timings.interval_ms;
	cycle();
	is(written()->flags, 0);
	cycle();
	is(written()->flags, QD_BLOCK_TEST_PENDING);
	assert_false(qd_traffic_test_wanted(&m.s));
	m.in.cs.test_sent_ms = 0;
	cycle();
	is(written()->flags, 0);
}

TEST(traffic_is_tested_while_a_member_asks, master)
{
	assert_false(qd_traffic_test_wanted(&m.s));
	peer(3)->flags = QD_BLOCK_TEST_PENDING;
	cycle();
	assert_true(qd_traffic_test_wanted(&m.s));
	separates(qd_bit(1) | qd_bit(2));
	assert_false(qd_traffic_test_wanted(&m.s));
}

TEST(traffic_is_tested_while_a_member_is_too_old_to_ask, master)
{
	m.in.cs.announced.old = qd_bit(2);
	cycle();
	assert_true(qd_traffic_test_wanted(&m.s));
}

/* ---- The probes ---- */

TEST(probes_begin_once_when_traffic_stalls, master)
{
	traffic_stalls();
	cycles(20);
	is(m.logged[QD_LOGMSG_PROBING], 1);
	is(m.s.partition.probe_target, 2);
	finds(1, FENCES);
	cycle();
	is(written()->ext.flags & QD_EXT_PROBE_RESULTS, FENCES);
}

TEST(probes_do_not_begin_when_a_dead_node_stalls_the_traffic, master)
{
	m.in.cs.test_sent_ms = m.tick_ms;
	stop_heartbeats(3, 3 * TKO);
	is(m.logged[QD_LOGMSG_PROBING], 0);
}

TEST(results_are_dropped_when_traffic_resumes_and_do_not_count_for_the_next_stall, master)
{
	traffic_stalls();
	finds(1, FENCES);
	m.in.cs.test_sent_ms = 0;
	cycles(5);
	is(m.s.role, QD_STATE_MASTER);
	is(written()->ext.flags & QD_EXT_PROBE_RESULTS, 0);
	traffic_stalls();
	is(m.logged[QD_LOGMSG_PROBING], 2);
	is(written()->ext.flags & QD_EXT_PROBE_RESULTS, 0);
}

TEST(results_survive_a_test_message_that_returns_just_before_the_new_membership, master_of_pair)
{
	traffic_stalls();
	finds(1, FENCES);
	finds(2, FENCES);
	m.in.cs.test_sent_ms = 0;
	cycle();
	separates(qd_bit(1));
	is(m.s.role, QD_STATE_MASTER);
}

/* ---- The ranking ---- */

TEST(incumbent_wins_a_tie)
{
	is(winner_of_pair(0, 0), 1);
	is(winner_of_pair(FENCES | ACTIVE, FENCES | ACTIVE), 1);
}

TEST(reaching_a_fence_device_outranks_the_network_and_pacemaker)
{
	is(winner_of_pair(SERVING | KEEP, FENCES | QD_EXT_NO_CARRIER), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_FENCING);
	is(winner_of_pair(FENCES | QD_EXT_NO_CARRIER, SERVING | KEEP), 1);
}

TEST(working_network_outranks_pacemaker)
{
	is(winner_of_pair(FENCES | SERVING | QD_EXT_NO_CARRIER, FENCES), 2);
}

TEST(gateway_that_answers_outweighs_a_missing_carrier)
{
	const uint32_t idle = FENCES | ACTIVE | KEEP, owner = idle | SERVING;

	is(winner_of_pair(owner | QD_EXT_NO_CARRIER, idle), 1);
	is(winner_of_pair(idle, owner | QD_EXT_NO_CARRIER), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_SERVICES);
	is(winner_of_pair(FENCES | SERVING | QD_EXT_GATEWAY_SILENT, idle | QD_EXT_NO_CARRIER), 2);
}

TEST(one_node_that_reaches_its_gateway_gives_its_partition_carrier)
{
	master_of(4);
	traffic_stalls();
	finds(1, QD_EXT_NO_CARRIER);
	finds(2, QD_EXT_NO_CARRIER | KEEP);
	separates(qd_bit(1) | qd_bit(2));
	is(m.s.role, QD_STATE_MASTER);
}

TEST(missing_carrier_outweighs_a_silent_gateway)
{
	const uint32_t silent = FENCES | QD_EXT_GATEWAY_SILENT;

	is(winner_of_pair(silent | QD_EXT_NO_CARRIER, silent), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_CARRIER);
	is(winner_of_pair(FENCES | QD_EXT_NO_CARRIER, silent), 2);
	is(winner_of_pair(silent | SERVING, FENCES), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_GATEWAY);
}

TEST(node_in_standby_loses)
{
	is(winner_of_pair(FENCES, FENCES | ACTIVE), 2);
}

TEST(top_priority_outranks_the_services_but_not_the_network)
{
	const uint32_t top = FENCES | SERVING | QD_EXT_TOP_PRIORITY;

	is(winner_of_pair(FENCES | SERVING | KEEP, top), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_PRIORITY);
	is(winner_of_pair(FENCES | ACTIVE, top | QD_EXT_GATEWAY_SILENT), 1);
}

TEST(top_priority_does_not_stop_services_that_cannot_move)
{
	is(winner_of_pair(ACTIVE | QD_EXT_TOP_PRIORITY, SERVING), 2);
	is(winner_of_pair(SERVING, SERVING | QD_EXT_TOP_PRIORITY), 2);
}

TEST(services_decide_only_if_the_gateway_answers_or_if_they_cannot_move)
{
	is(winner_of_pair(FENCES | ACTIVE, FENCES | SERVING), 1);
	is(winner_of_pair(FENCES | ACTIVE | KEEP, FENCES | SERVING | KEEP), 2);
	is(winner_of_pair(ACTIVE, SERVING), 2);
}

/* The results of a node with this many promoted instances. */
#define PROMOTED(count) (FENCES | SERVING | (count))

TEST(more_promoted_instances_win_a_tie)
{
	is(winner_of_pair(PROMOTED(0) | KEEP, PROMOTED(1) | KEEP), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_PROMOTED);
	is(winner_of_pair(PROMOTED(1) | KEEP, PROMOTED(2) | KEEP), 2);
	is(winner_of_pair(PROMOTED(2) | KEEP, PROMOTED(1) | KEEP), 1);
	is(winner_of_pair(PROMOTED(1) | KEEP, PROMOTED(1) | KEEP), 1);
}

TEST(promoted_instance_wins_where_no_gateway_answers)
{
	const uint32_t silent = QD_EXT_GATEWAY_SILENT;

	is(winner_of_pair(FENCES | ACTIVE, PROMOTED(1)), 2);
	is(winner_of_pair(PROMOTED(0) | silent, PROMOTED(1) | silent), 2);
}

TEST(promoted_instance_yields_to_the_network_and_to_priorities)
{
	is(winner_of_pair(PROMOTED(1) | QD_EXT_GATEWAY_SILENT, FENCES | ACTIVE | KEEP), 2);
	is(winner_of_pair(PROMOTED(1), PROMOTED(0) | KEEP), 2);
	is(winner_of_pair(PROMOTED(1) | KEEP, PROMOTED(0) | KEEP | QD_EXT_TOP_PRIORITY), 2);
	is(winner_of_pair(SERVING | 1, FENCES | ACTIVE), 2);
}

TEST(promoted_instances_of_a_partition_are_added_up)
{
	master_of(4);
	m.in.fencing.means.joined = true;
	traffic_stalls();
	finds(1, PROMOTED(0));
	finds(2, PROMOTED(3));
	finds(3, PROMOTED(2));
	finds(4, PROMOTED(2));
	separates(qd_bit(1) | qd_bit(2));
	is(written()->ext.successor, 3);
}

TEST(block_shows_the_promoted_instances_only_while_the_traffic_stalls, master_of_pair)
{
	traffic_stalls();
	finds(1, PROMOTED(QD_PROBE_PROMOTED));
	cycle();
	is(written()->flags & QD_BLOCK_PROMOTED, QD_BLOCK_PROMOTED);
	is(written()->ext.flags & QD_EXT_PROBE_RESULTS, FENCES | SERVING);
	m.in.cs.test_sent_ms = 0;
	cycles(20);
	is(written()->flags & QD_BLOCK_PROMOTED, 0);
}

/* Return the winner in a pair of Proxmox VE nodes with these guests. Neither needs a fence device. */
static uint32_t winner_by_guests(enum qd_guests master_runs, enum qd_guests follower_runs,
				 uint32_t follower_finds)
{
	master_of_pair();
	m.in.fencing.guests = master_runs;
	traffic_stalls();
	is(qd_ext_guests(written()->ext.flags), master_runs);
	finds(1, FENCES);
	finds(2, FENCES | follower_finds | qd_guests_flags(follower_runs));
	separates(qd_bit(1));
	return m.s.role == QD_STATE_MASTER ? 1 : written()->ext.successor;
}

TEST(guests_decide_without_a_gateway_and_ha_guests_count_most)
{
	is(winner_by_guests(QD_GUESTS_NONE, QD_GUESTS_UNMANAGED, 0), 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_SERVICES);
	is(winner_by_guests(QD_GUESTS_UNMANAGED, QD_GUESTS_HA, 0), 2);
	is(winner_by_guests(QD_GUESTS_HA, QD_GUESTS_UNMANAGED, 0), 1);
	is(winner_by_guests(QD_GUESTS_HA, QD_GUESTS_HA, 0), 1);
	is(winner_by_guests(QD_GUESTS_UNKNOWN, QD_GUESTS_NONE, 0), 1);
}

TEST(working_network_outranks_the_guests)
{
	is(winner_by_guests(QD_GUESTS_NONE, QD_GUESTS_HA, QD_EXT_NO_CARRIER), 1);
	is(winner_by_guests(QD_GUESTS_NONE, QD_GUESTS_HA, QD_EXT_GATEWAY_SILENT), 1);
}

TEST(heuristics_outrank_everything, master_of_pair)
{
	traffic_stalls();
	finds(2, FENCES | SERVING | KEEP);
	peer(2)->ext.flags |= QD_EXT_SCORE_LOW;
	separates(qd_bit(1));
	is(m.s.role, QD_STATE_MASTER);
}

TEST(more_votes_outrank_the_services, master)
{
	traffic_stalls();
	finds(1, FENCES | SERVING | KEEP);
	separates(qd_bit(1));
	is(written()->ext.successor, 2);
	is(m.logmsg[QD_LOGMSG_BETTER_PARTITION].a, QD_BY_VOTES);
}

TEST(nodes_that_are_known_to_be_apart_do_not_add_their_votes, master)
{
	traffic_stalls();
	peer_ring(2, 3, qd_bit(2));
	peer_ring(3, 4, qd_bit(3));
	set_membership(2, qd_bit(1));
	cycle();
	is(m.s.role, QD_STATE_MASTER);
}

/* Node 3 probes the device of node 4, which is on its own side. */
TEST(device_of_the_same_partition_does_not_count)
{
	master_of(4);
	traffic_stalls();
	finds(3, FENCES);
	separates(qd_bit(1) | qd_bit(2));
	is(m.s.role, QD_STATE_MASTER);
}

TEST(majority_does_not_lose_because_its_probe_is_slow, master)
{
	traffic_stalls();
	finds(3, FENCES);
	separates(qd_bit(1) | qd_bit(2));
	is(m.s.role, QD_STATE_MASTER);
}

TEST(node_that_has_stopped_writing_heartbeats_is_not_named, master_of_pair)
{
	traffic_stalls();
	finds(2, FENCES);
	stop_heartbeats(2, 4);
	separates(qd_bit(1));
	is(m.s.role, QD_STATE_MASTER);
}

/* ---- After the decision ---- */

/* The master of a pair has won a tie. It is quorate, and both nodes reach a fence device. */
static void winner(void)
{
	is(winner_of_pair(FENCES, FENCES), 1);
	peer_ring(2, 3, qd_bit(2));
	m.stays_quorate = m.in.cs.quorate = true;
	cycles(2);
	reset_record();
}

static void fencing_is_requested(void)
{
	is(request(2), QD_FENCE_STATUS_ALLOWED);
	cycle();
}

static void fencing_is_requested_and_ends(enum qd_fence_result result)
{
	fencing_is_requested();
	fencing_ends(2, PEER_INCARNATION(2), result);
	cycle();
}

TEST(late_result_does_not_depose_a_master_that_has_cast_the_vote, winner)
{
	finds(1, 0);
	finds(2, FENCES | SERVING | KEEP);
	cycles(20);
	is(m.s.role, QD_STATE_MASTER);
}

#define TURN_CYCLES (QD_TURN_MS / INTERVAL)

/* The master's Pacemaker has to fence node 2, and has no pending operation. */
static void pacemaker_does_not_fence(void)
{
	winner();
	m.in.fencing.pacemaker = QD_PACEMAKER_FENCES;
	m.in.probe.progress = (struct qd_fence_progress){
		.unfenced = qd_bit(2), .freezes = true, .idle_ms = UINT64_MAX, .limit_ms = 60000
	};
}

static void quorum_is_lost(void)
{
	m.stays_quorate = m.in.cs.quorate = false;
	cycles(2 + 1000 / INTERVAL);
}

/* Return true if the loser of a partition still reports its services after it has lost quorum. */
static bool loser_serves(bool needs_quorum)
{
	master_of_pair();
	m.in.fencing.means =
		(struct qd_fence_means){ .joined = true, .needs_quorum = needs_quorum };
	traffic_stalls();
	finds(1, SERVING);
	finds(2, FENCES);
	separates(qd_bit(1));
	quorum_is_lost();
	return (written()->ext.flags & QD_EXT_SERVING) != 0;
}

TEST(loss_of_quorum_ends_the_services_unless_pacemaker_ignores_it)
{
	assert_false(loser_serves(/* needs_quorum */ true));
	assert_true(loser_serves(/* needs_quorum */ false));
}

TEST(vote_is_withdrawn_and_requests_are_refused_when_the_turn_is_over, pacemaker_does_not_fence)
{
	cycles(TURN_CYCLES - 1);
	is(m.cast, 1);
	cycles(3);
	is(m.cast, 0);
	is(m.s.vote.reason, QD_REASON_TURN_OVER);
	is(request(2), QD_FENCE_STATUS_TURN_OVER);
	cycles(20);
	is(m.s.role, QD_STATE_MASTER); /* corosync still reports quorum */
	quorum_is_lost();
	is(written()->ext.successor, 2);
	assert_true(written()->ext.flags & QD_EXT_FENCING_FAILS);
	is(m.evictions, 0);
}

TEST(handover_waits_for_a_request_that_follows_the_loss_of_quorum, pacemaker_does_not_fence)
{
	m.in.probe.progress.idle_ms = 0;
	cycles(TURN_CYCLES + 2);
	m.stays_quorate = m.in.cs.quorate = false;
	cycles(2);
	m.in.probe.progress.idle_ms = m.tick_ms;
	cycles(20);
	is(m.s.role, QD_STATE_MASTER);
	m.in.probe.progress.idle_ms = m.tick_ms;
	cycle();
	is(written()->ext.successor, 2);
}

TEST(turn_has_no_limit_while_fencing_is_suspended, pacemaker_does_not_fence)
{
	m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS;
	cycles(2 * TURN_CYCLES);
	is(m.cast, 1);
}

TEST(turn_has_no_limit_if_pacemaker_need_not_fence_the_node, pacemaker_does_not_fence)
{
	m.in.probe.progress.unfenced = 0;
	finds(2, FENCES | ACTIVE);
	cycles(2 * TURN_CYCLES);
	is(m.cast, 1);
}

TEST(vote_is_cast_again_if_the_other_node_dies, pacemaker_does_not_fence)
{
	cycles(TURN_CYCLES + 2);
	is(m.cast, 0);
	stop_heartbeats(2, 6);
	is(m.cast, 1);
}

TEST(node_without_pacemaker_gives_way_to_a_partition_with_pacemaker, winner)
{
	finds(2, ACTIVE);
	cycles(TURN_CYCLES + 2);
	quorum_is_lost();
	is(written()->ext.successor, 2);
}

TEST(node_that_has_restarted_in_another_partition_is_not_evicted_before_its_agent_succeeds, winner)
{
	peer(2)->incarnation++;
	cycles(TKO_UP + 3);
	fencing_is_requested();
	is(m.evictions, 0);
}

TEST(master_waits_for_its_agent_before_it_steps_down, pacemaker_does_not_fence)
{
	fencing_is_requested();
	cycles(TURN_CYCLES + 2);
	is(m.cast, 1);
	fencing_ends(2, PEER_INCARNATION(2), QD_FENCE_FAILED);
	cycle();
	is(request(2), QD_FENCE_STATUS_TURN_OVER);
	quorum_is_lost();
	is(written()->ext.successor, 2);
}

TEST(handover_waits_until_an_unfit_member_has_withdrawn_its_vote, master)
{
	peer(3)->ext.flags |= QD_EXT_SCORE_LOW;
	peer(3)->state = QD_STATE_NONE;
	traffic_stalls();
	separates(qd_bit(1) | qd_bit(3));
	peer_ring(2, 3, qd_bit(2));
	peer_votes(3, qd_bit(1) | qd_bit(3));
	m.stays_quorate = m.in.cs.quorate = true;
	m.in.fencing.pacemaker = QD_PACEMAKER_FENCES;
	m.in.probe.progress = (struct qd_fence_progress){
		.unfenced = qd_bit(2), .freezes = true, .idle_ms = UINT64_MAX, .limit_ms = 60000
	};
	cycles(TURN_CYCLES + 4);
	is(m.logged[QD_LOGMSG_TURN_OVER], 1);
	quorum_is_lost();
	is(m.logged[QD_LOGMSG_TURN_PASSED], 0);
	peer(3)->ext.flags &= ~(uint32_t)QD_EXT_VOTING;
	quorum_is_lost();
	is(written()->ext.successor, 2);
}

/* Each of the three nodes is alone, and the master has to fence the other two. */
static void all_are_separated(void)
{
	traffic_stalls();
	peer_ring(2, 3, qd_bit(2));
	peer_ring(3, 4, qd_bit(3));
	set_membership(2, qd_bit(1));
	m.stays_quorate = m.in.cs.quorate = true;
	m.in.fencing.pacemaker = QD_PACEMAKER_FENCES;
	m.in.probe.progress =
		(struct qd_fence_progress){ .unfenced = qd_bit(2) | qd_bit(3), .freezes = true };
	cycles(2);
}

/* Node 3 could take over, but the agent for node 2 is still running. */
static void agent_outlasts_the_turn(bool cuts_power, enum qd_fence_result result)
{
	all_are_separated();
	fencing_is_requested();
	if (cuts_power)
		stop_heartbeats(2, 6);
	cycles(TURN_CYCLES + 2);
	is(m.logged[QD_LOGMSG_TURN_OVER], 0);
	fencing_ends(2, PEER_INCARNATION(2), result);
	cycle();
}

CASE(turn_does_not_pass_to_a_third_partition_while_an_agent_runs, master,
     agent_outlasts_the_turn(/* cuts_power */ false, QD_FENCE_FAILED),
     is(m.logged[QD_LOGMSG_TURN_OVER], 1))
CASE(turn_has_no_limit_once_the_agent_of_the_daemon_has_succeeded, master,
     agent_outlasts_the_turn(/* cuts_power */ true, QD_FENCE_SUCCESS), cycles(2 * TURN_CYCLES),
     is(m.logged[QD_LOGMSG_TURN_OVER], 0))
CASE(fencing_before_the_network_failure_does_not_prolong_the_turn, master,
     m.s.partition.has_fenced = true, all_are_separated(), cycles(TURN_CYCLES + 2),
     is(m.logged[QD_LOGMSG_TURN_OVER], 1))
CASE(confirmation_does_not_prolong_the_turn, master, all_are_separated(), stop_heartbeats(2, 1),
     fencing_ends(2, PEER_INCARNATION(2), QD_FENCE_SUCCESS), cycles(TURN_CYCLES + 2),
     is(m.logged[QD_LOGMSG_TURN_OVER], 1))

TEST(separated_node_is_evicted_after_its_agent_has_succeeded, winner)
{
	fencing_is_requested();
	fencing_ends(2, PEER_INCARNATION(2), QD_FENCE_SUCCESS);
	is(qd_fence_check(&m.s, 2), QD_FENCE_STATUS_IN_PROGRESS);
	cycle();
	is(m.evictions, 1);
	stop_heartbeats(2, 1000 / INTERVAL + 1);
	is(qd_fence_check(&m.s, 2), QD_FENCE_STATUS_DONE);
	assert_false(peer_state(2)->survived_fencing);
}

TEST(fencing_is_reported_without_an_eviction_if_the_disk_fails, winner)
{
	fencing_is_requested();
	fencing_ends(2, PEER_INCARNATION(2), QD_FENCE_SUCCESS);
	for (unsigned i = 0; i < 6; i++)
		read_fails(QD_IO_ERROR);
	is(qd_fence_check(&m.s, 2), QD_FENCE_STATUS_DONE);
	is(m.evictions, 0);
}

TEST(separated_node_is_evicted_after_it_was_cut_off_from_storage, winner)
{
	fencing_is_requested_and_ends(QD_FENCE_FABRIC);
	is(m.evictions, 1);
	is(qd_fence_check(&m.s, 2), QD_FENCE_STATUS_FABRIC_FENCED);
}

TEST(former_master_bids_again_only_if_its_successor_does_not)
{
	is(winner_of_pair(0, FENCES), 2);
	cycles((TOKEN + CONSENSUS) / INTERVAL);
	is(m.logged[QD_LOGMSG_BID], 0);
	cycles(8 * MASTER_WAIT);
	is(m.s.role, QD_STATE_MASTER);
	is(written()->ext.successor, 0);
}

/* ---- A late membership ---- */

/* The number of cycles after which a master's membership is late. */
#define LATE_CYCLES ((TOKEN / 3 + INTERVAL - 1) / INTERVAL)

/* These nodes form a membership, while this node's corosync keeps the old one. */
static void depart(qd_mask nodes)
{
	for_each_node (id, nodes)
		peer_ring(id, 2, nodes);
}

/* Return the node that is to be master of a pair in which only the follower forms a membership. */
static uint32_t winner_beside_late_master(uint32_t master_finds, uint32_t follower_finds)
{
	master_of_pair();
	traffic_stalls();
	finds(1, master_finds);
	finds(2, follower_finds);
	depart(qd_bit(2));
	cycles(3 * LATE_CYCLES);
	is(m.cast, m.s.role == QD_STATE_MASTER);
	return m.s.role == QD_STATE_MASTER ? 1 : written()->ext.successor;
}

TEST(late_master_steps_down_for_a_majority_after_a_third_of_the_token_timeout, master)
{
	traffic_stalls();
	finds(1, FENCES | SERVING | KEEP);
	depart(6);
	cycles(LATE_CYCLES);
	is(m.s.role, QD_STATE_MASTER);
	cycle();
	is(m.s.role, QD_STATE_RUN);
	is(written()->ext.successor, 2);
	is(m.logged[QD_LOGMSG_MEMBERSHIP_LATE], 1);
}

TEST(late_master_keeps_its_role_if_a_minority_departs, master)
{
	traffic_stalls();
	finds(2, FENCES | SERVING | KEEP);
	depart(qd_bit(2));
	cycles(3 * LATE_CYCLES);
	is(m.s.role, QD_STATE_MASTER);
}

TEST(late_master_loses_a_tie_unless_it_alone_runs_services)
{
	is(winner_beside_late_master(FENCES | ACTIVE, FENCES | ACTIVE), 2);
	is(winner_beside_late_master(FENCES | ACTIVE, FENCES | SERVING), 2);
	is(winner_beside_late_master(FENCES | SERVING, FENCES | SERVING), 2);
	is(winner_beside_late_master(FENCES | SERVING, FENCES | ACTIVE), 1);
}

TEST(late_master_follows_the_usual_ranking)
{
	is(winner_beside_late_master(FENCES | ACTIVE, SERVING), 1);
	is(winner_beside_late_master(SERVING, FENCES | ACTIVE), 2);
}

TEST(incumbent_wins_a_tie_if_its_membership_follows_in_time, master_of_pair)
{
	traffic_stalls();
	depart(qd_bit(2));
	cycles(LATE_CYCLES);
	m.in.cs.test_sent_ms = 0;
	set_membership(2, qd_bit(1));
	cycles(3 * LATE_CYCLES);
	is(m.s.role, QD_STATE_MASTER);
}

TEST(master_is_not_late_while_its_traffic_flows, master_of_pair)
{
	depart(qd_bit(2));
	cycles(3 * LATE_CYCLES);
	is(m.s.role, QD_STATE_MASTER);
}

TEST(master_is_not_late_beside_a_restarted_corosync, master_of_pair)
{
	traffic_stalls();
	depart(qd_bit(2));
	peer(2)->ext.flags |= QD_EXT_COROSYNC_RESTARTED;
	cycles(3 * LATE_CYCLES);
	is(m.s.role, QD_STATE_MASTER);
}

TEST(master_is_late_beside_a_recently_started_peer_that_has_voted, master_of_pair)
{
	traffic_stalls();
	depart(qd_bit(2));
	peer_votes(2, 3);
	peer(2)->ext.flags |= QD_EXT_COROSYNC_RESTARTED;
	cycles(LATE_CYCLES + 1);
	is(m.s.role, QD_STATE_RUN);
}

/* Return how often node 2 bids in its old membership after node 1 has formed one alone and has
 * named it as the successor. */
static unsigned bids_of_late_successor(uint32_t nodes)
{
	no_master(2, nodes);
	peer_ring(1, 2, qd_bit(1));
	peer(1)->ext.successor = 2;
	cycles(4 * MASTER_WAIT);
	return m.logged[QD_LOGMSG_BID];
}

TEST(successor_bids_in_its_old_membership_only_with_a_majority)
{
	is(bids_of_late_successor(3), 1);
	is(bids_of_late_successor(2), 0);
}

CASE(turn_has_no_limit_after_storage_fencing_either, master,
     agent_outlasts_the_turn(/* cuts_power */ false, QD_FENCE_FABRIC), cycles(2 * TURN_CYCLES),
     is(m.logged[QD_LOGMSG_TURN_OVER], 0))
CASE(new_turn_remembers_the_failed_requests, master, all_are_separated(),
     fencing_is_requested_and_ends(QD_FENCE_FAILED), is(m.s.turn.failed, qd_bit(2)),
     set_membership(5, qd_bit(1) | qd_bit(3)), cycle(), is(m.s.turn.failed, qd_bit(2)))
CASE(partition_that_loses_a_member_gets_no_new_turn, master, traffic_stalls(),
     separates(qd_bit(1) | qd_bit(3)), m.s.partition.had_turn = true, set_membership(5, qd_bit(1)),
     cycle(), assert_true(m.s.partition.had_turn))
