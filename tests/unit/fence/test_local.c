/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how fence_qdisk fences a node without qdiskd, and of what it then reports to qdiskd. */
#include "agent_fixture.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

#include "tools/agents/fence_client.h"
#include "tools/agents/fence_local.h"
#include "io/corosync/cs.h"
#include "io/system/file.h"

/* ---- Fencing without qdiskd ---- */

static bool corosync_runs;

/* This is node 1. corosync's name for node 2 is the one that cluster.conf has for node 3. */
int cs_config_read(uint32_t deadline_ms, struct qd_cs_config *ret, char *ret_error, size_t size)
{
	(void)deadline_ms;
	*ret = (struct qd_cs_config){ .node_id = 1,
				      .node_count = 3,
				      .node = { { 1, 1, "a" }, { 2, 1, "n3" }, { 4, 1, "d" } } };
	(void)snprintf(ret_error, size, "%s", corosync_runs ? "" : "corosync is not running");
	return corosync_runs ? 0 : -ENOTCONN;
}

#define NODE(id, arguments)                                                    \
	"<clusternode name='n" id "' nodeid='" id "'><fence><method name='m'>" \
	"<device name='d' " arguments "/></method></fence></clusternode>"
#define NODES                 \
	NODE("1", "port='1'") \
	NODE("2", "port='2'") \
	NODE("3", "port='3' do='deny'") "<clusternode name='n4' nodeid='4'/>"

static void cluster_write(const char *nodes)
{
	char text[2048];

	(void)snprintf(text, sizeof(text),
		       "<cluster name='c' config_version='1'><quorumd label='q'/><clusternodes>%s"
		       "</clusternodes><fencedevices><fencedevice name='d' agent='%s'/>"
		       "</fencedevices></cluster>",
		       nodes, in_dir("fence_test"));
	file("cluster.conf", 0600, text);
}

static void cluster(void)
{
	agents_setup();
	cluster_write(NODES);
	is(setenv("COROSYNC_CLUSTER_CONFIG_FILE", in_dir("cluster.conf"), 1), 0);
	corosync_runs = true;
}

static enum fence_outcome fenced(const char *node)
{
	return fence_local(node, /* leave_off */ false, on_note, NULL, NULL);
}

CASE(name_in_corosync_takes_precedence, cluster, is(fenced("n3"), FENCE_POWERED_OFF),
     has(calls(), "port=2"), lacks(calls(), "action=off"), has(notes, "result: success"))
CASE(node_is_left_off_on_request, cluster,
     is(fence_local("n2", /* leave_off */ true, on_note, NULL, NULL), FENCE_POWERED_OFF),
     has(calls(), "port=2"), has(calls(), "action=off"))
CASE(failure_of_the_agent_is_a_failure, cluster, is(fenced("3"), FENCE_FAILED),
     has(calls(), "port=3"))
CASE(only_another_node_with_methods_is_fenced, cluster, is(fenced("a"), FENCE_UNDEFINED),
     is(fenced("d"), FENCE_UNDEFINED), is(fenced("stranger"), FENCE_UNDEFINED),
     assert_string_equal(calls(), ""), assert_string_equal(notes, ""))
CASE(no_node_is_fenced_without_corosync, cluster, corosync_runs = false,
     is(fenced("n2"), FENCE_UNDEFINED), assert_string_equal(notes, "corosync is not running\n"))

/* The marker makes the device report "off" whatever it is told. The helper tries again after 5 s. */
TEST(success_is_returned_while_the_helper_repeats_on, cluster)
{
	const uint64_t end_ms = now_ms() + WAIT_LIMIT_MS;

	cluster_write(NODE("2", "psu='1'/><device name='d' psu='2'"));
	file("off-psu=1", 0644, "");
	is(fenced("2"), FENCE_POWERED_OFF);
	has(notes, "no effect");
	lacks(notes, "switch it on manually");
	is(unlink(in_dir("off-psu=1")), 0);
	is(unlink(in_dir("calls")), 0);
	while (waitpid(-1, NULL, WNOHANG) >= 0) {
		assert_true(now_ms() < end_ms);
		(void)usleep(20000);
	}
	has(calls(), "action=on");
}

/* Kill the caller, as Pacemaker does at its timeout, while the second power supply is being turned off. */
TEST(agent_ends_with_its_caller_and_the_first_supply_is_turned_on_again, cluster)
{
	const uint64_t end_ms = now_ms() + WAIT_LIMIT_MS;
	char agent[32] = "";
	pid_t caller;

	cluster_write(NODE("2", "psu='1'/><device name='d' do='hang'"));
	caller = fork();
	assert_true(caller >= 0);
	if (caller == 0)
		_exit((int)fenced("2"));
	while (!file_read(agent, sizeof(agent), "%s", in_dir("hanging")) || !agent[0]) {
		assert_true(now_ms() < end_ms);
		turn_once(20);
	}
	is(kill(caller, SIGKILL), 0);
	is(waitpid(caller, NULL, 0), caller);
	while (!strstr(calls(), "action=on") || kill((pid_t)strtol(agent, NULL, 10), 0) == 0) {
		assert_true(now_ms() < end_ms);
		turn_once(20);
	}
	has(strstr(calls(), "do=hang"), "\npsu=1 ");
}

static bool evict_with(const char *attribute)
{
	char text[256];

	(void)snprintf(text, sizeof(text),
		       "<cluster name='c' config_version='1'><quorumd label='q' %s/></cluster>",
		       attribute);
	file("cluster.conf", 0600, text);
	return fence_local_peers_evict_at_tko();
}

TEST(peers_evict_at_tko_only_if_path_timeout_is_zero, cluster)
{
	assert_true(evict_with("interval='1'"));
	assert_true(evict_with("tko='10'"));
	assert_true(evict_with("path_timeout='0'"));
	assert_false(evict_with(""));
	assert_false(evict_with("tko='10' allow_kill='0'"));
	assert_false(evict_with("tko='10' path_timeout='60'"));
	corosync_runs = false;
	assert_false(evict_with("tko='10'"));
}

TEST(list_has_the_nodes_with_methods_under_their_names_in_corosync, cluster)
{
	char text[64];

	assert_true(fence_local_list(text, sizeof(text)));
	assert_string_equal(text, "a,1\nn3,2\n");
	is(unlink(in_dir("cluster.conf")), 0);
	assert_false(fence_local_list(text, sizeof(text)));
}

/* ---- Requests to qdiskd ---- */

static struct sockaddr_un address = { .sun_family = AF_UNIX };
static pid_t daemon_pid;

static void daemon_stop(void)
{
	is(kill(daemon_pid, SIGKILL), 0);
	is(waitpid(daemon_pid, NULL, 0), daemon_pid);
	is(unlink(address.sun_path), 0);
	is(unlink(in_dir("calls")), 0);
}

static void daemon_serve(int listener, const char *reply)
{
	FILE *log = fopen(in_dir("calls"), "ae");
	char request[512];

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	for (int fd; log && (fd = accept(listener, NULL, NULL)) >= 0; (void)close(fd)) {
		const ssize_t size = read(fd, request, sizeof(request));

		if (size < 0 || fprintf(log, "%.*s\n", (int)size, request) < 0 ||
		    fflush(log) != 0 || write(fd, reply, strlen(reply)) < 0)
			break;
	}
	_exit(1);
}

/* Start a process that appends each request to the file "calls", and gives this reply. */
static void daemon_start(const char *reply)
{
	const int listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);

	file("calls", 0644, "");
	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s/socket", work_dir);
	is(bind(listener, (const struct sockaddr *)&address, sizeof(address)), 0);
	is(listen(listener, 1), 0);
	daemon_pid = fork();
	assert_true(daemon_pid >= 0);
	if (daemon_pid == 0)
		daemon_serve(listener, reply);
	is(close(listener), 0);
	test_after(daemon_stop);
}

TEST(result_is_reported_with_its_kind)
{
	daemon_start("runs x");
	assert_true(fence_client_report(address.sun_path, "n2", 6, 77, FENCE_POWERED_OFF));
	assert_true(fence_client_report(address.sun_path, "n2", 7, 77, FENCE_SUCCEEDED));
	assert_string_equal(calls(), "fence-result n2 6 77 1\nfence-result n2 7 77 4\n");
}

TEST(heartbeat_and_incarnation_are_taken_from_the_reply)
{
	uint64_t incarnation, sequence;

	daemon_start("ok 5 77");
	assert_true(fence_client_heartbeat(address.sun_path, "2", &incarnation, &sequence));
	is(incarnation, 5);
	is(sequence, 77);
	is(fence_client_incarnation(address.sun_path, "2"), 5);
	assert_string_equal(calls(), "fence-heartbeat 2\nfence-incarnation 2\n");
}

TEST(rejection_or_missing_daemon_proves_no_heartbeat)
{
	uint64_t incarnation, sequence;

	daemon_start("no 5 77");
	assert_false(fence_client_heartbeat(address.sun_path, "2", &incarnation, &sequence));
	is(fence_client_incarnation(address.sun_path, "2"), 0);
	assert_false(fence_client_heartbeat("/nonexistent", "2", &incarnation, &sequence));
}
