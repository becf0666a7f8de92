/* SPDX-License-Identifier: BSD-3-Clause */
/* The exceptions to the properties. exceptions.txt defines them, with hyphens for underscores. */
#ifndef TEST_SIM_EXCEPTIONS_H
#define TEST_SIM_EXCEPTIONS_H

#include <stdint.h>

/* If several exceptions cover a violation, the first one in this list is counted. */
#define SIM_EXCEPTION_LIST(X) \
	X(requested)          \
	X(race_won)           \
	X(declared_dead)      \
	X(outage_mode)        \
	X(survivor_lease)     \
	X(no_path_timeout)    \
	X(path_timeout)       \
	X(storage_fencing)    \
	X(fencing_suspended)  \
	X(abandoned_watchdog) \
	X(cman_peer)          \
	X(duplicate_id)       \
	X(false_success)      \
	X(foreign_write)      \
	X(other_disk)         \
	X(unreadable_slot)    \
	X(lowered_quorum)     \
	X(abandoned_cast)     \
	X(stalled_node)       \
	X(lost_record)        \
	X(unread_record)      \
	X(overdue_view)       \
	X(stalled_corosync)   \
	X(unseen_view)        \
	X(ending_view)        \
	X(pending_request)    \
	X(merged_victim)      \
	X(slow_device)        \
	X(merge_during_race)  \
	X(missed_separation)  \
	X(different_rounds)   \
	X(new_daemon)         \
	X(no_witness)         \
	X(slow_notice)        \
	X(stop_policy)        \
	X(diskless_majority)  \
	X(returning_link)     \
	X(unseen_majority)    \
	X(dead_requester)     \
	X(late_rejoin)        \
	X(forgotten_wait)

#define SIM_EXCEPTION_ENUM(name) SIM_X_##name,
enum { SIM_EXCEPTION_LIST(SIM_EXCEPTION_ENUM) SIM_EXCEPTIONS };

/* A set of exceptions: bit x stands for exception x. */
typedef uint64_t sim_exceptions;

/* The set with this one exception if the condition holds, and otherwise the empty set. */
#define EXCEPTION(name, condition) ((condition) ? (sim_exceptions)1 << SIM_X_##name : 0)

/* The maximum number of properties that have exceptions. */
#define SIM_EXCEPTED 20u

/* How many runs have needed an exception to a property, and the lowest of their seeds. */
struct sim_usage {
	uint64_t runs, seed;
};

#endif
