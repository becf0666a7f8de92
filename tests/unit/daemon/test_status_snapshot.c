/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how qdiskd/daemon/status_snapshot.c describes states that a healthy cluster never has. */
#include <errno.h>
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/status_snapshot.h"

#define INCARNATION 5

static struct daemon d;
static struct qd_state *const state = &d.engine.state;
static struct qd_peer *const n2 = &d.engine.state.peer[1];
static const struct status_snapshot *const s = &d.snapshot;
static const struct status_node *const row = &d.snapshot.node[1];
static uint64_t now_ms;

static void take(void)
{
	now_ms += 1000;
	snapshot_take(&d, state, now_ms, 1234);
}

/* Node 1 is the master of three nodes, of which node 2 is running. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	now_ms = 0;
	d.status_file.fd = -1;
	d.params.node_id = state->master = 1;
	d.params.nodes = state->cs.members = 7;
	d.params.timings = (struct qd_timings){ .interval_ms = 200, .tko = 8 };
	state->params = d.params;
	state->role = QD_STATE_MASTER;
	*n2 = (struct qd_peer){ .block_valid = true, .readable = true, .up = true, .seen = 3 };
	n2->block = (struct qd_block){ .state = QD_STATE_RUN,
				       .incarnation = INCARNATION,
				       .writer_id = 2 };
	n2->block.ext.flags = QD_EXT_VOTING;
	take();
}

/* ---- This node ---- */

TEST(error_is_reported_until_a_request_of_its_kind_succeeds, setup)
{
	is(s->failing.error, 0);
	d.io.reads_health = (struct io_health){ .failures = 1, .error = EIO, .since_ms = 10 };
	d.io.writes_health = (struct io_health){ .failures = 1, .error = EROFS, .since_ms = 20 };
	take();
	is(s->failing.error, EIO), is(s->failing.write, false), is(s->failing.since_ms, 10);
	d.io.reads_health.successes = 1;
	take();
	is(s->failing.error, EROFS), is(s->failing.write, true), is(s->failing.since_ms, 20);
	d.io.writes_health.successes = 1;
	take();
	is(s->failing.error, 0);
}

TEST(snapshot_has_the_rivals_and_the_flags_of_all_blocks, setup)
{
	state->own.block.ext.flags = QD_EXT_COROSYNC_RESTARTED;
	n2->block.ext.flags = QD_EXT_COROSYNC_RESTARTED | QD_EXT_OUTAGE_MODE;
	state->outage.race.rivals = 6;
	state->fence_first.unfenceable = 4;
	d.fence_monitor.left_off = 2;
	take();
	is(s->unfenceable, 4), is(s->left_off, 2);
	is(s->restarted, 3), is(s->outage.announced, 2), is(s->outage.rivals, 6);
}

TEST(own_distrusted_device_is_shown_once_the_devices_have_been_read, setup)
{
	d.fence_trust.own_distrusted = d.fence_trust.unchecked = 1;
	take();
	is(s->trust_unchecked, true), is(s->node[0].distrusted[0], 0);
	d.fence_trust.unchecked = 0;
	take();
	is(s->trust_unchecked, false), has(s->node[0].distrusted, "name unknown");
}

static void reason_is(const char *code, const char *text)
{
	take();
	assert_string_equal(s->reason, code);
	assert_string_equal(s->vote_reason, text);
}

TEST(disk_is_blamed_if_it_keeps_the_daemon_from_starting, setup)
{
	state->vote.reason = QD_REASON_STARTING;
	reason_is(qd_vote_reason_code(QD_REASON_STARTING), "qdiskd is initializing");
	d.engine.writes.late_since_ms = 1;
	reason_is("disk-unresponsive", "the quorum disk is not responding");
	d.io.reads_health = (struct io_health){ .failures = 1, .error = EIO };
	reason_is("disk-failing", "I/O to the quorum disk is failing");
	state->vote.reason = QD_REASON_OUTAGE;
	reason_is(qd_vote_reason_code(QD_REASON_OUTAGE), qd_vote_reason_text(QD_REASON_OUTAGE));
}

TEST(stalled_corosync_is_not_connected_and_an_absent_one_is_not_quorate, setup)
{
	d.cs_state = (struct qd_corosync){ .connected = true, .quorate = true, .stalled = true };
	take();
	is(s->corosync.connected, false), is(s->corosync.quorate, true);
	d.cs_state = (struct qd_corosync){ .quorate = true };
	take();
	is(s->corosync.quorate, false);
}

TEST(heuristics_are_listed_with_their_state, setup)
{
	d.score.count = 1;
	d.score.heuristic[0] =
		(struct qd_heuristic_state){ .score = 3, .misses = 1, .tko = 2, .up = true };
	strcpy(d.config.heuristic[0].program, "ping router");
	d.snapshot.node_count = 0;
	take();
	assert_string_equal(s->heuristic[0].program, "ping router");
	is(s->heuristic[0].score, 3), is(s->heuristic[0].misses, 1), is(s->heuristic[0].tko, 2);
	is(s->heuristic[0].up, true);
}

TEST(pending_restart_is_told_from_one_that_the_administrator_must_make, setup)
{
	strcpy(d.reload.restart_required, "watchdog");
	strcpy(d.reload.reject_reason, "syntax error");
	take();
	assert_string_equal(s->restart, "watchdog");
	assert_string_equal(s->reject_reason, "syntax error");
	is(s->restart_required, true);
	d.pending.phase = PENDING_WAITING;
	d.pending.setting = "label";
	take();
	assert_string_equal(s->restart, "label");
	is(s->restart_required, false);
}

TEST(node_with_newer_data_is_named_once_the_daemon_has_initialized, setup)
{
	state->starting.awaited = state->starting.newer = state->starting.newest.members = 6;
	n2->block.wall_s = 900;
	state->peer[2] = *n2;
	state->peer[2].block.writer_id = 3;
	state->peer[2].block.wall_s = 800;
	take();
	is(s->starting.awaited, 6), is(s->starting.last_node, 2), is(s->starting.last_wall_s, 900);
	state->role = QD_STATE_INIT;
	take();
	is(s->starting.awaited, 0);
}

/* ---- Peers ---- */

TEST(time_in_a_state_survives_a_reload_and_restarts_with_a_change, setup)
{
	d.snapshot.node_count = 0;
	take();
	is(row->since_ms, 1000);
	n2->up = false;
	take();
	is(row->since_ms, 3000);
	n2->block.state = QD_STATE_INIT;
	take();
	is(row->since_ms, 4000);
}

TEST(peer_is_initializing_only_while_it_writes_heartbeats, setup)
{
	is(s->initializing, 0);
	n2->block.state = QD_STATE_INIT;
	take();
	is(s->initializing, 2);
	n2->missed = 1;
	take();
	is(s->initializing, 0);
}

TEST(peer_that_has_stepped_down_is_told_from_one_that_has_stopped, setup)
{
	n2->block.online = 3;
	take();
	is(row->waiting, false);
	n2->block.state = QD_STATE_NONE;
	take();
	is(row->waiting, true);
	n2->missed = 2;
	take();
	is(row->waiting, false), is(row->stepped_down, true);
	n2->missed = 0;
	n2->block.online = 0;
	take();
	is(row->waiting, false), is(row->stepped_down, false);
}

TEST(fencing_ends_the_vote_of_one_incarnation, setup)
{
	n2->fenced = true;
	n2->fenced_incarnation = INCARNATION;
	take();
	is(row->voting, false), is(row->evicted, true);
	n2->block.incarnation++;
	take();
	is(row->voting, true), is(row->evicted, false);
}

TEST(result_of_a_fence_device_test_is_shown_with_its_node, setup)
{
	strcpy(d.fence_monitor.problem[1], "login denied");
	d.fence_monitor.degraded = 2;
	d.fence_monitor.took_ms[1] = 70;
	take();
	assert_string_equal(row->device, "login denied");
	is(row->degraded, true), is(row->reported_off, false), is(row->device_ms, 70);
}

/* ---- Fencing ---- */

TEST(running_operation_names_who_fences, setup)
{
	struct fence_job *job = &d.fence.job[1];

	n2->op = (struct qd_fence_op){ .stage = QD_STAGE_REQUEST,
				       .attempt.began_ms = 500,
				       .task_counts = true };
	take();
	is(row->fencing.state, STATUS_FENCING_RUNS), is(row->fencing.since_ms, 500);
	assert_string_equal(row->fencing.by, "Pacemaker");
	strcpy(job->agent, "fence_ipmilan");
	job->method = 1;
	job->device = 2;
	take();
	assert_string_equal(row->fencing.by, "fence_ipmilan");
	is(row->fencing.has_device, true), is(row->fencing.method, 1), is(row->fencing.device, 2);
}

static void fencing_is(int wanted)
{
	take();
	is(row->fencing.state, wanted);
}

static void fencing_failed(void)
{
	setup();
	n2->eviction = QD_EVICTION_PUBLISHED;
	n2->evicted_incarnation = INCARNATION;
	fencing_is(STATUS_FENCING_NONE);
	n2->op.attempts = 2;
	n2->op.next_ms = 9000;
	fencing_is(STATUS_FENCING_WAITS);
}

CASE(failed_fencing_shows_the_next_attempt, fencing_failed, is(row->fencing.tries, 2),
     is(row->fencing.next_ms, 9000))
CASE(no_attempt_follows_a_success, fencing_failed, n2->fenced = true,
     n2->fenced_incarnation = INCARNATION, fencing_is(STATUS_FENCING_NONE))
CASE(no_attempt_follows_fabric_fencing, fencing_failed, n2->fabric_fenced_incarnation = INCARNATION,
     fencing_is(STATUS_FENCING_NONE))
CASE(no_attempt_follows_without_a_method, fencing_failed, n2->op.stage = QD_STAGE_UNDEFINED,
     fencing_is(STATUS_FENCING_NONE))
CASE(no_attempt_follows_without_a_valid_block, fencing_failed, n2->block_valid = false,
     fencing_is(STATUS_FENCING_NONE))
CASE(no_attempt_follows_on_a_former_master, fencing_failed, state->role = QD_STATE_RUN,
     fencing_is(STATUS_FENCING_NONE))

/* The protocol forgets a success when this node loses the disk, but still counts the attempts. */
static void success_forgotten(void)
{
	fencing_failed();
	n2->fenced = true;
	n2->fenced_incarnation = INCARNATION;
	take();
	n2->fenced = false;
}

TEST(completed_fencing_stays_completed_until_another_attempt_fails, success_forgotten)
{
	fencing_is(STATUS_FENCING_NONE);
	fencing_is(STATUS_FENCING_NONE);
	n2->op.attempts++;
	fencing_is(STATUS_FENCING_WAITS);
}

TEST(fencing_is_unfinished_if_the_node_has_survived_it, success_forgotten)
{
	n2->survived_fencing = true;
	fencing_is(STATUS_FENCING_WAITS);
}

TEST(completed_fencing_does_not_hide_a_failure_for_the_next_incarnation, success_forgotten)
{
	n2->evicted_incarnation = ++n2->block.incarnation;
	fencing_is(STATUS_FENCING_WAITS);
}

/* ---- A node in another partition ---- */

static void n2_is_separated(void)
{
	setup();
	n2->block.ext.flags = QD_EXT_WAS_QUORATE;
	take();
	is(s->unfenced, 0);
	state->cs.members = 5;
	take();
	is(s->unfenced, qd_bit(2));
}

CASE(node_that_has_booted_into_a_partition_needs_no_fencing, n2_is_separated,
     n2->block.ext.flags = 0, take(), is(s->unfenced, 0))
CASE(node_that_is_cut_off_from_storage_is_fenced, n2_is_separated,
     n2->fabric_fenced_incarnation = INCARNATION, take(), is(s->unfenced, 0))
CASE(silent_node_is_not_said_to_run, n2_is_separated, n2->missed = 5, take(), is(s->unfenced, 0))
CASE(separated_node_still_runs_after_it_has_stepped_down, n2_is_separated, n2->up = false, take(),
     is(s->unfenced, 0), n2->block.state = QD_STATE_NONE, n2->block.online = 7, take(),
     is(s->unfenced, qd_bit(2)))
CASE(old_blocks_prove_nothing_without_the_disk, n2_is_separated, state->guard.outage.nodes = 7,
     state->guard.outage.allowed = state->guard.outage.ready = true,
     state->liveness.msg.disk_failed = true, take(), is(s->unfenced, 0))
