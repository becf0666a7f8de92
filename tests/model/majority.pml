/* SPDX-License-Identifier: BSD-3-Clause */
/* Rule 7 of include/qd_guard.h: outage mode with three or more nodes. This file is a part of
 * outage.pml.
 *
 * A majority overlaps every other majority and every half, so only a minority can be apart from it.
 * The flag and the minority's mark are both written before the other one is read. */

#define majority_grant	(is_majority(cs.members, n.size) || \
			 (BROKEN(half_is_no_majority) && !is_minority(cs.members, n.size)))

/* The exception to rule 5: a minority waits for the flag to go, and not for the mark to expire. */
#define majority_unrivaled (majority_grant && g.counted != NO_MARK && \
			    (is_majority(g.counted, n.size) || BROKEN(deadline_of_old_view)))

/* The peer's own list of nodes defines the majority in which it may be voting. */
#define peer_size	(BROKEN(peer_list_counts) -> n.size : g.peer.size)
#define majority_blocks	(!g.fenced && !BROKEN(minority_waits) && \
			 ((g.peer.flag && is_minority(cs.members, peer_size)) || \
			  (g.allowed && !g.readable && is_minority(cs.members, n.size) && \
			   !BROKEN(unreadable_hides_flag))))

/* A member's mark counts too, because its corosync may still report an old view. */
#define minority_mark	(marked && (outside || !BROKEN(member_marks_count)) && \
			 (g.readable -> is_minority(g.peer.mark, n.size) : !BROKEN(unreadable_hides_mark)))
#define unopposed	((g.peer.size == n.size || BROKEN(same_lists)) && \
			 (!minority_mark || BROKEN(no_minority_mark)))
