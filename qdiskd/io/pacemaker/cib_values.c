/* SPDX-License-Identifier: BSD-3-Clause */
/* Read single values of the CIB: names, booleans and durations. See cib_internal.h. */
#include "cib_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

/* ---- Pairs of names and values ---- */

xmlNode *cib_section(const struct cib *cib, const char *name)
{
	return xml_child(cib->tree->configuration, name);
}

bool cib_is_one_of(const xmlNode *e, const char *attribute, const char *words)
{
	const char *text = xml_get(e, attribute);

	return text && qd_text_is_one_of(text, strlen(text), words);
}

const char *cib_value_below(const xmlNode *e, const char *names)
{
	for_each_below (pair, e, "nvpair") {
		if (cib_is_one_of(pair, "name", names) && xml_get(pair, "value"))
			return xml_get(pair, "value");
	}
	return NULL;
}

bool cib_may_be(const xmlNode *e, const char *names, const char *values)
{
	for_each_below (pair, e, "nvpair") {
		if (cib_is_one_of(pair, "name", names) && cib_is_one_of(pair, "value", values))
			return true;
	}
	return false;
}

bool cib_may_differ(const xmlNode *e, const char *names, const char *values)
{
	for_each_below (pair, e, "nvpair") {
		if (cib_is_one_of(pair, "name", names) && !cib_is_one_of(pair, "value", values))
			return true;
	}
	return false;
}

bool cib_needs_evaluation(const xmlNode *e)
{
	for_each_element (set, e, "instance_attributes") {
		if (xml_get(set, "id-ref") || xml_child(set, "rule"))
			return true;
		for_each_element (pair, set, "nvpair") {
			if (xml_get(pair, "id-ref"))
				return true;
		}
	}
	return false;
}

const char *cib_role(const xmlNode *e, const char *otherwise)
{
	for_each_element (set, e, "meta_attributes") {
		const char *role = cib_value_below(set, "target-role");

		if (role)
			return role;
	}
	return otherwise;
}

bool cib_role_is_stopped(const char *role)
{
	return role && strcasecmp(role, "Stopped") == 0;
}

/* ---- Durations ---- */

/* Return the milliseconds of the unit, which has `size` bytes, or 0 if it is unknown. */
static uint32_t unit_ms(const char *unit, size_t size)
{
	if (size == 0 || qd_text_is_one_of(unit, size, "s sec"))
		return 1000;
	if (qd_text_is_one_of(unit, size, "ms msec"))
		return 1;
	if (qd_text_is_one_of(unit, size, "m min"))
		return 60000;
	return qd_text_is_one_of(unit, size, "h hr") ? 3600000 : 0;
}

/* Read a number such as "1.5" in thousandths, and advance the text. False if there is none. */
static bool thousandths_read(const char **text, uint64_t *ret)
{
	char *end;
	const unsigned long whole = strtoul(*text, &end, 10);

	if (end == *text || whole > QD_MS_MAX)
		return false;
	*ret = (uint64_t)whole * 1000;
	if (*end == '.') {
		end++;
		for (uint64_t weight = 100; *end >= '0' && *end <= '9'; weight /= 10)
			*ret += weight * (uint64_t)(*end++ - '0');
	}
	*text = end + strspn(end, " ");
	return true;
}

bool cib_duration_parse(const char *text, uint64_t *ret_ms)
{
	uint64_t ms = 0, thousandths;

	if (strncasecmp(text, "PT", 2) == 0 && text[2])
		text += 2;
	for (size_t size; *text; text += size + strspn(text + size, " ")) {
		if (!thousandths_read(&text, &thousandths))
			return false;
		size = strcspn(text, " 0123456789");
		if (unit_ms(text, size) == 0)
			return false;
		ms += thousandths * unit_ms(text, size) / 1000;
	}
	*ret_ms = ms;
	return true;
}

uint32_t cib_duration_ms(const char *text)
{
	uint64_t ms;

	return cib_duration_parse(text, &ms) ? (uint32_t)MIN(ms, QD_MS_MAX) : QD_MS_MAX;
}

uint32_t cib_longest_ms(const xmlNode *e, const char *names)
{
	uint32_t longest = 0;

	for_each_below (pair, e, "nvpair") {
		const char *value = xml_get(pair, "value");

		if (value && cib_is_one_of(pair, "name", names))
			longest = MAX(longest, cib_duration_ms(value));
	}
	return longest;
}

/* ---- Names, digests and indexes ---- */

bool cib_is_word(const char *text)
{
	return text && text[0] && strlen(text) < QD_NODE_NAME_LEN && !strchr(text, ' ') &&
	       qd_text_is_line(text, strlen(text) + 1);
}

void cib_name_copy(char ret_name[QD_NODE_NAME_LEN], const char *name, const char *otherwise)
{
	(void)snprintf(ret_name, QD_NODE_NAME_LEN, "%s", cib_is_word(name) ? name : otherwise);
}

uint32_t cib_digest_add(uint32_t digest, const xmlNode *e)
{
	for (const xmlAttr *a = e ? e->properties : NULL; a; a = a->next) {
		if (a->children && a->children->content)
			digest = qd_text_digest(digest, (const char *)a->children->content);
	}
	return digest;
}

bool cib_index_add(xmlHashTable *index, const char *key, void *entry)
{
	return !key || cib_index_find(index, key) ||
	       xmlHashAddEntry(index, (const xmlChar *)key, entry) == 0;
}

void *cib_index_find(xmlHashTable *index, const char *key)
{
	return key ? xmlHashLookup(index, (const xmlChar *)key) : NULL;
}
