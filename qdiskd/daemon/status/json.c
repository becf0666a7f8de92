/* SPDX-License-Identifier: BSD-3-Clause */
/* A small JSON writer, and the status snapshot as JSON. See qdisk-status(5), "JSON". */
#include "facts.h"
#include "prediction.h"
#include "problem.h"
#include "service.h"
#include "verdict.h"
#include "writer.h"

#include "io/disk/device.h"
#include "qd_protocol.h"

/* Limits for strings, in bytes after escaping. They keep a reply within 64 KB even with the maximum
 * number of nodes and heuristics. */
#define NAME_MAX_BYTES	256u
#define NODE_MAX_BYTES	128u /* for node names, of which there may be 64 */
#define TEXT_MAX_BYTES	640u
#define SHORT_MAX_BYTES 32u
#define PROOF_MAX_BYTES 80u /* an entry of "fence_proofs", and the end of the reply */
#define DEVICES_SHOWN	8u  /* failing fence devices to list; they often share one cause */

/* ---- The JSON writer ---- */

/* Start a member or an element: write a comma unless it is the first, and then the name if any. */
static void begin(struct out *o, const char *name)
{
	char last = o->used ? o->text[o->used - 1] : '{';

	if (last != '{' && last != '[')
		put(o, o->depth == 1 ? ",\n" : name ? ", " : ",");
	if (name)
		put(o, "\"%s\": ", name);
}

void put_open(struct out *o, const char *name, char bracket)
{
	begin(o, name);
	put(o, "%s%c", o->depth && !name ? "\n " : "", bracket);
	o->depth++;
}

void put_close(struct out *o, char bracket)
{
	o->depth--;
	put(o, "%c", bracket);
}

void put_number(struct out *o, const char *name, uint64_t n)
{
	begin(o, name);
	put(o, "%llu", (unsigned long long)n);
}

void put_number_list(struct out *o, const struct put_number *list)
{
	for (; list->name; list++)
		put_number(o, list->name, list->n);
}

void put_flag(struct out *o, const char *name, bool is)
{
	begin(o, name);
	put(o, "%s", is ? "true" : "false");
}

void put_text(struct out *o, const char *name, const char *text, size_t max)
{
	const unsigned char *s = (const unsigned char *)text;
	size_t end;

	begin(o, name);
	end = o->used + 1 + max;
	put(o, "\"");
	while (*s && o->used + 6 <= end) {
		size_t n = qd_utf8_length((const char *)s);

		if (n == 0)
			put(o, "\\ufffd");
		else if (*s == '"' || *s == '\\')
			put(o, "\\%c", *s);
		else if (*s < ' ' || *s == 0x7f)
			put(o, "\\u%04x", *s);
		else
			put(o, "%.*s", (int)n, (const char *)s);
		s += n ? n : 1;
	}
	put(o, "\"");
}

static void put_null(struct out *o, const char *name)
{
	begin(o, name);
	put(o, "null");
}

static void put_text_or_null(struct out *o, const char *name, const char *text, size_t max)
{
	if (text[0])
		put_text(o, name, text, max);
	else
		put_null(o, name);
}

void put_mask(struct out *o, const char *name, qd_mask mask)
{
	put_open(o, name, '[');
	for (; mask; mask &= mask - 1)
		put_number(o, NULL, qd_lowest(mask));
	put_close(o, ']');
}

/* ---- The status ---- */

static const char *state_name(enum qd_node_state state)
{
	static const char *const names[] = { [QD_STATE_NONE] = "none",
					     [QD_STATE_EVICTED] = "evicted",
					     [QD_STATE_INIT] = "initializing",
					     [QD_STATE_RUN] = "running",
					     [QD_STATE_MASTER] = "master" };

	return names[state];
}

static void put_self(struct out *o, const struct status_snapshot *s)
{
	put_number(o, "version", 1);
	put_text(o, "cluster", s->cluster, NAME_MAX_BYTES);
	put_number(o, "node_id", s->node_id);
	put_text(o, "node_name", s->node_name, NAME_MAX_BYTES);
	put_text(o, "device", s->device, TEXT_MAX_BYTES);
	put_text(o, "label", s->label, TEXT_MAX_BYTES);
	put_text(o, "state", state_name(s->state), SHORT_MAX_BYTES);
	put_numbers(o, { "score", s->score }, { "score_max", s->score_max },
		    { "score_required", s->score_required },
		    { "score_stable_ms", s->score_stable_ms });
	put_text(o, "daemon_version", QD_VERSION, SHORT_MAX_BYTES);
	put_number(o, "master", s->master);
	put_mask(o, "visible", s->visible);
	put_mask(o, "initializing", s->initializing);
	put_mask(o, "quorate_set", s->quorate_set);
	if (s->uses_proofs)
		put_mask(o, "proves_off", s->proves_off);
	put_open(o, "timings", '{');
	put_numbers(o, { "interval_ms", s->timings.interval_ms }, { "tko", s->timings.tko },
		    { "tko_up", s->timings.tko_up }, { "upgrade_wait", s->timings.upgrade_wait },
		    { "master_wait", s->timings.master_wait });
	put_close(o, '}');
}

/* The daemon assesses the cluster itself, so that its clients only have to print the result. */
static void put_health(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	const enum harm worst = put_predictions(o, s, now_ms);

	put_verdict(o, s, now_ms, worst);
	put_problems(o, s, now_ms);
}

static void put_votes(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	char ring[32];

	put_open(o, "vote", '{');
	put_text(o, "state", qd_vote_text(s->vote == QD_VOTE_NONE ? QD_VOTE_WITHDRAWN : s->vote),
		 SHORT_MAX_BYTES);
	put_number(o, "votes", s->votes);
	put_text(o, "reason", s->reason, SHORT_MAX_BYTES);
	put_text(o, "reason_text", s->vote_reason, TEXT_MAX_BYTES);
	put_flag(o, "expired", status_vote_expired(s, now_ms));
	put_flag(o, "master_wins", s->master_wins);
	put_close(o, '}');
	put_open(o, "voting_mark", '{');
	put_flag(o, "voting", s->mark_voting);
	put_mask(o, "view", s->mark_view);
	put_close(o, '}');
	put_open(o, "corosync", '{');
	put_flag(o, "connected", s->corosync.connected);
	(void)snprintf(ring, sizeof(ring), "%x.%llx", s->corosync.ring.node_id,
		       (unsigned long long)s->corosync.ring.seq);
	put_text(o, "ring_id", ring, sizeof(ring));
	put_mask(o, "members", s->corosync.members);
	put_flag(o, "quorate", s->corosync.quorate);
	put_numbers(o, { "expected_votes", s->corosync.expected_votes },
		    { "total_votes", s->corosync.total_votes }, { "quorum", s->corosync.quorum });
	put_close(o, '}');
}

static void put_node(struct out *o, const struct status_snapshot *s, const struct status_node *n,
		     uint64_t now_ms)
{
	put_open(o, NULL, '{');
	put_number(o, "id", n->id);
	put_text(o, "name", n->name, NODE_MAX_BYTES);
	put_text(o, "state", state_name(n->state), SHORT_MAX_BYTES);
	put_flag(o, "up", n->up);
	put_text(o, "disk", status_disk_text(s, n, now_ms), SHORT_MAX_BYTES);
	put_numbers(o, { "missed", n->missed }, { "votes", n->votes }, { "score", n->score },
		    { "score_max", n->score_max }, { "since_ms", now_ms - n->since_ms });
	put_flag(o, "voting", n->voting);
	put_flag(o, "evicted", n->evicted);
	if (n->stepped_down)
		put_flag(o, "stepped_down", true);
	put_text_or_null(o, "daemon_version", n->version, SHORT_MAX_BYTES);
	if (n->device_ms && !n->device[0])
		put_number(o, "fence_devices_ms", n->device_ms);
	put_close(o, '}');
}

static void put_heuristic(struct out *o, const struct status_heuristic *h)
{
	put_open(o, NULL, '{');
	put_text(o, "program", h->program, NAME_MAX_BYTES);
	put_number(o, "score", h->score);
	put_flag(o, "up", h->up);
	put_numbers(o, { "misses", h->misses }, { "tko", h->tko });
	put_close(o, '}');
}

/* "for_ms" is the duration of the current attempt, and "next_ms" the time until the next one. */
static void put_fencing(struct out *o, uint32_t node, const struct status_fencing *f,
			uint64_t now_ms)
{
	put_open(o, NULL, '{');
	put_numbers(o, { "node", node }, { "tries", f->tries });
	if (f->state == STATUS_FENCING_WAITS) {
		put_number(o, "next_ms", f->next_ms > now_ms ? f->next_ms - now_ms : 0);
	} else {
		put_text(o, "by", f->by, SHORT_MAX_BYTES);
		if (f->has_device)
			put_numbers(o, { "method", f->method }, { "device", f->device });
		put_number(o, "for_ms", f->since_ms ? now_ms - f->since_ms : 0);
	}
	put_close(o, '}');
}

static void put_lists(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	const uint32_t count = s->node_count < QD_NODE_MAX ? s->node_count : QD_NODE_MAX;
	unsigned room = DEVICES_SHOWN;

	put_open(o, "nodes", '[');
	for (uint32_t i = 0; i < count; i++)
		put_node(o, s, &s->node[i], now_ms);
	put_close(o, ']');
	put_open(o, "heuristics", '[');
	for (uint32_t i = 0; i < s->heuristic_count && i < QD_HEURISTICS_MAX; i++)
		put_heuristic(o, &s->heuristic[i]);
	put_close(o, ']');
	put_open(o, "fencing", '[');
	for (uint32_t i = 0; i < count; i++) {
		if (s->node[i].fencing.state != STATUS_FENCING_NONE)
			put_fencing(o, s->node[i].id, &s->node[i].fencing, now_ms);
	}
	put_close(o, ']');
	put_open(o, "fence_devices", '[');
	for (uint32_t i = 0; i < count && room; i++) {
		if (!s->node[i].device[0])
			continue;
		room--;
		put_open(o, NULL, '{');
		put_number(o, "node", s->node[i].id);
		put_text(o, "fails", s->node[i].device, STATUS_REASON_LEN);
		put_flag(o, "can_fence", s->node[i].degraded);
		put_flag(o, "reports_off", s->node[i].reported_off);
		put_close(o, '}');
	}
	put_close(o, ']');
}

/* A node without fence devices has no entry. This is the last member, and is cut short if 64 nodes with
 * the longest texts have filled the reply. */
static void put_proofs(struct out *o, const struct status_snapshot *s)
{
	put_open(o, "fence_proofs", '[');
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_proof *proof = &s->node[i].proof;

		if (proof->state == STATUS_NO_DEVICES || o->used + PROOF_MAX_BYTES > o->size)
			continue;
		put_open(o, NULL, '{');
		put_number(o, "node", s->node[i].id);
		if (proof->state == STATUS_UNPROVEN) {
			put_null(o, "by");
		} else {
			put_text(o, "by", proof->state == STATUS_BY_DRILL ? "drill" : "fencing",
				 SHORT_MAX_BYTES);
			put_number(o, "time_s", proof->wall_s);
		}
		put_close(o, '}');
	}
	put_close(o, ']');
}

static void put_percentiles(struct out *o, const struct qd_percentiles *l)
{
	put_numbers(o, { "median_us", l->median_us }, { "p99_us", l->p99_us },
		    { "max_us", l->max_us });
}

/*
 * "powers" is a histogram. Element n counts requests that took up to 2^n us and fit no earlier one.
 */
static void put_times(struct out *o, const char *name, const struct qd_percentiles *last,
		      const struct qd_percentiles *ever, const struct qd_latency_times *t)
{
	put_open(o, name, '{');
	put_percentiles(o, last);
	put_open(o, "ever", '{');
	put_percentiles(o, ever);
	put_close(o, '}');
	put_number(o, "sum_us", t->sum_us);
	put_open(o, "powers", '[');
	for (uint32_t i = 0; i < QD_LATENCY_POWERS; i++)
		put_number(o, NULL, t->power[i]);
	put_close(o, ']');
	put_close(o, '}');
}

static void put_latency(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	const struct qd_latencies *l = &s->latencies;

	put_open(o, "latency", '{');
	put_numbers(o, { "read_us", s->read_us }, { "write_us", s->write_us },
		    { "in_flight_ms", status_io_in_flight_ms(s, now_ms) });
	if (s->failing.error) {
		put_open(o, "failing", '{');
		put_text(o, "io", s->failing.write ? "write" : "read", SHORT_MAX_BYTES);
		put_text(o, "error", device_error(s->failing.error), NAME_MAX_BYTES);
		put_number(o, "for_ms", now_ms - s->failing.since_ms);
		put_close(o, '}');
	} else {
		put_null(o, "failing");
	}
	put_times(o, "read", &l->read, &l->read_ever, &s->read_times);
	put_times(o, "write", &l->write, &l->write_ever, &s->write_times);
	put_close(o, '}');
}

static void put_counts(struct out *o, const struct status_counts *c)
{
	put_open(o, "counts", '{');
	put_numbers(o, { "fenced", c->fenced }, { "fencing_failed", c->fencing_failed },
		    { "fencing_impossible", c->fencing_impossible },
		    { "votes_lost", c->votes_lost }, { "masters", c->masters },
		    { "io_errors", c->io_errors }, { "io_late", c->io_late },
		    { "io_late_vote_kept", c->io_late_vote_kept });
	put_close(o, '}');
}

/* Tools use these members to tell whether an upgrade or an edit still needs a restart or reload. */
static void put_daemon(struct out *o, const struct status_snapshot *s)
{
	put_open(o, "daemon", '{');
	put_text(o, "program", s->program, NAME_MAX_BYTES);
	put_number(o, "inode", s->program_inode);
	put_text(o, "file", s->file, NAME_MAX_BYTES);
	put_number(o, "read_s", s->file_read_s);
	put_close(o, '}');
	put_text_or_null(o, "config_rejected", s->reject_reason, TEXT_MAX_BYTES);
	put_text_or_null(o, "next_start", s->startup_problem, TEXT_MAX_BYTES);
	if (s->restart[0]) {
		put_open(o, "restart", '{');
		put_text(o, "changes", s->restart, TEXT_MAX_BYTES);
		put_mask(o, "awaits", s->restart_awaits);
		put_flag(o, "required", s->restart_required);
		put_close(o, '}');
	} else {
		put_null(o, "restart");
	}
	put_text_or_null(o, "restart_risk", s->restart_risk ? s->restart_risk : "", NAME_MAX_BYTES);
	put_number(o, "maintenance_s", s->maintenance_s);
	if (s->maintenance_s && s->maintenance_reason[0])
		put_text(o, "maintenance_reason", s->maintenance_reason, NAME_MAX_BYTES);
}

static void put_pacemaker(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	static const char *const states[] = { [SURVEY_PENDING] = "unknown",
					      [SURVEY_STOPPED] = "stopped",
					      [SURVEY_UNCLEAR] = "unknown",
					      [SURVEY_RUNNING] = "running" };
	const struct pacemaker_nodes *nodes = &s->pacemaker.cluster.nodes;

	put_text_or_null(o, "fencing_suspended", status_suspension_reason(s->suspension),
			 NAME_MAX_BYTES);
	if (s->pacemaker.state == SURVEY_ABSENT) {
		put_null(o, "pacemaker");
		return;
	}
	put_open(o, "pacemaker", '{');
	put_text(o, "state", states[s->pacemaker.state], SHORT_MAX_BYTES);
	put_number(o, "age_ms", now_ms - s->pacemaker_ms);
	put_text(o, "action", s->pacemaker.action_off ? "off" : "reboot", SHORT_MAX_BYTES);
	if (s->pacemaker.state == SURVEY_RUNNING) {
		put_mask(o, "online", nodes->online);
		put_mask(o, "serving", nodes->serving);
		put_mask(o, "standby", nodes->standby & ~nodes->stopping & ~nodes->pending);
		put_mask(o, "pending", nodes->pending);
		put_mask(o, "stopping", nodes->stopping);
		put_mask(o, "unclean", nodes->unclean);
	}
	put_close(o, '}');
}

static void put_fencing_order(struct out *o, const struct status_snapshot *s)
{
	const struct status_fencing_order order = status_fencing_order(s);

	if (!order.reason) {
		put_null(o, "fencing_order");
		return;
	}
	put_open(o, "fencing_order", '{');
	put_text(o, "by", order.qdiskd_first ? "qdiskd" : "scheduler", SHORT_MAX_BYTES);
	put_text(o, "text", order.reason, NAME_MAX_BYTES);
	put_close(o, '}');
}

/* The nodes are listed by kind, because a member for each node would not fit into the largest reply. */
static void put_guests(struct out *o, const struct status_snapshot *s)
{
	if (!s->has_guests)
		return;
	put_open(o, "guests", '{');
	put_mask(o, "ha", service_nodes_with_guests(s, UINT64_MAX, QD_GUESTS_HA));
	put_mask(o, "unmanaged", service_nodes_with_guests(s, UINT64_MAX, QD_GUESTS_UNMANAGED));
	put_mask(o, "none", service_nodes_with_guests(s, UINT64_MAX, QD_GUESTS_NONE));
	put_close(o, '}');
}

static void put_rest(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	static const char *const results[] = {
		[QD_FENCE_NONE] = "undefined",	     [QD_FENCE_SUCCESS] = "success",
		[QD_FENCE_FAILED] = "failed",	     [QD_FENCE_UNDEFINED] = "undefined",
		[QD_FENCE_FABRIC] = "fabric-fenced",
	};

	if (s->fence_node) {
		put_open(o, "last_fence", '{');
		put_number(o, "node", s->fence_node);
		put_text(o, "result", results[s->fence_result], SHORT_MAX_BYTES);
		put_number(o, "age_ms", now_ms - s->fence_ms);
		put_close(o, '}');
	} else {
		put_null(o, "last_fence");
	}
	put_numbers(o, { "cycles", s->cycles }, { "late_ticks", s->late_ticks },
		    { "uptime_ms", now_ms - s->start_ms });
}

size_t status_json(const struct status_snapshot *snapshot, uint64_t now_ms, char *ret_text,
		   size_t size)
{
	struct out o = { .text = ret_text, .size = size };

	put_open(&o, NULL, '{');
	put_self(&o, snapshot);
	put_health(&o, snapshot, now_ms);
	put_votes(&o, snapshot, now_ms);
	put_lists(&o, snapshot, now_ms);
	put_latency(&o, snapshot, now_ms);
	put_counts(&o, &snapshot->counts);
	put_daemon(&o, snapshot);
	put_pacemaker(&o, snapshot, now_ms);
	put_fencing_order(&o, snapshot);
	put_guests(&o, snapshot);
	put_rest(&o, snapshot, now_ms);
	put_proofs(&o, snapshot);
	put_close(&o, '}');
	put(&o, "\n");
	if (o.overflow) {
		o.used = 0;
		put(&o, STATUS_TOO_LARGE);
	}
	return o.used;
}
