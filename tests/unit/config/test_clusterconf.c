/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the attributes of <quorumd> and <heuristic> in cluster.conf: their defaults, the values
 * that are accepted, and the error messages for values that are rejected.
 */

#include "clusterconf_fixture.h"

#define Q(field) offsetof(struct qd_config, field)
#define H(field) offsetof(struct qd_config, heuristic[0].field)

struct row {
	const char *element, *name;
	size_t offset;
	uint32_t absent;
	const char *allowed; /* the allowed values, as the error message lists them */
	struct {
		const char *text;
		uint32_t value;
	} good[8];
	const char *bad[10];
};

#define FLAGS "0, no, off, false, 1, yes, on, true"
#define FLAG_ROW(field)     \
	{ "quorumd",        \
	  #field,           \
	  Q(field),         \
	  QD_UNSET,         \
	  FLAGS,            \
	  { { "0", 0 },     \
	    { "1", 1 },     \
	    { "no", 0 },    \
	    { "yes", 1 },   \
	    { "off", 0 },   \
	    { "on", 1 },    \
	    { "YES", 1 } }, \
	  { "", "2", "-1", "truly", "01", "o n", "y" } }
#define CYCLES_ROW(field, min, below)                                      \
	{ "quorumd",                                                       \
	  #field,                                                          \
	  Q(field),                                                        \
	  QD_UNSET,                                                        \
	  "a whole number from " #min " to 1000",                          \
	  { { #min, min }, { "10", 10 }, { "1000", 1000 }, { "007", 7 } }, \
	  { "", #below, "-1", "1001", "4294967301", "18446744073709551621", "3.5", "8x", "+8" } }

static const struct row rows[] = {
	{ "quorumd",
	  "interval",
	  Q(interval_ms),
	  QD_UNSET,
	  "0.02 to 60 seconds, written like \"2s\", \"0.2s\" or \"200ms\"",
	  { { "1", 1000 },
	    { "0.2", 200 },
	    { "200ms", 200 },
	    { "2s", 2000 },
	    { ".25", 250 },
	    { "0.02", 20 },
	    { "60", 60000 },
	    { "0.2500000", 250 } },
	  { "", "0", "-1", "0.0205", "19ms", "60.001", "1 s", "0.2ms", "1,5", "99999999999" } },
	CYCLES_ROW(tko, 3, 2),
	CYCLES_ROW(tko_up, 1, 0),
	CYCLES_ROW(upgrade_wait, 1, 0),
	CYCLES_ROW(master_wait, 2, 1),
	{ "quorumd",
	  "votes",
	  Q(votes),
	  QD_UNSET,
	  "a whole number from 1 to 255",
	  { { "1", 1 }, { "2", 2 }, { "255", 255 } },
	  { "", "0", "-1", "256", "one" } },
	{ "quorumd",
	  "min_score",
	  Q(min_score),
	  QD_UNSET,
	  "a whole number from 0 to 65535",
	  { { "0", 0 }, { "3", 3 }, { "65535", 65535 } },
	  { "", "-1", "65536", "x" } },
	FLAG_ROW(reboot),
	FLAG_ROW(allow_kill),
	FLAG_ROW(master_wins),
	FLAG_ROW(wait_for_last),
	FLAG_ROW(death_proofs),
	{ "quorumd",
	  "fence",
	  Q(fence),
	  QD_FENCE_AUTO,
	  "auto, pacemaker, agents, none",
	  { { "auto", QD_FENCE_AUTO }, { "agents", QD_FENCE_AGENTS }, { "none", QD_FENCE_OFF } },
	  { "", "off", "kill", "0" } },
	{ "heuristic",
	  "score",
	  H(score),
	  1,
	  "a whole number from 1 to 65535",
	  { { "1", 1 }, { "65535", 65535 } },
	  { "", "0", "-1", "65536", "x" } },
	{ "heuristic",
	  "interval",
	  H(interval_ms),
	  QD_UNSET,
	  "0.02 to 3600 seconds, written like \"2s\", \"0.2s\" or \"200ms\"",
	  { { "2", 2000 }, { "0.5", 500 }, { "500ms", 500 }, { "3600", 3600000 } },
	  { "", "0", "-1", "3601", "fast" } },
	{ "heuristic",
	  "tko",
	  H(tko),
	  QD_UNSET,
	  "a whole number from 1 to 1000",
	  { { "1", 1 }, { "1000", 1000 } },
	  { "", "0", "-1", "1001", "x" } },
};

#define ROWS (sizeof(rows) / sizeof(rows[0]))

/*
 * Parse a file in which the row's attribute has this value, or is absent if `value` is NULL.
 * <quorumd> is on line 3 and <heuristic> on line 4.
 */
static int parse_row(const struct row *r, const char *value)
{
	bool heuristic = strcmp(r->element, "heuristic") == 0;
	char attribute[600] = "", inside[1300];

	if (value)
		(void)snprintf(attribute, sizeof(attribute), "%s=\"%s\"", r->name, value);
	(void)snprintf(inside, sizeof(inside),
		       "\n<quorumd label=\"l\" %s>\n<heuristic program=\"true\" %s/>\n</quorumd>",
		       heuristic ? "" : attribute, heuristic ? attribute : "");
	return parse_inside(inside);
}

/* Assert that `text` is parsed as `value` without notices. If it is NULL, omit the attribute. */
static void assert_accepted(const struct row *r, const char *text, uint32_t value)
{
	uint32_t is;

	if (parse_row(r, text) != 0)
		fail_msg("%s", error);
	memcpy(&is, (const char *)&config + r->offset, sizeof(is));
	if (is != value || config.notice_count)
		fail_msg("%s=\"%s\" is %u, with %u notices", r->name, text ? text : "absent", is,
			 config.notice_count);
}

TEST(absent_numeric_attributes_have_their_defaults)
{
	for (const struct row *r = rows; r < rows + ROWS; r++)
		assert_accepted(r, NULL, r->absent);
}

TEST(valid_numeric_attributes_are_accepted)
{
	for (const struct row *r = rows; r < rows + ROWS; r++) {
		for (size_t i = 0; i < 8 && r->good[i].text; i++)
			assert_accepted(r, r->good[i].text, r->good[i].value);
	}
}

static void assert_row_rejected(const struct row *r, const char *text)
{
	unsigned line = strcmp(r->element, "heuristic") == 0 ? 4 : 3;
	char what[300], allowed[200];

	(void)snprintf(what, sizeof(what), "<%s> %s=\"%s\" is invalid", r->element, r->name, text);
	(void)snprintf(allowed, sizeof(allowed), "; expected: %s", r->allowed);
	assert_rejected(parse_row(r, text), line, what, allowed);
}

TEST(invalid_numeric_attributes_are_rejected)
{
	for (const struct row *r = rows; r < rows + ROWS; r++) {
		for (size_t i = 0; i < 10 && r->bad[i]; i++)
			assert_row_rejected(r, r->bad[i]);
	}
}

/* ---- String attributes ---- */

struct text_row {
	const char *name;
	size_t offset, max;
	const char *good;
	const char *bad[2];
};

static const struct text_row text_rows[] = {
	{ "device", Q(device), QD_PATH_LEN - 1, "/dev/mapper/quorum", { "", "sdb1" } },
	{ "label", Q(label), QD_LABEL_LEN - 1, "my label", { "" } },
	{ "cman_label", Q(cman_label), QD_DEVICE_NAME_MAX, "qdisk \xc3\xa4", { "" } },
	{ "status_file", Q(status_file), QD_PATH_LEN - 1, "/run/q", { "", "q" } },
	{ "program", H(program), QD_PROGRAM_LEN - 1, "ping -c1 192.0.2.1", { "" } },
};

#define TEXT_ROWS (sizeof(text_rows) / sizeof(text_rows[0]))

static int parse_text_row(const struct text_row *r, const char *value)
{
	struct row row = { .element = "quorumd", .name = r->name };
	char inside[1200];

	if (strcmp(r->name, "program") == 0)
		(void)snprintf(inside, sizeof(inside),
			       "\n<quorumd>\n<heuristic program=\"%s\"/>"
			       "</quorumd>",
			       value);
	else if (strcmp(r->name, "label") == 0)
		(void)snprintf(inside, sizeof(inside), "\n<quorumd label=\"%s\"/>", value);
	else
		return parse_row(&row, value);
	return parse_inside(inside);
}

static void assert_text_accepted(const struct text_row *r, const char *text)
{
	const char *is = (const char *)&config + r->offset;

	if (parse_text_row(r, text) != 0)
		fail_msg("%s", error);
	if (strcmp(is, text) != 0)
		fail_msg("%s=\"%s\" is \"%s\"", r->name, text, is);
}

TEST(strings_are_accepted_up_to_maximum_length_and_default_to_empty)
{
	char longest[QD_PROGRAM_LEN + 8];

	for (const struct text_row *r = text_rows; r < text_rows + TEXT_ROWS; r++) {
		assert_text_accepted(r, r->good);
		memset(longest, '/', r->max);
		longest[r->max] = '\0';
		assert_text_accepted(r, longest);
		assert_int_equal(parse_inside("<quorumd/>"), 0);
		assert_string_equal((char *)&config + r->offset, "");
	}
}

static void assert_text_row_rejected(const struct text_row *r, const char *text,
				     const char *allowed)
{
	char what[64];

	(void)snprintf(what, sizeof(what), "%s=\"", r->name);
	assert_rejected(parse_text_row(r, text), strcmp(r->name, "program") == 0 ? 4 : 3, what,
			allowed);
}

TEST(empty_or_overlong_strings_are_rejected)
{
	char allowed[64], longer[QD_PROGRAM_LEN + 8];

	for (const struct text_row *r = text_rows; r < text_rows + TEXT_ROWS; r++) {
		for (size_t i = 0; i < 2 && r->bad[i]; i++)
			assert_text_row_rejected(r, r->bad[i], "; expected: ");
		memset(longer, '/', r->max + 1);
		longer[r->max + 1] = '\0';
		(void)snprintf(allowed, sizeof(allowed), "; expected: 1 to %zu bytes", r->max);
		assert_text_row_rejected(r, longer, allowed);
	}
}

/* ---- Individual cases ---- */

CASE(quorumd_line_is_0_if_element_is_absent, NULL, is(parse_inside(""), 0),
     is(config.quorumd_line, 0), is(parse_inside("\n<quorumd/>"), 0), is(config.quorumd_line, 3))

TEST(unknown_quorumd_attribute_is_rejected)
{
	assert_rejected(
		parse_inside("<quorumd label=\"l\"\n intervall=\"1\"/>"), 2,
		"<quorumd> intervall=\"***\" is invalid", "no such attribute",
		"expected: interval tko tko_up upgrade_wait master_wait path_timeout votes device label");
	assert_rejected(parse_inside("<quorumd label=\"l\" tk=\"1\"/>"), 2, "<quorumd> tk=\"***\"");
}

CASE(unknown_heuristic_attribute_is_rejected, NULL,
     assert_rejected(parse_inside("<quorumd>\n<heuristic program=\"x\" weight=\"1\"/></quorumd>"),
		     3, "<heuristic> weight=\"***\" is invalid",
		     "expected: program score interval tko"))

TEST(unknown_element_in_quorumd_is_rejected)
{
	assert_rejected(parse_inside("<quorumd>\n<heuristics/></quorumd>"), 3,
			"<heuristics> is not allowed inside <quorumd>", "expected: <heuristic>");
	assert_rejected(
		parse_inside("<quorumd><heuristic program=\"x\">\n<a/></heuristic></quorumd>"), 3,
		"<a> is not allowed inside <heuristic>", "expected: no element");
}

CASE(quorumd_watchdog_is_a_path, NULL, is(parse_inside("<quorumd watchdog=\"/dev/watchdog\"/>"), 0),
     assert_string_equal(config.watchdog, "/dev/watchdog"),
     assert_rejected(parse_inside("<quorumd watchdog=\"1\"/>"), 2,
		     "<quorumd> watchdog=\"1\" is invalid", "an absolute path"))

TEST(all_fence_modes_are_accepted)
{
	static const char *const modes[] = { "auto", "pacemaker", "agents", "none" };
	char text[64];

	for (unsigned mode = 0; mode <= QD_FENCE_OFF; mode++) {
		(void)snprintf(text, sizeof(text), "<quorumd fence=\"%s\"/>", modes[mode]);
		assert_int_equal(parse_inside(text), 0);
		assert_int_equal(config.fence, mode);
	}
}

CASE(label_and_device_are_accepted_together, NULL,
     is(parse_inside("<quorumd label=\"l\" device=\"/dev/sdb\"/>"), 0),
     assert_string_equal(config.label, "l"), assert_string_equal(config.device, "/dev/sdb"))
CASE(dash_is_accepted_as_status_file, NULL, is(parse_inside("<quorumd status_file=\"-\"/>"), 0),
     assert_string_equal(config.status_file, "-"))
CASE(second_quorumd_is_ignored_with_notice, NULL,
     is(parse_inside("<quorumd tko=\"5\"/>\n<quorumd tko=\"6\"/>"), 0), is(config.tko, 5),
     assert_noticed(":3: <quorumd> appears more than once; only the first, in line 2, is used"))
CASE(heuristic_without_program_is_rejected, NULL,
     assert_rejected(parse_inside("<quorumd>\n\n<heuristic score=\"1\"/></quorumd>"), 4,
		     "<heuristic> needs an attribute program=", "expected: a command"))

static int parse_heuristics(unsigned count, unsigned score)
{
	char inside[8000] = "<quorumd>";
	size_t used = strlen(inside);

	for (unsigned i = 1; i <= count; i++)
		used += (size_t)snprintf(inside + used, sizeof(inside) - used,
					 "\n<heuristic program=\"test %u\" score=\"%u\"/>", i,
					 score);
	(void)snprintf(inside + used, sizeof(inside) - used, "</quorumd>");
	return parse_inside(inside);
}

TEST(at_most_32_heuristics_are_accepted)
{
	assert_int_equal(parse_heuristics(32, 1), 0);
	assert_int_equal(config.heuristic_count, 32);
	assert_string_equal(config.heuristic[31].program, "test 32");
	assert_int_equal(config.heuristic[31].line, 34);
	assert_rejected(parse_heuristics(33, 1), 35,
			"too many <heuristic> elements in one <quorumd>", "the maximum is 32");
}

CASE(total_heuristic_score_above_65535_is_rejected, NULL, is(parse_heuristics(3, 21845), 0),
     assert_rejected(parse_heuristics(3, 21846), 5, "score=\"21846\"",
		     "the sum of all scores to 65538", "the maximum is 65535"))
CASE(xml_entities_in_heuristic_program_are_resolved, NULL,
     is(parse_inside("<quorumd><heuristic program=\"test &lt;a -a &quot;b&quot; &amp;&amp; c "
		     "&#x3e; 'd'\"/></quorumd>"),
	0),
     assert_string_equal(config.heuristic[0].program, "test <a -a \"b\" && c > 'd'"))

TEST(attribute_with_line_break_is_rejected)
{
	assert_rejected(parse_inside("<quorumd>\n<heuristic program=\"a&#10;b\"/></quorumd>"), 3,
			"<heuristic> program=\"***\" contains a line break", "byte 0x0a",
			"expected: printable text on one line");
	assert_rejected(parse_inside("<quorumd label=\"a&#13;b\"/>"), 2, "byte 0x0d");
}

/*
 * Each of these CMAN attributes is accepted and causes exactly one notice. The last two, io_timeout
 * and paranoid, must be booleans and also set self_fence_on_timeout.
 */
TEST(obsolete_cman_attributes_are_accepted_with_notice)
{
	static const char *const names[] = { "log_level",	 "log_facility", "use_uptime",
					     "scheduler",	 "priority",	 "stop_cman",
					     "max_error_cycles", "io_timeout",	 "paranoid" };
	char inside[100], notice[100];

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		(void)snprintf(inside, sizeof(inside), "<quorumd %s=\"1\"/>", names[i]);
		(void)snprintf(notice, sizeof(notice), ":2: <quorumd> %s=\"1\" has no effect",
			       names[i]);
		assert_int_equal(parse_inside(inside), 0);
		assert_int_equal(config.notice_count, 1);
		assert_noticed(notice);
		assert_int_equal(config.self_fence_on_timeout, i < 7 ? QD_UNSET : 1);
	}
	assert_rejected(parse_inside("<quorumd paranoid=\"perhaps\"/>"), 2, "paranoid=\"perhaps\"",
			FLAGS);
}

TEST(spaces_around_numbers_and_keywords_are_ignored)
{
	is(parse_inside(
		   "<totem token=\"10000 \"/>"
		   "<quorumd label=\" a \" interval=\" 2s\" reboot=\" no \" fence=\"none \"/>"),
	   0);
	is(config.token_ms, 10000);
	is(config.interval_ms, 2000);
	assert_int_equal(config.reboot, 0);
	is(config.fence, QD_FENCE_OFF);
	assert_string_equal(config.label, " a ");
	assert_rejected(parse_inside("<totem token=\"10 000\"/>"), 2, "\"10 000\" is invalid");
}

TEST(true_and_false_are_flags)
{
	is(parse_inside("<quorumd reboot=\"False\" allow_kill=\"TRUE\"/>"), 0);
	is(config.reboot, 0);
	is(config.allow_kill, 1);
}

TEST(unescaped_shell_operator_is_rejected_with_its_escape)
{
	static const char *const commands[][2] = {
		{ "check 2>&1", "&amp;" }, { "a && b", "&amp;" },    { "get ?a=1&b=2", "&amp;" },
		{ "a &b; c", "&amp;" },	   { "a &# note", "&amp;" }, { "read a < b", "&lt;" },
	};
	char inside[128];

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		(void)snprintf(inside, sizeof(inside),
			       "<quorumd>\n<heuristic program=\"%s\"/></quorumd>", commands[i][0]);
		assert_rejected(parse_inside(inside), 3, commands[i][1]);
	}
}
