/* SPDX-License-Identifier: BSD-3-Clause */
/* Clean shutdown. The daemon withdraws the vote, unregisters the quorum device and only then
 * writes its shutdown record, on which a successor may take over immediately. See
 * doc/protocol.txt, "Shutdown". */
#include "internal.h"

/* The daemon exits after this time even if the disk or corosync holds up the shutdown. */
#define STOP_LIMIT_MS 4000u

/* How long to wait for a vote in flight, which is a cast or withdrawal whose message corosync has
 * not delivered yet. Totem may hold an idle token for a fifth of the token timeout. If the daemon
 * exits before the delivery, it must kill corosync. */
#define STOP_DELIVERY_MS 2000u

void stop_begin(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (s->stop.wanted)
		return;
	s->stop.wanted = true;
	s->stop.since_ms = in->now_ms;
	logmsg_add(out, QD_LOGMSG_STOPPING, s->params.node_id, 0, 0);
}

/* Return the master's successor, which is the running peer with the lowest ID in the quorate
 * set. Return 0 if there is none or this node is not master. */
static uint32_t successor(const struct qd_state *s)
{
	if (s->role != QD_STATE_MASTER)
		return 0;
	for_each_node (id, s->elect.quorate_set & peers(s)) {
		if (peer_is_running(peer_of(s, id)))
			return id;
	}
	return 0;
}

/* Return how long the shutdown waits for the voting mark to clear. */
static uint64_t voting_mark_limit_ms(const struct qd_state *s)
{
	uint64_t interval_ms = s->params.timings.interval_ms;

	return qd_guard_awaits_delivery(&s->guard, &s->params) && interval_ms < STOP_DELIVERY_MS
		       ? STOP_DELIVERY_MS
		       : interval_ms;
}

bool qd_shutdown_recorded(const struct qd_state *s)
{
	return s->stop.left_ms != 0;
}

bool qd_may_disarm(const struct qd_state *s)
{
	return s->stop.leaving;
}

/* Return true if there is no need to wait any longer for the successor. Corosync often stops
 * right after this daemon, and a new membership without a master would not be quorate. The
 * successor needs one tick to take over, and this node needs another to see that. */
static bool taken_over(const struct qd_state *s, uint64_t now_ms)
{
	return s->stop.successor == 0 ||
	       peer_of(s, s->stop.successor)->block.state != QD_STATE_RUN ||
	       now_ms - s->stop.left_ms >= 2u * s->longest_interval_ms;
}

/* Return true if an I/O has just completed, so that none is in flight. The process cannot be
 * restarted with I/O in flight. */
static bool io_ended(const struct qd_input *in)
{
	return in->read != QD_IO_LATE || in->wrote != QD_IO_LATE;
}

/* Return true if the quorum device may be unregistered: the voting mark has cleared, or there is no
 * point in waiting for that any longer. This may schedule a wake-up for the time limit. */
static bool may_unregister(struct qd_state *s, uint64_t now_ms)
{
	if (!qd_guard_voting(&s->guard) || !cs_usable(&s->cs))
		return true;
	return check_deadline(s, s->stop.since_ms + voting_mark_limit_ms(s), now_ms);
}

/* Return true if the quorum device has been unregistered, or there is no point in waiting for that
 * any longer. This may schedule a wake-up for the time limit. */
static bool unregistration_over(struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.registered || !cs_usable(&s->cs))
		return true;
	return check_deadline(s, s->stop.leave_ms + s->params.timings.interval_ms, now_ms);
}

/* Return true if this daemon has submitted no block and cannot submit one now, as after a start without
 * the disk. The peers then expect no shutdown record. */
static bool leaves_unseen(const struct qd_state *s)
{
	return s->self.heartbeat_seq == 0 &&
	       (s->liveness.msg.disk_failed || s->own.first_block_waits);
}

/* vote_step() has already withdrawn the vote. Each stage below has a time limit. */
void stop_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (!s->stop.wanted || s->finished)
		return;

	/* Unregister the quorum device once the voting mark has cleared. */
	if (!s->stop.unregister_sent && may_unregister(s, in->now_ms)) {
		s->stop.unregister_sent = true;
		s->stop.leave_ms = in->now_ms;
		if (s->cs.connected)
			action_add(out, QD_ACT_UNREGISTER);
	}

	/* Once that is done, make the next block the shutdown record. */
	if (s->stop.unregister_sent && !s->stop.leaving && unregistration_over(s, in->now_ms)) {
		s->stop.leaving = true;
		s->stop.successor = successor(s);
	}
	if (!qd_shutdown_recorded(s) && s->own.completed &&
	    (s->own.block.ext.flags & QD_EXT_LEAVING))
		s->stop.left_ms = in->now_ms;

	/* Exit when the record is on the disk with the current quorum and the successor has
	 * taken over. */
	if (qd_shutdown_recorded(s) && !qd_guard_quorum_reduced(&s->guard, &s->params) &&
	    io_ended(in) && taken_over(s, in->now_ms)) {
		if (s->stop.successor)
			logmsg_add(out, QD_LOGMSG_HANDED_OVER, s->stop.successor, 0, 0);
		logmsg_add(out, QD_LOGMSG_STOPPED, s->params.node_id, 0, 0);
		exit_with(s, out, 0);
	} else if (s->stop.leaving && leaves_unseen(s)) {
		exit_with(s, out, 0);
	} else if (check_deadline(s, s->stop.since_ms + STOP_LIMIT_MS, in->now_ms)) {
		logmsg_add(out,
			   qd_shutdown_recorded(s) ? QD_LOGMSG_STOPPED : QD_LOGMSG_STOP_UNWRITTEN,
			   s->params.node_id, 0, 0);
		exit_with(s, out, 0);
	}
	if (s->stop.leaving && !s->cycle.write_in_flight)
		out->want_immediate_cycle = true;
}
