/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses the strings in corosync's cmap, and converts corosync's error codes and states to their
 * CMAN equivalents. These functions perform no I/O.
 */
#ifndef QD_LIBCMAN_TEXT_H
#define QD_LIBCMAN_TEXT_H

#include <stdbool.h>
#include <stdint.h>

#include <corosync/corotypes.h>

#include "libcman.h"

/**
 * Split a key such as "nodelist.node.3.name" into its number and its field.
 *
 * @param prefix          the part before the number, such as "nodelist.node."
 * @param[out] ret_field  points into `key`, after the dot that follows the number
 * @return false if the key does not have this form
 */
bool text_split_key(const char *key, const char *prefix, uint32_t *ret_number,
		    const char **ret_field);

/**
 * Convert a numeric IPv4 or IPv6 address to a node address. Any other text, such as a host name,
 * yields 0.0.0.0 with length 0, because programs for CMAN print addresses without checking the
 * length.
 */
struct cman_node_address text_address(const char *text);

/**
 * Return the first address in a value of "runtime.members.N.ip", such as
 * "r(0) ip(192.0.2.1) r(1) ip(198.51.100.1) ". The length is 0 if there is none.
 */
struct cman_node_address text_member_address(const char *text);

/** Convert the result of a call on an open corosync handle to a positive errno, or 0 for CS_OK. */
int text_errno(cs_error_t rc);

/**
 * Convert the result of a connection attempt to a positive errno, or 0 for CS_OK. Any error other
 * than EACCES, ENOMEM and EAGAIN is taken to mean that corosync is not running: ECONNREFUSED.
 */
int text_errno_connect(cs_error_t rc);

/**
 * Compute the 16-bit cluster ID that CMAN derived from a cluster name. See cman_tool(8), "Cluster
 * id".
 *
 * @param hash  the attribute hash_cluster_id of <cman>. "no", "off" and "0" select the sum of RHEL
 *              5; any other string selects the FNV hash of RHEL 6.
 */
uint16_t text_cluster_id(const char *name, const char *hash);

/** Convert a votequorum node state to the corresponding CLUSTER_NODESTATE_ constant of CMAN. */
int text_node_state(unsigned votequorum_state);

#endif
