/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/io/config/agent_metadata.c, which parses a fence agent's metadata and checks the
 * configured arguments against it. The sample metadata follows Debian's fence-agents package.
 */
#include "io/config/agent_metadata.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../test.h"

#define HEAD                                                                             \
	"<?xml version=\"1.0\" ?>\n<resource-agent name=\"fence_x\" shortdesc=\"X\" >\n" \
	"<longdesc>X &amp; Y</longdesc>\n<parameters>\n"
#define TAIL \
	"</parameters>\n<actions><action name=\"on\" automatic=\"0\"/></actions>\n</resource-agent>\n"
#define PARAMETER(name, more, option, content)                                               \
	"\t<parameter name=\"" name "\" unique=\"0\" " more ">\n\t\t<getopt mixed=\"" option \
	"\" />\n\t\t" content "\n\t\t<shortdesc lang=\"en\">S</shortdesc>\n\t</parameter>\n"
#define STRING "<content type=\"string\" />"

static const char apc[] = HEAD PARAMETER("action", "required=\"1\"", "-o, --action=[action]",
					 "<content type=\"string\" default=\"reboot\" />")
	PARAMETER("ip", "required=\"1\" obsoletes=\"ipaddr\"", "-a, --ip=[ip]", STRING) PARAMETER(
		"ipaddr", "required=\"1\" deprecated=\"1\"", "-a, --ip=[ip]", STRING)
		PARAMETER("username", "required=\"1\" obsoletes=\"login\"", "-l, --username=[name]",
			  STRING) PARAMETER("password", "required=\"0\" obsoletes=\"passwd\"",
					    "-p, --password=[password]",
					    STRING) PARAMETER("plug",
							      "required=\"1\" obsoletes=\"port\"",
							      "-n, --plug=[id]", STRING)
			PARAMETER("command_prompt", "required=\"1\"",
				  "-c, --command-prompt=[prompt]",
				  "<content type=\"string\" default=\"[&apos;\\n&gt;&apos;]\" />")
				PARAMETER(
					"snmp_version", "required=\"0\"", "-d, --snmp-version=[v]",
					"<content type=\"select\"><option value=\"1\" /></content>")
					TAIL;

static struct clusterconf_agent agent;
static char findings[1024];

static void on_finding(void *arg, enum clusterconf_wrong kind, bool device, const char *attribute,
		       const char *other)
{
	size_t used = strlen(findings);

	(void)arg;
	(void)snprintf(findings + used, sizeof(findings) - used, "%s%s%s%s ",
		       kind == CLUSTERCONF_MISSING_ATTRIBUTE ? "-"
		       : device				     ? "device:"
							     : "fencedevice:",
		       attribute, *other ? "/" : "", other);
}

/*
 * Check `args` against the metadata and return the findings, each followed by a space. A missing
 * attribute appears as "-name", or as "-name/old_name" if it has an older name. An unknown
 * attribute appears as "device:name" or "fencedevice:name", depending on the element that set it.
 */
static const char *check_args(const char *xml, const char *args)
{
	findings[0] = '\0';
	assert_int_equal(clusterconf_agent(xml, strlen(xml), &agent), 0);
	clusterconf_agent_check(&agent, args, on_finding, NULL);
	return findings;
}

CASE(valid_arguments_cause_no_findings, NULL,
     assert_string_equal(
	     check_args(
		     apc,
		     "plug=7\nnodename=n1\nagent=fence_apc\nip=192.0.2.1\nusername=u\npassword=p\n"),
	     ""))
CASE(obsolete_attribute_names_are_accepted, NULL,
     assert_string_equal(
	     check_args(
		     apc,
		     "port=7\nnodename=n1\nagent=fence_apc\nipaddr=192.0.2.1\nlogin=u\npasswd=p\n"),
	     ""))
CASE(standard_cman_attributes_are_never_reported_as_unknown, NULL,
     assert_string_equal(check_args(apc,
				    "action=off\noption=off\ndelay=5\nport=7\nnodename=n1\nagent="
				    "a\nname=x\nip=i\nlogin=u\n"),
			 ""))

static void on_missing(void *arg, const char *path)
{
	(void)arg;
	(void)snprintf(findings + strlen(findings), sizeof(findings) - strlen(findings), "%s ",
		       path);
}

/*
 * Debian's fence-agents package does not install ipmitool. Without this check, the administrator
 * would find out only when the first node has to be fenced.
 */
TEST(missing_helper_programs_are_reported)
{
	static const char ipmi[] =
		HEAD PARAMETER("ipmitool_path", "required=\"0\"", "--ipmitool-path=[path]",
			       "<content type=\"string\" default=\"/nowhere/ipmitool\" />")
			PARAMETER("snmpget_path", "required=\"0\"", "--snmpget-path=[path]",
				  "<content type=\"string\" default=\"/bin/sh\" />")
				PARAMETER("telnet_path", "required=\"0\"", "--telnet-path=[path]",
					  "<content type=\"string\" default=\"/nowhere/telnet\" />")
					TAIL;

	assert_int_equal(clusterconf_agent(ipmi, sizeof(ipmi) - 1, &agent), 0);
	findings[0] = '\0';
	clusterconf_agent_programs(&agent, "ip=192.0.2.1\n", on_missing, NULL);
	assert_string_equal(findings, "/nowhere/ipmitool ");
	findings[0] = '\0';
	clusterconf_agent_programs(&agent, "ipmitool_path=/opt/ipmitool\n", on_missing, NULL);
	assert_string_equal(findings, "");
}

CASE(unknown_attribute_is_reported_with_its_element, NULL,
     assert_string_equal(
	     check_args(apc,
			"plug=7\nprot=8\nnodename=n1\nagent=a\nip=i\nlogin=u\npasswrd=s3cret\n"),
	     "device:prot fencedevice:passwrd "))
CASE(hyphen_matches_underscore_in_attribute_names, NULL,
     assert_string_equal(
	     check_args(apc, "plug=7\nsnmp-version=1\nnodename=n1\nagent=a\nip=i\nlogin=u\n"), ""),
     assert_string_equal(
	     check_args(apc, "plug=7\nsnmp.version=1\nnodename=n1\nagent=a\nip=i\nlogin=u\n"),
	     "device:snmp.version "))
CASE(partial_match_of_attribute_name_is_reported_as_unknown, NULL,
     assert_string_equal(
	     check_args(apc, "plug=7\nnodename=n1\nagent=a\nipa=i\nip=i\nlogin=u\nusernames=\n"),
	     "fencedevice:ipa fencedevice:usernames "))

/* A required attribute is not missing if it has a default or is given under its other name. */
CASE(missing_attribute_is_reported_once_with_its_old_name, NULL,
     assert_string_equal(check_args(apc, "nodename=n1\nagent=a\nip=i\n"),
			 "-username/login -plug/port "),
     assert_string_equal(check_args(apc, ""), "-ip/ipaddr -username/login -plug/port "))

/*
 * This metadata resembles that of fence_scsi, which must run the action "on" on the target node
 * itself, and which identifies a node by its name.
 */
CASE(nodename_replaces_plug_for_storage_agent, NULL,
     assert_string_equal(
	     check_args(HEAD PARAMETER(
				"plug", "required=\"1\"", "",
				STRING) "</parameters><actions><action name=\"on\" on_target=\"1\" "
					"automatic=\"1\"/></actions></resource-agent>",
			"nodename=n1\nagent=a\n"),
	     ""))

TEST(nodename_replaces_plug_if_agent_declares_nodename)
{
	assert_string_equal(check_args(HEAD PARAMETER("plug", "required=\"1\"", "", STRING)
					       PARAMETER("nodename", "required=\"0\"", "", STRING)
						       TAIL,
				       "nodename=n1\nagent=a\n"),
			    "");
	assert_string_equal(check_args(HEAD PARAMETER("plug", "required=\"1\"", "", STRING) TAIL,
				       "nodename=n1\nagent=a\n"),
			    "-plug ");
}

static int parse_metadata(const char *xml)
{
	return clusterconf_agent(xml, strlen(xml), &agent);
}

TEST(malformed_metadata_is_rejected)
{
	assert_int_equal(parse_metadata(""), -EBADMSG);
	assert_int_equal(parse_metadata("usage: fence_x [options]\n"), -EBADMSG);
	assert_int_equal(parse_metadata("<html><parameter name=\"ip\"/></html>"), -EBADMSG);
	assert_int_equal(parse_metadata(HEAD PARAMETER("ip", "required=\"1\"", "", STRING)),
			 -EBADMSG); /* truncated */
	assert_int_equal(
		parse_metadata(
			"<resource-agent><parameter name=\"a\" name=\"b\"/></resource-agent>"),
		-EBADMSG);
	assert_int_equal(clusterconf_agent("<resource-agent>\0</resource-agent>", 34, &agent),
			 -EBADMSG);
}

TEST(metadata_may_have_a_document_type)
{
	is(parse_metadata(
		   "<?xml version=\"1.0\"?>\n<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
		   "<resource-agent><actions><action name=\"status\"/></actions></resource-agent>"),
	   0);
	assert_true(agent.has_status);
}

/* If the file were loaded, its default would name the action. */
TEST(document_type_is_not_loaded)
{
	static const char dtd[] = "<!ATTLIST action name CDATA \"status\">";
	const int fd = memfd_create("dtd", MFD_CLOEXEC);
	char xml[256];

	is(write(fd, dtd, strlen(dtd)), strlen(dtd));
	(void)snprintf(xml, sizeof(xml),
		       "<!DOCTYPE resource-agent SYSTEM \"/proc/self/fd/%d\">"
		       "<resource-agent><actions><action/></actions></resource-agent>",
		       fd);
	is(parse_metadata(xml), 0);
	(void)close(fd);
	assert_false(agent.has_status);
}

/* Return the action that an agent with these actions would reject, or "". */
static const char *rejected(const char *actions, const char *args, bool shares_method)
{
	static char action[AGENT_ACTION_LEN];

	(void)snprintf(agent.actions, sizeof(agent.actions), "%s", actions);
	return clusterconf_agent_rejects(&agent, args, shares_method, action) ? action : "";
}

TEST(action_is_rejected_if_a_complete_list_lacks_it)
{
	assert_string_equal(rejected("on off metadata", "action=reboot\n", false), "reboot");
	assert_string_equal(rejected("on off metadata", "action=reboot\n", true), "");
	assert_string_equal(rejected("on off metadata", "option=reboot\n", false), "");
	assert_string_equal(rejected("on off metadata", "action=poweroff\n", false), "");
	assert_string_equal(rejected("on off metadata", "option=of\n", true), "of");
	assert_string_equal(rejected("reboot metadata", "", true), "off");
	assert_string_equal(rejected("reboot metadata", "action=on\n", true), "");
	assert_string_equal(rejected("reboot", "action=off\n", false), "");
}

/* Entities would allow an entity expansion attack ("billion laughs") or the reading of other files. */
TEST(metadata_with_entities_is_rejected)
{
	assert_int_equal(
		parse_metadata(
			"<!DOCTYPE resource-agent [<!ENTITY a SYSTEM \"file:///etc/passwd\">]>\n"
			"<resource-agent><parameter name=\"&a;\"/></resource-agent>"),
		-EBADMSG);
}

TEST(metadata_depth_and_parameter_count_are_limited)
{
	static char xml[65536];
	size_t used;

	used = (size_t)snprintf(xml, sizeof(xml), "<resource-agent>");
	for (int i = 0; i < 1000; i++)
		used += (size_t)snprintf(xml + used, sizeof(xml) - used, "<a>");
	for (int i = 0; i < 1000; i++)
		used += (size_t)snprintf(xml + used, sizeof(xml) - used, "</a>");
	(void)snprintf(xml + used, sizeof(xml) - used, "</resource-agent>");
	assert_int_equal(parse_metadata(xml), -EBADMSG);

	used = (size_t)snprintf(xml, sizeof(xml), "<resource-agent><parameters>");
	for (unsigned i = 0; i < CLUSTERCONF_PARAMETERS_MAX; i++)
		used += (size_t)snprintf(xml + used, sizeof(xml) - used,
					 "<parameter name=\"p%u\"/>", i);
	(void)snprintf(xml + used, sizeof(xml) - used, "</parameters></resource-agent>");
	assert_int_equal(parse_metadata(xml), 0);
	(void)snprintf(xml + used, sizeof(xml) - used,
		       "<parameter name=\"p\"/></parameters></resource-agent>");
	assert_int_equal(parse_metadata(xml), -E2BIG);
}

TEST(long_parameter_name_is_truncated)
{
	char xml[512];

	(void)snprintf(
		xml, sizeof(xml),
		"<resource-agent><parameters><parameter name=\"%0100d\"/></parameters></resource-agent>",
		1);
	assert_int_equal(parse_metadata(xml), 0);
	assert_int_equal(strlen(agent.parameter[0].name), CLUSTERCONF_WORD_LEN - 1);
}
