/* SPDX-License-Identifier: BSD-3-Clause */
/* Tasks: the changes that an administrator makes to a running cluster, as described in
 * qdisk-admin(7). A task reaches the nodes one by one in any order, and reaches some only when
 * the faults are healed. The parameters are derived by the production code, and each daemon decides
 * how to apply them; see daemon.c. */
#include "sim.h"

/* Return true with the given probability in runs of the kind "interference". Other kinds consume no
 * random number. */
static bool habit(const struct sim_world *w, struct sim_rng *rng, uint32_t per_mille)
{
	return w->setup.kind == SIM_INTERFERENCE && sim_rng_chance(rng, per_mille);
}

/* ---- A node's configuration files ---- */

static void file_write(const struct sim_conf *conf, struct qd_config *c)
{
	memset(c, 0, offsetof(struct qd_config, heuristic));
	c->corosync_conf_only = conf->one_file;
	c->status_file[0] = conf->status_file ? 's' : '\0';
	c->fence = QD_FENCE_AUTO;
	c->votes = c->token_ms = c->expected_votes = QD_UNSET;
	c->min_score = c->reboot = c->allow_kill = QD_UNSET;
	c->wait_for_last = conf->wait_for_last;
	c->startup_fence_delay_ms = conf->startup_fence_delay_ms;
	c->fence_delay_ms = QD_UNSET;
	c->tko_up = c->upgrade_wait = c->master_wait = QD_UNSET;
	c->interval_ms = conf->slow ? 500 : QD_UNSET;
	c->tko = conf->slow ? 20 : QD_UNSET;
	c->path_timeout_ms = conf->heuristic ? 90000 : QD_UNSET;
	c->outage_mode = conf->outage_mode;
	c->watchdog[0] = conf->watchdog ? 'w' : '\0';
	c->device[0] = conf->path ? 'p' : '\0';
	(void)snprintf(c->label, sizeof(c->label), "%s", sim_disk_labels[conf->disk]);
}

static uint32_t consensus_ms(const struct sim_conf *conf)
{
	return conf->consensus_ms ? conf->consensus_ms : qd_default_consensus_ms(conf->token_ms);
}

/* Build the corosync.conf that `qdiskd -t` generates for this configuration. */
static void cs_config_write(const struct sim_conf *conf, uint32_t id, struct qd_cs_config *f)
{
	static struct qd_findings found; /* these two are too large for the stack */
	static struct qd_config c;
	struct qd_params p;

	*f = (struct qd_cs_config){ .known = true,
				    .node_id = id,
				    .token_ms = conf->token_ms,
				    .consensus_ms = consensus_ms(conf) };
	for (uint32_t i = 0; i < SIM_NODES; i++) {
		if (!(conf->nodes >> i & 1))
			continue;
		f->node[f->node_count].node_id = i + 1;
		f->node[f->node_count++].votes = 1;
	}
	memcpy(f->cluster, "simulated", sizeof("simulated"));
	memcpy(f->provider, "corosync_votequorum", sizeof("corosync_votequorum"));
	f->device_votes = conf->few_votes ? 1 : f->node_count - 1;
	f->expected_votes = f->node_count + f->device_votes;
	if (conf->disk_removed) {
		f->device_votes = 0;
		f->expected_votes = f->node_count;
		return;
	}
	memcpy(f->model, "qdisk", sizeof("qdisk"));
	file_write(conf, &c);
	(void)qd_params_resolve(&c, f, &p, &found); /* only to obtain the resulting timings */
	f->device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&p.timings);
	f->device_sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&p.timings);
}

/* The same, but the token may have been increased manually afterward. */
static void cs_config_edited(const struct sim_conf *conf, uint32_t id, struct qd_cs_config *f)
{
	struct sim_conf written = *conf;

	if (conf->older_token_ms)
		written.token_ms = conf->older_token_ms;
	cs_config_write(&written, id, f);
	f->token_ms = conf->token_ms;
	f->consensus_ms = consensus_ms(conf);
}

/* Return true if a node has left the old disk as part of a migration. */
static bool moved(struct sim_world *w)
{
	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		uint32_t id = w->node[i].id;
		struct qd_block b;

		if (sim_disk_block(w, id, &b) && b.ext.flags & QD_EXT_LEAVING &&
		    qd_block_restart_request(sim_disk_slot(w, 0, id)).uuid[0])
			return true;
	}
	return false;
}

/* Return true if a running peer uses another disk because daemons were restarted by hand. A
 * coordinated migration does not count, because qdiskd must keep that safe by itself. */
static bool migration_was_bypassed(struct sim_world *w, const struct sim_node *n)
{
	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		if (w->node[i].running && w->node[i].disk != n->disk)
			return !moved(w);
	}
	return false;
}

/* Return true if the node is in a position to advertise a smaller quorum to its peers. */
static bool can_advertise(struct sim_world *w, const struct sim_node *n)
{
	if (!n->running || qd_shutdown_recorded(&n->d.engine.state))
		return false;
	if (w->now - w->storage.completed[n->id] > 2 * w->interval_us)
		return false;
	return !migration_was_bypassed(w, n);
}

/* Make the node's corosync reload its configuration. */
static void corosync_loads(struct sim_world *w, struct sim_node *n)
{
	const struct qd_cs_config *f = &n->cs_config;
	sim_set before = n->listed;
	struct qd_cs_config next;

	cs_config_edited(&w->conf, n->id, &next);
	/* Retry later if corosync is stalled, or if the change would lower the quorum of an
	 * inquorate node. */
	if (n->co.frozen ||
	    (n->co.up && !n->co.reported_quorate && next.expected_votes / 2 + 1 < n->count.quorum &&
	     w->now < w->heal_at + 60000000)) {
		sim_fault_later(w, n, SIM_F_TASK_VOTES, 500000);
		return;
	}
	n->cs_config = next;
	n->reload_expected = true;
	n->listed = w->conf.nodes >> n->index & 1 ? w->conf.nodes : 1u << n->index;
	if (w->now && n->listed != before)
		sim_totem_change(w, /* clean */ false);
	n->count.device_timeout_ms = f->device_timeout_ms;
	n->count.sync_timeout_ms = f->device_sync_timeout_ms;
	w->setup.token_ms = f->token_ms;
	w->setup.consensus_ms = f->consensus_ms;
	sim_vote_counts(w, n, f->expected_votes, f->device_votes);
	/* The node cannot advertise its smaller quorum to all peers, which breaks the assumption
	 * votequorum-semantics of doc/proof.txt. */
	if (n->count.quorum < w->quorum && !can_advertise(w, n))
		n->excused |= EXCEPTION(lowered_quorum, true);
	sim_notify_cs_config(n);
}

void sim_tasks_begin(struct sim_world *w)
{
	w->conf = (struct sim_conf){ .nodes = (1u << sim_regular_count(w)) - 1,
				     .token_ms = w->setup.token_ms,
				     .spare = (uint32_t)sim_plan_random(w, 0,
									sim_regular_count(w) - 1),
				     .watchdog = w->setup.watchdog,
				     .outage_mode = w->setup.outage_mode };
	if (w->setup.consensus_ms != qd_default_consensus_ms(w->setup.token_ms))
		w->conf.consensus_ms = w->setup.consensus_ms;
	w->conf.wait_for_last = w->setup.wait_for_last;
	w->conf.startup_fence_delay_ms = w->setup.startup_fence_delay_ms;
	w->conf.one_file = habit(w, &w->plan, 500);
	if (w->setup.kind == SIM_TASKS || w->setup.kind == SIM_OUTAGE)
		w->conf.one_file = w->setup.without_cluster_conf & 1;
	w->conf.status_file = habit(w, &w->plan, 500);
	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		struct sim_node *n = &w->node[i];

		corosync_loads(w, n);
		file_write(&w->conf, &n->file);
		(void)qd_params_resolve(&n->file, &n->cs_config, &n->want, &n->d.findings);
		assert(n->d.findings.errors == 0);
	}
}

/* Draw a cluster in which only the label, the token and, for two nodes, the consensus timeout are
 * configured. Everything else has its default. */
void sim_tasks_draw(struct sim_setup *s, struct sim_rng *rng)
{
	struct sim_conf conf = { .nodes = (1u << s->nodes) - 1,
				 .token_ms = (uint32_t)sim_rng_range(rng, 1, 10) * 1000 };
	static struct qd_findings found; /* these two are too large for the stack */
	static struct qd_config c;
	struct qd_cs_config f;
	struct qd_params p;

	if (s->nodes == 2)
		conf.consensus_ms = sim_consensus_draw(rng, conf.token_ms);
	cs_config_write(&conf, 1, &f);
	file_write(&conf, &c);
	(void)qd_params_resolve(&c, &f, &p, &found);
	s->validated = true;
	s->mixed = s->explicit_timings = false;
	s->timings = p.timings;
	s->token_ms = p.token_ms;
	s->consensus_ms = p.consensus_ms;
	s->device_timeout_ms = p.device_timeout_ms;
	s->sync_timeout_ms = p.sync_timeout_ms;
	s->path_timeout_ms = p.path_timeout_ms;
	s->lease_ms = p.lease_ms;
	s->master_wins = p.master_wins;
}

/* ---- Applying a task on one node ---- */

static void node_loads(struct sim_world *w, struct sim_node *n)
{
	bool ours_first = sim_rng_chance(&w->rng, 500);

	sim_trace_add(w, n->id, "its files are written anew", 0, 0, 0);
	if (!ours_first)
		corosync_loads(w, n);
	file_write(&w->conf, &n->file);
	n->reload_expected = true;
	if (w->now < w->heal_at && habit(w, &w->rng, 250))
		/* A restart, as the next command of a script. */
		sim_fault_later(w, n, SIM_F_NO_RELOAD, sim_random(w, 10000, 50000));
	else if (!w->conf.one_file)
		sim_reload(n);
	if (ours_first)
		corosync_loads(w, n);
	if (!n->running)
		sim_push(w, w->now + 1000000, SIM_EV_DAEMON, n->index, 0, n->power_gen);
}

static void node_applies_task(struct sim_world *w, struct sim_node *n,
			      const struct sim_event *event)
{
	struct sim_node *spare = &w->node[w->conf.spare];
	/* A removed node is stopped first, and the others are reconfigured afterward. */
	bool out = !(w->conf.nodes >> spare->index & 1);

	if (out && n == spare && !n->running && n->co.up)
		sim_corosync_stop(w, n, /* clean */ true);
	if (out && (spare->running || spare->co.up))
		sim_fault_later(w, n, (enum sim_fault)event->arg, 500000);
	else if (out && n == spare)
		return;
	else if (event->arg == SIM_F_TASK_UPGRADE)
		sim_upgrade(n);
	else
		node_loads(w, n);
	if (!out && w->conf.disabled >> n->index & 1) {
		w->conf.disabled = 0;
		sim_push(w, w->now + 500000, SIM_EV_COROSYNC, n->index, 0, n->power_gen);
	}
}

/* Finish a migration as the manuals advise. If a node has migrated, all nodes use the new disk;
 * otherwise they return to a disk that is still in use. Daemons on the other disk are restarted
 * later. The new disk is relabeled if no node is using it. */
static void disk_heal(struct sim_world *w)
{
	bool runs[2] = { false }, leaves = false;

	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		const struct pending *p = &w->node[i].d.pending;

		runs[w->node[i].disk] |= w->node[i].running;
		leaves |=
			w->node[i].leaving || (w->node[i].running && p->phase == PENDING_STOPPING);
	}
	w->conf.disk = moved(w) || leaves || (runs[1] && !runs[0]);
	if (!runs[1] && !leaves && !(runs[0] && w->conf.disk))
		sim_disk_format(w, 1, 0, /* wipe */ true);
	w->conf.both_disks_used = runs[0] && runs[1];
}

/* If the power failed during a migration, the daemon refuses to start and asks for the disk to be
 * relabeled. The administrator does that. */
void sim_tasks_refused(struct sim_world *w, const char *reason)
{
	bool runs = false;

	for (uint32_t i = 0; i < sim_regular_count(w); i++)
		runs |= w->node[i].running || w->node[i].leaving;
	if (w->now > w->heal_at && !runs &&
	    (strstr(reason, "is reserved for a migration") || strstr(reason, "has migrated from")))
		sim_disk_format(w, w->conf.disk, 0, /* wipe */ true);
}

void sim_tasks_heal(struct sim_world *w, struct sim_node *n)
{
	if (n->index == 0)
		disk_heal(w);
	w->conf.nodes = (1u << sim_regular_count(w)) - 1;
	w->conf.disk_removed = w->conf.slow = false;
	w->conf.disabled = 0;
	if (w->conf.both_disks_used && n->disk != w->conf.disk) {
		sim_daemon_stop(w, n);
		sim_push(w, w->now + 10000000, SIM_EV_DAEMON, n->index, 0, n->power_gen);
	}
	node_loads(w, n);
}

/* ---- The tasks ---- */

/* The task reaches the nodes together or one by one, and sometimes misses a node. */
void sim_task_distribute(struct sim_world *w, enum sim_fault task)
{
	uint64_t apart = sim_plan_random(w, 0, 2);
	uint32_t miss_per_mille;

	w->conf.changed = true;
	apart *= sim_fault_duration(w);
	miss_per_mille = sim_rng_chance(&w->plan, 300) ? 300 : 0;
	if (habit(w, &w->plan, 300)) { /* the administrator tries it on one node first */
		sim_fault_later(w, &w->node[sim_plan_random(w, 0, sim_regular_count(w) - 1)], task,
				0);
		return;
	}
	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		uint64_t after = sim_plan_random(w, 0, apart);

		if (!sim_rng_chance(&w->plan, miss_per_mille))
			sim_fault_later(w, &w->node[i], task, after);
	}
}

static void token(struct sim_world *w, struct sim_node *n)
{
	const uint32_t written_ms =
		w->conf.older_token_ms ? w->conf.older_token_ms : w->conf.token_ms;

	(void)n;
	w->conf.token_ms = (uint32_t)sim_plan_random(w, 1, 10) * 1000;
	w->conf.older_token_ms =
		w->conf.token_ms > written_ms && habit(w, &w->plan, 700) ? written_ms : 0;
}

static void timings(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.slow = !w->conf.slow;
}

static void heuristic(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.heuristic = !w->conf.heuristic;
	w->conf.wait_for_last = !w->conf.wait_for_last; /* the same reload changes these */
	w->conf.outage_mode = w->setup.outage_mode && sim_rng_chance(&w->plan, 500);
}

static void votes(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.few_votes = !w->conf.few_votes;
}

static void add_node(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.nodes = (1u << sim_regular_count(w)) - 1;
}

/* The node is stopped before it is removed. */
static void remove_node(struct sim_world *w, struct sim_node *n)
{
	n = &w->node[w->conf.spare];
	if (sim_regular_count(w) < 3)
		return;
	w->conf.nodes &= ~(1u << n->index);
	w->conf.disabled = 1u << n->index;
	sim_daemon_stop(w, n);
	sim_fault_later(w, n, SIM_F_TASK_REMOVE_NODE, 500000);
}

static void disk(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.disk = 1;
}

static void path(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.path = !w->conf.path;
}

static void program(struct sim_world *w, struct sim_node *n)
{
	(void)w, (void)n;
}

static void watchdog(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.watchdog = !w->conf.watchdog;
}

static void toggle_disk_removed(struct sim_world *w, struct sim_node *n)
{
	(void)n;
	w->conf.disk_removed = !w->conf.disk_removed;
}

const struct sim_fault_row sim_tasks[SIM_F_COUNT] = {
	[SIM_F_TASK_TOKEN] = { "another token", token, node_applies_task },
	[SIM_F_TASK_TIMINGS] = { "explicit timings", timings, node_applies_task },
	[SIM_F_TASK_HEURISTIC] = { "another heuristic", heuristic, node_applies_task },
	[SIM_F_TASK_VOTES] = { "other votes of the disk", votes, node_applies_task },
	[SIM_F_TASK_ADD_NODE] = { "a node more", add_node, node_applies_task },
	[SIM_F_TASK_REMOVE_NODE] = { "a node less", remove_node, node_applies_task },
	[SIM_F_TASK_DISK] = { "another disk", disk, node_applies_task },
	[SIM_F_TASK_PATH] = { "another path", path, node_applies_task },
	[SIM_F_TASK_UPGRADE] = { "upgrade", program, node_applies_task },
	[SIM_F_TASK_WATCHDOG] = { "another watchdog", watchdog, node_applies_task },
	[SIM_F_TASK_REMOVE_DISK] = { "disk removed or added again", toggle_disk_removed,
				     node_applies_task },
};
