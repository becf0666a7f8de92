/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of self-fencing: the order of its steps, and that the node is reset even if a step hangs.
 *
 * Stubs with the same names replace the system calls. In case a real reboot(2) or sysrq is ever
 * reached, the program drops root privileges before it runs any test.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <syslog.h>
#include <unistd.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "io/system/log.h"
#include "daemon/clock.h"
#include "daemon/exit_status.h"

#define SYSRQ_FD  9999
#define MACHINE	  0xEFFFFFFCu /* the inode of the initial PID namespace */
#define CONTAINER 4026532000u
#define HELPERS	  2

static struct daemon d;

static struct {
	ino_t pid_namespace;
	bool no_sysrq, test_node;
	const char *hangs;     /* the step that does not return */
	unsigned hung_writers; /* this many writes of "b" to sysrq hang */
} world;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char steps[512];	   /* the steps so far, such as "hasten;log;" */
static unsigned writers;   /* the number of writes to sysrq */
static sem_t helper_delay; /* posted to end the delay of a helper thread */
static sem_t hung;	   /* posted to release a hanging step */
static sem_t ended;	   /* posted when a helper thread has called reboot() */
static _Thread_local bool is_helper, has_waited;

static void record_step(const char *step)
{
	pthread_mutex_lock(&lock);
	(void)snprintf(steps + strlen(steps), sizeof(steps) - strlen(steps), "%s;", step);
	pthread_mutex_unlock(&lock);
	if (world.hangs && strcmp(world.hangs, step) == 0)
		(void)sem_wait(&hung);
}

/* ---- Stubs for system calls ---- */

int open(const char *path, int flags, ...)
{
	(void)flags;
	if (strcmp(path, "/dev/kmsg") == 0)
		record_step("kmsg");
	if (strcmp(path, "/proc/sysrq-trigger") != 0 || world.no_sysrq) {
		errno = ENOENT;
		return -1;
	}
	record_step("open");
	return SYSRQ_FD;
}

ssize_t write(int fd, const void *bytes, size_t size)
{
	unsigned before;

	if (fd != SYSRQ_FD)
		return syscall(SYS_write, fd, bytes, size);
	assert_int_equal(size, 1);
	assert_memory_equal(bytes, "b", 1);
	pthread_mutex_lock(&lock);
	before = writers++;
	pthread_mutex_unlock(&lock);
	if (before < world.hung_writers)
		(void)sem_wait(&hung);
	record_step("b");
	return 1;
}

int stat(const char *path, struct stat *st)
{
	assert_string_equal(path, "/proc/self/ns/pid");
	*st = (struct stat){ .st_ino = world.pid_namespace };
	return 0;
}

FILE *fopen(const char *path, const char *mode)
{
	static char inode[32];

	assert_string_equal(path, "/run/qdisk-node");
	(void)snprintf(inode, sizeof(inode), "%llu\n", (unsigned long long)world.pid_namespace);
	return world.test_node ? fmemopen(inode, strlen(inode), mode) : NULL;
}

int poll(struct pollfd *p, nfds_t count, int ms)
{
	char step[32];

	assert_int_equal(count, 0);
	assert_null(p);
	if (is_helper && !has_waited) {
		has_waited = true;
		return sem_wait(&helper_delay);
	}
	(void)snprintf(step, sizeof(step), "wait %d", ms);
	record_step(step);
	return 0;
}

int reboot(int how)
{
	assert_int_equal(how, RB_AUTOBOOT);
	record_step("reboot");
	if (is_helper)
		(void)sem_post(&ended);
	errno = EPERM;
	return -1;
}

int sched_setscheduler(pid_t pid, int policy, const struct sched_param *param)
{
	(void)pid;
	(void)policy;
	(void)param;
	is_helper = true; /* only the helper threads call this */
	return 0;
}

void _exit(int status)
{
	assert_int_equal(status, EXIT_DEVICE);
	record_step("exit");
	pthread_exit(NULL);
}

/* ---- Stubs for the rest of the daemon ---- */

void log_line(int priority, const char *format, ...)
{
	(void)format;
	if (priority == LOG_EMERG)
		record_step("log");
}

void events_self_fence(struct daemon *unused, enum qd_self_fence reason)
{
	(void)unused;
	assert_int_equal(reason, QD_SELF_FENCE_EVICTED);
	record_step("log");
}

bool eventlog_done(struct eventlog_writer *unused, const struct aio_done *done)
{
	(void)unused;
	(void)done;
	return true;
}

const char *qd_self_fence_text(enum qd_self_fence reason)
{
	(void)reason;
	return "a reason";
}

uint64_t daemon_now_ms(void)
{
	return 1;
}
uint32_t daemon_watchdog_left_ms(const struct daemon_watchdog *unused)
{
	(void)unused;
	return 3000;
}
void watchdog_hasten(const struct watchdog *w, uint32_t left_ms)
{
	(void)w;
	assert_int_equal(left_ms, 3000);
	record_step("hasten");
}

unsigned aio_busy(const struct aio *a)
{
	(void)a;
	return 0;
}
int aio_wait(struct aio *a, uint32_t limit_ms, aio_done_fn done, void *arg)
{
	(void)a;
	(void)limit_ms;
	(void)done;
	(void)arg;
	return 0;
}
int aio_write_block(struct aio *a, uint64_t offset, const void *bytes, size_t size,
		    enum aio_durability durability)
{
	(void)durability;
	(void)a;
	(void)offset;
	(void)bytes;
	(void)size;
	record_step("lun");
	return -EIO;
}
const uint8_t *qd_engine_final_record(struct qd_engine *e, enum qd_self_fence reason,
				      uint32_t *offset, uint32_t *size)
{
	(void)e;
	(void)reason;
	*offset = *size = 0;
	return NULL;
}
int cs_kill_local(struct cs *cs)
{
	(void)cs;
	return 0;
}

/* ---- The tests ---- */

static void *self_fence_thread(void *unused)
{
	(void)unused;
	self_fence_now(&d, QD_SELF_FENCE_EVICTED);
}

static void post(sem_t *s, unsigned times)
{
	for (unsigned i = 0; i < times; i++)
		(void)sem_post(s);
}

static bool happened(const char *step)
{
	bool is;

	pthread_mutex_lock(&lock);
	is = strstr(steps, step) != NULL;
	pthread_mutex_unlock(&lock);
	return is;
}

/* Wait for a step. The test fails after five seconds. */
static void await(const char *step)
{
	for (int i = 0; i < 5000 && !happened(step); i++)
		(void)usleep(1000);
	if (!happened(step))
		fail_msg("no \"%s\" after \"%s\"", step, steps);
}

static pthread_t start_self_fence(void)
{
	pthread_t thread;

	assert_int_equal(self_fence_prepare(&d), 0);
	assert_int_equal(pthread_create(&thread, NULL, self_fence_thread, NULL), 0);
	return thread;
}

/* Release every hanging step and wait until all threads have finished. */
static void finish_threads(pthread_t thread)
{
	post(&hung, 3);
	post(&helper_delay, HELPERS);
	assert_int_equal(pthread_join(thread, NULL), 0);
	for (unsigned i = 0; i < HELPERS && !d.self_fence.denied; i++)
		(void)sem_wait(&ended);
}

/* Assert the steps of the thread that starts the self-fence, while the helper threads wait. */
static void assert_steps(const char *wanted)
{
	const pthread_t thread = start_self_fence();

	await("exit;");
	assert_string_equal(steps, wanted);
	finish_threads(thread);
}

static void begin(void)
{
	world = (typeof(world)){ .pid_namespace = MACHINE };
	d.watchdog.device.fd = 3;
	steps[0] = '\0';
	writers = 0;
	(void)sem_init(&helper_delay, 0, 0);
	(void)sem_init(&hung, 0, 0);
	(void)sem_init(&ended, 0, 0);
	assert_int_equal(unsetenv("QDISK_REBOOT"), 0);
}

CASE(self_fence_uses_watchdog_then_sysrq_then_reboot, begin,
     assert_steps("open;hasten;log;lun;kmsg;b;wait 4000;reboot;log;log;exit;"))
CASE(self_fence_waits_for_the_watchdog_before_reboot, begin, world.no_sysrq = true,
     assert_steps("hasten;log;lun;kmsg;wait 4000;reboot;log;log;exit;"))
CASE(self_fence_reboots_at_once_without_a_watchdog, begin, world.no_sysrq = true,
     d.watchdog.device.fd = -1, assert_steps("hasten;log;lun;kmsg;reboot;log;log;exit;"))
CASE(self_fence_does_not_use_sysrq_in_a_container, begin, world.pid_namespace = CONTAINER,
     assert_steps("hasten;log;lun;kmsg;reboot;log;log;exit;"))
CASE(self_fence_does_not_use_sysrq_on_a_test_node, begin, world.test_node = true,
     assert_steps("hasten;log;lun;kmsg;reboot;log;log;exit;"))
CASE(self_fence_uses_neither_sysrq_nor_reboot_if_denied, begin,
     is(setenv("QDISK_REBOOT", "deny", 1), 0), assert_steps("hasten;lun;kmsg;log;exit;"))

TEST(self_fence_resets_the_node_whichever_step_hangs, begin)
{
	static const char *const step[] = { "hasten", "log", "lun", "kmsg" };

	for (size_t i = 0; i < sizeof(step) / sizeof(step[0]); i++) {
		pthread_t thread;

		begin();
		world.hangs = step[i];
		thread = start_self_fence();
		await(step[i]);
		post(&helper_delay, HELPERS);
		await(";b;");
		finish_threads(thread);
	}
}

/* The kernel prints to the console before it resets, which may block two of the three threads. */
TEST(self_fence_resets_the_node_if_the_console_blocks_two_threads, begin)
{
	pthread_t thread;

	world.hung_writers = 2;
	thread = start_self_fence();
	post(&helper_delay, HELPERS);
	await(";b;");
	finish_threads(thread);
}

/*
 * Drop root privileges and verify that neither sysrq nor reboot(2) is permitted. The reboot call is
 * safe: its arguments are invalid, and the kernel checks the permission first.
 */
static bool is_harmless(void)
{
	if (geteuid() == 0 &&
	    (setresgid(65534, 65534, 65534) != 0 || setresuid(65534, 65534, 65534) != 0))
		return false;
	return syscall(SYS_access, "/proc/sysrq-trigger", W_OK) != 0 &&
	       syscall(SYS_reboot, 0, 0, 0, 0) != 0 && errno == EPERM;
}

int main(void)
{
	if (!is_harmless()) {
		fputs("this process could end the machine\n", stderr);
		return 1;
	}
	return tests_run(NULL, NULL);
}
