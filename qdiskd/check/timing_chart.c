/* SPDX-License-Identifier: BSD-3-Clause */
/* Draw the chart of worst-case timings. The interface is in qdiskd/check/config_check.h. */
#include "config_check.h"

#include <stdio.h>
#include <string.h>

#define COLUMNS	   60u
#define EVENTS_MAX 4u

/* A marker on a bar. Markers are numbered by their position in the list, from 1. A list ends after
 * EVENTS_MAX entries, or at one whose text is NULL. */
struct event {
	uint64_t at_ms;
	const char *words;
};

struct chart {
	const char *prefix;
	char *text;
	uint64_t longest_ms; /* the time that corresponds to the full width of the chart */
};

static void put(struct chart *d, const char *line)
{
	qd_text_add(d->text, CHECK_CHART_BYTES, "%s%s\n", d->prefix, line);
}

static uint64_t last_of(const struct event *events)
{
	uint64_t last_ms = 0;

	for (unsigned i = 0; i < EVENTS_MAX && events[i].words; i++)
		last_ms = events[i].at_ms > last_ms ? events[i].at_ms : last_ms;
	return last_ms;
}

/* Draw the bar for one failure, such as "node fails  |-----1-------2", and then its legend. */
static void draw_case(struct chart *d, const char *name, const struct event *events)
{
	size_t end = (size_t)(last_of(events) * COLUMNS / d->longest_ms);
	char bar[COLUMNS + 2], line[160];

	memset(bar, '-', end + 1);
	bar[end + 1] = '\0';
	for (unsigned i = 0; i < EVENTS_MAX && events[i].words; i++) {
		size_t at = (size_t)(events[i].at_ms * COLUMNS / d->longest_ms);

		while (at > 0 && bar[at] != '-')
			at--; /* the column is taken, so use the nearest free one to the left */
		bar[at] = (char)('1' + i);
	}
	(void)snprintf(line, sizeof(line), "%-15s |%s", name, bar);
	put(d, line);
	for (unsigned i = 0; i < EVENTS_MAX && events[i].words; i++) {
		(void)snprintf(line, sizeof(line), "%-15s  %u %6llu ms  %s", "", i + 1,
			       (unsigned long long)events[i].at_ms, events[i].words);
		put(d, line);
	}
}

/* Describe what happens to a node whose disk path hangs. The result is a static string or
 * `buffer`. */
static const char *path_hang_text(const struct qd_params *p, char *buffer, size_t size)
{
	if (p->path_timeout_ms == 0)
		return "the node is declared dead and fenced";
	if (p->path_timeout_ms == UINT64_MAX)
		return "the node times out, but is not fenced";
	(void)snprintf(buffer, size, "the node times out; fenced at path_timeout (%llu s)",
		       (unsigned long long)(p->path_timeout_ms / 1000));
	return buffer;
}

/* Return the time from a node's death until it is declared dead. */
static uint64_t verdict_ms(const struct qd_params *p)
{
	const uint64_t silent_ms = p->eviction_timeout_ms + 2 * (uint64_t)p->timings.interval_ms;
	const uint64_t membership_ms = (uint64_t)p->token_ms + p->consensus_ms;

	return p->waits_for_corosync && membership_ms > silent_ms ? membership_ms : silent_ms;
}

/* Return the time from a node's death until corosync has dropped it. */
static uint64_t dropped_ms(const struct qd_params *p)
{
	const uint32_t short_ms = qd_short_consensus_ms(p);

	return (uint64_t)p->token_ms + (short_ms ? short_ms : p->consensus_ms);
}

struct check_delays check_delays_of(const struct qd_params *p)
{
	return (struct check_delays){
		.node_ms = verdict_ms(p) > dropped_ms(p) ? verdict_ms(p) : dropped_ms(p),
		.partition_ms = (uint64_t)p->token_ms + p->consensus_ms + p->timings.interval_ms,
		.race_ms = p->node_count == 2 ? p->post_fail_ms + 2 * qd_race_round_ms(p) : 0,
		.path_ms = p->path_timeout_ms ? p->path_timeout_ms : verdict_ms(p),
	};
}

void check_timing_chart(const struct qd_params *p, const char *prefix, char text[CHECK_CHART_BYTES])
{
	const struct qd_timings *t = &p->timings;
	uint64_t interval_ms = t->interval_ms,
		 membership_ms = (uint64_t)p->token_ms + p->consensus_ms;
	uint64_t failure_ms = verdict_ms(p),
		 master_ms = (uint64_t)(t->tko + t->master_wait + 4) * interval_ms;
	const uint64_t death_ms = dropped_ms(p);
	char buffer[80];
	const struct event node[EVENTS_MAX] = {
		{ failure_ms, "the node is evicted, and fencing begins" },
		{ death_ms, "corosync forms the new membership" },
	};
	const struct event replaced = { master_ms, "a new master has taken over at the latest" };
	const struct event dropped = { death_ms, "corosync forms the new membership" };
	const struct event master[EVENTS_MAX] = {
		{ failure_ms, "the master is declared dead, and fencing begins" },
		master_ms <= death_ms ? replaced : dropped,
		master_ms <= death_ms ? dropped : replaced,
	};
	const struct event split[EVENTS_MAX] = {
		{ membership_ms, "corosync forms a membership in each partition" },
		{ membership_ms + interval_ms, "the quorum disk's vote goes to one partition" },
		{ membership_ms + p->sync_timeout_ms,
		  "corosync stops waiting for the vote (sync_timeout)" },
	};
	const struct event hang[EVENTS_MAX] = {
		{ (t->tko - 2) * interval_ms, "a shorter hang has no effect on quorum" },
		{ qd_withdraw_timeout_ms(t), "the node withdraws its vote (withdraw_timeout)" },
		{ (t->tko + 2) * interval_ms, path_hang_text(p, buffer, sizeof(buffer)) },
	};
	const struct event stall[EVENTS_MAX] = {
		{ p->eviction_timeout_ms > interval_ms ? p->eviction_timeout_ms - interval_ms : 0,
		  "a shorter stall does not cause an eviction" },
	};
	const struct event router[EVENTS_MAX] = {
		{ p->score_stable_ms, "the node steps down if a peer's score is sufficient" },
		{ 2 * (uint64_t)p->score_stable_ms, "the node then reboots, if reboot is enabled" },
	};
	const struct {
		const char *name;
		const struct event *events;
	} cases[] = {
		{ "node fails", node },	    { "master fails", master }, { "network splits", split },
		{ "disk I/O hangs", hang }, { "node stalls", stall },	{ "score too low", router },
	};
	const size_t count = sizeof(cases) / sizeof(cases[0]) - (p->heuristic_count == 0);
	struct chart d = { .prefix = prefix, .text = text, .longest_ms = 1 };

	text[0] = '\0';
	for (size_t i = 0; i < count; i++)
		d.longest_ms = last_of(cases[i].events) > d.longest_ms ? last_of(cases[i].events)
								       : d.longest_ms;
	put(&d, "Calculated worst cases, in milliseconds after the failure:");
	for (size_t i = 0; i < count; i++)
		draw_case(&d, cases[i].name, cases[i].events);
}
