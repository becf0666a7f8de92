/* Answer at the status socket, beside the main loop.
 *
 * Everybody may ask, as often as he likes. So a thread without the
 * daemon's priority answers, from a copy of the last cycle's state, and the cycle has
 * no part in it. Requests for root only concern the engine: the thread passes them on
 * to the main loop. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "daemon.h"

#define REQUEST_MAX 512u

/* ---- The thread ---- */

static size_t pass_on(void *arg, const char *request, bool root, char *ret_text, size_t size)
{
	struct daemon *d = arg;
	ssize_t n;

	if (!root)
		/* refused without reading *d */
		return ports_on_request(d, request, root, ret_text, size);
	if (send(d->asking.fds[0], request, strlen(request), MSG_NOSIGNAL) < 0)
		return 0;
	n = recv(d->asking.fds[0], ret_text, size, 0);	/* ends when the loop answers, or with
							 * the process */
	return n > 0 ? (size_t)n : 0;
}

static void *answer_all(void *arg)
{
	static struct status_snapshot shown;	/* large */
	struct daemon *d = arg;
	struct pollfd asked = { .fd = status_fd(d->status), .events = POLLIN };

	for (;;) {
		(void)poll(&asked, 1, -1);
		(void)pthread_mutex_lock(&d->asking.lock);
		shown = d->asking.shown;
		(void)pthread_mutex_unlock(&d->asking.lock);
		status_dispatch(d->status, &shown, daemon_now_ms());
	}
	return NULL;
}

/* ---- The loop ---- */

static void on_asked(int fd, void *data)
{
	static char text[STATUS_REPLY_MAX];	/* large */
	char request[REQUEST_MAX + 1];
	ssize_t n = recv(fd, request, REQUEST_MAX, MSG_DONTWAIT);

	if (n <= 0)
		return;
	request[n] = '\0';
	(void)send(fd, text, ports_on_request(data, request, /* root */ true, text, sizeof(text)),
		   MSG_DONTWAIT | MSG_NOSIGNAL);	/* cannot be full: there is one request
							 * at a time */
}

/* Never waits for the thread, which may itself have to wait for a processor. */
void ports_status_show(struct daemon *d)
{
	if (pthread_mutex_trylock(&d->asking.lock) != 0)
		return;	/* the thread is reading the state: the next cycle's will do */
	d->asking.shown = d->snapshot;
	(void)pthread_mutex_unlock(&d->asking.lock);
}

void ports_status_renew(struct daemon *d)
{
	if (!d->snapshot.node_count) /* a new configuration waits for its first cycle */
		return;
	snapshot_take(d, &d->engine.state, daemon_now_ms(), (uint64_t)time(NULL));
	ports_status_show(d);
}

/* The thread does not get the daemon's priority, by SCHED_RESET_ON_FORK (see
 * process_priority()). It is never joined, and ends with the process. */
int ports_status_begin(struct daemon *d)
{
	pthread_t thread;
	int rc;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, d->asking.fds) < 0)
		return -errno;
	(void)pthread_mutex_init(&d->asking.lock, NULL);	/* cannot fail without attributes */
	status_on_request(d->status, pass_on, d);
	ports_status_show(d);
	rc = loop_add(&d->loop, d->asking.fds[1], LOOP_LAST, on_asked, d);
	if (rc == 0)
		rc = -pthread_create(&thread, NULL, answer_all, d);
	if (rc == 0)
		(void)pthread_detach(thread);
	return rc;
}
