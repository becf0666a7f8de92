/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A valid configuration with nodes, fence devices, logging and a heuristic, for the tests of how
 * the daemon receives and validates a struct qd_config.
 */
#ifndef TEST_CONFIG_CONFIG_FIXTURE_H
#define TEST_CONFIG_CONFIG_FIXTURE_H

#include "io/config/config.h"
#include "clusterconf_fixture.h"

static const char good[] =
	"<cluster name=\"c\" config_version=\"7\">\n<clusternodes><clusternode name=\"a\" nodeid=\"1\">"
	"<altname name=\"a1\"/>"
	"<fence><method name=\"m\"><device name=\"d\" port=\"1\"/></method></fence>"
	"<unfence><device name=\"d\"/></unfence></clusternode>"
	"<clusternode name=\"b\" nodeid=\"2\"/></clusternodes><fencedevices><fencedevice name=\"d\" "
	"agent=\"f\"/></fencedevices><logging><logging_daemon name=\"corosync\" subsys=\"s\"/></logging><quorumd label=\"l\" log_level=\"7\"><heuristic program=\"true\"/>"
	"</quorumd></cluster>";

static struct qd_config parsed; /* the result of parsing `good` */

/* Write `good` to conf_path and parse it into `parsed`. */
static inline void good_parse(void)
{
	write_bytes(good, sizeof(good) - 1);
	assert_int_equal(clusterconf_parse(conf_path, &parsed, error, sizeof(error)), 0);
}

#endif
