/* SPDX-License-Identifier: BSD-3-Clause */
/* Reboot a node in two halves, and report the fencing between them.
 *
 * An agent reports a reboot only when the node is on again, which takes seconds that a waiting vote need
 * not lose. The helper that has turned the node off also turns it on. It outlives a restart of qdiskd,
 * so the node comes back by itself in any case. A BMC may refuse "on" for a while after the loss of power. */
#include "session.h"

#include <string.h>
#include <sys/param.h>

#include "io/system/clock.h"

/* The first pause before "on" is repeated is this fraction of task.base_timeout_ms, or five seconds. */
#define FIRST_PAUSE_DIVISOR 12u

#define RETURN_POLL_MS 500u

/* ---- Which agents have halves ---- */

static const struct clusterconf_parameter *parameter_find(const struct clusterconf_agent *agent,
							  const char *name)
{
	for (unsigned i = 0; i < agent->count; i++) {
		if (strcmp(agent->parameter[i].name, name) == 0)
			return &agent->parameter[i];
	}
	return NULL;
}

/* The parameter power_timeout marks the library of the fence-agents project. */
bool fence_agent_awaits_power(struct fence_session *s, enum fence_source source, const char *agent)
{
	return parameter_find(fence_agent_metadata(s, source, agent), "power_timeout") != NULL;
}

/* The reboot of that library consists of "off" and "on", unless the method is "cycle". Other agents may
 * do more, or may be unable to turn on what they have turned off. */
bool fence_agent_reboots_by_off(struct fence_session *s, enum fence_source source,
				const char *agent)
{
	const struct clusterconf_parameter *method;
	const struct clusterconf_agent *metadata;

	if (fence_agent_effect(s, source, agent, "") != FENCE_EFFECT_POWER)
		return false;
	metadata = fence_agent_metadata(s, source, agent);
	method = parameter_find(metadata, "method");
	if (!clusterconf_agent_obeys(metadata, "off") || !clusterconf_agent_obeys(metadata, "on"))
		return false;
	return fence_agent_awaits_power(s, source, agent) &&
	       !(method && strcmp(method->value, "cycle") == 0);
}

bool fence_agent_has_halves(struct fence_session *s, enum fence_source source, const char *agent)
{
	return s->task.answers_early && !s->task.leave_off &&
	       fence_agent_reboots_by_off(s, source, agent);
}

/* ---- The second half ---- */

bool fence_reboot_is_half_done(const struct runner_job *command)
{
	return strstr(command->result.output, "Timed out waiting to power ON") != NULL;
}

void fence_answer_send(const struct fence_session *s, enum fence_outcome outcome)
{
	if (outcome != FENCE_FAILED)
		fence_log(s, FENCE_MSG_OUTCOME, "%d", outcome);
}

/* Return the incarnation of the node while it counts as running, or else 0. */
static uint64_t running_incarnation(const struct fence_session *s)
{
	struct fence_heartbeat heartbeat;

	return s->heartbeat && s->heartbeat(&s->task, &heartbeat) ? heartbeat.incarnation : 0;
}

/* Wait until `end_ms`. Return true as soon as an incarnation other than `fenced` runs. */
static bool node_returns(const struct fence_session *s, uint64_t fenced, uint64_t end_ms)
{
	for (;;) {
		const uint64_t running = running_incarnation(s), now_ms = clock_now_ms();

		if (running && running != fenced)
			return true;
		if (now_ms >= end_ms)
			return false;
		clock_pause((int)MIN(end_ms - now_ms, RETURN_POLL_MS));
	}
}

/* Repeat the attempt that began at `first_ms` and has just failed. The pauses double, because repeated
 * logins can lock an account. The last one is shortened, so that an attempt that takes as long as the
 * previous one ends at the limit. A request to stop is not obeyed, since it would leave the node off. */
static bool attempt_repeat(struct fence_session *s, uint64_t fenced, uint64_t first_ms,
			   fence_turn_on_fn turn_on, void *arg)
{
	const uint64_t shortest_ms = MAX(s->task.base_timeout_ms / FIRST_PAUSE_DIVISOR, 1);
	const uint64_t end_ms = first_ms + fence_operation_limit_ms(s);

	for (uint64_t began_ms = first_ms, pause_ms = shortest_ms;; pause_ms *= 2) {
		const uint64_t now_ms = clock_now_ms(), took_ms = now_ms - began_ms;

		if (now_ms + shortest_ms + took_ms > end_ms)
			return node_returns(s, fenced, now_ms);
		began_ms = MIN(now_ms + pause_ms, end_ms - took_ms);
		if (node_returns(s, fenced, began_ms) || turn_on(s, arg))
			return true;
	}
}

bool fence_second_half(struct fence_session *s, enum fence_outcome outcome,
		       fence_turn_on_fn turn_on, void *arg)
{
	uint64_t fenced, first_ms;

	if (s->task.answers_early)
		fence_answer_send(s, outcome);
	fenced = running_incarnation(s);
	first_ms = clock_now_ms();
	if (turn_on(s, arg))
		return true;
	if (!s->heartbeat)
		return false;
	if (!s->task.answers_early)
		fence_answer_send(s, outcome);
	return attempt_repeat(s, fenced, first_ms, turn_on, arg);
}
