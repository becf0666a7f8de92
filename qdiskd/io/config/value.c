/* SPDX-License-Identifier: BSD-3-Clause */
/* Helpers of the configuration parser: errors, notices and tree traversal. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "internal.h"

void clusterconf_init(struct qd_config *config, const char *file)
{
	static const char *const elements[] = { "cman", "totem", "quorumd" };

	memset(config, 0, sizeof(*config));
	for (size_t i = 0; i < sizeof(elements) / sizeof(elements[0]); i++)
		clusterconf_unset(elements[i], config);
	for (uint32_t i = 0; i < QD_LINKS_MAX; i++)
		config->totem.port[i] = QD_UNSET;
	config->two_node = 0;
	config->fence = QD_FENCE_AUTO;
	config->post_join_delay_s = 6;
	config->pool_used = 1;
	(void)snprintf(config->file, sizeof(config->file), "%s", file);
}

/* Make the text safe for a terminal and for syslog: one line, whatever the file contains. */
static void one_line(char *text)
{
	char *end = text;

	for (; *text; text++) {
		if ((unsigned char)*text < ' ' || *text == 0x7f)
			*text = ' ';
		if (*text != ' ')
			end = text + 1;
	}
	*end = '\0';
}

/* Format "FILE:LINE: TEXT", truncated to `size` bytes. */
__attribute__((format(printf, 5, 0))) static void message_format(const struct clusterconf *cc,
								 uint32_t line, char *ret_text,
								 size_t size, const char *format,
								 va_list args)
{
	int n = line ? snprintf(ret_text, size, "%s:%u: ", cc->file, line)
		     : snprintf(ret_text, size, "%s: ", cc->file);

	if (n >= 0 && (size_t)n < size)
		(void)vsnprintf(ret_text + n, size - (size_t)n, format, args);
	one_line(ret_text);
}

__attribute__((format(printf, 3, 0))) static void
error_append(struct clusterconf_errors *errors, uint32_t line, const char *format, va_list args)
{
	struct clusterconf_error *e;

	if (errors->count == CLUSTERCONF_ERRORS_MAX)
		return;
	e = &errors->error[errors->count++];
	e->line = line;
	(void)vsnprintf(e->text, sizeof(e->text), format, args);
	one_line(e->text);
}

bool clusterconf_reject(struct clusterconf *cc, uint32_t line, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	if (cc->errors)
		error_append(cc->errors, line, format, args);
	else if (!cc->failed && cc->error_size)
		message_format(cc, line, cc->error, cc->error_size, format, args);
	va_end(args);
	cc->failed = true;
	return false;
}

bool clusterconf_check_count(struct clusterconf *cc, const struct clusterconf_element *e,
			     uint32_t count, uint32_t max)
{
	return count < max ||
	       clusterconf_reject(cc, e->line,
				  "too many <%s> elements in one <%s>; the maximum is %u", e->name,
				  e->parent->name, max);
}

const char *clusterconf_place_of(const struct clusterconf_element *e, const char *name,
				 char text[CLUSTERCONF_PLACE_LEN])
{
	if (!e->key_before)
		(void)snprintf(text, CLUSTERCONF_PLACE_LEN, "<%s> %.64s=", e->name, name);
	else if (strcmp(name, "votes") == 0)
		(void)snprintf(text, CLUSTERCONF_PLACE_LEN, "quorum.device.votes: ");
	else
		(void)snprintf(text, CLUSTERCONF_PLACE_LEN, "%s%.64s%s: ", e->key_before,
			       strcmp(name, "program") == 0 ? "exec" : name, e->key_after);
	return text;
}

void clusterconf_note(struct clusterconf *cc, enum clusterconf_note kind, uint32_t line,
		      const char *format, ...)
{
	struct qd_config *config = cc->config;
	struct qd_notice *n;
	va_list args;

	if (!config)
		return;
	n = &config->notice[config->notice_count];
	if (config->notice_count == QD_NOTICES_MAX) {
		n--;
		n->corosync = false;
		n->mistake |= kind == NOTE_MISTAKE;
		(void)snprintf(n->text, sizeof(n->text),
			       "%s: further notices were omitted; resolve those above to see them",
			       cc->file);
		return;
	}
	n->corosync = kind == NOTE_REMARK;
	n->mistake = kind == NOTE_MISTAKE;
	va_start(args, format);
	message_format(cc, line, n->text, sizeof(n->text), format, args);
	va_end(args);
	config->notice_count++;
}

const char *clusterconf_get(const struct clusterconf_element *e, const char *name)
{
	for (const struct clusterconf_attribute *a = e->attributes; a; a = a->next) {
		if (strcmp(a->name, name) == 0)
			return a->value;
	}
	return NULL;
}

/* Return `e` or its first following sibling with this name, or NULL. */
static const struct clusterconf_element *find(const struct clusterconf_element *e, const char *name)
{
	while (e && strcmp(e->name, name) != 0)
		e = e->next;
	return e;
}

const struct clusterconf_element *clusterconf_child(const struct clusterconf_element *parent,
						    const char *name)
{
	return find(parent->children, name);
}

const struct clusterconf_element *clusterconf_next(const struct clusterconf_element *e)
{
	return find(e->next, e->name);
}

const struct clusterconf_element *clusterconf_single(struct clusterconf *cc,
						     const struct clusterconf_element *parent,
						     const char *name)
{
	const struct clusterconf_element *first = clusterconf_child(parent, name);
	const struct clusterconf_element *more = first;

	while (more && (more = clusterconf_next(more)))
		clusterconf_warn(cc, more->line,
				 "<%s> appears more than once; only the first, in line %u, is used",
				 name, first->line);
	return first;
}

bool clusterconf_store_text(struct clusterconf *cc, const struct clusterconf_element *e,
			    const char *text, qd_text *ret_text)
{
	struct qd_config *config = cc->config;
	size_t size = strlen(text) + 1;

	if (size > QD_POOL_BYTES - config->pool_used)
		return clusterconf_reject(
			cc, e->line,
			"<%s> makes the total text of all fence devices and addresses "
			"longer than the maximum of %u bytes",
			e->name, QD_POOL_BYTES);
	memcpy(&config->pool[config->pool_used], text, size);
	*ret_text = config->pool_used;
	config->pool_used += (uint32_t)size;
	return true;
}
