/*
 * The first steps of startup: load and validate the configuration, then find, open and check the
 * quorum disk. Nothing in this file writes to the disk. Each error message should name a remedy.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon.h"
#include "disk/kind.h"

#define FACTS_DEADLINE_MS 5000u

/* ---- Configuration ---- */

static void print_findings(struct daemon *d, bool all)
{
	const struct qd_findings *f = &d->findings;

	for (uint32_t i = 0; i < f->count; i++) {
		if (all || f->finding[i].severity != QD_SEV_INFO)
			start_say(d, "%s", f->finding[i].text);
	}
}

static int facts_read(struct daemon *d)
{
	char error[CS_ERROR_LEN] = "";
	int rc = cs_facts_read(FACTS_DEADLINE_MS, &d->facts, error, sizeof(error));

	if (rc == 0)
		return EXIT_OK;
	if (d->options.check && d->options.config_file && (rc == -ENOTCONN || rc == -ETIMEDOUT)) {
		start_say(d, "%s; judging the lines to write instead", error);
		memset(&d->facts, 0, sizeof(d->facts));
		return EXIT_OK;
	}
	start_say(d, "%s", error);
	return rc == -ENOTCONN || rc == -ETIMEDOUT ? EXIT_COROSYNC : EXIT_CONFIG;
}

/*
 * Read cluster.conf and then corosync's runtime configuration. If there is no cluster.conf, ask
 * corosync first, and read qdiskd's settings from corosync.conf.
 */
static int config_read(struct daemon *d)
{
	const char *file = d->options.config_file;
	char error[CONFIG_ERROR_LEN] = "";
	int rc = file ? EXIT_OK : facts_read(d);

	if (rc != EXIT_OK)
		return rc;
	if (config_load(file ? file : CONFIG_COROSYNC, &d->config, error, sizeof(error)) != 0 ||
	    config_names_device(&d->config, error, sizeof(error)) != 0) {
		start_say(d, "%s", error);
		return EXIT_CONFIG;
	}
	/* If the file lists the nodes, a single -t validates the corosync.conf that would be
	 * generated from it, so the running corosync is irrelevant. */
	if (!file || (d->options.check && !d->options.check_running && d->config.node_count))
		return EXIT_OK;
	return facts_read(d);
}

int start_config(struct daemon *d)
{
	int rc;

	d->config_read_s = (uint64_t)time(NULL);
	rc = config_read(d);
	if (rc != EXIT_OK)
		return rc;
	if (d->options.config_file && d->facts.known && d->facts.has_disk)
		start_say(d, "corosync.conf: quorum.device.qdisk is not used: %s is", d->config.file);
	for (uint32_t i = 0; i < d->config.notice_count; i++) {
		if (!d->config.notice[i].corosync)
			start_say(d, "%s", d->config.notice[i].text);
	}
	(void)daemon_params(d, &d->config, &d->params);
	print_findings(d, d->options.check);
	return d->findings.errors ? EXIT_CONFIG : EXIT_OK;
}

const char *start_device_name(const struct daemon *d)
{
	/* The name must be the same on all nodes, so it cannot be the device path. */
	return d->config.cman_label[0] ? d->config.cman_label : d->lun.label.name;
}

/* ---- The quorum disk ---- */

static struct known_name lun_name(const struct daemon *d)
{
	return (struct known_name){ .label = d->config.label,
				    .device = d->config.device,
				    .cluster = d->facts.cluster,
				    .uuid = d->config.uuid };
}

static int lun_search(struct daemon *d, struct discover_list *list)
{
	const struct known_name name = lun_name(d);
	char text[DISCOVER_WHY_MAX];
	int rc = known_read(KNOWN_FILE, &d->lun.known);

	if (rc != 0)
		start_say(d, "%s: %s; any quorum disk with the right label is taken",
			  KNOWN_FILE, rc == -EBADMSG ? "damaged" : strerror(-rc));
	rc = known_find(&d->lun.known, &name, list);
	if (rc != 0) {
		known_explain(rc, &d->lun.known, &name, list, text, sizeof(text));
		start_say(d, "%s", text);
		return EXIT_DEVICE;
	}
	d->lun.others = known_others(list, text, sizeof(text));
	if (d->lun.others)
		start_say(d, "%s", text);
	d->lun.found = list->lun[0];
	(void)snprintf(d->lun.path, sizeof(d->lun.path), "%s", list->lun[0].path);
	return EXIT_OK;
}

static int lun_find(struct daemon *d)
{
	struct discover_list *list = calloc(1, sizeof(*list)); /* large */
	int rc = EXIT_DEVICE;

	if (list)
		rc = lun_search(d, list);
	else
		start_say(d, "no memory to look for the LUN");
	free(list);
	return rc;
}

void start_remember(struct daemon *d)
{
	const struct known_name name = lun_name(d);
	struct known_disk now;
	int rc;

	d->lun.found.probe.label = d->lun.label;
	now = known_of(&d->lun.found, &name);
	if (memcmp(&now, &d->lun.known, sizeof(now)) == 0)
		return;
	(void)mkdir(KNOWN_DIR, 0755); /* it may exist; other errors make the write fail */
	rc = known_write(KNOWN_FILE, &now);
	if (rc != 0)
		start_say(d, "%s: %s; the next start takes any disk with this label",
			  KNOWN_FILE, strerror(-rc));
}

int start_refuse(struct daemon *d, int status, const char *format, ...)
{
	char text[sizeof(d->said)];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap);
	va_end(ap);
	start_say(d, "%s: %s", d->lun.path, text);
	return status;
}

static int refuse_probe(struct daemon *d, const struct discover_probe *p)
{
	char text[DISCOVER_WHY_MAX];

	if (p->error) {
		discover_probe_text(d->lun.path, p, text, sizeof(text));
		start_say(d, "%s", text);
		return EXIT_DEVICE;
	}
	if (p->content.found) /* a name such as /dev/sdb can change at each boot */
		return start_refuse(d, EXIT_DEVICE, "is no quorum disk: it holds %s; name the quorum disk by label=, "
			      "or by a path that stays, as in /dev/disk/by-id", p->content.text);
	return start_refuse(d, EXIT_DEVICE, "Specified partition %s does not have a qdisk label (%s); label it "
		      "with mkqdisk -c %s -l LABEL", d->lun.path, qd_corrupt_text(p->why), d->lun.path);
}

/* Check that the disk has the right sector size, belongs to this cluster, and has enough slots. */
static int lun_check(struct daemon *d)
{
	const struct qd_label *label = &d->lun.label;
	uint32_t capacity = label->has_ext ? label->capacity : QD_NODE_LEGACY;
	uint32_t sector_size = d->lun.device.sector_size;

	if (label->sector_size != sector_size)
		return start_refuse(d, EXIT_DEVICE, "Specified device %s does not match kernel's reported sector "
			      "size (%u != %u); label it anew", d->lun.path, label->sector_size, sector_size);
	if (label->has_ext && label->cluster[0] && !d->facts.cluster[0])
		return start_refuse(d, EXIT_CONFIG, "belongs to cluster '%s', and corosync.conf names none; write "
			      "cluster_name: %s into its section totem on all nodes, then corosync-cfgtool -R",
			      label->cluster, label->cluster);
	if (label->has_ext && label->cluster[0] &&
	    strncmp(label->cluster, d->facts.cluster, sizeof(label->cluster) - 1) != 0)
		return start_refuse(d, EXIT_DEVICE, "belongs to cluster '%s', this is cluster '%s'; use another "
			      "LUN, or label it anew if that cluster is gone", label->cluster,
			      d->facts.cluster);
	for (uint32_t id = capacity + 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(d->params.nodes, id))
			return start_refuse(d, EXIT_CONFIG, "has room for node ids 1 to %u, node %u is configured; "
				      "label a larger LUN", capacity, id);
	}
	return EXIT_OK;
}

/* Refuse a device on which the nodes would not see each other's writes. A daemon that has
 * re-executed itself is already part of a running cluster, so it reports the problem and
 * continues. */
static int lun_kind_check(struct daemon *d, dev_t rdev)
{
	const enum check_kind kind = device_kind(rdev);

	if (kind == CHECK_DISK)
		return EXIT_OK;
	start_say(d, "%s is %s; %s", d->lun.path, check_kind_problem(kind),
		  check_kind_remedy(kind));
	return d->restarted.why == RESTART_NONE ? EXIT_DEVICE : EXIT_OK;
}

/* A child process probes the device first, because opening a dead device would hang startup. */
int start_lun(struct daemon *d)
{
	const struct discover_probe *probe = &d->lun.found.probe;
	int rc = lun_find(d);

	if (rc != EXIT_OK)
		return rc;
	if (probe->error || probe->why != QD_FINE)
		return refuse_probe(d, probe);
	rc = lun_kind_check(d, probe->rdev);
	if (rc != EXIT_OK)
		return rc;
	rc = device_open(d->lun.path, d->options.look && !d->options.leaves ? DEVICE_READ : DEVICE_WRITE, &d->lun.device);
	if (rc != 0)
		return start_refuse(d, EXIT_DEVICE, "Failed to open: %s", device_error(-rc));
	d->lun.label = probe->label;
	d->lun.hold_fd = d->options.look ? -1 : finder_hold(d->lun.path, d->lun.device.rdev);
	memcpy(d->lun.id, d->lun.found.wwid, sizeof(d->lun.id));
	return lun_check(d);
}
