/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reading of a configuration file, and parsing of XML into a tree.
 *
 * libxml2 is used as a SAX parser that fills a tree of our own, so that the limits on size, depth
 * and memory are enforced during parsing. Parsing stops at a document type declaration, which rules
 * out custom entities, default attributes and external files. Only the five predefined entities and
 * character references are expanded.
 */

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config.h"
#include "internal.h"
#include "io/system/file.h"

#include <libxml/parser.h>

#if LIBXML_VERSION >= 21200
typedef const xmlError *error_pointer;
#else
typedef xmlErrorPtr error_pointer;
#endif

#define UNUSED	   __attribute__((unused))
#define DEPTH_MAX  32u
#define TREE_BYTES 33554432u /* 1 MiB of the shortest elements takes 25 MiB */

/* Arena for the tree. Nothing is freed; each parse starts again at the beginning. */
static _Alignas(16) char tree[TREE_BYTES];

struct build {
	struct clusterconf *cc;
	xmlParserCtxtPtr parser;
	size_t tree_used;
	struct clusterconf_element *root, *open; /* `open`: the innermost unclosed element */
	unsigned depth;				 /* number of unclosed elements */
};

/*
 * Return the line on which the tag that was just parsed begins; libxml2 reports where it ends.
 * Searching backward for '<' is safe because an attribute value cannot contain one.
 */
static uint32_t tag_line(const struct build *b)
{
	const xmlParserInput *in = b->parser->input;
	long line = in->line;

	for (const xmlChar *p = in->cur; p > in->base && p[-1] != '<'; p--) {
		if (p[-1] == '\n')
			line--;
	}
	return line > 0 ? (uint32_t)line : 1;
}

static void *arena_alloc(struct build *b, size_t size)
{
	void *at = tree + b->tree_used;

	size = (size + 15) & ~(size_t)15;
	assert(size <= TREE_BYTES - b->tree_used);
	b->tree_used += size;
	return at;
}

/* Copy `length` bytes of text into the arena, preceded by "PREFIX:" if there is a prefix. */
static const char *arena_copy_text(struct build *b, const xmlChar *prefix, const xmlChar *text,
				   size_t length)
{
	size_t before = prefix ? strlen((const char *)prefix) + 1 : 0;
	char *copy = arena_alloc(b, before + length + 1);

	if (prefix) {
		memcpy(copy, prefix, before - 1);
		copy[before - 1] = ':';
	}
	memcpy(copy + before, text, length);
	copy[before + length] = '\0';
	return copy;
}

/* libxml2 gives five pointers for each attribute: name, prefix, URI, value, the value's end. */
static void keep_attributes(struct build *b, struct clusterconf_element *e, int count,
			    const xmlChar **from)
{
	struct clusterconf_attribute **tail = &e->attributes;

	for (int i = 0; i < count; i++, from += 5) {
		struct clusterconf_attribute *a = arena_alloc(b, sizeof(*a));

		memset(a, 0, sizeof(*a));
		a->name = arena_copy_text(b, from[1], from[0], strlen((const char *)from[0]));
		a->value = arena_copy_text(b, NULL, from[3], (size_t)(from[4] - from[3]));
		*tail = a;
		tail = &a->next;
	}
}

static void keep_element(struct build *b, const xmlChar *prefix, const xmlChar *name, int count,
			 const xmlChar **attributes)
{
	struct clusterconf_element *e = arena_alloc(b, sizeof(*e));

	memset(e, 0, sizeof(*e));
	e->line = tag_line(b);
	e->parent = b->open;
	e->name = arena_copy_text(b, prefix, name, strlen((const char *)name));
	keep_attributes(b, e, count, attributes);
	if (!b->open)
		b->root = e;
	else if (b->open->last_child)
		b->open->last_child->next = e;
	else
		b->open->children = e;
	if (b->open)
		b->open->last_child = e;
	b->open = e;
}

/* Defaulted attributes need no handling, because only a document type can declare them. */
static void on_start(void *data, const xmlChar *name, const xmlChar *prefix,
		     UNUSED const xmlChar *uri, UNUSED int namespace_count,
		     UNUSED const xmlChar **namespaces, int attribute_count,
		     UNUSED int defaulted_count, const xmlChar **attributes)
{
	struct build *b = data;

	if (b->cc->failed)
		return;
	if (++b->depth > DEPTH_MAX) {
		(void)clusterconf_reject(b->cc, tag_line(b),
					 "<%.64s> is nested deeper than %u elements",
					 (const char *)name, DEPTH_MAX);
		xmlStopParser(b->parser);
		return;
	}
	keep_element(b, prefix, name, attribute_count, attributes);
}

static void on_end(void *data, UNUSED const xmlChar *name, UNUSED const xmlChar *prefix,
		   UNUSED const xmlChar *uri)
{
	struct build *b = data;

	if (b->cc->failed)
		return;
	b->open = b->open->parent;
	b->depth--;
}

/* Record where an element has text. libxml2 reports the line on which that text ends. */
static void on_text(void *data, const xmlChar *text, int length)
{
	struct build *b = data;
	long line = b->parser->input->line;
	int start = 0;

	while (start < length && isspace(text[start]))
		start++;
	if (b->cc->failed || start == length || b->open->text_line)
		return;
	for (int i = start; i < length; i++)
		line -= text[i] == '\n';
	b->open->text_line = line > 0 ? (uint32_t)line : 1;
}

static void on_doctype(void *data, const xmlChar *name, UNUSED const xmlChar *external,
		       UNUSED const xmlChar *system)
{
	struct build *b = data;

	(void)clusterconf_reject(
		b->cc, tag_line(b),
		"a document type declaration (<!DOCTYPE %.64s) is not allowed; remove it",
		(const char *)name);
	xmlStopParser(b->parser);
}

/*
 * Return true if libxml2's message quotes only the name of an element, an attribute or the
 * encoding. Any other quoted text could be part of a password.
 */
static bool quotes_name(const xmlError *error)
{
	return error->code == XML_ERR_TAG_NAME_MISMATCH ||
	       error->code == XML_ERR_TAG_NOT_FINISHED || error->code == XML_ERR_GT_REQUIRED ||
	       error->code == XML_ERR_ATTRIBUTE_REDEFINED ||
	       error->code == XML_ERR_UNSUPPORTED_ENCODING;
}

/* Return advice for a character that needs an escape in a value, as in "2>&1", or else NULL. */
static const char *escape_advice(const xmlError *error)
{
	if (error->code == XML_ERR_LT_IN_ATTRIBUTE)
		return "a value contains '<'; write it as &lt; or add the missing quote";
	if (error->code == XML_ERR_ENTITYREF_SEMICOL_MISSING ||
	    error->code == XML_ERR_UNDECLARED_ENTITY ||
	    error->code == XML_ERR_INVALID_DEC_CHARREF ||
	    error->code == XML_ERR_INVALID_HEX_CHARREF ||
	    (error->code == XML_ERR_NAME_REQUIRED && error->message &&
	     strstr(error->message, "EntityRef")))
		return "a '&' must be written as &amp;, as in 2>&amp;1 or &amp;&amp;";
	return NULL;
}

/*
 * Reject the file on any error except a namespace error, such as an undeclared prefix. The parser
 * cannot be stopped from this callback, so further errors may follow.
 */
static void on_error(void *data, error_pointer error)
{
	struct build *b = data;
	const char *text = error->message ? error->message : "unknown error";
	const char *quote = error->str1 && !quotes_name(error) ? strstr(text, error->str1) : NULL;
	const char *rest = quote && !error->str2 ? quote + strlen(error->str1) : "";
	const char *advice = escape_advice(error);
	const uint32_t line = error->line > 0 ? (uint32_t)error->line : 1;

	if (error->level < XML_ERR_ERROR || error->domain == XML_FROM_NAMESPACE)
		return;
	b->cc->malformed = true;
	if (advice)
		(void)clusterconf_reject(b->cc, line, "not well-formed XML: %s", advice);
	else
		(void)clusterconf_reject(b->cc, line, "not well-formed XML: %.*s%s%.100s",
					 quote ? (int)(quote - text) : 200, text,
					 quote ? "***" : "", rest);
}

static void parse(struct build *b, const char *bytes, size_t size)
{
	static const xmlSAXHandler handler = {
		.startElementNs = on_start,
		.endElementNs = on_end,
		.characters = on_text,
		.internalSubset = on_doctype,
		.serror = on_error,
		.initialized = XML_SAX2_MAGIC,
	};

	b->parser = xmlNewParserCtxt();
	if (!b->parser) {
		(void)clusterconf_reject(b->cc, 0, "cannot create the XML parser: out of memory");
		return;
	}
	*b->parser->sax = handler;
	b->parser->userData = b;
	/* NONET forbids network access. NOENT delivers &amp; and the like as plain characters. */
	(void)xmlCtxtReadMemory(b->parser, bytes, (int)size, b->cc->file, NULL,
				XML_PARSE_NONET | XML_PARSE_NOENT);
	if (!b->cc->failed && (!b->parser->wellFormed || !b->root)) {
		b->cc->malformed = true;
		(void)clusterconf_reject(b->cc, 1, "not well-formed XML");
	}
	xmlFreeParserCtxt(b->parser);
}

/*
 * Reject empty files and files with NUL bytes. The latter rules out UTF-16 and UTF-32, in which
 * line numbers could not be determined and which cluster.conf has never used.
 */
static bool check_bytes(struct clusterconf *cc, const char *bytes, size_t size)
{
	uint32_t line = 1;

	if (size == 0) {
		cc->malformed = true;
		return clusterconf_reject(
			cc, 0, "the file is empty; expected: XML with a <cluster> element");
	}
	for (size_t i = 0; i < size; i++) {
		if (bytes[i] == '\0')
			return clusterconf_reject(
				cc, line,
				"the file contains a zero byte, so it is binary, UTF-16 or UTF-32; "
				"save it as UTF-8");
		if (bytes[i] == '\n')
			line++;
	}
	return true;
}

static bool read_cluster(struct clusterconf *cc, const struct clusterconf_element *root)
{
	bool good = clusterconf_schema(cc, root);

	good = clusterconf_cluster(cc, root) && good;
	good = clusterconf_nodes(cc, root) && good;
	return clusterconf_quorumd(cc, root) && good;
}

static const struct clusterconf_element *tree_build(struct clusterconf *cc, const char *bytes,
						    size_t size)
{
	struct build b = { .cc = cc };

	if (check_bytes(cc, bytes, size))
		parse(&b, bytes, size);
	return cc->failed ? NULL : b.root;
}

const struct clusterconf_element *clusterconf_tree_parse(const char *file, const char *bytes,
							 size_t size, char *error,
							 size_t error_size)
{
	struct clusterconf cc = { .file = file, .error = error, .error_size = error_size };

	if (size <= CLUSTERCONF_BYTES_MAX)
		return tree_build(&cc, bytes, size);
	(void)clusterconf_reject(&cc, 0, "the document is larger than %u bytes",
				 CLUSTERCONF_BYTES_MAX);
	return NULL;
}

static bool parse_bytes(struct clusterconf *cc, const char *bytes, size_t size)
{
	const struct clusterconf_element *root = tree_build(cc, bytes, size);

	if (!root)
		return false;
	if (strcmp(root->name, "cluster") == 0)
		return read_cluster(cc, root);
	return clusterconf_reject(cc, root->line,
				  "the root element is <%.64s>; expected: <cluster>", root->name);
}

static int file_open(struct clusterconf *cc)
{
	int fd = open(cc->file, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	int status = -EINVAL;
	struct stat st;

	if (fd < 0 || fstat(fd, &st) < 0) {
		status = -errno;
		(void)clusterconf_reject(cc, 0, "cannot read: %s", strerror(errno));
	} else if (!S_ISREG(st.st_mode)) {
		(void)clusterconf_reject(cc, 0, "not a regular file");
	} else if (st.st_size > (off_t)CLUSTERCONF_BYTES_MAX) {
		(void)clusterconf_reject(cc, 0, "the file has %lld bytes, but the maximum is %u",
					 (long long)st.st_size, CLUSTERCONF_BYTES_MAX);
	} else {
		return fd;
	}
	fd_close(&fd);
	return status;
}

int clusterconf_open(const char *path, char *error, size_t error_size)
{
	struct clusterconf cc = { .file = path, .error = error, .error_size = error_size };

	return file_open(&cc);
}

/*
 * Read the whole file. Returns its size or a negative errno. One byte beyond the limit is
 * requested, to detect a file that has grown since clusterconf_open().
 */
static ssize_t read_all(int fd, char *bytes)
{
	size_t used = 0;

	while (used <= CLUSTERCONF_BYTES_MAX) {
		ssize_t n = read(fd, bytes + used, CLUSTERCONF_BYTES_MAX + 1 - used);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -errno;
		if (n == 0)
			return (ssize_t)used;
		used += (size_t)n;
	}
	return -EFBIG;
}

/* Read a file into static memory. Return NULL, with a negative errno in *ret_size, on failure. */
static char *contents_read(struct clusterconf *cc, int fd, ssize_t *ret_size)
{
	static char bytes[CLUSTERCONF_BYTES_MAX + 1];

	(void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0); /* the file contains passwords: no core file */
	*ret_size = read_all(fd, bytes);
	if (*ret_size >= 0)
		return bytes;
	(void)clusterconf_reject(cc, 0, "cannot read: %s", strerror((int)-*ret_size));
	return NULL;
}

/* Return true if the text, such as an agent's arguments, appears to set a password. */
static bool has_password(const char *text)
{
	static const char *const names[] = { "passw", "secret", "community", "token" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *at = strcasestr(text, names[i]);

		if (at && at[strcspn(at, " =\n")] == '=')
			return true;
	}
	return false;
}

/* Add a notice if users other than root can read the file and its text pool has a password. */
static void check_mode(struct clusterconf *cc, int fd)
{
	const struct qd_config *c = cc->config;
	struct stat st;

	if (fstat(fd, &st) < 0 || !(st.st_mode & (st.st_gid ? 044 : 004)))
		return;
	for (uint32_t at = 0; at < c->pool_used; at += (uint32_t)strlen(&c->pool[at]) + 1) {
		if (!has_password(&c->pool[at]))
			continue;
		clusterconf_notice(cc, 0,
				   "users other than root can read the passwords in this file; "
				   "remedy: chmod 600 %s",
				   cc->file);
		return;
	}
}

/* Parse corosync.conf, whose reader reports only its first error. */
static bool corosync_file_parse(struct clusterconf *cc, char *text)
{
	char error[CLUSTERCONF_ERROR_LEN];

	if (!cc->errors)
		return clusterconf_corosync_file(text, cc->config, cc->error, cc->error_size) == 0;
	return clusterconf_corosync_file(text, cc->config, error, sizeof(error)) == 0 ||
	       clusterconf_reject(cc, 0, "%s", error);
}

static int fd_parse(struct clusterconf *cc, int fd, struct qd_config *ret)
{
	static struct qd_config config; /* too large for the stack */
	ssize_t size;
	char *bytes = contents_read(cc, fd, &size);

	cc->config = &config;
	if (!bytes)
		return (int)size;
	if (strcmp(cc->file, CONFIG_COROSYNC) == 0) {
		bytes[size] = '\0';
		if ((size && !check_bytes(cc, bytes, (size_t)size)) ||
		    !corosync_file_parse(cc, bytes))
			return -EINVAL;
	} else {
		clusterconf_init(&config, cc->file);
		if (!parse_bytes(cc, bytes, (size_t)size))
			return cc->malformed ? -EBADMSG : -EINVAL;
		check_mode(cc, fd);
	}
	*ret = config;
	return 0;
}

static int file_parse(struct clusterconf *cc, struct qd_config *ret)
{
	int fd = file_open(cc);
	int status;

	if (fd < 0)
		return fd;
	status = fd_parse(cc, fd, ret);
	(void)close(fd); /* an error does not matter: it was only read */
	return status;
}

int clusterconf_read(int fd, const char *path, struct qd_config *ret, char *error,
		     size_t error_size)
{
	struct clusterconf cc = { .file = path, .error = error, .error_size = error_size };

	return fd_parse(&cc, fd, ret);
}

int clusterconf_parse(const char *path, struct qd_config *ret, char *error, size_t error_size)
{
	struct clusterconf cc = { .file = path, .error = error, .error_size = error_size };

	return file_parse(&cc, ret);
}

int clusterconf_validate(const char *path, struct qd_config *ret,
			 struct clusterconf_errors *ret_errors)
{
	struct clusterconf cc = { .file = path, .errors = ret_errors };

	ret_errors->count = 0;
	return file_parse(&cc, ret);
}
