/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the decision whether qdiskd may fence before Pacemaker's scheduler does. */
#include "io/pacemaker/cib_recovery.h"

#include <stdio.h>
#include <string.h>

#include "../test.h"
#include "io/pacemaker/cib.h"
#include "io/pacemaker/survey.h"

#define COUNT(array)	    (sizeof(array) / sizeof((array)[0]))
#define NVPAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define SET(pairs)	    "<instance_attributes id='s'>" pairs "</instance_attributes>"
#define META(pairs)	    "<meta_attributes id='m'>" pairs "</meta_attributes>"
#define DEVICE(sets) "<primitive id='f' class='stonith' type='fence_qdisk'>" sets "</primitive>"
#define AGENT(type, sets) \
	"<primitive id='p' class='ocf' provider='heartbeat' type='" type "'>" sets "</primitive>"
#define SERVICE(sets)	     AGENT("Dummy", sets)
#define RESOURCES(resources) "<resources>" DEVICE("") resources "</resources>"
#define OPERATION(rest)	     "<operations><op id='o' name='stop' interval='0' " rest "</operations>"
#define OPTIONS(pairs) \
	"<crm_config><cluster_property_set id='c'>" pairs "</cluster_property_set></crm_config>"
#define BESIDE(section)	     RESOURCES(SERVICE("")) section
#define NODE(rest)	     BESIDE("<nodes><node id='1' uname='n1' " rest "</nodes>")
#define CONSTRAINT(elements) BESIDE("<constraints>" elements "</constraints>")
#define WATCHDOG NVPAIR("have-watchdog", "true") NVPAIR("stonith-watchdog-timeout", "10")

static enum cib_recovery document_judge(const char *xml)
{
	static struct cib cib; /* large */
	enum cib_recovery recovery;

	is(cib_parse(xml, strlen(xml), &cib, NULL, 0), 0);
	recovery = cib_recovery_judge(&cib);
	cib_done(&cib);
	return recovery;
}

static void expect(const char *configuration, enum cib_recovery wanted)
{
	char xml[4096];

	is_between(snprintf(xml, sizeof(xml), "<cib><configuration>%s</configuration></cib>",
			    configuration),
		   0, sizeof(xml) - 1);
	if (document_judge(xml) != wanted)
		fail_msg("\"%s\" for %s", cib_recovery_text(document_judge(xml)), xml);
}

/* ---- Each setting, in each way ---- */

/* A configuration has the name between its first two parts, and the value between the last two. */
#define PAIR_IN(before, after) { before "<nvpair id='x' name='", "' value='", "'/>" after }
#define IN_RESOURCES	       "<resources>" DEVICE("")

static const char *const ways[][3] = {
	PAIR_IN(IN_RESOURCES "<primitive><meta_attributes>",
		"</meta_attributes></primitive></resources>"),
	PAIR_IN(IN_RESOURCES "<primitive><instance_attributes>",
		"</instance_attributes></primitive></resources>"),
	PAIR_IN(IN_RESOURCES "<clone><group><meta_attributes>",
		"</meta_attributes></group></clone></resources>"),
	PAIR_IN(IN_RESOURCES "<clone><meta_attributes><rule><date_expression/></rule>",
		"</meta_attributes></clone></resources>"),
	PAIR_IN(IN_RESOURCES "<template><meta_attributes>",
		"</meta_attributes></template></resources>"),
	PAIR_IN(IN_RESOURCES "<primitive><operations><op><meta_attributes>",
		"</meta_attributes></op></operations></primitive></resources>"),
	PAIR_IN(BESIDE("<rsc_defaults><meta_attributes>"), "</meta_attributes></rsc_defaults>"),
	PAIR_IN(BESIDE("<op_defaults><meta_attributes>"), "</meta_attributes></op_defaults>"),
	PAIR_IN(BESIDE("<crm_config><cluster_property_set>"),
		"</cluster_property_set></crm_config>"),
	PAIR_IN(BESIDE("<nodes><node><instance_attributes>"),
		"</instance_attributes></node></nodes>"),
	PAIR_IN(RESOURCES(SERVICE(
			"<meta_attributes id-ref='a'/>")) "<alerts><meta_attributes id='a'>",
		"</meta_attributes></alerts>"),
	PAIR_IN(RESOURCES(SERVICE(META("<nvpair id-ref='x'/>"))) "<alerts><instance_attributes>",
		"</instance_attributes></alerts>"),
	{ IN_RESOURCES "<clone ", "='", "'/></resources>" },
	{ IN_RESOURCES "<primitive><operations><op ", "='",
	  "'/></operations></primitive></resources>" },
};

static void expect_in_each_way(const char *name, const char *value, enum cib_recovery wanted)
{
	char text[1024];

	for (size_t i = 0; i < COUNT(ways); i++) {
		(void)snprintf(text, sizeof(text), "%s%s%s%s%s", ways[i][0], name, ways[i][1],
			       value, ways[i][2]);
		expect(text, wanted);
	}
}

TEST(setting_counts_however_it_is_written)
{
	static const struct {
		const char *name, *harmful, *harmless;
		enum cib_recovery reason;
	} rows[] = {
		{ "stonith-enabled", "false", "true", CIB_RECOVERY_NO_FENCING },
		{ "stonith_enabled", "false", "true", CIB_RECOVERY_NO_FENCING },
		{ "fencing-enabled", "false", "true", CIB_RECOVERY_NO_FENCING },
		{ "is-managed", "false", "default", CIB_RECOVERY_UNMANAGED },
		{ "is_managed", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "is-managed-default", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "is_managed_default", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "stop-orphan-resources", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "stop_orphan_resources", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "stop-removed-resources", "false", "true", CIB_RECOVERY_UNMANAGED },
		{ "maintenance", "true", "false", CIB_RECOVERY_MAINTENANCE },
		{ "maintenance-mode", "true", "false", CIB_RECOVERY_MAINTENANCE },
		{ "shutdown-lock", "true", "false", CIB_RECOVERY_SHUTDOWN_LOCK },
		{ "placement-strategy", "balanced", "default", CIB_RECOVERY_PLACEMENT },
		{ "critical", "false", "true", CIB_RECOVERY_NOT_CRITICAL },
		{ "influence", "false", "true", CIB_RECOVERY_NOT_CRITICAL },
		{ "first-action", "stop", "start", CIB_RECOVERY_ORDERED_STOP },
		{ "then-action", "stop", "start", CIB_RECOVERY_ORDERED_STOP },
		{ "restart-type", "restart", "ignore", CIB_RECOVERY_ORDERED_STOP },
		{ "requires", "quorum", "fencing", CIB_RECOVERY_STARTS_EARLY },
		{ "requires", "nothing", "unfencing", CIB_RECOVERY_STARTS_EARLY },
		{ "on-fail", "block", "fence", CIB_RECOVERY_BLOCKS },
		{ "on-fail", "Stop", "standby", CIB_RECOVERY_BLOCKS },
		{ "on_fail", "block", "restart", CIB_RECOVERY_BLOCKS },
		{ "multiple-active", "block", "stop_start", CIB_RECOVERY_BLOCKS },
		{ "multiple_active", "stop_only", "stop_unexpected", CIB_RECOVERY_BLOCKS },
		{ "loss-policy", "freeze", "fence", CIB_RECOVERY_BLOCKS },
		{ "notify", "true", "false", CIB_RECOVERY_NOTIFY },
		{ "promotable", "true", "false", CIB_RECOVERY_PROMOTABLE },
		{ "promoted-max", "1", "#default", CIB_RECOVERY_PROMOTABLE },
		{ "promoted-node-max", "1", "#default", CIB_RECOVERY_PROMOTABLE },
		{ "master-max", "1", "#default", CIB_RECOVERY_PROMOTABLE },
		{ "master-node-max", "1", "#default", CIB_RECOVERY_PROMOTABLE },
		{ "remote-node", "guest", "#default", CIB_RECOVERY_REMOTE },
	};

	for (size_t i = 0; i < COUNT(rows); i++) {
		expect_in_each_way(rows[i].name, rows[i].harmful, rows[i].reason);
		expect_in_each_way(rows[i].name, "", rows[i].reason);
		expect_in_each_way(rows[i].name, rows[i].harmless, CIB_RECOVERY_PLAIN);
		expect_in_each_way(rows[i].name, "#Default", CIB_RECOVERY_PLAIN);
	}
}

TEST(boolean_is_harmless_only_in_a_spelling_that_pacemaker_knows)
{
	static const char *const rows[][2] = {
		{ "TRUE", "False" }, { "yes", "NO" }, { "On", "off" }, { "y", "N" }, { "1", "0" },
	};
	static const char *const unknown[] = { " true", "false ", "2", "true yes", "maybe" };

	for (size_t i = 0; i < COUNT(rows); i++) {
		expect_in_each_way("is-managed", rows[i][0], CIB_RECOVERY_PLAIN);
		expect_in_each_way("is-managed", rows[i][1], CIB_RECOVERY_UNMANAGED);
		expect_in_each_way("notify", rows[i][0], CIB_RECOVERY_NOTIFY);
		expect_in_each_way("notify", rows[i][1], CIB_RECOVERY_PLAIN);
	}
	for (size_t i = 0; i < COUNT(unknown); i++) {
		expect_in_each_way("is-managed", unknown[i], CIB_RECOVERY_UNMANAGED);
		expect_in_each_way("notify", unknown[i], CIB_RECOVERY_NOTIFY);
	}
}

/* ---- Whole configurations ---- */

TEST(reference_that_changes_its_target_is_in_doubt)
{
	expect(RESOURCES(SERVICE(META("<nvpair id-ref='x' name='notify'/>"))), CIB_RECOVERY_NOTIFY);
	expect(RESOURCES(SERVICE(META("<nvpair id-ref='x' value='1'/>"))), CIB_RECOVERY_UNKNOWN);
}

TEST(harmless_value_does_not_cancel_another)
{
	expect(RESOURCES(SERVICE(META(NVPAIR("notify", "true")) META(NVPAIR("notify", "false")))),
	       CIB_RECOVERY_NOTIFY);
}

TEST(kind_of_a_resource_or_node_is_a_reason)
{
	expect(RESOURCES("<master>" SERVICE("") "</master>"), CIB_RECOVERY_PROMOTABLE);
	expect(RESOURCES("<bundle/>"), CIB_RECOVERY_REMOTE);
	expect(RESOURCES(AGENT("remote", "")), CIB_RECOVERY_REMOTE);
	expect(RESOURCES("<template type='remote'/>"), CIB_RECOVERY_REMOTE);
	expect(RESOURCES(SERVICE(META(NVPAIR("container", "vm")))), CIB_RECOVERY_REMOTE);
	expect(NODE("type='remote'/>"), CIB_RECOVERY_REMOTE);
	expect(NODE("type='ping'/>"), CIB_RECOVERY_UNMANAGED);
	expect(NODE("type='member'/>"), CIB_RECOVERY_PLAIN);
}

TEST(ordered_set_may_only_start)
{
	expect(CONSTRAINT("<rsc_order><resource_set action='stop'/></rsc_order>"),
	       CIB_RECOVERY_ORDERED_STOP);
	expect(CONSTRAINT("<rsc_order><resource_set action='start'/><resource_set/></rsc_order>"),
	       CIB_RECOVERY_PLAIN);
}

TEST(scheduler_needs_a_resource_and_a_means_of_fencing)
{
	is(document_judge("<cib/>"), CIB_RECOVERY_UNKNOWN);
	expect("<resources>" SERVICE("") "</resources>", CIB_RECOVERY_NO_FENCING);
	expect(RESOURCES(""), CIB_RECOVERY_PLAIN);
	expect(OPTIONS(WATCHDOG) "<resources/>", CIB_RECOVERY_NO_RESOURCES);
	expect(OPTIONS(WATCHDOG) "<resources>" SERVICE("") "</resources>", CIB_RECOVERY_PLAIN);
	expect(OPTIONS(NVPAIR("have-watchdog", "0")
			       WATCHDOG) "<resources>" SERVICE("") "</resources>",
	       CIB_RECOVERY_NO_FENCING);
}

#define EARLY_DEVICE DEVICE(META(NVPAIR("requires", "nothing")))

TEST(fence_device_need_not_require_fencing_unless_a_service_may_share_that)
{
	expect(RESOURCES(EARLY_DEVICE SERVICE("")), CIB_RECOVERY_PLAIN);
	expect(RESOURCES(EARLY_DEVICE SERVICE("<meta_attributes id-ref='m'/>")),
	       CIB_RECOVERY_STARTS_EARLY);
}

TEST(lasting_reason_is_named_before_maintenance)
{
	expect(OPTIONS(NVPAIR("maintenance-mode", "true")) RESOURCES("<master/>"),
	       CIB_RECOVERY_PROMOTABLE);
}

TEST(ordinary_clusters_are_plain)
{
	static const char *const rows[] = {
		BESIDE(OPTIONS(NVPAIR("no-quorum-policy", "freeze")
				       NVPAIR("startup-fencing", "false"))),
		BESIDE(OPTIONS(NVPAIR("priority-fencing-delay", "15s"))),
		BESIDE(OPTIONS(NVPAIR("qdisk-saved-priority-fencing-delay", "15s"))),
		RESOURCES(
			DEVICE(META(NVPAIR("provides", "unfencing")) SET(NVPAIR("action", "off")))),
		RESOURCES("<group>" AGENT("LVM-activate", "") AGENT("Filesystem", "") "</group>"),
		RESOURCES(AGENT("pgsql", "<operations><op name='notify'/><op name='promote'/>"
					 "<op name='monitor' role='Promoted'/></operations>")),
		RESOURCES(AGENT("lxc", SET(NVPAIR("container", "web")))),
		RESOURCES("<clone>" META(NVPAIR("interleave", "true") NVPAIR("ordered", "true"))
				  AGENT("controld", OPERATION("on-fail='fence'/>")) "</clone>"),
		RESOURCES("<clone><primitive class='ocf' provider='qdisk' type='health'/></clone>"),
		CONSTRAINT("<rsc_location rsc='p'><rule score='-INFINITY' boolean-op='or'>"
			   "<expression attribute='qdisk-health' operation='not_defined'/>"
			   "<expression attribute='maintenance' operation='eq' value='true'/>"
			   "</rule></rsc_location>"),
		NODE(">" SET(NVPAIR("standby", "on")) "</node>"),
	};

	for (size_t i = 0; i < COUNT(rows); i++)
		expect(rows[i], CIB_RECOVERY_PLAIN);
}

TEST(each_reason_has_its_own_text)
{
	for (enum cib_recovery a = 0; a <= CIB_RECOVERY_LAST; a++) {
		for (enum cib_recovery b = 0; b < a; b++)
			assert_string_not_equal(cib_recovery_text(a), cib_recovery_text(b));
	}
}

/* ---- The survey ---- */

static enum cib_recovery as_received(enum survey_state state, enum cib_recovery recovery)
{
	struct survey survey = { .state = state, .recovery = recovery };
	char text[256];

	survey_format(&survey, text, sizeof(text));
	assert_true(survey_parse(text, &survey));
	return survey.recovery;
}

TEST(daemon_takes_only_a_known_answer_from_a_running_pacemaker)
{
	is(as_received(SURVEY_RUNNING, CIB_RECOVERY_PLAIN), CIB_RECOVERY_PLAIN);
	is(as_received(SURVEY_RUNNING, CIB_RECOVERY_LAST), CIB_RECOVERY_LAST);
	is(as_received(SURVEY_RUNNING, CIB_RECOVERY_LAST + 1), CIB_RECOVERY_UNKNOWN);
	is(as_received(SURVEY_UNCLEAR, CIB_RECOVERY_PLAIN), CIB_RECOVERY_UNKNOWN);
}

/* Replace the survey by one that is plain, and has these unclean nodes. */
static enum cib_recovery after_plain(struct survey *survey, qd_mask unclean)
{
	const struct survey previous = *survey;

	*survey = (struct survey){ .state = SURVEY_RUNNING,
				   .recovery = CIB_RECOVERY_PLAIN,
				   .cluster.nodes.unclean = unclean };
	survey_carry_over(survey, &previous);
	return survey->recovery;
}

TEST(lost_node_stays_in_maintenance_until_it_is_fenced)
{
	struct survey survey = { .state = SURVEY_RUNNING, .cluster.unmanaged = qd_bit(2) };

	is(after_plain(&survey, qd_bit(2)), CIB_RECOVERY_MAINTENANCE);
	is(after_plain(&survey, qd_bit(2)), CIB_RECOVERY_MAINTENANCE);
	is(after_plain(&survey, 0), CIB_RECOVERY_PLAIN);
	is(after_plain(&survey, qd_bit(2)), CIB_RECOVERY_PLAIN);
}
