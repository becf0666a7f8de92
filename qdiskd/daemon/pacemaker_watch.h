/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon's observer of the local Pacemaker, which never waits for it. It keeps one snapshot, in
 * struct pacemaker_watch, and passes the fencer's events to one function. */
#ifndef QD_DAEMON_PACEMAKER_WATCH_H
#define QD_DAEMON_PACEMAKER_WATCH_H

#include "io/fence/task.h"
#include "io/pacemaker/survey.h"
#include "daemon/status/server.h"
#include "qd_fencer.h"

struct daemon;

/** Receives each event of the fencer that concerns a peer. It must not call the runner. */
typedef void (*pacemaker_event_fn)(struct daemon *d, const struct qd_fencer_event *event);

/** What the daemon knows about the local Pacemaker. */
struct pacemaker_watch {
	struct qd_fencer_view fencer;
	struct survey survey; /* the latest one */
	uint64_t survey_ms;   /* when it ended, or when the daemon started */
	/* The CIB watcher has shown that it still held at this time; 0 if it may not hold any more. */
	uint64_t unchanged_ms;
	bool cib_changed; /* the live CIB has changed since the last survey started */
	struct fence_helper helper, listener, watcher;
	pacemaker_event_fn on_event;
	uint64_t next_listener_ms; /* no listener is started before this time */
	uint64_t next_ask_ms;	   /* pacemaker_watch_ask() does nothing before this time */
	bool received;		   /* the running helper has sent its survey */
	bool superseded;     /* `survey` was started before the last new membership or refresh */
	bool outdated;	     /* something has changed since the last survey started */
	uint64_t changed_ms; /* when the CIB file or the membership last changed */
	uint64_t moved_ms;   /* when a survey last found that nodes or services had changed */
	qd_mask members;     /* corosync's members at that time */
	qd_mask exited;	     /* qd_proofs.exited as last examined */
	qd_mask voters;	     /* likewise the quorate set, if this node is master */
	bool watching;	     /* inotify reports changes of the CIB file */
	bool missing_logged; /* the lack of that watch has been logged */
	bool on_proxmox;     /* this is a node of Proxmox VE, so the surveys report its guests */
};

/** Start to watch the CIB file. Call this once, after qd_engine_init(). It may wait for a disk. */
void pacemaker_watch_begin(struct daemon *d);

/** Start a survey if one is due. Call this at each tick, after each read of the disk, and when the daemon
 * begins to stop. */
void pacemaker_watch_tick(struct daemon *d);

/** Keep a listener running if the cluster uses Pacemaker. Call this at each tick. */
void pacemaker_watch_listen(struct daemon *d, pacemaker_event_fn on_event);

/** Have the fencer restate its pending operations, at most once per second. A fencer that hangs is as
 * silent as an idle one, and only the answer, which advances `fencer.read_ms`, tells them apart. */
void pacemaker_watch_ask(struct daemon *d);

/** Distrust the latest survey until a new one has been taken. `now_ms` is CLOCK_BOOTTIME. */
static inline void pacemaker_watch_refresh(struct pacemaker_watch *watch, uint64_t now_ms)
{
	watch->outdated = watch->superseded = true;
	watch->moved_ms = now_ms;
}

/** Return the last time at which the latest survey is known to have held, in ms of CLOCK_BOOTTIME. */
static inline uint64_t pacemaker_watch_known_ms(const struct pacemaker_watch *watch)
{
	return watch->unchanged_ms > watch->survey_ms ? watch->unchanged_ms : watch->survey_ms;
}

/** Return the latest survey for the status. A survey of a running Pacemaker counts as SURVEY_PENDING
 * if it is older than the last refresh or than corosync's membership, which is `members`. */
static inline struct survey pacemaker_watch_current(const struct pacemaker_watch *watch,
						    qd_mask members)
{
	struct survey survey = watch->survey;

	if (survey.state == SURVEY_RUNNING && (watch->superseded || watch->members != members))
		survey.state = SURVEY_PENDING;
	return survey;
}

#endif
