/* SPDX-License-Identifier: BSD-3-Clause */
/* Take the survey of the local Pacemaker, in the helper program. See survey.h.
 *
 * The settings come from crm_mon rather than from the CIB file. The file outlives Pacemaker, and
 * its values may depend on rules. It is only the fallback for a Pacemaker that does not answer. */
#include "survey.h"

#include <stdlib.h>
#include <unistd.h>

#include "config/clusterconf.h"
#include "session.h"

#define CRM_MON_TIMEOUT_MS 10000u

/* The exit statuses for a Pacemaker that is not running, and for one that is not installed. */
enum { NOT_CONNECTED = 102, NOT_INSTALLED = 127 };

/* Run crm_mon. Return its exit status, or -1 if it hung or its output cannot be parsed. */
static int cluster_read(struct fence_session *s, const struct qd_config *cib,
			struct pacemaker_cluster *ret)
{
	struct fence_command command = { .output = malloc(CLUSTERCONF_BYTES_MAX),
					 .output_max = CLUSTERCONF_BYTES_MAX };
	int code;

	if (!command.output)
		return -1;
	fence_command_start(
		s, &command,
		(struct runner_command){ .agent = "crm_mon", .args = { "-1", "--output-as=xml" } });
	code = fence_command_finish(s, &command, CRM_MON_TIMEOUT_MS);
	if (code == 0 && pacemaker_cluster_read(command.output, command.output_size, cib, ret) != 0)
		code = -1;
	free(command.output);
	return code;
}

static struct survey survey_take(struct fence_session *s)
{
	struct survey survey = { .state = SURVEY_ABSENT };
	const struct qd_config *cib;
	int code;

	if (access(s->task.cib_path, F_OK) != 0)
		return survey;
	cib = fence_session_cib(s);
	code = cluster_read(s, cib, &survey.cluster);
	if (code == NOT_INSTALLED)
		return survey;
	survey.action_off = cib && cib->cib.action_off;
	if (code == NOT_CONNECTED) {
		survey.state = SURVEY_STOPPED;
		return survey;
	}
	survey.state = code == 0 && cib ? SURVEY_RUNNING : SURVEY_UNCLEAR;
	survey.uses_keys = cib && fence_cib_key_devices(cib, "") > 0;
	if (code != 0 && cib) {
		survey.cluster.maintenance_mode = cib->cib.maintenance_mode;
		survey.cluster.fencing_disabled = cib->cib.fencing_disabled;
	}
	return survey;
}

enum fence_outcome fence_pacemaker_survey(struct fence_session *s)
{
	const struct survey survey = survey_take(s);
	char text[FENCE_MSG_LEN];

	survey_format(&survey, text, sizeof(text));
	fence_log(s, FENCE_MSG_SURVEY, "%s", text);
	return FENCE_SUCCEEDED;
}
