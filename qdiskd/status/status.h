/* What the daemon shows of itself: a status socket that answers with JSON, and the
 * legacy daemon's status_file.
 *
 * Neither can delay a cycle. For the socket the daemon only fills a struct: the JSON is made when a
 * client asks, and a client that does not take the answer at once loses it. A child writes the
 * status_file, because a file system can hang. The daemon hands it the text in one non-blocking
 * system call. */
#ifndef QD_STATUS_H
#define QD_STATUS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "fence/survey.h"
#include "qd_config.h"
#include "qd_corosync.h"
#include "qd_latency.h"
#include "qd_state.h"

#define STATUS_SOCKET "/run/qdiskd/status.sock"
#define CONTROL_SOCKET "/run/qdiskd/control.sock"
#define STATUS_REFUSED \
	"/run/qdiskd/refused"	   /* since when it cannot start, when that was told, why */
#define STATUS_REPLY_MAX    65536u /* bytes; the longest reply */
#define STATUS_TEXT_MAX	    16384u /* bytes; the longest status_file */
#define STATUS_CLIENTS_MAX  16u
#define STATUS_WHY_LEN	    160
#define STATUS_PROBLEMS_MAX 12u /* further ones are left out */

#define STATUS_FENCE_BY_LEN 32

/* What other users than root see in place of a reason that may quote the configuration. */
#define STATUS_REASON_FOR_ROOT "run 'qdisk-tool status' as root to see the reason"

/* The fencing of one node. */
struct status_fencing {
	enum { STATUS_FENCING_NONE, STATUS_FENCING_RUNS, STATUS_FENCING_WAITS } state;
	char by[STATUS_FENCE_BY_LEN]; /* an agent, "Pacemaker" or "lun"; "": not begun */
	bool has_device;	      /* `method` and `device` are set; both from 0 */
	uint32_t method, device;
	uint64_t since_ms; /* CLOCK_BOOTTIME; 0: decided, but not begun */
	uint32_t tries;	   /* since the node died, with this one */
	uint64_t next_ms;  /* time of the next try, if it waits for one */
};

struct status_node {
	uint32_t id;
	char name[QD_NODE_NAME_LEN];
	char version[QD_VERSION_LEN]; /* of its daemon; "": it has not said */
	enum qd_node_state state;
	bool up, voting, evicted;
	uint32_t missed;	   /* updates missed in a row */
	uint32_t votes;		   /* its own, in corosync */
	uint32_t score, score_max; /* as its block says */
	uint64_t since_ms;	   /* CLOCK_BOOTTIME when `state`, `up` or `evicted` last changed */
	struct status_fencing fencing;
	char device[STATUS_WHY_LEN]; /* which of its fence devices fails; "" none */
	bool reported_off; /* that device reports the node as off although it is running */
	bool finds_device_failing;   /* another node's fence device has failed this node's test */
	uint32_t device_ms;	     /* in which they have answered; 0: they were not asked */
};

/* This node's access to shared storage, if it has <unfence> devices. */
struct status_storage {
	enum status_storage_state {
		STATUS_STORAGE_OK,		/* it has access, or there is nothing to unfence */
		STATUS_STORAGE_NOT_UNFENCED,	/* unfencing is waiting for quorum, or is running */
		STATUS_STORAGE_UNFENCING_FAILS, /* unfencing has failed, and is being retried */
		STATUS_STORAGE_CUT_OFF,		/* a device reports this node as off */
		STATUS_STORAGE_UNKNOWN,		/* a device cannot report its status */
	} state;
	char why[STATUS_WHY_LEN]; /* what the device reported; "" if nothing */
};

/* Why Pacemaker's settings suspend fencing. */
enum status_suspension {
	STATUS_NOT_SUSPENDED,
	STATUS_SUSPENDED_MAINTENANCE, /* maintenance-mode is true */
	STATUS_SUSPENDED_DISABLED,    /* stonith-enabled is false */
	STATUS_SUSPENDED_BY_PEER, /* a peer reports either, and the local Pacemaker reports nothing */
};

/** Return a static clause that can follow "because", or "" for STATUS_NOT_SUSPENDED. */
const char *status_suspension_reason(enum status_suspension suspension);

struct status_heuristic {
	char program[QD_PROGRAM_LEN];
	uint32_t score, misses, tko;
	bool up;
};

/* An I/O that has failed, and none of its kind has succeeded since. */
struct status_failing {
	int error; /* positive errno; 0: nothing fails */
	bool write;
	uint64_t since_ms; /* CLOCK_BOOTTIME */
};

/* What has happened since the daemon started. */
struct status_counts {
	uint32_t fenced, fencings_failed, fencings_impossible; /* by this node */
	uint32_t votes_lost; /* how often the device's votes were withdrawn here */
	uint32_t masters;    /* how often a node became master, the first one included */
	uint32_t io_errors;
	uint32_t io_late,
		io_late_harmless; /* I/Os out for two intervals; those that cost no vote */
};

/* All that the status shows. The daemon fills it after each cycle. Texts are
 * NUL-terminated; those from the LUN may contain any bytes. */
struct status_snapshot {
	char cluster[QD_NODE_NAME_LEN];
	uint32_t node_id;
	char node_name[QD_NODE_NAME_LEN];
	char device[QD_PATH_LEN];
	char label[QD_LABEL_LEN];
	enum qd_node_state state;
	uint32_t score, score_max, score_required;
	uint32_t master; /* node id; 0 none */
	qd_mask visible, initialising, quorate_set;
	struct qd_timings timings;

	enum qd_vote vote; /* never QD_VOTE_NONE */
	uint32_t votes;	   /* the device's */
	uint64_t cast_ms;  /* when the last 1 was cast */
	uint32_t v_ms;	   /* how long corosync counts a vote */
	char why[STATUS_WHY_LEN];
	char reason[32]; /* the fixed code that corresponds to `why`; see qd_why_code() */
	struct status_outage {
		bool now;	   /* the cluster goes on without the quorum disk */
		bool would;	   /* it would, if that went away */
		bool leads;	   /* of a pair this node goes on after a split */
		uint64_t since_ms; /* of the last write */
		qd_mask bound;	   /* nodes outside the ring that may go on without the disk */
	} outage;
	bool master_wins; /* only the master casts the device's votes */
	bool mark_voting;
	qd_mask mark_view;

	struct qd_corosync corosync; /* connected only if it answers */

	uint32_t node_count;
	struct status_node node[QD_NODE_MAX];
	uint32_t heuristic_count;
	struct status_heuristic heuristic[QD_HEURISTICS_MAX];

	uint32_t read_us, write_us;    /* latencies of the last read and write of the LUN */
	struct qd_latencies latencies; /* of the last 64, and since the start */
	uint64_t io_since_ms;	       /* CLOCK_BOOTTIME when the present I/O began; 0 none */
	struct status_failing failing;
	char paths[QD_FINDING_LEN]; /* what is wrong with them, as qdisk-paths says; "" nothing */
	struct qd_latency_times read_times, write_times;
	struct status_counts counts;
	char program[QD_PATH_LEN]; /* the daemon's file, and its inode when it was started */
	uint64_t program_inode;
	char file[QD_PATH_LEN];	      /* the configuration; "": corosync.conf alone */
	uint64_t file_read_s;	      /* wall clock when it was read */
	uint32_t maintenance_s;	      /* for how long it is still announced; 0: it is not */
	char refused[QD_FINDING_LEN]; /* why the newest configuration is not in force; "" it is */
	char next_start[QD_FINDING_LEN]; /* why the daemon would not start again; "" it would */
	char differs[QD_FINDING_LEN];	 /* values that are others on other nodes; "": none */
	char restart[80];		 /* reason of a restart in step that waits; "": none */
	qd_mask restart_awaits;		 /* nodes that do not know of that restart yet */
	struct status_storage storage;
	struct survey pacemaker;
	uint64_t pacemaker_ms; /* when that survey ended, CLOCK_BOOTTIME */
	enum status_suspension suspension;
	bool fences;			 /* the daemon is configured to fence failed nodes */
	bool fences_by_disk;		 /* it does so with a poison pill */
	uint32_t fence_node;		 /* node id of the last fencing; 0 none */
	enum qd_fence_result fence_result;
	uint64_t fence_ms; /* end of that fencing, CLOCK_BOOTTIME */
	uint64_t cycles, late_ticks;
	uint64_t start_ms; /* start of the daemon, CLOCK_BOOTTIME */
	uint64_t wall_s;   /* wall clock at the last cycle, for the status_file */
};

/* ---- The socket ---- */

struct status;

enum status_access {
	STATUS_PUBLIC,	/* mode 0666; no client is privileged, not even root */
	STATUS_CONTROL, /* mode 0600; a client whose user id is 0 is privileged */
};

/* Listen at `path` (SOCK_SEQPACKET). Creates the directory with mode 0755 and replaces a socket
 * that a dead daemon left. All memory is allocated here; status_close() frees it. Returns 0,
 * -EADDRINUSE if `path` exists and is not a socket, or another negative errno. */
int status_open(const char *path, enum status_access access, struct status **ret_status);

/* Drop all clients and remove the socket. NULL is fine. */
void status_close(struct status *s);

/* The descriptor to poll for reading. When it is readable, call status_dispatch(). */
int status_fd(const struct status *s);

/* Answers all requests but "status". `root`: the client is privileged. Writes the reply to
 * `text`, which has `size` bytes. Returns its length, or 0: no such request. */
typedef size_t (*status_request_fn)(void *arg, const char *request, bool root, char *ret_text,
				    size_t size);
void status_on_request(struct status *s, status_request_fn fn, void *arg);

/* Serve a few clients without waiting. The request "status" gets the snapshot. Other
 * requests get the answer of the function set by status_on_request(), or {"error":
 * ...}. A connection is closed after one reply. If more than STATUS_CLIENTS_MAX have
 * not asked yet, the user with the most connections loses the oldest one. `now_ms`:
 * CLOCK_BOOTTIME, for ages. */
void status_dispatch(struct status *s, const struct status_snapshot *snapshot, uint64_t now_ms);

/* Remove every text that may quote the configuration file, which only root may read: the
 * arguments of heuristics, and the reasons for rejecting a configuration or a start. */
void status_redact(struct status_snapshot *snapshot);

/* Shorten a heuristic's NUL-terminated command line, in place, to the part that any user may see:
 * the program, followed by " ..." if anything was removed. If the first word is not a plain path,
 * such as "TOKEN=secret", only "..." remains. */
void status_redact_command(char command[QD_PROGRAM_LEN]);

/* Write the snapshot as one JSON object, with what is wrong and what the next failure would cost, NUL-terminated, always valid UTF-8. Texts
 * that are too long are cut. `size` must be at least STATUS_REPLY_MAX. Returns its
 * length. Pure. */
size_t status_json(const struct status_snapshot *snapshot, uint64_t now_ms, char *ret_text,
		   size_t size);

/* ---- status_file ---- */

struct status_file {
	int fd;	       /* to the child */
	pid_t pid;     /* 0: closed */
	pid_t old_pid; /* the writer before this one, not reaped yet; 0 none */
};

/* Start a child that writes the status_file `path` ("-": standard output). A file is replaced
 * atomically, by a temporary one beside it that is renamed. A FIFO is written only if a reader is
 * there and it has room. The child alone looks at the path, and logs why it cannot write there.
 * Forks: for start and reload only. *f must be closed, or all 0. 0 or negative errno. */
int status_file_open(const char *path, struct status_file *f);

/* Hand the present text to the child, in one system call that never waits. 0; -EAGAIN the child has
 * not read the last one, so this one is skipped; -EPIPE the child has ended. */
int status_file_publish(const struct status_file *f, const struct status_snapshot *snapshot);

/* End without waiting. The child writes the text that it has, and exits; one that hangs is killed
 * at the next close. The file stays as it is. Does nothing if *f is closed, or all 0. */
void status_file_close(struct status_file *f);

/* Write the text as the legacy daemon did. Returns its length. `size` must be at least
 * STATUS_TEXT_MAX. Pure, except for the time zone. */
size_t status_text(const struct status_snapshot *snapshot, char *ret_text, size_t size);

#endif
