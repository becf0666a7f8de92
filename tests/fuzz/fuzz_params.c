/* SPDX-License-Identifier: BSD-3-Clause */
/* See fuzz_params.h. */
#include "fuzz_params.h"

#include <string.h>

#include "fuzz.h"
#include "qd_params.h"

static void check_constraints(const struct qd_params *p, const struct qd_cs_config *cs_config)
{
	MUST(p->timings.interval_ms >= 1 && p->timings.tko >= QD_TKO_MIN);
	MUST(p->timings.interval_ms <= QD_INTERVAL_MS_MAX && p->timings.tko <= QD_CYCLES_MAX);
	/* Constraint device-timeout-max. */
	MUST(p->device_timeout_ms <= qd_withdraw_timeout_ms(&p->timings));
	/* Constraint recovery-within-token, or else sync-timeout-range. */
	MUST(qd_master_recovery_ms(&p->timings) < p->token_ms ||
	     p->sync_timeout_ms >= qd_min_sync_timeout_ms(&p->timings));
	MUST(p->node_count >= 1 && p->node_count <= QD_NODE_MAX);
	MUST(p->node_count == (uint32_t)__builtin_popcountll(p->nodes));
	MUST(!cs_config->known || qd_has(p->nodes, p->node_id));
	MUST(p->votes >= 1 && p->votes <= QD_VOTES_MAX);
	MUST(strnlen(p->node_name, sizeof(p->node_name)) < sizeof(p->node_name));
	MUST(qd_vote_expiry_wait_ms(p) < UINT32_MAX * 8ull);
}

const struct qd_params *fuzz_params_check(const struct qd_config *config,
					  const struct qd_cs_config *cs_config)
{
	static struct qd_findings findings;
	static struct qd_params params;
	char lines[1024];
	unsigned errors;

	memset(&findings, 0x77, sizeof(findings));
	memset(&params, 0, sizeof(params));
	errors = qd_params_resolve(config, cs_config, &params, &findings);
	MUST(errors == findings.errors);
	MUST(findings.count <= QD_FINDINGS_MAX);
	MUST(errors == 0 || findings.count > 0);
	for (uint32_t i = 0; i < findings.count; i++) {
		const char *text = findings.finding[i].text;

		MUST(strnlen(text, QD_FINDING_LEN) < QD_FINDING_LEN);
		MUST(text[0]);
		MUST(fuzz_one_line(text));
	}
	if (errors)
		return NULL;
	check_constraints(&params, cs_config);
	MUST(qd_corosync_lines(&params, lines, sizeof(lines)) < sizeof(lines));
	return &params;
}
