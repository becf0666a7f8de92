/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which an eviction and a write of its victim reach the disk in an unexpected order.
 * Neither of them may hide the other. */
#include "../sim.h"

/* Node 2 is cut off while its write hangs, and is evicted. Fencing fails. The write lands a second
 * later, which is still within heartbeat_timeout, so node 2 keeps its incarnation. */
static void evict_during_hanging_write(struct sim_world *w)
{
	struct sim_setup s = sim_stage_early_verdict(2);
	struct sim_node *victim = &w->node[1];

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	AWAIT(victim->own_writes, 20);
	victim->hang_until = w->now + 4500000;
	sim_stage_networks(w, "ab");
	AWAIT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, 2, 0), 10000);
	sim_stage_wait(w, 50);
	EXPECT(w->now < victim->hang_until, "the write lands before the eviction");
}

SCENARIO(eviction_survives_late_write_of_victim_if_master_loses_corosync)
{
	evict_during_hanging_write(w);
	sim_corosync_stop(w, &w->node[0], /* clean */ false);
	sim_stage_wait(w, 15000);
	sim_corosync_start(w, &w->node[0]);
	sim_stage_wait(w, 15000);
	EXPECT(w->node[1].self_fenced, "node 2 does not obey the eviction");
}

SCENARIO(eviction_survives_late_write_of_victim_if_master_loses_the_disk)
{
	evict_during_hanging_write(w);
	w->node[0].hang_until = w->now + 25000000;
	sim_stage_wait(w, 40000);
	EXPECT(w->node[1].self_fenced, "node 2 does not obey the eviction");
}

/* The master's path hangs while it evicts node 2. Node 2 is fenced, boots, writes heartbeats and loses
 * the disk. It enters outage mode when the daemon of node 1 shuts down. The next daemon of node 1 must
 * find the new incarnation on the disk and wait for it. The checker verifies no-split-brain. */
SCENARIO(late_eviction_does_not_hide_next_incarnation_that_enters_outage_mode)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *master = &w->node[0], *victim = &w->node[1];

	s.outage_mode = true;
	s.fence_min_ms = s.fence_max_ms = 400;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	sim_power_off(w, victim, "dies");
	AWAIT(master->fencing[2].in_progress, 20);
	master->hang_until = w->now + 2500000;
	sim_stage_wait(w, 500);
	sim_stage_networks(w, "ab");
	sim_boot(w, victim);
	sim_stage_wait(w, 1800);
	victim->error_per_mille = 1000;
	sim_stage_wait(w, 10000);
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 20000);
	sim_daemon_stop(w, master);
	sim_stage_wait(w, 2000);
	sim_daemon_start(w, master);
	sim_stage_wait(w, 100);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 30000);
	EXPECT(true, "");
}
