/* Timings and parameters for the unit tests of the protocol and of the code that builds on it. */
#ifndef RULES_FIXTURE_H
#define RULES_FIXTURE_H

#include <stdlib.h>
#include <string.h>
#include "../test.h"

#include "protocol/internal.h"

/**
 * Timings in milliseconds or cycles, for a token timeout of 3 seconds. tko is smaller than the
 * default to keep the tests short. See qdisk-rules(7), "Timings".
 */
enum { I = 200, K = 8, U = 2, W = 2, M = 3, V = 1400, Y = 3000, TOKEN = 3000, CONSENSUS = 3600 };
enum {
	L1 = (K - 1) * I,
	L2 = K * I,
	FORGETS = V + TOKEN + CONSENSUS + Y, /* by the voting node's clock */
	Z = FORGETS + FORGETS / (2 * K) + 1 + 2 * I
};

#define LIFE 0x1111u /* the first incarnation of the node under test */
#define NEXT_LIFE 0x2222u /* its next incarnation */
#define PEER_LIFE(id) (0xA000u + (id)) /* the first incarnation of a peer */

/** Return the parameters of node `self_id` among nodes 1 to `nodes`, with one vote each. */
static inline struct qd_params params_of(uint32_t me, uint32_t nodes)
{
	struct qd_params p = {
		.node_id = me,
		.nodes = nodes == QD_NODE_MAX ? ~(qd_mask)0 : ((qd_mask)1 << nodes) - 1,
		.node_count = nodes,
		.t = { .interval_ms = I, .tko = K, .tko_up = U, .upgrade_wait = W, .master_wait = M },
		.token_ms = TOKEN,
		.consensus_ms = CONSENSUS,
		.v_ms = V,
		.y_ms = Y,
		.votes = nodes > 1 ? nodes - 1 : 1,
		.expected = nodes > 1 ? 2 * nodes - 1 : 2,
		.death_ms = L2, /* as with explicit timings */
		.score_stable_ms = 10 * I,
		.allow_kill = true,
		.fencing = true,
		.node_name = "me",
	};

	for (uint32_t i = 0; i < nodes; i++)
		p.node_votes[i] = 1;
	return p;
}

#endif
