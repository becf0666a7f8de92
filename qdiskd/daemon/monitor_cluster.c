/* SPDX-License-Identifier: BSD-3-Clause */
/* Exchange values with the peers, and find the settings in which the nodes differ. */
#include "monitor_cluster.h"

#include "core/params/setting_table.h"
#include "daemon.h"
#include "window_reason.h"

/*
 * Each daemon sends the effective values that must agree, at their positions in the table of settings.
 * It adds 1 to each value, so that 0 means "not reported".
 */
#define OLD_VALUES 20 /* qdisk 1.0.0 sends only this many */

static struct cs_values values_of(const struct qd_params *p)
{
	struct cs_values v = { 0 };

	for_each_setting (r, NULL) {
		if (r->must_agree)
			v.value[r->position] = setting_get(r, p) + 1;
	}
	return v;
}

/* The reverse of values_of(). What was not reported is 0. */
static struct qd_params params_of(const struct cs_values *v)
{
	struct qd_params p = { 0 };

	for_each_setting (r, NULL) {
		if (r->must_agree && v->value[r->position])
			setting_put(r, v->value[r->position] - 1, &p);
	}
	return p;
}

static void value_add(char *text, size_t size, uint32_t value)
{
	if (value == QD_NEVER)
		qd_text_add(text, size, " never");
	else
		qd_text_add(text, size, " %u", value);
}

void values_differ(const struct cs_values reported[QD_NODE_MAX], uint32_t self_id,
		   const struct qd_cs_config *names, char *text, size_t size)
{
	text[0] = '\0';
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (!reported[id - 1].value[0])
			continue;
		for_each_setting (r, NULL) {
			const uint32_t local = reported[self_id - 1].value[r->position],
				       remote = reported[id - 1].value[r->position];

			if (!r->must_agree || !local || !remote || remote == local)
				continue;
			qd_text_add(text, size, "%s%s", text[0] ? "; " : "", r->name);
			value_add(text, size, local - 1);
			qd_text_add(text, size, " here,");
			value_add(text, size, remote - 1);
			qd_text_add(text, size, " on node %s", QD_NODE_TEXT(names, id));
		}
	}
}

static struct qd_race_timings race_timings_of(const struct cs_values *v)
{
	const struct qd_params p = params_of(v);

	return (struct qd_race_timings){
		.fence_delay_ms = p.fence_delay_ms,
		.post_fail_ms = p.post_fail_ms,
		.token_ms = p.token_ms,
		.interval_ms = p.timings.interval_ms,
		.heartbeat_timeout_ms = p.timings.interval_ms * p.timings.tko,
		.separation_ms = p.token_ms + p.consensus_ms,
	};
}

/* Sum up what these nodes have reported about the race to fence, and about their storage. */
static struct qd_announced announced_by(qd_mask nodes, const struct cs_values reported[QD_NODE_MAX])
{
	struct qd_announced announced = { 0 };

	for_each_node (id, nodes) {
		const struct cs_values *v = &reported[id - 1];

		if (!v->value[0])
			continue;
		announced.nodes |= qd_bit(id);
		if (v->storage == QD_STORAGE_HANGS || v->storage == QD_STORAGE_FAILS)
			announced.storage_lost |= qd_bit(id);
		if (v->storage == QD_STORAGE_FAILS)
			announced.storage_fails |= qd_bit(id);
		if (v->value[OLD_VALUES])
			qd_race_timings_raise(&announced.longest, race_timings_of(v));
		else
			announced.old |= qd_bit(id);
	}
	return announced;
}

void values_check(struct daemon *d)
{
	struct cs_values local = values_of(&d->params), reported[QD_NODE_MAX];

	window_reason_offer(d, &local);
	local.storage = d->storage_monitor.state;
	cs_values(d->cs, d->params.node_id, &local, reported);
	values_differ(reported, d->params.node_id, &d->cs_config, d->snapshot.differs,
		      sizeof(d->snapshot.differs));
	d->cluster_monitor.announced = announced_by(d->params.nodes, reported);
	window_reason_learn(d, reported);
}
