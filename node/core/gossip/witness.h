/* witness.h: reads heads of logs with their cosignatures, merges cosignatures, and decides
 * when a witness may cosign.
 *
 * Source: DESIGN 6, 10; FORMATS 2 to 4.
 * Pure.  Notes come from peers; keys come from the members. */
#ifndef NODE_GOSSIP_WITNESS_H
#define NODE_GOSSIP_WITNESS_H

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/cosignature.h"
#include "node/core/gossip/gossip.h"

enum { WITNESS_KEYS_MAX = GOSSIP_MEMBER_KEYS_MAX * (WITNESSES_MAX + 1) };

/* The keys that may sign heads of the logs of one institution. */
struct witness_keys {
    size_t count;     /* number of keys: the log's own first, */
    size_t log_count; /* this many; then those of the witnesses */
    struct note_key keys[WITNESS_KEYS_MAX];
    int64_t from_s[WITNESS_KEYS_MAX], to_s[WITNESS_KEYS_MAX];
    uint32_t revoked;                  /* bit i: log key i may be in the hands of a thief */
    bool left;                         /* the log's institution has left the network */
    uint8_t witness[WITNESS_KEYS_MAX]; /* for each key, the number of its witness */
    size_t witness_count;              /* witnesses of this log: never its own institution */
    const char *names[WITNESSES_MAX];  /* institution of each witness */
};

/* Make the keys of all witnesses. This is slow, since each key is checked: do it once for each
 * version of the charter. `members` must outlive the result. */
void witness_keys_of_all(const struct gossip_member *members, size_t count, const char *network,
                         struct witness_keys *out);

/* The keys of the author of one log. They are slow to make, so they are kept with the log. */
struct witness_author {
    size_t count;
    struct note_key keys[GOSSIP_MEMBER_KEYS_MAX];
    int64_t from_s[GOSSIP_MEMBER_KEYS_MAX], to_s[GOSSIP_MEMBER_KEYS_MAX];
    uint32_t revoked; /* as in struct witness_keys */
    bool left;
};
/* `author` NULL: not a member, so there are no keys. */
void witness_author_keys(const struct gossip_member *author, const char *origin,
                         struct witness_author *out);

/* The keys for a log of `institution`: those of its author, and those of the witnesses except
 * the institution itself. */
void witness_keys_of_log(const struct witness_author *author, const char *institution,
                         const struct witness_keys *all, struct witness_keys *out);

/* What a head says, and who signed it. */
struct witness_head {
    struct view text; /* text of the note; points into its bytes */
    uint64_t size;
    struct hash root;
    uint32_t witnesses; /* bit i: witness i cosigned, at a time that is not in the future */
    /* witness_recall: bit i: there is a line of witness i, whatever its time */
    uint32_t present;
    size_t cosigned;    /* number of bits in `witnesses` */
    uint64_t log_lines; /* witness_open: bits of the lines signed by the log itself, */
    uint64_t lines;     /* and of all lines that verified, for witness_keep */
};

/* Read and verify a head of `origin`.  A line of an unknown key is ignored.  The log's key must
 * be in force at now_s; or else
 * - a witness cosigned while the key was in force;
 * - if the key was revoked, a majority of the witnesses did, since a thief may have one of
 *   them for a friend;
 * - if the institution has left, a witness cosigned at any time.  An honest one does not sign
 *   what it first sees after that.  So the last results of a hospital stay visible, although
 *   their cosignatures may be later than its end.
 *
 * STATUS_OK
 * STATUS_MALFORMED, STATUS_TOO_BIG  not a checkpoint note.
 * STATUS_REFUSED        a head of another log, or one with extension lines.
 * STATUS_UNKNOWN_KEY    not signed by a valid key of this log.
 * STATUS_BAD_SIGNATURE  the signature of a known key is wrong. */
MUST_USE enum status witness_open(struct view bytes, struct view origin,
                                  const struct witness_keys *keys, int64_t now_s,
                                  struct witness_head *out);

/* The same for a note of our own store: its signatures were verified before, and are not
 * verified again. */
MUST_USE enum status witness_recall(struct view bytes, struct view origin,
                                    const struct witness_keys *keys, int64_t now_s,
                                    struct witness_head *out);

/* Whether every line of `theirs` is in `ours` already, byte for byte (and the
 * texts are the same): then there is nothing to verify or to merge. */
bool witness_covers(struct view ours, struct view theirs);

/* Write the note with only the given lines. This removes lines that strangers appended. */
MUST_USE enum status witness_keep(struct view bytes, uint64_t lines,
                                  uint8_t out[NOTE_BYTES_MAX], size_t *count);

/* Write `ours`, which was verified, with the cosignatures of `theirs` added by
 * witnesses that are not on it.  Only new lines are verified, so that a note that
 * comes from fifteen peers costs one verification for each witness.
 *
 * STATUS_OK             *added says how many.
 * STATUS_MALFORMED, STATUS_TOO_BIG  not notes, or of two texts.
 * STATUS_BAD_SIGNATURE  a new line of a known key is not valid. */
MUST_USE enum status witness_add(struct view ours, struct view theirs,
                                 const struct witness_keys *keys, uint8_t out[NOTE_BYTES_MAX],
                                 size_t *count, size_t *added);

/* Whether the two notes have the same text. */
bool witness_same_text(struct view a, struct view b);

/* May a witness sign (size, root) after it signed (last_size, last_root)?
 * `last_root_now` is the root that our copy of the log has at last_size; a
 * witness that never signed this log gives last_size 0.
 *
 * STATUS_OK
 * STATUS_EXISTS   it signed this one already.
 * STATUS_REFUSED  smaller than the last.
 * STATUS_FORK     same size and another root, or not an extension of the last. */
MUST_USE enum status witness_may_cosign(uint64_t last_size, const struct hash *last_root,
                                        const struct hash *last_root_now, uint64_t size,
                                        const struct hash *root);

#endif
