/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The part of the CIB's reader that decides what add-disk, remove-disk and remove-node must edit.
 * qdisk-cib asks through qdisk-setup-helper, and applies the edits.
 *
 * The strings that these functions provide belong to the CIB.
 */
#ifndef QD_PACEMAKER_CIB_CHANGE_H
#define QD_PACEMAKER_CIB_CHANGE_H

#include "cib.h"

/** The size of a buffer for one duration, including the NUL. */
#define CIB_DURATION_LEN 128u

/** A setting that can hold a fence delay. */
struct cib_delay {
	const char *device; /* the ID of its fence device; "" for a cluster property */
	const char *name;
	const char *value; /* "" if it is not set */
	const char *saved; /* the value that add-disk has removed; "" if there is none */
	/* False if the device's parameters use rules, references or several sets, or if an edit may
	 * restart services. */
	bool editable;
};

/** Visit each such setting of the cluster, and of each fence device that has no template. */
void cib_delays_visit(const struct cib *cib, void (*visit)(const struct cib_delay *delay));

/** Copy the first duration of a delay such as "5s" or "n1:0;n2:5", and advance. False at the end. */
bool cib_delay_next(const char **delay, char ret_duration[CIB_DURATION_LEN]);

/**
 * Return the no-quorum-policy if add-disk may replace it with freeze, or "default" if none is set.
 * Return NULL if it has a rule, is neither stop nor ignore, or has been set again since add-disk.
 */
const char *cib_replaceable_policy(const struct cib *cib);

/**
 * Visit each device for which add-disk sets pcmk_status_retries=1: it can prove that a machine is off,
 * is editable, lists its nodes, and has neither that parameter nor a record that add-disk has set it.
 */
void cib_retrying_devices_visit(const struct cib *cib, void (*visit)(const char *id));

/** Visit each device for which add-disk has set it. `restores` is false if the value must stay. */
void cib_saved_retries_visit(const struct cib *cib, void (*visit)(const char *id, bool restores));

/** Return true if an enabled device can fence a node that has quorum, without qdiskd. */
bool cib_can_race(const struct cib *cib);

/** Return true if a delay lets one node of a pair use such a device before the other node does. */
bool cib_race_has_delay(const struct cib *cib);

/** Visit each such device that is editable and has no random delay. False if none is editable. */
bool cib_undelayed_devices_visit(const struct cib *cib, void (*visit)(const char *id));

/** Visit each such device that is not editable because an edit may restart services. */
void cib_protected_devices_visit(const struct cib *cib, void (*visit)(const char *id));

/** Visit each fence device and each template that needs qdiskd, even if it is disabled. */
void cib_qdisk_devices_visit(const struct cib *cib, void (*visit)(const char *id));

/** Visit each setting that add-disk has saved, except pcmk_status_retries, which may stay. */
void cib_saved_settings_visit(const struct cib *cib, void (*visit)(const char *name));

/** Visit each fence device that certainly serves only this node, and is in no group or clone. */
void cib_node_devices_visit(const struct cib *cib, const char *node, void (*visit)(const char *id));

/** Return true if the ID of every primitive is a name in XML. Without a schema, it may be any text. */
bool cib_has_valid_ids(const struct cib *cib);

#endif
