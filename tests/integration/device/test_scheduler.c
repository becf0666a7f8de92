/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares cib_recovery_judge() with Pacemaker's scheduler, on random CIBs. Needs crm_simulate.
 *
 * Each cluster starts its services, perhaps recovers from a failure of one, and then loses a node.
 * The scheduler plans twice: for a node that it has yet to fence, and for one that it finds fenced.
 * If the CIB is judged plain, the first plan must fence the node before it starts any service, and
 * both plans must have the same actions for the resources.
 *
 * Environment: SCHEDULER_SEED   that of the first CIB (default 1); the others have the next numbers
 *              SCHEDULER_COUNT  the number of CIBs (default 64)
 *              SCHEDULER_KEEP   a directory to work in. The files of the last CIB stay there:
 *                               "steady" and "fenced" are the inputs, "own" and "other" the plans.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../unit/test.h"
#include "io/pacemaker/cib.h"
#include "io/pacemaker/xml.h"
#include "random_cib.h"

enum { DEFAULT_COUNT = 64, ACTIONS_MAX = 4096, ACTION_SIZE = 64 };

enum outcome { SAME, SPARES, OTHER_ACTIONS, STARTS_EARLY, OUTCOMES };

static const char *const outcome_text[OUTCOMES] = {
	[SAME] = "makes no difference",
	[SPARES] = "spares the node",
	[OTHER_ACTIONS] = "plans other actions",
	[STARTS_EARLY] = "starts a service before the fencing",
};

static unsigned tally[CIB_RECOVERY_LAST + 1][OUTCOMES];

/* ---- Files and crm_simulate ---- */

/* Run crm_simulate with these arguments, and return 0, an errno, or -1 if it has failed. */
#define SIMULATE(...) simulate((const char *[]){ "crm_simulate", "-Q", __VA_ARGS__, NULL })

static int simulate(const char **argv)
{
	posix_spawn_file_actions_t actions;
	int rc, status;
	pid_t pid;

	is(posix_spawn_file_actions_init(&actions), 0);
	is(posix_spawn_file_actions_addopen(&actions, 1, "log", O_WRONLY | O_CREAT | O_TRUNC, 0600),
	   0);
	is(posix_spawn_file_actions_adddup2(&actions, 1, 2), 0);
	rc = posix_spawnp(&pid, argv[0], &actions, NULL, (char **)argv, environ);
	is(posix_spawn_file_actions_destroy(&actions), 0);
	if (rc != 0)
		return rc;
	is(waitpid(pid, &status, 0), pid);
	return status == 0 ? 0 : -1;
}

static xmlNode *root_of(xmlDoc *doc)
{
	assert_non_null(doc);
	return xmlDocGetRootElement(doc);
}

static xmlNode *load(const char *file)
{
	return root_of(xmlReadFile(file, NULL, XML_PARSE_NONET));
}

/* Write the document to a file, and release it. */
static void store(xmlNode *root, const char *file)
{
	assert_true(xmlSaveFile(file, root->doc) > 0);
	xmlFreeDoc(root->doc);
}

static xmlNode *generate(uint32_t seed, bool earlier)
{
	char *text = random_cib(seed, earlier);
	xmlNode *root = root_of(xml_parse(text, strlen(text), NULL));

	free(text);
	return root;
}

static void set(xmlNode *e, const char *attribute, const char *value)
{
	assert_non_null(xmlSetProp(e, (const xmlChar *)attribute, (const xmlChar *)value));
}

static xmlNode *child_add(xmlNode *parent, const char *name, const char *id)
{
	xmlNode *child = xmlNewChild(parent, NULL, (const xmlChar *)name, NULL);

	set(child, "id", id);
	return child;
}

static xmlNode *state_of(const xmlNode *cib, const char *node)
{
	for_each_element (state, xml_child(cib, "status"), "node_state") {
		if (xml_is(state, "uname", node))
			return state;
	}
	return NULL;
}

/* ---- Plans ---- */

static const xmlNode *action_of(const xmlNode *synapse)
{
	return xml_child(xml_child(synapse, "action_set"), NULL);
}

static bool is_fencing(const xmlNode *action, const char *node, bool on)
{
	return xml_is_named(action, "crm_event") && xml_is(action, "operation", "stonith") &&
	       (!node || xml_is(action, "on_node", node)) &&
	       xml_is(xml_child(action, "attributes"), "CRM_meta_stonith_action", "on") == on;
}

static bool is_service_start(const xmlNode *action)
{
	return xml_is_named(action, "rsc_op") && xml_is(action, "operation", "start") &&
	       !xml_is(xml_child(action, "primitive"), "class", "stonith");
}

static size_t number_of(const xmlNode *action)
{
	const size_t number = strtoul(xml_text(action, "id"), NULL, 10);

	is_between(number, 0, ACTIONS_MAX - 1);
	return number;
}

/* Mark the actions that wait for a marked one. Return true if there were any more. */
static bool waiting_spread(const xmlNode *plan, bool waits[ACTIONS_MAX])
{
	bool more = false;

	for_each_element (synapse, plan, "synapse") {
		bool *own = &waits[number_of(action_of(synapse))];

		for_each_below (trigger, synapse, "trigger") {
			if (!*own && waits[number_of(xml_child(trigger, NULL))])
				more = *own = true;
		}
	}
	return more;
}

static enum outcome fencing_check(const xmlNode *plan, const char *lost)
{
	bool waits[ACTIONS_MAX] = { false }, fences = false;

	for_each_element (synapse, plan, "synapse") {
		if (is_fencing(action_of(synapse), lost, /* on */ false))
			fences = waits[number_of(action_of(synapse))] = true;
	}
	if (!fences)
		return SPARES;
	while (waiting_spread(plan, waits))
		continue;
	for_each_element (synapse, plan, "synapse") {
		if (is_service_start(action_of(synapse)) && !waits[number_of(action_of(synapse))])
			return STARTS_EARLY;
	}
	return SAME;
}

struct actions {
	size_t count;
	char text[ACTIONS_MAX][ACTION_SIZE];
};

static int text_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* List the actions of the resources, except for monitors, and without the numbers of instances. */
static void actions_list(const xmlNode *plan, struct actions *ret)
{
	memset(ret, 0, sizeof(*ret));
	for_each_element (synapse, plan, "synapse") {
		const xmlNode *action = action_of(synapse);
		const char *id = xml_text(xml_child(action, "primitive"), "id");

		if (!xml_is_named(action, "rsc_op") || xml_is(action, "operation", "monitor") ||
		    xml_is(action, "operation", "cancel"))
			continue;
		is_between(ret->count, 0, ACTIONS_MAX - 1);
		(void)snprintf(ret->text[ret->count++], ACTION_SIZE, "%s %.*s on %s",
			       xml_text(action, "operation"), (int)strcspn(id, ":"), id,
			       xml_text(action, "on_node"));
	}
	qsort(ret->text, ret->count, ACTION_SIZE, text_compare);
}

static void actions_print(const char *title, const struct actions *actions)
{
	print_message("# %s:", title);
	for (size_t i = 0; i < actions->count; i++)
		print_message(" %s;", actions->text[i]);
	print_message("\n");
}

/* ---- One cluster ---- */

static void attribute_add(xmlNode *pairs, const char *name, const char *value)
{
	xmlNode *pair = child_add(pairs, "nvpair", name);

	set(pair, "name", name);
	set(pair, "value", value);
}

/* crm_simulate does not record an unfencing. Each plan would repeat it, and restart everything. */
static void unfencings_record(const xmlNode *plan, const xmlNode *cib)
{
	for_each_element (synapse, plan, "synapse") {
		const xmlNode *action = action_of(synapse);
		const xmlNode *state = state_of(cib, xml_text(action, "on_node"));
		xmlNode *pairs = xml_below(state, state, "instance_attributes");

		if (!pairs || !is_fencing(action, NULL, /* on */ true))
			continue;
		attribute_add(pairs, "#node-unfenced", "1");
		attribute_add(pairs, "#digests-all",
			      xml_text(xml_child(action, "attributes"), "CRM_meta_digests_all"));
	}
}

/* Carry out the next transition of the file "steady", after a failure that may be NULL. Return
 * false if that is impossible: for some constraints, the scheduler plans actions in a loop. */
static bool transition_run(const char *failure)
{
	xmlNode *plan, *cib;

	if (SIMULATE("-x", "steady", "-S", "-O", "steady", "-G", "own", failure) != 0)
		return false;
	plan = load("own");
	cib = load("steady");
	unfencings_record(plan, cib);
	xmlFreeDoc(plan->doc);
	store(cib, "steady");
	return true;
}

/* Let the monitor of the first service that has been started fail. Return as transition_run(). */
static bool failure_inject(void)
{
	xmlNode *plan = load("own");
	char option[128] = "";

	for_each_element (synapse, plan, "synapse") {
		const xmlNode *action = action_of(synapse);

		if (!option[0] && is_service_start(action))
			(void)snprintf(option, sizeof(option), "--op-inject=%s_monitor_10000@%s=1",
				       xml_text(xml_child(action, "primitive"), "id"),
				       xml_text(action, "on_node"));
	}
	xmlFreeDoc(plan->doc);
	return !option[0] || transition_run(option);
}

/* Write the running cluster to the file "steady". Return as transition_run(). */
static bool cluster_start(uint32_t seed, bool has_failure)
{
	xmlNode *cib, *running, *status;

	store(generate(seed, /* earlier */ true), "steady");
	if (!transition_run(NULL) || (has_failure && !failure_inject()))
		return false;
	cib = generate(seed, /* earlier */ false);
	running = load("steady");
	status = xmlDocCopyNode(xml_child(running, "status"), cib->doc, 1);
	xmlFreeNode(xmlReplaceNode(xml_child(cib, "status"), status));
	xmlFreeDoc(running->doc);
	store(cib, "steady");
	return true;
}

/* Write the file "fenced", with what the controller records when another program has fenced a node.
 * Return false if the node is not a member, because the failure of a service has had it fenced. */
static bool fencing_record(const char *lost)
{
	xmlNode *cib = load("steady"), *state = state_of(cib, lost);
	const bool is_member = xml_is(state, "join", "member");

	set(state, "in_ccm", "false");
	set(state, "crmd", "offline");
	set(state, "join", "down");
	set(state, "expected", "down");
	xmlNodeSetContent(state, NULL);
	store(cib, "fenced");
	return is_member;
}

static enum outcome plans_compare(const char *lost, bool tell)
{
	static struct actions own_actions, other_actions; /* large */
	xmlNode *own = load("own"), *other = load("other");
	enum outcome outcome = fencing_check(own, lost);

	actions_list(own, &own_actions);
	actions_list(other, &other_actions);
	xmlFreeDoc(own->doc);
	xmlFreeDoc(other->doc);
	if (outcome != SPARES && memcmp(&own_actions, &other_actions, sizeof(own_actions)) != 0)
		outcome = OTHER_ACTIONS;
	if (tell && outcome != SAME) {
		actions_print("if the scheduler fences", &own_actions);
		actions_print("if it finds the node fenced", &other_actions);
	}
	return outcome;
}

static enum cib_recovery judge(const char *file)
{
	static struct cib cib; /* large */
	enum cib_recovery recovery;
	char error[256];

	is(cib_read(file, &cib, error, sizeof(error)), 0);
	recovery = cib_recovery_judge(&cib);
	cib_done(&cib);
	return recovery;
}

/* Return false if there is no result. A few configurations crash the scheduler. */
static bool cluster_try(uint32_t seed)
{
	const char *lost = seed / 4 % 2 ? "n1" : "n2";
	const bool has_failure = seed % 4 == 0;
	enum cib_recovery recovery;
	enum outcome outcome;

	if (!cluster_start(seed, has_failure) || !fencing_record(lost) ||
	    SIMULATE("-x", "steady", "--node-fail", lost, "-G", "own") != 0 ||
	    SIMULATE("-x", "fenced", "-G", "other") != 0)
		return false;
	recovery = judge("steady");
	outcome = plans_compare(lost, /* tell */ recovery == CIB_RECOVERY_PLAIN);
	tally[recovery][outcome]++;
	if (recovery == CIB_RECOVERY_PLAIN && outcome != SAME)
		print_message(
			"# SCHEDULER_SEED=%u SCHEDULER_COUNT=1: after the loss of %s, the scheduler %s\n",
			seed, lost, outcome_text[outcome]);
	return true;
}

/* ---- The test ---- */

static uint32_t number_from(const char *variable, uint32_t otherwise)
{
	const char *text = getenv(variable);

	return text && text[0] ? (uint32_t)strtoul(text, NULL, 10) : otherwise;
}

static unsigned differences(unsigned recovery)
{
	return tally[recovery][SPARES] + tally[recovery][OTHER_ACTIONS] +
	       tally[recovery][STARTS_EARLY];
}

/* After a crash, crm_simulate leaves files of its own. */
static void files_remove(void)
{
	char pattern[sizeof(work_dir) + 2];
	glob_t found;

	(void)snprintf(pattern, sizeof(pattern), "%s/*", work_dir);
	if (glob(pattern, 0, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		is(unlink(found.gl_pathv[i]), 0);
	globfree(&found);
}

static void setup(void)
{
	const char *keep = getenv("SCHEDULER_KEEP");

	is(chdir(keep ? keep : work_dir), 0);
	is(setenv("CIB_shadow_dir", ".", 1), 0);
	is(setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 }), 0);
	test_after(files_remove);
}

TEST(scheduler_recovers_a_plain_cluster_alike_whoever_fences, setup)
{
	const uint32_t seed = number_from("SCHEDULER_SEED", 1);
	const uint32_t count = number_from("SCHEDULER_COUNT", DEFAULT_COUNT);
	unsigned results = 0, spared = 0, changed = 0;

	if (SIMULATE("--version") == ENOENT)
		SKIP("Pacemaker is not installed");
	print_message("# SCHEDULER_SEED=%u SCHEDULER_COUNT=%u\n", seed, count);
	for (uint32_t i = 0; i < count; i++)
		results += cluster_try(seed + i);
	print_message("#  same spared other early\n");
	for (unsigned r = CIB_RECOVERY_PLAIN; r <= CIB_RECOVERY_LAST; r++) {
		print_message("# %5u %6u %5u %5u  %s\n", tally[r][SAME], tally[r][SPARES],
			      tally[r][OTHER_ACTIONS], tally[r][STARTS_EARLY],
			      cib_recovery_text((enum cib_recovery)r));
		spared += tally[r][SPARES];
		changed += tally[r][OTHER_ACTIONS];
	}
	print_message("# %u without a result\n", count - results);
	is(differences(CIB_RECOVERY_PLAIN), 0);

	/* The comparison must have had a chance to fail. */
	if (count >= DEFAULT_COUNT) {
		is_between(tally[CIB_RECOVERY_PLAIN][SAME], count / 3, count);
		is_between(results, count - count / 10, count);
		is_between(spared, 1, count);
		is_between(changed, 1, count);
	}
}
