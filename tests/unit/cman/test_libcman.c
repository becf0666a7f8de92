/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the parts of libcman that need no corosync: the frozen ABI of the header, the cluster
 * ID, and the translation of corosync's values into CMAN's. The calls that need a running corosync
 * are tested in tests/integration/cluster/cman/cman_tool_single.sh.
 */
#include <stdlib.h>

#include "../test.h"

#include <arpa/inet.h>
#include <assert.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <string.h>

#include "libcman/text.h"
#include "libcman.h"

/* ---- ABI: the sizes and offsets that existing binaries were compiled with ---- */

#define AT(type, field, offset) static_assert(offsetof(type, field) == (offset), #type "." #field)
#define SIZE(type, size)	static_assert(sizeof(type) == (size), #type)

SIZE(cman_handle_t, sizeof(void *));
SIZE(cman_call_reason_t, 4);

SIZE(struct cman_node_address, 32);
AT(cman_node_address_t, cna_addrlen, 0);
AT(cman_node_address_t, cna_address, 4);
static_assert(_Alignof(cman_node_address_t) == 4, "alignment");

AT(cman_node_t, cn_nodeid, 0);
AT(cman_node_t, cn_address, 4);
AT(cman_node_t, cn_name, 36);
AT(cman_node_t, cn_member, 292);
AT(cman_node_t, cn_incarnation, 296);
/* The last member is a struct timeval, whose size and alignment depend on the machine. */
#define JOINTIME_AT (_Alignof(struct timeval) == 8 ? 304 : 300)
AT(cman_node_t, cn_jointime, JOINTIME_AT);
SIZE(struct cman_node, JOINTIME_AT + sizeof(struct timeval));
static_assert(_Alignof(cman_node_t) == _Alignof(struct timeval), "alignment");
static_assert(sizeof(((cman_node_t *)0)->cn_name) == 256, "name");

SIZE(struct cman_node_extra, 20);
AT(cman_node_extra_t, cnx_nodeid, 0);
AT(cman_node_extra_t, cnx_state, 4);
AT(cman_node_extra_t, cnx_votes, 8);
AT(cman_node_extra_t, cnx_expected_votes, 12);
AT(cman_node_extra_t, cnx_leave_reason, 16);

SIZE(struct cman_version, 16);
AT(cman_version_t, cv_major, 0);
AT(cman_version_t, cv_minor, 4);
AT(cman_version_t, cv_patch, 8);
AT(cman_version_t, cv_config, 12);

SIZE(struct cman_cluster, 24);
AT(cman_cluster_t, ci_name, 0);
AT(cman_cluster_t, ci_number, 18);
AT(cman_cluster_t, ci_generation, 20);
static_assert(sizeof(((cman_cluster_t *)0)->ci_name) == 17, "cluster name");

SIZE(struct cman_extra_info, 68);
AT(cman_extra_info_t, ei_node_state, 0);
AT(cman_extra_info_t, ei_flags, 4);
AT(cman_extra_info_t, ei_node_votes, 8);
AT(cman_extra_info_t, ei_total_votes, 12);
AT(cman_extra_info_t, ei_expected_votes, 16);
AT(cman_extra_info_t, ei_quorum, 20);
AT(cman_extra_info_t, ei_members, 24);
AT(cman_extra_info_t, ei_ports, 28);
AT(cman_extra_info_t, ei_num_addresses, 60);
AT(cman_extra_info_t, ei_addresses, 64);
static_assert(_Alignof(cman_extra_info_t) == 4, "alignment");
static_assert(sizeof(((cman_extra_info_t *)0)->ei_ports) == 32, "ports");

SIZE(struct cman_qdev_info, 264);
AT(cman_qdev_info_t, qi_name, 0);
AT(cman_qdev_info_t, qi_state, 256);
AT(cman_qdev_info_t, qi_votes, 260);

TEST(constants_of_the_header_have_the_frozen_values)
{
	static const struct {
		long long have, want;
	} table[] = {
		{ LIBCMAN_VERSION, 3 },
		{ (long long)CMAN_MAX_ADDR_LEN, 28 },
		{ CMAN_MAX_NODENAME_LEN, 255 },
		{ MAX_CLUSTER_NAME_LEN, 16 },
		{ CMAN_MAX_FENCE_AGENT_NAME_LEN, 255 },
		{ CMAN_NODEID_US, 0 },
		{ CMAN_NODEID_QDISK, -1 },
		{ CMAN_NODEID_ALL, 0 },
		{ CMAN_REASON_PORTCLOSED, 0 },
		{ CMAN_REASON_STATECHANGE, 1 },
		{ CMAN_REASON_PORTOPENED, 2 },
		{ CMAN_REASON_TRY_SHUTDOWN, 3 },
		{ CMAN_REASON_CONFIG_UPDATE, 4 },
		{ CMAN_LEAVEFLAG_DOWN, 0 },
		{ CMAN_LEAVEFLAG_REMOVED, 3 },
		{ CMAN_LEAVEFLAG_FORCE, 0x10 },
		{ CMAN_SHUTDOWN_ANYWAY, 1 },
		{ CMAN_SHUTDOWN_REMOVED, 2 },
		{ CMAN_DISPATCH_ONE, 0 },
		{ CMAN_DISPATCH_ALL, 1 },
		{ CMAN_DISPATCH_BLOCKING, 2 },
		{ CMAN_DISPATCH_IGNORE_REPLY, 4 },
		{ CMAN_DISPATCH_IGNORE_DATA, 8 },
		{ CMAN_DISPATCH_IGNORE_EVENT, 16 },
		{ CMAN_DISPATCH_TYPE_MASK, 3 },
		{ CMAN_DISPATCH_IGNORE_MASK, 46 },
		{ CMAN_EXTRA_FLAG_2NODE, 1 },
		{ CMAN_EXTRA_FLAG_ERROR, 2 },
		{ CMAN_EXTRA_FLAG_SHUTDOWN, 4 },
		{ CMAN_EXTRA_FLAG_DISALLOWED, 8 },
		{ CMAN_EXTRA_FLAG_DIRTY, 16 },
		{ CMAN_EXTRA_FLAG_DISALLOWED_ENABLED, 32 },
		{ CLUSTER_LEAVEREASON_DOWN, 0 },
		{ CLUSTER_LEAVEREASON_KILLED, 1 },
		{ CLUSTER_LEAVEREASON_PANIC, 2 },
		{ CLUSTER_LEAVEREASON_REMOVED, 3 },
		{ CLUSTER_LEAVEREASON_REJECTED, 4 },
		{ CLUSTER_LEAVEREASON_INCONSISTENT, 5 },
		{ CLUSTER_LEAVEREASON_DEAD, 6 },
		{ CLUSTER_LEAVEREASON_NORESPONSE, 7 },
		{ CLUSTER_NODESTATE_JOINING, 1 },
		{ CLUSTER_NODESTATE_MEMBER, 2 },
		{ CLUSTER_NODESTATE_DEAD, 3 },
		{ CLUSTER_NODESTATE_LEAVING, 4 },
		{ CLUSTER_NODESTATE_DISALLOWED, 5 },
		{ CMAN_DEBUGLOG_NONE, 0 },
		{ CMAN_DEBUGLOG_BARRIER, 2 },
		{ CMAN_DEBUGLOG_MEMBERSHIP, 4 },
		{ CMAN_DEBUGLOG_DAEMON, 8 },
		{ CMAN_DEBUGLOG_AIS, 16 },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
		assert_int_equal(table[i].have, table[i].want);
}

/* ---- Cluster ID ---- */

static const struct {
	const char *name;
	unsigned sum;
	unsigned fnv;
} cluster_ids[] = {
	{ "a", 97, 52512 },
	{ "ab", 292, 18671 },
	{ "alpha", 3169, 12320 },
	{ "mycluster", 56756, 65461 },
	{ "cluster66", 53618, 22265 },
	{ "my-cluster", 40372, 25554 },
	{ "RHCluster", 41524, 26061 },
};

TEST(cluster_id_matches_rhel_5_sum_and_rhel_6_fnv_hash)
{
	for (size_t i = 0; i < sizeof(cluster_ids) / sizeof(cluster_ids[0]); i++) {
		assert_int_equal(text_cluster_id(cluster_ids[i].name, "no"), cluster_ids[i].sum);
		assert_int_equal(text_cluster_id(cluster_ids[i].name, "yes"), cluster_ids[i].fnv);
	}
}

/* 0xc3 = -61, 0xbc = -68: 2 * -61 - 68 = -190 */
CASE(cluster_id_of_bytes_above_127_adds_them_signed, NULL,
     is(text_cluster_id("\xc3\xbc", "no"), 65536 - 190))

TEST(cluster_id_is_a_sum_only_if_hashing_is_disabled)
{
	static const char *const sum[] = { "no", "off", "0" }, *const fnv[] = { "yes", "on", "",
										"maybe" };

	for (size_t i = 0; i < 3; i++)
		assert_int_equal(text_cluster_id("a", sum[i]), 97);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(text_cluster_id("a", fnv[i]), 52512);
}

/* ---- Translation of corosync's values into CMAN's ---- */

TEST(corosync_error_is_mapped_to_cman_errno)
{
	static const struct {
		cs_error_t rc;
		int error;
	} table[] = {
		{ CS_ERR_LIBRARY, EHOSTDOWN },	  { CS_ERR_BAD_HANDLE, EHOSTDOWN },
		{ CS_ERR_NOT_EXIST, ENOENT },	  { CS_ERR_NAME_NOT_FOUND, ENOENT },
		{ CS_ERR_INVALID_PARAM, EINVAL }, { CS_ERR_TOO_BIG, EINVAL },
		{ CS_ERR_EXIST, EBUSY },	  { CS_ERR_BUSY, EBUSY },
		{ CS_ERR_TRY_AGAIN, EAGAIN },	  { CS_ERR_NO_MEMORY, ENOMEM },
		{ CS_ERR_ACCESS, EPERM },	  { CS_ERR_SECURITY, EIO },
		{ CS_ERR_TIMEOUT, EIO },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
		assert_int_equal(text_errno(table[i].rc), table[i].error);
}

TEST(corosync_connect_error_is_mapped_to_cman_errno)
{
	assert_int_equal(text_errno_connect(CS_ERR_LIBRARY), ECONNREFUSED);
	assert_int_equal(text_errno_connect(CS_ERR_NOT_EXIST), ECONNREFUSED);
	assert_int_equal(text_errno_connect(CS_ERR_ACCESS), EACCES);
	assert_int_equal(text_errno_connect(CS_ERR_TRY_AGAIN), EAGAIN);
	assert_int_equal(text_errno_connect(CS_ERR_NO_MEMORY), ENOMEM);
}

TEST(node_state_of_votequorum_is_renumbered)
{
	assert_int_equal(text_node_state(VOTEQUORUM_NODESTATE_MEMBER), CLUSTER_NODESTATE_MEMBER);
	assert_int_equal(text_node_state(VOTEQUORUM_NODESTATE_DEAD), CLUSTER_NODESTATE_DEAD);
	assert_int_equal(text_node_state(VOTEQUORUM_NODESTATE_LEAVING), CLUSTER_NODESTATE_LEAVING);
	assert_int_equal(text_node_state(77), CLUSTER_NODESTATE_DEAD);
}

TEST(cmap_key_is_split_at_its_number)
{
	const char *field = NULL;
	uint32_t number = 0;

	assert_true(text_split_key("nodelist.node.12.name", "nodelist.node.", &number, &field));
	assert_int_equal(number, 12);
	assert_string_equal(field, "name");
	assert_true(text_split_key("runtime.members.4294967295.ip", "runtime.members.", &number,
				   &field));
	assert_int_equal(number, 4294967295u);
}

TEST(cmap_key_of_another_form_is_not_split)
{
	static const char *const bad[] = { "nodelist.local_node_pos",	    "nodelist.node..name",
					   "nodelist.node.x.name",	    "nodelist.node.1",
					   "nodelist.node.1name",	    "nodelist.node.-1.name",
					   "nodelist.node.4294967296.name", "",
					   "nodelist.node. 1.name" };
	const char *field;
	uint32_t number;

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(text_split_key(bad[i], "nodelist.node.", &number, &field));
}

TEST(member_address_is_the_first_of_the_list)
{
	struct cman_node_address a =
		text_member_address("r(0) ip(192.0.2.1) r(1) ip(198.51.100.1) ");
	struct sockaddr_in in4;

	assert_int_equal(a.cna_addrlen, 16);
	memcpy(&in4, a.cna_address, sizeof(in4));
	assert_int_equal(in4.sin_family, AF_INET);
	assert_int_equal(in4.sin_port, 0);
	assert_int_equal(ntohl(in4.sin_addr.s_addr), 0xc0000201);
	a = text_member_address("r(0) ip(2001:db8::1) ");
	assert_int_equal(a.cna_addrlen, 28);
}

TEST(invalid_member_address_has_length_0)
{
	static const char *const bad[] = { "",
					   "ip(",
					   "r(0) ip()",
					   "ip(n1.example.com)",
					   "ip(192.0.2.1",
					   "ip(1111111111111111111111111111111111111111111111)" };

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		struct cman_node_address a = text_member_address(bad[i]);

		assert_int_equal(a.cna_addrlen, 0);
		assert_int_equal(((const struct sockaddr *)(const void *)a.cna_address)->sa_family,
				 AF_INET);
	}
}

/* ---- libcman without a daemon ---- */

#define FAILS(call, error) (errno = 0, is(call, -1), is(errno, error))

TEST(invalid_handle_gives_einval)
{
	int number = 0;
	void *pointer = NULL;
	cman_node_t node = { .cn_nodeid = 1 };
	cman_node_extra_t extra;
	cman_version_t version;
	cman_cluster_t cluster;
	cman_extra_info_t info;
	cman_qdev_info_t device;

	/* The library looks a handle up and never dereferences it, so any pointer is safe. */
	for (int i = 0; i < 2; i++) {
		cman_handle_t h = i ? (cman_handle_t)&number : NULL;
#define REJECTED(call) FAILS(call, EINVAL)
		REJECTED(cman_finish(h));
		REJECTED(cman_setprivdata(h, NULL));
		REJECTED(cman_getprivdata(h, &pointer));
		REJECTED(cman_get_node_count(h));
		REJECTED(cman_get_nodes(h, 1, &number, &node));
		REJECTED(cman_get_node(h, 0, &node));
		REJECTED(cman_get_node_extra(h, 0, &extra));
		REJECTED(cman_get_node_addrs(h, 1, 1, &number, &node.cn_address));
		REJECTED(cman_is_active(h));
		REJECTED(cman_is_quorate(h));
		REJECTED(cman_get_version(h, &version));
		REJECTED(cman_get_cluster(h, &cluster));
		REJECTED(cman_get_extra_info(h, &info, (int)sizeof(info)));
		REJECTED(cman_get_subsys_count(h));
		REJECTED(cman_get_quorum_device(h, &device));
	}
}

CASE(barriers_are_enosys, NULL, FAILS(cman_barrier_register(NULL, "b", 0, 2), ENOSYS),
     FAILS(cman_barrier_change(NULL, "b", 6, 1), ENOSYS),
     FAILS(cman_barrier_wait(NULL, "b"), ENOSYS), FAILS(cman_barrier_delete(NULL, "b"), ENOSYS))
