/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Access to the watchdog device, which resets the node unless it is petted in time.
 *
 * The protocol and the daemon decide when to arm, pet and disarm it, and the timing constraints
 * determine its timeout. For the kernel interface, see Documentation/watchdog/watchdog-api.rst.
 */
#ifndef QD_SYSTEM_WATCHDOG_H
#define QD_SYSTEM_WATCHDOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Buffer size for the error messages of this module, in bytes. */
#define WATCHDOG_ERROR_LEN 320

/** An open watchdog device. */
struct watchdog {
	int fd;				 /* -1 if not armed */
	uint32_t requested_s, timeout_s; /* the timeout last requested, and the one in effect */
};

/**
 * Check whether a watchdog could be armed, without opening it, because opening starts the
 * countdown.
 *
 * @param plain_file  for tests: also accept a regular file whose ioctls are emulated
 * @param[out] error  on failure, a one-line message that names the device; `size` bytes
 * @return 0, -ENOENT if the device is missing, -ENOTTY if it is not a watchdog device in /dev,
 *         -EBUSY if another program has armed it, or -ERANGE if the driver does not support the
 *         timeout
 */
int watchdog_check(const char *path, uint32_t timeout_s, bool plain_file, char *error, size_t size);

/**
 * Open and thereby start the watchdog, with exactly this timeout. On failure it is disarmed again.
 *
 * @param[out] error  a one-line message if opening or setting the timeout fails; `size` bytes
 * @return 0, -EBUSY, -ERANGE if the driver granted a different timeout, or the negative errno of
 *         open(2) or an ioctl
 */
int watchdog_arm(const char *path, uint32_t timeout_s, struct watchdog *ret_w, char *error,
		 size_t size);

/** Buffer size for watchdog_holder(), in bytes. */
#define WATCHDOG_HOLDER_LEN 80

/**
 * Find the process that has this watchdog open, such as sbd, watchdog-mux or systemd.
 *
 * @param[out] ret_text  "; NAME (process PID) has it", to append to a message; "" if none is found
 */
void watchdog_holder(const char *path, char ret_text[WATCHDOG_HOLDER_LEN]);

/** Restart the countdown. Returns 0, -EBADF if not armed, or another negative errno. */
int watchdog_pet(const struct watchdog *w);

/**
 * Request a new timeout for an armed watchdog. The driver may reject it or grant a different one,
 * so check w->timeout_s afterwards. Does nothing if this value was also the previous request.
 */
void watchdog_change(struct watchdog *w, uint32_t timeout_s);

/**
 * Make the watchdog expire as soon as possible, by setting the shortest timeout that the driver
 * accepts. Only timeouts below `left_ms`, the time remaining, are tried. Does nothing if not armed.
 */
void watchdog_hasten(const struct watchdog *w, uint32_t left_ms);

/** Return false if the watchdog is armed and its driver has "nowayout" set, so it cannot stop. */
bool watchdog_stoppable(const struct watchdog *w);

/**
 * Stop and close the watchdog with the magic close.
 *
 * @return 0 (also if it was not armed), or -EPERM if it cannot be stopped and keeps counting down
 */
int watchdog_disarm(struct watchdog *w);

#endif
