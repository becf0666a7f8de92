/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reader for Pacemaker's configuration (the CIB), which is accepted in place of a cluster.conf.
 * Private to cib.c and cib_device.c.
 *
 * The result is a configuration that lists the nodes and their fence methods. The methods are the
 * agents that Pacemaker's fence_qdisk devices wrap with agent=; see fence_qdisk(8), "With an
 * agent". qdiskd runs such an agent before Pacemaker has noticed the failure. Pacemaker must later
 * choose the same device, which then joins qdiskd's operation; any other device would fence the
 * node a second time. If Pacemaker's choice depends on anything that this reader does not evaluate,
 * fencing of that node is therefore left to Pacemaker, and a notice gives the reason and the
 * remedy.
 */
#ifndef QD_CONFIG_CIB_H
#define QD_CONFIG_CIB_H

#include "internal.h"

/** State of the CIB reader. */
struct cib {
	struct clusterconf *cc;
	const struct clusterconf_element *top; /* <configuration> */
	struct qd_config_node *node;	       /* the node whose devices are being looked up */
};

/** A fence device: a <primitive> of class stonith. */
struct cib_device {
	const struct clusterconf_element *primitive,
		*template; /* the <template> that supplies its defaults, or NULL */
};

/** Pacemaker's spellings of the two boolean values. Case does not matter. */
#define CIB_TRUE  "true yes on y 1"
#define CIB_FALSE "false no off n 0"

/** Cluster properties, each with all the names that Pacemaker 2 and 3 accept for it. */
#define CIB_FENCING_ENABLED "stonith-enabled fencing-enabled"
#define CIB_FENCING_ACTION  "stonith-action fencing-action"
#define CIB_FENCING_TIMEOUT "stonith-timeout fencing-timeout"

/**
 * Look up a cluster property.
 *
 * @param names  the property's names, separated by spaces
 * @return the value, which belongs to the XML tree; "" if the property is not set; NULL if only
 *         Pacemaker can determine it, because of a rule, a reference or conflicting entries
 */
const char *cib_property(const struct cib *c, const char *names);

/**
 * Check whether any entry gives a cluster property one of these values, even under a rule.
 *
 * @param names, values  lists separated by spaces
 */
bool cib_property_may_be(const struct cib *c, const char *names, const char *values);

/**
 * Set ret->timeout_ms and ret->shortest_timeout_ms from the cluster properties and the device
 * parameters. A timeout that is longer than QD_MS_MAX, or is not understood, counts as QD_MS_MAX.
 */
void cib_timeouts_read(const struct cib *c, struct qd_cib *ret);

/** Return true if any entry gives priority-fencing-delay a value other than zero. */
bool cib_delayed_by_priority(const struct cib *c);

/**
 * Advance `d` to the next fence device whose target-role is not Stopped. Start with a zeroed `d`.
 *
 * @return false if there is none; another call then starts over
 */
bool cib_device_next(const struct cib *c, struct cib_device *d);

/** Return the device's resource ID, or "" if it has none. The string belongs to the XML tree. */
const char *cib_device_id(const struct cib_device *d);

/** Return the agent that a fence_qdisk device wraps, or NULL if this is not such a device. */
const char *cib_device_agent(const struct cib_device *d);

/**
 * Append the device to config->cib. Call this after all nodes have been read.
 *
 * @return false if the file was rejected because it has too many devices
 */
bool cib_device_record(const struct cib *c, const struct cib_device *d);

/**
 * Whether a device fences the node. CIB_FENCES_PERHAPS means that only Pacemaker can determine it:
 * it has to ask the agent, or the parameters use syntax that this reader does not implement.
 */
enum cib_fences { CIB_FENCES_NOT, CIB_FENCES, CIB_FENCES_PERHAPS };

/** Evaluate pcmk_host_list, pcmk_host_map and pcmk_host_check for the node with this name. */
enum cib_fences cib_device_fences(const struct cib_device *d, const char *node);

/** Why fencing is left to Pacemaker, and what would let qdiskd do it. Both strings are static. */
struct cib_reason {
	const char *text, *remedy;
};

/**
 * Check whether qdiskd can safely run this device for c->node ahead of Pacemaker.
 *
 * @return the reason why it cannot; its text is NULL if it can
 */
struct cib_reason cib_device_unusable_reason(const struct cib *c, const struct cib_device *d);

/** The reason's text if agent= does not name a fence agent. Compare by address. */
extern const char cib_invalid_agent[];

/**
 * Append the device to c->node's fence methods, with the parameters that Pacemaker would pass to
 * the agent. The device must have passed cib_device_unusable_reason(). Does nothing if the node already has
 * QD_METHODS_MAX methods.
 *
 * @return false if the file was rejected because the parameters are too large
 */
bool cib_device_add(const struct cib *c, const struct cib_device *d);

/**
 * Record the devices that only Pacemaker fences with, but that qdiskd asks for the node's status:
 * the node's probed_device and its unfence list. Call this last, because it uses what is left of
 * the text pool.
 */
void cib_status_devices_record(const struct cib *c);

#endif
