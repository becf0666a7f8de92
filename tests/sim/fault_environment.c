/* SPDX-License-Identifier: BSD-3-Clause */
/* Faults for runs of the kind "interference": another program writes to corosync's cmap, a file server is
 * down, or the administrator restarts a daemon instead of reloading it. admin_tasks.c models how
 * the configuration files are edited. */
#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim.h"
#include "daemon/runtime.h"

/* ---- Corosync's cmap ---- */

static void foreign_key(struct sim_world *w, struct sim_node *n)
{
	sim_trace_add(w, n->id, "another program writes into corosync's map", 0, 0, 0);
	sim_notify_cs_config(n);
}

/* no-spurious-reload: the daemon loads its configuration only after a change or a request, because
 * each load restarts the fencing operations in progress. */
void fence_configure(struct fence *f, const struct qd_config *config, uint32_t self_id)
{
	(void)self_id;
	struct sim_node *n = sim_self;

	(void)f, (void)config;
	if (!n->reload_expected)
		sim_fail(n->world, "no-spurious-reload", n->id,
			 "loads its configuration again, and nothing has changed");
	n->reload_expected = false;
}

/* ---- A file server that holds the programs or the status_file ---- */

static void file_server_down(struct sim_world *w, struct sim_node *n)
{
	sim_trace_add(w, n->id, "its file server is away", 0, 0, 0);
	n->file_server_down_until = w->now + sim_fault_duration(w);
}

/* no-blocking-file-io: the thread that writes heartbeats must not access the file server. The call
 * could hang, and the node would be fenced. */
static int path_touched(void)
{
	struct sim_node *n = sim_self;

	if (n->world->now < n->file_server_down_until)
		sim_fail(n->world, "no-blocking-file-io", n->id,
			 "the thread that beats waits for a file server");
	errno = ENOENT;
	return -1;
}

int lstat(const char *file, struct stat *buf)
{
	(void)file, (void)buf;
	return path_touched();
}

int access(const char *name, int type)
{
	(void)name, (void)type;
	return path_touched();
}

void daemon_status_file_open(struct daemon *d)
{
	if (d->config.status_file[0])
		(void)status_file_open(d->config.status_file, &d->status_file);
}

/* The child that writes the status_file may block, because the daemon does not wait for it. */
int child_reader(int type, void (*run)(int input, const char *path), const char *path,
		 pid_t *ret_pid)
{
	(void)type, (void)run, (void)path;
	*ret_pid = 0;
	return 0;
}

void log_line_of_child(int priority, const char *format, ...)
{
	(void)priority, (void)format;
}

/* ---- A restart instead of a reload ---- */

static void restarts(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	sim_push(w, w->now + 5000000, SIM_EV_DAEMON, n->index, 0, n->power_gen);
}

static void restarts_later(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)event;
	restarts(w, n);
}

const struct sim_fault_row sim_interference_faults[SIM_F_COUNT] = {
	[SIM_F_FOREIGN_KEY] = { "foreign key", foreign_key, NULL },
	[SIM_F_FILE_SERVER_DOWN] = { "file server down", file_server_down, NULL },
	[SIM_F_NO_RELOAD] = { "restart for a reload", restarts, restarts_later },
};
