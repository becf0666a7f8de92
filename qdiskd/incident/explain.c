/* SPDX-License-Identifier: BSD-3-Clause */
/* Writes the title, the causes and the consequences of an incident; see explain.h. */
#include "explain.h"

#include <string.h>

#include "node_state.h"
#include "qd_protocol.h"
#include "client/text.h"
#include "system/host.h"

#define MARGIN_MS   2000u
#define SPANS_SHOWN 12u

/* These macros use the variables `text` and `i`. Their results last until the end of the block. */
#define ADD(...)     qd_text_add(text, INCIDENT_TEXT_LEN, __VA_ARGS__)
#define NAMES(nodes) timeline_node_names(i->timeline, nodes, (char[TIMELINE_NAMES_LEN]){ 0 })
#define NAME(id)     NAMES(qd_bit(id))
#define TIME(at_ms)  time_text(i, at_ms, (char[TOOL_TIME_LEN]){ 0 })
#define START(event) TIME(timeline_event_start_ms(event))

/* Each title is followed by the names of the nodes. */
static const struct {
	const char *name, *title;
} kinds[] = {
	[CAUSE_UNKNOWN] = { "unknown", "A failure of unknown cause affected" },
	[CAUSE_BLACKOUT] = { "blackout", "Heartbeats ended without a clean stop on" },
	[CAUSE_PARTITION] = { "partition", "The corosync membership split among" },
	[CAUSE_DISK_OUTAGE] = { "disk-outage", "The quorum disk was unavailable to" },
	[CAUSE_DISK_ACCESS] = { "disk-access", "The quorum disk was unavailable to" },
	[CAUSE_DISK_SLOW] = { "disk-slow", "The quorum disk was slow for" },
	[CAUSE_DISK_SPLIT] = { "disk-split", "The quorum disk did not show the writes of" },
	[CAUSE_FENCE_REQUEST] = { "fence-request", "Fencing was requested for" },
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
 * for an administrator's confirmation, which is valid until the node starts again.
 */
static bool is_real_fencing(const struct incident *i, const struct timeline_event *fencing)
{
	bool confirmed = false;

	if (!event_is(fencing, "node-fenced "))
		return false;
	for_each_event (e, i) {
		if (e->data.node != fencing->data.node)
			continue;
		if (event_is(e, "fence-confirmed "))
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

void incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const qd_mask fenced = fenced_nodes(i);
	const qd_mask failed = incident_nodes(i, "fencing-failed "),
		      reset = incident_nodes(i, "self-fenced ");
	struct causes all;

	text[0] = '\0';
	causes_find(i, &all);
	if (all.cause[0].kind == CAUSE_BLACKOUT || !(fenced | failed | reset)) {
		ADD("%s %s", kinds[all.cause[0].kind].title, NAMES(all.cause[0].nodes));
		return;
	}
	if (fenced)
		ADD("%s %s fenced", NAMES(fenced), fenced & (fenced - 1) ? "were" : "was");
	else if (failed)
		ADD("Fencing of %s failed", NAMES(failed));
	else
		ADD("%s self-fenced", NAMES(reset));
	if (all.cause[0].kind == CAUSE_DISK_OUTAGE)
		ADD(" after the quorum disk became unavailable");
}

/* ---- The causes ---- */

static void add_period(const struct incident *i, const struct cause *c, char *text)
{
	if (c->end_ms)
		ADD(" from %s to %s.", START(c->event), TIME(c->end_ms));
	else
		ADD(" from %s; no recovery is recorded.", START(c->event));
}

static void explain_unknown(const struct incident *i, const struct cause *c, char *text)
{
	const struct timeline_event *e = c->event;
	const char *name = NAMES(c->nodes);

	if (e->left & c->nodes) {
		ADD("%s left the corosync membership of %s at %s. The records do not show whether the node or the network failed.",
		    name, NAME(e->data.writer), TIME(e->at_ms));
	} else if (event_is(e, SILENCE)) {
		ADD("The heartbeats of %s stopped %s %s, and no reason is recorded. A power failure, a crash, a paused machine, a reset that qdiskd was not told about and a lost storage path can all look like this.",
		    name, event_is(e, "node-timed-out ") ? "before" : "at about", START(e));
	} else if (e->unclean_start) {
		ADD("qdiskd started on %s at %s, and no record shows when or how its previous run ended.",
		    name, TIME(e->at_ms));
	} else {
		ADD("The first record about %s is from %s: \"%s\".", name, TIME(e->at_ms),
		    e->data.text);
	}
	ADD(" Read the journal of %s (`journalctl -b -1 -e` if it has rebooted) and %s.", name,
	    host_is_proxmox() ? "the log of the HA manager (`journalctl -u pve-ha-crm`)"
			      : "Pacemaker's fencing history (`stonith_admin --history '*'`)");
}

static void explain_blackout(const struct incident *i, const struct cause *c, char *text)
{
	ADD("All nodes lost power, or lost the quorum disk and could not record it. The records of %s end %s %s without a clean stop, and no node saw another one fail. Read each node's journal (`journalctl -b -1 -e` if it has rebooted).",
	    NAMES(c->nodes), c->event->unclean_start ? "at an unknown time before" : "at about",
	    START(c->event));
}

static void explain_partition(const struct incident *i, const struct cause *c, char *text)
{
	const qd_mask side = c->event->data.members;

	ADD("A network partition separated %s from %s. corosync reported it at %s. ", NAMES(side),
	    NAMES(c->nodes & ~side), TIME(c->event->at_ms));
	if (c->guess)
		ADD("Only one side recorded the split, but the other was still writing heartbeats.");
	else
		ADD("Both sides were running and recorded the split.");
	ADD(" Check the cables, switches and firewalls, and run `corosync-cfgtool -s`.");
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

static void explain_disk(const struct incident *i, const struct cause *c, char *text)
{
	ADD("%s %s", kinds[c->kind].title, NAMES(c->nodes));
	add_period(i, c, text);
	if (c->kind == CAUSE_DISK_OUTAGE)
		ADD(" All members were affected.");
	if (c->kind == CAUSE_DISK_SPLIT)
		ADD(" Check whether the storage has split, or whether a path leads to a copy.");
	else if (c->kind == CAUSE_DISK_ACCESS && lost_network_too(i, c->nodes))
		ADD(" The cluster network failed for that node too. Check first whether one cable, network adapter or switch carries both.");
	else if (i->timeline->storage == STORAGE_FILE)
		ADD(" Check the NFS server, the network to it and the kernel log (`journalctl -k`).");
	else
		ADD(" Check the storage, the paths to it and the kernel log (`journalctl -k`).");
}

static void explain_request(const struct incident *i, const struct cause *c, char *text)
{
	const struct timeline_event *e = c->event;

	if (event_is(e, "fence-requested "))
		ADD("Pacemaker, or another caller of fence_qdisk, asked %s to fence %s",
		    NAME(e->data.writer), NAMES(c->nodes));
	else
		ADD("fence_node or fence_qdisk on %s reported that it had fenced %s",
		    NAME(e->data.writer), NAMES(c->nodes));
	ADD(" at %s, while that node was still a corosync member. qdiskd is not told the reason; see `stonith_admin --history '*'` and Pacemaker's log.",
	    TIME(e->at_ms));
}

static void explain_heuristic(const struct incident *i, const struct cause *c, char *text)
{
	const struct qd_eventlog_event *e = &c->event->data;

	/* The offset comes from the disk, and must not lead past the end of the text. */
	ADD("The heuristic \"%.*s\" failed on %s at %s. Run it on that node to find out why.",
	    e->detail.command_length, e->text + strnlen(e->text, e->detail.command_offset),
	    NAMES(c->nodes), START(c->event));
}

static void explain_cause(const struct incident *i, const struct cause *c, char *text)
{
	if (c->kind == CAUSE_UNKNOWN)
		ADD("Cause unknown: ");
	else
		ADD("Cause (%s): ", c->guess ? "a guess" : "recorded");
	switch (c->kind) {
	case CAUSE_UNKNOWN:
		explain_unknown(i, c, text);
		break;
	case CAUSE_BLACKOUT:
		explain_blackout(i, c, text);
		break;
	case CAUSE_PARTITION:
		explain_partition(i, c, text);
		break;
	case CAUSE_DISK_OUTAGE:
	case CAUSE_DISK_ACCESS:
	case CAUSE_DISK_SLOW:
	case CAUSE_DISK_SPLIT:
		explain_disk(i, c, text);
		break;
	case CAUSE_FENCE_REQUEST:
		explain_request(i, c, text);
		break;
	case CAUSE_HEURISTIC:
		explain_heuristic(i, c, text);
		break;
	case CAUSE_STALL:
	case CAUSE_COROSYNC:
		ADD("%s %s", kinds[c->kind].title, NAMES(c->nodes));
		add_period(i, c, text);
		ADD(c->kind == CAUSE_STALL ? " Check whether that machine was paused or overloaded."
					   : " Run `journalctl -u corosync` on that node.");
		break;
	case CAUSE_STOP:
	case CAUSE_CLUSTER_STOP:
		ADD("qdiskd was stopped cleanly on %s, beginning at %s.", NAMES(c->nodes),
		    START(c->event));
		break;
	}
	ADD("\n");
}

/* ---- The consequences ---- */

static void describe_fencing(const struct incident *i, const struct timeline_event *e, char *text)
{
	const char *writer = NAME(e->data.writer), *node = NAME(e->data.node), *at = TIME(e->at_ms);

	if (event_is(e, "fence-confirmed "))
		ADD("At %s, an administrator on %s confirmed that %s was powered off. ", at, writer,
		    node);
	else if (event_is(e, "fencing-failed "))
		ADD("At %s, an attempt by %s to fence %s failed. ", at, writer, node);
	else if (event_is(e, "node-evicted "))
		ADD("At %s, %s evicted %s. ", at, writer, node);
	else if (is_real_fencing(i, e))
		ADD("At %s, %s recorded %s as %s. ", at, writer, node,
		    e->data.detail.reason == QD_FENCED_FABRIC ? "cut off from shared storage"
							      : "fenced");
}

static void describe_action(const struct incident *i, const struct timeline_event *e, char *text)
{
	const char *node = NAME(e->data.node), *at = TIME(e->at_ms);

	if (event_is(e, "self-fenced "))
		ADD("At %s, %s self-fenced (\"%s\"). ", at, node, e->data.text);
	else if (event_is(e, "rejoining "))
		ADD("At %s, %s read its eviction and began to rejoin, without a reset. ", at, node);
	else if (event_is(e, "corosync-killed "))
		ADD("At %s, qdiskd on %s killed its corosync to prevent split brain. ", at, node);
	else if (event_is(e, "master ") && e->data.writer == e->data.node)
		ADD("At %s, %s became master. ", at, node);
	else if (event_is_new_daemon(e))
		ADD("At %s, qdiskd started on %s%s. ", at, node,
		    e->data.detail.reason == QD_STARTED_BOOT
			    ? " for the first time since that node booted"
			    : "");
	else
		describe_fencing(i, e, text);
}

static void describe_actions(const struct incident *i, char *text)
{
	const size_t before = strlen(text);

	for_each_event (e, i) {
		/* Fencing is retried indefinitely, so mention only the first failure. */
		if (!event_is(e, "fencing-failed ") ||
		    e == incident_event(i, e->data.node, "fencing-failed "))
			describe_action(i, e, text);
	}
	if (strlen(text) > before)
		text[strlen(text) - 1] = '\n';
}

void incident_period(const struct incident *i, uint64_t *ret_from_ms, uint64_t *ret_to_ms)
{
	uint64_t end_ms = i->to_ms;

	/* Do not extend the period into the last moments, which no heartbeat can cover yet. */
	if (i->timeline->now_ms > end_ms + 2 * (uint64_t)MARGIN_MS)
		end_ms += MARGIN_MS;
	*ret_from_ms = i->from_ms > MARGIN_MS ? i->from_ms - MARGIN_MS : 0;
	*ret_to_ms = end_ms + 1;
}

static void describe_quorum(const struct incident *i, uint32_t id, char *text)
{
	struct span span;
	uint64_t end_ms;

	incident_period(i, &span.to_ms, &end_ms);
	ADD("Quorum of %s: ", NAME(id));
	for (unsigned n = 0; node_span_next(i->timeline, id, QUORUM_STATE, end_ms, &span); n++) {
		if (n == SPANS_SHOWN) {
			ADD(", and more changes after that");
			break;
		}
		ADD("%s%s from %s", n ? ", " : "", quorum_state_name(span.conditions),
		    TIME(span.from_ms));
		if (span.to_ms == end_ms)
			ADD(" through %s", TIME(end_ms));
	}
	ADD(".\n");
}

void incident_explain(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	struct causes all;

	text[0] = '\0';
	causes_find(i, &all);
	for (uint32_t n = 0; n < all.count; n++)
		explain_cause(i, &all.cause[n], text);
	describe_actions(i, text);
	for_each_node (id, timeline_nodes(i->timeline))
		describe_quorum(i, id, text);
}
