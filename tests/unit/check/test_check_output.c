/* SPDX-License-Identifier: BSD-3-Clause */
/* Compares the whole output of `qdisk-tool check` for a good and a bad configuration. */
#include "../expected.h"
#include "check_fixture.h"

static const char bad_inside[] = "<cman two_node=\"1\"/><totem token=\"9000\"/>" NODES(
	"") "<quorumd label=\"l\" interval=\"1\" tko=\"10\" votes=\"2\" device=\"/dev/md0\" reboot=\"0\">"
	    "<heuristic program=\"ping -c1 -t1 192.0.2.1\" interval=\"3\" tko=\"4\"/></quorumd>";

static void gather_bad(void)
{
	gather(bad_inside);
	inputs.disk.kind = CHECK_MD;
	inputs.pacemaker = inputs.stonith_off = true;
}

enum format { PLAIN, VERBOSE, JSON };

static void show(enum format format)
{
	(void)snprintf(config.file, sizeof(config.file), "/etc/cluster/cluster.conf");
	check_configuration(&inputs, &report);
	/* Remove the temporary file's path, which varies between runs. */
	for (unsigned i = 0; i < report.count; i++) {
		char *at = strstr(report.finding[i].text, conf_path);

		if (at)
			(void)memmove(at, at + strlen(conf_path),
				      strlen(at + strlen(conf_path)) + 1);
	}
	if (format == JSON)
		tool_check_json(&inputs, &report, output());
	else
		tool_check_show(&inputs, &report, format == VERBOSE, output());
	output_is_expected("check.txt");
}

CASE(good_configuration_is_shown_with_its_timeouts, good, show(VERBOSE))

CASE(good_configuration_is_shown_as_json, good, show(JSON))

CASE(bad_configuration_is_shown_with_remedies, gather_bad, show(PLAIN))

CASE(bad_configuration_is_shown_as_json, gather_bad, show(JSON))

TEST(timeouts_are_shown_for_a_node_that_is_never_evicted, good)
{
	params.waits_for_corosync = !params.waits_for_corosync;
	params.path_timeout_ms = UINT64_MAX;
	show(VERBOSE);
}
