/* SPDX-License-Identifier: BSD-3-Clause */
/* The connection between the protocol and the vote guard (include/qd_guard.h).
 *
 * Each step has three parts. The guard first observes the input. The rules of the protocol then
 * decide what they want, and may query the guard. Finally, the guard goes over their actions: it
 * completes this node's block, and replaces the requested vote with the one that it allows. */
#include "internal.h"

void qd_step_observe(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const bool was_voting = qd_guard_voting(&s->guard);

	out->count = 0;
	out->want_immediate_cycle = false;
	if (s->finished)
		return;
	pause_note(s, in->now_ms);
	qd_guard_allow_outage_mode(&s->guard,
				   s->params.outage_mode && !in->fencing.may_leave_running);
	qd_guard_observe_corosync(&s->guard, &s->params, &in->cs, in->now_ms);
	if (was_voting && !qd_guard_voting(&s->guard)) {
		/* Another partition may be waiting for the block without the mark. */
		out->want_immediate_cycle = true;
		logmsg_add(out, QD_LOGMSG_MARK_CLEARED, s->params.node_id, 0, 0);
	}
	if (in->event == QD_INPUT_CYCLE && in->read == QD_IO_OK) {
		qd_guard_keep_marks(&s->guard, marks_to_keep(s, in));
		qd_guard_observe_read(&s->guard, &s->params, in->slots, in->disk_slots,
				      in->cycle_start_ms, in->now_ms);
	}
	if (in->event == QD_INPUT_WRITTEN && in->wrote == QD_IO_OK)
		qd_guard_observe_write(&s->guard);
}

/* Append the actions for the guard's verdict. */
static void verdict_apply(struct qd_state *s, enum qd_guard_verdict verdict, struct qd_actions *out)
{
	const struct qd_guard_vote *vote = &s->guard.vote;
	struct qd_action *a;

	switch (verdict) {
	case QD_GUARD_NOTHING:
		break;
	case QD_GUARD_VOTE:
		a = action_add(out, QD_ACT_VOTE);
		a->vote.seq = vote->seq;
		a->vote.ring = vote->ring;
		a->vote.cast = vote->cast;
		a->vote.good_until_ms = vote->good_until_ms;
		break;
	case QD_GUARD_KILL_EXPIRED:
		kill_local_corosync(s, QD_LOGMSG_EXPIRED_VOTE, out);
		break;
	case QD_GUARD_KILL_STALE:
		kill_local_corosync(s, QD_LOGMSG_STALE_VOTE, out);
		break;
	case QD_GUARD_KILL_STALLED:
		kill_local_corosync(s, QD_LOGMSG_STALLED_VOTE, out);
		break;
	}
}

/* Let the guard complete this node's block, and move the requested vote from the actions to
 * `request`. */
static void actions_collect(struct qd_state *s, uint64_t now_ms, struct qd_actions *out,
			    struct qd_guard_request *request)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < out->count; i++) {
		struct qd_action *a = &out->action[i];

		if (a->type == QD_ACT_VOTE) {
			request->wish = a->vote.cast ? QD_GUARD_CAST : QD_GUARD_WITHDRAW;
			request->good_until_ms = a->vote.good_until_ms;
			continue;
		}
		if (a->type == QD_ACT_WRITE && a->node == s->params.node_id) {
			qd_guard_stamp(&s->guard, &s->params, &a->block, now_ms);
			s->own.block = a->block;
		}
		request->unregisters |= a->type == QD_ACT_UNREGISTER || a->type == QD_ACT_EXIT;
		if (kept != i)
			out->action[kept] = *a;
		kept++;
	}
	out->count = kept;
}

/* Return the index of the first action that the guard's actions must precede, or out->count if there
 * is none. Such an action either ends the daemon's dealings with corosync, or is less urgent than a
 * vote and must not delay it. */
static uint32_t first_action_after_vote(const struct qd_actions *out)
{
	for (uint32_t i = 0; i < out->count; i++) {
		const enum qd_action_type type = out->action[i].type;

		if (type == QD_ACT_UNREGISTER || type == QD_ACT_EXIT || type == QD_ACT_SELF_FENCE)
			return i;
		if (type == QD_ACT_SEND_LIVENESS || type == QD_ACT_PET)
			return i;
	}
	return out->count;
}

/* Move the actions from index `from` to the end so that they begin at the earlier index `to`. */
static void actions_move_up(struct qd_actions *out, uint32_t from, uint32_t to)
{
	for (; from < out->count && to < from; from++, to++) {
		const struct qd_action moved = out->action[from];

		memmove(&out->action[to + 1], &out->action[to], (from - to) * sizeof(moved));
		out->action[to] = moved;
	}
}

void qd_step_enforce(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_guard_request request = { .forbidden = s->split_disk_peers != 0 };
	uint32_t position, count;

	guard_report_fencing(s);
	actions_collect(s, in->now_ms, out, &request);
	position = first_action_after_vote(out);
	count = out->count;
	verdict_apply(s, qd_guard_decide(&s->guard, &s->params, &request, in->now_ms), out);
	actions_move_up(out, count, position);
	if (s->guard.wake_ms < s->wake_ms)
		s->wake_ms = s->guard.wake_ms;
}

void qd_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	qd_step_observe(s, in, out);
	if (s->finished)
		return;
	qd_step_decide(s, in, out);
	qd_step_enforce(s, in, out);
}
