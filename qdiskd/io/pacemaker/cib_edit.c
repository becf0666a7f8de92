/* SPDX-License-Identifier: BSD-3-Clause */
/* Edit the parameters of fence devices in a copy of the CIB. See cib_edit.h. */
#include "cib_edit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "cib_internal.h"

struct cib_editor {
	xmlDoc *doc;
	xmlHashTable *devices; /* the <primitive> of each fence device, by its ID */
	xmlHashTable *ids;     /* all IDs that are or were in use; the entries mean nothing */
};

static bool indexes_fill(struct cib_editor *editor, const struct cib *cib)
{
	for_each_primitive (p, cib) {
		if (!cib_index_add(editor->devices, xml_get(p->own, "id"), p->own))
			return false;
	}
	for_each_below (e, cib->tree->configuration, NULL) {
		if (!cib_index_add(editor->ids, xml_get(e, "id"), editor))
			return false;
	}
	return true;
}

struct cib_editor *cib_editor_new(struct cib *cib)
{
	struct cib_editor *editor = malloc(sizeof(*editor));

	if (!editor)
		return NULL;
	*editor = (struct cib_editor){ .doc = cib->tree->doc,
				       .devices = xmlHashCreate(0),
				       .ids = xmlHashCreate(0) };
	if (editor->devices && editor->ids && indexes_fill(editor, cib))
		return editor;
	cib_editor_free(editor);
	return NULL;
}

void cib_editor_free(struct cib_editor *editor)
{
	if (!editor)
		return;
	xmlHashFree(editor->devices, NULL);
	xmlHashFree(editor->ids, NULL);
	free(editor);
}

/* Return false if there is no memory, or if `e` is NULL. */
static bool attribute_set(xmlNode *e, const char *name, const char *value)
{
	return e && xmlSetProp(e, (const xmlChar *)name, (const xmlChar *)value);
}

/* Append an element with the ID that Pacemaker's tools would choose, PARENT-SUFFIX. If that is taken,
 * add a number. Return NULL if there is no memory, or if `parent` is NULL. */
static xmlNode *element_add(struct cib_editor *editor, xmlNode *parent, const char *name,
			    const char *suffix)
{
	xmlNode *e = parent ? xmlNewChild(parent, NULL, (const xmlChar *)name, NULL) : NULL;
	char id[3 * QD_NODE_NAME_LEN];
	const int size = snprintf(id, sizeof(id), "%.*s-%.*s", QD_NODE_NAME_LEN,
				  xml_text(parent, "id"), QD_NODE_NAME_LEN, suffix);

	for (unsigned number = 1; cib_index_find(editor->ids, id); number++)
		(void)snprintf(id + size, sizeof(id) - (size_t)size, "-%u", number);
	return attribute_set(e, "id", id) && cib_index_add(editor->ids, id, editor) ? e : NULL;
}

static xmlNode *pair_find(const xmlNode *device, const char *kind, const char *name)
{
	for_each_element (set, device, kind) {
		for_each_element (pair, set, "nvpair") {
			if (xml_is(pair, "name", name))
				return pair;
		}
	}
	return NULL;
}

/* Return the set for a new pair, or NULL if there is no memory. One without an ID is a reference. */
static xmlNode *set_get(struct cib_editor *editor, xmlNode *device, const char *kind)
{
	for_each_element (set, device, kind) {
		if (xml_get(set, "id") && !xml_child(set, "rule"))
			return set;
	}
	return element_add(editor, device, kind, kind);
}

static void pairs_delete(xmlNode *device, const char *kind, const char *name)
{
	for (xmlNode *pair; (pair = pair_find(device, kind, name));) {
		xmlUnlinkNode(pair);
		xmlFreeNode(pair);
	}
}

int cib_editor_apply(struct cib_editor *editor, struct cib_edit edit)
{
	const char *kind = edit.meta ? "meta_attributes" : "instance_attributes";
	xmlNode *device = cib_index_find(editor->devices, edit.device), *pair;

	if (!device)
		return -ENOENT;
	if (!edit.value[0]) {
		pairs_delete(device, kind, edit.name);
		return 0;
	}
	pair = pair_find(device, kind, edit.name);
	if (!pair)
		pair = element_add(editor, set_get(editor, device, kind), "nvpair", edit.name);
	return attribute_set(pair, "name", edit.name) && attribute_set(pair, "value", edit.value)
		       ? 0
		       : -ENOMEM;
}

int cib_editor_write(const struct cib_editor *editor, const char *path)
{
	return xmlSaveFormatFileEnc(path, editor->doc, "UTF-8", /* indent */ 1) < 0 ? -EIO : 0;
}
