/* SPDX-License-Identifier: BSD-3-Clause */
/* Answer the requests about fencing. See request_fence.h. */
#include "request_fence.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "events.h"
#include "monitor_fence.h"
#include "status_snapshot.h"
#include "io/system/log.h"

static size_t refuse(const struct request *q, enum qd_fence_status reason)
{
	return reply(q, "refused", qd_fence_status_text(reason));
}

/* Return the peer that the request names, or NULL if it names this node or no node. */
static const struct qd_peer *peer_named(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;

	return qd_has(s->params.nodes, q->id) && q->id != s->params.node_id ? &s->peer[q->id - 1]
									    : NULL;
}

/* ---- Queries about nodes ---- */

static size_t reply_incarnation(const struct request *q, const char *word)
{
	const struct qd_peer *m = peer_named(q);
	char text[32];

	(void)snprintf(text, sizeof(text), "%" PRIu64, m ? m->block.incarnation : 0);
	return reply(q, word, text);
}

size_t on_fence_incarnation(const struct request *q)
{
	if (!qd_has(q->d->engine.state.params.nodes, q->id))
		return reply(q, "unknown", qd_fence_status_text(QD_FENCE_STATUS_NO_SUCH_NODE));
	return reply_incarnation(q, "ok");
}

/* Return true if the node that the request names, which may be this one, is writing heartbeats. */
static bool writes_heartbeats(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	const struct qd_peer *m = peer_named(q);

	if (m)
		return m->up && !m->dead;
	if (q->id != s->params.node_id)
		return false; /* the node is not configured */
	return !s->self.heartbeat_lapsed;
}

size_t on_fence_heartbeat(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	const struct qd_peer *m = peer_named(q);
	const struct qd_block *block = m ? &m->block : &s->own.block;
	char text[64];

	if (!writes_heartbeats(q))
		return reply(q, "unknown", "the node is not writing heartbeats");
	(void)snprintf(text, sizeof(text), "%" PRIu64 " %" PRIu64, block->incarnation,
		       (uint64_t)qd_block_heartbeat_seq(block));
	return reply(q, "ok", text);
}

size_t on_fence_power(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	enum qd_fence_status answer = qd_fence_check(s, q->id);

	if (answer == QD_FENCE_STATUS_NO_SUCH_NODE)
		return refuse(q, answer);
	if (answer == QD_FENCE_STATUS_SELF ||
	    (s->peer[q->id - 1].heartbeat_seen && qd_peer_may_be_running(s, q->id)))
		return reply(q, "on", "the node is writing heartbeats");
	if (answer == QD_FENCE_STATUS_DONE && qd_fencing_is_current(s, q->id, daemon_now_ms()))
		return reply(q, "off", "the node was fenced and has not rejoined");
	return reply(q, "unknown",
		     answer == QD_FENCE_STATUS_FABRIC_FENCED
			     ? qd_fence_status_text(answer)
			     : "the node is not writing heartbeats, but may still be running");
}

size_t on_fence_list(const struct request *q)
{
	const struct qd_cs_config *cs_config = &q->d->cs_config;

	q->text[0] = '\0';
	for (uint32_t i = 0; i < cs_config->node_count; i++)
		qd_text_add(q->text, q->size, "%s,%u\n", cs_config->node[i].name,
			    cs_config->node[i].node_id);
	return strlen(q->text);
}

static const char membership_unknown[] =
	"qdiskd does not know corosync's membership; try again once corosync runs on this node";

size_t on_fence_missing(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;

	if (!s->cs.members)
		return reply(q, "refused", membership_unknown);
	(void)snprintf(q->text, q->size, "ok\n");
	for_each_node (id, s->params.nodes) {
		if (qd_peer_awaited(s, id))
			qd_text_add(q->text, q->size, "%s\n", daemon_node_name(q->d, id));
	}
	return strlen(q->text);
}

/* ---- Fencing by a client ---- */

/* Return the first word of the reply for a status. A client that waited for a turn that is over would
 * delay the other partition. */
static const char *status_word(enum qd_fence_status status)
{
	if (status == QD_FENCE_STATUS_ALLOWED)
		return "may";
	if (qd_fence_is_done(status))
		return "done";
	if (qd_fence_is_under_way(status))
		return "runs";
	return status == QD_FENCE_STATUS_NO_QUORUM ? "later" : "refused";
}

size_t on_fence_begin(const struct request *q)
{
	const uint64_t requested_ms = q->rest[0] ? strtoull(q->rest, NULL, 10) : daemon_now_ms();
	const enum qd_fence_status status =
		qd_engine_fence_request(&q->d->engine, q->id, requested_ms);

	if (status != QD_FENCE_STATUS_ALLOWED)
		return reply(q, status_word(status), qd_fence_status_text(status));
	fence_monitor_stop(q->d); /* a device may allow only one session */
	events_fence_requested(q->d, q->id);
	return reply_incarnation(q, "yours");
}

size_t on_fence_wait(const struct request *q)
{
	const enum qd_fence_status status = qd_fence_check(&q->d->engine.state, q->id);

	return reply(q, status == QD_FENCE_STATUS_REBOOTED ? "rebooted" : status_word(status),
		     qd_fence_status_text(status));
}

size_t on_fence_result(const struct request *q)
{
	struct qd_fence_event event = { .kind = QD_FENCE_REPORTED, .node = q->id };
	unsigned result;

	if (!peer_named(q))
		return on_fence_wait(q);
	if (sscanf(q->rest, "%" SCNu64 " %" SCNu64 " %u", &event.incarnation, &event.began_ms,
		   &result) != 3)
		return reply(q, "refused", "the report is invalid");
	event.result = result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC
			       ? (enum qd_fence_result)result
			       : QD_FENCE_FAILED;
	qd_engine_fence_event(&q->d->engine, event);
	status_refresh(q->d);

	/* If the node runs on without its storage, the test of its devices puts that in the status. */
	if (event.result == QD_FENCE_FABRIC)
		fence_monitor_test_soon(q->d, q->id);
	if (qd_fence_is_checked(&q->d->engine.state, q->id))
		return reply(q, "runs", qd_fence_status_text(QD_FENCE_STATUS_IN_PROGRESS));
	return reply(q, "ok", "the result is recorded");
}

size_t on_fence_left_off(const struct request *q)
{
	const struct qd_peer *m = peer_named(q);

	if (!m)
		return refuse(q, QD_FENCE_STATUS_NO_SUCH_NODE);
	q->d->fence_monitor.left_off |= qd_bit(q->id);
	q->d->fence_monitor.left_off_incarnation[q->id - 1] = m->block.incarnation;
	return reply(q, "ok", "the node is recorded as off");
}

/* ---- Confirmations ---- */

/* Name the nodes whose newer data a start of this partition would discard. */
static size_t reply_outdated(const struct request *q)
{
	char names[512] = "";

	qd_node_list_add(names, sizeof(names), &q->d->cs_config, q->d->engine.state.starting.newer);
	return reply(q, "outdated", names);
}

static void outdated_accept(const struct request *q)
{
	log_line(LOG_WARNING,
		 "the administrator lets this node start without %s, whose data may be newer",
		 daemon_node_name(q->d, q->id));
	qd_engine_accept_outdated(&q->d->engine);
}

/* A node that cannot read the disk counts no missed heartbeats, so waiting would not help. */
static const char *why_it_may_be_running(const struct daemon *d)
{
	if (d->snapshot.failing.error && !d->snapshot.failing.write)
		return "this node cannot read the quorum disk to see whether it is running; see "
		       "qdisk-troubleshooting(7), \"THE QUORUM DISK HAS FAILED\"";
	return "its last heartbeat on the quorum disk is too recent, so it may be running";
}

static size_t confirmation_refuse(const struct request *q, enum qd_confirm_status status)
{
	static const char *const reasons[] = {
		[QD_CONFIRM_UNSEEN] = "the node's slot on the quorum disk has not been read yet",
		[QD_CONFIRM_NO_MEMBERSHIP] = membership_unknown,
		[QD_CONFIRM_MEMBER] =
			"corosync still lists it as a member, so it may be running; if it has just "
			"failed, try again in a few seconds",
		[QD_CONFIRM_NO_CONTROLLER] =
			"Pacemaker cannot accept the confirmation yet, and might fence the node later; "
			"start Pacemaker on this node, wait until it shows this node as online, and try again",
	};
	char text[QD_NODE_NAME_LEN + 64];

	if (status == QD_CONFIRM_WRITES)
		return reply(q, "refused", why_it_may_be_running(q->d));
	if (status != QD_CONFIRM_FOR_MASTER)
		return reply(q, "refused", reasons[status]);
	(void)snprintf(text, sizeof(text), "run this command on the master; the master is %s",
		       daemon_node_name(q->d, q->d->engine.state.master));
	return reply(q, "refused", text);
}

size_t on_fence_ack(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	const bool discards = qd_has(s->starting.newer, q->id);
	enum qd_confirm_status status;
	char text[QD_NODE_NAME_LEN + 16];

	if (!qd_has(s->params.nodes, q->id))
		return refuse(q, QD_FENCE_STATUS_NO_SUCH_NODE);
	if (!peer_named(q))
		return reply(q, "refused", "a node cannot record itself as fenced");
	status = qd_confirm_check(s, q->id);
	if (status != QD_CONFIRM_ACCEPTED && status != QD_CONFIRM_PACEMAKER_FIRST)
		return confirmation_refuse(q, status);
	if (discards && strcmp(q->rest, " discard") != 0)
		return reply_outdated(q);
	(void)snprintf(text, sizeof(text), "%s %u", daemon_node_name(q->d, q->id), q->id);
	if (status == QD_CONFIRM_PACEMAKER_FIRST)
		return reply(q, "pacemaker", text);
	if (discards)
		outdated_accept(q);
	qd_engine_fence_event(&q->d->engine,
			      (struct qd_fence_event){ .kind = QD_FENCE_CONFIRMED, .node = q->id });
	status_refresh(q->d);
	return reply(q, "ok", text);
}

/* ---- Tests of the fence devices ---- */

/* If the node's fence devices are recorded as failing, schedule a test. Return true if one will run. */
static bool retest_failed_devices(const struct request *q)
{
	if (!q->d->fence_monitor.problem[q->id - 1][0])
		return false;

	/* The daemon tests only the devices of its peers. */
	if (q->id == q->d->params.node_id)
		return false;
	fence_monitor_test_soon(q->d, q->id);
	return true;
}

size_t on_fence_tested(const struct request *q)
{
	char *problem;
	unsigned long outcome = strtoul(q->rest, &problem, 10);

	if (!qd_has(q->d->params.nodes, q->id))
		return refuse(q, QD_FENCE_STATUS_NO_SUCH_NODE);
	if (outcome != FENCE_SUCCEEDED && outcome != FENCE_FAILED && outcome != FENCE_DEGRADED &&
	    outcome != FENCE_REPORTED_OFF)
		return reply(q, "refused", "the test result is invalid");

	/* The administrator has tested the file, which the daemon may not have loaded. A success
	 * therefore only makes the daemon test its own configuration. */
	if (outcome == FENCE_SUCCEEDED && retest_failed_devices(q))
		return reply(q, "ok", "qdiskd repeats the test");
	fence_monitor_record(q->d, q->id, (enum fence_outcome)outcome,
			     problem + strspn(problem, " "));
	return reply(q, "ok", "the test result is recorded");
}
