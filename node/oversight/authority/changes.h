/* authority/changes.h: what a new version of a document changes, in sentences for the official
 * who signs it.  Pure. */
#ifndef NODE_AUTHORITY_CHANGES_H
#define NODE_AUTHORITY_CHANGES_H

#include <jansson.h>

#include "node/core/charter/charter.h"

struct policy_set;

/* The kinds of change, in the order in which they are shown. */
enum change_kind {
    CHANGE_ADDED,
    CHANGE_REMOVED,
    CHANGE_RULE, /* a rule of a new local pack */
    CHANGE_WARNING,
    CHANGE_ANSWER, /* what the official who uploaded a table said about its texts */
    CHANGE_RECOGNIZED,
    CHANGE_OTHER,
    CHANGE_RENEWED,
    CHANGE_UNCHANGED,
    CHANGE_TABLE, /* the rows of that table, as she saw them */
    CHANGE_KINDS
};

struct change {
    enum change_kind kind;
    char *text;
    /* The length of the member's name, with any code, that begins `text`; 0 if there is
     * none. */
    size_t subject_bytes;
};

struct changes {
    struct change *at;
    size_t count, room;
    bool loosens; /* The draft lets hospitals read more than before, or with less proof. */
};

/* Describe how `draft` differs from the document of its kind in `before`, in the user's
 * language.  `policy` holds the item lists that either version names.  `records` is
 * the array of the records of the draft's tables (table_record.h), or NULL.  Call changes_free
 * on *out whatever the status. */
MUST_USE enum status changes_describe(const struct charter *before,
                                      const struct charter_document *draft,
                                      const json_t *records, const struct policy_set *policy,
                                      int64_t now_s, struct changes *out,
                                      char reason[CHARTER_REASON_CHARS]);

/* Describe which hospitals' results lose recognition (CHANGE_WARNING) or gain it
 * (CHANGE_RECOGNIZED) through `draft`, worst first.  For a draft of the member list, the
 * warnings of exposure.h come before these sentences. */
MUST_USE enum status changes_of_recognition(const struct charter *before,
                                            const struct charter_document *draft,
                                            const struct policy_set *policy, int64_t now_s,
                                            struct changes *out,
                                            char reason[CHARTER_REASON_CHARS]);
/* Insert a copy of the sentence `text` after the last one of its kind. */
void changes_add(struct changes *changes, enum change_kind kind, const char *text);
__attribute__((format(printf, 3, 4))) void
changes_say(struct changes *changes, enum change_kind kind, const char *format, ...);
void changes_free(struct changes *changes);

/* Return the kind's name for programs ("added"), or its label in the user's language. */
const char *change_name(enum change_kind kind);
const char *change_label(enum change_kind kind);

/* Return the title of a rule pack in the user's language, or its ID if `policy` lacks it. */
struct pack_title {
    char text[256];
};
struct pack_title changes_pack_title(const struct policy_set *policy, const char *pack);

/* Return the translated title of a kind of document, such as "Member list". */
const char *document_title(enum charter_kind kind);

#endif
