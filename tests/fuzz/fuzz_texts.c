/* SPDX-License-Identifier: BSD-3-Clause */
/* Fuzzes the small string parsers: cmap keys, sbd's settings, addresses and label matching. */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "libcman/text.h"
#include "io/corosync/state.h"
#include "io/disk/discover.h"

static void check_keys(const char *text)
{
	static const char prefix[] = "nodelist.node.";
	char key[400], again[440];
	const char *field = NULL;
	uint32_t position = 7, number = 7;

	(void)snprintf(key, sizeof(key), "%s%s", prefix, text);
	if (cs_node_position(key, &position) == 0) {
		MUST(text_split_key(key, prefix, &number, &field));
		MUST(number == position);
		MUST(field > key && field <= key + strlen(key) && field[-1] == '.');
		/* The original key can be longer than the canonical one only by leading zeros. */
		(void)snprintf(again, sizeof(again), "%s%u.%s", prefix, number, field);
		MUST(strlen(again) <= strlen(key));
	} else {
		MUST(position == 7);
	}
}

static void check_addresses(const char *text)
{
	struct cman_node_address a = text_address(text), b;
	char member[500];

	MUST(a.cna_addrlen >= 0 && (size_t)a.cna_addrlen <= sizeof(a.cna_address));
	(void)snprintf(member, sizeof(member), "r(0) ip(%s) ", text);
	b = text_member_address(member);
	MUST(strchr(text, ')') || memcmp(&a, &b, sizeof(a)) == 0);
	(void)text_member_address(text);
}

static void check_label(const char *text)
{
	char stored[QD_LABEL_LEN];

	(void)snprintf(stored, sizeof(stored), "%.*s", QD_LABEL_WRITE_MAX, text);
	MUST(discover_label_matches(stored, text));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	char *text = fuzz_text(&f);

	check_keys(text);
	check_addresses(text);
	check_label(text);
	(void)cs_sbd_timeout(text);
	(void)cs_sbd_disks(text, (char[CS_SBD_DISKS_LEN]){ 0 });
	free(text);
	return 0;
}
