/* SPDX-License-Identifier: BSD-3-Clause */
/* Writes incidents as JSON; see incident_json.h. */
#include "incident_json.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "explain.h"
#include "node_state.h"
#include "now.h"
#include "qd_protocol.h"
#include "daemon/status/writer.h"

#define STRING_MAX 1024u
/* The buffer is flushed after each array element, so it need hold only the largest one. */
#define BUFFER_BYTES (2 * (size_t)INCIDENT_TEXT_LEN)

/* Close an object and print the buffer, except for the last byte, which the writer still needs. */
static void element_end(struct out *o, FILE *out)
{
	put_close(o, '}');
	assert(!o->overflow); /* one element has a bounded size */
	(void)fwrite(o->text, 1, o->used - 1, out);
	o->used = 0;
	put(o, "}");
}

static void put_causes(struct out *o, const struct incident *i, FILE *out)
{
	struct causes all;

	causes_find(i, &all);
	put_open(o, "causes", '[');
	for (const struct cause *c = all.cause; c < all.cause + all.count; c++) {
		put_open(o, NULL, '{');
		put_text(o, "cause", cause_name(c->kind), STRING_MAX);
		put_flag(o, "guess", c->guess);
		put_mask(o, "nodes", c->nodes);
		if (c->unlinked)
			put_mask(o, "unlinked", c->unlinked);
		put_number(o, "at_ms", timeline_event_start_ms(c->event));
		if (c->end_ms)
			put_number(o, "end_ms", c->end_ms);
		element_end(o, out);
	}
	put_close(o, ']');
}

static void put_quorum(struct out *o, const struct incident *i, FILE *out)
{
	put_open(o, "quorum", '[');
	for_each_node (id, timeline_nodes(i->timeline)) {
		struct span span;
		uint64_t end_ms;

		incident_period(i, &span.to_ms, &end_ms);
		while (node_span_next(i->timeline, id, QUORUM_STATE, end_ms, &span)) {
			put_open(o, NULL, '{');
			put_numbers(o, { "node", id }, { "from_ms", span.from_ms },
				    { "to_ms", span.to_ms });
			put_text(o, "state", quorum_state_name(span.conditions), STRING_MAX);
			element_end(o, out);
		}
	}
	put_close(o, ']');
}

static void put_incident(struct out *o, const struct incident *i, FILE *out)
{
	char text[INCIDENT_TEXT_LEN];

	put_open(o, NULL, '{');
	(void)incident_title(i, text);
	put_text(o, "title", text, STRING_MAX);
	incident_explain(i, text);
	put_text(o, "text", text, INCIDENT_TEXT_LEN);
	put_numbers(o, { "from_ms", i->from_ms }, { "to_ms", i->to_ms });
	put_causes(o, i, out);
	put_quorum(o, i, out);
	put_open(o, "events", '[');
	for_each_event (e, i) {
		put_open(o, NULL, '{');
		put_numbers(o, { "at_ms", e->at_ms }, { "writer", e->data.writer },
			    { "node", e->data.node });
		put_text(o, "event", e->data.name, STRING_MAX);
		put_text(o, "text", e->data.text, STRING_MAX);
		element_end(o, out);
	}
	put_close(o, ']');
	element_end(o, out);
}

int incidents_print_json(const struct timeline *timeline, const struct incident *list,
			 uint32_t count, json_object *status, FILE *out)
{
	struct out o = { .text = malloc(BUFFER_BYTES), .size = BUFFER_BYTES };
	char text[NOW_TEXT_LEN];

	if (!o.text)
		return -ENOMEM;
	(void)now_describe(timeline, status, text);
	put_open(&o, NULL, '{');
	put_number(&o, "version", 1);
	put_text(&o, "source", timeline->from_journal ? "journal" : "disk", STRING_MAX);
	put_open(&o, "now", '{');
	put_numbers(&o, { "at_ms", timeline->now_ms },
		    { "node", (uint64_t)reply_factor(status, "node_id") });
	put_text(&o, "state", quorum_state_name(now_quorum(status)), STRING_MAX);
	put_mask(&o, "members", now_members(status));
	put_text(&o, "text", text, NOW_TEXT_LEN);
	element_end(&o, out);
	put_open(&o, "incidents", '[');
	for (uint32_t n = 0; n < count; n++)
		put_incident(&o, &list[n], out);
	put_close(&o, ']');
	put_close(&o, '}');
	(void)fprintf(out, "%s\n", o.text);
	free(o.text);
	return 0;
}
