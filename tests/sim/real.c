/* SPDX-License-Identifier: BSD-3-Clause */
/* The kind "real": the clusters that the manual tells users to build, with the faults of real hardware.
 *
 * Two to five nodes run Pacemaker. Half of the clusters have the settings that "qdisk-tool add-disk"
 * writes. A quarter have the cluster.conf of qdisk-setup(7), and a quarter have that file with the explicit
 * timings that users bring from CMAN. The production code derives all parameters. */
#include "qd_score.h"
#include "sim.h"

/* ---- The cluster ---- */

/* Only scenarios use the README's cluster.conf. It is the guide's, except that an unfit node reboots. */
enum style { ADD_DISK, GUIDE, CLASSIC, README };

static enum style style_of(bool has_cluster_conf, uint64_t seed)
{
	if (!has_cluster_conf)
		return ADD_DISK;
	return seed % 2 ? CLASSIC : GUIDE;
}

static void config_write(struct qd_config *c, uint32_t nodes, enum style style)
{
	const bool cluster_conf = style != ADD_DISK, classic = style == CLASSIC;

	c->corosync_conf_only = !cluster_conf;
	c->label[0] = 'x';
	c->fence = QD_FENCE_AUTO;
	c->tko_up = c->upgrade_wait = c->master_wait = c->path_timeout_ms = QD_UNSET;
	c->startup_fence_delay_ms = c->wait_for_last = QD_UNSET;
	c->allow_kill = c->master_wins = c->token_ms = c->expected_votes = QD_UNSET;

	/* The guide's fence methods make outage mode the default of a pair. */
	c->outage_mode = !cluster_conf || nodes == 2;
	c->interval_ms = classic ? 1000 : QD_UNSET;
	c->tko = classic ? 10 : QD_UNSET;
	c->fence_delay_ms = QD_UNSET;
	c->votes = cluster_conf ? nodes - 1 : QD_UNSET;
	c->reboot = cluster_conf && style != README ? 0 : QD_UNSET;
	c->heuristic_count = cluster_conf;
	c->heuristic[0] = (struct qd_heuristic){ .program = "qdisk-ping",
						 .score = 1,
						 .interval_ms = classic ? 2000 : QD_UNSET,
						 .tko = classic ? 4 : QD_UNSET,
						 .timeout_ms = QD_UNSET };
}

/* add-disk keeps corosync's default token timeout, which grows with the number of nodes. */
static uint32_t token_ms_of(uint32_t nodes, enum style style)
{
	if (style == ADD_DISK)
		return 3000 + 650 * (nodes - 2);
	return style == CLASSIC ? 21000 : 10000;
}

static struct qd_params params_of(uint32_t nodes, enum style style, uint32_t id)
{
	static struct qd_findings found; /* these two are too large for the stack */
	static struct qd_config c;
	struct qd_cs_config f = { .known = true,
				  .node_id = id,
				  .cluster = "simulated",
				  .provider = "corosync_votequorum",
				  .model = "qdisk",
				  .node_count = nodes,
				  .device_votes = nodes - 1,
				  .expected_votes = 2 * nodes - 1,
				  .token_ms = token_ms_of(nodes, style) };
	struct qd_params p;

	config_write(&c, nodes, style);
	f.consensus_ms = style == CLASSIC ? qd_cman_consensus_ms(f.token_ms, nodes)
					  : qd_default_consensus_ms(f.token_ms);
	for (uint32_t i = 0; i < nodes; i++) {
		f.node[i].node_id = i + 1;
		f.node[i].votes = 1;
	}
	(void)qd_params_resolve(&c, &f, &p, &found); /* only to obtain the timings */
	f.device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&p.timings);
	f.device_sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&p.timings);
	(void)qd_params_resolve(&c, &f, &p, &found);
	assert(found.errors == 0);
	return p;
}

void sim_readme_configure(struct sim_world *w, struct sim_node *n, struct qd_score *ret_score)
{
	static struct qd_config c; /* too large for the stack */

	n->want = n->want_first = n->d.params = params_of(w->setup.nodes, README, n->id);
	config_write(&c, w->setup.nodes, README);
	qd_score_init(ret_score, &c, &n->want, 0);
}

struct sim_setup sim_readme_setup(uint32_t nodes)
{
	const struct qd_params p = params_of(nodes, README, 1);
	struct sim_setup s = sim_stage_default_times(nodes);

	s.timings = p.timings;
	s.token_ms = p.token_ms;
	s.consensus_ms = p.consensus_ms;
	s.heuristics = s.reboot = true;
	return s;
}

/* Choose the fence devices, and what else shares corosync's network. */
static void hardware_draw(struct sim_setup *s, struct sim_rng *rng)
{
	const uint32_t slowest_ms = sim_rng_chance(rng, 500) ? 10000 : 30000;

	s->fence_max_ms = (uint32_t)sim_rng_range(rng, 2000, slowest_ms);
	s->fence_min_ms = (2000 + s->fence_max_ms) / 2;
	s->agent_retry_ms = (uint32_t)sim_rng_range(rng, 3000, 40000);
	s->gateway_answers = sim_rng_chance(rng, 600) || s->heuristics;
	s->gateway_in_group_0 = sim_rng_chance(rng, 700);
	s->devices_in_group_0 = sim_rng_chance(rng, 650);
	s->disk_in_group_0 = sim_rng_chance(rng, 200);
}

/* Spread the cluster over two rooms. Mostly, each BMC is beside its server. */
static void rooms_draw(struct sim_setup *s, struct sim_rng *rng)
{
	const qd_mask all = (qd_bit(s->nodes) << 1) - 1;

	s->second_room.nodes = sim_rng_range(rng, 1, all - 1);
	s->second_room.devices =
		sim_rng_chance(rng, 750) ? s->second_room.nodes : sim_rng_range(rng, 0, all);
	s->second_room.gateway = sim_rng_chance(rng, 500);
	s->disk_in_group_0 = sim_rng_chance(rng, 700);
}

/* Some clusters have a device that switches or reports the wrong machine or answers too early, or a
 * Pacemaker that forgets a lost node. Some larger ones have the policy "freeze", which every pair has. */
static void mistakes_draw(struct sim_setup *s, struct sim_rng *rng)
{
	if (sim_rng_chance(rng, 100))
		s->wrong_plugs = qd_bit((uint32_t)sim_rng_range(rng, 1, s->nodes));
	s->devices_answer_early = sim_rng_chance(rng, 50);
	s->pacemaker_forgets = sim_rng_chance(rng, 200);
	s->freezes = sim_rng_chance(rng, 300) || s->nodes == 2;

	/* These leave the random numbers to the rest of the run. */
	s->death_proofs = s->seed % 5 != 0;
	s->notifies = s->seed % 11 < 5;
	s->devices_unlisted = s->seed % 7 == 0;
	s->devices_say_off = s->seed % 3 == 0 ? s->wrong_plugs : 0;
}

/* Virtual machines boot within seconds, and their agents return long after the power has been cut. */
static void relapses_enable(struct sim_setup *s)
{
	s->relapses = true;
	s->devices_act_last = false;
	s->boot_min_ms = 2000;
	s->boot_max_ms = 15000;
}

void sim_slow_agents_enable(struct sim_setup *s)
{
	relapses_enable(s);
	s->linger_ms = (uint32_t)(1000 + s->seed * 7919 % 40000);
	s->wrong_plugs = s->devices_say_off = 0;
	s->devices_answer_early = false;
}

/* Return the setup without the fence devices' timings, the surroundings and the mistakes. */
static struct sim_setup setup_of(uint32_t nodes, enum style style, uint64_t seed)
{
	const struct qd_params p = params_of(nodes, style, 1);

	return (struct sim_setup){
		.seed = seed,
		.kind = SIM_REAL,
		.nodes = p.node_count,
		.timings = p.timings,
		.token_ms = p.token_ms,
		.consensus_ms = p.consensus_ms,
		.validated = true,
		.explicit_timings = style == CLASSIC,
		.heuristics = style != ADD_DISK,
		.without_cluster_conf = style == ADD_DISK ? UINT32_MAX : 0,
		.lease_ms = p.lease_ms,
		.startup_fence_delay_ms = p.startup_fence_delay_ms,
		.startup = QD_STARTUP_FENCES,
		.fencing = true,
		.fence_ok_per_mille = 1000,
		.devices_act_last = true,
		.restart = true,
		.boot_min_ms = 30000,
		.boot_max_ms = 180000,
		.daemon_min_ms = 50,
		.daemon_max_ms = 900,
	};
}

struct sim_setup sim_real_setup(uint32_t nodes, bool has_cluster_conf)
{
	struct sim_setup s = setup_of(nodes, style_of(has_cluster_conf, 0), 0);

	s.no_randomness = s.gateway_answers = true;
	s.freezes = nodes == 2;
	s.boot_min_ms = s.boot_max_ms = 0;
	s.fence_min_ms = s.fence_max_ms = 5000;
	s.agent_retry_ms = 20000;
	return s;
}

/* The nodes boot one by one, because fenced-once only applies to daemons that were running when the victim
 * joined. */
void sim_real_stage(struct sim_world *w, struct sim_setup setup)
{
	setup.no_hold = true;
	sim_stage_empty(w, setup);
	sim_push(w, w->now, SIM_EV_CHECK_GOALS, 0, 0, 0);
	for (uint32_t i = 0; i < setup.nodes; i++) {
		sim_boot(w, &w->node[i]);
		sim_stage_wait(w, 3000);
	}
	AWAIT(sim_stage_settled(w), 10000);
	sim_stage_wait(w, 20000);
}

struct sim_setup sim_real_draw(struct sim_rng *rng, uint64_t seed, uint32_t nodes)
{
	static const uint32_t sizes[] = { 2, 2, 2, 2, 3, 3, 4, 4, 5 };
	const uint32_t drawn = sizes[sim_rng_range(rng, 0, sizeof(sizes) / sizeof(sizes[0]) - 1)];
	const enum style style = style_of(sim_rng_chance(rng, 500), seed);
	struct sim_setup s = setup_of(nodes ? nodes : drawn, style, seed);

	hardware_draw(&s, rng);
	if (sim_rng_chance(rng, 150))
		rooms_draw(&s, rng);
	mistakes_draw(&s, rng);
	if (sim_rng_chance(rng, 60))
		relapses_enable(&s);
	return s;
}

/* Half of the administrators whose devices are slow raise fence_delay, as qdisk(5) advises. */
void sim_real_begin(struct sim_world *w)
{
	const enum style style = style_of(!w->setup.without_cluster_conf, w->setup.seed);
	const bool serial = sim_rng_chance(&w->plan, 500);
	const bool heeds = sim_rng_chance(&w->plan, 500);
	const uint32_t advised_ms =
		w->setup.fence_max_ms + w->setup.token_ms + w->setup.consensus_ms;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		w->node[i].want = params_of(w->setup.nodes, style, w->node[i].id);
		w->node[i].want.death_proofs = w->setup.death_proofs;
		if (heeds && w->setup.fence_max_ms > w->node[i].want.fence_delay_ms)
			w->node[i].want.fence_delay_ms = advised_ms;
		w->node[i].pacemaker =
			(struct sim_pacemaker){ .runs = true,
						.freezes = w->setup.freezes,
						.serial = serial,
						.uses_fence_qdisk = style != ADD_DISK };
		w->node[i].pacemaker.operation_ms =
			(uint32_t)sim_plan_random(w, w->setup.fence_min_ms, w->setup.fence_max_ms);
	}
	sim_pacemakers_step(w);
}

/* ---- The plan ---- */

static const enum sim_fault network_faults[] = {
	SIM_F_TWO_WAY_SPLIT,  SIM_F_TWO_WAY_SPLIT, SIM_F_TWO_WAY_SPLIT,
	SIM_F_SWITCH_RESTART, SIM_F_SWITCH_FAILS,  SIM_F_SWITCH_FAILS,
};

static const enum sim_fault other_faults[] = {
	SIM_F_STOP,
	SIM_F_STOP,
	SIM_F_STOP,
	SIM_F_RESTART_ALL,
	SIM_F_NODE_DIES,
	SIM_F_NODE_DIES,
	SIM_F_POWER,
	SIM_F_NODE_PAUSED,
	SIM_F_SPLIT,
	SIM_F_MERGE,
	SIM_F_MEMBERSHIP_FLAPS,
	SIM_F_ONE_WAY,
	SIM_F_DAEMON_KILLED,
	SIM_F_DAEMON_PAUSED,
	SIM_F_COROSYNC_KILLED,
	SIM_F_COROSYNC_PAUSED,
	SIM_F_DISK_SLOW,
	SIM_F_DISK_HANGS,
	SIM_F_DISK_ERRORS,
	SIM_F_DISK_HANGS_ALL,
	SIM_F_DISK_DIES,
	SIM_F_DISK_ONE_LEFT,
	SIM_F_OUTAGE,
	SIM_F_SCORE,
};

static const enum sim_fault relapse_faults[] = {
	SIM_F_NODE_DIES,     SIM_F_NODE_DIES,	  SIM_F_NODE_DIES,
	SIM_F_DAEMON_KILLED, SIM_F_DAEMON_PAUSED, SIM_F_TWO_WAY_SPLIT,
	SIM_F_MERGE,	     SIM_F_DISK_HANGS,	  SIM_F_OUTAGE,
};

/* With slow agents, the node is often fenced while it runs, and its daemon restarts meanwhile. */
static const enum sim_fault slow_agent_faults[] = {
	SIM_F_TWO_WAY_SPLIT, SIM_F_TWO_WAY_SPLIT, SIM_F_TWO_WAY_SPLIT, SIM_F_DAEMON_KILLED,
	SIM_F_DAEMON_KILLED, SIM_F_DAEMON_KILLED, SIM_F_NODE_DIES,     SIM_F_MERGE,
	SIM_F_DISK_HANGS,    SIM_F_DISK_LOST,	  SIM_F_OUTAGE,
};

#define ONE_OF(faults) ((faults)[sim_plan_random(w, 0, sizeof(faults) / sizeof((faults)[0]) - 1)])

/* In some runs, qdiskd starts so late after a boot that the node first rejoins without it. */
static void relapses_plan(struct sim_world *w)
{
	const uint64_t gap_ms = w->setup.token_ms + w->setup.consensus_ms + w->setup.fence_max_ms +
				w->setup.boot_max_ms;

	w->node[w->setup.seed % w->setup.nodes].daemon_is_late = sim_rng_chance(&w->plan, 400);
	w->heal_at = w->now;

	/* A quarter of the runs with slow agents begin with a lasting outage of the disk. */
	for (uint32_t i = 0; w->setup.linger_ms && w->setup.seed % 8 < 2 && i < w->setup.nodes; i++)
		sim_fault_now(w, &w->node[i], SIM_F_DISK_LOST);
	w->fault_count = (uint32_t)sim_plan_random(w, 3, 6);
	for (uint32_t i = 0; i < w->fault_count; i++) {
		const enum sim_fault fault =
			w->setup.linger_ms ? ONE_OF(slow_agent_faults) : ONE_OF(relapse_faults);

		w->fault[i] = (struct sim_planned){ .at = w->heal_at, .fault = fault, .stream = i };
		w->heal_at += sim_plan_random(w, 0, 1000 * gap_ms);
	}
}

/* Half of the other runs have one network fault and nothing else. In the others, faults mostly follow each
 * other while corosync or a fence device is still at work. Some runs leave time for machines to boot. */
void sim_real_draw_faults(struct sim_world *w)
{
	const bool single = sim_rng_chance(&w->plan, 500), boots = sim_rng_chance(&w->plan, 60);
	const uint64_t gap_ms =
		boots ? w->setup.boot_max_ms
		      : w->setup.token_ms + w->setup.consensus_ms + w->setup.fence_max_ms;
	uint64_t at = w->now;

	if (w->setup.relapses) {
		relapses_plan(w);
		return;
	}
	w->goal.single_fault = single;
	w->fault_count = single ? 1 : (uint32_t)sim_plan_random(w, 1, 4);
	for (uint32_t i = 0; i < w->fault_count; i++) {
		const bool network = single || sim_rng_chance(&w->plan, 200);

		w->fault[i] = (struct sim_planned){
			.at = at,
			.fault = network ? ONE_OF(network_faults) : ONE_OF(other_faults),
			.stream = i,
		};
		if (network && w->setup.second_room.nodes)
			w->fault[i].fault = SIM_F_ROOM_LINK;
		at += sim_plan_random(w, 0, 1000 * gap_ms);
	}
	w->heal_at = at;
}

void sim_real_step(struct sim_world *w)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		sim_network_apply(w, &w->node[i]);
	sim_services_step(w);
	sim_check_takeover(w);
}
