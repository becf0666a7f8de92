/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Readers for <cluster> and its <cman>, <totem>, <logging>, <fence_daemon> and <quorumd> elements.
 * They implement the rules that the attribute table cannot express. See qdisk(5).
 */

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "internal.h"

/* ---- Settings for corosync: transport, ports and key ---- */

/* Report that any transport other than udpu and knet, such as multicast, is replaced by knet. */
static void remark_transport(struct clusterconf *cc, const struct clusterconf_element *e)
{
	const char *text = clusterconf_get(e, "transport");
	enum qd_transport transport = cc->config->totem.transport;

	if (text && transport != QD_TRANSPORT_UDPU && transport != QD_TRANSPORT_KNET)
		clusterconf_remark(cc, e->line, "<%s> transport=\"%s\" is replaced by knet",
				   e->name, text);
}

/*
 * Ignore two_node, and the expected_votes="1" that it requires. Both are typically left over from
 * before the cluster had a quorum disk.
 */
static void drop_two_node(struct clusterconf *cc, const struct clusterconf_element *cman)
{
	struct qd_config *config = cc->config;
	const bool both = config->expected_votes == 1;

	clusterconf_notice(cc, cman->line,
			   "<cman> two_node=\"1\"%s ignored, because the quorum disk breaks the "
			   "tie between the two nodes",
			   both ? " and expected_votes=\"1\" are" : " is");
	config->two_node = 0;
	if (both)
		config->expected_votes = QD_UNSET;
}

static bool read_cman(struct clusterconf *cc, const struct clusterconf_element *root)
{
	static const char *const gone[] = { "multicast", "altmulticast" };
	const struct clusterconf_element *cman = clusterconf_single(cc, root, "cman");
	uint32_t *port = cc->config->totem.port;

	if (!cman)
		return true;
	if (!clusterconf_read_attributes(cc, cman, "cman", cc->config))
		return false;
	for (uint32_t i = 1; port[0] != QD_UNSET && i < QD_LINKS_MAX; i++)
		port[i] = port[0] + i;
	remark_transport(cc, cman);
	for (size_t i = 0; i < 2; i++) {
		const struct clusterconf_element *e = clusterconf_child(cman, gone[i]);

		if (e)
			clusterconf_remark(
				cc, e->line,
				"<%s> is ignored, because knet and udpu use unicast only", e->name);
	}
	if (cc->config->two_node && clusterconf_child(root, "quorumd"))
		drop_two_node(cc, cman);
	return true;
}

bool clusterconf_link(struct clusterconf *cc, const struct clusterconf_element *e,
		      struct clusterconf_link *link)
{
	link->port = QD_UNSET;
	if (!clusterconf_read_attributes(cc, e, e->name, link))
		return false;
	if (link->port != QD_UNSET)
		cc->config->totem.port[link->number] = link->port;
	return true;
}

static bool read_totem(struct clusterconf *cc, const struct clusterconf_element *root)
{
	const struct clusterconf_element *totem = clusterconf_single(cc, root, "totem");
	bool good = !totem || clusterconf_read_attributes(cc, totem, "totem", cc->config);

	for_each_child (e, totem, "interface") {
		struct clusterconf_link link = { .number = 0 };

		good = clusterconf_link(cc, e, &link) && good;
	}
	if (totem && good)
		remark_transport(cc, totem);
	return good;
}

/* ---- Logging, of qdiskd and of corosync ---- */

/* Normalize the priority "error" to "err", which is corosync's spelling. */
static void shorten(char priority[16])
{
	if (strcmp(priority, "error") == 0)
		priority[3] = '\0';
}

static bool read_log(struct clusterconf *cc, const struct clusterconf_element *e,
		     struct qd_log_config *log)
{
	if (!clusterconf_read_attributes(cc, e, "logging", log))
		return false;
	shorten(log->priority);
	shorten(log->logfile_priority);
	return true;
}

static void apply_debug(struct qd_log_config *log)
{
	if (log->debug)
		(void)snprintf(log->logfile_priority, sizeof(log->logfile_priority), "debug");
}

static bool is_daemon(const struct clusterconf_element *e, const char *daemon)
{
	const char *name = clusterconf_get(e, "name");

	return name && strcasecmp(name, daemon) == 0;
}

/* Return true if this <logging_daemon> applies only to one subsystem of corosync. */
static bool is_subsys(const struct clusterconf_element *e)
{
	return is_daemon(e, "corosync") && clusterconf_get(e, "subsys");
}

/* Read <logging>, then the first <logging_daemon> of that name, which overrides it. */
static bool read_daemon(struct clusterconf *cc, const struct clusterconf_element *logging,
			const char *daemon, struct qd_log_config *log)
{
	if (!read_log(cc, logging, log))
		return false;
	for_each_child (e, logging, "logging_daemon") {
		if (is_daemon(e, daemon) && !is_subsys(e))
			return read_log(cc, e, log);
	}
	return true;
}

/* Read the settings of corosync's subsystems, which override corosync's general ones. */
static bool read_subsystems(struct clusterconf *cc, const struct clusterconf_element *logging)
{
	struct qd_totem_config *t = &cc->config->totem;

	for_each_child (e, logging, "logging_daemon") {
		struct qd_subsys_config *subsys = &t->subsys[t->subsys_count];

		if (!is_subsys(e))
			continue;
		if (!clusterconf_check_count(cc, e, t->subsys_count, QD_SUBSYS_MAX))
			return false;
		subsys->log = t->log;
		if (!clusterconf_read_attributes(cc, e, "logging_daemon", subsys) ||
		    !read_log(cc, e, &subsys->log))
			return false;
		apply_debug(&subsys->log);
		t->subsys_count++;
	}
	return true;
}

static bool read_logging(struct clusterconf *cc, const struct clusterconf_element *root)
{
	const struct clusterconf_element *logging = clusterconf_single(cc, root, "logging");
	struct qd_log_config *log = &cc->config->log, *corosync = &cc->config->totem.log;

	*log = (struct qd_log_config){ .to_syslog = 1,
				       .to_logfile = 1,
				       .facility = "local4",
				       .priority = "info",
				       .logfile_priority = "info",
				       .logfile = "/var/log/cluster/qdiskd.log" };
	*corosync = *log;
	(void)snprintf(corosync->logfile, sizeof(corosync->logfile),
		       "/var/log/cluster/corosync.log");
	if (logging &&
	    (!read_daemon(cc, logging, "qdiskd", log) ||
	     !read_daemon(cc, logging, "corosync", corosync) || !read_subsystems(cc, logging)))
		return false;
	apply_debug(log);
	apply_debug(corosync);
	return true;
}

bool clusterconf_cluster(struct clusterconf *cc, const struct clusterconf_element *root)
{
	const struct clusterconf_element *fence_daemon =
		clusterconf_single(cc, root, "fence_daemon");
	bool good = clusterconf_read_attributes(cc, root, "cluster", cc->config);

	good = read_cman(cc, root) && good;
	good = (!fence_daemon ||
		clusterconf_read_attributes(cc, fence_daemon, "fence_daemon", cc->config)) &&
	       good;
	good = read_totem(cc, root) && good;
	return read_logging(cc, root) && good;
}

/* ---- quorumd ---- */

static bool read_heuristic(struct clusterconf *cc, const struct clusterconf_element *e,
			   uint32_t *sum)
{
	struct qd_config *config = cc->config;
	struct qd_heuristic *h = &config->heuristic[config->heuristic_count];
	char place[CLUSTERCONF_PLACE_LEN];

	if (!clusterconf_check_count(cc, e, config->heuristic_count, QD_HEURISTICS_MAX))
		return false;
	clusterconf_unset("heuristic", h);
	h->line = e->line;
	h->score = 1;
	if (!clusterconf_read_attributes(cc, e, "heuristic", h))
		return false;
	*sum += h->score;
	if (*sum > QD_SCORE_MAX)
		return clusterconf_reject(
			cc, e->line,
			"%s\"%u\" raises the sum of all scores to %u, but the maximum is %u; "
			"use smaller scores",
			clusterconf_place_of(e, "score", place), h->score, *sum, QD_SCORE_MAX);
	config->heuristic_count++;
	return true;
}

bool clusterconf_quorumd(struct clusterconf *cc, const struct clusterconf_element *root)
{
	const struct clusterconf_element *quorumd = clusterconf_single(cc, root, "quorumd");
	uint32_t sum = 0;
	bool good;

	if (!quorumd)
		return true;
	cc->config->quorumd_line = quorumd->line;
	good = clusterconf_read_attributes(cc, quorumd, "quorumd", cc->config);
	if (cc->config->paranoid == 1)
		cc->config->self_fence_on_timeout = 1;
	for_each_child (e, quorumd, "heuristic")
		good = read_heuristic(cc, e, &sum) && good;
	return good;
}
