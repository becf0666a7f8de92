/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Log problems that would otherwise go unnoticed until the next failure: a corosync member that
 * writes no heartbeats, a quorum disk that stays unavailable, and nodes whose settings differ.
 */
#include "monitor_cluster.h"

#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "system/log.h"

/* How long each problem must persist before it is logged. */
#define ABSENT_MS      30000u /* longer than a start takes */
#define UNAVAILABLE_MS 60000u /* longer than a path failover takes */
#define DIFFER_MS      10000u /* longer than a reload on all nodes takes */
#define REPEAT_MS      3600000u

/*
 * Track a condition, which holds at present if `now` is true. Return true if it should be logged:
 * once it has persisted for `limit_ms`, and then once an hour.
 */
static bool should_log(struct persistent_condition *l, bool now, uint32_t limit_ms, uint64_t now_ms)
{
	if (!now) {
		*l = (struct persistent_condition){ 0 };
		return false;
	}
	if (!l->since_ms)
		l->since_ms = now_ms;
	if (now_ms - l->since_ms < limit_ms)
		return false; /* the condition may still be transient */
	if (l->logged_ms && now_ms - l->logged_ms < REPEAT_MS)
		return false; /* it has been logged recently */
	l->logged_ms = now_ms;
	return true;
}

/* Return the members that are not up on the disk. Only the master does, to avoid duplicates. */
static qd_mask absent_members(const struct qd_state *state)
{
	if (state->role != QD_STATE_MASTER || !state->cs.connected || state->cs.syncing)
		return 0;
	return state->cs.members & state->params.nodes & ~state->up &
	       ~qd_bit(state->params.node_id);
}

/* ---- Nodes whose settings differ ---- */

/*
 * Each daemon sends its effective values to its peers in this order. It adds 1 to each value, so
 * that 0 means "not reported". Append new values at the end, for compatibility between versions.
 */
static const char *const value_name[] = {
	"token",	"votes",	"expected_votes", "interval",	       "tko",
	"tko_up",	"upgrade_wait", "master_wait",	  "path_timeout",      "timeout",
	"sync_timeout", "min_score",	"heuristics",	  "master_wins",       "reboot",
	"allow_kill",	"outage_mode",	"fencing",	  "fence=poison_pill",
};
#define VALUES (sizeof(value_name) / sizeof(value_name[0]))

static struct cs_values values_of(const struct qd_params *p)
{
	struct cs_values v = { { p->token_ms, p->votes, p->expected, p->timings.interval_ms,
				 p->timings.tko, p->timings.tko_up, p->timings.upgrade_wait,
				 p->timings.master_wait, (uint32_t)p->path_timeout_ms,
				 p->device_timeout_ms, p->sync_timeout_ms, p->min_score,
				 p->heuristic_count, p->master_wins, p->reboot, p->allow_kill,
				 p->outage_mode, p->fencing, p->poison_pill } };

	for (unsigned i = 0; i < VALUES; i++)
		v.value[i]++;
	return v;
}

void values_differ(const struct cs_values reported[QD_NODE_MAX], uint32_t self_id,
		   const struct qd_cs_config *names, char *text, size_t size)
{
	text[0] = '\0';
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		for (unsigned i = 0; i < VALUES; i++) {
			const uint32_t local = reported[self_id - 1].value[i],
				       remote = reported[id - 1].value[i];

			if (local && remote && remote != local)
				qd_text_add(text, size, "%s%s %u here, %u on node %s",
					    text[0] ? "; " : "", value_name[i], local - 1,
					    remote - 1, QD_NODE_TEXT(names, id));
		}
	}
}

static void values_check(struct daemon *d, uint64_t now_ms)
{
	const struct cs_values local = values_of(&d->params);
	struct cs_values reported[QD_NODE_MAX];
	char text[sizeof(d->snapshot.differs)] = "";
	bool same;

	cs_values(d->cs, d->params.node_id, &local, reported);
	values_differ(reported, d->params.node_id, &d->cs_config, text, sizeof(text));
	same = strcmp(text, d->snapshot.differs) == 0;
	memcpy(d->snapshot.differs, text, sizeof(text));
	if (should_log(&d->cluster_monitor.differs, text[0] && same, DIFFER_MS, now_ms))
		log_line(LOG_WARNING,
			 "settings differ between nodes: %s. Load the same configuration on "
			 "all nodes",
			 text);
}

void cluster_monitor_check(struct daemon *d, const struct qd_state *state, uint64_t now_ms)
{
	const uint64_t heartbeat_age_ms =
		now_ms -
		(state->liveness.last_write_ms ? state->liveness.last_write_ms : d->start_ms);
	const qd_mask absent = absent_members(state);

	values_check(d, now_ms);
	for_each_node (id, state->params.nodes) {
		struct persistent_condition *l = &d->cluster_monitor.absent[id - 1];
		const bool reported = l->logged_ms;

		if (should_log(l, qd_has(absent, id), ABSENT_MS, now_ms))
			log_line(
				LOG_WARNING,
				"node %s is a corosync member but has not been active on the quorum "
				"disk for %llu s, so it cannot take over if other nodes fail. Run "
				"'systemctl status qdiskd' on that node",
				QD_NODE_TEXT(&d->cs_config, id),
				(unsigned long long)((now_ms - l->since_ms) / 1000));
		else if (reported && !l->logged_ms && qd_has(state->up, id))
			log_line(LOG_NOTICE, "node %s is active on the quorum disk again",
				 QD_NODE_TEXT(&d->cs_config, id));
	}
	if (should_log(&d->cluster_monitor.disk_unavailable, heartbeat_age_ms >= UNAVAILABLE_MS, 0,
		       now_ms))
		log_line(LOG_ERR,
			 "quorum disk %s has not been writable for %llu s; check the "
			 "storage. If the disk is permanently lost, label a replacement with "
			 "'mkqdisk -c DEVICE -l %s', then run 'systemctl restart qdiskd' on "
			 "each node",
			 d->disk.path, (unsigned long long)(heartbeat_age_ms / 1000),
			 d->disk.label.name);
}
