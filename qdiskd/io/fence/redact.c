/* SPDX-License-Identifier: BSD-3-Clause */
/* Keep passwords in an agent's arguments out of logs, the status and terminals. */
#include "session.h"

#include <stdio.h>
#include <string.h>

/*
 * Parameters whose values may be shown, because the metadata of fence-agents describes them as a
 * flag, a number, a choice or a name. Metadata does not mark secrets, so every other parameter is
 * treated as one, including the unknown parameters of third-party agents.
 */
static const char harmless[] =
	" action agent api_path api_type api_version apitimeout apiversion aptpl auth"
	" baremetalsolution blade boot_option cipher cloud cmd_prompt command_prompt"
	" compute_domain connect_retries connect_timeout crosscableip debug debug_file delay"
	" devices disable_http_filter disable_ssl disable_timeout domain drac_version earlyexit"
	" endpoint_type errortimeout family force graceful hmc_version host_os hostname"
	" inet4_only inet6_only insecure instance_filtering ip ipaddr ipmitool_path"
	" ipmitool_timeout ipport lanplus limit load_on_activate logfile login login_timeout"
	" managed method missing_as_off msi namespace network_fencing no_shared_storage node_name"
	" nodeid nodename notls operation_timeout option page ping_count ping_good_count"
	" ping_interval ping_maxfail ping_targets ping_timeout plug plug_separator plugzonemap"
	" port port_as_ip power_timeout power_wait privlvl project project_domain project_name"
	" proxyport pve_node pve_node_auto quiet read_retries read_timeout readonly"
	" record_only redfish_uri region region_name retries retry_on retrysleep ribcl"
	" ribcl_version secure separator serial_port shell_timeout snmp_auth_prot snmp_priv_prot"
	" snmp_sec_level snmp_version ssh ssh_path ssl ssl_insecure ssl_secure"
	" stackdriver_logging status_file stonith_status_sleep sudo sudo_path suppress_errors"
	" switch systems_uri target telnet_path tenant_name timeout tls1.0 type udpport"
	" use_cookies use_sudo user_domain username uuid verbose verbose_level version vmtype"
	" vmware_datacenter vmware_type warntimeout zone ";

/* The agents treat '-' and '_' in names as the same. */
static bool key_is_secret(const char *key, size_t size)
{
	char word[QD_NODE_NAME_LEN];
	int n = snprintf(word, sizeof(word), " %.*s ", (int)size, key);

	for (char *c = word; *c; c++)
		*c = *c == '-' ? '_' : *c;
	return n < 0 || (size_t)n >= sizeof(word) || !strstr(harmless, word);
}

/*
 * Return the length of the longest secret in `args` that the text at `at` starts with, or of the
 * longest secret overall if `at` is NULL. Returns 0 if there is none.
 */
static size_t secret_at(const char *args, const char *at)
{
	size_t longest = 0;

	for (const char *line = args; *line;) {
		const char *end = strchrnul(line, '\n'),
			   *equal = memchr(line, '=', (size_t)(end - line));
		size_t size = equal ? (size_t)(end - equal) - 1 : 0;
		const bool longer_secret =
			size > longest && key_is_secret(line, (size_t)(equal - line));

		if (longer_secret && (!at || strncmp(at, equal + 1, size) == 0))
			longest = size;
		line = *end ? end + 1 : end;
	}
	return longest;
}

size_t fence_secret_longest(const char *args)
{
	return secret_at(args, NULL);
}

void fence_secret_mask(const char *args, const char *text, char *ret_text, size_t size)
{
	size_t used = 0;

	while (*text && used + 4 < size) {
		size_t secret = secret_at(args, text);

		if (secret) {
			memcpy(ret_text + used, "***", 3);
			used += 3;
			text += secret;
		} else {
			ret_text[used++] = *text++;
		}
	}
	ret_text[used] = '\0';
}
