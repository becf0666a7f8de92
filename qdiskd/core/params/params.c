/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derive the effective parameters from the configuration and from corosync's values, and check the
 * timing constraints between them. See doc/protocol.txt, "Timeouts".
 *
 * For two nodes and a token timeout of 3000 ms, the defaults are: interval 200 ms, tko 32, tko_up
 * 2, upgrade_wait 2, master_wait 3, device_timeout 6200 ms and sync_timeout 3000 ms. The following
 * examples use these values, and give the milliseconds since the master's last heartbeat.
 *
 * If the master loses power:
 *
 *	2200	The election of a successor begins. The winner waits.
 *	6200	eviction_timeout has passed, but the master is still a member.
 *	6600	Corosync forms the new membership. The master is declared dead, and fencing begins.
 *		The successor becomes master, and the membership is quorate.
 *
 * If only the master's path to the quorum disk hangs:
 *
 *	1550	The master reports the failure over corosync, so it is not declared dead.
 *	6200	withdraw_timeout: it withdraws its vote. If its daemon had died, the vote would
 *		expire now instead (the constraint device-timeout-max).
 *	6400	heartbeat_timeout: it begins a new incarnation, and its peers may replace it.
 */
#include "internal.h"
#include "qd_score.h"
#include "setting_table.h"

/* ---- Defaults ---- */

#define DEFAULT_INTERVAL_MIN_MS 100u
/* The default tko if the token is a multiple of 150 ms, from 1500 ms up. */
#define DEFAULT_TKO_TYPICAL 32u
#define DEFAULT_TKO_MAX	    35u /* the largest default tko for any token */

static uint32_t or_default(uint32_t value, uint32_t otherwise)
{
	return value == QD_UNSET ? otherwise : value;
}

static struct timing_settings settings_of(const struct qd_config *c)
{
	return (struct timing_settings){ .interval_ms = c->interval_ms,
					 .tko = c->tko,
					 .tko_up = c->tko_up,
					 .upgrade_wait = c->upgrade_wait,
					 .master_wait = c->master_wait,
					 .path_timeout_ms = c->path_timeout_ms,
					 .token_ms = c->token_ms,
					 .consensus_ms = c->totem.consensus };
}

bool timings_are_explicit(const struct timing_settings *s)
{
	return s->interval_ms != QD_UNSET || s->tko != QD_UNSET;
}

/* Choose tko so that heartbeat_timeout is slightly shorter than the time that corosync needs to
 * form a new membership after a node has died, which is token + consensus.
 *
 * There are two limits. heartbeat_timeout stays longer than the token timeout, so that a silent node
 * can be declared dead before it. And a consensus timeout above corosync's default is not followed,
 * because that would only prolong the waits for a dead daemon's vote. */
static uint32_t default_tko(uint32_t token_ms, uint32_t consensus_ms, uint32_t interval_ms)
{
	const uint32_t default_ms = qd_default_consensus_ms(token_ms);
	const uint32_t membership_ms =
		token_ms + (consensus_ms < default_ms ? consensus_ms : default_ms);
	const uint32_t least = larger(token_ms / interval_ms + 2, 8);

	return larger(membership_ms / interval_ms, least + 1) - 1;
}

struct qd_timings timings_from_settings(const struct timing_settings *s, uint32_t token_ms,
					uint32_t consensus_ms)
{
	struct qd_timings t = { 0 };
	bool default_times = s->interval_ms == QD_UNSET && s->tko == QD_UNSET;

	if (default_times) {
		t.interval_ms = larger(token_ms / 15 / 10 * 10, DEFAULT_INTERVAL_MIN_MS);
		t.tko = default_tko(token_ms, consensus_ms, t.interval_ms);
	} else {
		t.interval_ms = or_default(s->interval_ms, 1000);
		t.tko = s->tko;
		if (t.tko == QD_UNSET)
			t.tko = t.interval_ms && token_ms > t.interval_ms
					? (token_ms - t.interval_ms) / (2 * t.interval_ms)
					: 0;
		if (s->tko == QD_UNSET && t.tko < 4)
			t.tko = 4;
	}
	t.tko_up = or_default(s->tko_up, larger(2, default_times ? 2 : t.tko / 3));
	t.upgrade_wait = or_default(s->upgrade_wait, 2);
	t.master_wait =
		or_default(s->master_wait, larger(default_times ? 3 : t.tko / 2, t.tko_up + 1));
	return t;
}

struct qd_timings resolve_timings(const struct qd_config *config, uint32_t token_ms,
				  uint32_t consensus_ms)
{
	const struct timing_settings settings = settings_of(config);

	return timings_from_settings(&settings, token_ms, consensus_ms);
}

/* Return true if the timings satisfy the constraints device-timeout-max and sync-timeout-range. */
static bool device_times_fit(const struct qd_timings *t, const struct qd_cs_config *f)
{
	return f->device_timeout_ms <= qd_withdraw_timeout_ms(t) &&
	       f->device_sync_timeout_ms >= qd_min_sync_timeout_ms(t);
}

/*
 * Adapt default timings to the device_timeout and sync_timeout in corosync.conf.
 *
 * Changing the token or adding a node changes the default timings, while corosync.conf still has
 * the timeouts that matched the previous ones. Choosing the nearest interval that both timeouts
 * allow keeps that file valid, with any quorum disk. If both timeouts have corosync's default
 * values, they were not chosen for a quorum disk, and the timings are left alone.
 */
static void timings_fit_device(struct qd_timings *t, const struct qd_cs_config *f)
{
	const uint32_t device_timeout_ms = f->device_timeout_ms,
		       sync_timeout_ms = f->device_sync_timeout_ms,
		       step_ms = 10 * (DEFAULT_TKO_TYPICAL - 1);
	const uint32_t min_ms = (device_timeout_ms + step_ms - 1) / step_ms * 10;
	const uint32_t max_ms = (uint32_t)(sync_timeout_ms * (uint64_t)t->interval_ms /
					   qd_min_sync_timeout_ms(t) / 10 * 10);
	const bool written = device_timeout_ms != QD_DEVICE_TIMEOUT_DEFAULT_MS ||
			     sync_timeout_ms != QD_SYNC_TIMEOUT_DEFAULT_MS;
	/* With a short consensus timeout, the device's timeout may have been written for a smaller tko. */
	const uint32_t least_tko = f->consensus_ms < qd_default_consensus_ms(f->token_ms) &&
						   t->tko < DEFAULT_TKO_TYPICAL
					   ? t->tko
					   : DEFAULT_TKO_TYPICAL;
	struct qd_timings other = *t;

	if (device_times_fit(t, f) || max_ms < DEFAULT_INTERVAL_MIN_MS || !written)
		return;
	other.interval_ms = larger(t->interval_ms, min_ms);
	if (other.interval_ms > max_ms)
		other.interval_ms = max_ms;
	other.tko = larger(least_tko, device_timeout_ms / other.interval_ms + 1);
	if (other.tko > DEFAULT_TKO_MAX)
		/* device_timeout is too long for any default. check_device_times() reports that. */
		other.tko = DEFAULT_TKO_TYPICAL;
	else if (!device_times_fit(&other, f))
		return;
	*t = other;
}

/* ---- Timings ---- */

/* Return the buffer for a warning that recommends other timings. A proposal supersedes it. */
static char *timing_advice_next(struct resolver *l)
{
	l->timing_warning = true;
	l->overflow_text[0] = '\0';
	return l->proposal ? l->overflow_text : finding_next(l, QD_SEV_WARNING);
}

#define timing_advice(l, ...) qd_text_add(timing_advice_next(l), QD_FINDING_LEN, __VA_ARGS__)

static void check_range(struct resolver *l, const char *name, uint32_t value, uint32_t min,
			uint32_t max, const char *unit)
{
	if (value < min || value > max)
		finding_attribute_error(l, name, "value %u%s is not allowed; use %u to %u%s", value,
					unit, min, max, unit);
}

static void check_timings(struct resolver *l)
{
	const struct qd_timings *t = &l->params->timings;

	check_range(l, "interval", t->interval_ms, QD_INTERVAL_MS_MIN, QD_INTERVAL_MS_MAX, " ms");
	check_range(l, "tko", t->tko, QD_TKO_MIN, QD_CYCLES_MAX, "");
	check_range(l, "tko_up", t->tko_up, 1, QD_CYCLES_MAX, "");
	check_range(l, "upgrade_wait", t->upgrade_wait, 1, QD_CYCLES_MAX, "");
	check_range(l, "master_wait", t->master_wait, QD_MASTER_WAIT_MIN, QD_CYCLES_MAX, "");
	if (t->tko < 4)
		finding_warning(l, "Quorum disk TKO (%u) is too low!", t->tko);
}

/* Check the constraint recovery-within-token, which applies only to explicit timings: a master that
 * has timed out must be replaced before corosync notices a dead node. */
static void check_token(struct resolver *l)
{
	const struct qd_timings *t = &l->params->timings;
	uint64_t recovery_ms = qd_master_recovery_ms(t);

	if (!timings_are_explicit(&l->settings) || recovery_ms < l->params->token_ms)
		return;
	finding_error(l, "Quorum disk timings are too slow for configured token timeout");
	finding_error(l, " * Totem Token timeout: %ums", l->params->token_ms);
	finding_error(l, " * Min. Master recovery time: %llums", (unsigned long long)recovery_ms);
	if (l->proposal && l->proposal->token_ms < recovery_ms + t->interval_ms)
		return; /* the proposal shortens the timings instead */
	finding_error(l, "Please set token timeout to at least %llums",
		      (unsigned long long)(recovery_ms + t->interval_ms));
}

/* Return true if the successor of a silent master is elected before that master's heartbeat_timeout.
 * The election then ends at the token timeout. */
static bool elects_early(const struct qd_params *p)
{
	return p->eviction_timeout_ms < qd_heartbeat_timeout_ms(&p->timings);
}

/* Return the longest time for which votes are held while a dead master is replaced. The hold begins
 * with the election of the successor, shortly before the token timeout. It can last
 * until the master's heartbeat_timeout. The constraint device-timeout-min requires that the votes
 * do not expire meanwhile. */
static uint64_t held_ms(const struct qd_params *p)
{
	uint64_t interval_ms = p->timings.interval_ms,
		 heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&p->timings);
	uint64_t election_ms = (p->timings.master_wait + 4) * interval_ms;

	return elects_early(p) ? heartbeat_timeout_ms - p->token_ms + election_ms + interval_ms
			       : election_ms;
}

/* Warn if corosync may end the sync phase that follows a master's death before a successor can
 * vote. That cannot happen if the successor is elected by the token timeout. Otherwise the
 * election begins only at heartbeat_timeout. The default timings put that before the new membership,
 * but not if they were fitted to a device_timeout for a longer token. */
static void check_sync_outlasts_election(struct resolver *l)
{
	const struct qd_params *p = l->params;
	const uint64_t successor_ms =
		(uint64_t)p->timings.interval_ms * (p->timings.tko + p->timings.master_wait + 5);
	const uint64_t membership_ms = (uint64_t)p->token_ms + p->consensus_ms;
	const struct qd_timings for_token =
		timings_from_settings(&l->settings, p->token_ms, p->consensus_ms);

	if (elects_early(p) || p->eviction_timeout_ms <= p->token_ms ||
	    membership_ms + p->sync_timeout_ms >= successor_ms)
		return;
	if (p->device_timeout_ms > qd_withdraw_timeout_ms(&for_token))
		timing_advice(
			l,
			"corosync.conf: quorum.device.timeout: %u is too long for the token, so "
			"quorum may be lost briefly if the master dies; set it to %llu",
			p->device_timeout_ms,
			(unsigned long long)qd_withdraw_timeout_ms(&for_token));
	else
		timing_advice(
			l,
			"corosync.conf: quorum.device.sync_timeout: %u is too short, so quorum may be lost "
			"briefly if the master dies; set it to at least %llu",
			p->sync_timeout_ms, (unsigned long long)(successor_ms - membership_ms));
}

/* Check corosync's timeouts for the quorum device against the constraints device-timeout-max,
 * sync-timeout-range and device-timeout-min. */
static void check_device_times(struct resolver *l)
{
	const struct qd_params *p = l->params;
	uint64_t withdraw_timeout_ms = qd_withdraw_timeout_ms(&p->timings);
	uint64_t sync_ms = qd_min_sync_timeout_ms(&p->timings);

	if (p->device_timeout_ms > withdraw_timeout_ms)
		finding_error(l,
			      "corosync.conf: quorum.device.timeout: %u exceeds withdraw_timeout "
			      "(currently %llu ms), so a failed node's vote could count for too "
			      "long",
			      p->device_timeout_ms, (unsigned long long)withdraw_timeout_ms);
	if (p->sync_timeout_ms < sync_ms)
		finding_error(l,
			      "corosync.conf: quorum.device.sync_timeout: %u does not cover the "
			      "election of a master (currently %llu ms)",
			      p->sync_timeout_ms, (unsigned long long)sync_ms);
	else
		check_sync_outlasts_election(l);
	if (l->cs_config->sbd_watchdog_ms && p->sync_timeout_ms > l->cs_config->sbd_watchdog_ms)
		finding_error(l,
			      "corosync.conf: quorum.device.sync_timeout: %u exceeds sbd's "
			      "watchdog timeout (%u ms), so sbd could reset this node during a "
			      "membership change",
			      p->sync_timeout_ms, l->cs_config->sbd_watchdog_ms);
	if (held_ms(p) > p->device_timeout_ms)
		timing_advice(l,
			      "quorum may flap when the master fails: the takeover (master_wait "
			      "+ 4 intervals or more) can take %llu ms, but votes expire after "
			      "quorum.device.timeout (%u ms); increase that timeout, and tko if "
			      "necessary",
			      (unsigned long long)held_ms(p), p->device_timeout_ms);
}

/* ---- Timeouts for failure detection ---- */

/* The default path_timeout with cluster.conf. It covers a path failover with the longest finite default
 * timeout (iSCSI's replacement_timeout, 120 seconds), plus one SCSI command timeout (30 seconds). */
#define PATH_TIMEOUT_DEFAULT_MS 150000u

uint32_t qd_default_eviction_timeout_ms(const struct qd_params *p)
{
	const struct qd_timings *t = &p->timings;
	const uint32_t withdraw_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(t);
	uint32_t ms;

	/* Such a token timeout is too short to distinguish a dead node from a hanging path. */
	if (p->token_ms < qd_min_eviction_timeout_ms(t, t->interval_ms))
		return larger((uint32_t)qd_heartbeat_timeout_ms(t), p->token_ms);

	/* The timeout must have passed when corosync drops a dead node, so that fencing can begin at
	 * once. The peers notice the last sign of life up to an interval late, and corosync may have
	 * seen its token for the last time about an interval before the death. */
	ms = p->token_ms + p->consensus_ms - 2 * t->interval_ms;
	return larger(p->token_ms, ms < withdraw_timeout_ms ? ms : withdraw_timeout_ms);
}

/* Return eviction_timeout. With explicit timings it equals heartbeat_timeout, as in CMAN. */
static uint32_t eviction_timeout_ms(const struct resolver *l)
{
	if (timings_are_explicit(&l->settings))
		return (uint32_t)qd_heartbeat_timeout_ms(&l->params->timings);
	return qd_default_eviction_timeout_ms(l->params);
}

/* CMAN's users expect that a node without the disk is fenced. With explicit timings that happens at
 * tko expiry, unless they have set allow_kill="0" to keep unreliable storage from causing reboots.
 *
 * Other clusters are better off without a limit, because the node's services may not need that
 * storage. storage_timeout_ms covers those that do. */
uint32_t path_timeout_from_settings(const struct qd_config *c, const struct timing_settings *s)
{
	const bool at_tko_expiry = timings_are_explicit(s) && c->allow_kill != 0;

	if (c->corosync_conf_only)
		return or_default(s->path_timeout_ms, QD_NEVER);
	return or_default(s->path_timeout_ms, at_tko_expiry ? 0 : PATH_TIMEOUT_DEFAULT_MS);
}

bool qd_evicts_at_tko(const struct qd_config *config)
{
	const struct timing_settings settings = settings_of(config);

	return path_timeout_from_settings(config, &settings) == 0;
}

static uint64_t path_timeout_ms(struct resolver *l)
{
	uint32_t ms = path_timeout_from_settings(l->config, &l->settings);

	if (ms && ms < l->params->token_ms)
		finding_attribute_error(
			l, "path_timeout",
			"%u ms is shorter than the token timeout (%u ms); only 0 and "
			"\"never\" are exempt from this minimum",
			ms, l->params->token_ms);
	return ms == QD_NEVER ? UINT64_MAX : ms;
}

/* The winner of a network partition depends on the scores at the time when corosync forms the new
 * membership. Warn if this heuristic is too slow for its failure to be on the disk by then. */
static void check_heuristic_times(struct resolver *l, const struct qd_heuristic *h,
				  uint32_t interval_ms)
{
	const struct qd_params *p = l->params;
	uint64_t membership_ms = (uint64_t)p->token_ms + p->consensus_ms;
	uint64_t takeover_ms = qd_heuristic_down_ms(h, p) + 2 * (uint64_t)p->timings.interval_ms;

	if (takeover_ms > membership_ms)
		finding_warning(
			l,
			"heuristic %.100s: with interval %u ms, replacing a master on which it fails "
			"takes up to %llu ms, but corosync forms a new membership in %llu ms. In a "
			"network partition, the failing side may be quorate first. Reduce the "
			"heuristic's interval or tko",
			h->program, interval_ms, (unsigned long long)takeover_ms,
			(unsigned long long)membership_ms);
}

/* Return how far apart two nodes may notice the same failure. The run that brings a heuristic down
 * may fail at once on one node. On another, it may begin one of its intervals later and hang until
 * its timeout. The result then takes two cycles to be written and read. */
static uint32_t score_stable_ms(const struct qd_config *c, const struct qd_params *p)
{
	uint32_t lag_ms = 0;

	for (uint32_t i = 0; i < c->heuristic_count; i++) {
		const struct qd_heuristic *h = &c->heuristic[i];

		lag_ms = larger(lag_ms,
				qd_heuristic_interval_ms(h, p) + qd_heuristic_timeout_ms(h, p));
	}
	return larger(10 * p->timings.interval_ms, lag_ms + 2 * p->timings.interval_ms);
}

/* Return the least default timeout of a heuristic. CMAN allowed interval * (tko - 1), and derived
 * both from the token timeout unless cluster.conf set them. A derived timeout is limited, because a
 * heuristic that hangs must be down in time to decide a network partition. */
static uint32_t heuristic_timeout_ms(const struct resolver *l)
{
	const struct qd_params *p = l->params;
	const struct timing_settings cman_defaults = { .interval_ms = 1000, .tko = QD_UNSET };
	const struct qd_timings cman =
		timings_from_settings(&cman_defaults, p->token_ms, p->consensus_ms);
	const uint32_t cman_ms = cman.interval_ms * (cman.tko - 1);
	const uint32_t limit_ms = (p->token_ms + p->consensus_ms) / 2;

	if (!p->heuristic_timeout_is_derived)
		return p->timings.interval_ms * (p->timings.tko - 1);
	return cman_ms < limit_ms ? cman_ms : limit_ms;
}

static void resolve_timeouts(struct resolver *l)
{
	const struct qd_config *c = l->config;
	struct qd_params *p = l->params;

	p->eviction_timeout_ms = eviction_timeout_ms(l);
	p->path_timeout_ms = path_timeout_ms(l);
	p->storage_timeout_ms = c->path_timeout_ms == QD_UNSET ? PATH_TIMEOUT_DEFAULT_MS : 0;
	p->lease_ms = QD_LEASE_MS;
	p->heuristic_timeout_is_derived =
		c->corosync_conf_only || !timings_are_explicit(&l->settings);
	p->heuristic_timeout_ms = heuristic_timeout_ms(l);
	p->score_stable_ms = score_stable_ms(c, p);
	for (uint32_t i = 0; i < c->heuristic_count; i++)
		check_heuristic_times(l, &c->heuristic[i],
				      qd_heuristic_interval_ms(&c->heuristic[i], p));
}

/* The watchdog must reset a stalled node before its peers stop waiting for its vote to expire. The
 * node's last pet comes at most withdraw_timeout after its last heartbeat. */
static void check_watchdog(struct resolver *l)
{
	const struct qd_params *p = l->params;
	uint32_t timeout_s = qd_watchdog_timeout_s(p);
	uint64_t reset_ms = qd_withdraw_timeout_ms(&p->timings) + 1000u * (uint64_t)timeout_s;

	if (!p->watchdog || qd_with_drift_ms(&p->timings, reset_ms) <= qd_vote_expiry_wait_ms(p))
		return;
	finding_attribute_error(l, "watchdog",
				"its timeout, rounded up to whole seconds, is %u s; with interval "
				"%u ms and tko %u it would not reset a stalled node within "
				"vote_expiry_wait",
				timeout_s, p->timings.interval_ms, p->timings.tko);
}

/* ---- Score and master_wins ---- */

static void check_score(struct resolver *l)
{
	const struct qd_config *c = l->config;
	uint64_t total = 0;

	for (uint32_t i = 0; i < c->heuristic_count; i++) {
		const struct qd_heuristic *h = &c->heuristic[i];

		total += h->score;
		if (h->program[0] == '\0')
			finding_error(l, "%s:%u: <heuristic>: attribute program is missing",
				      c->file, h->line);
	}
	if (total > UINT16_MAX)
		finding_error(l,
			      "%s:%u: the scores of the heuristics add up to %llu, but the "
			      "maximum is 65535; use smaller scores",
			      c->file, c->quorumd_line, (unsigned long long)total);
	if (l->params->min_score > (c->heuristic_count ? total : 1))
		finding_warning(
			l, "Minimum score (%u) is impossible to achieve (heuristic total = %llu)",
			l->params->min_score, (unsigned long long)(c->heuristic_count ? total : 1));
}

/* With master_wins only the master casts the vote, and only a node that casts the vote counts it.
 * With more than two nodes, the members of one partition could therefore disagree about quorum. */
static void resolve_master_wins(struct resolver *l)
{
	const struct qd_config *c = l->config;
	struct qd_params *p = l->params;
	bool simple = c->heuristic_count == 0 && p->node_count == 2;
	bool left_to_defaults = c->master_wins == QD_UNSET && c->votes == QD_UNSET;

	p->master_wins = or_default(c->master_wins, 0) != 0;
	/* CMAN enabled it automatically, so a cluster.conf does too. */
	if (left_to_defaults && !c->corosync_conf_only && p->votes == 1 && simple) {
		p->master_wins = true;
		finding_info(l, "Enabling master-wins mode for simple two-node cluster");
	} else if (p->master_wins && c->heuristic_count > 0) {
		p->master_wins = false;
		finding_warning(l,
				"Master-wins mode disabled (it cannot be combined with heuristics; "
				"remove master_wins)");
	} else if (p->master_wins && p->node_count > 2) {
		finding_attribute_error(
			l, "master_wins",
			"1 is allowed only with two nodes, but the cluster has %u; remove "
			"the setting",
			p->node_count);
	}
}

/* Return true if the configuration shows storage fencing. The agents' metadata does not count,
 * because it can differ between the nodes, and the guard assumes that a peer which has started
 * without the disk has this node's outage_mode. */
static bool has_storage_fencing(const struct qd_config *c)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (c->node[i].unfence_count)
			return true;
	}
	return c->has_storage_agent;
}

/* Return true if every node has fence methods that may turn out to cut the power. */
static bool may_have_power_fencing(const struct qd_config *c)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (!c->node[i].method_count)
			return false;
	}
	return c->node_count > 0 && !has_storage_fencing(c);
}

/* Return the number at the start of the text, or 0. Further digits are ignored once it is too large. */
static uint32_t leading_number(const char *text)
{
	uint32_t number = 0;

	for (; *text >= '0' && *text <= '9' && number < QD_MS_MAX; text++)
		number = 10 * number + (uint32_t)(*text - '0');
	return number;
}

/* Return the value of delay= in an agent's arguments, in ms. Agents use the last such line. */
static uint64_t agent_delay_ms(const char *args)
{
	static const char key[] = "delay=";
	uint32_t seconds = 0;

	for (const char *at = strstr(args, key); at; at = strstr(at + 1, key)) {
		if (at == args || at[-1] == '\n')
			seconds = leading_number(at + strlen(key));
	}
	return 1000 * (uint64_t)seconds;
}

/* Return how long the node's fence agents may wait in total before they act. */
static uint64_t node_delay_ms(const struct qd_config *c, const struct qd_config_node *node)
{
	uint64_t sum_ms = 0;

	for (uint32_t m = 0; m < node->method_count; m++) {
		for (uint32_t d = 0; d < node->method[m].device_count; d++)
			sum_ms += agent_delay_ms(qd_config_text(c, node->method[m].device[d].args));
	}
	return sum_ms;
}

/* The cluster.conf of a pair often delays the fencing of one node. That must not use up the lead of the
 * node that goes first, or the two would fence each other at the same time. */
static uint32_t fence_delay_default_ms(const struct qd_config *c, uint64_t least_ms)
{
	uint64_t delay_ms = least_ms;

	for (uint32_t i = 0; i < c->node_count; i++) {
		const uint64_t needed_ms = least_ms + node_delay_ms(c, &c->node[i]);

		if (needed_ms > delay_ms)
			delay_ms = needed_ms;
	}
	return delay_ms < QD_MS_MAX ? (uint32_t)delay_ms : QD_MS_MAX;
}

/* Return why outage mode cannot be used in this cluster, or NULL if it can. */
static const char *outage_mode_obstacle(const struct qd_params *p)
{
	const uint32_t votes = p->node_count == 2 ? p->node_votes[qd_lowest(p->nodes) - 1] : 1;

	for_each_node (id, p->nodes) {
		if (p->node_votes[id - 1] != votes)
			return p->node_count == 2 ? "the two nodes have different votes"
						  : "not every node has one vote";
	}
	if (p->node_count > 2 && p->heuristic_count)
		return "a majority would win against a minority with better heuristics";
	return NULL;
}

/* In a larger cluster, outage mode makes the last man standing wait for the fencing of all other
 * nodes, and Pacemaker stops its services meanwhile. The default keeps CMAN's behavior there. */
static bool outage_mode_is_default(const struct resolver *l)
{
	return l->params->node_count == 2 && l->params->fencing &&
	       may_have_power_fencing(l->config);
}

static void resolve_outage_mode(struct resolver *l)
{
	const struct qd_config *c = l->config;
	struct qd_params *p = l->params;
	const uint32_t default_ms = fence_delay_default_ms(c, qd_least_default_fence_delay_ms(p));

	p->fence_delay_ms = or_default(c->fence_delay_ms, default_ms);
	p->old_fence_delay_ms =
		or_default(c->fence_delay_ms, fence_delay_default_ms(c, QD_FENCE_DEVICE_MS));
	if (!or_default(c->outage_mode, outage_mode_is_default(l)))
		return;
	if (!p->fencing)
		finding_attribute_error(l, "outage_mode",
					"outage mode needs fencing; set "
					"outage_mode to 0%s",
					l->cs_config->proxmox ? "" : ", or set fence to auto");
	if (outage_mode_obstacle(p))
		finding_info(l, "Outage mode is not used, because %s", outage_mode_obstacle(p));
	else
		p->outage_mode = true;
}

/* ---- Policy settings, and the interface ---- */

/* Decide when a node resets itself. */
static void resolve_resets(const struct qd_config *c, struct qd_params *p)
{
	p->watchdog = c->watchdog[0] != '\0';
	p->rejoins = c->corosync_conf_only && !p->watchdog;
	p->self_fence_on_timeout = p->watchdog || or_default(c->self_fence_on_timeout, 0) != 0;
}

static void check_fencing(struct resolver *l)
{
	const struct qd_params *p = l->params;

	if (!p->fencing)
		finding_attribute_warning(
			l, "fence",
			"qdiskd does not fence failed nodes, so shared data is not "
			"protected unless other software fences them; remove the setting "
			"to enable fencing");
}

/* The HA manager of Proxmox VE fences with the first watchdog, which watchdog-mux holds. */
static void check_proxmox_fencing(struct resolver *l)
{
	const char *watchdog = l->config->watchdog;

	if (l->params->fencing)
		finding_attribute_warning(
			l, "fence",
			"Proxmox VE fences nodes by itself, and qdiskd has no fence device "
			"there; run 'qdisk-tool set fence=none'");
	if (strcmp(watchdog, "/dev/watchdog") == 0 || strcmp(watchdog, "/dev/watchdog0") == 0)
		finding_attribute_error(l, "watchdog",
					"the HA manager of Proxmox VE needs this watchdog, and "
					"cannot share it; remove the setting");
}

static void resolve_policy(struct resolver *l)
{
	const struct qd_config *c = l->config;
	struct qd_params *p = l->params;

	setting_defaults_apply(c, p);
	p->heuristic_count = c->heuristic_count;
	p->waits_for_corosync = !timings_are_explicit(&l->settings);
	resolve_resets(c, p);
	p->keeps_vote_deadline =
		l->cs_config->proxmox || l->cs_config->sbd_watchdog_ms || has_storage_fencing(c);
	p->fencing = c->fence != QD_FENCE_OFF;
	p->post_fail_ms = 1000 * or_default(c->post_fail_delay_s, 0);
	p->post_join_ms = 1000 * or_default(c->post_join_delay_s, 0);
	if (l->cs_config->proxmox)
		check_proxmox_fencing(l);
	else
		check_fencing(l);
	if (c->device[0] == '\0' && c->label[0] == '\0')
		finding_attribute_error(
			l, "label",
			"neither label nor device is set, so qdiskd cannot find the quorum "
			"disk; set one of them");
	if (c->device[0] && c->label[0])
		finding_attribute_warning(l, "device",
					  "ignored, because label is also set; remove one of them");
}

static void choose_timings(struct resolver *l)
{
	const struct qd_cs_config *cs = l->cs_config;
	struct qd_params *p = l->params;

	if (cs->frozen_timings.interval_ms) {
		p->timings = cs->frozen_timings;
		return;
	}
	p->timings = timings_from_settings(&l->settings, p->token_ms, p->consensus_ms);
	if (!timings_are_explicit(&l->settings) && cs->known && strcmp(cs->model, "qdisk") == 0)
		timings_fit_device(&p->timings, cs);
}

/* Run a step whose errors can be corrected by other timings. */
static void timing_step(struct resolver *l, void (*step)(struct resolver *l))
{
	const uint32_t errors = l->findings->errors;

	step(l);
	l->timing_error |= l->findings->errors != errors;
}

bool resolve_all(struct resolver *l)
{
	memset(l->params, 0, sizeof(*l->params));
	l->findings->count = 0;
	l->findings->errors = 0;
	l->findings->timing_summary[0] = '\0';
	resolve_nodes(l);
	resolve_totem(l);
	choose_timings(l);
	timing_step(l, check_timings);
	if (l->findings->errors)
		return false; /* the remaining steps need valid timings */
	resolve_policy(l);
	timing_step(l, resolve_timeouts);
	resolve_votes(l);
	resolve_outage_mode(l);
	resolve_device(l);
	resolve_master_wins(l);
	timing_step(l, check_token);
	timing_step(l, check_device_times);
	timing_step(l, check_watchdog);
	check_score(l);
	return true;
}

/* Add the proposal as the last finding, and to the summary. It is never truncated or dropped. */
static void report_proposal(struct resolver *l)
{
	struct qd_findings *f = l->findings;
	uint32_t first = 0;
	char text[QD_FINDING_LEN] = "";

	proposal_describe(l, l->proposal, text);
	while (first < f->count && f->finding[first].severity != QD_SEV_ERROR)
		first++;
	if (first < f->count && strlen(f->finding[first].text) + 2 + strlen(text) < QD_FINDING_LEN)
		qd_text_add(f->timing_summary, QD_FINDING_LEN, "%s. ", f->finding[first].text);
	qd_text_add(f->timing_summary, QD_FINDING_LEN, "%s", text);
	if (f->count == QD_FINDINGS_MAX)
		f->count--;
	finding_error(l, "%s", text);
}

unsigned qd_params_resolve(const struct qd_config *config, const struct qd_cs_config *cs_config,
			   struct qd_params *ret_params, struct qd_findings *findings)
{
	struct proposal proposal;
	struct resolver l = { .config = config,
			      .settings = settings_of(config),
			      .cs_config = cs_config,
			      .params = ret_params,
			      .findings = findings };

	(void)resolve_all(&l);
	if (l.timing_error && proposal_find(&l, &proposal)) {
		l.proposal = &proposal;
		(void)resolve_all(&l); /* again, without the advice that the proposal supersedes */
		report_proposal(&l);
	}
	return findings->errors;
}
