/* SPDX-License-Identifier: BSD-3-Clause */
/* Cleanup of stray processes that commands leave behind. See runner.h. */
#include "runner_spawn.h"
#include "file.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define STRAYS_BYTES 4096u

static bool pid_known(const struct runner *r, pid_t pid)
{
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++)
		if (r->slot[i].state != RUNNER_IDLE && r->slot[i].pid == pid)
			return true;
	return false;
}

/*
 * The "children" file lists the main thread's children, including adopted orphans, as "12 34 56 ".
 * If the list exceeds the buffer, a later scan finds the rest. On a kernel without this file,
 * strays keep running, which does not harm the daemon.
 */
unsigned runner_reap_strays(const struct runner *r)
{
	char text[STRAYS_BYTES + 1], *at = text, *end;
	pid_t own = getsid(0);
	unsigned found = 0;

	(void)file_read(text, sizeof(text), "/proc/self/task/%d/children", (int)getpid());
	for (;;) {
		pid_t pid = (pid_t)strtol(at, &end, 10);

		if (end == at || *end != ' ')
			return found;
		at = end + 1;
		if (pid <= 0 || pid_known(r, pid) || getsid(pid) == own)
			continue;
		(void)kill(pid, SIGKILL);
		(void)waitpid(pid, NULL, WNOHANG);
		found++;
	}
}
