/* SPDX-License-Identifier: BSD-3-Clause */
/* Find what is mounted on a directory. See mounts.h. */
#include "mounts.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "discover_child.h"
#include "qd_format.h"

/* These lie on block devices, but show the major number 0. The source of any other such file system
 * is no device, even if it looks like one. */
#define ANONYMOUS_ON_DEVICES "btrfs lustre"

#define LOOKUP_LIMIT_MS 1000

/* ---- The table ---- */

/* Copy a field of the table, which ends at a space and has escapes such as "\040". The result is "" if
 * it does not fit. */
static void field_copy(char *ret, size_t size, const char *field)
{
	size_t length = 0;

	for (; *field && *field != ' ' && length < size; length++) {
		if (field[0] == '\\' && strspn(field + 1, "01234567") >= 3) {
			ret[length] = (char)strtol((char[]){ field[1], field[2], field[3], '\0' },
						   NULL, 8);
			field += 4;
		} else {
			ret[length] = *field++;
		}
	}
	ret[length < size ? length : 0] = '\0';
}

static bool is_same_directory(const char *mounted, const char *directory)
{
	const size_t length = strlen(mounted);

	return length > 0 && strncmp(mounted, directory, length) == 0 &&
	       directory[length + strspn(directory + length, "/")] == '\0';
}

/* Parse "ID PARENT MAJOR:MINOR ROOT DIRECTORY OPTIONS... - TYPE SOURCE OPTIONS". Return false unless
 * the line is about `directory`. */
static bool line_parse(const char *line, const char *directory, struct mount *ret)
{
	const char *type = strstr(line, " - ");
	unsigned major_id, minor_id;
	char mounted[PATH_MAX];
	size_t length;
	int at = 0;

	if (!type || sscanf(line, "%*s %*s %u:%u %*s %n", &major_id, &minor_id, &at) != 2)
		return false;
	field_copy(mounted, sizeof(mounted), line + at);
	type += strlen(" - ");
	length = strcspn(type, " ");
	if (!is_same_directory(mounted, directory) || !type[length])
		return false;
	ret->device = makedev(major_id, minor_id);
	ret->has_device = major_id != 0 || qd_text_is_one_of(type, length, ANONYMOUS_ON_DEVICES);
	field_copy(ret->source, sizeof(ret->source), type + length + 1);
	return true;
}

/* A later mount hides an earlier one. One without a device, such as an overlay, may still use it. */
static bool table_search(const char *table, const char *directory, struct mount *ret)
{
	FILE *file = fopen(table, "re");
	struct mount mount;
	bool found = false;
	char *line = NULL;
	size_t size = 0;

	if (!file)
		return false;
	while (getline(&line, &size, file) > 0) {
		if (!line_parse(line, directory, &mount))
			continue;
		if (!found || mount.has_device)
			*ret = mount;
		found = true;
	}
	free(line);
	(void)fclose(file); /* it was only read */
	return found;
}

/* ---- Symbolic links ---- */

/* One write of up to PATH_MAX bytes to a pipe is atomic. */
static void resolver_run(int fd, const void *directory)
{
	char lock[sizeof("ffffffff.lookup")], resolved[PATH_MAX];

	(void)snprintf(lock, sizeof(lock), "%08x.lookup", qd_text_digest(0, directory));
	child_lock(lock);
	if (realpath(directory, resolved) && write(fd, resolved, strlen(resolved)) < 0)
		_exit(1);
}

/* Get the canonical path of a directory. A child does that, because the way may lead through a file
 * system that hangs. Return false if there is no result. */
static bool directory_resolve(const char *directory, char ret_path[PATH_MAX])
{
	struct child_set children;
	ssize_t length = 0;

	if (child_set_open(&children) == 0 &&
	    child_set_spawn(&children, resolver_run, directory) == 0 &&
	    child_set_wait(&children, LOOKUP_LIMIT_MS) == 0)
		length = read(children.read_fd, ret_path, PATH_MAX - 1);
	child_set_close(&children);
	if (length <= 0)
		return false;
	ret_path[length] = '\0';
	return true;
}

bool mount_find(const char *table, const char *directory, struct mount *ret)
{
	char resolved[PATH_MAX];

	return table_search(table, directory, ret) ||
	       (directory_resolve(directory, resolved) && table_search(table, resolved, ret));
}
