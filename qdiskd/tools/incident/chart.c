/* SPDX-License-Identifier: BSD-3-Clause */
/* Draws the timeline of the HTML report as SVG, with one horizontal lane per node. */
#include "chart.h"

#include "incident.h"
#include "node_state.h"
#include "tools/client/text.h"

#define LANE_PX 50u /* height of a lane: the node's name and the bar below it */
#define BAR_PX	14u
#define LABELS	4u /* number of labels on the time axis */

/* ---- Node states ---- */

/*
 * How each state is drawn: the main states fill the bar, and the others are thin lines above or
 * below it. `class` is a CSS class; `top` and `height` are in pixels, relative to the lane.
 */
static const struct style {
	uint32_t conditions; /* 0 for the background */
	const char *class, *text;
	unsigned top, height;
} styles[] = {
	{ 0, "u", "unknown (no record)", 24, BAR_PX },
	{ IS_QUORATE, "q", "quorate", 24, BAR_PX },
	{ IS_INQUORATE, "b", "inquorate", 24, BAR_PX },
	{ IS_MASTER, "m", "master", 20, 3 },
	{ HAS_SLOW_DISK | LACKS_DISK, "d", "quorum disk slow or unavailable", 39, 3 },
	{ FAILS_HEURISTIC, "h", "heuristic failing", 42, 3 },
};
#define STYLES (sizeof(styles) / sizeof(styles[0]))

/* Fencing is drawn as a mark, because no record shows for how long the node stayed off. */
static const struct style fenced = { 0, "s", "fenced, self-fenced or confirmed off", 24, BAR_PX };

/* ---- Lanes ---- */

struct lane {
	FILE *out;
	const struct timeline *timeline;
	uint64_t from_ms, to_ms;
	uint32_t node;
	unsigned top; /* vertical position of the lane, in pixels */
};

static double percent(const struct lane *l, uint64_t at_ms)
{
	if (at_ms <= l->from_ms)
		return 0;
	return at_ms >= l->to_ms
		       ? 100
		       : 100.0 * (double)(at_ms - l->from_ms) / (double)(l->to_ms - l->from_ms);
}

static void draw_span(const struct lane *l, const struct style *style, uint64_t from_ms,
		      uint64_t to_ms)
{
	double from = percent(l, from_ms), to = percent(l, to_ms);

	if (to <= from)
		return;
	(void)fprintf(l->out,
		      "<rect class=\"%s\" x=\"%.2f%%\" width=\"%.2f%%\" y=\"%u\" "
		      "height=\"%u\"><title>%s</title></rect>\n",
		      style->class, from, to - from, l->top + style->top, style->height,
		      style->text);
}

static void lane_conditions(const struct lane *l)
{
	const struct timeline *s = l->timeline;

	for (const struct style *style = styles; style < styles + STYLES; style++) {
		struct span span = { .to_ms = l->from_ms };

		while (node_span_next(s, l->node, style->conditions, l->to_ms, &span)) {
			if (span.conditions || !style->conditions)
				draw_span(l, style, span.from_ms, span.to_ms);
		}
	}
	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		if (e->data.node == l->node && event_is(e, FENCED | EVENT_SELF_FENCED))
			draw_span(l, &fenced, e->at_ms, e->at_ms + (l->to_ms - l->from_ms) / 100);
	}
}

static void axis(const struct lane *l)
{
	static const char *const anchors[] = { "start", "middle", "middle", "end" };
	char text[TOOL_TIME_LEN];

	for (unsigned i = 0; i < LABELS; i++) {
		uint64_t at_ms = l->from_ms + (l->to_ms - l->from_ms) * i / (LABELS - 1);

		(void)fprintf(
			l->out,
			"<text class=\"t\" x=\"%.2f%%\" y=\"%u\" text-anchor=\"%s\">%s</text>\n",
			percent(l, at_ms), l->top + 14, anchors[i],
			tool_time("%H:%M:%S", at_ms, text));
	}
}

void picture_lanes(FILE *out, const struct timeline *timeline, uint64_t from_ms, uint64_t to_ms)
{
	struct lane l = { .out = out,
			  .timeline = timeline,
			  .from_ms = from_ms,
			  .to_ms = to_ms > from_ms ? to_ms : from_ms + 1 };
	char name[QD_NAME_LEN];
	unsigned nodes = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		nodes += qd_has(timeline_nodes(timeline), id);
	(void)fprintf(out,
		      "<figure>\n<svg role=\"img\" aria-label=\"The state of each node over time\" "
		      "width=\"100%%\" height=\"%u\">\n",
		      nodes * LANE_PX + 20);
	for (l.node = 1; l.node <= QD_NODE_MAX; l.node++) {
		if (!qd_has(timeline_nodes(timeline), l.node))
			continue;
		tool_html(out, "<text class=\"l\" x=\"0\" y=\"%u\">%s</text>\n", l.top + 14,
			  timeline_node_name(timeline, l.node, name));
		lane_conditions(&l);
		l.top += LANE_PX;
	}
	axis(&l);
	(void)fputs("</svg>\n</figure>\n", out);
}

static void legend_entry(FILE *out, const struct style *style)
{
	const bool bar = style->height == BAR_PX;

	(void)fprintf(out,
		      "<span><svg width=\"14\" height=\"12\"><rect class=\"%s\" y=\"%u\" "
		      "width=\"14\" height=\"%u\"/></svg> %s</span> ",
		      style->class, bar ? 0u : 4u, bar ? 12u : 4u, style->text);
}

void picture_legend(FILE *out)
{
	(void)fputs("<p class=\"legend\">", out);
	for (size_t i = 0; i < STYLES; i++)
		legend_entry(out, &styles[i]);
	legend_entry(out, &fenced);
	(void)fputs("</p>\n", out);
}
