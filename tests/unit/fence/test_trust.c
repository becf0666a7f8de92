/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/io/fence/trust.c: when the record of a false success applies to a node's devices. */
#include "agent_fixture.h"

#include "io/fence/trust.h"
#include "io/system/file.h"

#define BMC(id, ip)   DEVICE(id, "fence_test", NVPAIR("pcmk_host_list", "n2") NVPAIR("ip", ip))
#define OTHER_BMC(ip) DEVICE("other", "fence_test", NVPAIR("pcmk_host_list", "n1") NVPAIR("ip", ip))
#define FOR_N2(agent) DEVICE("second", agent, NVPAIR("pcmk_host_list", "n2"))

static unsigned long digest; /* in the last answer */

/* `expected` omits the digest. */
static void answers(enum fence_outcome (*task)(struct fence_session *s), const char *expected)
{
	char flags[sizeof("1 0 ")], *names;
	const char *result;

	notes[0] = '\0';
	is(task(session_for(2)), FENCE_SUCCEEDED);
	(void)snprintf(flags, sizeof(flags), "%.4s", expected);
	result = strstr(notes, flags);
	assert_non_null(result);
	digest = strtoul(result + strlen(flags), &names, 16);
	has(names, expected + strlen(flags) - 1);
}

static void with_devices(const char *devices, const char *expected)
{
	cib_write("", devices);
	answers(fence_trust_review, expected);
}

static void trusted(void)
{
	agents_setup();
	plan(&config, 2, "-");
	with_devices(BMC("bmc", "a") OTHER_BMC("b"), "1 0 bmc\n");
}

static void revoked(void)
{
	trusted();
	answers(fence_trust_revoke, "1 1 bmc\n");
}

CASE(record_ends_with_a_changed_parameter, revoked, with_devices(BMC("bmc", "c"), "1 0 bmc\n"))
CASE(record_ends_with_a_real_fencing, revoked, answers(fence_trust_restore, "1 0 bmc\n"),
     answers(fence_trust_review, "1 0 bmc\n"))
CASE(record_outlasts_a_change_of_another_nodes_device, revoked,
     with_devices(BMC("bmc", "a") OTHER_BMC("c"), "1 1 bmc\n"))
CASE(record_outlasts_a_new_name_and_a_further_device, revoked,
     with_devices(BMC("new", "a") BMC("pdu", "d"), "1 1 bmc\n"))
CASE(record_applies_again_when_the_device_is_back, revoked, with_devices("", "0 0 \n"),
     with_devices(BMC("bmc", "a"), "1 1 bmc\n"))
CASE(unreadable_cib_gives_no_answer, revoked, file("cib.xml", 0644, "<cib"),
     is(fence_trust_review(session_for(2)), FENCE_FAILED))

TEST(record_covers_the_devices_of_cluster_conf, agents_setup)
{
	plan(&config, 2, "port=1");
	answers(fence_trust_revoke, "0 1 ");
	answers(fence_trust_review, "0 1 ");
	memset(&config.node[0], 0, sizeof(config.node[0]));
	config.node_count = 0;
	plan(&config, 2, "port=2");
	answers(fence_trust_review, "0 0 ");
}

TEST(digest_changes_only_with_the_nodes_own_devices, trusted)
{
	const unsigned long first = digest;

	with_devices(BMC("new", "a") OTHER_BMC("c"), "1 0 new\n");
	is(digest, first);
	with_devices(BMC("bmc", "c"), "1 0 bmc\n");
	assert_int_not_equal(digest, first);
	with_devices(BMC("bmc", "a") BMC("pdu", "d"), "1 0 bmc or pdu\n");
	assert_int_not_equal(digest, first);
	with_devices(OTHER_BMC("b"), "0 0 \n");
	is(digest, 0);
}

TEST(proof_is_saved_or_the_failure_is_explained, trusted)
{
	struct fence_session *s = session_for(2);
	char text[32];

	s->task.proof = "1000 2 00000abc";
	s->task.proof_dir = work_dir;
	is(fence_trust_save_proof(s), FENCE_SUCCEEDED);
	assert_true(file_read(text, sizeof(text), "%s/node.2", work_dir));
	assert_string_equal(text, s->task.proof);
	s->task.proof_dir = "/dev/null/proven";
	is(fence_trust_save_proof(s), FENCE_FAILED);
	has(notes, "/dev/null/proven/node.2 cannot be written");
}

/* After these, a node may rightly keep running. */
CASE(storage_fencing_claims_no_loss_of_power, trusted,
     with_devices(BMC("bmc", "a") FOR_N2("fence_scsi"), "0 0 bmc or second\n"))
CASE(sbd_claims_no_loss_of_power, trusted, with_devices(FOR_N2("fence_sbd"), "0 0 second\n"))
CASE(unknown_agent_claims_no_loss_of_power, trusted,
     with_devices(FOR_N2("fence_unheard_of"), "0 0 second\n"))
CASE(watchdog_claims_no_loss_of_power, trusted,
     cib_write(NVPAIR("have-watchdog", "true"), BMC("bmc", "a")),
     answers(fence_trust_review, "0 0 bmc\n"))

static bool is_revoked_for_digest(unsigned long wanted)
{
	struct fence_session *s = session_for(2);
	char text[32];

	(void)snprintf(text, sizeof(text), "%lx", wanted);
	s->task.proof = text;
	is(fence_trust_revoke(s), FENCE_SUCCEEDED);
	return fence_trust_is_revoked(session_for(2), text, sizeof(text));
}

CASE(finding_of_a_peer_is_recorded_only_for_its_devices, trusted,
     is(is_revoked_for_digest(digest + 1), false), is(is_revoked_for_digest(digest), true))
