/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The mode "xml"; see redact.h. libxml2 parses the whole input first. Only elements and their
 * attributes are then printed, one tag per line and in UTF-8, so nothing else can carry a secret.
 * The parser's limit on the depth of a document bounds the recursion.
 */
#include <err.h>
#include <libxml/parser.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "redact.h"

#define PARSE_OPTIONS (XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING)

/* The state of the traversal, which each element passes on to its children. */
struct walk {
	FILE *secrets;
	bool in_rm;	 /* inside <rm> of cluster.conf, attributes are the parameters of agents */
	bool in_comment; /* secrets are recorded, but nothing is printed */
};

/* ---- Parsing ---- */

/* The messages of libxml2 quote the input. Those about encodings ignore XML_PARSE_NOERROR. */
static void on_error(void *context, const char *format, ...)
{
	(void)context;
	(void)format;
}

/* A document type can define entities and default values. Exit before the parser reads any. */
static void on_doctype(void *context, const xmlChar *name, const xmlChar *public_id,
		       const xmlChar *system_id)
{
	(void)context;
	(void)name;
	(void)public_id;
	(void)system_id;
	errx(1, "the input has a document type declaration");
}

static bool has_stopped(xmlParserCtxt *parser)
{
#if LIBXML_VERSION >= 21400
	return xmlCtxtIsStopped(parser);
#else
	return parser->disableSAX;
#endif
}

static xmlDoc *input_parse(void)
{
	xmlParserCtxt *parser = xmlNewParserCtxt();
	xmlDoc *doc;

	if (!parser)
		errx(1, "out of memory");
	xmlSetGenericErrorFunc(NULL, on_error);
	parser->sax->internalSubset = on_doctype;
	doc = xmlCtxtReadFd(parser, STDIN_FILENO, NULL, NULL, PARSE_OPTIONS);

	/* At one of its limits, libxml2 may stop and still return the start of the document. */
	if (!doc || has_stopped(parser))
		errx(1, "the input is not well-formed XML, or is too large");
	xmlFreeParserCtxt(parser);
	return doc;
}

/* ---- Attributes ---- */

static bool is_named(const xmlNode *element, const char *name)
{
	return xmlStrEqual(element->name, (const xmlChar *)name);
}

/* Without a document type, the parser stores the whole value in one text node. */
static const char *value_of(const xmlAttr *attribute)
{
	return attribute && attribute->children ? (const char *)attribute->children->content : "";
}

static struct remainder nvpair_filter(FILE *secrets, const xmlNode *nvpair, const char *value)
{
	const char *name = value_of(xmlHasNsProp(nvpair, (const xmlChar *)"name", NULL));
	const bool is_option = is_named(nvpair->parent, "cluster_property_set") ||
			       is_named(nvpair->parent, "meta_attributes");

	return redact_value(secrets, name, value,
			    is_option ? &allowed_options : &allowed_parameters);
}

static struct remainder attribute_filter(struct walk w, const xmlAttr *attribute)
{
	static struct pattern any_name = { .source = "." };
	const char *name = (const char *)attribute->name, *value = value_of(attribute);
	const xmlNode *element = attribute->parent;

	if (attribute->ns)
		return redact_secret(w.secrets, name, value);
	if ((is_named(element, "node") && strcmp(name, "uname") == 0) ||
	    (is_named(element, "clusternode") && strcmp(name, "name") == 0))
		redact_record_node(w.secrets, value);
	if (is_named(element, "heuristic") && strcmp(name, "program") == 0)
		return redact_command(w.secrets, value);

	/* Prose is not recorded, because its words would cut off unrelated messages. */
	if (strcmp(name, "description") == 0 || strcmp(name, "exit-reason") == 0)
		return (struct remainder){ .is_cut = true };
	if (is_named(element, "nvpair") && strcmp(name, "value") == 0)
		return nvpair_filter(w.secrets, element, value);
	if (is_named(element, "expression") && strcmp(name, "value") == 0)
		return redact_value(w.secrets, name, value, &any_name);
	if (w.in_rm || is_named(element, "device") || is_named(element, "fencedevice"))
		return redact_value(w.secrets, name, value, &allowed_parameters);
	return redact_value(w.secrets, name, value, &allowed_attributes);
}

static void name_print(const char *before, const xmlNs *ns, const xmlChar *name, const char *after)
{
	const char *prefix = ns && ns->prefix ? (const char *)ns->prefix : "";

	printf("%s%s%s%s%s", before, prefix, *prefix ? ":" : "", (const char *)name, after);
}

static void attribute_print(const xmlAttr *attribute, struct remainder kept)
{
	const char *value = value_of(attribute);

	name_print(" ", attribute->ns, attribute->name, "=\"");
	for (size_t i = 0; i < kept.size; i++) {
		const char *reference = redact_xml_escape(value[i]);

		if (reference)
			printf("%s", reference);
		else
			putchar(value[i]);
	}
	printf("%s\"", kept.is_cut ? REDACT_MARK : "");
}

/* ---- Elements, comments and text ---- */

static void children_filter(struct walk w, const xmlNode *parent);

static void element_print(struct walk w, const xmlNode *element)
{
	name_print("<", element->ns, element->name, "");
	for (const xmlAttr *a = element->properties; a; a = a->next)
		attribute_print(a, attribute_filter(w, a));
	if (!element->children) {
		puts("/>");
		return;
	}
	puts(">");
	children_filter(w, element);
	name_print("</", element->ns, element->name, ">\n");
}

static void element_record(struct walk w, const xmlNode *element)
{
	for (const xmlAttr *a = element->properties; a; a = a->next)
		attribute_filter(w, a);
	children_filter(w, element);
}

/* Older messages may quote the secrets of elements that have since been commented out. */
static void comment_record(struct walk w, const char *comment)
{
	xmlDoc *doc;
	char *text;

	if (asprintf(&text, "<comment>%s</comment>", comment) < 0)
		errx(1, "out of memory");
	doc = xmlReadDoc((const xmlChar *)text, NULL, NULL, PARSE_OPTIONS);
	w.in_comment = true;
	if (doc && doc->children)
		children_filter(w, doc->children);
	xmlFreeDoc(doc);
	free(text);
}

/* Record each line without its indentation, which would make a stray character seem long enough. */
static void text_record(FILE *secrets, const char *text)
{
	char *copy = strdup(text), *rest = copy;

	if (!copy)
		errx(1, "out of memory");
	for (const char *line; (line = strsep(&rest, "\n"));)
		redact_secret(secrets, "", line + strspn(line, " \t"));
	free(copy);
}

static void nodes_filter(struct walk w, const xmlNode *first)
{
	for (const xmlNode *node = first; node; node = node->next) {
		const char *text = node->content ? (const char *)node->content : "";

		if (w.in_comment) {
			if (node->type == XML_ELEMENT_NODE)
				element_record(w, node);
		} else if (node->type == XML_ELEMENT_NODE) {
			element_print(w, node);
		} else if (node->type == XML_COMMENT_NODE) {
			comment_record(w, text);
		} else if (node->type == XML_TEXT_NODE || node->type == XML_CDATA_SECTION_NODE) {
			text_record(w.secrets, text);
		}
	}
}

static void children_filter(struct walk w, const xmlNode *parent)
{
	w.in_rm |= is_named(parent, "rm");
	nodes_filter(w, parent->children);
}

void redact_xml(FILE *secrets)
{
	xmlDoc *doc = input_parse();

	nodes_filter((struct walk){ .secrets = secrets }, doc->children);
	xmlFreeDoc(doc);
}
