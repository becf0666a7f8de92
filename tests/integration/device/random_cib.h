/* SPDX-License-Identifier: BSD-3-Clause */
/* Generate random configurations for Pacemaker. */
#ifndef TEST_RANDOM_CIB_H
#define TEST_RANDOM_CIB_H

#include <stdbool.h>
#include <stdint.h>

/**
 * Generate a CIB. Its nodes are n1, n2 and up to two more. They are online, and run nothing yet.
 *
 * @param seed     determines the whole CIB
 * @param earlier  leave out a setting such as maintenance, which an administrator makes only when the
 *                 services are running
 * @return the text, which the caller frees
 */
char *random_cib(uint32_t seed, bool earlier);

#endif
