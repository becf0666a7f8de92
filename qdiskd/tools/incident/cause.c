/* SPDX-License-Identifier: BSD-3-Clause */
/* Finds the causes of an incident; see cause.h. */
#include "cause.h"

#include "node_state.h"
#include "qd_protocol.h"

/* Times of different nodes can be wrong by this much, and a shorter condition does no harm. */
#define TOLERANCE_MS 2000u
/* The cycle history has whole seconds, and is written one cycle late. */
#define HEARTBEAT_PRECISION_MS 1300u
/* Both sides of a partition are expected to notice it within this time. */
#define PARTITION_MS 20000u
/* This many late requests are not a single interruption, which can delay several at once. */
#define SERIES_MIN 5u

/* What follows these events on a node may be their consequence, and is not taken for a cause. */
#define VERDICT                                                                      \
	(REMOVAL | EVENT_NODE_DEAD | EVENT_FENCE_REQUESTED | EVENT_COROSYNC_KILLED | \
	 EVENT_SELF_FENCED)

/* The conditions of a node that can cause an incident, and the events that begin them. */
static const struct {
	enum cause_kind kind;
	uint32_t condition;
	event_mask events;
} faults[] = {
	{ CAUSE_STALL, 0, EVENT_STALLED },
	{ CAUSE_COROSYNC, LACKS_COROSYNC, EVENT_COROSYNC_LOST },
	{ CAUSE_DISK_ACCESS, LACKS_DISK, EVENT_DISK_HANGS | EVENT_DISK_ERRORS | EVENT_DISK_LOST },
	{ CAUSE_DISK_SLOW, HAS_SLOW_DISK, EVENT_DISK_SLOW },
};

static uint64_t start_ms(const struct cause *c)
{
	return timeline_event_start_ms(c->event);
}

/* Insert a cause in chronological order. */
static void add(struct causes *all, struct cause c)
{
	uint32_t at = all->count;

	if (!c.event || at == CAUSES_MAX)
		return;
	for (all->count++; at > 0 && start_ms(&all->cause[at - 1]) > start_ms(&c); at--)
		all->cause[at] = all->cause[at - 1];
	all->cause[at] = c;
}

qd_mask causes_nodes(const struct causes *all, enum cause_kind kind)
{
	qd_mask nodes = 0;

	for (uint32_t n = 0; n < all->count; n++)
		nodes |= all->cause[n].kind == kind ? all->cause[n].nodes : 0;
	return nodes;
}

/* Return when the daemon that wrote `from` recorded the end of a condition; 0 if it did not. */
static uint64_t condition_end_ms(const struct timeline *s, const struct timeline_event *from,
				 uint32_t condition)
{
	for (const struct timeline_event *e = from; e < s->event + s->count; e++) {
		if (e->data.writer != from->data.writer || !e->data.number)
			continue;
		if (event_is(e, EVENT_STARTED) || (e->conditions & HAS_ENDED))
			return 0;
		if (!(e->conditions & condition))
			return e->at_ms;
	}
	return 0;
}

/* ---- Faults of one node ---- */

/* Return the fault that an event reports. The result has no event if there is none. */
static struct cause fault_of(const struct incident *i, const struct timeline_event *e)
{
	const struct timeline *s = i->timeline;
	struct cause c = { .nodes = qd_bit(e->data.node), .event = e };

	for (size_t n = 0; n < sizeof(faults) / sizeof(faults[0]); n++) {
		if (event_is(e, faults[n].events)) {
			c.kind = faults[n].kind;
			c.end_ms = condition_end_ms(s, e, faults[n].condition);
		}
	}
	if (event_is(e, EVENT_HEURISTIC_DOWN)) {
		c.kind = CAUSE_HEURISTIC;
		c.end_ms = e->recovered_ms;
	}
	if (event_is(e, EVENT_DISK_SPLIT))
		c.kind = CAUSE_DISK_SPLIT;
	if (event_is(e, EVENT_NODE_DEAD) && e->data.detail.reason >= QD_DEAD_PATH_TIMEOUT &&
	    e->data.detail.reason <= QD_DEAD_DC)
		c.kind = CAUSE_DISK_ACCESS;

	/* Only a running qdiskd that lacks the disk reports the loss of its storage. */
	if (event_is(e, SILENCE) && incident_event(i, e->data.node, EVENT_STORAGE_LOST))
		c.kind = CAUSE_DISK_ACCESS;

	/* A request for a node that has left the membership is a consequence of its leaving. */
	if (event_is(e, EVENT_FENCE_REQUESTED | EVENT_FENCE_REPORTED) &&
	    qd_has(e->data.members, e->data.node))
		c.kind = CAUSE_FENCE_REQUEST;
	if (c.kind == CAUSE_UNKNOWN || (e->conditions & HAS_ENDED))
		c.event = NULL;
	return c;
}

static bool is_effect_of_score(const struct timeline_event *e)
{
	if (event_is(e, EVENT_SELF_FENCED))
		return e->data.detail.reason == QD_EVENT_REASON(QD_SELF_FENCE_SCORE);
	return event_is(e, EVENT_VOTE_LOST) &&
	       e->data.detail.reason == QD_EVENT_REASON(QD_REASON_OUTRANKED);
}

/*
 * Return true if this is a late request whose return is missing only because the node died before it
 * could log that. On a slow disk, the event log lags behind the heartbeats.
 */
static bool is_hang_before_death(const struct incident *i, const struct cause *c)
{
	const struct timeline_event *hang = c->event;
	const struct timeline_event *last =
		incident_event(i, hang->data.node, EVENT_LAST_HEARTBEAT);

	return event_is(hang, EVENT_DISK_HANGS) && !c->end_ms && last &&
	       last == incident_event(i, hang->data.node, SILENCE | REMOVAL) &&
	       !incident_event(i, hang->data.node, EVENT_DISK_LOST) &&
	       (last->at_ms > hang->at_ms || (hang->conditions & HAS_SLOW_DISK));
}

/* Return true if the incident is about fencing, but not of a node that was lost with this fault. */
static bool is_unrelated_to_fencing(const struct incident *i, const struct cause *c)
{
	const qd_mask fenced = incident_nodes(i, FENCED | EVENT_FENCING_FAILED | EVENT_SELF_FENCED);

	for_each_event (e, i) {
		if (event_losses(e) & fenced & c->nodes)
			return c->end_ms && c->end_ms + TOLERANCE_MS < timeline_event_start_ms(e);
	}
	return fenced != 0;
}

/* Return true if the node suffered something during the fault that such a fault can cause. */
static bool did_harm(const struct incident *i, const struct cause *c)
{
	if (c->kind == CAUSE_DISK_SLOW || is_hang_before_death(i, c))
		return false;
	if (c->kind == CAUSE_DISK_SPLIT ||
	    (c->kind == CAUSE_COROSYNC && c->event->data.detail.reason != QD_COROSYNC_STALLED))
		return true;
	if (c->end_ms && c->end_ms < start_ms(c) + TOLERANCE_MS)
		return false;
	for_each_event (e, i) {
		const bool own = qd_has(c->nodes, e->data.node);

		if (e->at_ms < start_ms(c) || (c->end_ms && e->at_ms > c->end_ms + TOLERANCE_MS))
			continue;
		if (c->kind == CAUSE_HEURISTIC) {
			if (own && is_effect_of_score(e))
				return !is_unrelated_to_fencing(i, c);
		} else if ((event_losses(e) & c->nodes) ||
			   (own && event_is(e, EVENT_VOTE_LOST | EVENT_QUORUM_LOST))) {
			return true;
		}
	}
	return false;
}

/* Return the node's first fault. With `harmful`, consider only faults that did harm. */
static struct cause first_fault(const struct incident *i, uint32_t id, bool harmful, bool outage)
{
	const struct timeline_event *verdict = incident_event(i, id, VERDICT);

	for_each_event (e, i) {
		struct cause c;

		if (e->data.node != id)
			continue;
		c = fault_of(i, e);
		if (!c.event || (outage && c.kind == CAUSE_DISK_ACCESS))
			continue;
		if (verdict && e > verdict && start_ms(&c) >= verdict->at_ms)
			continue;
		if (!harmful || did_harm(i, &c))
			return c;
	}
	return (struct cause){ .event = NULL };
}

/* Return the node's first fault, which did no harm. A series of late requests is a slow disk. */
static struct cause harmless_fault(const struct incident *i, uint32_t id)
{
	const struct timeline_event *slow = incident_event(i, id, EVENT_DISK_SLOW);
	struct cause c = first_fault(i, id, /* harmful */ false, /* outage */ false);
	uint32_t late = 0;

	for_each_event (e, i)
		late += e->data.node == id && event_is(e, EVENT_DISK_ANSWERS);
	if (c.kind == CAUSE_DISK_ACCESS && slow && late >= SERIES_MIN &&
	    !incident_event(i, id, EVENT_DISK_ERRORS | EVENT_DISK_LOST)) {
		c.kind = CAUSE_DISK_SLOW;
		c.end_ms = condition_end_ms(i->timeline, slow, HAS_SLOW_DISK);
	}
	return c;
}

/* Find qdiskd's decision to fence a node that it has not seen fail. No fault explains that fencing. */
static struct cause fence_decision(const struct incident *i, uint32_t id)
{
	for_each_event (e, i) {
		const uint8_t reason = e->data.detail.reason;

		if (e->data.node == id && event_is(e, EVENT_FENCING_DECIDED) &&
		    (reason == QD_FENCE_REASON_ABSENT || reason == QD_FENCE_REASON_UNREADABLE))
			return (struct cause){ .kind = CAUSE_FENCE_DECISION,
					       .nodes = qd_bit(id),
					       .event = e };
	}
	return (struct cause){ .event = NULL };
}

/* ---- Causes that concern several nodes ---- */

/* Return when the first node regained the disk after `from`; 0 if no recovery is recorded. */
static uint64_t outage_end_ms(const struct timeline *s, const struct timeline_event *from)
{
	const uint64_t own_ms = condition_end_ms(s, from, LACKS_DISK);

	for (const struct timeline_event *e = from; e < s->event + s->count; e++) {
		/* After a start, a recovery may belong to a later outage. */
		if (event_is(e, EVENT_STARTED) || (own_ms && e->at_ms >= own_ms))
			break;
		if (event_is(e, EVENT_DISK_ANSWERS | EVENT_DISK_ERRORS_OVER))
			return e->at_ms;
	}
	return own_ms;
}

/*
 * Return the nodes that are known to have lacked the disk. The writer of `outage` has lacked it since
 * `first`. A member that left before the outage was recorded may have had the disk all along, and so
 * may one whose qdiskd had stopped or died. Such a node counts only if its own records show the fault.
 */
static qd_mask outage_nodes(const struct timeline *s, const struct timeline_event *first,
			    const struct timeline_event *outage)
{
	qd_mask nodes = qd_bit(outage->data.writer), stopped = 0;

	for (const struct timeline_event *e = s->event; e <= outage; e++) {
		if (event_is(e, EVENT_STOPPING | EVENT_NODE_DEAD))
			stopped |= qd_bit(e->data.node);
		else if (event_is(e, EVENT_STARTED))
			stopped &= ~qd_bit(e->data.node);
		if (e >= first && e->data.writer == outage->data.writer &&
		    event_is(e, EVENT_DISK_LOST_FOR_ALL))
			nodes |= e->data.members & ~stopped;
	}
	for_each_node (id, first->data.members) {
		if (node_state_at(s, id, outage->at_ms) & LACKS_DISK)
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* Find a disk outage. It may have begun long before the incident. */
static struct cause disk_outage(const struct incident *i)
{
	const struct timeline *s = i->timeline;
	const struct timeline_event *since[QD_NODE_MAX] = { NULL };

	for (uint32_t at = 0; at <= i->last; at++) {
		const struct timeline_event *e = &s->event[at],
					    **first = &since[e->data.writer - 1];

		if (!e->data.number)
			continue;
		if (!(e->conditions & LACKS_DISK))
			*first = NULL;
		else if (!*first)
			*first = e;
		if (*first && at >= i->first && (e->conditions & IN_DISK_OUTAGE))
			return (struct cause){ .kind = CAUSE_DISK_OUTAGE,
					       .nodes = outage_nodes(s, *first, e),
					       .event = *first,
					       .end_ms = outage_end_ms(s, e) };
	}
	return (struct cause){ .event = NULL };
}

/* Return true if node `id`, which left the membership in `e`, recorded the separation too. */
static bool separation_is_mutual(const struct incident *i, const struct timeline_event *e,
				 uint32_t id)
{
	for_each_event (o, i) {
		if (o->data.writer != id || o->at_ms > e->at_ms + PARTITION_MS)
			continue;
		if (qd_has(o->left, e->data.writer) ||
		    (event_is(o, EVENT_COROSYNC_KILLED) && o->data.detail.reason))
			return true;
	}
	return false;
}

/* Return true if node `id` was still writing heartbeats, with a working corosync, at about `e`. */
static bool ran_when_it_left(const struct incident *i, const struct timeline_event *e, uint32_t id)
{
	const struct timeline_event *dead =
		incident_event(i, id, EVENT_NODE_DEAD | EVENT_NODE_TIMED_OUT);

	if (dead && dead < e)
		return false;
	return node_state_at(i->timeline, id, e->at_ms - HEARTBEAT_PRECISION_MS) & QUORUM_STATE;
}

/* Return the nodes whose probes found no carrier in the separation that `split` reports. */
static qd_mask nodes_without_link(const struct incident *i, const struct timeline_event *split)
{
	qd_mask nodes = 0;

	/* The probes start before corosync reports the split, and so before the incident begins. */
	for (const struct timeline_event *e = i->timeline->event;
	     e <= &i->timeline->event[i->last] && e->at_ms < split->at_ms + PARTITION_MS; e++) {
		if (event_is(e, EVENT_LINK_LOST) && e->at_ms + PARTITION_MS > split->at_ms)
			nodes |= qd_bit(e->data.node);
		else if (e < split && (e->joined || event_is(e, EVENT_STARTED)))
			nodes &= ~qd_bit(e->data.writer);
	}
	return nodes;
}

/* Find a membership change that separated running nodes. `excused` left for a known reason. */
static struct cause partition(const struct incident *i, qd_mask excused)
{
	struct cause c = { .kind = CAUSE_PARTITION, .guess = true };

	for_each_event (e, i) {
		if (qd_has(excused, e->data.writer))
			continue;
		for_each_node (id, e->left & ~excused) {
			const struct timeline_event *dead = incident_event(i, id, EVENT_NODE_DEAD);

			if (!separation_is_mutual(i, e, id) && !ran_when_it_left(i, e, id))
				continue;

			/* A paused machine whose clock stops records no stall, but peers find it dead. */
			if (dead && dead < e) {
				excused |= qd_bit(id);
				continue;
			}
			c.guess = c.guess && !separation_is_mutual(i, e, id);
			c.nodes |= qd_bit(id) | e->data.members;
			c.event = c.event ? c.event : e;
		}
	}
	c.unlinked = c.event ? nodes_without_link(i, c.event) & c.nodes : 0;
	c.guess = c.guess && !c.unlinked;
	return c;
}

/* Find the clean stops. They are a cluster stop if they leave no daemon running. */
static struct cause stops(const struct incident *i)
{
	struct cause c = { .kind = CAUSE_STOP };

	for_each_event (e, i) {
		if (!event_is(e, EVENT_STOPPING))
			continue;
		c.event = c.event ? c.event : e;
		c.nodes |= qd_bit(e->data.node);
		if (c.nodes != qd_bit(e->data.node) && e->data.number &&
		    !nodes_running_before(i->timeline, e + 1))
			c.kind = CAUSE_CLUSTER_STOP;
	}
	return c;
}

/* ---- Losses without a recorded cause ---- */

/* Return the first sign of a loss of the node that the causes found so far do not explain. */
static const struct timeline_event *unexplained_loss(const struct incident *i,
						     const struct causes *all, uint32_t id)
{
	const struct timeline_event *verdict = incident_event(i, id, VERDICT),
				    *silence = incident_event(i, id, SILENCE);
	const bool outage = causes_nodes(all, CAUSE_DISK_OUTAGE);
	const bool lost_earlier = qd_has(incident_lost_earlier(i), id);

	/* A partition explains that a node is fenced, but not that it fails. Pacemaker fences without
	 * telling qdiskd, which finds the node dead first and learns of the fencing afterward. */
	if (qd_has(causes_nodes(all, CAUSE_PARTITION), id)) {
		const bool removed = incident_event(i, id, FENCED) ||
				     (verdict && !event_is(verdict, EVENT_NODE_DEAD));

		return outage || removed ? NULL : silence;
	}
	if (incident_event(i, id, EVENT_STOPPING)) {
		const bool confirmed = verdict && event_is(verdict, EVENT_FENCE_CONFIRMED);

		return silence || confirmed ? silence : verdict;
	}
	for_each_event (e, i) {
		/* The removal of a node that an earlier incident has lost is no further loss. */
		if (lost_earlier && !qd_has(e->left, id))
			continue;

		/* With a long token, corosync may drop that node only together with the next one. */
		if (lost_earlier && (e->left & ~incident_lost_earlier(i)))
			continue;

		/* The end of the heartbeats dates a failure better than the later membership does. */
		if (qd_has(e->left, id) && !outage && !lost_earlier && silence &&
		    timeline_event_start_ms(silence) < e->at_ms)
			return silence;

		/* Heartbeats that end during a disk outage reveal nothing about the node. */
		if (qd_has(event_losses(e), id) && !(outage && event_is(e, SILENCE)))
			return e;
	}
	return NULL;
}

/* Return true if these nodes were all that ran, and none of them saw another one fail. */
static bool ended_together(const struct incident *i, qd_mask nodes)
{
	qd_mask restarted = 0;

	if (!(nodes & (nodes - 1)) ||
	    (nodes_running_before(i->timeline, &i->timeline->event[i->first]) & ~nodes))
		return false;
	for_each_event (e, i) {
		if (qd_has(nodes, e->data.node) && (e->unclean_start || event_is(e, SILENCE)) &&
		    node_kept_running(i->timeline, e->data.node, e))
			return false;
		if (event_is(e, EVENT_STARTED))
			restarted |= qd_bit(e->data.writer);
		if (e->data.number && event_losses(e) && !qd_has(restarted, e->data.writer))
			return false;
	}
	return true;
}

/*
 * Return the event of a fencing that Pacemaker began before the node was lost, so that it was the cause
 * of that loss; or NULL. After a failure, Pacemaker begins only when corosync has dropped the node.
 */
static const struct timeline_event *pacemakers_wish(const struct incident *i, uint32_t id,
						    const struct timeline_event *loss)
{
	const struct timeline_event *e = incident_event(i, id, EVENT_PACEMAKER_FENCED);
	const uint64_t loss_ms = timeline_event_start_ms(loss);

	if (!e || e == loss)
		return e;
	if (!e->data.detail.age_ms || !(event_is(loss, SILENCE) || qd_has(loss->left, id)))
		return NULL;
	for_each_event (o, i) {
		if (qd_has(o->left, id) && o->at_ms < timeline_event_start_ms(e) + TOLERANCE_MS)
			return NULL;
	}
	return timeline_event_start_ms(e) <= loss_ms + HEARTBEAT_PRECISION_MS ? e : NULL;
}

static void add_unexplained(const struct incident *i, qd_mask explained, struct causes *all)
{
	struct cause blackout = { .kind = CAUSE_BLACKOUT, .guess = true };

	for_each_node (id, incident_affected(i) & ~explained) {
		const struct timeline_event *e = unexplained_loss(i, all, id);

		if (e == fence_decision(i, id).event)
			continue;

		/* A node that had a fault finds that it has lost the others. */
		if (!e ||
		    (qd_has(e->left, id) && qd_has(explained | blackout.nodes, e->data.writer) &&
		     (node_state_at(i->timeline, id, e->at_ms) & QUORUM_STATE)))
			continue;
		blackout.nodes |= qd_bit(id);
		if (!blackout.event || e < blackout.event)
			blackout.event = e;
	}
	if (ended_together(i, blackout.nodes)) {
		add(all, blackout);
		return;
	}
	for_each_node (id, blackout.nodes) {
		struct cause c = { .nodes = qd_bit(id), .event = unexplained_loss(i, all, id) };
		const struct timeline_event *wish = pacemakers_wish(i, id, c.event);

		c.event = wish ? wish : c.event;

		/* No failure precedes the request in Pacemaker's startup fencing. */
		if (wish || event_is(c.event, EVENT_FENCE_REQUESTED))
			c.kind = CAUSE_FENCE_REQUEST;
		add(all, c);
	}
}

void causes_find(const struct incident *i, struct causes *ret)
{
	const struct timeline_event *first = &i->timeline->event[i->first];
	const struct cause outage = disk_outage(i), stop = stops(i);
	qd_mask explained = 0;

	ret->count = 0;
	add(ret, outage);
	add(ret, stop);
	for_each_node (id, incident_affected(i)) {
		const struct cause c = first_fault(i, id, /* harmful */ true, outage.event != NULL);

		add(ret, c);
		add(ret, fence_decision(i, id));
		explained |= c.nodes;
	}
	add(ret, partition(i, stop.nodes | (explained & ~causes_nodes(ret, CAUSE_HEURISTIC))));
	add_unexplained(i, explained, ret);
	if (ret->count)
		return;

	/* No node was lost, so report the faults that had no such effect. */
	for_each_node (id, incident_affected(i))
		add(ret, harmless_fault(i, id));
	if (!ret->count)
		add(ret, (struct cause){ .nodes = qd_bit(first->data.node), .event = first });
}
