/* SPDX-License-Identifier: BSD-3-Clause */
/* A messaging program that runs on each node, written like a clustered volume manager of the
 * CMAN era. It binds a port, waits until all members listen on it, and broadcasts a greeting.
 * It exits once it has received all greetings, including its own. They arrive in the same
 * order on every node.
 *
 *	old_talker PORT
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <unistd.h>
#include "libcman.h"

#define MAX_NODES 64

struct talk {
	int heard;
	int port;
};

static void data_callback(cman_handle_t h, void *privdata, char *buf, int len, uint8_t port,
			  int nodeid)
{
	struct talk *talk = (struct talk *)privdata;

	(void)h;
	printf("from %d port %d: %.*s\n", nodeid, (int)port, len, buf);
	talk->heard++;
}

/* Returns the number of members if all of them listen; 0 if not yet. */
static int all_listen(cman_handle_t h, int port)
{
	cman_node_t nodes[MAX_NODES];
	int count, i, members = 0;

	memset(nodes, 0, sizeof(nodes));
	if (cman_get_nodes(h, MAX_NODES, &count, nodes) < 0)
		return 0;
	for (i = 0; i < count; i++) {
		if (!nodes[i].cn_member)
			continue;
		if (cman_is_listening(h, nodes[i].cn_nodeid, (uint8_t)port) != 1)
			return 0;
		members++;
	}
	return members > 1 ? members : 0;
}

static int greet(cman_handle_t h)
{
	cman_node_t local_node;
	char text[300];

	memset(&local_node, 0, sizeof(local_node));
	if (cman_get_node(h, CMAN_NODEID_US, &local_node) < 0)
		return -1;
	sprintf(text, "greetings of %s", local_node.cn_name);
	return cman_send_data(h, text, (int)strlen(text), 0, 0, CMAN_NODEID_ALL) < 0 ? -1 : 0;
}

/* Wait for one message. Once the descriptor is readable, a result of 0 is treated as a
 * closed connection. */
static int hear(cman_handle_t h)
{
	fd_set fds;
	int fd = cman_get_fd(h);

	FD_ZERO(&fds);
	FD_SET(fd, &fds);
	if (select(fd + 1, &fds, NULL, NULL, NULL) != 1)
		return -1;
	return cman_dispatch(h, 0) <= 0 ? -1 : 0;
}

int main(int argc, char **argv)
{
	struct talk talk;
	cman_handle_t h = cman_init(&talk);
	int members, tries = 0;

	talk.heard = 0;
	talk.port = argc > 1 ? atoi(argv[1]) : 11;
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (!h || cman_start_recv_data(h, data_callback, (uint8_t)talk.port) < 0) {
		perror("cman");
		return 1;
	}
	while (!(members = all_listen(h, talk.port)) && tries++ < 150)
		usleep(100000);
	if (!members || greet(h) < 0) {
		perror("talk");
		return 1;
	}
	while (talk.heard < members) {
		if (hear(h) < 0) {
			perror("cman_dispatch");
			return 1;
		}
	}
	cman_end_recv_data(h);
	return cman_finish(h) == 0 ? 0 : 1;
}
