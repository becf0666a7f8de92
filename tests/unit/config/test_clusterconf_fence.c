/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the fencing sections of cluster.conf: methods, their devices, the arguments that an
 * agent receives, and the size limits.
 */
#include "clusterconf_fixture.h"

#include <sys/stat.h>

static const char *text_of(qd_text text)
{
	return qd_config_text(&config, text);
}

/* Parse a file with one node, which starts on line 2 and contains `in_node`, and these devices. */
static int parse_fencing(const char *in_node, const char *fencedevices)
{
	char inside[20000];
	int n = snprintf(inside, sizeof(inside),
			 "<clusternodes><clusternode name=\"n1\" nodeid=\"1\">%s</clusternode>"
			 "</clusternodes>\n<fencedevices>%s</fencedevices>",
			 in_node, fencedevices);

	is_between(n, 1, (int)sizeof(inside) - 1);
	return parse_inside(inside);
}

#define METHOD(devices) "<fence><method name=\"m\">" devices "</method></fence>"
#define IPMI "<fencedevice name=\"ipmi\" agent=\"fence_ipmilan\" passwd=\"s\" login=\"l\"/>"

TEST(fence_args_are_device_then_nodename_then_fencedevice)
{
	assert_int_equal(
		parse_fencing(METHOD("<device port=\"3\" name=\"ipmi\" action=\"off\"/>"), IPMI),
		0);
	assert_int_equal(config.node[0].method_count, 1);
	assert_string_equal(text_of(config.node[0].method[0].name), "m");
	assert_int_equal(config.node[0].method[0].device_count, 1);
	assert_string_equal(text_of(config.node[0].method[0].device[0].name), "ipmi");
	assert_string_equal(text_of(config.node[0].method[0].device[0].agent), "fence_ipmilan");
	assert_string_equal(
		text_of(config.node[0].method[0].device[0].args),
		"port=3\naction=off\nnodename=n1\nagent=fence_ipmilan\npasswd=s\nlogin=l\n");
}

CASE(fence_args_nodename_of_device_is_not_sent_twice, NULL,
     is(parse_fencing(METHOD("<device name=\"ipmi\" nodename=\"x\"/>"), IPMI), 0),
     assert_string_equal(text_of(config.node[0].method[0].device[0].args),
			 "nodename=x\nagent=fence_ipmilan\npasswd=s\nlogin=l\n"))

TEST(fence_args_with_line_break_are_rejected_without_showing_the_value)
{
	assert_rejected(
		parse_fencing(METHOD("<device name=\"ipmi\" a=\"S3cret&#10;action=on\"/>"), IPMI),
		2, "<device> a=\"***\" contains a line break", "byte 0x0a");
	lacks(error, "S3cret");
	assert_rejected(parse_fencing("", "<fencedevice name=\"x\" agent=\"y\" p=\"1&#xA;\"/>"), 3,
			"<fencedevice> p=\"***\" contains a line break");
}

TEST(fence_methods_and_devices_keep_their_order)
{
	assert_int_equal(
		parse_fencing("<fence><method name=\"2\"><device name=\"b\"/><device "
			      "name=\"a\"/></method><method name=\"1\"><device name=\"a\"/>"
			      "</method></fence>",
			      "<fencedevice name=\"a\" agent=\"fa\"/>"
			      "<fencedevice name=\"b\" agent=\"fb\"/>"),
		0);
	assert_int_equal(config.node[0].method_count, 2);
	assert_string_equal(text_of(config.node[0].method[0].name), "2");
	assert_string_equal(text_of(config.node[0].method[0].device[0].agent), "fb");
	assert_string_equal(text_of(config.node[0].method[0].device[1].agent), "fa");
	assert_string_equal(text_of(config.node[0].method[1].name), "1");
	assert_int_equal(config.notice_count, 0);
}

#define AGENT(name) "<fencedevice name=\"d\" agent=\"" name "\"/>"

static bool has_storage_agent(const char *in_node, const char *fencedevices)
{
	assert_int_equal(parse_fencing(in_node, fencedevices), 0);
	return config.has_storage_agent;
}

TEST(storage_agent_is_recognized_by_its_name_or_attributes_if_a_node_uses_it)
{
	static const char method[] = METHOD("<device name=\"d\"/>");

	assert_true(has_storage_agent(method, AGENT("fence_scsi")));
	assert_true(has_storage_agent(method, AGENT("/usr/sbin/fence_brocade")));
	assert_true(has_storage_agent(method, AGENT("fence_aws_vpc_net")));
	assert_true(has_storage_agent(METHOD("<device name='d' network_fencing='1'/>"),
				      AGENT("fence_azure_arm")));
	assert_false(has_storage_agent(method, AGENT("fence_azure_arm")));
	assert_false(has_storage_agent("", AGENT("fence_scsi")));
}

TEST(unfence_devices_are_parsed)
{
	assert_int_equal(
		parse_fencing("<unfence><device name=\"ipmi\" action=\"on\"/></unfence>", IPMI), 0);
	assert_int_equal(config.node[0].unfence_count, 1);
	assert_string_equal(text_of(config.node[0].unfence[0].args),
			    "action=on\nnodename=n1\nagent=fence_ipmilan\npasswd=s\nlogin=l\n");
}

TEST(device_without_fencedevice_is_rejected)
{
	assert_rejected(parse_fencing("\n" METHOD("<device name=\"apc\"/>"), IPMI), 3,
			"<device> name=\"apc\" is invalid", "defined names: ipmi");
	assert_rejected(parse_fencing(METHOD("<device name=\"apc\"/>"), ""), 2, "(none)");
	assert_rejected(parse_fencing(METHOD("<device port=\"1\"/>"), IPMI), 2,
			"<device> needs an attribute name=");
	assert_rejected(parse_fencing("<unfence><device name=\"apc\"/></unfence>", IPMI), 2,
			"<device> name=\"apc\" is invalid");
}

TEST(incomplete_or_duplicate_fencedevice_is_rejected)
{
	assert_rejected(parse_fencing("", "<fencedevice agent=\"x\"/>"), 3,
			"<fencedevice> needs an attribute name=");
	assert_rejected(parse_fencing("", "<fencedevice name=\"x\"/>"), 3,
			"<fencedevice> needs an attribute agent=");
	assert_rejected(parse_fencing("", IPMI "\n" IPMI), 4,
			"<fencedevice> name=\"ipmi\" is already used in line 3");
}

TEST(invalid_method_causes_error_or_notice)
{
	assert_rejected(
		parse_fencing("<fence><method><device name=\"ipmi\"/></method></fence>", IPMI), 2,
		"<method> needs an attribute name=");
	assert_int_equal(parse_fencing(METHOD(""), IPMI), 0);
	assert_noticed("<method> of node n1 has no <device> and can never succeed");
	assert_int_equal(
		parse_fencing("<fence><method name=\"m\"><device name=\"ipmi\"/></method>"
			      "<method name=\"m\"><device name=\"ipmi\"/></method></fence>",
			      IPMI),
		0);
	assert_int_equal(config.node[0].method_count, 2);
	assert_noticed("<method> name=\"m\" of node n1 appears twice");
}

/* Parse a node that contains `before`, then `count` lines with `what`, and then `after`. */
static int parse_many(const char *before, const char *what, unsigned count, const char *after)
{
	char text[4096];
	size_t used = (size_t)snprintf(text, sizeof(text), "%s", before);

	for (unsigned i = 0; i < count; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used, "\n%s", what);
	(void)snprintf(text + used, sizeof(text) - used, "%s", after);
	return parse_fencing(text, IPMI);
}

TEST(more_than_8_methods_or_devices_are_rejected)
{
	const char *method = "<method name=\"m\"><device name=\"ipmi\"/></method>";
	const char *device = "<device name=\"ipmi\"/>", *open = "<fence><method name=\"m\">";

	assert_int_equal(parse_many("<fence>", method, 8, "</fence>"), 0);
	assert_rejected(parse_many("<fence>", method, 9, "</fence>"), 11,
			"too many <method> elements in one <fence>", "the maximum is 8");
	assert_int_equal(parse_many(open, device, 8, "</method></fence>"), 0);
	assert_rejected(parse_many(open, device, 9, "</method></fence>"), 11,
			"too many <device> elements in one <method>", "the maximum is 8");
	assert_rejected(parse_many("<unfence>", device, 9, "</unfence>"), 11,
			"too many <device> elements in one <unfence>");
}

TEST(more_than_256_fencedevices_are_rejected)
{
	char text[12000] = "";
	size_t used = 0;

	for (unsigned i = 0; i < 257; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
					 "\n<fencedevice name=\"d%u\" agent=\"a\"/>", i);
	assert_rejected(parse_fencing("", text), 260, "too many <fencedevice> elements",
			"the maximum is 256");
}

TEST(fence_args_above_16_KiB_are_rejected)
{
	static char device[17000];

	(void)snprintf(device, sizeof(device),
		       "<fencedevice name=\"ipmi\" agent=\"a\" key=\"%016300d\"/>", 0);
	assert_int_equal(parse_fencing(METHOD("<device name=\"ipmi\"/>"), device), 0);
	(void)snprintf(device, sizeof(device),
		       "<fencedevice name=\"ipmi\" agent=\"a\" key=\"%016384d\"/>", 0);
	assert_rejected(parse_fencing(METHOD("<device name=\"ipmi\"/>"), device), 3,
			"<fencedevice> key= makes the fence agent's parameters longer",
			"maximum of 16383 bytes");
}

TEST(fence_args_that_overflow_the_string_pool_are_rejected)
{
	static char inside[280000];
	size_t used = 0;

	used += (size_t)snprintf(inside, sizeof(inside),
				 "<fencedevices><fencedevice name=\"d\" "
				 "agent=\"a\" key=\"%016000d\"/></fencedevices><clusternodes>",
				 0);
	for (unsigned i = 1; i <= 17; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used,
					 "\n<clusternode "
					 "name=\"n%u\" nodeid=\"%u\">" METHOD(
						 "<device name=\"d\"/>") "</clusternode>",
					 i, i);
	(void)snprintf(inside + used, sizeof(inside) - used, "</clusternodes>");
	assert_rejected(parse_inside(inside), 19, "maximum of 262144 bytes");
}

/* The parser must warn if the file contains a password and other users can read the file. */
TEST(world_readable_file_with_password_causes_notice)
{
	static const char devices[] =
		"<fencedevices><fencedevice name=\"a\" agent=\"b\" %s=\"x\"/></fencedevices>"
		"<clusternodes><clusternode name=\"n\" nodeid=\"1\"><fence><method name=\"m\">"
		"<device name=\"a\"/></method></fence></clusternode></clusternodes>";
	static const struct {
		const char *key;
		mode_t mode;
		bool noticed;
	} rows[] = {
		{ "passwd", 0644, true },
		{ "passwd", 0600, false },
		{ "login", 0644, false },
	};
	char text[sizeof(devices) + 32];

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		(void)snprintf(text, sizeof(text), devices, rows[i].key);
		assert_int_equal(chmod(conf_path, rows[i].mode), 0);
		assert_int_equal(parse_inside(text), 0);
		assert_int_equal(config.notice_count, rows[i].noticed);
		if (rows[i].noticed)
			has(config.notice[0].text, "remedy: chmod 600 ");
	}
}
