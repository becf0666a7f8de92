/* SPDX-License-Identifier: BSD-3-Clause */
/* Checks of individual rules of doc/protocol.txt, made at the moment when the daemon acts, and of the
 * properties survivor-quorum and quorum-during-outage. check.c lists the violation codes. */
#include "sim.h"

#define STOP_LIMIT_MS	  4000u /* after this time the daemon exits regardless */
#define WITHDRAW_SLACK_US 1500u /* alarms have millisecond resolution, and calls take time */

static bool evicted(const struct sim_world *w, const struct sim_node *n)
{
	for (uint32_t i = 0; i < w->check.evicted[n->id].count && i < SIM_EVICTED; i++) {
		if (w->check.evicted[n->id].incarnation[i] == n->d.engine.state.self.incarnation)
			return true;
	}
	return false;
}

/* Return true if `other` is an unevicted master, and the last read of `n` shows it as a trusted
 * one. A single heartbeat after a timeout does not suffice, because it may be a delayed write. A
 * block that was read without its extension is torn, and shows nothing. */
static bool seen_as_master(const struct sim_world *w, const struct sim_node *n,
			   const struct sim_node *other)
{
	const struct qd_slot *slot = &n->d.engine.slots[other->id - 1];

	return other != n && !other->is_cman && !other->spare && sim_awake(other) &&
	       !other->d.engine.ended && slot->result == QD_SLOT_OK && slot->block.has_ext &&
	       other->d.engine.state.role == QD_STATE_MASTER &&
	       slot->block.state == QD_STATE_MASTER &&
	       slot->block.incarnation == other->d.engine.state.self.incarnation &&
	       !evicted(w, other) && n->d.engine.state.peer[other->id - 1].missed == 0 &&
	       n->d.engine.state.peer[other->id - 1].heartbeat_seen &&
	       !n->d.engine.state.peer[other->id - 1].heartbeats_until_trusted;
}

/* A cast requires exactly one live master. The node must be in that master's quorate set, and the
 * master's block must record the same ring ID. */
void sim_check_vote(struct sim_world *w, struct sim_node *n, struct qd_ring_id ring, bool cast)
{
	const struct qd_state *s = &n->d.engine.state;
	/* The last valid block. */
	const struct qd_block *block = &s->peer[(s->master ? s->master : n->id) - 1].block;
	uint32_t masters = s->role == QD_STATE_MASTER;

	if (cast &&
	    (s->vote.reason == QD_REASON_OUTAGE || s->vote.reason == QD_REASON_UNCONTESTED ||
	     (w->setup.adversary && sim_has_outage_grant(n)))) {
		w->stats.outage_mode_entries += !n->cast_in_outage_mode;
		n->outage_cast_until = w->now + 2000u * (uint64_t)s->params.timings.interval_ms;
		return;
	}
	if (!cast || n->is_cman || n->id == w->check.exempt || w->setup.without & SIM_WITHOUT_RULES)
		return;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		masters += seen_as_master(w, n, &w->node[i]);
	if (s->master == 0 || masters > 1)
		sim_fail(w, "vote-conditions", n->id,
			 "the node cast the vote although it sees no master, or several");
	else if (s->role != QD_STATE_MASTER && !qd_has(block->quorate_set, n->id))
		sim_fail(w, "vote-conditions", n->id,
			 "the node cast the vote although it is not in the master's quorate set");
	else if (s->role != QD_STATE_MASTER && block->has_ext &&
		 !qd_ring_id_equal(block->ext.ring, ring))
		sim_fail(w, "vote-conditions", n->id,
			 "the node cast the vote although the master's block has another ring ID");
}

/* A running daemon must withdraw its vote itself at withdraw_timeout. If it does not, corosync
 * expires the vote a little later, because device_timeout counts from the last poll and not from
 * the last heartbeat. */
void sim_check_vote_expiry(struct sim_world *w, struct sim_node *n)
{
	uint64_t withdraw_timeout_ms = qd_withdraw_timeout_ms(&n->d.params.timings);
	bool withdrawn = !n->cs_thread.vote.cast; /* its last request, accepted or not */

	if (w->setup.without & SIM_WITHOUT_RULES || n->is_cman || w->now <= n->leased_until ||
	    n->cast_in_outage_mode)
		/* CMAN's qdiskd never withdraws, and the lease and outage mode suspend the
		 * timeout. */
		return;
	if (n->co.cast && sim_awake(n) && !n->cs_thread.hung && !withdrawn &&
	    w->now - n->run_state_changed_at >= sim_cycles(w, 1) &&
	    sim_local(n, w->now) >
		    1000 * (n->d.engine.state.self.completed_start_ms + withdraw_timeout_ms) +
			    WITHDRAW_SLACK_US)
		sim_fail(w, "withdraw_timeout", n->id,
			 "corosync has to forget a vote that was not withdrawn");
}

/* quorum-during-outage: a node in outage mode must be quorate if its membership works and has a
 * majority of the nodes, or if the node has stopped its only peer. This does not apply
 * shortly after corosync has started, during the startup wait, or after a task has changed the
 * configuration. */
void sim_check_outage_quorum(struct sim_world *w, struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;
	bool should = sim_in_outage_mode(n) && n->co.up && !n->co.reported_quorate &&
		      !s->stop.wanted && !s->starting.awaited && !w->conf.changed &&
		      (s->guard.outage.stopped ||
		       2 * (uint32_t)__builtin_popcountll(n->co.members) > sim_regular_count(w)) &&
		      !n->co.syncing && sim_totem_flows(w, n) &&
		      sim_local(n, w->now) / 1000 >
			      s->guard.process.first_ms + qd_cluster_vote_expiry_wait_ms(s);

	/* The daemon may not have connected to a restarted corosync yet. */
	if (w->now - n->co_started < 1000 * qd_cluster_vote_expiry_wait_ms(s))
		should = false;
	n->inquorate_ticks = should ? n->inquorate_ticks + 1 : 0;
	if (n->inquorate_ticks > s->params.timings.tko / 2)
		sim_fail(w, "quorum-during-outage", n->id, "is in outage mode, and is not quorate");
}

/* survivor-quorum: on a healthy disk, the winner of a partition answers within a few cycles of I/O, unless it
 * must elect a master first. */
void sim_check_answer(struct sim_world *w, struct sim_node *n)
{
	if (w->setup.kind == SIM_SPLIT && !w->goal.master_moves &&
	    w->goal.quorate >> n->index & 1 && w->now - n->co.ring_at > w->interval_us / 2)
		sim_fail(w, "survivor-quorum", n->id, "the winner of a split answers late");
}

/* A daemon may exit for a duplicate node ID only if there is one. After a clean stop it must have
 * no I/O in flight, because that would prevent an immediate restart. */
void sim_check_exit(struct sim_world *w, struct sim_node *n, int status)
{
	const struct qd_engine *e = &n->d.engine;
	bool io_in_flight = e->phase == QD_PHASE_READING || e->writes_in_flight > 0;
	const struct sim_node *last = &w->node[w->setup.nodes - 1];
	bool has_duplicate_id = last->spare && last->id == n->id;

	if (status == QD_EXIT_DUPLICATE_ID && !has_duplicate_id && n->id != w->check.exempt &&
	    !qd_has(w->check.forged, n->id))
		sim_fail(w, "no-false-duplicate-id", n->id,
			 "ends for a second node with its id, and there is none");
	if (io_in_flight && !status && qd_shutdown_recorded(&e->state) &&
	    sim_local(n, w->now) / 1000 < e->state.stop.since_ms + STOP_LIMIT_MS)
		sim_fail(w, "no-io-at-exit", n->id, "has left, and ends while an I/O is out");
}
