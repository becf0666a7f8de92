/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Prints the XML metadata of the fence agent fence_qdisk.
 *
 * pcs and crmsh reject any parameter that an agent's metadata does not list. Because agent= can
 * wrap another agent, the metadata also lists the parameters of all agents of the fence-agents
 * project.
 */
#include "fence_metadata.h"

#include <stdio.h>
#include <string.h>

#include "status/server.h"

static const char head[] =
	"<?xml version=\"1.0\" ?>\n"
	"<resource-agent name=\"fence_qdisk\" shortdesc=\"Fence agent that cooperates with the quorum disk daemon\">\n"
	"<longdesc>fence_qdisk lets Pacemaker share the fencing that qdiskd starts as soon as a node fails, so that the node is fenced early and only once. Set agent to the real fence agent, such as fence_ipmilan, and add the parameters of that agent. Without agent, qdiskd uses the fence methods in cluster.conf. With method=lun, qdiskd writes a poison pill to the quorum disk and waits until the watchdog must have reset the node.</longdesc>\n"
	"<vendor-url>qdisk(5)</vendor-url>\n"
	"<parameters>\n";

/* The parameters that fence_qdisk itself interprets. */
static const struct {
	const char *name, *more, *getopt, *content, *text;
} own_parameters[] = {
	{ "action", "required=\"1\"", "-o, --action=[action]",
	  "type=\"string\" default=\"reboot\" /", "Fencing action" },
	{ "plug", "required=\"1\" obsoletes=\"port\"", "-n, --plug=[node]", "type=\"string\" /",
	  "Name or ID of the node, as in corosync.conf" },
	{ "agent", "required=\"0\"", NULL, "type=\"string\" /",
	  "Fence agent to wrap, such as fence_ipmilan" },
	{ "method", "required=\"0\"", "-m, --method=[method]",
	  "type=\"select\" default=\"configured\">\n\t\t\t<option value=\"configured\" />\n"
	  "\t\t\t<option value=\"lun\" />\n\t\t</content",
	  "Use the fence setting of qdiskd (configured) or a poison pill (lun)" },
	{ "timeout", "required=\"0\"", "-t, --timeout=[seconds]", "type=\"second\" /",
	  "How long to wait for the outcome; by default, as long as qdiskd is fencing" },
	{ "socket_path", "required=\"0\"", "-S, --socket-path=[path]",
	  "type=\"string\" default=\"" STATUS_SOCKET "\" /", "Socket of qdiskd" },
	{ "verbose", "required=\"0\"", "-v, --verbose", "type=\"boolean\" /",
	  "Print each request to qdiskd and its reply" },
};

static const char tail[] = "</parameters>\n"
			   "<actions>\n"
			   "\t<action name=\"on\" automatic=\"0\" />\n"
			   "\t<action name=\"off\" />\n"
			   "\t<action name=\"reboot\" />\n"
			   "\t<action name=\"status\" />\n"
			   "\t<action name=\"list\" />\n"
			   "\t<action name=\"monitor\" />\n"
			   "\t<action name=\"metadata\" />\n"
			   "\t<action name=\"validate-all\" />\n"
			   "</actions>\n"
			   "</resource-agent>\n";

/*
 * The parameters of wrapped agents, except for those that fence_qdisk has too. "port" is omitted
 * because it is the old name of "plug": an agent that received both might use either one.
 */
static const char wrapped_agent_parameters[] =
	"access_key amttool_path api_path api_type api_version apikey apitimeout apiversion aptpl "
	"auth auth_url baremetalsolution boot_option boto3_debug cacert cipher cloud cmd_prompt "
	"command_prompt community compute_domain connect_retries connect_timeout cookie_file "
	"corosync_cmap_path crn crosscableip debug debug_file delay devices disable_http_filter "
	"disable_ssl disable_timeout domain drac_version earlyexit email endpoint_type "
	"errortimeout exec family filter force gnutlscli_path graceful hexadecimal_kg hidden_page "
	"hmc_version host_os identity_file inet4_only inet6_only insecure instance "
	"instance_filtering ip ipaddr ipmitool_path ipmitool_timeout ipport key key_value "
	"kubeconfig lanplus limit load_on_activate logfile login login_timeout managed "
	"missing_as_off mpathpersist_path msi namespace network_fencing no_shared_storage "
	"node_name notls openrc openstack_path operation_timeout page passwd passwd_script "
	"password password_script ping_count ping_good_count ping_interval ping_maxfail "
	"ping_targets ping_timeout plug_separator plugzonemap port_as_ip power_timeout power_wait "
	"powerman_path privlvl project project_domain project_domain_name project_name proxy "
	"proxyhost proxyport pve_node pve_node_auto quiet ram_role random_sleep_range read_retries "
	"read_timeout readonly record_only redfish_uri region region_name resourceGroup retries "
	"retry_on retrysleep ribcl ribcl_version runonfail runonwarn sbd_path secret_key secure "
	"serial_port serviceaccount session_url sg_persist_path sg_turs_path shell_timeout "
	"snmp_auth_prot snmp_priv_passwd snmp_priv_passwd_script snmp_priv_prot snmp_sec_level "
	"snmp_version snmpget_path snmpset_path snmpwalk_path ssh ssh_options ssh_path ssl "
	"ssl_insecure ssl_secure stackdriver_logging status_file stonith_status_sleep store_path "
	"suborg subscriptionId sudo sudo_path suppress_errors switch systems_uri target "
	"telnet_path tenant_name tenantId tls1.0 tlscacert tlscert tlskey token token_file type "
	"use_cookies use_sudo user_domain user_domain_name username uuid vboxmanage_path "
	"verbose_level vgs_path vmtype vmware_datacenter vmware_type warntimeout zone";

static void parameter_show(const char *name, int size, const char *more, const char *getopt,
			   const char *content, const char *text)
{
	(void)printf("\t<parameter name=\"%.*s\" unique=\"0\" %s>\n", size, name, more);
	if (getopt)
		(void)printf("\t\t<getopt mixed=\"%s\" />\n", getopt);
	(void)printf(
		"\t\t<content %s>\n\t\t<shortdesc lang=\"en\">%s</shortdesc>\n\t</parameter>\n",
		content, text);
}

bool fence_metadata_show(void)
{
	(void)fputs(head, stdout);
	for (size_t i = 0; i < sizeof(own_parameters) / sizeof(own_parameters[0]); i++)
		parameter_show(own_parameters[i].name, (int)strlen(own_parameters[i].name),
			       own_parameters[i].more, own_parameters[i].getopt,
			       own_parameters[i].content, own_parameters[i].text);
	for (const char *at = wrapped_agent_parameters; *at; at += strspn(at, " ")) {
		int size = (int)strcspn(at, " ");

		parameter_show(at, size, "required=\"0\"", NULL, "type=\"string\" /",
			       "Passed to the wrapped agent");
		at += size;
	}
	(void)fputs(tail, stdout);
	return fflush(stdout) == 0 && !ferror(stdout);
}
