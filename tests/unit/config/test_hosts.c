/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/io/config/hosts.c, which finds node names that /etc/hosts maps to loopback. */
#include "io/config/hosts.h"

#include <string.h>

#include "../test.h"

static struct qd_config config = { .node_count = 2,
				   .node = { { .name = "n1" }, { .name = "n2" } } };

/*
 * Search this hosts file for the nodes n1 and n2. Return "NAME ADDRESS" for the loopback entry that
 * was found, or " " if there is none.
 */
static const char *found(const char *hosts)
{
	static char text[128];
	struct hosts_loopback l;
	FILE *f = fmemopen((char *)hosts, strlen(hosts), "r");

	assert_non_null(f);
	l = hosts_loopback(f, &config);
	(void)fclose(f);
	(void)snprintf(text, sizeof(text), "%.60s %s", l.name, l.address);
	return text;
}

CASE(loopback_entry_of_debian_installer_is_found, NULL,
     assert_string_equal(found("127.0.0.1\tlocalhost\n127.0.1.1\tn1.example n1\n10.0.0.1 n1\n"),
			 "n1 127.0.1.1"),
     assert_string_equal(found("10.0.0.2 n2\n::1 localhost N2\n"), "N2 ::1"))
CASE(correct_hosts_file_has_no_finding, NULL,
     assert_string_equal(found("127.0.0.1 localhost # n1\n#127.0.1.1 n1\n10.0.0.1 n1\n10.0.0.2 "
			       "n2\n127.0.0.1 n11\n"),
			 " "),
     assert_string_equal(hosts_loopback(NULL, &config).name, ""))
CASE(loopback_entry_is_allowed_in_single_node_cluster, NULL, config.node_count = 1,
     assert_string_equal(found("127.0.1.1 n1\n"), " "), config.node_count = 2)
CASE(loopback_entry_is_ignored_if_node_has_explicit_address, NULL, config.node[0].address = 1,
     assert_string_equal(found("127.0.1.1 n1\n"), " "), config.node[0].address = 0)
