/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The table of cluster.conf attributes, with the allowed values and the destination of each. It
 * drives the parser, the validation of the reader's reply (validate.c) and the schema (schema.c).
 */

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "internal.h"

#define AT(type, field)	 offsetof(struct type, field), sizeof(((struct type *)NULL)->field)
#define CONFIG(field)	 AT(qd_config, field)
#define NODE(field)	 AT(qd_config_node, field)
#define HEURISTIC(field) AT(qd_heuristic, field)
#define LOG(field)	 AT(qd_log_config, field)
#define LINK(field)	 AT(clusterconf_link, field)
#define DEVICE(field)	 AT(qd_fence_device, field)

/* Shorthands for the members of a rule that follow the element and attribute names. */
#define NUMBER(at, min, max)  AS_NUMBER, at, min, max, NULL, NULL
#define MS(at, min, max)      AS_MS, at, min, max, NULL, NULL
#define FLAG(at)	      AS_FLAG, at, 0, 1, NULL, NULL
#define TEXT(at)	      AS_TEXT, at, 0, 0, NULL, NULL
#define PATH(at)	      AS_PATH, at, 0, 0, NULL, NULL
#define WORD(at, last, words) AS_WORD, at, 0, last, words, NULL
#define KNOWN		      AS_KNOWN, 0, 0, 0, 0, NULL, NULL
#define UNUSED(instead)	      AS_UNUSED, 0, 0, 0, 0, instead, NULL
#define GONE(instead)	      AS_OBSOLETE, 0, 0, 0, 0, instead, NULL

#define TRANSPORTS "udp, udpb, udpu, rdma, iba, knet"
#define FACILITIES                                                                       \
	"auth, authpriv, cron, daemon, ftp, kern, lpr, mail, news, syslog, user, uucp, " \
	"local0, local1, local2, local3, local4, local5, local6, local7"
#define PRIORITIES	 "emerg, alert, crit, err, error, warning, notice, info, debug"
#define TRIMMED_LEN	 64u /* bytes; more than any number, keyword or UUID needs */
#define PORT_MAX	 65535u
#define TOTEM_NUMBER_MAX 1000000u /* ms, messages or bytes; corosync checks the exact limits */
#define EACH_NODE	 "knet and udpu use unicast only"
#define NO_CMAN		 "only CMAN itself used it"
#define KNET_WATCHES	 "knet monitors its links itself"
#define NO_USE		 ": only CMAN's fenced used it"
#define PRIORITY	 ": qdiskd always requests the highest real-time priority"

static const struct clusterconf_rule rules[] = {
	{ "cluster", "name", AS_TEXT, CONFIG(cluster), 0, 0, NULL, "the cluster's name" },
	{ "cluster", "alias", KNOWN },
	{ "cluster", "config_version", AS_NUMBER, CONFIG(config_version), 0, UINT32_MAX - 1, NULL,
	  "a number that you increase with every change" },

	{ "cman", "expected_votes", NUMBER(CONFIG(expected_votes), 1, QD_VOTES_MAX) },
	{ "cman", "two_node", FLAG(CONFIG(two_node)) },
	{ "cman", "quorum_dev_poll", NUMBER(CONFIG(quorum_dev_poll_ms), 0, QD_MS_MAX) },
	{ "cman", "cluster_id", NUMBER(CONFIG(cluster_id), 0, QD_CLUSTER_ID_MAX) },
	{ "cman", "hash_cluster_id", FLAG(CONFIG(hash_cluster_id)) },
	{ "cman", "shutdown_timeout", NUMBER(CONFIG(shutdown_timeout_ms), 0, QD_MS_MAX) },
	{ "cman", "port", NUMBER(CONFIG(totem.port[0]), 1, PORT_MAX - QD_LINKS_MAX) },
	{ "cman", "keyfile", PATH(CONFIG(totem.keyfile)) },
	{ "cman", "transport", WORD(CONFIG(totem.transport), QD_TRANSPORT_KNET, TRANSPORTS) },
	{ "cman", "broadcast", GONE(EACH_NODE) },
	{ "cman", "ccsd_poll", GONE(NO_CMAN) },
	{ "cman", "startup_config_timeout", GONE(NO_CMAN) },
	{ "cman", "max_queued", GONE(NO_CMAN) },
	{ "cman", "disallowed", GONE("partitions always merge when they reconnect") },
	{ "cman", "upgrading", GONE(NO_CMAN) },
	{ "cman", "debug_mask", GONE("use <logging_daemon name=\"corosync\" subsys=...> instead") },
	{ "cman", "disable_openais", GONE("the OpenAIS services no longer exist") },
	{ "cman", "nodename", GONE("corosync identifies the local node from the nodelist") },

	{ "totem", "token", NUMBER(CONFIG(token_ms), 30, QD_MS_MAX) },
	{ "totem", "secauth", FLAG(CONFIG(totem.secauth)) },
	{ "totem", "keyfile", PATH(CONFIG(totem.keyfile)) },
	{ "totem", "transport", WORD(CONFIG(totem.transport), QD_TRANSPORT_KNET, TRANSPORTS) },
#define TOTEM_NUMBER(name) { "totem", #name, NUMBER(CONFIG(totem.name), 0, TOTEM_NUMBER_MAX) },
	QD_TOTEM_NUMBERS(TOTEM_NUMBER)
#undef TOTEM_NUMBER
		{ "totem", "rrp_mode", GONE("knet uses one link at a time (link_mode passive)") },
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
	{ "totem", "version", GONE("it is always 2") },

	{ "interface", "ringnumber", NUMBER(LINK(number), 0, QD_LINKS_MAX - 1) },
	{ "interface", "mcastport", NUMBER(LINK(port), 1, PORT_MAX) },
	{ "interface", "bindnetaddr", GONE("the addresses come from <clusternode> and <altname>") },
	{ "interface", "mcastaddr", GONE(EACH_NODE) },
	{ "interface", "broadcast", GONE(EACH_NODE) },
	{ "interface", "ttl", GONE("it applied only to multicast") },

	{ "clusternode", "name", AS_TEXT, NODE(name), 0, 0, NULL, "the node's name" },
	{ "clusternode", "nodeid", AS_NUMBER, NODE(node_id), 1, QD_NODE_ID_MAX, NULL,
	  "a whole number from 1 to 4096" },
	{ "clusternode", "votes", NUMBER(NODE(votes), 0, QD_VOTES_MAX) },
	{ "clusternode", "weight", KNOWN },
	{ "clusternode", "address", AS_POOL_NAME, NODE(address), 0, 0, NULL, NULL },
	{ "altname", "name", AS_POOL_NAME, LINK(address), 0, 0, NULL,
	  "a name or an address of the node" },
	{ "altname", "port", NUMBER(LINK(port), 1, PORT_MAX) },
	{ "altname", "mcast", GONE(EACH_NODE) },
	{ "method", "name", AS_POOL_NAME, AT(qd_fence_method, name), 0, 0, NULL,
	  "a name that identifies the method in the log" },
	{ "device", "name", AS_KNOWN, 0, 0, 0, 0, NULL, "the name of a <fencedevice>" },
	{ "fencedevice", "name", AS_POOL_NAME, DEVICE(name), 0, 0, NULL,
	  "a name that <device name=> uses" },
	{ "fencedevice", "agent", AS_POOL_NAME, DEVICE(agent), 0, 0, NULL,
	  "a fence agent, such as fence_ipmilan" },

	{ "fence_daemon", "post_join_delay", AS_DELAY, CONFIG(post_join_delay_s), 0, QD_DELAY_S_MAX,
	  NULL, NULL },
	{ "fence_daemon", "post_fail_delay", AS_DELAY, CONFIG(post_fail_delay_s), 0, QD_DELAY_S_MAX,
	  NULL, NULL },
	{ "fence_daemon", "override_time", UNUSED(NO_USE) },
	{ "fence_daemon", "override_path", UNUSED(NO_USE) },
	{ "fence_daemon", "clean_start", UNUSED(NO_USE) },
	{ "fence_daemon", "skip_undefined", UNUSED(NO_USE) },

	{ "logging", "to_syslog", FLAG(LOG(to_syslog)) },
	{ "logging", "to_logfile", FLAG(LOG(to_logfile)) },
	{ "logging", "syslog_facility", WORD(LOG(facility), 0, FACILITIES) },
	{ "logging", "syslog_priority", WORD(LOG(priority), 0, PRIORITIES) },
	{ "logging", "logfile_priority", WORD(LOG(logfile_priority), 0, PRIORITIES) },
	{ "logging", "logfile", PATH(LOG(logfile)) },
	{ "logging", "debug", FLAG(LOG(debug)) },

	{ "logging_daemon", "name", KNOWN },
	{ "logging_daemon", "subsys", TEXT(AT(qd_subsys_config, name)) },

	{ "quorumd", "interval", MS(CONFIG(interval_ms), QD_INTERVAL_MS_MIN, QD_INTERVAL_MS_MAX) },
	{ "quorumd", "tko", NUMBER(CONFIG(tko), QD_TKO_MIN, QD_CYCLES_MAX) },
	{ "quorumd", "tko_up", NUMBER(CONFIG(tko_up), 1, QD_CYCLES_MAX) },
	{ "quorumd", "upgrade_wait", NUMBER(CONFIG(upgrade_wait), 1, QD_CYCLES_MAX) },
	{ "quorumd", "master_wait",
	  NUMBER(CONFIG(master_wait), QD_MASTER_WAIT_MIN, QD_CYCLES_MAX) },
	{ "quorumd", "path_timeout", AS_MS, CONFIG(path_timeout_ms), 0, QD_PATH_TIMEOUT_MS_MAX,
	  "never", NULL },
	{ "quorumd", "votes", NUMBER(CONFIG(votes), 1, QD_VOTES_MAX) },
	{ "quorumd", "device", PATH(CONFIG(device)) },
	{ "quorumd", "label", TEXT(CONFIG(label)) },
	{ "quorumd", "uuid", AS_UUID, CONFIG(uuid), 0, 0, NULL, NULL },
	{ "quorumd", "cman_label", TEXT(CONFIG(cman_label)) },
	{ "quorumd", "min_score", NUMBER(CONFIG(min_score), 0, QD_SCORE_MAX) },
	{ "quorumd", "reboot", FLAG(CONFIG(reboot)) },
	{ "quorumd", "allow_kill", FLAG(CONFIG(allow_kill)) },
	{ "quorumd", "outage_mode", FLAG(CONFIG(outage_mode)) },
	{ "quorumd", "fence_delay", AS_MS, CONFIG(fence_delay_ms), 1000, QD_MS_MAX, NULL, NULL },
	{ "quorumd", "startup_fence_delay", AS_MS, CONFIG(startup_fence_delay_ms), 0, QD_MS_MAX,
	  "never", NULL },
	{ "quorumd", "wait_for_last", FLAG(CONFIG(wait_for_last)) },
	{ "quorumd", "master_wins", FLAG(CONFIG(master_wins)) },
	{ "quorumd", "io_timeout", AS_FLAG, CONFIG(self_fence_on_timeout), 0, 1,
	  " on the vote, which is always withdrawn at withdraw_timeout; if "
	  "enabled, the node may self-fence when it can reach neither the "
	  "quorum disk nor its peers; see qdisk(5)",
	  NULL },
	{ "quorumd", "paranoid", AS_FLAG, CONFIG(paranoid), 0, 1,
	  " of its own: it is a synonym for io_timeout", NULL },
	{ "quorumd", "max_error_cycles",
	  UNUSED(": after I/O errors, qdiskd withdraws the vote at withdraw_timeout "
		 "and keeps retrying") },
	{ "quorumd", "stop_cman",
	  UNUSED(": a node that cannot find the quorum disk stays in the cluster "
		 "without the disk's vote") },
	{ "quorumd", "scheduler", UNUSED(PRIORITY) },
	{ "quorumd", "priority", UNUSED(PRIORITY) },
	{ "quorumd", "status_file", AS_PATH, CONFIG(status_file), 0, 0, "-", NULL },
	{ "quorumd", "fence", WORD(CONFIG(fence), QD_FENCE_OFF, "auto, pacemaker, agents, none") },
	{ "quorumd", "watchdog", PATH(CONFIG(watchdog)) },
	{ "quorumd", "use_uptime", UNUSED(": qdiskd never uses the wall clock for timeouts") },
	{ "quorumd", "log_level",
	  UNUSED(": use syslog_priority and logfile_priority in the logging section "
		 "instead") },
	{ "quorumd", "log_facility",
	  UNUSED(": use syslog_facility in the logging section instead") },

	{ "heuristic", "program", AS_TEXT, HEURISTIC(program), 0, 0, NULL,
	  "a command for /bin/sh -c" },
	{ "heuristic", "score", NUMBER(HEURISTIC(score), 1, QD_SCORE_MAX) },
	{ "heuristic", "interval",
	  MS(HEURISTIC(interval_ms), QD_INTERVAL_MS_MIN, QD_HEURISTIC_MS_MAX) },
	{ "heuristic", "tko", NUMBER(HEURISTIC(tko), 1, QD_CYCLES_MAX) },
	{ "heuristic", "timeout",
	  MS(HEURISTIC(timeout_ms), QD_INTERVAL_MS_MIN, QD_HEURISTIC_MS_MAX) },
};

const struct clusterconf_rule *clusterconf_rule(const char *element,
						const struct clusterconf_rule *last)
{
	for (last = last ? last + 1 : rules; last < rules + sizeof(rules) / sizeof(rules[0]);
	     last++) {
		if (strcmp(last->element, element) == 0)
			return last;
	}
	return NULL;
}

bool clusterconf_rule_is_cman_only(const struct clusterconf_rule *r)
{
	return r->kind == AS_UNUSED || strcmp(r->name, "paranoid") == 0;
}

/* Return true if the value is stored as a uint32_t, with QD_UNSET for an absent attribute. */
static bool is_number(const struct clusterconf_rule *r)
{
	return r->kind == AS_NUMBER || r->kind == AS_DELAY || r->kind == AS_MS ||
	       r->kind == AS_FLAG || (r->kind == AS_WORD && r->size == sizeof(uint32_t));
}

void clusterconf_unset(const char *element, void *ret)
{
	static const uint32_t unset = QD_UNSET;

	for_each_rule (r, element) {
		if (is_number(r))
			memcpy((char *)ret + r->offset, &unset, sizeof(unset));
	}
}

/* ---- Conversion of values ---- */

/* Parse an unsigned integer of at most 10 digits. Returns false for any other text. */
static bool parse_whole(const char *text, uint64_t *ret_value)
{
	size_t digits = strspn(text, "0123456789");

	*ret_value = strtoull(text, NULL, 10);
	return digits > 0 && digits <= 10 && !text[digits];
}

/*
 * Convert "1", "0.25", ".5", "2s" or "200ms" to milliseconds. Returns false for any other format,
 * and for a fraction of a millisecond.
 */
static bool parse_ms(const char *text, uint64_t *ret_ms)
{
	size_t size = strspn(text, "0123456789.");
	char *unit;
	double ms = 1000 * strtod(text, &unit);

	if (size == 0 || size > 16 || unit != text + size || unit[-1] == '.')
		return false;
	if (strcmp(unit, "ms") == 0 && !memchr(text, '.', size))
		ms /= 1000;
	else if (*unit && strcmp(unit, "s") != 0)
		return false;
	*ret_ms = (uint64_t)(ms + 0.5);
	return ms - (double)*ret_ms < 1e-6 && (double)*ret_ms - ms < 1e-6;
}

/*
 * Look up `text` in a comma-separated list, ignoring case. Returns its index, or -1. On a match,
 * *ret_word points to the entry in the list.
 */
static int find_word(const char *words, const char *text, const char **ret_word)
{
	size_t length = strlen(text);

	for (int i = 0; *words; i++) {
		size_t size = strcspn(words, ",");

		if (size == length && strncasecmp(words, text, size) == 0) {
			*ret_word = words;
			return i;
		}
		words += size + strspn(words + size, ", ");
	}
	return -1;
}

/* Parse a value that is stored as a number. Returns false if the syntax is wrong for the rule. */
static bool parse_number(const struct clusterconf_rule *r, const char *text, uint64_t *ret_value)
{
	const char *word;
	int n;

	if (r->kind == AS_MS)
		return parse_ms(text, ret_value);
	if (r->kind == AS_NUMBER || r->kind == AS_DELAY)
		return parse_whole(text, ret_value);
	n = find_word(r->kind == AS_FLAG ? CLUSTERCONF_FLAG_WORDS : r->words, text, &word);
	*ret_value = r->kind == AS_FLAG ? (uint64_t)n & 1 : (uint64_t)n;
	return n >= 0;
}

static bool is_uuid(const char *text)
{
	for (const char *form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"; *form; form++, text++) {
		if (*form == '-' ? *text != '-' : !isxdigit((unsigned char)*text))
			return false;
	}
	return *text == '\0';
}

/* Validate a value and store it at `ret`. Returns false if it is not allowed. */
static bool convert(const struct clusterconf_rule *r, const char *text, char *ret)
{
	uint64_t value;
	uint32_t number;
	size_t length = strlen(text);

	if (is_number(r)) {
		if (r->kind == AS_MS && r->words && strcmp(text, r->words) == 0)
			number = QD_NEVER;
		else if (parse_number(r, text, &value) && value >= r->min && value <= r->max)
			number = (uint32_t)value;
		else
			return false;
		memcpy(ret, &number, sizeof(number));
		return true;
	}
	if (r->kind == AS_WORD && find_word(r->words, text, &text) < 0)
		return false;
	if (r->kind == AS_PATH && text[0] != '/' && (!r->words || strcmp(text, r->words) != 0))
		return false;
	if (length < 1 || length >= r->size || (r->kind == AS_UUID && !is_uuid(text)))
		return false;
	memcpy(ret, text, length);
	ret[length] = '\0';
	return true;
}

/* Describe the allowed values, for an error message. */
static const char *allowed(const struct clusterconf_rule *r, const char *text, char ret[128])
{
	if (r->kind == AS_FLAG)
		return "0, no, off, false, 1, yes, on, true";
	if (r->kind == AS_WORD)
		return r->words;
	if (r->kind == AS_UUID)
		return "the UUID that 'mkqdisk -L -d' prints (8-4-4-4-12 hexadecimal digits)";
	if (r->kind == AS_PATH && text[0] != '/')
		return r->words ? "an absolute path, or \"-\" for stdout" : "an absolute path";
	if (r->kind == AS_MS)
		(void)snprintf(ret, 128,
			       "%u.%02u to %u seconds, written like \"2s\", \"0.2s\" or \"200ms\"",
			       r->min / 1000, r->min % 1000 / 10, r->max / 1000);
	else if (is_number(r))
		(void)snprintf(ret, 128, "a whole number from %u to %u", r->min, r->max);
	else
		(void)snprintf(ret, 128, "1 to %u bytes of text",
			       (r->kind == AS_POOL_NAME ? QD_NODE_NAME_LEN : (unsigned)r->size) -
				       1);
	return ret;
}

/* ---- One element ---- */

/*
 * Return true, with a notice, if the value is a negative delay. CMAN ignored those too: -1 meant
 * "forever" only on the command line.
 */
static bool is_ignored_delay(struct clusterconf *cc, const struct clusterconf_element *e,
			     const struct clusterconf_rule *r, const char *text, const void *at)
{
	uint32_t value;

	if (r->kind != AS_DELAY || text[0] != '-' || !text[1] ||
	    strspn(text + 1, "0123456789") != strlen(text + 1))
		return false;
	memcpy(&value, at, sizeof(value));
	clusterconf_notice(
		cc, e->line,
		"<%s> %s=\"%.32s\" is negative and is ignored; the default of %u applies", e->name,
		r->name, text, value);
	return true;
}

static bool reject_missing(struct clusterconf *cc, const struct clusterconf_element *e,
			   const struct clusterconf_rule *r)
{
	char place[CLUSTERCONF_PLACE_LEN];

	return e->key_before ? clusterconf_reject(cc, 0, "%s missing; expected: %s",
						  clusterconf_place_of(e, r->name, place), r->need)
			     : clusterconf_reject(cc, e->line,
						  "<%s> needs an attribute %s=; expected: %s",
						  e->name, r->name, r->need);
}

/*
 * Return true if `text` is a time in corosync.conf that lacks its unit. A bare number would be
 * ambiguous there: CMAN's times are in seconds, but corosync's are in milliseconds. Zero is the same
 * in both units.
 */
static bool lacks_unit(const struct clusterconf_element *e, const struct clusterconf_rule *r,
		       const char *text)
{
	uint64_t ms;

	if (r->kind != AS_MS || !e->key_before)
		return false;
	return parse_ms(text, &ms) && ms != 0 && !strchr(text, 's');
}

/* Reject a time without a unit, and propose the units. Milliseconds cannot have a fraction. */
static bool reject_without_unit(struct clusterconf *cc, const struct clusterconf_element *e,
				const struct clusterconf_rule *r, const char *text)
{
	char place[CLUSTERCONF_PLACE_LEN], text_allowed[128], or_ms[32] = "";

	if (!strchr(text, '.'))
		(void)snprintf(or_ms, sizeof(or_ms), " or %.16sms", text);
	return clusterconf_reject(cc, e->line, "%s\"%s\" needs a unit: write %ss%s; expected: %s",
				  clusterconf_place_of(e, r->name, place), text, text, or_ms,
				  allowed(r, text, text_allowed));
}

/*
 * Return a number, a keyword or a UUID without the spaces around it. Any other value is returned as
 * it is, because a space can be part of it, and so is one that is too long to be valid.
 */
static const char *trimmed(const struct clusterconf_rule *r, const char *text,
			   char buffer[TRIMMED_LEN])
{
	size_t length;

	if (!is_number(r) && r->kind != AS_WORD && r->kind != AS_UUID)
		return text;
	text += strspn(text, " ");
	for (length = strlen(text); length && text[length - 1] == ' ';)
		length--;
	if (length >= TRIMMED_LEN)
		return text;
	(void)snprintf(buffer, TRIMMED_LEN, "%.*s", (int)length, text);
	return buffer;
}

static bool read_attribute(struct clusterconf *cc, const struct clusterconf_element *e,
			   const struct clusterconf_rule *r, void *ret)
{
	const char *text = clusterconf_get(e, r->name);
	char place[CLUSTERCONF_PLACE_LEN], text_allowed[128], buffer[TRIMMED_LEN];

	if (!text)
		return !r->need || reject_missing(cc, e, r);
	text = trimmed(r, text, buffer);
	if (r->kind == AS_KNOWN || is_ignored_delay(cc, e, r, text, ret))
		return true;
	if (lacks_unit(e, r, text))
		return reject_without_unit(cc, e, r, text);
	if (r->kind == AS_OBSOLETE) {
		clusterconf_remark(cc, e->line,
				   "<%s> %s=\"%.64s\" has no equivalent in corosync 3: %s", e->name,
				   r->name, text, r->words);
		return true;
	}
	if (r->kind == AS_POOL_NAME && text[0] && strlen(text) < QD_NODE_NAME_LEN)
		return clusterconf_store_text(cc, e, text, ret);
	if (r->kind != AS_UNUSED && (r->kind == AS_POOL_NAME || !convert(r, text, ret)))
		return clusterconf_reject(cc, e->line, "%s\"%.100s\" is invalid; expected: %s",
					  clusterconf_place_of(e, r->name, place), text,
					  allowed(r, text, text_allowed));
	if (r->kind == AS_UNUSED || (r->kind == AS_FLAG && r->words))
		clusterconf_notice(cc, e->line, "%s\"%.64s\" has no effect%s",
				   clusterconf_place_of(e, r->name, place), text, r->words);
	return true;
}

bool clusterconf_read_attributes(struct clusterconf *cc, const struct clusterconf_element *e,
				 const char *as, void *ret)
{
	bool good = true;

	for_each_rule (r, as)
		good = read_attribute(cc, e, r, (char *)ret + r->offset) && good;
	return good;
}

/* ---- Validation of the values that the reader has sent ---- */

static bool stored_value_valid(const struct clusterconf_rule *r, const char *at)
{
	uint32_t value;

	if (is_number(r)) {
		memcpy(&value, at, sizeof(value));
		if (value == QD_UNSET || (value >= r->min && value <= r->max))
			return true;

		/* Some times may also be "never", which is outside their range. */
		return r->kind == AS_MS && r->words && value == QD_NEVER;
	}
	if (r->kind != AS_TEXT && r->kind != AS_UUID && r->kind != AS_PATH && r->kind != AS_WORD)
		return true;
	if (!qd_text_is_line(at, r->size))
		return false;
	if (r->kind != AS_PATH)
		return true;

	/* A path is empty, absolute, or the one keyword that the rule allows instead. */
	if (at[0] == '\0' || at[0] == '/')
		return true;
	return r->words && strcmp(at, r->words) == 0;
}

const char *clusterconf_wrong(const char *element, const void *values)
{
	for_each_rule (r, element) {
		if (!stored_value_valid(r, (const char *)values + r->offset))
			return r->name;
	}
	return NULL;
}

bool clusterconf_is_disk_setting(const char *name)
{
	for_each_rule (r, "quorumd") {
		if (strcmp(r->name, name) == 0)
			return !clusterconf_rule_is_cman_only(r);
	}
	return false;
}
