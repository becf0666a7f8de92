/* A model of corosync's CPG service, and of how the daemon's corosync thread uses it for liveness
 * messages. It follows qdiskd/corosync/cpg.c and qdiskd/corosync/thread.c, and uses the production
 * code in qdiskd/corosync/liveness_msg.c.
 *
 * CPG messages share a queue with those of votequorum: they are delivered to every member, in the
 * order of sending, while the token circulates. Corosync rejects a message during the sync phase or
 * if too many are in flight. A message sent while the token is lost is delivered in the next
 * membership. */
#include "sim.h"

#define UNDER_WAY_MAX (SIM_INFOS / 2)	/* beyond this, the sender must try again */
#define TRY_AGAIN_US 5000

/* ---- Corosync ---- */

static bool cpg_send(struct sim_world *w, struct sim_node *n, const uint8_t *bytes, size_t size)
{
	struct sim_corosync *co = &n->co;
	struct sim_info message = { .kind = SIM_INFO_WORD, .life = n->life };

	if (!co->up || co->frozen || co->in_sync || co->info_count >= UNDER_WAY_MAX)
		return false;
	message.word = (uint8_t)(co->word_next++ % SIM_INFOS);
	assert(size <= SIM_WORD_BYTES);
	if (size)
		memcpy(co->word[message.word].bytes, bytes, size);
	co->word[message.word].size = (uint16_t)size;
	co->word[message.word].left = !size && n->exited && n->exit_status == 0;
	sim_vote_message(w, n, message);
	return true;
}

/* Announce that the node's daemon has exited. If corosync rejects the message, a new membership is
 * imminent, and that invalidates the daemon's liveness messages anyway. */
void sim_cpg_gone(struct sim_world *w, struct sim_node *n)
{
	(void)cpg_send(w, n, NULL, 0);
}

/* Deliver a message to each member's inbox, where its daemon finds it later. */
void sim_cpg_deliver(struct sim_world *w, struct sim_node *from, const struct sim_info *message)
{
	const struct sim_word *word = &from->co.word[message->word];

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_node *n = &w->node[i];
		struct sim_hand *hand = &n->hand;

		if (!(from->co.machines >> i & 1) || !n->running || !hand->cs.connected || n->old)
			continue;
		if (word->size)
			sim_life_heard(w, from, n);
		/* Drop the oldest, which newer messages supersede. */
		if (hand->inbox_count == SIM_INBOX)
			memmove(hand->inbox, hand->inbox + 1, --hand->inbox_count * sizeof(hand->inbox[0]));
		hand->inbox[hand->inbox_count] = *word;
		hand->inbox_from[hand->inbox_count] = from->id;
		hand->inbox_count++;
		sim_hand_ring(w, n);
	}
}

/* ---- The daemon's corosync thread ---- */

void sim_cpg_begin(struct sim_node *n)
{
	ring_words_begin(&n->hand.ring_words, (uint64_t)n->life << 32 | (uint64_t)(n->index + 1) << 24);
	ring_words_ring(&n->hand.ring_words, n->hand.cs.ring);
	n->hand.inbox_count = 0;
}

static void word_again(struct sim_world *w, struct sim_node *n, uint64_t after)
{
	if (n->hand.word_out)
		return;
	n->hand.word_out = true;
	sim_push(w, w->now + after, SIM_EV_WORD, n->index, 0, n->life);
}

void sim_cpg_say(struct sim_world *w, struct sim_node *n, struct qd_words words)
{
	if (words.lun_dead != n->hand.words.lun_dead)
		sim_say(w, n->id, words.lun_dead ? "tells the ring that its LUN is dead" :
						   "tells the ring that its LUN is back", 0, 0, 0);
	n->hand.words = words;
	n->hand.word_waits = true;
	sim_hand_ring(w, n);
}

static bool speaks(const struct sim_hand *hand)
{
	return hand->words.lun_dead || hand->words.ask || hand->words.vouch;
}

/* The timer for repeating the liveness message has expired. */
void sim_cpg_word(struct sim_world *w, struct sim_node *n)
{
	n->hand.word_out = false;
	if (!speaks(&n->hand) && !n->hand.word_waits)
		return;
	sim_hand_ring(w, n);
	if (n->hand.hung || !n->hand.cs.connected)
		word_again(w, n, TRY_AGAIN_US);
}

static void daemon_gone(struct sim_hand *hand, uint32_t id, bool left)
{
	ring_words_gone(&hand->ring_words, id);
	hand->cs.daemons &= ~qd_bit(id);
	hand->cs.heard &= ~qd_bit(id);
	hand->cs.other_lun &= ~qd_bit(id);
	hand->cs.left |= left ? qd_bit(id) : 0;
}

/* Process the received messages. */
static void inbox_take(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;
	uint64_t now_ms = sim_local(n, w->now) / 1000;
	qd_mask before = hand->cs.lun_dead;

	for (uint32_t i = 0; i < hand->inbox_count; i++) {
		if (hand->inbox[i].size)
			(void)ring_words_take(&hand->ring_words, hand->inbox_from[i], hand->inbox[i].bytes,
					      hand->inbox[i].size, now_ms);
		else
			daemon_gone(hand, hand->inbox_from[i], hand->inbox[i].left);
	}
	hand->inbox_count = 0;
	ring_words_show(&hand->ring_words, now_ms - n->d.params.t.interval_ms, &hand->cs);
	n->vouched_ms = hand->ring_words.vouched_ms > n->vouched_ms ? hand->ring_words.vouched_ms : n->vouched_ms;
	if (hand->cs.lun_dead != before)
		sim_hand_changed(w, n);
}

static void word_send(struct sim_world *w, struct sim_node *n, uint64_t now_ms)
{
	struct sim_hand *hand = &n->hand;
	uint8_t bytes[RING_WORDS_BYTES];
	size_t size = ring_words_put(&hand->ring_words, n->id, &hand->words, now_ms, bytes);

	hand->word_ms = now_ms + n->d.params.t.interval_ms / RING_WORDS_PER_INTERVAL;
	if (cpg_send(w, n, bytes, size)) {
		ring_words_sent(&hand->ring_words);
		hand->word_waits = false;
	}
}

/* Called when the thread has finished its other work. */
void sim_cpg_work(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;
	uint64_t now_ms = sim_local(n, w->now) / 1000;

	inbox_take(w, n);
	if (!hand->cs.in_sync && !hand->ring_words.out && (hand->word_waits || (speaks(hand) && now_ms >= hand->word_ms)))
		word_send(w, n, now_ms);
	/* Wait for that message to return, or for a new membership. */
	if (hand->ring_words.out)
		return;
	if (hand->word_waits)
		word_again(w, n, TRY_AGAIN_US);
	else if (speaks(hand))
		word_again(w, n, 1000 * (hand->word_ms > now_ms ? hand->word_ms - now_ms : 1));
}
