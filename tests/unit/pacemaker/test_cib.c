/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the hints that qdiskd takes from Pacemaker's CIB. */
#include "io/pacemaker/cib.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../test.h"
#include "io/pacemaker/cib_change.h"
#include "io/pacemaker/cib_edit.h"

#define NVPAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define SET(pairs)	    "<instance_attributes id='s'>" pairs "</instance_attributes>"
#define META(pairs)	    "<meta_attributes id='m'>" pairs "</meta_attributes>"
#define PRIMITIVE(type, sets) \
	"<primitive id='f' class='stonith' type='" type "'>" sets "</primitive>"
#define BMC(pairs) PRIMITIVE("fence_ipmilan", SET(pairs))
#define FOR_N1	   NVPAIR("pcmk_host_list", "n1")
#define SBD	   NVPAIR("have-watchdog", "true")
#define TEMPLATE(pairs) \
	"<template id='t' class='stonith' type='fence_apc'>" SET(pairs) "</template>"
#define FROM_TEMPLATE(pairs) "<primitive id='f' template='t'>" SET(pairs) "</primitive>"
#define LEVELS(levels)	     "<fencing-topology>" levels "</fencing-topology>"
#define LEVEL(selection)     "<fencing-level id='l' index='1' devices='f' " selection "/>"

enum { N1 = 1, N2 = 2, BOTH = 3 }; /* the bits of the two nodes */

static struct cib cib;
static char error[256];

static int parse(const char *xml)
{
	cib_done(&cib);
	return cib_parse(xml, strlen(xml), &cib, error, sizeof(error));
}

/* Parse a CIB with the cluster nodes n1 and n2. n2 has the attribute rack=7. */
static void parse_cib(const char *options, const char *resources, const char *rest)
{
	char text[4096];

	(void)snprintf(
		text, sizeof(text),
		"<cib><configuration><crm_config><cluster_property_set id='o'>%s"
		"</cluster_property_set></crm_config><nodes><node id='1' uname='n1'/>"
		"<node id='2' uname='n2'>" SET(NVPAIR(
			"rack", "7")) "</node>"
				      "<node id='3' type='remote' uname='r'/></nodes>"
				      "<resources>%s</resources>%s</configuration><status/></cib>",
		options, resources, rest);
	is(parse(text), 0);
	is(cib.node_count, 2);
}

static const struct cib_device *device_of(const char *resources)
{
	parse_cib("", resources, "");
	is(cib.device_count, 1);
	return &cib.device[0];
}

/* The helpers run the agent as root, with the directory / as the current one. */
TEST(type_that_pacemaker_would_not_run_is_no_agent)
{
	static const char *const types[] = {
		"/tmp/x",	    "tmp/x",
		"../../tmp/x",	    "/tmp/fence_scsi",
		"fence_a/../tmp/x", "external/../tmp/x",
		"../bin/sort",	    "-c",
		"no-such-program",
	};
	char resources[256];

	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		(void)snprintf(resources, sizeof(resources), PRIMITIVE("%s", ""), types[i]);
		assert_string_equal(device_of(resources)->agent, "?");
	}
	assert_string_equal(
		device_of("<template id='t' class='stonith' type='/tmp/x'/>" FROM_TEMPLATE(""))
			->agent,
		"?");
}

/* Every system has ldconfig in /usr/sbin. It stands for a site's agent with an unusual name. */
TEST(agents_and_plugins_keep_their_type)
{
	static const char *const types[] = { "fence_new", "external/ssh", "suicide", "ldconfig" };
	char resources[256];

	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		(void)snprintf(resources, sizeof(resources), PRIMITIVE("%s", ""), types[i]);
		assert_string_equal(device_of(resources)->agent, types[i]);
	}
}

TEST(node_is_excluded_from_the_targets_only_if_that_is_certain)
{
	static const struct {
		const char *resources;
		qd_mask targets;
	} rows[] = {
		{ BMC(FOR_N1), N1 },
		{ BMC(NVPAIR("pcmk_host_list", "n10, N2")), N2 },
		{ BMC(NVPAIR("pcmk_host_map", "n3:4;n1:2,3")), N1 },
		{ PRIMITIVE("fence_ipmilan", SET(FOR_N1) SET(NVPAIR("cipher", "3"))), N1 },
		{ PRIMITIVE("fence_ipmilan", SET(FOR_N1) SET(NVPAIR("pcmk_host_list", "n2"))),
		  BOTH },
		{ TEMPLATE(FOR_N1) FROM_TEMPLATE(""), N1 },
		{ TEMPLATE(FOR_N1) FROM_TEMPLATE(NVPAIR("pcmk_host_list", "n2")), BOTH },
		{ BMC(""), BOTH },
		{ BMC(NVPAIR("pcmk_host_list", "")), BOTH },
		{ BMC(FOR_N1 NVPAIR("pcmk_host_check", "dynamic-list")), BOTH },
		{ BMC(FOR_N1 NVPAIR("pcmk_host_check", "static-list")), N1 },
		{ BMC(NVPAIR("pcmk_host_map", "n1:db\\ 1")), BOTH },
		{ BMC("<rule id='r'/>" FOR_N1), BOTH },
		{ BMC(FOR_N1 "<nvpair id-ref='y'/>"), BOTH },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (device_of(rows[i].resources)->targets != rows[i].targets)
			fail_msg("wrong targets of %s", rows[i].resources);
	}
}

TEST(own_address_of_a_device_takes_precedence_over_its_template)
{
	const struct cib_device *device =
		device_of(TEMPLATE(NVPAIR("ip", "far")) FROM_TEMPLATE(NVPAIR("ipaddr", "near")));

	assert_string_equal(device->agent, "fence_apc");
	assert_string_equal(device->address, "near");
}

#define ROLE(role) META(NVPAIR("target-role", role))

TEST(own_role_of_a_device_takes_precedence_over_its_template)
{
	(void)device_of("<template id='t' class='stonith' type='fence_apc'>" ROLE(
		"Stopped") "</template>"
			   "<primitive id='f' template='t'>" ROLE(
				   "Started") "</primitive>"
					      "<primitive id='g' template='t'/>");
	assert_string_equal(cib.device[0].id, "f");
}

TEST(device_that_leaves_the_node_running_is_recognized)
{
	assert_true(device_of(BMC(NVPAIR("network_fencing", "off")))->isolates);
	assert_true(device_of(BMC(NVPAIR("network_fencing", "on")))->isolates);
	assert_true(
		device_of(PRIMITIVE("fence_x", META(NVPAIR("provides", "unfencing"))))->isolates);
}

TEST(switch_leaves_the_node_running_even_if_the_cib_does_not_say_so)
{
	parse_cib("", BMC(""), "");
	assert_false(cib_fencing_may_leave_running(&cib));
	parse_cib("", BMC("") PRIMITIVE("fence_brocade", ""), "");
	assert_true(cib_fencing_may_leave_running(&cib));
	parse_cib("", PRIMITIVE("fence_aws_vpc_net", ""), "");
	assert_true(cib_fencing_may_leave_running(&cib) && cib_fencing_may_only_isolate(&cib));
}

TEST(delay_is_recognized_unless_it_is_zero)
{
	assert_false(device_of(BMC(NVPAIR("pcmk_delay_max", "0s")))->delayed);
	assert_true(device_of(BMC(NVPAIR("pcmk_delay_base", "n1:0;n2:5")))->delayed);
}

TEST(method_cycle_is_recognized_unless_the_agent_is_made_for_it)
{
	assert_true(device_of(BMC(NVPAIR("method", "Cycle")))->cycles);
	assert_true(device_of(TEMPLATE(NVPAIR("method", "cycle")) FROM_TEMPLATE(""))->cycles);
	assert_false(device_of(BMC(NVPAIR("method", "onoff")))->cycles);
	assert_false(device_of(PRIMITIVE("fence_sbd", SET(NVPAIR("method", "cycle"))))->cycles);
}

#define POLICY(value) NVPAIR("no-quorum-policy", value)

static enum cib_policy policy_of(const char *options)
{
	parse_cib(options, "", "");
	return cib.policy;
}

TEST(delay_by_node_is_split_into_its_durations)
{
	const char *delay = "n1:5 s n2:1.5min; n3:0;";
	const uint32_t expected_ms[] = { 5000, 90000, 0 };
	char duration[CIB_DURATION_LEN];

	for (size_t i = 0; i < 3; i++) {
		assert_true(cib_delay_next(&delay, duration));
		is(cib_duration_ms(duration), expected_ms[i]);
	}
	assert_false(cib_delay_next(&delay, duration));
}

static bool visited;

static void visit(const char *id)
{
	visited = strcmp(id, "f") == 0;
}

static bool is_deleted_with_n1(const char *device)
{
	visited = false;
	parse_cib("", device, "");
	cib_node_devices_visit(&cib, "n1", visit);
	return visited;
}

TEST(device_is_deleted_with_a_node_only_if_it_serves_no_other)
{
	assert_true(is_deleted_with_n1(BMC(FOR_N1)));
	assert_true(is_deleted_with_n1(BMC(NVPAIR("pcmk_host_map", "n1:1,2"))));
	assert_false(is_deleted_with_n1(BMC("")));
	assert_false(is_deleted_with_n1(BMC(NVPAIR("pcmk_host_list", "n10"))));
	assert_false(is_deleted_with_n1(BMC(NVPAIR("pcmk_host_list", "n1 n2"))));
	assert_false(is_deleted_with_n1(BMC(FOR_N1 NVPAIR("pcmk_host_map", "n1:1;n2:2"))));
}

#define DELAY_BASE(value) NVPAIR("pcmk_delay_base", value)
#define DELAY_MAX(value)  NVPAIR("pcmk_delay_max", value)

static bool race_has_delay(const char *resources, const char *levels)
{
	parse_cib("", resources, levels);
	assert_true(cib_can_race(&cib));
	return cib_race_has_delay(&cib);
}

TEST(delay_is_random_only_if_its_maximum_exceeds_its_base)
{
	assert_true(race_has_delay(BMC(DELAY_BASE("5") DELAY_MAX("15")), ""));
	assert_true(race_has_delay(BMC(DELAY_BASE("n1:20") DELAY_MAX("15")), ""));
	assert_false(race_has_delay(BMC(DELAY_BASE("15") DELAY_MAX("15")), ""));
	assert_false(race_has_delay(BMC(DELAY_BASE("n1:20;n2:30") DELAY_MAX("15")), ""));
}

#define BACKUP(pairs) \
	"<primitive id='b' class='stonith' type='fence_apc'>" SET(pairs) "</primitive>"
#define TWO_LEVELS \
	LEVELS(LEVEL("target='n1'") "<fencing-level id='k' index='2' devices='b' target='n1'/>")

TEST(device_with_a_template_takes_part_in_the_race)
{
	assert_true(race_has_delay(TEMPLATE(DELAY_MAX("9")) FROM_TEMPLATE(""), ""));
	assert_false(race_has_delay(TEMPLATE(DELAY_MAX("9")) FROM_TEMPLATE(DELAY_MAX("0")), ""));
	assert_false(
		race_has_delay(TEMPLATE("") FROM_TEMPLATE("") BACKUP(DELAY_MAX("9")), TWO_LEVELS));
}

TEST(fixed_delays_decide_a_race_only_if_they_differ)
{
	assert_true(race_has_delay(BMC(DELAY_BASE("n1:5")), ""));
	assert_true(race_has_delay(BMC(NVPAIR("delay", "5")) BACKUP(""), ""));
	assert_false(race_has_delay(BMC(NVPAIR("delay", "5")) BACKUP(DELAY_BASE("5s")), ""));
}

TEST(agent_that_cannot_stop_a_quorate_peer_does_not_race)
{
	static const char *const devices[] = {
		PRIMITIVE("fence_qdisk", ""),
		PRIMITIVE("fence_kdump", ""),
		PRIMITIVE("fence_watchdog", ""),
		PRIMITIVE("fence_heuristics_ping", ""),
	};

	for (size_t i = 0; i < sizeof(devices) / sizeof(devices[0]); i++) {
		parse_cib("", devices[i], "");
		assert_false(cib_can_race(&cib));
	}
}

TEST(device_with_a_rule_or_several_sets_is_not_edited)
{
	parse_cib("", BMC(FOR_N1), "");
	assert_true(cib_undelayed_devices_visit(&cib, visit));
	parse_cib("", BMC("<rule id='r'/>" FOR_N1), "");
	assert_false(cib_undelayed_devices_visit(&cib, visit));
	parse_cib("", PRIMITIVE("fence_apc", SET(FOR_N1) SET("")), "");
	assert_false(cib_undelayed_devices_visit(&cib, visit));
	assert_false(is_deleted_with_n1(PRIMITIVE("fence_apc", SET(FOR_N1) SET(""))));
}

TEST(policy_with_a_rule_is_not_replaced)
{
	parse_cib(NVPAIR("no-quorum-policy", "stop"), "", "");
	assert_string_equal(cib_replaceable_policy(&cib), "stop");
	parse_cib("<rule id='r'/>" NVPAIR("no-quorum-policy", "stop"), "", "");
	assert_null(cib_replaceable_policy(&cib));
}

TEST(policy_is_freeze_only_if_it_can_have_no_other_value)
{
	is(policy_of(""), CIB_POLICY_STOP);
	is(policy_of(POLICY("freeze")), CIB_POLICY_FREEZE);
	is(policy_of(POLICY("freeze") POLICY("stop")), CIB_POLICY_STOP);
	is(policy_of(POLICY("freeze") POLICY("demote")), CIB_POLICY_OTHER);
	is(policy_of(POLICY("freeze") POLICY("ignore")), CIB_POLICY_IGNORE);
}

TEST(stopped_device_and_other_resources_are_left_out)
{
	parse_cib("",
		  "<group id='g'>" META(NVPAIR("target-role", "Stopped"))
			  BMC("") "</group>"
				  "<primitive id='ip' class='ocf' type='IPaddr2'/>",
		  "");
	is(cib.device_count, 0);
}

TEST(levels_by_name_take_precedence_over_patterns_and_attributes_which_have_no_order)
{
	parse_cib("", BMC(""), LEVELS(LEVEL("target-attribute='rack' target-value='7'")));
	is(cib.level[0].targets, N2);
	parse_cib("", BMC(""), LEVELS(LEVEL("target-attribute='rack' target-value='8'")));
	is(cib.level[0].targets, 0);
	parse_cib("", BMC(""),
		  LEVELS(LEVEL("target-attribute='rack' target-value='7'")
				 LEVEL("target-pattern='^n[0-9]+$'") LEVEL("target='n1'")));
	is(cib.level[0].targets, N2);
	is(cib.level[1].targets, N2);
	is(cib.level[2].targets, N1);
}

TEST(level_with_a_name_in_another_case_takes_no_precedence)
{
	parse_cib("", BMC(""), LEVELS(LEVEL("target-pattern='n'") LEVEL("target='N1'")));
	is(cib.level[0].targets, BOTH);
	is(cib.level[1].targets, N1);
}

TEST(levels_share_a_selector_only_if_they_select_in_the_same_way)
{
	parse_cib("", BMC(""),
		  LEVELS(LEVEL("target-pattern='n2'") LEVEL(
			  "target-attribute='n2' target-value='7'") LEVEL("target-pattern='n2'")));
	assert_int_not_equal(cib.level[0].selector, cib.level[1].selector);
	is(cib.level[0].selector, cib.level[2].selector);
}

TEST(device_is_used_for_a_node_with_levels_only_if_one_lists_it)
{
	parse_cib("", BMC("") BACKUP(""), LEVELS(LEVEL("target='n1'")));
	assert_true(cib_device_is_used(&cib, &cib.device[0], &cib.node[0]));
	assert_false(cib_device_is_used(&cib, &cib.device[1], &cib.node[0]));
	assert_true(cib_device_is_used(&cib, &cib.device[1], &cib.node[1]));
}

#define SERVICE	       "<primitive id='w' class='ocf' type='Dummy'/>"
#define GROUP(members) "<group id='g'>" members "</group>"
#define FIRST(id)      "<constraints><rsc_order id='o' first='" id "' then='w'/></constraints>"
#define TAG(id)	       "<tags><tag id='a'><obj_ref id='" id "'/></tag></tags>"

TEST(edit_of_a_device_restarts_what_follows_it_or_shares_its_parameters)
{
	static const struct {
		const char *resources, *rest;
		bool restarts;
	} rows[] = {
		{ BMC("") SERVICE, FIRST("w") TAG("f"), false },
		{ BMC("") SERVICE, FIRST("f"), true },
		{ BMC("") SERVICE, FIRST("a") TAG("f"), true },
		{ "<clone id='c'>" GROUP(BMC("")) "</clone>", FIRST("c"), true },
		{ TEMPLATE("") FROM_TEMPLATE(""), FIRST("t"), true },
		{ GROUP(BMC("") SERVICE), "", true },
		{ GROUP(SERVICE BMC("")), "", false },
		{ GROUP(BMC("") BACKUP("")), "", false },
		{ GROUP(BMC("") BACKUP("")), FIRST("b"), true },
		{ BMC("") "<primitive id='w'><instance_attributes id-ref='s'/></primitive>", "",
		  true },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		parse_cib("", rows[i].resources, rows[i].rest);
		if (cib.device[0].edit_restarts != rows[i].restarts)
			fail_msg("wrong for %s %s", rows[i].resources, rows[i].rest);
	}
}

TEST(sbd_and_watchdog_fencing_need_quorum)
{
	parse_cib("", BMC(""), "");
	assert_false(cib_fencing_needs_quorum(&cib, NULL));
	parse_cib(NVPAIR("have-watchdog", "true"), BMC(""), "");
	assert_true(cib_fencing_needs_quorum(&cib, NULL));
	parse_cib("", PRIMITIVE("external/sbd", SET(FOR_N1)), "");
	assert_true(cib_fencing_needs_quorum(&cib, &cib.node[0]));
	assert_false(cib_fencing_needs_quorum(&cib, &cib.node[1]));
}

static bool fences_without_a_device(const char *options)
{
	parse_cib(options, "", "");
	return cib_has_fencing(&cib, NULL);
}

/* A negative timeout tells Pacemaker to derive it from sbd's. */
TEST(watchdog_fences_only_with_sbd_and_a_timeout)
{
	assert_false(fences_without_a_device(SBD));
	assert_false(fences_without_a_device(NVPAIR("stonith-watchdog-timeout", "10s")));
	assert_true(fences_without_a_device(SBD NVPAIR("stonith-watchdog-timeout", "-1")));
	assert_true(fences_without_a_device(SBD NVPAIR("fencing-watchdog-timeout", "10s")));
}

TEST(node_is_found_by_its_id_unless_a_former_node_has_the_same)
{
	is(parse("<cib><configuration><nodes><node id='1084752129' uname='old'/><node id='7'/>"
		 "<node id='1' uname='renamed'/><node id='1' uname='n1'/><node id='2' uname='host2'/>"
		 "</nodes></configuration></cib>"),
	   0);
	assert_string_equal(cib_node_find(&cib, 2, "192.0.2.2")->name, "host2");
	assert_string_equal(cib_node_find(&cib, 1, "n1")->name, "n1");
	assert_null(cib_node_find(&cib, 1, "192.0.2.1"));
	assert_null(cib_node_find(&cib, 7, "n7"));
}

static uint32_t timeout_ms(const char *options, const char *resources)
{
	parse_cib(options, resources, "");
	return cib.timeout_ms;
}

TEST(longest_and_shortest_fencing_timeouts_are_recorded)
{
	is(timeout_ms("", BMC("")), 0);
	is(timeout_ms(NVPAIR("stonith-timeout", "300"), BMC("")), 300000);
	is(timeout_ms(NVPAIR("fencing-timeout", "5min"), BMC(NVPAIR("pcmk_off_timeout", "90s"))),
	   300000);
	is(cib.shortest_timeout_ms, 90000);
	is(timeout_ms(NVPAIR("stonith-timeout", "60s"),
		      BMC(NVPAIR("pcmk_reboot_timeout", "900000ms"))),
	   900000);
	is(cib.shortest_timeout_ms, 60000);
	is(timeout_ms(NVPAIR("stonith-timeout", "PT5M"), ""), 300000);
	is(timeout_ms(NVPAIR("stonith-timeout", "2 min"), ""), 120000);
	is(timeout_ms(NVPAIR("stonith-timeout", "PT1M30S"), ""), 90000);
	is(timeout_ms(NVPAIR("stonith-timeout", "P1D"), ""), QD_MS_MAX);
}

static uint32_t digest(const char *options, const char *resources, const char *rest)
{
	parse_cib(options, resources, rest);
	return cib.digest;
}

static uint32_t device_digest(const char *resources)
{
	(void)digest("", resources, "");
	return cib.device[0].digest;
}

TEST(parameter_that_add_disk_adds_does_not_change_a_device)
{
#define DEVICE(pairs, meta)                                                                    \
	"<primitive id='bmc' class='stonith' type='fence_ipmilan'><instance_attributes>" pairs \
	"</instance_attributes><meta_attributes>" meta "</meta_attributes></primitive>"
#define RETRIES NVPAIR("pcmk_status_retries", "1")
	const uint32_t before = device_digest(DEVICE(NVPAIR("ip", "a"), ""));

	is(device_digest(DEVICE(NVPAIR("ip", "a") RETRIES,
				NVPAIR("qdisk-saved-pcmk_status_retries", "default"))),
	   before);
	assert_int_not_equal(device_digest(DEVICE(NVPAIR("ip", "a") RETRIES, "")), before);
}

TEST(digest_changes_only_with_the_fence_devices)
{
	const uint32_t before = digest("", BMC(NVPAIR("password", "a")), "");

	is(digest(NVPAIR("last-lrm-refresh", "1"), BMC(NVPAIR("password", "a")), ""), before);
	assert_int_not_equal(digest("", BMC(NVPAIR("password", "b")), ""), before);
	assert_int_not_equal(digest("", BMC(NVPAIR("password", "a")), LEVELS(LEVEL("target='n1'"))),
			     before);
	assert_int_not_equal(digest("", BMC(NVPAIR("password", "a")),
				    "<constraints><rsc_location rsc='f' node='n2'/></constraints>"),
			     before);
}

TEST(truncated_cib_is_rejected_and_an_empty_one_is_not)
{
	is(parse("<cib><configuration><resources>\n" BMC("")), -EINVAL);
	has(error, "cib.xml:2: not well-formed XML");
	is(parse("<cib/>"), 0);
	is(cib.node_count, 0);
}

TEST(rejection_quotes_nothing_from_the_cib)
{
	is(parse("<cib><nvpair name='password' value='a&s3cret'/></cib>"), -EINVAL);
	assert_null(strstr(error, "s3cret"));
	is(parse("<!DOCTYPE cib [<!ENTITY a 'b'>]><cib/>"), -EINVAL);
}

TEST(references_in_a_value_are_resolved)
{
	assert_string_equal(device_of(BMC(NVPAIR("ip", "a&amp;b&#65;&lt;")))->address, "a&bA<");
}

/* Read a file with this many devices and levels. Templates fill it up to `size` bytes, if that is more. */
static int large_read(unsigned devices, unsigned levels, long size)
{
	FILE *file = tmpfile();
	char path[32];
	int rc;

	assert_non_null(file);
	(void)fputs("<cib><configuration><nodes><node id='1' uname='n1'/></nodes><resources>",
		    file);
	while (ftell(file) + 2000 < size)
		(void)fprintf(file, "<template id='t%ld' description='%01000d'/>\n", ftell(file),
			      0);
	for (unsigned i = 0; i < devices; i++)
		(void)fprintf(file, "<primitive id='f%u' class='stonith' type='fence_apc'/>", i);
	(void)fputs("</resources><fencing-topology>", file);
	for (unsigned i = 0; i < levels; i++)
		(void)fprintf(file, "<fencing-level target='n%u' index='1' devices='f%u'/>",
			      levels - i, i);
	(void)fputs("</fencing-topology></configuration></cib>", file);
	while (ftell(file) < size)
		(void)fputc('\n', file);
	is(fflush(file), 0);
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fileno(file));
	cib_done(&cib);
	rc = cib_read(path, &cib, error, sizeof(error));
	is(fclose(file), 0);
	return rc;
}

TEST(cib_may_have_64_mib)
{
	is(large_read(1, 1, 64 << 20), 0);
	is(cib.device_count, 1);
	is(cib.level[0].targets, N1);
	is(large_read(1, 1, (64 << 20) + 1), -EFBIG);
	is(cib.exceeds, CIB_LIMIT_BYTES);
	has(error, "64 MiB");
}

TEST(cib_may_have_4096_devices_and_levels)
{
	is(large_read(4096, 4096, 0), 0);
	assert_true(cib_device_is_used(&cib, cib_device_find(&cib, "f4095"), &cib.node[0]));
	is(large_read(4097, 0, 0), -EFBIG);
	has(error, "4096 fence devices");
	is(large_read(1, 4097, 0), -EFBIG);
	has(error, "4096 fencing levels");
}

/* Apply an edit of the device "f". Return the text of the result, which `cib` then holds too. */
static const char *edited(bool meta, const char *name, const char *value)
{
	static char text[4096];
	struct cib_editor *editor = cib_editor_new(&cib);
	const int fd = memfd_create("cib", MFD_CLOEXEC);
	char path[32];

	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	is(cib_editor_apply(editor, (struct cib_edit){ "none", meta, name, value }), -ENOENT);
	is(cib_editor_apply(editor, (struct cib_edit){ "f", meta, name, value }), 0);
	is(cib_editor_write(editor, path), 0);
	cib_editor_free(editor);
	memset(text, 0, sizeof(text));
	assert_true(read(fd, text, sizeof(text) - 1) > 0);
	is(close(fd), 0);
	is(parse(text), 0);
	return text;
}

TEST(edit_adds_replaces_and_deletes_a_parameter_in_the_existing_set)
{
	parse_cib("", BMC(FOR_N1), "");
	has(edited(false, "delay", "5"), "<nvpair id=\"s-delay\" name=\"delay\" value=\"5\"/>");
	has(edited(false, "delay", "<&\""),
	    "id=\"s-delay\" name=\"delay\" value=\"&lt;&amp;&quot;\"");
	assert_null(strstr(edited(false, "delay", ""), "delay"));
	is(cib.device[0].targets, N1);
}

TEST(edit_avoids_a_set_with_a_rule_and_an_id_that_is_taken)
{
	parse_cib("", PRIMITIVE("fence_apc", META("<rule id='f-meta_attributes'/>")), "");
	has(edited(true, "a", "5"), "<nvpair id=\"f-meta_attributes-1-a\"");
}

#define ADDRESS(ip) \
	"<primitive id='a' class='ocf' type='IPaddr2'>" SET(NVPAIR("ip", ip)) "</primitive>"

TEST(service_addresses_exclude_those_of_fence_devices)
{
	parse_cib("",
		  BMC(NVPAIR("ip", "192.0.2.9")) "<group id='g'>" ADDRESS(
			  "2001:db8::1") "</group>" ADDRESS("name") ADDRESS("192.0.2.1"),
		  "");
	is(cib.address_count, 2);
	is(cib.address[0].ss_family, AF_INET6);
	is(cib.address[1].ss_family, AF_INET);
}
