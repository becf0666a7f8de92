/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of corosync's CPG service, and of how the daemon's corosync thread uses it for liveness
 * messages. It follows qdiskd/io/corosync/cpg.c and qdiskd/io/corosync/thread.c, and uses the
 * production code in qdiskd/io/corosync/liveness_msg.c.
 *
 * CPG messages share a queue with those of votequorum: they are delivered to every member, in the
 * order of sending, while the token circulates. Corosync rejects a message during the sync phase or
 * if too many are in flight. A message sent while the token is lost is delivered in the next
 * membership.
 *
 * cs_thread.c models the echoes, including those that answer a daemon's start. */
#include "sim.h"

#define IN_FLIGHT_MAX (SIM_INFOS / 2) /* beyond this, the sender must try again */
#define TRY_AGAIN_US  5000

/* ---- Corosync ---- */

static bool cpg_send(struct sim_world *w, struct sim_node *n, const uint8_t *bytes, size_t size)
{
	struct sim_corosync *co = &n->co;
	struct sim_info message = { .kind = SIM_INFO_LIVENESS, .daemon_gen = n->daemon_gen };

	if (!co->up || co->frozen || co->syncing || co->info_count >= IN_FLIGHT_MAX)
		return false;
	message.packet = (uint8_t)(co->packet_next++ % SIM_INFOS);
	assert(size <= SIM_LIVENESS_BYTES);
	if (size)
		memcpy(co->packet[message.packet].bytes, bytes, size);
	co->packet[message.packet].size = (uint16_t)size;
	co->packet[message.packet].left = !size && n->exited && n->exit_status == 0;
	sim_vote_message(w, n, message);
	return true;
}

/* Announce that the node's daemon has exited. If corosync rejects the message, a new membership is
 * imminent, and that invalidates the daemon's liveness messages anyway. */
void sim_cpg_gone(struct sim_world *w, struct sim_node *n)
{
	(void)cpg_send(w, n, NULL, 0);
}

/* Deliver a message to each member's inbox, where its daemon finds it later. */
void sim_cpg_deliver(struct sim_world *w, struct sim_node *from, const struct sim_info *message)
{
	const struct sim_liveness_packet *packet = &from->co.packet[message->packet];

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_node *n = &w->node[i];
		struct sim_cs_thread *thread = &n->cs_thread;

		if (!(from->co.machines >> i & 1) || !n->running || !thread->cs.connected ||
		    n->is_cman)
			continue;
		if (packet->size)
			sim_liveness_received(w, from, n);
		/* Drop the oldest, which newer messages supersede. */
		if (thread->inbox_count == SIM_INBOX)
			memmove(thread->inbox, thread->inbox + 1,
				--thread->inbox_count * sizeof(thread->inbox[0]));
		thread->inbox[thread->inbox_count] = *packet;
		thread->inbox_from[thread->inbox_count] = from->id;
		thread->inbox_count++;
		sim_cs_thread_wake(w, n);
	}
}

/* ---- The daemon's corosync thread ---- */

void sim_cpg_begin(struct sim_node *n)
{
	liveness_msg_begin(&n->cs_thread.liveness_state,
			   (uint64_t)n->daemon_gen << 32 | (uint64_t)(n->index + 1) << 24);
	liveness_msg_new_membership(&n->cs_thread.liveness_state, n->cs_thread.cs.ring);
	n->cs_thread.inbox_count = 0;
}

static void liveness_schedule(struct sim_world *w, struct sim_node *n, uint64_t after)
{
	if (n->cs_thread.liveness_scheduled)
		return;
	n->cs_thread.liveness_scheduled = true;
	sim_push(w, w->now + after, SIM_EV_LIVENESS, n->index, 0, n->daemon_gen);
}

void sim_cpg_set_liveness(struct sim_world *w, struct sim_node *n, struct qd_liveness_msg liveness)
{
	if (liveness.disk_failed != n->cs_thread.liveness.disk_failed)
		sim_trace_add(w, n->id,
			      liveness.disk_failed ? "reports a disk failure to its peers"
						   : "retracts its report of a disk failure",
			      0, 0, 0);
	n->cs_thread.liveness = liveness;
	n->cs_thread.liveness_waits = true;
	sim_cs_thread_wake(w, n);
}

static bool has_liveness_to_send(const struct sim_cs_thread *thread)
{
	return qd_liveness_msg_repeats(&thread->liveness);
}

/* The timer for repeating the liveness message has expired. */
void sim_cpg_liveness_timer(struct sim_world *w, struct sim_node *n)
{
	n->cs_thread.liveness_scheduled = false;
	if (!has_liveness_to_send(&n->cs_thread) && !n->cs_thread.liveness_waits)
		return;
	sim_cs_thread_wake(w, n);
	if (n->cs_thread.hung || !n->cs_thread.cs.connected)
		liveness_schedule(w, n, TRY_AGAIN_US);
}

static void daemon_gone(struct sim_cs_thread *thread, uint32_t id, bool left)
{
	liveness_msg_gone(&thread->liveness_state, id);
	thread->cs.daemons &= ~qd_bit(id);
	thread->cs.daemons_since_join &= ~qd_bit(id);
	thread->cs.other_disk &= ~qd_bit(id);
	thread->cs.left |= left ? qd_bit(id) : 0;
}

/* Process the received messages. */
static void inbox_take(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	uint64_t now_ms = sim_local(n, w->now) / 1000;
	const struct qd_corosync before = thread->cs;

	for (uint32_t i = 0; i < thread->inbox_count; i++) {
		if (thread->inbox[i].size)
			(void)liveness_msg_receive(&thread->liveness_state, thread->inbox_from[i],
						   thread->inbox[i].bytes, thread->inbox[i].size,
						   now_ms);
		else
			daemon_gone(thread, thread->inbox_from[i], thread->inbox[i].left);
	}
	if (thread->inbox_count)
		sim_liveness_processed(w, n);
	thread->inbox_count = 0;
	liveness_msg_export(&thread->liveness_state, now_ms - n->d.params.timings.interval_ms,
			    &thread->cs);
	n->liveness_acked_ms = thread->liveness_state.liveness_acked_ms > n->liveness_acked_ms
				       ? thread->liveness_state.liveness_acked_ms
				       : n->liveness_acked_ms;
	if (thread->cs.disk_failed != before.disk_failed || thread->cs.asking != before.asking ||
	    thread->cs.consent.nodes != before.consent.nodes)
		sim_cs_thread_changed(w, n);
}

static void liveness_transmit(struct sim_world *w, struct sim_node *n, uint64_t now_ms)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	uint8_t bytes[LIVENESS_MSG_BYTES];
	size_t size = liveness_msg_encode(&thread->liveness_state, n->id, &thread->liveness, now_ms,
					  bytes);

	thread->liveness_due_ms =
		now_ms + n->d.params.timings.interval_ms / LIVENESS_MSG_PER_INTERVAL;
	if (cpg_send(w, n, bytes, size)) {
		liveness_msg_sent(&thread->liveness_state);
		thread->liveness_waits = false;
	}
}

/* Called when the thread has finished its other work. */
void sim_cpg_work(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	uint64_t now_ms = sim_local(n, w->now) / 1000;

	inbox_take(w, n);
	if (!thread->cs.syncing && !thread->liveness_state.in_flight &&
	    (thread->liveness_waits ||
	     (has_liveness_to_send(thread) && now_ms >= thread->liveness_due_ms)))
		liveness_transmit(w, n, now_ms);
	/* Wait for that message to return, or for a new membership. */
	if (thread->liveness_state.in_flight)
		return;
	if (thread->liveness_waits)
		liveness_schedule(w, n, TRY_AGAIN_US);
	else if (has_liveness_to_send(thread))
		liveness_schedule(w, n,
				  1000 * (thread->liveness_due_ms > now_ms
						  ? thread->liveness_due_ms - now_ms
						  : 1));
}
