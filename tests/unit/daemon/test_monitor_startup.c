/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon runs `qdisk-tool check`, and what the status keeps from it. The clock and the
 * runner are stubs. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/exit_status.h"
#include "daemon/process.h"
#include "io/system/libexec.h"

static const struct runner_result passes = { .end = RUNNER_EXITED, .output = "" };
static const struct runner_result finds_error = { .end = RUNNER_EXITED,
						  .code = 1,
						  .output = "error\tname\tquorum is ignored\n" };

static struct daemon d;
static uint64_t now_s;
static struct runner_command started;
static struct runner_result tool;    /* how `qdisk-tool check` ends */
static struct runner_result dry_run; /* how `qdiskd -n` ends */
static unsigned strays;
static bool disk_fails;

uint64_t daemon_now_ms(void)
{
	return 1000 * now_s;
}

void installed_program_path(char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "/usr/sbin/qdiskd");
}

unsigned runner_reap_strays(const struct runner *r)
{
	(void)r;
	return strays;
}

int runner_start(struct runner *r, uint32_t slot, const struct runner_command *c, uint64_t now_ms)
{
	(void)r, (void)slot, (void)now_ms;
	if (c->args[0] == d.disk.path)
		return -ENOENT; /* qdisk-check-paths */
	started = *c;
	return 0;
}

/* Let time pass, with one tick per second. Return how often `qdisk-tool check` has run. */
static unsigned pass(unsigned seconds)
{
	unsigned checks = 0;

	while (seconds--) {
		now_s++;
		if (!disk_fails)
			d.engine.state.liveness.last_write_ms = daemon_now_ms();
		startup_monitor_tick(&d, /* config_changing */ false);
		while (started.done) {
			const runner_done_fn done = started.done;
			const bool is_tool = strcmp(started.args[0], "check") == 0;
			struct runner_result result = is_tool ? tool : dry_run;

			started.done = NULL;
			checks += is_tool;
			result.now_ms = daemon_now_ms();
			done(&d, &result);
		}
	}
	return checks;
}

static void setup(void)
{
	memset(&d, 0, sizeof(d));
	now_s = 100;
	tool = dry_run = passes;
	strays = 0;
	disk_fails = false;
}

CASE(check_runs_at_startup_and_then_every_five_minutes, setup, is(pass(1), 1),
     assert_null(d.snapshot.check_missing), is(pass(3010), 10))

CASE(result_is_missing_until_the_check_has_run, setup, disk_fails = true, is(pass(100), 0),
     assert_string_equal(d.snapshot.check_missing, "'qdisk-tool check' has not run yet"),
     disk_fails = false, is(pass(2), 1), assert_null(d.snapshot.check_missing))

TEST(daemon_without_the_disk_runs_the_check_and_tells_the_disk_from_other_problems, setup)
{
	d.disk.absent = disk_fails = true;
	dry_run =
		(struct runner_result){ .end = RUNNER_EXITED, .code = EXIT_DEVICE, .output = "x" };
	is(pass(20), 1);
	assert_null(d.snapshot.check_missing);
	assert_true(d.snapshot.starts_anyway);
	dry_run.code = EXIT_CONFIG;
	(void)pass(10);
	assert_false(d.snapshot.starts_anyway);
}

TEST(check_reports_the_nodes_that_may_outlive_their_fencing, setup)
{
	tool = finds_error;
	tool.output = CHECK_OUTLIVE_PREFIX "12\nerror\tname\tquorum is ignored\n";
	is(pass(1), 1);
	is(d.snapshot.may_outlive_fencing, qd_bit(2) | qd_bit(5));
	assert_string_equal(d.snapshot.check_error, "quorum is ignored");
	tool = passes;
	(void)pass(30);
	is(d.snapshot.may_outlive_fencing, 0);
}

TEST(change_of_the_configuration_causes_one_check, setup)
{
	is(pass(10), 1);
	tool = finds_error;
	d.startup_monitor.config_changed = true;
	is(pass(10), 1);
	assert_string_equal(d.snapshot.check_error, "quorum is ignored");
	tool = passes;
	is(pass(100), 1);
	assert_string_equal(d.snapshot.check_error, "");
}

TEST(change_after_an_error_is_checked_at_once, setup)
{
	tool = finds_error;
	is(pass(1), 1);
	tool = passes;
	d.startup_monitor.config_changed = true;
	is(pass(1), 1);
	assert_string_equal(d.snapshot.check_error, "");
}

TEST(failed_check_drops_the_last_result_and_is_repeated, setup)
{
	static const struct runner_result failures[] = {
		{ .end = RUNNER_TIMED_OUT, .output = "" },
		{ .end = RUNNER_EXITED, .code = 2, .output = "" },
	};

	for (size_t i = 0; i < sizeof(failures) / sizeof(failures[0]); i++) {
		tool = finds_error;
		(void)pass(10);
		assert_null(d.snapshot.check_missing);
		tool = failures[i];
		(void)pass(20);
		assert_non_null(d.snapshot.check_missing);
		assert_string_equal(d.snapshot.check_error, "");
	}
}

CASE(check_that_a_stuck_process_prevents_counts_as_failed, setup, is(pass(1), 1), strays = 1,
     is(pass(310), 0), assert_true(d.snapshot.check_missing != NULL))
