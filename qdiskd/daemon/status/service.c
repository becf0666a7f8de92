/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide whether the services would run after a failure. See service.h. */
#include "service.h"

const char *status_suspension_reason(enum status_suspension suspension)
{
	switch (suspension) {
	case STATUS_NOT_SUSPENDED:
		break;
	case STATUS_SUSPENDED_MAINTENANCE:
		return "Pacemaker is in maintenance mode";
	case STATUS_SUSPENDED_DISABLED:
		return "Pacemaker's stonith-enabled (fencing-enabled) is false";
	case STATUS_SUSPENDED_BY_PEER:
		return "another node's Pacemaker is in maintenance mode or has fencing disabled";
	}
	return "";
}

const char *service_unknown_reason(const struct status_snapshot *s)
{
	switch (s->pacemaker.state) {
	case SURVEY_ABSENT:
	case SURVEY_RUNNING:
		break;
	case SURVEY_PENDING:
		return "Pacemaker's state has not been read yet";
	case SURVEY_STOPPED:
		return "Pacemaker is not running on this node";
	case SURVEY_UNCLEAR:
		return "Pacemaker's state cannot be read on this node";
	}
	return NULL;
}

qd_mask service_hosts(const struct status_snapshot *s, qd_mask nodes)
{
	const struct pacemaker_cluster *cluster = &s->pacemaker.cluster;

	if (s->pacemaker.state != SURVEY_RUNNING)
		return nodes;
	return nodes & cluster->nodes.online & ~cluster->nodes.standby & ~cluster->unmanaged;
}

qd_mask service_nodes_with_guests(const struct status_snapshot *s, qd_mask nodes,
				  enum qd_guests guests)
{
	qd_mask found = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		found |= s->node[i].guests == guests ? qd_bit(s->node[i].id) : 0;
	return found & nodes;
}

struct guests_preference service_guests_preference(const struct status_snapshot *s, qd_mask nodes)
{
	const qd_mask ha = service_nodes_with_guests(s, nodes, QD_GUESTS_HA);
	const qd_mask unmanaged = service_nodes_with_guests(s, nodes, QD_GUESTS_UNMANAGED);
	const qd_mask best = ha ? ha : unmanaged ? unmanaged : nodes;

	if (best != nodes && qd_count(best) == 1)
		return (struct guests_preference){ best,
						   ha ? "it runs HA guests" : "it runs guests" };
	if (qd_count(best) > 1 && qd_has(best, s->master))
		return (struct guests_preference){ qd_bit(s->master), "it is the master" };
	return (struct guests_preference){ best, NULL };
}

const char *service_guests_fate(enum qd_guests guests, bool runs_on, bool has_heir)
{
	switch (guests) {
	case QD_GUESTS_UNKNOWN:
		break;
	case QD_GUESTS_NONE:
		return "no guest is running";
	case QD_GUESTS_UNMANAGED:
		return runs_on ? "the guests keep running, but none can be started or changed"
			       : "the guests stop and are not restarted, because none is an HA guest";
	case QD_GUESTS_HA:
		if (!has_heir)
			return runs_on ? "all guests stop when Proxmox VE resets the node after about a "
					 "minute"
				       : "all guests stop and are not restarted";
		return runs_on ? "all guests stop when Proxmox VE resets the node after about a minute, "
				 "and only the HA guests restart elsewhere, about a minute later"
			       : "all guests stop, and Proxmox VE restarts only the HA guests elsewhere, "
				 "after about two minutes";
	}
	return "it is not known whether guests are running";
}

/* Return the nodes that a test has shown to be impossible to fence.
 *
 * A node does not test its own devices, because a server often cannot reach its own BMC. A peer
 * only publishes that some device has failed. That is taken to be this node's device, unless this
 * node has found a failure that explains the report. */
static qd_mask failing_devices(const struct status_snapshot *s)
{
	qd_mask failing = 0, reporters = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++) {
		if (s->node[i].device[0] && !s->node[i].degraded)
			failing |= qd_bit(s->node[i].id);
		if (s->node[i].finds_device_failing)
			reporters |= qd_bit(s->node[i].id);
	}
	for_each_node (id, reporters) {
		if (!(failing & ~qd_bit(id)))
			return failing | qd_bit(s->node_id);
	}
	return failing;
}

qd_mask service_distrusted(const struct status_snapshot *s)
{
	qd_mask nodes = 0;

	for (uint32_t i = 0; i < s->node_count && i < QD_NODE_MAX; i++)
		nodes |= s->node[i].distrusted[0] ? qd_bit(s->node[i].id) : 0;
	return nodes;
}

static struct obstacle obstacle_of(enum obstacle_kind kind, qd_mask nodes)
{
	return (struct obstacle){ .kind = kind, .nodes = nodes };
}

/* Return what would keep the survivors from the vote until an administrator acts. Under freeze, a lost
 * node keeps its services. One that runs on obeys the notice of a false success, and records that. */
static struct obstacle vote_obstacle(const struct status_snapshot *s, struct aftermath after)
{
	const struct pacemaker_cluster *cluster = &s->pacemaker.cluster;
	const qd_mask hosts = after.lost & cluster->nodes.online;
	const qd_mask unfenceable = cluster->fencing_disabled ? hosts : hosts & cluster->no_device;
	const qd_mask liars = hosts & service_distrusted(s) & ~unfenceable;

	if (!cluster->freezes || !after.needs_vote || after.unwitnessed)
		return obstacle_of(OBSTACLE_NONE, 0);
	if (after.run_on && unfenceable)
		return obstacle_of(OBSTACLE_UNFENCEABLE, unfenceable);
	if (!after.run_on && liars)
		return obstacle_of(OBSTACLE_NO_WITNESS, liars);
	return obstacle_of(OBSTACLE_NONE, 0);
}

static struct obstacle fencing_obstacle(const struct status_snapshot *s, struct aftermath after)
{
	const struct pacemaker_cluster *cluster = &s->pacemaker.cluster;
	const bool alone = s->pacemaker.state == SURVEY_ABSENT;
	const qd_mask failing = after.lost & failing_devices(s);

	/* Without fencing, nothing waits for a node to be fenced. */
	if (!after.lost || cluster->fencing_disabled || (alone && !s->fences))
		return obstacle_of(OBSTACLE_NONE, 0);
	if (after.lost & cluster->no_device)
		return obstacle_of(OBSTACLE_NO_DEVICE, after.lost & cluster->no_device);
	if (failing)
		return obstacle_of(OBSTACLE_DEVICE_FAILS, failing);
	if (after.unwitnessed && (after.lost & service_distrusted(s)))
		return obstacle_of(OBSTACLE_DISTRUSTED, after.lost & service_distrusted(s));

	if (alone && !(after.survivors & after.daemons))
		return obstacle_of(OBSTACLE_DAEMON_NEEDED, after.survivors);

	/* Pacemaker's requests are carried out during a maintenance window, too. */
	return obstacle_of(alone && s->maintenance_s ? OBSTACLE_WINDOW : OBSTACLE_NONE, 0);
}

static struct obstacle pacemaker_obstacle(const struct status_snapshot *s, struct aftermath after)
{
	const struct pacemaker_cluster *cluster = &s->pacemaker.cluster;
	const qd_mask online = after.survivors & cluster->nodes.online & ~cluster->nodes.pending;

	/* Services that are running stay where they are, even if they are not managed. */
	if (!after.lost && (online & ~cluster->nodes.standby))
		return obstacle_of(OBSTACLE_NONE, 0);
	if (cluster->maintenance_mode)
		return obstacle_of(OBSTACLE_MAINTENANCE, 0);
	if (cluster->nodes.unclean)
		return obstacle_of(OBSTACLE_UNCLEAN, cluster->nodes.unclean);
	if (after.lost & cluster->unmanaged)
		return obstacle_of(OBSTACLE_UNMANAGED, after.lost & cluster->unmanaged);
	if (service_hosts(s, after.survivors))
		return obstacle_of(OBSTACLE_NONE, 0);
	if (online & cluster->unmanaged)
		return obstacle_of(OBSTACLE_UNMANAGED, online & cluster->unmanaged);
	if (online & ~cluster->nodes.stopping)
		return obstacle_of(OBSTACLE_STANDBY, online & ~cluster->nodes.stopping);
	if (online)
		return obstacle_of(OBSTACLE_STOPPING, online);
	return obstacle_of(OBSTACLE_OFFLINE, after.survivors);
}

bool service_lacks_storage(const struct status_snapshot *s)
{
	return s->storage.state != STATUS_STORAGE_OK && s->storage.state != STATUS_STORAGE_UNKNOWN;
}

struct obstacle service_obstacle(const struct status_snapshot *s, struct aftermath after)
{
	/* Any survivor may be chosen to fence and to take over, and needs the storage for both. */
	const qd_mask self = after.lost ? after.survivors & qd_bit(s->node_id) : 0;
	struct obstacle found = { .kind = OBSTACLE_NONE };

	if (self && service_lacks_storage(s))
		return obstacle_of(OBSTACLE_NO_STORAGE, self);
	if (after.survivors & s->storage_lost)
		return obstacle_of(OBSTACLE_NO_STORAGE, after.survivors & s->storage_lost);
	if (after.lost && s->pacemaker.cib_exceeds != CIB_LIMIT_NONE)
		return obstacle_of(OBSTACLE_CIB_LIMIT, 0);
	if (s->pacemaker.state == SURVEY_RUNNING)
		found = pacemaker_obstacle(s, after);
	if (found.kind == OBSTACLE_NONE)
		found = vote_obstacle(s, after);
	if (found.kind == OBSTACLE_NONE)
		found = fencing_obstacle(s, after);
	if (found.kind != OBSTACLE_NONE)
		return found;
	if (self && s->storage.state == STATUS_STORAGE_UNKNOWN)
		return obstacle_of(OBSTACLE_STORAGE_UNKNOWN, self);
	return obstacle_of(service_unknown_reason(s) ? OBSTACLE_UNKNOWN : OBSTACLE_NONE, 0);
}

void service_obstacle_add(const struct status_snapshot *s, struct obstacle obstacle,
			  const char *names, char *text, size_t size)
{
	const bool several = (obstacle.nodes & (obstacle.nodes - 1)) != 0;
	const char *is = several ? "are" : "is";

	switch (obstacle.kind) {
	case OBSTACLE_NONE:
		break;
	case OBSTACLE_UNKNOWN:
		qd_text_add(text, size, "%s", service_unknown_reason(s));
		break;
	case OBSTACLE_CIB_LIMIT:
		qd_text_add(text, size, "%s", cib_limit_text(s->pacemaker.cib_exceeds));
		break;
	case OBSTACLE_MAINTENANCE:
		qd_text_add(text, size, "Pacemaker is in maintenance mode");
		break;
	case OBSTACLE_WINDOW:
		qd_text_add(text, size, "fencing waits for the end of the maintenance window");
		break;
	case OBSTACLE_UNCLEAN:
		qd_text_add(text, size, "Pacemaker reports %s as unclean", names);
		break;
	case OBSTACLE_UNMANAGED:
		qd_text_add(text, size, "%s %s in maintenance in Pacemaker", names, is);
		break;
	case OBSTACLE_STANDBY:
		qd_text_add(text, size, "%s %s in standby", names, is);
		break;
	case OBSTACLE_STOPPING:
		qd_text_add(text, size, "Pacemaker is shutting down on %s", names);
		break;
	case OBSTACLE_OFFLINE:
		qd_text_add(text, size, "%s %s not online in Pacemaker", names, is);
		break;
	case OBSTACLE_NO_DEVICE:
		qd_text_add(text, size, "Pacemaker has no enabled fence device for %s", names);
		break;
	case OBSTACLE_DEVICE_FAILS:
		qd_text_add(text, size, "a fence device of %s fails", names);
		break;
	case OBSTACLE_DISTRUSTED:
		qd_text_add(text, size, "a success of the fence device of %s would prove nothing",
			    names);
		break;
	case OBSTACLE_NO_WITNESS:
		qd_text_add(text, size,
			    "the fence device of %s is distrusted, and silence proves nothing",
			    names);
		break;
	case OBSTACLE_UNFENCEABLE:
		qd_text_add(text, size, "%s cannot be fenced", names);
		break;
	case OBSTACLE_FENCE_DELAY:
		qd_text_add(text, size, "a fence device's delay may get both nodes fenced");
		break;
	case OBSTACLE_NO_STORAGE:
		qd_text_add(text, size, "%s %s no access to shared storage", names,
			    several ? "have" : "has");
		break;
	case OBSTACLE_STORAGE_UNKNOWN:
		qd_text_add(text, size, "it is not known whether %s can access shared storage",
			    names);
		break;
	case OBSTACLE_DAEMON_NEEDED:
		qd_text_add(text, size, "fencing needs a working qdiskd on %s", names);
		break;
	}
}
