/* SPDX-License-Identifier: BSD-3-Clause */
/* Serve the public status socket and root's control socket, outside the main loop.
 *
 * Each socket has its own thread, which runs without real-time priority and answers from a copy of
 * the last cycle's state. The control thread passes all other requests to the main loop, because
 * they concern the engine. The public thread has no way to reach the main loop. */
#include "status_thread.h"

#include <assert.h>
#include <errno.h>
#include <linux/close_range.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "clock.h"
#include "qd_params.h"
#include "reply.h"

#define REQUEST_MAX  512u
#define RETRY_MS     20
#define INTERRUPT_NS 200000

/* ---- Both threads ---- */

/* Copy the published snapshot. Return false, without copying, if it has expired. */
static bool snapshot_fetch(struct published *from, struct status_snapshot *ret_snapshot)
{
	bool current;

	(void)pthread_mutex_lock(&from->lock);
	current = daemon_now_ms() < from->expires_ms;
	if (current)
		*ret_snapshot = from->snapshot;
	(void)pthread_mutex_unlock(&from->lock);
	return current;
}

/*
 * Wait until a client needs attention, then copy the current snapshot. If the main loop hangs, there
 * is none. The client then times out, as it would if the whole process were stalled.
 */
static void await_client(const struct status *server, struct published *from,
			 struct status_snapshot *ret_snapshot)
{
	struct pollfd asked = { .fd = status_fd(server), .events = POLLIN };

	(void)poll(&asked, 1, -1); /* an interruption only causes an idle dispatch */
	while (!snapshot_fetch(from, ret_snapshot))
		(void)poll(NULL, 0, RETRY_MS);
}

/* ---- The control thread ---- */

/* Forward a request to the main loop and wait for the reply. */
static size_t forward_request(void *arg, const char *request, bool root, char *ret_text,
			      size_t size)
{
	struct status_threads *threads = arg;
	ssize_t n;

	if (!root)
		/* An unprivileged request is only rejected, so it needs no main loop. */
		return threads->handler(threads->handler_arg, request, root, ret_text, size);
	if (send(threads->fds[0], request, strlen(request), MSG_NOSIGNAL) < 0)
		return 0;
	/* This blocks until the main loop replies or the process ends. */
	n = recv(threads->fds[0], ret_text, size, 0);
	return n > 0 ? (size_t)n : 0;
}

static void *serve_control(void *arg)
{
	static struct status_snapshot snapshot; /* large */
	struct status_threads *threads = arg;

	status_on_request(threads->control_socket, forward_request, threads);
	for (;;) {
		await_client(threads->control_socket, &threads->control, &snapshot);
		status_dispatch(threads->control_socket, &snapshot, daemon_now_ms());
	}
	return NULL;
}

/* ---- The public thread ----
 *
 * A client can attach file descriptors to its messages. The kernel releases them in whichever
 * thread reads the message or closes the connection last, and that can take as long as the client
 * likes: a TCP socket with SO_LINGER waits for its unsent data. Linux before 6.16 cannot reject
 * descriptors, so the thread takes two precautions:
 *
 *  - It has a private descriptor table. Neither a child of the main loop nor the daemon's
 *    successor ever holds a public connection, so they never close one.
 *  - A timer sends it signals while it serves clients. A signal ends the kernel's wait. */

static size_t refuse(void *arg, const char *request, bool root, char *ret_text, size_t size)
{
	(void)arg, (void)request, (void)root;
	return request_reply(ret_text, size, "refused", "only root may make this request");
}

static void on_interrupt(int number)
{
	(void)number;
}

/* Create a timer that interrupts the calling thread. Returns 0 or negative errno. */
static int interrupter_open(timer_t *ret_timer)
{
	const struct sigaction action = { .sa_handler = on_interrupt, .sa_flags = SA_RESTART };
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGRTMIN };
	sigset_t set;

	event._sigev_un._tid = gettid(); /* glibc 2.36 lacks the name sigev_notify_thread_id */
	(void)sigemptyset(&set);	 /* these three cannot fail: valid arguments */
	(void)sigaddset(&set, SIGRTMIN);
	(void)pthread_sigmask(SIG_UNBLOCK, &set, NULL);
	if (sigaction(SIGRTMIN, &action, NULL) < 0)
		return -errno;
	return timer_create(CLOCK_MONOTONIC, &event, ret_timer) < 0 ? -errno : 0;
}

/* A period of 0 stops the timer. */
static void interrupter_set(timer_t timer, long period_ns)
{
	const struct itimerspec every = { .it_value.tv_nsec = period_ns,
					  .it_interval.tv_nsec = period_ns };

	(void)timer_settime(timer, 0, &every, NULL); /* cannot fail: valid arguments */
}

static void *serve_public(void *arg)
{
	static struct status_snapshot snapshot; /* large */
	struct status_threads *threads = arg;
	struct status *server = NULL;
	timer_t timer = NULL;
	int rc;

	/* Before Linux 5.9 this fails, and the thread shares the daemon's table. */
	(void)close_range(STDERR_FILENO + 1, ~0u, CLOSE_RANGE_UNSHARE);
	rc = interrupter_open(&timer);
	if (rc == 0)
		rc = status_open(STATUS_SOCKET, STATUS_PUBLIC, &server);
	threads->public_result = rc;
	(void)sem_post(&threads->public_opened);
	if (rc != 0)
		return NULL;
	status_on_request(server, refuse, NULL);
	for (;;) {
		await_client(server, &threads->public, &snapshot);
		status_redact(&snapshot);
		interrupter_set(timer, INTERRUPT_NS);
		status_dispatch(server, &snapshot, daemon_now_ms());
		interrupter_set(timer, 0);
	}
}

/* ---- The main loop's side ---- */

static void on_request(int fd, void *data)
{
	static char text[STATUS_REPLY_MAX]; /* large */
	struct status_threads *threads = data;
	char request[REQUEST_MAX + 1];
	ssize_t n = recv(fd, request, REQUEST_MAX, MSG_DONTWAIT);

	if (n <= 0)
		return;
	request[n] = '\0';
	/* The socket cannot be full, because there is only one request at a time. */
	(void)send(fd, text,
		   threads->handler(threads->handler_arg, request, /* root */ true, text,
				    sizeof(text)),
		   MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* Leave out the unused rows, which are nine tenths of a pair's snapshot. */
static void snapshot_copy(struct status_snapshot *to, const struct status_snapshot *from)
{
	static_assert(offsetof(struct status_snapshot, node) + sizeof(to->node) +
				      sizeof(to->heuristic) ==
			      sizeof(*to),
		      "only the tables follow");
	memcpy(to, from, offsetof(struct status_snapshot, node));
	memcpy(to->node, from->node, from->node_count * sizeof(to->node[0]));
	memcpy(to->heuristic, from->heuristic, from->heuristic_count * sizeof(to->heuristic[0]));
}

/* Never wait for the lock, because the server thread has low priority and may be preempted. */
static void publish(struct published *to, const struct status_snapshot *snapshot)
{
	if (pthread_mutex_trylock(&to->lock) != 0)
		return; /* the thread is copying the snapshot; it gets the next cycle's */
	snapshot_copy(&to->snapshot, snapshot);
	to->expires_ms = daemon_now_ms() + qd_heartbeat_timeout_ms(&snapshot->timings);
	(void)pthread_mutex_unlock(&to->lock);
}

void status_publish(struct status_threads *threads, const struct status_snapshot *snapshot)
{
	publish(&threads->control, snapshot);
	publish(&threads->public, snapshot);
}

/* SCHED_RESET_ON_FORK keeps the thread from inheriting real-time priority; see process_priority().
 * The thread is never joined, and ends with the process. */
static int server_start(struct status_threads *threads, void *(*serve)(void *arg))
{
	pthread_t thread;
	int rc = -pthread_create(&thread, NULL, serve, threads);

	if (rc == 0)
		(void)pthread_detach(thread);
	return rc;
}

int status_threads_start(struct status_threads *threads, struct loop *loop,
			 const struct status_snapshot *snapshot, status_request_fn handler,
			 void *arg)
{
	int rc;

	threads->handler = handler;
	threads->handler_arg = arg;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, threads->fds) < 0)
		return -errno;
	(void)pthread_mutex_init(&threads->control.lock, NULL); /* these three cannot fail */
	(void)pthread_mutex_init(&threads->public.lock, NULL);
	(void)sem_init(&threads->public_opened, 0, 0);
	status_publish(threads, snapshot);
	rc = loop_add(loop, threads->fds[1], LOOP_LAST, on_request, threads);
	if (rc == 0)
		rc = server_start(threads, serve_control);
	if (rc == 0)
		rc = server_start(threads, serve_public);
	if (rc != 0)
		return rc;
	while (sem_wait(&threads->public_opened) < 0 && errno == EINTR)
		;
	return threads->public_result;
}
