/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The names whose values may remain in a report; see redact.h. The table of settings adds those that
 * it marks as public.
 *
 * A removed value cuts off every message that contains it, so the lists must include the names
 * whose values are common words, such as network="host".
 */
#include <string.h>

#include "core/params/setting_table.h"
#include "redact.h"

/* The log settings of corosync that the table of settings lacks. */
#define LOG_SETTINGS "timestamp fileline function_name blackbox to_stderr"

static const char parameters[] =
	"name agent action ip ipaddr ipport port plug nodename devices? delay lanplus "
	"ssl method (power|login|shell)_(wait|timeout) pcmk_(host|delay)_[a-z]+ "
	"pcmk_[a-z]+_(action|timeout|retries)";

static const char attributes[] =
	"id id-ref name class provider type uname version epoch admin_epoch num_updates "
	"validate-with crm_feature_set cib-last-written have-quorum dc-uuid "
	"update-(origin|client|user) interval timeout start-delay on-fail enabled role "
	"record-pending rsc rsc-(role|pattern) with-rsc(-role)? (first|then)(-action)? "
	"action kind symmetrical sequential require-all influence node node-attribute "
	"score score-attribute resource-discovery ticket loss-policy attribute "
	"operation boolean-op index devices target target-(pattern|attribute|value) "
	"image replicas replicas-per-host promoted-max (control-|internal-)?port "
	"network host-interface (source|target)-dir(-root)? object-type interface protocol "
	"addr " LOG_SETTINGS;

static const char options[] =
	"cluster-(name|infrastructure|recheck-interval|delay) dc-(version|deadtime) "
	"have-watchdog last-lrm-refresh no-quorum-policy symmetric-cluster "
	"maintenance(-mode)? "
	"(stonith|fencing)-(enabled|action|timeout|watchdog-timeout|max-attempts) "
	"(startup|concurrent)-fencing fence-reaction fencing-reaction "
	"priority(-fencing-delay)? node-health-(strategy|base|green|yellow|red) "
	"start-failure-is-fatal shutdown-lock placement-strategy stop-all-resources "
	"target-role is-managed resource-stickiness migration-threshold failure-timeout "
	"multiple-active requires provides critical allow-(migrate|unhealthy-nodes) "
	"(clone|promoted|master)(-node)?-(max|min) promotable interleave ordered notify "
	"globally-unique remote-(node|addr|port) timeout on-fail record-pending "
	"container-attribute-target "
	"qdisk-saved-(pcmk_delay_(base|max)|delay|priority-fencing-delay|two-node) "
	"qdisk-saved-(no-quorum-policy|pcmk_status_retries)";

static const char keys[] =
	"totem[.](version|config_version|cluster_name|transport|ip_version|secauth) "
	"totem[.](crypto_(model|cipher|hash)|keyfile|link_mode|netmtu|knet_[a-z_]+) "
	"totem[.](token(_[a-z_]+)?|consensus|join|send_join|merge|hold|downcheck|[a-z_]+_const) "
	"totem[.](window_size|max_messages|max_network_delay|block_unlisted_ips) "
	"totem[.]interface[.]([0-9]+[.])?"
	"((link|ring)number|(bindnet|mcast)addr|mcastport|ttl|knet_[a-z_]+) "
	"nodelist[.]node[.]([0-9]+[.])?(name|nodeid|quorum_votes|ring[0-7]_addr) "
	"quorum[.](provider|expected_votes|two_node|wait_for_all|allow_downscale) "
	"quorum[.](last_man_standing(_window)?|auto_tie_breaker(_node)?) "
	"quorum[.]device[.](model|votes|(sync_)?timeout) "
	"quorum[.]device[.]heuristics[.](mode|(sync_)?timeout|interval) "
	"logging[.](.*[.])?(subsys " LOG_SETTINGS ") "
	"system[.](sched_rr|priority|move_to_root_cgroup|qb_ipc_type|state_dir|"
	"allow_knet_handle_fallback)";

/* Return true if a public setting of the element, or of any if that is NULL, has this name. */
static bool is_public(const char *element, const char *name, size_t size)
{
	for_each_setting (r, element) {
		if (r->is_public && strlen(r->name) == size && memcmp(r->name, name, size) == 0)
			return true;
	}
	return false;
}

static bool attribute_is_public(const char *name)
{
	return is_public(NULL, name, strlen(name));
}

static bool key_is_public(const char *key)
{
	static struct pattern disk = { .source = "^quorum[.]device[.]qdisk[.][^.]+$" };
	static struct pattern heuristic = {
		.source = "^quorum[.]device[.]heuristics[.][a-z]+_[^.]+$"
	};
	static struct pattern logging = { .source = "^logging[.]" };
	const char *dot = strrchr(key, '.'), *name = dot ? dot + 1 : key;

	if (pattern_matches(&disk, key))
		return is_public("quorumd", name, strlen(name));
	if (pattern_matches(&heuristic, key))
		return is_public("heuristic", name, strcspn(name, "_"));
	return pattern_matches(&logging, key) && is_public("logging", name, strlen(name));
}

struct pattern allowed_parameters = { .is_list = true, .source = parameters };
struct pattern allowed_attributes = { .is_list = true,
				      .source = attributes,
				      .also = attribute_is_public };
struct pattern allowed_options = { .is_list = true, .source = options };
struct pattern allowed_keys = { .is_list = true, .source = keys, .also = key_is_public };
