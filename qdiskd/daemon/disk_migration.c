/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Guard the migration of all nodes to another quorum disk. No node may start on the new disk before
 * the migration, or on the old disk after it. The new disk provides no vote until all nodes have
 * written heartbeats to it; see core/guard/peers.c.
 */
#include "disk_migration.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "context.h"
#include "daemon.h"
#include "io/disk/node_slots.h"
#include "exit_status.h"
#include "startup.h"
#include "startup_disk.h"
#include "startup_log.h"

/* ---- At startup ---- */

int startup_check_migration(struct daemon *d)
{
	static struct node_slots now; /* large */
	int rc;

	/* A coordinated restart may use the reserved disk. It may also return to the old disk if
	 * the change was reverted, because the new disk provides no vote without this node. */
	if (d->restarted.coordinated)
		return EXIT_OK;
	if (d->disk.label.reserved)
		return startup_fail(
			d, EXIT_CONFIG,
			"this disk is reserved for a migration from another quorum disk, "
			"which has not finished. Run 'qdisk-tool reload' on the running "
			"nodes; if qdiskd is not running on any node, relabel the disk with "
			"'mkqdisk -c'");
	rc = node_slots_read(d->disk.path, qd_label_capacity(&d->disk.label), &now);
	if (rc != 0)
		return startup_fail(
			d, EXIT_DEVICE,
			"cannot read the nodes' slots: %s; check the path to the storage",
			device_error(-rc));
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		const struct qd_restart_request *next = &now.restart_request[i];

		if (memcmp(next->uuid, qd_no_uuid, QD_UUID_LEN) != 0 &&
		    memcmp(next->uuid, d->disk.label.uuid, QD_UUID_LEN) != 0)
			return startup_fail(
				d, EXIT_CONFIG,
				"node %s has migrated from this quorum disk to the one labeled "
				"'%s'; configure that label here too. To reuse this disk, relabel "
				"it with 'mkqdisk -c'",
				QD_NODE_TEXT(&d->cs_config, i + 1), next->label);
	}
	return EXIT_OK;
}

int startup_claim_disk(struct daemon *d)
{
	struct qd_label *label = &d->disk.label;

	if (!label->has_ext || (label->cluster[0] && !label->reserved))
		return EXIT_OK; /* already claimed, or a CMAN label without room for the name */
	label->reserved = false;
	(void)snprintf(label->cluster, sizeof(label->cluster), "%.*s",
		       (int)sizeof(label->cluster) - 1, d->cs_config.cluster);
	return label_write(d);
}

/* ---- In qdiskd -n, on behalf of a running daemon ---- */

/* The new disk must be unused, because old status blocks could be mistaken for running nodes. */
int startup_prepare_migration(struct daemon *d)
{
	struct qd_label *label = &d->disk.label;
	uint8_t identity[QD_UUID_LEN];
	char now[DISCOVER_UUID_MAX];
	uint64_t uuid[2] = { 0 };
	bool moves;

	qd_label_identity(label, identity);
	discover_uuid_text(identity, now);
	moves = strcmp(now, d->options.current_uuid) != 0;
	if (moves && (!label->has_ext || label->cluster[0]))
		return startup_fail(
			d, EXIT_CONFIG, "%s relabel it with 'mkqdisk -c'",
			label->has_ext
				? "cannot migrate to a disk that a cluster has already used. If the "
				  "other nodes are using it now, restart qdiskd here; otherwise"
				: "cannot migrate to a disk that CMAN has labeled;");
	if (moves && d->options.reserve && !label->reserved) {
		label->reserved = true; /* from now on, no node can start on it alone */
		if (label_write(d) != EXIT_OK)
			return EXIT_DEVICE;
	}
	if (moves)
		memcpy(uuid, label->uuid, sizeof(uuid));
	startup_log(d, "wish %" PRIx32 " %" PRIx64 " %" PRIx64 " %s",
		    qd_restart_request_digest(label->uuid, quorum_device_name(d)), uuid[0], uuid[1],
		    moves ? label->name : "");
	return EXIT_OK;
}

bool restart_request_parse(const char *output, struct qd_restart_request *ret)
{
	uint64_t uuid[2];
	int at = 0;

	if (sscanf(output, "wish %" SCNx32 " %" SCNx64 " %" SCNx64 " %n", &ret->digest, &uuid[0],
		   &uuid[1], &at) != 3)
		return false;
	memcpy(ret->uuid, uuid, sizeof(ret->uuid));
	(void)snprintf(ret->label, sizeof(ret->label), "%s", output + at);
	return true;
}
