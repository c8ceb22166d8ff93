/* web/standards/hook_call.h: converts a CDS Hooks call into a look-up's request.  Source: CDS
 * Hooks 2.0 (patient-view, order-select, order-sign).  Pure. */
#ifndef NODE_LIVE_HOOK_CALL_H
#define NODE_LIVE_HOOK_CALL_H

#include "proto/base.h"

#include "node/app/web/standards/order.h"

struct hook {
    const char *name, *id, *title, *about; /* `title` and `about` are marked with N_(). */
    /* true for the order hooks, false for patient-view */
    bool orders;
};

/* Return the i-th supported hook, or NULL past the end. */
const struct hook *hook_at(size_t index);
/* Return the hook `name` of the service `id`, or any of its hooks if `name` is NULL.  Return
 * NULL if there is none. */
const struct hook *hook_find(const char *id, const char *name);

struct hook_call {
    json_t *question;     /* the look-up's request, or NULL if there is nothing to look up */
    struct order *orders; /* The orders point into the call's JSON body. */
    size_t order_count;
};

/* Read the body of a call.  On success return 0; the caller frees *out with hook_call_free.  Of
 * the orders that are not known examinations, only the first few are kept.  On failure return
 * an HTTP status, with the faulty member in *member and the reason in *why. */
unsigned hook_read(const struct hook *hook, const json_t *body, const struct ordered_book *book,
                   int64_t now_s, struct hook_call *out, const char **member, const char **why);
void hook_call_free(struct hook_call *call);

#endif
