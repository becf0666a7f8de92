/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Comparison of a fence agent's metadata with the parameters that cluster.conf passes to it.
 *
 * An agent prints its parameters as XML when it is run with "-o metadata". It ignores unknown
 * parameters, and fails if a required one is missing. Without this check, such a mistake would only
 * be noticed when a node has to be fenced.
 */
#ifndef QD_CONFIG_AGENT_METADATA_H
#define QD_CONFIG_AGENT_METADATA_H

#include <stdbool.h>
#include <stddef.h>

#include "agent_args.h"

/** The script through which every fence agent is run. */
#define QDISK_AGENT "qdisk-run-agent"

/** Maximum number of parameters of one agent. */
#define CLUSTERCONF_PARAMETERS_MAX 256u
/** Buffer size for a parameter's name, option or default value, in bytes. */
#define CLUSTERCONF_WORD_LEN 64u
/** Buffer size for the names of all actions of one agent, in bytes. */
#define CLUSTERCONF_ACTIONS_LEN 512u

/** One <parameter> of the metadata. */
struct clusterconf_parameter {
	char name[CLUSTERCONF_WORD_LEN];
	char obsoletes[CLUSTERCONF_WORD_LEN]; /* the parameter's older name */
	char option[CLUSTERCONF_WORD_LEN];    /* command-line option; shared by synonyms */
	char value[CLUSTERCONF_WORD_LEN];     /* default value, truncated; "" if none */
	bool required, has_default, deprecated;
};

/** The metadata of one agent. The structure is large, and the caller allocates it. */
struct clusterconf_agent {
	unsigned count;			       /* number of entries in `parameter` */
	char actions[CLUSTERCONF_ACTIONS_LEN]; /* the actions that it lists, separated by spaces */
	bool has_on, has_reboot, has_status;   /* these are among them */
	bool on_target;			       /* one of its actions must run on the node itself */
	bool fabric_fencing; /* the node stays up and needs unfencing (automatic="1") */
	struct clusterconf_parameter parameter[CLUSTERCONF_PARAMETERS_MAX];
};

/**
 * Parse an agent's metadata. It may have a document type, which is not loaded, but it may not declare
 * entities. No other file is read.
 *
 * @return 0, -EBADMSG if the text is not well-formed agent metadata, or -E2BIG if it has too many
 *         parameters
 */
int clusterconf_agent(const char *xml, size_t size, struct clusterconf_agent *ret_agent);

/** Return true if the agent declares the parameter "action". */
bool clusterconf_agent_takes_action(const struct clusterconf_agent *agent);

/** Return true if the agent declares both the parameter "action" and this action. Any other agent may
 * fence when it gets the request, so this must hold for every query. */
bool clusterconf_agent_obeys(const struct clusterconf_agent *agent, const char *action);

/**
 * Return true if the metadata shows that the agent lacks the action with which a device would fence.
 *
 * @param args             the device's key=value lines
 * @param shares_method    its method has other devices, so that "off" replaces a reboot
 * @param[out] ret_action  the missing action, if true is returned
 */
bool clusterconf_agent_rejects(const struct clusterconf_agent *agent, const char *args,
			       bool shares_method, char ret_action[AGENT_ACTION_LEN]);

/** Return true if the agent has the old parameter "option" instead of "action". Such an agent would
 * take a request for its status as one for its default action, which is to fence. */
bool clusterconf_agent_ignores_action(const struct clusterconf_agent *agent);

/**
 * Call `missing` with the path of each program that the agent requires but that is not installed. A
 * distribution's package may not depend on them. Paths that `args` overrides are not checked.
 */
void clusterconf_agent_programs(const struct clusterconf_agent *agent, const char *args,
				void (*missing)(void *arg, const char *path), void *arg);

/** Types of finding: the agent does not know an attribute, or requires one that is not set. */
enum clusterconf_wrong { CLUSTERCONF_UNKNOWN_ATTRIBUTE, CLUSTERCONF_MISSING_ATTRIBUTE };

/**
 * Receives one finding.
 *
 * @param device  for an unknown attribute: true if it is in <device>, false if in <fencedevice>
 * @param other   for a missing attribute: its older name, or ""
 */
typedef void (*clusterconf_finding_fn)(void *arg, enum clusterconf_wrong kind, bool device,
				       const char *attribute, const char *other);

/**
 * Call `report` for each unknown or missing attribute. Values are not checked. Attributes that
 * CMAN's fenced supplied or interpreted itself are never reported as unknown.
 *
 * @param args  key=value lines, as in struct qd_fence_device
 */
void clusterconf_agent_check(const struct clusterconf_agent *agent, const char *args,
			     clusterconf_finding_fn report, void *arg);

#endif
