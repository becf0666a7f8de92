/* SPDX-License-Identifier: BSD-3-Clause */
/* Update the snapshot of corosync's state, and parse cmap keys and sbd's settings. See state.h. */
#include "state.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CS_SBD_DEFAULT_MS 5000u

qd_mask cs_mask(const uint32_t *ids, uint32_t count, uint32_t *ret_dropped)
{
	qd_mask mask = 0;
	uint32_t dropped = 0;

	for (uint32_t i = 0; i < count; i++) {
		if (qd_bit(ids[i]))
			mask |= qd_bit(ids[i]);
		else
			dropped++;
	}
	*ret_dropped = dropped;
	return mask;
}

void cs_state_membership(struct qd_corosync *s, struct qd_ring_id ring, const uint32_t *ids,
			 uint32_t count)
{
	if (!qd_ring_id_equal(s->ring, ring)) {
		s->test_sent_ms = 0; /* the stall has ended with the old membership */
		s->membership_count++;
	}
	s->ring = ring;
	s->members = cs_mask(ids, count, &s->members_dropped);
	s->syncing = s->ring.seq != s->view_seq;
}

void cs_state_view(struct qd_corosync *s, bool quorate, uint64_t ring_seq, const uint32_t *ids,
		   uint32_t count)
{
	uint32_t dropped;

	s->quorate = quorate;
	s->view = cs_mask(ids, count, &dropped);
	s->view_seq = ring_seq;
	s->syncing = s->ring.seq != s->view_seq;
}

bool cs_state_polled(struct qd_corosync *s, const struct cs_vote *vote, bool cast, bool accepted)
{
	bool same = s->polled_seq && s->polled_accepted == accepted && s->polled_cast == cast &&
		    qd_ring_id_equal(s->polled_ring, vote->ring);

	s->polled_seq = vote->seq;
	s->polled_accepted = accepted;
	s->polled_cast = cast;
	s->polled_ring = vote->ring;
	s->polled_quorate = true; /* assume so until corosync has been queried again */
	return !same;
}

void cs_state_reset(struct qd_corosync *s)
{
	*s = (struct qd_corosync){ .process_exited = s->process_exited,
				   .disconnect_count = s->disconnect_count + s->connected,
				   .membership_count = s->membership_count + s->connected };
}

void cs_state_error(struct cs_updates *updates, const char *format, ...)
{
	char text[CS_ERROR_LEN];
	va_list args;

	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* truncation is harmless */
	va_end(args);
	if (strcmp(text, updates->error) == 0)
		return;
	memcpy(updates->error, text, sizeof(text));
	updates->error_changes++;
}

static bool cs_polled_differs(const struct qd_corosync *a, const struct qd_corosync *b)
{
	return a->polled_accepted != b->polled_accepted || a->polled_cast != b->polled_cast ||
	       a->polled_quorate != b->polled_quorate ||
	       !qd_ring_id_equal(a->polled_ring, b->polled_ring);
}

bool cs_state_differs(const struct qd_corosync *a, const struct qd_corosync *b)
{
	return a->connected != b->connected || a->process_exited != b->process_exited ||
	       !qd_ring_id_equal(a->ring, b->ring) || a->members != b->members ||
	       a->members_dropped != b->members_dropped || a->syncing != b->syncing ||
	       a->quorate != b->quorate || a->view != b->view || a->view_seq != b->view_seq ||
	       a->quorum != b->quorum || a->total_votes != b->total_votes ||
	       a->expected_votes != b->expected_votes || a->device_votes != b->device_votes ||
	       a->registered != b->registered || a->device_disabled != b->device_disabled ||
	       cs_polled_differs(a, b) || a->stale_cast != b->stale_cast ||
	       a->stale_cast_inherited != b->stale_cast_inherited ||
	       a->vote_in_flight != b->vote_in_flight || a->cast_in_flight != b->cast_in_flight ||
	       a->late_cast_in_flight != b->late_cast_in_flight ||
	       a->disk_failed != b->disk_failed || a->left != b->left || a->asking != b->asking ||
	       a->ready != b->ready || a->unready != b->unready ||
	       a->consent.nodes != b->consent.nodes;
}

bool cs_vote_due(const struct cs_vote *vote, uint64_t now_ms)
{
	return vote->cast && now_ms <= vote->good_until_ms;
}

int cs_node_position(const char *key, uint32_t *ret_position)
{
	static const char prefix[] = "nodelist.node.";
	unsigned long position;
	char *end;

	if (strncmp(key, prefix, sizeof(prefix) - 1) != 0)
		return -EINVAL;
	key += sizeof(prefix) - 1;
	if (*key < '0' || *key > '9')
		return -EINVAL;
	errno = 0;
	position = strtoul(key, &end, 10);
	if (errno || *end != '.' || position > UINT32_MAX)
		return -EINVAL;
	*ret_position = (uint32_t)position;
	return 0;
}

/*
 * Convert a time in sbd's syntax, such as 5, 5s, 5000ms or 1m, with or without quotes, to
 * milliseconds. Return 0 if it is invalid.
 */
static uint32_t sbd_time_ms(const char *text)
{
	static const struct {
		const char *unit;
		unsigned long ms;
	} units[] = { { "ms", 1 },     { "msec", 1 },  { "", 1000 },	{ "s", 1000 },
		      { "sec", 1000 }, { "m", 60000 }, { "min", 60000 } };
	unsigned long value;
	size_t len;
	char *end;

	text += *text == '"' || *text == '\'';
	if (*text < '0' || *text > '9')
		return 0;
	errno = 0;
	value = strtoul(text, &end, 10);
	len = strcspn(end, "\"' \t\r\n#");
	for (size_t i = 0; !errno && i < sizeof(units) / sizeof(units[0]); i++) {
		if (len == strlen(units[i].unit) && memcmp(end, units[i].unit, len) == 0)
			return value > UINT32_MAX / units[i].ms ? UINT32_MAX
								: (uint32_t)(value * units[i].ms);
	}
	return 0;
}

/* Return the text after the last assignment that begins with `key`, or NULL if there is none. */
static const char *sbd_value(const char *text, const char *key)
{
	const char *value = NULL;

	while (*text) {
		text += strspn(text, " \t");
		if (strncmp(text, "export ", 7) == 0)
			text += 7;
		if (strncmp(text, key, strlen(key)) == 0)
			value = text + strlen(key);
		text += strcspn(text, "\n");
		text += *text == '\n';
	}
	return value;
}

uint32_t cs_sbd_timeout(const char *text)
{
	const char *value = sbd_value(text, "SBD_WATCHDOG_TIMEOUT=");

	return value ? sbd_time_ms(value) : CS_SBD_DEFAULT_MS;
}

bool cs_sbd_disks(const char *text, char ret_disks[CS_SBD_DISKS_LEN])
{
	const char *value = sbd_value(text, "SBD_DEVICE=");

	if (!value)
		value = "";
	value += *value == '"' || *value == '\'';
	(void)snprintf(ret_disks, CS_SBD_DISKS_LEN, "%.*s", (int)strcspn(value, "\"'#\r\n"), value);
	return strchr(ret_disks, '/') != NULL;
}
