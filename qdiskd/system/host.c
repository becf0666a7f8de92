/* SPDX-License-Identifier: BSD-3-Clause */
/* Detection of the kind of host; see host.h. */
#include "host.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* x86 reports a hypervisor as a CPU flag. Other platforms use the device tree or sysfs. */
bool host_is_virtual(void)
{
	FILE *file;
	char line[4096];
	bool found = access("/proc/device-tree/hypervisor", F_OK) == 0 ||
		     access("/sys/hypervisor/type", F_OK) == 0;

	file = found ? NULL : fopen("/proc/cpuinfo", "re");
	while (file && !found && fgets(line, sizeof(line), file))
		found = strncmp(line, "flags", 5) == 0 && strstr(line, " hypervisor");
	if (file)
		(void)fclose(file);
	return found;
}

bool host_is_proxmox(void)
{
	return access("/var/lib/pve-cluster", F_OK) == 0;
}
