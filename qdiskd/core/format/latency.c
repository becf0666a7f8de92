/* SPDX-License-Identifier: BSD-3-Clause */
/* Maintain I/O latency statistics. include/qd_latency.h defines them. */
#include <assert.h>

#include "qd_latency.h"

static_assert(QD_LATENCY_BUCKETS == (31 - 3) * 16 + 16, "up to 2^32-1 us");

/* Return the position of the median among `count` samples in ascending order, counted from 1. */
static uint32_t rank_median(uint32_t count)
{
	return count / 2 + count % 2;
}

static uint32_t rank_p99(uint32_t count)
{
	uint32_t rank = (uint32_t)((uint64_t)count * 99 / 100);

	return rank ? rank : 1;
}

/* ---- The last 64 samples ---- */

static void recent_add(struct qd_latency *l, uint32_t us)
{
	uint32_t *sorted = l->sorted, i = 0;

	/* Open a gap in the sorted array, at its end or else at the oldest sample. Then move the
	 * gap to the position at which the new sample belongs. */
	if (l->recent_count < QD_LATENCY_RECENT)
		i = l->recent_count++;
	else
		while (sorted[i] != l->recent[l->oldest])
			i++;
	for (; i > 0 && sorted[i - 1] > us; i--)
		sorted[i] = sorted[i - 1];
	for (; i + 1 < l->recent_count && sorted[i + 1] < us; i++)
		sorted[i] = sorted[i + 1];
	sorted[i] = us;
	l->recent[l->oldest] = us;
	l->oldest = (l->oldest + 1) % QD_LATENCY_RECENT;
	l->last = (struct qd_percentiles){
		.median_us = sorted[rank_median(l->recent_count) - 1],
		.p99_us = sorted[rank_p99(l->recent_count) - 1],
		.max_us = sorted[l->recent_count - 1],
	};
}

/* ---- All samples since the start ---- */

static uint32_t bucket_of(uint32_t us)
{
	uint32_t power = us < 16 ? 0 : 31 - (uint32_t)__builtin_clz(us);

	return us < 16 ? us : (power - 3) * 16 + (us >> (power - 4)) % 16;
}

/* Return the largest latency, in microseconds, that falls into a bucket. */
static uint32_t bucket_longest(uint32_t bucket)
{
	uint32_t shift = bucket < 32 ? 0 : bucket / 16 - 1;

	return bucket < 32 ? bucket : (uint32_t)(((uint64_t)(16 + bucket % 16 + 1) << shift) - 1);
}

/* Estimate the sample at position `rank` in ascending order. The result is the upper limit of the
 * sample's bucket, capped at the maximum, so it is never too low. */
static uint32_t ever_at(const struct qd_latency *l, uint32_t rank)
{
	uint32_t bucket = bucket_of(l->ever.max_us), us;

	for (uint32_t longer = l->bucket[bucket]; bucket && l->count - longer >= rank;
	     longer += l->bucket[bucket])
		bucket--;
	us = bucket_longest(bucket);
	return us < l->ever.max_us ? us : l->ever.max_us;
}

static void ever_add(struct qd_latency *l, uint32_t us)
{
	l->count++;
	l->bucket[bucket_of(us)]++;
	l->times.power[us < 2 ? 0 : 32 - (uint32_t)__builtin_clz(us - 1)]++;
	l->times.sum_us += us;
	if (us > l->ever.max_us)
		l->ever.max_us = us;
	l->ever.median_us = ever_at(l, rank_median(l->count));
	l->ever.p99_us = ever_at(l, rank_p99(l->count));
}

void qd_latency_add(struct qd_latency *l, uint32_t us)
{
	recent_add(l, us);
	if (l->count < UINT32_MAX)
		ever_add(l, us);
}
