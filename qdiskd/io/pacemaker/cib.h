/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Hints from Pacemaker's configuration, the CIB.
 *
 * Only Pacemaker runs the fence devices in the CIB, and only Pacemaker evaluates its rules and
 * references. This reader extracts what Pacemaker's tools do not report: the nodes' names, the
 * fencing levels, and what kind of fencing each device provides. If a value depends on something
 * that it does not evaluate, it reports every value that may apply.
 *
 * Its time and memory grow linearly with the document. It uses libxml2 and the heap, so the daemon
 * calls it only in its helper program. cib_internal.h lists its files.
 */
#ifndef QD_PACEMAKER_CIB_H
#define QD_PACEMAKER_CIB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#include "cib_limit.h"
#include "cib_recovery.h"
#include "qd_config.h"

/** Pacemaker replaces this file by a rename on every change. It outlives a stopped Pacemaker. */
#define CIB_DIR	 "/var/lib/pacemaker/cib"
#define CIB_NAME "cib.xml"
#define CIB_FILE CIB_DIR "/" CIB_NAME

#define CIB_ADDRESSES_MAX 256u

/** The parameters of a fence device that delay it, and the cluster property that does. */
#define CIB_DEVICE_DELAYS  "pcmk_delay_base pcmk_delay_max delay"
#define CIB_PRIORITY_DELAY "priority-fencing-delay"

/** The prefix of the names under which add-disk saves the settings that it changes. */
#define CIB_SAVED "qdisk-saved-"

struct cib_tree;

/** A cluster node. The CIB keeps former nodes, so two entries may have the same ID. */
struct cib_node {
	uint32_t id; /* its node ID in corosync */
	qd_mask bit; /* stands for this entry in the `targets` of devices and levels */
	char name[QD_NODE_NAME_LEN];
};

/**
 * A fence device. Devices with target-role=Stopped are left out. If a parameter has several values,
 * for example under rules, a flag is true if it applies to any of them.
 */
struct cib_device {
	char id[QD_NODE_NAME_LEN];
	char agent[QD_NODE_NAME_LEN];	/* such as fence_ipmilan; "?" if the type is no agent */
	char address[QD_NODE_NAME_LEN]; /* its parameter ip or ipaddr; "" if it has none */
	qd_mask targets;		/* the nodes that it may fence */
	qd_mask listed_for;		/* the nodes that have it in one of their levels */
	bool type_is_path; /* `agent` is "?" because the type may lead to a program anywhere */
	bool isolates; /* it is storage fencing, whatever its metadata says; see fence_effect.h */
	bool delayed;  /* pcmk_delay_base, pcmk_delay_max or delay is not zero */
	bool aptpl;    /* it has the parameter aptpl */
	bool cycles;   /* with method=cycle, it may report a reboot while the node still runs */
	bool has_own_actions; /* a parameter replaces its reboot, off or on */
	bool proves_off; /* its agent has AGENT_KNOWS_POWER, and it has none of FENCE_LOOSE_OFF_KEYS */
	bool repeats_agent; /* an earlier device has the same agent */
	/* Pacemaker may restart services when a parameter of this device changes. In a cluster that
	 * uses unfencing, a change of any fence device makes it unfence again, and restart what runs
	 * on the unfenced nodes. It also restarts what is ordered after the device, or shares its
	 * parameters. */
	bool edit_restarts;
	uint32_t digest;	    /* of its parameters' names and values, in any order */
	uint32_t status_timeout_ms; /* pcmk_status_timeout, at most QD_MS_MAX; 0 if it is not set */
};

/** The highest index that Pacemaker accepts for a fencing level. */
#define CIB_LEVEL_INDEX_MAX 9u

/** A fencing level, which succeeds if all of its devices do. */
struct cib_level {
	qd_mask targets; /* the nodes for which Pacemaker may use this level */
	uint32_t
		selector; /* equal for the levels that have the same target, pattern or attribute */
	uint32_t index;	  /* Pacemaker tries the levels of a selector in this order */
	char *devices;	  /* resource IDs, separated by commas */
};

/** Pacemaker's no-quorum-policy. With rules, it is freeze only if it has no other value. */
enum cib_policy {
	CIB_POLICY_STOP, /* the default */
	CIB_POLICY_FREEZE,
	CIB_POLICY_OTHER, /* demote */
	CIB_POLICY_FENCE, /* or its older name, suicide */
	CIB_POLICY_IGNORE,
};

/**
 * The hints. Each flag is true if the property has the stated value anywhere in the CIB, even under
 * a rule. The structure is too large for the stack.
 */
struct cib {
	struct cib_tree *tree;	/* the document; see cib_internal.h */
	enum cib_limit exceeds; /* why the CIB was refused with -EFBIG; all else is zero then */
	bool has_configuration; /* the document has the element <configuration> */
	bool fencing_disabled;	/* stonith-enabled or fencing-enabled is false */
	bool maintenance_mode;
	bool no_startup_fencing; /* startup-fencing is false */
	bool action_off;	 /* stonith-action or fencing-action is "off" or "poweroff" */
	enum cib_policy policy;
	bool unfences;	      /* a resource provides or requires unfencing */
	bool has_dlm;	      /* a resource runs DLM or needs it, so the policy must be freeze */
	bool have_watchdog;   /* sbd is in use */
	bool watchdog_fences; /* sbd is in use, and stonith-watchdog-timeout is not zero */
	bool delayed_by_priority; /* priority-fencing-delay is not zero */
	/* The administrator prefers the node with the top priority: priority-fencing-delay or
	 * qdisk-saved-priority-fencing-delay is not zero. 'qdisk-tool add-disk' moves the first property
	 * to the second, which Pacemaker ignores. */
	bool compares_priorities;
	bool has_dates;	     /* a rule makes a property or a node's attribute depend on the time */
	bool defines_device; /* there is a fence device, even if it is disabled */
	bool has_health_agent; /* a clone runs ocf:qdisk:health, and is not disabled */
	bool has_health_rule; /* a location constraint tests for a missing and a red qdisk-health */
	uint32_t timeout_ms;  /* the longest fencing timeout, at most QD_MS_MAX; 0 if none */
	uint32_t shortest_timeout_ms; /* likewise, the shortest */
	uint32_t digest; /* changes when a device, its location or a level is changed */
	uint32_t node_count, device_count, level_count;
	struct cib_node node[QD_NODE_MAX];
	struct cib_device *device; /* `device_count` entries */
	struct cib_level *level;   /* `level_count` entries */
	qd_mask nodes_with_levels;
	/* The addresses of the services: the first CIB_ADDRESSES_MAX numeric values of the parameter
	 * ip of IPaddr and IPaddr2 resources. */
	uint32_t address_count;
	struct sockaddr_storage address[CIB_ADDRESSES_MAX];
};

/**
 * Parse a CIB.
 *
 * @param xml, size   the document, which need not be NUL-terminated
 * @param[out] ret    the caller releases it with cib_done(); after a failure it holds no memory
 * @param[out] error  on failure, one line of at most `error_size` bytes including the NUL
 * @return 0; -EFBIG if the CIB exceeds a limit in cib_limit.h; -EINVAL if it is malformed; -ENOMEM
 */
int cib_parse(const char *xml, size_t size, struct cib *ret, char *error, size_t error_size);

/** Read and parse a file. Return as cib_parse(), or the negative errno of a failed read. */
int cib_read(const char *path, struct cib *ret, char *error, size_t error_size);

/** Release the memory, and zero the structure. One that is all zero is accepted. */
void cib_done(struct cib *cib);

/** Convert a duration such as "90", "1.5s", "5 min" or "PT1M30S". False if it has another form. */
bool cib_duration_parse(const char *text, uint64_t *ret_ms);

/**
 * Return a duration, at most QD_MS_MAX, or 0 for "". A value that is not understood counts as the
 * longest, because a limit that is too short would prevent fencing.
 */
uint32_t cib_duration_ms(const char *text);

/**
 * Find Pacemaker's entry for a corosync node. If corosync.conf has no name for a node, Pacemaker
 * uses the node's host name, so the ID takes precedence over the name.
 *
 * @param id    the node ID; 0 if it is not known
 * @param name  the node's name or address in corosync.conf
 * @return the entry, which belongs to `cib`; NULL if there is none, or if several have the ID and
 *         none has the name
 */
const struct cib_node *cib_node_find(const struct cib *cib, uint32_t id, const char *name);

/** Copy the first ID of a list that is separated by commas, and advance the list. False at its end. */
bool cib_list_next(const char **list, char ret_id[QD_NODE_NAME_LEN]);

/** Return true if such a list contains the ID. */
bool cib_list_has(const char *list, const char *id);

/** Return true if the IDs name one resource. The fencer lists a cloned device "f" as "f:0" too. */
bool cib_same_resource(const char *id, const char *other);

/** Return the device with this resource ID, which may be that of a clone instance, or NULL. */
const struct cib_device *cib_device_find(const struct cib *cib, const char *id);

/** Return true if the device may fence the node. Any device may fence a `node` that is NULL. */
bool cib_device_targets(const struct cib_device *device, const struct cib_node *node);

/** Return true if the device may fence the node, and is in one of the node's levels if it has any. */
bool cib_device_is_used(const struct cib *cib, const struct cib_device *device,
			const struct cib_node *node);

/** Return true if any device may fence the node, or if Pacemaker may use a watchdog instead. */
bool cib_has_fencing(const struct cib *cib, const struct cib_node *node);

/** Return how long an operation against the node may take if it tries every device, and gives each at
 * least `base_ms`. `cib` and `node` may be NULL if they are unknown. */
uint64_t cib_operation_limit_ms(const struct cib *cib, const struct cib_node *node,
				uint32_t base_ms);

/** Return true if the device fences with SCSI reservation keys. */
bool cib_device_uses_keys(const struct cib_device *device);

/**
 * Return true if Pacemaker may fence the node through sbd or a watchdog. Both can report a success
 * for a node that keeps running because it still has quorum. A `node` of NULL means any node.
 */
bool cib_fencing_needs_quorum(const struct cib *cib, const struct cib_node *node);

/** Return true if a fencing is known to be able to succeed by only cutting off storage or network. */
bool cib_fencing_may_only_isolate(const struct cib *cib);

/** Return true if a device is known to leave a fenced node running, or to rely on its loss of quorum. */
bool cib_fencing_may_leave_running(const struct cib *cib);

/**
 * Decide whether another program may fence a lost node before the scheduler has seen the loss.
 * This takes linear time, and allocates nothing.
 *
 * @return CIB_RECOVERY_PLAIN only if the scheduler would fence that node too, and then plan the same
 *         actions for the resources. When in doubt, it returns a reason why it might not.
 */
enum cib_recovery cib_recovery_judge(const struct cib *cib);

#endif
