/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of how a node picks the cluster's quorum disk among all disks with the configured label,
 * and of the file in which it remembers that disk's identity.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "../test.h"

#include "io/disk/identity.h"

static const struct disk_identity_name alpha = { .label = "alpha",
						 .device = "",
						 .cluster = "prod" };

static struct discover_list list; /* large */

/*
 * Add a disk to the discovery results. `uuid` is the first byte of its UUID, or 0 for a label
 * written by CMAN's mkqdisk, which has no UUID.
 */
static struct qd_label *find(const char *path, uint8_t uuid, const char *wwid)
{
	struct discover_disk *disk = &list.disk[list.count++];

	*disk = (struct discover_disk){ .probe = { .label = { .created_s = 1,
							      .host = "n1",
							      .name = "alpha",
							      .sector_size = 512,
							      .capacity = uuid != 0 ? 64 : 0,
							      .has_ext = uuid != 0,
							      .uuid = { uuid } } } };
	(void)snprintf(disk->path, sizeof(disk->path), "%s", path);
	(void)snprintf(disk->wwid, sizeof(disk->wwid), "%s", wwid);
	return &disk->probe.label;
}

static void clear(void)
{
	memset(&list, 0, sizeof(list));
}

/* Return the identity that the node remembers after it has used such a disk. */
static struct disk_identity used(uint8_t uuid, const char *wwid)
{
	struct disk_identity known;

	(void)find("/dev/before", uuid, wwid);
	known = disk_identity_from_disk(&list.disk[0], &alpha);
	list.count = 0;
	return known;
}

static void assert_chosen(const struct disk_identity *known, const char *path, unsigned others)
{
	assert_int_equal(disk_identity_choose(known, &alpha, &list), 0);
	assert_string_equal(list.disk[0].path, path);
	assert_int_equal(list.count, 1);
	assert_int_equal(list.others, others);
}

static void assert_rejected(const struct disk_identity *known, int error, const char *expected)
{
	char text[DISCOVER_REASON_MAX];

	assert_int_equal(disk_identity_choose(known, &alpha, &list), error);
	disk_identity_explain(error, known, &alpha, &list, text, sizeof(text));
	if (!strstr(text, expected))
		fail_msg("'%s' does not say '%s'", text, expected);
}

/* ---- Other disks with the same label, such as that of a guest cluster ---- */

TEST(remembered_disk_is_chosen_over_others_with_the_same_label, clear)
{
	const struct disk_identity known = used(7, "");
	char text[DISCOVER_REASON_MAX];

	(void)find("/dev/guest", 0, "");
	(void)find("/dev/other", 8, "");
	(void)find("/dev/san", 7, "");
	assert_chosen(&known, "/dev/san", 2);
	assert_true(disk_identity_others(&list, text, sizeof(text)));
	has(text, "/dev/guest (no UUID, created by 'n1')");
	has(text, "/dev/other (UUID 08000000-0000");
}

TEST(unknown_disk_is_rejected_with_the_expected_uuid_and_a_remedy, clear)
{
	const struct disk_identity known = used(7, "");

	(void)find("/dev/guest", 0, "");
	assert_rejected(&known, -ESTALE, "/dev/guest (no UUID, created by 'n1')");
	assert_rejected(&known, -ESTALE, "UUID 07000000-0000-0000-0000-000000000000");
	assert_rejected(&known, -ESTALE, "rm /var/lib/qdisk/disk");
}

TEST(remembered_cman_disk_is_distinguished_by_its_creation_time, clear)
{
	const struct disk_identity known = used(0, "");

	find("/dev/guest", 0, "")->created_s = 2;
	assert_rejected(&known, -ESTALE, "/dev/guest");
	(void)find("/dev/san", 0, "");
	assert_chosen(&known, "/dev/san", 1);
}

TEST(node_without_a_remembered_disk_accepts_one_candidate_but_not_two, clear)
{
	const struct disk_identity none = { .name = "" };

	(void)find("/dev/san", 7, "");
	assert_chosen(&none, "/dev/san", 0);
	(void)find("/dev/guest", 0, "");
	assert_rejected(&none, -ENOTUNIQ, "is on 2 devices");
}

TEST(disk_of_another_cluster_is_not_chosen, clear)
{
	const struct disk_identity none = { .name = "" };

	(void)snprintf(find("/dev/test", 8, "")->cluster, QD_NAME_LEN, "test");
	(void)snprintf(find("/dev/san", 7, "")->cluster, QD_NAME_LEN, "prod");
	assert_chosen(&none, "/dev/san", 1);
}

/* ---- Deliberate replacement of the disk ---- */

TEST(replacement_disk_is_chosen_even_if_the_remembered_disk_is_present, clear)
{
	const struct disk_identity known = used(7, "");

	find("/dev/new", 8, "")->replaces[0][0] = 7;
	assert_chosen(&known, "/dev/new", 0);
	(void)find("/dev/old", 7, "");
	assert_chosen(&known, "/dev/new", 1);
}

TEST(replacement_of_a_cman_disk_is_chosen, clear)
{
	const struct disk_identity known = used(0, "");

	memcpy(find("/dev/new", 8, "")->replaces[0], known.identity, QD_UUID_LEN);
	assert_chosen(&known, "/dev/new", 0);
}

TEST(replacement_disk_is_chosen_by_a_node_that_missed_one_replacement, clear)
{
	const struct disk_identity known = used(7, "");
	struct qd_label *third = find("/dev/third", 9, "");

	third->replaces[0][0] = 8;
	third->replaces[1][0] = 7;
	assert_chosen(&known, "/dev/third", 0);
}

TEST(remembered_disk_is_ignored_if_the_configuration_names_another, clear)
{
	const struct disk_identity_name beta = { .label = "beta", .device = "", .cluster = "prod" },
					device = { .label = "",
						   .device = "/dev/new",
						   .cluster = "prod" },
					moved = { .label = "alpha",
						  .device = "",
						  .cluster = "test" };
	const struct disk_identity known = used(7, "");

	(void)find("/dev/new", 8, "");
	assert_int_equal(disk_identity_choose(&known, &alpha, &list), -ESTALE);
	assert_int_equal(disk_identity_choose(&known, &beta, &list), 0);
	assert_int_equal(disk_identity_choose(&known, &device, &list), 0);
	assert_int_equal(disk_identity_choose(&known, &moved, &list), 0);
}

TEST(configured_uuid_decides_if_no_disk_is_remembered, clear)
{
	const struct disk_identity_name name = { .label = "alpha",
						 .device = "",
						 .cluster = "prod",
						 .uuid = "07000000-0000-0000-0000-000000000000" };
	const struct disk_identity none = { .name = "" }, later = used(8, "");
	char text[DISCOVER_REASON_MAX];

	(void)find("/dev/guest", 8, "");
	assert_int_equal(disk_identity_choose(&later, &name, &list), 0);
	assert_int_equal(disk_identity_choose(&none, &name, &list), -ESTALE);
	disk_identity_explain(-ESTALE, &none, &name, &list, text, sizeof(text));
	assert_non_null(strstr(text, "the configuration specifies UUID 07000000-"));
	find("/dev/next", 9, "")->replaces[0][0] = 7;
	assert_int_equal(disk_identity_choose(&none, &name, &list), 0);
	assert_string_equal(list.disk[0].path, "/dev/next");
}

/* The order matters, because mkqdisk copies only the first entries into the next label. */
TEST(configured_uuid_is_remembered_first_among_the_replaced, clear)
{
	const struct disk_identity_name name = { .label = "alpha",
						 .device = "",
						 .cluster = "prod",
						 .uuid = "07000000-0000-0000-0000-000000000000" };
	struct qd_label *label = find("/dev/fifth", 11, "");
	struct disk_identity known;

	for (uint8_t i = 0; i < QD_REPLACES_MAX; i++)
		label->replaces[i][0] = (uint8_t)(10 - i);
	known = disk_identity_from_disk(&list.disk[0], &name);
	assert_int_equal(known.replaces[0][0], 7);
	assert_int_equal(known.replaces[1][0], 10);
	assert_int_equal(known.replaces[QD_REPLACES_MAX - 1][0], 8);
}

/* ---- Copies ---- */

TEST(snapshot_is_distinguished_from_the_disk_by_its_wwid, clear)
{
	const struct disk_identity known = used(7, "0:naa.1");

	(void)find("/dev/snapshot", 7, "0:naa.2");
	assert_rejected(&known, -EEXIST, "which is a copy, such as a snapshot");
	assert_rejected(&known, -EEXIST, "WWID naa.1");
	(void)find("/dev/san", 7, "0:naa.1");
	assert_chosen(&known, "/dev/san", 1);
}

TEST(indistinguishable_disks_are_reported_as_copies, clear)
{
	const struct disk_identity known = used(7, ""), none = { .name = "" };

	(void)find("/dev/a", 7, "0:naa.1");
	(void)find("/dev/b", 7, "0:naa.2");
	assert_rejected(&none, -EEXIST, "one is a copy, such as a snapshot. Unmap the copy");
	assert_rejected(&known, -EEXIST, "one is a copy, such as a snapshot. Unmap the copy");
}

TEST(disks_with_the_same_wwid_are_reported_as_paths_of_one_lun, clear)
{
	const struct disk_identity known = used(7, "0:naa.1");

	(void)find("/dev/a", 7, "0:naa.1");
	(void)find("/dev/b", 7, "0:naa.1");
	assert_rejected(&known, -EMLINK,
			"is on 2 paths of one LUN: /dev/a, /dev/b; use the multipath device");
}

/* ---- The identity file ---- */

static char file[64];

static void directory_remove(void)
{
	(void)unlink(file);
	*strrchr(file, '/') = '\0';
	assert_int_equal(rmdir(file), 0); /* nothing else is left there */
}

static void directory_make(void)
{
	test_after(directory_remove);
	(void)snprintf(file, sizeof(file), "/tmp/test_known.XXXXXX");
	assert_false(!mkdtemp(file));
	(void)snprintf(file + strlen(file), sizeof(file) - strlen(file), "/disk");
	clear();
}

TEST(identity_file_round_trips_and_is_private, directory_make)
{
	struct disk_identity known = used(7, "t10.ATA     a disk "), back;
	struct stat st;

	known.replaces[0][3] = 0xab;
	assert_int_equal(disk_identity_write(file, FILE_SYNC, &known), 0);
	assert_int_equal(disk_identity_read(file, &back), 0);
	assert_memory_equal(&back, &known, sizeof(back));
	assert_int_equal(stat(file, &st), 0);
	/* The file is private: with the UUID, an attacker could forge a replacement label. */
	assert_int_equal(st.st_mode & 0777, 0600);
}

TEST(identity_file_yields_no_disk_if_missing_or_damaged, directory_make)
{
	static const char *const damaged[] = {
		"",
		"\n",
		"name label=alpha\n",
		"name label=alpha\nuuid 07\n",
		"name label=alpha\nuuid\n",
		"name label=alpha\nuuid 0700000000000000000000000000000g\n",
		"uuid 07000000-0000-0000-0000-000000000000\n",
		"name label=alpha\nuuid 07000000-0000-0000-0000-000000000000\nlabel 512 alpha\n",
	};
	struct disk_identity back;

	assert_int_equal(disk_identity_read(file, &back), 0);
	assert_string_equal(back.name, "");
	for (unsigned i = 0; i < sizeof(damaged) / sizeof(damaged[0]); i++) {
		FILE *f = fopen(file, "w");

		assert_non_null(f);
		assert_true(fputs(damaged[i], f) >= 0);
		assert_int_equal(fclose(f), 0);
		assert_int_equal(disk_identity_read(file, &back), -EBADMSG);
		assert_string_equal(back.name, "");
	}
}

/* ---- Starting without the disk ---- */

TEST(label_is_rebuilt_only_for_the_remembered_name_and_cluster, clear)
{
	struct disk_identity known = used(7, "0:lun");
	struct disk_identity_name other = alpha;
	struct qd_label label;

	assert_true(disk_identity_label(&known, &alpha, &label));
	assert_true(qd_label_same_disk(&label, find("/dev/sdb", 7, "0:lun")));
	assert_string_equal(label.name, "alpha");
	assert_int_equal(label.sector_size, 512);
	assert_int_equal(qd_label_capacity(&label), 64);
	other.label = "alpah";
	assert_false(disk_identity_label(&known, &other, &label));
	other = alpha;
	other.cluster = "test";
	assert_false(disk_identity_label(&known, &other, &label));
	other.cluster = "";
	assert_false(disk_identity_label(&known, &other, &label));
	known.capacity = 65;
	assert_false(disk_identity_label(&known, &alpha, &label));
}

TEST(rebuilt_label_of_cman_has_no_uuid, clear)
{
	const struct disk_identity known = used(0, "0:lun");
	struct qd_label label;

	assert_true(disk_identity_label(&known, &alpha, &label));
	assert_memory_equal(label.uuid, qd_no_uuid, QD_UUID_LEN);
	assert_int_equal(qd_label_capacity(&label), QD_NODE_MAX_CMAN);
}

TEST(truncated_identity_file_never_yields_a_label, directory_make)
{
	struct disk_identity known = used(7, "0:lun"), back;
	struct qd_label label;
	struct stat st;

	assert_int_equal(disk_identity_write(file, FILE_NO_SYNC, &known), 0);
	assert_int_equal(stat(file, &st), 0);
	for (off_t size = st.st_size; size >= 0; size--) {
		assert_int_equal(truncate(file, size), 0);
		(void)disk_identity_read(file, &back);
		assert_int_equal(disk_identity_label(&back, &alpha, &label), size == st.st_size);
	}
}

/* Such a name would damage the file, and the node would forget its disk. */
TEST(label_with_a_newline_is_not_remembered, directory_make)
{
	struct disk_identity known, back;

	find("/dev/sdb", 7, "0:lun")->name[2] = '\n';
	known = disk_identity_from_disk(&list.disk[list.count - 1], &alpha);
	assert_int_equal(disk_identity_write(file, FILE_NO_SYNC, &known), 0);
	assert_int_equal(disk_identity_read(file, &back), 0);
	assert_string_equal(back.label, "");
}

TEST(only_a_missing_or_failing_disk_is_unreachable, clear)
{
	static const struct {
		int search, probe;
		bool unreachable;
	} rows[] = {
		{ -ENODEV, 0, true },	{ 0, -ENOENT, true },	 { 0, -ETIMEDOUT, true },
		{ 0, -EIO, true },	{ 0, -ESTALE, true },	 { 0, 0, false },
		{ 0, -ENOTBLK, false }, { 0, -EACCES, false },	 { -ESTALE, 0, false },
		{ -EEXIST, 0, false },	{ -ENOTUNIQ, 0, false }, { -EMLINK, 0, false },
	};
	const struct disk_identity known = used(7, "");

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		list.disk[0].probe.error = rows[i].probe;
		assert_int_equal(disk_identity_unreachable(rows[i].search, &known, &list),
				 rows[i].unreachable);
	}
}

/* ---- Files on NFS ---- */

TEST(copy_of_file_is_rejected_even_under_another_configured_name, clear)
{
	struct disk_identity known = used(7, "0:inode 12 on nas:/q");
	struct qd_label *label = find("/mnt/nas/copy", 7, "0:inode 13 on nas:/q");

	(void)snprintf(known.name, sizeof(known.name), "device=/mnt/nas/original");
	list.disk[0].probe.inode = 13;
	assert_rejected(&known, -EEXIST, "is a copy or a restored snapshot");
	assert_rejected(&known, -EEXIST, "expected inode 12 on nas:/q");
	label->uuid[0] = 8; /* relabeled */
	assert_chosen(&known, "/mnt/nas/copy", 0);
}
