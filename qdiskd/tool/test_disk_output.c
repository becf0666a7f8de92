/* Prints the progress and the results of `qdisk-tool test`, as text or as JSON. */
#include <inttypes.h>

#include "cmd_check.h"
#include "cmd_test_disk.h"
#include "cmd_status.h"
#include "client/text.h"

#define LINE_LEN 512

/* Format a duration, choosing the unit so that the number stays short. Return `text`. */
static const char *time_text(uint64_t us, char text[24])
{
	if (us < 1000)
		(void)snprintf(text, 24, "%" PRIu64 " us", us);
	else if (us < 10000000)
		(void)snprintf(text, 24, "%.*f ms", us < 10000, (double)us / 1e3);
	else
		(void)snprintf(text, 24, "%.0f s", (double)us / 1e6);
	return text;
}

/* ---- Progress ---- */

void tool_lun_progress(const struct lun_measured *m, uint32_t silent_ms, const struct screen *s)
{
	char text[LINE_LEN] = "", read[24], write[24] = "none";

	if (m->writes.recent_count)
		(void)time_text(m->writes.last.median_us, write);
	qd_text_add(text, sizeof(text), "\r%u of %u s, ", m->seconds, m->wanted);
	if (silent_ms)
		qd_text_add(text, sizeof(text), "NO ANSWER for %u s", silent_ms / 1000);
	else
		qd_text_add(text, sizeof(text), "reads %s, writes %s",
			    time_text(m->reads.last.median_us, read), write);
	(void)fprintf(s->out, "%-*.*s", (int)s->width, (int)s->width, text);
	(void)fflush(s->out);
}

/* ---- Text output ---- */

static void show_device(const struct lun_measured *m, const struct screen *s)
{
	const struct verdict_facts *f = &m->facts;
	char text[LINE_LEN];

	(void)snprintf(text, sizeof(text),
		       "%s: %.1f MiB, sectors of %u bytes, %s%s%s; tested for %u%s s", f->lun.path,
		       (double)m->size / 1048576, f->sector_size,
		       f->labelled ? "quorum disk '" : "no quorum disk",
		       f->labelled ? f->lun.label.name : "", f->labelled ? "'" : "", m->seconds,
		       m->seconds < m->wanted ? " of the wanted" : "");
	screen_wrap(s, 0, 0, text);
}

static void show_verdict(const struct lun_measured *m, const struct screen *s)
{
	const struct check_report *r = &m->verdict.report;

	screen_colour(s, r->errors ? SCREEN_BAD : r->warnings ? SCREEN_WARN : SCREEN_GOOD);
	screen_wrap(s, 0, 0,
		    r->errors	  ? "This LUN is NOT fit for a quorum disk."
		    : r->warnings ? "This LUN will do for a quorum disk, but look at this."
				  : "This LUN is fit for a quorum disk.");
	screen_colour(s, SCREEN_PLAIN);
	for (unsigned i = 0; i < r->count; i++) {
		const struct check_finding *c = &r->finding[i];

		tool_problem_show(s,
				  c->severity == QD_SEV_ERROR	  ? SCREEN_BAD
				  : c->severity == QD_SEV_WARNING ? SCREEN_WARN
								  : SCREEN_PLAIN,
				  c->text, c->remedy);
	}
}

static void show_spread(const struct screen *s, const char *what, const struct verdict_io *io)
{
	char text[LINE_LEN], a[24], b[24], c[24];

	if (io->count == io->failed)
		return;
	(void)snprintf(text, sizeof(text), "%s: median %s, p99 %s, longest %s", what,
		       time_text(io->took.median_us, a), time_text(io->took.p99_us, b),
		       time_text(io->took.max_us, c));
	screen_wrap(s, 0, 2, text);
}

/* Print the I/O stall that a node tolerates, next to the stall that a path failure can cause. */
static void show_times(const struct lun_measured *m, const struct screen *s)
{
	const struct qd_params *p = &m->params;
	const struct verdict_paths *paths = &m->facts.paths;
	char text[LINE_LEN];

	(void)fputc('\n', s->out);
	(void)snprintf(text, sizeof(text),
		       "with a token of %u ms: interval %u ms, tko %u; a LUN may be silent for "
		       "%.1f s before its node loses the vote",
		       p->token_ms, p->t.interval_ms, p->t.tko,
		       (double)qd_law_withdraw_ms(&p->t) / 1e3);
	screen_wrap(s, 0, 2, text);
	if (verdict_path_s(paths)) {
		(void)snprintf(text, sizeof(text),
			       "paths: %u%s; when one fails, I/O on it waits for up to %u s",
			       paths->count, paths->multipath ? " with multipath" : "",
			       verdict_path_s(paths));
		screen_wrap(s, 0, 2, text);
	}
}

void tool_lun_show(const struct lun_measured *m, const struct screen *s)
{
	show_device(m, s);
	(void)fputc('\n', s->out);
	show_verdict(m, s);
	(void)fputc('\n', s->out);
	show_spread(s, "reads", &m->facts.reads);
	show_spread(s, "writes", &m->facts.writes);
	show_times(m, s);
}

/* ---- JSON output ---- */

static void put_io(struct out *o, const char *name, const struct verdict_io *io,
		   const struct qd_latency *l)
{
	put_open(o, name, '{');
	put_numbers(o, { "count", io->count }, { "failed", io->failed },
		    { "median_us", io->took.median_us }, { "p99_us", io->took.p99_us },
		    { "max_us", io->took.max_us });
	put_open(o, "histogram", '[');
	for (unsigned i = 0; i < QD_LATENCY_POWERS; i++) {
		if (!l->times.power[i])
			continue;
		put_open(o, NULL, '{');
		put_numbers(o, { "up_to_us", (uint64_t)1 << i }, { "count", l->times.power[i] });
		put_close(o, '}');
	}
	put_close(o, ']');
	put_close(o, '}');
}

void tool_lun_json(const struct lun_measured *m, FILE *out)
{
	static char text[TOOL_JSON_MAX]; /* large */
	struct out json = { .text = text, .size = sizeof(text) }, *o = &json;
	const struct verdict_facts *f = &m->facts;

	put_open(o, NULL, '{');
	put_number(o, "version", 1);
	put_flag(o, "ok", m->verdict.report.errors == 0);
	put_text(o, "device", f->lun.path, TOOL_TEXT_MAX);
	put_text(o, "label", f->labelled ? f->lun.label.name : "", TOOL_TEXT_MAX);
	put_numbers(o, { "size", m->size }, { "sector_size", f->sector_size },
		    { "seconds", m->seconds }, { "silent_ms", f->silent_ms });
	put_io(o, "reads", &f->reads, &m->reads);
	put_io(o, "writes", &f->writes, &m->writes);
	put_mask(o, "beat", f->beats);
	put_mask(o, "test", f->tests);
	put_mask(o, "see_us", f->seen_by);
	put_open(o, "paths", '{');
	put_number(o, "count", f->paths.count);
	put_flag(o, "multipath", f->paths.multipath);
	put_number(o, "wait_s", verdict_path_s(&f->paths));
	put_number(o, "scsi_timeout_s", f->paths.scsi_s);
	put_close(o, '}');
	put_numbers(o, { "interval_ms", m->params.t.interval_ms }, { "tko", m->params.t.tko },
		    { "token_ms", m->params.token_ms }, { "fit_token_ms", m->verdict.token_ms });
	tool_findings_json(o, &m->verdict.report);
	put_close(o, '}');
	(void)fprintf(out, "%s\n", text);
}
