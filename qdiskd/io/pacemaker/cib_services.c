/* SPDX-License-Identifier: BSD-3-Clause */
/* Read what the CIB says about DLM, the health agent and addresses. See cib_internal.h. */
#include "cib_internal.h"

#include <arpa/inet.h>
#include <string.h>

static bool has_dlm(const xmlNode *resources)
{
	static const char agents[] = "controld lvmlockd clvm";

	for_each_below (e, resources, "primitive") {
		if (cib_is_one_of(e, "type", agents))
			return true;
	}
	for_each_element (e, resources, "template") {
		if (cib_is_one_of(e, "type", agents))
			return true;
	}
	return cib_may_be(resources, "fstype", "gfs2 ocfs2");
}

/* ---- The health agent ---- */

/* Return the target-role of a member of a clone. It may inherit that from its group or the clone. */
static const char *role_in_clone(const struct cib *cib, const xmlNode *clone, const xmlNode *e)
{
	const char *role = NULL;

	for (; !role && e != clone->parent; e = e->parent)
		role = cib_role(e, NULL);
	return role ? role : cib_role(cib_section(cib, "rsc_defaults"), NULL);
}

static bool has_health_agent(const struct cib *cib)
{
	for_each_element (clone, cib_section(cib, "resources"), "clone") {
		for_each_below (e, clone, "primitive") {
			if (xml_is(e, "provider", "qdisk") && xml_is(e, "type", "health") &&
			    !cib_role_is_stopped(role_in_clone(cib, clone, e)))
				return true;
		}
	}
	return false;
}

static bool has_health_rule(const xmlNode *constraints)
{
	bool missing = false, red = false;

	for_each_below (e, constraints, "expression") {
		if (!xml_is(e, "attribute", "qdisk-health"))
			continue;
		missing |= xml_is(e, "operation", "not_defined");
		red |= xml_is(e, "value", "red");
	}
	return missing && red;
}

/* ---- The addresses of the services ---- */

static bool address_parse(const char *text, struct sockaddr_storage *ret)
{
	struct sockaddr_in ipv4 = { .sin_family = AF_INET };
	struct sockaddr_in6 ipv6 = { .sin6_family = AF_INET6 };

	if (inet_pton(AF_INET, text, &ipv4.sin_addr) == 1)
		memcpy(ret, &ipv4, sizeof(ipv4));
	else if (inet_pton(AF_INET6, text, &ipv6.sin6_addr) == 1)
		memcpy(ret, &ipv6, sizeof(ipv6));
	else
		return false;
	return true;
}

static void addresses_read(const xmlNode *resources, struct cib *cib)
{
	for_each_below (e, resources, "primitive") {
		const char *ip = cib_is_one_of(e, "type", "IPaddr IPaddr2")
					 ? cib_value_below(e, "ip")
					 : NULL;

		if (ip && cib->address_count < CIB_ADDRESSES_MAX &&
		    address_parse(ip, &cib->address[cib->address_count]))
			cib->address_count++;
	}
}

void cib_services_read(struct cib *cib)
{
	cib->has_dlm = has_dlm(cib_section(cib, "resources"));
	cib->has_health_agent = has_health_agent(cib);
	cib->has_health_rule = has_health_rule(cib_section(cib, "constraints"));
	addresses_read(cib_section(cib, "resources"), cib);
}
