/* SPDX-License-Identifier: BSD-3-Clause */
/* Manage the daemon's process: daemonizing, systemd notification, PID file, scheduling, memory. */
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <linux/close_range.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "exit_status.h"
#include "io/system/file.h"
#include "io/system/log.h"

#define DELETED " (deleted)"

/* Messages to systemd per timeout. With fewer, a pause that corosync tolerates could exceed it. */
#define ALIVE_MESSAGES 16u

bool process_pause(uint32_t ms)
{
	const struct timespec limit = { .tv_sec = (time_t)(ms / 1000),
					.tv_nsec = (long)(ms % 1000) * 1000000 };
	sigset_t stop, before;
	int got;

	(void)sigemptyset(&stop); /* these cannot fail */
	(void)sigaddset(&stop, SIGTERM);
	(void)sigaddset(&stop, SIGINT);
	(void)sigprocmask(SIG_BLOCK, &stop, &before);
	got = sigtimedwait(&stop, NULL, &limit);
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	return got <= 0;
}

void process_stdio_close(void)
{
	int fd = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int i = 0; i < 3 && fd >= 0; i++)
		(void)dup2(fd, i);
	if (fd > 2)
		(void)close(fd);
}

/* Do not examine the file itself: its disk may hang, and the main loop must keep running. */
void installed_program_path(char path[PATH_MAX])
{
	ssize_t n = readlink("/proc/self/exe", path, PATH_MAX - 1);
	ssize_t tail = (ssize_t)strlen(DELETED);

	path[n > 0 ? n : 0] = '\0';
	if (n > tail && strcmp(path + n - tail, DELETED) == 0)
		path[n - tail] = '\0';
}

void process_exec(const struct process *process, bool log_started)
{
	const struct sched_param ordinary = { .sched_priority = 0 };
	char program[PATH_MAX];

	installed_program_path(program);
	if (log_started)
		log_done();
	(void)sched_setscheduler(0, SCHED_OTHER, &ordinary); /* as at a normal start */
	(void)close_range(STDERR_FILENO + 1, ~0u, CLOSE_RANGE_CLOEXEC);
	(void)execv(program, process->argv);
	(void)execv("/proc/self/exe", process->argv); /* the file was removed after the dry run */
	_exit(EXIT_DEVICE);
}

/*
 * Redirect the standard descriptors to /dev/null, but keep the caller's stderr for startup messages
 * on a descriptor that child programs do not inherit. A long-lived child would otherwise hold the
 * caller's terminal open, or a pipe that the caller reads until end of file.
 */
static void stderr_keep(struct process *process)
{
	int fd = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	FILE *own = fd < 0 ? NULL : fdopen(fd, "w");

	process_stdio_close();
	if (!own)
		return;
	(void)setvbuf(own, NULL, _IONBF, 0); /* unbuffered, like stderr */
	process->null_stderr = stderr;
	stderr = own;
}

/*
 * Return systemd's notification socket if this is the main process of a service, and NULL if not.
 * The variable alone is not enough, because a daemon started by a service's script inherits it.
 */
static const char *service_socket(void)
{
	return getppid() == 1 ? getenv("NOTIFY_SOCKET") : NULL;
}

bool process_is_service(void)
{
	return service_socket() != NULL;
}

int process_notify(const char *text)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	const char *path = service_socket();
	size_t length = path ? strlen(path) : 0;
	int fd, rc = 0;

	if (length == 0 || length >= sizeof(to.sun_path))
		return 0;
	memcpy(to.sun_path, path, length);
	if (path[0] == '@')
		to.sun_path[0] = '\0'; /* an abstract name */
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0 || sendto(fd, text, strlen(text), MSG_DONTWAIT, (const struct sockaddr *)&to,
			     (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length)) < 0)
		rc = -errno;
	if (fd >= 0)
		(void)close(fd);
	return rc;
}

/*
 * Each message sets the timeout and restarts it, so the unit needs no WatchdogSec=, which could not
 * follow the timings and would also apply while the daemon waits for its disk.
 */
static void timeout_notify(uint64_t timeout_ms)
{
	char text[64];

	(void)snprintf(text, sizeof(text), "WATCHDOG_USEC=%llu", 1000ull * timeout_ms);
	(void)process_notify(text); /* the next message follows long before the timeout */
}

void process_alive(struct process *process, uint64_t timeout_ms, uint64_t now_ms)
{
	if (now_ms < process->alive_due_ms)
		return;
	process->alive_due_ms = now_ms + timeout_ms / ALIVE_MESSAGES;
	timeout_notify(timeout_ms);
}

void process_alive_end(void)
{
	timeout_notify(0);
}

void process_background(struct process *process)
{
	int pipe_fd[2];
	int status = EXIT_CONFIG;
	char ready;
	pid_t pid;

	/* A service manager expects the readiness notification from this process, so do not
	 * fork. */
	if (service_socket()) {
		stderr_keep(process);
		return;
	}
	if (pipe2(pipe_fd, O_CLOEXEC) != 0 || (pid = fork()) < 0) {
		fprintf(stderr, "qdiskd: cannot daemonize: %m\n");
		exit(EXIT_CONFIG);
	}
	if (pid > 0) {
		(void)close(pipe_fd[1]);
		if (read(pipe_fd[0], &ready, 1) == 1)
			_exit(ready);
		if (waitpid(pid, &status, 0) == pid && WIFEXITED(status))
			_exit(WEXITSTATUS(status));
		_exit(EXIT_CONFIG);
	}
	(void)close(pipe_fd[0]);
	process->ready_fd = pipe_fd[1];
	(void)setsid(); /* cannot fail: a new child is no group leader */
	if (chdir("/") != 0)
		fprintf(stderr, "qdiskd: cannot change to the root directory: %m\n");
	stderr_keep(process);
}

void process_ready(struct process *process)
{
	char ok = EXIT_OK;
	int rc = process_notify("READY=1\nSTATUS="); /* clear the status of a failed start */

	if (rc < 0)
		log_line(LOG_WARNING,
			 "cannot notify systemd that qdiskd is ready: %s; the start may time "
			 "out",
			 strerror(-rc));
	if (process->ready_fd >= 0) {
		(void)!write(process->ready_fd, &ok, 1); /* fails only if the parent has exited */
		(void)close(process->ready_fd);
		process->ready_fd = -1;
	}
	if (process->null_stderr) {
		(void)fclose(stderr); /* cannot fail: nothing is buffered */
		stderr = process->null_stderr;
		process->null_stderr = NULL;
	}
}

void process_pid_file(void)
{
	char text[16];
	int n = snprintf(text, sizeof(text), "%d", (int)getpid());
	int rc = file_replace(PID_FILE, 0644, FILE_NO_SYNC, text, (size_t)n);

	if (rc < 0)
		log_line(LOG_WARNING, "cannot write the PID file %s: %s", PID_FILE, strerror(-rc));
}

/*
 * Load and lock all code that is needed to decide on self-fencing and to perform it, even if it has
 * not run yet, because the disk that holds it may hang by then. Locking the other libraries would
 * only double the memory use.
 */
static int code_lock(struct dl_phdr_info *object, size_t size, void *unused)
{
	static const char *const library[] = { "/libc.so", "/libqb.so" };
	bool needed = object->dlpi_name[0] == '\0'; /* this is the program itself */
	int rc = 0;

	(void)size;
	(void)unused;
	for (size_t i = 0; i < sizeof(library) / sizeof(library[0]); i++)
		needed = needed || strstr(object->dlpi_name, library[i]);
	for (int i = 0; i < object->dlpi_phnum && needed && rc == 0; i++) {
		const ElfW(Phdr) *part = &object->dlpi_phdr[i];

		if (part->p_type == PT_LOAD)
			rc = mlock((const void *)(object->dlpi_addr + part->p_vaddr),
				   part->p_filesz);
	}
	return rc;
}

/*
 * A container may forbid each of these settings, so failures are only logged. The daemon takes the
 * highest priority, because corosync has it too and spins while it waits for the daemon's answer.
 */
void process_priority(void)
{
	const struct sched_param param = { .sched_priority = sched_get_priority_max(SCHED_RR) };
	int fd;

	if (sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &param) != 0)
		log_line(LOG_WARNING,
			 "cannot set real-time priority: %m; heartbeats may be late under "
			 "CPU load");
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0 ||
	    dl_iterate_phdr(code_lock, NULL) != 0)
		log_line(LOG_WARNING, "cannot lock memory: %m; heartbeats may be late under memory "
				      "pressure");
	fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, "-1000", 5) != 5) /* needs no action, so it is not a warning */
		log_line(LOG_INFO,
			 "cannot set oom_score_adj: %m; the kernel may kill qdiskd if memory "
			 "runs out");
	if (fd >= 0)
		(void)close(fd);
}
