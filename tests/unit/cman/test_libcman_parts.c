/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of libcman internals that need no corosync: the message queue, the header of a data
 * message, and the threads that make calls to corosync.
 */
#include <stdlib.h>

#include "../test.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "libcman/private.h"

/* ---- The queue ---- */

static struct cman_queue q;

static void end(void)
{
	queue_done(&q); /* the leak sanitizer verifies that this frees all messages */
}

static void begin(void)
{
	assert_int_equal(queue_init(&q), 0);
	test_after(end);
}

static bool readable(void)
{
	struct pollfd p = { .fd = q.fd, .events = POLLIN };

	return poll(&p, 1, 0) == 1;
}

static void push(enum cman_message_kind kind, int argument)
{
	struct cman_message *m = queue_push(&q, kind, 0);

	assert_non_null(m);
	m->argument = argument;
}

/* Remove the first message of a kind not in `ignored`. Return its argument, or -1 if none. */
static int take(unsigned ignored)
{
	struct cman_message *m = queue_take(&q, ignored);
	int argument = m ? m->argument : -1;

	free(m);
	return argument;
}

TEST(queue_returns_messages_in_order, begin)
{
	for (int i = 1; i <= 3; i++)
		push(MESSAGE_EVENT, i);
	for (int i = 1; i <= 3; i++)
		assert_int_equal(take(0), i);
	assert_int_equal(take(0), -1);
}

CASE(queue_is_readable_while_it_has_messages, begin, assert_false(readable()),
     push(MESSAGE_EVENT, 1), push(MESSAGE_DATA, 2), assert_true(readable()), is(take(0), 1),
     assert_true(readable()), is(take(0), 2), assert_false(readable()))

TEST(queue_leaves_ignored_kinds_in_place, begin)
{
	push(MESSAGE_DATA, 1);
	push(MESSAGE_EVENT, 2);
	push(MESSAGE_DATA, 3);
	push(MESSAGE_CONFCHG, 4);
	assert_int_equal(take(MESSAGE_DATA), 2);
	assert_int_equal(take(MESSAGE_DATA), 4);
	assert_int_equal(take(MESSAGE_DATA), -1);
	/* The tail of the queue was removed. A new message must still be appended at the end. */
	push(MESSAGE_DATA, 5);
	assert_int_equal(take(0), 1);
	assert_int_equal(take(0), 3);
	assert_int_equal(take(0), 5);
}

CASE(queue_drops_one_kind, begin, push(MESSAGE_EVENT, 1), push(MESSAGE_DATA, 2),
     push(MESSAGE_EVENT, 3), queue_drop(&q, MESSAGE_EVENT), push(MESSAGE_DATA, 4), is(take(0), 2),
     is(take(0), 4), assert_false(readable()))

TEST(queue_is_full_at_its_limit, begin)
{
	for (int i = 0; i < QUEUE_MAX - 1; i++)
		push(MESSAGE_DATA, i);
	assert_false(queue_full(&q));
	push(MESSAGE_DATA, QUEUE_MAX);
	assert_true(queue_full(&q));
}

/* ---- The header of a data message ---- */

/*
 * Deliver a message from node 5 to the local node, 0x01020304. Return the port of the queued
 * message, or -1 if the message was dropped.
 */
static int arrive(const unsigned char *raw, size_t length)
{
	struct cman_stack *s = stack_new();
	struct cman_message *m;
	int port;

	s->node_id = 0x01020304;
	data_arrives(s, 5, raw, length);
	m = queue_take(&s->queue, 0);
	port = m ? m->port : -1;
	assert_true(!m || (m->node_id == 5 && m->length == length - 12));
	free(m);
	stack_end(s);
	return port;
}

TEST(data_message_is_queued_only_if_valid_and_addressed_to_this_node)
{
	static unsigned char raw[12 + DATA_MAX + 1] = { 'C', 'M', 'D', '1', 1, 2, 3, 4, 178 };

	assert_int_equal(arrive(raw, 12), 178);
	assert_int_equal(arrive(raw, sizeof(raw) - 1), 178);
	assert_int_equal(arrive(raw, 11), -1);
	assert_int_equal(arrive(raw, sizeof(raw)), -1);
	raw[7] = 5; /* addressed to another node */
	assert_int_equal(arrive(raw, 12), -1);
	memset(raw + 4, 0, 4); /* addressed to all nodes */
	assert_int_equal(arrive(raw, 12), 178);
	raw[0] = 'X';
	assert_int_equal(arrive(raw, 12), -1);
}

/* ---- Calls ---- */

/* A fake call. If r->number is a descriptor, the call blocks until it can read a byte from it. */
static int fake_call(struct cman_stack *s, const struct cman_request *r)
{
	char byte;

	assert_non_null(s);
	return r->number < 0 || read(r->number, &byte, 1) == 1 ? 77 : -EIO;
}

TEST(call_that_finishes_in_time_returns_its_result)
{
	const struct cman_request r = { .number = -1 };
	struct cman_stack *s = stack_new();

	assert_int_equal(call_begin(&s->call, s, fake_call, &r), 0);
	assert_int_equal(call_wait(&s->call, call_now_ms() + 60000), 0);
	assert_int_equal(s->call.result, 77);
	call_end_stack(s);
}

static struct cman_stack *stack;
static struct cman_request request;
static int go[2], gone[2];

/*
 * Create a stack and a request that blocks until the test writes to the pipe `go`. The stack owns
 * the write end of the pipe `gone`, so end-of-file on that pipe shows that the stack was destroyed.
 */
static void stack_begin(void)
{
	assert_int_equal(pipe(go), 0);
	assert_int_equal(pipe(gone), 0);
	stack = stack_new();
	assert_non_null(stack);
	(void)close(stack->sources_fd);
	stack->sources_fd = gone[1];
	request = (struct cman_request){ .number = go[0] };
}

/* Let the blocked call return, and wait until the stack has been destroyed. */
static void assert_stack_ends(void)
{
	char byte;

	assert_int_equal(write(go[1], "x", 1), 1);
	assert_int_equal(read(gone[0], &byte, 1), 0);
	(void)close(go[0]);
	(void)close(go[1]);
	(void)close(gone[0]);
}

CASE(abandoned_call_destroys_the_stack_when_it_returns, stack_begin,
     is(call_begin(&stack->call, stack, fake_call, &request), 0),
     is(call_wait(&stack->call, call_now_ms() + 1), -ETIMEDOUT),
     assert_true(call_abandon(&stack->call)), assert_stack_ends())
CASE(stack_is_destroyed_after_pending_question_returns, stack_begin,
     is(call_begin(&stack->query, stack, fake_call, &request), 0), stack->query_pending = true,
     call_end_stack(stack), assert_stack_ends())

CASE(call_limit_is_longer_than_a_long_token, NULL, is(call_limit_ms(0), 7500),
     is(call_limit_ms(3000), 7500), is(call_limit_ms(5500), 7500), is(call_limit_ms(5501), 7501),
     is(call_limit_ms(10000), 12000))
