/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-readconf: parse a configuration file for qdiskd, in a separate, confined process.
 *
 *	qdisk-readconf FILE
 *
 * The program writes struct config_wire to stdout, followed by either struct qd_config or a
 * one-line error message. stdout is a memory file of the daemon; see config.c. After opening FILE
 * and before parsing it, the program drops root privileges and limits its descriptors, memory and
 * CPU time.
 *
 * The exit status is 0 if a reply was written, even an error reply; 2 for a usage error; and 5 if
 * the reply could not be written.
 */

#include <errno.h>
#include <grp.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "config.h"
#include "clusterconf.h"

/*
 * The user and group ID of the reader, which distributions leave unassigned. "nobody" (65534) is
 * not used because many processes run as that user and could kill the reader.
 */
#define READER 65533u

/* Sanitizers reserve terabytes of address space and need a thread, so they preclude some limits. */
#if defined(__SANITIZE_ADDRESS__)
#define SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(memory_sanitizer)
#define SANITIZED 1
#endif
#endif
#ifndef SANITIZED
#define SANITIZED 0
#endif

static int limit(__rlimit_resource_t resource, rlim_t soft, rlim_t hard)
{
	const struct rlimit limits = { .rlim_cur = soft, .rlim_max = hard };

	return setrlimit(resource, &limits) < 0 ? -errno : 0;
}

/*
 * Switch from root to the reader's ID. In a user namespace that ID may be unmapped. The reader then
 * stays root, which has few privileges there.
 */
static int drop_root(void)
{
	if (geteuid() != 0)
		return 0;
	if (setgroups(0, NULL) < 0 || setresgid(READER, READER, READER) < 0 ||
	    setresuid(READER, READER, READER) < 0)
		return errno == EINVAL || errno == EPERM ? 0 : -errno;
	return limit(RLIMIT_NPROC, 0, 0);
}

/* Limit the damage that a compromised parser can do. Returns 0 or a negative errno. */
static int confine(void)
{
	int status;

	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	status = limit(RLIMIT_CORE, 0, 0);
	if (status == 0)
		status = limit(RLIMIT_CPU, 2, 3);
	if (status == 0)
		status = limit(RLIMIT_NOFILE, 16, 16);
	if (SANITIZED || status < 0)
		return status;
	status = limit(RLIMIT_AS, 256u << 20, 256u << 20);
	return status < 0 ? status : drop_root();
}

/* Write the header and `size` bytes of payload. Returns the program's exit status. */
static int reply_write(int status, const void *payload, size_t size)
{
	const struct config_wire head = {
		.magic = CONFIG_WIRE_MAGIC,
		.config_size = (uint32_t)sizeof(struct qd_config),
		.status = status,
	};

	return fwrite(&head, sizeof(head), 1, stdout) == 1 &&
			       fwrite(payload, 1, size, stdout) == size && fflush(stdout) == 0
		       ? 0
		       : 5;
}

static int run(int argc, char **argv)
{
	static struct qd_config config; /* large */
	char error[CLUSTERCONF_ERROR_LEN] = "";
	int fd, status;

	if (argc != 2 || argv[1][0] != '/') {
		(void)fprintf(stderr,
			      "usage: qdisk-readconf FILE\nThis internal helper of qdiskd writes "
			      "binary data. FILE must be an absolute path.\n");
		return 2;
	}
	(void)alarm(CONFIG_DEADLINE_MS / 1000); /* exit even if the daemon has stopped waiting */
	fd = clusterconf_open(argv[1], error, sizeof(error));
	if (fd < 0)
		return reply_write(fd, error, strlen(error));
	status = confine();
	if (status < 0)
		(void)snprintf(error, sizeof(error),
			       "%s: cannot drop the privileges of qdisk-readconf: %s", argv[1],
			       strerror(-status));
	else
		status = clusterconf_read(fd, argv[1], &config, error, sizeof(error));
	return status < 0 ? reply_write(status, error, strlen(error))
			  : reply_write(0, &config, sizeof(config));
}

/* Exit without the libraries' exit handlers: there is nothing to save. */
int main(int argc, char **argv)
{
	_exit(run(argc, argv));
}
