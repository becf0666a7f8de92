/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/daemon/drill.c, on node 1 of a pair and with a simulated clock. */
#include <string.h>

#include "daemon_fixture.h"

enum { INTERVAL_MS = 200, DIGEST = 0xabc };

static struct status_snapshot *const s = &d.snapshot;
static struct qd_peer *const n2 = &d.engine.state.peer[1];

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)helper, (void)runner, (void)name, (void)task, (void)now_ms;
	fail_msg("a drill starts no helper");
	return -1;
}

static const char *ask_about(uint32_t id, const char *step)
{
	static char text[256];

	(void)drill_reply(&d, id, step, text, sizeof(text));
	return text;
}

static void answers(const char *step, const char *expected)
{
	has(ask_about(2, step), expected);
}

static void cycles(uint64_t ms, bool heartbeats)
{
	for (const uint64_t end_ms = clock_ms + ms; clock_ms < end_ms;) {
		clock_ms += INTERVAL_MS;
		if (heartbeats) {
			n2->heartbeat_after_ms = n2->read_ms;
			n2->last_heartbeat_ms = clock_ms;
		}
		n2->read_ms = clock_ms;
		drill_tick(&d);
	}
}

static void writes_for(uint64_t ms)
{
	cycles(ms, true);
}

static void is_silent_for(uint64_t ms)
{
	d.engine.state.cs.membership_count++;
	cycles(ms, false);
}

static void pair(void)
{
	memset(&d, 0, sizeof(d));
	clock_ms = 100000;
	d.params = (struct qd_params){ .node_id = 1,
				       .nodes = 3,
				       .timings = { .interval_ms = INTERVAL_MS, .tko = 10 },
				       .token_ms = 3000,
				       .consensus_ms = 3600,
				       .outage_mode = true,
				       .fence_delay_ms = 21600 };
	d.engine.state.params = d.params;
	d.fence_trust.examined = d.fence_trust.powered_off = 2;
	d.fence_trust.examined_ms[1] = clock_ms;
	d.fence_trust.digest[1] = DIGEST;
	n2->block.incarnation = 7;
	s->node_id = s->master = s->votes = 1;
	s->node_count = 2;
	s->timings = d.params.timings;
	s->vote = QD_VOTE_CAST;
	s->pacemaker.state = SURVEY_RUNNING;
	s->corosync = (struct qd_corosync){
		.connected = true, .quorate = true, .members = 3, .quorum = 2
	};
	s->node[0] = (struct status_node){ .id = 1, .state = QD_STATE_MASTER, .up = 1, .votes = 1 };
	s->node[1] = (struct status_node){ .id = 2, .state = QD_STATE_RUN, .up = 1, .votes = 1 };
	writes_for(1000);
}

/* ---- Whether the node can be spared ---- */

CASE(check_begins_no_drill, pair, answers("check", "ok 2 n2\n"), answers("judge", "refused"))
CASE(this_node_and_an_unknown_one_are_refused, pair, has(ask_about(1, "check"), "refused it is"),
     has(ask_about(0, "check"), "refused this cluster has no such node"))
CASE(pair_needs_the_vote_of_the_disk, pair, s->corosync.device_disabled = true,
     answers("begin", "refused the other nodes would lose quorum"))
CASE(node_with_most_votes_is_refused, pair, s->node[1].votes = s->corosync.quorum = 3,
     answers("begin", "refused the other nodes would lose quorum"))
CASE(outage_mode_has_no_witness, pair, s->outage.active = true,
     answers("begin", "refused this node has no working quorum disk"))
CASE(node_without_heartbeats_is_refused, pair, s->node[1].up = false,
     answers("begin", "refused it must be a member"))
CASE(suspended_fencing_is_refused, pair, s->suspension = STATUS_SUSPENDED_MAINTENANCE,
     answers("begin", "refused Pacemaker is in maintenance mode"))
CASE(storage_fencing_is_refused, pair, d.fence_trust.powered_off = 0,
     answers("begin", "refused Pacemaker's fencing of it is not known"))
CASE(drill_waits_after_a_join, pair, d.engine.state.membership.grown_ms = clock_ms - 5000,
     answers("begin", "later a node has only just joined"))
CASE(drill_waits_for_the_present_devices, pair, writes_for(10000), answers("begin", "later"),
     is(d.fence_trust.due, 2))

/* ---- The verdict ---- */

static void begun(void)
{
	pair();
	answers("begin", "ok");
	writes_for(4000);
}

static void success_is_reported(void)
{
	answers("judge", "later");
}

static void finding_is(enum cs_proof_kind kind)
{
	is(d.fence_proofs.newest.node[1].kind, kind);
}

static void starts_again(uint32_t flags)
{
	n2->block.incarnation++;
	n2->block.ext.flags = flags;
	writes_for(1000);
}

CASE(silence_before_the_success_is_a_proof, begun, is_silent_for(1000), success_is_reported(),
     is_silent_for(2000), answers("judge", "ok stopped 4000 0 10800 21600\n"),
     is(fence_proof_of(&d, 2)->kind, CS_PROOF_DRILL))
CASE(proof_is_for_the_devices_that_were_drilled, begun, d.fence_trust.digest[1]++,
     is_silent_for(1000), success_is_reported(), is_silent_for(2000),
     answers("judge", "ok stopped"), assert_null(fence_proof_of(&d, 2)))
CASE(node_that_has_booted_before_the_success_was_stopped, begun, is_silent_for(9000),
     starts_again(QD_EXT_BOOTED), answers("judge", "ok stopped 4000 0 "))
CASE(heartbeat_after_the_success_shows_an_early_report, begun, success_is_reported(),
     writes_for(600), is_silent_for(2000), answers("judge", "ok early 4600 600 "),
     finding_is(CS_PROOF_REFUTED))
CASE(success_counts_from_the_first_report, begun, n2->witness.ended_ms = clock_ms, writes_for(600),
     is_silent_for(5000), answers("judge", "ok early 4600 600 "))
CASE(success_counts_from_the_notice_of_another_node, begun, n2->notice_reports_fencing = true,
     writes_for(800), is_silent_for(5000), answers("judge", "ok early 4800 600 "))
CASE(reset_proves_no_device, begun, success_is_reported(), d.engine.slots[1].self_fenced = true,
     is_silent_for(400), answers("judge", "ok reset 4200 200 "), finding_is(CS_PROOF_REFUTED))
CASE(node_that_keeps_writing_has_survived, begun, success_is_reported(), writes_for(18000),
     answers("judge", "later"), writes_for(1000), answers("judge", "ok survived"))
CASE(restart_of_the_victims_daemon_proves_nothing, begun, is_silent_for(3000), starts_again(0),
     answers("judge", "ok unclear"), finding_is(CS_PROOF_NONE))
CASE(shutdown_proves_nothing, begun, n2->block.ext.flags = QD_EXT_LEAVING, is_silent_for(1000),
     success_is_reported(), is_silent_for(2000), answers("judge", "ok unclear"))
CASE(silence_without_reads_proves_nothing, begun, is_silent_for(1000), success_is_reported(),
     clock_ms += 20000, answers("judge", "ok unclear"))
CASE(node_that_has_only_lost_the_disk_proves_nothing, begun, success_is_reported(),
     cycles(10000, false), answers("judge", "later"), cycles(10000, false),
     answers("judge", "ok unclear"))
CASE(fast_device_is_proven_on_a_fast_disk, begun, success_is_reported(), is_silent_for(2000),
     answers("judge", "ok stopped"))
CASE(slow_disk_may_have_lost_the_record_of_a_reset, begun, s->latencies.write.max_us = 200000,
     success_is_reported(), is_silent_for(2000), answers("judge", "ok unclear"))
CASE(proof_waits_for_a_withheld_success, begun, n2->witness.withheld = true, is_silent_for(1000),
     success_is_reported(), is_silent_for(2000), answers("judge", "later"),
     n2->witness.withheld = false, answers("judge", "ok stopped"))
