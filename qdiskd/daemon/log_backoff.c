/* Limit the log messages and retries of a failure that persists. See log_backoff.h. */
#include "log_backoff.h"

#include <sys/param.h>

#define PAUSE_MIN_S 60u
#define PAUSE_MAX_S 3600u
#define TRIES_TOLD  7u /* attempts that are always logged; later ones come once a minute */

bool log_backoff_due(struct log_backoff *b, uint64_t at_s)
{
	if (b->pause_s && at_s - b->told_s < b->pause_s)
		return false;
	b->pause_s = b->pause_s ? MIN(5 * b->pause_s, PAUSE_MAX_S) : PAUSE_MIN_S;
	b->told_s = at_s;
	return true;
}

static void try_begins(struct fence_words *w, uint32_t id, uint64_t tries, uint64_t at_s)
{
	struct log_backoff *told = &w->told[id - 1];

	w->running |= qd_bit(id);
	w->quiet &= ~qd_bit(id);
	if (tries <= TRIES_TOLD)
		*told = (struct log_backoff){ .pause_s = 0 };
	else if (!log_backoff_due(told, at_s))
		w->quiet |= qd_bit(id);
}

bool fence_words_hide(struct fence_words *w, const struct qd_note *note, uint64_t at_s)
{
	bool quiet;

	if (!qd_bit(note->node))
		return false;
	if (note->id == QD_NOTE_FENCE_START)
		try_begins(w, note->node, note->a, at_s);
	quiet = (note->id == QD_NOTE_FENCE_START || note->id == QD_NOTE_FENCE_FAILED) &&
		qd_has(w->quiet, note->node);
	if (note->id == QD_NOTE_FENCE_FAILED || note->id == QD_NOTE_FENCE_OK ||
	    note->id == QD_NOTE_FENCE_LOCKED || note->id == QD_NOTE_FENCE_DROPPED ||
	    note->id == QD_NOTE_FENCE_UNDEFINED)
		w->running &= ~qd_bit(note->node);
	return quiet;
}

uint64_t retry_pause_ms(uint32_t failures, uint32_t first_ms, uint32_t max_ms)
{
	const uint32_t doublings = failures > 0 ? MIN(failures - 1, 31) : 0;

	return MIN((uint64_t)first_ms << doublings, max_ms);
}
