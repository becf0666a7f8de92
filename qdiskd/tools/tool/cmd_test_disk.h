/* SPDX-License-Identifier: BSD-3-Clause */
/* The command `qdisk-tool test-disk`: determines whether a device is suitable as a quorum disk. */
#ifndef QD_TOOL_CMD_TEST_DISK_H
#define QD_TOOL_CMD_TEST_DISK_H

#include "core/check/disk_report.h"
#include "options.h"
#include "qd_latency.h"
#include "tools/client/terminal.h"

/** Default duration of the test, in seconds. */
#define TEST_DISK_DEFAULT_S 60u

/**
 * Run `qdisk-tool test-disk`: access the device as qdiskd would for o->seconds, and print the result.
 *
 * The test uses the slot of the node ID on the command line, or else that of corosync's local node.
 * It installs handlers for SIGINT, SIGTERM and SIGHUP, which end the test early.
 *
 * @return TOOL_OK if the device is suitable; TOOL_NO if it is not, or if the test cannot be
 *         started; TOOL_DEVICE if the device cannot be probed; TOOL_USAGE if the node ID is invalid
 */
int cmd_test_disk(const struct options *o);

/* ---- Output ---- */

/** The measurements and the result of a disk test. Too large for the stack. */
struct test_disk_results {
	struct disk_report_inputs inputs;
	struct qd_params params; /* the cluster parameters against which the disk is evaluated */
	struct disk_report result;
	struct qd_latency reads, writes;
	uint64_t size;			     /* size of the device, in bytes */
	unsigned seconds, requested_seconds; /* actual and requested duration, in seconds */
};

/** Print the result as text. */
void test_disk_show(const struct test_disk_results *m, const struct screen *s);

/** Print the result as one JSON object. */
void test_disk_json(const struct test_disk_results *m, FILE *out);

/**
 * Print a progress line that overwrites the previous one.
 *
 * @param stalled_ms  how long the device has not responded; 0 if it is responding
 */
void test_disk_progress(const struct test_disk_results *m, uint32_t stalled_ms,
			const struct screen *s);

#endif
