/* SPDX-License-Identifier: BSD-3-Clause */
/* Check of /etc/hosts; see hosts.h. The resolver is not used, because it could wait for DNS. */
#include "hosts.h"

#include <string.h>

#define HOSTS "/etc/hosts"

static bool is_loopback(const char *address)
{
	return strncmp(address, "127.", 4) == 0 || strcmp(address, "::1") == 0;
}

static bool is_node(const struct qd_config *c, const char *name)
{
	for (uint32_t i = 0; i < c->node_count && i < QD_NODE_MAX; i++) {
		if (strcasecmp(c->node[i].name, name) == 0)
			return !c->node[i].address; /* an explicit address needs no lookup */
	}
	return false;
}

struct hosts_loopback hosts_loopback(FILE *file, const struct qd_config *config)
{
	struct hosts_loopback found = { .name = "" };
	char line[1024];

	while (file && config->node_count > 1 && !found.name[0] &&
	       fgets(line, sizeof(line), file)) {
		char *rest = line, *address, *name;

		line[strcspn(line, "#\n")] = '\0';
		address = strtok_r(rest, " \t", &rest);
		if (!address || !is_loopback(address))
			continue;
		while ((name = strtok_r(rest, " \t", &rest)) && !found.name[0]) {
			if (!is_node(config, name))
				continue;
			(void)snprintf(found.name, sizeof(found.name), "%s", name);
			(void)snprintf(found.address, sizeof(found.address), "%s", address);
		}
	}
	return found;
}

struct hosts_loopback hosts_loopback_local(const struct qd_config *config)
{
	FILE *file = fopen(HOSTS, "re");
	const struct hosts_loopback found = hosts_loopback(file, config);

	if (file)
		(void)fclose(file); /* read only */
	return found;
}
