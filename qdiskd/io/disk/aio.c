/* SPDX-License-Identifier: BSD-3-Clause */
/* Asynchronous reads and writes of the quorum disk through libaio; see aio.h. */
#include "aio.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <libaio.h>
#include <linux/fs.h>
#include <poll.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "io/system/clock.h"
#include "io/system/file.h"
#include "io/system/thread.h"

#define PAGE	     4096u
#define SLOTS_MAX    1024u
#define REQUESTS_MAX (2u + AIO_EVICT_MAX)
#define STACK_BYTES  ((size_t)128 << 10)

struct request {
	struct iocb iocb;
	enum aio_kind kind;
	bool in_flight, nowait;
	uint8_t *buffer;
	uint64_t start_us;
	atomic_int submit_error; /* negative errno from the submit thread; 0 if none is pending */
};

/* Whether RWF_NOWAIT works. Tracked separately for long reads, short reads and writes. */
struct nowait {
	bool used, proven;
	uint32_t eagain_count; /* consecutive -EAGAIN completions */
};

struct aio {
	int fd, event_fd;
	bool label_verified; /* see aio_set_label_verified() */
	io_context_t context;
	int queue[2]; /* pipe that carries requests to the submit thread; -1 without that thread */
	pthread_t thread;
	size_t mapped_bytes;
	uint32_t read_bytes; /* the size of the label and all slots */
	uint32_t slot_bytes, sector_bytes;
	struct nowait nowait_read_all, nowait_read_part, nowait_write;
	struct request request[REQUESTS_MAX]; /* read, slot write, single-sector writes */
};

static_assert(sizeof(struct aio) <= 4 * PAGE, "struct aio must end before the buffers start");

static struct nowait *nowait_of(struct aio *a, const struct request *r)
{
	if (r->kind != AIO_READ)
		return &a->nowait_write;
	return r->iocb.u.c.nbytes == a->read_bytes ? &a->nowait_read_all : &a->nowait_read_part;
}

/* Assign each request its buffer. The buffers follow `*a` in the same mapping. */
static void buffers_place(struct aio *a, uint32_t evict_bytes)
{
	uint8_t *p = (uint8_t *)a + 4 * PAGE;

	for (uint32_t i = 0; i < REQUESTS_MAX; i++) {
		struct request *r = &a->request[i];

		r->buffer = p;
		if (i == 0) {
			r->kind = AIO_READ;
			p += a->read_bytes;
		} else if (i == 1) {
			r->kind = AIO_WRITE;
			p += AIO_WRITE_BYTES;
		} else {
			r->kind = AIO_EVICT;
			p += evict_bytes;
		}
	}
}

static int memory_map(uint32_t read_bytes, uint32_t sector_size, struct aio **ret_aio)
{
	size_t bytes = 4 * PAGE + read_bytes + AIO_WRITE_BYTES + AIO_EVICT_MAX * sector_size;
	void *p = mmap(NULL, bytes, PROT_READ | PROT_WRITE,
		       MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
	struct aio *a = p;

	if (p == MAP_FAILED)
		return -errno;
	if (madvise(p, bytes, MADV_DONTFORK) < 0) {
		int r = -errno;

		(void)munmap(p, bytes);
		return r;
	}
	memset(p, 0, bytes); /* MAP_POPULATE does not report pages that it could not provide */
	a->mapped_bytes = bytes;
	a->read_bytes = read_bytes;
	a->sector_bytes = sector_size;
	a->event_fd = a->queue[0] = a->queue[1] = -1;
	buffers_place(a, sector_size);
	*ret_aio = a;
	return 0;
}

int aio_open(int fd, uint32_t slot_count, uint32_t slot_size, uint32_t sector_size,
	     struct aio **ret_aio)
{
	struct aio *a = NULL;
	int r;

	if (sector_size < 512 || sector_size > PAGE || (sector_size & (sector_size - 1)))
		return -EINVAL;
	if (slot_count > SLOTS_MAX || slot_size < sector_size || slot_size % sector_size)
		return -EINVAL;
	if (slot_size > 16 * PAGE)
		return -EINVAL;
	r = memory_map((1 + slot_count) * slot_size, sector_size, &a);
	if (r < 0)
		return r;
	assert(a);
	a->fd = fd;
	a->slot_bytes = slot_size;
	a->nowait_read_all.used = a->nowait_read_part.used = a->nowait_write.used = true;
	a->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (a->event_fd < 0) {
		r = -errno;
		goto out;
	}
	r = io_setup((int)REQUESTS_MAX, &a->context);
	if (r < 0)
		goto out;
	*ret_aio = a;
	return 0;
out:
	(void)aio_close(a); /* cannot be busy: nothing has been submitted */
	return r;
}

/* Submit the queued requests in order. A NULL request ends the thread. */
static void *submit_thread_main(void *arg)
{
	struct aio *a = arg;
	struct request *r;

	while (read(a->queue[0], &r, sizeof(void *)) == sizeof(void *) && r) {
		struct iocb *one = &r->iocb;
		const int ret = io_submit(a->context, 1, &one);

		if (ret == 1)
			continue;
		atomic_store(&r->submit_error, ret < 0 ? ret : -EAGAIN);
		(void)eventfd_write(a->event_fd, 1); /* the counter cannot overflow */
	}
	return NULL;
}

/* Returns 1 or a negative errno, like io_submit(). The pipe has room for all requests. */
static int submit_thread_queue(const struct aio *a, const struct request *r)
{
	return write(a->queue[1], &r, sizeof(void *)) < 0 ? -errno : 1;
}

int aio_start_submit_thread(struct aio *a)
{
	int rc;

	if (pipe2(a->queue, O_CLOEXEC) < 0)
		return -errno;
	rc = thread_start(STACK_BYTES, submit_thread_main, a, &a->thread);
	if (rc < 0) {
		fd_close(&a->queue[0]);
		fd_close(&a->queue[1]);
		return rc;
	}
	a->nowait_read_all.used = a->nowait_read_part.used = a->nowait_write.used = false;
	return 0;
}

int aio_move(struct aio *a, int fd)
{
	if (aio_busy(a))
		return -EBUSY;
	a->fd = fd;
	a->label_verified = false;
	return 0;
}

void aio_set_label_verified(struct aio *a, bool verified)
{
	a->label_verified = verified;
}

int aio_close(struct aio *a)
{
	if (!a)
		return 0;
	if (aio_busy(a))
		return -EBUSY;

	/* The submit thread is idle, because no request is in flight. */
	if (a->queue[1] >= 0 && submit_thread_queue(a, NULL) == 1)
		(void)pthread_join(a->thread, NULL);
	fd_close(&a->queue[0]);
	fd_close(&a->queue[1]);
	if (a->context)
		(void)io_destroy(a->context); /* nothing can be done about an error */
	if (a->event_fd >= 0)
		(void)close(a->event_fd);
	return munmap(a, a->mapped_bytes) < 0 ? -errno : 0;
}

int aio_fd(const struct aio *a)
{
	return a->event_fd;
}

/*
 * Submit a prepared iocb with `rw_flags` and, if enabled, RWF_NOWAIT. If the kernel rejects the
 * request, retry it without RWF_NOWAIT. No other flag is ever dropped.
 */
static int submit(struct aio *a, struct request *r, unsigned rw_flags)
{
	struct nowait *n = nowait_of(a, r);
	struct iocb *one = &r->iocb;
	int ret;

	r->iocb.data = r;
	io_set_eventfd(&r->iocb, a->event_fd);
	r->nowait = n->used;
	r->iocb.aio_rw_flags = rw_flags | (n->used ? (unsigned)RWF_NOWAIT : 0);
	r->start_us = clock_now_us();
	ret = a->queue[1] >= 0 ? submit_thread_queue(a, r) : io_submit(a->context, 1, &one);
	if ((ret == -EOPNOTSUPP || ret == -EINVAL) && r->nowait && !n->proven) {
		r->nowait = false;
		r->iocb.aio_rw_flags = rw_flags;
		ret = io_submit(a->context, 1, &one);
		if (ret == 1)
			n->used = false; /* the retry worked, so the flag is unsupported */
	}
	if (ret != 1)
		return ret < 0 ? ret : -EAGAIN;
	r->in_flight = true;
	return 0;
}

int aio_read_slots(struct aio *a, uint32_t slot_count)
{
	const size_t bytes = (1 + (size_t)slot_count) * a->slot_bytes;
	struct request *r = &a->request[0];
	int rc;

	if (bytes > a->read_bytes)
		return -EINVAL;
	if (r->in_flight)
		return -EBUSY;
	io_prep_pread(&r->iocb, a->fd, r->buffer, bytes, 0);
	rc = submit(a, r, /* rw_flags */ 0);
	if (rc != 0)
		a->label_verified = false;
	return rc;
}

const uint8_t *aio_slots(const struct aio *a)
{
	return a->request[0].in_flight ? NULL : a->request[0].buffer;
}

static bool sectors_whole(const struct aio *a, uint64_t offset, size_t size)
{
	return size && size % a->sector_bytes == 0 && offset % a->sector_bytes == 0 &&
	       offset <= INT64_MAX - AIO_WRITE_BYTES;
}

static int write_submit(struct aio *a, struct request *r, uint64_t offset, const void *bytes,
			size_t size, enum aio_durability durability)
{
	assert(!r->in_flight);
	if (!a->label_verified)
		return -AIO_UNVERIFIED;
	memcpy(r->buffer, bytes, size);
	io_prep_pwrite(&r->iocb, a->fd, r->buffer, size, (long long)offset);
	return submit(a, r, durability == AIO_DURABLE ? RWF_DSYNC : 0);
}

int aio_write_block(struct aio *a, uint64_t offset, const void *bytes, size_t size,
		    enum aio_durability durability)
{
	struct request *r = &a->request[1];

	if (!sectors_whole(a, offset, size) || size > AIO_WRITE_BYTES)
		return -EINVAL;
	return r->in_flight ? -EBUSY : write_submit(a, r, offset, bytes, size, durability);
}

int aio_evict(struct aio *a, uint64_t offset, const void *bytes, size_t size,
	      enum aio_durability durability)
{
	struct request *idle = NULL;

	if (!sectors_whole(a, offset, size) || size != a->sector_bytes)
		return -EINVAL;
	for (uint32_t i = 2; i < REQUESTS_MAX; i++) {
		struct request *r = &a->request[i];

		if (r->in_flight && (uint64_t)r->iocb.u.c.offset == offset)
			return -EBUSY;
		if (!r->in_flight && !idle)
			idle = r;
	}
	return idle ? write_submit(a, idle, offset, bytes, size, durability) : -ENOBUFS;
}

/*
 * Update the RWF_NOWAIT state from a completion; see aio.h. A successful single-sector write does
 * not count, because it does not prove that the device accepts larger requests.
 */
static void nowait_learn(struct nowait *n, const struct request *r, long res)
{
	if (!r->nowait || !n->used)
		return;
	if (res == -EOPNOTSUPP)
		n->used = false;
	else if (res == -EAGAIN)
		n->used = ++n->eagain_count < AIO_NOWAIT_TRIES;
	else if (res >= 0 && r->kind != AIO_EVICT)
		*n = (struct nowait){ .used = true, .proven = true };
}

static void complete(struct aio *a, const struct io_event *e, aio_done_fn done, void *arg)
{
	struct request *r = e->data;
	long res = (long)e->res;
	struct aio_done d = { .kind = r->kind, .offset = (uint64_t)r->iocb.u.c.offset };
	uint64_t took_us = clock_now_us() - r->start_us;

	assert(r >= a->request && r < a->request + REQUESTS_MAX);
	assert(r->in_flight);
	r->in_flight = false;
	nowait_learn(nowait_of(a, r), r, res);
	d.latency_us = took_us < UINT32_MAX ? (uint32_t)took_us : UINT32_MAX;
	d.bytes = res > 0 ? (uint32_t)res : 0;
	if (res < 0)
		d.result = res == -EOPNOTSUPP && r->nowait ? -EAGAIN : (int)res;
	else
		d.result = (unsigned long)res == r->iocb.u.c.nbytes ? 0 : -ENODATA;
	if (r->kind == AIO_READ && d.result != 0)
		a->label_verified = false;
	done(arg, &d);
}

/* Complete the requests that the submit thread could not submit. Returns their number. */
static int submit_errors_reap(struct aio *a, aio_done_fn done, void *arg)
{
	int count = 0;

	for (uint32_t i = 0; a->queue[1] >= 0 && i < REQUESTS_MAX; i++) {
		const long error = atomic_exchange(&a->request[i].submit_error, 0);
		const struct io_event event = { .data = &a->request[i],
						.res = (unsigned long)error };

		if (error == 0)
			continue;
		complete(a, &event, done, arg);
		count++;
	}
	return count;
}

int aio_reap(struct aio *a, aio_done_fn done, void *arg)
{
	struct io_event event[REQUESTS_MAX];
	struct timespec no_wait = { 0, 0 };
	int n = io_getevents(a->context, 0, REQUESTS_MAX, event, &no_wait);

	for (int i = 0; i < n; i++)
		complete(a, &event[i], done, arg);
	return n < 0 ? n : n + submit_errors_reap(a, done, arg);
}

int aio_wait(struct aio *a, uint32_t limit_ms, aio_done_fn done, void *arg)
{
	const uint64_t end_us = clock_now_us() + 1000 * (uint64_t)limit_ms;
	struct pollfd p = { .fd = a->event_fd, .events = POLLIN };
	uint64_t now, count;
	int n;

	while ((n = aio_reap(a, done, arg)) == 0 && (now = clock_now_us()) < end_us) {
		if (poll(&p, 1, (int)((end_us - now) / 1000) + 1) > 0)
			(void)!read(a->event_fd, &count, sizeof(count)); /* may be a stale event */
	}
	return n;
}

unsigned aio_busy(const struct aio *a)
{
	unsigned busy = 0;

	for (uint32_t i = 0; i < REQUESTS_MAX; i++)
		if (a->request[i].in_flight)
			busy |= 1u << a->request[i].kind;
	return busy;
}

bool aio_nowait(struct aio *a, enum aio_kind kind)
{
	return nowait_of(a, &a->request[kind == AIO_READ ? 0 : 1])->used;
}
