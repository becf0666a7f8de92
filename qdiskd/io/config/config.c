/* SPDX-License-Identifier: BSD-3-Clause */
/* Client side of qdisk-readconf: run the reader and validate its reply. See config.h. */

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clusterconf.h"
#include "config.h"
#include "io/system/file.h"
#include "io/system/libexec.h"

#define REAP_MS		100  /* wait for a killed reader during a reload */
#define REAP_WAITING_MS 2000 /* the same at startup, when a delay is harmless */

#define KEPT_READER_FD (STDERR_FILENO + 1) /* the kept reader's descriptor in the child */

/* The reader's program file from config_keep_reader(), or -1. */
static int kept_reader = -1;

void config_keep_reader(void)
{
	char program[QD_PATH_LEN];

	if (kept_reader < 0 && libexec_path(CONFIG_READER, program))
		kept_reader = open(program, O_PATH | O_CLOEXEC);
}

/* Return true in the child if another file has been installed in place of the kept reader. */
static bool reader_was_replaced(const char *program)
{
	struct stat kept, installed;

	if (fstat(KEPT_READER_FD, &kept) < 0 || stat(program, &installed) < 0)
		return false;
	return kept.st_dev != installed.st_dev || kept.st_ino != installed.st_ino;
}

/* In the child, close everything but the standard streams and the kept reader. */
static void descriptors_close(void)
{
	const bool keep = kept_reader == KEPT_READER_FD ||
			  (kept_reader >= 0 && dup3(kept_reader, KEPT_READER_FD, O_CLOEXEC) >= 0);

	(void)close_range(keep ? KEPT_READER_FD + 1 : KEPT_READER_FD, ~0u, 0);
}

/* Make a path absolute. Returns 0 or a negative errno. */
static int absolute(const char *path, char ret_path[QD_PATH_LEN])
{
	char dir[QD_PATH_LEN] = "";
	int n;

	if (path[0] != '/' && !getcwd(dir, sizeof(dir)))
		return -errno;
	n = snprintf(ret_path, QD_PATH_LEN, "%s%s%s", dir, path[0] == '/' ? "" : "/", path);
	return n > 0 && n < QD_PATH_LEN ? 0 : -ENAMETOOLONG;
}

/* The layout of the reader's reply. */
struct reply {
	struct config_wire head;
	union {
		struct qd_config config;
		char text[CONFIG_ERROR_LEN];
	} body;
};
_Static_assert(offsetof(struct reply, body) == sizeof(struct config_wire),
	       "the reader writes the body directly after the head");

/* Write an error reply on behalf of a reader that could not be executed. */
static void error_reply_write(const char *program, int error)
{
	const struct config_wire head = { .magic = CONFIG_WIRE_MAGIC,
					  .config_size = (uint32_t)sizeof(struct qd_config),
					  .status = -error };

	if (write(STDOUT_FILENO, &head, sizeof(head)) == sizeof(head))
		(void)dprintf(STDOUT_FILENO, "cannot run %s: %s", program, strerror(error));
}

/*
 * Execute the reader in a forked child. It gets its own process group, default signal handling, a
 * minimal environment, /dev/null as stdin and stderr, and the memory file as stdout. RLIMIT_FSIZE
 * keeps it from growing that file beyond the size of a reply.
 */
__attribute__((noreturn)) static void reader_run(char *program, char *file, int out)
{
	char name[] = CONFIG_READER, path[] = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
	char locale[] = "LC_ALL=C";
	char *const argv[] = { name, file, NULL };
	char *const envp[] = { path, locale, NULL };
	const struct rlimit size = { .rlim_cur = sizeof(struct reply),
				     .rlim_max = sizeof(struct reply) };
	int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	sigset_t none;

	(void)setpgid(0, 0);
	(void)setrlimit(RLIMIT_FSIZE, &size); /* lowering a limit cannot fail */
	for (int number = 1; number < NSIG; number++)
		(void)signal(number, SIG_DFL); /* fails for SIGKILL and SIGSTOP */
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	if (dup2(out, STDOUT_FILENO) < 0 || dup2(null, STDIN_FILENO) < 0 ||
	    dup2(null, STDERR_FILENO) < 0)
		_exit(1);
	descriptors_close(); /* before anything that may hang */
	if (reader_was_replaced(program))
		(void)fexecve(KEPT_READER_FD, argv, envp);
	(void)execve(program, argv, envp);
	error_reply_write(program, errno);
	_exit(1);
}

int config_start(struct config_reader *ret_reader, const char *path, char *error, size_t error_size)
{
	struct config_reader *r = ret_reader;
	char program[QD_PATH_LEN];
	int status;

	(void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0); /* no core dumps: the reply has passwords */
	memset(r, 0, sizeof(*r));
	status = absolute(path, r->file);
	if (status < 0) {
		(void)snprintf(error, error_size,
			       "%.200s: cannot use this path: %s (the maximum length is %d bytes)",
			       path, strerror(-status), QD_PATH_LEN - 1);
		return status;
	}
	if (!libexec_path(CONFIG_READER, program)) {
		(void)snprintf(error, error_size, "the path of " CONFIG_READER " is too long");
		return -ENAMETOOLONG;
	}
	r->reply_fd = memfd_create(CONFIG_READER, MFD_CLOEXEC);
	/* posix_spawn() would block until the program has been loaded from disk. */
	status = r->reply_fd < 0 ? -errno : child_fork(&r->child);
	if (r->reply_fd >= 0 && status == 0)
		reader_run(program, r->file, r->reply_fd);
	if (status > 0)
		return 0;
	(void)snprintf(error, error_size, "cannot run %s: %s", program, strerror(-status));
	fd_close(&r->reply_fd);
	return status;
}

int config_fd(const struct config_reader *reader)
{
	return reader->child.fd;
}

/* Report that the reader died or sent an invalid reply. Returns -EPROTO. */
static int misbehaved(const struct config_reader *r, const char *what, const char *which,
		      char *error, size_t error_size)
{
	(void)snprintf(error, error_size, "%s: cannot be loaded: " CONFIG_READER " %s%s", r->file,
		       what, which);
	return -EPROTO;
}

static bool head_is_good(const struct config_wire *h)
{
	return h->magic == CONFIG_WIRE_MAGIC && h->config_size == sizeof(struct qd_config) &&
	       h->status <= 0 && h->status >= -4095 && h->status != -EAGAIN;
}

void config_copy(struct qd_config *ret, const struct qd_config *config)
{
	memcpy(ret, config, offsetof(struct qd_config, pool) + config->pool_used);
}

bool config_equal(const struct qd_config *a, const struct qd_config *b)
{
	/* Both were zeroed before they were filled in, so their padding is equal too. */
	return memcmp(a, b, offsetof(struct qd_config, pool)) == 0 && // NOLINT
	       memcmp(a->pool, b->pool, a->pool_used) == 0;
}

static int reply_check(const struct config_reader *r, struct reply *a, size_t size,
		       struct qd_config *ret, char *error, size_t error_size)
{
	struct qd_config *config = &a->body.config;
	const char *wrong;

	if (size >= sizeof(a->head) && !head_is_good(&a->head))
		return misbehaved(r,
				  "is from a different build than this program; complete the "
				  "upgrade, or reinstall the package",
				  "", error, error_size);
	if (size <= sizeof(a->head) || (a->head.status == 0 && size < sizeof(*a)))
		return misbehaved(
			r,
			"exited without a reply; it may have been killed, or have exceeded "
			"its time or memory limit",
			"", error, error_size);
	if (a->head.status < 0) {
		(void)snprintf(error, error_size, "%.*s", (int)sizeof(a->body.text) - 1,
			       a->body.text);
		qd_text_clean(error);
		return a->head.status;
	}
	memcpy(config->file, r->file, sizeof(r->file));
	wrong = config_invalid(config);
	if (wrong)
		return misbehaved(r, "sent an invalid ", wrong, error, error_size);
	config_copy(ret, config);
	if (ret->corosync_conf_only) /* name for messages; strncpy() zeroes the rest */
		(void)strncpy(ret->file, CLUSTERCONF_COROSYNC_FILE, sizeof(ret->file));
	return 0;
}

int config_receive(struct config_reader *reader, struct qd_config *ret, char *error,
		   size_t error_size)
{
	struct reply *a;
	ssize_t size;
	int status;

	if (reader->child.pid && child_wait(&reader->child, 0) == -ETIMEDOUT)
		return -EAGAIN;
	a = calloc(1, sizeof(*a)); /* large */
	size = a ? pread(reader->reply_fd, a, sizeof(*a), 0) : -1;
	status = size < 0 ? misbehaved(reader, strerror(errno), "", error, error_size)
			  : reply_check(reader, a, (size_t)size, ret, error, error_size);
	free(a);
	return status;
}

static void stop_within(struct config_reader *reader, int wait_ms)
{
	if (reader->child.pid)
		(void)close(reader->reply_fd); /* an error does not matter: it was only read */
	child_kill(&reader->child, wait_ms);
}

void config_stop(struct config_reader *reader)
{
	stop_within(reader, REAP_MS);
}

int config_load_within(const char *path, int deadline_ms, struct qd_config *ret, char *error,
		       size_t error_size)
{
	struct config_reader r;
	int status = config_start(&r, path, error, error_size);

	if (status < 0)
		return status;
	(void)child_wait(&r.child, deadline_ms);
	status = config_receive(&r, ret, error, error_size);
	if (status == -EAGAIN) {
		(void)snprintf(error, error_size,
			       "%s: cannot be loaded: " CONFIG_READER " did not reply within %d ms",
			       r.file, deadline_ms);
		status = -ETIMEDOUT;
	}
	stop_within(&r, REAP_WAITING_MS);
	return status;
}

int config_load(const char *path, struct qd_config *ret, char *error, size_t error_size)
{
	return config_load_within(path, CONFIG_DEADLINE_MS, ret, error, error_size);
}
