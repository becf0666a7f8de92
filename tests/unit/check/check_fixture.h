/* SPDX-License-Identifier: BSD-3-Clause */
/* Builds the inputs that `qdisk-tool check` would gather for a given cluster.conf. */
#ifndef TEST_CHECK_CHECK_FIXTURE_H
#define TEST_CHECK_CHECK_FIXTURE_H

#include "../config/clusterconf_fixture.h"
#include "tools/tool/cmd_check.h"

static struct qd_cs_config corosync;
static struct qd_params params;
static struct qd_findings param_findings;
static struct check_inputs inputs;
static struct check_report report;

#define FENCED(name) \
	"<fence><method name=\"1\"><device name=\"d\" port=\"" name "\"/></method></fence>"
#define NODE(name, id, more) \
	"<clusternode name=\"" name "\" nodeid=\"" id "\" " more ">" FENCED(name) "</clusternode>"
#define NODES(more)                                  \
	"<clusternodes>" NODE("n1", "1", more) NODE( \
		"n2", "2",                           \
		"") "</clusternodes>"                \
		    "<fencedevices><fencedevice name=\"d\" agent=\"fence_x\"/></fencedevices>"
#define PING "<heuristic program=\"/bin/ping -c1 -w1 192.0.2.1\" interval=\"2\" tko=\"4\"/>"
#define QUORUMD(attributes, inside)                                                         \
	"<quorumd label=\"l\" interval=\"1\" tko=\"10\" votes=\"1\" " attributes ">" inside \
	"</quorumd>"

/*
 * Parse a cluster.conf with `inside` as the content of its <cluster> element, and validate it
 * without a running corosync. The quorum disk has no problems.
 */
static inline void gather(const char *inside)
{
	assert_int_equal(parse_inside(inside), 0);
	memset(&corosync, 0, sizeof(corosync));
	(void)qd_params_resolve(&config, &corosync, &params, &param_findings);
	inputs = (struct check_inputs){ .config = &config,
					.corosync = &corosync,
					.params = &params,
					.findings = &param_findings };
	inputs.disk.known = true;
	inputs.disk.label.has_ext = true;
	inputs.disk.label.capacity = 64;
	(void)snprintf(inputs.disk.path, sizeof(inputs.disk.path), "/dev/mapper/l");
	(void)snprintf(inputs.disk.scheduler, sizeof(inputs.disk.scheduler), "none");
}

static inline void good(void)
{
	gather("<totem token=\"21000\"/>" NODES("") QUORUMD("watchdog=\"/dev/watchdog\"", PING));
}

#endif
