/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how the daemon finds nodes that write to the quorum disk without being configured. */
#include <string.h>

#include "../test.h"

#include "daemon/monitor_strays.h"

static struct stray_monitor monitor;
static struct qd_engine engine;
static struct status_snapshot snapshot;
static struct qd_block *const block = &engine.slots[2].block;

/* Run the cycles up to and including each of the next long reads. Return the nodes reported. */
static qd_mask long_reads(unsigned count, bool writes)
{
	for (unsigned i = 0; i < count * QD_CYCLES_PER_LONG_READ; i++) {
		if (++engine.cycles % QD_CYCLES_PER_LONG_READ == 0)
			block->ext.heartbeat_seq += writes;
		strays_update(&monitor, &engine, &snapshot);
	}
	return snapshot.strays;
}

/* Nodes 1 and 2 are configured, and node 3 has left an active block behind. */
static void setup(void)
{
	memset(&monitor, 0, sizeof(monitor));
	engine.slot_count = 16;
	engine.state.params.nodes = 3;
	engine.slots[2].result = QD_SLOT_OK;
	*block = (struct qd_block){ .incarnation = 7, .has_ext = true, .ext.node_name = "n3" };
}

CASE(block_of_a_node_that_is_off_is_not_reported, setup, is(long_reads(5, false), 0))

CASE(last_heartbeat_of_a_removed_node_is_not_reported, setup, is(long_reads(1, true), 0))

TEST(node_is_reported_while_it_writes, setup)
{
	is(long_reads(2, true), qd_bit(3));
	assert_string_equal(snapshot.stray_name, "n3");
	is(long_reads(2, false), 0);
}

CASE(report_ends_when_the_node_is_configured, setup, is(long_reads(2, true), qd_bit(3)),
     engine.state.params.nodes = 7, is(long_reads(1, true), 0))
