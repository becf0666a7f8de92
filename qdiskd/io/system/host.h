/* SPDX-License-Identifier: BSD-3-Clause */
/* Detection of the kind of host: a virtual machine, or a node of Proxmox VE. */
#ifndef QD_SYSTEM_HOST_H
#define QD_SYSTEM_HOST_H

#include <stdbool.h>

/**
 * Return true if this host is a node of Proxmox VE, which is the case if it has the directory for
 * the database of pmxcfs, the cluster file system. The function does not look at /etc/pve, because
 * that is empty while pmxcfs is stopped, and blocks its readers while pmxcfs hangs. The scripts
 * apply the same test in on_proxmox.
 */
bool host_is_proxmox(void);

#endif
