/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Adds a node to cluster.conf; see cluster_file.h.
 *
 * libxml2 would normalize quotes and white space if it wrote the file. It is therefore used only to
 * check the syntax and to locate the tags, and the new text is inserted at those positions.
 */
#include "cluster_file.h"

#include <libxml/parser.h>
#include <string.h>

#include "config/clusterconf.h"

#define XML_SPACE " \t\r\n"

/* The positions of the changes. Each points into `text`, and is NULL if it was not found. */
struct places {
	xmlParserCtxt *parser;
	const char *text;
	size_t size;
	bool converted;			     /* the file is not in UTF-8 */
	unsigned depth;			     /* the number of open elements */
	const char *nodes_end, *devices_end; /* the '<' of </clusternodes> and of </fencedevices> */
	const char *quorumd;		     /* the '<' of <quorumd> */
};

/* ---- Locating the tags ---- */

/* Return the '<' of the tag that the parser has just read. No attribute can contain a '<'. */
static const char *current_tag(const struct places *p)
{
	const long offset = xmlByteConsumed(p->parser);

	return offset < 0 || (size_t)offset > p->size ? NULL
						      : memrchr(p->text, '<', (size_t)offset);
}

/* Return true if the element has this name and is a child of the outermost element. */
static bool is_section(const struct places *p, const xmlChar *name, const char *wanted)
{
	return p->depth == 2 && strcmp((const char *)name, wanted) == 0;
}

static void on_start(void *data, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
		     int namespace_count, const xmlChar **namespaces, int attribute_count,
		     int defaulted_count, const xmlChar **attributes)
{
	struct places *p = data;

	(void)uri, (void)namespace_count, (void)namespaces;
	(void)attribute_count, (void)defaulted_count, (void)attributes;
	p->converted = p->parser->input->buf && p->parser->input->buf->encoder;
	p->depth++;
	if (!p->quorumd && !prefix && is_section(p, name, "quorumd"))
		p->quorumd = current_tag(p);
}

static void on_end(void *data, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri)
{
	struct places *p = data;

	(void)prefix, (void)uri;
	if (!p->nodes_end && is_section(p, name, "clusternodes"))
		p->nodes_end = current_tag(p);
	if (!p->devices_end && is_section(p, name, "fencedevices"))
		p->devices_end = current_tag(p);
	p->depth--;
}

/* Fill in the positions. Returns false if the text is not well-formed XML. */
static bool places_find(struct places *p)
{
	static const xmlSAXHandler handler = { .startElementNs = on_start,
					       .endElementNs = on_end,
					       .initialized = XML_SAX2_MAGIC };
	bool well_formed;

	p->parser = p->size <= CLUSTERCONF_BYTES_MAX ? xmlNewParserCtxt() : NULL;
	if (!p->parser)
		return false;
	*p->parser->sax = handler;
	p->parser->userData = p;
	/* The parser's own messages are suppressed, because they may quote a password. */
	(void)xmlCtxtReadMemory(p->parser, p->text, (int)p->size, NULL, NULL,
				XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	well_formed = p->parser->wellFormed;
	xmlFreeParserCtxt(p->parser);
	return well_formed;
}

/* Return the start of the tag's line, or NULL unless `tag` is an end tag that begins its line. */
static const char *end_tag_line(const char *text, const char *tag)
{
	if (!tag || tag[1] != '/')
		return NULL;
	while (tag > text && (tag[-1] == ' ' || tag[-1] == '\t'))
		tag--;
	return tag > text && tag[-1] == '\n' ? tag : NULL;
}

/* ---- Writing ---- */

/* Return the end of the attribute whose name begins at `name`. The XML must be well-formed. */
static const char *attribute_end(const char *name)
{
	const char *quote = name + strcspn(name, "\"'");

	return strchr(quote + 1, *quote) + 1;
}

/* Copy the tag up to its last attribute, with master_wins="0". Returns where the copy ended. */
static const char *quorumd_write(const char *tag, FILE *out)
{
	static const char replaced[] = "master_wins";
	const char *at = tag + strlen("<quorumd");

	fprintf(out, "<quorumd %s=\"0\"", replaced);
	for (;;) {
		const char *name = at + strspn(at, XML_SPACE), *end;
		const size_t length = strcspn(name, "=" XML_SPACE);

		if (*name == '/' || *name == '>')
			return at;
		end = attribute_end(name);
		if (length != strlen(replaced) || strncmp(name, replaced, length) != 0)
			fwrite(at, 1, (size_t)(end - at), out);
		at = end;
	}
}

const char *cluster_file_add_node(const char *text, const struct setup_node *node, FILE *out)
{
	struct places p = { .text = text, .size = strlen(text) };
	const char *node_line, *device_line;

	if (!places_find(&p))
		return "is not well-formed XML";

	/* The new text is in UTF-8. In another encoding, it would silently change a password. */
	if (p.converted)
		return "is not in UTF-8; convert it, and remove the encoding from its first line";
	node_line = end_tag_line(text, p.nodes_end);
	device_line = end_tag_line(text, p.devices_end);
	if (!node_line)
		return "has no line that begins with </clusternodes>";
	if (!device_line && node->agent)
		return "has no line that begins with </fencedevices>";
	if (!p.quorumd || strncmp(p.quorumd, "<quorumd", strlen("<quorumd")) != 0)
		return "has no <quorumd>";
	for (const char *at = text; *at;) {
		if (at == node_line)
			generate_clusternode(node, out);
		if (at == device_line)
			generate_fencedevice(node, out);
		if (at == p.quorumd)
			at = quorumd_write(at, out);
		else
			fputc(*at++, out);
	}
	return NULL;
}
