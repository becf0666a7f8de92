/* Reading Pacemaker's configuration, the CIB, where a cluster.conf is expected. Private to cib.c
 * and cib_device.c.
 *
 * It becomes a configuration with nodes and fence methods only: the agents that Pacemaker's devices
 * fence_qdisk name with agent= (fence_qdisk(8), "With an agent"). qdiskd runs such an agent before
 * Pacemaker knows of the death. Later Pacemaker must choose the same device, which joins: any other
 * one would shoot the node again. So a choice that depends on more than is read here is left to
 * Pacemaker, and a notice tells why, and the way out. */
#ifndef CIB_H
#define CIB_H

#include "parts.h"

struct cib {
	struct clusterconf *cc;
	const struct clusterconf_element *top; /* <configuration> */
	struct qd_config_node *node;	       /* whose devices are sought */
};

struct cib_device {
	const struct clusterconf_element *primitive,
		*template; /* has what that does not say; or NULL */
};

/* Pacemaker's spellings of the two boolean values. Case does not matter. */
#define CIB_TRUE  "true yes on y 1"
#define CIB_FALSE "false no off n 0"

/* Cluster properties, each with all the names that Pacemaker 2 and 3 accept for it. */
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

/* Go to the next fence device that is not switched off; begin with one that is all NULL. False:
 * there is none. */
bool cib_device_next(const struct cib *c, struct cib_device *d);

const char *cib_device_id(const struct cib_device *d);

/* The agent that a device fence_qdisk carries. NULL: none, or another device. */
const char *cib_device_agent(const struct cib_device *d);

/**
 * Append the device to config->cib. Call this after all nodes have been read.
 *
 * @return false if the file was rejected because it has too many devices
 */
bool cib_device_record(const struct cib *c, const struct cib_device *d);

/* Whether a device fences the node. CIB_FENCES_PERHAPS means that only Pacemaker can tell: it has
 * to ask the agent, or the host list or map uses syntax that this reader does not implement. */
enum cib_fences { CIB_FENCES_NOT, CIB_FENCES, CIB_FENCES_PERHAPS };
enum cib_fences cib_device_fences(const struct cib_device *d, const char *node);

/* Why qdiskd may not choose this device for the node, with the way out. NULL: it may. */
const char *cib_device_refuse(const struct cib *c, const struct cib_device *d);

/** The result of cib_device_refuse() if agent= does not name a fence agent. Compare by address. */
extern const char cib_invalid_agent[];

/* Add the device to the node's methods, with what Pacemaker would tell the agent. False: the file
 * is refused. */
bool cib_device_add(const struct cib *c, const struct cib_device *d);

/* Set the node's probed_device. Call this last, because it uses what is left of the text pool. */
void cib_probed_device_choose(const struct cib *c);

#endif
