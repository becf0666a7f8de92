/* SPDX-License-Identifier: BSD-3-Clause */
/* Detection of the kind of host; see host.h. */
#include "host.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

bool host_is_proxmox(void)
{
	return access("/var/lib/pve-cluster", F_OK) == 0;
}
