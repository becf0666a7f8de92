/* SPDX-License-Identifier: BSD-3-Clause */
/* Have the fencer run the action "off" of one device, as it runs a status query: with the device's
 * parameters, secrets and host map, but without an operation that it would announce to the controller.
 *
 * The fencer's library offers that request only for the actions that change nothing, so this file builds
 * the message itself. Its form is no public interface of Pacemaker. A fencer that does not understand it
 * refuses it, and the caller then makes an ordinary request. This file is part of qdisk-fencer-client. */
#include "fencer_client.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <crm/common/ipc.h>
#include <crm/stonith-ng.h>

#include "io/system/ipc_owner.h"
#include "tools.h"
#include "xml.h"

/* Pacemaker 3 has deprecated this function without a public successor, so the program must also run without
 * it. */
/* NOLINTNEXTLINE(readability-redundant-declaration): only the headers of Pacemaker 2 declare it */
extern bool crm_ipc_connect(crm_ipc_t *client) __attribute__((weak));

static void text_set(xmlNode *e, const char *name, const char *text)
{
	(void)xmlNewProp(e, BAD_CAST name, BAD_CAST text); /* an incomplete message is refused */
}

static void number_set(xmlNode *e, const char *name, int number)
{
	char text[sizeof("-2147483648")];

	(void)snprintf(text, sizeof(text), "%d", number);
	text_set(e, name, text);
}

/* Return the message, which belongs to `doc`. */
static xmlNode *request_make(xmlDoc *doc, const char *device, const char *node, int timeout_s)
{
	xmlNode *request = xmlNewDocNode(doc, NULL, BAD_CAST "stonith_command", NULL);
	xmlNode *data = xmlNewChild(request, NULL, BAD_CAST "st_calldata", NULL);
	xmlNode *action = xmlNewChild(data, NULL, BAD_CAST "st_device_id", NULL);

	(void)xmlDocSetRootElement(doc, request); /* there is no earlier one */
	text_set(request, "t", "stonith-ng");
	text_set(request, "st_op", "st_execute");
	text_set(request, "st_clientname", FENCER_CLIENT);
	number_set(request, "st_callid", 1);
	number_set(request, "st_callopt", st_opt_sync_call);
	number_set(request, "st_timeout", timeout_s);
	text_set(action, "st_device_id", device);
	text_set(action, "st_device_action", "off");
	text_set(action, "st_target", node);
	return request;
}

/* A success counts only if the reply names the device, as the fencer does once the agent has run. */
static int status_of(const xmlNode *reply, const char *device)
{
	const char *text = xml_get(reply, "st_rc");
	const long rc = text ? strtol(text, NULL, 10) : -EPROTO;

	if (rc == -ENODEV || rc == -EPROTO || rc == -EOPNOTSUPP || rc == -EINVAL || rc == -EACCES)
		return PACEMAKER_REFUSED;
	if (rc != 0)
		return rc == -ETIME ? PACEMAKER_TIMED_OUT : PACEMAKER_AGENT_FAILED;
	return xml_is(reply, "st_device_id", device) ? 0 : PACEMAKER_REFUSED;
}

/* The fencer limits the agent, and the caller of this program limits the wait for the fencer. */
int fencer_off(const char *device, const char *node, int timeout_s)
{
	crm_ipc_t *fencer = crm_ipc_new("stonith-ng", /* max_size */ 0);
	xmlDoc *doc = xmlNewDoc(BAD_CAST "1.0");
	int status = PACEMAKER_REFUSED;
	xmlNode *reply = NULL;

	if (crm_ipc_connect && fencer && doc &&
	    ipc_owner_check(IPC_PACEMAKER, IPC_FENCER, NULL) == 0 && crm_ipc_connect(fencer)) {
		const int rc = crm_ipc_send(fencer, request_make(doc, device, node, timeout_s),
					    crm_ipc_client_response, QD_MS_MAX, &reply);

		status = rc >= 0 && reply ? status_of(reply, device) : PACEMAKER_AGENT_FAILED;
		crm_ipc_close(fencer);
	}
	xmlFreeDoc(reply ? reply->doc : NULL);
	xmlFreeDoc(doc);
	crm_ipc_destroy(fencer);
	return status;
}
