/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of durability.c: which writes must reach stable storage, and which may stay in a cache. */
#include "engine_fixture.h"

static void steady(void)
{
	following();
	memset(w.durable_writes, 0, sizeof(w.durable_writes));
}

/* One cycle in which the peers are healthy and our own write ends with `io`. */
static void cycle_with_write_result(enum qd_io io)
{
	const struct qd_block master = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);
	const struct qd_block follower = peer_block(3, QD_STATE_RUN, peer_heartbeat_seq);

	slot_put(1, &master);
	slot_put(3, &follower);
	tick();
	read_ends(QD_IO_OK);
	writes_end(io);
}

CASE(first_write_is_durable, three, cycle(), is(w.durable_writes[ME], w.writes),
     is(w.writes > 0, 1))

CASE(heartbeat_in_a_healthy_cluster_is_not_durable, steady, follow(100), is(w.writes, 100),
     is(w.durable_writes[ME], 0))

TEST(new_restart_request_is_durable_once, steady)
{
	qd_engine_set_restart_request(&engine, &(struct qd_restart_request){ .digest = 7 });
	follow(5);
	is(w.durable_writes[ME], 1);
}

TEST(maintenance_is_durable_at_its_start_and_end_but_not_while_it_counts_down, steady)
{
	qd_engine_maintenance(&engine, 5);
	follow(3000 / INTERVAL);
	is(w.durable_writes[ME], 1);
	follow(4000 / INTERVAL);
	is(w.durable_writes[ME], 2);
}

TEST(shutdown_record_is_durable, steady)
{
	unsigned before = 0;

	qd_engine_stop(&engine);
	for (unsigned i = 0; i < TKO && !(engine.state.own.block.ext.flags & QD_EXT_LEAVING); i++) {
		before = w.durable_writes[ME];
		cycle_with_write_result(QD_IO_OK);
	}
	is(engine.state.own.block.ext.flags & QD_EXT_LEAVING, QD_EXT_LEAVING);
	is(w.durable_writes[ME], before + 1);
}

/* The failed write is in the cache, so the next read shows it. */
TEST(failed_durable_write_is_repeated_durably_until_it_succeeds, steady)
{
	qd_engine_set_restart_request(&engine, &(struct qd_restart_request){ .digest = 7 });
	cycle_with_write_result(QD_IO_ERROR);
	cycle_with_write_result(QD_IO_LATE);
	follow(5);
	is(w.durable_writes[ME], 3);
}

TEST(block_that_a_late_write_has_replaced_is_restored_durably, steady)
{
	struct qd_block late = engine.state.own.block;

	late.incarnation ^= 1;
	slot_put(ME, &late);
	follow(1);
	is(w.durable_writes[ME], 1);
}

TEST(block_that_differs_only_in_its_release_is_replaced_durably, steady)
{
	struct qd_block late = engine.state.own.block;

	late.ext.releases ^= 1;
	slot_put(ME, &late);
	follow(1);
	is(w.durable_writes[ME], 1);
}

TEST(block_that_differs_only_in_its_last_quorate_membership_is_replaced_durably, steady)
{
	struct qd_block late = engine.state.own.block;

	late.ext.last_quorate.generation--;
	slot_put(ME, &late);
	follow(1);
	is(w.durable_writes[ME], 1);
}

TEST(heartbeat_is_durable_while_a_peer_misses_heartbeats, steady)
{
	for (unsigned i = 0; i < 3; i++) {
		const struct qd_block master = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);

		slot_put(1, &master);
		cycle();
	}
	is(w.durable_writes[ME], 3);
}

/* ---- What outlives the daemon in memory ---- */

static void pair(void)
{
	world(2, 512);
}

/* The next daemon may fence without the disk only if the peer has been a member of this corosync. */
TEST(next_daemon_remembers_that_the_peer_has_joined, pair)
{
	static _Atomic uint64_t guard, startup;

	qd_engine_set_memory(&engine, &guard, &startup);
	assert_false(engine.state.starting.joined);
	cycle();
	pair();
	qd_engine_set_memory(&engine, &guard, &startup);
	assert_true(engine.state.starting.joined);
}
