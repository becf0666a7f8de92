/* Tests of engine.c: alarms, new incarnations, self-fencing, and stopping the daemon. */
#include "engine_fixture.h"

TEST(alarm_of_l1_withdraws_while_the_read_hangs, following)
{
	uint64_t start = engine.state.life.completed_start_ms;

	tick();
	assert_true(w.alarm_ms <= start + L1);
	for (w.now++; w.votes[0] == 0 && w.now < start + 2 * L2; w.now++) {
		if (w.now % I == 0)
			qd_engine_tick(&engine, 0);
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.now - 1, start + L1);
	assert_int_equal(w.reads, 1);
}

TEST(alarm_of_l2_fences_while_the_read_hangs, following)
{
	uint64_t start = engine.state.life.completed_start_ms;

	tick();
	for (w.now++; w.self_fence < 0 && w.now < start + 2 * L2; w.now++) {
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.now - 1, start + L2);
	assert_int_equal(w.self_fence, QD_FENCED_SILENCE);
}

/* Moving the alarm takes a system call, so the engine avoids it. */
CASE(alarm_is_not_moved_in_each_cycle, following, follow(K - 3), assert_in_range(w.alarms, 0, 1))

TEST(alarm_too_early_does_nothing, following)
{
	for (unsigned i = 0; i < 100; i++)
		qd_engine_alarm(&engine);
	assert_int_equal(w.reads + w.votes[0] + w.votes[1], 0);
}

TEST(new_life_has_a_fresh_incarnation_each_time, following)
{
	uint64_t first = engine.state.life.incarnation, second;

	engine.state.p.ends_itself = false;
	w.cs.quorate = false;
	w.now += L2 + I;
	qd_engine_alarm(&engine);
	second = engine.state.life.incarnation;
	follow(K + 3);
	w.now += L2 + I;
	qd_engine_alarm(&engine);
	assert_int_not_equal(first, second);
	assert_int_not_equal(second, engine.state.life.incarnation);
	assert_int_not_equal(engine.fresh, engine.state.life.incarnation);
}

TEST(self_fence_is_followed_by_nothing, following)
{
	struct qd_block own;

	assert_int_equal(qd_block_decode(w.lun + ME * SLOT, 512, ME, &own), QD_FINE);
	own.state = QD_STATE_EVICTED;
	own.writer_id = 1;
	own.ext.victim_incarnation = own.incarnation;
	slot_put(ME, &own);
	tick();
	read_ends(QD_IO_OK);
	assert_int_equal(w.self_fence, QD_FENCED_EVICTED);
	storm();
	tick();
	assert_int_equal(w.reads, 1);
	assert_int_equal(w.writes + w.votes[0] + w.votes[1] + w.pets, 0);
}

CASE(fencing_that_ended_reaches_the_mind, following, qd_engine_fenced(&engine, 3, PEER_LIFE(3), QD_FENCE_SUCCESS),
     is(engine.state.fenced.victim, 3), is(engine.state.fenced.result, QD_FENCE_SUCCESS),
     assert_true(engine.state.member[2].fenced))

TEST(reconfig_reaches_the_mind, following)
{
	struct qd_params p = engine.state.p;

	p.reboot = true;
	qd_engine_reconfig(&engine, &p);
	assert_true(engine.state.p.reboot);
}

TEST(stop_ends_within_two_cycles, following)
{
	qd_engine_stop(&engine);
	qd_engine_ring(&engine);
	for (unsigned i = 0; i < 2 * I && w.exit < 0; i++) {
		w.now++;
		if (w.now % I == 0)
			qd_engine_tick(&engine, 0);
		else if (w.read_out)
			read_ends(QD_IO_OK);
		else if (w.writes_out)
			writes_end(QD_IO_OK);
		if (w.alarm_ms <= w.now)
			qd_engine_alarm(&engine);
	}
	assert_int_equal(w.exit, 0);
	assert_int_equal(w.unregisters, 1);
}
