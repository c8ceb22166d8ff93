/* charter/impl.h: what charter.c, charter/check.c and charter/query.c share. */
#ifndef NODE_CHARTER_IMPL_H
#define NODE_CHARTER_IMPL_H

#include <stdatomic.h>

#include "node/core/charter/charter.h"

/* A document with its rows unpacked, followed by the bytes that its views point into.  It never
 * changes, so a charter shares it with those that are made from it. */
struct charter_stored {
    struct charter_document doc;
    atomic_size_t users;
    ProtobufCMessage **rows;
    const struct hash *written_leaves; /* not NULL: an intake has stored the rows already */
    struct pb_arena arena;
    uint8_t arena_memory[PB_ARENA_BYTES];
    uint8_t bytes[];
};

/* Make a copy of `d` that has no rows yet.  The caller frees it. */
MUST_USE struct charter_stored *charter_stored_new(const struct charter_document *d);
/* Copy and unpack row `i`, which follows those that were added.  As charter_row_decode. */
MUST_USE enum status charter_stored_add(struct charter_stored *s, size_t i, struct view row,
                                        char reason[CHARTER_REASON_CHARS]);
void charter_stored_free(struct charter_stored *s);

struct charter_session {
    uint8_t key[KEY_BYTES];
    const Hr__MemberRow *member;
    const Hr__PublicKeys *keys;
};

struct charter {
    size_t root_count;             /* at least 1 */
    struct charter_stored **roots; /* versions without a gap, lowest first */
    /* The other documents by kind, NULL if missing.  [CHARTER_ROOT] is the root in force. */
    const struct charter_document *docs[CHARTER_KIND_COUNT];
    struct charter_stored *owned[CHARTER_KIND_COUNT];
    uint64_t signed_under[CHARTER_KIND_COUNT];

    ProtobufCMessage **rows[CHARTER_KIND_COUNT]; /* the unpacked rows of docs[kind] */

    size_t members_from; /* 1 if row 0 holds the epochs, else 0 */
    size_t session_count;
    struct charter_session *sessions; /* sorted by key */
};

/* Get the keys and the threshold of a role from a whole root.
 * STATUS_OK, STATUS_MALFORMED */
MUST_USE enum status charter_root_keys(const struct charter_document *root,
                                       enum charter_kind role,
                                       struct note_key keys[CHARTER_KEYS_MAX],
                                       size_t *key_count, uint32_t *threshold);

/* Write the reason for a status, at most CHARTER_REASON_CHARS bytes, and return `st`. */
__attribute__((format(printf, 3, 4))) enum status charter_say(char *reason, enum status st,
                                                              const char *format, ...);

/* Unpack each row of `d` for `use`.  The statuses are those of charter_row_decode. */
MUST_USE enum status charter_each_row(const struct charter_document *d,
                                      void (*use)(void *ctx, const ProtobufCMessage *row),
                                      void *ctx);

/* Append the keys of a role to the *count that `keys` holds, unless the root cannot be read. */
void charter_add_root_keys(const struct charter_document *root, enum charter_kind role,
                           struct note_key *keys, size_t *count);

/* Whether the note has a signature line with this key id and name, valid or not. */
bool charter_note_has(struct view note, uint32_t id, struct view name);

/* Whether a key set is in force at this time. */
static inline bool
charter_keys_in_force(const Hr__PublicKeys *k, int64_t at_s)
{
    return (int64_t)k->from <= at_s && (k->to == 0 || at_s < (int64_t)k->to);
}

/* Check that a threshold of the role's keys in `root` signed the note.  STATUS_OK,
 * STATUS_THRESHOLD, STATUS_UNKNOWN_KEY, STATUS_BAD_SIGNATURE ... `reason` is as in
 * charter_check_next and begins with `what`. */
MUST_USE enum status charter_check_signed(const struct charter_document *root,
                                          enum charter_kind role, struct view note,
                                          const char *what, char reason[CHARTER_REASON_CHARS]);

/* Whether `root` declares the document with this hash void. */
bool charter_root_voids(const struct charter_document *root, enum charter_kind kind,
                        const struct hash *hash);

/* Whether the row "previous" of `root` holds this hash. */
bool charter_root_follows(const struct charter_document *root, const struct hash *hash);

/* Whether a root of the charter declares this document void. */
bool charter_is_void(const struct charter *c, const struct charter_header *head);

/* Name a document for messages: "members 4 of yx.cn". */
enum { CHARTER_WHAT_CHARS = 128 };
void charter_what(const struct charter_header *head, char out[CHARTER_WHAT_CHARS]);

#endif
