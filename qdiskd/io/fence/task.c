/* SPDX-License-Identifier: BSD-3-Clause */
/* Describe a task for the helper program, start the helper, and receive its messages. See task.h.
 *
 * A description consists of lines "KEY VALUE" and ends with the line "end". The lines "node",
 * "method", "unfence" and "device" each open an element, to which the following lines belong. */
#include "task.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "io/config/agent_args.h"
#include "io/pacemaker/cib.h"
#include "io/pacemaker/cib_watcher.h"
#include "io/pacemaker/fencer_client.h"
#include "io/system/libexec.h"

/* The helper limits each command itself. This deadline only removes a helper that hangs. */
#define HELPER_DEADLINE_MS (4u * QD_MS_MAX)

struct fence_task fence_task_of(const struct qd_config *config, uint32_t node_id, uint32_t self_id,
				const char *name)
{
	return (struct fence_task){ .config = config,
				    .node_id = node_id,
				    .self_id = self_id,
				    .name = name,
				    .base_timeout_ms = FENCE_BASE_TIMEOUT_MS,
				    .cib_path = CIB_FILE,
				    .untrusted_dir = FENCE_UNTRUSTED_DIR,
				    .proof_dir = FENCE_PROOF_DIR };
}

enum qd_fence_result fence_result_of(enum fence_outcome outcome)
{
	if (outcome == FENCE_POWERED_OFF)
		return QD_FENCE_SUCCESS;
	if (outcome == FENCE_CUT_OFF || outcome == FENCE_SUCCEEDED)
		return QD_FENCE_FABRIC;
	return outcome == FENCE_UNDEFINED ? QD_FENCE_UNDEFINED : QD_FENCE_FAILED;
}

const char *fence_outcome_text(enum fence_outcome outcome)
{
	if (outcome == FENCE_POWERED_OFF || outcome == FENCE_SUCCEEDED)
		return "success";
	if (outcome == FENCE_CUT_OFF)
		return "success, cut off from shared storage";
	return outcome == FENCE_UNDEFINED ? "undefined" : "failed";
}

/* ---- Writing a description ---- */

static void devices_write(FILE *out, const struct qd_config *config,
			  const struct qd_fence_device *device, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		(void)fprintf(out, "device %s\nagent %s\n", qd_config_text(config, device[i].name),
			      qd_config_text(config, device[i].agent));
		for (const char *line = qd_config_text(config, device[i].args); *line;
		     line = agent_args_next(line))
			(void)fprintf(out, "arg %.*s\n", (int)strcspn(line, "\n"), line);
	}
}

static void node_write(FILE *out, const struct qd_config *config, uint32_t node_id)
{
	const struct qd_config_node *node = qd_config_node_of(config, node_id);

	if (!node)
		return;
	(void)fprintf(out, "node %u\nnode-name %s\n", node_id, node->name);
	for (uint32_t i = 0; i < node->method_count; i++) {
		(void)fputs("method\n", out);
		devices_write(out, config, node->method[i].device, node->method[i].device_count);
	}
	(void)fputs("unfence\n", out);
	devices_write(out, config, node->unfence, node->unfence_count);
}

/* These have the form of flags, so that a helper of an older release ignores them. */
static void record_flags_write(FILE *out, const struct fence_task *task)
{
	if (task->record_dir)
		(void)fprintf(out, "records=%s\n", task->record_dir);
	if (task->situation)
		(void)fprintf(out, "situation=%s\ndaemon=%" PRIu64 "\n", task->situation,
			      task->daemon_id);
}

/* Return the description, which the caller frees, or NULL if there is no memory. */
static char *task_describe(const struct fence_task *task)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	(void)fprintf(out, "target %u\nself %u\nname %s\n", task->node_id, task->self_id,
		      task->name);
	(void)fprintf(out, "timeout %u\ncib %s\nuntrusted %s\n", task->base_timeout_ms,
		      task->cib_path, task->untrusted_dir);
	if (task->leave_off)
		(void)fputs("leave-off\n", out);
	if (task->has_quorum)
		(void)fputs("has-quorum\n", out);
	if (task->answers_early)
		(void)fputs("answers-early\n", out);
	if (task->keeps_off)
		(void)fputs("keeps-off\n", out);
	if (task->unannounced)
		(void)fputs("unannounced\n", out);
	if (task->ends_with_caller)
		(void)fputs("ends-with-caller\n", out);
	if (task->proof)
		(void)fprintf(out, "proof %s\n", task->proof);
	record_flags_write(out, task);
	node_write(out, task->config, task->node_id);
	if (task->self_id != task->node_id)
		node_write(out, task->config, task->self_id);
	(void)fputs("end\n", out);
	(void)fclose(out); /* after an error the last line is missing, which the helper rejects */
	return text;
}

/* ---- Parsing a description ---- */

struct parser {
	struct qd_config *config;
	struct qd_config_node *node;	 /* the open node, or NULL */
	struct qd_fence_device *devices; /* the devices of the open method or unfence list */
	uint32_t *device_count;
	struct qd_fence_device *device; /* the open device, or NULL */
};

/* Store a text at the end of the pool. If *text is not empty, it is the pool's last text, and
 * `value` is appended to it. Return false if the pool is full. */
static bool pool_append(struct qd_config *config, qd_text *text, const char *value, const char *end)
{
	uint32_t at = *text ? config->pool_used - 1 : config->pool_used;
	int n = snprintf(config->pool + at, QD_POOL_BYTES - at, "%s%s", value, end);

	if (n < 0 || (uint32_t)n >= QD_POOL_BYTES - at)
		return false;
	if (!*text)
		*text = at;
	config->pool_used = at + (uint32_t)n + 1;
	return true;
}

static bool device_line_parse(struct parser *p, const char *key, const char *value)
{
	if (strcmp(key, "device") == 0 && p->devices && *p->device_count < QD_DEVICES_MAX) {
		p->device = &p->devices[(*p->device_count)++];
		return pool_append(p->config, &p->device->name, value, "");
	}
	if (strcmp(key, "agent") == 0 && p->device)
		return pool_append(p->config, &p->device->agent, value, "");
	if (strcmp(key, "arg") == 0 && p->device)
		return pool_append(p->config, &p->device->args, value, "\n");
	return false;
}

static bool node_line_parse(struct parser *p, const char *key, const char *value)
{
	if (strcmp(key, "node") == 0 && p->config->node_count < QD_NODE_MAX) {
		p->node = &p->config->node[p->config->node_count++];
		p->node->node_id = (uint32_t)strtoul(value, NULL, 10);
	} else if (!p->node) {
		return false;
	} else if (strcmp(key, "node-name") == 0) {
		(void)snprintf(p->node->name, sizeof(p->node->name), "%s", value);
	} else if (strcmp(key, "method") == 0 && p->node->method_count < QD_METHODS_MAX) {
		struct qd_fence_method *method = &p->node->method[p->node->method_count++];

		p->devices = method->device;
		p->device_count = &method->device_count;
	} else if (strcmp(key, "unfence") == 0) {
		p->devices = p->node->unfence;
		p->device_count = &p->node->unfence_count;
	} else {
		return device_line_parse(p, key, value);
	}
	return true;
}

/* Return what follows `prefix` in `flag`, or NULL if that begins otherwise. */
static const char *flag_value(const char *flag, const char *prefix)
{
	return strncmp(flag, prefix, strlen(prefix)) == 0 ? flag + strlen(prefix) : NULL;
}

static bool record_flag_parse(struct fence_task *task, const char *flag)
{
	const char *value;

	if ((value = flag_value(flag, "records=")))
		task->record_dir = value;
	else if ((value = flag_value(flag, "situation=")))
		task->situation = value;
	else if ((value = flag_value(flag, "daemon=")))
		task->daemon_id = strtoull(value, NULL, 10);
	return value != NULL;
}

static bool task_line_parse(struct fence_task *task, const char *key, const char *value)
{
	if (strcmp(key, "target") == 0)
		task->node_id = (uint32_t)strtoul(value, NULL, 10);
	else if (strcmp(key, "self") == 0)
		task->self_id = (uint32_t)strtoul(value, NULL, 10);
	else if (strcmp(key, "name") == 0)
		task->name = value;
	else if (strcmp(key, "leave-off") == 0)
		task->leave_off = true;
	else if (strcmp(key, "has-quorum") == 0)
		task->has_quorum = true;
	else if (strcmp(key, "answers-early") == 0)
		task->answers_early = true;
	else if (strcmp(key, "keeps-off") == 0)
		task->keeps_off = true;
	else if (strcmp(key, "unannounced") == 0)
		task->unannounced = true;
	else if (strcmp(key, "ends-with-caller") == 0)
		task->ends_with_caller = true;
	else if (strcmp(key, "timeout") == 0)
		task->base_timeout_ms = (uint32_t)strtoul(value, NULL, 10);
	else if (strcmp(key, "cib") == 0)
		task->cib_path = value;
	else if (strcmp(key, "untrusted") == 0)
		task->untrusted_dir = value;
	else if (strcmp(key, "proof") == 0)
		task->proof = value;
	else
		return record_flag_parse(task, key);
	return true;
}

int fence_task_parse(char *text, struct qd_config *ret_config, struct fence_task *ret_task)
{
	struct parser p = { .config = ret_config };
	char *line;

	ret_config->pool_used = 1;
	*ret_task = fence_task_of(ret_config, /* node_id */ 0, /* self_id */ 0, "");
	while ((line = strsep(&text, "\n"))) {
		const char *key = strsep(&line, " "), *value = line ? line : "";

		if (strcmp(key, "end") == 0)
			return 0;
		if (task_line_parse(ret_task, key, value) || node_line_parse(&p, key, value))
			continue;

		/* After an upgrade, the running daemon may be of another release and have other flags.
		 * A flag is a single word before the first node. */
		if (line || p.node)
			break;
	}
	return -EINVAL;
}

/* ---- Running the helper ---- */

/* Pass on a complete line. A line of no known kind comes from the shell or the dynamic linker. */
static void helper_line(struct fence_helper *helper)
{
	static const char kinds[] = { FENCE_MSG_STEP,	 FENCE_MSG_REASON, FENCE_MSG_DEVICE,
				      FENCE_MSG_PROBLEM, FENCE_MSG_RESULT, FENCE_MSG_SURVEY,
				      FENCE_MSG_OUTPUT,	 FENCE_MSG_OUTCOME };
	const char *line = helper->line;

	helper->line[helper->line_size] = '\0';
	if (helper->line_size >= 2 && line[1] == ' ' && memchr(kinds, line[0], sizeof(kinds)))
		helper->on_message(helper->arg, (enum fence_msg)line[0], line + 2);
	else if (helper->line_size > 0)
		helper->on_message(helper->arg, FENCE_MSG_REASON, line);
	helper->line_size = 0;
}

static void helper_output(void *arg, const char *bytes, size_t size)
{
	struct fence_helper *helper = arg;

	for (size_t i = 0; i < size; i++) {
		if (bytes[i] == '\n')
			helper_line(helper);
		else if (helper->line_size < sizeof(helper->line) - 1)
			helper->line[helper->line_size++] = bytes[i];
	}
}

static void helper_done(void *arg, const struct runner_result *result)
{
	struct fence_helper *helper = arg;
	bool valid = result->end == RUNNER_EXITED && result->code >= FENCE_POWERED_OFF &&
		     result->code <= FENCE_REPORTED_OFF;

	helper_line(helper);
	helper->running = false;
	if (!valid && !helper->stopping)
		helper->on_message(helper->arg, FENCE_MSG_PROBLEM,
				   QDISK_FENCE " ended without a result");
	helper->done(helper->arg, valid ? (enum fence_outcome)result->code : FENCE_FAILED,
		     result->now_ms);
}

/* Start one of our programs with the arguments, the input and the deadline in `command`. */
static int program_start(struct fence_helper *helper, struct runner *runner, const char *name,
			 struct runner_command command, uint64_t now_ms)
{
	char program[QD_PATH_LEN];
	int slot;

	if (!libexec_path(name, program))
		return -ENAMETOOLONG;
	command.agent = program;
	command.keep_output = true;
	command.output = helper_output;
	command.done = helper_done;
	command.arg = helper;
	slot = runner_start(runner, RUNNER_ANY, &command, now_ms);
	if (slot < 0)
		return slot;
	helper->running = true;
	helper->stopping = false;
	helper->slot = (uint32_t)slot;
	helper->line_size = 0;
	return 0;
}

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	char *description = task_describe(task);
	const struct runner_command command = { .args = { "--task", name },
						.input = description,
						.deadline_ms = HELPER_DEADLINE_MS };
	const int rc =
		description ? program_start(helper, runner, QDISK_FENCE, command, now_ms) : -ENOMEM;

	free(description);
	return rc;
}

int fence_listener_start(struct fence_helper *helper, struct runner *runner, uint32_t self_id,
			 uint64_t now_ms)
{
	char id[16];
	const struct runner_command command = { .args = { "listen", id },
						.deadline_ms = UINT32_MAX };

	_Static_assert((char)LISTENER_EVENT == (char)FENCE_MSG_RESULT, "an event is a result");
	_Static_assert((char)LISTENER_VIEW == (char)FENCE_MSG_SURVEY, "a view is a survey");
	_Static_assert((char)LISTENER_WARNING == (char)FENCE_MSG_OUTPUT, "a warning is output");
	(void)snprintf(id, sizeof(id), "%u", self_id);
	return program_start(helper, runner, FENCER_CLIENT, command, now_ms);
}

int cib_watcher_start(struct fence_helper *helper, struct runner *runner, uint64_t now_ms)
{
	const struct runner_command command = { .deadline_ms = UINT32_MAX };

	return program_start(helper, runner, CIB_WATCHER, command, now_ms);
}

void fence_helper_stop(struct fence_helper *helper, struct runner *runner)
{
	if (helper->running && !helper->stopping)
		runner_terminate(runner, helper->slot);
	helper->stopping = true;
}

void fence_helper_cancel(struct fence_helper *helper, struct runner *runner)
{
	if (helper->running)
		runner_cancel(runner, helper->slot);
	helper->running = false;
}
