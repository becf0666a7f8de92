/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for poison-pill fencing, fence requests and fabric fencing. */
#include "../sim.h"

static struct sim_setup poison_pill_setup(void)
{
	struct sim_setup s = sim_stage_setup(3);

	s.watchdog = true;
	s.poison_pill = true;
	return s;
}

static bool fenced(struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 0, 3, 0) > 0;
}

/* The node counts as fenced when its watchdog timeout (here heartbeat_timeout plus one interval)
 * and another heartbeat_timeout have passed since its last heartbeat was seen, or at most three
 * cycles later. */
SCENARIO(poison_pill_succeeds_once_the_watchdog_must_have_fired)
{
	struct sim_setup s = poison_pill_setup();
	uint64_t wait, last, agents;

	sim_stage(w, s);
	wait = sim_cycles(w, 17);
	agents = w->stats.fences;
	sim_power_off(w, &w->node[2], "dies");
	last = w->storage.completed[3];
	sim_run(w, last + wait);
	EXPECT(!fenced(w), "it counts as fenced too early");
	sim_stage_pass(w, 4000);
	EXPECT(fenced(w), "it does not count as fenced");
	EXPECT(w->stats.fences == agents, "an agent is asked");
}

/* Nothing would reset the node. The master logs that once and never considers it fenced. */
SCENARIO(poison_pill_never_succeeds_without_a_watchdog)
{
	struct sim_setup s = poison_pill_setup();

	s.watchdog = false;
	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 100000);
	EXPECT(!fenced(w), "it counts as fenced");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_UNARMED, 1, 3, 0) == 1,
	       "it is not said once why not");
}

/* Make a write of node 3 land early but report its completion several intervals later, which causes
 * a late pet. Then kill the daemon, so that only the watchdog can stop the machine. Returns false
 * if the write did not land early with this seed. */
static bool last_pet_is_late(struct sim_world *w, struct sim_node *n)
{
	uint32_t usual = n->latency;

	while (n->d.engine.phase != QD_PHASE_READING)
		sim_run(w, w->now + 100);
	n->latency = (uint32_t)(9 * w->interval_us / 2);
	w->wild = true;
	while (n->own_writes == 0)
		sim_run(w, w->now + 100);
	n->latency = usual;
	w->wild = false;
	while (n->own_writes > 0)
		sim_run(w, w->now + 100);
	sim_daemon_kill(w, n);
	return !n->d.engine.state.self.heartbeat_lapsed &&
	       w->storage.completed[3] + 3 * w->interval_us < w->now;
}

SCENARIO(poison_pill_allows_for_a_late_last_watchdog_pet)
{
	struct sim_setup s = poison_pill_setup();
	struct sim_node *n = &w->node[2];
	uint32_t staged = 0;

	for (s.seed = 1; s.seed <= 60; s.seed++) {
		sim_stage(w, s);
		/* corosync traffic would be later evidence that the node is alive. */
		sim_stage_networks(w, "aab");
		if (!last_pet_is_late(w, n))
			continue;
		staged++;
		sim_stage_pass(w, 60000); /* the checker verifies fenced-is-dead */
		EXPECT(fenced(w) && !n->on, "it is not dead and fenced in the end");
	}
	EXPECT(staged >= 3, "no seed shows it");
}

/* The daemon stops while its disk hangs and cannot write a shutdown record. Its peers consider it
 * dead, so its watchdog must reset it. */
SCENARIO(watchdog_stays_armed_when_stop_writes_no_shutdown_record)
{
	struct sim_setup s = poison_pill_setup();
	struct sim_node *n = &w->node[2];

	/* The stop times out before heartbeat_timeout. */
	s.timings = (struct qd_timings){ 1000, 10, 3, 2, 5 };
	s.token_ms = 20000;
	s.consensus_ms = 24000;
	sim_stage(w, s);
	n->hang_until = SIM_NEVER;
	sim_daemon_stop(w, n);
	sim_stage_pass(w, 60000);
	EXPECT(n->exited && n->exit_status == 0, "it does not stop");
	EXPECT(!n->on && fenced(w), "its watchdog was disarmed");
}

/* A live node reads its eviction in its next cycle and self-fences. */
SCENARIO(live_node_obeys_a_poison_pill_immediately)
{
	struct sim_setup s = poison_pill_setup();

	s.boot_min_ms = s.boot_max_ms = 6000;
	sim_stage(w, s);
	sim_request_fence(w, &w->node[2]);
	sim_stage_pass(w, 2100);
	EXPECT(w->node[2].self_fenced && w->node[2].self_fence_reason == QD_SELF_FENCE_EVICTED,
	       "it does not obey within two cycles");
	EXPECT(!fenced(w), "it counts as fenced at once");
	sim_stage_pass(w, 22000);
	EXPECT(fenced(w), "it does not count as fenced");
	EXPECT(sim_stage_until(w, 200, sim_stage_settled), "it does not come back");
}

/* A fabric-fenced node may still be running, so its peers do not stop waiting for its vote. The
 * resource manager is nevertheless told that fencing has succeeded. */
SCENARIO(fabric_fenced_node_is_reported_as_fenced_but_not_considered_dead)
{
	struct sim_setup s = sim_stage_setup(3);
	const struct qd_state *master;

	s.fabric_fencing = true;
	sim_stage(w, s);
	master = &sim_master(w)->d.engine.state;
	sim_daemon_kill(w, &w->node[master->params.node_id == 3 ? 1 : 2]);
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_FABRIC, master->params.node_id, 0, 0) == 1,
	       "it is not locked out once");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 0, 0, 0) == 0, "it counts as dead");
	EXPECT(qd_fence_check(master, master->fenced.victim, false) ==
		       QD_FENCE_STATUS_FABRIC_FENCED,
	       "a resource manager waits");
}
