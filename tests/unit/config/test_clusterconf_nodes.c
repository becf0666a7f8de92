/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the parts of cluster.conf other than <quorumd> and the fence devices: <cluster>, <cman>,
 * <totem>, <fence_daemon>, <logging>, the node list, and unknown elements and attributes.
 */

#include "clusterconf_fixture.h"

/* ---- cluster, cman, totem ---- */

TEST(cluster_name_and_version_are_parsed)
{
	assert_int_equal(parse("<cluster name=\"my-cluster\" config_version=\"2026112101\"/>"), 0);
	assert_string_equal(config.cluster, "my-cluster");
	assert_int_equal(config.config_version, 2026112101u);
	assert_string_equal(config.file, conf_path);
	assert_int_equal(config.notice_count, 0);
}

TEST(cluster_without_name_or_version_is_rejected)
{
	assert_rejected(parse("\n<cluster config_version=\"1\"/>"), 2,
			"<cluster> needs an attribute "
			"name=");
	assert_rejected(parse("<cluster name=\"\" config_version=\"1\"/>"), 1, "name=\"\"");
	assert_rejected(parse("<cluster name=\"c\"/>"), 1,
			"<cluster> needs an attribute "
			"config_version=",
			"increase");
	assert_rejected(parse("<cluster name=\"c\" config_version=\"4294967295\"/>"), 1,
			"config_version=\"4294967295\"", "0 to 4294967294");
}

CASE(unknown_root_element_is_rejected, NULL,
     assert_rejected(parse("<?xml version=\"1.0\"?>\n<corosync/>"), 2,
		     "the root element is <corosync>", "expected: <cluster>"))

TEST(absent_cman_and_totem_values_have_their_defaults)
{
	assert_int_equal(parse_inside(""), 0);
	assert_int_equal(config.token_ms, QD_UNSET);
	assert_int_equal(config.expected_votes, QD_UNSET);
	assert_int_equal(config.quorum_dev_poll_ms, QD_UNSET);
	assert_int_equal(config.two_node, 0);
	assert_int_equal(config.post_fail_delay_s, 0);
	assert_int_equal(config.post_join_delay_s, 6);
	assert_int_equal(config.node_count, 0);
}

TEST(cman_and_totem_values_are_parsed)
{
	assert_int_equal(
		parse_inside("<cman two_node=\"1\" expected_votes=\"1\" port=\"5405\" "
			     "quorum_dev_poll=\"21000\"><multicast addr=\"239.0.0.1\"/></cman>"
			     "<totem token=\"21000\" consensus=\"4800\"><interface/></totem>"),
		0);
	assert_int_equal(config.two_node, 1);
	assert_int_equal(config.expected_votes, 1);
	assert_int_equal(config.quorum_dev_poll_ms, 21000);
	assert_int_equal(config.token_ms, 21000);
	assert_int_equal(config.notice_count, 1);
	assert_noticed("<multicast> is ignored");
	assert_true(config.notice[0].corosync);
}

TEST(invalid_cman_and_totem_values_are_rejected)
{
	assert_rejected(parse_inside("<cman expected_votes=\"0\"/>"), 2,
			"<cman> expected_votes=\"0\"", "1 to 255");
	assert_rejected(parse_inside("<cman two_node=\"2\"/>"), 2, "<cman> two_node=\"2\"");
	assert_rejected(parse_inside("<cman quorum_dev_poll=\"-1\"/>"), 2,
			"quorum_dev_poll=\"-1\"");
	assert_rejected(parse_inside("\n<totem token=\"10s\"/>"), 3, "<totem> token=\"10s\"",
			"30 to 3600000");
}

CASE(two_node_is_ignored_with_notice_if_quorumd_is_present, NULL,
     is(parse_inside("\n<cman two_node=\"1\"/><quorumd label=\"l\"/>"), 0), is(config.two_node, 0),
     assert_noticed(":3: <cman> two_node=\"1\" is ignored"))

TEST(fence_daemon_delays_are_parsed)
{
	assert_int_equal(
		parse_inside("<fence_daemon post_fail_delay=\"3\" post_join_delay=\"20\"/>"), 0);
	assert_int_equal(config.post_fail_delay_s, 3);
	assert_int_equal(config.post_join_delay_s, 20);
	assert_int_equal(config.notice_count, 0);
	assert_int_equal(parse_inside("<fence_daemon post_join_delay=\"-1\" clean_start=\"1\"/>"),
			 0);
	assert_int_equal(config.post_join_delay_s, 6);
	assert_noticed(
		"post_join_delay=\"-1\" is negative and is ignored; the default of 6 applies");
	assert_noticed("clean_start=\"1\" has no effect");
	assert_rejected(parse_inside("<fence_daemon post_fail_delay=\"-x\"/>"), 2, "\"-x\"",
			"0 to 86400");
}

/* ---- logging ---- */

TEST(logging_has_cman_defaults_if_absent)
{
	assert_int_equal(parse_inside(""), 0);
	assert_true(config.log.to_syslog);
	assert_true(config.log.to_logfile);
	assert_false(config.log.debug);
	assert_string_equal(config.log.facility, "local4");
	assert_string_equal(config.log.priority, "info");
	assert_string_equal(config.log.logfile_priority, "info");
	assert_string_equal(config.log.logfile, "/var/log/cluster/qdiskd.log");
}

TEST(logging_daemon_for_qdiskd_overrides_logging)
{
	assert_int_equal(parse_inside("<logging to_syslog=\"no\" syslog_facility=\"daemon\" "
				      "syslog_priority=\"error\" logfile=\"/l\">"
				      "<logging_daemon name=\"corosync\" debug=\"on\"/>"
				      "<logging_daemon name=\"QDISKD\" to_syslog=\"yes\" "
				      "to_logfile=\"off\" logfile_priority=\"crit\"/></logging>"),
			 0);
	assert_true(config.log.to_syslog);
	assert_false(config.log.to_logfile);
	assert_false(config.log.debug);
	assert_string_equal(config.log.facility, "daemon");
	assert_string_equal(config.log.priority, "err");
	assert_string_equal(config.log.logfile_priority, "crit");
	assert_string_equal(config.log.logfile, "/l");
}

CASE(logging_debug_sets_logfile_priority_to_debug, NULL,
     is(parse_inside("<logging debug=\"on\"/>"), 0), assert_true(config.log.debug),
     assert_string_equal(config.log.logfile_priority, "debug"),
     assert_string_equal(config.log.priority, "info"))

TEST(invalid_logging_values_are_rejected)
{
	assert_rejected(parse_inside("<logging syslog_facility=\"local8\"/>"), 2,
			"<logging> syslog_facility=\"local8\"", "expected: auth, authpriv",
			"local7");
	assert_rejected(parse_inside("<logging syslog_priority=\"loud\"/>"), 2,
			"expected: emerg, alert");
	assert_rejected(parse_inside("<logging to_syslog=\"maybe\"/>"), 2, "to_syslog=\"maybe\"");
	assert_rejected(parse_inside("<logging logfile=\"log\"/>"), 2, "an absolute path");
}

/* ---- nodes ---- */

TEST(nodes_are_stored_in_file_order)
{
	assert_int_equal(
		parse_inside("<clusternodes>\n<clusternode name=\"b\" nodeid=\"64\"/>\n"
			     "<clusternode name=\"a\" votes=\"0\" nodeid=\"1\" weight=\"1\">"
			     "<altname name=\"a2\"/></clusternode></clusternodes>"),
		0);
	assert_int_equal(config.node_count, 2);
	assert_string_equal(config.node[0].name, "b");
	assert_int_equal(config.node[0].node_id, 64);
	assert_int_equal(config.node[0].votes, 1);
	assert_int_equal(config.node[0].line, 3);
	assert_string_equal(config.node[1].name, "a");
	assert_int_equal(config.node[1].votes, 0);
	assert_int_equal(config.node[1].method_count, 0);
	assert_int_equal(config.notice_count, 0);
}

static int parse_two_nodes(const char *first, const char *second)
{
	char inside[1024];

	(void)snprintf(inside, sizeof(inside),
		       "<clusternodes><clusternode %s/>\n<clusternode %s/>"
		       "</clusternodes>",
		       first, second);
	return parse_inside(inside);
}

TEST(missing_or_out_of_range_node_id_is_rejected)
{
	assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"1\"", "name=\"b\" nodeid=\"0\""), 3,
			"<clusternode> nodeid=\"0\"", "1 to 4096");
	assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"4097\"", "name=\"b\" nodeid=\"2\""), 2,
			"<clusternode> nodeid=\"4097\"");
	assert_rejected(
		parse_inside("<clusternodes><clusternode name=\"a\" nodeid=\"65\"/></clusternodes>"
			     "<quorumd label=\"l\"/>"),
		2, "<clusternode> nodeid=\"65\"", "the node's slot on the quorum disk", "1 to 64");
	assert_int_equal(parse_two_nodes("name=\"a\" nodeid=\"65\"", "name=\"b\" nodeid=\"4096\""),
			 0);
	assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"1\"", "name=\"b\""), 3,
			"<clusternode> needs an attribute nodeid=", "1 to 4096");
	assert_rejected(parse_two_nodes("nodeid=\"1\"", "name=\"b\" nodeid=\"2\""), 2,
			"<clusternode> needs an attribute name=");
	assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"1\" votes=\"256\"", ""), 2,
			"votes=\"256\"", "0 to 255");
}

CASE(duplicate_clusternode_id_is_rejected, NULL,
     assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"1\"", "name=\"b\" nodeid=\"1\""), 3,
		     "<clusternode> nodeid=\"1\" is already used by a in line 2"))
CASE(duplicate_clusternode_name_is_rejected, NULL,
     assert_rejected(parse_two_nodes("name=\"a\" nodeid=\"1\"", "name=\"a\" nodeid=\"2\""), 3,
		     "<clusternode> name=\"a\" is already used in line 2"))

TEST(more_than_64_nodes_are_rejected)
{
	char inside[8192] = "<clusternodes>";
	size_t used = strlen(inside);

	for (unsigned i = 1; i <= 64; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used,
					 "\n<clusternode name=\"n%u\" nodeid=\"%u\"/>", i, i);
	(void)snprintf(inside + used, sizeof(inside) - used, "</clusternodes>");
	assert_int_equal(parse_inside(inside), 0);
	assert_int_equal(config.node_count, 64);
	(void)snprintf(inside + used, sizeof(inside) - used,
		       "\n<clusternode name=\"n\" nodeid=\"1\"/></clusternodes>");
	assert_rejected(parse_inside(inside), 67,
			"too many <clusternode> elements in one <clusternodes>",
			"the maximum is 64");
}

/* ---- Ignored and unknown elements ---- */

TEST(elements_of_other_cman_components_are_ignored_silently)
{
	assert_int_equal(parse_inside("<dlm/><gfs_controld/><group/><rm><failoverdomains>"
				      "<a b=\"&#10;\"/></failoverdomains></rm><clvmd/>"
				      "<fence_xvmd/><event/><amf/><aisexec/><service/><uidgid/>"),
			 0);
	assert_int_equal(config.notice_count, 0);
	assert_int_equal(config.quorumd_line, 0);
}

TEST(unknown_elements_and_attributes_cause_notices)
{
	assert_int_equal(
		parse_inside("<qourumd/>\n<clusternodes><node/><clusternode name=\"a\" "
			     "nodeid=\"1\" vote=\"1\"><fence>\n<mehtod/></fence></clusternode>"
			     "</clusternodes>"),
		0);
	assert_int_equal(config.notice_count, 4);
	assert_noticed(":2: <qourumd> inside <cluster> is unknown and is ignored");
	assert_noticed(":3: <node> inside <clusternodes> is unknown and is ignored");
	assert_noticed("<clusternode> vote=\"***\" is unknown and is ignored");
	assert_noticed(":4: <mehtod> inside <fence> is unknown and is ignored");
}

TEST(misplaced_elements_are_mistakes_even_inside_those_of_other_programs)
{
	is(parse_inside("<heuristic/><rm><service><fence/></service></rm>"), 0);
	is(config.notice_count, 2);
	assert_noticed("<heuristic> inside <cluster> is ignored; move it into <quorumd>");
	assert_noticed("<fence> inside <service> is ignored; move it into <clusternode>");
	assert_true(config.notice[0].mistake && config.notice[1].mistake);
}

#define FENCED_NODE(id)                           \
	"<clusternode name='n" id "' nodeid='" id \
	"'><fence><method name='m'><device %s/></method></fence></clusternode>"

/* Return true if two nodes whose devices have these attributes draw a warning. */
static bool share_a_plug(const char *first, const char *second)
{
	char text[1024];

	(void)snprintf(text, sizeof(text),
		       "<clusternodes>" FENCED_NODE("1") FENCED_NODE(
			       "2") "</clusternodes><fencedevices>"
				    "<fencedevice name='a' agent='fence_x' ipaddr='a'/>"
				    "<fencedevice name='copy' agent='fence_x' ip='a' passwd='p'/>"
				    "<fencedevice name='b' agent='fence_x' ipaddr='b'/>"
				    "<fencedevice name='keys' agent='fence_scsi'/></fencedevices>",
		       first, second);
	is(parse_inside(text), 0);
	return config.notice_count > 0 && config.notice[0].mistake;
}

TEST(two_nodes_with_the_same_plug_draw_a_warning)
{
	assert_true(share_a_plug("name='a' port='1'", "name='a' plug='1' delay='5'"));
	assert_noticed("gives node n2 the same plug or BMC as node n1");
	assert_true(share_a_plug("name='a'", "name='copy'"));
	assert_true(share_a_plug("name='a' power_wait='4' lanplus='1'", "name='a'"));
	assert_true(share_a_plug("name='a' port='1' uuid='1'", "name='a' port='1' uuid='2'"));
	assert_false(share_a_plug("name='a' uuid='1'", "name='a' uuid='2'"));
	assert_false(share_a_plug("name='a' port='1'", "name='a' port='2'"));
	assert_false(share_a_plug("name='a' port='1'", "name='b' port='1'"));
	assert_false(share_a_plug("name='a' port='1'", "name='a' port='1' switch='2'"));
	assert_false(share_a_plug("name='keys'", "name='keys'"));
}

TEST(plug_of_a_backup_method_is_compared_too)
{
	assert_true(share_a_plug("name='b'/></method><method name='backup'><device name='a'",
				 "name='a'"));
}

TEST(omitted_mistake_makes_the_summary_a_warning)
{
	char inside[1024] = "<fence_daemon";
	size_t used = strlen(inside);

	for (unsigned i = 0; i < QD_NOTICES_MAX; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used, " x%u=''", i);
	(void)snprintf(inside + used, sizeof(inside) - used, "/><heuristic/>");
	is(parse_inside(inside), 0);
	assert_noticed(": further notices were omitted");
	assert_true(config.notice[QD_NOTICES_MAX - 1].mistake);
}

TEST(excess_notices_are_replaced_by_a_summary)
{
	char inside[1024] = "";
	size_t used = 0;

	for (unsigned i = 0; i < 80; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used, "\n<x%u/>", i);
	assert_int_equal(parse_inside(inside), 0);
	assert_int_equal(config.notice_count, QD_NOTICES_MAX);
	assert_noticed(":65: <x62> ");
	assert_noticed(": further notices were omitted");
}

TEST(misspelled_attribute_for_corosync_causes_a_notice)
{
	is(parse_inside("<cman expected-votes=\"3\"/>"
			"<totem Token=\"9000\"><interface ring=\"1\"/></totem>"),
	   0);
	is(config.notice_count, 3);
	assert_noticed("<totem> Token=\"***\" is unknown and is ignored");
}

TEST(element_that_has_lost_its_bracket_causes_a_warning)
{
	is(parse_inside("<quorumd>\n\nheuristic program=\"true\"/>\n\n</quorumd><rm>text</rm>"), 0);
	is(config.notice_count, 1);
	assert_true(config.notice[0].mistake);
	assert_noticed(":4: text inside <quorumd> is ignored; add the missing '<'");
}
