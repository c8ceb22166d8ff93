/* recall/apply.c: performs the store actions of recall.h in a write transaction. */
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/parties.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/lineage.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recovery.h"
#include "node/exchange/recall/sweep_rows.h"
#include "node/exchange/recall/use.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "store/log.h"

enum {
    SIDE_TOLD = 1,
    SIDE_WAS_TOLD = 2,
    SIDE_ACKNOWLEDGED = 3,
    SIDE_WE_RELY = 1,
    SIDE_THEY_RELY = 2,
    CHAIN_MAX = 64,     /* how many corrections of corrections are followed */
    TOLD_AT_ONCE = 4096 /* about how many notices are prepared in one transaction */
};

/* ---- entries of the exch log ---- */

static enum status
append(struct store_txn *txn, const struct recall_place *p, const Hr__ExchEntry *e)
{
    uint8_t bytes[2048];
    size_t count;
    enum status st = pb_pack(&e->base, bytes, sizeof bytes, &count);
    uint64_t index;
    return st == STATUS_OK ? p->append(p->ctx, txn, (struct view){bytes, count}, &index) : st;
}

static enum status
append_relied(struct store_txn *txn, const struct recall_place *p, const char *origin,
              uint64_t index, const char *who, uint32_t side)
{
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    Hr__Relied m = HR__RELIED__INIT;
    Hr__Leaf leaf = parties_leaf(origin, index);
    m.at_ms = p->at_ms;
    m.leaf = &leaf;
    m.institution = (char *)(uintptr_t)who;
    m.side = side;
    e.what_case = HR__EXCH_ENTRY__WHAT_RELIED;
    e.relied = &m;
    parties_mark(&e, p->member, p->peer_member);
    return append(txn, p, &e);
}

static enum status
append_recalled(struct store_txn *txn, const struct recall_place *p, const char *origin,
                uint64_t old, uint64_t by, const char *who, uint32_t side)
{
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    Hr__Recalled m = HR__RECALLED__INIT;
    Hr__Leaf leaves[2];
    for (size_t i = 0; i < 2; i++) {
        hr__leaf__init(&leaves[i]);
        leaves[i].origin = (char *)(uintptr_t)origin;
        leaves[i].index = i == 0 ? old : by;
    }
    m.at_ms = p->at_ms;
    m.old = &leaves[0];
    m.by = &leaves[1];
    m.institution = (char *)(uintptr_t)who;
    m.side = side;
    e.what_case = HR__EXCH_ENTRY__WHAT_RECALLED;
    e.recalled = &m;
    return append(txn, p, &e);
}

/* ---- the issuer ---- */

struct relied {
    uint64_t leaf;
    uint8_t how; /* 0, or RECALL_UNGIVEN */
};

/* `who` must be told that `by` replaced a leaf of our log.  That may answer its doubt. */
static enum status
must_be_told(struct store_txn *txn, const struct recall_place *p, const char *origin,
             struct relied old, const char *who, uint64_t by)
{
    struct recall_row row = recall_row_of(RECALL_TELLING, who, origin, old.leaf);
    row.by = by;
    row.what = old.how;
    row.at_ms = p->at_ms;
    TRY(recall_row_put(txn, p->network, &row));
    TRY(append_recalled(txn, p, origin, old.leaf, by, who, SIDE_TOLD));
    return doubt_review(txn, p, origin, old.leaf, who, who);
}

/* `who` relies on a leaf of our log.  If the leaf is still valid, this is noted.  If it was
 * replaced, `who` must be told, and then relies on what took its place: the corrected result,
 * and those of its results that did not change.  For these the same is done. */
static enum status
relies(struct store_txn *txn, const struct recall_place *p, uint32_t log, const char *origin,
       uint64_t leaf, const char *who, uint8_t how)
{
    struct relied next[CHAIN_MAX] = {{leaf, how}};
    size_t count = 1;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        struct recall_row row;
        bool withdraw = false;
        uint64_t by = 0;
        st = recall_reliance(txn, p->network, who, origin, next[i].leaf, &row);
        if (st != STATUS_NOT_FOUND) {
            continue;
        }
        st = recall_replaced(txn, log, next[i].leaf, &by, &withdraw);
        if (st == STATUS_NOT_FOUND) {
            row = recall_row_of(RECALL_RELYING, who, origin, next[i].leaf);
            row.at_ms = p->at_ms;
            row.what = next[i].how;
            st = recall_row_put(txn, p->network, &row);
            continue;
        }
        st = st == STATUS_OK ? must_be_told(txn, p, origin, next[i], who, by) : st;
        if (st == STATUS_OK && !withdraw && count < CHAIN_MAX) {
            /* it is told that there is a new value, not which */
            next[count++] = (struct relied){by, RECALL_UNGIVEN};
        }
        uint64_t parts[RECALL_VERSIONS_MAX];
        size_t part_count = 0;
        st =
            st == STATUS_OK ? recall_parts(txn, log, next[i].leaf, by, parts, &part_count) : st;
        for (size_t k = 0; k < part_count && count < CHAIN_MAX; k++) {
            next[count++] = (struct relied){parts[k], next[i].how};
        }
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

static enum status
own_log(struct store_txn *txn, const struct recall_place *p, const char *origin,
        struct store_log *log)
{
    struct origin o;
    enum status st = origin_parse(text_view(origin), &o);
    if (st != STATUS_OK || o.log != ORIGIN_PUB || strcmp(o.institution, p->institution) != 0) {
        return STATUS_NOT_FOUND;
    }
    return store_log_find(txn, text_view(origin), log);
}

static struct recall_row
named_row(const char *who, const char *relier, const char *origin, uint64_t leaf)
{
    return recall_row_for(recall_row_of(RECALL_NAMED, who, origin, leaf), relier);
}

bool
recall_is_unnamed(struct store_txn *txn, const char *network, const char *who,
                  const char *relier, const char *origin, uint64_t leaf)
{
    if (relier[0] == '\0') {
        return false;
    }
    struct recall_row row = named_row(who, relier, origin, leaf);
    const bool has_row = recall_row_get(txn, network, &row) == STATUS_OK;
    return strcmp(relier, who) == 0 ? has_row : !has_row;
}

/* Note that our log now names the member p->peer_member of `who`.  Call it before `relies`. */
static enum status
note_named(struct store_txn *txn, const struct recall_place *p, const char *who,
           const char *origin, uint64_t leaf)
{
    const struct recall_row only_hosted = named_row(who, who, origin, leaf);
    if (p->peer_member == NULL || p->peer_member[0] == '\0') {
        const enum status st = recall_row_drop(txn, p->network, &only_hosted);
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    const struct recall_row named = named_row(who, p->peer_member, origin, leaf);
    struct recall_row reliance;
    const enum status noted = recall_reliance(txn, p->network, who, origin, leaf, &reliance);
    TRY(noted == STATUS_NOT_FOUND ? recall_row_put(txn, p->network, &only_hosted) : noted);
    return recall_row_put(txn, p->network, &named);
}

enum status
recall_note_given(struct store_txn *txn, const struct recall_place *p, const char *origin,
                  uint64_t leaf, const char *who, uint64_t checked_size)
{
    struct store_log log;
    struct recall_row row = recall_row_of(RECALL_RELYING, who, origin, leaf);
    enum status st = own_log(txn, p, origin, &log);
    THEN(st, note_named(txn, p, who, origin, leaf));
    if (st != STATUS_OK) {
        return st;
    }
    st = recall_row_get(txn, p->network, &row);
    if ((st == STATUS_OK && row.what == 0) || (st != STATUS_OK && st != STATUS_NOT_FOUND)) {
        return st; /* mostly it asked before, and nothing changes */
    }
    /* The leaf is valid if it was when the record was read, or if somebody relied on it. */
    bool valid = st == STATUS_OK || log.size <= checked_size;
    row.at_ms = p->at_ms;
    row.what = 0;
    return valid ? recall_row_put(txn, p->network, &row)
                 : relies(txn, p, log.id, origin, leaf, who, 0);
}

static enum status
store_relying(struct store_txn *txn, const struct recall_place *p, const struct recall_store *s)
{
    struct store_log log;
    struct recall_row reliance;
    TRY(own_log(txn, p, s->origin, &log));
    enum status st = recall_reliance(txn, p->network, s->who, s->origin, s->leaf, &reliance);
    if (st == STATUS_OK
            ? !recall_is_unnamed(txn, p->network, s->who, s->relier, s->origin, s->leaf)
            : st != STATUS_NOT_FOUND) {
        return st;
    }
    struct recall_place named = *p;
    named.peer_member = party_member(s->who, s->relier);
    TRY(note_named(txn, &named, s->who, s->origin, s->leaf));
    st = append_relied(txn, &named, s->origin, s->leaf, s->who, SIDE_THEY_RELY);
    return st == STATUS_OK ? relies(txn, p, log.id, s->origin, s->leaf, s->who, RECALL_UNGIVEN)
                           : st;
}

/* Note in the row of a recall whether it concerns a decision made here. */
static enum status
note_concern(struct store_txn *txn, const char *network, struct recall_row *heard, bool ours)
{
    struct recall_row followed;
    bool used;
    enum status st =
        recall_concerns_us(txn, network, heard->origin, heard->leaf, &followed, &used);
    heard->count = used || ours;
    if (st != STATUS_OK || !used || ours || followed.leaf == heard->leaf) {
        return st;
    }
    followed.by++;
    return recall_row_put(txn, network, &followed);
}

enum status
recall_note_earlier(struct store_txn *txn, const char *network, const char *origin,
                    uint64_t leaf, uint64_t earlier, bool changed)
{
    struct store_log copy;
    const bool copied =
        store_log_find(txn, text_view(origin), &copy) == STATUS_OK && leaf < copy.size;
    if (earlier >= leaf) {
        return STATUS_OK;
    }
    struct recall_row link = recall_row_of(RECALL_FOLLOWED, "", origin, leaf);
    enum status st = recall_row_get(txn, network, &link);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    /* The nearest version wins, so that none is skipped. */
    if (!copied && link.then_ms <= earlier) {
        link.then_ms = earlier + 1;
        link.what = changed;
        TRY(recall_row_put(txn, network, &link));
    }
    struct recall_row heard = recall_row_of(RECALL_HEARD, "", origin, leaf);
    st = recall_row_get(txn, network, &heard);
    if (st != STATUS_OK || heard.count > 0) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    TRY(note_concern(txn, network, &heard, false));
    return recall_row_put(txn, network, &heard);
}

/* A HEARD row has this word in `item` if its report was filed under another patient.  The row
 * must say so itself, because this node may have no copy of the issuer's log. */
static const char misfiled_word[] = "misfiled";

/* A notice brings its entry along, so it does not depend on our copy. */
static struct recall_entry
replacing_entry(struct store_txn *txn, const struct recall_store *s)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry e;
    const bool is_copied = s->type != RECALL_STORE_HEARD &&
                           store_log_find(txn, text_view(s->origin), &log) == STATUS_OK &&
                           store_entry_get(txn, log.id, s->by, &bytes) == STATUS_OK &&
                           recall_entry_read(bytes, &e) == STATUS_OK;
    return is_copied ? e : s->entry;
}

/* Link a reissue to the withdrawn leaves, and open the recalls of all earlier versions again.
 */
static enum status
note_reissue(struct store_txn *txn, const char *network, const char *origin,
             const struct recall_entry *e)
{
    struct recall_row row = recall_row_of(RECALL_REISSUED, "", origin, e->follows);
    row.by = e->follows;
    for (size_t i = 1; i < e->replaced_count; i++) {
        TRY(recall_note_earlier(txn, network, origin, e->replaced[i - 1], e->replaced[i],
                                false));
    }
    for (int i = 0;
         i < RECALL_VERSIONS_MAX && recall_earlier(txn, origin, &row.leaf, NULL) == STATUS_OK;
         i++) {
        if (recall_reissued(txn, network, origin, row.leaf) < row.by) {
            TRY(recall_row_put(txn, network, &row));
        }
    }
    return STATUS_OK;
}

static enum status
store_heard(struct store_txn *txn, const struct recall_place *p, const struct recall_store *s)
{
    struct recall_row row = recall_row_of(RECALL_HEARD, "", s->origin, s->leaf);
    enum status st = recall_row_get(txn, p->network, &row);
    if (st == STATUS_OK && row.by <= s->by) {
        return STATUS_OK; /* the first replacement is the valid one */
    }
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    if (p->heard != NULL) {
        p->heard(p->ctx, s);
    }
    row.by = s->by;
    row.at_ms = p->at_ms;
    row.what = s->what;
    const struct recall_entry e = replacing_entry(txn, s);
    TRY(e.reissues ? note_reissue(txn, p->network, s->origin, &e) : STATUS_OK);
    row.then_ms = e.confirms ? p->at_ms : 0;
    strcpy(row.item, e.misfiled ? misfiled_word : "");
    st = note_concern(txn, p->network, &row, strcmp(s->who, p->institution) == 0);
    if (row.count > 0) {
        THEN(st, sweep_watch(txn, p->network, s->origin, s->leaf));
    }
    if (row.count > 0 && !e.confirms) {
        THEN(st, recall_note_earlier(txn, p->network, s->origin, s->by, s->leaf, true));
    }
    st = st == STATUS_OK ? recall_row_put(txn, p->network, &row) : st;

    /* The review reads earlier entries, so an unreadable archive would hold up any notice. */
    bool has_open_doubt = false;
    THEN(st, recall_row_any(txn, p->network, RECALL_ALL,
                            recall_row_of(RECALL_DOUBT_OPEN, "", "", 0), &has_open_doubt));
    if (has_open_doubt || e.reissues) {
        THEN(st, doubt_review(txn, p, s->origin, s->leaf, p->institution, s->who));
    }
    return st == STATUS_OK
               ? append_recalled(txn, p, s->origin, s->leaf, s->by, s->who, SIDE_WAS_TOLD)
               : st;
}

/* Note that everybody who relies on `old` must be told that entry `by` replaced it. */
static enum status
tell_of(struct store_txn *txn, const struct recall_place *p, uint32_t log, const char *origin,
        uint64_t old, uint64_t by, uint8_t what, size_t *told)
{
    bool begun = false;
    enum status st;
    struct recall_row row = recall_row_of(RECALL_RELYING, "", origin, old);
    while ((st = recall_row_next(txn, p->network, RECALL_LEAF, &row, &begun)) == STATUS_OK) {
        uint64_t first;
        if ((st = recall_replaced(txn, log, row.leaf, &first, NULL)) == STATUS_NOT_FOUND) {
            /* `by` does not replace `old`: for example, it has another token */
            return STATUS_OK;
        }
        st = st == STATUS_OK ? recall_row_drop(txn, p->network, &row) : st;
        st = st == STATUS_OK ? relies(txn, p, log, origin, row.leaf, row.who, row.what) : st;
        if (st != STATUS_OK) {
            return st;
        }
        ++*told;
    }
    bool used = false;
    if (st == STATUS_NOT_FOUND) {
        st = recall_is_used(txn, p->network, origin, old, &used);
    }
    if (st == STATUS_OK && used) {
        /* a decision of our own used the leaf: log the recall here too */
        struct recall_store s = {.leaf = old, .by = by, .what = what};
        memcpy(s.who, p->institution, strlen(p->institution) + 1);
        memcpy(s.origin, origin, strlen(origin) + 1);
        st = store_heard(txn, p, &s);
    }
    return st;
}

/* Who was told, or is being told, that `withdrawn` was replaced relies on its reissue. */
static enum status
tell_of_reissue(struct store_txn *txn, const struct recall_place *p, uint32_t log,
                const char *origin, uint64_t withdrawn, uint64_t reissue)
{
    struct recall_row row = recall_row_of(RECALL_TOLD, "", origin, withdrawn);
    char who[INSTITUTION_CHARS_MAX + 1] = "";
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(txn, p->network, RECALL_LEAF, &row, &begun)) == STATUS_OK) {
        TRY(relies(txn, p, log, origin, reissue, row.who, RECALL_UNGIVEN));
    }
    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    while ((st = recall_row_next_who(txn, p->network, RECALL_TELLING, who)) == STATUS_OK) {
        row = recall_row_of(RECALL_TELLING, who, origin, withdrawn);
        st = recall_row_get(txn, p->network, &row);
        TRY(st == STATUS_OK ? relies(txn, p, log, origin, reissue, who, RECALL_UNGIVEN)
                            : none_is_fine(st));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Note that everybody who relies on results that entry `by` replaces must be told. */
static enum status
tell_all(struct store_txn *txn, const struct recall_place *p, uint32_t log, const char *origin,
         uint64_t by, size_t *told)
{
    struct view bytes;
    struct recall_entry e;
    enum status st = store_entry_get(txn, log, by, &bytes);
    if (st != STATUS_OK || recall_entry_read(bytes, &e) != STATUS_OK) {
        return st;
    }
    for (size_t i = 0; st == STATUS_OK && i < e.replaced_count; i++) {
        st = tell_of(txn, p, log, origin, e.replaced[i], by, recall_entry_what(&e), told);
        if (e.reissues && i > 0) {
            THEN(st, tell_of_reissue(txn, p, log, origin, e.replaced[i], e.follows));
        }
    }
    return st;
}

static enum status
store_scan(struct store_txn *txn, const struct recall_place *p, const struct recall_store *s)
{
    struct store_log log;
    size_t told = 0;
    uint64_t i = s->leaf;
    enum status st = own_log(txn, p, s->origin, &log);
    for (; st == STATUS_OK && i < s->to && told < TOLD_AT_ONCE; i++) {
        st = tell_all(txn, p, log.id, s->origin, i, &told);
    }
    struct recall_row row = recall_row_of(RECALL_SCANNED, "", s->origin, 0);
    row.by = i;
    return st == STATUS_OK ? recall_row_put(txn, p->network, &row) : st;
}

static enum status
store_acknowledged(struct store_txn *txn, const struct recall_place *p,
                   const struct recall_store *s)
{
    struct recall_row row = recall_row_of(RECALL_TELLING, s->who, s->origin, s->leaf);
    enum status st = recall_row_get(txn, p->network, &row);
    if (st != STATUS_OK || row.by != s->by) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    st = recall_row_drop(txn, p->network, &row);
    row.kind = RECALL_TOLD;
    row.count = s->what; /* 1: `by` is a reissue, and `who` has opened its recall again. */
    row.then_ms = p->at_ms;
    st = st == STATUS_OK ? recall_row_put(txn, p->network, &row) : st;
    return st == STATUS_OK
               ? append_recalled(txn, p, s->origin, s->leaf, s->by, s->who, SIDE_ACKNOWLEDGED)
               : st;
}

/* ---- who relies ---- */

static const char *
member_of(const struct recall_place *p)
{
    return p->member == NULL ? "" : p->member;
}

static enum status
put_rely_open(struct store_txn *txn, const struct recall_place *p, const char *issuer,
              const char *origin, uint64_t leaf)
{
    struct recall_row row =
        recall_row_for(recall_row_of(RECALL_RELY_OPEN, issuer, origin, leaf), member_of(p));
    row.at_ms = p->at_ms;
    TRY(sweep_watch(txn, p->network, origin, leaf));
    return recall_row_put(txn, p->network, &row);
}

static enum status
store_kept(struct store_txn *txn, const struct recall_place *p, const struct recall_store *s)
{
    struct recall_row row =
        recall_row_for(recall_row_of(RECALL_RELY_OPEN, s->who, s->origin, s->leaf),
                       party_member(p->institution, s->relier));
    enum status st = recall_row_drop(txn, p->network, &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    row = recall_row_of(RECALL_RELIED, "", s->origin, s->leaf);
    st = recall_row_get(txn, p->network, &row);
    row.then_ms = p->at_ms;
    return st == STATUS_OK || st == STATUS_NOT_FOUND ? recall_row_put(txn, p->network, &row)
                                                     : st;
}

enum status
recall_rely(struct store_txn *txn, const struct recall_place *p, const char *origin,
            uint64_t leaf)
{
    struct origin o;
    enum status st = origin_parse(text_view(origin), &o);
    if (st != STATUS_OK || o.log != ORIGIN_PUB || strcmp(o.institution, p->institution) == 0) {
        return STATUS_OK; /* a result of our own: there is no other issuer to tell */
    }
    struct recall_row row =
        recall_row_for(recall_row_of(RECALL_RELIED, "", origin, leaf), member_of(p));
    st = recall_row_get(txn, p->network, &row);
    /* A row without a time comes from a RELY that no Relied entry caused. */
    if (st == STATUS_OK ? row.at_ms != 0 : st != STATUS_NOT_FOUND) {
        return st;
    }
    row.then_ms = 0;
    row.at_ms = p->at_ms;
    st = recall_row_put(txn, p->network, &row);
    st = st == STATUS_OK ? put_rely_open(txn, p, o.institution, origin, leaf) : st;
    return st == STATUS_OK ? append_relied(txn, p, origin, leaf, o.institution, SIDE_WE_RELY)
                           : st;
}

enum status
recall_rely_again(struct store_txn *txn, const struct recall_place *p, const char *origin,
                  uint64_t leaf)
{
    struct origin o;
    enum status st = recall_rely(txn, p, origin, leaf);
    return st == STATUS_OK && origin_parse(text_view(origin), &o) == STATUS_OK &&
                   strcmp(o.institution, p->institution) != 0
               ? put_rely_open(txn, p, o.institution, origin, leaf)
               : st;
}

/* Let the doubt in this row, and that we rely on the result, travel again. */
static enum status
send_again(struct store_txn *txn, const struct recall_place *p, struct recall_row open)
{
    struct recall_row send = recall_row_of(RECALL_DOUBT_SEND, open.who, open.origin, open.leaf);
    send.at_ms = open.at_ms = p->at_ms;
    struct recall_row doubt =
        recall_row_of(RECALL_DOUBTED, p->institution, open.origin, open.leaf);
    struct recall_place doubter = *p;
    struct parties by;
    if (recall_row_get(txn, p->network, &doubt) == STATUS_OK &&
        parties_read(txn, doubt.exch_log, doubt.exch, &by)) {
        doubter.member = by.member;
    }
    enum status st = recall_rely_again(txn, &doubter, open.origin, open.leaf);
    st = st == STATUS_OK ? recall_row_put(txn, p->network, &send) : st;
    return st == STATUS_OK ? recall_row_put(txn, p->network, &open) : st;
}

/* Queue again our unanswered doubts about results of `issuer`, and our reliance on them, if
 * they were last queued at least `after_ms` ago. */
static enum status
resend_doubts(struct store_txn *txn, const struct recall_place *p, const char *issuer,
              uint64_t after_ms)
{
    struct recall_row row = recall_row_of(RECALL_DOUBT_OPEN, issuer, "", 0);
    struct origin o;
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(txn, p->network, RECALL_FIRST, &row, &begun)) == STATUS_OK) {
        bool ours = origin_parse(text_view(row.origin), &o) == STATUS_OK &&
                    strcmp(o.institution, issuer) == 0;
        if (ours && (after_ms == 0 || row.at_ms + after_ms <= p->at_ms) &&
            (st = send_again(txn, p, row)) != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
recall_remind(struct store_txn *txn, const struct recall_place *p, const char *issuer)
{
    return resend_doubts(txn, p, issuer, RECALL_REMIND_MS);
}

enum status
recall_note_use(struct store_txn *txn, const struct recall_place *p,
                const struct recall_row *use, bool answered)
{
    enum status st = use->exch == UINT64_MAX ? recall_row_put(txn, p->network, use)
                                             : recall_use_put(txn, use);
    if (use->exch == UINT64_MAX) { /* No position in a log leads the sweep to this use. */
        THEN(st, sweep_watch(txn, p->network, use->origin, use->leaf));
    }
    struct recall_place user = *p;
    user.member = use->who;
    return st == STATUS_OK && !answered ? recall_rely(txn, &user, use->origin, use->leaf) : st;
}

static enum status
store_found(struct store_txn *txn, const struct recall_place *p, const struct recall_store *s)
{
    enum status st = store_heard(txn, p, s);
    return st == STATUS_OK && strcmp(s->who, p->institution) != 0
               ? put_rely_open(txn, p, s->who, s->origin, s->leaf)
               : st;
}

enum status
recall_apply(struct store_txn *txn, const struct recall_place *place,
             const struct recall_store *s)
{
    switch (s->type) {
    case RECALL_STORE_RELYING:
        return store_relying(txn, place, s);
    case RECALL_STORE_SCAN:
        return store_scan(txn, place, s);
    case RECALL_STORE_ACKNOWLEDGED:
        return store_acknowledged(txn, place, s);
    case RECALL_STORE_HEARD:
        return store_heard(txn, place, s);
    case RECALL_STORE_FOUND:
        return store_found(txn, place, s);
    case RECALL_STORE_REMIND:
        return put_rely_open(txn, place, s->who, s->origin, s->leaf);
    case RECALL_STORE_KEPT:
        return store_kept(txn, place, s);
    case RECALL_STORE_DOUBTED:
    case RECALL_STORE_CONFIRMED:
    case RECALL_STORE_DOUBT_KEPT:
        return doubt_store(txn, place, s);
    case RECALL_STORE_RESTORED:
        TRY(resend_doubts(txn, place, s->who, 0));
        return restored_store(txn, place, s);
    case RECALL_STORE_REPEATS:
        return restored_store(txn, place, s);
    case RECALL_STORE_SWEPT:
    case RECALL_STORE_SKIPPED:
    case RECALL_STORE_WATCH:
    case RECALL_STORE_REVIEWED:
        return sweep_store(txn, place, s);
    }
    return STATUS_MALFORMED;
}

/* ---- questions ---- */

bool
recall_is_misfiled(struct store_txn *txn, const char *network, const char *origin,
                   uint64_t leaf, uint64_t by)
{
    struct recall_row row = recall_row_of(RECALL_HEARD, "", origin, leaf);
    if (recall_row_get(txn, network, &row) == STATUS_OK &&
        strcmp(row.item, misfiled_word) == 0) {
        return true;
    }

    struct recall_store found = {.type = RECALL_STORE_FOUND, .by = by};
    strcpy(found.origin, origin);
    return replacing_entry(txn, &found).misfiled;
}
