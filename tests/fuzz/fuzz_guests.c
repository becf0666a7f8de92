/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the reader of the kernel's list of Unix sockets, whose names any user can choose. A socket
 * may count as a guest only if root owns it, and the reader must stay within any reply.
 *
 * The input consists of a user ID in one byte, a socket's name in one line, and an arbitrary reply.
 */
#include "fuzz.h"

#include <regex.h>

#include "io/system/guests.c"
#include "io/system/unix_sockets.c"

#define SOCKET_NAME_BYTES 108u

/* The kernel's description of a listening socket. */
struct description {
	struct nlmsghdr head;
	struct unix_diag_msg body;
	struct rtattr uid_head;
	uint32_t uid;
	struct rtattr name_head;
	char name[SOCKET_NAME_BYTES];
};

static bool is_name_of_guest(const char *name)
{
	static const char source[] = "^((/var)?/run/qemu-server/[1-9][^/]*[.]qmp|"
				     "@/var/lib/lxc/[1-9][^/]*/command)$";
	static regex_t pattern;

	if (!pattern.re_nsub)
		MUST(regcomp(&pattern, source, REG_EXTENDED) == 0);
	return regexec(&pattern, name, 0, NULL, 0) == 0;
}

/* Examine one part of the kernel's reply. Return true if another part follows. */
static bool part_examine(struct search *s, const char *bytes, size_t size)
{
	struct listing listing = { .visit = socket_examine, .arg = s };

	return part_visit(&listing, bytes, size);
}

static void socket_check(uint32_t uid, const char *name)
{
	const size_t length = strlen(name);
	struct description d = {
		.head = { .nlmsg_len = (uint32_t)(offsetof(struct description, name) + length),
			  .nlmsg_type = SOCK_DIAG_BY_FAMILY },
		.uid_head = { .rta_len = RTA_LENGTH(sizeof(d.uid)), .rta_type = UNIX_DIAG_UID },
		.uid = uid,
		.name_head = { .rta_len = (uint16_t)RTA_LENGTH(length),
			       .rta_type = UNIX_DIAG_NAME },
	};
	struct search s = { 0 };

	memcpy(d.name, name, length);
	if (name[0] == '@')
		d.name[0] = '\0';
	MUST(part_examine(&s, (const char *)&d, d.head.nlmsg_len));
	MUST(!s.failed && !s.lrm_armed);
	MUST(s.has_guest == (uid == 0 && is_name_of_guest(name)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	const uint32_t uid = fuzz_u8(&f);
	char name[SOCKET_NAME_BYTES + 1];
	struct search s = { 0 };
	uint8_t *reply;

	fuzz_line(&f, name, sizeof(name));
	socket_check(uid, name);
	reply = fuzz_rest(&f, &size);
	(void)part_examine(&s, (const char *)reply, size);
	MUST(!s.lrm_armed); /* there is no pve-ha-lrm */
	MUST(!s.has_guest || memmem(reply, size, ".qmp", 4) || memmem(reply, size, "/command", 8));
	free(reply);
	return 0;
}
