/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-settings: edits a copy of corosync.conf, and predicts what qdiskd on this node would make of
 * it. It is run by qdisk-change and qdisk-change-node.
 *
 *	set FILE KEY VALUE	print the file with this value; an empty VALUE removes the key
 *	remove-node FILE ID	print the file without this node
 *	list FILE		print "KEY=VALUE" for each value in the file
 *	is-known NAME		succeed if the section quorum.device.qdisk can have this setting
 *
 * The following commands need a running corosync.
 *
 *	timeouts FILE		print the timeout and the sync_timeout that suit the file's timings
 *	check FILE		succeed if qdiskd would accept the file; print errors and warnings
 *	heuristics FILE OLD	succeed if the score is sufficient, and no heuristic fails unless
 *				the file OLD has it too
 *	loaded FILE		succeed if corosync is running with the file's timeouts and nodes
 *
 * The exit status is 0, or 1 with the reason on standard error, or 2 for a usage error.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "command.h"
#include "config/clusterconf.h"
#include "config/config.h"
#include "corosync/cs.h"
#include "qd_params.h"
#include "qd_score.h"
#include "quorum_file.h"

#define COROSYNC_TIMEOUT_MS 10000u
/* The defaults of corosync 3.1; see corosync.conf(5). */
#define TOKEN_DEFAULT_MS	     3000u
#define TOKEN_COEFFICIENT_DEFAULT_MS 650u

/* What qdiskd would work with after corosync has reloaded a file. */
struct prediction {
	struct qd_cs_config running, corosync; /* corosync's values now, and after the reload */
	struct qd_config config;
	struct qd_params params;
	struct qd_findings findings;
};

/* Print the reason for a failure, and exit with status 1. */
__attribute__((format(printf, 1, 2), noreturn)) static void fail(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
	fputc('\n', stderr);
	exit(1);
}

/* ---- Reading the file ---- */

static FILE *file_open(const char *path)
{
	FILE *in = fopen(path, "re");

	if (!in)
		fail("%s cannot be read: %s", path, strerror(errno));
	return in;
}

/* Exit if a quorum_file_*() function has failed. */
static void file_require(int error)
{
	if (error != 0)
		fail("corosync.conf: %s", error == -EINVAL
						  ? "the braces of its sections do not match"
						  : strerror(-error));
}

static uint32_t file_number(FILE *in, const char *key, uint32_t otherwise)
{
	char text[32] = "", *end;
	unsigned long long value;

	file_require(quorum_file_value(in, key, text, sizeof(text)));
	if (!text[0])
		return otherwise;
	value = strtoull(text, &end, 10);
	if (*end || value > INT32_MAX)
		fail("corosync.conf: %s: '%s' is not a valid number", key, text);
	return (uint32_t)value;
}

static void config_read(const char *path, struct qd_config *ret)
{
	char error[CONFIG_ERROR_LEN] = "", *text = NULL;
	FILE *in = file_open(path);
	size_t size = 0;

	if (getdelim(&text, &size, '\0', in) <= 0)
		fail("%s is empty or cannot be read", path);
	(void)fclose(in); /* read only */
	if (clusterconf_corosync_file(text, ret, error, sizeof(error)) != 0)
		fail("%s", error);
	free(text);
}

/* Remove the nodes that the file does not list. */
static void nodes_predict(FILE *in, struct qd_cs_config *cs)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < cs->node_count; i++) {
		if (quorum_file_has_node(in, cs->node[i].node_id))
			cs->node[count++] = cs->node[i];
	}
	cs->node_count = count;
}

static void corosync_predict(FILE *in, struct qd_cs_config *cs)
{
	nodes_predict(in, cs);
	cs->token_ms = file_number(in, "totem.token", TOKEN_DEFAULT_MS);
	if (cs->node_count > 2)
		cs->token_ms += (cs->node_count - 2) * file_number(in, "totem.token_coefficient",
								   TOKEN_COEFFICIENT_DEFAULT_MS);
	cs->consensus_ms =
		file_number(in, "totem.consensus", qd_default_consensus_ms(cs->token_ms));
	cs->device_timeout_ms =
		file_number(in, "quorum.device.timeout", QD_DEVICE_TIMEOUT_DEFAULT_MS);
	cs->device_sync_timeout_ms =
		file_number(in, "quorum.device.sync_timeout", QD_SYNC_TIMEOUT_DEFAULT_MS);
	cs->device_votes = file_number(in, "quorum.device.votes", QD_UNSET);
	cs->expected_votes = file_number(in, "quorum.expected_votes", QD_UNSET);
	cs->two_node = file_number(in, "quorum.two_node", 0) != 0;
}

/* Return the prediction for a file, in static memory. */
static struct prediction *predict(const char *path)
{
	static struct prediction p; /* large */
	char error[CS_ERROR_LEN] = "";
	FILE *in = file_open(path);

	if (cs_config_read(COROSYNC_TIMEOUT_MS, &p.running, error, sizeof(error)) != 0)
		fail("%s", error);
	p.corosync = p.running;
	corosync_predict(in, &p.corosync);
	(void)fclose(in); /* read only */
	config_read(path, &p.config);
	(void)qd_params_resolve(&p.config, &p.corosync, &p.params, &p.findings);
	return &p;
}

/* ---- The commands ---- */

static int check(const struct prediction *p)
{
	const enum qd_severity shown = p->findings.errors ? QD_SEV_ERROR : QD_SEV_WARNING;

	for (uint32_t i = 0; i < p->findings.count; i++) {
		if (p->findings.finding[i].severity == shown)
			fprintf(stderr, "%s%s\n", shown == QD_SEV_WARNING ? "Warning: " : "",
				p->findings.finding[i].text);
	}
	return p->findings.errors ? 1 : 0;
}

static int timeouts(struct prediction *p)
{
	/* Without a quorum device, the timeouts follow from the timings, and not the reverse. */
	p->corosync.model[0] = '\0';
	(void)qd_params_resolve(&p->config, &p->corosync, &p->params, &p->findings);
	if (p->params.device_timeout_ms == 0)
		return check(p); /* the timings are out of range */
	printf("%u %u\n", p->params.device_timeout_ms, p->params.sync_timeout_ms);
	return 0;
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

static int heuristics(const struct prediction *p, const char *old_path)
{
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
		config_read(old_path, &old);
		if (!config_has_heuristic(&old, h))
			fail("%sthe new heuristic '%s' fails; it must succeed on every node",
			     output, h->program);
	}
	required = qd_score_required(p->params.min_score, max);
	if (score < required)
		fail("the score would be %u of %u, but %u is required; lower min_score, or repair or remove the heuristics that fail",
		     score, max, required);
	return 0;
}

static void value_require(const char *name, uint32_t running, uint32_t wanted)
{
	if (running != wanted)
		fail("corosync's %s is %u instead of %u", name, running, wanted);
}

static int loaded(const struct prediction *p)
{
	const struct qd_cs_config *running = &p->running, *wanted = &p->corosync;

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

static int usage(void)
{
	fputs("qdisk-settings is internal; use qdisk-tool set or remove-node\n", stderr);
	return 2;
}

/* Run one of the commands that only process the text of the file. */
static int text_run(const char *command, int count, char **args)
{
	FILE *in = file_open(args[0]);
	int status = 0;

	if (strcmp(command, "set") == 0 && count == 3)
		file_require(quorum_file_set(in, args[1], args[2], stdout));
	else if (strcmp(command, "remove-node") == 0 && count == 2)
		file_require(
			quorum_file_remove_node(in, (uint32_t)strtoul(args[1], NULL, 10), stdout));
	else if (strcmp(command, "list") == 0 && count == 1)
		file_require(quorum_file_list(in, stdout));
	else
		status = usage();
	(void)fclose(in); /* read only */
	return status;
}

static int run(const char *command, int count, char **args)
{
	if (strcmp(command, "is-known") == 0 && count == 1)
		return clusterconf_is_disk_setting(args[0]) ? 0 : 1;
	if (strcmp(command, "timeouts") == 0 && count == 1)
		return timeouts(predict(args[0]));
	if (strcmp(command, "check") == 0 && count == 1)
		return check(predict(args[0]));
	if (strcmp(command, "heuristics") == 0 && count == 2)
		return heuristics(predict(args[0]), args[1]);
	if (strcmp(command, "loaded") == 0 && count == 1)
		return loaded(predict(args[0]));
	return text_run(command, count, args);
}

int main(int argc, char **argv)
{
	const int status = argc > 2 ? run(argv[1], argc - 2, argv + 2) : usage();

	if (fflush(stdout) != 0 || ferror(stdout))
		fail("cannot write to standard output: %s", strerror(errno));
	return status;
}
