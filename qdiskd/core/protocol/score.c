/* SPDX-License-Identifier: BSD-3-Clause */
/* Schedules the heuristics and turns their results into a score. The daemon runs the programs;
 * this file performs no I/O. See doc/protocol.txt, "Heuristics". */
#include "internal.h"
#include "qd_score.h"

/* The default number of consecutive failures after which a heuristic is down. */
#define DEFAULT_TKO 3u

/* The upper limit of the default interval. Running a heuristic less often saves nothing. */
#define INTERVAL_MAX_MS 2000u

/* A short consensus timeout does not reduce the default interval below this, because a failed
 * run counts once for each interval that it took. */
#define INTERVAL_SHORT_CONSENSUS_MS 500u

/* Return the longest interval that lets a heuristic decide a network partition. Corosync forms the
 * new membership after token + consensus. By then, a heuristic that began to fail with the network
 * must be down, the new score must have been stable for ten intervals, and another node must
 * have become master. */
static uint32_t deciding_interval_ms(const struct qd_params *p, uint32_t consensus_ms)
{
	uint32_t membership_ms = p->token_ms + consensus_ms;
	uint32_t takeover_ms = (10 + p->timings.master_wait + 2) * p->timings.interval_ms;
	uint32_t ms = membership_ms > takeover_ms
			      ? (membership_ms - takeover_ms) / (DEFAULT_TKO + 1) / 100 * 100
			      : 0;

	if (ms < 100)
		return 100;
	return ms < INTERVAL_MAX_MS ? ms : INTERVAL_MAX_MS;
}

uint32_t qd_heuristic_interval_ms(const struct qd_heuristic *h, const struct qd_params *p)
{
	const uint32_t ms = deciding_interval_ms(p, p->consensus_ms);
	uint32_t least_ms = deciding_interval_ms(p, qd_default_consensus_ms(p->token_ms));

	if (h->interval_ms != QD_UNSET)
		return h->interval_ms;
	if (least_ms > INTERVAL_SHORT_CONSENSUS_MS)
		least_ms = INTERVAL_SHORT_CONSENSUS_MS;
	return ms > least_ms ? ms : least_ms;
}

static bool has_own_timeout(const struct qd_heuristic *h)
{
	return h->timeout_ms != QD_UNSET && h->timeout_ms != 0;
}

uint32_t qd_heuristic_timeout_ms(const struct qd_heuristic *h, const struct qd_params *p)
{
	const uint32_t interval_ms = qd_heuristic_interval_ms(h, p);

	if (has_own_timeout(h))
		return h->timeout_ms;
	return p->heuristic_timeout_ms > interval_ms ? p->heuristic_timeout_ms : interval_ms;
}

static uint32_t heuristic_tko(const struct qd_heuristic *h)
{
	return h->tko == QD_UNSET || h->tko == 0 ? DEFAULT_TKO : h->tko;
}

uint64_t qd_heuristic_down_ms(const struct qd_heuristic *h, const struct qd_params *p)
{
	return (heuristic_tko(h) + UINT64_C(1)) * qd_heuristic_interval_ms(h, p);
}

void qd_score_init(struct qd_score *score, const struct qd_config *config,
		   const struct qd_params *p, uint64_t now_ms)
{
	memset(score, 0, sizeof(*score));
	score->count = config->heuristic_count;
	assert(score->count <= QD_HEURISTICS_MAX);
	for (uint32_t i = 0; i < score->count; i++) {
		const struct qd_heuristic *c = &config->heuristic[i];
		struct qd_heuristic_state *h = &score->heuristic[i];

		h->score = c->score;
		h->interval_ms = qd_heuristic_interval_ms(c, p);
		h->tko = heuristic_tko(c);
		h->timeout_ms = qd_heuristic_timeout_ms(c, p);
		h->timeout_is_derived = p->heuristic_timeout_is_derived && !has_own_timeout(c);
		h->next_ms = now_ms;
	}
}

/* Return the state of the heuristic that runs `program`, or NULL if there is none. `score` must
 * have been initialized from `config`. */
static const struct qd_heuristic_state *
find_program(const struct qd_score *score, const struct qd_config *config, const char *program)
{
	for (uint32_t i = 0; i < score->count; i++) {
		if (strcmp(config->heuristic[i].program, program) == 0)
			return &score->heuristic[i];
	}
	return NULL;
}

void qd_score_change(struct qd_score *score, const struct qd_config *from,
		     const struct qd_config *to, const struct qd_params *p,
		     bool score_was_sufficient, uint64_t now_ms)
{
	const struct qd_score old = *score;

	qd_score_init(score, to, p, now_ms);
	for (uint32_t i = 0; i < score->count; i++) {
		const struct qd_heuristic_state *before =
			find_program(&old, from, to->heuristic[i].program);
		struct qd_heuristic_state *h = &score->heuristic[i];

		h->up = before ? before->up : score_was_sufficient;
		h->proven = before && before->proven;
		h->misses = before ? before->misses : 0;
		h->next_ms = now_ms + h->interval_ms;
	}
}

/* Return how long the next run may take. A heuristic that has begun to fail gets only the rest of its
 * tko intervals, because a further full timeout could keep it up until a partition has been decided.
 * A timeout that the administrator has chosen applies to every run, as it did with CMAN. */
static uint32_t run_limit_ms(const struct qd_heuristic_state *h)
{
	uint64_t left_ms;

	if (!h->timeout_is_derived || !h->up || h->misses == 0 || h->misses >= h->tko)
		return h->timeout_ms;
	left_ms = (uint64_t)(h->tko - h->misses) * h->interval_ms - h->uncounted_ms;
	return left_ms < h->timeout_ms ? (uint32_t)left_ms : h->timeout_ms;
}

int qd_score_due(struct qd_score *score, uint64_t now_ms)
{
	for (uint32_t i = 0; i < score->count; i++) {
		struct qd_heuristic_state *h = &score->heuristic[i];

		if (h->phase != QD_HEUR_IDLE || now_ms < h->next_ms)
			continue;
		h->phase = QD_HEUR_RUNNING;
		h->started_ms = now_ms;
		h->limit_ms = run_limit_ms(h);

		/* Runs start only at ticks. If those delays added up, the nodes would need
		 * different times for tko failures. */
		h->next_ms += h->interval_ms;
		if (h->next_ms <= now_ms)
			h->next_ms = now_ms + h->interval_ms;
		return (int)i;
	}
	return -1;
}

/* Count a failed run once for each interval that it took, and at least once. Fractions add up, so
 * that a node whose runs fail slowly does not fall further behind its peers with each run. Time
 * beyond the timeout is a delay of the daemon, and does not count. */
static void misses_count(struct qd_heuristic_state *h, uint64_t now_ms)
{
	const uint64_t elapsed_ms = now_ms - h->started_ms;
	const uint32_t took_ms = elapsed_ms < h->timeout_ms ? (uint32_t)elapsed_ms : h->timeout_ms;
	uint32_t count = 1;

	if (took_ms > h->interval_ms) {
		count = (h->uncounted_ms + took_ms) / h->interval_ms;
		h->uncounted_ms = (h->uncounted_ms + took_ms) % h->interval_ms;
	}
	h->misses = count < UINT32_MAX - h->misses ? h->misses + count : UINT32_MAX;
}

enum qd_heuristic_change qd_score_ended(struct qd_score *score, unsigned index,
					enum qd_heuristic_end end, uint64_t now_ms)
{
	struct qd_heuristic_state *h = &score->heuristic[index];
	const bool was_up = h->up, was_below_tko = h->misses < h->tko;

	assert(index < score->count);
	h->phase = QD_HEUR_IDLE;
	if (h->next_ms < now_ms)
		h->next_ms = now_ms;
	if (end == QD_RUN_OK) {
		h->misses = h->uncounted_ms = 0;
		h->up = h->proven = true;
		return was_up ? QD_HEUR_SAME : QD_HEUR_UP;
	}
	misses_count(h, now_ms);
	if (h->misses < h->tko)
		return QD_HEUR_MISSED;

	/* A heuristic that a reload has added stays up until it has succeeded once, so that a
	 * typo in its command does not take the node down. */
	if (h->up && !h->proven)
		return was_below_tko ? QD_HEUR_UNPROVEN : QD_HEUR_SAME;
	h->up = false;
	return was_up || was_below_tko ? QD_HEUR_DOWN : QD_HEUR_SAME;
}

void qd_score_sum(const struct qd_score *score, uint32_t *ret_score, uint32_t *ret_max)
{
	uint32_t sum = 0, max = 0;

	for (uint32_t i = 0; i < score->count; i++) {
		max += score->heuristic[i].score;
		if (score->heuristic[i].up)
			sum += score->heuristic[i].score;
	}
	*ret_score = score->count ? sum : 1;
	*ret_max = score->count ? max : 1;
}

uint32_t qd_score_required(uint32_t min_score, uint32_t score_max)
{
	return min_score ? min_score : score_max / 2 + 1;
}
