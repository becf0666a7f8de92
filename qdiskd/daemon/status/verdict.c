/* SPDX-License-Identifier: BSD-3-Clause */
/* Sum up whether the cluster would survive the next failure. See verdict.h. */
#include "verdict.h"

#include <sys/param.h>

#include "facts.h"

static bool election_runs(const struct status_snapshot *s)
{
	return !s->master && !s->outage.active;
}

static bool would_not_start(const struct status_snapshot *s)
{
	return s->startup_problem[0] && !s->starts_anyway;
}

/* Return true if it is known that this node could not fence another one, or could not take over
 * its data. */
static bool takeover_blocked(const struct status_snapshot *s)
{
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (s->node[i].reported_off)
			return true;
	}
	return service_lacks_storage(s) || s->pacemaker.cib_exceeds != CIB_LIMIT_NONE;
}

/* Return true if the failure of a node would stop the services on the healthy nodes too. */
static bool node_failure_stops_all(const struct status_snapshot *s)
{
	return status_stops_without_quorum(s) && predict_node_failure(s, s->corosync.members).waits;
}

/* Return true if a member that still counts as running is more than halfway to its timeout. */
static bool member_falls_silent(const struct status_snapshot *s)
{
	const qd_mask peers = s->outage.active ? 0 : status_running(s) & ~qd_bit(s->node_id);

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (qd_has(peers, s->node[i].id) &&
		    s->node[i].missed > MAX(s->timings.tko / 2, STATUS_MISSED_MAX))
			return true;
	}
	return false;
}

void put_verdict(struct out *o, const struct status_snapshot *s, uint64_t now_ms, enum harm harm)
{
	char text[STATUS_LINE_LEN] = "";
	bool safe = false;

	if (!status_quorate(s)) {
		qd_text_add(text, sizeof(text), "HAS NO QUORUM on this node.");
	} else if (status_lives_on_lease(s, now_ms)) {
		qd_text_add(text, sizeof(text),
			    "WILL LOSE QUORUM when this node's survivor lease ends.");
	} else if (s->storage_lost) {
		qd_text_add(text, sizeof(text), "HAS SERVICES WITHOUT STORAGE on ");
		status_add_nodes(text, sizeof(text), s, s->storage_lost);
		qd_text_add(text, sizeof(text), ".");
	} else if (service_distrusted(s)) {
		qd_text_add(text, sizeof(text),
			    "is NOT PROTECTED: a fence device has reported a false success.");
	} else if (!status_can_predict(s, now_ms)) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: this node cannot access the quorum disk.");
	} else if (status_freeze_is_unsafe(s)) {
		qd_text_add(text, sizeof(text), "is NOT PROTECTED: a service could run twice.");
	} else if (harm > HARM_UNKNOWN || would_not_start(s) || s->strays || s->two_node ||
		   takeover_blocked(s)) {
		qd_text_add(text, sizeof(text), "would NOT survive the next failure.");
	} else if (s->unfenced) {
		qd_text_add(text, sizeof(text),
			    "is NOT PROTECTED: a node runs in another partition.");
	} else if (s->trust_unchecked) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: the fence devices have not been read yet.");
	} else if (s->traffic_stalled) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a failure may be in progress.");
	} else if (s->unreadable_slots) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a slot on the quorum disk is corrupt.");
	} else if (s->storage.state == STATUS_STORAGE_UNKNOWN) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: access to the data disks cannot be checked.");
	} else if (service_unknown_reason(s)) {
		qd_text_add(text, sizeof(text), "cannot be assessed: %s.",
			    service_unknown_reason(s));
	} else if (s->suspension != STATUS_NOT_SUSPENDED) {
		qd_text_add(text, sizeof(text),
			    "is NOT PROTECTED: a failed node would not be fenced.");
	} else if (s->check_error[0]) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: 'qdisk-tool check' reports an error.");
	} else if (s->differs[0]) {
		/* The predictions apply this node's settings to all nodes. */
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: the nodes are using different settings.");
	} else if (election_runs(s)) {
		qd_text_add(text, sizeof(text), "cannot be assessed: a master is being elected.");
	} else if (member_falls_silent(s)) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a member is missing its heartbeats.");
	} else if (harm == HARM_UNKNOWN) { /* outcome.too_early is the only cause that is left */
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: corosync has just started on a node.");
	} else if (node_failure_stops_all(s)) {
		qd_text_add(text, sizeof(text), "would INTERRUPT ALL SERVICES if a node failed.");
	} else if (s->check_missing) {
		qd_text_add(text, sizeof(text), "cannot be assessed: %s.", s->check_missing);
	} else {
		/* Only Proxmox VE knows whether each guest would run again. */
		qd_text_add(text, sizeof(text), "would %s the next failure%s.",
			    s->has_guests ? "keep quorum after" : "survive",
			    status_switch_stops_pair(s) ? ", except that of the switch" : "");
		safe = true;
	}
	put_flag(o, "safe", safe);
	put_text(o, "verdict", text, STATUS_LINE_LEN);
}
