/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the description of a task that qdiskd sends to qdisk-fence-helper.
 *
 * An input that begins with '<' is a cluster.conf. If that is valid, the helper must receive exactly
 * its fence devices, so no value can add a line to the description. Any other input is a description.
 * If the helper accepts it, it must be complete, and all counts and texts must be within bounds.
 */
#include "fuzz.h"

#include <unistd.h>

#include "io/config/clusterconf.h"
#include "io/fence/task.c"

static struct qd_config sent, received; /* large */

static int parse(char *text, struct fence_task *ret_task)
{
	memset(&received, 0, sizeof(received));
	return fence_task_parse(text, &received, ret_task);
}

/* ---- Any description ---- */

static void devices_check(const struct qd_fence_device *device, uint32_t count)
{
	MUST(count <= QD_DEVICES_MAX);
	for (const struct qd_fence_device *d = device; d < device + count; d++)
		MUST(d->name < received.pool_used && d->agent < received.pool_used &&
		     d->args < received.pool_used);
}

static void description_check(char *text)
{
	const bool has_end = strstr(text, "end") != NULL;
	struct fence_task task;

	if (parse(text, &task) != 0)
		return;
	MUST(has_end);
	MUST(!strchr(task.name, '\n') && !strchr(task.cib_path, '\n'));
	MUST(received.pool_used <= QD_POOL_BYTES && received.pool[received.pool_used - 1] == '\0');
	MUST(received.pool[0] == '\0' && received.node_count <= QD_NODE_MAX);
	for (uint32_t i = 0; i < received.node_count; i++) {
		const struct qd_config_node *node = &received.node[i];

		MUST(node->method_count <= QD_METHODS_MAX);
		for (uint32_t m = 0; m < node->method_count; m++)
			devices_check(node->method[m].device, node->method[m].device_count);
		devices_check(node->unfence, node->unfence_count);
	}
}

/* ---- The description of a cluster.conf ---- */

static bool texts_equal(qd_text in_sent, qd_text in_received)
{
	return strcmp(qd_config_text(&sent, in_sent), qd_config_text(&received, in_received)) == 0;
}

static void devices_compare(const struct qd_fence_device *a, const struct qd_fence_device *b,
			    uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		MUST(texts_equal(a[i].name, b[i].name) && texts_equal(a[i].agent, b[i].agent) &&
		     texts_equal(a[i].args, b[i].args));
}

static void nodes_compare(const struct qd_config_node *a, const struct qd_config_node *b)
{
	MUST(b && strcmp(a->name, b->name) == 0);
	MUST(a->method_count == b->method_count && a->unfence_count == b->unfence_count);
	for (uint32_t m = 0; m < a->method_count; m++) {
		MUST(a->method[m].device_count == b->method[m].device_count);
		devices_compare(a->method[m].device, b->method[m].device,
				a->method[m].device_count);
	}
	devices_compare(a->unfence, b->unfence, a->unfence_count);
}

static void transfer_check(const struct qd_config_node *victim, const struct qd_config_node *self)
{
	struct fence_task task = fence_task_of(&sent, victim->node_id, self->node_id, victim->name);
	char *text = task_describe(&task), *truncated = text ? strdup(text) : NULL;

	MUST(truncated);
	truncated[strlen(text) - strlen("end\n")] = '\0';
	MUST(parse(truncated, &task) == -EINVAL);
	MUST(parse(text, &task) == 0);
	MUST(task.node_id == victim->node_id && task.self_id == self->node_id);
	MUST(strcmp(task.name, victim->name) == 0 && strcmp(task.cib_path, CIB_FILE) == 0);
	MUST(received.node_count == (victim == self ? 1u : 2u));
	nodes_compare(victim, qd_config_node_of(&received, victim->node_id));
	nodes_compare(self, qd_config_node_of(&received, self->node_id));
	free(truncated);
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	char *text = fuzz_text(&f), error[CLUSTERCONF_ERROR_LEN];
	int fd = fuzz_file(text, size);

	if (text[0] != '<')
		description_check(text);
	else if (clusterconf_read(fd, "cluster.conf", &sent, error, sizeof(error)) == 0 &&
		 sent.node_count > 0)
		transfer_check(&sent.node[sent.node_count - 1], &sent.node[0]);
	(void)close(fd);
	free(text);
	return 0;
}
