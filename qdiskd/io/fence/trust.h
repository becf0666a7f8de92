/* SPDX-License-Identifier: BSD-3-Clause */
/* The helper's tasks on the record of a node's false success; see FENCE_TASK_TRUST_REVIEW in task.h.
 * They block, but run an agent only to read its metadata. Each returns FENCE_SUCCEEDED after it has
 * sent its result, or FENCE_FAILED if the CIB cannot be read or the record cannot be changed. */
#ifndef QD_FENCE_TRUST_H
#define QD_FENCE_TRUST_H

#include "session.h"

/** Report whether the node's record applies to its present devices. This changes nothing. */
enum fence_outcome fence_trust_review(struct fence_session *s);

/** Record that one of the node's present devices has reported a false success, and report that. If
 * task.proof is set, it is a digest in hexadecimal, and devices with another one are only reviewed. */
enum fence_outcome fence_trust_revoke(struct fence_session *s);

/** Return true if the node's record applies to its present devices, and then write the names of those in
 * question to the `size` bytes of `ret_names`. This is no task, and sends no result. */
bool fence_trust_is_revoked(struct fence_session *s, char *ret_names, size_t size);

/** Remove the node's record, if there is one, and report that. */
enum fence_outcome fence_trust_restore(struct fence_session *s);

/** Write task.proof to the node's file in task.proof_dir. This task sends no result. */
enum fence_outcome fence_trust_save_proof(struct fence_session *s);

#endif
