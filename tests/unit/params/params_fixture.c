/* SPDX-License-Identifier: BSD-3-Clause */
/* A consistent configuration for the tests of parameter validation. See params_fixture.h. */
#include "params_fixture.h"

struct qd_config config;
struct qd_cs_config cs_config;
struct qd_params params;
struct qd_findings findings;

static void add_node(uint32_t id, const char *name)
{
	struct qd_config_node *n = &config.node[config.node_count++];

	n->node_id = id;
	n->votes = 1;
	n->line = 10 + id;
	(void)snprintf(n->name, sizeof(n->name), "%s", name);
	cs_config.node[cs_config.node_count].node_id = id;
	cs_config.node[cs_config.node_count].votes = 1;
	(void)snprintf(cs_config.node[cs_config.node_count].name, QD_NODE_NAME_LEN, "%s", name);
	cs_config.node_count++;
}

void cluster(uint32_t nodes)
{
	char name[16];

	memset(&config, 0, sizeof(config));
	memset(&cs_config, 0, sizeof(cs_config));
	config.interval_ms = config.tko = config.tko_up = QD_UNSET;
	config.upgrade_wait = config.master_wait = config.votes = config.path_timeout_ms = QD_UNSET;
	config.min_score = config.reboot = config.allow_kill = config.master_wins =
		config.outage_mode = QD_UNSET;
	config.self_fence_on_timeout = QD_UNSET;
	config.wait_for_last = config.death_proofs = config.startup_fence_delay_ms = QD_UNSET;
	config.token_ms = config.expected_votes = config.fence_delay_ms = QD_UNSET;
	config.two_node = config.quorum_dev_poll_ms = config.totem.consensus = QD_UNSET;
	config.quorumd_line = 7;
	(void)snprintf(config.file, sizeof(config.file), "%s", FILE_NAME);
	(void)snprintf(config.label, sizeof(config.label), "lun");
	(void)snprintf(config.cluster, sizeof(config.cluster), "alpha");
	(void)snprintf(cs_config.cluster, sizeof(cs_config.cluster), "alpha");
	(void)snprintf(cs_config.provider, sizeof(cs_config.provider), "corosync_votequorum");
	(void)snprintf(cs_config.model, sizeof(cs_config.model), "qdisk");
	for (uint32_t id = 1; id <= nodes; id++) {
		(void)snprintf(name, sizeof(name), "n%u", id);
		add_node(id, name);
	}
	cs_config.known = true;
	cs_config.node_id = 2;
	cs_config.token_ms = 3000;
	cs_config.consensus_ms = 3600;
	cs_config.device_timeout_ms = 6200;
	cs_config.device_sync_timeout_ms = 3000;
	cs_config.device_votes = nodes - 1;
	cs_config.expected_votes = 2 * nodes - 1;
}

void three(void)
{
	cluster(3);
}

void two(void)
{
	cluster(2);
}

unsigned check(void)
{
	return qd_params_resolve(&config, &cs_config, &params, &findings);
}

bool found(enum qd_severity severity, const char *const *texts)
{
	for (uint32_t i = 0; i < findings.count; i++) {
		bool all = findings.finding[i].severity == severity;

		for (const char *const *t = texts; all && *t; t++)
			all = strstr(findings.finding[i].text, *t) != NULL;
		if (all)
			return true;
	}
	for (uint32_t i = 0; i < findings.count; i++)
		print_message("# said: %s\n", findings.finding[i].text);
	return false;
}

void assert_accepted(void)
{
	unsigned errors = check();

	for (uint32_t i = 0; errors && i < findings.count; i++)
		print_message("# said: %s\n", findings.finding[i].text);
	assert_int_equal(errors, 0);
	assert_int_equal(findings.errors, 0);
}
