/* SPDX-License-Identifier: BSD-3-Clause */
/* Run a program with a pipe to it; see command_output.h. */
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

/* Add the redirections for this mode. `end` is the program's end of the pipe. Returns an errno. */
static int redirect(posix_spawn_file_actions_t *actions, enum command_mode mode, int end)
{
	int error;

	if (mode == COMMAND_WRITE)
		return posix_spawn_file_actions_adddup2(actions, end, STDIN_FILENO);
	error = posix_spawn_file_actions_adddup2(actions, end, STDOUT_FILENO);
	if (!error)
		error = posix_spawn_file_actions_addopen(actions, STDIN_FILENO, "/dev/null",
							 O_RDONLY, 0);
	if (!error && mode == COMMAND_READ_QUIET)
		error = posix_spawn_file_actions_addopen(actions, STDERR_FILENO, "/dev/null",
							 O_WRONLY, 0);
	return error;
}

static int spawn(const char *program, const char *const argv[], enum command_mode mode, int end,
		 pid_t *ret_pid)
{
	posix_spawn_file_actions_t actions;
	int error = posix_spawn_file_actions_init(&actions);

	if (error)
		return error;
	error = redirect(&actions, mode, end);
	if (!error) /* the cast is safe: posix_spawnp() does not modify the arguments */
		error = posix_spawnp(ret_pid, program, &actions, NULL,
				     (char *const *)(uintptr_t)argv, environ);
	(void)posix_spawn_file_actions_destroy(&actions); /* cannot fail */
	return error;
}

int command_pipe_open(const char *program, const char *const argv[], enum command_mode mode,
		      struct command_pipe *ret)
{
	const int ours = mode == COMMAND_WRITE ? 1 : 0, theirs = 1 - ours;
	int ends[2], error;
	FILE *stream;

	*ret = (struct command_pipe){ .stream = NULL };
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	stream = fdopen(ends[ours], mode == COMMAND_WRITE ? "w" : "r");
	error = stream ? spawn(program, argv, mode, ends[theirs], &ret->pid) : errno;

	/* Errors of these calls do not matter, because nothing has been written. */
	(void)close(ends[theirs]);
	if (!stream)
		(void)close(ends[ours]);
	else if (error)
		(void)fclose(stream);
	else
		ret->stream = stream;
	return -error;
}

int command_pipe_close(struct command_pipe *command)
{
	int status;

	if (!command->stream)
		return -1;
	(void)fclose(command->stream); /* the exit status tells whether the program succeeded */
	command->stream = NULL;
	while (waitpid(command->pid, &status, 0) < 0) {
		if (errno != EINTR)
			return -1;
	}
	return status;
}

int command_output_read(const char *program, const char *const argv[], command_output_fn on_line,
			void *arg)
{
	char line[LINE_BYTES];
	struct command_pipe command;
	int error = command_pipe_open(program, argv, COMMAND_READ, &command);

	if (!command.stream)
		return error;
	while (fgets(line, sizeof(line), command.stream)) {
		line[strcspn(line, "\n")] = '\0';
		on_line(arg, line);
	}
	(void)command_pipe_close(&command);
	return 0;
}
