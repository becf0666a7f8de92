/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What the files of the CIB's reader share. Each calls only files that are listed before it:
 *
 *	cib_values.c      names, booleans, durations, digests and indexes
 *	cib_queries.c     the questions in cib.h, which need no tree
 *	cib_properties.c  the cluster properties
 *	cib_services.c    DLM, the health agent and the addresses of the services
 *	cib_primitives.c  finding the fence devices among the resources, and what an edit would restart
 *	cib_devices.c     the parameters and targets of the fence devices
 *	cib_levels.c      the fencing levels
 *	cib_recovery.c    whether it matters to the services who fences a lost node
 *	cib.c             the document, its limits and its nodes
 *
 * cib_change.c, cib_edit.c and service_disks.c build on them. No code may search the document once
 * for each resource, device or level; it uses an index instead.
 * An element that is passed in may be NULL.
 */
#ifndef QD_PACEMAKER_CIB_INTERNAL_H
#define QD_PACEMAKER_CIB_INTERNAL_H

#include <libxml/hash.h>

#include "cib.h"
#include "xml.h"

/** Pacemaker's spellings of the two boolean values. Case does not matter. */
#define CIB_TRUE  "true yes on y 1"
#define CIB_FALSE "false no off n 0"

/** The parameter of a fence device that add-disk sets to 1. */
#define CIB_RETRIES "pcmk_status_retries"

/** A <primitive> of class stonith, even one that is disabled. */
struct cib_primitive {
	xmlNode *own;
	const xmlNode *template;	 /* supplies its defaults; may be NULL */
	const struct cib_device *device; /* NULL if it is disabled */
	bool stopped;			 /* it has or inherits target-role=Stopped */
	bool edit_restarts;		 /* as in struct cib_device */
};

/** The document, and the indexes that lead into it. */
struct cib_tree {
	xmlDoc *doc;
	xmlNode *configuration;	    /* the element of this name, or NULL */
	xmlHashTable *device_by_id; /* the struct cib_device for each ID, without any ":0" */
	uint32_t primitive_count;
	struct cib_primitive primitive[CIB_DEVICES_MAX]; /* in document order */
};

/** Iterate over the primitives of the fence devices. */
#define for_each_primitive(p, cib)                             \
	for (struct cib_primitive *p = (cib)->tree->primitive; \
	     p < (cib)->tree->primitive + (cib)->tree->primitive_count; p++)

/* ---- cib_values.c. `names`, `values` and `words` are lists that are separated by spaces. ---- */

/** Return the child of <configuration> that has this name, or NULL. */
xmlNode *cib_section(const struct cib *cib, const char *name);

/** Return true if the attribute is set to one of these words. */
bool cib_is_one_of(const xmlNode *e, const char *attribute, const char *words);

/** Return the value of the first pair below `e` that has one of these names, or NULL. */
const char *cib_value_below(const xmlNode *e, const char *names);

/** Return true if any pair below `e` gives one of these names one of these values. */
bool cib_may_be(const xmlNode *e, const char *names, const char *values);

/** Return true if any pair below `e` gives one of these names none of these values. */
bool cib_may_differ(const xmlNode *e, const char *names, const char *values);

/**
 * Return the longest duration that a pair below `e` gives one of these names, or 0. A list of delays
 * by node, such as "n1:0;n2:5", is not understood and therefore counts as the longest.
 */
uint32_t cib_longest_ms(const xmlNode *e, const char *names);

/** Return true if the parameters in `e` have rules, or refer to ones that are defined elsewhere. */
bool cib_needs_evaluation(const xmlNode *e);

/** Return the element's own target-role, or `otherwise`, which may be NULL. */
const char *cib_role(const xmlNode *e, const char *otherwise);

/** Return true if the target-role, which may be NULL, disables a resource. */
bool cib_role_is_stopped(const char *role);

/** Return true if the text, which may be NULL, is a name of valid length that is safe to log. */
bool cib_is_word(const char *text);

/** Copy a name, or `otherwise` if cib_is_word() is false for it. */
void cib_name_copy(char ret_name[QD_NODE_NAME_LEN], const char *name, const char *otherwise);

/** Add the values of the element's attributes to a digest, and return the result. */
uint32_t cib_digest_add(uint32_t digest, const xmlNode *e);

/** Add an entry unless `key` is NULL or already has one. Return false if there is no memory. */
bool cib_index_add(xmlHashTable *index, const char *key, void *entry);

/** Return the entry, or NULL if there is none or `key` is NULL. */
void *cib_index_find(xmlHashTable *index, const char *key);

/* ---- The steps of the reader, in their order. Each fills its part of `cib`. ---- */

/** Read the cluster properties and the timeouts. */
void cib_properties_read(struct cib *cib);

/** Read what concerns the services. */
void cib_services_read(struct cib *cib);

/** Fill tree->primitive. Return 0, -ENOMEM, or -EFBIG if there are too many fence devices. */
int cib_primitives_read(struct cib *cib);

/** Read the enabled fence devices. This needs the nodes. Return 0 or -ENOMEM. */
int cib_devices_read(struct cib *cib);

/**
 * Read the fencing levels.
 *
 * @param node  the element of each entry in cib->node
 * @return 0, -ENOMEM, or -EFBIG if there are too many
 */
int cib_levels_read(struct cib *cib, const xmlNode *const node[QD_NODE_MAX]);

#endif
