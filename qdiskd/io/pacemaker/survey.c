/* SPDX-License-Identifier: BSD-3-Clause */
/* Encode and decode the survey of the local Pacemaker. See survey.h. */
#include "survey.h"

#include <inttypes.h>
#include <stdlib.h>

/* The message consists of these hexadecimal numbers, separated by spaces. */
enum field {
	STATE,
	ACTION_OFF,
	MAINTENANCE_MODE,
	FENCING_DISABLED,
	ONLINE,
	STANDBY,
	STOPPING,
	UNCLEAN,
	SERVING,
	UNMANAGED,
	NO_DEVICE,
	DEVICES_DIGEST,
	USES_KEYS,
	NEEDS_QUORUM,
	FREEZES,
	IGNORES_QUORUM,
	MAY_LEAVE_RUNNING,
	WOULD_FENCE,
	NO_STARTUP_FENCING,
	DEVICE_DELAYED,
	GUESTS,
	PENDING,
	BUSY,
	MAY_ONLY_ISOLATE,
	HAS_DLM,
	ONLY_FENCE_QDISK,
	CIB_EXCEEDS,
	FIELDS
};

void survey_format(const struct survey *survey, char *ret_text, size_t size)
{
	const struct pacemaker_cluster *cluster = &survey->cluster;
	const uint64_t field[FIELDS] = {
		[STATE] = survey->state,
		[ACTION_OFF] = survey->action_off,
		[MAINTENANCE_MODE] = cluster->maintenance_mode,
		[FENCING_DISABLED] = cluster->fencing_disabled,
		[ONLINE] = cluster->nodes.online,
		[STANDBY] = cluster->nodes.standby,
		[STOPPING] = cluster->nodes.stopping,
		[UNCLEAN] = cluster->nodes.unclean,
		[SERVING] = cluster->nodes.serving,
		[UNMANAGED] = cluster->unmanaged,
		[NO_DEVICE] = cluster->no_device,
		[DEVICES_DIGEST] = cluster->devices_digest,
		[NEEDS_QUORUM] = survey->needs_quorum,
		[USES_KEYS] = survey->uses_keys,
		[FREEZES] = cluster->freezes,
		[IGNORES_QUORUM] = cluster->ignores_quorum,
		[MAY_LEAVE_RUNNING] = survey->may_leave_running,
		[MAY_ONLY_ISOLATE] = survey->may_only_isolate,
		[HAS_DLM] = survey->has_dlm,
		[ONLY_FENCE_QDISK] = survey->only_fence_qdisk,
		[WOULD_FENCE] = survey->would_fence,
		[NO_STARTUP_FENCING] = survey->no_startup_fencing,
		[DEVICE_DELAYED] = survey->device_delayed,
		[CIB_EXCEEDS] = survey->cib_exceeds,
		[GUESTS] = survey->guests,
		[PENDING] = cluster->nodes.pending,
		[BUSY] = cluster->busy,
	};

	ret_text[0] = '\0';
	for (unsigned i = 0; i < FIELDS; i++)
		qd_text_add(ret_text, size, "%s%" PRIx64, i ? " " : "", field[i]);
}

bool survey_parse(const char *text, struct survey *ret)
{
	uint64_t field[FIELDS];

	for (unsigned i = 0; i < FIELDS; i++) {
		char *end;

		field[i] = strtoull(text, &end, 16);
		if (end == text)
			return false;
		text = end;
	}
	if (field[STATE] > SURVEY_RUNNING || field[GUESTS] > QD_GUESTS_HA ||
	    field[CIB_EXCEEDS] > CIB_LIMIT_LEVELS)
		return false;
	*ret = (struct survey){
		.state = (enum survey_state)field[STATE],
		.action_off = field[ACTION_OFF] != 0,
		.uses_keys = field[USES_KEYS] != 0,
		.needs_quorum = field[NEEDS_QUORUM] != 0,
		.may_leave_running = field[MAY_LEAVE_RUNNING] != 0,
		.may_only_isolate = field[MAY_ONLY_ISOLATE] != 0,
		.has_dlm = field[HAS_DLM] != 0,
		.only_fence_qdisk = field[ONLY_FENCE_QDISK] != 0,
		.would_fence = field[WOULD_FENCE] != 0,
		.no_startup_fencing = field[NO_STARTUP_FENCING] != 0,
		.device_delayed = field[DEVICE_DELAYED] != 0,
		.cib_exceeds = (enum cib_limit)field[CIB_EXCEEDS],
		.guests = (enum qd_guests)field[GUESTS],
		.cluster = { .maintenance_mode = field[MAINTENANCE_MODE] != 0,
			     .fencing_disabled = field[FENCING_DISABLED] != 0,
			     .freezes = field[FREEZES] != 0,
			     .ignores_quorum = field[IGNORES_QUORUM] != 0,
			     .busy = field[BUSY] != 0,
			     .nodes = { .online = field[ONLINE],
					.standby = field[STANDBY],
					.pending = field[PENDING],
					.stopping = field[STOPPING],
					.unclean = field[UNCLEAN],
					.serving = field[SERVING] },
			     .unmanaged = field[UNMANAGED],
			     .no_device = field[NO_DEVICE],
			     .devices_digest = (uint32_t)field[DEVICES_DIGEST] },
	};
	return true;
}
