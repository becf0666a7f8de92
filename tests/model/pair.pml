/* SPDX-License-Identifier: BSD-3-Clause */
/* Rule 6 of include/qd_guard.h: outage mode in a pair. This file is a part of outage.pml.
 *
 * The rules keep this invariant: while one node has `stopped`, the other node's daemon has neither
 * `stopped` nor `released`. */

#define pair_grant	(g.stopped || BROKEN(news_first))

/* A peer that has started without the disk has set no flag, and is assumed to be configured alike. */
#define may_vote_in_pair ((g.peer.flag && g.peer.size == 2 && !BROKEN(pair_flag_blocks)) || \
			  (g.allowed && is_pair && !BROKEN(pair_flag_assumed)))
#define pair_blocks	(may_vote_in_pair && !g.released && !BROKEN(wait_for_release))

/* The exception to rule 5: the peer waits for its release, and not for the mark to expire. */
#define pair_unrivaled	((g.stopped || BROKEN(deadline_without_news)) && \
			 (cs.members == me || BROKEN(deadline_with_peer)))

/* ==== First-hand news ==== */

inline peer_has_stopped() {
	g.released = 1;
	when(is_pair && (is_ready || BROKEN(news_needs_flag)), g.stopped = 1)
}

/* A leave names no daemon. It counts only if the peer's last block cannot be from a later one. */
inline hear_leave() {
	when(!g.left && !outside && (!g.peer.unregistered || BROKEN(leave_needs_registration)) &&
	     (g.round_trip || BROKEN(leave_needs_round_trip)), peer_has_stopped());
	g.left = 1
}

inline apply_shutdown_record() {
	when(g.readable && g.peer.leaving && (g.left || BROKEN(record_needs_leave)) &&
	     (g.peer.lists_peer || BROKEN(record_lists_node)) &&
	     (g.peer.mark == NO_MARK || BROKEN(record_has_no_mark)), peer_has_stopped())
}

/* ==== The release ==== */

/* `online`: the protocol lists the peer as running. */
inline stamp_release(online) {
	when(online && is_pair, g.write.releases = g.peer.current || BROKEN(release_names_daemon);
	     g.stopped = g.stopped && BROKEN(release_ends_news);
	     g.recalls_stop = g.recalls_stop && BROKEN(release_ends_memory));
	when(g.write.leaving && is_pair && !outside, g.left_peer = 1)
}

inline read_release() { when(g.peer.releases, g.released = 1) }

/* ==== What outlives the daemon ==== */

#define remembers	(is_pair && (outside || BROKEN(memory_needs_absence)) && \
			 (!g.left_peer || BROKEN(record_ends_memory)))

inline recall() {
	g.recalls_release = remembers && g.released;
	g.recalls_stop = remembers && g.stopped
}

inline memory_ends() { g.recalls_release = 0; g.recalls_stop = 0 }

inline apply_memory() {
	when(g.registered || BROKEN(memory_needs_registration),
	     when(is_pair && g.recalls_release, g.released = 1);
	     when(is_pair && g.recalls_stop, peer_has_stopped());
	     memory_ends())
}
