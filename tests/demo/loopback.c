// SPDX-License-Identifier: BSD-3-Clause
/*
 * loopback.so: a preloaded library that lets the demo run several nodes without any privilege. See
 * loopback.inc. A process belongs to the node from whose directory it has loaded the library:
 *
 *	LD_PRELOAD=/tmp/qdisk-demo.XXXXXX/n1/loopback.so cman_tool status
 *
 * Each node gets its own host name, system directories and Unix sockets, and seems to run as root.
 * Two kinds of files in the node's directory inject faults:
 *
 *	disk-lost       all asynchronous disk I/O fails
 *	drop-ADDRESS    datagrams to this IPv4 address are lost
 *
 * No packaged tool can replace the library. corosync listens on abstract sockets with fixed names,
 * and qdiskd checks with SO_PEERCRED that root is at the other end. proot, fakeroot, fakechroot,
 * uid_wrapper and socket_wrapper neither separate those names nor change that answer. The proot of
 * Debian 12 also misses statx(2).
 *
 * This is not a sandbox. It wraps only the functions that the programs in the demo call.
 */
/* These macros would define or rename some of the same functions. */
#undef _FORTIFY_SOURCE
#undef _FILE_OFFSET_BITS
#undef _TIME_BITS
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <libaio.h>
#include <libgen.h>
#include <limits.h>
#include <netdb.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/utsname.h>
#include <unistd.h>

#define VARIABLES_MAX 256
#define PRELOAD	      "LD_PRELOAD="

/* The function that this library's function of the same name hides. */
#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

/* Like snprintf(), but abort if the text does not fit. Return the buffer. */
__attribute__((format(printf, 3, 4))) static char *text_format(char *buffer, size_t size,
							       const char *format, ...)
{
	va_list ap;
	int length;

	va_start(ap, format);
	length = vsnprintf(buffer, size, format, ap);
	va_end(ap);
	if (length < 0 || (size_t)length >= size)
		abort();
	return buffer;
}

/* Format a string that lasts until the end of the enclosing block. */
#define TEXT(...) text_format((char[PATH_MAX]){ 0 }, PATH_MAX, __VA_ARGS__)

/* ---- The node ---- */

/* Return the path by which this library was loaded. */
static const char *library_path(void)
{
	Dl_info info;

	if (!dladdr((void *)library_path, &info))
		abort();
	return info.dli_fname;
}

#define NODE_DIR dirname(TEXT("%s", library_path()))

/* Return true if the node's directory has a file of this name. */
static bool node_has(const char *name)
{
	const int saved = errno;
	const bool found = REAL(access)(TEXT("%s/%s", NODE_DIR, name), F_OK) == 0;

	errno = saved;
	return found;
}

int gethostname(char *name, size_t size)
{
	text_format(name, size, "%s", basename(NODE_DIR));
	return 0;
}

int uname(struct utsname *host)
{
	return REAL(uname)(host) < 0 ? -1 : gethostname(host->nodename, sizeof(host->nodename));
}

uid_t geteuid(void)
{
	return 0;
}

/* Report a peer as root if it runs as the same user as the demo. */
int getsockopt(int fd, int level, int name, void *value, socklen_t *size)
{
	const int result = REAL(getsockopt)(fd, level, name, value, size);
	struct ucred *peer = value;

	if (result == 0 && level == SOL_SOCKET && name == SO_PEERCRED && peer->uid == getuid())
		peer->uid = 0;
	return result;
}

/* ---- Child processes ---- */

/*
 * Copy an environment to `copy`, with `preload` as its LD_PRELOAD entry, and return the copy.
 * Otherwise qdiskd's helpers, whose environment it clears, would use the host's hooks and
 * Pacemaker.
 */
static char **environment_with(char *const *env, char *preload, char *copy[VARIABLES_MAX])
{
	unsigned count = 0;

	copy[count++] = preload;
	for (; env && *env; env++) {
		if (count == VARIABLES_MAX - 1)
			abort();
		if (strncmp(*env, PRELOAD, strlen(PRELOAD)) != 0)
			copy[count++] = *env;
	}
	copy[count] = NULL;
	return copy;
}

#define PRELOADED(env) \
	environment_with(env, TEXT(PRELOAD "%s", library_path()), (char *[VARIABLES_MAX]){ 0 })

int execve(const char *path, char *const argv[], char *const env[])
{
	return REAL(execve)(path, argv, PRELOADED(env));
}

int posix_spawn(pid_t *pid, const char *path, const posix_spawn_file_actions_t *actions,
		const posix_spawnattr_t *attributes, char *const argv[], char *const env[])
{
	return REAL(posix_spawn)(pid, path, actions, attributes, argv, PRELOADED(env));
}

/* ---- Files ---- */

/* Return true if each node has its own file at this path, below the node's directory. */
static bool path_is_private(const char *path)
{
	static const char *const prefixes[] = {
		"/dev/kmsg",
		"/dev/log",
		"/dev/shm",
		"/dev/watchdog",
		"/etc/cluster",
		"/etc/corosync",
		"/etc/hosts",
		"/etc/iscsi",
		"/etc/qdisk",
		"/proc/self/mountinfo",
		"/proc/sysrq-trigger",
		"/run",
		"/var",
	};

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
		if (strncmp(path, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	}
	return false;
}

/* The host's name for a path of the node. */
#define HOST(path) (path_is_private(path) ? TEXT("%s%s", NODE_DIR, path) : (path))

/* Define a function that calls the real one with the given arguments. */
#define WRAP(type, name, parameters, ...)       \
	type name parameters                    \
	{                                       \
		return REAL(name)(__VA_ARGS__); \
	}

/*
 * Like WRAP, for the variants of open(2). They drop O_DIRECT, which tmpfs rejects before Linux 6.6.
 * The nodes share one page cache, so they still see each other's writes.
 */
#define WRAP_OPEN(name, parameters, ...)                                   \
	int name parameters                                                \
	{                                                                  \
		mode_t mode = 0;                                           \
		va_list ap;                                                \
                                                                           \
		va_start(ap, flags);                                       \
		if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE) \
			mode = va_arg(ap, mode_t);                         \
		va_end(ap);                                                \
		return REAL(name)(__VA_ARGS__, flags & ~O_DIRECT, mode);   \
	}

/* Programs that are built with _FORTIFY_SOURCE call these too. */
int __open_2(const char *p, int flags);
int __open64_2(const char *p, int flags);

WRAP_OPEN(open, (const char *p, int flags, ...), HOST(p))
WRAP_OPEN(open64, (const char *p, int flags, ...), HOST(p))
WRAP_OPEN(openat, (int dir, const char *p, int flags, ...), dir, HOST(p))
WRAP(int, __open_2, (const char *p, int flags), HOST(p), flags)
WRAP(int, __open64_2, (const char *p, int flags), HOST(p), flags)
WRAP(int, creat, (const char *p, mode_t mode), HOST(p), mode)
WRAP(FILE *, fopen, (const char *p, const char *how), HOST(p), how)
WRAP(FILE *, fopen64, (const char *p, const char *how), HOST(p), how)
WRAP(DIR *, opendir, (const char *p), HOST(p))
WRAP(int, stat, (const char *p, struct stat *st), HOST(p), st)
WRAP(int, stat64, (const char *p, struct stat64 *st), HOST(p), st)
WRAP(int, lstat, (const char *p, struct stat *st), HOST(p), st)
WRAP(int, statvfs, (const char *p, struct statvfs *st), HOST(p), st)
WRAP(int, access, (const char *p, int how), HOST(p), how)
WRAP(int, faccessat, (int dir, const char *p, int how, int flags), dir, HOST(p), how, flags)
WRAP(int, chdir, (const char *p), HOST(p))
WRAP(int, chmod, (const char *p, mode_t mode), HOST(p), mode)
WRAP(int, chown, (const char *p, uid_t user, gid_t group), HOST(p), user, group)
WRAP(int, truncate, (const char *p, off_t size), HOST(p), size)
WRAP(int, mkdir, (const char *p, mode_t mode), HOST(p), mode)
WRAP(int, rmdir, (const char *p), HOST(p))
WRAP(int, unlink, (const char *p), HOST(p))
WRAP(int, rename, (const char *p, const char *to), HOST(p), HOST(to))
WRAP(int, link, (const char *p, const char *to), HOST(p), HOST(to))
WRAP(int, symlink, (const char *p, const char *to), HOST(p), HOST(to))
WRAP(ssize_t, readlink, (const char *p, char *to, size_t size), HOST(p), to, size)
WRAP(char *, realpath, (const char *p, char *to), HOST(p), to)
WRAP(int, inotify_add_watch, (int fd, const char *p, uint32_t mask), fd, HOST(p), mask)

/* Copy the name that the C library has chosen from the end of the host's path to the template. */
static void template_fill(char *template, const char *path)
{
	const size_t length = strlen(template);

	memmove(template, path + strlen(path) - length, length);
}

int mkstemp(char *template)
{
	char *path = HOST(template);
	const int fd = REAL(mkstemp)(path);

	template_fill(template, path);
	return fd;
}

char *mkdtemp(char *template)
{
	char *path = HOST(template);

	if (!REAL(mkdtemp)(path))
		return NULL;
	template_fill(template, path);
	return template;
}

/* Without O_DIRECT, a durable write would block the caller while the host's disk is busy. */
int io_submit(io_context_t context, long count, struct iocb *requests[])
{
	if (node_has("disk-lost"))
		return -EIO;
	for (long i = 0; i < count; i++)
		requests[i]->aio_rw_flags &= ~(unsigned)RWF_DSYNC;
	return REAL(io_submit)(context, count, requests);
}

/* ---- Sockets ---- */

/*
 * Return the host's name for a socket address of the node, and update `size`. The result is either
 * the address itself or `buffer`. An abstract name gets the node's directory as a prefix.
 */
static const struct sockaddr *address_on_host(const struct sockaddr *address, socklen_t *size,
					      struct sockaddr_un *buffer)
{
	const size_t start = offsetof(struct sockaddr_un, sun_path);
	char name[sizeof(buffer->sun_path) + 1] = "";

	if (!address || *size <= start || *size > sizeof(*buffer) || address->sa_family != AF_UNIX)
		return address;
	memcpy(name, (const char *)address + start, *size - start);
	*buffer = (struct sockaddr_un){ .sun_family = AF_UNIX };
	if (name[0])
		text_format(buffer->sun_path, sizeof(buffer->sun_path), "%s", HOST(name));
	else
		text_format(buffer->sun_path + 1, sizeof(buffer->sun_path) - 1, "%s/%s", NODE_DIR,
			    name + 1);
	*size = sizeof(*buffer);
	return (const struct sockaddr *)buffer;
}

/* Return true if the demo has cut the path to this address, which may be NULL. */
static bool address_is_cut(const struct sockaddr *address)
{
	const struct sockaddr_in *ip = (const void *)address;

	return address && address->sa_family == AF_INET &&
	       node_has(TEXT("drop-%s", inet_ntoa(ip->sin_addr)));
}

int bind(int fd, const struct sockaddr *address, socklen_t size)
{
	struct sockaddr_un buffer;

	address = address_on_host(address, &size, &buffer);
	return REAL(bind)(fd, address, size);
}

int connect(int fd, const struct sockaddr *address, socklen_t size)
{
	struct sockaddr_un buffer;

	address = address_on_host(address, &size, &buffer);
	return REAL(connect)(fd, address, size);
}

ssize_t sendto(int fd, const void *data, size_t length, int flags, const struct sockaddr *address,
	       socklen_t size)
{
	struct sockaddr_un buffer;

	if (address_is_cut(address))
		return (ssize_t)length;
	address = address_on_host(address, &size, &buffer);
	return REAL(sendto)(fd, data, length, flags, address, size);
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
	struct msghdr copy = *message;
	struct sockaddr_un buffer;

	if (address_is_cut(copy.msg_name)) {
		size_t length = 0;

		for (size_t i = 0; i < copy.msg_iovlen; i++)
			length += copy.msg_iov[i].iov_len;
		return (ssize_t)length;
	}
	copy.msg_name = (void *)address_on_host(copy.msg_name, &copy.msg_namelen, &buffer);
	return REAL(sendmsg)(fd, &copy, flags);
}

/*
 * cman_tool refuses to join with a loopback address, which other machines could not reach. Show it
 * an address that is reserved for documentation instead. It sends nothing there.
 */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
		struct addrinfo **ret_list)
{
	if (strcmp(program_invocation_short_name, "cman_tool") == 0)
		name = "192.0.2.1";
	return REAL(getaddrinfo)(name, service, hints, ret_list);
}
