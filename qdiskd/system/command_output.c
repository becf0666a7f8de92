/* Run a program and read its output line by line; see command_output.h. */
#include "command_output.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define LINE_BYTES 1024

extern char **environ;

static int spawn(const char *program, const char *const argv[], int out, pid_t *ret_pid)
{
	posix_spawn_file_actions_t actions;
	int error = posix_spawn_file_actions_init(&actions);

	if (error)
		return error;
	error = posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
	if (!error)
		error = posix_spawn_file_actions_adddup2(&actions, out, 1);
	if (!error) /* the cast is safe: posix_spawnp() does not modify the arguments */
		error = posix_spawnp(ret_pid, program, &actions, NULL,
				     (char *const *)(uintptr_t)argv, environ);
	(void)posix_spawn_file_actions_destroy(&actions); /* cannot fail */
	return error;
}

int command_output_read(const char *program, const char *const argv[], command_output_fn on_line,
			void *arg)
{
	char line[LINE_BYTES];
	int ends[2], error;
	FILE *f;
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	error = spawn(program, argv, ends[1], &pid);
	(void)close(ends[1]); /* only the child writes */
	f = error ? NULL : fdopen(ends[0], "r");
	if (!f)
		(void)close(ends[0]); /* an error does not matter: nothing was written */
	while (f && fgets(line, sizeof(line), f)) {
		line[strcspn(line, "\n")] = '\0';
		on_line(arg, line);
	}
	if (f)
		(void)fclose(f); /* an error does not matter: it was only read */
	if (!error)
		(void)waitpid(pid, NULL, 0);
	return -error;
}
