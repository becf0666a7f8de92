/* SPDX-License-Identifier: BSD-3-Clause */
/* The parts of qdisk-fence-helper. Each `config` is memory in which a mode can load cluster.conf. */
#ifndef QD_AGENTS_FENCE_HELPER_H
#define QD_AGENTS_FENCE_HELPER_H

#include "io/fence/session.h"

/** How long a mode waits for corosync's configuration, in milliseconds. */
#define FENCE_HELPER_COROSYNC_MS 3000u

/* ---- helper_session.c ---- */

/** Like fence_session_new(), but the session can ask qdiskd for heartbeats, and a failure is reported. */
struct fence_session *fence_helper_session_new(const struct fence_task *task, const char *path,
					       fence_msg_fn note, void *arg);

/** Print a progress message, the reason for a failure or an agent's output. If `arg` is not NULL,
 * it is a buffer of STATUS_REASON_LEN bytes that receives the first problem reported. */
void fence_helper_note_print(void *arg, enum fence_msg kind, const char *text);

/* ---- helper_test.c ---- */

/** Test both the methods and Pacemaker's devices for the task's node, and combine the outcomes. */
enum fence_outcome fence_helper_test_both(struct fence_session *s);

/**
 * Implement "qdisk-tool test-fence", and return its exit status.
 *
 * @param file  a cluster.conf to test alone, without Pacemaker's devices; or NULL
 * @param node  the only node to test, or NULL
 */
int fence_helper_test_fence(struct qd_config *config, const char *file, const char *node);

/* ---- helper_unfenced.c ---- */

/** Block while qdiskd has yet to unfence this node, and return the exit status TOOL_OK. */
int fence_helper_wait_unfenced(struct qd_config *config);

#endif
