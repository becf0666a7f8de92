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
static uint64_t when(const struct incident *i, uint32_t id, const char *names)
{
	const struct story_event *e = incident_event(i, id, names);

	return e ? e->at_ms : 0;
}

/* Return true if `e`, an event about the vote or a lost disk, has this reason. `e` may be NULL. */
static bool has_vote_reason(const struct story_event *e, enum qd_why reason)
{
	return e && e->is.detail.reason == QD_EVENT_REASON(reason);
}

/* Return true if `vote`, a "vote-lost" event or NULL, was caused by another partition. */
static bool vote_lost_to_partition(const struct story_event *vote)
{
	return has_vote_reason(vote, QD_WHY_OTHER_RING) ||
	       has_vote_reason(vote, QD_WHY_ACK_OTHER_PARTITION) ||
	       has_vote_reason(vote, QD_WHY_BETTER_PARTITION) ||
	       has_vote_reason(vote, QD_WHY_MAY_BE_QUORATE);
}

/* Return true if the node's first self-fence in the incident had this reason. */
static bool self_fenced_for(const struct incident *i, uint32_t id, enum qd_self_fence reason)
{
	const struct story_event *e = incident_event(i, id, "ended-itself ");

	return e && e->is.detail.reason == QD_EVENT_REASON(reason);
}

/*
 * Return the time at which the node last lost access to the quorum disk in this incident, or 0 if
 * it never did. Set *ret_back_ms to the time at which access returned, or to 0 if it has not.
 */
static uint64_t disk_ms(const struct incident *i, uint32_t id, uint64_t *ret_back_ms)
{
	uint64_t lost_ms = 0;

	*ret_back_ms = 0;
	for (uint32_t at = i->first; at <= i->last; at++) {
		const struct story_event *e = &i->story->event[at];

		if (e->is.writer != id)
			continue;
		if (strcmp(e->is.name, "disk-hangs") == 0 ||
		    strncmp(e->is.name, "disk-lost", 9) == 0) {
			lost_ms = lost_ms && !*ret_back_ms ? lost_ms : e->at_ms;
			*ret_back_ms = 0;
		} else if ((strcmp(e->is.name, "disk-answers") == 0 ||
			    strcmp(e->is.name, "vote-back") == 0) &&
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
static uint64_t ring_ms(const struct incident *i, uint32_t id, qd_mask *ret_kept, qd_mask *ret_lost)
{
	qd_mask ring = 0;

	for (uint32_t at = 0; at <= i->last; at++) {
		const struct story_event *e = &i->story->event[at];

		if (e->is.writer != id || strcmp(e->is.name, "ring") != 0)
			continue;
		*ret_kept = e->is.members;
		*ret_lost = ring & ~e->is.members;
		if (*ret_lost && at >= i->first)
			return e->at_ms;
		ring = e->is.members;
	}
	*ret_kept = ring;
	return 0;
}

static bool was_lost(const struct incident *i, uint32_t id)
{
	return incident_event(i, id,
			      "node-fenced fencing-failed node-evicted ended-itself started ");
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
	uint64_t corosync_ms = when(i, id, "corosync-lost "),
		 quorum_ms = when(i, id, "quorum-lost ");

	return corosync_ms && !was_lost(i, id) && (!quorum_ms || corosync_ms < quorum_ms);
}

/* Return true if the node had lost quorum before this incident, perhaps in the previous one. */
static bool began_without_quorum(const struct incident *i, uint32_t id)
{
	for (uint32_t at = i->first; at-- > 0;) {
		const struct qd_diary_event *e = &i->story->event[at].is;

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
static uint64_t fenced_without_disk(const struct incident *i, uint32_t id, uint64_t *ret_left_ms)
{
	const struct story_event *fenced = incident_event(i, id, "node-fenced ");
	uint64_t since_ms = 0;

	*ret_left_ms = 0;
	for (const struct story_event *e = i->story->event; fenced && e < fenced; e++) {
		const char *name = e->is.writer == fenced->is.writer ? e->is.name : "";

		if (strcmp(name, "disk-lost-for-all") == 0 && has_vote_reason(e, QD_WHY_OUTAGE))
			since_ms = e->at_ms;
		else if (strcmp(name, "disk-decides") == 0 || strcmp(name, "started") == 0)
			since_ms = 0;
		else if (strcmp(name, "ring") == 0 && (qd_has(e->is.members, id) || !*ret_left_ms))
			*ret_left_ms = qd_has(e->is.members, id) ? 0 : e->at_ms;
	}
	return *ret_left_ms > since_ms ? since_ms : 0;
}

/*
 * Format the names of all nodes that have one of these events. With `survivors_only`, omit nodes
 * that were lost or stopped.
 */
static const char *names_with(const struct incident *i, const char *names, bool lived,
			      char text[STORY_NAMES_LEN])
{
	qd_mask nodes = 0;

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (incident_event(i, id, names) &&
		    (!lived || (!was_lost(i, id) && !incident_event(i, id, "stopping "))))
			nodes |= qd_bit(id);
	}
	return story_names(i->story, nodes, text);
}

/* ---- The title ---- */

void incident_title(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const uint32_t id = i->victim;
	const struct story_event *fenced = incident_event(i, id, "node-fenced ");
	char name[QD_NAME_LEN], list[STORY_NAMES_LEN];
	const char *who = story_name(i->story, id, name);

	text[0] = '\0';
	if (id == 0)
		add(text, "Something went wrong");
	else if (fenced)
		add(text, "%s was fenced by %s", who,
		    story_name(i->story, fenced->is.writer, list));
	else if (when(i, id, "fencing-failed "))
		add(text, "%s should have been fenced, and that failed", who);
	else if (when(i, id, "ended-itself "))
		add(text, "%s rebooted itself", who);
	else if (when(i, id, "started "))
		add(text, "%s went down unseen",
		    names_with(i, "started ", /* survivors_only */ false, list));
	else if (when(i, id, "node-evicted "))
		add(text, "%s was evicted", who);
	else if (when(i, id, "stopping "))
		add(text, "qdiskd was stopped on %s", who);
	else if (corosync_first(i, id))
		add(text, "%s lost its corosync", who);
	else if (when(i, id, "quorum-lost "))
		add(text, "%s lost the quorum",
		    names_with(i, "quorum-lost ", /* survivors_only */ true, list));
	else if (when(i, id, DISK_LOST))
		add(text, "%s could not use the quorum disk", who);
	else if (when(i, id, "heuristic-down "))
		add(text, "A heuristic failed on %s", who);
	else if (when(i, id, "vote-lost "))
		add(text, "%s gave no votes of the quorum disk", who);
	else if (when(i, id, "disk-slow "))
		add(text, "The quorum disk was slow for %s", who);
	else
		add(text, "%s was silent on the quorum disk", who);
}

/* ---- The cause ---- */

static void why_heuristic(const struct incident *i, uint32_t id, const char *who,
			  char text[INCIDENT_TEXT_LEN])
{
	const struct story_event *e = incident_event(i, id, "heuristic-down ");
	/* The offset comes from the disk, and must not lead past the end of the text. */
	const char *command = e->is.text + strnlen(e->is.text, e->is.detail.command_offset);
	char at[TOOL_TIME_LEN];

	add(text, "The heuristic \"%.*s\" failed on %s at %s.", e->is.detail.command_length,
	    command, who, tool_time("%H:%M:%S", e->at_ms, at));
	if (self_fenced_for(i, id, QD_FENCED_SCORE) ||
	    has_vote_reason(incident_event(i, id, "vote-lost "), QD_WHY_SCORE))
		add(text, " Another node was fitter, so %s gave way to it.", who);
}

/* Return true if each node in `lost` had failed, stopped or lost corosync by `then_ms`. */
static bool others_failed(const struct incident *i, qd_mask lost, uint64_t then_ms)
{
	for (; lost; lost &= lost - 1) {
		uint32_t id = qd_lowest(lost);
		uint64_t lost_ms = incident_lost_ms(i, id),
			 own_ms = when(i, id, "stopping corosync-lost ");

		if (!(lost_ms && lost_ms <= then_ms) && !(own_ms && own_ms <= then_ms))
			return false;
	}
	return true;
}

/* Explain a membership change. Blame the network unless the departed nodes had already failed. */
static void why_ring(const struct incident *i, uint32_t id, char text[INCIDENT_TEXT_LEN])
{
	char at[TOOL_TIME_LEN], one[STORY_NAMES_LEN], other[STORY_NAMES_LEN];
	qd_mask kept = 0, lost = 0;
	uint64_t then_ms = ring_ms(i, id, &kept, &lost);

	(void)story_names(i->story, kept | qd_bit(id), one);
	(void)story_names(i->story, lost, other);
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

static void why_silent(const struct incident *i, uint32_t id, const char *who,
		       char text[INCIDENT_TEXT_LEN])
{
	char at[TOOL_TIME_LEN];

	add(text, "%s gave its last sign of life %s %s, and had told of no trouble before. ", who,
	    incident_event(i, id, "node-dead ") ? "at" : "some time before",
	    tool_time("%H:%M:%S", incident_lost_ms(i, id), at));
	if (self_fenced_for(i, id, QD_FENCED_EVICTED))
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
static bool why_without_disk(const struct incident *i, uint32_t id, const char *who, char text[INCIDENT_TEXT_LEN])
{
	char since[TOOL_TIME_LEN], left[TOOL_TIME_LEN];
	uint64_t left_ms, since_ms = fenced_without_disk(i, id, &left_ms);

	if (since_ms)
		add(text, "The cluster had gone on without its quorum disk since %s, and corosync's ring lost %s shortly "
			  "before %s. It died, or the network to it failed: without the disk these look alike. "
			  "Look at the end of its log, `journalctl -b -1 -e`, and at cables and switch ports.",
		    tool_time("%H:%M:%S", since_ms, since), who, tool_time("%H:%M:%S", left_ms, left));
	return since_ms != 0;
}

/*
 * Append the first cause that matches. The order matters, because a cause earlier in the list also
 * produces the symptoms of later ones. A cause that is inferred rather than recorded is introduced
 * with "Probably", and comes with its evidence.
 */
static void why(const struct incident *i, uint32_t id, const char *who,
		char text[INCIDENT_TEXT_LEN])
{
	uint64_t back_ms, disk = disk_ms(i, id, &back_ms), stopped_ms = when(i, id, "stopping "),
			  unseen_ms = when(i, id, "started "),
			  corosync_ms = when(i, id, "corosync-lost "),
			  lost_ms = incident_lost_ms(i, id);
	const struct story_event *vote = incident_event(i, id, "vote-lost "),
				 *itself = incident_event(i, id, "ended-itself ");
	char list[STORY_NAMES_LEN], at[TOOL_TIME_LEN];
	qd_mask kept, lost;
	uint64_t ring = ring_ms(i, id, &kept, &lost);

	if (before_loss(i, id, stopped_ms) && !when(i, id, "node-fenced ")) {
		add(text,
		    "Somebody stopped it at %s, cleanly: by hand, by an upgrade or by a shutdown.",
		    tool_time("%H:%M:%S", stopped_ms, at));
	} else if (before_loss(i, id, when(i, id, "heuristic-down "))) {
		why_heuristic(i, id, who, text);
	} else if (unseen_ms) {
		add(text,
		    "Started again at %s: %s. No other node ran that could have seen the end. "
		    "Probably the power failed, because nothing was stopped before; the end of "
		    "each log tells more: `journalctl -b -1 -e`.",
		    tool_time("%H:%M:%S", unseen_ms, at),
		    names_with(i, "started ", /* survivors_only */ false, list));
	} else if (before_loss(i, id, disk) &&
		   !(was_lost(i, id) && back_ms && back_ms <= lost_ms)) {
		add(text, "The quorum disk did not answer %s from %s on", who,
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
		why_ring(i, id, text);
	} else if (itself && !self_fenced_for(i, id, QD_FENCED_EVICTED)) {
		add(text, "It said: %s.", itself->is.text);
	} else if (was_lost(i, id)) {
		why_silent(i, id, who, text);
	} else if (vote_lost_to_partition(vote)) {
		add(text,
		    "Probably the network between the nodes lost messages for a moment, because %s "
		    "found the master in another part of corosync's ring. Look at cables, switch "
		    "ports and firewalls.",
		    who);
	} else if (vote) {
		add(text, "It said: %s.", vote->is.text);
	}
}

/* ---- The consequences ---- */

static void then_others(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	const uint32_t victim = i->victim;
	char list[STORY_NAMES_LEN], name[QD_NAME_LEN], span[32];
	qd_mask went_on = 0, stopped = 0, ring, lost;
	uint32_t before;
	uint64_t left_ms;
	const struct story_event *master = incident_master(i, &before);

	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		(void)ring_ms(i, id, &ring, &lost);
		if (id == victim || !ring || was_lost(i, id) || when(i, id, "stopping "))
			continue;
		if (when(i, id, "quorum-lost ") || began_without_quorum(i, id))
			stopped |= qd_bit(id);
		else
			went_on |= qd_bit(id);
	}
	if (master && master->is.node != victim && before == victim && !fenced_without_disk(i, victim, &left_ms))
		add(text, " It was the master; %s took over after %s.",
		    story_name(i->story, master->is.node, name),
		    span_text(was_lost(i, victim) ? incident_lost_ms(i, victim) : i->from_ms,
			      master->at_ms, span));
	if (went_on)
		add(text, " %s stayed quorate all the time.", story_names(i->story, went_on, list));
	if (stopped &&
	    (was_lost(i, victim) || corosync_first(i, victim))) /* otherwise the title reports it */
		add(text, " %s lost the quorum.", story_names(i->story, stopped, list));
}

static void then_itself(const struct incident *i, uint32_t id, const char *who,
			char text[INCIDENT_TEXT_LEN])
{
	uint64_t gone_ms = was_lost(i, id) ? incident_lost_ms(i, id) : when(i, id, "quorum-lost "),
		 back_ms = 0, corosync_ms = when(i, id, "corosync-lost ");
	char at[TOOL_TIME_LEN], span[32];
	qd_mask ring, lost;

	(void)ring_ms(i, id, &ring, &lost);
	/* The quorum state is unknown for any period in which the node could not record it. */
	if (corosync_first(i, id))
		add(text, " Whether %s was quorate while corosync did not answer is not known.",
		    who);
	else if (when(i, id, "stopping ") && !was_lost(i, id))
		add(text, " Whether %s was quorate while qdiskd did not run there is not known.",
		    who);
	else if (!gone_ms && ring)
		add(text, " %s itself stayed quorate, too.", who);
	if (gone_ms == 0)
		return;
	if (corosync_ms && corosync_ms < gone_ms)
		gone_ms = corosync_ms;
	for (uint32_t k = i->first; k <= i->last; k++) {
		if (i->story->event[k].is.writer == id &&
		    strcmp(i->story->event[k].is.name, "quorum-back") == 0)
			back_ms = i->story->event[k].at_ms;
	}
	if (back_ms > gone_ms)
		add(text, " %s was quorate again at %s, %s later.", who,
		    tool_time("%H:%M:%S", back_ms, at), span_text(gone_ms, back_ms, span));
	else
		add(text, " %s has not been quorate since.", who);
}

void incident_tell(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	char name[QD_NAME_LEN];
	const char *who = story_name(i->story, i->victim, name);

	text[0] = '\0';
	if (i->victim == 0)
		return;
	if (!why_without_disk(i, i->victim, who, text))
		why(i, i->victim, who, text);
	add(text, "\n");
	then_others(i, text);
	then_itself(i, i->victim, who, text);
}
