/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the parser for Pacemaker's CIB: which wrapped agent qdiskd runs for a node, with which
 * arguments, and in which cases qdiskd leaves the fencing to Pacemaker.
 */
#include "clusterconf_fixture.h"

#define NVPAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define SET(pairs)	    "<instance_attributes id='s'>" pairs "</instance_attributes>"
#define DEVICE(id, type, pairs) \
	"<primitive id='" id "' class='stonith' type='" type "'>" SET(pairs) "</primitive>"
#define IPMI	       NVPAIR("agent", "fence_ipmilan") NVPAIR("ip", "192.0.2.1")
#define FOR_N1	       NVPAIR("pcmk_host_list", "n1")
#define WRAPPER_DEVICE DEVICE("f1", "fence_qdisk", IPMI FOR_N1)

/* Parse a CIB with the cluster nodes n1 and n2. The first resource is on line 6. */
static int parse_cib(const char *options, const char *resources, const char *rest)
{
	static char text[100000];
	int n = snprintf(
		text, sizeof(text),
		"<?xml version='1.0'?>\n<cib validate-with='pacemaker-3.9'><configuration><crm_config>\n"
		"<cluster_property_set id='o'>%s</cluster_property_set></crm_config>\n"
		"<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/><node id='r' type='remote' uname='r'/>"
		"</nodes>\n<resources>\n%s\n</resources>%s</configuration><status/></cib>",
		options, resources, rest);

	assert_in_range(n, 1, (int)sizeof(text) - 1);
	return parse(text);
}

/*
 * Return the agent's name, a newline and the agent's arguments for method `i` of the node, or "" if
 * the node has no such method.
 */
static const char *method(unsigned node, unsigned i)
{
	static char text[1000];
	const struct qd_fence_method *m = &config.node[node - 1].method[i];

	if (i >= config.node[node - 1].method_count)
		return "";
	assert_int_equal(m->device_count, 1);
	(void)snprintf(text, sizeof(text), "%s\n%s", qd_config_text(&config, m->device[0].agent),
		       qd_config_text(&config, m->device[0].args));
	return text;
}

TEST(device_with_an_agent_is_a_method_of_its_node)
{
	assert_int_equal(parse_cib("", WRAPPER_DEVICE, ""), 0);
	assert_true(config.pacemaker);
	assert_int_equal(config.node_count, 2);
	assert_string_equal(method(1, 0),
			    "fence_ipmilan\nplug=n1\naction=reboot\nnodename=n1\nip=192.0.2.1\n");
	assert_string_equal(qd_config_text(&config, config.node[0].method[0].name), "f1");
	assert_string_equal(method(2, 0), "");
	assert_int_equal(config.notice_count, 0);
}

struct row {
	const char *why, *options, *resources, *rest;
	/* A substring of the agent's arguments for n1; NULL if fencing is left to Pacemaker. */
	const char *wanted;
	const char *notice; /* a substring of the expected notice; NULL if there must be none */
};

static void check(const struct row *r)
{
	assert_int_equal(
		parse_cib(r->options ? r->options : "", r->resources, r->rest ? r->rest : ""), 0);
	if (r->wanted && !strstr(method(1, 0), r->wanted))
		fail_msg("%s: the agent does not get \"%s\" but \"%s\"", r->why, r->wanted,
			 method(1, 0));
	if (!r->wanted && *method(1, 0))
		fail_msg("%s: not left to Pacemaker: %s", r->why, method(1, 0));
	if (r->notice)
		assert_noticed(r->notice);
	else if (config.notice_count)
		fail_msg("%s: notice \"%s\"", r->why, config.notice[0].text);
}

#define MORE(pairs) DEVICE("f1", "fence_qdisk", IPMI FOR_N1 pairs)
#define MAPPED(map) DEVICE("f1", "fence_qdisk", IPMI NVPAIR("pcmk_host_map", map))

TEST(agent_gets_what_pacemaker_would_give_it)
{
	static const struct row rows[] = {
		{ "several nodes",
		  .resources = DEVICE("f1", "fence_qdisk", IPMI NVPAIR("pcmk_host_list", "n2, N1")),
		  .wanted = "plug=n1\n" },
		{ "a map", .resources = MAPPED("n2:4;n1:2,3"), .wanted = "plug=2,3\n" },
		{ "no list",
		  .resources = DEVICE("f1", "fence_qdisk", IPMI NVPAIR("pcmk_host_check", "none")),
		  .wanted = "plug=n1\n" },
		{ "its plug", .resources = MORE(NVPAIR("plug", "7")),
		  .wanted = "nodename=n1\nip=192.0.2.1\nplug=7\n" },
		{ "argument", .resources = MORE(NVPAIR("pcmk_host_argument", "vm")),
		  .wanted = "\nvm=n1\naction" },
		{ "no argument", .resources = MORE(NVPAIR("pcmk_host_argument", "none")),
		  .wanted = "lan\naction" },
		{ "off", .resources = MORE(NVPAIR("pcmk_reboot_action", "off")),
		  .wanted = "action=off\n" },
		{ "off for all", .options = NVPAIR("stonith-action", "off"),
		  .resources = WRAPPER_DEVICE, .wanted = "action=off\n" },
		{ "delays", .resources = MORE(NVPAIR("delay", "9") NVPAIR("pcmk_delay_max", "9")),
		  .wanted = "nodename=n1\nip=192.0.2.1\n" },
		{ "slow", .resources = MORE(NVPAIR("pcmk_reboot_timeout", "120s")),
		  .wanted = "ip=" },
		{ "a plug with a blank", .resources = MORE(NVPAIR("plug", "db 1")),
		  .wanted = "plug=db 1\n" },
		{ "in a group", .resources = "<group id='g'>" WRAPPER_DEVICE "</group>",
		  .wanted = "ip=" },
		{ "a template",
		  .resources = "<template id='t' class='stonith' type='fence_qdisk'>" SET(
			  IPMI) "</template><primitive id='f1' template='t'>" SET(FOR_N1) "</primitive>",
		  .wanted = "ip=192.0.2.1\n" },
		{ "kept off its node", .resources = WRAPPER_DEVICE,
		  .rest = "<constraints><rsc_location id='l' rsc='f1' node='n1' "
			  "score='-INFINITY'/></constraints>",
		  .wanted = "ip=" },
		{ "a level", .resources = WRAPPER_DEVICE DEVICE("f2", "fence_apc", ""),
		  .rest = "<fencing-topology>"
			  "<fencing-level id='l' target='n1' index='1' devices='f1'/></fencing-topology>",
		  .wanted = "ip=" },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		check(&rows[i]);
}

#define CONSTRAINT(of) "<constraints><rsc_location id='l' " of "</rsc_location></constraints>"
#define LEVEL(of)      "<fencing-topology><fencing-level id='l' index='1' " of "/></fencing-topology>"

TEST(fencing_is_left_to_pacemaker_if_its_choice_could_differ)
{
	static const struct row rows[] = {
		{ "no device of ours", .resources = DEVICE("f1", "fence_ipmilan", FOR_N1) },
		{ "no agent", .resources = DEVICE("f1", "fence_qdisk", FOR_N1) },
		{ "not for it",
		  .resources = DEVICE("f1", "fence_qdisk", IPMI NVPAIR("pcmk_host_list", "n10")) },
		{ "fencing is off", .options = NVPAIR("stonith-enabled", "false"),
		  .resources = WRAPPER_DEVICE },
		{ "stopped",
		  .resources =
			  "<primitive id='f1' class='stonith' type='fence_qdisk'><meta_attributes id='m'>" NVPAIR(
				  "target-role",
				  "Stopped") "</meta_attributes>" SET(IPMI FOR_N1) "</primitive>" },
		{ "another one", .resources = WRAPPER_DEVICE DEVICE("f2", "fence_apc", ""),
		  .notice = "device f2: it is not a fence_qdisk device with agent=" },
		{ "itself",
		  .resources = DEVICE("f1", "fence_qdisk", NVPAIR("agent", "fence_qdisk") FOR_N1),
		  .notice = "does not name a fence agent" },
		{ "a shell",
		  .resources = DEVICE("f1", "fence_qdisk", NVPAIR("agent", "fence_/../sh") FOR_N1),
		  .notice = "does not name a fence agent" },
		{ "no list", .resources = DEVICE("f1", "fence_qdisk", IPMI),
		  .notice = "remedy: set pcmk_host_list" },
		{ "a rule", .resources = MORE("<rule id='r'/>"), .notice = "rules or references" },
		{ "a reference", .resources = MORE("<nvpair id-ref='y' name='ip'/>"),
		  .notice = "rules or references" },
		{ "a line break", .resources = MORE(NVPAIR("password", "a&#10;action=on")),
		  .notice = "line break" },
		{ "kept off another", .resources = WRAPPER_DEVICE,
		  .rest = CONSTRAINT("rsc='f1' node='n2' score='-INFINITY'>"),
		  .notice = "constraints may ban it" },
		{ "kept off by a rule", .resources = WRAPPER_DEVICE,
		  .rest = CONSTRAINT("rsc='f1'><rule score='-INFINITY'/>"),
		  .notice = "constraints may ban it" },
		{ "an escaped blank", .resources = MAPPED("n1:db\\ 1;n2:db\\ 2"),
		  .notice = "only Pacemaker reads" },
		{ "an escape that hides n1", .resources = MAPPED("n2:db\\ n1:2"),
		  .notice = "only Pacemaker reads" },
		{ "two colons", .resources = MAPPED("n1:aa:bb"), .notice = "only Pacemaker reads" },
		{ "two entries", .resources = MAPPED("n1:1;N1:2"),
		  .notice = "only Pacemaker reads" },
		{ "no plug", .resources = MAPPED("n1:;n2:2"), .notice = "only Pacemaker reads" },
		{ "an action that does not fence",
		  .resources = MORE(NVPAIR("pcmk_reboot_action", "metadata")),
		  .notice = "cannot determine that its fencing action" },
		{ "a placeholder", .resources = MORE(NVPAIR("plug", "#uname")),
		  .notice = "rules or references" },
		{ "inherited parameters",
		  .resources = "<group id='g'>" SET(NVPAIR("plug", "7")) WRAPPER_DEVICE "</group>",
		  .notice = "rules or references" },
		{ "fencing is Off", .options = NVPAIR("fencing-enabled", "Off"),
		  .resources = WRAPPER_DEVICE },
		{ "fencing under a rule",
		  .options = "<rule id='r'/>" NVPAIR("stonith-enabled", "false"),
		  .resources = WRAPPER_DEVICE, .notice = "stonith-enabled has rules" },
		{ "two fencing actions",
		  .options = NVPAIR("stonith-action", "off") NVPAIR("fencing-action", "reboot"),
		  .resources = WRAPPER_DEVICE,
		  .notice = "cannot determine that its fencing action" },
		{ "its group is kept off", .resources = "<group id='g'>" WRAPPER_DEVICE "</group>",
		  .rest = CONSTRAINT("rsc='g' node='n2' score='-INFINITY'>"),
		  .notice = "constraints may ban it" },
		{ "two of a level", .resources = WRAPPER_DEVICE,
		  .rest = LEVEL("target='n1' devices='f1,f2'"),
		  .notice = "level has several devices" },
		{ "a pattern", .resources = WRAPPER_DEVICE,
		  .rest = LEVEL("target-pattern='n.*' devices='f1'"), .notice = "by a pattern" },
		{ "a level without it",
		  .resources = WRAPPER_DEVICE DEVICE("f2", "fence_apc", FOR_N1),
		  .rest = LEVEL("target='n1' devices='f2'"),
		  .notice = "device f2: it is not a fence_qdisk device with agent=" },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		check(&rows[i]);
}

TEST(notice_is_flagged_only_when_the_agent_is_invalid)
{
	is(parse_cib("", DEVICE("f1", "fence_qdisk", NVPAIR("agent", "true") FOR_N1), ""), 0);
	assert_true(config.notice[0].invalid_agent);
	is(parse_cib("", DEVICE("its agent= does not name a fence agent", "fence_qdisk", IPMI), ""),
	   0);
	assert_true(config.notice_count > 0);
	assert_false(config.notice[0].invalid_agent);
}

TEST(notice_locates_its_remedy_even_if_a_device_id_looks_like_one)
{
	const struct qd_notice *n = &config.notice[0];

	is(parse_cib("", DEVICE("a; remedy: b", "fence_qdisk", NVPAIR("agent", "true") FOR_N1), ""),
	   0);
	assert_string_equal(n->text + n->remedy_offset,
			    "set agent= to a fence agent, such as fence_ipmilan");
	assert_string_equal(n->text + n->problem_length,
			    "; remedy: set agent= to a fence agent, such as fence_ipmilan");
}

TEST(levels_are_used_in_index_order_until_one_needs_pacemaker)
{
	assert_int_equal(
		parse_cib(
			"",
			WRAPPER_DEVICE DEVICE("f2", "fence_qdisk",
					      NVPAIR("agent", "fence_apc") FOR_N1)
				DEVICE("f3", "fence_sbd", ""),
			"<fencing-topology><fencing-level id='3' target='n1' index='3' devices='f3'/>"
			"<fencing-level id='2' target='n1' index='2' devices='f1'/>"
			"<fencing-level id='1' target='n1' index='1' devices='f2'/></fencing-topology>"),
		0);
	assert_int_equal(config.node[0].method_count, 2);
	assert_int_equal(strncmp(method(1, 0), "fence_apc\n", 10), 0);
	assert_int_equal(strncmp(method(1, 1), "fence_ipmilan\n", 14), 0);
	assert_int_equal(config.notice_count, 0);
}

/* A truncated CIB is rejected. A well-formed CIB without any of the relevant sections is valid. */
TEST(malformed_cib_is_rejected_with_line_number)
{
	assert_rejected(parse("<cib><configuration><resources>\n" WRAPPER_DEVICE), 2,
			"not well-formed XML");
	assert_int_equal(parse("<cib/>"), 0);
	assert_int_equal(config.node_count, 0);
}

TEST(stale_node_entries_do_not_hide_the_current_nodes)
{
	assert_int_equal(
		parse("<cib><configuration><nodes><node id='1084752129' uname='old'/><node id='7'/>"
		      "<node id='0' uname='zero'/><node id='1' uname='renamed'/><node id='1' uname='n1'/>"
		      "<node id='3' uname='n1'/></nodes><resources>" WRAPPER_DEVICE
		      "</resources></configuration></cib>"),
		0);
	assert_int_equal(config.node_count, 2);
	assert_int_equal(qd_config_node_named(&config, "n1")->method_count, 1);
	assert_int_equal(qd_config_node_named(&config, "renamed")->method_count, 0);
}

static uint32_t timeout_ms(const char *options, const char *resources)
{
	assert_int_equal(parse_cib(options, resources, ""), 0);
	return config.cib.timeout_ms;
}

TEST(longest_fencing_timeout_is_recorded)
{
	is(timeout_ms("", WRAPPER_DEVICE), 0);
	is(timeout_ms(NVPAIR("stonith-timeout", "300"), WRAPPER_DEVICE), 300000);
	is(timeout_ms(NVPAIR("fencing-timeout", "5min"), MORE(NVPAIR("pcmk_off_timeout", "90s"))),
	   300000);
	is(timeout_ms(NVPAIR("stonith-timeout", "60s"),
		      MORE(NVPAIR("pcmk_reboot_timeout", "900000ms"))),
	   900000);
	is(timeout_ms(NVPAIR("stonith-timeout", "PT5M"), WRAPPER_DEVICE), 300000);
	is(timeout_ms(NVPAIR("stonith-timeout", "2 min"), WRAPPER_DEVICE), 120000);
	is(timeout_ms(NVPAIR("stonith-timeout", "PT1M30S"), WRAPPER_DEVICE), QD_MS_MAX);
}

TEST(shortest_fencing_timeout_includes_the_default)
{
	(void)timeout_ms("", MORE(NVPAIR("pcmk_off_timeout", "900s")));
	is(config.cib.shortest_timeout_ms, 60000);
	(void)timeout_ms(NVPAIR("stonith-timeout", "300"), MORE(NVPAIR("pcmk_off_timeout", "90s")));
	is(config.cib.shortest_timeout_ms, 90000);
}

TEST(network_fencing_is_recorded)
{
	assert_int_equal(parse_cib("", MORE(NVPAIR("network_fencing", "on")), ""), 0);
	is(config.cib.device[0].network_fencing, 1);
}

TEST(devices_are_recorded_with_the_nodes_that_they_may_fence)
{
	assert_int_equal(parse_cib(NVPAIR("stonith-enabled", "False"),
				   WRAPPER_DEVICE DEVICE("f2", "fence_apc", ""), ""),
			 0);
	is(config.cib.fencing_disabled, 1);
	is(config.cib.device_count, 2);
	is(config.cib.device[0].targets, qd_bit(1));
	is(config.cib.device[1].targets, qd_bit(1) | qd_bit(2));
	assert_string_equal(qd_config_text(&config, config.cib.device[0].wrapped_agent),
			    "fence_ipmilan");
	assert_string_equal(qd_config_text(&config, config.cib.device[1].type), "fence_apc");
}

TEST(oversized_cib_is_rejected)
{
	size_t size = CLUSTERCONF_BYTES_MAX + 1;
	char *text = malloc(size);

	assert_non_null(text);
	memset(text, ' ', size);
	memcpy(text, "<cib>", 5);
	assert_int_equal(parse_bytes(text, size), -EINVAL);
	has(error, "the maximum is");
	free(text);
}
