/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Edit the parameters of many fence devices in a copy of the CIB at once. Pacemaker's tools would
 * parse, validate and write the whole CIB for each value.
 */
#ifndef QD_PACEMAKER_CIB_EDIT_H
#define QD_PACEMAKER_CIB_EDIT_H

#include "cib.h"

/** One change of a fence device. */
struct cib_edit {
	const char *device; /* its resource ID */
	bool meta;	    /* change a meta attribute instead of a parameter */
	const char *name;
	const char *value; /* "" deletes the setting */
};

/** A series of edits. */
struct cib_editor;

/** Begin to edit the document of `cib`, whose hints are not updated. NULL if there is no memory. */
struct cib_editor *cib_editor_new(struct cib *cib);

/** Release the editor, but not its CIB. NULL is accepted. */
void cib_editor_free(struct cib_editor *editor);

/**
 * Apply an edit. A new setting goes into the device's first set of that kind that has no rule, so
 * that the device stays editable; see struct cib_delay.
 *
 * @return 0, -ENOENT if there is no such fence device, or -ENOMEM
 */
int cib_editor_apply(struct cib_editor *editor, struct cib_edit edit);

/** Replace the contents of a file by the edited document. Return 0, or -EIO. */
int cib_editor_write(const struct cib_editor *editor, const char *path);

#endif
