/* Check a configuration for known mistakes, and suggest a remedy for each. The interface is in
 * qdiskd/check/config_check.h. */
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
			info(j, "notice", "", "%s", c->notice[i].text);
	}
}

/* ---- Votes ---- */

static void check_votes(struct checker *j)
{
	const struct qd_params *p = j->f->params;
	uint32_t votes = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		votes += p->node_votes[id - 1];
		if (qd_has(p->nodes, id) && p->node_votes[id - 1] != 1)
			warning(j, "node-votes", "give every node one vote",
				"node %u has %u votes: nodes that count for more than one make it "
				"hard to say who survives",
				id, p->node_votes[id - 1]);
	}
	if (p->node_count > 1 && p->votes + 1 < p->node_count)
		warning(j, "sole-survivor", "votes = nodes - 1, expected_votes = 2 * nodes - 1",
			"with %u votes of the device and %u of the nodes a single node is not "
			"quorate: no last man standing",
			p->votes, votes);
	if (p->votes >= p->node_count && p->node_count > 1)
		warning(j, "device-votes", "votes = nodes - 1",
			"the device has %u votes, the %u nodes have %u together: without the LUN "
			"all of them are not quorate",
			p->votes, p->node_count, votes);
}

/* ---- Timings ---- */

static void check_token_guideline(struct checker *j)
{
	const struct qd_params *p = j->f->params;
	const struct qd_config *c = j->f->config;
	uint64_t twice_ms = 2 * qd_heartbeat_timeout_ms(&p->timings);

	if ((c->interval_ms != QD_UNSET || c->tko != QD_UNSET) && p->token_ms <= twice_ms)
		info(j, "token-guide", "token above 2 * interval * tko, if your vendor asks for it",
		     "token %u ms is not above 2 * interval * tko = %llu ms, the rule of Red Hat's "
		     "guide; the law here is interval * (tko + master_wait + upgrade_wait) < token",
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
		warning(j, "ping-ttl", "-w SECONDS, or qdisk-ping",
			"heuristic '%.100s': -t of ping is the time to live of its packets, not a "
			"timeout",
			command);
	if (!has_option(command, "-w"))
		warning(j, "ping-deadline", "-c1 -w1, or qdisk-ping",
			"heuristic '%.100s': without -w ping has no deadline of its own", command);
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
			warning(j, "no-fencing", "a <fence> with a <method> for each node",
				"node %.100s has no fence method: nothing fences it",
				c->node[i].name);
	}
}

/* ---- Settings that are always a mistake ---- */

static void check_common_mistakes(struct checker *j)
{
	const struct check_inputs *f = j->f;
	const struct qd_config *c = f->config;
	const bool sbd = f->corosync->sbd_watchdog_ms,
		   automatic = c->fence == QD_FENCE_AUTO && !has_methods(c);
	const struct {
		bool made;
		enum qd_severity severity;
		const char *name, *remedy, *text;
	} mistakes[] = {
		{ c->reboot == 0, QD_SEV_WARNING, "reboot",
		  "reboot=\"1\", or fencing that you have tried",
		  "reboot is off: a node whose score falls short gives up its vote and runs on" },
		{ c->allow_kill == 0, QD_SEV_WARNING, "allow-kill", "allow_kill=\"1\"",
		  "allow_kill is off: corosync is not asked to end on a node that was evicted" },
		{ c->watchdog[0] && sbd, QD_SEV_ERROR, "watchdog-shared",
		  "no watchdog= where sbd runs: its watchdog is enough",
		  "sbd runs here and has a watchdog of its own; one device cannot be shared" },
		{ !c->watchdog[0] && !sbd, QD_SEV_INFO, "no-watchdog",
		  "watchdog=\"/dev/watchdog\", where sbd does not use it",
		  "no watchdog: a node whose daemon was killed or stands still ends only when it "
		  "is fenced" },
		{ f->pacemaker && f->fence_qdisk && !f->fence_agent &&
			  (c->fence == QD_FENCE_PACEMAKER || automatic),
		  QD_SEV_ERROR, "fence-circle",
		  "fence_qdisk agent=..., fence methods in cluster.conf, or another device",
		  "Pacemaker's device is fence_qdisk, which asks qdiskd, which asks Pacemaker: "
		  "nothing fences a node" },
		{ f->fence_late && automatic, QD_SEV_INFO, "fence-late",
		  "fence_qdisk agent=... instead of each device: fence_qdisk(8)",
		  "Pacemaker alone fences a dead node, and begins only when corosync has its new "
		  "membership" },
		{ f->fence_none, QD_SEV_ERROR, "no-stonith",
		  has_methods(c) ? "pcs stonith create fence fence_qdisk"
				 : "a device for each node: fence_qdisk(8)",
		  "Pacemaker has no fence device, and starts no service without one" },
		{ f->pacemaker && f->stonith_off, QD_SEV_WARNING, "stonith-off",
		  "stonith-enabled=true, with devices that you have tried",
		  "Pacemaker's stonith-enabled is false: it starts resources beside a node that "
		  "may still run" },
		{ f->pacemaker && f->quorum_ignored, QD_SEV_ERROR, "quorum-ignored",
		  "no-quorum-policy=stop, or freeze or suicide",
		  "Pacemaker's no-quorum-policy is ignore: a side that has lost runs its resources "
		  "all the same" },
		{ c->corosync_conf_only && fences_by_methods(f), QD_SEV_WARNING, "no-fencing",
		  "Pacemaker with stonith, or a cluster.conf with fence methods",
		  "corosync.conf has no fence methods: nothing fences a dead node" },
	};

	for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++) {
		if (mistakes[i].made)
			find(j, mistakes[i].severity, mistakes[i].name, mistakes[i].remedy, "%s",
			     mistakes[i].text);
	}
	if (f->loopback_name && f->loopback_name[0])
		error(j, "node-loopback",
		      "remove the name from that line, and give it the node's address on the "
		      "network",
		      "/etc/hosts: %.100s is %s: corosync listens there, where no other node hears "
		      "it, and each node is a cluster of its own",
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
		error(j, "disk-cluster", "another LUN, or a new label if that cluster is gone",
		      "%s belongs to cluster '%s', this is '%s'", j->f->disk.path, l->cluster,
		      cs->cluster);
	for (uint32_t id = capacity + 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(j->f->params->nodes, id))
			error(j, "disk-capacity", "mkqdisk on a larger LUN",
			      "%s has room for node ids 1 to %u, node %u is configured",
			      j->f->disk.path, capacity, id);
	}
}

static void check_quorum_disk(struct checker *j)
{
	const struct check_disk_info *disk = &j->f->disk;

	if (!disk->known && disk->error[0])
		error(j, "disk-unavailable",
		      "mkqdisk -L lists the quorum disks that this node sees", "%s", disk->error);
	if (!disk->known)
		return;
	if (disk->content[0])
		error(j, "disk-shared",
		      "a LUN that only this cluster sees; look for the machine that writes to this "
		      "one",
		      "%s has the label of a quorum disk, and over it %s: another machine uses it",
		      disk->path, disk->content);
	if (disk->is_fence_target)
		error(j, "disk-is-fence-target", "devices= with the disks of the services alone",
		      "%s is among the devices= of a fence agent: a node that is locked out of the "
		      "quorum disk cannot read its eviction",
		      disk->path);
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
	check_quorum_disk(&j);
}
