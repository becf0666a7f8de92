/* SPDX-License-Identifier: BSD-3-Clause */
/* Describes the present from the daemon's status; see now.h. */
#include "now.h"

#include <string.h>

#include "node_state.h"
#include "qd_protocol.h"

#define ADD(text, ...) qd_text_add(text, NOW_TEXT_LEN, __VA_ARGS__)

static qd_mask mask_of(json_object *status, const char *name)
{
	qd_mask nodes = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		nodes |= reply_has(reply_get(status, name), id) ? qd_bit(id) : 0;
	return nodes;
}

uint32_t now_quorum(json_object *status)
{
	if (!reply_bool(status, "corosync.connected"))
		return 0;
	return reply_bool(status, "corosync.quorate") ? IS_QUORATE : IS_INQUORATE;
}

qd_mask now_members(json_object *status)
{
	return now_quorum(status) ? mask_of(status, "corosync.members") : 0;
}

void now_finish_timeline(struct timeline *s, json_object *status, uint64_t now_ms)
{
	const uint32_t local_id = (uint32_t)reply_factor(status, "node_id");
	const struct timeline_event *last = s->count ? &s->event[s->count - 1] : NULL;
	json_object *nodes = reply_get(status, "nodes");

	for (size_t n = 0; n < reply_count(nodes); n++) {
		json_object *node = json_object_array_get_idx(nodes, n);
		const uint32_t id = (uint32_t)reply_factor(node, "id");

		if (qd_bit(id) && !s->node[id - 1].name[0])
			qd_text_add(s->node[id - 1].name, QD_NAME_LEN, "%s",
				    reply_string(node, "name"));
	}

	s->members = now_members(status);

	/* The journal has no heartbeats, but the daemon that wrote its last event may still run. */
	if (s->from_journal && last && last->data.writer == local_id && now_quorum(status) &&
	    last->at_ms + (uint64_t)reply_number(status, "uptime_ms") >= now_ms)
		s->node[last->data.writer - 1].current =
			(struct last_cycle){ .at_ms = now_ms,
					     .quorate = now_quorum(status) == IS_QUORATE };
	timeline_finish(s, now_ms, mask_of(status, "visible") | qd_bit(local_id));
}

static void describe_node(json_object *status, json_object *node, char *text)
{
	const uint32_t id = (uint32_t)reply_factor(node, "id");
	const char *name = reply_string(node, "name");
	const bool disk_ok = strcmp(reply_string(node, "disk"), "ok") == 0;

	if (id == reply_factor(status, "node_id")) {
		if (strcmp(reply_string(node, "disk"), "HANGS") == 0)
			ADD(text, " %s is waiting for the quorum disk to respond.", name);
		else if (!disk_ok)
			ADD(text, " %s cannot use the quorum disk.", name);
	} else if (!qd_has(now_members(status), id)) {
		ADD(text,
		    disk_ok ? " %s has recently written heartbeats."
			    : " Do not assume that %s is powered off.",
		    name);
	}
}

/* No event explains a node that has never become quorate, so repeat what the status says. */
static void describe_wait(json_object *status, char *text)
{
	json_object *problems = reply_get(status, "problems");

	for (size_t n = 0; n < reply_count(problems); n++) {
		json_object *problem = json_object_array_get_idx(problems, n);

		if (strcmp(reply_string(problem, "name"), "startup-wait") == 0)
			ADD(text, " It has no quorum because %s.", reply_string(problem, "text"));
	}
}

bool now_describe(const struct timeline *timeline, json_object *status, char text[NOW_TEXT_LEN])
{
	const size_t problems = reply_count(reply_get(status, "problems"));
	const char *local = reply_string(status, "node_name");
	json_object *nodes = reply_get(status, "nodes");
	char names[TIMELINE_NAMES_LEN];
	size_t plain;

	text[0] = '\0';
	if (!status)
		ADD(text,
		    "Now: unknown, because no qdiskd for this quorum disk responds on this host.");
	else if (!now_quorum(status))
		ADD(text,
		    "Now: qdiskd on %s cannot reach corosync, so the quorum state is unknown.",
		    local);
	else
		ADD(text, "Now: %s is %s (members: %s).", local,
		    quorum_state_name(now_quorum(status)),
		    timeline_node_names(timeline, now_members(status), names));
	plain = strlen(text);
	describe_wait(status, text);
	for (size_t n = 0; n < reply_count(nodes); n++)
		describe_node(status, json_object_array_get_idx(nodes, n), text);
	if (problems && strlen(text) == plain)
		ADD(text, " See `qdisk-tool status`.");
	return now_quorum(status) == IS_QUORATE && !problems;
}
