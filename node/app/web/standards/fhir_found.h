/* web/standards/fhir_found.h: what a look-up found, as a Bundle of FHIR R4.  Pure. */
#ifndef NODE_LIVE_FHIR_FOUND_H
#define NODE_LIVE_FHIR_FOUND_H

#include "proto/base.h"

#include "node/exchange/order/lines.h"

struct fhir_found {
    const struct order_values *answer; /* the look-up's results, from an order_model */
    const char *patient;               /* the patient's identifier, as TYPE:VALUE */
    const char *url;                   /* this node's public URL */
    const char *query;                 /* the URL-encoded search parameters that were applied */
    /* One list of catalog codes for each `code` parameter.  A report matches if it has a result
     * for one code of every list. */
    const json_t *groups;
    size_t count; /* the most reports to return (_count) */
    /* A borrowed array of OperationOutcome issues, to which fhir_found appends. */
    json_t *issues;
    const struct policy_set *policy;
    const struct catalog *catalog; /* for the units of items; may be NULL */
};

/* The Bundle as text, with each number as its issuer wrote it; the caller frees it.  NULL:
 * the query is not UTF-8. */
char *fhir_found(const struct fhir_found *found);

#endif
