/*
 * Tests of qdiskd/corosync/liveness_msg.c: the liveness messages that members exchange over CPG,
 * their wire format, and the point in time up to which each message proves something.
 */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "corosync/liveness_msg.h"

enum { NOW = 100000, NODES = 3, SHORT = 40 };

static struct ring_words node[NODES + 1];	/* by node id */
static uint8_t bytes[RING_WORDS_BYTES];
static size_t size;
static const struct qd_ring ring_8 = { 1, 8 }, ring_12 = { 1, 12 };
static const struct qd_words dead = { .lun_dead = true }, well = { .lun_dead = false },
			     ask = { .ask = true };

/* Three nodes share one membership and have not sent any message yet. */
static void three(void)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		ring_words_begin(&node[id], 1000 * id);
		ring_words_ring(&node[id], ring_8);
	}
}

static void put(uint32_t id, const struct qd_words *words, uint64_t now_ms)
{
	memset(bytes, 0xA5, sizeof(bytes));
	size = ring_words_put(&node[id], id, words, now_ms, bytes);
	assert_in_range(size, SHORT, sizeof(bytes));
	ring_words_sent(&node[id]);
}

/* Send a message from node `id` and deliver it to all nodes, including the sender. */
static void say(uint32_t id, const struct qd_words *words, uint64_t now_ms)
{
	put(id, words, now_ms);
	for (uint32_t other = 1; other <= NODES; other++)
		assert_true(ring_words_take(&node[other], id, bytes, size, now_ms));
}

static void vouch(uint32_t id, uint32_t whom, uint64_t now_ms)
{
	const struct qd_words words = { .vouch = qd_bit(whom) };

	say(id, &words, now_ms);
}

static qd_mask dead_to(uint32_t id) { return ring_words_dead(&node[id], 7); }

/* ---- Reports of disk failure ---- */

TEST(word_of_a_dead_lun_is_heard_by_all, three)
{
	say(2, &dead, NOW);
	say(3, &dead, NOW);
	for (uint32_t id = 1; id <= NODES; id++)
		assert_int_equal(dead_to(id), 6 & ~qd_bit(id));
}

CASE(word_is_taken_back, three, say(2, &dead, NOW), say(2, &well, NOW + 50), is(dead_to(1), 0))
CASE(word_of_a_lun_that_answers_counts_while_it_is_new, three, say(2, &ask, NOW),
     is(ring_words_well(&node[1], 7, NOW - 1), 2), is(ring_words_well(&node[1], 7, NOW), 0),
     say(2, &dead, NOW + 50), is(ring_words_well(&node[1], 7, NOW - 1), 0))
CASE(word_counts_only_of_those_asked_for, three, say(2, &dead, NOW), say(3, &dead, NOW),
     is(ring_words_dead(&node[1], 1 | 4), qd_bit(3)))
CASE(word_ends_with_its_ring, three, say(2, &dead, NOW), ring_words_ring(&node[1], ring_12), is(dead_to(1), 0))
CASE(word_ends_with_its_daemon, three, say(2, &dead, NOW), ring_words_gone(&node[1], 2), is(dead_to(1), 0))
CASE(word_of_another_ring_is_ignored, three, put(2, &dead, NOW), ring_words_ring(&node[1], ring_12),
     assert_false(ring_words_take(&node[1], 2, bytes, size, 0)), is(dead_to(1), 0))

/* ---- Round trips, which prove that corosync delivers messages ---- */

TEST(ring_has_carried_my_word_as_of_when_it_was_sent, three)
{
	put(1, &ask, NOW);
	assert_int_equal(node[1].carried_ms, 0);
	assert_true(ring_words_take(&node[1], 1, bytes, size, 0)); /* arrival time is ignored */
	assert_int_equal(node[1].carried_ms, NOW);
}

CASE(next_word_waits_until_the_last_one_is_back, three, put(1, &ask, NOW), assert_true(node[1].out),
     assert_true(ring_words_take(&node[1], 1, bytes, size, 0)), assert_false(node[1].out))
CASE(new_ring_has_carried_nothing, three, put(1, &ask, NOW), ring_words_ring(&node[1], ring_12),
     assert_false(node[1].out), assert_false(ring_words_take(&node[1], 1, bytes, size, 0)),
     is(node[1].carried_ms, 0))
CASE(word_of_others_does_not_show_that_mine_are_carried, three, say(2, &ask, NOW), is(node[1].carried_ms, 0))

/* ---- Liveness acks ---- */

CASE(vouching_is_as_old_as_the_word_it_answers, three, say(1, &dead, NOW), vouch(2, 1, NOW + 70),
     is(node[1].vouched_ms, NOW), say(1, &dead, NOW + 80), vouch(2, 1, NOW + 90),
     is(node[1].vouched_ms, NOW + 80))
CASE(vouching_for_one_who_has_said_nothing_is_not_said, three, vouch(2, 1, NOW), is(size, SHORT),
     is(node[1].vouched_ms, 0))
CASE(vouching_for_another_is_not_for_me, three, say(1, &dead, NOW), say(3, &dead, NOW),
     vouch(2, 3, NOW + 10), is(node[1].vouched_ms, 0), is(node[3].vouched_ms, NOW))

/* The ack was queued while the token was lost. Node 1's later messages were never delivered. */
TEST(vouching_that_comes_late_is_as_old_as_the_word, three)
{
	const struct qd_words words = { .vouch = qd_bit(1) };
	uint8_t unheard[RING_WORDS_BYTES];

	say(1, &dead, NOW);
	put(2, &words, NOW + 10);
	for (uint64_t ms = 50; ms <= 500; ms += 50)
		(void)ring_words_put(&node[1], 1, &dead, NOW + ms, unheard);
	assert_true(ring_words_take(&node[1], 2, bytes, size, 0));
	assert_int_equal(node[1].vouched_ms, NOW);
}

TEST(vouching_for_a_word_too_old_does_not_count, three)
{
	const struct qd_words words = { .vouch = qd_bit(1) };
	uint8_t unheard[RING_WORDS_BYTES];

	say(1, &dead, NOW);
	put(2, &words, NOW + 10);
	for (uint32_t i = 0; i < RING_WORDS_KEPT; i++)
		(void)ring_words_put(&node[1], 1, &dead, NOW + 50, unheard);
	assert_true(ring_words_take(&node[1], 2, bytes, size, 0));
	assert_int_equal(node[1].vouched_ms, 0);
}

/* The ack refers to a message of this node's previous daemon, which used other sequence numbers. */
TEST(vouching_for_the_daemon_before_does_not_count, three)
{
	say(1, &dead, NOW);
	ring_words_begin(&node[1], 777);
	ring_words_ring(&node[1], ring_8);
	put(1, &dead, NOW + 20); /* not delivered */
	vouch(2, 1, NOW + 30);
	assert_int_equal(node[1].vouched_ms, 0);
}

TEST(promises_are_as_old_as_the_oldest_word_that_they_answer, three)
{
	const struct qd_words promise = { .lun_dead = true, .promise = true, .vouch = qd_bit(1) };
	struct qd_corosync cs = { .members = 7 };

	say(1, &dead, NOW);
	say(3, &promise, NOW + 10);
	say(1, &dead, NOW + 20);
	say(2, &promise, NOW + 30);
	ring_words_show(&node[1], NOW, &cs);
	assert_int_equal(cs.promised, 6);
	assert_int_equal(cs.promised_ms, NOW);
	say(3, &dead, NOW + 40);
	ring_words_show(&node[1], NOW, &cs);
	assert_int_equal(cs.promised, 2);
}

/* ---- Wire format ---- */

TEST(word_of_64_nodes_fits, three)
{
	const struct qd_words all = { .lun_dead = true, .vouch = ~(qd_mask)1 };

	for (uint32_t id = 2; id <= QD_NODE_MAX; id++) {
		struct ring_words other;

		ring_words_begin(&other, id);
		ring_words_ring(&other, ring_8);
		size = ring_words_put(&other, id, &dead, NOW, bytes);
		assert_true(ring_words_take(&node[1], id, bytes, size, 0));
	}
	put(1, &all, NOW);
	assert_int_equal(size, SHORT + 8 * (QD_NODE_MAX - 1));
	assert_true(ring_words_take(&node[2], 1, bytes, size, 0));
}

/* Other versions of qdiskd depend on this layout. */
TEST(word_is_made_of_these_bytes, three)
{
	static const uint8_t wanted[48] = {
		'Q', 'D', 'L', 'W', 0, 2, 0, 1, 0, 0, 0, 1, 0, 0, 0,	1,
		0,   0,	  0,   0,   0, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0x01, 0xF5,
		0,   0,	  0,   0,   0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0x03, 0xE9,
	};
	const struct qd_words words = { .lun_dead = true, .vouch = 2 };

	say(2, &dead, NOW);
	put(1, &words, NOW);
	assert_int_equal(size, sizeof(wanted));
	assert_memory_equal(bytes, wanted, sizeof(wanted));
}

/* In version 1 the mask listed every node that had sent a message, so it is not an ack. */
TEST(word_of_version_1_says_only_whose_lun_is_dead, three)
{
	const struct qd_words words = { .lun_dead = true, .vouch = qd_bit(1) };

	say(1, &dead, NOW);
	put(2, &words, NOW + 10);
	bytes[5] = 1;
	assert_true(ring_words_take(&node[1], 2, bytes, size, 0));
	assert_int_equal(dead_to(1), qd_bit(2));
	assert_int_equal(node[1].vouched_ms, 0);
}

TEST(word_cut_or_longer_is_ignored, three)
{
	put(2, &dead, NOW);
	for (size_t cut = 0; cut <= sizeof(bytes); cut++)
		assert_int_equal(ring_words_take(&node[1], 2, bytes, cut, 0), cut == size);
}

/* Corrupt each byte that has only one valid value: magic, version, flags, node ID and ring ID. */
TEST(word_with_a_wrong_byte_is_ignored, three)
{
	put(2, &dead, NOW);
	for (size_t i = 0; i < 24; i++) {
		bytes[i] ^= 0x40;
		assert_false(ring_words_take(&node[1], 2, bytes, size, 0));
		bytes[i] ^= 0x40;
	}
	assert_true(ring_words_take(&node[1], 2, bytes, size, 0));
}

CASE(word_of_no_node_or_of_another_is_ignored, three, put(2, &dead, NOW),
     assert_false(ring_words_take(&node[1], 0, bytes, size, 0)),
     assert_false(ring_words_take(&node[1], 3, bytes, size, 0)),
     assert_false(ring_words_take(&node[1], QD_NODE_MAX + 2, bytes, size, 0)))

/* The decoder must terminate on any input. valgrind or ASan detects reads beyond the message. */
TEST(word_of_random_bytes_is_survived, three)
{
	uint32_t seed = 1;

	for (uint32_t round = 0; round < 20000; round++) {
		uint8_t *copy;

		put(2, &dead, NOW);
		for (uint32_t i = 0; i < 3; i++) {
			seed = seed * 1664525u + 1013904223u;
			bytes[24 + (seed >> 8) % (SHORT - 24)] = (uint8_t)(seed >> 24);
		}
		copy = malloc(size);
		assert_non_null(copy);
		memcpy(copy, bytes, size);
		(void)ring_words_take(&node[1], 2, copy, size, 0);
		free(copy);
		assert_int_equal(dead_to(1) & ~(qd_mask)2, 0);
	}
}
