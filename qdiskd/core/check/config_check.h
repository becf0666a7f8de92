/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configuration check behind 'qdisk-tool check'.
 *
 * The caller (qdiskd/tools/tool/cmd_check.c) gathers the inputs; the functions in this header only
 * evaluate them and perform no I/O. The report begins with the findings of qd_params_resolve(),
 * followed by common mistakes of administrators, each with a remedy. Every finding has a stable
 * name, which is listed in qdisk-status(5), "FINDINGS".
 */
#ifndef QD_CHECK_CONFIG_CHECK_H
#define QD_CHECK_CONFIG_CHECK_H

#include "qd_protocol.h"
#include "qd_params.h"

/** The kind of block device on which a quorum disk resides. Only CHECK_DISK is suitable. */
enum check_kind {
	CHECK_DISK, /* a disk, or a multipath device */
	CHECK_DRBD,
	CHECK_MD,	    /* a redundant Linux md array */
	CHECK_MIRROR,	    /* an LVM mirror or RAID volume */
	CHECK_NETWORK_FILE, /* a loop device without direct I/O on a network file system */
};

/**
 * Explain why a kind of block device cannot be a quorum disk.
 *
 * @return a static text that continues "DEVICE is ...", or NULL for CHECK_DISK
 */
const char *check_kind_problem(enum check_kind kind);

/**
 * Tell the administrator what to do about an unsuitable kind of block device.
 *
 * @return a static text; meaningless for CHECK_DISK
 */
const char *check_kind_remedy(enum check_kind kind);

/** The problem of a quorum disk file with unsafe permissions, which follows its path in a sentence. */
#define CHECK_EXPOSED_PROBLEM \
	"can be written or replaced by other users, who could then reset every node"
/** The remedy for CHECK_EXPOSED_PROBLEM. */
#define CHECK_EXPOSED_REMEDY \
	"correct the permissions of the file and its directory with 'chmod go-w'"

/**
 * For how long multipath queues I/O while no path is available: unknown, not at all, indefinitely,
 * or for check_disk_info.queue_ms.
 */
enum check_queue { CHECK_QUEUE_UNKNOWN, CHECK_QUEUE_NO, CHECK_QUEUE_FOREVER, CHECK_QUEUE_LIMITED };

/** What the caller has found out about the quorum disk and its block device. */
struct check_disk_info {
	bool known; /* false if the disk was not searched for, or was not found */
	char path[QD_PATH_LEN];
	char error[QD_FINDING_LEN]; /* why the disk was not found; empty if not searched for */
	struct qd_label label;
	enum check_kind kind;
	char scheduler[32]; /* the active I/O scheduler; empty if the device has none */
	enum check_queue queue;
	uint32_t queue_ms;    /* valid only with CHECK_QUEUE_LIMITED */
	char content[256];    /* description of other data on the device; empty if none */
	bool is_exposed;      /* the disk is a file that other users can write or replace */
	bool is_fence_target; /* the disk is among the devices= of a fabric fence agent */
	/* The longest keep-alive timeout of the paths to an NVMe namespace; 0 if it is unknown, or
	 * if there is no second path to fail over to. */
	uint32_t nvme_keep_alive_s;
};

/** The inputs of the configuration check. The caller owns everything that the pointers refer to. */
struct check_inputs {
	const struct qd_config *config;
	const struct qd_cs_config *corosync;
	const struct qd_params *params;	    /* the results of qd_params_resolve() */
	const struct qd_findings *findings; /* likewise */
	struct check_disk_info disk;
	/* A node name that /etc/hosts maps to a loopback address, and that address. The name is
	 * NULL or empty if there is none. */
	const char *loopback_name, *loopback_address;
	bool pacemaker;	  /* this node has a Pacemaker CIB */
	bool stonith_off; /* the CIB sets stonith-enabled=false */
	bool fence_qdisk; /* the CIB has a fence_qdisk device */
	bool fence_none;  /* Pacemaker has fencing enabled, but neither a fence device nor sbd */
	/* The CIB has ocf:qdisk:health and a rule for it, or the caller does not read the CIB. */
	bool may_use_health;
	/* Findings about this host and its fence agents, which are copied into the report. NULL if
	 * the host was not inspected. */
	const struct check_report *host;
};

#define CHECK_FINDINGS_MAX 160
#define CHECK_NAME_LEN	   24
#define CHECK_REMEDY_LEN   256

/** One finding of the check. */
struct check_finding {
	enum qd_severity severity; /* QD_SEV_ERROR if something would break */
	char name[CHECK_NAME_LEN]; /* stable identifier, such as "no-fencing" */
	char text[QD_FINDING_LEN];
	char remedy[CHECK_REMEDY_LEN]; /* empty if there is none apart from the text */
};

/** A list of findings. The caller allocates it; it is too large for the stack. */
struct check_report {
	/* `errors` and `warnings` include the findings that did not fit into the array. */
	unsigned count, errors, warnings;
	struct check_finding finding[CHECK_FINDINGS_MAX];
};

/**
 * Run all checks. If the timings are invalid, only the findings of parameter validation and the
 * parser's notices are reported.
 *
 * @param[out] ret_report  the findings, grouped by subject; previous contents are discarded
 */
void check_configuration(const struct check_inputs *inputs, struct check_report *ret_report);

/**
 * Append a finding with a printf-style text. All strings are copied, and truncated if necessary. If
 * the report is full, the finding is only counted.
 *
 * @param remedy  "" if there is no separate remedy; must not be NULL
 */
void check_add_finding(struct check_report *r, enum qd_severity severity, const char *name,
		       const char *remedy, const char *format, ...)
	__attribute__((format(printf, 5, 6)));

/**
 * Parse one line of output of qdisk-check-agents or qdisk-check-paths. A finding is a record of four fields,
 * which are separated by tabs: "error" or "warning", the name, the text and the remedy. The remedy
 * may be empty or missing. Fields that are too long are truncated.
 *
 * @param line      the record, without a newline
 * @param[out] ret  the finding; undefined if false is returned
 * @return false if the line is not such a record
 */
bool check_finding_parse(const char *line, struct check_finding *ret);

/**
 * Append the finding in such a record to the report. A line that is not a record becomes a warning
 * with the whole line as its text.
 */
void check_add_record(struct check_report *r, const char *line);

/**
 * Estimate for how long I/O stalls when an NVMe over Fabrics path stops responding.
 * See qdisk-storage(7), "NVMe over Fabrics".
 *
 * @param keep_alive_s  the controller's keep-alive timeout in seconds; not 0
 * @return the time until the kernel uses another path, in seconds
 */
uint32_t check_nvme_failover_s(uint32_t keep_alive_s);

/**
 * Check whether a block device is suitable for a quorum disk. This may append the findings
 * "disk-kind", "multipath-queue", "nvme-failover" and "disk-scheduler" to the report.
 *
 * @param t  the timings with which multipath's queueing time and NVMe's failover time are compared
 */
void check_block_device(struct check_report *r, const struct check_disk_info *disk,
			const struct qd_timings *t);

/**
 * If this environment variable is set, `qdisk-tool check` does not query qdiskd, and prints only its
 * first error, as a record for check_finding_parse(). qdiskd sets it for its periodic check.
 */
#define CHECK_RECORD_VARIABLE "QDISK_CHECK_RECORD"

/** That record may follow a line with this prefix and a hexadecimal mask: the nodes whose fencing
 * outage mode would not accept, because it is not known to cut the power. */
#define CHECK_OUTLIVE_PREFIX "outlive "

/** qdisk-check-paths prints this before the interface that corosync and the quorum disk share. */
#define CHECK_INTERFACE_PREFIX "interface "

#endif
