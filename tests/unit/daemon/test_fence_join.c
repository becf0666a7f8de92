/*
 * Tests of the reply to "fence-join", with which fence_qdisk asks qdiskd whether it should run its
 * wrapped agent. If it got the reply "yours" while a qdiskd is fencing the same node, that node
 * would be fenced twice.
 */
#include <stdio.h>
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"

static struct daemon d;

uint64_t daemon_now_ms(void)
{
	return 100000;
}

size_t pending_answer(struct daemon *daemon, bool begin, char *text, size_t size)
{
	(void)daemon, (void)begin, (void)text, (void)size;
	return 0;
}

void ports_status_renew(struct daemon *daemon)
{
	(void)daemon;
}

void start_say(struct daemon *daemon, const char *format, ...)
{
	(void)daemon, (void)format;
}

size_t reload_answer(struct daemon *daemon, bool begin, char *text, size_t size)
{
	(void)daemon, (void)begin, (void)text, (void)size;
	return 0;
}

/* A cluster of three nodes. This is node 1, the target is node 2, and node 3 may be the master. */
struct row {
	const char *what;
	bool i_rule, i_bid, other_rules, lost_quorum;
	bool dead, evicted, fencing, fenced;
	const char *wanted;
};

static void fill(const struct row *r)
{
	struct qd_state *s = &d.engine.state;
	struct qd_member *m = &s->member[1];

	memset(&d, 0, sizeof(d));
	s->p.node_id = 1;
	s->p.nodes = 7;
	s->p.fencing = true;
	s->role = r->i_rule ? QD_STATE_MASTER : QD_STATE_RUN;
	s->master = r->i_rule ? 1 : r->other_rules ? 3 : 0;
	s->elect.bidding = r->i_bid;
	s->cs.connected = s->cs.quorate = !r->lost_quorum;
	d.facts.node_count = 1;
	d.facts.node[0].node_id = 2;
	(void)snprintf(d.facts.node[0].name, sizeof(d.facts.node[0].name), "n2");
	m->known = true;
	m->dead = r->dead;
	m->fencing = r->fencing;
	m->fenced = r->fenced;
	m->block.incarnation = m->fenced_incarnation = 5;
	m->block.state = r->evicted ? QD_STATE_EVICTED : QD_STATE_RUN;
}

TEST(dead_node_is_fenced_by_one)
{
	static const struct row rows[] = {
		{ "I fence it", .i_rule = true, .dead = true, .fencing = true, .wanted = "runs " },
		{ "I fence it to become master", .i_bid = true, .dead = true, .fencing = true, .wanted = "runs " },
		{ "I have fenced it", .i_rule = true, .dead = true, .fenced = true, .wanted = "done " },
		{ "the master fences it", .other_rules = true, .dead = true, .evicted = true, .wanted = "elsewhere " },
		{ "the master will", .other_rules = true, .dead = true, .wanted = "elsewhere " },
		{ "a bidder does", .dead = true, .wanted = "elsewhere " },
		{ "I have tried", .i_rule = true, .dead = true, .wanted = "yours " },
		{ "I have tried, as a bidder", .i_bid = true, .dead = true, .wanted = "yours " },
		{ "it lives, I rule", .i_rule = true, .wanted = "yours " },
		{ "it lives, another one rules", .other_rules = true, .wanted = "yours " },
		{ "we have lost", .other_rules = true, .lost_quorum = true, .wanted = "refused " },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		char text[512] = "";

		fill(&rows[i]);
		(void)ports_on_request(&d, "fence-join n2", true, text, sizeof(text));
		if (strncmp(text, rows[i].wanted, strlen(rows[i].wanted)) != 0)
			fail_msg("%s: not \"%s\" but \"%s\"", rows[i].what, rows[i].wanted, text);
	}
}
