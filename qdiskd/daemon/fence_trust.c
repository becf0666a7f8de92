/* SPDX-License-Identifier: BSD-3-Clause */
/* Have the helper program keep the records of false successes, for one node at a time. The main loop
 * must not touch files. See fence_trust.h, and io/fence/trust.c for the records. */
#include "fence_trust.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "io/system/log.h"

/* The pause after a helper that has failed. */
#define RETRY_MS 60000u

/* For this long, fence_trust_is_current() accepts the last reading of the devices. */
#define CURRENT_MS 5000u

static qd_mask peers(const struct daemon *d)
{
	return d->params.nodes & ~qd_bit(d->params.node_id);
}

static qd_mask mask_with(qd_mask nodes, uint32_t id, bool included)
{
	return included ? nodes | qd_bit(id) : nodes & ~qd_bit(id);
}

qd_mask fence_trust_distrusted(const struct daemon *d)
{
	return d->engine.state.distrusted | d->fence_trust.own_distrusted;
}

static void distrust_set(struct daemon *d, uint32_t id, bool distrusted)
{
	d->fence_trust.adopted &= ~qd_bit(id);
	if (id == d->params.node_id)
		d->fence_trust.own_distrusted = mask_with(0, id, distrusted);
	else
		qd_engine_distrust(&d->engine, id, distrusted);
}

void fence_trust_adopt(struct daemon *d, uint32_t id)
{
	struct fence_trust *t = &d->fence_trust;

	distrust_set(d, id, true);
	t->adopted |= qd_bit(id);
	t->adopted_digest[id - 1] = t->digest[id - 1];
}

void fence_trust_end(struct daemon *d, uint32_t id)
{
	distrust_set(d, id, false);
}

void fence_trust_begin(struct daemon *d)
{
	char path[QD_PATH_LEN];

	for_each_node (id, d->params.nodes) {
		(void)snprintf(path, sizeof(path), FENCE_FALSE_SUCCESS_FILE, FENCE_UNTRUSTED_DIR,
			       id);
		if (access(path, F_OK) != 0)
			continue;
		d->fence_trust.recorded |= qd_bit(id);
		d->fence_trust.unchecked |= qd_bit(id);
		distrust_set(d, id, true);
	}
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;
	struct fence_trust *t = &d->fence_trust;
	char powered_off, applies;
	unsigned digest;
	int names_at = 0;

	if (kind != FENCE_MSG_RESULT ||
	    sscanf(text, "%c %c %8x %n", &powered_off, &applies, &digest, &names_at) != 3) {
		log_line(kind == FENCE_MSG_PROBLEM ? LOG_WARNING : LOG_DEBUG, "%s", text);
		return;
	}
	t->examined |= qd_bit(t->node);
	t->examined_ms[t->node - 1] = daemon_now_ms();
	t->digest[t->node - 1] = digest;
	t->powered_off = mask_with(t->powered_off, t->node, powered_off == '1');
	t->recorded = mask_with(t->recorded, t->node, applies == '1');
	(void)snprintf(t->devices[t->node - 1], STATUS_DEVICES_LEN, "%s", text + names_at);

	/* A verdict that has been reached in the meantime is newer, and is recorded next. */
	if (qd_has(fence_trust_distrusted(d), t->node) == t->was_distrusted)
		distrust_set(d, t->node, applies == '1');
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct fence_trust *t = &((struct daemon *)arg)->fence_trust;

	t->unchecked &= ~qd_bit(t->node);
	if (outcome == FENCE_SUCCEEDED)
		return;
	t->due |= qd_bit(t->node);
	t->retry_ms[t->node - 1] = now_ms + RETRY_MS;
}

static void task_start_if_idle(struct daemon *d, uint32_t id, uint64_t now_ms)
{
	struct fence_task task =
		fence_task_of(&d->config, id, d->params.node_id, daemon_node_name(d, id));
	struct fence_trust *t = &d->fence_trust;
	const char *name = FENCE_TASK_TRUST_REVIEW;
	char digest[sizeof("ffffffff")];

	if (t->helper.running || now_ms < t->retry_ms[id - 1])
		return;
	t->node = id;
	t->was_distrusted = qd_has(fence_trust_distrusted(d), id);
	t->due &= ~qd_bit(id);
	if (t->was_distrusted != qd_has(t->recorded, id))
		name = t->was_distrusted ? FENCE_TASK_TRUST_REVOKE : FENCE_TASK_TRUST_RESTORE;
	(void)snprintf(digest, sizeof(digest), "%" PRIx32, t->adopted_digest[id - 1]);
	task.proof = qd_has(t->adopted, id) ? digest : NULL;
	task.record_dir = d->fence.defaults.record_dir;
	t->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_helper_start(&t->helper, &d->runner, name, &task, now_ms) != 0)
		on_done(d, FENCE_FAILED, now_ms);
}

/* Examine all devices after a start, a reload or a change in Pacemaker. Only a running Pacemaker's survey
 * has a digest. */
static void changes_notice(struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;
	struct fence_trust *t = &d->fence_trust;
	const uint32_t digest = survey->state == SURVEY_RUNNING
					? survey->cluster.devices_digest + survey->needs_quorum
					: t->devices_digest;

	if (t->resets == d->fence_monitor.resets && t->devices_digest == digest)
		return;
	t->resets = d->fence_monitor.resets;
	t->devices_digest = digest;
	t->due = d->params.nodes;
	memset(t->retry_ms, 0, sizeof(t->retry_ms));
}

void fence_trust_tick(struct daemon *d)
{
	struct fence_trust *t = &d->fence_trust;
	const uint64_t now_ms = daemon_now_ms();
	qd_mask due;

	changes_notice(d);
	due = t->due | (fence_trust_distrusted(d) ^ t->recorded);
	for_each_node (id, due & peers(d))
		task_start_if_idle(d, id, now_ms);

	/* This node's own devices matter only for the status, so they come last. */
	if (qd_has(due, d->params.node_id))
		task_start_if_idle(d, d->params.node_id, now_ms);
}

bool fence_trust_is_current(struct daemon *d, uint32_t id)
{
	struct fence_trust *t = &d->fence_trust;

	if (qd_has(t->examined, id) && daemon_now_ms() < t->examined_ms[id - 1] + CURRENT_MS)
		return true;
	t->due |= qd_bit(id);
	return false;
}

struct qd_event_detail fence_trust_name_devices(const struct fence_trust *t, uint32_t id,
						char *text, size_t size)
{
	const char *devices = t->devices[id - 1];
	size_t offset;

	if (!devices[0])
		return (struct qd_event_detail){ 0 };
	qd_text_add(text, size, " by ");
	offset = strlen(text);
	qd_text_add(text, size, "%s", devices);
	if (offset >= QD_EVENT_TEXT_LEN - 1)
		return (struct qd_event_detail){ 0 };
	return (struct qd_event_detail){ .command_offset = (uint8_t)offset,
					 .command_length = (uint8_t)strlen(devices) };
}
