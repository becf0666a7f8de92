/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * I/O latency statistics: the median, the 99th percentile (p99) and the maximum, both of the last
 * 64 samples and of all samples since the start. Adding a sample needs no allocation and no full
 * sort.
 *
 * p99 excludes the slowest one percent of the samples, and at least one sample: among 64 samples it
 * is the second longest. A single slow I/O therefore changes the maximum, but not p99.
 *
 * The statistics of the last 64 samples are exact, as is the maximum of all samples. The median and
 * p99 of all samples come from a histogram. They may be up to one sixteenth too high, but are never
 * too low.
 */
#ifndef QD_LATENCY_H
#define QD_LATENCY_H

#include "qd_format.h"

#define QD_LATENCY_RECENT  64u	/* number of samples in the sliding window */
#define QD_LATENCY_BUCKETS 464u /* 1 us wide below 16 us, then 16 per power of two */
#define QD_LATENCY_POWERS  33u

/** A coarse histogram of all samples since the start, for export to monitoring tools. */
struct qd_latency_times {
	uint64_t sum_us;
	/* Element n counts the samples of at most 2^n microseconds that no earlier element
	 * counts. */
	uint32_t power[QD_LATENCY_POWERS];
};

/** The statistics of one kind of I/O. Initialize it by setting it to all zeros. */
struct qd_latency {
	/* Number of samples since the start. When it reaches UINT32_MAX, the statistics of all
	 * samples stop being updated. */
	uint32_t count;
	uint32_t oldest;       /* index of the element of `recent` that is overwritten next */
	uint32_t recent_count; /* number of valid elements in `recent` and in `sorted` */
	uint32_t recent[QD_LATENCY_RECENT];  /* circular buffer of samples, in microseconds */
	uint32_t sorted[QD_LATENCY_RECENT];  /* the same samples in ascending order */
	uint32_t bucket[QD_LATENCY_BUCKETS]; /* histogram of all samples */
	struct qd_latency_times times;
	struct qd_percentiles last, ever; /* results for the last 64 samples and for all samples */
};

/**
 * Add one sample, and update the results in l->last and l->ever.
 *
 * @param us  the latency of one I/O, in microseconds
 */
void qd_latency_add(struct qd_latency *l, uint32_t us);

#endif
