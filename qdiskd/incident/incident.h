/*
 * Groups the events of a timeline into incidents, and explains each incident in prose.
 * These functions perform no I/O.
 */
#ifndef QD_INCIDENT_INCIDENT_H
#define QD_INCIDENT_INCIDENT_H

#include "timeline.h"

#define INCIDENTS_MAX	  64u
#define INCIDENT_GAP_MS	  90000u /* an incident ends after this long without any event */
#define INCIDENT_TEXT_LEN 1024u

/** A run of consecutive events that starts with a failure. It points into its timeline. */
struct incident {
	const struct timeline *timeline;
	uint32_t first, last; /* indexes of the first and last event in the timeline, inclusive */
	/* In milliseconds since the epoch. from_ms precedes the first event if a lost node's last
	 * heartbeat was earlier. */
	uint64_t from_ms, to_ms;
	uint32_t victim; /* ID of the worst affected node; 0 if there is none */
};

/**
 * Find the incidents in a timeline.
 *
 * @param from_ms   ignore events before this time, in milliseconds since the epoch
 * @param[out] ret  array of INCIDENTS_MAX entries, filled oldest first. If there are more
 *                  incidents, the newest are kept.
 * @return the number of entries filled
 */
uint32_t incidents_find(const struct timeline *timeline, uint64_t from_ms, struct incident *ret);

/**
 * Find the incident's first event that concerns a node and has one of the given names.
 * A "started" event matches only if it reveals a crash that no other node recorded.
 *
 * @param names  event names, each followed by a space, such as "disk-hangs disk-lost "
 * @return the event, or NULL
 */
const struct timeline_event *incident_event(const struct incident *i, uint32_t node,
					    const char *names);

/**
 * Return the time at which a node was lost, in milliseconds since the epoch. This is the time of
 * its last heartbeat if that is known, otherwise that of the first event that reports the loss.
 * Return 0 if the node was not lost in this incident; a clean stop does not count.
 */
uint64_t incident_lost_ms(const struct incident *i, uint32_t node);

/**
 * Find the first change of master in the incident.
 *
 * @param[out] ret_before  ID of the previous master; 0 if unknown
 * @return the event that names the new master, or NULL if the master did not change
 */
const struct timeline_event *incident_master(const struct incident *i, uint32_t *ret_before);

/** Rank the incident's effect on a node, from 0 (not affected) to 8 (fenced). */
unsigned incident_severity(const struct incident *i, uint32_t node);

/** Write a one-line summary without markup, such as "n2 was fenced by n1". */
void incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN]);

/**
 * Explain the incident in two lines: the cause, then the consequences. Either line may be empty,
 * and the whole text is empty if the incident has no victim. The only markup is `backquotes`
 * around commands.
 */
void incident_explain(const struct incident *i, char text[INCIDENT_TEXT_LEN]);

#endif
