/* SPDX-License-Identifier: BSD-3-Clause */
/* The plan for the kind "takeover". One partition has lost a split and will become quorate as soon as
 * nothing makes it wait. Then the master of the winning partition fails. That can stop the token,
 * so corosync keeps counting the votes of the remaining members after they have stopped voting. At
 * about the same moment, further faults hit those members. */
#include "sim.h"

enum { TAKEOVER_STRIKE = SIM_FAULTS + 1, TAKEOVER_FOLLOWER };

/* Split the network. Group 0 gets the master and at least one follower, and group 1 at least one
 * node that competes with the master. */
void sim_takeover_begin(struct sim_world *w)
{
	struct sim_node *master = sim_master(w) ? sim_master(w) : &w->node[0];
	uint32_t nodes = w->setup.nodes;
	uint32_t follower = (master->index + (uint32_t)sim_plan_random(w, 1, nodes - 1)) % nodes;
	uint32_t competitor = follower;

	while (competitor == follower || competitor == master->index)
		competitor = (uint32_t)sim_plan_random(w, 0, nodes - 1);
	for (uint32_t i = 0; i < nodes; i++)
		w->node[i].group = (uint32_t)sim_plan_random(w, 0, 1);
	master->group = w->node[follower].group = 0;
	w->node[competitor].group = 1;
	sim_trace_add(w, 0, "the network splits", 0, 0, 0);
	sim_totem_change(w, /* clean */ false);
	sim_push(w,
		 w->now + 1000u * ((uint64_t)w->setup.token_ms + w->setup.consensus_ms) +
			 sim_plan_random(w, sim_cycles(w, 3), sim_cycles(w, 15)),
		 SIM_EV_FAULT, 0, TAKEOVER_STRIKE, 0);
}

static void strike_master(struct sim_world *w, struct sim_node *master)
{
	static const enum sim_fault ways[] = { SIM_F_NODE_DIES,	    SIM_F_NODE_DIES,
					       SIM_F_NODE_DIES,	    SIM_F_COROSYNC_KILLED,
					       SIM_F_STOP,	    SIM_F_NODE_PAUSED,
					       SIM_F_DAEMON_KILLED, SIM_F_SCORE };

	if (sim_plan_random(w, 0, 1))
		master->boot_ms = 0;
	sim_fault_now(w, master, ways[sim_plan_random(w, 0, 7)]);
}

static void strike(struct sim_world *w)
{
	struct sim_node *master = sim_master(w);
	uint64_t vote_expiry_wait = 1000 * qd_vote_expiry_wait_ms(&w->node[0].d.params);

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		for (uint64_t count = sim_plan_random(w, 0, 2); w->node[i].group == 0 && count > 0;
		     count--) {
			if (&w->node[i] != master)
				sim_push(w, w->now + sim_plan_random(w, 0, sim_cycles(w, 5)),
					 SIM_EV_FAULT, i, TAKEOVER_FOLLOWER, 0);
		}
	}
	if (master) {
		/* The master fails before or after its followers. */
		sim_push(w, w->now + sim_plan_random(w, 0, sim_cycles(w, 4)), SIM_EV_FAULT,
			 master->index, TAKEOVER_FOLLOWER + 1, 0);
	}
	sim_push(w, w->now + vote_expiry_wait + sim_cycles(w, sim_plan_random(w, 0, 40)),
		 SIM_EV_HEAL, 0, 0, 0);
}

void sim_takeover_event(struct sim_world *w, const struct sim_event *event)
{
	static const enum sim_fault ways[] = { SIM_F_SCORE,	    SIM_F_SCORE,
					       SIM_F_DAEMON_KILLED, SIM_F_DISK_HANGS,
					       SIM_F_SLOT_BAD,	    SIM_F_DAEMON_PAUSED,
					       SIM_F_STOP,	    SIM_F_ONE_WAY };
	struct sim_node *n = &w->node[event->node];

	if (event->arg == TAKEOVER_STRIKE)
		strike(w);
	else if (event->arg == TAKEOVER_FOLLOWER)
		sim_fault_now(w, n, ways[sim_plan_random(w, 0, 7)]);
	else
		strike_master(w, n);
}
