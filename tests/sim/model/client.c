/* SPDX-License-Identifier: BSD-3-Clause */
/* Minimal simulated clients of the quorum device. On real nodes, model_probe.c has this role. */
#include <stdio.h>

#include "play.h"

#define REPEAT_US 100000u /* time between repeated polls */

void client_poll(struct play *p, uint32_t i)
{
	struct client *c = &p->client[i];
	struct sim_node *n = &p->w->node[i];
	struct qd_ring_id ring = c->stale ? c->ring_before : c->ring;
	bool changed = !c->recorded || c->recorded_cast != c->cast ||
		       !qd_ring_id_equal(c->recorded_ring, ring);
	char text[24];
	bool good;

	c->next = p->w->now + REPEAT_US;
	if (n->co.frozen) {
		c->polling = true;
		return;
	}
	good = sim_vote_poll(p->w, n, ring, c->cast);
	if (good || c->requested) {
		c->recorded = true;
		c->recorded_cast = c->cast;
		c->recorded_ring = ring;
	}
	(void)snprintf(text, sizeof(text), "poll %d %s", c->cast,
		       good		   ? "ok"
		       : !n->co.registered ? "none"
					   : "stale");
	if (c->requested || (good && changed))
		record_answer(p->record, (int64_t)p->w->now, n->id, text);
	c->requested = c->stale = false;
}

void client_register(struct play *p, uint32_t i)
{
	struct sim_node *n = &p->w->node[i];

	p->client[i].registering = n->co.frozen || !sim_vote_register(p->w, n);
	if (!p->client[i].registering)
		record_answer(p->record, (int64_t)p->w->now, n->id, "register ok");
}

/* A client is single-threaded, so a blocked registration must finish before any poll. */
void client_resume(struct play *p, uint32_t i)
{
	struct client *c = &p->client[i];
	const struct sim_corosync *co = &p->w->node[i].co;

	if (!c->running || !co->up || co->frozen)
		return;
	if (c->registering)
		client_register(p, i);
	if (c->registering)
		return;
	if (c->polling || (c->repeats && p->w->now >= c->next)) {
		c->polling = false;
		client_poll(p, i);
	}
}

void client_on_nodelist(struct play *p, uint32_t i)
{
	struct client *c = &p->client[i];
	const struct sim_corosync *co = &p->w->node[i].co;

	if (qd_ring_id_equal(c->ring, co->announced_ring))
		return;
	c->ring_before = c->ring;
	c->ring = co->announced_ring;
	if (c->repeats)
		c->next = p->w->now + sim_random(p->w, 50, 3000);
}

void client_start(struct play *p, uint32_t i)
{
	p->client[i] = (struct client){ .running = true, .ring = p->w->node[i].co.announced_ring };
}
