/* SPDX-License-Identifier: BSD-3-Clause */
/* The texts that qdisk-tool prints for --help. */
#ifndef QD_TOOL_HELP_H
#define QD_TOOL_HELP_H

/** Print the help for the named command on standard output. If `command` is NULL, or has no text
 * here, print the list of commands. The commands that are scripts print their own help. */
void help_print(const char *command);

#endif
