/* asked.h: finds members whose results are requested often and never used.
 *
 * A member can publish entries under the pseudonyms of any patients.  An institution that
 * looks up such a patient requests the results from that member, and so reveals where the
 * patient is treated.  A single false entry cannot be told from an honest one, but many
 * requests that never lead to a decision are suspicious.  `huren status` shows them for
 * this home, `huren recall overdue` for all exchange logs that an auditor holds.  Pure. */
#ifndef NODE_AUDIT_ASKED_H
#define NODE_AUDIT_ASKED_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"
#include "proto/log.pb-c.h"
#include "proto/status.h"

enum { ASKED_OFTEN = 20 };

struct asked_issuer {
    char institution[INSTITUTION_CHARS_MAX + 1];
    uint64_t asked; /* requests for results */
    uint64_t used;  /* results that a decision was made on */
};

/* Set it to zero before the first use. */
struct asked {
    size_t count, room;
    struct asked_issuer *issuers;
    char unread[INSTITUTION_CHARS_MAX +
                1];   /* who wrote an entry that cannot be read; "": nobody */
    bool unread_more; /* others did, too */
};
void asked_free(struct asked *a);

/* Add to the counts of an institution: `asked` requests to it, and `used` results of it
 * that were used. */
void asked_add(struct asked *a, const char *institution, uint64_t asked, uint64_t used);
/* Count an entry from the exchange log of `author`; NULL: it cannot be read here.  Requests of
 * an institution to itself and entries of other kinds are not counted. */
void asked_read(struct asked *a, const char *author, const Hr__ExchEntry *e);

/* Whether there were at least ASKED_OFTEN requests and no result was ever used.  False if
 * another member's log has an entry that cannot be read, as this may be a use. */
bool asked_in_vain(const struct asked *a, const struct asked_issuer *i);
/* The row of `huren recall overdue` for such an issuer: a new reference, or NULL. */
json_t *asked_in_vain_json(const struct asked_issuer *i);

#endif
