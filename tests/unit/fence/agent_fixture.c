/* SPDX-License-Identifier: BSD-3-Clause */
/* See agent_fixture.h. */
#include "agent_fixture.h"

/*
 * The fake fence agent. It appends its arguments to the file "calls", one line per call. The
 * argument "do=" selects its behavior.
 */
static const char agent_script[] =
	"#!/bin/sh\n"
	"# qdisk: standard fence agent\n"
	"args=$(cat | tr '\\n' ' ')\n"
	"[ \"$args\" != 'action=metadata ' ] || { . \"$0.metadata\"; exit; }\n"
	"echo \"$args$QDISK_VICTIM/$QDISK_VICTIM_ID\" >>\"${0%/*}/calls\"\n"
	"case $args in\n"
	"*do=deny*) echo 'login with Wh1sper refused'; exit 1;;\n"
	"*action=status*) cd \"${0%/*}\"; [ ! -e \"off-${args%% *}\" ] || exit 2;;\n"
	"*do=wait*action=on*) ;;\n"
	"*do=wait*) cd \"${0%/*}\"; : >waiting; until [ -e go ]; do sleep 0.02; done;\n"
	"  case $args in *then=fail*) exit 1;; esac; : >completed;;\n"
	"*do=exit*) code=${args#*do=exit}; exit \"${code%% *}\";;\n"
	"*do=slow*) sleep 3;;\n"
	"*do=stay*action=on*) echo 'outlet is locked'; exit 1;;\n"
	"*reboot=half*action=*) ;;\n"
	"*reboot=half*) echo 'ERROR: Timed out waiting to power ON' >&2; echo 'Success: Rebooted';;\n"
	"*do=fail*) echo talk; echo 'no route to bmc'; exit 1;;\n"
	"*do=hint*) printf \"/usr/sbin/fence_x:5: DeprecationWarning: 'pipes' is deprecated\\n  "
	"from pipes import quote\\n"
	"WARNING:root:Parse error: Ignoring unknown option 'nodename=n2'\\n\\n"
	"ERROR: Failed: Unable to obtain correct plug status\\n\\n\\nPlease use '-h' for "
	"usage\\n\"; exit 1;;\n"
	"*do=tab*) printf 'no\\troute to bmc\\n'; exit 1;;\n"
	"*do=long*) printf 's3cret%0509d\\n' 0; exit 1;;\n"
	"*do=blank*) echo 'no route '; echo; exit 1;;\n"
	"*do=hang*) echo $$ >\"${0%/*}/hanging\"; sleep 60;;\n"
	"*do=core*) echo limit $(ulimit -c); exit 1;;\n"
	"*do=die*) kill -9 $$;;\n"
	"*do=kill-helper*) kill -USR1 $PPID; exit 1;;\n"
	"*do=flood*) yes | head -c 1000000; exit 0;;\n"
	"esac\n"
	"exit 0\n";

struct qd_config config2;
unsigned retries;
static struct fence_session *session;

static void agents_teardown(void)
{
	fence_session_free(session);
	session = NULL;
	fence_teardown();
}

static void try_again(uint32_t node_id)
{
	if (retries) {
		retries--;
		task_begin(node_id, QD_TASK_METHODS);
	}
}

static qd_text text(struct qd_config *c, const char *s)
{
	qd_text at = c->pool_used;

	(void)snprintf(c->pool + at, sizeof(c->pool) - at, "%s", s);
	c->pool_used += (uint32_t)strlen(s) + 1;
	return at;
}

static const char *agent_of(const char *args)
{
	static const char *const agents[][2] = {
		{ "?", "" },
		{ "!", "fence_nobody" },
		{ "san", "fence_san" },
		{ "key", "fence_keys" },
		{ "ping", "fence_heuristics_x" },
		{ "site", "fence_site" },
	};

	for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
		if (strncmp(args, agents[i][0], strlen(agents[i][0])) == 0)
			return agents[i][1];
	}
	return "fence_test";
}

static void agent_install(const char *name, const char *metadata)
{
	char metadata_name[64];

	file(name, 0755, agent_script);
	(void)snprintf(metadata_name, sizeof(metadata_name), "%s.metadata", name);
	file(metadata_name, 0644, metadata);
}

void plan(struct qd_config *c, uint32_t id, const char *methods)
{
	struct qd_config_node *n = &c->node[c->node_count++];
	char copy[256], *m_save = NULL, *d_save = NULL;

	if (!c->pool_used)
		c->pool_used = 1;
	n->node_id = id;
	(void)snprintf(n->name, sizeof(n->name), "n%u", id);
	(void)snprintf(copy, sizeof(copy), "%s", methods);
	for (char *m = strtok_r(copy, "|", &m_save); m; m = strtok_r(NULL, "|", &m_save)) {
		struct qd_fence_method *method = &n->method[n->method_count++];

		for (char *d = strtok_r(m, ",", &d_save); d; d = strtok_r(NULL, ",", &d_save)) {
			struct qd_fence_device *device = &method->device[method->device_count];
			char args[300];

			if (*d == '-')
				break;
			method->device_count++;
			(void)snprintf(args, sizeof(args), "%s\nnodename=%s\n", d, n->name);
			device->args = text(c, args);
			device->name = text(c, "d");
			device->agent = text(c, agent_of(d));
		}
	}
}

void agents_setup(void)
{
	test_after(agents_teardown);
	agent_install("fence_test", METADATA(POWER_ACTIONS));
	agent_install("fence_heuristics_x",
		      METADATA(ACTION("on") ACTION("reboot") ACTION("monitor")));
	agent_install("fence_san",
		      METADATA("<action name=\"on\" automatic=\"1\"/>" ACTION("status")));
	agent_install(
		"fence_keys",
		METADATA("<action name=\"on\" automatic=\"1\" on_target=\"1\"/>" ACTION("status")));
	agent_install("fence_site", ":");
	memset(&config2, 0, sizeof(config2));
	retries = 0;
	fence_setup(NULL);
	config.fence = config2.fence = QD_FENCE_AGENTS;
	on_end = try_again;
}

void fence_2_begin(const char *methods)
{
	plan(&config, 2, methods);
	task_begin(2, QD_TASK_METHODS);
}

void reload_during_operation(void)
{
	fence_dispatch(&fence, now_ms());
	fence_configure(&fence, &config2, 1);
	turn(1, WAIT_LIMIT_MS);
}

enum qd_fence_result fence_2(const char *methods)
{
	fence_2_begin(methods);
	assert_true(fence_busy(&fence, 2));
	assert_int_equal(done_count, 0);
	turn(1, WAIT_LIMIT_MS);
	assert_int_equal(done_count, 1);
	assert_int_equal(done_node, 2);
	assert_false(fence_busy(&fence, 2));
	return done_result;
}

struct fence_session *session_for(uint32_t node_id)
{
	struct fence_task task = fence.defaults;
	char path[256];

	task.node_id = node_id;
	task.name = qd_config_node_of(&config, node_id)->name;
	(void)snprintf(path, sizeof(path), "%s:/usr/bin:/bin", work_dir);
	fence_session_free(session);
	session = fence_session_new(&task, path, on_note, NULL);
	assert_non_null(session);
	return session;
}
