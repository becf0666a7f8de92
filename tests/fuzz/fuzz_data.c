/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes libcman's data messages and ports, which use CPG groups that processes on any node can
 * join and send to. The application must receive a message, with its original payload, sender and
 * port, exactly if it is valid and addressed to this node. The name of an unrelated CPG group must
 * never be mistaken for a port.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

/* These files are included to reach port_of_group() and the static variable `current`. */
#include "libcman/call.c"
#include "libcman/ports.c"

enum { LOCAL_ID = 3, EVENTS_MAX = 200, GROUP_MAX = 8, HEAD_BYTES = 12 };

static struct cman_stack stack;

/* Decide from the wire format, independently of the library, whether to accept a message. */
static bool is_for_this_node(const uint8_t *b, size_t size)
{
	static const uint8_t all[4] = { 0 }, local[4] = { 0, 0, 0, LOCAL_ID };

	return size >= HEAD_BYTES && size <= HEAD_BYTES + DATA_MAX && memcmp(b, "CMD1", 4) == 0 &&
	       (memcmp(b + 4, all, 4) == 0 || memcmp(b + 4, local, 4) == 0);
}

static void message_comes(struct fuzz *f)
{
	uint8_t how = fuzz_u8(f), bytes[300], *exact;
	uint32_t from = fuzz_u32(f);
	size_t size = fuzz_bytes(f, bytes, fuzz_u8(f));
	struct cman_message *m;

	if ((how & 1) && size >= 8)
		memcpy(bytes, "CMD1\0\0\0", 7);
	exact = malloc(size ? size : 1);
	MUST(exact);
	memcpy(exact, bytes, size);
	data_arrives(&stack, from, exact, size);
	m = queue_take(&stack.queue, 0);
	MUST((m != NULL) == is_for_this_node(bytes, size));
	if (m) {
		MUST(m->kind == MESSAGE_DATA);
		MUST(m->node_id == (int)from && m->port == bytes[8]);
		MUST(m->length == size - HEAD_BYTES);
		MUST(memcmp(m->body, bytes + HEAD_BYTES, m->length) == 0);
	}
	free(m);
	free(exact);
}

/* ---- Port listeners ---- */

static size_t members_take(struct fuzz *f, struct cpg_address list[GROUP_MAX])
{
	size_t count = fuzz_u8(f) % (GROUP_MAX + 1);

	for (size_t i = 0; i < count; i++)
		list[i] = (struct cpg_address){ .nodeid = fuzz_u8(f) % 5,
						.pid = fuzz_u8(f) % 4,
						.reason = 1 };
	return count;
}

/* Report an arbitrary change of a port's group. It must cause only port events. */
static void group_changes(struct fuzz *f)
{
	struct cpg_address now[GROUP_MAX], gone[GROUP_MAX], came[GROUP_MAX];
	size_t members = members_take(f, now), left = members_take(f, gone);
	size_t joined = members_take(f, came);
	struct cman_message *m;

	data_port_changes(stack.bound.handle, NULL, now, members, gone, left, came, joined);
	MUST(stack.port_state != PORT_JOINING);
	while ((m = queue_take(&stack.queue, 0))) {
		MUST(m->kind == MESSAGE_EVENT);
		MUST(m->reason == CMAN_REASON_PORTOPENED || m->reason == CMAN_REASON_PORTCLOSED);
		free(m);
	}
}

static void name_is_seen(struct fuzz *f)
{
	static const char prefix[] = "cman.port.";
	struct cpg_name group = { .length = 0 };
	char again[40];
	uint8_t how = fuzz_u8(f);
	size_t at = how & 1 ? sizeof(prefix) - 1 : 0;
	unsigned port;

	memcpy(group.value, prefix, at);
	group.length = (uint32_t)(at + fuzz_bytes(f, group.value + at, how % 100));
	if (how == 0xff)
		group.length = UINT32_MAX; /* corosync never sends such a length */
	port = port_of_group(&group);
	if (!port)
		return;
	/* Only the exact name that a listener on this port joins may be recognized. */
	(void)snprintf(again, sizeof(again), "cman.port.%u", port);
	MUST(group.length == strlen(again));
	MUST(memcmp(group.value, again, group.length) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	memset(&stack, 0, sizeof(stack));
	stack.node_id = LOCAL_ID;
	stack.port_state = PORT_JOINING;
	MUST(queue_init(&stack.queue) == 0);
	stack.call.stack = &stack;
	current = &stack.call; /* corosync's callbacks run in a call */
	for (unsigned i = 0; f.left && i < EVENTS_MAX; i++) {
		switch (fuzz_u8(&f) % 3) {
		case 0:
			message_comes(&f);
			break;
		case 1:
			group_changes(&f);
			break;
		default:
			name_is_seen(&f);
		}
	}
	queue_done(&stack.queue);
	return 0;
}
