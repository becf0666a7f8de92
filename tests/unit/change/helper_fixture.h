/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs a command of qdisk-setup-helper in a child process, because a command exits if it fails. */
#ifndef TEST_SETUP_HELPER_FIXTURE_H
#define TEST_SETUP_HELPER_FIXTURE_H

#include "../test.h"

/* The standard output and standard error of the last command. */
extern char printed[4096];

/* Run a command with these arguments, which end with NULL, and return its exit status. */
int helper_run(int (*command)(char **args), char **args);
#define HELPER(command, ...) helper_run(command, (char *[]){ __VA_ARGS__, NULL })

#endif
