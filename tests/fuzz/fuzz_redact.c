/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the redaction of reports. The target plants a password in a configuration, and then quotes
 * it in a message. The password contains a canary, which must appear in no output. Filtered XML must
 * still be well-formed.
 *
 * The input consists of a byte of flags, a byte that selects an XML element, four lines, and the
 * configuration. The lines are the parts of the password before and after the canary, and the parts
 * of the message before and after the password.
 */
#include "fuzz.h"

#include <libxml/parser.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "qd_format.h"
#include "tools/redact/redact.h"

#define CANARY	      "Zq7X"
#define PART_BYTES    64u
#define PARSE_OPTIONS (XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING)

enum { IS_XML = 1, OTHER_FORM = 2 }; /* the other form is an <nvpair>, or a heuristic */

/* Run a mode as qdisk-redact does, and return its output, which the caller frees. */
static char *filter(void (*mode)(FILE *secrets), FILE *secrets, const char *input)
{
	const int fd = fuzz_file(input, strlen(input));
	FILE *const old_in = stdin, *const old_out = stdout;
	char *text = NULL;
	size_t size;

	MUST(fd != STDIN_FILENO && dup2(fd, STDIN_FILENO) == STDIN_FILENO);
	stdin = fdopen(fd, "r");
	stdout = open_memstream(&text, &size);
	MUST(stdin && stdout);
	rewind(secrets);
	mode(secrets);
	MUST(fclose(stdin) == 0 && fclose(stdout) == 0);
	stdin = old_in;
	stdout = old_out;
	MUST(!strstr(text, CANARY));
	return text;
}

/* ---- XML ---- */

static void on_error(void *context, const char *format, ...)
{
	(void)context;
	(void)format;
}

static xmlDoc *xml_parse(const char *text)
{
	xmlSetGenericErrorFunc(NULL, on_error);
	return xmlReadMemory(text, (int)strlen(text), NULL, NULL, PARSE_OPTIONS);
}

static bool is_well_formed(const char *text)
{
	xmlDoc *doc = xml_parse(text);
	const bool parsed = doc != NULL;

	xmlFreeDoc(doc);
	return parsed;
}

/* Return the document as text, which the caller frees. Any entity is then written as a character. */
static char *xml_text(xmlDoc *doc)
{
	xmlChar *text = NULL;
	int size;

	xmlDocDumpMemoryEnc(doc, &text, &size, "UTF-8");
	MUST(text);
	return (char *)text;
}

/* Each bit of `path` leads to the first child or to the next sibling, if there is one. */
static xmlNode *element_select(xmlDoc *doc, unsigned path)
{
	xmlNode *e = xmlDocGetRootElement(doc);

	for (; path; path >>= 1) {
		xmlNode *next = path & 1 ? xmlFirstElementChild(e) : xmlNextElementSibling(e);

		e = next ? next : e;
	}
	return e;
}

static void xml_plant(xmlNode *e, bool as_nvpair, const char *password)
{
	if (as_nvpair) {
		e = xmlNewChild(e, NULL, BAD_CAST "nvpair", NULL);
		MUST(xmlSetProp(e, BAD_CAST "name", BAD_CAST "password"));
	}
	MUST(xmlSetProp(e, BAD_CAST(as_nvpair ? "value" : "passwd"), BAD_CAST password));
}

/* Return false if the result is no document that the mode accepts. It would exit in that case. */
static bool xml_check(const char *input, unsigned path, bool as_nvpair, const char *password,
		      FILE *secrets)
{
	xmlDoc *doc = xml_parse(input);
	char *plain = doc ? xml_text(doc) : NULL, *planted = NULL, *output = NULL;
	bool accepted = plain && !doc->intSubset && !strstr(plain, CANARY);

	if (accepted) {
		xml_plant(element_select(doc, path), as_nvpair, password);
		planted = xml_text(doc);
		accepted = is_well_formed(planted);
	}
	if (accepted) {
		output = filter(redact_xml, secrets, planted);
		MUST(is_well_formed(output) && strstr(output, REDACT_MARK));
	}
	free(output);
	xmlFree(planted);
	xmlFree(plain);
	xmlFreeDoc(doc);
	return accepted;
}

/* ---- Keys and messages ---- */

static void keys_check(char *input, bool as_heuristic, const char *password, FILE *secrets)
{
	char *text = NULL;
	size_t size;
	FILE *keys = open_memstream(&text, &size);

	MUST(keys);
	for (const char *line; (line = strsep(&input, "\n"));)
		(void)fprintf(keys, "%s%s\n", line, strchr(line, '=') ? "" : "=");
	(void)fprintf(keys, "quorum.device.%s%s\n",
		      as_heuristic ? "heuristics.exec_a=login " : "password=", password);
	MUST(fclose(keys) == 0);
	free(filter(redact_keys, secrets, text));
	free(text);
}

static void message_check(const char *before, const char *password, const char *after,
			  FILE *secrets)
{
	char entry[8 * PART_BYTES], *output;

	(void)snprintf(entry, sizeof(entry), "2026-12-20T03:00:00+0000 n1 qdiskd[7]: %s%s%s\n",
		       before, password, after);
	output = filter(redact_text, secrets, entry);
	MUST(strstr(output, REDACT_MARK));
	free(output);
	output = filter(redact_journal, secrets, entry);
	MUST(strstr(output, REDACT_MARK));
	free(output);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	const unsigned flags = fuzz_u8(&f), path = fuzz_u8(&f);
	char part[4][PART_BYTES], password[3 * PART_BYTES], *input;
	bool planted = true;
	FILE *secrets;

	if (size == 0 || memmem(data, size, CANARY, strlen(CANARY)))
		return 0;
	for (size_t i = 0; i < sizeof(part) / sizeof(part[0]); i++)
		fuzz_line(&f, part[i], sizeof(part[i]));
	(void)snprintf(password, sizeof(password), "%s" CANARY "%s", part[0], part[1]);
	input = fuzz_text(&f);
	secrets = fdopen(fuzz_file("", 0), "r+");
	MUST(secrets);
	if (flags & IS_XML) {
		qd_text_clean(password); /* XML cannot hold arbitrary bytes */
		planted = xml_check(input, path, flags & OTHER_FORM, password, secrets);
	} else {
		keys_check(input, flags & OTHER_FORM, password, secrets);
	}
	if (planted)
		message_check(part[2], password, part[3], secrets);
	MUST(fclose(secrets) == 0);
	free(input);
	return 0;
}
