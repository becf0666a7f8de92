/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Log messages of the protocol and the engine. A message is passed around as an ID with numeric
 * arguments, so that the protocol does no formatting. The daemon logs the messages, and the
 * simulator traces them. include/qd_logmsg_list.h lists the messages and their texts.
 */
#ifndef QD_LOGMSG_H
#define QD_LOGMSG_H

#include <stddef.h>
#include <stdint.h>

#include "qd_config.h"

/** The ID of a log message. */
enum qd_logmsg_id {
#define LOGMSG(id, level, event, text) QD_LOGMSG_##id,
#include "qd_logmsg_list.h"
#undef LOGMSG
	QD_LOGMSG_COUNT
};

/** Why this node's heartbeat is overdue, for the messages that report the consequences. */
enum qd_lapse_cause {
	QD_LAPSE_DISK,	     /* I/O fails or hangs */
	QD_LAPSE_UNREADABLE, /* its own slot is unreadable */
	QD_LAPSE_PAUSE,	     /* the daemon has not been running */
};

/** A log message with the arguments for the placeholders in its text. */
struct qd_logmsg {
	enum qd_logmsg_id id;
	uint32_t node;	  /* ID of the node that the message is about; 0 if none */
	uint64_t a, b, c; /* numbers whose meaning depends on `id` */
};

/** Return the message's syslog(3) priority, 0 to 7. An invalid ID has the priority LOG_ERR. */
int qd_logmsg_level(const struct qd_logmsg *msg);

/**
 * Get the name of the event that a message reports. See qdisk-status(5), "EVENTS".
 *
 * @return a static string such as "node-dead", or NULL if the message is not an event
 */
const char *qd_logmsg_event(const struct qd_logmsg *msg);

/** Size of a buffer for a node ID in decimal, including the NUL. */
#define QD_NODE_ID_TEXT_LEN 11

/**
 * Get the text that identifies a node in a message. qdisk-tool accepts it as an argument.
 *
 * @param names        corosync's configuration, or NULL if no names are known
 * @param[out] buffer  receives the ID if the node has no name, as after its removal
 * @return the node's name, which points into `names`, or else `buffer`
 */
const char *qd_node_text(const struct qd_cs_config *names, uint32_t id,
			 char buffer[QD_NODE_ID_TEXT_LEN]);

/** Call qd_node_text() with a buffer that lasts until the end of the enclosing block. */
#define QD_NODE_TEXT(names, id) qd_node_text(names, id, (char[QD_NODE_ID_TEXT_LEN]){ 0 })

/** Append qd_node_text() of each node to the string in `text`, separated by commas. */
void qd_node_list_add(char *text, size_t size, const struct qd_cs_config *names, qd_mask nodes);

/**
 * Format a message as one line without a newline. The line is truncated if necessary.
 *
 * @param names      the source of node names; see qd_node_text()
 * @param[out] text  buffer of `size` bytes; the result always ends with a NUL
 * @param size       must not be 0
 * @return the length of the line. If the line was truncated, the value is at least size - 1.
 */
size_t qd_logmsg_format(const struct qd_logmsg *msg, const struct qd_cs_config *names, char *text,
			size_t size);

#endif
