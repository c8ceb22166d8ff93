/* publish/daemon/uncoded.c: hands out published reports, so that a command can map them again.
 *
 * Call "uncoded", args {network?, from, which}: a page of reports from leaf `from` on, as blobs
 * (hr.Report).  `which` is "all", "unexplained", "unchecked" (those set aside, unless they were
 * compared with this catalog) or "none".  The answer has `reports`, with an object for each
 * blob, `closed` for the entries that do not open, the `next` leaf, the log's `size`, and the
 * state of meanings.h.
 *
 * With the further args {before, most}, the page goes backwards.  It has at most `most` reports
 * that were first published below leaf `before`, and `next` is the `before` of the next page.
 * `which` is then "all", "unexplained" or "lacking" (unexplained or set aside).
 *
 * Call "uncoded-checked", args {network?, settled?, edition?, mappings?, resend?}: the command
 * has compared them.  If `settled` is false, some that are set aside now need a row in the code
 * map.  `mappings` without `edition` says that a changed patient table is still to be applied.
 */
#include <sodium.h>
#include <sys/param.h>

#include "node/core/engine/rpc.h"
#include "node/results/publish/daemon/meanings.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/daemon/report_name.h"
#include "node/results/publish/readings.h"
#include "node/results/publish/recode.h"
#include "node/results/publish/stand_in.h"
#include "node/results/publish/uncoded.h"
#include "node/results/rules/rules.h"
#include "proto/base.h"
#include "store/cursor.h"

enum { PAGE_REPORTS = 64, PAGE_LEAVES = 1024 };

static uint64_t
catalog_size(const struct network *n)
{
    return hr_catalog_count(policy_set_catalog(n->engine->policy));
}

bool
engine_aside_is_unchecked(const struct network *n, struct store_txn *txn)
{
    uint64_t items;
    return store_kv_any(txn, SPACE_SET_ASIDE, n->name) == STATUS_OK &&
           (uncoded_checked(txn, n->name, &items) != STATUS_OK || items != catalog_size(n));
}

enum status
engine_aside_begin(const struct network *n, struct store_txn *txn)
{
    uint64_t items;
    enum status st = uncoded_checked(txn, n->name, &items);
    return st == STATUS_OK && items != catalog_size(n) &&
                   store_kv_any(txn, SPACE_SET_ASIDE, n->name) != STATUS_OK
               ? uncoded_set_checked(txn, n->name, catalog_size(n))
               : st;
}

static enum status
send_report(struct publisher *p, const struct reopened *o, json_t *reports,
            struct call_sink *sink)
{
    const size_t count = hr__report__get_packed_size(o->report);
    uint8_t *bytes = report_alloc(p->arena, count + 1);
    const Hr__Identifier *id;
    enum holder holder;
    json_t *reading;
    TRY(bytes == NULL ? STATUS_NO_MEMORY : readings_holder(p, o, &holder, &id));
    TRY(readings_get(p, o->row.leaf, &reading));
    json_t *facts =
        json_pack("{s:I,s:I,s:b,s:b,s:b,s:o*}", "leaf", (json_int_t)o->row.leaf, "sent",
                  (json_int_t)o->row.version.sent_s, "uncoded", uncoded_has(p, o->row.leaf),
                  "other_patient", holder != HOLDER_SAME, "no_patient", holder == HOLDER_NONE,
                  "reading", reading);
    json_set_number(facts, "replaces",
                    o->row.replaces == NO_LEAF ? -1 : (json_int_t)o->row.replaces);
    json_set_number(facts, "day", o->row.day);
    json_set_flag(facts, "is_copy", o->row.group < o->row.leaf && o->row.replaces == NO_LEAF);
    sink->blob(sink->ctx, "report", (struct view){bytes, hr__report__pack(o->report, bytes)});
    sodium_memzero(bytes, count);
    json_array_append_new(reports, facts);
    return STATUS_OK;
}

/* A page that is being filled. */
struct filling {
    const struct network *network;
    struct publisher *publisher;
    const json_t *args;
    json_t *page;
    struct call_sink *sink;
};

/* Add the entry `leaf`, for which `opened` is the status of reopening it as `o`. */
static enum status
add_entry(const struct filling *filling, uint64_t leaf, enum status opened,
          const struct reopened *o)
{
    struct publisher *p = filling->publisher;
    TRY(opened == STATUS_UNAVAILABLE ? STATUS_OK : none_is_fine(opened));
    if (json_has_text(filling->args, "member") &&
        !json_says(filling->args, "member", p->context->member)) {
        return STATUS_OK;
    }

    if (opened == STATUS_OK && !stand_in_is(o->report->report_id)) {
        return send_report(p, o, json_object_get(filling->page, "reports"), filling->sink);
    }
    if (opened == STATUS_UNAVAILABLE) {
        json_t *closed = json_pack("{s:I}", "leaf", (json_int_t)leaf);
        report_name_add(filling->network, p->txn, p->context->member, closed);
        (void)json_array_append_new(json_object_get(filling->page, "closed"), closed);
    }
    return STATUS_OK;
}

static enum status
fill_forwards(const struct filling *filling)
{
    struct publisher *p = filling->publisher;
    const json_t *args = filling->args, *reports = json_object_get(filling->page, "reports");
    const bool is_empty = json_says(args, "which", "none") ||
                          (json_says(args, "which", "unchecked") &&
                           !engine_aside_is_unchecked(filling->network, p->txn));
    uint64_t leaf = is_empty ? p->next : (uint64_t)json_number(args, "from");
    for (size_t i = 0;
         i < PAGE_LEAVES && leaf < p->next && json_array_size(reports) < PAGE_REPORTS;
         i++, leaf++) {
        struct reopened o;
        enum status st;
        publisher_forget(p);
        if (json_says(args, "which", "all")) {
            st = persons_reopen(p, leaf, &o);
        } else {
            st = uncoded_next(p, !json_says(args, "which", "unexplained"), leaf, &o);
            leaf = st == STATUS_OK ? o.row.leaf : p->next - 1;
        }
        TRY(add_entry(filling, leaf, st, &o));
    }
    json_set_number(filling->page, "next", (json_int_t)leaf);
    return STATUS_OK;
}

static enum status
fill_backwards(const struct filling *filling)
{
    struct publisher *p = filling->publisher;
    const json_t *args = filling->args, *reports = json_object_get(filling->page, "reports");
    const char *network = filling->network->name;
    const bool takes_all = json_says(args, "which", "all");
    const bool takes_aside = json_says(args, "which", "lacking") &&
                             store_kv_any(p->txn, SPACE_SET_ASIDE, network) != STATUS_NOT_FOUND;
    const bool is_empty =
        !takes_all && !takes_aside && !json_flag(filling->page, "unexplained");
    const uint64_t floor = (uint64_t)json_number(args, "from");
    const size_t most = MIN((size_t)json_number(args, "most"), (size_t)PAGE_REPORTS);

    uint64_t next = is_empty ? floor : MIN((uint64_t)json_number(args, "before"), p->next);
    for (size_t i = 0; i < PAGE_LEAVES && next > floor && json_array_size(reports) < most;
         i++) {
        uint64_t leaf;
        const enum status st = recode_last_version(p, floor, --next, &leaf);
        TRY(none_is_fine(st));
        if (st == STATUS_OK &&
            (takes_all || uncoded_has(p, leaf) || (takes_aside && uncoded_is_aside(p, leaf)))) {
            struct reopened o;
            publisher_forget(p);
            TRY(add_entry(filling, leaf, persons_reopen(p, leaf, &o), &o));
        }
    }
    json_set_number(filling->page, "next", (json_int_t)next);
    return STATUS_OK;
}

static enum status
send_page(struct rpc *r, struct store_txn *txn)
{
    struct network *n = r->network;
    struct publisher p;
    struct meanings m;
    if (n == NULL || n->current_key == NULL) {
        return STATUS_OK; /* nothing can be published, either */
    }
    TRY(meanings_read(n, txn, &m));
    TRY(publisher_begin(&p, engine_publish_context(n), txn, n->pub.id));
    json_t *page = json_pack("{s:[],s:[],s:I,s:I,s:b,s:b}", "reports", "closed", "size",
                             (json_int_t)p.next, "edition", (json_int_t)m.edition, "changed",
                             m.is_changed, "assumed", m.is_assumed);
    json_set_flag(page, "resend", m.awaits_resending);
    json_set_flag(page, "remapped", m.is_remapped);
    json_set_flag(page, "unexplained", store_kv_any(txn, SPACE_UNCODED, n->name) == STATUS_OK);
    json_set_flag(page, "unchecked", engine_aside_is_unchecked(n, txn));
    json_set_number(page, "mappings", (json_int_t)m.mappings);
    json_set_number(page, "updated", (json_int_t)m.updated_s);

    const struct filling filling = {n, &p, r->args, page, r->sink};
    const enum status st = json_object_get(r->args, "before") != NULL ? fill_backwards(&filling)
                                                                      : fill_forwards(&filling);
    publisher_end(&p);
    engine_answer(r->sink, page);
    return st;
}

static enum status
write_checked(struct rpc *r, struct store_txn *txn)
{
    const struct network *n = r->network;
    if (n == NULL || n->current_key == NULL || r->member[0] != '\0') {
        return rpc_end(r, 0); /* A clinic has compared only its own entries. */
    }
    const struct meanings agreed = {.edition = (uint64_t)json_number(r->args, "edition"),
                                    .mappings = (uint64_t)json_number(r->args, "mappings")};
    const json_t *settled = json_object_get(r->args, "settled");
    const bool has_mappings = json_object_get(r->args, "mappings") != NULL;
    TRY(has_mappings ? meanings_settle(n, txn, &agreed, false) : STATUS_OK);
    const json_t *resend = json_object_get(r->args, "resend");
    TRY(resend == NULL ? STATUS_OK : meanings_await_resending(n, txn, json_is_true(resend)));
    if (settled == NULL) {
        return STATUS_OK;
    }
    return uncoded_set_checked(txn, n->name, json_is_true(settled) ? catalog_size(n) : 0);
}

static const struct part_call calls[] = {
    {"uncoded-checked", .write = write_checked, .purpose = STORE_EXCHANGE, .bytes = 4096,
     .without_network = true, .appends_no_entry = true, .for_clinics = true},
    {"uncoded", .read = send_page, .without_network = true, .appends_no_entry = true,
     .for_clinics = true},
    {0}};

const struct part engine_uncoded_part = {.calls = calls};
