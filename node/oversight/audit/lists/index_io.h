/* audit/lists/index_io.h: what the files behind lists_io.h share.  index_io.c has the tables.
 */
#ifndef NODE_AUDIT_LISTS_INDEX_IO_H
#define NODE_AUDIT_LISTS_INDEX_IO_H

#include "proto/base.h"

#include "node/core/charter/charter.h"
#include "node/oversight/audit/lists/lists_io.h"
#include "node/oversight/audit/snapshot.h"
#include "node/oversight/audit/sql_io.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"
#include "store/misses.h"

struct lists {
    const char *home, *network, *institution;
    struct sql sql; /* Its `trouble` keeps every failure, also those of the store. */
    struct store *store;
    struct snapshot snapshot;
    struct charter *charter;   /* NULL: the network has none, or it is not loaded yet */
    struct policy_set *policy; /* loaded only for an update */
    uint64_t entries_read;
    char missed[STORE_MISS_CHARS];
};

/* The log that one step of an update reads. */
struct listed_log {
    uint32_t id;
    const char *author;
    bool is_own;
    char day[CHARTER_DATE_CHARS]; /* the latest in the table `days` */
    bool has_new_rows;            /* The step has found a weaker decision. */
};

struct listed_entry {
    uint64_t index;
    struct view bytes;
    const Hr__ExchEntry *exchange; /* NULL: it cannot be read */
};

#define NUMBER(number) sql_number(number).text

static inline bool
index_is_sound(const struct lists *lists)
{
    return lists->sql.trouble == STATUS_OK;
}

/* Keep `st` if it is the first failure.  Returns index_is_sound. */
bool index_check(struct lists *lists, enum status st);

/* Wait until no other process changes the lists.  Close the result to unlock them; it is -1
 * after a failure. */
MUST_USE int index_lock(struct lists *lists);

/* Load lists->charter anew.  Without `is_whole`, it lacks most quality rows. */
void index_load_charter(struct lists *lists, bool is_whole);
/* Return the header of its quality document, or NULL. */
const struct charter_header *index_quality(const struct lists *lists);
/* Whether this node gets the exchange logs of other members. */
bool index_is_auditor(const struct lists *lists);

/* Read an entry, whose bytes are valid until the next read.  Returns false after a failure. */
bool index_read_entry(struct lists *lists, uint32_t log, uint64_t index, struct view *out);

/* The table `state` maps names to JSON.  A missing name gives NULL; `value` is released. */
MUST_USE json_t *index_get(struct lists *lists, const char *name);
void index_set(struct lists *lists, const char *name, json_t *value);

struct hash_text {
    char text[2 * HASH_BYTES + 1];
};
struct hash_text index_hash_text(const struct hash *hash);
/* Shorten a hash to a number that SQLite can hold. */
uint64_t index_hash_number(const struct hash *hash);

#endif
