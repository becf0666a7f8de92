/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide how far Pacemaker is in fencing the separated nodes, for turn.c. See qd_prober.h. */
#include "internal.h"

/* Pacemaker normally needs a few seconds to declare a lost node unclean. After this time, a node
 * that it still shows as online counts as unfenced too, because its controller may hang. */
#define UNNOTICED_MS 60000u

/* The peers that the fencer's reports name. */
struct reported {
	qd_mask fenced, confirmed, failed; /* since the probes began */
	qd_mask down;			   /* fenced or confirmed since they last returned */
};

static struct reported reported_nodes(const struct qd_prober *p, const struct qd_state *s)
{
	struct reported r = { 0 };

	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);
		const uint64_t down_ms =
			max_u64(m->news.fenced.heard_ms, m->news.confirmed.heard_ms);

		r.fenced |= m->news.fenced.heard_ms > p->begun_ms ? qd_bit(id) : 0;
		r.confirmed |= m->news.confirmed.heard_ms > p->begun_ms ? qd_bit(id) : 0;
		r.failed |= m->news.failed.heard_ms > p->begun_ms ? qd_bit(id) : 0;
		r.down |= down_ms > m->life.returned_ms ? qd_bit(id) : 0;
	}
	return r;
}

/* Return the nodes outside the membership that Pacemaker has to fence. What it shows can be seconds
 * old, so news of a success overrides that. */
static qd_mask unfenced_nodes(const struct reported *r, const struct qd_state *s,
			      const struct qd_prober_input *in)
{
	qd_mask unfenced = in->pacemaker.unclean;

	if (in->now_ms - in->pacemaker.changed_ms >= UNNOTICED_MS)
		unfenced |= in->pacemaker.online;
	return unfenced & ~s->cs.members & ~((r->fenced | r->confirmed) & s->partition.separated);
}

static uint32_t limit_ms(const struct qd_pacemaker_facts *facts)
{
	return facts->limit_ms ? facts->limit_ms : OPERATION_MAX_MS;
}

/* Return true if no agent was fencing any of these nodes when the fencer last answered.
 *
 * The fencer kills an agent at its timeout. The whole request fails at 1.2 times that. If the request has
 * queued behind another use of the device, its agent may still run then. After a failure that comes nearly
 * so late, the answer therefore proves nothing for as long as an operation may take. */
static bool agents_are_idle(const struct qd_state *s, const struct qd_pacemaker_facts *facts,
			    qd_mask nodes)
{
	const uint64_t late_ms = (uint64_t)facts->timeout_ms * 7 / 6;

	for_each_node (id, nodes) {
		const struct qd_fence_report *failure = &peer_of(s, id)->news.failed;
		const uint64_t failed_ms = failure->heard_ms;
		const bool given_up = failed_ms && failed_ms - failure->began_after_ms >= late_ms;

		if (given_up && facts->fencer.read_ms < failed_ms + limit_ms(facts))
			return false;
	}
	return !(facts->fencer.pending & nodes);
}

/* Return the nodes that Pacemaker shows as online or unclean, or 0 if it has not joined its cluster. It
 * joins again after each election of a DC, and may not answer under load, but forgets nothing unless it
 * restarts. The last answer therefore holds for as long as its fencer runs. */
static qd_mask known_nodes(struct qd_prober *p, const struct qd_state *s,
			   const struct qd_pacemaker_facts *facts)
{
	if (qd_has(facts->joined, s->params.node_id))
		p->known = facts->joined | facts->unclean;
	else if (!p->listening_ms || p->listening_ms != facts->fencer.listening_ms)
		p->known = 0;
	p->listening_ms = facts->fencer.listening_ms;
	return p->known;
}

void pacemaker_progress_update(struct qd_prober *p, const struct qd_state *s,
			       const struct qd_prober_input *in)
{
	const struct qd_pacemaker_facts *facts = &in->pacemaker;
	const struct reported r = reported_nodes(p, s);
	const qd_mask unfenced = unfenced_nodes(&r, s, in);
	/* Silent nodes count too, because a target loses power before its operation ends. */
	const qd_mask wanted = unfenced | s->fence_first.nodes;
	const qd_mask targets = wanted & s->partition.separated ? wanted : 0;
	const qd_mask known = known_nodes(p, s, facts);

	p->asks_fencer = (targets && s->role == QD_STATE_MASTER) ||
			 (facts->fencer.pending && daemon_is_fencing(s));
	p->found.progress = (struct qd_fence_progress){
		.unfenced = unfenced,
		.accounted = known ? known | r.down : 0,
		.pending = facts->fencer.pending,
		.stated_ms = facts->fencer.read_ms,
		.orphaned = facts->fencer.origins && !(facts->fencer.origins & s->cs.members),
		.freezes = facts->freezes,
		.has_failed = (r.failed & targets) != 0,
		.has_fenced = s->partition.nodes && r.fenced,
		.idle_ms =
			targets && agents_are_idle(s, facts, targets) ? facts->fencer.read_ms : 0,
		.limit_ms = facts->may_run ? limit_ms(facts) : 0,
	};
}
