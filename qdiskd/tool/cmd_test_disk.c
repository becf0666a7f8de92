/*
 * The command `qdisk-tool test`. Inspects a block device, runs the disk test on it, collects the
 * measurements and has them evaluated.
 */
#include "cmd_test_disk.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "cmd_check.h"
#include "disk/disk_test.h"
#include "client/exit_status.h"
#include "system/clock.h"
#include "client/text.h"

#define TOKEN_MS    3000u /* corosync's default */
#define SILENT_MS   1000u /* report a stall after this long without a completed cycle */
#define END_MS	    5000u /* time to finish the last I/O and to remove the test marker */
#define TIMED_NODES 2u /* number of slots that qdiskd is assumed to read if the nodes are unknown */

static volatile sig_atomic_t interrupted;

static void on_signal(int number)
{
	interrupted = number;
}

/* ---- Preparation ---- */

/* Search for another device with the same label, and record whether it is the same disk. */
static void again_find(struct verdict_facts *f, dev_t rdev)
{
	static struct discover_list list; /* large */

	if (discover_scan(NULL, &list) != 0)
		return;
	for (unsigned i = 0; i < list.count && !f->again[0]; i++) {
		const struct discover_probe *p = &list.lun[i].probe;

		if (p->rdev == rdev || strcmp(p->label.name, f->lun.label.name) != 0)
			continue;
		(void)snprintf(f->again, sizeof(f->again), "%.*s", (int)sizeof(f->again) - 1,
			       list.lun[i].path);
		f->again_same = p->label.has_ext &&
				memcmp(p->label.uuid, f->lun.label.uuid, QD_UUID_LEN) == 0;
	}
}

static void facts_gather(struct lun_measured *m, const char *path, const struct discover_probe *p)
{
	struct verdict_facts *f = &m->facts;

	m->size = p->size;
	f->sector_size = p->sector_size;
	f->labelled = p->why == QD_FINE;
	(void)snprintf(f->lun.path, sizeof(f->lun.path), "%s", path);
	(void)snprintf(f->lun.content, sizeof(f->lun.content), "%s", p->content.text);
	tool_check_device(p->rdev, &f->lun);
	tool_check_paths(&f->lun, /* take */ NULL, NULL);
	tool_path_times("/sys", p->rdev, &f->paths);
	if (f->labelled) {
		f->lun.label = p->label;
		again_find(f, p->rdev);
	}
}

/*
 * Choose the node whose slot the test may write: the one on the command line, or else corosync's
 * local node ID. The test only reads if there is no such node, if the device has no label, or if it
 * also contains other data.
 */
static int node_choose(struct lun_measured *m, const char *node)
{
	uint32_t capacity =
		m->facts.labelled ? qd_label_capacity(&m->facts.lun.label) : QD_NODE_MAX;

	m->facts.node_id = m->params.node_id <= capacity ? m->params.node_id : 0;
	if (node && !tool_number(node, 1, capacity, &m->facts.node_id))
		return tool_complain(TOOL_USAGE, "%.60s: this is no node id, expected 1 to %u",
				     node, capacity);
	m->facts.stop = !m->facts.labelled || m->facts.lun.content[0] ? TRIAL_BARE
			: m->facts.node_id			      ? TRIAL_WRITES
								      : TRIAL_READS;
	return TOOL_OK;
}

static struct trial_plan plan_make(const struct lun_measured *m)
{
	const struct verdict_facts *f = &m->facts;
	uint32_t highest =
		m->params.nodes ? 64 - (uint32_t)__builtin_clzll(m->params.nodes) : TIMED_NODES;
	uint32_t capacity = f->labelled ? qd_label_capacity(&f->lun.label) : 0;

	return (struct trial_plan){
		.path = f->lun.path,
		.slot_size = qd_slot_size(f->sector_size),
		.capacity = capacity,
		.timed = highest < DEVICE_SLOTS_MIN ? highest : DEVICE_SLOTS_MIN - 1,
		.stop = f->stop,
		.node_id = f->node_id,
		.pause_ms = m->params.t.interval_ms,
		.watch_ms = qd_law_watch_ms(m->params.t.interval_ms),
	};
}

/* ---- The test ---- */

/* Account for one read or write. If `error` and `us` are both 0, the cycle did no such I/O. */
static void io_add(struct verdict_io *io, struct qd_latency *l, int error, uint32_t us)
{
	if (!error && !us)
		return;
	io->count++;
	io->failed += error != 0;
	if (error)
		(void)snprintf(io->error, sizeof(io->error), "%s", device_error(-error));
	else
		qd_latency_add(l, us);
	io->took = l->ever;
}

static void cycle_add(struct lun_measured *m, const struct trial_cycle *c)
{
	struct verdict_facts *f = &m->facts;

	io_add(&f->reads, &m->reads, c->read_error, c->read_us);
	if (c->stop != TRIAL_REFUSED)
		io_add(&f->writes, &m->writes, c->write_error, c->write_us);
	else if (c->write_error)
		(void)snprintf(f->writes.error, sizeof(f->writes.error), "%s",
			       device_error(-c->write_error));
	f->stop = c->stop;
	f->beats |= c->beats;
	f->tests |= c->tests;
	f->seen_by |= c->seen_by;
	memcpy(f->twin, c->twin, sizeof(f->twin));
}

/*
 * Collect the results of each cycle until the time is up, a signal arrives or the label is
 * rewritten. Then stop the test.
 */
static void test_watch(struct lun_measured *m, struct trial *t)
{
	const struct screen s = screen_of(stderr);
	bool shown = isatty(STDERR_FILENO);
	uint64_t start_ms = clock_now_ms(), last_ms = start_ms,
		 end_ms = start_ms + 1000 * (uint64_t)m->wanted, now = start_ms;
	struct trial_cycle c;

	while (now < end_ms && !interrupted && m->facts.stop != TRIAL_LABELLED) {
		int n = trial_next(t, 100, &c);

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
			tool_lun_progress(
				m, now - last_ms >= SILENT_MS ? (uint32_t)(now - last_ms) : 0, &s);
	}
	m->seconds = (unsigned)((clock_now_ms() - start_ms) / 1000);
	if (!trial_stop(t, END_MS))
		m->facts.silent_ms = (uint32_t)(clock_now_ms() - last_ms);
	if (shown)
		(void)fprintf(stderr, "\r%*s\r", (int)s.width - 1, "");
}

static int test_run(struct lun_measured *m)
{
	const struct trial_plan plan = plan_make(m);
	const struct sigaction act = { .sa_handler = on_signal };
	static struct trial trial; /* large */
	int error = trial_start(&trial, &plan);

	if (error == 0) {
		(void)sigaction(SIGINT, &act, NULL); /* these cannot fail */
		(void)sigaction(SIGTERM, &act, NULL);
		(void)sigaction(SIGHUP, &act, NULL);
		test_watch(m, &trial);
	} else {
		(void)trial_stop(&trial, 0);
	}
	return error == 0 ? TOOL_OK : tool_complain(TOOL_NO, "%s", device_error(-error));
}

static int device_look(const char *path, struct discover_probe *ret_probe)
{
	char text[DISCOVER_WHY_MAX];
	int rc = discover_probe(path, ret_probe);

	if (rc != 0)
		return tool_complain(TOOL_NO, "%s", device_error(-rc));
	if (ret_probe->error == 0)
		return TOOL_OK;
	discover_probe_text(path, ret_probe, text, sizeof(text));
	return tool_complain(TOOL_DEVICE, "%s", text);
}

int tool_lun_test(const struct options *o)
{
	static struct lun_measured measured, *const m = &measured; /* both are large */
	static struct discover_probe probe;
	const struct screen s = screen_of(stdout);
	int code = device_look(o->node, &probe);

	if (code != TOOL_OK)
		return code;
	m->wanted = o->seconds;
	if (!tool_params_in_force(&m->params)) {
		uint32_t id = m->params.node_id;

		verdict_defaults(m->params.token_ms ? m->params.token_ms : TOKEN_MS, &m->params);
		m->params.node_id = id;
	}
	facts_gather(m, o->node, &probe);
	code = node_choose(m, o->second);
	if (code == TOOL_OK)
		code = test_run(m);
	if (code != TOOL_OK)
		return code;
	verdict_find(&m->facts, &m->params, &m->verdict);
	if (o->json)
		tool_lun_json(m, stdout);
	else
		tool_lun_show(m, &s);
	return m->verdict.report.errors ? TOOL_NO : TOOL_OK;
}
