/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Validation of a configuration that was received from qdisk-readconf. The reader enforces the
 * limits of the table of settings too, but it is not trusted. These functions have no side effects.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "config.h"
#include "internal.h"

/* An untrusted bool may contain any byte, and reading one other than 0 or 1 is undefined. */
static bool bool_good(const bool *value)
{
	unsigned char byte;

	memcpy(&byte, value, 1);
	return byte <= 1;
}

static const char *check_values(const struct qd_config *c)
{
	static const char *const elements[] = { "cluster", "cman", "totem", "fence_daemon",
						"quorumd" };
	uint32_t fence;

	memcpy(&fence, &c->fence, sizeof(fence));
	if (!bool_good(&c->corosync_conf_only) || c->file[0] != '/' ||
	    !qd_text_is_line(c->file, sizeof(c->file)))
		return "file";
	for (size_t i = 0; i < sizeof(elements) / sizeof(elements[0]); i++) {
		const char *wrong = clusterconf_wrong(elements[i], c);

		if (wrong)
			return wrong;
	}
	if (fence == QD_UNSET)
		return "fence";
	if (!c->cluster[0] && !c->corosync_conf_only) /* corosync allows an unnamed cluster */
		return "name";
	for (uint32_t i = 0; i < c->notice_count && i < QD_NOTICES_MAX; i++) {
		if (!bool_good(&c->notice[i].corosync) || !bool_good(&c->notice[i].mistake) ||
		    !qd_text_is_line(c->notice[i].text, sizeof(c->notice[i].text)))
			return "notice";
	}
	return c->notice_count > QD_NOTICES_MAX ? "notice_count" : NULL;
}

static const char *check_logging(const struct qd_config *c)
{
	const char *wrong = clusterconf_wrong("logging", &c->log);

	if (!wrong)
		wrong = clusterconf_wrong("logging", &c->totem.log);
	for (uint32_t i = 0; !wrong && i < c->totem.subsys_count && i < QD_SUBSYS_MAX; i++) {
		wrong = clusterconf_wrong("logging_daemon", &c->totem.subsys[i]);
		if (!wrong)
			wrong = clusterconf_wrong("logging", &c->totem.subsys[i].log);
	}
	return !wrong && c->totem.subsys_count > QD_SUBSYS_MAX ? "subsys_count" : wrong;
}

static const char *check_heuristics(const struct qd_config *c)
{
	uint64_t sum = 0;

	if (c->heuristic_count > QD_HEURISTICS_MAX)
		return "heuristic_count";
	for (uint32_t i = 0; i < c->heuristic_count; i++) {
		const char *wrong = clusterconf_wrong("heuristic", &c->heuristic[i]);

		if (wrong || !c->heuristic[i].program[0])
			return wrong ? wrong : "program";
		sum += c->heuristic[i].score;
	}
	return sum > QD_SCORE_MAX ? "score" : NULL;
}

/* Check the text pool. Its last used byte must be NUL, so that every string in it is terminated. */
static const char *check_pool(const struct qd_config *c)
{
	if (c->pool_used < 1 || c->pool_used > QD_POOL_BYTES || c->pool[0] != '\0' ||
	    c->pool[c->pool_used - 1] != '\0')
		return "pool";
	for (uint32_t i = 0; i < c->pool_used; i++) {
		unsigned char byte = (unsigned char)c->pool[i];

		if ((byte < ' ' && byte != '\0' && byte != '\n') || byte == 0x7f)
			return "byte in pool";
	}
	return NULL;
}

/* Return true if `text` refers to a non-empty, single-line string of at most 255 bytes. */
static bool name_good(const struct qd_config *c, qd_text text)
{
	return text < c->pool_used && c->pool[text] &&
	       strnlen(&c->pool[text], QD_NODE_NAME_LEN) < QD_NODE_NAME_LEN &&
	       !strchr(&c->pool[text], '\n');
}

static bool devices_good(const struct qd_config *c, const struct qd_fence_device *device,
			 uint32_t count)
{
	for (const struct qd_fence_device *d = device;
	     count <= QD_DEVICES_MAX && d < device + count; d++) {
		if (!name_good(c, d->name) || !name_good(c, d->agent) || d->args >= c->pool_used ||
		    strnlen(&c->pool[d->args], QD_FENCE_ARGS_MAX) == QD_FENCE_ARGS_MAX)
			return false;
	}
	return count <= QD_DEVICES_MAX;
}

static const char *check_node(const struct qd_config *c, const struct qd_config_node *n)
{
	const char *wrong = clusterconf_wrong("clusternode", n);

	if (wrong)
		return wrong;
	if (!n->name[0] || (n->address && !name_good(c, n->address)))
		return "name";
	if (n->node_id > (c->quorumd_line ? QD_NODE_MAX : QD_NODE_ID_MAX))
		return "nodeid";
	if (n->votes > QD_VOTES_MAX)
		return "votes";
	if (n->method_count > QD_METHODS_MAX || n->altname_count > QD_LINKS_MAX - 1)
		return "method_count or altname_count";
	for (uint32_t i = 0; i < n->method_count; i++) {
		if (!name_good(c, n->method[i].name) ||
		    !devices_good(c, n->method[i].device, n->method[i].device_count))
			return "method";
	}
	for (uint32_t i = 0; i < n->altname_count; i++) {
		if (!name_good(c, n->altname[i]))
			return "altname";
	}
	return devices_good(c, n->unfence, n->unfence_count) ? NULL : "unfence";
}

static const char *check_nodes(const struct qd_config *c)
{
	if (c->node_count > QD_NODE_MAX)
		return "node_count";
	for (uint32_t i = 0; i < c->node_count; i++) {
		const char *wrong = check_node(c, &c->node[i]);

		if (wrong)
			return wrong;
		for (uint32_t k = 0; k < i; k++) {
			if (c->node[k].node_id == c->node[i].node_id)
				return "nodeid";
		}
	}
	return NULL;
}

const char *config_invalid(const struct qd_config *config)
{
	static const char *(*const check[])(const struct qd_config *c) = {
		check_values, check_logging, check_heuristics, check_pool, check_nodes,
	};
	const char *wrong = NULL;

	for (size_t i = 0; i < sizeof(check) / sizeof(check[0]) && !wrong; i++)
		wrong = check[i](config);
	return wrong;
}

int config_names_device(const struct qd_config *config, char *error, size_t error_size)
{
	if (config->corosync_conf_only) {
		if (config->device[0] || config->label[0])
			return 0;
		(void)snprintf(
			error, error_size,
			"corosync.conf: quorum.device.qdisk has neither label nor device, "
			"so no quorum disk is configured; add one with 'qdisk-tool add-disk', "
			"or finish a removal by pcs with 'qdisk-tool remove-disk'");
		return -ENODEV;
	}
	if (config->quorumd_line == 0) {
		(void)snprintf(error, error_size,
			       "%s: there is no <quorumd> element, so no quorum disk is "
			       "configured; add <quorumd label=\"...\"/> inside <cluster>",
			       config->file);
		return -ENOENT;
	}
	if (!config->device[0] && !config->label[0]) {
		(void)snprintf(error, error_size,
			       "%s:%u: <quorumd> needs label= or device=; set label to the label "
			       "that mkqdisk wrote, or device to the path of the quorum disk",
			       config->file, config->quorumd_line);
		return -ENODEV;
	}
	return 0;
}
