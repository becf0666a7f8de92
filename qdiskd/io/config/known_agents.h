/* SPDX-License-Identifier: BSD-3-Clause */
/* What is known about a fence agent from its name alone. No other file has a list of agents. */
#ifndef QD_CONFIG_KNOWN_AGENTS_H
#define QD_CONFIG_KNOWN_AGENTS_H

#include <stdbool.h>

/** The traits of fence agents. An agent may have several. */
enum agent_trait {
	/* It fences with SCSI reservation keys. */
	AGENT_USES_KEYS = 1 << 0,
	/* Its keys survive a restart of the storage only with the parameter aptpl. */
	AGENT_NEEDS_APTPL = 1 << 1,
	/* It disables a port of a switch. */
	AGENT_DISABLES_PORT = 1 << 2,
	/* It controls the power, but is a Linux-HA plugin, which cannot be asked what it does. */
	AGENT_POWER_PLUGIN = 1 << 3,
	/* It stops the node, or proves that its kernel has crashed, but has no status action. */
	AGENT_STOPS_WITHOUT_STATUS = 1 << 4,
	/* It depends on shared storage or on the cooperation of the node. */
	AGENT_INDIRECT = 1 << 5,
	/* It can report a success for a node that keeps running because it still has quorum. */
	AGENT_NEEDS_QUORUM_LOSS = 1 << 6,
	/* It only listens for a crashed node, and fails for any other. */
	AGENT_NEEDS_CRASH = 1 << 7,
	/* It stands for the node's own watchdog, which cannot be queried. */
	AGENT_WATCHDOG = 1 << 8,
	/* It passes the request on to qdiskd, which uses the fence methods in cluster.conf. */
	AGENT_NEEDS_QDISKD = 1 << 9,
	/* It only checks a condition for the other devices of its level. */
	AGENT_CONDITION = 1 << 10,
	/* It claims to reboot, but its success says nothing about the node. */
	AGENT_NO_EFFECT = 1 << 11,
	/* It cannot decide the fence race of a pair that has two_node and no quorum disk. */
	AGENT_CANNOT_RACE = 1 << 12,
	/* Unless it has the parameter "key", it runs corosync-cmapctl. */
	AGENT_ASKS_COROSYNC = 1 << 13,
	/* method=cycle is its normal way to work, and no shortcut that skips the wait for "off". */
	AGENT_CYCLES_BY_DESIGN = 1 << 14,
	/* It cuts the node off from the network, although its metadata is that of a power agent. If it
	 * is told to stop the node too, it does not wait until the node is off. */
	AGENT_CUTS_NETWORK = 1 << 15,
	/* Its status is that of the machine wherever it runs, because it asks a BMC, a PDU or a cloud,
	 * and it never says "off" for a state that is unknown or in transition. An agent for a single
	 * hypervisor reports a guest that has migrated as off, and VMware's agents one that is suspended. */
	AGENT_KNOWS_POWER = 1 << 16,
	/* It leaves the node running, in any of these ways. */
	AGENT_ISOLATES = AGENT_USES_KEYS | AGENT_DISABLES_PORT | AGENT_CUTS_NETWORK,
};

/** Return true if the agent, given by its name or its path, is known to have the trait. */
bool agent_has_trait(const char *agent, enum agent_trait trait);

#endif
