/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * mkqdisk --candidates: lists the block devices that are large enough for a quorum disk.
 *
 * Devices without recognized contents come first, then those with contents, those that this host
 * uses, and those that cannot be read. mkqdisk cannot know how other hosts use a device, so it
 * leaves the choice to the administrator.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "mkqdisk.h"

enum kind { KIND_EMPTY, KIND_CONTENT, KIND_USED, KIND_BAD, KIND_COUNT };

struct line {
	enum kind kind;
	uint64_t size; /* bytes */
	char path[DISCOVER_PATH_MAX];
	char text[MK_USE_MAX];
};

struct lines {
	const struct mk_options *options;
	unsigned count;
	struct line *line;
	int error; /* -ENOMEM if a device could not be added */
};

/* Describe the contents of the device. Return false if nothing was recognized. */
static bool content_text(const struct discover_probe *probe, char ret_text[MK_USE_MAX])
{
	struct qd_label label = probe->label;

	if (probe->corruption == QD_CORRUPT_NONE)
		(void)snprintf(ret_text, MK_USE_MAX, "quorum disk '%s', created by %s", label.name,
			       label.host);
	else
		(void)snprintf(ret_text, MK_USE_MAX, "%s", probe->content.text);
	return probe->corruption == QD_CORRUPT_NONE || probe->content.found;
}

static void on_device(void *arg, const char *path, const struct discover_probe *probe)
{
	struct lines *all = arg;
	struct mk_options o = *all->options;
	struct line *line;

	if (probe->error == -ENOMEDIUM || probe->error == -ENOSPC)
		return; /* a drive without a medium, or an extended partition */
	line = reallocarray(all->line, all->count + 1, sizeof(*line));
	if (!line) {
		all->error = -ENOMEM;
		return;
	}
	all->line = line;
	line += all->count++;
	*line = (struct line){ .size = probe->size };
	o.device = path;
	(void)snprintf(line->path, sizeof(line->path), "%s", path);
	if (probe->error < 0) {
		line->kind = KIND_BAD;
		(void)snprintf(line->text, sizeof(line->text), "cannot be read: %s",
			       device_error(-probe->error));
	} else if (mk_use_local(&o, probe, line->text)) {
		line->kind = KIND_USED;
	} else {
		line->kind = content_text(probe, line->text) ? KIND_CONTENT : KIND_EMPTY;
	}
}

static void size_text(uint64_t size, char ret_text[32])
{
	static const char *const unit[] = { "KiB", "MiB", "GiB", "TiB", "PiB", "EiB" };
	uint64_t tenths = size * 10 / 1024;
	unsigned i = 0;

	for (; tenths >= 10240; i++)
		tenths /= 1024;
	(void)snprintf(ret_text, 32, "%llu.%llu %s", (unsigned long long)tenths / 10,
		       (unsigned long long)tenths % 10, unit[i]);
}

static void lines_print(const struct lines *all, enum kind kind)
{
	static const char *const head[KIND_COUNT] = {
		"No recognized contents (not necessarily unused)",
		"Containing data",
		"In use by this host",
		"Unreadable",
	};
	bool first = true;

	for (unsigned i = 0; i < all->count; i++) {
		const struct line *line = &all->line[i];
		char size[32];

		if (line->kind != kind)
			continue;
		size_text(line->size, size);
		if (first)
			printf("%s:\n", head[kind]);
		first = false;
		printf("  %10s  %s%s%s\n", kind == KIND_BAD ? "" : size, line->path,
		       line->text[0] ? "  " : "", line->text);
	}
}

int mk_candidates(const struct mk_options *o)
{
	struct lines all = { .options = o };
	int error = discover_all(&o->roots, on_device, &all);

	if (error == 0)
		error = all.error;
	for (enum kind kind = KIND_EMPTY; error == 0 && kind < KIND_COUNT; kind++)
		lines_print(&all, kind);
	free(all.line);
	if (error < 0)
		return mk_warn("cannot list the block devices: %s", device_error(-error));
	if (all.count == 0)
		mk_warn("no block device of at least 72 KiB was found; check that the shared "
			"storage is connected to this host");
	return all.count > 0 ? 0 : MK_EXIT_REFUSED;
}
