// SPDX-License-Identifier: BSD-3-Clause
/*
 * A preloaded library for kernels without NFS. To the programs of qdisk, a FUSE mount whose source ends
 * in "nas:/quorum" appears as a hard NFS mount. Other programs are not affected.
 */
#undef _FORTIFY_SOURCE /* it would define the same function */
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Return a copy of the table of mounts in which the type of each share is changed. */
static FILE *mounts_disguise(FILE *mounts)
{
	FILE *copy = fmemopen(NULL, 1 << 18, "w+");
	char line[8192];

	if (!copy)
		abort();
	while (fgets(line, sizeof(line), mounts)) {
		const char *at = strstr(line, " - fuse ");

		if (at && strstr(at, "nas:/quorum "))
			fprintf(copy, "%.*s - nfs4 nas:/quorum rw,hard\n", (int)(at - line), line);
		else
			fputs(line, copy);
	}
	(void)fclose(mounts); /* read only */
	rewind(copy);
	return copy;
}

/* systemd's helper, which sets up the sandbox of qdiskd, calls itself "(qdiskd)". */
static bool is_qdisk_program(void)
{
	const char *name = program_invocation_short_name;

	return name[0] != '(' && strstr(name, "qdisk");
}

static FILE *file_open(const char *function, const char *path, const char *mode)
{
	FILE *(*real)(const char *, const char *), *file;

	*(void **)&real = dlsym(RTLD_NEXT, function);
	file = real(path, mode);
	if (file && strcmp(path, "/proc/self/mountinfo") == 0 && is_qdisk_program())
		return mounts_disguise(file);
	return file;
}

FILE *fopen(const char *path, const char *mode)
{
	return file_open("fopen", path, mode);
}

FILE *fopen64(const char *path, const char *mode)
{
	return file_open("fopen64", path, mode);
}
