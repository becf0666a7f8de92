/* SPDX-License-Identifier: BSD-3-Clause */
/* Merges the events of all nodes into one timeline, correcting for clock offsets; see timeline.h. */
#include "timeline.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "io/disk/discover.h"
#include "node_state.h"
#include "qd_history.h"
#include "qd_protocol.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

#define PER_SLOT 8u	/* upper limit of the events derived from one slot */
#define SAME_MS	 5000u	/* matching events this close in time are duplicates */
#define LATE_MS	 15000u /* a slow disk may deliver a heartbeat this late */

static struct qd_eventlog_event *event_add(struct timeline *s)
{
	return &s->event[s->count++].data;
}

/* ---- Events from the event logs ---- */

static void add_logged_events(struct timeline *s, const struct qd_label *label,
			      const uint8_t *bytes, uint32_t id)
{
	struct timeline_node *n = &s->node[id - 1];

	for (uint32_t i = 0; i < QD_EVENTLOG_EVENTS; i++) {
		struct qd_eventlog_event e;
		enum qd_event_result found =
			qd_event_decode(bytes + (size_t)i * QD_EVENT_BYTES, label->uuid, id, &e);

		n->found[found]++;
		if (found == QD_EVENT_OK)
			*event_add(s) = e;
	}
}

/* ---- Events that only the journal has ---- */

/* Return true if the timeline has this event. The journal and the disk number it differently. */
static bool has_event(const struct timeline *s, const struct qd_eventlog_event *e)
{
	for (uint32_t i = 0; i < s->count; i++) {
		const struct qd_eventlog_event *o = &s->event[i].data;

		if (o->wall_ms == e->wall_ms && o->writer == e->writer && o->node == e->node &&
		    strcmp(o->name, e->name) == 0 && strcmp(o->text, e->text) == 0)
			return true;
	}
	return false;
}

/* Return the last event of the same writer that is not later than `e`, or NULL. */
static const struct qd_eventlog_event *event_before(const struct timeline *s,
						    const struct qd_eventlog_event *e)
{
	const struct qd_eventlog_event *last = NULL;

	for (uint32_t i = 0; i < s->count; i++) {
		const struct qd_eventlog_event *o = &s->event[i].data;

		if (o->writer == e->writer && o->wall_ms <= e->wall_ms &&
		    (!last || o->number > last->number))
			last = o;
	}
	return last;
}

/*
 * Insert an event into its writer's sequence, and renumber the later ones. If the journal lacks the
 * preceding event, leave a gap, so that nothing is claimed about that time. An event from before the
 * start of the event log is left out: it has been overwritten, or belongs to an earlier disk.
 */
static void event_insert(struct timeline *s, struct qd_eventlog_event e, bool follows_gap)
{
	const struct qd_eventlog_event *before = event_before(s, &e);
	const uint32_t step = follows_gap ? 2 : 1;

	if (!before)
		return;
	for (uint32_t i = 0; i < s->count; i++) {
		struct qd_eventlog_event *o = &s->event[i].data;

		if (o->writer != e.writer || o->number <= before->number)
			continue;
		if (o->number == before->number + 1 && o->lost)
			o->lost--;
		o->number += step;
	}
	e.number = before->number + step;
	*event_add(s) = e;
}

/* Only an event that both sources have shows that the journal is that of a node of this disk. */
static void add_journal_events(struct timeline *s, const struct timeline *journal)
{
	uint32_t writer = 0, previous = 0;

	for (uint32_t i = journal->count; i > 0 && !writer; i--) {
		if (has_event(s, &journal->event[i - 1].data))
			writer = journal->event[i - 1].data.writer;
	}
	for (uint32_t i = 0; i < journal->count; i++) {
		const struct qd_eventlog_event *e = &journal->event[i].data;

		if (e->writer == writer && !has_event(s, e))
			event_insert(s, *e, /* follows_gap */ e->number != previous + 1);
		previous = e->number;
	}
}

/* ---- Events derived from the slots ---- */

/*
 * The slots are the only source on a disk without an event log. They also supply a node's final
 * event if the node could not write it to the log.
 */

/* Return true if the timeline already contains this event. */
static bool is_duplicate(const struct timeline *s, const struct qd_eventlog_event *e)
{
	for (uint32_t i = 0; i < s->count; i++) {
		const struct qd_eventlog_event *o = &s->event[i].data;

		if (o->writer == e->writer && o->node == e->node && strcmp(o->name, e->name) == 0 &&
		    o->wall_ms + SAME_MS > e->wall_ms && e->wall_ms + SAME_MS > o->wall_ms)
			return true;
	}
	return false;
}

/* Add an event derived from a slot, unless it is a duplicate or lacks a valid node ID or time. */
static void add_slot_event(struct timeline *s, uint32_t writer, uint32_t node, uint64_t wall_s,
			   enum event_kind kind, const char *text, uint8_t reason)
{
	struct qd_eventlog_event e = { .writer = (uint8_t)writer,
				       .node = (uint8_t)node,
				       .level = 5,
				       .detail.reason = reason,
				       .wall_ms = wall_s * 1000 };

	(void)snprintf(e.name, sizeof(e.name), "%s", event_kind_name(kind));
	(void)snprintf(e.text, sizeof(e.text), "%s", text);
	if (qd_bit(writer) && qd_bit(node) && wall_s && !is_duplicate(s, &e))
		*event_add(s) = e;
}

/* Add a self-fence event if this part of the cycle history ends with one. */
static void add_self_fence_event(struct timeline *s, uint32_t id,
				 const struct qd_history_record *list, uint32_t count)
{
	const struct qd_history_record *last = count ? &list[count - 1] : NULL;

	if (last && last->self_fence)
		add_slot_event(s, id, id, last->wall_s, EVENT_SELF_FENCED,
			       qd_self_fence_text((enum qd_self_fence)(last->self_fence - 1)),
			       QD_EVENT_REASON(last->self_fence - 1));
}

static struct last_cycle last_cycle_of(const struct qd_history_record *list, uint32_t count)
{
	if (!count)
		return (struct last_cycle){ .at_ms = 0 };
	return (struct last_cycle){ .at_ms = (uint64_t)list[count - 1].wall_s * 1000,
				    .quorate = list[count - 1].flags & QD_HISTORY_QUORATE };
}

/*
 * Return true if the slot is the only possible record of its node's last fencing attempt. A slot also
 * records a failure for an attempt that was canceled because the victim had booted. The event log
 * has only real failures, so it decides if it reaches that far.
 */
static bool fence_result_is_news(const struct timeline *s, uint32_t id, const struct qd_block *b)
{
	for (uint32_t i = 0; i < s->count && b->ext.fence_result == QD_FENCE_FAILED; i++) {
		const struct qd_eventlog_event *e = &s->event[i].data;

		if (e->writer == id && e->number && e->wall_ms / 1000 >= b->ext.fence_wall_s)
			return false;
	}
	return b->ext.fence_victim != 0;
}

/* Add what a node's slot shows. `decoded` is the result of qd_slots_decode_for_display() for it. */
static void read_slot(struct timeline *s, const uint8_t *slot, const struct qd_slot *decoded,
		      uint32_t id)
{
	static struct qd_history history; /* large */
	const struct qd_block b = decoded->block;
	bool fenced;

	if (decoded->result != QD_SLOT_OK)
		return;
	(void)snprintf(s->node[id - 1].name, sizeof(s->node[id - 1].name), "%s", b.ext.node_name);
	s->node[id - 1].heartbeat_timeout_ms = (uint64_t)b.ext.interval_ms * b.ext.tko;
	fenced = b.ext.fence_result == QD_FENCE_SUCCESS;
	if (b.state == QD_STATE_EVICTED)
		add_slot_event(s, b.writer_id, id, b.wall_s, EVENT_NODE_EVICTED,
			       "the quorum disk holds an eviction notice", 0);
	else if (fence_result_is_news(s, id, &b))
		add_slot_event(s, id, b.ext.fence_victim, b.ext.fence_wall_s,
			       fenced ? EVENT_NODE_FENCED : EVENT_FENCING_FAILED,
			       fenced ? "the slot records the node as fenced"
				      : "the slot records that fencing failed",
			       0);
	if (b.ext.flags & QD_EXT_LEAVING)
		add_slot_event(s, id, id, b.wall_s, EVENT_STOPPING, "the slot records a clean stop",
			       0);
	if (!qd_history_read(slot + QD_HISTORY_OFFSET, id, &history))
		return;
	s->node[id - 1].current = last_cycle_of(history.recent, history.recent_count);
	s->node[id - 1].previous = last_cycle_of(history.earlier, history.earlier_count);
	add_slot_event(s, id, id, history.head.start_s, EVENT_STARTED, "qdiskd has started", 0);
	add_self_fence_event(s, id, history.earlier, history.earlier_count);
	add_self_fence_event(s, id, history.recent, history.recent_count);
}

static void read_slots(struct timeline *s, const struct tool_area *area)
{
	static struct qd_slot decoded[QD_NODE_MAX]; /* large */

	qd_slots_decode_for_display(tool_area_slot(area, 1), area->slots, decoded);
	for (uint32_t id = 1; id <= area->slots; id++)
		read_slot(s, tool_area_slot(area, id), &decoded[id - 1], id);
}

/* ---- Clocks ---- */

/* Return true if any node reported a late request at about the time of this event. */
static bool disk_was_late(const struct timeline *s, const struct qd_eventlog_event *e)
{
	for (const struct timeline_event *o = s->event; o < s->event + s->count; o++) {
		if (o->data.wall_ms + LATE_MS > e->wall_ms &&
		    e->wall_ms + LATE_MS > o->data.wall_ms &&
		    event_is(o, EVENT_DISK_HANGS | EVENT_DISK_ANSWERS))
			return true;
	}
	return false;
}

/* A node compares its clock with a peer's last heartbeat. If the disk delivers that heartbeat late,
 * the node's clock only seems to be ahead, so discard such comparisons. */
static void late_comparisons_discard(struct timeline *s)
{
	for (uint32_t i = 0; i < s->count; i++) {
		struct qd_eventlog_event *e = &s->event[i].data;

		if (e->ahead_s > 0 && e->ahead_s <= (int32_t)(LATE_MS / 1000) &&
		    disk_was_late(s, e)) {
			e->clock_node = 0;
			e->ahead_s = 0;
		}
	}
}

/* Return the node's newest event that contains a clock comparison, or NULL. */
static const struct qd_eventlog_event *last_clock_comparison(const struct timeline *s,
							     uint32_t writer)
{
	const struct qd_eventlog_event *last = NULL;

	for (uint32_t i = 0; i < s->count; i++) {
		const struct qd_eventlog_event *e = &s->event[i].data;

		if (e->writer == writer && e->clock_node && (!last || e->number > last->number))
			last = e;
	}
	return last;
}

/*
 * Compute each node's offset from the reference clock. An event compares only two clocks, so
 * follow the comparisons from node to node until no further offset can be derived.
 */
static void clocks_compare(struct timeline *s)
{
	const struct qd_eventlog_event *last[QD_NODE_MAX];
	bool more = s->clock_node != 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		last[id - 1] = last_clock_comparison(s, id);
	if (more)
		s->node[s->clock_node - 1].clock_known = true;
	while (more) {
		more = false;
		for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
			struct timeline_node *writer_node = &s->node[i];
			struct timeline_node *other =
				last[i] ? &s->node[last[i]->clock_node - 1] : writer_node;

			if (writer_node->clock_known == other->clock_known)
				continue;
			more = true;
			if (other->clock_known)
				writer_node->ahead_s = other->ahead_s + last[i]->ahead_s;
			else
				other->ahead_s = writer_node->ahead_s - last[i]->ahead_s;
			writer_node->clock_known = other->clock_known = true;
		}
	}
}

/*
 * Return the event whose clock comparison applies to `e`: `e` itself if it has one, otherwise the
 * writer's next event that has one, otherwise its closest earlier one, otherwise NULL. One offset
 * per node is not enough, because a clock can be set at any time, most often soon after a boot.
 */
static const struct qd_eventlog_event *clock_comparison_for(const struct timeline *s,
							    const struct qd_eventlog_event *e)
{
	const struct qd_eventlog_event *next = NULL;
	uint32_t least = UINT32_MAX;

	if (e->clock_node)
		return e;
	for (uint32_t i = 0; e->number && i < s->count; i++) {
		const struct qd_eventlog_event *o = &s->event[i].data;
		uint32_t apart = o->number > e->number ? o->number - e->number
						       : INT32_MAX + e->number - o->number;

		if (o->writer == e->writer && o->clock_node && apart < least) {
			next = o;
			least = apart;
		}
	}
	return next;
}

/* Convert an event's time to the reference clock. */
static uint64_t time_of(const struct timeline *s, const struct qd_eventlog_event *e)
{
	const struct qd_eventlog_event *by = clock_comparison_for(s, e);
	int64_t ahead_s = s->node[e->writer - 1].ahead_s;

	if (e->writer == s->clock_node)
		return e->wall_ms;
	if (by && s->node[by->clock_node - 1].clock_known)
		ahead_s = (int64_t)s->node[by->clock_node - 1].ahead_s + by->ahead_s;
	return e->wall_ms - (uint64_t)(ahead_s * 1000);
}

static int by_time(const void *one, const void *other)
{
	const struct timeline_event *a = one, *b = other;

	if (a->at_ms != b->at_ms)
		return a->at_ms < b->at_ms ? -1 : 1;
	if (a->data.writer != b->data.writer)
		return a->data.writer < b->data.writer ? -1 : 1;
	if (!a->data.number != !b->data.number) /* a derived event follows the logged ones */
		return a->data.number ? -1 : 1;
	return a->data.number < b->data.number ? -1 : a->data.number > b->data.number;
}

/* ---- Building and querying the timeline ---- */

int timeline_build(const struct tool_area *area, const uint8_t *eventlog, uint32_t nodes,
		   uint32_t local_id, const struct timeline *journal, struct timeline *ret)
{
	struct timeline *s = ret;

	*s = (struct timeline){ .count = 0 };
	s->event = calloc(1 + (size_t)area->slots * PER_SLOT + (size_t)nodes * QD_EVENTLOG_EVENTS +
				  (journal ? journal->count : 0),
			  sizeof(*s->event));
	if (!s->event)
		return -ENOMEM;
	for (uint32_t id = 1; id <= nodes && eventlog; id++)
		add_logged_events(s, &area->label, eventlog + (size_t)(id - 1) * QD_EVENTLOG_BYTES,
				  id);
	if (journal)
		add_journal_events(s, journal);
	read_slots(s, area);
	for (uint32_t i = 0; i < s->count; i++) {
		uint32_t writer = s->event[i].data.writer;

		if (writer == local_id || s->clock_node == 0 ||
		    (s->clock_node != local_id && writer < s->clock_node))
			s->clock_node = writer;
	}
	late_comparisons_discard(s);
	clocks_compare(s);
	for (uint32_t i = 0; i < s->count; i++)
		s->event[i].at_ms = time_of(s, &s->event[i].data);
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		struct timeline_node *n = &s->node[i];

		if (n->current.at_ms)
			n->current.at_ms -= (uint64_t)(n->ahead_s * 1000);
		if (n->previous.at_ms)
			n->previous.at_ms -= (uint64_t)(n->ahead_s * 1000);
	}
	qsort(s->event, s->count, sizeof(*s->event), by_time);
	return 0;
}

/* Add "last-heartbeat" for the daemon whose events end before `end`, unless it logged its end. */
static void add_last_heartbeat(struct timeline *s, uint32_t id, const struct timeline_event *end,
			       uint64_t at_ms)
{
	struct qd_eventlog_event last = { .writer = (uint8_t)id,
					  .node = (uint8_t)id,
					  .level = 4,
					  .text = "last record of this daemon" };
	bool ended = true;

	for (const struct timeline_event *e = s->event; e < end; e++) {
		if (e->data.writer != id)
			continue;
		if (event_is(e, EVENT_STOPPING | EVENT_SELF_FENCED))
			ended = true;
		else if (event_is(e, EVENT_STARTED) ||
			 (e->data.number && !(e->conditions & HAS_ENDED)))
			ended = false;
		at_ms = e->at_ms > at_ms ? e->at_ms : at_ms;
	}
	if (ended)
		return;
	qd_text_add(last.name, sizeof(last.name), "%s", event_kind_name(EVENT_LAST_HEARTBEAT));
	s->event[s->count++] = (struct timeline_event){ .at_ms = at_ms, .data = last };
}

/* Return true if the node's last cycle is overdue, by the local clock or by the record of a peer. */
static bool has_timed_out(const struct timeline *s, uint32_t id)
{
	const struct timeline_node *n = &s->node[id - 1];
	const uint64_t due_ms = n->current.at_ms + n->heartbeat_timeout_ms;

	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		if (e->data.node != id)
			continue;
		if (event_is(e, EVENT_NODE_TIMED_OUT) && e->at_ms > due_ms)
			return true;

		/* A node that has left the membership can be declared dead before it times out. */
		if (event_is(e, EVENT_NODE_DEAD) && e->at_ms / 1000 > n->current.at_ms / 1000)
			return true;
	}
	return due_ms + SAME_MS < s->now_ms;
}

/*
 * Return the start that followed the previous daemon of the node's cycle history, or NULL. That is
 * the last start, unless the journal has added daemons that ran without the disk.
 */
static const struct timeline_event *start_after_previous(const struct timeline *s, uint32_t id)
{
	const struct timeline_event *start = NULL;

	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		if (e->data.writer != id || !event_is(e, EVENT_STARTED))
			continue;
		start = e;
		if (e->at_ms / 1000 > s->node[id - 1].previous.at_ms / 1000)
			break;
	}
	return start;
}

void timeline_finish(struct timeline *s, uint64_t now_ms, qd_mask running)
{
	const struct timeline_event *end = s->event + s->count;

	s->now_ms = now_ms;
	qsort(s->event, s->count, sizeof(*s->event), by_time);
	node_states_derive(s);
	for (uint32_t id = 1; id <= QD_NODE_MAX && !s->from_journal; id++) {
		const struct timeline_node *n = &s->node[id - 1];
		const struct timeline_event *start = start_after_previous(s, id);

		if (start && start->unclean_start && n->previous.at_ms &&
		    n->previous.at_ms < start->at_ms)
			add_last_heartbeat(s, id, start, n->previous.at_ms);
		if (n->current.at_ms && !qd_has(running, id) && has_timed_out(s, id))
			add_last_heartbeat(s, id, end, n->current.at_ms);
	}
	qsort(s->event, s->count, sizeof(*s->event), by_time);
}

/* Return the number of event logs to read: the highest node ID whose slot may have been used. */
static uint32_t nodes_of(const struct tool_area *area)
{
	uint32_t last = 0;
	struct qd_block b;

	for (uint32_t id = 1; id <= area->slots; id++) {
		if (qd_block_decode(tool_area_slot(area, id), QD_SLOT_BYTES, id, &b) !=
			    QD_CORRUPT_NONE ||
		    b.has_ext || b.state != QD_STATE_NONE)
			last = id;
	}
	return last;
}

int timeline_read(const struct tool_area *area, uint32_t local_id, const struct timeline *journal,
		  struct timeline *ret)
{
	uint32_t nodes = qd_eventlog_fits(area->size, &area->label) ? nodes_of(area) : 0;
	uint8_t *eventlog = nodes ? malloc((size_t)nodes * QD_EVENTLOG_BYTES) : NULL;
	int rc = nodes && !eventlog ? -ENOMEM : 0;

	*ret = (struct timeline){ .event = NULL };
	if (rc == 0 && nodes)
		rc = discover_read_within(area->path, TOOL_READ_DEADLINE_MS, QD_EVENTLOG_OFFSET,
					  eventlog, (size_t)nodes * QD_EVENTLOG_BYTES);
	if (rc == 0)
		rc = timeline_build(area, eventlog, nodes, local_id, journal, ret);
	free(eventlog);
	if (rc == 0)
		return TOOL_OK;
	return tool_error(TOOL_DEVICE, "%s: cannot read the event log: %s", area->path,
			  strerror(-rc));
}

void timeline_free(struct timeline *timeline)
{
	free(timeline->event);
	timeline->event = NULL;
}

const char *timeline_node_name(const struct timeline *timeline, uint32_t node_id,
			       char text[QD_NAME_LEN])
{
	if (qd_bit(node_id) && timeline->node[node_id - 1].name[0])
		return timeline->node[node_id - 1].name;
	(void)snprintf(text, QD_NAME_LEN, "node %u", node_id);
	return text;
}

const char *timeline_node_names(const struct timeline *s, qd_mask nodes,
				char text[TIMELINE_NAMES_LEN])
{
	char name[QD_NAME_LEN];

	text[0] = '\0';
	for (qd_mask rest = nodes; rest; rest &= rest - 1)
		qd_text_add(text, TIMELINE_NAMES_LEN, "%s%s",
			    rest == nodes	? ""
			    : rest & (rest - 1) ? ", "
						: " and ",
			    timeline_node_name(s, qd_lowest(rest), name));
	return text;
}

qd_mask timeline_nodes(const struct timeline *s)
{
	qd_mask nodes = 0;

	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++)
		nodes |= qd_bit(e->data.writer) | qd_bit(e->data.node) | e->left;
	return nodes;
}

bool event_is(const struct timeline_event *e, event_mask events)
{
	return event_mask_has(events, e->data.name);
}

bool event_is_new_daemon(const struct timeline_event *e)
{
	return event_is(e, EVENT_STARTED);
}

uint64_t timeline_event_start_ms(const struct timeline_event *e)
{
	uint64_t ms = e->data.detail.age_ms;

	return ms < e->at_ms ? e->at_ms - ms : e->at_ms;
}

static void print_skipped_events(const struct timeline_node *n, const char *name,
				 const char *before, FILE *out)
{
	static const char *const what[] = { [QD_EVENT_TORN] = "damaged",
					    [QD_EVENT_FOREIGN] = "from another quorum disk or node",
					    [QD_EVENT_NEWER] = "in a newer format" };

	for (int i = QD_EVENT_TORN; i <= QD_EVENT_NEWER; i++) {
		if (n->found[i] == 0)
			continue;
		(void)fputs(before, out);
		tool_text_show(out, name);
		(void)fprintf(out, ": skipped %u event%s in its event log: %s\n", n->found[i],
			      n->found[i] > 1 ? "s" : "", what[i]);
	}
}

static void print_clock_offset(const struct timeline *s, const struct timeline_node *n,
			       const char *name, const char *before, FILE *out)
{
	char text[QD_NAME_LEN];

	if (!n->clock_known || n->ahead_s == 0)
		return;
	(void)fputs(before, out);
	tool_text_show(out, name);
	(void)fprintf(out, ": its clock is %lld s %s that of ", (long long)llabs(n->ahead_s),
		      n->ahead_s > 0 ? "ahead of" : "behind");
	tool_text_show(out, timeline_node_name(s, s->clock_node, text));
	(void)fputs(", to which all times have been converted\n", out);
}

/* Return true if the times of a node's events contradict the order in which it wrote them. */
static bool is_out_of_order(const struct timeline *s, uint32_t id)
{
	const struct timeline_event *newest = NULL;

	if (s->from_journal)
		return false; /* each daemon numbers its journal entries from 1 */
	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		if (e->data.writer != id || !e->data.number)
			continue;
		if (!newest || e->data.number > newest->data.number)
			newest = e;
		else if (e->at_ms > newest->at_ms + SAME_MS)
			return true;
	}
	return false;
}

static void print_order_warning(const char *name, const char *before, FILE *out)
{
	(void)fputs(before, out);
	tool_text_show(out, name);
	(void)fputs(
		": its events are out of order, probably because a clock was changed, so this report may be wrong; compare it with that node's journal\n",
		out);
}

void timeline_print_limitations(const struct timeline *timeline, const struct tool_area *area,
				const char *before, FILE *out)
{
	char text[QD_NAME_LEN];

	if (timeline->from_journal)
		(void)fprintf(
			out,
			"%sThis command or the local qdiskd cannot access the quorum disk, so this report is based on the local journal and lacks the records of the other nodes\n",
			before);
	else if (!area->label.has_ext)
		(void)fprintf(
			out,
			"%s%s was labeled by CMAN and has no event log, so most events are unknown\n",
			before, area->path);
	else if (!qd_eventlog_fits(area->size, &area->label))
		(void)fprintf(
			out,
			"%s%s is smaller than %u MiB and has no event log, so most events are unknown\n",
			before, area->path, QD_EVENTLOG_END >> 20);
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		print_skipped_events(&timeline->node[id - 1],
				     timeline_node_name(timeline, id, text), before, out);
		if (is_out_of_order(timeline, id))
			print_order_warning(timeline_node_name(timeline, id, text), before, out);
		print_clock_offset(timeline, &timeline->node[id - 1],
				   timeline_node_name(timeline, id, text), before, out);
	}
}
