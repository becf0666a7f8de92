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

#include "disk/discover.h"
#include "disk/kind.h"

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

/* ---- The quorum disk ---- */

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
 * DISK CLUSTER LABEL UUID: succeed if DISK is the quorum disk with this label and UUID, each of which
 * may be empty, and qdiskd would accept this kind of device.
 */
static int is_configured(char **args)
{
	const char *disk = args[0], *cluster = args[1], *label = args[2], *uuid = args[3];
	struct discover_probe probe;
	enum check_kind kind;
	int rc;

	rc = discover_probe(disk, &probe);
	if (rc == 0)
		rc = probe.error;
	if (rc != 0)
		helper_fail("%s cannot be read: %s", disk, device_error(-rc));
	if (probe.corruption != QD_CORRUPT_NONE)
		helper_fail("%s is not a quorum disk", disk);
	if ((label[0] && !discover_label_matches(probe.label.name, label)) ||
	    (uuid[0] && !label_has_uuid(&probe.label, uuid)))
		helper_fail("%s is not the quorum disk of cluster %s", disk, cluster);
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
	{ "timeouts", helper_timeouts, 1, 1 },
	{ "check", helper_check, 1, 1 },
	{ "heuristics", helper_heuristics, 2, 2 },
	{ "loaded", helper_loaded, 1, 1 },
	{ "startup-options", helper_startup_options, 0, 0 },
	{ "device-counted", helper_device_counted, 0, INT_MAX },
	{ "device-absent", helper_device_absent, 0, 0 },
	{ "xpath", xpath, 2, 2 },
	{ "agent-kind", helper_agent_kind, 1, 1 },
	{ "agent-test", helper_agent_test, 1, 1 },
	{ "primitive", helper_primitive, 2, 2 },
	{ "power-fencing", helper_power_fencing, 2, INT_MAX },
	{ "is-configured", is_configured, 4, 4 },
	{ "file-check", file_check, 1, 1 },
	{ "uuid", helper_uuid, 1, 1 },
	{ "bundle-put", helper_bundle_put, 1, 2 },
	{ "bundle-get", helper_bundle_get, 1, 2 },
	{ "bundle-wipe", helper_bundle_wipe, 1, 1 },
	{ "relay-serve", helper_relay_serve, 0, 0 },
	{ "relay-call", helper_relay_call, 2, 2 },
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
