/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests what follows when a node's services lose their storage (qdiskd/core/protocol/storage.c). See
 * doc/protocol.txt, "Lost storage".
 */
#include "protocol_scene.h"

enum { TIMEOUT = 150000, TIMEOUT_TICKS = TIMEOUT / INTERVAL };

static unsigned lifetime_ticks(void)
{
	return (unsigned)qd_vote_lifetime_ms(&m.s.params) / INTERVAL;
}

/* Node 3 has lacked the quorum disk for longer than the timeout, which has done no harm. */
static void peer_lacks_disk(void)
{
	m.s.params.path_timeout_ms = UINT64_MAX;
	m.s.params.storage_timeout_ms = TIMEOUT;
	m.s.params.fencing = true;
	m.in.cs.daemons = m.in.cs.announced.nodes = 7;
	m.in.cs.disk_failed = qd_bit(3);
	stop_heartbeats(3, 2 * TIMEOUT_TICKS);
	is(m.evictions, 0);
}

static void storage_hangs(void)
{
	master();
	peer_lacks_disk();
	m.in.cs.announced.storage_lost = qd_bit(3);
}

static void storage_fails(void)
{
	storage_hangs();
	m.in.cs.announced.storage_fails = qd_bit(3);
}

static void is_evicted_after(unsigned ticks)
{
	cycles(ticks - 1);
	is(m.evictions, 0);
	cycles(4);
	is(m.evicted, qd_bit(3));
	is(m.logged[QD_LOGMSG_STORAGE_TIMEOUT], 1);
}

static void is_never_evicted(void)
{
	cycles(2 * TIMEOUT_TICKS);
	is(m.evictions, 0);
}

/* ---- The verdict ---- */

CASE(peer_whose_storage_hangs_is_evicted_a_timeout_after_its_report, storage_hangs,
     is_evicted_after(TIMEOUT_TICKS))
CASE(peer_whose_storage_fails_is_evicted_after_the_vote_lifetime, storage_fails,
     is_evicted_after(lifetime_ticks()))
CASE(peer_is_evicted_as_soon_as_a_long_hang_ends_in_errors, storage_hangs,
     cycles(TIMEOUT_TICKS / 2), m.in.cs.announced.storage_fails = qd_bit(3), is_evicted_after(1))
CASE(storage_timeout_starts_again_after_a_recovery, storage_hangs, cycles(TIMEOUT_TICKS - 2),
     m.in.cs.announced.storage_lost = 0, cycle(), m.in.cs.announced.storage_lost = qd_bit(3),
     is_evicted_after(TIMEOUT_TICKS))
CASE(storage_timeout_continues_while_the_announcements_are_repeated, storage_hangs, cycles(10),
     m.in.cs.announced = (struct qd_announced){ 0 }, is_evicted_after(TIMEOUT_TICKS - 10))
CASE(report_of_lost_storage_ends_with_the_daemon, storage_hangs, cycle(),
     is(m.s.storage.lost, qd_bit(3)), m.in.cs.announced = (struct qd_announced){ 0 },
     m.in.cs.daemons = 3, cycle(), is(m.s.storage.lost, 0))
CASE(peer_that_writes_heartbeats_is_not_evicted_for_its_storage, storage_fails,
     m.heartbeating |= qd_bit(3), is_never_evicted())
CASE(configured_path_timeout_disables_the_storage_timeout, storage_fails,
     m.s.params.storage_timeout_ms = 0, is_never_evicted())
CASE(peer_keeps_its_services_if_nothing_can_fence_it, storage_fails, m.s.params.fencing = false,
     is_never_evicted())
CASE(peer_keeps_its_services_until_a_node_with_the_disk_can_run_them, storage_fails,
     m.in.fencing.no_hosts = 3, is_never_evicted(), m.in.fencing.no_hosts = 1, is_evicted_after(1))
CASE(storage_timeout_starts_when_pacemaker_resumes_fencing, storage_hangs,
     m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS, is_never_evicted(),
     m.in.fencing.pacemaker = QD_PACEMAKER_FENCES, is_evicted_after(TIMEOUT_TICKS))
CASE(liveness_ack_withheld_after_the_storage_timeout, follower, peer_lacks_disk(),
     m.in.cs.announced.storage_lost = qd_bit(3), cycles(TIMEOUT_TICKS - 1),
     is(m.liveness_msg.acked, qd_bit(3)), cycles(3), is(m.liveness_msg.acked, 0))

/* ---- When a node reads its devices ---- */

static bool check_is_wanted(bool disk_failed, qd_mask peers_without_disk)
{
	m.s.cs.daemons = 7;
	m.s.cs.disk_failed = peers_without_disk;
	m.s.liveness.msg.disk_failed = disk_failed;
	return qd_storage_check_wanted(&m.s);
}

CASE(storage_is_checked_only_without_the_disk_and_while_a_peer_has_it, master,
     is(check_is_wanted(false, 0), false), is(check_is_wanted(true, 2), true),
     is(check_is_wanted(true, 6), false))
CASE(lost_storage_is_checked_until_the_disk_returns, master, m.s.storage.lost = 1,
     is(check_is_wanted(true, 6), true), is(check_is_wanted(false, 6), false))
