/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: builds the table of all nodes that are configured or have been members, from cmap. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "private.h"

#define NODELIST "nodelist.node."
#define MEMBERS	 "runtime.members."

static struct table_node *table_add(struct cman_table *t)
{
	struct table_node *nodes = NULL;

	if (t->count < CMAN_TABLE_MAX)
		nodes = realloc(t->nodes, (t->count + 1) * sizeof(*nodes));
	if (!nodes)
		return NULL;
	t->nodes = nodes;
	return memset(&nodes[t->count++], 0, sizeof(*nodes));
}

/*
 * Find or add an entry. `number` is a position in the nodelist if `configured` is true, and a node
 * ID otherwise. A node that is not configured gets the placeholder name "Node<id>".
 */
static struct table_node *table_at(struct cman_table *t, bool configured, uint32_t number)
{
	struct table_node *node;

	for (unsigned i = 0; i < t->count; i++) {
		if ((configured ? t->nodes[i].position : t->nodes[i].id) == number)
			return &t->nodes[i];
	}
	node = table_add(t);
	if (node && configured) {
		node->position = number;
		node->votes = 1;
	} else if (node) {
		node->id = number;
		(void)snprintf(node->name, sizeof(node->name), "Node%u", number);
	}
	return node;
}

enum kind { NUMBER, TEXT, FIRST_ADDRESS, STATUS, ADDRESSES };

/*
 * The cmap keys that are read, of the form PREFIX NUMBER "." FIELD, and where each one is stored.
 */
static const struct {
	const char *prefix, *field;
	enum kind kind;
	size_t offset, size;
} keys[] = {
#define AT(field) offsetof(struct table_node, field), sizeof(((struct table_node *)NULL)->field)
	{ NODELIST, "name", TEXT, AT(name) },
	{ NODELIST, "ring0_addr", FIRST_ADDRESS, AT(name) },
	{ NODELIST, "nodeid", NUMBER, AT(id) },
	{ NODELIST, "quorum_votes", NUMBER, AT(votes) },
	{ MEMBERS, "status", STATUS, AT(member) },
	{ MEMBERS, "ip", ADDRESSES, AT(addresses) },
#undef AT
};

/* Read the value of `key`, which matches keys[i], into the node. */
static int load_value(struct cman_stack *s, const char *key, unsigned i, struct table_node *node)
{
	char *at = (char *)node + keys[i].offset, text[512];
	uint64_t number;
	int error;

	if (keys[i].kind == NUMBER) {
		error = stack_get_number(s, key, UINT32_MAX, &number);
		if (!error)
			*(uint32_t *)(void *)at = (uint32_t)number;
		return error;
	}
	if (keys[i].kind == FIRST_ADDRESS && node->named)
		return 0;
	error = stack_get_text(s, key, text, sizeof(text));
	if (error)
		return error;
	if (keys[i].kind == STATUS)
		node->member = strcmp(text, "joined") == 0;
	else if (keys[i].kind == ADDRESSES)
		node->addresses[0] = text_member_address(text);
	else
		(void)snprintf(at, keys[i].size, "%.*s", (int)keys[i].size - 1, text);
	node->named |= at == node->name && keys[i].kind == TEXT;
	return 0;
}

static int load_key(struct cman_table *t, struct cman_stack *s, const char *prefix, const char *key)
{
	const bool configured = strcmp(prefix, NODELIST) == 0;
	struct table_node *node;
	const char *field;
	uint32_t number;

	if (!text_split_key(key, prefix, &number, &field) || (!configured && !number))
		return 0;
	node = table_at(t, configured, number);
	if (!node)
		return -ENOMEM;
	for (unsigned i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
		if (strcmp(keys[i].prefix, prefix) == 0 && strcmp(keys[i].field, field) == 0)
			return load_value(s, key, i, node);
	}
	return 0;
}

/* Add the information of every cmap key that starts with `prefix` to the table. */
static int load_keys(struct cman_table *t, struct cman_stack *s, const char *prefix)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iter;
	cmap_value_types_t type;
	size_t length;
	cs_error_t rc = CS_RETRY_LOCKED(cmap_iter_init(s->cmap.handle, prefix, &iter));
	int error = 0;

	if (rc != CS_OK)
		return -text_errno(rc);
	while (!error) {
		rc = CS_RETRY(cmap_iter_next(s->cmap.handle, iter, key, &length, &type));
		if (rc != CS_OK)
			break;
		error = load_key(t, s, prefix, key);
		/* The key may have been deleted meanwhile, or have an unexpected type. */
		if (error == -ENOENT || error == -EINVAL)
			error = 0;
	}
	if (!error && rc != CS_ERR_NO_SECTIONS)
		error = -text_errno(rc);
	(void)CS_RETRY_LOCKED(
		cmap_iter_finalize(s->cmap.handle, iter)); /* an error does not matter */
	return error;
}

/*
 * Fill in the local node's ID if the nodelist does not specify it. Remove all other entries without
 * an ID, because only corosync knows which nodes they are.
 */
static void table_settle_ids(struct cman_table *t, struct cman_stack *s)
{
	uint64_t own_position = UINT64_MAX;
	unsigned kept = 0;

	(void)stack_get_number(s, "nodelist.local_node_pos", UINT32_MAX, &own_position);
	for (unsigned i = 0; i < t->count; i++) {
		if (!t->nodes[i].id && t->nodes[i].position == own_position)
			t->nodes[i].id = s->node_id;
		if (t->nodes[i].id)
			t->nodes[kept++] = t->nodes[i];
	}
	t->count = kept;
}

static int compare_ids(const void *a, const void *b)
{
	const struct table_node *x = a;
	const struct table_node *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

/*
 * Read the addresses of the members, which corosync takes from its nodelist. For a member that has
 * been removed from the nodelist, only the first address is known.
 */
static int table_addresses(struct cman_table *t, struct cman_stack *s)
{
	for (unsigned i = 0; i < t->count; i++) {
		struct table_node *node = &t->nodes[i];
		int count = node->member ? stack_addresses(s, node->id, node->addresses) : 0;

		if (count == -ENOENT)
			count = node->addresses[0].cna_addrlen ? 1 : 0;
		if (count < 0)
			return count;
		node->address_count = (unsigned)count;
	}
	return 0;
}

int table_load(struct cman_table *t, struct cman_stack *s)
{
	int error;

	memset(t, 0, sizeof(*t));
	error = load_keys(t, s, NODELIST);
	if (error)
		return error;
	table_settle_ids(t, s);
	error = load_keys(t, s, MEMBERS);
	if (!error)
		error = table_addresses(t, s);
	if (error)
		return error;
	if (t->count)
		qsort(t->nodes, t->count, sizeof(t->nodes[0]), compare_ids);
	return 0;
}

const struct table_node *table_by_id(const struct cman_table *t, uint32_t id)
{
	for (unsigned i = 0; i < t->count; i++) {
		if (t->nodes[i].id == id)
			return &t->nodes[i];
	}
	return NULL;
}

const struct table_node *table_by_name(const struct cman_table *t, const char *name)
{
	for (unsigned i = 0; i < t->count; i++) {
		if (strcmp(t->nodes[i].name, name) == 0)
			return &t->nodes[i];
	}
	return NULL;
}
