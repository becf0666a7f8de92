/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of wrapped agents, which are named by agent= in Pacemaker's fence_qdisk devices: when
 * qdiskd runs them itself, and how it reads passwords that are stored outside the CIB.
 */
#include "agent_fixture.h"

#include <errno.h>
#include <sys/stat.h>
#include <time.h>

#define WRAPS(agent, pairs) \
	DEVICE("f2", "fence_qdisk", NVPAIR("agent", agent) NVPAIR("pcmk_host_list", "n2") pairs)

static const char stonith[] = "#!/bin/sh\n"
			      "echo \"$*\" >>\"${0%/*}/calls\"\n";

static void setup(void)
{
	agents_setup();
	file("stonith_admin", 0755, stonith);
	(void)snprintf(runner.path, sizeof(runner.path), "PATH=%s:/usr/bin:/bin", work_dir);
	config.fence = QD_FENCE_AUTO;
}

static void begin(const char *resources)
{
	struct fence_seen seen = { .name = "n2", .since_s = (uint64_t)time(NULL) };

	cib_write("", resources);
	assert_int_equal(fence_start(&fence, 2, &seen), 0);
}

CASE(wrapped_agent_fences_without_asking_pacemaker, setup, begin(WRAPS("fence_test", "")),
     ends(QD_FENCE_SUCCESS), has(calls(), "plug=n2 action=reboot"), lacks(calls(), "--reboot"),
     has(notes, "\nfence n2 dev 0.0 agent fence_test result: success\nfence n2 success\n"))
CASE(wrapped_storage_agent_counts_as_fabric_fencing, setup, begin(WRAPS("fence_san", "")),
     ends(QD_FENCE_FABRIC))
CASE(pacemaker_is_asked_if_wrapped_agent_fails, setup,
     begin(WRAPS("fence_test", NVPAIR("do", "fail"))), ends(QD_FENCE_SUCCESS),
     has(strstr(calls(), "do=fail"), "--reboot n2"))
CASE(node_without_a_wrapped_agent_is_left_to_pacemaker, setup,
     begin(DEVICE("f2", "fence_test", "")), ends(QD_FENCE_SUCCESS), lacks(calls(), "plug="),
     has(calls(), "--reboot n2"))

/*
 * Pacemaker's fence_qdisk device is waiting for this operation and can run the agent itself. qdiskd
 * must therefore report immediately that it has no agent, instead of asking Pacemaker.
 */
CASE(waiting_pacemaker_is_not_asked_if_there_is_no_wrapped_agent, setup, begin(""),
     assert_true(fence_awaited(&fence, 2, now_ms())), ends(QD_FENCE_UNDEFINED),
     lacks(calls(), "--reboot"))
CASE(wrapped_agents_are_not_used_in_fence_mode_agents, setup, config.fence = QD_FENCE_AGENTS,
     begin(WRAPS("fence_test", "")), ends(QD_FENCE_UNDEFINED), assert_string_equal(calls(), ""))

/* ---- Passwords that are stored outside the CIB ---- */

static struct qd_config wrapped;

/*
 * Substitute the stored secrets into `args`, the arguments of the device f1. Assert that this
 * returns `result`, and return the arguments that the agent would receive.
 */
static const char *args_with_secrets(const char *args, int result)
{
	struct qd_fence_method *m = &wrapped.node[0].method[0];

	memset(&wrapped, 0, sizeof(wrapped));
	(void)snprintf(wrapped.pool + 1, 100, "f1");
	(void)snprintf(wrapped.pool + 4, 100, "%s", args);
	wrapped.pool_used = (uint32_t)(5 + strlen(args));
	wrapped.node[0].method_count = m->device_count = 1;
	m->device[0].name = 1;
	m->device[0].args = 4;
	assert_int_equal(fence_secrets_read(&wrapped, &wrapped.node[0], work_dir), result);
	return qd_config_text(&wrapped, m->device[0].args);
}

TEST(password_in_a_file_is_read, setup)
{
	assert_int_equal(mkdir(in_dir("f1"), 0700), 0);
	file("f1/password", 0600, "s3 cret \n");
	file("f1/lines", 0600, "a\naction=on\n");
	assert_string_equal(args_with_secrets("ip=x\npassword=lrm://\nplug=n2\n", 0),
			    "ip=x\npassword=s3 cret\nplug=n2\n");
	assert_string_equal(args_with_secrets("password=s\nip=lrm://x\n", 0),
			    "password=s\nip=lrm://x\n");
	assert_string_equal(args_with_secrets("token=lrm://\n", -ENOENT), "token=lrm://\n");
	assert_string_equal(args_with_secrets("../status=lrm://\n", -ENOENT), "../status=lrm://\n");
	assert_string_equal(args_with_secrets("lines=lrm://\n", -EINVAL), "lines=lrm://\n");
}
