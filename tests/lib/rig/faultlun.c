// SPDX-License-Identifier: BSD-3-Clause
/* faultlun: a simulated shared LUN with one SAN path per node, for injecting I/O faults.
 *
 *	faultlun STORE MOUNT SOCKET PATHS SECTOR LOOPS [SLICE]	serve, in the foreground
 *	faultlun ctl SOCKET COMMAND...				send one command, print the answer
 *	faultlun help						list the commands
 *
 * faultlun mounts a FUSE file system on MOUNT with one file per path, p1 to pPATHS.
 * All of them are backed by the file STORE. Each is attached to a loop device with
 * direct I/O and a sector size of SECTOR bytes. Once all devices are ready, their names
 * are written to the file LOOPS, one per line. With SLICE, the nodes share nothing: each
 * device has that many bytes of STORE to itself. Give the Nth device to node N, and
 * inject faults by sending commands to SOCKET:
 *
 *	1 hang				I/O of node 1 hangs
 *	1 ok				the hung requests complete now
 *	2,3 delay=50-300 w		writes of nodes 2 and 3 are slow
 *	2 tear=256 w slot=2		node 2 writes only half a sector of its status block
 *	all stale r			future reads return the current contents
 *	corrupt flip slot=3		flip one stored bit in slot 3, for all nodes
 *	purge 1				discard the pending requests of node 1, as in a power cut
 *
 * At most one rule applies to a request: the newest rule for its path and direction
 * whose byte range overlaps the request. A rule with a byte range is added to the older
 * rules, whereas a rule without one replaces them. When a delay has elapsed, the newest
 * rule that is not a delay applies. Pending requests are reevaluated whenever a rule
 * for their path and direction changes.
 *
 * A process cannot die while its I/O hangs, so a hung request fails with EIO after
 * "maxhang" seconds (default: 120). All pending requests fail on SIGTERM and when the
 * parent process dies. If faultlun is killed, the kernel fails them. The file system is
 * then unmounted, and each loop device fails all I/O until its last close frees it.
 *
 * The server is a single-threaded poll loop. Pending requests are kept in a list and do
 * not block other requests. FUSE's limit on background requests is raised: with the
 * default of 12 for all paths together, one hung path would starve the others.
 */
#include "faultlun.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#define BACKGROUND_MAX 4096
#define INODE_OF_PATH  2u /* inode of the first path; the directory is 1 */

/* ---- FUSE: a directory of files p1..pN ---- */

static void ll_init(void *userdata, struct fuse_conn_info *conn)
{
	(void)userdata;
	conn->max_background = BACKGROUND_MAX;
	conn->congestion_threshold = BACKGROUND_MAX;
}

static int attr_of(const struct faultlun *l, fuse_ino_t inode, struct stat *ret_st)
{
	struct stat st = { .st_ino = inode, .st_nlink = 1 };

	if (inode == FUSE_ROOT_ID) {
		st.st_mode = S_IFDIR | 0755;
		st.st_nlink = 2;
	} else if (inode < INODE_OF_PATH + l->path_count) {
		st.st_mode = S_IFREG | 0600;
		st.st_size = (off_t)l->store_bytes;
	} else {
		return ENOENT;
	}
	*ret_st = st;
	return 0;
}

static void ll_lookup(fuse_req_t fuse, fuse_ino_t parent, const char *name)
{
	const struct faultlun *l = fuse_req_userdata(fuse);
	struct fuse_entry_param entry = { 0 }; /* nothing is cached: the size may change */
	int number = name[0] == 'p' ? atoi(name + 1) : 0;

	entry.ino = INODE_OF_PATH - 1 + (fuse_ino_t)number;
	if (parent != FUSE_ROOT_ID || number < 1 || attr_of(l, entry.ino, &entry.attr) != 0)
		(void)fuse_reply_err(fuse, ENOENT);
	else
		(void)fuse_reply_entry(fuse, &entry);
}

static void ll_getattr(fuse_req_t fuse, fuse_ino_t inode, struct fuse_file_info *fi)
{
	struct stat st;
	int error = attr_of(fuse_req_userdata(fuse), inode, &st);

	(void)fi;
	if (error)
		(void)fuse_reply_err(fuse, error);
	else
		(void)fuse_reply_attr(fuse, &st, 0);
}

static void ll_open(fuse_req_t fuse, fuse_ino_t inode, struct fuse_file_info *fi)
{
	(void)inode;
	fi->direct_io = 1; /* no cache between a path and the store */
	(void)fuse_reply_open(fuse, fi);
}

static void ll_read(fuse_req_t fuse, fuse_ino_t inode, size_t size, off_t offset,
		    struct fuse_file_info *fi)
{
	const struct request like = { .path = (unsigned)(inode - INODE_OF_PATH),
				      .op = READ,
				      .offset = (uint64_t)offset,
				      .bytes = size };

	(void)fi;
	request_enter(fuse_req_userdata(fuse), fuse, &like, NULL);
}

static void ll_write(fuse_req_t fuse, fuse_ino_t inode, const char *data, size_t size, off_t offset,
		     struct fuse_file_info *fi)
{
	const struct request like = { .path = (unsigned)(inode - INODE_OF_PATH),
				      .op = WRITE,
				      .offset = (uint64_t)offset,
				      .bytes = size };

	(void)fi;
	request_enter(fuse_req_userdata(fuse), fuse, &like, data);
}

static void ll_fsync(fuse_req_t fuse, fuse_ino_t inode, int datasync, struct fuse_file_info *fi)
{
	const struct request like = { .path = (unsigned)(inode - INODE_OF_PATH),
				      .op = WRITE,
				      .flush = true };

	(void)datasync;
	(void)fi;
	request_enter(fuse_req_userdata(fuse), fuse, &like, NULL);
}

static const struct fuse_lowlevel_ops operations = {
	.init = ll_init,
	.lookup = ll_lookup,
	.getattr = ll_getattr,
	.open = ll_open,
	.read = ll_read,
	.write = ll_write,
	.fsync = ll_fsync,
};

/* ---- The control socket: each command and each reply is one datagram ---- */

static int address_of(const char *path, struct sockaddr_un *ret_address)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };

	if (strlen(path) >= sizeof(a.sun_path))
		return -ENAMETOOLONG;
	memcpy(a.sun_path, path, strlen(path));
	*ret_address = a;
	return 0;
}

static int control_open(const char *path)
{
	struct sockaddr_un a;
	int error = address_of(path, &a);
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0)
		return -errno;
	(void)unlink(path); /* left by an earlier run */
	if (error == 0 && bind(fd, (struct sockaddr *)&a, sizeof(a)) < 0)
		error = -errno;
	if (error == 0)
		return fd;
	(void)close(fd);
	return error;
}

static void control_answer(struct faultlun *l, int fd)
{
	struct sockaddr_un from;
	socklen_t from_size = sizeof(from);
	char line[1024], reply[REPLY_MAX] = "";
	ssize_t n = recvfrom(fd, line, sizeof(line) - 1, 0, (struct sockaddr *)&from, &from_size);

	if (n < 0)
		return;
	line[n] = '\0';
	command_run(l, line, reply);
	/* Ignore errors: they mean that the client has stopped waiting. */
	(void)!sendto(fd, reply, strlen(reply), 0, (struct sockaddr *)&from, from_size);
}

/* Join the arguments into one line. Returns 0 or -E2BIG. */
static int words_join(char **words, char *line, size_t size)
{
	size_t used = 0;

	for (; *words; words++) {
		int n = snprintf(line + used, size - used, "%s ", *words);

		if (n < 0 || (size_t)n >= size - used)
			return -E2BIG;
		used += (size_t)n;
	}
	return 0;
}

/* Send a command and print the reply. Returns 0 on success, or 1 if the command was
 * rejected or no reply arrived within 5 s. */
static int control_send(const char *path, char **words)
{
	struct sockaddr_un to,
		local = { .sun_family = AF_UNIX }; /* no name: the kernel chooses one */
	struct timeval limit = { .tv_sec = 5 };
	char line[1024], reply[REPLY_MAX];
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	ssize_t n;

	if (words_join(words, line, sizeof(line)) < 0 || address_of(path, &to) < 0) {
		fputs("faultlun: command or name too long\n", stderr);
		return 1;
	}
	if (fd < 0 || bind(fd, (struct sockaddr *)&local, sizeof(local.sun_family)) < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0 ||
	    connect(fd, (struct sockaddr *)&to, sizeof(to)) < 0 ||
	    send(fd, line, strlen(line), 0) < 0 ||
	    (n = recv(fd, reply, sizeof(reply) - 1, 0)) < 0) {
		fprintf(stderr, "faultlun: %s: %m\n", path);
		return 1;
	}
	reply[n] = '\0';
	if (strncmp(reply, "error", 5) == 0) {
		fprintf(stderr, "faultlun: %s", reply);
		return 1;
	}
	fputs(reply, stdout);
	return 0;
}

/* ---- The main loop ---- */

/* Serve requests until a signal arrives, the parent dies or the file system is unmounted. */
static void serve(struct faultlun *l, struct fuse_session *session, int control_fd, int signal_fd)
{
	struct pollfd fds[3] = { { .fd = fuse_session_fd(session), .events = POLLIN },
				 { .fd = control_fd, .events = POLLIN },
				 { .fd = signal_fd, .events = POLLIN } };
	struct fuse_buf buffer = { 0 };

	while (!fuse_session_exited(session)) {
		int n = poll(fds, 3, pending_check(l));

		if ((n < 0 && errno != EINTR) || (n > 0 && fds[2].revents))
			break;
		if (n <= 0)
			continue;
		if (fds[0].revents) {
			int got = fuse_session_receive_buf(session, &buffer);

			if (got == 0 || (got < 0 && got != -EINTR && got != -EAGAIN))
				break;
			if (got > 0)
				fuse_session_process_buf(session, &buffer);
		}
		if (fds[1].revents)
			control_answer(l, control_fd);
	}
	free(buffer.mem);
}

static int signals_open(void)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGHUP);
	(void)sigprocmask(SIG_BLOCK, &set, NULL); /* cannot fail */
	return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

static int store_open(struct faultlun *l, const char *path)
{
	struct stat st;

	l->half_fd = -1;
	l->store_fd = open(path, O_RDWR | O_CLOEXEC);
	if (l->store_fd < 0 || fstat(l->store_fd, &st) < 0)
		return -errno;
	l->store_bytes = l->image_bytes = (uint64_t)st.st_size;
	l->before = store_copy(l);
	return l->before ? 0 : -ENOMEM;
}

/* Mount the file system, serve it and unmount it. Closing the session fails all requests that
 * are still in flight. */
static int session_run(struct faultlun *l, char **argv, int loops_fd)
{
	char *words[] = { argv[0], (char[]){ "-ofsname=faultlun" }, NULL };
	struct fuse_args args = FUSE_ARGS_INIT(2, words);
	struct fuse_session *session = fuse_session_new(&args, &operations, sizeof(operations), l);
	int control_fd = control_open(argv[3]), signal_fd = signals_open(), fd;

	if (!session || control_fd < 0 || signal_fd < 0 ||
	    fuse_session_mount(session, argv[2]) != 0) {
		fprintf(stderr, "faultlun: cannot mount %s or listen on %s\n", argv[2], argv[3]);
		return 1;
	}
	fd = fuse_session_fd(session);
	/* Reads must not block, because a request may disappear between poll and read. */
	if (fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK) < 0 || write(loops_fd, "", 1) != 1)
		fprintf(stderr, "faultlun: %m\n");
	else
		serve(l, session, control_fd, signal_fd);
	for (unsigned p = 0; p < l->path_count; p++)
		pending_purge(l, p);
	fuse_session_unmount(session);
	fuse_session_destroy(session);
	(void)unlink(argv[3]);
	return 0;
}

int main(int argc, char **argv)
{
	static struct faultlun lun = { .maxhang_ms = 120000, .random = 1 };
	const struct sched_param priority = { .sched_priority = 50 }; /* the sampler's priority */
	char help[] = "help", reply[REPLY_MAX] = "";
	pid_t parent = getppid();
	struct loops loops;
	int error, loops_fd;

	if (argc > 3 && strcmp(argv[1], "ctl") == 0)
		return control_send(argv[2], argv + 3);
	if ((argc == 7 || argc == 8) && atoi(argv[4]) > 0)
		lun.path_count = (unsigned)atoi(argv[4]);
	if (lun.path_count < 1 || lun.path_count > PATHS_MAX) {
		command_run(&lun, help, reply);
		printf("usage: faultlun STORE MOUNT SOCKET PATHS SECTOR LOOPS [SLICE]\n"
		       "       faultlun ctl SOCKET COMMAND...\n%s",
		       reply);
		return argc == 2 && strcmp(argv[1], "help") == 0 ? 0 : 2;
	}
	if (prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || getppid() != parent)
		return 1;
	error = store_open(&lun, argv[1]);
	if (error) {
		fprintf(stderr, "faultlun: %s: %s\n", argv[1], strerror(-error));
		return 1;
	}
	/* A real SAN does not compete for the host's CPUs. Without real-time priority, replies
	 * on a busy machine can be hundreds of ms late even though no rule delays them. Continue
	 * without the priority if it is not permitted. */
	(void)sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &priority);
	loops = (struct loops){ .path_count = lun.path_count,
				.sector_bytes = (unsigned)atoi(argv[5]),
				.slice_bytes = argc == 8 ? strtoull(argv[7], NULL, 10) : 0 };
	/* Fork before mounting, so that the child does not inherit the descriptor that keeps
	 * the file system alive. */
	loops_fd = loops_fork(argv[2], &loops, argv[6]);
	return loops_fd < 0 ? 1 : session_run(&lun, argv, loops_fd);
}
