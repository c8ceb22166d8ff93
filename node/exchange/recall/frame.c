/* recall/frame.c: handles the messages RELY and RECALL of other institutions. */
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/parties.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recovery.h"
#include "node/exchange/recall/state.h"
#include "proto/frame.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/log.h"

enum { KEYS_MAX = 8 };

static const char UNREADABLE[] = N_("sent a recall, reliance or dispute that cannot be read");
static const char TOO_MANY[] =
    N_("sends more recalls at once than are accepted; it has to send the rest again");
static const char FOREIGN[] =
    N_("speaks of results that it did not issue, or that are not ours");

/* Is this leaf a result of ours, published or corrected, on which others can rely? */
static bool
is_our_result(struct recall_context *s, const char *origin, uint64_t leaf)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry e;
    if (!recall_is_log_of(s, origin, s->r->options.institution)) {
        return false;
    }
    enum status st = store_log_find(s->e->txn, text_view(origin), &log);
    st = st == STATUS_OK ? store_entry_get(s->e->txn, log.id, leaf, &bytes) : st;
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        s->status = st;
    }
    return st == STATUS_OK && recall_entry_read(bytes, &e) == STATUS_OK && !e.withdraw;
}

/* How many rows of the budget it takes to rely on a result that we did not give.  Where records
 * come from their issuers alone, only a patient can have brought it, on paper. */
static int64_t
cost_of_reliance(const struct recall_context *s)
{
    const struct recall_options *o = &s->r->options;
    return (o->shared != NULL && o->shared(o->ctx, s->e->txn)) || restored_is_recent(s)
               ? 1
               : RECALL_UNGIVEN_ROWS;
}

static void
take_rely(struct recall_context *s, struct peer *p, const char *origin, uint64_t leaf,
          const char *relier)
{
    const bool is_ours = is_our_result(s, origin, leaf);
    if (s->status != STATUS_OK) {
        return; /* The peer is not to blame, and repeats its message. */
    }
    if (!is_ours && restored_is_recent(s)) {
        return; /* The entry may not have come back yet. */
    }
    if (!is_ours) {
        recall_complain(s, p,
                        _("says that it relies on a result that was never published here"));
        return;
    }
    const bool unnamed = recall_is_unnamed(s->e->txn, s->r->options.network, p->institution,
                                           relier, origin, leaf);
    struct recall_row row;
    if (!unnamed && recall_reliance(s->e->txn, s->r->options.network, p->institution, origin,
                                    leaf, &row) == STATUS_OK) {
        recall_send_rely(s, s->e->session, origin, leaf, relier, true);
        if (row.kind == RECALL_TELLING) {
            /* the peer can be reached now: send the notice that waits for it */
            recall_peer_hurry(s, p);
        }
        return;
    }
    struct recall_store store =
        recall_store_of(RECALL_STORE_RELYING, p->institution, origin, leaf, 0);
    strcpy(store.relier, relier);
    if (s->status != STATUS_OK || recall_under_way(s->r, &store)) {
        return;
    }
    if (!recall_peer_budget(s, p, cost_of_reliance(s)) ||
        recall_write(s, p, s->e->session, &store) == NULL) {
        recall_complain(s, p,
                        _("sends more notices at once than are accepted; it will be asked to "
                          "send the rest again"));
    }
}

static void
take_kept(struct recall_context *s, struct peer *p, const char *origin, uint64_t leaf,
          const char *relier)
{
    struct recall_row row =
        recall_row_for(recall_row_of(RECALL_RELY_OPEN, p->institution, origin, leaf),
                       party_member(s->r->options.institution, relier));
    struct recall_store store =
        recall_store_of(RECALL_STORE_KEPT, p->institution, origin, leaf, 0);
    strcpy(store.relier, relier);
    if (recall_has_row(s, &row) && !recall_under_way(s->r, &store)) {
        (void)recall_write(s, p, s->e->session, &store);
    }
}

/* Whether a restore may have lost our notice that `by` replaced `old`.  Our log must agree with
 * that, as far as it has come back. */
static bool
may_be_lost(struct recall_context *s, const char *origin, uint64_t old, uint64_t by)
{
    struct store_log log;
    uint64_t first;
    if (!restored_is_recent(s) ||
        store_log_find(s->e->txn, text_view(origin), &log) != STATUS_OK) {
        return false;
    }
    return by >= log.size ||
           (recall_replaced(s->e->txn, log.id, old, &first, NULL) == STATUS_OK && first == by);
}

static void
take_acknowledged(struct recall_context *s, struct peer *p, const char *origin, uint64_t old,
                  uint64_t by, bool reopened)
{
    struct recall_row row = recall_row_of(RECALL_TELLING, p->institution, origin, old);
    struct recall_store store =
        recall_store_of(RECALL_STORE_ACKNOWLEDGED, p->institution, origin, old, by);
    store.what = reopened;
    if (recall_has_row(s, &row) && row.by == by) {
        if (!recall_under_way(s->r, &store)) {
            (void)recall_write(s, p, s->e->session, &store);
        }
        return;
    }

    /* The acknowledgement of a lost notice counts for nothing: the notice is sent again. */
    row = recall_row_of(RECALL_TOLD, p->institution, origin, old);
    const bool is_repeated = recall_has_row(s, &row) && row.by == by;
    if (!is_repeated && !may_be_lost(s, origin, old, by)) {
        recall_complain(s, p, _("acknowledges a recall that was never sent to it"));
    }
}

/* Does our own copy of the log contradict the notice, by another token or an earlier
 * replacement? */
static bool
contradicts(struct recall_context *s, const Hr__Recall *m, const struct recall_entry *what)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry old;
    uint64_t first;
    enum status st = store_log_find(s->e->txn, text_view(m->old->origin), &log);
    st = st == STATUS_OK ? store_entry_get(s->e->txn, log.id, m->old->index, &bytes) : st;
    enum status read = st == STATUS_OK ? recall_entry_read(bytes, &old) : st;
    if (st == STATUS_OK && read != STATUS_NEWER &&
        (read != STATUS_OK || old.withdraw ||
         memcmp(old.token, what->token, TOKEN_BYTES) != 0)) {
        return true;
    }
    st = st == STATUS_OK ? recall_replaced(s->e->txn, log.id, m->old->index, &first, NULL) : st;
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        s->status = st;
    }
    return st == STATUS_OK && first < m->by->index;
}

/* How many rows of the budget a recall of this result takes. */
static int64_t
cost_of(struct recall_context *s, const char *origin, uint64_t leaf)
{
    struct recall_row relied = recall_row_of(RECALL_RELIED, "", origin, leaf), followed;
    bool used = recall_has_row(s, &relied);
    enum status st = used ? STATUS_OK
                          : recall_concerns_us(s->e->txn, s->r->options.network, origin, leaf,
                                               &followed, &used);
    s->status = st == STATUS_OK ? s->status : st;
    return used ? 1
           : restored_is_recent(s)
               ? RECALL_UNGIVEN_ROWS /* the decision that used it may be lost */
               : RECALL_UNUSED_ROWS;
}

static void
take_recall(struct recall_context *s, struct peer *p, const Hr__Recall *m)
{
    struct note_key keys[KEYS_MAX];
    struct recall_entry what;
    struct recall_row row = recall_row_of(RECALL_HEARD, "", m->old->origin, m->old->index);
    if (recall_has_row(s, &row) && row.by <= m->by->index) {
        if (row.by == m->by->index) {
            recall_send_acknowledged(s, s->e->session, row.origin, row.leaf, row.by);
        } else {
            recall_complain(s, p, _("recalls a result a second time"));
        }
        return;
    }
    struct recall_store store = recall_store_of(RECALL_STORE_HEARD, p->institution,
                                                m->old->origin, m->old->index, m->by->index);
    if (s->status != STATUS_OK || recall_under_way(s->r, &store)) {
        return;
    }
    int64_t rows = cost_of(s, m->old->origin, m->old->index);
    if (!recall_peer_budget(s, p, rows)) {
        recall_complain(s, p, _(TOO_MANY));
        return;
    }
    size_t count =
        s->r->options.log_keys(s->r->options.ctx, text_view(m->by->origin), keys, KEYS_MAX);
    enum status st = recall_proof_check(m, keys, count, s->e->now_s, &what);
    if (st != STATUS_OK || contradicts(s, m, &what)) {
        p->budget += (rows - 1) * 1000; /* what is not proven costs one row */
        recall_complain(s, p,
                        st == STATUS_NEWER
                            ? _("sent a recall in a form of a newer version: upgrade this one")
                            : _("sent a recall that its log does not prove"));
        return;
    }
    store.what = recall_entry_what(&what);
    store.entry = what;
    (void)recall_write(s, p, s->e->session, &store);
}

/* Handle a RELY: a member relies on a result of ours, or confirms that it has noted that we
 * rely on one of its own. */
static void
take_rely_message(struct recall_context *s, struct peer *p, const Hr__Rely *m)
{
    const char *issuer = m->kept ? p->institution : s->r->options.institution;
    if (m->leaf == NULL ||
        (m->institution[0] != '\0' && origin_vet_institution(m->institution) != STATUS_OK)) {
        recall_complain(s, p, _(UNREADABLE));
    } else if (!recall_is_log_of(s, m->leaf->origin, issuer)) {
        recall_complain(s, p, _(FOREIGN));
    } else if (m->restored_ms != 0) {
        restored_take(s, p, m);
    } else if (m->kept) {
        take_kept(s, p, m->leaf->origin, m->leaf->index, m->institution);
    } else {
        take_rely(s, p, m->leaf->origin, m->leaf->index, m->institution);
    }
}

/* Handle a RECALL: a member corrects or withdraws a result of its own, or acknowledges that we
 * did so with one of ours. */
static void
take_recall_message(struct recall_context *s, struct peer *p, const Hr__Recall *m)
{
    const char *issuer = m->acknowledged ? s->r->options.institution : p->institution;
    if (m->old == NULL || m->by == NULL || strcmp(m->old->origin, m->by->origin) != 0 ||
        m->old->index >= m->by->index) {
        recall_complain(s, p, _(UNREADABLE));
    } else if (!recall_is_log_of(s, m->old->origin, issuer)) {
        recall_complain(s, p, _(FOREIGN));
    } else if (m->acknowledged) {
        take_acknowledged(s, p, m->old->origin, m->old->index, m->by->index, m->entry.len > 0);
    } else {
        take_recall(s, p, m);
    }
}

void
recall_take_frame(struct recall_context *s)
{
    struct pb_box box;
    uint8_t kind = s->e->kind;
    struct peer *p = recall_peer_find(s, s->e->institution);
    const ProtobufCMessageDescriptor *d = kind == FRAME_RELY     ? &hr__rely__descriptor
                                          : kind == FRAME_RECALL ? &hr__recall__descriptor
                                          : kind == FRAME_DOUBT  ? &hr__doubt__descriptor
                                                                 : NULL;
    if (p == NULL || d == NULL) {
        return;
    }
    enum status st = pb_open(&box, d, s->e->message, RECALL_MESSAGE_BYTES_MAX);
    if (st != STATUS_OK) {
        recall_complain(s, p, _(UNREADABLE));
    } else if (kind == FRAME_RELY) {
        take_rely_message(s, p, box.message);
    } else if (kind == FRAME_RECALL) {
        take_recall_message(s, p, box.message);
    } else {
        recall_take_doubt(s, p, box.message);
    }
    pb_close(&box);
}
