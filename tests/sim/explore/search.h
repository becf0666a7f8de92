/* SPDX-License-Identifier: BSD-3-Clause */
/* The search through all states that are reachable from a start state; see explore.h. */
#ifndef TEST_SIM_EXPLORE_SEARCH_H
#define TEST_SIM_EXPLORE_SEARCH_H

#include "explore.h"

struct xp_limits {
	double seconds;
	uint32_t layers; /* number of time steps; 0 for no limit */
	uint64_t bytes;	 /* memory */
};

struct xp_result {
	bool started;		/* the start state exists */
	bool complete;		/* every state within the fault budget was explored */
	const char *stopped_by; /* the limit that stopped the search, or "" */
	bool violated;
	char violation[120];
	uint64_t states, tried; /* states visited; events tried */
	uint32_t layers;	/* time steps that were explored completely */
	double seconds;
	/* The path to the violation, and the variant of the start state at which it begins. */
	uint32_t variant, length;
	uint8_t path[4096]; /* for each state, an index into the list from xp_events() */
};

/*
 * Search from all variants of a start state at once. Call this in a child process, with the result
 * in shared memory: if an assertion fails, the process records the path and exits.
 */
void xp_search(const struct xp_setup *setup, const char *start, const struct xp_limits *limits,
	       struct xp_result *ret_result);

/*
 * Replay the path of a result without canonicalization, and print it with the prefix `before` on
 * each line. NULL prints nothing. Returns true if the replay also violates a property.
 */
bool xp_replay(const struct xp_setup *setup, const char *start, const struct xp_result *result,
	       const char *before);

#endif
