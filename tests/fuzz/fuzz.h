/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Helpers that the fuzz targets share. Each target is one file, fuzz_NAME.c, that defines
 * libFuzzer's entry point. It decodes the input, passes it to the code under test, and uses MUST()
 * to assert what has to hold for any input. `make fuzz` and tests/fuzz/smoke.sh run the targets.
 */
#ifndef TEST_FUZZ_FUZZ_H
#define TEST_FUZZ_FUZZ_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Abort if the condition is false, which makes libFuzzer save the input. */
#define MUST(condition) ((condition) ? (void)0 : fuzz_fail(__FILE__, __LINE__, #condition))
_Noreturn void fuzz_fail(const char *file, int line, const char *what);

/* Assert that every byte is initialized. This has an effect only under MemorySanitizer. */
#if defined(__has_feature)
#if __has_feature(memory_sanitizer)
#include <sanitizer/msan_interface.h>
#define MUST_BE_DEFINED(bytes, size) __msan_check_mem_is_initialized((bytes), (size))
#endif
#endif
#ifndef MUST_BE_DEFINED
#define MUST_BE_DEFINED(bytes, size) ((void)(bytes), (void)(size))
#endif

/* A cursor that consumes the input from its start. Reading beyond the end yields zeros. */
struct fuzz {
	const uint8_t *at;
	size_t left;
};
uint8_t fuzz_u8(struct fuzz *f);
uint32_t fuzz_u32(struct fuzz *f);
uint64_t fuzz_u64(struct fuzz *f);
/* Consume up to `size` bytes and fill the rest of `ret` with zeros. Return the number consumed. */
size_t fuzz_bytes(struct fuzz *f, void *ret, size_t size);
/* Consume the next line and store it as a string without the newline, truncated to fit `size`. */
void fuzz_line(struct fuzz *f, char *ret, size_t size);

/*
 * Consume the rest of the input and return it in a heap buffer of exactly that size, so that
 * AddressSanitizer detects a read beyond the end. The caller must free the buffer.
 */
uint8_t *fuzz_rest(struct fuzz *f, size_t *ret_size);
/* Like fuzz_rest(), but append a terminating NUL. */
char *fuzz_text(struct fuzz *f);

/* Return a descriptor, at offset 0, of an in-memory file with these bytes. The caller closes it. */
int fuzz_file(const void *data, size_t size);

/*
 * A fuzzer cannot guess a CRC, so these functions "seal" a block: they correct the fields that the
 * bits of `how` select. Everything else keeps its fuzzed value.
 */
enum {
	FUZZ_SEAL_MAGIC = 1 << 0, /* payload: magic, and the node ID or label version */
	FUZZ_SEAL = 1 << 1,	  /* envelope: magic, length, both CRCs */
	FUZZ_SEAL_EXT = 1 << 2,	  /* extension: magic, version, length, CRC */
};
void fuzz_seal_status(uint8_t *bytes, size_t size, unsigned how, uint32_t node_id);
void fuzz_seal_label(uint8_t *bytes, size_t size, unsigned how);

/* An in-memory stream that captures output that is meant for a terminal. */
struct fuzz_out {
	FILE *stream;
	char *text;
	size_t size;
};
void fuzz_out_open(struct fuzz_out *o);

/*
 * Close the stream and free its text. Assert that the output consists of complete lines without
 * control characters, which could otherwise send commands to a terminal or forge a line.
 */
void fuzz_out_check(struct fuzz_out *o);

/* Return true if `text` has no control characters, so that it is safe as one line of a log. */
bool fuzz_one_line(const char *text);

/*
 * Normalize a string field of `size` bytes as the decoder does: replace control characters, and
 * zero the bytes after the terminating NUL.
 */
void fuzz_text_tail(uint8_t *text, size_t size);

#endif
