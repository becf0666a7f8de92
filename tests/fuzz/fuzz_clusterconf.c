/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the configuration parser with cluster.conf or corosync.conf. qdiskd's own
 * validation must accept whatever the parser accepts, and resolving the parameters must yield
 * either valid parameters or findings. A parse error must be a single line that names the file.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/config/clusterconf.h"
#include "core/params/corosync_conf.h"
#include "io/config/config.h"
#include "fuzz_params.h"

static struct qd_config config;

/*
 * Assert that a line of the generated corosync.conf is well-formed. Return 1 if it opens a section,
 * -1 if it closes one, and 0 if it is empty or has the form "name: value".
 */
static int line_depth(const char *line, size_t length)
{
	const char *at = line + strspn(line, "\t"), *end = line + length;
	size_t name = strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789_");

	if (at == end)
		return 0;
	if (end - at == 1 && *at == '}')
		return -1;
	MUST(name > 0);
	if (strncmp(at + name, " {\n", 3) == 0)
		return 1;
	MUST(strncmp(at + name, ": ", 2) == 0 && end - at > (ptrdiff_t)name + 2);
	for (at += name + 2; at < end; at++)
		MUST((unsigned char)*at >= ' ' && *at != 0x7f && *at != '{'); /* '}' is safe */
	return 0;
}

/* Generate corosync.conf, and assert that no configured value can inject a section into it. */
static void check_corosync_conf(const struct qd_params *params)
{
	static struct corosync_conf conf;
	char error[CLUSTERCONF_ERROR_LEN] = "";
	int depth = 0;

	if (!corosync_conf_write(&config, params, &conf, error, sizeof(error))) {
		MUST(error[0] && fuzz_one_line(error));
		return;
	}
	MUST(conf.length < sizeof(conf.text) && strlen(conf.text) == conf.length);
	for (const char *line = conf.text; *line; line = strchr(line, '\n') + 1) {
		MUST(strchr(line, '\n'));
		depth += line_depth(line, strcspn(line, "\n"));
		MUST(depth >= 0 && depth <= 3);
	}
	MUST(depth == 0);
	for (uint32_t i = 0; i < conf.remark_count; i++)
		MUST(fuzz_one_line(conf.remark[i]));
}

/*
 * Resolve the parameters twice: first without corosync's runtime configuration, and then with a
 * typical one that has the nodes of the file.
 */
static void check_params(void)
{
	struct qd_cs_config *cs_config = calloc(1, sizeof(*cs_config));
	const struct qd_params *params;

	MUST(cs_config);
	params = fuzz_params_check(&config, cs_config);
	if (params || config.quorumd_line == 0)
		check_corosync_conf(params);
	cs_config->known = true;
	cs_config->node_id = 1;
	cs_config->token_ms = 3000;
	cs_config->consensus_ms = 3600;
	cs_config->device_timeout_ms = 1400;
	cs_config->device_sync_timeout_ms = 3000;
	cs_config->device_votes = cs_config->expected_votes = QD_UNSET;
	for (uint32_t i = 0; i < config.node_count; i++) {
		cs_config->node[i].node_id = config.node[i].node_id;
		cs_config->node[i].votes = config.node[i].votes;
		memcpy(cs_config->node[i].name, config.node[i].name,
		       sizeof(cs_config->node[i].name));
	}
	cs_config->node_count = config.node_count;
	(void)fuzz_params_check(&config, cs_config);
	free(cs_config);
}

/* Treat the input as corosync.conf if it begins with a comment or a section name. */
static bool is_corosync_conf(const uint8_t *data, size_t size)
{
	return size && (data[0] == '#' || (data[0] >= 'a' && data[0] <= 'z'));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const char *path = is_corosync_conf(data, size) ? CONFIG_COROSYNC : CONFIG_FILE;
	char error[CLUSTERCONF_ERROR_LEN] = "";
	int fd = fuzz_file(data, size), status;

	((unsigned char *)&config)[0] = 0x77;
	status = clusterconf_read(fd, path, &config, error, sizeof(error));
	(void)close(fd);
	if (status == 0) {
		const char *wrong;

		if (config.corosync_conf_only)
			memcpy(config.file, path, strlen(path) + 1); /* as config.c does */
		wrong = config_invalid(&config);
		MUST(wrong == NULL);
		(void)config_names_device(&config, error, sizeof(error));
		MUST(fuzz_one_line(error));
		check_params();
	} else {
		MUST(status < 0);
		MUST(strstr(error, strrchr(path, '/') + 1) != NULL);
		MUST(strlen(error) < sizeof(error));
		MUST(fuzz_one_line(error));
		MUST(((unsigned char *)&config)[0] == 0x77); /* `config` must be unchanged */
	}
	return 0;
}
