/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Text helpers for the tools: safe output to terminals and HTML, and parsing of numbers and times.
 */
#include "text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "qd_format.h"

void tool_text_show(FILE *out, const char *text)
{
	for (size_t n; *text; text += n ? n : 1) {
		n = qd_printable_length(text);
		(void)fprintf(out, "%.*s", n ? (int)n : 1, n ? text : "?");
	}
}

int tool_error(int code, const char *format, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* truncation is harmless */
	va_end(ap);
	(void)fputs("qdisk-tool: ", stderr);
	tool_text_show(stderr, text);
	(void)fputc('\n', stderr);
	return code;
}

bool tool_number(const char *text, unsigned min, unsigned max, unsigned *ret)
{
	char *end;
	unsigned long n = strtoul(text, &end, 10);

	if (text[0] < '0' || text[0] > '9' || *end || n < min || n > max)
		return false;
	*ret = (unsigned)n;
	return true;
}

int64_t tool_seconds(const char *text)
{
	static const int64_t seconds[] = { 1, 60, 3600, 86400 };
	char *unit;
	unsigned long n = strtoul(text, &unit, 10);
	const char *known = *unit && !unit[1] ? strchr("smhd", *unit) : NULL;

	if (text[0] < '0' || text[0] > '9' || n > 100000 || !known)
		return -1;
	return (int64_t)n * seconds[strlen("smhd") - strlen(known)];
}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral" /* the format is checked at each call site */
const char *tool_time(const char *format, uint64_t at_ms, char text[TOOL_TIME_LEN])
{
	time_t t = (time_t)(at_ms / 1000);
	struct tm tm;

	if (!localtime_r(&t, &tm) || strftime(text, TOOL_TIME_LEN, format, &tm) == 0)
		(void)snprintf(text, TOOL_TIME_LEN, "%llu s", (unsigned long long)(at_ms / 1000));
	return text;
}
#pragma GCC diagnostic pop

void tool_html(FILE *out, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	for (; *format; format++) {
		if (*format != '%' || *++format == '%') {
			(void)fputc(*format, out);
		} else if (*format == 'u') {
			(void)fprintf(out, "%u", va_arg(ap, unsigned));
		} else {
			for (const char *s = va_arg(ap, const char *); *s; s++) {
				if (strchr("<>&\"'", *s))
					(void)fprintf(out, "&#%d;", *s);
				else
					(void)fputc((unsigned char)*s < ' ' || *s == 0x7f ? '?'
											  : *s,
						    out);
			}
		}
	}
	va_end(ap);
}
