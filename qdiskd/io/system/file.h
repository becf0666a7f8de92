/* SPDX-License-Identifier: BSD-3-Clause */
/* Reading and atomic replacement of small files. */
#ifndef QD_SYSTEM_FILE_H
#define QD_SYSTEM_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/**
 * Read up to size - 1 bytes of a file as a string, and strip one trailing newline.
 *
 * @param path  printf() format for the path
 * @return false if the file cannot be read; the text is then ""
 */
__attribute__((format(printf, 3, 4))) bool file_read(char *ret_text, size_t size, const char *path,
						     ...);

/** Close *fd unless it is negative, and set it to -1. */
void fd_close(int *fd);

/**
 * Create an empty file unless it exists, so that it survives a power failure.
 *
 * @return 0, or a negative errno
 */
int file_create_durably(const char *path);

/** Whether file_replace() calls fsync() before the rename. */
enum file_sync { FILE_NO_SYNC, FILE_SYNC };

/**
 * Replace a file atomically, by writing PATH.new and renaming it.
 *
 * Readers see either the old or the new contents. With FILE_SYNC, this also holds after a power
 * failure. A symbolic link at `path` is replaced, not followed.
 *
 * @return 0, or a negative errno, in which case the old file is unchanged
 */
int file_replace(const char *path, mode_t mode, enum file_sync sync, const char *text, size_t size);

/**
 * Map a file that holds one number, so that the number outlives the process and a change of it needs
 * no system call and cannot fail. A new file holds 0.
 *
 * @param[out] ret_word  the number, or NULL if the file is empty and the file system has no room for
 *                       it. Release it with file_unmap_word().
 * @return 0, or a negative errno, in which case the file may keep an old number
 */
int file_map_word(const char *path, _Atomic uint64_t **ret_word);

/** Release the mapping unless *word is NULL, and set it to NULL. The number stays in the file. */
void file_unmap_word(_Atomic uint64_t **word);

#endif
