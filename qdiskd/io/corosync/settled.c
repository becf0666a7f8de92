/* SPDX-License-Identifier: BSD-3-Clause */
/* The record that tells the next daemon whether a cast may be in flight. See settled.h. */
#include "settled.h"

#include "io/system/file.h"

int cs_settled_open(const char *path, struct cs_settled *ret_record)
{
	return file_map_word(path, &ret_record->word);
}

bool cs_settled_get(const struct cs_settled *record)
{
	return record->word && *record->word == 1;
}

void cs_settled_set(struct cs_settled *record, bool settled)
{
	if (record->word)
		*record->word = settled;
}

void cs_settled_close(struct cs_settled *record)
{
	file_unmap_word(&record->word);
}
