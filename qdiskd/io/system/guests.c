/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the guests of a Proxmox VE node in the kernel's list of Unix sockets. See guests.h.
 *
 * Each virtual machine and each container has a control socket. Unlike a pid file or a socket's file,
 * the entry in that list disappears with the process. The list also shows the connections to
 * watchdog-mux. pve-ha-lrm has one while it is responsible for HA guests, and then resets the node
 * if quorum is lost. The connection of pve-ha-crm does not count, because that daemon runs on any
 * node and disarms its watchdog when it loses quorum. */
#include "guests.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "file.h"

#define WATCHDOG_SOCKET "/run/watchdog-mux.sock"

/* The kernel puts at most this many bytes into one part of its reply. */
#define REPLY_BYTES 32768u

struct unix_socket {
	/* The address, or "" if there is none. An abstract address begins with '@'. */
	char name[sizeof(struct sockaddr_un)];
	uint32_t peer_inode; /* the other end of its connection; 0 if there is none */
};

/* What the sockets have shown so far. */
struct search {
	long lrm_pid; /* 0 if pve-ha-lrm has no pid file */
	bool has_guest, lrm_armed, failed;
};

static bool belongs_to_guest(const char *name)
{
	return fnmatch("/var/run/qemu-server/[1-9]*.qmp", name, FNM_PATHNAME) == 0 ||
	       fnmatch("/run/qemu-server/[1-9]*.qmp", name, FNM_PATHNAME) == 0 ||
	       fnmatch("@/var/lib/lxc/[1-9]*/command", name, FNM_PATHNAME) == 0;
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

		if (readlinkat(dirfd(files), entry->d_name, target, sizeof(target) - 1) < 0)
			s->failed |= errno == EACCES;
		s->lrm_armed |= strcmp(target, wanted) == 0;
	}
	(void)closedir(files);
}

/* Decode the attributes that follow the description of one socket. */
static struct unix_socket socket_decode(const struct nlmsghdr *message)
{
	struct unix_socket found = { .name = "" };
	const char *bytes = (const char *)message;

	for (size_t at = NLMSG_SPACE(sizeof(struct unix_diag_msg));
	     at + sizeof(struct rtattr) <= message->nlmsg_len;) {
		const struct rtattr *attribute = (const void *)(bytes + at);
		const size_t size = attribute->rta_len - sizeof(*attribute);

		if (attribute->rta_len < sizeof(*attribute) ||
		    at + attribute->rta_len > message->nlmsg_len)
			break;
		if (attribute->rta_type == UNIX_DIAG_PEER && size == sizeof(found.peer_inode))
			memcpy(&found.peer_inode, attribute + 1, size);
		if (attribute->rta_type == UNIX_DIAG_NAME && size < sizeof(found.name)) {
			memcpy(found.name, attribute + 1, size);
			if (!found.name[0])
				found.name[0] = '@';
		}
		at += RTA_ALIGN(attribute->rta_len);
	}
	return found;
}

/* Examine one part of the kernel's reply. Return true if another part follows. */
static bool part_examine(struct search *s, const char *bytes, size_t size)
{
	for (size_t at = 0; at + sizeof(struct nlmsghdr) <= size;) {
		const struct nlmsghdr *message = (const void *)(bytes + at);
		struct unix_socket found;

		if (message->nlmsg_type == NLMSG_DONE) {
			/* The payload is 0 or a negative errno. */
			s->failed |= *(const int *)(message + 1) != 0;
			return false;
		}
		if (message->nlmsg_type != SOCK_DIAG_BY_FAMILY ||
		    message->nlmsg_len < sizeof(*message) || at + message->nlmsg_len > size) {
			s->failed = true;
			return false;
		}
		found = socket_decode(message);
		s->has_guest |= belongs_to_guest(found.name);
		if (found.peer_inode && strcmp(found.name, WATCHDOG_SOCKET) == 0)
			watchdog_client_check(s, found.peer_inode);
		at += NLMSG_ALIGN(message->nlmsg_len);
	}
	return true;
}

/* Ask the kernel for all Unix sockets, and examine each. See sock_diag(7). */
static void sockets_examine(struct search *s)
{
	const struct {
		struct nlmsghdr head;
		struct unix_diag_req body;
	} request = {
		.head = { .nlmsg_len = sizeof(request),
			  .nlmsg_type = SOCK_DIAG_BY_FAMILY,
			  .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP },
		.body = { .sdiag_family = AF_UNIX,
			  .udiag_states = UINT32_MAX,
			  .udiag_show = UDIAG_SHOW_NAME | UDIAG_SHOW_PEER },
	};
	char reply[REPLY_BYTES] __attribute__((aligned(__alignof__(struct nlmsghdr))));
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	ssize_t size = fd < 0 ? -1 : send(fd, &request, sizeof(request), 0);

	while (size > 0) {
		size = recv(fd, reply, sizeof(reply), 0);
		if (size > 0 && !part_examine(s, reply, (size_t)size))
			break;
	}
	s->failed |= size <= 0;
	fd_close(&fd);
}

enum qd_guests guests_find(const char *lrm_pid_file)
{
	struct search s = { 0 };
	char pid[16];

	if (file_read(pid, sizeof(pid), "%s", lrm_pid_file))
		s.lrm_pid = strtol(pid, NULL, 10);
	sockets_examine(&s);
	if (s.failed)
		return QD_GUESTS_UNKNOWN;

	/* pve-ha-lrm keeps its watchdog for some minutes after its last guest has left. */
	if (!s.has_guest)
		return QD_GUESTS_NONE;
	return s.lrm_armed ? QD_GUESTS_HA : QD_GUESTS_UNMANAGED;
}
