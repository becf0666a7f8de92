/* SPDX-License-Identifier: BSD-3-Clause */
/* Find and judge the owner of a libqb server's socket. See ipc_owner.h. */
#include "ipc_owner.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "unix_sockets.h"

/* If this file exists, libqb uses socket files instead of abstract names. */
#define FILE_SOCKETS "/etc/libqb/force-filesystem-sockets"

#define PACEMAKER_USER "hacluster"

struct server_socket {
	enum ipc_server server;
	const char *name;
	struct sockaddr_un address;
	char warning[IPC_WARNING_LEN]; /* not "" once an untrusted owner has been found */
};

/* Write the warning unless this user may hold the socket. */
static void owner_judge(struct server_socket *s, uid_t uid)
{
	struct passwd entry, *user = NULL;
	char texts[4096];

	if (uid == 0)
		return;
	(void)getpwuid_r(uid, &entry, texts, sizeof(texts), &user); /* an error leaves NULL */
	if (user && s->server == IPC_PACEMAKER && strcmp(user->pw_name, PACEMAKER_USER) == 0)
		return;
	(void)snprintf(s->warning, sizeof(s->warning),
		       "the untrusted user %.32s (ID %u) holds %s's socket %.16s; "
		       "end that user's process",
		       user ? user->pw_name : "without a name", uid,
		       s->server == IPC_PACEMAKER ? "Pacemaker" : "corosync", s->name);
}

/*
 * Find the socket's file, and return false if there is none. The directory is chosen when libqb is
 * built, and Debian's is /tmp. The owner of a file there could replace it at any time.
 */
static bool file_find(struct server_socket *s)
{
	static const char *const directories[] = { "/run", "/tmp" };
	struct stat file;

	for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++) {
		(void)snprintf(s->address.sun_path, sizeof(s->address.sun_path), "%s/%s",
			       directories[i], s->name);
		if (lstat(s->address.sun_path, &file) == 0) {
			owner_judge(s, file.st_uid);
			return true;
		}
	}
	return false;
}

static void listed_socket_judge(void *arg, const struct unix_socket *listed)
{
	struct server_socket *s = arg;

	if (listed->is_server && listed->uid != UNIX_SOCKET_NO_UID &&
	    listed->name_size == sizeof(s->address.sun_path) &&
	    memcmp(listed->name, s->address.sun_path, listed->name_size) == 0)
		owner_judge(s, listed->uid);
}

/*
 * Connect, and judge the user at the other end. Return 0 or a negative errno. A full backlog allows
 * no connection, so only the kernel's list can then tell a busy server from an impostor.
 */
static int peer_judge(struct server_socket *s)
{
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct ucred peer;
	socklen_t size = sizeof(peer);
	int rc = 0;

	if (fd < 0)
		return -errno;
	if (connect(fd, (const struct sockaddr *)&s->address, sizeof(s->address)) == 0 &&
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0)
		owner_judge(s, peer.uid);
	else
		rc = -errno;
	(void)close(fd); /* nothing was sent */
	if (rc == -EAGAIN)
		(void)unix_sockets_visit(listed_socket_judge, s); /* in doubt, the server is busy */
	return rc;
}

int ipc_owner_check(enum ipc_server server, const char *name, char ret_warning[IPC_WARNING_LEN])
{
	struct server_socket s = { .server = server, .name = name, .address.sun_family = AF_UNIX };
	int rc = -ECONNREFUSED;

	if (access(FILE_SOCKETS, F_OK) != 0) {
		/* libqb pads an abstract name with NULs to the full size of the address. */
		(void)snprintf(s.address.sun_path + 1, sizeof(s.address.sun_path) - 1, "%s", name);
		rc = peer_judge(&s);
	} else if (file_find(&s) && !s.warning[0]) {
		rc = peer_judge(&s);
	}
	if (ret_warning)
		memcpy(ret_warning, s.warning, sizeof(s.warning));
	return s.warning[0] ? -ECONNREFUSED : rc;
}
