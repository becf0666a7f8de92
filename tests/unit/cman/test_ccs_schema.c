/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Checks that the RELAX NG schema of cluster.conf agrees with the parser on the sample files in
 * tests/unit/data/clusterconf. The prefix of a file's name gives the expected result:
 *
 *	good-	both accept the file
 *	bad-	both reject the file
 *	worse-	only the parser rejects the file, because a schema cannot express the rule
 *	torn-	the file is not well-formed XML
 */

#include <dirent.h>

#include <libxml/parser.h>
#include <libxml/relaxng.h>

#include "../config/clusterconf_fixture.h"

#define CORPUS TESTS "/unit/data/clusterconf/"

static xmlRelaxNGValidCtxtPtr validator;

/* Build the validator from the printed schema, which is the one that XML editors use. */
static void schema_load(void)
{
	xmlRelaxNGParserCtxtPtr parser;
	char *text;
	size_t size;
	FILE *f = open_memstream(&text, &size);

	assert_non_null(f);
	clusterconf_schema_print(f);
	assert_int_equal(fclose(f), 0);
	parser = xmlRelaxNGNewMemParserCtxt(text, (int)size);
	validator = xmlRelaxNGNewValidCtxt(xmlRelaxNGParse(parser));
	assert_non_null(validator);
	xmlRelaxNGFreeParserCtxt(parser);
	free(text);
}

/* Return 0 if the file matches the schema, 1 if it does not, or -EBADMSG if it is not XML. */
static int schema_validate(const char *path)
{
	xmlDocPtr doc =
		xmlReadFile(path, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	int got = doc ? xmlRelaxNGValidateDoc(validator, doc) != 0 : -EBADMSG;

	xmlFreeDoc(doc);
	return got;
}

/*
 * Assert that the parser returns `reader` and the schema check returns `schema` for every file
 * whose name begins with `kind`. Return the number of such files.
 */
static unsigned check_files(const char *kind, int reader, int schema)
{
	DIR *dir = opendir(CORPUS);
	struct dirent *entry;
	char path[sizeof(CORPUS) + 300];
	unsigned files = 0;

	assert_non_null(dir);
	if (!validator)
		schema_load();
	while ((entry = readdir(dir))) {
		int got;

		if (strncmp(entry->d_name, kind, strlen(kind)) != 0)
			continue;
		files++;
		(void)snprintf(path, sizeof(path), CORPUS "%s", entry->d_name);
		got = clusterconf_parse(path, &config, error, sizeof(error));
		if (got != reader)
			fail_msg("%s: the reader says %d: %s", entry->d_name, got,
				 got ? error : "valid");
		if (got && strncmp(error, path, strlen(path)) != 0)
			fail_msg("%s: the refusal does not name the file: %s", entry->d_name,
				 error);
		got = schema_validate(path);
		if (got != schema)
			fail_msg("%s: the schema says %d", entry->d_name, got);
	}
	(void)closedir(dir);
	return files;
}

/* The installed schema is kept among the sources, because a cross build cannot run the program that prints it. */
TEST(installed_schema_is_the_printed_one)
{
	static char installed[1 << 16];
	char *printed;
	size_t size;
	FILE *in = fopen(TESTS "/../cman-shim/ccs/cluster.rng", "r"),
	     *out = open_memstream(&printed, &size);
	bool same;

	assert_non_null(in);
	is_between(fread(installed, 1, sizeof(installed), in), 1, sizeof(installed) - 1);
	is(fclose(in), 0);
	clusterconf_schema_print(out);
	is(fclose(out), 0);
	same = strcmp(installed, printed) == 0;
	free(printed);
	if (!same)
		fail_msg("%s", "run: build/ccs_config_validate -s > cman-shim/ccs/cluster.rng");
}

CASE(parser_and_schema_accept_valid_files, NULL, is_between(check_files("good-", 0, 0), 8, 1000))
CASE(parser_and_schema_reject_invalid_files, NULL,
     is_between(check_files("bad-", -EINVAL, 1), 30, 1000))
CASE(parser_rejects_errors_that_schema_cannot_express, NULL,
     is_between(check_files("worse-", -EINVAL, 0), 12, 1000))
CASE(parser_and_schema_reject_malformed_xml, NULL,
     is_between(check_files("torn-", -EBADMSG, -EBADMSG), 4, 1000))
