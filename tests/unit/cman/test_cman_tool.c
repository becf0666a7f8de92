/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of cman_tool's command-line parser: accepted options and the exact error messages. */
#include <stdlib.h>

#include "../test.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cman_tool/cman_tool.h"

static struct cman_tool_options o;
static char error[1024];

/* Split `line` at spaces and parse it into `o`. Capture the standard error output in `error`. */
static enum cman_tool_parse parse(const char *line)
{
	static char copy[1024]; /* the options point into it */
	static char *argv[64];
	char *save = NULL;
	int argc = 0;
	enum cman_tool_parse result;
	FILE *const real = stderr, *err = fmemopen(error, sizeof(error), "w");

	assert_non_null(err);
	error[0] = '\0';
	assert_true((size_t)snprintf(copy, sizeof(copy), "%s", line) < sizeof(copy));
	for (char *word = strtok_r(copy, " ", &save); word; word = strtok_r(NULL, " ", &save))
		argv[argc++] = word;
	argv[argc] = NULL;
	stderr = err;
	program_invocation_name = argv[0]; /* the prefix of each message */
	result = cman_tool_parse(argc, argv, &o);
	stderr = real;
	assert_int_equal(fclose(err), 0);
	return result;
}

TEST(options_before_and_after_the_operation_are_equal)
{
	static const char *const lines[] = { "cman_tool -a -n n1 -F id,name nodes",
					     "cman_tool nodes -a -n n1 -F id,name",
					     "cman_tool -a nodes -nn1 -Fid,name" };

	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		assert_int_equal(parse(lines[i]), PARSE_RUN);
		assert_string_equal(error, "");
		assert_int_equal(o.operation, OPERATION_NODES);
		assert_true(o.addresses);
		assert_int_equal(o.name_count, 1);
		assert_string_equal(o.names[0], "n1");
		assert_string_equal(o.columns, "id,name");
	}
}

TEST(cman_operations_and_options_are_accepted)
{
	static const struct {
		const char *line;
		enum cman_tool_operation operation;
	} table[] = {
		{ "cman_tool status", OPERATION_STATUS },
		{ "cman_tool -t 60 -w join -c NAME -n NODE -C LOADER -DWARN -d -d255 -v 1 -e 1 -2 "
		  "-m 239.192.0.1 -p 5405 -N 1 -k /key -X -A -P -o x",
		  OPERATION_JOIN },
		{ "cman_tool leave remove force -w", OPERATION_LEAVE },
		{ "cman_tool remove leave", OPERATION_LEAVE },
		{ "cman_tool kill -n n1 -n n2", OPERATION_KILL },
		{ "cman_tool expected -e 2", OPERATION_EXPECTED },
		{ "cman_tool votes -v 2", OPERATION_VOTES },
		{ "cman_tool version -r -S", OPERATION_VERSION },
		{ "cman_tool version -r -Dnone", OPERATION_VERSION },
		{ "cman_tool -t 20 -q wait", OPERATION_WAIT },
		{ "cman_tool debug -d8", OPERATION_DEBUG },
		{ "cman_tool services", OPERATION_SERVICES },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		assert_int_equal(parse(table[i].line), PARSE_RUN);
		assert_string_equal(error, "");
		assert_int_equal(o.operation, table[i].operation);
	}
}

TEST(invalid_command_line_gets_cman_error_message)
{
	static const struct {
		const char *line, *error;
	} table[] = {
		{ "cman_tool", "cman_tool: no operation specified\n" },
		{ "/usr/sbin/cman_tool -a", "/usr/sbin/cman_tool: no operation specified\n" },
		{ "cman_tool status nodes", "cman_tool: can't specify two operations\n" },
		{ "cman_tool stat", "cman_tool: unknown option stat\n" },
		{ "cman_tool status remove", "cman_tool: unknown option remove\n" },
		{ "cman_tool nodes -i x", "cman_tool: unknown option: i\n" },
		{ "cman_tool nodes -f", "cman_tool: unknown option: f\n" },
		{ "cman_tool nodes -n",
		  "cman_tool: option requires an argument -- 'n'\nPlease use '-h' for usage.\n" },
		{ "cman_tool nodes -Z",
		  "cman_tool: invalid option -- 'Z'\nPlease use '-h' for usage.\n" },
		{ "cman_tool wait -t soon", "cman_tool: argument to t (soon) is not an integer\n" },
		{ "cman_tool join -v 1x", "cman_tool: argument to v (1x) is not an integer\n" },
		{ "cman_tool join -p 99999999999999999999",
		  "cman_tool: argument to p (99999999999999999999) is not an integer\n" },
		{ "cman_tool expected -e -1", "cman_tool: argument to e cannot be negative\n" },
		{ "cman_tool nodes -n 1 -n 2 -n 3 -n 4 -n 5 -n 6 -n 7 -n 8 -n 9 -n 10 -n 11",
		  "cman_tool: maximum of 10 node names allowed\n" },
		{ "cman_tool kill", "cman_tool: No node name specified\n" },
		{ "cman_tool join -t 5", "cman_tool: timeout is only appropriate with wait\n" },
		{ "cman_tool join -2 -e 2", "cman_tool: expected votes can only be 1 with -2\n" },
		{ "cman_tool join -p 0",
		  "cman_tool: argument to p (0) must be a port from 1 to 65535\n" },
		{ "cman_tool join -p 65536",
		  "cman_tool: argument to p (65536) must not exceed 65535\n" },
		{ "cman_tool join -N 4097",
		  "cman_tool: argument to N (4097) must not exceed 4096\n" },
		{ "cman_tool join -c 12345678901234567",
		  "cman_tool: cluster name 12345678901234567 is longer than 16 characters\n" },
		{ "cman_tool votes -v 256",
		  "cman_tool: argument to v (256) must not exceed 255\n" },
		{ "cman_tool version -r -Dmaybe",
		  "cman_tool: argument to D (maybe) must be fail, warn or none\n" },
		{ "cman_tool debug -dx", "cman_tool: argument to d (x) is not an integer\n" },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		assert_int_equal(parse(table[i].line), PARSE_ERROR);
		assert_string_equal(error, table[i].error);
	}
}

TEST(join_options_are_parsed)
{
	assert_int_equal(
		parse("cman_tool -t 60 -w join -c alpha -n n1 -v 2 -e 3 -m 239.1.2.3 -p 6809 "
		      "-N 4096 -k /key -C xmlconfig -X -P -o x -q -d2"),
		PARSE_RUN);
	assert_int_equal(o.timeout_s, 60);
	assert_true(o.wait);
	assert_true(o.wait_quorate);
	assert_string_equal(o.cluster, "alpha");
	assert_string_equal(o.names[0], "n1");
	assert_int_equal(o.votes, 2);
	assert_int_equal(o.expected, 3);
	assert_string_equal(o.multicast, "239.1.2.3");
	assert_int_equal(o.port, 6809);
	assert_int_equal(o.node_id, 4096);
	assert_string_equal(o.keyfile, "/key");
	assert_string_equal(o.loader, "xmlconfig");
	assert_true(o.no_config);
	assert_true(o.no_realtime);
	assert_false(o.two_node);
	assert_int_equal(o.debug, 2);
}

TEST(absent_options_are_distinct_from_zero)
{
	assert_int_equal(parse("cman_tool join"), PARSE_RUN);
	assert_int_equal(o.votes, -1);
	assert_int_equal(o.expected, -1);
	assert_int_equal(o.port, -1);
	assert_int_equal(o.node_id, -1);
	assert_int_equal(o.timeout_s, -1);
	assert_int_equal(o.debug, 0);
	assert_int_equal(o.check, CHECK_FAIL);
	assert_false(o.wait);
	assert_null(o.cluster);
}

TEST(check_option_is_matched_by_first_letter)
{
	static const struct {
		const char *line;
		enum cman_tool_check check;
	} table[] = {
		{ "cman_tool join", CHECK_FAIL },
		{ "cman_tool join -D", CHECK_NONE },
		{ "cman_tool join -DWARN", CHECK_WARN },
		{ "cman_tool join -Dwhatever", CHECK_WARN },
		{ "cman_tool join -DFail", CHECK_FAIL },
		{ "cman_tool join -DN", CHECK_NONE },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		assert_int_equal(parse(table[i].line), PARSE_RUN);
		assert_int_equal(o.check, table[i].check);
	}
}

CASE(leave_accepts_its_keywords_in_any_order, NULL,
     is(parse("cman_tool remove leave -w"), PARSE_RUN), assert_true(o.leave_removed),
     assert_false(o.leave_forced), is(parse("cman_tool leave force"), PARSE_RUN),
     assert_false(o.leave_removed), assert_true(o.leave_forced))
CASE(version_number_of_a_reload_is_ignored_with_a_warning, NULL,
     is(parse("cman_tool version -r5"), PARSE_RUN), assert_true(o.reload),
     assert_string_equal(error, "cman_tool: the number after -r is ignored; the version "
				"is taken from the configuration file\n"))
CASE(debug_option_without_value_enables_all_flags, NULL, is(parse("cman_tool debug -d"), PARSE_RUN),
     is(o.debug, 255))

TEST(node_name_of_66_characters_is_rejected)
{
	char line[128];

	for (int length = 65; length <= 66; length++) {
		(void)snprintf(line, sizeof(line), "cman_tool nodes -n %0*d", length, 1);
		assert_int_equal(parse(line), length == 65 ? PARSE_RUN : PARSE_ERROR);
	}
}

CASE(help_and_version_end_the_command_line, NULL, is(parse("cman_tool -h"), PARSE_HELP),
     is(parse("cman_tool status -V"), PARSE_VERSION))

TEST(error_texts_match_cman)
{
	assert_string_equal(cman_tool_error_text(ENOTCONN), "Cluster software not started");
	assert_string_equal(cman_tool_error_text(ENOENT), "Node is not yet a cluster member");
	assert_string_equal(cman_tool_error_text(EHOSTDOWN), strerror(EHOSTDOWN));
}
