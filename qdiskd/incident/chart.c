/* Draws the timeline of the HTML report as SVG, with one horizontal lane per node. */
#include "chart.h"

#include "node_state.h"
#include "client/text.h"

#define LANE_PX 50u /* height of a lane: the node's name and the bar below it */
#define BAR_PX	14u
#define LABELS	4u /* number of labels on the time axis */

/* ---- Node states ---- */

/*
 * How each state is drawn: the main states fill the bar, and the others are thin lines above or
 * below it. `class` is a CSS class; `top` and `height` are in pixels, relative to the lane.
 */
static const struct {
	const char *class, *text;
	unsigned top, height;
} styles[CONDITIONS] = {
	[IS_QUORATE] = { "q", "quorate", 24, BAR_PX },
	[IS_INQUORATE] = { "b", "runs, not quorate", 24, BAR_PX },
	[IS_UNRESPONSIVE] = { "s", "silent", 24, BAR_PX },
	[IS_OFF] = { "o", "off or stopped", 24, BAR_PX },
	[LACKS_COROSYNC] = { "u", "not known", 24, BAR_PX },
	[IS_MASTER] = { "m", "master", 20, 3 },
	[HAS_SLOW_DISK] = { "d", "its quorum disk slow or silent", 39, 3 },
	[LACKS_DISK] = { "d", "the quorum disk does not answer", 39, 3 },
	[FAILS_HEURISTIC] = { "h", "a heuristic fails", 42, 3 },
};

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

static void draw_span(const struct lane *l, enum condition which, uint64_t from_ms, uint64_t to_ms)
{
	double from = percent(l, from_ms), to = percent(l, to_ms);

	if (to <= from || !styles[which].class)
		return;
	(void)fprintf(l->out,
		      "<rect class=\"%s\" x=\"%.2f%%\" width=\"%.2f%%\" y=\"%u\" "
		      "height=\"%u\"><title>%s</title></rect>\n",
		      styles[which].class, from, to - from, l->top + styles[which].top,
		      styles[which].height, styles[which].text);
}

/*
 * Draw one node's states on a background of "not known". Each state is drawn when it ends. A state
 * may have begun before the event that reports it, in which case it covers the previous state.
 */
static void lane_conditions(const struct lane *l)
{
	struct conditions now = { 0 }, next;

	draw_span(l, LACKS_COROSYNC, 0, l->to_ms);
	for (uint32_t i = 0; i <= l->timeline->count; i++) {
		const struct timeline_event *e =
			i < l->timeline->count ? &l->timeline->event[i] : NULL;

		next = now;
		if (e)
			conditions_apply(&next, l->node, e);
		for (int c = 0; c < CONDITIONS; c++) {
			if (condition_is(&now, (enum condition)c) &&
			    (!e || !condition_is(&next, (enum condition)c)))
				draw_span(l, (enum condition)c, now.since_ms[c],
					  e ? e->at_ms : l->to_ms);
		}
		now = next;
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
		nodes += timeline_mentions_node(timeline, id);
	(void)fprintf(out,
		      "<figure>\n<svg role=\"img\" aria-label=\"How each node fared\" "
		      "width=\"100%%\" height=\"%u\">\n",
		      nodes * LANE_PX + 20);
	for (l.node = 1; l.node <= QD_NODE_MAX; l.node++) {
		if (!timeline_mentions_node(timeline, l.node))
			continue;
		tool_html(out, "<text class=\"l\" x=\"0\" y=\"%u\">%s</text>\n", l.top + 14,
			  timeline_node_name(timeline, l.node, name));
		lane_conditions(&l);
		l.top += LANE_PX;
	}
	axis(&l);
	(void)fputs("</svg>\n</figure>\n", out);
}

void picture_legend(FILE *out)
{
	static const enum condition shown[] = { LACKS_COROSYNC,	 IS_QUORATE,	 IS_INQUORATE,
						IS_UNRESPONSIVE, IS_OFF,	 IS_MASTER,
						HAS_SLOW_DISK,	 FAILS_HEURISTIC };

	(void)fputs("<p class=\"legend\">", out);
	for (unsigned i = 0; i < sizeof(shown) / sizeof(shown[0]); i++)
		(void)fprintf(out,
			      "<span><svg width=\"14\" height=\"12\"><rect class=\"%s\" y=\"%u\" "
			      "width=\"14\" height=\"%u\"/></svg> %s</span> ",
			      styles[shown[i]].class, shown[i] < IS_MASTER ? 0 : 4,
			      shown[i] < IS_MASTER ? 12 : 4, styles[shown[i]].text);
	(void)fputs("</p>\n", out);
}
