/* SPDX-License-Identifier: BSD-3-Clause */
/* The table of settings. See setting_table.h. */
#include "setting_table.h"

#define SIZE(type, field) sizeof(((struct type *)NULL)->field)
#define AT(type, field)	  .offset = offsetof(struct type, field), .size = SIZE(type, field)
#define CONFIG(field)	  AT(qd_config, field)
#define NODE(field)	  AT(qd_config_node, field)
#define HEURISTIC(field)  AT(qd_heuristic, field)
#define LOG(field)	  AT(qd_log_config, field)
#define LINK(field)	  AT(clusterconf_link, field)
#define DEVICE(field)	  AT(qd_fence_device, field)

/* How a setting is written. */
#define NUMBER(at, low, high) .kind = AS_NUMBER, at, .min = (low), .max = (high)
#define MS(at, low, high)     .kind = AS_MS, at, .min = (low), .max = (high)
#define DELAY(at)	      .kind = AS_DELAY, at, .max = QD_DELAY_S_MAX
#define FLAG(at)	      .kind = AS_FLAG, at, .max = 1
#define TEXT(at)	      .kind = AS_TEXT, at
#define PATH(at)	      .kind = AS_PATH, at
#define POOL_NAME(at)	      .kind = AS_POOL_NAME, at
#define WORD(at, last, list)  .kind = AS_WORD, at, .max = (last), .words = (list)
#define KNOWN		      .kind = AS_KNOWN
#define UNUSED(instead)	      .kind = AS_UNUSED, .words = (instead)
#define GONE(instead)	      .kind = AS_OBSOLETE, .words = (instead)
#define PUBLIC		      .is_public = true

/* Its effective value. */
#define PARAM(field, group)                                                                      \
	.param_offset = offsetof(struct qd_params, field), .param_size = SIZE(qd_params, field), \
	.topic = TOPIC_##group
#define PARAM_MS(field, group) PARAM(field, group), .is_ms = true
#define DEFAULTS(value, cman) \
	.has_default = true, .default_value = (value), .cman_default_value = (cman)
#define AGREE(at) .must_agree = true, .position = (at)

#define TRANSPORTS "udp, udpb, udpu, rdma, iba, knet"
#define FACILITIES                                                                       \
	"auth, authpriv, cron, daemon, ftp, kern, lpr, mail, news, syslog, user, uucp, " \
	"local0, local1, local2, local3, local4, local5, local6, local7"
#define PRIORITIES	 "emerg, alert, crit, err, error, warning, notice, info, debug"
#define PORT_MAX	 65535u
#define TOTEM_NUMBER_MAX 1000000u /* ms, messages or bytes; corosync checks the exact limits */
#define EACH_NODE	 "knet and udpu use unicast only"
#define NO_CMAN		 "only CMAN itself used it"
#define KNET_WATCHES	 "knet monitors its links itself"
#define NO_USE		 ": only CMAN's fenced used it"
#define PRIORITY	 ": qdiskd always requests the highest real-time priority"

static const struct setting settings[] = {
	{ "cluster", "name", TEXT(CONFIG(cluster)), .need = "the cluster's name", PUBLIC },
	{ "cluster", "alias", KNOWN, PUBLIC },
	{ "cluster", "config_version", NUMBER(CONFIG(config_version), 0, UINT32_MAX - 1),
	  .need = "a number that you increase with every change", PUBLIC },

	{ "cman", "expected_votes", NUMBER(CONFIG(expected_votes), 1, QD_VOTES_MAX), PUBLIC,
	  PARAM(expected, NONE), AGREE(2) },
	{ "cman", "two_node", FLAG(CONFIG(two_node)), PUBLIC },
	{ "cman", "quorum_dev_poll", NUMBER(CONFIG(quorum_dev_poll_ms), 0, QD_MS_MAX), PUBLIC },
	{ "cman", "cluster_id", NUMBER(CONFIG(cluster_id), 0, QD_CLUSTER_ID_MAX), PUBLIC },
	{ "cman", "hash_cluster_id", FLAG(CONFIG(hash_cluster_id)) },
	{ "cman", "shutdown_timeout", NUMBER(CONFIG(shutdown_timeout_ms), 0, QD_MS_MAX), PUBLIC },
	{ "cman", "port", NUMBER(CONFIG(totem.port[0]), 1, PORT_MAX - QD_LINKS_MAX), PUBLIC },
	{ "cman", "keyfile", PATH(CONFIG(totem.keyfile)), PUBLIC },
	{ "cman", "transport", WORD(CONFIG(totem.transport), QD_TRANSPORT_KNET, TRANSPORTS),
	  PUBLIC },
	{ "cman", "broadcast", GONE(EACH_NODE), PUBLIC },
	{ "cman", "ccsd_poll", GONE(NO_CMAN) },
	{ "cman", "startup_config_timeout", GONE(NO_CMAN) },
	{ "cman", "max_queued", GONE(NO_CMAN) },
	{ "cman", "disallowed", GONE("partitions always merge when they reconnect") },
	{ "cman", "upgrading", GONE(NO_CMAN) },
	{ "cman", "debug_mask", GONE("use <logging_daemon name=\"corosync\" subsys=...> instead") },
	{ "cman", "disable_openais", GONE("the OpenAIS services no longer exist") },
	{ "cman", "nodename", GONE("corosync identifies the local node from the nodelist") },

	{ "totem", "token", NUMBER(CONFIG(token_ms), 30, QD_MS_MAX), PUBLIC,
	  PARAM_MS(token_ms, TOTEM), AGREE(0) },
	{ "totem", "secauth", FLAG(CONFIG(totem.secauth)), PUBLIC },
	{ "totem", "keyfile", PATH(CONFIG(totem.keyfile)), PUBLIC },
	{ "totem", "transport", WORD(CONFIG(totem.transport), QD_TRANSPORT_KNET, TRANSPORTS),
	  PUBLIC },
#define TOTEM_NUMBER(name) \
	{ "totem", #name, NUMBER(CONFIG(totem.name), 0, TOTEM_NUMBER_MAX), PUBLIC },
	QD_TOTEM_NUMBERS(TOTEM_NUMBER)
#undef TOTEM_NUMBER
		{ "totem", "rrp_mode", GONE("knet uses one link at a time (link_mode passive)"),
		  PUBLIC },
	{ "totem", "rrp_problem_count_timeout", GONE(KNET_WATCHES) },
	{ "totem", "rrp_problem_count_threshold", GONE(KNET_WATCHES) },
	{ "totem", "rrp_problem_count_mcast_threshold", GONE(KNET_WATCHES) },
	{ "totem", "rrp_token_expired_timeout", GONE(KNET_WATCHES) },
	{ "totem", "rrp_autorecovery_check_timeout", GONE(KNET_WATCHES) },
	{ "totem", "clear_node_high_bit", GONE("node IDs are always set explicitly") },
	{ "totem", "crypto_type", GONE("encryption always uses aes256 with sha256") },
	{ "totem", "crypto_accept", GONE("it applied only to upgrades from corosync 1.2") },
	{ "totem", "threads", GONE("corosync 3 does not encrypt in threads") },
	{ "totem", "vsftype", GONE("corosync 3 has one virtual synchrony filter") },
	{ "totem", "version", GONE("it is always 2"), PUBLIC },

	{ "interface", "ringnumber", NUMBER(LINK(number), 0, QD_LINKS_MAX - 1), PUBLIC },
	{ "interface", "mcastport", NUMBER(LINK(port), 1, PORT_MAX), PUBLIC },
	{ "interface", "bindnetaddr", GONE("the addresses come from <clusternode> and <altname>") },
	{ "interface", "mcastaddr", GONE(EACH_NODE) },
	{ "interface", "broadcast", GONE(EACH_NODE), PUBLIC },
	{ "interface", "ttl", GONE("it applied only to multicast"), PUBLIC },

	{ "clusternode", "name", TEXT(NODE(name)), .need = "the node's name", PUBLIC },
	{ "clusternode", "nodeid", NUMBER(NODE(node_id), 1, QD_NODE_ID_MAX),
	  .need = "a whole number from 1 to 4096", PUBLIC },
	{ "clusternode", "votes", NUMBER(NODE(votes), 0, QD_VOTES_MAX), PUBLIC },
	{ "clusternode", "weight", KNOWN },
	{ "clusternode", "address", POOL_NAME(NODE(address)) },
	{ "altname", "name", POOL_NAME(LINK(address)), .need = "a name or an address of the node",
	  PUBLIC },
	{ "altname", "port", NUMBER(LINK(port), 1, PORT_MAX), PUBLIC },
	{ "altname", "mcast", GONE(EACH_NODE) },
	{ "method", "name", POOL_NAME(AT(qd_fence_method, name)),
	  .need = "a name that identifies the method in the log", PUBLIC },
	{ "device", "name", KNOWN, .need = "the name of a <fencedevice>", PUBLIC },
	{ "fencedevice", "name", POOL_NAME(DEVICE(name)), .need = "a name that <device name=> uses",
	  PUBLIC },
	{ "fencedevice", "agent", POOL_NAME(DEVICE(agent)),
	  .need = "a fence agent, such as fence_ipmilan" },

	{ "fence_daemon", "post_join_delay", DELAY(CONFIG(post_join_delay_s)), PUBLIC,
	  PARAM_MS(post_join_ms, WAITING) },
	{ "fence_daemon", "post_fail_delay", DELAY(CONFIG(post_fail_delay_s)), PUBLIC,
	  PARAM_MS(post_fail_ms, WAITING), AGREE(21) },
	{ "fence_daemon", "override_time", UNUSED(NO_USE) },
	{ "fence_daemon", "override_path", UNUSED(NO_USE) },
	{ "fence_daemon", "clean_start", UNUSED(NO_USE), PUBLIC },
	{ "fence_daemon", "skip_undefined", UNUSED(NO_USE) },

	{ "logging", "to_syslog", FLAG(LOG(to_syslog)), PUBLIC },
	{ "logging", "to_logfile", FLAG(LOG(to_logfile)), PUBLIC },
	{ "logging", "syslog_facility", WORD(LOG(facility), 0, FACILITIES), PUBLIC },
	{ "logging", "syslog_priority", WORD(LOG(priority), 0, PRIORITIES), PUBLIC },
	{ "logging", "logfile_priority", WORD(LOG(logfile_priority), 0, PRIORITIES), PUBLIC },
	{ "logging", "logfile", PATH(LOG(logfile)), PUBLIC },
	{ "logging", "debug", FLAG(LOG(debug)), PUBLIC },

	{ "logging_daemon", "name", KNOWN, PUBLIC },
	{ "logging_daemon", "subsys", TEXT(AT(qd_subsys_config, name)), PUBLIC },

	{ "quorumd", "interval", MS(CONFIG(interval_ms), QD_INTERVAL_MS_MIN, QD_INTERVAL_MS_MAX),
	  PUBLIC, PARAM_MS(timings.interval_ms, TIMINGS), AGREE(3) },
	{ "quorumd", "tko", NUMBER(CONFIG(tko), QD_TKO_MIN, QD_CYCLES_MAX), PUBLIC,
	  PARAM(timings.tko, TIMINGS), AGREE(4) },
	{ "quorumd", "tko_up", NUMBER(CONFIG(tko_up), 1, QD_CYCLES_MAX), PUBLIC,
	  PARAM(timings.tko_up, TIMINGS), AGREE(5) },
	{ "quorumd", "upgrade_wait", NUMBER(CONFIG(upgrade_wait), 1, QD_CYCLES_MAX), PUBLIC,
	  PARAM(timings.upgrade_wait, TIMINGS), AGREE(6) },
	{ "quorumd", "master_wait", NUMBER(CONFIG(master_wait), QD_MASTER_WAIT_MIN, QD_CYCLES_MAX),
	  PUBLIC, PARAM(timings.master_wait, TIMINGS), AGREE(7) },
	{ "quorumd", "path_timeout", MS(CONFIG(path_timeout_ms), 0, QD_PATH_TIMEOUT_MS_MAX),
	  .words = "never", PUBLIC, PARAM_MS(path_timeout_ms, DISK_LOSS), AGREE(8) },
	{ "quorumd", "votes", NUMBER(CONFIG(votes), 1, QD_VOTES_MAX), PUBLIC, PARAM(votes, VOTING),
	  AGREE(1) },
	{ "", "heuristics", PARAM(heuristic_count, VOTING), AGREE(12) },
	{ "quorumd", "device", PATH(CONFIG(device)), PUBLIC },
	{ "quorumd", "label", TEXT(CONFIG(label)), PUBLIC },
	{ "quorumd", "uuid", .kind = AS_UUID, CONFIG(uuid), PUBLIC },
	{ "quorumd", "cman_label", TEXT(CONFIG(cman_label)), PUBLIC },
	{ "quorumd", "min_score", NUMBER(CONFIG(min_score), 0, QD_SCORE_MAX), PUBLIC,
	  PARAM(min_score, VOTING), DEFAULTS(0, 0), AGREE(11) },
	{ "quorumd", "master_wins", FLAG(CONFIG(master_wins)), PUBLIC, PARAM(master_wins, VOTING),
	  AGREE(13) },
	/* With cluster.conf, the defaults that reset a node or end its corosync are CMAN's.
	 * Otherwise the administrator must ask. */
	{ "quorumd", "reboot", FLAG(CONFIG(reboot)), PUBLIC, PARAM(reboot, VOTING), DEFAULTS(0, 1),
	  AGREE(14) },
	{ "quorumd", "allow_kill", FLAG(CONFIG(allow_kill)), PUBLIC, PARAM(allow_kill, VOTING),
	  DEFAULTS(0, 1), AGREE(15) },
	{ "quorumd", "outage_mode", FLAG(CONFIG(outage_mode)), PUBLIC,
	  PARAM(outage_mode, DISK_LOSS), AGREE(16) },
	{ "quorumd", "fence_delay", MS(CONFIG(fence_delay_ms), 1000, QD_MS_MAX), PUBLIC,
	  PARAM_MS(fence_delay_ms, DISK_LOSS), AGREE(20) },
	/* Servers can take minutes to boot. */
	{ "quorumd", "startup_fence_delay", MS(CONFIG(startup_fence_delay_ms), 0, QD_MS_MAX),
	  .words = "never", PUBLIC, PARAM_MS(startup_fence_delay_ms, WAITING),
	  DEFAULTS(300000, 300000), AGREE(19) },
	{ "quorumd", "wait_for_last", FLAG(CONFIG(wait_for_last)), PUBLIC,
	  PARAM(wait_for_last, WAITING), DEFAULTS(1, 0), AGREE(18) },
	{ "quorumd", "death_proofs", FLAG(CONFIG(death_proofs)), PUBLIC,
	  PARAM(death_proofs, WAITING), DEFAULTS(1, 1) },
	{ "quorumd", "io_timeout", FLAG(CONFIG(self_fence_on_timeout)),
	  .words = " on the vote, which is always withdrawn at withdraw_timeout; if "
		   "enabled, the node may self-fence when it can reach neither the "
		   "quorum disk nor its peers; see qdisk(5)",
	  PUBLIC },
	{ "quorumd", "paranoid", FLAG(CONFIG(paranoid)),
	  .words = " of its own: it is a synonym for io_timeout", PUBLIC },
	{ "quorumd", "max_error_cycles",
	  UNUSED(": after I/O errors, qdiskd withdraws the vote at withdraw_timeout "
		 "and keeps retrying"),
	  PUBLIC },
	{ "quorumd", "stop_cman",
	  UNUSED(": a node that cannot find the quorum disk stays in the cluster "
		 "without the disk's vote"),
	  PUBLIC },
	{ "quorumd", "scheduler", UNUSED(PRIORITY), PUBLIC },
	{ "quorumd", "priority", UNUSED(PRIORITY), PUBLIC },
	{ "quorumd", "status_file", PATH(CONFIG(status_file)), .words = "-", PUBLIC },
	{ "quorumd", "fence", WORD(CONFIG(fence), QD_FENCE_OFF, "auto, pacemaker, agents, none"),
	  PUBLIC },
	{ "", "fencing", PARAM(fencing, NONE), AGREE(17) },
	{ "quorumd", "watchdog", PATH(CONFIG(watchdog)), PUBLIC },
	{ "quorumd", "use_uptime", UNUSED(": qdiskd never uses the wall clock for timeouts"),
	  PUBLIC },
	{ "quorumd", "log_level",
	  UNUSED(": use syslog_priority and logfile_priority in the logging section "
		 "instead"),
	  PUBLIC },
	{ "quorumd", "log_facility", UNUSED(": use syslog_facility in the logging section instead"),
	  PUBLIC },

	{ "heuristic", "program", TEXT(HEURISTIC(program)), .need = "a command for /bin/sh -c" },
	{ "heuristic", "score", NUMBER(HEURISTIC(score), 1, QD_SCORE_MAX), PUBLIC },
	{ "heuristic", "interval",
	  MS(HEURISTIC(interval_ms), QD_INTERVAL_MS_MIN, QD_HEURISTIC_MS_MAX), PUBLIC },
	{ "heuristic", "tko", NUMBER(HEURISTIC(tko), 1, QD_CYCLES_MAX), PUBLIC },
	{ "heuristic", "timeout",
	  MS(HEURISTIC(timeout_ms), QD_INTERVAL_MS_MIN, QD_HEURISTIC_MS_MAX), PUBLIC },

	/* Corosync's values. */
	{ "", "consensus", PARAM_MS(consensus_ms, TOTEM), AGREE(22) },
	{ "", "timeout", PARAM_MS(device_timeout_ms, NONE), AGREE(9) },
	{ "", "sync_timeout", PARAM_MS(sync_timeout_ms, NONE), AGREE(10) },
};

const struct setting *setting_next(const char *element, const struct setting *last)
{
	const struct setting *const end = settings + sizeof(settings) / sizeof(settings[0]);

	for (const struct setting *r = last ? last + 1 : settings; r < end; r++) {
		if (!element || strcmp(r->element, element) == 0)
			return r;
	}
	return NULL;
}

const struct setting *setting_find(const char *element, const char *name)
{
	for_each_setting (r, element) {
		if (strcmp(r->name, name) == 0)
			return r;
	}
	return NULL;
}

bool setting_is_cman_only(const struct setting *r)
{
	return r->kind == AS_UNUSED || strcmp(r->name, "paranoid") == 0;
}

bool setting_is_disk_key(const char *name)
{
	const struct setting *r = setting_find("quorumd", name);

	return r && !setting_is_cman_only(r);
}

uint32_t setting_get(const struct setting *r, const struct qd_params *params)
{
	const void *at = (const char *)params + r->param_offset;

	if (r->param_size == sizeof(bool))
		return *(const bool *)at;
	if (r->param_size == sizeof(uint32_t))
		return *(const uint32_t *)at;
	return *(const uint64_t *)at < QD_NEVER ? (uint32_t)*(const uint64_t *)at : QD_NEVER;
}

void setting_put(const struct setting *r, uint32_t value, struct qd_params *params)
{
	void *at = (char *)params + r->param_offset;

	if (r->param_size == sizeof(bool))
		*(bool *)at = value != 0;
	else if (r->param_size == sizeof(uint32_t))
		*(uint32_t *)at = value;
	else
		*(uint64_t *)at = value == QD_NEVER ? UINT64_MAX : value;
}

void setting_defaults_apply(const struct qd_config *config, struct qd_params *params)
{
	for_each_setting (r, "quorumd") {
		uint32_t value;

		if (!r->has_default)
			continue;
		memcpy(&value, (const char *)config + r->offset, sizeof(value));
		if (value == QD_UNSET)
			value = config->corosync_conf_only ? r->default_value
							   : r->cman_default_value;
		setting_put(r, value, params);
	}
}
