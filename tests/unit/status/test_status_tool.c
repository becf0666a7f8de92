/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/tools/tool/cmd_status.c: how qdisk-tool queries the daemon and displays its
 * replies.
 */
#include "status_fixture.h"
#include "tools/client/status_reply.h"
#include "daemon/status/client.h"
#include "tools/tool/cmd_status.h"

/* Serve the fixture's socket in a child process, and return its process ID. */
static pid_t server_fork(void)
{
	pid_t pid = fork();

	if (pid == 0) {
		struct pollfd p = { .fd = status_fd(status), .events = POLLIN };

		for (int i = 0; i < 100; i++)
			if (poll(&p, 1, 5000) == 1)
				status_dispatch(status, &snapshot, NOW_MS);
		_exit(0);
	}
	assert_true(pid > 0);
	return pid;
}

static char *shown(const char *json, int *ret_code)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	assert_non_null(out);
	*ret_code = tool_status_show(json, &(struct screen){ .out = out, .width = 300 }, true);
	(void)fclose(out);
	return text;
}

/* Assert that the output of `qdisk-tool status -v` contains this text. */
static void assert_shows(const char *expected)
{
	int code;
	char *text;

	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	text = shown(reply, &code);
	if (!strstr(text, expected))
		fail_msg("no \"%s\" in:\n%s", expected, text);
	free(text);
}

TEST(tool_queries_the_daemon_and_displays_the_whole_reply, setup)
{
	static const char *const expected[] = {
		"\nmaster:             1\n",
		"\ntimings:            interval 200 ms, tko 8, tko_up 2, upgrade_wait 2, master_wait 3\n",
		"\nvote:               cast, votes 2, reason_text the master counts on me, expired no, master_wins no\n",
		"\nvoting_mark:        voting yes, view 1 3\n",
		"\ncorosync:           connected yes, ring_id 1.2c, members 1 3, quorate yes, expected_votes 5, total_votes 4, quorum 3\n",
		"\nlatency.read:       median 0.118 ms, p99 0.240 ms, max 0.302 ms\n",
		"\nlast_fence:         node 2, result success, age 1200 ms\n",
		"\nnodes:              id 2, name n2, evicted, up no, disk DOWN, missed 9, votes 1,",
		"\nheuristics:         program qdisk-ping \"gw\", score 1, up yes, misses 0, tko 2\n",
	};
	pid_t server = server_fork();
	int code;
	char *text;

	assert_true(tool_ask(socket_path, "status", 5000, reply, sizeof(reply)) > 0);
	assert_int_equal(kill(server, SIGKILL), 0);
	text = shown(reply, &code);
	assert_int_equal(code, TOOL_OK);
	for (size_t i = 0; i < sizeof(expected) / sizeof(expected[0]); i++)
		if (!strstr(text, expected[i]))
			fail_msg("no \"%s\" in:\n%s", expected[i], text);
	free(text);
}

/* No snapshot is known to exceed a real reply, so this handler offers less room. */
static size_t cramped_status(void *arg, const char *request, bool root, char *ret_text, size_t size)
{
	(void)arg, (void)request, (void)root, (void)size;
	return status_json(&snapshot, NOW_MS, ret_text, 1000);
}

TEST(status_that_is_too_large_is_an_error_for_the_client, setup)
{
	int first, second;
	pid_t server;

	status_on_request(status, cramped_status, NULL);
	server = server_fork();
	first = tool_ask(socket_path, "cramped", 20000, reply, sizeof(reply));
	second = tool_ask(socket_path, "status", 20000, reply, sizeof(reply));
	(void)kill(server, SIGKILL);
	is(first, -EMSGSIZE);
	has(tool_ask_error(first), "too large");
	assert_true(second > 1000);
}

TEST(status_is_either_complete_or_an_error_in_a_buffer_of_any_size, setup)
{
	const size_t length = status_json(&snapshot, NOW_MS, reply, sizeof(reply));

	for (size_t size = sizeof(STATUS_TOO_LARGE); size <= length; size++) {
		reply[size] = '#';
		is(status_json(&snapshot, NOW_MS, reply, size), strlen(STATUS_TOO_LARGE));
		assert_string_equal(reply, STATUS_TOO_LARGE);
		is(reply[size], '#');
	}
	is(status_json(&snapshot, NOW_MS, reply, length + 1), length);
}

TEST(tool_shows_fencing_operations_and_their_agents, setup)
{
	snapshot_fences();
	assert_shows(
		"\nfencing:            node 2, tries 2, by fence_apc, method 1, device 2, for 3200 ms\n"
		"fencing:            node 3, tries 3, next 900 ms\n");
}

TEST(tool_shows_what_waits_for_a_restart, setup)
{
	assert_shows("\nrestart:            none\n");
	memcpy(snapshot.restart, "label", 6);
	snapshot.restart_awaits = 6;
	assert_shows("! a configuration change (label) is waiting for n2 and n3\n"
		     "    > copy the configuration there, and run 'qdisk-tool reload' there\n");
	snapshot.restart_awaits = 0;
	assert_shows("(label) is waiting for enough nodes to keep quorum without the quorum disk\n"
		     "    > bring n2 back");
	snapshot.restart_required = true;
	assert_shows("! restart required to apply label\n    > run 'systemctl restart qdiskd'");
}

CASE(tool_shows_a_rejected_configuration, setup, memcpy(snapshot.reject_reason, "tko=\"0\"", 8),
     assert_shows("! qdiskd rejected the new configuration and kept the old one: tko=\"0\"\n"))

TEST(tool_does_not_predict_survival_if_the_daemon_could_not_restart, setup)
{
	static const char why[] = "label 'rig' is on 2 devices";

	memcpy(snapshot.startup_problem, why, sizeof(why));
	assert_shows("would NOT survive the next failure");
	assert_shows("qdiskd would not start again on this node: label 'rig' is on 2 devices\n");
}

TEST(reply_without_a_list_of_problems_is_rejected, setup)
{
	char *at;

	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	at = strstr(reply, "\"problems\"");
	assert_non_null(at);
	at[1] = 'x';
	assert_null(reply_parse(reply));
}

static int code_of(void)
{
	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	return tool_status_show(reply, NULL, false);
}

TEST(tool_exit_status_reflects_quorum, setup)
{
	assert_int_equal(code_of(), TOOL_OK);
	snapshot.corosync.quorate = false;
	assert_int_equal(code_of(), TOOL_NO);
	snapshot.corosync.connected = false;
	assert_int_equal(code_of(), TOOL_COROSYNC);
	assert_int_equal(tool_status_show("{\"version\": 2}", NULL, false), -EBADMSG);
	assert_int_equal(tool_status_show("{\"error\": \"x\"}", NULL, false), -EBADMSG);
	assert_int_equal(tool_status_show("no json", NULL, false), -EBADMSG);
	assert_int_equal(tool_status_show("[1]", NULL, false), -EBADMSG);
}

/* While the vote is unchanged, it expires after device_timeout, whatever the daemon waits for. */
TEST(tool_shows_an_expired_vote, setup)
{
	snapshot.vote = QD_VOTE_UNCHANGED;
	snapshot.cast_ms = NOW_MS - 1400;
	assert_shows(
		"vote:               unchanged, votes 2, reason_text the master counts on me, expired no");
	snapshot.cast_ms--;
	assert_shows("! this node's quorum disk vote has expired: the master counts on me\n");
	snapshot.vote = QD_VOTE_WITHDRAWN;
	assert_shows(
		"vote:               withdrawn, votes 2, reason_text the master counts on me, expired no");
}

TEST(tool_replaces_control_characters_in_texts, setup)
{
	int code;
	char *text;

	(void)snprintf(snapshot.label, sizeof(snapshot.label),
		       "a\033[2Jb\xc2\x9b"
		       "c\x7f");
	(void)status_json(&snapshot, NOW_MS, reply, sizeof(reply));
	text = shown(reply, &code);
	assert_null(strchr(text, '\033'));
	assert_non_null(strstr(text, "\nlabel:              a?[2Jb??c?\n"));
	free(text);
}

TEST(tool_query_returns_enoent_without_a_daemon, setup)
{
	assert_int_equal(tool_ask("/no/such/socket", "status", 1000, reply, sizeof(reply)),
			 -ENOENT);
	status_close(status);
	setup();
	assert_int_equal(tool_ask(file_path, "status", 1000, reply, sizeof(reply)), -ENOENT);
}

/* Some commands repeat their query for as long as they run. */
TEST(tool_query_leaves_no_descriptor_open, setup)
{
	const unsigned before = descriptor_count();

	is(tool_ask("/no/such/socket", "status", 1000, reply, sizeof(reply)), -ENOENT);
	is(tool_ask(socket_path, "status", 1, reply, sizeof(reply)), -ETIMEDOUT);
	is(descriptor_count(), before);
}

TEST(tool_query_times_out_if_the_daemon_hangs, setup)
{
	uint64_t start_ms = now_ms();
	int fds[STATUS_CLIENTS_MAX + 1];

	assert_int_equal(tool_ask(socket_path, "status", 200, reply, sizeof(reply)), -ETIMEDOUT);
	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++) /* fill the listen queue */
		fds[i] = client_connect();
	assert_int_equal(tool_ask(socket_path, "status", 200, reply, sizeof(reply)), -ETIMEDOUT);
	is_between(now_ms() - start_ms, 300, 3000);
	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++)
		(void)close(fds[i]);
}
