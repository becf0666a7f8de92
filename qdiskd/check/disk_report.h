/*
 * The report of a disk test, which says whether a block device is suitable as a quorum disk.
 *
 * qdiskd/tool/cmd_test_disk.c takes the measurements for 'qdisk-tool test'. The functions in this header
 * perform no I/O; they turn the measurements into findings, each with a remedy. qdisk-tool(8),
 * "TEST", lists the names of the findings.
 */
#ifndef QD_VERDICT_H
#define QD_VERDICT_H

#include "config_check.h"
#include "qd_history.h"

/** Whether the test wrote to the disk until the end, and if not, why. */
enum trial_stop {
	TRIAL_WRITES,	/* it wrote until the end */
	TRIAL_READS,	/* it only read, because this node's ID, and so its slot, is unknown */
	TRIAL_BARE,	/* the device has no quorum disk label, or holds other data */
	TRIAL_HELD,	/* the device is in use on this host, by a mount or by qdiskd */
	TRIAL_BEATEN,	/* a node is writing heartbeats to it */
	TRIAL_TWIN,	/* another machine is writing to the same node's slot */
	TRIAL_LABELLED, /* the label was rewritten during the test */
	TRIAL_REFUSED,	/* the device cannot be opened for writing */
};

/** The kernel's timeouts for a failed path, in seconds. Each is 0 if unknown or not applicable. */
struct verdict_paths {
	unsigned count; /* number of paths to the device; 0 if unknown */
	bool multipath;
	uint32_t iscsi_notice_s;  /* time until an iSCSI session is found to be dead */
	uint32_t iscsi_replace_s; /* further time until its I/O fails: replacement_timeout */
	uint32_t fc_fail_s;	  /* Fibre Channel's fast_io_fail_tmo, or else dev_loss_tmo */
	uint32_t scsi_s;	  /* timeout of one SCSI command */
};

/** The results of all reads, or of all writes, of a test. */
struct verdict_io {
	uint32_t count, failed; /* number of I/Os, and how many of them failed */
	struct qd_spread took; /* latency of the successful ones */
	char error[96];	       /* the error message of the last failure */
};

/** Everything that a disk test has measured and found. */
struct verdict_facts {
	struct check_lun lun; /* the device's path, label, contents and kind */
	uint32_t sector_size; /* logical sector size in bytes, as reported by the kernel */
	bool labelled;	      /* the device has a quorum disk label */
	struct verdict_io reads, writes;
	uint32_t silent_ms; /* for how long the last I/O has been hanging; 0 if it completed */
	enum trial_stop stop;
	uint32_t node_id;	       /* the node whose slot was written; 0 if none */
	char twin[QD_BOX_HOST_LEN];    /* with TRIAL_TWIN: the other host's name, if known */
	/* In this order: the nodes that write heartbeats to the disk, the nodes that are also
	 * testing it, and the nodes that have seen this test's writes. */
	qd_mask beats, tests, seen_by;
	struct verdict_paths paths;
	char again[QD_PATH_LEN]; /* another block device with the same label; empty if none */
	bool again_same;	 /* that device is another path to the same LUN */
};

/** The result of the evaluation. The caller allocates it; it is too large for the stack. */
struct verdict {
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
void verdict_defaults(uint32_t token_ms, struct qd_params *ret_params);

/**
 * Evaluate the results of a disk test for a particular cluster.
 *
 * @param params    the cluster's parameters; only `timings`, `token_ms` and `path_timeout_ms` are
 *                  used
 * @param[out] ret  the report; previous contents are discarded
 */
void verdict_find(const struct verdict_facts *facts, const struct qd_params *params,
		  struct verdict *ret);

/** Return for how many seconds I/O can hang when a path fails, or 0 if that is unknown. */
uint32_t verdict_path_s(const struct verdict_paths *paths);

#endif
