/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The report of a disk test, which says whether a block device is suitable as a quorum disk.
 *
 * qdiskd/tools/tool/cmd_test_disk.c takes the measurements for 'qdisk-tool test-disk'. The
 * functions in this header perform no I/O; they turn the measurements into findings, each with a
 * remedy. qdisk-status(5), "FINDINGS", lists the names of the findings.
 */
#ifndef QD_CHECK_DISK_REPORT_H
#define QD_CHECK_DISK_REPORT_H

#include "config_check.h"
#include "qd_history.h"

/** Whether the test wrote to the disk until the end, and if not, why. */
enum disk_test_stop {
	DISK_TEST_WROTE,      /* it wrote until the end */
	DISK_TEST_NO_NODE_ID, /* it only read, because this node's ID, and so its slot, is unknown */
	DISK_TEST_NO_LABEL,   /* the device has no quorum disk label, or holds other data */
	DISK_TEST_BUSY,	      /* the device is in use on this host, by a mount or by qdiskd */
	DISK_TEST_HEARTBEATS_SEEN, /* a node is writing heartbeats to it */
	DISK_TEST_DUPLICATE_ID,	   /* another machine is writing to the same node's slot */
	DISK_TEST_RELABELED,	   /* the label was rewritten during the test */
	DISK_TEST_READ_ONLY,	   /* the device cannot be opened for writing */
};

/** The kernel's timeouts for a failed path, in seconds. Each is 0 if unknown or not applicable. */
struct disk_report_paths {
	unsigned count; /* number of paths to the device; 0 if unknown */
	bool multipath;
	uint32_t iscsi_notice_s;  /* time until an iSCSI session is found to be dead */
	uint32_t iscsi_replace_s; /* further time until its I/O fails: replacement_timeout */
	uint32_t fc_fail_s;	  /* Fibre Channel's fast_io_fail_tmo, or else dev_loss_tmo */
	uint32_t scsi_s;	  /* timeout of one SCSI command */

	/* Keep-alive timeout of an NVMe over Fabrics controller. */
	uint32_t nvme_keep_alive_s;
};

/** The results of all reads, or of all writes, of a test. */
struct disk_report_io {
	uint32_t count, failed;	       /* number of I/Os, and how many of them failed */
	struct qd_percentiles latency; /* latency of the successful ones */
	char error[96];		       /* the error message of the last failure */
};

/** Everything that a disk test has measured and found. */
struct disk_report_inputs {
	struct check_disk_info disk; /* the device's path, label, contents and kind */
	uint32_t sector_size;	     /* logical sector size in bytes, as reported by the kernel */
	bool labeled;		     /* the device has a quorum disk label */
	struct disk_report_io reads, writes;
	uint32_t hung_ms; /* for how long the last I/O has been hanging; 0 if it completed */
	enum disk_test_stop stop;
	uint32_t node_id; /* the node whose slot was written; 0 if none */
	char duplicate_host
		[QD_TEST_MARKER_HOST_LEN]; /* with DISK_TEST_DUPLICATE_ID: the other host's name, if known */
	/* In this order: the nodes that write heartbeats to the disk, the nodes that are also
	 * testing it, and the nodes that have seen this test's writes. */
	qd_mask heartbeat_nodes, tests, seen_by;
	struct disk_report_paths paths;
	char duplicate_path
		[QD_PATH_LEN];	    /* another block device with the same label; empty if none */
	bool duplicate_is_same_lun; /* that device is another path to the same LUN */
};

/** The result of the evaluation. The caller allocates it; it is too large for the stack. */
struct disk_report {
	struct check_report report;
	/* The shortest token timeout, not below the current one, for which the disk is fast enough;
	 * 0 if no reasonable timeout is long enough. */
	uint32_t token_ms;
};

/**
 * Get the default parameters for a token timeout, to evaluate a disk for which no cluster is
 * configured yet.
 *
 * @param[out] ret_params  only `timings`, `token_ms` and `path_timeout_ms` are set; the rest is 0
 */
void disk_report_defaults(uint32_t token_ms, struct qd_params *ret_params);

/**
 * Evaluate the results of a disk test for a particular cluster.
 *
 * @param params    the cluster's parameters; only `timings`, `token_ms` and `path_timeout_ms` are
 *                  used
 * @param[out] ret  the report; previous contents are discarded
 */
void disk_report_evaluate(const struct disk_report_inputs *inputs, const struct qd_params *params,
			  struct disk_report *ret);

/** Return for how many seconds I/O can hang when a path fails, or 0 if that is unknown. */
uint32_t disk_report_path_s(const struct disk_report_paths *paths);

#endif
