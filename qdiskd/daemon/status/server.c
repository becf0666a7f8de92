/* SPDX-License-Identifier: BSD-3-Clause */
/* The server side of the status and control sockets. See server.h. */
#include "server.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "io/system/file.h"

#define REQUEST_MAX	     320 /* a command and a node's name */
#define REPLIES_PER_DISPATCH 4
#define KEY_LISTEN	     STATUS_CLIENTS_MAX

struct client {
	int fd;		/* -1 if this entry is free */
	uid_t uid;	/* (uid_t)-1 if unknown */
	uint64_t since; /* order of connection; the lowest has waited longest */
};

struct status {
	enum status_access access;
	int epoll_fd, listen_fd;
	int reserve_fd; /* closed temporarily if the process runs out of descriptors */
	uint64_t accepted;
	struct client client[STATUS_CLIENTS_MAX];
	struct sockaddr_un address;
	status_request_fn on_request;
	void *arg;
	char reply[STATUS_REPLY_MAX];
};

/* ---- Open, close ---- */

/* Create the socket's directory, and remove any socket that a dead daemon has left behind. */
static int path_prepare(const char *path)
{
	char dir[sizeof(((struct sockaddr_un *)NULL)->sun_path)];
	struct stat st;
	char *slash;

	(void)snprintf(dir, sizeof(dir), "%s", path);
	slash = strrchr(dir, '/');
	if (slash && slash != dir) {
		*slash = '\0';
		if (mkdir(dir, 0755) < 0 && errno != EEXIST)
			return -errno;
	}
	if (lstat(path, &st) < 0)
		return errno == ENOENT ? 0 : -errno;
	if (!S_ISSOCK(st.st_mode))
		return -EADDRINUSE;
	return unlink(path) < 0 ? -errno : 0;
}

/* The mode is set before listen(), so no client can connect while the umask still decides. */
static int socket_listen(struct status *s)
{
	s->listen_fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (s->listen_fd < 0)
		return -errno;
	if (bind(s->listen_fd, (const struct sockaddr *)&s->address, sizeof(s->address)) < 0)
		return -errno;
	if (chmod(s->address.sun_path, s->access == STATUS_PUBLIC ? 0666 : 0600) < 0)
		return -errno;
	return listen(s->listen_fd, SOMAXCONN) < 0 ? -errno : 0;
}

static int watch(struct status *s, int fd, uint32_t key)
{
	struct epoll_event e = { .events = EPOLLIN, .data.u32 = key };

	return epoll_ctl(s->epoll_fd, EPOLL_CTL_ADD, fd, &e) < 0 ? -errno : 0;
}

int status_open(const char *path, enum status_access access, struct status **ret_status)
{
	struct status *s;
	int n, r;

	s = calloc(1, sizeof(*s));
	if (!s)
		return -ENOMEM;
	s->access = access;
	s->epoll_fd = s->listen_fd = s->reserve_fd = -1;
	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++)
		s->client[i].fd = -1;
	s->address.sun_family = AF_UNIX;
	n = snprintf(s->address.sun_path, sizeof(s->address.sun_path), "%s", path);
	r = n < 0 || (size_t)n >= sizeof(s->address.sun_path) ? -ENAMETOOLONG : path_prepare(path);
	if (r == 0)
		r = socket_listen(s);
	if (r == 0) {
		s->reserve_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
		r = s->reserve_fd < 0 ? -errno : 0;
	}
	if (r == 0) {
		s->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
		r = s->epoll_fd < 0 ? -errno : watch(s, s->listen_fd, KEY_LISTEN);
	}
	if (r < 0) {
		if (s->listen_fd < 0) /* the path belongs to another file, so do not remove it */
			s->address.sun_path[0] = '\0';
		status_close(s);
		return r;
	}
	*ret_status = s;
	return 0;
}

void status_on_request(struct status *s, status_request_fn fn, void *arg)
{
	s->on_request = fn;
	s->arg = arg;
}

void status_close(struct status *s)
{
	if (!s)
		return;
	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++)
		fd_close(&s->client[i].fd);
	fd_close(&s->listen_fd);
	fd_close(&s->reserve_fd);
	fd_close(&s->epoll_fd);
	if (s->address.sun_path[0])
		(void)unlink(s->address.sun_path);
	free(s);
}

int status_fd(const struct status *s)
{
	return s->epoll_fd;
}

/* ---- Serving ---- */

/*
 * End a connection. Closing alone does not remove it from the epoll set while a child that has just
 * been forked holds a copy, and the thread would spin until that copy is closed too.
 */
static void client_close(struct status *s, struct client *c)
{
	(void)epoll_ctl(s->epoll_fd, EPOLL_CTL_DEL, c->fd, NULL); /* fails only if it is closed */
	fd_close(&c->fd);
}

static uid_t peer_uid(int fd)
{
	struct ucred peer;
	socklen_t size = sizeof(peer);

	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? peer.uid : (uid_t)-1;
}

static bool is_privileged(const struct status *s, const struct client *c)
{
	return s->access == STATUS_CONTROL && c->uid == 0;
}

static unsigned connections_of(const struct status *s, uid_t uid)
{
	unsigned count = 0;

	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++)
		count += s->client[i].fd >= 0 && s->client[i].uid == uid;
	return count;
}

/* Find a free entry. If there is none, drop the oldest connection of the user who has the most, so
 * that a user who floods the socket displaces only their own connections. */
static uint32_t client_entry_find(struct status *s)
{
	uint32_t victim = 0;
	unsigned most = 0;

	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++) {
		const struct client *c = &s->client[i];
		unsigned count;

		if (c->fd < 0)
			return i;
		count = connections_of(s, c->uid);
		if (count > most || (count == most && c->since < s->client[victim].since)) {
			most = count;
			victim = i;
		}
	}
	client_close(s, &s->client[victim]);
	return victim;
}

/*
 * Reject a client when no descriptor is left, by accepting it with the reserved descriptor and
 * closing it. Otherwise the listening socket would stay readable, and the thread would spin.
 */
static void refuse_one(struct status *s)
{
	int fd;

	fd_close(&s->reserve_fd);
	fd = accept4(s->listen_fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	fd_close(&fd);
	s->reserve_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
}

static void accept_one(struct status *s)
{
	int size = 2 * STATUS_REPLY_MAX; /* a reply must fit into one packet */
	int fd = accept4(s->listen_fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	uint32_t i;

	if (fd < 0) {
		if (errno == EMFILE || errno == ENFILE)
			refuse_one(s);
		return;
	}
	/* If this fails, the system's default is large enough, unless it was lowered. */
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
	i = client_entry_find(s);
	s->client[i] = (struct client){ .fd = fd, .uid = peer_uid(fd), .since = ++s->accepted };
	if (watch(s, fd, i) < 0)
		fd_close(&s->client[i].fd);
}

/* Read the client's single request and reply. A reply that cannot be sent at once is dropped. */
static void client_serve(struct status *s, struct client *c, const struct status_snapshot *snapshot,
			 uint64_t now_ms)
{
	static const char unknown[] = "{\"error\": \"unknown request, expected: status\"}\n";
	char request[REQUEST_MAX + 1];
	ssize_t n = recv(c->fd, request, REQUEST_MAX, MSG_DONTWAIT);
	const char *reply = unknown;
	size_t size = sizeof(unknown) - 1, other = 0;
	bool gone = n <= 0;

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	while (n > 0 && (request[n - 1] == '\n' || request[n - 1] == '\0'))
		n--;
	request[n > 0 ? n : 0] = '\0';
	if (strcmp(request, "status") == 0)
		other = status_json(snapshot, now_ms, s->reply, sizeof(s->reply));
	else if (n > 0 && s->on_request)
		other = s->on_request(s->arg, request, is_privileged(s, c), s->reply,
				      sizeof(s->reply));
	if (other) {
		size = other;
		reply = s->reply;
	}
	if (!gone)
		(void)send(c->fd, reply, size, MSG_DONTWAIT | MSG_NOSIGNAL);
	client_close(s, c);
}

void status_dispatch(struct status *s, const struct status_snapshot *snapshot, uint64_t now_ms)
{
	struct epoll_event events[REPLIES_PER_DISPATCH];
	int n = epoll_wait(s->epoll_fd, events, REPLIES_PER_DISPATCH, 0);

	/* Serve clients first, because accepting a new connection may drop an existing one. */
	for (int i = 0; i < n; i++)
		if (events[i].data.u32 != KEY_LISTEN)
			client_serve(s, &s->client[events[i].data.u32], snapshot, now_ms);
	for (int i = 0; i < n; i++)
		if (events[i].data.u32 == KEY_LISTEN)
			accept_one(s);
}
