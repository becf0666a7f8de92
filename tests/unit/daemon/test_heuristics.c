/* SPDX-License-Identifier: BSD-3-Clause */
/* How the daemon runs a heuristic and reports its failures, with a simulated clock and runner. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "daemon_fixture.h"
#include "daemon/heuristics.h"

static struct runner_command command; /* the last one that was started */
static unsigned starts, downs;
static int start_error;		/* what runner_start() returns; 0 to start the command */
static char reported[1024];	/* the text of the last event */
static uint8_t reported_reason; /* its reason code */

int runner_start(struct runner *r, uint32_t slot, const struct runner_command *c, uint64_t now_ms)
{
	(void)r, (void)now_ms;
	command = *c;
	starts++;
	return start_error ? start_error : (int)slot;
}

void runner_cancel(struct runner *r, uint32_t slot)
{
	(void)r, (void)slot;
}

void events_report(struct daemon *daemon, int level, const char *name, uint32_t node,
		   const char *text, struct qd_event_detail detail)
{
	(void)daemon, (void)level, (void)node;
	downs += strcmp(name, "heuristic-down") == 0;
	reported_reason = detail.reason;
	(void)snprintf(reported, sizeof(reported), "%s", text);
}

/* Configure one heuristic with a score of 2, an interval of 1 s and a tko of 3. */
static void configure(uint32_t timeout_ms)
{
	memset(&d, 0, sizeof(d));
	d.params.heuristic_timeout_ms = 3000;
	d.params.heuristic_timeout_is_derived = true;
	d.config.heuristic_count = 1;
	d.config.heuristic[0] = (struct qd_heuristic){
		.program = "p", .score = 2, .interval_ms = 1000, .tko = 3, .timeout_ms = timeout_ms
	};
	qd_score_init(&d.score, &d.config, &d.params, clock_ms);
	starts = downs = 0;
	start_error = 0;
	reported[0] = '\0';
}

static void setup(void)
{
	configure(QD_UNSET);
}

/* Let the heuristic be due `count` times. Each run that starts ends at once with this result. */
static void runs(unsigned count, enum runner_end end, int code)
{
	while (count--) {
		heuristics_tick(&d);
		if (!start_error)
			command.done(command.arg,
				     &(struct runner_result){ .end = end, .code = code });
		clock_ms += 1000;
	}
}

static uint32_t score(void)
{
	uint32_t sum, max;

	heuristics_score(&d, &sum, &max);
	return sum;
}

CASE(run_is_killed_at_the_default_timeout, setup, heuristics_tick(&d),
     is(command.deadline_ms, 3000), has(command.shell, "p"))
CASE(run_is_killed_at_the_configured_timeout, NULL, configure(7000), heuristics_tick(&d),
     is(command.deadline_ms, 7000))

TEST(each_heuristic_runs_its_own_program, setup)
{
	d.config.heuristic[d.config.heuristic_count++] = d.config.heuristic[0];
	strcpy(d.config.heuristic[1].program, "second");
	qd_score_init(&d.score, &d.config, &d.params, clock_ms);
	heuristics_tick(&d);
	is(starts, 2);
	assert_string_equal(command.shell, "second");
}

/* The first failure takes 1.5 of the three intervals. */
TEST(failing_heuristic_gets_only_the_rest_of_its_tko_until_it_is_down, setup)
{
	runs(1, RUNNER_EXITED, 0);
	heuristics_tick(&d);
	clock_ms += 1500;
	command.done(command.arg, &(struct runner_result){ .end = RUNNER_EXITED, .code = 1 });
	heuristics_tick(&d);
	is(command.deadline_ms, 1500);
	clock_ms += 1500;
	command.done(command.arg, &(struct runner_result){ .end = RUNNER_TIMED_OUT });
	is(score(), 0);
	has(reported, "timeout of 1.5 seconds");
	heuristics_tick(&d);
	is(command.deadline_ms, 3000);
}

CASE(failure_does_not_shorten_a_configured_timeout, NULL, configure(7000),
     runs(1, RUNNER_EXITED, 0), runs(2, RUNNER_EXITED, 1), is(command.deadline_ms, 7000))
CASE(failure_does_not_shorten_the_timeout_of_explicit_timings, setup,
     d.params.heuristic_timeout_is_derived = false,
     qd_score_init(&d.score, &d.config, &d.params, clock_ms), runs(1, RUNNER_EXITED, 0),
     runs(2, RUNNER_EXITED, 1), is(command.deadline_ms, 3000))
CASE(next_run_waits_for_the_interval, setup, runs(1, RUNNER_EXITED, 0), clock_ms--,
     heuristics_tick(&d), is(starts, 1), clock_ms++, heuristics_tick(&d), is(starts, 2))
CASE(score_is_lost_after_tko_failures, setup, runs(1, RUNNER_EXITED, 0), runs(2, RUNNER_EXITED, 1),
     is(score(), 2), is(downs, 0), runs(1, RUNNER_EXITED, 1), is(score(), 0),
     has(reported, "Heuristic: 'p' DOWN (3/3) - Exit status 1"))
CASE(failure_since_the_start_is_reported_once, setup, runs(10, RUNNER_EXITED, 127), is(downs, 1),
     has(reported, "Exit status 127"), is(reported_reason, 0))
CASE(timeout_since_the_start_is_reported, setup, runs(10, RUNNER_TIMED_OUT, 0), is(downs, 1),
     has(reported, "Heuristic: 'p' DOWN - Exceeded timeout of 3 seconds"),
     is(reported_reason, QD_HEURISTIC_TIMED_OUT))
CASE(timeout_is_not_rounded, NULL, configure(500), runs(3, RUNNER_TIMED_OUT, 0),
     has(reported, "timeout of 0.5 seconds"))
CASE(fatal_signal_is_reported, setup, runs(3, RUNNER_SIGNALED, SIGSEGV),
     has(reported, "Killed by signal 11"))
CASE(run_that_cannot_be_killed_is_reported_as_timed_out, setup, runs(1, RUNNER_EXITED, 0),
     runs(1, RUNNER_TIMED_OUT, 0), start_error = -EBUSY, runs(5, RUNNER_LOST, 0), is(score(), 0),
     is(downs, 1), is(reported_reason, QD_HEURISTIC_TIMED_OUT))
CASE(failure_to_start_is_reported, setup, start_error = -EMFILE, runs(3, RUNNER_LOST, 0),
     has(reported, "Could not be run: Too many open files"))
