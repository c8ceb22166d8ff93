/* publish/linked.h: finds the identity documents of one patient.
 *
 * A current report or a local patient number links documents of different types.  Opt-out,
 * erasure and the patient's sheet all use this rule. */
#ifndef NODE_PUBLISH_LINKED_H
#define NODE_PUBLISH_LINKED_H

#include "node/results/publish/journal/opt_out.h"
#include "proto/patient/identifier.h"

enum { LINKED_MAX = 8 };

/* The linked identity documents of one patient.  The caller zeroes this memory after use. */
struct linked {
    struct linked_document {
        char type[17], value[IDENTIFIER_CHARS_MAX + 1];
        uint64_t name;  /* the hash of the patient's name on this document's reports, or 0 */
        bool uncertain; /* whether only another network has the link, and doubts it */
    } at[LINKED_MAX];   /* at[0] is the document that was asked for */
    size_t count;
    struct opted_out who;
    /* How many entries the last linked_each_row met whose ledger rows a restore has lost. */
    size_t unknown;
};

/* Add the document `id` to *out, which starts zeroed, unless it has one of that type already.
 * linked_find also adds the documents linked to it. */
MUST_USE enum status linked_add(struct publisher *publisher, const Hr__Identifier *id,
                                struct linked *out);
MUST_USE enum status linked_find(struct publisher *publisher, const Hr__Identifier *id,
                                 struct linked *out);

/* linked_each_row calls `visit` for each current result under each document of `all`.  `visit`
 * may add documents. */
typedef enum status linked_visit(void *ctx, const Hr__Identifier *id, struct ledger_row *row);
MUST_USE enum status linked_each_row(struct publisher *publisher, struct linked *all,
                                     linked_visit *visit, void *ctx);

/* Is `other` the same current result under a second document? */
bool linked_is_twin(const struct ledger_row *row, const struct ledger_row *other);

/* Whether document `index` may be another person's, as when a local number was reused: its
 * reports have another name than those of the first document, or another network doubts the
 * link. */
bool linked_is_uncertain(const struct linked *all, size_t index);

/* Return a document with a masked number, such as "PP:*5678", or a list of all, as new JSON. */
json_t *linked_mask(const char *type, const char *value);
json_t *linked_masked(const struct linked *all);

#endif
