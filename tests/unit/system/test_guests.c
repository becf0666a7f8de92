/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of io/system/guests.c, with real sockets. The names of virtual machines and of watchdog-mux
 * need root, so tests/integration/cluster/configuration/no_cluster_conf.sh covers those.
 */
#include "io/system/guests.h"

#include <stddef.h>
#include <stdio.h>
#include <sys/fsuid.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "../test.h"

#define NO_LRM "/nonexistent/pve-ha-lrm.pid"
#define NOBODY 65534

/* Return a socket with the abstract address that LXC gives to the container PREFIX<process ID>. */
static int container_start(const char *prefix)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int length = snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1,
				    "/var/lib/lxc/%s%d/command", prefix, (int)getpid());
	const size_t size = offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length;
	const int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	is(bind(fd, (struct sockaddr *)&address, (socklen_t)size), 0);
	is(listen(fd, 1), 0);
	return fd;
}

/* The host may run containers itself, or its kernel may not list the sockets. */
static void no_guests(void)
{
	if (guests_find(NO_LRM) != QD_GUESTS_NONE)
		SKIP("this machine runs guests");
}

TEST(container_counts_only_while_it_runs_and_only_if_its_name_is_a_number)
{
	int foreign, guest;

	if (geteuid() != 0)
		SKIP(NEEDS_PRIVILEGES);
	no_guests();
	foreign = container_start("web");
	is(guests_find(NO_LRM), QD_GUESTS_NONE);
	guest = container_start("");
	is(guests_find(NO_LRM), QD_GUESTS_UNMANAGED);
	is(close(guest), 0);
	is(guests_find(NO_LRM), QD_GUESTS_NONE);
	is(close(foreign), 0);
}

/* A new socket belongs to the file system user ID, which only root can change. */
TEST(socket_of_an_ordinary_user_is_no_guest)
{
	struct stat st;
	int forged;

	no_guests();
	(void)setfsuid(NOBODY);
	forged = container_start("");
	(void)setfsuid(geteuid());
	is(fstat(forged, &st), 0);
	if (st.st_uid == 0)
		SKIP("this user namespace has no user but root");
	is(guests_find(NO_LRM), QD_GUESTS_NONE);
	is(close(forged), 0);
}
