/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Check periodically whether qdiskd could start again on this node. A problem that prevents a start
 * could otherwise go unnoticed for weeks, until a power failure.
 *
 * The check runs the installed program with -n, which changes nothing, in a child process with a
 * deadline. It runs 60 seconds after startup and then every 5 minutes. A failed check is repeated
 * after 20 seconds, because a path failover is not worth reporting. If that check fails too, the
 * problem appears in the log and the status, and checks run once a minute until it is fixed.
 *
 * Each check also runs qdisk-check-paths, which reports failed paths to the quorum disk, and whether
 * the disk shares corosync's network interface.
 *
 * `qdisk-tool check` has its own schedule, because the status promises nothing without its result.
 * It runs at startup, after a change of the configuration or the CIB, and every 5 minutes. It is
 * repeated after 20 seconds if it has reported an error, and after 5 seconds if it has failed.
 *
 * A daemon that was started without the disk checks every 5 seconds instead, and each result counts at
 * once. restart_pending.c restarts that daemon after a check has passed. `qdisk-tool check` runs
 * between those checks.
 */
#include "monitor_startup.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "clock.h"
#include "daemon.h"
#include "exit_status.h"
#include "options.h"
#include "process.h"
#include "io/system/log.h"
#include "io/system/libexec.h"

#define DEADLINE_MS	  20000u
#define FIRST_AFTER_MS	  60000u
#define EVERY_MS	  300000u
#define CONFIRM_MS	  20000u
#define FAILING_PERIOD_MS 60000u
#define WITHOUT_DISK_MS	  5000u
#define TOOL_PAUSE_MS	  5000u
#define DISK_HEALTHY_MS	  5000u

/* Extract the last line of the output, which has the reason, without the prefix "qdiskd: ". */
static void last_line(const char *output, char ret_line[RUNNER_TAIL])
{
	const char *before = output[0] ? memrchr(output, '\n', strlen(output) - 1) : NULL;
	const char *line = before ? before + 1 : output;

	if (strncmp(line, "qdiskd: ", 8) == 0)
		line += 8;
	(void)snprintf(ret_line, RUNNER_TAIL, "%.*s", (int)strcspn(line, "\n"), line);
}

/* ---- The checks ---- */

static void would_start(struct daemon *d, const char *duplicate_warning)
{
	struct startup_monitor *n = &d->startup_monitor;

	d->snapshot.startup_problem[0] = '\0';
	n->failed = false;
	if (duplicate_warning[0] && strcmp(duplicate_warning, n->duplicate_warning) != 0)
		log_line(LOG_WARNING, "%s", duplicate_warning);
	(void)snprintf(n->duplicate_warning, sizeof(n->duplicate_warning), "%s", duplicate_warning);
}

static void problem_set(struct daemon *d, const char *reason)
{
	(void)snprintf(d->snapshot.startup_problem, QD_FINDING_LEN, "%.*s", QD_FINDING_LEN - 1,
		       reason);
}

static void would_be_refused(struct daemon *d, const char *reason, uint64_t now_ms)
{
	struct startup_monitor *n = &d->startup_monitor;

	n->due_ms = now_ms + (n->failed ? FAILING_PERIOD_MS : CONFIRM_MS);
	if (n->failed)
		problem_set(d, reason);
	n->failed = true;
}

/* Return true if the result of a dry run shows that the installed program would start. */
static bool dry_run_passed(const struct runner_result *r)
{
	return r->end == RUNNER_EXITED && (r->code == EXIT_OK || r->code == EXIT_NO);
}

/* Handle the end of a dry run that startup_monitor_dry_run() has started. */
static void on_requested_dry_run_done(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	char line[RUNNER_TAIL];

	last_line(r->output, line);
	d->startup_monitor.dry_run_done(d, dry_run_passed(r), line);
}

static void tool_result_set(struct daemon *d, bool completed, const char *error, uint64_t now_ms)
{
	d->startup_monitor.running = false;
	d->startup_monitor.tool_ended_ms = now_ms;
	d->snapshot.check_missing = completed ? NULL : "'qdisk-tool check' could not be completed";
	(void)snprintf(d->snapshot.check_error, QD_FINDING_LEN, "%.*s", QD_FINDING_LEN - 1, error);
}

/* Return the nodes in the first line of the output of `qdisk-tool check`, if it names any. */
static qd_mask outliving_nodes(const char *output)
{
	const size_t skip = strlen(CHECK_OUTLIVE_PREFIX);

	return strncmp(output, CHECK_OUTLIVE_PREFIX, skip) == 0 ? strtoull(output + skip, NULL, 16)
								: 0;
}

static void on_tool_check_done(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	struct check_finding found;
	char line[RUNNER_TAIL];

	last_line(r->output, line);
	if (r->end == RUNNER_EXITED && check_finding_parse(line, &found))
		tool_result_set(d, /* completed */ true, found.text, r->now_ms);
	else
		tool_result_set(d, r->end == RUNNER_EXITED && r->code == EXIT_OK, "", r->now_ms);
	if (!d->snapshot.check_missing)
		d->snapshot.may_outlive_fencing = outliving_nodes(r->output);
}

/* Run the qdisk-tool that is installed beside this program. It finds the configuration as qdiskd
 * does, so it needs the path only if qdiskd was given one. */
static int tool_check_start(struct daemon *d)
{
	static const char *const env[] = { CHECK_RECORD_VARIABLE "=1", NULL };
	char program[PATH_MAX + sizeof("qdisk-tool")], *slash;
	const char *file = d->options.config_file;
	const struct runner_command c = { .agent = program,
					  .args = { "check", file ? "-c" : NULL, file },
					  .env = env,
					  .deadline_ms = DEADLINE_MS,
					  .keep_output = true,
					  .discard_stderr = true,
					  .done = on_tool_check_done,
					  .arg = d };

	installed_program_path(program);
	slash = strrchr(program, '/');
	memcpy(slash ? slash + 1 : program, "qdisk-tool", sizeof("qdisk-tool"));
	return runner_start(&d->runner, RUNNER_ANY, &c, daemon_now_ms());
}

static bool tool_check_due(const struct daemon *d, uint64_t now_ms)
{
	const struct startup_monitor *n = &d->startup_monitor;
	uint64_t pause_ms = d->snapshot.check_error[0] ? CONFIRM_MS : EVERY_MS;

	/* The change may have corrected the error, which the status would keep reporting. */
	if (n->config_changed && d->snapshot.check_error[0])
		return true;
	if (n->config_changed || d->snapshot.check_missing)
		pause_ms = TOOL_PAUSE_MS;
	return n->tool_ended_ms == 0 || now_ms - n->tool_ended_ms >= pause_ms;
}

static void tool_check_run(struct daemon *d, uint64_t now_ms)
{
	struct startup_monitor *n = &d->startup_monitor;

	n->config_changed = false;

	/* Do not add another process while an earlier one is still stuck on a dead disk. */
	n->running = runner_reap_strays(&d->runner) == 0 && tool_check_start(d) >= 0;
	if (!n->running)
		tool_result_set(d, /* completed */ false, "", now_ms);
}

/* Handle the end of the dry run of a periodic check. */
static void on_dry_run_done(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	char line[RUNNER_TAIL];

	last_line(r->output, line);
	d->startup_monitor.running = false;
	if (dry_run_passed(r))
		would_start(d, r->code == EXIT_NO ? line : "");
	/* A timeout, or no answer from corosync, may only mean that the machine is busy. */
	else if (r->end == RUNNER_EXITED && r->code != EXIT_COROSYNC)
		would_be_refused(d, line[0] ? line : "'qdiskd -n' failed without a message",
				 r->now_ms);
}

static int dry_run_start(struct daemon *d, const char *const *env, runner_done_fn done)
{
	char program[PATH_MAX];
	const char *file = d->options.config_file;
	const struct runner_command c = { .agent = program,
					  .args = { "-n", file ? "-c" : NULL, file },
					  .env = env,
					  .deadline_ms = DEADLINE_MS,
					  .keep_output = true,
					  .done = done,
					  .arg = d };

	installed_program_path(program);
	return runner_start(&d->runner, RUNNER_ANY, &c, daemon_now_ms());
}

int startup_monitor_dry_run(struct daemon *d, bool reserve, dry_run_done_fn done)
{
	char current[DISCOVER_UUID_MAX + 16] = CURRENT_DISK_VARIABLE "=";
	const char *const env[] = { current, reserve ? RESERVE_VARIABLE "=1" : NULL, NULL };
	uint8_t identity[QD_UUID_LEN];

	qd_label_identity(&d->disk.label, identity);
	discover_uuid_text(identity, current + strlen(current));
	d->startup_monitor.dry_run_done = done;
	return dry_run_start(d, env, on_requested_dry_run_done);
}

/* The interface is in the first line of the output of qdisk-check-paths. */
static void shared_interface_set(struct status_snapshot *s, const char *output)
{
	const size_t skip = strlen(CHECK_INTERFACE_PREFIX);
	const char *name = strncmp(output, CHECK_INTERFACE_PREFIX, skip) == 0 ? output + skip : "";

	(void)snprintf(s->shared_interface, sizeof(s->shared_interface), "%.*s",
		       (int)strcspn(name, "\n"), name);
}

/* Report failed paths separately, because they neither affect quorum yet nor prevent a start. */
static void on_paths(void *arg, const struct runner_result *r)
{
	struct check_finding *lost = &((struct daemon *)arg)->snapshot.paths;
	char line[RUNNER_TAIL];

	/* A check that has run out of time does not show that a lost path is back. */
	if (r->end != RUNNER_EXITED || r->code != 0)
		return;
	shared_interface_set(&((struct daemon *)arg)->snapshot, r->output);
	last_line(r->output, line);
	if (!check_finding_parse(line, lost))
		lost->text[0] = '\0';
}

static void paths_check(struct daemon *d)
{
	char program[QD_PATH_LEN];
	const struct runner_command c = { .agent = program,
					  .args = { d->disk.path },
					  .deadline_ms = DEADLINE_MS,
					  .keep_output = true,
					  .done = on_paths,
					  .arg = d };

	if (libexec_path("qdisk-check-paths", program))
		(void)runner_start(&d->runner, RUNNER_ANY, &c, daemon_now_ms());
}

/* Skip the check during a configuration change or a disk failure, which are reported elsewhere. */
static bool may_check(const struct daemon *d, bool config_changing, uint64_t now_ms)
{
	return !config_changing &&
	       now_ms - d->engine.state.liveness.last_write_ms < DISK_HEALTHY_MS;
}

/* ---- Without the disk ---- */

static void on_disk_search_done(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	struct startup_monitor *n = &d->startup_monitor;
	char line[RUNNER_TAIL];

	last_line(r->output, line);
	n->running = false;
	n->due_ms = r->now_ms + WITHOUT_DISK_MS;
	n->disk_is_back = dry_run_passed(r);
	d->snapshot.starts_anyway = r->end != RUNNER_EXITED || r->code != EXIT_CONFIG;
	problem_set(d, n->disk_is_back ? ""
		       : line[0]       ? line
				       : "'qdiskd -n' failed without a message");
}

static void disk_search_tick(struct daemon *d, uint64_t now_ms)
{
	struct startup_monitor *n = &d->startup_monitor;
	const bool is_file = d->config.device[0] && strncmp(d->config.device, "/dev/", 5) != 0;

	if (n->due_ms == 0) {
		problem_set(d, d->startup_message);
		d->snapshot.starts_anyway = true;
		n->due_ms = now_ms + WITHOUT_DISK_MS;
	}
	if (n->running)
		return;
	if (now_ms < n->due_ms) {
		/* A process that is stuck on the disk must not cost the result of an earlier check. */
		if (!n->disk_is_back && tool_check_due(d, now_ms) &&
		    runner_reap_strays(&d->runner) == 0)
			tool_check_run(d, now_ms);
		return;
	}
	n->due_ms = now_ms + WITHOUT_DISK_MS;

	/* A process that is stuck on one block device must not end the search, because the disk may
	 * return as another. A lock limits such processes to one per device, but files have no lock. */
	if (!is_file || runner_reap_strays(&d->runner) == 0)
		n->running = dry_run_start(d, /* env */ NULL, on_disk_search_done) >= 0;
}

void startup_monitor_tick(struct daemon *d, bool config_changing)
{
	struct startup_monitor *n = &d->startup_monitor;
	const uint64_t now_ms = daemon_now_ms();

	if (n->tool_ended_ms == 0)
		d->snapshot.check_missing = "'qdisk-tool check' has not run yet";
	if (d->disk.absent) {
		disk_search_tick(d, now_ms);
		return;
	}
	if (n->due_ms == 0)
		n->due_ms = now_ms + FIRST_AFTER_MS;
	if (n->running || !may_check(d, config_changing, now_ms))
		return;
	if (now_ms < n->due_ms) {
		if (tool_check_due(d, now_ms))
			tool_check_run(d, now_ms);
		return;
	}
	n->due_ms = now_ms + EVERY_MS;
	/* Do not add another process while an earlier one is still stuck on a dead disk. */
	if (runner_reap_strays(&d->runner) == 0) {
		n->running = dry_run_start(d, /* env */ NULL, on_dry_run_done) >= 0;
		paths_check(d);
	}
}
