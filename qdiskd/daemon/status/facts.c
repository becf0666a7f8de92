/* SPDX-License-Identifier: BSD-3-Clause */
/* What a status snapshot says about the present. See facts.h. */
#include "facts.h"

#include <sys/param.h>

#include "remedy.h"
#include "service.h"

#define NAMES_MAX 4u /* nodes to list by name; the rest are only counted */

uint32_t status_votes_of(const struct status_snapshot *s, qd_mask nodes)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		sum += qd_has(nodes, s->node[i].id) ? s->node[i].votes : 0;
	return sum;
}

bool status_is_majority(const struct status_snapshot *s, qd_mask side)
{
	qd_mask nodes = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		nodes |= qd_bit(s->node[i].id);
	return qd_is_majority(side, nodes);
}

bool status_on_disk(const struct status_snapshot *s, const struct status_node *n)
{
	return n->up && !qd_has(s->corosync.disk_failed, n->id);
}

qd_mask status_running(const struct status_snapshot *s)
{
	qd_mask nodes = 0;

	if (s->outage.active)
		return (s->corosync.disk_failed | s->corosync.heard | qd_bit(s->node_id)) &
		       s->corosync.members;
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_node *n = &s->node[i];
		const bool runs = n->state == QD_STATE_RUN || n->state == QD_STATE_MASTER;

		if (status_on_disk(s, n) && !n->evicted && runs)
			nodes |= qd_bit(n->id);
	}
	return nodes & s->corosync.members;
}

qd_mask status_unfit(const struct status_snapshot *s)
{
	qd_mask nodes = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_node *n = &s->node[i];

		if ((n->up || n->waiting) && !n->evicted && n->state != QD_STATE_INIT &&
		    n->score_max && n->score < s->score_required)
			nodes |= qd_bit(n->id);
	}
	return nodes & s->corosync.members & ~s->corosync.disk_failed;
}

qd_mask status_serving(const struct status_snapshot *s)
{
	return s->pacemaker.state == SURVEY_RUNNING ? s->pacemaker.cluster.nodes.serving : 0;
}

bool status_stops_without_quorum(const struct status_snapshot *s)
{
	return s->pacemaker.state == SURVEY_RUNNING && !s->pacemaker.cluster.freezes;
}

bool status_has_vote_without_disk(const struct status_snapshot *s)
{
	const uint32_t votes = status_votes_of(s, s->corosync.members);

	if (!s->outage.possible || votes >= s->corosync.quorum)
		return false;
	return s->outage.stopped || status_is_majority(s, s->corosync.members);
}

bool status_members_need_disk(const struct status_snapshot *s)
{
	return status_votes_of(s, s->corosync.members) < s->corosync.quorum &&
	       !status_has_vote_without_disk(s);
}

bool status_needs_vote(const struct status_snapshot *s, qd_mask side)
{
	return status_votes_of(s, side) < s->corosync.quorum;
}

static bool survivors_need_vote(const struct status_snapshot *s)
{
	for_each_node (id, s->corosync.members) {
		if (status_needs_vote(s, s->corosync.members & ~qd_bit(id)))
			return true;
	}
	return !s->corosync.members;
}

static const char *why_scheduler_fences(const struct status_snapshot *s)
{
	const struct survey *p = &s->pacemaker;

	if (!s->fences)
		return "qdiskd is configured not to fence";
	if (!p->cluster.freezes)
		return "no-quorum-policy is not freeze";
	if (p->needs_quorum || p->may_leave_running)
		return "the fencing may leave the node running";
	return cib_recovery_text(p->recovery);
}

static const char *why_qdiskd_fences(const struct status_snapshot *s)
{
	return s->pacemaker.recovery == CIB_RECOVERY_PLAIN
		       ? cib_recovery_text(CIB_RECOVERY_PLAIN)
		       : "a member has not been upgraded to 1.2.0, so clones may miss notifications";
}

struct status_fencing_order status_fencing_order(const struct status_snapshot *s)
{
	if (s->pacemaker.state != SURVEY_RUNNING || s->suspension != STATUS_NOT_SUSPENDED)
		return (struct status_fencing_order){ .reason = NULL };
	if (!s->fences_first)
		return (struct status_fencing_order){ .reason = why_scheduler_fences(s) };
	if (!survivors_need_vote(s))
		return (struct status_fencing_order){ .reason = "the survivors need no vote" };
	return (struct status_fencing_order){ .qdiskd_first = true,
					      .reason = why_qdiskd_fences(s) };
}

bool status_quorate(const struct status_snapshot *s)
{
	return s->corosync.connected && s->corosync.quorate;
}

uint64_t status_io_in_flight_ms(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->io_since_ms ? now_ms - s->io_since_ms : 0;
}

uint32_t status_latency_p99_us(const struct status_snapshot *s)
{
	return MAX(s->latencies.read.p99_us, s->latencies.write.p99_us);
}

bool status_io_hangs(const struct status_snapshot *s, uint64_t now_ms)
{
	const uint64_t interval_ms = s->timings.interval_ms;
	const uint64_t usual_ms =
		MIN(2 * (status_latency_p99_us(s) / 1000ull), interval_ms * s->timings.tko);

	return status_io_in_flight_ms(s, now_ms) > MAX(2 * interval_ms, usual_ms);
}

bool status_vote_expired(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->vote != QD_VOTE_WITHDRAWN && s->cast_ms &&
	       now_ms - s->cast_ms > s->device_timeout_ms;
}

bool status_disk_unavailable(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->failing.error || s->outage.active ||
	       status_io_in_flight_ms(s, now_ms) >
		       (uint64_t)s->timings.interval_ms * s->timings.tko;
}

const char *status_disk_text(const struct status_snapshot *s, const struct status_node *n,
			     uint64_t now_ms)
{
	if (n->id != s->node_id) {
		if (status_disk_unavailable(s, now_ms))
			return "?";
		if (!n->up && !n->waiting)
			return "DOWN";
		if (qd_has(s->corosync.disk_failed, n->id))
			return "FAILS";
		return n->missed <= STATUS_MISSED_MAX ? "ok" : "?";
	}
	if (s->failing.error)
		return "FAILS";
	return status_io_hangs(s, now_ms) ? "HANGS" : "ok";
}

bool status_freeze_is_unsafe(const struct status_snapshot *s)
{
	const struct survey *p = &s->pacemaker;

	return p->cluster.freezes && (p->cluster.fencing_disabled || p->may_only_isolate);
}

bool status_lives_on_lease(const struct status_snapshot *s, uint64_t now_ms)
{
	if (!status_quorate(s) || s->lease_until_ms <= now_ms)
		return false;
	return status_members_need_disk(s) && (s->failing.error || status_io_hangs(s, now_ms));
}

void status_add_list(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		     const char *last)
{
	char name[STATUS_NAME_LEN];

	for (unsigned n = 0; nodes && n < NAMES_MAX; nodes &= nodes - 1, n++) {
		const char *separator = nodes & (nodes - 1) ? ", " : last;

		qd_text_add(text, size, "%s%s", n ? separator : "",
			    status_node_name(s, qd_lowest(nodes), name));
	}
	if (nodes)
		qd_text_add(text, size, "%s%d more", last, __builtin_popcountll(nodes));
}

void status_add_nodes(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes)
{
	status_add_list(text, size, s, nodes, " and ");
}

void status_add_guests(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		       bool runs_on, bool has_heir)
{
	for (int kind = QD_GUESTS_HA; s->has_guests && kind >= QD_GUESTS_UNKNOWN; kind--) {
		const qd_mask hosts = service_nodes_with_guests(s, nodes, (enum qd_guests)kind);

		if (!hosts)
			continue;
		qd_text_add(text, size, "; on ");
		status_add_nodes(text, size, s, hosts);
		qd_text_add(text, size, ", %s",
			    service_guests_fate((enum qd_guests)kind, runs_on, has_heir));
	}
}
