/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the result of the heuristics that qdisk-setup-helper runs. */
#include "../test.h"

#include "tools/change/command.h"

static char output[256];

static bool succeeds(const char *script)
{
	const struct runner_command command = { .agent = "/bin/sh",
						.args = { "-c", script },
						.deadline_ms = 60000 };

	return command_run_and_wait(command, output, sizeof(output));
}

CASE(command_succeeds_only_with_status_zero, NULL, assert_true(succeeds("echo done")),
     assert_string_equal(output, "done\n"), assert_false(succeeds("exit 1")))
CASE(command_that_is_killed_by_a_signal_fails, NULL, assert_false(succeeds("kill -9 $$")),
     has(output, "the command failed: Killed"))
