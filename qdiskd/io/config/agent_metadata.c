/* SPDX-License-Identifier: BSD-3-Clause */
/* Comparison of a fence agent's metadata with its configured parameters; see agent_metadata.h. */
#include "agent_metadata.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent_args.h"
#include "clusterconf.h"
#include "tree.h"

/* ---- The agent's metadata ---- */

/* Copy an attribute's value, truncated to the size of a name. Returns false if it is absent. */
static bool copy(const struct clusterconf_element *e, const char *name,
		 char ret_value[CLUSTERCONF_WORD_LEN])
{
	const char *value = e ? clusterconf_get(e, name) : NULL;

	(void)snprintf(ret_value, CLUSTERCONF_WORD_LEN, "%s", value ? value : "");
	return value != NULL;
}

static bool is_true(const struct clusterconf_element *e, const char *name)
{
	char value[CLUSTERCONF_WORD_LEN];

	return copy(e, name, value) && (strcmp(value, "1") == 0 || strcmp(value, "true") == 0);
}

static int read_agent(const struct clusterconf_element *root, struct clusterconf_agent *ret)
{
	for_each_child (e, clusterconf_child(root, "actions"), "action") {
		char name[CLUSTERCONF_WORD_LEN];

		(void)copy(e, "name", name);
		ret->has_on |= strcmp(name, "on") == 0;
		ret->has_reboot |= strcmp(name, "reboot") == 0;
		ret->has_status |= strcmp(name, "status") == 0;
		ret->has_monitor |= strcmp(name, "monitor") == 0;
		ret->on_target |= is_true(e, "on_target");
		ret->fabric_fencing |= is_true(e, "automatic");
	}
	for_each_child (e, clusterconf_child(root, "parameters"), "parameter") {
		struct clusterconf_parameter *p = &ret->parameter[ret->count];

		if (ret->count == CLUSTERCONF_PARAMETERS_MAX)
			return -E2BIG;
		if (!copy(e, "name", p->name))
			continue;
		p->required = is_true(e, "required");
		p->deprecated = is_true(e, "deprecated");
		(void)copy(e, "obsoletes", p->obsoletes);
		(void)copy(clusterconf_child(e, "getopt"), "mixed", p->option);
		p->has_default = copy(clusterconf_child(e, "content"), "default", p->value);
		ret->count++;
	}
	return 0;
}

int clusterconf_agent(const char *xml, size_t size, struct clusterconf_agent *ret_agent)
{
	const struct clusterconf_element *root = clusterconf_tree_parse("", xml, size, NULL, 0);

	memset(ret_agent, 0, sizeof(*ret_agent));
	return root && strcmp(root->name, "resource-agent") == 0 ? read_agent(root, ret_agent)
								 : -EBADMSG;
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
