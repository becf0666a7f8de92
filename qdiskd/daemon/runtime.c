/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Put the configuration into effect in the parts that all modules share: the tick timer, the
 * engine, the log and the status_file. This file also ends the main loop.
 */
#include "runtime.h"

#include <errno.h>
#include <string.h>
#include <sys/timerfd.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "io/system/log.h"

int daemon_ticks_begin(struct daemon *d, uint64_t after_ms)
{
	uint64_t first = daemon_now_ms() + after_ms, interval_ms = d->params.timings.interval_ms;
	struct itimerspec tick = {
		.it_value = { .tv_sec = (time_t)(first / 1000),
			      .tv_nsec = (long)(first % 1000) * 1000000 },
		.it_interval = { .tv_sec = (time_t)(interval_ms / 1000),
				 .tv_nsec = (long)(interval_ms % 1000) * 1000000 },
	};

	return timerfd_settime(d->tick_fd, TFD_TIMER_ABSTIME, &tick, NULL) == 0 ? 0 : -errno;
}

void daemon_reconfig(struct daemon *d)
{
	if (d->engine.state.params.timings.interval_ms != d->params.timings.interval_ms) {
		/* Wait a full interval, because an immediate tick would count a missed heartbeat
		 * for each peer. The arguments are valid, so the call cannot fail. */
		(void)daemon_ticks_begin(d, d->params.timings.interval_ms);
		cs_interval(d->cs, d->params.timings.interval_ms);
	}
	d->snapshot.node_count = 0; /* make snapshot_take() refill the constant parts */
	qd_engine_reconfig(&d->engine, &d->params);
}

int daemon_log(struct daemon *d)
{
	const struct log_options options = { .foreground = d->options.foreground,
					     .debug = d->options.debug };
	int rc = d->log_started ? 0 : log_init(&options);

	if (rc != 0)
		return rc;
	d->log_started = true;
	rc = log_apply(&d->config.log);
	if (rc != 0)
		log_line(LOG_WARNING, "cannot write the log file %s: %s", d->config.log.logfile,
			 strerror(-rc));
	(void)log_dump_on_crash(BLACKBOX); /* a failure only loses the report of a crash */
	return 0;
}

void daemon_status_file_open(struct daemon *d)
{
	int rc;

	status_file_close(&d->status_file);
	if (d->config.status_file[0] == '\0')
		return;
	rc = status_file_open(d->config.status_file, &d->status_file);
	if (rc != 0)
		log_line(LOG_ERR, "cannot write the status_file %s: %s", d->config.status_file,
			 strerror(-rc));
}

void daemon_exit(struct daemon *d, int status)
{
	d->exit_status = d->exit_override ? d->exit_status : status;
	loop_stop(&d->loop);
}
