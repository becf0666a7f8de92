/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how the mount of a quorum disk file is classified. */
#include "../test.h"

#include "io/disk/nfs.h"

#define MOUNT "71 25 0:52 / /mnt/a\\040-\\040b rw,relatime shared:9 - "

static void verdict_is(const char *line, enum nfs_verdict expected)
{
	assert_int_equal(nfs_mount_parse(line).verdict, expected);
}

CASE(hard_nfs3_is_usable, NULL, verdict_is(MOUNT "nfs nas:/q rw,vers=3,hard\n", NFS_USABLE))
CASE(softreval_is_usable, NULL, verdict_is(MOUNT "nfs4 nas:/q rw,softreval,hard", NFS_USABLE))
CASE(soft_is_refused, NULL, verdict_is(MOUNT "nfs nas:/hard rw,soft,fsc=hard", NFS_SOFT))
CASE(softerr_is_refused, NULL, verdict_is(MOUNT "nfs4 nas:/q rw,softerr", NFS_SOFT))
CASE(smb_is_refused, NULL, verdict_is(MOUNT "smb3 //nas/q rw,hard", NFS_SMB))
CASE(fuse_is_refused, NULL, verdict_is(MOUNT "fuse.nfs nas:/q rw,hard", NFS_NOT_MOUNTED))
CASE(truncated_line_is_refused, NULL, verdict_is(MOUNT "nfs", NFS_NOT_MOUNTED))

TEST(missing_block_device_is_not_taken_for_a_file)
{
	assert_int_equal(nfs_mount_of("/dev/mapper/missing").verdict, NFS_NOT_A_FILE);
}
