/* SPDX-License-Identifier: BSD-3-Clause */
/* The requests about fencing on the control socket, with a stub for the engine. */
#include <stdio.h>
#include <string.h>

#include "../test.h"

#include "daemon/clock.h"
#include "daemon/control.h"
#include "daemon/daemon.h"
#include "daemon/status_snapshot.h"

#define NOW_MS 100000u

static struct daemon d;
static struct qd_state *const s = &d.engine.state;
static struct qd_fence_event told; /* what the engine was last given */

uint64_t daemon_now_ms(void)
{
	return NOW_MS;
}

void qd_engine_fence_event(struct qd_engine *engine, struct qd_fence_event event)
{
	(void)engine;
	told = event;
}

enum qd_fence_status qd_engine_fence_request(struct qd_engine *engine, uint32_t node_id,
					     uint64_t requested_ms)
{
	return qd_fence_request(&engine->state, node_id, requested_ms, NOW_MS);
}

void qd_engine_accept_outdated(struct qd_engine *engine)
{
	engine->state.starting.data_accepted = true;
}

/* The remaining stubs only satisfy the linker. */
void qd_engine_maintenance(struct qd_engine *engine, uint32_t seconds)
{
	(void)engine, (void)seconds;
}

size_t drill_reply(struct daemon *daemon, uint32_t id, const char *step, char *text, size_t size)
{
	(void)daemon, (void)id, (void)step, (void)text, (void)size;
	return 0;
}

size_t reload_reply(struct daemon *daemon, bool begin, char *text, size_t size)
{
	(void)daemon, (void)begin, (void)text, (void)size;
	return 0;
}

void events_fence_requested(struct daemon *daemon, uint32_t node)
{
	(void)daemon, (void)node;
}

void status_refresh(struct daemon *daemon)
{
	(void)daemon;
}

/* This node, n1, is the quorate master. The incarnation 5 of n2 is silent, and has left corosync. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	told = (struct qd_fence_event){ 0 };
	d.params.node_id = s->params.node_id = s->master = 1;
	d.params.nodes = s->params.nodes = 3;
	s->params.fencing = s->cs.connected = s->cs.quorate = true;
	s->params.timings = (struct qd_timings){ .interval_ms = 200, .tko = 8 };
	s->cs.members = qd_bit(1);
	s->role = QD_STATE_MASTER;
	s->peer[1] = (struct qd_peer){
		.block_valid = true, .block.incarnation = 5, .tick_known = true, .missed = 99
	};
	d.cs_config.node_count = 1;
	d.cs_config.node[0].node_id = 2;
	(void)snprintf(d.cs_config.node[0].name, sizeof(d.cs_config.node[0].name), "n2");
	d.fence_monitor.period_ms = 3600000;
}

static void replies(const char *request, const char *wanted)
{
	char text[512] = "";

	(void)control_handle_request(&d, request, /* root */ true, text, sizeof(text));
	if (strncmp(text, wanted, strlen(wanted)) != 0)
		fail_msg("the reply to \"%s\" is \"%s\", not \"%s\"", request, text, wanted);
}

/* ---- Fencing ---- */

CASE(caller_is_told_the_incarnation, setup, replies("fence-begin n2 1", "yours 5\n"),
     replies("fence-incarnation 2", "ok 5\n"))
CASE(caller_waits_for_quorum, setup, s->cs.quorate = false, replies("fence-begin n2 1", "later "))
CASE(report_reaches_the_engine, setup, replies("fence-result n2 5 77 1", "ok "),
     is(told.kind, QD_FENCE_REPORTED), is(told.incarnation, 5), is(told.began_ms, 77),
     is(told.result, QD_FENCE_SUCCESS))
CASE(invalid_report_is_refused, setup, replies("fence-result n2 5", "refused "),
     replies("fence-result n9 5 77 1", "refused "), replies("fence-result 1 5 77 1", "refused "),
     is(told.node, 0))
CASE(caller_waits_while_the_disk_checks_its_success, setup, s->peer[1].witness.withheld = true,
     replies("fence-result n2 5 77 1", "runs "), replies("fence-wait n2", "runs "),
     s->peer[1].witness.withheld = false, replies("fence-wait n2", "may "))

TEST(node_is_off_only_until_it_may_have_returned, setup)
{
	s->peer[1].fenced = true;
	s->peer[1].fenced_incarnation = 5;
	s->peer[1].life.absent_until_ms = UINT64_MAX;
	replies("fence-power n2", "off ");
	s->peer[1].life.absent_until_ms = 500;
	replies("fence-power n2", "unknown ");
	replies("fence-begin n2 499", "done ");
	replies("fence-begin n2 500", "yours ");
}

/* ---- Confirmations ---- */

CASE(confirmation_reaches_the_engine, setup, replies("fence-ack 2", "ok n2 2"),
     is(told.kind, QD_FENCE_CONFIRMED))
CASE(confirmation_is_rejected_until_the_membership_is_known, setup, s->cs.members = 0,
     replies("fence-missing", "refused qdiskd does not know"),
     replies("fence-ack 2", "refused qdiskd does not know"), is(told.node, 0))
CASE(rejected_confirmation_blames_the_disk_if_it_cannot_be_read, setup, s->peer[1].missed = 0,
     replies("fence-ack 2", "refused its last heartbeat"), d.snapshot.failing.error = EIO,
     replies("fence-ack 2", "refused this node cannot read the quorum disk"))
CASE(confirmation_discards_newer_data_only_if_it_says_so, setup, s->starting.newer = qd_bit(2),
     replies("fence-ack 2", "outdated n2"), assert_false(s->starting.data_accepted),
     replies("fence-ack 2 discard", "ok n2 2"), assert_true(s->starting.data_accepted))
CASE(confirmation_does_not_discard_the_data_of_a_running_node, setup, s->starting.newer = qd_bit(2),
     s->peer[1].missed = 0, replies("fence-ack 2 discard", "refused "),
     assert_false(s->starting.data_accepted))

TEST(confirmation_at_startup_goes_to_pacemaker_first, setup)
{
	s->starting.awaited = qd_bit(2);
	s->means = (struct qd_fence_means){ .has_cib = true, .unclean = qd_bit(2) };
	replies("fence-ack n2", "refused Pacemaker cannot");
	s->means.joined = s->means.current = true;
	replies("fence-ack n2", "pacemaker n2 2");
	s->means = (struct qd_fence_means){ .has_cib = true, .joined = true };
	replies("fence-ack n2", "pacemaker n2 2");
	is(told.node, 0);
	s->means.current = true;
	replies("fence-ack n2", "ok n2 2");
}

/* ---- Requests that bring the periodic test of the fence devices forward ---- */

static bool causes_a_test(const char *request)
{
	d.fence_monitor.due_ms[1] = NOW_MS + 3600000;
	replies(request, "ok ");
	return d.fence_monitor.due_ms[1] <= NOW_MS;
}

static const char *tested(enum fence_outcome outcome)
{
	static char request[64];

	(void)snprintf(request, sizeof(request), "fence-tested n2 %d no route", (int)outcome);
	return request;
}

TEST(failed_test_of_an_administrator_counts_at_once_and_a_success_is_verified, setup)
{
	assert_false(causes_a_test(tested(FENCE_SUCCEEDED)));
	assert_false(causes_a_test(tested(FENCE_FAILED)));
	assert_string_equal(d.fence_monitor.problem[1], "no route");
	assert_true(causes_a_test(tested(FENCE_SUCCEEDED)));
	assert_string_equal(d.fence_monitor.problem[1], "no route");
}

/* The daemon never tests its own node's devices, so only an administrator can end this problem. */
TEST(success_of_an_administrator_clears_the_problem_of_the_own_node, setup)
{
	d.params.node_id = 2;
	replies(tested(FENCE_FAILED), "ok ");
	assert_string_equal(d.fence_monitor.problem[1], "no route");
	replies(tested(FENCE_SUCCEEDED), "ok the test result is recorded");
	assert_string_equal(d.fence_monitor.problem[1], "");
}

CASE(devices_are_tested_at_once_after_storage_fencing, setup,
     assert_true(causes_a_test("fence-result n2 5 77 4")))

CASE(node_that_is_left_off_is_recorded, setup, replies("fence-left-off 1", "refused"),
     is(d.fence_monitor.left_off, 0), replies("fence-left-off 2", "ok"),
     is(d.fence_monitor.left_off, 2), is(d.fence_monitor.left_off_incarnation[1], 5))
