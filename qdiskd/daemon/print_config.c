/* SPDX-License-Identifier: BSD-3-Clause */
/* Implement qdiskd -t: print the result of validation and the matching corosync.conf. */
#include "print_config.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "core/check/config_check.h"
#include "io/config/hosts.h"
#include "io/pacemaker/cib.h"
#include "daemon.h"
#include "exit_status.h"
#include "qd_score.h"
#include "core/params/corosync_conf.h"
#include "core/params/setting_table.h"

static void complain(const char *text)
{
	fprintf(stderr, "qdiskd: %s\n", text);
}

/* ---- corosync.conf ---- */

/* Output all of corosync.conf if cluster.conf lists the nodes, or else only the quorum section. */
static int corosync_conf_show(const struct daemon *d)
{
	static struct corosync_conf conf; /* large */
	char error[CONFIG_ERROR_LEN] = "";
	char lines[512];

	if (d->config.node_count == 0) {
		(void)qd_corosync_lines(&d->params, lines, sizeof(lines));
		printf("# lines for corosync.conf, the same on all nodes:\n%s", lines);
		return EXIT_OK;
	}
	if (!corosync_conf_write(&d->config, &d->params, &conf, error, sizeof(error))) {
		complain(error);
		return EXIT_CONFIG;
	}
	for (uint32_t i = 0; i < conf.remark_count; i++)
		complain(conf.remark[i]);
	printf("# corosync.conf, the same on all nodes:\n%s", conf.text);
	return EXIT_OK;
}

/* ---- The report ---- */

/* Only root and Pacemaker's users can look into the directory of the CIB. */
static bool pacemaker_may_be_configured(void)
{
	return access(CIB_FILE, F_OK) == 0 || errno != ENOENT;
}

/*
 * Print the common configuration mistakes that can be detected without the quorum disk. Violations
 * of the timing constraints have already been printed by startup_load_config().
 */
static void print_mistakes(const struct daemon *d)
{
	const struct hosts_loopback loopback = hosts_loopback_local(&d->config);
	const struct check_inputs inputs = { .config = &d->config,
					     .corosync = &d->cs_config,
					     .params = &d->params,
					     .findings = &d->findings,
					     .pacemaker = pacemaker_may_be_configured(),
					     .may_use_health = true,
					     .loopback_name = loopback.name,
					     .loopback_address = loopback.address };
	static struct check_report report; /* large */

	check_configuration(&inputs, &report);
	for (unsigned i = 0; i < report.count; i++) {
		const struct check_finding *c = &report.finding[i];

		if (c->severity != QD_SEV_INFO && c->remedy[0])
			fprintf(stderr, "qdiskd: %s; remedy: %s\n", c->text, c->remedy);
	}
}

/* Print the effective values of a topic as one comment, which ends with `suffix`. */
static void topic_print(enum setting_topic topic, const struct qd_params *p, const char *suffix)
{
	const char *separator = "# ";

	for_each_setting (r, NULL) {
		if (r->topic != topic)
			continue;
		if (setting_get(r, p) == QD_NEVER)
			printf("%s%s never", separator, r->name);
		else
			printf("%s%s %u%s", separator, r->name, setting_get(r, p),
			       r->is_ms ? " ms" : "");
		separator = ", ";
	}
	puts(suffix);
}

/* The commands are left out, because they may contain passwords. */
static void heuristics_print(const struct qd_config *config, const struct qd_params *p)
{
	struct qd_score score;

	qd_score_init(&score, config, p, 0);
	for (uint32_t i = 0; i < score.count; i++) {
		const struct qd_heuristic_state *h = &score.heuristic[i];

		printf("# heuristic %u: score %u, interval %u ms, tko %u, timeout %u ms\n", i + 1,
		       h->score, h->interval_ms, h->tko, h->timeout_ms);
	}
}

int print_config_report(const struct daemon *d)
{
	const struct qd_params *p = &d->params;

	print_mistakes(d);
	printf("# %s: %s\n", d->config.file,
	       d->findings.errors ? "rejected; see the errors above" : "valid");
	topic_print(TOPIC_TOTEM, p,
		    d->cs_config.known ? " (from the running corosync)"
				       : " (from this file or its defaults)");
	topic_print(TOPIC_TIMINGS, p, "");
	printf("# withdraw_timeout %llu ms, heartbeat_timeout %llu ms, "
	       "eviction_timeout %u ms\n",
	       (unsigned long long)qd_withdraw_timeout_ms(&p->timings),
	       (unsigned long long)qd_heartbeat_timeout_ms(&p->timings), p->eviction_timeout_ms);
	for (enum setting_topic topic = TOPIC_VOTING; topic < TOPIC_COUNT; topic++)
		topic_print(topic, p, "");
	if (!d->findings.errors)
		heuristics_print(&d->config, p);
	printf("# self-fence on heartbeat timeout: %s; fencing of failed nodes: %s\n",
	       p->self_fence_on_timeout ? "enabled" : "disabled",
	       p->fencing ? "enabled" : "disabled");
	if (d->config.quorum_dev_poll_ms != QD_UNSET)
		printf("# quorum_dev_poll %u is ignored; quorum.device.timeout replaces it\n",
		       d->config.quorum_dev_poll_ms);
	if (d->findings.timing_summary[0])
		printf("# Do not install this output: it is derived from the rejected timings.\n");
	return corosync_conf_show(d);
}
