/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the fence devices among the CIB's resources, with what they inherit from their templates,
 * groups and clones, and with what Pacemaker would restart after an edit. See cib_internal.h. */
#include "cib_internal.h"

#include <errno.h>

/* One pass over the resources. Each index maps an ID to an element. */
struct search {
	struct cib *cib;
	const char *default_role; /* the target-role in rsc_defaults, or NULL */
	xmlHashTable *templates;
	xmlHashTable *ordered; /* what an order constraint may start before something else */
	xmlHashTable *tagged;  /* the members of the tags that are in `ordered` */
	xmlHashTable *shared;  /* the sets of parameters to which another set refers */
};

/* What a resource inherits from its place in groups and clones. */
struct heritage {
	const char *role; /* the nearest target-role, or NULL */
	bool restarts;	  /* its restart would restart a service */
};

/* ---- The indexes ---- */

/* Add these elements below `top` under the value of this attribute. False if there is no memory. */
static bool index_fill(xmlHashTable *index, const xmlNode *top, const char *name,
		       const char *attribute)
{
	for_each_below (e, top, name) {
		if (!cib_index_add(index, xml_get(e, attribute), e))
			return false;
	}
	return true;
}

static bool orders_index(const struct search *s)
{
	for_each_element (order, cib_section(s->cib, "constraints"), "rsc_order") {
		if (!cib_index_add(s->ordered, xml_get(order, "first"), order) ||
		    !index_fill(s->ordered, order, "resource_ref", "id"))
			return false;
	}
	for_each_element (tag, cib_section(s->cib, "tags"), "tag") {
		if (cib_index_find(s->ordered, xml_get(tag, "id")) &&
		    !index_fill(s->tagged, tag, "obj_ref", "id"))
			return false;
	}
	return true;
}

static bool indexes_fill(const struct search *s)
{
	return s->templates && s->ordered && s->tagged && s->shared && orders_index(s) &&
	       index_fill(s->templates, cib_section(s->cib, "resources"), "template", "id") &&
	       index_fill(s->shared, s->cib->tree->configuration, "instance_attributes", "id-ref");
}

/* ---- One resource ---- */

static const xmlNode *template_of(const struct search *s, const xmlNode *primitive)
{
	return cib_index_find(s->templates, xml_get(primitive, "template"));
}

static bool is_fence_device(const struct search *s, const xmlNode *primitive)
{
	const xmlNode *template = template_of(s, primitive);

	return xml_is(template ? template : primitive, "class", "stonith");
}

/* Return true if something may be ordered after the resource, its template, or a tag of either. */
static bool has_dependents(const struct search *s, const xmlNode *resource)
{
	const char *id = xml_get(resource, "id"), *template = xml_get(resource, "template");

	return cib_index_find(s->ordered, id) || cib_index_find(s->tagged, id) ||
	       cib_index_find(s->ordered, template) || cib_index_find(s->tagged, template);
}

/* Return true if another resource refers to the device's parameters, and would change with them. */
static bool shares_parameters(const struct search *s, const xmlNode *device)
{
	for_each_element (set, device, "instance_attributes") {
		if (cib_index_find(s->shared, xml_get(set, "id")))
			return true;
	}
	return false;
}

static int primitive_add(const struct search *s, xmlNode *e, struct heritage heritage)
{
	struct cib_tree *tree = s->cib->tree;
	const xmlNode *template = template_of(s, e);
	const char *role = heritage.role ? heritage.role : cib_role(template, s->default_role);

	if (tree->primitive_count == CIB_DEVICES_MAX)
		return -EFBIG;
	tree->primitive[tree->primitive_count++] = (struct cib_primitive){
		.own = e,
		.template = template,
		.stopped = cib_role_is_stopped(role),
		.edit_restarts = heritage.restarts || s->cib->unfences || shares_parameters(s, e),
	};
	return 0;
}

/* ---- All resources ---- */

/* The later members of a group restart with an earlier one. Return the last member that is a service
 * or has something ordered after it, or NULL. */
static const xmlNode *last_needed_member(const struct search *s, const xmlNode *group)
{
	const xmlNode *last = NULL;

	for_each_element (e, group, "primitive") {
		if (!is_fence_device(s, e) || has_dependents(s, e))
			last = e;
	}
	return last;
}

/* The parser limits the depth of a document, and with it that of this recursion. */
static int members_search(const struct search *s, const xmlNode *parent, struct heritage heritage)
{
	const xmlNode *ahead = xml_is_named(parent, "group") ? last_needed_member(s, parent) : NULL;
	int rc = 0;

	for (xmlNode *e = xml_child(parent, NULL); e && rc == 0; e = xml_next(e, NULL)) {
		const bool is_primitive = xml_is_named(e, "primitive");
		struct heritage own;

		if (e == ahead)
			ahead = NULL;
		if (is_primitive && !is_fence_device(s, e))
			continue;
		own.role = cib_role(e, heritage.role);
		own.restarts = heritage.restarts || ahead || has_dependents(s, e);
		rc = is_primitive ? primitive_add(s, e, own) : members_search(s, e, own);
	}
	return rc;
}

int cib_primitives_read(struct cib *cib)
{
	const struct search s = { .cib = cib,
				  .default_role = cib_role(cib_section(cib, "rsc_defaults"), NULL),
				  .templates = xmlHashCreate(0),
				  .ordered = xmlHashCreate(0),
				  .tagged = xmlHashCreate(0),
				  .shared = xmlHashCreate(0) };
	const struct heritage none = { .role = NULL };
	const int rc = indexes_fill(&s) ? members_search(&s, cib_section(cib, "resources"), none)
					: -ENOMEM;

	xmlHashFree(s.templates, NULL);
	xmlHashFree(s.ordered, NULL);
	xmlHashFree(s.tagged, NULL);
	xmlHashFree(s.shared, NULL);
	return rc;
}
