/* SPDX-License-Identifier: BSD-3-Clause */
/* faultlun.h: declarations shared by the source files of faultlun. See faultlun.c. */
#ifndef TEST_LIB_RIG_FAULTLUN_H
#define TEST_LIB_RIG_FAULTLUN_H

#define FUSE_USE_VERSION 312
#include <fuse_lowlevel.h>

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define PATHS_MAX   16u	  /* paths are numbered from 1 */
#define RULES_MAX   16u	  /* for each path and direction */
#define PENDING_MAX 8192u /* unanswered requests; further ones fail */
#define SLOT_BYTES  4096u /* size of a slot, for sector sizes up to 4096 bytes */
#define REPLY_MAX   8192u

enum op { READ, WRITE, OP_COUNT };
enum mode { OK, HANG, DELAY, TAIL, ERR, DROP, TEAR, TEARERR, STALE, LAG, ZERO, FLIP, NOISE };

/* The fault to apply to the requests of one path and direction that overlap a byte range. */
struct rule {
	enum mode mode;
	uint64_t offset, bytes; /* if bytes is 0, the rule matches everything, including flushes */
	uint64_t low, high;	/* delay: ms; err: errno; tear: bytes */
	unsigned every, seen;	/* apply only to every Nth matching request; seen counts them */
	uint8_t *image;		/* stale: a copy of the store; the rule owns it */
};

struct counter {
	/* faulty counts the requests to which a rule other than "ok" was applied. */
	uint64_t requests, failed, faulty;
	unsigned hung; /* requests that are currently hanging */
};

struct path {
	struct rule rule[OP_COUNT][RULES_MAX]; /* the newest is last */
	unsigned rule_count[OP_COUNT];
	struct counter counter[OP_COUNT];
	bool half; /* the array has split, and this path uses half_fd */
};

/* A request that has not been answered yet. */
struct request {
	struct request *next;
	fuse_req_t fuse;
	unsigned path; /* index, starting at 0 */
	enum op op;
	bool flush;  /* a flush: a write without bytes */
	bool waited; /* a delay has been applied; it is not delayed again */
	uint64_t offset;
	size_t bytes;
	uint64_t since_ms;
	uint64_t due_ms; /* when its delay ends; 0 if it hangs */
	uint8_t data[];
};

struct faultlun {
	int store_fd;
	int half_fd;	      /* copy of the store made when the array split, or -1 */
	uint64_t store_bytes; /* size that the paths report; changed by "size" */
	uint64_t image_bytes; /* size of the store at the start */
	uint8_t *before;      /* for each byte, its value before the last write to it */
	unsigned path_count;
	struct path path[PATHS_MAX];
	struct request *pending; /* in order of arrival */
	unsigned pending_count;
	uint64_t maxhang_ms;
	uint64_t random; /* state of the random number generator; not 0 */
};

/* ---- faultlun_serve.c ---- */

uint64_t now_ms(void);
uint64_t random_next(struct faultlun *l);
void random_fill(struct faultlun *l, uint8_t *bytes, size_t size);

/* Accept a request from FUSE, and either answer it now or queue it. `data` is copied. */
void request_enter(struct faultlun *l, fuse_req_t fuse, const struct request *like,
		   const void *data);

/* Complete requests whose delay has elapsed, and fail those that have hung for maxhang_ms.
 * Returns the ms until the next check is due, or -1 if no request is pending. */
int pending_check(struct faultlun *l);

/* Reevaluate the pending requests of one path and direction after its rules have changed. */
void pending_retry(struct faultlun *l, unsigned path, enum op op);

/* Fail all pending requests of a path with EIO without executing them, as after a power cut. */
void pending_purge(struct faultlun *l, unsigned path);

/* Return the descriptor that backs this path: store_fd, or half_fd after a split. */
int store_of(const struct faultlun *l, unsigned path);

/* Return a copy of the whole store, which the caller must free, or NULL on failure. */
uint8_t *store_copy(const struct faultlun *l);

/* ---- faultlun_command.c ---- */

/* Execute one command. `line` is modified by tokenizing. The reply is appended to `reply`, a
 * string buffer of REPLY_MAX bytes, and begins with "error" if the command was rejected. */
void command_run(struct faultlun *l, char *line, char *reply);
void rules_clear(struct path *p, enum op op);

/* ---- faultlun_loop.c ---- */

struct loops {
	unsigned path_count, sector_bytes;
	uint64_t slice_bytes; /* the size of each path's own part of the store; 0 if all share it */
};

/* Start a child process that attaches a loop device to each path. Returns a descriptor, or -1 on
 * failure. The caller writes one byte to it once `mount` is mounted. The child then writes the
 * device names to the file `list`, one per line, and holds the devices open until the caller
 * exits. Each device is freed on its last close. */
int loops_fork(const char *mount, const struct loops *loops, const char *list);

#endif
