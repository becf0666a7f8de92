/* SPDX-License-Identifier: BSD-3-Clause */
/* Load Pacemaker's configuration within its limits, and extract the hints. See cib.h. */
#include "cib_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "io/system/file.h"

/* Where a failure is described. */
struct complaint {
	const char *file;
	char *text;
	size_t size;
};

/* ---- Nodes ---- */

/* Return the node ID if the node can have a slot on the quorum disk, and 0 otherwise. The CIB also
 * lists remote nodes. */
static uint32_t member_id(const xmlNode *node)
{
	const char *type = xml_get(node, "type"), *text = xml_get(node, "id");
	char *end;
	const unsigned long id = text ? strtoul(text, &end, 10) : 0;

	if (!id || *end || id > QD_NODE_MAX || (type && strcmp(type, "member") != 0))
		return 0;
	return cib_is_word(xml_get(node, "uname")) ? (uint32_t)id : 0;
}

static void nodes_read(struct cib *cib, const xmlNode *ret_element[QD_NODE_MAX])
{
	for_each_element (e, cib_section(cib, "nodes"), "node") {
		struct cib_node *node = &cib->node[cib->node_count];

		if (!member_id(e) || cib->node_count == QD_NODE_MAX)
			continue;
		ret_element[cib->node_count] = e;
		node->id = member_id(e);
		node->bit = qd_bit(++cib->node_count);
		cib_name_copy(node->name, xml_get(e, "uname"), "");
	}
}

/* ---- Failures ---- */

/* Release what has been read, describe the negative errno `rc`, and return it. */
static int failure(struct cib *cib, struct complaint to, int rc)
{
	cib_done(cib);
	(void)snprintf(to.text, to.size, "%s: cannot read: %s", to.file, strerror(-rc));
	return rc;
}

static int refusal(struct cib *cib, struct complaint to, enum cib_limit limit)
{
	cib_done(cib);
	cib->exceeds = limit;
	(void)snprintf(to.text, to.size, "%s", cib_limit_text(limit));
	return -EFBIG;
}

/* ---- The document ---- */

static int hints_read(struct cib *cib, struct complaint to)
{
	const xmlNode *node[QD_NODE_MAX] = { NULL };
	int rc;

	cib->tree->configuration = xml_child(xmlDocGetRootElement(cib->tree->doc), "configuration");
	cib->has_configuration = cib->tree->configuration != NULL;
	nodes_read(cib, node);
	cib_properties_read(cib);
	cib_services_read(cib);
	rc = cib_primitives_read(cib);
	if (rc == -EFBIG)
		return refusal(cib, to, CIB_LIMIT_DEVICES);
	if (rc == 0)
		rc = cib_devices_read(cib);
	if (rc == 0)
		rc = cib_levels_read(cib, node);
	if (rc == -EFBIG)
		return refusal(cib, to, CIB_LIMIT_LEVELS);
	return rc == 0 ? 0 : failure(cib, to, rc);
}

static int document_read(const char *xml, size_t size, struct cib *cib, struct complaint to)
{
	int line = 0;

	if (size > CIB_BYTES_MAX)
		return refusal(cib, to, CIB_LIMIT_BYTES);
	cib->tree = calloc(1, sizeof(*cib->tree));
	if (!cib->tree)
		return failure(cib, to, -ENOMEM);
	cib->tree->doc = xml_parse(xml, size, &line);
	if (cib->tree->doc)
		return hints_read(cib, to);
	cib_done(cib);
	(void)snprintf(to.text, to.size, "%s:%d: not well-formed XML, or has a document type",
		       to.file, line ? line : 1);
	return -EINVAL;
}

int cib_parse(const char *xml, size_t size, struct cib *ret, char *error, size_t error_size)
{
	memset(ret, 0, sizeof(*ret));
	return document_read(xml, size, ret, (struct complaint){ CIB_NAME, error, error_size });
}

/* Pacemaker never changes the file in place, so its size stays as it is. */
static int contents_read(int fd, size_t size, struct cib *cib, struct complaint to)
{
	char *xml = malloc(size + 1);
	const ssize_t used = xml ? read(fd, xml, size) : -1;
	const int rc =
		used < 0 ? failure(cib, to, -errno) : document_read(xml, (size_t)used, cib, to);

	free(xml);
	return rc;
}

int cib_read(const char *path, struct cib *ret, char *error, size_t error_size)
{
	const struct complaint to = { path, error, error_size };
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK), rc;
	struct stat st;

	memset(ret, 0, sizeof(*ret));
	if (fd < 0 || fstat(fd, &st) != 0)
		rc = failure(ret, to, -errno);
	else if (st.st_size > (off_t)CIB_BYTES_MAX)
		rc = refusal(ret, to, CIB_LIMIT_BYTES);
	else
		rc = contents_read(fd, (size_t)st.st_size, ret, to);
	fd_close(&fd);
	return rc;
}

void cib_done(struct cib *cib)
{
	for (uint32_t i = 0; i < cib->level_count; i++)
		free(cib->level[i].devices);
	free(cib->level);
	free(cib->device);
	if (cib->tree) {
		xmlHashFree(cib->tree->device_by_id, NULL);
		xmlFreeDoc(cib->tree->doc);
		free(cib->tree);
	}
	memset(cib, 0, sizeof(*cib));
}
