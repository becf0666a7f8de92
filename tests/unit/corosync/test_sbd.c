/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of finding sbd's disks, and of reading the watchdog timeout from them (io/corosync/sbd.c). */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "io/corosync/cs.h"
#include "io/corosync/state.h"

#include "../test.h"

static const char *disks_in(const char *text)
{
	static char disks[CS_SBD_DISKS_LEN];

	return cs_sbd_disks(text, disks) ? disks : "none";
}

TEST(disks_are_found_in_every_form)
{
	assert_string_equal(disks_in(""), "none");
	assert_string_equal(disks_in("#SBD_DEVICE=/dev/a\n"), "none");
	assert_string_equal(disks_in("SBD_DEVICE= # such as /dev/a\n"), "none");
	assert_string_equal(disks_in("SBD_DEVICE=/dev/a\nSBD_DEVICE=\"\"\n"), "none");
	assert_string_equal(disks_in("SBD_DEVICE=/dev/a\nSBD_OPTS=\n"), "/dev/a");
	assert_string_equal(disks_in("export SBD_DEVICE=\"/dev/a;/dev/b\"\r\n"), "/dev/a;/dev/b");
}

/* Return the descriptor of a disk that begins as "sbd -1 SECONDS create" leaves it. */
static int disk_with(const char *magic, unsigned seconds)
{
	unsigned char header[20] = { [8] = 2, [9] = 255, [14] = 2 };
	const int fd = memfd_create("sbd", MFD_CLOEXEC);

	memcpy(header, magic, 8);
	header[18] = (unsigned char)(seconds >> 8);
	header[19] = (unsigned char)seconds;
	is(write(fd, header, sizeof(header)), sizeof(header));
	return fd;
}

/* Read these two disks, and close them. */
static uint32_t timeout_of(int first, int second)
{
	char disks[64];
	uint32_t ms;

	(void)snprintf(disks, sizeof(disks), "/proc/self/fd/%d; /proc/self/fd/%d", first, second);
	ms = cs_sbd_disks_read(disks);
	(void)close(first);
	(void)close(second);
	return ms;
}

TEST(timeout_comes_from_the_first_disk_with_a_header)
{
	is(timeout_of(disk_with("SBD_SBD_", 60), disk_with("SBD_SBD_", 5)), 60000);
	is(timeout_of(disk_with("whatever", 60), disk_with("SBD_SBD_", 5)), 5000);
	is(timeout_of(-1, disk_with("SBD_SBD_", 5)), 5000);
}

TEST(unknown_or_very_long_timeout_sets_no_limit)
{
	is(timeout_of(-1, disk_with("whatever", 5)), CS_SBD_NO_LIMIT);
	is(timeout_of(disk_with("SBD_SBD_", 257), -1), CS_SBD_NO_LIMIT);
}

TEST(disk_that_hangs_is_skipped)
{
	int silent[2];

	is(pipe(silent), 0);
	is(timeout_of(silent[0], disk_with("SBD_SBD_", 5)), 5000);
	(void)close(silent[1]);
}
