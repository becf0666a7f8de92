/* SPDX-License-Identifier: BSD-3-Clause */
/* Parses the command line of qdisk-tool. See qdisk-tool(8). */
#include "options.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/status/server.h"
#include "cmd_test_disk.h"
#include "help.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

#define SECONDS_MIN 5u /* the disk test spends about three seconds just watching for heartbeats */
#define SECONDS_MAX 86400u

const struct command *command_find(const char *name)
{
	for (unsigned i = 0; commands[i].name; i++) {
		if (strcmp(commands[i].name, name) == 0)
			return &commands[i];
	}
	return NULL;
}

/*
 * Parse the command and its operands, and check that the command accepts the options whose letters
 * are in `given`. Return 0, or -EINVAL after printing an error.
 */
static int command_read(int count, char **args, const char *given, struct options *ret)
{
	const struct command *c = count ? command_find(args[0]) : NULL;
	unsigned operands = count ? (unsigned)count - 1 : 0;
	size_t known = c && c->options ? strspn(given, c->options) : 0;

	if (!count)
		return tool_error(-EINVAL, "a command is missing");
	if (!c)
		return tool_error(-EINVAL, "%s: unknown command", args[0]);
	if (c->script)
		return tool_error(-EINVAL, "%s: put the options after the command", c->name);
	if (operands < c->operands_min)
		return tool_error(-EINVAL, "%s: %s", c->name, c->missing);
	if (operands > c->operands_max)
		return tool_error(-EINVAL, "%s: unexpected argument", args[c->operands_max + 1]);
	if (given[known])
		return tool_error(-EINVAL, "%s does not accept the option -%c", c->name,
				  given[known]);
	ret->command = c;
	ret->node = operands ? args[1] : NULL;
	ret->second = operands > 1 ? args[2] : NULL;
	return 0;
}

/* Record the argument of --get. Return 0, or -EINVAL after printing an error. */
static int key_add(const char *key, struct options *ret)
{
	if (ret->key_count == OPTIONS_KEYS_MAX)
		return tool_error(-EINVAL, "--get can be given at most %u times", OPTIONS_KEYS_MAX);
	ret->key[ret->key_count++] = key;
	return 0;
}

int options_read(int argc, char **argv, struct options *ret)
{
	static const struct option longs[] = {
		{ "json", no_argument, NULL, 'j' },
		{ "watch", no_argument, NULL, 'w' },
		{ "verbose", no_argument, NULL, 'v' },
		{ "yes", no_argument, NULL, 'y' },
		{ "all", no_argument, NULL, 'a' },
		{ "get", required_argument, NULL, 'g' },
		{ "socket", required_argument, NULL, 's' },
		{ "textfile", required_argument, NULL, 'o' },
		{ "seconds", required_argument, NULL, 'n' },
		{ "since", required_argument, NULL, 'S' },
		{ "html", no_argument, NULL, 'H' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ NULL, 0, NULL, 0 },
	};
	char given[16] = "";
	size_t count = 0;
	int c;

	*ret = (struct options){ .socket = STATUS_SOCKET, .seconds = TEST_DISK_DEFAULT_S };
	while ((c = getopt_long(argc, argv, "jwvyaHc:g:o:n:S:s:hV", longs, NULL)) != -1) {
		if (c == 'V') {
			(void)puts("qdisk-tool " QD_VERSION);
			exit(TOOL_OK);
		}
		if (c == '?')
			return -EINVAL; /* getopt_long() has printed the error */
		if (c == 'n' && !tool_number(optarg, SECONDS_MIN, SECONDS_MAX, &ret->seconds)) {
			(void)tool_error(TOOL_USAGE, "--seconds %s: expected %u to %u", optarg,
					 SECONDS_MIN, SECONDS_MAX);
			return -EINVAL;
		}
		if (c == 'g' && key_add(optarg, ret) < 0)
			return -EINVAL;
		if (c == 'c')
			ret->where = optarg;
		else if (c == 's')
			ret->socket = optarg;
		else if (c == 'o')
			ret->textfile = optarg;
		else if (c == 'S')
			ret->since = optarg;
		ret->yes += c == 'y';
		if (c != 's' && !strchr(given, c) && count < sizeof(given) - 1)
			given[count++] = (char)c;
	}
	if (strchr(given, 'h')) {
		help_print(argv[optind]);
		exit(TOOL_OK);
	}
	ret->json = strchr(given, 'j');
	ret->watch = strchr(given, 'w');
	ret->verbose = strchr(given, 'v');
	ret->all = strchr(given, 'a');
	ret->html = strchr(given, 'H');
	if (ret->key_count && (ret->json || ret->verbose))
		return tool_error(-EINVAL, "--get cannot be combined with --json or --verbose");
	return command_read(argc - optind, argv + optind, given, ret);
}
