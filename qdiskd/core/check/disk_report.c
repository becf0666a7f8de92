/* SPDX-License-Identifier: BSD-3-Clause */
/* Evaluate the results of a disk test. The interface is in qdiskd/core/check/disk_report.h. */
#include "disk_report.h"

#include <stdio.h>

#include "core/params/internal.h"

#define TOKEN_STEP_MS		   500u
#define TOKEN_MAX_MS		   30000u /* no service would want to wait longer for a dead node */
#define RECOMMENDED_PATH_TIMEOUT_S 5u /* the path timeout that multipath's maintainers recommend */

struct evaluation {
	const struct disk_report_inputs *f;
	const struct qd_params *p;
	struct disk_report *v;
};

#define find(j, ...) check_add_finding(&(j)->v->report, __VA_ARGS__)

void disk_report_defaults(uint32_t token_ms, struct qd_params *ret_params)
{
	static const struct qd_config nothing = {
		.interval_ms = QD_UNSET,
		.tko = QD_UNSET,
		.tko_up = QD_UNSET,
		.upgrade_wait = QD_UNSET,
		.master_wait = QD_UNSET,
	};

	*ret_params = (struct qd_params){
		.token_ms = token_ms,
		.timings = resolve_timings(&nothing, token_ms, qd_default_consensus_ms(token_ms)),
		.path_timeout_ms = UINT64_MAX, /* "never", the default without cluster.conf */
	};
}

/* ---- Latency and I/O errors ---- */

static uint32_t longest_us(const struct disk_report_inputs *f)
{
	return larger(f->reads.latency.max_us, f->writes.latency.max_us);
}

static uint32_t worst_p99_us(const struct disk_report_inputs *f)
{
	return larger(f->reads.latency.p99_us, f->writes.latency.p99_us);
}

/* Apply qdiskd's own criterion: a disk is slow if its p99 latency exceeds half the interval. */
static bool p99_acceptable(const struct disk_report_inputs *f, const struct qd_timings *t)
{
	return worst_p99_us(f) <= 500ull * t->interval_ms;
}

/* Check that even the slowest I/O would not have cost the node its vote. A short test
 * underestimates the worst case, so the measured latency is increased by a quarter. */
static bool max_latency_acceptable(const struct disk_report_inputs *f, const struct qd_timings *t)
{
	return longest_us(f) / 800ull < qd_withdraw_timeout_ms(t);
}

/* Return the shortest token timeout, not below the current one, whose timings tolerate the measured
 * latencies. Return 0 if even TOKEN_MAX_MS is too short. */
static uint32_t token_find(const struct disk_report_inputs *f, const struct qd_params *p)
{
	struct qd_params other;

	if (p99_acceptable(f, &p->timings) && max_latency_acceptable(f, &p->timings))
		return p->token_ms;
	for (uint32_t ms = p->token_ms / TOKEN_STEP_MS * TOKEN_STEP_MS + TOKEN_STEP_MS;
	     ms <= TOKEN_MAX_MS; ms += TOKEN_STEP_MS) {
		disk_report_defaults(ms, &other);
		if (p99_acceptable(f, &other.timings) && max_latency_acceptable(f, &other.timings))
			return ms;
	}
	return 0;
}

static void check_latency(struct evaluation *j)
{
	const struct disk_report_inputs *f = j->f;
	const struct qd_timings *t = &j->p->timings;
	const char *remedy = "use faster storage, or reduce the other load on this storage";
	char text[CHECK_REMEDY_LEN];

	j->v->token_ms = token_find(f, j->p);
	if (j->v->token_ms == j->p->token_ms)
		return;
	if (j->v->token_ms) {
		(void)snprintf(text, sizeof(text),
			       "reduce the load on the storage, or use the default timings for "
			       "'token: %u'; qdisk-admin(7) describes how to change the token "
			       "timeout",
			       j->v->token_ms);
		remedy = text;
	}
	if (!max_latency_acceptable(f, t))
		find(j, QD_SEV_ERROR, "disk-slow", remedy,
		     "the slowest read or write took %u ms, which leaves no safe "
		     "margin: a node withdraws its vote after %llu ms without a "
		     "heartbeat (withdraw_timeout)",
		     longest_us(f) / 1000, (unsigned long long)qd_withdraw_timeout_ms(t));
	else
		find(j, QD_SEV_WARNING, "disk-slow", remedy,
		     "one in a hundred reads or writes took %u ms or longer, which is "
		     "more than half the interval of %u ms",
		     worst_p99_us(f) / 1000, t->interval_ms);
}

static void check_io_errors(struct evaluation *j)
{
	static const char remedy[] = "check the storage paths with 'dmesg', 'multipath -ll' or "
				     "'iscsiadm -m session -P 1'";
	const struct disk_report_inputs *f = j->f;

	if (f->hung_ms)
		find(j, QD_SEV_ERROR, "disk-hangs", remedy,
		     "the last read or write had not completed after %u s", f->hung_ms / 1000);
	if (f->reads.failed)
		find(j, QD_SEV_ERROR, "disk-fails", remedy, "%u of %u reads failed: %s",
		     f->reads.failed, f->reads.count, f->reads.error);
	if (f->writes.failed)
		find(j, QD_SEV_ERROR, "disk-fails", remedy, "%u of %u writes failed: %s",
		     f->writes.failed, f->writes.count, f->writes.error);
}

/* ---- Path failover ---- */

uint32_t disk_report_path_s(const struct disk_report_paths *p)
{
	if (p->nvme_keep_alive_s)
		return check_nvme_failover_s(p->nvme_keep_alive_s);
	if (p->iscsi_replace_s)
		return p->iscsi_notice_s + p->iscsi_replace_s;
	return p->fc_fail_s;
}

static void check_paths(struct evaluation *j)
{
	const struct disk_report_paths *paths = &j->f->paths;
	uint64_t wait_ms = 1000 * (uint64_t)disk_report_path_s(paths),
		 vote_ms = qd_withdraw_timeout_ms(&j->p->timings);
	const char *remedy =
		paths->iscsi_replace_s > RECOMMENDED_PATH_TIMEOUT_S
			? "set 'node.session.timeo.replacement_timeout = 5' in "
			  "/etc/iscsi/iscsid.conf and in existing node records, then log in "
			  "to the target again"
		: !paths->iscsi_replace_s && paths->fc_fail_s > RECOMMENDED_PATH_TIMEOUT_S
			? "set 'fast_io_fail_tmo 5' in the defaults section of /etc/multipath.conf"
			: "";

	if (paths->count == 1 && !paths->multipath && wait_ms)
		find(j, QD_SEV_INFO, "path-single", "add a second path and use multipath",
		     "the disk has only one path; if that path fails, this node loses "
		     "access to the disk");
	if (!paths->multipath || wait_ms <= vote_ms)
		return;
	find(j,
	     wait_ms >= j->p->path_timeout_ms ? QD_SEV_ERROR
	     : wait_ms > QD_LEASE_MS	      ? QD_SEV_WARNING
					      : QD_SEV_INFO,
	     "path-wait", remedy,
	     "a path failover can stall I/O for up to %llu s. This node "
	     "withdraws its vote after %llu.%llu s%s%s",
	     (unsigned long long)wait_ms / 1000, (unsigned long long)vote_ms / 1000,
	     (unsigned long long)vote_ms % 1000 / 100,
	     wait_ms > QD_LEASE_MS ? "; a sole survivor loses quorum after 40 s" : "",
	     wait_ms >= j->p->path_timeout_ms ? "; the node is evicted after path_timeout" : "");
}

/* ---- The disk's contents and label ---- */

static void check_content(struct evaluation *j)
{
	const struct disk_report_inputs *f = j->f;
	const struct check_disk_info *disk = &f->disk;

	if (disk->content[0] && f->labeled)
		find(j, QD_SEV_ERROR, "disk-shared",
		     "find out what wrote the data, and make the disk accessible to "
		     "this cluster only",
		     "the disk has a quorum disk label but also contains %s; another "
		     "machine may be using it",
		     disk->content);
	else if (disk->content[0])
		find(j, QD_SEV_ERROR, "disk-content",
		     "use a different disk; 'mkqdisk --candidates' lists the empty ones",
		     "the disk contains %s, which mkqdisk would destroy", disk->content);
	if (f->labeled && disk->label.sector_size != f->sector_size)
		find(j, QD_SEV_ERROR, "disk-sector",
		     "stop qdiskd on all nodes that use the disk, then relabel it with mkqdisk",
		     "the label was written for sectors of %u bytes, but the kernel "
		     "reports %u bytes",
		     disk->label.sector_size, f->sector_size);
	if (f->duplicate_path[0] && f->duplicate_is_same_lun)
		find(j, QD_SEV_ERROR, "disk-duplicate",
		     "set up multipath, and use the multipath device",
		     "%s appears to be another path to the same disk; without "
		     "multipath, a node cannot fail over between the paths",
		     f->duplicate_path);
	else if (f->duplicate_path[0])
		find(j, QD_SEV_ERROR, "disk-duplicate",
		     "relabel the disk that is not in use, or hide it from the cluster nodes",
		     "%s is a different disk with the same label, so the nodes might "
		     "not all choose the same disk",
		     f->duplicate_path);
}

/* ---- Other users of the disk ---- */

static void nodes_text(qd_mask nodes, char text[4 * QD_NODE_MAX])
{
	text[0] = '\0';
	qd_text_add_nodes(text, 4 * QD_NODE_MAX, nodes);
}

static void report_write_status(struct evaluation *j)
{
	const struct disk_report_inputs *f = j->f;
	char nodes[4 * QD_NODE_MAX];

	nodes_text(f->heartbeat_nodes, nodes);
	switch (f->stop) {
	case DISK_TEST_WROTE:
		break;
	case DISK_TEST_NO_NODE_ID:
		find(j, QD_SEV_INFO, "write-test-skipped",
		     "pass this node's ID: qdisk-tool test-disk DEVICE NODE",
		     "writes were not tested, because this node's ID is unknown or has "
		     "no slot on the disk");
		break;
	case DISK_TEST_NO_LABEL:
		if (!f->disk.content[0])
			find(j, QD_SEV_INFO, "write-test-skipped",
			     "label the disk with 'mkqdisk -c DEVICE -l LABEL', then repeat the test",
			     "writes were not tested, because the disk has no quorum disk label");
		break;
	case DISK_TEST_BUSY:
		find(j, QD_SEV_INFO, "write-test-skipped", "",
		     "writes were not tested, because the disk is in use on this node, "
		     "for example by qdiskd or a mount");
		break;
	case DISK_TEST_HEARTBEATS_SEEN:
		find(j, QD_SEV_INFO, "write-test-skipped", "",
		     "writes were not tested%s, because a cluster is using the disk%s%s%s",
		     f->writes.count ? " to the end" : "",
		     nodes[0] ? " (heartbeats from node " : "", nodes, nodes[0] ? ")" : "");
		break;
	case DISK_TEST_DUPLICATE_ID:
		find(j, QD_SEV_ERROR, "duplicate-node-id",
		     "repeat the test with a different node ID on each machine",
		     "%s%sis also writing to the slot of node %u", f->duplicate_host,
		     f->duplicate_host[0] ? " " : "another machine ", f->node_id);
		break;
	case DISK_TEST_RELABELED:
		find(j, QD_SEV_ERROR, "disk-label",
		     "find out who ran mkqdisk, then repeat the test",
		     "the disk was relabeled during the test");
		break;
	case DISK_TEST_READ_ONLY:
		find(j, QD_SEV_ERROR, "disk-read-only",
		     "give this node write access in the storage system",
		     "the disk cannot be opened for writing: %s", f->writes.error);
		break;
	}
}

static void check_sharing(struct evaluation *j)
{
	const struct disk_report_inputs *f = j->f;
	char nodes[4 * QD_NODE_MAX];

	if (f->stop != DISK_TEST_WROTE || f->writes.count == 0)
		return;
	if (f->tests == 0)
		find(j, QD_SEV_INFO, "disk-nodes",
		     "run 'qdisk-tool test-disk' on all nodes at the same time",
		     "no other node was seen testing the disk, so it is unknown whether "
		     "the nodes share it");
	nodes_text(f->tests & f->seen_by, nodes);
	if (nodes[0])
		find(j, QD_SEV_INFO, "disk-nodes", "",
		     "the disk is shared with node %s: writes are visible in both directions",
		     nodes);
	nodes_text(f->tests & ~f->seen_by, nodes);
	if (nodes[0])
		find(j, QD_SEV_WARNING, "disk-one-way",
		     "repeat the test; if the result is the same, look for a cache "
		     "between that node and the storage",
		     "node %s writes to the disk, but has not seen this node's writes", nodes);
}

void disk_report_evaluate(const struct disk_report_inputs *inputs, const struct qd_params *params,
			  struct disk_report *ret)
{
	struct evaluation j = { .f = inputs, .p = params, .v = ret };

	ret->report.count = ret->report.errors = ret->report.warnings = 0;
	check_io_errors(&j);
	check_latency(&j);
	check_content(&j);
	check_block_device(&ret->report, &inputs->disk, &params->timings);
	check_paths(&j);
	report_write_status(&j);
	check_sharing(&j);
}
