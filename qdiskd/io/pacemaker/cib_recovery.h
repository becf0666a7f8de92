/* SPDX-License-Identifier: BSD-3-Clause */
/* Whether Pacemaker recovers a lost node's services in the same way if another program has fenced it.
 * This header needs no library, so the daemon can name the reasons too. */
#ifndef QD_PACEMAKER_CIB_RECOVERY_H
#define QD_PACEMAKER_CIB_RECOVERY_H

/**
 * CIB_RECOVERY_PLAIN if it does. Any other value is a reason to leave the fencing to the scheduler.
 * If several apply, the highest is reported, so those that tend to be temporary come first.
 */
enum cib_recovery {
	CIB_RECOVERY_UNKNOWN, /* the CIB could not be read, or not be understood */
	CIB_RECOVERY_PLAIN,
	CIB_RECOVERY_NO_RESOURCES,
	CIB_RECOVERY_NO_FENCING,
	CIB_RECOVERY_UNMANAGED,
	CIB_RECOVERY_MAINTENANCE,
	CIB_RECOVERY_SHUTDOWN_LOCK,
	CIB_RECOVERY_PLACEMENT,
	CIB_RECOVERY_NOT_CRITICAL,
	CIB_RECOVERY_ORDERED_STOP,
	CIB_RECOVERY_STARTS_EARLY,
	CIB_RECOVERY_BLOCKS,
	CIB_RECOVERY_NOTIFY,
	CIB_RECOVERY_PROMOTABLE,
	CIB_RECOVERY_REMOTE,
};

/** The highest value of enum cib_recovery. */
#define CIB_RECOVERY_LAST CIB_RECOVERY_REMOTE

/** Return a static clause that states the reason, such as "a clone is promotable". */
static inline const char *cib_recovery_text(enum cib_recovery recovery)
{
	switch (recovery) {
	case CIB_RECOVERY_UNKNOWN:
		break;
	case CIB_RECOVERY_PLAIN:
		return "all services are plain";
	case CIB_RECOVERY_NO_RESOURCES:
		return "Pacemaker has no resources";
	case CIB_RECOVERY_NO_FENCING:
		return "Pacemaker's fencing is disabled or has no device";
	case CIB_RECOVERY_UNMANAGED:
		return "a resource or node is unmanaged";
	case CIB_RECOVERY_MAINTENANCE:
		return "the cluster, a node or a resource is in maintenance";
	case CIB_RECOVERY_SHUTDOWN_LOCK:
		return "shutdown-lock is set";
	case CIB_RECOVERY_PLACEMENT:
		return "placement-strategy is set";
	case CIB_RECOVERY_NOT_CRITICAL:
		return "a resource has critical=false or influence=false";
	case CIB_RECOVERY_ORDERED_STOP:
		return "an order constraint depends on a stop";
	case CIB_RECOVERY_STARTS_EARLY:
		return "a service does not require fencing";
	case CIB_RECOVERY_BLOCKS:
		return "a resource is set to block or stop on failure";
	case CIB_RECOVERY_NOTIFY:
		return "a resource has notify";
	case CIB_RECOVERY_PROMOTABLE:
		return "a clone is promotable";
	case CIB_RECOVERY_REMOTE:
		return "there is a remote node, a guest node or a bundle";
	}
	return "Pacemaker's configuration is unknown";
}

#endif
