/* SPDX-License-Identifier: BSD-3-Clause */
/* Divides a timeline into incidents; see incident.h. */
#include "incident.h"

#include <string.h>

#include "node_state.h"
#include "qd_protocol.h"

#define SAME_CAUSE_MS 10000u /* nodes that are lost within this time belong to one incident */
#define REJOINED_MS   30000u /* for this long, a node that has rejoined may be fenced for leaving */

/* The events that start an incident although no node is lost. */
#define FAILURES                                                                              \
	"vote-lost quorum-lost disk-slow disk-hangs disk-errors disk-lost disk-lost-for-all " \
	"disk-split heuristic-down corosync-lost corosync-killed stalled "

qd_mask event_losses(const struct timeline_event *e)
{
	if (e->unclean_start ||
	    event_is(e, SILENCE REMOVAL "fence-requested stopping self-fenced "))
		return e->left | qd_bit(e->data.node);
	return e->left;
}

static qd_mask event_affected(const struct timeline_event *e)
{
	return event_losses(e) | (event_is(e, FAILURES) ? qd_bit(e->data.node) : 0);
}

static qd_mask running_after(qd_mask running, const struct timeline_event *e)
{
	if (event_is(e, SILENCE "stopping self-fenced "))
		return running & ~qd_bit(e->data.node);
	if (e->data.number && !(e->conditions & HAS_ENDED))
		return running | qd_bit(e->data.writer);
	return running;
}

qd_mask nodes_running_before(const struct timeline *timeline, const struct timeline_event *end)
{
	qd_mask running = 0;

	for (const struct timeline_event *e = timeline->event; e < end; e++)
		running = running_after(running, e);
	return running;
}

/* ---- Grouping events ---- */

/* The state of one pass over the timeline. */
struct grouping {
	struct incident *list;
	uint32_t count;
	qd_mask running;
	qd_mask reported; /* nodes whose loss has been reported since their last start */
	/* The remaining members concern the newest incident. */
	qd_mask lost;
	uint64_t first_loss_ms;
	bool began_with_stop;
	uint64_t recovered_ms
		[QD_NODE_MAX]; /* from when a lost node counts as back; 0 if it is not */
};

/* Return true if the event reports a loss that the newest incident does not contain yet. */
static bool is_further_loss(const struct grouping *g, const struct timeline_event *e)
{
	const uint64_t at_ms = timeline_event_start_ms(e);

	if (!g->lost || e->unclean_start || at_ms <= g->first_loss_ms + SAME_CAUSE_MS)
		return false;

	/* The nodes of a cluster are often stopped one after another. */
	if (g->began_with_stop && event_is(e, "stopping "))
		return false;

	/* A node that was lost notices later that it has lost the others. */
	if (e->left && qd_has(g->lost, e->data.writer) && !g->recovered_ms[e->data.writer - 1])
		return false;
	for_each_node (id, event_losses(e)) {
		if (!qd_has(g->lost, id))
			return true;

		/* A slow fence agent may return after the node has booted. */
		if (g->recovered_ms[id - 1] && g->recovered_ms[id - 1] <= at_ms &&
		    !event_is(e, REMOVAL))
			return true;
	}
	return false;
}

static bool continues_incident(const struct grouping *g, const struct timeline_event *e)
{
	if (!g->count || is_further_loss(g, e))
		return false;
	if (timeline_event_start_ms(e) < g->list[g->count - 1].to_ms + INCIDENT_GAP_MS)
		return true;

	/* However late they come, these events end what the incident began. */
	if (event_is(e, "started "))
		return !g->running;
	if (event_is(e, "disk-answers disk-errors-over "))
		return true;
	return event_is(e, REMOVAL "fence-requested ") && qd_has(g->lost, e->data.node) &&
	       !g->recovered_ms[e->data.node - 1];
}

static bool begins_incident(const struct grouping *g, const struct timeline_event *e)
{
	return e->unclean_start ? !qd_has(g->reported, e->data.node) : event_affected(e) != 0;
}

static void incident_begin(struct grouping *g, const struct timeline *s, uint32_t at)
{
	if (g->count == INCIDENTS_MAX)
		memmove(g->list, g->list + 1, --g->count * sizeof(*g->list));
	g->list[g->count++] =
		(struct incident){ .timeline = s, .first = at, .from_ms = UINT64_MAX };
	g->lost = 0;
}

static void incident_extend(struct grouping *g, uint32_t at)
{
	struct incident *i = &g->list[g->count - 1];
	const struct timeline_event *e = &i->timeline->event[at];

	i->last = at;
	i->to_ms = e->at_ms;
	if (timeline_event_start_ms(e) < i->from_ms)
		i->from_ms = timeline_event_start_ms(e);
	if (!g->lost) {
		g->first_loss_ms = e->at_ms;
		g->began_with_stop = event_is(e, "stopping ");
	}
	for_each_node (id, event_losses(e)) {
		if (!qd_has(g->lost, id) || !event_is(e, REMOVAL))
			g->recovered_ms[id - 1] = 0;
	}
	g->lost |= event_losses(e);
}

static void track_nodes(struct grouping *g, const struct timeline_event *e)
{
	g->running = running_after(g->running, e);
	g->reported |= event_losses(e);
	if (event_is(e, "started ")) {
		g->reported &= ~qd_bit(e->data.node);
		g->recovered_ms[e->data.node - 1] = e->at_ms;
	}
	for_each_node (id, e->joined | (event_is(e, "node-back ") ? qd_bit(e->data.node) : 0)) {
		if (!g->recovered_ms[id - 1])
			g->recovered_ms[id - 1] = e->at_ms + REJOINED_MS;
	}
}

uint32_t incidents_find(const struct timeline *s, uint64_t from_ms, struct incident *ret)
{
	struct grouping g = { .list = ret };
	uint32_t old = 0;

	for (uint32_t at = 0; at < s->count; at++) {
		if (continues_incident(&g, &s->event[at])) {
			incident_extend(&g, at);
		} else if (begins_incident(&g, &s->event[at])) {
			incident_begin(&g, s, at);
			incident_extend(&g, at);
		}
		track_nodes(&g, &s->event[at]);
	}
	while (old < g.count && ret[old].to_ms < from_ms)
		old++;
	memmove(ret, ret + old, (g.count - old) * sizeof(*ret));
	return g.count - old;
}

/* ---- Queries ---- */

const struct timeline_event *incident_event(const struct incident *i, uint32_t node,
					    const char *names)
{
	for_each_event (e, i) {
		if (e->data.node == node && event_is(e, names))
			return e;
	}
	return NULL;
}

qd_mask incident_nodes(const struct incident *i, const char *names)
{
	qd_mask nodes = 0;

	for_each_event (e, i) {
		if (event_is(e, names))
			nodes |= qd_bit(e->data.node);
	}
	return nodes;
}

qd_mask incident_affected(const struct incident *i)
{
	qd_mask nodes = 0;

	for_each_event (e, i)
		nodes |= event_affected(e);
	return nodes;
}

unsigned incident_severity(const struct incident *i)
{
	if (incident_nodes(i, REMOVAL "last-heartbeat self-fenced ") ||
	    i->timeline->event[i->first].unclean_start)
		return 2;
	return incident_nodes(i, "quorum-lost stopping ") ? 1 : 0;
}
