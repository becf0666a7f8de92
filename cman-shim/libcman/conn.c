/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * libcman: a connection to one corosync service.
 *
 * All of corosync's client libraries have the same structure: a 64-bit handle, a file descriptor,
 * and a dispatch function that invokes callbacks. The table `services` hides their differences.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "io/corosync/ipc_auth.h"
#include "private.h"
#include "io/system/clock.h"

#define REFUSED_TRIES	 5u
#define REFUSED_PAUSE_MS 20

/* ---- Callbacks ---- */

/* votequorum notifies on every recalculation, even if nothing has changed. CMAN did the same. */
static void on_votes_quorum(UNUSED votequorum_handle_t handle, uint64_t context, uint32_t quorate,
			    UNUSED uint32_t count, UNUSED votequorum_node_t nodes[])
{
	if (context != CONN_QUERY_CONTEXT) /* a reply to our own query is not an event */
		notify_event(call_stack(), CMAN_REASON_STATECHANGE, quorate != 0);
}

static void on_votes_membership(UNUSED votequorum_handle_t handle, UNUSED uint64_t context,
				votequorum_ring_id_t ring_id, uint32_t peer_count,
				uint32_t members[])
{
	struct cman_stack *s = call_stack();

	s->membership.id = (struct quorum_ring_id){ .nodeid = ring_id.nodeid, .seq = ring_id.seq };
	s->membership.count = peer_count < CMAN_MEMBERS_MAX ? peer_count : CMAN_MEMBERS_MAX;
	memcpy(s->membership.members, members, s->membership.count * sizeof(members[0]));
}

static void on_quorum(UNUSED quorum_handle_t handle, uint32_t quorate,
		      struct quorum_ring_id ring_id, UNUSED uint32_t peer_count,
		      UNUSED const uint32_t *members)
{
	struct cman_stack *s = call_stack();

	s->view.ring_id = ring_id;
	s->view.quorate = quorate != 0;
}

static void on_shutdown(UNUSED corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
	const bool anyway = flags == COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS;

	notify_event(call_stack(), CMAN_REASON_TRY_SHUTDOWN, anyway ? CMAN_SHUTDOWN_ANYWAY : 0);
}

static void on_deliver(cpg_handle_t handle, UNUSED const struct cpg_name *group, uint32_t node_id,
		       UNUSED uint32_t pid, void *data, size_t length)
{
	struct cman_stack *s = call_stack();

	if (handle == s->data.handle)
		data_arrives(s, node_id, data, length);
}

/* ---- The services ---- */

static cs_error_t open_cmap(uint64_t *handle)
{
	return CS_CONNECT("cmap", NULL, cmap_initialize(handle));
}

static cs_error_t open_votes(uint64_t *handle)
{
	votequorum_callbacks_t callbacks = {
		.votequorum_quorum_notify_fn = on_votes_quorum,
		.votequorum_nodelist_notify_fn = on_votes_membership,
	};

	return CS_CONNECT("votequorum", NULL, votequorum_initialize(handle, &callbacks));
}

static cs_error_t open_quorum(uint64_t *handle)
{
	quorum_model_v1_data_t callbacks = {
		.model = QUORUM_MODEL_V1,
		.quorum_notify_fn = on_quorum,
		.nodelist_notify_fn = notify_nodes,
	};
	uint32_t type = QUORUM_FREE;
	cs_error_t rc = CS_CONNECT(
		"quorum", NULL,
		quorum_model_initialize(handle, QUORUM_MODEL_V1,
					(quorum_model_data_t *)(void *)&callbacks, &type, NULL));

	if (rc != CS_OK || type == QUORUM_SET)
		return rc;
	(void)quorum_finalize(*handle); /* the connection is useless */
	return CS_ERR_NO_SECTIONS;	/* no quorum provider is configured */
}

static cs_error_t open_cfg(uint64_t *handle)
{
	const corosync_cfg_callbacks_t callbacks = {
		.corosync_cfg_shutdown_callback = on_shutdown,
	};

	return CS_CONNECT("cfg", NULL, corosync_cfg_initialize(handle, &callbacks));
}

static cs_error_t open_cpg(uint64_t *handle)
{
	cpg_callbacks_t callbacks = {
		.cpg_deliver_fn = on_deliver,
		.cpg_confchg_fn = data_port_changes,
	};

	return CS_CONNECT("cpg", NULL, cpg_initialize(handle, &callbacks));
}

static const struct {
	cs_error_t (*open)(uint64_t *handle);
	cs_error_t (*close)(uint64_t handle);
	cs_error_t (*fd)(uint64_t handle, int *fd);
	cs_error_t (*dispatch)(uint64_t handle, cs_dispatch_flags_t flags);
} services[] = {
	[SERVICE_CMAP] = { open_cmap, cmap_finalize, cmap_fd_get, cmap_dispatch },
	[SERVICE_VOTES] = { open_votes, votequorum_finalize, votequorum_fd_get,
			    votequorum_dispatch },
	[SERVICE_QUORUM] = { open_quorum, quorum_finalize, quorum_fd_get, quorum_dispatch },
	[SERVICE_CFG] = { open_cfg, corosync_cfg_finalize, corosync_cfg_fd_get,
			  corosync_cfg_dispatch },
	[SERVICE_CPG] = { open_cpg, cpg_finalize, cpg_fd_get, cpg_dispatch },
};

/* ---- Opening and closing ---- */

/*
 * Many simultaneous connections overflow corosync's short listen backlog. corosync then refuses
 * connections as if it were not running, so retry a few times before reporting that.
 */
static int open_in_burst(enum cman_service service, uint64_t *ret_handle)
{
	cs_error_t rc;

	for (unsigned tries = 0;; tries++) {
		rc = CS_RETRY_LOCKED(services[service].open(ret_handle));
		if (rc == CS_OK)
			return 0;
		if (rc == CS_ERR_NO_SECTIONS)
			return -ENOENT;
		if (text_errno_connect(rc) != ECONNREFUSED || tries == REFUSED_TRIES)
			return -text_errno_connect(rc);
		clock_pause(REFUSED_PAUSE_MS);
	}
}

int conn_open(struct cman_conn *c, enum cman_service service)
{
	int error = open_in_burst(service, &c->handle);

	c->service = service;
	if (error) {
		c->handle = 0;
		return error;
	}
	if (services[service].fd(c->handle, &c->fd) != CS_OK)
		error = -EIO;
	else if (!cs_peer_is_root(c->fd))
		error = -ECONNREFUSED;
	if (error)
		conn_close(c);
	return error;
}

int conn_add(struct cman_conn *c, enum cman_service service)
{
	int error = conn_open(c, service);

	return error == -ECONNREFUSED ? -EHOSTDOWN : error;
}

void conn_close(struct cman_conn *c)
{
	if (!c->handle)
		return;
	call_table_lock(true);
	(void)services[c->service].close(c->handle); /* an error does not matter here */
	call_table_lock(false);
	c->handle = 0;
}

bool conn_is_dead(const struct cman_conn *c)
{
	struct pollfd p = { .fd = c->fd, .events = 0 };

	return poll(&p, 1, 0) == 1 && (p.revents & (POLLHUP | POLLERR));
}

/* ---- Receiving ---- */

int conn_dispatch(const struct cman_conn *c)
{
	cs_error_t rc = CS_ERR_TRY_AGAIN;

	if (c->handle)
		rc = services[c->service].dispatch(c->handle, CS_DISPATCH_ONE_NONBLOCKING);
	if (rc == CS_OK)
		return 1;
	return rc == CS_ERR_TRY_AGAIN ? 0 : -text_errno(rc);
}

int conn_dispatch_all(const struct cman_conn *c)
{
	int taken;

	do
		taken = conn_dispatch(c);
	while (taken > 0);
	return taken;
}
