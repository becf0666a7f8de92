/* SPDX-License-Identifier: BSD-3-Clause */
/* Generate corosync.conf from cluster.conf. The sections have a fixed order, with quorum last. */
#include "corosync_conf.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "qd_params.h"

#define CMAN_TOKEN_MS 10000u /* CMAN's default token timeout */
#define CMAN_NAME_MAX 16u    /* libcman truncates the cluster name to this many bytes */

/* The interval of knet's pings with corosync's default token timeout. */
#define KNET_PING_MS 750u

struct writer {
	const struct qd_config *config;
	const struct qd_params *params;
	struct corosync_conf *out;
	char *error;
	size_t error_size;
	bool refused, full; /* a value is invalid; the output buffer has overflowed */
};

/* ---- Output and error reporting ---- */

__attribute__((format(printf, 2, 3))) static void line(struct writer *w, const char *format, ...)
{
	struct corosync_conf *out = w->out;
	size_t room = sizeof(out->text) - out->length;
	va_list ap;
	int n;

	va_start(ap, format);
	n = vsnprintf(out->text + out->length, room, format, ap);
	va_end(ap);
	if (n < 0 || (size_t)n + 1 >= room) {
		w->full = true;
		return;
	}
	out->length += (size_t)n;
	out->text[out->length++] = '\n';
	out->text[out->length] = '\0';
}

__attribute__((format(printf, 2, 3))) static void remark(struct writer *w, const char *format, ...)
{
	struct corosync_conf *out = w->out;
	va_list ap;

	if (out->remark_count == sizeof(out->remark) / sizeof(out->remark[0]))
		return; /* not expected: there is room for all notices and as many remarks */
	va_start(ap, format);
	(void)vsnprintf(out->remark[out->remark_count], sizeof(out->remark[0]), format, ap);
	va_end(ap);
	out->remark_count++;
}

/* Reject the configuration. Only the first error message is kept. */
__attribute__((format(printf, 2, 3))) static void reject(struct writer *w, const char *format, ...)
{
	va_list ap;

	if (w->refused)
		return;
	va_start(ap, format);
	(void)vsnprintf(w->error, w->error_size, format, ap);
	va_end(ap);
	w->refused = true;
}

/* Reject a value that corosync's parser would misread. The parser takes any line with a '{' for the
 * start of a section, and strips spaces from both ends of a value. An empty value is rejected too.
 * `at` is the value's line in cluster.conf, or 0 if that is unknown. */
static void check_value(struct writer *w, uint32_t at, const char *what, const char *text)
{
	size_t length = strlen(text);
	char place[16] = "";

	if (length && !strchr(text, '{') && text[0] != ' ' && text[length - 1] != ' ')
		return;
	if (at)
		(void)snprintf(place, sizeof(place), ":%u", at);
	reject(w,
	       "%s%s: %s \"%.200s\" cannot be written to corosync.conf; use a "
	       "nonempty value without '{' and without leading or trailing spaces",
	       w->config->file, place, what, text);
}

static const char *yes_no(bool yes)
{
	return yes ? "yes" : "no";
}

/* ---- totem ---- */

/* Return the number of links to configure. Corosync requires the same number on every node, so
 * links that some nodes lack are left out. */
static uint32_t count_links(struct writer *w)
{
	const struct qd_config *c = w->config;
	uint32_t least = QD_LINKS_MAX, most = 1;

	for (uint32_t i = 0; i < c->node_count; i++) {
		uint32_t links = c->node[i].altname_count + 1;

		least = links < least ? links : least;
		most = links > most ? links : most;
	}
	if (c->totem.transport == QD_TRANSPORT_UDPU && most > 1) {
		remark(w,
		       "%s: <altname> is ignored, because transport udpu supports only "
		       "one link; use knet for up to %u links",
		       c->file, QD_LINKS_MAX);
		return 1;
	}
	if (least < most)
		remark(w,
		       "%s: <altname> number %u and higher are ignored, because corosync "
		       "needs the same number of links on every node; add the missing "
		       "<altname> elements",
		       c->file, least);
	return least;
}

/* Enable encryption and authentication together, if they are requested; only knet supports them.
 * CMAN fell back on the cluster name as its key, but corosync 3 needs a key file. */
static void write_crypto(struct writer *w)
{
	const struct qd_totem_config *t = &w->config->totem;
	bool wanted = t->secauth == 1 || (t->secauth == QD_UNSET && t->keyfile[0]);

	if (t->transport == QD_TRANSPORT_UDPU) {
		if (wanted || t->secauth == QD_UNSET)
			remark(w,
			       "%s: corosync's traffic is not encrypted, because transport udpu "
			       "does not support encryption; use knet to encrypt it",
			       w->config->file);
		return;
	}
	if (!wanted) {
		if (t->secauth == QD_UNSET)
			remark(w,
			       "%s: corosync's traffic is not encrypted, because corosync 3 needs "
			       "a key file (CMAN used the cluster name as the key); run "
			       "corosync-keygen, copy the key to all nodes and set <totem "
			       "keyfile=\"" COROSYNC_CONF_KEYFILE
			       "\"/>, or set secauth=\"off\" to accept unencrypted traffic",
			       w->config->file);
		return;
	}
	(void)snprintf(w->out->keyfile, sizeof(w->out->keyfile), "%s",
		       t->keyfile[0] ? t->keyfile : COROSYNC_CONF_KEYFILE);
	check_value(w, 0, "keyfile", w->out->keyfile);
	line(w, "\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n\tkeyfile: %s", w->out->keyfile);
}

static uint32_t token_ms(const struct writer *w)
{
	if (w->params)
		return w->params->token_ms;
	return w->config->token_ms == QD_UNSET ? CMAN_TOKEN_MS : w->config->token_ms;
}

/* Return the consensus timeout for a cluster.conf that has none. That is the value that CMAN would have
 * used, unless the caller has resolved the parameters against a running corosync. That corosync's value
 * is kept, as its token timeout is, unless the file has added a third node for which it is too short. */
static uint32_t implied_consensus_ms(const struct writer *w)
{
	const uint32_t node_count = w->config->node_count;

	if (w->params && (node_count <= 2 || w->params->consensus_ms >= token_ms(w)))
		return w->params->consensus_ms;
	return qd_cman_consensus_ms(token_ms(w), node_count);
}

/* Return the value for the key consensus. Corosync's default is left out (QD_UNSET), so that it
 * follows a later change of the token timeout. */
static uint32_t consensus_to_write(const struct writer *w)
{
	const uint32_t configured_ms = w->config->totem.consensus;
	const uint32_t ms = configured_ms != QD_UNSET ? configured_ms : implied_consensus_ms(w);

	return ms == qd_default_consensus_ms(token_ms(w)) ? QD_UNSET : ms;
}

/* Write the settings of a link, if any differs from corosync's default.
 *
 * By default, knet pings four times per token timeout. After a pause or an outage, it needs up to four
 * pings to bring a link up, which uses up much of the time that a long token timeout was meant to give.
 * Corosync wants knet_ping_timeout together with the interval, so its default is written too. */
static void write_interface(struct writer *w, uint32_t link)
{
	const struct qd_totem_config *t = &w->config->totem;
	const bool pings_rarely =
		t->transport != QD_TRANSPORT_UDPU && token_ms(w) / 4 > KNET_PING_MS;

	if (t->port[link] == QD_UNSET && !pings_rarely)
		return;
	line(w, "\tinterface {\n\t\tlinknumber: %u", link);
	if (t->port[link] != QD_UNSET)
		line(w, "\t\tmcastport: %u", t->port[link]);
	if (pings_rarely)
		line(w, "\t\tknet_ping_interval: %u\n\t\tknet_ping_timeout: %u", KNET_PING_MS,
		     token_ms(w) / 2);
	line(w, "\t}");
}

static void write_totem(struct writer *w, uint32_t links)
{
	const struct qd_config *c = w->config;
	struct qd_totem_config totem = c->totem;
	const struct qd_totem_config *t = &totem;

	totem.consensus = consensus_to_write(w);
	check_value(w, 0, "<cluster> name", c->cluster);
	if (strlen(c->cluster) > CMAN_NAME_MAX)
		remark(w,
		       "%s: <cluster> name=\"%.255s\" is longer than %u bytes, so programs "
		       "that use libcman see only the first %u",
		       c->file, c->cluster, CMAN_NAME_MAX, CMAN_NAME_MAX);
	line(w, "totem {\n\tversion: 2\n\tcluster_name: %s\n\ttransport: %s", c->cluster,
	     t->transport == QD_TRANSPORT_UDPU ? "udpu" : "knet");
	if (links > 1)
		line(w, "\tlink_mode: passive");
	write_crypto(w);
	line(w, "\ttoken: %u\n\ttoken_coefficient: 0", token_ms(w));
#define NUMBER(name)             \
	if (t->name != QD_UNSET) \
		line(w, "\t" #name ": %u", t->name);
	QD_TOTEM_NUMBERS(NUMBER)
#undef NUMBER
	for (uint32_t i = 0; i < links; i++)
		write_interface(w, i);
	line(w, "}\n");
}

/* ---- logging ---- */

static void write_log(struct writer *w, const char *indent, const struct qd_log_config *log)
{
	check_value(w, 0, "logfile", log->logfile);
	line(w, "%sto_syslog: %s\n%sto_logfile: %s\n%slogfile: %s\n%slogfile_priority: %s", indent,
	     yes_no(log->to_syslog), indent, yes_no(log->to_logfile), indent, log->logfile, indent,
	     log->logfile_priority);
	line(w, "%ssyslog_facility: %s\n%ssyslog_priority: %s\n%sdebug: %s", indent, log->facility,
	     indent, log->priority, indent, log->debug ? "on" : "off");
}

static void write_logging(struct writer *w)
{
	const struct qd_totem_config *t = &w->config->totem;

	line(w, "logging {\n\ttimestamp: on");
	write_log(w, "\t", &t->log);
	for (uint32_t i = 0; i < t->subsys_count; i++) {
		check_value(w, 0, "<logging_daemon> subsys", t->subsys[i].name);
		line(w, "\tlogger_subsys {\n\t\tsubsys: %s", t->subsys[i].name);
		write_log(w, "\t\t", &t->subsys[i].log);
		line(w, "\t}");
	}
	line(w, "}\n");
}

/* ---- nodelist ---- */

static void write_node(struct writer *w, const struct qd_config_node *n, uint32_t links)
{
	const char *address = n->address ? qd_config_text(w->config, n->address) : n->name;

	check_value(w, n->line, "<clusternode> name", n->name);
	check_value(w, n->line, "<clusternode> address", address);
	line(w, "\tnode {\n\t\tname: %s\n\t\tnodeid: %u\n\t\tquorum_votes: %u\n\t\tring0_addr: %s",
	     n->name, n->node_id, n->votes, address);
	for (uint32_t i = 1; i < links; i++) {
		const char *name = qd_config_text(w->config, n->altname[i - 1]);

		check_value(w, n->line, "<altname> name", name);
		line(w, "\t\tring%u_addr: %s", i, name);
	}
	line(w, "\t}");
}

static void write_nodelist(struct writer *w, uint32_t links)
{
	const struct qd_config *c = w->config;

	if (c->node_count == 0)
		reject(w, "%s: <clusternodes> lists no node; add 1 to %u <clusternode> elements",
		       c->file, QD_NODE_MAX);
	line(w, "nodelist {");
	for (uint32_t i = 0; i < c->node_count; i++)
		write_node(w, &c->node[i], links);
	line(w, "}\n");
}

/* ---- quorum ---- */

static uint32_t sum_votes(const struct qd_config *c)
{
	uint32_t votes = 0;

	for (uint32_t i = 0; i < c->node_count; i++)
		votes += c->node[i].votes; /* at most 64 * 255 */
	return votes;
}

/* Write two_node mode, in which either of two nodes with one vote each is quorate by itself. */
static void write_two_node(struct writer *w)
{
	const struct qd_config *c = w->config;

	if (c->node_count != 2 || c->node[0].votes != 1 || c->node[1].votes != 1)
		reject(w,
		       "%s: <cman> two_node=\"1\" requires exactly two nodes with one vote "
		       "each; remove it",
		       c->file);
	if (c->expected_votes != QD_UNSET && c->expected_votes != 2)
		remark(w,
		       "%s: <cman> expected_votes=\"%u\" is written as 2, because corosync "
		       "3 expects the votes of both nodes in two_node mode",
		       c->file, c->expected_votes);
	remark(w,
	       "%s: <cman> two_node=\"1\": unlike CMAN, corosync 3 is not quorate "
	       "after a cluster start until both nodes have joined (wait_for_all)",
	       c->file);
	line(w, "\texpected_votes: 2\n\ttwo_node: 1");
}

static void write_quorum(struct writer *w)
{
	const struct qd_config *c = w->config;
	char lines[512];

	if (w->params) {
		(void)qd_corosync_lines(w->params, lines, sizeof(lines)); /* at most 200 bytes */
		lines[strlen(lines) - 1] = '\0';
		line(w, "%s", lines);
		return;
	}
	line(w, "quorum {\n\tprovider: corosync_votequorum");
	if (c->two_node)
		write_two_node(w);
	else
		line(w, "\texpected_votes: %u",
		     c->expected_votes != QD_UNSET ? c->expected_votes : sum_votes(c));
	line(w, "}");
}

/* ---- libcman ---- */

/* Write the settings that CMAN kept in its own memory. Corosync ignores this section but stores it
 * in cmap, where libcman reads it. The configuration version also goes here and not into
 * totem.config_version, because that key would make corosync exit on a node that joins with an
 * older file. */
static void write_libcman(struct writer *w)
{
	const struct qd_config *c = w->config;
	const bool has_timeout = c->shutdown_timeout_ms != QD_UNSET && c->shutdown_timeout_ms != 0;
	const bool has_id = c->cluster_id != QD_UNSET && c->cluster_id != 0;

	line(w, "libcman {\n\tconfig_version: %u", c->config_version);
	if (has_id)
		line(w, "\tcluster_id: %u", c->cluster_id);
	else if (c->hash_cluster_id != QD_UNSET)
		line(w, "\thash_cluster_id: %s", yes_no(c->hash_cluster_id));
	if (has_timeout)
		line(w, "\tshutdown_timeout: %u", c->shutdown_timeout_ms);
	line(w, "}\n");
}

/* ---- The interface ---- */

bool corosync_conf_write(const struct qd_config *config, const struct qd_params *params,
			 struct corosync_conf *ret, char *error, size_t error_size)
{
	struct writer w = { .config = config,
			    .params = params,
			    .out = ret,
			    .error = error,
			    .error_size = error_size };
	uint32_t links;

	ret->length = 0;
	ret->remark_count = 0;
	ret->text[0] = ret->keyfile[0] = '\0';
	for (uint32_t i = 0; i < config->notice_count; i++) {
		if (config->notice[i].corosync)
			remark(&w, "%s", config->notice[i].text);
	}
	links = count_links(&w);
	write_totem(&w, links);
	write_logging(&w);
	write_nodelist(&w, links);
	write_libcman(&w);
	write_quorum(&w);
	if (!w.full || w.refused)
		return !w.refused;
	(void)snprintf(error, error_size, "%s: corosync.conf would be longer than %u bytes",
		       config->file, COROSYNC_CONF_BYTES);
	return false;
}
