/* SPDX-License-Identifier: BSD-3-Clause */
/* Compares the whole output of `qdisk-tool status` and `qdisk-tool metrics` for fixed states. */
#include "../expected.h"
#include "daemon/status/writer.h"
#include "status_fixture.h"
#include "tools/tool/cmd_metrics.h"
#include "tools/tool/cmd_status.h"

static void assert_screen(const char *json, struct screen screen, bool verbose, int code)
{
	screen.out = output();
	is(tool_status_show(json, &screen, verbose), code);
	output_is_expected("status.txt");
}

/* Return the daemon's reply for the snapshot. */
static const char *json(void)
{
	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	return reply;
}

CASE(problems_and_fatal_failures_are_colored, setup, snapshot_fences(),
     assert_screen(json(), (struct screen){ .width = 80, .color = true }, false, TOOL_OK))

CASE(narrow_terminal_omits_columns, setup,
     assert_screen(json(), (struct screen){ .width = 30 }, false, TOOL_OK))

TEST(maintenance_window_is_shown_with_its_reason, setup)
{
	snapshot.maintenance_s = 600;
	(void)snprintf(snapshot.maintenance_reason, sizeof(snapshot.maintenance_reason),
		       "SAN work");
	assert_screen(json(), (struct screen){ .width = 80 }, false, TOOL_OK);
}

TEST(verbose_status_prints_each_kind_of_member_in_its_unit)
{
	assert_screen(
		"{\"version\":1,\"cluster\":\"c\",\"verdict\":\"is well.\",\"safe\":true,\"problems\":[],"
		"\"corosync\":{\"connected\":true,\"quorate\":false,\"members\":[1,2]},"
		"\"short_ms\":9999,\"long_ms\":90000,\"nothing\":null,\"empty\":[],"
		"\"a_name_that_fills_the_column\":1,\"vote\":{\"state\":\"cast\",\"reason\":3,\"votes\":1},"
		"\"latency\":{\"late\":0,\"read\":{\"p99_us\":140,\"sum_us\":9}},"
		"\"nodes\":[{\"id\":1,\"name\":\"n1\",\"disk\":\"ok\",\"state\":\"none\"},"
		"{\"id\":2,\"disk\":\"DOWN\",\"state\":\"running\"}]}",
		(struct screen){ .width = 80, .color = true }, true, TOOL_NO);
}

/* Render the status of a daemon that reports "/" as the path of its program and configuration. */
static const char *with_files(bool replaced, long long read_s)
{
	static char shown[4096];
	FILE *out = fmemopen(shown, sizeof(shown), "w");
	struct stat root;

	is(stat("/", &root), 0);
	(void)snprintf(
		reply, sizeof(reply),
		"{\"version\":1,\"corosync\":{\"connected\":true},\"problems\":[],\"daemon\":"
		"{\"program\":\"/\",\"inode\":%llu,\"file\":\"/\",\"read_s\":%lld}}",
		(unsigned long long)root.st_ino + replaced, read_s);
	is(tool_status_show(reply, &(struct screen){ .out = out, .width = 200, .color = true },
			    false),
	   TOOL_NO);
	(void)fclose(out);
	return shown;
}

CASE(replaced_program_is_reported, NULL, lacks(with_files(false, 0), "upgraded"),
     has(with_files(true, 0),
	 "\033[1;31m  ! qdiskd was upgraded, but the old version is still running\n"
	 "\033[0m    > run 'systemctl restart qdiskd' while"))

CASE(changed_configuration_is_reported, NULL, lacks(with_files(false, INT64_MAX), "has changed"),
     has(with_files(false, -1),
	 "  ! / has changed since qdiskd loaded it\n\033[0m    > run 'cman_tool version -r' (or"))

TEST(metrics_have_the_values_of_the_status, setup)
{
	snapshot_fences();
	snapshot.node[1].timeout = STATUS_TIMEOUT_PATH;
	snapshot.read_times.power[9] = 3;
	snapshot.read_times.power[12] = 4;
	snapshot.read_times.sum_us = 15000;
	metrics_print(json(), output());
	output_is_expected("status.txt");
}

CASE(metrics_of_an_invalid_reply_say_that_the_daemon_is_down, NULL, metrics_print("{", output()),
     output_is_expected("status.txt"))
