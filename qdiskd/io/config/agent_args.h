/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the arguments of a fence device: a NUL-terminated text of key=value lines, as in struct
 * qd_fence_device. All functions are pure. */
#ifndef QD_CONFIG_AGENT_ARGS_H
#define QD_CONFIG_AGENT_ARGS_H

#include <stdbool.h>
#include <stddef.h>

#include "qd_config.h"

/** The keys that select an action. Current agents read only the first, and some of CMAN's time only
 * the second. */
#define AGENT_ACTION_KEYS "action option"

/** Buffer size for the name of an action, in bytes. */
#define AGENT_ACTION_LEN 64u

/** What the configured action of a device does to the node. */
enum agent_action {
	AGENT_ACTION_REBOOT, /* "reboot", "reset", or no action, which selects the default */
	AGENT_ACTION_OFF,    /* "off", or an older name for it */
	AGENT_ACTION_ON,     /* "on", or an older name for it */
	AGENT_ACTION_OTHER,  /* an action that does not fence, such as "status" */
};

/** Return the start of the next line, or of the terminating NUL after the last line. */
const char *agent_args_next(const char *line);

/** Return true if the line's key is one of `keys`, which are separated by spaces. */
bool agent_args_key_is(const char *line, const char *keys);

/**
 * Look up a parameter. If it occurs more than once, the last line counts, as it does for agents.
 *
 * @param keys            the parameter's names, separated by spaces
 * @param[out] ret_value  `size` bytes for the value, which is truncated to fit; "" if it is absent
 * @return true if the parameter is present
 */
bool agent_args_get(const char *args, const char *keys, char *ret_value, size_t size);

/**
 * Find the current name of the action that the arguments select.
 *
 * @param keys           the keys to look at; the last line with one of them counts
 * @param[out] ret_name  "reboot", "off" or "on" for any spelling of these, and "reboot" if no action is
 *                       selected; otherwise the configured value, truncated to fit
 */
void agent_args_action_name(const char *args, const char *keys, char ret_name[AGENT_ACTION_LEN]);

/** Classify the action that the arguments select with action= or CMAN's option=. */
enum agent_action agent_args_action(const char *args);

/** Return true if both texts have the same lines in any order, apart from their actions. */
bool agent_args_same_target(const char *a, const char *b);

/** Return true if both texts name the same plug or BMC. Parameters that do not select the machine, such
 * as the action, the timeouts and the credentials, may differ. */
bool agent_args_same_plug(const char *a, const char *b);

/** Return true if at least one device of the method is configured to reboot or turn off. */
bool agent_method_fences(const struct qd_config *config, const struct qd_fence_method *method);

#endif
