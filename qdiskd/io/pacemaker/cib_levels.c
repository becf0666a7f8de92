/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the fencing levels in the CIB, and the nodes to which each applies. See cib_internal.h. */
#include "cib_internal.h"

#include <errno.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- The nodes that a level selects ---- */

static qd_mask nodes_by_name(const struct cib *cib, const char *name,
			     int (*compare)(const char *, const char *))
{
	qd_mask nodes = 0;

	for (uint32_t i = 0; i < cib->node_count; i++)
		nodes |= compare(name, cib->node[i].name) == 0 ? cib->node[i].bit : 0;
	return nodes;
}

static qd_mask nodes_by_pattern(const struct cib *cib, const char *pattern)
{
	qd_mask nodes = 0;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return 0;
	for (uint32_t i = 0; i < cib->node_count; i++)
		nodes |= regexec(&regex, cib->node[i].name, 0, NULL, 0) == 0 ? cib->node[i].bit : 0;
	regfree(&regex);
	return nodes;
}

static bool has_attribute(const xmlNode *node, const char *name, const char *value)
{
	for_each_below (pair, node, "nvpair") {
		if (xml_is(pair, "name", name) && xml_is(pair, "value", value))
			return true;
	}
	return false;
}

static qd_mask nodes_selected(const struct cib *cib, const xmlNode *level,
			      const xmlNode *const node[QD_NODE_MAX])
{
	const char *attribute = xml_get(level, "target-attribute");
	const char *value = xml_get(level, "target-value");
	qd_mask nodes = 0;

	if (xml_get(level, "target"))
		return nodes_by_name(cib, xml_text(level, "target"), strcasecmp);
	if (xml_get(level, "target-pattern"))
		return nodes_by_pattern(cib, xml_text(level, "target-pattern"));
	for (uint32_t i = 0; attribute && value && i < cib->node_count; i++)
		nodes |= has_attribute(node[i], attribute, value) ? cib->node[i].bit : 0;
	return nodes;
}

/* Return the nodes that the level names with their exact spelling. */
static qd_mask nodes_named(const struct cib *cib, const xmlNode *level)
{
	return nodes_by_name(cib, xml_text(level, "target"), strcmp);
}

/* ---- The levels ---- */

/* Set the selector to the position of the first level that selects its nodes in the same way.
 * Return false if there is no memory. */
static bool selector_set(xmlHashTable *selectors, const xmlNode *e, const struct cib *cib,
			 struct cib_level *level)
{
	const char *kind = xml_get(e, "target")		  ? "target"
			   : xml_get(e, "target-pattern") ? "target-pattern"
							  : "target-attribute";
	const xmlChar *text = (const xmlChar *)xml_text(e, kind);
	const xmlChar *value = (const xmlChar *)xml_text(e, "target-value");
	const struct cib_level *first =
		xmlHashLookup3(selectors, text, value, (const xmlChar *)kind);

	level->selector = (uint32_t)((first ? first : level) - cib->level);
	return first || xmlHashAddEntry3(selectors, text, value, (const xmlChar *)kind, level) == 0;
}

/* Record in the level's devices for which nodes they are listed. */
static void devices_mark(struct cib *cib, const struct cib_level *level)
{
	const char *list = level->devices;
	char id[QD_NODE_NAME_LEN];

	cib->nodes_with_levels |= level->targets;
	while (cib_list_next(&list, id)) {
		const struct cib_device *device = cib_device_find(cib, id);

		if (device)
			cib->device[device - cib->device].listed_for |= level->targets;
	}
}

/*
 * Pacemaker looks a node's name up in a hash table. If that fails, it takes the first entry that
 * matches, in the order of that table. So a name takes precedence, but there is no order among
 * patterns, attributes, and names that differ in case.
 *
 * `named` holds the nodes that any level names.
 */
static bool level_read(struct cib *cib, const xmlNode *e, qd_mask selected, qd_mask named,
		       xmlHashTable *selectors)
{
	struct cib_level *level = &cib->level[cib->level_count++];

	level->targets = (selected & ~named) | nodes_named(cib, e);
	level->index = (uint32_t)strtoul(xml_text(e, "index"), NULL, 10);
	level->devices = strdup(xml_text(e, "devices"));
	if (!level->devices)
		return false;
	qd_text_clean(level->devices);
	devices_mark(cib, level);
	cib->digest = cib_digest_add(cib->digest, e);
	return selector_set(selectors, e, cib, level);
}

int cib_levels_read(struct cib *cib, const xmlNode *const node[QD_NODE_MAX])
{
	const xmlNode *topology = cib_section(cib, "fencing-topology");
	xmlHashTable *selectors;
	qd_mask named = 0;
	uint32_t count = 0;
	bool done;

	for_each_element (e, topology, "fencing-level") {
		if (++count > CIB_LEVELS_MAX)
			return -EFBIG;
		named |= nodes_named(cib, e);
	}
	cib->level = calloc(count + 1, sizeof(*cib->level));
	selectors = xmlHashCreate(0);
	done = cib->level && selectors;
	for_each_element (e, topology, "fencing-level")
		done = done && level_read(cib, e, nodes_selected(cib, e, node), named, selectors);
	xmlHashFree(selectors, NULL);
	return done ? 0 : -ENOMEM;
}
