/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Collect the status snapshot from the protocol and the daemon's subsystems after each cycle. The
 * constant parts are filled in only at startup and after a change of the configuration or the disk.
 */
#include "status_snapshot.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "fence_proof.h"
#include "fence_trust.h"
#include "reload.h"
#include "restart_pending.h"
#include "status_thread.h"
#include "status_timeout.h"

/* Record the program's inode, so that tools can tell if an upgrade has replaced the file. */
static void program_fill(struct status_snapshot *s)
{
	ssize_t n = readlink("/proc/self/exe", s->program, sizeof(s->program) - 1);
	struct stat st;

	s->program[n > 0 ? n : 0] = '\0';
	s->program_inode = stat("/proc/self/exe", &st) == 0 ? st.st_ino : 0;
}

static void fixed_fill(struct daemon *d)
{
	struct status_snapshot *s = &d->snapshot;

	if (!s->program_inode)
		program_fill(s);
	(void)snprintf(s->file, sizeof(s->file), "%s",
		       d->config.corosync_conf_only ? "" : d->config.file);
	s->file_read_s = d->config_read_s;
	(void)snprintf(s->cluster, sizeof(s->cluster), "%s", d->cs_config.cluster);
	(void)snprintf(s->node_name, sizeof(s->node_name), "%s",
		       daemon_node_name(d, d->params.node_id));
	(void)snprintf(s->device, sizeof(s->device), "%s", d->disk.path);
	(void)snprintf(s->label, sizeof(s->label), "%s", d->disk.label.name);
	s->node_id = d->params.node_id;
	s->timings = d->params.timings;
	s->path_timeout_ms = d->params.path_timeout_ms;
	s->master_wins = d->params.master_wins;
	s->fences = d->params.fencing;
	s->self_fences = d->params.self_fence_on_timeout;
	s->heuristic_count = d->score.count;
	for (uint32_t i = 0; i < d->score.count; i++)
		memcpy(s->heuristic[i].program, d->config.heuristic[i].program, QD_PROGRAM_LEN);
	s->node_count = 0;
	for_each_node (id, d->params.nodes) {
		if (s->node[s->node_count].id != id)
			s->node[s->node_count] = (struct status_node){ .id = id };
		s->node[s->node_count].votes = d->params.node_votes[id - 1];
		(void)snprintf(s->node[s->node_count].name, sizeof(s->node[0].name), "%s",
			       daemon_node_name(d, id));
		s->node_count++;
	}
}

/* Report an I/O error only if no request of the same kind has succeeded since. */
static void failing_fill(struct daemon *d)
{
	const struct io_health *r = &d->io.reads_health, *w = &d->io.writes_health;
	bool reads = r->failures && !r->successes, writes = w->failures && !w->successes;
	const struct io_health *h = reads ? r : w;

	d->snapshot.failing = (struct status_failing){ 0 };
	if (reads || writes)
		d->snapshot.failing = (struct status_failing){ .error = h->error,
							       .write = !reads,
							       .since_ms = h->since_ms };
}

/*
 * A disk failure starts a new incarnation, which cannot finish initializing without the disk. In
 * that case, name the disk as the reason instead of startup.
 */
static const char *vote_reason_text(const struct daemon *d, const struct qd_state *state,
				    const char **ret_code)
{
	if (state->vote.reason == QD_REASON_STARTING && d->snapshot.failing.error) {
		*ret_code = "disk-failing";
		return "I/O to the quorum disk is failing";
	}
	if (state->vote.reason == QD_REASON_STARTING &&
	    (d->engine.reads.late_since_ms || d->engine.writes.late_since_ms)) {
		*ret_code = "disk-unresponsive";
		return "the quorum disk is not responding";
	}
	*ret_code = qd_vote_reason_code(state->vote.reason);
	return qd_vote_reason_text(state->vote.reason);
}

void snapshot_corosync(struct daemon *d)
{
	struct qd_corosync *c = &d->snapshot.corosync;

	*c = d->cs_state;
	c->connected = d->cs_state.connected && !d->cs_state.stalled;
	c->quorate = d->cs_state.quorate && d->cs_state.connected;
}

/* Return the slots for status_snapshot.unreadable_slots. */
static qd_mask unreadable_slots(const struct qd_state *state)
{
	qd_mask slots = 0;

	for_each_node (id, qd_guard_conflicting_nodes(&state->guard, &state->params) &
				   state->params.nodes) {
		if (state->guard.peer[id - 1].read_ms && !state->guard.peer[id - 1].readable)
			slots |= qd_bit(id);
	}
	return slots;
}

/* A daemon that is initializing has not seen yet which nodes run, unless it has no disk to watch. */
static struct status_starting starting_of(const struct qd_state *state)
{
	const bool settled = state->role != QD_STATE_INIT || qd_runs_without_disk(state);
	struct status_starting o = { .awaited = state->starting.awaited,
				     .unlimited = state->starting.unlimited,
				     .newer = state->starting.newer };

	if (!settled)
		return (struct status_starting){ 0 };
	for_each_node (id, o.newer & state->starting.newest.members) {
		const struct qd_peer *m = &state->peer[id - 1];

		if (m->readable && m->block.writer_id == id && m->block.wall_s > o.last_wall_s) {
			o.last_node = id;
			o.last_wall_s = m->block.wall_s;
		}
	}
	return o;
}

/* Return the nodes whose last blocks have this QD_EXT_* flag. */
static qd_mask flagged_nodes(const struct qd_state *state, uint32_t flag)
{
	qd_mask nodes = 0;

	for_each_node (id, state->params.nodes) {
		const struct qd_block *b = id == state->params.node_id ? &state->own.block
								       : &state->peer[id - 1].block;

		nodes |= b->ext.flags & flag ? qd_bit(id) : 0;
	}
	return nodes;
}

/* Return the nodes that are known to use outage mode. The slot of a node without the disk may be outdated. */
static qd_mask outage_announced(const struct qd_state *state)
{
	const qd_mask self = qd_bit(state->params.node_id);
	const enum qd_readiness own = state->liveness.msg.readiness;
	const qd_mask ready = state->cs.ready | (own == QD_READINESS_READY ? self : 0);
	const qd_mask unready = state->cs.unready | (own != QD_READINESS_UNSTATED ? self : 0);

	return (flagged_nodes(state, QD_EXT_OUTAGE_MODE) & ~unready) | ready;
}

static void vote_fill(struct daemon *d, const struct qd_state *state)
{
	struct status_snapshot *s = &d->snapshot;
	const char *code, *reason = vote_reason_text(d, state, &code);

	s->vote = state->vote.state == QD_VOTE_NONE ? QD_VOTE_WITHDRAWN : state->vote.state;
	s->votes = d->params.votes;
	/* The reason rarely changes, and formatting it costs more than the rest of this
	 * function. */
	if (strcmp(s->vote_reason, reason) != 0)
		(void)snprintf(s->vote_reason, sizeof(s->vote_reason), "%s", reason);
	if (strcmp(s->reason, code) != 0)
		(void)snprintf(s->reason, sizeof(s->reason), "%s", code);
	s->cast_ms = d->engine.cast_ms;
	s->device_timeout_ms = d->params.device_timeout_ms;
	s->mark_voting = qd_guard_voting(&state->guard);
	s->mark_view = qd_guard_voting(&state->guard) ? state->guard.counted.common : 0;
	s->unreadable_slots = unreadable_slots(state);
	s->lease_until_ms = state->lease.until_ms;
	s->unused_slots_fail = qd_engine_unused_slots_fail(&d->engine);
	s->outage = (struct status_outage){
		.active = qd_in_outage_mode(state),
		.possible = qd_outage_mode_possible(state),
		.since_ms = MAX(state->liveness.last_write_ms, d->start_ms),
		.blockers = qd_outage_blockers(state),
		.announced = outage_announced(state),
		.spared = qd_doubted_and_spared(state),
		.asking = state->cs.asking | (state->liveness.msg.readiness == QD_READINESS_ASKS
						      ? qd_bit(state->params.node_id)
						      : 0),
		.rivals = state->outage.race.rivals,
		.stopped = state->guard.outage.stopped,
	};
	s->restarted = flagged_nodes(state, QD_EXT_COROSYNC_RESTARTED);
	s->fenced_first = state->fence_first.nodes;
	s->unfenceable = state->fence_first.unfenceable;
	s->starting = starting_of(state);
	snapshot_corosync(d);
}

/* Describe the running fencing operation, using a name that an administrator will recognize. */
static void fencing_by(struct status_fencing *f, const struct daemon *d, uint32_t id)
{
	const struct qd_fence_op *op = &d->engine.state.peer[id - 1].op;
	const struct fence_job *job = &d->fence.job[id - 1];

	f->since_ms = op->attempt.began_ms;
	f->has_device = op->task_counts && job->agent[0] != '\0';
	if (f->has_device) {
		(void)snprintf(f->by, sizeof(f->by), "%.31s", job->agent);
		f->method = job->method;
		f->device = job->device;
	} else if (op->stage != QD_STAGE_METHODS) {
		(void)snprintf(f->by, sizeof(f->by), "Pacemaker");
	}
}

/* Remember a success for as long as the protocol counts the attempts that led to it. The protocol
 * forgets the success earlier, when this node starts a new incarnation. */
static void fenced_fill(struct status_fenced *fenced, const struct qd_peer *m)
{
	const uint64_t incarnation = m->block.incarnation;

	if ((m->fenced && m->fenced_incarnation == incarnation) ||
	    m->fabric_fenced_incarnation == incarnation)
		*fenced = (struct status_fenced){ incarnation, m->op.attempts };
	else if (m->survived_fencing || fenced->incarnation != incarnation ||
		 fenced->tries != m->op.attempts)
		*fenced = (struct status_fenced){ 0 };
}

/* Return true if this node has failed to fence a peer and will try again. */
static bool fencing_retry_waits(const struct daemon *d, const struct qd_state *state,
				const struct status_node *row)
{
	const uint32_t id = row->id;
	const struct qd_peer *m = &state->peer[id - 1];

	if (!m->op.attempts || m->witness.withheld)
		return false;
	if (qd_needs_first_hand_news(state, id))
		return m->op.stage != QD_STAGE_UNDEFINED && !m->fabric_fenced_incarnation;
	if (!m->block_valid)
		return false;

	/* An attempt has succeeded. */
	if (row->fenced.tries)
		return false;

	/* Without a fence method, there is nothing to retry. */
	if (m->op.stage == QD_STAGE_UNDEFINED)
		return false;

	/* The master fences evicted and lost peers, and a bidder those that may be quorate. */
	if ((qd_peer_evicted(m) || qd_has(state->fence_first.nodes, id)) &&
	    state->role == QD_STATE_MASTER)
		return true;
	return qd_has(d->snapshot.outage.blockers, id) || qd_mark_awaits_fencing(state, id);
}

/*
 * Describe this node's running or pending fencing of a peer. Other nodes' operations are unknown.
 */
static void fencing_fill(struct status_node *row, const struct daemon *d,
			 const struct qd_state *state)
{
	const struct qd_peer *m = &state->peer[row->id - 1];

	fenced_fill(&row->fenced, m);
	row->fencing.state = STATUS_FENCING_NONE;
	if (!qd_peer_being_fenced(m) && !fencing_retry_waits(d, state, row))
		return;
	row->fencing = (struct status_fencing){
		.state = qd_peer_being_fenced(m) ? STATUS_FENCING_RUNS : STATUS_FENCING_WAITS,
		.tries = m->op.attempts,
		.next_ms = m->op.next_ms,
	};
	if (qd_peer_being_fenced(m))
		fencing_by(&row->fencing, d, row->id);
}

static void state_fill(struct status_node *row, enum qd_node_state state, bool up, uint64_t now_ms)
{
	if (row->since_ms == 0 || row->state != state || row->up != up)
		row->since_ms = now_ms;
	row->state = state;
	row->up = up;
}

static void self_fill(struct status_node *row, const struct qd_state *state, uint64_t now_ms)
{
	state_fill(row, state->role, /* up */ true, now_ms);
	row->score = state->ranking.score;
	row->score_max = state->ranking.score_max;
	row->voting = qd_guard_voting(&state->guard);
	memcpy(row->version, state->own.block.ext.version, sizeof(row->version));
}

/* Return true if the peer's qdiskd was running in state "none" when it wrote its last block. */
static bool peer_stepped_down(const struct qd_peer *m)
{
	/* A shutdown record has the same state, but lists no node as online. */
	return m->block.state == QD_STATE_NONE && m->block.online && !qd_peer_evicted(m);
}

static void peer_fill(struct status_node *row, const struct qd_state *state, uint64_t now_ms)
{
	const struct qd_peer *m = &state->peer[row->id - 1];
	const struct qd_block *b = &m->block; /* all zero until a block has been read */
	const bool fenced = m->fenced && m->fenced_incarnation == b->incarnation;

	state_fill(row, qd_peer_evicted(m) ? QD_STATE_EVICTED : b->state, m->up, now_ms);
	row->score = b->score;
	row->score_max = b->score_max;
	row->finds_device_failing = m->up && (b->ext.flags & QD_EXT_DEVICE_FAILS);
	row->guests = m->up && !qd_in_outage_mode(state) ? qd_ext_guests(b->ext.flags)
							 : QD_GUESTS_UNKNOWN;
	row->stepped_down = peer_stepped_down(m);
	row->waiting = row->stepped_down && m->seen > 0 && m->missed <= 1;
	row->missed = m->block_valid ? qd_peer_silent_intervals(state, row->id) : 0;
	row->voting = (b->ext.flags & QD_EXT_VOTING) && !fenced;
	row->evicted = qd_peer_evicted(m) || (fenced && b->incarnation);
	memcpy(row->version, b->ext.version, sizeof(row->version));
}

/* Return true if the peer runs in another partition and has not been fenced. Only the disk is asked,
 * because Pacemaker may have forgotten the node. A node that has not been quorate since its corosync
 * started, as after a fencing, has started no service. */
static bool runs_unfenced(const struct status_node *row, const struct qd_state *state)
{
	const struct qd_peer *m = &state->peer[row->id - 1];

	if (qd_has(state->cs.members, row->id) || qd_runs_without_disk(state))
		return false;
	if (!(row->up || row->waiting) || row->missed > STATUS_MISSED_MAX)
		return false;
	return (m->block.ext.flags & QD_EXT_WAS_QUORATE) &&
	       m->fabric_fenced_incarnation != m->block.incarnation;
}

/* A record from an earlier daemon is shown only once it is known to apply to the present devices. */
static void trust_fill(struct status_node *row, const struct daemon *d)
{
	const struct fence_trust *trust = &d->fence_trust;
	const char *devices = trust->devices[row->id - 1];

	row->distrusted[0] = '\0';
	if (qd_has(fence_trust_distrusted(d) & ~trust->unchecked, row->id) ||
	    fence_proof_is_refuted(d, row->id))
		(void)snprintf(row->distrusted, sizeof(row->distrusted), "%s",
			       devices[0] ? devices : "name unknown");
}

static struct status_proof proof_of(const struct daemon *d, uint32_t id)
{
	const struct cs_proof *proof = fence_proof_of(d, id);

	if (proof)
		return (struct status_proof){ proof->kind == CS_PROOF_DRILL ? STATUS_BY_DRILL
									    : STATUS_BY_FENCING,
					      proof->wall_s };
	return (struct status_proof){ .state = d->fence_trust.digest[id - 1] ? STATUS_UNPROVEN
									     : STATUS_NO_DEVICES };
}

static void nodes_fill(struct daemon *d, const struct qd_state *state, uint64_t now_ms)
{
	struct status_snapshot *s = &d->snapshot;
	uint32_t master = state->master;

	s->initializing = s->unfenced = 0;
	for (uint32_t i = 0; i < s->node_count; i++) {
		struct status_node *row = &s->node[i];

		row->timeout = status_timeout_of(state, row->id, now_ms);
		row->proof = proof_of(d, row->id);
		trust_fill(row, d);
		if (row->id == state->params.node_id) {
			self_fill(row, state, now_ms);
			row->guests = d->pacemaker.survey.guests;
			continue;
		}
		peer_fill(row, state, now_ms);
		fencing_fill(row, d, state);
		row->reported_off = qd_has(d->fence_monitor.reported_off, row->id);
		row->unproven = qd_success_is_unproven(state, row->id);
		row->degraded = qd_has(d->fence_monitor.degraded, row->id);
		row->device_ms = d->fence_monitor.took_ms[row->id - 1];
		if (strcmp(row->device, d->fence_monitor.problem[row->id - 1]) != 0)
			memcpy(row->device, d->fence_monitor.problem[row->id - 1],
			       sizeof(row->device));
		if (runs_unfenced(row, state))
			s->unfenced |= qd_bit(row->id);
		if (row->state == QD_STATE_INIT && row->missed == 0)
			s->initializing |= qd_bit(row->id);
	}
	s->trust_unchecked = (d->fence_trust.unchecked & d->params.nodes) != 0;
	s->left_off = d->fence_monitor.left_off & d->params.nodes;
	s->state = state->role;
	s->master = master;
	s->visible = state->up | qd_bit(state->params.node_id);
	s->uses_proofs = state->params.death_proofs && state->params.fencing;
	s->proves_off = 0;
	for_each_node (id, state->params.nodes)
		s->proves_off |= qd_devices_give_proof(state, id) ? qd_bit(id) : 0;
	s->quorate_set = master == state->params.node_id ? state->elect.quorate_set
			 : master			 ? state->peer[master - 1].block.quorate_set
							 : 0;
}

static void restart_fill(struct daemon *d)
{
	struct status_snapshot *s = &d->snapshot;
	const bool waits = d->pending.phase == PENDING_WAITING;

	(void)snprintf(s->restart, sizeof(s->restart), "%s",
		       waits ? d->pending.setting : d->reload.restart_required);
	s->restart_required = !waits && s->restart[0];
	s->restart_risk = reload_restart_risk(d);
	s->restart_awaits = pending_awaited(d);
	s->proxmox = d->cs_config.proxmox;
	s->two_node = d->cs_config.two_node && strcmp(d->cs_config.model, "qdisk") == 0;
	if (strcmp(s->reject_reason, d->reload.reject_reason) != 0)
		(void)snprintf(s->reject_reason, sizeof(s->reject_reason), "%s",
			       d->reload.reject_reason);
}

void snapshot_take(struct daemon *d, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	struct status_snapshot *s = &d->snapshot;

	if (s->node_count == 0)
		fixed_fill(d);
	failing_fill(d);
	vote_fill(d, state);
	nodes_fill(d, state, now_ms);
	strays_update(&d->strays, &d->engine, s);
	s->score = state->ranking.score;
	s->score_max = state->ranking.score_max;
	s->score_required = state->ranking.score_required;
	s->score_stable_ms = state->params.score_stable_ms;
	for (uint32_t i = 0; i < s->heuristic_count; i++) {
		const struct qd_heuristic_state *h = &d->score.heuristic[i];

		s->heuristic[i].score = h->score;
		s->heuristic[i].misses = h->misses;
		s->heuristic[i].tko = h->tko;
		s->heuristic[i].up = h->up;
	}
	s->read_us = d->engine.read_us;
	s->write_us = d->engine.write_us;
	s->latencies = qd_engine_latencies(&d->engine);
	s->read_times = d->engine.reads.latency.times;
	s->write_times = d->engine.writes.latency.times;
	s->io_since_ms =
		d->engine.reads.since_ms ? d->engine.reads.since_ms : d->engine.writes.since_ms;
	s->traffic_stalled = qd_traffic_stalled(state, now_ms);
	restart_fill(d);
	s->storage = d->unfencing.status;
	s->storage_lost = state->storage.lost;
	s->storage_fails = state->storage.fails;
	s->maintenance_s = qd_maintenance_s(state, now_ms);
	s->pacemaker = pacemaker_watch_current(&d->pacemaker, d->cs_state.members);
	s->has_guests = d->pacemaker.on_proxmox && s->pacemaker.state == SURVEY_ABSENT;
	s->pacemaker_ms = pacemaker_watch_known_ms(&d->pacemaker);
	s->fence_node = state->fenced.victim;
	s->fence_result = state->fenced.result;
	s->fence_ms = state->fenced.ms;
	s->cycles = d->engine.cycles;
	s->late_ticks = d->engine.late_ticks;
	s->start_ms = d->start_ms;
	s->wall_s = wall_s;
	/* If the writer is behind or has exited, this update is skipped. */
	if (d->status_file.fd >= 0)
		(void)status_file_publish(&d->status_file, s);
}

void status_refresh(struct daemon *d)
{
	if (!d->snapshot.node_count) /* a new configuration waits for its first cycle */
		return;
	snapshot_take(d, &d->engine.state, daemon_now_ms(), (uint64_t)time(NULL));
	status_publish(&d->status_threads, &d->snapshot);
}
