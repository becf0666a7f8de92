/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects whether a device is in use, either by this host or by nodes that write heartbeats to it.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include <sys/sysmacros.h>

#include "io/disk/node_slots.h"
#include "mkqdisk.h"
#include "io/system/clock.h"

#define WATCH_STEP_MS 250u

/* Search mountinfo for the device. Its lines begin with "ID PARENT MAJOR:MINOR ROOT MOUNTPOINT". */
static bool use_mounted(dev_t rdev, char ret_text[MK_USE_MAX])
{
	FILE *f = fopen("/proc/self/mountinfo", "re");
	char *line = NULL, where[256];
	size_t size = 0;
	unsigned major_id, minor_id;
	bool found = false;

	if (!f)
		return false;
	while (!found && getline(&line, &size, f) > 0) {
		found = sscanf(line, "%*u %*u %u:%u %*s %255s", &major_id, &minor_id, where) == 3 &&
			makedev(major_id, minor_id) == rdev;
	}
	free(line);
	(void)fclose(f); /* read only */
	if (found)
		(void)snprintf(ret_text, MK_USE_MAX, "it is mounted on %s", where);
	return found;
}

bool mk_use_local(const struct mk_options *o, const struct discover_probe *probe,
		  char ret_text[MK_USE_MAX])
{
	char holder[128];
	int fd;

	if (use_mounted(probe->rdev, ret_text))
		return true;
	if (discover_holder(&o->roots, probe->rdev, holder, sizeof(holder))) {
		(void)snprintf(ret_text, MK_USE_MAX, "it is held by %s", holder);
		return true;
	}
	fd = nfs_open(o->device, O_RDONLY | O_EXCL);
	if (fd >= 0) {
		(void)close(fd); /* read only */
		return false;
	}
	if (fd != -EBUSY)
		return false; /* the error is reported when the device is opened for writing */
	(void)snprintf(ret_text, MK_USE_MAX,
		       "it is opened exclusively (possible causes: swap space, a partition in use, "
		       "a mount in another namespace, or another program)");
	return true;
}

/* ---- Heartbeats ---- */

static void heartbeat_text(const struct qd_slot *slot, uint32_t node_id, char ret_text[MK_USE_MAX])
{
	const char *name = slot->block.ext.node_name;

	if (slot->result != QD_SLOT_OK)
		(void)snprintf(ret_text, MK_USE_MAX, "node %u is writing heartbeats to it",
			       node_id);
	else
		(void)snprintf(ret_text, MK_USE_MAX,
			       "node %u%s%s%s is writing heartbeats to it in state %s", node_id,
			       name[0] ? " (" : "", name, name[0] ? ")" : "",
			       qd_state_text(slot->block.state));
}

int mk_use_heartbeats(const struct mk_options *o, const struct discover_probe *probe,
		      char ret_text[MK_USE_MAX])
{
	static struct node_slots before, now; /* large */
	const struct qd_device extent = { .slot_size = QD_SLOT_BYTES, .size = probe->size };
	const uint32_t capacity = device_capacity(&extent);
	int error = node_slots_read(o->device, capacity, &before);
	const uint32_t wait_ms = node_slots_watch_ms(&before, ~(qd_mask)0);
	const uint64_t end_ms = clock_now_ms() + wait_ms;
	bool last = wait_ms == 0;

	if (!last)
		mk_warn("%s has been used by a cluster; checking for heartbeats for %u.%u s",
			o->device, wait_ms / 1000, wait_ms % 1000 / 100);
	while (!last && !error) {
		clock_pause(WATCH_STEP_MS);
		last = clock_now_ms() >= end_ms;
		error = node_slots_read(o->device, capacity, &now);
		for (uint32_t i = 0; !error && i < capacity; i++) {
			if (qd_slot_has_new_heartbeat(&before.slot[i], &now.slot[i])) {
				heartbeat_text(&now.slot[i], i + 1, ret_text);
				return 1;
			}
		}
	}
	return error;
}
