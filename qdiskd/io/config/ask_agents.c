/* SPDX-License-Identifier: BSD-3-Clause */
/* Invocation of the program that checks the fence agents' parameters; see config_agents(). */
#include <errno.h>

#include "config.h"
#include "io/system/command_output.h"
#include "io/system/libexec.h"

int config_agents(const char *path, const char *node, config_agents_fn report, void *arg)
{
	const char *const argv[] = { CONFIG_AGENTS, path, node, NULL };
	char program[QD_PATH_LEN];

	return libexec_path(CONFIG_AGENTS, program)
		       ? command_output_read(program, argv, report, arg)
		       : -ENAMETOOLONG;
}
