/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The connection to cmap, corosync's configuration database. This file opens and closes it, tracks
 * changes, and provides a one-time read with a deadline for startup.
 */
#include <corosync/cmap.h>
#include <corosync/corotypes.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "internal.h"
#include "io/system/clock.h"
#include "ipc_auth.h"
#include "io/system/child.h"

#define CS_STARTING_MS 100 /* delay between attempts while corosync is starting */

static void on_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event,
		      const char *key, struct cmap_notify_value value, struct cmap_notify_value old,
		      void *data)
{
	struct cs_cmap *cmap = data;

	(void)handle, (void)track, (void)event, (void)key, (void)value, (void)old;
	cmap->changed = true;
}

static int cmap_failed(struct cs_cmap *cmap, int rc, const char *warning, char *error, size_t size)
{
	const char *reason = warning[0] ? warning : cs_strerror((cs_error_t)rc);

	cs_cmap_close(cmap);
	/* Truncating the message is harmless. */
	if (cs_gone(rc))
		(void)snprintf(error, size, "corosync is not running on this node (cmap: %s)",
			       reason);
	else if (rc == CS_ERR_TRY_AGAIN)
		(void)snprintf(error, size, "corosync is running, but accepts no connection");
	else
		(void)snprintf(error, size, "cannot connect to corosync (cmap: %s)", reason);
	if (rc == CS_ERR_TRY_AGAIN)
		return -EAGAIN;
	return rc == CS_ERR_ACCESS ? -EACCES : -ENOTCONN;
}

int cs_cmap_open(struct cs_cmap *cmap, struct cs_call *call, char *error, size_t size)
{
	static const struct {
		const char *key;
		int32_t more;
	} tracked[] = {
		{ "quorum.", CMAP_TRACK_PREFIX },    { "logging.", CMAP_TRACK_PREFIX },
		{ "nodelist.", CMAP_TRACK_PREFIX },  { "totem.cluster_name", 0 },
		{ "runtime.config.totem.token", 0 }, { "runtime.config.totem.consensus", 0 },
	};
	const int32_t any = CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY;
	char warning[IPC_WARNING_LEN] = "";
	cmap_track_handle_t track;
	cmap_handle_t handle = 0;
	int rc;

	*cmap = (struct cs_cmap){ .fd = -1, .call = call };
	rc = CS_CALL(call, CS_CONNECT("cmap", warning, cmap_initialize(&handle)));
	if (rc != CS_OK)
		return cmap_failed(cmap, rc, warning, error, size);
	cmap->handle = handle;
	rc = (int)cmap_fd_get(handle, &cmap->fd);
	if (rc == CS_OK && !cs_peer_is_root(cmap->fd))
		rc = CS_ERR_LIBRARY;
	for (size_t i = 0; rc == CS_OK && i < sizeof(tracked) / sizeof(tracked[0]); i++)
		rc = CS_CALL(call, cmap_track_add(handle, tracked[i].key, any | tracked[i].more,
						  on_change, cmap, &track));
	return rc == CS_OK ? 0 : cmap_failed(cmap, rc, warning, error, size);
}

int cs_cmap_open_stats(struct cs_cmap *cmap, struct cs_call *call)
{
	cmap_handle_t handle = 0;

	*cmap = (struct cs_cmap){ .fd = -1, .call = call };
	if (CS_CONNECT("cmap", NULL, cmap_initialize_map(&handle, CMAP_MAP_STATS)) != CS_OK)
		return -ENOTCONN;
	cmap->handle = handle;
	if (cmap_fd_get(handle, &cmap->fd) == CS_OK && cs_peer_is_root(cmap->fd))
		return 0;
	cs_cmap_close(cmap);
	return -ENOTCONN;
}

void cs_cmap_close(struct cs_cmap *cmap)
{
	if (cmap->handle)
		/* The handle is released even if this fails. */
		(void)CS_CALL(cmap->call, cmap_finalize(cmap->handle));
	cmap->handle = 0;
	cmap->fd = -1;
}

int cs_cmap_dispatch(struct cs_cmap *cmap)
{
	int rc = CS_CALL(cmap->call, cmap_dispatch(cmap->handle, CS_DISPATCH_ALL));

	return rc == CS_OK || rc == CS_ERR_TRY_AGAIN ? 0 : -ENOTCONN;
}

/* ---- Reading once, with a deadline ---- */

/* The result of the read, in memory that is shared with the child process. */
struct reading {
	struct qd_cs_config config;
	char error[CS_ERROR_LEN];
	int rc;
};

static void read_in_child(struct reading *r, uint64_t until_ms)
{
	struct cs_call call = { 0 };
	struct cs_cmap cmap;

	while ((r->rc = cs_cmap_open(&cmap, &call, r->error, sizeof(r->error))) == -EAGAIN &&
	       clock_now_ms() + CS_STARTING_MS < until_ms)
		clock_pause(CS_STARTING_MS);
	if (r->rc == 0)
		r->rc = cs_cmap_read(&cmap, &r->config, r->error, sizeof(r->error));
}

int cs_config_read(uint32_t deadline_ms, struct qd_cs_config *ret_config, char *error, size_t size)
{
	const uint64_t until_ms = clock_now_ms() + deadline_ms;
	struct reading *r =
		mmap(NULL, sizeof(*r), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	struct child c;
	int rc = r == MAP_FAILED ? -errno : child_fork(&c);

	if (r != MAP_FAILED && rc == 0) {
		read_in_child(r, until_ms);
		_exit(0);
	}
	if (rc < 0) {
		(void)snprintf(error, size, "cannot read corosync's configuration: %s",
			       strerror(-rc));
		goto out;
	}
	rc = child_wait(&c, deadline_ms > INT32_MAX ? -1 : (int)deadline_ms);
	child_kill(&c, CS_STARTING_MS);
	if (rc == 0)
		rc = r->rc;
	if (rc == 0)
		*ret_config = r->config;
	else if (rc == -ETIMEDOUT)
		(void)snprintf(error, size, "corosync did not respond within %u ms", deadline_ms);
	else
		(void)snprintf(error, size, "%s", r->error[0] ? r->error : strerror(-rc));
out:
	if (r != MAP_FAILED)
		(void)munmap(r, sizeof(*r));
	if (rc == 0 && ret_config->sbd_watchdog_ms == CS_SBD_NO_LIMIT)
		ret_config->sbd_watchdog_ms = cs_sbd_read(/* read_disks */ true);
	return rc;
}
