/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Find the fence devices in cluster.conf that reboot with method=cycle. Their agent reports success
 * as soon as the BMC has accepted the command, and never sees the power off.
 */
#ifndef QD_CONFIG_CYCLING_H
#define QD_CONFIG_CYCLING_H

#include "qd_config.h"

/** Call `visit` once for each such <fencedevice>, with `arg` and a name that belongs to `config`. */
void cycling_devices_visit(const struct qd_config *config,
			   void (*visit)(void *arg, const char *name), void *arg);

#endif
