/* SPDX-License-Identifier: BSD-3-Clause */
/* The list of fence agents. See known_agents.h. */
#include "known_agents.h"

#include <fnmatch.h>
#include <string.h>

/*
 * Beside each agent with AGENT_KNOWS_POWER is the answer that it turns into "off", in fence-agents 4.7
 * to 4.17. Their library fails for any state but "on" and "off", and calls several plugs off only if
 * each is. Read the agent's get_power_status() before you add one. These do not qualify:
 *
 *	fence_apc_snmp, fence_ipdu,	any answer but "on" is off, even "No Such Instance"
 *	fence_tripplite_snmp
 *	fence_aws			after 4.17, an instance that is still "stopping" may be off
 *	fence_cisco_ucs			an unknown state is off, and so is a blade with a "mismatch"
 *	fence_eaton_snmp		it asks only the first of several plugs
 *	fence_ilo*_ssh			any state but "enabled" is off
 *	fence_wti			a group is off unless a plug is "on", and any plug may name one
 */
static const struct {
	const char *pattern;
	unsigned traits;
} agents[] = {
	{ "external/ec2", AGENT_POWER_PLUGIN },
	{ "external/ipmi", AGENT_POWER_PLUGIN },
	{ "external/libvirt", AGENT_POWER_PLUGIN },
	{ "external/sbd", AGENT_NEEDS_QUORUM_LOSS },
	{ "external/vcenter", AGENT_POWER_PLUGIN },
	{ "fence_aliyun", AGENT_KNOWS_POWER }, /* only "Stopped" */
	{ "fence_apc", AGENT_KNOWS_POWER },    /* the outlet's own ON or OFF */
	{ "fence_aws_vpc_net", AGENT_CUTS_NETWORK },
	{ "fence_azure_arm", AGENT_KNOWS_POWER },   /* only "stopped" and "deallocated" */
	{ "fence_bladecenter", AGENT_KNOWS_POWER }, /* the blade's own "Off" */
	{ "fence_brocade", AGENT_DISABLES_PORT },
	{ "fence_cisco_mds", AGENT_DISABLES_PORT },
	{ "fence_compute", AGENT_CANNOT_RACE },
	{ "fence_drac5", AGENT_KNOWS_POWER }, /* only "OFF", not "Powering OFF" */
	{ "fence_dummy", AGENT_CANNOT_RACE },
	{ "fence_evacuate", AGENT_NO_EFFECT },
	{ "fence_gce", AGENT_CYCLES_BY_DESIGN | AGENT_KNOWS_POWER }, /* only "TERMINATED" */
	{ "fence_heuristics_*",
	  AGENT_CONDITION | AGENT_NO_EFFECT | AGENT_CANNOT_RACE | AGENT_CYCLES_BY_DESIGN },
	{ "fence_hpblade", AGENT_KNOWS_POWER }, /* only "Off", or a partition's "DOWN" */
	{ "fence_idrac", AGENT_KNOWS_POWER },	/* is fence_ipmilan */
	{ "fence_ifmib", AGENT_DISABLES_PORT },
	{ "fence_ilo", AGENT_KNOWS_POWER },	    /* only HOST_POWER="OFF" */
	{ "fence_ilo[2-5]", AGENT_KNOWS_POWER },    /* 2 is fence_ilo, the rest fence_ipmilan */
	{ "fence_imm", AGENT_KNOWS_POWER },	    /* is fence_ipmilan */
	{ "fence_ipmilan", AGENT_KNOWS_POWER },	    /* only "Chassis Power is off" */
	{ "fence_ipmilanplus", AGENT_KNOWS_POWER }, /* is fence_ipmilan */
	{ "fence_kdump",
	  AGENT_NEEDS_CRASH | AGENT_STOPS_WITHOUT_STATUS | AGENT_INDIRECT | AGENT_CANNOT_RACE },
	{ "fence_mpath", AGENT_USES_KEYS },
	{ "fence_ovh", AGENT_STOPS_WITHOUT_STATUS },
	{ "fence_qdisk", AGENT_NEEDS_QDISKD | AGENT_INDIRECT | AGENT_CANNOT_RACE },
	{ "fence_raritan", AGENT_KNOWS_POWER }, /* only "powerState is 2" */
	{ "fence_rcd_serial", AGENT_STOPS_WITHOUT_STATUS | AGENT_CYCLES_BY_DESIGN },
	{ "fence_redfish", AGENT_KNOWS_POWER }, /* only "Off", not "PoweringOff" */
	{ "fence_sanbox2", AGENT_DISABLES_PORT },
	{ "fence_sbd", AGENT_NEEDS_QUORUM_LOSS | AGENT_INDIRECT | AGENT_CYCLES_BY_DESIGN },
	{ "fence_scsi", AGENT_USES_KEYS | AGENT_NEEDS_APTPL | AGENT_ASKS_COROSYNC },
	{ "fence_watchdog", AGENT_WATCHDOG | AGENT_NEEDS_QUORUM_LOSS | AGENT_STOPS_WITHOUT_STATUS |
				    AGENT_INDIRECT | AGENT_CANNOT_RACE },
	{ "null", AGENT_CANNOT_RACE },
	{ "suicide", AGENT_CANNOT_RACE },
};

bool agent_has_trait(const char *agent, enum agent_trait trait)
{
	for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
		/* The directory is a part of the name only for a Linux-HA plugin. */
		const char *name = strchr(agents[i].pattern, '/') ? agent : basename(agent);

		if (fnmatch(agents[i].pattern, name, FNM_CASEFOLD) == 0)
			return agents[i].traits & (unsigned)trait;
	}
	return false;
}
