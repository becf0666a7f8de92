/* SPDX-License-Identifier: BSD-3-Clause */
/* Fencing in a process that may block: the daemon's helper, fence_node, fence_qdisk and qdisk-tool.
 *
 *	session.c	the context, and its messages
 *	agent.c		run one fence agent; determine its effect and its timeout
 *	methods.c	fence and unfence a node with its devices in cluster.conf
 *	halves.c	report a fencing between the two halves of a reboot, and repeat the second
 *	keep_off.c	find out whether somebody has switched off a node that is to stay off
 *	record.c	hand the result of a fencing to the next daemon
 *	device_test.c	test those devices, and record the ones that cannot be trusted
 *	by_pacemaker.c	have Pacemaker fence a node with its devices in the CIB
 *	unannounced.c	turn a node off with those devices, and leave its fencing to the scheduler
 *	pacemaker_devices.c
 *			have Pacemaker test those devices
 *	power_state.c	find out whether a node's machine is off
 *	probe.c		probe this node's surroundings after a network failure
 *	output.c	quote the output of a failed command
 *	redact.c	keep passwords out of messages
 *
 * Pacemaker starts services on the strength of a success, so these functions report a failure
 * whenever they are in doubt. The rules are in doc/protocol.txt, "Fencing". */
#ifndef QD_FENCE_SESSION_H
#define QD_FENCE_SESSION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "io/config/fence_effect.h"
#include "io/pacemaker/cib.h"
#include "io/system/runner_job.h"
#include "task.h"

/** Where a fence device is configured. That decides how its agent is asked for its metadata. */
enum fence_source {
	FENCE_IN_CONF, /* cluster.conf: only an agent that is known to obey the action is asked */
	FENCE_IN_CIB, /* Pacemaker asks every agent itself, and the request is the same as its own */
};

/** The last heartbeat that the daemon has read from a running node. */
struct fence_heartbeat {
	uint64_t incarnation;
	uint64_t sequence;
};

/** Fetch the last heartbeat of the task's node. Return false unless the node is known to be running
 * and has not been fenced. */
typedef bool (*fence_heartbeat_fn)(const struct fence_task *task, struct fence_heartbeat *ret);

/** The context of a series of fencing commands. Most functions that take it block. */
struct fence_session {
	struct fence_task task; /* the caller may change it between calls */
	bool want_args;		/* also send FENCE_MSG_ARGS */
	bool periodic;		/* the daemon runs the test, so task.config is the active one */
	fence_heartbeat_fn heartbeat; /* for fence_test(); NULL if no daemon can be asked */
	fence_msg_fn on_message;
	void *arg;
	bool left_off; /* a result: the node was turned off, and could not be turned on again */

	/* Private to this directory. */
	bool found_off; /* see fence_keep_off_check() */
	struct runner runner;
	char metadata_agent[QD_NODE_NAME_LEN]; /* the agent that `metadata` describes; "" if none */
	enum fence_source metadata_source;
	struct clusterconf_agent metadata;
	int metadata_status;	/* the exit status of the agent when it was asked for `metadata` */
	bool probe_assumes;	/* a device has passed the probe only because it cannot be asked */
	unsigned power_answers; /* a bit for each enum fence_status that has been recorded */
	bool cib_tried, cib_valid;
	struct cib cib;
};

/* ---- session.c ---- */

/**
 * Create a session. The process becomes a child subreaper; see runner_open().
 *
 * @param task  is copied; the memory that it points to must outlive the session
 * @param path  the PATH for all commands, or NULL for the system directories
 * @return the session, to be released with fence_session_free(), or NULL if resources are lacking
 */
struct fence_session *fence_session_new(const struct fence_task *task, const char *path,
					fence_msg_fn on_message, void *arg);

/** Kill the session's commands and release it. NULL is accepted. */
void fence_session_free(struct fence_session *s);

/** Block SIGTERM, SIGINT, SIGHUP and SIGPIPE, so that they end a fencing operation only at
 * a safe point. Call this before the session runs its first command. */
void fence_signals_defer(void);

/** Block only SIGPIPE, so that the process outlives the reader of its messages, but not a SIGTERM. */
void fence_caller_outlive(void);

/** Return true if one of the signals that fence_signals_defer() blocks has arrived. */
bool fence_stop_requested(void);

/** Return true if fence_stop_requested(), or if stdout is a pipe that has lost its reader. */
bool fence_is_unwanted(void);

/** Return Pacemaker's configuration, which belongs to the session, or NULL if it is absent or cannot
 * be read. It is read on first use, and a read error is reported once. */
const struct cib *fence_session_cib(struct fence_session *s);

/** Return the limit because of which that configuration cannot be read, or CIB_LIMIT_NONE. */
enum cib_limit fence_session_cib_exceeds(struct fence_session *s);

/** Return the entry for the task's node in that configuration, or NULL if there is none. */
const struct cib_node *fence_session_cib_node(struct fence_session *s);

/** Return Pacemaker's name of the task's node, or task.name if that is not known. */
const char *fence_session_cib_name(struct fence_session *s);

/** Return how long an operation against the task's node may take; see cib_operation_limit_ms(). */
uint64_t fence_operation_limit_ms(struct fence_session *s);

/** Send a message, which is truncated to FENCE_MSG_LEN - 1 bytes. */
__attribute__((format(printf, 3, 4))) void fence_log(const struct fence_session *s,
						     enum fence_msg kind, const char *format, ...);

/** Send the last lines that a failed agent has printed, if any, as a FENCE_MSG_OUTPUT. `args` are
 * its key=value lines, whose passwords are masked. */
void fence_log_output(const struct fence_session *s, const char *agent, const char *args,
		      const struct runner_result *result);

/* ---- agent.c ---- */

/** What a device reports about the node. */
enum fence_status {
	FENCE_STATUS_ON,
	FENCE_STATUS_OFF,
	FENCE_STATUS_REACHABLE,	  /* the agent has no status action, and its monitor succeeded */
	FENCE_STATUS_UNSUPPORTED, /* the agent is not known to obey either, and was not run */
	FENCE_STATUS_FAILED,
};

/** Return an agent's metadata, which is all zero if the agent provides none or may not be asked.
 * It belongs to the session, and is valid until a function of this file is called for another agent. */
const struct clusterconf_agent *fence_agent_metadata(struct fence_session *s,
						     enum fence_source source, const char *agent);

/** Return true if the agent is not installed. */
bool fence_agent_missing(struct fence_session *s, enum fence_source source, const char *agent);

/** Return fence_effect_of() an agent for the task's node, with its metadata. `args` are the key=value
 * lines of a device in cluster.conf, or "". */
enum fence_effect fence_agent_effect(struct fence_session *s, enum fence_source source,
				     const char *agent, const char *args);

/** Return true if the agent fences with SCSI reservation keys, as fence_scsi and fence_mpath do. */
bool fence_agent_uses_keys(struct fence_session *s, enum fence_source source, const char *agent);

/**
 * Compute how long an agent of cluster.conf may run, from its own timeouts and delay.
 *
 * @param args  its key=value lines, which override the defaults in its metadata
 * @return milliseconds, at least task.base_timeout_ms and at most QD_MS_MAX
 */
uint64_t fence_agent_timeout_ms(struct fence_session *s, const char *agent, const char *args);

/**
 * Run an agent of cluster.conf until it ends or times out. The limit is fence_agent_timeout_ms(), or
 * the longest of Pacemaker's fencing timeouts if that is longer.
 *
 * @param action        replaces the action in `args`; NULL requests that action, in the form that the
 *                      agent understands
 * @param[out] command  how the agent ended
 * @return the agent's exit status, or -1 if it did not exit by itself
 */
int fence_agent_run(struct fence_session *s, const char *agent, const char *args,
		    const char *action, struct runner_job *command);

/**
 * Ask a device about the node, without changing anything. If the agent fails, its output is sent as
 * a FENCE_MSG_OUTPUT.
 *
 * @param[out] ret_error  the reason if FENCE_STATUS_FAILED is returned; it never quotes the agent
 */
enum fence_status fence_agent_status(struct fence_session *s, const char *agent, const char *args,
				     char ret_error[RUNNER_TAIL + 1]);

/* ---- halves.c ---- */

/** Return true if the agent cuts the power, and reboots by "off" and "on" unless it is configured
 * otherwise. */
bool fence_agent_reboots_by_off(struct fence_session *s, enum fence_source source,
				const char *agent);

/** Return true if the task wants an early answer, and the agent reboots like that. The caller may then send
 * those two actions itself. */
bool fence_agent_has_halves(struct fence_session *s, enum fence_source source, const char *agent);

/** Return true if the agent succeeds with "on" only after its device has reported that state. */
bool fence_agent_awaits_power(struct fence_session *s, enum fence_source source, const char *agent);

/** Return true if an agent that has ended says that its reboot has left the node off. Those of the
 * fence-agents library succeed nevertheless, so only their output shows it. */
bool fence_reboot_is_half_done(const struct runner_job *command);

/** Send a success as FENCE_MSG_OUTCOME, before the task has ended. FENCE_FAILED is not sent. */
void fence_answer_send(const struct fence_session *s, enum fence_outcome outcome);

/** One attempt to turn on the devices that are still off. Return true if none is left. */
typedef bool (*fence_turn_on_fn)(struct fence_session *s, void *arg);

/**
 * Carry out the second half of a reboot, and repeat it after pauses until it succeeds, the node is back, or
 * the limit of an operation has passed. A session without `heartbeat` makes only one attempt.
 *
 * @param outcome  of the first half. A success is sent as FENCE_MSG_OUTCOME: at once if the task wants
 *                 an early answer, and otherwise before the first pause.
 * @return true if an attempt has succeeded, or the node is back
 */
bool fence_second_half(struct fence_session *s, enum fence_outcome outcome,
		       fence_turn_on_fn turn_on, void *arg);

/* ---- keep_off.c ---- */

/** If the task has `keeps_off`, ask the node's devices in `source` for their status. If they report it as
 * off, set `found_off` and task.leave_off. */
void fence_keep_off_check(struct fence_session *s, enum fence_source source);

/** Return true if all power devices of one of Pacemaker's levels report the task's node as off. */
bool fence_pacemaker_reports_off(struct fence_session *s);

/* ---- methods.c ---- */

/**
 * Fence the task's node with its methods, in order, until one succeeds.
 *
 * @return FENCE_POWERED_OFF, FENCE_CUT_OFF, FENCE_SUCCEEDED, FENCE_FAILED, or FENCE_UNDEFINED if
 *         the node has no method
 */
enum fence_outcome fence_methods(struct fence_session *s);

/** Return true unless the task's node has a method in which no device is known to cut the power. */
bool fence_methods_cut_power(struct fence_session *s);

/**
 * Run all <unfence> devices of the task's node. If the node is this node and all succeed, create
 * FENCE_UNFENCED_FILE.
 *
 * @param leave_to_pacemaker  skip the devices that Pacemaker unfences itself
 * @return FENCE_SUCCEEDED, FENCE_FAILED, or FENCE_UNDEFINED if there is no device to run
 */
enum fence_outcome fence_unfence(struct fence_session *s, bool leave_to_pacemaker);

/**
 * Return true if the task's node has an <unfence> device that Pacemaker does not unfence itself.
 */
bool fence_unfence_needed(struct fence_session *s);

/* ---- record.c ---- */

/** Fence the task's node, as fence_methods() and fence_pacemaker_request() do. */
typedef enum fence_outcome (*fence_switch_fn)(struct fence_session *s);

/**
 * Call `run` and record its outcome for the next daemon, unless the helper of an earlier daemon has cut the
 * node's power in the same situation, at most fence_operation_limit_ms() ago. Wait as long for such a helper
 * that has no outcome yet. A record is used once. Without task.situation and task.record_dir, only call
 * `run`.
 *
 * @return the outcome of `run`; FENCE_POWERED_OFF from the record; FENCE_FAILED if the awaited helper has
 *         not fenced the node, or if fence_is_unwanted() by then
 */
enum fence_outcome fence_once(struct fence_session *s, fence_switch_fn run);

/** Remove the record of the task's node, if there is one. */
void fence_record_discard(const struct fence_session *s);

/* ---- device_test.c ---- */

/**
 * Ask every device in the methods of the task's node for its status, and send one FENCE_MSG_STEP
 * for each. A device that reports a running node as off becomes untrusted until it passes. A device
 * that cannot be asked is assumed to work.
 *
 * @return FENCE_SUCCEEDED; FENCE_REPORTED_OFF; FENCE_DEGRADED if a device fails but one method works;
 *         FENCE_FAILED; or FENCE_UNDEFINED if the node has no method that can be tested
 */
enum fence_outcome fence_test(struct fence_session *s);

/** Return the more serious of the outcomes of two tests. */
enum fence_outcome fence_outcome_worse(enum fence_outcome a, enum fence_outcome b);

/** Return true if the incarnation in `before` is still writing heartbeats, which proves that the
 * node was running during the whole status request. This waits for up to a minute. */
bool fence_node_kept_running(const struct fence_session *s, const struct fence_heartbeat *before);

/**
 * Return true if the agent has reported the running node as off, and has not passed a test since.
 */
bool fence_agent_untrusted(const struct fence_session *s, const char *node, const char *agent);

/**
 * Check whether a success of this agent would prove anything for a node. If the agent has failed a
 * test for the node, its status is requested now and must be "on". A negative result is logged.
 */
bool fence_device_trusted(struct fence_session *s, const char *node, const char *agent,
			  const char *args);

/**
 * Check that this node has access to shared storage, by asking its own devices.
 *
 * @param agent  ask only the devices with this agent, in the node's <unfence> list or else in its
 *               methods; NULL asks the whole <unfence> list
 * @return FENCE_SUCCEEDED, FENCE_REPORTED_OFF, FENCE_FAILED, or FENCE_UNDEFINED if no device can
 *         report a status
 */
enum fence_outcome fence_own_access(struct fence_session *s, const char *agent);

/* ---- by_pacemaker.c ---- */

/**
 * Decide what it proves that Pacemaker has fenced the task's node with a device.
 *
 * @return an outcome that counts as fenced; FENCE_FAILED if the success cannot be trusted
 */
enum fence_outcome fence_pacemaker_accept(struct fence_session *s);

/**
 * Have Pacemaker fence the task's node, and wait for the result.
 *
 * @return an outcome that counts as fenced; FENCE_FAILED; FENCE_UNDEFINED if the cluster does not use
 *         Pacemaker
 */
enum fence_outcome fence_pacemaker_request(struct fence_session *s);

/**
 * Pass an administrator's confirmation that the task's node is down on to Pacemaker.
 *
 * @return FENCE_SUCCEEDED; FENCE_FAILED; FENCE_PENDING if Pacemaker is installed but not running;
 *         FENCE_UNDEFINED if it is not installed
 */
enum fence_outcome fence_pacemaker_confirm(struct fence_session *s);

/* ---- unannounced.c ---- */

/**
 * Turn the task's node off with Pacemaker's devices, level by level, so that it stays unclean in Pacemaker.
 *
 * @param timeout_ms  for each device
 * @return FENCE_SUCCEEDED; FENCE_FAILED; FENCE_UNDEFINED if an ordinary request is needed, because a device
 *         does more than switch the power, or because the fencer has other ways to use it
 */
enum fence_outcome fence_unannounced_off(struct fence_session *s, uint64_t timeout_ms);

/** Wait for the scheduler to fence that node: up to task.base_timeout_ms without quorum, and far longer with
 * it. Return true if the node is still off then, so that the caller must turn it on. */
bool fence_unannounced_stays_off(struct fence_session *s);

/* ---- pacemaker_devices.c ---- */

/**
 * Have the local Pacemaker ask its devices for the status of the task's node, and send one
 * FENCE_MSG_STEP for each. Each device is allowed half of task.base_timeout_ms.
 *
 * @return FENCE_SUCCEEDED; FENCE_DEGRADED if a device fails but one level works; FENCE_FAILED;
 *         FENCE_UNDEFINED if no level can be tested; FENCE_PENDING if nothing can be learned now
 */
enum fence_outcome fence_pacemaker_test(struct fence_session *s);

/** Return true if Pacemaker can fence the task's node without fence_qdisk, and thus without the node's
 * methods in cluster.conf. */
bool fence_pacemaker_has_own_devices(struct fence_session *s);

/** Make the same test as a probe, with a short timeout. See fence_probe_device(). Unless `may_log_in`
 * is true, the devices are only pinged. */
enum fence_outcome fence_pacemaker_probe(struct fence_session *s, bool may_log_in);

/** Have the local Pacemaker ask its devices for the power of the task's node within
 * task.base_timeout_ms, and record the answers with fence_power_note_cib(). Always return
 * FENCE_SUCCEEDED. */
enum fence_outcome fence_power_of_pacemaker(struct fence_session *s);

/** Carry out fence_probe_race() with Pacemaker's devices. Return true if they answer. */
bool fence_pacemaker_devices_answer(struct fence_session *s);

/**
 * Have the local Pacemaker check the reservation keys that it registers for this node. Its monitor of
 * these devices does not look at the keys.
 *
 * @return FENCE_SUCCEEDED; FENCE_REPORTED_OFF if a key is missing or its agent fails; FENCE_FAILED if
 *         there is no answer; FENCE_UNDEFINED if Pacemaker has no such device for this node
 */
enum fence_outcome fence_pacemaker_keys(struct fence_session *s);

/** Return true if Pacemaker is known to be fencing or unfencing any node. */
bool fence_pacemaker_is_fencing(struct fence_session *s);

/* ---- probe.c ----
 *
 * Each probe sends its findings as FENCE_MSG_RESULT. It returns FENCE_SUCCEEDED, or FENCE_UNDEFINED
 * if it is inconclusive. None of them changes anything. */

/**
 * The limit for a probe of Pacemaker's devices, which must have released them before corosync has a
 * membership and fencing begins. The text is for a test in which a working device has taken longer.
 */
#define FENCE_PROBE_TIMEOUT_MS 4000u
#define FENCE_TOO_SLOW_TO_PROBE \
	"it needed more than 4 s: failovers will be slow, and in a partition only a ping can show that it is reachable"

/** Send a probe's QD_EXT_* flags and its finding, and return FENCE_SUCCEEDED. */
enum fence_outcome fence_probe_result(const struct fence_session *s, uint32_t flags,
				      const char *finding);

/** Return true if a fence device's address or host name answers a ping. "" does not. */
bool fence_address_answers(struct fence_session *s, const char *address);

/** Check whether a fence device of the task's node answers. Pacemaker's devices are used if the node
 * has no method, or if its methods fail. */
enum fence_outcome fence_probe_device(struct fence_session *s);

/** Do the part of fence_probe_device() that needs no login: ping the devices. */
enum fence_outcome fence_probe_ping(struct fence_session *s);

/**
 * Check whether a request to fence the task's node would reach its devices. Those that answer no ping
 * are asked for the node's status, with their full timeout. The node may have died, so "off" is an
 * answer too. A device that cannot be asked counts as answering.
 */
enum fence_outcome fence_probe_race(struct fence_session *s);

/**
 * Check the carrier of this node's corosync links, and give its default gateway a second to answer a ping,
 * ARP or a neighbor solicitation.
 * A gateway counts only on an interface whose subnets include a corosync link or a service address.
 */
enum fence_outcome fence_probe_network(struct fence_session *s);

/** Check whether this node is active in Pacemaker, whether it runs services, how many of them are
 * promoted, and whether priority-fencing-delay favors it. */
enum fence_outcome fence_probe_pacemaker(struct fence_session *s);

/* ---- power.c ---- */

/** Return true if the agent of a device in the CIB turns a node off without the help of that node or
 * of shared storage. */
bool fence_agent_powers_off(struct fence_session *s, const char *agent);

/** Return true if Pacemaker uses a device for this node that turns it off. */
bool fence_node_has_power_device(struct fence_session *s, const struct cib *cib,
				 const struct cib_node *node);

/** Return what a device of the CIB does to the task's node. A fence_qdisk device stands for the node's
 * methods in cluster.conf. */
enum fence_effect fence_device_effect(struct fence_session *s, const struct cib_device *d);

/**
 * Return what Pacemaker's success in fencing the task's node proves. Pacemaker does not report which
 * device it used, so every device that can fence the node must be known to cut the power.
 *
 * @param node        the task's node in the CIB, or NULL if it is not there
 * @param has_quorum  whether this node has quorum
 * @return FENCE_POWERED_OFF, FENCE_CUT_OFF or FENCE_SUCCEEDED
 */
enum fence_outcome fence_success_outcome(struct fence_session *s, const struct cib *cib,
					 const struct cib_node *node, bool has_quorum);

/** Return true if that outcome is FENCE_POWERED_OFF even if this node has no quorum. */
bool fence_success_cuts_power(struct fence_session *s, const struct cib *cib,
			      const struct cib_node *node);

/** Return true if Pacemaker's fencing is enabled, has a device that turns each of `nodes` off, and
 * has none that may leave a node running. The agents are run to read their metadata. */
bool fence_pacemaker_powers_off(struct fence_session *s, const struct cib *cib, qd_mask nodes);

/* ---- power_state.c ---- */

/** Return true if a device with this agent may cut the power. `isolates` is as for fence_effect_of(). */
bool fence_power_concerns(const char *agent, bool isolates);

/** Record the answer of a device in cluster.conf about the task's node. It counts as a failure unless
 * the agent, with these key=value lines, is known to speak for the machine. */
void fence_power_note_conf(struct fence_session *s, const char *agent, const char *args,
			   enum fence_status status);

/** Do the same for a device of Pacemaker. `device` is NULL if the CIB does not have it. */
void fence_power_note_cib(struct fence_session *s, const struct cib_device *device,
			  enum fence_status status);

/** Send the enum qd_power that follows from the recorded answers as a FENCE_MSG_RESULT. */
void fence_power_send(const struct fence_session *s);

/** Ask the devices in the methods of the task's node, and record their answers. Always return
 * FENCE_SUCCEEDED. */
enum fence_outcome fence_power_of_methods(struct fence_session *s);

/** Do the same for those devices and for Pacemaker's own. */
enum fence_outcome fence_power_of_both(struct fence_session *s);

/* ---- output.c, redact.c ---- */

/** Join the last lines of a command's output into one, without control characters, Python warnings
 * or the passwords among the key=value lines in `secrets`. */
void fence_last_lines(const struct runner_result *result, const char *secrets,
		      char ret_line[RUNNER_TAIL + 1]);

/** Describe how a command failed, in one line of at most `size` bytes including the NUL. The line
 * does not quote the command's output, so any user may see it. */
void fence_failure_describe(const struct runner_result *result, char *ret_text, size_t size);

/** Copy `text` into `size` bytes, with "***" for each value in `args` that may be a secret. */
void fence_secret_mask(const char *args, const char *text, char *ret_text, size_t size);

/** Return the length in bytes of the longest secret in `args`, or 0 if there is none. */
size_t fence_secret_longest(const char *args);

#endif
