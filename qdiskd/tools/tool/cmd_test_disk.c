/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The command `qdisk-tool test-disk`. Inspects a block device, runs the disk test on it, collects the
 * measurements and has them evaluated.
 */
#include "cmd_test_disk.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "cmd_check.h"
#include "io/disk/disk_test.h"
#include "tools/client/exit_status.h"
#include "io/system/clock.h"
#include "tools/client/text.h"

#define TOKEN_MS	3000u /* corosync's default */
#define STALL_REPORT_MS 1000u /* report a stall after this long without a completed cycle */
#define END_MS		5000u /* time to finish the last I/O and to remove the test marker */
#define TIMED_NODES 2u /* number of slots that qdiskd is assumed to read if the nodes are unknown */

static volatile sig_atomic_t interrupted;

static void on_signal(int number)
{
	interrupted = number;
}

/* ---- Preparation ---- */

/* Search for another device with the same label, and record whether it is the same disk. */
static void duplicate_label_find(struct disk_report_inputs *f, dev_t rdev)
{
	static struct discover_list list; /* large */

	if (discover_scan(NULL, /* label */ NULL, &list) != 0)
		return;
	for (unsigned i = 0; i < list.count && !f->duplicate_path[0]; i++) {
		const struct discover_probe *p = &list.disk[i].probe;

		if (p->rdev == rdev || strcmp(p->label.name, f->disk.label.name) != 0)
			continue;
		(void)snprintf(f->duplicate_path, sizeof(f->duplicate_path), "%.*s",
			       (int)sizeof(f->duplicate_path) - 1, list.disk[i].path);
		f->duplicate_is_same_lun =
			p->label.has_ext &&
			memcmp(p->label.uuid, f->disk.label.uuid, QD_UUID_LEN) == 0;
	}
}

static void inputs_gather(struct test_disk_results *m, const char *path,
			  const struct discover_probe *p)
{
	struct disk_report_inputs *f = &m->inputs;

	m->size = p->size;
	f->sector_size = p->sector_size;
	f->labeled = p->corruption == QD_CORRUPT_NONE;
	(void)snprintf(f->disk.path, sizeof(f->disk.path), "%s", path);
	(void)snprintf(f->disk.content, sizeof(f->disk.content), "%s", p->content.text);
	tool_check_device(p->rdev, &f->disk);
	tool_check_paths(&f->disk, /* report */ NULL);
	tool_path_timeouts("/sys", p->rdev, &f->paths);
	if (f->labeled) {
		f->disk.label = p->label;
		duplicate_label_find(f, p->rdev);
	}
}

/*
 * Choose the node whose slot the test may write: the one on the command line, or else corosync's
 * local node ID. The test only reads if there is no such node, if the device has no label, or if it
 * also contains other data.
 */
static int node_choose(struct test_disk_results *m, const char *node)
{
	uint32_t capacity =
		m->inputs.labeled ? qd_label_capacity(&m->inputs.disk.label) : QD_NODE_MAX;

	m->inputs.node_id = m->params.node_id <= capacity ? m->params.node_id : 0;
	if (node && !tool_number(node, 1, capacity, &m->inputs.node_id))
		return tool_error(TOOL_USAGE,
				  "'%.60s' is not a valid node ID; use a number from 1 to %u", node,
				  capacity);
	m->inputs.stop = !m->inputs.labeled || m->inputs.disk.content[0] ? DISK_TEST_NO_LABEL
			 : m->inputs.node_id				 ? DISK_TEST_WROTE
									 : DISK_TEST_NO_NODE_ID;
	return TOOL_OK;
}

static struct disk_test_plan plan_make(const struct test_disk_results *m)
{
	const struct disk_report_inputs *f = &m->inputs;
	uint32_t highest =
		m->params.nodes ? 64 - (uint32_t)__builtin_clzll(m->params.nodes) : TIMED_NODES;
	uint32_t capacity = f->labeled ? qd_label_capacity(&f->disk.label) : 0;

	return (struct disk_test_plan){
		.path = f->disk.path,
		.slot_size = qd_slot_size(f->sector_size),
		.capacity = capacity,
		.timed_slots = highest < DEVICE_SLOTS_MIN ? highest : DEVICE_SLOTS_MIN - 1,
		.stop = f->stop,
		.node_id = f->node_id,
		.pause_ms = m->params.timings.interval_ms,
		.watch_ms = qd_activity_watch_ms(m->params.timings.interval_ms),
	};
}

/* ---- The test ---- */

/* Account for one read or write. If `error` and `us` are both 0, the cycle did no such I/O. */
static void io_add(struct disk_report_io *io, struct qd_latency *l, int error, uint32_t us)
{
	if (!error && !us)
		return;
	io->count++;
	io->failed += error != 0;
	if (error)
		(void)snprintf(io->error, sizeof(io->error), "%s", device_error(-error));
	else
		qd_latency_add(l, us);
	io->latency = l->ever;
}

static void cycle_add(struct test_disk_results *m, const struct disk_test_cycle *c)
{
	struct disk_report_inputs *f = &m->inputs;

	io_add(&f->reads, &m->reads, c->read_error, c->read_us);
	if (c->stop != DISK_TEST_READ_ONLY)
		io_add(&f->writes, &m->writes, c->write_error, c->write_us);
	else if (c->write_error)
		(void)snprintf(f->writes.error, sizeof(f->writes.error), "%s",
			       device_error(-c->write_error));
	f->stop = c->stop;
	f->heartbeat_nodes |= c->heartbeating;
	f->tests |= c->tests;
	f->seen_by |= c->seen_by;
	memcpy(f->duplicate_host, c->duplicate_host, sizeof(f->duplicate_host));
}

/*
 * Collect the results of each cycle until the time is up, a signal arrives or the label is
 * rewritten. Then stop the test.
 */
static void test_watch(struct test_disk_results *m, struct disk_test *t)
{
	const struct screen s = screen_of(stderr);
	bool shown = isatty(STDERR_FILENO);
	uint64_t start_ms = clock_now_ms(), last_ms = start_ms,
		 end_ms = start_ms + 1000 * (uint64_t)m->requested_seconds, now = start_ms;
	struct disk_test_cycle c;

	while (now < end_ms && !interrupted && m->inputs.stop != DISK_TEST_RELABELED) {
		int n = disk_test_next(t, 100, &c);

		if (n > 0) {
			cycle_add(m, &c);
			last_ms = clock_now_ms();
		} else if (n < 0 && n != -EINTR) {
			/*
			 * The child could not open the device, and has already reported the error.
			 */
			break;
		}
		now = clock_now_ms();
		m->seconds = (unsigned)((now - start_ms) / 1000);
		if (shown)
			test_disk_progress(
				m, now - last_ms >= STALL_REPORT_MS ? (uint32_t)(now - last_ms) : 0,
				&s);
	}
	m->seconds = (unsigned)((clock_now_ms() - start_ms) / 1000);
	if (!disk_test_stop(t, END_MS))
		m->inputs.hung_ms = (uint32_t)(clock_now_ms() - last_ms);
	if (shown)
		(void)fprintf(stderr, "\r%*s\r", (int)s.width - 1, "");
}

static int test_run(struct test_disk_results *m)
{
	const struct disk_test_plan plan = plan_make(m);
	const struct sigaction act = { .sa_handler = on_signal };
	static struct disk_test disk_test; /* large */
	int error = disk_test_start(&disk_test, &plan);

	if (error == 0) {
		(void)sigaction(SIGINT, &act, NULL); /* these cannot fail */
		(void)sigaction(SIGTERM, &act, NULL);
		(void)sigaction(SIGHUP, &act, NULL);
		test_watch(m, &disk_test);
	} else {
		(void)disk_test_stop(&disk_test, 0);
	}
	return error == 0 ? TOOL_OK : tool_error(TOOL_NO, "%s", device_error(-error));
}

static int device_probe(const char *path, struct discover_probe *ret_probe)
{
	char text[DISCOVER_REASON_MAX];
	int rc = discover_probe(path, ret_probe);

	if (rc != 0)
		return tool_error(TOOL_NO, "%s", device_error(-rc));
	if (ret_probe->error == 0)
		return TOOL_OK;
	discover_probe_text(path, ret_probe, text, sizeof(text));
	return tool_error(TOOL_DEVICE, "%s", text);
}

int cmd_test_disk(const struct options *o)
{
	static struct test_disk_results measured, *const m = &measured; /* both are large */
	static struct discover_probe probe;
	const struct screen s = screen_of(stdout);
	int code = device_probe(o->node, &probe);

	if (code != TOOL_OK)
		return code;
	m->requested_seconds = o->seconds;
	if (!tool_effective_params(&m->params)) {
		uint32_t id = m->params.node_id;

		disk_report_defaults(m->params.token_ms ? m->params.token_ms : TOKEN_MS,
				     &m->params);
		m->params.node_id = id;
	}
	inputs_gather(m, o->node, &probe);
	code = node_choose(m, o->second);
	if (code == TOOL_OK)
		code = test_run(m);
	if (code != TOOL_OK)
		return code;
	disk_report_evaluate(&m->inputs, &m->params, &m->result);
	if (o->json)
		test_disk_json(m, stdout);
	else
		test_disk_show(m, &s);
	return m->result.report.errors ? TOOL_NO : TOOL_OK;
}
