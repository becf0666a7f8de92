/* SPDX-License-Identifier: BSD-3-Clause */
/* Regular expressions whose errors end the program, instead of counting as "no match". */
#include <err.h>
#include <stdlib.h>

#include "redact.h"

static void pattern_compile(struct pattern *p)
{
	char *source;

	if (asprintf(&source, p->is_list ? "^(%s)$" : "%s", p->source) < 0)
		errx(1, "out of memory");
	for (char *c = source; p->is_list && *c; c++) {
		if (*c == ' ')
			*c = '|';
	}
	if (regcomp(&p->compiled, source, REG_EXTENDED | (p->ignores_case ? REG_ICASE : 0)) != 0)
		errx(1, "cannot compile the pattern %s", source);
	free(source);
	p->is_compiled = true;
}

bool pattern_find(struct pattern *p, const char *text, regmatch_t *ret_match)
{
	int rc;

	if (!p->is_compiled)
		pattern_compile(p);
	rc = regexec(&p->compiled, text, ret_match ? 1 : 0, ret_match, 0);
	if (rc != 0 && rc != REG_NOMATCH)
		errx(1, "cannot search for the pattern %s", p->source);
	return rc == 0;
}

bool pattern_matches(struct pattern *p, const char *text)
{
	return pattern_find(p, text, NULL) || (p->also && p->also(text));
}
