/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derive and validate the parameters that come from corosync: the nodes, the totem timeouts, the
 * votes and the quorum device's settings. If corosync is running, its values apply, and any
 * different value in cluster.conf is reported.
 */
#include <stdio.h>

#include "internal.h"

#define EXPECTED_MAX  255u   /* votequorum stores the quorum in 8 bits */
#define CMAN_TOKEN_MS 10000u /* CMAN's default token timeout */

char *finding_next(struct resolver *l, enum qd_severity severity)
{
	struct qd_findings *f = l->findings;
	char *text = l->overflow_text;

	f->errors += severity == QD_SEV_ERROR;
	if (f->count < QD_FINDINGS_MAX) {
		text = f->finding[f->count].text;
		f->finding[f->count++].severity = severity;
	}
	text[0] = '\0';
	return text;
}

char *finding_next_for_attribute(struct resolver *l, enum qd_severity severity,
				 const char *attribute)
{
	const struct qd_config *c = l->config;
	char *text = finding_next(l, severity);

	if (c->corosync_conf_only)
		qd_text_add(text, QD_FINDING_LEN, "%s: quorum.device.%s%s: ", c->file,
			    strcmp(attribute, "votes") == 0 ? "" : "qdisk.", attribute);
	else
		qd_text_add(text, QD_FINDING_LEN, "%s:%u: <quorumd>: attribute %s: ", c->file,
			    c->quorumd_line, attribute);
	return text;
}

/* ---- Nodes ---- */

static const struct qd_config_node *config_node(const struct qd_config *c, uint32_t id)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (c->node[i].node_id == id)
			return &c->node[i];
	}
	return NULL;
}

/* Add a node to the parameters. `line` is its line in cluster.conf, or 0 if it comes from
 * corosync. */
static void add_node(struct resolver *l, uint32_t id, uint32_t votes, const char *name,
		     uint32_t line)
{
	struct qd_params *p = l->params;

	if (id < 1 || id > QD_NODE_MAX) {
		if (line)
			finding_error(
				l,
				"%s:%u: <clusternode>: attribute nodeid: value %u of node %s is "
				"not allowed; use 1 to %u",
				l->config->file, line, id, name, QD_NODE_MAX);
		else
			finding_error(
				l,
				"corosync.conf: nodelist: node %s: nodeid %u is not allowed; use "
				"1 to %u",
				name, id, QD_NODE_MAX);
		return;
	}
	p->nodes |= qd_bit(id);
	p->node_count++;
	p->node_votes[id - 1] = (uint16_t)(votes > UINT16_MAX ? UINT16_MAX : votes);
	if (id == p->node_id)
		(void)snprintf(p->node_name, sizeof(p->node_name), "%.*s",
			       (int)sizeof(p->node_name) - 1, name);
}

/* Warn if cluster.conf disagrees with entry `i` of corosync's nodelist. */
static void compare_node(struct resolver *l, uint32_t i)
{
	const struct qd_config *c = l->config;
	const struct qd_config_node *n = config_node(c, l->cs_config->node[i].node_id);

	if (!n) {
		finding_warning(l,
				"%s: node %u (%s) of corosync's nodelist is not in <clusternodes>, "
				"so this file has no fence method for it; add a <clusternode> for "
				"it",
				c->file, l->cs_config->node[i].node_id, l->cs_config->node[i].name);
		return;
	}
	if (l->cs_config->node[i].name[0] && strcmp(n->name, l->cs_config->node[i].name) != 0)
		finding_warning(l,
				"%s:%u: node %u is named %s in this file but %s in corosync.conf, "
				"whose name applies; use the same name in both files",
				c->file, n->line, n->node_id, n->name, l->cs_config->node[i].name);
	if (n->votes != l->cs_config->node[i].votes)
		finding_warning(l,
				"%s:%u: node %s has %u votes in this file but %u in corosync.conf, "
				"whose value applies; use the same value in both files",
				c->file, n->line, n->name, n->votes, l->cs_config->node[i].votes);
}

void resolve_nodes(struct resolver *l)
{
	const struct qd_config *c = l->config;
	const struct qd_cs_config *f = l->cs_config;

	l->params->node_id = f->node_id;
	for (uint32_t i = 0; f->known && i < f->node_count; i++)
		add_node(l, f->node[i].node_id, f->node[i].votes, f->node[i].name, /* line */ 0);
	for (uint32_t i = 0; !f->known && i < c->node_count; i++)
		add_node(l, c->node[i].node_id, c->node[i].votes, c->node[i].name, c->node[i].line);
	if (!f->known) {
		if (c->node_count == 0)
			finding_error(
				l,
				"%s: the nodes are unknown, because the file has no <clusternodes> "
				"and corosync is not running; list the nodes in the file, or start "
				"corosync",
				c->file);
		if (l->params->node_id == 0)
			l->params->node_id = qd_lowest(l->params->nodes);
		return;
	}
	for (uint32_t i = 0; c->node_count && i < f->node_count; i++)
		compare_node(l, i);
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (!qd_has(l->params->nodes, c->node[i].node_id))
			finding_warning(
				l,
				"%s:%u: node %s (nodeid %u) is not in corosync's nodelist and is "
				"ignored; add it to corosync.conf, or remove it from this file",
				c->file, c->node[i].line, c->node[i].name, c->node[i].node_id);
	}
	if (!qd_has(l->params->nodes, f->node_id))
		finding_error(l,
			      "corosync.conf: nodelist: this node (nodeid %u) is not listed; add "
			      "it to the nodelist on all nodes",
			      f->node_id);
	if (c->cluster[0] && f->cluster[0] && strcmp(c->cluster, f->cluster) != 0)
		finding_error(l,
			      "%s: <cluster>: attribute name: %s differs from totem.cluster_name "
			      "in corosync.conf, which is %s; use the same name in both files",
			      c->file, c->cluster, f->cluster);
}

void resolve_totem(struct resolver *l)
{
	const struct qd_config *c = l->config;
	const struct qd_cs_config *f = l->cs_config;
	struct qd_params *p = l->params;

	if (f->known)
		p->token_ms = f->token_ms;
	else
		p->token_ms =
			l->settings.token_ms != QD_UNSET ? l->settings.token_ms : CMAN_TOKEN_MS;
	if (f->known)
		p->consensus_ms = f->consensus_ms;
	else
		p->consensus_ms = l->settings.consensus_ms != QD_UNSET
					  ? l->settings.consensus_ms
					  : qd_cman_consensus_ms(p->token_ms, p->node_count);
	if (l->proposal && l->proposal->token_ms != p->token_ms)
		return; /* the proposal replaces both timeouts */
	if (p->node_count > 2 && p->consensus_ms < p->token_ms)
		finding_warning(
			l,
			"totem.consensus: %u is too short for %u nodes, so live nodes may be dropped "
			"when another node fails; remove it from corosync.conf, or set it to at least %u",
			p->consensus_ms, p->node_count, qd_default_consensus_ms(p->token_ms));
	if (f->known && l->settings.token_ms != QD_UNSET && l->settings.token_ms != f->token_ms)
		finding_warning(l,
				"%s: <totem>: attribute token: %u is ignored, because corosync "
				"runs with %u (including token_coefficient, if there are more than "
				"two nodes); make the two files agree",
				c->file, l->settings.token_ms, f->token_ms);
}

/* ---- Votes ---- */

/* Return the default number of votes for the quorum device: one less than the number of nodes, but
 * at least 1. It is an error to rely on this default unless every node has exactly one vote. */
static uint32_t default_votes(struct resolver *l)
{
	const struct qd_params *p = l->params;

	for_each_node (id, p->nodes) {
		if (p->node_votes[id - 1] == 1)
			continue;
		finding_error(l, "node %u's vote count is %u", id, p->node_votes[id - 1]);
		finding_error(l, "Set all node vote counts to 1 or specify qdiskd's votes");
		finding_error(l, "Unable to determine qdiskd votes automatically");
		break;
	}
	return p->node_count > 1 ? p->node_count - 1 : 1;
}

/* Set and validate the expected votes. `expected` is the sum of the nodes' and the device's
 * votes. */
static void check_expected(struct resolver *l, uint32_t expected)
{
	const struct qd_config *c = l->config;
	const struct qd_cs_config *f = l->cs_config;

	if (expected > EXPECTED_MAX)
		finding_error(l,
			      "the expected votes of the nodes and the quorum disk add up to %u, "
			      "but corosync supports at most %u; assign fewer votes",
			      expected, EXPECTED_MAX);
	if (c->expected_votes != QD_UNSET && c->expected_votes != expected)
		finding_add(l, f->known ? QD_SEV_WARNING : QD_SEV_ERROR,
			    "%s: <cman>: attribute expected_votes: %u differs from the %u "
			    "votes of the nodes and the quorum disk; remove the attribute",
			    c->file, c->expected_votes, expected);
	l->params->expected = expected;
	if (!f->known || (f->expected_votes == QD_UNSET && f->device_votes == QD_UNSET))
		return; /* corosync computes both values itself */
	if (f->expected_votes == QD_UNSET) {
		finding_error(l,
			      "corosync.conf: quorum.device.votes: %u is set without "
			      "quorum.expected_votes, so two partitions could be quorate at "
			      "once; remove votes, so that corosync computes both values, or set "
			      "expected_votes: %u",
			      f->device_votes, expected);
		return;
	}
	l->params->expected = f->expected_votes;
	if (f->model[0] && f->device_votes == QD_UNSET) {
		finding_error(
			l,
			"corosync.conf: quorum.expected_votes is set without quorum.device.votes, "
			"so corosync disables the quorum device and will not start again; remove "
			"expected_votes");
		return;
	}
	if (f->expected_votes < expected)
		finding_warning(l,
				"corosync.conf: quorum.expected_votes: %u is less than the %u "
				"votes of the nodes and the quorum disk, so surviving nodes may "
				"not be quorate; set it to %u",
				f->expected_votes, expected, expected);
	else if (f->expected_votes > expected)
		finding_warning(l,
				"corosync.conf: quorum.expected_votes: %u is more than the %u "
				"votes of the nodes and the quorum disk, so the quorum is too "
				"high; set it to %u",
				f->expected_votes, expected, expected);
}

void resolve_votes(struct resolver *l)
{
	const struct qd_config *c = l->config;
	const struct qd_cs_config *f = l->cs_config;
	struct qd_params *p = l->params;
	const bool corosync_has_device = f->known && f->model[0];

	/* If corosync has a quorum device, its value or its default overrides the configured
	 * votes. */
	if (f->known && f->device_votes != QD_UNSET)
		p->votes = f->device_votes;
	else if (c->votes == QD_UNSET || corosync_has_device)
		p->votes = default_votes(l);
	else
		p->votes = c->votes;
	if (p->votes < 1 || c->votes < 1)
		finding_attribute_error(l, "votes", "value 0 is not allowed; use 1 to %u",
					EXPECTED_MAX);
	if (corosync_has_device && c->votes != QD_UNSET && c->votes != p->votes)
		finding_attribute_warning(
			l, "votes",
			"%u is ignored, because corosync counts %u for the quorum disk; "
			"remove the setting, or apply it to corosync too",
			c->votes, p->votes);
	check_expected(l, node_votes(p, p->nodes) + p->votes);
}

/* ---- The quorum device ---- */

/* Report an error if a votequorum option is set that cannot be combined with a quorum device. */
static void reject_conflicting_option(struct resolver *l, bool set, const char *key)
{
	if (set)
		finding_error(l,
			      "corosync.conf: quorum.%s: 1 cannot be combined with a quorum "
			      "device; remove it",
			      key);
}

void resolve_device(struct resolver *l)
{
	const struct qd_cs_config *f = l->cs_config;
	struct qd_params *p = l->params;

	p->device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&p->timings);
	p->sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&p->timings);
	if (l->config->two_node == 1)
		finding_warning(l,
				"%s: <cman>: attribute two_node: ignored, because it cannot be "
				"combined with a quorum disk; remove it",
				l->config->file);
	if (!f->known)
		return;
	if (strcmp(f->provider, "corosync_votequorum") != 0)
		finding_error(l,
			      "corosync.conf: quorum.provider: '%s' does not support a quorum "
			      "device; set it to corosync_votequorum",
			      f->provider);
	if (f->model[0] == '\0')
		finding_error(l, "corosync.conf: quorum.device is missing, so corosync would not "
				 "count the quorum disk; add the section that 'qdiskd -t' prints");
	else if (strcmp(f->model, "qdisk") != 0)
		finding_error(l,
			      "corosync.conf: quorum.device.model: '%s' selects a different "
			      "quorum device, and corosync supports only one; remove that "
			      "device, then set the model to qdisk",
			      f->model);
	if (strcmp(f->model, "qdisk") == 0) {
		p->device_timeout_ms = f->device_timeout_ms;
		p->sync_timeout_ms = f->device_sync_timeout_ms;
	}
	reject_conflicting_option(l, f->two_node, "two_node");
	reject_conflicting_option(l, f->last_man_standing, "last_man_standing");
	reject_conflicting_option(l, f->auto_tie_breaker, "auto_tie_breaker");
	reject_conflicting_option(l, f->allow_downscale, "allow_downscale");
	/* With wait_for_all, a node that lacks the disk's vote never sees all expected votes. */
	reject_conflicting_option(l, f->wait_for_all, "wait_for_all");
}

size_t qd_corosync_lines(const struct qd_params *p, char *text, size_t size)
{
	uint32_t expected = node_votes(p, p->nodes) + p->votes;
	int n = snprintf(text, size,
			 "quorum {\n"
			 "\tprovider: corosync_votequorum\n"
			 "\texpected_votes: %u\n"
			 "\tdevice {\n"
			 "\t\tmodel: qdisk\n"
			 "\t\tvotes: %u\n"
			 "\t\ttimeout: %llu\n"
			 "\t\tsync_timeout: %llu\n"
			 "\t}\n"
			 "}\n",
			 expected, p->votes,
			 (unsigned long long)qd_withdraw_timeout_ms(&p->timings),
			 (unsigned long long)qd_min_sync_timeout_ms(&p->timings));

	return n < 0 ? 0 : (size_t)n;
}
