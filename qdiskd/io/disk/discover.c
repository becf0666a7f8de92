/* SPDX-License-Identifier: BSD-3-Clause */
/* Scanning and probing of block devices for quorum disks; see discover.h. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/sysmacros.h>

#include "discover_child.h"
#include "discover_sys.h"

/* A child's result, in memory that it shares with the parent. */
struct answer {
	bool given;
	struct discover_probe probe;
};

struct candidate {
	char path[DISCOVER_PATH_MAX];
	dev_t rdev;
};

/* The devices to probe. All zero is the empty list; its owner frees `device`. */
struct candidates {
	struct candidate *device;
	unsigned count, capacity;
};

/* The device that a child is to probe. */
struct probe_request {
	struct answer *answer;
	const char *path;
	dev_t rdev;	 /* expected device number; 0 accepts any */
	bool content;	 /* run libblkid even if the device has no valid label */
	bool label_only; /* never run libblkid */
};

/* ---- In the child ---- */

static void probe_run(const struct probe_request *q, struct discover_probe *p)
{
	struct qd_device device = { .fd = -1 };

	child_lock_device(q->path);
	p->mount = nfs_mount_of(q->path);
	p->error = device_open(q->path, DEVICE_READ, &device);
	p->sector_size = device.sector_size;
	p->size = device.size;
	p->rdev = device.rdev;
	p->inode = device.inode;
	if (p->error == 0 && q->rdev != 0 && q->rdev != device.rdev)
		p->error = -ENXIO; /* the name now belongs to another device */
	if (p->error == 0)
		p->error = device_read_label(&device, &p->corruption, &p->label);
	device_close(&device);
	if (p->error != 0 || q->label_only || (!q->content && p->corruption != QD_CORRUPT_NONE))
		return;

	/* libblkid reads through the page cache, which would hold up a daemon's direct I/O on NFS. */
	if (device_is_file(&device) && p->corruption == QD_CORRUPT_NONE)
		return;
	if (device_identify_content(q->path, &p->content) < 0) {
		p->content.found = true;
		(void)snprintf(p->content.text, sizeof(p->content.text),
			       "data that libblkid could not examine"); /* it fits */
	}
}

static void probe_child(int fd, const void *arg)
{
	const struct probe_request *q = arg;

	(void)fd;
	probe_run(q, &q->answer->probe);
	q->answer->given = true;
}

/* ---- Validation of a child's result ---- */

static bool is_bool(const bool *b)
{
	uint8_t byte;

	memcpy(&byte, b, sizeof(byte));
	return byte <= 1;
}

static bool is_sector_size(uint32_t size)
{
	return size >= 512 && size <= QD_SECTOR_MAX && (size & (size - 1)) == 0;
}

/*
 * Validate a child's result. The child parses untrusted data, so a crafted disk may have
 * compromised it. A result that passes is safe to use without further checks.
 */
static bool probe_valid(const struct discover_probe *p)
{
	if (p->error > 0 || p->error <= -4096)
		return false;
	if (p->corruption < QD_CORRUPT_NONE || p->corruption > QD_BAD_SHORT)
		return false;
	if (!is_bool(&p->label.has_ext) || !is_bool(&p->label.reserved) ||
	    !is_bool(&p->content.found) || !is_bool(&p->content.raid_member))
		return false;
	if (!memchr(p->content.text, 0, sizeof(p->content.text)))
		return false;
	if ((unsigned)p->mount.verdict > NFS_NOT_MOUNTED || !is_bool(&p->mount.exposed))
		return false;
	if (!memchr(p->mount.source, 0, sizeof(p->mount.source)))
		return false;

	/* After an error, neither the sector size nor the label is meaningful. */
	if (p->error != 0)
		return true;
	if (!is_sector_size(p->sector_size))
		return false;
	return p->corruption != QD_CORRUPT_NONE || qd_label_valid(&p->label);
}

static void probe_copy_checked(const struct answer *a, struct discover_probe *ret_probe)
{
	*ret_probe = a->probe; /* copy before validating: the child may still be writing */
	if (!probe_valid(ret_probe))
		*ret_probe = (struct discover_probe){ .error = -EBADMSG };
}

/* Allocate zeroed memory that is shared with future children. Returns NULL on failure. */
static void *shared_new(size_t size)
{
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return p == MAP_FAILED ? NULL : p;
}

/* ---- One device ---- */

/* Run `fn` in a child. Returns 0 if the child exited before the deadline, or a negative errno. */
static int run_in_child(child_fn *fn, const void *arg, int deadline_ms)
{
	struct child_set *set = malloc(sizeof(*set));
	int error = set ? child_set_open(set) : -ENOMEM;

	if (error == 0)
		error = child_set_spawn(set, fn, arg);
	if (error == 0)
		error = child_set_wait(set, deadline_ms);
	if (set)
		child_set_close(set);
	free(set);
	return error;
}

static int probe_one(struct probe_request q, int deadline_ms, struct discover_probe *ret_probe)
{
	int error;

	q.answer = shared_new(sizeof(*q.answer));
	error = q.answer ? run_in_child(probe_child, &q, deadline_ms) : -ENOMEM;
	if (q.answer && q.answer->given)
		probe_copy_checked(q.answer, ret_probe);
	else if (error == 0 || error == -ETIMEDOUT)
		*ret_probe = (struct discover_probe){ .error = error ? error : -EIO };
	if (q.answer)
		(void)munmap(q.answer, sizeof(*q.answer));
	return error == -ETIMEDOUT ? 0 : error;
}

int discover_probe(const char *path, struct discover_probe *ret_probe)
{
	return probe_one((struct probe_request){ .path = path, .content = true },
			 DISCOVER_DEADLINE_MS, ret_probe);
}

int discover_probe_label(const char *path, int deadline_ms, struct discover_probe *ret_probe)
{
	return probe_one((struct probe_request){ .path = path, .label_only = true }, deadline_ms,
			 ret_probe);
}

struct extent {
	const char *path;
	uint64_t offset;
	size_t size;
	uint8_t *bytes; /* shared memory: `size` bytes of data, then an int with the result */
};

static void read_child(int fd, const void *arg)
{
	const struct extent *x = arg;
	struct qd_device device = { .fd = -1 };
	int error;

	(void)fd;
	child_lock_device(x->path);
	error = device_open(x->path, DEVICE_READ, &device);
	if (error == 0)
		error = device_read(&device, x->offset, x->bytes, x->size);
	memcpy(x->bytes + x->size, &error, sizeof(error));
}

int discover_read_within(const char *path, int deadline_ms, uint64_t offset, void *ret_bytes,
			 size_t size)
{
	struct extent x = { .path = path,
			    .offset = offset,
			    .size = size,
			    .bytes = shared_new(size + sizeof(int)) };
	int error = -EIO;

	if (!x.bytes)
		return -ENOMEM;
	memcpy(x.bytes + size, &error, sizeof(error)); /* the result if the child dies early */
	error = run_in_child(read_child, &x, deadline_ms);
	if (error == 0)
		memcpy(&error, x.bytes + size, sizeof(error));
	if (error == 0)
		memcpy(ret_bytes, x.bytes, size);
	(void)munmap(x.bytes, size + sizeof(int));
	return error;
}

int discover_read(const char *path, uint64_t offset, void *ret_bytes, size_t size)
{
	return discover_read_within(path, DISCOVER_DEADLINE_MS, offset, ret_bytes, size);
}

/* ---- Candidates ---- */

/*
 * Parse a line of /proc/partitions: "major minor kilobytes name". Returns false for the two header
 * lines and for devices that are too small for a quorum disk.
 */
static bool partition_parse(const char *line, dev_t *ret_rdev, char ret_name[64])
{
	unsigned major_id, minor_id;
	unsigned long long kib;

	if (sscanf(line, " %u %u %llu %63s", &major_id, &minor_id, &kib, ret_name) != 4)
		return false;
	*ret_rdev = makedev(major_id, minor_id);
	return kib * 1024 >= device_size_min(512);
}

/* Make room for one more candidate. Returns 0 or -ENOMEM. */
static int candidates_grow(struct candidates *c)
{
	const unsigned capacity = 2 * c->capacity + 64;
	struct candidate *device;

	if (c->count < c->capacity)
		return 0;
	device = reallocarray(c->device, capacity, sizeof(*device));
	if (!device)
		return -ENOMEM;
	c->device = device;
	c->capacity = capacity;
	return 0;
}

/*
 * Add the devices to probe. If `held` is true, include those that another device holds. Returns 0 or
 * a negative errno.
 */
static int candidates_read(const struct discover_roots *roots, bool held, struct candidates *c)
{
	FILE *f = fopen(discover_root_partitions(roots), "re");
	char line[256], name[64], holder[64];
	int error = 0;

	if (!f)
		return -errno;
	while (error == 0 && fgets(line, sizeof(line), f)) {
		struct candidate next = { .rdev = 0 };

		if (!partition_parse(line, &next.rdev, name) ||
		    (!held && discover_holder(roots, next.rdev, holder, sizeof(holder))) ||
		    !discover_device_path(roots, next.rdev, name, next.path))
			continue;
		error = candidates_grow(c);
		if (error == 0)
			c->device[c->count++] = next;
	}
	(void)fclose(f); /* read only */
	return error;
}

/* Find the device with this identifier, among those that no other device holds. */
static bool find_by_id(const struct discover_roots *roots, const char *id, bool map_only,
		       dev_t *ret_rdev, char ret_path[DISCOVER_PATH_MAX])
{
	struct candidates all = { .count = 0 };
	bool found = false;

	(void)candidates_read(roots, /* held */ false, &all); /* search those that were read */
	for (unsigned i = 0; i < all.count && !found; i++) {
		const struct candidate *c = &all.device[i];
		char other[DISCOVER_ID_MAX];

		if (map_only && !discover_mapped(roots, c->rdev))
			continue;
		discover_id(roots, c->rdev, other);
		found = other[0] && strcmp(other, id) == 0;
		if (found) {
			*ret_rdev = c->rdev;
			memcpy(ret_path, c->path, DISCOVER_PATH_MAX);
		}
	}
	free(all.device);
	return found;
}

bool discover_map(const struct discover_roots *roots, const char *id, dev_t *ret_rdev,
		  char ret_path[DISCOVER_PATH_MAX])
{
	return find_by_id(roots, id, /* map_only */ true, ret_rdev, ret_path);
}

bool discover_by_id(const struct discover_roots *roots, const char *id,
		    char ret_path[DISCOVER_PATH_MAX])
{
	dev_t rdev;

	return find_by_id(roots, id, /* map_only */ false, &rdev, ret_path);
}

/* ---- The scan ---- */

/* Return the buffer for the next skip reason, or the scratch element if the list is full. */
static char *skip_next(struct discover_list *list)
{
	if (list->skip_count < DISCOVER_SKIPS_MAX)
		return list->skip[list->skip_count++];
	list->more++;
	return list->skip[DISCOVER_SKIPS_MAX];
}
#define skip(list, ...) (void)snprintf(skip_next(list), sizeof((list)->skip[0]), __VA_ARGS__)

/*
 * Return true if the error indicates unreachable storage. A drive without a medium, or a device
 * that is not a disk, fails with other errors.
 */
static bool path_failed(int error)
{
	return error == -EIO || error == -ETIMEDOUT || error == -ENOLINK || error == -EREMOTEIO ||
	       error == -EBADMSG; /* the child's result was invalid */
}

/*
 * Classify a probe result: add a quorum disk to the list, record a skip reason for a device that an
 * administrator might expect to see, and ignore everything else. If `label` is not NULL, a usable
 * disk with another label is ignored too.
 */
static void result_classify(struct discover_list *list, const char *label, const char *path,
			    const struct discover_probe *p)
{
	struct discover_disk *disk = &list->disk[list->count];

	if (p->error == -ETIMEDOUT && p->sector_size == 0) {
		skip(list, "%s did not respond within %u ms", path, (unsigned)DISCOVER_DEADLINE_MS);
	} else if (path_failed(p->error)) {
		skip(list, "%s cannot be read: %s", path, device_error(-p->error));
	} else if (p->error == -EACCES) {
		list->denied++;
	} else if (p->error == -ENOENT) {
		if (list->nodeless++ == 0)
			memcpy(list->nodeless_path, path, sizeof(list->nodeless_path));
	} else if (p->error != 0 || p->corruption == QD_BAD_ENVELOPE_MAGIC) {
		return;
	} else if (p->corruption != QD_CORRUPT_NONE) {
		skip(list, "%s: %s", path, qd_corrupt_text(p->corruption));
	} else if (p->content.raid_member) {
		skip(list, "%s is a member of an md array", path);
	} else if (p->label.sector_size != p->sector_size) {
		skip(list, "%s has %u-byte sectors, but its label records %u", path, p->sector_size,
		     p->label.sector_size);
	} else if (label && !discover_label_matches(p->label.name, label)) {
		return;
	} else if (list->count == DISCOVER_DISKS_MAX) {
		list->more++;
	} else {
		memcpy(disk->path, path, sizeof(disk->path));
		disk->probe = *p;
		list->count++;
	}
}

/*
 * Probe these candidates in parallel. If `content` is true, also run libblkid on those without a
 * valid label.
 */
static int candidates_probe(struct child_set *set, const struct candidate *candidates,
			    unsigned count, bool content, struct discover_probe *ret_probes)
{
	struct answer *answers = shared_new((count + 1) * sizeof(*answers));
	int error = answers ? 0 : -ENOMEM;

	for (unsigned i = 0; i < count && error == 0; i++) {
		struct probe_request q = {
			.answer = &answers[i],
			.path = candidates[i].path,
			.rdev = candidates[i].rdev,
			.content = content,
		};

		error = child_set_spawn(set, probe_child, &q);
	}
	if (error == 0)
		error = child_set_wait(set, DISCOVER_DEADLINE_MS);
	for (unsigned i = 0; i < count && answers; i++) {
		if (answers[i].given)
			probe_copy_checked(&answers[i], &ret_probes[i]);
		else
			ret_probes[i] = (struct discover_probe){ .error = -ETIMEDOUT };
	}
	if (answers)
		(void)munmap(answers, (count + 1) * sizeof(*answers));
	return error == -ETIMEDOUT ? 0 : error;
}

/* Working memory of a round, too large for the stack. */
struct round {
	struct child_set set;
	struct discover_probe probes[DISCOVER_ROUND_MAX];
};

/* Probe `count` devices at once, and report each one. `content` is as for candidates_probe(). */
static int round_run(const struct candidate *candidates, unsigned count, bool content,
		     discover_report_fn report, void *arg)
{
	struct round *round = malloc(sizeof(*round));
	int error;

	if (!round)
		return -ENOMEM;
	error = child_set_open(&round->set);
	if (error == 0)
		error = candidates_probe(&round->set, candidates, count, content, round->probes);
	child_set_close(&round->set);
	for (unsigned i = 0; i < count && error == 0; i++)
		report(arg, candidates[i].path, &round->probes[i]);
	free(round);
	return error;
}

/* Probe the devices and report each one. `all` selects the behavior of discover_all(). */
static int scan_run(const struct discover_roots *roots, bool all, discover_report_fn report,
		    void *arg)
{
	struct candidates c = { .count = 0 };
	int error = candidates_read(roots, all, &c);

	for (unsigned first = 0; first < c.count && error == 0; first += DISCOVER_ROUND_MAX)
		error = round_run(&c.device[first], MIN(c.count - first, DISCOVER_ROUND_MAX), all,
				  report, arg);
	free(c.device);
	return error;
}

struct search {
	const char *label; /* NULL for any */
	struct discover_list *list;
};

static void search_report(void *arg, const char *path, const struct discover_probe *probe)
{
	const struct search *search = arg;

	result_classify(search->list, search->label, path, probe);
}

int discover_scan(const struct discover_roots *roots, const char *label,
		  struct discover_list *ret_list)
{
	struct search search = { .label = label, .list = ret_list };

	memset(ret_list, 0, sizeof(*ret_list));
	return scan_run(roots, /* all */ false, search_report, &search);
}

void discover_add_file(const char *path, const char *label, struct discover_list *list)
{
	char padded_path[DISCOVER_PATH_MAX] = "";
	struct discover_probe probe;

	if (strncmp(path, "/dev/", 5) == 0 || discover_probe(path, &probe) != 0 || probe.rdev != 0)
		return;
	(void)snprintf(padded_path, sizeof(padded_path), "%s", path);
	if (probe.error != 0)
		discover_probe_text(path, &probe, skip_next(list), sizeof(list->skip[0]));
	else if (!label || probe.corruption != QD_CORRUPT_NONE ||
		 discover_label_matches(probe.label.name, label))
		result_classify(list, label, padded_path, &probe);
}

int discover_all(const struct discover_roots *roots, discover_report_fn report, void *arg)
{
	return scan_run(roots, /* all */ true, report, arg);
}
