#include "node/publish/daemon/resumed.h"

#include "store/kv.h"

enum { NAME_CHARS = 32 };

struct resumed_rows {
    uint64_t resumed, precaution;
    char precaution_name[NAME_CHARS];
};

static enum status
read_rows(const struct network *n, struct store_txn *txn, struct resumed_rows *r)
{
    const struct view network = text_view(n->name);
    snprintf(r->precaution_name, NAME_CHARS, "precaution %u", (unsigned)n->pub.id);
    TRY(store_kv_get_u64(txn, SPACE_HOME, network, text_view("resumed"), &r->resumed));
    return store_kv_get_u64(txn, SPACE_HOME, network, text_view(r->precaution_name),
                            &r->precaution);
}

/* Does the newest report in the leaves [from, end) have a private summary? */
static enum status
ends_private(struct store_txn *txn, uint32_t log, uint64_t from, uint64_t end, bool *is_private)
{
    *is_private = false;
    for (; end > from; end--) {
        struct ledger_entry entry;
        const enum status st = ledger_entry(txn, log, end - 1, &entry);
        if (st == STATUS_OK && entry.what != PUBLISH_WITHDRAW) {
            *is_private = entry.private_summary;
            break;
        }
        TRY(st == STATUS_IO || st == STATUS_NO_MEMORY ? st : STATUS_OK);
    }
    return STATUS_OK;
}

/* A hospital that exchanges by USB drive could never read a private summary. */
static bool
needs_open_summaries(const struct network *n)
{
    const struct signgate *gate = gossip_gate(n->gossip);
    struct charter_settings settings;
    for (size_t i = 0; i < charter_member_count(n->charter); i++) {
        const Hr__MemberRow *m = charter_member_at(n->charter, i);
        const bool has_node = m->n_keys > 0 && charter_is_member(m, engine_now_ms() / 1000);
        if (has_node && charter_has_role(m, "hospital") && m->n_addresses == 0) {
            return true;
        }
    }
    charter_settings(n->charter, &settings);
    return settings.replication == CHARTER_FULL ||
           (gate->witness_count > 0 && gate->unreachable);
}

enum status
resumed_choose_summaries(const struct network *n, struct publisher *p)
{
    struct resumed_rows r;
    TRY(read_rows(n, p->txn, &r));
    if (r.resumed != 0 && n->charter != NULL && n->gossip != NULL && !needs_open_summaries(n)) {
        p->summaries = SUMMARIES_PRIVATE;
    } else if (r.precaution != 0 && p->context->summaries == SUMMARIES_AS_BEFORE) {
        bool is_private;
        TRY(ends_private(p->txn, p->log, r.precaution, p->next, &is_private));
        p->summaries = is_private ? SUMMARIES_PRIVATE : SUMMARIES_OPEN;
    }
    return STATUS_OK;
}

bool
resumed_is_unconfirmed(const struct network *n, struct store_txn *txn)
{
    struct resumed_rows r;
    return read_rows(n, txn, &r) == STATUS_OK && r.resumed != 0;
}

enum status
resumed_confirm(const struct network *n, struct publisher *p)
{
    struct store_txn *txn = p->txn;
    struct resumed_rows r;
    bool was_private;
    TRY(read_rows(n, txn, &r));
    TRY(publisher_flush(p));
    TRY(ends_private(txn, p->log, r.precaution, r.resumed - 1, &was_private));
    if (!was_private && p->context->summaries != SUMMARIES_PRIVATE) {
        TRY(store_kv_put_u64(txn, SPACE_HOME, text_view(n->name), text_view(r.precaution_name),
                             p->next));
    }
    TRY(store_kv_drop(txn, SPACE_HOME, text_view(n->name), text_view("resumed")));
    p->summaries = SUMMARIES_AS_BEFORE; /* Later jobs of the transaction share the publisher. */
    return resumed_choose_summaries(n, p);
}
