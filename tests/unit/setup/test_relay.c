/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the relay against a user who can record and send corosync's messages, but has no key.
 * The server runs in a child process, and a pair of sockets takes the place of corosync. */
#include <corosync/cpg.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper_fixture.h"

#include "setup/command.h"
#include "setup/helper.h"

enum { CALLER, SERVER, MESSAGES_PER_CALL = 2 };

static int sockets[2], side;
static pid_t server;
static cpg_deliver_fn_t deliver;
static cpg_confchg_fn_t report_members;
static void *context;

/* corosync's key file. A server keeps the one that it has started with. */
static struct key_file {
	char bytes[256];
	size_t size;
	struct stat stat;
} key;

/* If there are any, the next event reports these members of the group. */
static struct cpg_address members[2];
static size_t member_count;

/* The first messages that the caller has sent and received. */
static struct recording {
	struct iovec message[MESSAGES_PER_CALL];
	char bytes[MESSAGES_PER_CALL][16384];
	unsigned count;
} requests, replies;

/* This is shared with the server. */
static struct handler {
	unsigned runs;
	bool fails;
	char input[32], output[32];
} * handler;

/* ---- Stubs for the handler and for corosync's key file ---- */

bool command_run_and_wait(struct runner_command command, char *ret_output, size_t output_size)
{
	memset(ret_output, 0, output_size);
	(void)snprintf(handler->input, sizeof(handler->input), "%s", command.input);
	(void)snprintf(ret_output, output_size, "%s", handler->output);
	handler->runs++;
	return !handler->fails;
}

FILE *fopen(const char *path, const char *mode)
{
	FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen64");

	if (strcmp(path, "/etc/corosync/authkey") == 0)
		return fmemopen(key.bytes, key.size, "r");
	return strcmp(path, "/etc/corosync/corosync.conf") == 0 ? NULL : real(path, mode);
}

/* The key has no descriptor. The other end of each socket belongs to root. */
int fstat(int fd, struct stat *ret_file)
{
	*ret_file = key.stat;
	return fd < 0 ? 0 : fstatat(fd, "", ret_file, AT_EMPTY_PATH);
}

int getsockopt(int fd, int level, int name, void *ret_value, socklen_t *size)
{
	(void)fd, (void)level, (void)name;
	memset(ret_value, 0, *size);
	return 0;
}

/* ---- The stand-in for libcpg ---- */

static void record(struct recording *r, const void *bytes, size_t size)
{
	if (r->count == MESSAGES_PER_CALL)
		return;
	r->message[r->count] = (struct iovec){ memcpy(r->bytes[r->count], bytes, size), size };
	r->count++;
}

cs_error_t cpg_initialize(cpg_handle_t *ret_handle, cpg_callbacks_t *callbacks)
{
	*ret_handle = 1;
	deliver = callbacks->cpg_deliver_fn;
	report_members = callbacks->cpg_confchg_fn;
	return CS_OK;
}

cs_error_t cpg_context_set(cpg_handle_t handle, void *value)
{
	(void)handle;
	context = value;
	return CS_OK;
}

cs_error_t cpg_context_get(cpg_handle_t handle, void **ret_value)
{
	(void)handle;
	*ret_value = context;
	return CS_OK;
}

cs_error_t cpg_fd_get(cpg_handle_t handle, int *ret_fd)
{
	(void)handle;
	*ret_fd = sockets[side];
	return CS_OK;
}

cs_error_t cpg_local_get(cpg_handle_t handle, unsigned *ret_id)
{
	(void)handle;
	*ret_id = side == SERVER ? 2 : 1;
	return CS_OK;
}

cs_error_t cpg_join(cpg_handle_t handle, const struct cpg_name *group)
{
	(void)handle, (void)group;
	return CS_OK;
}

cs_error_t cpg_mcast_joined(cpg_handle_t handle, cpg_guarantee_t order, const struct iovec *data,
			    unsigned count)
{
	(void)handle, (void)order;
	record(&requests, data->iov_base, data->iov_len);
	return writev(sockets[side], data, (int)count) > 0 ? CS_OK : CS_ERR_LIBRARY;
}

cs_error_t cpg_dispatch(cpg_handle_t handle, cs_dispatch_flags_t how)
{
	char bytes[sizeof(replies.bytes[0])];
	const ssize_t size = read(sockets[side], bytes, sizeof(bytes));

	(void)how;
	if (size <= 0)
		return CS_ERR_LIBRARY;
	if (member_count) {
		report_members(handle, NULL, members, member_count, NULL, 0, NULL, 0);
		return CS_OK;
	}
	record(&replies, bytes, (size_t)size);
	deliver(handle, NULL, side == SERVER ? 1 : 2, 0, bytes, (size_t)size);
	return CS_OK;
}

/* ---- The tests ---- */

static void server_start(void)
{
	is(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, sockets), 0);
	is(fflush(stdout), 0);
	server = fork();
	assert_true(server >= 0);
	if (server > 0)
		return;
	side = SERVER;
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)close(STDERR_FILENO); /* it logs each request */
	_exit(helper_relay_serve(NULL));
}

static void server_stop(void)
{
	is(kill(server, SIGKILL), 0);
	is(waitpid(server, NULL, 0), server);
	is(close(sockets[CALLER]), 0);
	is(close(sockets[SERVER]), 0);
}

/* Return the caller's exit status. The server has then handled all earlier messages, too. */
static int call(void)
{
	return helper_relay_call((char *[]){ "2", "reload" });
}

static void replay(const struct recording *r, int sender)
{
	is(r->count, MESSAGES_PER_CALL);
	for (unsigned i = 0; i < r->count; i++)
		assert_true(writev(sockets[sender], &r->message[i], 1) > 0);
}

static void call_was_recorded(void)
{
	if (!handler)
		handler = mmap(NULL, sizeof(*handler), PROT_READ | PROT_WRITE,
			       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	*handler = (struct handler){ 0 };
	key = (struct key_file){ .bytes = "secret", .size = sizeof(key.bytes) };
	member_count = 0;
	requests.count = replies.count = 0;
	server_start();
	test_after(server_stop);
	is(call(), 0);
	is(handler->runs, 1);
}

static void only_a_new_call_runs_the_handler(void)
{
	is(call(), 0);
	is(handler->runs, 2);
}

CASE(relay_does_not_execute_a_replayed_request, call_was_recorded, replay(&requests, CALLER),
     only_a_new_call_runs_the_handler())
CASE(restarted_relay_does_not_execute_a_replayed_request, call_was_recorded, server_stop(),
     server_start(), replay(&requests, CALLER), only_a_new_call_runs_the_handler())
CASE(caller_does_not_believe_a_replayed_success, call_was_recorded, handler->fails = true,
     replay(&replies, SERVER), is(call(), 1), is(handler->runs, 2))

/* The last reply reveals the next challenge. It follows the type, the server's ID and the call ID. */
TEST(relay_does_not_execute_a_request_whose_challenge_was_replaced, call_was_recorded)
{
	memcpy(requests.bytes[1] + 18, replies.bytes[1] + 18, 16);
	replay(&requests, CALLER);
	only_a_new_call_runs_the_handler();
}

/* ---- The caller's result ---- */

TEST(handler_gets_the_request_and_the_caller_prints_its_output, call_was_recorded)
{
	*handler = (struct handler){ .output = "reloaded\n" };
	is(HELPER(helper_relay_call, "2", "a\nb"), 0);
	assert_string_equal(handler->input, "a\nb");
	assert_string_equal(printed, "reloaded\n");
}

static void call_fails(char *node_id, const char *reason)
{
	is(HELPER(helper_relay_call, node_id, "reload"), 1);
	has(printed, reason);
	is(handler->runs, 1);
}

CASE(key_that_a_group_can_read_is_refused, call_was_recorded, key.stat.st_mode = 0640,
     call_fails("2", "users other than root have access to it"))
CASE(key_of_another_user_is_refused, call_was_recorded, key.stat.st_uid = 1,
     call_fails("2", "users other than root have access to it"))
CASE(short_key_is_refused, call_was_recorded, key.size = 127, call_fails("2", "it is too short"))
CASE(invalid_node_id_is_refused, call_was_recorded, call_fails("0", "with such an ID"),
     call_fails("258", "with such an ID"))

/* The recorded requests are the only ones that the server gets. It would answer each of them. */
static void server_ignores_recorded_requests(void)
{
	char byte;

	server_stop();
	is(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, sockets), 0);
	replay(&requests, CALLER);
	is(shutdown(sockets[CALLER], SHUT_WR), 0);
	side = SERVER;
	is(HELPER(helper_relay_serve, NULL), 1);
	side = CALLER;
	has(printed, "request from node 1 ignored");
	is(recv(sockets[CALLER], &byte, 1, MSG_DONTWAIT), -1);
	is(close(sockets[CALLER]), 0);
	is(close(sockets[SERVER]), 0);
	server_start();
}

CASE(relay_ignores_a_request_made_with_another_key, call_was_recorded, key.bytes[200] = 1,
     server_ignores_recorded_requests())
CASE(relay_ignores_all_requests_if_its_key_is_not_private, call_was_recorded,
     key.stat.st_mode = 0604, server_ignores_recorded_requests())

/* ---- The members of the group ---- */

static void member_add(uint32_t node_id)
{
	members[member_count++] = (struct cpg_address){ .nodeid = node_id, .pid = 1 };
	is(write(sockets[SERVER], "", 1), 1);
}

CASE(caller_reports_a_relay_that_is_not_running, call_was_recorded, member_add(3),
     call_fails("2", "qdisk-relay is not running"))
CASE(lock_is_refused_if_another_node_has_it, call_was_recorded, member_add(3),
     is(HELPER(helper_lock, NULL), 1), assert_string_equal(printed, "3\n"))
CASE(lock_is_refused_if_another_local_process_has_it, call_was_recorded, member_add(1),
     is(HELPER(helper_lock, NULL), 1), assert_string_equal(printed, "1\n"))
