/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Startup steps that access the quorum disk: writing its label, and finding out which other nodes
 * use it. A peer that does not advertise its timings affects this node's parameters. A duplicate
 * node ID or an unconfigured node prevents the start.
 */
#include "startup_disk.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "context.h"
#include "daemon.h"
#include "io/disk/node_slots.h"
#include "exit_status.h"
#include "startup.h"
#include "io/system/child.h"
#include "io/system/clock.h"

/*
 * Write the label and return 0 or a positive errno, which becomes the child's exit code. If the
 * write hangs, only the child is stuck in the kernel. This is the only write that does not pass
 * through io/disk/aio.c, so it verifies the label itself.
 */
static int label_write_in_child(const struct daemon *d)
{
	const struct qd_device *dev = &d->disk.device;
	uint8_t bytes[QD_SECTOR_MAX] = { 0 };
	struct qd_label found;
	int rc;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* cannot fail: a valid signal */
	(void)close(d->instance.lock_fd);
	(void)close_range(STDIN_FILENO, STDERR_FILENO, 0);
	rc = device_read(dev, 0, bytes, dev->sector_size);
	if (rc != 0)
		return -rc;
	if (qd_label_decode(bytes, dev->sector_size, &found) != QD_CORRUPT_NONE ||
	    !qd_label_same_disk(&found, &d->disk.label))
		return DEVICE_LABEL_CHANGED;
	qd_label_encode(&d->disk.label, bytes, dev->sector_size);
	rc = device_write(dev, 0, bytes, dev->sector_size);
	return -(rc == 0 ? device_flush(dev) : rc);
}

/* Read the label into `ret_probe`. Return true if it shows that d->disk.label has been written. */
static bool label_reads_back(const struct daemon *d, struct discover_probe *ret_probe)
{
	if (discover_probe(d->disk.path, ret_probe) != 0 || ret_probe->error)
		return false;
	if (ret_probe->corruption != QD_CORRUPT_NONE)
		return false;

	/* If the reservation differs, the write was lost or another node has overwritten it. */
	return ret_probe->label.reserved == d->disk.label.reserved;
}

int label_write(struct daemon *d)
{
	static struct discover_probe back; /* large */
	struct child c = { 0 };
	int rc = child_fork(&c);

	if (rc == 0)
		_exit(label_write_in_child(d));
	if (rc > 0)
		rc = -abs(child_wait(&c, DISCOVER_DEADLINE_MS));
	child_kill(&c, 0);
	if (rc == 0 && !label_reads_back(d, &back))
		rc = back.error ? back.error : -EIO;
	if (rc != 0)
		return startup_fail(
			d, EXIT_DEVICE, "cannot write the label: %s",
			rc == -ETIMEDOUT
				? "the disk is not responding; check the path to the storage"
				: device_error(-rc));
	d->disk.label = back.label;
	return EXIT_OK;
}

/* ---- Peers that do not advertise their timings ---- */

static void check_peers_without_timings(struct daemon *d, const struct node_slots *now)
{
	for_each_node (id, ~qd_bit(d->params.node_id))
		d->peer_without_timings |= qd_block_from_running_cman(&now->slot[id - 1].block);
}

/* ---- Duplicate node IDs and unconfigured nodes ---- */

/*
 * Return those of `nodes` whose slots record an active state. If `before` is not NULL, a node must
 * also have written a heartbeat since that earlier read.
 */
static qd_mask active_nodes(qd_mask nodes, const struct node_slots *before,
			    const struct node_slots *now)
{
	for_each_node (id, nodes) {
		const struct qd_slot *slot = &now->slot[id - 1];

		if (slot->block.state == QD_STATE_NONE || slot->block.state == QD_STATE_EVICTED)
			nodes &= ~qd_bit(id);
		else if (before && !qd_slot_has_new_heartbeat(&before->slot[id - 1], slot))
			nodes &= ~qd_bit(id); /* a node that has crashed leaves an active state */
	}
	return nodes;
}

static int refuse_unexpected_node(struct daemon *d, const struct qd_block *b)
{
	const char *name = b->ext.node_name[0] ? b->ext.node_name : "name unknown";

	if (b->node_id == d->params.node_id)
		return startup_fail(
			d, EXIT_DUPLICATE,
			"another machine (%s) is writing heartbeats with node ID %u, which "
			"is also the ID of this node (%s); give each node a unique nodeid "
			"in corosync.conf. A cloned cluster needs its own quorum disk",
			name, b->node_id, d->params.node_name);
	return startup_fail(d, EXIT_CONFIG,
			    "node ID %u (%s) is using this disk but is missing from the local "
			    "corosync.conf; copy corosync.conf from that node or, if it was "
			    "removed from the cluster, stop qdiskd there",
			    b->node_id, name);
}

/* A failed read counts as no activity. The first cycle will report the disk error. */
int startup_check_duplicate_id(struct daemon *d)
{
	static struct node_slots now, before; /* large */
	uint32_t wait_ms;
	qd_mask active;

	(void)node_slots_read(d->disk.path, qd_label_capacity(&d->disk.label), &now);
	check_peers_without_timings(d, &now);
	active = active_nodes(~d->params.nodes | qd_bit(d->params.node_id), NULL, &now);
	wait_ms = MAX(3 * d->params.timings.interval_ms,
		      node_slots_watch_ms(&now, active & ~qd_bit(d->params.node_id)));
	/* Require two heartbeats, because one may be a delayed write of the previous daemon. */
	for (unsigned heartbeats = 0; active && heartbeats < 2; heartbeats++) {
		before = now;
		clock_pause((int)wait_ms);
		(void)node_slots_read(d->disk.path, qd_label_capacity(&d->disk.label), &now);
		active = active_nodes(active, &before, &now);
	}
	return active ? refuse_unexpected_node(d, &now.slot[qd_lowest(active) - 1].block) : EXIT_OK;
}
