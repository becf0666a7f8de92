/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect the engine to the code that runs fence agents. This file tracks which incarnation each
 * operation is about, and notices fenced nodes that come back.
 */
#include "fencing.h"

#include <assert.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "log_backoff.h"
#include "monitor_fence.h"
#include "status_snapshot.h"
#include "io/system/log.h"

/* ---- Fenced nodes that may have returned ---- */

/* Return the nodes that may have been part of the cluster since the previous membership. */
static qd_mask possibly_present(const struct node_returns *r, const struct qd_state *s)
{
	/* Any node may have been in a membership that this daemon has missed. */
	if (s->cs.membership_count != r->latest + 1)
		return s->params.nodes;

	/* A node that joins may have formed a partition with any other node in the meantime. */
	if (s->cs.members & ~r->members)
		return s->params.nodes;
	return s->cs.members;
}

static void returns_update(struct fencing *f, const struct qd_state *s)
{
	struct node_returns *r = &f->returns;

	if (s->cs.membership_count != r->latest) {
		for_each_node (id, possibly_present(r, s)) {
			r->present_in[id - 1] = s->cs.membership_count;
			f->life[id - 1].returned_ms = daemon_now_ms();
		}
		r->latest = s->cs.membership_count;
		r->members = s->cs.members;
	}

	/* A boot always causes a new membership. If the incarnation in a slot has written the ID of
	 * this one, the node has not booted since, and a fencing of that incarnation is newer. */
	for_each_node (id, s->cs.members & s->params.nodes) {
		if (qd_ring_id_equal(s->peer[id - 1].block.ext.ring, s->cs.ring))
			r->covered[id - 1] = r->latest;
	}
}

static void returns_cover(struct node_returns *r, uint32_t node_id, uint32_t membership)
{
	r->covered[node_id - 1] = MAX(r->covered[node_id - 1], membership);
}

bool fencing_may_be_outdated(struct daemon *d, uint32_t node_id)
{
	struct node_returns *r = &d->fencing.returns;

	/* No cycle may have ended since the last change of the membership. */
	returns_update(&d->fencing, &d->engine.state);
	if (!d->engine.state.cs.connected || !r->covered[node_id - 1])
		return true;
	return r->present_in[node_id - 1] > r->covered[node_id - 1];
}

/* ---- News from Pacemaker and from administrators ---- */

static void life_update(struct peer_life *life, const struct qd_peer *m)
{
	if (life->incarnation != m->block.incarnation)
		life->returned_ms = daemon_now_ms();
	life->incarnation = m->block.incarnation;

	/* A heartbeat may be read long after it was written, as when the disk has stalled. It only
	 * proves that the peer has run since the previous one was read. */
	if (m->heartbeat_seen && m->last_heartbeat_ms > life->heartbeat_ms) {
		life->alive_ms = MAX(life->alive_ms, life->heartbeat_ms);
		life->heartbeat_ms = m->last_heartbeat_ms;
	}
	if (m->survived_fencing)
		life->alive_ms = MAX(life->alive_ms, life->heartbeat_ms);
	life->alive_ms = MAX(life->alive_ms, m->last_traffic_ms);
}

/* Return true if the news is newer than the peer's last return, and the peer has not outlived it. */
static bool news_counts(struct daemon *d, uint32_t id, const struct news_item *news)
{
	struct peer_life *life = &d->fencing.life[id - 1];

	/* No cycle may have ended since the last change. */
	returns_update(&d->fencing, &d->engine.state);
	life_update(life, &d->engine.state.peer[id - 1]);
	return news->ended_after_ms > life->returned_ms && news->heard_ms > life->alive_ms;
}

/* Return false if the device may have cut the power before the peer last returned. */
static bool news_is_first_hand(const struct daemon *d, uint32_t id, const struct news_item *news)
{
	return news->began_after_ms > d->fencing.life[id - 1].returned_ms;
}

/* Return true if Pacemaker has reported a first-hand fencing for which this node waits. */
static bool news_is_awaited(struct daemon *d, uint32_t id)
{
	const struct news_item *news = &d->fence_news.fenced[id - 1];

	return qd_awaits_power_loss(&d->engine.state, id) && news_counts(d, id, news) &&
	       news_is_first_hand(d, id, news);
}

bool fencing_confirmation_stands(struct daemon *d, uint32_t node_id)
{
	const uint64_t at_ms = d->fencing.confirmed_ms[node_id - 1];
	const struct news_item accepted = { .ended_after_ms = at_ms, .heard_ms = at_ms };

	return news_counts(d, node_id, &accepted);
}

void fencing_on_news(struct daemon *d, uint32_t node_id)
{
	const struct news_item *news = &d->fence_news.fenced[node_id - 1];

	if (fencing_confirmation_stands(d, node_id) || fencing_confirmation_waits(d, node_id)) {
		fence_heard(&d->fence, node_id, FENCE_NEWS_CONFIRMED);
		return;
	}
	if (!news_counts(d, node_id, news))
		return;
	if (!news_is_first_hand(d, node_id, news)) {
		if (qd_needs_first_hand_news(&d->engine.state, node_id))
			return;
		d->fencing.first_hand &= ~qd_bit(node_id);
	}
	fence_heard(&d->fence, node_id, FENCE_NEWS_FENCED);
}

bool fencing_confirmation_waits(struct daemon *d, uint32_t node_id)
{
	const struct news_item *news = &d->fence_news.confirmed[node_id - 1];

	return news->heard_ms > d->fencing.confirmed_ms[node_id - 1] &&
	       news_counts(d, node_id, news);
}

void fencing_confirmed(struct daemon *d, uint32_t node_id)
{
	d->fencing.confirmed_ms[node_id - 1] = daemon_now_ms();
	d->pacemaker.confirmed |= qd_bit(node_id);
	returns_cover(&d->fencing.returns, node_id, d->engine.state.cs.membership_count);
}

/* ---- Operations ---- */

/* The action of an explicit request takes precedence over stonith-action. */
static bool leaves_off(const struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const struct requested_action *requested = &d->fencing.action[node_id - 1];

	return requested->incarnation == incarnation ? requested->leave_off
						     : d->pacemaker.survey.action_off;
}

/* Return true if the first attempt can be left to Pacemaker's controller. In outage mode, the other
 * partition may have quorum too. */
static bool dropped_by_quorum(const struct daemon *d, uint32_t node_id)
{
	const struct qd_state *s = &d->engine.state;

	if (!d->fence_news.listening || s->peer[node_id - 1].fence_attempts > 1)
		return false;
	return qd_fences_with_quorum(s) && !qd_in_outage_mode(s) && !qd_has(s->cs.members, node_id);
}

/* An unrequested operation claims no quorum, so a success of sbd or a watchdog proves nothing. */
static void fencing_start(struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const bool news_only = qd_has(d->fencing.news_only, node_id);
	const bool has_quorum = !news_only && qd_fences_with_quorum(&d->engine.state);
	const bool same_methods = d->pacemaker.survey.only_fence_qdisk &&
				  qd_config_fences_with_methods(&d->config, node_id);
	const struct qd_peer *m = &d->engine.state.peer[node_id - 1];
	const struct fence_seen seen = { .name = daemon_node_name(d, node_id),
					 .was_pending = qd_has(d->fence_news.pending, node_id),
					 .leave_off = leaves_off(d, node_id, incarnation),
					 .has_quorum = has_quorum,
					 .news_only = news_only,
					 .same_methods = same_methods,
					 .is_retry = m->fence_attempts > 1,
					 .answers_early = m->fencing_first,
					 .dropped_by_quorum = dropped_by_quorum(d, node_id) };

	assert(node_id >= 1);
	assert(node_id <= QD_NODE_MAX);
	d->fencing.running[node_id - 1] = incarnation;
	d->fencing.superseded &= ~qd_bit(node_id);
	d->fencing.first_hand |= qd_bit(node_id);
	d->fencing.returns.started_in[node_id - 1] = d->engine.state.cs.membership_count;
	if (fence_start(&d->fence, node_id, &seen) != 0)
		log_line(LOG_ERR, "cannot start fencing node %s",
			 QD_NODE_TEXT(&d->cs_config, node_id));
	fencing_on_news(d, node_id);
}

void fencing_request(void *ctx, uint32_t node_id, uint64_t incarnation)
{
	struct daemon *d = ctx;

	fence_monitor_stop(d);
	if (!fence_busy(&d->fence, node_id) || qd_has(d->fencing.news_only, node_id)) {
		d->fencing.news_only &= ~qd_bit(node_id);
		fencing_start(d, node_id, incarnation);
		return;
	}

	/* An earlier operation is still running. Its agent may have cut the power before this
	 * incarnation started, so its result does not count, and a new operation follows it. */
	fence_drop(&d->fence, node_id);
	d->fencing.next[node_id - 1] = incarnation;
}

void fencing_judge_news(struct daemon *d, uint32_t node_id)
{
	const uint64_t heard_ms = d->fence_news.fenced[node_id - 1].heard_ms;

	if (heard_ms <= d->fencing.judged_ms[node_id - 1] || fence_busy(&d->fence, node_id) ||
	    !news_is_awaited(d, node_id))
		return;
	d->fencing.judged_ms[node_id - 1] = heard_ms;
	d->fencing.news_only |= qd_bit(node_id);
	d->pacemaker.confirmed |= qd_bit(node_id);
	fencing_start(d, node_id, d->engine.state.peer[node_id - 1].block.incarnation);
}

/* An operation that has heard of a confirmation must not pass it off as a device's success. */
static void result_report(struct daemon *d, uint32_t node_id, uint64_t incarnation,
			  enum qd_fence_result result)
{
	const bool first_hand = qd_has(d->fencing.first_hand, node_id);

	if (result == QD_FENCE_SUCCESS && first_hand &&
	    d->fence.job[node_id - 1].news == FENCE_NEWS_CONFIRMED)
		qd_engine_confirmed(&d->engine, node_id, incarnation);
	else
		qd_engine_fenced(&d->engine, node_id, incarnation, result, first_hand);
}

void fencing_on_result(void *arg, uint32_t node_id, enum qd_fence_result result)
{
	struct daemon *d = arg;
	const struct qd_peer *m = &d->engine.state.peer[node_id - 1];
	const uint64_t fenced = d->fencing.running[node_id - 1],
		       next = d->fencing.next[node_id - 1];

	/* Without a request, only a loss of power counts, and the peer may have returned since. */
	if (qd_has(d->fencing.news_only, node_id) &&
	    (result != QD_FENCE_SUCCESS || !news_is_awaited(d, node_id)))
		return;

	/* A fence device acts on the machine, whether or not qdiskd runs there. */
	if (result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC)
		returns_cover(&d->fencing.returns, node_id,
			      d->fencing.returns.started_in[node_id - 1]);
	d->fencing.next[node_id - 1] = 0;
	if (next != 0 && qd_peer_being_fenced(m) && next == m->block.incarnation) {
		fencing_start(d, node_id, next);
	} else if (!qd_has(d->fencing.superseded, node_id)) {
		d->fencing.superseded |= qd_bit(node_id); /* an early answer is repeated */
		result_report(d, node_id, fenced, result);
	}
	status_refresh(d);
}

void fencing_on_message(void *arg, enum fence_msg kind, const char *text)
{
	const struct daemon *d = arg;

	log_line(fence_log_limit_hides_agents(&d->fencing.log_limit)	 ? LOG_DEBUG
		 : kind == FENCE_MSG_REASON || kind == FENCE_MSG_PROBLEM ? LOG_WARNING
									 : LOG_NOTICE,
		 "%s", text);
}

void fencing_on_event(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	fence_dispatch(&d->fence, daemon_now_ms());
}

/* ---- Tracking the peers ---- */

/* Return true if the peer's slot still holds the incarnation that was fenced. */
static bool fenced_still(const struct qd_peer *m)
{
	if (!m->block_valid)
		return false;
	if (m->fenced && m->fenced_incarnation == m->block.incarnation)
		return true;
	return m->fabric_fenced_incarnation == m->block.incarnation;
}

/* Forget Pacemaker's request once it has been met, or once a later incarnation may have started
 * resources. From then on, a boot proves nothing about what Pacemaker wants fenced. */
static void request_expire(struct daemon *d, uint32_t id, const struct qd_peer *m)
{
	uint64_t *requested = &d->fencing.requested[id - 1];

	if (*requested == m->block.incarnation ? fenced_still(m) : !qd_peer_just_booted(m))
		*requested = 0;
}

/* Drop an operation whose incarnation has been replaced. Pacemaker's fencer does not check quorum, so
 * an operation is also dropped when another node has become master, before it sends a request. */
static void operation_expire(struct daemon *d, const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = &s->peer[id - 1];

	if (!fence_busy(&d->fence, id) || qd_has(d->fencing.news_only, id))
		return;
	if ((m->block_valid && m->block.incarnation != d->fencing.running[id - 1]) ||
	    qd_fencing_left_to_master(s))
		fence_drop(&d->fence, id);
}

void fencing_track_peers(struct daemon *d, const struct qd_state *state)
{
	returns_update(&d->fencing, state);
	for_each_node (id, state->params.nodes & ~qd_bit(state->params.node_id)) {
		const struct qd_peer *m = &state->peer[id - 1];

		life_update(&d->fencing.life[id - 1], m);
		request_expire(d, id, m);
		operation_expire(d, state, id);
	}
}
