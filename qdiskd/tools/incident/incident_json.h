/* SPDX-License-Identifier: BSD-3-Clause */
/* The output of `qdisk-tool why --json`. See qdisk-status(5), "JSON". */
#ifndef QD_INCIDENT_INCIDENT_JSON_H
#define QD_INCIDENT_INCIDENT_JSON_H

#include "tools/client/status_reply.h"
#include "incident.h"

/**
 * Print `count` incidents and the present state as one JSON object.
 *
 * @param status  the daemon's status, or NULL
 * @return 0 or -ENOMEM
 */
int incidents_print_json(const struct timeline *timeline, const struct incident *list,
			 uint32_t count, json_object *status, FILE *out);

#endif
