/* Derives each node's state from the events, and summarizes the final state; see node_state.h. */
#include "node_state.h"

#include <string.h>

#include "qd_protocol.h"
#include "client/text.h"

/* A heartbeat that is older than this shows that a node is down, even if no event reports it. */
#define STALE_HEARTBEAT_MS 60000u
#define BIT(condition)	   (1u << (condition))
/* The conditions that exclude each other. */
#define EXCLUSIVE_CONDITIONS                                                        \
	(BIT(IS_QUORATE) | BIT(IS_INQUORATE) | BIT(IS_UNRESPONSIVE) | BIT(IS_OFF) | \
	 BIT(LACKS_COROSYNC))
/* The conditions that end when the node's daemon ends. */
#define DAEMON_CONDITIONS                                                               \
	(BIT(IS_MASTER) | BIT(FAILS_HEURISTIC) | BIT(LACKS_DISK) | BIT(HAS_SLOW_DISK) | \
	 BIT(WITHHOLDS_VOTE))

/*
 * The conditions that each event sets and clears for the node that it concerns. Events that are
 * not listed here have no such effect. See qdiskd(8), "EVENTS".
 */
static const struct {
	const char *name;
	uint32_t begins, ends;
} events[] = {
	{ "started", 0, EXCLUSIVE_CONDITIONS | DAEMON_CONDITIONS | BIT(IS_NOT_FENCED) },
	{ "stopping", BIT(IS_OFF), DAEMON_CONDITIONS },
	{ "self-fenced", BIT(IS_OFF), DAEMON_CONDITIONS },
	{ "node-dead", BIT(IS_UNRESPONSIVE), DAEMON_CONDITIONS },
	{ "node-evicted", BIT(IS_UNRESPONSIVE), DAEMON_CONDITIONS },
	{ "node-fenced", BIT(IS_OFF), DAEMON_CONDITIONS | BIT(IS_NOT_FENCED) },
	{ "fencing-failed", BIT(IS_NOT_FENCED), 0 },
	{ "node-back", 0, BIT(IS_UNRESPONSIVE) | BIT(IS_OFF) }, /* its own events supply the rest */
	{ "master", BIT(IS_MASTER), 0 },
	{ "corosync-lost", BIT(LACKS_COROSYNC), 0 },
	{ "corosync-back", 0, BIT(LACKS_COROSYNC) },
	{ "heuristic-down", BIT(FAILS_HEURISTIC), 0 },
	{ "heuristic-up", 0, BIT(FAILS_HEURISTIC) },
	{ "disk-slow", BIT(HAS_SLOW_DISK), 0 },
	{ "disk-latency-ok", 0, BIT(HAS_SLOW_DISK) },
	{ "disk-hangs", BIT(LACKS_DISK), 0 },
	{ "disk-lost", BIT(LACKS_DISK), 0 },
	{ "disk-lost-for-all", BIT(LACKS_DISK), 0 },
	{ "disk-answers", 0, BIT(LACKS_DISK) },
	{ "vote-lost", BIT(WITHHOLDS_VOTE), 0 },
	{ "vote-back", 0, BIT(WITHHOLDS_VOTE) | BIT(LACKS_DISK) },
};
#define EVENTS (sizeof(events) / sizeof(events[0]))

static void condition_set(struct conditions *c, enum condition which, bool is, uint64_t at_ms)
{
	if (is == condition_is(c, which))
		return;

	/* An exclusive condition replaces the other exclusive ones. */
	if (is && (BIT(which) & EXCLUSIVE_CONDITIONS))
		c->now &= ~EXCLUSIVE_CONDITIONS;
	if (is)
		c->now |= BIT(which);
	else
		c->now &= ~BIT(which);
	c->since_ms[which] = at_ms;
}

/* Apply the score and the quorum state that a node records with each of its own events. */
static void apply_own_event(struct conditions *c, const struct qd_eventlog_event *e, uint64_t at_ms)
{
	const bool connected = e->flags & QD_EVENT_CONNECTED, quorate = e->flags & QD_EVENT_QUORATE;

	if (e->number == 0) /* events derived from a slot contain neither */
		return;
	/* A heuristic's own event still contains the score from before the change. */
	if (strncmp(e->name, "heuristic-", 10) != 0)
		condition_set(c, FAILS_HEURISTIC, e->score < e->score_max, at_ms);
	if (condition_is(c, LACKS_COROSYNC)) /* a hung corosync is still recorded as connected */
		return;
	if (connected)
		condition_set(c, quorate ? IS_QUORATE : IS_INQUORATE, true, at_ms);
	else
		c->now &= ~EXCLUSIVE_CONDITIONS;
}

void conditions_apply(struct conditions *c, uint32_t node, const struct timeline_event *event)
{
	const struct qd_eventlog_event *e = &event->data;
	uint32_t begins = 0, ends = 0;

	if (e->writer == node && condition_is(c, IS_OFF) && strcmp(e->name, "started") != 0)
		return; /* ignore what the node logs while it goes down */
	for (unsigned i = 0; e->node == node && i < EVENTS; i++) {
		if (strcmp(events[i].name, e->name) == 0) {
			begins = events[i].begins;
			ends = events[i].ends;
		}
	}
	if (strcmp(e->name, "master") == 0 && e->node != node)
		ends = BIT(IS_MASTER);
	if (begins == BIT(WITHHOLDS_VOTE) &&
	    e->detail.reason == QD_EVENT_REASON(QD_REASON_MASTER_WINS))
		begins = 0; /* with master_wins, it is normal that only the master votes */
	if (begins == BIT(IS_UNRESPONSIVE) && condition_is(c, IS_OFF))
		begins = 0;
	for (int i = 0; i < CONDITIONS; i++) {
		if ((begins | ends) & BIT(i))
			condition_set(c, (enum condition)i, begins & BIT(i),
				      i == IS_UNRESPONSIVE && begins
					      ? timeline_event_start_ms(event)
					      : event->at_ms);
	}
	if (e->writer == node && !condition_is(c, IS_OFF))
		apply_own_event(c, e, event->at_ms);
}

/* ---- The state at the end of the timeline ---- */

#define add(text, ...) qd_text_add(text, SUMMARY_LEN, __VA_ARGS__)

static const char *const texts[CONDITIONS] = {
	[IS_QUORATE] = "is quorate",
	[IS_INQUORATE] = "runs, but is not quorate",
	[IS_UNRESPONSIVE] = "gives no sign of life",
	[IS_OFF] = "is off, or its qdiskd is stopped",
	[LACKS_COROSYNC] =
		"cannot tell whether it is quorate, because its corosync does not answer",
	[FAILS_HEURISTIC] = "still fails a heuristic",
	[LACKS_DISK] = "cannot use the quorum disk",
	[HAS_SLOW_DISK] = "finds the quorum disk slow",
	[WITHHOLDS_VOTE] = "gives no votes of the quorum disk",
	[IS_NOT_FENCED] = "could not be fenced",
};

static bool is_healthy(const struct conditions *c)
{
	return (c->now & ~(1u << IS_MASTER)) == 1u << IS_QUORATE;
}

/*
 * Apply the node's last heartbeat, which is usually newer than its last event. `newest_ms` is the
 * time of the newest heartbeat of any node.
 */
static void apply_heartbeat(struct conditions *c, const struct timeline_node *node,
			    uint64_t newest_ms)
{
	if (!node->last_heartbeat_ms || condition_is(c, IS_OFF) || condition_is(c, IS_UNRESPONSIVE))
		return;
	if (node->clock_known && node->last_heartbeat_ms + STALE_HEARTBEAT_MS < newest_ms) {
		condition_set(c, IS_UNRESPONSIVE, true, node->last_heartbeat_ms);
		return;
	}
	condition_set(c, FAILS_HEURISTIC, node->score_low, 0);
	condition_set(c, WITHHOLDS_VOTE, node->vote_withdrawn, 0);
	if (node->last_heartbeat_ms > c->since_ms[LACKS_DISK] + 2000)
		condition_set(c, LACKS_DISK, false, 0); /* recovery does not always log an event */
}

/* ---- Formatting ---- */

/* Append a time between two texts, with the date unless it is today. Do nothing if `at_ms` is 0. */
static void time_add(char text[SUMMARY_LEN], const char *before, uint64_t at_ms, uint64_t now_ms,
		     const char *behind)
{
	char day[TOOL_TIME_LEN], today[TOOL_TIME_LEN], at[TOOL_TIME_LEN];
	bool same = strcmp(tool_time("%F", at_ms, day), tool_time("%F", now_ms, today)) == 0;

	if (at_ms)
		add(text, "%s%s%s", before,
		    tool_time(same ? "%H:%M:%S" : "%-d %B, %H:%M:%S", at_ms, at), behind);
}

static void node_add(char text[SUMMARY_LEN], const struct conditions *c, const char *name,
		     uint64_t now_ms)
{
	const char *joint = condition_is(c, IS_QUORATE) ? ", but" : ", and";

	add(text, "%s%s", name,
	    c->now & ((1u << IS_MASTER) - 1) ? "" : " has not told whether it is quorate");
	for (int i = 0; i < CONDITIONS; i++) {
		if (i == IS_MASTER || !condition_is(c, (enum condition)i))
			continue;
		add(text, "%s %s", i < IS_MASTER ? "" : joint, texts[i]);
		if (i != IS_QUORATE)
			time_add(text, " (since ", c->since_ms[i], now_ms, ")");
		joint = i > IS_MASTER ? " and" : joint;
	}
	add(text, ".\n");
}

/* ---- The summary ---- */

/* Apply all events. Return the time since which all nodes have been healthy, or 0 if one is not. */
static uint64_t replay(const struct timeline *s, struct conditions node[QD_NODE_MAX])
{
	uint64_t healthy_since_ms = 0;

	for (uint32_t i = 0; i < s->count; i++) {
		bool healthy = true;

		for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
			conditions_apply(&node[id - 1], id, &s->event[i]);
			healthy = healthy && (!node[id - 1].now || is_healthy(&node[id - 1]));
		}
		if (!healthy)
			healthy_since_ms = 0;
		else if (!healthy_since_ms)
			healthy_since_ms = s->event[i].at_ms;
	}
	return healthy_since_ms;
}

bool summary_format(const struct timeline *s, uint64_t now_ms, bool again, char text[SUMMARY_LEN])
{
	struct conditions node[QD_NODE_MAX] = { { .now = 0 } };
	uint64_t healthy_since_ms = replay(s, node), newest_ms = 0;
	qd_mask healthy = 0, unhealthy = 0;
	char names[TIMELINE_NAMES_LEN];
	bool stale;

	text[0] = '\0';
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		if (s->node[i].clock_known && s->node[i].last_heartbeat_ms > newest_ms)
			newest_ms = s->node[i].last_heartbeat_ms;
	}
	stale = newest_ms && newest_ms + STALE_HEARTBEAT_MS < now_ms;
	if (stale)
		time_add(text, "No node has written to the quorum disk since ", newest_ms, now_ms,
			 ". This is how it stood then:\n");
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (!timeline_mentions_node(s, id))
			continue;
		apply_heartbeat(&node[id - 1], &s->node[id - 1], newest_ms);
		if (is_healthy(&node[id - 1])) {
			healthy |= qd_bit(id);
			continue;
		}
		node_add(text, &node[id - 1], timeline_node_name(s, id, names), now_ms);
		unhealthy |= qd_bit(id);
	}
	if (healthy) {
		add(text, unhealthy ? "All is well elsewhere"
			  : again   ? "All is well again"
				    : "All is well");
		time_add(text, " since ", unhealthy ? 0 : healthy_since_ms, now_ms, "");
		add(text, ": %s %s quorate.\n", timeline_node_names(s, healthy, names),
		    healthy & (healthy - 1) ? "are" : "is");
	}
	return !unhealthy && !stale;
}
