/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the reply of the child process that probes a block device. The child runs libblkid on
 * untrusted data, so a malicious device could compromise it and make it send anything. Whatever the
 * parent accepts must be safe to use without further checks.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

/* The file is included to reach the static functions that process the reply. */
#include "io/disk/discover.c"

enum { PATCHES_MAX = 16 };

/* Fill in a valid reply. */
static void answer_fill(struct answer *a)
{
	memset(a, 0, sizeof(*a));
	a->probe = (struct discover_probe){ .sector_size = 512, .size = 1 << 20, .rdev = 0x700 };
	a->probe.label = (struct qd_label){ .sector_size = 512, .has_ext = true, .capacity = 64 };
	memcpy(a->probe.label.name, "rig", 4);
	memcpy(a->probe.label.cluster, "alpha", 6);
	memcpy(a->probe.content.text, "ext4", 5);
}

/* Overwrite some bytes of the reply. The input selects a member, an offset and the new bytes. */
static void answer_patch(struct fuzz *f, struct answer *a)
{
	void *const part[] = { a,
			       &a->probe.corruption,
			       &a->probe.label,
			       a->probe.label.name,
			       a->probe.label.cluster,
			       &a->probe.label.has_ext,
			       &a->probe.content,
			       a->probe.content.text };
	uint8_t *at = part[fuzz_u8(f) % (sizeof(part) / sizeof(part[0]))],
		*end = (uint8_t *)(a + 1);

	at += fuzz_u8(f) % (end - at);
	(void)fuzz_bytes(f, at, fuzz_u8(f) % (size_t)(end - at + 1));
}

/* Use the result as a device scan and mkqdisk do: format an error message and encode the label. */
static void check_usable(const struct discover_probe *p)
{
	static struct discover_list list; /* too large for the stack */
	static uint8_t bytes[QD_SLOT_BYTES];
	char path[DISCOVER_PATH_MAX] = "/dev/sda", text[DISCOVER_REASON_MAX];

	list.count = list.skip_count = 0;
	result_classify(&list, /* label */ NULL, path, p);
	MUST(list.count + list.skip_count <= 1);
	discover_explain(list.count ? -ENOTUNIQ : -ENODEV, "rig", &list, text, sizeof(text));
	MUST(strnlen(text, sizeof(text)) < sizeof(text));
	MUST(strnlen(p->content.text, sizeof(p->content.text)) < sizeof(p->content.text));
	if (p->error == 0) {
		MUST(qd_slot_size(p->sector_size) == QD_SLOT_BYTES);
		if (p->corruption == QD_CORRUPT_NONE)
			qd_label_encode(&p->label, bytes, sizeof(bytes));
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	struct discover_probe probe;
	struct answer answer;

	answer_fill(&answer);
	for (unsigned i = 0; f.left && i < PATCHES_MAX; i++)
		answer_patch(&f, &answer);
	probe_copy_checked(&answer, &probe);
	MUST(size || probe.error == 0);
	check_usable(&probe);
	return 0;
}
