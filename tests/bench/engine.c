/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs the user-space part of a cycle for an instruction counter: the production engine, protocol
 * and codec, on a quorum disk in memory and without system calls.
 *
 *	valgrind --tool=callgrind --toggle-collect=counted bench_engine NODES NODE CYCLES
 *
 * It runs NODES engines until they have elected a master and all cast the vote, and then for CYCLES
 * more cycles. Of those, the cycles of NODE run inside counted(). Node 1 bids first and becomes the
 * master. The exit status is 0 only if the cluster stayed in its steady state.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "qd_engine.h"

#define SETTLE_CYCLES 60
#define SLOT_BYTES    4096

struct node {
	struct qd_params params;
	struct qd_engine_ops ops;
	struct qd_engine engine;
	struct qd_corosync cs;
	unsigned logmsg_count;
};

static struct node node[QD_NODE_MAX];
static uint8_t disk[(QD_NODE_MAX + 1) * SLOT_BYTES];
static uint32_t node_count;
static uint64_t clock_ms = 1000000;

/* ---- Engine operations ---- */

static void on_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	(void)ctx;
	*ret_now_ms = clock_ms;
	*ret_wall_s = 1000000000u + clock_ms / 1000u;
}

static uint64_t on_random(void *ctx)
{
	static uint64_t last = 0;

	(void)ctx;
	return ++last * 0x9E3779B97F4A7C15u;
}

/* cycle_run() reports the completion of the read, as the daemon's event loop would. */
static void on_read(void *ctx, uint32_t slot_count)
{
	(void)ctx, (void)slot_count;
}

static void on_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	(void)durable; /* this disk has no cache */
	(void)ctx;
	memcpy(disk + (size_t)slot * SLOT_BYTES, bytes, size);
}

static void on_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	const struct node *n = ctx;

	(void)now_ms;
	*ret_cs = n->cs;
}

static void on_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	struct node *n = ctx;

	(void)good_until_ms;
	n->cs.polled_seq = seq;
	n->cs.polled_ring = ring;
	n->cs.polled_cast = cast;
	n->cs.polled_accepted = true;
}

static void on_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	(void)ctx;
	*ret_score = *ret_max = 1;
}

static void on_log(void *ctx, const struct qd_logmsg *msg)
{
	struct node *n = ctx;

	(void)msg;
	n->logmsg_count++;
}

static void on_alarm(void *ctx, uint64_t at_ms)
{
	(void)ctx;
	(void)at_ms; /* no alarm is ever due in the steady state */
}

static void on_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	(void)now_ms;
	(void)wall_s;
	(void)ctx;
	(void)state;
}

static void unexpected(const char *what)
{
	fprintf(stderr, "bench_engine: %s in a calm world\n", what);
	exit(1);
}
static void on_node(void *ctx, uint32_t id)
{
	(void)ctx;
	(void)id;
	unexpected("a kill");
}
static void on_fence(void *ctx, uint32_t id, uint64_t incarnation)
{
	(void)ctx;
	(void)id;
	(void)incarnation;
	unexpected("a fencing");
}
static void on_nothing(void *ctx)
{
	(void)ctx;
	unexpected("a leave");
}
static void on_send_liveness(void *ctx, struct qd_liveness_msg msg)
{
	(void)ctx;
	(void)msg;
	unexpected("a word");
}
static void on_pet(void *ctx)
{
	(void)ctx;
	unexpected("a pet");
}
static void on_self_fence(void *ctx, enum qd_self_fence reason)
{
	(void)ctx;
	(void)reason;
	unexpected("a self-fence");
}
static void on_exit_wanted(void *ctx, int status)
{
	(void)ctx;
	(void)status;
	unexpected("an exit");
}

/* ---- The cluster ---- */

static void node_open(uint32_t id, const struct qd_label *label)
{
	const uint32_t interval_ms = 240;
	struct node *n = &node[id - 1];
	qd_mask all = node_count == QD_NODE_MAX ? ~(qd_mask)0 : qd_bit(node_count + 1) - 1;

	n->params = (struct qd_params){
		.node_id = id,
		.nodes = all,
		.node_count = node_count,
		.timings = { .interval_ms = interval_ms,
			     .tko = 8,
			     .tko_up = 2,
			     .upgrade_wait = 2,
			     .master_wait = 3 },
		.token_ms = 15 * interval_ms,
		.consensus_ms = 18 * interval_ms,
		.device_timeout_ms = 7 * interval_ms,
		.sync_timeout_ms = 15 * interval_ms,
		.eviction_timeout_ms = 8 * interval_ms,
		.score_stable_ms = 10 * interval_ms,
		.votes = node_count - 1,
		.allow_kill = true,
		.fencing = true,
	};
	for (uint32_t i = 0; i < node_count; i++)
		n->params.node_votes[i] = 1;
	(void)snprintf(n->params.node_name, sizeof(n->params.node_name), "node%u.example.org", id);
	n->cs = (struct qd_corosync){
		.connected = true,
		.registered = true,
		.ring = { .node_id = 1, .seq = 8 },
		.members = all,
		.view = all,
		.quorate = true,
		.quorum = node_count,
	};
	n->ops = (struct qd_engine_ops){
		.ctx = n,
		.clock = on_clock,
		.random = on_random,
		.read = on_read,
		.write = on_write,
		.corosync = on_corosync,
		.vote = on_vote,
		.unregister = on_nothing,
		.kill_local_corosync = on_nothing,
		.kill_peer_corosync = on_node,
		.send_liveness = on_send_liveness,
		.fence = on_fence,
		.score = on_score,
		.pet = on_pet,
		.self_fence = on_self_fence,
		.exit = on_exit_wanted,
		.log_message = on_log,
		.alarm = on_alarm,
		.publish = on_publish,
	};
	qd_engine_init(&n->engine, &n->ops, &n->params, label, 512, node_count);
}

static void cycle_run(struct node *n)
{
	qd_engine_tick(&n->engine, /* missed */ 0);
	qd_engine_read_done(&n->engine, QD_IO_OK, disk, /* latency_us */ 500);
	qd_engine_write_done(&n->engine, n->params.node_id, QD_IO_OK, /* latency_us */ 500);
}

/* callgrind's option --toggle-collect refers to this function by name. */
void counted(struct node *n);
void __attribute__((noinline)) counted(struct node *n)
{
	cycle_run(n);
}

static bool all_cast(void)
{
	for (uint32_t i = 0; i < node_count; i++) {
		const struct qd_state *s = &node[i].engine.state;

		if (s->vote.state != QD_VOTE_CAST || s->master != 1)
			return false;
	}
	return true;
}

int main(int argc, char **argv)
{
	unsigned long count = argc == 4 ? strtoul(argv[1], NULL, 10) : 0;
	unsigned long of = argc == 4 ? strtoul(argv[2], NULL, 10) : 0;
	unsigned long cycles = argc == 4 ? strtoul(argv[3], NULL, 10) : 0;
	struct qd_label label = { .created_s = 1,
				  .name = "bench",
				  .sector_size = 512,
				  .has_ext = true,
				  .uuid = "bench",
				  .capacity = QD_NODE_MAX };

	if (count < 2 || count > QD_NODE_MAX || of < 1 || of > count || !cycles) {
		fputs("usage: bench_engine NODES NODE CYCLES\n", stderr);
		return 2;
	}
	node_count = (uint32_t)count;
	qd_label_encode(&label, disk, SLOT_BYTES);
	for (uint32_t id = 1; id <= node_count; id++)
		node_open(id, &label);
	for (unsigned long c = 0; c < SETTLE_CYCLES + cycles; c++, clock_ms += 240) {
		for (uint32_t i = 0; i < node_count; i++) {
			if (c < SETTLE_CYCLES || i + 1 != of)
				cycle_run(&node[i]);
			else
				counted(&node[i]);
		}
		if (c + 1 == SETTLE_CYCLES) {
			for (uint32_t i = 0; i < node_count; i++)
				node[i].logmsg_count = 0;
		}
		if (c + 1 >= SETTLE_CYCLES && !all_cast()) {
			fprintf(stderr, "bench_engine: not all cast in cycle %lu\n", c);
			return 1;
		}
	}
	for (uint32_t i = 0; i < node_count; i++) {
		if (node[i].logmsg_count)
			unexpected("news");
	}
	return 0;
}
