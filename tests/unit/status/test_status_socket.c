/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the status socket in qdiskd/daemon/status/server.c: its permissions, and that idle, slow
 * or numerous clients cannot block the server. Two tests are skipped unless they run as root.
 */
#include "status_fixture.h"

#include <sys/resource.h>

TEST(status_server_drops_the_oldest_idle_client_when_full, setup)
{
	int idle[STATUS_CLIENTS_MAX];

	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++) {
		idle[i] = client_connect();
		serve();
	}
	ask("status");
	assert_int_equal(recv(idle[0], reply, sizeof(reply), MSG_DONTWAIT), 0);
	assert_int_equal(recv(idle[1], reply, sizeof(reply), MSG_DONTWAIT), -1);
	assert_true(client_ask(idle[1], "status") > 0);
	for (uint32_t i = 0; i < STATUS_CLIENTS_MAX; i++)
		(void)close(idle[i]);
	serve();
}

static int client_connect_as(uid_t uid)
{
	int fd;

	assert_int_equal(seteuid(uid), 0);
	fd = client_connect();
	assert_int_equal(seteuid(0), 0);
	serve();
	return fd;
}

TEST(status_root_is_answered_however_many_others_wait, setup)
{
	int root = client_connect(), other[2 * STATUS_CLIENTS_MAX];

	if (geteuid() != 0)
		SKIP(NEEDS_PRIVILEGES);
	serve();
	assert_int_equal(chmod(work_dir, 0755), 0);
	for (uint32_t i = 0; i < 2 * STATUS_CLIENTS_MAX; i++)
		other[i] = client_connect_as(65534);
	assert_true(client_ask(root, "status") > 0);
	(void)close(root);
	for (uint32_t i = 0; i < 2 * STATUS_CLIENTS_MAX; i++)
		(void)close(other[i]);
	serve();
}

TEST(status_flood_by_one_user_does_not_displace_another, setup)
{
	int patient, flood[2 * STATUS_CLIENTS_MAX];

	if (geteuid() != 0)
		SKIP(NEEDS_PRIVILEGES);
	assert_int_equal(chmod(work_dir, 0755), 0);
	patient = client_connect_as(65533);
	for (uint32_t i = 0; i < 2 * STATUS_CLIENTS_MAX; i++)
		flood[i] = client_connect_as(65534);
	assert_true(client_ask(patient, "status") > 0);
	(void)close(patient);
	for (uint32_t i = 0; i < 2 * STATUS_CLIENTS_MAX; i++)
		(void)close(flood[i]);
	serve();
}

static size_t name_privilege(void *arg, const char *request, bool root, char *ret_text, size_t size)
{
	(void)arg, (void)request;
	return (size_t)snprintf(ret_text, size, root ? "root" : "user");
}

TEST(status_root_is_privileged_only_on_the_control_socket, setup)
{
	struct stat st;

	status_on_request(status, name_privilege, NULL);
	ask("fence n2");
	assert_string_equal(reply, "user");
	status_close(status);
	assert_int_equal(status_open(socket_path, STATUS_CONTROL, &status), 0);
	assert_int_equal(stat(socket_path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0600);
	status_on_request(status, name_privilege, NULL);
	ask("fence n2");
	assert_string_equal(reply, geteuid() == 0 ? "root" : "user");
}

TEST(status_redacted_command_keeps_only_a_plain_program_name)
{
	static const char *const rows[][2] = {
		{ "/usr/bin/true", "/usr/bin/true" }, { "snmpget -c secret switch", "snmpget ..." },
		{ "TOKEN=secret probe", "..." },      { "probe<<<secret", "..." },
		{ " probe secret", "..." },
	};
	char command[QD_PROGRAM_LEN];

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		(void)snprintf(command, sizeof(command), "%s", rows[i][0]);
		status_redact_command(command);
		assert_string_equal(command, rows[i][1]);
	}
}

TEST(status_server_is_not_blocked_by_clients_that_disconnect_early, setup)
{
	int64_t start_ms = asleep_ms();

	for (int i = 0; i < 500; i++) {
		int fd = client_connect();

		if (i % 2)
			assert_int_equal(send(fd, "status", 6, MSG_NOSIGNAL), 6);
		(void)close(fd); /* without waiting for a reply */
		serve();
	}
	assert_true(asleep_ms() - start_ms < 2000);
}

TEST(status_server_is_not_blocked_by_a_client_that_never_reads, setup)
{
	int slow = client_connect(), small = 1;
	int64_t start_ms = asleep_ms();

	(void)setsockopt(slow, SOL_SOCKET, SO_RCVBUF, &small, sizeof(small));
	assert_int_equal(send(slow, "status", 6, MSG_NOSIGNAL), 6);
	ask("status");
	assert_true(asleep_ms() - start_ms < 500);
	(void)close(slow);
}

TEST(status_server_disconnects_new_clients_when_out_of_descriptors, setup)
{
	struct rlimit old, none;
	int fd = client_connect();

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
	none = (struct rlimit){ .rlim_cur = (rlim_t)fd, .rlim_max = old.rlim_max };
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	serve(); /* asserts that nothing is left readable */
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &old), 0);
	assert_int_equal(recv(fd, reply, sizeof(reply), MSG_DONTWAIT), 0);
	(void)close(fd);
	ask("status");
}

CASE(status_request_of_blank_lines_is_answered, setup, ask("\n\n"), has(reply, "unknown request"))

TEST(status_socket_is_accessible_to_all_users, setup)
{
	struct stat st;
	char dir[64];

	assert_int_equal(stat(socket_path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0666);
	(void)snprintf(dir, sizeof(dir), "%s/run", work_dir);
	assert_int_equal(stat(dir, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0755);
}

TEST(status_socket_of_a_dead_daemon_is_replaced, setup)
{
	struct status *second;

	assert_int_equal(status_open(socket_path, STATUS_PUBLIC, &second), 0);
	status_close(status); /* closing always unlinks the socket's path */
	status = NULL;
	assert_int_equal(access(socket_path, F_OK), -1);
	status_close(second);
	assert_int_equal(status_open(socket_path, STATUS_PUBLIC, &status), 0);
	ask("status");
}

TEST(status_server_does_not_replace_a_file_that_is_not_a_socket, setup)
{
	struct status *s;
	int fd = open(file_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	struct stat st;
	char path[300];

	(void)close(fd);
	assert_int_equal(status_open(file_path, STATUS_PUBLIC, &s), -EADDRINUSE);
	assert_int_equal(stat(file_path, &st), 0);
	assert_true(S_ISREG(st.st_mode));
	memset(path, 'x', sizeof(path) - 1);
	path[sizeof(path) - 1] = '\0';
	assert_int_equal(status_open(path, STATUS_PUBLIC, &s), -ENAMETOOLONG);
}
