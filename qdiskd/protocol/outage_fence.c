/* SPDX-License-Identifier: BSD-3-Clause */
/* Fencing without the quorum disk, and so without a master: the race between the two nodes of a pair,
 * and requests in outage mode. See qdisk-protocol(7), "Outage mode". */
#include "internal.h"

/* The pause between two probes of the peer's fence device. */
#define PROBE_PERIOD_MS 5000u

/* Return the peer that this node must race to fence because it has lost the disk, or 0. */
static uint32_t rival(const struct qd_state *s, uint64_t now_ms)
{
	const uint32_t id = qd_lowest(peers(s));

	/* A maintenance window excuses only silence on the disk, and Pacemaker would fence this peer. */
	if (!cs_usable(&s->cs) || s->stop.wanted || s->suspension.active)
		return 0;
	if (!disk_is_lost(s) || !qd_needs_first_hand_news(s, id) || survivor_lease_valid(s, now_ms))
		return 0;

	if (s->outdated.awaited)
		return 0;

	/* Like wait_for_all, this keeps two nodes from resetting each other after every boot. */
	return s->outdated.joined ? id : 0;
}

/* Probe the rival's fence device until it answers, and then set the time for fencing.
 *
 * A request to a device that is out of reach would take effect when the network returns, and reset a
 * healthy node. If the device did not answer at once, the network may just have returned, so corosync
 * also gets the time to merge the partitions. */
static void race_schedule(struct qd_state *s, uint32_t id, const struct qd_input *in)
{
	struct qd_race *race = &s->outage.race;
	uint64_t waited_ms;

	if (!race->rival) {
		*race = (struct qd_race){ .rival = id, .since_ms = in->now_ms };
		race->first_probe_id = s->outage.probe_id + 1;
	}
	waited_ms = in->now_ms - race->since_ms;
	if (in->probe.device_answered_id >= race->first_probe_id) {
		race->fence_ms = in->now_ms + s->params.token_ms / 2;
		if (waited_ms > s->params.token_ms / 2)
			race->fence_ms += s->params.token_ms + s->params.consensus_ms;
	} else if (in->now_ms >= race->next_probe_ms) {
		race->next_probe_ms = in->now_ms + PROBE_PERIOD_MS;
		s->outage.probe_id++;
	}
}

/* Return true if an attempt is in progress, or its result rules out another one for now or for good. */
static bool attempt_is_excluded(const struct qd_peer *m, uint64_t now_ms)
{
	return m->fence_op != QD_FENCE_OP_IDLE || peer_fabric_fenced(m) ||
	       now_ms < m->fence_next_ms;
}

/* Advance the race against the peer of a pair. After a failed attempt, the race begins again. */
static void race_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_race *race = &s->outage.race;
	const uint32_t id = rival(s, in->now_ms);
	const bool scheduled = race->fence_ms != 0;

	if (!id || attempt_is_excluded(peer_of(s, id), in->now_ms)) {
		*race = (struct qd_race){ 0 };
		return;
	}
	if (!scheduled)
		race_schedule(s, id, in);
	if (!race->fence_ms)
		return;

	/* A daemon that was stalled during its round must wait for the next one. */
	race->fence_ms =
		race_chance_ms(s, race->fence_ms > in->now_ms ? race->fence_ms : in->now_ms);
	if (!scheduled)
		logmsg_add(out, QD_LOGMSG_OUTAGE_RACE, id, race->fence_ms - in->now_ms, 0);
	if (in->now_ms >= race->fence_ms)
		fence_by_agent(s, id, out);
}

/* A partition without the disk has no master, so each node serves its own requests. */
static void requests_step(struct qd_state *s, struct qd_actions *out)
{
	for_each_node (id, s->outage.active && !s->stop.wanted ? peers(s) : 0) {
		if (fence_is_requested(peer_of(s, id)))
			fence_by_agent(s, id, out);
	}
}

void outage_fence_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (!in->tick)
		return;
	requests_step(s, out);
	race_step(s, in, out);
}
