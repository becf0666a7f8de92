/* Internal interface of parameter validation: the steps of qd_config_check() and their helpers. */
#ifndef LAWS_H
#define LAWS_H

#include "protocol/internal.h"

/** The inputs and outputs of one call of qd_config_check(). */
struct laws {
	const struct qd_config *config;
	const struct qd_facts *facts;
	struct qd_params *params;
	struct qd_findings *findings;
	char more[QD_FINDING_LEN]; /* receives the text of a finding when `findings` is full */
};

/** Return the larger of two numbers. */
static inline uint32_t larger(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

/**
 * Add a finding with an empty text. If the list is full, the text is discarded, but an error is
 * still counted.
 *
 * @return the buffer for the text, QD_FINDING_LEN bytes; never NULL
 */
char *law_next(struct laws *l, enum qd_severity severity);

/**
 * Add a finding like law_next(), and begin its text with the location of a quorum disk setting: the
 * attribute of <quorumd> in cluster.conf, or the corresponding key in corosync.conf.
 */
char *law_next_of(struct laws *l, enum qd_severity severity, const char *attribute);

/** Add a finding with a printf-style text. */
#define law_find(l, severity, ...) qd_text_add(law_next(l, severity), QD_FINDING_LEN, __VA_ARGS__)
#define law_error(l, ...)	   law_find(l, QD_SEV_ERROR, __VA_ARGS__)
#define law_warning(l, ...)	   law_find(l, QD_SEV_WARNING, __VA_ARGS__)
#define law_info(l, ...)	   law_find(l, QD_SEV_INFO, __VA_ARGS__)

/** Add a finding about a quorum disk setting. The attribute's name precedes the format string. */
#define law_find_of(l, severity, attribute, ...) \
	qd_text_add(law_next_of(l, severity, attribute), QD_FINDING_LEN, __VA_ARGS__)
#define law_error_of(l, ...)   law_find_of(l, QD_SEV_ERROR, __VA_ARGS__)
#define law_warning_of(l, ...) law_find_of(l, QD_SEV_WARNING, __VA_ARGS__)

/**
 * Apply the defaults to interval, tko, tko_up, upgrade_wait and master_wait. If interval or tko is
 * configured, CMAN's defaults apply to the rest. Otherwise they are derived from the token timeout.
 *
 * @return the timings, which have not been validated yet
 */
struct qd_timings laws_timings(const struct qd_config *config, uint32_t token_ms);

/**
 * Set the node IDs, the nodes' votes and this node's name. They come from corosync if it is
 * running, and otherwise from cluster.conf. Differences between the two are reported.
 */
void laws_nodes(struct laws *l);

/** Set the token and consensus timeouts, from corosync or else from cluster.conf. */
void laws_totem(struct laws *l);

/** Set and validate the quorum device's votes and the expected votes. Call laws_nodes() first. */
void laws_votes(struct laws *l);

/**
 * Set device_timeout and sync_timeout. Validate corosync's quorum.device section, and reject the
 * votequorum options that conflict with it. The timings must already be set.
 */
void laws_device(struct laws *l);

#endif
