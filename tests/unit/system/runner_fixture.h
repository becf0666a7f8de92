/* SPDX-License-Identifier: BSD-3-Clause */
/* Fixture for the runner tests. It runs real commands and records their results. */
#ifndef TEST_SYSTEM_RUNNER_FIXTURE_H
#define TEST_SYSTEM_RUNNER_FIXTURE_H

#include "io/system/runner.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../real.h"

/* The number of commands that have finished, and the result and output of the last one. */
struct seen {
	unsigned count;
	struct runner_result last;
	char output[RUNNER_TAIL + 1];
};

extern struct runner runner;
extern struct runner_command command; /* the next command; defaults: keep output, 5 s deadline */
extern struct seen seen;

/* Open the runner and register teardown(). */
void setup(void);

/* Cancel all commands, close the runner, and assert that no child process remains. */
void teardown(void);

/* Run the main loop until `seen` has `count` results, or for at most limit_ms. */
void turn(unsigned count, unsigned limit_ms);

/* Run the main loop until all slots are idle and no scan for stray processes is pending. */
void turn_until_idle(void);

/* Run `command` in `slot`, which may be RUNNER_ANY, until it finishes. Return the slot used. */
int command_run(uint32_t slot);

/* Run a shell command in slot 0 until it finishes. `input` is its standard input, or NULL. */
void shell_run(const char *shell, const char *input, uint32_t deadline_ms);

#endif
