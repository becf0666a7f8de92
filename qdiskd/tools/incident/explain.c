/* SPDX-License-Identifier: BSD-3-Clause */
/* Writes the title, the causes and the consequences of an incident; see explain.h. */
#include "explain.h"

#include <string.h>

#include "node_state.h"
#include "qd_protocol.h"
#include "tools/client/text.h"
#include "io/system/host.h"

#define MARGIN_MS 2000u
#define RECENT_MS \
	4000u /* the heartbeats on the disk may not cover this last part of the past yet */

#define ADD(text, ...) qd_text_add(text, INCIDENT_TEXT_LEN, __VA_ARGS__)

/* These macros format a part of the incident `i`. The result lasts until the end of the block. */
#define NAMES(i, nodes) timeline_node_names((i)->timeline, nodes, (char[TIMELINE_NAMES_LEN]){ 0 })
#define NAME(i, id)	NAMES(i, qd_bit(id))
#define TIME(i, at_ms)	time_text(i, at_ms, (char[TOOL_TIME_LEN]){ 0 })
#define START(i, event) TIME(i, timeline_event_start_ms(event))

#define FENCING (FENCED | EVENT_FENCING_FAILED | EVENT_SELF_FENCED)

/* Each title is followed by the names of the nodes. */
static const struct {
	const char *name, *title;
} kinds[] = {
	[CAUSE_UNKNOWN] = { "unknown", "An interruption affected" },
	[CAUSE_BLACKOUT] = { "blackout", "Heartbeats ended without a clean stop on" },
	[CAUSE_PARTITION] = { "partition", "The corosync membership split among" },
	[CAUSE_DISK_OUTAGE] = { "disk-outage", "The quorum disk was unavailable to" },
	[CAUSE_DISK_ACCESS] = { "disk-access", "The quorum disk was unavailable to" },
	[CAUSE_DISK_SLOW] = { "disk-slow", "The quorum disk was slow for" },
	[CAUSE_DISK_SPLIT] = { "disk-split", "The quorum disk did not show the writes of" },
	[CAUSE_FENCE_REQUEST] = { "fence-request", "Fencing was requested for" },
	[CAUSE_FENCE_DECISION] = { "fence-decision", "Fencing was due for" },
	[CAUSE_STALL] = { "stall", "qdiskd was stalled on" },
	[CAUSE_COROSYNC] = { "corosync", "corosync was unavailable on" },
	[CAUSE_HEURISTIC] = { "heuristic", "A heuristic failed on" },
	[CAUSE_STOP] = { "stop", "qdiskd was stopped on" },
	[CAUSE_CLUSTER_STOP] = { "cluster-stop", "qdiskd was stopped on all running nodes:" },
};

const char *cause_name(enum cause_kind kind)
{
	return kinds[kind].name;
}

/* Format a time, with its date if that differs from the date on which the incident began. */
static const char *time_text(const struct incident *i, uint64_t at_ms, char text[TOOL_TIME_LEN])
{
	char day[TOOL_TIME_LEN];

	if (strcmp(tool_time("%F", i->from_ms, day), tool_time("%F", at_ms, text)) == 0)
		return tool_time("%T", at_ms, text);
	return tool_time("%F %T", at_ms, text);
}

/*
 * Return true if the event shows that a node was really fenced. qdiskd also records "node-fenced"
 * for an administrator's confirmation, which is valid until the node starts again, and for a node that
 * has stopped after a false success.
 */
static bool is_real_fencing(const struct incident *i, const struct timeline_event *fencing)
{
	bool confirmed = false;

	if (!event_is(fencing, FENCED) ||
	    incident_event(i, fencing->data.node, EVENT_FALSE_SUCCESS))
		return false;
	if (event_is(fencing, EVENT_PACEMAKER_FENCED))
		return true;
	for_each_event (e, i) {
		if (e->data.node != fencing->data.node)
			continue;
		if (event_is(e, EVENT_FENCE_CONFIRMED))
			confirmed = true;
		else if (event_is_new_daemon(e) && e > fencing)
			break;
		else if (event_is_new_daemon(e))
			confirmed = false;
	}
	return !confirmed;
}

static qd_mask fenced_nodes(const struct incident *i)
{
	qd_mask nodes = 0;

	for_each_event (e, i)
		nodes |= is_real_fencing(i, e) ? qd_bit(e->data.node) : 0;
	return nodes;
}

/*
 * Return the cause that the administrator must deal with first: a disk outage whose end is not
 * recorded, and otherwise the cause with which the incident began.
 */
static const struct cause *main_cause(const struct causes *all)
{
	for (const struct cause *c = all->cause; c < all->cause + all->count; c++) {
		if (c->kind == CAUSE_DISK_OUTAGE && !c->end_ms)
			return c;
	}
	return all->cause;
}

/* Return true if the incident has a fencing, or an attempt at one, that did not precede `c`. */
static bool fencing_follows(const struct incident *i, const struct cause *c)
{
	for_each_event (e, i) {
		if (event_is(e, FENCING) && e->at_ms >= timeline_event_start_ms(c->event))
			return true;
	}
	return false;
}

/* Return the incident's first event that shows that the node was really fenced, or NULL. */
static const struct timeline_event *first_fencing(const struct incident *i, uint32_t id)
{
	for_each_event (e, i) {
		if (e->data.node == id && is_real_fencing(i, e))
			return e;
	}
	return NULL;
}

/*
 * Return the nodes that the title names for a cause. A fault of the disk, or of a heuristic's target,
 * may have one cause per node.
 */
static qd_mask title_nodes(const struct incident *i, const struct causes *all,
			   const struct cause *c)
{
	const bool shared = c->kind == CAUSE_DISK_ACCESS || c->kind == CAUSE_HEURISTIC;
	qd_mask nodes = c->nodes;

	if (c->kind == CAUSE_DISK_SLOW)
		return incident_nodes(i, EVENT_DISK_SLOW);
	for (uint32_t n = 0; shared && n < all->count; n++)
		nodes |= all->cause[n].kind == c->kind ? all->cause[n].nodes : 0;
	return nodes;
}

uint64_t incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const qd_mask newly_fenced = fenced_nodes(i) & ~incident_lost_earlier(i);
	const qd_mask fenced = newly_fenced ? newly_fenced : fenced_nodes(i);
	const qd_mask failed = incident_nodes(i, EVENT_FENCING_FAILED),
		      reset = incident_nodes(i, EVENT_SELF_FENCED);
	const qd_mask survived = incident_nodes(i, EVENT_FALSE_SUCCESS);
	const struct timeline_event *named;
	const struct cause *c;
	struct causes all;

	text[0] = '\0';
	if (survived) {
		ADD(text, "Fencing of %s reported a false success", NAMES(i, survived));
		return incident_event(i, qd_lowest(survived), EVENT_FALSE_SUCCESS)->at_ms;
	}
	causes_find(i, &all);
	c = main_cause(&all);
	if (c->kind == CAUSE_BLACKOUT || !(fenced | failed | reset) ||
	    (c->kind == CAUSE_DISK_OUTAGE && !fencing_follows(i, c))) {
		ADD(text, "%s %s", kinds[c->kind].title, NAMES(i, title_nodes(i, &all, c)));
		return timeline_event_start_ms(c->event);
	}
	if (fenced) {
		ADD(text, "%s %s fenced", NAMES(i, fenced), fenced & (fenced - 1) ? "were" : "was");
		named = first_fencing(i, qd_lowest(fenced));
	} else if (failed) {
		ADD(text, "Fencing of %s failed", NAMES(i, failed));
		named = incident_event(i, qd_lowest(failed), EVENT_FENCING_FAILED);
	} else {
		ADD(text, "%s self-fenced", NAMES(i, reset));
		named = incident_event(i, qd_lowest(reset), EVENT_SELF_FENCED);
	}
	if (all.cause[0].kind == CAUSE_DISK_OUTAGE)
		ADD(text, " after the quorum disk became unavailable");
	return named->at_ms;
}

/* ---- The causes ---- */

/* Return true if the node has left the corosync membership of another node. */
static bool has_left(const struct incident *i, uint32_t id)
{
	for_each_event (e, i) {
		if (qd_has(e->left, id))
			return true;
	}
	return false;
}

/* Return the start of the node's next daemon if only qdiskd has failed, and otherwise NULL. */
static const struct timeline_event *daemon_restart(const struct incident *i, const struct cause *c)
{
	const uint32_t id = qd_lowest(c->nodes);
	const struct timeline_event *e = incident_event(i, id, EVENT_STARTED);

	if (!e || e < c->event || !e->unclean_start || e->data.detail.reason != QD_STARTED_AGAIN)
		return NULL;
	return has_left(i, id) ? NULL : e;
}

/* Return true if the node's heartbeats have not resumed, and it has been a member ever since. */
static bool is_silent_member(const struct incident *i, const struct cause *c)
{
	const struct timeline *s = i->timeline;

	for (const struct timeline_event *e = c->event; e < s->event + s->count; e++) {
		const bool own = qd_has(c->nodes, e->data.node);

		if ((e->left & c->nodes) || (own && event_is(e, EVENT_STARTED | EVENT_NODE_BACK)))
			return false;

		/* qdiskd may notice the death of a node before corosync does. */
		if (own && event_is(e, EVENT_NODE_DEAD) &&
		    (!s->leave_ms ||
		     timeline_event_start_ms(e) + s->leave_ms + RECENT_MS > s->now_ms))
			return false;
	}
	return (s->members & c->nodes) && event_is(c->event, SILENCE);
}

/* Return true if only the node's heartbeats have stopped, and not its machine. */
static bool is_silent_machine(const struct incident *i, const struct cause *c)
{
	return event_is(c->event, SILENCE) &&
	       node_kept_running(i->timeline, qd_lowest(c->nodes), c->event);
}

/* Return true if the node had lost quorum in a separation before its heartbeats stopped. */
static bool was_outvoted(const struct incident *i, const struct cause *c)
{
	for_each_event (e, i) {
		if (e < c->event && qd_has(c->nodes, e->data.writer) &&
		    (e->left || event_is(e, EVENT_QUORUM_LOST)) && (e->conditions & IS_INQUORATE))
			return event_is(c->event, SILENCE) && has_left(i, e->data.writer);
	}
	return false;
}

/* The event does not show who sent the request, because qdiskd also adopts Pacemaker's results. */
static void explain_decision(const struct incident *i, const struct timeline_event *e, char *text)
{
	ADD(text, " %s was due to be fenced at %s, because %s.", NAME(i, e->data.node),
	    TIME(i, e->at_ms), qd_fence_reason_text((enum qd_fence_reason)e->data.detail.reason));
}

static void explain_unknown(const struct incident *i, const struct cause *c, char *text)
{
	const struct timeline_event *e = c->event, *restart = daemon_restart(i, c);
	const char *name = NAMES(i, c->nodes),
		   *about = event_is(e, EVENT_NODE_TIMED_OUT) ? "before" : "at about";

	if (restart) {
		ADD(text,
		    " qdiskd on %s started again at %s, with no record of a clean "
		    "stop. The machine did not reboot.",
		    name, TIME(i, restart->at_ms));
		return;
	}
	if (is_silent_machine(i, c)) {
		ADD(text,
		    " The heartbeats of %s stopped %s %s, but the machine kept "
		    "running. qdiskd hung, was killed or lost the disk.",
		    name, about, START(i, e));
		return;
	}
	if (was_outvoted(i, c)) {
		ADD(text, " The heartbeats of %s stopped afterward.", name);
		return;
	}
	if (event_is(e, EVENT_FENCING_DECIDED)) {
		explain_decision(i, e, text);
		return;
	}
	if (is_real_fencing(i, e)) {
		ADD(text, " The records do not show why %s was fenced.", name);
		return;
	}
	ADD(text, " Unknown:");
	if (is_silent_member(i, c))
		ADD(text,
		    " %s writes no heartbeats but is still a corosync member, as "
		    "after the loss of its storage path or a hang of qdiskd.",
		    name);
	else if (e->left & c->nodes)
		ADD(text, " %s left the corosync membership at %s.", name, TIME(i, e->at_ms));
	else if (event_is(e, SILENCE))
		ADD(text, " the heartbeats of %s stopped %s %s.", name, about, START(i, e));
	else if (e->unclean_start)
		ADD(text,
		    " qdiskd started on %s at %s, with no record of how its previous run ended.",
		    name, TIME(i, e->at_ms));
	else
		ADD(text, " the first record about %s, at %s, is \"%s\".", name, TIME(i, e->at_ms),
		    e->data.text);
}

static void explain_partition(const struct incident *i, const struct cause *c, char *text)
{
	const qd_mask side = c->event->data.members;

	if (c->unlinked)
		ADD(text, " %s lost the network link (no carrier); corosync split at %s.",
		    NAMES(i, c->unlinked), TIME(i, c->event->at_ms));
	else if (c->guess)
		ADD(text, " %s left the corosync membership at %s while still writing heartbeats.",
		    NAMES(i, c->nodes & ~side), TIME(i, c->event->at_ms));
	else
		ADD(text, " A network partition separated %s from %s at %s.", NAMES(i, side),
		    NAMES(i, c->nodes & ~side), TIME(i, c->event->at_ms));
}

/* Return true if one of the nodes lost another member while it lacked the disk, and that member was
 * running and recorded the separation too. */
static bool lost_network_too(const struct incident *i, qd_mask nodes)
{
	qd_mask lost = 0, lost_by = 0;

	for_each_event (e, i) {
		if (qd_has(nodes, e->data.writer) && (e->conditions & LACKS_DISK))
			lost |= e->left;
		else if (e->left & nodes)
			lost_by |= qd_bit(e->data.writer);
	}
	return (lost & lost_by) != 0;
}

/* Mention the storage of the services if one of the nodes has reported its loss. */
static void explain_lost_storage(const struct incident *i, qd_mask nodes, char *text)
{
	for_each_node (id, nodes & incident_nodes(i, EVENT_STORAGE_LOST))
		ADD(text, " By %s, the services on %s had lost their storage too.",
		    TIME(i, incident_event(i, id, EVENT_STORAGE_LOST)->at_ms), NAME(i, id));
}

static void explain_inquorate_dc(const struct incident *i, qd_mask nodes, char *text)
{
	for_each_event (e, i) {
		if (event_is(e, EVENT_NODE_DEAD) && e->data.detail.reason == QD_DEAD_DC &&
		    qd_has(nodes, e->data.node))
			ADD(text,
			    " %s was Pacemaker's DC, which left Pacemaker without quorum, so %s stopped its corosync at %s.",
			    NAME(i, e->data.node), NAME(i, e->data.writer), TIME(i, e->at_ms));
	}
}

static void explain_condition(const struct incident *i, const struct cause *c, char *text)
{
	ADD(text, " %s %s from %s", kinds[c->kind].title, NAMES(i, c->nodes), START(i, c->event));
	if (c->end_ms)
		ADD(text, " to %s.", TIME(i, c->end_ms));
	else
		ADD(text, "; no end is recorded.");
	if (c->kind != CAUSE_DISK_ACCESS)
		return;
	if (lost_network_too(i, c->nodes))
		ADD(text, " Its cluster network failed too.");
	explain_lost_storage(i, c->nodes, text);
	explain_inquorate_dc(i, c->nodes, text);
}

static void explain_request(const struct incident *i, const struct cause *c, char *text)
{
	const struct timeline_event *e = c->event;

	if (event_is(e, EVENT_PACEMAKER_FENCED)) {
		ADD(text,
		    " Pacemaker began to fence %s at about %s, for a reason of its own or on request.",
		    NAMES(i, c->nodes), START(i, e));
		return;
	}
	if (event_is(e, EVENT_FENCE_REQUESTED))
		ADD(text, " Pacemaker, or another caller of fence_qdisk, asked %s to fence",
		    NAME(i, e->data.writer));
	else
		ADD(text, " fence_node or fence_qdisk on %s fenced", NAME(i, e->data.writer));
	ADD(text, " the %s %s at %s.", e->data.members & c->nodes ? "member" : "absent node",
	    NAMES(i, c->nodes), TIME(i, e->at_ms));
}

static void explain_heuristic(const struct incident *i, const struct cause *c, char *text)
{
	const struct qd_eventlog_event *e = &c->event->data;

	/* The offset comes from the disk, and must not lead past the end of the text. */
	ADD(text, " The heuristic \"%.*s\" %s on %s at %s.", e->detail.command_length,
	    e->text + strnlen(e->text, e->detail.command_offset),
	    e->detail.reason == QD_HEURISTIC_TIMED_OUT ? "timed out" : "failed", NAMES(i, c->nodes),
	    START(i, c->event));
}

static void explain_cause(const struct incident *i, const struct cause *c, char *text)
{
	switch (c->kind) {
	case CAUSE_UNKNOWN:
		explain_unknown(i, c, text);
		break;
	case CAUSE_BLACKOUT:
		ADD(text,
		    " Unknown: the records of all nodes end %s %s, as after a power "
		    "failure or a disk outage.",
		    c->event->unclean_start ? "at an unknown time before" : "at about",
		    START(i, c->event));
		break;
	case CAUSE_PARTITION:
		explain_partition(i, c, text);
		break;
	case CAUSE_DISK_OUTAGE:
	case CAUSE_DISK_ACCESS:
	case CAUSE_DISK_SLOW:
	case CAUSE_DISK_SPLIT:
	case CAUSE_STALL:
	case CAUSE_COROSYNC:
		explain_condition(i, c, text);
		break;
	case CAUSE_FENCE_REQUEST:
		explain_request(i, c, text);
		break;
	case CAUSE_FENCE_DECISION:
		explain_decision(i, c->event, text);
		break;
	case CAUSE_HEURISTIC:
		explain_heuristic(i, c, text);
		break;
	case CAUSE_STOP:
	case CAUSE_CLUSTER_STOP:
		ADD(text, " qdiskd was stopped cleanly on %s%s at %s.", NAMES(i, c->nodes),
		    c->nodes & (c->nodes - 1) ? ", beginning" : "", START(i, c->event));
		break;
	}
}

/* ---- The effects ---- */

void incident_period(const struct incident *i, uint64_t *ret_from_ms, uint64_t *ret_to_ms)
{
	uint64_t end_ms = i->to_ms;

	/* Do not extend the period into the last moments, which no heartbeat can cover yet. */
	if (i->timeline->now_ms > end_ms + 2 * (uint64_t)MARGIN_MS)
		end_ms += MARGIN_MS;
	*ret_from_ms = i->from_ms > MARGIN_MS ? i->from_ms - MARGIN_MS : 0;
	*ret_to_ms = end_ms + 1;
}

/* Return true if the node's own records show that it was quorate throughout the incident. */
static bool kept_quorum(const struct incident *i, uint32_t id)
{
	struct span span = { .to_ms = i->from_ms };
	bool known = false;

	while (node_span_next(i->timeline, id, QUORUM_STATE, i->to_ms + 1, &span)) {
		if (span.conditions == IS_QUORATE)
			known = true;
		else if (span.conditions || span.from_ms + RECENT_MS < i->timeline->now_ms)
			return false;
	}
	return known && !incident_event(i, id,
					SILENCE | REMOVAL | EVENT_QUORUM_LOST | EVENT_STOPPING |
						EVENT_COROSYNC_LOST);
}

static bool has_fenced_before_vote(const struct incident *i, uint32_t id)
{
	for_each_event (e, i) {
		if (e->data.writer == id && event_is(e, EVENT_FENCING_DECIDED) &&
		    e->data.detail.reason == QD_FENCE_REASON_LOST)
			return true;
	}
	return false;
}

/*
 * Describe a node's first loss of quorum. A daemon that starts without quorum has lost nothing. If
 * other nodes have `kept` quorum, the loss is not worth a mention for a node that then went down.
 */
static void describe_quorum_loss(const struct incident *i, uint32_t id, qd_mask kept, char *text)
{
	const struct timeline_event *lost = NULL;

	for_each_event (e, i) {
		if (e->data.writer != id)
			continue;
		if (event_is_new_daemon(e) && lost)
			break;
		if (lost && (e->conditions & IS_QUORATE)) {
			ADD(text, " %s had no quorum from %s to %s%s.", NAME(i, id),
			    TIME(i, lost->at_ms), TIME(i, e->at_ms),
			    has_fenced_before_vote(i, id) ? ", because it fenced before it voted"
							  : "");
			if ((lost->conditions & HAS_SLOW_DISK) &&
			    !(lost->conditions & IN_DISK_OUTAGE))
				ADD(text, " Its quorum disk was slow.");
			return;
		}
		if (!lost && (e->conditions & IS_INQUORATE) &&
		    (e->left || event_is(e, EVENT_QUORUM_LOST)))
			lost = e;
	}
	if (lost && !(kept && incident_event(i, id, EVENT_LAST_HEARTBEAT | FENCED)))
		ADD(text, " %s lost quorum at %s.", NAME(i, id), TIME(i, lost->at_ms));
}

static void describe_false_success(const struct incident *i, const struct timeline_event *e,
				   char *text)
{
	const struct qd_event_detail *detail = &e->data.detail;

	ADD(text, " %s was reported as fenced", NAME(i, e->data.node));

	/* The offset comes from the disk, and must not lead past the end of the text. */
	if (detail->command_length)
		ADD(text, " by %.*s", detail->command_length,
		    e->data.text + strnlen(e->data.text, detail->command_offset));
	ADD(text, ", but kept running, as %s saw at %s.", NAME(i, e->data.writer),
	    TIME(i, e->at_ms));
}

static void describe_proof(const struct incident *i, uint32_t id, char *text)
{
	const struct timeline_event *e =
		incident_event(i, id, EVENT_NODE_OFF | EVENT_COROSYNC_DIED);

	if (e)
		ADD(text, " %s had a proof of death at %s: %s %s%s.", NAME(i, e->data.writer),
		    TIME(i, e->at_ms),
		    event_is(e, EVENT_NODE_OFF) ? "the fence devices reported" : "the corosync of",
		    NAME(i, id), event_is(e, EVENT_NODE_OFF) ? " as off" : " had died");
}

/* Describe what the other nodes did to a node. Of repeated attempts, only the first is mentioned. */
static void describe_removal(const struct incident *i, uint32_t id, char *text)
{
	const struct timeline_event *fenced = first_fencing(i, id), *e;

	if ((e = incident_event(i, id, EVENT_FALSE_SUCCESS)))
		describe_false_success(i, e, text);
	else if ((e = incident_event(i, id, EVENT_FENCING_FAILED)))
		ADD(text, " %s failed to fence %s at %s.", NAME(i, e->data.writer), NAME(i, id),
		    TIME(i, e->at_ms));
	else if (!fenced && !has_left(i, id) && (e = incident_event(i, id, EVENT_NODE_EVICTED)))
		ADD(text, " %s evicted %s at %s.", NAME(i, e->data.writer), NAME(i, id),
		    TIME(i, e->at_ms));
	if ((e = incident_event(i, id, EVENT_FENCE_CONFIRMED)))
		ADD(text, " At %s, an administrator confirmed that %s was down.", TIME(i, e->at_ms),
		    NAME(i, id));

	/* The record may be much later than the fencing, if the node that ran the agent died. */
	if (fenced)
		ADD(text, " %s%s was %s no later than %s.", NAME(i, id),
		    qd_has(incident_lost_earlier(i), id) ? ", which was lost earlier," : "",
		    fenced->data.detail.reason == QD_FENCED_FABRIC
			    ? "fenced, though perhaps not powered off,"
			    : "fenced",
		    TIME(i, fenced->at_ms));
}

static void describe_reaction(const struct incident *i, uint32_t id, char *text)
{
	const struct timeline_event *e;

	if ((e = incident_event(i, id, EVENT_COROSYNC_KILLED)))
		ADD(text, " %s killed its corosync at %s to prevent split brain.", NAME(i, id),
		    TIME(i, e->at_ms));
	if ((e = incident_event(i, id, EVENT_SELF_FENCED)))
		ADD(text, " %s self-fenced at %s (\"%s\").", NAME(i, id), TIME(i, e->at_ms),
		    e->data.text);
	if (incident_event(i, id, EVENT_REJOINING))
		ADD(text, " %s read its eviction and began to rejoin, without a reset.",
		    NAME(i, id));
}

static void describe_effects(const struct incident *i, char *text)
{
	const qd_mask nodes = timeline_nodes(i->timeline);
	qd_mask kept = 0;

	for_each_node (id, nodes)
		kept |= kept_quorum(i, id) ? qd_bit(id) : 0;
	if (kept)
		ADD(text, " %s kept quorum.", NAMES(i, kept));
	for_each_node (id, nodes)
		describe_quorum_loss(i, id, kept, text);
	for_each_node (id, nodes) {
		describe_proof(i, id, text);
		describe_removal(i, id, text);
		describe_reaction(i, id, text);
	}
}

/* ---- The remedy ---- */

static void advise_on_disk(const struct incident *i, const struct cause *c, char *text)
{
	if (c->kind == CAUSE_DISK_SPLIT)
		ADD(text,
		    " Check whether the storage has split, or whether a path leads to a copy.");
	else if (c->kind == CAUSE_DISK_ACCESS && lost_network_too(i, c->nodes))
		ADD(text, " Check whether one cable, network adapter or switch carries both.");
	else if (i->timeline->storage == STORAGE_FILE)
		ADD(text, " Check the NFS server, the network to it and `journalctl -k`.");
	else
		ADD(text, " Check the storage, the paths to it and `journalctl -k`.");
}

static void advise(const struct incident *i, const struct cause *c, char *text)
{
	const char *names = NAMES(i, c->nodes);
	/* Without -V, stonith_admin prints only one of the successful operations. */
	const char *history =
		host_is_proxmox() ? "journalctl -u pve-ha-crm" : "stonith_admin --history '*' -V";

	switch (c->kind) {
	case CAUSE_UNKNOWN:
		if (daemon_restart(i, c) || is_silent_machine(i, c))
			ADD(text, " Run `journalctl -u qdiskd` on %s.", names);
		else if (is_silent_member(i, c))
			ADD(text, " Run `qdisk-tool why` on %s.", names);
		else
			ADD(text,
			    " See `%s` and the journal of %s (`journalctl -b -1 -e` after a "
			    "reboot).",
			    history, names);
		break;
	case CAUSE_BLACKOUT:
		ADD(text, " Read each node's journal (`journalctl -b -1 -e` after a reboot).");
		break;
	case CAUSE_PARTITION:
		if (c->unlinked)
			ADD(text, " Check the cable, network adapter and switch port of %s.",
			    NAMES(i, c->unlinked));
		else
			ADD(text, " Run `corosync-cfgtool -s` on each node; if corosync runs, "
				  "check the switches and firewalls.");
		break;
	case CAUSE_DISK_OUTAGE:
	case CAUSE_DISK_ACCESS:
	case CAUSE_DISK_SLOW:
	case CAUSE_DISK_SPLIT:
		advise_on_disk(i, c, text);
		break;
	case CAUSE_FENCE_REQUEST:
		ADD(text, " qdiskd is not told the reason; see `%s`.", history);
		break;
	case CAUSE_FENCE_DECISION:
		if (c->event->data.detail.reason == QD_FENCE_REASON_UNREADABLE)
			advise_on_disk(i, c, text);
		else
			ADD(text,
			    " Find out why %s was absent; if the cluster was starting, see "
			    "startup_fence_delay in qdisk(5).",
			    names);
		break;
	case CAUSE_HEURISTIC:
		ADD(text, " Run the heuristic on %s to find out why it %s.", names,
		    c->event->data.detail.reason == QD_HEURISTIC_TIMED_OUT ? "fails or is slow"
									   : "failed");
		break;
	case CAUSE_STALL:
		ADD(text, " Check whether %s was paused or overloaded.", names);
		break;
	case CAUSE_COROSYNC:
		ADD(text, " Run `journalctl -u corosync` on %s, and `%s` for any fencing.", names,
		    history);
		break;
	case CAUSE_STOP:
	case CAUSE_CLUSTER_STOP:
		ADD(text, " None, if the stop was intended.");
		break;
	}
}

/*
 * Return the cause to advise on. A node's lost link also explains the failure of its heuristic. A
 * clean stop needs no remedy, so any other cause takes precedence.
 */
static const struct cause *cause_to_remedy(const struct causes *all)
{
	const struct cause *first = main_cause(all);

	for (const struct cause *c = all->cause; c < all->cause + all->count; c++) {
		if (c->kind == CAUSE_FENCE_DECISION)
			return c;
		if (first->kind == CAUSE_HEURISTIC && (c->unlinked & first->nodes))
			return c;
		if (first->kind == CAUSE_STOP || first->kind == CAUSE_CLUSTER_STOP)
			first = c;
	}
	return first;
}

void incident_explain(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	char effects[INCIDENT_TEXT_LEN] = "";
	const struct cause *first;
	struct causes all;

	text[0] = '\0';
	causes_find(i, &all);
	first = main_cause(&all);
	ADD(text, "Cause:");
	explain_cause(i, first, text);
	for (const struct cause *c = all.cause; c < all.cause + all.count; c++) {
		if (c != first)
			explain_cause(i, c, text);
	}
	describe_effects(i, effects);
	if (effects[0])
		ADD(text, "\nEffect:%s", effects);
	ADD(text, "\nAction:");
	advise(i, cause_to_remedy(&all), text);
	if (incident_nodes(i, EVENT_FALSE_SUCCESS))
		ADD(text,
		    " Correct the fence device of %s, check which machine it has switched, and "
		    "check the data of any service that may have run twice.",
		    NAMES(i, incident_nodes(i, EVENT_FALSE_SUCCESS)));
	else if (incident_nodes(i, EVENT_FENCING_FAILED) & ~fenced_nodes(i))
		ADD(text, " Test the fence devices with `qdisk-tool test-fence`.");
	ADD(text, "\n");
}
