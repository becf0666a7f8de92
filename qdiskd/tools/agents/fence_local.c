/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs a node's fence methods from cluster.conf on behalf of Pacemaker. See fence_local.h. */
#include "fence_local.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "qd_params.h"
#include "io/config/config.h"
#include "io/corosync/cs.h"
#include "io/fence/session.h"
#include "io/system/clock.h"
#include "tools/client/text.h"

#define COROSYNC_TIMEOUT_MS 3000u
#define WATCH_PERIOD_MS	    500

struct waiter {
	fence_msg_fn on_message;
	void *arg;
	enum fence_outcome outcome;
	bool answered; /* the node is fenced, and the helper only tries to turn it on again */
};

static void on_log(void *arg, enum fence_msg kind, const char *text)
{
	struct waiter *w = arg;

	if (kind == FENCE_MSG_OUTCOME) {
		w->outcome = (enum fence_outcome)strtoul(text, NULL, 10);
		w->answered = true;
	} else if (kind != FENCE_MSG_DEVICE) {
		w->on_message(w->arg, kind, text);
	}
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	(void)now_ms;
	((struct waiter *)arg)->outcome = outcome;
}

/* Wait for the helper's result, unless a signal arrives. Return true if the fencing has become needless. An agent
 * that is running may still reset the node, so the caller must not report a success before it has ended. */
static bool helper_await(struct fence_helper *helper, struct runner *runner,
			 fence_needless_fn is_needless, void *arg)
{
	const struct waiter *w = helper->arg;
	bool needless = false;

	while (helper->running && !w->answered && !fence_stop_requested()) {
		struct pollfd output = { .fd = runner_fd(runner), .events = POLLIN };

		if (poll(&output, 1, WATCH_PERIOD_MS) == 0 && !needless && is_needless &&
		    is_needless(arg)) {
			needless = true;
			fence_helper_stop(helper, runner);
		}
		runner_dispatch(runner, clock_now_ms());
	}
	if (!helper->running)
		return needless;
	runner_detach(runner, helper->slot);
	return false;
}

static enum fence_outcome methods_run(const struct fence_task *task, fence_msg_fn on_message,
				      fence_needless_fn is_needless, void *arg)
{
	static struct runner runner; /* large */
	struct waiter w = { .on_message = on_message, .arg = arg, .outcome = FENCE_FAILED };
	struct fence_helper helper = { .on_message = on_log, .done = on_done, .arg = &w };
	int rc = runner_open(&runner, NULL);

	if (rc == 0)
		rc = fence_helper_start(&helper, &runner, FENCE_TASK_METHODS, task, clock_now_ms());
	if (rc != 0)
		on_message(arg, FENCE_MSG_REASON, QDISK_FENCE " cannot be started");
	if (helper_await(&helper, &runner, is_needless, arg))
		w.outcome = FENCE_PENDING;
	runner_close(&runner);
	return w.outcome;
}

/*
 * Find a node by name or node ID. The names in corosync.conf take precedence, because Pacemaker
 * uses them and cluster.conf may name the nodes differently.
 */
static const struct qd_config_node *node_find(const struct qd_config *config,
					      const struct qd_cs_config *corosync, const char *node)
{
	unsigned id;

	for (uint32_t i = 0; i < corosync->node_count; i++) {
		if (strcmp(corosync->node[i].name, node) == 0)
			return qd_config_node_of(config, corosync->node[i].node_id);
	}
	if (tool_number(node, 1, QD_NODE_MAX, &id))
		return qd_config_node_of(config, id);
	return qd_config_node_named(config, node);
}

/* The configuration that qdiskd would use. Too large for the stack. */
struct cluster {
	struct qd_config config;
	struct qd_cs_config corosync;
};

/* Return the configuration, which the caller frees. Return NULL if it cannot be read, with the
 * reason in `ret_error`, which is empty if there is no cluster.conf. */
static struct cluster *cluster_read(char ret_error[CONFIG_ERROR_LEN])
{
	struct cluster *c = access(config_file(), F_OK) == 0 ? calloc(1, sizeof(*c)) : NULL;

	ret_error[0] = '\0';
	if (c && config_load(config_file(), &c->config, ret_error, CONFIG_ERROR_LEN) == 0 &&
	    cs_config_read(COROSYNC_TIMEOUT_MS, &c->corosync, ret_error, CONFIG_ERROR_LEN) == 0)
		return c;
	free(c);
	return NULL;
}

enum fence_outcome fence_local(const char *node, bool leave_off, fence_msg_fn on_message,
			       fence_needless_fn is_needless, void *arg)
{
	char error[CONFIG_ERROR_LEN];
	struct cluster *c = cluster_read(error);
	const struct qd_config_node *victim = c ? node_find(&c->config, &c->corosync, node) : NULL;
	enum fence_outcome outcome = FENCE_UNDEFINED;

	if (!c && error[0])
		on_message(arg, FENCE_MSG_REASON, error);
	if (victim && victim->node_id != c->corosync.node_id &&
	    qd_config_fences_with_methods(&c->config, victim->node_id)) {
		struct fence_task task =
			fence_task_of(&c->config, victim->node_id, c->corosync.node_id, node);

		task.leave_off = leave_off;

		/* Pacemaker retries after its timeout, so a late agent would reset a node that has rejoined. */
		task.ends_with_caller = true;
		outcome = methods_run(&task, on_message, is_needless, arg);
	}
	free(c);
	return outcome;
}

bool fence_local_peers_evict_at_tko(void)
{
	char error[CONFIG_ERROR_LEN];
	struct cluster *c = cluster_read(error);
	const bool evict = c && qd_evicts_at_tko(&c->config);

	free(c);
	return evict;
}

bool fence_local_list(char *ret_text, size_t size)
{
	char error[CONFIG_ERROR_LEN];
	struct cluster *c = cluster_read(error);

	ret_text[0] = '\0';
	for (uint32_t i = 0; c && i < c->corosync.node_count; i++) {
		const uint32_t id = c->corosync.node[i].node_id;

		if (qd_config_fences_with_methods(&c->config, id))
			qd_text_add(ret_text, size, "%s,%u\n", c->corosync.node[i].name, id);
	}
	free(c);
	return ret_text[0] != '\0';
}
