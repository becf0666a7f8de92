/* SPDX-License-Identifier: BSD-3-Clause */
/* Detection of virtual machines. */
#ifndef QD_SYSTEM_HOST_H
#define QD_SYSTEM_HOST_H

#include <stdbool.h>

/** Return true if this host runs under a hypervisor, which can pause it along with its watchdog. */
bool host_is_virtual(void);

#endif
