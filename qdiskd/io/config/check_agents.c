/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-check-agents: compare the parameters that a configuration passes to the fence agents with
 * the agents' metadata. qdisk-tool check and fence_node run this program.
 *
 *	qdisk-check-agents FILE [NODE]
 *
 * FILE is a cluster.conf. The program requests the metadata of each agent once, in parallel, and
 * prints one record per problem; see check_finding_parse(). The text has this form:
 *
 *	FILE:LINE: node n1, method power, device bmc1: PROBLEM
 *
 * It never prints a parameter's value, because some are passwords. The exit status is 0 regardless
 * of the findings, 2 for a usage error, and 3 if FILE cannot be loaded.
 */
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "agent_args.h"
#include "config.h"
#include "agent_metadata.h"
#include "io/system/command_output.h"
#include "io/system/libexec.h"

#define AGENTS_MAX   64u     /* distinct agents */
#define METADATA_MAX 262144u /* bytes; the largest in fence-agents is about 30,000 */
#define DEADLINE_S   "10"
#define DEVICES_MAX  256u
#define FINDINGS_MAX 64u
#define LINE_LEN     700

/* Severity and name of each finding. An "error" means that fencing would fail. */
#define MISSING	  "error\tagent-missing"
#define REQUIRED  "error\tagent-required"
#define METADATA  "warning\tagent-metadata"
#define ATTRIBUTE "warning\tagent-attribute"
#define UNFENCE	  "warning\tagent-unfence"
#define ACTION	  "error\tfence-action"
#define DELAY	  "warning\tfence-delay"

#define NOT_TESTED \
	"%.60s is not known to obey the action, so it is run only to fence and is not tested"

enum { AGENTS_DONE = 0, AGENTS_USAGE = 2, AGENTS_CONFIG = 3 };

/* The exit status of QDISK_AGENT for an agent that it has not run. */
enum { AGENT_UNKNOWN = 120 };

struct agent {
	const char *name;
	struct command_pipe command; /* "-o metadata"; has no stream if it could not be started */
	bool read, known;	     /* the output has been read; it was valid metadata */
	struct clusterconf_agent metadata;
};

/* One use of an agent in the configuration. Findings refer to it. */
struct use {
	const struct qd_config_node *node;
	const struct qd_fence_method *method; /* NULL for <unfence> */
	const struct qd_fence_device *device;
};

struct agents { /* large */
	struct qd_config config;
	unsigned findings;
	const char *node; /* check only this node; NULL for all */
	unsigned count;
	struct agent agent[AGENTS_MAX];
	struct use use; /* the use that is being checked */
	unsigned device_count;
	qd_text device[DEVICES_MAX]; /* <fencedevice>s that have been checked */
	bool new_device;	     /* the current <fencedevice> has not been checked before */
};

/* ---- Findings ---- */

/* Print a record. Control characters in the text and the remedy, including tabs, are replaced. */
static void record_print(const char *kind, const char *text, const char *remedy)
{
	const char *const fields[] = { text, remedy };
	char field[LINE_LEN];

	(void)fputs(kind, stdout);
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		(void)snprintf(field, sizeof(field), "%s", fields[i]);
		qd_text_clean(field);
		(void)printf("\t%s", field);
	}
	(void)putchar('\n');
}

static void finding_print(struct agents *a, const char *kind, const char *text, const char *remedy)
{
	if (a->findings++ < FINDINGS_MAX)
		record_print(kind, text, remedy);
}

/* Report a finding about the current use of an agent. */
__attribute__((format(printf, 4, 5))) static void
finding_report(struct agents *a, const char *kind, const char *remedy, const char *format, ...)
{
	const char *method = a->use.method ? qd_config_text(&a->config, a->use.method->name) : "";
	const char *what = a->use.method ? "method " : "unfence";
	char text[300], line[LINE_LEN];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap);
	va_end(ap);
	(void)snprintf(line, sizeof(line), "%.100s:%u: node %.40s, %s%.40s, device %.40s: %s",
		       a->config.file, a->use.node->line, a->use.node->name, what, method,
		       qd_config_text(&a->config, a->use.device->name), text);
	finding_print(a, kind, line, remedy);
}

/* ---- Iteration over all uses of agents ---- */

typedef void (*use_fn)(struct agents *a);

static void devices_walk(struct agents *a, const struct qd_fence_device *device, uint32_t count,
			 use_fn fn)
{
	for (uint32_t i = 0; i < count && i < QD_DEVICES_MAX; i++) {
		a->use.device = &device[i];
		fn(a);
	}
}

static void walk(struct agents *a, use_fn fn)
{
	for (uint32_t i = 0; i < a->config.node_count && i < QD_NODE_MAX; i++) {
		const struct qd_config_node *n = &a->config.node[i];

		if (a->node && strcmp(a->node, n->name) != 0)
			continue;
		a->use.node = n;
		for (uint32_t m = 0; m < n->method_count && m < QD_METHODS_MAX; m++) {
			a->use.method = &n->method[m];
			devices_walk(a, a->use.method->device, a->use.method->device_count, fn);
		}
		a->use.method = NULL;
		devices_walk(a, n->unfence, n->unfence_count, fn);
	}
}

/* ---- Running the agents ---- */

static struct agent *agent_of(struct agents *a)
{
	const char *name = qd_config_text(&a->config, a->use.device->agent);

	for (unsigned i = 0; i < a->count; i++) {
		if (strcmp(a->agent[i].name, name) == 0)
			return &a->agent[i];
	}
	return NULL;
}

/* Run the agent with a clean environment and a deadline. agent_read() reports a failure. */
static void metadata_start(struct agent *g)
{
	static const char path[] = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
	char script[QD_PATH_LEN];
	const char *const argv[] = { "/usr/bin/env", "-i",   path,    "timeout", "-k",	     "1",
				     DEADLINE_S,     script, g->name, "-o",	 "metadata", NULL };

	if (libexec_path(QDISK_AGENT, script))
		(void)command_pipe_open(argv[0], argv, COMMAND_READ_QUIET, &g->command);
}

/* Start the current device's agent, unless it has been started. Its output is read later. */
static void agent_start(struct agents *a)
{
	struct agent *g;

	if (agent_of(a) || a->count == AGENTS_MAX)
		return;
	g = &a->agent[a->count++];
	g->name = qd_config_text(&a->config, a->use.device->agent);
	metadata_start(g);
}

/* ---- Checking against the metadata ---- */

/* Read and parse an agent's metadata on its first use, or report why that failed. */
static void agent_read(struct agents *a, struct agent *g)
{
	static const char remedy[] = "check the device's parameters manually, and see "
				     "qdisk-from-cman(7), \"Custom fence scripts\"";
	static char xml[METADATA_MAX];
	size_t n = g->command.stream ? fread(xml, 1, sizeof(xml), g->command.stream) : 0;
	int status = command_pipe_close(&g->command), code = WEXITSTATUS(status);

	g->read = true;
	if (n == sizeof(xml))
		finding_report(a, METADATA, remedy,
			       "'%.60s -o metadata' printed too much output (%u bytes or more)",
			       g->name, METADATA_MAX);
	else if (code == 124 || code == 137 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL))
		finding_report(a, METADATA, remedy,
			       "'%.60s -o metadata' did not finish within " DEADLINE_S " s",
			       g->name);
	else if (code == 127)
		finding_report(a, MISSING, "install the agent on every node",
			       "agent %.60s is not in /usr/sbin, /usr/bin, /sbin or /bin", g->name);
	else if (code == 126)
		finding_report(a, MISSING, "make the agent executable with 'chmod 755'",
			       "agent %.60s cannot be executed", g->name);
	else if (code == AGENT_UNKNOWN)
		finding_report(a, METADATA, remedy, NOT_TESTED, g->name);
	else if (n == 0)
		finding_report(a, METADATA, remedy, "'%.60s -o metadata' printed nothing", g->name);
	else if (clusterconf_agent(xml, n, &g->metadata) != 0)
		finding_report(a, METADATA, remedy,
			       "'%.60s -o metadata' did not print valid agent metadata", g->name);
	else if (clusterconf_agent_ignores_action(&g->metadata))
		finding_report(a, METADATA, remedy, NOT_TESTED, g->name);
	else
		g->known = true;
	if (g->known && !clusterconf_agent_takes_action(&g->metadata))
		finding_report(a, METADATA,
			       "if the agent obeys action=, add that parameter to its metadata",
			       NOT_TESTED, g->name);
}

/* Record the current <fencedevice> as checked. Returns true if this is its first use. */
static bool device_is_new(struct agents *a)
{
	qd_text device = a->use.device->name;

	for (unsigned i = 0; i < a->device_count; i++) {
		if (a->device[i] == device)
			return false;
	}
	if (a->device_count < DEVICES_MAX)
		a->device[a->device_count++] = device;
	return true;
}

static void on_finding(void *arg, enum clusterconf_wrong wrong, bool device, const char *attribute,
		       const char *other)
{
	static const char remedy[] =
		"correct the device's parameters; the agent's manual lists the valid ones";
	struct agents *a = arg;
	const char *agent = qd_config_text(&a->config, a->use.device->agent);

	switch (wrong) {
	case CLUSTERCONF_UNKNOWN_ATTRIBUTE:
		if (device || a->new_device)
			finding_report(a, ATTRIBUTE, remedy,
				       "%.60s ignores the unknown parameter %s%s", agent, attribute,
				       device ? " of <device>" : " of <fencedevice>");
		break;
	case CLUSTERCONF_MISSING_ATTRIBUTE:
		finding_report(a, REQUIRED, remedy, "%.60s requires the parameter %s%s%s", agent,
			       attribute, *other ? ", formerly named " : "", other);
		break;
	}
}

static void on_missing(void *arg, const char *path)
{
	struct agents *a = arg;

	if (a->new_device)
		finding_report(a, MISSING, "install that program on every node",
			       "%.60s needs %.64s, which is not installed",
			       qd_config_text(&a->config, a->use.device->agent), path);
}

static void delay_check(struct agents *a)
{
	char delay[16];

	(void)agent_args_get(qd_config_text(&a->config, a->use.device->args), "delay", delay,
			     sizeof(delay));
	if (a->use.method && strtoul(delay, NULL, 10) > 0)
		finding_report(
			a, DELAY,
			"remove the parameter; to favor the node that runs a service, see qdisk-heuristics(7)",
			"the parameter delay postpones the recovery, but the quorum disk decides which node survives a partition");
}

static void action_check(struct agents *a, const struct agent *g)
{
	char action[AGENT_ACTION_LEN];

	if (a->use.method &&
	    clusterconf_agent_rejects(&g->metadata, qd_config_text(&a->config, a->use.device->args),
				      a->use.method->device_count > 1, action))
		finding_report(
			a, ACTION,
			"remove the device's action; an agent without the action off needs a method of its own",
			"%.60s does not have the action %s", g->name, action);
}

static void device_check(struct agents *a)
{
	struct agent *g = agent_of(a);

	a->new_device = device_is_new(a);
	if (a->use.method && a->use.device == a->use.method->device &&
	    !agent_method_fences(&a->config, a->use.method))
		finding_report(a, ACTION, "remove the action, or set it to reboot or off",
			       "no device of this method reboots or turns off the node");
	if (!g) {
		finding_report(a, METADATA, "check this device's parameters manually",
			       "not checked, because the configuration uses more than %u agents",
			       AGENTS_MAX);
		return;
	}
	if (!g->read)
		agent_read(a, g);
	if (!g->known)
		return;
	action_check(a, g);
	if (g->metadata.fabric_fencing && !a->use.node->unfence_count)
		finding_report(
			a, UNFENCE,
			"add an <unfence> element with this device and action=\"on\" to the node",
			"%.60s cuts the node off from shared storage, but no unfencing is "
			"configured to restore its access after a reboot",
			g->name);
	clusterconf_agent_check(&g->metadata, qd_config_text(&a->config, a->use.device->args),
				on_finding, a);
	clusterconf_agent_programs(&g->metadata, qd_config_text(&a->config, a->use.device->args),
				   on_missing, a);
}

/* Report the number of findings that were not printed. */
static void overflow_print(const struct agents *a)
{
	char text[LINE_LEN];

	if (a->findings <= FINDINGS_MAX)
		return;
	(void)snprintf(text, sizeof(text), "%.100s: %u more findings were omitted", a->config.file,
		       a->findings - FINDINGS_MAX);
	record_print(ATTRIBUTE, text, "fix the problems above, then repeat the check");
}

/* ---- The program ---- */

int main(int argc, char **argv)
{
	static struct agents all, *const a = &all; /* large */
	char error[CONFIG_ERROR_LEN] = "";

	if (argc < 2 || argc > 3 || argv[1][0] == '-') {
		(void)fprintf(stderr,
			      "usage: qdisk-check-agents FILE [NODE]\nThis is an internal helper "
			      "of 'qdisk-tool check' and fence_node.\n");
		return AGENTS_USAGE;
	}
	if (config_load(argv[1], &a->config, error, sizeof(error)) != 0) {
		(void)fprintf(stderr, "qdisk-check-agents: %s\n", error);
		return AGENTS_CONFIG;
	}
	a->node = argv[2];
	walk(a, agent_start);
	walk(a, device_check);
	if (!a->node) /* a delay does not explain why fence_node has failed */
		walk(a, delay_check);
	overflow_print(a);
	return AGENTS_DONE;
}
