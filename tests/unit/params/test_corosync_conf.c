/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the conversion from cluster.conf to corosync.conf. For each input NAME.xml in
 * tests/unit/data/corosync_conf/, NAME.conf is the expected output and NAME.remarks lists the expected remarks.
 *
 * Run this program with --write to regenerate those files. Review the changes before you commit.
 *
 * tests/integration/device/corosync_conf.sh checks the same files with a real corosync.
 */

#include <unistd.h>

#include "core/params/corosync_conf.h"
#include "../config/clusterconf_fixture.h"
#include "qd_params.h"

#define GOLDEN TESTS "/unit/data/corosync_conf/"

static struct corosync_conf conf;
static char golden[COROSYNC_CONF_BYTES];

/* Validate `config` as qdiskd and cman_tool do without corosync, and convert it into `conf`. */
static bool write_conf(void)
{
	static struct qd_findings findings;
	static struct qd_params params;
	static const struct qd_cs_config none;

	memset(error, 0, sizeof(error));
	if (config.quorumd_line == 0)
		return corosync_conf_write(&config, NULL, &conf, error, sizeof(error));
	assert_int_equal(qd_params_resolve(&config, &none, &params, &findings), 0);
	return corosync_conf_write(&config, &params, &conf, error, sizeof(error));
}

/* Open the file with this name and suffix in the GOLDEN directory. Return NULL on failure. */
static FILE *golden_open(const char *name, const char *suffix, const char *mode)
{
	char path[300];

	(void)snprintf(path, sizeof(path), GOLDEN "%s%s", name, suffix);
	return fopen(path, mode);
}

static void golden_convert(const char *name)
{
	char path[300];

	(void)snprintf(path, sizeof(path), GOLDEN "%s.xml", name);
	if (clusterconf_parse(path, &config, error, sizeof(error)) != 0 || !write_conf())
		fail_msg("%s", error);
}

/* Return all remarks, one per line, without the directory of the input file. */
static const char *remarks_text(void)
{
	static char text[sizeof(conf.remark)];
	size_t used = 0;

	text[0] = '\0';
	for (uint32_t i = 0; i < conf.remark_count; i++) {
		const char *line = conf.remark[i];

		line += strncmp(line, GOLDEN, strlen(GOLDEN)) == 0 ? strlen(GOLDEN) : 0;
		used += (size_t)snprintf(text + used, sizeof(text) - used, "%s\n", line);
	}
	return text;
}

static void assert_golden(const char *name, const char *suffix, const char *text)
{
	FILE *f = golden_open(name, suffix, "r");
	size_t size = f ? fread(golden, 1, sizeof(golden) - 1, f) : 0;

	assert_non_null(f);
	golden[size] = '\0';
	(void)fclose(f);
	if (strcmp(text, golden) != 0)
		fail_msg("%s%s is:\n%s\nand was:\n%s", name, suffix, text, golden);
}

static void assert_converted(const char *name)
{
	golden_convert(name);
	assert_golden(name, ".conf", conf.text);
	assert_golden(name, ".remarks", remarks_text());
	assert_int_equal(conf.length, strlen(conf.text));
}

static const char *const names[] = {
	"guide", "two_node", "rings", "udpu", "logging", "gone", "cman"
};

CASE(example_from_the_red_hat_guide_is_converted, NULL, assert_converted("guide"))
CASE(two_node_without_a_device_is_kept, NULL, assert_converted("two_node"))
CASE(altnames_become_links_if_every_node_has_them, NULL, assert_converted("rings"),
     assert_string_equal(conf.keyfile, "/etc/corosync/authkey"))
CASE(udpu_has_one_link_and_no_key, NULL, assert_converted("udpu"),
     assert_string_equal(conf.keyfile, ""))
CASE(logging_and_numeric_totem_settings_are_converted, NULL, assert_converted("logging"))
CASE(settings_without_an_equivalent_produce_remarks, NULL, assert_converted("gone"))
CASE(settings_that_libcman_reports_are_preserved, NULL, assert_converted("cman"))

/* ---- Configurations that cannot be converted ---- */

#define NODES                                                  \
	"<clusternodes><clusternode name=\"a\" nodeid=\"1\"/>" \
	"<clusternode name=\"b\" nodeid=\"2\"/></clusternodes>"

static void assert_unwritable(const char *inside, const char *text)
{
	assert_int_equal(parse_inside(inside), 0);
	assert_false(write_conf());
	if (!strstr(error, text) || strncmp(error, conf_path, strlen(conf_path)) != 0)
		fail_msg("\"%s\" does not say \"%s\"", error, text);
}

CASE(conversion_fails_without_nodes, NULL, assert_unwritable("", "lists no node"))

TEST(conversion_fails_for_text_that_corosync_would_misparse)
{
	assert_unwritable("<clusternodes><clusternode name=\"a{\" nodeid=\"1\"/></clusternodes>",
			  ":2: <clusternode> name \"a{\" cannot be written to corosync.conf");
	assert_unwritable("<clusternodes><clusternode name=\" a\" nodeid=\"1\"/></clusternodes>",
			  "<clusternode> name \" a\"");
	assert_unwritable("<logging logfile=\"/a{b\"/>" NODES, "logfile \"/a{b\"");
	assert_unwritable("<totem keyfile=\"/a \"/>" NODES, "keyfile \"/a \"");
	assert_unwritable("<clusternodes><clusternode name=\"a\" nodeid=\"1\"><altname name=\"{\"/>"
			  "</clusternode></clusternodes>",
			  "<altname> name \"{\"");
}

TEST(conversion_fails_for_two_node_with_one_node_or_extra_votes)
{
	assert_unwritable(
		"<cman two_node=\"1\"/><clusternodes><clusternode name=\"a\" nodeid=\"1\"/>"
		"</clusternodes>",
		"two_node=\"1\" requires");
	assert_unwritable(
		"<cman two_node=\"1\"/><clusternodes><clusternode name=\"a\" nodeid=\"1\"/>"
		"<clusternode name=\"b\" nodeid=\"2\" votes=\"2\"/></clusternodes>",
		"two nodes with one vote each");
}

/* ---- Limits ---- */

/* The output must be complete for 64 nodes, each with 8 names of 255 bytes. */
TEST(largest_cluster_fits)
{
	char *inside = malloc(300000);
	size_t used = 0;
	uint32_t rings = 0;

	assert_non_null(inside);
	used += (size_t)snprintf(inside, 300000, "<clusternodes>");
	for (int n = 1; n <= 64; n++) {
		used += (size_t)snprintf(inside + used, 300000 - used,
					 "<clusternode name=\"%0255d\" nodeid=\"%d\">", n, n);
		for (int i = 0; i < 7; i++)
			used += (size_t)snprintf(inside + used, 300000 - used,
						 "<altname name=\"%0255d\"/>", 1000 * n + i);
		used += (size_t)snprintf(inside + used, 300000 - used, "</clusternode>");
	}
	(void)snprintf(inside + used, 300000 - used, "</clusternodes>");
	assert_int_equal(parse_inside(inside), 0);
	free(inside);
	assert_true(write_conf());
	for (const char *at = conf.text; (at = strstr(at, "_addr: ")); at++)
		rings++;
	assert_int_equal(rings, 64 * 8);
	has(conf.text, "expected_votes: 64\n}\n");
}

/*
 * The device's settings come from the effective parameters. So does the token timeout, because the
 * timings were derived from it.
 */
TEST(generated_timeouts_come_from_the_effective_parameters)
{
	struct qd_params params = { .token_ms = 4321,
				    .votes = 1,
				    .nodes = 3,
				    .node_count = 2,
				    .node_votes = { 1, 1 },
				    .timings = { .interval_ms = 100,
						 .tko = 8,
						 .tko_up = 2,
						 .upgrade_wait = 2,
						 .master_wait = 3 } };

	assert_int_equal(parse_inside("<totem token=\"9999\"/>" NODES "<quorumd label=\"l\"/>"), 0);
	assert_true(corosync_conf_write(&config, &params, &conf, error, sizeof(error)));
	has(conf.text, "\ttoken: 4321\n");
	has(conf.text, "\ttimeout: 700\n");
	has(conf.text, "\tsync_timeout: 1500\n");
	has(conf.text, "\texpected_votes: 3\n");
	lacks(conf.text, "two_node");
}

static int golden_write(void)
{
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		FILE *text = golden_open(names[i], ".conf", "w"),
		     *remarks = golden_open(names[i], ".remarks", "w");

		golden_convert(names[i]);
		if (!text || !remarks || fputs(conf.text, text) < 0 ||
		    fputs(remarks_text(), remarks) < 0 || fclose(text) != 0 || fclose(remarks) != 0)
			return 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	if (argc == 2 && strcmp(argv[1], "--write") == 0)
		return golden_write();
	return tests_run(NULL, NULL);
}
