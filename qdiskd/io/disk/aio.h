/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Asynchronous I/O on the quorum disk. This is the only module that uses libaio.
 *
 * The following requests can be in flight at the same time: one read of the label and the slots,
 * one write of the local slot, and up to 64 single-sector writes (eviction notices and one event
 * log entry). Requests are never canceled, and the caller enforces its own deadlines. Only
 * aio_wait() waits for a completion; otherwise the caller polls aio_fd(). The buffer of a submitted
 * request belongs to the kernel and is not touched until the completion has been reaped, however
 * long that takes.
 *
 * io_submit() itself can block if the device's queue is full. Requests therefore carry RWF_NOWAIT,
 * which makes them fail with -EAGAIN instead. The flag is dropped permanently in two cases, separately
 * for writes, for reads of all slots and for shorter reads:
 *   - The kernel or the device does not support it.
 *   - AIO_NOWAIT_TRIES consecutive requests complete with -EAGAIN. This happens if the device's
 *     maximum request size is smaller than our requests, possibly only after a path or a limit has
 *     changed. Every request would then fail, and the node would self-fence.
 *
 * NFS does not support RWF_NOWAIT; see aio_start_submit_thread().
 */
#ifndef QD_DISK_AIO_H
#define QD_DISK_AIO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Maximum number of single-sector writes in flight; see aio_evict(). */
#define AIO_EVICT_MAX 64u
/** Maximum size of a write to the local slot, in bytes: the whole slot. */
#define AIO_WRITE_BYTES 4096u
/** Number of consecutive -EAGAIN completions after which RWF_NOWAIT is dropped. */
#define AIO_NOWAIT_TRIES 3u
/** The errno value of a write that is refused; see aio_set_label_verified(). */
#define AIO_UNVERIFIED EMEDIUMTYPE

/** An AIO context with its buffers. Not thread-safe. */
struct aio;

/** Request types, submitted by aio_read_slots(), aio_write_block() and aio_evict() respectively. */
enum aio_kind { AIO_READ, AIO_WRITE, AIO_EVICT };

/**
 * When a write may complete.
 *
 * A durable write is never retried as a cached one: if the kernel rejects RWF_DSYNC (before Linux
 * 4.13), the write fails. No device can reject the flag, because the kernel turns it into FUA, into
 * a cache flush, or into nothing if there is no volatile cache.
 */
enum aio_durability {
	AIO_CACHED,  /* as soon as the device has the bytes, possibly in a volatile cache */
	AIO_DURABLE, /* only when the bytes are on the medium (RWF_DSYNC) */
};

/** The outcome of one request. */
struct aio_done {
	enum aio_kind kind;
	/* 0 on success; -EAGAIN if the kernel rejected the request, which the caller should treat
	 * as late rather than failed; -ENODATA for a short transfer; or another negative errno. */
	int result;
	uint32_t bytes;	     /* bytes that were read or written */
	uint32_t latency_us; /* from submission to reaping */
	uint64_t offset;     /* byte offset of the request */
};

/** Completion callback. `done` is valid only during the call. */
typedef void (*aio_done_fn)(void *arg, const struct aio_done *done);

/**
 * Create an AIO context for a quorum disk.
 *
 * All memory is allocated and faulted in here. It is not inherited across fork(), because
 * copy-on-write could otherwise replace pages while a read into them is in flight.
 *
 * @param fd            the disk, opened with O_DIRECT. The caller keeps ownership and must keep it
 *                      open while the context uses it.
 * @param slot_count    number of node slots on the disk, in addition to the label
 * @param slot_size     size of a slot in bytes, a multiple of sector_size
 * @param sector_size   unit of writes in bytes, a power of two from 512 to 4096
 * @param[out] ret_aio  the new context; release it with aio_close()
 * @return 0, -EINVAL for invalid sizes, -ENOMEM, -EAGAIN if fs.aio-max-nr is exhausted, or another
 *         negative errno
 */
int aio_open(int fd, uint32_t slot_count, uint32_t slot_size, uint32_t sector_size,
	     struct aio **ret_aio);

/**
 * Switch to another descriptor that reaches the same disk by a different path.
 *
 * @return 0, or -EBUSY while requests are in flight. A hung write on the old path could still
 *         complete and overwrite newer data.
 */
int aio_move(struct aio *a, int fd);

/**
 * Report whether the read that has just completed shows the expected label.
 *
 * A device that fails may return with other contents, so every write is refused unless the label is
 * verified. It is not after aio_open(), after aio_move(), or after a read that has not succeeded.
 */
void aio_set_label_verified(struct aio *a, bool verified);

/**
 * Release the context, which may be NULL. The disk's descriptor is not closed.
 *
 * Nothing is released while requests are in flight, because waiting for them could block
 * indefinitely. A process that must terminate can simply exit; the kernel then waits for them.
 *
 * @return 0, -EBUSY if requests are in flight, or the negative errno of munmap(2)
 */
int aio_close(struct aio *a);

/**
 * Return the eventfd that signals completions.
 *
 * Register it with EPOLLET and call aio_reap() on each event. Do not read it: edge triggering makes
 * that unnecessary and saves two system calls per cycle.
 */
int aio_fd(const struct aio *a);

/**
 * Submit a read of the label and of slots 1 to `slot_count`.
 *
 * @return 0, -EBUSY if a read is already in flight, -EINVAL if aio_open() was given fewer slots,
 *         -EAGAIN if the kernel rejected the request (treat it as late), or another negative errno.
 *         No completion follows an error.
 */
int aio_read_slots(struct aio *a, uint32_t slot_count);

/**
 * Return the buffer of the last read: the label and the requested slots, slot_size bytes each.
 *
 * The contents are valid only if that read completed with result 0, and only until the next
 * aio_read_slots(). Returns NULL while a read is in flight.
 */
const uint8_t *aio_slots(const struct aio *a);

/**
 * Submit a write to the local slot. The data is copied.
 *
 * @param offset  byte offset on the disk, a multiple of the sector size
 * @param size    a multiple of the sector size, at most AIO_WRITE_BYTES
 * @return as aio_read_slots(), -AIO_UNVERIFIED, or -EINVAL for an invalid offset or size
 */
[[nodiscard]] int aio_write_block(struct aio *a, uint64_t offset, const void *bytes, size_t size,
				  enum aio_durability durability);

/**
 * Submit a write of exactly one sector: an eviction notice or an event log entry.
 *
 * @return as aio_write_block(). -EBUSY means that such a write to the same offset is in flight,
 *         and -ENOBUFS that AIO_EVICT_MAX of them are.
 */
[[nodiscard]] int aio_evict(struct aio *a, uint64_t offset, const void *bytes, size_t size,
			    enum aio_durability durability);

/**
 * Call `done` for each completed request, without blocking. `done` may submit new requests.
 *
 * @return the number of completions, or a negative errno
 */
int aio_reap(struct aio *a, aio_done_fn done, void *arg);

/** Like aio_reap(), but wait up to `limit_ms` for the first completion. Returns 0 on timeout. */
int aio_wait(struct aio *a, uint32_t limit_ms, aio_done_fn done, void *arg);

/** Return the request types that are in flight, as a mask of 1 << enum aio_kind. */
unsigned aio_busy(const struct aio *a);

/** Return true if requests like the latest one of this type are still submitted with RWF_NOWAIT. */
bool aio_nowait(struct aio *a, enum aio_kind kind);

/**
 * Call io_submit() in a separate thread from now on. Use this for a file on NFS.
 *
 * The NFS client does not let buffered and direct I/O on a file overlap. If another process reads the
 * file while the server is unreachable, io_submit() therefore blocks until the server is back. With
 * the thread, the request just stays in flight. An error of io_submit() arrives as a completion.
 *
 * Call this at most once, before the first request. aio_close() ends the thread.
 *
 * @return 0 or a negative errno
 */
int aio_start_submit_thread(struct aio *a);

#endif
