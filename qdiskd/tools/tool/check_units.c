/* SPDX-License-Identifier: BSD-3-Clause */
/* Checks the order in which systemd stops services, for `qdisk-tool check`. */
#include "cmd_check.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/system/command_output.h"
#include "io/system/libexec.h"
#include "io/system/time_limit.h"

/* The properties of one unit. The strings are allocated, or NULL if systemctl omitted them. */
struct unit {
	char *id;
	char *after; /* the units after which it starts, separated by spaces */
	bool loaded, active;
};

static void unit_clear(struct unit *unit)
{
	free(unit->id);
	free(unit->after);
	*unit = (struct unit){ .id = NULL };
}

static void unit_property_set(struct unit *unit, const char *name, const char *value)
{
	if (strcmp(name, "Id") == 0 && !unit->id)
		unit->id = strdup(value);
	else if (strcmp(name, "After") == 0 && !unit->after)
		unit->after = strdup(value);
	else if (strcmp(name, "LoadState") == 0)
		unit->loaded = strcmp(value, "loaded") == 0;
	else if (strcmp(name, "ActiveState") == 0)
		unit->active = strcmp(value, "active") == 0;
}

/*
 * Replace `unit` with the next one in the output of "systemctl show", which is a paragraph of
 * NAME=VALUE lines for each unit. Returns false if there is none.
 */
static bool unit_read(FILE *in, struct unit *unit)
{
	char *line = NULL;
	size_t size = 0;

	unit_clear(unit);
	while (getline(&line, &size, in) > 1) {
		char *value = line;
		const char *name = strsep(&value, "=");

		if (value)
			unit_property_set(unit, name, strsep(&value, "\n"));
	}
	free(line);
	return unit->id;
}

/*
 * Report each active storage service that is missing from the After= list of qdiskd.service, which
 * is the first unit in `in`. systemd stops units in reverse order, so only the services in that
 * list are sure to outlast qdiskd.
 */
static void unit_order_check(FILE *in, struct check_report *report)
{
	struct unit qdiskd = { .id = NULL }, storage = { .id = NULL };
	const bool installed = unit_read(in, &qdiskd) && qdiskd.loaded;
	const char *after = qdiskd.after ? qdiskd.after : "";

	while (installed && unit_read(in, &storage)) {
		if (storage.active && !qd_text_is_one_of(storage.id, strlen(storage.id), after))
			check_add_finding(
				report, QD_SEV_ERROR, "disk-order",
				"run 'systemctl edit qdiskd', and add that service to After= in "
				"the [Unit] section",
				"qdiskd.service lacks After=%s, so a shutdown may disconnect the "
				"quorum disk before this node has left the cluster",
				storage.id);
	}
	unit_clear(&qdiskd);
	unit_clear(&storage);
}

void tool_check_units(struct check_report *report)
{
	char limit[QD_PATH_LEN];
	const char *const argv[] = { limit,
				     "systemctl",
				     "show",
				     "--property=Id,LoadState,ActiveState,After",
				     "qdiskd.service",
				     "iscsi.service",
				     "iscsid.service",
				     "open-iscsi.service",
				     "iscsi-shutdown.service",
				     "multipathd.service",
				     "blk-availability.service",
				     "fcoe.service",
				     "rbdmap.service",
				     "nvmf-autoconnect.service",
				     NULL };
	struct command_pipe systemctl;

	if (access("/run/systemd/system", F_OK) != 0 || !libexec_path(TIME_LIMIT_PROGRAM, limit))
		return;
	if (command_pipe_open(argv[0], argv, COMMAND_READ, &systemctl) == 0) {
		unit_order_check(systemctl.stream, report);
		(void)command_pipe_close(&systemctl);
	}
	if ((access("/usr/sbin/pcs", F_OK) == 0 || access("/usr/bin/pcs", F_OK) == 0) &&
	    access(QD_SBINDIR "/qdisk-pcs", F_OK) != 0)
		check_add_finding(
			report, QD_SEV_WARNING, "pcs-package", "install the package qdisk-pcs",
			"pcs is installed without qdisk-pcs, so it cannot stop or start a "
			"node that has a quorum disk");
}
