/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the code with which "qdisk-tool check", mkqdisk and qdiskd inspect the local machine,
 * using arbitrary text for the files in /sys and /proc and for the output of qdisk-check-paths.
 * Pacemaker's CIB is covered by fuzz_pacemaker.c.
 */
#include "fuzz.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static int host_open(const char *path, ...);

/* These files are included so that every file that they open is served from the input. */
#define open(...)	  host_open(__VA_ARGS__)
#define fopen(path, mode) fdopen(host_open(path), "r")
#include "io/system/file.c"
#include "../../mkqdisk/mk_in_use.c"
#include "tools/tool/check_disk.c"
#include "io/system/watchdog.c"
#undef open
#undef fopen

enum { FILES = 4, FILE_MAX = 2000 };

static struct {
	uint8_t bytes[FILE_MAX];
	size_t size;
} file[FILES];
static unsigned opened;

/* Open the input's next file, in rotation, regardless of `path`. */
static int host_open(const char *path, ...)
{
	unsigned i = opened++ % FILES;
	int fd = memfd_create("host", MFD_CLOEXEC);

	MUST(strlen(path) < 200);
	MUST(fd >= 0);
	MUST(write(fd, file[i].bytes, file[i].size) == (ssize_t)file[i].size);
	MUST(lseek(fd, 0, SEEK_SET) == 0);
	return fd;
}

int mk_warn(const char *format, ...)
{
	(void)format;
	return MK_EXIT_REFUSED;
}

static void check_queue(void)
{
	struct check_disk_info disk = { .queue = CHECK_QUEUE_NO };
	struct paths paths = { .disk = &disk };
	char line[FILE_MAX + 8];

	(void)snprintf(line, sizeof(line), "queue %.*s", (int)file[0].size,
		       (const char *)file[0].bytes);
	on_path_line(&paths, line);
	MUST(disk.queue != CHECK_QUEUE_LIMITED || disk.queue_ms >= 1000);
	MUST(disk.queue == CHECK_QUEUE_LIMITED || disk.queue_ms == 0);
	read_scheduler(makedev(8, 0), disk.scheduler, sizeof(disk.scheduler));
	MUST(strnlen(disk.scheduler, sizeof(disk.scheduler)) < sizeof(disk.scheduler));
	MUST(!strpbrk(disk.scheduler, "]\n"));
}

static void check_watchdog(void)
{
	char error[WATCHDOG_ERROR_LEN] = "";
	const struct stat st = { .st_rdev = makedev(10, 130) };
	int rc = check_sys(&st, "/dev/watchdog", 10, error, sizeof(error));

	MUST(rc == 0 || rc == -EBUSY || rc == -ERANGE);
	MUST((rc == 0) == (error[0] == '\0'));
	MUST(fuzz_one_line(error));
}

static void check_use(void)
{
	char text[MK_USE_MAX] = "";

	MUST(!use_mounted(makedev(8, 1), text) || strnlen(text, sizeof(text)) < sizeof(text));
}

/* Fill file i from the input, up to the next NUL. The kernel's text files contain no NUL. */
static void file_take(struct fuzz *f, unsigned i)
{
	const uint8_t *end = f->left ? memchr(f->at, 0, f->left) : NULL;
	size_t n = end ? (size_t)(end - f->at) : f->left;
	struct fuzz part = { f->at, n };

	file[i].size = fuzz_bytes(&part, file[i].bytes, FILE_MAX);
	n += end != NULL;
	f->at += n;
	f->left -= n;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	for (unsigned i = 0; i < FILES; i++)
		file_take(&f, i);
	opened = 0;
	check_queue();
	opened = 0;
	check_watchdog();
	check_use();
	return 0;
}
