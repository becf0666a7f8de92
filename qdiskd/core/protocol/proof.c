/* SPDX-License-Identifier: BSD-3-Clause */
/* Proofs of death, which end the waits for a silent node.
 *
 * Corosync waits token + consensus for a silent member, because it may only be paused. Two things show
 * that it is not:
 *   - the machine is off: it is silent on the disk and on the network, and its power devices, which
 *     reported it as on while it ran, now report it as off;
 *   - its corosync has died, as its own qdiskd writes, and no new one has started.
 * A lost carrier is no proof, because the cable may be plugged in again.
 *
 * A recent answer "off" also shows that an absent node is in no majority, and sends no request. It therefore
 * ends the waits of outage mode for that node to fence first; see race_order.c.
 *
 * A proof replaces only a wait. The node is fenced as after any other loss, the vote still follows
 * that fencing where qdiskd/core/protocol/fence_first.c demands it, and the vote guard knows nothing of
 * proofs. This file decides when the devices are asked, what counts, and which node ends the wait. */
#include "internal.h"

/* A service manager that restarts corosync at once needs less than this. Such a node is left to
 * corosync and Pacemaker, as it would be without a proof. */
#define RESTART_MS 1000u

/* A member is silent when it has missed two heartbeats, and the liveness message that this causes has
 * not come back for this long. */
#define ROUND_TRIP_MS 100u

/* Each query puts a peer's devices into debt, which time pays off. An unanswered one costs more, because
 * failed logins can lock an account. These values allow ten answered queries in a row and then one a
 * minute, or two unanswered ones and then one in five minutes. */
#define ANSWERED_COST_MS   60000u
#define UNANSWERED_COST_MS 300000u
#define DEBT_MAX_MS	   540000u

/* A member that runs 1.0.0 rejects the setting death_proofs, so the administrator could not turn it off. */
static bool proofs_are_enabled(const struct qd_state *s)
{
	return s->params.death_proofs && s->params.fencing &&
	       !(s->cs.announced.old & s->cs.members);
}

/* ---- This node's corosync ---- */

static bool own_corosync_is_gone(const struct qd_state *s)
{
	return s->params.death_proofs && s->cs.process_exited && !s->cs.restarting;
}

uint32_t proof_corosync_gone_ms(const struct qd_state *s, uint64_t now_ms)
{
	const uint64_t gone_ms = now_ms - s->proofs.exited_ms;

	if (!s->proofs.exited_ms || !own_corosync_is_gone(s))
		return 0;
	return gone_ms < QD_MS_MAX ? (uint32_t)gone_ms + 1 : QD_MS_MAX;
}

/* Neither the exit of corosync nor the end of its time to restart waits for a tick to be written. */
static void own_corosync_watch(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_proofs *p = &s->proofs;
	const uint32_t written_ms = s->own.block.ext.corosync_gone_ms;

	if (!own_corosync_is_gone(s)) {
		p->exited_ms = 0;
		return;
	}
	if (!p->exited_ms) {
		p->exited_ms = now_ms;
		out->want_immediate_cycle = true;
	}
	if (check_deadline(s, p->exited_ms + RESTART_MS, now_ms) && written_ms &&
	    written_ms <= RESTART_MS)
		out->want_immediate_cycle = true;
}

/* ---- The proof that a peer's corosync has died ---- */

/* Return true if the peer writes that the corosync process which is in this membership has exited. A
 * successor that has joined would have made a new membership. */
static bool corosync_has_exited(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer_proof *p = &s->proofs.peer[id - 1];
	const struct qd_peer *m = peer_of(s, id);

	if (!m->readable || m->missed > 1 || !m->block.ext.corosync_gone_ms)
		return false;
	return p->member_incarnation == m->block.incarnation &&
	       qd_ring_id_equal(p->ring, s->cs.ring);
}

bool block_reports_dead_corosync(const struct qd_peer *m)
{
	return m->block.ext.corosync_gone_ms > RESTART_MS;
}

static bool corosync_stays_dead(const struct qd_state *s, uint32_t id)
{
	return corosync_has_exited(s, id) && block_reports_dead_corosync(peer_of(s, id));
}

/* Return true if the block that completes this proof is about to be written. */
static bool corosync_proof_is_near(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);
	const uint64_t since_read_ms = now_ms - m->last_heartbeat_ms;

	return corosync_has_exited(s, id) && !corosync_stays_dead(s, id) &&
	       m->block.ext.corosync_gone_ms + since_read_ms + s->longest_interval_ms > RESTART_MS;
}

/* ---- The proof that a peer is off ---- */

/* Return a time that changes with each sign of life of the peer, on the disk or on the network. */
static uint64_t last_sign_ms(const struct qd_peer *m)
{
	return m->last_alive_ms > m->last_traffic_ms ? m->last_alive_ms : m->last_traffic_ms;
}

/* Return true if the peer has given no sign of life since its devices were last asked. */
static bool query_stands(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer_proof *p = &s->proofs.peer[id - 1];
	const struct qd_peer *m = peer_of(s, id);

	return p->asked && p->asked_incarnation == m->block.incarnation &&
	       (m->readable || disk_is_lost(s)) && p->sign_ms == last_sign_ms(m);
}

/* Return when a peer that misses its heartbeats has also had the time to answer the call. */
static uint64_t silence_due_ms(const struct qd_state *s, const struct qd_peer *m)
{
	const uint64_t missed_ms = last_sign_ms(m) + 2 * (uint64_t)s->longest_interval_ms;

	return max_u64(s->proofs.calling_ms, missed_ms) + ROUND_TRIP_MS;
}

static bool is_silent(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->readable || !heartbeats_expected(m) || m->missed < 2 ||
	    !qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
		return false;
	return s->proofs.calling_ms && now_ms >= silence_due_ms(s, m);
}

/* While the peer seems to write, its loss would make the vote wait for the fencing. */
static bool is_reported_off(const struct qd_state *s, uint32_t id)
{
	return s->proofs.peer[id - 1].says_off && query_stands(s, id) &&
	       (!peer_still_writes(s, peer_of(s, id)) || disk_is_lost(s));
}

bool qd_proven_off(const struct qd_state *s, uint32_t id)
{
	return qd_has(s->proofs.off, id) && query_stands(s, id);
}

bool proof_rules_out_return(const struct qd_state *s, uint32_t id)
{
	return qd_has(s->proofs.unclean, id) || qd_proven_off(s, id);
}

bool qd_devices_give_proof(const struct qd_state *s, uint32_t id)
{
	return proofs_are_enabled(s) &&
	       qd_has(s->proofs.reported_on & ~s->proofs.refuted & ~s->distrusted, id);
}

qd_mask proof_off_now(const struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, s->proofs.recent & peers(s) & ~s->cs.members)
		nodes |= is_reported_off(s, id) && qd_devices_give_proof(s, id) ? qd_bit(id) : 0;
	return nodes;
}

bool qd_power_matters(const struct qd_state *s, uint32_t id)
{
	if (qd_peer_being_fenced(peer_of(s, id)))
		return false;
	return qd_has(s->cs.members | qd_outage_blockers(s), id) || qd_needs_first_hand_news(s, id);
}

/* Ask, as far as the limit on logins allows. */
static void devices_ask(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_peer_proof *p = &s->proofs.peer[id - 1];
	const struct qd_peer *m = peer_of(s, id);

	if (!qd_devices_give_proof(s, id))
		return;

	/* A fencing explains the silence, and needs the device. */
	if (qd_peer_being_fenced(m) || m->op.caller_ms || peer_reported_as_fenced(m))
		return;
	p->asked = true;
	p->asked_blindly = disk_is_lost(s);
	p->asked_incarnation = m->block.incarnation;
	p->asked_seq = m->block.ext.heartbeat_seq;
	p->sign_ms = last_sign_ms(m);
	p->says_off = false;
	s->proofs.off &= ~qd_bit(id);
	p->awaits_answer = p->debt_until_ms <= now_ms + DEBT_MAX_MS;
	if (!p->awaits_answer) {
		logmsg_add(out, QD_LOGMSG_POWER_NOT_ASKED, id, 0, 0);
		return;
	}
	p->debt_until_ms =
		(p->debt_until_ms > now_ms ? p->debt_until_ms : now_ms) + UNANSWERED_COST_MS;
	logmsg_add(out, QD_LOGMSG_POWER_ASKED, id, 0, 0);
	action_add(out, QD_ACT_ASK_POWER)->node = id;
}

/* Return true if the peer is known to be running. Without the disk, only corosync shows that. */
static bool is_running(const struct qd_state *s, uint32_t id)
{
	return disk_is_lost(s) ? qd_has(s->cs.members, id) : peer_still_writes(s, peer_of(s, id));
}

void proof_hear(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_power_report *report = &in->power;
	const uint32_t id = report->node;
	struct qd_peer_proof *p;

	if (!qd_has(peers(s), id))
		return;
	p = &s->proofs.peer[id - 1];
	if (report->by_test) {
		const bool runs = is_running(s, id);

		s->proofs.reported_on &= ~qd_bit(id);
		s->proofs.reported_on |= runs && report->power == QD_POWER_ON ? qd_bit(id) : 0;
		return;
	}
	if (!p->awaits_answer)
		return;
	p->awaits_answer = false;
	if (report->power != QD_POWER_UNKNOWN)
		p->debt_until_ms -= UNANSWERED_COST_MS - ANSWERED_COST_MS;
	p->says_off = report->power == QD_POWER_OFF;
	p->answered_ms = in->now_ms;
	s->proofs.recent |= qd_bit(id);
	out->want_immediate_cycle |= p->says_off;
}

/* No incarnation outlives a loss of power. One write may have been on its way, and another may have been
 * missed by the last read before the query. */
static void answer_check(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	struct qd_peer_proof *p = &s->proofs.peer[id - 1];
	const struct qd_block *b = &peer_of(s, id)->block;

	if (!p->says_off || p->asked_blindly || b->incarnation != p->asked_incarnation ||
	    b->ext.heartbeat_seq <= p->asked_seq + 2)
		return;
	p->says_off = false;
	s->proofs.refuted |= qd_bit(id);
	logmsg_add(out, QD_LOGMSG_POWER_REFUTED, id, 0, 0);
}

/* ---- Absent nodes ---- */

/* Return the absent nodes that outage mode waits for, and that may be off. An unreadable slot may hide
 * heartbeats, so no answer would count for its node. */
static qd_mask silent_rivals(const struct qd_state *s, uint64_t now_ms)
{
	qd_mask nodes = 0;

	if (disk_is_lost(s))
		return s->outage.race.rivals;
	if (s->starting.awaited || s->master_count || qd_fencing_suspended(s, now_ms) ||
	    qd_lowest(s->cs.members) != s->params.node_id)
		return 0;
	for_each_node (id, qd_outage_blockers(s))
		nodes |= peer_of(s, id)->dead && peer_of(s, id)->readable ? qd_bit(id) : 0;
	return nodes;
}

/* A machine may boot without the disk, unseen, so the answer "off" is renewed when it has grown old. Any
 * other answer stands for the whole silence. */
static void absent_nodes_ask(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	for_each_node (id, s->proofs.recent) {
		if (in->now_ms >= s->proofs.peer[id - 1].answered_ms + JUST_BOOTED_MS)
			s->proofs.recent &= ~qd_bit(id);
	}
	for_each_node (id, silent_rivals(s, in->now_ms) & ~in->probe.progress.pending) {
		if (!query_stands(s, id) ||
		    (s->proofs.peer[id - 1].says_off && !qd_has(s->proofs.recent, id)))
			devices_ask(s, id, in->now_ms, out);
	}
}

/* ---- Ending corosync's wait ---- */

/* The other members, by what this node knows of them. */
struct members {
	qd_mask live;	/* they write heartbeats in this membership */
	qd_mask silent; /* see is_silent() */
	qd_mask exited; /* see corosync_has_exited() */
	qd_mask off;	/* the silent ones with a proof */
	qd_mask died;	/* the exited ones with a proof */
};

static struct members members_sort(const struct qd_state *s, uint64_t now_ms)
{
	struct members all = { 0 };

	for_each_node (id, peers(s) & s->cs.members) {
		const struct qd_peer *m = peer_of(s, id);

		if (corosync_has_exited(s, id)) {
			all.exited |= qd_bit(id);
			all.died |= corosync_stays_dead(s, id) ? qd_bit(id) : 0;
		} else if (is_silent(s, id, now_ms)) {
			all.silent |= qd_bit(id);
			all.off |= is_reported_off(s, id) && qd_devices_give_proof(s, id)
					   ? qd_bit(id)
					   : 0;
		} else if (m->readable && m->heartbeat_seen && m->missed <= 1 &&
			   qd_ring_id_equal(m->block.ext.ring, s->cs.ring)) {
			all.live |= qd_bit(id);
		}
	}
	return all;
}

/* Return true if this node may act on proofs at all. Without fencing, the services of a node that has
 * lost only its corosync would be started elsewhere sooner. */
static bool proofs_apply(const struct qd_state *s, uint64_t now_ms)
{
	if (!proofs_are_enabled(s) || qd_fencing_suspended(s, now_ms))
		return false;
	if (s->role != QD_STATE_RUN && s->role != QD_STATE_MASTER)
		return false;
	return cs_usable(&s->cs) && !s->cs.syncing && !s->cs.members_dropped && !s->stop.wanted &&
	       !s->self.heartbeat_lapsed;
}

/* Return true if it falls to this node to ask the devices and to end the wait. Two nodes that end it at
 * once can drop a live one.
 *
 * It is the master, which also fences. If the master is among the failed nodes, it is the live member
 * with the lowest ID, which succeeds it. Any other election is left undisturbed. So is a member that is
 * neither live nor failed, because corosync might drop it too. */
static bool is_in_charge(const struct qd_state *s, const struct members *all)
{
	const qd_mask self = qd_bit(s->params.node_id), failed = all->silent | all->exited;

	if (!failed || s->cs.members != (self | all->live | failed))
		return false;
	for_each_node (id, all->live) {
		if (peer_of(s, id)->block.state == QD_STATE_MASTER)
			return false;
	}
	if (s->role == QD_STATE_MASTER)
		return true;
	return qd_has(failed, s->elect.last_master) &&
	       qd_lowest(self | all->live) == s->params.node_id;
}

static void wait_end(struct qd_state *s, const struct members *all, const struct qd_input *in,
		     struct qd_actions *out)
{
	struct qd_action *a;

	s->proofs.ended_ring = s->cs.ring;
	s->proofs.ends_wait = true;
	s->proofs.off = all->off;
	s->proofs.unclean = all->died & in->fencing.online_at_exit;
	for_each_node (id, all->off | all->died)
		logmsg_add(out, qd_has(all->off, id) ? QD_LOGMSG_PROVEN_OFF : QD_LOGMSG_PROVEN_DIED,
			   id, 0, 0);
	a = action_add(out, QD_ACT_END_WAIT);
	a->end_wait.ring = s->cs.ring;
	a->end_wait.live = all->live;
	out->want_immediate_cycle = true;
}

/* Call off what corosync has not been told yet. */
static void wait_resume(struct qd_state *s, struct qd_actions *out)
{
	struct qd_action *a = action_add(out, QD_ACT_END_WAIT);

	a->end_wait.ring = (struct qd_ring_id){ 0 };
	a->end_wait.live = 0;
	s->proofs.ends_wait = false;
}

/* Keep the membership that each peer has last recorded, and drop the proofs that it has outlived. */
static void peers_follow(struct qd_state *s, struct qd_actions *out)
{
	for_each_node (id, peers(s)) {
		struct qd_peer_proof *p = &s->proofs.peer[id - 1];
		const struct qd_block *b = &peer_of(s, id)->block;

		if (b->ext.members) {
			p->ring = b->ext.ring;
			p->member_incarnation = b->incarnation;
		}
		if (!b->ext.corosync_gone_ms)
			s->proofs.unclean &= ~qd_bit(id);
		answer_check(s, id, out);
	}
}

/* Return true if this step has read the disk so recently that no heartbeat can have been overlooked. */
static bool read_is_fresh(const struct qd_state *s, const struct qd_input *in)
{
	return in->event == QD_INPUT_CYCLE && in->read == QD_IO_OK && s->cycle.read_ok &&
	       in->now_ms <= s->cycle.start_ms + s->params.timings.interval_ms;
}

static void members_judge(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct members all = members_sort(s, in->now_ms);
	const bool in_charge = proofs_apply(s, in->now_ms) && is_in_charge(s, &all);
	const bool proven = in_charge && all.off == all.silent && all.died == all.exited;
	const bool ended = qd_ring_id_equal(s->proofs.ended_ring, s->cs.ring);

	s->proofs.exited = all.exited;
	s->proofs.ends_wait &= ended;
	if (s->proofs.ends_wait && !proven)
		wait_resume(s, out);
	if (!in_charge || ended)
		return;
	for_each_node (id, all.silent & ~in->probe.progress.pending) {
		if (!query_stands(s, id))
			devices_ask(s, id, in->now_ms, out);
	}
	for_each_node (id, all.exited)
		out->want_immediate_cycle |= corosync_proof_is_near(s, id, in->now_ms);
	if (proven && read_is_fresh(s, in))
		wait_end(s, &all, in, out);
}

/* Neither the query nor the read that completes its proof waits for a tick. */
static void silence_watch(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	const struct qd_peer *m = peer_of(s, id);
	const uint64_t read_ms = peer_writes_until_ms(m);

	if (m->missed < 2)
		return;
	(void)check_deadline(s, silence_due_ms(s, m), now_ms);
	if (s->proofs.peer[id - 1].says_off && query_stands(s, id) &&
	    check_deadline(s, read_ms, now_ms) && s->cycle.start_ms < read_ms)
		out->want_immediate_cycle = true;
}

void proof_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_proofs *p = &s->proofs;

	own_corosync_watch(s, in->now_ms, out);
	p->fenced_early &= ~s->cs.members;
	if (!s->params.death_proofs && !p->ends_wait)
		return;
	if (!s->liveness.msg.probe)
		p->calling_ms = 0;
	else if (!p->calling_ms)
		p->calling_ms = in->now_ms;
	for_each_node (id, p->calling_ms ? peers(s) & s->cs.members : 0)
		silence_watch(s, id, in->now_ms, out);
	if (in->event == QD_INPUT_CYCLE)
		peers_follow(s, out);
	members_judge(s, in, out);
	absent_nodes_ask(s, in, out);
}
