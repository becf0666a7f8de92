/* What the members of a ring tell one another: that their LUN is dead, which nodes
 * without a LUN are alive ("vouch"), and that the ring works. Pure: qdiskd and the
 * simulator run this same code.
 *
 * A message may wait in corosync for as long as the token is lost, so its arrival does
 * not tell when its content was true. So every message has a number. A node that
 * vouches for another one names the newest number that it heard from it. The vouching
 * was then sent after that message, and the node that is vouched for knows that
 * message's time by its own clock. For the same reason a node sends its next message
 * only when the last one has come back. Messages of another ring do not count.
 */
#ifndef RING_WORDS_H
#define RING_WORDS_H

#include "cs.h"

#define RING_WORDS_KEPT 16u /* messages whose time is remembered; an answer to an older one is
			     * too late */
#define RING_WORDS_PER_INTERVAL 4u
#define RING_WORDS_BYTES (40u + 8u * QD_NODE_MAX) /* of the longest message */

struct ring_words {
	uint32_t node_id;	/* of this node; 0: it has not sent anything yet */
	struct qd_ring ring;	/* the present ring */
	uint64_t number;	/* of this node's newest message; the first one is random */
	uint64_t out;		/* this node's message that has not come back yet; 0 none */
	uint64_t sent_ms[RING_WORDS_KEPT]; /* at [number % RING_WORDS_KEPT]; 0 not sent */
	uint64_t carried_ms;	/* sending time of the newest message that came back in this
				 * ring; 0 none */
	uint64_t vouched_ms;	/* sending time of the newest message for which another node
				 * has vouched; 0 none */
	struct {
		uint64_t number; /* of the newest message of that node in this ring; 0 none */
		bool dead;	 /* that message says that its LUN is dead */
		uint64_t well_ms; /* when it came, if it says the opposite; else 0 */
		uint64_t promised_ms; /* sending time of my message that it answers with a promise; else 0 */
	} heard[QD_NODE_MAX];
};

/* Begin; nothing is known. `random`: identifies this process. */
void ring_words_begin(struct ring_words *word, uint64_t random);

/* A new ring has formed: forget what was heard in the last one. */
void ring_words_ring(struct ring_words *word, struct qd_ring ring);

/* The daemon of this node has ended: forget what it said. */
void ring_words_gone(struct ring_words *word, uint32_t node_id);

/* Make the next message, which is about to be sent. `now_ms`: read before sending.
 * Returns its size. */
size_t ring_words_put(struct ring_words *word, uint32_t node_id, const struct qd_words *words, uint64_t now_ms,
		      uint8_t bytes[RING_WORDS_BYTES]);

/* The message was sent. No other one is sent before it has come back (see `out`). */
void ring_words_sent(struct ring_words *word);

/* A message has come at `now_ms` from node `from`, as corosync identifies it. False: it was
 * ignored, since it is no such message, or is of another version or ring. */
bool ring_words_take(struct ring_words *word, uint32_t from, const void *bytes, size_t size,
		     uint64_t now_ms);

/* Which of these members have said that their LUN is dead, and not the opposite since. */
qd_mask ring_words_dead(const struct ring_words *word, qd_mask members);

/* Which of these members have said after `since_ms` that their LUN answers. */
qd_mask ring_words_well(const struct ring_words *word, qd_mask members, uint64_t since_ms);

/* Put what the members of `cs` have said into it, for the rules. */
void ring_words_show(const struct ring_words *word, uint64_t well_since_ms, struct qd_corosync *cs);

#endif
