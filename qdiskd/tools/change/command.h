/* SPDX-License-Identifier: BSD-3-Clause */
/* Run one command in the way that qdiskd runs a heuristic, and wait for its result. */
#ifndef QD_SETUP_COMMAND_H
#define QD_SETUP_COMMAND_H

#include "io/system/runner.h"

/**
 * Run a command until it exits or its deadline passes.
 *
 * @param command          as for runner_start(); its callbacks and keep_output are ignored
 * @param[out] ret_output  the beginning of its output, and the reason if it did not exit by itself
 * @return true if it exited with status 0
 */
bool command_run_and_wait(struct runner_command command, char *ret_output, size_t output_size);

#endif
