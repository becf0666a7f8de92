/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * libcman: data messages and ports, implemented with CPG.
 *
 * Each port has two CPG groups:
 *  - The members of "cman.port.N" are the processes that have bound the port, at most one per node.
 *    A node is listening on the port if it is in this group.
 *  - "cman.data.N" carries the messages. CPG requires a sender to be a member, so a process that
 *    has not bound the port joins the group for one message.
 *
 * CPG delivers joins and messages in a single order. A message that is sent after a node has been
 * seen listening is therefore sure to reach that node.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "private.h"

#define CMAN_HEADER_SIZE 28	    /* CMAN included its header in the returned length */
#define DATA_MAGIC	 0x434d4431 /* "CMD1" */

/* The header that precedes the application's data. Numbers are big-endian. */
struct data_head {
	uint32_t magic;
	uint32_t target; /* node ID; 0 for all nodes */
	uint8_t port;	 /* the sender's port; 0 if it has none */
	uint8_t zeros[3];
};

/*
 * CPG identifies a member by node and process. A handle that sends to a port that another handle in
 * this process has bound must therefore use that handle's connection. `bound` lists the handles
 * with a port. The lock protects the list, and is held while sending or closing a data connection.
 */
static pthread_mutex_t data_lock = PTHREAD_MUTEX_INITIALIZER;
static struct cman_stack *bound;

/* ---- Receiving ---- */

/* Count the processes of a node in the list, excluding the one whose PID is `but_pid`. */
static unsigned count_of_node(const struct cpg_address *list, size_t count, uint32_t node_id,
			      uint32_t but_pid)
{
	unsigned found = 0;

	for (size_t i = 0; i < count; i++)
		found += list[i].nodeid == node_id && list[i].pid != but_pid;
	return found;
}

void data_port_changes(cpg_handle_t handle, UNUSED const struct cpg_name *group,
		       const struct cpg_address *members, size_t peer_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count)
{
	struct cman_stack *s = call_stack();

	if (handle != s->bound.handle)
		return;
	/*
	 * The first membership after our join decides whether we own the port on this node. The
	 * process that joined first owns it, and all processes see the joins in the same order.
	 */
	if (s->port_state == PORT_JOINING) {
		s->port_state = count_of_node(members, peer_count, s->node_id, (uint32_t)getpid())
					? PORT_TAKEN
					: PORT_OURS;
		return;
	}
	/* From then on, report when a node's first process joins or its last process leaves. */
	for (size_t i = 0; i < joined_count; i++) {
		uint32_t id = joined[i].nodeid;

		if (count_of_node(members, peer_count, id, 0) ==
		    count_of_node(joined, joined_count, id, 0))
			notify_event(s, CMAN_REASON_PORTOPENED, (int)id);
	}
	for (size_t i = 0; i < left_count; i++) {
		if (count_of_node(members, peer_count, left[i].nodeid, 0) == 0)
			notify_event(s, CMAN_REASON_PORTCLOSED, (int)left[i].nodeid);
	}
}

void data_arrives(struct cman_stack *s, uint32_t node_id, const void *data, size_t length)
{
	struct data_head head;
	struct cman_message *m;

	if (length < sizeof(head) || length > sizeof(head) + DATA_MAX)
		return;
	memcpy(&head, data, sizeof(head));
	if (ntohl(head.magic) != DATA_MAGIC || (head.target && ntohl(head.target) != s->node_id))
		return;
	m = queue_push(&s->queue, MESSAGE_DATA, length - sizeof(head));
	if (!m)
		return;
	m->node_id = (int)node_id;
	m->port = head.port;
	memcpy(m->body, (const char *)data + sizeof(head), m->length);
}

/* ---- Binding ---- */

/*
 * Connect to CPG and join a group. Return -EEXIST if another connection of this process is already
 * a member.
 */
static int open_member(struct cman_conn *c, struct cpg_name name)
{
	int error = conn_add(c, SERVICE_CPG);
	cs_error_t rc;

	if (error)
		return error;
	rc = CS_RETRY(cpg_join(c->handle, &name));
	if (rc != CS_OK)
		conn_close(c);
	return rc == CS_ERR_EXIST ? -EEXIST : -text_errno(rc);
}

static int open_data(struct cman_stack *s, uint8_t port)
{
	int error = open_member(&s->data, port_group_name("data", port));

	return error ? error : stack_listen(s, &s->data);
}

/* Wait until our join is confirmed, which determines which process owns the port. */
static int await_port(struct cman_stack *s)
{
	int taken = 1;

	while (s->port_state == PORT_JOINING && taken > 0) {
		taken = conn_dispatch(&s->bound);
		if (taken == 0 && call_again(CS_ERR_TRY_AGAIN))
			taken = 1;
	}
	if (taken <= 0)
		return taken ? taken : -EAGAIN;
	return s->port_state == PORT_OURS ? 0 : -EADDRINUSE;
}

static void close_data(struct cman_stack *s)
{
	(void)pthread_mutex_lock(&data_lock);
	conn_close(&s->data);
	(void)pthread_mutex_unlock(&data_lock);
}

void data_close(struct cman_stack *s)
{
	struct cman_stack **at = &bound;

	close_data(s);
	(void)pthread_mutex_lock(&data_lock);
	while (*at && *at != s)
		at = &(*at)->next_bound;
	if (*at)
		*at = s->next_bound;
	(void)pthread_mutex_unlock(&data_lock);
	s->port = 0;
	conn_close(&s->bound);
}

/* Join the data group first, because a node that sees us listening may send immediately. */
static int bind_port(struct cman_stack *s, uint8_t port)
{
	int error = open_data(s, port);

	s->port_state = PORT_JOINING;
	if (!error)
		error = open_member(&s->bound, port_group_name("port", port));
	if (!error)
		error = await_port(s);
	if (!error)
		error = stack_listen(s, &s->bound);
	if (error) {
		data_close(s);
		return error == -EEXIST ? -EADDRINUSE : error;
	}
	(void)pthread_mutex_lock(&data_lock);
	s->port = port;
	s->next_bound = bound;
	bound = s;
	(void)pthread_mutex_unlock(&data_lock);
	notify_event(s, CMAN_REASON_PORTOPENED, (int)s->node_id);
	return 0;
}

/* r->number is the port, and r->data points to the callback. */
static int start_recv_data(struct cman_stack *s, const struct cman_request *r)
{
	int error = 0;

	if (s->port && s->port != r->number)
		return -EADDRINUSE;
	if (!s->port)
		error = bind_port(s, (uint8_t)r->number);
	else if (!s->data.handle)
		error = open_data(s, (uint8_t)r->number);
	if (!error)
		memcpy(&s->receive, r->data, sizeof(s->receive));
	return error;
}

CMAN_PUBLIC int cman_start_recv_data(cman_handle_t handle, cman_datacallback_t callback,
				     uint8_t port)
{
	const struct cman_request r = { .number = port,
					.data = &callback,
					.length = sizeof(callback) };

	if (!port || !callback)
		return handle_fail(-EINVAL);
	return handle_call(handle, HANDLE_CLIENT, start_recv_data, r);
}

/* The port stays bound, but its messages are no longer received. */
static int end_recv_data(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	close_data(s);
	s->receive = NULL;
	queue_drop(&s->queue, MESSAGE_DATA);
	return 0;
}

CMAN_PUBLIC int cman_end_recv_data(cman_handle_t handle)
{
	return handle_call(handle, HANDLE_ANY, end_recv_data,
			   (struct cman_request){ .ends = true });
}

/* ---- Sending ---- */

/* Send over the connection of the handle that has bound the port, or join the group for one
 * message. */
static int send_to_port(uint8_t port, const struct iovec parts[2])
{
	const unsigned count = parts[1].iov_len ? 2 : 1;
	struct cman_conn guest = { .handle = 0 };
	const struct cman_conn *c = &guest;
	int error = 0;

	for (struct cman_stack *other = bound; other; other = other->next_bound) {
		if (other->port == port && other->data.handle)
			c = &other->data;
	}
	if (c == &guest)
		error = open_member(&guest, port_group_name("data", port));
	if (!error)
		error = -text_errno(
			CS_RETRY(cpg_mcast_joined(c->handle, CPG_TYPE_AGREED, parts, count)));
	conn_close(&guest); /* the message is sent before the leave */
	return error;
}

/* r->number is the destination port, or 0 for the bound port. r->node_id is the recipient. */
static int send_data(struct cman_stack *s, const struct cman_request *r)
{
	const uint8_t port = r->number ? (uint8_t)r->number : s->port;
	struct data_head head = { .magic = htonl(DATA_MAGIC),
				  .target = htonl(r->node_id),
				  .port = s->port };
	const struct iovec parts[2] = {
		{ .iov_base = &head, .iov_len = sizeof(head) },
		{ .iov_base = s->call.data, .iov_len = r->length },
	};
	int error;

	if (!port)
		return -EINVAL;
	(void)pthread_mutex_lock(&data_lock);
	error = send_to_port(port, parts);
	(void)pthread_mutex_unlock(&data_lock);
	return error ? error : (int)r->length + CMAN_HEADER_SIZE;
}

CMAN_PUBLIC int cman_send_data(cman_handle_t handle, const void *buf, int len, int flags,
			       uint8_t port, int nodeid)
{
	const struct cman_request r = {
		.number = port, .node_id = (uint32_t)nodeid, .data = buf, .length = (size_t)len
	};

	(void)flags; /* CPG always delivers in total order, so the flags make no difference */
	if (len < 0 || (len && !buf) || nodeid < 0)
		return handle_fail(-EINVAL);
	if (len > DATA_MAX)
		return handle_fail(-EMSGSIZE);
	return handle_call(handle, HANDLE_CLIENT, send_data, r);
}
