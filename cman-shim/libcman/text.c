/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: converts corosync's strings, error codes and states to their CMAN equivalents. */
#include "text.h"

#include <arpa/inet.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define FNV_START 0x811c9dc5u
#define FNV_PRIME 0x01000193u

bool text_split_key(const char *key, const char *prefix, uint32_t *ret_number,
		    const char **ret_field)
{
	size_t length = strlen(prefix);
	unsigned long number;
	char *end;

	if (strncmp(key, prefix, length) != 0)
		return false;
	key += length;
	if (*key < '0' || *key > '9')
		return false;
	errno = 0;
	number = strtoul(key, &end, 10);
	if (errno || number > UINT32_MAX || *end != '.')
		return false;
	*ret_number = (uint32_t)number;
	*ret_field = end + 1;
	return true;
}

struct cman_node_address text_address(const char *text)
{
	struct cman_node_address address;
	struct sockaddr_in in4 = { .sin_family = AF_INET };
	struct sockaddr_in6 in6 = { .sin6_family = AF_INET6 };

	memset(&address, 0, sizeof(address));
	memcpy(address.cna_address, &in4, sizeof(in4));
	if (inet_pton(AF_INET, text, &in4.sin_addr) == 1) {
		address.cna_addrlen = sizeof(in4);
		memcpy(address.cna_address, &in4, sizeof(in4));
	} else if (inet_pton(AF_INET6, text, &in6.sin6_addr) == 1) {
		address.cna_addrlen = sizeof(in6);
		memcpy(address.cna_address, &in6, sizeof(in6));
	}
	return address;
}

struct cman_node_address text_member_address(const char *text)
{
	const char *start = strstr(text, "ip(");
	const char *end = start ? strchr(start, ')') : NULL;
	char one[INET6_ADDRSTRLEN] = "";

	if (end && (size_t)(end - start - 3) < sizeof(one))
		memcpy(one, start + 3, (size_t)(end - start - 3));
	return text_address(one);
}

int text_errno(cs_error_t rc)
{
	static const struct {
		cs_error_t rc;
		int error;
	} table[] = {
		{ CS_OK, 0 },
		{ CS_ERR_LIBRARY, EHOSTDOWN },
		{ CS_ERR_BAD_HANDLE, EHOSTDOWN },
		{ CS_ERR_NOT_EXIST, ENOENT },
		{ CS_ERR_NAME_NOT_FOUND, ENOENT },
		{ CS_ERR_INVALID_PARAM, EINVAL },
		{ CS_ERR_TOO_BIG, EINVAL },
		{ CS_ERR_EXIST, EBUSY },
		{ CS_ERR_BUSY, EBUSY },
		{ CS_ERR_TRY_AGAIN, EAGAIN },
		{ CS_ERR_NO_MEMORY, ENOMEM },
		{ CS_ERR_ACCESS, EPERM },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		if (table[i].rc == rc)
			return table[i].error;
	}
	return EIO;
}

int text_errno_connect(cs_error_t rc)
{
	if (rc == CS_ERR_ACCESS)
		return EACCES;
	if (rc == CS_OK || rc == CS_ERR_TRY_AGAIN || rc == CS_ERR_NO_MEMORY)
		return text_errno(rc);
	return ECONNREFUSED;
}

/* The sum treats bytes as signed, as corosync does. This matters for names with non-ASCII bytes. */
uint16_t text_cluster_id(const char *name, const char *hash)
{
	const bool sum =
		strcmp(hash, "no") == 0 || strcmp(hash, "off") == 0 || strcmp(hash, "0") == 0;
	uint32_t value = sum ? 0 : FNV_START;

	for (; *name; name++) {
		const int byte = (signed char)*name;

		value = sum ? 2 * value + (uint32_t)byte : (value ^ (uint8_t)byte) * FNV_PRIME;
	}
	return (uint16_t)(sum ? value : value >> 16 ^ value);
}

int text_node_state(unsigned votequorum_state)
{
	if (votequorum_state == VOTEQUORUM_NODESTATE_MEMBER)
		return CLUSTER_NODESTATE_MEMBER;
	return votequorum_state == VOTEQUORUM_NODESTATE_LEAVING ? CLUSTER_NODESTATE_LEAVING
								: CLUSTER_NODESTATE_DEAD;
}
