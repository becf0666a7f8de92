/* SPDX-License-Identifier: BSD-3-Clause */
/* Parses qdiskd's JSON status reply, and adds the problems that only a client can detect. */
#include "status_reply.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "daemon/status/server.h"

#define SHARED	   "/dev/shm"
#define SHARED_MIB 32u /* corosync and qdiskd need 24 MiB to start, and Pacemaker needs some more */

/* ---- Checks of local files, which qdiskd avoids because file I/O could hang ---- */

__attribute__((format(printf, 4, 5))) static void
problem_add(json_object *r, const char *name, const char *remedy, const char *format, ...)
{
	json_object *p = json_object_new_object();
	bool stops = !reply_bool(r, "corosync.quorate");
	char text[512];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* truncation is harmless */
	va_end(ap);
	(void)json_object_object_add(p, "level",
				     json_object_new_string(stops ? "critical" : "warning"));
	(void)json_object_object_add(p, "name", json_object_new_string(name));
	(void)json_object_object_add(p, "text", json_object_new_string(text));
	(void)json_object_object_add(p, "remedy", json_object_new_string(remedy));
	(void)json_object_array_add(reply_get(r, "problems"), p);
}

/*
 * Report a nearly full /dev/shm, which any user can cause. Running programs are not affected, but
 * no client of corosync can start.
 */
static void shared_memory_check(json_object *r)
{
	unsigned long long left;
	struct statvfs fs;

	if (statvfs(SHARED, &fs) != 0 || fs.f_blocks == 0) /* 0 blocks means no size limit */
		return;
	left = (unsigned long long)fs.f_bavail * fs.f_frsize >> 20;
	if (left < SHARED_MIB)
		problem_add(r, "shared-memory",
			    "free some space; 'ls -lS " SHARED "' lists the largest files",
			    "only %llu MiB are left in " SHARED
			    "; with less than %u MiB, corosync and qdiskd may fail to restart",
			    left, SHARED_MIB);
}

/* Report if the program or the configuration file has changed since qdiskd loaded it. */
static void files_check(json_object *r)
{
	const char *program = reply_string(r, "daemon.program"),
		   *file = reply_string(r, "daemon.file");
	struct stat st;

	if (*program == '/' && stat(program, &st) == 0 &&
	    (int64_t)st.st_ino != json_object_get_int64(reply_get(r, "daemon.inode")))
		problem_add(
			r, "old-program",
			"run 'systemctl restart qdiskd' while all nodes are running and have the disk",
			"qdiskd was upgraded, but the old version is still running");
	if (*file == '/' && !*reply_string(r, "config_rejected") && stat(file, &st) == 0 &&
	    st.st_mtime > reply_number(r, "daemon.read_s"))
		problem_add(r, "old-configuration", "run " STATUS_RELOAD_CLUSTER_CONF,
			    "%.100s has changed since qdiskd loaded it", file);
}

json_object *reply_parse(const char *text)
{
	json_object *r = json_tokener_parse(text);

	if (reply_number(r, "version") != 1 || !reply_get(r, "corosync") ||
	    !json_object_is_type(reply_get(r, "problems"), json_type_array)) {
		(void)json_object_put(r);
		return NULL;
	}
	if (!reply_number(r, "maintenance_s")) {
		shared_memory_check(r);
		files_check(r);
	}
	return r;
}

/* ---- Values ---- */

json_object *reply_get(json_object *o, const char *name)
{
	char part[32];

	for (size_t size; *name; name += size + (name[size] == '.')) {
		size = strcspn(name, ".");
		(void)snprintf(part, sizeof(part), "%.*s", (int)size, name);
		if (!json_object_object_get_ex(o, part, &o))
			return NULL;
	}
	return o;
}

static int64_t bounded(json_object *value)
{
	const int64_t most = INT64_C(1) << 53;
	int64_t n = json_object_get_int64(value);

	return n > most ? most : n < -most ? -most : n;
}

int64_t reply_number(json_object *o, const char *name)
{
	return bounded(reply_get(o, name));
}

int64_t reply_item(json_object *array, size_t index)
{
	return bounded(json_object_array_get_idx(array, index));
}

int64_t reply_factor(json_object *o, const char *name)
{
	int64_t n = reply_number(o, name);

	return n < 0 ? 0 : n > INT32_MAX ? INT32_MAX : n;
}

bool reply_bool(json_object *o, const char *name)
{
	return json_object_get_boolean(reply_get(o, name));
}

const char *reply_string(json_object *o, const char *name)
{
	json_object *value = reply_get(o, name);

	return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : "";
}

size_t reply_count(json_object *array)
{
	return json_object_is_type(array, json_type_array) ? json_object_array_length(array) : 0;
}

bool reply_has(json_object *array, int64_t number)
{
	for (size_t i = 0; i < reply_count(array); i++) {
		if (json_object_get_int64(json_object_array_get_idx(array, i)) == number)
			return true;
	}
	return false;
}
