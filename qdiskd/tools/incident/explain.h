/* SPDX-License-Identifier: BSD-3-Clause */
/* Describes an incident in prose. These functions perform no I/O. */
#ifndef QD_INCIDENT_EXPLAIN_H
#define QD_INCIDENT_EXPLAIN_H

#include "cause.h"

#define INCIDENT_TEXT_LEN 32768u /* size of all text buffers in this header */

/**
 * Write a one-line summary without markup, such as "n2 was fenced".
 *
 * @return the time of the event that it names, in milliseconds since the epoch. For a fencing, this
 *         is the time of its first record.
 */
uint64_t incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN]);

/**
 * Write the lines "Cause: ", "Effect: " (if one is recorded) and "Action: ". The only markup is
 * `backquotes` around commands.
 */
void incident_explain(const struct incident *i, char text[INCIDENT_TEXT_LEN]);

/** Get the period for which quorum is reported: the incident with a short margin. */
void incident_period(const struct incident *i, uint64_t *ret_from_ms, uint64_t *ret_to_ms);

/** Return the fixed name of a kind of cause, such as "partition". */
const char *cause_name(enum cause_kind kind);

#endif
