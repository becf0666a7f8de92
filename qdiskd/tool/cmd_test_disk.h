/* The command `qdisk-tool test`: determines whether a device is suitable as a quorum disk. */
#ifndef QD_TOOL_LUN_TEST_H
#define QD_TOOL_LUN_TEST_H

#include "check/disk_report.h"
#include "options.h"
#include "qd_latency.h"
#include "client/terminal.h"

/** Default duration of the test, in seconds. */
#define LUN_TEST_SECONDS 60u

/**
 * Run `qdisk-tool test`: access the device as qdiskd would for o->seconds, and print the result.
 *
 * The test uses the slot of the node ID on the command line, or else that of corosync's local node.
 * It installs handlers for SIGINT, SIGTERM and SIGHUP, which end the test early.
 *
 * @return TOOL_OK if the device is suitable; TOOL_NO if it is not, or if the test cannot be
 *         started; TOOL_DEVICE if the device cannot be probed; TOOL_USAGE if the node ID is invalid
 */
int tool_lun_test(const struct options *o);

/* ---- Output ---- */

/** The measurements and the result of a disk test. Too large for the stack. */
struct lun_measured {
	struct verdict_facts facts;
	struct qd_params params; /* the cluster parameters against which the disk is evaluated */
	struct verdict verdict;
	struct qd_latency reads, writes;
	uint64_t size; /* size of the device, in bytes */
	unsigned seconds, wanted; /* actual and requested duration, in seconds */
};

/** Print the result as text. */
void tool_lun_show(const struct lun_measured *m, const struct screen *s);

/** Print the result as one JSON object. */
void tool_lun_json(const struct lun_measured *m, FILE *out);

/**
 * Print a progress line that overwrites the previous one.
 *
 * @param stalled_ms  how long the device has not responded; 0 if it is responding
 */
void tool_lun_progress(const struct lun_measured *m, uint32_t silent_ms, const struct screen *s);

#endif
