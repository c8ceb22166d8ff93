/* web/standards/order.h: what a ServiceRequest orders, and whether it says more than that.
 *
 * A result can only stand in for an order that is understood in full.  So the reader works from
 * a list of the elements that are known to be harmless, and names every other one.  Pure. */
#ifndef NODE_LIVE_ORDER_H
#define NODE_LIVE_ORDER_H

#include "proto/base.h"

#include "node/exchange/order/parts.h"
#include "node/exchange/order/rows.h"
#include "node/results/rules/rules.h"

enum { ORDER_REFERENCE_CHARS = 200, ORDER_CODE_CHARS = 300 };

/* One parsed ServiceRequest.  Its strings may point into the call's JSON. */
struct order {
    const char *name;                      /* the name that is shown to the physician */
    const char *asked;                     /* the code or name to look up */
    char code[ORDER_CODE_CHARS];           /* holds `asked` if that is a code */
    char reference[ORDER_REFERENCE_CHARS]; /* "ServiceRequest/ID", or "" without an id */
    json_t *items; /* the catalog codes; empty if the order is not known */
    json_t *parts; /* `asked` divided into its tests by order_parts, or NULL */
    const json_t *request;
    json_t *more;                /* names of the elements that are not understood */
    const char *side;            /* "left", "right", "both", or "" if the order names no side */
    const char *site, *specimen; /* the body site and the specimen as text, or NULL */
    /* The order's subject refers to another Patient than the call's. */
    bool foreign;
};

struct order_context {
    const struct ordered_book *book;
    const json_t *bundle; /* the draft orders, with what they refer to */
    const char *patient_id;
    int64_t now_s;
};

/* Parse a ServiceRequest.  Free *out with order_free. */
void order_read(const struct order_context *context, const json_t *request, struct order *out);
void order_free(struct order *order);

/* Return the order's side, site, specimen and urgency as a line's `subject` (order/lines.h). */
json_t *order_subject_json(const struct order *order);

/* Whether `code` is a known code of LOINC, the catalog or the hospital's code map.  If so,
 * `text` gets the string to look up.  If `book` is NULL, here and in order_items, no code is
 * known. */
bool order_coded(const struct ordered_book *book, const char *system, const char *code,
                 char text[ORDER_CODE_CHARS]);
/* Append the catalog codes that a name or code stands for (血常规, 2823-3).  False: a part of
 * it is not known.  */
bool order_items(const struct ordered_book *book, const char *text, json_t *codes);

#endif
