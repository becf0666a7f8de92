/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of qdisk-setup-helper that pass a join bundle, a few small files, to other nodes
 * through the quorum disk; see helper.h.
 *
 * The bundle is stored in the spare slot that follows the last node's slot, so it is limited to
 * 4096 bytes. CMAN's format requires a disk to have this slot (72 KiB hold the label, 16 node slots
 * and the spare one), but no qdiskd or mkqdisk, CMAN's or ours, reads or writes it.
 * See qdisk-format(5).
 *
 * Any machine with access to the disk can read the bundle, so it is encrypted. The key is derived
 * with scrypt from the join code, which has 60 random bits and is written only to the terminal.
 * A code from a file may be reused, because each bundle has its own salt and thus its own key.
 * A bundle that was modified, or copied from another disk, is rejected. A bundle is valid for
 * 15 minutes, and qdisk-setup overwrites it as soon as all nodes have joined.
 */
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include "format/bytes.h"
#include "disk/discover.h"
#include "helper.h"

/* Exit statuses. */
enum {
	BUNDLE_OK = 0,
	BUNDLE_WRONG_CODE = 1, /* wrong join code, or the bundle was modified or copied */
	BUNDLE_NONE = 3,       /* no bundle, no quorum disk label, or no UUID in the label */
	BUNDLE_EXPIRED = 4,    /* the bundle has expired, or is dated too far in the future */
	BUNDLE_IO_ERROR = 5,   /* an I/O or encryption error */
	BUNDLE_TOO_LARGE = 6,  /* the input does not fit into a bundle */
};

#define MAGIC	      "QDBUNDL1"
#define KEY_BYTES     32
#define SALT_BYTES    16
#define NONCE_BYTES   12
#define TAG_BYTES     16
#define CODE_LETTERS  12u
#define CODE_BYTES    258 /* a code of 256 characters from a file, a newline and a NUL */
#define VALID_S	      900u
#define SCRYPT_N      32768u /* 32 MiB and a tenth of a second for each guess */
#define SCRYPT_MEMORY (64u << 20)

/* The on-disk layout. All members before `tag` are authenticated but not encrypted. */
struct bundle {
	char magic[8];
	qd_be64 created_s; /* creation time, in seconds since the epoch */
	uint8_t salt[SALT_BYTES];
	uint8_t nonce[NONCE_BYTES];
	qd_be32 length;		   /* bytes of `data` that are used */
	uint8_t uuid[QD_UUID_LEN]; /* UUID of the disk label */
	uint8_t tag[TAG_BYTES];
	uint8_t data[QD_SLOT_BYTES - 80];
};
static_assert(sizeof(struct bundle) == QD_SLOT_BYTES, "a bundle must fill exactly one slot");

/* The location of the bundle: the quorum disk, the byte offset of its spare slot, and its UUID. */
struct place {
	const char *path;
	const char *code_file; /* the file with the join code, or NULL */
	uint64_t offset;
	uint8_t uuid[QD_UUID_LEN];
};

static int fail(int code, const char *path, const char *text)
{
	(void)fprintf(stderr, "%s: %s\n", path, text);
	return code;
}

static uint64_t wall_s(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_REALTIME, &t); /* cannot fail */
	return (uint64_t)t.tv_sec;
}

static int place_find(const char *path, struct place *ret)
{
	struct discover_probe probe;
	int error = discover_probe(path, &probe);

	if (error == 0)
		error = probe.error;
	if (error < 0)
		return fail(BUNDLE_IO_ERROR, path, strerror(-error));
	if (probe.corruption != QD_CORRUPT_NONE)
		return fail(BUNDLE_NONE, path, "not a quorum disk");
	*ret = (struct place){ .path = path };
	ret->offset =
		(uint64_t)(qd_label_capacity(&probe.label) + 1) * qd_slot_size(probe.sector_size);
	memcpy(ret->uuid, probe.label.uuid, sizeof(ret->uuid));
	return BUNDLE_OK;
}

static int bundle_write(const struct place *place, const struct bundle *p)
{
	struct qd_device device;
	int error = device_open(place->path, DEVICE_WRITE, &device);

	if (error == 0) {
		error = device_write(&device, place->offset, p, sizeof(*p));
		if (error == 0)
			error = device_flush(&device);
		device_close(&device);
	}
	return error == 0 ? BUNDLE_OK : fail(BUNDLE_IO_ERROR, place->path, strerror(-error));
}

/* Read the bundle. If there is none, returns BUNDLE_NONE and prints no message. */
static int bundle_read(const struct place *place, struct bundle *ret)
{
	int error = discover_read(place->path, place->offset, ret, sizeof(*ret));

	if (error < 0)
		return fail(BUNDLE_IO_ERROR, place->path, strerror(-error));
	return memcmp(ret->magic, MAGIC, sizeof(ret->magic)) == 0 &&
			       qd_get_be32(ret->length) <= sizeof(ret->data)
		       ? BUNDLE_OK
		       : BUNDLE_NONE;
}

/* ---- The join code ---- */

/* Crockford's base 32 alphabet, which avoids characters that are easily confused. */
static const char alphabet[] = "0123456789abcdefghjkmnpqrstvwxyz";

static bool code_make(char ret_code[CODE_LETTERS + 1])
{
	uint8_t random[CODE_LETTERS];

	if (RAND_bytes(random, sizeof(random)) != 1)
		return false;
	for (unsigned i = 0; i < CODE_LETTERS; i++)
		ret_code[i] = alphabet[random[i] % 32];
	ret_code[CODE_LETTERS] = '\0';
	return true;
}

/*
 * Read a join code from standard input. Case, hyphens and spaces are ignored; "o" is read as 0, and
 * "i" and "l" as 1. Returns false if the line is not a well-formed code.
 */
static bool code_read(char ret_code[CODE_LETTERS + 1])
{
	char line[128] = "";
	unsigned count = 0;

	if (!fgets(line, sizeof(line), stdin))
		return false;
	for (const char *c = line; *c && *c != '\n'; c++) {
		char letter = (char)(*c >= 'A' && *c <= 'Z' ? *c + 32 : *c);

		letter = letter == 'o' ? '0' : letter == 'i' || letter == 'l' ? '1' : letter;
		if (letter == '-' || letter == ' ')
			continue;
		if (!strchr(alphabet, letter) || count == CODE_LETTERS)
			return false;
		ret_code[count++] = letter;
	}
	ret_code[count] = '\0';
	return count == CODE_LETTERS;
}

/* Read the join code from the first line of a file. qdisk-setup has checked its length. */
static bool code_load(const char *path, char ret_code[CODE_BYTES])
{
	FILE *in = fopen(path, "re");
	bool loaded;

	if (!in)
		return false;
	loaded = fgets(ret_code, CODE_BYTES, in) != NULL;
	(void)fclose(in); /* read only */
	if (loaded)
		ret_code[strcspn(ret_code, "\r\n")] = '\0';
	return loaded && strlen(ret_code) >= CODE_LETTERS;
}

/* ---- Encryption: AES-256-GCM with a key made by scrypt ---- */

static bool key_make(const struct bundle *p, const char *code, uint8_t ret_key[KEY_BYTES])
{
	return EVP_PBE_scrypt(code, strlen(code), p->salt, sizeof(p->salt), SCRYPT_N, 8, 1,
			      SCRYPT_MEMORY, ret_key, KEY_BYTES) == 1;
}

/*
 * Encrypt or decrypt p->data in place. Returns false if OpenSSL fails or, when decrypting, if the
 * code is wrong or the bundle was modified.
 */
static bool bundle_crypt(struct bundle *p, const char *code, bool encrypt)
{
	EVP_CIPHER_CTX *c = EVP_CIPHER_CTX_new();
	int length = (int)qd_get_be32(p->length), done;
	uint8_t key[KEY_BYTES];
	bool good =
		c && key_make(p, code, key) &&
		EVP_CipherInit_ex(c, EVP_aes_256_gcm(), NULL, key, p->nonce, encrypt) == 1 &&
		EVP_CipherUpdate(c, NULL, &done, (const uint8_t *)p,
				 offsetof(struct bundle, tag)) == 1 &&
		EVP_CipherUpdate(c, p->data, &done, p->data, length) == 1 &&
		(encrypt || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, p->tag) == 1) &&
		EVP_CipherFinal_ex(c, p->data + done, &done) == 1 &&
		(!encrypt || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, p->tag) == 1);

	OPENSSL_cleanse(key, sizeof(key));
	EVP_CIPHER_CTX_free(c);
	return good;
}

/* ---- The commands ---- */

static int put(const struct place *place)
{
	struct bundle p = { 0 };
	size_t length = fread(p.data, 1, sizeof(p.data), stdin);
	char code[CODE_BYTES];
	int result;

	if (fgetc(stdin) != EOF)
		return fail(BUNDLE_TOO_LARGE, place->path,
			    "the configuration is too large to pass through the quorum disk; "
			    "copy the files to the other nodes manually");
	memcpy(p.magic, MAGIC, sizeof(p.magic));
	qd_put_be32(&p.length, (uint32_t)length);
	qd_put_be64(&p.created_s, wall_s());
	memcpy(p.uuid, place->uuid, sizeof(p.uuid));
	if (place->code_file ? !code_load(place->code_file, code) : !code_make(code))
		return fail(BUNDLE_IO_ERROR, place->path,
			    "the join code could not be read or generated");
	if (RAND_bytes(p.salt, sizeof(p.salt)) != 1 || RAND_bytes(p.nonce, sizeof(p.nonce)) != 1 ||
	    !bundle_crypt(&p, code, true))
		return fail(BUNDLE_IO_ERROR, place->path,
			    "OpenSSL failed to encrypt the configuration");
	result = bundle_write(place, &p);
	if (result == BUNDLE_OK && !place->code_file)
		(void)printf("%.4s-%.4s-%.4s\n", code, code + 4, code + 8);
	return result;
}

static int get(const struct place *place)
{
	uint64_t now_s = wall_s(), created_s;
	char code[CODE_BYTES];
	struct bundle p;
	int result = bundle_read(place, &p);

	if (result != BUNDLE_OK)
		return result;
	created_s = qd_get_be64(p.created_s);
	if (now_s > created_s + VALID_S || created_s > now_s + VALID_S)
		return BUNDLE_EXPIRED;
	if (place->code_file ? !code_load(place->code_file, code) : !code_read(code))
		return BUNDLE_WRONG_CODE;
	if (memcmp(p.uuid, place->uuid, sizeof(p.uuid)) != 0 || !bundle_crypt(&p, code, false))
		return BUNDLE_WRONG_CODE;
	return fwrite(p.data, qd_get_be32(p.length), 1, stdout) == 1 && fflush(stdout) == 0
		       ? BUNDLE_OK
		       : BUNDLE_IO_ERROR;
}

static int wipe(const struct place *place)
{
	static const struct bundle nothing;
	struct bundle p;
	int result = bundle_read(place, &p);

	if (result == BUNDLE_NONE)
		return BUNDLE_OK;
	return result == BUNDLE_OK ? bundle_write(place, &nothing) : result;
}

static int uuid(const struct place *place)
{
	char text[DISCOVER_UUID_MAX];

	discover_uuid_text(place->uuid, text);
	return memcmp(place->uuid, qd_no_uuid, QD_UUID_LEN) != 0 && puts(text) >= 0 ? BUNDLE_OK
										    : BUNDLE_NONE;
}

static int command_run(int (*command)(const struct place *place), char **args)
{
	struct place place;
	const int result = place_find(args[0], &place);

	place.code_file = args[1];
	return result == BUNDLE_OK ? command(&place) : result;
}

int helper_bundle_put(char **args)
{
	return command_run(put, args);
}

int helper_bundle_get(char **args)
{
	return command_run(get, args);
}

int helper_bundle_wipe(char **args)
{
	return command_run(wipe, args);
}

int helper_uuid(char **args)
{
	return command_run(uuid, args);
}
