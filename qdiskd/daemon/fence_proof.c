/* SPDX-License-Identifier: BSD-3-Clause */
/* Keep the newest finding about each node's fence devices. See fence_proof.h.
 *
 * A finding names the devices by their digest, so a change voids a proof without any write. A false
 * success is a finding too, because it must replace the proof on nodes that were absent, and make
 * them distrust the devices. */
#include "fence_proof.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <syslog.h>
#include <time.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "fence_trust.h"
#include "io/system/file.h"
#include "io/system/log.h"

/* The pause after a helper that has failed. */
#define RETRY_MS 60000u

/* The size of a file's text "WALL_S KIND DIGEST", including the NUL. */
#define RECORD_LEN 64u

/* ---- The findings ---- */

const struct cs_proof *fence_proof_of(const struct daemon *d, uint32_t id)
{
	const struct cs_proof *proof = &d->fence_proofs.newest.node[id - 1];

	if (proof->kind != CS_PROOF_FENCING && proof->kind != CS_PROOF_DRILL)
		return NULL;
	return proof->digest && proof->digest == d->fence_trust.digest[id - 1] ? proof : NULL;
}

bool fence_proof_is_refuted(const struct daemon *d, uint32_t id)
{
	const struct cs_proof *proof = &d->fence_proofs.newest.node[id - 1];

	return proof->kind == CS_PROOF_REFUTED && qd_has(d->fence_trust.examined, id) &&
	       proof->digest == d->fence_trust.digest[id - 1];
}

static void finding_store(struct daemon *d, uint32_t id, struct cs_proof finding)
{
	d->fence_proofs.newest.node[id - 1] = finding;
	d->fence_proofs.unsaved |= qd_bit(id);
}

static void refutation_note(struct fence_proofs *p, uint32_t id)
{
	p->distrusted |= qd_bit(id);
	p->refuted_digest[id - 1] = p->newest.node[id - 1].digest;
}

/* Let the trust in a node's devices follow the newest finding about them. */
static void finding_apply(struct daemon *d, uint32_t id)
{
	struct fence_proofs *p = &d->fence_proofs;

	if (fence_proof_is_refuted(d, id)) {
		if (!qd_has(fence_trust_distrusted(d), id))
			fence_trust_adopt(d, id);
		refutation_note(p, id);
	} else if (qd_has(p->distrusted, id) && fence_proof_of(d, id)) {
		fence_trust_end(d, id);
		p->distrusted &= ~qd_bit(id);
	}
}

/* The new finding must replace the previous one, even if a clock is wrong. */
void fence_proof_record(struct daemon *d, uint32_t id, uint64_t incarnation,
			enum cs_proof_kind kind, uint32_t digest)
{
	const uint64_t after_s = d->fence_proofs.newest.node[id - 1].wall_s + 1;
	const uint64_t wall_s = MAX((uint64_t)time(NULL), after_s);

	d->fence_proofs.incarnation[id - 1] = incarnation;
	finding_store(d, id,
		      (struct cs_proof){ .wall_s = MIN(wall_s, CS_PROOF_WALL_MAX_S),
					 .kind = kind,
					 .digest = digest });
	finding_apply(d, id);
}

/* Return true if no finding has told the other nodes of this distrust. It outlasts the addition of a
 * device, which changes the digest. */
static bool distrust_is_news(const struct daemon *d, uint32_t id)
{
	const struct fence_proofs *p = &d->fence_proofs;
	const struct fence_trust *t = &d->fence_trust;

	if (!qd_has(p->distrusted, id))
		return true;
	return qd_has(t->recorded, id) && p->refuted_digest[id - 1] != t->digest[id - 1] &&
	       !fence_proof_of(d, id);
}

static void witness_consult(struct daemon *d, uint32_t id)
{
	struct fence_proofs *p = &d->fence_proofs;
	const struct qd_peer *m = &d->engine.state.peer[id - 1];
	const uint32_t digest = d->fence_trust.digest[id - 1];

	if (!qd_has(fence_trust_distrusted(d), id)) {
		p->distrusted &= ~qd_bit(id);
		if (m->witness.stopped_by_device && p->incarnation[id - 1] != m->block.incarnation)
			fence_proof_record(d, id, m->block.incarnation, CS_PROOF_FENCING, digest);
	} else if (distrust_is_news(d, id)) {
		fence_proof_record(d, id, /* incarnation */ 0, CS_PROOF_REFUTED, digest);
	}
}

/* While a success is withheld, the end of the distrust would start another fencing. */
static void findings_exchange(struct daemon *d, qd_mask examined)
{
	struct cs_proof_table heard;

	cs_proofs(d->cs, &d->fence_proofs.newest, &heard);
	for_each_node (id, examined) {
		if (d->engine.state.peer[id - 1].witness.withheld)
			continue;
		if (cs_proof_is_newer(&heard.node[id - 1], &d->fence_proofs.newest.node[id - 1]))
			finding_store(d, id, heard.node[id - 1]);
		finding_apply(d, id);
	}
}

/* ---- The files ---- */

void fence_proof_begin(struct daemon *d)
{
	for_each_node (id, d->params.nodes) {
		struct cs_proof proof;
		char text[RECORD_LEN];

		if (!file_read(text, sizeof(text), FENCE_PROOF_FILE, FENCE_PROOF_DIR, id) ||
		    sscanf(text, "%19" SCNu64 " %1" SCNu32 " %8" SCNx32, &proof.wall_s, &proof.kind,
			   &proof.digest) != 3 ||
		    !cs_proof_is_valid(&proof))
			continue;
		d->fence_proofs.newest.node[id - 1] = proof;

		/* A false success that has been recorded keeps its time. */
		if (proof.kind != CS_PROOF_REFUTED)
			continue;
		refutation_note(&d->fence_proofs, id);
		d->fence_trust.unchecked |= qd_bit(id);
	}
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	log_line(kind == FENCE_MSG_PROBLEM ? LOG_WARNING : LOG_DEBUG, "%s", text);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct fence_proofs *p = arg;

	if (outcome == FENCE_SUCCEEDED)
		return;
	p->unsaved |= qd_bit(p->node);
	p->retry_ms = now_ms + RETRY_MS;
}

static void finding_save(struct daemon *d, uint32_t id, uint64_t now_ms)
{
	struct fence_task task =
		fence_task_of(&d->config, id, d->params.node_id, daemon_node_name(d, id));
	struct fence_proofs *p = &d->fence_proofs;
	const struct cs_proof *proof = &p->newest.node[id - 1];
	char text[RECORD_LEN];

	(void)snprintf(text, sizeof(text), "%" PRIu64 " %" PRIu32 " %08" PRIx32, proof->wall_s,
		       proof->kind, proof->digest);
	task.proof = text;
	p->node = id;
	p->unsaved &= ~qd_bit(id);
	p->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = p };
	if (fence_helper_start(&p->helper, &d->runner, FENCE_TASK_PROOF_SAVE, &task, now_ms) != 0)
		on_done(p, FENCE_FAILED, now_ms);
}

void fence_proof_tick(struct daemon *d)
{
	const qd_mask examined = d->fence_trust.examined & d->params.nodes;
	struct fence_proofs *p = &d->fence_proofs;
	const uint64_t now_ms = daemon_now_ms();

	for_each_node (id, examined)
		witness_consult(d, id);
	findings_exchange(d, examined);
	if (p->unsaved && !p->helper.running && now_ms >= p->retry_ms)
		finding_save(d, qd_lowest(p->unsaved), now_ms);
}
