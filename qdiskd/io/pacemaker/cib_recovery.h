/* SPDX-License-Identifier: BSD-3-Clause */
/* Whether Pacemaker recovers a lost node's services in the same way if another program has fenced it.
 * This header needs no library, so the daemon can name the reasons too. */
#ifndef QD_PACEMAKER_CIB_RECOVERY_H
#define QD_PACEMAKER_CIB_RECOVERY_H

/** CIB_RECOVERY_PLAIN if it does. Any other value is a reason to leave the fencing to the scheduler. */
enum cib_recovery {
	CIB_RECOVERY_UNKNOWN, /* the CIB could not be read */
	CIB_RECOVERY_PLAIN,
};

/** Return a static clause that states the reason, such as "a clone has notify". */
static inline const char *cib_recovery_text(enum cib_recovery recovery)
{
	switch (recovery) {
	case CIB_RECOVERY_UNKNOWN:
		break;
	case CIB_RECOVERY_PLAIN:
		return "all services are plain";
	}
	return "Pacemaker's configuration is unknown";
}

#endif
