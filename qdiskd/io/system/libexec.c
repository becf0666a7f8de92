/* SPDX-License-Identifier: BSD-3-Clause */
/* The location of the helper programs; see libexec.h. */
#include "libexec.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A directory that contains this helper is assumed to contain all of them. */
#define MARKER_PROGRAM "qdisk-readconf"

/* Build the path DIR/NAME. Returns false if it is too long. */
static bool join(char ret_path[QD_PATH_LEN], const char *dir, size_t dir_length, const char *name)
{
	int n = snprintf(ret_path, QD_PATH_LEN, "%.*s/%s", (int)dir_length, dir, name);

	return n > 0 && n < QD_PATH_LEN;
}

/* Find the directory of the helper programs. */
static bool helpers_find(char ret_dir[QD_PATH_LEN])
{
	char self[QD_PATH_LEN], reader[QD_PATH_LEN];
	ssize_t n = readlink("/proc/self/exe", self, sizeof(self));

	while (n > 0 && self[n - 1] != '/')
		n--;
	if (n > 1 && join(reader, self, (size_t)n - 1, MARKER_PROGRAM) && access(reader, X_OK) == 0)
		return snprintf(ret_dir, QD_PATH_LEN, "%.*s", (int)n - 1, self) > 0;
	return snprintf(ret_dir, QD_PATH_LEN, "%s", QD_LIBEXECDIR) > 0;
}

bool libexec_path(const char *name, char ret_path[QD_PATH_LEN])
{
	const char *dir = secure_getenv("QDISK_LIBEXECDIR");
	static char found[QD_PATH_LEN];

	if (dir && dir[0] == '/')
		return join(ret_path, dir, strnlen(dir, QD_PATH_LEN), name);
	return (found[0] || helpers_find(found)) && join(ret_path, found, strlen(found), name);
}
