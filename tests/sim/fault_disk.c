/* SPDX-License-Identifier: BSD-3-Clause */
/* Faults of the quorum disk and of the paths to it. */
#include "sim.h"

static void trace_node(struct sim_world *w, const struct sim_node *n, const char *text)
{
	sim_trace_add(w, n->id, text, 0, 0, 0);
}

/* ---- Slow, hung and failed paths ---- */

static void slow(struct sim_world *w, struct sim_node *n)
{
	trace_node(w, n, "its quorum disk gets slow");
	n->slow_per_mille = (uint32_t)sim_plan_random(w, 50, 900);
	n->slow_us = (uint32_t)sim_plan_random(w, w->interval_us / 3, 4 * w->interval_us);
	sim_fault_later(w, n, SIM_F_DISK_SLOW, sim_fault_duration(w) * 2);
}

static void slow_ends(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)w, (void)event;
	n->slow_per_mille = 0;
}

static void hang(struct sim_world *w, struct sim_node *n, uint64_t takes)
{
	sim_trace_add(w, n->id, "its quorum disk hangs for %llu ms", takes / 1000, 0, 0);
	if (n->hang_until < w->now + takes)
		n->hang_until = w->now + takes;
}

static void hangs(struct sim_world *w, struct sim_node *n)
{
	hang(w, n, sim_fault_duration(w));
}

static void hangs_for_all(struct sim_world *w, struct sim_node *n)
{
	uint64_t takes = sim_fault_duration(w);

	(void)n;
	for (uint32_t i = 0; i < sim_regular_count(w); i++)
		hang(w, &w->node[i], takes + sim_plan_random(w, 0, w->interval_us));
}

/* The disk hangs for all nodes, but recovers earlier for this one. */
static void one_left(struct sim_world *w, struct sim_node *n)
{
	uint64_t takes = sim_cycles(w, w->setup.timings.tko) + sim_fault_duration(w);

	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		uint64_t less = i == n->index ? sim_plan_random(w, 0, takes)
					      : sim_plan_random(w, 0, w->interval_us);

		hang(w, &w->node[i], takes - less);
	}
}

/* No I/O of this node completes until its machine is powered off. */
static void lost(struct sim_world *w, struct sim_node *n)
{
	if (!n->on)
		return;
	trace_node(w, n, "its quorum disk hangs for good");
	n->hang_until = SIM_NEVER;
}

static void errors(struct sim_world *w, struct sim_node *n)
{
	trace_node(w, n, "its quorum disk gives errors");
	n->error_per_mille = (uint32_t)sim_plan_random(w, 100, 1000);
	sim_fault_later(w, n, SIM_F_DISK_ERRORS, sim_fault_duration(w));
}

static void errors_end(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)w, (void)event;
	n->error_per_mille = 0;
}

/* The disk hangs or returns errors for one, some or all nodes, and recovers for all of them at
 * about the same time. */
static void dies(struct sim_world *w, struct sim_node *n)
{
	uint32_t of_ten =
		(uint32_t)sim_plan_random(w, 0, 1) ? 10 : (uint32_t)sim_plan_random(w, 0, 9);
	bool by_errors = sim_rng_chance(&w->plan, 500);
	uint64_t takes = sim_fault_duration(w);

	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		struct sim_node *m = &w->node[i];
		uint64_t until = takes + sim_plan_random(w, 0, w->interval_us);

		if (m != n && sim_plan_random(w, 0, 9) >= of_ten)
			continue;
		if (!by_errors) {
			hang(w, m, until);
			continue;
		}
		trace_node(w, m, "its quorum disk is dead");
		m->error_per_mille = 1000;
		sim_fault_later(w, m, SIM_F_DISK_ERRORS, until);
	}
}

/* The disk fails for all nodes, long enough for crashes and boots to happen meanwhile. It recovers
 * for all at once, or for each node at a different time. */
static void outage(struct sim_world *w, struct sim_node *n)
{
	uint64_t heartbeat_timeout = sim_cycles(w, w->setup.timings.tko),
		 takes = sim_plan_random(w, heartbeat_timeout / 2, 4 * heartbeat_timeout);
	uint64_t apart = sim_rng_chance(&w->plan, 300) ? w->interval_us : 10 * heartbeat_timeout;

	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		uint64_t until = takes + (i == n->index ? 0 : sim_plan_random(w, 0, apart));

		if (sim_rng_chance(&w->plan, 700)) {
			hang(w, &w->node[i], until);
			continue;
		}
		sim_trace_add(w, w->node[i].id, "its quorum disk is dead for %llu ms", until / 1000,
			      0, 0);
		w->node[i].error_per_mille = 1000;
		sim_fault_later(w, &w->node[i], SIM_F_DISK_ERRORS, until);
	}
}

/* The target loses power, or fails over to another controller without an outage. It may have
 * written some of the slots to the medium just before. */
static void cache_lost(struct sim_world *w, struct sim_node *n)
{
	const bool all = sim_rng_chance(&w->plan, 700);
	qd_mask slots = 0;

	for (uint32_t i = 0; i < sim_regular_count(w); i++) {
		if (all || sim_rng_chance(&w->plan, 500))
			slots |= qd_bit(w->node[i].id);
	}
	sim_cache_lose(w, slots);
	if (sim_rng_chance(&w->plan, 600))
		outage(w, n);
}

/* ---- Slots ---- */

static void reads_torn(struct sim_world *w, struct sim_node *n)
{
	trace_node(w, n, "its reads tear");
	n->torn_per_mille = (uint32_t)sim_plan_random(w, 50, 1000);
	sim_fault_later(w, n, SIM_F_READS_TORN, sim_fault_duration(w));
}

static void reads_torn_end(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)w, (void)event;
	n->torn_per_mille = 0;
}

static void slot_bad(struct sim_world *w, struct sim_node *n)
{
	sim_disk_set_unreadable(w, n->id, w->now);
	sim_fault_later(w, n, SIM_F_SLOT_BAD, sim_fault_duration(w));
}

static void slot_bad_ends(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)event;
	sim_disk_set_unreadable(w, n->id, 0);
}

void sim_disk_blind(struct sim_world *w, struct sim_node *n, uint32_t slot)
{
	sim_trace_add(w, n->id, "cannot read slot %llu", slot, 0, 0);
	/* An earlier period continues if the node has not read the slot in between. */
	if (!((n->blind | n->last_read_blind) >> slot & 1))
		n->blind_since[slot] = w->now;
	n->blind |= 1u << slot;
}

void sim_disk_unblind(struct sim_world *w, struct sim_node *n)
{
	if (n->blind)
		trace_node(w, n, "can read every slot again");
	n->was_blind = n->blind;
	n->blind_ended_at = w->now;
	n->blind = 0;
}

static void slot_blind(struct sim_world *w, struct sim_node *n)
{
	sim_disk_blind(w, n, w->node[sim_plan_random(w, 0, sim_regular_count(w) - 1)].id);
	sim_fault_later(w, n, SIM_F_SLOT_BLIND, sim_fault_duration(w));
}

static void slot_blind_ends(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)event;
	sim_disk_unblind(w, n);
}

/* ---- Writes from outside the cluster ---- */

static void random_bytes(struct sim_world *w, uint8_t *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++)
		bytes[i] = (uint8_t)sim_plan_random(w, 0, 255);
}

/* Build a block with valid checksums and with field values that no daemon would write. It neither
 * clears the voting mark nor advances the heartbeat. A writer that forges those could just as well
 * make itself master, and there is no guarantee against that. */
static bool absurd_block(struct sim_world *w, uint32_t slot, uint8_t *bytes)
{
	static const enum qd_node_state states[] = { QD_STATE_NONE, QD_STATE_INIT, QD_STATE_RUN,
						     QD_STATE_MASTER };
	struct qd_block b;

	if (!sim_disk_block(w, slot, &b) || b.state == QD_STATE_EVICTED || !b.has_ext)
		return false;
	if (sim_rng_chance(&w->plan, 500)) {
		b.incarnation = sim_rng_next(&w->plan) | 1;
		b.state = states[sim_plan_random(w, 0, 3)];
	}
	b.wall_s = sim_rng_next(&w->plan);
	b.score = b.score_max = UINT16_MAX;
	b.message = (enum qd_message)sim_plan_random(w, 0, 3);
	b.sequence = (uint16_t)sim_plan_random(w, 0, UINT16_MAX);
	b.argument = (uint32_t)sim_plan_random(w, 0, UINT32_MAX);
	b.online = b.quorate_set = UINT64_MAX;
	b.ext.interval_ms = b.ext.tko = (uint32_t)sim_plan_random(w, 0, 1) * UINT32_MAX;
	b.ext.ring = (struct qd_ring_id){ UINT32_MAX, UINT64_MAX };
	b.ext.members = UINT64_MAX;
	b.ext.flags = QD_EXT_VOTING |
		      (sim_rng_chance(&w->plan, 500) ? QD_EXT_LEAVING | QD_EXT_HELD_BACK : 0u);
	b.ext.view = 0;
	b.ext.successor = (uint32_t)sim_plan_random(w, 0, QD_NODE_MAX);
	b.ext.notices = UINT64_MAX;
	qd_block_encode(&b, bytes, SIM_SECTOR);
	w->check.forged |= qd_bit(slot);
	return true;
}

void sim_disk_overwrite_extension(struct sim_world *w, struct sim_node *n)
{
	uint8_t *bytes = sim_disk_slot(w, n->disk, n->id);

	trace_node(w, n, "a stranger writes random bytes behind its payload");
	random_bytes(w, bytes + QD_STATUS_EXT_OFFSET, SIM_SECTOR - QD_STATUS_EXT_OFFSET);
	n->extension_lost_at = w->now;
}

static void slot_overwritten(struct sim_world *w, struct sim_node *n)
{
	uint8_t *bytes = sim_disk_slot(w, n->disk, n->id);
	uint32_t other = w->node[sim_plan_random(w, 0, sim_regular_count(w) - 1)].id;

	switch (sim_plan_random(w, 0, 4)) {
	case 0:
		trace_node(w, n, "a stranger writes random bytes into its slot");
		random_bytes(w, bytes, SIM_SECTOR);
		break;
	case 1:
		trace_node(w, n, "a stranger wipes its slot");
		memset(bytes, 0, SIM_SECTOR);
		break;
	case 2:
		sim_trace_add(w, n->id, "a stranger copies slot %llu into its slot", other, 0, 0);
		memmove(bytes, sim_disk_slot(w, n->disk, other), SIM_SECTOR);
		break;
	case 3:
		sim_disk_overwrite_extension(w, n);
		break;
	default:
		if (absurd_block(w, n->id, bytes))
			trace_node(w, n, "a stranger writes an absurd block into its slot");
		break;
	}
	sim_last_quorate_forget(w);
	/* Most nodes have not read the last heartbeat. */
	w->storage.completed[n->id] = w->storage.completed_before[n->id];
}

/* ---- Labels ---- */

/* Reformatting destroys the voting marks, so no node knows that it must wait for the peers that
 * currently depend on the disk's vote. Excuse those peers, and those that keep relying on a flag for outage mode. doc/proof.txt documents this. */
static void marks_are_lost(struct sim_world *w)
{
	sim_last_quorate_forget(w);
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_corosync *co = &w->node[i].co;

		if ((co->up && co->reported_quorate &&
		     (uint32_t)__builtin_popcountll(co->reported_view) < w->quorum) ||
		    w->node[i].count.quorum < w->quorum)
			w->node[i].excused |= EXCEPTION(other_disk, true);
		w->node[i].outage_flag_is_lost = w->node[i].running && !w->node[i].is_cman;
	}
}

/* Run mkqdisk --force while daemons are running. Either only the label changes and is restored
 * later, or the whole disk is reformatted for good. */
static void relabelled(struct sim_world *w, struct sim_node *n)
{
	bool wipe = sim_rng_chance(&w->plan, 500);

	if (w->relabelled)
		return;
	sim_trace_add(w, 0,
		      wipe ? "the quorum disk is initialized again"
			   : "the quorum disk gets another label",
		      0, 0, 0);
	w->relabelled = true;
	sim_disk_format(w, 0, 1, wipe);
	if (wipe)
		marks_are_lost(w);
	else
		sim_fault_later(w, n, SIM_F_RELABELLED, sim_fault_duration(w));
}

static void relabelled_ends(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)n, (void)event;
	sim_trace_add(w, 0, "the quorum disk has its label again", 0, 0, 0);
	sim_disk_format(w, 0, 0, /* wipe */ false);
	w->relabelled = false;
}

static void wrong_disk(struct sim_world *w, struct sim_node *n)
{
	trace_node(w, n, "its path leads to another quorum disk");
	n->wrong_disk = true;
	n->wrong_disk_since = w->now;
	sim_fault_later(w, n, SIM_F_WRONG_DISK, sim_fault_duration(w));
}

static void wrong_disk_ends(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	(void)w, (void)event;
	n->wrong_disk = false;
}

const struct sim_fault_row sim_disk_faults[SIM_F_COUNT] = {
	[SIM_F_DISK_SLOW] = { "slow disk", slow, slow_ends },
	[SIM_F_DISK_HANGS] = { "hung disk", hangs, NULL },
	[SIM_F_DISK_ERRORS] = { "disk errors", errors, errors_end },
	[SIM_F_DISK_HANGS_ALL] = { "disk hung for all", hangs_for_all, NULL },
	[SIM_F_DISK_LOST] = { "disk hung for good", lost, NULL },
	[SIM_F_DISK_DIES] = { "dead disk", dies, NULL },
	[SIM_F_DISK_ONE_LEFT] = { "disk hung for all but one", one_left, NULL },
	[SIM_F_READS_TORN] = { "torn reads", reads_torn, reads_torn_end },
	[SIM_F_SLOT_BAD] = { "unreadable slot", slot_bad, slot_bad_ends },
	[SIM_F_SLOT_BLIND] = { "slot unreadable for one", slot_blind, slot_blind_ends },
	[SIM_F_SLOT_OVERWRITTEN] = { "slot overwritten", slot_overwritten, NULL },
	[SIM_F_RELABELLED] = { "relabeled disk", relabelled, relabelled_ends },
	[SIM_F_WRONG_DISK] = { "path to another disk", wrong_disk, wrong_disk_ends },
	[SIM_F_OUTAGE] = { "outage", outage, NULL },
	[SIM_F_CACHE_LOST] = { "write cache lost", cache_lost, NULL },
};
