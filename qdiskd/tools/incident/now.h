/* SPDX-License-Identifier: BSD-3-Clause */
/* Describes the present state of the cluster. Its only source is the running daemon's status. */
#ifndef QD_INCIDENT_NOW_H
#define QD_INCIDENT_NOW_H

#include "tools/client/status_reply.h"
#include "timeline.h"

#define NOW_TEXT_LEN 4096u

/*
 * In these functions, `status` is the result of reply_parse(), or NULL if qdiskd did not reply.
 */

/** Return the local node's quorum state: IS_QUORATE, IS_INQUORATE, or 0 if it is unknown. */
uint32_t now_quorum(json_object *status);

/** Return the members of the local corosync's membership; 0 if they are unknown. */
qd_mask now_members(json_object *status);

/** Add the daemon's knowledge to a timeline, and then call timeline_finish(). */
void now_finish_timeline(struct timeline *timeline, json_object *status, uint64_t now_ms);

/** Describe the present in one paragraph. Return true if the daemon is quorate without problems. */
bool now_describe(const struct timeline *timeline, json_object *status, char text[NOW_TEXT_LEN]);

#endif
