/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for routine tasks that follow each other closely. The nodes that a task does not
 * concern must keep quorum. */
#include "../sim.h"

static sim_set all_machines(const struct sim_world *w)
{
	return (1u << w->setup.nodes) - 1;
}

/* From now on, the checker verifies after every event that these machines are quorate. */
static void expect_quorum(struct sim_world *w, sim_set machines)
{
	w->goal = (struct sim_goal){ .quorate = machines,
				     .quorate_from = w->now,
				     .quorate_name = "quorum-across-failover" };
}

static void await_healthy_cluster(struct sim_world *w)
{
	AWAIT(sim_goal_settled(w), 1000);
	sim_stage_wait(w, sim_random(w, 0, 1000));
}

static void power_cycle_all(struct sim_world *w)
{
	expect_quorum(w, 0);
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		sim_power_off(w, &w->node[i], "loses its power");
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		sim_stage_wait(w, sim_random(w, 0, 3000));
		sim_boot(w, &w->node[i]);
	}
	await_healthy_cluster(w);
}

static void stop_daemon(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	AWAIT(!n->running, 1000);
}

static void restart_daemon(struct sim_world *w, struct sim_node *n)
{
	expect_quorum(w, all_machines(w));
	stop_daemon(w, n);
	sim_stage_wait(w, sim_random(w, 0, 3000));
	sim_daemon_start(w, n);
	await_healthy_cluster(w);
}

/* The service manager stops corosync as soon as the daemon has exited. */
static void reboot_node(struct sim_world *w, struct sim_node *n)
{
	expect_quorum(w, all_machines(w) & ~(1u << n->index));
	stop_daemon(w, n);
	sim_corosync_stop(w, n, /* clean */ true);
	sim_power_off(w, n, "reboots");
	sim_stage_wait(w, sim_random(w, 500, 10000));
	sim_boot(w, n);
	await_healthy_cluster(w);
}

static void migrate_disk(struct sim_world *w)
{
	expect_quorum(w, all_machines(w));
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		(void)snprintf(w->node[i].file.label, QD_LABEL_LEN, "%s", sim_disk_labels[1]);
		sim_reload(&w->node[i]);
	}
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		AWAIT(w->node[i].disk == 1, 1000);
	await_healthy_cluster(w);
}

/* Each task begins within a second after the cluster has become healthy, and so while corosync still
 * counts as recently restarted. */
SCENARIO(reboots_and_restarts_soon_after_a_power_failure_keep_quorum)
{
	for (uint64_t seed = 1; seed <= 12; seed++) {
		struct sim_setup s = sim_stage_default_times(2 + seed % 2);
		struct sim_node *first = &w->node[0], *last = &w->node[s.nodes - 1];

		s.seed = seed;
		s.master_wins = true;
		sim_stage(w, s);
		power_cycle_all(w);
		reboot_node(w, seed % 4 < 2 ? first : last);
		migrate_disk(w);
		restart_daemon(w, &w->node[1]);
		power_cycle_all(w);
		reboot_node(w, first);
		reboot_node(w, last);
		restart_daemon(w, &w->node[1]);
	}
}

/* A node holds up the sync phase for its own I/O only until it would report a disk failure. If its peer
 * leaves during a longer stall, it loses quorum until the I/O completes. */
SCENARIO(survivor_regains_quorum_when_io_that_hung_during_the_stop_of_its_peer_completes)
{
	static const uint64_t stall_ms[] = { 600, 3000 };
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *survivor = &w->node[0];

	s.master_wins = true;
	for (uint32_t is_long = 0; is_long < 2; is_long++) {
		sim_stage(w, s);
		stop_daemon(w, &w->node[1]);
		survivor->hang_until = w->now + 1000 * stall_ms[is_long];
		sim_corosync_stop(w, &w->node[1], /* clean */ true);
		sim_stage_wait(w, stall_ms[is_long] - 10);
		EXPECT(survivor->co.reported_quorate == !is_long,
		       "the survivor gives up too early, or holds up the sync phase too long");
		sim_stage_wait(w, 410);
		EXPECT(sim_all_quorate(w, 1), "the survivor does not regain quorum");
	}
}

/* The master's read hangs for less than heartbeat_timeout while the daemon of its peer restarts. The
 * new daemon sees no heartbeat of the master, and must still wait for it. */
SCENARIO(restarted_daemon_does_not_become_master_while_a_read_of_the_master_hangs)
{
	sim_stage(w, sim_stage_default_times(2));
	stop_daemon(w, &w->node[1]);
	w->node[0].hang_until = w->now + 5500000;
	sim_daemon_start(w, &w->node[1]);
	sim_stage_wait(w, 10000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_MASTER, 2, 0, 0) == 0, "node 2 becomes master");
}
