/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The command `qdisk-tool check`. Collects the configuration, corosync's runtime configuration and
 * the state of this host, has them validated, and prints the findings.
 */
#include "cmd_check.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/config.h"
#include "io/config/hosts.h"
#include "io/corosync/cs.h"
#include "tools/client/status_reply.h"
#include "tools/client/exit_status.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "io/system/host.h"
#include "tools/client/text.h"

#define COROSYNC_MS 3000u
#define STATUS_MS   3000u

/* The inputs and results of a check. Too large for the stack. */
struct check_context {
	struct qd_config config;
	struct qd_cs_config corosync;
	struct qd_params params;
	struct qd_findings findings;
	struct check_inputs inputs;
	struct check_report host;
	struct hosts_loopback loopback;
	struct check_report report;
};

/*
 * Return `file` if it is not NULL, otherwise the configuration file that qdiskd would use. Return
 * NULL if there is none, in which case the configuration comes from corosync.conf alone.
 */
static const char *choose_file(const char *file)
{
	if (!file)
		file = getenv("COROSYNC_CLUSTER_CONFIG_FILE");
	if (!file && (access(CONFIG_FILE, F_OK) == 0 || errno != ENOENT))
		file = CONFIG_FILE;
	return file;
}

bool tool_effective_params(struct qd_params *ret_params)
{
	static struct check_context all, *const g = &all;
	const char *file = choose_file(NULL);
	char text[CONFIG_ERROR_LEN];

	if ((cs_config_read(COROSYNC_MS, &g->corosync, text, sizeof(text)) == 0 || file) &&
	    config_load(file ? file : CONFIG_COROSYNC, &g->config, text, sizeof(text)) == 0) {
		(void)qd_params_resolve(&g->config, &g->corosync, &g->params, &g->findings);
	} else {
		g->params.node_id = g->corosync.node_id;
		g->params.token_ms = g->corosync.token_ms;
	}
	*ret_params = g->params;
	return g->params.timings.interval_ms && g->params.timings.tko >= QD_TKO_MIN;
}

/*
 * Load the configuration, and corosync's runtime configuration if corosync is running. A running
 * corosync is required if `file` is NULL. Return TOOL_OK, or TOOL_CONFIG after printing an error.
 */
static int read_config(struct check_context *g, const char *file)
{
	char error[CONFIG_ERROR_LEN] = "", cs_error[CS_ERROR_LEN] = "";
	int rc = cs_config_read(COROSYNC_MS, &g->corosync, cs_error, sizeof(cs_error));

	if (rc != 0 && !file)
		return tool_error(TOOL_CONFIG, "%s", cs_error);
	if (rc != 0) {
		(void)fprintf(stderr, "qdisk-tool: %s; checking only the file\n", cs_error);
		memset(&g->corosync, 0, sizeof(g->corosync));
		g->corosync.sbd_watchdog_ms = cs_sbd_read(/* read_disks */ true);
		g->corosync.proxmox = host_is_proxmox();
	}
	rc = config_load(file ? file : CONFIG_COROSYNC, &g->config, error, sizeof(error));
	if (rc == 0)
		rc = config_names_device(&g->config, error, sizeof(error));
	return rc == 0 ? TOOL_OK : tool_error(TOOL_CONFIG, "%s", error);
}

static void on_agents_line(void *report, const char *line)
{
	check_add_record(report, line);
}

/* Check that the fence agents accept the parameters that are configured in this cluster.conf. */
static void check_fence_agents(const char *file, struct check_report *report)
{
	int rc = config_agents(file, NULL, on_agents_line, report);

	if (rc < 0)
		(void)fprintf(stderr,
			      "qdisk-tool: " CONFIG_AGENTS
			      " cannot be run: %s; the fence agents are not checked\n",
			      strerror(-rc));
}

/* Report how long a node's fence devices took to answer qdiskd's test. `node` is from the status. */
static void add_fence_time(json_object *node, const struct qd_params *p, const struct cib *cib,
			   struct check_report *report)
{
	const long long ms = reply_number(node, "fence_devices_ms");
	const char *name = reply_string(node, "name");

	if (ms > p->fence_delay_ms && tool_check_pair_races(p, cib))
		check_add_finding(
			report, QD_SEV_WARNING, "fence-time",
			"raise fence_delay on both nodes, as qdisk(5) advises",
			"the fence devices of %s responded in %lld ms, but fence_delay is only %u ms, "
			"so both nodes may be fenced after a partition in outage mode",
			name, ms, p->fence_delay_ms);
	else if (ms > 0)
		check_add_finding(
			report, QD_SEV_INFO, "fence-time", "",
			"the fence devices of %s responded in %lld ms; actual fencing takes longer",
			name, ms);
}

/*
 * If qdiskd is running, add the problems that `qdisk-tool status` would display to the report,
 * together with the response time of each node's fence devices.
 */
static void add_daemon_problems(const struct qd_params *params, const struct cib *cib,
				struct check_report *report)
{
	static char reply[STATUS_REPLY_MAX + 1];
	json_object *r = tool_ask(STATUS_SOCKET, "status", STATUS_MS, reply, sizeof(reply)) > 0
				 ? reply_parse(reply)
				 : NULL;
	json_object *all = reply_get(r, "problems");

	for (size_t i = 0; i < reply_count(all); i++) {
		json_object *p = json_object_array_get_idx(all, i);
		bool error = strcmp(reply_string(p, "level"), "critical") == 0;

		if (strcmp(reply_string(p, "name"), "path-lost") == 0 ||
		    strcmp(reply_string(p, "name"), "check") == 0)
			continue; /* this command has just checked these */
		check_add_finding(report, error ? QD_SEV_ERROR : QD_SEV_WARNING,
				  reply_string(p, "name"), reply_string(p, "remedy"), "%s",
				  reply_string(p, "text"));
	}
	all = reply_get(r, "nodes");
	for (size_t i = 0; i < reply_count(all); i++)
		add_fence_time(json_object_array_get_idx(all, i), params, cib, report);
	(void)json_object_put(r);
}

/* Print these nodes and the first error for qdiskd, which keeps only the last 512 bytes of the output.
 * A failing disk is left out, because qdiskd has more recent information about that. */
static int record_print(const struct check_report *report, qd_mask outliving)
{
	if (outliving)
		(void)printf(CHECK_OUTLIVE_PREFIX "%llx\n", (unsigned long long)outliving);
	for (unsigned i = 0; i < report->count; i++) {
		const struct check_finding *c = &report->finding[i];

		if (c->severity != QD_SEV_ERROR || strcmp(c->name, "disk-unavailable") == 0)
			continue;
		(void)printf("error\t%s\t%.*s\n", c->name, 400, c->text);
		return TOOL_NO;
	}
	return TOOL_OK;
}

int cmd_check(const struct options *o)
{
	static struct check_context all, *const g = &all;
	int rc = read_config(g, choose_file(o->where));
	struct fence_session *session;
	const struct cib *cib;
	qd_mask outliving = 0;

	if (rc != TOOL_OK)
		return rc;
	g->inputs = (struct check_inputs){ .config = &g->config,
					   .corosync = &g->corosync,
					   .params = &g->params,
					   .findings = &g->findings,
					   .host = &g->host };
	(void)qd_params_resolve(&g->config, &g->corosync, &g->params, &g->findings);
	tool_check_disk(&g->config, &g->inputs.disk);
	tool_check_paths(&g->inputs.disk, &g->host);
	session = tool_check_session_new(&g->config);
	cib = tool_check_pacemaker(session, &g->inputs, &g->host);
	if (!g->config.corosync_conf_only)
		check_fence_agents(g->config.file, &g->host);
	if (g->params.outage_mode)
		outliving = tool_check_outage_fencing(session, &g->inputs, cib, &g->host);
	fence_session_free(session);
	tool_check_fence_host(&g->config, cib, &g->host);
	tool_check_units(&g->host);
	g->loopback = hosts_loopback_local(&g->config);
	g->inputs.loopback_name = g->loopback.name;
	g->inputs.loopback_address = g->loopback.address;
	check_configuration(&g->inputs, &g->report);
	if (getenv(CHECK_RECORD_VARIABLE))
		return record_print(&g->report, outliving);
	if (!o->where)
		add_daemon_problems(&g->params, cib, &g->report);
	if (o->json)
		tool_check_json(&g->inputs, &g->report, stdout);
	else
		tool_check_show(&g->inputs, &g->report, o->verbose, stdout);
	return g->report.errors ? TOOL_NO : TOOL_OK;
}
