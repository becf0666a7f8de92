/* SPDX-License-Identifier: BSD-3-Clause */
/* Check a configuration for known mistakes, and suggest a remedy for each. The interface is in
 * qdiskd/core/check/config_check.h. */
#include "config_check.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct checker {
	const struct check_inputs *f;
	struct check_report *report;
};

void check_add_finding(struct check_report *r, enum qd_severity severity, const char *name,
		       const char *remedy, const char *format, ...)
{
	struct check_finding *c = &r->finding[r->count];
	va_list ap;

	r->errors += severity == QD_SEV_ERROR;
	r->warnings += severity == QD_SEV_WARNING;
	if (r->count == CHECK_FINDINGS_MAX)
		return; /* the finding is dropped, but has been counted */
	c->severity = severity;
	(void)snprintf(c->name, sizeof(c->name), "%s", name);
	(void)snprintf(c->remedy, sizeof(c->remedy), "%s", remedy);
	va_start(ap, format);
	(void)vsnprintf(c->text, sizeof(c->text), format, ap);
	va_end(ap);
	r->count++;
}

#define find(j, ...)	check_add_finding((j)->report, __VA_ARGS__)
#define error(j, ...)	find(j, QD_SEV_ERROR, __VA_ARGS__)
#define warning(j, ...) find(j, QD_SEV_WARNING, __VA_ARGS__)
#define info(j, ...)	find(j, QD_SEV_INFO, __VA_ARGS__)

/* Copy the findings of parameter validation, and the parser's notices, into the report. */
static void copy_findings(struct checker *j)
{
	const struct qd_findings *findings = j->f->findings;
	const struct qd_config *c = j->f->config;

	for (uint32_t i = 0; i < findings->count; i++)
		find(j, findings->finding[i].severity, "parameters", "", "%s",
		     findings->finding[i].text);
	for (uint32_t i = 0; i < c->notice_count; i++) {
		if (!c->notice[i].corosync)
			find(j, c->notice[i].mistake ? QD_SEV_WARNING : QD_SEV_INFO, "notice", "",
			     "%s", c->notice[i].text);
	}
}

/* ---- Votes ---- */

/* Return a node's name from corosync or else from cluster.conf, or its ID in `buffer`. */
static const char *node_name(const struct check_inputs *f, uint32_t id, char buffer[12])
{
	const struct qd_config_node *node = qd_config_node_of(f->config, id);

	for (uint32_t i = 0; i < f->corosync->node_count; i++) {
		if (f->corosync->node[i].node_id == id && f->corosync->node[i].name[0])
			return f->corosync->node[i].name;
	}
	(void)snprintf(buffer, 12, "%u", id);
	return node ? node->name : buffer;
}

static void check_votes(struct checker *j)
{
	const struct qd_params *p = j->f->params;
	uint32_t votes = 0;
	char buffer[12];

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		votes += p->node_votes[id - 1];
		if (qd_has(p->nodes, id) && p->node_votes[id - 1] != 1)
			warning(j, "node-votes", "give every node one vote",
				"node %.100s has %u votes, so quorum depends on which nodes fail, "
				"not only on how many",
				node_name(j->f, id, buffer), p->node_votes[id - 1]);
	}
	if (p->node_count > 1 && p->votes + 1 < p->node_count)
		warning(j, "sole-survivor",
			"give the quorum disk one vote less than the number of nodes, and "
			"set expected_votes to the sum of all votes",
			"the quorum disk has too few votes (%u, while the nodes have %u) "
			"to keep a sole surviving node quorate",
			p->votes, votes);
	if (p->votes >= p->node_count && p->node_count > 1)
		warning(j, "device-votes",
			"give the quorum disk one vote less than the number of nodes, and "
			"set expected_votes to the sum of all votes",
			"the quorum disk has %u votes and the %u nodes have %u in total, "
			"so the cluster may lose quorum in a disk outage even if all nodes "
			"are running",
			p->votes, p->node_count, votes);
}

/* ---- Timings ---- */

static void check_token_guideline(struct checker *j)
{
	const struct qd_params *p = j->f->params;
	const struct qd_config *c = j->f->config;
	uint64_t twice_ms = 2 * qd_heartbeat_timeout_ms(&p->timings);

	if (j->f->findings->timing_summary[0])
		return; /* a token timeout has already been proposed */
	if ((c->interval_ms != QD_UNSET || c->tko != QD_UNSET) && p->token_ms <= twice_ms)
		info(j, "token-guide", "increase the token timeout only if your vendor requires it",
		     "the token timeout (%u ms) does not exceed twice heartbeat_timeout "
		     "(%llu ms), as Red Hat recommended for CMAN; qdiskd does not "
		     "require this",
		     p->token_ms, (unsigned long long)twice_ms);
}

/* ---- Heuristics ---- */

/* Return true if an argument of the command begins with `option`, as "-w" and "-w1" do. */
static bool has_option(const char *command, const char *option)
{
	size_t length = strlen(option);

	for (const char *at = command; (at = strstr(at, option)); at += length) {
		if (at > command && at[-1] == ' ')
			return true;
	}
	return false;
}

/* Return true if the command runs ping, with or without a directory. qdisk-ping does not match. */
static bool is_ping(const char *command)
{
	size_t length = strcspn(command, " ");

	return length >= 4 && strncmp(command + length - 4, "ping", 4) == 0 &&
	       (length == 4 || command[length - 5] == '/');
}

static void check_ping(struct checker *j, const char *command)
{
	if (!is_ping(command))
		return;
	if (has_option(command, "-t"))
		warning(j, "ping-ttl", "replace -t with -w SECONDS, or use qdisk-ping",
			"heuristic '%.100s': ping's option -t sets the time to live of "
			"packets, not a timeout",
			command);
	if (!has_option(command, "-w"))
		warning(j, "ping-deadline", "add the options -c1 -w1, or use qdisk-ping",
			"heuristic '%.100s': without -w, ping may keep waiting until "
			"qdiskd kills it at the heuristic's timeout",
			command);
}

/* ---- Fencing ---- */

static bool node_has_method(const struct qd_config_node *n)
{
	for (uint32_t i = 0; i < n->method_count; i++) {
		if (n->method[i].device_count)
			return true;
	}
	return false;
}

static bool has_methods(const struct qd_config *c)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (node_has_method(&c->node[i]))
			return true;
	}
	return false;
}

static bool fences_by_methods(const struct check_inputs *f)
{
	return !f->pacemaker &&
	       (f->config->fence == QD_FENCE_AUTO || f->config->fence == QD_FENCE_AGENTS);
}

static void copy_host_findings(struct checker *j)
{
	const struct check_report *host = j->f->host;

	for (unsigned i = 0; host && i < host->count; i++) {
		const struct check_finding *c = &host->finding[i];

		find(j, c->severity, c->name, c->remedy, "%s", c->text);
	}
}

static void check_fence_methods(struct checker *j)
{
	const struct qd_config *c = j->f->config;

	copy_host_findings(j);
	for (uint32_t i = 0; i < c->node_count && fences_by_methods(j->f); i++) {
		if (!node_has_method(&c->node[i]))
			warning(j, "no-fencing",
				"add a <fence> element with a <method> to the node in cluster.conf",
				"node %.100s has no fence method, so it cannot be fenced if it fails",
				c->node[i].name);
	}
}

/* The add-disk of qdisk 1.0.0 wrote a fence_delay without a margin, and as short as 5 seconds. */
static void check_fence_margin(struct checker *j)
{
	const struct qd_params *p = j->f->params;
	const uint64_t default_ms = qd_least_default_fence_delay_ms(p);

	if (j->f->config->corosync_conf_only && p->outage_mode && p->fence_delay_ms < default_ms)
		warning(j, "fence-margin", "restore the default: qdisk-tool set fence_delay=",
			"fence_delay is %u ms, which is shorter than the default of %llu ms, so both "
			"sides may be fenced after a partition in outage mode",
			p->fence_delay_ms, (unsigned long long)default_ms);
}

/* ---- Settings that are always a mistake ---- */

/* Complete a remedy with the place where this cluster keeps its quorum disk settings. */
#define IN_SETTINGS(c, remedy)                                                                   \
	((c)->corosync_conf_only ? remedy " in the section quorum.device.qdisk of corosync.conf" \
				 : remedy " in the <quorumd> element of cluster.conf")

static void check_common_mistakes(struct checker *j)
{
	const struct check_inputs *f = j->f;
	const struct qd_config *c = f->config;
	const bool sbd = f->corosync->sbd_watchdog_ms, proxmox = f->corosync->proxmox,
		   automatic = c->fence == QD_FENCE_AUTO && !has_methods(c);
	const struct {
		bool made;
		enum qd_severity severity;
		const char *name, *remedy, *text;
	} mistakes[] = {
		{ c->reboot == 0 && !c->corosync_conf_only && !f->may_use_health, QD_SEV_WARNING,
		  "reboot", IN_SETTINGS(c, "configure ocf_qdisk_health(7), or set reboot to 1"),
		  "reboot is disabled, so a node with an insufficient score "
		  "withdraws its vote but keeps running" },
		{ c->allow_kill == 0 && !c->corosync_conf_only, QD_SEV_WARNING, "allow-kill",
		  IN_SETTINGS(c, "set allow_kill to 1"),
		  "allow_kill is disabled, so the master does not ask corosync to "
		  "exit on an evicted node" },
		{ c->watchdog[0] && sbd, QD_SEV_ERROR, "watchdog-shared",
		  IN_SETTINGS(c, "leave the watchdog to sbd: remove watchdog"),
		  "both sbd and qdiskd are configured to use a watchdog on this "
		  "node, but a watchdog device cannot be shared" },
		{ f->pacemaker && f->fence_qdisk && (c->fence == QD_FENCE_PACEMAKER || automatic),
		  QD_SEV_ERROR, "fence-circle",
		  "replace that device with one that uses a real fence agent, or add fence methods to cluster.conf",
		  "no node can be fenced: Pacemaker's fence_qdisk device passes "
		  "requests to qdiskd, and qdiskd passes them back to Pacemaker" },
		{ f->fence_none, QD_SEV_ERROR, "no-stonith",
		  has_methods(c)
			  ? "create a fence device that uses the methods in cluster.conf: pcs "
			    "stonith create fence fence_qdisk"
			  : "create a fence device for each node; see qdisk-setup(7)",
		  "Pacemaker has no fence device, so it will not start any resources" },
		{ f->pacemaker && f->stonith_off, QD_SEV_WARNING, "stonith-off",
		  "test the fence devices, then set the cluster property "
		  "stonith-enabled=true",
		  "Pacemaker's stonith-enabled is false, so it may start resources "
		  "that are still running on an unreachable node" },
		{ c->corosync_conf_only && !proxmox && fences_by_methods(f), QD_SEV_WARNING,
		  "no-fencing",
		  "start Pacemaker and configure a fence device for each node; see "
		  "qdisk-setup(7)",
		  "no Pacemaker configuration was found on this node, so qdiskd has "
		  "no fence device with which to fence a failed node" },
	};

	for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++) {
		if (mistakes[i].made)
			find(j, mistakes[i].severity, mistakes[i].name, mistakes[i].remedy, "%s",
			     mistakes[i].text);
	}
	if (f->loopback_name && f->loopback_name[0])
		error(j, "node-loopback",
		      "in /etc/hosts, map the name to the node's address on the cluster "
		      "network instead",
		      "/etc/hosts: %.100s resolves to the loopback address %s, where the "
		      "other nodes cannot reach corosync",
		      f->loopback_name, f->loopback_address);
}

/* ---- The quorum disk ---- */

static void check_disk_label(struct checker *j)
{
	const struct qd_label *l = &j->f->disk.label;
	const struct qd_cs_config *cs = j->f->corosync;
	uint32_t capacity = qd_label_capacity(l);

	if (cs->known && l->cluster[0] &&
	    strncmp(l->cluster, cs->cluster, sizeof(l->cluster) - 1) != 0)
		error(j, "disk-cluster",
		      "use a different disk; only if the other cluster no longer exists, "
		      "relabel this one with mkqdisk",
		      "%s belongs to cluster '%s', but this node is in cluster '%s'",
		      j->f->disk.path, l->cluster, cs->cluster);
	for (uint32_t id = capacity + 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(j->f->params->nodes, id))
			error(j, "disk-capacity",
			      "use a lower node ID, or move to a larger quorum disk; see qdisk-admin(7)",
			      "%s has slots for node IDs 1 to %u only, but node ID %u is configured",
			      j->f->disk.path, capacity, id);
	}
}

static void check_quorum_disk(struct checker *j)
{
	const struct check_disk_info *disk = &j->f->disk;

	if (!disk->known && disk->error[0])
		error(j, "disk-unavailable",
		      "check the connection to the storage; 'mkqdisk -L' lists the "
		      "quorum disks that this node can see",
		      "%s", disk->error);
	if (!disk->known)
		return;
	if (disk->content[0])
		error(j, "disk-shared",
		      "find out what wrote the data, and make the disk accessible to "
		      "this cluster only",
		      "%s has a quorum disk label but also contains %s; another machine "
		      "may be using it",
		      disk->path, disk->content);
	if (disk->is_fence_target)
		error(j, "disk-is-fence-target",
		      "remove the quorum disk from devices=, and list only the data disks",
		      "%s is listed in a fence agent's devices=, so fencing would cut a "
		      "node off from the quorum disk and from its eviction notice",
		      disk->path);
	if (disk->is_exposed)
		check_add_finding(j->report, QD_SEV_WARNING, "disk-permissions",
				  CHECK_EXPOSED_REMEDY, "%s " CHECK_EXPOSED_PROBLEM, disk->path);
	check_disk_label(j);
	check_block_device(j->report, disk, &j->f->params->timings);
}

void check_configuration(const struct check_inputs *inputs, struct check_report *ret_report)
{
	struct checker j = { .f = inputs, .report = ret_report };

	ret_report->count = ret_report->errors = ret_report->warnings = 0;
	copy_findings(&j);
	if (inputs->params->timings.interval_ms == 0 || inputs->params->timings.tko < QD_TKO_MIN)
		return; /* the remaining checks need valid timings */
	check_votes(&j);
	check_token_guideline(&j);
	for (uint32_t i = 0; i < inputs->config->heuristic_count; i++)
		check_ping(&j, inputs->config->heuristic[i].program);
	check_common_mistakes(&j);
	check_fence_methods(&j);
	check_fence_margin(&j);
	check_quorum_disk(&j);
}
