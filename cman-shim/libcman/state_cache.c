/* SPDX-License-Identifier: BSD-3-Clause */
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
#define QUERY_WAIT_MS 20

void cache_free(struct cman_cache *f)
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

static int run_query(struct cman_stack *s, const struct cman_request *r)
{
	struct cman_cache *f = &s->query_result;
	int error = load_member(s, &f->member);

	if (!error && (r->number & CACHE_NODES))
		error = table_load(&f->table, s);
	if (!error && (r->number & CACHE_CLUSTER))
		error = cluster_load(&f->cluster, s);
	if (!error && (r->number & CACHE_PORTS))
		error = ports_load(&f->ports);
	return error;
}

/* ---- In the call thread ---- */

/* Move the results of a completed query into the cache. Return the query's error code. */
static int query_finish(struct cman_stack *s)
{
	const unsigned parts = (unsigned)s->query.request.number;
	struct cman_cache *f = &s->cache, old = s->cache;

	s->query_pending = false;
	if (!s->query.result) {
		f->loaded_parts |= parts;
		f->member = s->query_result.member;
		if (parts & CACHE_CLUSTER)
			f->cluster = s->query_result.cluster;
		if (parts & CACHE_NODES) {
			f->table = s->query_result.table;
			s->query_result.table = old.table;
		}
		if (parts & CACHE_PORTS) {
			f->ports = s->query_result.ports;
			s->query_result.ports = old.ports;
		}
	}
	cache_free(&s->query_result);
	return s->query.result;
}

/* Update the cached nodes with the new membership, which corosync is still synchronizing. */
static void cache_apply_membership(struct cman_stack *s)
{
	for (unsigned i = 0; i < s->cache.table.count; i++) {
		struct table_node *node = &s->cache.table.nodes[i];

		node->member = false;
		for (unsigned k = 0; k < s->membership.count; k++)
			node->member |= s->membership.members[k] == node->id;
	}
}

int cache_refresh(struct cman_stack *s, unsigned parts)
{
	const struct cman_request r = { .number = (int)(parts | CACHE_MEMBER) };
	bool old =
		s->query_pending; /* an earlier call's query is pending, and its result will be stale */
	uint64_t wait_ms = old ? 0 : QUERY_WAIT_MS;
	int error = 0;

	if (!old)
		error = call_begin(&s->query, s, run_query, &r);
	s->query_pending = !error;
	while (!error) {
		/* After a fork, the query thread exists only in the parent. */
		if (s->query.pid != getpid())
			return -EHOSTDOWN;
		if (call_wait(&s->query, call_now_ms() + wait_ms) == 0) {
			error = query_finish(s);
			if (old)
				return cache_refresh(s, parts);
			if (!error)
				error = stack_query_votes(s);
			break;
		}
		error = stack_query_votes(s);
		if (!error && stack_is_syncing(s) &&
		    !((unsigned)r.number & ~s->cache.loaded_parts)) {
			cache_apply_membership(s);
			break;
		}
		wait_ms = QUERY_WAIT_MS;
	}
	if (!error && (parts & CACHE_MEMBER) && !s->cache.member)
		error = -ENOENT;
	return error;
}

int cache_wait_for_query(struct cman_stack *s)
{
	if (!s->query_pending)
		return 0;
	if (s->query.pid != getpid())
		return -EHOSTDOWN;
	if (call_wait(&s->query, s->call.started_ms + CALL_AGAIN_MS) != 0)
		return -EAGAIN;
	/* Ignore errors: the call that started the query has already returned. */
	(void)query_finish(s);
	return 0;
}

/* ---- In the application's thread ---- */

static int refresh_call(struct cman_stack *s, const struct cman_request *r)
{
	return cache_refresh(s, (unsigned)r->number);
}

const struct cman_stack *cache_get(cman_handle_t handle, unsigned parts)
{
	const struct cman_request r = { .number = (int)parts };

	return handle_call(handle, HANDLE_ANY, refresh_call, r) < 0 ? NULL
								    : handle_find(handle)->stack;
}
