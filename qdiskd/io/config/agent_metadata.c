/* SPDX-License-Identifier: BSD-3-Clause */
/* Comparison of a fence agent's metadata with its configured parameters; see agent_metadata.h. */
#include "agent_metadata.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <libxml/parser.h>

/* ---- The agent's metadata ---- */

static bool is_element(const xmlNode *e, const char *name)
{
	return e->type == XML_ELEMENT_NODE && xmlStrEqual(e->name, (const xmlChar *)name);
}

/* Return the first element with this name among `e` and its later siblings, or NULL. */
static const xmlNode *element_from(const xmlNode *e, const char *name)
{
	while (e && !is_element(e, name))
		e = e->next;
	return e;
}

/* Return the first child with this name, or NULL. `parent` may be NULL. */
static const xmlNode *child(const xmlNode *parent, const char *name)
{
	return parent ? element_from(parent->children, name) : NULL;
}

/* Copy an attribute's value, truncated to the size of a name. Returns false if it is absent. */
static bool copy(const xmlNode *e, const char *name, char ret_value[CLUSTERCONF_WORD_LEN])
{
	xmlChar *value = e ? xmlGetNoNsProp(e, (const xmlChar *)name) : NULL;
	const bool present = value != NULL;

	(void)snprintf(ret_value, CLUSTERCONF_WORD_LEN, "%s", present ? (const char *)value : "");
	xmlFree(value);
	return present;
}

static bool is_true(const xmlNode *e, const char *name)
{
	char value[CLUSTERCONF_WORD_LEN];

	return copy(e, name, value) && (strcmp(value, "1") == 0 || strcmp(value, "true") == 0);
}

static void read_actions(const xmlNode *actions, struct clusterconf_agent *ret)
{
	for (const xmlNode *e = child(actions, "action"); e; e = element_from(e->next, "action")) {
		char name[CLUSTERCONF_WORD_LEN];

		(void)copy(e, "name", name);
		qd_text_add(ret->actions, sizeof(ret->actions), "%s ", name);
		ret->has_on |= strcmp(name, "on") == 0;
		ret->has_reboot |= strcmp(name, "reboot") == 0;
		ret->has_status |= strcmp(name, "status") == 0;
		ret->on_target |= is_true(e, "on_target");
		ret->fabric_fencing |= is_true(e, "automatic");
	}
}

static int read_parameters(const xmlNode *parameters, struct clusterconf_agent *ret)
{
	for (const xmlNode *e = child(parameters, "parameter"); e;
	     e = element_from(e->next, "parameter")) {
		struct clusterconf_parameter *p = &ret->parameter[ret->count];

		if (ret->count == CLUSTERCONF_PARAMETERS_MAX)
			return -E2BIG;
		if (!copy(e, "name", p->name))
			continue;
		p->required = is_true(e, "required");
		p->deprecated = is_true(e, "deprecated");
		(void)copy(e, "obsoletes", p->obsoletes);
		(void)copy(child(e, "getopt"), "mixed", p->option);
		p->has_default = copy(child(e, "content"), "default", p->value);
		ret->count++;
	}
	return 0;
}

static bool declares_entities(const xmlDoc *doc)
{
	return doc->intSubset && (doc->intSubset->entities || doc->intSubset->pentities);
}

int clusterconf_agent(const char *xml, size_t size, struct clusterconf_agent *ret_agent)
{
	/* Without XML_PARSE_NOENT and XML_PARSE_DTDLOAD, libxml2 opens no other file. */
	const int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
	xmlDoc *doc = size <= INT_MAX ? xmlReadMemory(xml, (int)size, NULL, NULL, options) : NULL;
	const xmlNode *root = doc && !declares_entities(doc) ? xmlDocGetRootElement(doc) : NULL;
	int rc = -EBADMSG;

	memset(ret_agent, 0, sizeof(*ret_agent));
	if (root && is_element(root, "resource-agent")) {
		read_actions(child(root, "actions"), ret_agent);
		rc = read_parameters(child(root, "parameters"), ret_agent);
	}
	xmlFreeDoc(doc);
	return rc;
}

/* ---- The configured parameters ---- */

/* The length of the key in a line key=value. */
static size_t key_size(const char *line)
{
	return strcspn(line, "=\n");
}

static bool is_key(const char *line, const char *name)
{
	size_t size = strlen(name);

	return key_size(line) == size && memcmp(line, name, size) == 0;
}

static bool given(const char *args, const char *name)
{
	for (const char *line = args; *name && *line; line = agent_args_next(line)) {
		if (is_key(line, name))
			return true;
	}
	return false;
}

/* Return true for keys that CMAN's fenced supplied itself or that meant the same to all agents. */
static bool is_cman_key(const char *line)
{
	return qd_text_is_one_of(line, key_size(line),
				 "name agent nodename action option port plug delay");
}

/* The agents' library treats '-' and '_' in names as the same. */
static bool same_name(const char *line, const char *name)
{
	size_t size = key_size(line);

	if (size != strlen(name))
		return false;
	for (size_t i = 0; i < size; i++) {
		if (line[i] != name[i] && !(strchr("-_", line[i]) && strchr("-_", name[i])))
			return false;
	}
	return true;
}

static bool takes(const struct clusterconf_agent *agent, const char *line)
{
	for (unsigned i = 0; i < agent->count; i++) {
		if (same_name(line, agent->parameter[i].name) ||
		    same_name(line, agent->parameter[i].obsoletes))
			return true;
	}
	return false;
}

static bool lists(const struct clusterconf_agent *agent, const char *action)
{
	return qd_text_is_one_of(action, strlen(action), agent->actions);
}

bool clusterconf_agent_takes_action(const struct clusterconf_agent *agent)
{
	return takes(agent, "action");
}

bool clusterconf_agent_obeys(const struct clusterconf_agent *agent, const char *action)
{
	return clusterconf_agent_takes_action(agent) && lists(agent, action);
}

bool clusterconf_agent_rejects(const struct clusterconf_agent *agent, const char *args,
			       bool shares_method, char ret_action[AGENT_ACTION_LEN])
{
	const enum agent_action action = agent_args_action(args);
	char stated[2];

	/* A list that lacks the action which has printed it is incomplete. */
	if (!lists(agent, "metadata"))
		return false;

	/* A failure to turn the node on again does not undo the fencing. */
	if (action == AGENT_ACTION_ON)
		return false;
	if (action == AGENT_ACTION_REBOOT && shares_method)
		args = "action=off";
	else if (action == AGENT_ACTION_REBOOT &&
		 !agent_args_get(args, "action", stated, sizeof(stated)))
		return false; /* the agent takes its default action */
	agent_args_action_name(args, AGENT_ACTION_KEYS, ret_action);
	return !lists(agent, ret_action);
}

bool clusterconf_agent_ignores_action(const struct clusterconf_agent *agent)
{
	return takes(agent, "option") && !takes(agent, "action");
}

static void report_unknown(const struct clusterconf_agent *agent, const char *args,
			   clusterconf_finding_fn report, void *arg)
{
	bool device = true; /* attributes of <device> come first, up to nodename= */
	char name[CLUSTERCONF_WORD_LEN];

	for (const char *line = args; *line; line = agent_args_next(line)) {
		if (is_key(line, "nodename"))
			device = false;
		if (is_cman_key(line) || takes(agent, line))
			continue;
		(void)snprintf(name, sizeof(name), "%.*s", (int)key_size(line), line);
		report(arg, CLUSTERCONF_UNKNOWN_ATTRIBUTE, device, name, "");
	}
}

/*
 * Return true if the parameter is set under its name, its older name, or a synonym of its option.
 */
static bool is_given(const struct clusterconf_agent *agent, const struct clusterconf_parameter *p,
		     const char *args)
{
	if (given(args, p->name) || given(args, p->obsoletes))
		return true;
	for (unsigned i = 0; *p->option && i < agent->count; i++) {
		if (strcmp(agent->parameter[i].option, p->option) == 0 &&
		    given(args, agent->parameter[i].name))
			return true;
	}
	return false;
}

/*
 * Return true if this parameter identifies the target and the agent can use nodename= instead. That
 * holds if the metadata lists nodename, and for storage agents such as fence_scsi, which identify a
 * node by its name.
 */
static bool is_the_node(const struct clusterconf_agent *agent,
			const struct clusterconf_parameter *p)
{
	return (strcmp(p->name, "plug") == 0 || strcmp(p->name, "port") == 0) &&
	       (agent->on_target || takes(agent, "nodename"));
}

void clusterconf_agent_check(const struct clusterconf_agent *agent, const char *args,
			     clusterconf_finding_fn report, void *arg)
{
	report_unknown(agent, args, report, arg);
	for (unsigned i = 0; i < agent->count; i++) {
		const struct clusterconf_parameter *p = &agent->parameter[i];

		/* The action is optional: agents default to reboot, or to off if they lack it. */
		if (p->required && !p->deprecated && !p->has_default &&
		    strcmp(p->name, "action") != 0 && !is_given(agent, p, args) &&
		    !is_the_node(agent, p))
			report(arg, CLUSTERCONF_MISSING_ATTRIBUTE, false, p->name, p->obsoletes);
	}
}

/*
 * Return true if the parameter names a program that the agent always runs locally. Other programs
 * are alternatives, such as ssh and telnet, or run on the remote device.
 */
static bool is_program(const char *parameter)
{
	return qd_text_is_one_of(parameter, strlen(parameter),
				 "amttool_path ipmitool_path mpathpersist_path sg_persist_path "
				 "snmpget_path snmpset_path snmpwalk_path");
}

void clusterconf_agent_programs(const struct clusterconf_agent *agent, const char *args,
				void (*missing)(void *arg, const char *path), void *arg)
{
	for (unsigned i = 0; i < agent->count; i++) {
		const struct clusterconf_parameter *p = &agent->parameter[i];

		if (is_program(p->name) && p->value[0] == '/' && !given(args, p->name) &&
		    access(p->value, X_OK) != 0)
			missing(arg, p->value);
	}
}
