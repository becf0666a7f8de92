/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A parsed cluster.conf and a matching corosync runtime configuration. A test changes some of their
 * values and then checks the result of parameter validation.
 */
#ifndef TEST_PARAMS_PARAMS_FIXTURE_H
#define TEST_PARAMS_PARAMS_FIXTURE_H

#include <stdio.h>

#include "../protocol/protocol_fixture.h"
#include "core/params/internal.h"

extern struct qd_config config;
extern struct qd_cs_config cs_config;
extern struct qd_params params;	    /* result of the last check() */
extern struct qd_findings findings; /* result of the last check() */

#define FILE_NAME "/etc/cluster/cluster.conf"

/* Configure nodes 1 to `nodes` with default timings and a running corosync. This is node 2. */
void cluster(uint32_t nodes);

/* Setup functions for clusters of two and of three nodes. */
void two(void);
void three(void);

/* Validate the configuration and return the number of errors. */
unsigned check(void);

/*
 * Return true if a single finding of that severity contains all of the texts, which end with NULL.
 * Otherwise print all findings and return false.
 */
bool found(enum qd_severity severity, const char *const *texts);

#define assert_finding(severity, ...) \
	assert_true(found(severity, (const char *const[]){ __VA_ARGS__, NULL }))

/* Assert that validation fails, and that a single error contains all of these texts. */
#define assert_rejected(...) \
	(assert_int_not_equal(check(), 0), assert_finding(QD_SEV_ERROR, __VA_ARGS__))

/* Assert that validation finds no error. Warnings are allowed. */
void assert_accepted(void);

#endif
