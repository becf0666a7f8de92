/* SPDX-License-Identifier: BSD-3-Clause */
/* Run a program without a shell, and read its output or write its input. These functions block, so
 * they are meant for the tools. */
#ifndef QD_SYSTEM_COMMAND_OUTPUT_H
#define QD_SYSTEM_COMMAND_OUTPUT_H

#include <stdio.h>
#include <sys/types.h>

/** How a program is connected to the caller. */
enum command_mode {
	COMMAND_READ,	    /* the caller reads its standard output; its input is /dev/null */
	COMMAND_READ_QUIET, /* the same, and its standard error is discarded */
	COMMAND_WRITE,	    /* the caller writes its standard input */
};

/** A running program and the pipe to it. */
struct command_pipe {
	FILE *stream; /* the caller's end of the pipe; NULL if the program is not running */
	pid_t pid;
};

/**
 * Start a program, like popen(3) but without a shell.
 *
 * @param program   looked up in PATH if it contains no slash
 * @param argv      NULL-terminated argument vector
 * @param[out] ret  the pipe, which the caller releases with command_pipe_close()
 * @return 0, or a negative errno if the program could not be started
 */
int command_pipe_open(const char *program, const char *const argv[], enum command_mode mode,
		      struct command_pipe *ret);

/**
 * Close the pipe and wait for the program to exit.
 *
 * @return its status as from waitpid(2); -1 if it was not started or the status is not available
 */
int command_pipe_close(struct command_pipe *command);

/** Receives one line of output, without the newline. `line` is valid only during the call. */
typedef void (*command_output_fn)(void *arg, const char *line);

/**
 * Run a program, call `on_line` for each line of its standard output, and wait for it to exit.
 * Lines longer than 1023 bytes are delivered in pieces. The exit status is ignored.
 *
 * @param program  looked up in PATH if it contains no slash
 * @param argv     NULL-terminated argument vector
 * @return 0, or a negative errno if the program could not be started
 */
int command_output_read(const char *program, const char *const argv[], command_output_fn on_line,
			void *arg);

#endif
