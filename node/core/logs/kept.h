/* kept.h: the texts that the exchange log of this home names only by salted hashes.
 *
 * An entry says the beginning of SHA-256(salt, text).  The text stays here, sealed under a key
 * of the home, until the home answers an auditor's sample.  The salt of a question or note is
 * random, so that nobody learns which questions are about the same patient.  That of an
 * encounter, order or person follows from the text and the key: they have the same hash in all
 * entries, and still nobody can try out texts.  Pure but for the store. */
#ifndef NODE_LOGS_KEPT_H
#define NODE_LOGS_KEPT_H

#include "proto/kept.pb-c.h"
#include "proto/pbcheck.h"
#include "store/kv.h"

enum { KEPT_NAME_CHARS_MAX = 64, KEPT_NOTE_BYTES_MAX = 4096 };

/* What is hashed under a salt of its own. */
enum kept_what { KEPT_ENCOUNTER = 1, KEPT_ORDER, KEPT_PERSON };

/* `key` is the secret key of this home and network (publish_context.ledger_key). */
void kept_salt(const uint8_t key[KEY_BYTES], enum kept_what what, const char *text,
               uint8_t out[STORE_SALT_BYTES]);
void kept_hash(const uint8_t salt[STORE_SALT_BYTES], const char *text,
               uint8_t out[SHORT_HASH_BYTES]);
/* The hash of a question: identifier and items. */
void kept_question(const uint8_t salt[STORE_SALT_BYTES], const char *type, const char *value,
                   const char *const *items, size_t count, uint8_t out[SHORT_HASH_BYTES]);

/* Decided.visit: the same for all look-ups of one patient and encounter.  If `encounter` is
 * empty, the civil day of `at_ms` takes its place. */
void kept_visit(const uint8_t key[KEY_BYTES], const char *type, const char *value,
                const char *encounter, uint64_t at_ms, uint8_t out[SHORT_HASH_BYTES]);

/* Keep the texts of an entry of our exchange log, with its random salt, in the transaction that
 * writes the entry.  STATUS_TOO_BIG, STATUS_NO_MEMORY, or what the store said. */
MUST_USE enum status kept_put(struct store_txn *txn, const uint8_t key[KEY_BYTES], uint32_t log,
                              uint64_t entry, const uint8_t salt[STORE_SALT_BYTES],
                              const Hr__Kept *texts);
/* Read them again.  Earlier releases kept the note alone: then *out has nothing else.  It lives
 * in the arena.  `salt` may be NULL.  STATUS_NOT_FOUND: nothing is kept of this entry. */
MUST_USE enum status kept_get(struct store_txn *txn, const uint8_t key[KEY_BYTES], uint32_t log,
                              uint64_t entry, struct pb_arena *arena,
                              uint8_t salt[STORE_SALT_BYTES], Hr__Kept **out);
/* Like kept_get, for an auditor: with the items of the whole question, and without older
 * values.  If the items were erased, *out says only that. */
MUST_USE enum status kept_get_question(struct store_txn *txn, const uint8_t key[KEY_BYTES],
                                       uint32_t log, uint64_t entry, struct pb_arena *arena,
                                       uint8_t salt[STORE_SALT_BYTES], Hr__Kept **out);
/* Erase the texts of an entry, with its salt.  Entry `by` of the log `origin` says so. */
MUST_USE enum status kept_erase(struct store_txn *txn, const uint8_t key[KEY_BYTES],
                                uint32_t log, uint64_t entry, const char *origin, uint64_t by);

#endif
