/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Assess the cluster's health as this node sees it: the current problems, and the effect of the
 * next failure. The daemon includes the result in its status, so that qdisk-tool, check_qdisk and
 * the metrics only have to print it. All functions are pure.
 */
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>

#include "io/disk/device.h"
#include "qd_params.h"
#include "writer.h"
#include "problem.h"
#include "remedy.h"
#include "service.h"

#define FENCING_MS  10000u /* a first fencing attempt that takes longer is a problem */
#define NAMES_MAX   4u	   /* nodes to list by name; the rest are only counted */
#define PROBLEM_LEN 256u

/* ---- The next failure ---- */

/* The single failures that are evaluated. */
enum loss {
	LOSS_MASTER, /* without a master, the member with the lowest ID, so that a pair has both rows */
	LOSS_NODE,    /* the node, other than the master, whose failure is worst */
	LOSS_DISK,    /* all nodes lose the quorum disk */
	LOSS_NETWORK, /* every node is isolated from all others; but see majority_outcome() */
	LOSS_PATH, /* one node loses the quorum disk; it does no more harm than that node's failure */
	LOSSES
};

/* The predicted result of one failure. */
struct outcome {
	bool possible;		  /* false if there is nothing of this kind to lose */
	bool waits;		  /* the survivors have no quorum until they have fenced the node */
	uint32_t node;		  /* the node that fails; 0 if the failure is not that of a node */
	qd_mask quorate;	  /* the nodes that are quorate afterward; 0 if the cluster stops */
	qd_mask stop;		  /* the surviving nodes that lose quorum */
	uint32_t votes;		  /* votes of the partition that was evaluated */
	bool one_wins;		  /* only one node of `quorate` wins, and it is not known which */
	bool needs_majority;	  /* no node would have quorum if all were isolated */
	const char *preferred;	  /* why the guests' rule picks the node in `quorate`; or NULL */
	struct obstacle obstacle; /* what would stop the services despite quorum */
};

static uint32_t votes_of(const struct status_snapshot *s, qd_mask nodes)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		sum += qd_has(nodes, s->node[i].id) ? s->node[i].votes : 0;
	return sum;
}

/* A node reports a disk failure over corosync well before it times out and `up` becomes false. */
static bool on_disk(const struct status_snapshot *s, const struct status_node *n)
{
	return n->up && !qd_has(s->corosync.disk_failed, n->id);
}

/* Return the members whose qdiskd is running on the quorum disk or in outage mode. */
static qd_mask running(const struct status_snapshot *s)
{
	qd_mask nodes = 0;

	if (s->outage.active)
		return (s->corosync.disk_failed | s->corosync.heard | qd_bit(s->node_id)) &
		       s->corosync.members;
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_node *n = &s->node[i];
		const bool runs = n->state == QD_STATE_RUN || n->state == QD_STATE_MASTER;

		if (on_disk(s, n) && !n->evicted && runs)
			nodes |= qd_bit(n->id);
	}
	return nodes & s->corosync.members;
}

/* Return the node of a pair that has lost the disk, but would get the vote in outage mode once it has
 * fenced its peer; or 0. In a pair, readiness for outage mode follows from the settings alone. */
static qd_mask diskless_heir(const struct status_snapshot *s)
{
	if (s->node_count != 2 || !s->outage.possible)
		return 0;
	return s->corosync.disk_failed & s->corosync.members;
}

/* Return the members that write heartbeats with an insufficient score. A daemon that is initializing
 * may not have run its heuristics yet. */
static qd_mask unfit(const struct status_snapshot *s)
{
	qd_mask nodes = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_node *n = &s->node[i];

		if ((n->up || n->waiting) && !n->evicted && n->state != QD_STATE_INIT &&
		    n->score_max && n->score < s->score_required)
			nodes |= qd_bit(n->id);
	}
	return nodes & s->corosync.members & ~s->corosync.disk_failed;
}

/* Return the nodes of `side` whose qdiskd could cast the vote once the other members are gone. A node
 * that waits because of its score resumes if no fit node remains. */
static qd_mask voters(const struct status_snapshot *s, qd_mask side)
{
	const qd_mask fit = side & running(s) & ~unfit(s);

	return side & (running(s) | diskless_heir(s) | (fit || s->outage.active ? 0 : unfit(s)));
}

/*
 * Predict which nodes of `side` would be quorate if they formed a partition. If `disk` is true,
 * include the quorum disk's votes for the nodes that would cast them.
 */
static struct outcome partition_outcome(const struct status_snapshot *s, qd_mask side, bool disk)
{
	uint32_t votes = votes_of(s, side);
	qd_mask helped = disk && !s->corosync.device_disabled ? voters(s, side) : 0;
	struct outcome o = { .possible = true };

	/* Without the disk, the vote requires a majority of the nodes, or one node of a pair. */
	if (s->outage.active || s->outage.blockers)
		helped = 2 * votes + (s->node_count == 2) > votes_of(s, UINT64_MAX) ? helped : 0;
	else if (helped && s->master_wins)
		helped = qd_has(helped, s->master) ? qd_bit(s->master) : qd_bit(qd_lowest(helped));
	o.votes = votes + (helped ? s->votes : 0);

	/* If the nodes' own votes do not reach the quorum, only the nodes that cast the disk's vote
	 * can be quorate. */
	if (votes >= s->corosync.quorum)
		o.quorate = side;
	else if (o.votes >= s->corosync.quorum)
		o.quorate = helped;
	o.stop = side & ~o.quorate;
	return o;
}

/* Return true if `side` would have no quorum until it has fenced the other members. That is so for one
 * of a pair without the disk, and for a minority of nodes that are ready for outage mode. */
static bool waits_for_fencing(const struct status_snapshot *s, qd_mask side)
{
	if (s->node_count == 2)
		return (s->outage.active || (side & diskless_heir(s))) &&
		       !(s->outage.stopped & ~side);
	return s->outage.possible && 2 * votes_of(s, side) < votes_of(s, UINT64_MAX);
}

/* Predict the outcome for `side` after it has lost the other members. If it `waits` for their fencing
 * while fencing is suspended, it never gets the vote. */
static struct outcome takeover_outcome(const struct status_snapshot *s, qd_mask side, bool waits)
{
	const bool waits_forever = waits && s->suspension != STATUS_NOT_SUSPENDED;
	struct outcome o = partition_outcome(s, side, /* disk */ !waits_forever);

	o.waits = waits;
	return o;
}

/* Add what would stop the services on the nodes that stay quorate. `lost` must be fenced. */
static void services_check(const struct status_snapshot *s, qd_mask lost, struct outcome *o)
{
	if (o->quorate)
		o->obstacle =
			service_obstacle(s, (struct aftermath){ .survivors = o->quorate,
								.lost = lost,
								.daemons = voters(s, o->quorate) });
}

/* Return the nodes that are known to run services. */
static qd_mask serving(const struct status_snapshot *s)
{
	return s->pacemaker.state == SURVEY_RUNNING ? s->pacemaker.cluster.nodes.serving : 0;
}

/* Return true if Pacemaker stops the services of a node as soon as that node loses quorum. */
static bool stops_without_quorum(const struct status_snapshot *s)
{
	return s->pacemaker.state == SURVEY_RUNNING && !s->pacemaker.cluster.freezes;
}

/* What a failure does to the services, from the best case to the worst. */
enum harm { HARM_NONE, HARM_PAUSE, HARM_UNKNOWN, HARM_NO_RECOVERY, HARM_NO_QUORUM };

static enum harm harm_of(const struct outcome *o)
{
	if (!o->possible)
		return HARM_NONE;
	if (!o->quorate)
		return HARM_NO_QUORUM;
	if (o->obstacle.kind == OBSTACLE_UNKNOWN || o->obstacle.kind == OBSTACLE_STORAGE_UNKNOWN)
		return HARM_UNKNOWN;
	if (o->obstacle.kind != OBSTACLE_NONE)
		return HARM_NO_RECOVERY;
	return o->waits ? HARM_PAUSE : HARM_NONE;
}

/* Return true if `a` is worse than `b`: by its harm, then by whether it hits a node that runs services,
 * and then by the votes that it leaves. */
static bool is_worse(const struct status_snapshot *s, const struct outcome *a,
		     const struct outcome *b)
{
	if (harm_of(a) != harm_of(b))
		return harm_of(a) > harm_of(b);
	if (qd_has(serving(s), a->node) != qd_has(serving(s), b->node))
		return qd_has(serving(s), a->node);
	return a->votes < b->votes;
}

/* Return the worst outcome of the failure of any one of `nodes`. */
static struct outcome worst_node_failure(const struct status_snapshot *s, qd_mask nodes)
{
	struct outcome worst = { 0 };

	for (; nodes; nodes &= nodes - 1) {
		const qd_mask side = s->corosync.members & ~qd_bit(qd_lowest(nodes));
		struct outcome o = takeover_outcome(s, side, waits_for_fencing(s, side));

		o.node = qd_lowest(nodes);
		services_check(s, qd_bit(o.node), &o);
		if (!worst.possible || is_worse(s, &o, &worst))
			worst = o;
	}
	return worst;
}

/* Return true if a pair would have to decide a partition by a race to fence. A disk that is reached
 * through corosync's interface is assumed to fail together with the network. */
static bool partition_is_race(const struct status_snapshot *s)
{
	return s->node_count == 2 &&
	       (s->outage.active || (s->shared_interface[0] && s->outage.possible));
}

/* Return true if the failure of one switch would leave a pair without any arbiter. */
static bool switch_stops_pair(const struct status_snapshot *s)
{
	return s->node_count == 2 && s->shared_interface[0] && !partition_is_race(s);
}

/* Return the nodes that may win if each node is alone. Partitions are also ranked by the fence
 * devices and the gateway that they still reach, which is not known before the fault. So of the
 * nodes with the most votes, any that is active in Pacemaker may win, and not only the master. */
static qd_mask partition_candidates(const struct status_snapshot *s)
{
	const qd_mask nodes = running(s);
	uint32_t most_votes = 0;
	qd_mask best = 0;

	if (s->outage.active || partition_is_race(s))
		return nodes; /* the one that still reaches a fence device wins the race */
	for_each_node (id, nodes) {
		const uint32_t votes = votes_of(s, qd_bit(id));

		if (votes > most_votes) {
			most_votes = votes;
			best = 0;
		}
		if (votes == most_votes)
			best |= qd_bit(id);
	}
	return service_hosts(s, best) ? service_hosts(s, best) : best;
}

/* Return true if no single node could take the vote, because the others might be a majority in outage
 * mode. They keep writing heartbeats, so none of them is fenced. No single node can take it either if
 * all lose the disk together with the network. */
static bool majority_blocks_all(const struct status_snapshot *s)
{
	if (s->shared_interface[0] && qd_count(s->corosync.members) > 2)
		return true;
	return s->outage.possible && 2 * qd_count(running(s)) > s->node_count + 2;
}

/* If only a majority can win, the isolation of all nodes suspends the cluster until the network returns,
 * as it would without a quorum disk. That is not a defect that the administrator could repair, so the
 * text mentions it, and the verdict depends on the isolation of one node. */
static struct outcome majority_outcome(const struct status_snapshot *s)
{
	struct outcome o = worst_node_failure(s, s->corosync.members);

	o.node = 0;
	o.needs_majority = true;
	return o;
}

/* The result is that of the candidate with which the services would fare worst. */
static struct outcome network_outcome(const struct status_snapshot *s)
{
	const qd_mask members = s->corosync.members;
	qd_mask candidates = partition_candidates(s);
	struct outcome worst = { .possible = false };
	const char *preferred = NULL;

	if (s->has_guests && !s->outage.active) {
		const struct guests_preference preference =
			service_guests_preference(s, candidates);

		candidates = preference.nodes;
		preferred = preference.reason;
	}
	for_each_node (id, candidates) {
		const bool waits =
			s->outage.active ? waits_for_fencing(s, qd_bit(id)) : partition_is_race(s);
		struct outcome o = takeover_outcome(s, qd_bit(id), waits);

		services_check(s, members & ~qd_bit(id), &o);
		if (!worst.possible || harm_of(&o) > harm_of(&worst))
			worst = o;
	}
	if (worst.quorate && worst.obstacle.kind == OBSTACLE_NONE && partition_is_race(s) &&
	    s->pacemaker.device_delayed)
		worst.obstacle.kind = OBSTACLE_FENCE_DELAY;
	worst.possible = (members & (members - 1)) != 0;
	worst.one_wins = worst.quorate && worst.quorate != candidates;
	if (worst.one_wins)
		worst.quorate = candidates;
	worst.stop = members & ~worst.quorate;
	worst.preferred = worst.quorate ? preferred : NULL;
	return worst;
}

/* Return true if the members need the vote, and outage mode would provide it. */
static bool has_vote_without_disk(const struct status_snapshot *s)
{
	const uint32_t votes = votes_of(s, s->corosync.members);

	if (!s->outage.possible || votes >= s->corosync.quorum)
		return false;
	return s->outage.stopped || 2 * votes > votes_of(s, UINT64_MAX);
}

/* Return true if a node that loses only the quorum disk would be evicted at its path_timeout. */
static bool path_loss_evicts(const struct status_snapshot *s)
{
	return s->path_timeout_ms != UINT64_MAX && s->suspension == STATUS_NOT_SUSPENDED &&
	       !s->maintenance_s;
}

static bool members_need_disk(const struct status_snapshot *s)
{
	return votes_of(s, s->corosync.members) < s->corosync.quorum && !has_vote_without_disk(s);
}

/* A node that is evicted or loses quorum counts as failed. If no other node has the disk, this
 * failure is the same as LOSS_DISK. */
static struct outcome path_outcome(const struct status_snapshot *s)
{
	struct outcome o = { .quorate = s->corosync.members };

	if (path_loss_evicts(s) || members_need_disk(s))
		o = worst_node_failure(s, running(s));
	else
		services_check(s, /* lost */ 0, &o);
	o.possible = !s->outage.active && qd_count(running(s)) > 1;
	o.node = 0;
	return o;
}

static struct outcome outcome_of(const struct status_snapshot *s, enum loss loss)
{
	const qd_mask members = s->corosync.members;
	const qd_mask master = qd_bit(s->master ? s->master : qd_lowest(members)) & members;
	struct outcome o;

	if (loss == LOSS_MASTER || loss == LOSS_NODE)
		return worst_node_failure(s, loss == LOSS_MASTER ? master : members & ~master);
	if (loss == LOSS_PATH)
		return path_outcome(s);
	if (loss == LOSS_NETWORK)
		return majority_blocks_all(s) ? majority_outcome(s) : network_outcome(s);
	o = partition_outcome(s, members,
			      /* disk */ has_vote_without_disk(s));
	o.possible = members != 0 && !s->outage.active;
	services_check(s, /* lost */ 0, &o);
	return o;
}

static bool quorate(const struct status_snapshot *s)
{
	return s->corosync.connected && s->corosync.quorate;
}

uint64_t status_io_in_flight_ms(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->io_since_ms ? now_ms - s->io_since_ms : 0;
}

static uint32_t latency_p99_us(const struct status_snapshot *s)
{
	return MAX(s->latencies.read.p99_us, s->latencies.write.p99_us);
}

/* On a disk that is known to be slow, a request of the usual length does not count as hanging. */
static bool io_hangs(const struct status_snapshot *s, uint64_t now_ms)
{
	const uint64_t interval_ms = s->timings.interval_ms;
	const uint64_t usual_ms =
		MIN(2 * (latency_p99_us(s) / 1000ull), interval_ms * s->timings.tko);

	return status_io_in_flight_ms(s, now_ms) > MAX(2 * interval_ms, usual_ms);
}

bool status_vote_expired(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->vote != QD_VOTE_WITHDRAWN && s->cast_ms &&
	       now_ms - s->cast_ms > s->device_timeout_ms;
}

/* Return true if this node cannot access the quorum disk, so its data about peers is outdated. */
static bool disk_unavailable(const struct status_snapshot *s, uint64_t now_ms)
{
	return s->failing.error || s->outage.active ||
	       status_io_in_flight_ms(s, now_ms) >
		       (uint64_t)s->timings.interval_ms * s->timings.tko;
}

static bool disk_is_slow(const struct status_snapshot *s)
{
	return latency_p99_us(s) > 500 * s->timings.interval_ms;
}

static bool election_runs(const struct status_snapshot *s)
{
	return !s->master && !s->outage.active;
}

/* Return true if the failure may interrupt a running service, which would then recover. */
static bool interrupts_services(const struct status_snapshot *s, enum loss loss,
				const struct outcome *o)
{
	qd_mask hit = loss == LOSS_NETWORK && (o->one_wins || o->needs_majority)
			      ? s->corosync.members
			      : o->stop | (o->node ? qd_bit(o->node) : 0);

	if (o->waits && stops_without_quorum(s))
		hit |= o->quorate;
	return loss != LOSS_DISK && loss != LOSS_PATH && harm_of(o) <= HARM_PAUSE &&
	       (hit & serving(s));
}

/* Return true if this node can predict the effect of the next failure. */
static bool can_predict(const struct status_snapshot *s, uint64_t now_ms)
{
	return quorate(s) && (s->outage.active || !disk_unavailable(s, now_ms));
}

const char *status_disk_text(const struct status_snapshot *s, const struct status_node *n,
			     uint64_t now_ms)
{
	if (n->id != s->node_id) {
		if (disk_unavailable(s, now_ms))
			return "?";
		if (!n->up && !n->waiting)
			return "DOWN";
		if (qd_has(s->corosync.disk_failed, n->id))
			return "FAILS";
		return n->missed <= STATUS_MISSED_MAX ? "ok" : "?";
	}
	if (s->failing.error)
		return "FAILS";
	return io_hangs(s, now_ms) ? "HANGS" : "ok";
}

/* ---- Descriptions ---- */

/* Append a list of names. `last`, which is " and " or " or ", comes before the last item. */
static void add_list(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		     const char *last)
{
	char name[STATUS_NAME_LEN];

	for (unsigned n = 0; nodes && n < NAMES_MAX; nodes &= nodes - 1, n++) {
		const char *separator = nodes & (nodes - 1) ? ", " : last;

		qd_text_add(text, size, "%s%s", n ? separator : "",
			    status_node_name(s, qd_lowest(nodes), name));
	}
	if (nodes)
		qd_text_add(text, size, "%s%d more", last, __builtin_popcountll(nodes));
}

static void add_nodes(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes)
{
	add_list(text, size, s, nodes, " and ");
}

static bool one_of(qd_mask nodes)
{
	return (nodes & (nodes - 1)) == 0;
}

static void add_obstacle(char *text, size_t size, const struct status_snapshot *s,
			 struct obstacle obstacle)
{
	char names[PROBLEM_LEN] = "";

	add_nodes(names, sizeof(names), s, obstacle.nodes);
	service_obstacle_add(s, obstacle, names, text, size);
}

/* Append what happens to the guests of `nodes`. These nodes fail, unless `runs_on` is true. */
static void add_guests(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		       bool runs_on, bool has_heir)
{
	for (int kind = QD_GUESTS_HA; s->has_guests && kind >= QD_GUESTS_UNKNOWN; kind--) {
		const qd_mask hosts = service_nodes_with_guests(s, nodes, (enum qd_guests)kind);

		if (!hosts)
			continue;
		qd_text_add(text, size, "; on ");
		add_nodes(text, size, s, hosts);
		qd_text_add(text, size, ", %s",
			    service_guests_fate((enum qd_guests)kind, runs_on, has_heir));
	}
}

/* Append why the guests' rule picks the winner, and what happens to the guests of the other nodes. */
static void add_guests_outcome(char *text, size_t size, const struct status_snapshot *s,
			       const struct outcome *o)
{
	if (o->preferred) {
		qd_text_add(text, size, "; ");
		add_nodes(text, size, s, o->quorate);
		qd_text_add(text, size, " wins because %s, unless its own link or gateway fails",
			    o->preferred);
	}
	if (o->node)
		add_guests(text, size, s, qd_bit(o->node), /* runs_on */ false, o->quorate != 0);
	add_guests(text, size, s, o->stop, /* runs_on */ true, o->quorate != 0);
}

/* Describe an outcome, for example as "n1 keeps quorum with 2 of 3 votes, n2 loses it". */
static void outcome_text(const struct status_snapshot *s, const struct outcome *o, char *text,
			 size_t size)
{
	text[0] = '\0';
	if (!o->quorate && !o->stop) {
		qd_text_add(text, size, "NO NODE is left");
	} else if (!o->quorate) {
		add_nodes(text, size, s, o->stop);
		qd_text_add(text, size, " %s QUORUM with %u of %u votes (%u needed)",
			    one_of(o->stop) ? "LOSES" : "LOSE", o->votes,
			    s->corosync.expected_votes, s->corosync.quorum);
	} else if (o->needs_majority) {
		qd_text_add(text, size, "a majority keeps quorum; without one, all nodes wait");
	} else if (o->waits) {
		add_list(text, size, s, o->quorate, o->one_wins ? " or " : " and ");
		qd_text_add(text, size, " %s no quorum until fencing has succeeded",
			    one_of(o->quorate) || o->one_wins ? "has" : "have");
		if (stops_without_quorum(s))
			qd_text_add(text, size,
				    ", and ALL SERVICES STOP (no-quorum-policy is not freeze)");
	} else {
		add_list(text, size, s, o->quorate, o->one_wins ? " or " : " and ");
		qd_text_add(text, size, " %s quorum with %u of %u votes",
			    one_of(o->quorate) || o->one_wins ? "keeps" : "keep", o->votes,
			    s->corosync.expected_votes);
		if (o->stop) {
			qd_text_add(text, size, ", ");
			add_nodes(text, size, s, o->stop);
			qd_text_add(text, size, one_of(o->stop) ? " loses it" : " lose it");
		}
	}
	if (o->obstacle.kind != OBSTACLE_NONE) {
		qd_text_add(text, size, ", but ");
		add_obstacle(text, size, s, o->obstacle);
	}
	add_guests_outcome(text, size, s, o);
}

/* Describe what happens to a node that loses only the quorum disk. */
static void path_text(const struct status_snapshot *s, const struct outcome *o, char *text,
		      size_t size)
{
	(void)snprintf(text, size, "that node %s quorum", members_need_disk(s) ? "loses" : "keeps");
	if (path_loss_evicts(s))
		qd_text_add(text, size, ", and is %s after path_timeout",
			    s->fences ? "fenced" : "evicted");
	else if (!members_need_disk(s))
		qd_text_add(text, size, ", and is not fenced");
	if (!o->quorate) {
		qd_text_add(text, size, "; the others may LOSE QUORUM");
	} else if (o->obstacle.kind != OBSTACLE_NONE) {
		qd_text_add(text, size, ", but ");
		add_obstacle(text, size, s, o->obstacle);
	}
}

/* ---- Problems ---- */

/* Report one occurrence of the problem that is being searched for. */
__attribute__((format(printf, 4, 5))) static void add_problem(struct problem_search *f,
							      enum problem_level level,
							      const char *remedy,
							      const char *format, ...)
{
	char text[PROBLEM_TEXT_LEN];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* truncation is harmless */
	va_end(ap);
	f->found(f, level, text, remedy);
}

static struct remedy votes_remedy(const struct problem_search *f)
{
	return remedy_for_votes(f->s, running(f->s), !disk_unavailable(f->s, f->now_ms));
}

static void find_corosync(struct problem_search *f)
{
	if (!f->s->corosync.connected)
		add_problem(f, CRITICAL, "run 'systemctl status corosync'",
			    "corosync is not running or does not respond");
}

/* Return the nodes whose qdiskd writes heartbeats, in any state. */
static qd_mask writing(const struct status_snapshot *s)
{
	qd_mask nodes = s->visible | s->initializing;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		nodes |= s->node[i].waiting ? qd_bit(s->node[i].id) : 0;
	return nodes;
}

/* Append what the disk shows about the nodes that may have newer data. The clocks of two nodes may
 * differ, so a last heartbeat can appear to lie in the future. */
static void add_last_run(char *text, size_t size, const struct status_snapshot *s)
{
	const struct status_starting *o = &s->starting;
	char name[STATUS_NAME_LEN];

	if (!o->last_node) {
		qd_text_add(text, size, "the quorum disk does not show which node ran last");
		return;
	}
	qd_text_add(text, size, "%s ", status_node_name(s, o->last_node, name));
	if (qd_has(writing(s), o->last_node)) {
		qd_text_add(text, size, "is running");
	} else if (o->last_wall_s > s->wall_s) {
		qd_text_add(text, size,
			    "ran last, at a time that this node's clock has not reached");
	} else {
		qd_text_add(text, size, "last ran ");
		qd_text_add_time(text, size, 1000 * (s->wall_s - o->last_wall_s));
		qd_text_add(text, size, " ago");
	}
}

static void add_wait_for_data(char *text, size_t size, const struct status_snapshot *s)
{
	const qd_mask others = s->starting.awaited & ~s->starting.newer;

	qd_text_add(text, size, "this node's data may be outdated, so it waits for ");
	add_list(text, size, s, s->starting.newer, s->starting.last_node ? " or " : " and ");
	qd_text_add(text, size, "; ");
	add_last_run(text, size, s);
	if (others) {
		qd_text_add(text, size, "; it also waits for ");
		add_nodes(text, size, s, others);
	}
}

static void add_wait_for_arrival(char *text, size_t size, const struct status_snapshot *s)
{
	qd_text_add(text, size, "this node is starting and waits for ");
	add_nodes(text, size, s, s->starting.awaited);
	qd_text_add(text, size, ", which could otherwise be fenced; the wait %s",
		    s->starting.unlimited ? "has no time limit" : "ends after startup_fence_delay");
}

static void find_startup_wait(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char text[PROBLEM_LEN] = "", remedy[PROBLEM_LEN] = "";

	if (!s->starting.awaited || !s->corosync.connected)
		return;
	if (s->starting.newer)
		add_wait_for_data(text, sizeof(text), s);
	else
		add_wait_for_arrival(text, sizeof(text), s);
	qd_text_add(remedy, sizeof(remedy),
		    "start the missing node; to start without it%s, verify that it is off or runs "
		    "neither cluster software nor services, and run 'qdisk-tool fence-ack --all'",
		    s->starting.newer ? " and lose its newer data" : "");
	add_problem(f, CRITICAL, s->starting.awaited & writing(s) ? votes_remedy(f).text : remedy,
		    "%s", text);
}

static void find_quorum(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char guests[PROBLEM_LEN] = "";

	if (!s->corosync.connected || s->corosync.quorate)
		return;
	add_guests(guests, sizeof(guests), s, qd_bit(s->node_id), /* runs_on */ true,
		   /* has_heir */ false);
	if (s->vote == QD_VOTE_CAST && s->corosync.total_votes == votes_of(s, s->corosync.members))
		add_problem(f, CRITICAL,
			    s->corosync.device_disabled
				    ? "fix corosync.conf before you restart corosync"
				    : "if this persists, read 'journalctl -u qdiskd -p err' "
				      "and restart corosync on this node",
			    "this node has no quorum: corosync does not count the quorum disk");
	else
		add_problem(f, CRITICAL, votes_remedy(f).text,
			    "this node has no quorum: it has %u of %u votes and needs %u%s",
			    s->corosync.total_votes, s->corosync.expected_votes, s->corosync.quorum,
			    guests);
}

static void find_disabled_device(struct problem_search *f)
{
	if (f->s->corosync.connected && f->s->corosync.device_disabled)
		add_problem(
			f, quorate(f->s) ? WARNING : CRITICAL,
			f->s->proxmox
				? "run 'qdisk-tool check', fix /etc/pve/corosync.conf, and increase its config_version"
				: "run 'qdisk-tool check', fix corosync.conf on all nodes, then run "
				  "'corosync-cfgtool -R'",
			"corosync has disabled the quorum device: the disk's vote is not counted, and "
			"corosync may not start again with this corosync.conf");
}

/* "crm cluster remove" can set two_node. A running corosync only ignores the option. */
static void find_two_node(struct problem_search *f)
{
	if (f->s->two_node)
		add_problem(
			f, WARNING,
			f->s->proxmox
				? "remove two_node from /etc/pve/corosync.conf, and increase its config_version"
				: "run 'sed -i /two_node:/s/1/0/ /etc/corosync/corosync.conf' on every node, "
				  "then 'corosync-cfgtool -R' on one",
			"corosync will refuse to start again, because corosync.conf has both "
			"two_node and a quorum device");
}

/* Return true if the first attempt to fence a node is in progress and has not taken too long
 * yet. */
static bool first_attempt_in_time(const struct status_fencing *n, uint64_t now_ms)
{
	if (n->state != STATUS_FENCING_RUNS || n->tries >= 2)
		return false;
	return !n->since_ms || now_ms - n->since_ms < FENCING_MS;
}

static void find_fencing(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char name[STATUS_NAME_LEN], remedy[PROBLEM_LEN];

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const struct status_fencing *n = &s->node[i].fencing;

		if (n->state == STATUS_FENCING_NONE || first_attempt_in_time(n, f->now_ms))
			continue;
		(void)snprintf(remedy, sizeof(remedy),
			       "check its fence devices; if you have verified that the node is "
			       "powered off, run 'qdisk-tool fence-ack %s'",
			       status_node_name(s, s->node[i].id, name));
		add_problem(
			f, WARNING, remedy,
			"fencing of %s has not succeeded yet, so its services cannot be recovered",
			name);
	}
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (s->node[i].id == s->fence_node && !qd_has(s->visible, s->fence_node) &&
		    (s->fence_result == QD_FENCE_UNDEFINED || s->fence_result == QD_FENCE_NONE))
			add_problem(f, WARNING,
				    "configure fencing; 'qdisk-tool check' shows what is missing",
				    "no fence method is available for %s, so shared data is "
				    "not protected",
				    status_node_name(s, s->fence_node, name));
	}
}

static void find_fence_device(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char name[STATUS_NAME_LEN];

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		f->node = s->node[i].id;
		if (s->node[i].reported_off || s->node[i].device[0])
			add_problem(f, s->node[i].reported_off ? CRITICAL : WARNING,
				    remedy_for_fence_device(s, &s->node[i]).text,
				    "a fence device of %s fails%s: %s",
				    status_node_name(s, s->node[i].id, name),
				    s->node[i].degraded ? ", although the node can still be fenced"
							: "",
				    s->node[i].device);
	}
}

/* Return true if a node without quorum would keep its services, and no fencing would stop them. */
static bool freeze_is_unsafe(const struct status_snapshot *s)
{
	const struct survey *p = &s->pacemaker;

	return p->cluster.freezes && (p->cluster.fencing_disabled || p->may_only_isolate);
}

static void find_unsafe_freeze(struct problem_search *f)
{
	const struct survey *p = &f->s->pacemaker;
	const bool disabled = p->cluster.fencing_disabled;
	char remedy[PROBLEM_LEN];

	if (!freeze_is_unsafe(f->s))
		return;
	(void)snprintf(
		remedy, sizeof(remedy), "%s%s",
		disabled ? "enable fencing" : "use fencing that always turns the node off",
		p->has_dlm
			? "; keep the policy, because DLM needs it"
			: ", or set the cluster property no-quorum-policy=stop unless you use DLM");
	add_problem(
		f, CRITICAL, remedy,
		"no-quorum-policy is freeze, but %s, so a network partition could run a service on two nodes",
		disabled ? "fencing is disabled" : "storage fencing leaves a node running");
}

static void find_suspension(struct problem_search *f)
{
	if (f->s->suspension != STATUS_NOT_SUSPENDED)
		add_problem(
			f, WARNING, remedy_for_suspension(f->s->suspension),
			"fencing is suspended because %s; a node still self-fences if safety requires "
			"it",
			status_suspension_reason(f->s->suspension));
}

static void find_pacemaker(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;

	if (service_unknown_reason(s) && s->pacemaker.state != SURVEY_PENDING)
		add_problem(f, WARNING,
			    s->pacemaker.state == SURVEY_STOPPED
				    ? "start Pacemaker, or run 'qdisk-tool status' on another node"
				    : "run 'crm_mon -1' to see whether Pacemaker responds",
			    "%s, so it is not known whether the services would survive a failure",
			    service_unknown_reason(s));
}

static void find_unfencing(struct problem_search *f)
{
	const struct status_storage *storage = &f->s->storage;

	if (storage->state == STATUS_STORAGE_UNFENCING_FAILS)
		add_problem(f, CRITICAL,
			    "check that the data disks are present; qdiskd keeps retrying",
			    "unfencing fails, so Pacemaker does not start on this node: %s",
			    storage->why);
	else if (storage->state == STATUS_STORAGE_NOT_UNFENCED && storage->in_cib)
		add_problem(f, WARNING,
			    "if this persists, check the data disks and reboot this node",
			    "this node's reservation key has not been found yet; Pacemaker "
			    "registers it when the node joins the cluster");
	else if (storage->state == STATUS_STORAGE_NOT_UNFENCED)
		add_problem(f, WARNING,
			    "wait; qdiskd or Pacemaker unfences this node once it is quorate",
			    "this node has not been unfenced yet, so no service starts on it");
}

static void find_storage_access(struct problem_search *f)
{
	const struct status_storage *storage = &f->s->storage;

	if (storage->state == STATUS_STORAGE_CUT_OFF)
		add_problem(
			f, CRITICAL, remedy_for_cut_off(f->s).text,
			"this node was fenced from shared storage, or its reservation key is lost: %s",
			storage->why);
	else if (storage->state == STATUS_STORAGE_UNKNOWN)
		add_problem(f, WARNING, "check the data disks and this node's fence devices",
			    "this node's access to shared storage cannot be checked: %s",
			    storage->why);
}

/* Return true if it is known that this node could not fence another one, or could not take over
 * its data. */
static bool takeover_blocked(const struct status_snapshot *s)
{
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (s->node[i].reported_off)
			return true;
	}
	return service_lacks_storage(s);
}

static void find_outage(struct problem_search *f)
{
	char since[32] = "";

	if (!f->s->outage.active || !quorate(f->s))
		return;
	qd_text_add_time(since, sizeof(since), f->now_ms - f->s->outage.since_ms);
	add_problem(f, WARNING,
		    f->s->node_count == 2
			    ? "restore the quorum disk"
			    : "restore the quorum disk; until then, avoid reboots, because qdiskd "
			      "cannot start without it",
		    "the quorum disk has been unavailable for %s; the cluster is in outage mode",
		    since);
}

static void find_disk_fails(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char since[32] = "";

	if (!s->failing.error)
		return;
	qd_text_add_time(since, sizeof(since), f->now_ms - s->failing.since_ms);
	if (s->failing.error != DEVICE_NOT_OPENED)
		add_problem(
			f, WARNING, remedy_for_disk(s).text,
			"quorum disk I/O has been failing on this node for %s: cannot %s %.80s: %s",
			since, s->failing.write ? "write" : "read", s->device,
			device_error(s->failing.error));
	else
		add_problem(
			f, WARNING, remedy_for_disk(s).text,
			"qdiskd was started without the quorum disk %s ago, and does not use it yet: %s",
			since,
			s->startup_problem[0] ? s->startup_problem
					      : "the disk is back, but qdiskd must restart first");
}

static void find_disk_hangs(struct problem_search *f)
{
	char since[32] = "";

	if (f->s->failing.error || !io_hangs(f->s, f->now_ms))
		return;
	qd_text_add_time(since, sizeof(since), status_io_in_flight_ms(f->s, f->now_ms));
	add_problem(f, WARNING, remedy_for_disk(f->s).text,
		    "quorum disk I/O has been hanging on this node for %s: %.80s", since,
		    f->s->device);
}

static void find_disk_slow(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;

	if (disk_is_slow(s) && !s->failing.error && !io_hangs(s, f->now_ms))
		add_problem(f, WARNING,
			    "check the load on the storage with 'iostat -x 1'; if this latency is "
			    "normal, raise the timeouts as described in qdisk-admin(7)",
			    "the quorum disk is slow: its 99th percentile latency is %u ms, which "
			    "exceeds half the heartbeat interval (%u ms)",
			    latency_p99_us(s) / 1000, s->timings.interval_ms / 2);
}

/* Report failed paths, which have no other symptom as long as one path still works. */
static void find_paths(struct problem_search *f)
{
	if (f->s->paths.text[0])
		add_problem(f, WARNING, f->s->paths.remedy, "a path to the quorum disk is down: %s",
			    f->s->paths.text);
}

static void find_unreadable_slots(struct problem_search *f)
{
	char names[PROBLEM_LEN] = "";

	if (f->s->unused_slots_fail)
		add_problem(
			f, WARNING, "replace the quorum disk; see qdisk-admin(7)",
			"the unused part of the quorum disk cannot be read; it may have a bad sector");
	if (!f->s->unreadable_slots)
		return;
	add_nodes(names, sizeof(names), f->s, f->s->unreadable_slots);
	add_problem(
		f, WARNING,
		"find out what else has written to the disk; starting that node repairs its slot",
		"the slot of %s is corrupt, so a membership change may cause a loss of quorum",
		names);
}

/* Report corosync members that are not on the quorum disk, and so could not stay quorate alone. */
static void find_absent(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char name[STATUS_NAME_LEN];

	for (uint32_t i = 0;
	     i < s->node_count && i < QD_NODE_MAX && !disk_unavailable(s, f->now_ms); i++) {
		if (on_disk(s, &s->node[i]) || !qd_has(s->corosync.members, s->node[i].id))
			continue;
		f->node = s->node[i].id;
		add_problem(f, WARNING, remedy_for_member(s, &s->node[i]).text,
			    "%s is a corosync member, but is not active on the quorum disk",
			    status_node_name(s, s->node[i].id, name));
	}
}

static const char *loss_name(const struct status_snapshot *s, enum loss loss,
			     const struct outcome *o, char name[STATUS_NAME_LEN])
{
	if (o->node)
		return status_node_name(s, o->node, name);
	return loss == LOSS_DISK ? "the quorum disk" : "the network";
}

/* Report the failures that would leave no node quorate. */
static void find_risk(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char text[PROBLEM_LEN] = "", name[STATUS_NAME_LEN];

	for (int loss = 0; can_predict(s, f->now_ms) && loss < LOSS_PATH; loss++) {
		struct outcome o = outcome_of(s, (enum loss)loss);

		if (o.possible && !o.quorate)
			qd_text_add(text, sizeof(text), "%s%s", text[0] ? " or " : "",
				    loss_name(s, (enum loss)loss, &o, name));
	}
	if (text[0])
		add_problem(f, WARNING, votes_remedy(f).text,
			    "the cluster would lose quorum if %s failed now", text);
}

/* Report the first failure that would leave the cluster quorate but without its services. */
static void find_no_recovery(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char reason[PROBLEM_LEN] = "", name[STATUS_NAME_LEN];

	for (int loss = 0; can_predict(s, f->now_ms) && loss < LOSS_PATH; loss++) {
		const struct outcome o = outcome_of(s, (enum loss)loss);

		/* Maintenance mode has been reported as a suspension of fencing. */
		if (harm_of(&o) != HARM_NO_RECOVERY || o.obstacle.kind == OBSTACLE_MAINTENANCE)
			continue;
		if (o.obstacle.kind == OBSTACLE_NO_STORAGE)
			continue; /* this is the problem "unfencing" or "storage-access" */
		add_obstacle(reason, sizeof(reason), s, o.obstacle);
		add_problem(f, WARNING, remedy_for_obstacle(s, o.obstacle).text,
			    "the services would not recover from the loss of %s, because %s",
			    loss_name(s, (enum loss)loss, &o, name), reason);
		return;
	}
}

/* Report a missing vote, unless it is expected or another problem already explains it. */
static void find_vote(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	bool masters_alone = s->master_wins && s->master && s->master != s->node_id;

	if (!s->corosync.connected || s->starting.awaited)
		return;

	/* A failing disk explains a missing vote, except in outage mode, which does not need the
	 * disk. */
	if (s->failing.error && !s->outage.active)
		return;

	/* Without the disk, a pair neither needs nor casts the vote while both nodes run. */
	if (s->outage.active && s->node_count == 2 && quorate(s) && !s->outage.stopped)
		return;

	/* With master_wins, only the master casts the vote. */
	if (masters_alone)
		return;
	if (status_vote_expired(s, f->now_ms))
		add_problem(f, WARNING, remedy_for_vote_reason(s),
			    "this node's quorum disk vote has expired: %s", s->vote_reason);
	else if (s->vote == QD_VOTE_WITHDRAWN)
		add_problem(f, WARNING, remedy_for_vote_reason(s),
			    "this node is not casting the quorum disk vote: %s", s->vote_reason);
}

static void find_heuristics(struct problem_search *f)
{
	for (uint32_t i = 0; i < f->s->heuristic_count && i < QD_HEURISTICS_MAX; i++) {
		if (!f->s->heuristic[i].up || f->s->heuristic[i].misses > f->s->heuristic[i].tko)
			add_problem(f, WARNING, "run the command manually to see why it fails",
				    "a heuristic is failing on this node: %.120s",
				    f->s->heuristic[i].program);
	}
}

static void find_unfit_host(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	const qd_mask nodes = serving(s) & unfit(s);
	char names[PROBLEM_LEN] = "";

	if (!nodes || disk_unavailable(s, f->now_ms))
		return;
	add_nodes(names, sizeof(names), s, nodes);
	add_problem(
		f, WARNING,
		service_hosts(s, running(s) & ~unfit(s))
			? "if they do not move to a fit node, configure ocf_qdisk_health(7) for them"
			: "repair what the heuristics test; no fit node can take over",
		"services are running on %s, whose heuristic score is insufficient", names);
}

static void find_restart(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;
	char names[PROBLEM_LEN] = "enough nodes to keep quorum without the quorum disk";

	if (s->restart[0] && s->restart_awaits) {
		names[0] = '\0';
		add_nodes(names, sizeof(names), s, s->restart_awaits);
	}
	if (s->restart_required)
		add_problem(
			f, WARNING,
			"run 'systemctl restart qdiskd' while all nodes are running and have the "
			"disk; if the watchdog has nowayout set, reboot this node instead",
			"restart required to apply %s", s->restart);
	else if (s->restart[0])
		add_problem(
			f, WARNING,
			s->restart_awaits
				? "copy the configuration there, and run 'qdisk-tool reload' there"
				: votes_remedy(f).text,
			"a configuration change (%.60s) is waiting for %s", s->restart, names);
}

static void find_rejection(struct problem_search *f)
{
	if (f->s->reject_reason[0])
		add_problem(
			f, WARNING,
			"fix the errors that 'qdisk-tool check' reports, then run 'qdisk-tool reload'",
			"qdiskd rejected the new configuration and kept the old one: %.190s%s",
			f->s->reject_reason, strlen(f->s->reject_reason) > 190 ? "[...]" : "");
}

static void find_differences(struct problem_search *f)
{
	if (f->s->differs[0])
		add_problem(f, WARNING,
			    "copy the same configuration to all nodes, then run "
			    "'qdisk-tool reload' on each",
			    "the nodes are using different settings: %s", f->s->differs);
}

static void find_next_start(struct problem_search *f)
{
	/* find_disk_fails() reports the problem of a daemon that was started without the disk. */
	if (f->s->startup_problem[0] && f->s->failing.error != DEVICE_NOT_OPENED)
		add_problem(f, WARNING, "fix this before you restart qdiskd or reboot this node",
			    "qdiskd would not start again on this node: %s", f->s->startup_problem);
}

/* Return what happens to a node when the timeout expires. */
static const char *timeout_effect(const struct status_snapshot *s, enum status_timeout timeout)
{
	if (timeout == STATUS_TIMEOUT_SELF_FENCE)
		return "reset itself";
	if (s->fences)
		return "be fenced";
	return s->self_fences && timeout == STATUS_TIMEOUT_PATH
		       ? "be evicted, and then reset itself,"
		       : "be evicted";
}

/* A node without the disk does not know what its peers will decide, so it says "may" about itself. */
static void find_timeout(struct problem_search *f)
{
	static const struct {
		const char *name, *cause;
	} timeouts[] = {
		[STATUS_TIMEOUT_PATH] = { "path_timeout", "it has lost the quorum disk" },
		[STATUS_TIMEOUT_DAEMON] = { "vote_lifetime",
					    "its qdiskd has stopped without a shutdown, or hangs" },
		[STATUS_TIMEOUT_WINDOW] = { "the maintenance window", "it has failed" },
		[STATUS_TIMEOUT_SELF_FENCE] = { "vote_lifetime or sooner",
						"it has lost the quorum disk and no other node confirms that it may keep running" },
	};
	const struct status_snapshot *s = f->s;
	char name[STATUS_NAME_LEN];

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const enum status_timeout t = s->node[i].timeout;
		const bool postponed = s->maintenance_s &&
				       (t == STATUS_TIMEOUT_PATH || t == STATUS_TIMEOUT_DAEMON);

		if (t == STATUS_TIMEOUT_NONE)
			continue;
		f->node = s->node[i].id;
		add_problem(f, CRITICAL, remedy_for_timeout(s, &s->node[i]).text,
			    "%s %s %s after %s%s, because %s", status_node_name(s, f->node, name),
			    f->node == s->node_id ? "may" : "will", timeout_effect(s, t),
			    timeouts[t].name,
			    postponed ? ", but not during the maintenance window" : "",
			    timeouts[t].cause);
	}
}

/* Return true if only the survivor lease keeps this node quorate, and outage mode will not follow. */
static bool lives_on_lease(const struct status_snapshot *s, uint64_t now_ms)
{
	if (!quorate(s) || s->lease_until_ms <= now_ms)
		return false;
	return members_need_disk(s) && (s->failing.error || io_hangs(s, now_ms));
}

static void find_lease(struct problem_search *f)
{
	if (lives_on_lease(f->s, f->now_ms))
		add_problem(f, CRITICAL, "restore access to the quorum disk now",
			    "this node cannot access the quorum disk, and loses quorum when its "
			    "survivor lease ends, at most %u s after its last heartbeat",
			    QD_LEASE_MS / 1000);
}

static void find_links(struct problem_search *f)
{
	char links[PROBLEM_LEN] = "";

	for (unsigned link = 0; link < QD_LINKS_MAX; link++) {
		if (!f->s->link_down[link])
			continue;
		qd_text_add(links, sizeof(links), "%slink %u to ", links[0] ? "; " : "", link);
		add_nodes(links, sizeof(links), f->s, f->s->link_down[link]);
	}
	if (links[0])
		add_problem(
			f, WARNING,
			"run 'corosync-cfgtool -n' to see its addresses, and check that network",
			"a corosync link is down: %s", links);
}

static void find_unknown_links(struct problem_search *f)
{
	if (f->s->links_unknown && f->s->corosync.connected)
		add_problem(
			f, WARNING, "run 'corosync-cfgtool -n' to see the links",
			"the state of corosync's links is unknown, because qdiskd's query has failed");
}

static void find_stall(struct problem_search *f)
{
	if (f->s->traffic_stalled && f->s->corosync.connected)
		add_problem(
			f, WARNING,
			"run this command again in a few seconds; corosync either recovers "
			"or forms a new membership",
			"corosync's traffic has stalled, so a node or the network may have just failed");
}

static void find_strays(struct problem_search *f)
{
	const struct status_snapshot *s = f->s;

	if (s->strays)
		add_problem(
			f, WARNING,
			"if that node was removed, run 'systemctl disable --now qdiskd corosync' "
			"on it; if it was added, copy its corosync.conf to this node",
			"node ID %u (%.60s) is writing to the quorum disk, but is not in this "
			"node's corosync.conf, so qdiskd may refuse to start here",
			qd_lowest(s->strays), s->stray_name[0] ? s->stray_name : "name unknown");
}

static void find_check_error(struct problem_search *f)
{
	if (f->s->check_error[0])
		add_problem(f, WARNING, "run 'qdisk-tool check' to see the remedy",
			    "the configuration check has found an error: %s", f->s->check_error);
}

const struct problem_type problem_types[] = {
	/* This comes first, because check_qdisk describes only the first problem. */
	{ "timeout", .find = find_timeout, .logged = true, .log_after_s = 1 },
	{ "lease", .find = find_lease },
	{ "two-node", .find = find_two_node },
	{ "device-disabled", .find = find_disabled_device },
	{ "corosync", .find = find_corosync },
	/* This waits for a node that boots a moment later. */
	{ "startup-wait", .find = find_startup_wait, .logged = true, .log_after_s = 5 },
	{ "quorum", .find = find_quorum },
	{ "traffic-stalled", .find = find_stall },
	{ "unsafe-freeze", .find = find_unsafe_freeze, .logged = true },
	{ "unfencing", .find = find_unfencing },
	{ "storage-access", .find = find_storage_access, .logged = true,
	  .begin_event = "fence-device-down", .end_event = "fence-device-up" },
	{ "fencing", .find = find_fencing },
	{ "fence-device", .find = find_fence_device, .logged = true,
	  .begin_event = "fence-device-down", .end_event = "fence-device-up" },
	{ "fencing-suspended", .find = find_suspension, .logged = true,
	  .begin_event = "fencing-suspended", .end_event = "fencing-resumed" },
	{ "pacemaker", .find = find_pacemaker },
	{ "outage-mode", .find = find_outage },
	/* These two wait longer than a path failover takes. */
	{ "disk-fails", .find = find_disk_fails, .logged = true, .log_after_s = 60 },
	{ "disk-hangs", .find = find_disk_hangs, .logged = true, .log_after_s = 60 },
	{ "disk-slow", .find = find_disk_slow },
	{ "path-lost", .find = find_paths, .logged = true },
	{ "link-down", .find = find_links, .logged = true },
	{ "links-unknown", .find = find_unknown_links },
	{ "unknown-node", .find = find_strays, .logged = true },
	{ "slot-unreadable", .find = find_unreadable_slots },
	/* This waits longer than a start of qdiskd takes. */
	{ "node-absent", .find = find_absent, .logged = true, .log_after_s = 30 },
	{ "next-failure", .find = find_risk },
	{ "no-recovery", .find = find_no_recovery },
	{ "vote", .find = find_vote },
	{ "unfit-node", .find = find_unfit_host },
	{ "heuristic", .find = find_heuristics },
	{ "restart", .find = find_restart },
	{ "config-rejected", .find = find_rejection },
	/* This waits longer than a reload on all nodes takes. */
	{ "differs", .find = find_differences, .logged = true, .log_after_s = 10 },
	{ "next-start", .find = find_next_start, .logged = true, .begin_event = "would-not-start",
	  .end_event = "would-start" },
	{ "check", .find = find_check_error, .logged = true },
	{ "shared-memory", .find = NULL },
	{ "old-program", .find = NULL },
	{ "old-configuration", .find = NULL },
	{ .name = NULL },
};

/* ---- The assessment ---- */

/* Append what the state of the disk may change about an outcome, although that is not certain. */
static void add_reservation(char *text, size_t size, const struct status_snapshot *s,
			    enum loss loss, const struct outcome *o)
{
	const qd_mask side = o->one_wins ? qd_bit(qd_lowest(o->quorate)) : o->quorate;

	if (loss == LOSS_DISK || loss == LOSS_PATH || o->waits)
		return;

	/* The vote for a new membership takes several reads and writes. */
	if (side && votes_of(s, side) < s->corosync.quorum &&
	    latency_p99_us(s) > 2000 * (uint64_t)s->timings.interval_ms)
		qd_text_add(text, size, "; the slow disk may interrupt quorum");
}

/* Write the member "then" of a prediction. */
static void put_result(struct out *o, const struct status_snapshot *s, enum loss loss,
		       const struct outcome *out)
{
	char text[2 * PROBLEM_LEN];

	if (loss == LOSS_PATH)
		path_text(s, out, text, sizeof(text));
	else
		outcome_text(s, out, text, sizeof(text));
	if (interrupts_services(s, loss, out))
		qd_text_add(text, sizeof(text), "; services %sinterrupted",
			    loss == LOSS_NETWORK ? "may be " : "");
	add_reservation(text, sizeof(text), s, loss, out);
	if (loss == LOSS_NETWORK && s->shared_interface[0])
		qd_text_add(
			text, sizeof(text), "; the quorum disk uses %s too%s", s->shared_interface,
			switch_stops_pair(s) ? ", so BOTH LOSE QUORUM if the switch fails" : "");
	put_text(o, "then", text, sizeof(text));
}

/* Write one entry of "if_lost", and return what that failure would do to the services. */
static enum harm put_loss(struct out *o, const struct status_snapshot *s, enum loss loss,
			  uint64_t now_ms)
{
	static const char *const names[LOSSES] = { "master", "node", "disk", "network", "path" };
	static const char *const things[LOSSES] = { "", "", "quorum disk", "network",
						    "one node's disk" };
	const bool known = can_predict(s, now_ms);
	struct outcome out = outcome_of(s, loss);
	const enum harm harm = known ? harm_of(&out) : HARM_UNKNOWN;
	char name[STATUS_NAME_LEN] = "", text[2 * PROBLEM_LEN] = "";

	put_open(o, NULL, '{');
	put_text(o, "loss", names[loss], STATUS_NAME_LEN);
	put_flag(o, "survives", harm < HARM_UNKNOWN);
	if (known && out.possible) {
		if (out.node)
			put_number(o, "node", out.node);
		(void)snprintf(text, sizeof(text), "%s%s",
			       out.node ? status_node_name(s, out.node, name) : things[loss],
			       out.node && out.node == s->master ? " (master)" : "");
		put_text(o, "what", text, sizeof(text));
		put_result(o, s, loss, &out);
	}
	put_close(o, '}');
	return harm;
}

/* Return true if the failure of a node would stop the services on the healthy nodes too. */
static bool node_failure_stops_all(const struct status_snapshot *s)
{
	return stops_without_quorum(s) && worst_node_failure(s, s->corosync.members).waits;
}

/* Return true if a member that still counts as running is more than halfway to its timeout. */
static bool member_falls_silent(const struct status_snapshot *s)
{
	const qd_mask peers = s->outage.active ? 0 : running(s) & ~qd_bit(s->node_id);

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (qd_has(peers, s->node[i].id) &&
		    s->node[i].missed > MAX(s->timings.tko / 2, STATUS_MISSED_MAX))
			return true;
	}
	return false;
}

/* Write "safe" and "verdict". `harm` is the worst that any single failure would do. */
static void put_verdict(struct out *o, const struct status_snapshot *s, uint64_t now_ms,
			enum harm harm)
{
	char text[PROBLEM_LEN] = "";
	bool safe = false;

	if (!quorate(s)) {
		qd_text_add(text, sizeof(text), "HAS NO QUORUM on this node.");
	} else if (lives_on_lease(s, now_ms)) {
		qd_text_add(text, sizeof(text),
			    "WILL LOSE QUORUM when this node's survivor lease ends.");
	} else if (!can_predict(s, now_ms)) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: this node cannot access the quorum disk.");
	} else if (harm > HARM_UNKNOWN || s->startup_problem[0] || s->strays || s->two_node ||
		   takeover_blocked(s)) {
		qd_text_add(text, sizeof(text), "would NOT survive the next failure.");
	} else if (freeze_is_unsafe(s)) {
		qd_text_add(text, sizeof(text), "is NOT PROTECTED: a service could run twice.");
	} else if (s->traffic_stalled) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a failure may be in progress.");
	} else if (s->unreadable_slots) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a slot on the quorum disk is corrupt.");
	} else if (s->storage.state == STATUS_STORAGE_UNKNOWN) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: access to the data disks cannot be checked.");
	} else if (service_unknown_reason(s)) {
		qd_text_add(text, sizeof(text), "cannot be assessed: %s.",
			    service_unknown_reason(s));
	} else if (s->suspension != STATUS_NOT_SUSPENDED) {
		qd_text_add(text, sizeof(text),
			    "is NOT PROTECTED: a failed node would not be fenced.");
	} else if (s->check_error[0]) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: 'qdisk-tool check' reports an error.");
	} else if (s->differs[0]) {
		/* The predictions apply this node's settings to all nodes. */
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: the nodes are using different settings.");
	} else if (election_runs(s)) {
		qd_text_add(text, sizeof(text), "cannot be assessed: a master is being elected.");
	} else if (member_falls_silent(s)) {
		qd_text_add(text, sizeof(text),
			    "cannot be assessed: a member is missing its heartbeats.");
	} else if (node_failure_stops_all(s)) {
		qd_text_add(text, sizeof(text), "would INTERRUPT ALL SERVICES if a node failed.");
	} else if (s->check_missing) {
		qd_text_add(text, sizeof(text), "cannot be assessed: %s.", s->check_missing);
	} else {
		/* Only Proxmox VE knows whether each guest would run again. */
		qd_text_add(text, sizeof(text), "would %s the next failure%s.",
			    s->has_guests ? "keep quorum after" : "survive",
			    switch_stops_pair(s) ? ", except that of the switch" : "");
		safe = true;
	}
	put_flag(o, "safe", safe);
	put_text(o, "verdict", text, PROBLEM_LEN);
}

/* The array "problems" that is being written. */
struct problem_array {
	struct out *o;
	unsigned count;
};

static void put_problem(const struct problem_search *f, enum problem_level level, const char *text,
			const char *remedy)
{
	struct problem_array *array = f->arg;

	/* Warnings are expected during a maintenance window, so they are suppressed. */
	if (array->count == STATUS_PROBLEMS_MAX || (level == WARNING && f->s->maintenance_s))
		return;
	array->count++;
	put_open(array->o, NULL, '{');
	put_text(array->o, "level", level == CRITICAL ? "critical" : "warning", PROBLEM_LEN);
	put_text(array->o, "name", f->type->name, PROBLEM_LEN);
	put_text(array->o, "text", text, PROBLEM_LEN);
	put_text(array->o, "remedy", remedy, PROBLEM_LEN);
	put_close(array->o, '}');
}

void put_health(struct out *o, const struct status_snapshot *s, uint64_t now_ms)
{
	struct problem_array array = { .o = o };
	enum harm worst = HARM_NONE;

	put_open(o, "if_lost", '[');
	for (int loss = 0; loss < LOSSES; loss++) {
		const enum harm harm = put_loss(o, s, (enum loss)loss, now_ms);

		worst = harm > worst ? harm : worst;
	}
	put_close(o, ']');
	put_verdict(o, s, now_ms, worst);
	put_open(o, "problems", '[');
	for (const struct problem_type *type = problem_types; type->name; type++) {
		if (type->find)
			type->find(&(struct problem_search){ type, s, now_ms, s->node_id,
							     put_problem, &array });
	}
	put_close(o, ']');
}
