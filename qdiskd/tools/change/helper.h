/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of qdisk-setup-helper, which does those steps of the scripts in this directory that
 * need a parser or a library. The table in helper.c gives the name and the arguments of each.
 *
 * Each function receives the arguments that follow the command's name, in an array that ends with
 * NULL, and returns the exit status. Unless stated otherwise, that is 0 for success, or 1 with the
 * reason on standard error.
 */
#ifndef QD_SETUP_HELPER_H
#define QD_SETUP_HELPER_H

#include <stdio.h>
#include <stdlib.h>

/** How long a command waits for an answer from corosync. */
#define HELPER_COROSYNC_TIMEOUT_MS 10000u

/** Print a message, given as for printf(), as one line on standard error, and exit with status 1. */
#define helper_fail(...) ((void)fprintf(stderr, __VA_ARGS__), (void)fputc('\n', stderr), exit(1))

/* ---- The text of corosync.conf (settings.c) ---- */

/** FILE KEY: print the value of the key, once for each time that the file sets it. */
int helper_get(char **args);

/** FILE: print "KEY=VALUE" for each value. */
int helper_list(char **args);

/** FILE: print "NAME ADDRESS ID" for each node. */
int helper_nodes(char **args);

/** FILE EDIT...: print the file with these edits; see quorum_file_edit(). */
int helper_edit(char **args);

/** FILE: print the configuration for a trial start of corosync; see quorum_file_trial(). */
int helper_trial(char **args);

/** NAME: succeed if the section quorum.device.qdisk can have this setting. Prints nothing. */
int helper_is_setting(char **args);

/** NAME: succeed if the timeouts of the quorum device follow from this setting. Prints nothing. */
int helper_is_timing(char **args);

/** Print the maximum of fence_delay, in seconds. */
int helper_fence_delay_max(char **args);

/** TOKEN CONSENSUS: print the default of fence_delay without the devices' delays; all in milliseconds. */
int helper_fence_delay_default(char **args);

/* ---- What qdiskd on this node would make of a corosync.conf (settings.c) ---- */

/**
 * FILE: print "TIMEOUT SYNC_TIMEOUT" in milliseconds: the timeouts of the quorum device that suit the
 * file's timings. No other command or script computes these values. Corosync need not be running.
 */
int helper_timeouts(char **args);

/**
 * FILE: print for how many milliseconds after its end the peers may count a corosync as a member, or 0
 * if a new corosync need not wait for that; see qdisk-hold-corosync. Corosync need not be running.
 */
int helper_hold_time(char **args);

/** FILE: succeed if qdiskd would accept the file. Prints the errors, or else the warnings. */
int helper_check(char **args);

/** FILE OLD: run the heuristics. Fails if the score is insufficient, or if one fails that OLD lacks. */
int helper_heuristics(char **args);

/** FILE: succeed if corosync is running with the file's nodes, quorum device and timeouts. */
int helper_loaded(char **args);

/* ---- The votes in the running corosync (votes.c) ---- */

/** Print the active quorum options that conflict with a quorum device and that a reload keeps. */
int helper_startup_options(char **args);

/** ID...: succeed if these nodes cast the quorum device's vote, and corosync counts it in full. */
int helper_device_counted(char **args);

/** Succeed if no node has a quorum device, and the cluster is quorate. */
int helper_device_absent(char **args);

/** Succeed if all nodes are members, and no smaller set of them is quorate without the quorum disk. */
int helper_membership_complete(char **args);

/* ---- Pacemaker's configuration (cib_questions.c) ----
 *
 * These commands reject a CIB with an ID or a fence delay that a script could misread. */

/**
 * CIB ID...: succeed if this CIB file has power fencing for each of these nodes, and no other kind
 * of fencing, such as storage fencing or sbd.
 */
int helper_power_fencing(char **args);

/**
 * CIB FACT: succeed if the fact holds, and otherwise fail without a message. The facts are
 * configuration, fencing-disabled, startup-fencing, policy-freeze, policy-ignore, racing-device and
 * race-delay.
 */
int helper_cib_has(char **args);

/**
 * CIB LIST [NODE]: print one of these lists, with a line for each entry; see cib_change.h.
 *
 *   delays-to-remove    "DEVICE|NAME|VALUE", where DEVICE is empty for a cluster property
 *   delays-to-restore   the same; a value that was set after add-disk replaces the saved one
 *   unrestored-delays   the same, for the saved delays of devices that are no longer editable
 *   protected-delays    the devices that keep a delay, because an edit may restart services
 *   protected-devices   the devices that can race, and get no delay for the same reason
 *   cycling-devices     the devices that reboot with method=cycle
 *   saved-durations     each duration in the delays that add-disk has saved
 *   retrying-devices    the devices that get pcmk_status_retries=1
 *   saved-retries       "DEVICE|remove" or "DEVICE|keep", for those that have got it
 *   replaceable-policy  the no-quorum-policy, if add-disk may replace it
 *   undelayed-devices   the devices that need a delay for two_node; fails if none is editable
 *   qdisk-devices       the devices that need qdiskd
 *   saved-settings      the names of the saved settings that remove-disk must restore
 *   node-devices        the devices that serve only NODE
 */
int helper_cib_list(char **args);

/** CIB: fail if this file exceeds a limit of the reader. Any other fault of it is ignored. */
int helper_cib_limits(char **args);

/**
 * CIB: apply the edits on standard input to this file; see cib_edit.h. Each is a line
 * "DEVICE|KIND|NAME|VALUE", where KIND is "instance" or "meta", and an empty VALUE deletes.
 */
int helper_cib_edit(char **args);

/** DURATION: print it in seconds, rounded up. Fails without a message if it is not understood. */
int helper_seconds(char **args);

/* ---- For the drill (drill_questions.c) ---- */

/** NODE STEP: print qdiskd's reply to this step of a drill, or "absent REASON"; see daemon/drill.h. */
int helper_drill(char **args);

/** ID: succeed if the node has fence methods in cluster.conf, and each is known to cut the power. */
int helper_methods_cut_power(char **args);

/* ---- The lock (lock.c) ---- */

/**
 * Take the cluster-wide lock for changes, print "locked", and hold the lock until standard output,
 * which must be a pipe, is closed. If another process has the lock, print its node's ID and fail.
 */
int helper_lock(char **args);

#endif
