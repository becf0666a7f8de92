/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Internal interfaces of the configuration parser.
 *
 *	clusterconf.c	parses XML into a tree, with libxml2
 *	attributes.c	conversion of the attributes' values
 *	value.c		errors, notices and tree traversal
 *	schema.c	checks of element nesting; the RELAX NG schema
 *	cluster.c	<cluster>, <quorumd> and the other cluster-wide settings
 *	nodes.c		<clusternodes> and <fencedevices>
 *	corosync_file.c	builds the same kind of tree from corosync.conf
 *	corosync_stray.c finds the keys in corosync.conf that nothing would read
 *
 * A function that rejects the file calls clusterconf_reject() and returns false, so that calls can
 * be chained with &&. Only the first error is reported, unless the caller's buffer is large; see
 * clusterconf_read().
 */
#ifndef QD_CONFIG_INTERNAL_H
#define QD_CONFIG_INTERNAL_H

#include <stdbool.h>

#include "clusterconf.h"
#include "core/params/setting_table.h"
#include "corosync_syntax.h"
#include "tree.h"

/** State of one parse. */
struct clusterconf {
	const char *file;	  /* file name for messages */
	struct qd_config *config; /* the result; if NULL, notices are dropped */
	char *error;		  /* the caller's buffer for the first error message */
	size_t error_size;
	struct clusterconf_errors *errors; /* if not NULL, receives all errors */
	bool failed;			   /* the file has been rejected */
	bool malformed; /* the file was rejected because it is empty or not well-formed XML */
};

/* ---- value.c ---- */

/**
 * Reject the file with the message "FILE:LINE: TEXT". Control characters become spaces, and a
 * `line` of 0 is omitted. Always returns false.
 */
bool clusterconf_reject(struct clusterconf *cc, uint32_t line, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/** Return true if count < max. Otherwise reject `e` as one element too many in its parent. */
bool clusterconf_check_count(struct clusterconf *cc, const struct clusterconf_element *e,
			     uint32_t count, uint32_t max);

/** Buffer size for clusterconf_place_of(), in bytes. */
#define CLUSTERCONF_PLACE_LEN 320

/** Format an attribute for a message, as "<quorumd> tko=" or "quorum.device.qdisk.tko: ". */
const char *clusterconf_place_of(const struct clusterconf_element *e, const char *name,
				 char text[CLUSTERCONF_PLACE_LEN]);

/** Initialize a configuration to the state of an empty file. */
void clusterconf_init(struct qd_config *config, const char *file);

enum clusterconf_note { NOTE_NOTICE, NOTE_MISTAKE, NOTE_REMARK };

/** Add a notice to the configuration. If the list is full, its last entry reports the overflow. */
void clusterconf_note(struct clusterconf *cc, enum clusterconf_note kind, uint32_t line,
		      const char *format, ...) __attribute__((format(printf, 4, 5)));
/** Add an ordinary notice. */
#define clusterconf_notice(cc, ...) clusterconf_note(cc, NOTE_NOTICE, __VA_ARGS__)
/** Add a notice about a probable mistake. */
#define clusterconf_warn(cc, ...) clusterconf_note(cc, NOTE_MISTAKE, __VA_ARGS__)
/** Add a notice about a setting that has no equivalent in corosync.conf. */
#define clusterconf_remark(cc, ...) clusterconf_note(cc, NOTE_REMARK, __VA_ARGS__)

/**
 * Return a child that should occur at most once, or NULL. As in CMAN, only the first occurrence is
 * used. Each further one produces a notice.
 */
const struct clusterconf_element *clusterconf_single(struct clusterconf *cc,
						     const struct clusterconf_element *parent,
						     const char *name);

/** Copy a string into the configuration's text pool. If the pool is full, reject `e`. */
bool clusterconf_store_text(struct clusterconf *cc, const struct clusterconf_element *e,
			    const char *text, qd_text *ret_text);

/* ---- attributes.c ---- */

/**
 * Read an <interface> or <altname> into `link`, and record its port in the totem configuration. The
 * caller presets link->number. Returns false if the file was rejected.
 */
bool clusterconf_link(struct clusterconf *cc, const struct clusterconf_element *e,
		      struct clusterconf_link *link);

/** Set all numeric fields that this element's rules describe in `ret` to QD_UNSET. */
void clusterconf_unset(const char *element, void *ret);

/**
 * Convert the attributes of `e` into the structure `ret`, using the rules for the element named
 * `as`. Fields of absent attributes are left unchanged.
 *
 * @return false if a value is invalid or a required attribute is missing
 */
bool clusterconf_read_attributes(struct clusterconf *cc, const struct clusterconf_element *e,
				 const char *as, void *ret);

/**
 * Validate stored values against the rules. Returns the first invalid attribute's name, or NULL.
 */
const char *clusterconf_wrong(const char *element, const void *values);

/* ---- schema.c ---- */

/**
 * Check the names of all elements and attributes, and that no value contains a control character.
 * An unknown name is an error in <quorumd> and <heuristic>, and at most a notice elsewhere.
 *
 * @return false if the file was rejected
 */
bool clusterconf_schema(struct clusterconf *cc, const struct clusterconf_element *root);

/* ---- corosync_stray.c ---- */

/**
 * Check whether the current line of corosync.conf has a key or a section that is unknown in
 * quorum.device, or that belongs there but is somewhere else. An unknown key in the sections qdisk
 * and heuristics counts only if it belongs in another section.
 *
 * @param[out] ret_text  if so, an error of at most `size` bytes that suggests the right place;
 *                       otherwise unchanged
 */
bool clusterconf_corosync_stray(const struct corosync_parser *parser, char *ret_text, size_t size);

/* ---- Readers for the parts of the file. Each returns false if it rejects the file. ---- */

/** Read <cluster>, which is `root`, and its <cman>, <totem>, <fence_daemon> and <logging>. */
bool clusterconf_cluster(struct clusterconf *cc, const struct clusterconf_element *root);

/** Read <quorumd> and its heuristics, if present. `root` is <cluster>. */
bool clusterconf_quorumd(struct clusterconf *cc, const struct clusterconf_element *root);

/** Read <fencedevices> and <clusternodes>. `root` is <cluster>. */
bool clusterconf_nodes(struct clusterconf *cc, const struct clusterconf_element *root);

/** Buffer in which a fence agent's key=value lines are assembled. */
struct clusterconf_args {
	size_t used; /* length of `text` in bytes */
	char text[QD_FENCE_ARGS_MAX];
};

/** Append a key=value line. If it does not fit, reject `e` and return false. */
bool clusterconf_args_add(struct clusterconf *cc, const struct clusterconf_element *e,
			  struct clusterconf_args *args, const char *key, const char *value);

#endif
