/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests that a starting daemon looks for the quorum disk that the configuration names. This file
 * includes identity.c to replace the two functions that would access this machine's files and disks.
 */
#define disk_identity_read unused_identity_read
#define disk_identity_find unused_identity_find
#include "io/disk/identity.c"
#undef disk_identity_read
#undef disk_identity_find

#include "../test.h"
#include "daemon/daemon.h"
#include "daemon/exit_status.h"
#include "daemon/startup.h"

static struct disk_identity_name wanted; /* what the daemon has searched for */

int disk_identity_read(const char *path, struct disk_identity *ret_known);
int disk_identity_find(const struct disk_identity *known, const struct disk_identity_name *name,
		       struct discover_list *ret_list);

int disk_identity_read(const char *path, struct disk_identity *ret_known)
{
	(void)path, (void)ret_known;
	return 0;
}

int disk_identity_find(const struct disk_identity *known, const struct disk_identity_name *name,
		       struct discover_list *ret_list)
{
	(void)known, (void)ret_list;
	wanted = *name;
	return -ENODEV;
}

TEST(search_uses_the_configured_label_device_and_uuid)
{
	static struct daemon d;

	strcpy(d.config.label, "lun");
	strcpy(d.config.device, "/dev/san");
	strcpy(d.config.uuid, "07000000-0000-0000-0000-000000000000");
	d.refused_start.since_s = 1; /* keeps the message off standard error */
	is(startup_open_disk(&d), EXIT_DEVICE);
	assert_string_equal(wanted.label, d.config.label);
	assert_string_equal(wanted.device, d.config.device);
	assert_string_equal(wanted.uuid, d.config.uuid);
}
