/* SPDX-License-Identifier: BSD-3-Clause */
/* Timings and parameters for the unit tests of the protocol and of the code that builds on it. */
#ifndef TEST_PROTOCOL_PROTOCOL_FIXTURE_H
#define TEST_PROTOCOL_PROTOCOL_FIXTURE_H

#include <stdlib.h>
#include <string.h>
#include "../test.h"

#include "core/protocol/internal.h"

/**
 * Timings in milliseconds or cycles, for a token timeout of 3 seconds. tko is smaller than the
 * default to keep the tests short. See doc/protocol.txt, "Timeouts".
 */
enum {
	INTERVAL = 200,
	TKO = 8,
	TKO_UP = 2,
	UPGRADE_WAIT = 2,
	MASTER_WAIT = 3,
	DEVICE_TIMEOUT = 1400,
	SYNC_TIMEOUT = 3000,
	TOKEN = 3000,
	CONSENSUS = 3600
};
enum {
	WITHDRAW_TIMEOUT = (TKO - 1) * INTERVAL,
	HEARTBEAT_TIMEOUT = TKO * INTERVAL,
	VOTE_LIFETIME =
		DEVICE_TIMEOUT + TOKEN + CONSENSUS + SYNC_TIMEOUT, /* by the voting node's clock */
	VOTE_EXPIRY_WAIT = VOTE_LIFETIME + VOTE_LIFETIME / (2 * TKO) + 1 + 2 * INTERVAL
};

#define INCARNATION	     0x1111u	      /* the first incarnation of the node under test */
#define NEXT_INCARNATION     0x2222u	      /* its next incarnation */
#define PEER_INCARNATION(id) (0xA000u + (id)) /* the first incarnation of a peer */

/** Return the parameters of node `self_id` among nodes 1 to `nodes`, with one vote each. */
static inline struct qd_params params_of(uint32_t self_id, uint32_t nodes)
{
	struct qd_params p = {
		.node_id = self_id,
		.nodes = nodes == QD_NODE_MAX ? ~(qd_mask)0 : ((qd_mask)1 << nodes) - 1,
		.node_count = nodes,
		.timings = { .interval_ms = INTERVAL,
			     .tko = TKO,
			     .tko_up = TKO_UP,
			     .upgrade_wait = UPGRADE_WAIT,
			     .master_wait = MASTER_WAIT },
		.token_ms = TOKEN,
		.consensus_ms = CONSENSUS,
		.device_timeout_ms = DEVICE_TIMEOUT,
		.sync_timeout_ms = SYNC_TIMEOUT,
		.votes = nodes > 1 ? nodes - 1 : 1,
		.expected = nodes > 1 ? 2 * nodes - 1 : 2,
		.eviction_timeout_ms = HEARTBEAT_TIMEOUT, /* as with explicit timings */
		.score_stable_ms = 10 * INTERVAL,
		.allow_kill = true,
		.fencing = true,
		.node_name = "me",
	};

	for (uint32_t i = 0; i < nodes; i++)
		p.node_votes[i] = 1;
	return p;
}

#endif
