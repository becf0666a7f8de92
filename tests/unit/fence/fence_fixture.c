/* SPDX-License-Identifier: BSD-3-Clause */
/* See fence_fixture.h. */
#include "fence_fixture.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include "io/fence/session.h"
#include "io/system/libexec.h"

struct runner runner;
struct fence fence;
struct qd_config config;
unsigned done_count;
uint32_t done_node;
enum qd_fence_result done_result;
void (*on_end)(uint32_t node_id);
char notes[16384];
static char cib_path[128];
static char helpers[QD_PATH_LEN]; /* the directory of the real ones, while tools_fake() applies */

void on_note(void *arg, enum fence_msg kind, const char *text)
{
	size_t used = strlen(notes);

	(void)arg, (void)kind;
	(void)snprintf(notes + used, sizeof(notes) - used, "%s\n", text);
}

static void on_done(void *arg, struct qd_fence_event event)
{
	const uint32_t node_id = event.node;

	(void)arg;
	done_count++;
	done_node = node_id;
	done_result = event.result;
	if (on_end)
		on_end(node_id);
}

const char *in_dir(const char *name)
{
	static char path[128];

	(void)snprintf(path, sizeof(path), "%s/%s", work_dir, name);
	return path;
}

void file(const char *name, unsigned mode, const char *bytes)
{
	int fd = open(in_dir(name), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, (mode_t)mode);

	assert_true(fd >= 0);
	assert_int_equal(write(fd, bytes, strlen(bytes)), strlen(bytes));
	assert_int_equal(close(fd), 0);
}

const char *calls(void)
{
	static char bytes[8192];
	int fd = open(in_dir("calls"), O_RDONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? 0 : read(fd, bytes, sizeof(bytes) - 1);

	if (fd >= 0)
		(void)close(fd);
	bytes[n > 0 ? n : 0] = '\0';
	return bytes;
}

void cib_write(const char *properties, const char *resources)
{
	char text[4096];

	(void)snprintf(
		text, sizeof(text),
		"<cib><configuration><crm_config><cluster_property_set id='o'>%s"
		"</cluster_property_set></crm_config><nodes><node id='1' uname='n1'/>"
		"<node id='2' uname='n2'/></nodes><resources>%s</resources></configuration></cib>",
		properties, resources);
	file("cib.xml", 0644, text);
}

void wait_for_file(const char *name)
{
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS; access(in_dir(name), F_OK) != 0;) {
		assert_true(now_ms() < end_ms);
		turn_once(20);
	}
}

void fence_setup(const char *path)
{
	memset(&config, 0, sizeof(config));
	done_count = 0;
	on_end = NULL;
	notes[0] = '\0';
	assert_int_equal(runner_open(&runner, work_dir), 0);
	assert_int_equal(fence_open(&fence, &runner, on_done, on_note, NULL), 0);
	if (path)
		(void)snprintf(runner.path, sizeof(runner.path), "PATH=%s", path);
	fence_configure(&fence, &config, 1);
	(void)snprintf(cib_path, sizeof(cib_path), "%s", in_dir("cib.xml"));
	fence.defaults.cib_path = cib_path;
	fence.defaults.untrusted_dir = work_dir;
}

void tools_fake(void)
{
	static const char *const names[] = { QDISK_FENCE, QDISK_AGENT, "qdisk-readconf" };
	char script[2 * QD_PATH_LEN];

	assert_true(libexec_path("", helpers));
	is(setenv("QDISK_LIBEXECDIR", work_dir, 1), 0);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		(void)snprintf(script, sizeof(script),
			       "#!/bin/sh\nQDISK_LIBEXECDIR=%s exec %s%s \"$@\"\n", work_dir,
			       helpers, names[i]);
		file(names[i], 0755, script);
	}
	file("qdisk-run-client", 0755, "#!/bin/sh\nexec \"$@\"\n");
}

void fence_teardown(void)
{
	bool busy = true;
	char command[64];

	if (helpers[0])
		is(setenv("QDISK_LIBEXECDIR", helpers, 1), 0);
	helpers[0] = '\0';
	fence_close(&fence);
	for (int n = 0; busy && n < 500; n++) {
		struct pollfd p = { .fd = runner_fd(&runner), .events = POLLIN };

		(void)poll(&p, 1, 10);
		runner_dispatch(&runner, now_ms());
		busy = runner.stray_scans > 0;
		for (uint32_t i = 0; i < RUNNER_SLOTS; i++)
			busy |= (runner.slot[i].state != RUNNER_IDLE);
	}
	runner_close(&runner);
	(void)snprintf(command, sizeof(command), "rm -rf %s/*", work_dir);
	assert_int_equal(system(command), 0); /* NOLINT(cert-env33-c): no untrusted input */
	assert_false(busy);
}

void turn_once(int timeout_ms)
{
	struct pollfd p[] = { { .fd = runner_fd(&runner), .events = POLLIN },
			      { .fd = fence_fd(&fence), .events = POLLIN } };

	(void)poll(p, 2, timeout_ms);
	if (p[1].revents)
		fence_dispatch(&fence, now_ms());
	runner_dispatch(&runner, now_ms());
}

void turn(unsigned count, unsigned limit_ms)
{
	uint64_t end_ms = now_ms() + limit_ms;

	while (done_count < count && now_ms() < end_ms)
		turn_once(20);
}

void task_begin(uint32_t node_id, enum qd_fence_task task)
{
	char name[16];

	(void)snprintf(name, sizeof(name), "n%u", node_id);
	fence_start(&fence, node_id, name, (struct qd_fence_order){ .task = task },
		    /* leave_off */ false);
}

void ends(enum qd_fence_result result)
{
	turn(1, WAIT_LIMIT_MS);
	assert_int_equal(done_count, 1);
	assert_int_equal(done_result, result);
}

void noted(const char *text)
{
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS; !strstr(notes, text) && now_ms() < end_ms;)
		turn_once(20);
	has(notes, text);
}
