/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the cluster.conf parser with unreadable, malformed, oversized and malicious files. */

#include <fcntl.h>
#include <sys/stat.h>

#include "clusterconf_fixture.h"

static char big[CLUSTERCONF_BYTES_MAX + 4096];

/*
 * Fill `big` with `head`, as many copies of `what` as fit, and `tail`, using at most `size` bytes
 * in total. Return the length.
 */
static size_t fill(const char *head, const char *what, size_t size, const char *tail)
{
	size_t used = (size_t)snprintf(big, sizeof(big), "%s", head), step = strlen(what);

	for (; used + step + strlen(tail) <= size; used += step)
		(void)snprintf(big + used, sizeof(big) - used, "%s", what);
	(void)snprintf(big + used, sizeof(big) - used, "%s", tail);
	return used + strlen(tail);
}

static int open_status(const char *path)
{
	memset(error, 0, sizeof(error));
	return clusterconf_parse(path, &config, error, sizeof(error));
}

CASE(missing_cluster_conf_is_reported, NULL, is(open_status("/nonexistent/cluster.conf"), -ENOENT),
     assert_string_equal(error,
			 "/nonexistent/cluster.conf: cannot read: No such file or directory"))

TEST(non_regular_file_is_rejected)
{
	char dir[] = "/tmp/clusterconf-test.XXXXXX", fifo[80];

	assert_int_equal(open_status("/tmp"), -EINVAL);
	assert_string_equal(error, "/tmp: not a regular file");
	assert_int_equal(open_status("/dev/zero"), -EINVAL);
	assert_non_null(mkdtemp(dir));
	(void)snprintf(fifo, sizeof(fifo), "%s/fifo", dir);
	assert_int_equal(mkfifo(fifo, 0600), 0);
	assert_int_equal(open_status(fifo), -EINVAL);
	assert_int_equal(unlink(fifo), 0);
	assert_int_equal(rmdir(dir), 0);
}

CASE(empty_cluster_conf_is_rejected, NULL, assert_rejected(parse(""), 0, "the file is empty"),
     assert_rejected(parse("\n\n"), 3, "not well-formed XML"))

TEST(malformed_xml_is_rejected_with_line_number)
{
	assert_rejected(parse("totem {\n\tversion: 2\n}\n"), 1,
			"not well-formed XML: Start tag "
			"expected");
	assert_rejected(parse("<cluster name=\"c\" config_version=\"1\">\n<quorumd>\n</cluster>"),
			3,
			"not well-formed XML: Opening and ending tag mismatch: quorumd line 2 and "
			"cluster");
	assert_rejected(parse("<cluster name=\"c\" config_version=\"1\">\n<quorumd"), 2,
			"not well-formed XML");
	assert_rejected(parse("<cluster name=\"c\" config_version=\"1\"/>\n<cluster/>"), 2,
			"not well-formed XML: Extra content");
}

CASE(duplicate_attribute_is_rejected, NULL,
     assert_rejected(parse_inside("\n<quorumd reboot=\"1\" reboot=\"0\"/>"), 3,
		     "Attribute reboot redefined"))

TEST(doctype_is_rejected_with_line_number)
{
	assert_rejected(parse("<?xml version=\"1.0\"?>\n<!DOCTYPE cluster>\n<cluster/>"), 2,
			"a document type declaration (<!DOCTYPE cluster) is not allowed");
	assert_rejected(parse("<!DOCTYPE cluster SYSTEM \"file:///etc/passwd\">\n<cluster/>"), 1,
			"a document type");
}

TEST(entity_bomb_is_rejected_at_its_doctype)
{
	assert_rejected(
		parse("<?xml version=\"1.0\"?>\n\n<!DOCTYPE c [\n<!ENTITY a \"aaaaaaaaaa\">\n"
		      "<!ENTITY b \"&a;&a;&a;&a;&a;&a;&a;&a;&a;&a;\">\n"
		      "<!ENTITY x SYSTEM \"/etc/passwd\">\n]>\n"
		      "<cluster name=\"&b;&x;\" config_version=\"1\"/>"),
		3, "a document type");
}

CASE(undeclared_entity_is_rejected, NULL,
     assert_rejected(parse_inside("<quorumd label=\"&a;\"/>"), 2, "&amp;"))

TEST(passwords_never_reach_the_error)
{
	static const char *const wrong[] = {
		"<quorumd label=\"l\" password=\"S3cret\"/>",
		"<fencedevices><fencedevice name=\"a\" agent=\"b\" password=\"R&S3cret;D\"/></fencedevices>",
		"<fencedevices><fencedevice name=\"a\" agent=\"b\" password=\"a\"S3cret\"/></fencedevices>",
		"<fencedevices><fencedevice name=\"a\" agent=\"b\" password=a S3cret/></fencedevices>",
	};

	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		assert_int_equal(parse_inside(wrong[i]), i == 0 ? -EINVAL : -EBADMSG);
		assert_true(error[0]);
		if (strstr(error, "S3cret"))
			fail_msg("\"%s\" tells the password", error);
	}
	assert_int_equal(parse_inside("<clusternodes password=\"S3cret\"/>"), 0);
	assert_int_equal(config.notice_count, 1);
	lacks(config.notice[0].text, "S3cret");
}

TEST(nesting_depth_of_33_is_rejected)
{
	char inside[1024] = "<rm>";
	size_t used = strlen(inside);

	for (unsigned i = 3; i <= 33; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used, "\n<d%u>", i);
	assert_rejected(parse_inside(inside), 33, "<d33> is nested deeper than 32 elements");
}

TEST(unbounded_nesting_is_rejected)
{
	size_t size = fill("<cluster name=\"c\" config_version=\"1\">\n", "<rm>",
			   CLUSTERCONF_BYTES_MAX, "");

	assert_rejected(parse_bytes(big, size), 2, "nested deeper than 32");
}

TEST(file_size_is_limited_to_1_MiB)
{
	size_t size = fill("<cluster name=\"c\" config_version=\"1\">", "<!-- megabyte -->",
			   CLUSTERCONF_BYTES_MAX, "</cluster>");

	memset(big + size, '\n', CLUSTERCONF_BYTES_MAX - size);
	assert_int_equal(parse_bytes(big, CLUSTERCONF_BYTES_MAX), 0);
	assert_string_equal(config.cluster, "c");
	big[CLUSTERCONF_BYTES_MAX] = '\n';
	assert_rejected(parse_bytes(big, CLUSTERCONF_BYTES_MAX + 1), 0,
			"the file has 1048577 bytes", "the maximum is 1048576");
}

TEST(file_with_very_many_elements_is_accepted)
{
	size_t size = fill("<cluster name=\"c\" config_version=\"1\"><rm>", "<a/>",
			   CLUSTERCONF_BYTES_MAX, "</rm></cluster>");

	assert_int_equal(parse_bytes(big, size), 0);
}

CASE(declared_latin1_is_accepted, NULL,
     is(parse("<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?>\n<cluster name=\"k\xf6ln\" "
	      "config_version=\"1\"/>"),
	0),
     assert_string_equal(config.cluster, "k\xc3\xb6ln"))
CASE(undeclared_latin1_is_rejected, NULL,
     assert_rejected(
	     parse("<?xml version=\"1.0\"?>\n<cluster name=\"k\xf6ln\" config_version=\"1\"/>"), 2,
	     "not well-formed XML: "))
CASE(utf8_with_byte_order_mark_is_accepted, NULL,
     is(parse("\xef\xbb\xbf<cluster name=\"k\xc3\xb6ln\" config_version=\"1\"/>"), 0),
     assert_string_equal(config.cluster, "k\xc3\xb6ln"))

TEST(utf16_is_rejected_with_specific_error)
{
	static const char text[] = "\xff\xfe<\0c\0l\0u\0s\0t\0e\0r\0/\0>\0";

	assert_rejected(parse_bytes(text, sizeof(text) - 1), 1, "UTF-16", "save it as UTF-8");
}

TEST(nul_byte_is_rejected_with_line_number)
{
	static const char text[] = "<cluster name=\"c\" config_version=\"1\"/>\n\0<a>";

	assert_rejected(parse_bytes(text, sizeof(text) - 1), 2, "a zero byte");
}

CASE(unknown_encoding_is_rejected, NULL,
     assert_rejected(parse("<?xml version=\"1.0\" encoding=\"klingon\"?>\n<cluster/>"), 1,
		     "not well-formed XML: Unsupported encoding", "klingon"))
CASE(error_in_multiline_tag_names_its_first_line, NULL,
     assert_rejected(parse_inside("<quorumd\n label=\"a\n\nb\"\n tko=\"x\"\n>\n</quorumd>"), 2,
		     "tko=\"x\""),
     assert_rejected(parse_inside("<quorumd\r\n label=\"a\"\r\n\r\n tko=\"x\"/>"), 2, "tko=\"x\""))
CASE(prefixed_elements_are_ignored_with_notice, NULL,
     is(parse("<cluster xmlns=\"urn:a\" xmlns:x=\"urn:b\" name=\"c\" "
	      "config_version=\"1\"><x:quorumd/><y:z/></cluster>"),
	0),
     is(config.quorumd_line, 0), is(config.notice_count, 2))
CASE(control_characters_never_reach_the_error, NULL,
     is(parse("<cluster name=\"c\" config_version=\"1\x1b[2J\"/>"), -EBADMSG),
     is(parse("<cluster name=\"c\" config_version=\"1&#9;&#10;\"/>"), -EINVAL))

TEST(error_buffer_of_any_size_is_not_overrun)
{
	char small[32];

	write_bytes("<cluster/>", 10);
	for (size_t size = 0; size < sizeof(small); size++) {
		memset(small, 'x', sizeof(small));
		assert_int_equal(clusterconf_parse(conf_path, &config, small, size), -EINVAL);
		if (size > 0)
			assert_true(strlen(small) < size);
		for (size_t i = size; i < sizeof(small); i++)
			assert_int_equal(small[i], 'x');
	}
}

/* A pseudo-random generator with an explicit seed, so that every run changes the same bytes. */
static uint32_t next_random(uint32_t *seed)
{
	*seed = *seed * 1664525u + 1013904223u;
	return *seed >> 8;
}

TEST(randomly_corrupted_file_is_accepted_or_cleanly_rejected)
{
	static const char good[] =
		"<?xml version=\"1.0\"?>\n<cluster name=\"c\" config_version=\"1\"><cman two_node=\"0\"/>"
		"<clusternodes><clusternode name=\"a\" nodeid=\"1\"><fence><method name=\"m\">"
		"<device name=\"d\" port=\"&lt;1\"/></method></fence></clusternode></clusternodes>"
		"<fencedevices><fencedevice name=\"d\" agent=\"f\"/></fencedevices><quorumd label=\"l\" "
		"interval=\"0.2\"><heuristic program=\"true\"/></quorumd></cluster>";
	static const char bytes[] = "<>/=\"'&;! a1\n\xff?-[]";
	char text[sizeof(good)];
	uint32_t seed = 1;
	unsigned rejected = 0;

	for (unsigned run = 0; run < 3000; run++) {
		size_t size = sizeof(good) - 1;

		memcpy(text, good, sizeof(good));
		for (unsigned i = 0; i <= run % 4; i++)
			text[next_random(&seed) % size] =
				bytes[next_random(&seed) % (sizeof(bytes) - 1)];
		if (run % 5 == 0)
			size = next_random(&seed) % size;
		rejected += parse_bytes(text, size) < 0;
	}
	is_between(rejected, 1000, 2999);
}

TEST(malformed_xml_is_distinguished_by_status_and_not_by_message)
{
	is(parse(""), -EBADMSG);
	is(parse("<cluster"), -EBADMSG);
	is(parse("<cluster name=\"c\" config_version=\": not well-formed XML\"/>"), -EINVAL);
}
