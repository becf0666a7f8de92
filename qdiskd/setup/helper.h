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

/* ---- What qdiskd on this node would make of a corosync.conf (settings.c) ---- */

/**
 * FILE: print "TOKEN TIMEOUT SYNC_TIMEOUT" in milliseconds: the token timeout that corosync derives
 * from the file, and the timeouts of the quorum device that suit it. No other command or script
 * computes these values. Corosync need not be running.
 */
int helper_timeouts(char **args);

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

/* ---- Pacemaker and fence agents (fence_device.c) ---- */

/**
 * AGENT: print one of these words:
 *
 *	unfencing	the agent cuts the node off from storage, so the node needs unfencing
 *	power		the agent turns the node off
 *	other		anything else, including an agent that is not installed
 */
int helper_agent_kind(char **args);

/**
 * AGENT: test a fence device whose KEY=VALUE lines are on standard input, and print the result. A node
 * that has not joined yet may be powered off or not yet unfenced, so the status "off" is no failure.
 */
int helper_agent_test(char **args);

/** NODE AGENT: print the fence device for the CIB. Its KEY=VALUE lines are on standard input. */
int helper_primitive(char **args);

/**
 * CIB ID...: succeed if this CIB file has power fencing for each of these nodes, and no other kind of
 * fencing, such as storage fencing or sbd.
 */
int helper_power_fencing(char **args);

/* ---- The join bundle (bundle.c, which lists the exit statuses) ---- */

/** DEVICE [CODE_FILE]: encrypt standard input, write it, and print the join code unless it is given. */
int helper_bundle_put(char **args);

/** DEVICE [CODE_FILE]: print the decrypted contents. By default, the code is on standard input. */
int helper_bundle_get(char **args);

/** DEVICE: overwrite the bundle with zeros, if there is one. */
int helper_bundle_wipe(char **args);

/** DEVICE: print the UUID of the disk's label. */
int helper_uuid(char **args);

/* ---- Requests to other nodes (relay.c) ---- */

/** Answer the requests for this node by running qdisk-change-node. Never returns. */
int helper_relay_serve(char **args);

/** ID TEXT: send a request to that node's relay, and print the reply. Fails if the request does. */
int helper_relay_call(char **args);

/**
 * Take the cluster-wide lock for changes, print "locked", and hold the lock until standard output,
 * which must be a pipe, is closed. If another process has the lock, print its node's ID and fail.
 */
int helper_lock(char **args);

#endif
