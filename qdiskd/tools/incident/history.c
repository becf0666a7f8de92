/* SPDX-License-Identifier: BSD-3-Clause */
/* Formats a node's status block and cycle history; see history.h. */
#include "history.h"

#include "qd_protocol.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

static const char *date_of(uint64_t wall_s, char text[TOOL_TIME_LEN])
{
	return tool_time("%Y-%m-%d %H:%M:%S", wall_s * 1000, text);
}

static void nodes_show(FILE *out, qd_mask nodes)
{
	(void)fputc('{', out);
	for (qd_mask rest = nodes; rest; rest &= rest - 1)
		(void)fprintf(out, "%s%u", rest == nodes ? "" : ",", qd_lowest(rest));
	(void)fputc('}', out);
}

static void io_show(FILE *out, const char *what, bool done, uint32_t us)
{
	if (done)
		(void)fprintf(out, "  %s %6.2f ms", what, us / 1e3);
	else
		(void)fprintf(out, "  %s     NONE", what);
}

/* Print one cycle. A newer daemon may have recorded values for which this program has no text. */
static void record_show(FILE *out, const struct qd_history_record *r)
{
	io_show(out, "read", r->flags & QD_HISTORY_READ, r->read_us);
	io_show(out, "write", r->flags & QD_HISTORY_WROTE, r->write_us);
	(void)fprintf(out, "  %-12s score %u/%u  master %u  up ",
		      qd_state_text((enum qd_node_state)r->state), r->score, r->score_max,
		      r->master);
	nodes_show(out, r->up);
	if (r->flags & QD_HISTORY_CONNECTED) {
		(void)fprintf(out, "  membership %u.%x ", r->ring_node, r->ring_seq);
		nodes_show(out, r->members);
		(void)fprintf(out, "%s%s",
			      r->flags & QD_HISTORY_QUORATE ? " quorate" : " NOT QUORATE",
			      r->flags & QD_HISTORY_SYNC ? ", sync phase" : "");
	} else {
		(void)fputs("  NO COROSYNC", out);
	}
	(void)fprintf(out, "  vote %s: %s", qd_vote_text((enum qd_vote)r->vote),
		      qd_vote_reason_text((enum qd_vote_reason)r->reason));
	if (r->flags & QD_HISTORY_BIDS)
		(void)fputs("  bidding", out);
	if (r->ack_to)
		(void)fprintf(out, "  acknowledges node %u", r->ack_to);
	if (r->heartbeat_age_ms >= 1000)
		(void)fprintf(out, "  NO HEARTBEAT for %.1f s", r->heartbeat_age_ms / 1e3);
	if (r->ticks_late)
		(void)fprintf(out, "  STALLED for %u ticks", r->ticks_late);
}

/* Print a list of cycles under the heading `what`, with times relative to the last cycle. */
static void records_show(FILE *out, const char *what, const struct qd_history_record *list,
			 uint32_t count)
{
	char text[TOOL_TIME_LEN];

	if (count)
		(void)fprintf(out, "%s, until %s:\n", what, date_of(list[count - 1].wall_s, text));
	for (uint32_t i = 0; i < count; i++) {
		(void)fprintf(out, "  %8.3f s",
			      -(double)(list[count - 1].now_ms - list[i].now_ms) / 1000);
		record_show(out, &list[i]);
		(void)fputc('\n', out);
		if (list[i].self_fence)
			(void)fprintf(
				out, "  SELF-FENCED: %s\n",
				qd_self_fence_text((enum qd_self_fence)(list[i].self_fence - 1)));
	}
}

static void percentiles_show(FILE *out, const char *what, const struct qd_percentiles *last,
			     const struct qd_percentiles *ever)
{
	if (last->max_us)
		(void)fprintf(
			out,
			"latency of %s: median %.2f, p99 %.2f, longest %.2f ms over the last 64; "
			"since the start %.2f, %.2f, %.2f ms\n",
			what, last->median_us / 1e3, last->p99_us / 1e3, last->max_us / 1e3,
			ever->median_us / 1e3, ever->p99_us / 1e3, ever->max_us / 1e3);
}

/* Print the node's status block and I/O latencies. `slot` is the encoded form of `decoded`. */
static void block_show(FILE *out, const struct qd_slot *decoded, const uint8_t *slot)
{
	const struct qd_block *b = &decoded->block;
	const struct qd_latencies l = qd_block_latencies(slot);
	char text[TOOL_TIME_LEN];

	(void)fprintf(out, "node %u (", b->node_id);
	tool_text_show(out, b->ext.node_name);
	(void)fprintf(out, "): %s", qd_state_text(b->state));
	if (b->state == QD_STATE_EVICTED)
		(void)fprintf(out, " by node %u", b->writer_id);
	(void)fprintf(out, ", %s%s%s\n", date_of(b->wall_s, text),
		      decoded->eviction.fenced ? ", fenced" : "",
		      b->ext.flags & QD_EXT_LEAVING ? ", stopped cleanly" : "");
	if (!b->has_ext)
		return;
	percentiles_show(out, "reads", &l.read, &l.read_ever);
	percentiles_show(out, "writes", &l.write, &l.write_ever);
}

int tool_cycles_show(uint32_t node_id, const uint8_t *slots, uint32_t count, FILE *out)
{
	static struct qd_history history;	    /* large */
	static struct qd_slot decoded[QD_NODE_MAX]; /* large */
	const uint8_t *slot = slots + (size_t)(node_id - 1) * QD_SLOT_BYTES;
	uint32_t version = qd_history_version(slot + QD_HISTORY_OFFSET);
	char text[TOOL_TIME_LEN];

	qd_slots_decode_for_display(slots, count, decoded);
	if (decoded[node_id - 1].result == QD_SLOT_OK)
		block_show(out, &decoded[node_id - 1], slot);
	else
		(void)fprintf(out, "node %u: the status block is unreadable\n", node_id);
	if (version && version != QD_HISTORY_VERSION) {
		(void)fprintf(
			out,
			"the cycle history has format version %u, but this program supports only version %u\n",
			version, QD_HISTORY_VERSION);
		return TOOL_NO;
	}
	if (!version || !qd_history_read(slot + QD_HISTORY_OFFSET, node_id, &history)) {
		(void)fputs("the slot contains no cycle history\n", out);
		return TOOL_NO;
	}
	records_show(out, "last cycles of the previous daemon", history.earlier,
		     history.earlier_count);
	(void)fprintf(out, "the newest daemon started at %s\n",
		      date_of(history.head.start_s, text));
	records_show(out, "last cycles of that daemon", history.recent, history.recent_count);
	return TOOL_OK;
}
