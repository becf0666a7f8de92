/* What a node tells the other members of its corosync ring. When: qdisk-rules(7), "Death".
 * The bytes: qdiskd/corosync/ring_words.c. */
#ifndef QD_WORDS_H
#define QD_WORDS_H

#include "qd_format.h"

struct qd_words {
	bool lun_dead;	/* mine */
	bool ask;	/* nothing; only tests if the ring works */
	bool promise;	/* I am bound to those that I vouch for: qdiskd/rules/outage.c */
	qd_mask vouch;	/* nodes that live without their LUN, and that no node has fenced */
};

#endif
