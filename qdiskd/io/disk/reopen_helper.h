/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Helper process that reopens the active quorum disk through a different block device.
 *
 * The kernel may remove a disk and add it again under another name, for example after an array
 * restart or a new iSCSI session. multipathd may also build its map after the daemon has started on
 * one of the paths. Searching for the disk requires opening devices, and opening or closing a dead
 * device can block indefinitely. The helper therefore does both for the daemon. It allows each
 * device two seconds and passes open descriptors back over a socket.
 *
 * A device is accepted if it has the same label and the same storage identifier (discover_id()),
 * which rules out snapshots and copies. If the storage provides no identifier, the local node's
 * slot on the device must contain the last block that this daemon wrote, or a newer one.
 *
 * A file on NFS is reopened by its path, for example after its handle has become stale. It must pass
 * both tests, because a restored file can have the inode number of the original.
 */
#ifndef QD_DISK_REOPEN_HELPER_H
#define QD_DISK_REOPEN_HELPER_H

#include "discover.h"

/** The daemon's handle for the helper process. */
struct reopen_helper {
	int fd;	   /* socket; call reopen_helper_receive() when it is readable */
	pid_t pid; /* 0 if the helper is not running */
};

/** A request to search for the disk that the daemon is using. */
struct reopen_helper_request {
	bool lost; /* true: accept any other device with the disk; false: only its multipath map */
	bool claimed; /* the daemon has claimed the current device with reopen_helper_claim() */
	dev_t rdev;   /* the current device */
	uint32_t sector_size;
	uint32_t node_id;
	/* From the last block that this daemon wrote; `incarnation` is 0 if it has written none. */
	uint64_t incarnation, heartbeat_seq;
	char id[DISCOVER_ID_MAX]; /* discover_id() of the current device; "" if it has none */
	struct qd_label label;
	char file[DISCOVER_PATH_MAX]; /* path of a quorum disk file; "" for a block device */
};

/** The helper's reply. If `found` is false, only `error` and `release_claim` are meaningful. */
struct reopen_helper_reply {
	bool found;
	int error; /* for a file: 0, -EEXIST if it has been replaced, or another negative errno */
	bool release_claim; /* multipathd may need the current device unclaimed to build its map */
	bool map;	    /* the new device is the multipath map of a disk that was not lost */
	int claim_fd;	    /* result of reopen_helper_claim() for the new device */
	struct qd_device device; /* the new device, open for reading and writing */
	char path[DISCOVER_PATH_MAX];
	char id[DISCOVER_ID_MAX];
};

/** Start the helper process. Returns 0 or a negative errno. */
int reopen_helper_start(struct reopen_helper *f);

/**
 * Send a search request, without blocking. One reply follows, possibly several seconds later.
 *
 * @return 0 or a negative errno
 */
int reopen_helper_send(const struct reopen_helper *f, const struct reopen_helper_request *request);

/**
 * Receive a reply, without blocking. The caller owns the descriptors in it.
 *
 * @return 1 if *ret was filled in, 0 if no reply is pending, or a negative errno if the helper has
 *         exited
 */
int reopen_helper_receive(const struct reopen_helper *f, struct reopen_helper_reply *ret);

/**
 * Have the helper close a device and its exclusive claim, so that the caller does not block. Either
 * descriptor may be -1. If the helper cannot be reached, the descriptors stay open.
 */
void reopen_helper_close(const struct reopen_helper *f, int device_fd, int claim_fd);

/** Kill the helper. Returns its process ID; the caller must reap it later, because it may hang. */
pid_t reopen_helper_kill(struct reopen_helper *f);

/**
 * Claim a device with O_EXCL, so that mkfs, mkswap, wipefs and sfdisk refuse to overwrite it. Opens
 * the device in the calling process and may therefore block.
 *
 * @return the descriptor that holds the claim, or -1 if the open failed (typically because the
 *         device is already claimed) or if multipathd may still build a map on the device
 */
int reopen_helper_claim(const char *path, dev_t rdev);

/**
 * Open a quorum disk file for reading and writing in a child process, because open(2) blocks while
 * the NFS server is unreachable. Waits for at most DISCOVER_DEADLINE_MS. Needs no running helper.
 *
 * @param file  the file, as disk_identity_find() has found it
 * @return 0, -ETIMEDOUT, -EEXIST if the file has been replaced since, or another negative errno
 */
int reopen_helper_open_file(const struct discover_disk *file, struct qd_device *ret_device);

/**
 * Have a child keep a quorum disk file open until the caller exits or executes a program. The last
 * close(2) of a file waits for the NFS server, and then blocks only that child. Does nothing for a
 * block device, or if no child can be started.
 */
void reopen_helper_defer_close(const struct qd_device *device);

#endif
