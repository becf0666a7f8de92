/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Self-fencing: the only code that resets this node.
 *
 * reboot(2) alone is not enough. The kernel stops the watchdog and then waits for each disk, so the
 * node and its services would keep running while a disk hangs. The daemon therefore:
 *
 *  1. gives the watchdog its shortest timeout and stops petting it;
 *  2. writes "b" to /proc/sysrq-trigger, which resets the machine without waiting for any disk;
 *  3. calls reboot(2) if sysrq does not work or must not be used, as in a container.
 *
 * Writing the last log messages may hang too. Two helper threads, which exist from startup on,
 * therefore reset the node after a short delay, whether or not the messages have been written.
 *
 * With QDISK_REBOOT=deny in the environment, which all tests outside a test node set, the process
 * prints the reason and exits with status 74 instead. If the node is still quorate, the process
 * also kills the local corosync, so that no stale vote counts.
 *
 * reboot_policy.c decides whether reboots are denied, and whether this is a real machine.
 */
#include "self_fence.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/reboot.h>
#include <unistd.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "eventlog.h"
#include "events.h"
#include "exit_status.h"
#include "reboot_policy.h"
#include "io/system/log.h"
#include "watchdog.h"

#define FINAL_WRITE_MS	 100u
#define URGENT_WRITE_MS	 10u /* enough to send a write, which then completes without this node */
#define HELPERS_MS	 (2 * FINAL_WRITE_MS)
#define HELPERS		 2u
#define WATCHDOG_LATE_MS 1000u /* how late a watchdog may expire */
#define STACK_BYTES	 8192u
#define SYSRQ		 "/proc/sysrq-trigger"

/* ---- Final messages ---- */

/* Write to the kernel's log, which survives this process, and often the machine. */
static void log_to_kernel(const char *text)
{
	char line[200];
	int n = snprintf(line, sizeof(line), "<0>qdiskd: %s\n", text);
	int fd = open("/dev/kmsg", O_WRONLY | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return;
	(void)!write(fd, line, (size_t)n < sizeof(line) ? (size_t)n : sizeof(line) - 1);
	(void)close(fd);
}

static void last_done(void *arg, const struct aio_done *done)
{
	(void)eventlog_done(arg, done); /* this may submit the next queued events */
}

/*
 * Write a final record to the cycle history, unless the cycle has I/O in flight: if that hangs,
 * this write would hang too. Wait at most FINAL_WRITE_MS for the record and for the event log.
 * An evicted node without quorum hardly waits, because its services may be starting elsewhere.
 */
static void write_final_record(struct daemon *d, enum qd_self_fence reason)
{
	const bool urgent = reason == QD_SELF_FENCE_EVICTED && !d->engine.state.cs.quorate;
	uint64_t end_ms = daemon_now_ms() + (urgent ? URGENT_WRITE_MS : FINAL_WRITE_MS), now_ms;
	uint32_t offset, size;
	const uint8_t *record;

	if (aio_busy(d->aio) & (1u << AIO_READ | 1u << AIO_WRITE))
		return;
	record = qd_engine_final_record(&d->engine, reason, &offset, &size);
	offset += d->params.node_id * d->engine.slot_size;
	if (aio_write_block(d->aio, offset, record, size, AIO_CACHED) != 0)
		return;
	while (aio_busy(d->aio) && (now_ms = daemon_now_ms()) < end_ms)
		(void)aio_wait(d->aio, (uint32_t)(end_ms - now_ms), last_done, &d->eventlog);
}

/* ---- Resetting the node ---- */

static void pause_ms(uint32_t ms)
{
	(void)poll(NULL, 0, (int)ms); /* no signal can interrupt it: all are blocked */
}

/*
 * Reset the node, and return only on failure. There is deliberately no sync(2), because data that
 * this node has buffered must not reach shared storage now.
 */
static void node_end(const struct node_end *e)
{
	if (e->sysrq_fd >= 0)
		(void)!write(e->sysrq_fd, "b", 1);
	/* Sysrq did not work. Let the watchdog expire before reboot(2) stops it. */
	if (e->machine && e->watchdog_wait_ms)
		pause_ms(e->watchdog_wait_ms);
	(void)reboot(RB_AUTOBOOT);
}

/* Touch the stack now, so that resetting the node causes no page fault. */
static void stack_touch(void)
{
	volatile char room[STACK_BYTES];

	for (size_t i = 0; i < sizeof(room); i += 1024)
		room[i] = 0;
}

/*
 * There are two helper threads, because the kernel prints "Resetting" on the console before it
 * resets, and a serial console may hang. The first thread that prints writes to the console, and
 * the second waits for it. Only a third, counting the main thread, is sure to continue at once.
 */
static void *helper(void *arg)
{
	const struct sched_param highest = { .sched_priority = sched_get_priority_max(SCHED_FIFO) };
	struct node_end *e = arg;

	(void)sched_setscheduler(0, SCHED_FIFO, &highest); /* a container may forbid it */
	stack_touch();
	while (sem_wait(&e->due) != 0)
		; /* interrupted by a signal */
	pause_ms(HELPERS_MS);
	node_end(e);
	return NULL;
}

static int reset_prepare(struct node_end *e)
{
	pthread_t thread;
	int rc = 0;

	e->denied = reboot_denied();
	e->machine = !e->denied && machine_is_ours();
	e->sysrq_fd = -1;
	if (e->denied)
		return 0;
	if (e->machine)
		e->sysrq_fd = open(SYSRQ, O_WRONLY | O_CLOEXEC);
	(void)sem_init(&e->due, /* shared between processes: */ 0,
		       0); /* cannot fail: valid arguments */
	for (unsigned i = 0; i < HELPERS && rc == 0; i++)
		rc = pthread_create(&thread, NULL, helper, e);
	return -rc;
}

static void helpers_wake(struct node_end *e)
{
	for (unsigned i = 0; i < HELPERS && !e->denied; i++)
		(void)sem_post(&e->due);
}

int self_fence_prepare(struct daemon *d)
{
	int rc = reset_prepare(&d->self_fence);

	if (d->self_fence.machine && d->self_fence.sysrq_fd < 0 && !d->params.watchdog)
		log_line(LOG_WARNING,
			 "cannot open %s, so a hung disk could prevent this node from "
			 "self-fencing%s",
			 SYSRQ,
			 d->cs_config.proxmox ? "" : "; configure watchdog=\"/dev/watchdog\"");
	return rc;
}

void self_fence_now(struct daemon *d, enum qd_self_fence reason)
{
	const char *text = qd_self_fence_text(reason);
	const uint32_t watchdog_left_ms = daemon_watchdog_left_ms(&d->watchdog);

	d->self_fence.watchdog_wait_ms =
		d->watchdog.device.fd >= 0 ? watchdog_left_ms + WATCHDOG_LATE_MS : 0;
	helpers_wake(&d->self_fence); /* from here on any call may hang */
	watchdog_hasten(&d->watchdog.device, watchdog_left_ms);
	if (!d->self_fence.denied)
		events_self_fence(d, reason);
	write_final_record(d, reason);
	log_to_kernel(text);
	if (!d->self_fence.denied) {
		node_end(&d->self_fence);
		log_line(LOG_EMERG, "reboot failed: %m");
	}
	log_line(LOG_EMERG, "%s - reboot denied, exiting", text);
	fprintf(stderr, "qdiskd: self-fence denied: %s\n", text);
	if (d->cs && (reason == QD_SELF_FENCE_QUORATE || d->snapshot.corosync.quorate))
		(void)cs_kill_local(d->cs);
	_exit(EXIT_DEVICE);
}
