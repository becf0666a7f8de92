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

#include "../test.h"

#include "setup/command.h"
#include "setup/helper.h"

enum { CALLER, SERVER, MESSAGES_PER_CALL = 2 };

static int sockets[2], side;
static pid_t server;
static cpg_deliver_fn_t deliver;
static void *context;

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
} * handler;

/* ---- Stubs for the handler and for corosync's key file ---- */

bool command_run_and_wait(struct runner_command command, char *ret_output, size_t output_size)
{
	(void)command;
	memset(ret_output, 0, output_size);
	handler->runs++;
	return !handler->fails;
}

FILE *fopen(const char *path, const char *mode)
{
	static char key[256] = "secret";
	FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen64");

	if (strcmp(path, "/etc/corosync/authkey") == 0)
		return fmemopen(key, sizeof(key), "r");
	return strcmp(path, "/etc/corosync/corosync.conf") == 0 ? NULL : real(path, mode);
}

/* The key has no descriptor. It belongs to root, and so does the other end of each socket. */
int fstat(int fd, struct stat *ret_file)
{
	memset(ret_file, 0, sizeof(*ret_file));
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
