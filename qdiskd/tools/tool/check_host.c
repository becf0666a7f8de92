/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Inspects this host for `qdisk-tool check`: the quorum disk and its storage paths, Pacemaker's
 * configuration, and the order in which systemd stops services.
 */
#include "cmd_check.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "io/config/agent_args.h"
#include "io/config/config.h"
#include "io/config/known_agents.h"
#include "io/disk/kind.h"
#include "io/disk/identity.h"
#include "io/fence/session.h"
#include "io/system/file.h"
#include "io/system/command_output.h"
#include "io/system/libexec.h"
#include "io/system/time_limit.h"

/* Read a sysfs attribute of a block device into the array `text`. */
#define read_sys(text, rdev, name) \
	file_read(text, sizeof(text), "/sys/dev/block/%u:%u/" name, major(rdev), minor(rdev))

/* ---- I/O scheduler ---- */

/* Read the I/O scheduler: the name in brackets, as in "none [mq-deadline] kyber". A
 * partition has its disk's scheduler. */
static void read_scheduler(dev_t rdev, char *ret_name, size_t size)
{
	char text[256], *begin;

	if (!read_sys(text, rdev, "queue/scheduler") && !read_sys(text, rdev, "../queue/scheduler"))
		return;
	begin = strchr(text, '[');
	if (begin)
		(void)snprintf(ret_name, size, "%.*s", (int)strcspn(begin + 1, "]\n"), begin + 1);
}

/* ---- Storage paths ---- */

struct paths {
	struct check_disk_info *disk;
	struct check_report *report;
};

/*
 * Handle one line from qdisk-check-paths. "queue SECONDS" reports how long multipath queues I/O
 * while no path is available; 0 means forever. Any other line is a finding.
 */
static void on_path_line(void *arg, const char *line)
{
	const struct paths *p = arg;
	unsigned long s;

	if (strncmp(line, CHECK_INTERFACE_PREFIX, strlen(CHECK_INTERFACE_PREFIX)) == 0)
		return; /* only the status uses this */
	if (strncmp(line, "queue ", 6) != 0) {
		if (p->report)
			check_add_record(p->report, line);
		return;
	}
	s = strtoul(line + 6, NULL, 10);
	p->disk->queue = s ? CHECK_QUEUE_LIMITED : CHECK_QUEUE_FOREVER;
	p->disk->queue_ms = s > UINT32_MAX / 1000 ? UINT32_MAX : (uint32_t)s * 1000;
}

void tool_check_paths(struct check_disk_info *disk, struct check_report *report)
{
	struct paths p = { .disk = disk, .report = report };
	char program[QD_PATH_LEN];
	const char *const argv[] = { program, disk->path, NULL };

	if (libexec_path("qdisk-check-paths", program))
		(void)command_output_read(program, argv, on_path_line, &p);
}

/* ---- The quorum disk ---- */

void tool_check_device(dev_t rdev, struct check_disk_info *ret_disk)
{
	struct disk_report_paths paths;

	tool_path_timeouts("/sys", rdev, &paths);
	ret_disk->nvme_keep_alive_s = paths.multipath ? paths.nvme_keep_alive_s : 0;
	ret_disk->kind = device_kind(rdev);
	read_scheduler(rdev, ret_disk->scheduler, sizeof(ret_disk->scheduler));
}

/*
 * Return true if the block device is listed in a fence agent's parameter devices=A,B, so that
 * fabric fencing cuts a node off from it. The parameters are in the configuration's string pool.
 */
static bool is_fabric_fenced_device(const struct qd_config *config, dev_t rdev)
{
	char devices[QD_FENCE_ARGS_MAX];
	struct stat st;

	for (uint32_t at = 0; at < config->pool_used;
	     at += (uint32_t)strlen(config->pool + at) + 1) {
		char *rest = devices;

		if (!agent_args_get(config->pool + at, "devices", devices, sizeof(devices)))
			continue;
		while (rest) {
			const char *path = strsep(&rest, ", ");

			if (stat(path, &st) == 0 && S_ISBLK(st.st_mode) && st.st_rdev == rdev)
				return true;
		}
	}
	return false;
}

void tool_check_disk(const struct qd_config *config, struct check_disk_info *ret_disk)
{
	const struct disk_identity_name name = { .label = config->label,
						 .uuid = config->uuid,
						 .device = config->device,
						 .cluster = config->cluster };
	static struct discover_list list; /* large */
	const struct discover_probe *probe = &list.disk[0].probe;
	struct disk_identity identity;
	int rc;

	(void)disk_identity_read(DISK_IDENTITY_FILE,
				 &identity); /* qdiskd reports a damaged file at startup */
	rc = disk_identity_find(&identity, &name, &list);
	if (rc != 0) {
		disk_identity_explain(rc, &identity, &name, &list, ret_disk->error,
				      sizeof(ret_disk->error));
		return;
	}
	(void)snprintf(ret_disk->path, sizeof(ret_disk->path), "%s", list.disk[0].path);
	if (probe->error && nfs_problem(probe->mount.verdict, -probe->error)) {
		discover_probe_text(list.disk[0].path, probe, ret_disk->error,
				    sizeof(ret_disk->error));
		return;
	}
	if (probe->error || probe->corruption != QD_CORRUPT_NONE) {
		(void)snprintf(ret_disk->error, sizeof(ret_disk->error), "%.150s: %.80s",
			       ret_disk->path,
			       probe->error ? strerror(-probe->error)
					    : qd_corrupt_text(probe->corruption));
		return;
	}
	ret_disk->known = true;
	ret_disk->label = probe->label;
	ret_disk->is_exposed = probe->mount.exposed;
	if (probe->content.found)
		(void)snprintf(ret_disk->content, sizeof(ret_disk->content), "%.*s",
			       (int)sizeof(ret_disk->content) - 1, probe->content.text);
	tool_check_device(probe->rdev, ret_disk);
	ret_disk->is_fence_target = is_fabric_fenced_device(config, probe->rdev);
}

/* ---- Pacemaker ---- */

static bool has_fence_qdisk(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (agent_has_trait(cib->device[i].agent, AGENT_NEEDS_QDISKD))
			return true;
	}
	return false;
}

bool tool_check_pair_races(const struct qd_params *p, const struct cib *cib)
{
	return p->outage_mode && p->node_count == 2 && !(cib && cib_fencing_may_leave_running(cib));
}

/* A fence delay decides a race between two quorate nodes. With a quorum disk only one of them is
 * quorate, so the delay only postpones the recovery, unless two_node is set or Pacemaker ignores
 * quorum. If a pair `races` in outage mode, a device's delay may also cancel fence_delay. */
static void cib_delays_check(const struct cib *cib, bool races, struct check_report *report)
{
	static const char remedy[] =
		"remove the delay, or let this command remove and save it: qdisk-tool add-disk";
	static const char later[] = "remove the delay when downtime is acceptable, because "
				    "Pacemaker may then restart the services";
	unsigned count = 0;

	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib->device[i].delayed && count++ < TOOL_CHECK_DEVICES_NAMED)
			check_add_finding(
				report, QD_SEV_WARNING, "fence-delay",
				cib->device[i].edit_restarts ? later : remedy,
				"fence device %.64s has pcmk_delay_base, pcmk_delay_max or delay set, so Pacemaker may wait for a node that is already off%s",
				cib->device[i].id,
				races ? ", and both nodes may be fenced after a partition in outage mode"
				      : "");
	}
	if (count > TOOL_CHECK_DEVICES_NAMED)
		check_add_finding(report, QD_SEV_WARNING, "fence-delay", remedy,
				  "%u more fence devices have a delay",
				  count - TOOL_CHECK_DEVICES_NAMED);
	if (cib->delayed_by_priority)
		check_add_finding(
			report, QD_SEV_WARNING, "fence-delay", remedy,
			"priority-fencing-delay is set, so Pacemaker may wait for a node that is already off");
}

static void message_ignore(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg, (void)kind, (void)text;
}

/* Return true if Pacemaker's fencing always turns these nodes off, as "add-disk" judges it. */
static bool has_power_fencing(const struct cib *cib, qd_mask nodes)
{
	const struct fence_task task = fence_task_of(NULL, /* node_id */ 0, /* self_id */ 0, "");
	struct fence_session *s = fence_session_new(&task, NULL, message_ignore, NULL);
	const bool safe = s && fence_pacemaker_powers_off(s, cib, nodes);

	fence_session_free(s);
	return safe;
}

/* With fence_qdisk, the effect of a fencing depends on cluster.conf and not on the CIB. */
static bool methods_decide(const struct cib *cib)
{
	return has_fence_qdisk(cib) && !cib->fencing_disabled &&
	       !cib_fencing_may_leave_running(cib);
}

/* Explain what no-quorum-policy means for a brief loss of quorum, which a quorum disk can cause. */
static void policy_check(const struct cib *cib, const struct qd_params *p,
			 struct check_report *report)
{
	static const char freeze[] = "set the cluster property no-quorum-policy=freeze";
	static const char stop[] =
		"unless a cluster file system needs freeze, set the cluster property no-quorum-policy=stop";
	static const char power[] =
		"use fencing that always turns the node off; keep the policy, because DLM needs it";
	const bool powers_off = has_power_fencing(cib, p->nodes);
	const bool may_freeze = p->node_count <= 2 || cib->has_dlm;
	const bool should_freeze = may_freeze && powers_off;

	if (cib->policy == CIB_POLICY_IGNORE)
		check_add_finding(
			report, QD_SEV_ERROR, "quorum-ignored",
			should_freeze || cib->has_dlm ? freeze : stop,
			"Pacemaker's no-quorum-policy is ignore, so a partition without quorum starts resources and fences");
	else if (cib->policy == CIB_POLICY_FENCE)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy",
			should_freeze || cib->has_dlm ? freeze : stop,
			"Pacemaker's no-quorum-policy is fence or suicide, so a restart of qdiskd while a node is down can reset all remaining nodes");
	else if (cib->policy == CIB_POLICY_FREEZE && !may_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", stop,
			"Pacemaker's no-quorum-policy is freeze with more than two nodes, so a service could run twice if Pacemaker forgets a node that was lost together with its DC");
	else if (cib->policy == CIB_POLICY_FREEZE && (powers_off || methods_decide(cib)))
		check_add_finding(
			report, QD_SEV_INFO, "quorum-policy", "",
			"Pacemaker's no-quorum-policy is freeze, so a node without quorum keeps its services until it is fenced, and starts none");
	else if (cib->policy == CIB_POLICY_FREEZE)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", cib->has_dlm ? power : stop,
			"Pacemaker's no-quorum-policy is freeze, but fencing may leave a node running, so its services could run on two nodes");
	else if (p->outage_mode && should_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", freeze,
			"outage mode is on and Pacemaker's no-quorum-policy is not freeze, so a node that must fence its peer before it regains quorum interrupts its own services");
	else if (should_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", freeze,
			"Pacemaker's no-quorum-policy is not freeze, so a brief loss of quorum, as when qdiskd restarts on the last running node, interrupts the services");
}

/* Outage mode needs power fencing for every node, which a node that was added later may lack. */
static void outage_fencing_check(const struct cib *cib, const struct check_inputs *inputs,
				 struct check_report *report)
{
	const struct fence_task task = fence_task_of(NULL, /* node_id */ 0, /* self_id */ 0, "");
	struct fence_session *s = fence_session_new(&task, NULL, message_ignore, NULL);

	for_each_node (id, s ? inputs->params->nodes : 0) {
		const struct cib_node *node = cib_node_find(cib, id, "");

		if (node && !qd_config_fences_with_methods(inputs->config, id) &&
		    !fence_node_has_power_device(s, cib, node))
			check_add_finding(
				report, QD_SEV_ERROR, "outage-fencing",
				"enable or configure power fencing for that node, "
				"or set outage_mode to 0",
				"outage mode is on, but Pacemaker has no enabled fence device "
				"that is known to turn %.64s off",
				node->name);
	}
	fence_session_free(s);
}

qd_mask tool_check_outage_fencing(const struct check_inputs *inputs, const struct cib *cib,
				  struct check_report *report)
{
	const struct fence_task task =
		fence_task_of(inputs->config, /* node_id */ 0, /* self_id */ 0, "");
	struct fence_session *s = fence_session_new(&task, NULL, message_ignore, NULL);
	qd_mask nodes = 0;

	for_each_node (id, s ? inputs->params->nodes : 0) {
		const struct cib_node *node = cib ? cib_node_find(cib, id, "") : NULL;

		s->task.node_id = id;
		if (!qd_config_fences_with_methods(inputs->config, id)) {
			nodes |= cib && fence_success_cuts_power(s, cib, node) ? 0 : qd_bit(id);
		} else if (!fence_methods_cut_power(s)) {
			nodes |= qd_bit(id);
			check_add_finding(
				report, QD_SEV_WARNING, "outage-fencing",
				"set outage_mode=\"0\", or let a script that cuts the power print metadata as in qdisk-from-cman(7), \"Custom fence scripts\"",
				"outage mode is on, but a fence method of %.64s is not known to cut the power, so a node that boots alone gets no vote by fencing with it",
				qd_config_node_of(inputs->config, id)->name);
		}
	}
	fence_session_free(s);
	return nodes;
}

static void fence_devices_check(const struct cib *cib, struct check_inputs *inputs,
				struct check_report *report)
{
	if (cib_has_fencing(cib, NULL)) {
		if (inputs->params->outage_mode)
			outage_fencing_check(cib, inputs, report);
	} else if (cib->defines_device && cib->device_count == 0) {
		check_add_finding(report, QD_SEV_ERROR, "no-stonith",
				  "enable them: pcs stonith enable DEVICE",
				  "Pacemaker's fence devices are disabled, so it cannot fence a "
				  "failed node");
	} else {
		inputs->fence_none = true;
	}
}

/* Pacemaker learns the result of the heuristics only through the health agent and a rule. */
static void health_check(const struct cib *cib, struct check_report *report)
{
	if (!cib->has_health_agent)
		check_add_finding(
			report, QD_SEV_WARNING, "health-agent",
			"pcs resource create qdisk-health ocf:qdisk:health op monitor interval=2s clone",
			"Pacemaker has no enabled clone of ocf:qdisk:health, so %s; see ocf_qdisk_health(7)",
			cib->has_health_rule
				? "the rules for qdisk-health can keep services from starting"
				: "it does not know on which nodes the heuristics fail");
	if (!cib->has_health_rule)
		check_add_finding(
			report, QD_SEV_WARNING, "health-agent",
			"once 'crm_mon -1A' shows qdisk-health: pcs constraint location SERVICE rule score=-INFINITY not_defined qdisk-health or qdisk-health eq red",
			"no service has the location rule of ocf_qdisk_health(7), so Pacemaker may start services on a node whose heuristics fail");
}

const struct cib *tool_check_pacemaker(struct check_inputs *inputs, struct check_report *report)
{
	static struct cib cib; /* large */
	char error[CONFIG_ERROR_LEN];

	if (access(CIB_FILE, F_OK) != 0)
		return NULL;
	inputs->pacemaker = true;
	if (cib_read(CIB_FILE, &cib, error, sizeof(error)) != 0) {
		const bool too_large = cib.exceeds != CIB_LIMIT_NONE;

		check_add_finding(report, too_large ? QD_SEV_ERROR : QD_SEV_WARNING, "cib",
				  too_large ? CIB_LIMIT_REMEDY
					    : "check the CIB with 'crm_verify --live-check'",
				  "the CIB cannot be read, so Pacemaker's fencing was not checked, "
				  "and qdiskd counts it as storage fencing: %.360s",
				  error);
		return NULL;
	}
	if (cib.policy != CIB_POLICY_IGNORE && !inputs->corosync->two_node)
		cib_delays_check(&cib, tool_check_pair_races(inputs->params, &cib), report);
	inputs->fence_qdisk = has_fence_qdisk(&cib);
	inputs->may_use_health = cib.has_health_agent && cib.has_health_rule;
	inputs->stonith_off = cib.fencing_disabled;
	policy_check(&cib, inputs->params, report);
	if (!cib.fencing_disabled)
		fence_devices_check(&cib, inputs, report);
	if (inputs->config->heuristic_count || cib.has_health_rule)
		health_check(&cib, report);
	return &cib;
}

/* ---- systemd ---- */

/* The properties of one unit. The strings are allocated, or NULL if systemctl omitted them. */
struct unit {
	char *id;
	char *after; /* the units after which it starts, separated by spaces */
	bool loaded, active;
};

static void unit_clear(struct unit *unit)
{
	free(unit->id);
	free(unit->after);
	*unit = (struct unit){ .id = NULL };
}

static void unit_property_set(struct unit *unit, const char *name, const char *value)
{
	if (strcmp(name, "Id") == 0 && !unit->id)
		unit->id = strdup(value);
	else if (strcmp(name, "After") == 0 && !unit->after)
		unit->after = strdup(value);
	else if (strcmp(name, "LoadState") == 0)
		unit->loaded = strcmp(value, "loaded") == 0;
	else if (strcmp(name, "ActiveState") == 0)
		unit->active = strcmp(value, "active") == 0;
}

/*
 * Replace `unit` with the next one in the output of "systemctl show", which is a paragraph of
 * NAME=VALUE lines for each unit. Returns false if there is none.
 */
static bool unit_read(FILE *in, struct unit *unit)
{
	char *line = NULL;
	size_t size = 0;

	unit_clear(unit);
	while (getline(&line, &size, in) > 1) {
		char *value = line;
		const char *name = strsep(&value, "=");

		if (value)
			unit_property_set(unit, name, strsep(&value, "\n"));
	}
	free(line);
	return unit->id;
}

/*
 * Report each active storage service that is missing from the After= list of qdiskd.service, which
 * is the first unit in `in`. systemd stops units in reverse order, so only the services in that
 * list are sure to outlast qdiskd.
 */
static void unit_order_check(FILE *in, struct check_report *report)
{
	struct unit qdiskd = { .id = NULL }, storage = { .id = NULL };
	const bool installed = unit_read(in, &qdiskd) && qdiskd.loaded;
	const char *after = qdiskd.after ? qdiskd.after : "";

	while (installed && unit_read(in, &storage)) {
		if (storage.active && !qd_text_is_one_of(storage.id, strlen(storage.id), after))
			check_add_finding(
				report, QD_SEV_ERROR, "disk-order",
				"run 'systemctl edit qdiskd', and add that service to After= in "
				"the [Unit] section",
				"qdiskd.service lacks After=%s, so a shutdown may disconnect the "
				"quorum disk before this node has left the cluster",
				storage.id);
	}
	unit_clear(&qdiskd);
	unit_clear(&storage);
}

void tool_check_units(struct check_report *report)
{
	char limit[QD_PATH_LEN];
	const char *const argv[] = { limit,
				     "systemctl",
				     "show",
				     "--property=Id,LoadState,ActiveState,After",
				     "qdiskd.service",
				     "iscsi.service",
				     "iscsid.service",
				     "open-iscsi.service",
				     "iscsi-shutdown.service",
				     "multipathd.service",
				     "blk-availability.service",
				     "fcoe.service",
				     "rbdmap.service",
				     "nvmf-autoconnect.service",
				     NULL };
	struct command_pipe systemctl;

	if (access("/run/systemd/system", F_OK) != 0 || !libexec_path(TIME_LIMIT_PROGRAM, limit))
		return;
	if (command_pipe_open(argv[0], argv, COMMAND_READ, &systemctl) == 0) {
		unit_order_check(systemctl.stream, report);
		(void)command_pipe_close(&systemctl);
	}
	if ((access("/usr/sbin/pcs", F_OK) == 0 || access("/usr/bin/pcs", F_OK) == 0) &&
	    access(QD_SBINDIR "/qdisk-pcs", F_OK) != 0)
		check_add_finding(
			report, QD_SEV_WARNING, "pcs-package", "install the package qdisk-pcs",
			"pcs is installed without qdisk-pcs, so it cannot stop or start a "
			"node that has a quorum disk");
}
