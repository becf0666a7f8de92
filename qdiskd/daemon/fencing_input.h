/* SPDX-License-Identifier: BSD-3-Clause */
/* Tell the engine what the configuration, Pacemaker and the tests of the devices say about fencing. */
#ifndef QD_DAEMON_FENCING_INPUT_H
#define QD_DAEMON_FENCING_INPUT_H

struct daemon;

/** Update the engine's input and the status. Call this after each pacemaker_watch_tick(). */
void fencing_input_update(struct daemon *d);

#endif
