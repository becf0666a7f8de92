/* SPDX-License-Identifier: BSD-3-Clause */
/* The limits of the CIB's reader. This header needs no library, so the daemon can name them too. */
#ifndef QD_PACEMAKER_CIB_LIMIT_H
#define QD_PACEMAKER_CIB_LIMIT_H

/** The size of the configuration, as Pacemaker stores it. That excludes the status section. */
#define CIB_BYTES_MAX (64u << 20)

/** The number of fence devices, including the disabled ones, and of fencing levels. */
#define CIB_DEVICES_MAX 4096u
#define CIB_LEVELS_MAX	4096u

/** The limit that a CIB exceeds. */
enum cib_limit { CIB_LIMIT_NONE, CIB_LIMIT_BYTES, CIB_LIMIT_DEVICES, CIB_LIMIT_LEVELS };

/** What to do about it. */
#define CIB_LIMIT_REMEDY "reduce Pacemaker's configuration; see qdisk-tool(8), \"LIMITS\""

/** Return a static sentence that names the limit, without a full stop; "" for CIB_LIMIT_NONE. */
static inline const char *cib_limit_text(enum cib_limit limit)
{
	switch (limit) {
	case CIB_LIMIT_NONE:
		break;
	case CIB_LIMIT_BYTES:
		return "the CIB exceeds the limit of 64 MiB";
	case CIB_LIMIT_DEVICES:
		return "the CIB exceeds the limit of 4096 fence devices";
	case CIB_LIMIT_LEVELS:
		return "the CIB exceeds the limit of 4096 fencing levels";
	}
	return "";
}

#endif
