/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * mkqdisk: labels and lists quorum disks. See mkqdisk(8).
 *
 * Standard output and exit codes are byte for byte those of CMAN's mkqdisk. Only stderr has
 * additional messages, which explain why a request was rejected.
 */
#include <err.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "mkqdisk.h"

int mk_warn(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vwarnx(format, args);
	va_end(args);
	return MK_EXIT_REFUSED;
}

void mk_time_text(uint64_t wall_s, char ret_text[MK_TIME_MAX])
{
	time_t t = (time_t)wall_s;
	char text[64];

	if (wall_s > (uint64_t)INT64_MAX || wall_s / 31556952 > 9999 - 1970 ||
	    ctime_r(&t, text) == NULL) {
		(void)snprintf(ret_text, MK_TIME_MAX, "%llu", (unsigned long long)wall_s);
		return;
	}
	text[strcspn(text, "\n")] = 0;
	(void)snprintf(ret_text, MK_TIME_MAX, "%.*s", MK_TIME_MAX - 1, text);
}

/*
 * Handle a long option, which getopt() returns as the argument of the option '-'. Unlike with
 * getopt_long(), abbreviations are not accepted, so --force must be spelled out.
 */
static bool option_long(struct mk_options *o, const char *program, const char *name)
{
	bool *flag = strcmp(name, "force") == 0	       ? &o->force
		     : strcmp(name, "overwrite") == 0  ? &o->overwrite
		     : strcmp(name, "dry-run") == 0    ? &o->dry_run
		     : strcmp(name, "candidates") == 0 ? &o->candidates
		     : strcmp(name, "help") == 0       ? &o->long_help
						       : NULL;

	if (flag)
		*flag = true;
	else
		fprintf(stderr, "%s: unrecognized option '--%s'\n", program, name);
	return flag;
}

/* Parse the options. Return false if one is invalid; an error has then been printed. */
static bool options_parse(int argc, char **argv, struct mk_options *ret)
{
	struct mk_options o = { .debug = 0 };
	bool valid = true;
	int letter;

	while ((letter = getopt(argc, argv, "Ldf:c:l:hy-:")) != -1) {
		o.list |= letter == 'L';
		o.debug += letter == 'd';
		o.help |= letter == 'h';
		o.yes |= letter == 'y';
		if (letter == 'f')
			o.find = optarg;
		else if (letter == 'c')
			o.device = optarg;
		else if (letter == 'l')
			o.label = optarg;
		else if (letter == '?' || (letter == '-' && !option_long(&o, argv[0], optarg)))
			valid = false;
	}
	*ret = o;
	return valid;
}

/* The output of -h is that of CMAN's mkqdisk, so only --help describes the options. */
static const char options_help[] =
	"\n"
	"Label a shared block device, or a file on an NFS share, as a quorum disk.\n"
	"\n"
	"  -c DEVICE     the device or file to label\n"
	"  -l LABEL      the label by which the nodes find it\n"
	"  -y            do not ask for confirmation\n"
	"  --overwrite   with -y, destroy the contents of a device that is not blank\n"
	"  --force       label the device even if it is in use\n"
	"  --dry-run     only run the safety checks\n"
	"  -L            list all quorum disks\n"
	"  -f LABEL      list the quorum disks with this label\n"
	"  -d            also print the UUID of each listed disk\n"
	"  --candidates  list the block devices that could become a quorum disk\n"
	"\n"
	"See mkqdisk(8).\n";

static int run(int argc, char **argv)
{
	static const char usage[] = "usage: mkqdisk -L | -f <label> | -c <device> -l <label>";
	struct mk_options o;
	const bool valid = options_parse(argc, argv, &o);

	if (valid && (o.help || o.long_help)) {
		printf("%s [-d]\n%s", usage, o.long_help ? options_help : "");
		return 0;
	}
	if (!valid || (!o.list && !o.find && !o.candidates && !o.device && !o.label)) {
		printf("%s\n", usage);
		return 1;
	}
	for (int i = optind; i < argc; i++)
		mk_warn("ignoring unexpected argument '%s'", argv[i]);
	o.roots.partitions = getenv("QDISK_PARTITIONS");
	if (o.candidates)
		return mk_candidates(&o);
	if (o.list || o.find)
		return mk_list(&o);
	if (!o.device || !o.label) {
		printf("Both a device and a label are required\n");
		return 1;
	}
	return mk_label(&o);
}

int main(int argc, char **argv)
{
	int code;

	(void)setvbuf(stdout, NULL, _IOLBF, 0); /* keep stdout and stderr in order */
	printf("mkqdisk v%s\n\n", QD_VERSION);
	code = run(argc, argv);
	if ((fflush(stdout) == EOF || ferror(stdout)) && code == 0)
		return mk_warn("cannot write to standard output: %m");
	return code;
}
