/* SPDX-License-Identifier: BSD-3-Clause */
/* The tasks that a daemon's fencing machine orders, and the fence methods that they or fence_node run.
 * The methods succeed or fail after a random time. */
#include "sim.h"

/* How long a task takes that switches nothing. */
#define SHORT_TASK_US 50000u

/* In the argument of a SIM_EV_FENCED: the methods were run by another program, and not by the daemon. */
#define BY_OTHER 0x100u

/* End the task with this result after `takes` microseconds, instead of as scheduled before. */
static void task_ends(struct sim_node *n, struct sim_fencing *f, enum qd_fence_result result,
		      uint64_t takes)
{
	const bool by_other = f == &n->other_fencing[f->victim];

	f->result = result;
	f->ends = n->world->now + takes + 1;
	sim_push(n->world, f->ends, SIM_EV_FENCED, n->index, f->victim | (by_other ? BY_OTHER : 0),
		 n->daemon_gen);
}

/* ---- Fence methods ---- */

/* A scenario describes the devices that Pacemaker would use in its model of Pacemaker. */
static bool uses_scripted_device(const struct sim_node *n, const struct sim_fencing *f)
{
	return f->for_pacemaker && n->world->setup.kind == SIM_KINDS;
}

/* Pacemaker passes a request on to any member that can use the device. */
static bool device_works(struct sim_world *w, const struct sim_node *n, const struct sim_fencing *f)
{
	if (!uses_scripted_device(n, f))
		return sim_rng_chance(&w->rng, w->setup.fence_ok_per_mille) &&
		       sim_reaches_device(w, n, f->victim);
	for_each_node (id, n->co.members) {
		const struct sim_pacemaker *p = &sim_by_id(w, id)->pacemaker;

		if (p->device_works && !qd_has(p->broken, f->victim))
			return true;
	}
	return false;
}

static void agent_runs(struct sim_world *w, struct sim_node *n, struct sim_fencing *f)
{
	const struct sim_node *victim = sim_by_id(w, f->victim);
	const uint64_t takes =
		1000 * (uses_scripted_device(n, f)
				? n->pacemaker.operation_ms
				: sim_random(w, w->setup.fence_min_ms, w->setup.fence_max_ms));
	const bool works = device_works(w, n, f);
	const bool false_success =
		(sim_rng_chance(&w->rng, w->setup.fence_false_success_per_mille) ||
		 (works && qd_has(w->setup.wrong_plugs, f->victim))) &&
		!w->setup.fabric_fencing;
	const bool early = works && w->setup.devices_answer_early;
	const enum qd_fence_result result = works && w->setup.fabric_fencing ? QD_FENCE_FABRIC
					    : works || false_success	     ? QD_FENCE_SUCCESS
									     : QD_FENCE_FAILED;
	uint64_t acts_at = 0;

	f->retries = false;
	f->false_success = false_success || early;
	w->stats.fences++;
	sim_trace_add(w, n->id, "fences node %llu, which will take %llu ms", f->victim,
		      takes / 1000, 0);
	if (works && !false_success && !w->setup.fabric_fencing) {
		acts_at = w->now +
			  sim_random(w, w->setup.devices_act_last ? takes : takes / 2, takes);
		sim_push(w, acts_at, SIM_EV_FENCE_HIT, n->index, f->victim, 0);
	}
	if (victim)
		sim_check_fence_command(w, n, victim, f->decided_at, acts_at);
	task_ends(n, f, result, early ? 0 : takes + (works ? 1000ull * w->setup.linger_ms : 0));
}

static void methods_start(struct sim_world *w, struct sim_node *n, struct sim_fencing *f)
{
	sim_check_fenced_once(w, n, f->victim);
	f->retries = w->setup.agent_retry_ms && !sim_reaches_device(w, n, f->victim);
	if (f->retries)
		task_ends(n, f, QD_FENCE_FAILED, 1000 * (uint64_t)w->setup.agent_retry_ms);
	else
		agent_runs(w, n, f);
}

void sim_agents_retry(struct sim_world *w, struct sim_node *n)
{
	for_each_node (id, n->running && !n->frozen ? n->d.params.nodes : 0) {
		if (n->fencing[id].retries && w->now < n->fencing[id].ends &&
		    sim_reaches_device(w, n, id))
			agent_runs(w, n, &n->fencing[id]);
	}
}

void sim_fence_node_runs(struct sim_world *w, struct sim_node *n, uint32_t id)
{
	n->other_fencing[id] = (struct sim_fencing){
		.victim = id,
		.in_progress = true,
		.decided_at = w->now,
		.incarnation = n->d.engine.state.peer[id - 1].block.incarnation,
	};
	methods_start(w, n, &n->other_fencing[id]);
}

void sim_fence_hit(struct sim_world *w, uint32_t victim)
{
	struct sim_node *v = sim_by_id(w, victim);

	if (!v)
		return;
	sim_power_off(w, v, "is fenced");
	sim_check_known_off(w, victim);
}

/* ---- Tasks ---- */

/* A running agent completes. A request to Pacemaker continues without the client that has sent it. */
static void task_stop(struct sim_node *n, struct sim_fencing *f)
{
	if (f->task != QD_TASK_METHODS)
		task_ends(n, f, QD_FENCE_FAILED, 0);
	n->pacemaker.target[f->victim].for_daemon = false;
}

void sim_task_order(struct sim_world *w, struct sim_node *n, uint32_t id,
		    struct qd_fence_order order)
{
	struct sim_fencing *f = &n->fencing[id];

	if (order.task == QD_TASK_NONE) {
		task_stop(n, f);
		return;
	}
	assert(!f->in_progress);
	f->victim = id;
	/* Such a request runs a device as a method does: to its end, and without Pacemaker's knowledge. */
	f->only_off = order.unannounced && n->pacemaker.runs && n->co.up;
	if (f->only_off)
		order.task = QD_TASK_METHODS;
	f->task = order.task;
	f->in_progress = true;
	f->decided_at = w->now;
	f->ends = SIM_NEVER;
	f->retries = f->false_success = false;
	if (order.task == QD_TASK_METHODS) {
		methods_start(w, n, f);
	} else if (order.task == QD_TASK_JUDGE) {
		task_ends(n, f, w->setup.fabric_fencing ? QD_FENCE_FABRIC : QD_FENCE_SUCCESS,
			  SHORT_TASK_US);
	} else if (!n->pacemaker.runs || !n->co.up) {
		task_ends(n, f, n->pacemaker.runs ? QD_FENCE_FAILED : QD_FENCE_UNDEFINED, 0);
	} else if (order.task == QD_TASK_REQUEST) {
		sim_pacemaker_request(w, n, id);
	} else {
		sim_pacemaker_confirms(w, n, id);
		task_ends(n, f, QD_FENCE_SUCCESS, SHORT_TASK_US);
	}
}

void sim_request_ends(struct sim_node *n, uint32_t id, bool success)
{
	const enum qd_fence_result result =
		n->world->setup.fabric_fencing ? QD_FENCE_FABRIC : QD_FENCE_SUCCESS;

	if (n->running && n->fencing[id].in_progress && n->fencing[id].task == QD_TASK_REQUEST)
		task_ends(n, &n->fencing[id], success ? result : QD_FENCE_FAILED, SHORT_TASK_US);
}

/* Return true if `n` has missed a heartbeat in a slot that it cannot read. That heartbeat will look like
 * a false success of the agent when the slot becomes readable. */
static bool heartbeat_is_hidden(const struct sim_world *w, const struct sim_node *n, uint32_t slot)
{
	return (n->blind >> slot & 1 || w->storage.unreadable_since[slot]) &&
	       n->found[slot].completed < w->storage.completed[slot];
}

void sim_fenced(struct sim_world *w, struct sim_node *n, uint32_t arg)
{
	const uint32_t id = arg & ~BY_OTHER;
	struct sim_fencing *f = arg & BY_OTHER ? &n->other_fencing[id] : &n->fencing[id];
	struct sim_node *v = sim_by_id(w, id);

	/* A stalled daemon receives the result late. */
	if (!f->in_progress || w->now < f->ends)
		return;
	f->in_progress = false;
	n->fencing[id].heartbeat_was_hidden = heartbeat_is_hidden(w, n, id);
	if (f->false_success && v)
		sim_false_success(w, v);
	if (f->result == QD_FENCE_FABRIC && v && v->on && f->task != QD_TASK_JUDGE)
		v->fabric_fenced = true;
	if (f->result == QD_FENCE_SUCCESS || f->result == QD_FENCE_FABRIC)
		sim_absence_fenced(w, n, id);
	qd_engine_fence_event(&n->d.engine, (struct qd_fence_event){
						    .kind = arg & BY_OTHER ? QD_FENCE_REPORTED
									   : QD_FENCE_TASK_ENDED,
						    .node = id,
						    .result = f->result,
						    .began_ms = sim_local(n, f->decided_at) / 1000,
						    .incarnation = f->incarnation,
					    });
}
