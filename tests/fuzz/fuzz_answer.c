/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes fence_qdisk and "qdisk-tool fence-ack" with arbitrary replies from the status socket,
 * whose server might not be qdiskd, and with arbitrary parameters on stdin, as from Pacemaker or
 * fenced. The exit status must be valid, the output must be safe for terminals and logs, and the
 * program must report success only if a reply reported success.
 */
#include "fuzz.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/*
 * The program is included so that its clock and its sleeps can be replaced.
 * A run therefore never waits in real time.
 */
static int fake_clock(clockid_t clock, struct timespec *t);
int fence_qdisk_main(int argc, char **argv);
#define clock_gettime	     fake_clock
#define poll(fds, count, ms) ((void)(ms), 0) /* used only to sleep */
#define main		     fence_qdisk_main
#include "tools/agents/fence_qdisk.c"
#undef main
#undef clock_gettime
#undef poll
#include "io/fence/session.h"
#include "tools/tool/options.h"
#include "tools/client/exit_status.h"

static struct fuzz replies;
static time_t now_s;
static bool got_done, got_ok; /* a reply has begun with "done" or "ok", respectively */

static int fake_clock(clockid_t clock, struct timespec *t)
{
	(void)clock;
	*t = (struct timespec){ .tv_sec = now_s };
	now_s += 20;
	return 0;
}

/* These stubs make sure that no real agent and none of Pacemaker's tools is run. */
enum fence_outcome fence_local(const char *node, bool leave_off, fence_msg_fn note,
			       fence_needless_fn is_needless, void *arg)
{
	(void)node, (void)leave_off, (void)note, (void)is_needless, (void)arg;
	return FENCE_UNDEFINED;
}

bool fence_local_peers_evict_at_tko(void)
{
	return false;
}

bool fence_local_list(char *ret_text, size_t size)
{
	(void)size;
	ret_text[0] = '\0';
	return false;
}

enum fence_outcome fence_pacemaker_confirm(struct fence_session *s)
{
	(void)s;
	return FENCE_SUCCEEDED;
}

/*
 * Answer a request from the fuzz input. One byte decides whether the connection is refused;
 * otherwise the next line is the reply. Once the input is used up, requests time out.
 */
int tool_ask(const char *path, const char *request, unsigned timeout_ms, char *ret_reply,
	     size_t size)
{
	char line[300];

	(void)path, (void)timeout_ms;
	MUST(strncmp(request, "fence", 5) == 0);
	MUST(strlen(request) < 300);
	if (strncmp(request, "fence-incarnation ", strlen("fence-incarnation ")) == 0)
		return snprintf(ret_reply, size, "ok 5\n");
	if (replies.left == 0)
		return -ETIMEDOUT;
	if (fuzz_u8(&replies) & 1)
		return -ECONNREFUSED;
	fuzz_line(&replies, line, sizeof(line) - 1);
	(void)strcat(line, "\n");
	(void)snprintf(ret_reply, size, "%s", line);
	got_done |= strncmp(line, "done ", 5) == 0;
	got_ok |= strncmp(line, "ok ", 3) == 0;
	return (int)strlen(ret_reply);
}

const char *tool_ask_error(int error)
{
	return error ? "qdiskd does not answer" : "";
}

/*
 * Run "qdisk-tool fence-ack" if `ack` is set, or else fence_qdisk, with `text` as stdin. Capture
 * both stdout and stderr in `out`, and return the exit status.
 */
static int run(const char *text, bool ack, struct fuzz_out *out)
{
	FILE *in = stdin, *o = stdout, *e = stderr;
	char *argv[] = { "fence_qdisk", NULL };
	int code;

	stdin = fmemopen((void *)(uintptr_t)text, strlen(text) + 1, "r"); /* never written to */
	MUST(stdin);
	stdout = stderr = out->stream;
	code = ack ? cmd_fence_ack(&(struct options){ .socket = "/sock", .node = "n2", .yes = 2 })
		   : fence_qdisk_main(1, argv);
	(void)fclose(stdin);
	stdin = in;
	stdout = o;
	stderr = e;
	return code;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	bool ack = fuzz_u8(&f) & 1;
	const uint8_t *end = f.left ? memchr(f.at, 0, f.left) : NULL;
	struct fuzz in = { f.at, end ? (size_t)(end - f.at) : f.left };
	char *text;
	struct fuzz_out out;
	int code;

	replies = (struct fuzz){ in.at + in.left, f.left - in.left };
	text = fuzz_text(&in);
	now_s = 1;
	got_done = got_ok = false;
	fuzz_out_open(&out);
	code = run(text, ack, &out);
	(void)fflush(out.stream);
	MUST(code == 0 || code == 1 || code == (ack ? TOOL_COROSYNC : OFF));
	if (ack)
		MUST((code == TOOL_OK) == got_ok);
	else if (strstr(text, "action=") == NULL && strstr(text, "option=") == NULL)
		MUST((code == DONE) == got_done);
	if (strstr(out.text, "<?xml"))
		out.stream = (fclose(out.stream), free(out.text), NULL); /* the metadata has tabs */
	else
		fuzz_out_check(&out);
	free(text);
	return 0;
}
