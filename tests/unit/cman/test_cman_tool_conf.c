/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of "cman_tool join": how it finds the local node in the configuration, and how its options
 * override the configuration.
 */
#include <stdlib.h>

#include "../test.h"

#include <string.h>

#include "cman_tool/conf.h"

static struct qd_config config; /* too large for the stack */
static char error[CMAN_TOOL_ERROR_LEN];
static struct cman_tool_options o;

static const struct cman_tool_options nothing = {
	.votes = -1,
	.expected = -1,
	.port = -1,
	.node_id = -1,
	.timeout_s = -1,
};

/* Configure two nodes with one vote each and no quorum disk. */
static void two_nodes(void)
{
	memset(&config, 0, sizeof(config));
	config.node_count = 2;
	for (uint32_t i = 0; i < 2; i++) {
		config.node[i].node_id = i + 1;
		config.node[i].votes = 1;
		(void)snprintf(config.node[i].name, sizeof(config.node[i].name), "n%u.example.com",
			       i + 1);
	}
	error[0] = '\0';
	o = nothing;
}

static bool override(void)
{
	FILE *const real = stderr;
	bool good;

	stderr = fmemopen(error, sizeof(error), "w");
	good = cman_tool_override(&o, &config, /* node */ 1);
	(void)fclose(stderr);
	stderr = real;
	return good;
}

TEST(host_name_is_matched_to_node_in_same_order_as_cman, two_nodes)
{
	static const struct {
		const char *first, *second, *host;
		int node;
	} table[] = {
		{ "n1.example.com", "n2.example.com", "n2.example.com", 1 },
		{ "n1", "n2", "n2.example.com", 1 },
		{ "n1.example.com", "n2.example.com", "n2", 1 },
		{ "n1.other.org", "n2.other.org", "n2.example.com", 1 },
		{ "n2.other.org", "n2", "n2.example.com", 1 }, /* the short name is preferred */
		{ "n2.other.org", "n2.example.com", "n2.example.com", 1 },
		{ "n2.a", "n2.b", "n2.c", 0 }, /* the first of equal matches wins */
		{ "N1", "N2", "n2", -1 },      /* matching is case-sensitive */
		{ "n11", "n1x", "n1", -1 },
		{ "192.0.2.1", "192.0.2.2", "n1", -1 },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		(void)snprintf(config.node[0].name, sizeof(config.node[0].name), "%s",
			       table[i].first);
		(void)snprintf(config.node[1].name, sizeof(config.node[1].name), "%s",
			       table[i].second);
		assert_int_equal(cman_tool_node_by_host(&config, table[i].host), table[i].node);
	}
}

TEST(node_of_option_n_must_match_exactly, two_nodes)
{
	o.name_count = 1;
	o.names[0] = "n2.example.com";
	assert_int_equal(cman_tool_local_node(&o, &config, error, sizeof(error)), 1);
	o.names[0] = "n2";
	assert_int_equal(cman_tool_local_node(&o, &config, error, sizeof(error)), -1);
	assert_string_equal(error, "Overridden node name is not in CCS");
}

TEST(loopback_node_name_is_not_reachable, two_nodes)
{
	assert_false(cman_tool_node_reachable("127.0.0.1", error, sizeof(error)));
	has(error, "Node name resolves to localhost");
	assert_false(cman_tool_node_reachable("::1", error, sizeof(error)));
	assert_true(cman_tool_node_reachable("192.0.2.1", error, sizeof(error)));
	assert_true(cman_tool_node_reachable("2001:db8::1", error, sizeof(error)));
}

TEST(options_that_are_not_given_change_nothing, two_nodes)
{
	static struct qd_config before;

	before = config;
	assert_true(override());
	assert_memory_equal(&before, &config, sizeof(config));
}

TEST(options_override_the_configuration_file, two_nodes)
{
	o.cluster = "other";
	o.node_id = 7;
	o.votes = 3;
	o.expected = 4;
	o.port = 6809;
	o.keyfile = "/key";
	assert_true(override());
	assert_string_equal(config.cluster, "other");
	assert_int_equal(config.node[1].node_id, 7);
	assert_int_equal(config.node[1].votes, 3);
	assert_int_equal(config.node[0].votes, 1);
	assert_int_equal(config.expected_votes, 4);
	assert_int_equal(config.totem.port[0], 6809);
	assert_string_equal(config.totem.keyfile, "/key");
}

CASE(node_id_of_another_node_is_rejected, two_nodes, o.node_id = 1, assert_false(override()),
     has(error, "-N: another node in cluster.conf already has this ID"))

TEST(two_node_mode_requires_two_nodes_with_one_vote_each, two_nodes)
{
	o.two_node = true;
	assert_true(override());
	assert_int_equal(config.two_node, 1);
	assert_int_equal(config.expected_votes, 1);
	config.node[0].votes = 2;
	assert_false(override());
	has(error, "two_node set but votes not set to 1");
	config.node_count = 3;
	assert_false(override());
	has(error, "two_node set but there are more than 2 nodes");
}

CASE(two_node_mode_is_ignored_with_a_quorum_disk, two_nodes, o.two_node = true,
     config.quorumd_line = 5, assert_true(override()), is(config.two_node, 0))
CASE(join_without_configuration_is_rejected, two_nodes, o.no_config = true,
     assert_false(override()),
     has(error, "-X is not supported, because corosync 3 needs the node list in cluster.conf"))
