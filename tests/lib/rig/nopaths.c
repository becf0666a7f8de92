// SPDX-License-Identifier: BSD-3-Clause
/*
 * nopaths.so: a preloaded library that enforces the no-blocking-file-io property. The thread that
 * writes heartbeats must never access a path that could block. node-service.sh runs qdiskd with
 * this library, so the cluster tests check the property as a side effect.
 *
 * Checking begins when the main thread first calls epoll_wait(2), which marks the end of startup.
 * If that thread then uses a path outside /proc, /sys, /dev and /run, the library prints the call
 * and aborts. Child processes and other threads are exempt, because they exist to do such work.
 */
#undef _FORTIFY_SOURCE /* it would define some of the same functions */
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <netdb.h>
#include <pwd.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

static pid_t checked_tid; /* pid and tid of the checked thread; 0 during startup */

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
	if (!checked_tid && gettid() == getpid())
		checked_tid = getpid();
	return (int)syscall(SYS_epoll_wait, fd, events, count, timeout);
}

static void path_check(const char *call, const char *path)
{
	static const char *const memory[] = { "/proc", "/sys", "/dev", "/run" };

	if (!checked_tid || getpid() != checked_tid || gettid() != checked_tid)
		return;
	for (size_t i = 0; i < sizeof(memory) / sizeof(memory[0]); i++) {
		size_t length = strlen(memory[i]);

		if (strncmp(path, memory[i], length) == 0 && strchr("/", path[length]))
			return; /* the directory itself, or a path below it */
	}
	(void)dprintf(STDERR_FILENO, "%s(\"%s\") on the thread that beats: it may hang\n", call,
		      path);
	abort();
}

/* Define a wrapper that checks `path` and then calls the real function. */
#define GUARD(type, name, path, parameters, arguments)             \
	type name parameters;                                      \
	type name parameters                                       \
	{                                                          \
		static type(*real) parameters;                     \
                                                                   \
		path_check(#name, path);                           \
		if (!real)                                         \
			*(void **)&real = dlsym(RTLD_NEXT, #name); \
		return real arguments;                             \
	}

/* Like GUARD, for open(2), which takes a mode only with certain flags. */
#define GUARD_OPEN(name)                                                         \
	int name(const char *path, int flags, ...)                               \
	{                                                                        \
		va_list ap;                                                      \
		mode_t mode;                                                     \
                                                                                 \
		path_check(#name, path);                                         \
		va_start(ap, flags);                                             \
		mode = flags & (O_CREAT | __O_TMPFILE) ? va_arg(ap, mode_t) : 0; \
		va_end(ap);                                                      \
		return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);    \
	}

GUARD_OPEN(open)
GUARD_OPEN(open64)
GUARD(int, __open_2, p, (const char *p, int flags), (p, flags))
GUARD(int, __open64_2, p, (const char *p, int flags), (p, flags))
GUARD(int, creat, p, (const char *p, mode_t mode), (p, mode))
GUARD(FILE *, fopen, p, (const char *p, const char *how), (p, how))
GUARD(FILE *, fopen64, p, (const char *p, const char *how), (p, how))
GUARD(DIR *, opendir, p, (const char *p), (p))
GUARD(int, stat, p, (const char *p, struct stat *st), (p, st))
GUARD(int, lstat, p, (const char *p, struct stat *st), (p, st))
GUARD(int, stat64, p, (const char *p, struct stat64 *st), (p, st))
GUARD(int, lstat64, p, (const char *p, struct stat64 *st), (p, st))
GUARD(int, statfs, p, (const char *p, struct statfs *st), (p, st))
GUARD(int, statvfs, p, (const char *p, struct statvfs *st), (p, st))
GUARD(int, access, p, (const char *p, int how), (p, how))
GUARD(int, mkdir, p, (const char *p, mode_t mode), (p, mode))
GUARD(int, rmdir, p, (const char *p), (p))
GUARD(int, unlink, p, (const char *p), (p))
GUARD(int, rename, p, (const char *p, const char *to), (p, to))
GUARD(int, link, p, (const char *p, const char *to), (p, to))
GUARD(int, symlink, to, (const char *p, const char *to), (p, to))
GUARD(int, chmod, p, (const char *p, mode_t mode), (p, mode))
GUARD(int, chown, p, (const char *p, uid_t user, gid_t group), (p, user, group))
GUARD(int, truncate, p, (const char *p, off_t size), (p, size))
GUARD(int, chdir, p, (const char *p), (p))
GUARD(int, mkostemp, p, (char *p, int flags), (p, flags))
GUARD(int, mkstemp, p, (char *p), (p))
GUARD(ssize_t, readlink, p, (const char *p, char *to, size_t size), (p, to, size))
GUARD(ssize_t, __readlink_chk, p, (const char *p, char *to, size_t size, size_t room),
      (p, to, size, room))
GUARD(char *, realpath, p, (const char *p, char *to), (p, to))
GUARD(char *, __realpath_chk, p, (const char *p, char *to, size_t room), (p, to, room))
GUARD(int, glob, p, (const char *p, int flags, int (*fn)(const char *, int), glob_t *to),
      (p, flags, fn, to))

/* These functions block until a program or library has been read, or query a name service. */
GUARD(int, posix_spawn, p,
      (pid_t * pid, const char *p, const posix_spawn_file_actions_t *fa,
       const posix_spawnattr_t *attr, char *const *argv, char *const *env),
      (pid, p, fa, attr, argv, env))
GUARD(int, posix_spawnp, p,
      (pid_t * pid, const char *p, const posix_spawn_file_actions_t *fa,
       const posix_spawnattr_t *attr, char *const *argv, char *const *env),
      (pid, p, fa, attr, argv, env))
GUARD(FILE *, popen, p, (const char *p, const char *how), (p, how))
GUARD(int, system, p, (const char *p), (p))
GUARD(void *, dlopen, p, (const char *p, int flags), (p, flags))
GUARD(struct passwd *, getpwnam, p, (const char *p), (p))
GUARD(struct group *, getgrnam, p, (const char *p), (p))
GUARD(int, getaddrinfo, p,
      (const char *p, const char *service, const struct addrinfo *hints, struct addrinfo **to),
      (p, service, hints, to))
