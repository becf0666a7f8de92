/* Fencing for the engine's port. */
#include <syslog.h>
#include <unistd.h>

#include "daemon.h"

/* The node's name in corosync. NULL: it is not in corosync's nodelist. */
const char *daemon_node_name(const struct daemon *d, uint32_t id)
{
	for (uint32_t i = 0; i < d->facts.node_count; i++) {
		if (d->facts.node[i].node_id == id)
			return d->facts.node[i].name;
	}
	return "";
}

void ports_fence(void *ctx, uint32_t node_id, uint64_t incarnation)
{
	struct daemon *d = ctx;
	struct fence_seen seen = { .name = daemon_node_name(d, node_id), .since_s = d->beats.beat_s[node_id - 1] };

	rehearse_stop(d);
	d->fencing[node_id - 1] = incarnation;
	if (fence_busy(&d->fence, node_id))
		fence_cancel(&d->fence, node_id);
	if (fence_start(&d->fence, node_id, FENCE_AS_CONFIGURED, &seen) != 0)
		log_line(LOG_ERR, "fencing node %u could not be started", node_id);
}

void ports_on_fenced(void *arg, uint32_t node_id, enum qd_fence_result result)
{
	struct daemon *d = arg;

	if (node_id == d->params.node_id) /* it was unfenced */
		return;
	qd_engine_fenced(&d->engine, node_id, d->fencing[node_id - 1], result);
	ports_status_renew(d);
}

void ports_on_fence_note(void *arg, enum fence_note kind, const char *text)
{
	const struct daemon *d = arg;

	log_line(fence_words_quiet(&d->fence_words) ? LOG_DEBUG :
		 kind == FENCE_NOTE_WHY ? LOG_WARNING : LOG_NOTICE, "%s", text);
}

void ports_on_fence(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	fence_dispatch(&d->fence, daemon_now_ms());
}

/* The life that was fenced has not been followed by another one. */
static bool fenced_still(const struct qd_member *m)
{
	return m->known && ((m->fenced && m->fenced_incarnation == m->block.incarnation) ||
			    m->locked_incarnation == m->block.incarnation);
}

/* Of a node that is being fenced, or was. */
static void fenced_watch(struct daemon *d, uint32_t id, const struct qd_member *m, bool member)
{
	if (fence_busy(&d->fence, id) && m->known && m->block.incarnation != d->fencing[id - 1])
		fence_drop(&d->fence, id);
	if (!fenced_still(m))
		d->fence_left &= ~qd_bit(id), d->fence_returned &= ~qd_bit(id);
	else if (!member)
		d->fence_left |= qd_bit(id);
	else if (qd_has(d->fence_left, id))
		d->fence_returned |= qd_bit(id);
}

void ports_fence_watch(struct daemon *d, const struct qd_state *state, uint64_t wall_s)
{
	for_each_node(id, state->p.nodes & ~qd_bit(state->p.node_id)) {
		const struct qd_member *m = &state->member[id - 1];
		/* without the disk it may have been fenced, and have come back, since the last beat that we saw */
		bool by_ring = (state->outage.goes_on || qd_has(state->outage.bound, id)) && m->ring_ms > m->beat_ms;

		fence_beat(&d->beats, id, by_ring ? m->ring_ms : m->beating ? m->beat_ms : 0);
		if (m->fenced || m->locked_incarnation || d->fencing[id - 1] ||
		    qd_has(d->fence_left, id))
			fenced_watch(d, id, m, qd_has(state->cs.members, id));
	}
	fence_beats_looked(&d->beats, wall_s);
	if (d->unfence && state->cs.connected && state->cs.quorate) {
		d->unfence = false;
		if (unlink(MAY_UNFENCE) == 0 &&
		    fence_start(&d->fence, state->p.node_id, FENCE_UNFENCE, NULL) != 0)
			log_line(LOG_ERR, "unfencing this node could not be started");
	}
}
