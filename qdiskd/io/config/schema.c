/* SPDX-License-Identifier: BSD-3-Clause */
/* The allowed nesting of cluster.conf elements, and the RELAX NG schema that is derived from it. */

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "internal.h"

/* How unknown attributes and children of an element are treated. */
enum unknown {
	NOTICED,  /* ignored with a notice */
	REJECTED, /* rejected */
	ALLOWED,  /* any attribute is accepted silently; children are treated as with NOTICED */
};

static const struct place {
	const char *parent, *name;
	enum unknown unknown;
} places[] = {
	{ "", "cluster", NOTICED },
	{ "cluster", "cman", NOTICED },
	{ "cman", "multicast", ALLOWED },
	{ "cman", "altmulticast", ALLOWED },
	{ "cluster", "totem", NOTICED },
	{ "totem", "interface", NOTICED },
	{ "cluster", "clusternodes", NOTICED },
	{ "clusternodes", "clusternode", NOTICED },
	{ "clusternode", "altname", NOTICED },
	{ "clusternode", "fence", NOTICED },
	{ "fence", "method", NOTICED },
	{ "method", "device", ALLOWED },
	{ "clusternode", "unfence", NOTICED },
	{ "unfence", "device", ALLOWED },
	{ "cluster", "fencedevices", NOTICED },
	{ "fencedevices", "fencedevice", ALLOWED },
	{ "cluster", "fence_daemon", NOTICED },
	{ "cluster", "logging", NOTICED },
	{ "logging", "logging_daemon", NOTICED },
	{ "cluster", "quorumd", REJECTED },
	{ "quorumd", "heuristic", REJECTED },
};

#define for_each_place(p) \
	for (const struct place *p = places; p < places + sizeof(places) / sizeof(places[0]); p++)

/* Children of <cluster> that belong to other programs and are ignored silently. */
static const char foreign_elements[] =
	"dlm gfs_controld group rm clvmd fence_xvmd event amf aisexec service uidgid";

static const struct place *find_place(const char *parent, const char *name)
{
	for_each_place (p) {
		if (strcmp(p->parent, parent) == 0 && strcmp(p->name, name) == 0)
			return p;
	}
	return NULL;
}

/* Return true if the file that `e` comes from can have the attribute that `r` describes. */
static bool file_has(const struct clusterconf_element *e, const struct setting *r)
{
	return !e->key_before || !setting_is_cman_only(r);
}

/* Return true if `e` can have this attribute, by the rules for the element named `as`. */
static bool is_known(const struct clusterconf_element *e, const char *as, const char *attribute)
{
	for_each_setting (r, as) {
		if (strcmp(r->name, attribute) == 0)
			return file_has(e, r);
	}
	return strcmp(as, "logging_daemon") == 0 && is_known(e, "logging", attribute);
}

/* The message does not quote the value: it may be a password= in the wrong element. */
static bool reject_attribute(struct clusterconf *cc, const struct clusterconf_element *e,
			     const char *name)
{
	char place[CLUSTERCONF_PLACE_LEN], allowed[400] = "";

	for_each_setting (r, e->name) {
		if (file_has(e, r))
			qd_text_add(allowed, sizeof(allowed), " %s", r->name);
	}
	return clusterconf_reject(
		cc, e->line, "%s\"***\" is invalid: there is no such %s; expected:%s",
		clusterconf_place_of(e, name, place),
		e->key_before ? "key, so remove it or correct its name" : "attribute", allowed);
}

static bool check_attribute(struct clusterconf *cc, const struct place *place,
			    const struct clusterconf_element *e,
			    const struct clusterconf_attribute *a)
{
	char where[CLUSTERCONF_PLACE_LEN];

	for (const char *c = a->value; *c; c++) {
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			return clusterconf_reject(
				cc, e->line,
				"%s\"***\" contains a line break or another control character (byte "
				"%#04x); expected: printable text on one line",
				clusterconf_place_of(e, a->name, where),
				(unsigned)(unsigned char)*c);
	}
	if (place->unknown == ALLOWED || is_known(e, e->name, a->name))
		return true;
	if (place->unknown == REJECTED)
		return reject_attribute(cc, e, a->name);
	clusterconf_notice(cc, e->line, "<%s> %.64s=\"***\" is unknown and is ignored", e->name,
			   a->name);
	return true;
}

/* Return the element in which one with this name belongs, or NULL if there is none. */
static const char *parent_of(const char *name)
{
	for_each_place (p) {
		if (p->parent[0] && strcmp(p->name, name) == 0)
			return p->parent;
	}
	return NULL;
}

static void warn_ignored(struct clusterconf *cc, const struct clusterconf_element *e)
{
	const char *parent = parent_of(e->name);

	if (parent)
		clusterconf_warn(cc, e->line, "<%s> inside <%.64s> is ignored; move it into <%s>",
				 e->name, e->parent->name, parent);
	else
		clusterconf_warn(
			cc, e->line,
			"<%.64s> inside <%s> is unknown and is ignored; correct its name or remove it",
			e->name, e->parent->name);
}

/* Look for our elements inside that of another program. The parser bounds the depth of the tree. */
static void check_foreign_element(struct clusterconf *cc, const struct clusterconf_element *e)
{
	for (const struct clusterconf_element *c = e->children; c; c = c->next) {
		if (parent_of(c->name))
			warn_ignored(cc, c);
		else
			check_foreign_element(cc, c);
	}
}

/* Check the attributes and, recursively, the children of a known element. */
static bool check_element(struct clusterconf *cc, const struct place *place,
			  const struct clusterconf_element *e)
{
	bool good = true;

	for (const struct clusterconf_attribute *a = e->attributes; a; a = a->next)
		good = check_attribute(cc, place, e, a) && good;
	if (e->text_line)
		clusterconf_warn(cc, e->text_line,
				 "text inside <%s> is ignored; add the missing '<' of an element, "
				 "or put the text between <!-- and -->",
				 e->name);
	for (const struct clusterconf_element *c = e->children; c; c = c->next) {
		const struct place *below = find_place(e->name, c->name);

		/* The table bounds the recursion, because no element can contain itself. */
		if (below)
			good = check_element(cc, below, c) && good;
		else if (place->unknown == REJECTED)
			good = clusterconf_reject(
				cc, c->line, "<%.64s> is not allowed inside <%s>; expected: %s",
				c->name, e->name,
				strcmp(e->name, "quorumd") == 0 ? "<heuristic>" : "no element");
		else if (place != places ||
			 !qd_text_is_one_of(c->name, strlen(c->name), foreign_elements))
			warn_ignored(cc, c);
		else
			check_foreign_element(cc, c);
	}
	return good;
}

bool clusterconf_schema(struct clusterconf *cc, const struct clusterconf_element *root)
{
	return check_element(cc, &places[0], root);
}

/* ---- RELAX NG schema, for XML editors ---- */

/* Add a name to an <except> list. The first call opens the list. */
static void put_except(FILE *f, const char *name, bool *any)
{
	(void)fprintf(f, "%s<name>%s</name>", *any ? "" : "<except>", name);
	*any = true;
}

static bool is_typed(const struct setting *r)
{
	return r->kind != AS_KNOWN && r->kind != AS_UNUSED && r->kind != AS_OBSOLETE;
}

/* Print a list such as "on, off" as a case-insensitive pattern: [Oo][Nn]|[Oo][Ff][Ff] */
static void put_words(FILE *f, const char *words)
{
	for (; *words; words++) {
		if (*words == ',')
			(void)fputc('|', f);
		else if (isalpha((unsigned char)*words))
			(void)fprintf(f, "[%c%c]", toupper((unsigned char)*words), *words);
		else if (*words != ' ')
			(void)fputc(*words, f);
	}
}

static void put_type(FILE *f, const struct setting *r)
{
	if (r->kind == AS_NUMBER) {
		(void)fprintf(
			f,
			"<data type=\"unsignedLong\"><param name=\"minInclusive\">%u</param><param "
			"name=\"maxInclusive\">%u</param><param "
			"name=\"pattern\">[0-9]{1,10}</param></data>",
			r->min, r->max);
		return;
	}
	/* A token may have spaces around it. */
	(void)fprintf(f, "<data type=\"%s\"><param name=\"pattern\">",
		      r->kind == AS_TEXT || r->kind == AS_PATH || r->kind == AS_POOL_NAME
			      ? "string"
			      : "token");
	if (r->kind == AS_WORD || r->kind == AS_FLAG)
		put_words(f, r->kind == AS_FLAG ? CLUSTERCONF_FLAG_WORDS : r->words);
	else if (r->kind == AS_DELAY)
		(void)fprintf(f, "-?[0-9]+");
	else if (r->kind == AS_MS)
		(void)fprintf(f, "[0-9]*\\.[0-9]+s?|[0-9]+s?|[0-9]+ms%s%s", r->words ? "|" : "",
			      r->words ? r->words : "");
	else if (r->kind == AS_UUID)
		(void)fprintf(f, "[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}");
	else if (r->kind == AS_PATH)
		(void)fprintf(f, "/.{0,%zu}%s%s", r->size - 2, r->words ? "|" : "",
			      r->words ? r->words : "");
	else if (r->kind == AS_TEXT || r->kind == AS_POOL_NAME)
		(void)fprintf(f, ".{1,%zu}",
			      (r->kind == AS_POOL_NAME ? QD_NODE_NAME_LEN : r->size) - 1);
	else
		(void)fprintf(f, ".*");
	(void)fprintf(f, "</param></data>");
}

/*
 * Print the optional attributes of an element that allows no unknown ones. Attributes of one type
 * share a single pattern with the union of their limits, because libxml2's validation time doubles
 * with every separately declared attribute that a file uses.
 */
static void put_groups(FILE *f, const char *element)
{
	for (enum setting_kind kind = AS_NUMBER; kind <= AS_UNUSED; kind++) {
		struct setting all = { .kind = kind, .min = UINT32_MAX };

		for_each_setting (r, element) {
			if (r->kind != kind || r->need)
				continue;
			(void)fprintf(f, "%s<name>%s</name>",
				      all.name ? "" : "\t<zeroOrMore><attribute><choice>", r->name);
			all.name = r->name;
			all.min = r->min < all.min ? r->min : all.min;
			all.max = r->max > all.max ? r->max : all.max;
			all.size = r->size > all.size ? r->size : all.size;
			all.words = r->words ? r->words : all.words;
		}
		if (!all.name)
			continue;
		(void)fprintf(f, "</choice>");
		put_type(f, &all);
		(void)fprintf(f, "</attribute></zeroOrMore>\n");
	}
}

static void put_attributes(FILE *f, const struct place *p)
{
	bool any = false;

	for_each_setting (r, p->name) {
		if (!r->need && (p->unknown == REJECTED || !is_typed(r)))
			continue;
		(void)fprintf(f, "\t%s<attribute name=\"%s\">", r->need ? "" : "<optional>",
			      r->name);
		put_type(f, r);
		(void)fprintf(f, "</attribute>%s\n", r->need ? "" : "</optional>");
	}
	if (p->unknown == REJECTED) {
		put_groups(f, p->name);
		return;
	}
	(void)fprintf(f, "\t<zeroOrMore><attribute><anyName>");
	for_each_setting (r, p->name) {
		if (is_typed(r) || r->need)
			put_except(f, r->name, &any);
	}
	(void)fprintf(f, "%s</anyName></attribute></zeroOrMore>\n", any ? "</except>" : "");
}

static void put_children(FILE *f, const struct place *p)
{
	bool any = false;

	(void)fprintf(f, "\t<zeroOrMore><choice><text/>");
	for_each_place (c) {
		if (strcmp(c->parent, p->name) == 0)
			(void)fprintf(f, "<ref name=\"%s\"/>", c->name);
	}
	if (p->unknown != REJECTED) {
		(void)fprintf(f, "<element><anyName>");
		for_each_place (c) {
			if (strcmp(c->parent, p->name) == 0)
				put_except(f, c->name, &any);
		}
		(void)fprintf(f, "%s</anyName><ref name=\"anything\"/></element>",
			      any ? "</except>" : "");
	}
	(void)fprintf(f, "</choice></zeroOrMore>\n");
}

void clusterconf_schema_print(FILE *f)
{
	(void)fprintf(f,
		      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
		      "<!-- cluster.conf(5) for XML editors. A schema cannot detect every error,\n"
		      "     such as duplicate IDs, so also run ccs_config_validate(8). -->\n"
		      "<grammar xmlns=\"http://relaxng.org/ns/structure/1.0\"\n"
		      "\t datatypeLibrary=\"http://www.w3.org/2001/XMLSchema-datatypes\">\n"
		      "<start><ref name=\"cluster\"/></start>\n"
		      "<define "
		      "name=\"anything\"><mixed><zeroOrMore><choice><attribute><anyName/></"
		      "attribute><element><anyName/><ref "
		      "name=\"anything\"/></element></choice></zeroOrMore></mixed></define>\n");
	for_each_place (p) {
		if (strcmp(p->parent, "unfence") == 0) /* <device> is the same as in <method> */
			continue;
		(void)fprintf(f, "<define name=\"%s\"><element name=\"%s\">\n", p->name, p->name);
		put_attributes(f, p);
		put_children(f, p);
		(void)fprintf(f, "</element></define>\n");
	}
	(void)fprintf(f, "</grammar>\n");
}
