/* SPDX-License-Identifier: BSD-3-Clause */
/* Parse Pacemaker's XML documents with libxml2, and walk their trees. See xml.h. */
#include "xml.h"

#include <libxml/parser.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>

#if LIBXML_VERSION >= 21200
typedef const xmlError *error_pointer;
#else
typedef xmlErrorPtr error_pointer;
#endif

/* NOBLANKS and COMPACT save memory. Pacemaker always writes UTF-8. */
#define PARSE_OPTIONS \
	(XML_PARSE_NONET | XML_PARSE_NOBLANKS | XML_PARSE_COMPACT | XML_PARSE_IGNORE_ENC)

/* ---- Parsing ---- */

/* The parser's private pointer leads to the line of the first error. */
static void failure_record(xmlParserCtxt *parser, int line)
{
	int *first = parser->_private;

	if (!*first)
		*first = line > 0 ? line : 1;
}

static void on_error(void *parser, error_pointer error)
{
	if (error->level >= XML_ERR_ERROR && error->domain != XML_FROM_NAMESPACE)
		failure_record(parser, error->line);
}

/* Errors about encodings bypass on_error(), and quote the input. */
static void on_other_error(void *context, const char *format, ...)
{
	(void)context, (void)format;
}

static void on_doctype(void *context, const xmlChar *name, const xmlChar *public_id,
		       const xmlChar *system_id)
{
	xmlParserCtxt *parser = context;

	(void)name, (void)public_id, (void)system_id;
	failure_record(parser, parser->input->line);
	xmlStopParser(parser);
}

/* The part of the document that the parser has yet to read. */
struct input {
	const char *bytes;
	size_t size;
};

/* libxml2 refuses to hold more than 10 MB of input at once, unless all of its limits are lifted. It
 * therefore gets the document in pieces. */
static int on_read(void *context, char *buffer, int capacity)
{
	struct input *input = context;
	const size_t size = MIN(input->size, (size_t)capacity);

	if (size == 0)
		return 0;
	memcpy(buffer, input->bytes, size);
	input->bytes += size;
	input->size -= size;
	return (int)size;
}

xmlDoc *xml_parse(const char *bytes, size_t size, int *ret_line)
{
	xmlParserCtxt *parser = xmlNewParserCtxt();
	struct input input = { bytes, size };
	xmlDoc *doc = NULL;
	int line = 0;

	(void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0); /* cannot fail: the argument is valid */
	xmlSetGenericErrorFunc(NULL, on_other_error);
	if (parser) {
		parser->_private = &line;
		parser->sax->serror = on_error;
		parser->sax->internalSubset = on_doctype;
		doc = xmlCtxtReadIO(parser, on_read, NULL, &input, NULL, NULL, PARSE_OPTIONS);
		xmlFreeParserCtxt(parser);
	}
	if (doc && !line)
		return doc;

	/* Without memory, or at one of its limits, libxml2 may return the start of the document. */
	xmlFreeDoc(doc);
	if (ret_line)
		*ret_line = line;
	return NULL;
}

/* ---- Attributes ---- */

/* Without a document type, the parser stores the whole value in one text node. */
const char *xml_get(const xmlNode *e, const char *attribute)
{
	for (const xmlAttr *a = e ? e->properties : NULL; a; a = a->next) {
		if (!a->ns && strcmp((const char *)a->name, attribute) == 0)
			return a->children && a->children->content
				       ? (const char *)a->children->content
				       : "";
	}
	return NULL;
}

const char *xml_text(const xmlNode *e, const char *attribute)
{
	const char *text = xml_get(e, attribute);

	return text ? text : "";
}

bool xml_is(const xmlNode *e, const char *attribute, const char *value)
{
	const char *text = xml_get(e, attribute);

	return text && strcmp(text, value) == 0;
}

/* ---- Elements ---- */

bool xml_is_named(const xmlNode *node, const char *name)
{
	return node && node->type == XML_ELEMENT_NODE &&
	       (!name || strcmp((const char *)node->name, name) == 0);
}

static xmlNode *first_from(xmlNode *node, const char *name)
{
	while (node && !xml_is_named(node, name))
		node = node->next;
	return node;
}

xmlNode *xml_child(const xmlNode *parent, const char *name)
{
	return parent ? first_from(parent->children, name) : NULL;
}

xmlNode *xml_next(const xmlNode *e, const char *name)
{
	return e ? first_from(e->next, name) : NULL;
}

/* Return the element that follows `e` in document order, or NULL at the end of `top`. */
static xmlNode *following(const xmlNode *top, const xmlNode *e)
{
	xmlNode *next = xml_child(e, NULL);

	for (; !next && e && e != top; e = e->parent)
		next = xml_next(e, NULL);
	return next;
}

xmlNode *xml_below(const xmlNode *top, const xmlNode *e, const char *name)
{
	xmlNode *next = following(top, e);

	while (next && !xml_is_named(next, name))
		next = following(top, next);
	return next;
}
