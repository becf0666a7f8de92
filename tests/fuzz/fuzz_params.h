/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A check that the configuration fuzz targets share: resolving the parameters must yield either
 * values that satisfy the timing constraints, or well-formed findings that explain the errors.
 */
#ifndef TEST_FUZZ_FUZZ_PARAMS_H
#define TEST_FUZZ_FUZZ_PARAMS_H

#include "qd_config.h"

/* Return the effective parameters, which are valid until the next call, or NULL on errors. */
const struct qd_params *fuzz_params_check(const struct qd_config *config,
					  const struct qd_cs_config *cs_config);

#endif
