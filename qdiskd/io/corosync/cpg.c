/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The CPG group that all qdiskd daemons join. This code runs only in the helper thread. The group
 * carries four kinds of messages:
 *
 *  - echoes, whose return to the sender proves that corosync is delivering messages (echo.h);
 *  - liveness messages (liveness_msg.h);
 *  - each daemon's effective settings, so that they agree on the race and report differences,
 *    and the details of its status that the other nodes cannot read from the disk;
 *  - test messages, which detect stalled traffic.
 *
 * Echoes rely on totem delivering all messages of one sender in the order in which they were sent,
 * whether they come from votequorum or from CPG.
 */
#include <corosync/corotypes.h>
#include <corosync/cpg.h>
#include <errno.h>
#include <string.h>
#include <sys/uio.h>

#include "internal.h"
#include "qd_logmsg.h"
#include "io/system/clock.h"
#include "ipc_auth.h"

#define GROUP	     "qdiskd"
#define ECHO_MAGIC   0x71646563u /* "qdec" */
#define VALUES_MAGIC 0x71647661u /* "qdva" */
#define PROOFS_MAGIC 0x71647072u /* "qdpr" */
#define TEST_MAGIC   0x71647473u /* "qdts": the whole of a test message */

/* No test message is sent until none has been delivered for this fraction of the token timeout. */
#define TEST_TOKEN_FRACTION 8u

struct echo_message {
	uint32_t magic, zero;
	uint64_t sender; /* random; identifies the sending process in the cluster */
	uint64_t number;
	struct cs_disk disk;
};

struct values_message {
	uint32_t magic;
	struct cs_values values;
};

struct proofs_message {
	uint32_t magic, zero;
	struct cs_proof_table table;
};

/*
 * Handle another daemon's echo, and check that it uses the same quorum disk as this node. Every
 * daemon sends an echo in every membership, and whenever a daemon joins the group.
 */
static void peer_echo_received(struct cs *cs, uint32_t node_id, struct cs_disk *peer_disk)
{
	bool known = memcmp(peer_disk->uuid, qd_no_uuid, QD_UUID_LEN) != 0 &&
		     memcmp(cs->disk.uuid, qd_no_uuid, QD_UUID_LEN) != 0;

	cs->now.daemons |= qd_bit(node_id);
	cs->now.daemons_since_join |= qd_bit(node_id);
	cs->now.left &= ~qd_bit(node_id);
	if (!known || memcmp(peer_disk->uuid, cs->disk.uuid, QD_UUID_LEN) == 0) {
		cs->now.other_disk &= ~qd_bit(node_id);
		return;
	}
	peer_disk->label[sizeof(peer_disk->label) - 1] = '\0';
	if (!qd_has(cs->now.other_disk, node_id))
		cs_state_error(&cs->updates,
			       "node %s uses the quorum disk '%s', but this node uses a different "
			       "one, '%s'; neither casts the vote until both use the same disk. "
			       "Configure the same disk on all nodes; see qdisk-admin(7)",
			       QD_NODE_TEXT(&cs->local_config, node_id), peer_disk->label,
			       cs->disk.label);
	cs->now.other_disk |= qd_bit(node_id);
}

static void values_received(struct cs *cs, uint32_t node_id, const struct cs_values *values)
{
	(void)pthread_mutex_lock(&cs->lock);
	if (qd_bit(node_id))
		cs->reported[node_id - 1] = *values;
	(void)pthread_mutex_unlock(&cs->lock);
}

/* Return false if the message is of another kind. */
static bool proofs_receive(struct cs *cs, const void *bytes, size_t size)
{
	struct proofs_message message;

	if (size != sizeof(message))
		return false;
	memcpy(&message, bytes, sizeof(message));
	if (message.magic == PROOFS_MAGIC)
		cs_proofs_received(cs, &message.table);
	return message.magic == PROOFS_MAGIC;
}

static bool is_test_message(const void *bytes, size_t size)
{
	const uint32_t magic = TEST_MAGIC;

	return size == sizeof(magic) && memcmp(bytes, &magic, size) == 0;
}

/* Any node's test message shows that traffic flows, so a large cluster sends no more of them than a
 * small one. During a stall none is delivered, and every node soon sends its own. */
static void test_delivered(struct cs *cs, uint32_t node_id)
{
	cs->test_delivered_ms = clock_now_ms();
	if (node_id == cs->local_config.node_id)
		cs->now.test_sent_ms = 0;
}

static void on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id,
		       uint32_t pid, void *bytes, size_t size)
{
	struct echo_message echo = { .magic = 0 };
	struct values_message settings = { .magic = 0 };
	void *context = NULL;
	struct cs *cs;

	(void)group, (void)pid;
	if (cpg_context_get(handle, &context) != CS_OK || !context)
		return;
	cs = context;
	if (proofs_receive(cs, bytes, size))
		return;
	if (size == sizeof(echo)) /* a liveness message may have the same size */
		memcpy(&echo, bytes, sizeof(echo));
	if (size == sizeof(settings))
		memcpy(&settings, bytes, sizeof(settings));
	if (is_test_message(bytes, size))
		test_delivered(cs, node_id);
	else if (settings.magic == VALUES_MAGIC)
		values_received(cs, node_id, &settings.values);
	else if (echo.magic != ECHO_MAGIC)
		(void)liveness_msg_receive(&cs->liveness_msg, node_id, bytes, size, clock_now_ms());
	else if (echo.sender != cs->sender)
		peer_echo_received(cs, node_id, &echo.disk);
	else {
		cs->vote_proven = cs_echo_returned(&cs->echo, echo.number) || cs->vote_proven;
		cs->info_wanted = true; /* corosync has now counted all earlier votes */
	}
}

/*
 * Handle a change of the group. If a daemon has exited, it no longer votes. If its whole node has
 * left the membership, however, the daemon may still be running and voting in another partition.
 */
static void on_members(cpg_handle_t handle, const struct cpg_name *group,
		       const struct cpg_address *members, size_t peer_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count)
{
	void *context = NULL;
	struct cs *cs;

	(void)group, (void)members, (void)peer_count;
	if (cpg_context_get(handle, &context) != CS_OK || !context)
		return;
	cs = context;
	(void)pthread_mutex_lock(&cs->lock);
	memset(cs->reported, 0, sizeof(cs->reported));
	memset(&cs->proofs.heard, 0, sizeof(cs->proofs.heard));
	(void)pthread_mutex_unlock(&cs->lock);

	/* A daemon that starts within a membership has missed this daemon's earlier echoes. */
	for (size_t i = 0; i < joined_count; i++)
		cs->echo.want |= joined[i].nodeid != cs->local_config.node_id;
	for (size_t i = 0; i < left_count; i++) {
		liveness_msg_gone(&cs->liveness_msg, left[i].nodeid);
		cs->now.daemons_since_join &= ~qd_bit(left[i].nodeid);
		if (left[i].reason == CPG_REASON_NODEDOWN)
			continue;
		cs->now.other_disk &= ~qd_bit(left[i].nodeid);
		cs->now.daemons &= ~qd_bit(left[i].nodeid);
		cs->now.left |= left[i].reason == CPG_REASON_LEAVE ? qd_bit(left[i].nodeid) : 0;
	}
}

static int failed(struct cs *cs, const char *what, int rc)
{
	cs_state_error(&cs->updates, "cannot connect to corosync (%s: %s)", what,
		       cs_strerror((cs_error_t)rc));
	cs_cpg_close(cs);
	return -ENOTCONN;
}

int cs_cpg_open(struct cs *cs)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_members };
	cpg_handle_t handle = 0;
	int rc = CS_CALL(&cs->call, CS_CONNECT("cpg", NULL, cpg_initialize(&handle, &callbacks)));
	bool known;

	if (rc != CS_OK)
		return failed(cs, "cpg_initialize", rc);
	cs->cpg = handle;
	rc = (int)cpg_fd_get(handle, &cs->cpg_fd);
	if (rc == CS_OK && !cs_peer_is_root(cs->cpg_fd))
		rc = CS_ERR_LIBRARY;
	if (rc == CS_OK)
		rc = (int)cpg_context_set(handle, cs);
	known = cs_device_known(cs);
	cs_echo_begin(&cs->echo, known, cs->now.syncing);
	if (cs_settled_get(&cs->settled))
		cs_echo_inherit_settled(&cs->echo);
	liveness_msg_begin(&cs->liveness_msg, cs->sender);
	liveness_msg_new_membership(&cs->liveness_msg, cs->now.ring);
	return rc == CS_OK ? 0 : failed(cs, "cpg_fd_get", rc);
}

void cs_cpg_close(struct cs *cs)
{
	if (cs->cpg)
		/* The handle is released even if this fails. */
		(void)CS_CALL(&cs->call, cpg_finalize(cs->cpg));
	cs->cpg = 0;
	cs->cpg_fd = -1;
	cs->cpg_joined = false;
	memset(&cs->echo, 0, sizeof(cs->echo));
	cs->vote_proven = false;
}

void cs_cpg_leave(struct cs *cs)
{
	const struct cpg_name group = { .length = sizeof(GROUP) - 1, .value = GROUP };

	/* A clean leave tells the peers that the device is unregistered. Without it, they only see
	 * that the process has ended. */
	if (cs->cpg_joined && cs->unregistered && !cs->now.registered)
		(void)CS_CALL(&cs->call, cpg_leave(cs->cpg, &group));
}

void cs_cpg_dispatch(struct cs *cs)
{
	int rc = CS_CALL(&cs->call, cpg_dispatch(cs->cpg, CS_DISPATCH_ALL));

	if (rc != CS_OK && rc != CS_ERR_TRY_AGAIN)
		cs->lost = true;
}

/* Send a message. Return false on failure, which is normal during the sync phase or under load. */
static bool message_send(struct cs *cs, void *bytes, size_t size)
{
	const struct cpg_name group = { .length = sizeof(GROUP) - 1, .value = GROUP };
	const struct iovec iov = { .iov_base = bytes, .iov_len = size };
	int rc = CS_OK;

	if (!cs->cpg_joined)
		rc = CS_CALL(&cs->call, cpg_join(cs->cpg, &group));
	cs->cpg_joined = rc == CS_OK;
	if (rc == CS_OK)
		rc = CS_CALL(&cs->call, cpg_mcast_joined(cs->cpg, CPG_TYPE_AGREED, &iov, 1));
	if (cs_gone(rc))
		cs->lost = true;
	else if (rc != CS_OK && rc != CS_ERR_TRY_AGAIN)
		cs_state_error(&cs->updates, "cannot send a message to the other nodes (cpg: %s)",
			       cs_strerror((cs_error_t)rc));
	return rc == CS_OK;
}

void cs_cpg_echo(struct cs *cs)
{
	struct echo_message echo = { .magic = ECHO_MAGIC,
				     .sender = cs->sender,
				     .number = cs_echo_next(&cs->echo),
				     .disk = cs->disk };

	if (message_send(cs, &echo, sizeof(echo)))
		cs_echo_sent(&cs->echo);
}

void cs_cpg_liveness(struct cs *cs)
{
	uint8_t bytes[LIVENESS_MSG_BYTES];
	uint64_t now_ms = clock_now_ms();
	size_t size = liveness_msg_encode(&cs->liveness_msg, cs->liveness.node_id,
					  &cs->liveness.message, now_ms, bytes);

	if (message_send(cs, bytes, size)) {
		liveness_msg_sent(&cs->liveness_msg);
		cs->liveness.pending = false;
	}
	cs->liveness_due_ms = now_ms + cs->interval_ms / LIVENESS_MSG_PER_INTERVAL;
}

void cs_cpg_values(struct cs *cs, const struct cs_values *values)
{
	struct values_message settings = { .magic = VALUES_MAGIC, .values = *values };

	(void)message_send(cs, &settings, sizeof(settings)); /* the caller of cs_values() retries */
}

void cs_cpg_proofs(struct cs *cs)
{
	struct proofs_message message = { .magic = PROOFS_MAGIC };

	if (cs_proofs_take(cs, &message.table))
		(void)message_send(cs, &message, sizeof(message)); /* cs_proofs() asks again */
}

void cs_cpg_test(struct cs *cs)
{
	const uint64_t now_ms = clock_now_ms();
	const bool has_peers = (cs->now.members & (cs->now.members - 1)) != 0;
	uint32_t magic = TEST_MAGIC;

	if (!has_peers || !cs->cpg_joined)
		return;
	if (!cs->test_wanted && now_ms < cs->token_moves_until_ms)
		return;

	/* Only one test message is under way at a time. */
	if (cs->now.test_sent_ms)
		return;
	if (now_ms - cs->test_delivered_ms < cs->local_config.token_ms / TEST_TOKEN_FRACTION)
		return;
	if (message_send(cs, &magic, sizeof(magic)))
		cs->now.test_sent_ms = now_ms;
}
