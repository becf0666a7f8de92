/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how qdisk-setup-helper reads and edits corosync.conf. */
#include "../test.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tools/change/quorum_file.h"

#define N3_SECTION "\tnode {\n\t\tname: n3\n\t\tnodeid: 3\n\t\tring0_addr: 10.0.0.3\n\t}\n"

static char output[8192];

static FILE *output_open(void)
{
	output[0] = '\0';
	return fmemopen(output, sizeof(output), "w");
}

static FILE *input_open(const char *text)
{
	static char copy[4096];

	(void)snprintf(copy, sizeof(copy), "%s", text);
	return fmemopen(copy, strlen(copy), "r");
}

/* Run `command` on this corosync.conf, with its result in `output`. */
static int corosync_conf_run(int (*command)(FILE *in, FILE *out), const char *text)
{
	FILE *in = input_open(text), *out = output_open();
	int error = command(in, out);

	is(fclose(in), 0);
	is(fclose(out), 0);
	return error;
}

TEST(nodes_are_read_only_from_the_nodelist)
{
	is(corosync_conf_run(
		   quorum_file_nodes,
		   "other {\nnode {\nring0_addr: x\n}\n}\n"
		   "nodelist{\nnode{\nring1_addr:b\nring0_addr: a\nnodeid: 7\n# name: old\n}\n"
		   "node {\nname: n2\nring0_addr: fe80::2\nnodeid: 2\n}\nnode {\nname: n3\n}\n}\n"),
	   0);
	assert_string_equal(output, "a a 7\nn2 fe80::2 2\n");
}

TEST(nodelist_has_the_ids_votes_and_names_of_the_file)
{
	static struct qd_cs_config cs;
	FILE *in = input_open(
		"nodelist {\nnode {\nring0_addr: a\nnodeid: 7\nquorum_votes: 2\n}\n" N3_SECTION
		"}\n");

	is(quorum_file_nodelist(in, &cs), 0);
	is(fclose(in), 0);
	is(cs.node_count, 2);
	is(cs.node[0].node_id, 7);
	is(cs.node[0].votes, 2);
	assert_string_equal(cs.node[0].name, "a");
	is(cs.node[1].votes, 1);
	assert_string_equal(cs.node[1].name, "n3");
}

/* Make one edit to this corosync.conf, with the result in `output`. */
static int edit(const char *text, const char *what)
{
	FILE *in = input_open(text), *out = output_open();
	char copy[256];
	int error;

	(void)snprintf(copy, sizeof(copy), "%s", what);
	error = quorum_file_edit(in, copy, out);
	is(fclose(in), 0);
	is(fclose(out), 0);
	return error;
}

TEST(empty_value_removes_a_whole_section)
{
	is(edit("quorum {\ndevice {\nmodel: a\nb {\n}\n}\ndevices: 1\n}\n", "quorum.device="), 0);
	assert_string_equal(output, "quorum {\ndevices: 1\n}\n");
}

TEST(new_key_precedes_the_subsections_of_its_section)
{
	is(edit("quorum {\n\ta: 1\n\tdevice {\n\t}\n}\n", "quorum.b=2"), 0);
	assert_string_equal(output, "quorum {\n\ta: 1\n\tb: 2\n\tdevice {\n\t}\n}\n");
}

TEST(set_replaces_or_removes_every_occurrence_and_keeps_other_lines)
{
	static const char text[] =
		"totem {\n # token: 1\n token: 2\n token_coefficient: 0\n token: 3\n}\n";

	is(edit(text, "totem.token=4"), 0);
	assert_string_equal(output, "totem {\n # token: 1\n token: 4\n token_coefficient: 0\n}\n");
	is(edit(text, "totem.token="), 0);
	assert_string_equal(output, "totem {\n # token: 1\n token_coefficient: 0\n}\n");
}

TEST(set_creates_missing_sections_with_the_indentation_of_the_file)
{
	static const char text[] = "quorum {\n provider: p\n dev {\n }\n}\n";

	is(edit(text, "quorum.device.heuristics.exec_a=b: c"), 0);
	assert_string_equal(output, "quorum {\n provider: p\n dev {\n }\n"
				    " device {\n  heuristics {\n   exec_a: b: c\n  }\n }\n}\n");
	is(edit(text, "quorum.device.heuristics.exec_a="), 0);
	assert_string_equal(output, text);
	is(edit(text, "totem.token=1"), -ENODATA);
	is(edit("totem {\n", "totem.token=1"), -EINVAL);
}

TEST(remove_node_deletes_only_the_section_with_that_id)
{
	static const char rest[] =
		"nodelist {\nnode {\nnodeid: 13\n}\n# last\nnode {\nnodeid: 1\n}\n}\n";

	is(edit("nodelist {\nnode {\nnodeid: 13\n}\n" N3_SECTION
		"# last\nnode {\nnodeid: 1\n}\n}\n",
		"remove-node=3"),
	   0);
	assert_string_equal(output, rest);
	is(edit(rest, "remove-node=3"), 0);
	assert_string_equal(output, rest);
}

TEST(edit_that_would_change_the_structure_of_the_file_is_rejected)
{
	static const char *const edits[] = {
		"quorum.a=1\nb: 2", "quorum.a=1\rb", "quorum.a=b {", "quorum.a\nb=1", "quorum.a{=1",
		"quorum.}=1",	    "quorum.#a=1",   "quorum.a:b=1", "quorum..a=1",   "quorum.=1",
	};

	for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++)
		is(edit("quorum {\n}\n", edits[i]), -EILSEQ);
}

TEST(colon_before_the_brace_is_not_part_of_the_name)
{
	is(edit("quorum: {\n\tdevice : {\n\t\tvotes : 1\n\t}\n}\n", "quorum.device.votes=2"), 0);
	assert_string_equal(output, "quorum: {\n\tdevice : {\n\t\tvotes : 2\n\t}\n}\n");
}

TEST(nodes_in_two_nodelists_are_refused_with_the_line)
{
	static const char text[] = "nodelist {\n" N3_SECTION "}\nnodelist {\n" N3_SECTION "}\n";
	FILE *in = input_open(text);
	char reason[256];

	quorum_file_explain(in, reason, sizeof(reason));
	is(fclose(in), 0);
	has(reason, "line 9: this node is in a second nodelist section");
	is(corosync_conf_run(quorum_file_nodes, text), -EINVAL);
	is(edit(text, "remove-node=3"), -EINVAL);
	is(corosync_conf_run(quorum_file_list, text), 0);
}
