/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * fence_node: fences or unfences a node with its methods in cluster.conf. See fence_node(8).
 *
 * Output and exit codes are those of CMAN's fence_node, which also wrote everything to stderr. The
 * methods are run by the same code that qdiskd uses.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "core/check/config_check.h"
#include "io/config/config.h"
#include "io/fence/session.h"
#include "io/system/clock.h"
#include "io/system/ipc_owner.h"
#include "daemon/status/server.h"
#include "tools/agents/fence_client.h"
#include "libcman.h"

enum { FENCE_NODE_DONE = 0, FENCE_NODE_FAILED = 1, FENCE_NODE_UNDEFINED = 2 };

struct job {
	bool unfence;
	unsigned verbose;
	enum fence_outcome outcome;
	uint32_t self_id; /* ID of the local node; 0 if unknown */
	char node[CMAN_MAX_NODENAME_LEN + 1];
};

static void usage(void)
{
	(void)fprintf(stderr,
		      "Usage:\n\n%s [options] node_name\n\nOptions:\n\n"
		      "  -U    unfence the node, default local node name\n"
		      "  -v    show fence agent results, -vv to also show agent args\n"
		      "  -h    print this help, then exit\n"
		      "  -V    print program version information, then exit\n\n",
		      program_invocation_name);
}

/* ---- The cluster ---- */

/*
 * Check that corosync is running, and get the local node ID. If no node was named, which is allowed
 * with -U, use the local node.
 */
static bool cluster_query(struct job *job)
{
	cman_handle_t cman = cman_init(NULL);
	cman_node_t self = { .cn_nodeid = 0 };
	char warning[IPC_WARNING_LEN];
	bool good;

	if (!cman) {
		(void)fprintf(stderr, "cannot connect to cman\n");
		if (ipc_owner_check(IPC_COROSYNC, "cmap", warning) != 0 && warning[0])
			(void)fprintf(stderr, "%s\n", warning);
		return false;
	}
	if (cman_get_node(cman, CMAN_NODEID_US, &self) == 0)
		job->self_id = (uint32_t)self.cn_nodeid;
	good = job->node[0] || job->self_id;
	if (!good)
		(void)fprintf(stderr, "cannot find local node name\n");
	else if (!job->node[0])
		(void)snprintf(job->node, sizeof(job->node), "%s", self.cn_name);
	(void)cman_finish(cman);
	return good;
}

/* ---- The node ---- */

/* Return true if `label` is the host name `name` up to its first dot. An address has no such form. */
static bool is_short_form(const char *label, const char *name)
{
	const size_t size = strcspn(name, ".");
	struct in_addr address;

	return strlen(label) == size && strncasecmp(label, name, size) == 0 &&
	       inet_pton(AF_INET, name, &address) != 1;
}

static bool is_same_host(const char *a, const char *b)
{
	return a[0] && (strcasecmp(a, b) == 0 || is_short_form(a, b) || is_short_form(b, a));
}

static bool node_is_called(const struct qd_config *config, const struct qd_config_node *node,
			   const char *name)
{
	for (uint32_t i = 0; i < node->altname_count; i++) {
		if (is_same_host(qd_config_text(config, node->altname[i]), name))
			return true;
	}
	return is_same_host(node->name, name) ||
	       is_same_host(qd_config_text(config, node->address), name);
}

/* Replace another name of a node with the one in cluster.conf. Return false, and print the reason, if
 * it could mean several nodes. */
static bool name_resolve(struct job *job, const struct qd_config *config)
{
	const struct qd_config_node *found = NULL;

	if (qd_config_node_named(config, job->node))
		return true;
	for (const struct qd_config_node *n = config->node; n < config->node + config->node_count;
	     n++) {
		if (!node_is_called(config, n, job->node))
			continue;
		if (found) {
			(void)fprintf(stderr, "%s: %s could mean %s or %s; use the full name\n",
				      program_invocation_name, job->node, found->name, n->name);
			return false;
		}
		found = n;
	}
	if (found)
		(void)snprintf(job->node, sizeof(job->node), "%s", found->name);
	return true;
}

/* ---- The methods ---- */

/* Print the steps and the reasons for failures with -v, and also the agents' arguments with -vv. */
static void on_log(void *arg, enum fence_msg kind, const char *text)
{
	const struct job *job = arg;

	if (kind != FENCE_MSG_DEVICE && job->verbose >= (kind == FENCE_MSG_ARGS ? 2u : 1u))
		(void)fprintf(stderr, "%s\n", text);
}

/* Fence the node, and report a success to qdiskd, so that qdiskd does not fence the node again. */
static enum fence_outcome fence(struct fence_session *s)
{
	const uint64_t began_ms = clock_now_ms();
	char id[16];
	uint64_t incarnation;
	enum fence_outcome outcome;

	(void)snprintf(id, sizeof(id), "%u", s->task.node_id);
	incarnation = fence_client_incarnation(STATUS_SOCKET, id);
	fence_signals_defer();
	outcome = fence_methods(s);
	if (incarnation)
		(void)fence_client_report(STATUS_SOCKET, id, incarnation, began_ms, outcome);
	return outcome;
}

static bool run_devices(struct job *job, const struct qd_config *config, uint32_t node_id)
{
	const struct fence_task task = fence_task_of(config, node_id, job->self_id, job->node);
	struct fence_session *s = fence_session_new(&task, NULL, on_log, job);

	if (!s) {
		(void)fprintf(stderr, "%s: fence agents cannot be run: %m\n",
			      program_invocation_name);
		return false;
	}
	s->want_args = job->verbose >= 2;
	job->outcome = job->unfence ? fence_unfence(s, /* leave_to_pacemaker */ false) : fence(s);
	fence_session_free(s);
	return true;
}

static bool run(struct job *job)
{
	static struct qd_config config;
	const struct qd_config_node *node;
	char error[CONFIG_ERROR_LEN];

	if (config_load(config_file(), &config, error, sizeof(error)) != 0) {
		(void)fprintf(stderr, "%s: %s\n", program_invocation_name, error);
		return false;
	}
	if (!name_resolve(job, &config))
		return false;
	node = qd_config_node_named(&config, job->node);
	job->outcome = FENCE_UNDEFINED;
	return !node || run_devices(job, &config, node->node_id);
}

/* Log the result with priority LOG_ERR even if it is a success, as CMAN did. */
static void log_result(const struct job *job, const char *word)
{
	if (job->unfence && job->outcome == FENCE_UNDEFINED)
		return;
	openlog("fence_node", LOG_CONS | LOG_PID, LOG_DAEMON);
	syslog(LOG_ERR, "%s %s %s", job->unfence ? "unfence" : "fence", job->node, word);
	closelog();
}

static void on_agents_line(void *arg, const char *line)
{
	struct check_finding f;

	(void)arg;
	if (check_finding_parse(line, &f))
		(void)fprintf(stderr, "%s %s: %s%s%s\n",
			      f.severity == QD_SEV_ERROR ? "error" : "warning", f.name, f.text,
			      f.remedy[0] ? "; remedy: " : "", f.remedy);
}

static int report(const struct job *job)
{
	static const struct {
		const char *word;
		int code;
	} ends[] = {
		[QD_FENCE_SUCCESS] = { "success", FENCE_NODE_DONE },
		[QD_FENCE_FABRIC] = { "success", FENCE_NODE_DONE },
		[QD_FENCE_UNDEFINED] = { "undefined", FENCE_NODE_UNDEFINED },
		[QD_FENCE_FAILED] = { "failed", FENCE_NODE_FAILED },
	};
	const enum qd_fence_result result = fence_result_of(job->outcome);
	const int code = ends[result].code;

	(void)fprintf(stderr, "%s %s %s\n", job->unfence ? "unfence" : "fence", job->node,
		      fence_outcome_text(job->outcome));
	log_result(job, ends[result].word);
	/*
	 * After a failure, check the configuration of the fence agents. Do so only with -v, which
	 * suggests that nothing urgent is waiting for this program.
	 */
	if (code == FENCE_NODE_FAILED && job->verbose)
		/* If the check cannot be run, the result stays the same. */
		(void)config_agents(config_file(), job->node, on_agents_line, NULL);
	return code;
}

int main(int argc, char **argv)
{
	struct job job = { .unfence = false };
	int c;

	opterr = 0;
	while ((c = getopt(argc, argv, "UvhV")) != -1) {
		switch (c) {
		case 'U':
			job.unfence = true;
			break;
		case 'v':
			job.verbose++;
			break;
		case 'h':
			usage();
			return FENCE_NODE_DONE;
		case 'V':
			(void)fprintf(stderr, "%s %s\n", program_invocation_name, QD_VERSION);
			return FENCE_NODE_DONE;
		default:
			(void)fprintf(stderr, "%s: unknown option %c\nPlease use '-h' for usage.\n",
				      program_invocation_name, optopt);
			return FENCE_NODE_FAILED;
		}
	}
	if (optind < argc)
		(void)snprintf(job.node, sizeof(job.node), "%s", argv[optind]);
	if (!job.node[0] && !job.unfence) {
		(void)fprintf(stderr, "%s: no node name specified\nPlease use '-h' for usage.\n",
			      program_invocation_name);
		return FENCE_NODE_FAILED;
	}
	if (!cluster_query(&job) || !run(&job))
		return FENCE_NODE_FAILED;
	return report(&job);
}
