/* SPDX-License-Identifier: BSD-3-Clause */
/* The hardware watchdog; see watchdog.h. */
#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "file.h"
#include "watchdog.h"

/* Device number of /dev/watchdog, the legacy alias of the first watchdog. */
#define WATCHDOG_MAJOR 10u
#define WATCHDOG_MINOR 130u
#define SYS_ATTR_MAX   64

/* ---- Checks through sysfs, without opening the device ---- */

/* Read a sysfs attribute of the device. Returns false if it is missing or empty. */
static bool sys_attr(const struct stat *st, const char *name, char *text, size_t size)
{
	bool first = major(st->st_rdev) == WATCHDOG_MAJOR && minor(st->st_rdev) == WATCHDOG_MINOR;
	bool found = first ? file_read(text, size, "/sys/class/watchdog/watchdog0/%s", name)
			   : file_read(text, size, "/sys/dev/char/%u:%u/%s", major(st->st_rdev),
				       minor(st->st_rdev), name);

	text[strcspn(text, "\n")] = '\0';
	return found && text[0];
}

static uint32_t sys_number(const struct stat *st, const char *name)
{
	char text[SYS_ATTR_MAX];
	unsigned value = 0;

	if (!sys_attr(st, name, text, sizeof(text)) || sscanf(text, "%u", &value) != 1)
		return 0;
	return value;
}

/* Return true if the kernel names the device as something else, as it does /dev/null. */
static bool is_other_device(const struct stat *st)
{
	char text[256];

	return file_read(text, sizeof(text), "/sys/dev/char/%u:%u/uevent", major(st->st_rdev),
			 minor(st->st_rdev)) &&
	       strstr(text, "DEVNAME=") && !strstr(text, "DEVNAME=watchdog");
}

static int check_sys(const struct stat *st, const char *path, uint32_t timeout_s, char *error,
		     size_t size)
{
	uint32_t least = sys_number(st, "min_timeout"), most = sys_number(st, "max_timeout");
	char state[SYS_ATTR_MAX], holder[WATCHDOG_HOLDER_LEN];

	if (sys_attr(st, "state", state, sizeof(state)) && strcmp(state, "active") == 0) {
		watchdog_holder(path, holder);
		(void)snprintf(error, size,
			       "watchdog %s: already armed by another program%s; qdiskd needs its "
			       "own watchdog and cannot share one with sbd or systemd",
			       path, holder);
		return -EBUSY;
	}
	if (timeout_s >= least && (most == 0 || timeout_s <= most))
		return 0;
	(void)snprintf(error, size,
		       "watchdog %s: the driver supports timeouts of %u to %u s, but "
		       "qdiskd needs %u s; use another watchdog",
		       path, least, most, timeout_s);
	return -ERANGE;
}

int watchdog_check(const char *path, uint32_t timeout_s, bool plain_file, char *error, size_t size)
{
	struct stat st;

	/* The running daemon calls this too, so it must not touch a file system that can hang. */
	if (!plain_file && strncmp(path, "/dev/", 5) != 0) {
		(void)snprintf(error, size,
			       "watchdog %s: not a watchdog device; the path must begin with /dev/",
			       path);
		return -ENOTTY;
	}
	if (stat(path, &st) != 0) {
		(void)snprintf(error, size,
			       "watchdog %s: %s; load its driver, or the softdog module if there "
			       "is no hardware watchdog",
			       path, strerror(errno));
		return -ENOENT;
	}
	if (plain_file && S_ISREG(st.st_mode))
		return 0;
	if (!S_ISCHR(st.st_mode) || is_other_device(&st)) {
		(void)snprintf(error, size, "watchdog %s: not a watchdog device", path);
		return -ENOTTY;
	}
	return check_sys(&st, path, timeout_s, error, size);
}

/* ---- Armed ---- */

static int granted_check(int fd, const char *path, uint32_t timeout_s, char *error, size_t size)
{
	int requested = (int)timeout_s, granted = 0;

	if (ioctl(fd, WDIOC_SETTIMEOUT, &requested) != 0 ||
	    ioctl(fd, WDIOC_GETTIMEOUT, &granted) != 0) {
		int rc = -errno;

		(void)snprintf(error, size, "watchdog %s: cannot set a timeout of %u s: %s", path,
			       timeout_s, strerror(-rc));
		return rc;
	}
	if (granted == (int)timeout_s)
		return 0;
	(void)snprintf(error, size,
		       "watchdog %s: the driver set a timeout of %d s, but qdiskd needs %u "
		       "s; use another watchdog",
		       path, granted, timeout_s);
	return -ERANGE;
}

int watchdog_arm(const char *path, uint32_t timeout_s, struct watchdog *ret_w, char *error,
		 size_t size)
{
	struct watchdog w = { .fd = open(path, O_WRONLY | O_CLOEXEC),
			      .requested_s = timeout_s,
			      .timeout_s = timeout_s };
	char holder[WATCHDOG_HOLDER_LEN] = "";
	int rc;

	if (w.fd < 0) {
		rc = -errno;
		if (rc == -EBUSY)
			watchdog_holder(path, holder);
		(void)snprintf(
			error, size, "watchdog %s: %s%s%s", path, strerror(-rc), holder,
			rc == -EBUSY
				? "; qdiskd needs its own watchdog and cannot share one with sbd or "
				  "systemd"
				: "");
		return rc;
	}
	rc = granted_check(w.fd, path, timeout_s, error, size);
	if (rc == 0)
		rc = watchdog_pet(&w);
	if (rc == 0)
		*ret_w = w;
	else
		(void)watchdog_disarm(&w);
	return rc;
}

void watchdog_change(struct watchdog *w, uint32_t timeout_s)
{
	int requested = (int)timeout_s, granted;

	if (w->requested_s == timeout_s)
		return;
	w->requested_s = timeout_s;
	if (ioctl(w->fd, WDIOC_SETTIMEOUT, &requested) == 0 &&
	    ioctl(w->fd, WDIOC_GETTIMEOUT, &granted) == 0)
		w->timeout_s = (uint32_t)granted;
}

int watchdog_pet(const struct watchdog *w)
{
	int unused; /* drivers ignore the argument, but the ioctl is declared with an int */

	if (w->fd < 0)
		return -EBADF;
	return ioctl(w->fd, WDIOC_KEEPALIVE, &unused) == 0 ? 0 : -errno;
}

/* Stop at the first timeout that the driver accepts, because each one restarts the countdown. */
void watchdog_hasten(const struct watchdog *w, uint32_t left_ms)
{
	for (int s = 1; w->fd >= 0 && 1000 * (uint32_t)s < left_ms; s++) {
		int requested = s;

		if (ioctl(w->fd, WDIOC_SETTIMEOUT, &requested) == 0)
			return;
	}
}

bool watchdog_stoppable(const struct watchdog *w)
{
	struct stat st;

	return w->fd < 0 || fstat(w->fd, &st) != 0 || sys_number(&st, "nowayout") != 1;
}

/*
 * If the driver lacks WDIOF_MAGICCLOSE, any close stops the watchdog. With "nowayout", no close
 * does, and only sysfs reveals that.
 */
int watchdog_disarm(struct watchdog *w)
{
	int rc = 0;

	if (w->fd < 0)
		return 0;
	if (write(w->fd, "V", 1) != 1 || !watchdog_stoppable(w))
		rc = -EPERM;
	(void)close(w->fd);
	w->fd = -1;
	return rc;
}
