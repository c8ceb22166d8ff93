#include "node/exchange/lookup/receipts.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/receipt_message.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"
#include "store/cursor.h"
#include "store/kv.h"
#include "store/log.h"

/* A receipt that is missing. */
struct due {
    uint32_t log; /* number of the exch log */
    uint64_t index;
    struct hash leaf;
    int64_t since_ms; /* when it could first be paid, in the time of present_ms */
};

enum {
    PAYER_SESSIONS_MAX = 2 * SESSIONS_PER_MEMBER_MAX,
    DAY_S = 24 * 60 * 60,
    /* The row of a member in the store: what was written off (in all, on which day, on that
     * day); its process, and for how long we have known it; then each receipt that is due (log,
     * index, leaf, how long it has been due). */
    ROW_HEAD_BYTES = 3 * 8 + INSTANCE_BYTES + 4,
    ROW_DUE_BYTES = 4 + 8 + HASH_BYTES + 4,
};
static_assert(ROW_HEAD_BYTES + RECEIPT_DUE_MAX * ROW_DUE_BYTES <= STORE_KV_VALUE_BYTES_MAX,
              "what one member owes fits into a row");

struct payer {
    struct payer *next;
    char institution[INSTITUTION_CHARS_MAX + 1];
    size_t session_count; /* that are up, the newest last */
    uint32_t sessions[PAYER_SESSIONS_MAX];
    int64_t up_ms;                    /* at least one session has been up since this time */
    int64_t earlier_ms;               /* how long there was one before that */
    uint8_t instance[INSTANCE_BYTES]; /* of its process, */
    int64_t started_ms;               /* which we first saw at this time of present_ms */
    bool has_log;
    uint32_t log;  /* number of its exch log, as it last said */
    uint64_t lost; /* receipts that were written off, in all */
    uint64_t lost_day, lost_today;
    size_t owed_count, owed_room, due_count, due_room;
    bool in_store;     /* there is a row about it, */
    bool changed;      /* which is not up to date, */
    int64_t saved_ms;  /* written at this time of present_ms */
    size_t paid_count; /* receipts sent over this session */
    uint64_t paid[RECEIPT_PAID_MAX];
    uint64_t *owed;      /* rising */
    uint64_t *lost_ours; /* entries that the member named and our log lacks */
    size_t lost_ours_count, lost_ours_room;
    struct due *due;
};

struct receipts {
    struct payer *first;
};

struct receipts *
receipts_new(void)
{
    return xcalloc(1, sizeof(struct receipts));
}

void
receipts_free(struct receipts *r)
{
    while (r != NULL && r->first != NULL) {
        struct payer *next = r->first->next;
        free(r->first->owed);
        free(r->first->lost_ours);
        free(r->first->due);
        free(r->first);
        r->first = next;
    }
    free(r);
}

static struct payer *
find(const struct receipts *r, const char *institution)
{
    struct payer *p = r->first;
    while (p != NULL && strcmp(p->institution, institution) != 0) {
        p = p->next;
    }
    return p;
}

static struct payer *
find_or_add(struct receipts *r, const char *institution)
{
    struct payer *p = find(r, institution);
    if (p != NULL) {
        return p;
    }
    assert(strlen(institution) <= INSTITUTION_CHARS_MAX);
    p = xcalloc(1, sizeof *p);
    memcpy(p->institution, institution, strlen(institution) + 1);
    p->next = r->first;
    r->first = p;
    return p;
}

/* For how long the member has had a session with us, in all.  Receipts become overdue in this
 * time, so that a member neither owes less after a new session nor more after an absence. */
static int64_t
present_ms(const struct payer *p, int64_t now_ms)
{
    return p->earlier_ms + (p->session_count > 0 ? now_ms - p->up_ms : 0);
}

/* ---- what we owe ---- */

static void
owe(struct payer *p, uint64_t index)
{
    size_t at = p->owed_count;
    while (at > 0 && p->owed[at - 1] > index) {
        at--;
    }
    if (at > 0 && p->owed[at - 1] == index) {
        return;
    }
    if (p->owed_count < RECEIPT_OWED_MAX) {
        list_insert(&p->owed, &p->owed_count, &p->owed_room, at, sizeof *p->owed);
        p->owed[at] = index;
    }
}

void
receipts_owe(struct receipts *r, const char *institution, uint64_t index)
{
    owe(find_or_add(r, institution), index);
}

void
receipts_forget(struct receipts *r)
{
    for (struct payer *p = r->first; p != NULL; p = p->next) {
        p->owed_count = p->paid_count = p->lost_ours_count = 0;
    }
}

/* ---- what is due to us ---- */

/* Read the number of an exch log of this institution. */
static bool
exch_number(const char *institution, const char *origin, uint32_t *number)
{
    struct origin o;
    if (origin_parse(text_view(origin), &o) != STATUS_OK || o.log != ORIGIN_EXCH ||
        strcmp(o.institution, institution) != 0) {
        return false;
    }
    *number = o.number;
    return true;
}

static bool
add_due(struct payer *p, const struct due *d)
{
    if (p->due_count == RECEIPT_DUE_MAX) {
        return false;
    }
    list_grow(&p->due, &p->due_room, p->due_count + 1, sizeof *p->due);
    p->due[p->due_count++] = *d;
    return true;
}

bool
receipts_expect(struct receipts *r, const char *institution, const char *origin, uint64_t index,
                const struct hash *leaf, int64_t now_ms)
{
    struct due d = {.index = index, .leaf = *leaf};
    if (!exch_number(institution, origin, &d.log)) {
        return false;
    }
    struct payer *p = find_or_add(r, institution);
    d.since_ms = present_ms(p, now_ms);
    p->changed = add_due(p, &d) || p->changed;
    return true;
}

/* Write off a receipt that will not come.  False: enough were written off today. */
static bool
write_off(struct payer *p, int64_t now_s)
{
    uint64_t day = now_s < 0 ? 0 : (uint64_t)now_s / DAY_S;
    if (p->lost_day != day) {
        p->lost_day = day;
        p->lost_today = 0;
    }
    if (p->lost_today >= RECEIPT_LOST_DAY) {
        return false;
    }
    p->lost_today++;
    p->lost++;
    p->changed = true;
    return true;
}

size_t
receipts_log(struct receipts *r, const char *institution, const char *origin, int64_t now_s)
{
    struct payer *p = find_or_add(r, institution);
    if (!exch_number(institution, origin, &p->log)) {
        return 0;
    }
    p->has_log = true;
    size_t kept = 0, lost = 0;
    for (size_t i = 0; i < p->due_count; i++) {
        if (p->due[i].log != p->log && write_off(p, now_s)) {
            lost++;
        } else {
            p->due[kept++] = p->due[i];
        }
    }
    p->due_count = kept;
    return lost;
}

bool
receipts_overdue(const struct receipts *r, const char *institution, int64_t now_ms)
{
    const struct payer *p = find(r, institution);
    if (p == NULL) {
        return false;
    }
    int64_t present = present_ms(p, now_ms);
    bool started = present - p->started_ms <= SIGNGATE_WAIT_MS + RECEIPT_MS;
    int64_t patience = started ? SIGNGATE_WAIT_MS + RECEIPT_MS : RECEIPT_MS;
    for (size_t i = 0; i < p->due_count; i++) {
        if (present - p->due[i].since_ms > patience) {
            return true;
        }
    }
    return p->due_count == RECEIPT_DUE_MAX;
}

size_t
receipts_due(const struct receipts *r, const char *institution)
{
    const struct payer *p = find(r, institution);
    return p == NULL ? 0 : p->due_count;
}

uint64_t
receipts_lost(const struct receipts *r, const char *institution)
{
    const struct payer *p = find(r, institution);
    return p == NULL ? 0 : p->lost;
}

/* Enough of a leaf hash to tell which entry is meant. */
static uint64_t
leaf_number(const struct hash *leaf)
{
    return get_be64(leaf->bytes);
}

void
receipts_missing(const struct receipts *r, const char *institution,
                 struct receipts_missing *out)
{
    const struct payer *p = find(r, institution);
    out->count = 0;
    for (size_t i = 0; p != NULL && i < p->due_count && out->count < RECEIPT_NAMED_MAX; i++) {
        if (p->has_log && p->due[i].log == p->log) {
            out->owed[out->count] = p->due[i].index;
            out->leaf[out->count++] = leaf_number(&p->due[i].leaf);
        }
    }
}

/* ---- sessions ---- */

/* Owe the last receipts of a session that ended again: they may not have arrived, and a member
 * that waits for them would refuse us. */
static void
owe_paid(struct payer *p)
{
    size_t count = p->paid_count < RECEIPT_PAID_MAX ? p->paid_count : RECEIPT_PAID_MAX;
    for (size_t i = 0; i < count; i++) {
        owe(p, p->paid[i]);
    }
    p->paid_count = 0;
}

static void
session_up(struct payer *p, uint32_t session, const uint8_t *instance, int64_t now_ms)
{
    if (p->session_count == 0) {
        p->up_ms = now_ms;
    } else if (p->session_count == PAYER_SESSIONS_MAX) { /* the net closes the oldest ones */
        memmove(p->sessions, p->sessions + 1, --p->session_count * sizeof p->sessions[0]);
    }
    p->sessions[p->session_count++] = session;
    if (memcmp(p->instance, instance, INSTANCE_BYTES) != 0) {
        memcpy(p->instance, instance, INSTANCE_BYTES);
        p->started_ms = present_ms(p, now_ms);
    }
}

static void
session_down(struct payer *p, uint32_t session, int64_t now_ms)
{
    size_t kept = 0;
    int64_t present = present_ms(p, now_ms);
    for (size_t i = 0; i < p->session_count; i++) {
        if (p->sessions[i] != session) {
            p->sessions[kept++] = p->sessions[i];
        }
    }
    p->session_count = kept;
    if (kept == 0) {
        p->earlier_ms = present;
    }
}

void
receipts_peer(struct receipts *r, uint32_t session, const char *institution,
              const uint8_t *instance, int64_t now_ms)
{
    struct payer *p = find_or_add(r, institution);
    uint32_t before = receipts_session(r, institution);
    if (instance != NULL) {
        session_up(p, session, instance, now_ms);
    } else {
        session_down(p, session, now_ms);
    }
    if (before != 0 && before != receipts_session(r, institution)) {
        owe_paid(p);
    }
}

static uint32_t
newest_session(const struct payer *p)
{
    return p->session_count == 0 ? 0 : p->sessions[p->session_count - 1];
}

uint32_t
receipts_session(const struct receipts *r, const char *institution)
{
    const struct payer *p = find(r, institution);
    return p == NULL ? 0 : newest_session(p);
}

/* ---- what is due, in the store ---- */

/* Times are stored as what has passed since then. */
static void
put_passed(uint8_t *out, int64_t ms)
{
    put_be32(out, ms > INT32_MAX ? INT32_MAX : (uint32_t)ms);
}

static void
read_row(struct payer *p, struct view row)
{
    p->in_store = true;
    p->lost = get_be64(row.bytes);
    p->lost_day = get_be64(row.bytes + 8);
    p->lost_today = get_be64(row.bytes + 16);
    memcpy(p->instance, row.bytes + 24, INSTANCE_BYTES);
    p->started_ms = -(int64_t)get_be32(row.bytes + 24 + INSTANCE_BYTES);
    for (size_t at = ROW_HEAD_BYTES; at + ROW_DUE_BYTES <= row.count; at += ROW_DUE_BYTES) {
        const uint8_t *b = row.bytes + at;
        struct due d = {.log = get_be32(b),
                        .index = get_be64(b + 4),
                        .since_ms = -(int64_t)get_be32(b + 12 + HASH_BYTES)};
        memcpy(d.leaf.bytes, b + 12, HASH_BYTES);
        (void)add_due(p, &d);
    }
}

enum status
receipts_load(struct receipts *r, struct store_txn *txn, const char *network)
{
    struct cursor c = cursor_under(txn, SPACE_DUE, network, text_view(""));
    while (cursor_next(&c)) {
        char institution[INSTITUTION_CHARS_MAX + 1] = "";
        if (c.name.count > INSTITUTION_CHARS_MAX || c.value.count < ROW_HEAD_BYTES) {
            return STATUS_CORRUPT;
        }
        memcpy(institution, c.name.bytes, c.name.count);
        read_row(find_or_add(r, institution), c.value);
    }
    return c.status;
}

/* Most receipts arrive within a fraction of a second, and nothing is stored about them.  Of
 * those that do not, the store learns from time to time how long they have been due. */
static bool
is_unsaved(const struct payer *p, bool all, int64_t now_ms)
{
    int64_t present = present_ms(p, now_ms);
    int64_t waited = p->due_count == 0 ? 0 : present - p->due[0].since_ms;
    bool aged = p->due_count > 0 && present - p->saved_ms >= (all ? 1 : RECEIPT_MS) &&
                p->saved_ms - p->due[0].since_ms <= SIGNGATE_WAIT_MS + RECEIPT_MS;
    return p->in_store ? p->changed || aged
                       : p->lost > 0 || (all ? p->due_count > 0 : waited >= RECEIPT_SAVE_MS);
}

bool
receipts_unsaved(const struct receipts *r, bool all, int64_t now_ms)
{
    const struct payer *p = r->first;
    while (p != NULL && !is_unsaved(p, all, now_ms)) {
        p = p->next;
    }
    return p != NULL;
}

static enum status
save_row(const struct payer *p, struct store_txn *txn, const char *network, int64_t now_ms)
{
    size_t count = ROW_HEAD_BYTES + p->due_count * ROW_DUE_BYTES;
    int64_t present = present_ms(p, now_ms);
    uint8_t *row = xmalloc(count);
    put_be64(row, p->lost);
    put_be64(row + 8, p->lost_day);
    put_be64(row + 16, p->lost_today);
    memcpy(row + 24, p->instance, INSTANCE_BYTES);
    put_passed(row + 24 + INSTANCE_BYTES, present - p->started_ms);
    for (size_t i = 0; i < p->due_count; i++) {
        uint8_t *b = row + ROW_HEAD_BYTES + i * ROW_DUE_BYTES;
        put_be32(b, p->due[i].log);
        put_be64(b + 4, p->due[i].index);
        memcpy(b + 12, p->due[i].leaf.bytes, HASH_BYTES);
        put_passed(b + 12 + HASH_BYTES, present - p->due[i].since_ms);
    }
    enum status st = store_kv_put(txn, SPACE_DUE, text_view(network), text_view(p->institution),
                                  (struct view){row, count});
    free(row);
    return st;
}

enum status
receipts_save(const struct receipts *r, struct store_txn *txn, const char *network,
              int64_t now_ms)
{
    enum status st = STATUS_OK;
    for (const struct payer *p = r->first; st == STATUS_OK && p != NULL; p = p->next) {
        if (!is_unsaved(p, true, now_ms)) {
            continue;
        }
        if (p->due_count > 0 || p->lost > 0) {
            st = save_row(p, txn, network, now_ms);
        } else {
            st = store_kv_drop(txn, SPACE_DUE, text_view(network), text_view(p->institution));
            st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
        }
    }
    return st;
}

void
receipts_saved(struct receipts *r, int64_t now_ms)
{
    for (struct payer *p = r->first; p != NULL; p = p->next) {
        p->changed = false;
        p->saved_ms = present_ms(p, now_ms);
        p->in_store = p->due_count > 0 || p->lost > 0;
    }
}

/* ---- what our log makes us owe ---- */

/* Note that the member must be told that our log lacks this entry. */
static void
add_lost_ours(struct payer *p, uint64_t leaf)
{
    if (p->lost_ours_count < RECEIPT_NAMED_MAX) {
        list_grow(&p->lost_ours, &p->lost_ours_room, p->lost_ours_count + 1,
                  sizeof *p->lost_ours);
        p->lost_ours[p->lost_ours_count++] = leaf;
    }
}

/* The member that we owe a receipt for this entry ("": none). */
static enum status
owed_to(struct store_txn *txn, uint32_t log, uint64_t index, char to[INSTITUTION_CHARS_MAX + 1],
        struct hash *leaf)
{
    enum { ASKED_TAG = 0x0a, ANSWERED_TAG = 0x12, REFUSED_TAG = 0x1a };
    struct view bytes;
    struct pb_box box;
    to[0] = '\0';
    enum status st = store_entry_get(txn, log, index, &bytes);
    if (st == STATUS_OK && leaf != NULL) {
        tree_leaf_hash(bytes.bytes, bytes.count, leaf);
    }
    if (st != STATUS_OK || bytes.count == 0 ||
        (bytes.bytes[0] != ASKED_TAG && bytes.bytes[0] != ANSWERED_TAG &&
         bytes.bytes[0] != REFUSED_TAG)) {
        return st;
    }
    st = exch_open(&box, bytes);
    if (st == STATUS_OK) {
        const Hr__ExchEntry *e = box.message;
        const char *who =
            e->what_case == HR__EXCH_ENTRY__WHAT_ASKED      ? e->asked->institution
            : e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED ? e->answered->institution
            : e->what_case == HR__EXCH_ENTRY__WHAT_REFUSED  ? e->refused->institution
                                                            : "";
        if (strlen(who) <= INSTITUTION_CHARS_MAX) {
            memcpy(to, who, strlen(who) + 1);
        }
    }
    pb_close(&box);
    return STATUS_OK;
}

enum status
receipts_open(struct receipts *r, struct store_txn *txn, uint32_t log)
{
    struct store_log l;
    char to[INSTITUTION_CHARS_MAX + 1];
    enum status st = store_log_get(txn, log, &l);
    uint64_t from =
        st == STATUS_OK && l.size > RECEIPT_REMEMBERED ? l.size - RECEIPT_REMEMBERED : 0;
    for (uint64_t i = from; st == STATUS_OK && i < l.size; i++) {
        st = owed_to(txn, log, i, to, NULL);
        if (st == STATUS_IO) { /* The archive is missing; a peer names what we owe it. */
            st = STATUS_OK;
        }
        if (st == STATUS_OK && to[0] != '\0') {
            receipts_owe(r, to, i);
        }
    }
    return st;
}

enum status
receipts_named(struct receipts *r, struct store_txn *txn, uint32_t log, const char *institution,
               const Hr__LookupTell *tell)
{
    struct store_log l;
    struct payer *p = find_or_add(r, institution);
    enum status st = store_log_get(txn, log, &l);
    for (size_t i = 0; st == STATUS_OK && i < tell->n_owed && i < tell->n_owed_leaf; i++) {
        char to[INSTITUTION_CHARS_MAX + 1] = "";
        struct hash leaf = {{0}};
        uint64_t index = tell->owed[i];
        st = index < l.size ? owed_to(txn, log, index, to, &leaf) : STATUS_OK;
        if (st != STATUS_OK) {
            break;
        }
        if (strcmp(to, institution) == 0 && leaf_number(&leaf) == tell->owed_leaf[i]) {
            owe(p, index);
        } else {
            add_lost_ours(p, tell->owed_leaf[i]);
        }
    }
    return st;
}

/* ---- paying ---- */

bool
receipts_next(struct receipts *r, const char *after, uint64_t signed_size,
              struct receipts_payment *out)
{
    struct payer *p = r->first;
    if (after != NULL) {
        p = find(r, after);
        p = p == NULL ? NULL : p->next;
    }
    for (; p != NULL; p = p->next) {
        size_t count = p->lost_ours_count < RECEIPT_LEAVES_AT_ONCE ? p->lost_ours_count
                                                                   : RECEIPT_LEAVES_AT_ONCE;
        if (p->session_count > 0 && count > 0) {
            *out = (struct receipts_payment){p->institution, newest_session(p), NULL,
                                             p->lost_ours, count};
            return true;
        }
        count = 0;
        while (p->session_count > 0 && count < p->owed_count &&
               count < RECEIPT_LEAVES_AT_ONCE && p->owed[count] < signed_size) {
            count++;
        }
        if (count > 0) {
            *out = (struct receipts_payment){p->institution, newest_session(p), p->owed, NULL,
                                             count};
            return true;
        }
    }
    return false;
}

void
receipts_paid(struct receipts *r, const struct receipts_payment *payment)
{
    struct payer *p = find(r, payment->institution);
    size_t count = payment->count;
    if (p != NULL &&
        payment->lost != NULL) { /* if it does not arrive, the next refusal names them */
        p->lost_ours_count -= count;
        memmove(p->lost_ours, p->lost_ours + count, p->lost_ours_count * sizeof *p->lost_ours);
        return;
    }
    if (p == NULL || p->owed_count < count) {
        return;
    }
    for (size_t k = 0; k < count; k++) {
        p->paid[p->paid_count++ % RECEIPT_PAID_MAX] = p->owed[k];
    }
    memmove(p->owed, p->owed + count, (p->owed_count - count) * sizeof *p->owed);
    p->owed_count -= count;
}

bool
receipts_open_any(const struct receipts *r)
{
    for (const struct payer *p = r->first; p != NULL; p = p->next) {
        if (p->session_count > 0 && p->owed_count > 0) {
            return true;
        }
    }
    return false;
}

/* ---- being paid ---- */

/* Strike the entry off the list.  It may stand there twice: who lost a session asks the same
 * again over the next one. */
static void
take_leaf(struct payer *p, const Hr__ReceiptLeaf *leaf, const struct checkpoint *head,
          uint32_t log)
{
    size_t kept = 0;
    for (size_t d = 0; d < p->due_count; d++) {
        if (p->due[d].index != leaf->index || p->due[d].log != log ||
            !receipt_proves(leaf, &p->due[d].leaf, head)) {
            p->due[kept++] = p->due[d];
        }
    }
    p->changed = p->changed || kept < p->due_count;
    p->due_count = kept;
}

/* The member was killed before it had logged this question, so its receipt will not come. */
static size_t
take_lost(struct payer *p, uint64_t leaf, uint32_t log, int64_t now_s)
{
    size_t kept = 0, lost = 0;
    for (size_t d = 0; d < p->due_count; d++) {
        if (leaf_number(&p->due[d].leaf) == leaf && p->due[d].log == log &&
            write_off(p, now_s)) {
            lost++;
        } else {
            p->due[kept++] = p->due[d];
        }
    }
    p->due_count = kept;
    return lost;
}

bool
receipts_take(struct receipts *r, const struct charter *c, const char *institution,
              struct view message, int64_t now_s, struct receipts_head *out)
{
    struct payer *p = find_or_add(r, institution);
    struct pb_box box;
    struct checkpoint head;
    uint32_t log = 0;
    *out = (struct receipts_head){.count = 0};
    if (c == NULL) {
        return false;
    }
    bool ok = pb_open(&box, &hr__receipt__descriptor, message, MESSAGE_BYTES_MAX) == STATUS_OK;
    const Hr__Receipt *receipt = box.message;
    ok = ok && receipt->n_leaves <= RECEIPT_LEAVES_MAX &&
         receipt->n_lost <= RECEIPT_LEAVES_MAX &&
         receipt_head(c, institution, (struct view){receipt->note.data, receipt->note.len},
                      now_s, &head, &log, &out->key_unknown);
    for (size_t i = 0; ok && i < receipt->n_leaves; i++) {
        take_leaf(p, receipt->leaves[i], &head, log);
    }
    for (size_t i = 0; ok && i < receipt->n_lost; i++) {
        out->lost += take_lost(p, receipt->lost[i], log, now_s);
    }
    if (ok) { /* receipt_head takes no larger one */
        memcpy(out->note, receipt->note.data, receipt->note.len);
        out->count = receipt->note.len;
    }
    pb_close(&box);
    return ok;
}
