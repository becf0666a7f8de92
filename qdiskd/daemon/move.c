/* A move of all nodes to another quorum disk: nobody begins on the next one before they come, nor on the
 * old one afterwards. The next one gives votes when all have beaten there: rules/fresh_disk.c. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon.h"
#include "lun/discover.h"

int slots_read(const struct daemon *d, uint8_t **ret_bytes)
{
	const size_t size = (size_t)qd_label_capacity(&d->lun.label) * d->lun.device.slot_size;

	*ret_bytes = malloc(size);
	return *ret_bytes ? discover_read(d->lun.path, d->lun.device.slot_size, *ret_bytes, size)
			  : -ENOMEM;
}

static const uint8_t *slot_at(const struct daemon *d, const uint8_t *bytes, uint32_t id)
{
	return bytes + (size_t)(id - 1) * d->lun.device.slot_size;
}

struct qd_slot slot_decode(const struct daemon *d, const uint8_t *bytes, uint32_t id)
{
	struct qd_slot slot = { .result = QD_SLOT_CORRUPT };

	if (qd_block_decode(slot_at(d, bytes, id), d->lun.device.sector_size, id, &slot.block) == QD_FINE)
		slot.result = QD_SLOT_OK;
	return slot;
}

/* ---- At a start ---- */

/* Has the node of this slot left for another LUN than this one? */
static bool left_for_another(const struct qd_label *label, const struct qd_block *b, const struct qd_wish *wish)
{
	return b->has_ext && (b->ext.flags & QD_EXT_LEAVING) && wish->digest &&
	       memcmp(wish->uuid, qd_no_uuid, QD_UUID_LEN) != 0 &&
	       memcmp(wish->uuid, label->uuid, QD_UUID_LEN) != 0;
}

static int refuse_left(const struct daemon *d, const struct qd_block *b, const struct qd_wish *wish)
{
	return start_refuse(d, EXIT_CONFIG, "node %u (%s) has moved from this quorum disk to the one labelled "
			    "'%s'; use that one, or label this one anew with mkqdisk -c",
			    b->node_id, b->ext.node_name, wish->label);
}

int start_moved(const struct daemon *d)
{
	const struct qd_label *label = &d->lun.label;
	uint8_t *bytes;
	int rc;

	if (d->restarted.why == RESTART_IN_STEP)
		return EXIT_OK;	/* on the old disk: the move was taken back, and without us the next one has no votes */
	if (label->reserved)
		return start_refuse(d, EXIT_CONFIG, "nodes that run on another quorum disk are to move to this "
				    "one, and have not yet; have them read their configuration again "
				    "(qdisk-tool status tells for whom they wait), or, if none runs, label "
				    "this one anew with mkqdisk -c");
	rc = slots_read(d, &bytes);
	if (rc != 0)
		rc = start_refuse(d, EXIT_DEVICE, "cannot read the slots: %s", device_error(-rc));
	for (uint32_t id = 1; rc == EXIT_OK && id <= qd_label_capacity(label); id++) {
		const struct qd_slot slot = slot_decode(d, bytes, id);
		struct qd_wish wish;

		if (slot.result != QD_SLOT_OK || !slot.block.has_ext)
			continue;
		wish = qd_block_wish(slot_at(d, bytes, id));
		if (left_for_another(label, &slot.block, &wish))
			rc = refuse_left(d, &slot.block, &wish);
	}
	free(bytes);
	return rc;
}

/* ---- Whose disk it is ---- */

/* No node begins there alone from then on. */
static int reserve(struct daemon *d)
{
	struct qd_label label = d->lun.label;

	label.reserved = true;
	return label_write(d, &label);
}

int start_claim(struct daemon *d)
{
	struct qd_label label = d->lun.label;
	int rc;

	if (!label.has_ext || (label.cluster[0] && !label.reserved))
		return EXIT_OK; /* a label of the legacy mkqdisk has no room for it */
	label.reserved = false;
	(void)snprintf(label.cluster, sizeof(label.cluster), "%.*s", (int)sizeof(label.cluster) - 1,
		       d->facts.cluster);
	rc = label_write(d, &label);
	if (rc == 0)
		return EXIT_OK;
	return start_refuse(d, EXIT_DEVICE, "cannot write its label: %s",
			    rc == -ETIMEDOUT ? "it does not answer; check the path to the storage"
					     : device_error(-rc));
}

/* ---- For a daemon that runs, perhaps on another disk ---- */

/* Only a disk on which no node has beaten yet: old blocks could be taken for nodes that still count. */
int start_wish(struct daemon *d)
{
	const struct qd_label *label = &d->lun.label;
	uint8_t identity[QD_UUID_LEN];
	char now[DISCOVER_UUID_MAX];
	uint64_t uuid[2] = { 0 };
	bool moves;

	qd_label_identity(label, identity);
	discover_uuid_text(identity, now);
	moves = strcmp(now, d->options.leaves) != 0;
	if (moves && (!label->has_ext || label->cluster[0]))
		return start_refuse(d, EXIT_CONFIG, "%s label it anew with mkqdisk -c",
				    label->has_ext ? "has been a quorum disk; if other nodes run on it restart qdiskd here, else"
						   : "was labelled by the Cluster Suite; to move to it");
	if (moves && !label->reserved && reserve(d) != 0)
		return start_refuse(d, EXIT_DEVICE, "its label cannot be written");
	if (moves)
		memcpy(uuid, label->uuid, sizeof(uuid));
	fprintf(stderr, "wish %" PRIx32 " %" PRIx64 " %" PRIx64 " %s\n",
		qd_wish_digest(label->uuid, start_device_name(d)), uuid[0], uuid[1],
		moves ? label->name : "");
	return EXIT_OK;
}

bool wish_hear(const char *said, struct qd_wish *ret)
{
	uint64_t uuid[2];
	uint32_t digest;
	int at = 0;

	if (sscanf(said, "wish %" SCNx32 " %" SCNx64 " %" SCNx64 " %n", &digest, &uuid[0], &uuid[1], &at) != 3)
		return false;
	*ret = (struct qd_wish){ .digest = digest };
	memcpy(ret->uuid, uuid, sizeof(ret->uuid));
	(void)snprintf(ret->label, sizeof(ret->label), "%s", said + at);
	return true;
}
