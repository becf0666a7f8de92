/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of a configuration that is in corosync.conf only. A key must yield the same struct
 * qd_config as the corresponding attribute of cluster.conf. Both files must reject the same values,
 * and the error for corosync.conf must begin with the key. The exceptions are times without a unit
 * and CMAN's obsolete attributes, which only cluster.conf accepts.
 */

#include "clusterconf_fixture.h"
#include "core/params/setting_table.h"

/*
 * The corosync.conf under test, as lines of the form "KEY: VALUE". A full dotted key outside all
 * sections is equivalent to the same key inside its sections.
 */
static struct {
	unsigned count;
	char text[65536];
} keys;

static void no_keys(void)
{
	memset(&keys, 0, sizeof(keys));
}

static void keys_add(const char *key, const char *value)
{
	size_t used = strlen(keys.text);

	is_between(snprintf(keys.text + used, sizeof(keys.text) - used, "%s: %s\n", key, value), 1,
		   sizeof(keys.text) - used - 1);
	keys.count++;
}

static int keys_read_of(const char *cluster)
{
	static char text[sizeof(keys.text) + 64];

	(void)snprintf(text, sizeof(text), "%s%s\n%s", cluster[0] ? "totem.cluster_name: " : "",
		       cluster, keys.text);
	memset(error, 0, sizeof(error));
	memset(&config, 0xA5, sizeof(config));
	return clusterconf_corosync_file(text, &config, error, sizeof(error));
}

static int keys_read(void)
{
	return keys_read_of("c");
}

/* The configuration that was read from cluster.conf, before `config` was overwritten. */
static struct qd_config xml;

/* Compare `xml` with `config`, except for the fields that necessarily differ, such as line numbers
 * and notices. */
static void assert_same_config(const char *name)
{
	memcpy(xml.file, config.file, sizeof(xml.file));
	xml.corosync_conf_only = true;
	xml.config_version = 0;
	xml.quorumd_line = 0;
	for (uint32_t i = 0; i < xml.heuristic_count; i++)
		xml.heuristic[i].line = 0;
	memset(xml.notice, 0, sizeof(xml.notice));
	memset(config.notice, 0, sizeof(xml.notice));
	/* Both were zeroed before they were filled in, so their padding is equal too. */
	if (memcmp(&xml, &config, sizeof(xml)) != 0) // NOLINT
		fail_msg("%s: the two configurations differ", name);
}

/*
 * Every cluster.conf in these tests needs this element, because the logging defaults differ:
 * without cluster.conf, the daemon uses corosync's logging settings.
 */
#define LOGGING "<logging to_logfile=\"no\" syslog_facility=\"daemon\"/>"

static const struct row {
	const char *element, *name;
	const char *good[3], *bad[2];
} rows[] = {
	{ "quorumd", "interval", { "1s", "0.2s", "200ms" }, { "0", "fast" } },
	{ "quorumd", "tko", { "3", "10" }, { "2", "ten" } },
	{ "quorumd", "tko_up", { "1", "1000" }, { "0", "1001" } },
	{ "quorumd", "upgrade_wait", { "1", "2" }, { "0", "-1" } },
	{ "quorumd", "master_wait", { "2", "30" }, { "1", "" } },
	{ "quorumd", "path_timeout", { "0", "1000ms", "never" }, { "86401s", "ever" } },
	{ "quorumd", "votes", { "1", "255" }, { "0", "256" } },
	{ "quorumd", "device", { "/dev/sdb" }, { "sdb", "" } },
	{ "quorumd", "label", { "l", "my disk" }, { "", "a\nb" } },
	{ "quorumd", "cman_label", { "name" }, { "", "a\tb" } },
	{ "quorumd", "min_score", { "0", "7" }, { "-1", "65536" } },
	{ "quorumd", "reboot", { "0", "yes" }, { "2", "maybe" } },
	{ "quorumd", "allow_kill", { "off", "1" }, { "2", "maybe" } },
	{ "quorumd", "master_wins", { "0", "on" }, { "2", "maybe" } },
	{ "quorumd", "io_timeout", { "0", "1" }, { "2", "maybe" } },
	{ "quorumd", "status_file", { "-", "/run/s" }, { "s", "" } },
	{ "quorumd", "fence", { "auto", "pacemaker", "none" }, { "maybe", "often" } },
	{ "quorumd", "watchdog", { "/dev/watchdog" }, { "watchdog", "" } },
	{ "quorumd", "wait_for_last", { "0", "1" }, { "2", "maybe" } },
	{ "quorumd", "death_proofs", { "0", "1" }, { "2", "maybe" } },
	{ "quorumd", "outage_mode", { "0", "1" }, { "2", "maybe" } },
	{ "quorumd", "startup_fence_delay", { "0", "never" }, { "3601s", "always" } },
	{ "quorumd", "fence_delay", { "1s", "5000ms" }, { "999ms", "never" } },
	{ "quorumd",
	  "uuid",
	  { "0f3c2a10-5b6d-4e7f-8a9b-0c1d2e3f4a5b" },
	  { "0f3c2a10", "0f3c2a10-5b6d-4e7f-8a9b-0c1d2e3f4a5g" } },
	{ "heuristic", "score", { "1", "10" }, { "0", "x" } },
	{ "heuristic", "interval", { "2s", "0.5s", "500ms" }, { "0", "3601s" } },
	{ "heuristic", "tko", { "1", "4" }, { "0", "x" } },
	{ "heuristic", "timeout", { "1s", "100ms" }, { "0", "3601s" } },
	{ "heuristic", "program", { "ping -c1 -w1 192.0.2.1" }, { "", "a\nb" } },
};

/* The attributes of <quorumd> that have no key in corosync.conf. */
static const char cman_only[] =
	"paranoid max_error_cycles stop_cman scheduler priority use_uptime log_level log_facility";

/* Return `value` in a form that can be used as the value of an XML attribute. */
static const char *quoted(const char *value)
{
	static char text[64];

	(void)snprintf(text, sizeof(text), "%s", value);
	for (char *c = text; *c; c++) {
		if (*c == '\n' || *c == '\t')
			return *c == '\n' ? "a&#10;b" : "a&#9;b";
	}
	return text;
}

static int parse_row(const struct row *r, const char *value)
{
	char inside[512];

	if (strcmp(r->element, "quorumd") == 0)
		(void)snprintf(inside, sizeof(inside), LOGGING "<quorumd %s=\"%s\"/>", r->name,
			       quoted(value));
	else if (strcmp(r->name, "program") == 0)
		(void)snprintf(inside, sizeof(inside),
			       LOGGING "<quorumd><heuristic program=\"%s\"/></quorumd>",
			       quoted(value));
	else
		(void)snprintf(inside, sizeof(inside),
			       LOGGING "<quorumd><heuristic program=\"true\" %s=\"%s\"/>"
				       "</quorumd>",
			       r->name, quoted(value));
	return parse_inside(inside);
}

/* Build a corosync.conf that sets the row's attribute to `value`. Store the key's name in `key`. */
static void keys_row(const struct row *r, const char *value, char key[128])
{
	no_keys();
	if (strcmp(r->element, "heuristic") == 0 && strcmp(r->name, "program") != 0)
		keys_add("quorum.device.heuristics.exec_a_b", "true");
	if (strcmp(r->name, "votes") == 0)
		(void)snprintf(key, 128, "quorum.device.votes");
	else if (strcmp(r->element, "quorumd") == 0)
		(void)snprintf(key, 128, "quorum.device.qdisk.%s", r->name);
	else
		(void)snprintf(key, 128, "quorum.device.heuristics.%s_a_b",
			       strcmp(r->name, "program") == 0 ? "exec" : r->name);
	keys_add(key, value);
}

TEST(every_attribute_is_equivalent_to_its_corosync_key)
{
	char key[128];

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		for (size_t k = 0; k < 3 && rows[i].good[k]; k++) {
			if (parse_row(&rows[i], rows[i].good[k]) != 0)
				fail_msg("%s: %s", rows[i].name, error);
			xml = config;
			keys_row(&rows[i], rows[i].good[k], key);
			if (keys_read() != 0)
				fail_msg("%s: %s", key, error);
			assert_same_config(key);
		}
	}
}

/* Return the end of an error message, which lists the allowed values. */
static const char *allowed_of(const char *text)
{
	const char *at = strstr(text, "expected: ");

	assert_non_null(at);
	return at;
}

TEST(invalid_values_are_rejected_in_both_files)
{
	char key[128], xml_error[CLUSTERCONF_ERROR_LEN], begin[160];

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		for (size_t k = 0; k < 2 && rows[i].bad[k]; k++) {
			assert_int_equal(parse_row(&rows[i], rows[i].bad[k]), -EINVAL);
			memcpy(xml_error, error, sizeof(error));
			if (strchr(rows[i].bad[k], '\n'))
				continue; /* a value in corosync.conf cannot contain a newline */
			keys_row(&rows[i], rows[i].bad[k], key);
			if (keys_read() != -EINVAL)
				fail_msg("%s: \"%s\" is accepted", key, rows[i].bad[k]);
			(void)snprintf(begin, sizeof(begin), "corosync.conf: %s: ", key);
			if (strncmp(error, begin, strlen(begin)) != 0 &&
			    !strchr(rows[i].bad[k], '\t'))
				fail_msg("\"%s\" does not begin with \"%s\"", error, begin);
			assert_string_equal(allowed_of(error), allowed_of(xml_error));
		}
	}
}

/* This test fails if an attribute is added to the schema but not to `rows` or `cman_only`. */
TEST(every_attribute_of_the_schema_has_a_row)
{
	static const char *const elements[] = { "quorumd", "heuristic" };
	char *save, *word;

	for (size_t e = 0; e < 2; e++) {
		const struct row unknown = { elements[e], "nothing", { NULL }, { NULL } };
		unsigned words = 0;

		assert_int_equal(parse_row(&unknown, "1"), -EINVAL);
		word = strtok_r(strstr(error, "expected: ") + strlen("expected: "), " ", &save);
		for (; word; word = strtok_r(NULL, " ", &save), words++) {
			size_t i = 0;

			if (qd_text_is_one_of(word, strlen(word), cman_only))
				continue;
			while (i < sizeof(rows) / sizeof(rows[0]) &&
			       (strcmp(rows[i].name, word) != 0 ||
				strcmp(rows[i].element, elements[e]) != 0))
				i++;
			if (i == sizeof(rows) / sizeof(rows[0]))
				fail_msg("<%s> %s= has no row here", elements[e], word);
		}
		is_between(words, 5, 40);
	}
}

/* ---- Features of corosync.conf only ---- */

static void assert_key_rejected(const char *key, const char *value, const char *text)
{
	no_keys();
	keys_add("quorum.device.heuristics.exec_a", "true");
	keys_add(key, value);
	assert_int_equal(keys_read(), -EINVAL);
	if (strncmp(error, "corosync.conf: ", 15) != 0 || !strstr(error, key) ||
	    !strstr(error, text))
		fail_msg("\"%s\" does not say \"%s\" and \"%s\"", error, key, text);
}

TEST(unknown_corosync_key_is_rejected)
{
	assert_key_rejected(
		"quorum.device.qdisk.tk0", "3",
		"no such key, so remove it or correct its name; expected: interval tko ");
	assert_key_rejected("quorum.device.qdisk.votes", "3", "set quorum.device.votes");
	assert_key_rejected("quorum.device.qdisk.a.b", "3", "there is no such key");
	assert_key_rejected("quorum.device.qdisk.", "3", "there is no such key");
	assert_key_rejected("quorum.device.heuristics.exec", "true", "exec_NAME");
	assert_key_rejected("quorum.device.heuristics.exec_", "true", "exec_NAME");
	assert_key_rejected("quorum.device.heuristics.interval", "30000", "interval_NAME");
	assert_key_rejected("quorum.device.heuristics.score_b", "1", "if exec_NAME is set");
	assert_key_rejected("quorum.device.heuristics.mode", "maybe",
			    "expected: on, sync (same as on), off");
}

TEST(obsolete_cman_attributes_are_unknown_keys)
{
	char names[sizeof(cman_only)], key[64], *rest = names;

	memcpy(names, cman_only, sizeof(names));
	for (const char *name; (name = strsep(&rest, " "));) {
		(void)snprintf(key, sizeof(key), "quorum.device.qdisk.%s", name);
		assert_key_rejected(key, "1", "there is no such key, so remove it");
		lacks(allowed_of(error), name);
		assert_false(setting_is_disk_key(name));
	}
	has(allowed_of(error), " watchdog");
	assert_true(setting_is_disk_key("io_timeout"));
}

TEST(time_without_unit_is_rejected)
{
	static const char *const times[] = {
		"quorum.device.qdisk.interval",	      "quorum.device.qdisk.path_timeout",
		"quorum.device.qdisk.fence_delay",    "quorum.device.heuristics.interval_a",
		"quorum.device.heuristics.timeout_a",
	};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
		assert_key_rejected(times[i], "1", "\"1\" needs a unit: write 1s or 1ms; expected");
		assert_key_rejected(times[i], "150000", "write 150000s or 150000ms; expected");
		assert_key_rejected(times[i], "0.5", "write 0.5s; expected");
		assert_key_rejected(times[i], "1m", "is invalid");
	}
}

TEST(heuristics_are_ordered_by_name, no_keys)
{
	keys_add("quorum.device.heuristics.exec_disk.a", "two");
	keys_add("quorum.device.heuristics.exec_ping", "one");
	keys_add("quorum.device.heuristics.mode", "on");
	keys_add("quorum.device.heuristics.score_disk.a", "5");
	keys_add("quorum.device.heuristics.tko_ping", "3");
	assert_int_equal(keys_read(), 0);
	assert_int_equal(config.heuristic_count, 2);
	assert_string_equal(config.heuristic[0].program, "two");
	assert_int_equal(config.heuristic[0].score, 5);
	assert_int_equal(config.heuristic[0].tko, QD_UNSET);
	assert_string_equal(config.heuristic[1].program, "one");
	assert_int_equal(config.heuristic[1].score, 1);
	assert_int_equal(config.heuristic[1].tko, 3);
}

CASE(heuristics_are_ignored_if_mode_is_off, no_keys,
     keys_add("quorum.device.heuristics.exec_ping", "one"),
     keys_add("quorum.device.heuristics.mode", "off"), is(keys_read(), 0),
     is(config.heuristic_count, 0))

TEST(at_most_32_heuristics_are_accepted, no_keys)
{
	char key[64];

	for (int i = 0; i < 32; i++) {
		(void)snprintf(key, sizeof(key), "quorum.device.heuristics.exec_%02d", i);
		keys_add(key, "true");
	}
	assert_int_equal(keys_read(), 0);
	assert_int_equal(config.heuristic_count, 32);
	keys_add("quorum.device.heuristics.exec_32", "true");
	assert_int_equal(keys_read(), -EINVAL);
	has(error, "exec_32: too many heuristics; the maximum is 32");
}

/* The file has 256 keys, including every setting of the maximum number of heuristics. */
TEST(file_with_256_keys_is_accepted, no_keys)
{
	static const char *const names[] = { "exec", "interval", "score", "timeout", "tko" };
	char key[64];

	for (size_t n = 0; n < 5; n++) {
		for (int i = 0; i < 32; i++) {
			(void)snprintf(key, sizeof(key), "quorum.device.heuristics.%s_%d", names[n],
				       i);
			keys_add(key,
				 strstr(key, "interval") || strstr(key, "timeout") ? "1s" : "1");
		}
	}
	while (keys.count < 256)
		keys_add("logging.debug", "on");
	assert_int_equal(keys_read(), 0);
	assert_int_equal(config.heuristic[31].timeout_ms, 1000);
	assert_true(config.log.debug);
}

TEST(qdiskd_logger_subsys_overrides_corosync_logging, no_keys)
{
	assert_int_equal(keys_read(), 0);
	assert_true(config.log.to_syslog);
	assert_false(config.log.to_logfile);
	assert_string_equal(config.log.facility, "daemon");
	keys_add("logging.debug", "trace");
	keys_add("logging.logfile", "/var/log/corosync.log");
	keys_add("logging.logger_subsys.QDISKD.logfile", "/var/log/qdiskd.log");
	keys_add("logging.logger_subsys.QDISKD.subsys", "QDISKD");
	keys_add("logging.logger_subsys.QDISKD.syslog_priority", "notice");
	keys_add("logging.logger_subsys.QDISKD.to_logfile", "yes");
	keys_add("logging.syslog_facility", "local3");
	keys_add("logging.syslog_priority", "err");
	keys_add("logging.to_logfile", "no");
	keys_add("logging.to_syslog", "no");
	assert_int_equal(keys_read(), 0);
	assert_false(config.log.to_syslog);
	assert_true(config.log.to_logfile);
	assert_true(config.log.debug);
	assert_string_equal(config.log.logfile, "/var/log/qdiskd.log");
	assert_string_equal(config.log.facility, "local3");
	assert_string_equal(config.log.priority, "notice");
}

TEST(cluster_name_is_optional_in_corosync_conf, no_keys)
{
	assert_int_equal(keys_read_of(""), 0);
	assert_string_equal(config.cluster, "");
	assert_int_equal(keys_read(), 0);
	assert_string_equal(config.cluster, "c");
	assert_true(config.corosync_conf_only);
	assert_string_equal(config.file, "corosync.conf");
}

/*
 * A file with nested sections must give the same result as the equivalent dotted keys. The file
 * includes extra whitespace, a comment, a subsystem name after its settings, and a repeated key.
 */
TEST(nested_sections_are_equivalent_to_dotted_keys, no_keys)
{
	static struct qd_config from_keys;
	char text[] =
		"# quorum {\ntotem {\n cluster_name: c\n interface {\n  linknumber: 0\n }\n}\n"
		"logging {\n to_syslog: no\n logger_subsys {\n  debug: on\n  # subsys: QUORUM }\n  subsys: QDISKD\n }\n"
		" logger_subsys {\n  subsys: QUORUM\n  logfile: /x\n }\n debug: off\n}\n"
		"quorum {\n\tprovider: corosync_votequorum\n\tdevice {\r\n\t\tvotes: 1\n\t\tqdisk {\n"
		"label: old\n label :  my disk \n}\n heuristics {\n exec_b: test : = :\n exec_a: true\n}\n}\n}\n";

	keys_add("logging.debug", "off");
	keys_add("logging.logger_subsys.QDISKD.debug", "on");
	keys_add("logging.logger_subsys.QDISKD.subsys", "QDISKD");
	keys_add("logging.to_syslog", "no");
	keys_add("quorum.device.heuristics.exec_a", "true");
	keys_add("quorum.device.heuristics.exec_b", "test : = :");
	keys_add("quorum.device.qdisk.label", "my disk");
	keys_add("quorum.device.votes", "1");
	assert_int_equal(keys_read(), 0);
	from_keys = config;
	memset(&config, 0xA5, sizeof(config));
	assert_int_equal(clusterconf_corosync_file(text, &config, error, sizeof(error)), 0);
	assert_string_equal(config.label, "my disk");
	assert_memory_equal(&config, &from_keys, sizeof(config));
}

/* ---- Files that were edited by hand ---- */

#define IN_DEVICE(text) "quorum {\ndevice {\nmodel: qdisk\n" text "}\n}\n"

static int text_read(const char *text)
{
	(void)snprintf(keys.text, sizeof(keys.text), "%s", text);
	return keys_read_of("");
}

TEST(colon_before_the_brace_begins_the_same_section)
{
	is(text_read("totem: {\ncluster_name: c\n}\nquorum : {\ndevice:{\n"
		     "heuristics: {\nexec_a: true\n}\n}\n}\n"),
	   0);
	assert_string_equal(config.cluster, "c");
	is(config.heuristic_count, 1);
}

TEST(stray_key_or_section_is_rejected_with_its_right_place)
{
	static const char *const strays[][2] = {
		{ IN_DEVICE("heuristic {\nexec_a: true\n}\n"),
		  "quorum.device.heuristic: there is no such section; use quorum.device.heuristics " },
		{ IN_DEVICE("Heuristics {\n}\n"), "use quorum.device.heuristics " },
		{ IN_DEVICE("qdisk {\nheuristics {\n}\n}\n"), "use quorum.device.heuristics " },
		{ IN_DEVICE("quorumd {\n}\n"), "use quorum.device.qdisk " },
		{ IN_DEVICE("net {\n}\n"),
		  "quorum.device.net: there is no such section; remove it" },
		{ IN_DEVICE("exec_a: check secret {\n}\n"), "exec_a:: there is no such section" },
		{ IN_DEVICE("reboot: 1\n"),
		  "quorum.device.reboot: there is no such key; set quorum.device.qdisk.reboot " },
		{ IN_DEVICE("master_wins: 1\n"), "set quorum.device.qdisk.master_wins " },
		{ IN_DEVICE("exec_a: secret\n"), "set quorum.device.heuristics.exec_a " },
		{ IN_DEVICE("heuristic.exec_a: true\n"), "set quorum.device.heuristics.exec_a " },
		{ IN_DEVICE("Sync-Timeout: 1\n"), "set quorum.device.sync_timeout " },
		{ IN_DEVICE("Timeout: 1\n"), "set quorum.device.timeout " },
		{ IN_DEVICE("VOTES: 2\n"), "set quorum.device.votes " },
		{ IN_DEVICE("two_node: 0\n"), "set quorum.two_node " },
		{ IN_DEVICE("token: 1\n"), "set totem.token " },
		{ IN_DEVICE("colour: red\n"), "expected: model votes timeout sync_timeout, or " },
		{ IN_DEVICE("qdisk.timeout: 1\n"), "set quorum.device.timeout " },
		{ IN_DEVICE("qdisk.exec_a: true\n"), "set quorum.device.heuristics.exec_a " },
		{ IN_DEVICE("heuristics.min_score: 1\n"), "set quorum.device.qdisk.min_score " },
		{ "quorum {\nheuristics {\n}\n}\n", "use quorum.device.heuristics " },
		{ "qdisk {\n}\n", "use quorum.device.qdisk " },
		{ "quorum {\nreboot: 1\n}\n", "set quorum.device.qdisk.reboot " },
	};

	for (size_t i = 0; i < sizeof(strays) / sizeof(strays[0]); i++) {
		is(text_read(strays[i][0]), -EINVAL);
		has(error, strays[i][1]);
		lacks(error, "secret");
	}
}

TEST(keys_of_corosync_and_of_other_models_are_not_stray)
{
	is(text_read("quorum {\nvotes: 1\nexpected_votes: 3\nlast_man_standing_window: 1\n}\n"
		     "resources {\nwatchdog_device: off\n}\n"),
	   0);
	is(text_read("quorum {\ndevice {\nnet {\nhost: h\n}\nmodel: net\n}\n}\n"), 0);
}

/* keys_read_of() puts an empty line before the text. */
TEST(line_that_corosync_would_not_read_whole_is_rejected)
{
	static const char *const files[][2] = {
		{ "a {\nexec_a: test ${A}\n}\n", "corosync.conf:3: text follows a '{'" },
		{ "quorum\n{\n}\n", ":2: this line is not understood" },
		{ "{\n}\n", ":2: a name is missing" },
		{ "a {\n} # end\n", ":3: a '}' must be alone" },
		{ "}\n", ":2: this '}' closes no section" },
		{ "a {\n", "a '}' is missing" },
		{ "a {\nmin score: 1\n}\n", ":3: the name of this key" },
		{ "logging {\nlogger_subsys {\n}\n}\n", "needs a key \"subsys\"" },
	};

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		is(text_read(files[i][0]), -EINVAL);
		has(error, files[i][1]);
	}
}

TEST(line_that_is_too_long_for_corosync_is_rejected)
{
	char text[600];

	(void)snprintf(text, sizeof(text), "#%0509d\n", 0);
	is(text_read(text), 0);
	(void)snprintf(text, sizeof(text), "#%0510d\n", 0);
	is(text_read(text), -EINVAL);
	has(error, ":2: corosync accepts no line of more than 510 bytes");
}

TEST(misnamed_logging_section_is_reported)
{
	is(text_read("logging {\nlogger_subsys {\nsubsys: qdiskd\ndebug: on\n}\n"
		     "logging_daemon {\nname: qdiskd\ndebug: on\n}\n}\n"),
	   0);
	assert_false(config.log.debug);
	is(config.notice_count, 2);
	has(config.notice[0].text, "logging.logger_subsys.qdiskd.debug is ignored; move it to");
}
