/* SPDX-License-Identifier: BSD-3-Clause */
/* The clock on which all of the daemon's decisions are based. */
#ifndef QD_DAEMON_CLOCK_H
#define QD_DAEMON_CLOCK_H

#include <stdint.h>

/** Return CLOCK_BOOTTIME in milliseconds. All decisions use this clock. Any thread may call it. */
uint64_t daemon_now_ms(void);

#endif
