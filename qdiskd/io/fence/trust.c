/* SPDX-License-Identifier: BSD-3-Clause */
/* Keep the record of a node's false success, and compare it with the node's present fence devices.
 *
 * Pacemaker does not report which device it has used, so the record has a line "DIGEST NAME" for each
 * one that may have been at fault. It applies while all of them are configured with the same parameters.
 * A change does not remove it, because a device may only be disabled for a while. */
#include "trust.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "io/config/known_agents.h"
#include "io/system/file.h"

#define RECORD_LEN	4096u
#define RECORD_PATH_LEN (QD_PATH_LEN + 32)

/* ---- The present devices ---- */

/* A device that does not fit is left out whole. One without effect cannot be at fault. */
static void device_add(char lines[RECORD_LEN], const char *name, const char *agent, uint32_t digest)
{
	char line[QD_NODE_NAME_LEN + 16];

	if (agent_has_trait(agent, AGENT_NEEDS_QDISKD) || agent_has_trait(agent, AGENT_NO_EFFECT))
		return;
	(void)snprintf(line, sizeof(line), "%08x %.*s\n", qd_text_digest(digest, agent),
		       (int)QD_NODE_NAME_LEN, name);
	if (!strstr(lines, line) && strlen(lines) + strlen(line) < RECORD_LEN)
		qd_text_add(lines, RECORD_LEN, "%s", line);
}

/* Describe the node's devices as a record does. Return false if there is a CIB that cannot be read. */
static bool devices_describe(struct fence_session *s, char ret_lines[RECORD_LEN])
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);
	const struct cib *cib = fence_session_cib(s);

	ret_lines[0] = '\0';
	for (uint32_t m = 0; node && m < node->method_count; m++) {
		for (uint32_t d = 0; d < node->method[m].device_count; d++) {
			const struct qd_fence_device *device = &node->method[m].device[d];

			device_add(ret_lines, qd_config_text(config, device->name),
				   qd_config_text(config, device->agent),
				   qd_text_digest(0, qd_config_text(config, device->args)));
		}
	}
	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		const struct cib_device *device = &cib->device[i];

		if (cib_device_is_used(cib, device, fence_session_cib_node(s)))
			device_add(ret_lines, device->id, device->agent, device->digest);
	}
	return cib || access(s->task.cib_path, F_OK) != 0;
}

/* This holds for a fence_qdisk device without any methods in cluster.conf, which cannot succeed. */
static bool leaves_no_node_running(struct fence_session *s, const struct cib_device *device)
{
	const enum fence_effect effect = fence_device_effect(s, device);

	return effect == FENCE_EFFECT_POWER || effect == FENCE_EFFECT_NONE;
}

/* Return true if a success of Pacemaker claims that the node has lost power, whichever device it used. */
static bool pacemaker_powers_off(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_node *node = fence_session_cib_node(s);

	if (!cib || cib_fencing_needs_quorum(cib, node))
		return false;
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (cib_device_is_used(cib, d, node) && !leaves_no_node_running(s, d))
			return false;
	}
	return cib_has_fencing(cib, node);
}

/* ---- The record ---- */

static void record_path(const struct fence_session *s, char ret_path[RECORD_PATH_LEN])
{
	(void)snprintf(ret_path, RECORD_PATH_LEN, FENCE_FALSE_SUCCESS_FILE, s->task.untrusted_dir,
		       s->task.node_id);
}

/* Return the line after the first one of `lines`, or the end of the text. */
static const char *line_next(const char *lines)
{
	const char *end = lines + strcspn(lines, "\n");

	return *end ? end + 1 : end;
}

/* Only the digests are compared, because a new name does not change a device. */
static bool record_applies(const char *record, const char *present)
{
	for (const char *line = record; *line; line = line_next(line)) {
		const char *found = present;

		while (*found && strncmp(found, line, strcspn(line, " \n")) != 0)
			found = line_next(found);
		if (!*found)
			return false;
	}
	return true;
}

/* Return one digest for all devices, whatever their names and their order. It is 0 only for none. */
static uint32_t devices_digest(const char *lines)
{
	uint32_t sum = 0;

	for (const char *line = lines; *line; line = line_next(line))
		sum += (uint32_t)strtoul(line, NULL, 16);
	return sum ? sum : lines[0] != '\0';
}

static void names_list(const char *lines, char *ret_names, size_t size)
{
	ret_names[0] = '\0';
	for (const char *line = lines; *line; line = line_next(line)) {
		const char *name = line + strcspn(line, " \n");

		name += *name == ' ';
		qd_text_add(ret_names, size, "%s%.*s", ret_names[0] ? " or " : "",
			    (int)strcspn(name, "\n"), name);
	}
	qd_text_clean(ret_names);
}

/* Return true if the node has a record that applies. Name its devices if so, or else the present ones. */
static bool record_compare(const struct fence_session *s, const char *present, char *ret_names,
			   size_t size)
{
	char path[RECORD_PATH_LEN], record[RECORD_LEN];
	bool applies;

	record_path(s, path);

	/* A record that cannot be read names no device, and so applies to any. */
	(void)file_read(record, sizeof(record), "%s", path);
	applies = access(path, F_OK) == 0 && record_applies(record, present);
	names_list(applies && record[0] ? record : present, ret_names, size);
	return applies;
}

bool fence_trust_is_revoked(struct fence_session *s, char *ret_names, size_t size)
{
	char present[RECORD_LEN];

	return devices_describe(s, present) && record_compare(s, present, ret_names, size);
}

/* ---- The tasks ---- */

enum fence_outcome fence_trust_review(struct fence_session *s)
{
	char present[RECORD_LEN], names[FENCE_MSG_LEN / 2];
	bool applies;

	if (!devices_describe(s, present))
		return FENCE_FAILED;
	applies = record_compare(s, present, names, sizeof(names));
	fence_log(s, FENCE_MSG_RESULT, "%d %d %x %s",
		  s->task.node_id != s->task.self_id && pacemaker_powers_off(s), applies,
		  devices_digest(present), names);
	return FENCE_SUCCEEDED;
}

/* The digests cover passwords, so only root may read the record. */
enum fence_outcome fence_trust_revoke(struct fence_session *s)
{
	char path[RECORD_PATH_LEN], present[RECORD_LEN];
	int rc;

	(void)devices_describe(s, present); /* a record with fewer devices applies for longer */
	if (s->task.proof && strtoul(s->task.proof, NULL, 16) != devices_digest(present))
		return fence_trust_review(s);
	record_path(s, path);
	(void)mkdir(s->task.untrusted_dir, 0755); /* on failure, the write below fails too */
	rc = file_replace(path, 0600, FILE_SYNC, present, strlen(present));
	if (rc == 0)
		return fence_trust_review(s);
	fence_log(
		s, FENCE_MSG_PROBLEM,
		"%s cannot be written (%s), so a restart of qdiskd would forget the false success",
		path, strerror(-rc));
	return FENCE_FAILED;
}

enum fence_outcome fence_trust_restore(struct fence_session *s)
{
	char path[RECORD_PATH_LEN];

	record_path(s, path);
	if (unlink(path) == 0 || errno == ENOENT)
		return fence_trust_review(s);
	fence_log(s, FENCE_MSG_PROBLEM, "%s cannot be removed: %s", path, strerror(errno));
	return FENCE_FAILED;
}

/* The digest covers passwords here too. */
enum fence_outcome fence_trust_save_proof(struct fence_session *s)
{
	char path[RECORD_PATH_LEN], line[FENCE_MSG_LEN];
	int rc;

	(void)snprintf(path, sizeof(path), FENCE_PROOF_FILE, s->task.proof_dir, s->task.node_id);
	(void)snprintf(line, sizeof(line), "%s\n", s->task.proof ? s->task.proof : "");
	(void)mkdir(s->task.proof_dir, 0755); /* on failure, the write below fails too */
	rc = file_replace(path, 0600, FILE_SYNC, line, strlen(line));
	if (rc == 0)
		return FENCE_SUCCEEDED;
	fence_log(s, FENCE_MSG_PROBLEM,
		  "%s cannot be written (%s), so a restart of qdiskd may forget whether the fence "
		  "device of %s is proven",
		  path, strerror(-rc), s->task.name);
	return FENCE_FAILED;
}
