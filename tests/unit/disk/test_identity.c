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

#include "disk/identity.h"

static const struct known_name alpha = { .label = "alpha", .device = "", .cluster = "prod" };

static struct discover_list list; /* large */

/*
 * Add a disk to the discovery results. `uuid` is the first byte of its UUID, or 0 for a label
 * written by CMAN's mkqdisk, which has no UUID.
 */
static struct qd_label *find(const char *path, uint8_t uuid, const char *wwid)
{
	struct discover_lun *lun = &list.lun[list.count++];

	*lun = (struct discover_lun){ .probe = { .label = { .created_s = 1,
							    .host = "n1",
							    .name = "alpha",
							    .has_ext = uuid != 0,
							    .uuid = { uuid } } } };
	(void)snprintf(lun->path, sizeof(lun->path), "%s", path);
	(void)snprintf(lun->wwid, sizeof(lun->wwid), "%s", wwid);
	return &lun->probe.label;
}

static void clear(void) { memset(&list, 0, sizeof(list)); }

/* Return the identity that the node remembers after it has used such a disk. */
static struct known_disk used(uint8_t uuid, const char *wwid)
{
	struct known_disk known;

	(void)find("/dev/before", uuid, wwid);
	known = known_of(&list.lun[0], &alpha);
	list.count = 0;
	return known;
}

static void assert_taken(const struct known_disk *known, const char *path, unsigned others)
{
	assert_int_equal(known_choose(known, &alpha, &list), 0);
	assert_string_equal(list.lun[0].path, path);
	assert_int_equal(list.count, 1);
	assert_int_equal(list.others, others);
}

static void assert_refused(const struct known_disk *known, int error, const char *says)
{
	char text[DISCOVER_WHY_MAX];

	assert_int_equal(known_choose(known, &alpha, &list), error);
	known_explain(error, known, &alpha, &list, text, sizeof(text));
	if (!strstr(text, says))
		fail_msg("'%s' does not say '%s'", text, says);
}

/* ---- Other disks with the same label, such as that of a guest cluster ---- */

TEST(guests_disk_beside_the_clusters_is_not_taken, clear)
{
	const struct known_disk known = used(7, "");
	char text[DISCOVER_WHY_MAX];

	(void)find("/dev/guest", 0, "");
	(void)find("/dev/other", 8, "");
	(void)find("/dev/san", 7, "");
	assert_taken(&known, "/dev/san", 2);
	assert_true(known_others(&list, text, sizeof(text)));
	has(text, "/dev/guest (no UUID, made by 'n1')");
	has(text, "/dev/other (UUID 08000000-0000");
}

TEST(guests_disk_alone_is_refused_with_the_one_expected_and_the_command, clear)
{
	const struct known_disk known = used(7, "");

	(void)find("/dev/guest", 0, "");
	assert_refused(&known, -ESTALE, "/dev/guest (no UUID, made by 'n1')");
	assert_refused(&known, -ESTALE, "UUID 07000000-0000-0000-0000-000000000000");
	assert_refused(&known, -ESTALE, "rm /var/lib/qdisk/disk");
}

TEST(guests_disk_is_none_for_a_node_that_knows_a_legacy_disk, clear)
{
	const struct known_disk known = used(0, "");

	find("/dev/guest", 0, "")->created_s = 2;
	assert_refused(&known, -ESTALE, "/dev/guest");
	(void)find("/dev/san", 0, "");
	assert_taken(&known, "/dev/san", 1);
}

TEST(node_that_knows_none_takes_the_only_one_and_no_one_of_two, clear)
{
	const struct known_disk none = { .name = "" };

	(void)find("/dev/san", 7, "");
	assert_taken(&none, "/dev/san", 0);
	(void)find("/dev/guest", 0, "");
	assert_refused(&none, -ENOTUNIQ, "is on 2 devices");
}

TEST(disk_of_another_cluster_is_left_to_it, clear)
{
	const struct known_disk none = { .name = "" };

	(void)snprintf(find("/dev/test", 8, "")->cluster, QD_NAME_LEN, "test");
	(void)snprintf(find("/dev/san", 7, "")->cluster, QD_NAME_LEN, "prod");
	assert_taken(&none, "/dev/san", 1);
}

/* ---- Deliberate replacement of the disk ---- */

TEST(disk_that_replaces_the_remembered_one_is_taken_also_beside_it, clear)
{
	const struct known_disk known = used(7, "");

	find("/dev/new", 8, "")->replaces[0][0] = 7;
	assert_taken(&known, "/dev/new", 0);
	(void)find("/dev/old", 7, "");
	assert_taken(&known, "/dev/new", 1);
}

TEST(disk_that_replaces_a_legacy_one_is_taken, clear)
{
	const struct known_disk known = used(0, "");

	memcpy(find("/dev/new", 8, "")->replaces[0], known.identity, QD_UUID_LEN);
	assert_taken(&known, "/dev/new", 0);
}

TEST(node_that_was_off_takes_the_second_disk_after_the_one_that_it_knows, clear)
{
	const struct known_disk known = used(7, "");
	struct qd_label *third = find("/dev/third", 9, "");

	third->replaces[0][0] = 8;
	third->replaces[1][0] = 7;
	assert_taken(&known, "/dev/third", 0);
}

TEST(configuration_that_names_another_disk_is_an_order, clear)
{
	const struct known_name beta = { .label = "beta", .device = "", .cluster = "prod" },
				device = { .label = "", .device = "/dev/new", .cluster = "prod" },
				moved = { .label = "alpha", .device = "", .cluster = "test" };
	const struct known_disk known = used(7, "");

	(void)find("/dev/new", 8, "");
	assert_int_equal(known_choose(&known, &alpha, &list), -ESTALE);
	assert_int_equal(known_choose(&known, &beta, &list), 0);
	assert_int_equal(known_choose(&known, &device, &list), 0);
	assert_int_equal(known_choose(&known, &moved, &list), 0);
}

TEST(node_that_remembers_no_disk_goes_by_the_configured_uuid, clear)
{
	const struct known_name name = { .label = "alpha", .device = "", .cluster = "prod",
					 .uuid = "07000000-0000-0000-0000-000000000000" };
	const struct known_disk none = { .name = "" }, later = used(8, "");
	char text[DISCOVER_WHY_MAX];

	(void)find("/dev/guest", 8, "");
	assert_int_equal(known_choose(&later, &name, &list), 0);
	assert_int_equal(known_choose(&none, &name, &list), -ESTALE);
	known_explain(-ESTALE, &none, &name, &list, text, sizeof(text));
	assert_non_null(strstr(text, "the configuration names UUID 07000000-"));
	find("/dev/next", 9, "")->replaces[0][0] = 7;
	assert_int_equal(known_choose(&none, &name, &list), 0);
	assert_string_equal(list.lun[0].path, "/dev/next");
}

/* The order matters, because mkqdisk copies only the first entries into the next label. */
TEST(configured_uuid_is_remembered_first_among_the_replaced, clear)
{
	const struct known_name name = { .label = "alpha", .device = "", .cluster = "prod",
					 .uuid = "07000000-0000-0000-0000-000000000000" };
	struct qd_label *label = find("/dev/fifth", 11, "");
	struct known_disk known;

	for (uint8_t i = 0; i < QD_REPLACES_MAX; i++)
		label->replaces[i][0] = (uint8_t)(10 - i);
	known = known_of(&list.lun[0], &name);
	assert_int_equal(known.replaces[0][0], 7);
	assert_int_equal(known.replaces[1][0], 10);
	assert_int_equal(known.replaces[QD_REPLACES_MAX - 1][0], 8);
}

/* ---- Copies ---- */

TEST(snapshot_is_told_from_the_disk_by_the_wwid, clear)
{
	const struct known_disk known = used(7, "0:naa.1");

	(void)find("/dev/snapshot", 7, "0:naa.2");
	assert_refused(&known, -EEXIST, "that is a copy, as a snapshot is");
	assert_refused(&known, -EEXIST, "WWID naa.1");
	(void)find("/dev/san", 7, "0:naa.1");
	assert_taken(&known, "/dev/san", 1);
}

TEST(copies_that_nothing_tells_apart_are_called_so, clear)
{
	const struct known_disk known = used(7, ""), none = { .name = "" };

	(void)find("/dev/a", 7, "0:naa.1");
	(void)find("/dev/b", 7, "0:naa.2");
	assert_refused(&none, -EEXIST, "one is a copy, as a snapshot is: unmap that");
	assert_refused(&known, -EEXIST, "one is a copy, as a snapshot is: unmap that");
}

TEST(paths_of_one_lun_are_called_so, clear)
{
	const struct known_disk known = used(7, "0:naa.1");

	(void)find("/dev/a", 7, "0:naa.1");
	(void)find("/dev/b", 7, "0:naa.1");
	assert_refused(&known, -EMLINK, "is on 2 paths of one LUN: /dev/a, /dev/b; use the multipath device");
}

/* ---- The identity file ---- */

static char file[64];

static void folder_remove(void)
{
	(void)unlink(file);
	*strrchr(file, '/') = '\0';
	assert_int_equal(rmdir(file), 0); /* nothing else is left there */
}

static void folder_make(void)
{
	test_after(folder_remove);
	(void)snprintf(file, sizeof(file), "/tmp/test_known.XXXXXX");
	assert_false(!mkdtemp(file));
	(void)snprintf(file + strlen(file), sizeof(file) - strlen(file), "/disk");
	clear();
}

TEST(file_says_what_was_written, folder_make)
{
	struct known_disk known = used(7, "t10.ATA     a disk "), back;
	struct stat st;

	known.replaces[0][3] = 0xab;
	assert_int_equal(known_write(file, &known), 0);
	assert_int_equal(known_read(file, &back), 0);
	assert_memory_equal(&back, &known, sizeof(back));
	assert_int_equal(stat(file, &st), 0);
	/* The file is private: with the UUID, an attacker could forge a replacement label. */
	assert_int_equal(st.st_mode & 0777, 0600);
}

TEST(file_that_is_missing_or_damaged_remembers_nothing, folder_make)
{
	static const char *const damaged[] = {
		"",
		"\n",
		"name label=alpha\n",
		"name label=alpha\nuuid 07\n",
		"name label=alpha\nuuid\n",
		"name label=alpha\nuuid 0700000000000000000000000000000g\n",
		"uuid 07000000-0000-0000-0000-000000000000\n",
	};
	struct known_disk back;

	assert_int_equal(known_read(file, &back), 0);
	assert_string_equal(back.name, "");
	for (unsigned i = 0; i < sizeof(damaged) / sizeof(damaged[0]); i++) {
		FILE *f = fopen(file, "w");

		assert_non_null(f);
		assert_true(fputs(damaged[i], f) >= 0);
		assert_int_equal(fclose(f), 0);
		assert_int_equal(known_read(file, &back), -EBADMSG);
		assert_string_equal(back.name, "");
	}
}
