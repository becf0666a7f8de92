/* SPDX-License-Identifier: BSD-3-Clause */
/* Outage mode (qdiskd/protocol/outage.c), the second source of grants. Spin proves no-split-brain
 * for two or three nodes with one vote each. Each node loses and regains the disk at any time. The
 * guard is reduced to what guard.pml proves: no cast by the disk beside a conflicting mark.
 * Unlike guard.pml, this model is not compared with the code. */
mtype = { votes, regains_disk, crashes, stops };
mtype = { no_progress, promise_binds, all_promise, promise_is_recent, mode_flag, promised_flag,
	  startup_promise, startup_mode, write_before_release, majority, claim_before_promise,
	  peer_does_not_claim, read_after_end, heard_peer_runs,
	  retraction_arrives };
hidden int features[3], memberships[3], broken, nodes;
#define has(feature)	(features[i] >> feature & 1)
#define BROKEN(rule)	(broken == rule)

typedef Node {
	bit on, has_disk, wrote; /* `wrote`: this daemon has written its slot */
	bit ready, mode, entered, claim; /* ready, promised_since_ms, active and pair_winner */
	byte members, promised_to, ended;
	byte failed, promised_by, claimed_by; /* from the members' latest messages */
	byte fresh; /* peers that have written a third heartbeat for this node to see since its last promise */
	byte vote;  /* the view in which corosync counts the vote; 0 if there is none */
	bit marked, by_outage; /* the peers honor a mark for that vote; it was cast in outage mode */
	bit slot_ended, slot_mode, slot_promised
};
Node all[3];
byte i, choice;
bit a_has_voted;
hidden byte k, others, promising;
#define n		all[i]
#define me		(1 << i)
#define it		(1 << k)
#define peers		(nodes & ~me)
#define is_pair		(nodes == 3)
#define is_majority	(n.members == nodes || (!is_pair && n.members != me) || BROKEN(majority))
#define wins		(is_majority || (n.entered && n.claim))
#define blocked		(n.promised_to & ~n.members && !wins && !BROKEN(promise_binds))
#define apart(k, view)	(all[k].vote && !(all[k].vote & (view)))
#define conflicts(k)	(all[k].marked && apart(k, n.members))
#define each_peer	for (k : 0 .. 2) { if :: !(peers & it) :: else ->
#define done		fi }; skip
#define when(test, action) if :: test -> action :: else fi

inline vote_ends(node) { node.vote = 0; node.marked = 0; node.by_outage = 0 }

inline peer_ends() {
	n.ended = n.ended | it; n.promised_to = n.promised_to & ~it; n.claim = n.claim || (n.entered && is_pair)
}

inline daemon_ends() {
	n.on = 0; n.wrote = 0; n.ready = 0; n.mode = 0; n.entered = 0; n.claim = 0; n.promised_to = 0;
	n.ended = 0; n.failed = 0; n.promised_by = 0; n.claimed_by = 0; n.fresh = 0; n.has_disk = 0
}

/* Promises are not stored, so a daemon assumes the worst about its predecessor. */
inline daemon_starts() {
	n.on = 1; n.promised_to = peers * !BROKEN(startup_promise); n.mode = !n.slot_ended && !BROKEN(startup_mode)
}

/* Read all slots, release promises, and write a heartbeat. */
inline cycle() {
	each_peer
		n.ended = n.ended & ~it;
		if
		:: !n.wrote
		:: all[k].slot_ended -> peer_ends()
		:: n.fresh & it && (!all[k].slot_mode || BROKEN(mode_flag)) ->
			n.promised_to = (all[k].slot_promised && !BROKEN(promised_flag) -> n.promised_to & ~it : 0)
		:: else
		fi;
		when(all[k].has_disk, all[k].fresh = all[k].fresh | me);
		/* Assumption: the members learn that the disk is back before they hear a later promise. */
		when(!is_pair && !BROKEN(retraction_arrives),
		     all[k].failed = all[k].failed & ~me; all[k].promised_by = all[k].promised_by & ~me)
	done;
	n.ready = n.wrote; n.wrote = 1; n.has_disk = 1; n.marked = n.vote != 0;
	n.slot_ended = 0; n.slot_mode = n.mode; n.slot_promised = !is_pair && n.promised_to
}

/* Make a promise if that is wanted and allowed. Then either tell the members, or act on their last
 * messages. Doing only one of the two lets messages be delayed, and cross each other. */
inline exchange(wants_promise, wants_claim, sends) {
	when(!n.entered, n.claim = is_pair && wants_claim && (n.claim || !n.promised_to || BROKEN(claim_before_promise)));
	others = peers & ~n.ended | n.failed;
	promising = wants_promise && n.ready && !n.has_disk && !(others & ~(n.members & n.failed));
	when(promising, n.promised_to = n.promised_to | others; n.ended = n.ended & ~others; n.fresh = 0; n.mode = 1);
	when(!sends && promising && !n.entered && (!(others & ~n.promised_by) || BROKEN(all_promise)),
	     n.claim = is_pair && (!others || (n.claim && (!n.claimed_by || BROKEN(peer_does_not_claim))));
	     n.entered = n.claim || is_majority);
	each_peer
		when(sends && all[k].on && all[k].members == n.members,
		     all[k].failed = all[k].failed & ~me | me * !n.has_disk;
		     when(!n.has_disk && !BROKEN(heard_peer_runs), all[k].ended = all[k].ended & ~me);
		     all[k].promised_by = all[k].promised_by & ~me;
		     all[k].claimed_by = all[k].claimed_by & ~me;
		     when(promising && n.failed & it && (all[k].mode || BROKEN(promise_is_recent)),
			  all[k].promised_by = all[k].promised_by | me; all[k].claimed_by = me * n.claim))
	done
}

init {
	d_step {
		c_code { sscanf(getenv("MODEL_NODES"), "%d %d %d %d %d %d", features, memberships, features + 1,
				memberships + 1, features + 2, memberships + 2); broken = atoi(getenv("MODEL_BROKEN")); };
		nodes = (features[2] -> 7 : 3);
		for (i : 0 .. 2) { n.members = nodes; n.on = nodes >> i & 1; n.wrote = n.on; n.ready = n.on; n.has_disk = n.on }
		i = 0
	}
end:	do
	:: atomic {
		if :: i = 0 :: i = 1 :: !is_pair -> i = 2 fi;
		if
		:: d_step { n.has_disk || (n.on && has(regains_disk)) -> printf("event: %d runs a cycle\n", i); cycle() }
		:: d_step { n.has_disk -> printf("event: %d loses the disk\n", i); n.has_disk = 0 }
		:: n.on -> if :: choice = 0 :: choice = 1 :: choice = 5
			      :: is_pair -> choice = 2 :: is_pair -> choice = 3 :: is_pair -> choice = 7 fi;
			d_step { exchange(choice % 2, choice / 2 % 2, (choice < 4));
				 printf("event: %d promises %d, claims %d, has entered %d, sends %d\n",
					i, promising, n.claim, n.entered, choice < 4) }
		:: d_step { n.has_disk && n.mode -> printf("event: %d leaves outage mode\n", i);
			n.claim = n.claim && !n.entered; n.entered = 0; n.mode = 0; n.by_outage = 0;
			when(!BROKEN(promise_is_recent), n.promised_by = 0; n.claimed_by = 0) }
		:: d_step { has(votes) && n.entered && wins -> printf("event: %d casts in outage mode\n", i);
			n.vote = n.members; n.by_outage = 1 }
		:: d_step { has(votes) && n.has_disk && !blocked && !conflicts(0) && !conflicts(1) && !conflicts(2) ->
			printf("event: %d casts by the disk\n", i); n.vote = n.members; n.marked = 1 }
		:: d_step { n.marked && !n.has_disk -> printf("event: the mark of %d expires\n", i);
			n.marked = 0; n.vote = n.vote * n.by_outage }
		:: if :: choice = me :: choice = 3 :: choice = 5 :: choice = 6 :: choice = 7 fi;
			d_step { when(memberships[i] >> choice & 1, printf("event: membership %d\n", choice);
				for (k : 0 .. 2) { when(choice & it, all[k].members = choice; vote_ends(all[k]);
					all[k].failed = 0; all[k].promised_by = 0; all[k].claimed_by = 0) }; skip) }
		:: d_step { n.on && has(crashes) -> printf("event: %d crashes and restarts\n", i); daemon_ends(); daemon_starts() }
		:: d_step { n.on && has(stops) -> printf("event: %d stops or is fenced\n", i);
			daemon_ends(); vote_ends(n); n.slot_ended = 1 }
		:: d_step { !n.on -> printf("event: %d starts\n", i); daemon_starts() }
		:: d_step { n.on && !n.has_disk && (n.wrote || BROKEN(write_before_release)) ->
			printf("event: %d learns which peers have ended\n", i);
			each_peer when(!all[k].on, peer_ends(); n.ready = n.ready && (is_pair || BROKEN(read_after_end))) done }
		fi;
		d_step {
			assert(!n.vote || (!apart(0, n.vote) && !apart(1, n.vote) && !apart(2, n.vote)));
			when(BROKEN(no_progress), a_has_voted = a_has_voted || (all[0].by_outage && all[0].vote != nodes);
			     assert(!a_has_voted || (is_pair && all[1].vote != 2)));
			for (i : 0 .. 2) { when(!n.promised_to, n.fresh = 0); when(n.entered, n.promised_by = 0; n.claimed_by = 0) }
			i = 0; choice = 0
		}
	}
	od
}
