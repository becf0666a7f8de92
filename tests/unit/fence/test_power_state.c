/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of which answers of the fence devices show that a node is on or off: io/fence/power_state.c.
 * Scripts replace the agents and Pacemaker's fencer. */
#include "agent_fixture.h"

#define OFF_STATUS	 "3" /* PACEMAKER_REPORTED_OFF */
#define FOR_N2(id, type) DEVICE(id, type, NVPAIR("pcmk_host_list", "n2"))

static const char stonith_script[] =
	"#!/bin/sh\n"
	"cd \"${0%/*}\"\n"
	"case $* in\n"
	"--list*) tr ' ' '\\n' <list; echo; echo 'some fence devices found';;\n"
	"*--history*) echo '<r></r>';;\n"
	"esac\n";

/* A query exits with the status in the file "status-DEVICE", or with 0. */
static const char query_script[] = "#!/bin/sh\n"
				   "cd \"${0%/*}\"\n"
				   "echo \"$*\" >>calls\n"
				   "status=$(cat \"status-$2\") || exit 0\n"
				   "exit $status\n";

/* It reports the outlet in its first argument as off while the file "off-OUTLET" exists. */
static const char agent_script[] =
	"#!/bin/sh\n"
	"# qdisk: standard fence agent\n"
	"args=$(cat | tr '\\n' ' ')\n"
	"[ \"$args\" != 'action=metadata ' ] || { " METADATA(
		POWER_ACTIONS) "; exit; }\n"
			       "[ ! -e \"${0%/*}/off-${args%% *}\" ] || exit 2\n";

static void setup(void)
{
	agents_setup();
	tools_fake();
	file("stonith_admin", 0755, stonith_script);
	file("qdisk-fencer-client", 0755, query_script);
	file("fence_apc", 0755, agent_script);
}

static enum qd_power power_by(enum fence_outcome (*task)(struct fence_session *s))
{
	struct fence_session *s = session_for(2);

	(void)task(s);
	notes[0] = '\0';
	fence_power_send(s);
	return fence_power_parse(notes);
}

static enum qd_power answer_of(const char *agent, enum fence_status status)
{
	struct fence_session *s = session_for(2);

	notes[0] = '\0';
	fence_power_note_conf(s, agent, "", status);
	fence_power_send(s);
	return fence_power_parse(notes);
}

TEST(only_agents_on_the_list_speak_for_the_machine, setup)
{
	static const char *const listed[] = { "fence_ipmilan", "/usr/sbin/fence_redfish",
					      "fence_ilo4", "fence_gce" };
	static const char *const others[] = { "fence_virsh",	    "fence_xvm",
					      "fence_vmware_soap",  "my_script",
					      "/opt/fence_ipmilan", "fence_scsi",
					      "fence_kdump",	    "fence_aws_vpc_net",
					      "fence_vmware_rest" };

	plan(&config, 2, "");
	for (size_t i = 0; i < sizeof(listed) / sizeof(listed[0]); i++)
		is(answer_of(listed[i], FENCE_STATUS_OFF), QD_POWER_OFF);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		is(answer_of(others[i], FENCE_STATUS_OFF), QD_POWER_UNKNOWN);
	is(answer_of("fence_ipmilan", FENCE_STATUS_REACHABLE), QD_POWER_UNKNOWN);
}

/* Its "on" must not count either, or the status would promise a proof. */
static void gives_no_proof(const char *agent)
{
	plan(&config, 2, "");
	is(answer_of(agent, FENCE_STATUS_OFF), QD_POWER_UNKNOWN);
	is(answer_of(agent, FENCE_STATUS_ON), QD_POWER_UNKNOWN);
}

CASE(apc_by_snmp_calls_an_unknown_outlet_off, setup, gives_no_proof("fence_apc_snmp"))
CASE(tripplite_calls_an_unknown_outlet_off, setup, gives_no_proof("fence_tripplite_snmp"))
CASE(ipdu_calls_an_unknown_outlet_off, setup, gives_no_proof("fence_ipdu"))
CASE(ucs_calls_a_mismatched_blade_off, setup, gives_no_proof("fence_cisco_ucs"))
CASE(ilo_by_ssh_calls_an_unknown_state_off, setup, gives_no_proof("fence_ilo4_ssh"))
CASE(wti_calls_an_unknown_group_off, setup, gives_no_proof("fence_wti"))
CASE(eaton_asks_only_one_of_several_outlets, setup, gives_no_proof("fence_eaton_snmp"))
CASE(aws_may_call_a_stopping_instance_off, setup, gives_no_proof("fence_aws"))

/* Give the first `count` devices of node 2's first method an agent that is on the list. */
static void outlets_plan(const char *methods, uint32_t count)
{
	plan(&config, 2, methods);
	for (uint32_t i = 0; i < count; i++)
		config.node[0].method[0].device[i].agent = config.pool_used;
	memcpy(config.pool + config.pool_used, "fence_apc", sizeof("fence_apc"));
	config.pool_used += sizeof("fence_apc");
}

TEST(all_outlets_of_a_method_must_agree, setup)
{
	outlets_plan("a,b", 2);
	is(power_by(fence_test), QD_POWER_ON);
	file("off-a", 0644, "");
	is(power_by(fence_power_of_methods), QD_POWER_UNKNOWN);
	file("off-b", 0644, "");
	is(power_by(fence_power_of_methods), QD_POWER_OFF);
}

TEST(unknown_agent_beside_a_listed_one_prevents_the_proof, setup)
{
	outlets_plan("a|other", 1);
	is(power_by(fence_test), QD_POWER_UNKNOWN);
	file("off-a", 0644, "");
	file("off-other", 0644, "");
	is(power_by(fence_power_of_methods), QD_POWER_UNKNOWN);
}

TEST(all_power_devices_of_pacemaker_must_agree, setup)
{
	plan(&config, 2, "");
	cib_write("", FOR_N2("a", "fence_apc") FOR_N2("b", "fence_apc") FOR_N2("c", "fence_kdump"));
	file("list", 0644, "a b c");
	is(power_by(fence_pacemaker_test), QD_POWER_ON);
	file("status-a", 0644, OFF_STATUS);
	is(power_by(fence_power_of_pacemaker), QD_POWER_UNKNOWN);
	file("status-b", 0644, "1");
	is(power_by(fence_power_of_pacemaker), QD_POWER_UNKNOWN);
	file("status-b", 0644, OFF_STATUS);
	is(power_by(fence_power_of_pacemaker), QD_POWER_OFF);
	assert_null(strstr(calls(), "query c"));
}

/* The agents look only whether these parameters are present. */
static const char *const loose_parameters[] = {
	"missing_as_off=1",	 "missing-as-off=true",	 "missing_as-off=on",
	"missing-as_off=yes",	 "missing_as_off=false", "network_fencing=0",
	"network-fencing=false",
};

TEST(parameter_that_widens_off_prevents_the_proof_of_a_method, setup)
{
	char device[64];

	file("off-a", 0644, "");
	for (size_t i = 0; i < sizeof(loose_parameters) / sizeof(loose_parameters[0]); i++) {
		memset(&config, 0, sizeof(config));
		(void)snprintf(device, sizeof(device), "a\n%s", loose_parameters[i]);
		outlets_plan(device, 1);
		is(power_by(fence_power_of_methods), QD_POWER_UNKNOWN);
	}
}

CASE(test_of_a_method_with_missing_as_off_promises_no_proof, setup,
     outlets_plan("a\nmissing_as_off=1", 1), is(power_by(fence_test), QD_POWER_UNKNOWN))

/* Return what follows if the device "a" among these resources reports n2 as off. */
static enum qd_power off_in_cib(const char *resources)
{
	plan(&config, 2, "");
	cib_write("", resources);
	file("list", 0644, "a");
	file("status-a", 0644, OFF_STATUS);
	return power_by(fence_power_of_pacemaker);
}

#define MISSING_AS_OFF NVPAIR("missing_as_off", "true")
#define APC(id, pairs) DEVICE(id, "fence_apc", pairs)
#define SHARED_PAIR    "<nvpair id-ref='x'/>"
#define LOOSE_TEMPLATE                                                                                  \
	"<template id='t' class='stonith' type='fence_apc'><instance_attributes id='s'>" MISSING_AS_OFF \
	"</instance_attributes></template>"

CASE(missing_as_off_in_the_cib_prevents_the_proof, setup,
     is(off_in_cib(APC("a", MISSING_AS_OFF)), QD_POWER_UNKNOWN))
CASE(false_missing_as_off_in_the_cib_prevents_the_proof, setup,
     is(off_in_cib(APC("a", NVPAIR("missing-as-off", "false"))), QD_POWER_UNKNOWN))
CASE(false_network_fencing_in_the_cib_prevents_the_proof, setup,
     is(off_in_cib(APC("a", NVPAIR("network_fencing", "false"))), QD_POWER_UNKNOWN))
CASE(missing_as_off_of_a_template_prevents_the_proof, setup,
     is(off_in_cib(LOOSE_TEMPLATE "<primitive id='a' template='t'/>"), QD_POWER_UNKNOWN))
CASE(missing_as_off_by_reference_prevents_the_proof, setup,
     is(off_in_cib(APC("a", SHARED_PAIR) APC("b", MISSING_AS_OFF)), QD_POWER_UNKNOWN))
CASE(reference_to_another_parameter_leaves_the_proof, setup,
     is(off_in_cib(APC("a", SHARED_PAIR) APC("b", NVPAIR("username", "u"))), QD_POWER_OFF))
CASE(missing_as_off_of_another_device_leaves_the_proof, setup,
     is(off_in_cib(APC("a", "") APC("b", MISSING_AS_OFF)), QD_POWER_OFF))
