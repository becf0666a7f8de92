/* What the parts of the cluster.conf reader share. Private to them.
 *
 *	clusterconf.c	bytes to a tree, by libxml2
 *	attributes.c	the table of attributes; one element to its values
 *	value.c		refusals, notices, walking in the tree
 *	schema.c	which element may stand where; the schema for editors
 *	cluster.c	cluster, cman, totem, fence_daemon, logging, quorumd and heuristic
 *	nodes.c		clusternodes and fencedevices
 *	cib.c		Pacemaker's configuration in place of a cluster.conf
 *	corosync_file.c	a tree from corosync.conf's keys, for the same readers
 *
 * Functions that can refuse return false after clusterconf_refuse(), so that they chain with &&.
 * The first refusal is the one that is reported. */
#ifndef CLUSTERCONF_PARTS_H
#define CLUSTERCONF_PARTS_H

#include <stdbool.h>

#include "clusterconf.h"

struct clusterconf_attribute {
	const char *name, *value; /* UTF-8, all references resolved */
	struct clusterconf_attribute *next;
};

/* Attributes and children are in the order of the file. */
struct clusterconf_element {
	const char *name;
	/* for corosync.conf: the map's key is BEFORE attribute AFTER; NULL: an XML element */
	const char *key_before, *key_after;
	uint32_t line; /* where the element's tag begins */
	struct clusterconf_attribute *attributes;
	struct clusterconf_element *parent, *children, *last_child, *next;
};

/* A reading in progress. */
struct clusterconf {
	const char *file;	  /* for messages */
	struct qd_config *config; /* NULL: notices are dropped */
	char *error;
	size_t error_size;
	bool failed;
	bool malformed; /* the file was rejected because it is empty or not well-formed XML */
};

/* clusterconf.c: parse XML to a tree, which stands until the next one is read. NULL: it was refused. */
const struct clusterconf_element *clusterconf_tree(struct clusterconf *cc, const char *bytes,
						   size_t size);

/* ---- value.c ---- */

/* Refuse the file: the error becomes "FILE:LINE: TEXT", with control characters as
 * blanks. Line 0: without a line. Returns false. */
bool clusterconf_refuse(struct clusterconf *cc, uint32_t line, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Refuse the element if its parent has `max` of its kind before it. */
bool clusterconf_room(struct clusterconf *cc, const struct clusterconf_element *e, uint32_t count,
		      uint32_t max);

/* How messages name an attribute: "<quorumd> tko=", "quorum.device.qdisk.tko: ". */
#define CLUSTERCONF_PLACE_LEN 320
const char *clusterconf_place_of(const struct clusterconf_element *e, const char *name,
				 char text[CLUSTERCONF_PLACE_LEN]);

/* Begin a configuration in which nothing is set. */
void clusterconf_init(struct qd_config *config, const char *file);

/* Add a notice, or a remark: a setting without equivalent in corosync.conf, which the program
 * that writes that file shows. If there is no room for more, the last one says so. */
void clusterconf_note(struct clusterconf *cc, bool corosync, uint32_t line, const char *format, ...)
	__attribute__((format(printf, 4, 5)));
#define clusterconf_notice(cc, ...) clusterconf_note(cc, false, __VA_ARGS__)
#define clusterconf_remark(cc, ...) clusterconf_note(cc, true, __VA_ARGS__)

/* Value of an attribute, or NULL. */
const char *clusterconf_get(const struct clusterconf_element *e, const char *name);

/* The first child of that name, or NULL. The next element of the same name after `e`, or NULL. */
const struct clusterconf_element *clusterconf_child(const struct clusterconf_element *parent,
						    const char *name);
const struct clusterconf_element *clusterconf_next(const struct clusterconf_element *e);

/* Return true if the element has this attribute with exactly this value. */
bool clusterconf_is(const struct clusterconf_element *e, const char *attribute, const char *value);

/* Return the next element with this name at any depth below `top`, in document order after `e`,
 * or NULL if there is none. If `e` is NULL, return the first such element. */
const struct clusterconf_element *clusterconf_below(const struct clusterconf_element *top,
						    const struct clusterconf_element *e,
						    const char *name);

#define for_each_below(e, top, name)                                                          \
	for (const struct clusterconf_element *e = (top) ? clusterconf_below(top, NULL, name) \
							 : NULL;                              \
	     e; e = clusterconf_below(top, e, name))

/* A child that may stand once: the first one counts. A notice names each further one
 * as ignored, as legacy did. */
const struct clusterconf_element *clusterconf_single(struct clusterconf *cc,
						     const struct clusterconf_element *parent,
						     const char *name);

/* Store a text in the pool of the configuration. If the pool is full, the error names `e`. */
bool clusterconf_keep(struct clusterconf *cc, const struct clusterconf_element *e, const char *text,
		      qd_text *ret_text);

/* Go through the children of `parent` that have this name; NULL has none. */
#define for_each_child(e, parent, name)                                                       \
	for (const struct clusterconf_element *e = (parent) ? clusterconf_child(parent, name) \
							    : NULL;                           \
	     e; e = clusterconf_next(e))

/* ---- attributes.c ---- */

/* What an attribute's text becomes. */
enum clusterconf_kind {
	AS_NUMBER, /* a whole number, min .. max: uint32_t, as the next four */
	AS_DELAY,  /* the same; a negative one is passed over, with a notice */
	AS_MS,	   /* seconds ("1", "0.2", "2s") or milliseconds ("200ms"), min .. max ms; `words`:
			 * the word for QD_NEVER */
	AS_FLAG, /* "0", "no", "off" become 0; "1", "yes", "on" become 1; with `words` as AS_UNUSED, too */
	AS_WORD,   /* one of `words`, of any case: its number, or in an array its text */
	AS_TEXT,   /* text that fits into its array and is not empty */
	AS_UUID,   /* the same, as 00112233-4455-6677-8899-aabbccddeeff */
	AS_PATH,   /* an absolute path, or `words` */
	AS_KEPT,   /* a name in the pool: qd_text */
	AS_KNOWN,  /* a reader of its own takes it, or nobody */
	AS_UNUSED, /* it has no effect, which a notice tells; `words`: what holds instead */
	AS_GONE,   /* corosync 3 has nothing like it; as AS_UNUSED, in a remark */
};

struct clusterconf_rule {
	const char *element, *name;
	enum clusterconf_kind kind;
	size_t offset, size; /* its place in what is made of the element, in bytes */
	uint32_t min, max;
	const char *words;
	const char *need; /* what belongs there, if it must be given; else NULL */
};

/* The rules for elements of this name, one after the other. */
const struct clusterconf_rule *clusterconf_rule(const char *element,
						const struct clusterconf_rule *last);
#define for_each_rule(r, element)                                                   \
	for (const struct clusterconf_rule *r = clusterconf_rule(element, NULL); r; \
	     r = clusterconf_rule(element, r))

/* A network of a node: <interface>, <altname>. */
struct clusterconf_link {
	uint32_t number, port;
	qd_text address;
};

bool clusterconf_link(struct clusterconf *cc, const struct clusterconf_element *e,
		      struct clusterconf_link *link);

/* Set all numbers of such an element to QD_UNSET. */
void clusterconf_unset(const char *element, void *ret);

/* Convert all attributes of an element by the rules for elements `as`. What is absent stays as it
 * is. False: a value is refused. */
bool clusterconf_take(struct clusterconf *cc, const struct clusterconf_element *e, const char *as,
		      void *ret);

/* The name of the first attribute whose value there is not allowed; NULL: all are good. */
const char *clusterconf_wrong(const char *element, const void *values);

/* ---- schema.c ---- */

/* Check the names of elements and attributes below `root`, and that no attribute
 * contains a line break or another control character. An unknown name is refused in
 * <quorumd> and <heuristic>; elsewhere a notice names it. */
bool clusterconf_schema(struct clusterconf *cc, const struct clusterconf_element *root);

/* ---- The readers of parts; `root` is <cluster> ---- */

bool clusterconf_cluster(struct clusterconf *cc, const struct clusterconf_element *root);
bool clusterconf_quorumd(struct clusterconf *cc, const struct clusterconf_element *root);
bool clusterconf_nodes(struct clusterconf *cc, const struct clusterconf_element *root);

/* `root` is <cib> */
bool clusterconf_cib(struct clusterconf *cc, const struct clusterconf_element *root);

/* What a fence agent gets, lines key=value, while it is put together. */
struct clusterconf_args {
	size_t used;
	char text[QD_FENCE_ARGS_MAX];
};
bool clusterconf_args_add(struct clusterconf *cc, const struct clusterconf_element *e,
			  struct clusterconf_args *args, const char *key, const char *value);

#endif
