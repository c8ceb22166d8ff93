/* truth.h: the true history of each log, and a second, simple reader of notes. Nothing here
 * uses the code under test (I2, I4 of RELIABILITY 2). Trees are hashed and signatures verified
 * with libsodium directly. */
#ifndef TESTS_SIM_TRUTH_H
#define TESTS_SIM_TRUTH_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/sha256.h"
#include "proto/limits.h"
#include "proto/view.h"

/* One history of one log: its entries, and the root at each size. */
struct history {
    struct view *entries; /* the history owns them */
    struct hash *roots;   /* count + 1 roots */
    struct hash *sealed;  /* hashes of the records; all zero: no record, or a held report */
    size_t count, room;
    struct hash edge[64]; /* roots of the perfect subtrees, the largest first */
    size_t depth;
    uint64_t signed_size; /* size of the largest signed head */
};

void history_init(struct history *h);
void history_free(struct history *h);
/* `sealed` is NULL if there is no record that others may have. */
void history_add(struct history *h, struct view entry, const struct hash *sealed);
/* Remove entries that were never signed, when the disk that held them is lost. */
void history_cut(struct history *h, size_t count);
bool history_has(const struct history *h, uint64_t size, const struct hash *root);
void history_copy(struct history *to, const struct history *from);

/* ---- a note, read a second time ---- */

enum { TRUTH_LINES_MAX = 64, TRUTH_NAME_CHARS = 200 };

struct truth_line {
    char name[TRUTH_NAME_CHARS];
    uint8_t payload[76]; /* key id, time of a cosignature, signature */
    size_t count;
};
struct truth_note {
    const uint8_t *text;
    size_t text_count;
    char origin[TRUTH_NAME_CHARS];
    uint64_t size;
    struct hash root;
    size_t line_count;
    struct truth_line lines[TRUTH_LINES_MAX];
};

/* False: not a checkpoint note. */
bool truth_read(struct view bytes, struct truth_note *out);
/* Did the holder of this Ed25519 key sign the text, or cosign it at *time_s? */
bool truth_signed(const struct truth_note *n, const struct truth_line *line,
                  const uint8_t public_key[KEY_BYTES]);
bool truth_cosigned(const struct truth_note *n, const struct truth_line *line,
                    const uint8_t public_key[KEY_BYTES], int64_t *time_s);

#endif
