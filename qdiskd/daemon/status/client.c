/* SPDX-License-Identifier: BSD-3-Clause */
/* The client side of the status and control sockets. See client.h. */
#include "client.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "server.h"

#define FAILURE_RECENT_S 60 /* a failing start is retried every few seconds */

static int ask(int fd, const struct sockaddr_un *address, const char *request, char *ret_reply,
	       size_t size)
{
	ssize_t n;

	if (connect(fd, (const struct sockaddr *)address, sizeof(*address)) < 0)
		return -errno;
	if (send(fd, request, strlen(request), MSG_NOSIGNAL) < 0)
		return -errno;
	n = recv(fd, ret_reply, size - 1, 0);
	if (n < 0)
		return -errno;
	ret_reply[n] = '\0';
	if (strcmp(ret_reply, STATUS_TOO_LARGE) == 0)
		return -EMSGSIZE;
	return n == 0 ? -EPIPE : (int)n;
}

/* Root uses the control socket, which no other user can reach or delay. */
static const char *socket_for_caller(const char *path)
{
	return geteuid() == 0 && strcmp(path, STATUS_SOCKET) == 0 ? CONTROL_SOCKET : path;
}

int tool_ask(const char *path, const char *request, unsigned timeout_ms, char *ret_reply,
	     size_t size)
{
	const char *const chosen = socket_for_caller(path);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const struct timeval limit = { .tv_sec = (time_t)(timeout_ms / 1000),
				       .tv_usec = (suseconds_t)(timeout_ms % 1000) * 1000 };
	int fd, r, n = snprintf(address.sun_path, sizeof(address.sun_path), "%s", chosen);

	if (n < 0 || (size_t)n >= sizeof(address.sun_path))
		return -ENAMETOOLONG;
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	/* connect() obeys the send timeout; it waits if a stopped daemon's queue is full. */
	if (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0)
		r = -errno;
	else
		r = ask(fd, &address, request, ret_reply, size);
	(void)close(fd);
	return r == -EAGAIN ? -ETIMEDOUT : r;
}

const char *tool_ask_error(int error)
{
	switch (error) {
	case -ENOENT:
	case -ECONNREFUSED:
		return "qdiskd is not running on this node, or is still starting; see "
		       "'systemctl status qdiskd'";
	case -ETIMEDOUT:
		return "qdiskd does not respond; see 'journalctl -u qdiskd'";
	case -EMSGSIZE:
		return "qdiskd is running, but its status is too large to send; use "
		       "'corosync-quorumtool' instead, and report this as a bug";
	case -EPIPE:
	case -EBADMSG:
		return "no valid reply was received; check that a compatible qdiskd is running";
	default:
		return strerror(-error); /* NOLINT(concurrency-mt-unsafe): one thread */
	}
}

/* Read why the daemon's last start failed. Return false if there was no recent failure. */
static bool start_failure_read(char *ret_reason, size_t size)
{
	struct stat st;
	bool recent;
	FILE *f;

	if (stat(STATUS_REFUSED, &st) != 0 || time(NULL) - st.st_mtime >= FAILURE_RECENT_S)
		return false;
	f = fopen(STATUS_REFUSED, "re");
	if (!f && errno == EACCES) {
		(void)snprintf(ret_reason, size, STATUS_REASON_FOR_ROOT);
		return true;
	}
	if (!f)
		return false;
	recent = fscanf(f, "%*u %*u %*u ") == 0 && fgets(ret_reason, (int)size, f);
	(void)fclose(f); /* nothing was written */
	if (recent)
		ret_reason[strcspn(ret_reason, "\n")] = '\0';
	return recent;
}

void tool_ask_explain(int error, char *ret_text, size_t size)
{
	char reason[512];

	if ((error == -ENOENT || error == -ECONNREFUSED) &&
	    start_failure_read(reason, sizeof(reason)))
		(void)snprintf(ret_text, size,
			       "qdiskd cannot start on this node, and keeps retrying: %s", reason);
	else
		(void)snprintf(ret_text, size, "%s", tool_ask_error(error));
}
