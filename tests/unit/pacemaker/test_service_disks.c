/* SPDX-License-Identifier: BSD-3-Clause */
/* Which block devices count as those of a node's services, and how their reads are judged. The tests
 * that need block devices describe them in a private /dev and /sys, and never open them. */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../test.h"
#include "io/pacemaker/service_disks.h"
#include "io/system/file.h"

#define PARAMETERS(pairs)     "<instance_attributes>" pairs "</instance_attributes>"
#define PAIR(name, value)     "<nvpair name='" name "' value='" value "'/>"
#define RESOURCE(type, pairs) "<primitive id='r' type='" type "'>" PARAMETERS(pairs) "</primitive>"
#define FILESYSTEM RESOURCE("Filesystem", PAIR("device", "UUID=1") PAIR("directory", "/srv/my db/"))
#define GROUP	   RESOURCE("LVM-activate", PAIR("vgname", "vg"))
#define ON_NODE(id, attributes) "<resource " attributes "><node id='" id "'/></resource>"
#define RUNS_HERE		ON_NODE("1", "id='r' active='true'")

#define MOUNT(number, directory, type, source) \
	"9 1 " number " / " directory " rw shared:1 - " type " " source " rw\n"
#define VANISHED "60:0" /* reserved for local use */

static struct data_disks set;
static char file[64];

static void file_remove(void)
{
	(void)unlink(file);
}

/* Create the directories that lead to `path`, and return it. */
static const char *with_parents(const char *path)
{
	for (const char *end = path; (end = strchr(end + 1, '/'));) {
		char parent[256];

		(void)snprintf(parent, sizeof(parent), "%.*s", (int)(end - path), path);
		assert_true(mkdir(parent, 0700) == 0 || errno == EEXIST);
	}
	return path;
}

static void put(const char *path, const char *text)
{
	is(file_replace(with_parents(path), 0600, FILE_NO_SYNC, text, strlen(text)), 0);
}

/* `file` is the table of mounts. */
static void setup(void)
{
	(void)snprintf(file, sizeof(file), "%s/mounts", work_dir);
	test_after(file_remove);
	put(file, MOUNT("8:1", "/", "ext4", "/dev/root")
			  MOUNT(VANISHED, "/srv/my\\040db", "xfs", "/dev/vanished")
				  MOUNT("0:50", "/srv/nfs", "nfs", "nas:/export"));
	set = (struct data_disks){ .mounts = file };
}

/* cmocka counts a skip in a setup function as a failure, so the tests call this themselves. */
static void needs_root(void)
{
	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
}

static void dev_restore(void)
{
	file_remove();
	(void)umount2("/dev", MNT_DETACH);
	(void)umount2("/sys", MNT_DETACH);
	(void)umount2("/run", MNT_DETACH);
}

static void link_put(const char *path, const char *target)
{
	is(symlink(target, with_parents(path)), 0);
}

static void node_put(const char *path, unsigned minor)
{
	is(mknod(with_parents(path), S_IFBLK | 0600, makedev(253, minor)), 0);
}

/* The device mapper's device dm-MINOR, 253:MINOR, which lies on the devices in the string `lower`. */
#define MAPPED(minor, name, lower)                                        \
	(put("/sys/block/dm-" #minor "/dm/name", name),                   \
	 link_put("/sys/dev/block/253:" #minor, "/sys/block/dm-" #minor), \
	 links_put("/sys/block/dm-" #minor "/slaves", lower))

/* Fill a directory with links to the devices in `names`, which are separated by spaces. */
static void links_put(const char *directory, const char *names)
{
	char name[16], path[256], target[64];

	for (int used; sscanf(names, "%15s%n", name, &used) == 1; names += used) {
		(void)snprintf(path, sizeof(path), "%s/%s", directory, name);
		(void)snprintf(target, sizeof(target), "/sys/block/%s", name);
		link_put(path, target);
	}
}

/* The volumes a and b lie on a disk that has vanished, so their links to it dangle. */
static void private_dev(void)
{
	needs_root();
	is(unshare(CLONE_NEWNS), 0);
	is(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), 0);
	is(mount("dev", "/dev", "tmpfs", MS_NODEV, NULL), 0);
	is(mount("sys", "/sys", "tmpfs", MS_NODEV, NULL), 0);
	is(mount("run", "/run", "tmpfs", MS_NODEV, NULL), 0); /* for the locks of children */
	test_after(dev_restore);
	node_put("/dev/quorum", 100);
	node_put("/dev/md0", 101);
	node_put("/dev/md1", 102);
	node_put("/dev/vg/a", 0);
	MAPPED(0, "vg-a", "sdx");
	node_put("/dev/vg/b", 1);
	MAPPED(1, "vg-b", "sdx");
}

static int path_order(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Check the devices of node 1, given the CIB's resources and those that crm_mon shows. */
static void finds(const char *configured, const char *shown, const char *wanted)
{
	static struct cib cib;
	char xml[2048], error[256], found[256] = "";

	(void)snprintf(xml, sizeof(xml),
		       "<cib><configuration><resources>%s</resources></configuration></cib>",
		       configured);
	is(cib_parse(xml, strlen(xml), &cib, error, sizeof(error)), 0);
	set.count = 0;
	is(service_disks_find("<x/>", 4, &cib, 1, &set), -EBADMSG);
	(void)snprintf(xml, sizeof(xml), "<x><nodes/><resources>%s</resources></x>", shown);
	is(service_disks_find(xml, strlen(xml), &cib, 1, &set), 0);
	cib_done(&cib);
	qsort(set.path, set.count, sizeof(set.path[0]), path_order);
	for (unsigned i = 0; i < set.count; i++)
		qd_text_add(found, sizeof(found), "%s%s", i ? " " : "", set.path[i]);
	assert_string_equal(found, wanted);
}

/* The directories are in /dev, because that is private. */
static void directory_leads_to(const char *directory, const char *wanted)
{
	char resource[512];

	(void)snprintf(resource, sizeof(resource),
		       RESOURCE("Filesystem", PAIR("device", "UUID=1") PAIR("directory", "%s")),
		       directory);
	finds(resource, RUNS_HERE, wanted);
}

static void mounts_lead_to(const char *mounts, const char *wanted)
{
	put(file, mounts);
	directory_leads_to("/dev/shm/db", wanted);
}

#define DB(number, type, source) MOUNT(number, "/dev/shm/db", type, source)

/* ---- Finding the devices ---- */

CASE(file_system_leads_to_the_mounted_device, setup, finds(FILESYSTEM, RUNS_HERE, "/dev/vanished"))
CASE(mounted_device_keeps_the_name_by_which_it_was_mounted, setup, private_dev(),
     mounts_lead_to(DB("253:0", "xfs", "/dev/vg/a"), "/dev/vg/a"))
CASE(mounted_device_is_found_although_its_name_is_gone_or_reused, setup, private_dev(),
     node_put("/dev/dm-0", 0), mounts_lead_to(DB("253:0", "xfs", "/dev/root"), "/dev/dm-0"),
     node_put("/dev/mapper/vg-a", 0),
     mounts_lead_to(DB("253:0", "xfs", "/dev/mapper/vg-old"), "/dev/mapper/vg-a"),
     mounts_lead_to(DB("253:0", "xfs", "/dev/quorum"), "/dev/mapper/vg-a"),
     mounts_lead_to(DB("253:0", "xfs", "/root/disk"), "/dev/mapper/vg-a"))
CASE(mounted_device_that_exists_without_a_file_is_ignored, setup, private_dev(),
     mounts_lead_to(DB("253:0", "xfs", "/dev/root"), ""))
CASE(vanished_device_is_not_replaced_by_one_that_has_taken_its_name, setup, private_dev(),
     mounts_lead_to(DB(VANISHED, "xfs", "/dev/md0"), "/dev/block/" VANISHED))
CASE(file_system_with_an_anonymous_number_leads_to_its_source_if_that_is_a_device, setup,
     private_dev(), mounts_lead_to(DB("0:50", "btrfs", "/dev/md0"), "/dev/md0"),
     mounts_lead_to(DB("0:50", "btrfs", "/dev/vanished"), "/dev/vanished"),
     mounts_lead_to(DB("0:50", "tmpfs", "/dev/shm"), ""),
     mounts_lead_to(DB("0:50", "tmpfs", "/dev/md0"), ""))
CASE(uppermost_mount_with_a_device_counts, setup, private_dev(),
     mounts_lead_to(DB("253:0", "xfs", "/dev/vg/a") DB("253:1", "xfs", "/dev/vg/b"), "/dev/vg/b"),
     mounts_lead_to(DB("0:50", "autofs", "systemd-1") DB("253:0", "xfs", "/dev/vg/a")
			    DB("0:51", "overlay", "overlay"),
		    "/dev/vg/a"))
CASE(directory_is_resolved_as_the_agent_does, setup, private_dev(), put("/dev/shm/db/file", ""),
     put(file, DB("253:0", "xfs", "/dev/vg/a")), link_put("/dev/link", "shm/db/"),
     link_put("/dev/parent", "/dev/shm"), directory_leads_to("/dev/link//", "/dev/vg/a"),
     directory_leads_to("/dev/parent/db", "/dev/vg/a"),
     directory_leads_to("/dev//vg/../shm/./db", "/dev/vg/a"), directory_leads_to("/dev/parent", ""),
     directory_leads_to("/dev/parent/absent", ""))

/* A FUSE file system without a server blocks each lookup until its descriptor is closed. */
TEST(directory_whose_lookup_hangs_leads_to_the_configured_device, setup)
{
	char options[64];
	int fuse;

	private_dev();
	is(mknod("/dev/fuse", S_IFCHR | 0600, makedev(10, 229)), 0);
	is(mount(NULL, "/dev", NULL, MS_REMOUNT, NULL), 0); /* without MS_NODEV */
	fuse = open("/dev/fuse", O_RDWR | O_CLOEXEC);
	(void)snprintf(options, sizeof(options), "fd=%d,rootmode=40000,user_id=0,group_id=0", fuse);
	is(mkdir("/dev/hung", 0700), 0);
	is(mount("hung", "/dev/hung", "fuse", 0, options), 0);
	finds(RESOURCE("Filesystem", PAIR("device", "/dev/md0") PAIR("directory", "/dev/hung/db")),
	      RUNS_HERE, "/dev/md0");
	fd_close(&fuse);
}

/* A btrfs on the two volumes, whose data has this profile. */
#define BTRFS(profile)                                                      \
	(put("/sys/fs/btrfs/0/devices/other", ""),                          \
	 links_put("/sys/fs/btrfs/1/devices", "dm-0 dm-1"),                 \
	 put("/sys/fs/btrfs/1/allocation/data/" profile "/used_bytes", ""), \
	 node_put("/dev/dm-0", 0), node_put("/dev/dm-1", 1))

CASE(btrfs_leads_to_all_its_devices, setup, private_dev(), BTRFS("raid0"),
     mounts_lead_to(DB("0:50", "btrfs", "/dev/vg/b"), "/dev/dm-0 /dev/dm-1"), is(set.mirror[0], 0))
CASE(devices_of_a_redundant_btrfs_form_a_mirror, setup, private_dev(), BTRFS("raid1"),
     mounts_lead_to(DB("0:50", "btrfs", "/dev/vg/b"), "/dev/dm-0 /dev/dm-1"),
     is(set.mirror[0], makedev(0, 50)), is(set.mirror[1], makedev(0, 50)))
CASE(btrfs_is_found_by_a_device_that_has_vanished, setup, private_dev(), BTRFS("raid1"),
     links_put("/sys/fs/btrfs/1/devices", "sdx"),
     mounts_lead_to(DB("0:50", "btrfs", "/dev/sdx"), "/dev/dm-0 /dev/dm-1 /dev/sdx"))
CASE(only_managed_resources_that_are_active_here_count, setup,
     finds(FILESYSTEM, ON_NODE("2", "id='r' active='true'"), ""),
     finds(FILESYSTEM, ON_NODE("1", "id='r' active='false'"), ""),
     finds(FILESYSTEM, ON_NODE("1", "id='other' active='true'"), ""),
     finds(FILESYSTEM, ON_NODE("1", "id='r' active='true' managed='false'"), ""),
     finds(FILESYSTEM, ON_NODE("1", "id='r' active='true' failed='true'"), "/dev/vanished"))
CASE(instance_of_a_clone_counts, setup,
     finds("<clone><group>" FILESYSTEM "</group></clone>",
	   "<clone>" ON_NODE("1", "id='r:1' active='true'") "</clone>", "/dev/vanished"))
CASE(template_supplies_the_agent_and_its_parameters, setup,
     finds("<primitive id='r' template='t'/><template id='t' type='Filesystem'>" PARAMETERS(
		   PAIR("directory", "/srv/my db")) "</template>",
	   RUNS_HERE, "/dev/vanished"))
CASE(file_system_without_a_block_device_is_ignored, setup,
     finds(RESOURCE("Filesystem", PAIR("directory", "/srv/nfs")), RUNS_HERE, ""),
     finds(RESOURCE("Filesystem", PAIR("directory", "/srv") PAIR("device", "/dev/null")), RUNS_HERE,
	   ""))
CASE(file_system_that_is_being_mounted_leads_to_its_configured_device, setup, private_dev(),
     finds(RESOURCE("Filesystem", PAIR("directory", "/srv") PAIR("device", "/dev/md0")), RUNS_HERE,
	   "/dev/md0"))
CASE(volume_group_leads_to_its_active_volumes, setup, private_dev(),
     finds(GROUP, RUNS_HERE, "/dev/vg/a /dev/vg/b"),
     finds(RESOURCE("LVM-activate", PAIR("vgname", "vg") PAIR("lvname", "b")), RUNS_HERE,
	   "/dev/vg/b"),
     finds(RESOURCE("LVM", PAIR("volgrpname", "./")), RUNS_HERE, ""))
CASE(snapshot_counts_only_if_the_resource_names_it, setup, private_dev(), node_put("/dev/vg/s", 2),
     MAPPED(2, "vg-s", "dm-3 dm-4"), MAPPED(3, "vg-a-real", "sdx"), MAPPED(4, "vg-s-cow", "sdx"),
     finds(GROUP, RUNS_HERE, "/dev/vg/a /dev/vg/b"),
     finds(RESOURCE("LVM-activate", PAIR("vgname", "vg") PAIR("lvname", "s")), RUNS_HERE,
	   "/dev/vg/s"))
CASE(origin_counts_during_a_merge_and_its_snapshot_does_not, setup, private_dev(),
     node_put("/dev/vg/s", 2), MAPPED(2, "vg-s", ""), MAPPED(4, "vg-s-cow", "sdx"),
     links_put("/sys/block/dm-0/slaves", "dm-4"), finds(GROUP, RUNS_HERE, "/dev/vg/a /dev/vg/b"))
CASE(volume_that_was_activated_without_its_beginning_is_ignored, setup, private_dev(),
     MAPPED(2, "vg-a-missing_0_0", ""), links_put("/sys/block/dm-0/slaves", "dm-2"),
     MAPPED(3, "vg-b-missing_1_0", ""), links_put("/sys/block/dm-1/slaves", "dm-3"),
     finds(GROUP, RUNS_HERE, "/dev/vg/b"))
CASE(file_that_a_removed_volume_has_left_is_ignored, setup, private_dev(),
     node_put("/dev/vg/old", 2), finds(GROUP, RUNS_HERE, "/dev/vg/a /dev/vg/b"))
CASE(list_of_arrays_leads_to_those_that_exist, setup, private_dev(),
     finds(RESOURCE("Raid1", PAIR("raiddev", "/dev/md0  /dev/md9 /dev/md1 /dev/md0")), RUNS_HERE,
	   "/dev/md0 /dev/md1"))
CASE(agent_that_only_watches_a_device_is_ignored, setup, private_dev(),
     finds(RESOURCE("storage-mon", PAIR("drives", "/dev/quorum") PAIR("device", "/dev/quorum")),
	   RUNS_HERE, ""))
CASE(device_that_depends_on_a_rule_is_ignored, setup, private_dev(),
     finds(RESOURCE("mdraid", "<rule/>" PAIR("md_dev", "/dev/quorum")), RUNS_HERE, ""))

/* ---- Reading them. tests/integration/cluster/pacemaker/lost_storage.sh has real devices. ---- */

static void reads_as(const char *path, enum qd_storage wanted)
{
	const char *lost;

	set.count = 1;
	(void)snprintf(set.path[0], sizeof(set.path[0]), "%s", path);
	is(data_disks_read(&set, wanted == QD_STORAGE_HANGS ? 100 : 30000, &lost), wanted);
	assert_string_equal(lost, wanted == QD_STORAGE_NOT_LOST ? "" : path);
}

CASE(device_that_has_vanished_fails, setup, needs_root(), file_remove(),
     reads_as(file, QD_STORAGE_FAILS))
CASE(error_that_is_not_the_storage_s_is_no_loss, setup, needs_root(),
     reads_as(work_dir, QD_STORAGE_NOT_LOST))
CASE(device_that_blocks_hangs, setup, needs_root(), file_remove(), is(mkfifo(file, 0600), 0),
     reads_as(file, QD_STORAGE_HANGS))

/* The first device has vanished, and belongs to mirror 1. */
static void pair_reads_as(const char *second, dev_t mirror, enum qd_storage wanted)
{
	const char *lost;

	set = (struct data_disks){ .count = 2,
				   .path = { "/dev/vanished" },
				   .mirror = { 1, mirror } };
	(void)snprintf(set.path[1], sizeof(set.path[1]), "%s", second);
	is(data_disks_read(&set, wanted == QD_STORAGE_HANGS ? 100 : 30000, &lost), wanted);
}

CASE(mirror_fails_only_if_all_its_devices_do, setup, needs_root(),
     pair_reads_as(work_dir, 1, QD_STORAGE_NOT_LOST),
     pair_reads_as("/dev/gone", 1, QD_STORAGE_FAILS), pair_reads_as(work_dir, 2, QD_STORAGE_FAILS),
     pair_reads_as(work_dir, 0, QD_STORAGE_FAILS))
CASE(mirror_hangs_if_one_of_its_devices_does, setup, needs_root(), file_remove(),
     is(mkfifo(file, 0600), 0), pair_reads_as(file, 1, QD_STORAGE_HANGS))
