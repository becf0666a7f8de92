/* SPDX-License-Identifier: BSD-3-Clause */
/* Functions that the simulator's files share. See sim.h for an overview. */
#ifndef TEST_SIM_INTERNAL_H
#define TEST_SIM_INTERNAL_H

#include <stdio.h>

#include "sim.h"

/* queue.c */
void sim_rng_seed(struct sim_rng *rng, uint64_t seed);
uint64_t sim_rng_next(struct sim_rng *rng);
/* Return a uniformly distributed number from low to high, inclusive. */
uint64_t sim_rng_range(struct sim_rng *rng, uint64_t low, uint64_t high);
/* Return true with a probability of per_mille / 1000. */
bool sim_rng_chance(struct sim_rng *rng, uint32_t per_mille);
void sim_queue_push(struct sim_queue *queue, struct sim_event event);
/* Remove the earliest event. Returns false if the queue is empty. */
bool sim_queue_pop(struct sim_queue *queue, struct sim_event *ret_event);

/* trace.c */
void sim_trace_add(struct sim_world *w, uint32_t node_id, const char *format, uint64_t a,
		   uint64_t b, uint64_t c);
void sim_trace_logmsg(struct sim_world *w, uint32_t node_id, const struct qd_logmsg *logmsg);
void sim_hash(struct sim_world *w, uint64_t a, uint64_t b);
/* Print the last `lines` lines of the trace, each with a prefix. */
void sim_trace_print(const struct sim_world *w, uint32_t lines, const char *prefix);
/* Write the trace in the condensed format of tests/sim/traces: times in milliseconds, equal lines of
 * several nodes merged, and no messages about missed heartbeats. */
void sim_trace_write(const struct sim_world *w, FILE *to);

/* world.c */
void sim_world_init(struct sim_world *w, const struct sim_setup *setup);
void sim_params_init(struct sim_world *w); /* call again after changing node IDs */
/* Handle events until the given time, until w->stop is set, or until a violation. */
void sim_run(struct sim_world *w, uint64_t until);
void sim_push(struct sim_world *w, uint64_t at, enum sim_event_kind kind, uint32_t node,
	      uint32_t arg, uint32_t gen);
/* Convert simulated time to the machine's CLOCK_BOOTTIME, in microseconds. */
uint64_t sim_local(const struct sim_node *n, uint64_t at);
uint64_t sim_local_to_sim(const struct sim_node *n, uint64_t local);
/* Return the first machine with this node ID, or NULL. */
struct sim_node *sim_by_id(struct sim_world *w, uint32_t id);
/* Return true if the daemon exists and neither it nor its machine is paused. */
bool sim_awake(const struct sim_node *n);
static inline uint64_t sim_random(struct sim_world *w, uint64_t low, uint64_t high)
{
	return sim_rng_range(&w->rng, low, high);
}

/* Return the number of machines, not counting a clone with a duplicate node ID. */
static inline uint32_t sim_regular_count(const struct sim_world *w)
{
	return w->setup.nodes - w->setup.spares;
}

/* Return true if master_wins is in effect. Unless parameter validation has decided this, it
 * requires two nodes and no heuristics. */
static inline bool sim_master_wins(const struct sim_world *w)
{
	return w->setup.master_wins &&
	       (w->setup.validated || (sim_regular_count(w) == 2 && !w->setup.heuristics));
}

/* Return true if the node is in outage mode; see qd_in_outage_mode(). */
static inline bool sim_in_outage_mode(const struct sim_node *n)
{
	return n->running && !n->is_cman && n->d.engine.state.outage.active;
}

/* Return true if the node's daemon may cast the vote whatever is on the disk. */
static inline bool sim_has_outage_grant(const struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;

	return n->running && !n->is_cman && qd_guard_outage_grant(&s->guard, &s->params);
}

/* machine.c: operations on a machine. Each also updates the models that depend on it. */
void sim_boot(struct sim_world *w, struct sim_node *n);
void sim_power_off(struct sim_world *w, struct sim_node *n, const char *reason);
void sim_daemon_start(struct sim_world *w, struct sim_node *n);
void sim_daemon_kill(struct sim_world *w, struct sim_node *n);
void sim_daemon_gone(struct sim_world *w, struct sim_node *n);
void sim_daemon_stop(struct sim_world *w, struct sim_node *n);
void sim_daemon_pause(struct sim_world *w, struct sim_node *n);
void sim_daemon_resume(struct sim_world *w, struct sim_node *n);
void sim_freeze(struct sim_world *w, struct sim_node *n);
/** The machine or its daemon has been stalled for vote_lifetime. */
void sim_stall_expires(struct sim_world *w, struct sim_node *n);
void sim_thaw(struct sim_world *w, struct sim_node *n);
/* Hold back an event for a paused daemon until the daemon resumes. */
void sim_park(struct sim_node *n, const struct sim_event *event);
void sim_tick(struct sim_world *w, struct sim_node *n, const struct sim_event *event);
void sim_pet(struct sim_world *w, struct sim_node *n);
uint32_t sim_watchdog_ms(const struct sim_node *n); /* the watchdog's timeout */
void sim_watchdog(struct sim_world *w, struct sim_node *n);

/* daemon.c: the daemon's main loop */
extern struct sim_node *sim_self; /* the machine whose daemon code is executing */
/* Start a new process. Returns false if the daemon refuses to start. */
bool sim_main_begin(struct sim_node *n);
void sim_main_tick(struct sim_node *n);
void sim_main_cycle_ended(struct sim_node *n);
void sim_main_event(struct sim_node *n, uint32_t what);
/* Return true if the daemon has applied everything in its configuration file. */
bool sim_main_config_applied(const struct sim_node *n);
void sim_main_stop(struct sim_node *n); /* SIGTERM */
/* Restart the daemon after its engine has stopped. Returns false if it exits instead. */
bool sim_main_leave(struct sim_world *w, struct sim_node *n, bool idle);
/* Request a reload, announce a change of corosync's configuration, or upgrade the package, which
 * restarts the daemon if that is safe. */
void sim_reload(struct sim_node *n);
void sim_notify_cs_config(struct sim_node *n);
void sim_upgrade(struct sim_node *n);

/* engine_ops.c */
void sim_engine_ops_init(struct sim_node *n);

/** Run one step of the protocol under the adversary, in place of qd_step(). `ctx` is the machine. */
void sim_adversary_step(void *ctx, struct qd_state *s, const struct qd_input *in,
			struct qd_actions *out);
/** Let the agents of this daemon send their commands, if they now reach the devices. */
void sim_agents_retry(struct sim_world *w, struct sim_node *n);
void sim_fence_hit(struct sim_world *w, uint32_t victim);
/** Carry out a QD_ACT_FENCE of `n`. */
void sim_task_order(struct sim_world *w, struct sim_node *n, uint32_t id,
		    struct qd_fence_order order);
/** Pacemaker answers the QD_TASK_REQUEST of `n`. */
void sim_request_ends(struct sim_node *n, uint32_t id, bool success);
/** Run the methods of node `id` on `n` as fence_node does, which reports the result to the daemon. */
void sim_fence_node_runs(struct sim_world *w, struct sim_node *n, uint32_t id);
/** Handle a SIM_EV_FENCED with this argument. */
void sim_fenced(struct sim_world *w, struct sim_node *n, uint32_t arg);

/* proof.c */
/** Report the result of the periodic test of the devices, if it is missing. Call this before each tick. */
void sim_power_test_tick(struct sim_world *w, struct sim_node *n);
/** The engine's operations ask_power() and end_wait(). `node` is a struct sim_node. */
void sim_power_ask(void *node, uint32_t id);
void sim_wait_end(void *node, struct qd_ring_id ring, qd_mask live);
/** Return true if `n` has been told that node `id` is off after the last heartbeat that it has read, and
 * corosync has dropped that node. */
bool sim_was_reported_off(const struct sim_world *w, const struct sim_node *n, uint32_t id);
/** The events that those two operations schedule. */
void sim_power_answer(struct sim_world *w, struct sim_node *n, uint32_t id);
void sim_wait_ends(struct sim_world *w, struct sim_node *n);

/* fencing.c */
void sim_check_fenced(struct sim_world *w, const struct sim_node *n, uint32_t victim);
/** Return true if the device of node `id` reports success while that node still has power. */
bool sim_device_lies(const struct sim_world *w, uint32_t id);
/** Record that a device has just reported success. That is false if the victim has power. */
void sim_false_success(struct sim_world *w, struct sim_node *victim);
void sim_request_fence(struct sim_world *w, struct sim_node *n);
/** Run "qdisk-tool fence-ack" for node `id` on `n`. Returns false if the daemon refuses. */
bool sim_confirm(struct sim_world *w, struct sim_node *n, uint32_t id);
/** Check the property fenced-once, when `n` is about to switch the device of node `id`. */
void sim_check_fenced_once(struct sim_world *w, const struct sim_node *n, uint32_t id);
/** Check what the daemon of `n` has answered to fence_qdisk. */
void sim_check_request_answer(struct sim_world *w, const struct sim_node *n, uint32_t id,
			      enum qd_fence_status status);
/** Return the means with which the daemon of `n` can fence. */
struct qd_fence_means sim_means(const struct sim_node *n);
/** The daemon of `n` asks its Pacemaker to fence node `id`. */
void sim_pacemaker_request(struct sim_world *w, struct sim_node *n, uint32_t id);
/** The Pacemaker of `n` is told that node `id` is down. */
void sim_pacemaker_confirms(struct sim_world *w, struct sim_node *n, uint32_t id);
/** An administrator has the Pacemaker of `n` cut the power of node `id`, which takes no time. */
void sim_pacemaker_fences(struct sim_world *w, const struct sim_node *n, uint32_t id);
/** With sim_setup.confirmations, sometimes confirm or fence an awaited node that is off. */
void sim_confirmations_tick(struct sim_world *w, struct sim_node *n);
void sim_kill_hit(struct sim_world *w, struct sim_node *n, uint32_t victim);

/* disk.c */
void sim_disk_init(struct sim_world *w);
void sim_disk_read(struct sim_world *w, struct sim_node *n);
/* Submit a write of the block `bytes`. `notices` are the last SIM_NOTICE_BYTES bytes of the slot,
 * or NULL if the write does not cover them. */
void sim_disk_write(struct sim_world *w, struct sim_node *n, uint32_t slot, const uint8_t *bytes,
		    const uint8_t *notices, bool durable);
void sim_disk_read_end(struct sim_world *w, struct sim_node *n, const struct sim_event *event);
void sim_disk_land(struct sim_world *w, const struct sim_event *event);
void sim_disk_write_end(struct sim_world *w, const struct sim_event *event);
/* Call this when a daemon dies. Its writes in flight may still land, or may be lost. */
void sim_disk_orphan(struct sim_world *w, struct sim_node *n);
/* Make a slot unreadable for all nodes, or readable again if the time is 0. */
void sim_disk_set_unreadable(struct sim_world *w, uint32_t slot, uint64_t until);
uint8_t *sim_disk_slot(struct sim_world *w, uint32_t disk, uint32_t slot);
/* Decode the current content of a slot of disk 0. Returns false if it is invalid. */
bool sim_disk_block(struct sim_world *w, uint32_t slot, struct qd_block *ret_block);

/* disk_cache.c */

/* Call this just before `write` changes its slot. */
void sim_cache_write(struct sim_world *w, const struct sim_write *write);
/* The current content of the slot reaches the medium. */
void sim_cache_flush(struct sim_world *w, uint32_t disk, uint32_t slot);
/* The target loses what it has cached for these slots, on both disks. */
void sim_cache_lose(struct sim_world *w, qd_mask slots);

/* disk_read_faults.c */

/* Return true if this node's read may return something other than the disk's content at the time
 * when the read ends. */
bool sim_disk_read_is_altered(const struct sim_world *w, const struct sim_node *n);
void sim_disk_split(struct sim_world *w, sim_set other);
bool sim_disk_on_other_half(const struct sim_world *w, const struct sim_node *n, uint32_t slot);
/* Apply the node's read faults to n->buffer. */
void sim_disk_alter_read(struct sim_world *w, struct sim_node *n);
/* End all faults of the node's path to the disk. */
void sim_disk_heal(struct sim_world *w, struct sim_node *n);
/* Write a label and, if `wipe` is set, empty slots, as mkqdisk does. Different values of `version`
 * give different labels. */
void sim_disk_format(struct sim_world *w, uint32_t disk, uint8_t version, bool wipe);
extern const char *const sim_disk_labels[];

/* latency.c: return the duration of one I/O */
uint64_t sim_latency_draw(struct sim_world *w, const struct sim_node *n);

/* cman_peer.c */
void sim_cman_start(struct sim_world *w, struct sim_node *n);
void sim_cman_cycle(struct sim_world *w, struct sim_node *n);
void sim_cman_stop(struct sim_world *w, struct sim_node *n);

/* links.c */
bool sim_totem_alive(const struct sim_node *n);
bool sim_linked(const struct sim_world *w, const struct sim_node *a, const struct sim_node *b);
/* Restore (`whole`) or cut the link between two machines. */
void sim_totem_link(struct sim_world *w, struct sim_node *a, struct sim_node *b, bool whole);
/* Restore all cut links of a machine. The caller must call sim_totem_change(). */
void sim_totem_restore_links(struct sim_world *w, struct sim_node *n);
const struct sim_node *sim_successor(const struct sim_world *w, const struct sim_node *n,
				     sim_set ring);
bool sim_totem_flows(const struct sim_world *w, const struct sim_node *n);
sim_set sim_heard_by(const struct sim_world *w, const struct sim_node *n);
sim_set sim_component(const struct sim_world *w, const struct sim_node *n);
bool sim_all_linked(const struct sim_world *w, sim_set set);

/* totem.c */
void sim_totem_change(struct sim_world *w, bool clean);
/* Form the membership for which the machine is waiting at once, as runtime.force_gather does. */
void sim_totem_form_now(struct sim_world *w, const struct sim_node *n);
void sim_totem_form(struct sim_world *w, const struct sim_event *event);
void sim_totem_install(struct sim_world *w, struct sim_node *n, uint32_t gen);
void sim_totem_regather(struct sim_world *w, struct sim_node *n, uint32_t gen);
/* Return how long corosync normally needs to replace a view whose member has ended, in microseconds. */
uint64_t sim_view_lifetime(const struct sim_world *w, const struct sim_node *n);
/* Return by how many microseconds qdisk-hold-corosync would delay a start now. */
uint64_t sim_corosync_hold(const struct sim_world *w, const struct sim_node *n);
/* Start corosync, at once or after that delay. */
void sim_corosync_start(struct sim_world *w, struct sim_node *n);
void sim_corosync_stop(struct sim_world *w, struct sim_node *n, bool clean);
void sim_corosync_freeze(struct sim_world *w, struct sim_node *n);
void sim_corosync_resume(struct sim_world *w, struct sim_node *n);

/* votequorum.c */
void sim_vote_sync(struct sim_world *w, struct sim_node *n);
void sim_vote_resume(struct sim_world *w, struct sim_node *n); /* the token circulates again */
void sim_vote_info(struct sim_world *w, struct sim_node *n);
void sim_vote_token(struct sim_world *w, struct sim_node *n, uint32_t gen);
void sim_vote_activate(struct sim_world *w, struct sim_node *n, uint32_t gen);
void sim_vote_timer(struct sim_world *w, struct sim_node *n);
void sim_vote_message(struct sim_world *w, struct sim_node *n, struct sim_info message);
/* Returns false if corosync is down, stalled or in the sync phase. */
bool sim_vote_echo(struct sim_world *w, struct sim_node *n, uint64_t number);
bool sim_vote_poll(struct sim_world *w, struct sim_node *n, struct qd_ring_id ring, bool cast);
bool sim_vote_register(struct sim_world *w, struct sim_node *n);
void sim_vote_counts(struct sim_world *w, struct sim_node *n, uint32_t expected, uint32_t device);
void sim_vote_unregister(struct sim_world *w, struct sim_node *n);
/* Rename the quorum device to its current name, which releases a held token. */
void sim_vote_rename(struct sim_world *w, struct sim_node *n);
/* Set votequorum's master_wins flag. */
bool sim_vote_wins(struct sim_world *w, struct sim_node *n, bool wins);

/* cs_thread.c */
void sim_cs_thread_start(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_lost(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_changed(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_notify(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_connect(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_wake(struct sim_world *w, struct sim_node *n); /* the thread has work */
void sim_cs_thread_run(struct sim_world *w, struct sim_node *n);
void sim_cs_thread_echo(struct sim_world *w, struct sim_node *n, uint32_t daemon_gen,
			uint64_t number);
void sim_cs_thread_kill_peer(struct sim_world *w, struct sim_node *n, uint32_t victim);
void sim_cs_thread_resume(struct sim_world *w, struct sim_node *n); /* corosync responds again */

/* cpg.c */
void sim_cpg_deliver(struct sim_world *w, struct sim_node *from, const struct sim_info *message);
void sim_cpg_begin(struct sim_node *n);			    /* the daemon has connected */
void sim_cpg_gone(struct sim_world *w, struct sim_node *n); /* the daemon has exited */
void sim_cpg_set_liveness(struct sim_world *w, struct sim_node *n, struct qd_liveness_msg words);
void sim_cpg_liveness_timer(struct sim_world *w, struct sim_node *n);
void sim_cpg_work(struct sim_world *w, struct sim_node *n);

/* Tell the checker that fencing was requested for the node's current incarnation, which may be
 * alive. */
void sim_check_fence_requested(struct sim_world *w, const struct sim_node *master,
			       uint32_t node_id);

/* exceptions.c */
/** Report a violation as sim_fail() does, but only count it if one of these exceptions covers it. */
void sim_fail_unless(struct sim_world *w, sim_exceptions exceptions, const char *name,
		     uint32_t node_id, const char *text);
/** Return the set with the exception that has this name in exceptions.txt, or the empty set. */
sim_exceptions sim_exception_named(const char *name);
void sim_usage_add(struct sim_usage *sum, struct sim_usage one);
/** Add the exceptions that the run has needed to the totals. Call this at its end. */
void sim_exceptions_count(struct sim_world *w);
/** Print a line for each exception in the totals, with this prefix. */
void sim_exceptions_report(const struct sim_stats *s, const char *prefix);

/* check.c */
/** Return true if the property with this name must hold in this run. */
bool sim_is_checked(const struct sim_world *w, const char *name);
void sim_fail(struct sim_world *w, const char *name, uint32_t node_id, const char *text);
void sim_check_event(struct sim_world *w); /* after each event that sets check.dirty */
void sim_check_write(struct sim_world *w, struct sim_node *n, uint32_t slot, const uint8_t *bytes,
		     size_t size);
void sim_check_late(struct sim_world *w, const struct sim_write *write);
/* Called when a write has landed, to record the evictions in it. */
void sim_check_evicted(struct sim_world *w, const struct sim_write *write);
void sim_check_poll(struct sim_world *w, struct sim_node *n, uint64_t incarnation, bool cast);
/* Called when the daemon decides to cast or withdraw the vote. */
void sim_check_vote(struct sim_world *w, struct sim_node *n, struct qd_ring_id ring, bool cast);
/* Called at each tick. */
void sim_check_outage_quorum(struct sim_world *w, struct sim_node *n);
/* Called when corosync expires the node's vote. */
void sim_check_vote_expiry(struct sim_world *w, struct sim_node *n);
/* Called when the node answers a membership change with a poll. */
void sim_check_answer(struct sim_world *w, struct sim_node *n);
void sim_check_exit(struct sim_world *w, struct sim_node *n, int status);
/** Record that `by` starts to fence this incarnation of node `id`. */
void sim_check_fence_start(struct sim_world *w, const struct sim_node *by, uint32_t id,
			   uint64_t incarnation);
/** A fence device or an administrator has stopped the incarnation in this slot, so it may be evicted. */
void sim_check_known_off(struct sim_world *w, uint32_t id);
/* Return true if this incarnation has already been evicted or declared dead. */
bool sim_declared_dead(const struct sim_world *w, uint32_t node_id, uint64_t incarnation);
/* Return the shortest time that a period of `us` on one node's clock can last on another's. */
uint64_t sim_drifted(const struct sim_world *w, uint64_t us);
void sim_check_pet(struct sim_world *w, struct sim_node *n);
void sim_check_step(struct sim_world *w, struct sim_node *n);

/* Compute the timeouts that follow from p->timings. */
void sim_derive_timeouts(const struct sim_setup *s, struct qd_params *p);

/* check_false_fencing.c */
/* `by` receives a liveness message from `from`. */
void sim_liveness_received(struct sim_world *w, struct sim_node *from, struct sim_node *by);
/** The daemon of `by` processes the liveness messages that it has received. */
void sim_liveness_processed(struct sim_world *w, const struct sim_node *by);
void sim_check_false_fencing(struct sim_world *w, const struct sim_node *by,
			     const struct sim_node *victim, uint64_t incarnation, const char *what);
/** Check that `by` has the disk, has been asked to fence the victim, or has won the race of a pair. */
void sim_check_fencing_without_disk(struct sim_world *w, const struct sim_node *by,
				    const struct sim_node *victim);
void sim_check_split_disk(struct sim_world *w, const struct sim_node *n, uint32_t id);
void sim_check_reset(struct sim_world *w, const struct sim_node *n, enum qd_self_fence reason);
void sim_check_score_reboot(struct sim_world *w, const struct sim_node *victim);
void sim_check_vote_lifetime(struct sim_world *w, struct sim_node *n); /* after each tick */

/* check_mutual_fencing.c */
/** Update sim_node.alone_at. Call this before each tick. */
void sim_separation_track(const struct sim_world *w, struct sim_node *n);
/** `by` sends a command to the victim's device, which cuts the power at `acts_at`, or never if 0.
 * Its daemon or its Pacemaker has decided on that at `decided_at`. */
void sim_check_fence_command(struct sim_world *w, struct sim_node *by,
			     const struct sim_node *victim, uint64_t decided_at, uint64_t acts_at);

/* check_outdated.c */
/** Call this when the corosync of `n` has reported a view. */
void sim_last_quorate_reported(struct sim_world *w, struct sim_node *n);
/** Call this just before a write changes a slot. */
void sim_last_quorate_write_landed(struct sim_world *w, const struct sim_write *write);
/** Expect nothing of the disk's record until it has been written again, because it may be lost. */
void sim_last_quorate_forget(struct sim_world *w);
/** Follow the last quorate membership, and check last-node-starts. Call this after each cycle. */
void sim_check_last_quorate(struct sim_world *w, struct sim_node *n);
/** Check no-outdated-start when `n` casts the vote or fences. `what` describes the violation. */
void sim_check_not_outdated(struct sim_world *w, const struct sim_node *n, const char *what);

/* check_startup_wait.c */
/** Call this when the corosync of `n` starts. */
void sim_startup_begins(const struct sim_world *w, struct sim_node *n);
/** Call this when a task of the daemon on `n` has fenced the node `id`. */
void sim_absence_fenced(const struct sim_world *w, struct sim_node *n, uint32_t id);
/** Return true if `n` or one of its members has been quorate since its corosync started. */
bool sim_partition_was_quorate(struct sim_world *w, const struct sim_node *n);
/** Record what the membership and the last read show of the other nodes. Call this after each cycle. */
void sim_absences_track(struct sim_node *n);
/** Check no-early-start when `n` casts the vote or fences. `what` describes the violation. */
void sim_check_startup_wait(struct sim_world *w, const struct sim_node *n, const char *what);

/* check_view_overlap.c */
/** Check bounded-view-overlap for the view that `n` reports. Call this after each of its ticks. */
void sim_check_view_overlap(struct sim_world *w, struct sim_node *n);

/* goal.c */
void sim_goal_started(struct sim_world *w); /* a daemon has started */
void sim_goal_check(struct sim_world *w);
/* Return the time within which the effects of a fault have settled, in microseconds. */
uint64_t sim_settling_time(const struct sim_world *w);
/* Return true if the cluster is healthy: all nodes are up and quorate, and all know the one live
 * master. */
bool sim_goal_settled(const struct sim_world *w);
struct sim_node *sim_master(struct sim_world *w); /* NULL unless there is exactly one */
bool sim_all_quorate(const struct sim_world *w, sim_set machines);
uint64_t sim_cycles(const struct sim_world *w, uint64_t count); /* `count` intervals */

/* mixed_timings.c */
void sim_times_mix(struct sim_world *w); /* at the start of a run */
void sim_times_draw(struct sim_world *w, struct sim_rng *rng, struct qd_params *p);
void sim_times_change(struct sim_world *w, struct sim_node *n, struct sim_rng *rng);
void sim_times_advertised(struct sim_world *w, uint32_t slot, const uint8_t *bytes);
uint64_t sim_times_withdraw(const struct sim_node *n);
uint64_t sim_times_slowest(const struct sim_world *w, uint32_t cycles);
/* Return the longest time from the start of all daemons until there is a master. */
uint64_t sim_times_start(const struct sim_world *w);
uint64_t sim_times_eviction(struct sim_world *w, const struct sim_node *by, uint32_t id);

/* setup.c */
const char *sim_kind_text(enum sim_kind kind);
/* Return true if runs of this kind derive their parameters from simulated configuration files; see
 * admin_tasks.c. */
bool sim_kind_has_files(enum sim_kind kind);
bool sim_kind_draws(enum sim_kind kind); /* true for SIM_IO, SIM_PAUSE and SIM_CHAOS */
unsigned sim_timings(void);		 /* number of predefined sets of timings */
void sim_setup_draw(struct sim_setup *setup, uint64_t seed, enum sim_kind kind, uint32_t nodes,
		    int timing);
void sim_setup_agents(struct sim_setup *setup);
/* Remove the features given by SIM_WITHOUT_* flags. */
void sim_setup_without(struct sim_setup *setup, uint32_t without);

/* valid_timings.c: not for runs with CMAN's qdiskd */
void sim_valid_timings_draw(struct sim_setup *setup);
/* Draw a consensus timeout in ms: corosync's default, CMAN's, or any value up to twice the token. */
uint32_t sim_consensus_draw(struct sim_rng *rng, uint32_t token_ms);

/* chaos.c */
void sim_plan(struct sim_world *w);
void sim_plan_event(struct sim_world *w, const struct sim_event *event);
const char *sim_fault_text(enum sim_fault fault);

/* takeover.c */
void sim_takeover_begin(struct sim_world *w);
void sim_takeover_event(struct sim_world *w, const struct sim_event *event);

/* admin_tasks.c */
void sim_tasks_draw(struct sim_setup *s, struct sim_rng *rng);
void sim_tasks_begin(struct sim_world *w);
void sim_tasks_heal(struct sim_world *w, struct sim_node *n);
void sim_tasks_refused(struct sim_world *w, const char *reason);
void sim_task_distribute(struct sim_world *w,
			 enum sim_fault task); /* schedule the task on each node */

/* One type of fault: its name, the function that injects it, and the function that handles its
 * SIM_EV_UNDO event (NULL if it has none). */
struct sim_fault_row {
	const char *text;
	void (*happens)(struct sim_world *w, struct sim_node *n);
	void (*ends)(struct sim_world *w, struct sim_node *n, const struct sim_event *event);
};
extern const struct sim_fault_row sim_faults[SIM_F_COUNT], sim_disk_faults[SIM_F_COUNT],
	sim_admin_faults[SIM_F_COUNT], sim_tasks[SIM_F_COUNT], sim_interference_faults[SIM_F_COUNT],
	sim_switch_faults[SIM_F_COUNT];

/**
 * Make the node's corosync reload a corosync.conf with other votes.
 *
 * @param machines  the machines in the new node list, which have one vote each
 * @param device    the votes of the quorum device; 0 removes the device
 */
void sim_votes_reload(struct sim_world *w, struct sim_node *n, sim_set machines, uint32_t device);

/** Make a slot unreadable for this node only, until sim_disk_unblind(). */
void sim_disk_blind(struct sim_world *w, struct sim_node *n, uint32_t slot);

/** Another program destroys the extension of the node's block, and leaves CMAN's part intact. */
void sim_disk_overwrite_extension(struct sim_world *w, struct sim_node *n);

/** Let the node read all slots again. */
void sim_disk_unblind(struct sim_world *w, struct sim_node *n);

/* Restore the node's score and configuration, and end maintenance. */
void sim_admin_heal(struct sim_world *w, struct sim_node *n);

/* fault.c */
uint64_t sim_plan_random(struct sim_world *w, uint64_t low, uint64_t high);
uint64_t sim_fault_duration(struct sim_world *w);
/* Schedule the fault's SIM_EV_UNDO event for this node after a delay. */
void sim_fault_later(struct sim_world *w, struct sim_node *n, enum sim_fault fault, uint64_t after);
void sim_fault_now(struct sim_world *w, struct sim_node *n, enum sim_fault fault);
/* Inject the fault on a random node. */
void sim_fault(struct sim_world *w, const struct sim_planned *planned);
void sim_undo(struct sim_world *w, const struct sim_event *event);
void sim_heal(struct sim_world *w);

/* option_values.c */
bool sim_number_parse(const char *text, uint64_t max, uint64_t *ret);
/* Convert a positive number of seconds, such as "12.345", to microseconds. */
bool sim_seconds_parse(const char *text, uint64_t *ret_us);
void sim_put_seconds(FILE *to, uint64_t us);
/* Convert a comma-separated list of names to a bit mask. */
bool sim_flags_parse(const char *text, const char *const *words, unsigned count,
		     uint32_t *ret_bits);
void sim_put_flags(FILE *to, const char *const *words, unsigned count, uint32_t bits);
/* Parse a plan such as "12.3:node-dies#0,15:split#2", or "none". Each item gives the time, the
 * fault and its random stream. */
bool sim_plan_parse(const char *text, struct sim_options *o);
void sim_put_plan(FILE *to, const struct sim_options *o);

/* options.c */

/* Returns false if an option is invalid, which is reported on stderr, or if the options do not make
 * sense together. */
bool sim_options_parse(int argc, char **argv, struct sim_options *ret);
int sim_options_usage(const char *program); /* returns the exit status */
void sim_options_setup(const struct sim_options *o, uint64_t seed, struct sim_setup *ret);
/* Return the options narrowed to one seed and its kind. */
struct sim_options sim_options_of(const struct sim_options *o, uint64_t seed);
/* Print the command-line options that repeat the run of the first seed. */
void sim_options_put(FILE *to, const struct sim_options *o);

/* seeds.c */

/* Run one seed. Returns false on a violation. With `twice`, repeat the run to check
 * deterministic-replay. */
bool sim_seed_run(struct sim_world *w, const struct sim_setup *setup, bool twice);
/* Returns the exit status. */
int sim_seeds(struct sim_world *w, const struct sim_options *o);
double sim_wall(void); /* real time in seconds, for totals and time limits */
double sim_cpu(void);  /* CPU seconds used by this process and its children */

/* tap.c: both functions return the exit status */
int sim_tap(struct sim_world *w, const struct sim_options *o);
int sim_scenario(struct sim_world *w, const char *name);

/* report.c: each line starts with `prefix`, which makes it a comment in TAP output. */

/* Print the violation in one line, followed by the command that reproduces it. */
void sim_report_summary(const struct sim_world *w, const struct sim_options *o, const char *prefix);
/* Shrink the failing run. Print its setup, the end of its trace, and the command that reproduces
 * it. */
void sim_report_violation(struct sim_world *w, const struct sim_options *o, const char *prefix);
void sim_report_totals(const struct sim_stats *s, double wall, double cpu, const char *prefix);

/* shrink.c: call this after a seed has failed. It leaves `w` in the state after the smallest run
 * that violates the same property, and stores that run's options in `o`. Returns the number of runs
 * that it tried. */
unsigned sim_shrink(struct sim_world *w, struct sim_options *o);

/* stage.c */

/* Return the setup that most scenarios use: interval 200 ms and tko 8, both set explicitly, no
 * automatic resets, and no automatic restart of machines or daemons. */
struct sim_setup sim_stage_setup(uint32_t nodes);

/* The same, but with the default timings and timeouts for a token of 3 seconds. */
struct sim_setup sim_stage_default_times(uint32_t nodes);
/* The same, but a silent node is dropped and declared dead after 3.4 s, which is 3 s before its
 * heartbeat_timeout. A real daemon would derive a smaller tko, which narrows that gap to about one
 * interval. The wide gap lets a scenario place events in it. */
struct sim_setup sim_stage_early_verdict(uint32_t nodes);
/* Initialize the world, boot all machines, and run until the cluster is healthy. */
void sim_stage(struct sim_world *w, struct sim_setup setup);
/* Initialize the world without booting a machine. */
void sim_stage_empty(struct sim_world *w, struct sim_setup setup);
/* Run for `per_mille` thousandths of an interval. */
void sim_stage_pass(struct sim_world *w, uint64_t per_mille);
/* Put the third of three machines into another network and give it node ID 2 as well. Call this
 * before any machine boots. */
void sim_stage_duplicate_id(struct sim_world *w);
/* Run until the condition holds, for at most `cycles` intervals. Returns false on a timeout or a
 * violation. */
bool sim_stage_until(struct sim_world *w, uint64_t cycles, bool (*holds)(struct sim_world *w));
/** Run for this many milliseconds, or until a violation. */
void sim_stage_wait(struct sim_world *w, uint64_t ms);
/**
 * Run in steps of `step_us` until `condition` holds. The scenario fails if that takes longer than
 * a minute.
 */
#define AWAIT(condition, step_us)                                                \
	do {                                                                     \
		const uint64_t await_end = w->now + 60000000;                    \
                                                                                 \
		while (!(condition) && w->now < await_end && !w->check.failed)   \
			sim_run(w, w->now + (step_us));                          \
		EXPECT(condition, "the scenario waits in vain for " #condition); \
	} while (0)
bool sim_stage_settled(struct sim_world *w); /* see sim_goal_settled() */
bool sim_stage_has_master(struct sim_world *w);
/* Put machine i into the network groups[i]. For example, "aab" isolates the third machine. */
void sim_stage_networks(struct sim_world *w, const char *groups);
/* Count how often a message was logged since the given time by node `by` about node `about`. 0
 * matches any node. */
uint32_t sim_stage_log_count(const struct sim_world *w, enum qd_logmsg_id id, uint32_t by,
			     uint32_t about, uint64_t since);
/* Return when the message was first logged since the given time, or 0 if it was not. */
uint64_t sim_stage_log_time(const struct sim_world *w, enum qd_logmsg_id id, uint32_t by,
			    uint64_t since);
/* Return true if these machines are quorate, and none has reported a loss of quorum since the scenario
 * proper began; see sim_trace.origin. */
bool sim_stage_kept_quorum(const struct sim_world *w, sim_set machines);
/* Make `master` evict the running node `victim` without cause, and hide all eviction notices from
 * the victim, so that it keeps writing heartbeats. Returns the evicted incarnation. */
uint64_t sim_stage_evict_unseen(struct sim_world *w, uint32_t master, uint32_t victim);
/* Set the node's score to 0 and make it act on that in its next cycle. */
void sim_stage_drop_score(struct sim_node *n);
/* Return true if any peer considers this node to be up. */
bool sim_stage_up(const struct sim_world *w, uint32_t id);

/* ---- Scenarios: scenario_*.c ----
 *
 * 	SCENARIO(master_that_dies_is_replaced)
 * 	{
 * 		sim_stage(w, sim_stage_setup(3));
 * 		sim_power_off(w, &w->node[0], "dies");
 * 		sim_stage_pass(w, 40000);
 * 		EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
 * 	}
 *
 * A scenario registers itself, and receives the world as `w`. The checker is active throughout. The
 * trace of a TRACED_SCENARIO must also match a file in tests/sim/traces. Such a scenario uses no
 * randomness, so that its trace changes only if behavior changes. */
struct sim_scenario {
	const char *name;
	void (*run)(struct sim_world *w);
	bool traced;
	struct sim_scenario *next;
};
extern struct sim_scenario *sim_scenarios;
void sim_scenario_add(struct sim_scenario *scenario);

#define SCENARIO(title)	       SCENARIO_(title, false)
#define TRACED_SCENARIO(title) SCENARIO_(title, true)
#define SCENARIO_(title, is_traced)                                            \
	static void title(struct sim_world *w);                                \
	__attribute__((constructor)) static void title##_register(void)        \
	{                                                                      \
		static struct sim_scenario scenario = { .name = #title,        \
							.run = (title),        \
							.traced = is_traced }; \
                                                                               \
		sim_scenario_add(&scenario);                                   \
	}                                                                      \
	static void title(struct sim_world *w)

/* Fail the scenario if the condition is false or the checker has found a violation. This can also
 * be used in functions that the scenario calls. */
#define EXPECT(condition, words)                        \
	do {                                            \
		if (w->check.failed || !(condition))    \
			sim_expectation_fail(w, words); \
	} while (0)
void sim_scenario_fail(const char *reason) __attribute__((noreturn));
/* Fail the scenario with the checker's violation, or else with these words. */
void sim_expectation_fail(const struct sim_world *w, const char *words) __attribute__((noreturn));

/* Fail the scenario unless the checker has reported this property. Any other violation fails it. */
void sim_expect_violation(struct sim_world *w, const char *name);

/* Returns NULL on success, or the reason for the failure. */
const char *sim_scenario_run(struct sim_world *w, const struct sim_scenario *scenario);

/* Like sim_stage_setup(), but without randomness. */
struct sim_setup sim_traced_setup(uint32_t nodes);
/* Like sim_stage_default_times(), but without randomness. */
struct sim_setup sim_traced_default_times(uint32_t nodes);
/* Initialize the world with fixed latencies, without booting a machine. */
void sim_traced_empty(struct sim_world *w, struct sim_setup setup);
/* Boot these machines, a fraction of an interval apart. */
void sim_traced_boot(struct sim_world *w, sim_set machines);
/* Start a healthy cluster, and begin the trace at that point. */
void sim_traced_begin(struct sim_world *w, struct sim_setup setup);

/* golden.c: write the traces of all traced scenarios. Returns the exit status. */
int sim_golden_write(struct sim_world *w, const char *folder);
/* Run the scenario and compare its trace with the stored one. Returns NULL on success, or the
 * reason for the failure. */
const char *sim_golden_check(struct sim_world *w, const char *folder,
			     const struct sim_scenario *scenario);
/* Return true if every file in the directory belongs to a traced scenario. */
bool sim_golden_files(const char *folder);

/* ---- partition.c ---- */

/* The group of the second room while its link is down. */
#define SIM_ROOM_GROUP 98u

/* Return true if the machine reaches something that is behind the switch of the first or second room. */
bool sim_reaches_room(const struct sim_world *w, const struct sim_node *n, bool second);
/* Return true if the machine reaches the fence device of that node, or of all nodes outside its membership. */
bool sim_reaches_device(const struct sim_world *w, const struct sim_node *n, uint32_t id);
bool sim_reaches_devices(const struct sim_world *w, const struct sim_node *n);
/** Run the node's prober, and answer its probes. */
void sim_probes_tick(struct sim_world *w, struct sim_node *n);

/* Return the group, 0 or 1, that must keep quorum when the network splits into these two. */
uint32_t sim_winning_group(const struct sim_world *w, const struct sim_node *master);

/* ---- pacemaker.c ---- */

/** Advance every Pacemaker that runs, now and from now on once per interval. */
void sim_pacemakers_step(struct sim_world *w);
/** Report the state of the node's Pacemaker and the results of the probes to its daemon. */
void sim_pacemaker_tick(struct sim_world *w, struct sim_node *n);
/** The node's Pacemaker starts or ends together with its corosync, and forgets what it knew. */
void sim_pacemaker_reset(const struct sim_world *w, struct sim_node *n);
/** Return what the daemon would find out about the node's Pacemaker. */
struct qd_pacemaker_facts sim_pacemaker_facts(const struct sim_world *w, const struct sim_node *n);
/** The node tells its members that it shuts down, so that they do not fence it. */
void sim_pacemaker_leaves(struct sim_world *w, struct sim_node *n);
/** Return true if the Pacemaker of `n` is the one that decides for its partition. */
bool sim_is_dc(struct sim_world *w, const struct sim_node *n);

/** Return true if the node's Pacemaker has quorum. It takes that from its DC, not from the local corosync. */
bool sim_pacemaker_has_quorum(const struct sim_node *n);
/** Return true if the DC of `n` waits for a fencing. It then starts nothing, even if the target is back. */
bool sim_transition_awaits_fencing(struct sim_world *w, const struct sim_node *n);
/** Return the nodes that the Pacemaker of `n` must fence before it starts a service. */
qd_mask sim_unclean_nodes(const struct sim_node *n);

/* ---- real.c ---- */

/** Return the setup for this seed. With `nodes` 0, the number of nodes is drawn too. */
struct sim_setup sim_real_draw(struct sim_rng *rng, uint64_t seed, uint32_t nodes);
/** Return a scenario's setup of that kind, without randomness or mistakes. It has the guide's cluster.conf, or
 * else the settings of add-disk. A device takes five seconds, and no machine boots by itself. */
struct sim_setup sim_real_setup(uint32_t nodes, bool has_cluster_conf);
/** Start a cluster with such a setup, and let it settle. Node 1 is master and DC. */
void sim_real_stage(struct sim_world *w, struct sim_setup setup);
/** Change such a setup: one node fails again and again, and is back before the agent has returned. */
void sim_slow_agents_enable(struct sim_setup *s);
struct qd_score;
/** Return a scenario's setup with the timings of the README's cluster.conf. */
struct sim_setup sim_readme_setup(uint32_t nodes);
/** Give a machine of that setup the file's parameters before it boots, and initialize its heuristic. */
void sim_readme_configure(struct sim_world *w, struct sim_node *n, struct qd_score *ret_score);
/** Configure the daemons and the Pacemakers. Call this before any machine boots. */
void sim_real_begin(struct sim_world *w);
/** Draw the plan, which begins now. */
void sim_real_draw_faults(struct sim_world *w);
/** Advance the surroundings of all machines, and check the outcome. Call this once per interval. */
void sim_real_step(struct sim_world *w);

/* ---- services.c ---- */

/** Stop and start the services, and check service-runs-once. Call this once per interval. */
void sim_services_step(struct sim_world *w);

#define SIM_DEADTIME_US \
	20000000u /* dc-deadtime: how long Pacemaker waits for its peers at a start */

/* Start the services on `n` if its Pacemaker may, and knows of no node that runs them. */
void sim_services_start(struct sim_world *w, struct sim_node *n);

/* The Pacemaker of `n` has heard of a successful fencing, and starts the services as soon as it can. */
void sim_services_recover(struct sim_world *w, struct sim_node *n);

/* Check the property scheduler-fences for a request of the daemon of `n` to the fencer. */
void sim_check_request(struct sim_world *w, const struct sim_node *n, uint32_t id);

/* ---- fault_switch.c ---- */

/** Apply the state of the node's network to its probes, its heuristic, its disk and its agents. */
void sim_network_apply(struct sim_world *w, struct sim_node *n);

/* ---- check_outcome.c ---- */

/** Check one-side-survives and switch-restart-resets-no-node when this machine loses power, or is certain to. */
void sim_check_power_loss(struct sim_world *w, const struct sim_node *n);
/** Update sim_node.standing. Call this once per interval, before Pacemaker acts. */
void sim_standing_update(const struct sim_world *w, struct sim_node *n);
/** Check eventual-takeover. Call this once per interval. */
void sim_check_takeover(struct sim_world *w);
/** Return true if the node is quorate, or withholds the vote only until it has fenced a lost node. */
bool sim_has_turn(const struct sim_node *n);
/** Return true if the run has had one network fault and nothing else, not even a false success. */
bool sim_has_one_fault(const struct sim_world *w);
/** Return true if the node's Pacemaker may run the services, because no node is left to fence. */
bool sim_may_serve(const struct sim_world *w, const struct sim_node *n);
/** Return true if the healing of the faults must wait, because their outcome is not known yet. */
bool sim_outcome_is_open(const struct sim_world *w);

#endif
