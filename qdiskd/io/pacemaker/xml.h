/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Pacemaker's XML documents as trees of libxml2, and ways to walk them in linear time.
 *
 * qdiskd is not linked with libxml2; only its helpers and the tools use this module. The functions
 * that take an element also accept NULL, which has no attributes and no children.
 */
#ifndef QD_PACEMAKER_XML_H
#define QD_PACEMAKER_XML_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

/**
 * Parse a document. One with a document type is rejected, so there are no entities to expand. The
 * process leaves no core file afterward, because a CIB holds passwords.
 *
 * @param bytes, size    the document, which need not be NUL-terminated
 * @param[out] ret_line  on failure, the line of the first error, or 0; may be NULL. The parser's
 *                       message is withheld, because it may quote a password.
 * @return the tree, which the caller releases with xmlFreeDoc(), or NULL
 */
xmlDoc *xml_parse(const char *bytes, size_t size, int *ret_line);

/** Return the value of an attribute, which belongs to the tree, or NULL if it is absent. */
const char *xml_get(const xmlNode *e, const char *attribute);

/** Return the value of an attribute, or "" if it is absent. */
const char *xml_text(const xmlNode *e, const char *attribute);

/** Return true if the element has this attribute with exactly this value. */
bool xml_is(const xmlNode *e, const char *attribute, const char *value);

/** Return true if the node is an element with this name, or any element if `name` is NULL. */
bool xml_is_named(const xmlNode *node, const char *name);

/** Return the first child for which xml_is_named() is true, or NULL. */
xmlNode *xml_child(const xmlNode *parent, const char *name);

/** Return the next sibling for which xml_is_named() is true, or NULL. */
xmlNode *xml_next(const xmlNode *e, const char *name);

/**
 * Return the next element with this name at any depth below `top`, in document order after `e`, or
 * NULL if there is none. To get the first one, pass `top` as `e`.
 */
xmlNode *xml_below(const xmlNode *top, const xmlNode *e, const char *name);

/** Iterate over all descendants of `top` that have this name. */
#define for_each_below(e, top, name) \
	for (xmlNode *e = xml_below(top, top, name); e; e = xml_below(top, e, name))

/** Iterate over the children of `parent` that have this name, or over all if `name` is NULL. */
#define for_each_element(e, parent, name) \
	for (xmlNode *e = xml_child(parent, name); e; e = xml_next(e, name))

#endif
