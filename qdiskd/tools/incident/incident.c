/* SPDX-License-Identifier: BSD-3-Clause */
/* Divides a timeline into incidents; see incident.h. */
#include "incident.h"

#include <assert.h>
#include <string.h>

#include "node_state.h"
#include "qd_protocol.h"

#define SAME_CAUSE_MS 10000u /* nodes that are lost within this time belong to one incident */
#define REJOINED_MS   30000u /* for this long, a node that has rejoined may be fenced for leaving */
#define RECOVERED_MS  2000u  /* full health must last this long, because the nodes' clocks differ */

/* The events that report a fault of a node that is still running. */
#define FAULTS                                                                              \
	(EVENT_DISK_HANGS | EVENT_DISK_ERRORS | EVENT_DISK_LOST | EVENT_DISK_LOST_FOR_ALL | \
	 EVENT_DISK_SPLIT | EVENT_HEURISTIC_DOWN | EVENT_COROSYNC_LOST | EVENT_STALLED)

/* The events that start an incident although no node is lost. Those that are not FAULTS may follow
 * a recovery as its late effects. */
#define FAILURES \
	(FAULTS | EVENT_VOTE_LOST | EVENT_QUORUM_LOST | EVENT_DISK_SLOW | EVENT_COROSYNC_KILLED)

#define FAULTY (LACKS_DISK | LACKS_COROSYNC | FAILS_HEURISTIC)

qd_mask event_losses(const struct timeline_event *e)
{
	if (e->unclean_start || event_is(e, SILENCE | REMOVAL | EVENT_FENCE_REQUESTED |
						    EVENT_STOPPING | EVENT_SELF_FENCED))
		return e->left | qd_bit(e->data.node);
	return e->left;
}

static qd_mask event_affected(const struct timeline_event *e)
{
	return event_losses(e) | (event_is(e, FAILURES) ? qd_bit(e->data.node) : 0);
}

static qd_mask running_after(qd_mask running, const struct timeline_event *e)
{
	if (event_is(e, SILENCE | EVENT_STOPPING | EVENT_SELF_FENCED))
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

/* ---- The health of the cluster ---- */

/* What the events so far say about the nodes. */
struct health {
	qd_mask running;
	qd_mask faulty;	 /* nodes whose last event shows a fault */
	qd_mask quorate; /* nodes whose last event shows quorum */
	qd_mask gone;	 /* nodes that were fenced or stopped, and have not started since */
	qd_mask members; /* the last membership that a quorate node recorded */
	qd_mask missed_by[QD_NODE_MAX];	    /* the losses that each node has reported */
	uint32_t faulty_since[QD_NODE_MAX]; /* for a faulty node, the event that began the fault */
};

static qd_mask mask_with(qd_mask nodes, uint32_t id, bool included)
{
	return included ? nodes | qd_bit(id) : nodes & ~qd_bit(id);
}

static qd_mask event_returns(const struct timeline_event *e)
{
	return e->joined | (event_is(e, EVENT_NODE_BACK) ? qd_bit(e->data.node) : 0);
}

static void health_update(struct health *h, const struct timeline *s, uint32_t at)
{
	const struct timeline_event *e = &s->event[at];
	const uint32_t writer = e->data.writer;

	assert(writer >= 1);
	assert(writer <= QD_NODE_MAX);
	h->running = running_after(h->running, e);
	h->missed_by[writer - 1] = (h->missed_by[writer - 1] | event_losses(e)) & ~event_returns(e);
	if (event_is(e, FENCED | EVENT_STOPPING))
		h->gone |= qd_bit(e->data.node);
	h->gone &= ~event_returns(e);
	if (event_is(e, EVENT_STARTED)) {
		h->gone &= ~qd_bit(writer);
		h->missed_by[writer - 1] = 0;
		for (uint32_t n = 0; n < QD_NODE_MAX; n++)
			h->missed_by[n] &= ~qd_bit(writer);
	}
	if (!e->data.number)
		return;
	if (!qd_has(h->faulty, writer))
		h->faulty_since[writer - 1] = at;
	h->faulty = mask_with(h->faulty, writer, e->conditions & FAULTY);
	h->quorate = mask_with(h->quorate, writer, e->conditions & IS_QUORATE);
	if (e->conditions & IS_QUORATE)
		h->members = e->data.members;
}

/* Return true if every running node is healthy, and every lost node is back or has been removed. */
static bool is_settled(const struct health *h)
{
	qd_mask troubled = h->running & (h->faulty | ~h->quorate);

	for_each_node (id, ~h->gone)
		troubled |= h->missed_by[id - 1];
	return !(troubled & ~h->gone) && !(h->gone & h->members);
}

/* ---- Grouping events ---- */

/* The state of one pass over the timeline. */
struct grouping {
	struct incident *list;
	uint32_t count;
	struct health health;
	uint64_t settled_ms; /* since when is_settled() has been true; 0 if it is false */
	qd_mask reported;    /* nodes whose loss has been reported since their last start */
	/* The remaining members concern the newest incident. */
	qd_mask lost;
	qd_mask may_be_fenced; /* those that left a membership, or were condemned in another way */
	uint64_t first_loss_ms;
	bool began_with_stop;
	bool had_removal;     /* a node was fenced, or has started again */
	qd_mask saw_recovery; /* nodes that have since recorded the return of all that they had lost */
	uint64_t recovered_ms
		[QD_NODE_MAX]; /* from when a lost node counts as back; 0 if it is not */
};

/* Return true if the event ends the records of a node that has lacked the disk since the newest
 * incident's first loss. first_event() deals with a fault that began later. */
static bool ends_without_disk(const struct grouping *g, const struct timeline_event *e)
{
	const struct timeline *s = g->list[g->count - 1].timeline;
	const struct timeline_event *fault = &s->event[g->health.faulty_since[e->data.writer - 1]];

	if (!event_is(e, EVENT_LAST_HEARTBEAT) || !qd_has(g->health.faulty, e->data.writer))
		return false;
	return (fault->conditions & LACKS_DISK) &&
	       timeline_event_start_ms(fault) <= g->first_loss_ms + SAME_CAUSE_MS;
}

/* Return true if the event reports a loss that the newest incident does not contain yet. */
static bool is_further_loss(const struct grouping *g, const struct timeline_event *e)
{
	const uint64_t at_ms = timeline_event_start_ms(e);

	if (!g->lost || e->unclean_start || at_ms <= g->first_loss_ms + SAME_CAUSE_MS)
		return false;
	if (ends_without_disk(g, e))
		return false;

	/* The nodes of a cluster are often stopped one after another. */
	if (g->began_with_stop && event_is(e, EVENT_STOPPING))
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

/* Return true if the event reports the end of a node that had seen the recovery. Its own records show
 * the order, so this needs no margin for the clocks, or for a last record that is a little too old. */
static bool ends_after_recovery(const struct grouping *g, const struct timeline_event *e)
{
	const qd_mask healthy = g->health.running & g->health.quorate & ~g->health.faulty;

	return event_is(e, SILENCE | (g->began_with_stop ? 0 : EVENT_STOPPING)) &&
	       qd_has(g->saw_recovery & healthy, e->data.node);
}

/* Return true if the event reports a fault that began after the cluster had settled. */
static bool is_new_fault(const struct grouping *g, const struct timeline_event *e)
{
	const qd_mask away = g->lost & g->health.gone;
	const uint64_t at_ms = timeline_event_start_ms(e);

	/* The last effects of a removal take longer to arrive than those of a full recovery. */
	if (!g->settled_ms || at_ms < g->settled_ms + (away ? SAME_CAUSE_MS : RECOVERED_MS))
		return false;
	if (event_is(e, EVENT_STOPPING))
		return !(away && g->began_with_stop);
	if (event_is(e, FAULTS))
		return !(e->conditions & HAS_ENDED);
	if (e->unclean_start)
		return qd_has(g->health.running & ~g->health.gone, e->data.node);
	for_each_node (id, event_losses(e) & ~g->health.gone) {
		if (!qd_has(g->lost, id))
			return true;

		/* A slow fence agent may return late, and Pacemaker fences a node that has left
		 * even if that node has rejoined. A further separation has a cause of its own. */
		if (!event_is(e, REMOVAL | EVENT_SELF_FENCED) &&
		    (g->had_removal || (e->left && qd_has(g->health.running, id))))
			return true;
	}
	return false;
}

/* Return true if the newest incident has just begun with a lost vote. A node can read on the disk that
 * it has lost a partition before corosync reports that partition. */
static bool awaits_its_cause(const struct grouping *g, const struct timeline_event *e)
{
	const struct incident *i = &g->list[g->count - 1];

	return !g->lost && event_is(&i->timeline->event[i->first], EVENT_VOTE_LOST) &&
	       timeline_event_start_ms(e) <= i->from_ms + SAME_CAUSE_MS;
}

/* Return the silence that ends the newest incident. Between two turns at fencing, no node has quorum, and
 * the master may wait two minutes for a fence agent. */
static uint64_t gap_ms(const struct grouping *g)
{
	return g->health.running && !g->health.quorate ? 2 * INCIDENT_GAP_MS : INCIDENT_GAP_MS;
}

static bool continues_incident(const struct grouping *g, const struct timeline_event *e)
{
	if (!g->count)
		return false;
	if (awaits_its_cause(g, e))
		return true;
	if (is_new_fault(g, e) || is_further_loss(g, e) || ends_after_recovery(g, e))
		return false;
	if (timeline_event_start_ms(e) < g->list[g->count - 1].to_ms + gap_ms(g))
		return true;

	/* However late they come, these events end what the incident began. */
	if (event_is(e, EVENT_STARTED))
		return !g->health.running;
	if (event_is(e, EVENT_DISK_ANSWERS | EVENT_DISK_ERRORS_OVER))
		return true;
	return event_is(e, REMOVAL | EVENT_FENCE_REQUESTED) && qd_has(g->lost, e->data.node) &&
	       !g->recovered_ms[e->data.node - 1];
}

static bool begins_incident(const struct grouping *g, const struct timeline_event *e)
{
	return e->unclean_start ? !qd_has(g->reported, e->data.node) : event_affected(e) != 0;
}

/*
 * Return the first event of the incident that the event `at` begins. If a node is lost while an
 * earlier incident continues, the fault that preceded the loss belongs to the new incident.
 */
static uint32_t first_event(const struct grouping *g, const struct timeline *s, uint32_t at)
{
	const struct incident *previous = g->count ? &g->list[g->count - 1] : NULL;
	uint32_t first = at;

	if (!previous || !g->lost)
		return at;
	for_each_node (id, event_losses(&s->event[at]) & g->health.faulty & ~g->health.gone) {
		const uint32_t since = g->health.faulty_since[id - 1];

		if (since > previous->first && since <= previous->last && since < first &&
		    timeline_event_start_ms(&s->event[since]) > g->first_loss_ms + SAME_CAUSE_MS)
			first = since;
	}
	return first;
}

static void incident_begin(struct grouping *g, const struct timeline *s, uint32_t at)
{
	if (g->count && g->list[g->count - 1].last >= at) {
		g->list[g->count - 1].last = at - 1;
		g->list[g->count - 1].to_ms = s->event[at - 1].at_ms;
	}
	if (g->count == INCIDENTS_MAX)
		memmove(g->list, g->list + 1, --g->count * sizeof(*g->list));
	g->list[g->count++] =
		(struct incident){ .timeline = s, .first = at, .from_ms = UINT64_MAX };
	g->lost = g->may_be_fenced = g->saw_recovery = 0;
	g->had_removal = false;
	memset(g->health.missed_by, 0, sizeof(g->health.missed_by));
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
		g->began_with_stop = event_is(e, EVENT_STOPPING);
	}
	for_each_node (id, event_losses(e)) {
		if (!qd_has(g->lost, id) || !event_is(e, REMOVAL))
			g->recovered_ms[id - 1] = 0;
	}
	g->lost |= event_losses(e);
	g->may_be_fenced |= event_is(e, EVENT_NODE_TIMED_OUT) ? e->left : event_losses(e);
	g->had_removal |= event_is(e, FENCED | EVENT_STARTED);
}

static void track_nodes(struct grouping *g, const struct timeline *s, uint32_t at)
{
	const struct timeline_event *e = &s->event[at];

	health_update(&g->health, s, at);
	if (!is_settled(&g->health))
		g->settled_ms = 0;
	else if (!g->settled_ms || event_is(e, FAULTS))
		g->settled_ms = e->at_ms;
	if (g->health.missed_by[e->data.writer - 1])
		g->saw_recovery &= ~qd_bit(e->data.writer);
	else if (g->had_removal && (event_returns(e) & g->lost))
		g->saw_recovery |= qd_bit(e->data.writer);
	g->reported |= event_losses(e);
	if (event_is(e, EVENT_STARTED)) {
		g->reported &= ~qd_bit(e->data.node);
		g->recovered_ms[e->data.node - 1] = e->at_ms;
	}
	for_each_node (id, event_returns(e)) {
		if (!g->recovered_ms[id - 1])
			g->recovered_ms[id - 1] =
				e->at_ms + (qd_has(g->may_be_fenced, id) ? REJOINED_MS : 0);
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
			const uint32_t first = first_event(&g, s, at);

			incident_begin(&g, s, first);
			for (uint32_t n = first; n <= at; n++)
				incident_extend(&g, n);
		}
		track_nodes(&g, s, at);
	}
	while (old < g.count && ret[old].to_ms < from_ms)
		old++;
	memmove(ret, ret + old, (g.count - old) * sizeof(*ret));
	return g.count - old;
}

/* ---- Queries ---- */

const struct timeline_event *incident_event(const struct incident *i, uint32_t node,
					    event_mask events)
{
	for_each_event (e, i) {
		if (e->data.node == node && event_is(e, events))
			return e;
	}
	return NULL;
}

qd_mask incident_nodes(const struct incident *i, event_mask events)
{
	qd_mask nodes = 0;

	for_each_event (e, i) {
		if (event_is(e, events))
			nodes |= qd_bit(e->data.node);
	}
	return nodes;
}

qd_mask incident_affected(const struct incident *i)
{
	qd_mask nodes = 0;
	qd_mask running = nodes_running_before(i->timeline, &i->timeline->event[i->first]);

	for_each_event (e, i) {
		/* A node that an earlier incident has lost may return during this one. */
		if (!e->unclean_start || qd_has(running, e->data.node))
			nodes |= event_affected(e);
		running = running_after(running, e);
	}
	return nodes;
}

qd_mask incident_lost_earlier(const struct incident *i)
{
	const struct timeline_event *first = &i->timeline->event[i->first];
	qd_mask nodes = 0;

	for (const struct timeline_event *e = i->timeline->event; e <= &i->timeline->event[i->last];
	     e++) {
		nodes &= ~(event_returns(e) | qd_bit(e->data.writer));
		if (e < first && event_is(e, SILENCE | FENCED))
			nodes |= qd_bit(e->data.node);
	}
	return nodes;
}

bool node_kept_running(const struct timeline *s, uint32_t id, const struct timeline_event *since)
{
	const uint64_t up_since_ms = s->node[id - 1].up_since_ms;
	bool watched = true; /* the writer of `since` has run, with the node as a member */

	if (up_since_ms && !event_is_new_daemon(since) &&
	    up_since_ms < timeline_event_start_ms(since))
		return true;
	for (const struct timeline_event *e = since; e < s->event + s->count; e++) {
		if (e->data.node == id && event_is(e, EVENT_STARTED))
			return e->data.detail.reason == QD_STARTED_AGAIN;
		if (e->data.writer != since->data.writer)
			continue;
		if (qd_has(e->left, id) || event_is(e, EVENT_STARTED))
			watched = false;
		if (watched && e->data.node == id && event_is(e, EVENT_NODE_BACK))
			return true;
	}
	return false;
}

bool incident_lost_a_node(const struct incident *i)
{
	return incident_nodes(i, REMOVAL | EVENT_LAST_HEARTBEAT | EVENT_SELF_FENCED) ||
	       i->timeline->event[i->first].unclean_start;
}
