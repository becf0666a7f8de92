/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: opens and closes a handle's connections to corosync, and performs the basic queries. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "io/corosync/number.h"
#include "private.h"

struct cman_stack *stack_new(void)
{
	struct cman_stack *s = calloc(1, sizeof(*s));
	int error;

	if (!s)
		return NULL;
	s->limit_ms = CALL_LIMIT_MS;
	error = queue_init(&s->queue);
	s->sources_fd = error ? -1 : epoll_create1(EPOLL_CLOEXEC);
	if (s->sources_fd >= 0)
		return s;
	error = error ? -error : errno;
	stack_end(s);
	errno = error;
	return NULL;
}

int stack_listen(struct cman_stack *s, const struct cman_conn *c)
{
	struct epoll_event event = { .events = EPOLLIN };

	if (epoll_ctl(s->sources_fd, EPOLL_CTL_ADD, c->fd, &event) == 0 || errno == EEXIST)
		return 0;
	return -errno;
}

/*
 * Derive the timeout of a call from the active token timeout. Keep the default if that is unknown.
 */
static int load_call_timeout(struct cman_stack *s)
{
	uint64_t token_ms = 0;
	int error = stack_get_number(s, "runtime.config.totem.token", UINT32_MAX, &token_ms);

	if (!error)
		s->limit_ms = call_limit_ms(token_ms);
	return error == -ENOENT ? 0 : error;
}

int stack_open(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	int error = conn_open(&s->cmap, SERVICE_CMAP);

	if (!error)
		error = conn_open(&s->quorum, SERVICE_QUORUM);
	if (!error)
		error = conn_open(&s->votes, SERVICE_VOTES);
	if (!error)
		error = conn_open(&s->cfg, SERVICE_CFG);
	if (!error) /* track the quorum state that corosync's clients see */
		error = -text_errno_connect(CS_RETRY(
			quorum_trackstart(s->quorum.handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES)));
	if (!error)
		error = -text_errno_connect(
			CS_RETRY(corosync_cfg_local_get(s->cfg.handle, &s->node_id)));
	if (!error)
		error = load_call_timeout(s);
	/*
	 * Always watch the votequorum connection, so that the application notices if corosync
	 * exits.
	 */
	return error ? error : stack_listen(s, &s->votes);
}

void stack_end(struct cman_stack *s)
{
	const bool query_pending = s->query_pending && s->query.pid == getpid();

	s->query_pending = false;
	if (query_pending && call_abandon(&s->query))
		return;
	data_close(s);
	conn_close(&s->cfg);
	conn_close(&s->votes);
	conn_close(&s->quorum);
	conn_close(&s->cmap);
	cache_free(&s->cache);
	cache_free(&s->query_result);
	queue_done(&s->queue);
	if (s->sources_fd >= 0)
		(void)close(s->sources_fd); /* an error cannot lose data */
	free(s);
}

int stack_get_text(struct cman_stack *s, const char *key, char *text, size_t size)
{
	char *value = NULL;
	int error = -text_errno(CS_RETRY(cmap_get_string(s->cmap.handle, key, &value)));

	if (error || !value)
		return error;
	(void)snprintf(text, size, "%s", value); /* truncation is intended */
	free(value);
	return 0;
}

int stack_decode_number(cmap_value_types_t type, const void *raw, size_t length, uint64_t max,
			uint64_t *ret_value)
{
	char text[24], *end;
	uint64_t value = 0;

	if (type == CMAP_VALUETYPE_STRING) {
		/* `raw` may or may not be NUL-terminated. */
		(void)snprintf(text, sizeof(text), "%.*s",
			       (int)(length < INT_MAX ? length : INT_MAX), (const char *)raw);
		errno = 0;
		value = strtoull(text, &end, 10);
		if (text[0] < '0' || text[0] > '9' || *end || errno)
			return -EINVAL;
	} else if (!cs_number(type, raw, &value)) {
		return -EINVAL;
	}
	if (value > max)
		return -EINVAL;
	*ret_value = value;
	return 0;
}

int stack_get_number(struct cman_stack *s, const char *key, uint64_t max, uint64_t *ret_value)
{
	cmap_value_types_t type = CMAP_VALUETYPE_BINARY;
	unsigned char raw[24];
	size_t length = 0;
	int error = -text_errno(CS_RETRY(
		(length = sizeof(raw), cmap_get(s->cmap.handle, key, raw, &length, &type))));

	return error ? error : stack_decode_number(type, raw, length, max, ret_value);
}

int stack_get_version(struct cman_stack *s, uint64_t *ret_version)
{
	static const char *const key[] = { CMAN_KEY_VERSION, CMAN_KEY_VERSION_COROSYNC };
	uint64_t highest = 0;

	for (unsigned i = 0; i < 2; i++) {
		uint64_t version = 0;
		int error = stack_get_number(s, key[i], UINT32_MAX, &version);

		if (error && error != -ENOENT && error != -EINVAL)
			return error;
		highest = version > highest ? version : highest;
	}
	*ret_version = highest;
	return 0;
}

int stack_query_votes(struct cman_stack *s)
{
	cs_error_t rc;
	int error;

	s->membership_queried = true;
	rc = CS_RETRY(votequorum_trackstart(s->votes.handle, CONN_QUERY_CONTEXT, CS_TRACK_CURRENT));
	/*
	 * If notifications are already enabled, corosync sends the state but returns CS_ERR_EXIST.
	 * The reply is queued before the call returns.
	 */
	error = rc == CS_ERR_EXIST ? 0 : -text_errno(rc);
	if (!error)
		error = conn_dispatch_all(&s->votes);
	if (!error)
		error = conn_dispatch_all(&s->quorum);
	return error ? error : stack_votes(s, s->node_id, &s->own);
}

bool stack_is_syncing(const struct cman_stack *s)
{
	return s->view.ring_id.seq != s->membership.id.seq ||
	       s->view.ring_id.nodeid != s->membership.id.nodeid;
}

int stack_votes(struct cman_stack *s, uint32_t node_id, struct votequorum_info *ret_info)
{
	struct votequorum_info info = { 0 }; /* a call that fails leaves garbage in it */
	int error = -text_errno(CS_RETRY(votequorum_getinfo(s->votes.handle, node_id, &info)));

	if (!error)
		*ret_info = info;
	return error;
}

/* Convert a socket address from corosync, clearing the port and the unused bytes. */
static struct cman_node_address plain_address(const char raw[sizeof(struct sockaddr_in6)])
{
	struct cman_node_address address = text_address("");
	struct sockaddr_in6 in6;

	memcpy(&in6, raw, sizeof(in6));
	in6.sin6_port = 0; /* sin_port has the same offset */
	if (in6.sin6_family == AF_INET6)
		address.cna_addrlen = sizeof(struct sockaddr_in6);
	else if (in6.sin6_family == AF_INET)
		address.cna_addrlen = sizeof(struct sockaddr_in);
	memcpy(address.cna_address, &in6, (size_t)address.cna_addrlen);
	return address;
}

int stack_addresses(struct cman_stack *s, uint32_t node_id,
		    struct cman_node_address addresses[CMAN_LINKS_MAX])
{
	corosync_cfg_node_address_t raw[CMAN_LINKS_MAX];
	int count = 0, error;

	memset(raw, 0, sizeof(raw));
	error = -text_errno(CS_RETRY(
		corosync_cfg_get_node_addrs(s->cfg.handle, node_id, CMAN_LINKS_MAX, &count, raw)));
	if (error)
		return error;
	if (count < 0 || count > CMAN_LINKS_MAX)
		return -EIO;
	for (int i = 0; i < count; i++)
		addresses[i] = plain_address(raw[i].address);
	return count;
}

bool stack_device(const struct cman_stack *s, struct cman_qdev_info *ret_info)
{
	const unsigned available =
		VOTEQUORUM_INFO_QDEVICE_ALIVE | VOTEQUORUM_INFO_QDEVICE_CAST_VOTE;

	if (!(s->own.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED))
		return false;
	memset(ret_info, 0, sizeof(*ret_info));
	memcpy(ret_info->qi_name, s->own.qdevice_name,
	       strnlen(s->own.qdevice_name, sizeof(s->own.qdevice_name)));
	ret_info->qi_votes = (int)s->own.qdevice_votes;
	ret_info->qi_state = (s->own.flags & available) == available ? CLUSTER_NODESTATE_MEMBER
								     : CLUSTER_NODESTATE_DEAD;
	return true;
}
