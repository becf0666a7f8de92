/* SPDX-License-Identifier: BSD-3-Clause */
/* Delivery of log messages to each destination ("sink") and to libqb's blackbox; see log.h. */
#include "log.h"
#include "child.h"
#include "file.h"
#include "log_writer.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#define SYSLOG_NAMES
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include <qb/qbdefs.h>
#include <qb/qblog.h>

#define IDENT	       "qdiskd"
#define LINE_MAX_BYTES (QB_LOG_MAX_LEN + 128)
#define BLACKBOX_BYTES (256 * 1024)

enum sink_kind { SINK_SYSLOG, SINK_FILE, SINK_STDERR, SINK_COUNT };

struct sink {
	int fd;	       /* -1 if disabled */
	int priority;  /* configured threshold, ignoring the debug setting */
	unsigned lost; /* messages dropped since the last one that was delivered */
};

/* The state of the process's log. */
static struct {
	struct sink sink[SINK_COUNT];
	struct sockaddr_un syslog, journal;
	const char *event, *node, *record; /* journal fields of this message; event may be NULL */
	int facility;
	bool debug_option, debug_config, debug_toggled;
	pid_t writer, old_writer; /* current and previous log file child; 0 if none */
	struct qb_log_callsite *site[LOG_DEBUG + 1];
	char crash_path[QD_PATH_LEN];
} self;

/* Convert a priority name, such as "info", to its number. Returns -EINVAL if it is unknown. */
static int priority_of(const char *name)
{
	for (const CODE *c = prioritynames; c->c_name; c++) {
		if (c->c_val <= LOG_DEBUG && strcmp(c->c_name, name) == 0)
			return c->c_val;
	}
	return -EINVAL;
}

/* ---- The three sinks ---- */

static ssize_t syslog_send(const char *line, size_t size)
{
	ssize_t n = send(self.sink[SINK_SYSLOG].fd, line, size, MSG_DONTWAIT | MSG_NOSIGNAL);

	if (n >= 0 || errno == EAGAIN)
		return n;
	/* The socket is not connected yet, or the syslog daemon has restarted. Reconnect. */
	if (connect(self.sink[SINK_SYSLOG].fd, (const struct sockaddr *)&self.syslog,
		    sizeof(self.syslog)) < 0)
		return -1;
	return send(self.sink[SINK_SYSLOG].fd, line, size, MSG_DONTWAIT | MSG_NOSIGNAL);
}

/*
 * Send an event to the journal in its native protocol, one NAME=VALUE per line. Fails if another
 * daemon owns the syslog socket, because that daemon would not see the message.
 */
static ssize_t journal_send(int priority, const char *text)
{
	char fields[LINE_MAX_BYTES + 1280];
	struct stat st;
	int n;

	if (lstat(self.syslog.sun_path, &st) != 0 || !S_ISLNK(st.st_mode))
		return -1; /* with journald, /dev/log is a symbolic link */
	n = snprintf(fields, sizeof(fields),
		     "PRIORITY=%d\nSYSLOG_FACILITY=%d\nSYSLOG_IDENTIFIER=" IDENT "\nSYSLOG_PID=%d\n"
		     "QDISK_EVENT=%s\nQDISK_NODE=%.*s\nQDISK_RECORD=%s\nMESSAGE=%.*s\n",
		     priority, self.facility >> 3, (int)getpid(), self.event,
		     (int)strcspn(self.node, "\n"), self.node, self.record,
		     (int)strcspn(text, "\n"), text);
	if (n < 0 || (size_t)n >= sizeof(fields))
		return -1;
	return sendto(self.sink[SINK_SYSLOG].fd, fields, (size_t)n, MSG_DONTWAIT | MSG_NOSIGNAL,
		      (const struct sockaddr *)&self.journal, sizeof(self.journal));
}

/*
 * If stderr is a terminal, reopen it in non-blocking mode. A stalled terminal may have room for
 * only part of a line, and write(2) would block on the rest. Setting O_NONBLOCK on the original
 * descriptor would affect the other processes that share it.
 */
static int stderr_open(void)
{
	int fd = isatty(STDERR_FILENO)
			 ? open("/proc/self/fd/2", O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)
			 : -1;

	return fd < 0 ? STDERR_FILENO : fd;
}

static ssize_t stderr_write(const char *line, size_t size)
{
	struct pollfd p = { .fd = self.sink[SINK_STDERR].fd, .events = POLLOUT };

	if (poll(&p, 1, 0) != 1 || !(p.revents & POLLOUT))
		return -1;
	return write(p.fd, line, size);
}

/* Format a message for this sink. Returns its length. */
static size_t line_make(enum sink_kind kind, int priority, const struct timespec *at,
			const char *text, char *ret_line, size_t size)
{
	char when[32] = "", lost[32] = "";
	struct tm tm;
	int n;

	/* syslog pads the day with a space, and CMAN's log file pads it with a zero. */
	if (localtime_r(&at->tv_sec, &tm))
		(void)strftime(when, sizeof(when), kind == SINK_SYSLOG ? "%b %e %T" : "%b %d %T",
			       &tm);
	if (self.sink[kind].lost)
		(void)snprintf(lost, sizeof(lost), "(%u lines lost) ", self.sink[kind].lost);
	if (kind == SINK_SYSLOG)
		n = snprintf(ret_line, size, "<%d>%s " IDENT "[%d]: %s%s", self.facility | priority,
			     when, (int)getpid(), lost, text);
	else
		n = snprintf(ret_line, size, "%s " IDENT " %s%s\n", when, lost, text);
	return n < 0 ? 0 : (size_t)n < size ? (size_t)n : size - 1;
}

static void sink_write(enum sink_kind kind, int priority, const struct timespec *at,
		       const char *text)
{
	char line[LINE_MAX_BYTES];
	ssize_t n = -1;
	size_t size = line_make(kind, priority, at, text, line, sizeof(line));

	if (kind == SINK_SYSLOG && self.event)
		n = journal_send(priority, text);
	if (kind == SINK_SYSLOG && n < 0)
		n = syslog_send(line, size);
	if (kind == SINK_FILE)
		n = send(self.sink[kind].fd, line, size, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (kind == SINK_STDERR)
		n = stderr_write(line, size);
	self.sink[kind].lost = n < 0 ? self.sink[kind].lost + 1 : 0;
}

/* ---- The log file's writer ---- */

static void writer_reap(void)
{
	if (self.old_writer && waitpid(self.old_writer, NULL, WNOHANG) != 0)
		self.old_writer = 0;
}

/* Close the writer's socket, so that it writes the remaining messages and exits. */
static void writer_end(void)
{
	fd_close(&self.sink[SINK_FILE].fd);
	writer_reap();
	if (self.old_writer) /* hung since the previous reload */
		(void)kill(self.old_writer, SIGKILL);
	if (self.writer)
		self.old_writer = self.writer;
	self.writer = 0;
	writer_reap();
}

/* ---- Levels ---- */

static bool debug_on(void)
{
	return (self.debug_option || self.debug_config) != self.debug_toggled;
}

/* Return true if the sink accepts this priority. syslog gets debug messages only without a file. */
static bool sink_accepts(enum sink_kind kind, int priority)
{
	bool debug = debug_on() && (kind != SINK_SYSLOG || self.sink[SINK_FILE].fd < 0);

	return self.sink[kind].fd >= 0 &&
	       priority <= (debug ? LOG_DEBUG : self.sink[kind].priority);
}

bool log_debug_toggle(void)
{
	self.debug_toggled = !self.debug_toggled;
	return debug_on();
}

/*
 * Unlink the blackbox's backing files. They need names only while libqb opens them, and removing
 * the names leaves nothing behind if the daemon is killed. libqb fails if the files already exist,
 * so they are in a directory that only root can write to.
 */
static void blackbox_unlink(const char *path)
{
	static const char *const parts[] = { "data", "header" };
	char name[QD_PATH_LEN + 64];

	for (int i = 0; i < 2; i++) {
		(void)snprintf(name, sizeof(name), "%s-%d-blackbox-%s", path, (int)getpid(),
			       parts[i]);
		(void)unlink(name);
	}
}

/* Enable the blackbox. If that fails, continue without it: only the crash report is lost. */
static int blackbox_open(const char *path)
{
	int rc;

	/* Use one call site per priority, so that libqb allocates memory only here. */
	for (int p = 0; p <= LOG_DEBUG; p++) {
		self.site[p] = qb_log_callsite_get("log_line", IDENT, "%s", (uint8_t)p,
						   (uint32_t)p + 1, 0);
		if (!self.site[p])
			return -ENOMEM;
	}
	(void)qb_log_filter_ctl(QB_LOG_BLACKBOX, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*",
				LOG_DEBUG);
	blackbox_unlink(path); /* left over if a daemon was killed at this point */
	(void)qb_log_ctl(QB_LOG_BLACKBOX, QB_LOG_CONF_SIZE, BLACKBOX_BYTES);
	rc = qb_log_ctl(QB_LOG_BLACKBOX, QB_LOG_CONF_ENABLED, QB_TRUE);
	if (rc < 0)
		log_line(LOG_WARNING,
			 "cannot create the blackbox %s: %s; no blackbox will be saved after "
			 "a crash",
			 path, strerror(-rc));
	blackbox_unlink(path);
	return 0;
}

int log_init(const struct log_options *options)
{
	const char *path = options->syslog_path ? options->syslog_path : LOG_SYSLOG_PATH;
	const char *journal = options->journal_path ? options->journal_path : LOG_JOURNAL_PATH;
	const char *blackbox = options->blackbox_path ? options->blackbox_path : LOG_BLACKBOX_PATH;

	/* A closed pipe or a file size limit must fail a write, and not end the process. */
	(void)signal(SIGPIPE, SIG_IGN);
	(void)signal(SIGXFSZ, SIG_IGN);
	tzset(); /* read /etc/localtime now, because its disk may hang later */
	memset(&self, 0, sizeof(self));
	self.facility = LOG_LOCAL4;
	self.debug_option = options->debug;
	for (int k = 0; k < SINK_COUNT; k++)
		self.sink[k].priority = LOG_INFO;
	self.syslog.sun_family = AF_UNIX;
	(void)snprintf(self.syslog.sun_path, sizeof(self.syslog.sun_path), "%s", path);
	self.journal.sun_family = AF_UNIX;
	(void)snprintf(self.journal.sun_path, sizeof(self.journal.sun_path), "%s", journal);
	self.sink[SINK_FILE].fd = -1;
	self.sink[SINK_STDERR].fd = options->foreground ? stderr_open() : -1;
	self.sink[SINK_SYSLOG].fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (self.sink[SINK_SYSLOG].fd < 0)
		return -errno;
	qb_log_init(blackbox, LOG_LOCAL4, LOG_EMERG); /* libqb uses this name for nothing else */
	/* libqb's own syslog target would block */
	(void)qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
	return blackbox_open(blackbox);
}

int log_apply(const struct qd_log_config *c)
{
	int facility = qb_log_facility2int(c->facility), r = 0;
	int syslog_priority = priority_of(c->priority);
	int file_priority = priority_of(c->logfile_priority);

	if (facility < 0 || syslog_priority < 0 || file_priority < 0)
		return -EINVAL;
	self.facility = facility;
	self.sink[SINK_SYSLOG].priority = syslog_priority;
	self.sink[SINK_FILE].priority = self.sink[SINK_STDERR].priority = file_priority;
	self.debug_config = c->debug;
	writer_end();
	if (!c->to_syslog)
		fd_close(&self.sink[SINK_SYSLOG].fd);
	else if (self.sink[SINK_SYSLOG].fd < 0)
		self.sink[SINK_SYSLOG].fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (c->to_logfile && c->logfile[0])
		r = self.sink[SINK_FILE].fd =
			child_reader(SOCK_STREAM, log_writer_run, c->logfile, &self.writer);
	return r < 0 ? r : 0;
}

void log_line(int priority, const char *format, ...)
{
	char text[QB_LOG_MAX_LEN];
	struct timespec now;
	va_list ap;

	if (priority < LOG_EMERG || priority > LOG_DEBUG || !self.site[priority])
		return;
	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* may be truncated */
	va_end(ap);
	qb_log_real_(self.site[priority], text);
	(void)clock_gettime(CLOCK_REALTIME, &now);
	for (enum sink_kind kind = SINK_SYSLOG; kind < SINK_COUNT; kind++) {
		if (sink_accepts(kind, priority))
			sink_write(kind, priority, &now, text);
	}
}

void log_event(int priority, const char *event, const char *node, const char *record,
	       const char *text)
{
	self.event = event;
	self.node = node;
	self.record = record;
	log_line(priority, "%s", text);
	self.event = NULL;
}

/* Bypass libqb, because the child shares the blackbox's memory with its parent. */
void log_line_of_child(int priority, const char *format, ...)
{
	char text[QB_LOG_MAX_LEN], line[LINE_MAX_BYTES];
	struct timespec now;
	size_t size;
	va_list ap;
	int fd;

	if (!self.site[priority])
		return;
	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* may be truncated */
	va_end(ap);
	(void)clock_gettime(CLOCK_REALTIME, &now);
	if (self.sink[SINK_SYSLOG].fd >= 0 && priority <= self.sink[SINK_SYSLOG].priority) {
		size = line_make(SINK_SYSLOG, priority, &now, text, line, sizeof(line));
		fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
		/* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): failing is harmless */
		(void)sendto(fd, line, size, MSG_DONTWAIT | MSG_NOSIGNAL,
			     (const struct sockaddr *)&self.syslog, sizeof(self.syslog));
		(void)close(fd);
	}
	size = line_make(SINK_STDERR, priority, &now, text, line, sizeof(line));
	if (self.sink[SINK_STDERR].fd >= 0)
		(void)!write(STDERR_FILENO, line, size);
}

/* ---- The blackbox ---- */

int log_dump(const char *path)
{
	ssize_t n = qb_log_blackbox_write_to_file(path);

	return n < 0 ? (int)n : 0;
}

static void crash(int number)
{
	/* Not signal-safe, but the process is dying anyway. The handler is already reset. */
	(void)qb_log_blackbox_write_to_file(self.crash_path);
	(void)raise(number);
}

int log_dump_on_crash(const char *path)
{
	static const int numbers[] = { SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT };
	struct sigaction action = { .sa_handler = crash, .sa_flags = (int)SA_RESETHAND };
	int n = snprintf(self.crash_path, sizeof(self.crash_path), "%s", path);

	if (n < 0 || (size_t)n >= sizeof(self.crash_path))
		return -ENAMETOOLONG;
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		if (sigaction(numbers[i], &action, NULL) < 0)
			return -errno;
	return 0;
}

void log_done(void)
{
	writer_end();
	fd_close(&self.sink[SINK_SYSLOG].fd);
	if (self.sink[SINK_STDERR].fd > STDERR_FILENO)
		(void)close(self.sink[SINK_STDERR].fd);
	memset(self.site, 0, sizeof(self.site));
	(void)qb_log_filter_ctl(QB_LOG_BLACKBOX, QB_LOG_FILTER_CLEAR_ALL, QB_LOG_FILTER_FILE, "*",
				LOG_DEBUG);
	qb_log_fini();
}
