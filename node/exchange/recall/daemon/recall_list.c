/* recall/daemon/recall_list.c: lists the recalls that this home sent for its own results and
 * received for those of others. */
#include <sodium.h>

#include "crypto/tlog/origin.h"
#include "node/core/engine/archive_guard.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/parties.h"
#include "node/core/tokens/staff_number.h"
#include "node/exchange/recall/daemon/all_networks.h"
#include "node/exchange/recall/daemon/recall_json.h"
#include "node/exchange/recall/daemon/telephone.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/proof.h"
#include "node/results/publish/daemon/report_name.h"
#include "proto/list.h"
#include "proto/page.h"
#include "store/archive.h"

enum {
    ROWS_MAX = 10000, /* of each kind, so that none pushes another out of the list */
    HOSPITAL_ROWS_MAX = ROWS_MAX / 4, /* and so many of one hospital, for the same reason */
    SLICE_COST = 256,                 /* A turn selects among so many rows, or sends fewer: */
    SEND_COST = 32
};

/* The parts of a list, in their order.  A poll has only the first. */
enum stage {
    STAGE_UNREAD,
    STAGE_USED,
    STAGE_TELLING,
    STAGE_UNUSED,
    STAGE_TOLD,
    STAGE_TOLD_HERE
};

struct selected {
    struct recall_row row;
    size_t place; /* in the store's order */
    bool unread;  /* No limit applies to it. */
};

/* Each stage selects its rows and then sends them, a slice in each turn. */
struct lister {
    struct lister *following;
    struct recall_reader reader;
    struct network *n;
    struct store_txn *txn; /* of the present turn */
    struct call_sink *sink;
    const char *member;
    uint64_t hours;
    size_t left_out, overdue;
    enum stage stage, last_stage;
    bool english, begun, sending;
    struct recall_row at;
    struct selected *rows;
    size_t count, kept, room, places, sent;
    json_t *listed;   /* The keys of the recalls of the first stage. */
    json_t *known;    /* The prints of a poll's cursor; one is true once it is in the next. */
    struct page next; /* That next cursor. */
};

/* The members of this node that used a recalled leaf or an earlier version, as keys. */
static enum status
find_users(const struct network *n, struct store_txn *txn, const struct recall_row *heard,
           json_t *users)
{
    uint64_t leaf = heard->leaf;
    enum status st = STATUS_OK;
    for (int i = 0; st == STATUS_OK && i < (heard->count > 0 ? RECALL_VERSIONS_MAX : 1); i++) {
        struct recall_row use = recall_row_of(RECALL_USE, "", heard->origin, leaf);
        bool begun = false;
        while ((st = recall_row_next(txn, n->name, RECALL_LEAF, &use, &begun)) == STATUS_OK) {
            json_set_flag(users, use.who, true);
        }
        if (st == STATUS_NOT_FOUND) {
            st = recall_earlier(txn, heard->origin, &leaf, NULL);
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static bool
is_issuer(const struct lister *l, const struct recall_row *row)
{
    char member[INSTITUTION_CHARS_MAX + 1] = "";
    (void)parties_publisher(l->txn, row->origin, row->leaf, member);
    return strcmp(member, l->member) == 0;
}

/* A recall concerns its issuer and those who used the result.  The host also sees those that no
 * decision explains.  After a restore, any member may have used the result. */
static enum status
concerns_member(const struct lister *l, const struct recall_row *row, bool *concerns)
{
    if (row->kind != RECALL_HEARD) {
        *concerns = is_issuer(l, row);
        return STATUS_OK;
    }
    struct restored_gap gap;
    if (unread_may_be_lost(l->n, l->txn, row, &gap)) {
        *concerns = true;
        return STATUS_OK;
    }
    json_auto_t *users = json_object();
    TRY(find_users(l->n, l->txn, row, users));
    *concerns =
        json_object_size(users) == 0 ? l->member[0] == '\0' : json_flag(users, l->member);
    return STATUS_OK;
}

/* Whether this row is listed now: recalls of others that concern decisions of this home are a
 * kind of their own, so that no issuer can push another's out of the list. */
static enum status
is_its_turn(const struct lister *l, const struct recall_row *row, bool *turn)
{
    const bool wanted = l->stage == STAGE_USED;
    bool used = wanted;
    enum status st =
        row->kind == RECALL_HEARD ? unread_concerns_us(l->n, l->txn, row, &used) : STATUS_OK;
    *turn = used == wanted && !recall_row_is_quiet(row);
    return st == STATUS_OK && *turn ? concerns_member(l, row, turn) : st;
}

/* Send a row, and take its reference. */
static void
send_row(const struct lister *l, json_t *row)
{
    if (!json_flag(l->reader.args, "no_values")) {
        report_name_add(l->n, l->txn, l->member, row);
    }
    engine_answer(l->sink, row);
}

static int
newest_first(const void *a, const void *b)
{
    const struct selected *x = a, *y = b;
    if (x->row.at_ms != y->row.at_ms) {
        return x->row.at_ms > y->row.at_ms ? -1 : 1;
    }
    return (x->place < y->place) - (x->place > y->place);
}

static int
in_store_order(const void *a, const void *b)
{
    const struct selected *x = a, *y = b;
    return (x->place > y->place) - (x->place < y->place);
}

static int
by_result(const void *a, const void *b)
{
    const struct selected *x = a, *y = b;
    const int order = strcmp(x->row.origin, y->row.origin);
    return order != 0 ? order : (x->row.leaf > y->row.leaf) - (x->row.leaf < y->row.leaf);
}

/* Keep the newest rows if there are too many of the kind or of one hospital.  Among our own
 * acknowledged recalls, no hospital has a limit of its own. */
static void
keep_newest(struct lister *l)
{
    if (l->count <= HOSPITAL_ROWS_MAX) {
        return;
    }
    json_auto_t *counts = json_object();
    size_t kept = 0;
    qsort(l->rows, l->count, sizeof *l->rows, newest_first);
    for (size_t i = 0; i < l->count; i++) {
        const struct recall_row *row = &l->rows[i].row;
        struct origin o;
        const bool heard =
            row->kind == RECALL_HEARD && origin_parse(text_view(row->origin), &o) == STATUS_OK;
        const char *who = heard ? o.institution : row->who;
        const bool has_room =
            row->kind == RECALL_TOLD || json_number(counts, who) < HOSPITAL_ROWS_MAX;
        if (l->rows[i].unread || (has_room && kept < ROWS_MAX)) {
            json_set_number(counts, who, json_number(counts, who) + 1);
            l->rows[kept++] = l->rows[i];
        }
    }
    l->left_out += l->count - kept;
    l->count = kept;
    qsort(l->rows, l->count, sizeof *l->rows, in_store_order);
}

static void
select_row(struct lister *l, const struct recall_row *row)
{
    list_grow(&l->rows, &l->room, l->count + 1, sizeof *l->rows);
    const bool unread = row->kind == RECALL_HEARD && unread_for(l->n, row, l->member) != NULL;
    l->rows[l->count++] = (struct selected){*row, l->places++, unread};
}

static enum status
select_unread(struct lister *l)
{
    const char *key;
    json_t *members;
    json_object_foreach(unread_rows(l->n), key, members)
    {
        struct recall_row heard = unread_recall_of(key);
        const json_t *unread = unread_for(l->n, &heard, l->member), *args = l->reader.args;
        const struct staff_key caller = staff_key_of(json_text(args, "person_id"));
        const bool is_own = json_flag(json_object_get(unread, "persons"), caller.text);
        if (unread != NULL && (is_own || !json_flag(args, "only_own"))) {
            TRY(recall_row_get(l->txn, l->n->name, &heard));
            select_row(l, &heard);
            json_set_flag(l->listed, key, true);
        }
    }
    list_sort(l->rows, l->count, sizeof *l->rows, by_result);
    return STATUS_OK;
}

/* Other members of this node get no message: they are told when the recall is logged. */
static enum status
select_told_here(struct lister *l, const struct recall_row *heard)
{
    json_auto_t *users = json_object();
    if (is_issuer(l, heard)) {
        TRY(find_users(l->n, l->txn, heard, users));
    }
    for (void *at = json_object_iter(users); at != NULL;
         at = json_object_iter_next(users, at)) {
        const char *user = json_object_iter_key(at);
        struct recall_row told =
            recall_row_of(RECALL_TOLD, party_code(l->n->engine->institution, user),
                          heard->origin, heard->leaf);
        told.by = heard->by;
        told.at_ms = told.then_ms = heard->at_ms;
        if (strcmp(user, l->member) != 0) {
            select_row(l, &told);
        }
    }
    return STATUS_OK;
}

static enum status
select_next(struct lister *l)
{
    static const enum recall_kind kinds[] = {RECALL_HEARD, RECALL_HEARD, RECALL_TELLING,
                                             RECALL_HEARD, RECALL_TOLD,  RECALL_HEARD};
    const bool here = l->stage == STAGE_TOLD_HERE;
    struct recall_row *row = &l->at;
    char key[UNREAD_KEY_CHARS];
    if (!l->begun) {
        *row = recall_row_of(kinds[l->stage], "", here ? l->n->pub.origin : "", 0);
    }
    const enum status st =
        recall_row_next(l->txn, l->n->name, here ? RECALL_FIRST : RECALL_ALL, row, &l->begun);
    l->sending = st == STATUS_NOT_FOUND;
    if (l->sending || l->count >= l->kept + ROWS_MAX) {
        keep_newest(l);
        l->kept = l->sending ? 0 : l->count;
    }
    if (st != STATUS_OK) {
        return l->sending ? STATUS_OK : st;
    }
    if (here) {
        return select_told_here(l, row);
    }
    bool turn;
    TRY(is_its_turn(l, row, &turn));
    const bool listed = row->kind == RECALL_HEARD &&
                        json_flag(l->listed, unread_key(row->origin, row->leaf, key));
    if (!turn || listed) {
        return STATUS_OK;
    }
    l->overdue += row->kind == RECALL_TELLING &&
                  recall_is_overdue(l->n, l->txn, row, l->hours) &&
                  !recall_has_left(l->n, row->who);
    select_row(l, row);
    return STATUS_OK;
}

/* ---- what is new since a cursor ---- */

/* A cursor lists fingerprints of the unread uses that its holder has received.  A time would
 * not do: a value may turn out to be critical long after its recall was heard. */
enum { PRINT_BYTES = 8, PRINT_CHARS = 2 * PRINT_BYTES, PRINT_TEXTS = 5 };
static const char cursor_start[] = "start";

/* Put a notice into the next cursor, and return whether it is new to the caller. */
static bool
note_notice(struct lister *l, const char *const texts[PRINT_TEXTS])
{
    uint8_t hash[HANDLE_BYTES];
    char print[PRINT_CHARS + 1];
    identity_hash(l->n->ledger_key, texts, PRINT_TEXTS, hash, sizeof hash);
    const json_t *listed =
        json_object_get(l->known, sodium_bin2hex(print, sizeof print, hash, PRINT_BYTES));
    const bool is_new = listed == NULL;
    if (!json_is_true(listed)) {
        page_put(&l->next, "%s", print);
        json_set_flag(l->known, print, true);
    }
    return is_new;
}

/* Remove the uses that the caller knows, and return whether the recall
 * is still news.  One whose uses a restore has lost is news once. */
static bool
keep_news(struct lister *l, const struct recall_row *row, json_t *recall)
{
    char by[24], leaf[24];
    if (json_has_text(recall, "decisions_lost_until")) {
        snprintf(leaf, sizeof leaf, "%lld", json_number(recall, "leaf"));
        snprintf(by, sizeof by, "%lld", json_number(recall, "by"));
        const char *const texts[] = {"cursor", row->origin, leaf, json_text(recall, "what"),
                                     by};
        return note_notice(l, texts);
    }
    json_t *uses = json_object_get(recall, "uses");
    for (size_t i = json_array_size(uses); i-- > 0;) {
        const json_t *use = json_array_get(uses, i);
        snprintf(by, sizeof by, "%lld", json_number(use, "by"));
        const bool is_marked = json_says(use, "state", "awaited") && json_flag(use, "critical");
        const char *const texts[] = {"cursor", json_text(use, "decided"),
                                     json_text(use, "item"),
                                     is_marked ? "critical" : json_text(use, "state"), by};
        if (!note_notice(l, texts)) {
            json_array_remove(uses, i);
        }
    }
    return json_array_size(uses) > 0;
}

static enum status
send_next(struct lister *l)
{
    const struct recall_row *row = &l->rows[l->sent++].row;
    const bool polls = l->last_stage == STAGE_UNREAD;
    if (row->kind != RECALL_HEARD) {
        send_row(l, recall_told_json(l->n, l->txn, row, l->hours));
        return STATUS_OK;
    }
    if (polls && unread_for(l->n, row, l->member) == NULL) { /* It was read meanwhile. */
        return STATUS_OK;
    }
    json_auto_t *o = NULL;
    json_auto_t *unlogged = json_object(); /* They count only if the row is sent. */
    TRY(recall_heard_json(&(struct recall_reader){l->n, l->reader.args, unlogged}, l->txn, row,
                          &o));
    /* A surviving use does not rule out a lost one.  Programs expect no uses beside
     * decisions_lost_until, so the lost ones get a row of their own. */
    struct restored_gap gap;
    json_auto_t *lost = NULL;
    if (unread_may_be_lost(l->n, l->txn, row, &gap)) {
        lost = json_copy(o);
        json_object_set_new(lost, "uses", json_array());
        json_object_set_new(lost, "decisions_lost_until", engine_recall_time(gap.until_ms));
    }
    const bool only_lost = lost != NULL && json_array_size(json_object_get(o, "uses")) == 0;
    if (!only_lost && (!polls || keep_news(l, row, o))) {
        json_object_update(l->reader.unlogged, unlogged);
        send_row(l, json_incref(o));
    }
    if (lost != NULL && (!polls || keep_news(l, row, lost))) {
        send_row(l, json_incref(lost));
    }
    return STATUS_OK;
}

static enum status
send_telephone_tasks(struct lister *l)
{
    json_auto_t *calls = json_array();
    const enum status st = telephone_tasks(l->n, l->txn, l->member, calls);
    JSON_EACH (row, calls) {
        send_row(l, json_deep_copy(row));
    }
    return st;
}

/* Tell people what the list cannot know yet.  Programs find that in `status`. */
static void
send_caveat(const struct network *n, struct store_txn *txn, struct call_sink *sink)
{
    char who[INSTITUTION_CHARS_MAX + 1] = "";
    bool lacks = n->engine->restored && n->gossip != NULL &&
                 !gossip_may_sign(n->gossip, text_view(n->pub.origin));
    while (!lacks && recall_row_next_who(txn, n->name, RECALL_GAP_OPEN, who) == STATUS_OK) {
        lacks = !recall_has_left(n, who);
    }
    if (lacks) {
        engine_answer(sink,
                      json_pack("{s:s}", "caveat",
                                _("This list may be incomplete, because not all members have "
                                  "repeated what the restore lost. "
                                  "Ask the laboratory which critical values it has changed "
                                  "since the backup, and telephone about those.")));
    }
}

static enum status
caveat_call(struct rpc *r, struct store_txn *txn)
{
    send_caveat(r->network, txn, r->sink);
    return STATUS_OK;
}

/* STATUS_NOT_YET: the list goes on in the next turn. */
static enum status
list_some(struct lister *l)
{
    const bool sliced = l->n->engine->daemon, polls = l->last_stage == STAGE_UNREAD;
    if (l->stage == STAGE_UNREAD) {
        TRY(unread_update(l->n, l->txn, sliced));
    }
    for (size_t cost = 0; l->stage <= l->last_stage; cost++) {
        if (sliced && cost >= SLICE_COST) {
            return STATUS_NOT_YET;
        }
        if (!l->sending && l->stage == STAGE_UNREAD) {
            TRY(polls ? STATUS_OK : send_telephone_tasks(l));
            /* People see the unread ones first.  Programs rely on the store's order. */
            if (polls || json_flag(l->reader.args, "unread_first")) {
                TRY(select_unread(l));
            }
            l->sending = true;
        } else if (!l->sending) {
            TRY(select_next(l));
        } else if (l->sent < l->count) {
            TRY(send_next(l));
            cost += SEND_COST;
        } else {
            l->stage++;
            l->begun = l->sending = false;
            l->count = l->sent = 0;
        }
    }
    if (!polls && json_flag(l->reader.args, "unread_first")) {
        send_caveat(l->n, l->txn, l->sink);
    }
    return polls ? STATUS_OK : engine_recall_check(l->n, l->txn);
}

static enum status
list_slice(struct lister *l, bool *missed)
{
    TRY(store_begin_read(l->n->engine->store, &l->txn));
    const bool english = words_speak(l->english);
    const enum status st = list_some(l), archive = store_archive_status(l->txn);
    (void)words_speak(english);
    store_abort(l->txn);
    *missed = archive == STATUS_IO;
    TRY(archive);
    return st;
}

/* The last row of a poll has the next cursor. */
static void
end_list(struct lister *l, enum status st)
{
    char *cursor = page_take(&l->next);
    if (st != STATUS_OK) {
        engine_note(l->sink, CALL_STORE, "{s:i}", "why", (int)st);
    } else if (l->last_stage == STAGE_UNREAD) {
        engine_answer(l->sink, json_pack("{s:s,s:s}", "side", "cursor", "cursor", cursor));
    } else if (l->left_out > 0) { /* Programs read no notes. */
        engine_answer(l->sink, json_pack("{s:s,s:I}", "side", "more", "left_out",
                                         (json_int_t)l->left_out));
        engine_note(l->sink, CALL_RECALLS_CUT, "{s:I}", "count", (json_int_t)l->left_out);
    }
    recall_reader_end(&l->reader, l->sink, st != STATUS_OK ? 2 : l->overdue > 0);
    json_decref((json_t *)(uintptr_t)l->reader.args);
    json_decref(l->reader.unlogged);
    json_decref(l->listed);
    json_decref(l->known);
    free(cursor);
    free(l->rows);
    free(l);
}

extern const struct part engine_recall_list_part;

static struct lister **
listers_in(const struct engine *e)
{
    return engine_state(e, &engine_recall_list_part);
}

/* Do one slice, and then end the list or let it wait behind the others. */
static void
go_on(struct lister *l)
{
    struct lister **end = listers_in(l->n->engine);
    bool missed = false;
    const enum status st = list_slice(l, &missed);
    if (missed) {
        archive_miss_note(l->sink);
    }
    if (st != STATUS_NOT_YET) {
        end_list(l, st);
        return;
    }
    while (*end != NULL) {
        end = &(*end)->following;
    }
    l->following = NULL;
    *end = l;
}

void
engine_recall_list(struct network *n, const json_t *args, struct call_sink *sink)
{
    const char *cursor = json_string_value(json_object_get(args, "cursor"));
    if (cursor != NULL && (!text_begins(text_view(cursor), cursor_start) ||
                           strlen(cursor) % PRINT_CHARS != strlen(cursor_start))) {
        engine_fail(sink, CALL_OPTION, "{s:s,s:s}", "option", "--cursor", "why",
                    _("send start, or the whole cursor of the last answer"));
        return;
    }
    struct lister *l = xmalloc(sizeof *l);
    *l = (struct lister){.n = n,
                         .reader = {n, json_incref((json_t *)(uintptr_t)args), json_object()},
                         .sink = sink,
                         .member = json_text(args, "member"),
                         .hours = engine_recall_hours(n, args),
                         .english = words_english(),
                         .last_stage = json_flag(args, "open") ? STAGE_UNUSED : STAGE_TOLD_HERE,
                         .listed = json_object(),
                         .known = json_object()};
    page_put(&l->next, "%s", cursor_start);
    if (cursor != NULL) {
        l->last_stage = STAGE_UNREAD;
        for (cursor += strlen(cursor_start); *cursor != '\0'; cursor += PRINT_CHARS) {
            json_object_setn_new(l->known, cursor, PRINT_CHARS, json_false());
        }
    }
    go_on(l);
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    struct lister *l = *listers_in(e);
    (void)now_ms;
    if (l != NULL) {
        *listers_in(e) = l->following;
        go_on(l);
    }
}

static int64_t
deadline_ms(const struct engine *e)
{
    return *listers_in(e) != NULL ? 0 : INT64_MAX;
}

static void
on_stop(struct engine *e)
{
    for (struct lister *l; (l = *listers_in(e)) != NULL;) {
        *listers_in(e) = l->following;
        end_list(l, STATUS_UNAVAILABLE);
    }
}

static void
on_close(struct engine *e)
{
    for (struct lister *l = *listers_in(e); l != NULL; l = l->following) {
        json_object_clear(l->reader.unlogged); /* Nothing can be written any more. */
    }
    on_stop(e);
}

static const struct part_call list_calls[] = {{"recall-caveat", .read = caveat_call,
                                               .fan_out = &recall_all_networks,
                                               .appends_no_entry = true, .for_clinics = true},
                                              {0}};

const struct part engine_recall_list_part = {.calls = list_calls,
                                             .state_bytes = sizeof(struct lister *),
                                             .inspect = engine_recall_inspect,
                                             .tick = on_tick,
                                             .deadline_ms = deadline_ms,
                                             .stop = on_stop,
                                             .close = on_close};
