/* SPDX-License-Identifier: BSD-3-Clause */
/* Fake fence agents for the fencing tests: shell scripts that implement the fence agent API. */
#ifndef TEST_FENCE_AGENT_FIXTURE_H
#define TEST_FENCE_AGENT_FIXTURE_H

#include "io/fence/session.h"
#include "fence_fixture.h"

extern struct qd_config config2; /* the configuration after a reload */
extern unsigned retries;	 /* how many times a finished operation is restarted */

/*
 * Add a node with this ID and the name "n<id>" to the configuration.
 *
 * In `methods`, '|' separates the fence methods and ',' separates the devices of a method. Each
 * device is written as its agent's arguments. "-" is a method without devices. The start of the
 * arguments selects the agent:
 *
 *	?	no agent is configured
 *	!	an agent that is not installed
 *	san	a SAN switch
 *	key	an agent that uses reservation keys
 *	ping	an agent that only checks a condition
 *	site	an agent without metadata
 *	other	a power agent
 *
 * A device reports the node as off while the file "off-" followed by its first argument exists.
 */
void plan(struct qd_config *c, uint32_t id, const char *methods);

/*
 * Configure node 2 with these methods (see plan()) and start fencing it. fence_2() also waits for
 * the operation to finish and returns its result.
 */
void fence_2_begin(const char *methods);
enum qd_fence_result fence_2(const char *methods);

/* Switch to config2 while the operation is running, and then wait for the operation to finish. */
void reload_during_operation(void);

/* Return a session for this node of `config`, which is valid until the next call. */
struct fence_session *session_for(uint32_t node_id);

/* Install the fake agents, call fence_setup(), and select the fence mode "agents". */
void agents_setup(void);

#endif
