/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes device discovery with arbitrary contents of /proc/partitions and an arbitrary
 * device-mapper name. The list of candidates must not overflow, and each path must be under /dev.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* The file is included to reach its static function candidates_read(). */
#include "io/disk/discover.c"

static struct discover_roots roots = { .dev = "/dev", .sys = "sys" };
static char partitions_path[32];
static int partitions_fd = -1;

/* Create a fake sysfs, in which only device 1:1 has a device-mapper name, and a partition list. */
static void roots_make(void)
{
	MUST(system("mkdir -p sys/dev/block/1:1/dm") == 0);
	partitions_fd = memfd_create("partitions", MFD_CLOEXEC);
	MUST(partitions_fd >= 0);
	(void)snprintf(partitions_path, sizeof(partitions_path), "/proc/self/fd/%d", partitions_fd);
	roots.partitions = partitions_path;
}

static void file_set(int fd, const void *bytes, size_t size)
{
	MUST(ftruncate(fd, 0) == 0);
	MUST(pwrite(fd, bytes, size, 0) == (ssize_t)size);
}

static void mapper_name_set(const char *name)
{
	FILE *f = fopen("sys/dev/block/1:1/dm/name", "we");

	MUST(f);
	(void)fputs(name, f);
	MUST(fclose(f) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct candidates all = { .count = 0 };
	struct fuzz f = { data, size };
	char mapper[200];

	if (partitions_fd < 0)
		roots_make();
	fuzz_line(&f, mapper, sizeof(mapper));
	mapper_name_set(mapper);
	file_set(partitions_fd, f.at, f.left);
	MUST(candidates_read(&roots, false, &all) == 0);
	MUST(all.count <= all.capacity);
	for (unsigned i = 0; i < all.count; i++) {
		const char *path = all.device[i].path;

		MUST(strnlen(path, DISCOVER_PATH_MAX) < DISCOVER_PATH_MAX);
		MUST(strncmp(path, "/dev/", 5) == 0);
	}
	free(all.device);
	return 0;
}
