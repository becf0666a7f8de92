/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares the output of `qdisk-tool check` for one good and one bad configuration with the
 * expected output in tests/unit/data/check/.
 *
 * Run this program with --write to regenerate those files. Review the changes before you commit.
 */
#include "check_fixture.h"

#define GOLDEN TESTS "/unit/data/check/"

static char shown[65536], wanted[65536];

static const char bad_inside[] = "<cman two_node=\"1\"/><totem token=\"9000\"/>" NODES(
	"") "<quorumd label=\"l\" interval=\"1\" tko=\"10\" votes=\"2\" device=\"/dev/md0\" reboot=\"0\">"
	    "<heuristic program=\"ping -c1 -t1 192.0.2.1\" interval=\"3\" tko=\"4\"/></quorumd>";

static void gather_bad(void)
{
	gather(bad_inside);
	inputs.disk.kind = CHECK_MD;
	inputs.pacemaker = inputs.stonith_off = true;
}

enum format { PLAIN, VERBOSE, JSON };

static void show(enum format format)
{
	FILE *f = fmemopen(shown, sizeof(shown), "w");

	assert_non_null(f);
	(void)snprintf(config.file, sizeof(config.file), "/etc/cluster/cluster.conf");
	check_configuration(&inputs, &report);
	/* Remove the temporary file's path, which varies between runs. */
	for (unsigned i = 0; i < report.count; i++) {
		char *at = strstr(report.finding[i].text, conf_path);

		if (at)
			(void)memmove(at, at + strlen(conf_path),
				      strlen(at + strlen(conf_path)) + 1);
	}
	if (format == JSON)
		tool_check_json(&inputs, &report, f);
	else
		tool_check_show(&inputs, &report, format == VERBOSE, f);
	assert_int_equal(fclose(f), 0);
}

static void golden(const char *name, bool write)
{
	char path[300];
	FILE *f;
	size_t n;

	(void)snprintf(path, sizeof(path), GOLDEN "%s", name);
	f = fopen(path, write ? "w" : "r");
	assert_non_null(f);
	if (write) {
		assert_true(fputs(shown, f) >= 0);
		assert_int_equal(fclose(f), 0);
		return;
	}
	n = fread(wanted, 1, sizeof(wanted) - 1, f);
	(void)fclose(f);
	wanted[n] = '\0';
	if (strcmp(shown, wanted) != 0)
		fail_msg("%s is:\n%s\nand was:\n%s", name, shown, wanted);
}

static void shown_all(bool write)
{
	good();
	show(VERBOSE);
	golden("good.txt", write);
	gather_bad();
	show(PLAIN);
	golden("bad.txt", write);
	gather_bad();
	show(JSON);
	golden("bad.json", write);
}

TEST(check_output_matches_the_expected_files)
{
	shown_all(/* write */ false);
}

TEST(timing_chart_fits_its_buffer_for_extreme_timings)
{
	static const uint32_t intervals[] = { QD_INTERVAL_MS_MIN, 1000, QD_INTERVAL_MS_MAX };
	static const uint32_t cycles[] = { QD_TKO_MIN, 50, QD_CYCLES_MAX };
	char text[CHECK_CHART_BYTES];

	for (unsigned i = 0; i < 3; i++) {
		for (unsigned k = 0; k < 3; k++) {
			struct qd_params p = { .timings = { .interval_ms = intervals[i],
							    .tko = cycles[k],
							    .master_wait = cycles[k],
							    .tko_up = 2,
							    .upgrade_wait = 2 },
					       .token_ms = 30 };

			check_timing_chart(&p, "# ", text);
			assert_int_equal(strncmp(text, "# Calculated worst cases", 24), 0);
			has(text, "# disk I/O hangs");
			has(text, "the node is declared dead and fenced\n");
		}
	}
}

int main(int argc, char **argv)
{
	if (argc == 2 && strcmp(argv[1], "--write") == 0) {
		shown_all(/* write */ true);
		return 0;
	}
	return tests_run(NULL, NULL);
}
