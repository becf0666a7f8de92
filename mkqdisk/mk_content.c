/* SPDX-License-Identifier: BSD-3-Clause */
/* The content check: would labeling destroy anything on the device?
 *
 * qdisk-tool add-disk and replace-disk label through mkqdisk, so this is the only such check. */
#include <string.h>

#include "mkqdisk.h"
#include "qd_eventlog.h"

#define CHUNK_BYTES 65536u

/* Read the area that a quorum disk uses, or the whole of a file. Returns 1 if it holds only zeros,
 * 0 if it holds anything else, or a negative errno. */
static int area_is_blank(const struct qd_device *device)
{
	static const uint8_t zeros[CHUNK_BYTES];
	static uint8_t bytes[CHUNK_BYTES];
	const uint64_t readable = device->size - device->size % device->sector_size;
	const bool whole = device_is_file(device) || readable < QD_EVENTLOG_END;
	const uint64_t end = whole ? readable : QD_EVENTLOG_END;

	if (device_is_file(device) && readable != device->size)
		return 0; /* the partial sector at the end may hold data */
	for (uint64_t offset = 0; offset < end; offset += CHUNK_BYTES) {
		size_t size = end - offset < CHUNK_BYTES ? (size_t)(end - offset) : CHUNK_BYTES;
		int error = device_read(device, offset, bytes, size);

		if (error < 0)
			return error;
		if (memcmp(bytes, zeros, size) != 0)
			return 0;
	}
	return 1;
}

/* libblkid does not recognize everything: an sbd device or a raw database has no signature that
 * it knows. So a device without a signature counts as blank only if it reads as zeros. */
static enum mk_content unrecognized_content(const struct mk_options *o)
{
	struct qd_device device = { .fd = -1 };
	int result = device_open(o->device, DEVICE_READ, &device);

	if (result == 0)
		result = area_is_blank(&device);
	device_close(&device);
	if (result == 1)
		return MK_CONTENT_NONE;
	if (result == 0)
		mk_warn("%s holds data of an unknown format", o->device);
	else
		mk_warn("%s may hold data: it cannot be read: %s", o->device,
			device_error(-result));
	return MK_CONTENT_DATA;
}

enum mk_content mk_content_check(const struct mk_options *o, const struct discover_probe *probe)
{
	char created[MK_TIME_MAX];

	if (probe->corruption == QD_CORRUPT_NONE) {
		mk_time_text(probe->label.created_s, created);
		mk_warn("%s holds a quorum disk labeled '%s', created by %s on %s", o->device,
			probe->label.name, probe->label.host, created);
	}
	if (probe->content.found) {
		mk_warn("%s holds %s", o->device, probe->content.text);
		return MK_CONTENT_DATA;
	}
	if (probe->corruption != QD_CORRUPT_NONE)
		return unrecognized_content(o);
	return discover_label_matches(probe->label.name, o->label) ? MK_CONTENT_SAME_LABEL
								   : MK_CONTENT_DATA;
}
