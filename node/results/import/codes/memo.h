/* import/codes/memo.h: remembers what texts were read as.
 *
 * A launch meets the same few names in its request, its look-up and its page, and compares them
 * in pairs.  Those steps pass only texts to each other, so the readers themselves remember.
 *
 * A memo is a JSON object, which is emptied when it is full.  It is not thread-safe.  Pure. */
#ifndef NODE_IMPORT_CODES_MEMO_H
#define NODE_IMPORT_CODES_MEMO_H

#include "proto/base.h"

enum { MEMO_KEY_BYTES_MAX = 400, MEMO_READINGS_MAX = 1024 };

struct memo_key {
    size_t count; /* 0 if the texts are too long to be remembered */
    char bytes[MEMO_KEY_BYTES_MAX];
};

/* Make a key of all texts on which a reading depends.  A NULL text differs from "". */
void memo_key_make(struct memo_key *key, const char *const *texts, size_t count);

/* Return a new reference to a reading, which the caller must not change, or NULL. */
json_t *memo_get(const json_t *memo, const struct memo_key *key);
/* Remember a reading.  The caller keeps its own reference. */
void memo_put(json_t *memo, const struct memo_key *key, json_t *reading);

/* These two copy a reading that is a struct of `bytes` bytes. */
bool memo_get_struct(const json_t *memo, const struct memo_key *key, void *out, size_t bytes);
void memo_put_struct(json_t *memo, const struct memo_key *key, const void *reading,
                     size_t bytes);

/* Return the memo for readings that depend on a code map or its catalog.  The map empties it
 * whenever its rows change.  Readers share it, so each begins its keys with a word of its own.
 * codemap.c implements this. */
struct codemap;
json_t *codemap_memo(const struct codemap *codemap);

#endif
