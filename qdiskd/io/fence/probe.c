/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out how well this node is placed to run the services after a network failure.
 *
 * The daemon starts these probes when corosync's traffic stalls (qd_prober.h). Each sends its
 * findings as a FENCE_MSG_RESULT. An inconclusive probe sends nothing. */
#include "session.h"

#include <string.h>
#include <sys/param.h>

#include "io/config/agent_args.h"
#include "io/config/known_agents.h"
#include "io/corosync/cs.h"
#include "io/pacemaker/tools.h"
#include "io/system/clock.h"
#include "io/system/neighbor.h"
#include "io/system/network.h"

/* When a failed request to a fence device is repeated, counted from its start. */
#define RETRY_AFTER_MS 2500u

/* The limit for the ping of a fence device. ping's own timeout does not cover name resolution. */
#define DEVICE_PING_LIMIT_MS 2000u

/* How long the gateway has to answer, as in ping's option -w1, and how often the carrier is checked
 * meanwhile. */
#define GATEWAY_WAIT_MS	  1000u
#define GATEWAY_PERIOD_MS 100u

/* The exit status with which ping reports that no reply has arrived. */
#define PING_NO_REPLY 1

enum fence_outcome fence_probe_result(const struct fence_session *s, uint32_t flags,
				      const char *finding)
{
	fence_log(s, FENCE_MSG_RESULT, "%u %s", flags, finding);
	return FENCE_SUCCEEDED;
}

/* ---- The fence device of another node ---- */

/* A test of one fence device, which returns true if the device passes. */
typedef bool (*device_test_fn)(struct fence_session *s, const struct qd_config *config,
			       const struct qd_fence_device *device);

/* Many agents need longer to log in than corosync needs to form a membership, so their answer comes
 * too late for the ranking. A ping shows at once whether this node can still reach the device. */
bool fence_address_answers(struct fence_session *s, const char *address)
{
	/* ping counts an ICMP redirect like a reply, so it must wait for two of them. */
	const struct runner_command ping = {
		.agent = "ping", .args = { "-nqc2", "-i0.02", "-W0.3", "--", address }
	};
	struct runner_job job = { .output = NULL };

	if (!address[0])
		return false;
	runner_job_start(&s->runner, &job, ping);
	return runner_job_finish(&s->runner, &job, DEVICE_PING_LIMIT_MS) == 0;
}

static bool device_answers_ping(struct fence_session *s, const struct qd_config *config,
				const struct qd_fence_device *device)
{
	char address[QD_NODE_NAME_LEN];

	return agent_args_get(qd_config_text(config, device->args), "ip ipaddr", address,
			      sizeof(address)) &&
	       fence_address_answers(s, address);
}

/* All nodes probe at the same moment, and a device that they share may allow only one session. A
 * request that fails early is therefore repeated once. The node is running, so a device that
 * reports it as off would not fence it. An agent that cannot report anything is assumed to
 * work. */
static bool device_answers_agent(struct fence_session *s, const struct qd_config *config,
				 const struct qd_fence_device *device)
{
	const char *agent = qd_config_text(config, device->agent),
		   *args = qd_config_text(config, device->args);
	const uint64_t retry_ms = clock_now_ms() + RETRY_AFTER_MS;
	char error[RUNNER_TAIL + 1];
	enum fence_status status = fence_agent_status(s, agent, args, error);
	const uint64_t now_ms = clock_now_ms();

	if (status == FENCE_STATUS_FAILED && now_ms < retry_ms) {
		clock_pause((int)(retry_ms - now_ms));
		status = fence_agent_status(s, agent, args, error);
	}
	s->probe_assumes |= status == FENCE_STATUS_UNSUPPORTED;
	return status != FENCE_STATUS_FAILED && status != FENCE_STATUS_OFF;
}

/* fence_kdump only listens for a crashed node, so it cannot fence one that is running. */
static bool turns_something_off(struct fence_session *s, const char *agent, const char *args)
{
	return agent_args_action(args) != AGENT_ACTION_ON &&
	       !agent_has_trait(agent, AGENT_NEEDS_CRASH) &&
	       fence_agent_effect(s, FENCE_IN_CONF, agent, args) != FENCE_EFFECT_NONE;
}

/* A method passes if it has devices that turn something off, and all of those pass. */
static bool method_passes(struct fence_session *s, const struct qd_config *config,
			  const struct qd_fence_method *method, device_test_fn test)
{
	bool answered = false;

	for (uint32_t i = 0; i < method->device_count; i++) {
		const char *agent = qd_config_text(config, method->device[i].agent);
		const char *args = qd_config_text(config, method->device[i].args);

		if (!turns_something_off(s, agent, args))
			continue;
		if (!test(s, config, &method->device[i]))
			return false;
		answered = true;
	}
	return answered;
}

static bool node_passes(struct fence_session *s, const struct qd_config *config,
			const struct qd_config_node *node, device_test_fn test)
{
	for (uint32_t i = 0; i < node->method_count; i++) {
		if (method_passes(s, config, &node->method[i], test))
			return true;
	}
	return false;
}

/* The agent's result replaces that of the ping. */
enum fence_outcome fence_probe_device(struct fence_session *s)
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);

	if (!node || !node->method_count)
		return fence_pacemaker_probe(s, /* may_log_in */ true);
	if (node_passes(s, config, node, device_answers_ping))
		(void)fence_probe_result(s, QD_EXT_CAN_FENCE, FENCE_PROBE_PING);
	if (node_passes(s, config, node, device_answers_agent))
		return fence_probe_result(s, QD_EXT_CAN_FENCE,
					  s->probe_assumes ? FENCE_PROBE_ASSUMED
							   : FENCE_PROBE_ANSWER);
	(void)fence_probe_result(s, 0, FENCE_PROBE_NO_ANSWER);

	/* The result of Pacemaker's devices, if any, replaces that one. */
	if (fence_pacemaker_has_own_devices(s))
		(void)fence_pacemaker_probe(s, /* may_log_in */ true);
	return FENCE_SUCCEEDED;
}

enum fence_outcome fence_probe_ping(struct fence_session *s)
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);

	if (node && node_passes(s, config, node, device_answers_ping))
		return fence_probe_result(s, QD_EXT_CAN_FENCE, FENCE_PROBE_PING);
	if (node && node->method_count && !fence_pacemaker_has_own_devices(s))
		return FENCE_UNDEFINED;
	return fence_pacemaker_probe(s, /* may_log_in */ false);
}

static bool device_is_reachable(struct fence_session *s, const struct qd_config *config,
				const struct qd_fence_device *device)
{
	char error[RUNNER_TAIL + 1];

	return fence_agent_status(s, qd_config_text(config, device->agent),
				  qd_config_text(config, device->args),
				  error) != FENCE_STATUS_FAILED;
}

static bool device_is_any(struct fence_session *s, const struct qd_config *config,
			  const struct qd_fence_device *device)
{
	(void)s, (void)config, (void)device;
	return true;
}

static bool devices_answer(struct fence_session *s)
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);

	if (!node || !node->method_count)
		return fence_pacemaker_devices_answer(s);
	if (node_passes(s, config, node, device_answers_ping) ||
	    node_passes(s, config, node, device_is_reachable))
		return true;
	if (fence_pacemaker_has_own_devices(s))
		return fence_pacemaker_devices_answer(s);

	/* With only fence_kdump, there is nothing to probe. */
	return !node_passes(s, config, node, device_is_any);
}

enum fence_outcome fence_probe_race(struct fence_session *s)
{
	if (devices_answer(s))
		return fence_probe_result(s, QD_EXT_CAN_FENCE, FENCE_PROBE_ANSWER);
	return fence_probe_result(s, 0, FENCE_PROBE_NO_ANSWER);
}

/* ---- The network ---- */

/* The addresses that show which networks the cluster uses. */
struct cluster_addresses {
	struct sockaddr_storage link[CS_LINKS_MAX]; /* this node's addresses in corosync */
	int link_count;				    /* at least 1 */
	const struct cib *cib;			    /* has those of the services; may be NULL */
};

/* Report it, and return true, if no link has carrier. */
static bool carrier_loss_report(const struct fence_session *s, const struct cluster_addresses *a)
{
	for (int i = 0; i < a->link_count; i++) {
		if (network_has_carrier(&a->link[i]) != 0)
			return false;
	}
	(void)fence_probe_result(s, QD_EXT_NO_CARRIER, "no corosync link has carrier");
	return true;
}

/* A gateway on another network, such as one for management, shows nothing about the cluster's. */
static bool cluster_uses(const char *interface, const void *arg)
{
	const struct cluster_addresses *a = arg;

	for (int i = 0; i < a->link_count; i++) {
		if (network_is_on_link(interface, &a->link[i]))
			return true;
	}
	for (uint32_t i = 0; a->cib && i < a->cib->address_count; i++) {
		if (network_is_on_link(interface, &a->cib->address[i]))
			return true;
	}
	return false;
}

/* Wait for the running ping, and return true as soon as the gateway answers it or `neighbor`, which may be
 * NULL. Most gateways answer the ping before the first request to `neighbor`. A silent one takes a second,
 * so a node that `has_carrier` keeps checking that. */
static bool gateway_await(struct fence_session *s, const struct cluster_addresses *a,
			  struct runner_job *ping, struct neighbor *neighbor, bool has_carrier)
{
	for (uint64_t ms = 0; ms < s->task.base_timeout_ms; ms = clock_now_ms() - ping->start_ms) {
		const bool ended = runner_job_wait(&s->runner, ping, ms + GATEWAY_PERIOD_MS);
		/* A ping that is rejected ends at once. */
		const bool is_over =
			ended && (!neighbor || clock_now_ms() >= ping->start_ms + GATEWAY_WAIT_MS);

		if (ended && runner_job_finish(&s->runner, ping, 0) == 0)
			return true;
		if (neighbor &&
		    neighbor_answers(neighbor, ended && !is_over ? GATEWAY_PERIOD_MS : 0))
			return true;
		if (is_over)
			break;
		has_carrier = has_carrier && !carrier_loss_report(s, a);
	}
	return false;
}

/* Return 0 if the gateway answers. Otherwise return the exit status of ping, or -1 if that has not ended in
 * time. */
static int gateway_ask(struct fence_session *s, const struct cluster_addresses *a,
		       const struct network_gateway *gateway, bool has_carrier)
{
	const struct runner_command ping = {
		.agent = "ping", .args = { "-nqc1", "-i0.2", "-w1", gateway->address }
	};
	struct runner_job job = { .output = NULL };
	struct neighbor neighbor;
	const bool is_open = neighbor_open(&neighbor, gateway->address, gateway->interface) == 0;
	bool answers;
	int status;

	runner_job_start(&s->runner, &job, ping);
	answers = gateway_await(s, a, &job, is_open ? &neighbor : NULL, has_carrier);
	status = runner_job_finish(&s->runner, &job, 0);
	if (is_open)
		neighbor_close(&neighbor);
	return answers ? 0 : status;
}

enum fence_outcome fence_probe_network(struct fence_session *s)
{
	struct network_gateway gateway;
	struct cluster_addresses addresses = { .cib = NULL };
	bool has_carrier;
	int status;

	addresses.link_count = cs_link_addresses(s->task.self_id, addresses.link);
	if (addresses.link_count <= 0)
		return FENCE_UNDEFINED;
	has_carrier = !carrier_loss_report(s, &addresses);
	addresses.cib = fence_session_cib(s);
	if (!network_gateway(cluster_uses, &addresses, &gateway))
		return fence_probe_result(
			s, 0,
			"there is no default gateway on a network of corosync or of the services");
	status = gateway_ask(s, &addresses, &gateway, has_carrier);
	if (status == 0)
		return fence_probe_result(s, QD_EXT_GATEWAY_ANSWERS, "the default gateway answers");
	if (status == PING_NO_REPLY)
		return fence_probe_result(s, QD_EXT_GATEWAY_SILENT,
					  "the default gateway does not answer");
	return fence_probe_result(s, 0, "ping has failed, so the default gateway was not tested");
}

/* ---- Pacemaker ---- */

static enum fence_outcome priority_probe(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	int status;

	if (!cib || !cib->compares_priorities)
		return FENCE_SUCCEEDED;
	status = pacemaker_top_priority(&s->runner, s->task.self_id, s->task.base_timeout_ms);
	if (status == 0)
		return fence_probe_result(s, QD_EXT_TOP_PRIORITY,
					  "priority-fencing-delay favors this node");
	if (status == PACEMAKER_NOT_FAVORED)
		return fence_probe_result(s, 0, "priority-fencing-delay does not favor this node");
	return fence_probe_result(
		s, 0, "crm_simulate has failed, so the priority of this node is unknown");
}

enum fence_outcome fence_probe_pacemaker(struct fence_session *s)
{
	struct pacemaker_cluster cluster;
	const struct pacemaker_nodes *nodes = &cluster.nodes;
	uint32_t promoted;

	if (pacemaker_cluster_fetch(&s->runner, NULL, s->task.base_timeout_ms, &cluster) != 0)
		return FENCE_UNDEFINED;
	if (!qd_has(nodes->online & ~nodes->standby, s->task.self_id))
		return fence_probe_result(s, 0, "this node is in standby or offline in Pacemaker");
	promoted = MIN(nodes->promoted[s->task.self_id - 1], QD_PROBE_PROMOTED);
	if (promoted)
		(void)fence_probe_result(s, QD_EXT_ACTIVE | QD_EXT_SERVING | promoted,
					 "Pacemaker runs a promoted instance on this node");
	else if (qd_has(nodes->serving, s->task.self_id))
		(void)fence_probe_result(s, QD_EXT_ACTIVE | QD_EXT_SERVING,
					 "Pacemaker runs services on this node");
	else
		(void)fence_probe_result(s, QD_EXT_ACTIVE,
					 "Pacemaker runs no service on this node");
	return priority_probe(s);
}
