/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Use votequorum and libquorum to track membership and quorum, and to register and poll the quorum
 * device. This code runs only in the helper thread. cs.h lists the behavior that it relies on.
 */
#include <corosync/corotypes.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <string.h>
#include <time.h>

#include "internal.h"
#include "io/system/clock.h"
#include "ipc_auth.h"

#define CS_TRY_AGAIN_MAX 5
#define CS_TRY_AGAIN_MS	 2
#define CS_REGISTER_MS	 100  /* delay between attempts to register while corosync is busy */
#define CS_REFUSED_MS	 5000 /* delay after a rejection, because corosync logs each one */

bool cs_gone(int rc)
{
	return rc == CS_ERR_LIBRARY || rc == CS_ERR_BAD_HANDLE;
}

static const char *rc_text(int rc)
{
	return cs_strerror((cs_error_t)rc);
}

/* ---- Callbacks, called by votequorum_dispatch() and quorum_dispatch() ---- */

static struct cs *cs_of(votequorum_handle_t handle)
{
	void *cs = NULL;

	return votequorum_context_get(handle, &cs) == CS_OK ? cs : NULL;
}

static void on_nodelist(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring,
			uint32_t count, uint32_t ids[])
{
	struct cs *cs = cs_of(handle);

	(void)context;
	if (!cs)
		return;
	if (ring.seq != cs->now.ring.seq) {
		cs_echo_new_membership(&cs->echo);
		liveness_msg_new_membership(
			&cs->liveness_msg,
			(struct qd_ring_id){ .node_id = ring.nodeid, .seq = ring.seq });
		cs->kill = 0;
	}
	cs_state_membership(&cs->now,
			    (struct qd_ring_id){ .node_id = ring.nodeid, .seq = ring.seq }, ids,
			    count);
}

/* Unlike libquorum's callback, this one has no ring ID, so it only triggers a new getinfo call. */
static void on_votes(votequorum_handle_t handle, uint64_t context, uint32_t quorate, uint32_t count,
		     votequorum_node_t nodes[])
{
	struct cs *cs = cs_of(handle);

	(void)context, (void)quorate, (void)count, (void)nodes;
	if (cs)
		cs->info_wanted = true;
}

static void on_expected(votequorum_handle_t handle, uint64_t context, uint32_t expected_votes)
{
	struct cs *cs = cs_of(handle);

	(void)context, (void)expected_votes;
	if (cs)
		cs->info_wanted = true;
}

static void on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring_seq, uint32_t count,
		      uint32_t *ids)
{
	const void *context = NULL;
	struct cs *cs;

	if (quorum_context_get(handle, &context) != CS_OK || !context)
		return;
	cs = (struct cs *)(uintptr_t)context; /* the API has added the const to this pointer */
	cs_state_view(&cs->now, quorate != 0, ring_seq, ids, count);
	if (!cs->now.syncing)
		cs_echo_synced(&cs->echo);
	cs->info_wanted = true;
}

/* ---- Connection ---- */

static int open_failed(struct cs *cs, const char *what, int rc, const char *warning)
{
	cs_state_error(&cs->updates, "%s (%s: %s)",
		       cs_gone(rc) ? "corosync is not running on this node"
				   : "cannot connect to corosync",
		       what, warning[0] ? warning : rc_text(rc));
	cs_quorum_close(cs);
	return -ENOTCONN;
}

static int votequorum_open(struct cs *cs)
{
	votequorum_callbacks_t callbacks = {
		.votequorum_quorum_notify_fn = on_votes,
		.votequorum_expectedvotes_notify_fn = on_expected,
		.votequorum_nodelist_notify_fn = on_nodelist,
	};
	char warning[IPC_WARNING_LEN] = "";
	votequorum_handle_t handle = 0;
	int rc;

	rc = CS_CALL(&cs->call,
		     CS_CONNECT("votequorum", warning, votequorum_initialize(&handle, &callbacks)));
	if (rc == CS_OK) {
		cs->votequorum = handle;
		rc = (int)votequorum_fd_get(handle, &cs->votequorum_fd);
	}
	if (rc == CS_OK && !cs_peer_is_root(cs->votequorum_fd))
		rc = CS_ERR_LIBRARY;
	if (rc == CS_OK)
		rc = (int)votequorum_context_set(handle, cs);
	if (rc == CS_OK)
		rc = CS_CALL(&cs->call,
			     votequorum_trackstart(handle, 0, CS_TRACK_CURRENT | CS_TRACK_CHANGES));
	return rc == CS_OK ? 0 : open_failed(cs, "votequorum", rc, warning);
}

/* Connect to libquorum first, because only it reports whether corosync runs without votequorum. */
int cs_quorum_open(struct cs *cs)
{
	quorum_callbacks_t callbacks = { .quorum_notify_fn = on_quorum };
	char warning[IPC_WARNING_LEN] = "";
	quorum_handle_t handle = 0;
	uint32_t type = QUORUM_FREE;
	int rc;

	rc = CS_CALL(&cs->call,
		     CS_CONNECT("quorum", warning, quorum_initialize(&handle, &callbacks, &type)));
	if (rc != CS_OK)
		return open_failed(cs, "quorum", rc, warning);
	cs->quorum = handle;
	if (type != QUORUM_SET) {
		cs_state_error(&cs->updates,
			       "corosync runs without votequorum: corosync.conf needs "
			       "\"provider: corosync_votequorum\" in its quorum section");
		cs_quorum_close(cs);
		return -ENOTCONN;
	}
	rc = (int)quorum_fd_get(handle, &cs->quorum_fd);
	if (rc == CS_OK && !cs_peer_is_root(cs->quorum_fd))
		rc = CS_ERR_LIBRARY;
	if (rc == CS_OK)
		rc = (int)quorum_context_set(handle, cs);
	if (rc == CS_OK && votequorum_open(cs) < 0)
		return -ENOTCONN;
	if (rc == CS_OK)
		rc = CS_CALL(&cs->call,
			     quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES));
	if (rc != CS_OK)
		return open_failed(cs, "quorum", rc, warning);
	cs_quorum_dispatch(cs);
	return cs->lost ? -ENOTCONN : 0;
}

void cs_quorum_close(struct cs *cs)
{
	/* The handles are released even if these calls fail. */
	if (cs->votequorum)
		(void)CS_CALL(&cs->call, votequorum_finalize(cs->votequorum));
	if (cs->quorum)
		(void)CS_CALL(&cs->call, quorum_finalize(cs->quorum));
	cs->votequorum = 0;
	cs->quorum = 0;
	cs->votequorum_fd = -1;
	cs->quorum_fd = -1;
}

/*
 * Dispatch libquorum first. Corosync sends the nodelist of a membership long before its view, so
 * once the view has been read, the nodelist is already waiting. The snapshot therefore never has a
 * view that is newer than its ring ID.
 */
void cs_quorum_dispatch(struct cs *cs)
{
	int rc = CS_CALL(&cs->call, quorum_dispatch(cs->quorum, CS_DISPATCH_ALL));

	if (rc == CS_OK)
		rc = CS_CALL(&cs->call, votequorum_dispatch(cs->votequorum, CS_DISPATCH_ALL));
	if (rc != CS_OK && rc != CS_ERR_TRY_AGAIN)
		cs->lost = true;
}

/* ---- The quorum device ---- */

/*
 * Return true if either votequorum or corosync's clients may still consider this node quorate.
 *
 * During the sync phase, votequorum's flag changes before the clients' view does. That view is
 * taken from the callbacks that are waiting by now. Querying libquorum would hang, because corosync
 * answers only votequorum's clients during the sync phase, and the new membership would meanwhile
 * be waiting for a vote from this thread.
 */
static bool still_quorate(struct cs *cs, unsigned flags)
{
	cs_quorum_dispatch(cs);
	return cs->now.syncing || cs->now.quorate || (flags & VOTEQUORUM_INFO_QUORATE);
}

/*
 * Return true if corosync counts the vote although it was withdrawn in this membership. The cause
 * is a cast from an earlier membership whose message waited while the token was lost, and was
 * delivered after the withdrawal. No timer expires such a vote, so it must be withdrawn again.
 */
static bool vote_is_stale(const struct qd_corosync *s, unsigned flags)
{
	return s->polled_accepted && !s->polled_cast && qd_ring_id_equal(s->polled_ring, s->ring) &&
	       (flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE);
}

static void vote_withdraw_again(struct cs *cs)
{
	votequorum_ring_id_t ring = { .nodeid = cs->now.ring.node_id, .seq = cs->now.ring.seq };
	int rc = CS_CALL(&cs->call, votequorum_qdevice_poll(cs->votequorum, cs->name, 0, ring));

	cs->lost = cs->lost || cs_gone(rc);
	/* After a successful poll, corosync's callback will report the new count. */
	cs->info_wanted = rc == CS_ERR_TRY_AGAIN;
}

static int info_get(struct cs *cs, struct votequorum_info *ret)
{
	memset(ret, 0, sizeof(*ret)); /* a failed getinfo call leaves it unchanged */
	return CS_CALL(&cs->call,
		       votequorum_getinfo(cs->votequorum, VOTEQUORUM_QDEVICE_NODEID, ret));
}

void cs_info(struct cs *cs)
{
	struct votequorum_info info;
	int rc = info_get(cs, &info);

	if (rc != CS_OK) {
		cs->lost = cs->lost || cs_gone(rc);
		return;
	}
	cs->info_wanted = false;
	cs->now.quorum = info.quorum;
	cs->now.total_votes = info.total_votes;
	cs->now.expected_votes = info.node_expected_votes;
	cs->now.device_votes = info.qdevice_votes;
	if (!(info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED))
		cs->now.registered = false;
	cs->now.polled_quorate = true;
	if (cs->now.polled_accepted && !cs->now.polled_cast)
		cs->now.polled_quorate = still_quorate(cs, info.flags);
	if (vote_is_stale(&cs->now, info.flags))
		vote_withdraw_again(cs);
}

bool cs_device_known(struct cs *cs)
{
	struct votequorum_info info;

	return info_get(cs, &info) == CS_OK && (info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED);
}

/*
 * corosync-qdevice leaves its name registered if it starts after its section has been removed, as
 * in "pvecm qdevice remove". The name even survives a restart of one corosync after the other.
 * Corosync forgets it when the last node unregisters it, and only a registered node can do that.
 */
#define LEFTOVER_NAME "Qdevice"

static void leftover_release(struct cs *cs)
{
	/* After an error, the next attempt to register leads here again. */
	if (CS_CALL(&cs->call, votequorum_qdevice_register(cs->votequorum, LEFTOVER_NAME)) == CS_OK)
		(void)CS_CALL(&cs->call,
			      votequorum_qdevice_unregister(cs->votequorum, LEFTOVER_NAME));
}

static void name_conflict(struct cs *cs, const struct votequorum_info *info)
{
	const bool is_qdevice = strcmp(info->qdevice_name, LEFTOVER_NAME) == 0;

	cs_state_error(&cs->updates,
		       "cannot register quorum device \"%s\": the name registered in this "
		       "cluster is \"%s\"; %s",
		       cs->name, info->qdevice_name,
		       is_qdevice
			       ? "waiting until qdiskd has replaced corosync-qdevice on all nodes"
			       : "use the same label and cman_label on all nodes");
	if (is_qdevice && !(info->flags & VOTEQUORUM_INFO_QDEVICE_ALIVE))
		leftover_release(cs);
}

static void register_refused(struct cs *cs, int rc)
{
	struct votequorum_info info;

	if (rc == CS_ERR_EXIST && info_get(cs, &info) == CS_OK)
		name_conflict(cs, &info);
	else if (rc == CS_ERR_ACCESS)
		cs_state_error(&cs->updates,
			       "cannot register quorum device \"%s\": the quorum section of "
			       "corosync.conf does not allow one; see corosync's log",
			       cs->name);
	else
		cs_state_error(&cs->updates, "cannot register quorum device \"%s\": %s", cs->name,
			       rc_text(rc));
}

/* Record what the result of a registration or a vote reveals. Corosync has no flag for a disabled
 * device; it only denies access to these calls. Other errors leave the question open. */
static void disabled_update(struct cs *cs, int rc)
{
	if (rc == CS_OK || rc == CS_ERR_ACCESS)
		cs->now.device_disabled = rc == CS_ERR_ACCESS;
}

void cs_register(struct cs *cs)
{
	int rc = CS_CALL(&cs->call, votequorum_qdevice_register(cs->votequorum, cs->name));

	cs->now.registered = rc == CS_OK;
	disabled_update(cs, rc);
	cs->retry_ms = clock_now_ms() + (rc == CS_ERR_TRY_AGAIN ? CS_REGISTER_MS : CS_REFUSED_MS);
	if (cs_gone(rc))
		cs->lost = true;
	else if (rc == CS_OK)
		cs->info_wanted = true;
	else if (rc != CS_ERR_TRY_AGAIN)
		register_refused(cs, rc);
}

/*
 * Handle a rejected poll. An outdated ring ID is not an error, because the new one is on its way.
 */
static void poll_refused(struct cs *cs, int rc)
{
	if (rc == CS_ERR_MESSAGE_ERROR)
		return;
	if (cs_gone(rc)) {
		cs->lost = true;
		return;
	}
	/* These errors mean that another program has unregistered or renamed the device. */
	if (rc == CS_ERR_NOT_EXIST || rc == CS_ERR_INVALID_PARAM)
		cs->now.registered = false;
	cs_state_error(&cs->updates, "the vote of quorum device \"%s\" was rejected: %s", cs->name,
		       rc_text(rc));
}

/*
 * Speed up the sync phase. Corosync checks for the device's answer when the token arrives, but an
 * idle token is held for a fifth of the token timeout. Any message releases it, so send one that
 * has no effect: rename the device to its current name.
 *
 * This must be done only once per membership. The message has over 500 bytes. With the UDP
 * transports, corosync fragments what a node sends between two visits of the token if that exceeds
 * one packet. If the sync phase ends between two such fragments, corosync 3.1 keeps the first one
 * for the next sync phase, discards the packet that follows it, and never completes that phase.
 */
static void end_token_hold(struct cs *cs, struct qd_ring_id ring)
{
	if (!cs->now.syncing || qd_ring_id_equal(cs->hold_ended_ring, ring))
		return;
	cs->hold_ended_ring = ring;
	if (cs_gone(CS_CALL(&cs->call,
			    votequorum_qdevice_update(cs->votequorum, cs->name, cs->name))))
		cs->lost = true;
}

void cs_poll(struct cs *cs, const struct cs_vote *vote)
{
	votequorum_ring_id_t ring = { .nodeid = vote->ring.node_id, .seq = vote->ring.seq };
	uint64_t now_ms = 0;
	bool cast = false;
	int rc = CS_ERR_NOT_EXIST;

	/* Any poll may send a message, and the daemon may die before it has seen the result. */
	cs_settled_set(&cs->settled, false);
	for (unsigned i = 0; cs->now.registered && i < CS_TRY_AGAIN_MAX; i++) {
		now_ms = clock_now_ms();
		cast = cs_vote_due(vote, now_ms);
		rc = CS_CALL(&cs->call,
			     votequorum_qdevice_poll(cs->votequorum, cs->name, cast, ring));
		if (rc != CS_ERR_TRY_AGAIN)
			break;
		clock_pause(CS_TRY_AGAIN_MS);
	}
	disabled_update(cs, rc);
	cs_echo_polled(&cs->echo, vote, cast, rc == CS_OK, cs->local_config.device_timeout_ms,
		       now_ms, clock_now_ms());
	if (cs_state_polled(&cs->now, vote, cast, rc == CS_OK) || (rc == CS_OK && !cast))
		cs->info_wanted = true;
	if (rc == CS_OK)
		end_token_hold(cs, vote->ring);
	else if (cs->now.registered)
		poll_refused(cs, rc);
}

/*
 * Without these polls, corosync would finish its next sync phase without waiting for this device.
 */
void cs_keep_alive(struct cs *cs, struct qd_ring_id ring)
{
	votequorum_ring_id_t id = { .nodeid = ring.node_id, .seq = ring.seq };

	if (cs->now.registered &&
	    cs_gone(CS_CALL(&cs->call, votequorum_qdevice_poll(cs->votequorum, cs->name, 0, id))))
		cs->lost = true;
}

void cs_drop_device(struct cs *cs)
{
	int rc = CS_ERR_TRY_AGAIN;

	cs->unregistered = true;
	for (unsigned i = 0; i < CS_TRY_AGAIN_MAX && rc == CS_ERR_TRY_AGAIN; i++) {
		if (i > 0)
			clock_pause(CS_TRY_AGAIN_MS);
		rc = CS_CALL(&cs->call, votequorum_qdevice_unregister(cs->votequorum, cs->name));
	}
	if (cs_gone(rc)) {
		cs->lost = true;
		return;
	}
	cs->info_wanted = true;
	if (rc == CS_OK || rc == CS_ERR_NOT_EXIST)
		cs->now.registered = false;
	else
		cs_state_error(&cs->updates, "cannot unregister quorum device \"%s\": %s", cs->name,
			       rc_text(rc));
}
