/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's status: a snapshot, a socket that serves it as JSON, and CMAN's status_file.
 *
 * Neither output can delay a cycle. For the socket, the main loop only fills in the snapshot. The
 * JSON is generated when a client asks for it, and a reply that cannot be sent at once is dropped.
 * The status_file is written by a child process, because a file system can hang. The daemon passes
 * the text to that child in one non-blocking system call.
 *
 * Unless stated otherwise, points in time are CLOCK_BOOTTIME in milliseconds.
 */
#ifndef QD_STATUS_SERVER_H
#define QD_STATUS_SERVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/check/config_check.h"
#include "io/pacemaker/survey.h"
#include "qd_config.h"
#include "qd_corosync.h"
#include "qd_latency.h"
#include "qd_state.h"

/** The socket on which any user can request the status. */
#define STATUS_SOCKET "/run/qdiskd/status.sock"
/** The socket on which root can request the status and control the daemon. */
#define CONTROL_SOCKET "/run/qdiskd/control.sock"
/**
 * This file exists while the service fails to start. It holds the time of the first failure, the
 * time of the last log message and the pause after it, all in seconds, and then the reason.
 */
#define STATUS_REFUSED	    "/run/qdiskd/refused"
#define STATUS_REPLY_MAX    65536u /* size of the longest reply, in bytes */
#define STATUS_TEXT_MAX	    16384u /* size of the longest status_file, in bytes */
#define STATUS_CLIENTS_MAX  16u	   /* simultaneous connections to one socket */
#define STATUS_REASON_LEN   160	   /* size of a reason in bytes, including the NUL */
#define STATUS_PROBLEMS_MAX 12u	   /* problems in one reply; further ones are omitted */

#define STATUS_WINDOW_REASON_LEN 80 /* size of maintenance_reason, including the NUL */
#define STATUS_DEVICES_LEN	 80 /* size of a list of fence devices, including the NUL */
#define STATUS_FENCE_BY_LEN	 32 /* size of status_fencing.by, including the NUL */

/** The reply that replaces a status that does not fit. */
#define STATUS_TOO_LARGE "{\"error\": \"the status is too large\"}\n"

/** What users other than root see in place of a reason that may quote the configuration. */
#define STATUS_REASON_FOR_ROOT "run 'qdisk-tool status' as root to see the reason"

/** This node's attempts to fence one peer. */
struct status_fencing {
	enum { STATUS_FENCING_NONE, STATUS_FENCING_RUNS, STATUS_FENCING_WAITS } state;
	char by[STATUS_FENCE_BY_LEN]; /* an agent or "Pacemaker"; "" if not started */
	bool has_device;	      /* `method` and `device` are valid; both count from 0 */
	uint32_t method, device;
	uint64_t since_ms; /* start of this attempt; 0 if it has not started yet */
	uint32_t tries;	   /* attempts since the peer died, including this one */
	uint64_t next_ms;  /* time of the next attempt, in STATUS_FENCING_WAITS */
};

/** A peer that has missed more heartbeats may have just died, although it is still listed as up. */
#define STATUS_MISSED_MAX 2u

/** A timeout that will have a node fenced, reset or evicted, unless something changes. */
enum status_timeout {
	STATUS_TIMEOUT_NONE,
	STATUS_TIMEOUT_PATH,	   /* the node stays without the disk for path_timeout */
	STATUS_TIMEOUT_STORAGE,	   /* its services stay without their storage too */
	STATUS_TIMEOUT_DC,	   /* it is the DC, and leaves Pacemaker without quorum */
	STATUS_TIMEOUT_DAEMON,	   /* its corosync runs, but its qdiskd is silent */
	STATUS_TIMEOUT_WINDOW,	   /* it has failed, and the maintenance window ends */
	STATUS_TIMEOUT_SELF_FENCE, /* io_timeout or the watchdog; only for this node */
};

/** The status of one configured node. */
struct status_node {
	uint32_t id;
	char name[QD_NODE_NAME_LEN];
	char version[QD_VERSION_LEN]; /* of its qdiskd; "" if not reported */
	enum qd_node_state state;
	bool up, voting, evicted; /* `voting` means that its voting mark is set */
	bool stepped_down; /* a peer whose last block has the state "none" without a shutdown */
	bool waiting;	   /* such a peer that still writes heartbeats */
	uint32_t missed;   /* consecutive missed heartbeats */
	uint32_t votes;	   /* the node's own votes in corosync */
	uint32_t score, score_max; /* as recorded in its status block */
	uint64_t since_ms;	   /* when `state` or `up` last changed */
	struct status_fencing fencing;
	struct status_fenced {
		uint64_t incarnation;
		uint32_t tries;
	} fenced; /* this node's attempts that have ended in a success; all zero if none */
	enum status_timeout timeout;
	char device[STATUS_REASON_LEN]; /* how one of its fence devices fails; "" if none does */
	/* The fence devices of which one has reported a false success; "" if none has. */
	char distrusted[STATUS_DEVICES_LEN];
	bool unproven;		   /* see qd_success_is_unproven() */
	bool reported_off;	   /* that device reports the node as off although it is running */
	bool degraded;		   /* other devices can still fence the node */
	bool finds_device_failing; /* this node's test has found that it cannot fence another */
	uint32_t device_ms;	   /* response time of its fence devices; 0 if not tested */
	struct status_proof {
		enum {
			STATUS_NO_DEVICES,
			STATUS_UNPROVEN,
			STATUS_BY_FENCING,
			STATUS_BY_DRILL
		} state;
		uint64_t wall_s; /* the time of the proof, in seconds since 1970; or 0 */
	} proof;		 /* when its present fence devices were last seen to stop it */
	enum qd_guests guests;	 /* QD_GUESTS_UNKNOWN if it is a peer whose block is outdated */
};

/** This node's access to shared storage, if it has <unfence> devices or reservation keys. */
struct status_storage {
	enum status_storage_state {
		STATUS_STORAGE_OK,		/* it has access, or there is nothing to unfence */
		STATUS_STORAGE_NOT_UNFENCED,	/* unfencing is waiting for quorum, or is running */
		STATUS_STORAGE_UNFENCING_FAILS, /* unfencing has failed, and is being retried */
		STATUS_STORAGE_CUT_OFF,		/* a device reports this node as off */
		STATUS_STORAGE_UNKNOWN,		/* a device cannot report its status */
	} state;
	char why[STATUS_REASON_LEN]; /* what the device reported; "" if nothing */
	bool in_cib;		     /* the devices are Pacemaker's, and not in cluster.conf */
};

/** Why Pacemaker's settings suspend fencing. */
enum status_suspension {
	STATUS_NOT_SUSPENDED,
	STATUS_SUSPENDED_MAINTENANCE, /* maintenance-mode is true */
	STATUS_SUSPENDED_DISABLED,    /* stonith-enabled is false */
	STATUS_SUSPENDED_BY_PEER,     /* a peer reports either; the local Pacemaker does not */
};

/** Return a static clause that can follow "because", or "" for STATUS_NOT_SUSPENDED. */
const char *status_suspension_reason(enum status_suspension suspension);

/** The command that loads a changed cluster.conf, for remedies. Only cman_tool updates corosync too. */
#define STATUS_RELOAD_CLUSTER_CONF \
	"'cman_tool version -r' (or 'qdisk-tool reload' if you do not use cman_tool)"

/** The status of one heuristic. */
struct status_heuristic {
	char program[QD_PROGRAM_LEN]; /* the command line */
	uint32_t score, misses, tko;  /* `misses` counts consecutive failures */
	bool up;
};

/** A failed read or write, if no request of the same kind has succeeded since. */
struct status_failing {
	int error; /* positive errno; 0 if nothing is failing */
	bool write;
	uint64_t since_ms; /* time of the first failure */
};

/** Counters since the daemon started. */
struct status_counts {
	uint32_t fenced, fencing_failed, fencing_impossible; /* this node's operations */
	uint32_t votes_lost; /* how often this node has withdrawn the vote */
	uint32_t masters;    /* how often a node became master, including the first time */
	uint32_t io_errors;
	/* Requests that were in flight for two intervals, and those among them during which the
	 * vote was not withdrawn. */
	uint32_t io_late, io_late_vote_kept;
};

/**
 * Everything that the status reports. The daemon updates it after each cycle. All strings are
 * NUL-terminated, but those that come from the quorum disk may contain arbitrary bytes.
 */
struct status_snapshot {
	char cluster[QD_NODE_NAME_LEN];
	uint32_t node_id;
	char node_name[QD_NODE_NAME_LEN];
	char device[QD_PATH_LEN]; /* path of the quorum disk's block device */
	char label[QD_LABEL_LEN];
	enum qd_node_state state;
	uint32_t score, score_max, score_required;
	uint32_t score_stable_ms; /* see struct qd_params */
	uint32_t master;	  /* node ID; 0 if there is no master */
	qd_mask visible, initializing, quorate_set;
	qd_mask proves_off;   /* the peers for which qd_devices_give_proof() is true */
	bool uses_proofs;     /* death_proofs is set, and fencing is not disabled */
	qd_mask unfenced;     /* nodes that run in another partition, and may still have services */
	qd_mask fenced_first; /* lost nodes that must be fenced before this node votes */
	qd_mask unfenceable; /* lost nodes that must stop before that, because nothing can fence them */
	qd_mask left_off;  /* fenced nodes that could not be switched on again */
	qd_mask restarted; /* nodes whose blocks have QD_EXT_COROSYNC_RESTARTED */
	struct qd_timings timings;
	uint64_t path_timeout_ms; /* UINT64_MAX means never */

	enum qd_vote vote;	    /* never QD_VOTE_NONE */
	uint32_t votes;		    /* the quorum device's votes */
	uint64_t cast_ms;	    /* when the vote was last cast; 0 if it was withdrawn since */
	uint32_t device_timeout_ms; /* how long corosync counts a cast */
	char vote_reason[STATUS_REASON_LEN]; /* the reason for the state of the vote */
	char reason[32]; /* the fixed code that corresponds to `why`; see qd_vote_reason_code() */
	struct status_outage {
		bool active;	   /* this node is in outage mode */
		bool possible;	   /* it is ready for outage mode */
		uint64_t since_ms; /* when this node last wrote to the disk, or else started */
		qd_mask blockers;  /* nodes outside the membership that may be in outage mode */
		qd_mask announced; /* nodes whose blocks or messages announce outage mode */
		qd_mask spared;	   /* see qd_doubted_and_spared() */
		qd_mask asking; /* members that lack the disk, and wait for the consent of all nodes */
		qd_mask rivals; /* nodes that it fences only after a fence device has answered */
		/* The peer of a pair if this node may vote without the disk because that peer has
		 * stopped; otherwise 0. */
		qd_mask stopped;
	} outage;
	struct status_starting {
		qd_mask awaited; /* the absent nodes for which this starting partition waits */
		bool unlimited;	 /* startup_fence_delay does not end the wait */
		qd_mask newer;	 /* the awaited nodes that may have newer data */
		/* The one of them that the disk records as having run last, and the time of its last
		 * heartbeat in seconds since 1970. Both are 0 if the disk does not show it. */
		uint32_t last_node;
		uint64_t last_wall_s;
	} starting;
	bool master_wins;  /* only the master casts the vote */
	bool mark_voting;  /* this node's voting mark is set */
	qd_mask mark_view; /* the view that the voting mark records */
	/* The absent nodes whose slots are unreadable and may hide a voting mark. They would keep
	 * this node from voting after a membership change. */
	qd_mask unreadable_slots;
	uint64_t lease_until_ms; /* the end of this node's last survivor lease; 0 if it had none */
	bool unused_slots_fail;	 /* see qd_engine_unused_slots_fail() */

	struct qd_corosync corosync; /* `connected` is false while corosync is stalled */

	uint32_t read_us, write_us;    /* latencies of the last read and the last write */
	struct qd_latencies latencies; /* of the last 64 requests, and since startup */
	uint64_t io_since_ms;	       /* when the I/O in flight began; 0 if there is none */
	struct status_failing failing;
	struct check_finding
		paths; /* problem that qdisk-check-paths reports; its text is "" if none */
	struct qd_latency_times read_times, write_times; /* histograms */
	struct status_counts counts;
	char program[QD_PATH_LEN]; /* path of the daemon's executable */
	uint64_t program_inode;	   /* its inode when the daemon started */
	char file[QD_PATH_LEN];	   /* the configuration file; "" if only corosync.conf is used */
	uint64_t file_read_s;	   /* wall-clock time at which it was read */
	uint32_t maintenance_s;	   /* time left in the maintenance window; 0 if there is none */
	char maintenance_reason[STATUS_WINDOW_REASON_LEN]; /* the administrator's; "" if unknown */
	bool traffic_stalled;				   /* see qd_traffic_stalled() */
	qd_mask link_down[QD_LINKS_MAX];   /* the peers that each corosync link does not reach */
	bool links_unknown;		   /* the last query of the links has failed */
	qd_mask strays;			   /* nodes that write heartbeats, but are not configured */
	char stray_name[QD_NODE_NAME_LEN]; /* what the first of them calls itself */
	char reject_reason
		[QD_FINDING_LEN]; /* why the newest configuration was rejected; "" if not */
	bool two_node; /* corosync has reloaded quorum.two_node, with which it would not start */
	bool proxmox;  /* this is a node of Proxmox VE, which distributes corosync.conf itself */
	char startup_problem[QD_FINDING_LEN]; /* why a new start would fail; "" if it would not */
	bool starts_anyway; /* that is only the absent disk, without which this daemon has started */
	/* With outage mode, the nodes whose fencing is not known to cut the power. */
	qd_mask may_outlive_fencing;
	char check_error[QD_FINDING_LEN]; /* the first error of `qdisk-tool check`; "" if none */
	const char
		*check_missing; /* static text: why that check has no result; NULL if it has one */
	char shared_interface
		[16]; /* carries both corosync and the quorum disk; "" if none is known */
	char differs[QD_FINDING_LEN]; /* settings that differ on other nodes; "" if none */
	char restart[80];	/* the changed setting for which a restart is pending; "" if none */
	qd_mask restart_awaits; /* nodes that have not requested that restart yet */
	bool restart_required;	/* that restart is left to the administrator */
	const char *restart_risk; /* static text: why an unattended restart is unsafe; or NULL */
	struct status_storage storage;
	qd_mask storage_lost;  /* members whose services cannot read their block devices */
	qd_mask storage_fails; /* those of them whose reads end with errors, and do not hang */
	char lost_device[QD_PATH_LEN]; /* such a device, if this node is one of them */
	struct survey pacemaker;
	uint64_t pacemaker_ms; /* when that survey was last known to hold */
	bool has_guests; /* the services are guests of Proxmox VE, and not Pacemaker's resources */
	enum status_suspension suspension;
	bool fences;	      /* the daemon is configured to fence failed nodes */
	bool fences_first;    /* the settings let qdiskd fence before the vote, and not Pacemaker */
	bool trust_unchecked; /* a stored false success may apply to the present fence devices */
	bool self_fences;     /* a node resets itself after a timeout without the disk */
	uint32_t fence_node;  /* target of the last fencing operation; 0 if none */
	enum qd_fence_result fence_result;
	uint64_t fence_ms; /* when that operation ended */
	uint64_t cycles, late_ticks;
	uint64_t start_ms; /* when the daemon started */
	uint64_t wall_s;   /* wall-clock time of the last cycle, for the status_file */

	/* The tables come last, so that their unused rows need not be copied after each cycle. */
	uint32_t node_count, heuristic_count;
	struct status_node node[QD_NODE_MAX];
	struct status_heuristic heuristic[QD_HEURISTICS_MAX];
};

/* ---- The socket ---- */

/** A listening socket and its clients. Only one thread at a time may use it. */
struct status;

/** Which clients may connect to a socket, and which of them are privileged. */
enum status_access {
	STATUS_PUBLIC,	/* mode 0666; no client is privileged, not even root */
	STATUS_CONTROL, /* mode 0600; a client whose user id is 0 is privileged */
};

/**
 * Listen on a SOCK_SEQPACKET socket at `path`. The directory is created with mode 0755 if
 * necessary, and an existing socket is replaced. No memory is allocated after this call.
 *
 * @param[out] ret_status  the server; free it with status_close()
 * @return 0, -EADDRINUSE if `path` exists and is not a socket, or another negative errno
 */
int status_open(const char *path, enum status_access access, struct status **ret_status);

/** Disconnect all clients, remove the socket and free `s`, which may be NULL. */
void status_close(struct status *s);

/** Return a descriptor that becomes readable when status_dispatch() has work to do. */
int status_fd(const struct status *s);

/**
 * A handler for all requests other than "status".
 *
 * @param root           true if the client is privileged
 * @param[out] ret_text  buffer of `size` bytes for the reply
 * @return the length of the reply, or 0 if the request is unknown
 */
typedef size_t (*status_request_fn)(void *arg, const char *request, bool root, char *ret_text,
				    size_t size);

/** Set the handler. status_dispatch() calls it with `arg`. */
void status_on_request(struct status *s, status_request_fn fn, void *arg);

/**
 * Serve up to four clients, without waiting for any of them.
 *
 * The reply to "status" is the snapshot as JSON. Other requests go to the handler, and unknown ones
 * get {"error": ...}. Each connection is closed after one reply. If more than STATUS_CLIENTS_MAX
 * clients are connected, the user with the most connections loses the oldest one.
 *
 * @param now_ms  the current time, from which ages are computed
 */
void status_dispatch(struct status *s, const struct status_snapshot *snapshot, uint64_t now_ms);

/** Remove every text that may quote the configuration file, which only root may read: the
 * arguments of heuristics, and the reasons for rejecting a configuration or a start. */
void status_redact(struct status_snapshot *snapshot);

/** Shorten a heuristic's NUL-terminated command line, in place, to the part that any user may see:
 * the program, followed by " ..." if anything was removed. If the first word is not a plain path,
 * such as "TOKEN=secret", only "..." remains. */
void status_redact_command(char command[QD_PROGRAM_LEN]);

/**
 * Format the snapshot as one JSON object, including the current problems and the effect of the next
 * failure. The result is NUL-terminated, valid UTF-8. Long strings are truncated. This function is
 * pure. See qdisk-status(5), "JSON".
 *
 * @param size  size of `ret_text`; at least that of STATUS_TOO_LARGE, which is the result if the
 *              status does not fit
 * @return the length of the text
 */
size_t status_json(const struct status_snapshot *snapshot, uint64_t now_ms, char *ret_text,
		   size_t size);

/* ---- status_file ---- */

/** The child process that writes the status_file. */
struct status_file {
	int fd;	       /* socket to the child */
	pid_t pid;     /* 0 if closed */
	pid_t old_pid; /* the previous child if it has not been reaped yet; otherwise 0 */
};

/**
 * Start a child process that writes the status_file. This function forks, so call it only at
 * startup and for a reload.
 *
 * A regular file is replaced atomically, by renaming a temporary file in the same directory. A FIFO
 * is written only if it has a reader and enough room. Only the child accesses the path, and it logs
 * its own errors.
 *
 * @param path  the file, or "-" for standard output
 * @param f     must be closed or all zero
 * @return 0 or negative errno
 */
int status_file_open(const char *path, struct status_file *f);

/**
 * Format the snapshot and send it to the child, without blocking.
 *
 * @return 0; -EAGAIN if the child is behind and this update is skipped; -EPIPE if it has exited
 */
int status_file_publish(const struct status_file *f, const struct status_snapshot *snapshot);

/**
 * Stop the child without waiting for it. The child writes its last update and exits; if it hangs,
 * the next call kills it. The file is not removed. `f` may already be closed or all zero.
 */
void status_file_close(struct status_file *f);

/**
 * Format the snapshot as CMAN's qdiskd did. This function is pure, except for the time zone.
 *
 * @param size  size of `ret_text`; STATUS_TEXT_MAX is enough for any snapshot
 * @return the length of the text
 */
size_t status_text(const struct status_snapshot *snapshot, char *ret_text, size_t size);

#endif
