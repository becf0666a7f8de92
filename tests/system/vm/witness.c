/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * witness DISK: measures how long a virtual machine keeps writing after qdiskd decides to
 * self-fence.
 *
 * Every 10 ms, it writes "WRITES DECIDED" to its own disk: the number of writes so far, and the
 * number at the time of the decision (0 until then). Counting writes instead of time keeps the
 * result valid if a busy host pauses the virtual machine.
 *
 * The program acts as the machine's syslog daemon, so it sees the decision immediately. Its memory
 * is locked, so it does not depend on any other disk once it runs.
 */
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define BLOCK	 4096
#define PAUSE_US 10000

static int syslog_open(void)
{
	const struct sockaddr_un log = { .sun_family = AF_UNIX, .sun_path = "/dev/log" };
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);

	return fd < 0 || bind(fd, (const struct sockaddr *)&log, sizeof(log)) != 0 ? -1 : fd;
}

static int decision_is_logged(int log)
{
	char line[BLOCK];
	ssize_t n;

	while ((n = recv(log, line, sizeof(line) - 1, 0)) > 0) {
		line[n] = '\0';
		if (strstr(line, "- REBOOTING"))
			return 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	int disk = argc == 2 ? open(argv[1], O_WRONLY | O_DIRECT) : -1;
	char *block = aligned_alloc(BLOCK, BLOCK);
	unsigned decided = 0;
	int log = syslog_open();

	if (disk < 0 || log < 0 || !block || mlockall(MCL_CURRENT) != 0)
		err(1, "witness");
	for (unsigned writes = 1;; writes++) {
		if (!decided && decision_is_logged(log))
			decided = writes;
		memset(block, 0, BLOCK);
		(void)snprintf(block, BLOCK, "%u %u\n", writes, decided);
		if (pwrite(disk, block, BLOCK, 0) != BLOCK)
			err(1, "%s", argv[1]);
		(void)usleep(PAUSE_US);
	}
}
