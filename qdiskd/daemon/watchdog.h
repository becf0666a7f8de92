/* SPDX-License-Identifier: BSD-3-Clause */
/* Arm, pet and disarm the hardware watchdog. */
#ifndef QD_DAEMON_WATCHDOG_H
#define QD_DAEMON_WATCHDOG_H

#include "process.h"
#include "qd_params.h"
#include "io/system/loop.h"
#include "io/system/watchdog.h"

struct daemon;

/** The watchdog. Before the first pet, the owner sets device.fd to -1 and sets on_failure. */
struct daemon_watchdog {
	struct watchdog device;
	/* Arming or the last pet has failed, and that has been logged. Arming is not retried. */
	bool failed;
	uint64_t petted_ms; /* time of the last successful pet */
	/* Called from the main loop, with the struct daemon, if the watchdog cannot be armed. It
	 * must stop the daemon. */
	loop_fn on_failure;
};

/**
 * Check whether the watchdog that `c` names could be armed with the timeout that `p` requires.
 *
 * @param[out] error  buffer of `size` bytes; receives the reason if false is returned
 * @return true if it could be armed, or if `c` names no watchdog
 */
bool daemon_watchdog_usable(const struct qd_config *c, const struct qd_params *p, char *error,
			    size_t size);

/** Startup step: check the configured watchdog. Return EXIT_OK or EXIT_DEVICE. */
int startup_check_watchdog(struct daemon *d);

/**
 * Engine operation: pet the watchdog, and arm it first if necessary. If it cannot be armed, the
 * daemon stops.
 */
void daemon_watchdog_pet(void *ctx);

/** Return the time until the watchdog expires, or 0 if it is overdue or not armed. */
uint32_t daemon_watchdog_left_ms(const struct daemon_watchdog *watchdog);

/** Disarm the watchdog before the daemon exits, if it has stopped cleanly. */
void daemon_watchdog_release(struct daemon *d);

#endif
