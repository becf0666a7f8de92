/* SPDX-License-Identifier: BSD-3-Clause */
/* Compares the table in qdisk(5), "Defaults that depend on the configuration", with the program. */
#include <string.h>

#include "io/system/file.h"
#include "params_fixture.h"

enum column { COROSYNC_CONF, CLUSTER_CONF, EXPLICIT, COLUMNS };

/* Resolve the parameters of a cluster that meets the conditions of the table's notes if it is a pair. */
static void resolve(enum column column, uint32_t nodes)
{
	cluster(nodes);
	cs_config.device_votes = cs_config.expected_votes = QD_UNSET;
	cs_config.known = column == COROSYNC_CONF;
	config.corosync_conf_only = column == COROSYNC_CONF;
	for (uint32_t i = 0; i < nodes && column != COROSYNC_CONF; i++)
		config.node[i].method_count = 1;
	if (column == EXPLICIT) {
		config.interval_ms = 500;
		config.tko = 10;
	}
	assert_accepted();
}

static void add_time(char *text, size_t size, uint64_t ms)
{
	if (ms == UINT64_MAX)
		qd_text_add(text, size, "never");
	else
		qd_text_add(text, size, "%g%s", (double)ms / 1000, ms ? "s" : "");
}

/* Append the table's rows, without the letters of the notes, to `rows`. */
static void manual_rows(char *rows, size_t size)
{
	static char page[65536];
	const char *at, *end;

	assert_true(file_read(page, sizeof(page), TESTS "/../man/qdisk.5"));
	at = strstr(page, "cluster.conf, explicit\n");
	assert_non_null(at);
	end = strstr(at, ".El\n");
	for (at = strchr(at, '\n') + 1; at < end; at++) {
		if (strncmp(at, " (", 2) == 0 && strchr(",)", at[3]))
			at = strchr(at, ')');
		else
			qd_text_add(rows, size, "%c", *at);
	}
}

TEST(table_in_the_manual_has_the_defaults_of_the_program)
{
	char row[7][120] = { ".It Cm allow_kill",	".It Cm master_wins",
			     ".It Cm outage_mode",	".It Cm path_timeout",
			     ".It Cm reboot",		".It Cm wait_for_last",
			     ".It heuristic Cm timeout" };
	char program[1024] = "", manual[1024] = "";

	for (enum column column = 0; column < COLUMNS; column++) {
		resolve(column, 2);
		for (size_t i = 0; i < 7; i++)
			qd_text_add(row[i], sizeof(row[i]), " Ta ");
		qd_text_add(row[0], sizeof(row[0]), "%d", params.allow_kill);
		qd_text_add(row[1], sizeof(row[1]), "%d", params.master_wins);
		qd_text_add(row[2], sizeof(row[2]), "%d", params.outage_mode);
		add_time(row[3], sizeof(row[3]), params.path_timeout_ms);
		qd_text_add(row[4], sizeof(row[4]), "%d", params.reboot);
		qd_text_add(row[5], sizeof(row[5]), "%d", params.wait_for_last);
		if (params.heuristic_timeout_ms == 500 * (10 - 1))
			qd_text_add(row[6], sizeof(row[6]), "interval * (tko - 1)");
		else
			add_time(row[6], sizeof(row[6]), params.heuristic_timeout_ms);
	}
	for (size_t i = 0; i < 7; i++)
		qd_text_add(program, sizeof(program), "%s\n", row[i]);
	manual_rows(manual, sizeof(manual));
	assert_string_equal(manual, program);
}

CASE(notes_a_and_c_hold_for_three_nodes, NULL, resolve(CLUSTER_CONF, 3), is(params.master_wins, 0),
     is(params.outage_mode, 0), resolve(EXPLICIT, 3), is(params.outage_mode, 0))
CASE(note_c_holds_for_a_node_without_a_method, NULL, resolve(CLUSTER_CONF, 2),
     config.node[0].method_count = 0, assert_accepted(), is(params.outage_mode, 0))
CASE(note_d_holds_without_allow_kill, NULL, resolve(EXPLICIT, 2), config.allow_kill = 0,
     assert_accepted(), is(params.path_timeout_ms, 150000))
