/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the situation in which a fencing begins (qdiskd/daemon/fence_situation.c). Node 1 fences node 2. */
#include "daemon/fence_situation.h"

#include <string.h>

#include "../test.h"

enum { FENCED = 0xA1, NEXT = 0xA2 };

static struct qd_state s;
static _Atomic uint64_t word;
static struct fence_situation situation;
static char before[FENCE_SITUATION_LEN], after[FENCE_SITUATION_LEN];

static void daemon_starts(void)
{
	memset(&s, 0, sizeof(s));
	s.params.node_id = 1;
	s.params.nodes = 3;
	s.cs = (struct qd_corosync){
		.connected = true, .instance = 70, .ring = { .node_id = 1, .seq = 9 }, .members = 1
	};
}

static void reads_and_writes(uint64_t incarnation)
{
	s.peer[1].block.incarnation = s.guard.peer[1].incarnation = incarnation;
	fence_situation_before_write(&situation, &s);
}

static void lacks_the_disk(void)
{
	s.liveness.msg.disk_failed = s.guard.outage.allowed = s.guard.outage.ready = true;
	s.guard.outage.nodes = s.params.nodes;
	fence_situation_before_write(&situation, &s);
}

static void setup(void)
{
	word = 0;
	situation.peer_incarnation = &word;
	daemon_starts();
	reads_and_writes(FENCED);
	assert_true(fence_situation_describe(&situation, &s, 2, before));
	daemon_starts();
}

static void with_disk(void)
{
	setup();
	reads_and_writes(FENCED);
}

static bool is_same(void)
{
	return fence_situation_describe(&situation, &s, 2, after) && strcmp(before, after) == 0;
}

CASE(restart_of_the_daemon_changes_nothing, with_disk, assert_true(is_same()))
CASE(new_membership_is_another_situation, with_disk, s.cs.ring.seq += 4, assert_false(is_same()))
CASE(new_corosync_is_another_situation, with_disk, s.cs.instance++, assert_false(is_same()))
CASE(new_incarnation_is_another_situation, setup, reads_and_writes(NEXT), assert_false(is_same()))
CASE(member_has_no_situation, with_disk, s.cs.members = 3, assert_false(is_same()))
CASE(unknown_corosync_gives_no_situation, with_disk, s.cs.instance = 0,
     assert_false(fence_situation_describe(&situation, &s, 2, after)))
CASE(unreadable_slot_gives_no_situation, setup, assert_false(is_same()))

CASE(daemon_without_the_disk_goes_by_its_predecessors, setup, lacks_the_disk(),
     assert_true(is_same()))
CASE(incarnation_that_a_predecessor_may_have_released_is_another_situation, setup,
     reads_and_writes(NEXT), daemon_starts(), lacks_the_disk(), assert_false(is_same()))
CASE(daemon_without_the_disk_needs_that_memory, setup, situation.peer_incarnation = NULL,
     lacks_the_disk(), assert_false(is_same()))
CASE(daemon_without_the_disk_needs_a_pair, setup, s.params.nodes = 7, lacks_the_disk(),
     assert_false(is_same()))
