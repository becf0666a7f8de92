/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the watchdog timeout of a running sbd, in its environment file or on its disk. See cs.h. */
#include <endian.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "cs.h"
#include "state.h"
#include "io/system/child.h"
#include "io/system/file.h"

#define SBD_FILE_BYTES 16384
#define SBD_READ_MS    1000 /* for each disk */
#define SBD_KILL_MS    100

/* The child reports the timeout in seconds as its exit status. This one also stands for more. */
#define SBD_LONGEST_S 255u

/* The start of sbd's disk. The numbers are big-endian. */
struct sbd_header {
	char magic[8];
	uint8_t version, slots, padding[2];
	uint32_t sector_size, watchdog_s;
};

/* Read sbd's environment file, or "" if it has none. Return false if sbd is not running. */
static bool settings_read(char ret_text[SBD_FILE_BYTES])
{
	if (access("/run/sbd.pid", F_OK) < 0)
		return false;
	if (!file_read(ret_text, SBD_FILE_BYTES, "/etc/default/sbd") &&
	    !file_read(ret_text, SBD_FILE_BYTES, "/etc/sysconfig/sbd"))
		ret_text[0] = '\0';
	return true;
}

/* Return the timeout in seconds, or 0 if the disk has no header of sbd. The process exits afterward. */
static uint32_t header_read(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
	struct sbd_header header;

	if (fd < 0 || read(fd, &header, sizeof(header)) != sizeof(header) ||
	    memcmp(header.magic, "SBD_SBD_", sizeof(header.magic)) != 0)
		return 0;
	return be32toh(header.watchdog_s);
}

uint32_t cs_sbd_disks_read(char *disks)
{
	for (const char *path; (path = strsep(&disks, "; \t"));) {
		struct child c;
		const pid_t pid = path[0] ? child_fork(&c) : -1;
		int seconds;

		if (pid == 0) {
			const uint32_t watchdog_s = header_read(path);

			_exit((int)MIN(watchdog_s, SBD_LONGEST_S));
		}
		if (pid < 0)
			continue;
		seconds = child_wait(&c, SBD_READ_MS);
		child_kill(&c, SBD_KILL_MS);
		if (seconds > 0)
			return seconds == SBD_LONGEST_S ? CS_SBD_NO_LIMIT
							: 1000 * (uint32_t)seconds;
	}
	return CS_SBD_NO_LIMIT;
}

uint32_t cs_sbd_read(bool read_disks)
{
	char text[SBD_FILE_BYTES], disks[CS_SBD_DISKS_LEN];
	uint32_t ms;

	if (!settings_read(text))
		return 0;
	if (cs_sbd_disks(text, disks))
		return read_disks ? cs_sbd_disks_read(disks) : CS_SBD_NO_LIMIT;
	ms = cs_sbd_timeout(text);
	return ms ? ms : cs_sbd_timeout("");
}
