/*
 * libcman: a cache of corosync's state, and the background queries that refresh it. The cache lets
 * calls return while a membership change blocks corosync. See cache_refresh() in private.h.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "private.h"

/* A query that takes longer than this may be blocked by a membership change. */
#define PATIENCE_MS 20

void facts_free(struct cman_facts *f)
{
	free(f->table.nodes);
	free(f->ports.list);
	memset(f, 0, sizeof(*f));
}

/* ---- In the query thread ---- */

static int load_member(struct cman_stack *s, bool *ret_member)
{
	char key[64], status[16] = "";
	int error;

	(void)snprintf(key, sizeof(key), "runtime.members.%u.status", s->node_id);
	error = stack_get_text(s, key, status, sizeof(status));
	*ret_member = strcmp(status, "joined") == 0;
	return error == -ENOENT ? 0 : error;
}

static int question(struct cman_stack *s, const struct cman_request *r)
{
	struct cman_facts *f = &s->answer;
	int error = load_member(s, &f->member);

	if (!error && (r->number & FACTS_NODES))
		error = table_load(&f->table, s);
	if (!error && (r->number & FACTS_CLUSTER))
		error = cluster_load(&f->cluster, s);
	if (!error && (r->number & FACTS_PORTS))
		error = ports_load(&f->ports);
	return error;
}

/* ---- In the call thread ---- */

/* Move the results of a completed query into the cache. Return the query's error code. */
static int question_end(struct cman_stack *s)
{
	const unsigned parts = (unsigned)s->question.request.number;
	struct cman_facts *f = &s->facts, old = s->facts;

	s->asking = false;
	if (!s->question.result) {
		f->known |= parts;
		f->member = s->answer.member;
		if (parts & FACTS_CLUSTER)
			f->cluster = s->answer.cluster;
		if (parts & FACTS_NODES) {
			f->table = s->answer.table;
			s->answer.table = old.table;
		}
		if (parts & FACTS_PORTS) {
			f->ports = s->answer.ports;
			s->answer.ports = old.ports;
		}
	}
	facts_free(&s->answer);
	return s->question.result;
}

/* Update the cached nodes with the new membership, which corosync is still synchronizing. */
static void facts_adapt(struct cman_stack *s)
{
	for (unsigned i = 0; i < s->facts.table.count; i++) {
		struct table_node *node = &s->facts.table.nodes[i];

		node->member = false;
		for (unsigned k = 0; k < s->ring.count; k++)
			node->member |= s->ring.members[k] == node->id;
	}
}

int facts_read(struct cman_stack *s, unsigned parts)
{
	const struct cman_request r = { .number = (int)(parts | FACTS_MEMBER) };
	bool old = s->asking; /* an earlier call's query is pending, and its result will be stale */
	uint64_t patience_ms = old ? 0 : PATIENCE_MS;
	int error = 0;

	if (!old)
		error = call_begin(&s->question, s, question, &r);
	s->asking = !error;
	while (!error) {
		/* After a fork, the query thread exists only in the parent. */
		if (s->question.pid != getpid())
			return -EHOSTDOWN;
		if (call_wait(&s->question, call_now_ms() + patience_ms) == 0) {
			error = question_end(s);
			if (old)
				return facts_read(s, parts);
			if (!error)
				error = stack_ask_votes(s);
			break;
		}
		error = stack_ask_votes(s);
		if (!error && stack_in_sync(s) && !((unsigned)r.number & ~s->facts.known)) {
			facts_adapt(s);
			break;
		}
		patience_ms = PATIENCE_MS;
	}
	if (!error && (parts & FACTS_MEMBER) && !s->facts.member)
		error = -ENOENT;
	return error;
}

int facts_settle(struct cman_stack *s)
{
	if (!s->asking)
		return 0;
	if (s->question.pid != getpid())
		return -EHOSTDOWN;
	if (call_wait(&s->question, s->call.started_ms + CALL_AGAIN_MS) != 0)
		return -EAGAIN;
	/* Ignore errors: the call that started the query has already returned. */
	(void)question_end(s);
	return 0;
}

/* ---- In the application's thread ---- */

static int ask(struct cman_stack *s, const struct cman_request *r)
{
	return facts_read(s, (unsigned)r->number);
}

const struct cman_stack *facts_ask(cman_handle_t handle, unsigned parts)
{
	const struct cman_request r = { .number = (int)parts };

	return handle_call(handle, HANDLE_ANY, ask, r) < 0 ? NULL : handle_find(handle)->stack;
}
