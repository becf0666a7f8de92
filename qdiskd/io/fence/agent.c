/* SPDX-License-Identifier: BSD-3-Clause */
/* Run one fence agent, and determine from its metadata what it does and how long it may take. */
#include "session.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "io/config/agent_args.h"
#include "io/config/config.h"
#include "io/config/known_agents.h"
#include "io/system/ipc_owner.h"
#include "io/system/libexec.h"

#define METADATA_MAX	    262144u /* bytes; the largest in fence-agents is about 30,000 */
#define METADATA_TIMEOUT_MS 20000u

/* Exit statuses of the fence agent API, of QDISK_AGENT for an agent that it has not run, and of the
 * shell for a program that it cannot find. */
enum { AGENT_SUCCESS = 0, AGENT_STATUS_OFF = 2, AGENT_UNKNOWN = 120, AGENT_NOT_FOUND = 127 };

/* Start the agent through the QDISK_AGENT script. `what` has the agent as its first argument. */
static void agent_start(struct fence_session *s, struct runner_job *command,
			struct runner_command what)
{
	char program[QD_PATH_LEN], victim[QD_NODE_NAME_LEN + 16], id[32];
	const char *const env[] = { victim, id, NULL };

	(void)snprintf(victim, sizeof(victim), "QDISK_VICTIM=%s", s->task.name);
	(void)snprintf(id, sizeof(id), "QDISK_VICTIM_ID=%u", s->task.node_id);
	what.env = env;
	what.agent = libexec_path(QDISK_AGENT, program) ? program : NULL;
	runner_job_start(&s->runner, command, what);
}

/* ---- Metadata ---- */

const struct clusterconf_agent *fence_agent_metadata(struct fence_session *s,
						     enum fence_source source, const char *agent)
{
	const struct runner_command requests[] = {
		[FENCE_IN_CONF] = { .args = { agent, "-o", "metadata" } },
		[FENCE_IN_CIB] = { .args = { agent }, .input = "action=metadata\n" },
	};
	struct runner_job command = { .output_max = METADATA_MAX };

	if (s->metadata_source == source && strcmp(s->metadata_agent, agent) == 0)
		return &s->metadata;
	s->metadata_source = source;
	(void)snprintf(s->metadata_agent, sizeof(s->metadata_agent), "%s", agent);
	memset(&s->metadata, 0, sizeof(s->metadata));

	/* The name of a Linux-HA plugin would be taken for a path below the working directory. */
	s->metadata_status = AGENT_NOT_FOUND;
	if (source == FENCE_IN_CIB && strchr(agent, '/'))
		return &s->metadata;
	s->metadata_status = -1;
	command.output = malloc(METADATA_MAX);
	if (!command.output)
		return &s->metadata;
	agent_start(s, &command, requests[source]);
	s->metadata_status = runner_job_finish(&s->runner, &command, METADATA_TIMEOUT_MS);
	/* If the output is not valid metadata, the structure stays empty. */
	(void)clusterconf_agent(command.output, command.output_size, &s->metadata);
	if (source == FENCE_IN_CONF && clusterconf_agent_ignores_action(&s->metadata))
		memset(&s->metadata, 0, sizeof(s->metadata));
	free(command.output);
	return &s->metadata;
}

bool fence_agent_missing(struct fence_session *s, enum fence_source source, const char *agent)
{
	(void)fence_agent_metadata(s, source, agent); /* only the exit status matters */
	return s->metadata_status == AGENT_NOT_FOUND;
}

/* The name counts too, so that a failure to read the metadata cannot skip the key check. */
bool fence_agent_uses_keys(struct fence_session *s, enum fence_source source, const char *agent)
{
	const struct clusterconf_agent *metadata = fence_agent_metadata(s, source, agent);

	return (metadata->fabric_fencing && metadata->on_target) ||
	       agent_has_trait(agent, AGENT_USES_KEYS);
}

enum fence_effect fence_agent_effect(struct fence_session *s, enum fence_source source,
				     const char *agent, const char *args)
{
	const struct qd_config *config = source == FENCE_IN_CONF ? s->task.config : NULL;
	const bool unfences =
		config && fence_device_unfences(config, qd_config_node_of(config, s->task.node_id),
						agent, args);

	return fence_effect_of(agent, unfences || fence_args_cut_network(args),
			       fence_agent_metadata(s, source, agent));
}

/* ---- Timeouts ---- */

/* Convert the value of one parameter to the milliseconds that it can add to a reboot. A timeout or
 * a pause can occur twice, for "off" and for "on". `name` has `size` bytes. */
static uint64_t parameter_ms(const char *name, size_t size, const char *value)
{
	const size_t suffix = strlen("timeout");
	uint64_t ms = 1000 * (uint64_t)MIN(strtoul(value, NULL, 10), QD_MS_MAX);

	if (qd_text_is_one_of(name, size, "delay"))
		return ms;
	if (qd_text_is_one_of(name, size, "disable_timeout disable-timeout"))
		return 0;
	if (qd_text_is_one_of(name, size, "power_wait power-wait"))
		return 2 * ms;
	return size >= suffix && strncmp(name + size - suffix, "timeout", suffix) == 0 ? 2 * ms : 0;
}

uint64_t fence_agent_timeout_ms(struct fence_session *s, const char *agent, const char *args)
{
	const struct clusterconf_agent *metadata = fence_agent_metadata(s, FENCE_IN_CONF, agent);
	uint64_t sum_ms = s->task.base_timeout_ms;
	char value[CLUSTERCONF_WORD_LEN];

	for (const char *line = args; *line; line = agent_args_next(line)) {
		size_t size = strcspn(line, "=\n");

		if (line[size] == '=')
			sum_ms += parameter_ms(line, size, line + size + 1);
	}
	for (unsigned i = 0; i < metadata->count; i++) {
		const struct clusterconf_parameter *p = &metadata->parameter[i];

		if (!p->deprecated && !agent_args_get(args, p->name, value, sizeof(value)))
			sum_ms += parameter_ms(p->name, strlen(p->name), p->value);
	}
	return MIN(sum_ms, QD_MS_MAX);
}

/* ---- Running an agent ---- */

/* Return a copy of `args` without the lines that have one of `keys`, followed by the lines in `more`.
 * The caller frees it. Return NULL if there is no memory. */
static char *args_replace(const char *args, const char *keys, const char *more)
{
	size_t size = strlen(args) + strlen(more) + sizeof("\n"), used = 0;
	char *text = malloc(size);

	if (!text)
		return NULL;
	for (const char *line = args; *line; line = agent_args_next(line)) {
		if (!agent_args_key_is(line, keys))
			used += (size_t)snprintf(text + used, size - used, "%.*s\n",
						 (int)strcspn(line, "\n"), line);
	}
	(void)snprintf(text + used, size - used, "%s", more);
	return text;
}

/* Return true if an agent that reads only this key would take `args` as a request for `action`. */
static bool key_selects(const char *args, const char *key, const char *action)
{
	char name[AGENT_ACTION_LEN];

	agent_args_action_name(args, key, name);
	return strcmp(name, action) == 0;
}

/* Current agents reject the old names of the actions, but a script may know only those. */
static bool has_outdated_name(struct fence_session *s, const char *agent, const char *args,
			      const char *action)
{
	char stated[AGENT_ACTION_LEN];

	return agent_args_get(args, "action", stated, sizeof(stated)) &&
	       strcmp(stated, action) != 0 &&
	       clusterconf_agent_obeys(fence_agent_metadata(s, FENCE_IN_CONF, agent), action);
}

/*
 * Return the input that requests `action`, or the configured action if that is NULL. The caller frees
 * it. Return NULL if there is no memory.
 *
 * An agent reboots unless it finds the key that it knows. Current agents know only action=, and a
 * script may know only option=, so neither key may select anything else.
 */
static char *input_make(struct fence_session *s, const char *agent, const char *args,
			const char *action)
{
	char configured[AGENT_ACTION_LEN], drop[sizeof("action option delay ")] = "";
	char more[2 * (sizeof("action=\n") + AGENT_ACTION_LEN)] = "";
	const char *name = action ? action : configured;

	agent_args_action_name(args, AGENT_ACTION_KEYS, configured);
	if (action || !key_selects(args, "action", name) ||
	    has_outdated_name(s, agent, args, name)) {
		qd_text_add(drop, sizeof(drop), "action ");
		qd_text_add(more, sizeof(more), "action=%s\n", name);
	}
	if (!key_selects(args, "option", name)) {
		qd_text_add(drop, sizeof(drop), "option ");
		if (!clusterconf_agent_takes_action(fence_agent_metadata(s, FENCE_IN_CONF, agent)))
			qd_text_add(more, sizeof(more), "option=%s\n", name);
	}

	/* A delay only staggers fencing, so it is dropped for every other action. */
	if (action && strcmp(action, "off") != 0)
		qd_text_add(drop, sizeof(drop), "delay");
	return args_replace(args, drop, more);
}

/* Return true if the agent would connect to corosync although it must not; see ipc_owner.h. The agent
 * is then not run, and `command` describes its failure. */
static bool lacks_corosync(const char *agent, const char *args, struct runner_job *command)
{
	char key[CLUSTERCONF_WORD_LEN] = "", warning[IPC_WARNING_LEN];

	(void)agent_args_get(args, "key", key, sizeof(key));
	if (!agent_has_trait(agent, AGENT_ASKS_COROSYNC) || key[0] ||
	    ipc_owner_check(IPC_COROSYNC, "cmap", warning) == 0)
		return false;
	(void)snprintf(command->tail, sizeof(command->tail), "%s",
		       warning[0] ? warning : "corosync does not respond, so the key is unknown");
	command->result = (struct runner_result){ .end = RUNNER_EXITED,
						  .code = EXIT_FAILURE,
						  .output = command->tail,
						  .output_size = strlen(command->tail) };
	return true;
}

int fence_agent_run(struct fence_session *s, const char *agent, const char *args,
		    const char *action, struct runner_job *command)
{
	const bool turns_on =
		action ? strcmp(action, "on") == 0 : agent_args_action(args) == AGENT_ACTION_ON;
	char *input = input_make(s, agent, args, action);
	const struct cib *cib;
	uint64_t limit_ms;

	*command = (struct runner_job){ .needs_reader = s->task.ends_with_caller && !turns_on,
					.result = { .end = RUNNER_LOST, .output = "" } };
	if (!input || lacks_corosync(agent, args, command)) {
		free(input);
		return -1;
	}
	agent_start(s, command, (struct runner_command){ .args = { agent }, .input = input });
	free(input);

	/* The metadata and the CIB are read while the agent runs, so that they do not delay it. */
	limit_ms = fence_agent_timeout_ms(s, agent, args);
	cib = runner_job_wait(&s->runner, command, limit_ms) ? NULL : fence_session_cib(s);
	if (cib)
		limit_ms = MAX(limit_ms, cib->timeout_ms);
	return runner_job_finish(&s->runner, command, limit_ms);
}

static enum fence_status status_run(struct fence_session *s, const char *agent, const char *args,
				    char ret_error[RUNNER_TAIL + 1])
{
	const bool has_status =
		clusterconf_agent_obeys(fence_agent_metadata(s, FENCE_IN_CONF, agent), "status");
	struct runner_job command;
	int code = fence_agent_run(s, agent, args, has_status ? "status" : "monitor", &command);

	if (code == AGENT_SUCCESS)
		return has_status ? FENCE_STATUS_ON : FENCE_STATUS_REACHABLE;
	if (code == AGENT_STATUS_OFF && has_status)
		return FENCE_STATUS_OFF;
	fence_failure_describe(&command.result, ret_error, RUNNER_TAIL + 1);
	fence_log_output(s, agent, args, &command.result);
	return FENCE_STATUS_FAILED;
}

/* fence_scsi and fence_mpath report "on" if the key is registered on any of their disks. A key that
 * is lost on one disk is therefore found only by asking for each disk separately. */
static enum fence_status status_run_per_disk(struct fence_session *s, const char *agent,
					     const char *args, char *disks,
					     char ret_error[RUNNER_TAIL + 1])
{
	enum fence_status status = FENCE_STATUS_ON;
	const char *disk;

	while (status == FENCE_STATUS_ON && (disk = strsep(&disks, ", "))) {
		char line[sizeof("devices=\n") + QD_FENCE_ARGS_MAX], *one_disk;

		if (!disk[0])
			continue;
		(void)snprintf(line, sizeof(line), "devices=%s\n", disk);
		one_disk = args_replace(args, "devices", line);
		status = one_disk ? status_run(s, agent, one_disk, ret_error) : FENCE_STATUS_FAILED;
		free(one_disk);
	}
	return status;
}

enum fence_status fence_agent_status(struct fence_session *s, const char *agent, const char *args,
				     char ret_error[RUNNER_TAIL + 1])
{
	const struct clusterconf_agent *metadata = fence_agent_metadata(s, FENCE_IN_CONF, agent);
	const bool can_be_asked = clusterconf_agent_obeys(metadata, "status") ||
				  clusterconf_agent_obeys(metadata, "monitor");
	char disks[QD_FENCE_ARGS_MAX];

	ret_error[0] = '\0';
	if (fence_agent_missing(s, FENCE_IN_CONF, agent)) {
		(void)snprintf(ret_error, RUNNER_TAIL + 1, "the agent is not installed");
		return FENCE_STATUS_FAILED;
	}

	if (s->metadata_status != AGENT_SUCCESS && s->metadata_status != AGENT_UNKNOWN &&
	    !can_be_asked) {
		(void)snprintf(ret_error, RUNNER_TAIL + 1,
			       "the agent hung or failed when it was asked for its metadata");
		return FENCE_STATUS_FAILED;
	}

	if (!can_be_asked)
		return FENCE_STATUS_UNSUPPORTED;

	(void)agent_args_get(args, "devices", disks, sizeof(disks));
	if (disks[strspn(disks, ", ")] && fence_agent_uses_keys(s, FENCE_IN_CONF, agent))
		return status_run_per_disk(s, agent, args, disks, ret_error);
	return status_run(s, agent, args, ret_error);
}
