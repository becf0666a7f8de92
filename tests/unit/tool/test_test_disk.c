/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-tool test-disk: the time-outs of the paths as sysfs tells them, and what is shown. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../expected.h"

#include "tools/tool/cmd_test_disk.h"
#include "tools/tool/cmd_check.h"

/* ---- sysfs: a multipath device over two disks, and what the kernel says of their sessions ---- */

static char sys[] = "/tmp/qdisk-sys.XXXXXX";
static struct disk_report_paths paths;

static void shell(const char *command)
{
	assert_int_equal(chdir(sys), 0);
	assert_int_equal(system(command), 0);
	assert_int_equal(chdir("/"), 0);
}

static void sys_remove(void)
{
	char command[64];

	(void)snprintf(command, sizeof(command), "rm -rf %s", sys);
	(void)memcpy(sys + sizeof(sys) - 7, "XXXXXX", 6);
	assert_int_equal(system(command), 0);
}

static void sys_make(void)
{
	test_after(sys_remove);
	assert_true(mkdtemp(sys));
}

/* put VALUE FILE */
#define PUT "put() { mkdir -p \"${2%/*}\"; echo \"$1\" > \"$2\"; }; "
#define MAP                                                                                 \
	"mkdir -p dev/block devices/dm-3/slaves; put mpath-36001405 devices/dm-3/dm/uuid; " \
	"ln -s ../../devices/dm-3 dev/block/253:3; "

TEST(iscsi_path_timeouts_come_from_the_session, sys_make)
{
	shell(PUT MAP "for n in 1 2; do d=devices/platform/host$n/session$n/target/$n:0:0:0; "
		      "put 30 $d/timeout; mkdir -p $d/block/sd$n; ln -s ../../../$n:0:0:0 "
		      "$d/block/sd$n/device; "
		      "ln -s $PWD/$d/block/sd$n devices/dm-3/slaves/sd$n; "
		      "put $((n * 60)) class/iscsi_session/session$n/recovery_tmo; "
		      "put 5 class/iscsi_connection/connection$n:0/recv_tmo; "
		      "put 6 class/iscsi_connection/connection$n:0/ping_tmo; done");
	tool_path_timeouts(sys, makedev(253, 3), &paths);
	assert_int_equal(paths.count, 2);
	assert_true(paths.multipath);
	assert_int_equal(paths.iscsi_replace_s, 120);
	assert_int_equal(paths.iscsi_notice_s, 11);
	assert_int_equal(paths.scsi_s, 30);
	assert_int_equal(disk_report_path_s(&paths), 131);
}

TEST(paths_of_fibre_channel_take_what_the_port_says, sys_make)
{
	shell(PUT MAP
	      "for n in 1 2; do d=devices/pci/host$n/rport-$n:0-4/target/$n:0:0:0; "
	      "mkdir -p $d/block/sd$n; ln -s $PWD/$d/block/sd$n devices/dm-3/slaves/sd$n; done; "
	      "put 5 class/fc_remote_ports/rport-1:0-4/fast_io_fail_tmo; "
	      "put off class/fc_remote_ports/rport-2:0-4/fast_io_fail_tmo; "
	      "put 60 class/fc_remote_ports/rport-2:0-4/dev_loss_tmo");
	tool_path_timeouts(sys, makedev(253, 3), &paths);
	assert_int_equal(paths.count, 2);
	assert_int_equal(disk_report_path_s(&paths), 60);
}

/* The namespace nvme0n1 (259:0) has two paths and a partition (259:1). nvme0n11 (259:2) has one. */
#define NVME                                                             \
	"s=devices/nvme-subsys0; mkdir -p dev/block $s/nvme0n11; "       \
	"put 1 $s/nvme0n1/nvme0n1p1/partition; "                         \
	"path() { c=devices/ctl/nvme$1; put $3 $c/kato; mkdir $c/$2; "   \
	"ln -s .. $c/$2/device; ln -s $PWD/$c $s; }; "                   \
	"path 0 nvme0c0n1 5; path 1 nvme0c1n1 2; path 2 nvme0c2n11 30; " \
	"ln -s $PWD/$s/nvme0n1 dev/block/259:0; "                        \
	"ln -s $PWD/$s/nvme0n1/nvme0n1p1 dev/block/259:1; "              \
	"ln -s $PWD/$s/nvme0n11 dev/block/259:2"

TEST(nvme_namespace_and_its_partition_have_the_longest_keep_alive_timeout, sys_make)
{
	shell(PUT NVME);
	for (unsigned minor_id = 0; minor_id <= 1; minor_id++) {
		tool_path_timeouts(sys, makedev(259, minor_id), &paths);
		assert_int_equal(paths.count, 2);
		assert_true(paths.multipath);
		assert_int_equal(paths.nvme_keep_alive_s, 5);
		assert_int_equal(disk_report_path_s(&paths), 15);
	}
}

TEST(nvme_namespace_with_one_path_is_not_multipath, sys_make)
{
	shell(PUT NVME);
	tool_path_timeouts(sys, makedev(259, 2), &paths);
	assert_int_equal(paths.count, 1);
	assert_false(paths.multipath);
}

TEST(paths_of_a_plain_disk_are_one, sys_make)
{
	shell("mkdir -p dev/block devices/sda; ln -s ../../devices/sda dev/block/8:0");
	tool_path_timeouts(sys, makedev(8, 0), &paths);
	assert_int_equal(paths.count, 1);
	assert_false(paths.multipath);
	assert_int_equal(disk_report_path_s(&paths), 0);
	tool_path_timeouts(sys, makedev(8, 16), &paths);
	assert_int_equal(paths.count, 0);
}

/* ---- What is shown ---- */

static struct test_disk_results m;
static char shown[16384];

static void measure(void)
{
	memset(&m, 0, sizeof(m));
	m.size = 4194304;
	m.seconds = m.requested_seconds = 60;
	m.inputs.sector_size = m.inputs.disk.label.sector_size = 512;
	m.inputs.labeled = true;
	(void)snprintf(m.inputs.disk.path, sizeof(m.inputs.disk.path), "/dev/mapper/quorum");
	(void)snprintf(m.inputs.disk.label.name, sizeof(m.inputs.disk.label.name), "al\033[2Jpha");
	for (uint32_t i = 0; i < 300; i++) {
		qd_latency_add(&m.reads, 300 + i);
		qd_latency_add(&m.writes, 500 + 200 * i);
	}
	m.inputs.reads = (struct disk_report_io){ .count = 300, .latency = m.reads.ever };
	m.inputs.writes = (struct disk_report_io){ .count = 300, .latency = m.writes.ever };
	m.inputs.node_id = 1;
	m.inputs.tests = m.inputs.seen_by = 2;
	disk_report_defaults(3000, &m.params);
	disk_report_evaluate(&m.inputs, &m.params, &m.result);
}

/* `silent_ms` -1: the verdict, else the progress. */
static void show(unsigned width, int silent_ms)
{
	FILE *out = fmemopen(shown, sizeof(shown), "w");
	const struct screen s = { .out = out, .width = width };

	assert_non_null(out);
	if (silent_ms < 0)
		test_disk_show(&m, &s);
	else
		test_disk_progress(&m, (uint32_t)silent_ms, &s);
	(void)fclose(out);
}

static unsigned longest_line(void)
{
	unsigned longest = 0, n = 0;

	for (const char *c = shown; *c; c++) {
		n = *c == '\n' || *c == '\r' ? 0 : n + 1;
		longest = n > longest ? n : longest;
	}
	return longest;
}

TEST(shown_lun_fits_its_terminal)
{
	measure();
	show(80, -1);
	has(shown, "This disk is suitable as a quorum disk.");
	has(shown, "quorum disk 'al?[2Jpha'");
	has(shown, "\nreads: median ");
	assert_null(strchr(shown, '\033'));
	assert_true(longest_line() <= 80);
	show(40, -1);
	assert_true(longest_line() <= 40);
	show(SCREEN_WIDTH_MIN, -1); /* a word that is longer stays whole */
	assert_true(longest_line() <= SCREEN_WIDTH_MIN);
}

TEST(shown_progress_is_one_line_of_one_length)
{
	measure();
	m.seconds = 30;
	show(80, 0);
	assert_memory_equal(shown, "\r30 of 60 s, reads 567 us, writes 54 ms  ", 41);
	assert_int_equal(strlen(shown), 80);
	show(80, 7000);
	assert_memory_equal(shown, "\r30 of 60 s, I/O STALLED for 7 s ", 32);
	assert_int_equal(strlen(shown), 80);
	show(SCREEN_WIDTH_MIN, 0);
	assert_string_equal(shown, "\r30 of 60 s, reads 5");
}

static void assert_result(void)
{
	disk_report_evaluate(&m.inputs, &m.params, &m.result);
	test_disk_show(&m, &(struct screen){ .out = output(), .width = 80, .color = true });
	test_disk_json(&m, output());
	output_is_expected("test_disk.txt");
}

CASE(result_of_a_good_disk_is_shown_in_full, measure, assert_result())

CASE(result_of_slow_paths_is_shown_in_full, measure,
     m.inputs.paths = (struct disk_report_paths){ .count = 2,
						  .multipath = true,
						  .fc_fail_s = 600,
						  .scsi_s = 30 },
     assert_result())

TEST(result_of_a_failing_disk_without_label_is_shown_in_full, measure)
{
	m.seconds = 20;
	m.inputs.labeled = false;
	m.inputs.stop = DISK_TEST_NO_LABEL;
	m.inputs.writes = (struct disk_report_io){ .count = 0 };
	m.inputs.reads = (struct disk_report_io){ .count = 300,
						  .failed = 3,
						  .latency = { 999, 1500, 12000000 },
						  .error = "Input/output error" };
	assert_result();
}
