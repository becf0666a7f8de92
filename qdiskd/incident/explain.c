/* Writes the title, the probable cause and the consequences of an incident; see incident.h. */
#include <string.h>

#include "incident.h"
#include "qd_protocol.h"
#include "client/text.h"

#define DISK_LOST      "disk-hangs disk-lost disk-lost-for-all "
#define add(text, ...) qd_text_add(text, INCIDENT_TEXT_LEN, __VA_ARGS__)

/* ---- Queries about an incident ---- */

static const char *span_text(uint64_t from_ms, uint64_t to_ms, char text[32])
{
	text[0] = '\0';
	qd_text_add_time(text, 32, to_ms > from_ms ? to_ms - from_ms : 0);
	return text;
}

/* Return the time of the event that incident_event() finds, or 0 if there is none. */
static uint64_t event_time_ms(const struct incident *i, uint32_t id, const char *names)
{
	const struct timeline_event *e = incident_event(i, id, names);

	return e ? e->at_ms : 0;
}

/* Return true if `e`, an event about the vote or a lost disk, has this reason. `e` may be NULL. */
static bool has_vote_reason(const struct timeline_event *e, enum qd_vote_reason reason)
{
	return e && e->data.detail.reason == QD_EVENT_REASON(reason);
}

/* Return true if `vote`, a "vote-lost" event or NULL, was caused by another partition. */
static bool vote_lost_to_partition(const struct timeline_event *vote)
{
	return has_vote_reason(vote, QD_REASON_OTHER_PARTITION) ||
	       has_vote_reason(vote, QD_REASON_BETTER_PARTITION) ||
	       has_vote_reason(vote, QD_REASON_MAY_BE_QUORATE);
}

/* Return true if the node's first self-fence in the incident had this reason. */
static bool self_fenced_for(const struct incident *i, uint32_t id, enum qd_self_fence reason)
{
	const struct timeline_event *e = incident_event(i, id, "self-fenced ");

	return e && e->data.detail.reason == QD_EVENT_REASON(reason);
}

/*
 * Return the time at which the node last lost access to the quorum disk in this incident, or 0 if
 * it never did. Set *ret_back_ms to the time at which access returned, or to 0 if it has not.
 */
static uint64_t disk_lost_ms(const struct incident *i, uint32_t id, uint64_t *ret_back_ms)
{
	uint64_t lost_ms = 0;

	*ret_back_ms = 0;
	for (uint32_t at = i->first; at <= i->last; at++) {
		const struct timeline_event *e = &i->timeline->event[at];

		if (e->data.writer != id)
			continue;
		if (strcmp(e->data.name, "disk-hangs") == 0 ||
		    strncmp(e->data.name, "disk-lost", 9) == 0) {
			lost_ms = lost_ms && !*ret_back_ms ? lost_ms : e->at_ms;
			*ret_back_ms = 0;
		} else if ((strcmp(e->data.name, "disk-answers") == 0 ||
			    strcmp(e->data.name, "vote-back") == 0) &&
			   lost_ms && !*ret_back_ms) {
			/* After I/O errors, "vote-back" is the only sign of recovery. */
			*ret_back_ms = e->at_ms;
		}
	}
	return lost_ms;
}

/*
 * Return the time at which the node's corosync membership first lost members in this incident, or
 * 0 if it lost none. Set *ret_kept to the resulting membership, or to the last known one. *ret_lost
 * receives the nodes that left, and is valid only if the result is not 0.
 */
static uint64_t membership_loss_ms(const struct incident *i, uint32_t id, qd_mask *ret_kept,
				   qd_mask *ret_lost)
{
	qd_mask ring = 0;

	for (uint32_t at = 0; at <= i->last; at++) {
		const struct timeline_event *e = &i->timeline->event[at];

		if (e->data.writer != id || strcmp(e->data.name, "membership-changed") != 0)
			continue;
		*ret_kept = e->data.members;
		*ret_lost = ring & ~e->data.members;
		if (*ret_lost && at >= i->first)
			return e->at_ms;
		ring = e->data.members;
	}
	*ret_kept = ring;
	return 0;
}

static bool was_lost(const struct incident *i, uint32_t id)
{
	return incident_event(i, id,
			      "node-fenced fencing-failed node-evicted self-fenced started ");
}

/*
 * Return true if an event at `at_ms` (0 if there was none) can explain the incident: the node was
 * not lost, or the event occurred no later than 10 seconds after the loss.
 */
static bool before_loss(const struct incident *i, uint32_t id, uint64_t at_ms)
{
	return at_ms && (!was_lost(i, id) || at_ms <= incident_lost_ms(i, id) + 10000);
}

/*
 * Return true if the node kept running, but lost corosync before it reported any loss of quorum.
 * The time at which it lost quorum is then unknown.
 */
static bool corosync_first(const struct incident *i, uint32_t id)
{
	uint64_t corosync_ms = event_time_ms(i, id, "corosync-lost "),
		 quorum_ms = event_time_ms(i, id, "quorum-lost ");

	return corosync_ms && !was_lost(i, id) && (!quorum_ms || corosync_ms < quorum_ms);
}

/* Return true if the node had lost quorum before this incident, perhaps in the previous one. */
static bool began_without_quorum(const struct incident *i, uint32_t id)
{
	for (uint32_t at = i->first; at-- > 0;) {
		const struct qd_eventlog_event *e = &i->timeline->event[at].data;

		if (e->writer == id && strncmp(e->name, "quorum-", 7) == 0)
			return strcmp(e->name, "quorum-lost") == 0;
	}
	return false;
}

/*
 * Check whether the node was fenced by a peer in outage mode, after dropping out of that peer's
 * membership during the outage. If so, return the time at which the peer entered outage mode, and
 * set *ret_left_ms to the time of the membership change. Otherwise return 0.
 */
static uint64_t fenced_in_outage_mode(const struct incident *i, uint32_t id, uint64_t *ret_left_ms)
{
	const struct timeline_event *fenced = incident_event(i, id, "node-fenced ");
	uint64_t since_ms = 0;

	*ret_left_ms = 0;
	for (const struct timeline_event *e = i->timeline->event; fenced && e < fenced; e++) {
		const char *name = e->data.writer == fenced->data.writer ? e->data.name : "";

		if (strcmp(name, "disk-lost-for-all") == 0 && has_vote_reason(e, QD_REASON_OUTAGE))
			since_ms = e->at_ms;
		else if (strcmp(name, "outage-ended") == 0 || strcmp(name, "started") == 0)
			since_ms = 0;
		else if (strcmp(name, "membership-changed") == 0 &&
			 (qd_has(e->data.members, id) || !*ret_left_ms))
			*ret_left_ms = qd_has(e->data.members, id) ? 0 : e->at_ms;
	}
	return *ret_left_ms > since_ms ? since_ms : 0;
}

/*
 * Format the names of all nodes that have one of these events. With `survivors_only`, omit nodes
 * that were lost or stopped.
 */
static const char *names_with(const struct incident *i, const char *names, bool survivors_only,
			      char text[TIMELINE_NAMES_LEN])
{
	qd_mask nodes = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (incident_event(i, id, names) &&
		    (!survivors_only || (!was_lost(i, id) && !incident_event(i, id, "stopping "))))
			nodes |= qd_bit(id);
	}
	return timeline_node_names(i->timeline, nodes, text);
}

/* ---- The title ---- */

void incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const uint32_t id = i->victim;
	const struct timeline_event *fenced = incident_event(i, id, "node-fenced ");
	char name[QD_NAME_LEN], list[TIMELINE_NAMES_LEN];
	const char *node_name = timeline_node_name(i->timeline, id, name);

	text[0] = '\0';
	if (id == 0)
		add(text, "Something went wrong");
	else if (fenced)
		add(text, "%s was fenced by %s", node_name,
		    timeline_node_name(i->timeline, fenced->data.writer, list));
	else if (event_time_ms(i, id, "fencing-failed "))
		add(text, "%s should have been fenced, and that failed", node_name);
	else if (event_time_ms(i, id, "self-fenced "))
		add(text, "%s rebooted itself", node_name);
	else if (event_time_ms(i, id, "started "))
		add(text, "%s went down unseen",
		    names_with(i, "started ", /* survivors_only */ false, list));
	else if (event_time_ms(i, id, "node-evicted "))
		add(text, "%s was evicted", node_name);
	else if (event_time_ms(i, id, "stopping "))
		add(text, "qdiskd was stopped on %s", node_name);
	else if (corosync_first(i, id))
		add(text, "%s lost its corosync", node_name);
	else if (event_time_ms(i, id, "quorum-lost "))
		add(text, "%s lost the quorum",
		    names_with(i, "quorum-lost ", /* survivors_only */ true, list));
	else if (event_time_ms(i, id, DISK_LOST))
		add(text, "%s could not use the quorum disk", node_name);
	else if (event_time_ms(i, id, "heuristic-down "))
		add(text, "A heuristic failed on %s", node_name);
	else if (event_time_ms(i, id, "vote-lost "))
		add(text, "%s gave no votes of the quorum disk", node_name);
	else if (event_time_ms(i, id, "disk-slow "))
		add(text, "The quorum disk was slow for %s", node_name);
	else
		add(text, "%s was silent on the quorum disk", node_name);
}

/* ---- The cause ---- */

static void explain_heuristic(const struct incident *i, uint32_t id, const char *node_name,
			      char text[INCIDENT_TEXT_LEN])
{
	const struct timeline_event *e = incident_event(i, id, "heuristic-down ");
	/* The offset comes from the disk, and must not lead past the end of the text. */
	const char *command = e->data.text + strnlen(e->data.text, e->data.detail.command_offset);
	char at[TOOL_TIME_LEN];

	add(text, "The heuristic \"%.*s\" failed on %s at %s.", e->data.detail.command_length,
	    command, node_name, tool_time("%H:%M:%S", e->at_ms, at));
	if (self_fenced_for(i, id, QD_SELF_FENCE_SCORE) ||
	    has_vote_reason(incident_event(i, id, "vote-lost "), QD_REASON_OUTRANKED))
		add(text, " Another node was fitter, so %s gave way to it.", node_name);
}

/* Return true if each node in `lost` had failed, stopped or lost corosync by `then_ms`. */
static bool others_failed(const struct incident *i, qd_mask lost, uint64_t then_ms)
{
	for (; lost; lost &= lost - 1) {
		uint32_t id = qd_lowest(lost);
		uint64_t lost_ms = incident_lost_ms(i, id),
			 own_ms = event_time_ms(i, id, "stopping corosync-lost ");

		if (!(lost_ms && lost_ms <= then_ms) && !(own_ms && own_ms <= then_ms))
			return false;
	}
	return true;
}

/* Explain a membership change. Blame the network unless the departed nodes had already failed. */
static void explain_partition(const struct incident *i, uint32_t id, char text[INCIDENT_TEXT_LEN])
{
	char at[TOOL_TIME_LEN], one[TIMELINE_NAMES_LEN], other[TIMELINE_NAMES_LEN];
	qd_mask kept = 0, lost = 0;
	uint64_t then_ms = membership_loss_ms(i, id, &kept, &lost);

	(void)timeline_node_names(i->timeline, kept | qd_bit(id), one);
	(void)timeline_node_names(i->timeline, lost, other);
	add(text, "Corosync's ring fell apart shortly before %s: %s on one side, %s on the other. ",
	    tool_time("%H:%M:%S", then_ms, at), one, other);
	if (others_failed(i, lost, then_ms))
		add(text,
		    "The network is probably well, because %s had stopped, fallen silent or lost "
		    "corosync just before.",
		    other);
	else
		add(text,
		    "Probably the network between them failed, because both sides went on writing "
		    "to the quorum disk. Look at cables, switch ports and firewalls.");
}

static void explain_node_loss(const struct incident *i, uint32_t id, const char *node_name,
			      char text[INCIDENT_TEXT_LEN])
{
	char at[TOOL_TIME_LEN];

	add(text, "%s gave its last sign of life %s %s, and had told of no trouble before. ",
	    node_name, incident_event(i, id, "node-dead ") ? "at" : "some time before",
	    tool_time("%H:%M:%S", incident_lost_ms(i, id), at));
	if (self_fenced_for(i, id, QD_SELF_FENCE_EVICTED))
		add(text, "Probably it had stood still, as a machine that is paused or hangs, "
			  "because later it went on and found that it had been given up.");
	else
		add(text, "Probably the machine lost its power, crashed or froze, or qdiskd died "
			  "or hung there: from outside these look alike. Look at its management "
			  "board, and at the end of its log: `journalctl -b -1 -e`.");
}

/*
 * Explain a node that was fenced in outage mode. Its last heartbeat and its event log reveal
 * nothing then, because the disk was unavailable. Return false if this case does not apply.
 */
static bool explain_outage_fencing(const struct incident *i, uint32_t id, const char *node_name,
				   char text[INCIDENT_TEXT_LEN])
{
	char since[TOOL_TIME_LEN], left[TOOL_TIME_LEN];
	uint64_t left_ms, since_ms = fenced_in_outage_mode(i, id, &left_ms);

	if (since_ms)
		add(text,
		    "The cluster had gone on without its quorum disk since %s, and corosync's ring lost %s shortly "
		    "before %s. It died, or the network to it failed: without the disk these look alike. "
		    "Look at the end of its log, `journalctl -b -1 -e`, and at cables and switch ports.",
		    tool_time("%H:%M:%S", since_ms, since), node_name,
		    tool_time("%H:%M:%S", left_ms, left));
	return since_ms != 0;
}

/*
 * Append the first cause that matches. The order matters, because a cause earlier in the list also
 * produces the symptoms of later ones. A cause that is inferred rather than recorded is introduced
 * with "Probably", and comes with its evidence.
 */
static void explain_cause(const struct incident *i, uint32_t id, const char *node_name,
			  char text[INCIDENT_TEXT_LEN])
{
	uint64_t back_ms, disk = disk_lost_ms(i, id, &back_ms),
			  stopped_ms = event_time_ms(i, id, "stopping "),
			  unseen_ms = event_time_ms(i, id, "started "),
			  corosync_ms = event_time_ms(i, id, "corosync-lost "),
			  lost_ms = incident_lost_ms(i, id);
	const struct timeline_event *vote = incident_event(i, id, "vote-lost "),
				    *self_fence = incident_event(i, id, "self-fenced ");
	char list[TIMELINE_NAMES_LEN], at[TOOL_TIME_LEN];
	qd_mask kept, lost;
	uint64_t ring = membership_loss_ms(i, id, &kept, &lost);

	if (before_loss(i, id, stopped_ms) && !event_time_ms(i, id, "node-fenced ")) {
		add(text,
		    "Somebody stopped it at %s, cleanly: by hand, by an upgrade or by a shutdown.",
		    tool_time("%H:%M:%S", stopped_ms, at));
	} else if (before_loss(i, id, event_time_ms(i, id, "heuristic-down "))) {
		explain_heuristic(i, id, node_name, text);
	} else if (unseen_ms) {
		add(text,
		    "Started again at %s: %s. No other node ran that could have seen the end. "
		    "Probably the power failed, because nothing was stopped before; the end of "
		    "each log tells more: `journalctl -b -1 -e`.",
		    tool_time("%H:%M:%S", unseen_ms, at),
		    names_with(i, "started ", /* survivors_only */ false, list));
	} else if (before_loss(i, id, disk) &&
		   !(was_lost(i, id) && back_ms && back_ms <= lost_ms)) {
		add(text, "The quorum disk did not answer %s from %s on", node_name,
		    tool_time("%H:%M:%S", disk, at));
		if (back_ms)
			add(text, ", for %s", span_text(disk, back_ms, at));
		add(text,
		    ". Look at its path to the storage: `multipath -ll`, and the kernel's log.");
	} else if (before_loss(i, id, corosync_ms)) {
		add(text,
		    "Its corosync died or did not answer, from %s on. Look at its log: `journalctl "
		    "-u corosync`.",
		    tool_time("%H:%M:%S", corosync_ms, at));
	} else if (before_loss(i, id, ring) && !(lost_ms && lost_ms <= ring)) {
		explain_partition(i, id, text);
	} else if (self_fence && !self_fenced_for(i, id, QD_SELF_FENCE_EVICTED)) {
		add(text, "It said: %s.", self_fence->data.text);
	} else if (was_lost(i, id)) {
		explain_node_loss(i, id, node_name, text);
	} else if (vote_lost_to_partition(vote)) {
		add(text,
		    "Probably the network between the nodes lost messages for a moment, because %s "
		    "found the master in another part of corosync's ring. Look at cables, switch "
		    "ports and firewalls.",
		    node_name);
	} else if (vote) {
		add(text, "It said: %s.", vote->data.text);
	}
}

/* ---- The consequences ---- */

static void describe_other_nodes(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const uint32_t victim = i->victim;
	char list[TIMELINE_NAMES_LEN], name[QD_NAME_LEN], span[32];
	qd_mask stayed_quorate = 0, stopped = 0, ring, lost;
	uint32_t before;
	uint64_t left_ms;
	const struct timeline_event *master = incident_master(i, &before);

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		(void)membership_loss_ms(i, id, &ring, &lost);
		if (id == victim || !ring || was_lost(i, id) || event_time_ms(i, id, "stopping "))
			continue;
		if (event_time_ms(i, id, "quorum-lost ") || began_without_quorum(i, id))
			stopped |= qd_bit(id);
		else
			stayed_quorate |= qd_bit(id);
	}
	if (master && master->data.node != victim && before == victim &&
	    !fenced_in_outage_mode(i, victim, &left_ms))
		add(text, " It was the master; %s took over after %s.",
		    timeline_node_name(i->timeline, master->data.node, name),
		    span_text(was_lost(i, victim) ? incident_lost_ms(i, victim) : i->from_ms,
			      master->at_ms, span));
	if (stayed_quorate)
		add(text, " %s stayed quorate all the time.",
		    timeline_node_names(i->timeline, stayed_quorate, list));
	if (stopped &&
	    (was_lost(i, victim) || corosync_first(i, victim))) /* otherwise the title reports it */
		add(text, " %s lost the quorum.", timeline_node_names(i->timeline, stopped, list));
}

static void describe_victim(const struct incident *i, uint32_t id, const char *node_name,
			    char text[INCIDENT_TEXT_LEN])
{
	uint64_t gone_ms = was_lost(i, id) ? incident_lost_ms(i, id)
					   : event_time_ms(i, id, "quorum-lost "),
		 back_ms = 0, corosync_ms = event_time_ms(i, id, "corosync-lost ");
	char at[TOOL_TIME_LEN], span[32];
	qd_mask ring, lost;

	(void)membership_loss_ms(i, id, &ring, &lost);
	/* The quorum state is unknown for any period in which the node could not record it. */
	if (corosync_first(i, id))
		add(text, " Whether %s was quorate while corosync did not answer is not known.",
		    node_name);
	else if (event_time_ms(i, id, "stopping ") && !was_lost(i, id))
		add(text, " Whether %s was quorate while qdiskd did not run there is not known.",
		    node_name);
	else if (!gone_ms && ring)
		add(text, " %s itself stayed quorate, too.", node_name);
	if (gone_ms == 0)
		return;
	if (corosync_ms && corosync_ms < gone_ms)
		gone_ms = corosync_ms;
	for (uint32_t k = i->first; k <= i->last; k++) {
		if (i->timeline->event[k].data.writer == id &&
		    strcmp(i->timeline->event[k].data.name, "quorum-back") == 0)
			back_ms = i->timeline->event[k].at_ms;
	}
	if (back_ms > gone_ms)
		add(text, " %s was quorate again at %s, %s later.", node_name,
		    tool_time("%H:%M:%S", back_ms, at), span_text(gone_ms, back_ms, span));
	else
		add(text, " %s has not been quorate since.", node_name);
}

void incident_explain(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	char name[QD_NAME_LEN];
	const char *node_name = timeline_node_name(i->timeline, i->victim, name);

	text[0] = '\0';
	if (i->victim == 0)
		return;
	if (!explain_outage_fencing(i, i->victim, node_name, text))
		explain_cause(i, i->victim, node_name, text);
	add(text, "\n");
	describe_other_nodes(i, text);
	describe_victim(i, i->victim, node_name, text);
}
