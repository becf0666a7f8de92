/* SPDX-License-Identifier: BSD-3-Clause */
/* Permit a drill, and judge it. See drill.h.
 *
 * The protocol treats a drill as any other fencing: qdiskd/core/protocol/witness.c resets a node that
 * outlives it, and distrusts the device. This file only measures. It keeps its own copy of the evidence,
 * because the protocol forgets an incarnation when the node has booted. */
#include "drill.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "daemon/status/facts.h"
#include "daemon/status/prediction.h"
#include "fence_proof.h"
#include "fence_trust.h"
#include "io/system/log.h"
#include "reply.h"

/* The witness blames no device for ten seconds after a node has started or joined. */
#define SETTLE_MS 12000u

/* A node has stopped after this many silent intervals, and this long. */
#define SILENT_INTERVALS 3u
#define SILENT_MS	 2000u

/* A node that obeys an eviction has left this long after the timeouts of the disk and of corosync. */
#define OBEY_MS 10000u

/* A node that resets itself waits 100 ms for its record of that. A disk that is this fast gets it. */
#define RECORD_WRITE_US 50000u

#define REPLY_LEN (QD_NODE_NAME_LEN + 128)

/* ---- Whether the node can be spared ---- */

static const char *cluster_refusal(const struct status_snapshot *s, uint64_t now_ms)
{
	if (!status_quorate(s))
		return "this node has no quorum";
	if (!status_can_predict(s, now_ms) || s->outage.active)
		return "this node has no working quorum disk, which must witness the drill";
	if (s->maintenance_s)
		return "a maintenance window is open";
	if (s->suspension != STATUS_NOT_SUSPENDED)
		return status_suspension_reason(s->suspension);
	if (s->pacemaker.state == SURVEY_STOPPED)
		return service_unknown_reason(s);
	if (s->pacemaker.state == SURVEY_ABSENT && !s->fences)
		return "this cluster has no fence devices, or their use is switched off";
	return NULL;
}

static const char *victim_refusal(const struct daemon *d, uint32_t id)
{
	const struct status_snapshot *s = &d->snapshot;
	const struct outcome rest = predict_node_failure(s, qd_bit(id));

	if (!qd_has(s->corosync.members, id) || !qd_has(status_running(s), id))
		return "it must be a member that writes heartbeats to the quorum disk";
	if (qd_has(s->pacemaker.cluster.unmanaged, id))
		return "it is in maintenance in Pacemaker";
	if (!rest.quorate || rest.stop || rest.waits)
		return "the other nodes would lose quorum without it";
	return NULL;
}

/* Return why the drill must wait, or NULL. */
static const char *wait_reason(struct daemon *d, uint32_t id, uint64_t now_ms)
{
	const struct status_snapshot *s = &d->snapshot;
	const struct qd_state *state = &d->engine.state;
	const uint64_t changed_ms = MAX(state->membership.grown_ms, state->self.start_ms);

	if (service_unknown_reason(s))
		return service_unknown_reason(s);
	if (s->pacemaker.cluster.nodes.unclean)
		return "Pacemaker reports a node as unclean";
	if (now_ms < MAX(changed_ms, state->peer[id - 1].incarnation_ms) + SETTLE_MS ||
	    predict_node_failure(s, qd_bit(id)).too_early)
		return "a node has only just joined";
	if (!fence_trust_is_current(d, id))
		return "qdiskd has not read the fence devices yet";
	return NULL;
}

static size_t check_reply(struct daemon *d, uint32_t id, bool begin, char *text, size_t size)
{
	const uint64_t now_ms = daemon_now_ms();
	const char *reason = cluster_refusal(&d->snapshot, now_ms);
	char node[REPLY_LEN];

	if (!reason)
		reason = victim_refusal(d, id);
	if (reason)
		return request_reply(text, size, "refused", reason);
	reason = wait_reason(d, id, now_ms);
	if (reason)
		return request_reply(text, size, "later", reason);
	if (d->snapshot.pacemaker.state == SURVEY_RUNNING &&
	    !qd_has(d->fence_trust.powered_off, id))
		return request_reply(text, size, "refused",
				     "Pacemaker's fencing of it is not known to cut the power");
	if (begin) {
		d->drill = (struct drill){ .node = id,
					   .incarnation =
						   d->engine.state.peer[id - 1].block.incarnation,
					   .digest = d->fence_trust.digest[id - 1],
					   .membership = d->engine.state.cs.membership_count,
					   .began_ms = now_ms };
		log_line(LOG_NOTICE, "drill: the administrator is having node %s fenced",
			 daemon_node_name(d, id));
	}
	(void)snprintf(node, sizeof(node), "%u %s", id, daemon_node_name(d, id));
	return request_reply(text, size, "ok", node);
}

/* ---- The evidence ---- */

void drill_tick(struct daemon *d)
{
	struct drill *drill = &d->drill;
	const struct qd_peer *m = drill->node ? &d->engine.state.peer[drill->node - 1] : NULL;

	if (!m || m->block.incarnation != drill->incarnation)
		return;
	drill->heartbeat_after_ms = m->heartbeat_after_ms;
	drill->heartbeat_before_ms = m->last_heartbeat_ms;
	if (!drill->reset_ms && d->engine.slots[drill->node - 1].self_fenced)
		drill->reset_ms = daemon_now_ms();
	if (!drill->success_ms && m->witness.ended_ms > drill->began_ms)
		drill->success_ms = m->witness.ended_ms;

	/* If another node has run the methods, its notice comes before Pacemaker's report. */
	if (!drill->success_ms && m->notice_reports_fencing)
		drill->success_ms = daemon_now_ms();
}

/* Return true if the victim has stopped for certain before it could have read an eviction, or if its
 * slot would show a reset. */
static bool reset_is_ruled_out(const struct daemon *d, uint32_t interval_ms)
{
	return d->drill.heartbeat_before_ms + 2 * (uint64_t)interval_ms <= d->drill.success_ms ||
	       d->snapshot.latencies.write.max_us < RECORD_WRITE_US;
}

/* Return true if the victim's incarnation has ended. A node that has only lost the disk is silent too, but
 * causes no new membership. */
static bool has_stopped(const struct daemon *d, uint32_t interval_ms)
{
	const struct drill *drill = &d->drill;
	const struct qd_peer *m = &d->engine.state.peer[drill->node - 1];
	const uint64_t silence_ms = MAX(SILENT_INTERVALS * (uint64_t)interval_ms, SILENT_MS);

	if (m->block.incarnation != drill->incarnation)
		return m->block.ext.flags & QD_EXT_BOOTED;

	/* While the protocol withholds the success, a proof would make it fence the node again. */
	if (m->witness.withheld || d->engine.state.cs.membership_count == drill->membership)
		return false;
	return m->read_ms >= MAX(drill->heartbeat_before_ms, drill->success_ms) + silence_ms;
}

/* Return one of the verdicts in drill.h, or NULL if it is too early for one. */
static const char *verdict_of(const struct daemon *d, uint64_t now_ms)
{
	const struct drill *drill = &d->drill;
	const struct qd_state *s = &d->engine.state;
	const struct qd_params *p = &d->params;
	const struct qd_peer *m = &s->peer[drill->node - 1];
	const uint32_t interval_ms = MAX(m->block.ext.interval_ms, p->timings.interval_ms);
	const uint64_t limit_ms =
		(uint64_t)interval_ms * p->timings.tko + p->token_ms + p->consensus_ms + OBEY_MS;
	const bool outlived = drill->heartbeat_after_ms >= drill->success_ms;

	if (drill->reset_ms)
		return "reset";
	if (!has_stopped(d, interval_ms)) {
		if (m->block.incarnation == drill->incarnation &&
		    now_ms < drill->success_ms + limit_ms)
			return NULL;
		return outlived ? "survived" : "unclear";
	}
	if (outlived)
		return "early";

	/* This node has lost the disk meanwhile, or the victim's daemon has shut down. */
	if (s->self.start_ms > drill->began_ms || (m->block.ext.flags & QD_EXT_LEAVING))
		return "unclear";
	return reset_is_ruled_out(d, interval_ms) ? "stopped" : "unclear";
}

static uint64_t elapsed_ms(uint64_t from_ms, uint64_t to_ms)
{
	return to_ms > from_ms ? to_ms - from_ms : 0;
}

/* The node may have run for one more interval after its last heartbeat. The margin for a delayed write is
 * that of the default; see fence_delay in qdisk(5). */
static void result_format(const struct daemon *d, const char *verdict, char ret_text[REPLY_LEN])
{
	const struct drill *drill = &d->drill;
	const struct qd_params *p = &d->params;
	const uint64_t last_ms = MAX(drill->heartbeat_before_ms, drill->reset_ms);
	const uint64_t stop_ms = elapsed_ms(drill->began_ms, last_ms);

	(void)snprintf(ret_text, REPLY_LEN, "%s %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu32,
		       verdict, stop_ms, elapsed_ms(drill->success_ms, last_ms),
		       stop_ms + p->timings.interval_ms + p->token_ms + p->consensus_ms,
		       p->outage_mode ? p->fence_delay_ms : 0);
}

static size_t judge_reply(struct daemon *d, uint32_t id, char *text, size_t size)
{
	struct drill *drill = &d->drill;
	const uint64_t now_ms = daemon_now_ms();
	char result[REPLY_LEN];
	const char *verdict;

	if (drill->node != id)
		return request_reply(text, size, "refused",
				     "qdiskd has restarted during the drill");
	drill_tick(d);
	if (!drill->success_ms)
		drill->success_ms = now_ms;
	verdict = verdict_of(d, now_ms);
	if (!verdict)
		return request_reply(text, size, "later", "the node may still be running");
	if (strcmp(verdict, "unclear") != 0)
		fence_proof_record(d, id, drill->incarnation,
				   strcmp(verdict, "stopped") == 0 ? CS_PROOF_DRILL
								   : CS_PROOF_REFUTED,
				   drill->digest);
	log_line(LOG_NOTICE, "drill: the fence device of node %s is %s", daemon_node_name(d, id),
		 strcmp(verdict, "stopped") == 0 ? "proven" : "not proven");
	result_format(d, verdict, result);
	drill->node = 0;
	return request_reply(text, size, "ok", result);
}

size_t drill_reply(struct daemon *d, uint32_t id, const char *step, char *text, size_t size)
{
	if (!qd_has(d->params.nodes, id))
		return request_reply(text, size, "refused", "this cluster has no such node");
	if (id == d->params.node_id)
		return request_reply(text, size, "refused",
				     "it is this node; run the command on another one");
	if (strcmp(step, "judge") == 0)
		return judge_reply(d, id, text, size);
	return check_reply(d, id, strcmp(step, "begin") == 0, text, size);
}
