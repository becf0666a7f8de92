/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool version: prints the version or, with -r, reloads the configuration. */
#include "conf.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "config/config.h"

/* Whether the new configuration has a quorum disk. */
enum device {
	DEVICE_UNKNOWN, /* corosync.conf is maintained manually */
	DEVICE_NONE,
	DEVICE_CONFIGURED,
};

/*
 * Start qdiskd if a quorum disk was added, or else make it reload. If the disk was removed, there
 * is nothing to do: corosync has notified qdiskd, which then exits.
 */
static int update_qdiskd(const struct cman_tool_options *o, enum device device)
{
	if (device == DEVICE_NONE)
		return 0;
	if (device == DEVICE_CONFIGURED && !cman_tool_service_runs("qdiskd"))
		return cman_tool_service_start(o, "qdiskd");
	return cman_tool_reload_qdiskd(o);
}

/*
 * Regenerate corosync.conf from cluster.conf, unless corosync.conf is maintained manually. In that
 * case the administrator has already edited it.
 */
static int regenerate_conf(const struct cman_tool_options *o, const cman_version_t *running,
			   enum device *ret_device)
{
	static struct cman_tool_conf conf; /* large */

	if (access(config_file(), F_OK) != 0 || cman_tool_conf_foreign()) {
		if (o->debug)
			(void)cman_tool_fail(
				"reloading corosync.conf unchanged, because it is maintained "
				"manually or cluster.conf does not exist");
		return EXIT_SUCCESS;
	}
	if (!cman_tool_conf_make(o, &conf))
		return cman_tool_fail("Not reloading, configuration is not valid");
	if (o->check == CHECK_FAIL && conf.config.config_version <= running->cv_config)
		return cman_tool_fail("Not reloading, config version older or equal the running "
				      "config");
	*ret_device = conf.has_device ? DEVICE_CONFIGURED : DEVICE_NONE;
	return cman_tool_conf_install(o, &conf) ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* Make the daemons reload their files: corosync on all nodes, qdiskd on this one. */
static int reload(cman_handle_t handle, const struct cman_tool_options *o,
		  const cman_version_t *running)
{
	cman_version_t wanted = *running;
	enum device device = DEVICE_UNKNOWN;

	if (regenerate_conf(o, running, &device) != EXIT_SUCCESS)
		return EXIT_FAILURE;
	wanted.cv_config = 0;
	if (cman_set_version(handle, &wanted) < 0)
		return cman_tool_fail_errno("can't set version");
	return update_qdiskd(o, device) == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

int cman_tool_version(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_version_t version;

	if (cman_get_version(handle, &version) < 0)
		return cman_tool_fail_errno("can't get version");
	if (o->reload)
		return reload(handle, o, &version);
	(void)printf("%u.%u.%u config %u\n", version.cv_major, version.cv_minor, version.cv_patch,
		     version.cv_config);
	return EXIT_SUCCESS;
}
