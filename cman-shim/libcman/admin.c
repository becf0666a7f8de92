/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: calls that change the cluster. */
#include <errno.h>
#include <limits.h>
#include <syslog.h>

#include "private.h"

/* Appears in the killed node's log, after "killed by node N because". */
#define KILL_REASON "we were killed by cman_tool or other application"

/* corosync's cmap key for the shutdown timeout, its default, and the largest value accepted. */
#define SHUTDOWN_TIMEOUT_KEY	"cfg.shutdown_timeout"
#define SHUTDOWN_TIMEOUT_MS	5000
#define SHUTDOWN_TIMEOUT_MAX_MS 3600000u

/* ---- Votes ---- */

/* r->number is the number of votes. r->node_id is 0 for the local node. */
static int set_votes(struct cman_stack *s, const struct cman_request *r)
{
	const uint32_t id = r->node_id ? r->node_id : s->node_id;
	const struct table_node *node;
	int error = r->number <= 0 ? -EINVAL : cache_refresh(s, CACHE_NODES);

	if (error)
		return error;
	node = table_by_id(&s->cache.table, id);
	if (!node || !node->member)
		return node ? -ENOTCONN : -ENOENT;
	return -text_errno(CS_RETRY(votequorum_setvotes(s->votes.handle, id, (unsigned)r->number)));
}

CMAN_PUBLIC int cman_set_votes(cman_handle_t handle, int votes, int nodeid)
{
	return handle_call(handle, HANDLE_ADMIN, set_votes,
			   (struct cman_request){ .number = votes, .node_id = (uint32_t)nodeid });
}

static int set_expected(struct cman_stack *s, const struct cman_request *r)
{
	int error = r->number <= 0 ? -EINVAL : cache_refresh(s, CACHE_MEMBER);

	if (error)
		return error;
	return -text_errno(CS_RETRY(votequorum_setexpected(s->votes.handle, (unsigned)r->number)));
}

CMAN_PUBLIC int cman_set_expected_votes(cman_handle_t handle, int expected_votes)
{
	return handle_call(handle, HANDLE_ADMIN, set_expected,
			   (struct cman_request){ .number = expected_votes });
}

/* ---- Nodes that leave ---- */

static int kill_node(struct cman_stack *s, const struct cman_request *r)
{
	int error = (int)r->node_id > 0 ? cache_refresh(s, CACHE_MEMBER | CACHE_NODES) : -EINVAL;
	const struct table_node *node;

	if (!error)
		error = cache_wait_for_query(s);
	if (error)
		return error;
	node = table_by_id(&s->cache.table, r->node_id);
	if (!node || !node->member)
		return -EINVAL;
	return -text_errno(
		CS_RETRY(corosync_cfg_kill_node(s->cfg.handle, r->node_id, KILL_REASON)));
}

CMAN_PUBLIC int cman_kill_node(cman_handle_t handle, int nodeid)
{
	return handle_call(handle, HANDLE_ADMIN, kill_node,
			   (struct cman_request){ .node_id = (uint32_t)nodeid });
}

/*
 * Return how long corosync will wait for its clients to answer a shutdown request, in milliseconds.
 * A value configured in <cman> is copied to corosync's key first; otherwise corosync's value
 * applies.
 */
static int shutdown_timeout(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	uint64_t ms = 0;
	int error = cache_wait_for_query(s);

	if (!error)
		error = stack_get_number(s, CMAN_KEY_SHUTDOWN_TIMEOUT, SHUTDOWN_TIMEOUT_MAX_MS,
					 &ms);
	if (error && error != -ENOENT && error != -EINVAL)
		return error;
	if (ms)
		error = -text_errno(CS_RETRY(
			cmap_set_uint32(s->cmap.handle, SHUTDOWN_TIMEOUT_KEY, (uint32_t)ms)));
	else
		error = stack_get_number(s, SHUTDOWN_TIMEOUT_KEY, INT_MAX, &ms);
	if (error && error != -ENOENT)
		return error;
	return error ? SHUTDOWN_TIMEOUT_MS : (int)ms;
}

/*
 * r->number is corosync's shutdown flag. If corosync exits before it replies, the request has
 * succeeded.
 */
static int try_shutdown(struct cman_stack *s, const struct cman_request *r)
{
	cs_error_t rc = CS_RETRY(
		corosync_cfg_try_shutdown(s->cfg.handle, (corosync_cfg_shutdown_flags_t)r->number));

	if (rc == CS_ERR_LIBRARY)
		return 0;
	return rc == CS_ERR_EXIST ? -EALREADY : -text_errno(rc);
}

CMAN_PUBLIC int cman_shutdown(cman_handle_t handle, int flags)
{
	struct cman_request r = { .number = flags & CMAN_SHUTDOWN_ANYWAY
						    ? COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS
						    : COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST };

	r.extra_ms = handle_call(handle, HANDLE_ADMIN, shutdown_timeout, r);
	if (r.extra_ms < 0)
		return -1;
	if (flags & CMAN_SHUTDOWN_REMOVED)
		syslog(LOG_WARNING, "libcman: corosync cannot lower the expected votes when a node "
				    "leaves; delete this node from the other nodes' configuration");
	return handle_call(handle, HANDLE_ADMIN, try_shutdown, r);
}

/* As in CMAN, an error from the reply itself is not returned: a late reply simply has no effect. */
static int reply(struct cman_stack *s, const struct cman_request *r)
{
	int error = cache_wait_for_query(s);

	if (!error)
		(void)corosync_cfg_replyto_shutdown(s->cfg.handle,
						    r->number ? COROSYNC_CFG_SHUTDOWN_FLAG_YES
							      : COROSYNC_CFG_SHUTDOWN_FLAG_NO);
	return error;
}

CMAN_PUBLIC int cman_replyto_shutdown(cman_handle_t handle, int yesno)
{
	return handle_call(handle, HANDLE_ANY, reply,
			   (struct cman_request){ .number = yesno, .ends = true });
}

/* Shut corosync down without consulting its clients. */
static int leave(struct cman_stack *s, const struct cman_request *r)
{
	int error = cache_refresh(s, CACHE_MEMBER);

	if (!error)
		error = cache_wait_for_query(s);
	if (!error)
		error = try_shutdown(s, r);
	return error == -ENOENT ? -ENOTCONN : error;
}

CMAN_PUBLIC int cman_leave_cluster(cman_handle_t handle, int reason)
{
	(void)reason; /* corosync has no use for it */
	return handle_call(handle, HANDLE_ADMIN, leave,
			   (struct cman_request){ .number = COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE });
}

/* ---- Configuration, flags, log ---- */

/* Reload corosync's configuration. r->number is the expected version, or 0 to accept any. */
static int set_version(struct cman_stack *s, const struct cman_request *r)
{
	const unsigned wanted = (unsigned)r->number;
	uint64_t running = 0;
	cs_error_t rc;
	int error = cache_refresh(s, CACHE_MEMBER);

	if (!error)
		error = cache_wait_for_query(s);
	if (!error)
		error = stack_get_version(s, &running);
	if (error || (wanted && wanted == running))
		return error;
	if (wanted && wanted < running)
		return -EPERM;
	rc = CS_RETRY(corosync_cfg_reload_config(s->cfg.handle));
	error = rc == CS_ERR_INVALID_PARAM ? -ENOENT : -text_errno(rc);
	if (!error)
		error = stack_get_version(s, &running);
	return !error && running < wanted ? -ENOENT : error;
}

CMAN_PUBLIC int cman_set_version(cman_handle_t handle, const cman_version_t *version)
{
	const struct cman_request r = { .number = version ? (int)version->cv_config : 0 };

	if (version && version->cv_major == CMAN_PROTOCOL_MAJOR &&
	    version->cv_minor == CMAN_PROTOCOL_MINOR && version->cv_patch == CMAN_PROTOCOL_PATCH)
		return handle_call(handle, HANDLE_ADMIN, set_version, r);
	return handle_fail(-EINVAL);
}

static int set_debuglog(struct cman_stack *s, const struct cman_request *r)
{
	const char *debug = r->number > CMAN_DEBUGLOG_NONE ? "on" : "off";
	int error = cache_wait_for_query(s);

	return error ? error
		     : -text_errno(
			       CS_RETRY(cmap_set_string(s->cmap.handle, "logging.debug", debug)));
}

CMAN_PUBLIC int cman_set_debuglog(cman_handle_t handle, int subsystems)
{
	return handle_call(handle, HANDLE_ADMIN, set_debuglog,
			   (struct cman_request){ .number = subsystems });
}

/* ---- Stubs. No known program needs them; they exist so that programs still link. ---- */

CMAN_PUBLIC int cman_set_dirty(cman_handle_t handle)
{
	return handle_find(handle) ? 0 : -1;
}

CMAN_PUBLIC int cman_node_fenced(cman_handle_t handle, UNUSED int nodeid,
				 UNUSED uint64_t fence_time, UNUSED char *agent)
{
	return handle_find(handle) ? 0 : -1;
}

CMAN_PUBLIC int cman_get_fenceinfo(cman_handle_t handle, UNUSED int nodeid, uint64_t *fence_time,
				   int *fenced, char *agent)
{
	if (!fence_time || !fenced)
		return handle_fail(-EINVAL);
	*fence_time = 0;
	*fenced = 0;
	if (agent)
		agent[0] = '\0';
	return handle_find(handle) ? 0 : -1;
}

#define WITHOUT_BARRIERS(function, ...)       \
	CMAN_PUBLIC int function(__VA_ARGS__) \
	{                                     \
		return handle_fail(-ENOSYS);  \
	}
WITHOUT_BARRIERS(cman_barrier_register, UNUSED cman_handle_t handle, UNUSED const char *name,
		 UNUSED int flags, UNUSED int nodes)
WITHOUT_BARRIERS(cman_barrier_change, UNUSED cman_handle_t handle, UNUSED const char *name,
		 UNUSED int attribute, UNUSED int arg)
WITHOUT_BARRIERS(cman_barrier_wait, UNUSED cman_handle_t handle, UNUSED const char *name)
WITHOUT_BARRIERS(cman_barrier_delete, UNUSED cman_handle_t handle, UNUSED const char *name)
