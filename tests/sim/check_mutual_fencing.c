/* SPDX-License-Identifier: BSD-3-Clause */
/* The property no-mutual-fencing of doc/proof.txt.
 *
 * A fence device carries out a command even if the requester has lost its power meanwhile. Two nodes
 * therefore fence each other as soon as one sends a command while the other's is under way. */
#include "sim.h"

void sim_separation_track(const struct sim_world *w, struct sim_node *n)
{
	const uint64_t last_tick = w->now - 1000 * (uint64_t)n->d.params.timings.interval_ms;

	if (!n->co.up || (n->co.members & n->d.engine.state.params.nodes) != qd_bit(n->id) ||
	    !n->cs_thread.cs.connected)
		n->alone_at = 0;
	else if (!n->alone_at)
		n->alone_at = n->co.ring_at > last_tick ? n->co.ring_at : w->now;
}

/* Return true if the nodes cannot agree on the rounds, which breaks the assumption timely-fencing. They
 * have learned of their separation at different times, or their clocks have drifted apart since. */
static bool rounds_differ(const struct sim_world *w, const struct sim_command *a,
			  const struct sim_command *b)
{
	const uint64_t early = a->alone_at < b->alone_at ? a->alone_at : b->alone_at;
	const uint64_t late = a->alone_at < b->alone_at ? b->alone_at : a->alone_at;
	const uint64_t drift = w->now - early - sim_drifted(w, w->now - early);

	return early && late - early + drift > 1000 * (uint64_t)w->setup.token_ms / 4;
}

/* Return true if one node has restarted its corosync since the separation, and so knows no rounds. */
static bool one_has_missed_separation(const struct sim_node *a, const struct sim_node *b)
{
	return qd_has(a->joined, b->id) != qd_has(b->joined, a->id);
}

/* Return the exceptions of the race, in which at least one node of a pair fences without the disk. Two
 * nodes that both have the disk need no rounds. */
static sim_exceptions race_exceptions(const struct sim_world *w, const struct sim_node *by,
				      const struct sim_node *victim)
{
	const struct sim_command *first = &victim->command[by->index];
	const struct sim_command *second = &by->command[victim->index];
	const bool merged = first->without_disk && first->alone_at &&
			    qd_has(by->co.members, victim->id) && by->co.ring_at > first->alone_at;

	if (qd_count(by->d.params.nodes) != 2 || !(first->without_disk || second->without_disk))
		return 0;
	return EXCEPTION(merge_during_race, merged) |
	       EXCEPTION(missed_separation, one_has_missed_separation(by, victim)) |
	       EXCEPTION(different_rounds, rounds_differ(w, first, second));
}

/* Return true if the sender's partition has had a fault since it decided on this command. */
static bool has_had_fault(struct sim_world *w, const struct sim_command *command)
{
	for_each_node (id, command->members) {
		const struct sim_standing *s = &sim_by_id(w, id)->standing;

		if (s->troubled_at > command->decided_at ||
		    (!command->without_disk && s->diskless_at > command->decided_at))
			return true;
	}
	return false;
}

/* Return the exceptions for a command that was still under way when its victim decided on `later`. Between
 * partitions that keep working, the handover waits for Pacemaker however slow the device is. */
static sim_exceptions delay_exceptions(struct sim_world *w, const struct sim_command *earlier,
				       const struct sim_command *later, uint32_t delay_ms)
{
	const bool awaited =
		earlier->by_pacemaker && !earlier->without_disk && !later->without_disk;
	const bool late = w->now - earlier->decided_at >= sim_drifted(w, 1000 * (uint64_t)delay_ms);

	return EXCEPTION(pending_request, earlier->by_pacemaker && has_had_fault(w, earlier)) |
	       EXCEPTION(merged_victim, later->by_pacemaker && !earlier->by_pacemaker &&
						later->merged_at > earlier->decided_at) |
	       EXCEPTION(slow_device, late && !awaited);
}

/* Return true if the command of `by` is that of an old request, whose agent could not reach the device when
 * the victim decided on its own command. One of them has lacked the disk, so the victim could not read of
 * that request. */
static bool link_has_returned(const struct sim_world *w, const struct sim_node *by,
			      const struct sim_node *victim)
{
	const struct sim_command *first = &victim->command[by->index];
	const struct sim_command *second = &by->command[victim->index];

	return second->by_pacemaker &&
	       (first->without_disk || by->standing.diskless_at >= second->decided_at) &&
	       second->decided_at < first->decided_at &&
	       by->pacemaker.target[victim->id].blocked_at + w->interval_us >= first->decided_at;
}

/* Return true if `n` fences without the disk, in a partition that is a majority only because a node has booted.
 * `other` has the disk, which shows that node as fenced, or has had no heartbeat from it since the boot. */
static bool has_unseen_majority(const struct sim_world *w, const struct sim_node *n,
				const struct sim_node *other)
{
	const struct sim_command *own = &n->command[other->index];
	qd_mask seen = qd_bit(n->id);

	if (!own->by_pacemaker || !own->without_disk || other->command[n->index].without_disk)
		return false;
	for_each_node (id, own->members) {
		if (!other->d.engine.state.peer[id - 1].fenced &&
		    w->storage.completed[id] > w->node[id - 1].base_sim)
			seen |= qd_bit(id);
	}
	return 2 * qd_count(own->members) > w->setup.nodes && 2 * qd_count(seen) <= w->setup.nodes;
}

/* Return true if the victim has lost its power since it sent its command, and the daemon of `by` is too new
 * to know of that command. */
static bool requester_has_died(const struct sim_node *by, const struct sim_node *victim)
{
	const struct sim_command *first = &victim->command[by->index];

	return !victim->on && by->daemon_started > first->decided_at &&
	       by->power_gen == first->victim_power_gen;
}

static sim_exceptions known_faults(const struct sim_world *w, const struct sim_node *by,
				   const struct sim_node *victim)
{
	return EXCEPTION(returning_link, link_has_returned(w, by, victim)) |
	       EXCEPTION(unseen_majority,
			 has_unseen_majority(w, by, victim) || has_unseen_majority(w, victim, by)) |
	       EXCEPTION(dead_requester, requester_has_died(by, victim));
}

/* Return true if a node of a pair fences without the disk, and the device that its peer has switched needs
 * longer than fence_delay. */
static bool has_outwaited_device(const struct sim_node *by, const struct sim_node *victim)
{
	return qd_count(by->d.params.nodes) == 2 && by->command[victim->index].without_disk &&
	       victim->command[by->index].by_pacemaker &&
	       victim->pacemaker.operation_ms > by->d.params.fence_delay_ms;
}

/* After a single network fault, only a slow device or the return of the link excuses crossing commands. */
static sim_exceptions exceptions_of(struct sim_world *w, const struct sim_node *by,
				    const struct sim_node *victim)
{
	const struct sim_command *first = &victim->command[by->index];
	const struct sim_command *second = &by->command[victim->index];
	const bool in_order = first->decided_at <= second->decided_at;

	if (sim_has_one_fault(w))
		return EXCEPTION(slow_device, has_outwaited_device(by, victim)) |
		       EXCEPTION(returning_link, link_has_returned(w, by, victim));
	return race_exceptions(w, by, victim) | known_faults(w, by, victim) |
	       delay_exceptions(w, in_order ? first : second, in_order ? second : first,
				by->d.params.fence_delay_ms);
}

void sim_check_fence_command(struct sim_world *w, struct sim_node *by,
			     const struct sim_node *victim, uint64_t decided_at, uint64_t acts_at)
{
	const struct qd_state *s = &by->d.engine.state;
	const struct sim_command *first = &victim->command[by->index];
	struct sim_command *second = &by->command[victim->index];
	const struct sim_fencing *own = &by->fencing[victim->id];

	sim_separation_track(w, by);
	*second = (struct sim_command){
		.decided_at = decided_at,
		.acts_at = acts_at,
		.victim_power_gen = victim->power_gen,
		.alone_at = by->alone_at,
		.by_pacemaker = qd_has(by->pacemaker.pending, victim->id) ||
				(own->in_progress && own->for_pacemaker),
		.only_off = own->in_progress && own->only_off,
		.merged_at = by->standing.merged_at,
		.members = by->co.members | qd_bit(by->id),
		.without_disk = !s->self.has_heartbeat || s->self.heartbeat_lapsed ||
				s->liveness.msg.disk_failed,
	};
	if (!acts_at)
		return;
	if (first->acts_at > w->now) {
		w->goal.crossed = exceptions_of(w, by, victim);
		sim_fail_unless(w, w->goal.crossed, "no-mutual-fencing", by->id,
				"fences a node that is fencing it");
	}
	sim_check_power_loss(w, victim);
}
