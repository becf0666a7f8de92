/* SPDX-License-Identifier: BSD-3-Clause */
/* The reports of the CIB watcher, which tells qdiskd whether a new survey of Pacemaker could find
 * anything. Each is one line: "V", a space, and one of the words below. */
#ifndef QD_PACEMAKER_CIB_WATCHER_H
#define QD_PACEMAKER_CIB_WATCHER_H

/** The name of the program. */
#define CIB_WATCHER "qdisk-cib-watcher"

/** The CIB, including its status section, has changed. This is also the first report. */
#define CIB_WATCHER_CHANGED "changed"

/** pacemakerd and the CIB manager have just answered. This is reported every CIB_WATCHER_PERIOD_S. */
#define CIB_WATCHER_ANSWERS "answers"

/** The period at which they are asked, in seconds. */
#define CIB_WATCHER_PERIOD_S 20u

#endif
