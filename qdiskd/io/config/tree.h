/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An XML document as a tree of elements and attributes. Text between the tags is dropped.
 *
 * The reader has only one tree, which stays valid until it parses the next document. A document can
 * have at most CLUSTERCONF_BYTES_MAX bytes.
 */
#ifndef QD_CONFIG_TREE_H
#define QD_CONFIG_TREE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** One attribute of an element. */
struct clusterconf_attribute {
	const char *name, *value; /* UTF-8, all references resolved */
	struct clusterconf_attribute *next;
};

/** An element of the tree. Attributes and children are in document order. */
struct clusterconf_element {
	const char *name;
	/* For a tree built from corosync.conf: the text before and after an attribute's name that
	 * forms its key, for messages. NULL for an XML element. */
	const char *key_before, *key_after;
	uint32_t line; /* line on which the start tag begins */
	/* The line of the first text directly inside the element; 0 if it has none. */
	uint32_t text_line;
	struct clusterconf_attribute *attributes;
	struct clusterconf_element *parent, *children, *last_child, *next;
};

/**
 * Parse a document.
 *
 * @param file         its name, for messages
 * @param bytes, size  its contents, which need not be NUL-terminated
 * @param[out] error   on failure, one line of at most `error_size` bytes; may be NULL
 * @return the root element, or NULL if the document was rejected
 */
const struct clusterconf_element *clusterconf_tree_parse(const char *file, const char *bytes,
							 size_t size, char *error,
							 size_t error_size);

/** Return the value of an attribute, or NULL if it is absent. */
const char *clusterconf_get(const struct clusterconf_element *e, const char *name);

/** Return the first child with this name, or NULL. */
const struct clusterconf_element *clusterconf_child(const struct clusterconf_element *parent,
						    const char *name);

/** Return the next sibling that has the same name as `e`, or NULL. */
const struct clusterconf_element *clusterconf_next(const struct clusterconf_element *e);

/** Iterate over the children of `parent` that have this name. `parent` may be NULL. */
#define for_each_child(e, parent, name)                                                       \
	for (const struct clusterconf_element *e = (parent) ? clusterconf_child(parent, name) \
							    : NULL;                           \
	     e; e = clusterconf_next(e))

#endif
