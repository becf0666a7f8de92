/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how the daemon shortens and restores corosync's consensus timeout while others change it
 * too. A table takes the place of libcmap, so that a change can come between any two calls. */
#include <corosync/cmap.h>
#include <string.h>
#include <sys/socket.h>

#include "../test.h"

#include "corosync/internal.h"

enum { SHORT_MS = 600, CONFIGURED_MS = 3600, NEWER_MS = 5000 };

static struct cs cs;
static struct key {
	const char *name;
	uint32_t value; /* 0 if the key does not exist */
} keys[] = { { CS_KEY_CONSENSUS, 0 },
	     { CS_KEY_CONSENSUS_SHORT, 0 },
	     { CS_KEY_CONSENSUS_CONFIGURED, 0 },
	     { "runtime.config.totem.join", 50 } };
static uint32_t *const consensus = &keys[0].value;

static cmap_notify_fn_t notify;
static uint32_t history[8]; /* the values of totem.consensus; the first has been notified */
static unsigned change_count;
static unsigned calls_until_reload; /* 0 if there is no reload */
static uint32_t reloaded_ms;

/* ---- The stand-in for libcmap ---- */

static uint32_t *value_of(const char *name)
{
	struct key *key = keys;

	while (strcmp(key->name, name) != 0)
		assert_true(++key < keys + sizeof(keys) / sizeof(keys[0]));
	return &key->value;
}

static void store(uint32_t *where, uint32_t value)
{
	if (where == consensus && value != *where) {
		assert_true(++change_count < sizeof(history) / sizeof(history[0]));
		history[change_count] = value;
	}
	*where = value;
}

static void call_begins(void)
{
	if (calls_until_reload && --calls_until_reload == 0)
		store(consensus, reloaded_ms);
}

cs_error_t cmap_get_uint32(cmap_handle_t handle, const char *name, uint32_t *ret_value)
{
	(void)handle;
	call_begins();
	if (!*value_of(name))
		return CS_ERR_NOT_EXIST;
	*ret_value = *value_of(name);
	return CS_OK;
}

cs_error_t cmap_set_uint32(cmap_handle_t handle, const char *name, uint32_t value)
{
	(void)handle;
	call_begins();
	store(value_of(name), value);
	return CS_OK;
}

cs_error_t cmap_delete(cmap_handle_t handle, const char *name)
{
	return cmap_set_uint32(handle, name, 0);
}

static struct cmap_notify_value notified(const uint32_t *value)
{
	return (struct cmap_notify_value){ .type = CMAP_VALUETYPE_UINT32,
					   .len = *value ? sizeof(*value) : 0,
					   .data = value };
}

cs_error_t cmap_dispatch(cmap_handle_t handle, cs_dispatch_flags_t how)
{
	(void)how;
	for (const uint32_t *old = history; old < history + change_count; old++) {
		const int32_t event = !old[0]	? CMAP_TRACK_ADD
				      : !old[1] ? CMAP_TRACK_DELETE
						: CMAP_TRACK_MODIFY;

		notify(handle, 0, event, CS_KEY_CONSENSUS, notified(old + 1), notified(old),
		       &cs.cmap);
	}
	history[0] = *consensus;
	change_count = 0;
	return CS_OK;
}

cs_error_t cmap_initialize(cmap_handle_t *ret_handle)
{
	*ret_handle = 1;
	return CS_OK;
}

cs_error_t cmap_fd_get(cmap_handle_t handle, int *ret_fd)
{
	(void)handle;
	*ret_fd = -1;
	return CS_OK;
}

/* The connection counts as one to a process of root. */
int getsockopt(int fd, int level, int name, void *ret_value, socklen_t *size)
{
	(void)fd, (void)level, (void)name;
	memset(ret_value, 0, *size);
	return 0;
}

cs_error_t cmap_track_add(cmap_handle_t handle, const char *name, int32_t events,
			  cmap_notify_fn_t function, void *data, cmap_track_handle_t *ret_track)
{
	(void)handle, (void)events, (void)data;
	if (strcmp(name, CS_KEY_CONSENSUS) == 0)
		notify = function;
	*ret_track = 1;
	return CS_OK;
}

/* ---- The tests ---- */

/* Connect as a new daemon does. */
static void daemon_starts(void)
{
	char error[CS_ERROR_LEN];

	memset(&cs, 0, sizeof(cs));
	history[0] = *consensus;
	change_count = calls_until_reload = 0;
	is(cs_cmap_open(&cs.cmap, &cs.call, error, sizeof(error)), 0);
}

static void shortened_from(uint32_t configured_ms)
{
	*consensus = configured_ms;
	keys[1].value = keys[2].value = 0;
	daemon_starts();
	cs_consensus_apply(&cs, SHORT_MS);
	is(cs_cmap_dispatch(&cs.cmap), 0);
	is(*consensus, SHORT_MS);
}

static void restore_leaves(uint32_t expected_ms)
{
	cs_consensus_apply(&cs, /* short_ms */ 0);
	is(*consensus, expected_ms);
	is(*value_of(CS_KEY_CONSENSUS_SHORT), 0);
	is(*value_of(CS_KEY_CONSENSUS_CONFIGURED), 0);
}

CASE(configured_consensus_is_restored, NULL, shortened_from(CONFIGURED_MS),
     restore_leaves(CONFIGURED_MS))
CASE(default_consensus_is_restored_by_deleting_the_key, NULL, shortened_from(0), restore_leaves(0))
CASE(consensus_is_restored_by_the_next_daemon, NULL, shortened_from(CONFIGURED_MS), daemon_starts(),
     restore_leaves(CONFIGURED_MS))
CASE(consensus_that_was_changed_meanwhile_is_kept, NULL, shortened_from(CONFIGURED_MS),
     store(consensus, NEWER_MS), daemon_starts(), restore_leaves(NEWER_MS))

/* The reload sets the key or deletes it, before each of the restore's calls in turn. */
TEST(consensus_of_a_reload_during_the_restore_is_kept)
{
	for (unsigned call = 1; call <= 6; call++) {
		for (reloaded_ms = 0; reloaded_ms <= NEWER_MS; reloaded_ms += NEWER_MS) {
			shortened_from(CONFIGURED_MS);
			calls_until_reload = call;
			restore_leaves(reloaded_ms);
			is(calls_until_reload, 0);
		}
	}
}
