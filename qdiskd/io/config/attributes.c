/* SPDX-License-Identifier: BSD-3-Clause */
/* Convert and validate the values of attributes, as the table of settings describes them. */

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "internal.h"

#define TRIMMED_LEN 64u /* bytes; more than any number, keyword or UUID needs */

/* Return true if the value is stored as a uint32_t, with QD_UNSET for an absent attribute. */
static bool is_number(const struct setting *r)
{
	return r->kind == AS_NUMBER || r->kind == AS_DELAY || r->kind == AS_MS ||
	       r->kind == AS_FLAG || (r->kind == AS_WORD && r->size == sizeof(uint32_t));
}

void clusterconf_unset(const char *element, void *ret)
{
	static const uint32_t unset = QD_UNSET;

	for_each_setting (r, element) {
		if (is_number(r))
			memcpy((char *)ret + r->offset, &unset, sizeof(unset));
	}
}

/* ---- Conversion of values ---- */

/* Parse an unsigned integer of at most 10 digits. Returns false for any other text. */
static bool parse_whole(const char *text, uint64_t *ret_value)
{
	size_t digits = strspn(text, "0123456789");

	*ret_value = strtoull(text, NULL, 10);
	return digits > 0 && digits <= 10 && !text[digits];
}

/*
 * Convert "1", "0.25", ".5", "2s" or "200ms" to milliseconds. Returns false for any other format,
 * and for a fraction of a millisecond.
 */
static bool parse_ms(const char *text, uint64_t *ret_ms)
{
	size_t size = strspn(text, "0123456789.");
	char *unit;
	double ms = 1000 * strtod(text, &unit);

	if (size == 0 || size > 16 || unit != text + size || unit[-1] == '.')
		return false;
	if (strcmp(unit, "ms") == 0 && !memchr(text, '.', size))
		ms /= 1000;
	else if (*unit && strcmp(unit, "s") != 0)
		return false;
	*ret_ms = (uint64_t)(ms + 0.5);
	return ms - (double)*ret_ms < 1e-6 && (double)*ret_ms - ms < 1e-6;
}

/*
 * Look up `text` in a comma-separated list, ignoring case. Returns its index, or -1. On a match,
 * *ret_word points to the entry in the list.
 */
static int find_word(const char *words, const char *text, const char **ret_word)
{
	size_t length = strlen(text);

	for (int i = 0; *words; i++) {
		size_t size = strcspn(words, ",");

		if (size == length && strncasecmp(words, text, size) == 0) {
			*ret_word = words;
			return i;
		}
		words += size + strspn(words + size, ", ");
	}
	return -1;
}

/* Parse a value that is stored as a number. Returns false if the syntax is wrong for the rule. */
static bool parse_number(const struct setting *r, const char *text, uint64_t *ret_value)
{
	const char *word;
	int n;

	if (r->kind == AS_MS)
		return parse_ms(text, ret_value);
	if (r->kind == AS_NUMBER || r->kind == AS_DELAY)
		return parse_whole(text, ret_value);
	n = find_word(r->kind == AS_FLAG ? CLUSTERCONF_FLAG_WORDS : r->words, text, &word);
	*ret_value = r->kind == AS_FLAG ? (uint64_t)n & 1 : (uint64_t)n;
	return n >= 0;
}

static bool is_uuid(const char *text)
{
	for (const char *form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"; *form; form++, text++) {
		if (*form == '-' ? *text != '-' : !isxdigit((unsigned char)*text))
			return false;
	}
	return *text == '\0';
}

/* Validate a value and store it at `ret`. Returns false if it is not allowed. */
static bool convert(const struct setting *r, const char *text, char *ret)
{
	uint64_t value;
	uint32_t number;
	size_t length = strlen(text);

	if (is_number(r)) {
		if (r->kind == AS_MS && r->words && strcmp(text, r->words) == 0)
			number = QD_NEVER;
		else if (parse_number(r, text, &value) && value >= r->min && value <= r->max)
			number = (uint32_t)value;
		else
			return false;
		memcpy(ret, &number, sizeof(number));
		return true;
	}
	if (r->kind == AS_WORD && find_word(r->words, text, &text) < 0)
		return false;
	if (r->kind == AS_PATH && text[0] != '/' && (!r->words || strcmp(text, r->words) != 0))
		return false;
	if (length < 1 || length >= r->size || (r->kind == AS_UUID && !is_uuid(text)))
		return false;
	memcpy(ret, text, length);
	ret[length] = '\0';
	return true;
}

/* Describe the allowed values, for an error message. */
static const char *allowed(const struct setting *r, const char *text, char ret[128])
{
	if (r->kind == AS_FLAG)
		return "0, no, off, false, 1, yes, on, true";
	if (r->kind == AS_WORD)
		return r->words;
	if (r->kind == AS_UUID)
		return "the UUID that 'mkqdisk -L -d' prints (8-4-4-4-12 hexadecimal digits)";
	if (r->kind == AS_PATH && text[0] != '/')
		return r->words ? "an absolute path, or \"-\" for stdout" : "an absolute path";
	if (r->kind == AS_MS)
		(void)snprintf(ret, 128,
			       "%u.%02u to %u seconds, written like \"2s\", \"0.2s\" or \"200ms\"",
			       r->min / 1000, r->min % 1000 / 10, r->max / 1000);
	else if (is_number(r))
		(void)snprintf(ret, 128, "a whole number from %u to %u", r->min, r->max);
	else
		(void)snprintf(ret, 128, "1 to %u bytes of text",
			       (r->kind == AS_POOL_NAME ? QD_NODE_NAME_LEN : (unsigned)r->size) -
				       1);
	return ret;
}

/* ---- One element ---- */

/*
 * Return true, with a notice, if the value is a negative delay. CMAN ignored those too: -1 meant
 * "forever" only on the command line.
 */
static bool is_ignored_delay(struct clusterconf *cc, const struct clusterconf_element *e,
			     const struct setting *r, const char *text, const void *at)
{
	uint32_t value;

	if (r->kind != AS_DELAY || text[0] != '-' || !text[1] ||
	    strspn(text + 1, "0123456789") != strlen(text + 1))
		return false;
	memcpy(&value, at, sizeof(value));
	clusterconf_notice(
		cc, e->line,
		"<%s> %s=\"%.32s\" is negative and is ignored; the default of %u applies", e->name,
		r->name, text, value);
	return true;
}

static bool reject_missing(struct clusterconf *cc, const struct clusterconf_element *e,
			   const struct setting *r)
{
	char place[CLUSTERCONF_PLACE_LEN];

	return e->key_before ? clusterconf_reject(cc, 0, "%s missing; expected: %s",
						  clusterconf_place_of(e, r->name, place), r->need)
			     : clusterconf_reject(cc, e->line,
						  "<%s> needs an attribute %s=; expected: %s",
						  e->name, r->name, r->need);
}

/*
 * Return true if `text` is a time in corosync.conf that lacks its unit. A bare number would be
 * ambiguous there: CMAN's times are in seconds, but corosync's are in milliseconds. Zero is the same
 * in both units.
 */
static bool lacks_unit(const struct clusterconf_element *e, const struct setting *r,
		       const char *text)
{
	uint64_t ms;

	if (r->kind != AS_MS || !e->key_before)
		return false;
	return parse_ms(text, &ms) && ms != 0 && !strchr(text, 's');
}

/* Reject a time without a unit, and propose the units. Milliseconds cannot have a fraction. */
static bool reject_without_unit(struct clusterconf *cc, const struct clusterconf_element *e,
				const struct setting *r, const char *text)
{
	char place[CLUSTERCONF_PLACE_LEN], text_allowed[128], or_ms[32] = "";

	if (!strchr(text, '.'))
		(void)snprintf(or_ms, sizeof(or_ms), " or %.16sms", text);
	return clusterconf_reject(cc, e->line, "%s\"%s\" needs a unit: write %ss%s; expected: %s",
				  clusterconf_place_of(e, r->name, place), text, text, or_ms,
				  allowed(r, text, text_allowed));
}

/*
 * Return a number, a keyword or a UUID without the spaces around it. Any other value is returned as
 * it is, because a space can be part of it, and so is one that is too long to be valid.
 */
static const char *trimmed(const struct setting *r, const char *text, char buffer[TRIMMED_LEN])
{
	size_t length;

	if (!is_number(r) && r->kind != AS_WORD && r->kind != AS_UUID)
		return text;
	text += strspn(text, " ");
	for (length = strlen(text); length && text[length - 1] == ' ';)
		length--;
	if (length >= TRIMMED_LEN)
		return text;
	(void)snprintf(buffer, TRIMMED_LEN, "%.*s", (int)length, text);
	return buffer;
}

static bool read_attribute(struct clusterconf *cc, const struct clusterconf_element *e,
			   const struct setting *r, void *ret)
{
	const char *text = clusterconf_get(e, r->name);
	char place[CLUSTERCONF_PLACE_LEN], text_allowed[128], buffer[TRIMMED_LEN];

	if (!text)
		return !r->need || reject_missing(cc, e, r);
	text = trimmed(r, text, buffer);
	if (r->kind == AS_KNOWN || is_ignored_delay(cc, e, r, text, ret))
		return true;
	if (lacks_unit(e, r, text))
		return reject_without_unit(cc, e, r, text);
	if (r->kind == AS_OBSOLETE) {
		clusterconf_remark(cc, e->line,
				   "<%s> %s=\"%.64s\" has no equivalent in corosync 3: %s", e->name,
				   r->name, text, r->words);
		return true;
	}
	if (r->kind == AS_POOL_NAME && text[0] && strlen(text) < QD_NODE_NAME_LEN)
		return clusterconf_store_text(cc, e, text, ret);
	if (r->kind != AS_UNUSED && (r->kind == AS_POOL_NAME || !convert(r, text, ret)))
		return clusterconf_reject(cc, e->line, "%s\"%.100s\" is invalid; expected: %s",
					  clusterconf_place_of(e, r->name, place), text,
					  allowed(r, text, text_allowed));
	if (r->kind == AS_UNUSED || (r->kind == AS_FLAG && r->words))
		clusterconf_notice(cc, e->line, "%s\"%.64s\" has no effect%s",
				   clusterconf_place_of(e, r->name, place), text, r->words);
	return true;
}

bool clusterconf_read_attributes(struct clusterconf *cc, const struct clusterconf_element *e,
				 const char *as, void *ret)
{
	bool good = true;

	for_each_setting (r, as)
		good = read_attribute(cc, e, r, (char *)ret + r->offset) && good;
	return good;
}

/* ---- Validation of the values that the reader has sent ---- */

static bool stored_value_valid(const struct setting *r, const char *at)
{
	uint32_t value;

	if (is_number(r)) {
		memcpy(&value, at, sizeof(value));
		if (value == QD_UNSET || (value >= r->min && value <= r->max))
			return true;

		/* Some times may also be "never", which is outside their range. */
		return r->kind == AS_MS && r->words && value == QD_NEVER;
	}
	if (r->kind != AS_TEXT && r->kind != AS_UUID && r->kind != AS_PATH && r->kind != AS_WORD)
		return true;
	if (!qd_text_is_line(at, r->size))
		return false;
	if (r->kind != AS_PATH)
		return true;

	/* A path is empty, absolute, or the one keyword that the rule allows instead. */
	if (at[0] == '\0' || at[0] == '/')
		return true;
	return r->words && strcmp(at, r->words) == 0;
}

const char *clusterconf_wrong(const char *element, const void *values)
{
	for_each_setting (r, element) {
		if (!stored_value_valid(r, (const char *)values + r->offset))
			return r->name;
	}
	return NULL;
}
