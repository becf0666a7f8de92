/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-regenerate: brings a corosync.conf that cman_tool has written up to date with cluster.conf.
 * systemd runs it before corosync, so that corosync and qdiskd start with the same configuration.
 * See cman_tool(8), "Starting at boot".
 */
#include "conf.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/hosts.h"
#include "io/system/file.h"
#include "io/system/time_limit.h"

#define CANDIDATE COROSYNC_CONF ".candidate"

/* The time limit ends a hung name lookup. */
static bool candidate_passes(void)
{
	const char *const file = CANDIDATE;
	const char *const argv[] = { "corosync", "-tc", file, NULL };

	return time_limit_run(time_limit_ms(argv), argv) == 0;
}

/* Only corosync can find some mistakes, such as a misspelled node name or a damaged key. */
static bool corosync_accepts(const struct corosync_conf *conf)
{
	const int error = file_replace(CANDIDATE, 0600, FILE_NO_SYNC, conf->text, conf->length);
	bool passes;

	if (error)
		return cman_tool_refuse(CANDIDATE ": %s", strerror(-error));
	passes = candidate_passes();
	(void)unlink(CANDIDATE); /* the next run would overwrite it */
	return passes || cman_tool_refuse("'corosync -t' has not accepted the new configuration");
}

/* Corosync would accept a loopback address, at which no other node can reach it. */
static bool names_are_reachable(const struct qd_config *config)
{
	const struct hosts_loopback found = hosts_loopback_local(config);

	return !found.name[0] ||
	       cman_tool_refuse("/etc/hosts maps %s to %s; use its address in the cluster network",
				found.name, found.address);
}

static bool regenerate(const struct cman_tool_origin *origin)
{
	static struct cman_tool_conf conf; /* large */
	const struct cman_tool_options options = { .check = CHECK_FAIL };

	if (!cman_tool_conf_translate(&options, origin->file, &conf))
		return false;
	if (conf.checksum == origin->checksum)
		return true;
	if (!names_are_reachable(&conf.config) || !cman_tool_conf_prepare(&conf) ||
	    !corosync_accepts(&conf.corosync) || !cman_tool_conf_install(&options, &conf))
		return false;
	cman_tool_note("regenerated " COROSYNC_CONF " from version %u of %s, "
		       "without any options of 'cman_tool join'",
		       conf.config.config_version, origin->file);
	return true;
}

int main(void)
{
	struct cman_tool_origin origin;

	(void)dup2(STDOUT_FILENO, STDERR_FILENO); /* corosync.service discards standard error */
	if (!cman_tool_conf_origin(&origin) || regenerate(&origin))
		return EXIT_SUCCESS;
	return cman_tool_fail("%s was not applied, so corosync starts with its previous "
			      "configuration; correct the error above, and run "
			      "'cman_tool version -r'",
			      origin.file);
}
