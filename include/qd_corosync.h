/* What corosync shows, as qdiskd/corosync/ saw it last. All 0 while not connected, except
 * `ended`. */
#ifndef QD_COROSYNC_H
#define QD_COROSYNC_H

#include "qd_format.h"

struct qd_corosync {
	bool connected;		/* false: corosync is gone, and its votes with it */
	bool ended;		/* not connected, and the corosync that we had is dead */
	uint32_t lost;		/* how many corosyncs this daemon has lost so far */
	bool stalled;		/* a call has lasted longer than I: corosync may be gone, but
				 * it may also still count us */
	struct qd_ring ring;	/* of the newest membership, known from the start of sync */
	qd_mask members;	/* of that ring */
	uint32_t members_dropped; /* members with an id above 64, which the mask cannot hold */
	bool in_sync;		/* `quorate` and `view` still belong to an older ring */
	bool quorate;		/* what corosync's clients see */
	qd_mask view;		/* the member list that clients see with it */
	uint64_t view_seq;	/* sequence number of the ring of that list */
	/* From votequorum_getinfo. Read after a callback, after every accepted 0, and
	 * after an answer that differs from the one before. */
	uint32_t quorum, total_votes, expected_votes, device_votes;
	bool registered;
	/* Corosync has disabled the quorum device because its quorum section does not allow one.
	 * It rejects registration and votes until a reload or a restart fixes that. */
	bool device_disabled;
	uint64_t polled_seq;	/* the newest vote request that has an answer */
	bool polled_accepted;	/* false: refused, or lost with corosync; nothing changed there */
	bool polled_cast;	/* the vote that corosync got: 0 if a 1 came too late */
	struct qd_ring polled_ring;
	/* Does anything still say quorate: votequorum's QUORATE flag, or what clients
	 * see? Both are read after an accepted 0, and again after each callback. True
	 * after any other request. False is a proof even if a new ring is about to
	 * form. */
	bool polled_quorate;
	/* The message about a vote is not bound to its ring: qdiskd/corosync/echo.h. */
	bool stale_one;		/* a 1 of an older ring may still be counted in this one */
	bool stale_late;	/* such a 1 was carried out late, by a corosync that stood still */
	bool stale_past;	/* such a 1 may come from the daemon before this one */
	bool unheard;		/* a vote that was polled may still be on its way */
	bool unheard_one;	/* such a vote is a 1 */
	bool unheard_late;	/* such a 1 was carried out late, by a corosync that stood still */
	/* What the members tell the ring: qdiskd/rules/alive.c. */
	qd_mask lun_dead;	/* members of `ring` that have said that their LUN is dead */
	qd_mask daemons;	/* members or lost nodes whose qdiskd was heard and has not ended */
	qd_mask heard;		/* those of `daemons` that were heard since their node has come into the ring */
	qd_mask left;		/* nodes whose qdiskd has ended cleanly, with or without its leaving block */
	qd_mask lun_well;	/* members that say now that their LUN answers; they do while
				 * they miss a beat of somebody */
	qd_mask other_lun;	/* members or lost nodes whose last echo has another quorum disk */
	uint64_t carried_ms;	/* when a message of mine was sent that came back in `ring`; or 0 */
	uint64_t test_sent_ms;	/* when a test message was sent that has not returned yet; or 0 */
	uint64_t vouched_ms;	/* another node has vouched for me after this time; 0 none */
	qd_mask promised;	/* members that say that they are bound to me: qdiskd/rules/outage.c */
	uint64_t promised_ms;	/* each of them has said so after this time */
};

#endif
