/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-redact: selects the mode, and checks that all output was written; see redact.h. */
#include <err.h>
#include <string.h>

#include "redact.h"

static const struct mode {
	const char *name;
	void (*filter)(FILE *secrets);
	const char *access; /* how fopen() opens the file SECRETS */
} modes[] = {
	{ "xml", redact_xml, "ae" },
	{ "keys", redact_keys, "ae" },
	{ "text", redact_text, "re" },
	{ "journal", redact_journal, "re" },
};

static void mode_run(const struct mode *mode, const char *path)
{
	FILE *secrets = fopen(path, mode->access);

	if (!secrets)
		err(1, "cannot open %s", path);
	mode->filter(secrets);
	if (ferror(secrets) || fclose(secrets) != 0)
		errx(1, "cannot read or write %s", path);
	if (fflush(stdout) != 0 || ferror(stdout))
		errx(1, "cannot write to standard output");
}

int main(int argc, char **argv)
{
	for (size_t i = 0; argc == 3 && i < sizeof(modes) / sizeof(modes[0]); i++) {
		if (strcmp(argv[1], modes[i].name) == 0) {
			mode_run(&modes[i], argv[2]);
			return 0;
		}
	}
	fputs("qdisk-redact is internal; use qdisk-tool\n", stderr);
	return 2;
}
