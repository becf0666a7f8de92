/* SPDX-License-Identifier: BSD-3-Clause */
/* Generates a node's fence device for Pacemaker's CIB from the administrator's answers. */
#ifndef QD_SETUP_FENCE_DEVICE_H
#define QD_SETUP_FENCE_DEVICE_H

#include <stdbool.h>
#include <stdio.h>

/** The fence device of one node. */
struct fence_device {
	const char *node; /* the node's name, which the caller must have validated */
	const char *agent;
	const char *parameters; /* one line KEY=VALUE for each; other lines are ignored */
	bool unfencing; /* the agent cuts the node off from storage, so it needs unfencing */
};

/** Write the device as a <primitive>, as pcs does. The caller checks `out` for write errors. */
void fence_device_write(const struct fence_device *device, FILE *out);

#endif
