/* SPDX-License-Identifier: BSD-3-Clause */
/* See helper_fixture.h. */
#include "helper_fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

char printed[4096];

int helper_run(int (*command)(char **args), char **args)
{
	FILE *out = tmpfile();
	pid_t child;
	int status;

	assert_non_null(out);
	is(fflush(NULL), 0);
	child = fork();
	assert_true(child >= 0);
	if (child == 0) {
		if (dup2(fileno(out), STDOUT_FILENO) < 0 || dup2(fileno(out), STDERR_FILENO) < 0)
			abort();
		exit(command(args));
	}
	is(waitpid(child, &status, 0), child);
	is(fseek(out, 0, SEEK_SET), 0);
	printed[fread(printed, 1, sizeof(printed) - 1, out)] = '\0';
	is(fclose(out), 0);
	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}
