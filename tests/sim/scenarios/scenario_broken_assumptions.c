/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios that break an assumption of doc/proof.txt. Two partitions then become quorate, and
 * qdiskd cannot prevent that. The checker must recognize the broken assumption and report nothing,
 * so that every failing seed means a defect. */
#include "../sim.h"

#define LATENCY_STEP_US 20u /* shorter than any I/O or message */

/* ---- votequorum-semantics: changes of the votes ---- */

/* Split three nodes so that node 1 keeps quorum alone, because only its score is sufficient. */
static void majority_loses_split(struct sim_world *w)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.heuristics = true;
	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	w->node[1].score = w->node[2].score = 0;
	sim_stage_networks(w, "abb");
	sim_stage_wait(w, 10000);
}

/* The quorum disk is removed in the partition that has lost a split. Node 2 cannot advertise its
 * smaller quorum, and node 3 makes the partition quorate at the moment when it is reconfigured. */
SCENARIO(checker_excuses_partition_that_is_quorate_before_its_quorum_can_be_read)
{
	majority_loses_split(w);
	w->node[1].hang_until = SIM_NEVER;
	sim_stage_wait(w, 1000);
	sim_votes_reload(w, &w->node[1], 7, /* device */ 0);
	sim_stage_wait(w, 1000);
	sim_votes_reload(w, &w->node[2], 7, /* device */ 0);
	sim_check_event(w);
	EXPECT(sim_all_quorate(w, 7), "the two partitions are not both quorate");
	sim_stage_wait(w, 1000);
	EXPECT(!sim_all_quorate(w, 1), "node 1 stays quorate although it can read the new quorum");
}

/* The exemption above does not apply if a member had the time to advertise the smaller quorum. Here
 * the other partition ignores it, because its daemon is paused. */
SCENARIO(checker_reports_split_brain_if_smaller_quorum_could_be_read)
{
	majority_loses_split(w);
	sim_daemon_pause(w, &w->node[0]);
	sim_votes_reload(w, &w->node[1], 7, /* device */ 0);
	sim_stage_wait(w, 1000);
	EXPECT(true, "");
	sim_votes_reload(w, &w->node[2], 7, /* device */ 0);
	sim_check_event(w);
	sim_expect_violation(w, "no-split-brain");
}

/* No assumption is broken here. Nodes 1 and 2 remove the quorum disk while the corosync of node 3 is
 * stalled. They keep the old quorum for as long as node 3 is a member, so their shutdown records
 * must advertise the new one in advance. */
SCENARIO(node_whose_corosync_stalls_during_disk_removal_stays_inquorate)
{
	sim_stage(w, sim_stage_default_times(3));
	sim_corosync_freeze(w, &w->node[2]);
	sim_stage_wait(w, 100);
	sim_votes_reload(w, &w->node[0], 7, /* device */ 0);
	sim_votes_reload(w, &w->node[1], 7, /* device */ 0);
	sim_stage_wait(w, 2800);
	sim_stage_networks(w, "aab");
	sim_corosync_resume(w, &w->node[2]);
	sim_stage_wait(w, 60000);
	EXPECT(sim_all_quorate(w, 3), "nodes 1 and 2 are not quorate");
	EXPECT(!sim_all_quorate(w, 4), "node 3 is quorate");
}

/* ---- stalled-node-is-fenced ---- */

/* The network splits while a cast of node 3 is in flight, and its daemon dies before the next
 * membership. Corosync delivers the cast there, and no daemon is left to kill corosync. */
SCENARIO(checker_excuses_cast_that_is_delivered_after_its_daemon_has_died)
{
	struct sim_setup s = sim_stage_default_times(3);
	struct sim_node *n = &w->node[2];

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	sim_daemon_stop(w, n);
	sim_stage_wait(w, 2000);
	sim_daemon_start(w, n);
	AWAIT(n->co.cast, LATENCY_STEP_US);
	sim_stage_networks(w, "aab");
	sim_stage_wait(w, 5000);
	sim_daemon_kill(w, n);
	sim_stage_wait(w, 10000);
	EXPECT(sim_all_quorate(w, 7), "the two partitions are not both quorate");
}

/* ---- truthful-fence-agent ---- */

/* Start a pair that may enter outage mode and whose fence agents always report a false success, and
 * split its network. Node 1 is master. */
static void split_pair_with_false_fencing(struct sim_world *w)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.outage_mode = true;
	s.fence_false_success_per_mille = 1000;
	s.fence_min_ms = s.fence_max_ms = 2000;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 10000);
}

/* Node 1 loses the disk and its quorum. Node 2 fences it and loses the disk too. After the false
 * success, node 2 considers its peer stopped. Node 1 then regains the disk. */
SCENARIO(checker_excuses_outage_mode_that_rests_on_false_fencing)
{
	split_pair_with_false_fencing(w);
	w->node[0].error_per_mille = 1000;
	AWAIT(w->node[1].fencing[1].in_progress, 1000);
	w->node[1].error_per_mille = 1000;
	AWAIT(sim_all_quorate(w, 2), 1000);
	w->node[0].error_per_mille = 0;
	AWAIT(sim_all_quorate(w, 3), 1000);
	sim_stage_wait(w, 5000);
	EXPECT(true, "");
}

/* Node 2 loses the disk and survives its fencing. It enters outage mode when the daemon of node 1
 * shuts down. The next daemon of node 1 reads that node 2 was fenced, and does not wait for it. */
SCENARIO(checker_excuses_outage_mode_of_a_node_that_survived_its_fencing)
{
	split_pair_with_false_fencing(w);
	w->node[1].error_per_mille = 1000;
	AWAIT(w->node[1].undead, 1000);
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 2000);
	sim_daemon_stop(w, &w->node[0]);
	sim_stage_wait(w, 2000);
	sim_daemon_start(w, &w->node[0]);
	sim_stage_wait(w, 100);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 30000);
	EXPECT(true, "");
}

/* The quorum device has one vote of four, so the master casts the vote alone without being quorate.
 * It is paused, survives its fencing, and is replaced while its corosync still counts the vote. */
SCENARIO(checker_excuses_inquorate_master_that_survived_its_fencing)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.few_votes = true;
	s.fence_false_success_per_mille = 1000;
	sim_stage(w, s);

	/* With a slow read the master finds both peers alone, and does not step down for them. */
	w->node[0].latency = 100000;
	sim_stage_networks(w, "abc");
	sim_stage_wait(w, 10000);
	sim_freeze(w, &w->node[0]);
	sim_stage_networks(w, "abb");
	AWAIT(sim_all_quorate(w, 6), 1000);
	EXPECT(w->node[0].undead && w->node[0].co.cast, "the old master has no vote");
}

/* The master loses the disk and survives its fencing. Its vote ends but its mark stays, so it may
 * still have a grant and cast the vote again beside node 2, which ignores that mark. */
SCENARIO(checker_excuses_mark_that_survives_false_fencing)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *victim = &w->node[0];

	s.fence_false_success_per_mille = 1000;
	s.fence_min_ms = s.fence_max_ms = 2000;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	victim->hang_until = SIM_NEVER;
	sim_stage_networks(w, "ab");
	AWAIT(victim->undead, 1000);
	AWAIT(!victim->co.cast && !victim->co.reported_quorate, 1000);
	sim_check_event(w);
	EXPECT(w->node[0].excused, "the exemption has ended although the node has kept its mark");
}

/* ---- One disk, and one writer for each slot ---- */

/* Wait until both nodes of a split pair are quorate, and expect that only this exception covers that. */
static void expect_split_brain(struct sim_world *w, sim_exceptions exception)
{
	AWAIT(sim_all_quorate(w, 3), 1000);
	w->setup.refused = exception;
	sim_check_event(w);
	sim_expect_violation(w, "no-split-brain");
}

/* Node 2 is moved to a fresh disk during a split. Node 1 is fenced, which puts that disk into use, and boots
 * with the old one. Neither node can see the mark of the other. */
SCENARIO(fenced_node_that_boots_with_the_old_disk_causes_split_brain)
{
	struct sim_setup s = sim_traced_default_times(2);
	struct sim_node *old = &w->node[0], *moved = &w->node[1];

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	sim_daemon_stop(w, moved);
	AWAIT(!moved->running, 1000);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 10000);
	(void)snprintf(moved->file.label, QD_LABEL_LEN, "%s", sim_disk_labels[1]);
	sim_daemon_start(w, moved);
	sim_stage_wait(w, 10000);
	EXPECT(!moved->co.cast, "the fresh disk votes before node 1 has been fenced");
	sim_pacemaker_fences(w, moved, old->id);
	AWAIT(moved->co.reported_quorate, 1000);
	sim_boot(w, old);
	expect_split_brain(w, EXCEPTION(other_disk, true));
}

/* Node 1 is the sole survivor, and keeps quorum under its lease when it loses the disk. Another program then
 * destroys the extension of its block. Node 2 boots in another network, finds neither a mark nor a lease in
 * what looks like a block of CMAN, and votes. */
SCENARIO(foreign_write_that_erases_a_voting_mark_causes_split_brain)
{
	struct sim_setup s = sim_traced_default_times(2);
	struct sim_node *survivor = &w->node[0];

	sim_stage(w, s);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_wait(w, 20000);
	EXPECT(survivor->leased_until > w->now, "the survivor has no lease");
	w->setup.fence_ok_per_mille = 0;
	survivor->hang_until = SIM_NEVER;
	sim_stage_wait(w, 1000);
	sim_disk_overwrite_extension(w, survivor);
	sim_stage_networks(w, "ab");
	sim_boot(w, &w->node[1]);
	expect_split_brain(w, EXCEPTION(foreign_write, true));
}
