/* SPDX-License-Identifier: BSD-3-Clause */
/* The environment for the daemon code that applies a new configuration, restarts the daemon and
 * migrates to another disk. The simulator runs qdiskd/daemon/reload.c,
 * qdiskd/daemon/restart_pending.c, qdiskd/daemon/restart_exec.c and qdiskd/daemon/disk_migration.c
 * unchanged. This file provides stubs for what they call: configuration files, the clock, the log,
 * the installed program and exec. */
#include <errno.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <syslog.h>

#include "io/disk/discover.h"
#include "sim.h"
#include "daemon/clock.h"
#include "daemon/context.h"
#include "daemon/disk_migration.h"
#include "daemon/exit_status.h"
#include "daemon/heuristics.h"
#include "daemon/reply.h"
#include "daemon/restart_exec.h"
#include "daemon/runtime.h"
#include "daemon/startup.h"
#include "daemon/startup_disk.h"

#define RESTART_ENV "QDISKD_RESTARTED" /* must match qdiskd/daemon/restart_exec.c */

/* Events for the main loop: the argument of SIM_EV_MAIN. */
enum { READ, STARTUP_CHECKED, HANGUP, CS_CONFIG };

/* Results of setjmp(): how control returns from a daemon that is about to be replaced. */
enum { RUNS, PAUSES, EXECS };

struct sim_node *sim_self;
static jmp_buf process;
static uint64_t pause_us;
static bool has_paused;

static void later(struct sim_node *n, uint32_t what, uint64_t low, uint64_t high)
{
	sim_push(n->world, n->world->now + sim_random(n->world, low, high), SIM_EV_MAIN, n->index,
		 what, n->daemon_gen);
}

/* ---- Stubs for clock.c and runtime.c ---- */

uint64_t daemon_now_ms(void)
{
	return sim_local(sim_self, sim_self->world->now) / 1000;
}

void daemon_exit(struct daemon *d, int status)
{
	d->exit_status = status;
}

int daemon_log(struct daemon *d)
{
	(void)d;
	return 0;
}

/* Apply new parameters, and restart the tick timer if the interval has changed. */
void daemon_reconfig(struct daemon *d)
{
	struct sim_node *n = sim_self;

	if (d->engine.state.params.timings.interval_ms != d->params.timings.interval_ms) {
		n->tick_gen++;
		n->tick_local = sim_local(n, n->world->now) +
				1000u * (uint64_t)d->params.timings.interval_ms;
		sim_push(n->world, sim_local_to_sim(n, n->tick_local), SIM_EV_TICK, n->index,
			 n->tick_gen, n->daemon_gen);
	}
	qd_engine_reconfig(&d->engine, &d->params);
}

/* ---- Log ---- */

void log_line(int priority, const char *format, ...)
{
	static char text[SIM_LINES][240];
	char *line = text[sim_self->world->trace.count % SIM_LINES];
	va_list ap;

	(void)priority;
	va_start(ap, format);
	(void)vsnprintf(line, sizeof(text[0]), format, ap);
	va_end(ap);
	sim_trace_add(sim_self->world, sim_self->id, line, 0, 0, 0);
}

void log_done(void)
{
}

size_t request_reply(char *text, size_t size, const char *word, const char *reason)
{
	return (size_t)snprintf(text, size, "%s %s", word, reason);
}

/* ---- Files ---- */

/* Simulated configurations differ only in the members before `heuristic`. */
#define HEAD offsetof(struct qd_config, heuristic)

bool config_equal(const struct qd_config *a, const struct qd_config *b)
{
	return memcmp(a, b, HEAD) == 0; // NOLINT: zeroed before they were filled
}

void config_copy(struct qd_config *ret, const struct qd_config *config)
{
	memcpy(ret, config, HEAD);
	ret->token_ms = ret->expected_votes = QD_UNSET;
}

int config_names_device(const struct qd_config *config, char *error, size_t error_size)
{
	(void)error, (void)error_size;
	return config->label[0] ? 0 : -ENODEV;
}

int config_start(struct config_reader *ret_reader, const char *path, char *error, size_t error_size)
{
	(void)path, (void)error, (void)error_size;
	ret_reader->child.fd = -1;
	later(sim_self, READ, 1000, 20000);
	return 0;
}

int config_receive(struct config_reader *reader, struct qd_config *ret, char *error,
		   size_t error_size)
{
	(void)reader, (void)error, (void)error_size;
	config_copy(ret, &sim_self->file);
	return 0;
}

int config_fd(const struct config_reader *reader)
{
	return reader->child.fd;
}

void config_stop(struct config_reader *reader)
{
	(void)reader;
}

int loop_add(struct loop *l, int fd, unsigned how, loop_fn fn, void *data)
{
	(void)how;
	l->call[0] = (struct loop_call){ .fn = fn, .fd = fd, .data = data };
	return 0;
}

void loop_remove(struct loop *l, int fd)
{
	(void)fd;
	l->call[0].fn = NULL;
}

bool cs_config(struct cs *cs, struct qd_cs_config *ret_cs_config)
{
	(void)cs;
	*ret_cs_config = sim_self->cs_config;
	return true;
}

/* Runs without simulated configuration files use the drawn parameters without validation. */
unsigned daemon_params(struct daemon *d, const struct qd_config *config, struct qd_params *ret)
{
	if (sim_kind_has_files(sim_self->world->setup.kind))
		return qd_params_resolve(config, &d->cs_config, ret, &d->findings);
	d->findings.count = d->findings.errors = 0;
	*ret = sim_self->want;
	return 0;
}

/* ---- The rest of the daemon ---- */

bool daemon_io_idle(const struct daemon *d)
{
	return qd_engine_idle(&d->engine) && !sim_self->own_writes && !sim_self->read_in_flight;
}

void heuristics_replace(struct daemon *d, const struct qd_config *next)
{
	(void)d, (void)next;
}

void fence_monitor_reset(struct daemon *d)
{
	(void)d;
}

void events_begin(struct daemon *d, const char *name, uint8_t reason, const char *text)
{
	(void)reason;
	(void)d, (void)name, (void)text;
}

void process_priority(void)
{
}

bool process_is_service(void)
{
	return false;
}

int process_notify(const char *text)
{
	(void)text;
	return 0;
}

bool watchdog_stoppable(const struct watchdog *w)
{
	(void)w;
	return true;
}

bool daemon_watchdog_usable(const struct qd_config *c, const struct qd_params *p, char *error,
			    size_t size)
{
	(void)c, (void)p, (void)error, (void)size;
	return true;
}

/* ---- The disk ---- */

const char *quorum_device_name(const struct daemon *d)
{
	return d->config.cman_label[0] ? d->config.cman_label : d->disk.label.name;
}

int startup_fail(struct daemon *d, int status, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(d->startup_message, sizeof(d->startup_message), format, ap);
	va_end(ap);
	return status;
}

static bool disk_answers(void)
{
	return sim_self->world->now >= sim_self->hang_until && !sim_self->wrong_disk;
}

int discover_read(const char *path, uint64_t offset, void *ret_bytes, size_t size)
{
	if (!disk_answers())
		return -ETIMEDOUT;
	memcpy(ret_bytes, sim_disk_slot(sim_self->world, (uint32_t)(path[0] - '0'), 0) + offset,
	       size);
	return 0;
}

void discover_uuid_text(const uint8_t uuid[QD_UUID_LEN], char ret_text[DISCOVER_UUID_MAX])
{
	for (size_t i = 0; i < QD_UUID_LEN; i++)
		(void)snprintf(ret_text + 2 * i, 3, "%02x", uuid[i]);
}

/* In runs with tasks, one write in 16 fails, and another one lands but reports an error. */
int label_write(struct daemon *d)
{
	/* The seconds are mixed in below, because a failed start is retried after a whole number of
	 * seconds. */
	const uint64_t now = sim_self->world->now;
	const uint64_t luck =
		sim_kind_has_files(sim_self->world->setup.kind) ? (now + now / 1000000) % 16 : 2;

	if (luck != 0)
		qd_label_encode(
			&d->disk.label,
			sim_disk_slot(sim_self->world, (uint32_t)(d->disk.path[0] - '0'), 0),
			SIM_SECTOR);
	return luck > 1 ? EXIT_OK : startup_fail(d, EXIT_DEVICE, "cannot write its label");
}

/* Find the disk that the configuration names, like startup_open_disk(). */
static int disk_find(struct daemon *d)
{
	uint32_t disk = strcmp(d->config.label, sim_disk_labels[1]) == 0;

	d->disk.device.sector_size = SIM_SECTOR;
	d->disk.device.slot_size = QD_SLOT_BYTES;
	(void)snprintf(d->disk.path, sizeof(d->disk.path), "%" PRIu32, disk);
	if (disk_answers() && qd_label_decode(sim_disk_slot(sim_self->world, disk, 0), SIM_SECTOR,
					      &d->disk.label) == QD_CORRUPT_NONE)
		return EXIT_OK;
	return startup_fail(d, EXIT_DEVICE, "the disk does not answer");
}

/* ---- The installed program ---- */

/* The file server holds the status_file if one is configured, and the programs otherwise. */
static bool programs_hang(const struct sim_node *n)
{
	return n->world->now < n->file_server_down_until && !n->file.status_file[0];
}

int startup_monitor_dry_run(struct daemon *d, bool reserve, dry_run_done_fn done)
{
	d->startup_monitor.dry_run_done = done;
	sim_self->startup_check_running = true;
	sim_self->startup_check_reserves = reserve;
	later(sim_self, STARTUP_CHECKED, 5000, 100000);
	return 0;
}

void runner_cancel(struct runner *r, uint32_t slot)
{
	(void)r, (void)slot;
	sim_self->startup_check_running = false;
}

/* Return true if a node that is missing from the local configuration writes heartbeats to this
 * disk. The real daemon detects this in startup_check_duplicate_id(). */
static bool unlisted_node_runs(const struct daemon *d)
{
	for (uint32_t i = 0; i < sim_self->world->setup.nodes; i++) {
		const struct sim_node *n = &sim_self->world->node[i];

		if (n->running && !n->exited && n->disk == (uint32_t)(d->disk.path[0] - '0') &&
		    n != sim_self && !qd_has(d->params.nodes, n->id))
			return true;
	}
	return false;
}

/* Like startup_without_disk(), start a node whose usual disk does not answer. */
static bool start_without_disk(struct daemon *d)
{
	const struct sim_node *n = sim_self;

	if (!d->params.outage_mode || d->restarted.coordinated)
		return false;
	if (n->world->now >= n->hang_until ||
	    strcmp(n->remembered_label.name, d->config.label) != 0)
		return false;
	d->disk.label = n->remembered_label;
	d->disk.absent = true;
	return true;
}

/* Start with the current configuration, or only check whether a start would succeed (-n). Returns
 * an exit code, and leaves the error message in `d`. */
static int start(struct daemon *d, bool check_only)
{
	int rc;

	d->startup_message[0] = '\0';
	d->refused_start.since_s = 1; /* suppresses output */
	d->cs_config = sim_self->cs_config;
	config_copy(&d->config, &sim_self->file);
	rc = daemon_params(d, &d->config, &d->params) ? EXIT_CONFIG : disk_find(d);
	if (!check_only && rc == EXIT_DEVICE && start_without_disk(d))
		return EXIT_OK;
	if (check_only && rc == EXIT_OK)
		rc = startup_prepare_migration(d);
	if (!check_only && rc == EXIT_OK)
		rc = startup_check_migration(d);
	if (!check_only && rc == EXIT_OK)
		rc = startup_claim_disk(d);
	if (!check_only && rc == EXIT_OK && unlisted_node_runs(d))
		rc = startup_fail(d, EXIT_CONFIG, "a node runs that the files do not name");
	return rc;
}

/* Deliver the result of the check whether the installed program would start. */
static void startup_check_done(struct sim_node *n)
{
	static struct daemon program; /* large */
	char leaves[DISCOVER_UUID_MAX];
	uint8_t identity[QD_UUID_LEN];
	int rc;

	if (!n->startup_check_running)
		return;
	n->startup_check_running = false;
	qd_label_identity(&n->d.disk.label, identity);
	discover_uuid_text(identity, leaves);
	program.options.current_uuid = leaves;
	program.options.reserve = n->startup_check_reserves;
	program.startup_message[0] = '\0';
	rc = programs_hang(n) ? EXIT_DEVICE : start(&program, /* check_only */ true);
	program.options.current_uuid = NULL;
	n->d.startup_monitor.dry_run_done(&n->d, rc == EXIT_OK, program.startup_message);
}

/* ---- The process ---- */

void process_exec(const struct process *unused, bool log_started)
{
	(void)unused, (void)log_started;
	(void)snprintf(sim_self->restart_state, sizeof(sim_self->restart_state), "%s",
		       getenv(RESTART_ENV));
	sim_self->restart_power_gen = sim_self->power_gen;
	longjmp(process, EXECS);
}

bool process_pause(uint32_t ms)
{
	if (has_paused)
		return true;
	pause_us = 1000 * (uint64_t)ms;
	longjmp(process, PAUSES);
}

bool sim_main_leave(struct sim_world *w, struct sim_node *n, bool idle)
{
	sim_self = n;
	has_paused = n->leaving;
	n->leaving = false;
	pause_us = 100000;
	switch (setjmp(process)) {
	case RUNS:
		if (n->frozen)
			longjmp(process, PAUSES);
		pending_exec(&n->d, idle);
		return false;
	case EXECS:
		sim_push(w, w->now + sim_random(w, 10000, 2 * w->interval_us), SIM_EV_DAEMON,
			 n->index, 0, n->power_gen);
		return true;
	default:
		n->leaving = true;
		sim_push(w, w->now + pause_us, SIM_EV_LEFT, n->index, 0, n->power_gen);
		return true;
	}
}

/* Switch the node to a disk. Its heartbeats on the other disk do not count on this one. */
static void uses_disk(struct sim_node *n, uint32_t disk)
{
	struct sim_storage *storage = &n->world->storage;
	uint64_t before = storage->completed[n->id];

	if (disk == n->disk)
		return;
	n->disk = disk;
	sim_last_quorate_forget(n->world); /* the record stays on the other disk */
	storage->completed[n->id] = storage->completed_before[n->id] =
		storage->completed_on_other_disk[n->id];
	storage->completed_on_other_disk[n->id] = before;
}

bool sim_main_begin(struct sim_node *n)
{
	struct daemon *d = &n->d;

	sim_self = n;
	free(d->reload.reading);
	d->reload.reading = NULL;
	d->reload.reject_reason[0] = d->reload.restart_required[0] = '\0';
	memset(&d->pending, 0, sizeof(d->pending));
	memset(&d->restarted, 0, sizeof(d->restarted));
	d->disk.absent = false;
	d->options.foreground = true;
	d->watchdog.device.fd = -1;
	if (n->restart_state[0] && n->restart_power_gen == n->power_gen)
		(void)setenv(RESTART_ENV, n->restart_state, 1);
	n->restart_state[0] = '\0';
	restart_load_state(d);
	if (start(d, /* check_only */ false) == EXIT_OK) {
		d->reload.next_params = d->params;
		n->reload_expected = false;
		n->remembered_label = d->disk.label;
		n->diskless_start |= d->disk.absent && d->params.node_count != 2;
		uses_disk(n, d->disk.path[0] == '1');
		return true;
	}
	log_line(LOG_ERR, "no start: %s", d->startup_message);
	sim_tasks_refused(n->world, d->startup_message);
	if (n->retry_at <= n->world->now) {
		n->retry_at = n->world->now + 5000000;
		sim_push(n->world, n->retry_at, SIM_EV_DAEMON, n->index, 0, n->power_gen);
	}
	if (!setjmp(process) && d->restarted.coordinated)
		restart_exec(d, &d->restarted);
	return false;
}

/* Do what "systemctl restart qdiskd" does. A clean stop takes at most five seconds. */
static void restart(struct sim_node *n)
{
	sim_daemon_stop(n->world, n);
	sim_push(n->world, n->world->now + 5000000, SIM_EV_DAEMON, n->index, 0, n->power_gen);
}

void sim_main_cycle_ended(struct sim_node *n)
{
	sim_self = n;
	reload_cycle_ended(&n->d);
}

void sim_main_tick(struct sim_node *n)
{
	sim_self = n;
	n->d.startup_monitor.disk_is_back = n->d.disk.absent && disk_answers();
	reload_tick(&n->d);
	/* A reload has reported "restart required". The administrator waits for a safe moment. */
	if (n->d.reload.restart_required[0] && n->d.pending.phase == PENDING_NONE &&
	    qd_coord_restart_may_leave(&n->d.engine.state))
		restart(n);
	/* The peers have migrated to another disk. The administrator follows the advice in the log
	 * and restarts this daemon. */
	if (n->world->goal.settled_by && strstr(n->d.reload.reject_reason, "restart qdiskd here") &&
	    !n->d.engine.state.stop.wanted)
		daemon_stop(&n->d);
}

void sim_main_event(struct sim_node *n, uint32_t what)
{
	struct loop_call *reader = &n->d.loop.call[0];

	sim_self = n;
	n->reload_expected |= what == HANGUP;
	if (what == READ && programs_hang(n))
		sim_push(n->world, n->file_server_down_until, SIM_EV_MAIN, n->index, READ,
			 n->daemon_gen);
	else if (what == READ && n->d.reload.reading)
		reader->fn(reader->fd, reader->data);
	else if (what == STARTUP_CHECKED)
		startup_check_done(n);
	else if (what == HANGUP)
		reload_begin(&n->d, /* requested */ true);
	else if (what == CS_CONFIG)
		reload_cs_config(&n->d);
}

bool sim_main_config_applied(const struct sim_node *n)
{
	return !n->d.reload.reading && !n->d.reload.reject_reason[0] &&
	       n->d.pending.phase == PENDING_NONE && config_equal(&n->d.config, &n->file);
}

void sim_main_stop(struct sim_node *n)
{
	sim_self = n;
	daemon_stop(&n->d);
}

/* ---- Administrative actions ---- */

void sim_reload(struct sim_node *n)
{
	if (n->running && !n->is_cman)
		later(n, HANGUP, 0, 1000);
}

void sim_notify_cs_config(struct sim_node *n)
{
	if (n->running && !n->is_cman)
		later(n, CS_CONFIG, 100, 5000);
}

void sim_upgrade(struct sim_node *n)
{
	sim_self = n;
	if (sim_awake(n) && !n->is_cman && !reload_restart_risk(&n->d))
		restart(n);
}
