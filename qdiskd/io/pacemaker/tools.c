/* SPDX-License-Identifier: BSD-3-Clause */
/* Run Pacemaker's command-line tools. See tools.h. */
#include "tools.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "fencer_client.h"
#include "io/system/clock.h"
#include "io/system/libexec.h"

#define SECONDS_LEN 32u

/* crm_mon can print more about a resource than the CIB has. Only the pages in use take memory. */
#define OUTPUT_MAX (2 * CIB_BYTES_MAX)

/* Start one of our helper programs with the arguments in `what`. */
static void helper_start(struct runner *r, struct runner_job *job, const char *name,
			 struct runner_command what)
{
	char program[QD_PATH_LEN];

	what.agent = libexec_path(name, program) ? program : NULL;
	runner_job_start(r, job, what);
}

/* Run the tool that is the first argument in `what`, unless Pacemaker counts as stopped. */
static int run(struct runner *r, struct runner_job *job, struct runner_command what,
	       uint64_t limit_ms)
{
	helper_start(r, job, "qdisk-run-client", what);
	return runner_job_finish(r, job, limit_ms);
}

/* Run a tool and keep all of its output, which the caller frees. */
static int run_for_output(struct runner *r, struct runner_job *job, struct runner_command what,
			  uint64_t limit_ms)
{
	*job = (struct runner_job){ .output = calloc(1, OUTPUT_MAX + 1), .output_max = OUTPUT_MAX };
	what.unthrottled = true;
	return job->output ? run(r, job, what, limit_ms) : -1;
}

static const char *seconds_text(const char *prefix, uint64_t ms, char text[SECONDS_LEN])
{
	(void)snprintf(text, SECONDS_LEN, "%s%u", prefix, (unsigned)MAX(ms / 1000, 1));
	return text;
}

int pacemaker_history_fetch(struct runner *r, const char *node, uint64_t limit_ms,
			    bool *ret_pending)
{
	const struct runner_command what = { .args = { PACEMAKER_FENCE_TOOL, "--output-as=xml",
						       "--history", node, "--verbose" } };
	struct runner_job job;
	const int code = run_for_output(r, &job, what, limit_ms);

	*ret_pending = pacemaker_history_pending(job.output, job.output_size);
	free(job.output);
	return code;
}

/* The option --tolerance is not used, because it accepts times in the future,
 * which stay in the history after a clock that was ahead has been corrected. */
static int switch_request(struct runner *r, const char *option, const char *node,
			  uint64_t timeout_ms, uint64_t limit_ms, struct runner_job *job)
{
	char seconds[SECONDS_LEN];
	const struct runner_command what = { .args = { PACEMAKER_FENCE_TOOL, option, node,
						       "--timeout",
						       seconds_text("", timeout_ms, seconds) } };

	*job = (struct runner_job){ .output = NULL };
	return run(r, job, what, limit_ms);
}

int pacemaker_fence(struct runner *r, const char *node, bool leave_off, uint64_t timeout_ms,
		    uint64_t limit_ms, struct runner_job *job)
{
	return switch_request(r, leave_off ? "--fence" : "--reboot", node, timeout_ms, limit_ms,
			      job);
}

int pacemaker_power_on(struct runner *r, const char *node, uint64_t timeout_ms, uint64_t limit_ms,
		       struct runner_job *job)
{
	return switch_request(r, "--unfence", node, timeout_ms, limit_ms, job);
}

/* The value must differ from the last one. The name begins with '#', so that crm_mon does not list it. */
int pacemaker_wake(struct runner *r, uint64_t limit_ms)
{
	char value[SECONDS_LEN];
	const struct runner_command what = { .args = { "attrd_updater", "--name=#qdisk-quorate",
						       seconds_text("--update=", clock_now_ms(),
								    value) } };
	struct runner_job job = { .output = NULL };

	return run(r, &job, what, limit_ms);
}

/* The scheduler takes any positive number as true. This one tells our request from an administrator's. */
#define TERMINATE_VALUE "734757"

static int terminate_run(struct runner *r, struct runner_job *job, const char *node,
			 const char *action, uint64_t limit_ms)
{
	const struct runner_command what = { .args = { "attrd_updater", "--name=terminate", action,
						       "--node", node } };

	return run_for_output(r, job, what, limit_ms);
}

int pacemaker_terminate(struct runner *r, const char *node, bool wanted, uint64_t limit_ms)
{
	struct runner_job job;
	int code = terminate_run(r, &job, node, wanted ? "--update=" TERMINATE_VALUE : "--query",
				 limit_ms);
	const bool deletes = !wanted && code == 0 && strstr(job.output, "\"" TERMINATE_VALUE "\"");

	free(job.output);

	/* The query of an attribute that has never been set fails, with a status that varies by release. */
	if (!deletes)
		return !wanted && code > 0 && code != PACEMAKER_BUSY ? 0 : code;
	code = terminate_run(r, &job, node, "--delete", limit_ms);
	free(job.output);
	return code;
}

int pacemaker_confirm_off(struct runner *r, const char *node, uint64_t limit_ms,
			  struct runner_job *job)
{
	const struct runner_command what = { .args = { PACEMAKER_FENCE_TOOL, "--confirm", node } };

	*job = (struct runner_job){ .output = NULL };
	return run(r, job, what, limit_ms);
}

/* The tool prints one ID per line, and then a sentence with their number. */
int pacemaker_devices_list(struct runner *r, const char *node, uint64_t timeout_ms, char *ret_ids,
			   size_t size)
{
	char seconds[SECONDS_LEN];
	const struct runner_command what = { .args = { PACEMAKER_FENCE_TOOL, "--list", node,
						       seconds_text("--timeout=", timeout_ms,
								    seconds) } };
	struct runner_job job;
	const int code = run_for_output(r, &job, what, timeout_ms + PACEMAKER_TOOL_MARGIN_MS);

	ret_ids[0] = '\0';
	for (char *rest = code == 0 ? job.output : NULL, *line; (line = strsep(&rest, "\n"));) {
		line += strspn(line, " ");
		if (line[0] && !strchr(line, ' '))
			qd_text_add(ret_ids, size, "%s%s", ret_ids[0] ? "," : "", line);
	}
	free(job.output);
	return code;
}

static void device_action_start(struct runner *r, const char *action, const char *device,
				const char *node, uint64_t timeout_ms, struct runner_job *job)
{
	char seconds[SECONDS_LEN];
	const struct runner_command what = { .args = { action, device, node,
						       seconds_text("", timeout_ms, seconds) } };

	*job = (struct runner_job){ .output = NULL };
	helper_start(r, job, FENCER_CLIENT, what);
}

void pacemaker_query_start(struct runner *r, const char *device, const char *node,
			   uint64_t timeout_ms, struct runner_job *job)
{
	device_action_start(r, "query", device, node, timeout_ms, job);
}

int pacemaker_device_off(struct runner *r, const char *device, const char *node,
			 uint64_t timeout_ms, uint64_t limit_ms, struct runner_job *job)
{
	device_action_start(r, "off", device, node, timeout_ms, job);
	return runner_job_finish(r, job, limit_ms);
}

int pacemaker_top_priority(struct runner *r, uint32_t node_id, uint64_t limit_ms)
{
	char id[sizeof("4294967295")];
	struct runner_job job = { .output = NULL };

	(void)snprintf(id, sizeof(id), "%u", node_id);
	helper_start(r, &job, "qdisk-top-priority", (struct runner_command){ .args = { id } });
	return runner_job_finish(r, &job, limit_ms);
}

/* The fencing history is excluded, so that a fencer that hangs does not hold up the answer. */
static int crm_mon_run(struct runner *r, struct runner_job *job, uint64_t limit_ms)
{
	const struct runner_command what = { .args = { "crm_mon", "-1", "--output-as=xml",
						       "--exclude=fencing" } };

	return run_for_output(r, job, what, limit_ms);
}

int pacemaker_disks_fetch(struct runner *r, const struct cib *cib, uint32_t node_id,
			  uint64_t limit_ms, struct data_disks *set)
{
	struct runner_job job;
	int code = crm_mon_run(r, &job, limit_ms);

	if (code == 0 && service_disks_find(job.output, job.output_size, cib, node_id, set) != 0)
		code = -1;
	free(job.output);
	return code;
}

int pacemaker_cluster_fetch(struct runner *r, const struct cib *cib, uint64_t limit_ms,
			    struct pacemaker_cluster *ret)
{
	struct runner_job job;
	int code = crm_mon_run(r, &job, limit_ms);

	if (code == 0 && pacemaker_cluster_read(job.output, job.output_size, cib, ret) != 0)
		code = -1;
	free(job.output);
	return code;
}
