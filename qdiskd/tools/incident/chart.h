/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The charts of `qdisk-tool why --html`, as inline SVG. Horizontal positions are percentages of the
 * page width, so that the text keeps its size on a phone and on paper.
 */
#ifndef QD_INCIDENT_CHART_H
#define QD_INCIDENT_CHART_H

#include <stdio.h>

#include "timeline.h"

/**
 * Draw the state of each node over a period, with one lane per node that appears in the timeline.
 * `from_ms` and `to_ms` are in milliseconds since the epoch.
 */
void picture_lanes(FILE *out, const struct timeline *timeline, uint64_t from_ms, uint64_t to_ms);

/** Print the legend that explains the colors of the lanes. */
void picture_legend(FILE *out);

#endif
