/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Watches the node states on a quorum disk.
 *
 *	bench_lun IMAGE NODES
 *
 * For each change it prints "TIME nN STATE": CLOCK_MONOTONIC in nanoseconds, the node ID, and the
 * state byte of the node's status block (2 initializing, 5 running, 6 master). The state is 1
 * while any slot lists an eviction notice for the node. IMAGE is the backing file of the rig's loop
 * device. It polls every 2 ms, until its output is closed or a signal ends it.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define NODES_MAX      64
#define SLOT_BYTES     4096
#define STATE_OFFSET   (32 + 24)  /* envelope size + offset in the status payload */
#define NOTICES_OFFSET (112 + 64) /* offset of the extension + offset of the mask in it */
#define STATE_EVICTED  1

/* Return the nodes for which any slot lists an eviction notice. Node n is bit n - 1. A read error
 * is ignored, because the caller's next read reports it. */
static uint64_t evicted_nodes(int fd, long nodes)
{
	uint64_t all = 0, listed;

	for (long n = 1; n <= nodes; n++) {
		if (pread(fd, &listed, sizeof(listed), n * SLOT_BYTES + NOTICES_OFFSET) ==
		    sizeof(listed))
			all |= le64toh(listed);
	}
	return all;
}

int main(int argc, char **argv)
{
	const struct timespec pause = { .tv_nsec = 2000000 };
	int fd = argc == 3 ? open(argv[1], O_RDONLY | O_CLOEXEC) : -1;
	long nodes = argc == 3 ? strtol(argv[2], NULL, 10) : 0;
	uint8_t last[NODES_MAX + 1] = { 0 };

	if (fd < 0 || nodes < 1 || nodes > NODES_MAX) {
		fputs("usage: bench_lun IMAGE NODES\n", stderr);
		return 2;
	}
	for (;;) {
		const uint64_t evicted = evicted_nodes(fd, nodes);
		struct timespec t;

		(void)clock_gettime(CLOCK_MONOTONIC, &t); /* cannot fail */
		for (long n = 1; n <= nodes; n++) {
			uint8_t state;

			if (pread(fd, &state, 1, n * SLOT_BYTES + STATE_OFFSET) != 1) {
				perror(argv[1]);
				return 1;
			}
			if (evicted >> (n - 1) & 1)
				state = STATE_EVICTED;
			if (state == last[n])
				continue;
			last[n] = state;
			if (printf("%lld%09ld n%ld %u\n", (long long)t.tv_sec, t.tv_nsec, n,
				   state) < 0 ||
			    fflush(stdout) != 0)
				return 1;
		}
		(void)nanosleep(&pause, NULL); /* an interruption is harmless */
	}
}
