/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the guests of a Proxmox VE node in the kernel's list of Unix sockets. See guests.h.
 *
 * Each virtual machine and each container has a control socket. Unlike a pid file or a socket's file,
 * the entry in that list disappears with the process. The list also shows the connections to
 * watchdog-mux. pve-ha-lrm has one while it is responsible for HA guests, and then resets the node
 * if quorum is lost. The connection of pve-ha-crm does not count, because that daemon runs on any
 * node and disarms its watchdog when it loses quorum.
 *
 * Only root's sockets count. Any user can take an abstract name, and in a mount namespace any path. */
#include "guests.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "file.h"
#include "unix_sockets.h"

#define WATCHDOG_SOCKET "/run/watchdog-mux.sock"

/* What the sockets have shown so far. */
struct search {
	long lrm_pid; /* 0 if pve-ha-lrm has no pid file */
	bool has_guest, lrm_armed, failed;
};

static bool belongs_to_guest(const struct unix_socket *socket)
{
	const char *name = socket->name;

	if (!name[0])
		return fnmatch("/var/lib/lxc/[1-9]*/command", name + 1, FNM_PATHNAME) == 0;
	return fnmatch("/var/run/qemu-server/[1-9]*.qmp", name, FNM_PATHNAME) == 0 ||
	       fnmatch("/run/qemu-server/[1-9]*.qmp", name, FNM_PATHNAME) == 0;
}

/* Check whether pve-ha-lrm is the client of watchdog-mux whose socket has this inode. */
static void watchdog_client_check(struct search *s, uint32_t inode)
{
	char path[32], wanted[32];
	const struct dirent *entry;
	DIR *files;

	(void)snprintf(path, sizeof(path), "/proc/%ld/fd", s->lrm_pid);
	(void)snprintf(wanted, sizeof(wanted), "socket:[%u]", inode);
	files = opendir(path);
	if (!files) {
		s->failed |= errno != ENOENT;
		return;
	}
	while ((entry = readdir(files))) {
		char target[sizeof(wanted)] = "";

		/* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() cannot fail here */
		if (readlinkat(dirfd(files), entry->d_name, target, sizeof(target) - 1) < 0)
			s->failed |= errno == EACCES;
		s->lrm_armed |= strcmp(target, wanted) == 0;
	}
	(void)closedir(files);
}

static void socket_examine(void *arg, const struct unix_socket *socket)
{
	struct search *s = arg;

	if (socket->uid != 0)
		return;
	s->has_guest |= belongs_to_guest(socket);
	if (socket->peer_inode && strcmp(socket->name, WATCHDOG_SOCKET) == 0)
		watchdog_client_check(s, socket->peer_inode);
}

enum qd_guests guests_find(const char *lrm_pid_file)
{
	struct search s = { 0 };
	char pid[16];

	if (file_read(pid, sizeof(pid), "%s", lrm_pid_file))
		s.lrm_pid = strtol(pid, NULL, 10);
	if (!unix_sockets_visit(socket_examine, &s) || s.failed)
		return QD_GUESTS_UNKNOWN;

	/* pve-ha-lrm keeps its watchdog for some minutes after its last guest has left. */
	if (!s.has_guest)
		return QD_GUESTS_NONE;
	return s.lrm_armed ? QD_GUESTS_HA : QD_GUESTS_UNMANAGED;
}
