/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the checker and the shrinker. Each checker scenario violates one property, through a defect
 * or by manipulating state, and expects the checker to report it. */
#include <stdlib.h>

#include "../sim.h"

static void reported_with_defects(struct sim_world *w, uint32_t defects, uint32_t defect_node,
				  const char *name)
{
	sim_stage(w, sim_stage_setup(3));
	w->setup.defects = defects;
	w->setup.defect_node = defect_node;
	sim_stage_networks(w, "abb");
	sim_stage_pass(w, 60000);
	sim_expect_violation(w, name);
}

/* This causes a real split brain, through the models of membership and polling. */
SCENARIO(checker_reports_split_brain_when_votes_ignore_the_master)
{
	reported_with_defects(w, SIM_DEFECT_VOTE, 0, "no-split-brain");
}

SCENARIO(checker_reports_split_brain_for_two_quorate_views)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[0].co.reported_view = 1;
	w->node[1].co.reported_view = w->node[2].co.reported_view = 6;
	sim_check_event(w);
	sim_expect_violation(w, "no-split-brain");
}

SCENARIO(checker_reports_two_voting_masters)
{
	sim_stage(w, sim_stage_setup(4));
	sim_stage_networks(w, "aabb");
	sim_stage_pass(w, 50000);
	EXPECT(true, "");
	for (uint32_t i = 0; i < 4; i++) {
		w->node[i].co.cast = w->node[i].co.last_poll_cast = true;
		w->node[i].co.cast_ring = w->node[i].co.ring;
	}
	sim_check_event(w);
	EXPECT(true, "");
	w->node[2].d.engine.state.role = QD_STATE_MASTER;
	sim_check_event(w);
	sim_expect_violation(w, "single-voting-master");
}

/* The nodes of a separated pair fence each other. Node 2 has noticed the separation late, has not yet
 * noticed it, or has missed it. */
enum separation { NOTICED_LATE, NOT_NOTICED, MISSED };

static void commands_cross(struct sim_world *w, enum separation separation, bool without_disk)
{
	struct sim_node *a = &w->node[0], *b = &w->node[1];

	sim_stage(w, sim_stage_default_times(2));
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 10000);
	EXPECT(a->alone_at && b->alone_at, "the pair is not separated");
	a->d.engine.state.self.heartbeat_lapsed = without_disk;
	if (separation == NOTICED_LATE) {
		b->alone_at = w->now;
	} else if (separation == NOT_NOTICED) {
		b->co.members = b->d.params.nodes;
		b->co.ring_at = 1;
	} else {
		b->joined = qd_bit(b->id);
	}
	sim_check_fence_command(w, a, b, w->now, w->now + 1000000);
	sim_check_fence_command(w, b, a, w->now, w->now + 1000000);
}

SCENARIO(checker_reports_mutual_fencing_unless_a_race_explains_it)
{
	for (enum separation separation = NOTICED_LATE; separation <= MISSED; separation++) {
		commands_cross(w, separation, /* without_disk */ false);
		sim_expect_violation(w, "no-mutual-fencing");
		commands_cross(w, separation, /* without_disk */ true);
		if (separation == NOT_NOTICED)
			sim_expect_violation(w, "no-mutual-fencing");
		else
			EXPECT(true, "");
	}
}

SCENARIO(checker_reports_write_to_slot_of_another_node)
{
	reported_with_defects(w, SIM_DEFECT_SLOT, 0, "slot-ownership");
}
SCENARIO(checker_reports_encoding_error_for_flipped_bit)
{
	reported_with_defects(w, SIM_DEFECT_BYTES, 0, "encoding-round-trip");
}

SCENARIO(checker_reports_vote_after_eviction)
{
	sim_stage(w, sim_stage_setup(3));
	w->check.evicted[2].count = 1;
	w->check.evicted[2].incarnation[0] = w->node[1].d.engine.state.self.incarnation;
	sim_stage_pass(w, 2000);
	sim_expect_violation(w, "no-vote-after-eviction");
}

SCENARIO(checker_reports_second_write_in_flight)
{
	reported_with_defects(w, SIM_DEFECT_TWICE, 0, "bounded-work");
}
SCENARIO(checker_reports_early_eviction_of_node_that_writes_heartbeats)
{
	reported_with_defects(w, SIM_DEFECT_STALE, 2, "no-early-eviction");
}

SCENARIO(checker_reports_watchdog_pet_after_withdraw_timeout)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].hang_until = w->now + sim_cycles(w, 20);
	sim_stage_pass(w, 7500);
	EXPECT(true, "");
	sim_check_pet(w, &w->node[1]);
	sim_expect_violation(w, "withdraw_timeout");
}

SCENARIO(checker_reports_late_initial_election)
{
	struct sim_setup s = sim_stage_setup(3);

	s.kind = SIM_CALM;
	sim_stage_empty(w, s);
	for (uint32_t i = 0; i < 3; i++)
		sim_boot(w, &w->node[i]);
	sim_stage_pass(w, 5500); /* let the daemons start, which needs a working disk */
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].hang_until = sim_cycles(w, 60);
	sim_stage_pass(w, 40000);
	sim_expect_violation(w, "initial-election");
}

SCENARIO(checker_reports_late_re_election)
{
	sim_stage(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].hang_until = w->now + sim_cycles(w, 30);
	sim_power_off(w, &w->node[0], "dies");
	w->goal.master_by = w->now + sim_cycles(w, 15);
	w->goal.master_name = "re-election";
	sim_push(w, w->goal.master_by, SIM_EV_CHECK_GOALS, 0, 1, 0);
	sim_stage_pass(w, 40000);
	sim_expect_violation(w, "re-election");
}

/* Two of three nodes die while the disk of the third hangs, so it cannot take over. */
static void violate_quorum_goal(struct sim_world *w, const char *name)
{
	sim_stage(w, sim_stage_setup(3));
	w->goal.quorate = 4;
	w->goal.quorate_from = w->now + sim_cycles(w, 15);
	w->goal.quorate_name = name;
	w->node[2].hang_until = w->now + sim_cycles(w, 200);
	sim_power_off(w, &w->node[0], "dies");
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_pass(w, 100000);
	sim_expect_violation(w, name);
}

SCENARIO(checker_reports_survivor_without_quorum)
{
	violate_quorum_goal(w, "survivor-quorum");
}
SCENARIO(checker_reports_quorum_lost_during_failover)
{
	violate_quorum_goal(w, "quorum-across-failover");
}

SCENARIO(checker_reports_nondeterministic_replay)
{
	struct sim_setup s;

	sim_setup_draw(&s, 7, SIM_CALM, 3, 0);
	s.defects = SIM_DEFECT_RANDOM;
	(void)sim_seed_run(w, &s, /* twice */ true);
	sim_expect_violation(w, "deterministic-replay");
}

/* ---- Shrinking and reproducing a violation ---- */

#define FAULTS_BEFORE 4u /* minimum number of faults before shrinking */
#define WORDS_MAX     40u

/* Starting at seed o->first, find a run with many faults that violates this property. */
static bool find_broken(struct sim_world *w, struct sim_options *o, const char *name)
{
	struct sim_setup s;

	for (o->last = o->first + 200; o->first < o->last; o->first++) {
		sim_options_setup(o, o->first, &s);
		if (!sim_seed_run(w, &s, /* twice */ false) && w->fault_count >= FAULTS_BEFORE &&
		    strcmp(w->check.name, name) == 0)
			return true;
	}
	return false;
}

/* Run a command line. Returns false if it cannot be parsed. */
static bool run_command(struct sim_world *w, char *command)
{
	char *word[WORDS_MAX] = { NULL };
	struct sim_options o;
	struct sim_setup s;
	int count = 0;
	char *rest;

	for (char *next = strtok_r(command, " ", &rest); next; next = strtok_r(NULL, " ", &rest)) {
		assert(count < (int)WORDS_MAX);
		word[count++] = next;
	}
	if (!sim_options_parse(count, word, &o))
		return false;
	sim_options_setup(&o, o.first, &s);
	(void)sim_seed_run(w, &s, o.twice);
	return true;
}

static const char too_many[] = "too many faults are left";

/* Shrink a failing run to at most `most` faults, and reproduce it from the printed command. Returns
 * NULL on success, or the reason for the failure. */
static const char *shrink(struct sim_world *w, struct sim_options o, const char *name,
			  uint32_t most)
{
	char *command = NULL;
	uint64_t hash;
	size_t size;
	FILE *to;
	bool good;

	if (!find_broken(w, &o, name))
		return "the defect breaks nothing";
	(void)sim_shrink(w, &o);
	sim_expect_violation(w, name);
	if (w->fault_count > most)
		return too_many;
	hash = w->trace.hash;
	to = open_memstream(&command, &size);
	assert(to);
	fprintf(to, "sim ");
	sim_options_put(to, &o);
	good = fclose(to) == 0 && run_command(w, command);
	free(command);
	if (!good)
		return "the printed command is not understood";
	sim_expect_violation(w, name);
	return w->trace.hash == hash ? NULL : "the printed command gives another run";
}

SCENARIO(violations_with_many_faults_usually_shrink_to_two_and_reproduce)
{
	struct sim_options o = {
		.kind = SIM_CHAOS, .timing = -1, .nodes = 2, .defects = SIM_DEFECT_VOTE
	};
	unsigned stubborn = 0;

	/* Try several plans. If some faults matter only in combination, the shrinker cannot remove
	 * them one at a time, so one result in ten may keep more than two. */
	for (o.first = 1; o.first < 2000; o.first += 200) {
		const char *reason = shrink(w, o, "no-split-brain", 2);

		if (reason && (reason != too_many || stubborn++))
			sim_scenario_fail(reason);
	}
}

SCENARIO(violation_that_needs_no_fault_shrinks_to_none_and_reproduces)
{
	const struct sim_options o = { .kind = SIM_CHAOS,
				       .timing = -1,
				       .nodes = 4,
				       .first = 1,
				       .defects = SIM_DEFECT_STALE,
				       .defect_node = 2 };
	const char *reason = shrink(w, o, "initial-election", 0);

	if (reason || w->setup.nodes != 2)
		sim_scenario_fail(reason ? reason : "more than two nodes are left");
}
