/* SPDX-License-Identifier: BSD-3-Clause */
/* Storage of the quorum disk's identity, and selection among candidate disks; see identity.h. */
#include "identity.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define TEXT_MAX 2048u

/* ---- The file ---- */

static void uuid_put(char text[TEXT_MAX], const char *key, const uint8_t *uuid)
{
	char digits[DISCOVER_UUID_MAX];

	discover_uuid_text(uuid, digits);
	qd_text_add(text, TEXT_MAX, "%s %s\n", key, digits);
}

/* Parse a UUID: hexadecimal digits with optional hyphens between bytes. */
static bool uuid_get(const char *text, uint8_t ret_uuid[QD_UUID_LEN])
{
	for (unsigned i = 0; i < QD_UUID_LEN; i++, text += 2) {
		text += *text == '-';
		if (!isxdigit((unsigned char)text[0]) || !isxdigit((unsigned char)text[1]) ||
		    sscanf(text, "%2hhx", &ret_uuid[i]) != 1)
			return false;
	}
	return *text == '\0';
}

static bool text_get(const char *text, char *ret_text, size_t size)
{
	int n = snprintf(ret_text, size, "%s", text);

	return n > 0 && (size_t)n < size;
}

/* Parse "SECTOR_SIZE CAPACITY NAME". The name may contain spaces, even at its start. */
static bool label_get(const char *text, struct disk_identity *k)
{
	int at = 0;

	if (sscanf(text, "%5" SCNu32 " %3" SCNu32 "%n", &k->sector_size, &k->capacity, &at) != 2)
		return false;
	return text[at] == ' ' && text_get(text + at + 1, k->label, sizeof(k->label));
}

/* Parse one "KEY VALUE" line. Blank lines and comments are accepted and ignored. */
static bool line_get(char *line, struct disk_identity *k, unsigned *replaces)
{
	const char *key = strsep(&line, " ");

	if (key[0] == '\0' || key[0] == '#')
		return true;
	if (!line)
		return false;
	if (strcmp(key, "name") == 0)
		return text_get(line, k->name, sizeof(k->name));
	if (strcmp(key, "cluster") == 0)
		return text_get(line, k->cluster, sizeof(k->cluster));
	if (strcmp(key, "wwid") == 0)
		return text_get(line, k->wwid, sizeof(k->wwid));
	if (strcmp(key, "label") == 0)
		return label_get(line, k);
	if (strcmp(key, "uuid") == 0)
		return uuid_get(line, k->identity);
	if (strcmp(key, "replaces") == 0)
		return *replaces < QD_REPLACES_MAX && uuid_get(line, k->replaces[(*replaces)++]);
	return true; /* ignore keys that a later version has added */
}

static bool text_parse(char *text, struct disk_identity *k)
{
	unsigned replaces = 0;
	char *line;

	while ((line = strsep(&text, "\n")) != NULL) {
		if (!line_get(line, k, &replaces))
			return false;
	}
	return k->name[0] && memcmp(k->identity, qd_no_uuid, QD_UUID_LEN) != 0;
}

int disk_identity_read(const char *path, struct disk_identity *ret_known)
{
	char text[TEXT_MAX];
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK), rc;
	ssize_t n;

	*ret_known = (struct disk_identity){ .name = "" };
	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	n = read(fd, text, sizeof(text) - 1);
	rc = -errno;
	(void)close(fd); /* read only */
	if (n < 0)
		return rc;
	text[n] = '\0';
	/* A last line without its newline has been cut short. */
	if (n > 0 && text[n - 1] == '\n' && strlen(text) == (size_t)n &&
	    text_parse(text, ret_known))
		return 0;
	*ret_known = (struct disk_identity){ .name = "" };
	return -EBADMSG;
}

/* The label comes last, so that a truncated file never permits a start without the disk. */
int disk_identity_write(const char *path, enum file_sync sync, const struct disk_identity *k)
{
	char text[TEXT_MAX] = "# qdiskd uses this file to recognize this cluster's quorum disk.\n"
			      "# See qdisk-storage(7).\n"
			      "# Remove this file to accept a different disk at the next start.\n";

	qd_text_add(text, sizeof(text), "name %s\n", k->name);
	if (k->cluster[0])
		qd_text_add(text, sizeof(text), "cluster %s\n", k->cluster);
	uuid_put(text, "uuid", k->identity);
	if (k->wwid[0])
		qd_text_add(text, sizeof(text), "wwid %s\n", k->wwid);
	for (unsigned i = 0;
	     i < QD_REPLACES_MAX && memcmp(k->replaces[i], qd_no_uuid, QD_UUID_LEN) != 0; i++)
		uuid_put(text, "replaces", k->replaces[i]);
	if (k->label[0])
		qd_text_add(text, sizeof(text), "label %u %u %s\n", k->sector_size, k->capacity,
			    k->label);
	return file_replace(path, 0600, sync, text, strlen(text));
}

static void name_text(const struct disk_identity_name *name, char *ret_text, size_t size)
{
	(void)snprintf(ret_text, size, "%s=%s", name->label[0] ? "label" : "device",
		       name->label[0] ? name->label : name->device); /* it fits */
}

/*
 * Move the configured UUID to the front of the list of replaced disks. The label of the next
 * replacement disk has room only for the first entries. It must still list the configured UUID, or
 * nodes that remember no disk would reject it.
 */
static void configured_first(struct disk_identity *k, const char *configured)
{
	uint8_t uuid[QD_UUID_LEN];

	if (!configured || !uuid_get(configured, uuid))
		return;
	for (unsigned i = 1; i < QD_REPLACES_MAX; i++) {
		if (memcmp(k->replaces[i], uuid, QD_UUID_LEN) == 0) {
			memmove(k->replaces + 1, k->replaces, (size_t)i * QD_UUID_LEN);
			memcpy(k->replaces[0], uuid, QD_UUID_LEN);
			return;
		}
	}
}

struct disk_identity disk_identity_from_disk(const struct discover_disk *disk,
					     const struct disk_identity_name *name)
{
	const struct qd_label *label = &disk->probe.label;
	struct disk_identity k;

	memset(&k, 0, sizeof(k)); /* callers compare the whole structure */
	name_text(name, k.name, sizeof(k.name));
	(void)snprintf(k.cluster, sizeof(k.cluster), "%.*s", (int)sizeof(k.cluster) - 1,
		       name->cluster);
	qd_label_identity(label, k.identity);
	memcpy(k.replaces, label->replaces, sizeof(k.replaces));
	configured_first(&k, name->uuid);
	(void)snprintf(k.wwid, sizeof(k.wwid), "%s", disk->wwid);
	if (label->name[0] && !strchr(label->name, '\n')) { /* the name must fit into one line */
		(void)snprintf(k.label, sizeof(k.label), "%s", label->name);
		k.sector_size = label->sector_size;
		k.capacity = label->capacity;
	}
	return k;
}

/* ---- Selection ---- */

struct choice {
	const struct disk_identity *known; /* NULL if nothing is remembered for this name */
	const char *cluster, *uuid;
	struct discover_list *list;
};

typedef bool good_fn(const struct choice *c, const struct discover_disk *disk);

/* Rule out disks that are labeled for a different cluster, such as a test cluster. */
static bool of_this_cluster(const struct choice *c, const struct discover_disk *disk)
{
	const char *cluster = disk->probe.label.cluster;

	return !c->cluster[0] || !cluster[0] || strncmp(cluster, c->cluster, QD_NAME_LEN - 1) == 0;
}

static bool not_replaced(const struct choice *c, const struct discover_disk *disk)
{
	uint8_t identity[QD_UUID_LEN];

	qd_label_identity(&disk->probe.label, identity);
	for (unsigned i = 0; i < c->list->count; i++) {
		if (qd_label_replaces(&c->list->disk[i].probe.label, identity))
			return false;
	}
	return true;
}

static bool is_or_replaces(const struct discover_disk *disk, const uint8_t wanted[QD_UUID_LEN])
{
	uint8_t identity[QD_UUID_LEN];

	qd_label_identity(&disk->probe.label, identity);
	return memcmp(identity, wanted, QD_UUID_LEN) == 0 ||
	       qd_label_replaces(&disk->probe.label, wanted);
}

static bool remembered(const struct choice *c, const struct discover_disk *disk)
{
	return is_or_replaces(disk, c->known->identity);
}

static bool configured(const struct choice *c, const struct discover_disk *disk)
{
	uint8_t uuid[QD_UUID_LEN];

	return uuid_get(c->uuid, uuid) && is_or_replaces(disk, uuid);
}

static bool has_remembered_wwid(const struct choice *c, const struct discover_disk *disk)
{
	return strcmp(disk->wwid, c->known->wwid) == 0;
}

/*
 * Narrow the list to the disks that satisfy `good`, and move the others behind them. If no disk
 * does, leave the list unchanged and return false.
 */
static bool keep(const struct choice *c, good_fn *good)
{
	struct discover_list *list = c->list;
	bool is_good[DISCOVER_DISKS_MAX];
	unsigned kept = 0;

	for (unsigned i = 0; i < list->count; i++)
		is_good[i] = good(c, &list->disk[i]);
	for (unsigned i = 0; i < list->count; i++) {
		const struct discover_disk disk = list->disk[i];

		if (!is_good[i])
			continue;
		list->disk[i] = list->disk[kept];
		list->disk[kept++] = disk;
	}
	if (kept == 0)
		return false;
	list->others += list->count - kept;
	list->count = kept;
	return true;
}

/*
 * Return true if the remaining candidates have the remembered identity but not the remembered WWID,
 * which makes them copies. If the original is among them, narrow the list to it and return false.
 */
static bool copies_only(const struct choice *c)
{
	const struct discover_disk *disk = c->list->disk;
	uint8_t identity[QD_UUID_LEN];

	qd_label_identity(&disk->probe.label, identity);
	return c->known && c->known->wwid[0] &&
	       memcmp(identity, c->known->identity, QD_UUID_LEN) == 0 &&
	       !keep(c, has_remembered_wwid) && disk->wwid[0];
}

/*
 * Return the remembered disk if it was recorded for this name and cluster, and NULL otherwise. An
 * administrator who changes the name in the configuration is asking for a different disk.
 */
static const struct disk_identity *disk_identity_for(const struct disk_identity *known,
						     const struct disk_identity_name *name)
{
	char text[sizeof(known->name)];

	name_text(name, text, sizeof(text));
	if (!known->name[0] || strcmp(text, known->name) != 0)
		return NULL;

	/* The cluster is compared only if the caller has named one. */
	if (name->cluster[0] && strncmp(name->cluster, known->cluster, QD_NAME_LEN - 1) != 0)
		return NULL;
	return known;
}

/* Return true for a copy of the remembered file, even if the configuration names the copy's path. */
static bool is_copied_file(const struct disk_identity *known, const struct discover_disk *disk)
{
	uint8_t identity[QD_UUID_LEN];

	if (disk->probe.inode == 0 || !known->wwid[0])
		return false;
	qd_label_identity(&disk->probe.label, identity);
	return memcmp(identity, known->identity, QD_UUID_LEN) == 0 &&
	       strcmp(disk->wwid, known->wwid) != 0;
}

int disk_identity_choose(const struct disk_identity *known, const struct disk_identity_name *name,
			 struct discover_list *list)
{
	const struct choice c = { .known = disk_identity_for(known, name),
				  .cluster = name->cluster,
				  .uuid = name->uuid,
				  .list = list };

	if (list->count == 0)
		return -ENODEV;
	if (is_copied_file(known, &list->disk[0]))
		return -EEXIST;
	(void)keep(&c, of_this_cluster); /* if none matches, startup reports the mismatch */
	(void)keep(&c, not_replaced);
	if (c.known && !keep(&c, remembered))
		return -ESTALE;
	if (!known->name[0] && c.uuid && c.uuid[0] && !keep(&c, configured))
		return -ESTALE;
	return copies_only(&c) ? -EEXIST : discover_single(list);
}

/* ---- The search ---- */

static void probe_device(const char *path, struct discover_disk *disk)
{
	int rc = discover_probe(path, &disk->probe);

	if (rc != 0)
		disk->probe.error = rc;
	(void)snprintf(disk->path, sizeof(disk->path), "%s", path);
	if (disk->probe.error != 0)
		return;
	if (disk->probe.inode != 0)
		discover_file_id(&disk->probe.mount, disk->probe.inode, disk->wwid);
	else
		discover_id(NULL, disk->probe.rdev, disk->wwid);
}

int disk_identity_find(const struct disk_identity *known, const struct disk_identity_name *name,
		       struct discover_list *ret_list)
{
	int rc = 0;

	if (name->label[0]) {
		rc = discover_by_label(NULL, name->label, ret_list);
	} else {
		memset(ret_list, 0, sizeof(*ret_list));
		probe_device(name->device, &ret_list->disk[0]);
		ret_list->count = 1;
		if (ret_list->disk[0].probe.error ||
		    ret_list->disk[0].probe.corruption != QD_CORRUPT_NONE)
			return 0;
	}
	return rc == 0 ? disk_identity_choose(known, name, ret_list) : rc;
}

void disk_identity_add_file(const char *label, struct discover_list *list)
{
	static const char prefix[] = "device=";
	struct disk_identity known;

	(void)disk_identity_read(DISK_IDENTITY_FILE, &known); /* an error leaves the name empty */
	if (strncmp(known.name, prefix, strlen(prefix)) == 0)
		discover_add_file(known.name + strlen(prefix), label, list);
}

/* ---- Starting without the disk ---- */

bool disk_identity_label(const struct disk_identity *known, const struct disk_identity_name *name,
			 struct qd_label *ret_label)
{
	struct qd_label label = { .sector_size = known->sector_size,
				  .has_ext = known->capacity != 0,
				  .capacity = known->capacity };

	/* An unnamed cluster must match too, which disk_identity_for() does not require. */
	if (!disk_identity_for(known, name) || (known->cluster[0] && !name->cluster[0]))
		return false;
	memcpy(label.name, known->label, sizeof(label.name));
	if (label.has_ext)
		memcpy(label.uuid, known->identity, sizeof(label.uuid));
	if (!label.name[0] || !qd_label_valid(&label))
		return false;
	*ret_label = label;
	return true;
}

static bool probe_unreachable(const struct discover_probe *probe)
{
	switch (-probe->error) {
	case ENOENT: /* also a file whose share is not mounted */
	case ENXIO:
	case ENODEV:
	case ENOMEDIUM:
	case ETIMEDOUT:
	case EIO:
	case ENOLINK:
	case EREMOTEIO:
	case ENODATA:
	case ESTALE:
		return true;
	case ENOSPC: /* a device that has lost its storage may remain with the size 0 */
		return probe->size == 0;
	default:
		return false;
	}
}

bool disk_identity_unreachable(int error, const struct disk_identity *known,
			       const struct discover_list *list)
{
	struct discover_probe probe;
	char path[DISCOVER_PATH_MAX];

	if (error != -ENODEV)
		return error == 0 && probe_unreachable(&list->disk[0].probe);

	/* No device has the label. If the remembered one can be read, it has lost its label. */
	if (!discover_by_id(NULL, known->wwid, path))
		return true;
	if (discover_probe_label(path, DISCOVER_DEADLINE_MS, &probe) != 0)
		return false;
	if (probe.error != 0)
		return probe_unreachable(&probe);

	/* The disk may also have returned just after the search. */
	return probe.corruption == QD_CORRUPT_NONE &&
	       probe.label.sector_size == probe.sector_size &&
	       strcmp(probe.label.name, known->label) == 0;
}

/* ---- Messages ---- */

static const char *id_without_partition(const char *id)
{
	const char *colon = strchr(id, ':');

	return colon ? colon + 1 : id;
}

void disk_identity_explain(int error, const struct disk_identity *known,
			   const struct disk_identity_name *name, const struct discover_list *list,
			   char *ret_text, size_t size)
{
	const char *label = name->label[0] ? name->label : list->disk[0].probe.label.name;
	const struct disk_identity *k = disk_identity_for(known, name);
	char disks[DISCOVER_REASON_MAX], uuid[DISCOVER_UUID_MAX];

	discover_disks_text(list, 0, list->count, disks, sizeof(disks));
	if (k)
		discover_uuid_text(k->identity, uuid);
	/* The text may be truncated. */
	if (error == -EEXIST && is_copied_file(known, &list->disk[0]))
		(void)snprintf(
			ret_text, size,
			"%s is a copy or a restored snapshot of the quorum disk; use the original, or stop "
			"the cluster on all nodes and relabel the file with mkqdisk -c (found %s, expected %s)",
			list->disk[0].path, id_without_partition(list->disk[0].wwid),
			id_without_partition(known->wwid));
	else if (k && error == -ESTALE)
		(void)snprintf(ret_text, size,
			       "label '%s' is on %s, but this cluster's quorum disk has UUID %s; "
			       "if the disk was replaced on purpose, run: rm " DISK_IDENTITY_FILE,
			       label, disks, uuid);
	else if (error == -ESTALE)
		(void)snprintf(
			ret_text, size,
			"label '%s' is on %s, but the configuration specifies UUID %s; if the disk "
			"was replaced on purpose, configure the new uuid on all nodes",
			label, disks, name->uuid);
	else if (k && error == -EEXIST && k->wwid[0])
		(void)snprintf(ret_text, size,
			       "label '%s' is on %s, which is a copy, such as a snapshot: this "
			       "cluster's quorum disk has WWID %s; if all nodes are to use the "
			       "copy instead, run: rm " DISK_IDENTITY_FILE,
			       label, disks, id_without_partition(k->wwid));
	else
		discover_explain(error, label, list, ret_text, size);
}

bool disk_identity_others(const struct discover_list *list, char *ret_text, size_t size)
{
	char disks[DISCOVER_REASON_MAX];

	if (list->others == 0)
		return false;
	discover_disks_text(list, list->count, list->others, disks, sizeof(disks));
	(void)snprintf(ret_text, size,
		       "label '%s' is also on %s, which is a copy or an unrelated quorum disk and "
		       "is ignored; unmap it from this node",
		       list->disk[0].probe.label.name, disks); /* may be truncated */
	return true;
}
