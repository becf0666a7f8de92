/*
 * Log problems that would otherwise go unnoticed until the next failure: a corosync member that
 * writes no heartbeats, a quorum disk that stays unavailable, and nodes whose settings differ.
 */
#include <string.h>
#include <syslog.h>

#include "daemon.h"

/* How long each problem must persist before it is logged. */
#define ABSENT_MS 30000u /* longer than a start takes */
#define DEAD_MS	  60000u /* longer than a path failover takes */
#define DIFFER_MS 10000u /* longer than a reload on all nodes takes */
#define AGAIN_MS  3600000u

/*
 * Track a condition, which holds at present if `now` is true. Return true if it should be logged:
 * once it has persisted for `limit_ms`, and then once an hour.
 */
static bool lasts(struct lasting *l, bool now, uint32_t limit_ms, uint64_t now_ms)
{
	if (!now)
		*l = (struct lasting){ 0 };
	else if (!l->since_ms)
		l->since_ms = now_ms;
	if (!now || now_ms - l->since_ms < limit_ms || (l->said_ms && now_ms - l->said_ms < AGAIN_MS))
		return false;
	l->said_ms = now_ms;
	return true;
}

/* Return the members that are not up on the disk. Only the master does, to avoid duplicates. */
static qd_mask absent_members(const struct qd_state *state)
{
	if (state->role != QD_STATE_MASTER || !state->cs.connected || state->cs.in_sync)
		return 0;
	return state->cs.members & state->p.nodes & ~state->up & ~qd_bit(state->p.node_id);
}

/* ---- Nodes whose settings differ ---- */

/*
 * Each daemon sends its effective values to its peers in this order. It adds 1 to each value, so
 * that 0 means "not reported". Append new values at the end, for compatibility between versions.
 */
static const char *const value_name[] = {
	"token",	"votes",       "expected_votes", "interval",   "tko",	       "tko_up",
	"upgrade_wait", "master_wait", "path_timeout",	 "timeout",    "sync_timeout", "min_score",
	"heuristics",	"master_wins", "reboot",	 "allow_kill", "without_disk", "fencing",
	"fence=lun",
};
#define VALUES (sizeof(value_name) / sizeof(value_name[0]))

static struct cs_values values_of(const struct qd_params *p)
{
	struct cs_values v = { { p->token_ms, p->votes, p->expected, p->t.interval_ms, p->t.tko,
				 p->t.tko_up, p->t.upgrade_wait, p->t.master_wait,
				 (uint32_t)p->path_ms, p->v_ms, p->y_ms, p->min_score,
				 p->heuristic_count, p->master_wins, p->reboot, p->allow_kill, p->without_disk,
				 p->fencing, p->fence_lun } };

	for (unsigned i = 0; i < VALUES; i++)
		v.value[i]++;
	return v;
}

void values_differ(const struct cs_values told[QD_NODE_MAX], uint32_t me, char *text, size_t size)
{
	text[0] = '\0';
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		for (unsigned i = 0; i < VALUES; i++) {
			const uint32_t mine = told[me - 1].value[i], its = told[id - 1].value[i];

			if (mine && its && its != mine)
				qd_text_add(text, size, "%s%s %u here, %u on node %u",
					    text[0] ? "; " : "", value_name[i], mine - 1, its - 1,
					    id);
		}
	}
}

static void values_look(struct daemon *d, uint64_t now_ms)
{
	const struct cs_values mine = values_of(&d->params);
	struct cs_values told[QD_NODE_MAX];
	char text[sizeof(d->snapshot.differs)] = "";
	bool same;

	cs_values(d->cs, d->params.node_id, &mine, told);
	values_differ(told, d->params.node_id, text, sizeof(text));
	same = strcmp(text, d->snapshot.differs) == 0;
	memcpy(d->snapshot.differs, text, sizeof(text));
	if (lasts(&d->differs, text[0] && same, DIFFER_MS, now_ms))
		log_line(LOG_WARNING, "the nodes run with different values: %s", text);
}

void missing_look(struct daemon *d, const struct qd_state *state, uint64_t now_ms)
{
	const uint64_t dead_ms = now_ms - (state->alive.seen_ms ? state->alive.seen_ms : d->start_ms);
	const qd_mask absent = absent_members(state);

	values_look(d, now_ms);
	for_each_node(id, state->p.nodes) {
		struct lasting *l = &d->absent[id - 1];
		const bool told = l->said_ms;

		if (lasts(l, qd_has(absent, id), ABSENT_MS, now_ms))
			log_line(LOG_WARNING,
				 "node %u (%s) is in corosync's ring, but has not been on the quorum disk for %llu s: "
				 "it cannot take over when others die; on that node: systemctl status qdiskd",
				 id, daemon_node_name(d, id), (unsigned long long)((now_ms - l->since_ms) / 1000));
		else if (told && !l->said_ms && qd_has(state->up, id))
			log_line(LOG_NOTICE, "node %u (%s) is on the quorum disk again", id,
				 daemon_node_name(d, id));
	}
	if (lasts(&d->dead, dead_ms >= DEAD_MS, 0, now_ms))
		log_line(LOG_ERR,
			 "quorum disk %s has taken no write for %llu s; if it is lost for good: "
			 "mkqdisk -c DEVICE -l %s, on another one, then systemctl restart qdiskd on each node",
			 d->lun.path, (unsigned long long)(dead_ms / 1000), d->lun.label.name);
}
