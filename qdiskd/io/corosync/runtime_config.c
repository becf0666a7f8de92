/* SPDX-License-Identifier: BSD-3-Clause */
/* Read corosync's runtime configuration from cmap. See cs.h. */
#include <corosync/cmap.h>
#include <corosync/corotypes.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "internal.h"
#include "number.h"
#include "io/system/host.h"

#define CS_READS_MAX 5
#define CS_KEYS_MAX  (QD_NODE_MAX * 32) /* nodelist keys; allows for 8 links per node */

/* The state of one read: its source, its result, and the buffer for an error message. */
struct cmap_reader {
	struct cs_cmap *cmap;
	struct qd_cs_config *config;
	uint32_t position[QD_NODE_MAX]; /* position of f->node[i] in corosync's nodelist */
	char *error;
	size_t error_size;
};

static int __attribute__((format(printf, 3, 4))) reader_error(struct cmap_reader *r, int rc,
							      const char *format, ...)
{
	va_list args;

	va_start(args, format);
	(void)vsnprintf(r->error, r->error_size, format, args); /* truncation is harmless */
	va_end(args);
	return rc;
}

/* ---- Values ---- */

/*
 * Read a number. Return 1 on success, 0 if the key does not exist and *ret_value is unchanged, or
 * negative errno with a message in r->error.
 */
static int number_get(struct cmap_reader *r, const char *key, uint32_t *ret_value)
{
	cmap_value_types_t type = CMAP_VALUETYPE_BINARY;
	uint8_t bytes[8] = { 0 };
	size_t len = sizeof(bytes);
	uint64_t value = 0;
	int rc = CS_CALL(r->cmap->call, cmap_get(r->cmap->handle, key, bytes, &len, &type));

	if (rc == CS_ERR_NOT_EXIST)
		return 0;
	if (cs_gone(rc))
		return reader_error(
			r, -ENOTCONN,
			"lost the connection to corosync while reading its configuration");
	if (rc != CS_OK || !cs_number(type, bytes, &value) || value > UINT32_MAX)
		return reader_error(r, -EIO, "cmap key %s is not a number from 0 to %u", key,
				    UINT32_MAX);
	*ret_value = (uint32_t)value;
	return 1;
}

/* Read a string, with the same results as number_get(). A string that does not fit is an error. */
static int text_get(struct cmap_reader *r, const char *key, char *ret_text, size_t size)
{
	cmap_value_types_t type = CMAP_VALUETYPE_BINARY;
	char text[QD_NODE_NAME_LEN + 1] = "";
	size_t len = sizeof(text) - 1;
	int rc = CS_CALL(r->cmap->call, cmap_get(r->cmap->handle, key, text, &len, &type));

	if (rc == CS_ERR_NOT_EXIST)
		return 0;
	if (cs_gone(rc))
		return reader_error(
			r, -ENOTCONN,
			"lost the connection to corosync while reading its configuration");
	if (rc != CS_OK || type != CMAP_VALUETYPE_STRING || !qd_text_is_line(text, size))
		return reader_error(
			r, -EIO, "cmap key %s must be a single line of text shorter than %zu bytes",
			key, size);
	memcpy(ret_text, text, strlen(text) + 1);
	return 1;
}

/* ---- Groups of values ---- */

/* Add the node that `key` belongs to, unless an earlier key has already added it. */
static int node_add(struct cmap_reader *r, const char *key)
{
	uint32_t position;

	if (cs_node_position(key, &position) < 0)
		return 0;
	if (strstr(key, ".ring") && !strstr(key, ".ring0_"))
		r->config->several_links = true;
	for (uint32_t i = 0; i < r->config->node_count; i++) {
		if (r->position[i] == position)
			return 0;
	}
	if (r->config->node_count == QD_NODE_MAX)
		return reader_error(
			r, -E2BIG,
			"corosync's nodelist has more than %d nodes, which is the maximum "
			"for a quorum disk",
			QD_NODE_MAX);
	r->position[r->config->node_count++] = position;
	return 0;
}

static int nodes_find(struct cmap_reader *r)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iter;
	cmap_value_types_t type;
	size_t len;
	int rc, found = 0;

	rc = CS_CALL(r->cmap->call, cmap_iter_init(r->cmap->handle, "nodelist.node.", &iter));
	for (unsigned i = 0; rc == CS_OK && found == 0 && i < CS_KEYS_MAX; i++) {
		rc = CS_CALL(r->cmap->call,
			     cmap_iter_next(r->cmap->handle, iter, key, &len, &type));
		if (rc == CS_OK)
			found = node_add(r, key);
	}
	if (cs_gone(rc))
		return reader_error(r, -ENOTCONN,
				    "lost the connection to corosync while reading its nodelist");
	(void)CS_CALL(r->cmap->call, cmap_iter_finalize(r->cmap->handle, iter)); /* freed anyway */
	return found;
}

/*
 * Like corosync, default to one vote and use ring0_addr if the node has no name. A missing ID stays
 * 0, which parameter validation rejects.
 */
static int node_read(struct cmap_reader *r, uint32_t i)
{
	static const char *const fields[] = { "nodeid", "quorum_votes", "name", "ring0_addr" };
	char key[4][64];
	int rc;

	for (unsigned k = 0; k < 4; k++)
		(void)snprintf(key[k], sizeof(key[k]), "nodelist.node.%u.%s", r->position[i],
			       fields[k]); /* fits: at most 37 bytes */
	r->config->node[i].votes = 1;
	rc = number_get(r, key[0], &r->config->node[i].node_id);
	if (rc >= 0)
		rc = number_get(r, key[1], &r->config->node[i].votes);
	if (rc >= 0)
		rc = text_get(r, key[2], r->config->node[i].name, sizeof(r->config->node[i].name));
	if (rc == 0)
		rc = text_get(r, key[3], r->config->node[i].name, sizeof(r->config->node[i].name));
	return rc < 0 ? rc : 0;
}

static int nodes_read(struct cmap_reader *r)
{
	int rc = nodes_find(r);

	for (uint32_t i = 0; rc == 0 && i < r->config->node_count; i++)
		rc = node_read(r, i);
	return rc;
}

/* Get this node's ID from votequorum, or from the nodelist if votequorum is not running. */
static int self_read(struct cmap_reader *r)
{
	uint32_t position = 0;
	int rc = number_get(r, "runtime.votequorum.this_node_id", &r->config->node_id);

	if (rc)
		return rc < 0 ? rc : 0;
	rc = number_get(r, "nodelist.local_node_pos", &position);
	if (rc == 0)
		return reader_error(r, -ENODATA,
				    "corosync has no cmap key nodelist.local_node_pos");
	for (uint32_t i = 0; rc > 0 && i < r->config->node_count; i++) {
		if (r->position[i] == position)
			r->config->node_id = r->config->node[i].node_id;
	}
	return rc < 0 ? rc : 0;
}

static bool key_exists(const struct cmap_reader *r, const char *key)
{
	return CS_CALL(r->cmap->call, cmap_get(r->cmap->handle, key, NULL, NULL, NULL)) !=
	       CS_ERR_NOT_EXIST;
}

enum kind { NUMBER, FLAG, TEXT, REQUIRED }; /* REQUIRED is a number that must exist */

static int values_read(struct cmap_reader *r)
{
#define AT(field) offsetof(struct qd_cs_config, field), sizeof(((struct qd_cs_config *)NULL)->field)
	static const struct {
		const char *key;
		enum kind kind;
		size_t offset, size;
	} values[] = {
		{ "runtime.config.totem.token", REQUIRED, AT(token_ms) },
		{ "runtime.config.totem.consensus", REQUIRED, AT(consensus_ms) },
		{ "totem.cluster_name", TEXT, AT(cluster) },
		{ "quorum.device.model", TEXT, AT(model) },
		{ "quorum.device.votes", NUMBER, AT(device_votes) },
		{ "quorum.device.timeout", NUMBER, AT(device_timeout_ms) },
		{ "quorum.device.sync_timeout", NUMBER, AT(device_sync_timeout_ms) },
		{ "quorum.provider", TEXT, AT(provider) },
		{ "quorum.expected_votes", NUMBER, AT(expected_votes) },
		{ "quorum.two_node", FLAG, AT(two_node) },
		{ "quorum.last_man_standing", FLAG, AT(last_man_standing) },
		{ "quorum.auto_tie_breaker", FLAG, AT(auto_tie_breaker) },
		{ "quorum.allow_downscale", FLAG, AT(allow_downscale) },
		{ "quorum.wait_for_all", FLAG, AT(wait_for_all) },
	};
#undef AT
	int rc = 0;

	for (size_t i = 0; rc >= 0 && i < sizeof(values) / sizeof(values[0]); i++) {
		void *at = (char *)r->config + values[i].offset;
		uint32_t flag = 0;

		if (values[i].kind == TEXT)
			rc = text_get(r, values[i].key, at, values[i].size);
		else
			rc = number_get(r, values[i].key, values[i].kind == FLAG ? &flag : at);
		if (rc == 0 && values[i].kind == REQUIRED)
			rc = reader_error(r, -ENODATA, "corosync has no cmap key %s",
					  values[i].key);
		if (values[i].kind == FLAG)
			*(bool *)at = flag != 0;
	}
	return rc < 0 ? rc : 0;
}

/*
 * Once sbd's timeout is known, it is not read again. Its file is on a disk that may hang later,
 * which would block this thread and thus the next registration of the quorum device.
 */
static int read_once(struct cmap_reader *r)
{
	const uint32_t sbd_ms = r->config->sbd_watchdog_ms;
	int rc;

	*r->config = (struct qd_cs_config){ .device_votes = QD_UNSET,
					    .expected_votes = QD_UNSET,
					    .device_timeout_ms = QD_DEVICE_TIMEOUT_DEFAULT_MS,
					    .device_sync_timeout_ms = QD_SYNC_TIMEOUT_DEFAULT_MS };
	rc = nodes_read(r);
	if (rc == 0)
		rc = self_read(r);
	if (rc == 0)
		rc = values_read(r);
	r->config->has_disk = key_exists(r, "quorum.device.qdisk.label") ||
			      key_exists(r, "quorum.device.qdisk.device");
	r->config->sbd_watchdog_ms = sbd_ms ? sbd_ms : cs_sbd_read(/* read_disks */ false);
	r->config->proxmox = host_is_proxmox();
	return rc;
}

/*
 * A reload of corosync changes the keys one at a time, but within one iteration of its main loop.
 * A read that overlaps such a change therefore receives the notification before it ends.
 */
int cs_cmap_read(struct cs_cmap *cmap, struct qd_cs_config *ret_config, char *error, size_t size)
{
	struct cmap_reader r = {
		.cmap = cmap, .config = ret_config, .error = error, .error_size = size
	};
	int rc = 0;

	for (unsigned i = 0; i < CS_READS_MAX; i++) {
		cmap->changed = false;
		rc = read_once(&r);
		if (rc == -ENOTCONN)
			return rc;
		if (cs_cmap_dispatch(cmap) < 0)
			return reader_error(
				&r, -ENOTCONN,
				"lost the connection to corosync while reading its configuration");
		if (!cmap->changed)
			break;
	}
	ret_config->known = rc == 0;
	return rc;
}
