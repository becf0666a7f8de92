/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of when the helper thread in io/corosync/thread.c sends messages and kills peers. The test
 * runs the thread's loop one pass at a time, and decides when a message returns. Corosync is a
 * stub; tests/integration/cluster/corosync/cs_adapter.sh uses the real one.
 */
#include <corosync/corotypes.h>
#include <corosync/cfg.h>
#include <corosync/cpg.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#include "../test.h"

#include "io/corosync/internal.h"
#include "io/system/clock.h"
#include "io/system/ipc_owner.h"

static struct cs cs;
static jmp_buf asleep;
static bool awake, locked;

static unsigned sent; /* the number of messages, of which the last one follows */
static uint8_t last[LIVENESS_MSG_BYTES];
static size_t last_size;
static qd_mask killed;
static char kill_reason[CS_REASON_LEN];

/* ---- Corosync ---- */

cs_error_t cpg_mcast_joined(cpg_handle_t handle, cpg_guarantee_t guarantee,
			    const struct iovec *iovec, unsigned iov_len)
{
	(void)handle, (void)guarantee, (void)iov_len;
	assert_false(locked);
	last_size = iovec->iov_len;
	assert_true(last_size <= sizeof(last));
	memcpy(last, iovec->iov_base, last_size);
	sent++;
	return CS_OK;
}

int ipc_owner_check(enum ipc_server server, const char *name, char ret_warning[IPC_WARNING_LEN])
{
	(void)server, (void)name;
	if (ret_warning)
		ret_warning[0] = '\0';
	return 0;
}

cs_error_t corosync_cfg_initialize(corosync_cfg_handle_t *cfg_handle,
				   const corosync_cfg_callbacks_t *cfg_callbacks)
{
	(void)cfg_callbacks;
	*cfg_handle = 1;
	return CS_OK;
}

cs_error_t corosync_cfg_kill_node(corosync_cfg_handle_t cfg_handle, unsigned nodeid,
				  const char *reason)
{
	(void)cfg_handle;
	assert_false(locked);
	killed |= qd_bit(nodeid);
	(void)snprintf(kill_reason, sizeof(kill_reason), "%s", reason);
	return CS_OK;
}

cs_error_t corosync_cfg_finalize(corosync_cfg_handle_t cfg_handle)
{
	(void)cfg_handle;
	return CS_OK;
}

/* ---- The thread ---- */

/* This program has one thread, so these two only check that the lock is used in pairs. */
int pthread_mutex_lock(pthread_mutex_t *mutex)
{
	if (mutex == &cs.lock) {
		assert_false(locked);
		locked = true;
	}
	return 0;
}

int pthread_mutex_unlock(pthread_mutex_t *mutex)
{
	if (mutex == &cs.lock) {
		assert_true(locked);
		locked = false;
	}
	return 0;
}

/* Wake the thread once. When it waits again, return to pass(). */
int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
	(void)epfd, (void)events, (void)maxevents, (void)timeout;
	assert_false(locked);
	awake = !awake;
	if (!awake)
		longjmp(asleep, 1);
	return 0;
}

/* Run one pass of the thread's loop. */
static void pass(void)
{
	if (setjmp(asleep) == 0)
		(void)cs_thread_main(&cs);
}

/* Node 1 is connected and has registered the quorum device. */
static void setup(void)
{
	memset(&cs, 0, sizeof(cs));
	cs.event_fd = cs.wakeup_fd = cs.side_wakeup_fd = cs.pid_fd = -1;
	cs.votequorum = cs.cpg = cs.connection = 1;
	cs.cpg_joined = cs.now.connected = cs.now.registered = true;
	cs.interval_ms = 3600000; /* no message becomes due by itself during a test */
	liveness_msg_new_membership(&cs.liveness_msg,
				    (struct qd_ring_id){ .node_id = 1, .seq = 4 });
	awake = locked = false;
	sent = 0;
	killed = 0;
}

/* ---- Killing a peer ---- */

static void kill_request(uint32_t node_id)
{
	cs_kill_peer(&cs, node_id, "evicted");
	pass();
}

static void echo_returns(uint64_t number)
{
	(void)cs_echo_returned(&cs.echo, number);
	pass();
}

TEST(peer_is_killed_once_after_an_echo_has_returned, setup)
{
	kill_request(2);
	pass();
	is(sent, 1);
	is(killed, 0);
	echo_returns(1);
	is(killed, qd_bit(2));
	assert_string_equal(kill_reason, "evicted");
	killed = 0;
	pass();
	is(killed, 0);
}

CASE(echo_that_was_sent_before_the_request_permits_no_kill, setup, kill_request(2), kill_request(3),
     echo_returns(1), assert_false(qd_has(killed, 3)), echo_returns(2),
     is(killed, qd_bit(2) | qd_bit(3)))

/* ---- Liveness messages ---- */

static void disk_report(bool failed)
{
	cs_send_liveness(&cs, 1, &(struct qd_liveness_msg){ .disk_failed = failed });
	pass();
}

static void liveness_returns(void)
{
	assert_true(liveness_msg_receive(&cs.liveness_msg, 1, last, last_size, clock_now_ms()));
	pass();
}

static void repetition_is_due(void)
{
	cs.liveness_due_ms = 0;
	pass();
}

CASE(liveness_message_waits_until_the_previous_one_has_returned, setup, disk_report(true),
     is(sent, 1), repetition_is_due(), disk_report(false), is(sent, 1), liveness_returns(),
     is(sent, 2))
CASE(report_of_a_failed_disk_is_repeated_when_due, setup, disk_report(true), liveness_returns(),
     is(sent, 1), repetition_is_due(), is(sent, 2))
CASE(report_of_a_working_disk_is_not_repeated, setup, disk_report(false), liveness_returns(),
     repetition_is_due(), is(sent, 1))
CASE(liveness_message_waits_for_the_end_of_the_sync_phase, setup, cs.now.syncing = true,
     disk_report(true), is(sent, 0), cs.now.syncing = false, pass(), is(sent, 1))

/* ---- Test messages ---- */

static void idle_pair(void)
{
	setup();
	cs.now.members = qd_bit(1) | qd_bit(2);
	cs.token_moves_until_ms = UINT64_MAX;
}

static void token_stops(void)
{
	cs.token_moves_until_ms = clock_now_ms();
	pass();
}

CASE(no_test_message_is_sent_while_tokens_arrive, idle_pair, pass(), is(sent, 0))
CASE(one_test_message_is_sent_when_the_token_stands_still, idle_pair, token_stops(), pass(),
     is(sent, 1), assert_true(cs.now.test_sent_ms))
CASE(test_message_is_sent_on_request_although_tokens_arrive, idle_pair, cs_traffic_test(&cs, true),
     pass(), is(sent, 1))

/* ---- The configuration ---- */

/* Corosync does not answer the query of the votes that follows, which does not matter. */
static void config_arrives(uint64_t connection)
{
	cs.config.token_ms = 5000;
	cs.mailbox.side = (struct cs_side_report){ .connection = connection, .config_read = true };
	pass();
}

static uint64_t config_changes(void)
{
	struct cs_updates updates;

	cs_updates(&cs, &updates);
	return updates.config_changes;
}

CASE(configuration_from_the_side_thread_is_announced, setup, config_arrives(1),
     is(config_changes(), 1), is(cs.local_config.token_ms, 5000))
CASE(configuration_of_an_earlier_connection_is_ignored, setup, cs.connection = 2,
     cs.config_awaited = true, config_arrives(1), is(config_changes(), 0),
     assert_true(cs.config_awaited))
CASE(message_waits_for_the_report_of_the_side_thread, setup, cs.config_awaited = true,
     disk_report(true), is(sent, 0), cs.mailbox.side.connection = 1, pass(), is(sent, 1))
