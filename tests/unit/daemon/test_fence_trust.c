/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of when qdiskd/daemon/fence_trust.c has the record of a false success written, removed and
 * compared with the devices, with a simulated clock. */
#include <stdio.h>
#include <string.h>

#include "daemon_fixture.h"

enum { N2 = 2 }; /* a mask */

static const char *task_name; /* of the running helper */
static char task_digest[16];

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	(void)snprintf(task_digest, sizeof(task_digest), "%s", task->proof ? task->proof : "");
	helper->running = true;
	task_name = name;
	return 0;
}

static void next_task_is(const char *expected)
{
	task_name = "";
	clock_ms += 1000;
	fence_trust_tick(&d);
	assert_string_equal(task_name, expected);
}

/* End the helper with this result, or with a failure if it is NULL. */
static void helper_answers(const char *result)
{
	struct fence_helper *helper = &d.fence_trust.helper;

	if (result)
		helper->on_message(helper->arg, FENCE_MSG_RESULT, result);
	helper->running = false;
	helper->done(helper->arg, result ? FENCE_SUCCEEDED : FENCE_FAILED, clock_ms);
}

static void only_own_devices_are_due(void)
{
	next_task_is(FENCE_TASK_TRUST_REVIEW);
	is(d.fence_trust.node, 1);
	helper_answers("0 0 def bmc1");
	next_task_is("");
}

static void trusted(void)
{
	memset(&d, 0, sizeof(d));
	d.params.node_id = d.engine.state.params.node_id = 1;
	d.params.nodes = d.engine.state.params.nodes = 3;
	d.fence_monitor.resets = 1;
	next_task_is(FENCE_TASK_TRUST_REVIEW);
	helper_answers("1 0 abc bmc2");
	only_own_devices_are_due();
}

static void recorded(void)
{
	trusted();
	d.engine.state.distrusted = N2;
	next_task_is(FENCE_TASK_TRUST_REVOKE);
	helper_answers("1 1 abc bmc2");
	next_task_is("");
}

static void cib_changes(void)
{
	d.pacemaker.survey.state = SURVEY_RUNNING;
	d.pacemaker.survey.cluster.devices_digest++;
	next_task_is(FENCE_TASK_TRUST_REVIEW);
}

CASE(digests_of_all_nodes_are_known, trusted, is(d.fence_trust.examined, 3),
     is(d.fence_trust.digest[0], 0xdef), is(d.fence_trust.digest[1], 0xabc))
CASE(changed_device_is_trusted, recorded, cib_changes(), helper_answers("1 0 abc bmc2"),
     is(d.engine.state.distrusted, 0), only_own_devices_are_due())
CASE(record_that_applies_again_brings_the_distrust_back, trusted, cib_changes(),
     helper_answers("1 1 abc bmc2"), is(d.engine.state.distrusted, N2), only_own_devices_are_due())
CASE(real_fencing_removes_the_record, recorded, d.engine.state.distrusted = 0,
     next_task_is(FENCE_TASK_TRUST_RESTORE))
CASE(false_success_during_a_review_is_not_lost, trusted, cib_changes(),
     d.engine.state.distrusted = N2, helper_answers("1 0 abc bmc2"),
     next_task_is(FENCE_TASK_TRUST_REVOKE))
CASE(record_that_cannot_be_written_is_retried_later, trusted, d.engine.state.distrusted = N2,
     next_task_is(FENCE_TASK_TRUST_REVOKE), helper_answers(NULL), next_task_is(""),
     clock_ms += 60000, next_task_is(FENCE_TASK_TRUST_REVOKE))
CASE(own_witness_is_recorded_for_any_devices, recorded, is(task_digest[0], 0))
CASE(adopted_distrust_ends_if_the_devices_have_changed_meanwhile, trusted, fence_trust_adopt(&d, 2),
     next_task_is(FENCE_TASK_TRUST_REVOKE), assert_string_equal(task_digest, "abc"),
     helper_answers("1 0 abd bmc2"), is(d.engine.state.distrusted, 0), next_task_is(""))
CASE(node_keeps_a_record_of_its_own_devices, trusted, fence_trust_adopt(&d, 1),
     next_task_is(FENCE_TASK_TRUST_REVOKE), helper_answers("0 1 def bmc1"), next_task_is(""),
     is(fence_trust_distrusted(&d), 1), fence_trust_end(&d, 1),
     next_task_is(FENCE_TASK_TRUST_RESTORE))

TEST(event_locates_the_names_of_the_devices, trusted)
{
	char text[64] = "fenced";
	const struct qd_event_detail detail =
		fence_trust_name_devices(&d.fence_trust, 2, text, sizeof(text));

	assert_string_equal(text, "fenced by bmc2");
	assert_string_equal(text + detail.command_offset, "bmc2");
	is(detail.command_length, 4);
}
