/* SPDX-License-Identifier: BSD-3-Clause */
/* Relates the constants for events to their names; see event_kind.h. */
#include "event_kind.h"

#include <assert.h>
#include <strings.h>

static const char *const names[] = {
#define NAME(kind, name) name,
	EVENT_KINDS(NAME)
#undef NAME
};

static const char *first_name(event_mask events)
{
	assert(events != 0);
	return names[__builtin_ctzll(events)];
}

const char *event_kind_name(enum event_kind kind)
{
	return first_name(kind);
}

bool event_mask_has(event_mask events, const char *name)
{
	for (event_mask rest = events; rest; rest &= rest - 1) {
		if (strcasecmp(first_name(rest), name) == 0)
			return true;
	}
	return false;
}
