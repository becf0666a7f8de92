/* SPDX-License-Identifier: BSD-3-Clause */
/* The trace of a run. Lines are stored as numbers and are formatted only when printed.
 *
 * Each line gives the time (in seconds and in intervals since the start of the scenario), the node
 * and the event. Log messages of the protocol are prefixed with "qdiskd:", and corosync's reports
 * with "corosync:". Other lines describe what happened in the model. */
#include <inttypes.h>
#include <stdio.h>

#include "sim.h"

void sim_hash(struct sim_world *w, uint64_t a, uint64_t b)
{
	uint64_t h = w->trace.hash;

	h = (h ^ w->now) * 0x9E3779B97F4A7C15u;
	h = (h ^ (h >> 29) ^ a) * 0xBF58476D1CE4E5B9u;
	h = (h ^ (h >> 32) ^ b) * 0x94D049BB133111EBu;
	w->trace.hash = h ^ (h >> 31);
}

/* ---- Formatting ---- */

enum { MILLISECONDS = 3, MICROSECONDS = 6 }; /* decimal places of a second */

/* Format a node mask as "{1,2}", truncating if necessary. Returns the length written. */
static size_t put_nodes(char *text, size_t size, uint64_t mask)
{
	size_t used = (size_t)snprintf(text, size, "{");

	for (uint32_t id = 1; id <= QD_NODE_MAX && used < size; id++) {
		if (qd_has(mask, id))
			used += (size_t)snprintf(text + used, size - used,
						 used > 1 ? ",%" PRIu32 : "%" PRIu32, id);
	}
	if (used < size)
		used += (size_t)snprintf(text + used, size - used, "}");
	return used < size ? used : size - 1;
}

/* Format a simulator message: %llu prints a number, and %llx a set of nodes. */
static void world_format(const struct sim_line *line, char *text, size_t size)
{
	const char *p = line->format;
	size_t used = 0;
	unsigned next = 0;

	while (*p && used + 1 < size) {
		if (strncmp(p, "%llx", 4) == 0) {
			assert(next < 3);
			used += put_nodes(text + used, size - used, line->arg[next++]);
			p += 4;
		} else if (strncmp(p, "%llu", 4) == 0) {
			assert(next < 3);
			used += (size_t)snprintf(text + used, size - used, "%" PRIu64,
						 line->arg[next++]);
			p += 4;
		} else {
			text[used++] = *p++;
		}
	}
	text[used < size ? used : size - 1] = '\0';
}

static void line_text(const struct sim_line *line, char *text, size_t size)
{
	if (line->is_logmsg)
		(void)qd_logmsg_format(&line->logmsg, NULL, text,
				       size); /* truncation is harmless */
	else
		world_format(line, text, size);
}

/* `nodes` is the mask of the nodes that the line concerns; 0 prints "world". */
static void line_put(const struct sim_world *w, FILE *to, const struct sim_line *line,
		     uint64_t nodes, const char *before, int digits)
{
	double since = (double)line->at - (double)w->trace.origin;
	char text[512], ids[200], who[210];

	line_text(line, text, sizeof(text));
	(void)put_nodes(ids, sizeof(ids), nodes);
	(void)snprintf(who, sizeof(who), "node %.*s", (int)strlen(ids) - 2, ids + 1); /* fits */
	fprintf(to, "%s%*.*f s %7.*f intervals  %-8s %s%s\n", before, digits + 5, digits,
		since / 1e6, digits / 2, since / (double)w->interval_us, nodes ? who : "world",
		line->is_logmsg ? "qdiskd: " : "", text);
}

/* ---- Lines ---- */

static uint64_t node_mask_of(const struct sim_line *line)
{
	return line->node ? qd_bit(line->node) : 0;
}

static struct sim_line *line_next(struct sim_world *w, uint32_t node_id)
{
	struct sim_line *line = &w->trace.line[w->trace.count++ % SIM_LINES];

	line->at = w->now;
	line->node = node_id;
	return line;
}

void sim_trace_add(struct sim_world *w, uint32_t node_id, const char *format, uint64_t a,
		   uint64_t b, uint64_t c)
{
	struct sim_line *line = line_next(w, node_id);

	line->is_logmsg = false;
	line->format = format;
	line->arg[0] = a;
	line->arg[1] = b;
	line->arg[2] = c;
	sim_hash(w, a ^ (uint64_t)node_id << 32, b ^ c << 17);
	if (w->trace.live)
		line_put(w, stdout, line, node_mask_of(line), "", MICROSECONDS);
}

void sim_trace_logmsg(struct sim_world *w, uint32_t node_id, const struct qd_logmsg *logmsg)
{
	struct sim_line *line = line_next(w, node_id);

	line->is_logmsg = true;
	line->logmsg = *logmsg;
	sim_hash(w, (uint64_t)logmsg->id | (uint64_t)node_id << 32,
		 logmsg->a ^ logmsg->b << 21 ^ logmsg->node);
	if (w->trace.live)
		line_put(w, stdout, line, node_mask_of(line), "", MICROSECONDS);
}

static uint64_t first_kept(const struct sim_trace *trace, uint64_t lines)
{
	uint64_t kept = trace->count < SIM_LINES ? trace->count : SIM_LINES;

	return trace->count - (kept < lines ? kept : lines);
}

void sim_trace_print(const struct sim_world *w, uint32_t lines, const char *before)
{
	for (uint64_t i = first_kept(&w->trace, lines); i < w->trace.count; i++) {
		const struct sim_line *line = &w->trace.line[i % SIM_LINES];

		line_put(w, stdout, line, node_mask_of(line), before, MICROSECONDS);
	}
}

/* Messages about missed heartbeats are left out, because the resulting timeout is logged too. */
static bool is_counting(const struct sim_line *line)
{
	return line->is_logmsg && line->logmsg.id == QD_LOGMSG_NODE_MISSED;
}

/* Merge the equal lines that other nodes produce within one interval into line `first`. Marks them
 * in `merged`, and returns the mask of all their nodes. */
static uint64_t merge_equal_lines(const struct sim_world *w, uint64_t first, bool *merged)
{
	const struct sim_line *line = &w->trace.line[first % SIM_LINES], *other;
	uint64_t nodes = node_mask_of(line);
	char text[512], same[512];

	line_text(line, text, sizeof(text));
	for (uint64_t i = first + 1; nodes && i < w->trace.count; i++) {
		other = &w->trace.line[i % SIM_LINES];
		if (other->at - line->at > w->interval_us)
			break;
		line_text(other, same, sizeof(same));
		if (merged[i % SIM_LINES] || other->is_logmsg != line->is_logmsg ||
		    !node_mask_of(other) || (nodes & node_mask_of(other)) ||
		    strcmp(text, same) != 0)
			continue;
		merged[i % SIM_LINES] = true;
		nodes |= node_mask_of(other);
	}
	return nodes;
}

void sim_trace_write(const struct sim_world *w, FILE *to)
{
	uint64_t before = w->trace.origin;
	bool merged[SIM_LINES] = { false };

	assert(w->trace.count - w->trace.origin_line <= SIM_LINES);
	for (uint64_t i = w->trace.origin_line; i < w->trace.count; i++) {
		const struct sim_line *line = &w->trace.line[i % SIM_LINES];

		if (is_counting(line) || merged[i % SIM_LINES])
			continue;
		/* Separate lines that are far apart. */
		if (line->at - before >= 2 * w->interval_us)
			fputc('\n', to);
		before = line->at;
		line_put(w, to, line, merge_equal_lines(w, i, merged), "", MILLISECONDS);
	}
}
