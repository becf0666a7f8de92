// SPDX-License-Identifier: BSD-3-Clause
/* sampler: record each quorum and membership change that corosync reports on a rig node.
 *
 *	sampler NODE_ID FILE
 *
 * It runs inside the node from boot until the node dies. It appends one line per event
 * to FILE, each with a single write(2), so that a power cut loses nothing:
 *
 *	<ns> n<id> up                                 the sampler has started
 *	<ns> n<id> ring <node>.<seq> <id,id,..>       a nodelist callback
 *	<ns> n<id> quorum <0|1> <node>.<seq> <id,..>  a quorum callback
 *	<ns> n<id> end <why>                          corosync is gone
 *
 * <ns> is CLOCK_MONOTONIC, which all nodes of a rig share. Each "quorum" line is a
 * sample for the split-brain check (split_brain_check.c). A sample lasts until the node's next
 * "quorum" or "end" line, or until the "dead" line that chassis.sh appends when the
 * node dies. Whenever corosync is not running, the sampler keeps trying to connect.
 */
#include <corosync/corotypes.h>
#include <corosync/quorum.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sched.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SAMPLER_RETRY_NS (10 * 1000 * 1000)
#define SAMPLER_LINE_MAX 1024
#define SAMPLER_RT_PRIO	 50 /* below corosync's 99, above the programs that load the machine */

struct sampler {
	unsigned node_id;
	int fd;
};

static struct sampler
	sampler; /* global, because libquorum's callbacks take no user data argument */

static uint64_t now_ns(void)
{
	struct timespec ts;

	(void)clock_gettime(CLOCK_MONOTONIC, &ts); /* cannot fail for this clock */
	return (uint64_t)ts.tv_sec * 1000000000u + (uint64_t)ts.tv_nsec;
}

/* Append one line with the time, the node and the text, or exit if that fails. The rig
 * checks after each scenario that every sampler is still running. */
static void sampler_record(const char *text)
{
	char line[SAMPLER_LINE_MAX];
	int len = snprintf(line, sizeof(line), "%" PRIu64 " n%u %s\n", now_ns(), sampler.node_id,
			   text);

	if (len < 0 || (size_t)len >= sizeof(line) || write(sampler.fd, line, (size_t)len) != len) {
		fprintf(stderr, "sampler: cannot write: %s\n", strerror(errno));
		exit(1);
	}
}

/* Write "1,2,3" into `text`, or "-" for an empty list. */
static void members_format(const uint32_t *list, uint32_t count, char *text, size_t size)
{
	size_t at = 0;

	(void)snprintf(text, size, "-");
	for (uint32_t i = 0; i < count; i++) {
		int n = snprintf(text + at, size - at, "%s%" PRIu32, i ? "," : "", list[i]);

		if (n < 0 || (size_t)n >= size - at)
			return;
		at += (size_t)n;
	}
}

static void on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring,
		      uint32_t count, const uint32_t *list)
{
	char members[512], text[SAMPLER_LINE_MAX - 64];

	(void)handle;
	members_format(list, count, members, sizeof(members));
	(void)snprintf(text, sizeof(text), "quorum %d %" PRIu32 ".%" PRIx64 " %s", quorate ? 1 : 0,
		       ring.nodeid, ring.seq, members);
	sampler_record(text);
}

static void on_nodelist(quorum_handle_t handle, struct quorum_ring_id ring, uint32_t count,
			const uint32_t *list, uint32_t joined_count, const uint32_t *joined,
			uint32_t left_count, const uint32_t *left)
{
	char members[512], text[SAMPLER_LINE_MAX - 64];

	(void)handle, (void)joined_count, (void)joined, (void)left_count, (void)left;
	members_format(list, count, members, sizeof(members));
	(void)snprintf(text, sizeof(text), "ring %" PRIu32 ".%" PRIx64 " %s", ring.nodeid, ring.seq,
		       members);
	sampler_record(text);
}

/* Connect to corosync and start tracking. Returns false if corosync is not running yet. */
static bool sampler_connect(quorum_handle_t *ret_handle, int *ret_fd)
{
	quorum_model_v1_data_t data = {
		.model = QUORUM_MODEL_V1,
		.quorum_notify_fn = on_quorum,
		.nodelist_notify_fn = on_nodelist,
	};
	uint32_t type = QUORUM_FREE;
	quorum_handle_t handle;

	if (quorum_model_initialize(&handle, QUORUM_MODEL_V1, (quorum_model_data_t *)&data, &type,
				    NULL) != CS_OK)
		return false;
	if (quorum_fd_get(handle, ret_fd) != CS_OK ||
	    quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES) != CS_OK) {
		(void)quorum_finalize(handle); /* errors do not matter: the caller retries */
		return false;
	}
	*ret_handle = handle;
	return true;
}

/* Record callbacks until corosync exits. */
static void sampler_follow(quorum_handle_t handle, int fd)
{
	struct pollfd pfd = { .fd = fd, .events = POLLIN };

	for (;;) {
		if (poll(&pfd, 1, -1) < 0 && errno != EINTR)
			break;
		if (pfd.revents && quorum_dispatch(handle, CS_DISPATCH_ALL) != CS_OK)
			break;
	}
	sampler_record("end corosync-gone");
	(void)quorum_finalize(handle); /* an error does not matter: corosync is gone */
}

int main(int argc, char **argv)
{
	struct sched_param rt = { .sched_priority = SAMPLER_RT_PRIO };
	const struct timespec retry = { .tv_nsec = SAMPLER_RETRY_NS };
	quorum_handle_t handle = 0;
	unsigned long id = argc == 3 ? strtoul(argv[1], NULL, 10) : 0;
	int fd = -1;

	if (id < 1 || id > 64) {
		fprintf(stderr, "usage: sampler NODE_ID FILE\n");
		return 2;
	}
	sampler.node_id = (unsigned)id;
	sampler.fd = open(argv[2], O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	if (sampler.fd < 0) {
		fprintf(stderr, "sampler: %s: %s\n", argv[2], strerror(errno));
		return 1;
	}
	/* These calls only improve the accuracy of the timestamps, so they may fail. */
	(void)sched_setscheduler(0, SCHED_RR, &rt);
	(void)mlockall(MCL_CURRENT);
	sampler_record("up");
	for (;;) {
		if (sampler_connect(&handle, &fd))
			sampler_follow(handle, fd);
		(void)nanosleep(&retry, NULL); /* a signal may end it earlier */
	}
}
