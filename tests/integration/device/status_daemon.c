/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A fake qdiskd that answers on a status socket without needing a cluster.
 *
 *   status_daemon SOCKET well      two healthy nodes
 *   status_daemon SOCKET ill       quorate but with many problems; counters grow with each reply
 *   status_daemon SOCKET blocked   no quorum
 *   status_daemon SOCKET doomed    no quorum, and a node is about to be fenced
 *   status_daemon SOCKET detailed  the optional members of the status that need a working disk
 *   status_daemon SOCKET failing   those that describe a failing disk and a failing fence device
 *   status_daemon SOCKET file PATH whatever this file contains at the time of the request
 */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "../../unit/status/status_fixture.h"
#include "io/system/file.h"

static void two_nodes(struct status_snapshot *s)
{
	s->node[1] = s->node[2];
	s->node[1].id = 2;
	(void)snprintf(s->node[1].name, sizeof(s->node[1].name), "n2");
	s->node_count = 2;
	s->votes = 1;
	s->master_wins = true;
	s->visible = s->corosync.members = s->quorate_set = 3;
	s->corosync.total_votes = s->corosync.expected_votes = 3;
	s->corosync.quorum = 2;
	s->heuristic[1].up = true;
	s->fence_node = 0;
	s->io_since_ms = 0;
	s->counts = (struct status_counts){ .masters = 1 };
	for (uint32_t i = 8; i < 12; i++)
		s->read_times.power[i] = s->write_times.power[i] = 1000;
	s->read_times.sum_us = s->write_times.sum_us = 4000000;
}

static void add_problems(struct status_snapshot *s)
{
	s->heuristic[1].up = false;
	s->node[1].up = false;
	s->vote = QD_VOTE_WITHDRAWN;
	s->latencies.read.p99_us = 150000;
	snapshot_fences();
}

static void add_details(struct status_snapshot *s)
{
	s->pacemaker.state = SURVEY_RUNNING;
	s->pacemaker.cluster.nodes = (struct pacemaker_nodes){ .online = 3, .serving = 1 };
	s->has_guests = true;
	s->node[1].device_ms = 300;
	s->uses_proofs = true;
	s->proves_off = qd_bit(2);
	s->node[0].proof.state = STATUS_UNPROVEN;
	s->node[1].proof = (struct status_proof){ STATUS_BY_DRILL, 1800000000 };
	s->fence_node = 2;
	s->maintenance_s = 600;
	(void)snprintf(s->maintenance_reason, sizeof(s->maintenance_reason), "SAN work");
	(void)snprintf(s->restart, sizeof(s->restart), "interval");
}

static void add_failures(struct status_snapshot *s)
{
	s->failing = (struct status_failing){ .error = EIO, .since_ms = NOW_MS - 1000 };
	s->node[1].fencing = (struct status_fencing){ .state = STATUS_FENCING_WAITS, .tries = 1 };
	s->node[1].stepped_down = true;
	(void)snprintf(s->node[1].device, sizeof(s->node[1].device), "no answer");
}

/* Advance the event counters, so that alerts on their rates fire. */
static void advance_counters(struct status_snapshot *s)
{
	struct status_counts *c = &s->counts;

	c->fenced++, c->fencing_failed++, c->fencing_impossible++, c->votes_lost++, c->masters++;
	c->io_errors++, c->io_late++, c->io_late_vote_kept++;
	s->late_ticks++;
	s->read_times.power[18] += 10;
	s->read_times.sum_us += 2600000;
}

/* Answer each request with the contents of a file. Returns an exit status if the socket fails. */
static int file_serve(const char *socket_name, const char *path)
{
	static char text[STATUS_REPLY_MAX];
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int client, server = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);

	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", socket_name);
	if (server < 0 || bind(server, (struct sockaddr *)&address, sizeof(address)) < 0 ||
	    listen(server, 4) < 0)
		return 2;
	while ((client = accept(server, NULL, NULL)) >= 0) {
		if (read(client, text, sizeof(text)) > 0 &&
		    file_read(text, sizeof(text), "%s", path))
			(void)send(client, text, strlen(text), MSG_NOSIGNAL);
		(void)close(client);
	}
	return 2;
}

int main(int argc, char **argv)
{
	bool unhealthy = argc == 3 && strcmp(argv[2], "ill") == 0;
	bool doomed = argc == 3 && strcmp(argv[2], "doomed") == 0;

	if (argc == 4 && strcmp(argv[2], "file") == 0)
		return file_serve(argv[1], argv[3]);
	if (argc != 3 || status_open(argv[1], STATUS_PUBLIC, &status) != 0)
		return 2;
	(void)setenv("TZ", "UTC", 1);
	snapshot_fill(&snapshot);
	two_nodes(&snapshot);
	if (unhealthy)
		add_problems(&snapshot);
	if (strcmp(argv[2], "detailed") == 0)
		add_details(&snapshot);
	if (strcmp(argv[2], "failing") == 0)
		add_failures(&snapshot);
	snapshot.corosync.quorate = strcmp(argv[2], "blocked") != 0 && !doomed;
	if (doomed) {
		snapshot.node[1].timeout = STATUS_TIMEOUT_PATH;
		(void)snprintf(snapshot.node[1].distrusted, STATUS_DEVICES_LEN, "bmc2");
	}
	for (;;) {
		struct pollfd asked = { .fd = status_fd(status), .events = POLLIN };

		(void)poll(&asked, 1, -1);
		status_dispatch(status, &snapshot, NOW_MS);
		snapshot.cycles++;
		if (unhealthy)
			advance_counters(&snapshot);
	}
}
