/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints the progress and the results of `qdisk-tool test-disk`, as text or as JSON. */
#include <assert.h>
#include <inttypes.h>

#include "cmd_check.h"
#include "cmd_test_disk.h"
#include "cmd_status.h"
#include "tools/client/text.h"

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

void test_disk_progress(const struct test_disk_results *m, uint32_t stalled_ms,
			const struct screen *s)
{
	char text[LINE_LEN] = "", read[24], write[24] = "none";

	if (m->writes.recent_count)
		(void)time_text(m->writes.last.median_us, write);
	qd_text_add(text, sizeof(text), "\r%u of %u s, ", m->seconds, m->requested_seconds);
	if (stalled_ms)
		qd_text_add(text, sizeof(text), "I/O STALLED for %u s", stalled_ms / 1000);
	else
		qd_text_add(text, sizeof(text), "reads %s, writes %s",
			    time_text(m->reads.last.median_us, read), write);
	(void)fprintf(s->out, "%-*.*s", (int)s->width, (int)s->width, text);
	(void)fflush(s->out);
}

/* ---- Text output ---- */

static void show_device(const struct test_disk_results *m, const struct screen *s)
{
	const struct disk_report_inputs *f = &m->inputs;
	char text[LINE_LEN];

	(void)snprintf(text, sizeof(text),
		       "%s: %.1f MiB, sectors of %u bytes, %s%s%s; tested for %u s%s", f->disk.path,
		       (double)m->size / 1048576, f->sector_size,
		       f->labeled ? "quorum disk '" : "no quorum disk label",
		       f->labeled ? f->disk.label.name : "", f->labeled ? "'" : "", m->seconds,
		       m->seconds < m->requested_seconds ? " (ended early)" : "");
	screen_wrap(s, 0, 0, text);
}

static void show_result(const struct test_disk_results *m, const struct screen *s)
{
	const struct check_report *r = &m->result.report;

	screen_color(s, r->errors ? SCREEN_BAD : r->warnings ? SCREEN_WARN : SCREEN_GOOD);
	screen_wrap(s, 0, 0,
		    r->errors	  ? "This disk is NOT suitable as a quorum disk."
		    : r->warnings ? "This disk is usable as a quorum disk, but review the warnings."
				  : "This disk is suitable as a quorum disk.");
	screen_color(s, SCREEN_PLAIN);
	for (unsigned i = 0; i < r->count; i++) {
		const struct check_finding *c = &r->finding[i];

		tool_problem_show(s,
				  c->severity == QD_SEV_ERROR	  ? SCREEN_BAD
				  : c->severity == QD_SEV_WARNING ? SCREEN_WARN
								  : SCREEN_PLAIN,
				  c->text, c->remedy);
	}
}

static void show_latency(const struct screen *s, const char *what, const struct disk_report_io *io)
{
	char text[LINE_LEN], a[24], b[24], c[24];

	if (io->count == io->failed)
		return;
	(void)snprintf(text, sizeof(text), "%s: median %s, p99 %s, longest %s", what,
		       time_text(io->latency.median_us, a), time_text(io->latency.p99_us, b),
		       time_text(io->latency.max_us, c));
	screen_wrap(s, 0, 2, text);
}

/* Print the I/O stall that a node tolerates, next to the stall that a path failure can cause. */
static void show_timeouts(const struct test_disk_results *m, const struct screen *s)
{
	const struct qd_params *p = &m->params;
	const struct disk_report_paths *paths = &m->inputs.paths;
	char text[LINE_LEN];

	(void)fputc('\n', s->out);
	(void)snprintf(text, sizeof(text),
		       "timings: token %u ms, interval %u ms, tko %u; a node withdraws "
		       "its vote after %.1f s without a heartbeat (withdraw_timeout)",
		       p->token_ms, p->timings.interval_ms, p->timings.tko,
		       (double)qd_withdraw_timeout_ms(&p->timings) / 1e3);
	screen_wrap(s, 0, 2, text);
	if (disk_report_path_s(paths)) {
		(void)snprintf(text, sizeof(text),
			       "paths: %u%s; a path failure can stall I/O for up to %u s",
			       paths->count, paths->multipath ? " with multipath" : "",
			       disk_report_path_s(paths));
		screen_wrap(s, 0, 2, text);
	}
}

void test_disk_show(const struct test_disk_results *m, const struct screen *s)
{
	show_device(m, s);
	(void)fputc('\n', s->out);
	show_result(m, s);
	(void)fputc('\n', s->out);
	show_latency(s, "reads", &m->inputs.reads);
	show_latency(s, "writes", &m->inputs.writes);
	show_timeouts(m, s);
}

/* ---- JSON output ---- */

static void put_io(struct out *o, const char *name, const struct disk_report_io *io,
		   const struct qd_latency *l)
{
	put_open(o, name, '{');
	put_numbers(o, { "count", io->count }, { "failed", io->failed },
		    { "median_us", io->latency.median_us }, { "p99_us", io->latency.p99_us },
		    { "max_us", io->latency.max_us });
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

void test_disk_json(const struct test_disk_results *m, FILE *out)
{
	static char text[TOOL_JSON_MAX]; /* large */
	struct out json = { .text = text, .size = sizeof(text) }, *o = &json;
	const struct disk_report_inputs *f = &m->inputs;

	put_open(o, NULL, '{');
	put_number(o, "version", 1);
	put_flag(o, "ok", m->result.report.errors == 0);
	put_text(o, "device", f->disk.path, TOOL_TEXT_MAX);
	put_text(o, "label", f->labeled ? f->disk.label.name : "", TOOL_TEXT_MAX);
	put_numbers(o, { "size", m->size }, { "sector_size", f->sector_size },
		    { "seconds", m->seconds }, { "hung_ms", f->hung_ms });
	put_io(o, "reads", &f->reads, &m->reads);
	put_io(o, "writes", &f->writes, &m->writes);
	put_mask(o, "heartbeat_nodes", f->heartbeat_nodes);
	put_mask(o, "testing_nodes", f->tests);
	put_mask(o, "seen_by", f->seen_by);
	put_open(o, "paths", '{');
	put_number(o, "count", f->paths.count);
	put_flag(o, "multipath", f->paths.multipath);
	put_number(o, "wait_s", disk_report_path_s(&f->paths));
	put_number(o, "scsi_timeout_s", f->paths.scsi_s);
	put_close(o, '}');
	put_numbers(o, { "interval_ms", m->params.timings.interval_ms },
		    { "tko", m->params.timings.tko }, { "token_ms", m->params.token_ms },
		    { "suitable_token_ms", m->result.token_ms });
	tool_findings_json(o, &m->result.report);
	put_close(o, '}');
	assert(!o->overflow); /* all inputs have a bounded size */
	(void)fprintf(out, "%s\n", text);
}
