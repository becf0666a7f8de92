/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the key=value lines that a fence agent receives. See agent_args.h. */
#include "agent_args.h"

#include <stdio.h>
#include <string.h>

/* The names under which fence agents take a plug, and the address of a device. */
#define PLUG_KEYS    "plug port domain"
#define ADDRESS_KEYS "ip ipaddr hostname"

const char *agent_args_next(const char *line)
{
	line += strcspn(line, "\n");
	return *line ? line + 1 : line;
}

bool agent_args_key_is(const char *line, const char *keys)
{
	size_t size = strcspn(line, "=\n");

	return line[size] == '=' && qd_text_is_one_of(line, size, keys);
}

bool agent_args_get(const char *args, const char *keys, char *ret_value, size_t size)
{
	bool found = false;

	ret_value[0] = '\0';
	for (const char *line = args; *line; line = agent_args_next(line)) {
		const char *value;

		if (!agent_args_key_is(line, keys))
			continue;
		value = line + strcspn(line, "=") + 1;
		(void)snprintf(ret_value, size, "%.*s", (int)strcspn(value, "\n"), value);
		found = true;
	}
	return found;
}

void agent_args_action_name(const char *args, const char *keys, char ret_name[AGENT_ACTION_LEN])
{
	static const char *const names[][2] = {
		{ "reboot", "reboot reset" },
		{ "off", "off disable poweroff" },
		{ "on", "on enable poweron" },
	};
	const char *word;
	size_t size;

	/* The agents' library ignores case, trailing blanks, and quotes around a value. */
	(void)agent_args_get(args, keys, ret_name, AGENT_ACTION_LEN);
	word = ret_name + strspn(ret_name, " \t\"");
	size = strlen(word);
	while (size > 0 && strchr(" \t\r\"", word[size - 1]))
		size--;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (size == 0 || qd_text_is_one_of(word, size, names[i][1])) {
			(void)snprintf(ret_name, AGENT_ACTION_LEN, "%s", names[i][0]);
			return;
		}
	}
}

enum agent_action agent_args_action(const char *args)
{
	char name[AGENT_ACTION_LEN];

	agent_args_action_name(args, AGENT_ACTION_KEYS, name);
	if (strcmp(name, "reboot") == 0)
		return AGENT_ACTION_REBOOT;
	if (strcmp(name, "off") == 0)
		return AGENT_ACTION_OFF;
	return strcmp(name, "on") == 0 ? AGENT_ACTION_ON : AGENT_ACTION_OTHER;
}

static bool has_line(const char *args, const char *wanted)
{
	const size_t size = strcspn(wanted, "\n");

	for (const char *line = args; *line; line = agent_args_next(line)) {
		if (strcspn(line, "\n") == size && memcmp(line, wanted, size) == 0)
			return true;
	}
	return false;
}

static bool has_target_lines_of(const char *args, const char *other, const char *ignored)
{
	for (const char *line = other; *line; line = agent_args_next(line)) {
		if (!agent_args_key_is(line, ignored) && !has_line(args, line))
			return false;
	}
	return true;
}

bool agent_args_same_target(const char *a, const char *b)
{
	static const char ignored[] = "action option";

	return has_target_lines_of(a, b, ignored) && has_target_lines_of(b, a, ignored);
}

static bool same_value(const char *a, const char *b, const char *keys)
{
	char value_a[QD_PATH_LEN], value_b[QD_PATH_LEN];

	(void)agent_args_get(a, keys, value_a, sizeof(value_a));
	(void)agent_args_get(b, keys, value_b, sizeof(value_b));
	return strcmp(value_a, value_b) == 0;
}

bool agent_args_same_plug(const char *a, const char *b)
{
	static const char ignored[] = PLUG_KEYS
		" " ADDRESS_KEYS
		" uuid action option nodename login username passwd password passwd_script password_script"
		" delay power_wait power_timeout login_timeout shell_timeout lanplus";
	char value[2];

	/* Current agents ignore "uuid", so it must not hide a plug. */
	const char *plug = agent_args_get(a, PLUG_KEYS, value, sizeof(value)) ? PLUG_KEYS : "uuid";

	/* Without a plug or an address, an agent finds the node by its name. */
	if (!agent_args_get(a, PLUG_KEYS " uuid " ADDRESS_KEYS, value, sizeof(value)))
		return false;
	if (!same_value(a, b, PLUG_KEYS) || !same_value(a, b, plug) ||
	    !same_value(a, b, ADDRESS_KEYS))
		return false;
	return has_target_lines_of(a, b, ignored) && has_target_lines_of(b, a, ignored);
}

bool agent_method_fences(const struct qd_config *config, const struct qd_fence_method *method)
{
	for (uint32_t i = 0; i < method->device_count && i < QD_DEVICES_MAX; i++) {
		const char *args = qd_config_text(config, method->device[i].args);
		enum agent_action action = agent_args_action(args);

		if (action == AGENT_ACTION_REBOOT || action == AGENT_ACTION_OFF)
			return true;
	}
	return false;
}
