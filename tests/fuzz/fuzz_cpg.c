/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the daemons' CPG group, to which any root process on any node can send. Messages from such
 * an intruder must affect neither a daemon's echoes, which confirm its votes, nor its knowledge of
 * which peers have lost the quorum disk.
 *
 * Two daemons run in each of two "worlds". Only the daemons of world 1 receive the intruder's
 * messages, and their state must remain the same as in world 0.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "io/system/clock.h"

/* cpg.c is included to reach its static callback and to replace its clock. */
static uint64_t fake_ms;
#define clock_now_ms() fake_ms
#include "io/corosync/cpg.c"

enum { NODES = 2, WORLDS = 2, STEPS_MAX = 500, MESSAGES_MAX = 16, MESSAGE_MAX = 800 };

/* A CPG message. Each world queues its daemons' messages and delivers them in the order sent. */
struct message {
	uint32_t from;
	size_t size;
	uint8_t bytes[MESSAGE_MAX];
};

static struct cs daemons[WORLDS][NODES]; /* too large for the stack */
static struct message queue[WORLDS][MESSAGES_MAX];
static unsigned queued[WORLDS];
static struct message last; /* a daemon's latest message, which the intruder may copy */
static uint64_t seq;
static cs_error_t cpg_result; /* the result of cpg_join() and cpg_mcast_joined() */

/* ---- Stubs for libcpg and the corosync adapter ---- */

static cpg_handle_t handle_of(unsigned world, unsigned node)
{
	return world * NODES + node + 1;
}

cs_error_t cpg_initialize(cpg_handle_t *handle, cpg_callbacks_t *callbacks)
{
	(void)handle, (void)callbacks;
	return CS_ERR_LIBRARY; /* daemon_begin() assigns the handles instead */
}

cs_error_t cpg_fd_get(cpg_handle_t handle, int *fd)
{
	(void)handle, (void)fd;
	return CS_ERR_LIBRARY;
}

cs_error_t cpg_leave(cpg_handle_t handle, const struct cpg_name *group)
{
	(void)handle, (void)group;
	return CS_OK;
}

cs_error_t cpg_finalize(cpg_handle_t handle)
{
	(void)handle;
	return CS_OK;
}

cs_error_t cpg_context_set(cpg_handle_t handle, void *context)
{
	(void)handle, (void)context;
	return CS_OK;
}

cs_error_t cpg_context_get(cpg_handle_t handle, void **context)
{
	MUST(handle >= 1 && handle <= NODES * WORLDS);
	*context = &daemons[(handle - 1) / NODES][(handle - 1) % NODES];
	return CS_OK;
}

cs_error_t cpg_dispatch(cpg_handle_t handle, cs_dispatch_flags_t flags)
{
	(void)handle, (void)flags;
	return CS_OK;
}

cs_error_t cpg_join(cpg_handle_t handle, const struct cpg_name *group)
{
	(void)handle;
	MUST(group->length == strlen(GROUP));
	return cpg_result;
}

cs_error_t cpg_mcast_joined(cpg_handle_t handle, cpg_guarantee_t guarantee, const struct iovec *iov,
			    unsigned count)
{
	unsigned world = (unsigned)(handle - 1) / NODES;
	struct message *m = &queue[world][queued[world]];

	MUST(guarantee == CPG_TYPE_AGREED && count == 1);
	MUST(iov->iov_len <= sizeof(m->bytes));
	MUST_BE_DEFINED(iov->iov_base, iov->iov_len);
	if (cpg_result != CS_OK)
		return cpg_result;
	m->from = (uint32_t)(handle - 1) % NODES + 1;
	m->size = iov->iov_len;
	memcpy(m->bytes, iov->iov_base, iov->iov_len);
	queued[world]++;
	last = *m;
	return CS_OK;
}

void cs_call_begin(struct cs_call *call)
{
	(void)call;
}

int cs_call_end(struct cs_call *call, int rc)
{
	(void)call;
	return rc;
}

bool cs_device_known(struct cs *cs)
{
	(void)cs;
	return false;
}

bool cs_gone(int rc)
{
	return rc == CS_ERR_LIBRARY || rc == CS_ERR_BAD_HANDLE;
}

/* ---- Events ---- */

static void receive(unsigned world, const struct message *m)
{
	struct cpg_name group = { .length = 6, .value = "qdiskd" };
	/* The buffer has the exact size, so that AddressSanitizer detects a read beyond it. */
	uint8_t *exact = malloc(m->size ? m->size : 1);

	MUST(exact);
	memcpy(exact, m->bytes, m->size);
	for (unsigned node = 0; node < NODES; node++)
		on_message(handle_of(world, node), &group, m->from, 77, exact, m->size);
	free(exact);
}

static void deliver(void)
{
	for (unsigned world = 0; world < WORLDS; world++) {
		for (unsigned i = 0; i < queued[world]; i++)
			receive(world, &queue[world][i]);
		queued[world] = 0;
	}
}

static void membership_changes(void)
{
	deliver();
	seq++;
	for (unsigned i = 0; i < NODES * WORLDS; i++) {
		struct cs *cs = &daemons[i / NODES][i % NODES];

		cs_echo_new_membership(&cs->echo);
		liveness_msg_new_membership(&cs->liveness_msg, (struct qd_ring_id){ 1, seq });
	}
}

/* Submit a vote. The vote is confirmed only when an echo that was sent after it has returned. */
static void submit_vote(struct cs *cs, bool cast)
{
	struct cs_vote vote = {
		.seq = 1, .ring = { 1, seq }, .cast = cast, .good_until_ms = UINT64_MAX
	};

	if (cs_echo_vote(&cs->echo, &vote, cs->vote_proven, 1000, fake_ms))
		cs_echo_polled(&cs->echo, &vote, cast, true, 1000, fake_ms, fake_ms);
	cs->vote_proven = false;
}

static void daemon_acts(unsigned node, uint8_t what)
{
	if (queued[0] + 1 >= MESSAGES_MAX || queued[1] + 1 >= MESSAGES_MAX)
		deliver();
	for (unsigned world = 0; world < WORLDS; world++) {
		struct cs *cs = &daemons[world][node];

		if (what & 1)
			submit_vote(cs, what & 2);
		if (what & 4)
			cs_cpg_echo(cs);
		cs->liveness.message.disk_failed = what & 8;
		if (what & 16)
			cs_cpg_liveness(cs);
		cs->lost = false;
	}
}

/* Send world 1 either garbage or a modified copy of the latest message, which may be an echo. */
static void intruder_sends(struct fuzz *f)
{
	struct message m = { .from = fuzz_u8(f) };
	uint8_t how = fuzz_u8(f);

	if (m.from >= 1 && m.from <= NODES)
		m.from += NODES; /* corosync does not let a sender forge its node ID */
	if (how & 1) {
		memcpy(m.bytes, last.bytes, last.size);
		m.size = last.size;
		if (how & 2 && m.size)
			(void)fuzz_bytes(f, m.bytes + fuzz_u8(f) % m.size, 1);
		if (m.size == sizeof(struct echo_message))
			m.bytes[8] ^= 0x80; /* the random sender ID cannot be guessed */
	} else {
		m.size = fuzz_bytes(f, m.bytes, how >> 1);
	}
	receive(1, &m);
}

static void check(unsigned node)
{
	const struct cs *baseline = &daemons[0][node], *attacked = &daemons[1][node];

	MUST(memcmp(&baseline->echo, &attacked->echo, sizeof(baseline->echo)) == 0);
	MUST(baseline->vote_proven == attacked->vote_proven);
	MUST(liveness_msg_disk_failed(&baseline->liveness_msg, 3) ==
	     liveness_msg_disk_failed(&attacked->liveness_msg, 3));
	MUST(baseline->echo.returned <= baseline->echo.sent);
}

static void step(struct fuzz *f)
{
	uint8_t event = fuzz_u8(f);

	switch (event & 3) {
	case 0:
		daemon_acts((event >> 2) & 1, event >> 3);
		break;
	case 1:
		intruder_sends(f);
		break;
	case 2:
		cpg_result = event & 0x80 ? CS_ERR_TRY_AGAIN : CS_OK;
		fake_ms += event >> 2 & 0x1f;
		deliver();
		break;
	default:
		if (event & 0x80)
			membership_changes();
	}
	for (unsigned node = 0; node < NODES; node++)
		check(node);
}

static void daemon_begin(struct cs *cs, uint32_t node_id)
{
	cs->cpg = 1;
	cs_cpg_close(cs);
	cs->sender = 0x1111111111111111u * node_id;
	cs->liveness.node_id = node_id;
	cs->lost = cs->liveness.pending = cs->liveness.message.disk_failed = false;
	cs->interval_ms = 200;
	cs->cpg = handle_of((unsigned)((cs - &daemons[0][0]) / NODES), node_id - 1);
	cs_echo_begin(&cs->echo, false, false);
	liveness_msg_begin(&cs->liveness_msg, cs->sender);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	fake_ms = 1000;
	seq = 0;
	cpg_result = CS_OK;
	queued[0] = queued[1] = 0;
	last.size = 0;
	for (unsigned i = 0; i < NODES * WORLDS; i++)
		daemon_begin(&daemons[i / NODES][i % NODES], i % NODES + 1);
	membership_changes();
	for (unsigned i = 0; f.left && i < STEPS_MAX; i++)
		step(&f);
	return 0;
}
