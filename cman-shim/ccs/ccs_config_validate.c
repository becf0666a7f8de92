/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * ccs_config_validate: validates a cluster.conf with qdiskd's parser. Options, messages and exit
 * codes are those of the CMAN program of the same name.
 */
#include <errno.h>
#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/clusterconf.h"
#include "io/config/config.h"

/* Exit codes. CMAN's program returned the last three as -3, -2 and -1. */
enum { VALID = 0, NO_XML = 1, INVALID = 3, NO_VERSION = 253, NOT_NEWER = 254, USAGE = 255 };

struct options {
	const char *file;
	unsigned sources; /* number of -f, -l and -C options, which exclude each other */
	bool verbose, quiet;
	unsigned long newer_than; /* -R: config_version must exceed this; 0 disables the check */
};

static void usage(FILE *to)
{
	(void)fputs("usage: ccs_config_validate [-v | -q] [-f FILE | -l FILE] [-R VERSION]\n"
		    "       ccs_config_validate -s | -h | -V\n"
		    "\n"
		    "  -f FILE     validate this file (default " CONFIG_FILE ")\n"
		    "  -l FILE     same as -f\n"
		    "  -R VERSION  require a config_version greater than VERSION\n"
		    "  -v          also report settings that are ignored\n"
		    "  -q          print nothing if the file is valid\n"
		    "  -C LOADER   configuration loader; only xmlconfig is supported\n"
		    "  -t FILE, -n, -o\n"
		    "              ignored; accepted for compatibility with CMAN\n"
		    "  -r          not supported: corosync 3 keeps no copy of cluster.conf\n"
		    "  -s          print the RELAX NG schema of cluster.conf\n"
		    "  -h          show this help\n"
		    "  -V          show the version\n",
		    to);
}

static _Noreturn void usage_error(const char *text)
{
	(void)fprintf(stderr, "ccs_config_validate: %s\n", text);
	exit(USAGE);
}

static unsigned long parse_version(const char *text)
{
	unsigned long version;
	char *end;

	errno = 0;
	version = strtoul(text, &end, 10);
	if (errno || end == text || *end || text[0] == '-')
		usage_error("-R requires a config_version number, or 0 to skip the version check");
	return version;
}

/* Parse the command line. Exits on a usage error, and for -s, -h and -V. */
static void parse_options(int argc, char **argv, struct options *o)
{
	int letter;

	*o = (struct options){ .file = config_file() };
	while ((letter = getopt(argc, argv, "shVvqf:l:rC:t:noR:")) != -1) {
		switch (letter) {
		case 's':
			clusterconf_schema_print(stdout);
			exit(VALID);
		case 'h':
			usage(stdout);
			exit(VALID);
		case 'V':
			(void)puts("ccs_config_validate version " QD_VERSION);
			exit(VALID);
		case 'v':
			o->verbose = true;
			break;
		case 'q':
			o->quiet = true;
			break;
		case 'f':
		case 'l':
			o->file = optarg;
			o->sources++;
			break;
		case 'C':
			if (strcmp(optarg, "xmlconfig") != 0)
				usage_error("-C supports only the loader xmlconfig");
			o->sources++;
			break;
		case 'r':
			usage_error("-r is not supported, because corosync 3 keeps no copy of "
				    "cluster.conf; use -f FILE");
		case 'R':
			o->newer_than = parse_version(optarg);
			break;
		case 't':
		case 'n':
		case 'o':
			break;
		default:
			usage(stderr);
			exit(USAGE);
		}
	}
	if (optind < argc)
		usage_error("unexpected argument; use -f FILE to specify the file");
	if (o->verbose && o->quiet)
		usage_error("-v and -q cannot be used together");
	if (o->sources > 1)
		usage_error("only one of -f, -l, -r and -C is allowed");
}

/* Print an error in CMAN's format. Scripts match its wording, including the name "tempfile". */
static void print_validity_error(const struct clusterconf_error *error)
{
	(void)printf("tempfile:%u: Relax-NG validity error : %s\n", error->line ? error->line : 1,
		     error->text);
}

/* Check the version: a valid file may still be too old. */
static int check_version(const struct options *o, const struct qd_config *config)
{
	if (o->newer_than == 0)
		return VALID;
	if (config->config_version == 0) {
		(void)puts("Error: Unable to get config_version from configuration file");
		return NO_VERSION;
	}
	if (config->config_version > o->newer_than)
		return VALID;
	(void)puts("Error: Configuration version is older than running config!");
	return NOT_NEWER;
}

static int fail(const struct options *o, int status, const struct clusterconf_errors *errors)
{
	for (unsigned i = 0; i < errors->count; i++) {
		if (status == -EINVAL || status == -EBADMSG)
			print_validity_error(&errors->error[i]);
		else
			(void)printf("%s: %s\n", o->file, errors->error[i].text);
	}
	(void)puts("Configuration fails to validate");
	return status == -EINVAL ? INVALID : NO_XML;
}

int main(int argc, char **argv)
{
	static struct clusterconf_errors errors; /* large */
	static struct qd_config config;		 /* large */
	struct options o;
	int status;

	parse_options(argc, argv, &o);
	if (o.verbose)
		(void)printf("Validating %s\n", o.file);
	status = clusterconf_validate(o.file, &config, &errors);
	if (status < 0)
		return fail(&o, status, &errors);
	for (uint32_t i = 0; i < config.notice_count; i++) {
		if (config.notice[i].mistake)
			(void)fprintf(stderr, "Warning: %s\n", config.notice[i].text);
		else if (o.verbose)
			(void)puts(config.notice[i].text);
	}
	if (!o.quiet)
		(void)puts("Configuration validates");
	return check_version(&o, &config);
}
