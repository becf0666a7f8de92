/* SPDX-License-Identifier: BSD-3-Clause */
/* The specification of the vote guard (include/qd_guard.h), and of the world around it. Spin proves
 * no-split-brain for it: two views without a common corosync process are never both quorate.
 *
 * The policy is arbitrary: a node may write, read, cast and withdraw at any time, and may get any
 * membership at any time. Nodes A, B and C have one vote each, the disk has two, and the quorum is
 * three. Time passes in ticks. In a d_step, the first option that can be taken is the one taken.
 *
 * BROKEN(x) marks a rule or an assumption that check.sh removes, to show that Spin then finds a
 * split brain. CODE(f) runs the same step on the C code; see lockstep.c. README has the details. */

/* What can happen to a node. A configuration gives each node some of these features. */
mtype = { arbitrary, contends, vetoes, slow_writes, slow_reads, bad_slots, sync_phase, messages, stalls, ages, no_clock, leases, is_fenced,
	  daemon_restarts, corosync_restarts, shared_member, quorum_drops, fresh_disk, late_writes, hangs, keeps_marks, may_keep_marks,
	  pauses };
mtype = { no_progress, announce, mark_covers_old_views, check, unreadable_conflicts, unreadable_renews,
	  unreadable_lease, check_again,
	  alone_holds, alone_needs_own_mark, stamp_revokes, veto_revokes,
	  release_after_sync, release_after_delivery,
	  grant_ends, kill_on_expiry, expiry_wait, lease_wait, mark_is_kept, expiry_is_final,
	  respite, pause_prolongs_wait, whole_view_is_spared, grant_covers_stale_cast, stale_cast_is_counted,
	  stamp_shortens, inherit_mark, kill_on_stale_cast, fencing_ends, quorum_mismatch,
	  restart_wait, restarted_self, restarted_member, conclusive_block, writes_in_order,
	  fenced_slot_readable, restart_in_time, quorum_written_in_time, old_views_end };
hidden int features[3], memberships[3], broken, ageing;
#define has(k, feature)	(features[k] >> feature & 1)
#define BROKEN(rule)	(broken == rule)
#define CODE(call)	c_code { lockstep_##call; }

/* A set of nodes is a bit mask. In a view, a corosync process that has exited moves up by 3 bits. */
#define node(k)		(1 << (k))
#define former(k)	(8 << (k))
#define ids(view)	(((view) | (view) >> 3) & 7)
#define count(set)	(((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1))
#define ALL		7
#define NO_MARK		15 /* neutral in an intersection, and not part of any view */
#define covers(mark, set) (((mark) & ~(set)) == 0)
#define min(a, b)	((a) < (b) -> (a) : (b))
#define max(a, b)	((a) > (b) -> (a) : (b))

/* Durations in ticks. */
#define GRANT_TICKS	1 /* from the submission of a block to the end of the grant */
#define MARK_TICKS	2 /* from then to the deadline for killing corosync */
#define WAIT_TICKS	3 /* vote_expiry_wait */
#define LEASE_TICKS	2 /* what a block with the survivor lease adds to each of them */
#define RESPITE_TICKS	1 /* what is left of a mark, and of the wait for it, after a pause */

#define LEAVE		0 /* wishes of the policy, and verdicts of the guard */
#define CAST		1
#define WITHDRAW	2
#define KILL		3
#define OWN		1 /* which daemon has sent a cast that is in flight */
#define INHERITED	2

/* `ring` is the set of nodes whose current ring ID is the one in the block. */
typedef Block { byte mark = NO_MARK, quorum, ring; bit restarted, lease };
typedef Peer { Block block; byte wait, unreadable_wait; bit readable, expired, fenced };
typedef Guard {
	byte counted = NO_MARK;	/* the nodes common to all views in which the vote may count */
	Block write;		/* the block submitted last, and the deadlines that it justifies */
	byte write_grant, write_mark, recorded_quorum;
	bit completed, inherited;
	bit checked, given, alone;
	byte grant_left, mark_left, cast_left;
	bit answered, cast;	/* the last vote was made in this membership; it was a cast */
	bit interrupted, waited; /* the last sync phase did not end; this one has lasted a tick */
	bit keeps;		/* the peers can be power-fenced, so their marks do not expire */
	bit same_corosync;	/* the previous daemon's block shows that corosync kept running */
	byte young, met;	/* ticks for which a restart is recent; peers met since then */
	Peer peer[3]
};
typedef Corosync {
	bit up, syncing, stalled;
	byte members, quorum;
	byte shown;		/* the view that clients see as quorate; 0 if there is none */
	bit counts;		/* corosync counts the disk's votes */
	bit pending;		/* the guard's last vote has not reached corosync yet */
	byte polled;		/* the last vote that it has accepted in this membership */
	bit in_flight;		/* a message about a vote may not have been delivered yet */
	byte casts, stale	/* such a message is a cast from this or from an older membership */
};
typedef Io { bit on, writing, reading; Block slot[3]; byte changed, overdue, unreadable };

Guard guards[3];
Corosync corosyncs[3];
Io ios[3];
Block disk[3], late;
byte unseen[3] = ALL;		/* the nodes that have not read the newest block in a slot */
byte same_bytes[3];		/* the nodes that have found its present bytes unreadable */
byte i, wish, choice, todo;	/* the current event: its node, its inputs, and the nodes affected */
bit veto, a_has_voted;
hidden byte j, k, verdict, blockers, barred, allowed, may_cast, kept, was_in_time;
hidden Block blank;
#define g		guards[i]
#define cs		corosyncs[i]
#define io		ios[i]
#define me		node(i)
#define ring_ids	ids(cs.members)
#define any_peer(test)	(test((i + 1) % 3) || test((i + 2) % 3))
#define each(k)		for (k : 0 .. 2)
#define when(test, action) if :: test -> action :: else fi
#define copy(to, from)	to.mark = from.mark; to.quorum = from.quorum; to.ring = from.ring; \
			to.restarted = from.restarted; to.lease = from.lease

/* ==== The guard ==== */

#define outside(k)	(!(ring_ids & node(k)))
#define unmet(k)	(outside(k) && !(g.met & node(k)))
#define has_restarted	(cs.up && !(g.inherited && g.same_corosync))
#define too_few(set)	(count(set) < cs.quorum || count(set) < g.recorded_quorum)
#define needs_disk	too_few(ring_ids)
#define stale_pending	(cs.stale && !g.answered && g.counted != NO_MARK && needs_disk)

/* A peer may be voting unless it was fenced, its slot shows no mark, or any mark has expired. */
#define marked(k)	(!g.peer[k].fenced && !g.peer[k].expired && (g.peer[k].readable -> \
			 g.peer[k].block.mark != NO_MARK : !BROKEN(unreadable_conflicts)))

/* A node ID in a peer's mark stands for a member only if that member has not restarted since. */
#define steady(k)	(!outside(k) && (!g.peer[k].block.restarted || BROKEN(restarted_member)) && \
			 (g.peer[k].block.ring & me || BROKEN(conclusive_block)))
#define shares(k, m)	(g.peer[k].block.mark & node(m) && (m != i -> steady(m) : \
			 !(has_restarted && unmet(k)) || BROKEN(restarted_self)))
#define conflicts(k)	(outside(k) && marked(k) && \
			 !(g.peer[k].readable && (shares(k, 0) || shares(k, 1) || shares(k, 2))))
#define may_list_me(k)	(unmet(k) && marked(k))

/* Another partition may be quorate without a mark: by a smaller quorum, or by a former process. */
#define mismatch(k)	(outside(k) && g.peer[k].block.quorum && !BROKEN(quorum_mismatch) && \
			 3 - count(ring_ids) >= g.peer[k].block.quorum)
#define restart_blocks	(has_restarted && g.young && any_peer(unmet) && !any_peer(steady) && \
			 !BROKEN(restart_wait))

inline revoke() { g.checked = 0; g.given = 0; g.alone = 0 }

inline limit_grant_to(mark_in_slot) {
	when(!covers(mark_in_slot, ring_ids) && !BROKEN(stamp_revokes), revoke());
	when(!covers(mark_in_slot, me) && !BROKEN(alone_needs_own_mark), g.alone = 0)
}

/* Rule 1, announce. Whatever a block takes away is gone at once, even if its write fails. */
inline stamp(wanted, with_lease) {
	g.write.mark = (wanted && cs.up -> ring_ids : NO_MARK);
	when(g.write.mark == NO_MARK || !BROKEN(mark_covers_old_views),
	     g.write.mark = g.write.mark & g.counted);
	g.write.quorum = (cs.up -> cs.quorum : (g.recorded_quorum -> g.recorded_quorum : 3));
	g.write.restarted = has_restarted && (g.young || any_peer(may_list_me));
	g.write.ring = (!cs.up -> 0 : (has(i, shared_member) -> ring_ids : has(i, daemon_restarts) * me));
	g.write.lease = with_lease; g.completed = 0;
	g.write_grant = GRANT_TICKS + with_lease * LEASE_TICKS;
	g.write_mark = MARK_TICKS + with_lease * LEASE_TICKS;
	limit_grant_to(g.write.mark);
	when(!BROKEN(stamp_shortens), g.grant_left = min(g.grant_left, g.write_grant);
				      g.mark_left = min(g.mark_left, g.write_mark));
	io.writing = 1; when(wanted, CODE(stamp(true))); when(!wanted, CODE(stamp(false)))
}

/* Rule 2, check. A grant for this node alone holds for every membership. */
inline try_grant() {
	blockers = 0;
	each(k) { when(k != i && conflicts(k), blockers = blockers | node(k)) }
	when(g.checked && (!blockers || BROKEN(check)),
	     g.given = 1; g.alone = (g.alone || ring_ids == me) && !BROKEN(alone_holds))
}

inline observe_read() {
	when(!g.inherited && !(io.unreadable & me),
	     g.counted = (g.counted == NO_MARK || BROKEN(inherit_mark) -> NO_MARK : io.slot[i].mark);
	     g.recorded_quorum = io.slot[i].quorum;
	     g.same_corosync = g.same_corosync && !io.slot[i].restarted);
	when(!g.inherited, g.inherited = 1; g.same_corosync = g.same_corosync && !(io.unreadable & me));
	each(k) {
		kept = g.keeps && (marked(k) || BROKEN(expiry_is_final)) && !BROKEN(mark_is_kept);
		g.peer[k].readable = k != i && !(io.unreadable & node(k));
		when(g.peer[k].readable, g.peer[k].unreadable_wait = 0);
		if
		:: k == i
		:: !g.peer[k].readable && io.changed & node(k) -> /* it may hide a mark with a lease */
			g.peer[k].expired = 0;
			g.peer[k].unreadable_wait = has(k, ages) * (WAIT_TICKS + LEASE_TICKS * !BROKEN(unreadable_lease))
		:: !g.peer[k].readable -> g.peer[k].expired = io.overdue & node(k) && !kept
		:: io.changed & node(k) ->
			copy(g.peer[k].block, io.slot[k]);
			g.peer[k].fenced = g.peer[k].fenced && BROKEN(fencing_ends); g.peer[k].expired = 0;
			g.peer[k].wait = (io.slot[k].mark == NO_MARK || !has(k, ages) -> 0 :
				WAIT_TICKS - 2 * BROKEN(expiry_wait) + io.slot[k].lease * LEASE_TICKS * !BROKEN(lease_wait))
		:: else -> /* Rule 5, expire: the read must have begun after the wait. */
			g.peer[k].expired = g.peer[k].block.mark != NO_MARK && io.overdue & node(k) && !kept
		fi
	}
	when(!g.grant_left && !BROKEN(check_again), revoke());
	g.checked = 0;
	when(!(io.unreadable & me), limit_grant_to(io.slot[i].mark));
	when(!(io.unreadable & me) && g.completed, g.grant_left = g.write_grant; g.mark_left = max(g.mark_left, g.write_mark);
	     g.checked = g.grant_left && (covers(g.write.mark, ring_ids) || BROKEN(announce)));
	try_grant();
	CODE(read_ends())
}

/* Rule 4, release. */
inline observe_corosync() {
	when(!cs.syncing && has_restarted, g.met = g.met | ring_ids);
	when(!has_restarted, g.met = 0; g.young = 0);
	if
	:: !cs.up -> g.counted = NO_MARK
	:: cs.stalled || !g.answered || (cs.syncing && !BROKEN(release_after_sync))
	:: g.cast -> g.counted = ring_ids
	:: !cs.pending && cs.polled == WITHDRAW && BROKEN(release_after_delivery) -> g.counted = NO_MARK
	:: !cs.pending && cs.polled == WITHDRAW && !cs.in_flight && (!cs.shown || !needs_disk) ->
		g.counted = NO_MARK
	:: else
	fi
}

/* Rule 3, vote, and rule 5, expire. `veto` stands for the reasons that the guard takes on trust. */
inline decide() {
	when(veto && cs.up && !BROKEN(veto_revokes), revoke());
	barred = veto || !g.inherited || has(i, fresh_disk) || any_peer(mismatch) || restart_blocks;
	allowed = !barred && g.given && (g.grant_left || BROKEN(grant_ends));
	may_cast = wish == CAST && allowed;
	when(cs.up && stale_pending && allowed && !BROKEN(stale_cast_is_counted), g.counted = g.counted & ring_ids);
	if
	:: !cs.up -> verdict = LEAVE
	:: g.counted != NO_MARK && !g.mark_left && !BROKEN(kill_on_expiry) &&
	   ((cs.shown && count(ids(cs.shown)) < cs.quorum) ||
	    ((cs.stalled || (cs.casts | cs.stale) & OWN) && (too_few(g.counted) || BROKEN(whole_view_is_spared)))) ->
		verdict = KILL
	:: cs.stalled -> verdict = (g.inherited && g.counted != NO_MARK && any_peer(mismatch) -> KILL : LEAVE)
	:: may_cast -> verdict = CAST; g.counted = g.counted & ring_ids; g.cast_left = g.grant_left
	:: stale_pending && (!allowed || BROKEN(grant_covers_stale_cast)) && !BROKEN(kill_on_stale_cast) &&
	   (!cs.syncing || wish != LEAVE || g.waited) -> verdict = KILL
	:: wish == LEAVE && !(g.cast && g.answered && barred) -> verdict = LEAVE
	:: g.interrupted && cs.syncing && !g.waited && !g.answered && !g.cast && g.counted != NO_MARK ->
		verdict = LEAVE
	:: else -> verdict = WITHDRAW
	fi;
	when(verdict == CAST || verdict == WITHDRAW, g.answered = 1; g.cast = verdict == CAST; cs.pending = 1)
}

/* ==== Corosync, the daemon and the disk ==== */

/* Node n installs a membership. Only a grant for that node alone survives this. */
inline new_ring(n, set) {
	guards[n].interrupted = corosyncs[n].syncing; guards[n].waited = 0; guards[n].answered = 0;
	guards[n].checked = 0; guards[n].given = guards[n].alone;
	corosyncs[n].members = set; corosyncs[n].syncing = set != 0; corosyncs[n].polled = LEAVE;
	corosyncs[n].stale = corosyncs[n].stale | corosyncs[n].casts; corosyncs[n].casts = 0;
	corosyncs[n].in_flight = set != 0; todo = todo | node(n);
	each(k) {
		when(features[k], disk[k].ring = disk[k].ring & ~node(n));
		guards[k].write.ring = guards[k].write.ring & ~node(n);
		guards[n].peer[k].block.ring = guards[n].peer[k].block.ring & ~node(n);
		ios[n].slot[k].ring = ios[n].slot[k].ring & ~node(n)
	}
	when(n == i, CODE(new_ring(now.i))); when(n != i, CODE(new_ring(2)))
}

inline corosync_exits() {
	cs.up = 0; cs.syncing = 0; cs.stalled = 0; cs.shown = 0; cs.counts = 0; cs.pending = 0;
	cs.casts = 0; cs.stale = 0; g.alone = 0; g.met = 0; g.same_corosync = 0; new_ring(i, 0);
	each(k) {
		when(corosyncs[k].shown & me, corosyncs[k].shown = corosyncs[k].shown & ~me | former(i));
		when(corosyncs[k].members & me, corosyncs[k].members = corosyncs[k].members & ~me | former(i))
	}
	CODE(corosync_exits())
}

/* Until it has read its slot, a new daemon assumes that its predecessor votes in an unknown view. */
inline daemon_starts() {
	revoke(); copy(g.write, blank);
	g.counted = 0; g.mark_left = MARK_TICKS; g.young = WAIT_TICKS; g.same_corosync = (disk[i].ring & me) != 0;
	g.write_grant = 0; g.write_mark = 0; g.recorded_quorum = 0; g.completed = 0; g.inherited = 0;
	g.grant_left = 0; g.answered = 0; g.cast = 0; g.interrupted = 0; g.waited = 0; g.met = 0;
	g.keeps = has(i, keeps_marks);
	each(k) {
		copy(g.peer[k].block, blank); unseen[k] = unseen[k] | me; same_bytes[k] = same_bytes[k] & ~me;
		g.peer[k].wait = 0; g.peer[k].unreadable_wait = 0;
		g.peer[k].readable = 0; g.peer[k].expired = 0; g.peer[k].fenced = 0
	}
	io.on = 1; cs.pending = 0; cs.polled = LEAVE;
	cs.casts = (cs.casts -> INHERITED : 0); cs.stale = (cs.stale -> INHERITED : 0);
	CODE(daemon_starts())
}

/* Corosync rejects a vote for an old ring ID. Outside a sync phase, a vote needs a message. */
inline poll() {
	cs.pending = 0;
	when(g.answered, g.cast = g.cast && (g.cast_left || BROKEN(grant_ends)); cs.in_flight = 1;
	     cs.polled = (g.cast -> CAST : WITHDRAW); cs.casts = cs.casts | g.cast * OWN;
	     cs.counts = (cs.syncing -> g.cast : cs.counts));
	CODE(poll())
}

/* A vote that was not confirmed for the new membership ends with its sync phase. */
inline sync_ends() { cs.syncing = 0; cs.counts = cs.counts && cs.polled != LEAVE }

/* All messages have been delivered. A stale cast overrides what was polled in the sync phase. */
inline deliver(stale_wins) {
	cs.counts = cs.polled == CAST || stale_wins || (cs.polled == LEAVE && (cs.counts || cs.casts));
	cs.in_flight = 0; cs.casts = 0; cs.stale = 0
}

inline write_ends(lands, succeeds) {
	when(lands, copy(disk[i], g.write); unseen[i] = ALL; same_bytes[i] = same_bytes[i] * BROKEN(unreadable_renews));
	when(!lands && (has(i, late_writes) || BROKEN(writes_in_order)) && i == 0, copy(late, g.write));
	when(succeeds, g.completed = 1; g.recorded_quorum = g.write.quorum);
	when(!succeeds, copy(g.write, blank); g.write_grant = 0; g.write_mark = 0);
	io.writing = 0;
	CODE(write_ends())
}

inline read_begins() {
	each(k) {
		copy(io.slot[k], disk[k]);
		if
		:: !has(k, ages) || k == i -> io.changed = io.changed | node(k)
		:: choice & node(k) ->
			when(!(same_bytes[k] & me), io.changed = io.changed | node(k));
			when(!g.peer[k].unreadable_wait, io.overdue = io.overdue | node(k));
			same_bytes[k] = same_bytes[k] | me
		:: else ->
			when(unseen[k] & me, io.changed = io.changed | node(k));
			when(!g.peer[k].wait, io.overdue = io.overdue | node(k));
			unseen[k] = unseen[k] & ~me; same_bytes[k] = same_bytes[k] & ~me
		fi
	}
	io.unreadable = choice; io.reading = 1;
	CODE(read_begins())
}

inline io_ends() {
	each(k) { copy(io.slot[k], blank) }
	io.reading = 0; io.writing = 0; io.changed = 0; io.overdue = 0; io.unreadable = 0
}

#define age(ticks)	ticks = (ticks -> ticks - 1 : 0)
inline tick() {
	age(g.grant_left); age(g.mark_left); age(g.cast_left); age(g.write_grant); age(g.write_mark);
	age(g.young); each(k) { age(g.peer[k].wait); age(g.peer[k].unreadable_wait) }
	g.waited = 1; todo = todo | me; CODE(tick())
}

/* The daemon resumes after a pause of `choice` ticks. A mark whose deadline has passed meanwhile gets
 * a respite. The peers have paused too, and so each node waits as long for their marks. */
#define prolong(ticks)	ticks = max(ticks, RESPITE_TICKS)
inline pause() {
	was_in_time = g.mark_left;
	for (j : 1 .. choice) { tick() }
	when(was_in_time && !BROKEN(respite), prolong(g.mark_left));
	each(k) {
		when(k != i && has(k, ages) && marked(k) && !BROKEN(pause_prolongs_wait),
		     when(g.peer[k].block.mark != NO_MARK, prolong(g.peer[k].wait));
		     when(!g.peer[k].readable, prolong(g.peer[k].unreadable_wait)))
	}
	CODE(resumes(now.choice))
}

inline read_ends() { observe_read(); io_ends(); wish = has(i, contends) * CAST }

#define disjoint(a, b)	(corosyncs[a].shown && corosyncs[b].shown && !(corosyncs[a].shown & corosyncs[b].shown))
#define flows		(cs.up && !cs.stalled && cs.members == ring_ids) /* all members are alive */
#define lists(n, k)	((corosyncs[n].shown | corosyncs[n].members) & former(k))
#define lags(k)		(!outside(k) && lists(k, i))
#define can_sync	(cs.syncing && flows && !any_peer(lags)) /* the members have left older views */

/* After an event, let corosync and the guard of node i react until the guard has nothing to do. */
inline react() {
	do
	::	when(cs.pending && !has(i, messages) && !cs.stalled, poll());
		when(can_sync && !cs.stale && !has(i, sync_phase), sync_ends());
		when(!cs.syncing && flows && cs.in_flight && !has(i, messages), deliver(cs.stale));
		when(!cs.syncing && cs.up, cs.shown = (count(ring_ids) + 2 * cs.counts >= cs.quorum -> cs.members : 0));
		assert(!disjoint(0, 1) && !disjoint(0, 2) && !disjoint(1, 2)); /* no-split-brain */
		when(!io.on, break);
		observe_corosync(); decide(); CODE(decide());
		when(verdict == KILL, corosync_exits());
		wish = LEAVE; veto = 0;
		when(verdict == LEAVE, break)
	od
}

/* Reset the variables that cannot have an effect any more, which saves most of the states. */
#define can_restart	(has(i, daemon_restarts) || has(i, corosync_restarts) || has(i, is_fenced))
inline forget() {
	when(!cs.pending, g.cast_left = 0);
	when(!cs.syncing, g.interrupted = g.interrupted && !g.answered; g.waited = 0);
	when(!has(i == 0, is_fenced), g.checked = 0);
	each(k) {
		when(!can_restart && !has(k, is_fenced) && !has(0, pauses) && !io.reading && unseen[k] & me,
		     g.peer[k].block.mark = NO_MARK; g.peer[k].block.lease = 0; g.peer[k].block.ring = 0;
		     g.peer[k].block.restarted = 0; g.peer[k].wait = 0; g.peer[k].expired = 0; g.peer[k].readable = 1)
	}
}

/* Assumptions about time: a view that lists a former process ends within vote_expiry_wait, and a
 * smaller quorum is written before the mark expires. Until then, the next tick must not come. */
#define too_late(k)	((guards[k].young == 1 && (lists(0, k) || lists(1, k) || lists(2, k)) && \
			  !BROKEN(old_views_end)) || \
			 (guards[k].mark_left <= 1 && corosyncs[k].quorum < disk[k].quorum && \
			  !BROKEN(quorum_written_in_time)))
#define idle		(io.on && !io.writing && !io.reading)
/* Assumption: once a fenced node has booted, its slot is readable until its new block is seen. */
#define hidden_boot(k)	(g.peer[k].fenced && ios[k].on && !BROKEN(fenced_slot_readable))

init {
	d_step {
		CODE(configure());
		ageing = has(0, ages) | has(1, ages) << 1 | has(2, ages) << 2;
		each(i) {
			cs.up = 1; cs.quorum = 3;
			cs.members = (!memberships[i] || memberships[i] >> me & 1 -> me : me | 4);
			disk[i].quorum = 3; disk[i].ring = (features[i] -> me : ALL)
		}
		each(i) { when(features[i], daemon_starts(); observe_corosync(); CODE(observe());
					     read_begins(); observe_read(); io_ends()) }
		i = 0; CODE(event_ends())
	}
end:	do
	:: atomic {
		if :: features[0] -> i = 0 :: features[1] -> i = 1 :: features[2] -> i = 2 fi;
		if
		/* The arbitrary policy. */
		:: io.on && cs.up && has(i, arbitrary) ->
			if :: wish = CAST :: wish = WITHDRAW :: has(i, vetoes) -> veto = 1; wish = CAST
			:: has(i, vetoes) -> veto = 1 fi
		:: idle && g.inherited && has(i, arbitrary) ->
			if :: choice = 0 :: choice = 1 :: has(i, leases) -> choice = 3 fi;
			d_step { stamp((choice % 2), (choice / 2)); when(!has(i, slow_writes), write_ends(1, 1)) }

		/* A read. A node without the arbitrary policy runs a cycle: it writes, reads and casts. */
		:: idle ->
			if
			:: choice = 0
			:: has(i, bad_slots) -> choice = me
			:: has(i, bad_slots) && !hidden_boot(i == 0) -> choice = node(i == 0)
			fi;
			d_step { when(g.inherited && !has(i, arbitrary), stamp(has(i, contends), 0); write_ends(1, 1));
				 read_begins(); when(!has(i, slow_reads), read_ends()) }

		/* The disk. A write that fails may have landed or not. */
		:: io.writing -> if :: choice = 3 :: choice = 1 :: choice = 0 fi;
			d_step { write_ends((choice % 2), (choice / 2)) }
		:: d_step { io.reading -> read_ends() }
		:: d_step { i == 0 && late.quorum -> copy(disk[0], late); copy(late, blank); g.completed = 0;
			CODE(late_write_lands()) }

		/* Corosync. Only a shared member installs a membership together with another node. */
		:: cs.up && !cs.stalled ->
			if :: choice = me :: choice = me | 4 :: choice = 3 :: i == 2 -> choice = 6 :: choice = ALL fi;
			d_step {
				when(memberships[i] >> choice & 1 && (corosyncs[2].up || choice < 4), new_ring(i, choice);
				     when(i != 2 && choice & 4 && has(2, shared_member), new_ring(2, choice)))
			}
		:: d_step { can_sync && (cs.polled != LEAVE || !cs.stale || g.waited) -> /* answered, or timed out */
			sync_ends() }
		:: d_step { cs.pending && !cs.stalled -> poll() }
		:: d_step { !cs.syncing && flows && (cs.casts || cs.stale) -> cs.counts = 1 }
		:: !cs.syncing && flows && cs.in_flight -> if :: choice = 0 :: choice = cs.stale fi;
			d_step { deliver(choice) }
		:: d_step { cs.up && has(i, stalls) -> cs.stalled = !cs.stalled }
		:: d_step { has(i, quorum_drops) && cs.shown == (me | 4) && cs.shown == cs.members &&
			    !cs.syncing && g.mark_left -> cs.quorum = 2 }

		/* Restarts and fencing. Assumption: a restart of the daemon delays no deadline. */
		:: d_step { cs.up && has(i, corosync_restarts) -> corosync_exits() }
		:: d_step { !cs.up && io.on && (has(i, corosync_restarts) || has(i, is_fenced)) ->
			cs.up = 1; g.young = WAIT_TICKS; new_ring(i, me); cs.syncing = 0 }
		:: d_step { (!io.on || (idle && has(i, daemon_restarts) && !cs.stalled)) &&
			    (g.mark_left >= MARK_TICKS || g.counted == NO_MARK || !io.on || BROKEN(restart_in_time)) ->
			daemon_starts() }
		:: d_step { idle && has(i, hangs) -> io.on = 0; CODE(daemon_hangs()) }
		:: d_step { io.on && has(i, may_keep_marks) -> g.keeps = !g.keeps }
		:: d_step { (io.on || cs.up) && has(i, is_fenced) -> corosync_exits(); io_ends(); io.on = 0;
			j = i; i = i == 0; g.peer[j].fenced = 1; g.met = g.met | node(j); try_grant();
			CODE(fenced()) }

		/* Time. The owner of a mark acts on its deadline before any peer reads again. */
		:: d_step { i == 0 && ageing && !too_late(0) && !too_late(1) && !too_late(2) ->
			each(i) { when(features[i] && !has(i, no_clock), tick()) }
			i = 0 }
		:: i == 0 && has(0, pauses) -> if :: choice = 1 :: choice = WAIT_TICKS fi;
			d_step { each(i) { when(features[i], pause()) }
				 i = 0 }
		:: else
		fi;
		d_step {
			do
			:: react(); todo = todo & ~me;
				when(!todo, break); i = (todo & 1 -> 0 : (todo & 2 -> 1 : 2))
			od;
			each(i) { forget() }
			when(BROKEN(no_progress), a_has_voted = a_has_voted || count(corosyncs[0].shown) % 3;
			     assert(!a_has_voted || corosyncs[1].shown != 2));
			i = 0; todo = 0; choice = 0; CODE(event_ends())
		}
	}
	od
}

c_track "&saved" "sizeof(saved)" "UnMatched"
