/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of latency.c: the median, 99th percentile and maximum, both of the last 64 samples and of
 * all samples since startup.
 */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "qd_latency.h"

enum { MANY = 20000 };

static struct qd_latency l;
static uint32_t all[MANY];

static void begin(void)
{
	memset(&l, 0, sizeof(l));
}

static void assert_percentiles(const struct qd_percentiles *s, uint32_t median, uint32_t p99,
			       uint32_t max)
{
	assert_int_equal(s->median_us, median);
	assert_int_equal(s->p99_us, p99);
	assert_int_equal(s->max_us, max);
}

CASE(latency_single_sample_is_median_p99_and_maximum, begin, assert_percentiles(&l.last, 0, 0, 0),
     qd_latency_add(&l, 777), assert_percentiles(&l.last, 777, 777, 777),
     assert_percentiles(&l.ever, 777, 777, 777))

/* One slow sample changes only the maximum. A second one raises the 99th percentile too. */
TEST(latency_p99_of_64_is_the_second_longest, begin)
{
	for (uint32_t us = 1; us <= 64; us++)
		qd_latency_add(&l, us);
	assert_percentiles(&l.last, 32, 63, 64);
	qd_latency_add(&l, 90000); /* pushes out the sample of 1 us */
	assert_percentiles(&l.last, 33, 64, 90000);
	qd_latency_add(&l, 80000);
	assert_percentiles(&l.last, 34, 80000, 90000);
}

TEST(latency_times_are_counted_by_powers_of_two, begin)
{
	static const uint32_t us[] = { 0, 1, 2, 3, 4, 5, 1024, 1025, UINT32_MAX };

	for (unsigned i = 0; i < sizeof(us) / sizeof(us[0]); i++)
		qd_latency_add(&l, us[i]);
	assert_int_equal(l.times.power[0], 2); /* 0 and 1 */
	assert_int_equal(l.times.power[1], 1);
	assert_int_equal(l.times.power[2], 2); /* 3 and 4 */
	assert_int_equal(l.times.power[3], 1);
	assert_int_equal(l.times.power[10], 1);
	assert_int_equal(l.times.power[11], 1);
	assert_int_equal(l.times.power[32], 1);
	assert_int_equal(l.times.sum_us, UINT64_C(2064) + UINT32_MAX);
}

TEST(latency_older_than_64_samples_counts_only_in_the_overall_statistics, begin)
{
	qd_latency_add(&l, 5000000);
	for (unsigned i = 0; i < 64; i++)
		qd_latency_add(&l, 10);
	assert_percentiles(&l.last, 10, 10, 10);
	assert_percentiles(&l.ever, 10, 10, 5000000);
}

TEST(latency_of_every_magnitude_is_recorded, begin)
{
	for (unsigned power = 0; power < 32; power++) {
		const uint32_t around = (uint32_t)1 << power;

		for (int d = -1; d <= 1; d++) {
			memset(&l, 0, sizeof(l));
			qd_latency_add(&l, around + (uint32_t)d);
			qd_latency_add(&l, around + (uint32_t)d);
			assert_int_equal(l.ever.median_us, around + (uint32_t)d);
		}
	}
	qd_latency_add(&l, 0);
	qd_latency_add(&l, UINT32_MAX);
	assert_int_equal(l.ever.max_us, UINT32_MAX);
	assert_int_equal(l.last.max_us, UINT32_MAX);
}

TEST(latency_of_the_last_64_is_still_updated_when_the_count_saturates, begin)
{
	struct qd_percentiles ever;

	qd_latency_add(&l, 5);
	l.count = UINT32_MAX;
	ever = l.ever;
	for (unsigned i = 0; i < 100; i++)
		qd_latency_add(&l, 1000);
	assert_percentiles(&l.last, 1000, 1000, 1000);
	assert_memory_equal(&l.ever, &ever, sizeof(ever));
}

/* ---- Comparison with percentiles computed by sorting ---- */

static int shorter(const void *a, const void *b)
{
	const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

/* Return a random latency: usually near a slowly rising value, sometimes an arbitrary outlier. */
static uint32_t draw(uint32_t *seed, uint32_t i)
{
	*seed = *seed * 1664525u + 1013904223u;
	if ((*seed >> 24) < 4)
		return *seed >> (*seed & 31);
	return 300 + i / 10 + (*seed >> 22);
}

static uint32_t sorted_rank(const uint32_t *from, uint32_t count, uint64_t percent)
{
	static uint32_t copy[MANY];
	uint32_t rank = percent == 50 ? (count + 1) / 2 : (uint32_t)(count * percent / 100);

	memcpy(copy, from, count * sizeof(copy[0]));
	qsort(copy, count, sizeof(copy[0]), shorter);
	return copy[(rank ? rank : 1) - 1];
}

TEST(latency_percentiles_of_the_last_64_match_sorting, begin)
{
	uint32_t seed = 1;

	for (uint32_t i = 0; i < 5000; i++) {
		uint32_t count = i < 63 ? i + 1 : 64;
		const uint32_t *last = &all[i + 1 - count];

		all[i] = draw(&seed, i);
		qd_latency_add(&l, all[i]);
		assert_percentiles(&l.last, sorted_rank(last, count, 50),
				   sorted_rank(last, count, 99), sorted_rank(last, count, 100));
	}
}

static void assert_at_most_a_sixteenth_above(uint32_t us, uint32_t exact)
{
	is_between(us, exact, (uint64_t)exact + exact / 16);
}

TEST(latency_overall_percentiles_are_at_most_a_sixteenth_too_high, begin)
{
	uint32_t seed = 2;

	for (uint32_t i = 0; i < MANY; i++) {
		all[i] = draw(&seed, i);
		qd_latency_add(&l, all[i]);
		if (i % 97 && i > 200)
			continue;
		assert_at_most_a_sixteenth_above(l.ever.median_us, sorted_rank(all, i + 1, 50));
		assert_at_most_a_sixteenth_above(l.ever.p99_us, sorted_rank(all, i + 1, 99));
		assert_int_equal(l.ever.max_us, sorted_rank(all, i + 1, 100));
	}
}
