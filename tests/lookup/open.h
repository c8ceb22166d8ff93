/* open.h: both halves of a look-up in one call, for tests without private summaries. */
#ifndef TESTS_LOOKUP_OPEN_H
#define TESTS_LOOKUP_OPEN_H

#include "node/exchange/lookup/lookup.h"

static inline enum status
lookup_open(const struct lookup_question *question, const struct lookup_place *place,
            struct store_txn *txn, struct lookup **out)
{
    TRY(lookup_find(question, place, txn, out));
    enum status st = lookup_select(*out, place, txn);
    if (st != STATUS_OK) {
        lookup_free(*out);
        *out = NULL;
    }
    return st;
}

#endif
