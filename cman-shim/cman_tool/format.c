/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * cman_tool: output formatting. It matches CMAN's down to the whitespace, because scripts parse it.
 */
#include "cman_tool.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#define TIME_FORMAT "%Y-%m-%d %H:%M:%S"
#define TIME_SIZE   sizeof("2026-11-21 19:54:50")

const char *cman_tool_error_text(int error)
{
	if (error == ENOTCONN)
		return "Cluster software not started";
	if (error == ENOENT)
		return "Node is not yet a cluster member";
	return strerror(error);
}

/*
 * Format a socket address numerically. The result is "" for 0.0.0.0, which stands for no address.
 */
static void address_text(const void *address, char text[INET6_ADDRSTRLEN])
{
	struct sockaddr_in in4;
	struct sockaddr_in6 in6;
	sa_family_t family;

	text[0] = '\0';
	memcpy(&in4, address, sizeof(in4));
	family = in4.sin_family;
	if (family == AF_INET && in4.sin_addr.s_addr != INADDR_ANY) {
		(void)inet_ntop(AF_INET, &in4.sin_addr, text, INET6_ADDRSTRLEN);
	} else if (family == AF_INET6) {
		memcpy(&in6, address, sizeof(in6));
		(void)inet_ntop(AF_INET6, &in6.sin6_addr, text, INET6_ADDRSTRLEN);
	}
}

/* ---- status ---- */

static const struct {
	const char *word, *title; /* as printed by `nodes -F` and by `status` */
} states[] = {
	[CLUSTER_NODESTATE_JOINING] = { "Joining", "Joining" },
	[CLUSTER_NODESTATE_MEMBER] = { "Member", "Cluster-Member" },
	[CLUSTER_NODESTATE_DEAD] = { "Dead", "Not-in-Cluster" },
	[CLUSTER_NODESTATE_LEAVING] = { "Leaving", "Leaving" },
	[CLUSTER_NODESTATE_DISALLOWED] = { "Disallowed", NULL },
};

static bool is_state(int state)
{
	return state > 0 && state < (int)(sizeof(states) / sizeof(states[0])) && states[state].word;
}

static void print_membership(FILE *out, int state)
{
	if (is_state(state) && states[state].title)
		(void)fprintf(out, "Membership state: %s\n", states[state].title);
	else
		(void)fprintf(out, "Membership state: Unknown: code=%d\n", state);
}

static void print_votes(FILE *out, const struct cman_tool_status *status)
{
	const cman_extra_info_t *info = status->info;

	(void)fprintf(out, "Nodes: %d\n", info->ei_members);
	(void)fprintf(out, "Expected votes: %d\n", info->ei_expected_votes);
	if (status->has_device && status->device.qi_state == CLUSTER_NODESTATE_MEMBER)
		(void)fprintf(out, "Quorum device votes: %d\n", status->device.qi_votes);
	(void)fprintf(out, "Total votes: %d\n", info->ei_total_votes);
	(void)fprintf(out, "Node votes: %d\n", info->ei_node_votes);
	(void)fprintf(out, "Quorum: %d %s\n", info->ei_quorum,
		      status->quorate ? " " : "Activity blocked");
}

static void print_flags(FILE *out, int flags)
{
	static const struct {
		int flag;
		const char *word;
	} flag_names[] = {
		{ CMAN_EXTRA_FLAG_2NODE, "2node" },
		{ CMAN_EXTRA_FLAG_SHUTDOWN, "Shutdown" },
		{ CMAN_EXTRA_FLAG_ERROR, "Error" },
		{ CMAN_EXTRA_FLAG_DISALLOWED, "DisallowedNodes" },
		{ CMAN_EXTRA_FLAG_DISALLOWED_ENABLED, "DisallowedEnabled" },
		{ CMAN_EXTRA_FLAG_DIRTY, "HaveState" },
	};

	(void)fprintf(out, "Flags:");
	for (size_t i = 0; i < sizeof(flag_names) / sizeof(flag_names[0]); i++) {
		if (flags & flag_names[i].flag)
			(void)fprintf(out, " %s", flag_names[i].word);
	}
	(void)fprintf(out, " \n");
}

static void print_ports(FILE *out, const char ports[32])
{
	(void)fprintf(out, "Ports Bound: ");
	for (unsigned port = 0; port < 256; port++) {
		if ((unsigned char)ports[port / 8] & (1u << (port % 8)))
			(void)fprintf(out, "%u ", port);
	}
	(void)fprintf(out, " \n");
}

/* Print the addresses with indexes `first` to `end` - 1, which are stored at the end of `info`. */
static void print_addresses(FILE *out, const char *title, const cman_extra_info_t *info, int first,
			    int end)
{
	const char *start = (const char *)info + offsetof(cman_extra_info_t, ei_addresses);
	char text[INET6_ADDRSTRLEN];

	(void)fprintf(out, "%s: ", title);
	for (int i = first; i < end; i++) {
		address_text(start + (size_t)i * sizeof(struct sockaddr_storage), text);
		if (text[0])
			(void)fprintf(out, "%s ", text);
	}
	(void)fprintf(out, "\n");
}

void cman_tool_print_status(FILE *out, const struct cman_tool_status *status)
{
	const cman_extra_info_t *info = status->info;
	const cman_version_t *version = &status->version;
	const int interfaces = info->ei_num_addresses;

	(void)fprintf(out, "Version: %u.%u.%u\n", version->cv_major, version->cv_minor,
		      version->cv_patch);
	(void)fprintf(out, "Config Version: %d\n", (int)version->cv_config);
	(void)fprintf(out, "Cluster Name: %s\n", status->cluster.ci_name);
	(void)fprintf(out, "Cluster Id: %d\n", status->cluster.ci_number);
	(void)fprintf(out, "Cluster Member: Yes\n");
	(void)fprintf(out, "Cluster Generation: %d\n", (int)status->cluster.ci_generation);
	print_membership(out, info->ei_node_state);
	print_votes(out, status);
	(void)fprintf(out, "Active subsystems: %d\n", status->subsystems);
	print_flags(out, info->ei_flags);
	print_ports(out, info->ei_ports);
	(void)fprintf(out, "Node name: %s\n", status->node.cn_name);
	(void)fprintf(out, "Node ID: %u\n", (unsigned)status->node.cn_nodeid);
	print_addresses(out, "Multicast addresses", info, 0, interfaces);
	print_addresses(out, "Node addresses", info, interfaces, 2 * interfaces);
}

/* ---- nodes ---- */

static char state_letter(int member)
{
	if (member == 1)
		return 'M';
	return member == 0 ? 'X' : '?';
}

/*
 * Format the time at which the node joined. The result is "" for a non-member or an unknown time.
 */
static void join_time_text(const cman_node_t *node, char text[TIME_SIZE])
{
	struct tm tm;

	if (node->cn_member == 0 || node->cn_jointime.tv_sec == 0 ||
	    !localtime_r(&node->cn_jointime.tv_sec, &tm) ||
	    strftime(text, TIME_SIZE, TIME_FORMAT, &tm) == 0)
		text[0] = '\0';
}

void cman_tool_print_row(FILE *out, const struct cman_tool_row *row, bool addresses)
{
	const cman_node_t *node = &row->node;
	char text[INET6_ADDRSTRLEN];
	char joined[TIME_SIZE];

	join_time_text(node, joined);
	(void)fprintf(out, "%4u   %c  %5d   %19s  %s\n", (unsigned)node->cn_nodeid,
		      state_letter(node->cn_member), node->cn_incarnation, joined, node->cn_name);
	if (!addresses || row->address_count == 0)
		return;
	(void)fprintf(out, "       Addresses: ");
	for (int i = 0; i < row->address_count; i++) {
		address_text(row->addresses[i].cna_address, text);
		(void)fprintf(out, "%s ", text);
	}
	(void)fprintf(out, "\n");
}

static void print_column(FILE *out, const struct cman_tool_row *row, const char *column)
{
	const int state = row->extra.cnx_state;
	char text[INET6_ADDRSTRLEN];

	if (strcmp(column, "id") == 0) {
		(void)fprintf(out, "%u ", (unsigned)row->node.cn_nodeid);
	} else if (strcmp(column, "name") == 0) {
		(void)fprintf(out, "%s ", row->node.cn_name);
	} else if (strcmp(column, "type") == 0) {
		(void)fprintf(out, "%c ", state_letter(row->node.cn_member));
	} else if (strcmp(column, "votes") == 0) {
		(void)fprintf(out, "%d ", row->extra.cnx_votes);
	} else if (strcmp(column, "exp") == 0) {
		(void)fprintf(out, "%d ", row->extra.cnx_expected_votes);
	} else if (strcmp(column, "state") == 0) {
		(void)fprintf(out, "%s ", is_state(state) ? states[state].word : "Unknown");
	} else if (strcmp(column, "addr") == 0) {
		for (int i = 0; i < row->address_count; i++) {
			address_text(row->addresses[i].cna_address, text);
			(void)fprintf(out, "%s%s", i ? "," : "", text);
		}
		(void)fprintf(out, " ");
	}
}

void cman_tool_print_columns(FILE *out, const struct cman_tool_row *row, const char *columns)
{
	char column[8];

	for (; *columns; columns += *columns == ',') {
		const size_t length = strcspn(columns, ",");

		(void)snprintf(column, sizeof(column), "%.*s", (int)length, columns);
		print_column(out, row, column);
		columns += length;
	}
	(void)fprintf(out, "\n");
}

bool cman_tool_is_placeholder(const cman_node_t *node)
{
	char name[32];

	(void)snprintf(name, sizeof(name), "Node%u", (unsigned)node->cn_nodeid);
	return strcmp(node->cn_name, name) == 0;
}
