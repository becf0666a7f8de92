// SPDX-License-Identifier: BSD-3-Clause
/* The child process that attaches faultlun's loop devices and holds them open. Opening,
 * configuring or closing a loop device may wait for I/O to its backing file, so the
 * process that serves that I/O cannot do it. */
#include "faultlun.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define LOOP_MAJOR 7
#define TRIES	   100 /* other programs attach loop devices at the same time */

/* Open loop device `number`. Makes the device node if it does not exist. */
static int loop_node_open(int number)
{
	char path[32];
	int fd;

	(void)snprintf(path, sizeof(path), "/dev/loop%d", number);
	fd = open(path, O_RDWR | O_CLOEXEC);
	if (fd >= 0 || errno != ENOENT)
		return fd;
	if (mknod(path, S_IFBLK | 0600, makedev(LOOP_MAJOR, (unsigned)number)) < 0)
		return -1;
	return open(path, O_RDWR | O_CLOEXEC);
}

/* Attach a free loop device to the file of a path. Returns its number. The descriptor stays open. */
static int loop_attach(const char *file, unsigned path, const struct loops *loops)
{
	struct loop_config config = {
		.block_size = loops->sector_bytes,
		.info = { .lo_offset = (path - 1) * loops->slice_bytes,
			  .lo_sizelimit = loops->slice_bytes,
			  .lo_flags = LO_FLAGS_DIRECT_IO | LO_FLAGS_AUTOCLEAR },
	};
	int file_fd = open(file, O_RDWR | O_CLOEXEC | O_DIRECT);
	int control = open("/dev/loop-control", O_RDWR | O_CLOEXEC);

	if (file_fd < 0 || control < 0)
		return -1;
	config.fd = (unsigned)file_fd;
	for (int i = 0; i < TRIES; i++) {
		int number = ioctl(control, LOOP_CTL_GET_FREE);
		int fd = number < 0 ? -1 : loop_node_open(number);

		if (fd >= 0 && ioctl(fd, LOOP_CONFIGURE, &config) == 0) {
			(void)close(file_fd); /* the loop device holds its own reference */
			(void)close(control);
			return number;
		}
		if (fd >= 0)
			(void)close(fd);
		(void)usleep(10000);
	}
	return -1;
}

/* Attach all devices, then write the list atomically. */
static int loops_attach(const char *mount, const struct loops *loops, const char *list)
{
	char new_list[4096], file[4096];
	FILE *f;

	(void)snprintf(new_list, sizeof(new_list), "%s.new", list);
	f = fopen(new_list, "we");
	if (!f)
		return -1;
	for (unsigned p = 1; p <= loops->path_count; p++) {
		int number;

		(void)snprintf(file, sizeof(file), "%s/p%u", mount, p);
		number = loop_attach(file, p, loops);
		if (number < 0) {
			fprintf(stderr, "faultlun: no loop device for %s: %m\n", file);
			(void)fclose(f);
			return -1;
		}
		fprintf(f, "/dev/loop%d\n", number);
	}
	return fclose(f) == 0 && rename(new_list, list) == 0 ? 0 : -1;
}

int loops_fork(const char *mount, const struct loops *loops, const char *list)
{
	int ready[2];
	pid_t parent = getpid(), child;
	char go;

	if (pipe2(ready, O_CLOEXEC) != 0 || (child = fork()) < 0) {
		perror("faultlun");
		return -1;
	}
	if (child > 0) {
		(void)close(ready[0]);
		return ready[1];
	}
	(void)close(ready[1]);
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent ||
	    read(ready[0], &go, 1) != 1 || loops_attach(mount, loops, list) != 0)
		_exit(1);
	for (;;)
		(void)pause();
}
