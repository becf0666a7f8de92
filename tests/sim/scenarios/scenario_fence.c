/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for the watchdog, fence requests and fabric fencing. */
#include "../sim.h"

/* The daemon stops while its disk hangs. Its peers learn of the clean exit from corosync. */
SCENARIO(stop_without_a_shutdown_record_disarms_the_watchdog)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];

	s.watchdog = true;

	/* The stop times out before heartbeat_timeout. */
	s.timings = (struct qd_timings){ 1000, 10, 3, 2, 5 };
	s.token_ms = 20000;
	s.consensus_ms = 24000;
	sim_stage(w, s);
	n->hang_until = SIM_NEVER;
	sim_daemon_stop(w, n);
	sim_stage_pass(w, 60000);
	EXPECT(n->exited && n->exit_status == 0, "it does not stop");
	EXPECT(n->on, "it is reset");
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
	EXPECT(qd_fence_check(master, master->fenced.victim) == QD_FENCE_STATUS_FABRIC_FENCED,
	       "a resource manager waits");
}
