/* Run a program and read its output line by line. This blocks, so it is meant for the tools. */
#ifndef QD_LINES_H
#define QD_LINES_H

/** Receives one line of output, without the newline. `line` is valid only during the call. */
typedef void (*lines_fn)(void *arg, const char *line);

/**
 * Run a program, call `on_line` for each line of its standard output, and wait for it to exit.
 * Lines longer than 1023 bytes are delivered in pieces. The exit status is ignored.
 *
 * @param program  looked up in PATH if it contains no slash
 * @param argv     NULL-terminated argument vector
 * @return 0, or a negative errno if the program could not be started
 */
int lines_of(const char *program, const char *const argv[], lines_fn tell, void *arg);

#endif
