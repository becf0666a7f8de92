/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * check_qdisk: a monitoring plugin for Icinga, Nagios and compatible systems that reports the
 * health of the quorum disk. See check_qdisk(8).
 */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>

#include "check_qdisk_output.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "tools/client/text.h"

#define TIMEOUT_S     10u
#define TIMEOUT_MAX_S 300u
#define LIMIT_MAX_MS  600000u

struct options {
	const char *socket;
	unsigned timeout_s;
	struct plugin_limits limits;
};

static void usage(FILE *out)
{
	(void)fprintf(
		out,
		"usage: check_qdisk [-w MS] [-c MS] [-t SECONDS] [-s SOCKET]\n"
		"\n"
		"Report the health of the quorum disk to a Nagios-compatible monitoring system.\n"
		"\n"
		"  -w MS       warning threshold for the disk's 99th percentile latency\n"
		"              (default without -w and -c: half the heartbeat interval)\n"
		"  -c MS       critical threshold for that latency\n"
		"  -t SECONDS  how long to wait for qdiskd (default %u)\n"
		"  -s SOCKET   contact qdiskd at SOCKET instead of %s\n"
		"  -h          print this help\n"
		"  -V          print the version\n"
		"\n"
		"Exit status: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN. See check_qdisk(8).\n",
		TIMEOUT_S, STATUS_SOCKET);
}

static const struct option long_options[] = {
	{ "help", no_argument, NULL, 'h' },
	{ "version", no_argument, NULL, 'V' },
	{ 0 },
};

/* Parse the command line. Return 0, or -1 after printing an error. Exits for -h and -V. */
static int options_read(int argc, char **argv, struct options *o)
{
	int c;

	opterr = 0; /* getopt() writes to stderr, but monitoring systems display stdout */
	while ((c = getopt_long(argc, argv, "w:c:t:s:hV", long_options, NULL)) != -1) {
		const unsigned max = c == 't' ? TIMEOUT_MAX_S : LIMIT_MAX_MS;
		unsigned *number = c == 't'   ? &o->timeout_s
				   : c == 'w' ? &o->limits.warning_ms
					      : &o->limits.critical_ms;

		if (c == 'h' || c == 'V') {
			if (c == 'h')
				usage(stdout);
			else
				(void)printf("check_qdisk %s\n", QD_VERSION);
			exit(PLUGIN_OK);
		}
		if (c == 's') {
			o->socket = optarg;
		} else if (c == '?' && !optopt) {
			(void)printf("QDISK UNKNOWN - %s: unknown option; see 'check_qdisk -h'\n",
				     argv[optind - 1]);
			return -1;
		} else if (c == '?') {
			(void)printf("QDISK UNKNOWN - -%c: unknown option or missing value; "
				     "see 'check_qdisk -h'\n",
				     optopt);
			return -1;
		} else if (!tool_number(optarg, 1, max, number)) {
			(void)printf("QDISK UNKNOWN - -%c %s: not a number from 1 to %u\n", c,
				     optarg, max);
			return -1;
		}
	}
	if (optind == argc)
		return 0;
	(void)printf("QDISK UNKNOWN - %s: unexpected argument; see 'check_qdisk -h'\n",
		     argv[optind]);
	return -1;
}

int main(int argc, char **argv)
{
	static char reply[STATUS_REPLY_MAX + 1];
	struct options o = { .socket = STATUS_SOCKET, .timeout_s = TIMEOUT_S };
	enum plugin_state state;
	char line[2048];
	int n;

	if (options_read(argc, argv, &o) < 0)
		return PLUGIN_UNKNOWN;
	n = tool_ask(o.socket, "status", o.timeout_s * 1000, reply, sizeof(reply));
	state = n < 0 ? plugin_unanswered(n, line, sizeof(line))
		      : plugin_evaluate(reply, &o.limits, line, sizeof(line));
	(void)puts(line);
	return (int)state;
}
