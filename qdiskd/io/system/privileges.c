/* SPDX-License-Identifier: BSD-3-Clause */
/* Dropping of capabilities; see privileges.h. Raw system calls avoid a dependency on libcap. */
#include "privileges.h"

#include <errno.h>
#include <linux/capability.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BIT(capability) ((uint64_t)1 << (capability))

/* Keep this list consistent with qdiskd(8), "PRIVILEGES". */
static const uint64_t kept =
	BIT(CAP_SYS_BOOT) |    /* to reboot this node */
	BIT(CAP_SYS_NICE) |    /* for the real-time priority of the self-fencing threads */
	BIT(CAP_IPC_LOCK) |    /* without it every new page counts against a limit (MCL_FUTURE) */
	BIT(CAP_NET_RAW) |     /* to ping the live members after a proof of death */
	BIT(CAP_KILL) |	       /* to kill the configuration reader, which runs as another user,
				* and heuristics that have changed their user */
	BIT(CAP_DAC_OVERRIDE); /* logfile and status_file may be in another user's directory */

static int limit_to(uint64_t keep)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct half[2];

	if (syscall(SYS_capget, &head, half) < 0)
		return -errno;
	for (unsigned i = 0; i < 2; i++) {
		uint32_t mask = (uint32_t)(keep >> (32 * i));

		half[i].effective &= mask;
		half[i].permitted &= mask;
		half[i].inheritable = 0;
	}
	return syscall(SYS_capset, &head, half) < 0 ? -errno : 0;
}

int privileges_drop(void)
{
	return limit_to(kept);
}

int privileges_drop_to_reading(void)
{
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	return limit_to(BIT(CAP_DAC_READ_SEARCH));
}
