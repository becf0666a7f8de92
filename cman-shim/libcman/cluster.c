/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: queries about the cluster as a whole, such as its name, version, votes and quorum. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "private.h"

#define ADDRESSES_OFFSET offsetof(cman_extra_info_t, ei_addresses)

/* ---- Reading from cmap ---- */

/*
 * Get the configured cluster ID, or else compute one from the cluster name. An invalid configured
 * ID is ignored, so that the call still succeeds.
 */
static int cluster_id(struct cman_stack *s, const char *name, uint16_t *ret_id)
{
	char hash[8] = "";
	uint64_t id = 0;
	int error = stack_get_number(s, CMAN_KEY_CLUSTER_ID, UINT16_MAX, &id);

	if (!error || error == -ENOENT || error == -EINVAL)
		error = stack_get_text(s, CMAN_KEY_HASH, hash, sizeof(hash));
	if (error && error != -ENOENT && error != -EINVAL)
		return error;
	*ret_id = id ? (uint16_t)id : text_cluster_id(name, hash);
	return 0;
}

static struct cman_node_address multicast_address(struct cman_stack *s, int i)
{
	char key[64], text[64] = "";

	(void)snprintf(key, sizeof(key), "totem.interface.%d.broadcast", i);
	if (stack_get_text(s, key, text, sizeof(text)) == 0 && strcmp(text, "yes") == 0)
		return text_address("255.255.255.255");
	(void)snprintf(key, sizeof(key), "totem.interface.%d.mcastaddr", i);
	if (stack_get_text(s, key, text, sizeof(text)) != 0)
		return text_address("");
	return text_address(text);
}

/* Only the udp transport has multicast addresses and records them in cmap. */
static void load_multicast(struct cman_cluster_settings *f, struct cman_stack *s)
{
	char text[64] = "";
	const bool any = stack_get_text(s, "totem.transport", text, sizeof(text)) == 0 &&
			 strcmp(text, "udp") == 0;

	for (int i = 0; i < CMAN_LINKS_MAX; i++)
		f->multicast[i] = any ? multicast_address(s, i) : text_address("");
}

int cluster_load(struct cman_cluster_settings *f, struct cman_stack *s)
{
	uint64_t version = 0;
	int error = stack_get_text(s, "totem.cluster_name", f->name, sizeof(f->name));

	if (!error || error == -ENOENT)
		error = cluster_id(s, f->name, &f->id);
	if (!error)
		error = stack_get_version(s, &version);
	if (error)
		return error;
	f->config_version = (unsigned)version;
	load_multicast(f, s);
	return 0;
}

/* ---- Public functions ---- */

CMAN_PUBLIC int cman_is_quorate(cman_handle_t handle)
{
	const struct cman_stack *s = cache_get(handle, 0);

	return s ? s->view.quorate : -1;
}

CMAN_PUBLIC int cman_is_active(cman_handle_t handle)
{
	return cache_get(handle, 0) ? 1 : -1; /* any reply proves that corosync is running */
}

CMAN_PUBLIC int cman_get_subsys_count(cman_handle_t handle)
{
	return cman_is_active(handle);
}

CMAN_PUBLIC int cman_get_version(cman_handle_t handle, cman_version_t *version)
{
	const struct cman_stack *s = cache_get(handle, CACHE_CLUSTER);

	if (!s || !version)
		return s ? handle_fail(-EINVAL) : -1;
	version->cv_major = CMAN_PROTOCOL_MAJOR;
	version->cv_minor = CMAN_PROTOCOL_MINOR;
	version->cv_patch = CMAN_PROTOCOL_PATCH;
	version->cv_config = s->cache.cluster.config_version;
	return 0;
}

CMAN_PUBLIC int cman_get_cluster(cman_handle_t handle, cman_cluster_t *clinfo)
{
	const struct cman_stack *s = cache_get(handle, CACHE_CLUSTER);
	const char *name = s ? s->cache.cluster.name : "";

	if (!s || !clinfo)
		return s ? handle_fail(-EINVAL) : -1;
	memset(clinfo, 0, sizeof(*clinfo));
	memcpy(clinfo->ci_name, name, strnlen(name, MAX_CLUSTER_NAME_LEN));
	clinfo->ci_number = s->cache.cluster.id;
	clinfo->ci_generation = (uint32_t)s->membership.id.seq;
	return 0;
}

/* Store an address at index `i` of the array that follows the fixed part of `info`. */
static void store_address(cman_extra_info_t *info, int i, struct cman_node_address address)
{
	struct sockaddr_storage storage;

	memset(&storage, 0, sizeof(storage));
	memcpy(&storage, address.cna_address, sizeof(address.cna_address));
	memcpy((char *)info + ADDRESSES_OFFSET + (size_t)i * sizeof(storage), &storage,
	       sizeof(storage));
}

/* Store the multicast addresses and then the node's addresses, for as many interfaces as fit. */
static void extra_addresses(const struct cman_stack *s, cman_extra_info_t *info, size_t maxlen)
{
	const size_t fit = (maxlen - ADDRESSES_OFFSET) / (2 * sizeof(struct sockaddr_storage));
	const struct table_node *own = table_by_id(&s->cache.table, s->node_id);
	int count = own ? (int)own->address_count : 0;

	if ((size_t)count > fit)
		count = (int)fit;
	for (int i = 0; i < count; i++) {
		store_address(info, i, s->cache.cluster.multicast[i]);
		store_address(info, count + i, own->addresses[i]);
	}
	info->ei_num_addresses = count;
}

static void extra_votes(const struct votequorum_info *votes, cman_extra_info_t *info)
{
	info->ei_node_state = text_node_state(votes->node_state);
	info->ei_flags = (votes->flags & VOTEQUORUM_INFO_TWONODE) ? CMAN_EXTRA_FLAG_2NODE : 0;
	info->ei_node_votes = (int)votes->node_votes;
	info->ei_total_votes = (int)votes->total_votes;
	info->ei_expected_votes = (int)votes->highest_expected;
	info->ei_quorum = (int)votes->quorum;
}

/* Port p is bit p%8 of byte p/8. Port 0 belongs to CMAN itself and is always reported as bound. */
static void extra_ports(const struct cman_stack *s, char ports[32])
{
	ports[0] = 1;
	for (unsigned i = 0; i < s->cache.ports.count; i++) {
		const struct cman_port *p = &s->cache.ports.list[i];

		if (p->node_id == s->node_id)
			ports[p->port / 8] = (char)(ports[p->port / 8] | 1 << p->port % 8);
	}
}

CMAN_PUBLIC int cman_get_extra_info(cman_handle_t handle, cman_extra_info_t *info, int maxlen)
{
	const struct cman_stack *s =
		cache_get(handle, CACHE_MEMBER | CACHE_NODES | CACHE_CLUSTER | CACHE_PORTS);

	if (!s)
		return -1;
	if (!info || maxlen < (int)sizeof(*info))
		return handle_fail(-EINVAL);
	memset(info, 0, (size_t)maxlen);
	extra_votes(&s->own, info);
	for (unsigned i = 0; i < s->cache.table.count; i++)
		info->ei_members += s->cache.table.nodes[i].member;
	extra_ports(s, info->ei_ports);
	extra_addresses(s, info, (size_t)maxlen);
	return 0;
}
