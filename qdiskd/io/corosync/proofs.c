/* SPDX-License-Identifier: BSD-3-Clause */
/* Let all daemons agree on the newest finding about each node's fence devices; see cs_proofs().
 *
 * A daemon sends its whole table if that has a finding which no message has carried since the group last
 * changed. In a cluster that agrees, nothing is sent. */
#include "internal.h"

bool cs_proof_is_newer(const struct cs_proof *a, const struct cs_proof *b)
{
	if (a->wall_s != b->wall_s)
		return a->wall_s > b->wall_s;
	return a->kind != b->kind ? a->kind > b->kind : a->digest > b->digest;
}

bool cs_proof_is_valid(const struct cs_proof *proof)
{
	return proof->kind >= CS_PROOF_FENCING && proof->kind <= CS_PROOF_REFUTED &&
	       proof->wall_s > 0 && proof->wall_s <= CS_PROOF_WALL_MAX_S;
}

void cs_proofs(struct cs *cs, const struct cs_proof_table *local, struct cs_proof_table *ret_heard)
{
	(void)pthread_mutex_lock(&cs->lock);
	*ret_heard = cs->proofs.heard;
	cs->proofs.local = *local;
	cs->proofs.due = false;
	for (unsigned i = 0; i < QD_NODE_MAX; i++)
		cs->proofs.due |= cs_proof_is_newer(&local->node[i], &ret_heard->node[i]);
	(void)pthread_mutex_unlock(&cs->lock);
}

bool cs_proofs_take(struct cs *cs, struct cs_proof_table *ret_table)
{
	bool due;

	(void)pthread_mutex_lock(&cs->lock);
	due = cs->proofs.due;
	cs->proofs.due = false;
	if (due)
		*ret_table = cs->proofs.local;
	(void)pthread_mutex_unlock(&cs->lock);
	return due;
}

void cs_proofs_received(struct cs *cs, const struct cs_proof_table *table)
{
	(void)pthread_mutex_lock(&cs->lock);
	for (unsigned i = 0; i < QD_NODE_MAX; i++) {
		const struct cs_proof *proof = &table->node[i];

		if (cs_proof_is_valid(proof) && cs_proof_is_newer(proof, &cs->proofs.heard.node[i]))
			cs->proofs.heard.node[i] = *proof;
	}
	(void)pthread_mutex_unlock(&cs->lock);
}
