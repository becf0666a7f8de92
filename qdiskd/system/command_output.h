/* Run a program and read its output line by line. This blocks, so it is meant for the tools. */
#ifndef QD_SYSTEM_COMMAND_OUTPUT_H
#define QD_SYSTEM_COMMAND_OUTPUT_H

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
