/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how the guard reads the peers' slots, which marks conflict, when they expire, and when a
 * disk is in use (qdiskd/core/guard/peers.c). */
#include "guard_fixture.h"

#define expiry_wait(id) qd_guard_expiry_wait_ms(&guard, &params, id)
#define mark_expiry(id) qd_guard_mark_expiry_ms(&guard, &params, id)

/* Node 3 has a mark that contains only itself, and the guard has read it. */
static void marked(void)
{
	started();
	mark(3, N3);
	read_slots();
}

/* ---- Which marks conflict ---- */

CASE(mark_conflicts_if_it_contains_no_member, marked, is(conflicts(3), true))
CASE(mark_conflicts_if_it_is_empty, started, mark(3, 0), read_slots(), is(conflicts(3), true))
CASE(mark_is_harmless_if_it_contains_this_node, started, mark(3, N1 | N3), read_slots(),
     is(conflicts(3), false))
CASE(mark_is_harmless_if_it_contains_another_member, started, mark(3, N2 | N3), read_slots(),
     is(conflicts(3), false))
CASE(mark_is_harmless_if_its_writer_is_a_member, started, mark(2, 0), read_slots(),
     is(conflicts(2), false))
CASE(mark_is_harmless_if_its_writer_is_fenced, marked, fence(3), is(conflicts(3), false))
CASE(slot_is_harmless_without_mark, started, is(conflicts(3), false))
CASE(slot_conflicts_before_first_read, connected, is(conflicts(3), true))
CASE(slot_conflicts_if_unreadable, started, corrupt(3), read_slots(), is(conflicts(3), true))
CASE(slot_conflicts_if_unreadable_after_harmless_mark, started, mark(3, N1 | N3), read_slots(),
     corrupt(3), read_slots(), is(conflicts(3), true))
CASE(unreadable_slot_is_harmless_if_its_node_is_a_member, started, corrupt(2), read_slots(),
     is(conflicts(2), false))
CASE(unreadable_slot_is_harmless_if_its_node_is_fenced, started, corrupt(3), read_slots(), fence(3),
     is(conflicts(3), false))
CASE(unreadable_slot_still_conflicts_after_expiry_wait, marked, corrupt(3), now += EXPIRY_WAIT,
     read_slots(), is(conflicts(3), true))
CASE(unreadable_slot_does_not_replace_remembered_block, marked, renew(3)->flags = 0, corrupt(3),
     now += 7, read_slots(), is(guard.peer[2].flags &QD_EXT_VOTING, QD_EXT_VOTING))

/* ---- Expiry of an unreadable slot ---- */

enum { UNREADABLE_WAIT = EXPIRY_WAIT + LEASE_WITH_DRIFT };

static void unreadable(void)
{
	started();
	corrupt(3);
	read_slots();
}

CASE(unreadable_slot_expires_if_unchanged_for_expiry_wait_and_lease, unreadable,
     now += UNREADABLE_WAIT - 1, read_slots(), is(conflicts(3), true), now++, read_slots(),
     is(conflicts(3), false))
CASE(unreadable_slot_conflicts_again_if_its_bytes_change, unreadable, now += UNREADABLE_WAIT,
     slots[2].digest++, read_slots(), is(conflicts(3), true),
     is(mark_expiry(3), now + UNREADABLE_WAIT))
CASE(unreadable_slot_conflicts_again_if_it_was_readable_in_between, unreadable,
     slots[2].result = QD_SLOT_OK, read_slots(), now += UNREADABLE_WAIT, corrupt(3), read_slots(),
     is(conflicts(3), true))
CASE(unreadable_slot_conflicts_at_first_read, connected, now += UNREADABLE_WAIT, corrupt(3),
     read_slots(), is(conflicts(3), true))
CASE(unreadable_slot_is_awaited_for_longest_timings_of_any_node, unreadable,
     renew(2)->interval_ms = INTERVAL + 50, read_slots(),
     is(mark_expiry(3), START + UNREADABLE_WAIT + 2 * 50))

/* ---- Nodes that are not configured ---- */

static void read_with_slot_4(void)
{
	qd_guard_observe_read(&guard, &params, slots, params.nodes | N4, now, now);
}

static void read_configured_slots(void)
{
	qd_guard_observe_read(&guard, &params, slots, /* disk_slots */ 0, now, now);
}

static bool needs_all_slots(void)
{
	return qd_guard_needs_all_slots(&guard, &params, now);
}

/* Write a mark for the membership, without reading it back. */
static void announced(void)
{
	started();
	stamp(QD_EXT_VOTING);
	*block_of(1) = stamped;
	qd_guard_observe_write(&guard);
}

static void node_4_votes(void)
{
	*block_of(4) = *block_of(3);
	mark(4, N4);
}

CASE(mark_of_unconfigured_node_prevents_grant, announced, node_4_votes(), read_with_slot_4(),
     is(qd_guard_granted(&guard, now), false), is(qd_guard_conflicting_nodes(&guard, &params), N4))
CASE(unused_slot_of_unconfigured_node_allows_grant, announced, erase(4), read_with_slot_4(),
     is(qd_guard_granted(&guard, now), true), is(needs_all_slots(), false))
CASE(damaged_slot_of_unconfigured_node_allows_grant, announced, corrupt(4), read_with_slot_4(),
     is(qd_guard_granted(&guard, now), true))
CASE(mark_of_unconfigured_node_still_counts_if_its_slot_becomes_unreadable, announced,
     node_4_votes(), read_with_slot_4(), corrupt(4), read_with_slot_4(),
     is(qd_guard_granted(&guard, now), false))
CASE(expired_mark_of_unconfigured_node_stays_void_if_its_slot_becomes_unreadable, started,
     node_4_votes(), read_with_slot_4(), now += EXPIRY_WAIT, corrupt(4), read_with_slot_4(),
     is(conflicts(4), false))
CASE(mark_of_removed_node_does_not_conflict_with_its_restarted_members, started, node_4_votes(),
     mark(4, N1 | N4), read_with_slot_4(), is(conflicts(4), false))
CASE(mark_of_unconfigured_node_is_dropped_if_its_slot_cannot_be_read_any_more, announced,
     node_4_votes(), read_with_slot_4(), read_slots(), is(qd_guard_granted(&guard, now), true))
CASE(read_of_configured_slots_gives_no_grant, announced, is(needs_all_slots(), true),
     read_configured_slots(), is(qd_guard_granted(&guard, now), false))
CASE(read_of_configured_slots_renews_grant, announced, read_slots(), now += GRANT_DURATION - 1,
     stamp(QD_EXT_VOTING), *block_of(1) = stamped, qd_guard_observe_write(&guard),
     read_configured_slots(), now++, is(qd_guard_granted(&guard, now), true))
CASE(all_slots_are_needed_only_once_without_a_mark, connected, is(needs_all_slots(), true),
     read_slots(), is(needs_all_slots(), false))
CASE(all_slots_are_needed_until_mark_of_unconfigured_node_expires, started, node_4_votes(),
     read_with_slot_4(), is(needs_all_slots(), true), now += EXPIRY_WAIT, read_with_slot_4(),
     is(needs_all_slots(), false))

/* ---- Blocks without an extension ---- */

/* Replace node 3's block with an eviction notice from CMAN's master. */
static void cman_evicts(void)
{
	strip(3);
	block_of(3)->state = QD_STATE_EVICTED;
	block_of(3)->incarnation = 0xC0;
}

CASE(unused_slot_is_believed_at_first_read, connected, erase(3), read_slots(),
     is(conflicts(3), false))
CASE(cman_block_is_believed_only_at_second_read, connected, strip(3), read_slots(),
     is(conflicts(3), true), read_slots(), is(conflicts(3), false))
CASE(cman_block_is_still_believed_at_third_read, connected, strip(3), read_slots(), read_slots(),
     read_slots(), is(conflicts(3), false))
CASE(cman_block_is_not_believed_if_its_reads_are_not_consecutive, connected, strip(3), read_slots(),
     corrupt(3), read_slots(), slots[2].result = QD_SLOT_OK, read_slots(), is(conflicts(3), true))
CASE(plain_block_counts_as_torn_after_block_with_extension, started, strip(3), read_slots(),
     read_slots(), is(conflicts(3), true))
CASE(cman_eviction_is_believed_only_at_second_read, started, cman_evicts(), read_slots(),
     is(conflicts(3), true), read_slots(), is(conflicts(3), false))
CASE(cman_eviction_keeps_mark_of_its_victim, marked, cman_evicts(), read_slots(), read_slots(),
     is(conflicts(3), true), now += EXPIRY_WAIT, read_slots(), is(conflicts(3), false))
CASE(cman_eviction_is_remembered_if_no_block_is_known, connected, cman_evicts(), read_slots(),
     read_slots(), is(guard.peer[2].incarnation, 0xC0))

/* ---- Which block is the newest ---- */

CASE(block_replaces_mark_if_its_sequence_number_is_higher, marked, renew(3)->flags = 0,
     read_slots(), is(conflicts(3), false))
CASE(block_does_not_replace_mark_if_its_sequence_number_is_equal, marked,
     block_of(3)->ext.flags = 0, read_slots(), is(conflicts(3), true))
CASE(block_does_not_replace_mark_if_its_sequence_number_is_lower, marked,
     block_of(3)->ext.flags = 0, block_of(3)->ext.heartbeat_seq--, read_slots(),
     is(conflicts(3), true))
CASE(block_replaces_mark_if_its_incarnation_differs, marked, block_of(3)->ext.flags = 0,
     block_of(3)->incarnation++, read_slots(), is(conflicts(3), false))
CASE(eviction_with_extension_brings_its_mark_if_it_is_newer, started, mark(3, N3),
     block_of(3)->state = QD_STATE_EVICTED, read_slots(), is(conflicts(3), true))
CASE(fencing_is_forgotten_if_peer_writes_again, marked, fence(3), renew(3), read_slots(),
     is(conflicts(3), true))
CASE(fencing_is_forgotten_if_cman_peer_restarts, connected, strip(3), read_slots(), read_slots(),
     fence(3), block_of(3)->incarnation++, read_slots(), corrupt(3), read_slots(),
     is(conflicts(3), true))

/* ---- Expiry ---- */

CASE(mark_expires_if_unchanged_for_expiry_wait, marked, now += EXPIRY_WAIT - 1, read_slots(),
     is(conflicts(3), true), now++, read_slots(), is(conflicts(3), false))
CASE(mark_does_not_expire_if_read_began_before_expiry, marked, now += EXPIRY_WAIT,
     qd_guard_observe_read(&guard, &params, slots, params.nodes, now - 1, now),
     is(conflicts(3), true))
CASE(mark_expiry_counts_from_end_of_read_that_found_it, started, mark(3, N3),
     qd_guard_observe_read(&guard, &params, slots, params.nodes, now, now + 50),
     is(mark_expiry(3), START + 50 + EXPIRY_WAIT))
CASE(mark_expiry_restarts_with_newer_block, marked, now += 70, renew(3), read_slots(),
     is(mark_expiry(3), START + 70 + EXPIRY_WAIT))
CASE(mark_expiry_includes_lease_if_block_claims_one, marked,
     renew(3)->flags |= QD_EXT_SURVIVOR_LEASE, read_slots(),
     is(mark_expiry(3), START + EXPIRY_WAIT + LEASE_WITH_DRIFT))

CASE(expiry_wait_uses_vote_lifetime_of_peer_if_longer, started,
     renew(3)->vote_lifetime_ms = VOTE_LIFETIME + 1000, read_slots(),
     is(expiry_wait(3), EXPIRY_WAIT + 1050))
CASE(expiry_wait_uses_local_vote_lifetime_if_longer, started, renew(3)->vote_lifetime_ms = 1,
     read_slots(), is(expiry_wait(3), EXPIRY_WAIT))
CASE(expiry_wait_ignores_vote_lifetime_above_ten_minutes, started,
     renew(3)->vote_lifetime_ms = 600000, read_slots(), is(expiry_wait(3), 630001 + 2 * INTERVAL),
     renew(3)->vote_lifetime_ms++, read_slots(), is(expiry_wait(3), EXPIRY_WAIT))
CASE(expiry_wait_uses_interval_of_peer_if_longer, started, renew(3)->interval_ms = INTERVAL + 10,
     read_slots(), is(expiry_wait(3), EXPIRY_WAIT + 20))
CASE(expiry_wait_uses_local_interval_if_longer, started, renew(3)->interval_ms = 1, read_slots(),
     is(expiry_wait(3), EXPIRY_WAIT))
CASE(expiry_wait_ignores_interval_above_one_minute, started, renew(3)->interval_ms = 60000,
     read_slots(), is(expiry_wait(3), EXPIRY_WAIT + 2 * (60000 - INTERVAL)),
     renew(3)->interval_ms++, read_slots(), is(expiry_wait(3), EXPIRY_WAIT))
CASE(expiry_wait_for_one_peer_ignores_other_peers, started, renew(2)->interval_ms = INTERVAL + 10,
     read_slots(), is(expiry_wait(3), EXPIRY_WAIT))
CASE(expiry_wait_for_cluster_covers_all_peers, started, renew(2)->interval_ms = INTERVAL + 10,
     renew(3)->vote_lifetime_ms = VOTE_LIFETIME + 1000, read_slots(),
     is(expiry_wait(0), EXPIRY_WAIT + 1050 + 20))

/* ---- A fresh disk ---- */

/* Node 2 has never written to the disk, which the guard has not read yet. */
static void fresh_disk(void)
{
	connected();
	erase(2);
}

static void fence_unknown(uint32_t id)
{
	qd_guard_observe_fencing(&guard, &params, id, /* fenced */ true, /* incarnation */ 0);
}

CASE(disk_is_in_use_if_all_peers_have_written, started, is(guard.disk_in_use, true))
CASE(disk_is_fresh_if_a_peer_has_not_written, fresh_disk, read_slots(),
     is(guard.disk_in_use, false))
CASE(disk_is_in_use_if_missing_peer_is_fenced, fresh_disk, read_slots(), fence_unknown(2),
     is(guard.disk_in_use, true))
CASE(disk_is_fresh_before_first_read_even_if_all_peers_are_fenced, connected, fence_unknown(2),
     fence_unknown(3), is(guard.disk_in_use, false))
CASE(disk_is_in_use_if_block_of_peer_says_so, connected, erase(3), renew(2)->flags = QD_EXT_IN_USE,
     read_slots(), is(guard.disk_in_use, true))
CASE(disk_is_in_use_if_own_block_says_so, fresh_disk, renew(1)->flags = QD_EXT_IN_USE, read_slots(),
     is(guard.disk_in_use, true))
CASE(disk_is_in_use_if_cman_has_written, fresh_disk, strip(3), read_slots(), read_slots(),
     is(guard.disk_in_use, true))
CASE(disk_stays_in_use_if_node_is_added, started, params.nodes |= N4, read_slots(),
     is(guard.disk_in_use, true))
