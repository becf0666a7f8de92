/* Evaluate the results of a disk test. The interface is in qdiskd/check/disk_report.h. */
#include "disk_report.h"

#include <stdio.h>

#include "params/internal.h"

#define TOKEN_STEP_MS 500u
#define TOKEN_MAX_MS  30000u /* no service would want to wait longer for a dead node */
#define SHORT_S	      5u /* the path timeout that multipath's maintainers recommend */
#define PATH_MS	      150000u /* the default of path_timeout */

struct judge {
	const struct verdict_facts *f;
	const struct qd_params *p;
	struct verdict *v;
};

#define find(j, ...) check_find(&(j)->v->report, __VA_ARGS__)

void verdict_defaults(uint32_t token_ms, struct qd_params *ret_params)
{
	static const struct qd_config nothing = {
		.interval_ms = QD_UNSET,
		.tko = QD_UNSET,
		.tko_up = QD_UNSET,
		.upgrade_wait = QD_UNSET,
		.master_wait = QD_UNSET,
	};

	*ret_params = (struct qd_params){
		.token_ms = token_ms,
		.t = laws_timings(&nothing, token_ms),
		.path_ms = PATH_MS,
	};
}

/* ---- Latency and I/O errors ---- */

static uint32_t longest_us(const struct verdict_facts *f)
{
	return larger(f->reads.took.max_us, f->writes.took.max_us);
}

static uint32_t usual_us(const struct verdict_facts *f)
{
	return larger(f->reads.took.p99_us, f->writes.took.p99_us);
}

/* Apply qdiskd's own criterion: a disk is slow if its p99 latency exceeds half the interval. */
static bool is_quick(const struct verdict_facts *f, const struct qd_timings *t)
{
	return usual_us(f) <= 500ull * t->interval_ms;
}

/* Check that even the slowest I/O would not have cost the node its vote. A short test
 * underestimates the worst case, so the measured latency is increased by a quarter. */
static bool is_bearable(const struct verdict_facts *f, const struct qd_timings *t)
{
	return longest_us(f) / 800ull < qd_law_withdraw_ms(t);
}

/* Return the shortest token timeout, not below the current one, whose timings tolerate the measured
 * latencies. Return 0 if even TOKEN_MAX_MS is too short. */
static uint32_t token_find(const struct verdict_facts *f, const struct qd_params *p)
{
	struct qd_params other;

	if (is_quick(f, &p->t) && is_bearable(f, &p->t))
		return p->token_ms;
	for (uint32_t ms = p->token_ms / TOKEN_STEP_MS * TOKEN_STEP_MS + TOKEN_STEP_MS;
	     ms <= TOKEN_MAX_MS; ms += TOKEN_STEP_MS) {
		verdict_defaults(ms, &other);
		if (is_quick(f, &other.t) && is_bearable(f, &other.t))
			return ms;
	}
	return 0;
}

static void judge_speed(struct judge *j)
{
	const struct verdict_facts *f = j->f;
	const struct qd_timings *t = &j->p->t;
	const char *remedy = "another LUN, or this one without what else keeps the storage busy";
	char text[CHECK_REMEDY_LEN];

	j->v->token_ms = token_find(f, j->p);
	if (j->v->token_ms == j->p->token_ms)
		return;
	if (j->v->token_ms) {
		(void)snprintf(text, sizeof(text),
			       "token: %u in corosync.conf, section totem; interval and tko follow "
			       "from it. Or look what else keeps the storage busy",
			       j->v->token_ms);
		remedy = text;
	}
	if (!is_bearable(f, t))
		find(j, QD_SEV_ERROR, "lun-slow", remedy,
		     "the longest read or write took %u ms: after %llu ms without one a node loses "
		     "its vote",
		     longest_us(f) / 1000, (unsigned long long)qd_law_withdraw_ms(t));
	else
		find(j, QD_SEV_WARNING, "lun-slow", remedy,
		     "one read or write in a hundred takes %u ms or more: more than half the "
		     "interval of %u ms",
		     usual_us(f) / 1000, t->interval_ms);
}

static void judge_failures(struct judge *j)
{
	static const char look[] =
		"look for the reason: dmesg; multipath -ll; iscsiadm -m session -P 1";
	const struct verdict_facts *f = j->f;

	if (f->silent_ms)
		find(j, QD_SEV_ERROR, "lun-silent", look,
		     "the last read or write has had no answer for %u s", f->silent_ms / 1000);
	if (f->reads.failed)
		find(j, QD_SEV_ERROR, "lun-fails", look, "%u of %u reads failed: %s",
		     f->reads.failed, f->reads.count, f->reads.error);
	if (f->writes.failed)
		find(j, QD_SEV_ERROR, "lun-fails", look, "%u of %u writes failed: %s",
		     f->writes.failed, f->writes.count, f->writes.error);
}

/* ---- Path failover ---- */

uint32_t verdict_path_s(const struct verdict_paths *p)
{
	if (p->iscsi_replace_s)
		return p->iscsi_notice_s + p->iscsi_replace_s;
	return p->fc_fail_s;
}

static void judge_paths(struct judge *j)
{
	const struct verdict_paths *paths = &j->f->paths;
	uint64_t wait_ms = 1000 * (uint64_t)verdict_path_s(paths),
		 vote_ms = qd_law_withdraw_ms(&j->p->t);
	const char *remedy = paths->iscsi_replace_s > SHORT_S
				     ? "node.session.timeo.replacement_timeout = 5 in "
				       "/etc/iscsi/iscsid.conf, and log in anew"
			     : !paths->iscsi_replace_s && paths->fc_fail_s > SHORT_S
				     ? "fast_io_fail_tmo 5 in /etc/multipath.conf, section defaults"
				     : "";

	if (paths->count == 1 && !paths->multipath && wait_ms)
		find(j, QD_SEV_INFO, "path-single", "a second path, and multipath",
		     "there is one path: if it fails, this node has no quorum disk");
	if (!paths->multipath || wait_ms <= vote_ms)
		return;
	find(j,
	     wait_ms >= j->p->path_ms ? QD_SEV_ERROR
	     : wait_ms > QD_LEASE_MS  ? QD_SEV_WARNING
				      : QD_SEV_INFO,
	     "path-wait", remedy,
	     "when a path fails, I/O waits up to %llu s for the other one. After %llu.%llu s this "
	     "node has no vote%s%s",
	     (unsigned long long)wait_ms / 1000, (unsigned long long)vote_ms / 1000,
	     (unsigned long long)vote_ms % 1000 / 100,
	     wait_ms > QD_LEASE_MS ? ", after 40 s the last node stops" : "",
	     wait_ms >= j->p->path_ms ? ", and after path_timeout it is evicted" : "");
}

/* ---- The disk's contents and label ---- */

static void judge_content(struct judge *j)
{
	const struct verdict_facts *f = j->f;
	const struct check_lun *lun = &f->lun;

	if (lun->content[0] && f->labelled)
		find(j, QD_SEV_ERROR, "lun-shared", "a LUN that only this cluster sees",
		     "over its label lies %s: another machine uses it", lun->content);
	else if (lun->content[0])
		find(j, QD_SEV_ERROR, "lun-content",
		     "another LUN; mkqdisk --candidates lists what is empty",
		     "it holds %s; mkqdisk would destroy that", lun->content);
	if (f->labelled && lun->label.sector_size != f->sector_size)
		find(j, QD_SEV_ERROR, "lun-sector", "mkqdisk on it again, when no node uses it",
		     "its label was made for sectors of %u bytes, the kernel says %u",
		     lun->label.sector_size, f->sector_size);
	if (f->again[0] && f->again_same)
		find(j, QD_SEV_ERROR, "lun-twice", "multipath, and its device",
		     "%s is another path to this LUN: without multipath a node uses one of them, "
		     "and loses it",
		     f->again);
	else if (f->again[0])
		find(j, QD_SEV_ERROR, "lun-twice", "another label for one of them",
		     "%s has the same label, and is another LUN: nodes may take different ones",
		     f->again);
}

/* ---- Other users of the disk ---- */

static void nodes_text(qd_mask nodes, char text[4 * QD_NODE_MAX])
{
	text[0] = '\0';
	qd_text_add_nodes(text, 4 * QD_NODE_MAX, nodes);
}

static void judge_written(struct judge *j)
{
	const struct verdict_facts *f = j->f;
	char nodes[4 * QD_NODE_MAX];

	nodes_text(f->beats, nodes);
	switch (f->stop) {
	case TRIAL_WRITES:
		break;
	case TRIAL_READS:
		find(j, QD_SEV_INFO, "only-read",
		     "qdisk-tool test DEVICE NODE, with the id of this node",
		     "it was only read: which node this is was not said, and corosync does not "
		     "run");
		break;
	case TRIAL_BARE:
		if (!f->lun.content[0])
			find(j, QD_SEV_INFO, "only-read",
			     "mkqdisk -c DEVICE -l LABEL, and test it again",
			     "it was only read, since it has no label of a quorum disk");
		break;
	case TRIAL_HELD:
		find(j, QD_SEV_INFO, "only-read", "",
		     "it was only read, since this machine uses it: qdiskd, or a mount");
		break;
	case TRIAL_BEATEN:
		find(j, QD_SEV_INFO, "only-read", "",
		     "it was not written%s, since a cluster uses it%s%s%s",
		     f->writes.count ? " any more" : "", nodes[0] ? ": node " : "", nodes,
		     nodes[0] ? " beats" : "");
		break;
	case TRIAL_TWIN:
		find(j, QD_SEV_ERROR, "node-twice", "on each machine the id of its own node",
		     "%s%swrites to the slot of node %u too", f->twin,
		     f->twin[0] ? " " : "another machine ", f->node_id);
		break;
	case TRIAL_LABELLED:
		find(j, QD_SEV_ERROR, "lun-label", "test it again",
		     "its label was written while the test ran");
		break;
	case TRIAL_REFUSED:
		find(j, QD_SEV_ERROR, "lun-read-only", "write access for this node, in the storage",
		     "it cannot be opened for writing: %s", f->writes.error);
		break;
	}
}

static void judge_sharing(struct judge *j)
{
	const struct verdict_facts *f = j->f;
	char nodes[4 * QD_NODE_MAX];

	if (f->stop != TRIAL_WRITES || f->writes.count == 0)
		return;
	if (f->tests == 0)
		find(j, QD_SEV_INFO, "lun-nodes", "qdisk-tool test on all nodes at the same time",
		     "no other node was seen on it: whether they have the same LUN is not known");
	nodes_text(f->tests & f->seen_by, nodes);
	if (nodes[0])
		find(j, QD_SEV_INFO, "lun-nodes", "",
		     "the same LUN on node %s: each sees what the other writes", nodes);
	nodes_text(f->tests & ~f->seen_by, nodes);
	if (nodes[0])
		find(j, QD_SEV_WARNING, "lun-one-way",
		     "test it again; if it stays, look for a cache in between",
		     "node %s writes to it, but has not seen what this node writes", nodes);
}

void verdict_find(const struct verdict_facts *facts, const struct qd_params *params,
		  struct verdict *ret)
{
	struct judge j = { .f = facts, .p = params, .v = ret };

	ret->report.count = ret->report.errors = ret->report.warnings = 0;
	judge_failures(&j);
	judge_speed(&j);
	judge_content(&j);
	check_judge_device(&ret->report, &facts->lun, &params->t);
	judge_paths(&j);
	judge_written(&j);
	judge_sharing(&j);
}
