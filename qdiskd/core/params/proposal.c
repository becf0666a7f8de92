/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Propose valid timings in place of rejected ones.
 *
 * The timing constraints depend on each other, so correcting one value at a time leads from one
 * error to the next. This module builds complete candidates, runs the validation on each, and
 * describes the first one that passes. See qdisk(5), "Rejected timings".
 */
#include "internal.h"

/* The longest token timeout to propose. Its consensus timeout still fits into <totem>. */
#define TOKEN_MAX_MS 800000u

/* ---- Candidates ---- */

/* Return true if the validation accepts the candidate's timings. If `strict` is set, they must not
 * cause a warning either. */
static bool candidate_passes(const struct resolver *l, const struct proposal *c, bool strict)
{
	struct qd_cs_config cs_config = *l->cs_config;
	struct qd_params params;
	struct qd_findings findings;
	struct resolver trial = { .config = l->config,
				  .settings = c->settings,
				  .cs_config = &cs_config,
				  .params = &params,
				  .findings = &findings };

	cs_config.token_ms = c->token_ms;
	cs_config.consensus_ms = c->consensus_ms;
	cs_config.device_timeout_ms = c->device_timeout_ms;
	cs_config.device_sync_timeout_ms = c->sync_timeout_ms;
	return resolve_all(&trial) && !trial.timing_error && !(strict && trial.timing_warning);
}

static struct proposal candidate_unchanged(const struct resolver *l)
{
	return (struct proposal){ .settings = l->settings,
				  .token_ms = l->params->token_ms,
				  .consensus_ms = l->params->consensus_ms };
}

static struct qd_timings candidate_timings(const struct resolver *l, const struct proposal *c)
{
	if (l->cs_config->frozen_timings.interval_ms)
		return l->cs_config->frozen_timings;
	return timings_from_settings(&c->settings, c->token_ms, c->consensus_ms);
}

/* Adapt the consensus timeout to the candidate's token timeout. It adds to every failover, so a
 * value that the administrator has chosen stays unless it is too short; see resolve_totem(). Any
 * other value becomes the default of the file that defines the nodes. */
static void candidate_set_consensus(const struct resolver *l, struct proposal *c)
{
	const struct qd_params *p = l->params;
	const bool like_cman = !l->config->corosync_conf_only && l->config->node_count;
	const bool chosen = like_cman ? c->settings.consensus_ms != QD_UNSET
				      : p->consensus_ms != qd_default_consensus_ms(p->token_ms);

	if (chosen && (p->node_count <= 2 || c->consensus_ms >= c->token_ms))
		return;
	c->settings.consensus_ms = QD_UNSET;
	c->consensus_ms = like_cman ? qd_cman_consensus_ms(c->token_ms, p->node_count)
				    : qd_default_consensus_ms(c->token_ms);
}

/* Change the token timeout. A cluster.conf gets the value too if it sets the token, or if
 * corosync.conf can be generated from it. */
static void candidate_set_token(const struct resolver *l, struct proposal *c, uint32_t token_ms)
{
	if (token_ms == c->token_ms)
		return;
	c->token_ms = token_ms;
	candidate_set_consensus(l, c);
	if (l->config->corosync_conf_only)
		return;
	if (l->config->node_count || c->settings.token_ms != QD_UNSET)
		c->settings.token_ms = c->token_ms;
}

/* Derive the values that depend on the candidate's timings and token timeout. */
static void candidate_complete(const struct resolver *l, struct proposal *c)
{
	const struct qd_timings t = candidate_timings(l, c);
	const uint32_t path_ms = path_timeout_from_settings(l->config, &c->settings);

	c->device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&t);
	c->sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&t);
	if (path_ms && path_ms < c->token_ms)
		c->settings.path_timeout_ms = c->token_ms;
}

/* Try to change nothing but the dependent values. */
static bool try_same_timings(const struct resolver *l, bool strict, struct proposal *ret)
{
	*ret = candidate_unchanged(l);
	candidate_complete(l, ret);
	return candidate_passes(l, ret, strict);
}

/* Try to keep an explicit interval, with this tko and a token timeout that is long enough. */
static bool try_tko(const struct resolver *l, uint32_t tko, bool strict, struct proposal *ret)
{
	struct qd_timings t;
	uint64_t recovery_ms;

	*ret = candidate_unchanged(l);
	ret->settings.tko = tko;
	t = candidate_timings(l, ret);
	recovery_ms = qd_master_recovery_ms(&t);
	if (recovery_ms + t.interval_ms > TOKEN_MAX_MS)
		return false;
	if (recovery_ms >= ret->token_ms)
		candidate_set_token(l, ret, (uint32_t)recovery_ms + t.interval_ms);
	candidate_complete(l, ret);
	return candidate_passes(l, ret, strict);
}

/* Try the default timings for this token timeout. */
static bool try_defaults(const struct resolver *l, uint32_t token_ms, bool strict,
			 struct proposal *ret)
{
	struct timing_settings *s = &ret->settings;

	*ret = candidate_unchanged(l);
	s->interval_ms = s->tko = s->tko_up = s->upgrade_wait = s->master_wait = QD_UNSET;
	candidate_set_token(l, ret, token_ms);
	candidate_complete(l, ret);
	return candidate_passes(l, ret, strict);
}

/* The candidates that keep more of the administrator's choices come first. */
static bool search(const struct resolver *l, bool strict, struct proposal *ret)
{
	/* The current token, corosync's default, and the one with the shortest sync_timeout. */
	const uint32_t tokens_ms[] = { l->params->token_ms, 3000, 1500 };
	const uint32_t tko_tries = timings_are_explicit(&l->settings) ? 16 : 0;

	if (try_same_timings(l, strict, ret))
		return true;
	for (uint32_t i = 0; i < tko_tries; i++) {
		if (try_tko(l, l->params->timings.tko + i, strict, ret))
			return true;
	}

	/* While a CMAN node is running, the defaults would not take effect. */
	if (l->cs_config->frozen_timings.interval_ms)
		return false;
	for (size_t i = 0; i < sizeof(tokens_ms) / sizeof(tokens_ms[0]); i++) {
		if (try_defaults(l, tokens_ms[i], strict, ret))
			return true;
	}
	return false;
}

bool proposal_find(const struct resolver *l, struct proposal *ret)
{
	return search(l, /* strict */ true, ret) || search(l, /* strict */ false, ret);
}

/* ---- The text ---- */

/* A list of changes, grouped by file. */
struct change_list {
	char *text;
	const char *file; /* the file of the last change; "" before the first */
};

/* Append one change. `place` is an XML element or a key prefix, and QD_UNSET removes the setting. */
static void change_add(struct change_list *list, const char *place, const char *name,
		       uint32_t value, const char *unit)
{
	const bool xml = place[0] == '<';
	const char *file = xml ? "cluster.conf" : "corosync.conf";

	if (strcmp(file, list->file) != 0)
		qd_text_add(list->text, QD_FINDING_LEN, ". In %s: ", file);
	else
		qd_text_add(list->text, QD_FINDING_LEN, ", ");
	list->file = file;
	if (value == QD_UNSET)
		qd_text_add(list->text, QD_FINDING_LEN, "remove %s%s", place, name);
	else if (xml)
		qd_text_add(list->text, QD_FINDING_LEN, "%s%s=\"%u%s\"", place, name, value, unit);
	else
		qd_text_add(list->text, QD_FINDING_LEN, "%s%s: %u%s", place, name, value, unit);
}

static void settings_describe(const struct resolver *l, const struct timing_settings *to,
			      struct change_list *list)
{
	const struct timing_settings *from = &l->settings;
	const char *qdisk = l->config->corosync_conf_only ? "quorum.device.qdisk." : "<quorumd> ";
	const struct {
		const char *place, *name, *unit;
		uint32_t from, to;
	} rows[] = {
		{ qdisk, "interval", "ms", from->interval_ms, to->interval_ms },
		{ qdisk, "tko", "", from->tko, to->tko },
		{ qdisk, "tko_up", "", from->tko_up, to->tko_up },
		{ qdisk, "upgrade_wait", "", from->upgrade_wait, to->upgrade_wait },
		{ qdisk, "master_wait", "", from->master_wait, to->master_wait },
		{ qdisk, "path_timeout", "ms", from->path_timeout_ms, to->path_timeout_ms },
		{ "<totem> ", "token", "", from->token_ms, to->token_ms },
		{ "<totem> ", "consensus", "", from->consensus_ms, to->consensus_ms },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (rows[i].to != rows[i].from)
			change_add(list, rows[i].place, rows[i].name, rows[i].to, rows[i].unit);
	}
}

void proposal_describe(const struct resolver *l, const struct proposal *p,
		       char text[QD_FINDING_LEN])
{
	struct change_list list = { .text = text, .file = "" };

	qd_text_add(text, QD_FINDING_LEN, "For valid timings, apply all of this on every node");
	settings_describe(l, &p->settings, &list);
	if (p->token_ms != l->params->token_ms) {
		change_add(&list, "totem.", "token", p->token_ms, "");
		if (l->params->node_count > 2) /* otherwise corosync would add to the token */
			change_add(&list, "totem.", "token_coefficient", 0, "");
	}
	if (p->consensus_ms != l->params->consensus_ms)
		change_add(&list, "totem.", "consensus", p->consensus_ms, "");
	change_add(&list, "quorum.device.", "timeout", p->device_timeout_ms, "");
	change_add(&list, "quorum.device.", "sync_timeout", p->sync_timeout_ms, "");
}
