/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the control requests on the status socket, with arbitrary text from root or another user
 * and in various protocol states. An unknown request must get no reply and have no effect. Only
 * root may start an action, and never against the local node or a node that is not configured.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/control.h"
#include "daemon/reply.h"
#include "daemon/status_snapshot.h"

/* Replace the actions that a request can start with stubs that only check and count them. */
#define qd_engine_fence_request(engine, node_id, requested_ms) \
	qd_fence_request(&(engine)->state, node_id, requested_ms, daemon_now_ms())
#define qd_engine_fence_event stub_event
static void stub_event(struct qd_engine *engine, struct qd_fence_event event);
#define qd_engine_maintenance stub_maintenance
static void stub_maintenance(struct qd_engine *engine, uint32_t seconds);
#define qd_engine_accept_outdated stub_accept_outdated
static void stub_accept_outdated(struct qd_engine *engine);
#define reload_reply stub_reload
static size_t stub_reload(struct daemon *daemon, bool begin, char *text, size_t size);
#include "daemon/control.c"
#include "daemon/request_fence.c"
#include "daemon/request_maintenance.c"

static struct daemon d;
static bool by_root;
static unsigned count;

static size_t stub_reload(struct daemon *daemon, bool begin, char *text, size_t size)
{
	(void)daemon, (void)begin;
	MUST(by_root);
	return request_reply(text, size, "runs", "");
}

static void begun(uint32_t node_id)
{
	MUST(by_root);
	MUST(qd_has(d.params.nodes, node_id));
	MUST(node_id != d.params.node_id);
	count++;
}

static void stub_event(struct qd_engine *engine, struct qd_fence_event event)
{
	(void)engine;
	MUST(event.kind == QD_FENCE_REPORTED || event.kind == QD_FENCE_CONFIRMED);
	begun(event.node);
}

static void stub_maintenance(struct qd_engine *engine, uint32_t seconds)
{
	(void)engine;
	MUST(by_root);
	MUST(seconds <= QD_MAINTENANCE_MAX_S);
}

static void stub_accept_outdated(struct qd_engine *engine)
{
	(void)engine;
	MUST(by_root);
}

void log_line(int priority, const char *format, ...)
{
	(void)priority, (void)format;
}

void events_fence_requested(struct daemon *daemon, uint32_t node)
{
	(void)daemon, (void)node;
}

void window_reason_set(struct daemon *daemon, const char *reason)
{
	(void)daemon, (void)reason;
}

size_t drill_reply(struct daemon *daemon, uint32_t id, const char *step, char *text, size_t size)
{
	(void)daemon, (void)id;
	MUST(by_root && step);
	return request_reply(text, size, "later", "");
}

void status_refresh(struct daemon *daemon)
{
	(void)daemon;
}

void fence_monitor_stop(struct daemon *daemon)
{
	(void)daemon;
}

void fence_monitor_test_soon(struct daemon *daemon, uint32_t node_id)
{
	(void)daemon;
	begun(node_id);
}

void fence_monitor_record(struct daemon *daemon, uint32_t node_id, enum fence_outcome outcome,
			  const char *reason)
{
	(void)daemon, (void)outcome;
	MUST(by_root && qd_has(d.params.nodes, node_id) && reason);
}

uint64_t daemon_now_ms(void)
{
	return 100000;
}

/*
 * Set up a cluster of three nodes as node 1 sees it. The input selects the master, and each node's
 * heartbeat and fencing state.
 */
static void daemon_fill(struct fuzz *f)
{
	static const char *const names[] = { "n1", "n2", "n3" };
	struct qd_state *s = &d.engine.state;

	memset(s, 0, sizeof(*s));
	d.params.node_id = s->params.node_id = 1;
	d.params.nodes = s->params.nodes = 7;
	s->params.timings = (struct qd_timings){ 200, 8, 2, 2, 3 };
	s->params.fencing = fuzz_u8(f) & 1;
	d.cs_config.node_count = 3;
	s->master = fuzz_u8(f) % 4;
	s->cs.quorate = s->cs.connected = fuzz_u8(f) & 1;
	s->cs.members = s->cs.connected ? qd_bit(1) : 0;
	for (uint32_t i = 0; i < 3; i++) {
		struct qd_peer *m = &s->peer[i];
		uint8_t how = fuzz_u8(f);

		d.cs_config.node[i].node_id = i + 1;
		(void)snprintf(d.cs_config.node[i].name, sizeof(d.cs_config.node[i].name), "%s",
			       names[i]);
		m->block_valid = how & 1;
		m->heartbeat_seen = how & 2;
		m->fenced = how & 4;
		m->last_heartbeat_ms = how & 8 ? 99900 : 1;
		m->op.stage = (enum qd_fence_stage)((how >> 4 & 7) % (QD_STAGE_REQUEST + 1));
		m->life.absent_until_ms = how & 128 ? UINT64_MAX : 0;
		m->block.incarnation = m->fenced_incarnation = 5;
	}
}

/* Return true if the request begins with a command of fence_qdisk, qdisk-tool or fence_node. */
static bool is_known_request(const char *request)
{
	static const char *const commands[] = {
		"fence-begin",	  "fence-wait",	      "fence-power",	   "fence-list",
		"fence-missing",  "fence-result",     "fence-ack",	   "drill",
		"reload",	  "reload-wait",      "maintenance",	   "fence-tested",
		"fence-left-off", "maintenance-wait", "fence-incarnation", "fence-heartbeat"
	};
	size_t size = strcspn(request, " ");

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (strlen(commands[i]) == size && strncmp(request, commands[i], size) == 0)
			return true;
	}
	return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	char text[1024], *request;
	size_t used;
	uint8_t how = fuzz_u8(&f);

	by_root = how & 1;
	count = 0;
	daemon_fill(&f);
	request = fuzz_text(&f);
	memset(text, 'x', sizeof(text));
	used = control_handle_request(&d, request, by_root, text, sizeof(text));
	MUST(used < sizeof(text));
	if (by_root && !is_known_request(request))
		MUST(used == 0 && count == 0);
	if (used) {
		MUST(strnlen(text, sizeof(text)) == used);
		MUST(text[used - 1] == '\n');
		text[used - 1] = '\0';
		MUST(strncmp(request, "fence-list", 10) == 0 || fuzz_one_line(text));
	}
	free(request);
	return 0;
}
