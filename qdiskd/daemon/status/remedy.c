/* SPDX-License-Identifier: BSD-3-Clause */
/* Choose the remedy that fits the cause of a problem. See remedy.h. */
#include "remedy.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "io/disk/device.h"

#define CHECK_NETWORK "check the cluster network with 'corosync-cfgtool -s'"

const char *status_node_name(const struct status_snapshot *s, uint32_t id,
			     char text[STATUS_NAME_LEN])
{
	(void)snprintf(text, STATUS_NAME_LEN, "node %u", id);
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (s->node[i].id == id && s->node[i].name[0])
			(void)snprintf(text, STATUS_NAME_LEN, "%.*s", (int)STATUS_NAME_LEN - 1,
				       s->node[i].name);
	}
	return text;
}

__attribute__((format(printf, 1, 2))) static struct remedy remedy_of(const char *format, ...)
{
	struct remedy r;
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(r.text, sizeof(r.text), format, ap);
	va_end(ap);
	return r;
}

/* ---- Missing votes ---- */

/* Why a peer does not contribute to quorum. Later values are dealt with first. */
enum absence {
	ABSENCE_NONE,
	ABSENCE_MEMBER,	   /* its corosync is a member, but its qdiskd is not working */
	ABSENCE_STOPPED,   /* it has shut down, or has never started */
	ABSENCE_FAILED,	   /* it has timed out, was evicted or is being fenced */
	ABSENCE_UNCLEAR,   /* it is not a member, and may or may not be writing heartbeats */
	ABSENCE_PARTITION, /* it is not a member, but is writing heartbeats */
};

static enum absence absence_of(const struct status_snapshot *s, const struct status_node *n,
			       qd_mask working)
{
	if (n->id == s->node_id || qd_has(working, n->id))
		return ABSENCE_NONE;
	if (qd_has(s->corosync.members, n->id))
		return ABSENCE_MEMBER;
	if (n->evicted)
		return ABSENCE_FAILED;
	if (n->up || n->waiting || qd_has(s->initializing, n->id))
		return n->missed <= STATUS_MISSED_MAX ? ABSENCE_PARTITION : ABSENCE_UNCLEAR;
	if (n->fencing.state != STATUS_FENCING_NONE)
		return ABSENCE_FAILED;
	return n->state == QD_STATE_NONE && !n->stepped_down ? ABSENCE_STOPPED : ABSENCE_FAILED;
}

static struct remedy remedy_for_absence(enum absence absence, const char *name)
{
	switch (absence) {
	case ABSENCE_NONE:
		break;
	case ABSENCE_MEMBER:
		return remedy_of("run 'qdisk-tool status' on %s to see why it cannot vote", name);
	case ABSENCE_STOPPED:
		return remedy_of("run 'systemctl start corosync qdiskd' on %s", name);
	case ABSENCE_FAILED:
		return remedy_of(
			"bring %s back into the cluster; 'qdisk-tool why' shows what happened",
			name);
	case ABSENCE_UNCLEAR:
		return remedy_of(
			"check whether corosync is running on %s; if it is, " CHECK_NETWORK, name);
	case ABSENCE_PARTITION:
		return remedy_of("%s is writing heartbeats, but is not a corosync member; "
				 "if corosync is running there, " CHECK_NETWORK,
				 name);
	}
	return remedy_of("review the nodes and their votes with 'corosync-quorumtool -s'");
}

struct remedy remedy_for_votes(const struct status_snapshot *s, qd_mask working, bool disk_readable)
{
	enum absence worst = ABSENCE_NONE;
	char name[STATUS_NAME_LEN] = "";

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		const enum absence absence = absence_of(s, &s->node[i], working);

		if (absence > worst) {
			worst = absence;
			(void)status_node_name(s, s->node[i].id, name);
		}
	}
	if (disk_readable)
		return remedy_for_absence(worst, name);
	if (worst <= ABSENCE_MEMBER)
		return remedy_of("restore access to the quorum disk");
	return remedy_of("restore access to the quorum disk, and %s",
			 remedy_for_absence(ABSENCE_UNCLEAR, name).text);
}

struct remedy remedy_for_member(const struct status_snapshot *s, const struct status_node *node)
{
	char name[STATUS_NAME_LEN];

	(void)status_node_name(s, node->id, name);
	if (qd_has(s->corosync.disk_failed, node->id))
		return remedy_of("run 'qdisk-tool status' on %s to see its disk error", name);
	if (node->waiting)
		return remedy_of("run 'qdisk-tool status' on %s to see why it is waiting", name);
	if (node->state == QD_STATE_NONE)
		return remedy_of("run 'systemctl start qdiskd; qdisk-tool status' on %s", name);
	return remedy_for_absence(ABSENCE_MEMBER, name);
}

struct remedy remedy_for_reload(const struct status_snapshot *s, const char *first_step)
{
	return remedy_of("%s, then run %s", first_step,
			 s->file[0] ? STATUS_RELOAD_CLUSTER_CONF : "'qdisk-tool reload'");
}

struct remedy remedy_for_timeout(const struct status_snapshot *s, const struct status_node *node)
{
	const char *duration = s->maintenance_s ? "DURATION" : "30m";
	char name[STATUS_NAME_LEN], where[STATUS_NAME_LEN] = "a node that has the disk";

	(void)status_node_name(s, node->id, name);
	if (node->id != s->node_id)
		(void)status_node_name(s, s->node_id, where);
	switch (node->timeout) {
	case STATUS_TIMEOUT_PATH:
	case STATUS_TIMEOUT_STORAGE:
	case STATUS_TIMEOUT_DC:
		return remedy_of("restore the path of %s to the disk; to gain time, run "
				 "'qdisk-tool maintenance %s' on %s",
				 name, duration, where);
	case STATUS_TIMEOUT_DAEMON:
		return remedy_of("run 'systemctl restart qdiskd' on %s; to gain time, run "
				 "'qdisk-tool maintenance %s' on %s",
				 name, duration, where);
	case STATUS_TIMEOUT_WINDOW:
		return remedy_of("bring %s back into the cluster; to gain time, run "
				 "'qdisk-tool maintenance %s' on %s",
				 name, duration, where);
	case STATUS_TIMEOUT_SELF_FENCE:
	case STATUS_TIMEOUT_NONE:
		break;
	}
	return remedy_of("restore this node's path to the disk now; no command can safely postpone "
			 "the reset");
}

const char *remedy_for_vote_reason(const struct status_snapshot *s)
{
	static const struct {
		const char *codes, *text;
	} remedies[] = {
		{ "master-in-other-partition better-partition fencing-overdue", CHECK_NETWORK },
		{ "network-wait",
		  "check the switch; the wait ends shortly after a fence device or a gateway has "
		  "answered, or five minutes after a link has returned" },
		{ "fencing-first",
		  "if this persists, repair the cluster network or the fence device, or power the "
		  "lost node off and run 'qdisk-tool fence-ack --all' on the master" },
		{ "lost-node-cannot-be-fenced",
		  "repair the cluster network, or power the lost node off; if Pacemaker then shows it "
		  "as unclean, run 'qdisk-tool fence-ack --all' on the master" },
		{ "io-pending heartbeat-overdue disk-failing disk-unresponsive",
		  "check this node's connection to the quorum disk" },
		{ "score-insufficient",
		  "fix this node's failing heuristics; if none fails, check the cluster network" },
		{ "slot-overwritten",
		  "check whether another machine uses this node ID on the quorum disk" },
		{ "quorum-mismatch different-disk",
		  "compare the configuration and the output of 'mkqdisk -L' on all nodes" },
		{ "device-timeout-too-long", "run 'qdisk-tool check' to get a valid timeout" },
		{ "no-master multiple-masters not-in-quorate-set",
		  "if this persists, run 'journalctl -u qdiskd' on each node" },
	};

	for (size_t i = 0; s->reason[0] && i < sizeof(remedies) / sizeof(remedies[0]); i++) {
		if (qd_text_is_one_of(s->reason, strlen(s->reason), remedies[i].codes))
			return remedies[i].text;
	}
	return "";
}

/* ---- Storage ---- */

struct remedy remedy_for_disk(const struct status_snapshot *s)
{
	if (s->failing.error == DEVICE_NOT_OPENED && s->startup_problem[0])
		return remedy_of(
			"restore the quorum disk until 'qdiskd -n' succeeds; qdiskd then restarts by itself to use it");
	if (s->failing.error == DEVICE_NOT_OPENED)
		return remedy_of(
			"qdiskd restarts by itself as soon as that cannot cost quorum or disturb a fencing; if this node is quorate alone, bring the other node back");
	if (s->failing.error == EBADE)
		return remedy_of(
			"find the holder with 'sg_persist --in --read-reservation %.100s'; "
			"no fence agent may reserve the quorum disk",
			s->device);
	if (s->failing.error == DEVICE_LABEL_CHANGED)
		return remedy_of(
			"run 'mkqdisk -L' on each node to see whether the disk was replaced "
			"or overwritten; see qdisk-troubleshooting(7)");
	if (s->device[0] == '/' && strncmp(s->device, "/dev/", 5) != 0)
		return remedy_of(
			"check the file server and the mount with 'qdiskd -n' and 'journalctl -k'");
	return remedy_of(
		"check the storage with 'multipath -ll' and 'journalctl -k'; if the disk is "
		"permanently lost, label a replacement with 'mkqdisk -c DEVICE -l %s', then run "
		"'systemctl restart qdiskd' on each node",
		s->label);
}

struct remedy remedy_for_cut_off(const struct status_snapshot *s)
{
	const bool in_cib = s->storage.in_cib;
	char name[STATUS_NAME_LEN];

	return remedy_of("reboot this node; if you are sure that it was not fenced, "
			 "run '%s%s' instead",
			 in_cib ? "stonith_admin --unfence " : "fence_node -U",
			 in_cib ? status_node_name(s, s->node_id, name) : "");
}

/* ---- Fencing and Pacemaker ---- */

struct remedy remedy_for_fence_device(const struct status_snapshot *s,
				      const struct status_node *node)
{
	char name[STATUS_NAME_LEN];

	/* Storage that has lost this node's key has often lost the peer's key, too. */
	if (s->storage.state == STATUS_STORAGE_CUT_OFF)
		return remedy_of("restore this node's access to shared storage first, and run "
				 "'qdisk-tool status' on %s",
				 status_node_name(s, node->id, name));
	if (node->reported_off)
		return remedy_of("reboot %s if it was fenced from storage; otherwise correct the "
				 "device's plug, address or key and run 'qdisk-tool reload'. "
				 "Then run 'qdisk-tool test-fence'",
				 status_node_name(s, node->id, name));
	return remedy_of("fix the device or its settings, then run 'qdisk-tool test-fence'");
}

struct remedy remedy_for_false_success(const struct status_snapshot *s, uint32_t id)
{
	char name[STATUS_NAME_LEN];

	return remedy_of("correct its address, plug or method, and check which machine it has "
			 "switched; then prove it with 'qdisk-tool drill %s'%s",
			 status_node_name(s, id, name), id == s->node_id ? " on another node" : "");
}

/* Refer to the node that has found the failure, because only that one has the details. */
static struct remedy remedy_for_failing_devices(const struct status_snapshot *s, qd_mask nodes)
{
	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (qd_has(nodes, s->node[i].id) && s->node[i].device[0])
			return remedy_for_fence_device(s, &s->node[i]);
	}
	return remedy_of("run 'qdisk-tool status' on the other nodes; one of them reports that it "
			 "could not fence");
}

struct remedy remedy_for_obstacle(const struct status_snapshot *s, struct obstacle obstacle)
{
	char name[STATUS_NAME_LEN] = "";

	if (obstacle.nodes)
		(void)status_node_name(s, qd_lowest(obstacle.nodes), name);
	switch (obstacle.kind) {
	case OBSTACLE_UNCLEAN:
		return remedy_of(
			"if this persists after Pacemaker has elected a DC, check the fence "
			"devices; if you have verified that a node is powered off, run "
			"'qdisk-tool fence-ack NODE'");
	case OBSTACLE_UNMANAGED:
		return remedy_of("when the work is done, take %s out of maintenance", name);
	case OBSTACLE_STANDBY:
		return remedy_of("when the work is done, take %s out of standby", name);
	case OBSTACLE_STOPPING:
		return remedy_of("wait until %s has rebooted, or start Pacemaker there again",
				 name);
	case OBSTACLE_OFFLINE:
		return remedy_of("start Pacemaker on %s, or check its log if it is running", name);
	case OBSTACLE_NO_DEVICE:
	case OBSTACLE_UNFENCEABLE:
		if (s->pacemaker.cluster.fencing_disabled)
			return remedy_of("%s", remedy_for_suspension(STATUS_SUSPENDED_DISABLED));
		return remedy_of("enable or configure a fence device for %s in Pacemaker", name);
	case OBSTACLE_DEVICE_FAILS:
		return remedy_for_failing_devices(s, obstacle.nodes);
	case OBSTACLE_DISTRUSTED:
	case OBSTACLE_NO_WITNESS:
		return remedy_for_false_success(s, qd_lowest(obstacle.nodes));
	case OBSTACLE_DAEMON_NEEDED:
		return remedy_of("run 'qdisk-tool status' on %s", name);
	case OBSTACLE_FENCE_DELAY:
		return remedy_of("remove the delay; 'qdisk-tool check' names the device");
	case OBSTACLE_NONE:
	case OBSTACLE_UNKNOWN:
	case OBSTACLE_CIB_LIMIT:
	case OBSTACLE_MAINTENANCE:
	case OBSTACLE_WINDOW:
	case OBSTACLE_NO_STORAGE:
	case OBSTACLE_STORAGE_UNKNOWN:
		break; /* the status reports these separately */
	}
	return (struct remedy){ "" };
}

const char *remedy_for_suspension(enum status_suspension suspension)
{
	switch (suspension) {
	case STATUS_NOT_SUSPENDED:
		break;
	case STATUS_SUSPENDED_MAINTENANCE:
		return "when the work is done, set maintenance-mode=false in Pacemaker";
	case STATUS_SUSPENDED_DISABLED:
		return "configure fence devices, and set stonith-enabled=true in Pacemaker";
	case STATUS_SUSPENDED_BY_PEER:
		return "run 'qdisk-tool status' on the other nodes to see which setting applies";
	}
	return "";
}
