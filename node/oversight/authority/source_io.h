/* authority/source_io.h: charter documents from YAML and CSV.
 *
 * Source: DESIGN 7; the examples in authority/examples.h document the formats. */
#ifndef NODE_AUTHORITY_SOURCE_IO_H
#define NODE_AUTHORITY_SOURCE_IO_H

#include "crypto/joinfile.h"
#include "node/core/charter/document.h"
#include "node/oversight/authority/member_question.h"
#include "node/oversight/authority/yaml.h"
#include "proto/charter.pb-c.h"

enum { CHARTER_SOURCE_ERROR_CHARS = 1024 };

struct keyfile;
struct policy_set;
struct sheet;

struct charter_source_options {
    enum charter_kind kind;
    const char *path; /* YAML source, or a table: it ends in .csv, or `table` says so */
    bool table;
    const struct sheet *rows; /* A table of members to read in place of `path`, or NULL. */
    const char *network, *version, *valid_days; /* NULL: use those of the source */
    const char *previous;                       /* file of the previous version, or NULL */
    /* Finds the document in force, which is the previous version unless the source or
     * `previous` names another.  It returns NULL if there is none.  May be NULL. */
    const struct charter_document *(*in_force)(void *user, const char *network,
                                               enum charter_kind kind);
    void *user;
    const struct policy_set *policy; /* has the network's items; NULL: built-in ones only */
    int64_t now_s;                   /* issued_at, unless the source gives another time */
    /* The rest is for the kind `members` only. */
    const struct member_answers *answers; /* about unknown headings and words; or NULL */
    bool adds;   /* a table changes the previous version: what it does not say stays */
    bool renews; /* with `adds`: no table is read, `path` only names the document */
    const char *network_keys;        /* file of the network keys, made if missing; or NULL: */
    const char *home;                /* then the file is HOME/network-keys-<network> */
    const struct keyfile *officials; /* their keys decrypt that file */
    size_t official_count;
    bool new_epoch;            /* end the current epoch and begin another */
    uint32_t look_back_epochs; /* how many earlier epochs' keys a new member gets at least */
    /* It also gets the keys that a look-up over so many days needs.  The argument is `user`.
     * NULL: it gets no further keys. */
    uint32_t (*look_back_days)(void *user, const char *network);
};

/* Make the unsigned document from a source.  *file is allocated; the caller frees it.  On
 * failure `error` is one line "file:line: what is wrong"; on success it is empty or holds a
 * remark.
 *
 * STATUS_OK
 * STATUS_MALFORMED  the source, or a file that it names, is not valid.
 * or a status of file_read, file_write, joinfile_decode, charter_build. */
MUST_USE enum status charter_source_build(const struct charter_source_options *options,
                                          uint8_t **file, size_t *file_count,
                                          char error[CHARTER_SOURCE_ERROR_CHARS]);

/* ---- for the files that make rows ---------------------- */

struct charter_source {
    const struct charter_source_options *o;
    struct view text;                   /* of the source */
    bool (*known)(struct view heading); /* of a table for this document */
    const char *table_name; /* file name for messages about rows of a table, or NULL */
    size_t table_line;
    struct yaml_charter *y; /* never NULL; empty for a CSV source */
    struct charter_header header;
    struct charter_document previous; /* all zero if there is none */
    uint8_t *previous_file;           /* its bytes; NULL: it belongs to the caller */
    struct pb_arena arena;            /* rows and texts under construction */
    uint8_t arena_memory[PB_ARENA_BYTES];
    ProtobufCMessage **rows;
    size_t row_count, row_room;
    char *error;
    bool revokes; /* This version revokes keys of a member. */
};

/* Whether the source is a table itself. */
bool source_is_table(const struct charter_source_options *o);
/* The document of this kind that is in force, or NULL. */
const struct charter_document *source_in_force(const struct charter_source *s,
                                               enum charter_kind kind);
/* Zeroed memory that lives as long as the source.  Beyond its budget, the process ends. */
void *source_alloc(struct charter_source *s, size_t bytes);
/* A copy of the text in the source's memory. */
char *source_text(struct charter_source *s, const char *text);
/* Write "file:line: ..." to the source's error.  The line is that of `value` in `entry`.
 * Returns `st`. */
__attribute__((format(printf, 5, 6))) enum status source_fail(struct charter_source *s,
                                                              enum status st, const char *entry,
                                                              const char *value,
                                                              const char *format, ...);
/* Check a row as charter_row_decode does, and add it to the document. */
MUST_USE enum status source_add(struct charter_source *s, ProtobufCMessage *row,
                                const char *entry);
/* Read a file that the source names.  A relative path starts at the source's folder. */
MUST_USE enum status source_read(struct charter_source *s, const char *name, size_t bytes_max,
                                 uint8_t **out, size_t *count);
/* Read "yes" as true and "no" as false.  If the value is empty or NULL, *out is `missing`. */
MUST_USE enum status source_yes_no(struct charter_source *s, const char *entry,
                                   const char *field, const char *value, bool missing,
                                   bool *out);
/* Read a decimal number without sign, blanks or leading zeros. */
MUST_USE enum status source_number(struct charter_source *s, const char *entry,
                                   const char *field, const char *value, uint64_t max,
                                   uint64_t *out);

/* Read 64 hex digits; false if the text is anything else. */
bool source_hash(const char *text, uint8_t hash[HASH_BYTES]);

/* Make the rows of each kind (authority/root_io.c, authority/members_io.c,
 * authority/quality_io.c, authority/policy_io.c). */
MUST_USE enum status charter_source_root(struct charter_source *s);
MUST_USE enum status charter_source_members(struct charter_source *s);
MUST_USE enum status charter_source_quality(struct charter_source *s);
MUST_USE enum status charter_source_policy(struct charter_source *s);

/* ---- tables of members (authority/member_table_io.c, member_defaults_io.c) ---- */

/* Read a table of members and call `use` with each row.  `name` is its file for messages. */
MUST_USE enum status
charter_source_member_table(struct charter_source *s, struct view text, const char *name,
                            enum status (*use)(void *user, const struct yaml_member *y),
                            void *user);
/* Fill in the alliances and listings of `row` (authority/members_io.c). */
MUST_USE enum status charter_source_lists(struct charter_source *s, const struct yaml_member *y,
                                          Hr__MemberRow *row);
/* Is this the heading of a column of such a table? */
bool member_is_heading(struct view heading);
/* If the column with this heading refuses `word`, list the words that it takes; else return
 * NULL. */
const char *member_expected_words(const char *heading, const char *word);
/* Take from the row of the version before what `y` leaves out. */
void charter_source_fill_member(struct charter_source *s, const Hr__MemberRow *before,
                                struct yaml_member *y);

/* ---- keys of members (authority/member_keys_io.c) ---------------------- */

/* A join file and its bytes. */
struct charter_joined {
    struct joinfile join;
    size_t count;
    uint8_t bytes[JOINFILE_BYTES_MAX];
};

/* Read and check the join file that the row names. */
MUST_USE enum status charter_source_join(struct charter_source *s, const struct yaml_member *y,
                                         struct charter_joined *j);

/* Fill in the keys of `row`: the keys of the previous version, and those of the join file
 * if they are new.  The first keys of a member have no start time, because the member used
 * them before it joined, too. */
MUST_USE enum status charter_source_keys(struct charter_source *s, const struct yaml_member *y,
                                         const struct charter_joined *joined,
                                         const Hr__MemberRow *before, Hr__MemberRow *row);

/* ---- hosts of members (authority/member_hosts_io.c) ---------------------- */

/* What the source says of a member's host.  Either text may be NULL or empty. */
struct host_wish {
    const char *host; /* its code or name */
    const char *from;
};

/* Fill in row->hosts: those of `before` (may be NULL), continued as the source wishes.  `rows`
 * are all members of the new version. */
MUST_USE enum status charter_source_hosts(struct charter_source *s, Hr__MemberRow *const *rows,
                                          size_t count, struct host_wish wish,
                                          const Hr__MemberRow *before, Hr__MemberRow *row);

/* ---- removal and readmission (authority/member_exit_io.c) ---------------------- */

/* Make the listings of `row` agree with row->left.  Its roles and listings must be set.
 * `before` is its row in the previous version, or NULL. */
MUST_USE enum status charter_source_exit(struct charter_source *s, const Hr__MemberRow *before,
                                         Hr__MemberRow *row);

#endif
