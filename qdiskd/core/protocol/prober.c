/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide when this node probes its surroundings, and which findings count. See qd_prober.h.
 *
 * partition.c ranks the partitions by the results. The probe of a fence device also serves the race in
 * outage_fence.c, and the waits in network_wait.c and used_turn.c. */
#include "internal.h"

/* A race cannot end without an answer, so its logins continue. The time from the start of one to the
 * start of the next doubles from the first value to the second. In between, the device is pinged. */
#define RACE_LOGIN_PAUSE_MIN_MS 4000u
#define RACE_LOGIN_PAUSE_MAX_MS 60000u

#define NETWORK_RESULTS \
	((uint32_t)(QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_ANSWERS | QD_EXT_GATEWAY_SILENT))

static void task_start(struct qd_prober *p, enum qd_probe_kind kind, uint32_t node, bool logs_in)
{
	p->task[kind] = (struct qd_probe_task){
		.running = true, .starts = true, .logs_in = logs_in, .node = node
	};
}

static void task_cancel(struct qd_prober *p, enum qd_probe_kind kind)
{
	p->task[kind].running = p->task[kind].starts = false;
}

/* ---- The probes for the ranking ---- */

/* Use up one of the permitted logins. Return false if none is left. */
static bool login_take(struct qd_prober *p, uint64_t now_ms)
{
	for (uint32_t i = 0; i < QD_PROBE_LOGINS_MAX; i++) {
		if (now_ms >= p->login_allowed_ms[i]) {
			p->login_allowed_ms[i] = now_ms + QD_PROBE_LOGINS_PERIOD_MS;
			return true;
		}
	}
	return false;
}

/* A node that needs no fence device counts as able to fence, unless a test has shown otherwise. */
static void device_probe_start(struct qd_prober *p, const struct qd_state *s,
			       const struct qd_prober_input *in)
{
	task_cancel(p, QD_PROBE_DEVICE);
	p->device_outdated = false;
	p->needs_query = in->device_failed_test;
	if (!s->params.fencing && !p->needs_query)
		p->found.results |= QD_EXT_CAN_FENCE;
	else
		task_start(p, QD_PROBE_DEVICE, s->partition.probe_target,
			   login_take(p, in->now_ms));
}

/* The probe may report twice, and its later finding replaces the earlier one. */
static bool device_found(struct qd_prober *p, struct qd_probe_finding f)
{
	if (p->needs_query && (f.flags & QD_EXT_CAN_FENCE) && !f.queried)
		return false;
	p->found.results = (p->found.results & ~(uint32_t)QD_EXT_CAN_FENCE) | f.flags;
	return true;
}

static void network_probe_start(struct qd_prober *p, const struct qd_state *s, bool repeats)
{
	p->repeat_id = s->partition.repeat_id;
	p->repeats = repeats;
	p->network_results = 0;
	task_start(p, QD_PROBE_NETWORK, s->params.node_id, /* logs_in */ false);
}

/* The probe reports a missing carrier at once, and ends with a finding about the gateway. Its results
 * replace those of its previous run. */
static bool network_found(struct qd_prober *p, const struct qd_state *s, uint32_t flags)
{
	p->network_results |= flags;
	if ((flags & p->found.results & QD_EXT_NO_CARRIER) ||
	    (p->repeats && p->network_results == (p->found.results & NETWORK_RESULTS)))
		return false; /* nothing has changed */

	/* The device's earlier answer must not prevent the wait for the network. A node that cannot
	 * wait may need that answer to get a turn when its link is back. */
	if ((flags & QD_EXT_NO_CARRIER) && (p->found.results & QD_EXT_CAN_FENCE) &&
	    s->partition.may_wait) {
		p->found.results &= ~(uint32_t)QD_EXT_CAN_FENCE;
		p->device_outdated = true;
	}
	p->found.results = (p->found.results & ~NETWORK_RESULTS) | p->network_results;
	return true;
}

/* Return true if other nodes are separated from this partition, and this one has kept quorum, or
 * fences them before it votes. */
static bool partition_has_won(const struct qd_state *s)
{
	if (!s->partition.separated)
		return false;

	/* Traffic is still stalled in the old membership, whose quorum proves nothing. */
	if (s->cs.test_sent_ms && qd_ring_id_equal(s->partition.ring, s->cs.ring))
		return false;

	/* During the sync phase, corosync still reports the quorum of the old view. */
	if (s->cs.syncing)
		return false;
	return s->cs.quorate || s->vote.reason == QD_REASON_FENCE_FIRST ||
	       s->vote.reason == QD_REASON_UNFENCEABLE;
}

static void ranking_tick(struct qd_prober *p, const struct qd_state *s,
			 const struct qd_prober_input *in)
{
	if (!s->partition.nodes) {
		task_cancel(p, QD_PROBE_DEVICE);
		task_cancel(p, QD_PROBE_NETWORK);
		task_cancel(p, QD_PROBE_PACEMAKER);
		return;
	}
	if (s->partition.probe_id != p->found.id) {
		p->found.id = s->partition.probe_id;
		p->found.results = 0;
		p->begun_ms = in->now_ms;
		device_probe_start(p, s, in);
		network_probe_start(p, s, /* repeats */ false);
		task_start(p, QD_PROBE_PACEMAKER, s->params.node_id, /* logs_in */ false);
	}
	if (s->partition.repeat_id != p->repeat_id && !p->task[QD_PROBE_NETWORK].running)
		network_probe_start(p, s, /* repeats */ true);

	/* The device may have stopped answering since the last probe, which would explain the failed turn. */
	if (s->partition.had_turn && !p->had_turn)
		p->found.results &= ~(uint32_t)QD_EXT_CAN_FENCE;
	p->had_turn = s->partition.had_turn;
	if (p->device_outdated)
		device_probe_start(p, s, in);

	/* A probe must not occupy a fence device that is about to be used. */
	if (partition_has_won(s) || in->device_in_use)
		task_cancel(p, QD_PROBE_DEVICE);
}

/* ---- The probe for a race, or for a wait ---- */

/* Return true, and begin a longer pause, if the probe may log in now. */
static bool race_login_take(struct qd_prober *p, uint64_t now_ms)
{
	if (now_ms < p->race_login_ms + p->race_pause_ms)
		return false;
	p->race_login_ms = now_ms;
	p->race_pause_ms = p->race_pause_ms ? 2 * p->race_pause_ms : RACE_LOGIN_PAUSE_MIN_MS;
	if (p->race_pause_ms > RACE_LOGIN_PAUSE_MAX_MS)
		p->race_pause_ms = RACE_LOGIN_PAUSE_MAX_MS;
	return true;
}

/* Return the peers for whose fence devices this node waits: in the race, before it removes a DC, for the
 * network or for another turn. */
static qd_mask awaited_devices(const struct qd_state *s)
{
	if (s->outage.race.rivals)
		return s->outage.race.fence_ms ? 0 : s->outage.race.rivals;
	if (s->inquorate_dc.first_probe_id)
		return qd_bit(s->inquorate_dc.node);
	if (!(s->network_wait.active || s->partition.probes_again) ||
	    (s->partition.results & QD_EXT_CAN_FENCE))
		return 0;
	return qd_bit(s->partition.probe_target);
}

/* Return true if the race has an answer that the protocol will see at its next tick. A probe that began
 * now would be too old to count, and would keep a slow device busy when the protocol asks it again. */
static bool race_answer_waits(const struct qd_prober *p, const struct qd_race *race)
{
	return race->rivals && p->found.device_answered_id >= race->first_probe_id;
}

/* Probe as often as the protocol asks, but never twice at once. Take the first device that has not
 * answered yet, or else the first. */
static void race_tick(struct qd_prober *p, const struct qd_state *s, uint64_t now_ms)
{
	const qd_mask nodes = awaited_devices(s);
	qd_mask silent;

	p->race_answered &= s->outage.race.rivals;
	if (!nodes) {
		task_cancel(p, QD_PROBE_RACE);
		p->race_pause_ms = 0;
		return;
	}

	/* The probe for the ranking may still be running. */
	task_cancel(p, QD_PROBE_DEVICE);
	if (p->task[QD_PROBE_RACE].running || p->race_probe_id == s->outage.probe_id ||
	    race_answer_waits(p, &s->outage.race))
		return;
	p->race_probe_id = s->outage.probe_id;
	p->race_probe_ms = now_ms;
	silent = nodes & ~p->race_answered;
	task_start(p, QD_PROBE_RACE, qd_lowest(silent ? silent : nodes),
		   race_login_take(p, now_ms));
}

static bool race_found(struct qd_prober *p, const struct qd_state *s, struct qd_probe_finding f)
{
	const struct qd_race *race = &s->outage.race;

	if (!(f.flags & QD_EXT_CAN_FENCE))
		return p->race_probe_id == race->first_probe_id;
	p->race_pause_ms = 0; /* only failed logins can lock an account */

	/* Fencing only some rivals would cost the others their quorum, and give this node none. */
	p->race_answered |= qd_bit(p->task[QD_PROBE_RACE].node);
	if (race->rivals & ~p->race_answered) {
		p->race_probe_id = 0; /* the next device is asked at once */
		return false;
	}
	p->found.device_answered_id = p->race_probe_id;
	p->found.device_took_ms = (uint32_t)(f.now_ms - p->race_probe_ms);
	if (!race->rivals && !s->inquorate_dc.first_probe_id)
		p->found.results |= QD_EXT_CAN_FENCE;
	return false;
}

/* ---- The interface ---- */

void qd_prober_tick(struct qd_prober *p, const struct qd_state *s, const struct qd_prober_input *in)
{
	for (unsigned kind = 0; kind < QD_PROBE_KINDS; kind++)
		p->task[kind].starts = false;
	race_tick(p, s, in->now_ms);
	ranking_tick(p, s, in);
	pacemaker_progress_update(p, s, in);
}

bool qd_prober_found(struct qd_prober *p, const struct qd_state *s, struct qd_probe_finding f)
{
	if (f.kind == QD_PROBE_DEVICE)
		return device_found(p, f);
	if (f.kind == QD_PROBE_NETWORK)
		return network_found(p, s, f.flags);
	if (f.kind == QD_PROBE_RACE)
		return race_found(p, s, f);
	p->found.results |= f.flags;
	return true;
}
