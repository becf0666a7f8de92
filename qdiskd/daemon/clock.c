/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon's clock. It is alone in this file, so that tests can replace it at link time. */
#include "clock.h"

#include "io/system/clock.h"

uint64_t daemon_now_ms(void)
{
	return clock_now_ms();
}
