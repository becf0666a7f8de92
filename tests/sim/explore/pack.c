/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Serialize and restore exactly those parts of a run that affect its future behavior. An engine is
 * included only while its daemon runs, and per-node data only for the nodes that exist.
 */
#include "explore.h"

struct cursor {
	uint8_t *at;
	bool packs;
};

/* Copy to or from the buffer, so that one function can describe both packing and unpacking. */
static void move(struct cursor *c, void *what, size_t size)
{
	if (c->packs)
		memcpy(c->at, what, size);
	else
		memcpy(what, c->at, size);
	c->at += size;
}

/* Copy the bytes between two members of a structure, excluding both members. */
#define MOVE_BETWEEN(c, object, after, before)                                                  \
	move(c,                                                                                 \
	     (uint8_t *)(object) + offsetof(__typeof__(*(object)), after) +                     \
		     sizeof((object)->after),                                                   \
	     offsetof(__typeof__(*(object)), before) - offsetof(__typeof__(*(object)), after) - \
		     sizeof((object)->after))

static void engine_move(struct cursor *c, struct qd_engine *e, uint32_t nodes)
{
	struct qd_state *s = &e->state;

	/* Each array of peers is copied only up to the last node. */
	static_assert(offsetof(struct qd_state, guard) ==
			      offsetof(struct qd_state, params) + sizeof(s->params),
		      "the guard must follow the parameters");
	static_assert(offsetof(struct qd_guard, peer) + sizeof(s->guard.peer) == sizeof(s->guard),
		      "the peers must be the last member of the guard");
	move(c, &s->guard, offsetof(struct qd_guard, peer) + nodes * sizeof(s->guard.peer[0]));
	MOVE_BETWEEN(c, s, guard, peer);
	move(c, s->peer, nodes * sizeof(s->peer[0]));
	move(c, (uint8_t *)s + offsetof(struct qd_state, peer) + sizeof(s->peer),
	     sizeof(*s) - offsetof(struct qd_state, peer) - sizeof(s->peer));
	MOVE_BETWEEN(c, e, slots, read_io); /* the rest is cycle history, which has no effect */
}

static void node_move(struct cursor *c, struct xp_node *n, uint32_t nodes)
{
	move(c, n, offsetof(struct xp_node, captured));
	if (n->read_captured)
		move(c, n->captured, nodes * sizeof(n->captured[0]));
	else if (!c->packs)
		memset(n->captured, 0, sizeof(n->captured));
}

static void run_move(struct cursor *c, struct xp_run *r)
{
	struct xp_world *w = &r->w;
	uint32_t nodes = r->setup.nodes, writes = w->writes;

	move(c, w, offsetof(struct xp_world, write));
	move(c, w->write, w->writes * sizeof(w->write[0]));
	if (!c->packs && writes > w->writes)
		memset(&w->write[w->writes], 0, (writes - w->writes) * sizeof(w->write[0]));
	move(c, w->slot, nodes * sizeof(w->slot[0]));
	for (uint32_t i = 0; i < nodes; i++) {
		node_move(c, &w->node[i], nodes);
		if (w->node[i].running)
			engine_move(c, &r->engine[i], nodes);
	}
}

size_t xp_pack(struct xp_run *r, uint8_t bytes[XP_PACKED_MAX])
{
	struct cursor c = { .at = bytes, .packs = true };

	run_move(&c, r);
	while ((c.at - bytes) % 8) /* pad to whole 64-bit words */
		*c.at++ = 0;
	assert((size_t)(c.at - bytes) <= XP_PACKED_MAX);
	return (size_t)(c.at - bytes);
}

void xp_unpack(struct xp_run *r, const uint8_t *bytes)
{
	struct cursor c = { .at = (uint8_t *)(uintptr_t)bytes, .packs = false };

	run_move(&c, r);
	r->violation = NULL;
}
