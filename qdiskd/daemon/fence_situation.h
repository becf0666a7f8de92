/* SPDX-License-Identifier: BSD-3-Clause */
/* Describe the situation in which a fencing begins, so that the next daemon can use its result; see
 * io/fence/record.c.
 *
 * A success is first-hand only if the operation began after the victim's last possible return. A new daemon
 * cannot have watched that, but two equal descriptions show it. This node has met nobody in between if its
 * corosync process and the ring ID are the same. The victim has begun no incarnation if its slot still
 * has the same one.
 *
 * A daemon of a pair that has never read the slot goes by the incarnation that its predecessors last knew
 * when they wrote. If that is the fenced one, no block has released a later one, which thus gets no vote. */
#ifndef QD_DAEMON_FENCE_SITUATION_H
#define QD_DAEMON_FENCE_SITUATION_H

#include <stdbool.h>
#include <stdint.h>

#include "qd_protocol.h"
#include "io/fence/task.h"

/** What outlives the daemon. */
struct fence_situation {
	/* The incarnation of the other node of a pair, from file_map_word(); NULL if there is no such file. */
	_Atomic uint64_t *peer_incarnation;
};

/** Remember which incarnation of the peer a block can release. Call this before submitting any block. */
void fence_situation_before_write(const struct fence_situation *f, const struct qd_state *s);

/**
 * Describe the present situation of a peer, in one word.
 *
 * @param id  the peer's node ID, 1 to QD_NODE_MAX
 * @return false if the peer is a member, or if too little is known to rule out its return
 */
bool fence_situation_describe(const struct fence_situation *f, const struct qd_state *s,
			      uint32_t id, char ret_text[static FENCE_SITUATION_LEN]);

#endif
