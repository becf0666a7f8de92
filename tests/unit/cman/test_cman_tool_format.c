/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the output of "cman_tool status" and "cman_tool nodes". Scripts parse this output, so it
 * must match the expected text exactly, including trailing spaces.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../test.h"
#include "cman_tool/cman_tool.h"
#include "libcman/text.h"

union extra {
	cman_extra_info_t info;
	char room[1024];
};

static void put_address(union extra *extra, int i, const char *text)
{
	struct cman_node_address a = text_address(text);

	memcpy(extra->room + offsetof(cman_extra_info_t, ei_addresses) +
		       (size_t)i * sizeof(struct sockaddr_storage),
	       a.cna_address, (size_t)a.cna_addrlen);
}

static union extra extra;
static struct cman_tool_status status;
static char text[4096];

static FILE *text_begin(void)
{
	FILE *out = fmemopen(text, sizeof(text), "w");

	assert_non_null(out);
	return out;
}

/* A two-node cluster with a quorum disk, as node 1 sees it. */
static void example(void)
{
	status = (struct cman_tool_status){
		.version = { 6, 2, 0, 23 },
		.cluster = { "cluster66", 22265, 2372 },
		.info = &extra.info,
		.has_device = true,
		.device = { "/dev/mapper/qdisk", CLUSTER_NODESTATE_MEMBER, 1 },
		.quorate = true,
		.subsystems = 9,
		.node = { .cn_nodeid = 1, .cn_name = "n1.example.com", .cn_member = 1 },
	};
	memset(&extra, 0, sizeof(extra));
	extra.info.ei_node_state = CLUSTER_NODESTATE_MEMBER;
	extra.info.ei_node_votes = 1;
	extra.info.ei_total_votes = 3;
	extra.info.ei_expected_votes = 3;
	extra.info.ei_quorum = 2;
	extra.info.ei_members = 2;
	extra.info.ei_ports[0] = 1;
	extra.info.ei_num_addresses = 1;
	put_address(&extra, 0, "239.192.86.80");
	put_address(&extra, 1, "192.0.2.1");
}

static const char *status_text(void)
{
	FILE *out = text_begin();

	cman_tool_print_status(out, &status);
	assert_int_equal(fclose(out), 0);
	return text;
}

TEST(status_of_a_quorate_node_is_byte_exact, example)
{
	assert_string_equal(status_text(), "Version: 6.2.0\n"
					   "Config Version: 23\n"
					   "Cluster Name: cluster66\n"
					   "Cluster Id: 22265\n"
					   "Cluster Member: Yes\n"
					   "Cluster Generation: 2372\n"
					   "Membership state: Cluster-Member\n"
					   "Nodes: 2\n"
					   "Expected votes: 3\n"
					   "Quorum device votes: 1\n"
					   "Total votes: 3\n"
					   "Node votes: 1\n"
					   "Quorum: 2  \n"
					   "Active subsystems: 9\n"
					   "Flags: \n"
					   "Ports Bound: 0  \n"
					   "Node name: n1.example.com\n"
					   "Node ID: 1\n"
					   "Multicast addresses: 239.192.86.80 \n"
					   "Node addresses: 192.0.2.1 \n");
}

CASE(status_without_quorum_prints_activity_blocked, example, status.quorate = false,
     has(status_text(), "\nQuorum: 2 Activity blocked\n"))
CASE(status_shows_device_votes_only_while_it_is_available, example,
     status.device.qi_state = CLUSTER_NODESTATE_DEAD, lacks(status_text(), "Quorum device"),
     has(text, "\nExpected votes: 3\nTotal votes: 3\n"))
CASE(status_omits_device_votes_without_quorum_device, example, status.has_device = false,
     lacks(status_text(), "Quorum device"))
CASE(status_flag_is_followed_by_a_space, example, extra.info.ei_flags = CMAN_EXTRA_FLAG_2NODE,
     has(status_text(), "\nFlags: 2node \n"))
CASE(status_flags_are_in_cman_order, example, extra.info.ei_flags = 63,
     has(status_text(),
	 "\nFlags: 2node Shutdown Error DisallowedNodes DisallowedEnabled HaveState \n"))
CASE(status_lists_ports_up_to_255_in_ascending_order, example, extra.info.ei_ports[1] = 1 << 3,
     extra.info.ei_ports[22] = 1 << 1, extra.info.ei_ports[31] = (char)0x80,
     has(status_text(), "\nPorts Bound: 0 11 177 255  \n"))

TEST(status_without_multicast_stops_after_the_colon, example)
{
	memset(extra.info.ei_addresses, 0, 4 * sizeof(struct sockaddr_storage));
	extra.info.ei_num_addresses = 2; /* knet, two links */
	put_address(&extra, 2, "192.0.2.1");
	put_address(&extra, 3, "2001:db8::1");
	has(status_text(), "\nMulticast addresses: \nNode addresses: 192.0.2.1 2001:db8::1 \n");
}

TEST(status_names_every_membership_state, example)
{
	static const char *const lines[] = { "Unknown: code=0", "Joining", "Cluster-Member",
					     "Not-in-Cluster",	"Leaving", "Unknown: code=5" };
	char line[60];

	for (int i = 0; i < 6; i++) {
		extra.info.ei_node_state = i;
		(void)snprintf(line, sizeof(line), "\nMembership state: %s\n", lines[i]);
		has(status_text(), line);
	}
}

#define JOINED 1795290880 /* 2026-11-21 19:54:40 UTC */

static const struct cman_tool_row rows[] = {
	{ .node = { .cn_nodeid = 0,
		    .cn_name = "/dev/mapper/qdisk",
		    .cn_member = 1,
		    .cn_jointime = { JOINED + 10, 0 } },
	  .extra = { 0, CLUSTER_NODESTATE_MEMBER, 1, 3, 0 } },
	{ .node = { .cn_nodeid = 1,
		    .cn_name = "n1.example.com",
		    .cn_member = 1,
		    .cn_incarnation = 2372,
		    .cn_jointime = { JOINED, 0 } },
	  .extra = { 1, CLUSTER_NODESTATE_MEMBER, 1, 3, 0 } },
	{ .node = { .cn_nodeid = 2, .cn_name = "n2.example.com", .cn_jointime = { JOINED, 0 } },
	  .extra = { 2, CLUSTER_NODESTATE_DEAD, 1, 3, 0 } },
};

static struct cman_tool_row row;

static void node_1(void)
{
	row = rows[1];
}

TEST(nodes_as_a_list_is_byte_exact)
{
	FILE *out = text_begin();

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		cman_tool_print_row(out, &rows[i], false);
	assert_int_equal(fclose(out), 0);
	assert_string_equal(text, "   0   M      0   2026-11-21 19:54:50  /dev/mapper/qdisk\n"
				  "   1   M   2372   2026-11-21 19:54:40  n1.example.com\n"
				  "   2   X      0                        n2.example.com\n");
}

/* Format one row as "nodes -F columns" does or, if `columns` is NULL, as "nodes -a" does. */
static const char *row_text(const struct cman_tool_row *r, const char *columns)
{
	FILE *out = text_begin();

	if (columns)
		cman_tool_print_columns(out, r, columns);
	else
		cman_tool_print_row(out, r, true);
	assert_int_equal(fclose(out), 0);
	return text;
}

CASE(nodes_with_addresses_shows_them_below_the_row, node_1, row.address_count = 2,
     row.addresses[0] = text_address("192.0.2.1"), row.addresses[1] = text_address("198.51.100.1"),
     assert_string_equal(row_text(&row, NULL),
			 "   1   M   2372   2026-11-21 19:54:40  n1.example.com\n       Addresses: "
			 "192.0.2.1 198.51.100.1 \n"))
CASE(nodes_without_addresses_shows_the_row, NULL,
     assert_string_equal(row_text(&rows[2], NULL),
			 "   2   X      0                        n2.example.com\n"))
CASE(nodes_leaves_unknown_join_time_blank, node_1, row.node.cn_jointime.tv_sec = 0,
     assert_string_equal(row_text(&row, NULL),
			 "   1   M   2372                        n1.example.com\n"))

TEST(nodes_with_columns_prints_a_space_after_each_value)
{
	static const struct {
		size_t row;
		const char *columns, *text;
	} table[] = {
		{ 0, "id,type,votes,name", "0 M 1 /dev/mapper/qdisk \n" },
		{ 1, "id,type,votes,name", "1 M 1 n1.example.com \n" },
		{ 2, "id,type,votes,name", "2 X 1 n2.example.com \n" },
		{ 1, "type,name", "M n1.example.com \n" },
		{ 1, "id", "1 \n" },
		{ 1, "type", "M \n" },
		{ 1, ",,exp,bogus,Name,nam,names,state,", "3 Member \n" },
		{ 2, "state,id,id", "Dead 2 2 \n" },
		{ 0, "addr", " \n" },
		{ 0, "bogus", "\n" },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
		assert_string_equal(row_text(&rows[table[i].row], table[i].columns), table[i].text);
}

CASE(nodes_with_the_address_column_joins_them_by_commas, node_1, row.address_count = 2,
     row.addresses[0] = text_address("192.0.2.1"), row.addresses[1] = text_address("2001:db8::1"),
     assert_string_equal(row_text(&row, "addr,id"), "192.0.2.1,2001:db8::1 1 \n"))

TEST(nodes_names_every_state, node_1)
{
	static const char *const names[] = { "Unknown \n", "Joining \n",    "Member \n", "Dead \n",
					     "Leaving \n", "Disallowed \n", "Unknown \n" };

	for (int i = 0; i < 7; i++) {
		row.extra.cnx_state = i;
		assert_string_equal(row_text(&row, "state"), names[i]);
	}
	row.node.cn_member = 7;
	assert_string_equal(row_text(&row, "type"), "? \n");
}

CASE(node_id_above_two_billion_is_unsigned, node_1, row.node.cn_nodeid = (int)0xc0000201u,
     assert_string_equal(row_text(&row, "id"), "3221225985 \n"))

TEST(placeholder_name_is_distinguished_from_real_name)
{
	cman_node_t node = { .cn_nodeid = 12, .cn_name = "Node12" };

	assert_true(cman_tool_is_placeholder(&node));
	node.cn_nodeid = 1;
	assert_false(cman_tool_is_placeholder(&node));
}

int main(void)
{
	(void)setenv("TZ", "UTC", 1); /* the expected times are in UTC */
	tzset();
	return tests_run(NULL, NULL);
}
