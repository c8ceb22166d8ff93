#include "node/core/logs/linked.h"

#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/upgrade/entry.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "store/log.h"

static bool
named(const struct charter *c, const struct origin *o, struct view origin)
{
    const Hr__MemberRow *m = charter_member(c, o->institution);
    for (size_t i = 0; m != NULL && i < m->n_linked; i++) {
        if (text_is(origin, m->linked[i])) {
            return true;
        }
    }
    return false;
}

static bool
begins_recovered(struct store_txn *txn, struct view origin)
{
    struct store_log log;
    struct view bytes;
    struct pb_box box;
    if (store_log_find(txn, origin, &log) != STATUS_OK ||
        store_entry_get(txn, log.id, 0, &bytes) != STATUS_OK) {
        return false;
    }
    enum status st = exch_open(&box, bytes);
    const Hr__ExchEntry *e = box.message;
    bool found = st == STATUS_OK && e->what_case == HR__EXCH_ENTRY__WHAT_RECOVERED;
    pb_close(&box);
    return found;
}

bool
linked_pub(const struct charter *c, struct view origin)
{
    struct origin o;
    return origin_parse(origin, &o) == STATUS_OK && o.log == ORIGIN_PUB &&
           (!o.numbered || named(c, &o, origin));
}

bool
linked_log(const struct charter *c, struct store_txn *txn, struct view origin)
{
    struct origin o;
    if (origin_parse(origin, &o) != STATUS_OK) {
        return false;
    }
    if (o.log == ORIGIN_PUB) {
        return linked_pub(c, origin);
    }
    return !begins_recovered(txn, origin) || named(c, &o, origin);
}

bool
linked_has_successor(const struct charter *c, const char *origin)
{
    struct origin ended, other;
    if (c == NULL || origin_parse(text_view(origin), &ended) != STATUS_OK) {
        return false;
    }
    /* The list is in the order of linking.  A member's first log is not in it. */
    const Hr__MemberRow *m = charter_member(c, ended.institution);
    for (size_t i = m == NULL ? 0 : m->n_linked; i-- > 0;) {
        if (origin_parse(text_view(m->linked[i]), &other) == STATUS_OK &&
            other.log == ended.log) {
            return strcmp(m->linked[i], origin) != 0;
        }
    }
    return false;
}
