/* SPDX-License-Identifier: BSD-3-Clause */
/* The property no-false-fencing: a node is not fenced, evicted or reset if it has shown that it is
 * alive within the last eviction_timeout. doc/proof.txt defines the property, and exceptions.txt
 * its exceptions. The property no-eviction-of-silent-member has the same exceptions, and is checked here
 * too, as is no-unrequested-reset. */
#include "sim.h"

/* A path_timeout of 0 is the default if interval or tko is set explicitly. After add-disk, it would be a bug. */
static bool any_path_timeout_zero(const struct sim_world *w)
{
	if (w->setup.kind == SIM_REAL && !w->setup.explicit_timings)
		return false;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (w->node[i].d.params.path_timeout_ms == 0)
			return true;
	}
	return false;
}

/* Return the exceptions that follow from the configuration and from the faults. A scenario that
 * manipulates the victim counts as a foreign writer. */
static sim_exceptions circumstances(const struct sim_world *w, const struct sim_node *by,
				    const struct sim_node *victim)
{
	const struct sim_node *decider = by ? by : victim;
	const bool other_disk = decider->disk != victim->disk || w->relabelled ||
				victim->wrong_disk || w->storage.is_split;
	const bool unreadable = w->storage.unreadable_since[victim->id] ||
				(decider->blind | victim->blind) >> victim->id & 1;

	return EXCEPTION(requested, qd_has(w->check.fence_requested, victim->id)) |
	       EXCEPTION(no_path_timeout, any_path_timeout_zero(w)) |
	       EXCEPTION(abandoned_watchdog, !by && victim->watchdog_abandoned) |
	       EXCEPTION(cman_peer, decider->is_cman || victim->is_cman) |
	       EXCEPTION(duplicate_id, w->setup.spares) |
	       EXCEPTION(foreign_write,
			 victim->id == w->check.exempt || qd_has(w->check.forged, victim->id)) |
	       EXCEPTION(other_disk, other_disk) | EXCEPTION(unreadable_slot, unreadable) |
	       EXCEPTION(stalled_corosync, victim->co.frozen);
}

/* Return true if, from what `n` has read, a node outside its membership may be master or may be
 * bidding. */
static bool competitor_outside(const struct sim_world *w, const struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		uint32_t id = w->node[i].id;
		const struct qd_slot *slot = &n->d.engine.slots[id - 1];

		if (!qd_has(n->co.members, id) &&
		    (slot->result != QD_SLOT_OK || !n->d.engine.state.peer[id - 1].readable ||
		     slot->block.state == QD_STATE_MASTER || slot->block.message == QD_MSG_BID))
			return true;
	}
	return false;
}

/* Return true if `n` has stalled for long enough to be evicted, and cannot read a slot that might
 * hold the eviction notice. */
static bool eviction_may_be_hidden(const struct sim_world *w, const struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes && n->d.engine.state.self.heartbeat_lapsed; i++) {
		if (n->d.engine.slots[w->node[i].id - 1].result != QD_SLOT_OK)
			return true;
	}
	return false;
}

/* Return true if `n` could acknowledge the liveness of node `id`. It must be able to use the disk
 * and its own slot, and see no possible master outside its membership. It must see no eviction of
 * `id`, which might concern the current incarnation, and its own path_timeout for `id` must not be
 * about to expire. */
static bool can_acknowledge(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const struct sim_node *master = sim_master(w);
	const struct qd_slot *slot = &n->d.engine.slots[id - 1];

	if ((slot->result == QD_SLOT_OK && slot->block.state == QD_STATE_EVICTED) ||
	    slot->eviction.victim ||
	    w->now - w->storage.completed[id] + 4 * w->interval_us >=
		    1000 * n->d.params.path_timeout_ms)
		return false;
	if (eviction_may_be_hidden(w, n))
		return false;
	return !competitor_outside(w, n) && sim_awake(n) && n->co.up &&
	       !n->d.engine.state.own.unreadable &&
	       w->now - n->heartbeat_start <
		       250u * n->d.engine.state.enforced.eviction_timeout_ms &&
	       master && qd_has(n->co.members, master->id) &&
	       n->d.engine.state.role != QD_STATE_INIT;
}

/* Record that `by` has received a message in which `from` reports a failed disk. A stalled daemon
 * does not count as a receiver, because the message may belong to an old membership by the time it
 * resumes. */
void sim_liveness_received(struct sim_world *w, struct sim_node *from, struct sim_node *by)
{
	const bool first_in_membership = from->delivered_at[by->index] < by->co.ring_at;

	if (!from->cs_thread.liveness.disk_failed || !sim_awake(by))
		return;
	from->delivered_at[by->index] = w->now;

	if (from == by || from->disk != by->disk || by->wrong_disk ||
	    !can_acknowledge(w, by, from->id))
		return;

	/* A message is normally acknowledged soon after the previous one was. That does not hold
	 * across a sync phase, and the daemon of `by` may end before it has answered. */
	if (first_in_membership || w->now - from->acked_at > sim_cycles(w, 2))
		from->acked_since = w->now;
	from->acked_at = w->now;
}

void sim_liveness_processed(struct sim_world *w, const struct sim_node *by)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].heard_at[by->index] = w->node[i].delivered_at[by->index];
}

/* Return the longest interval that `n` or one of its members uses now, in microseconds. */
static uint64_t longest_interval(const struct sim_world *w, const struct sim_node *n)
{
	uint64_t longest = w->interval_us;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const uint64_t interval = 1000u * (uint64_t)w->node[i].d.params.timings.interval_ms;

		if (n->co.machines >> i & 1 && interval > longest)
			longest = interval;
	}
	return longest;
}

/* Return when a peer last knew that `n` is alive, provided that `n` can know this too. Sending the
 * acknowledgment and acting on it may each have to wait for a tick, so the first two intervals do
 * not count. Returns 0 otherwise. */
static uint64_t last_acknowledged(const struct sim_world *w, const struct sim_node *n)
{
	return n->acked_at - n->acked_since >= 2 * longest_interval(w, n) ? n->acked_at : 0;
}

/* Declaring a node dead is final, and covers later actions against it. */
static bool already_declared_dead(const struct sim_world *w, const struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;

	return sim_declared_dead(w, n->id, s->self.incarnation) ||
	       (!s->self.has_heartbeat && s->self.past_incarnation &&
		sim_declared_dead(w, n->id, s->self.past_incarnation));
}

/* Return true if the newest maintenance order that `by` has read is still in effect. Several nodes
 * may relay an order, but one that a dead node has left on the disk does not count. Peers learn the
 * remaining time rounded up to whole seconds. */
static bool in_maintenance(const struct sim_world *w, const struct sim_node *by)
{
	uint32_t newest = by ? by->d.engine.state.maintenance.order : 0;
	uint64_t until = 0, announced_until;

	for (uint32_t i = 0; by && i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];
		const struct qd_slot *slot = &by->d.engine.slots[n->id - 1];
		uint32_t order = slot->result == QD_SLOT_OK ? slot->block.ext.maintenance_order : 0;

		if (order < newest || !order || order != n->maintenance_order ||
		    (by != n && !by->d.engine.state.peer[n->id - 1].heartbeat_seen))
			continue;
		announced_until = n->maintenance_until - (n == by ? 1000000 : 0);
		if (order > newest || !until || announced_until < until)
			until = announced_until;
		newest = order;
	}
	return w->now + 2 * w->interval_us < until;
}

/* Return the last heartbeat that the peers may have read by now. They read once per interval. */
static uint64_t heartbeat_read(const struct sim_world *w, const struct sim_node *n)
{
	return w->now - n->heartbeat_end < w->interval_us ? n->previous_heartbeat_start
							  : n->heartbeat_start;
}

/* Return the last heartbeat that `by` can have seen in its last successful read. */
static uint64_t heartbeat_found(const struct sim_world *w, const struct sim_node *by, uint32_t id)
{
	return by->found[id].completed < w->storage.completed[id] ? by->found[id].completed
								  : w->storage.completed[id];
}

/* Return the lead on which the victim can count. A reload during the partition does not prolong it. */
static uint32_t race_delay_ms(const struct sim_node *by, const struct sim_node *victim)
{
	const struct qd_params *p = &by->d.engine.state.params;
	const uint32_t agreed_ms = victim->d.engine.state.outage.timings.fence_delay_ms;

	if (victim->is_old)
		return p->old_fence_delay_ms;
	return agreed_ms && agreed_ms < p->fence_delay_ms ? agreed_ms : p->fence_delay_ms;
}

/* Return true if `by` has won the race of a pair. The victim must have been a member since the corosync
 * of `by` started. It must also have had fence_delay to fence first, both since their separation and
 * since it could have declared `by` dead. */
static bool wins_without_disk(const struct sim_world *w, const struct sim_node *by,
			      const struct sim_node *victim)
{
	const struct qd_params *p = &by->d.engine.state.params;
	const uint64_t delay = 1000 * (uint64_t)race_delay_ms(by, victim);
	const uint64_t verdict = 1000 * by->d.engine.state.enforced.eviction_timeout_ms;

	if (qd_count(p->nodes) != 2 || !p->outage_mode || !qd_has(by->joined, victim->id))
		return false;
	return by->alone_at && w->now - by->alone_at >= sim_drifted(w, delay) &&
	       w->now - by->heartbeat_start >= sim_drifted(w, verdict + delay);
}

/* How long the answer "off" may replace a round, with a margin for the clock's drift. */
#define PROOF_LASTS_US 6000000u

void sim_check_fencing_without_disk(struct sim_world *w, const struct sim_node *by,
				    const struct sim_node *victim)
{
	const struct qd_state *s = &by->d.engine.state;
	const struct sim_power_query *query = &by->power_query[victim->id];
	const bool reported_off = query->off_at && w->now < query->off_at + PROOF_LASTS_US;

	if (s->self.has_heartbeat && !s->self.heartbeat_lapsed)
		return;

	/* A machine that has just been reported as off needs no round. */
	if (reported_off && !query->was_on)
		return;
	sim_fail_unless(w,
			EXCEPTION(race_won, wins_without_disk(w, by, victim)) |
				EXCEPTION(false_success, reported_off),
			"no-false-fencing", victim->id,
			"is fenced by a node without the disk that may not do so");
}

/* no-eviction-of-silent-member: with default timings, `by` leaves a silent node to corosync. The
 * property applies if that node has been a member ever since its last heartbeat, at `heartbeat`. It
 * ends after vote_lifetime, when the assumption stalled-node-is-fenced takes precedence. */
static void check_silent_member(struct sim_world *w, const struct sim_node *by,
				const struct sim_node *victim, uint64_t heartbeat,
				sim_exceptions exceptions)
{
	const struct qd_state *s = &by->d.engine.state;

	if (!s->params.waits_for_corosync || !qd_has(by->co.members & s->cs.members, victim->id))
		return;
	if (victim->unprotected_at[by->index] >= heartbeat)
		return;
	if (w->now - heartbeat < sim_drifted(w, 1000 * qd_vote_lifetime_ms(&by->d.params)))
		sim_fail_unless(w, exceptions, "no-eviction-of-silent-member", victim->id,
				"is evicted or fenced before corosync has dropped it");
}

/* Return for how long the victim may lack the disk under these parameters; 0 if that is no reason to
 * fence it. Without a configured path_timeout, that depends on the storage of its services. */
static uint64_t path_limit_ms(const struct qd_params *p, const struct sim_node *victim)
{
	const uint64_t storage_ms =
		victim->data == QD_STORAGE_FAILS ? qd_vote_lifetime_ms(p) : p->storage_timeout_ms;

	if (victim->data == QD_STORAGE_NOT_LOST || !p->storage_timeout_ms)
		return p->path_timeout_ms;
	return storage_ms < p->path_timeout_ms ? storage_ms : p->path_timeout_ms;
}

/* Check a decision of `by` to evict or fence this incarnation of the victim. `by` is NULL, and the
 * incarnation is ignored, if the victim self-fences or its watchdog fires.
 * The victim dates a heartbeat from the start of the write. */
void sim_check_false_fencing(struct sim_world *w, const struct sim_node *by,
			     const struct sim_node *victim, uint64_t incarnation, const char *what)
{
	uint64_t eviction_timeout_ms = sim_times_eviction(w, by, victim->id);
	const struct qd_params *p = by ? &by->d.params : &victim->d.params;
	uint64_t heartbeat = by ? heartbeat_found(w, by, victim->id) : heartbeat_read(w, victim);
	uint64_t last_alive = by ? victim->heard_at[by->index] : last_acknowledged(w, victim);
	uint64_t least = sim_drifted(w, 1000u * eviction_timeout_ms);
	const bool dead = already_declared_dead(w, victim) ||
			  (by && sim_declared_dead(w, victim->id, incarnation));
	sim_exceptions exceptions = circumstances(w, by, victim) | EXCEPTION(declared_dead, dead) |
				    EXCEPTION(race_won, by && wins_without_disk(w, by, victim));

	/* It must be gone before its peers may declare it dead, and its liveness messages count
	 * from when they were sent. */
	if (victim->self_fenced)
		least = sim_drifted(w, 1000u * (eviction_timeout_ms - p->timings.interval_ms) -
					       500u * p->timings.interval_ms);
	if (!by && sim_in_outage_mode(victim) && victim->cs_thread.liveness.disk_failed &&
	    sim_awake(victim) && w->now - victim->run_state_changed_at > least &&
	    !(victim->self_fenced && victim->self_fence_reason == QD_SELF_FENCE_QUORATE))
		sim_fail(w, "quorum-during-outage", victim->id, "is in outage mode, and is reset");

	/* A new master still publishes the eviction of a node that it has fenced as a bidder. */
	if (in_maintenance(w, by) && !by->d.engine.state.peer[victim->id - 1].fenced)
		sim_fail_unless(w, exceptions, "no-false-fencing", victim->id,
				"is evicted or fenced during a maintenance window");
	exceptions |= EXCEPTION(path_timeout, path_limit_ms(p, victim) &&
						      w->now - heartbeat + 4 * w->interval_us >=
							      1000 * path_limit_ms(p, victim));

	/* A machine that has been reported as off since its last heartbeat need not be waited for. */
	if (by && sim_was_reported_off(w, by, victim->id)) {
		if (!by->power_query[victim->id].was_on)
			return;
		exceptions |= EXCEPTION(false_success, true);
	}
	last_alive = last_alive > heartbeat ? last_alive : heartbeat;
	if (w->now - last_alive >= least) {
		if (by)
			check_silent_member(w, by, victim, heartbeat, exceptions);
		return;
	}
	if (!exceptions)
		sim_trace_add(w, victim->id, "gave a sign of life %llu ms ago",
			      (w->now - last_alive) / 1000, 0, 0);
	sim_fail_unless(w, exceptions, "no-false-fencing", victim->id, what);
}

/* A daemon may report a split or copied disk only if the peer really writes to storage that `n`
 * does not read. */
void sim_check_split_disk(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	if (!n->wrong_disk && !w->setup.defects)
		sim_fail_unless(w, circumstances(w, n, sim_by_id(w, id)), "no-false-fencing", id,
				"is said to write to another quorum disk");
}

/* Return true if the node's configuration asks for a reset for this reason. This does not use
 * params.rejoins, which is under test. */
static bool reset_was_requested(const struct sim_node *n, enum qd_self_fence reason)
{
	/* A reload takes effect only when the next read completes. */
	const struct qd_params *p = &n->d.engine.state.params;
	const bool always = !n->file.corosync_conf_only || p->watchdog;

	switch (reason) {
	case QD_SELF_FENCE_SCORE:
		return p->reboot;
	case QD_SELF_FENCE_EVICTED:
		return always;
	case QD_SELF_FENCE_HEARTBEAT:
		return p->self_fence_on_timeout;
	case QD_SELF_FENCE_QUORATE:
		return always || p->self_fence_on_timeout;
	}
	return false;
}

/* no-unrequested-reset: a node resets itself only if the administrator has asked for that. */
void sim_check_reset(struct sim_world *w, const struct sim_node *n, enum qd_self_fence reason)
{
	const sim_exceptions reported = EXCEPTION(storage_fencing, n->fabric_fenced) |
					EXCEPTION(false_success, n->undead) |
					EXCEPTION(foreign_write, qd_has(w->check.forged, n->id));

	if (!reset_was_requested(n, reason))
		sim_fail_unless(w, reason == QD_SELF_FENCE_EVICTED ? reported : 0,
				"no-unrequested-reset", n->id,
				"resets itself although no setting asks for that");
}

/* With reboot="1", a node may reboot only if a peer with a sufficient score is running. The node
 * learns of a change through the disk, so a heartbeat from the last two intervals counts too. */
void sim_check_score_reboot(struct sim_world *w, const struct sim_node *victim)
{
	const uint64_t recent = 2000u * (uint64_t)victim->d.params.timings.interval_ms;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];

		bool writes_heartbeats =
			n->running || w->now - w->storage.completed[n->id] < 2 * w->interval_us;

		if (n != victim && n->sufficient_score_at &&
		    w->now - n->sufficient_score_at < recent)
			return;
		if (n != victim && (n->is_cman || (writes_heartbeats &&
						   n->d.engine.state.ranking.score_sufficient)))
			return;
	}
	sim_fail_unless(w, EXCEPTION(duplicate_id, w->setup.spares), "no-false-fencing", victim->id,
			"resets itself for its score though nobody is fitter");
}

/* Peers stop waiting for a node's vote after vote_lifetime. By then, a node that has lost its disk
 * and is still quorate through the disk's vote must have self-fenced. */
void sim_check_vote_lifetime(struct sim_world *w, struct sim_node *n)
{
	uint64_t since =
		w->now - (n->completed_start > n->run_state_changed_at ? n->completed_start
								       : n->run_state_changed_at);
	/* The value that its peers have read. */
	uint64_t vote_lifetime_ms =
		n->vote_lifetime_ms ? n->vote_lifetime_ms : qd_vote_lifetime_ms(&n->d.params);
	uint64_t limit = 1000 * (vote_lifetime_ms + 2u * (uint64_t)n->d.params.timings.interval_ms);

	if (w->setup.without & SIM_WITHOUT_RULES || n->is_cman || n->d.engine.ended ||
	    !n->completed_start || n->cs_thread.hung || !n->cs_thread.cs.connected ||
	    n->id == w->check.exempt || since < limit || w->now < n->leased_until + limit ||
	    w->now < n->outage_cast_until + limit || w->now < n->count.since + 2 * sim_cycles(w, 1))
		return;
	/* During a sync phase, the quorum may have risen since the view was reported. */
	if (n->co.syncing && n->co.reported_by_nodes)
		return;
	if (n->co.reported_quorate &&
	    (uint32_t)__builtin_popcountll(n->co.reported_view) < n->co.quorum)
		sim_fail(w, "vote_lifetime", n->id,
			 "is quorate by the device though others wait for its vote no longer");
}
