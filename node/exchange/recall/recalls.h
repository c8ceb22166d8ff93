/* recall/recalls.h: evaluates recalls in exchange logs: which institution was notified of a
 * replaced result, which one acknowledged, and which one was never notified.
 *
 * Source: DESIGN 6 (Recalled, Relied, Answered, Decided) and 9.  It is for auditors, who
 * receive all exchange logs by gossip and need not trust their authors.  Pure: entries in,
 * cases out. */
#ifndef NODE_AUDIT_RECALLS_H
#define NODE_AUDIT_RECALLS_H

#include <jansson.h>
#include <stdint.h>

#include "proto/limits.h"
#include "proto/log.pb-c.h"
#include "proto/status.h"

enum { RECALL_AUDIT_CASES_MAX = 1000000 };

/* An entry of an exchange log, as the caller counts its logs. */
struct audited_entry {
    uint32_t log;
    uint64_t entry;
};

/* A result that was corrected or withdrawn, and an institution that relied on it. */
struct recall_case {
    char issuer[INSTITUTION_CHARS_MAX + 1];
    char who[INSTITUTION_CHARS_MAX + 1];
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t leaf, by;
    uint64_t relied_ms;       /* from either log; 0: no entry says so */
    uint64_t told_ms;         /* notice sent: issuer's log, side 1 */
    uint64_t acknowledged_ms; /* acknowledgement received: issuer's log, side 3 */
    uint64_t heard_ms;        /* notice received: the other's log, side 2 */
    struct audited_entry relied, told, acknowledged; /* the entries that say so */
};

enum recall_judgement {
    RECALL_CLOSED = 1,  /* acknowledged */
    RECALL_WAITING,     /* the time limit has not passed yet */
    RECALL_OVERDUE,     /* notified, but not acknowledged in time */
    RECALL_UNCONFIRMED, /* acknowledged by the issuer's log, but the other log has no notice */
    RECALL_NOT_TOLD,    /* relied on and replaced, but the issuer's log has no notice */
};

struct recall_audit; /* opaque */

/* Whether this leaf was replaced; *by is the leaf that replaced it.  The auditor answers
 * this from its own copies of the logs. */
typedef bool (*recall_replaced_fn)(void *ctx, const char *origin, uint64_t leaf, uint64_t *by);

struct recall_audit *recall_audit_open(const char *network, recall_replaced_fn replaced,
                                       void *ctx);
void recall_audit_close(struct recall_audit *a); /* NULL is allowed */

/* Take one entry of the exchange log of `author`, which stands at `place`; NULL: it cannot be
 * read here.  Statements about others that the author cannot know are ignored.
 * STATUS_OK, STATUS_TOO_BIG (over RECALL_AUDIT_CASES_MAX). */
MUST_USE enum status recall_audit_add(struct recall_audit *a, const char *author,
                                      struct audited_entry place, const Hr__ExchEntry *e);

size_t recall_audit_count(const struct recall_audit *a);
const struct recall_case *recall_audit_get(const struct recall_audit *a, size_t number);

/* Judge a case at `now_ms`.  `hours` is the time that an institution has to acknowledge. */
enum recall_judgement recall_judge(const struct recall_case *c, uint64_t now_ms,
                                   uint64_t hours);
/* The node whose log lacks an entry, if the judgement is other than closed and waiting.  An
 * auditor that does not get this log must leave the case to one that does. */
static inline const char *
recall_lacking_node(const struct recall_case *c, enum recall_judgement j)
{
    return j == RECALL_UNCONFIRMED ? c->who : c->issuer;
}
/* The entry on which a judgement other than closed and waiting rests: its author's signature
 * proves it. */
struct audited_entry recall_grounds(const struct recall_case *c, enum recall_judgement j);
/* A row of `huren recall overdue`: a new reference, or NULL.  `exch` is the log of its grounds.
 */
json_t *recall_case_json(const struct recall_audit *a, const struct recall_case *c,
                         enum recall_judgement j, const char *exch);

#endif
