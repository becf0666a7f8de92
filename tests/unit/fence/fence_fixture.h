/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fixture for tests that fence with real child processes. The agents and tools are scripts in the
 * test's directory. The fixture records their calls, the log messages and each operation's result.
 */
#ifndef TEST_FENCE_FENCE_FIXTURE_H
#define TEST_FENCE_FENCE_FIXTURE_H

#include "io/fence/jobs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../real.h"

/* How long a test waits for something that must happen. */
#define WAIT_LIMIT_MS 60000u

/* A script's reply to the action "metadata", with these actions. */
#define METADATA(actions)                                                                        \
	"echo '<resource-agent name=\"x\"><parameters><parameter name=\"action\"/></parameters>" \
	"<actions>" actions "</actions></resource-agent>'"
#define ACTION(name)  "<action name=\"" name "\"/>"
#define POWER_ACTIONS ACTION("on") ACTION("off") ACTION("reboot") ACTION("status")

/* Parts of a CIB. */
#define NVPAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define DEVICE(id, type, pairs)                              \
	"<primitive id='" id "' class='stonith' type='" type \
	"'><instance_attributes id='s'>" pairs "</instance_attributes></primitive>"

extern struct runner runner;
extern struct fence fence;
extern struct qd_config config;
extern unsigned done_count;
extern uint32_t done_node;
extern enum qd_fence_result done_result;
extern void (*on_end)(uint32_t node_id); /* called when an operation finishes; may be NULL */
extern char notes[16384];		 /* all log messages, one per line */

/* Return the path of a file in the test's directory. It is valid until the next call. */
const char *in_dir(const char *name);

/* Create or overwrite a file in the test's directory. */
void file(const char *name, unsigned mode, const char *bytes);

/* Write the CIB that the helper reads, with the nodes n1 and n2. */
void cib_write(const char *properties, const char *resources);

/* Append a message to `notes`. */
void on_note(void *arg, enum fence_msg kind, const char *text);

/* Run the main loop until a file exists in the test's directory. */
void wait_for_file(const char *name);

/* Return what the scripts have appended to the file "calls". */
const char *calls(void);

/*
 * Reset the fixture and start with an empty configuration. `path` is the PATH for commands. If it
 * is NULL, commands get the daemon's usual PATH followed by the test's directory.
 */
void fence_setup(const char *path);

/* Let the test's own files stand in for Pacemaker's tools, although no Pacemaker is running. This makes
 * the test's directory that of the helper programs, until fence_teardown(). */
void tools_fake(void);

/* Stop fencing, wait until all child processes are gone, and delete the test's files. */
void fence_teardown(void);

/* Run one iteration of the main loop, waiting at most timeout_ms for an event. */
void turn_once(int timeout_ms);

/* Run the main loop until `count` operations have finished in total, or for at most limit_ms. */
void turn(unsigned count, unsigned limit_ms);

/* Start a task for a node, whose name is its ID after an "n". */
void task_begin(uint32_t node_id, enum qd_fence_task task);

/* Wait for the test's only operation to finish, and assert that it has this result. */
void ends(enum qd_fence_result result);

/* Run the main loop until `text` has been logged. Fail the test if it is not logged in time. */
void noted(const char *text);

#endif
