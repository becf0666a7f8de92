/* The protocol's entry point, qd_step(). This file fixes the order in which the other modules
 * run, starts new incarnations and enforces the timeouts on this node's own heartbeat.
 *
 * A step cannot fail: for any state and input it finishes in bounded time and returns at most
 * QD_ACTIONS_MAX actions. See qdisk-rules(7), "Timings" and "Start". */
#include "internal.h"

struct qd_action *action_add(struct qd_actions *out, enum qd_action_type type)
{
	assert(out->count < QD_ACTIONS_MAX);
	out->action[out->count].type = type;
	out->action[out->count].node = 0;
	return &out->action[out->count++];
}

void note_add(struct qd_actions *out, enum qd_note_id id, uint32_t node, uint64_t a, uint64_t b)
{
	action_add(out, QD_ACT_NOTE)->note = (struct qd_note){ .id = id, .node = node, .a = a, .b = b };
}

/* Return the time from which the heartbeat age is measured: the start of the last successful
 * write, or the start of the incarnation if no write has succeeded yet. */
static uint64_t silent_since_ms(const struct qd_state *s)
{
	return s->life.completed ? s->life.completed_start_ms : s->life.start_ms;
}

uint64_t qd_silence(const struct qd_state *s, uint64_t now_ms)
{
	return now_ms > silent_since_ms(s) ? now_ms - silent_since_ms(s) : 0;
}

/* Return true if this node's role may change from `from` to `to`. */
static bool role_may_follow(enum qd_node_state from, enum qd_node_state to)
{
	switch (from) {
	case QD_STATE_INIT:
		return to == QD_STATE_NONE || to == QD_STATE_INIT;
	case QD_STATE_NONE:
		return to == QD_STATE_RUN || to == QD_STATE_INIT;
	case QD_STATE_RUN:
		return to != QD_STATE_EVICTED;
	case QD_STATE_MASTER:
		return to == QD_STATE_RUN || to == QD_STATE_NONE || to == QD_STATE_INIT;
	case QD_STATE_EVICTED:
		return false; /* only a master writes this state, into another node's slot */
	}
	return false;
}

void role_set(struct qd_state *s, enum qd_node_state role)
{
	assert(role_may_follow(s->role, role));
	s->role = role;
	s->role_ticks = 0;
}

void self_fence(struct qd_state *s, struct qd_actions *out, enum qd_self_fence reason)
{
	action_add(out, QD_ACT_SELF_FENCE)->reason = reason;
	s->finished = true;
}

void exit_with(struct qd_state *s, struct qd_actions *out, int status)
{
	action_add(out, QD_ACT_EXIT)->status = status;
	s->finished = true;
}

/* ---- Incarnations ---- */

/* Discard this node's conclusions about its peers when a new incarnation begins.
 *
 * The peers' last blocks are kept, and so is the fact that they were seen running. Otherwise a
 * peer that died in the meantime would never be fenced. Successful fencing is forgotten, because
 * the peer may have come back; if it has not, its slot records the fencing. */
static void peers_look_anew(struct qd_state *s)
{
	for_each_node(id, peers(s)) {
		struct qd_member *m = member_of(s, id);

		m->up = m->silent = m->dead = m->tick_known = false;
		m->seen = m->missed = m->bid_ticks = 0;
		m->fenced = false;
		m->locked_incarnation = 0;

		/* A former master may have died in the meantime, so require two new heartbeats. */
		m->doubt = 2;
	}
}

/* Start a new incarnation in the initializing state. The voting mark is kept, because it
 * describes what corosync may count, and that does not change with the incarnation. */
static void life_begin(struct qd_state *s, uint64_t incarnation, uint64_t now_ms)
{
	elect_forget(s);
	own_forget(s);
	peers_look_anew(s);
	s->up = 0;
	s->booted = false;
	s->lease.until_ms = 0;

	/* A master may still evict the previous incarnation, and this node must obey that. */
	if (s->life.completed)
		s->life.past_incarnation = s->life.incarnation;
	s->life.incarnation = incarnation;
	s->life.start_ms = now_ms;
	s->life.completed = false;
	s->role = QD_STATE_INIT;
	s->role_ticks = 0;
	s->ring.shown_ms = 0;
}

void qd_state_init(struct qd_state *s, const struct qd_params *params, uint64_t incarnation,
		   uint64_t now_ms)
{
	assert(incarnation != 0);
	assert(qd_has(params->nodes, params->node_id));
	memset(s, 0, sizeof(*s));
	s->p = *params;

	/* Promises are not stored, so assume that the previous daemon made one to every peer. */
	s->outage.bound = peers(s);
	promise_take(s);
	slowest_find(s);
	life_begin(s, incarnation, now_ms);
}

/* Apply new parameters. The state of a removed node is cleared, so a node that is added always
 * starts as one whose slot has never been read. */
static void reconfig(struct qd_state *s, const struct qd_params *next)
{
	assert(next->node_id == s->p.node_id);
	assert(qd_has(next->nodes, next->node_id));
	for_each_node(id, s->p.nodes & ~next->nodes)
		memset(member_of(s, id), 0, sizeof(*member_of(s, id)));

	/* The promises of outage mode were exchanged for the old set of nodes and votes. */
	if (!next->without_disk || next->nodes != s->p.nodes || next->expected != s->p.expected ||
	    memcmp(next->node_votes, s->p.node_votes, sizeof(next->node_votes)) != 0)
		outage_forget(s);
	s->outage.bound &= next->nodes;
	s->up &= next->nodes;
	s->elect.mask &= next->nodes;
	s->p = *next;
	promise_change(s);
}

bool qd_may_remove(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_member *m = member_see(s, id);
	bool left = !m->beating || m->silent || member_evicted(m) || !state_lives(m->block.state);

	return id != s->p.node_id && !qd_has(s->cs.members | s->cs.view, id) && m->looked && left &&
	       !m->fencing && !mark_makes_wait(s, id, now_ms) && !qd_has(qd_outage_bound(s), id);
}

/* Return the time from which peers may be about to replace or evict this node: when its
 * heartbeat age reaches withdraw_timeout, or earlier if it is no longer safe from eviction. From
 * then on the node must read its own slot before it votes, bids or evicts again. */
static uint64_t withdraw_at_ms(const struct qd_state *s)
{
	uint64_t at_ms = silent_since_ms(s) + s->bound.withdraw_ms;

	return s->life.completed && alive_until_ms(s) < at_ms ? alive_until_ms(s) : at_ms;
}

/* Enforce withdraw_timeout and heartbeat_timeout on this node's own heartbeat.
 *
 * This runs before the input is processed, so a write that completes after heartbeat_timeout
 * does not save the incarnation. Some peers may already have seen the timeout and others not,
 * and they would otherwise disagree indefinitely. */
static void silence_judge(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	uint64_t silence = qd_silence(s, in->now_ms);

	/* Neither timeout applies while the survivor lease is valid. */
	if (lastman_rules(s, in->now_ms) && !due(s, s->lease.until_ms, in->now_ms))
		return;
	if (!due(s, withdraw_at_ms(s), in->now_ms))
		return;

	/* This makes vote_step() withdraw the vote until a later cycle has read and written the
	 * slot. */
	if (!s->life.was_silent)
		s->life.was_silent_ms = in->now_ms;
	s->life.was_silent = true;
	if (!due(s, silent_since_ms(s) + s->bound.withdraw_ms, in->now_ms))
		return;
	if (s->life.completed && !s->life.silence_noted && !s->outage.goes_on)
		note_add(out, QD_NOTE_SILENCE, s->p.node_id, silence, s->own.unreadable);
	s->life.silence_noted = true;

	/* After heartbeat_timeout, peers may have replaced this node, so it starts over. That is
	 * pointless if the incarnation is still initializing and has never completed a write. */
	if ((!s->life.completed && s->role == QD_STATE_INIT) ||
	    !due(s, silent_since_ms(s) + s->bound.dead_ms, in->now_ms))
		return;

	/* In outage mode the vote remains and no node is replaced, so the message would be
	 * wrong. */
	if (!s->outage.goes_on)
		note_add(out, QD_NOTE_NEW_LIFE, s->p.node_id, silence, s->own.unreadable);
	life_begin(s, in->random, in->now_ms);
}

/* ---- Corosync's state ---- */

/* Adopt corosync's current state, and update everything that is derived from it. */
static void corosync_take(struct qd_state *s, const struct qd_corosync *cs, uint64_t now_ms,
			  struct qd_actions *out)
{
	bool before = cs_usable(&s->cs), after = cs_usable(cs);
	bool new_ring = !qd_ring_equal(s->cs.ring, cs->ring);
	bool forming = new_ring || s->cs.in_sync || cs->in_sync;

	if (s->ring.was_connected && before && !after)
		note_add(out, cs->connected ? QD_NOTE_COROSYNC_STALLED : QD_NOTE_COROSYNC_GONE, 0, 0, 0);
	else if (s->ring.was_connected && !before && after)
		note_add(out, QD_NOTE_COROSYNC_BACK, 0, 0, 0);

	/* This is a new connection, so corosync may have restarted. See qdiskd/protocol/quorum_mismatch.c. */
	if (cs->connected && !s->cs.ring.seq) {
		s->ring.first = cs->ring;
		s->ring.first_ms = now_ms;
		s->ring.met = 0;
	}
	if (!cs->in_sync)
		s->ring.met |= cs->members;
	if (s->cs.quorum != cs->quorum)
		alive_recount(s, now_ms);
	if (new_ring)
		s->ring.interrupts = s->cs.in_sync;
	outage_hear(s, cs);
	s->cs = *cs;
	signs_take(s, forming, now_ms);
	if (new_ring) {
		s->ring.since_ms = now_ms;
		s->ring.ticks = 0;
		s->ring.shown_ms = 0;
		s->vote.hold_since_ms = 0;
	}
	/* The thread that calls corosync turns a cast into a withdrawal if the request has
	 * expired. */
	if (s->cs.polled_seq == s->vote.seq && s->cs.polled_accepted && !s->cs.polled_cast)
		s->vote.cast = false;
	mark_update(s, out);
	s->ring.was_connected = s->ring.was_connected || s->cs.connected;

	/* Without corosync this node cannot vote, so it must not remain master or candidate. */
	if (!after && (s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER)) {
		elect_withdraw(s);
		role_set(s, QD_STATE_NONE);
		s->elect.mask = 0;
	}
}

/* ---- Cycle ---- */

/* Update the state of every peer from the slots that were just read. */
static void members_look(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	s->up = 0;
	for_each_node(id, peers(s)) {
		member_look(s, id, &in->slots[id - 1], in, out);
		if (member_see(s, id)->up)
			s->up |= qd_bit(id);
	}
	slowest_find(s);
}

/* Return true if this node is master, the membership is new, and a running member has not yet
 * recorded the new ring ID. That member cannot join the quorate set until the master reads its
 * slot again, so the next read should not wait for a tick. */
static bool ring_incomplete(const struct qd_state *s)
{
	if (s->role != QD_STATE_MASTER || s->ring.ticks > 2)
		return false;
	for_each_node(id, s->up & peers(s) & s->cs.members) {
		const struct qd_block *b = &member_see(s, id)->block;

		if (b->has_ext && b->state == QD_STATE_RUN && !qd_ring_equal(b->ext.ring, s->cs.ring))
			return true;
	}
	return false;
}

/* Return true if the read started before this incarnation began, or before this node noticed
 * that its heartbeat was overdue. An eviction may have been written since, so the cycle is
 * marked as failed and the caller must read again. */
static bool read_is_outlived(struct qd_state *s, const struct qd_input *in)
{
	bool outlived = in->cycle_start_ms < s->life.start_ms ||
			(s->life.was_silent && in->cycle_start_ms < s->life.was_silent_ms);

	if (outlived)
		s->cycle.read_ok = false;
	return outlived;
}

/* Process the result of a cycle's read: check this node's own slot, update the peers, run the
 * election and evictions, and request the write of the next heartbeat. */
static void cycle(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	enum own own;

	if (in->read == QD_IO_LATE && s->cycle.write_out)
		return; /* the read has completed; it is the write that is late */
	s->cycle.start_ms = in->cycle_start_ms;

	/* A failed or late read says nothing about any peer, and nothing is written after it. */
	if (in->read != QD_IO_OK) {
		s->cycle.read_ok = false;
		if (in->read == QD_IO_STRANGER && !s->cycle.stranger_noted) {
			note_add(out, QD_NOTE_STRANGER, s->p.node_id, 0, 0);
			alive_unseen(s);
		}
		s->cycle.stranger_noted = s->cycle.stranger_noted || in->read == QD_IO_STRANGER;
		return;
	}
	s->cycle.stranger_noted = false;
	if (read_is_outlived(s, in)) {
		out->want_express = true;
		return;
	}
	own = own_check(s, in, out);
	if (own == OWN_BLIND)
		own_write(s, in, out);
	if (own != OWN_FINE)
		return;
	alive_shown(s);
	members_look(s, in, out);
	fresh_disk_look(s, in->slots);
	outage_look(s, in);
	maintenance_look(s, in->now_ms, out);

	/* Only ticks advance the counters, so that immediate cycles cannot shorten a timeout. */
	if (in->tick) {
		s->role_ticks++;
		s->ring.ticks++;
		split_disk_look(s, in->now_ms, out);
		deaths_judge(s, in->now_ms, out);
	}
	upgrade_rules_on(s, in->now_ms, out);
	rank_step(s, in->now_ms, out);
	partition_step(s, in, out);
	elect_step(s, in, out);
	if (reboot_judge(s, in->now_ms, out))
		return;
	evict_step(s, in, out);
	mark_before_write(s, in->now_ms);
	own_write(s, in, out);

	/* Longer timings take effect only after they have been read back from this node's slot. */
	if (ring_incomplete(s) || s->bound.unread)
		out->want_express = true;
}

/* Process the completion of a write to this node's own slot. */
static void written(struct qd_state *s, const struct qd_input *in)
{
	s->cycle.write_out = false;
	if (in->wrote == QD_IO_OK && !s->own.unreadable)
		alive_seen(s, in->write_start_ms);
	if (s->own.block.incarnation != s->life.incarnation || in->wrote != QD_IO_OK)
		return; /* the write failed, or belongs to an earlier incarnation */
	s->own.completed = true;
	s->own.shown_quorum = s->own.block.ext.quorum;
	if (s->own.block.ext.counted_ms == (uint32_t)qd_law_counted_ms(&s->p))
		s->alive.recount_ms = 0; /* peers can now read the new vote_lifetime */
	s->own.foreign_written = true;
	s->life.completed_beat = s->own.block.ext.beat;
	if (s->ring.shown_ms == 0 && qd_ring_equal(s->own.block.ext.ring, s->cs.ring))
		s->ring.shown_ms = in->now_ms;

	/* A write is a heartbeat only if the slot was readable: otherwise it may have
	 * overwritten an eviction, and peers may be unable to read it. */
	if (!s->own.unreadable) {
		lastman_written(s, in->write_start_ms);
		s->life.completed = true;
		s->life.completed_start_ms = in->write_start_ms;

		/* Recovery is complete only if this cycle's read began after the delay was
		 * noticed. */
		s->life.was_silent = s->life.was_silent && (!s->cycle.read_ok || s->cycle.start_ms < s->life.was_silent_ms);
		s->life.silence_noted = false;
	}
}

/* ---- One step ---- */

/* Check the heartbeat timeouts and the conditions for self-fencing. Return false if the daemon
 * has finished.
 *
 * This resets the wake-up time. Every deadline that is still pending registers itself again,
 * here or later in the same step. */
static bool goes_on(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	s->wake_ms = UINT64_MAX;
	if (!s->finished)
		silence_judge(s, in, out);
	alive_judge(s, in, out);
	return !s->finished;
}

void qd_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	out->count = 0;
	out->want_express = false;
	if (s->finished)
		return;

	/* If corosync has restarted since the previous step, process the disconnection first. */
	if (s->cs.connected && in->cs.lost != s->cs.lost)
		corosync_take(s, &(struct qd_corosync){ .lost = in->cs.lost }, in->now_ms, out);
	corosync_take(s, &in->cs, in->now_ms, out);
	score_take(s, in);
	suspension_take(s, in);

	/* Any input may be the first one after a pause, so the deadlines are checked before it. */
	if (!goes_on(s, in, out))
		return;
	switch (in->event) {
	case QD_EV_CYCLE:
		cycle(s, in, out);
		break;
	case QD_EV_WRITTEN:
		written(s, in);
		break;
	case QD_EV_FENCED:
		fence_ended(s, in, out);
		break;
	case QD_EV_FENCE:
		fence_requested(s, in, out);
		break;
	case QD_EV_RECONFIG:
		alive_recount(s, in->now_ms);
		reconfig(s, in->params);
		out->want_express = true; /* advertise the new timings immediately */
		break;
	case QD_EV_STOP:
		stop_begin(s, in, out);
		break;
	case QD_EV_MAINTENANCE:
		maintenance_order(s, in, out);
		break;
	case QD_EV_RING:
		/* A reduced quorum counts only once it is on the disk, so write it immediately. */
		if (count_unshown(s))
			out->want_express = true;
		break;
	case QD_EV_TIMER:
		break;
	}

	/* The input may have moved the deadlines. */
	if (!goes_on(s, in, out))
		return;
	if (elect_look_due(s, in->now_ms))
		out->want_express = true;
	outage_step(s, in, out);
	vote_step(s, in, out);
	stop_step(s, in, out);
	if (s->finished)
		return;
	alive_say(s, in->now_ms, out);
	alive_pet(s, in, out);
}
