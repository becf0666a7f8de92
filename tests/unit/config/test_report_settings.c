/* SPDX-License-Identifier: BSD-3-Clause */
/* A support report must show the quorum disk's settings, and not remove them like secrets. */
#include <stdio.h>
#include <string.h>

#include "../test.h"
#include "io/config/internal.h"
#include "tools/redact/redact.h"

static void assert_allowed(struct pattern *allowed, const char *name)
{
	if (!pattern_matches(allowed, name))
		fail_msg("a report would hide %s; mark it as PUBLIC in the table of settings",
			 name);
}

/* The key of corosync.conf is the name between `prefix` and `suffix`. Both are NULL if there is no key. */
static void assert_settings_allowed(const char *element, const char *prefix, const char *suffix)
{
	char key[128];

	for_each_setting (r, element) {
		/* A command may contain a password. */
		if (r->kind == AS_UNUSED || strcmp(r->name, "program") == 0)
			continue;
		assert_allowed(&allowed_attributes, r->name);
		if (!prefix)
			continue;
		(void)snprintf(key, sizeof(key), "%s%s%s", prefix, r->name, suffix);
		assert_allowed(&allowed_keys, key);
	}
}

CASE(report_shows_every_setting_of_the_quorum_disk, NULL,
     assert_settings_allowed("quorumd", "quorum.device.qdisk.", ""))
CASE(report_shows_every_setting_of_a_heuristic_but_its_command, NULL,
     assert_settings_allowed("heuristic", "quorum.device.heuristics.", "_name"))
CASE(report_shows_every_setting_of_the_fence_daemon, NULL,
     assert_settings_allowed("fence_daemon", NULL, NULL))
