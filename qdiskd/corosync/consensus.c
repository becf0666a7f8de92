/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Shorten corosync's consensus timeout and restore it. qdiskd/protocol/consensus.c decides when.
 *
 * Corosync applies a change of the cmap key totem.consensus at once. Before this file changes the
 * key, it records the old and the new value in two cmap keys of its own. The record thus lives
 * exactly as long as the corosync process, and the next daemon can restore the timeout if this one
 * is killed. The record counts only while totem.consensus still has the short value. After a reload
 * or a change by an administrator, it is only deleted.
 */
#include <corosync/cmap.h>
#include <corosync/corotypes.h>

#include "internal.h"

/* Read a key. A key that does not exist has the value 0. Return a cs_error_t. */
static int key_get(struct cs *cs, const char *key, uint32_t *ret_value)
{
	int rc;

	*ret_value = 0;
	rc = CS_CALL(&cs->call, cmap_get_uint32(cs->cmap.handle, key, ret_value));
	return rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
}

/* Set a key, or delete it if the value is 0. Return a cs_error_t. */
static int key_set(struct cs *cs, const char *key, uint32_t value)
{
	int rc;

	if (value)
		return CS_CALL(&cs->call, cmap_set_uint32(cs->cmap.handle, key, value));
	rc = CS_CALL(&cs->call, cmap_delete(cs->cmap.handle, key));
	return rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
}

/* Replace the short value with the configured one. Return a cs_error_t.
 *
 * cmap cannot compare and set in one step. A reload that has waited for the token is executed just
 * when the peer returns, and may come first. The notifications show which value has replaced the short
 * one, and that value is put back if this function has overwritten it. */
static int short_value_replace(struct cs *cs, uint32_t short_ms, uint32_t configured_ms)
{
	struct cs_cmap *cmap = &cs->cmap;
	int rc;

	cmap->short_consensus_ms = short_ms;
	cmap->replacement_consensus_ms = configured_ms;
	rc = key_set(cs, CS_KEY_CONSENSUS, configured_ms);
	if (rc != CS_OK)
		return rc;
	if (cs_cmap_dispatch(cmap) < 0)
		return CS_ERR_LIBRARY;
	if (cmap->replacement_consensus_ms == configured_ms)
		return CS_OK;
	return key_set(cs, CS_KEY_CONSENSUS, cmap->replacement_consensus_ms);
}

/* Undo the change that the record describes, if there is one. Return a cs_error_t. */
static int restore(struct cs *cs)
{
	uint32_t short_ms, configured_ms = 0, current_ms = 0;
	int rc = key_get(cs, CS_KEY_CONSENSUS_SHORT, &short_ms);

	if (rc != CS_OK || !short_ms)
		return rc;
	rc = key_get(cs, CS_KEY_CONSENSUS_CONFIGURED, &configured_ms);
	if (rc == CS_OK)
		rc = key_get(cs, CS_KEY_CONSENSUS, &current_ms);
	if (rc == CS_OK && current_ms == short_ms)
		rc = short_value_replace(cs, short_ms, configured_ms);
	if (rc == CS_OK)
		rc = key_set(cs, CS_KEY_CONSENSUS_SHORT, 0);
	if (rc == CS_OK)
		rc = key_set(cs, CS_KEY_CONSENSUS_CONFIGURED, 0);
	return rc;
}

/* Record the configured value, and replace it. Return a cs_error_t. */
static int shorten(struct cs *cs, uint32_t short_ms)
{
	uint32_t join_ms, configured_ms = 0;
	int rc = key_get(cs, "runtime.config.totem.join", &join_ms);

	/* Corosync must be able to repeat its join message before the consensus timeout ends. */
	if (rc == CS_OK && short_ms <= join_ms) {
		cs_state_error(&cs->updates,
			       "corosync's consensus timeout was not shortened to %u ms, because "
			       "totem.join is %u ms; reduce totem.join for a faster failover",
			       short_ms, join_ms);
		return CS_OK;
	}
	if (rc == CS_OK)
		rc = key_get(cs, CS_KEY_CONSENSUS, &configured_ms);
	if (rc == CS_OK)
		rc = key_set(cs, CS_KEY_CONSENSUS_CONFIGURED, configured_ms);
	if (rc == CS_OK)
		rc = key_set(cs, CS_KEY_CONSENSUS_SHORT, short_ms);
	if (rc == CS_OK)
		rc = key_set(cs, CS_KEY_CONSENSUS, short_ms);
	return rc;
}

void cs_consensus_apply(struct cs *cs, uint32_t short_ms)
{
	int rc = restore(cs);

	cs->cmap.short_consensus_ms = short_ms;
	if (rc == CS_OK && short_ms)
		rc = shorten(cs, short_ms);
	if (cs_gone(rc))
		cs->lost = true;
	else if (rc != CS_OK)
		cs_state_error(&cs->updates,
			       "corosync's consensus timeout could not be %s: %s; "
			       "'corosync-cfgtool -R' restores the configured value",
			       short_ms ? "shortened" : "restored", cs_strerror((cs_error_t)rc));
}
