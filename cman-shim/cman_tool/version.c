/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool version: prints the version or, with -r, reloads the configuration. */
#include "conf.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/config.h"
#include "io/config/corosync_syntax.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"

/* ---- The check ---- */

#define PORT_KEY "totem.interface.mcastport"

/*
 * Copy the value of a key in the text of a corosync.conf, or "" if it has none. The last value
 * counts, but each link has a port, and that of the first link is wanted.
 */
static void value_of(const char *text, const char *key, char ret_value[QD_PATH_LEN])
{
	struct corosync_parser parser = { 0 };
	char line[2 * QD_PATH_LEN];

	ret_value[0] = '\0';
	for (size_t length; *text; text += length + (text[length] == '\n')) {
		length = strcspn(text, "\n");
		(void)snprintf(line, sizeof(line), "%.*s", (int)length, text);
		if (corosync_parse_line(&parser, line))
			return; /* corosync cannot have loaded the rest */
		if (parser.kind != COROSYNC_LINE_VALUE || strcmp(parser.key, key) != 0)
			continue;
		(void)snprintf(ret_value, QD_PATH_LEN, "%s", parser.value);
		if (strcmp(key, PORT_KEY) == 0)
			return;
	}
}

/*
 * Corosync ignores a change of these keys until it is restarted. The exceptions are the last two,
 * whose change would separate this node from those that still have the previous file.
 */
static bool corosync_can_reload(const struct cman_tool_conf *conf)
{
	static const char *const keys[] = {
		"totem.cluster_name", "totem.transport",     PORT_KEY,
		"totem.netmtu",	      "totem.crypto_cipher", "totem.keyfile"
	};
	char before[QD_PATH_LEN], after[QD_PATH_LEN];

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
		value_of(conf->previous, keys[i], before);
		value_of(conf->corosync.text, keys[i], after);
		if (strcmp(before, after) != 0)
			return cman_tool_refuse(
				"Not reloading, a running cluster cannot change %s; let all nodes leave, and then join again",
				strrchr(keys[i], '.') + 1);
	}
	return true;
}

/* The nodes of the new configuration, compared with the current membership. */
struct tally {
	uint32_t node_votes; /* of all nodes */
	uint32_t member_votes;
	bool has_absent_node; /* a node that corosync already knows is not a member */
};

/*
 * Refuse a configuration that omits a member, because corosync would drop its links to that node,
 * and so split the cluster.
 */
static bool tally_take(cman_handle_t handle, const struct qd_config *config, struct tally *ret)
{
	static cman_node_t node[2 * QD_NODE_MAX]; /* the listed nodes, and former ones */
	struct tally tally = { 0 };
	int count;

	if (cman_get_nodes(handle, sizeof(node) / sizeof(node[0]), &count, node) < 0)
		return cman_tool_refuse_errno("cman_get_nodes failed");
	for (const cman_node_t *n = node; n < node + count; n++) {
		const struct qd_config_node *listed =
			qd_config_node_of(config, (uint32_t)n->cn_nodeid);

		if (listed && n->cn_member)
			tally.member_votes += listed->votes;
		else if (listed)
			tally.has_absent_node = true;
		else if (n->cn_member && n->cn_nodeid != 0)
			return cman_tool_refuse(
				"Not reloading, %s is a member, but its node ID %d is not in cluster.conf; let that node leave first",
				n->cn_name, n->cn_nodeid);
	}
	for (uint32_t i = 0; i < config->node_count; i++)
		tally.node_votes += config->node[i].votes;
	*ret = tally;
	return true;
}

/* Return the votes that quorum needs with the generated corosync.conf. */
static uint32_t votes_needed(const struct cman_tool_conf *conf, struct tally tally)
{
	const uint32_t expected = conf->config.expected_votes;

	if (conf->has_device)
		return (tally.node_votes + conf->params.votes) / 2 + 1;
	if (conf->config.two_node)
		return 1;
	return (expected != QD_UNSET ? expected : tally.node_votes) / 2 + 1;
}

/* An absent node keeps advertising the current quorum; see doc/protocol.txt, "Quorum mismatch". */
static bool keeps_disk_votes(cman_handle_t handle, struct tally tally)
{
	cman_extra_info_t info;

	if (!cman_tool_info(handle, &info))
		return cman_tool_refuse_errno("can't get the votes");
	if (!tally.has_absent_node ||
	    tally.node_votes - tally.member_votes < (uint32_t)info.ei_quorum)
		return true;
	return cman_tool_refuse("Not reloading, the members would lose quorum: the disk does not "
				"vote while absent nodes could be quorate with the previous "
				"configuration; start the stopped nodes first, with that "
				"configuration");
}

static bool keeps_members_and_quorum(cman_handle_t handle, const struct cman_tool_conf *conf)
{
	struct tally tally = { 0 };
	uint32_t needed, votes;

	if (!tally_take(handle, &conf->config, &tally))
		return false;
	needed = votes_needed(conf, tally);
	if (tally.member_votes >= needed || cman_is_quorate(handle) == 0)
		return true;
	votes = tally.member_votes + (conf->has_device ? conf->params.votes : 0);
	if (votes >= needed)
		return keeps_disk_votes(handle, tally);
	return cman_tool_refuse("Not reloading, the members%s would have only %u of the %u votes "
				"that quorum needs; start any stopped nodes first, or change the "
				"votes in %s",
				conf->has_device ? " and the quorum disk" : "", votes, needed,
				conf->file);
}

/* Read the new configuration. Return false, after printing the reason, if it must not be loaded. */
static bool check(cman_handle_t handle, const struct cman_tool_options *o,
		  const cman_version_t *running, struct cman_tool_conf *ret_conf)
{
	if (cman_tool_conf_foreign())
		return cman_tool_refuse(
			"Not reloading, corosync.conf was not written by cman_tool; leave and join again to have it generated, or edit it and run 'corosync-cfgtool -R' and 'qdisk-tool reload'");
	if (!cman_tool_conf_make(o, ret_conf) ||
	    (ret_conf->has_device && !cman_tool_disk_is_usable(o)))
		return cman_tool_refuse("Not reloading, configuration is not valid");
	if (o->check == CHECK_FAIL && ret_conf->config.config_version <= running->cv_config)
		return cman_tool_refuse(
			"Not reloading, config version older or equal the running config");
	if (!ret_conf->previous[0])
		return cman_tool_refuse(
			"Not reloading, the previous corosync.conf cannot be read; restore it, or leave and join again");
	return corosync_can_reload(ret_conf) && keeps_members_and_quorum(handle, ret_conf);
}

/* ---- The change ---- */

/* Make corosync on every node reload its own file. */
static bool reload_corosync(cman_handle_t handle, cman_version_t version)
{
	version.cv_config = 0;
	if (cman_set_version(handle, &version) == 0)
		return true;
	if (errno == ENOENT)
		return cman_tool_refuse(
			"can't set version: corosync has refused the reload; see its log");
	return cman_tool_refuse_errno("can't set version");
}

/*
 * Start qdiskd if a quorum disk was added, or else make it reload. If the disk was removed, there
 * is nothing to do: corosync has notified qdiskd, which then exits.
 */
static bool update_qdiskd(cman_handle_t handle, const struct cman_tool_options *o,
			  const struct cman_tool_conf *conf)
{
	if (!conf->has_device)
		return true;
	if (!cman_tool_service_runs("qdiskd"))
		return cman_tool_start_qdiskd(handle, o);
	return cman_tool_reload_qdiskd(o) == 0;
}

/* ---- The confirmation ---- */

static bool qdiskd_has_reloaded(cman_handle_t handle, const void *unused)
{
	char reply[CMAN_TOOL_ERROR_LEN];

	(void)handle, (void)unused;
	return tool_ask(STATUS_SOCKET, "reload-wait", CMAN_TOOL_CONFIRM_MS, reply, sizeof(reply)) >
		       0 &&
	       strncmp(reply, "done", strlen("done")) == 0;
}

static bool conf_is_in_effect(cman_handle_t handle, const void *arg)
{
	const struct cman_tool_conf *conf = arg;
	cman_version_t version;

	if (cman_get_version(handle, &version) < 0 ||
	    version.cv_config != conf->config.config_version)
		return false;
	return conf->has_device ? qdiskd_has_reloaded(handle, NULL)
				: !cman_tool_service_runs("qdiskd");
}

static int confirm(cman_handle_t handle, cman_tool_effect_fn in_effect, const void *arg)
{
	if (cman_tool_confirm(handle, in_effect, arg, CMAN_TOOL_CONFIRM_MS))
		return EXIT_SUCCESS;
	cman_tool_note(
		"the configuration is loaded, but not yet in effect; load it on the remaining nodes, and then run 'qdisk-tool status'");
	return CMAN_TOOL_TIMED_OUT;
}

/* ---- The operation ---- */

/* The administrator has already edited corosync.conf. */
static int reload_without_cluster_conf(cman_handle_t handle, const struct cman_tool_options *o,
				       const cman_version_t *running)
{
	if (!reload_corosync(handle, *running) || cman_tool_reload_qdiskd(o) != 0)
		return EXIT_FAILURE;
	return cman_tool_service_runs("qdiskd") ? confirm(handle, qdiskd_has_reloaded, NULL)
						: EXIT_SUCCESS;
}

static int reload(cman_handle_t handle, const struct cman_tool_options *o,
		  const cman_version_t *running)
{
	static struct cman_tool_conf conf; /* large */

	if (access(config_file(), F_OK) != 0)
		return reload_without_cluster_conf(handle, o, running);
	if (!check(handle, o, running, &conf) || !cman_tool_conf_install(o, &conf))
		return EXIT_FAILURE;
	if (reload_corosync(handle, *running) && update_qdiskd(handle, o, &conf)) {
		/* Without -S, CMAN's command distributed the file. */
		if (!o->local_only)
			cman_tool_note(
				"only this node has been changed; unless you have done so, copy %s to the other nodes, and run 'cman_tool version -r' on each",
				conf.file);
		return confirm(handle, conf_is_in_effect, &conf);
	}

	/* Only a running daemon can find some mistakes. */
	cman_tool_conf_restore(&conf);
	(void)reload_corosync(handle, *running);
	return EXIT_FAILURE;
}

int cman_tool_version(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_version_t version;

	if (cman_get_version(handle, &version) < 0)
		return cman_tool_fail_errno("can't get version");
	if (o->reload)
		return reload(handle, o, &version);
	(void)printf("%u.%u.%u config %u\n", version.cv_major, version.cv_minor, version.cv_patch,
		     version.cv_config);
	return EXIT_SUCCESS;
}
