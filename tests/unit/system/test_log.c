/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of log.c with a real syslog socket and a real log file: the format of the messages, their
 * destinations, log rotation and the blackbox.
 */
#include "log_fixture.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

TEST(log_file_line_has_cman_format, log_running)
{
	struct stat st;

	log_line(LOG_NOTICE, "Node %d evicted", 2);
	assert_like(file_text("evicted"),
		    "^[A-Z][a-z]{2} [0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2} qdiskd Node 2 evicted\n$");
	assert_int_equal(stat(file_path, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0640);
}

TEST(log_syslog_line_has_facility_ident_and_pid, log_setup)
{
	char pattern[128];

	init(false, false);
	log_line(LOG_INFO, "before the configuration is known");
	(void)snprintf(pattern, sizeof(pattern),
		       "^<166>[A-Z][a-z]{2} [ 0-9][0-9] [0-9:]{8} qdiskd\\[%d\\]: before the",
		       (int)getpid());
	assert_like(syslog_text(), pattern);
}

/* journald makes /dev/log a symbolic link, and accepts structured fields on a separate socket. */
TEST(log_event_has_fields_in_the_journal, log_setup)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	char link_target[80], text[1024];
	int journal = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	ssize_t n;

	(void)snprintf(a.sun_path, sizeof(a.sun_path), "%s", journal_path);
	assert_int_equal(bind(journal, (const struct sockaddr *)&a, sizeof(a)), 0);
	init(false, false);
	log_event(LOG_WARNING, "node-fenced", "n2", "c0de", "no journal listens");
	assert_like(syslog_text(), "^<164>.*no journal listens$");
	assert_true(recv(journal, text, sizeof(text), 0) < 0);

	(void)snprintf(link_target, sizeof(link_target), "%s.real", syslog_path);
	assert_int_equal(rename(syslog_path, link_target), 0);
	assert_int_equal(symlink(link_target, syslog_path), 0);
	log_event(LOG_WARNING, "node-fenced", "n2", "c0de", "fence node 2 success\nPRIORITY=0");
	n = recv(journal, text, sizeof(text) - 1, 0);
	text[n > 0 ? n : 0] = '\0';
	assert_like(text,
		    "^PRIORITY=4\nSYSLOG_FACILITY=20\nSYSLOG_IDENTIFIER=qdiskd\nSYSLOG_PID=[0-9]+\n"
		    "QDISK_EVENT=node-fenced\nQDISK_NODE=n2\nQDISK_RECORD=c0de\n"
		    "MESSAGE=fence node 2 success\n$");
	log_line(LOG_WARNING, "no event");
	assert_true(recv(journal, text, sizeof(text), 0) < 0);
	assert_like(syslog_text(), "no event$"); /* the event was not also sent to syslog */
	(void)close(journal);
	(void)unlink(journal_path);
	(void)unlink(link_target);
}

TEST(log_configured_facility_and_priority_are_used, log_setup)
{
	struct qd_log_config c = config_default();

	(void)snprintf(c.facility, sizeof(c.facility), "daemon");
	(void)snprintf(c.priority, sizeof(c.priority), "warning");
	init(false, false);
	assert_int_equal(log_apply(&c), 0);
	log_line(LOG_NOTICE, "too quiet for syslog");
	log_line(LOG_WARNING, "loud enough");
	assert_like(syslog_text(), "^<28>.*loud enough$");
	assert_string_equal(syslog_text(), "");
	has(file_text("loud"), "too quiet");
}

TEST(log_writes_nothing_to_disabled_destinations, log_setup)
{
	struct qd_log_config c = config_default();

	c.to_syslog = c.to_logfile = false;
	init(false, false);
	assert_int_equal(log_apply(&c), 0);
	log_line(LOG_EMERG, "nobody hears");
	assert_string_equal(syslog_text(), "");
	assert_int_equal(access(file_path, F_OK), -1);
	apply();
	log_line(LOG_INFO, "heard again");
	has(syslog_text(), "heard again");
	(void)file_text("heard again");
}

TEST(log_rejects_unknown_facility_or_priority_and_keeps_settings, log_running)
{
	struct qd_log_config c = config_default();

	(void)snprintf(c.facility, sizeof(c.facility), "local8");
	assert_int_equal(log_apply(&c), -EINVAL);
	c = config_default();
	(void)snprintf(c.priority, sizeof(c.priority), "loud");
	assert_int_equal(log_apply(&c), -EINVAL);
	log_line(LOG_INFO, "still here");
	assert_like(syslog_text(), "^<166>");
	(void)file_text("still here");
}

/* The error comes from the writer process, because opening the file may block indefinitely. */
TEST(log_file_open_failure_is_reported_and_retried, log_setup)
{
	struct qd_log_config c = config_default();
	char dir[80];

	(void)snprintf(dir, sizeof(dir), "%s/log", work_dir);
	(void)snprintf(c.logfile, sizeof(c.logfile), "%s/deep/x.log", dir);
	init(false, false);
	assert_int_equal(log_apply(&c), 0);
	assert_like(syslog_await(),
		    "^<164>.* log file .*/log/deep/x.log: No such file or directory$");
	log_line(LOG_INFO, "still said");
	has(syslog_text(), "still said");
	(void)snprintf(c.logfile, sizeof(c.logfile), "%s", file_path);
	assert_int_equal(mkdir(dir, 0755), 0);
	assert_int_equal(symlink("/dev/full/none", file_path), 0);
	assert_int_equal(log_apply(&c), 0);
	assert_like(syslog_await(), "log file .*: Not a directory$");
	assert_int_equal(unlink(file_path), 0);
	log_line(LOG_INFO, "its file system is back");
	(void)file_text("is back");
}

TEST(legacy_14_debug_can_be_toggled_on_and_off, log_running)
{
	log_line(LOG_DEBUG, "one");
	assert_true(log_debug_toggle());
	log_line(LOG_DEBUG, "two");
	assert_false(log_debug_toggle());
	log_line(LOG_DEBUG, "three");
	log_line(LOG_INFO, "end");
	assert_like(file_text("end"), "^[^\n]* two\n[^\n]* end\n$");
}

CASE(legacy_15_debug_option_survives_reloads, log_setup, init(false, true), apply(), apply(),
     log_line(LOG_DEBUG, "lasting"), (void)file_text("lasting"))
CASE(log_debug_without_a_file_goes_to_syslog, log_setup, init(false, true),
     log_line(LOG_DEBUG, "no file yet"), has(syslog_text(), "no file yet"), apply(),
     log_line(LOG_DEBUG, "now there is one"), (void)file_text("now there is one"),
     assert_string_equal(syslog_text(), ""))

TEST(log_file_is_reopened_by_reload_after_rotation, log_running)
{
	char old[80];

	log_line(LOG_INFO, "first");
	(void)file_text("first");
	(void)snprintf(old, sizeof(old), "%s.1", file_path);
	assert_int_equal(rename(file_path, old), 0);
	apply();
	log_line(LOG_INFO, "second");
	lacks(file_text("second"), "first");
	assert_int_equal(unlink(old), 0);
}

/* Count the distinct "line N" messages in the log file and its rotated copies, up to `count`. */
static unsigned lines_kept(unsigned count)
{
	char command[128], text[32] = "";
	FILE *f;

	(void)snprintf(command, sizeof(command),
		       "cat %s* | grep -o 'line [0-9]*' | sort -u | wc -l", file_path);
	f = popen(command, "r");
	assert_non_null(f);
	assert_non_null(fgets(text, sizeof(text), f));
	assert_int_equal(pclose(f), 0);
	return (unsigned)strtoul(text, NULL, 10) < count ? (unsigned)strtoul(text, NULL, 10)
							 : count;
}

/*
 * Wait until the writer process has written this line. The daemon never waits for the writer, and
 * would drop lines if the writer fell behind on a busy machine. Give up after about 30 seconds, in
 * case the line is lost.
 */
static void line_wait(unsigned number)
{
	char command[192];

	(void)snprintf(command, sizeof(command), "zcat -f %s* 2>/dev/null | grep -qw 'line %u'",
		       file_path, number);
	for (int i = 0; i < 300 && system(command) != 0; i++)
		(void)usleep(100000);
}

/* Run logrotate with the packaged configuration while logging. Skipped without logrotate. */
TEST(packaged_logrotate_configuration_loses_no_line, log_running)
{
	char command[640], rotated[80];
	unsigned count = 0;

	if (access("/usr/sbin/logrotate", X_OK) != 0)
		SKIP("logrotate is not installed");
	(void)snprintf(
		command, sizeof(command),
		"cd %s && sed 's|/var/log/cluster/qdiskd.log|%s|; s/^.rotate .*/rotate 99/' " TESTS
		"/../qdiskd/packages/qdisk.logrotate >conf && chmod 644 conf && "
		"for i in 1 2 3 4 5 6 7 8 9; do /usr/sbin/logrotate -f -s state conf || exit; "
		"until [ -e %s ]; do sleep 0.01; done; done",
		work_dir, file_path, file_path);
	for (int round = 0; round < 5; round++) {
		pid_t pid = fork();

		if (pid == 0)
			_exit(system(command) != 0);
		while (waitpid(pid, NULL, WNOHANG) == 0) {
			log_line(LOG_INFO, "line %u", count++);
			if (count % 50 == 0)
				line_wait(count - 1);
		}
	}
	log_line(LOG_INFO, "the last one");
	(void)file_text("the last one"); /* in the new file */
	(void)snprintf(command, sizeof(command), "gunzip %s.*.gz", file_path);
	(void)snprintf(rotated, sizeof(rotated), "%s.1", file_path);
	assert_int_equal(access(rotated, F_OK), 0);
	assert_int_equal(system(command), 0);
	assert_int_equal(lines_kept(count), count);
	(void)snprintf(command, sizeof(command), "rm -f %s.* %s/conf %s/state", file_path, work_dir,
		       work_dir);
	assert_int_equal(system(command), 0);
}

TEST(log_file_symlink_is_rejected_in_world_writable_directory, log_setup)
{
	const struct qd_log_config c = config_default();
	char dir[64];

	(void)snprintf(dir, sizeof(dir), "%s/log", work_dir);
	assert_int_equal(mkdir(dir, 0755), 0);
	assert_int_equal(symlink(dump_path, file_path), 0);
	init(false, false);
	assert_int_equal(log_apply(&c), 0); /* only the directory's owner can have made the link */
	log_line(LOG_INFO, "written behind the link");
	(void)file_text("behind the link");
	assert_int_equal(unlink(dump_path), 0);
	assert_int_equal(chmod(dir, 0777), 0);
	has(syslog_text(), "behind the link");
	assert_int_equal(log_apply(&c), 0);
	assert_like(syslog_await(), "log file .*: Too many levels of symbolic links$");
	assert_int_equal(access(dump_path, F_OK), -1);
}

TEST(log_truncates_long_line, log_setup)
{
	char text[4000];

	memset(text, 'x', sizeof(text) - 1);
	text[sizeof(text) - 1] = '\0';
	init(false, false);
	log_line(LOG_INFO, "%s", text);
	is_between(strlen(syslog_text()), 500, 600);
}

static bool file_has(const char *path, const char *needle)
{
	static char bytes[1 << 20];
	FILE *f = fopen(path, "re");
	size_t n;

	if (!f)
		return false;
	n = fread(bytes, 1, sizeof(bytes), f);
	(void)fclose(f);
	return memmem(bytes, n, needle, strlen(needle)) != NULL;
}

TEST(blackbox_keeps_debug_lines, log_running)
{
	log_line(LOG_DEBUG, "only in the recorder");
	log_line(LOG_INFO, "end");
	lacks(file_text("end"), "recorder");
	assert_int_equal(log_dump(dump_path), 0);
	assert_true(file_has(dump_path, "only in the recorder"));
	assert_true(log_dump("/no/such/dir/x") < 0);
}

TEST(file_size_limit_on_stderr_does_not_end_the_process, log_setup)
{
	const struct rlimit nothing = { 0, 0 };
	int status;
	const pid_t pid = fork();

	if (pid == 0) {
		if (!freopen(dump_path, "w", stderr))
			_exit(1);
		init(/* foreground */ true, /* debug */ false);
		if (setrlimit(RLIMIT_FSIZE, &nothing) != 0)
			_exit(1);
		log_line(LOG_INFO, "beyond the limit");
		_exit(0);
	}
	is(waitpid(pid, &status, 0), pid);
	init(false, false); /* for the teardown */
	is(status, 0);
}

TEST(logging_works_without_a_blackbox, log_setup)
{
	(void)snprintf(blackbox_path, sizeof(blackbox_path), "%s/no/such/dir/recorder", work_dir);
	init(false, false);
	assert_like(syslog_text(), "/no/such/dir/recorder.*: No such file");
	apply();
	log_line(LOG_INFO, "still said");
	(void)file_text("still said");
	assert_true(log_dump(dump_path) < 0);
}

TEST(crash_dumps_the_blackbox_and_terminates_by_the_same_signal, log_setup)
{
	int status;
	pid_t pid;

	init(false, false);
	pid = fork();
	if (pid == 0) {
		if (log_dump_on_crash(dump_path) != 0)
			_exit(1);
		log_line(LOG_DEBUG, "about to crash");
		(void)raise(SIGFPE);
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFSIGNALED(status));
	assert_int_equal(WTERMSIG(status), SIGFPE);
	assert_true(file_has(dump_path, "about to crash"));
}
