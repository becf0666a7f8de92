/* SPDX-License-Identifier: BSD-3-Clause */
/* Encode and decode the label, and identify a disk by it. qdisk-format(5) gives the layout. */
#include <string.h>

#include "bytes.h"

const uint8_t qd_no_uuid[QD_UUID_LEN];
static const uint8_t no_incarnation[8];

static bool sector_size_known(uint32_t size)
{
	return size >= 512 && size <= QD_SECTOR_MAX && (size & (size - 1)) == 0;
}

static bool label_ext_valid(const struct qd_label *label)
{
	return label->capacity >= QD_NODE_MAX_CMAN && label->capacity <= QD_NODE_MAX &&
	       qd_text_is_terminated(label->cluster, sizeof(label->cluster));
}

bool qd_label_valid(const struct qd_label *label)
{
	return qd_text_is_terminated(label->host, sizeof(label->host)) &&
	       qd_text_is_terminated(label->name, sizeof(label->name)) &&
	       sector_size_known(label->sector_size) && (!label->has_ext || label_ext_valid(label));
}

/* Validate the label's envelope and payload. A label from Red Hat Cluster Manager 1.2 has the same
 * envelope and is always rejected, so it is reported as such regardless of its length and CRCs. */
static enum qd_corrupt label_check(const struct qd_disk_envelope *e, const struct qd_disk_label *d)
{
	uint32_t magic = qd_get_be32(d->magic);
	enum qd_corrupt reason = qd_envelope_check(e, d, sizeof(*d));

	if (reason != QD_BAD_ENVELOPE_MAGIC && magic == QD_MAGIC_LABEL_RHCM12)
		return QD_BAD_RHCM12;
	if (reason != QD_CORRUPT_NONE)
		return reason;
	if (magic != QD_MAGIC_LABEL)
		return QD_BAD_MAGIC;
	if (qd_get_be32(d->version) != QD_LABEL_VERSION)
		return QD_BAD_VERSION;
	if (!qd_text_is_terminated(d->host, sizeof(d->host)) ||
	    !qd_text_is_terminated(d->name, sizeof(d->name)))
		return QD_BAD_TEXT;
	if (!sector_size_known(qd_get_be32(d->sector_size)))
		return QD_BAD_SECTOR_SIZE;
	return QD_CORRUPT_NONE;
}

/* Decode the label's extension record into `ret`, whose extension members must be 0 on entry. If a
 * value is invalid, return false and leave `ret` unchanged. */
static bool label_ext_get(const struct qd_disk_label_ext *d, struct qd_label *ret)
{
	struct qd_label label = *ret;

	if (!qd_text_is_terminated(d->cluster, sizeof(d->cluster)))
		return false;
	label.has_ext = true;
	memcpy(label.uuid, d->uuid, sizeof(label.uuid));
	qd_get_text(label.cluster, d->cluster, sizeof(label.cluster));
	label.capacity = qd_get_be32(d->capacity);
	label.reserved = qd_get_be32(d->reserved) == 1;
	memcpy(label.replaces, d->replaces, sizeof(label.replaces));
	if (!label_ext_valid(&label))
		return false;
	*ret = label;
	return true;
}

enum qd_corrupt qd_label_decode(const void *bytes, size_t size, struct qd_label *ret_label)
{
	const struct qd_disk_envelope *e = bytes;
	const struct qd_disk_label *d = (const void *)(e + 1);
	const struct qd_disk_label_ext *x = (const void *)(d + 1);
	enum qd_corrupt reason;

	if (size < sizeof(*e) + sizeof(*d))
		return QD_BAD_SHORT;
	reason = label_check(e, d);
	if (reason != QD_CORRUPT_NONE)
		return reason;
	memset(ret_label, 0, sizeof(*ret_label));
	ret_label->created_s = qd_get_be64(d->created_s);
	qd_get_text(ret_label->host, d->host, sizeof(ret_label->host));
	qd_get_text(ret_label->name, d->name, sizeof(ret_label->name));
	ret_label->sector_size = qd_get_be32(d->sector_size);
	if (size >= QD_LABEL_EXT_OFFSET + sizeof(*x) &&
	    qd_ext_valid(&x->head, no_incarnation, e, sizeof(*x)))
		(void)label_ext_get(x, ret_label); /* has_ext reports the outcome */
	return QD_CORRUPT_NONE;
}

static void label_ext_put(struct qd_disk_label_ext *d, const struct qd_label *label)
{
	memcpy(d->uuid, label->uuid, sizeof(d->uuid));
	qd_put_text(d->cluster, label->cluster, sizeof(d->cluster));
	qd_put_be32(&d->capacity, label->capacity);
	qd_put_be32(&d->reserved, label->reserved);
	memcpy(d->replaces, label->replaces, sizeof(d->replaces));
}

void qd_label_encode(const struct qd_label *label, void *ret_bytes, size_t size)
{
	struct qd_disk_envelope *e = ret_bytes;
	struct qd_disk_label *d = (void *)(e + 1);
	struct qd_disk_label_ext *x = (void *)(d + 1);

	assert(qd_label_valid(label));
	assert(size >= QD_LABEL_EXT_OFFSET + sizeof(*x));
	assert(size <= QD_SLOT_BYTES);
	memset(ret_bytes, 0, size);
	qd_put_be32(&d->magic, QD_MAGIC_LABEL);
	qd_put_be32(&d->version, QD_LABEL_VERSION);
	qd_put_be64(&d->created_s, label->created_s);
	qd_put_text(d->host, label->host, sizeof(d->host));
	qd_put_text(d->name, label->name, sizeof(d->name));
	qd_put_be32(&d->sector_size, label->sector_size);
	qd_envelope_put(e, d, sizeof(*d), label->created_s, &d->zero);
	if (!label->has_ext)
		return;
	label_ext_put(x, label);
	qd_ext_seal(&x->head, no_incarnation, e, sizeof(*x));
}

void qd_label_identity(const struct qd_label *label, uint8_t ret_identity[QD_UUID_LEN])
{
	struct {
		qd_be64 created_s;
		qd_be32 host, name;
	} derived;

	static_assert(sizeof(derived) == QD_UUID_LEN, "as long as a UUID");
	qd_put_be64(&derived.created_s, label->created_s);
	qd_put_be32(&derived.host, qd_crc(0, label->host, strlen(label->host)));
	qd_put_be32(&derived.name, qd_crc(0, label->name, strlen(label->name)));
	memcpy(ret_identity, label->has_ext ? (const void *)label->uuid : &derived, QD_UUID_LEN);
}

bool qd_label_same_disk(const struct qd_label *a, const struct qd_label *b)
{
	uint8_t one[QD_UUID_LEN], other[QD_UUID_LEN];

	qd_label_identity(a, one);
	qd_label_identity(b, other);
	return a->has_ext == b->has_ext && memcmp(one, other, QD_UUID_LEN) == 0;
}

bool qd_label_replaces(const struct qd_label *label, const uint8_t identity[QD_UUID_LEN])
{
	for (unsigned i = 0; i < QD_REPLACES_MAX; i++) {
		if (memcmp(label->replaces[i], identity, QD_UUID_LEN) == 0)
			return memcmp(identity, qd_no_uuid, QD_UUID_LEN) != 0;
	}
	return false;
}
