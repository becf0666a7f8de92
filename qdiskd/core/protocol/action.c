/* SPDX-License-Identifier: BSD-3-Clause */
/* Appends actions to the result of a step. The engine carries them out after the step. */
#include "internal.h"

struct qd_action *action_add(struct qd_actions *out, enum qd_action_type type)
{
	assert(out->count < QD_ACTIONS_MAX);
	out->action[out->count].type = type;
	out->action[out->count].node = 0;
	return &out->action[out->count++];
}

void logmsg_add(struct qd_actions *out, enum qd_logmsg_id id, uint32_t node, uint64_t a, uint64_t b)
{
	action_add(out, QD_ACT_LOG)->logmsg =
		(struct qd_logmsg){ .id = id, .node = node, .a = a, .b = b };
}

void self_fence(struct qd_state *s, struct qd_actions *out, enum qd_self_fence reason)
{
	action_add(out, QD_ACT_SELF_FENCE)->reason = reason;
	s->finished = true;
}

void exit_with(struct qd_state *s, struct qd_actions *out, int status)
{
	action_add(out, QD_ACT_EXIT)->status = status;
	s->finished = true;
}
