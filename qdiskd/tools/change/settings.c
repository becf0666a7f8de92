/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of qdisk-setup-helper that read or edit a corosync.conf, or predict what qdiskd on
 * this node would make of it; see helper.h.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "command.h"
#include "core/params/setting_table.h"
#include "io/config/clusterconf.h"
#include "io/config/config.h"
#include "io/corosync/cs.h"
#include "helper.h"
#include "qd_params.h"
#include "qd_score.h"
#include "quorum_file.h"

/* The defaults of corosync 3.1; see corosync.conf(5). */
#define TOKEN_DEFAULT_MS	     3000u
#define TOKEN_COEFFICIENT_DEFAULT_MS 650u

/* What qdiskd would work with after corosync has reloaded a file. */
struct prediction {
	struct qd_cs_config corosync;
	struct qd_config config;
	struct qd_params params;
	struct qd_findings findings;
};

/* ---- Reading the file ---- */

static FILE *file_open(const char *path)
{
	FILE *in = fopen(path, "re");

	if (!in)
		helper_fail("%s cannot be read: %s", path, strerror(errno));
	return in;
}

/* Exit if a quorum_file_*() function has failed. */
static void file_require(FILE *in, int error)
{
	char reason[CONFIG_ERROR_LEN];

	if (error == 0)
		return;
	if (error != -EINVAL)
		helper_fail("corosync.conf: %s", strerror(-error));
	quorum_file_explain(in, reason, sizeof(reason));
	helper_fail("corosync.conf: %s", reason);
}

/* Close the file after a quorum_file_*() function has returned `error`. Returns the exit status. */
static int file_done(FILE *in, int error)
{
	file_require(in, error);
	(void)fclose(in); /* read only */
	return 0;
}

static uint32_t file_number(FILE *in, const char *key, uint32_t otherwise)
{
	char text[32] = "", *end;
	unsigned long long value;

	file_require(in, quorum_file_value(in, key, text, sizeof(text)));
	if (!text[0])
		return otherwise;
	value = strtoull(text, &end, 10);
	if (*end || value > INT32_MAX)
		helper_fail("corosync.conf: %s: '%s' is not a valid number", key, text);
	return (uint32_t)value;
}

static void config_read(const char *path, struct qd_config *ret)
{
	char error[CONFIG_ERROR_LEN] = "", *text = NULL;
	FILE *in = file_open(path);
	size_t size = 0;

	if (getdelim(&text, &size, '\0', in) <= 0)
		helper_fail("%s is empty or cannot be read", path);
	(void)fclose(in); /* read only */
	if (clusterconf_corosync_file(text, ret, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	free(text);
}

/* ---- The text ---- */

int helper_get(char **args)
{
	FILE *in = file_open(args[0]);

	return file_done(in, quorum_file_get(in, args[1], stdout));
}

int helper_list(char **args)
{
	FILE *in = file_open(args[0]);

	return file_done(in, quorum_file_list(in, stdout));
}

int helper_nodes(char **args)
{
	FILE *in = file_open(args[0]);

	return file_done(in, quorum_file_nodes(in, stdout));
}

int helper_trial(char **args)
{
	FILE *in = file_open(args[0]);
	struct utsname host;

	return file_done(in,
			 uname(&host) < 0 ? -errno : quorum_file_trial(in, host.nodename, stdout));
}

int helper_edit(char **args)
{
	FILE *in = file_open(args[0]);

	for (char **edit = args + 1; *edit; edit++) {
		FILE *out = tmpfile();
		const int error = out ? quorum_file_edit(in, *edit, out) : -errno;

		if (error == -ENODATA)
			helper_fail("corosync.conf has no section for %s; see corosync.conf(5)",
				    *edit);
		if (error == -EILSEQ)
			helper_fail("%s: corosync.conf cannot hold this name or its value; use a "
				    "plain name, and a value without a line break or '{'",
				    *edit);
		(void)file_done(in, error);
		if (fflush(out) != 0 || ferror(out))
			helper_fail("a temporary file cannot be written: %m");
		in = out;
	}
	(void)fseek(in, 0, SEEK_SET); /* it is a regular file */
	for (int c = fgetc(in); c != EOF; c = fgetc(in))
		putchar(c);
	return file_done(in, ferror(in) ? -EIO : 0);
}

int helper_is_setting(char **args)
{
	return setting_is_disk_key(args[0]) ? 0 : 1;
}

int helper_is_timing(char **args)
{
	const struct setting *r = setting_find("quorumd", args[0]);

	return r && r->topic == TOPIC_TIMINGS ? 0 : 1;
}

int helper_fence_delay_max(char **args)
{
	(void)args;
	printf("%u\n", setting_find("quorumd", "fence_delay")->max / 1000);
	return 0;
}

int helper_fence_delay_default(char **args)
{
	const struct qd_params params = { .token_ms = (uint32_t)strtoul(args[0], NULL, 10),
					  .consensus_ms = (uint32_t)strtoul(args[1], NULL, 10) };

	printf("%" PRIu64 "\n", qd_least_default_fence_delay_ms(&params));
	return 0;
}

/* ---- The prediction ---- */

static void quorum_predict(FILE *in, struct qd_cs_config *cs)
{
	cs->provider[0] = cs->model[0] = '\0';
	file_require(in,
		     quorum_file_value(in, "quorum.provider", cs->provider, sizeof(cs->provider)));
	file_require(in,
		     quorum_file_value(in, "quorum.device.model", cs->model, sizeof(cs->model)));
	cs->device_timeout_ms =
		file_number(in, "quorum.device.timeout", QD_DEVICE_TIMEOUT_DEFAULT_MS);
	cs->device_sync_timeout_ms =
		file_number(in, "quorum.device.sync_timeout", QD_SYNC_TIMEOUT_DEFAULT_MS);
	cs->device_votes = file_number(in, "quorum.device.votes", QD_UNSET);
	cs->expected_votes = file_number(in, "quorum.expected_votes", QD_UNSET);
	cs->two_node = file_number(in, "quorum.two_node", 0) != 0;
}

static void totem_predict(FILE *in, struct qd_cs_config *cs)
{
	cs->token_ms = file_number(in, "totem.token", TOKEN_DEFAULT_MS);
	if (cs->node_count > 2)
		cs->token_ms += (cs->node_count - 2) * file_number(in, "totem.token_coefficient",
								   TOKEN_COEFFICIENT_DEFAULT_MS);
	cs->consensus_ms =
		file_number(in, "totem.consensus", qd_default_consensus_ms(cs->token_ms));
}

/* Return corosync's runtime configuration, in static memory. */
static const struct qd_cs_config *running_read(void)
{
	static struct qd_cs_config running; /* large */
	char error[CS_ERROR_LEN] = "";

	if (cs_config_read(HELPER_COROSYNC_TIMEOUT_MS, &running, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	return &running;
}

/*
 * Return the prediction for a file, in static memory. `running` provides what the file does not say,
 * such as the ID of this node.
 */
static struct prediction *predict(const char *path, const struct qd_cs_config *running)
{
	static struct prediction p; /* large */
	FILE *in = file_open(path);

	p.corosync = *running;
	file_require(in, quorum_file_nodelist(in, &p.corosync));
	totem_predict(in, &p.corosync);
	quorum_predict(in, &p.corosync);
	(void)fclose(in); /* read only */
	config_read(path, &p.config);
	(void)qd_params_resolve(&p.config, &p.corosync, &p.params, &p.findings);
	return &p;
}

static int findings_print(const struct prediction *p)
{
	const enum qd_severity shown = p->findings.errors ? QD_SEV_ERROR : QD_SEV_WARNING;

	for (uint32_t i = 0; i < p->findings.count; i++) {
		if (p->findings.finding[i].severity == shown)
			fprintf(stderr, "%s%s\n", shown == QD_SEV_WARNING ? "Warning: " : "",
				p->findings.finding[i].text);
	}
	return p->findings.errors ? 1 : 0;
}

int helper_check(char **args)
{
	return findings_print(predict(args[0], running_read()));
}

int helper_timeouts(char **args)
{
	static const struct qd_cs_config none = { .known = true };
	struct prediction *p = predict(args[0], &none);

	/* Without a quorum device, the timeouts follow from the timings, and not the reverse. */
	p->corosync.model[0] = '\0';
	p->corosync.node_id = p->corosync.node[0].node_id;
	(void)qd_params_resolve(&p->config, &p->corosync, &p->params, &p->findings);
	if (p->params.device_timeout_ms == 0)
		return findings_print(p); /* the timings are out of range */
	printf("%u %u\n", p->params.device_timeout_ms, p->params.sync_timeout_ms);
	return 0;
}

int helper_hold_time(char **args)
{
	static struct qd_cs_config cs; /* large */
	FILE *in = file_open(args[0]);
	uint64_t hold_ms;

	file_require(in, quorum_file_nodelist(in, &cs));
	totem_predict(in, &cs);
	quorum_predict(in, &cs);
	hold_ms = (uint64_t)cs.token_ms + cs.consensus_ms + cs.device_sync_timeout_ms;

	/* In a pair of equal nodes, a restarted node is quorate alone only if the vote guard allows it. */
	if (cs.node_count < 2 || (cs.node_count == 2 && cs.node[0].votes == cs.node[1].votes))
		hold_ms = 0;
	printf("%" PRIu64 "\n", strcmp(cs.model, "qdisk") == 0 ? hold_ms : 0);
	return file_done(in, 0);
}

static bool config_has_heuristic(const struct qd_config *config, const struct qd_heuristic *h)
{
	for (uint32_t i = 0; i < config->heuristic_count; i++) {
		if (strcmp(config->heuristic[i].program, h->program) == 0)
			return true;
	}
	return false;
}

/* Run a heuristic until it succeeds, or until it has failed so often that it would be down. */
static bool heuristic_passes(const char *program, const struct qd_heuristic_state *settings,
			     char ret_output[RUNNER_TAIL])
{
	const struct runner_command command = { .shell = program,
						.deadline_ms = settings->timeout_ms };

	for (uint32_t run = 0; run < settings->tko; run++) {
		if (command_run_and_wait(command, ret_output, RUNNER_TAIL))
			return true;
	}
	return false;
}

int helper_heuristics(char **args)
{
	const struct prediction *p = predict(args[0], running_read());
	static struct qd_config old; /* large */
	char output[RUNNER_TAIL] = "";
	struct qd_score state;
	/* A node without heuristics has the score 1. */
	uint32_t score = p->config.heuristic_count == 0, max = score, required;

	qd_score_init(&state, &p->config, &p->params, /* now_ms */ 0);
	for (uint32_t i = 0; i < p->config.heuristic_count; i++) {
		const struct qd_heuristic *h = &p->config.heuristic[i];

		max += h->score;
		if (heuristic_passes(h->program, &state.heuristic[i], output)) {
			score += h->score;
			continue;
		}
		config_read(args[1], &old);
		if (!config_has_heuristic(&old, h))
			helper_fail("%sthe new heuristic '%s' fails; it must succeed on every node",
				    output, h->program);
	}
	required = qd_score_required(p->params.min_score, max);
	if (score < required)
		helper_fail(
			"the score would be %u of %u, but %u is required; lower min_score, or repair or remove the heuristics that fail",
			score, max, required);
	return 0;
}

static void value_require(const char *name, uint32_t running, uint32_t wanted)
{
	if (running != wanted)
		helper_fail("corosync's %s is %u instead of %u", name, running, wanted);
}

int helper_loaded(char **args)
{
	const struct qd_cs_config *running = running_read(),
				  *wanted = &predict(args[0], running)->corosync;

	if (strcmp(running->model, wanted->model) != 0)
		helper_fail("corosync %s a quorum device",
			    running->model[0] ? "still has" : "does not have");
	value_require("number of nodes", running->node_count, wanted->node_count);
	value_require("token timeout", running->token_ms, wanted->token_ms);
	/* Corosync computes the default in floating point, so it can be a millisecond shorter. */
	if (running->consensus_ms + 1 != wanted->consensus_ms)
		value_require("consensus timeout", running->consensus_ms, wanted->consensus_ms);
	value_require("quorum.device.timeout", running->device_timeout_ms,
		      wanted->device_timeout_ms);
	value_require("quorum.device.sync_timeout", running->device_sync_timeout_ms,
		      wanted->device_sync_timeout_ms);
	return 0;
}
