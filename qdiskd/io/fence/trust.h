/* SPDX-License-Identifier: BSD-3-Clause */
/* The helper's tasks on the record of a node's false success; see FENCE_TASK_TRUST_REVIEW in task.h.
 * They block, but run an agent only to read its metadata. Each returns FENCE_SUCCEEDED after it has
 * sent its result, or FENCE_FAILED if the CIB cannot be read or the record cannot be changed. */
#ifndef QD_FENCE_TRUST_H
#define QD_FENCE_TRUST_H

#include "session.h"

/** Report whether the node's record applies to its present devices. This changes nothing. */
enum fence_outcome fence_trust_review(struct fence_session *s);

/** Record that one of the node's present devices has reported a false success, and report that. */
enum fence_outcome fence_trust_revoke(struct fence_session *s);

/** Remove the node's record, if there is one, and report that. */
enum fence_outcome fence_trust_restore(struct fence_session *s);

/** Write task.proof to the node's file in task.proof_dir. This task sends no result. */
enum fence_outcome fence_trust_save_proof(struct fence_session *s);

#endif
