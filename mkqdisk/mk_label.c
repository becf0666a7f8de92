/* SPDX-License-Identifier: BSD-3-Clause */
/* mkqdisk -c and -l: checks that a device may be labeled, and asks for confirmation first. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "io/disk/kind.h"
#include "mkqdisk.h"

enum answer { ANSWER_YES, ANSWER_NO, ANSWER_NONE };

/*
 * Ask for confirmation. Any answer that starts with 'y' means yes. Return ANSWER_NONE at the end of
 * the input, as happens in a script.
 */
static enum answer question_ask(const struct mk_options *o)
{
	char answer[64];

	printf("WARNING: About to destroy all data on %s; proceed [N/y] ? ", o->device);
	(void)fflush(stdout); /* main() checks stdout at the end */
	if (o->yes)
		return ANSWER_YES;
	if (!fgets(answer, sizeof(answer), stdin))
		return ANSWER_NONE;
	return answer[0] == 'y' ? ANSWER_YES : ANSWER_NO;
}

/*
 * Report how the device is in use. Return true if that forbids writing, as it does without --force.
 * `advice` says what the user probably wants to do instead.
 */
static bool use_forbids(const struct mk_options *o, const char *usage, const char *advice)
{
	if (o->force)
		return !mk_warn("%s: %s; continuing because of --force", o->device, usage);
	return mk_warn("%s is in use: %s; nothing was written; check that it is the right "
		       "device. %s. To destroy its contents while it is in use, run mkqdisk "
		       "with --force --overwrite",
		       o->device, usage, advice);
}

static bool device_free_to_write(const struct mk_options *o, const struct discover_probe *p)
{
	char usage[MK_USE_MAX];
	int heartbeats;

	if (mk_file_is_new(p))
		return true;
	if (p->inode == 0 && mk_use_local(o, p, usage) &&
	    use_forbids(o, usage, "If it is, stop using it first"))
		return false;
	heartbeats = mk_use_heartbeats(o, p, usage);
	if (heartbeats < 0)
		return !mk_warn("%s: cannot read the status blocks: %s", o->device,
				device_error(-heartbeats));
	return heartbeats == 0 ||
	       !use_forbids(
		       o, usage,
		       "To bring a new or reinstalled node into that cluster, see qdisk-admin(7), \"NODES\"");
}

/* No option overrides this check: a quorum disk on such a device allows two quorate partitions. */
static bool device_is_suitable(const struct mk_options *o, const struct discover_probe *p)
{
	const enum check_kind kind = p->error < 0 ? CHECK_DISK : device_kind(p->rdev);

	if (kind == CHECK_DISK)
		return true;
	mk_warn("%s is %s; nothing was written; %s", o->device, check_kind_problem(kind),
		check_kind_remedy(kind));
	return false;
}

static bool label_is_valid(const struct mk_options *o)
{
	if (o->label[0] == 0)
		return !mk_warn("the label is empty; specify a label of 1 to %u bytes",
				QD_LABEL_WRITE_MAX);
	if (strlen(o->label) > QD_LABEL_WRITE_MAX)
		mk_warn("label '%s' is too long; only its first %u bytes are used", o->label,
			QD_LABEL_WRITE_MAX);
	return true;
}

/* Return true if the device can be read, or the file created. Otherwise print the reason. */
static bool device_is_accessible(const struct mk_options *o, const struct discover_probe *p)
{
	char reason[DISCOVER_REASON_MAX];

	if (p->mount.verdict == NFS_USABLE && !mk_file_is_writable(o, p))
		return false;
	if (p->error == 0 || mk_file_is_new(p))
		return true;
	discover_probe_text(o->device, p, reason, sizeof(reason));
	mk_warn("%s", reason);
	return false;
}

/*
 * Decide whether the answer "yes" suffices to destroy the contents. Only a user at a terminal has
 * seen their description. A script answers blindly, so without --overwrite it may at most rewrite
 * the same label, as scripts for CMAN do.
 */
static bool destruction_is_confirmed(const struct mk_options *o, enum mk_content content)
{
	if (content == MK_CONTENT_NONE || o->overwrite)
		return true;
	return !o->yes && (isatty(STDIN_FILENO) || content == MK_CONTENT_SAME_LABEL);
}

static int confirm_and_write(const struct mk_options *o, const struct discover_probe *probe,
			     enum mk_content content)
{
	switch (question_ask(o)) {
	case ANSWER_NO:
		printf("Good thinking.\n");
		return 0;
	case ANSWER_NONE:
		printf("\n");
		return mk_warn(
			"no confirmation was received; nothing was written; use -y in scripts");
	case ANSWER_YES:
		break;
	}
	if (!device_free_to_write(o, probe))
		return MK_EXIT_REFUSED;

	if (!destruction_is_confirmed(o, content))
		return mk_warn("%s is not blank; nothing was written; check that it is the right "
			       "device, and add --overwrite to destroy its contents",
			       o->device);
	return mk_file_is_new(probe) ? mk_file_create(o, probe) : mk_write(o, probe);
}

int mk_label(const struct mk_options *o)
{
	enum mk_content content;
	struct discover_probe probe;
	int error;

	if (!label_is_valid(o))
		return MK_EXIT_REFUSED;
	if (!o->dry_run)
		printf("Writing new quorum disk label '%s' to %s.\n", o->label, o->device);
	error = discover_probe(o->device, &probe);
	if (error < 0)
		return mk_warn("%s cannot be examined: %s", o->device, device_error(-error));
	if (!device_is_suitable(o, &probe) || !device_is_accessible(o, &probe))
		return MK_EXIT_REFUSED;
	if (probe.mount.verdict == NFS_USABLE)
		mk_warn("the server must export %s with the option sync, and be neither a node "
			"nor a guest of the cluster; a client cannot verify that",
			probe.mount.source);
	if (probe.mount.verdict == NFS_USABLE && probe.mount.exposed)
		mk_warn("%s " CHECK_EXPOSED_PROBLEM "; " CHECK_EXPOSED_REMEDY, o->device);
	content = mk_file_is_new(&probe) ? MK_CONTENT_NONE : mk_content_check(o, &probe);
	if (o->dry_run)
		return device_free_to_write(o, &probe) ? (int)content : MK_EXIT_REFUSED;
	return confirm_and_write(o, &probe, content);
}
