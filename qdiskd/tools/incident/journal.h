/* SPDX-License-Identifier: BSD-3-Clause */
/* Reads the local daemon's events from the systemd journal. */
#ifndef QD_INCIDENT_JOURNAL_H
#define QD_INCIDENT_JOURNAL_H

#include "timeline.h"

/**
 * Build a timeline from the journal. Runs journalctl for at most 10 seconds. The timeline is empty
 * if the journal cannot be read.
 *
 * @param[out] ret  release it with timeline_free(), even after an error
 * @return 0 or -ENOMEM
 */
int journal_read(struct timeline *ret);

#endif
