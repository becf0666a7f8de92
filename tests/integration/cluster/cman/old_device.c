/* SPDX-License-Identifier: BSD-3-Clause */
/* A quorum device written like a program of the CMAN era. It registers, polls until it
 * is asked to exit, and unregisters.
 *
 *	old_device NAME VOTES [PAUSE]
 *
 * It reads single characters from stdin: "+" makes the device available, "-" makes it
 * unavailable, and "." exits. In between, it reads the node list and polls every PAUSE
 * ms (default: 500).
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <unistd.h>
#include "libcman.h"

static int show(cman_handle_t h)
{
	struct cman_qdev_info info;

	if (cman_get_quorum_device(h, &info) < 0)
		return -1;
	printf("device %s %s votes %d\n", info.qi_name,
	       info.qi_state == CLUSTER_NODESTATE_MEMBER ? "available" : "not available",
	       info.qi_votes);
	return 0;
}

/* Read the node list before polling, as CMAN's qdiskd did to determine the members. */
static int query_and_poll(cman_handle_t h, int available)
{
	cman_node_t nodes[64];
	int count;

	return cman_get_nodes(h, 64, &count, nodes) < 0 ? -1
							: cman_poll_quorum_device(h, available);
}

/* Returns 1 for a character, 0 for none within the pause, -1 at the end of stdin. */
static int next(char *byte, int pause_ms)
{
	struct timeval pause;
	fd_set fds;

	pause.tv_sec = 0;
	pause.tv_usec = pause_ms * 1000;
	FD_ZERO(&fds);
	FD_SET(0, &fds);
	if (select(1, &fds, NULL, NULL, &pause) < 1)
		return 0;
	return read(0, byte, 1) == 1 && *byte != '.' ? 1 : -1;
}

int main(int argc, char **argv)
{
	cman_handle_t h = cman_admin_init(NULL);
	char byte = '+';
	int pause_ms = argc > 3 ? atoi(argv[3]) : 500;
	int available = 1, got;

	setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc < 3 || !h || cman_register_quorum_device(h, argv[1], atoi(argv[2])) < 0) {
		perror("cman");
		return 1;
	}
	if (show(h) < 0)
		return 1;
	do {
		if (query_and_poll(h, available) < 0) {
			perror("look_and_poll");
			return 1;
		}
		got = next(&byte, pause_ms);
		if (got > 0) {
			available = byte == '+';
			if (cman_poll_quorum_device(h, available) < 0 || show(h) < 0)
				return 1;
		}
	} while (got >= 0);
	if (cman_unregister_quorum_device(h) == 0 || errno != EBUSY)
		printf("unregistered while it was available\n");
	if (cman_poll_quorum_device(h, 0) < 0 || cman_unregister_quorum_device(h) < 0)
		perror("cman_unregister_quorum_device");
	if (show(h) < 0 && errno == ENOENT)
		printf("no device\n");
	return cman_finish(h) == 0 ? 0 : 1;
}
