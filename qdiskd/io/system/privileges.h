/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Dropping of capabilities. qdiskd(8), "PRIVILEGES", lists those that are kept, with the reasons.
 */
#ifndef QD_SYSTEM_PRIVILEGES_H
#define QD_SYSTEM_PRIVILEGES_H

/**
 * Drop the capabilities that the running daemon does not need.
 *
 * This affects the calling thread and the threads that it starts later. A program that the daemon
 * executes as root regains all capabilities, because a fence agent may need any of them.
 *
 * @return 0 or a negative errno
 */
int privileges_drop(void);

/**
 * Permanently drop all capabilities except CAP_DAC_READ_SEARCH, in a child that parses untrusted
 * data. Executing a program does not restore them. The remaining capability is needed because the
 * device may belong to another user.
 *
 * @return 0 or a negative errno
 */
int privileges_drop_to_reading(void);

#endif
