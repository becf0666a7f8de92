/* SPDX-License-Identifier: BSD-3-Clause */
/* Formats the protocol's log messages, and provides the texts for its enumerations. The messages
 * are listed in include/qd_logmsg_list.h. */
#include <stdio.h>
#include <syslog.h>

#include "internal.h"

static const struct {
	int level;
	const char *event, *text;
} messages[QD_LOGMSG_COUNT] = {
#define LOGMSG(id, level, event, text) [QD_LOGMSG_##id] = { LOG_##level, event, text },
#include "qd_logmsg_list.h"
#undef LOGMSG
};

/* Return the template of a message, or NULL if it has none. Some messages have variants, because
 * the usual text would be misleading. In particular, writes may succeed while this node's own slot is
 * unreadable and still not count as heartbeats, and a pause is no fault of the storage. */
static const char *logmsg_template(const struct qd_logmsg *msg)
{
	if (msg->id == QD_LOGMSG_HEARTBEAT_OVERDUE && msg->b == QD_LAPSE_PAUSE)
		return "no heartbeat written for %A ms because qdiskd did not run, vote withdrawn. "
		       "Check whether this machine was paused or overloaded";
	if (msg->id == QD_LOGMSG_NEW_INCARNATION && msg->b == QD_LAPSE_PAUSE)
		return "no heartbeat written for %A ms because qdiskd did not run, so other nodes "
		       "may have taken over; this node will rejoin";
	if (msg->id == QD_LOGMSG_EXPIRED_VOTE && msg->b == QD_LAPSE_PAUSE)
		return "killing corosync: it may still count the quorum disk vote, which expired "
		       "while qdiskd did not run. Check whether this machine was paused or "
		       "overloaded, then restart the cluster services here";
	if (msg->id == QD_LOGMSG_MASTER_LOST && msg->a == msg->node)
		return "this node is no longer the master";
	if (msg->id == QD_LOGMSG_HEARTBEAT_OVERDUE && msg->b == QD_LAPSE_UNREADABLE)
		return "this node's own slot has been unreadable for %A ms, vote withdrawn. Check "
		       "the storage for corruption or stale reads";
	if (msg->id == QD_LOGMSG_NEW_INCARNATION && msg->b == QD_LAPSE_UNREADABLE)
		return "this node's own slot has been unreadable for %A ms, so other nodes may "
		       "have taken over; this node will rejoin when the slot is readable";
	if (msg->id == QD_LOGMSG_BID_RESCINDED && !msg->a)
		return "withdrawing the bid for master";
	if (msg->id == QD_LOGMSG_BID_HELD && msg->b)
		return "cannot become master until node %N gives up its vote or is fenced: that vote "
		       "may still count in another partition. If you have verified that the node "
		       "is powered off, run 'qdisk-tool fence-ack %N'";
	if (msg->id == QD_LOGMSG_BID_HELD && !msg->a)
		return "cannot become master until the slot of node %N is readable or that node "
		       "is fenced: its vote may still count in another partition. If you have "
		       "verified that the node is powered off, run 'qdisk-tool fence-ack %N'";
	return msg->id < QD_LOGMSG_COUNT ? messages[msg->id].text : NULL;
}

static const char *const reason_texts[QD_REASON_COUNT] = {
#define REASON(id, text) (text),
#include "qd_logmsg_list.h"
#undef REASON
};

const char *qd_vote_reason_text(enum qd_vote_reason reason)
{
	return reason < QD_REASON_COUNT ? reason_texts[reason] : "unknown";
}

const char *qd_vote_reason_code(enum qd_vote_reason reason)
{
	static const char *const codes[QD_REASON_COUNT] = {
		[QD_REASON_IN_QUORATE_SET] = "in-quorate-set",
		[QD_REASON_IO_IN_FLIGHT] = "io-pending",
		[QD_REASON_ELECTION] = "election",
		[QD_REASON_ANSWER_DELAYED] = "master-view-pending",
		[QD_REASON_NOT_CONNECTED] = "corosync-unavailable",
		[QD_REASON_STOPPING] = "stopping",
		[QD_REASON_STARTING] = "starting",
		[QD_REASON_OUTRANKED] = "score-insufficient",
		[QD_REASON_HEARTBEAT_OVERDUE] = "heartbeat-overdue",
		[QD_REASON_NO_MASTER] = "no-master",
		[QD_REASON_TWO_MASTERS] = "multiple-masters",
		[QD_REASON_NOT_IN_QUORATE_SET] = "not-in-quorate-set",
		[QD_REASON_OTHER_PARTITION] = "master-in-other-partition",
		[QD_REASON_MASTER_WINS] = "master-wins",
		[QD_REASON_BETTER_PARTITION] = "better-partition",
		[QD_REASON_FOREIGN] = "slot-overwritten",
		[QD_REASON_QUORUM_MISMATCH] = "quorum-mismatch",
		[QD_REASON_VOTE_DISABLED] = "device-timeout-too-long",
		[QD_REASON_OTHER_DISK] = "different-disk",
		[QD_REASON_SPLIT_DISK] = "split-disk",
		[QD_REASON_FRESH_DISK] = "fresh-disk",
		[QD_REASON_MAY_BE_QUORATE] = "peer-may-be-quorate",
		[QD_REASON_NODE_LIST_MISMATCH] = "nodelist-mismatch",
		[QD_REASON_OUTAGE] = "outage-mode",
		[QD_REASON_OUTAGE_BLOCKED] = "peer-may-be-in-outage-mode",
		[QD_REASON_TURN_OVER] = "fencing-overdue",
		[QD_REASON_UNCONTESTED] = "uncontested",
		[QD_REASON_STARTUP_WAIT] = "startup-wait",
		[QD_REASON_NETWORK_WAIT] = "network-wait",
		[QD_REASON_FENCE_FIRST] = "fencing-first",
		[QD_REASON_UNFENCEABLE] = "lost-node-cannot-be-fenced",
	};

	return reason < QD_REASON_COUNT ? codes[reason] : "unknown";
}

const char *qd_vote_text(enum qd_vote vote)
{
	static const char *const texts[] = {
		[QD_VOTE_NONE] = "none",	   [QD_VOTE_CAST] = "cast",
		[QD_VOTE_UNCHANGED] = "unchanged", [QD_VOTE_HELD] = "held",
		[QD_VOTE_WITHDRAWN] = "withdrawn",
	};

	return vote < sizeof(texts) / sizeof(texts[0]) ? texts[vote] : "unknown";
}

const char *qd_self_fence_text(enum qd_self_fence reason)
{
	static const char *const texts[] = {
		[QD_SELF_FENCE_SCORE] = "score insufficient and reboot=\"1\"",
		[QD_SELF_FENCE_EVICTED] = "evicted by the master",
		[QD_SELF_FENCE_HEARTBEAT] = "Failed to send a heartbeat in time",
		[QD_SELF_FENCE_QUORATE] = ("Failed to send a heartbeat in time, and corosync still "
					   "counts the quorum device"),
	};

	return reason < sizeof(texts) / sizeof(texts[0]) ? texts[reason] : "unknown";
}

const char *qd_fence_reason_text(enum qd_fence_reason reason)
{
	static const char *const texts[] = {
		[QD_FENCE_REASON_NONE] = "unknown",
		[QD_FENCE_REASON_REQUEST] = "its fencing was requested",
		[QD_FENCE_REASON_DEAD] = "it was declared dead",
		[QD_FENCE_REASON_UNDEAD] = "it kept running after its eviction",
		[QD_FENCE_REASON_ABSENT] =
			"it stayed absent, and might have been quorate without the disk",
		[QD_FENCE_REASON_UNREADABLE] =
			"it was absent, and its unreadable slot blocked the vote",
		[QD_FENCE_REASON_RACE] = "both it and the quorum disk were unreachable",
		[QD_FENCE_REASON_LOST] = "it left the membership, and might have kept its services",
		[QD_FENCE_REASON_OFF] = "it was off, and its slot blocked the vote",
	};

	return reason < sizeof(texts) / sizeof(texts[0]) ? texts[reason] : "unknown";
}

const char *qd_fence_status_text(enum qd_fence_status status)
{
	static const char *const texts[] = {
		[QD_FENCE_STATUS_ALLOWED] = "the node has not been fenced",
		[QD_FENCE_STATUS_DONE] = "the node has been fenced",
		[QD_FENCE_STATUS_FABRIC_FENCED] =
			"the node has been fenced, but may still be running",
		[QD_FENCE_STATUS_REBOOTED] = "the node has rebooted since fencing was requested",
		[QD_FENCE_STATUS_PERHAPS_REBOOTED] =
			"the node appears to have rebooted; waiting for its heartbeats",
		[QD_FENCE_STATUS_IN_PROGRESS] = "the node is being fenced",
		[QD_FENCE_STATUS_MASTER_FENCES] = "the master is fencing the node",
		[QD_FENCE_STATUS_NO_QUORUM] =
			"this node is not quorate, or has recently missed heartbeats",
		[QD_FENCE_STATUS_NO_SUCH_NODE] = "no such node in this cluster",
		[QD_FENCE_STATUS_SELF] =
			"a node cannot fence itself; run the command on another node",
		[QD_FENCE_STATUS_OFF] =
			"fencing by qdiskd is disabled; see the setting 'fence' in qdisk(5)",
		[QD_FENCE_STATUS_UNDEFINED] =
			"cluster.conf has no fence method for the node that qdiskd may use; define one, or configure another fence device in Pacemaker",
		[QD_FENCE_STATUS_TURN_OVER] =
			"this partition has not fenced in time, so another partition gets its turn",
	};

	return status < sizeof(texts) / sizeof(texts[0]) ? texts[status] : "unknown";
}

int qd_logmsg_level(const struct qd_logmsg *msg)
{
	return msg->id < QD_LOGMSG_COUNT ? messages[msg->id].level : LOG_ERR;
}

const char *qd_logmsg_event(const struct qd_logmsg *msg)
{
	return msg->id < QD_LOGMSG_COUNT ? messages[msg->id].event : NULL;
}

/* Return the node's name, or NULL if it is unknown. */
static const char *name_find(const struct qd_cs_config *names, uint32_t id)
{
	for (uint32_t i = 0; names && i < names->node_count; i++) {
		if (names->node[i].node_id == id && names->node[i].name[0])
			return names->node[i].name;
	}
	return NULL;
}

const char *qd_node_text(const struct qd_cs_config *names, uint32_t id,
			 char buffer[QD_NODE_ID_TEXT_LEN])
{
	const char *name = name_find(names, id);

	if (name)
		return name;
	(void)snprintf(buffer, QD_NODE_ID_TEXT_LEN, "%u", id);
	return buffer;
}

void qd_node_list_add(char *text, size_t size, const struct qd_cs_config *names, qd_mask nodes)
{
	for_each_node (id, nodes)
		qd_text_add(text, size, "%s%s", id == qd_lowest(nodes) ? "" : ", ",
			    QD_NODE_TEXT(names, id));
}

static size_t put_number(char *text, size_t size, uint64_t n)
{
	return (size_t)snprintf(text, size, "%llu", (unsigned long long)n);
}

static const char *criterion_text(uint64_t criterion)
{
	static const char *const texts[QD_CRITERIA] = {
		[QD_BY_QUORUM] = "can be quorate",
		[QD_BY_HEURISTICS] = "passes the heuristics",
		[QD_BY_FENCING] = "is more likely to succeed in fencing",
		[QD_BY_CARRIER] = "has carrier on a corosync link or reaches its gateway",
		[QD_BY_GATEWAY] = "has not lost its gateway",
		[QD_BY_VOTES] = "has more votes",
		[QD_BY_PACEMAKER] = "is active in Pacemaker",
		[QD_BY_PRIORITY] = "has the highest priority in Pacemaker",
		[QD_BY_SERVICES] = "runs the services",
		[QD_BY_PROMOTED] = "runs more promoted instances",
	};

	return criterion < QD_CRITERIA ? texts[criterion] : "ranks higher";
}

/* Expand the placeholder with the letter `which`. Return the untruncated length, like
 * snprintf(). */
static size_t put_placeholder(char *text, size_t size, char which, const struct qd_logmsg *msg,
			      const struct qd_cs_config *names)
{
	const char *name = name_find(names, msg->node);

	switch (which) {
	case 'N':
		return (size_t)snprintf(text, size, "%s", QD_NODE_TEXT(names, msg->node));
	case 'M':
		return (size_t)snprintf(text, size, "%s", QD_NODE_TEXT(names, (uint32_t)msg->a));
	case 'S':
		return name ? (size_t)snprintf(text, size, " (%s)", name) : 0;
	case 'I':
		return put_number(text, size, msg->node);
	case 'A':
		return put_number(text, size, msg->a);
	case 'B':
		return put_number(text, size, msg->b);
	case 'C':
		return (size_t)snprintf(text, size, "%s", criterion_text(msg->a));
	case 'D':
		return (size_t)snprintf(text, size, "%s", msg->c ? "write" : "read");
	case 'F':
		return (size_t)snprintf(text, size, "%s",
					qd_fence_reason_text((enum qd_fence_reason)msg->b));
	case 'L':
		return (size_t)snprintf(text, size, "%u/%u; required=%u", (unsigned)msg->a,
					(unsigned)(msg->b >> 32), (unsigned)msg->b);
	default:
		return 0;
	}
}

size_t qd_logmsg_format(const struct qd_logmsg *msg, const struct qd_cs_config *names, char *text,
			size_t size)
{
	const char *p = logmsg_template(msg);
	size_t used = 0;

	assert(size > 0);
	if (msg->id == QD_LOGMSG_VOTE)
		return (size_t)snprintf(text, size, "vote %s: %s",
					qd_vote_text((enum qd_vote)msg->a),
					qd_vote_reason_text((enum qd_vote_reason)msg->b));
	for (; p && *p && used + 1 < size; p++) {
		if (*p == '%' && p[1]) {
			used += put_placeholder(text + used, size - used, *++p, msg, names);
			if (used >= size)
				used = size - 1;
		} else {
			text[used++] = *p;
		}
	}
	text[used] = '\0';
	return used;
}
