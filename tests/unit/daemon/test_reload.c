/*
 * Tests of configuration reloads. Whatever triggers a reload, the daemon compares the new
 * configuration with the active one in the same way. The tests load a real cluster.conf.
 */
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "../engine/engine_fixture.h"
#include "daemon/daemon.h"
#include "disk/aio.h"

#define CONF(label, quorumd, more)                                                             \
	"<cluster name=\"alpha\" config_version=\"1\"><clusternodes><clusternode name=\"n1\" " \
	"nodeid=\"1\"/>"                                                                       \
	"<clusternode name=\"n2\" nodeid=\"2\"/><clusternode name=\"n3\" nodeid=\"3\"/>" more  \
	"</clusternodes>"                                                                      \
	"<quorumd label=\"" label "\" fence=\"none\" " quorumd "/></cluster>"

static struct daemon d;
static char path[64];

/* ---- Stubs for the functions in main.c ---- */

uint64_t daemon_now_ms(void)
{
	return w.now;
}

void daemon_exit(struct daemon *daemon, int status)
{
	(void)daemon, (void)status;
	fail();
}

void daemon_reconfig(struct daemon *daemon)
{
	qd_engine_reconfig(&daemon->engine, &daemon->params);
}

int daemon_log(struct daemon *daemon)
{
	(void)daemon;
	return 0;
}

/* ---- A daemon in a three-node cluster ---- */

static void write_conf(const char *text)
{
	FILE *f = fopen(path, "w");

	assert_non_null(f);
	(void)fputs(text, f);
	assert_int_equal(fclose(f), 0);
}

static void reload_finish(void)
{
	while (d.reload) {
		struct pollfd answer = { .fd = config_fd(&d.reload->reader), .events = POLLIN };

		assert_int_equal(poll(&answer, 1, 20000), 1);
		for (unsigned i = 0; i < LOOP_FDS; i++) {
			if (d.loop.call[i].fn && d.loop.call[i].fd == answer.fd) {
				d.loop.call[i].fn(answer.fd, &d);
				break;
			}
		}
	}
}

static void load(const char *text, bool told)
{
	write_conf(text);
	reload_begin(&d, told);
	reload_finish();
}

static void facts_fill(uint32_t nodes)
{
	d.facts = (struct qd_facts){
		.known = true,
		.cluster = "alpha",
		.provider = "corosync_votequorum",
		.model = "qdisk",
		.node_id = ME,
		.token_ms = 3000,
		.consensus_ms = 3600,
		.device_timeout_ms = 6200,
		.device_sync_timeout_ms = 3000,
		.device_votes = nodes - 1,
		.expected_votes = 2 * nodes - 1,
		.node_count = nodes,
	};
	for (uint32_t i = 0; i < nodes; i++) {
		d.facts.node[i].node_id = i + 1;
		d.facts.node[i].votes = 1;
		(void)snprintf(d.facts.node[i].name, QD_NODE_NAME_LEN, "n%u", i + 1);
	}
}

static void ended(void)
{
	runner_close(&d.runner);
	assert_int_equal(unlink(path), 0);
}

static void running(void)
{
	char error[CONFIG_ERROR_LEN];

	test_after(ended);
	(void)snprintf(path, sizeof(path), "%s/cluster.conf", work_dir);
	memset(&d, 0, sizeof(d));
	three();
	facts_fill(3);
	write_conf(CONF("lun", "", ""));
	assert_int_equal(config_load(path, &d.config, error, sizeof(error)), 0);
	assert_int_equal(qd_config_check(&d.config, &d.facts, &d.params, &d.findings), 0);
	d.next_params = d.params;
	d.lun.label = label;
	d.watchdog.fd = d.status_file.fd = -1;
	qd_engine_init(&d.engine, engine.ports, &d.params, &label, 512, 3);
	assert_int_equal(loop_open(&d.loop), 0);
	assert_int_equal(runner_open(&d.runner, NULL), 0);
	d.lun.device.slot_size = SLOT;
	d.lun.device.sector_size = 512;
	d.lun.device.fd = open("/dev/null", O_RDWR | O_CLOEXEC);
	assert_int_equal(aio_open(d.lun.device.fd, 3, SLOT, 512, &d.aio), 0);
}

/* ---- Changes that apply at once, later, or only after a restart ---- */

TEST(file_as_before_changes_nothing, running)
{
	const uint64_t read_s = d.config_read_s;

	load(CONF("lun", "", ""), false);
	assert_int_equal(d.config_read_s, read_s);
	assert_string_equal(d.refused, "");
}

CASE(value_of_this_node_is_in_force_at_once, running,
     load(CONF("lun", "min_score=\"1\" path_timeout=\"20\"", ""), true),
     assert_string_equal(d.refused, ""), is(d.engine.state.p.path_ms, 20000))

TEST(node_more_waits_for_the_end_of_the_cycle, running)
{
	facts_fill(4);
	qd_engine_tick(&d.engine, 0);
	load(CONF("lun", "", "<clusternode name=\"n4\" nodeid=\"4\"/>"), true);
	assert_int_equal(d.engine.state.p.nodes, 7);
	assert_false(reload_settled(&d));
	d.engine.phase = QD_PHASE_IDLE;
	reload_tick(&d);
	assert_int_equal(d.engine.state.p.nodes, 15);
	assert_true(reload_settled(&d));
}

/* The removed node may still be running in another partition. */
CASE(node_less_counts_until_it_has_left, running, facts_fill(2), load(CONF("lun", "", ""), true),
     is(d.params.node_count, 2), is(d.engine.state.p.nodes, 7))

TEST(refused_file_leaves_all_as_it_was, running)
{
	const struct qd_params before = d.params;

	load(CONF("lun", "votes=\"many\"", ""), true);
	has(d.refused, "votes=\"many\"");
	load("<cluster name=\"alpha\" config_version=\"1\"><clusternodes/><quorumdd label=\"lun\"/></cluster>", true);
	has(d.refused, "there is no <quorumd> element");
	load(CONF("lun", "watchdog=\"/dev/none\"", ""), true);
	has(d.refused, "/dev/none");
	assert_memory_equal(&before, &d.params, sizeof(before));
	load(CONF("lun", "", ""), false);
	assert_string_equal(d.refused, "");
}

/* The main loop does not see the reader's answer for ten ticks, as if the reader were slow. */
static void ticks_leave_the_reader_alone(void)
{
	pid_t reader;

	assert_non_null(d.reload);
	reader = d.reload->reader.child.pid;
	for (unsigned tick = 0; tick < 10; tick++) {
		w.now += d.params.t.interval_ms;
		reload_tick(&d);
		assert_int_equal(d.reload->reader.child.pid, reader);
	}
}

static void rejected_a_minute_ago_and_corrected(void)
{
	running();
	load(CONF("lun", "votes=\"many\"", ""), true);
	write_conf(CONF("lun", "", ""));
	w.now += 60000;
}

TEST(automatic_retry_completes_when_reading_takes_many_intervals,
     rejected_a_minute_ago_and_corrected)
{
	reload_tick(&d);
	ticks_leave_the_reader_alone();
	reload_finish();
	assert_string_equal(d.refused, "");
}

TEST(requested_reload_completes_when_a_retry_is_due, rejected_a_minute_ago_and_corrected)
{
	reload_begin(&d, /* requested */ true);
	ticks_leave_the_reader_alone();
	reload_finish();
	assert_string_equal(d.refused, "");
}

/*
 * With too long a device_timeout, the vote could outlive its node. cluster.conf does not change
 * here; it becomes valid again when corosync's setting is corrected.
 */
TEST(vote_that_corosync_counts_for_too_long_is_withheld, running)
{
	d.facts.device_timeout_ms = 20000;
	load(CONF("lun", "", ""), false);
	assert_true(d.engine.state.p.withheld);
	has(d.refused, "timeout");
	d.facts.device_timeout_ms = 6200;
	load(CONF("lun", "", ""), false);
	assert_false(d.engine.state.p.withheld);
	assert_string_equal(d.refused, "");
}

/* The restart is not begun, because the nodes that are present have no quorum without the disk. */
CASE(other_disk_needs_a_restart_that_costs_no_quorum, running, load(CONF("other", "", ""), true),
     has(d.refused, "that needs a restart of qdiskd on all nodes"),
     assert_string_equal(d.config.label, "lun"))

/* An automatic restart cannot change the node ID. */
CASE(other_id_is_refused_with_another_disk_too, running, d.facts.node_id = ME % 3 + 1,
     load(CONF("other", "", ""), true), has(d.refused, "the id of this node changed"),
     is(d.pending.phase, PENDING_NONE))

CASE(node_without_a_slot_in_corosync_conf_is_named_as_the_reason, running, d.lun.label.has_ext = false,
     facts_fill(4), d.facts.node[3].node_id = QD_NODE_LEGACY + 1, load(CONF("lun", "", ""), false),
     has(d.refused, "no room for the id of a new node"), is(d.engine.state.p.nodes, 7))

/* This reload is automatic, such as when corosync rereads a file that holds qdiskd's settings. */
CASE(restart_that_waits_is_taken_back_with_the_file, running, d.pending.phase = PENDING_WAITS,
     d.pending.next.why = RESTART_IN_STEP, d.pending.what = "label or device",
     load(CONF("lun", "", ""), false), is(d.pending.phase, PENDING_NONE))

/* ---- Nodes with different configurations report the values that differ ---- */

TEST(values_that_differ_are_named_with_mine_and_theirs)
{
	/* Each value is sent plus 1, so that 0 means unknown. Node 3 sends only the token. */
	struct cs_values told[QD_NODE_MAX] = { { { 3001, 3, 6, 201 } },
					       { { 4001, 3, 6, 261 } },
					       { { 4001 } } };
	char text[STATUS_WHY_LEN];

	values_differ(told, 1, text, sizeof(text));
	assert_string_equal(text, "token 3000 here, 4000 on node 2; interval 200 here, 260 on node "
				  "2; token 3000 here, 4000 on node 3");
	values_differ(told, 3, text, sizeof(text));
	assert_string_equal(text, "token 4000 here, 3000 on node 1");
	told[0] = told[2] = told[1];
	values_differ(told, 1, text, sizeof(text));
	assert_string_equal(text, "");
}

/*
 * After a move to another disk, this node's slot is empty and cannot show that corosync was already
 * running. If corosync counted as recently restarted, adding a node would cause a loss of quorum.
 */
TEST(corosync_is_not_new_where_only_the_disk_is, running)
{
	const struct qd_ring ring = { 1, 8 };

	d.restarted = (struct restart){ .why = RESTART_IN_STEP, .handed_on.ring = ring };
	restart_inherit(&d);
	assert_true(qd_ring_equal(d.engine.state.ring.past, ring));
}
