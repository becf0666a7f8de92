/* SPDX-License-Identifier: BSD-3-Clause */
/* The specification of outage mode (qdiskd/core/guard/outage.c), and of the world around it. pair.pml has
 * the rules for two nodes, and majority.pml and consent.pml have those for more. Spin proves
 * no-split-brain: the vote never counts in two views that have no node in common.
 *
 * A split brain takes two voters, and the slot of a third node can only hold them back. Therefore
 * only A and B act, and C and D are merely members of views. The policy is arbitrary: a node may
 * write, read, cast, withdraw and fence at any time. A node that has lost the disk is one that does
 * not read or write, so every daemon may start without the disk.
 *
 * The rest of the guard is reduced to what guard.pml proves. In particular, a mark outlasts every vote
 * that was cast before its block reached the disk, unless the node is unrivaled. A view
 * stays quorate after the membership has changed, until the node casts or withdraws.
 *
 * BROKEN(x) and CODE(f) are as in guard.pml; see outage_lockstep.c. REACH(x, test) marks a state that
 * check.sh expects Spin to find. */

/* What can happen to a node. A configuration gives each node some of these features. */
mtype = { two, three, four, votes, uses_disk, drops_flag, toggles, slow_writes, slow_reads, bad_slots, ages,
	  fences, reboots, daemon_restarts, leaves, slow_leaves, writes_record, watchdog, asks, starts_diskless };
mtype = { /* Both sizes. */
	  flag_read_back, flag_ends_readiness, list_ends_readiness, blockers_revoke, mark_covers_vote,
	  inherit_unmarked_vote, both_rules_block,
	  /* A pair. */
	  news_first, wait_for_release, pair_flag_blocks, pair_flag_assumed, join_releases_nothing,
	  news_needs_flag, flag_ends_news, flag_ends_memory, result_names_daemon, release_names_daemon,
	  release_ends_news, release_ends_memory, leave_needs_round_trip, leave_needs_registration,
	  record_needs_leave, record_lists_node, record_has_no_mark, record_ends_casts,
	  record_ends_memory, memory_needs_absence, memory_needs_same_ring, memory_needs_registration,
	  deadline_without_news, deadline_with_peer, deadline_with_watchdog,
	  /* A majority. */
	  ready_first, half_is_no_majority, minority_waits, no_minority_mark, member_marks_count,
	  unreadable_hides_flag, unreadable_hides_mark, same_lists, peer_list_counts, fencing_ends,
	  deadline_of_old_view,
	  /* Consent. */
	  doubt_blocks, new_daemon_doubts, consent_doubts, consent_after_sync, consent_needs_list,
	  consent_needs_mode, consent_needs_trace, consent_after_stamp, record_ends_consent,
	  consent_names_list, list_ends_consent, consent_outlasts_mode, doubt_keeps_list,
	  doubt_skips_read, two_heartbeats, block_shows_doubt, diskless_start_counts, only_record_counts,
	  trust_needs_ring, trust_needs_absence, inherit_consented_vote, consent_outlasts_read,
	  consent_ends_alone,
	  /* Assumptions. */
	  power_fencing, own_fencing, memory_ends_at_boot, leave_precedes_reset, configured_alike,
	  fenced_slot_readable, fencing_follows_consent,
	  /* States that must be reachable. */
	  vote_without_any_read, vote_after_leave, vote_after_record, vote_from_memory,
	  vote_after_release, vote_in_majority, vote_in_half, vote_after_fencing,
	  vote_outlasts_mark, vote_by_consent, vote_after_doubt };
hidden int features[2], memberships[2], broken;
#define has(k, feature)	(features[k] >> feature & 1)
#define BROKEN(rule)	(broken == rule)
#define REACH(goal, test) when(BROKEN(goal) && (test), assert(goal_is_unreachable))
#define CODE(call)	c_code { lockstep_##call; }

/* A set of nodes is a bit mask. A list of nodes has the first `size` of A, B, C and D. */
#define count(set)	(((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1) + ((set) >> 3 & 1))
#define is_majority(set, nodes)	(2 * count((set) & ((1 << (nodes)) - 1)) > (nodes))
#define is_minority(set, nodes)	is_majority(~(set), nodes)
#define NO_MARK		31 /* neutral in an intersection, and not part of any view */
#define covers(mark, set) (((mark) & ~(set)) == 0)

/* `current`: the writer's daemon is still running. `releases`: the block names the peer's current one.
 * `doubts`: the writer doubted its peer's slot. `in_ring`: its corosync still has the block's ring ID. */
typedef Block {
	byte mark = NO_MARK, size;
	bit flag, current, releases, unregistered, leaving, lists_peer, doubts, in_ring
};

/* A block on the disk or in a read. The peer has not read it (`changed`), or not even its daemon. */
typedef Slot { Block block; bit changed, new_daemon, expired };
typedef Guard {
	byte counted;		/* the nodes common to all views in which the vote may count */
	Block write;		/* the block that is being written */
	bit has_read, inherited, completed, checked, given, alone;
	Block peer;		/* the other node's newest block */
	bit readable, expired, fenced;
	bit round_trip;		/* a message that was sent after reading that block has returned */
	bit left, registered;	/* from corosync: the peer's daemon has left; this one has registered */
	byte announced_size;
	bit allowed, announced, ready, released, stopped, left_peer;
	bit recalls_release, recalls_stop; /* from the previous daemon, and the ring ID is the same */
	byte doubt;		/* the size of the list under which it doubts the peer's slot, or 0 */
	byte evidence;		/* the progress of the reads that end that doubt */
	bit consented;		/* the doubt comes from its own consent */
	bit by_consent;		/* it is ready, and has not read its flag back */
	bit traceable, retired	/* its successor will know that it has run; it has submitted a record */
};
typedef Corosync {
	byte members;
	byte vote;		/* the view in which the vote counts; 0 if there is none */
	bit unmarked;		/* it was cast in outage mode after the last block reached the disk */
	bit leave_sent;		/* the leave of an earlier daemon has not been delivered yet */
	byte leaves_due		/* leaves of the peer that the guard has yet to observe */
};
typedef Node {
	byte size;		/* of its list of nodes */
	bit writing, reading, unreadable;
	Slot read;
	bit diskless;		/* a local file says that a daemon has started without the disk */
	byte consent;		/* the size of the list to which all have consented since its last stamp */
	bit result		/* its fencing has succeeded, for the peer's daemon that it read last */
};

Guard guards[2];
Corosync corosyncs[2];
Node nodes[2];
Slot disk[2];
byte i, choice;			/* the current event: its node, and its input */
bit wants_cast, b_has_voted;
hidden byte goal_is_unreachable, casts, blocked, by_outage, shows_ready, spared, has_watchdog, consents, own_is_current;
hidden byte peer_may_ask;
hidden Block blank;
#define g		guards[i]
#define cs		corosyncs[i]
#define n		nodes[i]
#define own		disk[i]
#define me		(1 << i)
#define outside		(!(cs.members & 2 >> i))
#define first_ring	(!memberships[i] || memberships[i] >> me & 1 -> me : (memberships[i] >> (me | 4) & 1 -> me | 4 : me | 8))
#define is_pair		(n.size == 2)
#define when(test, action) if :: (test) -> action :: else fi
#define copy(to, from)	to.mark = from.mark; to.size = from.size; to.flag = from.flag; \
			to.current = from.current; to.releases = from.releases; to.leaving = from.leaving; \
			to.unregistered = from.unregistered; to.lists_peer = from.lists_peer; \
			to.doubts = from.doubts; to.in_ring = from.in_ring

/* ==== The guard ==== */

#define is_ready	(g.allowed && g.ready && g.announced_size == n.size)
#define marked		(!g.fenced && !g.expired && (!g.readable || g.peer.mark != NO_MARK))
#define conflicts	(outside && marked && !(g.readable && g.peer.mark & cs.members & ((1 << n.size) - 1)))

#include "pair.pml"
#include "majority.pml"
#include "consent.pml"

#define outage_grant	(is_pair -> is_ready && pair_grant : (is_ready || BROKEN(ready_first)) && majority_grant)
#define is_blocked	(outside && (pair_blocks || doubt_is_in_the_way || \
			 (majority_blocks && !(may_vote_in_pair && BROKEN(both_rules_block)))))
#define unrivaled	(is_ready && (is_pair -> pair_unrivaled : majority_unrivaled) && \
			 (!has(i, watchdog) || BROKEN(deadline_with_watchdog)))
#define no_deadline	(unrivaled && !is_blocked && !g.left_peer)

inline revoke() { g.checked = 0; g.given = 0; g.alone = 0 }

inline limit_grant_to(mark_in_slot) {
	when(!covers(mark_in_slot, cs.members), revoke());
	when(!covers(mark_in_slot, me), g.alone = 0)
}

inline try_grant() {
	when(g.checked && !conflicts && (!is_blocked || BROKEN(blockers_revoke)),
	     g.given = 1; g.alone = g.alone || cs.members == me)
}

inline readiness_ends() {
	g.ready = 0; g.by_consent = 0; g.stopped = g.stopped && BROKEN(flag_ends_news);
	g.recalls_stop = g.recalls_stop && BROKEN(flag_ends_memory)
}

/* The bits of `choice` are what the protocol puts into the block. */
#define WANTS_GRANT	1
#define LISTS_PEER	2
#define OMITS_FLAG	4
#define SHUTS_DOWN	8
inline stamp() {
	g.write.mark = (choice & WANTS_GRANT -> cs.members : NO_MARK) &
		       (BROKEN(mark_covers_vote) && !g.given -> NO_MARK : g.counted);
	g.write.flag = g.allowed && !(choice & OMITS_FLAG); g.write.size = n.size; g.write.current = 1;
	g.write.unregistered = !g.registered;
	g.write.leaving = (choice & SHUTS_DOWN) != 0; g.write.lists_peer = g.write.leaving && !outside;
	g.announced = g.write.flag; g.completed = 0;
	when((!g.announced && !BROKEN(flag_ends_readiness)) ||
	     (g.announced_size != n.size && !BROKEN(list_ends_readiness)), readiness_ends());
	g.announced_size = n.size;
	stamp_release(choice & LISTS_PEER); stamp_doubt();
	limit_grant_to(g.write.mark);
	n.writing = 1; CODE(stamp())
}

inline observe_read() {
	own_is_current = own_slot_is_current;
	when(!g.inherited && g.counted != NO_MARK && !may_have_voted_by_consent &&
	     (!(own.block.flag || g.announced) || BROKEN(inherit_unmarked_vote)), g.counted = own.block.mark);
	g.inherited = 1; g.has_read = 1; g.readable = !n.unreadable; g.expired = n.read.expired;
	when(n.read.changed, copy(g.peer, n.read.block); g.round_trip = 0;
	     g.fenced = g.fenced && BROKEN(fencing_ends));
	when(n.read.new_daemon && !BROKEN(result_names_daemon), n.result = 0);
	limit_grant_to(own.block.mark);
	g.checked = g.completed && !own.expired && covers(own.block.mark, cs.members);
	read_doubt();
	if
	:: !own.block.flag && !BROKEN(flag_ends_readiness) && !BROKEN(flag_read_back) ->
		when(!g.by_consent || BROKEN(consent_outlasts_read), readiness_ends())
	:: (own.block.flag || BROKEN(flag_ends_readiness) || BROKEN(flag_read_back)) &&
	   (g.completed || BROKEN(flag_read_back)) && g.announced && g.announced_size == n.size &&
	   (own.block.size == n.size || BROKEN(flag_read_back)) ->
		g.ready = g.ready || is_pair || unopposed; g.by_consent = 0
	:: else
	fi;
	read_release(); apply_shutdown_record(); try_grant();
	CODE(read_ends())
}

inline observe_result() {
	n.result = 0; peer_has_stopped(); doubt_ends();
	when(!g.fenced, g.fenced = 1; try_grant());
	CODE(fenced())
}

/* The guard observes corosync and decides after every event. A node without the feature "votes" never
 * casts, which saves states. It is taken to be voting whenever a cast would pass. */
inline decide() {
	apply_shutdown_record(); apply_memory(); apply_consent();
	blocked = is_blocked; by_outage = outage_grant; shows_ready = is_ready;
	when(blocked && !BROKEN(blockers_revoke), revoke());
	casts = !blocked && (by_outage || g.given) && (!g.left_peer || BROKEN(record_ends_casts));
	when(!has(i, votes), cs.vote = casts * cs.members);
	casts = casts && wants_cast;
	when(casts, g.counted = cs.members; cs.vote = cs.members;
	     g.inherited = g.inherited || by_outage; cs.unmarked = by_outage && has(i, ages));
	spared = no_deadline; has_watchdog = has(i, watchdog);
	CODE(decide())
}

/* ==== Corosync, the daemon and the disk ==== */

inline new_ring(set) {
	cs.members = set; g.checked = 0; g.given = g.alone; g.round_trip = 0;
	own.block.in_ring = 0; g.write.in_ring = 0;
	when(!BROKEN(memory_needs_same_ring), memory_ends());
	when(!outside && BROKEN(join_releases_nothing), g.released = 1);
	CODE(new_ring())
}

inline vote_ends() { cs.vote = 0; cs.unmarked = 0 }

/* A write that fails may have landed or not. */
inline write_ends(lands, succeeds) {
	when(lands, own.new_daemon = own.new_daemon || !own.block.current; own.changed = 1; own.expired = 0;
	     copy(own.block, g.write); cs.unmarked = 0);
	g.traceable = g.traceable || (succeeds && keeps_doubts);
	n.diskless = n.diskless && !(succeeds && g.write.leaving);
	g.completed = succeeds; copy(g.write, blank); n.writing = 0;
	CODE(write_ends())
}

#define other disk[1 - i]
inline read_begins() {
	n.reading = 1; n.unreadable = choice; n.read.expired = other.expired;
	when(!choice && other.changed, copy(n.read.block, other.block); n.read.changed = 1;
	     n.read.new_daemon = other.new_daemon; other.changed = 0; other.new_daemon = 0);
	CODE(read_begins())
}

inline io_ends() {
	copy(n.read.block, blank); n.read.changed = 0; n.read.new_daemon = 0; n.read.expired = 0;
	n.reading = 0; n.writing = 0; n.unreadable = 0
}

/* Assumption: a daemon that is ready from its start has a slot that says so, or else its peer has
 * outage mode on and the same list of nodes. */
#define peer_is_alike	(!has(1 - i, toggles) && !has(1 - i, three) && !has(1 - i, four))
#define starts_ready	(is_pair && g.allowed && \
			 ((own.block.flag && own.block.size == 2) || peer_is_alike || BROKEN(configured_alike)))

inline daemon_starts() {
	own.block.current = 0; guards[1 - i].peer.current = 0; nodes[1 - i].read.block.current = 0;
	when(!BROKEN(release_names_daemon), other.block.releases = 0; guards[1 - i].write.releases = 0);
	other.changed = 1; other.new_daemon = 1; cs.leaves_due = 0; n.result = n.result && BROKEN(own_fencing);
	io_ends(); revoke(); copy(g.write, blank); copy(g.peer, blank);
	g.counted = 0; g.has_read = 0; g.inherited = 0; g.completed = 0;
	g.readable = 0; g.expired = 0; g.fenced = 0; g.round_trip = 0; g.left = 0;
	g.registered = !cs.leave_sent && !g.recalls_release;
	g.ready = starts_ready; g.announced = g.ready; g.announced_size = n.size;
	g.released = 0; g.stopped = 0; g.left_peer = 0; start_doubt();
	CODE(daemon_starts());
	when(!cs.vote || !has(i, votes), g.counted = NO_MARK; CODE(withdraw()))
}

/* Assumption: the peer's leave does not reach the corosync that this node runs after a reset. */
inline boots() {
	when(BROKEN(memory_ends_at_boot), recall()); when(!BROKEN(memory_ends_at_boot), memory_ends());
	when(!BROKEN(power_fencing), vote_ends());
	cs.members = first_ring; own.block.in_ring = 0; cs.leave_sent = 0; CODE(boots());
	daemon_starts()
}
#define may_be_reset(k)	(!corosyncs[1 - (k)].leave_sent || BROKEN(leave_precedes_reset))

#define idle		(!n.writing && !n.reading)
/* Assumption: once a fenced node has written again, its slot is readable until that block is seen. */
#define hidden_boot	((n.result || g.fenced) && other.new_daemon && other.block.current && !BROKEN(fenced_slot_readable))
#define has_size(k)	(has(i, two) * ((k) == 2) + has(i, three) * ((k) == 3) + has(i, four) * ((k) == 4))
#define option(value, test) if :: skip :: (test) -> choice = choice | value fi
#define WITH_BOTH	(1 << 3 | 1 << 7 | 1 << 15) /* the memberships AB, ABC and ABCD */
#define votes_alone(k)	(corosyncs[k].vote == 1 << (k))

/* Reset the variables that cannot have an effect any more, which saves most of the states. */
inline forget() {
	g.checked = g.checked && has(i, fences) && !g.fenced;
	other.changed = other.changed || !(n.result || g.fenced || g.doubt || has(1 - i, leaves));
	other.new_daemon = other.new_daemon && (has(i, fences) || g.doubt);
	other.block.releases = other.block.releases && (!g.released || BROKEN(release_names_daemon));
	g.peer.doubts = 0; g.peer.in_ring = 0; g.peer.releases = 0; g.expired = 0; g.left = g.left && has(1 - i, writes_record);
	when(!g.peer.leaving && !n.reading && other.changed, g.peer.mark = NO_MARK)
}

inline check_goals() {
	b_has_voted = b_has_voted || (BROKEN(vote_after_release) && votes_alone(1) && guards[1].stopped);
	REACH(vote_without_any_read, votes_alone(0) && !guards[0].has_read);
	REACH(vote_after_leave, votes_alone(0) && !guards[0].has_read && guards[0].left);
	REACH(vote_after_record, votes_alone(0) && guards[0].stopped && guards[0].peer.leaving);
	REACH(vote_from_memory, i == 0 && votes_alone(0) && g.stopped && !g.has_read && !g.fenced);
	REACH(vote_after_release, b_has_voted && votes_alone(0) && !guards[0].stopped);
	REACH(vote_outlasts_mark, corosyncs[0].vote && disk[0].expired && !corosyncs[0].unmarked);
	REACH(vote_in_majority, cs.vote && !g.given && outside && by_outage);
	REACH(vote_in_half, cs.vote && outside && !g.fenced && guards[1 - i].ready && count(cs.members) == 2);
	REACH(vote_after_fencing, cs.vote == me && g.peer.flag);
	REACH(vote_by_consent, cs.vote && outside && g.by_consent && !g.has_read);
	b_has_voted = b_has_voted || (BROKEN(vote_after_doubt) && guards[1].consented);
	REACH(vote_after_doubt, b_has_voted && votes_alone(1) && !guards[1].fenced)
}

init {
	d_step {
		CODE(configure());
		for (i : 0 .. 1) {
			n.size = (has(i, four) -> 4 : (has(i, three) -> 3 : 2));
			own.block.size = n.size; own.block.leaving = keeps_doubts; g.allowed = 1; cs.members = first_ring
		}
		for (i : 0 .. 1) { daemon_starts(); decide() }
		i = 0; CODE(event_ends())
	}
end:	do
	:: atomic {
		if :: i = 0 :: i = 1 fi;
		if
		/* The arbitrary policy. A vote in a view with both A and B is harmless, and is left out. */
		:: has(i, votes) && outside && (g.given || g.ready || BROKEN(ready_first)) -> wants_cast = 1
		:: d_step { g.counted != NO_MARK -> vote_ends(); g.counted = NO_MARK; CODE(withdraw()) }
		:: idle && g.has_read ->
			option(WANTS_GRANT, has(i, uses_disk) && outside); option(LISTS_PEER, is_pair);
			option(OMITS_FLAG, has(i, drops_flag)); option(SHUTS_DOWN, has(i, writes_record));
			d_step { stamp(); when(!has(i, slow_writes), write_ends(1, 1)) }
		:: idle -> option(1, has(i, bad_slots) && !hidden_boot);
			d_step { read_begins(); when(!has(i, slow_reads), observe_read(); io_ends()) }

		/* The disk. A mark expires only when its node has no grant, and no vote that the mark covers.
		 * A vote without a deadline still counts, as it does in a stalled corosync. */
		:: n.writing -> if :: choice = 3 :: choice = 1 :: choice = 0 fi;
			d_step { write_ends((choice % 2), (choice / 2)) }
		:: d_step { n.reading -> observe_read(); io_ends() }
		:: d_step { has(i, ages) && !n.writing && !own.expired &&
			    (!cs.vote || cs.unmarked || !has(i, votes) || no_deadline) ->
			own.expired = 1; revoke(); CODE(mark_expires()) }

		/* The configuration. */
		:: d_step { has(i, toggles) -> g.allowed = !g.allowed }
		:: d_step { has_size(n.size - 1) -> n.size-- }
		:: d_step { has_size(n.size + 1) -> n.size++ }

		/* Corosync. A node gets each of its memberships at any time. */
		:: memberships[i] -> choice = me; option(3, memberships[i] & WITH_BOTH);
			option(4, memberships[i] >> 4); option(8, memberships[i] >> 8);
			d_step { when(memberships[i] >> choice & 1, new_ring(choice)) }
		:: d_step { !g.registered && !cs.leave_sent -> g.registered = 1 }

		/* A leave reaches the peer's daemon only if that has joined the group, after its predecessor's
		 * leave. A later message of this node, or of the peer, is observed after it. */
		:: cs.leave_sent -> option(1, !outside && !corosyncs[1 - i].leave_sent &&
						   corosyncs[1 - i].leaves_due <= has(i, slow_leaves));
			d_step { cs.leave_sent = 0; g.registered = 1;
				 corosyncs[1 - i].leaves_due = corosyncs[1 - i].leaves_due + choice }
		:: d_step { cs.leaves_due -> cs.leaves_due--; CODE(leave_arrives()); hear_leave() }
		:: d_step { g.left -> g.left = 0 }
		:: d_step { has(1 - i, leaves) && !outside && !g.round_trip &&
			    !cs.leaves_due && !cs.leave_sent ->
			g.round_trip = 1; CODE(round_trip()) }

		/* The peer asks for consent. That may take any time to arrive, and C and D always give it. */
		:: d_step { peer_asks -> is_asked() }
		:: n.consent

		/* Restarts and fencing. A daemon that leaves has unregistered the quorum device. */
		:: d_step { has(i, daemon_restarts) && !n.writing -> recall(); daemon_starts() }
		:: d_step { has(i, starts_diskless) && !n.writing -> n.diskless = 1; daemon_starts() }
		:: d_step { has(i, leaves) && !n.writing && g.registered ->
			vote_ends(); cs.leave_sent = 1; recall(); daemon_starts() }
		:: d_step { has(i, reboots) && may_be_reset(i) -> boots() }
		:: d_step { has(1 - i, fences) && may_be_reset(i) -> nodes[1 - i].result = 1; CODE(fencing_begins()); boots() }
		:: d_step { n.result -> observe_result() }
		fi;
		d_step {
			decide();
			assert(!corosyncs[0].vote || !corosyncs[1].vote || corosyncs[0].vote & corosyncs[1].vote);
			check_goals();
			for (i : 0 .. 1) { forget() }
			i = 0; choice = 0; wants_cast = 0; CODE(event_ends())
		}
	}
	od
}

c_track "&saved" "sizeof(saved)" "UnMatched"
