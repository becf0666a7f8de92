/* SPDX-License-Identifier: BSD-3-Clause */
/* Encode and decode the survey of the local Pacemaker. See survey.h. */
#include "survey.h"

#include <inttypes.h>
#include <stdlib.h>

/* The message consists of these members, as hexadecimal numbers that are each followed by a space. A
 * running daemon may meet a newer helper, so a new member belongs at the end. */
/* clang-format off */
#define MEMBERS(X) \
	X(state) \
	X(action_off) \
	X(cluster.maintenance_mode) \
	X(cluster.fencing_disabled) \
	X(cluster.nodes.online) \
	X(cluster.nodes.standby) \
	X(cluster.nodes.stopping) \
	X(cluster.nodes.unclean) \
	X(cluster.nodes.serving) \
	X(cluster.unmanaged) \
	X(cluster.no_device) \
	X(cluster.devices_digest) \
	X(uses_keys) \
	X(needs_quorum) \
	X(cluster.freezes) \
	X(cluster.ignores_quorum) \
	X(may_leave_running) \
	X(would_fence) \
	X(no_startup_fencing) \
	X(device_delayed) \
	X(guests) \
	X(cluster.nodes.pending) \
	X(cluster.busy) \
	X(may_only_isolate) \
	X(has_dlm) \
	X(only_fence_qdisk) \
	X(delayed_by_priority) \
	X(cib_exceeds) \
	X(operation_limit_ms) \
	X(shortest_timeout_ms) \
	X(has_dates) \
	X(recovery) \
	X(cluster.dc) \
	X(cluster.manages_nothing) \
	X(cluster.quorate)
/* clang-format on */

void survey_format(const struct survey *survey, char *ret_text, size_t size)
{
	ret_text[0] = '\0';
#define PUT(member) qd_text_add(ret_text, size, "%" PRIx64 " ", (uint64_t)survey->member);
	MEMBERS(PUT)
}

/* Return the next number, and advance the text. If there is none, set the text to NULL. */
static uint64_t number_take(const char **text)
{
	char *end = NULL;
	const uint64_t number = *text ? strtoull(*text, &end, 16) : 0;

	*text = end == *text ? NULL : end;
	return number;
}

bool survey_parse(const char *text, struct survey *ret)
{
	struct survey survey = { .state = SURVEY_ABSENT };

#define TAKE(member) survey.member = (typeof(survey.member))number_take(&text);
	MEMBERS(TAKE)
	if (!text || survey.state > SURVEY_RUNNING || survey.guests > QD_GUESTS_HA ||
	    survey.cib_exceeds > CIB_LIMIT_LEVELS)
		return false;

	/* A newer helper may know more reasons. */
	if (survey.recovery > CIB_RECOVERY_LAST || survey.state != SURVEY_RUNNING)
		survey.recovery = CIB_RECOVERY_UNKNOWN;
	*ret = survey;
	return true;
}

void survey_carry_over(struct survey *survey, const struct survey *previous)
{
	if (survey->state != SURVEY_RUNNING)
		return;
	survey->cluster.unmanaged |= previous->cluster.unmanaged & survey->cluster.nodes.unclean;
	if (survey->cluster.unmanaged && survey->recovery == CIB_RECOVERY_PLAIN)
		survey->recovery = CIB_RECOVERY_MAINTENANCE;
}
