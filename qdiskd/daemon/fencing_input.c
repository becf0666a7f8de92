/* SPDX-License-Identifier: BSD-3-Clause */
/* Derive the engine's struct qd_fencing_input. See fencing_input.h. */
#include "fencing_input.h"

#include "daemon.h"
#include "monitor_fence.h"

static enum qd_pacemaker_fencing fencing_of(const struct survey *survey)
{
	if (survey->cluster.maintenance_mode || survey->cluster.fencing_disabled)
		return QD_PACEMAKER_SUSPENDS;
	return survey->state == SURVEY_RUNNING ? QD_PACEMAKER_FENCES : QD_PACEMAKER_ABSENT;
}

/* Return true if qdiskd fences some peer with the methods of cluster.conf. */
static bool has_fence_methods(const struct daemon *d)
{
	for_each_node (id, d->params.nodes & ~qd_bit(d->params.node_id)) {
		if (qd_config_fences_with_methods(&d->config, id))
			return true;
	}
	return false;
}

/* A Pacemaker that is stopped, is in maintenance mode or has fencing switched off fences the absent
 * nodes as soon as that ends, so only the configuration counts. In outage mode, qdiskd asks for
 * their fencing even if the CIB is empty, and would succeed as soon as that has been restored. */
static enum qd_startup_fencing startup_fencing_of(const struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;

	if (!survey->would_fence && !has_fence_methods(d) && !d->params.outage_mode)
		return QD_STARTUP_NOTHING_FENCES;
	return survey->no_startup_fencing ? QD_STARTUP_FORBIDS_FENCING : QD_STARTUP_FENCES;
}

/* The state of Pacemaker limits fencing only if this node has no means of its own. */
static enum qd_fencer fencer_of(const struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;

	if (d->config.fence != QD_FENCE_AUTO && d->config.fence != QD_FENCE_PACEMAKER)
		return QD_FENCER_READY;
	if (has_fence_methods(d))
		return QD_FENCER_READY;
	if (survey->state == SURVEY_STOPPED)
		return QD_FENCER_STOPPED;
	return survey->needs_quorum || survey->state == SURVEY_PENDING ? QD_FENCER_NEEDS_QUORUM
								       : QD_FENCER_READY;
}

/* A node needs its own reservation key to remove that of a peer. */
static qd_mask failing_devices(const struct daemon *d)
{
	qd_mask nodes = 0;

	for_each_node (id, d->params.nodes & ~qd_bit(d->params.node_id)) {
		if (d->fence_monitor.own_key_fails ||
		    fence_monitor_cannot_fence(&d->fence_monitor, id))
			nodes |= qd_bit(id);
	}
	return nodes;
}

static enum status_suspension suspension_of(const struct daemon *d)
{
	const struct pacemaker_cluster *cluster = &d->pacemaker.survey.cluster;

	if (cluster->maintenance_mode)
		return STATUS_SUSPENDED_MAINTENANCE;
	if (cluster->fencing_disabled)
		return STATUS_SUSPENDED_DISABLED;
	if (d->engine.fencing.pacemaker == QD_PACEMAKER_ABSENT && d->engine.state.suspension.peers)
		return STATUS_SUSPENDED_BY_PEER;
	return STATUS_NOT_SUSPENDED;
}

/* The shutdown record cannot be corrected, so it must not claim a Pacemaker that has just stopped. */
static bool pacemaker_may_run(const struct daemon *d)
{
	const struct pacemaker_watch *w = &d->pacemaker;

	if (d->engine.state.stop.wanted)
		return w->survey.state == SURVEY_RUNNING && !w->superseded;
	return w->survey.state != SURVEY_ABSENT && w->survey.state != SURVEY_STOPPED;
}

/* Return the nodes that are known to accept no service. */
static qd_mask no_hosts(const struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;
	const struct pacemaker_cluster *cluster = &survey->cluster;

	if (survey->state == SURVEY_RUNNING)
		return ~cluster->nodes.online | cluster->nodes.standby | cluster->unmanaged;
	if (survey->state == SURVEY_STOPPED || survey->state == SURVEY_ABSENT)
		return qd_bit(d->params.node_id);
	return 0;
}

static struct qd_fence_means means_of(const struct daemon *d)
{
	const struct pacemaker_watch *w = &d->pacemaker;
	const struct pacemaker_cluster *cluster = &w->survey.cluster;
	const bool runs = w->survey.state == SURVEY_RUNNING;
	struct qd_fence_means means = {
		.asks_pacemaker =
			d->config.fence == QD_FENCE_AUTO || d->config.fence == QD_FENCE_PACEMAKER,
		.only_pacemaker = d->config.fence == QD_FENCE_PACEMAKER,
		.same_methods = w->survey.only_fence_qdisk,
		.has_cib = w->survey.state != SURVEY_ABSENT,
		.joined =
			qd_has(cluster->nodes.online & ~cluster->nodes.pending, d->params.node_id),
		.current = runs && !w->superseded,
		.needs_quorum = runs && !cluster->ignores_quorum,
		.controller_fences = pacemaker_may_run(d),
		.manages_nothing = cluster->manages_nothing,
		.dc = cluster->dc,
		.lacks_quorum = cluster->dc && !cluster->quorate,
		.unclean = cluster->nodes.unclean,
	};

	if (means.joined)
		means.spared = ~(cluster->nodes.online | cluster->nodes.unclean);
	for_each_node (id, d->params.nodes)
		means.no_methods |= qd_config_fences_with_methods(&d->config, id) ? 0 : qd_bit(id);
	return means;
}

static qd_mask online_at_exit(const struct pacemaker_watch *w)
{
	if (w->superseded || w->survey.state != SURVEY_RUNNING)
		return 0;
	return w->survey.cluster.nodes.online & w->exited;
}

static struct qd_fencing_input input_of(const struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;

	return (struct qd_fencing_input){
		.pacemaker = fencing_of(survey),
		.fencer = fencer_of(d),
		.startup = startup_fencing_of(d),
		.means = means_of(d),
		.unfenceable = survey->cluster.fencing_disabled ? d->params.nodes
								: survey->cluster.no_device,
		.pacemaker_may_run = pacemaker_may_run(d),
		.online_at_exit = online_at_exit(&d->pacemaker),
		.no_hosts = no_hosts(d),
		.serving = survey->cluster.nodes.serving,
		.unsurveyed = survey->state == SURVEY_PENDING,
		.freezes = survey->state == SURVEY_PENDING || survey->cluster.freezes,
		.plain_services = survey->recovery == CIB_RECOVERY_PLAIN,
		.pacemaker_starts =
			survey->state == SURVEY_RUNNING && !survey->cluster.nodes.online,
		.may_leave_running = survey->may_leave_running,
		.guests = survey->guests,
		.failing_devices = failing_devices(d),
	};
}

void fencing_input_update(struct daemon *d)
{
	const struct qd_fencing_input input = input_of(d);

	qd_engine_set_fencing(&d->engine, input);
	d->snapshot.suspension = suspension_of(d);
	d->snapshot.fences_first = d->params.fencing && input.freezes &&
				   (input.plain_services || qd_has_old_member(&d->engine.state)) &&
				   !input.may_leave_running &&
				   d->snapshot.suspension == STATUS_NOT_SUSPENDED;
}
