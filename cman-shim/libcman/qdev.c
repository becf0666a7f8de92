/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: the quorum device functions, implemented with votequorum's qdevice interface. */
#include <errno.h>
#include <string.h>
#include <syslog.h>

#include "private.h"

/* The longest device name that votequorum accepts, in bytes. */
#define NAME_MAX_BYTES (VOTEQUORUM_QDEVICE_MAX_NAME_LEN - 1)

CMAN_PUBLIC int cman_get_quorum_device(cman_handle_t handle, struct cman_qdev_info *info)
{
	const struct cman_stack *s = cache_get(handle, CACHE_MEMBER);

	if (!s)
		return -1;
	if (!info)
		return handle_fail(-EINVAL);
	return stack_device(s, info) ? 0 : handle_fail(-ENOENT);
}

/*
 * r->data is the device's name and r->number its votes. corosync's configuration fixes the votes
 * for all nodes, so a request for any other number fails.
 */
static int register_device(struct cman_stack *s, const struct cman_request *r)
{
	int error = cache_refresh(s, CACHE_MEMBER | CACHE_NODES);

	if (error)
		return error;
	if (table_by_name(&s->cache.table, r->data))
		return -EALREADY;
	if (r->number < 0 || (unsigned)r->number != s->own.qdevice_votes) {
		syslog(LOG_ERR,
		       "libcman: cannot register a quorum device with %d votes, because "
		       "quorum.device.votes in corosync.conf is %u; the two must be equal",
		       r->number, s->own.qdevice_votes);
		return -EINVAL;
	}
	return -text_errno(CS_RETRY(votequorum_qdevice_register(s->votes.handle, r->data)));
}

CMAN_PUBLIC int cman_register_quorum_device(cman_handle_t handle, char *name, int votes)
{
	const size_t length = name ? strnlen(name, NAME_MAX_BYTES + 1) : 0;
	const struct cman_request r = { .number = votes, .data = name, .length = length + 1 };

	if (!length || length > NAME_MAX_BYTES)
		return handle_fail(-EINVAL);
	return handle_call(handle, HANDLE_ADMIN, register_device, r);
}

static int unregister_device(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	struct cman_qdev_info device;
	int error = stack_query_votes(s);

	if (error)
		return error;
	if (!stack_device(s, &device))
		return -EINVAL;
	if (device.qi_state == CLUSTER_NODESTATE_MEMBER)
		return -EBUSY;
	return -text_errno(
		CS_RETRY(votequorum_qdevice_unregister(s->votes.handle, device.qi_name)));
}

CMAN_PUBLIC int cman_unregister_quorum_device(cman_handle_t handle)
{
	return handle_call(handle, HANDLE_ADMIN, unregister_device, (struct cman_request){ 0 });
}

/*
 * Cast the device's vote if r->number is nonzero, otherwise withdraw it. The vote names the current
 * ring ID. If the membership changes before it arrives (CS_ERR_MESSAGE_ERROR), try once more.
 */
static int poll_device(struct cman_stack *s, const struct cman_request *r)
{
	cs_error_t rc = CS_ERR_MESSAGE_ERROR;

	for (int i = 0; i < 2 && rc == CS_ERR_MESSAGE_ERROR; i++) {
		struct cman_qdev_info device;
		int error = stack_query_votes(s);

		if (error)
			return error;
		if (!stack_device(s, &device))
			return -EINVAL;
		rc = CS_RETRY(votequorum_qdevice_poll(
			s->votes.handle, device.qi_name, r->number != 0,
			(votequorum_ring_id_t){ .nodeid = s->membership.id.nodeid,
						.seq = s->membership.id.seq }));
	}
	return rc == CS_ERR_MESSAGE_ERROR ? -EAGAIN : -text_errno(rc);
}

CMAN_PUBLIC int cman_poll_quorum_device(cman_handle_t handle, int isavailable)
{
	return handle_call(handle, HANDLE_ADMIN, poll_device,
			   (struct cman_request){ .number = isavailable });
}
