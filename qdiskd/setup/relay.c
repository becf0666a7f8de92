/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of qdisk-setup-helper that use corosync's process groups: the relay, which carries
 * requests to qdisk-change-node on other nodes, and the lock for changes. See helper.h, and
 * qdisk-admin(7), "The relay service".
 *
 * Users other than root may have access to corosync, so each message is authenticated with a key
 * that is derived from corosync's key file. To prevent replays, a request must contain the server's
 * current challenge, a random number that is valid once. A call therefore takes four messages: the
 * request, the challenge, the request with the challenge, and the reply.
 */
#include <corosync/cpg.h>
#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "command.h"
#include "config/config.h"
#include "corosync/ipc_auth.h"
#include "helper.h"
#include "quorum_file.h"
#include "system/clock.h"
#include "system/libexec.h"

#define GROUP	     "qdisk-relay-1" /* an incompatible message format needs a new name */
#define LOCK_GROUP   "qdisk-lock"
#define MAC_BYTES    32
#define NONCE_BYTES  16
#define KEY_FILE_MIN 128u /* bytes; corosync has the same limits */
#define KEY_FILE_MAX 4096u
#define HANDLER_MS   90000u
#define CHALLENGE_MS 20000u /* how long a caller waits for the challenge */
#define RETRY_MS     100

enum message_type { REQUEST = 1, CHALLENGE, SUCCEEDED, FAILED };

/* A message as it is sent. It consists of bytes, so it has neither padding nor a byte order. */
struct message {
	uint8_t type;
	uint8_t server_id;	      /* the node that is to execute the request */
	uint8_t call_id[NONCE_BYTES]; /* chosen at random by the caller */
	uint8_t challenge[NONCE_BYTES];
	char text[8192];	/* the handler's input or output, NUL-terminated */
	uint8_t mac[MAC_BYTES]; /* HMAC-SHA256 of all preceding members */
};

/* The connection to corosync. */
struct relay {
	cpg_handle_t cpg;
	int fd;
	uint32_t local_id;
	uint32_t server_id; /* messages about any other server are ignored */
	bool server_left;   /* no process on the server's node is in the group */
	bool joined;	    /* the group has reported its members at least once */
	uint32_t other_id;  /* the node of another member at that time; 0 if there was none */
	bool received;	    /* `message` is new; it has not been authenticated yet */
	struct message message;
	uint32_t sender_id;
	uint8_t key[MAC_BYTES];
};

/* ---- Authentication ---- */

static bool key_problem(const char *path, const char *problem)
{
	fprintf(stderr,
		"corosync's key %s cannot authenticate requests: %s; see qdisk-admin(7), \"The relay service\"\n",
		path, problem);
	return false;
}

/* Derive the key from corosync's key file. Prints the reason and returns false on failure. */
static bool key_load(struct relay *r)
{
	char path[QD_PATH_LEN] = "/etc/corosync/authkey";
	uint8_t secret[KEY_FILE_MAX];
	FILE *in = fopen(CONFIG_COROSYNC, "re");
	struct stat file;
	bool is_private;
	size_t size;

	if (in) {
		(void)quorum_file_value(in, "totem.keyfile", path, sizeof(path)); /* optional */
		(void)fclose(in);						  /* read only */
	}
	in = fopen(path, "re");
	if (!in)
		return key_problem(path, strerror(errno));
	is_private = fstat(fileno(in), &file) == 0 && file.st_uid == 0 && !(file.st_mode & 077);
	size = fread(secret, 1, sizeof(secret), in);
	(void)fclose(in); /* read only */
	if (!is_private)
		return key_problem(path, "users other than root have access to it");
	if (size < KEY_FILE_MIN)
		return key_problem(path, "it is too short");
	return HMAC(EVP_sha256(), secret, (int)size, (const uint8_t *)GROUP, strlen(GROUP), r->key,
		    NULL) ||
	       key_problem(path, "HMAC-SHA256 is not available");
}

static bool mac_compute(const struct relay *r, const struct message *m, uint8_t ret_mac[MAC_BYTES])
{
	return HMAC(EVP_sha256(), r->key, sizeof(r->key), (const uint8_t *)m,
		    offsetof(struct message, mac), ret_mac, NULL) != NULL;
}

static bool message_is_authentic(const struct relay *r)
{
	const struct message *m = &r->message;
	uint8_t mac[MAC_BYTES];

	return mac_compute(r, m, mac) && CRYPTO_memcmp(mac, m->mac, sizeof(mac)) == 0 &&
	       m->text[sizeof(m->text) - 1] == '\0';
}

/* ---- Corosync. Any failure ends the program, and systemd restarts the server. ---- */

static void require(bool succeeded, const char *action)
{
	if (!succeeded)
		helper_fail("could not %s", action);
}

static struct relay *relay_of(cpg_handle_t cpg)
{
	void *context = NULL;

	require(cpg_context_get(cpg, &context) == CS_OK, "receive from corosync");
	return context;
}

static void on_message(cpg_handle_t cpg, const struct cpg_name *group, uint32_t node_id,
		       uint32_t pid, void *data, size_t size)
{
	struct relay *r = relay_of(cpg);

	(void)group, (void)pid;
	if (size != sizeof(r->message))
		return;
	memcpy(&r->message, data, size);
	r->sender_id = node_id;
	r->received = r->message.server_id == r->server_id;
}

static void on_members(cpg_handle_t cpg, const struct cpg_name *group,
		       const struct cpg_address *members, size_t member_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count)
{
	struct relay *r = relay_of(cpg);
	unsigned processes = 0;

	(void)group, (void)left, (void)left_count, (void)joined, (void)joined_count;
	for (const struct cpg_address *m = members; m < members + member_count; m++) {
		processes += m->nodeid == r->server_id;
		if (!r->joined && (m->nodeid != r->local_id || m->pid != (uint32_t)getpid()))
			r->other_id = m->nodeid;
	}
	r->joined = true;

	/* A caller on the server's node is a member too. */
	r->server_left = processes <= (r->server_id == r->local_id ? 1u : 0u);
}

/* Pause and return true if corosync is busy, as it is during a membership change. */
static bool should_retry(cs_error_t rc, unsigned *tries)
{
	if (rc != CS_ERR_TRY_AGAIN || ++*tries > CHALLENGE_MS / RETRY_MS)
		return false;
	clock_pause(RETRY_MS);
	return true;
}

static void relay_open(struct relay *r, const char *name)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_members };
	struct cpg_name group = { .length = (uint32_t)strlen(name) };
	unsigned tries = 0;
	cs_error_t rc;

	(void)snprintf(group.value, sizeof(group.value), "%s", name);
	do
		rc = cpg_initialize(&r->cpg, &callbacks);
	while (should_retry(rc, &tries));
	require(rc == CS_OK && cpg_context_set(r->cpg, r) == CS_OK &&
			cpg_fd_get(r->cpg, &r->fd) == CS_OK && cs_peer_is_root(r->fd),
		"connect to corosync");
	do {
		rc = cpg_local_get(r->cpg, &r->local_id);
		if (rc == CS_OK)
			rc = cpg_join(r->cpg, &group);
	} while (should_retry(rc, &tries));
	require(rc == CS_OK, "join its process group in corosync");
}

static void relay_send(const struct relay *r, struct message *m)
{
	const struct iovec data = { .iov_base = m, .iov_len = sizeof(*m) };
	unsigned tries = 0;
	cs_error_t rc;

	require(mac_compute(r, m, m->mac), "authenticate a message");
	do
		rc = cpg_mcast_joined(r->cpg, CPG_TYPE_AGREED, &data, 1);
	while (should_retry(rc, &tries));
	require(rc == CS_OK, "send to corosync");
}

/* Wait for one event, without a limit if `wait_ms` is -1. Returns true if r->message is new. */
static bool relay_receive(struct relay *r, int wait_ms)
{
	struct pollfd ready = { .fd = r->fd, .events = POLLIN };
	cs_error_t rc;

	r->received = false;
	if (poll(&ready, 1, wait_ms) <= 0)
		return false;
	rc = cpg_dispatch(r->cpg, CS_DISPATCH_ONE_NONBLOCKING);
	require(rc == CS_OK || (rc == CS_ERR_TRY_AGAIN && ready.revents == POLLIN),
		"receive from corosync");
	return r->received;
}

/* ---- The server ---- */

static void nonce_create(uint8_t ret_nonce[NONCE_BYTES])
{
	require(RAND_bytes(ret_nonce, NONCE_BYTES) == 1, "get a random number");
}

/* Run the handler on the received request, and log the request with its result. */
static void request_execute(struct relay *r, struct message *reply)
{
	char handler[QD_PATH_LEN], *text = r->message.text;
	const struct runner_command command = { .agent = handler,
						.input = text,
						.deadline_ms = HANDLER_MS };

	require(libexec_path("qdisk-change-node", handler), "find qdisk-change-node");
	reply->type = command_run_and_wait(command, reply->text, sizeof(reply->text)) ? SUCCEEDED
										      : FAILED;
	for (char *at = strchr(text, '\n'); at; at = strchr(at, '\n'))
		*at = ' ';
	fprintf(stderr, "request from node %u %s: %s\n", r->sender_id,
		reply->type == SUCCEEDED ? "succeeded" : "failed", text);
}

static void request_answer(struct relay *r, uint8_t challenge[NONCE_BYTES])
{
	struct message reply = { .type = CHALLENGE, .server_id = r->message.server_id };

	/* The key is read each time, because an administrator can replace it in a running cluster. */
	if (!key_load(r) || !message_is_authentic(r)) {
		fprintf(stderr,
			"request from node %u ignored: it was not made with this node's corosync key\n",
			r->sender_id);
		return;
	}
	if (memcmp(r->message.challenge, challenge, NONCE_BYTES) == 0) {
		nonce_create(challenge);
		request_execute(r, &reply);
	}
	memcpy(reply.call_id, r->message.call_id, NONCE_BYTES);
	memcpy(reply.challenge, challenge, NONCE_BYTES);
	relay_send(r, &reply);
}

int helper_relay_serve(char **args)
{
	static struct relay relay, *const r = &relay;
	uint8_t challenge[NONCE_BYTES];

	(void)args;
	nonce_create(challenge);
	relay_open(r, GROUP);
	r->server_id = r->local_id;
	for (;;) {
		if (relay_receive(r, -1) && r->message.type == REQUEST)
			request_answer(r, challenge);
	}
}

/* ---- The caller ---- */

/* Send the request under a new call ID. Returns true if r->message is the server's answer. */
static bool exchange(struct relay *r, struct message *request, uint32_t wait_ms)
{
	const uint64_t end_ms = clock_now_ms() + wait_ms;

	nonce_create(request->call_id);
	relay_send(r, request);
	while (!r->server_left && clock_now_ms() < end_ms) {
		if (relay_receive(r, RETRY_MS) && r->message.type != REQUEST &&
		    memcmp(r->message.call_id, request->call_id, NONCE_BYTES) == 0 &&
		    message_is_authentic(r))
			return true;
	}
	fputs(r->server_left
		      ? "qdisk-relay is not running; if the node is online, run there: systemctl start qdisk-relay\n"
		      : "qdisk-relay does not respond; check that all nodes have the same corosync key, and see on that node: journalctl -u qdisk-relay\n",
	      stderr);
	return false;
}

static bool call(struct relay *r, uint8_t server_id, const char *text)
{
	struct message request = { .type = REQUEST, .server_id = server_id };

	require(strlen(text) < sizeof(request.text),
		"send such a long request; change fewer settings at once");
	memcpy(request.text, text, strlen(text) + 1);
	r->server_id = server_id;
	if (!key_load(r))
		return false;
	relay_open(r, GROUP);
	if (!exchange(r, &request, CHALLENGE_MS))
		return false;
	memcpy(request.challenge, r->message.challenge, NONCE_BYTES);
	if (!exchange(r, &request, HANDLER_MS + CHALLENGE_MS))
		return false;
	if (r->message.type == CHALLENGE)
		fputs("the relay was busy with another request; run the command again\n", stderr);
	fputs(r->message.text, stdout);
	return r->message.type == SUCCEEDED;
}

int helper_relay_call(char **args)
{
	static struct relay relay;
	const unsigned long id = strtoul(args[0], NULL, 10);

	require(id >= 1 && id <= QD_NODE_MAX, "send a request to a node with such an ID");
	return call(&relay, (uint8_t)id, args[1]) ? 0 : 1;
}

/* ---- The lock ---- */

/*
 * A process has the lock if it joins the group while that is empty. All nodes see the joins in the
 * same order, and corosync removes a process from the group when it or its node dies.
 */
int helper_lock(char **args)
{
	static struct relay relay;
	struct pollfd closed = { .fd = STDOUT_FILENO };

	(void)args;

	/* The caller needs the lock while it reverts a change because of such a signal. */
	(void)signal(SIGINT, SIG_IGN);
	(void)signal(SIGTERM, SIG_IGN);
	(void)signal(SIGHUP, SIG_IGN);
	relay_open(&relay, LOCK_GROUP);
	for (unsigned tries = 0; !relay.joined; tries++) {
		require(tries < CHALLENGE_MS / RETRY_MS, "join its process group in corosync");
		(void)relay_receive(&relay, RETRY_MS);
	}
	if (relay.other_id) {
		printf("%u\n", relay.other_id);
		return 1;
	}
	require(puts("locked") >= 0 && fflush(stdout) == 0, "report the lock");
	(void)poll(&closed, 1, -1);
	return 0;
}
