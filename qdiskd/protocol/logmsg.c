/* Formats the protocol's log messages, and provides the texts for its enumerations. The messages
 * are listed in include/qd_logmsg_list.h. */
#include <stdio.h>
#include <syslog.h>

#include "internal.h"

static const struct {
	int level;
	const char *event, *text;
} notes[QD_NOTE_COUNT] = {
#define NOTE(id, level, event, text) [QD_NOTE_##id] = { LOG_##level, event, text },
#include "qd_logmsg_list.h"
#undef NOTE
};

/* Return the template of a message, or NULL if it has none. Three messages have a variant for an
 * unreadable slot. In particular, writes may succeed while this node's own slot is unreadable
 * and still not count as heartbeats, so the usual text would be misleading. */
static const char *note_text(const struct qd_note *note)
{
	if (note->id == QD_NOTE_SILENCE && note->b)
		return "this node's own slot has been unreadable for %A ms, vote withdrawn";
	if (note->id == QD_NOTE_NEW_LIFE && note->b)
		return "this node's own slot has been unreadable for %A ms, and the other nodes "
		       "have replaced this one: rejoining";
	if (note->id == QD_NOTE_BID_HELD && !note->a)
		return "bid for master waits until node %N's block can be read, or the node is fenced: it may be "
		       "counted in another partition; if it is off for certain: qdisk-tool fence-ack %N";
	return note->id < QD_NOTE_COUNT ? notes[note->id].text : NULL;
}

static const char *const why_words[QD_WHY_COUNT] = {
#define WHY(id, text) text,
#include "qd_logmsg_list.h"
#undef WHY
};

const char *qd_why_text(enum qd_why why)
{
	return why < QD_WHY_COUNT ? why_words[why] : "unknown";
}

const char *qd_why_code(enum qd_why why)
{
	static const char *const codes[QD_WHY_COUNT] = {
		[QD_WHY_MASTER] = "in-quorate-set",
		[QD_WHY_IO_OUT] = "io-pending",
		[QD_WHY_ELECTION] = "election",
		[QD_WHY_MASTER_SLOW] = "master-view-pending",
		[QD_WHY_NOT_CONNECTED] = "corosync-unavailable",
		[QD_WHY_STOPPING] = "stopping",
		[QD_WHY_STARTING] = "starting",
		[QD_WHY_SCORE] = "score-insufficient",
		[QD_WHY_SILENCE] = "heartbeat-overdue",
		[QD_WHY_NO_MASTER] = "no-master",
		[QD_WHY_TWO_MASTERS] = "multiple-masters",
		[QD_WHY_NOT_IN_MASK] = "not-in-quorate-set",
		[QD_WHY_OTHER_RING] = "master-in-other-partition",
		[QD_WHY_MASTER_WINS] = "master-wins",
		[QD_WHY_ACK_OTHER_PARTITION] = "bid-in-other-partition",
		[QD_WHY_BETTER_PARTITION] = "better-partition",
		[QD_WHY_FOREIGN] = "slot-overwritten",
		[QD_WHY_COUNTED_ELSEWHERE] = "quorum-mismatch",
		[QD_WHY_WITHHELD] = "device-timeout-too-long",
		[QD_WHY_OTHER_LUN] = "different-disk",
		[QD_WHY_OTHER_HALF] = "split-disk",
		[QD_WHY_NEW_LUN] = "fresh-disk",
		[QD_WHY_MAY_BE_QUORATE] = "peer-may-be-quorate",
		[QD_WHY_UNKNOWN] = "nodelist-mismatch",
		[QD_WHY_OUTAGE] = "outage-mode",
		[QD_WHY_BOUND] = "outstanding-promise",
	};

	return why < QD_WHY_COUNT ? codes[why] : "unknown";
}

const char *qd_vote_text(enum qd_vote vote)
{
	static const char *const words[] = {
		[QD_VOTE_NONE] = "none",	 [QD_VOTE_CASTS] = "cast",
		[QD_VOTE_STANDS] = "stands",	 [QD_VOTE_HOLDS] = "held",
		[QD_VOTE_CASTS_0] = "withdrawn",
	};

	return vote < sizeof(words) / sizeof(words[0]) ? words[vote] : "unknown";
}

const char *qd_self_fence_text(enum qd_self_fence reason)
{
	static const char *const words[] = {
		[QD_FENCED_SCORE] = "score insufficient and reboot=\"1\"",
		[QD_FENCED_EVICTED] = "evicted by the master",
		[QD_FENCED_SILENCE] = "Failed to send a heartbeat in time",
		[QD_FENCED_QUORATE] = ("Failed to send a heartbeat in time, and corosync still "
				       "counts the quorum device"),
	};

	return reason < sizeof(words) / sizeof(words[0]) ? words[reason] : "unknown";
}

const char *qd_fence_answer_text(enum qd_fence_answer answer)
{
	static const char *const words[] = {
		[QD_ASK_MAY] = "it may be fenced",
		[QD_ASK_DONE] = "it has been fenced with success",
		[QD_ASK_LOCKED] = "it may still run, but it has been locked out of its data",
		[QD_ASK_RUNS] = "it is being fenced",
		[QD_ASK_MASTER_DOES] = "the master has evicted it, and fences it",
		[QD_ASK_NOT_MASTER] = "this node is not the master, only the master fences",
		[QD_ASK_NO_MASTER] = "there is no master as yet",
		[QD_ASK_NO_QUORUM] =
			"this node is not quorate, stops, or has just been silent itself",
		[QD_ASK_NO_SUCH_NODE] = "no node of this cluster",
		[QD_ASK_MYSELF] = "a node does not fence itself",
		[QD_ASK_UNSEEN] = "its slot on the LUN has never been read",
		[QD_ASK_OFF] = "fencing is switched off in <quorumd fence=>",
		[QD_ASK_UNDEFINED] = "there is no fence method for it",
		[QD_ASK_UNARMED] =
			"it was not seen with an armed watchdog, or may pet it since the quorum disk was away; use a fence device",
	};

	return answer < sizeof(words) / sizeof(words[0]) ? words[answer] : "unknown";
}

int qd_note_level(const struct qd_note *note)
{
	return note->id < QD_NOTE_COUNT ? notes[note->id].level : LOG_ERR;
}

const char *qd_note_event(const struct qd_note *note)
{
	return note->id < QD_NOTE_COUNT ? notes[note->id].event : NULL;
}

static size_t put_number(char *text, size_t size, uint64_t n)
{
	return (size_t)snprintf(text, size, "%llu", (unsigned long long)n);
}

static const char *criterion_text(uint64_t criterion)
{
	static const char *const words[QD_CRITERIA] = {
		[QD_BY_QUORUM] = "can be quorate",
		[QD_BY_HEURISTICS] = "passes the heuristics",
		[QD_BY_FENCING] = "is more likely to succeed in fencing",
		[QD_BY_NETWORK] = "has a working network",
		[QD_BY_VOTES] = "has more votes",
		[QD_BY_PACEMAKER] = "is active in Pacemaker",
		[QD_BY_SERVICES] = "runs the services",
	};

	return criterion < QD_CRITERIA ? words[criterion] : "ranks higher";
}

/* Expand the placeholder with the letter `which`. Return the untruncated length, like
 * snprintf(). */
static size_t put_word(char *text, size_t size, char which, const struct qd_note *note)
{
	switch (which) {
	case 'N':
		return put_number(text, size, note->node);
	case 'A':
		return put_number(text, size, note->a);
	case 'B':
		return put_number(text, size, note->b);
	case 'C':
		return (size_t)snprintf(text, size, "%s", criterion_text(note->a));
	case 'D':
		return (size_t)snprintf(text, size, "%s", note->c ? "write" : "read");
	case 'L':
		return (size_t)snprintf(text, size, "%u/%u; required=%u", (unsigned)note->a,
					(unsigned)(note->b >> 32), (unsigned)note->b);
	default:
		return 0;
	}
}

size_t qd_note_format(const struct qd_note *note, char *text, size_t size)
{
	const char *p = note_text(note);
	size_t used = 0;

	assert(size > 0);
	if (note->id == QD_NOTE_VOTE)
		return (size_t)snprintf(text, size, "vote %s: %s", qd_vote_text((enum qd_vote)note->a),
					qd_why_text((enum qd_why)note->b));
	for (; p && *p && used + 1 < size; p++) {
		if (*p == '%' && p[1]) {
			used += put_word(text + used, size - used, *++p, note);
			if (used >= size)
				used = size - 1;
		} else {
			text[used++] = *p;
		}
	}
	text[used] = '\0';
	return used;
}
