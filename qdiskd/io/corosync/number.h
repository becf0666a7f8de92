/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Read a cmap integer of any type, because corosync.conf and corosync-cmapctl use different ones.
 */
#ifndef QD_COROSYNC_NUMBER_H
#define QD_COROSYNC_NUMBER_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include <corosync/cmap.h>

/** One case of the switch in cs_number(). */
#define CS_NUMBER_CASE(type, as)                    \
	case type: {                                \
		as value;                           \
		memcpy(&value, raw, sizeof(value)); \
		n = (int64_t)value;                 \
		break;                              \
	}

/**
 * Convert the cmap value at `raw`, which need not be aligned.
 *
 * @return false if the value is not an integer, is negative, or exceeds INT64_MAX
 */
static inline bool cs_number(cmap_value_types_t type, const void *raw, uint64_t *ret)
{
	int64_t n = -1;

	switch (type) {
		CS_NUMBER_CASE(CMAP_VALUETYPE_INT8, int8_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_UINT8, uint8_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_INT16, int16_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_UINT16, uint16_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_INT32, int32_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_UINT32, uint32_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_INT64, int64_t)
		CS_NUMBER_CASE(CMAP_VALUETYPE_UINT64, uint64_t)
	case CMAP_VALUETYPE_FLOAT:
	case CMAP_VALUETYPE_DOUBLE:
	case CMAP_VALUETYPE_STRING:
	case CMAP_VALUETYPE_BINARY:
		break;
	}
	if (n < 0)
		return false;
	*ret = (uint64_t)n;
	return true;
}

#endif
