/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for races that random runs do not hit. Each shows why one condition in the code is
 * needed: a mutant in tests/mutants removes the condition and expects a violation here. */
#include "../sim.h"

static struct sim_write *write_in_flight(struct sim_world *w, uint32_t by, uint32_t slot)
{
	for (uint32_t i = 0; i < SIM_WRITES; i++) {
		struct sim_write *write = &w->storage.write[i];

		if (write->used && !write->completed && w->node[write->node].id == by &&
		    write->slot == slot)
			return write;
	}
	return NULL;
}

/* Run until `by` submits the eviction notice for `victim`. Returns that time, or 0 if it does
 * not. */
static uint64_t eviction_begins(struct sim_world *w, uint32_t by, uint32_t victim)
{
	uint64_t end = w->now + sim_cycles(w, 20);

	while (w->now < end &&
	       !qd_has(w->node[by - 1].d.engine.state.own.block.ext.notices, victim))
		sim_run(w, w->now + 10);
	return w->now < end ? w->now : 0;
}

/* ---- Any event can be the first one after a pause ---- */

/* The daemon of master 1 is stalled. Node 2 takes over, and its eviction of node 1 stays in flight
 * for long. A membership change wakes node 1, which reads twice and finds no notice. The
 * eviction then lands just before node 1 would cast. The checker verifies
 * no-vote-after-eviction. */
SCENARIO(evicted_node_woken_by_membership_change_casts_no_vote)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];
	uint64_t cycles, until;

	s.fencing = false;
	sim_stage(w, s);
	w->node[1].d.engine.state.params.allow_kill = false;
	sim_daemon_pause(w, n);
	EXPECT(eviction_begins(w, 2, 1), "node 1 is not evicted");
	w->node[1].hang_until = w->now + sim_cycles(w, 5);
	sim_totem_change(w, /* clean */ true);
	sim_corosync_stop(w, &w->node[2], /* clean */ true);
	sim_stage_pass(w, 500);
	cycles = n->d.engine.cycles;
	sim_daemon_resume(w, n);
	sim_cs_thread_notify(w, n);
	until = w->now + w->interval_us;
	while (w->now < until &&
	       !(n->d.engine.cycles == cycles + 2 && n->d.engine.phase == QD_PHASE_WRITING))
		sim_run(w, w->now + 10);
	EXPECT(w->now < until, "it does not read twice");
	sim_push(w, w->now, SIM_EV_LAND, 1, (uint32_t)(write_in_flight(w, 2, 2) - w->storage.write),
		 w->node[1].daemon_gen);
	write_in_flight(w, 2, 2)->events++;
	w->node[1].hang_until = w->now;
	sim_stage_pass(w, 10000);
	EXPECT(w->check.evicted[1].count == 1, "its eviction has not completed");
}

/* ---- heartbeat_timeout has its own timer, and a late write does not undo its expiry ---- */

/* The clock of master 1 runs almost as fast as bounded-clock-drift allows. It evicts node 2, whose
 * write hangs, between two ticks of node 2. That write lands just after the eviction notice, and
 * the master's next cycles are delayed. The checker verifies
 * no-vote-after-eviction. */
static void hung_past_eviction(struct sim_world *w, uint64_t seed, uint64_t ends,
			       uint64_t *ret_evicted)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[1];

	s.seed = seed;
	s.fencing = false;
	sim_stage(w, s);
	w->node[0].drift_ppm = 1000000 / (2 * (int64_t)s.timings.tko) * 96 / 100;
	w->node[0].d.engine.state.params.allow_kill = false;
	/* At its tick after heartbeat_timeout, its heartbeat age is 3 ms short of the timeout. */
	n->latency = 3000;
	sim_stage_pass(w, 5000);
	while (!write_in_flight(w, 2, 2))
		sim_run(w, w->now + 1);
	n->hang_until = ends ? ends : w->now + sim_cycles(w, 100);
	*ret_evicted = eviction_begins(w, 1, 2);
	EXPECT(*ret_evicted, "node 2 is not evicted");
}

SCENARIO(heartbeat_that_lands_after_an_eviction_does_not_undo_it)
{
	struct sim_node *n = &w->node[1];
	uint64_t evicted, tick;

	for (uint64_t seed = 1; seed <= 40; seed++) {
		hung_past_eviction(w, seed, 0, &evicted);
		tick = sim_local_to_sim(n, n->tick_local);
		if (tick - evicted < w->interval_us / 10 || tick - evicted > w->interval_us)
			continue;
		hung_past_eviction(w, seed, evicted + 1000, &evicted);
		write_in_flight(w, 1, 1)->events++;
		sim_push(w, w->now, SIM_EV_LAND, 0,
			 (uint32_t)(write_in_flight(w, 1, 1) - w->storage.write),
			 w->node[0].daemon_gen);
		sim_run(w, w->now);
		w->node[0].hang_until = w->now + sim_cycles(w, 3);
		sim_stage_pass(w, 10000);
		EXPECT(w->check.evicted[2].count > 0, "its eviction has not completed");
		return;
	}
	EXPECT(false, "no seed meets the moment");
}

/* ---- device-timeout-max: device_timeout must not exceed withdraw_timeout ---- */

/* Return the requested device_timeout if validation accepts it, and withdraw_timeout otherwise. */
static uint32_t accepted_device_timeout(const struct sim_setup *s, uint32_t device_timeout_ms)
{
	static struct qd_config config; /* large */
	static struct qd_findings found;
	struct qd_cs_config f = { .known = true,
				  .node_id = 1,
				  .node_count = s->nodes,
				  .token_ms = s->token_ms,
				  .consensus_ms = s->consensus_ms,
				  .provider = "corosync_votequorum",
				  .model = "qdisk",
				  .device_timeout_ms = device_timeout_ms,
				  .device_votes = s->nodes - 1,
				  .expected_votes = 2 * s->nodes - 1 };
	struct qd_params p;

	memset(&config, 0, sizeof(config));
	memcpy(config.label, "x", 2);
	config.interval_ms = s->timings.interval_ms;
	config.tko = s->timings.tko;
	config.tko_up = s->timings.tko_up;
	config.upgrade_wait = s->timings.upgrade_wait;
	config.master_wait = s->timings.master_wait;
	config.votes = config.token_ms = config.expected_votes = QD_UNSET;
	config.min_score = config.reboot = config.allow_kill = QD_UNSET;
	config.self_fence_on_timeout = QD_UNSET;
	f.device_sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&s->timings);
	for (uint32_t i = 0; i < s->nodes; i++) {
		f.node[i].node_id = i + 1;
		f.node[i].votes = 1;
	}
	return qd_params_resolve(&config, &f, &p, &found)
		       ? (uint32_t)qd_withdraw_timeout_ms(&s->timings)
		       : p.device_timeout_ms;
}

static bool quorate_3(struct sim_world *w)
{
	return sim_all_quorate(w, 4);
}

/* There is no watchdog, and node 3 is cut off. Both daemons of the winning partition are killed,
 * but corosync keeps running there. Node 3 must take over only after their votes have expired. The
 * checker verifies no-split-brain. */
SCENARIO(votes_of_killed_daemons_expire_before_takeover_without_watchdog)
{
	struct sim_setup s = sim_stage_setup(3);

	s.fencing = false;
	s.validated = true;
	s.device_timeout_ms = accepted_device_timeout(&s, 20 * s.timings.interval_ms);
	s.sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&s.timings);
	sim_stage(w, s);
	sim_stage_networks(w, "aab");
	sim_stage_pass(w, 60000);
	EXPECT(sim_all_quorate(w, 3), "the master's side is not quorate");
	sim_daemon_kill(w, &w->node[0]);
	sim_daemon_kill(w, &w->node[1]);
	EXPECT(sim_stage_until(w, 200, quorate_3), "node 3 is never quorate");
}

/* The daemon stalls after it has decided to cast the vote, and before it calls corosync. The vote
 * has not expired when it resumes, so only the clock can keep it from casting. */
SCENARIO(cast_that_is_delayed_beyond_withdraw_timeout_is_not_polled)
{
	struct sim_node *n = &w->node[1];

	sim_stage(w, sim_stage_setup(3));
	n->count.device_timeout_ms *= 2;
	sim_stage_pass(w, 2000);
	AWAIT(n->cs_thread.vote_waits && n->cs_thread.vote.cast, 10);
	sim_daemon_pause(w, n);
	sim_stage_wait(w, sim_times_withdraw(n) + 100);
	sim_daemon_resume(w, n);
	sim_cs_thread_run(w, n); /* this thread resumes first */
	EXPECT(!n->co.last_poll_cast, "the vote is not withdrawn");
}

/* Node 1 loses its daemon and freezes while it is quorate alone. Node 2 cannot fence it. */
SCENARIO(frozen_node_is_reset_before_its_peer_takes_over)
{
	struct sim_setup s = sim_stage_setup(2);

	s.fencing = false;
	s.stall_reset = true;
	sim_stage(w, s);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_wait(w, 30000);
	EXPECT(sim_all_quorate(w, 1), "node 1 is not quorate alone");
	sim_daemon_kill(w, &w->node[0]);
	sim_freeze(w, &w->node[0]);
	sim_boot(w, &w->node[1]);
	AWAIT(sim_all_quorate(w, 2), 10000);
	EXPECT(!w->node[0].on, "node 1 is not reset");
}
