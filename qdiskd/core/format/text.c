/* SPDX-License-Identifier: BSD-3-Clause */
/* String helpers: validation and sanitizing of untrusted text, bounded formatting, and descriptions
 * of on-disk values. include/qd_format.h documents the interface. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "qd_format.h"

/* Return the length of the UTF-8 sequence that begins with this byte, or 0 if none can. */
static size_t sequence_length(unsigned char first)
{
	if (first < 0x80)
		return 1;
	if (first < 0xc2)
		return 0; /* a continuation byte, or the start of an overlong encoding */
	if (first < 0xe0)
		return 2;
	if (first < 0xf0)
		return 3;
	return first < 0xf5 ? 4 : 0;
}

size_t qd_utf8_length(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;
	size_t n = sequence_length(s[0]);

	for (size_t i = 1; i < n; i++)
		if ((s[i] & 0xc0) != 0x80)
			return 0;

	/* Reject overlong encodings. */
	if ((s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xf0 && s[1] < 0x90))
		return 0;

	/* Reject UTF-16 surrogates. */
	if (s[0] == 0xed && s[1] > 0x9f)
		return 0;

	/* Reject code points above U+10FFFF. */
	if (s[0] == 0xf4 && s[1] > 0x8f)
		return 0;
	return n;
}

size_t qd_printable_length(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;

	if (s[0] < ' ' || s[0] == 0x7f || (s[0] == 0xc2 && s[1] < 0xa0))
		return 0;
	return qd_utf8_length(text);
}

void qd_text_clean(char *text)
{
	for (;;) {
		size_t n;

		/* Skip printable ASCII quickly: this function runs up to 128 times in each
		 * cycle. */
		while (*text >= ' ' && *text <= '~')
			text++;
		if (!*text)
			return;
		n = qd_printable_length(text);
		if (n == 0)
			*text = '?';
		text += n ? n : 1;
	}
}

bool qd_text_is_line(const char *text, size_t size)
{
	for (size_t i = 0; i < size; i++) {
		if (text[i] == '\0')
			return true;
		if ((unsigned char)text[i] < ' ' || text[i] == 0x7f)
			return false;
	}
	return false;
}

uint32_t qd_text_digest(uint32_t digest, const char *text)
{
	for (const char *at = text; *at; at++)
		digest = digest * 31 + (unsigned char)*at;
	return digest;
}

bool qd_text_is_one_of(const char *word, size_t size, const char *list)
{
	for (size_t n; *list; list += n + strspn(list + n, " ")) {
		n = strcspn(list, " ");
		if (n == size && strncasecmp(list, word, n) == 0)
			return true;
	}
	return false;
}

void qd_text_add(char *text, size_t size, const char *format, ...)
{
	size_t used = strlen(text);
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text + used, size - used, format, ap);
	va_end(ap);
}

void qd_text_add_nodes(char *text, size_t size, qd_mask nodes)
{
	for_each_node (id, nodes)
		qd_text_add(text, size, id == qd_lowest(nodes) ? "%u" : " %u", id);
}

void qd_text_add_time(char *text, size_t size, uint64_t ms)
{
	unsigned long long s = ms / 1000;

	if (s < 100)
		qd_text_add(text, size, "%llu.%llu s", s, (unsigned long long)ms % 1000 / 100);
	else if (s < 7200)
		qd_text_add(text, size, "%llu min", s / 60);
	else if (s < 172800)
		qd_text_add(text, size, "%llu h", s / 3600);
	else
		qd_text_add(text, size, "%llu days", s / 86400);
}

const char *qd_corrupt_text(enum qd_corrupt reason)
{
	switch (reason) {
	case QD_CORRUPT_NONE:
		return "fine";
	case QD_BAD_ENVELOPE_MAGIC:
		return "magic number is not 00debb1e";
	case QD_BAD_LENGTH:
		return "invalid payload length";
	case QD_BAD_HEADER_CRC:
		return "header checksum mismatch";
	case QD_BAD_DATA_CRC:
		return "data checksum mismatch";
	case QD_BAD_MAGIC:
		return "invalid magic number in the payload";
	case QD_BAD_RHCM12:
		return "label of Red Hat Cluster Manager 1.2, which is not supported";
	case QD_BAD_VERSION:
		return "label version is not 389fabc4";
	case QD_BAD_NODE_ID:
		return "node ID does not match the slot";
	case QD_BAD_STATE:
		return "invalid node state";
	case QD_BAD_MESSAGE:
		return "invalid message type";
	case QD_BAD_TEXT:
		return "label or host name is not terminated";
	case QD_BAD_SECTOR_SIZE:
		return "recorded sector size is not 512, 1024, 2048 or 4096";
	case QD_BAD_SHORT:
		return "block is truncated";
	}
	return "unknown";
}

const char *qd_state_text(enum qd_node_state state)
{
	switch (state) {
	case QD_STATE_NONE:
		return "None";
	case QD_STATE_EVICTED:
		return "Evicted";
	case QD_STATE_INIT:
		return "Initializing";
	case QD_STATE_RUN:
		return "Running";
	case QD_STATE_MASTER:
		return "Master";
	}
	return "ILLEGAL";
}
