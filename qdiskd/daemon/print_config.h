/* SPDX-License-Identifier: BSD-3-Clause */
/* The report of qdiskd -t. */
#ifndef QD_DAEMON_PRINT_CONFIG_H
#define QD_DAEMON_PRINT_CONFIG_H

struct daemon;

/**
 * Implement qdiskd -t: print the effective parameters and corosync.conf.
 *
 * @return EXIT_OK, or EXIT_CONFIG if corosync.conf cannot be generated or written
 */
int print_config_report(const struct daemon *d);

#endif
