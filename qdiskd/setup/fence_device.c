/* SPDX-License-Identifier: BSD-3-Clause */
/* Generate, classify and test fence devices; see fence_device.h and helper.h. */
#include "fence_device.h"

#include <stdlib.h>
#include <string.h>

#include "config/agent_args.h"
#include "fence/session.h"
#include "helper.h"
#include "system/clock.h"

/* ---- The device for the CIB ---- */

static int key_length(const char *parameter)
{
	return (int)strcspn(parameter, "=\n");
}

/*
 * Write the first line of the text as an attribute value. A parser would turn a literal tab or
 * carriage return into a blank.
 */
static void quoted_write(const char *text, FILE *out)
{
	static const char special[] = "&<>\"\t\r";
	static const char *const escaped[] = { "&amp;", "&lt;", "&gt;", "&quot;", "&#9;", "&#13;" };

	fputc('"', out);
	for (; *text && *text != '\n'; text++) {
		const char *found = strchr(special, *text);

		if (found)
			fputs(escaped[found - special], out);
		else
			fputc(*text, out);
	}
	fputc('"', out);
}

/* Write one parameter of a fence device in the CIB. `key` ends at its first '=', if it has one. */
static void nvpair_write(const struct fence_device *device, const char *key, const char *value,
			 FILE *out)
{
	fprintf(out, "<nvpair id=\"fence-%s-params-%.*s\" name=\"%.*s\" value=", device->node,
		key_length(key), key, key_length(key), key);
	quoted_write(value, out);
	fputs("/>\n", out);
}

/*
 * Return the parameter in which the administrator has named the node's outlet or virtual machine,
 * or NULL if there is none or pcmk_host_argument is given. Agents treat "plug" and "port" as one
 * parameter. Pacemaker passes the node's name in one of them, depending on its version, unless that
 * one is set. The name could then override the administrator's value in the other.
 */
static const char *host_argument_of(const struct fence_device *device)
{
	const char *found = NULL;

	for (const char *line = device->parameters; *line; line = agent_args_next(line)) {
		if (agent_args_key_is(line, "pcmk_host_argument"))
			return NULL;
		if (agent_args_key_is(line, "plug"))
			found = "plug";
		if (agent_args_key_is(line, "port"))
			found = "port";
	}
	return found;
}

/* Without a failure-timeout, Pacemaker would never monitor a device again after a failed start. */
static void meta_attributes_write(const struct fence_device *device, FILE *out)
{
	const char *name = device->node;

	fprintf(out,
		"<meta_attributes id=\"fence-%s-meta\"><nvpair id=\"fence-%s-meta-failure-timeout\" name=\"failure-timeout\" value=\"5min\"/>",
		name, name);
	if (device->unfencing)
		fprintf(out,
			"<nvpair id=\"fence-%s-meta-provides\" name=\"provides\" value=\"unfencing\"/>",
			name);
	fputs("</meta_attributes>\n", out);
}

void fence_device_write(const struct fence_device *device, FILE *out)
{
	const char *host_argument = host_argument_of(device);
	const char *name = device->node;

	fprintf(out, "<primitive id=\"fence-%s\" class=\"stonith\" type=", name);
	quoted_write(device->agent, out);
	fprintf(out, "><instance_attributes id=\"fence-%s-params\">\n", name);
	for (const char *line = device->parameters; *line; line = agent_args_next(line)) {
		if (line[key_length(line)] == '=' && !agent_args_key_is(line, "pcmk_host_list"))
			nvpair_write(device, line, line + key_length(line) + 1, out);
	}
	nvpair_write(device, "pcmk_host_list", name, out);
	if (host_argument)
		nvpair_write(device, "pcmk_host_argument", host_argument, out);
	fputs("</instance_attributes>\n", out);
	meta_attributes_write(device, out);
	fprintf(out,
		"<operations><op id=\"fence-%s-monitor\" name=\"monitor\" interval=\"60s\"/></operations></primitive>\n",
		name);
}

/* ---- Fence agents ---- */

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

/* Return standard input, in static memory. Parameters are not arguments, because they hold passwords. */
static const char *parameters_read(void)
{
	static char text[QD_FENCE_ARGS_MAX];

	if (fread(text, 1, sizeof(text) - 1, stdin) == sizeof(text) - 1)
		helper_fail("its parameters are longer than %zu bytes", sizeof(text) - 2);
	return text;
}

static bool agent_needs_unfencing(const char *agent)
{
	return fence_agent_effect(session_get(), agent, "") == FENCE_EFFECT_STORAGE;
}

int helper_agent_kind(char **args)
{
	if (agent_needs_unfencing(args[0]))
		puts("unfencing");
	else
		puts(fence_agent_powers_off(session_get(), args[0]) ? "power" : "other");
	return 0;
}

int helper_agent_test(char **args)
{
	const char *agent = args[0], *parameters = parameters_read();
	struct fence_session *s = session_get();
	char error[RUNNER_TAIL + 1];
	enum fence_status status;
	uint64_t start_ms;

	if (fence_agent_uses_keys(s, agent) && fence_agent_metadata(s, agent)->count > 0) {
		puts("it was not tested, because reservation keys need a running cluster");
		return 0;
	}
	(void)fence_agent_metadata(s, agent); /* it is cached, so only the request is timed */
	start_ms = clock_now_ms();
	status = fence_agent_status(s, agent, parameters, error);
	if (status == FENCE_STATUS_FAILED)
		helper_fail("%s", error);
	if (status == FENCE_STATUS_UNSUPPORTED)
		puts("it was not tested, because the agent has no status or monitor action");
	else if (status == FENCE_STATUS_OFF &&
		 fence_agent_effect(s, agent, parameters) != FENCE_EFFECT_STORAGE)
		puts("it reports the node as OFF; if the node is running, check the parameters");
	else if (clock_now_ms() - start_ms > FENCE_PROBE_TIMEOUT_MS)
		puts("it responds, but " FENCE_TOO_SLOW_TO_PROBE);
	else
		puts("it responds");
	return 0;
}

int helper_primitive(char **args)
{
	const struct fence_device device = { .node = args[0],
					     .agent = args[1],
					     .parameters = parameters_read(),
					     .unfencing = agent_needs_unfencing(args[1]) };

	fence_device_write(&device, stdout);
	return 0;
}

/* ---- Power fencing ---- */

int helper_power_fencing(char **args)
{
	static struct cib cib; /* large */
	char error[256] = "";
	qd_mask nodes = 0;

	if (cib_read(args[0], &cib, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	for (char **id = args + 1; *id; id++) {
		const unsigned long number = strtoul(*id, NULL, 10);

		if (number < 1 || number > QD_NODE_MAX)
			helper_fail("%s is not a node ID from 1 to %d", *id, QD_NODE_MAX);
		nodes |= qd_bit((uint32_t)number);
	}
	if (!fence_pacemaker_powers_off(session_get(), &cib, nodes))
		helper_fail("Pacemaker's fencing may leave a node running");
	return 0;
}
