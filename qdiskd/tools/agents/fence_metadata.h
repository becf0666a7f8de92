/* SPDX-License-Identifier: BSD-3-Clause */
/* The XML metadata of the fence agent fence_qdisk. */
#ifndef QD_AGENTS_FENCE_METADATA_H
#define QD_AGENTS_FENCE_METADATA_H

#include <stdbool.h>

/** Write the metadata to stdout and flush it. Return false on a write error. */
bool fence_metadata_show(void);

#endif
