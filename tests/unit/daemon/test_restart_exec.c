/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the state that qdiskd/daemon/restart_exec.c passes to the next daemon. This program
 * executes itself, and the new instance compares what it has loaded with its arguments. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/restart_exec.h"

#define PASSED 42 /* an exit status that no failure of restart_exec() has */

static struct daemon d;

static int successor(const char *wanted)
{
	char text[64];

	restart_load_state(&d);
	(void)snprintf(text, sizeof(text), "coordinated=%d for_disk=%d ring=%u.%llu",
		       d.restarted.coordinated, d.restarted.for_disk, d.restarted.ring.node_id,
		       (unsigned long long)d.restarted.ring.seq);
	/* The variable must not reach a daemon that a hook or an agent starts. */
	return strcmp(text, wanted) == 0 && !getenv("QDISKD_RESTARTED") ? PASSED : 1;
}

static void successor_loads(struct restart next, const char *wanted)
{
	char name[] = "successor", argument[64];
	char *argv[] = { name, argument, NULL };
	const pid_t pid = fork();
	int status;

	if (pid == 0) {
		(void)snprintf(argument, sizeof(argument), "%s", wanted);
		d.process.argv = argv;
		restart_exec(&d, &next);
	}
	is(waitpid(pid, &status, 0), pid);
	is(WEXITSTATUS(status), PASSED);
}

TEST(coordinated_restart_passes_the_ring_id)
{
	successor_loads((struct restart){ .coordinated = true,
					  .ring = { .node_id = 2, .seq = 5000000000 } },
			"coordinated=1 for_disk=0 ring=2.5000000000");
}

TEST(restart_for_the_disk_is_not_coordinated)
{
	successor_loads((struct restart){ .for_disk = true }, "coordinated=0 for_disk=1 ring=0.0");
}

TEST(retry_of_a_failed_start_passes_nothing)
{
	successor_loads((struct restart){ 0 }, "coordinated=0 for_disk=0 ring=0.0");
}

int main(int argc, char **argv)
{
	return argc == 2 && strcmp(argv[0], "successor") == 0 ? successor(argv[1])
							      : tests_run(NULL, NULL);
}
