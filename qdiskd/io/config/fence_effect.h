/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The definition of power fencing, for cluster.conf and the CIB alike; see doc/protocol.txt,
 * "Fencing". Any sign that the node may keep running outweighs the signs that it stops.
 */
#ifndef QD_CONFIG_FENCE_EFFECT_H
#define QD_CONFIG_FENCE_EFFECT_H

#include "agent_metadata.h"

/** The parameter with which fence_azure_arm cuts only the network, in both spellings. The agent looks only
 * whether it is present, so even "false" turns it on. */
#define FENCE_NETWORK_KEYS "network_fencing network-fencing"

/** The parameters with which an agent reports "off" for a machine that it cannot find, or that is only
 * cut off, in every spelling. Their values do not matter either. */
#define FENCE_LOOSE_OFF_KEYS \
	"missing_as_off missing-as-off missing_as-off missing-as_off " FENCE_NETWORK_KEYS

/** What a successful "off" or "reboot" by an agent does to the node. */
enum fence_effect {
	FENCE_EFFECT_UNKNOWN, /* the agent's metadata does not say */
	FENCE_EFFECT_NONE,    /* the agent only checks a condition for the devices after it */
	FENCE_EFFECT_STORAGE, /* the node loses access to shared storage, and may keep running */
	FENCE_EFFECT_POWER,   /* the node stops running */
};

/**
 * Determine the effect of a fence device.
 *
 * @param agent     the name or the path of its agent
 * @param isolates  the device is configured to unfence the node, or to cut only its network
 * @param metadata  that of the agent, or NULL if it has not been asked. Metadata can then still turn
 *                  FENCE_EFFECT_UNKNOWN into either kind of fencing, but FENCE_EFFECT_STORAGE is final.
 */
enum fence_effect fence_effect_of(const char *agent, bool isolates,
				  const struct clusterconf_agent *metadata);

/** Return true if the key=value lines of a device in cluster.conf make it cut only the network. */
bool fence_args_cut_network(const char *args);

/** Return true if the node has this very device under <unfence> too. `node` may be NULL. */
bool fence_device_unfences(const struct qd_config *config, const struct qd_config_node *node,
			   const char *agent, const char *args);

#endif
