/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Validates the simulator's model of corosync against corosync itself.
 *
 * A scenario is a short script (see README) that is run twice. play.c runs it in the simulator,
 * with minimal quorum device clients in place of the engines, and tests/integration/cluster/corosync/corosync_model.sh runs it
 * on real nodes. Both produce a record of each node's callbacks and call results, and record.c
 * decides whether the two agree.
 *
 *	main.c		command line and TAP output
 *	script.c	the script parser
 *	play.c		runs a script in the simulator
 *	client.c	the simulated quorum device clients
 *	record.c	builds, reads and compares records
 */
#ifndef TEST_SIM_MODEL_MODEL_H
#define TEST_SIM_MODEL_MODEL_H

#include "../sim.h"

#define MODEL_NODES    4u
#define MODEL_STEPS    64u
#define MODEL_WORDS    8u
#define MODEL_WORD_MAX 16u
#define MODEL_SEEN     256u /* limit on the observations in one record; asserted */
#define MODEL_TEXT_MAX 48u
#define MODEL_SEEDS    200u /* number of simulator runs of each script */

/* ---- script.c ---- */

struct model_step {
	unsigned line;
	unsigned count;
	char word[MODEL_WORDS][MODEL_WORD_MAX];
};

struct model_script {
	unsigned count;
	struct model_step step[MODEL_STEPS];
};

/* Parse a script. Returns 0, or -1 after printing the reason on stderr. */
int script_read(const char *path, struct model_script *ret_script);
/*
 * Return true if this command starts a new timing reference. "pause", "await" and "expect" do not.
 */
bool script_is_cause(const char *word);
/*
 * Parse a node list such as "1,3" into a set in which node 1 is bit 0. Returns 0 if it is invalid.
 */
sim_set script_nodes(const char *text);

/* ---- record.c ---- */

/*
 * One observation on a node: a callback (a new membership or view), or the result of a quorum
 * device call. The two kinds are compared as separate streams, because different processes receive
 * them.
 */
struct model_seen {
	unsigned node;	      /* node ID */
	bool answer;	      /* true for a call result, false for a callback */
	unsigned cause;	      /* script line of the last step for which script_is_cause() */
	int64_t at_us;	      /* time since that step */
	int64_t at_before_us; /* time since the previous such step */
	char text[MODEL_TEXT_MAX];
};

struct model_record {
	bool begun, ended;
	bool loose; /* order and timing vary by chance and are not compared */
	sim_set watched;
	unsigned cause;
	int64_t cause_us, before_us;
	uint64_t ring_seq[MODEL_NODES][MODEL_SEEN]; /* per node, in order of appearance */
	unsigned rings[MODEL_NODES];
	unsigned count;
	struct model_seen seen[MODEL_SEEN];
};

/* Record the start of a step. Observations are kept only after the step "begin". */
void record_step(struct model_record *r, int64_t now_us, const struct model_step *step);
void record_ring(struct model_record *r, int64_t now_us, unsigned node, uint64_t ring_seq,
		 const char *members);
void record_view(struct model_record *r, int64_t now_us, unsigned node, bool quorate,
		 uint64_t ring_seq, const char *members);
void record_end(struct model_record *r, int64_t now_us, unsigned node);
void record_answer(struct model_record *r, int64_t now_us, unsigned node, const char *text);
/*
 * Read a record from real nodes: the output of sampler.c and model_probe.c and the steps, merged in
 * order of time. Returns 0, or -1 after printing the reason on stderr.
 */
int record_read(const char *path, const struct model_script *script,
		struct model_record *ret_record);
void record_print(const struct model_record *r, const char *before);
/* Return true if both records have the same observations in the same order, ignoring times. */
bool record_same(const struct model_record *a, const struct model_record *b);
/*
 * Return true if `real` equals one of the `count` records in `model`, and its times are close to
 * the range of the matching records. Differences are printed as TAP comments.
 */
bool record_agrees(const struct model_record *model, unsigned count,
		   const struct model_record *real);

/* ---- play.c ---- */

/* Run a script in the simulator. Returns NULL, or a static description of the step that failed. */
const char *model_play(struct sim_world *w, const struct model_script *script, uint64_t seed,
		       struct model_record *ret_record);

#endif
