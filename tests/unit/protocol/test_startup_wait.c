/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests the record of the last quorate membership, and the wait of a starting partition
 * (qdiskd/core/protocol/startup_wait.c). See doc/protocol.txt, "Startup wait". */
#include "protocol_scene.h"

enum { N1 = 1, N2 = 2, N3 = 4 };
enum { LONG = 4 * VOTE_LIFETIME / INTERVAL }; /* in ticks; longer than any start */

#define awaited() (m.s.starting.awaited)

static void records(uint32_t id, uint64_t generation, qd_mask members)
{
	peer(id)->ext.last_quorate = (struct qd_last_quorate){ generation, members };
}

static void assert_written(uint64_t generation, qd_mask members)
{
	is(written()->ext.last_quorate.generation, generation);
	is(written()->ext.last_quorate.members, members);
}

/* Install a membership in which corosync is not quorate, whatever the vote. */
static void inquorate_with(qd_mask members)
{
	set_membership(m.in.cs.ring.seq + 1, members);
	m.in.cs.quorate = false;
	m.votes_unanswered = m.stays_quorate = true;
}

/* Node 2 of three has booted, and is alone. */
static void booted(void)
{
	cluster_of(2, 3);
	m.s.params.wait_for_last = true;
	inquorate_with(N2);
}

/* Node 1 ran last. */
static void outdated(void)
{
	booted();
	records(2, 4, N1 | N2 | N3);
	records(1, 5, N1);
	cycles(LONG);
}

static void assert_runs(void)
{
	cycles(LONG);
	is(awaited(), 0);
	assert_true(m.s.role == QD_STATE_RUN || m.s.role == QD_STATE_MASTER);
}

/* ---- The wait ---- */

TEST(outdated_node_neither_votes_nor_bids_nor_fences, outdated)
{
	is(awaited(), N1);
	is(m.s.role, QD_STATE_NONE);
	is(m.s.vote.reason, QD_REASON_STARTUP_WAIT);
	is(m.votes[1] + m.fences + m.evictions + m.logged[QD_LOGMSG_BID], 0);
	is(request(1), QD_FENCE_STATUS_NO_QUORUM);
	assert_true(qd_peer_awaited(&m.s, 1));
}

CASE(disk_without_a_record_causes_no_wait, booted, assert_runs())
CASE(recorded_node_does_not_wait_for_the_other_recorded_nodes, booted, records(1, 5, N1 | N2),
     assert_runs())
CASE(wait_ends_when_a_recorded_node_joins, outdated, inquorate_with(N1 | N2), assert_runs())
CASE(wait_ends_with_the_setting, outdated, m.s.params.wait_for_last = false, assert_runs())
CASE(wait_ends_with_the_confirmation, outdated, event(QD_INPUT_ACCEPT_OUTDATED, 50), assert_runs())
CASE(wait_continues_when_another_outdated_node_joins, outdated, peers_are(N3, QD_STATE_NONE),
     inquorate_with(N2 | N3), cycles(LONG), is(awaited(), N1))
CASE(wait_ends_when_a_node_joins_that_was_quorate, outdated, peers_are(N3, QD_STATE_RUN),
     peer(3)->ext.flags |= QD_EXT_WAS_QUORATE, inquorate_with(N2 | N3), assert_runs())
CASE(flag_from_before_a_reboot_does_not_end_the_wait, outdated,
     peer(3)->ext.flags |= QD_EXT_WAS_QUORATE, inquorate_with(N2 | N3), cycles(LONG),
     is(awaited(), N1))
CASE(recorded_member_that_has_left_for_a_newer_membership_does_not_end_the_wait, outdated,
     peers_are(N1, QD_STATE_RUN), inquorate_with(N1 | N2), peer_ring(1, 99, N1), cycles(3),
     is(awaited(), N1))
CASE(running_node_steps_down_when_a_newer_record_appears, booted, assert_runs(), records(1, 9, N1),
     cycle(), is(m.s.role, QD_STATE_NONE))
CASE(unreadable_slot_of_an_absent_node_may_hide_a_record, booted, records(2, 5, N2),
     m.slot[2].result = QD_SLOT_CORRUPT, cycles(LONG), is(awaited(), N3))
CASE(removal_of_the_recorded_nodes_leaves_all_nodes_to_wait_for, booted, records(1, 5, qd_bit(9)),
     cycles(LONG), is(awaited(), N1 | N3))
CASE(tie_counts_only_the_nodes_in_both_records, booted, records(2, 5, N1 | N2), records(1, 5, N1),
     cycles(LONG), is(awaited(), N1))
CASE(tie_without_a_common_node_leaves_all_nodes_to_wait_for, booted, records(2, 5, N2),
     records(1, 5, N1), cycles(LONG), is(awaited(), N1 | N3))

TEST(next_daemon_remembers_that_the_node_was_quorate, follower)
{
	const struct qd_memory memory = qd_memory(&m.s);

	outdated();
	qd_recall(&m.s, memory);
	assert_runs();
	assert_true(m.s.starting.joined);
}

TEST(next_daemon_does_not_credit_another_corosync_with_quorum, follower)
{
	const struct qd_memory memory = qd_memory(&m.s);

	outdated();
	qd_recall(&m.s, memory);
	m.in.cs.instance++;
	cycle();
	is(awaited(), N1);
	assert_false(m.s.starting.joined);
}

/* ---- Nodes that would be fenced ---- */

enum { DELAY = 3 * LONG }; /* startup_fence_delay, in ticks */

/* Node 2 of three starts alone after all nodes have lost power. */
static void starting(void)
{
	booted();
	m.s.params.wait_for_last = false;
	m.s.params.startup_fence_delay_ms = DELAY * INTERVAL;
	peers_are(N1 | N3, QD_STATE_RUN);
	m.heartbeating = m.following = 0;
	cycles(LONG);
}

static void assert_waits_for_good(qd_mask nodes)
{
	cycles(2 * DELAY);
	is(awaited(), nodes);
	assert_true(m.s.starting.unlimited);
	is(m.votes[1] + m.fences, 0);
}

static void has_shut_down(uint32_t id)
{
	peer(id)->state = QD_STATE_NONE;
	peer(id)->ext.flags |= QD_EXT_LEAVING;
}

static void is_confirmed(uint32_t id)
{
	m.confirmed = true;
	fencing_ends(id, peer(id)->incarnation, QD_FENCE_SUCCESS);
}

static void corosync_restarts_alone(void)
{
	m.s.params.startup_fence_delay_ms = DELAY * INTERVAL;
	m.in.cs.instance++;
	m.heartbeating = m.following = 0;
	inquorate_with(qd_bit(m.s.params.node_id));
	reset_record();
}

TEST(starting_minority_waits_for_startup_fence_delay, starting)
{
	cycles(DELAY - LONG - 1);
	is(awaited(), N1 | N3);
	assert_false(m.s.starting.unlimited);
	is(m.s.vote.reason, QD_REASON_STARTUP_WAIT);
	is(m.votes[1] + m.fences + m.evictions + m.logged[QD_LOGMSG_BID], 0);
	cycles(2);
	is(awaited(), 0);
	assert_runs();
}

CASE(new_daemon_of_a_peer_restarts_its_delay, starting, peer(3)->incarnation++, cycles(DELAY - 1),
     is(awaited(), N3), assert_runs())
CASE(delay_counts_from_when_the_peer_was_last_a_member, starting, inquorate_with(N2 | N3),
     cycles(DELAY), inquorate_with(N2), cycle(), is(awaited(), N3))
CASE(stopped_peer_is_awaited_for_good, starting, has_shut_down(3), assert_waits_for_good(N3))
CASE(never_waits_for_the_administrator, starting, m.s.params.startup_fence_delay_ms = QD_NEVER,
     assert_waits_for_good(N1 | N3))
CASE(pacemaker_without_startup_fencing_waits_for_the_administrator, starting,
     m.in.fencing.startup = QD_STARTUP_FORBIDS_FENCING, assert_waits_for_good(N1 | N3))
CASE(zero_turns_both_waits_off, starting, has_shut_down(3), m.s.params.startup_fence_delay_ms = 0,
     assert_runs())
CASE(no_peer_is_spared_if_nothing_would_fence_it, starting, has_shut_down(3),
     m.in.fencing.startup = QD_STARTUP_NOTHING_FENCES, assert_runs())
CASE(disabled_or_suspended_fencing_does_not_lift_the_wait, starting, m.s.params.fencing = false,
     m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS, m.in.fencing.fencer = QD_FENCER_STOPPED,
     cycle(), is(awaited(), N1 | N3))
CASE(majority_does_not_wait, starting, has_shut_down(1), inquorate_with(N2 | N3), cycle(),
     is(awaited(), 0))
CASE(confirmation_covers_only_the_named_node, starting, is_confirmed(1), is(awaited(), N3),
     is_confirmed(3), assert_runs())
CASE(confirmation_ends_with_a_new_daemon_of_the_peer, starting, is_confirmed(1),
     peer(1)->incarnation++, cycle(), is(awaited(), N1 | N3))
CASE(confirmation_does_not_count_while_pacemaker_has_forgotten_it, starting, is_confirmed(1),
     m.in.fencing.means.unclean = N1, is_confirmed(3), cycles(LONG), is(awaited(), N1),
     m.in.fencing.means.unclean = 0, assert_runs())
CASE(forgotten_confirmation_begins_no_second_wait, starting, is_confirmed(1), is_confirmed(3),
     m.in.fencing.means.unclean = N1, assert_runs())
CASE(confirmation_survives_a_restart_of_corosync, starting, is_confirmed(1),
     corosync_restarts_alone(), cycle(), is(awaited(), N3))
CASE(confirmation_ends_when_the_peer_is_a_member, starting, is_confirmed(1),
     inquorate_with(N1 | N2), cycle(), corosync_restarts_alone(), cycle(), is(awaited(), N1 | N3))
CASE(fencing_ends_with_corosync, starting, fencing_ends(1, peer(1)->incarnation, QD_FENCE_SUCCESS),
     is(awaited(), N3), corosync_restarts_alone(), cycle(), is(awaited(), N1 | N3))
CASE(fencing_before_the_first_membership_counts, starting, inquorate_with(0), cycle(),
     fencing_ends(1, peer(1)->incarnation, QD_FENCE_SUCCESS), corosync_restarts_alone(), cycle(),
     is(awaited(), N3))

CASE(only_an_administrator_may_run_the_methods_for_an_awaited_node, starting,
     is(request(1), QD_FENCE_STATUS_NO_QUORUM), m.s.means.needs_quorum = true,
     is(request(1), QD_FENCE_STATUS_ALLOWED))

TEST(news_of_an_awaited_node_counts_once_the_controller_knows_of_it, starting)
{
	const struct qd_fence_report report = { m.tick_ms, m.tick_ms, m.tick_ms };

	m.in.fencing.means = (struct qd_fence_means){ .asks_pacemaker = true,
						      .has_cib = true,
						      .joined = true,
						      .current = true,
						      .unclean = N1 | N3 };
	qd_hear_of_fencing(&m.s, &(struct qd_fence_news){ .node = 1, .report = report });
	cycles(2);
	is(m.orders[QD_TASK_JUDGE], 0);
	m.in.fencing.means.unclean = N3;
	cycle();
	is(m.orders[QD_TASK_JUDGE], 1);
	fencing_ends(1, peer(1)->incarnation, QD_FENCE_SUCCESS);
	is(awaited(), N3);
}

TEST(confirmation_is_repeated_to_a_pacemaker_that_has_restarted, starting)
{
	is_confirmed(1);
	m.in.fencing.means = (struct qd_fence_means){
		.has_cib = true, .joined = true, .current = true, .unclean = N1 | N3
	};
	corosync_restarts_alone();
	cycles(3);
	is(awaited(), N1 | N3);
	is(m.orders[QD_TASK_CONFIRM], 1);
	m.in.fencing.means.unclean = N3;
	cycle();
	is(awaited(), N3);
}

CASE(acceptance_of_the_data_ends_with_corosync, outdated, event(QD_INPUT_ACCEPT_OUTDATED, 50),
     corosync_restarts_alone(), cycle(), is(m.s.starting.newer, N1))
CASE(member_that_has_left_for_a_newer_membership_makes_no_majority, starting,
     peers_are(N1, QD_STATE_RUN), inquorate_with(N1 | N2), peer_ring(1, 99, N1), cycles(3),
     is(awaited(), N1 | N3))
CASE(peer_whose_slot_was_never_read_is_awaited_for_good, booted,
     m.s.params.startup_fence_delay_ms = INTERVAL, tick(), read_fails(QD_IO_ERROR),
     assert_true(m.s.starting.unlimited))
CASE(failed_fencing_is_no_confirmation, starting,
     fencing_ends(1, peer(1)->incarnation, QD_FENCE_FAILED), is(awaited(), N1 | N3))
CASE(accepting_the_data_is_no_confirmation, starting, event(QD_INPUT_ACCEPT_OUTDATED, 50),
     is(awaited(), N1 | N3))
CASE(confirmation_does_not_accept_the_data, outdated, is_confirmed(1), is(awaited(), N1))

TEST(peer_fenced_before_corosync_started_is_awaited_only_for_the_delay, fenced)
{
	corosync_restarts_alone();
	cycles(DELAY / 2);
	assert_true(awaited() & N3);
	assert_false(m.s.starting.unlimited);
	cycles(DELAY);
	is(awaited(), 0);
}

TEST(cman_node_is_not_awaited_but_an_unused_or_corrupt_slot_is, booted)
{
	m.s.params.wait_for_last = false;
	m.s.params.startup_fence_delay_ms = DELAY * INTERVAL;
	m.heartbeating = m.following = 0;
	*peer(1) = (struct qd_block){ .node_id = 1, .incarnation = 7 };
	*peer(3) = (struct qd_block){ .node_id = 3 };
	cycles(3);
	is(awaited(), N3);
	m.slot[0].result = QD_SLOT_CORRUPT;
	cycle();
	is(awaited(), N1 | N3);
}

/* Node 2 is quorate alone. Node 1 has been confirmed to be off, and node 3 has shut down. */
static void last_node(void)
{
	starting();
	has_shut_down(3);
	is_confirmed(1);
	is_confirmed(3);
	m.in.cs.quorate = true;
	assert_runs();
}

static void pacemaker_starts(void)
{
	m.in.fencing.pacemaker_starts = m.in.fencing.means.has_cib = true;
	cycles(2);
	m.in.cs.quorate = !awaited();
	m.in.fencing.pacemaker_starts = false;
	reset_record();
}

CASE(minority_waits_again_when_pacemaker_starts, last_node, pacemaker_starts(),
     is(awaited(), N1 | N3), assert_waits_for_good(N3), is_confirmed(1), is_confirmed(3),
     assert_runs())
CASE(last_of_a_pair_does_not_wait_when_pacemaker_starts, last_node, m.s.params.nodes = N2 | N3,
     pacemaker_starts(), is(awaited(), 0))
CASE(minority_does_not_wait_for_a_pacemaker_without_startup_fencing, last_node,
     m.in.fencing.startup = QD_STARTUP_FORBIDS_FENCING, pacemaker_starts(), assert_runs())

TEST(two_of_four_nodes_wait_again_when_pacemaker_starts, last_node)
{
	m.s.params.nodes |= qd_bit(4);
	m.s.params.node_votes[3] = 1;
	set_membership(m.in.cs.ring.seq + 1, N1 | N2);
	cycles(2);
	is(awaited(), 0);
	pacemaker_starts();
	is(awaited(), N3 | qd_bit(4));
}

/* ---- The record ---- */

CASE(waiting_node_repeats_the_newest_record, outdated, assert_written(5, N1))
CASE(quorate_membership_is_recorded_once_even_without_the_setting, follower, cycles(LONG),
     assert_written(1, N1 | N2 | N3))
CASE(new_quorate_membership_is_recorded_in_the_next_cycle, follower, alone_and_quorate(), cycle(),
     assert_written(2, N2))
CASE(node_does_not_add_itself_to_the_record_of_a_fellow_member, follower, records(1, 7, N1),
     cycles(3), assert_written(7, N1))
CASE(view_whose_member_has_left_for_a_newer_membership_is_not_recorded, follower,
     records(1, 7, N1 | qd_bit(4)), peer_ring(1, 99, N1 | qd_bit(4)), m.stays_quorate = true,
     cycle(), assert_written(7, N1 | qd_bit(4)))

CASE(view_is_not_recorded_while_corosync_synchronizes, follower, alone_and_quorate(),
     m.in.cs.syncing = true, cycle(), assert_written(1, N1 | N2 | N3))
CASE(record_in_a_corrupt_slot_is_ignored, follower, records(1, 7, N1),
     m.slot[0].result = QD_SLOT_CORRUPT, cycle(), assert_written(1, N1 | N2 | N3))

TEST(generation_does_not_advance_while_writes_fail, follower)
{
	m.stays_quorate = true;
	for (unsigned i = 0; i < 3; i++) {
		set_membership(m.in.cs.ring.seq + 1, i % 2 ? N1 | N2 : N2 | N3);
		m.in.cs.quorate = true;
		tick_and_read();
		write_fails(10);
		is(written()->ext.last_quorate.generation, 2);
	}
}
