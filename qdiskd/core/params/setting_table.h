/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The table of settings, which declares each one once, for both cluster.conf and corosync.conf. It
 * drives the parser, the schema, the constant defaults, the comparison between the nodes, the output
 * of "qdiskd -t" and the filter of support reports. qdiskd/README tells how to add a setting.
 */
#ifndef QD_PARAMS_SETTING_TABLE_H
#define QD_PARAMS_SETTING_TABLE_H

#include <stddef.h>

#include "qd_config.h"

/** The values of a flag, in any case. They alternate between those for 0 and those for 1. */
#define CLUSTERCONF_FLAG_WORDS "0, 1, no, yes, off, on, false, true"

/** The syntax of an attribute and how it is stored. Numeric types are stored as uint32_t. */
enum setting_kind {
	AS_NUMBER, /* an integer from `min` to `max` */
	AS_DELAY,  /* like AS_NUMBER, but a negative value is ignored with a notice */
	/* Seconds ("1", "0.2", "2s") or milliseconds ("200ms"), from `min` to `max` milliseconds.
	 * In corosync.conf, only 0 may omit the unit. `words`, if set, is the keyword for QD_NEVER. */
	AS_MS,
	/* One of CLUSTERCONF_FLAG_WORDS. If `words` is set, the attribute also
	 * produces the notice of AS_UNUSED. */
	AS_FLAG,
	AS_WORD,      /* one of `words`, in any case; stored as its index, or as text in an array */
	AS_TEXT,      /* non-empty text that fits into its array */
	AS_UUID,      /* like AS_TEXT, in the format 00112233-4455-6677-8899-aabbccddeeff */
	AS_PATH,      /* an absolute path, or the literal `words` */
	AS_POOL_NAME, /* a name that is stored in the text pool, as a qd_text */
	AS_KNOWN,     /* accepted here, and either handled by other code or ignored */
	AS_UNUSED,    /* has no effect; `words` completes the notice that reports this */
	AS_OBSOLETE,  /* has no equivalent in corosync 3; `words` completes the remark */
};

/** The groups in which "qdiskd -t" prints the effective values, one on each line. */
enum setting_topic {
	TOPIC_NONE,
	TOPIC_TOTEM,
	TOPIC_TIMINGS, /* the timeouts of the quorum device follow from these */
	TOPIC_VOTING,
	TOPIC_DISK_LOSS,
	TOPIC_WAITING,
	TOPIC_COUNT,
};

/** One row of the table. */
struct setting {
	const char *element; /* of cluster.conf; "" for a value that is only derived */
	const char *name;

	/* How it is written. */
	enum setting_kind kind;
	size_t offset, size; /* location of the value in the element's structure, in bytes */
	uint32_t min, max;
	const char *words; /* meaning depends on `kind` */
	const char *need;  /* description for the error if it is missing; NULL if optional */
	bool is_public;	   /* a support report may show the value */

	/* Its effective value. */
	size_t param_offset, param_size; /* location in struct qd_params; the size is 0 if none */
	bool is_ms;			 /* it is a time in milliseconds */
	/* Its default is a constant. Otherwise qd_params_resolve() computes the value. */
	bool has_default;
	uint32_t default_value, cman_default_value; /* without and with a cluster.conf */
	enum setting_topic topic;
	/* All nodes need the same value, so the daemons exchange it at this position of a message.
	 * Other versions rely on the positions, so a new setting gets the next one. */
	bool must_agree;
	unsigned position;
};

/** The target of the rows for <interface> and <altname>: a corosync link. */
struct clusterconf_link {
	uint32_t number, port; /* link number; UDP port, or QD_UNSET */
	qd_text address;
};

/** Return the row after `last`, the first if `last` is NULL, or NULL at the end. Only the rows of
 * `element` count, unless that is NULL. */
const struct setting *setting_next(const char *element, const struct setting *last);

/** Iterate over the rows of the element with this name, or over all rows if `element` is NULL. */
#define for_each_setting(r, element) \
	for (const struct setting *r = setting_next(element, NULL); r; r = setting_next(element, r))

/** Return the first row with this name, or NULL. `element` is as for setting_next(). */
const struct setting *setting_find(const char *element, const char *name);

/**
 * Return true if the attribute exists only so that CMAN's files remain valid: it has no effect, or
 * it is a synonym for another attribute. corosync.conf has no key for such an attribute.
 */
bool setting_is_cman_only(const struct setting *r);

/** Return true if the section quorum.device.qdisk of corosync.conf has a setting of this name. */
bool setting_is_disk_key(const char *name);

/** Return the effective value of a row that has one. A time without a limit is QD_NEVER. */
uint32_t setting_get(const struct setting *r, const struct qd_params *params);

/** Store the effective value of such a row, given as setting_get() returns it. */
void setting_put(const struct setting *r, uint32_t value, struct qd_params *params);

/** Store the configured value or the default of each row whose default is a constant. */
void setting_defaults_apply(const struct qd_config *config, struct qd_params *params);

#endif
