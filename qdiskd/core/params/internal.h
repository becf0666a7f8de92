/* SPDX-License-Identifier: BSD-3-Clause */
/* Internal interface of parameter validation: the steps of qd_params_resolve() and their helpers. */
#ifndef QD_PARAMS_INTERNAL_H
#define QD_PARAMS_INTERNAL_H

#include "core/protocol/internal.h"

/**
 * The configured values that affect the timings; each is QD_UNSET if it is not set. Validation reads
 * them from here, so that a proposal can be tried without copying the large struct qd_config.
 */
struct timing_settings {
	uint32_t interval_ms, tko, tko_up, upgrade_wait, master_wait, path_timeout_ms;
	uint32_t token_ms, consensus_ms; /* of <totem> in cluster.conf */
};

/** A complete set of timing values, proposed in place of rejected ones. */
struct proposal {
	struct timing_settings settings;
	uint32_t token_ms, consensus_ms, device_timeout_ms, sync_timeout_ms; /* for corosync */
};

/** The inputs and outputs of one call of qd_params_resolve(). */
struct resolver {
	const struct qd_config *config;
	const struct qd_cs_config *cs_config;
	struct qd_params *params;
	struct qd_findings *findings;
	struct timing_settings settings;
	/* If not NULL, advice on single timings is omitted, because it could contradict this. */
	const struct proposal *proposal;
	bool timing_error, timing_warning; /* the timings have caused such a finding */
	char overflow_text
		[QD_FINDING_LEN]; /* receives the text of a finding when `findings` is full */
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
char *finding_next(struct resolver *l, enum qd_severity severity);

/**
 * Add a finding like finding_next(), and begin its text with the location of a quorum disk setting: the
 * attribute of <quorumd> in cluster.conf, or the corresponding key in corosync.conf.
 */
char *finding_next_for_attribute(struct resolver *l, enum qd_severity severity,
				 const char *attribute);

/** Add a finding with a printf-style text. */
#define finding_add(l, severity, ...) \
	qd_text_add(finding_next(l, severity), QD_FINDING_LEN, __VA_ARGS__)
#define finding_error(l, ...)	finding_add(l, QD_SEV_ERROR, __VA_ARGS__)
#define finding_warning(l, ...) finding_add(l, QD_SEV_WARNING, __VA_ARGS__)
#define finding_info(l, ...)	finding_add(l, QD_SEV_INFO, __VA_ARGS__)

/** Add a finding about a quorum disk setting. The attribute's name precedes the format string. */
#define finding_add_for_attribute(l, severity, attribute, ...) \
	qd_text_add(finding_next_for_attribute(l, severity, attribute), QD_FINDING_LEN, __VA_ARGS__)
#define finding_attribute_error(l, ...)	  finding_add_for_attribute(l, QD_SEV_ERROR, __VA_ARGS__)
#define finding_attribute_warning(l, ...) finding_add_for_attribute(l, QD_SEV_WARNING, __VA_ARGS__)

/**
 * Apply the defaults to interval, tko, tko_up, upgrade_wait and master_wait. If interval or tko is
 * configured, CMAN's defaults apply to the rest. Otherwise they are derived from corosync's token
 * and consensus timeouts.
 *
 * @return the timings, which have not been validated yet
 */
struct qd_timings resolve_timings(const struct qd_config *config, uint32_t token_ms,
				  uint32_t consensus_ms);

/**
 * Set the node IDs, the nodes' votes and this node's name. They come from corosync if it is
 * running, and otherwise from cluster.conf. Differences between the two are reported.
 */
void resolve_nodes(struct resolver *l);

/** Set the token and consensus timeouts, from corosync or else from cluster.conf. */
void resolve_totem(struct resolver *l);

/** Set and validate the quorum device's votes and the expected votes. Call resolve_nodes() first. */
void resolve_votes(struct resolver *l);

/**
 * Set device_timeout and sync_timeout. Validate corosync's quorum.device section, and reject the
 * votequorum options that conflict with it. The timings must already be set.
 */
void resolve_device(struct resolver *l);

/** Return true if interval or tko is set. The timings then have the same meaning as in CMAN. */
bool timings_are_explicit(const struct timing_settings *s);

/** Like resolve_timings(), for settings that need not come from a file. */
struct qd_timings timings_from_settings(const struct timing_settings *s, uint32_t token_ms,
					uint32_t consensus_ms);

/** Return the configured path_timeout or its default, in milliseconds, or QD_NEVER. */
uint32_t path_timeout_from_settings(const struct qd_config *c, const struct timing_settings *s);

/**
 * Run all steps of the validation. Overwrites the parameters and the findings.
 *
 * @return false if invalid nodes or out-of-range timings have prevented the later steps
 */
bool resolve_all(struct resolver *l);

/**
 * Search for timings that resolve_all() accepts, preferably without a warning.
 *
 * @param l         a resolver whose timings resolve_all() has rejected
 * @param[out] ret  the proposal; valid only if true is returned
 */
bool proposal_find(const struct resolver *l, struct proposal *ret);

/** Append the changes that lead to a proposal to `text`, in the syntax of the files in use. */
void proposal_describe(const struct resolver *l, const struct proposal *p,
		       char text[QD_FINDING_LEN]);

#endif
