/* SPDX-License-Identifier: BSD-3-Clause */
/* The survey: what the helper task FENCE_TASK_SURVEY finds out about the local Pacemaker.
 *
 * The daemon needs it to honor Pacemaker's fencing settings, and to predict whether the services
 * would survive a failure. The helper sends it as one message of the kind FENCE_MSG_SURVEY.
 * On a node of Proxmox VE, whose guests are the services, the survey reports those instead. */
#ifndef QD_PACEMAKER_SURVEY_H
#define QD_PACEMAKER_SURVEY_H

#include <stdbool.h>

#include "cib_recovery.h"
#include "output.h"
#include "io/system/runner.h"

/** The state of the local Pacemaker. */
enum survey_state {
	SURVEY_ABSENT,	/* this node has no CIB, so the cluster does not use Pacemaker */
	SURVEY_PENDING, /* there is a CIB, but no survey of this membership; never sent */
	SURVEY_STOPPED, /* there is a CIB, but Pacemaker is not running */
	SURVEY_UNCLEAR, /* Pacemaker may be running, but its state cannot be read */
	SURVEY_RUNNING,
};

/** The result of one survey. */
struct survey {
	enum survey_state state;
	bool action_off;   /* the CIB file has stonith-action=off */
	bool uses_keys;	   /* Pacemaker is not stopped, and fences a node with reservation keys */
	bool needs_quorum; /* it is not stopped, and cib_fencing_needs_quorum() may be true */
	bool may_leave_running; /* cib_fencing_may_leave_running() is true for the CIB file */
	bool may_only_isolate;	/* so is cib_fencing_may_only_isolate() */
	bool has_dates;		/* the state can change with the time, while the CIB does not */
	bool has_dlm;		/* a resource in the CIB file runs DLM or needs it */
	/* Pacemaker has a means of fencing, even if that is switched off at present. This and
	 * the next flag are also true if the CIB file cannot be read. */
	bool would_fence;
	bool no_startup_fencing;    /* the CIB file has startup-fencing=false */
	bool device_delayed;	    /* a fence device in the CIB file has a delay */
	bool delayed_by_priority;   /* so has priority-fencing-delay */
	bool only_fence_qdisk;	    /* that agent is the only means of fencing in the CIB file */
	enum cib_recovery recovery; /* known only with SURVEY_RUNNING */
	enum cib_limit cib_exceeds; /* the CIB file cannot be read because of this limit */
	/* The longest time that a fencing operation may take, and the time before which none times out.
	 * Both are 0 if the CIB file cannot be read. */
	uint32_t operation_limit_ms, shortest_timeout_ms;
	enum qd_guests guests; /* known only on a node of Proxmox VE, and only with SURVEY_ABSENT */

	/* Valid with SURVEY_RUNNING. With SURVEY_UNCLEAR only its first three flags are, and with any other
	 * state it is all zero. */
	struct pacemaker_cluster cluster;
};

/**
 * Take a survey on a node that has a CIB file. This blocks for up to 10 seconds.
 *
 * @param cib  the contents of that file; NULL if it cannot be read
 */
struct survey survey_take(struct runner *r, const struct cib *cib);

/** Write the text of a FENCE_MSG_SURVEY message into `size` bytes; 256 are always enough. */
void survey_format(const struct survey *survey, char *ret_text, size_t size);

/**
 * Parse the text of a FENCE_MSG_SURVEY message.
 *
 * @return true on success; false if the text is malformed, in which case `ret` is untouched
 */
bool survey_parse(const char *text, struct survey *ret);

/**
 * Keep a lost node in maintenance until it is fenced or back. Pacemaker erases the transient attributes
 * of such a node, so its mere loss could otherwise make `recovery` plain.
 *
 * @param[in,out] survey  the new survey
 * @param previous        the one that it replaces
 */
void survey_carry_over(struct survey *survey, const struct survey *previous);

#endif
