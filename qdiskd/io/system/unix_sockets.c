/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the kernel's list of Unix sockets. See unix_sockets.h. */
#include "unix_sockets.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The kernel puts at most this many bytes into one part of its reply. */
#define REPLY_BYTES 32768u

struct listing {
	void (*visit)(void *arg, const struct unix_socket *socket);
	void *arg;
	bool complete;
};

/* Decode the description of one socket, and the attributes that follow it. */
static struct unix_socket socket_decode(const struct nlmsghdr *message)
{
	const struct unix_diag_msg *described = (const void *)(message + 1);
	struct unix_socket found = { .is_server = described->udiag_type == SOCK_STREAM &&
						  described->udiag_state == TCP_LISTEN,
				     .uid = UNIX_SOCKET_NO_UID };
	const char *bytes = (const char *)message;

	for (size_t at = NLMSG_SPACE(sizeof(*described));
	     at + sizeof(struct rtattr) <= message->nlmsg_len;) {
		const struct rtattr *attribute = (const void *)(bytes + at);
		const size_t size = attribute->rta_len - sizeof(*attribute);

		if (attribute->rta_len < sizeof(*attribute) ||
		    at + attribute->rta_len > message->nlmsg_len)
			break;
		if (attribute->rta_type == UNIX_DIAG_PEER && size == sizeof(found.peer_inode))
			memcpy(&found.peer_inode, attribute + 1, size);
		if (attribute->rta_type == UNIX_DIAG_UID && size == sizeof(found.uid))
			memcpy(&found.uid, attribute + 1, size);
		if (attribute->rta_type == UNIX_DIAG_NAME && size < sizeof(found.name)) {
			memcpy(found.name, attribute + 1, size);
			found.name_size = size;
		}
		at += RTA_ALIGN(attribute->rta_len);
	}
	return found;
}

/* Visit the sockets in one part of the kernel's reply. Return true if another part follows. */
static bool part_visit(struct listing *l, const char *bytes, size_t size)
{
	for (size_t at = 0; at + NLMSG_LENGTH(sizeof(int)) <= size;) {
		const struct nlmsghdr *message = (const void *)(bytes + at);
		struct unix_socket found;

		if (message->nlmsg_type == NLMSG_DONE) {
			/* The payload is 0 or a negative errno. */
			l->complete = *(const int *)(message + 1) == 0;
			return false;
		}
		if (message->nlmsg_type != SOCK_DIAG_BY_FAMILY ||
		    message->nlmsg_len < NLMSG_LENGTH(sizeof(struct unix_diag_msg)) ||
		    at + message->nlmsg_len > size)
			return false;
		found = socket_decode(message);
		l->visit(l->arg, &found);
		at += NLMSG_ALIGN(message->nlmsg_len);
	}
	return true;
}

bool unix_sockets_visit(void (*visit)(void *arg, const struct unix_socket *socket), void *arg)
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
			  .udiag_show = UDIAG_SHOW_NAME | UDIAG_SHOW_PEER | UDIAG_SHOW_UID },
	};
	char reply[REPLY_BYTES] __attribute__((aligned(__alignof__(struct nlmsghdr))));
	struct listing l = { .visit = visit, .arg = arg };
	const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	ssize_t size;

	if (fd < 0)
		return false;
	size = send(fd, &request, sizeof(request), 0);
	while (size > 0) {
		size = recv(fd, reply, sizeof(reply), 0);
		if (size > 0 && !part_visit(&l, reply, (size_t)size))
			break;
	}
	(void)close(fd); /* nothing is waiting to be sent */
	return l.complete;
}

bool unix_name_is_taken(const char *name)
{
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	bool taken;

	if (fd < 0)
		return false;
	(void)snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1, "%s", name);
	taken = connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0 ||
		errno == EAGAIN;
	(void)close(fd); /* nothing was sent */
	return taken;
}
