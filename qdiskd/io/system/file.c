/* SPDX-License-Identifier: BSD-3-Clause */
/* Reading and atomic replacement of small files; see file.h. */
#include "file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/mman.h>
#include <unistd.h>

void fd_close(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd); /* nothing can be done about an error */
	*fd = -1;
}

bool file_read(char *ret_text, size_t size, const char *path, ...)
{
	char name[PATH_MAX];
	va_list ap;
	ssize_t n;
	int fd;

	va_start(ap, path);
	(void)vsnprintf(name, sizeof(name), path, ap); /* a truncated path fails to open */
	va_end(ap);
	fd = open(name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY); /* never blocks on a fifo */
	n = fd < 0 ? -1 : read(fd, ret_text, size - 1);
	fd_close(&fd);
	ret_text[n > 0 ? n - (ret_text[n - 1] == '\n') : 0] = '\0';
	return n >= 0;
}

static int open_and_sync(const char *path, int flags)
{
	int fd = open(path, flags | O_RDONLY | O_CLOEXEC | O_NONBLOCK, 0644);
	const int rc = fd < 0 || fsync(fd) < 0 ? -errno : 0;

	fd_close(&fd);
	return rc;
}

int file_create_durably(const char *path)
{
	char copy[PATH_MAX];
	const int n = snprintf(copy, sizeof(copy), "%s", path);
	int rc;

	if (n < 0 || (size_t)n >= sizeof(copy))
		return -ENAMETOOLONG;
	rc = open_and_sync(path, O_CREAT | O_NOFOLLOW);
	return rc == 0 ? open_and_sync(dirname(copy), O_DIRECTORY) : rc;
}

int file_replace(const char *path, mode_t mode, enum file_sync sync, const char *text, size_t size)
{
	char temp_path[PATH_MAX];
	int n = snprintf(temp_path, sizeof(temp_path), "%s.new", path), fd, rc = 0;

	if (n < 0 || (size_t)n >= sizeof(temp_path))
		return -ENAMETOOLONG;
	(void)unlink(temp_path); /* left by a writer that was interrupted */
	fd = open(temp_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	errno = ENOSPC; /* reported for a short write, which does not set errno */
	if (write(fd, text, size) != (ssize_t)size || fchmod(fd, mode) < 0 ||
	    (sync == FILE_SYNC && fsync(fd) < 0))
		rc = -errno;
	if (close(fd) < 0 && rc == 0)
		rc = -errno;
	if (rc == 0 && rename(temp_path, path) < 0)
		rc = -errno;
	if (rc < 0)
		(void)unlink(temp_path); /* best effort; rc has the original error */
	return rc;
}

/* Map the file's first word. A shorter file gets that word first, if there is room for it. */
static int word_map(int fd, _Atomic uint64_t **ret_word)
{
	const uint64_t zero = 0;
	uint64_t word;
	const ssize_t size = pread(fd, &word, sizeof(word), 0);
	void *map = NULL;

	if (size < 0)
		return -errno;
	if (size == sizeof(word) || pwrite(fd, &zero, sizeof(zero), 0) == sizeof(zero))
		map = mmap(NULL, sizeof(word), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (map == MAP_FAILED)
		return -errno;
	*ret_word = map;
	return 0;
}

int file_map_word(const char *path, _Atomic uint64_t **ret_word)
{
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	int rc;

	if (fd < 0)
		return -errno;
	rc = word_map(fd, ret_word);
	fd_close(&fd); /* the mapping stays valid */
	return rc;
}

void file_unmap_word(_Atomic uint64_t **word)
{
	if (*word)
		(void)munmap((void *)*word, sizeof(**word)); /* cannot fail for a valid mapping */
	*word = NULL;
}
