/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool: parses the command line. */
#include "cman_tool.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define DEBUG_ALL 255
/* For all nodes together; corosync's quorum calculation overflows with more. */
#define VOTES_MAX   255
#define PORT_MAX    65535
#define NODE_ID_MAX 4096

/* The options of CMAN's cman_tool. They are not restricted to particular operations. */
#define OPTIONS "hVd::n:v:e:2m:p:N:c:k:C:XAPo:D::r::Swqt:aF:i:f"

static const struct {
	const char *word;
	enum cman_tool_operation operation;
} operations[] = {
	{ "status", OPERATION_STATUS },	    { "nodes", OPERATION_NODES },
	{ "join", OPERATION_JOIN },	    { "leave", OPERATION_LEAVE },
	{ "kill", OPERATION_KILL },	    { "expected", OPERATION_EXPECTED },
	{ "votes", OPERATION_VOTES },	    { "version", OPERATION_VERSION },
	{ "wait", OPERATION_WAIT },	    { "debug", OPERATION_DEBUG },
	{ "services", OPERATION_SERVICES },
};

static bool add_name(struct cman_tool_options *o)
{
	if (strlen(optarg) > CMAN_TOOL_NAME_LEN)
		return cman_tool_refuse("node name %s is longer than %d characters", optarg,
					CMAN_TOOL_NAME_LEN);
	if (o->name_count == CMAN_TOOL_NAMES_MAX)
		return cman_tool_refuse("maximum of %d node names allowed", CMAN_TOOL_NAMES_MAX);
	o->names[o->name_count++] = optarg;
	return true;
}

static bool set_number(int letter, int max, int *ret_value)
{
	char *end;
	long value;

	errno = 0;
	value = strtol(optarg, &end, 10);
	if (end == optarg || *end || errno)
		return cman_tool_refuse("argument to %c (%s) is not an integer", letter, optarg);
	if (value < 0)
		return cman_tool_refuse("argument to %c cannot be negative", letter);
	if (value > max)
		return cman_tool_refuse("argument to %c (%ld) must not exceed %d", letter, value,
					max);
	*ret_value = (int)value;
	return true;
}

/*
 * -d takes an optional mask, and enables everything without one. CMAN's individual flags, such as
 * -d1, are not distinguished: any nonzero value makes cman_tool print what it does.
 */
static bool set_debug(struct cman_tool_options *o)
{
	o->debug = DEBUG_ALL;
	return !optarg || set_number('d', INT_MAX, &o->debug);
}

/* -D: only the first letter of the argument is significant. */
static bool set_check(struct cman_tool_options *o)
{
	const int letter = optarg ? tolower((unsigned char)optarg[0]) : 'n';

	o->check = letter == 'f' ? CHECK_FAIL : letter == 'w' ? CHECK_WARN : CHECK_NONE;
	return letter == 'f' || letter == 'w' || letter == 'n' ||
	       cman_tool_refuse("argument to D (%s) must be fail, warn or none", optarg);
}

static bool set_cluster(struct cman_tool_options *o)
{
	o->cluster = optarg;
	if (strlen(optarg) <= MAX_CLUSTER_NAME_LEN)
		return true;
	return cman_tool_refuse("cluster name %s is longer than %d characters", optarg,
				MAX_CLUSTER_NAME_LEN);
}

/* -r: a version number is ignored, because the configuration file has its own. */
static bool set_reload(struct cman_tool_options *o)
{
	o->reload = true;
	if (optarg)
		cman_tool_note("the number after -r is ignored; the version is taken from "
			       "the configuration file");
	return true;
}

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/*
 * Store the value of an option. Return false after printing an error. Two options are accepted
 * but have no effect: -A (openais) concerns a program that no longer exists, and -o had no effect in
 * CMAN either.
 */
static bool set_value(struct cman_tool_options *o, int letter)
{
	const struct {
		int *value, letter, max;
	} numbers[] = { { &o->votes, 'v', VOTES_MAX },
			{ &o->expected, 'e', VOTES_MAX },
			{ &o->port, 'p', PORT_MAX },
			{ &o->node_id, 'N', NODE_ID_MAX },
			{ &o->timeout_s, 't', INT_MAX / 1000 } };
	const struct {
		int letter;
		const char **value;
	} texts[] = { { 'F', &o->columns },
		      { 'm', &o->multicast },
		      { 'k', &o->keyfile },
		      { 'C', &o->loader } };
	const struct {
		int letter;
		bool *value;
	} flags[] = { { 'a', &o->addresses },	{ '2', &o->two_node }, { 'X', &o->no_config },
		      { 'P', &o->no_realtime }, { 'w', &o->wait },     { 'q', &o->wait_quorate },
		      { 'S', &o->local_only } };
	static const struct {
		int letter;
		bool (*set)(struct cman_tool_options *o);
	} others[] = { { 'n', add_name },
		       { 'd', set_debug },
		       { 'D', set_check },
		       { 'c', set_cluster },
		       { 'r', set_reload } };

	for (size_t i = 0; i < COUNT(numbers); i++) {
		if (numbers[i].letter == letter)
			return set_number(letter, numbers[i].max, numbers[i].value);
	}
	for (size_t i = 0; i < COUNT(texts); i++) {
		if (texts[i].letter == letter)
			*texts[i].value = optarg;
	}
	for (size_t i = 0; i < COUNT(flags); i++)
		*flags[i].value |= flags[i].letter == letter;
	for (size_t i = 0; i < COUNT(others); i++) {
		if (others[i].letter == letter)
			return others[i].set(o);
	}
	return true;
}

static enum cman_tool_parse parse_option(struct cman_tool_options *o, int letter)
{
	if (letter == 'h')
		return PARSE_HELP;
	if (letter == 'V')
		return PARSE_VERSION;
	if (letter == '?')
		(void)fputs("Please use '-h' for usage.\n", stderr);
	else if (letter == 'i' || letter == 'f')
		cman_tool_note("unknown option: %c", letter);
	else if (set_value(o, letter))
		return PARSE_RUN;
	return PARSE_ERROR;
}

static bool set_operation(struct cman_tool_options *o, const char *word)
{
	for (size_t i = 0; i < COUNT(operations); i++) {
		if (strcmp(word, operations[i].word) != 0)
			continue;
		if (o->operation != OPERATION_NONE)
			return cman_tool_refuse("can't specify two operations");
		o->operation = operations[i].operation;
		return true;
	}
	return cman_tool_refuse("unknown option %s", word);
}

/* Handle "remove" and "force", the operands of `leave`. Return false for any other argument. */
static bool set_leave_operand(struct cman_tool_options *o, const char *word)
{
	bool removed = strcmp(word, "remove") == 0, forced = strcmp(word, "force") == 0;

	o->leave_removed |= removed;
	o->leave_forced |= forced;
	return removed || forced;
}

static bool parse_operands(struct cman_tool_options *o, int argc, char **argv)
{
	const char *leave_operand = NULL;

	for (int i = optind; i < argc; i++) {
		if (set_leave_operand(o, argv[i]))
			leave_operand = argv[i];
		else if (!set_operation(o, argv[i]))
			return false;
	}
	if (leave_operand && o->operation != OPERATION_LEAVE)
		return cman_tool_refuse("unknown option %s", leave_operand);
	if (o->operation == OPERATION_NONE)
		return cman_tool_refuse("no operation specified");
	return true;
}

/* Reject missing, contradictory or invalid options. Return false after printing an error. */
static bool check_together(const struct cman_tool_options *o)
{
	const char *wrong = NULL;

	if (o->operation == OPERATION_KILL && o->name_count == 0)
		wrong = "No node name specified";
	else if (o->operation == OPERATION_JOIN && o->timeout_s >= 0 && !o->wait &&
		 !o->wait_quorate)
		wrong = "timeout is only appropriate with wait";
	else if (o->two_node && o->expected >= 0 && o->expected != 1)
		wrong = "expected votes can only be 1 with -2";
	else if (o->port == 0)
		wrong = "argument to p (0) must be a port from 1 to 65535";
	if (wrong)
		cman_tool_note("%s", wrong);
	return !wrong;
}

enum cman_tool_parse cman_tool_parse(int argc, char **argv, struct cman_tool_options *ret_options)
{
	int letter;

	*ret_options = (struct cman_tool_options){
		.votes = -1, .expected = -1, .port = -1, .node_id = -1, .timeout_s = -1
	};
	optind = 0; /* reinitialize getopt() */
	while ((letter = getopt(argc, argv, OPTIONS)) != -1) {
		enum cman_tool_parse result = parse_option(ret_options, letter);

		if (result != PARSE_RUN)
			return result;
	}
	return parse_operands(ret_options, argc, argv) && check_together(ret_options) ? PARSE_RUN
										      : PARSE_ERROR;
}
