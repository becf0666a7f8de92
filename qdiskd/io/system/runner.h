/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Asynchronous execution of external commands: heuristics and fence agents.
 *
 * Each command runs in its own session and process group and inherits nothing from the daemon. It
 * starts with no extra descriptors, a fresh environment, an empty signal mask, default signal
 * actions, normal scheduling, nice 0, oom_score_adj 0 and the working directory "/". When it exits
 * or reaches its deadline, its whole process group is killed with SIGKILL. A process that has left
 * the group with setsid() is reparented to the daemon, which is a child subreaper, and is then
 * killed as a "stray".
 *
 * posix_spawn() cannot reset oom_score_adj. Each command is therefore prefixed with a line of shell
 * that does so before the command can fork. posix_spawn() does reset the scheduling policy; for the
 * daemon's other children, SCHED_RESET_ON_FORK does that.
 *
 * Poll runner_fd() and call runner_dispatch() when it is readable. An idle runner causes no
 * wakeups. The caller must meet these requirements:
 *   - Call the runner from the main thread only.
 *   - Keep all other children in the daemon's session, or they are mistaken for strays.
 *   - Do not set SIGCHLD to SIG_IGN, or exit statuses are lost.
 *   - Keep descriptors 0, 1 and 2 open, if only on /dev/null.
 */
#ifndef QD_SYSTEM_RUNNER_H
#define QD_SYSTEM_RUNNER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/** Number of slots for heuristics: 0 to 31. The caller selects the slot. */
#define RUNNER_HEURISTICS 32u
/** Number of slots for agents: 32 to 95. They are allocated with RUNNER_ANY. */
#define RUNNER_AGENTS 64u
/** Total number of slots. A slot holds one command at a time. */
#define RUNNER_SLOTS (RUNNER_HEURISTICS + RUNNER_AGENTS)
/** Slot argument of runner_start() that selects any free agent slot. */
#define RUNNER_ANY UINT32_MAX
/** Number of bytes that are kept from the end of a command's output. */
#define RUNNER_TAIL 512u
/** Maximum number of environment variables, in addition to PATH. */
#define RUNNER_ENV_MAX 16u
/** Maximum number of arguments. */
#define RUNNER_ARGS_MAX 5u
/** Maximum length of a shell command, in bytes. */
#define RUNNER_SHELL_MAX 1024u

/** How a command ended, and what `code` in struct runner_result means. */
enum runner_end {
	RUNNER_EXITED,	  /* code: exit status */
	RUNNER_SIGNALED,  /* code: signal number */
	RUNNER_TIMED_OUT, /* killed at the deadline; may not have exited yet */
	RUNNER_LOST,	  /* could not be started (code: errno), or was reaped outside the runner */
};

/** The result of a command. It and its `output` are valid only during the callback. */
struct runner_result {
	uint32_t slot;
	enum runner_end end;
	int code;
	uint64_t took_ms;
	uint64_t now_ms;    /* time of this report; pass it to runner_start() */
	const char *output; /* NUL-terminated tail of stdout and stderr together */
	size_t output_size;
};

/** Called once when a command has ended, unless it was canceled. */
typedef void (*runner_done_fn)(void *arg, const struct runner_result *result);

/**
 * Receives the next `size` bytes of a command's output. The bytes are not NUL-terminated and are
 * valid only during the call. The function must not call the runner.
 */
typedef void (*runner_output_fn)(void *arg, const char *bytes, size_t size);

/** A command to run. Exactly one of `shell` and `agent` must be set. */
struct runner_command {
	const char *shell;		   /* command line for /bin/sh -c */
	const char *agent;		   /* program to look up in PATH */
	const char *args[RUNNER_ARGS_MAX]; /* arguments, up to the first NULL */
	const char *input;		   /* text for stdin, then EOF; NULL: /dev/null */
	bool keep_output;		   /* false: stdout and stderr are /dev/null */
	bool discard_stderr;		   /* with keep_output: only stdout is kept */
	bool unthrottled;	 /* with keep_output: read without pauses; not for the main loop */
	runner_output_fn output; /* with keep_output: gets all output before `done`; may be NULL */
	const char *const *env;	 /* NULL-terminated "NAME=value", added to PATH; may be NULL */
	uint32_t deadline_ms;	 /* timeout, counted from runner_start(); at least 1 */
	runner_done_fn done;	 /* called once, from runner_dispatch(); may start commands */
	void *arg;
};

/** State of a slot. */
enum runner_state {
	RUNNER_IDLE,
	RUNNER_RUNNING,
	RUNNER_DYING, /* killed or detached, but not yet reaped */
};

/** Internal state of one command. */
struct runner_slot {
	enum runner_state state;
	pid_t pid; /* 0 until the spawn thread has started the process */
	int pid_fd, output_fd;
	uint64_t start_ms, deadline_ms; /* absolute, on CLOCK_BOOTTIME */
	uint32_t drain_pause_ms;	/* the pause after each read of the output */
	uint64_t drain_ms;		/* when to resume reading the output; 0 if not paused */
	runner_done_fn done;
	runner_output_fn output;
	bool terminate; /* send SIGTERM as soon as the process exists */
	void *arg;
	size_t tail_size;
	char tail[RUNNER_TAIL + 1];
};

/** State of the runner. */
struct runner {
	int epoll_fd, timer_fd;
	int request_fd, result_fd; /* pipes to and from the spawn thread; -1 until it starts */
	uint64_t armed_ms;	   /* time at which the timer fires; 0 if it is disarmed */
	uint64_t strays_ms;	   /* time of the next scan for strays */
	unsigned stray_scans;	   /* remaining scans for strays */
	char path[768];		   /* "PATH=..." */
	struct runner_slot slot[RUNNER_SLOTS];
};

/**
 * Initialize the runner and make this process a child subreaper.
 *
 * @param own_dirs  directories, separated by colons, that are appended to the commands' PATH,
 *                  /usr/sbin:/usr/bin:/sbin:/bin; may be NULL
 * @return 0, -ENAMETOOLONG, or another negative errno
 */
int runner_open(struct runner *r, const char *own_dirs);

/** Kill all running commands and release the runner. Does not wait and calls no callbacks. */
void runner_close(struct runner *r);

/** Return the descriptor to poll. Call runner_dispatch() when it is readable. */
int runner_fd(const struct runner *r);

/**
 * Start a command. Never blocks, even if the disk that holds the program hangs.
 *
 * The strings in `c` are copied, and c->input may have any length. A failure to spawn the process
 * is reported later, as RUNNER_LOST.
 *
 * @param slot    a heuristic's slot (0 to 31), or RUNNER_ANY for any free agent slot
 * @param now_ms  current time on CLOCK_BOOTTIME
 * @return the slot number; -EBUSY if the slot's previous command has not been reaped; -ENOBUFS if
 *         no agent slot is free; -EINVAL or -E2BIG for an invalid command; or another negative
 *         errno
 */
int runner_start(struct runner *r, uint32_t slot, const struct runner_command *c, uint64_t now_ms);

/** Kill a command without calling its callback. Does nothing unless the command is running. */
void runner_cancel(struct runner *r, uint32_t slot);

/**
 * Kill a running command and report it as RUNNER_TIMED_OUT, as if its deadline had passed. Its
 * callback is called before this function returns.
 */
void runner_expire(struct runner *r, uint32_t slot, uint64_t now_ms);

/** Send a signal to the first process of a command. Does nothing unless that has been spawned and runs. */
void runner_signal(const struct runner *r, uint32_t slot, int number);

/**
 * Ask a command to exit, by sending SIGTERM to its first process. Its deadline and its callbacks
 * stay in effect. Does nothing unless the command is running.
 */
void runner_terminate(struct runner *r, uint32_t slot);

/**
 * Close the pipe of a command's output and stop tracking the command, so that runner_close() does not
 * kill it. Call this only directly before runner_close().
 */
void runner_release(struct runner *r, uint32_t slot);

/** Call runner_terminate() and runner_release(). */
void runner_detach(struct runner *r, uint32_t slot);

/**
 * Process pending events without blocking: reap and report commands that have exited, kill those
 * past their deadline, read output, and scan for strays. `now_ms` is on CLOCK_BOOTTIME.
 */
void runner_dispatch(struct runner *r, uint64_t now_ms);

/**
 * Kill all children of this process that are in another session and do not belong to a slot, and
 * reap those that have exited. runner_dispatch() calls this after each command, until none is left.
 *
 * @return the number of strays found
 */
unsigned runner_reap_strays(const struct runner *r);

#endif
