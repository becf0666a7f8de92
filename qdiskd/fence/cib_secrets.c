/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Lookup of the secrets that Pacemaker keeps outside the CIB, as set with cibsecret or "crm
 * resource secret". The parameter's value in the CIB is "lrm://", and a file on each node has the
 * real value.
 */
#include "session.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define STORED "lrm://"

/* Read the file DIR/DEVICE/KEY and strip trailing white space. Returns 0 or a negative errno. */
static int value_read(const char *dir, const char *device, const char *key, size_t key_size,
		      char *ret_value, size_t size)
{
	char path[QD_PATH_LEN + 2 * QD_NODE_NAME_LEN];
	ssize_t n;
	int fd;

	(void)snprintf(path, sizeof(path), "%s/%s/%.*s", dir, device, (int)key_size, key);
	fd = strstr(path, "..") ? -1 : open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	if (fd < 0)
		return -ENOENT;
	n = read(fd, ret_value, size - 1);
	(void)close(fd); /* an error does not matter: it was only read */
	while (n > 0 && (unsigned char)ret_value[n - 1] <= ' ')
		n--;
	if (n <= 0)
		return -ENOENT;
	ret_value[n] = '\0';
	return memchr(ret_value, '\n', (size_t)n) ? -EINVAL : 0;
}

/* Copy the key=value lines, replacing each "lrm://" with the stored secret. */
static int args_fill(const char *args, const char *device, const char *dir, char *ret_args,
		     size_t size)
{
	size_t used = 0;

	for (; *args; args += strcspn(args, "\n") + 1) {
		int length = (int)strcspn(args, "\n"), n;
		size_t key = strcspn(args, "=\n");
		char value[1024] = "";

		if (strncmp(args + key, "=" STORED "\n", sizeof("=" STORED)) == 0) {
			n = value_read(dir, device, args, key, value, sizeof(value));
			if (n < 0)
				return n;
			length = (int)key + 1;
		}
		n = snprintf(ret_args + used, size - used, "%.*s%s\n", length, args, value);
		if (n < 0 || (size_t)n >= size - used)
			return -E2BIG;
		used += (size_t)n;
	}
	return 0;
}

static int device_fill(struct qd_config *config, struct qd_fence_device *device, const char *dir)
{
	const char *args = qd_config_text(config, device->args),
		   *name = qd_config_text(config, device->name);
	size_t room = QD_POOL_BYTES - config->pool_used;
	int rc;

	if (!strstr(args, "=" STORED "\n"))
		return 0;
	rc = args_fill(args, name, dir, &config->pool[config->pool_used], room);
	if (rc < 0)
		return rc;
	device->args = config->pool_used;
	config->pool_used += (uint32_t)strlen(qd_config_text(config, device->args)) + 1;
	return 0;
}

int fence_secrets_read(struct qd_config *config, struct qd_config_node *node, const char *dir)
{
	int rc = node->probed_device.agent ? device_fill(config, &node->probed_device, dir) : 0;

	for (uint32_t m = 0; m < node->method_count; m++) {
		for (uint32_t d = 0; d < node->method[m].device_count; d++) {
			int one = device_fill(config, &node->method[m].device[d], dir);

			rc = rc ? rc : one;
		}
	}
	return rc;
}
