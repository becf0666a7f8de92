/* SPDX-License-Identifier: BSD-3-Clause */
/* The interface between qdiskd and its helper program, qdisk-fence-helper.
 *
 * Fence agents and Pacemaker's tools may block for minutes, so the daemon runs every task that
 * needs them in a helper process. The helper receives the task's name as an argument and a task
 * description on stdin. The description contains the daemon's active configuration for the nodes
 * concerned, so neither a reload nor an edited file can change a task that has started.
 *
 * The helper writes its messages to stdout, one per line, each preceded by the character of its
 * enum fence_msg. Its exit status is an enum fence_outcome. It never passes on the exit status of
 * an agent. SIGTERM asks it to stop at the next point at which no node is left powered off. */
#ifndef QD_FENCE_TASK_H
#define QD_FENCE_TASK_H

#include <stdbool.h>
#include <stdint.h>

#include "qd_config.h"
#include "qd_protocol.h"
#include "io/system/runner.h"

/** Name of the helper program. */
#define QDISK_FENCE "qdisk-fence-helper"

/** The shortest time that any agent is given. This is Pacemaker's default fencing timeout. */
#define FENCE_BASE_TIMEOUT_MS 60000u

/** Where the fence devices that have failed their test are recorded. */
#define FENCE_UNTRUSTED_DIR "/var/lib/qdisk/untrusted"

/** Where the newest finding about each node's fence devices is kept. */
#define FENCE_PROOF_DIR "/var/lib/qdisk/proven"

/** This file exists once this node has been unfenced since it booted. */
#define FENCE_UNFENCED_FILE "/run/qdiskd/unfenced"

/** The longest message, in bytes, including the terminating NUL. */
#define FENCE_MSG_LEN 1024u

/** The longest fence_task.situation, in bytes, including the terminating NUL. */
#define FENCE_SITUATION_LEN 80u

/** The names of the tasks, as passed to the helper. */
#define FENCE_TASK_ACCEPT	  "accept"	   /* decide what a success of Pacemaker proves */
#define FENCE_TASK_CONFIRM	  "confirm"	   /* tell Pacemaker that the node is down */
#define FENCE_TASK_METHODS	  "methods"	   /* fence with the methods of cluster.conf */
#define FENCE_TASK_PACEMAKER	  "pacemaker"	   /* ask Pacemaker to fence */
#define FENCE_TASK_WAKE		  "wake"	   /* make Pacemaker run its scheduler */
#define FENCE_TASK_SURVEY	  "survey"	   /* report Pacemaker's settings and state */
#define FENCE_TASK_TEST_METHODS	  "test-methods"   /* test the devices of cluster.conf */
#define FENCE_TASK_TEST_PACEMAKER "test-pacemaker" /* test the devices in the CIB */
#define FENCE_TASK_TEST_BOTH	  "test-both"	   /* test both kinds */
#define FENCE_TASK_UNFENCE	  "unfence"	   /* unfence this node */
#define FENCE_TASK_ACCESS	  "access"	   /* check this node's access to shared storage */

/** Set or delete the node's attribute "terminate", with which Pacemaker's scheduler fences it. */
#define FENCE_TASK_TERMINATE "terminate"
#define FENCE_TASK_SPARE     "spare"

/** Report corosync's links. The FENCE_MSG_RESULT has the masks of cs_links_down() in hexadecimal. */
#define FENCE_TASK_LINKS "links"

/** Read the block devices of this node's services. The FENCE_MSG_RESULT has an enum qd_storage in
 * decimal, a space, and the path of a device that is lost. There is none if Pacemaker does not answer,
 * and a second one follows a hang. */
#define FENCE_TASK_STORAGE "storage"

/** The tasks on the record of a node's false success. Each sends a FENCE_MSG_RESULT with four parts: 1
 * if a success of Pacemaker means a loss of power or else 0, 1 if a recorded false success applies to
 * the present devices or else 0, their digest in hexadecimal, which is 0 if there are none, and the
 * names of the devices in question. */
#define FENCE_TASK_TRUST_REVIEW	 "trust-review"
#define FENCE_TASK_TRUST_REVOKE	 "trust-revoke"	 /* first record one for the present devices */
#define FENCE_TASK_TRUST_RESTORE "trust-restore" /* first remove the record */

/** The printf() format of that record's path. It takes the directory and the node's ID. */
#define FENCE_FALSE_SUCCESS_FILE "%s/false-success.%u"

/** Write fence_task.proof to the node's file, whose path has this format. It takes the directory and the
 * node's ID. */
#define FENCE_TASK_PROOF_SAVE "proof-save"
#define FENCE_PROOF_FILE      "%s/node.%u"

/** The probes by which partitions are ranked. */
#define FENCE_TASK_PROBE_DEVICE	   "probe-device"
#define FENCE_TASK_PROBE_PING	   "probe-ping" /* probe the device without a login */
#define FENCE_TASK_PROBE_NETWORK   "probe-network"
#define FENCE_TASK_PROBE_PACEMAKER "probe-pacemaker"

/** The findings of a probe of fence devices. Only the first follows a successful query. */
#define FENCE_PROBE_ANSWER  "the other node's fence device answers"
#define FENCE_PROBE_PING    FENCE_PROBE_ANSWER " a ping"
#define FENCE_PROBE_ASSUMED "the other node's fence device cannot be probed, and is assumed to work"
#define FENCE_PROBE_NO_ANSWER "no fence device of the other node answers"
#define FENCE_PROBE_NO_DEVICE "the other node has no fence device"

/** Ask the devices of cluster.conf, those in the CIB, or both kinds whether a node is off. These tasks
 * and the tests of the devices end with a FENCE_MSG_RESULT for fence_power_parse(). */
#define FENCE_TASK_POWER_METHODS   "power-methods"
#define FENCE_TASK_POWER_PACEMAKER "power-pacemaker"
#define FENCE_TASK_POWER_BOTH	   "power-both"

/** Probe the rival's fence device for the race of a pair without the disk. */
#define FENCE_TASK_PROBE_RACE "probe-race"

/** How a task ended. The values start at 10, so that no exit status of a shell or of a program that
 * crashed is taken for a success. */
enum fence_outcome {
	FENCE_POWERED_OFF = 10, /* fenced by a device that is known to cut the power */
	FENCE_CUT_OFF,		/* fenced from shared storage; the node may still be running */
	FENCE_SUCCEEDED,	/* succeeded; after fencing, the node may still be running */
	FENCE_FAILED,
	FENCE_UNDEFINED, /* nothing is configured for this task */
	FENCE_PENDING,	 /* Pacemaker is fencing the node now, or a test must be repeated later */
	FENCE_DEGRADED,	 /* a device has failed its test, but others can fence the node */
	FENCE_REPORTED_OFF, /* a device reports that a running node is off, or is cut off */
};

/**
 * The kinds of messages. STEP, ARGS and END have the wording of CMAN's fenced.
 *
 * An agent can print a password in a form that masking does not recognize. Only FENCE_MSG_OUTPUT
 * therefore quotes an agent, and a receiver may only write it to the log or to its own terminal.
 * qdisk-redact recognizes it by " output: ", and keeps the rest out of the support archive.
 */
enum fence_msg {
	FENCE_MSG_STEP = 'S',	 /* "fence n2 dev 0.0 agent fence_apc result: success" */
	FENCE_MSG_ARGS = 'A',	 /* "agent args: ...", with passwords masked */
	FENCE_MSG_REASON = 'W',	 /* the reason for a failure, or a warning */
	FENCE_MSG_SURVEY = 'V',	 /* the result of FENCE_TASK_SURVEY; see io/pacemaker/survey.h */
	FENCE_MSG_END = 'E',	 /* "fence n2 success" */
	FENCE_MSG_RESULT = 'R',	 /* "FLAGS TEXT": a probe's QD_EXT_* flags and a description */
	FENCE_MSG_DEVICE = 'D',	 /* "METHOD DEVICE AGENT": this agent is starting; for the status */
	FENCE_MSG_PROBLEM = 'P', /* a short description of a fault; for the status */
	FENCE_MSG_OUTPUT = 'O',	 /* "agent fence_apc output: ...", after a failure */
	/* An enum fence_outcome in decimal: the node is fenced, and the task turns it on next. */
	FENCE_MSG_OUTCOME = 'F',
};

/** Receives one message, without a newline. The text is valid only during the call. */
typedef void (*fence_msg_fn)(void *arg, enum fence_msg kind, const char *text);

/** What a task works on. It owns none of the memory that it points to. */
struct fence_task {
	const struct qd_config *config;
	uint32_t node_id;      /* the node to fence or test; it need not be in `config` */
	uint32_t self_id;      /* this node; 0 if unknown */
	const char *name;      /* of node_id, as corosync knows it */
	bool leave_off;	       /* turn the node off instead of rebooting it */
	bool has_quorum;       /* see qd_fences_with_quorum() */
	bool answers_early;    /* see struct qd_fence_order */
	bool keeps_off;	       /* likewise */
	bool unannounced;      /* likewise */
	bool ends_with_caller; /* the caller's end kills an agent, unless that turns a device on */
	uint32_t base_timeout_ms;  /* FENCE_BASE_TIMEOUT_MS; shorter in tests */
	const char *cib_path;	   /* CIB_FILE; another file in tests */
	const char *untrusted_dir; /* FENCE_UNTRUSTED_DIR; another directory in tests */
	const char *proof_dir;	   /* FENCE_PROOF_DIR; the helper program uses no other */
	const char *proof;	   /* for FENCE_TASK_PROOF_SAVE and _TRUST_REVOKE; or NULL */

	/* For fence_once(). The texts contain no white space. */
	const char *record_dir; /* where the results are kept for the next daemon; or NULL */
	const char *situation;	/* see daemon/fence_situation.h; NULL if it is unknown */
	uint64_t daemon_id;	/* differs between the daemons since the boot */
};

/** Return a task with the default timeout and paths. `config` and `name` must outlive it. */
struct fence_task fence_task_of(const struct qd_config *config, uint32_t node_id, uint32_t self_id,
				const char *name);

/**
 * Parse a task description. Unknown flags are ignored.
 *
 * @param text             the description. It is modified, and must outlive `ret_task`.
 * @param[out] ret_config  receives the nodes; it must be all zero, and must outlive `ret_task`
 * @return 0, or -EINVAL if the description is malformed or truncated
 */
int fence_task_parse(char *text, struct qd_config *ret_config, struct fence_task *ret_task);

/** Receives the outcome of a task. `now_ms` is CLOCK_BOOTTIME. It may start another task. */
typedef void (*fence_outcome_fn)(void *arg, enum fence_outcome outcome, uint64_t now_ms);

/** A helper process, as the daemon sees it. The caller sets `on_message`, `done` and `arg`. */
struct fence_helper {
	fence_msg_fn on_message; /* must not call the runner */
	fence_outcome_fn done;
	void *arg;
	bool running;
	bool stopping; /* fence_helper_stop() has been called */
	uint32_t slot; /* in the runner, while the helper is running */
	size_t line_size;
	char line[FENCE_MSG_LEN + 1]; /* the message that is being received */
};

/**
 * Start a helper process. This function does not block.
 *
 * @param helper  must stay at this address until `done` is called or the task is canceled
 * @param name    one of FENCE_TASK_*
 * @param task    is copied
 * @param now_ms  CLOCK_BOOTTIME
 * @return 0, or a negative errno, in which case no callback is called
 */
int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms);

/** Start the listener of the local node in the same way. Its reports arrive as messages; see
 * io/pacemaker/fencer_client.h. It has no outcome, so its end is always reported as a failure. */
int fence_listener_start(struct fence_helper *helper, struct runner *runner, uint32_t self_id,
			 uint64_t now_ms);

/** Start the CIB watcher likewise. Its reports arrive as messages of the kind FENCE_MSG_SURVEY; see
 * io/pacemaker/cib_watcher.h. */
int cib_watcher_start(struct fence_helper *helper, struct runner *runner, uint64_t now_ms);

/**
 * Ask the helper, if it is running, to end as soon as that is safe. `done` is still called, with
 * FENCE_FAILED if the task has no result by then.
 */
void fence_helper_stop(struct fence_helper *helper, struct runner *runner);

/** Kill the helper, if it is running, without calling `done`. Never use this on a task that can
 * switch a device. */
void fence_helper_cancel(struct fence_helper *helper, struct runner *runner);

/** Convert the outcome of a fencing operation to the result that the protocol uses. */
enum qd_fence_result fence_result_of(enum fence_outcome outcome);

/** Convert the text that fence_power_send() has sent. Any other gives QD_POWER_UNKNOWN. */
static inline enum qd_power fence_power_parse(const char *text)
{
	const int value = text[0] - '0';

	return value == QD_POWER_ON || value == QD_POWER_OFF ? (enum qd_power)value
							     : QD_POWER_UNKNOWN;
}

/** Return the result as CMAN's final message spells it, such as "success". The text is static. */
const char *fence_outcome_text(enum fence_outcome outcome);

#endif
