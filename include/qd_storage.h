/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a node without the quorum disk reports about the block devices of its services. The report
 * travels over CPG with the node's settings, in a place that qdisk 1.0.0 ignores. See
 * qdiskd/core/protocol/storage.c.
 */
#ifndef QD_STORAGE_H
#define QD_STORAGE_H

/** The state of those devices, from best to worst. The values are sent and must not change. */
enum qd_storage {
	QD_STORAGE_NOT_LOST, /* all have answered, or nothing is known about them */
	QD_STORAGE_HANGS,    /* a read has not completed, as during a path failover */
	QD_STORAGE_FAILS,    /* a read has failed, so no path failover is under way */
};

#endif
