/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/daemon/fence_proof.c and qdiskd/io/corosync/proofs.c: which finding about the fence
 * devices of node 2 counts, and when it is sent and saved. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "daemon_fixture.h"
#include "io/corosync/internal.h"

enum { N2 = 2 }; /* a mask */
enum { DIGEST = 0xabc, LONG_AGO_S = 1000 };

static struct cs cs = { .lock = PTHREAD_MUTEX_INITIALIZER };
static struct qd_peer *const n2 = &d.engine.state.peer[1];
static char saved[64]; /* the record that a helper was last told to write */

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	assert_string_equal(name, FENCE_TASK_PROOF_SAVE);
	helper->running = true;
	(void)snprintf(saved, sizeof(saved), "%s", task->proof);
	return 0;
}

static void helper_ends(enum fence_outcome outcome)
{
	d.fence_proofs.helper.running = false;
	d.fence_proofs.helper.done(d.fence_proofs.helper.arg, outcome, clock_ms);
	saved[0] = '\0';
}

static void tick(void)
{
	clock_ms += 1000;
	fence_proof_tick(&d);
}

static uint32_t proof_kind(void)
{
	return fence_proof_of(&d, 2) ? fence_proof_of(&d, 2)->kind : CS_PROOF_NONE;
}

static bool is_sent(void)
{
	struct cs_proof_table table;
	const bool due = cs_proofs_take(&cs, &table);

	if (due)
		cs_proofs_received(&cs, &table);
	return due;
}

static void peer_reports(uint64_t wall_s, uint32_t kind, uint32_t digest)
{
	cs_proofs_received(&cs, &(struct cs_proof_table){ .node[1] = { wall_s, kind, digest } });
	tick();
}

static uint64_t later_s(void)
{
	return (uint64_t)time(NULL) + 100;
}

static void unproven(void)
{
	memset(&d, 0, sizeof(d));
	memset(&cs.proofs, 0, sizeof(cs.proofs));
	saved[0] = '\0';
	d.cs = &cs;
	d.params.node_id = d.engine.state.params.node_id = 1;
	d.params.nodes = d.engine.state.params.nodes = d.fence_trust.examined = 3;
	d.fence_trust.digest[1] = DIGEST;
	n2->block.incarnation = 7;
	tick();
}

static void proven(void)
{
	unproven();
	n2->witness.stopped_by_device = true;
	tick();
}

static void distrusted(void)
{
	proven();
	n2->witness.stopped_by_device = false;
	d.engine.state.distrusted = N2;
	tick();
}

CASE(nothing_is_sent_or_saved_without_a_finding, unproven, is(proof_kind(), CS_PROOF_NONE),
     is(is_sent(), false), is(saved[0], 0))
CASE(witnessed_fencing_is_saved_and_sent_once, proven, is(proof_kind(), CS_PROOF_FENCING),
     has(saved, " 1 00000abc"), is(is_sent(), true), helper_ends(FENCE_SUCCEEDED), tick(),
     is(is_sent(), false), is(saved[0], 0))
CASE(proof_is_sent_again_to_a_daemon_that_joins, proven, is(is_sent(), true),
     memset(&cs.proofs.heard, 0, sizeof(cs.proofs.heard)), tick(), is(is_sent(), true))
CASE(failed_save_is_retried_later, proven, helper_ends(FENCE_FAILED), tick(), is(saved[0], 0),
     clock_ms += 60000, tick(), has(saved, "abc"))
CASE(changed_device_voids_the_proof, proven, d.fence_trust.digest[1]++,
     is(proof_kind(), CS_PROOF_NONE))
CASE(false_success_voids_the_proof, distrusted, is(proof_kind(), CS_PROOF_NONE))

CASE(proof_of_a_peer_is_adopted_and_saved, unproven,
     peer_reports(LONG_AGO_S, CS_PROOF_DRILL, DIGEST), is(proof_kind(), CS_PROOF_DRILL),
     assert_string_equal(saved, "1000 2 00000abc"), is(is_sent(), false))
CASE(proof_of_another_configuration_does_not_count, unproven,
     peer_reports(LONG_AGO_S, CS_PROOF_DRILL, DIGEST + 1), is(proof_kind(), CS_PROOF_NONE))
CASE(false_success_that_a_peer_saw_voids_the_proof, proven,
     peer_reports(later_s(), CS_PROOF_REFUTED, DIGEST), is(proof_kind(), CS_PROOF_NONE))
CASE(false_success_that_a_peer_saw_reaches_the_protocol_and_keeps_its_time, unproven,
     peer_reports(LONG_AGO_S, CS_PROOF_REFUTED, DIGEST), tick(), is(d.engine.state.distrusted, N2),
     assert_string_equal(saved, "1000 3 00000abc"), is(is_sent(), false))
CASE(false_success_of_other_devices_is_not_adopted, unproven,
     peer_reports(LONG_AGO_S, CS_PROOF_REFUTED, DIGEST + 1), is(d.engine.state.distrusted, 0),
     d.fence_trust.digest[1]++, tick(), is(d.engine.state.distrusted, N2))
CASE(node_learns_that_its_own_device_has_lied_and_is_proven, unproven, d.params.node_id = 2,
     peer_reports(LONG_AGO_S, CS_PROOF_REFUTED, DIGEST), is(d.fence_trust.own_distrusted, N2),
     peer_reports(later_s(), CS_PROOF_DRILL, DIGEST), is(fence_trust_distrusted(&d), 0))
CASE(failed_drill_causes_distrust, unproven, fence_proof_record(&d, 2, 7, CS_PROOF_REFUTED, DIGEST),
     is(d.engine.state.distrusted, N2))
CASE(witnessed_fencing_ends_an_adopted_distrust, unproven,
     peer_reports(LONG_AGO_S, CS_PROOF_REFUTED, DIGEST), d.engine.state.distrusted = 0,
     n2->witness.stopped_by_device = true, tick(), is(d.engine.state.distrusted, 0),
     is(proof_kind(), CS_PROOF_FENCING))
CASE(changed_device_is_not_distrusted_again, distrusted, d.fence_trust.digest[1]++,
     d.engine.state.distrusted = 0, tick(), is(d.engine.state.distrusted, 0))
CASE(distrust_that_outlasts_a_further_device_is_sent_again, distrusted, is(is_sent(), true),
     d.fence_trust.recorded = N2, d.fence_trust.digest[1]++, tick(), is(is_sent(), true),
     is(fence_proof_is_refuted(&d, 2), true), tick(), is(is_sent(), false))
CASE(proof_ends_the_distrust_when_its_configuration_arrives, distrusted,
     d.fence_trust.recorded = N2, peer_reports(later_s(), CS_PROOF_DRILL, DIGEST + 1),
     d.fence_trust.digest[1]++, tick(), is(d.engine.state.distrusted, 0))
CASE(invalid_findings_are_ignored, proven, peer_reports(later_s(), CS_PROOF_REFUTED + 1, DIGEST),
     peer_reports(UINT64_MAX, CS_PROOF_REFUTED, DIGEST), is(proof_kind(), CS_PROOF_FENCING))
CASE(false_success_replaces_a_proof_from_the_future, unproven,
     peer_reports(later_s(), CS_PROOF_DRILL, DIGEST), d.engine.state.distrusted = N2, tick(),
     tick(), is(proof_kind(), CS_PROOF_NONE), is(d.engine.state.distrusted, N2))

CASE(old_proof_of_a_returning_peer_does_not_end_the_distrust, distrusted,
     peer_reports(LONG_AGO_S, CS_PROOF_DRILL, DIGEST), is(d.engine.state.distrusted, N2))
CASE(new_proof_of_other_devices_does_not_end_the_distrust, distrusted,
     peer_reports(later_s(), CS_PROOF_DRILL, DIGEST + 1), is(d.engine.state.distrusted, N2))
CASE(new_proof_ends_the_distrust_once_no_success_is_withheld, distrusted,
     n2->witness.withheld = true, peer_reports(later_s(), CS_PROOF_DRILL, DIGEST),
     is(d.engine.state.distrusted, N2), n2->witness.withheld = false, tick(),
     is(d.engine.state.distrusted, 0), tick(), is(proof_kind(), CS_PROOF_DRILL))
