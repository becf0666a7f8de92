/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the disk report, which turns the measurements of `qdisk-tool test-disk` into findings. */
#include <stdio.h>
#include <string.h>
#include "../expected.h"

#include "core/check/disk_report.h"

static struct disk_report_inputs f;
static struct qd_params p;
static struct disk_report v;

/* Describe a fast SAN LUN with two paths that nodes 1 and 2 have tested at the same time. */
static void good_disk(void)
{
	memset(&f, 0, sizeof(f));
	(void)snprintf(f.disk.path, sizeof(f.disk.path), "/dev/mapper/q");
	f.labeled = true;
	f.sector_size = f.disk.label.sector_size = 512;
	f.reads = f.writes = (struct disk_report_io){ .count = 300, .latency = { 400, 900, 2000 } };
	f.node_id = 1;
	f.tests = f.seen_by = 2;
	f.paths = (struct disk_report_paths){
		.count = 2, .multipath = true, .fc_fail_s = 5, .scsi_s = 30
	};
	disk_report_defaults(3000, &p);
}

static const struct check_finding *found(const char *name)
{
	disk_report_evaluate(&f, &p, &v);
	for (unsigned i = 0; i < v.report.count; i++) {
		if (strcmp(v.report.finding[i].name, name) == 0)
			return &v.report.finding[i];
	}
	return NULL;
}

/* Assert that the report has this finding with this severity, and no other error or warning. */
static void finds(const char *name, enum qd_severity severity, const char *text)
{
	const struct check_finding *c = found(name);

	if (!c || !strstr(c->text, text))
		fail_msg("no %s that says \"%s\": %s", name, text,
			 c ? c->text : v.report.finding[0].text);
	assert_int_equal(c->severity, severity);
	assert_int_equal(v.report.errors, severity == QD_SEV_ERROR);
	assert_int_equal(v.report.warnings, severity == QD_SEV_WARNING);
	(void)fprintf(output(), "%s: %s\n  remedy: %s\n", name, c->text,
		      c->remedy[0] ? c->remedy : "none");
	output_is_expected("disk_findings.txt");
}

CASE(disk_report_has_a_single_notice_for_a_good_disk, good_disk,
     finds("disk-nodes", QD_SEV_INFO, "shared with node 2"), is(v.report.count, 1),
     is(v.token_ms, 3000))

/* ---- Latency ---- */

/*
 * A p99 of up to half the interval (200 ms) is acceptable. Above that, the report recommends the
 * shortest token, in steps of 500 ms, whose interval is long enough.
 */
TEST(disk_report_recommends_a_longer_token_for_a_slow_disk, good_disk)
{
	struct qd_params other;

	f.reads.latency = (struct qd_percentiles){ 60000, 100000, 150000 };
	assert_null(found("disk-slow"));
	f.reads.latency.p99_us = 180000;
	finds("disk-slow", QD_SEV_WARNING,
	      "took 180 ms or longer, which is more than half the interval of 200 ms");
	assert_int_equal(v.token_ms, 5500);
	has(found("disk-slow")->remedy, "'token: 5500'");
	disk_report_defaults(v.token_ms, &other);
	assert_true(other.timings.interval_ms >= 360);
	disk_report_defaults(v.token_ms - 500, &other);
	assert_true(other.timings.interval_ms < 360);
}

/* With a 3000 ms token, the longest I/O plus 25% must be shorter than withdraw_timeout, 6.2 s. */
TEST(disk_report_has_an_error_if_io_stalled_for_too_long, good_disk)
{
	f.writes.latency.max_us = 4900000;
	assert_null(found("disk-slow"));
	f.writes.latency.max_us = 7000000;
	finds("disk-slow", QD_SEV_ERROR,
	      "took 7000 ms, which leaves no safe margin: a node withdraws its vote after 6200 ms");
	assert_true(v.token_ms > 3000);
	disk_report_defaults(v.token_ms, &p);
	assert_null(found("disk-slow"));
}

TEST(disk_report_recommends_another_disk_if_no_token_is_long_enough, good_disk)
{
	f.reads.latency = (struct qd_percentiles){ 2000000, 3000000, 4000000 };
	finds("disk-slow", QD_SEV_WARNING, "3000 ms");
	assert_int_equal(v.token_ms, 0);
	has(found("disk-slow")->remedy, "faster storage");
}

TEST(disk_report_has_an_error_if_io_fails_or_hangs, good_disk)
{
	f.reads.failed = 3;
	(void)snprintf(f.reads.error, sizeof(f.reads.error), "Input/output error");
	finds("disk-fails", QD_SEV_ERROR, "3 of 300 reads failed: Input/output error");
	good_disk();
	f.hung_ms = 55000;
	finds("disk-hangs", QD_SEV_ERROR, "had not completed after 55 s");
}

/* ---- Path failures ---- */

TEST(disk_report_explains_the_effect_of_path_timeouts, good_disk)
{
	f.paths = (struct disk_report_paths){
		.count = 2, .multipath = true, .iscsi_notice_s = 10, .iscsi_replace_s = 120
	};
	finds("path-wait", QD_SEV_WARNING,
	      "stall I/O for up to 130 s. This node withdraws its vote after 6.2 s; "
	      "a sole survivor loses quorum after 40 s");
	has(found("path-wait")->remedy, "replacement_timeout = 5' in /etc/iscsi/iscsid.conf");
	f.paths.iscsi_replace_s = 140;
	finds("path-wait", QD_SEV_WARNING, "up to 150 s");
	p.path_timeout_ms = 150000;
	finds("path-wait", QD_SEV_ERROR, "the node is evicted after path_timeout");
	f.paths.iscsi_replace_s = 5; /* the recommended value, so there is no remedy */
	finds("path-wait", QD_SEV_INFO, "up to 15 s");
	assert_string_equal(found("path-wait")->remedy, "");
	f.paths = (struct disk_report_paths){ .count = 1,
					      .iscsi_notice_s = 10,
					      .iscsi_replace_s = 120 };
	finds("path-single", QD_SEV_INFO, "has only one path");
}

TEST(nvme_failover_warning_ends_only_with_both_parts_of_its_remedy, good_disk)
{
	f.disk.nvme_keep_alive_s = 5;
	finds("nvme-failover", QD_SEV_WARNING, "stalls for more than 6000 ms");
	has(found("nvme-failover")->remedy, "--keep-alive-tmo=2");
	f.disk.nvme_keep_alive_s = 2;
	finds("nvme-failover", QD_SEV_WARNING, "about 7 s");
	disk_report_defaults(5000, &p);
	assert_null(found("nvme-failover"));
	f.disk.nvme_keep_alive_s = 5;
	finds("nvme-failover", QD_SEV_WARNING, "about 15 s");
}

CASE(disk_report_names_the_setting_if_multipath_queues_io, good_disk,
     f.disk.queue = CHECK_QUEUE_FOREVER, finds("multipath-queue", QD_SEV_WARNING, "indefinitely"),
     has(found("multipath-queue")->remedy,
	 "no_path_retry fail' for the quorum disk in /etc/multipath.conf"))

/* ---- The content of the disk, and other nodes that use it ---- */

TEST(disk_report_flags_foreign_content_and_unsuitable_devices, good_disk)
{
	(void)snprintf(f.disk.content, sizeof(f.disk.content), "dos partition table");
	finds("disk-shared", QD_SEV_ERROR, "also contains dos partition table");
	f.labeled = false;
	f.stop = DISK_TEST_NO_LABEL;
	finds("disk-content", QD_SEV_ERROR, "mkqdisk would destroy");
	f.disk.content[0] = '\0';
	finds("write-test-skipped", QD_SEV_INFO, "no quorum disk label");
	good_disk();
	f.sector_size = 4096;
	finds("disk-sector", QD_SEV_ERROR, "sectors of 512 bytes, but the kernel reports 4096");
	good_disk();
	f.disk.kind = CHECK_DRBD;
	finds("disk-kind", QD_SEV_ERROR, "DRBD");
}

TEST(disk_report_has_an_error_if_two_devices_have_the_label, good_disk)
{
	(void)snprintf(f.duplicate_path, sizeof(f.duplicate_path), "/dev/sdc");
	finds("disk-duplicate", QD_SEV_ERROR, "/dev/sdc is a different disk with the same label");
	f.duplicate_is_same_lun = true;
	finds("disk-duplicate", QD_SEV_ERROR,
	      "/dev/sdc appears to be another path to the same disk");
}

TEST(disk_report_explains_why_the_disk_was_not_written, good_disk)
{
	static const struct {
		enum disk_test_stop stop;
		const char *name, *words;
		enum qd_severity severity;
	} rows[] = {
		{ DISK_TEST_NO_NODE_ID, "write-test-skipped", "this node's ID is unknown",
		  QD_SEV_INFO },
		{ DISK_TEST_BUSY, "write-test-skipped", "in use on this node", QD_SEV_INFO },
		{ DISK_TEST_HEARTBEATS_SEEN, "write-test-skipped",
		  "not tested to the end, because a cluster is using the disk (heartbeats from node 3)",
		  QD_SEV_INFO },
		{ DISK_TEST_DUPLICATE_ID, "duplicate-node-id",
		  "n7 is also writing to the slot of node 1", QD_SEV_ERROR },
		{ DISK_TEST_RELABELED, "disk-label", "relabeled during the test", QD_SEV_ERROR },
		{ DISK_TEST_READ_ONLY, "disk-read-only", "cannot be opened for writing: Read-only",
		  QD_SEV_ERROR },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		good_disk();
		f.stop = rows[i].stop;
		f.heartbeat_nodes = 4;
		(void)snprintf(f.duplicate_host, sizeof(f.duplicate_host), "n7");
		(void)snprintf(f.writes.error, sizeof(f.writes.error), "Read-only file system");
		finds(rows[i].name, rows[i].severity, rows[i].words);
		assert_int_equal(v.report.count, 1);
	}
}

CASE(disk_report_notes_nodes_that_do_not_see_each_other, good_disk, f.tests = 6,
     finds("disk-one-way", QD_SEV_WARNING, "node 3 writes to the disk, but has not seen"),
     f.tests = 0, finds("disk-nodes", QD_SEV_INFO, "no other node was seen testing"))
