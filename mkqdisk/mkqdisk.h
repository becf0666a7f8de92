/* SPDX-License-Identifier: BSD-3-Clause */
/* Declarations shared by the source files of mkqdisk. */
#ifndef QD_MKQDISK_MKQDISK_H
#define QD_MKQDISK_MKQDISK_H

#include "io/disk/discover.h"

/** Exit status for every failure except a usage error, as in CMAN's mkqdisk. */
#define MK_EXIT_REFUSED 255

/** Size of the buffer for mk_time_text(), in bytes. */
#define MK_TIME_MAX 32

/** Number of -d options from which -L and -f also print the status blocks. */
#define MK_DEBUG_STATUS 4

/** The parsed command line. Strings are NULL if the option was not given. */
struct mk_options {
	bool list, help, long_help, yes, force, overwrite, dry_run, candidates;
	const char *find;	     /* -f: the label to search for */
	const char *device;	     /* -c: the device to label */
	const char *label;	     /* -l: the label to write */
	unsigned debug;		     /* number of -d options */
	struct discover_roots roots; /* where to search for block devices */
};

/** Print "mkqdisk: " and the message on stderr. Return MK_EXIT_REFUSED. */
__attribute__((format(printf, 1, 2))) int mk_warn(const char *format, ...);

/**
 * Format a time, in seconds since the epoch, like ctime(3) but without the newline. A time that
 * ctime(3) cannot convert is formatted as a number.
 */
void mk_time_text(uint64_t wall_s, char ret_text[MK_TIME_MAX]);

/**
 * List all quorum disks (-L), or those with a given label (-f).
 *
 * @return the exit status: 0, or MK_EXIT_REFUSED if none was found or the scan failed
 */
int mk_list(const struct mk_options *o);

/**
 * List the block devices that are large enough for a quorum disk (--candidates).
 *
 * @return the exit status: 0, or MK_EXIT_REFUSED if there is none or the scan failed
 */
int mk_candidates(const struct mk_options *o);

/**
 * Label o->device with o->label (-c and -l), after the safety checks and a confirmation.
 *
 * @return the exit status: 0 if the device was labeled or the user declined; MK_EXIT_REFUSED on
 *         failure; with --dry-run, an enum mk_content if the device is suitable and not in use
 */
int mk_label(const struct mk_options *o);

/** What labeling would destroy. The values are the exit statuses of --dry-run. */
enum mk_content {
	MK_CONTENT_NONE = 0,
	MK_CONTENT_DATA = 2,	   /* anything else, including another quorum disk */
	MK_CONTENT_SAME_LABEL = 3, /* only a quorum disk that has the requested label */
};

/**
 * Find out what labeling would destroy, and describe it on standard error.
 *
 * Reads up to 5 MiB of a block device, or the whole of a file, and writes nothing.
 * A read error counts as data.
 *
 * @param probe  result of discover_probe() for o->device; probe->error must be 0
 */
enum mk_content mk_content_check(const struct mk_options *o, const struct discover_probe *probe);

/** Size of a text that describes how a device is used, in bytes. */
#define MK_USE_MAX 512

/**
 * Check whether this host uses o->device: whether it is mounted, part of another block device, or
 * opened exclusively.
 *
 * @param[out] ret_text  describes the use; set only if true is returned
 */
bool mk_use_local(const struct mk_options *o, const struct discover_probe *probe,
		  char ret_text[MK_USE_MAX]);

/**
 * Check whether a node on any host is writing heartbeats to o->device.
 *
 * If a node has ever written to the device, polls the status blocks for 3 seconds or twice the
 * longest interval recorded there, whichever is longer. Returns as soon as it sees a heartbeat.
 *
 * @param[out] ret_text  names the node; set only if 1 is returned
 * @return 1 if there was a heartbeat, 0 if there was none, or a negative errno
 */
int mk_use_heartbeats(const struct mk_options *o, const struct discover_probe *probe,
		      char ret_text[MK_USE_MAX]);

/**
 * Write and verify the label and the status blocks, and erase the event log. This destroys the
 * contents of o->device; the caller must have done the safety checks.
 *
 * @param probe  result of discover_probe(); nothing is written if the path now refers to another
 *               device
 * @return the exit status: 0, or MK_EXIT_REFUSED after printing an error
 */
[[nodiscard]] int mk_write(const struct mk_options *o, const struct discover_probe *probe);

/** Return true if the probed path is a missing or empty file on a usable NFS mount. */
bool mk_file_is_new(const struct discover_probe *probe);

/** Return true if the NFS file o->device may be written or created. Otherwise print the reason. */
bool mk_file_is_writable(const struct mk_options *o, const struct discover_probe *probe);

/**
 * Create, preallocate and label the file o->device. After a failure, a created file is removed.
 *
 * @param probe  result of discover_probe(), for which mk_file_is_new() is true
 * @return the exit status: 0, or MK_EXIT_REFUSED after printing an error
 */
int mk_file_create(const struct mk_options *o, const struct discover_probe *probe);

#endif
