/* SPDX-License-Identifier: BSD-3-Clause */
/* Helper process that reopens the quorum disk through a different block device; see reopen_helper.h. */
#include "reopen_helper.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "discover_child.h"
#include "io/system/child.h"
#include "io/system/file.h"

#define FDS_MAX 2

/* ---- Messages with descriptors ---- */

union control {
	struct cmsghdr head; /* for its alignment */
	char bytes[CMSG_SPACE(FDS_MAX * sizeof(int))];
};

/* Send a message together with the descriptors in `fds` that are not -1. */
static int message_send(int socket, const void *bytes, size_t size, const int fds[FDS_MAX])
{
	union control control = { .bytes = { 0 } };
	struct iovec part = { .iov_base = (void *)(uintptr_t)bytes, .iov_len = size };
	struct msghdr m = { .msg_iov = &part, .msg_iovlen = 1 };
	int given[FDS_MAX];
	size_t count = 0;

	for (int i = 0; i < FDS_MAX; i++) {
		if (fds[i] >= 0)
			given[count++] = fds[i];
	}
	if (count) {
		m.msg_control = control.bytes;
		m.msg_controllen = CMSG_SPACE(count * sizeof(int));
		control.head = (struct cmsghdr){ .cmsg_level = SOL_SOCKET,
						 .cmsg_type = SCM_RIGHTS,
						 .cmsg_len = CMSG_LEN(count * sizeof(int)) };
		memcpy(CMSG_DATA(&control.head), given, count * sizeof(int));
	}
	return sendmsg(socket, &m, MSG_NOSIGNAL) < 0 ? -errno : 0;
}

/* Receive a message and its descriptors. Returns its size, 0 at EOF, or a negative errno. */
static ssize_t message_receive(int socket, void *ret_bytes, size_t size, int ret_fds[FDS_MAX])
{
	union control control;
	struct iovec part = { .iov_base = ret_bytes, .iov_len = size };
	struct msghdr m = { .msg_iov = &part,
			    .msg_iovlen = 1,
			    .msg_control = control.bytes,
			    .msg_controllen = sizeof(control.bytes) };
	ssize_t n;

	ret_fds[0] = ret_fds[1] = -1;
	do
		n = recvmsg(socket, &m, MSG_CMSG_CLOEXEC);
	while (n < 0 && errno == EINTR);
	if (n > 0 && m.msg_controllen >= CMSG_LEN(sizeof(int)) &&
	    control.head.cmsg_type == SCM_RIGHTS)
		memcpy(ret_fds, CMSG_DATA(&control.head), control.head.cmsg_len - CMSG_LEN(0));
	return n < 0 ? -errno : n;
}

/* ---- In the helper: open a device and pass it to the daemon ---- */

/*
 * Return true if multipathd may still build a map on this device, which an O_EXCL claim prevents.
 */
static bool multipath_may_want(dev_t rdev)
{
	return !discover_mapped(NULL, rdev) &&
	       (access("/run/multipathd.pid", F_OK) == 0 ||
		access("/run/multipathd/multipathd.pid", F_OK) == 0);
}

int reopen_helper_claim(const char *path, dev_t rdev)
{
	return multipath_may_want(rdev) ? -1 : open(path, O_RDONLY | O_EXCL | O_CLOEXEC | O_NOCTTY);
}

/*
 * Check that the local node's slot on this device contains the last block that the daemon wrote, or a
 * newer one. Returns 0, -EEXIST if it does not, or the error of the read.
 */
static int slot_check(const struct qd_device *device, const struct reopen_helper_request *q)
{
	uint8_t bytes[QD_SLOT_BYTES];
	struct qd_block b;
	int rc =
		device_read(device, (uint64_t)q->node_id * device->slot_size, bytes, sizeof(bytes));

	if (rc < 0)
		return rc;
	if (qd_block_decode(bytes, sizeof(bytes), q->node_id, &b) != QD_CORRUPT_NONE)
		return -EEXIST;
	return b.incarnation == q->incarnation && qd_block_heartbeat_seq(&b) >= q->heartbeat_seq
		       ? 0
		       : -EEXIST;
}

static bool is_the_disk(const struct qd_device *device, const struct reopen_helper_request *q)
{
	enum qd_corrupt corruption;
	struct qd_label label;

	if (device->sector_size != q->sector_size)
		return false;
	if (device_read_label(device, &corruption, &label) != 0 || corruption != QD_CORRUPT_NONE)
		return false;
	if (!qd_label_same_disk(&label, &q->label))
		return false;

	/* A copy of the disk has the same label. Without a device ID, only this node's slot can
	 * tell the two apart. */
	return q->id[0] || (q->incarnation != 0 && slot_check(device, q) == 0);
}

/* Runs in a child of the helper. Returns the exit status, which is 0 if a reply was sent. */
static int device_send(const struct reopen_helper_request *q, struct reopen_helper_reply *a,
		       dev_t rdev)
{
	child_lock_device(a->path);
	if (device_open(a->path, DEVICE_WRITE, &a->device) != 0 || a->device.rdev != rdev ||
	    !is_the_disk(&a->device, q))
		return 1;
	a->found = true;
	a->map = !q->lost;
	a->claim_fd = reopen_helper_claim(a->path, rdev);
	return message_send(CHILD_FD, a, sizeof(*a),
			    (const int[FDS_MAX]){ a->device.fd, a->claim_fd }) != 0;
}

/* If this device is the quorum disk, send it to the daemon. Returns true if a reply was sent. */
static bool device_try(const struct reopen_helper_request *q, dev_t rdev, const char *path)
{
	struct reopen_helper_reply a = { .claim_fd = -1 };
	struct child c;
	int status;
	pid_t pid;

	discover_id(NULL, rdev, a.id);
	if (q->id[0] && strcmp(a.id, q->id) != 0)
		return false;				    /* another disk or a copy */
	(void)snprintf(a.path, sizeof(a.path), "%s", path); /* it fits */
	pid = child_fork(&c);
	if (pid == 0)
		_exit(device_send(q, &a, rdev));
	if (pid < 0)
		return false;
	status = child_wait(&c, DISCOVER_DEADLINE_MS);
	child_kill(&c, 0);
	return status == 0;
}

/* ---- A file on NFS ---- */

/* Open the file and verify its identity. Returns a value for reopen_helper_reply.error. */
static int file_open(const struct reopen_helper_request *q, struct reopen_helper_reply *a)
{
	const struct nfs_mount mount = nfs_mount_of(q->file);
	enum qd_corrupt corruption;
	struct qd_label label;
	int rc = device_open(q->file, DEVICE_WRITE, &a->device);

	if (rc == 0)
		rc = device_read_label(&a->device, &corruption, &label);
	if (rc != 0)
		return rc;
	if (mount.verdict != NFS_USABLE)
		return -EAGAIN; /* the share was mounted just now */
	discover_file_id(&mount, a->device.inode, a->id);
	if (strcmp(a->id, q->id) != 0)
		return -EEXIST;
	if (corruption != QD_CORRUPT_NONE || !qd_label_same_disk(&label, &q->label))
		return -EEXIST;
	return q->incarnation == 0 ? 0 : slot_check(&a->device, q);
}

/* Runs in a child. Returns the exit status, which is 0 if a reply was sent. */
static int file_send(const struct reopen_helper_request *q)
{
	struct reopen_helper_reply a = { .claim_fd = -1 };

	a.error = file_open(q, &a);
	a.found = a.error == 0;
	memcpy(a.path, q->file, sizeof(a.path));
	return message_send(CHILD_FD, &a, sizeof(a),
			    (const int[FDS_MAX]){ a.found ? a.device.fd : -1, -1 }) != 0;
}

/* Have a child open the file and reply on `socket`. Returns 0 if it has, or a negative errno. */
static int file_try(const struct reopen_helper_request *q, int socket)
{
	const pid_t parent = getpid();
	struct child c;
	int rc = child_fork(&c);

	if (rc == 0) {
		child_isolate(socket, parent);
		_exit(file_send(q));
	}
	if (rc < 0)
		return rc;
	rc = child_wait(&c, DISCOVER_DEADLINE_MS);
	child_kill(&c, 0);
	return rc > 0 ? -EIO : rc;
}

int reopen_helper_open_file(const struct discover_disk *file, struct qd_device *ret_device)
{
	struct reopen_helper_request q = { .label = file->probe.label };
	struct reopen_helper_reply a;
	int ends[2], rc;

	memcpy(q.file, file->path, sizeof(q.file));
	memcpy(q.id, file->wwid, sizeof(q.id));
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) < 0)
		return -errno;
	rc = file_try(&q, ends[1]);
	if (reopen_helper_receive(&(struct reopen_helper){ .fd = ends[0] }, &a) != 1)
		a = (struct reopen_helper_reply){ .error = rc };
	fd_close(&ends[0]);
	fd_close(&ends[1]);
	if (!a.found)
		return a.error ? a.error : -EIO;
	*ret_device = a.device;
	return 0;
}

void reopen_helper_defer_close(const struct qd_device *device)
{
	int ends[2];
	char none;

	if (!device_is_file(device) || pipe2(ends, O_CLOEXEC) < 0)
		return;
	if (fork() == 0) {
		/* Keep only the pipe and the file, and none of the daemon's locks and sockets. */
		if (dup2(ends[0], 0) < 0 || dup2(device->fd, 1) < 0 || close_range(2, ~0u, 0) < 0)
			_exit(1);
		_exit(read(0, &none, 1) != 0);
	}
	fd_close(&ends[0]); /* the other end stays open until the exit or exec */
}

/* ---- In the helper: search ---- */

static bool search_multipath_map(const struct reopen_helper_request *q)
{
	char path[DISCOVER_PATH_MAX];
	dev_t rdev;

	return q->id[0] && !discover_mapped(NULL, q->rdev) &&
	       discover_map(NULL, q->id, &rdev, path) && device_try(q, rdev, path);
}

static bool search_all_devices(const struct reopen_helper_request *q)
{
	struct discover_list *list = malloc(sizeof(*list)); /* large */
	bool answered = false;

	if (list && discover_scan(NULL, q->label.name, list) != 0)
		list->count = 0;
	for (unsigned i = 0; list && i < list->count && !answered; i++) {
		const struct discover_disk *disk = &list->disk[i];

		if (disk->probe.rdev != q->rdev &&
		    qd_label_same_disk(&disk->probe.label, &q->label))
			answered = device_try(q, disk->probe.rdev, disk->path);
	}
	free(list);
	return answered;
}

/* Returns true if a reply was sent. */
static bool search(const struct reopen_helper_request *q)
{
	if (q->file[0])
		return file_try(q, CHILD_FD) == 0;
	return q->lost ? search_all_devices(q) : search_multipath_map(q);
}

/*
 * Close descriptors without blocking. Only the last close of a dead device can hang, so fork a
 * child that keeps its copies open until this process has closed its own.
 */
static void close_in_child(int fds[FDS_MAX])
{
	int go[2];
	pid_t pid;
	char none;

	if (pipe2(go, O_CLOEXEC) < 0)
		return; /* they stay open */
	pid = fork();
	if (pid == 0) {
		(void)close(go[1]);
		_exit(read(go[0], &none, 1) != 0);
	}
	for (int i = 0; i < FDS_MAX && pid > 0; i++)
		fd_close(&fds[i]);
	(void)close(go[0]);
	(void)close(go[1]);
}

static void serve(void) __attribute__((noreturn));
static void serve(void)
{
	struct reopen_helper_request q;
	int fds[FDS_MAX];
	ssize_t n;

	while ((n = message_receive(CHILD_FD, &q, sizeof(q), fds)) > 0) {
		struct reopen_helper_reply none = { .claim_fd = -1 };

		while (waitpid(-1, NULL, WNOHANG) > 0)
			; /* reap children that had hung or were closing a device */
		if (fds[0] >= 0)
			close_in_child(fds);
		if (n != sizeof(q))
			continue;
		none.release_claim = q.claimed && multipath_may_want(q.rdev);
		if (!search(&q))
			(void)message_send(CHILD_FD, &none, sizeof(none),
					   (const int[FDS_MAX]){ -1, -1 });
	}
	_exit(0);
}

/* ---- In the daemon ---- */

int reopen_helper_start(struct reopen_helper *f)
{
	pid_t parent = getpid(), pid;
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	(void)fcntl(ends[0], F_SETFL, O_NONBLOCK); /* cannot fail on our own socket */
	pid = fork();
	if (pid == 0) {
		child_isolate(ends[1], parent);
		(void)prctl(PR_SET_NAME, "qdiskd-finder");
		serve();
	}
	(void)close(ends[1]);
	if (pid < 0) {
		(void)close(ends[0]);
		return -EAGAIN;
	}
	*f = (struct reopen_helper){ .fd = ends[0], .pid = pid };
	return 0;
}

int reopen_helper_send(const struct reopen_helper *f, const struct reopen_helper_request *request)
{
	return message_send(f->fd, request, sizeof(*request), (const int[FDS_MAX]){ -1, -1 });
}

int reopen_helper_receive(const struct reopen_helper *f, struct reopen_helper_reply *ret)
{
	int fds[FDS_MAX];
	ssize_t n = message_receive(f->fd, ret, sizeof(*ret), fds);

	if (n == -EAGAIN)
		return 0;
	if (n != sizeof(*ret))
		return n < 0 ? (int)n : -EPIPE;
	ret->found = ret->found && fds[0] >= 0; /* missing at the descriptor limit */
	ret->device.fd = fds[0];
	ret->claim_fd = fds[1];
	return 1;
}

void reopen_helper_close(const struct reopen_helper *f, int device_fd, int claim_fd)
{
	int fds[FDS_MAX] = { device_fd, claim_fd };

	if (f->pid == 0 || message_send(f->fd, "", 1, fds) != 0)
		return;
	for (int i = 0; i < FDS_MAX; i++)
		fd_close(&fds[i]); /* cannot block: the queued message holds another reference */
}

pid_t reopen_helper_kill(struct reopen_helper *f)
{
	pid_t pid = f->pid;

	(void)close(f->fd);
	(void)kill(pid, SIGKILL);
	f->pid = 0;
	return pid;
}
