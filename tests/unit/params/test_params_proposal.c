/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the timings that are proposed in place of rejected ones. Like an administrator, the tests
 * know only the printed text: they apply each change in it, and validate the result.
 */
#include <stdlib.h>

#include "params_fixture.h"

#define INTRODUCTION "For valid timings, apply all of this on every node"

static const char *proposal(void)
{
	return findings.finding[findings.count - 1].text;
}

/* Apply the change of one setting, if the proposal has one. */
static void change_apply(const char *place, const char *name, const char *unit, uint32_t *value)
{
	char pattern[80], *end;
	const char *at;

	(void)snprintf(pattern, sizeof(pattern), "remove %s%s", place, name);
	at = strstr(proposal(), pattern);
	if (at && at[strlen(pattern)] != '_')
		*value = QD_UNSET;
	(void)snprintf(pattern, sizeof(pattern), "%s%s%s", place, name,
		       place[0] == '<' ? "=\"" : ": ");
	at = strstr(proposal(), pattern);
	if (!at)
		return;
	*value = (uint32_t)strtoul(at + strlen(pattern), &end, 10);
	assert_int_equal(strncmp(end, unit, strlen(unit)), 0);
}

static void proposal_apply(void)
{
	const char *qdisk = config.corosync_conf_only ? "quorum.device.qdisk." : "<quorumd> ";

	has(proposal(), INTRODUCTION);
	has(findings.timing_summary, proposal());
	lacks(proposal(), config.corosync_conf_only ? "cluster.conf" : "device.qdisk");
	assert_true(strlen(proposal()) < QD_FINDING_LEN - 1);
	change_apply(qdisk, "interval", "ms", &config.interval_ms);
	change_apply(qdisk, "tko", "", &config.tko);
	change_apply(qdisk, "tko_up", "", &config.tko_up);
	change_apply(qdisk, "upgrade_wait", "", &config.upgrade_wait);
	change_apply(qdisk, "master_wait", "", &config.master_wait);
	change_apply(qdisk, "path_timeout", "ms", &config.path_timeout_ms);
	change_apply("<totem> ", "token", "", &config.token_ms);
	change_apply("<totem> ", "consensus", "", &config.totem.consensus);
	change_apply("totem.", "token", "", &cs_config.token_ms);
	change_apply("totem.", "consensus", "", &cs_config.consensus_ms);
	change_apply("quorum.device.", "timeout", "", &cs_config.device_timeout_ms);
	change_apply("quorum.device.", "sync_timeout", "", &cs_config.device_sync_timeout_ms);
}

static void assert_no_finding_contains(const char *text)
{
	for (uint32_t i = 0; i < findings.count; i++)
		lacks(findings.finding[i].text, text);
}

/* This used to yield the advice to make quorum.device.timeout both shorter and longer. */
TEST(interval_of_one_second_yields_one_set_of_values, three)
{
	config.corosync_conf_only = true;
	config.interval_ms = 1000;
	assert_rejected("too slow");
	assert_string_equal(proposal(), INTRODUCTION
			    ". In corosync.conf: quorum.device.qdisk.tko: 9, totem.token: 16000, "
			    "totem.token_coefficient: 0, totem.consensus: 19200, "
			    "quorum.device.timeout: 8000, quorum.device.sync_timeout: 16000");
	has(findings.timing_summary, "too slow");
	assert_no_finding_contains("increase");
	proposal_apply();
	assert_accepted();
	is(findings.count, 0);
	assert_string_equal(findings.timing_summary, "");
}

/* Have the classic timings rejected with CMAN's default token, before corosync runs. */
static void classic_timings_are_rejected(void)
{
	cs_config.known = false;
	config.interval_ms = 1000;
	config.tko = 10;
	assert_rejected(INTRODUCTION, "<totem> token=\"18000\"");
}

CASE(longer_token_keeps_the_short_consensus_of_a_pair, two, classic_timings_are_rejected(),
     lacks(proposal(), "consensus"), proposal_apply(), assert_accepted(),
     is(params.consensus_ms, 2000))
CASE(longer_token_keeps_a_chosen_consensus, two, config.totem.consensus = 4800,
     classic_timings_are_rejected(), lacks(proposal(), "consensus"))
CASE(longer_token_removes_a_consensus_that_becomes_too_short, three, config.totem.consensus = 12000,
     classic_timings_are_rejected(), has(proposal(), "remove <totem> consensus"))

CASE(longer_token_keeps_the_consensus_chosen_in_corosync_conf, two,
     config.corosync_conf_only = true, config.interval_ms = 1000, config.tko = 10,
     cs_config.consensus_ms = 2000, assert_rejected(INTRODUCTION, "totem.token: 18000"),
     lacks(proposal(), "consensus"))

TEST(longer_token_is_not_advised_if_sbd_rules_it_out, two)
{
	config.interval_ms = 1000;
	cs_config.sbd_watchdog_ms = 5000;
	assert_rejected("remove <quorumd> interval");
	assert_no_finding_contains("Please set token");
}

TEST(proposal_keeps_the_timings_of_a_running_cman_node, three)
{
	cs_config.frozen_timings = (struct qd_timings){ 200, 8, 2, 2, 3 };
	assert_rejected(INTRODUCTION, "quorum.device.timeout: 1400");
	proposal_apply();
	assert_accepted();
}

CASE(nothing_is_proposed_if_no_candidate_is_valid, two, cs_config.sbd_watchdog_ms = 1000,
     assert_rejected("sbd"), assert_no_finding_contains(INTRODUCTION))
CASE(nothing_is_proposed_for_other_errors, two, cs_config.two_node = true,
     assert_rejected("two_node"), assert_no_finding_contains(INTRODUCTION))

/* Choose one of the arguments at random. */
#define ONE_OF(...)                               \
	((const uint32_t[]){                      \
		__VA_ARGS__ })[(size_t)random() % \
			       (sizeof((uint32_t[]){ __VA_ARGS__ }) / sizeof(uint32_t))]

static void configuration_draw(void)
{
	cluster(ONE_OF(2, 3, 16));
	cs_config.known = ONE_OF(0, 1, 1);
	config.corosync_conf_only = cs_config.known && ONE_OF(0, 1);
	config.interval_ms = ONE_OF(QD_UNSET, QD_UNSET, 20, 200, 1000, 3000, 60000);
	config.tko = ONE_OF(QD_UNSET, QD_UNSET, 3, 10, 23, 1000);
	config.tko_up = ONE_OF(QD_UNSET, QD_UNSET, 1, 1000);
	config.upgrade_wait = ONE_OF(QD_UNSET, QD_UNSET, 1, 50);
	config.master_wait = ONE_OF(QD_UNSET, QD_UNSET, 2, 12, 1000);
	config.path_timeout_ms = ONE_OF(QD_UNSET, 0, 100, 5000, QD_NEVER);
	(void)strcpy(config.watchdog, ONE_OF(0, 1) ? "/dev/watchdog" : "");
	cs_config.token_ms = ONE_OF(30, 1000, 3000, 3650, 10000, 200000, 3600000);
	cs_config.consensus_ms = qd_default_consensus_ms(cs_config.token_ms);
	if (!config.corosync_conf_only)
		config.token_ms = ONE_OF(QD_UNSET, cs_config.token_ms);
	cs_config.device_timeout_ms = ONE_OF(60, 6200, 10000);
	cs_config.device_sync_timeout_ms = ONE_OF(500, 3000, 30000);
	cs_config.sbd_watchdog_ms = ONE_OF(0, 0, 2000, 5000);
}

TEST(every_printed_proposal_is_accepted_without_a_warning)
{
	unsigned rejected = 0;

	srandom(1);
	for (unsigned i = 0; i < 4000; i++) {
		configuration_draw();
		if (check() == 0)
			continue;
		rejected++;
		proposal_apply();
		assert_accepted();
		for (uint32_t k = 0; k < findings.count; k++) {
			if (findings.finding[k].severity != QD_SEV_INFO)
				fail_msg("configuration %u: %s", i, findings.finding[k].text);
		}
	}
	assert_true(rejected > 3000);
}
