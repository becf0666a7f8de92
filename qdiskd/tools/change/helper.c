/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-setup-helper: main(), the table of commands, and a few small ones; see helper.h. */
#include "helper.h"

#include <errno.h>
#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "io/config/config.h"
#include "io/config/cycling.h"
#include "io/disk/discover.h"
#include "io/disk/kind.h"

/* ---- XML ---- */

static void xpath_nodes_print(const xmlNodeSet *nodes)
{
	for (int i = 0; nodes && i < nodes->nodeNr; i++) {
		xmlChar *text = xmlNodeGetContent(nodes->nodeTab[i]);

		puts(text ? (const char *)text : "");
		xmlFree(text);
	}
}

/*
 * FILE EXPRESSION: print the text of each XML node that matches, one per line. The parser's own
 * messages are suppressed, because they quote lines that may hold a password.
 */
static int xpath(char **args)
{
	const char *file = args[0], *expression = args[1];
	xmlDoc *doc =
		xmlReadFile(file, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	xmlXPathContext *context = doc ? xmlXPathNewContext(doc) : NULL;
	xmlXPathObject *result =
		context ? xmlXPathEval((const xmlChar *)expression, context) : NULL;

	if (!result)
		helper_fail("%s cannot be read as XML, or searched for %s", file, expression);
	xpath_nodes_print(result->nodesetval);
	xmlXPathFreeObject(result);
	xmlXPathFreeContext(context);
	xmlFreeDoc(doc);
	return 0;
}

/* ---- cluster.conf ---- */

static void name_print(void *arg, const char *name)
{
	(void)arg;
	puts(name);
}

/* FILE: print the names of the fence devices that reboot with method=cycle, one per line. */
static int cycling_devices_print(char **args)
{
	static struct qd_config config; /* large */
	char error[CONFIG_ERROR_LEN];

	if (config_load(args[0], &config, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	cycling_devices_visit(&config, name_print, NULL);
	return 0;
}

/* ---- The quorum disk ---- */

/* Probe the disk. Exit if it cannot be read, or is not a quorum disk. */
static void label_read(const char *disk, struct discover_probe *ret_probe)
{
	int rc = discover_probe(disk, ret_probe);

	if (rc == 0)
		rc = ret_probe->error;
	if (rc != 0)
		helper_fail("%s cannot be read: %s", disk, device_error(-rc));
	if (ret_probe->corruption != QD_CORRUPT_NONE)
		helper_fail("%s is not a quorum disk", disk);
}

/* DISK: print the UUID of the label. Fails without a message for CMAN's label, which has none. */
static int uuid_print(char **args)
{
	char text[DISCOVER_UUID_MAX];
	struct discover_probe probe;

	label_read(args[0], &probe);
	if (memcmp(probe.label.uuid, qd_no_uuid, QD_UUID_LEN) == 0)
		return 1;
	discover_uuid_text(probe.label.uuid, text);
	puts(text);
	return 0;
}

/* A disk also matches the UUID of a disk that it was labeled to replace. */
static bool label_has_uuid(const struct qd_label *label, const char *uuid)
{
	char text[DISCOVER_UUID_MAX];

	for (unsigned i = 0; i <= QD_REPLACES_MAX; i++) {
		discover_uuid_text(i == 0 ? label->uuid : label->replaces[i - 1], text);
		if (strcasecmp(text, uuid) == 0)
			return true;
	}
	return false;
}

/*
 * DISK LABEL UUID: succeed if DISK is the quorum disk with this label and UUID, each of which
 * may be empty, and qdiskd would accept this kind of device.
 */
static int is_configured(char **args)
{
	const char *disk = args[0], *label = args[1], *uuid = args[2];
	struct discover_probe probe;
	enum check_kind kind;

	label_read(disk, &probe);
	if ((label[0] && !discover_label_matches(probe.label.name, label)) ||
	    (uuid[0] && !label_has_uuid(&probe.label, uuid)))
		helper_fail("%s is another quorum disk", disk);
	kind = device_kind(probe.rdev);
	if (kind != CHECK_DISK)
		helper_fail("%s is %s; %s", disk, check_kind_problem(kind),
			    check_kind_remedy(kind));
	return 0;
}

/* FILE: succeed if the path is on a usable NFS mount. The file need not exist. */
static int file_check(char **args)
{
	const char *path = args[0];
	char reason[DISCOVER_REASON_MAX];
	struct discover_probe probe;
	const int rc = discover_probe(path, &probe);

	if (rc != 0)
		helper_fail("%s cannot be examined: %s", path, device_error(-rc));
	if (probe.error == 0)
		return 0;

	/* mkqdisk creates a missing file and extends an empty one. */
	if (probe.mount.verdict == NFS_USABLE && (probe.error == -ENOENT || probe.error == -ENOSPC))
		return 0;
	discover_probe_text(path, &probe, reason, sizeof(reason));
	helper_fail("%s", reason);
}

/* ---- The commands ---- */

static const struct {
	const char *name;
	int (*run)(char **args);
	int min_args, max_args;
} commands[] = {
	{ "get", helper_get, 2, 2 },
	{ "list", helper_list, 1, 1 },
	{ "nodes", helper_nodes, 1, 1 },
	{ "edit", helper_edit, 1, INT_MAX },
	{ "trial", helper_trial, 1, 1 },
	{ "is-setting", helper_is_setting, 1, 1 },
	{ "is-timing", helper_is_timing, 1, 1 },
	{ "fence-delay-max", helper_fence_delay_max, 0, 0 },
	{ "fence-delay-default", helper_fence_delay_default, 2, 2 },
	{ "timeouts", helper_timeouts, 1, 1 },
	{ "hold-time", helper_hold_time, 1, 1 },
	{ "check", helper_check, 1, 1 },
	{ "heuristics", helper_heuristics, 2, 2 },
	{ "loaded", helper_loaded, 1, 1 },
	{ "startup-options", helper_startup_options, 0, 0 },
	{ "device-counted", helper_device_counted, 0, INT_MAX },
	{ "device-absent", helper_device_absent, 0, 0 },
	{ "membership-complete", helper_membership_complete, 0, 0 },
	{ "xpath", xpath, 2, 2 },
	{ "cycling-devices", cycling_devices_print, 1, 1 },
	{ "power-fencing", helper_power_fencing, 2, INT_MAX },
	{ "cib-has", helper_cib_has, 2, 2 },
	{ "cib-list", helper_cib_list, 2, 3 },
	{ "cib-limits", helper_cib_limits, 1, 1 },
	{ "cib-edit", helper_cib_edit, 1, 1 },
	{ "seconds", helper_seconds, 1, 1 },
	{ "is-configured", is_configured, 3, 3 },
	{ "file-check", file_check, 1, 1 },
	{ "uuid", uuid_print, 1, 1 },
	{ "drill", helper_drill, 2, 2 },
	{ "methods-cut-power", helper_methods_cut_power, 1, 1 },
	{ "lock", helper_lock, 0, 0 },
};

int main(int argc, char **argv)
{
	for (size_t i = 0; argc > 1 && i < sizeof(commands) / sizeof(commands[0]); i++) {
		int status;

		if (strcmp(argv[1], commands[i].name) != 0 || argc - 2 < commands[i].min_args ||
		    argc - 2 > commands[i].max_args)
			continue;
		status = commands[i].run(argv + 2);
		if (fflush(stdout) != 0 || ferror(stdout))
			helper_fail("cannot write to standard output: %m");
		return status;
	}
	fputs("qdisk-setup-helper is internal; use qdisk-tool\n", stderr);
	return 2;
}
