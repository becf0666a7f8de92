/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of which agent attributes are masked in log messages. The first test uses the metadata of
 * the fence agents that are installed on this machine, and is skipped if there are none.
 */
#include "io/fence/session.h"

#include <regex.h>
#include <stdio.h>
#include <string.h>

#include "../test.h"

/* These agents have the widest variety of secrets. An agent that is missing prints nothing. */
static const char metadata[] =
	"for a in apc_snmp aws docker gce ibm_powervs ibm_vpc ipmilan mpath openstack; do\n"
	"fence_$a -o metadata </dev/null 2>/dev/null; done";

static bool is_masked(const char *name)
{
	char args[128], text[128];

	is_between(snprintf(args, sizeof(args), "%s=V4lue\n", name), 1, sizeof(args) - 1);
	fence_secret_mask(args, "said V4lue.", text, sizeof(text));
	if (strcmp(text, "said V4lue.") == 0)
		return false;
	assert_string_equal(text, "said ***.");
	return true;
}

/* Check every string parameter whose description mentions a password, a key or a similar secret. */
TEST(attributes_that_agents_call_secret_are_masked)
{
	char line[4096], name[64] = "";
	bool is_text = false;
	unsigned seen = 0;
	regex_t secret;
	FILE *agents = popen(metadata, "r"); /* NOLINT(cert-env33-c): a constant command */

	assert_non_null(agents);
	assert_int_equal(
		regcomp(&secret,
			"\\<(passw|passphrase|secret|(api|access|kg|client) key|token|community)",
			REG_EXTENDED | REG_ICASE | REG_NOSUB),
		0);
	while (fgets(line, sizeof(line), agents)) {
		if (sscanf(line, " <parameter name=\"%63[^\"]\"", name) == 1)
			is_text = false;
		is_text |= strstr(line, "<content type=\"string\"") != NULL;
		if (!is_text || !strstr(line, "<shortdesc") ||
		    regexec(&secret, line, 0, NULL, 0) != 0)
			continue;
		seen++;
		if (!is_masked(name))
			fail_msg("%s is shown, and is described as: %s", name, line);
	}
	regfree(&secret);
	(void)pclose(agents);
	if (!seen)
		SKIP("no fence agent is installed");
}

CASE(unknown_agent_attribute_is_masked, NULL, assert_true(is_masked("pin")),
     assert_true(is_masked("ipa")), assert_true(is_masked("apikey")),
     assert_true(is_masked("secret-key")))

TEST(known_harmless_attributes_are_not_masked)
{
	static const char *const names[] = { "action",	   "ip",	 "ipaddr",  "username",
					     "login",	   "plug",	 "port",    "nodename",
					     "power_wait", "power-wait", "lanplus", "zone" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_false(is_masked(names[i]));
}
