/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Operate the hardware watchdog for the engine. The watchdog is armed when the protocol first asks
 * for a pet, which is after this node's first successful write. It is disarmed only at a clean
 * stop; see may_disarm().
 */
#include "watchdog.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "exit_status.h"
#include "reboot_policy.h"
#include "startup_log.h"
#include "io/system/log.h"

bool daemon_watchdog_usable(const struct qd_config *c, const struct qd_params *p, char *error,
			    size_t size)
{
	return c->watchdog[0] == '\0' || watchdog_check(c->watchdog, qd_watchdog_timeout_s(p),
							self_fence_is_test(), error, size) == 0;
}

int startup_check_watchdog(struct daemon *d)
{
	char error[WATCHDOG_ERROR_LEN];

	if (!d->params.watchdog ||
	    daemon_watchdog_usable(&d->config, &d->params, error, sizeof(error)))
		return EXIT_OK;
	startup_log(d, "%s", error);
	return EXIT_DEVICE;
}

/*
 * Arm the watchdog, or stop the daemon if that fails, because the node must not vote without its
 * configured watchdog. The node is still initializing, so it has not voted yet.
 */
static void arm(struct daemon *d)
{
	char error[WATCHDOG_ERROR_LEN];

	if (watchdog_arm(d->config.watchdog, qd_watchdog_timeout_s(&d->params), &d->watchdog.device,
			 error, sizeof(error)) == 0) {
		log_line(LOG_NOTICE, "watchdog %s armed, timeout %u s", d->config.watchdog,
			 d->watchdog.device.timeout_s);
		return;
	}
	log_line(LOG_CRIT, "%s; stopping, because this node must not vote without its watchdog",
		 error);
	d->watchdog.failed = true;
	loop_later(&d->loop, d->watchdog.on_failure, d);
}

void daemon_watchdog_pet(void *ctx)
{
	struct daemon *d = ctx;
	int rc;

	if (d->watchdog.device.fd < 0 && !d->watchdog.failed)
		arm(d);
	if (d->watchdog.device.fd < 0)
		return;
	watchdog_change(&d->watchdog.device,
			(qd_enforced_watchdog_ms(&d->engine.state) + 999) / 1000);
	rc = watchdog_pet(&d->watchdog.device);
	if (rc != 0 && !d->watchdog.failed)
		log_line(LOG_ALERT,
			 "cannot pet watchdog %s: %s; it will reset this node if the error "
			 "persists",
			 d->config.watchdog, strerror(-rc));
	d->watchdog.failed = rc != 0;
	if (rc == 0)
		d->watchdog.petted_ms = daemon_now_ms();
}

uint32_t daemon_watchdog_left_ms(const struct daemon_watchdog *watchdog)
{
	uint64_t now_ms = daemon_now_ms(),
		 at_ms = watchdog->petted_ms + 1000 * (uint64_t)watchdog->device.timeout_s;

	return watchdog->device.fd >= 0 && at_ms > now_ms ? (uint32_t)(at_ms - now_ms) : 0;
}

void daemon_watchdog_release(struct daemon *d)
{
	if (d->watchdog.device.fd < 0)
		return;
	if (!qd_may_disarm(&d->engine.state))
		log_line(LOG_CRIT,
			 "watchdog %s stays armed because qdiskd could not stop cleanly; it "
			 "will reset this node within %u s",
			 d->config.watchdog, d->watchdog.device.timeout_s);
	else if (watchdog_disarm(&d->watchdog.device) != 0)
		log_line(LOG_CRIT,
			 "watchdog %s cannot be disarmed (nowayout); it will reset this node "
			 "within %u s",
			 d->config.watchdog, d->watchdog.device.timeout_s);
	else
		log_line(LOG_NOTICE, "watchdog %s disarmed", d->config.watchdog);
}
