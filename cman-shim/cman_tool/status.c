/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool status: queries and prints the state of the cluster. */
#include "cman_tool.h"

#include <errno.h>

/* Room for the fixed part and the addresses of all interfaces that corosync may have. */
#define EXTRA_SIZE 4096

int cman_tool_status(cman_handle_t handle, const struct cman_tool_options *o)
{
	_Alignas(cman_extra_info_t) char room[EXTRA_SIZE];
	cman_extra_info_t *info = (void *)room;
	struct cman_tool_status status = { .info = info };
	int quorate;
	const char *wrong = cman_get_cluster(handle, &status.cluster) < 0	? "cluster info"
			    : cman_get_version(handle, &status.version) < 0	? "cluster version"
			    : cman_get_extra_info(handle, info, EXTRA_SIZE) < 0 ? "extra info"
										: NULL;

	(void)o;
	if (!wrong) {
		quorate = cman_is_quorate(handle);
		status.quorate = quorate == 1;
		status.subsystems = cman_get_subsys_count(handle);
		status.has_device = cman_get_quorum_device(handle, &status.device) == 0;
		if (quorate < 0 || status.subsystems < 0 ||
		    (!status.has_device && errno != ENOENT) ||
		    cman_get_node(handle, CMAN_NODEID_US, &status.node) < 0)
			wrong = "extra info";
	}
	if (wrong) /* CMAN prints an empty line after the message */
		return cman_tool_fail("Error getting %s: %s\n", wrong, cman_tool_error_text(errno));
	cman_tool_print_status(stdout, &status);
	return 0;
}
