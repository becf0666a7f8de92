/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: turn corosync's events into messages for cman_dispatch(): notifications and
 * membership changes. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "private.h"

/* ---- Events ---- */

void notify_event(struct cman_stack *s, int reason, int argument)
{
	struct cman_message *m;

	if (!s->notify) /* notifications have not begun, or have ended */
		return;
	if (queue_full(&s->queue)) /* the application is not dispatching: drop the oldest event */
		free(queue_take(&s->queue, ~(unsigned)MESSAGE_EVENT));
	m = queue_push(&s->queue, MESSAGE_EVENT, 0);
	if (!m)
		return;
	m->reason = reason;
	m->argument = argument;
}

static void on_version(UNUSED cmap_handle_t cmap, UNUSED cmap_track_handle_t track,
		       UNUSED int32_t event, UNUSED const char *key,
		       struct cmap_notify_value new_value,
		       UNUSED struct cmap_notify_value old_value, void *stack)
{
	uint64_t version;

	/* Accept any integer type or a string, as cman_get_version() does. */
	if (stack_decode_number(new_value.type, new_value.data, new_value.len, UINT32_MAX,
				&version) == 0)
		notify_event(stack, CMAN_REASON_CONFIG_UPDATE, (int)version);
}

void notify_nodes(UNUSED quorum_handle_t handle, UNUSED struct quorum_ring_id ring,
		  uint32_t peer_count, const uint32_t *members, uint32_t joined_count,
		  const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	const uint32_t *const lists[] = { members, left, joined };
	const uint32_t counts[] = { peer_count, left_count, joined_count };
	struct cman_stack *s = call_stack();
	struct cman_message *m = NULL;
	unsigned char *at;

	if (s->confchg) /* otherwise the application has not subscribed */
		m = queue_push(&s->queue, MESSAGE_CONFCHG,
			       (peer_count + left_count + joined_count) * sizeof(uint32_t));
	if (!m)
		return;
	at = m->body;
	for (unsigned i = 0; i < 3; i++) {
		m->counts[i] = counts[i];
		if (counts[i])
			memcpy(at, lists[i], counts[i] * sizeof(uint32_t));
		at += counts[i] * sizeof(uint32_t);
	}
}

/* ---- Notifications ---- */

static void untrack(struct cman_stack *s)
{
	/* An error does not matter: nothing was tracked, or corosync is gone. */
	(void)votequorum_trackstop(s->votes.handle);
	(void)corosync_cfg_trackstop(s->cfg.handle);
	for (unsigned i = 0; i < 2; i++) {
		if (s->version_track[i])
			(void)CS_RETRY_LOCKED(
				cmap_track_delete(s->cmap.handle, s->version_track[i]));
		s->version_track[i] = 0;
	}
}

static int track(struct cman_stack *s)
{
	static const char *const key[] = { CMAN_KEY_VERSION, CMAN_KEY_VERSION_COROSYNC };
	cs_error_t rc = CS_RETRY(votequorum_trackstart(s->votes.handle, 0, CS_TRACK_CHANGES));

	if (rc == CS_OK)
		rc = CS_RETRY(corosync_cfg_trackstart(s->cfg.handle, 0));
	for (unsigned i = 0; rc == CS_OK && i < 2; i++)
		rc = CS_RETRY_LOCKED(cmap_track_add(s->cmap.handle, key[i],
						    CMAP_TRACK_ADD | CMAP_TRACK_MODIFY, on_version,
						    s, &s->version_track[i]));
	return rc == CS_OK ? conn_dispatch_all(&s->votes) : -text_errno(rc);
}

/* r->data points to the callback. */
static int start_notification(struct cman_stack *s, const struct cman_request *r)
{
	const bool begins = !s->notify;
	int error = begins ? cache_wait_for_query(s) : 0;

	if (begins && !error) {
		error = track(s);
		if (!error)
			error = stack_listen(s, &s->cfg);
		if (!error)
			error = stack_listen(s, &s->cmap);
		if (error)
			untrack(s);
	}
	if (error)
		return error;
	memcpy(&s->notify, r->data, sizeof(s->notify));
	if (begins && s->port) /* with CMAN, this event often arrived only after this call */
		notify_event(s, CMAN_REASON_PORTOPENED, (int)s->node_id);
	return 0;
}

CMAN_PUBLIC int cman_start_notification(cman_handle_t handle, cman_callback_t callback)
{
	const struct cman_request r = { .data = &callback, .length = sizeof(callback) };

	if (!callback)
		return handle_fail(-EINVAL);
	return handle_call(handle, HANDLE_CLIENT, start_notification, r);
}

static int stop_notification(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	int error = s->notify ? cache_wait_for_query(s) : 0;

	if (error || !s->notify)
		return error;
	untrack(s);
	s->notify = NULL;
	queue_drop(&s->queue, MESSAGE_EVENT);
	return 0;
}

CMAN_PUBLIC int cman_stop_notification(cman_handle_t handle)
{
	return handle_call(handle, HANDLE_ANY, stop_notification,
			   (struct cman_request){ .ends = true });
}

/* ---- Membership changes ---- */

/* r->data points to the callback. */
static int start_confchg(struct cman_stack *s, const struct cman_request *r)
{
	int error = s->confchg ? 0 : conn_dispatch_all(&s->quorum); /* discard earlier changes */

	if (!error)
		error = stack_listen(s, &s->quorum);
	if (!error)
		memcpy(&s->confchg, r->data, sizeof(s->confchg));
	return error;
}

CMAN_PUBLIC int cman_start_confchg(cman_handle_t handle, cman_confchgcallback_t callback)
{
	const struct cman_request r = { .data = &callback, .length = sizeof(callback) };
	const struct cman_handle *h = handle_find(handle);

	if (!h || !callback)
		return handle_fail(-EINVAL);
	if (h->admin) /* as in CMAN: accepted, but nothing is ever delivered */
		return 0;
	return handle_call(handle, HANDLE_ANY, start_confchg, r);
}

static int stop_confchg(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	s->confchg = NULL;
	queue_drop(&s->queue, MESSAGE_CONFCHG);
	return 0;
}

CMAN_PUBLIC int cman_stop_confchg(cman_handle_t handle)
{
	return handle_call(handle, HANDLE_ANY, stop_confchg, (struct cman_request){ .ends = true });
}
