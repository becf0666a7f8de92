/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Access to qdiskd's JSON status reply; see qdisk-status(5), "JSON". A missing value reads as 0, ""
 * or false. All accessors accept a NULL object.
 */
#ifndef QD_CLIENT_STATUS_REPLY_H
#define QD_CLIENT_STATUS_REPLY_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/**
 * Parse a status reply. Outside a maintenance window, also check local files and append what is
 * found to "problems": a nearly full /dev/shm, an upgraded program or a changed configuration file.
 *
 * @return the reply, which the caller releases with json_object_put(); NULL if `text` is not a
 *         status reply from qdiskd
 */
json_object *reply_parse(const char *text);

/**
 * Look up a member. Here and in the functions below, `name` may be a dotted path such as
 * "corosync.members".
 *
 * @return the value, which still belongs to `o`; NULL if it is missing
 */
json_object *reply_get(json_object *o, const char *name);

/** Return an integer, clamped to +/-2^53, so that 500 can be summed or one multiplied by 1000. */
int64_t reply_number(json_object *o, const char *name);

/** Return an element of an array, clamped as in reply_number(). `array` must be a JSON array. */
int64_t reply_item(json_object *array, size_t index);

/** Return an integer, clamped to the range 0 to 2^31-1, so that two can be multiplied safely. */
int64_t reply_factor(json_object *o, const char *name);

/** Return a boolean, or false if it is missing. */
bool reply_bool(json_object *o, const char *name);

/** Return a string that is valid as long as `o`, or "" if the member is missing or not a string. */
const char *reply_string(json_object *o, const char *name);

/** Return the length of an array, or 0 if the value is not an array. */
size_t reply_count(json_object *array);

/** Return true if the array contains the number. */
bool reply_has(json_object *array, int64_t number);

#endif
