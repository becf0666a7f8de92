/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: runs each call to corosync in its own thread, so that it can time out. See private.h. */
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "private.h"
#include "io/system/clock.h"
#include "io/system/thread.h"

/*
 * The thread's stack must hold a corosync message of 1 MiB. It should not be much larger, because
 * CMAN's daemons lock all their memory.
 */
#define STACK_BYTES (1280 * 1024)

#define AGAIN_PAUSE_MS 10
#define LOCK_WAIT_MS   1000

static __thread struct cman_call *current; /* the call that this thread is executing */

uint64_t call_limit_ms(uint64_t token_ms)
{
	uint64_t limit_ms = token_ms + CALL_SPARE_MS;

	return limit_ms > CALL_LIMIT_MS ? limit_ms : CALL_LIMIT_MS;
}

uint64_t call_now_ms(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_MONOTONIC, &now); /* cannot fail */
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

static int join(pthread_t thread, uint64_t until_ms)
{
	const struct timespec until = {
		.tv_sec = (time_t)(until_ms / 1000),
		.tv_nsec = (long)(until_ms % 1000) * 1000000,
	};

	return -pthread_clockjoin_np(thread, NULL, CLOCK_MONOTONIC, &until);
}

static void *call_thread(void *argument)
{
	struct cman_call *c = argument;

	current = c;
	c->result = c->function(c->stack, &c->request);
	if (atomic_flag_test_and_set(&c->over))
		stack_end(c->stack);
	return NULL;
}

int call_begin(struct cman_call *c, struct cman_stack *s, call_function *function,
	       const struct cman_request *r)
{
	c->stack = s;
	c->function = function;
	c->request = *r;
	if (r->length)
		memcpy(c->data, r->data, r->length);
	c->request.data = c->data;
	c->started_ms = call_now_ms();
	c->pid = getpid();
	atomic_flag_clear(&c->over);
	return thread_start(STACK_BYTES, call_thread, c, &c->thread);
}

int call_wait(struct cman_call *c, uint64_t until_ms)
{
	return join(c->thread, until_ms);
}

bool call_abandon(struct cman_call *c)
{
	const pthread_t thread = c->thread;

	if (atomic_flag_test_and_set(&c->over)) {
		(void)pthread_join(thread, NULL);
		return false;
	}
	(void)pthread_detach(thread); /* `c` may already have been freed */
	return true;
}

static void *end_thread(void *argument)
{
	stack_end(argument);
	return NULL;
}

void call_end_stack(struct cman_stack *s)
{
	const uint64_t until_ms = call_now_ms() + s->limit_ms;
	pthread_t thread;

	if (thread_start(STACK_BYTES, end_thread, s, &thread) != 0)
		stack_end(s);
	else if (join(thread, until_ms) != 0)
		(void)pthread_detach(thread);
}

struct cman_stack *call_stack(void)
{
	return current->stack;
}

bool call_again(cs_error_t rc)
{
	if (rc != CS_ERR_TRY_AGAIN || !current ||
	    call_now_ms() >= current->started_ms + CALL_AGAIN_MS)
		return false;
	clock_pause(AGAIN_PAUSE_MS);
	return true;
}

/*
 * The wait for the lock is limited to LOCK_WAIT_MS. A thread that holds it for longer is blocked on
 * corosync, and is no longer modifying a handle table.
 */
void call_table_lock(bool acquire)
{
	static atomic_bool taken;

	for (unsigned ms = 0; acquire && atomic_exchange(&taken, true) && ms < LOCK_WAIT_MS; ms++)
		clock_pause(1);
	if (!acquire)
		taken = false;
}
