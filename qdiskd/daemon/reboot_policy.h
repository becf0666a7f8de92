/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Whether this process may reset its node, and whether that node is a real machine. Each call
 * examines the environment and files in /run and /proc again.
 */
#ifndef QD_DAEMON_REBOOT_POLICY_H
#define QD_DAEMON_REBOOT_POLICY_H

#include <stdbool.h>

/** Return true if no real machine depends on this process: reboots are denied, or it is a test. */
bool self_fence_is_test(void);

/** Return true if QDISK_REBOOT=deny is set, or if the test marker names another namespace. */
bool reboot_denied(void);

/**
 * Return true if reboot(2) would restart the machine rather than a container. Like the kernel, this
 * function checks for the initial PID namespace, so a container that shares that namespace (docker
 * --pid=host) counts as the machine.
 */
bool machine_is_ours(void);

#endif
