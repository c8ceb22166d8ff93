/* offer.h: tells which visit and ordered item a decision belongs to, and whether its result was
 * the one offered for that item.  The monthly form and the export both count by this.
 *
 * Entries state visit and offer since 0.4.0.  Earlier releases logged all results of a look-up
 * in the order of the answer, so the first report for an item is the one that was offered.
 * Their visit is the encounter; without one, it is that report on that day.  Pure. */
#ifndef NODE_AUDIT_OFFER_H
#define NODE_AUDIT_OFFER_H

#include "crypto/tlog/tree.h"
#include "proto/base.h"
#include "proto/log.pb-c.h"

struct offer {
    uint64_t visit;      /* identifies the visit; unique within one hospital */
    uint64_t report;     /* a hash of the result's leaf */
    const char *ordered; /* the ordered item's code; points into the log entry */
    bool offered;
};

enum { OFFER_ITEMS_MAX = 512 }; /* the most rows that an answer had in earlier releases */

/* The look-up that is being read; all zero at the start of a log. */
struct offer_reader {
    uint64_t look_up;
    size_t count;
    struct {
        uint64_t ordered, report;
    } first[OFFER_ITEMS_MAX];
};

/* Return the code of the ordered item.  The string points into `decided`. */
const char *offer_ordered(const Hr__Decided *decided);

/* Return the visit and offer of a decision.  The caller must pass every decision of the log
 * that has a leaf, in log order. */
struct offer offer_read(struct offer_reader *reader, const Hr__Decided *decided);

/* Return the issuer that a decision's input names, which may be a hosted member, or `node` if
 * it names none. */
const char *offer_issuer(const Hr__Decided *decided, const char *node);

/* Whether a decision in the log of `node` is on the deciding hospital's own result.  `issuer`
 * is the node whose log has that result.  The figures count no such decision. */
bool offer_is_own(const Hr__ExchEntry *entry, const char *node, const char *issuer);

#endif
