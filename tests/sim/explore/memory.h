/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Storage for the search: growable byte buffers, state compression, and the set of visited states.
 * The program exits if it runs out of memory.
 */
#ifndef TEST_SIM_EXPLORE_MEMORY_H
#define TEST_SIM_EXPLORE_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A growable buffer, of which `size` bytes are used and `room` bytes are allocated. */
struct arena {
	uint8_t *bytes;
	size_t size, room;
};

/* Append `size` bytes and return a pointer to them, which is valid until the next push. */
uint8_t *arena_push(struct arena *arena, size_t size);
void arena_free(struct arena *arena);

/* Compress a state and append it to the arena. `size` must be a multiple of 8. */
void words_pack(struct arena *arena, const uint8_t *bytes, uint32_t size);

/* Decompress a state of `size` bytes from `at`. Returns its compressed size. */
size_t words_unpack(const uint8_t *at, uint8_t *bytes, uint32_t size);

/*
 * The set of visited states. It stores a 64-bit hash of each state, at a position taken from a
 * second hash. Among n states, the probability of a collision is below n^2 / 2^65.
 */
struct seen {
	uint64_t *slot, mask, count;
};

/* Allocate a table that takes between a quarter and a half of `bytes`. */
void seen_init(struct seen *seen, uint64_t bytes);
void seen_free(struct seen *seen);

/* Add a state. Returns true if it was not in the set yet. */
bool seen_add(struct seen *seen, const uint8_t *bytes, size_t size);

#endif
