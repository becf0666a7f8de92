// SPDX-License-Identifier: BSD-3-Clause
/* Record when a directory of a rig node has a file system mounted on it.
 *
 *	mountwatch NODE_ID DIRECTORY FILE
 *
 * It runs inside the node from boot until the node dies. The kernel wakes it whenever
 * the mount table changes. It appends one line per event to FILE, each with a single
 * write(2):
 *
 *	<ns> n<id> watch          watching has started
 *	<ns> n<id> mounted
 *	<ns> n<id> unmounted
 *
 * chassis.sh appends "<ns> n<id> dead" when the node and its mounts are gone. <ns> is
 * CLOCK_MONOTONIC, which all nodes of a rig share.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define TABLE_MAX (256 * 1024)

static void record_write(int fd, const char *node, const char *event)
{
	struct timespec t;
	char line[64];
	int n;

	clock_gettime(CLOCK_MONOTONIC, &t);
	n = snprintf(line, sizeof(line), "%" PRIu64 " n%s %s\n",
		     (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec, node, event);
	if (write(fd, line, (size_t)n) != n)
		exit(1); /* mounts_never_overlap detects that the watcher has died */
}

/* Read the whole mount table from its start. Returns its length, 0 on an error. */
static size_t table_read(int fd, char *table)
{
	size_t used = 0;
	ssize_t n;

	if (lseek(fd, 0, SEEK_SET) < 0)
		return 0;
	while (used < TABLE_MAX && (n = read(fd, table + used, TABLE_MAX - used)) > 0)
		used += (size_t)n;
	table[used] = '\0';
	return used;
}

/* A line of the table is "DEVICE DIRECTORY TYPE OPTIONS 0 0". */
static bool table_has(const char *table, const char *directory)
{
	char word[4096];

	(void)snprintf(word, sizeof(word), " %s ", directory);
	return strstr(table, word) != NULL;
}

int main(int argc, char **argv)
{
	static char table[TABLE_MAX + 1];
	bool mounted = false;
	int mounts, out;

	if (argc != 4) {
		fprintf(stderr, "usage: mountwatch NODE_ID DIRECTORY FILE\n");
		return 2;
	}
	mounts = open("/proc/self/mounts", O_RDONLY | O_CLOEXEC);
	out = open(argv[3], O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	if (mounts < 0 || out < 0) {
		perror("mountwatch");
		return 1;
	}
	record_write(out, argv[1], "watch");
	for (;;) {
		struct pollfd p = { .fd = mounts, .events = POLLPRI };
		bool was = mounted;

		if (!table_read(mounts, table))
			return 1;
		mounted = table_has(table, argv[2]);
		if (mounted != was)
			record_write(out, argv[1], mounted ? "mounted" : "unmounted");
		if (poll(&p, 1, -1) < 0 && errno != EINTR)
			return 1;
	}
}
