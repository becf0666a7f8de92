/* SPDX-License-Identifier: BSD-3-Clause */
/* The prober's rules that the simulator's scenarios do not check, through daemon/probe_helpers.c. The
 * clock and the helper are stubs. */
#include <stdio.h>
#include <string.h>

#include "daemon_fixture.h"

static unsigned pings, network_probes, events;
static unsigned logins, race_logins, history_reads;
static qd_mask pinged, logged_in; /* the nodes whose devices the race has asked */

void event_emit(struct daemon *daemon, int level, const char *name, uint32_t node, const char *text)
{
	(void)daemon, (void)level, (void)name, (void)node, (void)text;
	events++;
}

bool fence_busy(const struct fence *f, uint32_t node_id)
{
	(void)f, (void)node_id;
	return false;
}

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	pinged |= strcmp(name, FENCE_TASK_PROBE_PING) == 0 ? qd_bit(task->node_id) : 0;
	logged_in |= strcmp(name, FENCE_TASK_PROBE_RACE) == 0 ? qd_bit(task->node_id) : 0;
	pings += strcmp(name, FENCE_TASK_PROBE_PING) == 0;
	network_probes += strcmp(name, FENCE_TASK_PROBE_NETWORK) == 0;
	logins += strcmp(name, FENCE_TASK_PROBE_DEVICE) == 0;
	race_logins += strcmp(name, FENCE_TASK_PROBE_RACE) == 0;
	helper->running = true;
	return 0;
}

void pacemaker_watch_ask(struct daemon *daemon)
{
	(void)daemon;
	history_reads++;
}

void fence_monitor_stop(struct daemon *daemon)
{
	(void)daemon;
}

bool fence_monitor_cannot_fence(const struct fence_monitor *r, uint32_t id)
{
	return !qd_has(r->degraded, id);
}

#define process(kind)	  (&d.probes.helper[kind].process)
#define runs(kind)	  (process(kind)->running)
#define finds(kind, text) process(kind)->on_message(process(kind)->arg, FENCE_MSG_RESULT, text)

static void ends(enum qd_probe_kind kind)
{
	if (runs(kind))
		process(kind)->done(process(kind)->arg, FENCE_SUCCEEDED, clock_ms);
	runs(kind) = false;
}

static void setup(void)
{
	memset(&d, 0, sizeof(d));
	d.params.node_id = d.engine.state.params.node_id = 1;
	d.params.nodes = d.engine.state.params.nodes = 7;
	d.engine.state.params.fencing = true;
	clock_ms = 1000;
	pings = network_probes = events = 0;
	logins = race_logins = history_reads = 0;
}

static void traffic_stalls(void)
{
	d.engine.state.partition.nodes = 3;
	d.engine.state.partition.probe_id++;
	d.engine.state.partition.probe_target = 2;
	probes_tick(&d);
	probes_tick(&d);
}

static void partition_wins(void)
{
	d.engine.state.partition.separated = qd_bit(2);
	d.engine.state.cs.quorate = true;
	d.engine.state.role = QD_STATE_MASTER;
	probes_tick(&d);
}

TEST(results_reach_the_engine_and_are_reset_by_the_next_stall, setup)
{
	traffic_stalls();
	finds(QD_PROBE_NETWORK, "65536 no carrier");
	finds(QD_PROBE_DEVICE, "16384 answers");
	is(d.engine.probe.id, 1);
	is(d.engine.probe.results, QD_EXT_CAN_FENCE | QD_EXT_NO_CARRIER);
	traffic_stalls();
	finds(QD_PROBE_DEVICE, "0 does not answer");
	is(d.engine.probe.id, 2);
	is(d.engine.probe.results, 0);
}

TEST(failure_of_the_agent_replaces_the_reply_to_the_ping, setup)
{
	traffic_stalls();
	finds(QD_PROBE_NETWORK, "65536 no carrier");
	finds(QD_PROBE_DEVICE, "16384 answers a ping");
	is(d.engine.probe.results, QD_EXT_CAN_FENCE | QD_EXT_NO_CARRIER);
	finds(QD_PROBE_DEVICE, "0 does not answer");
	is(d.engine.probe.results, QD_EXT_NO_CARRIER);
}

TEST(logins_are_limited_while_the_network_is_unstable, setup)
{
	for (unsigned i = 0; i < 10; i++)
		traffic_stalls();
	is(logins, QD_PROBE_LOGINS_MAX);
	is(pings, 10 - QD_PROBE_LOGINS_MAX);
	is(d.engine.probe.results, 0);
	assert_true(runs(QD_PROBE_NETWORK));
	clock_ms += QD_PROBE_LOGINS_PERIOD_MS;
	traffic_stalls();
	is(logins, QD_PROBE_LOGINS_MAX + 1);
}

/* Return true if the node counts as able to fence after the probe has passed with this finding. */
static bool can_fence_after(const char *finding)
{
	char result[128];

	(void)snprintf(result, sizeof(result), "%d %s", QD_EXT_CAN_FENCE, finding);
	finds(QD_PROBE_DEVICE, result);
	return d.engine.probe.results & QD_EXT_CAN_FENCE;
}

TEST(only_a_successful_query_outweighs_a_failed_test, setup)
{
	d.fence_monitor.failures[1] = 1;
	for (unsigned fencing = 0; fencing < 2; fencing++) {
		d.engine.state.params.fencing = fencing;
		traffic_stalls();
		is(logins, fencing + 1);
		assert_false(can_fence_after(FENCE_PROBE_PING));
		assert_false(can_fence_after("the device is assumed to work"));
		assert_true(can_fence_after(FENCE_PROBE_ANSWER));
	}
}

TEST(ping_counts_again_once_the_device_has_passed_a_test, setup)
{
	d.fence_monitor.failures[1] = 1;
	traffic_stalls();
	d.fence_monitor.failures[1] = 0;
	traffic_stalls();
	assert_true(can_fence_after(FENCE_PROBE_PING));
}

TEST(failed_test_stands_when_the_logins_are_used_up, setup)
{
	d.fence_monitor.failures[1] = 1;
	for (unsigned i = 0; i <= QD_PROBE_LOGINS_MAX; i++)
		traffic_stalls();
	is(logins, QD_PROBE_LOGINS_MAX);
	assert_false(can_fence_after(FENCE_PROBE_PING));
}

TEST(ping_counts_if_only_a_backup_device_has_failed_its_test, setup)
{
	d.fence_monitor.failures[1] = 1;
	d.fence_monitor.degraded = qd_bit(2);
	traffic_stalls();
	assert_true(can_fence_after(FENCE_PROBE_PING));
}

TEST(device_probe_is_cancelled_before_the_winner_fences, setup)
{
	traffic_stalls();
	assert_true(runs(QD_PROBE_DEVICE));
	partition_wins();
	assert_false(runs(QD_PROBE_DEVICE));
}

static void pacemaker_must_fence(void)
{
	setup();
	d.engine.state.cs.members = qd_bit(1);
	d.pacemaker.survey = (struct survey){ .state = SURVEY_RUNNING,
					      .operation_limit_ms = 40000,
					      .shortest_timeout_ms = 20000 };
	d.pacemaker.survey.cluster.nodes.unclean = qd_bit(2);
	traffic_stalls();
	partition_wins();
}

static void heard(enum qd_news_kind kind, uint32_t id, uint64_t took_ms)
{
	const struct qd_fence_news news = {
		.kind = kind,
		.node = id,
		.report = { .began_after_ms = clock_ms, .heard_ms = clock_ms + took_ms },
	};

	qd_hear_of_fencing(&d.engine.state, &news);
	clock_ms += took_ms;
	probes_tick(&d);
}

/* Return true if Pacemaker counts as idle when its fencer reports these pending operations. */
static bool is_idle_with(qd_mask pending)
{
	d.pacemaker.fencer = (struct qd_fencer_view){ .pending = pending, .read_ms = clock_ms };
	clock_ms += 1000;
	probes_tick(&d);
	return d.engine.probe.progress.idle_ms == clock_ms - 1000;
}

CASE(master_asks_the_fencer_only_while_another_partition_exists, pacemaker_must_fence,
     is(history_reads, 1), d.engine.state.partition.separated = 0, probes_tick(&d),
     is(history_reads, 1))

/* The timeout is 20 seconds. */
CASE(agent_that_the_fencer_has_killed_is_not_awaited, pacemaker_must_fence,
     heard(QD_NEWS_FAILED, 2, 21000), assert_true(d.engine.probe.progress.has_failed),
     assert_true(is_idle_with(0)))

TEST(agent_may_outlast_a_request_that_the_fencer_has_given_up, pacemaker_must_fence)
{
	heard(QD_NEWS_FAILED, 2, 24000);
	for (unsigned s = 0; s < 40; s++)
		assert_false(is_idle_with(0));
	assert_true(is_idle_with(0));
}

CASE(operation_against_a_node_that_has_fallen_silent_is_awaited_too, pacemaker_must_fence,
     d.pacemaker.survey.cluster.nodes.unclean |= qd_bit(3), assert_false(is_idle_with(qd_bit(3))))

static bool is_orphaned_with(qd_mask origins)
{
	d.pacemaker.fencer = (struct qd_fencer_view){ .pending = qd_bit(2), .origins = origins };
	probes_tick(&d);
	return d.engine.probe.progress.orphaned;
}

CASE(operations_are_orphaned_only_if_no_member_has_requested_one, pacemaker_must_fence,
     assert_true(is_orphaned_with(qd_bit(3))),
     assert_false(is_orphaned_with(qd_bit(1) | qd_bit(3))))

CASE(only_a_success_since_the_network_failure_shows_that_fencing_works, pacemaker_must_fence,
     heard(QD_NEWS_FENCED, 3, 1), assert_true(d.engine.probe.progress.has_fenced), traffic_stalls(),
     heard(QD_NEWS_CONFIRMED, 3, 1), assert_false(d.engine.probe.progress.has_fenced))

CASE(success_since_the_partition_overrides_an_outdated_survey, pacemaker_must_fence,
     heard(QD_NEWS_FENCED, 2, 1), is(d.engine.probe.progress.unfenced, 0), traffic_stalls(),
     is(d.engine.probe.progress.unfenced, qd_bit(2)))

CASE(old_success_does_not_hide_a_node_that_is_unclean_again, pacemaker_must_fence,
     d.pacemaker.survey.cluster.nodes.unclean |= qd_bit(3), heard(QD_NEWS_FENCED, 3, 1),
     is(d.engine.probe.progress.unfenced, qd_bit(2) | qd_bit(3)))

TEST(lost_node_that_pacemaker_shows_as_online_counts_after_a_minute, pacemaker_must_fence)
{
	d.pacemaker.survey.cluster.nodes = (struct pacemaker_nodes){ .online = 3 };
	probes_tick(&d);
	is(d.engine.probe.progress.unfenced, 0);
	clock_ms += 60000;
	probes_tick(&d);
	is(d.engine.probe.progress.unfenced, qd_bit(2));
}

TEST(loss_of_quorum_is_harmless_only_with_freeze_and_without_sbd, pacemaker_must_fence)
{
	assert_false(d.engine.probe.progress.freezes);
	d.pacemaker.survey.cluster.freezes = true;
	probes_tick(&d);
	assert_true(d.engine.probe.progress.freezes);
	d.pacemaker.survey.needs_quorum = true;
	probes_tick(&d);
	assert_false(d.engine.probe.progress.freezes);
}

/* ---- The race of a pair without the disk ---- */

static void race_begins(void)
{
	setup();
	d.engine.state.outage.race.rivals = qd_bit(2);
	d.engine.state.outage.race.first_probe_id = d.engine.state.outage.probe_id = 7;
	probes_tick(&d);
}

/* The protocol has seen an answer, and wants a newer one. */
static void race_asks_again(void)
{
	d.engine.state.outage.race.first_probe_id = ++d.engine.state.outage.probe_id;
	probes_tick(&d);
}

TEST(race_learns_only_of_a_device_that_answers, race_begins)
{
	finds(QD_PROBE_RACE, "0 does not answer");
	is(d.engine.probe.device_answered_id, 0);
	clock_ms += 1000;
	finds(QD_PROBE_RACE, "16384 answers");
	is(d.engine.probe.device_answered_id, 7);
	is(d.engine.probe.device_took_ms, 1000);

	/* The device may ignore pings, so the next probe must log in again. */
	ends(QD_PROBE_RACE);
	race_asks_again();
	is(race_logins, 2);
}

/* The protocol keeps asking while a slow probe runs, and sees its answer only after probes_tick(). */
TEST(slow_answer_is_followed_by_no_probe_that_would_not_count, race_begins)
{
	d.engine.state.outage.probe_id += 4;
	finds(QD_PROBE_RACE, "16384 answers");
	ends(QD_PROBE_RACE);
	probes_tick(&d);
	assert_false(runs(QD_PROBE_RACE));
	race_asks_again();
	finds(QD_PROBE_RACE, "16384 answers");
	is(d.engine.probe.device_answered_id, d.engine.state.outage.race.first_probe_id);
}

/* Many devices allow only one login. */
TEST(race_probe_is_cancelled_before_the_node_fences, race_begins)
{
	assert_true(runs(QD_PROBE_RACE));
	d.engine.state.outage.race.fence_ms = clock_ms + 1500;
	probes_tick(&d);
	assert_false(runs(QD_PROBE_RACE));
}

/* The protocol asks for a probe every 5 seconds, and none gets an answer. */
static void race_lasts(unsigned seconds)
{
	race_logins = pings = 0;
	pinged = logged_in = 0;
	for (unsigned i = 0; i < seconds / 5; i++) {
		clock_ms += 5000;
		ends(QD_PROBE_RACE);
		d.engine.state.outage.probe_id++;
		probes_tick(&d);
	}
}

CASE(race_keeps_logging_in_with_growing_pauses, race_begins, race_lasts(70), is(race_logins, 4),
     race_lasts(600), is(race_logins, 10), is(pings, 110))

TEST(new_race_logs_in_at_once_whatever_came_before, race_begins)
{
	race_lasts(70);
	d.engine.state.outage.race.rivals = 0;
	for (unsigned i = 0; i < QD_PROBE_LOGINS_MAX; i++)
		traffic_stalls();
	d.engine.state.outage.race.rivals = qd_bit(2);
	race_lasts(5);
	is(race_logins, 1);
}

TEST(race_against_a_majority_needs_an_answer_from_each_device, race_begins)
{
	d.engine.state.outage.race.rivals = 6;
	finds(QD_PROBE_RACE, "16384 answers");
	is(d.engine.probe.device_answered_id, 0);
	logged_in = 0;
	ends(QD_PROBE_RACE);
	probes_tick(&d);
	is(logged_in, qd_bit(3));
	race_lasts(120);
	is(logged_in | pinged, qd_bit(3));
	finds(QD_PROBE_RACE, "16384 answers");
	assert_true(d.engine.probe.device_answered_id);
}

TEST(new_race_asks_each_device_again, race_begins)
{
	finds(QD_PROBE_RACE, "16384 answers");
	d.engine.state.outage.race.rivals = 0;
	probes_tick(&d);
	d.engine.state.outage.race.rivals = 6;
	d.engine.state.outage.race.first_probe_id = d.engine.state.outage.probe_id + 1;
	race_lasts(5);
	is(logged_in, qd_bit(2));
}

/* ---- The wait of a pair for its network ---- */

static void wait_begins(void)
{
	setup();
	traffic_stalls();
	finds(QD_PROBE_NETWORK, "65536 no carrier");
	d.engine.state.network_wait.active = true;
	d.engine.state.outage.probe_id = 1;
	probes_tick(&d);
}

TEST(wait_shares_the_probe_and_the_login_limit_of_the_race, wait_begins)
{
	is(race_logins, 1);
	assert_false(runs(QD_PROBE_DEVICE));
	race_lasts(70);
	is(race_logins, 4);
	finds(QD_PROBE_RACE, "16384 answers");
	is(d.engine.probe.results, QD_EXT_NO_CARRIER | QD_EXT_CAN_FENCE);
}

CASE(wait_stops_probing_a_device_that_has_answered, wait_begins,
     d.engine.state.partition.results = QD_EXT_CAN_FENCE, race_lasts(70),
     is(race_logins + pings, 0))
CASE(end_of_the_wait_frees_the_device, wait_begins, d.engine.state.network_wait.active = false,
     probes_tick(&d), assert_false(runs(QD_PROBE_RACE)))

TEST(race_does_not_change_the_results_for_the_ranking, race_begins)
{
	traffic_stalls();
	race_lasts(20);
	finds(QD_PROBE_RACE, "16384 answers");
	is(d.engine.probe.results, 0);
}

/* ---- The repeated probe of the network ---- */

static void network_reports(uint32_t flag)
{
	char result[32];

	(void)snprintf(result, sizeof(result), "%u finding", flag);
	finds(QD_PROBE_NETWORK, result);
}

static void repeat_finds(uint32_t flag)
{
	ends(QD_PROBE_NETWORK);
	d.engine.state.partition.repeat_id++;
	probes_tick(&d);
	assert_true(runs(QD_PROBE_NETWORK));
	network_reports(flag);
}

TEST(network_is_probed_again_only_on_request_and_never_twice_at_once, setup)
{
	traffic_stalls();
	d.engine.state.partition.repeat_id++;
	probes_tick(&d);
	is(network_probes, 1);
	for (unsigned i = 0; i < 2; i++) {
		ends(QD_PROBE_NETWORK);
		probes_tick(&d);
		is(network_probes, 2);
	}
}

TEST(repeated_probe_replaces_its_results_and_logs_only_changes, wait_begins)
{
	network_reports(QD_EXT_GATEWAY_ANSWERS);
	repeat_finds(QD_EXT_NO_CARRIER);
	is(d.engine.probe.results, QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_ANSWERS);
	network_reports(QD_EXT_GATEWAY_ANSWERS);
	is(events, 2);
	repeat_finds(QD_EXT_GATEWAY_SILENT);
	is(d.engine.probe.results, QD_EXT_GATEWAY_SILENT);
	is(events, 3);
}

TEST(late_loss_of_carrier_voids_the_answers_of_gateway_and_device, setup)
{
	d.engine.state.partition.may_wait = true;
	traffic_stalls();
	d.probes.prober.found.results = QD_EXT_SERVING | QD_EXT_GATEWAY_ANSWERS | QD_EXT_CAN_FENCE;
	repeat_finds(QD_EXT_NO_CARRIER);
	is(d.engine.probe.results, QD_EXT_SERVING | QD_EXT_NO_CARRIER);
	probes_tick(&d);
	probes_tick(&d);
	is(logins, 2);
}

CASE(answer_of_the_device_outlasts_a_bouncing_link_without_the_wait, setup, traffic_stalls(),
     d.probes.prober.found.results = QD_EXT_CAN_FENCE, repeat_finds(QD_EXT_NO_CARRIER),
     repeat_finds(0), is(d.engine.probe.results, QD_EXT_CAN_FENCE))
