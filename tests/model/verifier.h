/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The verifier that Spin generates, with what both lock-step runs add to it. The including file first
 * defines NODES, struct node, and NODE_BYTES, the part of that structure that is saved.
 *
 * Spin saves and restores the C state when it backtracks, but does not use it to tell states apart.
 * Every transition of the model is thus executed on the code, after one of the paths that lead to it.
 *
 * The environment selects the configuration, in numbers that check.sh derives from names:
 *   MODEL_NODES    the features and the memberships of each node, as two bit masks per node
 *   MODEL_BROKEN   the rule or assumption to remove from the model, or the goal to find; 0 for none
 *   MODEL_ALONE    if this is set, the results are not compared
 */

/* Spin copies `saved` at every step, so the nodes themselves are kept on a separate stack. Each
 * event works on copies of the nodes that it touches, and then pushes those. */
static struct {
	uint32_t top, position[NODES];
	uint32_t random; /* kept here so that the replay of a counterexample draws the same forms */
	bool copied[NODES];
} saved;
static char (*stack_of_nodes)[NODE_BYTES];
static struct node copies[NODES];

static bool compares;

static void lockstep_event_ends(void);

#include "pan.c"

/* The current node's part of the state in the including file. */
#define NODE  (*node_of(now.i))
#define GUARD (&NODE.guard)

/* The guard's only call into the disk format. The real function folds 64 bits into 32, which the small
 * incarnations of a lock-step run do not need. */
uint32_t qd_incarnation_tag(uint64_t incarnation)
{
	return (uint32_t)incarnation;
}

static void configuration_load(void)
{
	char *text = getenv("MODEL_NODES");
	const char *rule = getenv("MODEL_BROKEN");

	if (!text)
		Uerror("MODEL_NODES is not set; run tests/model/check.sh");
	for (int index = 0; index < NODES; index++) {
		features[index] = (int)strtol(text, &text, 10);
		memberships[index] = (int)strtol(text, &text, 10);
	}
	broken = rule ? atoi(rule) : 0;
	compares = !getenv("MODEL_ALONE");
}

/* ---- Saving and restoring ---- */

static struct node *node_of(int index)
{
	if (!saved.copied[index])
		memcpy(&copies[index], stack_of_nodes[saved.position[index]], NODE_BYTES);
	saved.copied[index] = true;
	return &copies[index];
}

static void lockstep_event_ends(void)
{
	static size_t capacity;

	if (saved.top + NODES > capacity) {
		capacity = 2 * capacity + 1024;
		/* NOLINTNEXTLINE(bugprone-suspicious-realloc-usage): Uerror() exits */
		stack_of_nodes = realloc(stack_of_nodes, capacity * NODE_BYTES);
		if (!stack_of_nodes)
			Uerror("out of memory");
	}
	for (int index = 0; index < NODES; index++) {
		if (!saved.copied[index])
			continue;
		memcpy(stack_of_nodes[saved.top], &copies[index], NODE_BYTES);
		saved.position[index] = saved.top++;
		saved.copied[index] = false;
	}
}

/* ---- Comparing ---- */

static void expect_equal(const char *what, uint64_t code, uint64_t model)
{
	if (code == model || !compares)
		return;
	printf("DIFFERENCE on node %c: %s is %llu in the code and %llu in the model\n", 'A' + now.i,
	       what, (unsigned long long)code, (unsigned long long)model);
	uerror("the code differs from the model");
}

#define EXPECT(code, model) expect_equal(#code, code, model)

/* Print an event if Spin is replaying a counterexample. */
#define TRACE(format, ...) \
	(readtrail ? printf("event: %c " format "\n", 'A' + now.i, ##__VA_ARGS__) : 0)
