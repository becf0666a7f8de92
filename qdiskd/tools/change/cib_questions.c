/* SPDX-License-Identifier: BSD-3-Clause */
/* The commands of qdisk-setup-helper through which qdisk-cib asks the CIB's reader; see helper.h. */
#include <inttypes.h>
#include <string.h>

#include "helper.h"
#include "io/fence/session.h"
#include "io/pacemaker/cib_change.h"
#include "io/pacemaker/cib_edit.h"

#define ERROR_LEN 256u

/* Exit if the text could end a line, a field, or a string in a script's XPath expression. */
static void text_check(const char *text)
{
	const char *at = text;

	while (qd_printable_length(at) > 0 && !strchr("|'", *at))
		at += qd_printable_length(at);
	if (*at)
		helper_fail("in the CIB, a name or a fence delay has a control character, a quote "
			    "or a '|' after \"%.*s\"; remove that character",
			    (int)(at - text), text);
}

static void delay_check(const struct cib_delay *d)
{
	text_check(d->value);
	text_check(d->saved);
}

/* Exit unless the scripts can read the lists line by line, and use the IDs in XPath expressions.
 * Pacemaker checks the IDs too, but only if the CIB names a schema. */
static void values_check(const struct cib *cib)
{
	if (!cib_has_valid_ids(cib))
		helper_fail("a resource in the CIB has an invalid ID; rename that resource");
	cib_delays_visit(cib, delay_check);
	cib_saved_settings_visit(cib, text_check);
}

/* Return the CIB in static memory, or exit. */
static struct cib *cib_load(const char *path)
{
	static struct cib cib; /* large */
	char error[ERROR_LEN];

	cib_done(&cib);
	if (cib_read(path, &cib, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	values_check(&cib);
	return &cib;
}

int helper_cib_limits(char **args)
{
	static struct cib cib; /* large */
	char error[ERROR_LEN];

	if (cib_read(args[0], &cib, error, sizeof(error)) != 0 && cib.exceeds != CIB_LIMIT_NONE)
		helper_fail("%s", error);
	return 0;
}

/* ---- Facts ---- */

static void output_print(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	if (kind == FENCE_MSG_OUTPUT)
		(void)fprintf(stderr, "%s\n", text);
}

/* Return the session in which agents are run. It lasts until the program exits. */
static struct fence_session *session_get(void)
{
	static struct fence_session *session;
	const struct fence_task task = fence_task_of(NULL, /* node_id */ 0, /* self_id */ 0, "");

	if (!session)
		session = fence_session_new(&task, NULL, output_print, NULL);
	if (!session)
		helper_fail("fence agents cannot be run: %m");
	return session;
}

int helper_power_fencing(char **args)
{
	const struct cib *cib = cib_load(args[0]);
	qd_mask nodes = 0;

	for (char **id = args + 1; *id; id++) {
		const unsigned long number = strtoul(*id, NULL, 10);

		if (number < 1 || number > QD_NODE_MAX)
			helper_fail("%s is not a node ID from 1 to %d", *id, QD_NODE_MAX);
		nodes |= qd_bit((uint32_t)number);
	}
	if (!fence_pacemaker_powers_off(session_get(), cib, nodes))
		helper_fail("Pacemaker's fencing may leave a node running");
	return 0;
}

static bool fact_holds(const struct cib *cib, const char *fact)
{
	if (strcmp(fact, "configuration") == 0)
		return cib->has_configuration;
	if (strcmp(fact, "fencing-disabled") == 0)
		return cib->fencing_disabled;
	if (strcmp(fact, "startup-fencing") == 0)
		return !cib->no_startup_fencing;
	if (strcmp(fact, "policy-freeze") == 0)
		return cib->policy == CIB_POLICY_FREEZE;
	if (strcmp(fact, "policy-ignore") == 0)
		return cib->policy == CIB_POLICY_IGNORE;
	if (strcmp(fact, "racing-device") == 0)
		return cib_can_race(cib);
	if (strcmp(fact, "race-delay") != 0)
		helper_fail("there is no fact '%s'", fact);
	return cib_race_has_delay(cib);
}

int helper_cib_has(char **args)
{
	return fact_holds(cib_load(args[0]), args[1]) ? 0 : 1;
}

/* ---- Lists ---- */

/* `text` may be NULL. */
static void line_print(const char *text)
{
	if (text)
		puts(text);
}

static void removal_print(const struct cib_delay *d)
{
	if (d->editable && cib_duration_ms(d->value) > 0)
		printf("%s|%s|%s\n", d->device, d->name, d->value);
}

static void restoration_print(const struct cib_delay *d)
{
	if (d->editable && d->saved[0])
		printf("%s|%s|%s\n", d->device, d->name, d->value[0] ? d->value : d->saved);
}

static void unrestored_print(const struct cib_delay *d)
{
	if (!d->editable && d->saved[0] && !d->value[0])
		printf("%s|%s|%s\n", d->device, d->name, d->saved);
}

static void protected_delays_print(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib->device[i].delayed && cib->device[i].edit_restarts)
			puts(cib->device[i].id);
	}
}

static void cycling_devices_print(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib->device[i].cycles)
			puts(cib->device[i].id);
	}
}

static void saved_durations_print(const struct cib_delay *d)
{
	const char *rest = d->saved;
	char duration[CIB_DURATION_LEN];

	while (cib_delay_next(&rest, duration))
		puts(duration);
}

static void saved_retries_print(const char *id, bool restores)
{
	printf("%s|%s\n", id, restores ? "remove" : "keep");
}

int helper_cib_list(char **args)
{
	const struct cib *cib = cib_load(args[0]);
	const char *list = args[1], *node = args[2];

	if (strcmp(list, "undelayed-devices") == 0)
		return cib_undelayed_devices_visit(cib, line_print) ? 0 : 1;
	if (strcmp(list, "delays-to-remove") == 0)
		cib_delays_visit(cib, removal_print);
	else if (strcmp(list, "delays-to-restore") == 0)
		cib_delays_visit(cib, restoration_print);
	else if (strcmp(list, "unrestored-delays") == 0)
		cib_delays_visit(cib, unrestored_print);
	else if (strcmp(list, "protected-delays") == 0)
		protected_delays_print(cib);
	else if (strcmp(list, "protected-devices") == 0)
		cib_protected_devices_visit(cib, line_print);
	else if (strcmp(list, "cycling-devices") == 0)
		cycling_devices_print(cib);
	else if (strcmp(list, "saved-durations") == 0)
		cib_delays_visit(cib, saved_durations_print);
	else if (strcmp(list, "retrying-devices") == 0)
		cib_retrying_devices_visit(cib, line_print);
	else if (strcmp(list, "saved-retries") == 0)
		cib_saved_retries_visit(cib, saved_retries_print);
	else if (strcmp(list, "replaceable-policy") == 0)
		line_print(cib_replaceable_policy(cib));
	else if (strcmp(list, "qdisk-devices") == 0)
		cib_qdisk_devices_visit(cib, line_print);
	else if (strcmp(list, "saved-settings") == 0)
		cib_saved_settings_visit(cib, line_print);
	else if (strcmp(list, "node-devices") == 0 && node)
		cib_node_devices_visit(cib, node, line_print);
	else
		helper_fail("there is no list '%s'", list);
	return 0;
}

int helper_seconds(char **args)
{
	uint64_t ms;

	if (!cib_duration_parse(args[0], &ms))
		return 1;
	printf("%" PRIu64 "\n", (ms + 999) / 1000);
	return 0;
}

/* ---- Edits ---- */

static void edit_apply(struct cib_editor *editor, char *line)
{
	const char *device = strsep(&line, "|"), *kind = strsep(&line, "|");
	const char *name = strsep(&line, "|"), *value = strsep(&line, "\n");
	int rc;

	if (!value)
		helper_fail("the edit of %s is incomplete", device);
	rc = cib_editor_apply(editor, (struct cib_edit){ .device = device,
							 .meta = strcmp(kind, "meta") == 0,
							 .name = name,
							 .value = value });
	if (rc != 0)
		helper_fail("the fence device %s cannot be edited: %s", device, strerror(-rc));
}

int helper_cib_edit(char **args)
{
	struct cib_editor *editor = cib_editor_new(cib_load(args[0]));
	char *line = NULL;
	size_t size = 0;

	if (!editor)
		helper_fail("out of memory");
	while (getline(&line, &size, stdin) > 0)
		edit_apply(editor, line);
	if (cib_editor_write(editor, args[0]) != 0)
		helper_fail("%s cannot be written", args[0]);
	free(line);
	cib_editor_free(editor);
	return 0;
}
