/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of engine.c: alarms, new incarnations, self-fencing, and stopping the daemon. */
#include "engine_fixture.h"

TEST(alarm_withdraws_vote_at_withdraw_timeout_while_a_read_hangs, following)
{
	uint64_t start = engine.state.self.completed_start_ms;

	tick();
	assert_true(w.alarm_ms <= start + WITHDRAW_TIMEOUT);
	for (w.now++; w.votes[0] == 0 && w.now < start + 2 * HEARTBEAT_TIMEOUT; w.now++) {
		if (w.now % INTERVAL == 0)
			qd_engine_tick(&engine, 0);
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.now - 1, start + WITHDRAW_TIMEOUT);
	assert_int_equal(w.reads, 1);
}

TEST(alarm_self_fences_at_heartbeat_timeout_while_a_read_hangs, following)
{
	uint64_t start = engine.state.self.completed_start_ms;

	tick();
	for (w.now++; w.self_fence < 0 && w.now < start + 2 * HEARTBEAT_TIMEOUT; w.now++) {
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.now - 1, start + HEARTBEAT_TIMEOUT);
	assert_int_equal(w.self_fence, QD_SELF_FENCE_HEARTBEAT);
}

/* Moving the alarm takes a system call, so the engine avoids it. */
CASE(alarm_is_not_moved_in_each_cycle, following, follow(TKO - 3), is_between(w.alarms, 0, 1))

TEST(alarm_too_early_does_nothing, following)
{
	for (unsigned i = 0; i < 100; i++)
		qd_engine_alarm(&engine);
	assert_int_equal(w.reads + w.votes[0] + w.votes[1], 0);
}

TEST(each_new_incarnation_gets_a_different_number, following)
{
	uint64_t first = engine.state.self.incarnation, second;

	engine.state.params.self_fence_on_timeout = false;
	w.cs.quorate = false;
	w.now += HEARTBEAT_TIMEOUT + INTERVAL;
	qd_engine_alarm(&engine);
	second = engine.state.self.incarnation;
	follow(TKO + 3);
	w.now += HEARTBEAT_TIMEOUT + INTERVAL;
	qd_engine_alarm(&engine);
	assert_int_not_equal(first, second);
	assert_int_not_equal(second, engine.state.self.incarnation);
	assert_int_not_equal(engine.next_incarnation, engine.state.self.incarnation);
}

TEST(engine_does_nothing_after_self_fencing, following)
{
	notice_put(1, ME);
	tick();
	read_ends(QD_IO_OK);
	assert_int_equal(w.self_fence, QD_SELF_FENCE_EVICTED);
	storm();
	tick();
	assert_int_equal(w.reads, 1);
	assert_int_equal(w.writes + w.votes[0] + w.votes[1] + w.pets, 0);
}

CASE(fencing_result_reaches_the_protocol_state, following,
     qd_engine_fence_event(&engine,
			   (struct qd_fence_event){ .kind = QD_FENCE_CONFIRMED, .node = 3 }),
     is(engine.state.fenced.victim, 3), is(engine.state.fenced.result, QD_FENCE_SUCCESS),
     assert_true(engine.state.peer[2].fenced))

TEST(new_parameters_reach_the_protocol_state, following)
{
	struct qd_params p = engine.state.params;

	p.reboot = true;
	qd_engine_reconfig(&engine, &p);
	assert_true(engine.state.params.reboot);
}

TEST(engine_exits_within_two_cycles_of_a_stop_request, following)
{
	qd_engine_stop(&engine);
	qd_engine_corosync_changed(&engine);
	for (unsigned i = 0; i < 2 * INTERVAL && w.exit < 0; i++) {
		w.now++;
		if (w.now % INTERVAL == 0)
			qd_engine_tick(&engine, 0);
		else if (w.read_in_flight)
			read_ends(QD_IO_OK);
		else if (w.writes_in_flight)
			writes_end(QD_IO_OK);
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.exit, 0);
	assert_int_equal(w.unregisters, 1);
}
