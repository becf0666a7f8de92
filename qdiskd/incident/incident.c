/* Divides a timeline into incidents and finds the worst affected node of each; see incident.h. */
#include "incident.h"

#include <string.h>

#define SAME_CAUSE_MS 10000u /* nodes lost within this time probably share a cause */

/* The events that can start an incident: the loss of a node, or another failure. */
#define LOSSES "node-timed-out node-dead node-evicted node-fenced stopping self-fenced "
#define FAILURES                                                                              \
	"vote-lost fencing-failed disk-slow disk-hangs disk-lost quorum-lost heuristic-down " \
	"corosync-lost disk-lost-for-all disk-split "

static bool is_one_of(const struct qd_eventlog_event *e, const char *names)
{
	return qd_text_is_one_of(e->name, strlen(e->name), names);
}

/* ---- Grouping events ---- */

/*
 * Return true if the event at index `at` is a daemon start that reveals an unrecorded crash, such
 * as a power failure of the whole cluster. All of these must hold:
 *   - the node starts without quorum, as it does after a boot;
 *   - it was quorate at its previous event;
 *   - no loss of the node was recorded since then, and its previous daemon was not stopped.
 */
static bool reveals_unrecorded_crash(const struct timeline *s, uint32_t at)
{
	const uint32_t id = s->event[at].data.writer;
	const struct qd_eventlog_event *last = NULL; /* the node's previous event in its own log */

	if (!is_one_of(&s->event[at].data, "started ") ||
	    s->event[at].data.flags & QD_EVENT_QUORATE)
		return false;
	while (at-- > 0) {
		const struct qd_eventlog_event *e = &s->event[at].data;

		if (e->node == id && is_one_of(e, last ? "stopping " : LOSSES))
			return false;
		if (e->writer != id || !e->number)
			continue;
		last = last ? last : e;
		if (is_one_of(e, "started "))
			break;
	}
	return last && last->flags & QD_EVENT_QUORATE;
}

static bool is_loss(const struct timeline *s, uint32_t at)
{
	return is_one_of(&s->event[at].data, LOSSES) || reveals_unrecorded_crash(s, at);
}

/*
 * Return true if the event at index `at` starts a new incident, because it reports the loss of a
 * further node more than SAME_CAUSE_MS after the first loss since index `first`.
 */
static bool starts_new_incident(const struct timeline *s, uint32_t first, uint32_t at)
{
	const struct timeline_event *now = &s->event[at];
	uint64_t lost_ms = 0;
	bool lost = false; /* the node is already lost in this incident */

	if (!is_loss(s, at))
		return false;
	for (uint32_t i = first; i < at; i++) {
		const struct qd_eventlog_event *e = &s->event[i].data;

		if (is_loss(s, i))
			lost_ms = lost_ms ? lost_ms : s->event[i].at_ms;
		if (e->node == now->data.node)
			lost = is_one_of(e, LOSSES) ||
			       (lost && !is_one_of(e, "started node-back "));
	}
	return lost_ms && !lost && now->at_ms - lost_ms > SAME_CAUSE_MS;
}

const struct timeline_event *incident_event(const struct incident *i, uint32_t node,
					    const char *names)
{
	for (uint32_t at = i->first; at <= i->last; at++) {
		const struct timeline_event *e = &i->timeline->event[at];

		if (e->data.node == node && is_one_of(&e->data, names) &&
		    (!is_one_of(&e->data, "started ") || reveals_unrecorded_crash(i->timeline, at)))
			return e;
	}
	return NULL;
}

const struct timeline_event *incident_master(const struct incident *i, uint32_t *ret_before)
{
	*ret_before = 0;
	for (uint32_t at = 0; at <= i->last; at++) {
		const struct timeline_event *e = &i->timeline->event[at];

		if (strcmp(e->data.name, "master") != 0)
			continue;
		if (at >= i->first && e->data.node != *ret_before)
			return e;
		*ret_before = e->data.node;
	}
	return NULL;
}

uint64_t incident_lost_ms(const struct incident *i, uint32_t node)
{
	uint64_t lost_ms = 0;

	for (uint32_t at = i->first; at <= i->last; at++) {
		const struct timeline_event *e = &i->timeline->event[at];

		if (e->data.node != node || !is_loss(i->timeline, at))
			continue;
		if (is_one_of(&e->data, "stopping "))
			continue;
		if (!lost_ms || timeline_event_start_ms(e) < lost_ms)
			lost_ms = timeline_event_start_ms(e);
	}
	return lost_ms;
}

unsigned incident_severity(const struct incident *i, uint32_t node)
{
	/* Ordered from the least to the most severe. */
	static const char *const severities[] = {
		"node-timed-out node-dead disk-slow ",
		"disk-hangs disk-lost disk-lost-for-all corosync-lost heuristic-down stopping ",
		"vote-lost ",
		"quorum-lost ",
		"node-evicted ",
		"self-fenced started ",
		"fencing-failed ",
		"node-fenced "
	};
	unsigned severity = sizeof(severities) / sizeof(severities[0]);

	while (severity > 0 && !incident_event(i, node, severities[severity - 1]))
		severity--;
	return severity;
}

static struct incident incident_of(const struct timeline *s, uint32_t first, uint32_t last)
{
	struct incident i = { .timeline = s,
			      .first = first,
			      .last = last,
			      .from_ms = s->event[first].at_ms,
			      .to_ms = s->event[last].at_ms };
	unsigned worst = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		uint64_t lost_ms = incident_lost_ms(&i, id);
		unsigned severity = incident_severity(&i, id);

		if (severity > worst)
			i.victim = id;
		worst = severity > worst ? severity : worst;
		i.from_ms = lost_ms && lost_ms < i.from_ms ? lost_ms : i.from_ms;
	}
	return i;
}

uint32_t incidents_find(const struct timeline *s, uint64_t from_ms, struct incident *ret)
{
	uint32_t count = 0;

	for (uint32_t at = 0; at < s->count; at++) {
		uint32_t last = at;

		if (s->event[at].at_ms < from_ms ||
		    !(is_loss(s, at) || is_one_of(&s->event[at].data, FAILURES)))
			continue;
		while (last + 1 < s->count &&
		       s->event[last + 1].at_ms - s->event[last].at_ms < INCIDENT_GAP_MS &&
		       !starts_new_incident(s, at, last + 1))
			last++;
		if (count == INCIDENTS_MAX)
			memmove(ret, ret + 1, --count * sizeof(*ret));
		ret[count++] = incident_of(s, at, last);
		at = last;
	}
	return count;
}
