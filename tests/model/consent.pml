/* SPDX-License-Identifier: BSD-3-Clause */
/* Rule 8 of include/qd_guard.h: a node of a larger cluster becomes ready without the disk. This file is a
 * part of outage.pml.
 *
 * The rules keep this invariant: while a node is ready and its slot lacks the flag, the other node's
 * daemon doubts that slot, and so will any later daemon. */

#define is_complete(nodes)	(cs.members == (1 << (nodes)) - 1)

/* To save states, only the slot of a node that asks is doubted, and bits without an effect stay unset. */
#define keeps_doubts	(has(0, asks) || has(1, asks))

/* ==== The doubt ==== */

#define doubt_is_in_the_way (g.doubt && !BROKEN(doubt_blocks) && \
			 (g.allowed || (g.consented && !BROKEN(consent_outlasts_mode))) && \
			 is_minority(cs.members, (BROKEN(doubt_keeps_list) -> n.size : g.doubt)))

/* The values of `evidence`, which name what the next read must bring. */
#define ANY_RESULT	0 /* it may have begun before the consent */
#define ANY_BLOCK	1
#define FIRST_CHANGE	2 /* that block may have been submitted before the consent */
#define SECOND_CHANGE	3

inline doubt_ends() { g.doubt = 0; g.evidence = 0; g.consented = 0 }

inline start_doubt() {
	doubt_ends(); peer_may_ask = has(1 - i, asks);
	when(has(1 - i, asks) && !is_pair && g.allowed && !BROKEN(new_daemon_doubts),
	     g.doubt = n.size; g.evidence = ANY_BLOCK);
	g.by_consent = 0; g.retired = 0; g.traceable = n.diskless; n.consent = 0
}

inline stamp_doubt() {
	g.write.doubts = g.doubt && !BROKEN(block_shows_doubt);
	g.write.in_ring = !is_pair && (has(i, daemon_restarts) || has(i, starts_diskless));
	g.retired = g.retired || (g.write.leaving && keeps_doubts);
	when(!BROKEN(consent_after_stamp), n.consent = 0)
}

/* No consent can have followed this node's last block: it is from the current membership, which is
 * incomplete, or it is the shutdown record of the last daemon that has run. */
#define from_incomplete_ring ((own.block.in_ring || BROKEN(trust_needs_ring)) && own.block.size == n.size && \
			 (!is_complete(n.size) || BROKEN(trust_needs_absence)))
#define is_last_record	(!g.has_read && (own.block.leaving || BROKEN(only_record_counts)) && \
			 (!n.diskless || BROKEN(diskless_start_counts)))
#define own_slot_is_current (from_incomplete_ring || is_last_record)
#define may_have_voted_by_consent (g.allowed && !is_pair && !own_is_current && !BROKEN(inherit_consented_vote))

inline read_doubt() {
	if
	:: g.doubt && own_is_current && !own.block.doubts && g.doubt == n.size -> doubt_ends(); g.checked = 0
	:: else ->
		if
		:: g.doubt && g.evidence == ANY_RESULT -> g.evidence++
		:: g.doubt && g.evidence == ANY_BLOCK && g.readable -> g.evidence++
		:: g.evidence >= FIRST_CHANGE && n.read.changed && !n.read.new_daemon ->
			g.evidence++; when(g.evidence > SECOND_CHANGE || BROKEN(two_heartbeats), doubt_ends())
		:: else
		fi
	fi
}

/* ==== The consent ==== */

#define takes_part(k)	((guards[k].traceable || BROKEN(consent_needs_trace)) && \
			 (!guards[k].retired || BROKEN(record_ends_consent)))
#define has_old_view(k)	(corosyncs[k].vote && corosyncs[k].vote != corosyncs[k].members)

/* A message arrives only in the membership in which it was sent. The asking node's list of nodes is that
 * membership. Assumption: a node does not consent while the result of its fencing is on the way. */
#define peer_asks	(has(1 - i, asks) && takes_part(1 - i) && guards[1 - i].allowed && \
			 !(guards[1 - i].ready && guards[1 - i].announced_size == nodes[1 - i].size) && \
			 nodes[1 - i].size > 2 && !has_old_view(1 - i) && \
			 corosyncs[1 - i].members == (1 << nodes[1 - i].size) - 1 && \
			 cs.members == corosyncs[1 - i].members && (!n.result || BROKEN(fencing_follows_consent)))

inline is_asked() {
	consents = takes_part(i) && (!has_old_view(i) || BROKEN(consent_after_sync)) &&
		   (g.allowed || BROKEN(consent_needs_mode)) && (is_complete(n.size) || BROKEN(consent_needs_list));
	when(consents, nodes[1 - i].consent = nodes[1 - i].size; g.alone = g.alone && BROKEN(consent_ends_alone);
	     when(!BROKEN(consent_doubts), g.doubt = n.size; g.consented = 1; g.evidence = BROKEN(doubt_skips_read)));
	CODE(is_asked())
}

inline apply_consent() {
	when(g.by_consent && g.announced_size != n.size && !BROKEN(list_ends_consent), g.ready = 0; g.by_consent = 0);
	when(n.consent && (n.consent == n.size || BROKEN(consent_names_list)) && !is_pair && g.allowed && !is_ready,
	     g.ready = 1; g.announced = 1; g.announced_size = n.size; g.by_consent = 1)
}
