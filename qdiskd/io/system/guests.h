/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out whether a node of Proxmox VE runs guests, and whether its HA manager looks after any. */
#ifndef QD_SYSTEM_GUESTS_H
#define QD_SYSTEM_GUESTS_H

#include "qd_format.h"

/** The file that holds the process ID of pve-ha-lrm, the local part of the HA manager. */
#define GUESTS_LRM_PID_FILE "/run/pve-ha-lrm.pid"

/**
 * Examine the guests of this node. This needs neither quorum nor /etc/pve nor any guest's storage.
 *
 * @param lrm_pid_file  normally GUESTS_LRM_PID_FILE; it need not exist
 * @return QD_GUESTS_UNKNOWN if the kernel does not list the sockets, or if the caller may not see
 *         the open files of pve-ha-lrm
 */
enum qd_guests guests_find(const char *lrm_pid_file);

#endif
