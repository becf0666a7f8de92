/* SPDX-License-Identifier: BSD-3-Clause */
/* Attacks that an unprivileged local user can try against qdiskd. Each runs until it is killed.
 *
 *	local_user ask SOCKET		request the status in a tight loop
 *	local_user linger SOCKET	make the daemon release sockets whose close takes an hour
 *	local_user serve NAME...	hold these sockets, and report each handshake without a reply
 *	local_user flap NAME...		the same, but take and release the names in a loop
 *	local_user clog NAME...		hold them with a full backlog
 *	local_user shadow NAME		hold a datagram socket, which can have the name of a real server
 *
 * A NAME is that of a libqb server, or the path of a socket file.
 *
 * The program prints "ready" once the attack has started.
 */
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "io/system/file.h"

/* ---- ask ---- */

static int ask(const struct sockaddr_un *address)
{
	static char reply[65536];
	int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	int asked = connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0 &&
		    send(fd, "status", 6, MSG_NOSIGNAL) == 6 &&
		    recv(fd, reply, sizeof(reply), 0) > 0;

	(void)close(fd);
	return asked;
}

static int ask_for_ever(const char *path)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	if (!ask(&address)) {
		perror(path);
		return 1;
	}
	(void)puts("ready");
	for (;;)
		(void)ask(&address); /* if the daemon closes the connection, ask again */
}

/* ---- linger ---- */

#define LINGER_ATTEMPTS 150
#define OWN_CLOSE_US	50000

static volatile sig_atomic_t interrupted;

static void on_alarm(int number)
{
	(void)number;
	interrupted = 1;
}

static void must(bool succeeded, const char *what)
{
	if (!succeeded) {
		perror(what);
		exit(1);
	}
}

/* Return a TCP socket with SO_LINGER and data that its peer never reads. */
static int lingering_socket(void)
{
	static const char data[4096];
	const struct linger hour = { .l_onoff = 1, .l_linger = 3600 };
	struct sockaddr_in at = { .sin_family = AF_INET,
				  .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	socklen_t size = sizeof(at);
	int listener = socket(AF_INET, SOCK_STREAM, 0), fd = socket(AF_INET, SOCK_STREAM, 0);

	must(bind(listener, (struct sockaddr *)&at, size) == 0 && listen(listener, 1) == 0,
	     "listen");
	must(getsockname(listener, (struct sockaddr *)&at, &size) == 0, "getsockname");
	must(connect(fd, (struct sockaddr *)&at, size) == 0, "connect");
	while (send(fd, data, sizeof(data), MSG_DONTWAIT) > 0)
		;
	must(setsockopt(fd, SOL_SOCKET, SO_LINGER, &hour, sizeof(hour)) == 0, "SO_LINGER");
	return fd;
}

static int connection_open(const struct sockaddr_un *address)
{
	int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);

	must(connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0, "connect");
	return fd;
}

static void descriptor_send(int connection, int fd)
{
	union {
		struct cmsghdr header;
		char bytes[CMSG_SPACE(sizeof(int))];
	} control = { .header = { .cmsg_len = CMSG_LEN(sizeof(int)),
				  .cmsg_level = SOL_SOCKET,
				  .cmsg_type = SCM_RIGHTS } };
	char request[] = "status";
	struct iovec part = { request, strlen(request) };
	const struct msghdr message = { .msg_iov = &part,
					.msg_iovlen = 1,
					.msg_control = &control,
					.msg_controllen = sizeof(control) };

	memcpy(CMSG_DATA(&control.header), &fd, sizeof(fd));
	(void)sendmsg(connection, &message, MSG_NOSIGNAL); /* if it fails, our own close blocks */
}

/* Pass a lingering socket with the request, or in a second message that the daemon never reads.
 * Returns true if the daemon got the last reference: otherwise our own close would have blocked. */
static bool linger_pass(const struct sockaddr_un *address, bool second_message)
{
	const struct itimerval limit = { .it_value.tv_usec = OWN_CLOSE_US,
					 .it_interval.tv_usec = OWN_CLOSE_US };
	int lingering = lingering_socket(), connection;

	for (int i = 0; i < 20; i++) { /* keep the daemon busy until we have closed ours */
		connection = connection_open(address);
		(void)send(connection, "status", 6, MSG_NOSIGNAL);
		(void)close(connection);
	}
	connection = connection_open(address);
	if (second_message)
		(void)send(connection, "status", 6, MSG_NOSIGNAL);
	descriptor_send(connection, lingering);
	interrupted = 0;
	(void)setitimer(ITIMER_REAL, &limit, NULL);
	(void)close(lingering);
	(void)setitimer(ITIMER_REAL, &(struct itimerval){ 0 }, NULL);
	return !interrupted;
}

static int linger(const char *path)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int passed = 0;

	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	(void)signal(SIGALRM, on_alarm);
	for (int i = 0; i < LINGER_ATTEMPTS && passed < 4; i++)
		passed += linger_pass(&address, /* second_message */ passed % 2 != 0);
	must(passed == 4, "the daemon never got the last reference");
	(void)puts("ready");
	while (pause() < 0)
		;
	return 0;
}

/* ---- serve, flap, clog and shadow ---- */

#define NAMES_MAX  32u
#define REQUEST_MS 10000
#define FLAP_MS	   1

static struct sockaddr_un address_of(const char *name)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	(void)snprintf(address.sun_path + (name[0] != '/'), sizeof(address.sun_path) - 1, "%s",
		       name);
	return address;
}

static int name_take(const char *name, int backlog)
{
	const struct sockaddr_un address = address_of(name);
	const int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	must(bind(fd, (const struct sockaddr *)&address, sizeof(address)) == 0, name);
	must(listen(fd, backlog) == 0, name);
	return fd;
}

/* Accept one client, and report it if it sends anything. */
static void client_report(int server, const char *name)
{
	struct pollfd client = { .fd = accept(server, NULL, NULL), .events = POLLIN };
	struct ucred peer = { .pid = 0 };
	socklen_t size = sizeof(peer);
	char program[32] = "", byte;

	if (poll(&client, 1, REQUEST_MS) == 1 && recv(client.fd, &byte, 1, 0) == 1) {
		(void)getsockopt(client.fd, SOL_SOCKET, SO_PEERCRED, &peer, &size);
		(void)file_read(program, sizeof(program), "/proc/%d/comm", peer.pid);
		(void)printf("handshake on %s from %.*s\n", name, (int)strcspn(program, "\n"),
			     program);
	}
	(void)close(client.fd);
}

/* Hold the names until no client has connected for `idle_ms`, which is -1 for ever. */
static void names_hold(char **names, int idle_ms, bool announce)
{
	struct pollfd servers[NAMES_MAX];
	unsigned count = 0;

	for (; count < NAMES_MAX && names[count]; count++)
		servers[count] =
			(struct pollfd){ .fd = name_take(names[count], 128), .events = POLLIN };
	if (announce)
		(void)puts("ready");
	while (poll(servers, count, idle_ms) > 0) {
		for (unsigned i = 0; i < count; i++) {
			if (servers[i].revents)
				client_report(servers[i].fd, names[i]);
		}
	}
	while (count > 0)
		(void)close(servers[--count].fd);
}

static int serve(char **names)
{
	names_hold(names, /* idle_ms */ -1, /* announce */ true);
	return 1;
}

_Noreturn static int flap(char **names)
{
	for (bool first = true;; first = false) {
		names_hold(names, FLAP_MS, first);
		(void)poll(NULL, 0, FLAP_MS);
	}
}

/* A backlog of 0 is full with one connection. */
_Noreturn static int backlog_fill(char **names)
{
	for (; *names; names++) {
		const struct sockaddr_un address = address_of(*names);

		(void)name_take(*names, /* backlog */ 0);
		(void)connect(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0),
			      (const struct sockaddr *)&address, sizeof(address));
	}
	(void)puts("ready");
	for (;;)
		(void)pause();
}

_Noreturn static int shadow(const char *name)
{
	const struct sockaddr_un address = address_of(name);
	const int fd = socket(AF_UNIX, SOCK_DGRAM, 0);

	must(bind(fd, (const struct sockaddr *)&address, sizeof(address)) == 0, name);
	(void)puts("ready");
	for (;;)
		(void)pause();
}

int main(int argc, char **argv)
{
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc == 3 && strcmp(argv[1], "ask") == 0)
		return ask_for_ever(argv[2]);
	if (argc == 3 && strcmp(argv[1], "linger") == 0)
		return linger(argv[2]);
	if (argc > 2 && strcmp(argv[1], "serve") == 0)
		return serve(argv + 2);
	if (argc > 2 && strcmp(argv[1], "flap") == 0)
		return flap(argv + 2);
	if (argc > 2 && strcmp(argv[1], "clog") == 0)
		return backlog_fill(argv + 2);
	if (argc == 3 && strcmp(argv[1], "shadow") == 0)
		return shadow(argv[2]);
	return 2;
}
