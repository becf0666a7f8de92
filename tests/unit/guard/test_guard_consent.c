/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how a node of a larger cluster becomes ready without the disk, and how its peers doubt its slot
 * (qdiskd/core/guard/consent.c). */
#include "guard_fixture.h"

enum { ALL = N1 | N2 | N3 };

#define is_ready()	 qd_guard_outage_ready(&guard, &params)
#define asks()		 qd_guard_needs_consent(&guard, &params)
#define consents(asking) qd_guard_consent(&guard, &params, asking)
#define doubted()	 qd_guard_doubted(&guard, &params)
#define blockers()	 qd_guard_outage_blockers(&guard, &params)
#define allow(allowed)	 qd_guard_allow_outage_mode(&guard, allowed)
#define heartbeat(id)	 (renew(id), read_slots())

/* A daemon with outage mode has started beside node 2. Every slot is from an earlier membership. */
static void new_daemon(void)
{
	initialized();
	params.outage_mode = true;
	cs.ring.seq++;
	qd_guard_init(&guard, &params, now);
	observe();
}

static void after_clean_stop(void)
{
	new_daemon();
	block_of(1)->ext.flags = QD_EXT_LEAVING;
}

static void diskless(void)
{
	new_daemon();
	qd_guard_set_diskless_start(&guard);
	change_membership(ALL);
}

/* Node 1 has the disk, doubts no slot, and is in a complete membership. */
static void complete(void)
{
	after_clean_stop();
	read_slots();
	write_block(0);
	change_membership(ALL);
	is(doubted(), 0);
}

static void has_consented(void)
{
	complete();
	is(consents(N3), N3);
}

/* Report that these members have answered a request that is sent now. */
static void all_consent(qd_mask members)
{
	cs.consent = (struct qd_consent){ .nodes = members, .asked_ms = ++now };
	observe();
}

static void ready_by_consent(void)
{
	diskless();
	all_consent(ALL);
	assert_true(is_ready());
}

/* Let a peer write a block in the current membership. */
static struct qd_status_ext *writes_here(uint32_t id)
{
	renew(id)->ring = cs.ring;
	return &block_of(id)->ext;
}

/* ---- Asking ---- */

CASE(node_without_the_disk_asks_in_a_complete_membership, diskless, is(asks(), true),
     change_membership(N1 | N2), is(asks(), false))
CASE(node_that_could_not_record_its_start_takes_no_part, new_daemon, change_membership(ALL),
     is(asks(), false), is(consents(N2), 0))
CASE(node_that_is_ready_by_consent_votes_in_any_majority, ready_by_consent, is(asks(), false),
     change_membership(N1 | N3), cast_passes(), change_membership(N1), cast_is_refused())
CASE(consent_to_another_list_of_nodes_is_ignored, diskless, all_consent(ALL | N4),
     is(is_ready(), false))
CASE(consent_is_ignored_without_outage_mode, diskless, allow(false), all_consent(ALL),
     cs.consent.nodes = 0, allow(true), is(is_ready(), false))
CASE(block_after_the_request_voids_the_consent, complete, now++, stamp(0),
     cs.consent = (struct qd_consent){ ALL, now }, observe(), is(is_ready(), false),
     all_consent(ALL), is(is_ready(), true))
CASE(readiness_by_consent_ends_beside_an_old_daemon, ready_by_consent, cs.announced.old = N2,
     observe(), is(is_ready(), false))
CASE(readiness_by_consent_lasts_until_the_flag_is_read_back, ready_by_consent, read_slots(),
     is(is_ready(), true), announce_outage_mode(), block_of(1)->ext.flags = 0, read_slots(),
     is(is_ready(), false))

/* ---- Consenting ---- */

CASE(consent_needs_outage_mode, complete, allow(false), is(consents(N3), 0))
CASE(consent_needs_the_same_list_of_nodes, complete, change_membership(ALL | N4),
     is(consents(N3), 0))
CASE(consent_waits_for_the_sync_phase, complete, begin_sync(ALL), is(consents(N3), 0))
CASE(no_consent_follows_the_shutdown_record, complete, stamp(QD_EXT_LEAVING), is(consents(N3), 0))
CASE(consent_bars_only_a_minority, has_consented, change_membership(N1 | N2), is(blockers(), 0),
     change_membership(N1), is(blockers(), N3), announce_and_check(), is(has_grant(), false))
CASE(doubt_outlasts_outage_mode, has_consented, change_membership(N1), allow(false),
     is(blockers(), N3))
CASE(block_shows_the_doubt, complete, is(stamped_with(QD_EXT_DOUBTS), false), is(consents(N3), N3),
     stamp(0), is(stamped_with(QD_EXT_DOUBTS), true))

/* ---- The end of a doubt ---- */

CASE(two_new_heartbeats_end_a_doubt, has_consented, heartbeat(3), heartbeat(3), heartbeat(3),
     read_slots(), is(doubted(), N3), heartbeat(3), is(doubted(), 0))
CASE(new_incarnation_is_no_heartbeat, new_daemon, read_slots(), heartbeat(3),
     block_of(3)->incarnation++, heartbeat(3), is(doubted(), N2 | N3))
CASE(only_first_hand_fencing_ends_a_doubt, has_consented, fence(3), is(doubted(), N3),
     qd_guard_observe_stop(&guard, &params, 3, SLOT_INCARNATION(3)), is(doubted(), 0))

/* ---- A new daemon ---- */

CASE(daemon_doubts_all_slots_after_a_crash, new_daemon, read_slots(), is(doubted(), N2 | N3))
CASE(daemon_doubts_no_slot_after_a_clean_stop, after_clean_stop, read_slots(), is(doubted(), 0))
CASE(doubt_outlasts_a_clean_stop, after_clean_stop, block_of(1)->ext.flags |= QD_EXT_DOUBTS,
     read_slots(), is(doubted(), N2 | N3))
CASE(shutdown_record_proves_nothing_after_a_start_without_the_disk, after_clean_stop,
     qd_guard_set_diskless_start(&guard), read_slots(), is(doubted(), N2 | N3))
CASE(shutdown_record_counts_only_in_the_first_read, new_daemon, read_slots(),
     block_of(1)->ext.flags = QD_EXT_LEAVING, read_slots(), is(doubted(), N2 | N3))
CASE(inherited_doubt_outlasts_a_reload, new_daemon, params.outage_mode = false, allow(false),
     is(doubted(), N2 | N3))
CASE(inherited_doubt_is_ignored_with_storage_fencing, new_daemon, allow(false), is(doubted(), 0))
CASE(slot_of_cman_is_not_doubted, new_daemon, strip(3), read_slots(), read_slots(),
     is(doubted(), N2))
CASE(member_of_an_incomplete_membership_ends_all_doubts, new_daemon, writes_here(2), read_slots(),
     is(doubted(), 0))
CASE(member_that_doubts_ends_no_doubt, new_daemon, writes_here(2)->flags = QD_EXT_DOUBTS,
     read_slots(), is(doubted(), N2 | N3))
CASE(member_with_another_list_ends_no_doubt, new_daemon, writes_here(2)->nodes |= N4, read_slots(),
     is(doubted(), N2 | N3))
CASE(member_of_a_complete_membership_ends_no_doubt, new_daemon, change_membership(ALL),
     writes_here(2), read_slots(), is(doubted(), N2 | N3))
CASE(read_that_ends_the_doubts_gives_no_grant, new_daemon, read_slots(), announce(), writes_here(2),
     read_slots(), is(has_grant(), false), read_slots(), is(has_grant(), true))
