/* Requests at the status socket, from fence_qdisk(8) and qdisk-tool(8): "WORD", or "WORD NODE". The
 * answer is "WORD why". */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"

#define YOUNG_MS 5000u

struct request {
	struct daemon *d;
	const struct word *is;
	const char *said; /* behind the word */
	uint32_t id;	  /* of the node that it names; 0: none */
	char *text;
	size_t size;
};

struct word {
	const char *word;
	size_t (*answer)(const struct request *q);
	bool begin; /* false: only see how it goes on */
	bool lun;
	bool by_hand; /* an administrator's word */
	enum qd_fence_result result;
};

size_t request_reply(char *text, size_t size, const char *word, const char *why)
{
	int n = snprintf(text, size, "%s %s\n", word, why);

	return n < 0 ? 0 : (size_t)n < size ? (size_t)n : size - 1;
}

static size_t reply(const struct request *q, const char *word, const char *why)
{
	return request_reply(q->text, q->size, word, why);
}

static size_t refuse(const struct request *q, enum qd_fence_answer why)
{
	return reply(q, "refused", qd_fence_answer_text(why));
}

static uint32_t node_named(const struct daemon *d, const char *name)
{
	char *end;
	unsigned long id;

	for (uint32_t i = 0; i < d->facts.node_count; i++) {
		if (strcmp(d->facts.node[i].name, name) == 0)
			return d->facts.node[i].node_id;
	}
	id = *name >= '0' && *name <= '9' ? strtoul(name, &end, 10) : 0;
	return id && *end == '\0' && id <= QD_NODE_MAX ? (uint32_t)id : 0;
}

/* ---- Fence a node ---- */

/* The first word of the reply, for an answer of the rules. */
static const char *answer_word(enum qd_fence_answer answer)
{
	switch (answer) {
	case QD_ASK_MAY:
		return "may";
	case QD_ASK_DONE:
	case QD_ASK_LOCKED:
		return "done";
	case QD_ASK_RUNS:
	case QD_ASK_MASTER_DOES:
		return "runs";
	case QD_ASK_NO_MASTER:
	case QD_ASK_NO_QUORUM:
		return "later";
	case QD_ASK_NOT_MASTER:
	case QD_ASK_NO_SUCH_NODE:
	case QD_ASK_MYSELF:
	case QD_ASK_UNSEEN:
	case QD_ASK_OFF:
	case QD_ASK_UNDEFINED:
	case QD_ASK_UNARMED:
		break;
	}
	return "refused";
}

/* For who starts its services elsewhere: the node is dead, or cannot write its data any more. */
static bool is_fenced(enum qd_fence_answer answer)
{
	return answer == QD_ASK_DONE || answer == QD_ASK_LOCKED;
}

/* We have asked Pacemaker to fence the node, and Pacemaker's device asks us to do it. */
static size_t refuse_circle(const struct request *q)
{
	static const char why[] =
		"qdiskd itself has asked Pacemaker to fence it, and cannot be Pacemaker's "
		"device for it: give it fence methods in cluster.conf, or Pacemaker another device";

	log_line(LOG_ERR, "fence %s: fence_qdisk asks for it, but %s",
		 daemon_node_name(q->d, q->id), why);
	return reply(q, "refused", why);
}

/* Does its fencing run, and can the asker wait for it? One by the LUN, now or at the next tick, depends
 * on no agent. */
static bool may_wait(const struct request *q, enum qd_fence_answer answer)
{
	const struct qd_member *m;

	if (answer != QD_ASK_RUNS)
		return false;
	m = &q->d->engine.state.member[q->id - 1];
	q->d->fence_awaited[q->id - 1] = m->block.incarnation;
	return fence_awaited(&q->d->fence, q->id, daemon_now_ms()) || m->fencing_lun ||
	       (m->fence_wanted && m->fence_wanted_lun);
}

/* Somebody waits for the end of a life, and the machine has booted since: that is an end. To fence it now
 * would be a second reboot for one death. Who asks anew may mean the present life, unless that is
 * younger than any service on it: Pacemaker starts after qdiskd, and then elects and probes. */
static bool ended_by_a_boot(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	const struct qd_block *b = qd_has(s->p.nodes, q->id) ? &s->member[q->id - 1].block : NULL;

	return b && (b->ext.flags & QD_EXT_BOOTED) && q->d->fence_awaited[q->id - 1] &&
	       q->d->fence_awaited[q->id - 1] != b->incarnation &&
	       (!q->is->begin || b->ext.beat * b->ext.interval_ms < YOUNG_MS);
}

static size_t on_fence(const struct request *q)
{
	struct qd_engine *engine = &q->d->engine;
	enum qd_fence_answer answer = qd_fence_ask(&engine->state, q->id, q->is->lun);
	char why[QD_NODE_NAME_LEN + 200];

	if (is_fenced(answer) && qd_has(q->d->fence_returned, q->id))
		return reply(q, "refused",
			     "it was fenced, and has come back into corosync's membership "
			     "without its qdiskd: it has no life on the LUN that could be fenced");
	if (ended_by_a_boot(q))
		return reply(q, "done", "its machine has booted since");
	if (answer == QD_ASK_NOT_MASTER) {
		(void)snprintf(why, sizeof(why), "%s; the master is %s",
			       qd_fence_answer_text(answer),
			       daemon_node_name(q->d, engine->state.master));
		return reply(q, "refused", why);
	}
	if (answer == QD_ASK_MAY && q->is->begin) {
		qd_engine_fence(engine, q->id, q->is->lun);
		answer = qd_fence_ask(&engine->state, q->id, q->is->lun);
	}
	if (answer == QD_ASK_RUNS && !may_wait(q, answer))
		return refuse_circle(q);
	return reply(q, answer_word(answer), qd_fence_answer_text(answer));
}

/* Is it another node's business to fence this one: the master's, or a bidder's? */
static bool fenced_elsewhere(const struct qd_state *s, uint32_t id, enum qd_fence_answer answer)
{
	const struct qd_member *m = qd_has(s->p.nodes, id) ? &s->member[id - 1] : NULL;

	return answer == QD_ASK_MASTER_DOES ||
	       (m && m->known && m->dead && s->role != QD_STATE_MASTER && !s->elect.bidding);
}

/* Pacemaker's device carries an agent. It joins a fencing that runs. If none does, its agent
 * fences: that is Pacemaker's decision, and counts only where corosync is quorate. */
static size_t on_fence_join(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	enum qd_fence_answer answer = qd_fence_ask(s, q->id, false);
	bool waits = may_wait(q, answer);

	if (ended_by_a_boot(q))
		return reply(q, "done", "its machine has booted since");
	if (is_fenced(answer) && !qd_has(q->d->fence_returned, q->id))
		return reply(q, "done", qd_fence_answer_text(answer));
	if (waits)
		return reply(q, "runs", qd_fence_answer_text(answer));
	if (fenced_elsewhere(s, q->id, answer))
		return reply(q, "elsewhere", qd_fence_answer_text(answer));
	if (!s->cs.connected || !s->cs.quorate)
		return refuse(q, QD_ASK_NO_QUORUM);
	return reply(q, "yours", "no fencing of it runs");
}

/* ---- Whom to fence ---- */

static size_t on_fence_power(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	enum qd_fence_answer answer = qd_fence_ask(s, q->id, false);

	if (answer == QD_ASK_NO_SUCH_NODE)
		return refuse(q, answer);
	if (answer == QD_ASK_MYSELF ||
	    (s->member[q->id - 1].beating && qd_fence_still_beats(s, q->id)))
		return reply(q, "on", "it beats on the LUN");
	if (answer == QD_ASK_DONE && !qd_has(q->d->fence_returned, q->id))
		return reply(q, "off", "it was fenced, and has not come back");
	return reply(q, "unknown",
		     answer == QD_ASK_LOCKED ? qd_fence_answer_text(answer)
					     : "it does not beat on the LUN, and was not fenced");
}

/* One line for each node, as fence agents list the nodes that they can fence. */
static size_t on_fence_list(const struct request *q)
{
	const struct qd_facts *facts = &q->d->facts;

	q->text[0] = '\0';
	for (uint32_t i = 0; i < facts->node_count; i++)
		qd_text_add(q->text, q->size, "%s,%u\n", facts->node[i].name, facts->node[i].node_id);
	return strlen(q->text);
}

/* Does this node wait for the end of that one? Its fencing does not work, or has only locked it out; or it
 * is not in the ring, and has neither left nor been fenced; or it has never used a LUN that is new. */
static bool awaited(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = &s->member[id - 1];
	const struct qd_block *b = &m->block;

	if (id == s->p.node_id || (qd_fence_ask(s, id, false) == QD_ASK_DONE && (s->cs.quorate || qd_has(s->ring.met, id))) ||
	    (qd_has(s->cs.members, id) && !m->fence_attempts))
		return false;
	if (b->incarnation == 0)
		return !s->lun_in_use;
	return b->state != QD_STATE_NONE || (b->ext.flags & QD_EXT_VOTING) != 0 || qd_has(s->outage.bound, id);
}

/* Their names, one a line. */
static size_t on_fence_missing(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;

	(void)snprintf(q->text, q->size, "ok\n");
	for_each_node(id, s->p.nodes) {
		if (awaited(s, id))
			qd_text_add(q->text, q->size, "%s\n", daemon_node_name(q->d, id));
	}
	return strlen(q->text);
}

/* ---- Others have fenced it, or have asked its devices ---- */

/* An administrator's word counts only for a node that is silent. Else the agent of Pacemaker's device has
 * succeeded. */
static size_t on_fence_done(const struct request *q)
{
	struct qd_engine *engine = &q->d->engine;
	const struct qd_state *s = &engine->state;
	char why[QD_NODE_NAME_LEN + 200];

	if (!qd_has(s->p.nodes, q->id))
		return refuse(q, QD_ASK_NO_SUCH_NODE);
	if (q->id == s->p.node_id)
		return reply(q, "refused", "this is the node itself");
	if (!s->member[q->id - 1].known)
		return refuse(q, QD_ASK_UNSEEN);
	if (q->is->by_hand && qd_fence_still_beats(s, q->id))
		return reply(q, "refused",
			     "it still beats on the LUN, or has not been silent for long enough");
	if (q->is->by_hand && s->master && s->master != s->p.node_id) {
		(void)snprintf(why, sizeof(why), "only the master's word counts; the master is %s",
			       daemon_node_name(q->d, s->master));
		return reply(q, "refused", why);
	}
	fence_cancel(&q->d->fence, q->id);
	log_line(LOG_NOTICE, "fence %s %s", daemon_node_name(q->d, q->id),
		 q->is->by_hand ? "overridden by administrator intervention"
				: "success, reported by fence_qdisk");
	qd_engine_fenced(engine, q->id, s->member[q->id - 1].block.incarnation, q->is->result);
	ports_status_renew(q->d);
	return reply(q, "ok", "it counts as fenced");
}

/* "ID WHY": somebody has asked the node's fence devices; "" all have answered. */
static size_t on_fence_tested(const struct request *q)
{
	char *why;
	unsigned long id = strtoul(q->said, &why, 10);

	if (id > QD_NODE_MAX || !qd_has(q->d->params.nodes, (uint32_t)id))
		return refuse(q, QD_ASK_NO_SUCH_NODE);
	rehearse_told(q->d, (uint32_t)id, why + strspn(why, " "));
	return reply(q, "ok", "it is in the status");
}

/* ---- Other requests ---- */

static size_t on_restart(const struct request *q)
{
	return pending_answer(q->d, q->is->begin, q->text, q->size);
}

static size_t on_reload(const struct request *q)
{
	return reload_answer(q->d, q->is->begin, q->text, q->size);
}

/* Until a node has read the order it gives others up, and an order of its own could be taken for the older one. */
static size_t on_maintenance_wait(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;

	for_each_node(id, s->up) {
		if (s->member[id - 1].block.ext.maintenance_order < s->maintenance.order)
			return reply(q, "runs", daemon_node_name(q->d, id));
	}
	return reply(q, "done", "all nodes have read it");
}

/* "SECONDS REASON"; the reason is for the log. */
static size_t on_maintenance(const struct request *q)
{
	char *reason;
	unsigned long seconds = strtoul(q->said, &reason, 10);

	if (reason == q->said || seconds > QD_MAINTENANCE_MAX_S)
		return reply(q, "refused", "at most 24 hours");
	reason += strspn(reason, " ");
	if (*reason)
		log_line(LOG_NOTICE, "maintenance: %.200s", reason);
	qd_engine_maintenance(&q->d->engine, (uint32_t)seconds);
	return reply(q, "ok",
		     seconds ? "no node is given up until it is over; the other nodes read of it "
			       "on the quorum disk"
			     : "it is over, also for the other nodes");
}

/* ---- All of them ---- */

size_t ports_on_request(void *arg, const char *text, bool root, char *ret_text, size_t size)
{
	static const struct word all[] = {
		{ .word = "fence", .answer = on_fence, .begin = true },
		{ .word = "fence-wait", .answer = on_fence },
		{ .word = "fence-lun", .answer = on_fence, .begin = true, .lun = true },
		{ .word = "fence-join", .answer = on_fence_join, .begin = true },
		{ .word = "fence-power", .answer = on_fence_power },
		{ .word = "fence-list", .answer = on_fence_list },
		{ .word = "fence-missing", .answer = on_fence_missing },
		{ .word = "fence-ack", .answer = on_fence_done, .by_hand = true, .result = QD_FENCE_SUCCESS },
		{ .word = "fence-done", .answer = on_fence_done, .result = QD_FENCE_SUCCESS },
		{ .word = "fence-locked", .answer = on_fence_done, .result = QD_FENCE_LOCKED },
		{ .word = "fence-tested", .answer = on_fence_tested },
		{ .word = "restart", .answer = on_restart, .begin = true },
		{ .word = "restart-wait", .answer = on_restart },
		{ .word = "reload", .answer = on_reload, .begin = true },
		{ .word = "reload-wait", .answer = on_reload },
		{ .word = "maintenance", .answer = on_maintenance },
		{ .word = "maintenance-wait", .answer = on_maintenance_wait },
	};
	const size_t size_of_word = strcspn(text, " ");
	const char *said = text + size_of_word + (text[size_of_word] == ' ');

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		struct request q = { arg, &all[i], said, node_named(arg, said), ret_text, size };

		if (strlen(all[i].word) == size_of_word &&
		    strncmp(all[i].word, text, size_of_word) == 0)
			return root ? all[i].answer(&q)
				    : reply(&q, "refused", "only root may ask for it");
	}
	return 0;
}
