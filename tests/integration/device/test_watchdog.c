/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the watchdog module against a FUSE file that answers the ioctls of a watchdog driver.
 * Needs root, /dev/fuse, and the path of the fake driver in the environment variable FAKEDOG.
 */
#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../unit/test.h"

#include "io/system/watchdog.h"

extern char **environ;

static char folder[] = "/tmp/qdisk-watchdog-XXXXXX";
static char path[64], events[64], event_history[4096], error[WATCHDOG_ERROR_LEN];
static pid_t driver_pid;
static struct watchdog w;

/* Return the driver's events so far, without timestamps, such as "ready;armed;pet;". */
static const char *read_events(void)
{
	FILE *f = fopen(events, "re");
	char line[100];

	event_history[0] = '\0';
	while (f && fgets(line, sizeof(line), f)) {
		const char *text = strchr(line, ' ');

		line[strcspn(line, "\n")] = '\0';
		(void)snprintf(event_history + strlen(event_history),
			       sizeof(event_history) - strlen(event_history), "%s;",
			       text ? text + 1 : "?");
	}
	if (f)
		(void)fclose(f);
	return event_history;
}

/* Wait up to 5 seconds until the driver's events are exactly the expected ones. */
static void await(const char *text)
{
	for (int i = 0; i < 500 && strcmp(read_events(), text) != 0; i++)
		(void)usleep(10000);
	assert_string_equal(read_events(), text);
}

static void driver_stop(void)
{
	if (driver_pid > 0) {
		(void)kill(driver_pid, SIGTERM);
		(void)waitpid(driver_pid, NULL, 0);
	}
	driver_pid = 0;
}

static void driver_start(const char *option, const char *value)
{
	char *argv[] = { getenv("FAKEDOG"), folder, (char *)(uintptr_t)option,
			 (char *)(uintptr_t)value, NULL };
	posix_spawn_file_actions_t actions;

	test_after(driver_stop);
	assert_non_null(argv[0]);
	(void)unlink(events);
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_addopen(&actions, 1, events,
					       0x241 /* O_WRONLY|O_CREAT|O_TRUNC */, 0600);
	assert_int_equal(posix_spawn(&driver_pid, argv[0], &actions, NULL, argv, environ), 0);
	(void)posix_spawn_file_actions_destroy(&actions);
	await("ready;");
}

static int arm(uint32_t timeout_s)
{
	return watchdog_arm(path, timeout_s, &w, error, sizeof(error));
}

static void armed(uint32_t timeout_s)
{
	driver_start(NULL, NULL);
	assert_int_equal(arm(timeout_s), 0);
}

TEST(watchdog_arm_sets_timeout_and_pets)
{
	armed(2);
	assert_int_equal(w.timeout_s, 2);
	assert_int_equal(watchdog_pet(&w), 0);
	await("ready;armed;timeout 2;pet;pet;");
	assert_int_equal(watchdog_disarm(&w), 0);
	await("ready;armed;timeout 2;pet;pet;disarmed;");
}

/* Each new timeout is requested only once, and the driver may grant a shorter one. */
TEST(watchdog_change_uses_timeout_granted_by_driver)
{
	armed(2);
	watchdog_change(&w, 2);
	watchdog_change(&w, 700);
	watchdog_change(&w, 700);
	assert_int_equal(w.timeout_s, 600);
	assert_int_equal(watchdog_disarm(&w), 0);
	await("ready;armed;timeout 2;pet;timeout 600;disarmed;");
}

TEST(watchdog_not_petted_expires)
{
	armed(1);
	await("ready;armed;timeout 1;pet;expired;");
	(void)watchdog_disarm(&w);
}

TEST(watchdog_hastened_expires_after_its_shortest_timeout)
{
	armed(60);
	watchdog_hasten(&w, 59000);
	await("ready;armed;timeout 60;pet;timeout 1;expired;");
	(void)watchdog_disarm(&w);
}

/* Setting a timeout restarts the countdown, which would delay the reset in this case. */
TEST(watchdog_that_expires_sooner_is_not_hastened)
{
	armed(2);
	watchdog_hasten(&w, 900);
	await("ready;armed;timeout 2;pet;expired;");
	(void)watchdog_disarm(&w);
}

TEST(watchdog_closed_without_disarming_expires)
{
	armed(1);
	(void)close(w.fd);
	await("ready;armed;timeout 1;pet;left armed;expired;");
}

TEST(watchdog_granting_longer_timeout_is_rejected_and_disarmed)
{
	driver_start("--min", "10");
	w.fd = -1;
	assert_int_equal(arm(2), -ERANGE);
	has(error, "timeout of 10 s, but qdiskd needs 2");
	assert_int_equal(w.fd, -1);
	await("ready;armed;timeout 10;disarmed;");
}

TEST(watchdog_granting_shorter_timeout_is_rejected)
{
	driver_start("--max", "5");
	assert_int_equal(arm(20), -ERANGE);
	has(error, "timeout of 5 s, but qdiskd needs 20");
}

TEST(watchdog_of_another_program_is_busy)
{
	struct watchdog second;

	armed(60);
	assert_int_equal(watchdog_arm(path, 60, &second, error, sizeof(error)), -EBUSY);
	has(error, path);
	has(error, "; in use by test_watchdog (process ");
	has(error, "sbd");
	(void)watchdog_disarm(&w);
}

CASE(watchdog_check_reports_path_of_missing_device, NULL,
     is(watchdog_check("/dev/no-such-watchdog", 2, false, error, sizeof(error)), -ENOENT),
     has(error, "/dev/no-such-watchdog"))

CASE(watchdog_check_rejects_another_character_device, NULL,
     is(watchdog_check("/dev/null", 2, false, error, sizeof(error)), -ENOTTY))

TEST(watchdog_check_accepts_regular_file_only_in_tests)
{
	driver_start(NULL, NULL);
	assert_int_equal(watchdog_check(path, 2, false, error, sizeof(error)), -ENOTTY);
	has(error, "not a watchdog device");
	assert_int_equal(watchdog_check(path, 2, true, error, sizeof(error)), 0);
	assert_int_equal(watchdog_check("/dev", 2, true, error, sizeof(error)), -ENOTTY);
}

TEST(watchdog_not_armed_is_neither_petted_nor_disarmed)
{
	w.fd = -1;
	assert_int_equal(watchdog_pet(&w), -EBADF);
	assert_int_equal(watchdog_disarm(&w), 0);
}

int main(void)
{
	int failed;

	if (!test_is_privileged()) {
		puts("1..0 # SKIP " NEEDS_PRIVILEGES);
		return 0;
	}
	if (access("/dev/fuse", R_OK | W_OK) != 0) {
		puts("1..0 # SKIP no /dev/fuse");
		return 0;
	}
	if (!mkdtemp(folder))
		return 1;
	(void)snprintf(path, sizeof(path), "%s/watchdog", folder);
	(void)snprintf(events, sizeof(events), "%s.events", folder);
	failed = tests_run(NULL, NULL);
	(void)unlink(events);
	(void)rmdir(folder);
	return failed;
}
