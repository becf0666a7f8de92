/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects settings of this host that interfere with fencing even though the fence agent responds.
 * See qdisk-setup(7), "Common fencing problems".
 */
#include "cmd_check.h"
#include "io/config/agent_args.h"
#include "io/config/cycling.h"
#include "io/config/known_agents.h"
#include "io/system/file.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

/* `names` is a space-separated list of agent names without the prefix "fence_". */
static bool is_agent(const char *text, const char *names)
{
	return strncmp(text, "fence_", 6) == 0 &&
	       qd_text_is_one_of(text + 6, strlen(text + 6), names);
}

/* Return true if the configuration's string pool contains one of these agents. */
static bool has_agent(const struct qd_config *c, const char *names)
{
	for (uint32_t at = 0; at < c->pool_used; at += (uint32_t)strlen(c->pool + at) + 1) {
		if (is_agent(c->pool + at, names))
			return true;
	}
	return false;
}

/* The same for cluster.conf and the CIB together. `cib` may be NULL. */
static bool uses_agent(const struct qd_config *c, const struct cib *cib, const char *names)
{
	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (is_agent(cib->device[i].agent, names))
			return true;
	}
	return has_agent(c, names);
}

bool tool_check_file_contains(const char *pattern, const char *text)
{
	char content[4096];
	glob_t files = { 0 };
	bool found = false;

	(void)glob(pattern, GLOB_BRACE, NULL, &files); /* an error leaves the list empty */
	for (size_t i = 0; i < files.gl_pathc; i++)
		found |= file_read(content, sizeof(content), "%s", files.gl_pathv[i]) &&
			 strstr(content, text);
	globfree(&files);
	return found;
}

/*
 * Return true for a fence_scsi device without the parameter aptpl. The parameters are lines of
 * key=value. The value is irrelevant, because the agent sets APTPL whenever the key is present.
 */
static bool scsi_lacks_aptpl(const struct qd_config *c, const struct qd_fence_device *device)
{
	const char *agent = qd_config_text(c, device->agent);
	const char *args = qd_config_text(c, device->args);
	char value[1];

	return agent_has_trait(agent, AGENT_NEEDS_APTPL) &&
	       !agent_args_get(args, "aptpl", value, sizeof(value));
}

/* Keys are registered by unfencing, so only the devices of cluster.conf that unfence matter. */
static bool has_volatile_scsi_keys(const struct qd_config *c, const struct cib *cib)
{
	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (is_agent(cib->device[i].agent, "scsi") && !cib->device[i].aptpl)
			return true;
	}
	for (uint32_t n = 0; n < c->node_count; n++) {
		for (uint32_t i = 0; i < c->node[n].unfence_count; i++) {
			if (scsi_lacks_aptpl(c, &c->node[n].unfence[i]))
				return true;
		}
	}
	return false;
}

static void cycling_device_report(void *report, const char *name)
{
	check_add_finding(
		report, QD_SEV_WARNING, "method-cycle", "set method=onoff for that device",
		"fence device %.64s has method=cycle, so it may report a reboot while the "
		"node still runs; a service could then run twice, mainly with "
		"no-quorum-policy=stop or without the quorum disk",
		name);
}

static void cycling_devices_check(const struct qd_config *c, const struct cib *cib,
				  struct check_report *report)
{
	unsigned count = 0;

	cycling_devices_visit(c, cycling_device_report, report);
	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (cib->device[i].cycles && count++ < TOOL_CHECK_DEVICES_NAMED)
			cycling_device_report(report, cib->device[i].id);
	}
	if (count > TOOL_CHECK_DEVICES_NAMED)
		check_add_finding(report, QD_SEV_WARNING, "method-cycle",
				  "set method=onoff for them",
				  "%u more fence devices have method=cycle",
				  count - TOOL_CHECK_DEVICES_NAMED);
}

void tool_check_fence_host(const struct qd_config *c, const struct cib *cib,
			   struct check_report *report)
{
	bool uses_bmc = uses_agent(
		c, cib, "ipmilan idrac ilo ilo2 ilo3 ilo4 ilo5 ilo_moonshot imm redfish");

	cycling_devices_check(c, cib, report);
	if (uses_bmc && tool_check_file_contains("/etc/systemd/logind.conf", "[Login]") &&
	    !tool_check_file_contains("/etc/systemd/logind.conf{,.d/*.conf}",
				      "\nHandlePowerKey=ignore"))
		check_add_finding(
			report, QD_SEV_WARNING, "power-key",
			"set HandlePowerKey=ignore in /etc/systemd/logind.conf",
			"systemd-logind handles the power button, so fencing through a BMC "
			"may start a slow, clean shutdown instead of powering this node off");
	if (uses_bmc && tool_check_file_contains("/sys/kernel/kexec_crash_loaded", "1") &&
	    !uses_agent(c, cib, "kdump"))
		check_add_finding(
			report, QD_SEV_WARNING, "crash-dump",
			"configure fence_kdump as the first fencing level or fence method",
			"kdump is enabled on this node, but power fencing would interrupt "
			"a crash dump");
	if (has_volatile_scsi_keys(c, cib))
		check_add_finding(
			report, QD_SEV_WARNING, "scsi-aptpl",
			"add aptpl=\"1\" to the fence device, and restart each node",
			"fence_scsi registers its keys without aptpl, so a restart of the storage drops them and fencing has no effect");
	if (getenv("https_proxy") &&
	    has_agent(c, "aliyun aws azure_arm gce ibm_vpc ibm_powervs openstack") &&
	    !tool_check_file_contains("/etc/qdisk/agents.env", "https_proxy="))
		check_add_finding(report, QD_SEV_WARNING, "proxy",
				  "add https_proxy=URL to /etc/qdisk/agents.env",
				  "https_proxy is set in your environment, but not for the fence "
				  "agents that qdiskd runs, so they may not reach the cloud API");
}
