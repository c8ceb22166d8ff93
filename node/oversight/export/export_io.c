#include "node/oversight/export/export_io.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/treebuild.h"
#include "node/core/home/embedded.h"
#include "node/core/home/temporary_io.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/audit/sources_io.h"
#include "node/oversight/audit/trail/clock.h"
#include "node/oversight/audit/trail/trail.h"
#include "node/oversight/export/changes_io.h"
#include "node/oversight/export/check_io.h"
#include "node/oversight/export/decisions_io.h"
#include "node/results/rules/home.h"
#include "node/results/rules/rules.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"

enum { STEP_LOGS = 1, STEP_DECISIONS, STEP_CHECK };

struct export_run {
    const struct audit_work *work;
    const struct export_task *task;
    struct store *store;       /* NULL: there is no home */
    struct policy_set *policy; /* built in, so that every node names packs alike */
    struct policy_set *judges; /* with the packs of this node */
    struct sources sources;
    struct export_heads heads;
    struct export_files files; /* those that are checked */
    struct months *entries, *decisions, *offers, *duties;
    struct decisions *decided;
    uint64_t logs, hashed; /* logs that were read; of which only leaf hashes were checked */
    uint64_t differences;
    json_t *parts, *told; /* parts_io.h */
    bool continues;       /* The list vouches for the files that an update keeps. */
    bool has_our_schema;  /* The checked folder has the queries of this release. */
    enum status trouble;
    char error[FILE_ERROR_CHARS]; /* why, if a file is the trouble */

    struct export_change *changes; /* of an update, for each source; else NULL */

    /* the log that is being read */
    int32_t since; /* the first month that is written */
    struct export_head head;
    struct origin name;
    uint64_t limit; /* entries from here on were written after the export */
    struct tree_edge edge;
    struct clock_runs clock;
    int64_t before_ms; /* the date of the entry before: for those that cannot be read */
    uint64_t unread;
    struct offer_reader offer_reader;
    struct page row, offer;
};

/* ---- what is told ---------------------------------------------------------------------------
 */

static void
could_not(void *ctx, const char *what, const char *why)
{
    struct export_run *r = ctx;
    r->work->tell(r->work->context,
                  json_pack("{s:s,s:s,s:s}", "kind", "unknown", "log", what, "what", why));
}

static void
differs(void *ctx, const char *file, const uint64_t *entry, const char *what)
{
    struct export_run *r = ctx;
    json_set_flag(r->told, file, true);
    if (r->differences++ < AUDIT_TOLD_MAX) {
        json_t *o =
            json_pack("{s:s,s:s,s:s}", "kind", "difference", "file", file, "what", what);
        if (entry != NULL && *entry <= INT64_MAX) {
            json_object_set_new(o, "entry", json_integer((json_int_t)*entry));
        }
        r->work->tell(r->work->context, o);
    }
}

/* ---- a log ----------------------------------------------------------------------------------
 */

static void
take_head(void *ctx, struct view bytes)
{
    struct export_run *r = ctx;
    struct checkpoint c;
    free(r->head.note);
    r->head = (struct export_head){.note = xcalloc(1, BASE64_CHARS(bytes.count) + 1)};
    if (checkpoint_peek(bytes, &c) == STATUS_OK) {
        (void)base64_encode(bytes, (uint8_t *)r->head.note);
        r->head.size = c.size;
        r->head.root = c.root;
    } else {
        r->trouble = STATUS_NO_MEMORY; /* its form was checked before */
    }
}

static bool
begin(void *ctx, const char *origin)
{
    struct export_run *r = ctx;
    const struct export_head *there = heads_find(&r->heads, origin);
    int32_t must = r->since;
    if (r->trouble != STATUS_OK || origin_parse(text_view(origin), &r->name) != STATUS_OK ||
        r->name.log != ORIGIN_EXCH) {
        return false;
    }
    if (there != NULL && there->now) {
        could_not(r, origin, _("this log was given twice: only the first one was read"));
        return false;
    }
    if (r->task->check && there == NULL) {
        export_differs(&r->files, "logs.csv", NULL, _("%s is not in this export"), origin);
        return false;
    }
    if (r->task->check && there->month[0] != '\0') {
        must = (int32_t)((strtol(there->month, NULL, 10) - 1970) * 12 +
                         strtol(there->month + 5, NULL, 10) - 1);
    }
    r->limit = r->task->check ? there->size : UINT64_MAX;
    snprintf(r->head.log, sizeof r->head.log, "%s", origin);
    r->edge = (struct tree_edge){.size = 0};
    r->before_ms = 0;
    r->unread = 0;
    r->logs++;
    months_log(r->entries, origin, must);
    r->offer_reader.count = 0;
    decisions_log(r->decided, origin, must);
    return true;
}

static enum status
put_decision(struct export_run *r, const struct rows_place *at, const Hr__ExchEntry *e)
{
    if (e->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        return decisions_outcome(r->decided, at, e->outcome);
    }
    if (e->what_case == HR__EXCH_ENTRY__WHAT_UNDONE) {
        return decisions_undone(r->decided, at, e->undone);
    }
    if (e->what_case != HR__EXCH_ENTRY__WHAT_DECIDED) {
        return STATUS_OK;
    }
    r->row.size = 0;
    rows_decision(at, policy_set_catalog(r->policy), e, &r->row);
    r->offer.size = 0;
    if (e->decided->leaf != NULL) {
        const struct offer offer = offer_read(&r->offer_reader, e->decided);
        rows_offer(at, &offer, &r->offer);
    }
    return decisions_row(r->decided, at, e->decided, r->row.bytes,
                         r->offer.size == 0 ? "" : r->offer.bytes);
}

static enum status
entry(void *ctx, uint64_t index, struct view bytes, const struct hash *leaf)
{
    struct export_run *r = ctx;
    struct pb_box box;
    if (index >= r->limit) {
        return STATUS_OK;
    }
    enum status st = exch_open(&box, bytes);
    const Hr__ExchEntry *e = box.message;
    e = st == STATUS_OK && e->what_case != HR__EXCH_ENTRY__WHAT__NOT_SET ? e : NULL;
    struct rows_place at = {.log = r->head.log,
                            .hospital =
                                party_code(r->name.institution, e == NULL ? "" : e->member),
                            .index = index,
                            .leaf = *leaf,
                            .at_ms = e == NULL ? r->before_ms : trail_date(e)};
    r->before_ms = at.at_ms;
    r->unread += e == NULL;
    r->row.size = 0;
    st = rows_entry(&at, e, &r->row) ? tree_edge_append(&r->edge, &at.leaf, NULL, NULL)
                                     : STATUS_NO_MEMORY;
    st = st == STATUS_OK
             ? months_row(r->entries, trail_month_of(at.at_ms), index, r->row.bytes, r->error)
             : st;
    if (st == STATUS_OK && e != NULL) {
        clock_take(&r->clock, index, at.at_ms, trail_limits_default.skew_ms, INT64_MAX / 2);
        st = put_decision(r, &at, e);
    }
    pb_close(&box);
    r->trouble = st;
    return st;
}

/* Compare what logs.csv says of the log. */
static void
compare_head(struct export_run *r)
{
    struct export_head *there = heads_find(&r->heads, r->head.log);
    struct hash root;
    there->now = true;
    if (r->edge.size < there->size) {
        export_differs(
            &r->files, "logs.csv", NULL,
            _("%s has %" PRIu64 " entries here, and had %" PRIu64 " when it was exported"),
            r->head.log, r->edge.size, there->size);
        return;
    }
    tree_edge_root(&r->edge, &root);
    if (!hash_equal(&root, &there->root)) {
        export_differs(&r->files, "logs.csv", NULL, _("%s is another log here"), r->head.log);
    }
    if (there->first_ms != r->head.first_ms || there->last_ms != r->head.last_ms) {
        export_differs(&r->files, "logs.csv", NULL,
                       _("the first and last times of %s are others in the log"), r->head.log);
    }
}

static enum status
end_log(struct export_run *r)
{
    int64_t first_ms, last_ms;
    const enum status st = months_log_end(r->entries, r->error);
    clock_judge(&r->clock, trail_limits_default.skew_ms, &first_ms, &last_ms);
    clock_free(&r->clock);
    TRY(st);
    if (first_ms <= last_ms) {
        r->head.first_ms = r->head.first_ms == 0 ? first_ms : r->head.first_ms;
        r->head.last_ms = last_ms;
    }
    if (r->unread > 0) {
        char what[AUDIT_WHAT_CHARS];
        snprintf(what, sizeof what,
                 _("%" PRIu64 " entries of a later release, which this one cannot read"),
                 r->unread);
        could_not(r, r->head.log, what);
    }
    if (r->task->check) {
        compare_head(r);
        return STATUS_OK;
    }
    if (r->task->month != MONTHS_ALL) {
        trail_month_name(r->task->month, r->head.month);
    }
    r->head.now = true;
    heads_put(&r->heads, &r->head);
    r->head.note = NULL;
    return STATUS_OK;
}

/* Write the months of a log that have changed. */
static enum status
update_log(struct export_run *r, const char *origin, const struct export_change *c)
{
    const struct export_head *before = heads_find(&r->heads, origin);
    take_head(r, (struct view){c->held.note, c->held.note_count});
    r->head.first_ms = c->from == 0 ? 0 : before->first_ms;
    r->head.last_ms = before->last_ms;
    if (!begin(r, origin)) {
        return r->trouble;
    }
    const enum status st = tail_read(&c->held, c->from, &c->root, entry, r);
    return st == STATUS_OK ? end_log(r) : st;
}

static void
read_logs(struct export_run *r)
{
    for (size_t i = 0; r->trouble == STATUS_OK && i < r->sources.count; i++) {
        r->since = r->changes == NULL ? MONTHS_ALL : r->changes[i].since;
        if (r->since == MONTHS_NONE) {
            continue;
        }
        if (r->since != MONTHS_ALL) {
            r->trouble = update_log(r, r->sources.at[i].origin, &r->changes[i]);
            continue;
        }
        struct audit_sink sink = {.finding = audit_tell, .context = (void *)(uintptr_t)r->work};
        struct audit_one one = {.path = r->sources.at[i].path,
                                .origin = r->sources.at[i].origin,
                                .store = r->store,
                                .sink = &sink,
                                .head = take_head,
                                .begin = begin,
                                .entry = entry,
                                .context = r};
        uint64_t before = r->logs;
        (void)audit_at(r->work, STEP_LOGS, "log", text_view(one.path == NULL ? one.origin : ""),
                       i);
        json_t *counts = audit_one_log(r->work, &one);
        if (counts == NULL) {
            r->trouble = STATUS_NO_MEMORY;
        }
        json_decref(counts);
        if (r->trouble == STATUS_OK && r->logs > before) {
            r->trouble = end_log(r);
        }
    }
}

/* ---- the whole ----------------------------------------------------------------------------
 */

/* Write how each engine loads the tables, and what the monthly form is as a query. */
static enum status
write_schema(struct export_run *r)
{
    char path[FILE_PATH_CHARS_MAX];
    enum status st = STATUS_OK;
    for (const struct embedded_file *f = embedded_files; st == STATUS_OK && f->path != NULL;
         f++) {
        if (strncmp(f->path, "schema/", 7) == 0) {
            bool fits = (size_t)snprintf(path, sizeof path, "%s/%s", r->task->folder, f->path) <
                        sizeof path;
            json_object_set_new(r->parts, f->path, json_null());
            (void)(fits && file_make_folders(path));
            st = fits ? file_write(path, f->data, 0600, true, r->error) : STATUS_TOO_BIG;
        }
    }
    return st;
}

/* Whoever alters a query can alter parts.json too, so only our own copy vouches for it. */
static bool
has_our_schema(const char *folder)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    bool same = true;
    for (const struct embedded_file *f = embedded_files; same && f->path != NULL; f++) {
        uint8_t *bytes = NULL;
        size_t count;
        if (strncmp(f->path, "schema/", 7) == 0) {
            snprintf(path, sizeof path, "%s/%s", folder, f->path);
            same = file_read(path, f->data.count + 1, &bytes, &count, error) == STATUS_OK &&
                   view_equal(f->data, (struct view){bytes, count});
            free(bytes);
        }
    }
    return same;
}

/* Check what can be checked without the logs, and what no log accounts for. */
static enum status
check_rest(struct export_run *r)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < r->heads.count; i++) {
        const struct export_head *head = &r->heads.at[i];
        (void)audit_at(r->work, STEP_CHECK, "log", text_view(head->log), i);
        export_check_head(&r->files, r->work, r->store, head);
        if (!head->now) {
            st = export_check_leaves(&r->files, head);
            r->hashed++;
        }
    }
    export_check_strangers(&r->files, &r->heads, r->task->month == MONTHS_ALL);
    if (r->parts != NULL) {
        export_parts_check(&r->files, r->parts, r->told);
    } else if (r->has_our_schema) {
        export_differs(&r->files, "parts.json", NULL, "%s", _("the file is missing"));
    }
    return st;
}

static json_t *
not_covered(const struct export_run *r)
{
    bool lacks_months = r->task->month != MONTHS_ALL;
    for (size_t i = 0; i < r->heads.count; i++) {
        lacks_months |= r->heads.at[i].month[0] != '\0';
    }
    const struct {
        const char *name;
        bool applies;
    } gaps[] = {{"parts", r->parts == NULL},
                {"schema", !r->has_our_schema},
                {"offers", !r->files.has_offers},
                {"duties", !r->files.has_duties},
                {"cells", r->hashed > 0},
                {"other_logs", !r->task->compare || r->work->logs->count > 0},
                {"other_months", lacks_months}};
    json_t *list = json_array();
    for (size_t i = 0; i < sizeof gaps / sizeof *gaps; i++) {
        if (gaps[i].applies) {
            json_array_append_new(list, json_string(gaps[i].name));
        }
    }
    return list;
}

static enum status
open_files(struct export_run *r)
{
    r->files = (struct export_files){
        .folder = r->task->folder, .differs = differs, .could_not = could_not, .ctx = r};
    r->told = json_object();
    TRY(export_files_list(&r->files));
    if (!r->task->check) {
        r->parts = export_parts_begin(&r->files, &r->continues);
        return STATUS_OK;
    }
    r->parts = export_parts_read(r->task->folder);
    r->has_our_schema = has_our_schema(r->task->folder);
    if (r->parts != NULL) {
        r->files.has_offers = r->files.has_duties = true;
    }
    return STATUS_OK;
}

static enum status
open_run(struct export_run *r)
{
    const struct export_task *t = r->task;
    TRY(open_files(r));
    struct months_options options = {.parts = r->parts,
                                     .folder = t->folder,
                                     .table = "entries",
                                     .heading = ROWS_ENTRIES,
                                     .only = t->month,
                                     .with = t->check ? &r->files : NULL};
    enum status st = policy_set_load_embedded(&r->policy, r->error, sizeof r->error);
    st = st == STATUS_OK ? sources_home(r->work->home, &r->store) : st;
    struct store_txn *txn;
    struct hash rules;
    if (st == STATUS_OK && r->store != NULL &&
        (st = store_begin_read(r->store, &txn)) == STATUS_OK) {
        st = policy_home_add_items(txn, r->policy);
        store_abort(txn);
    }
    r->entries = months_open(&options);
    options.table = "decisions";
    options.heading = ROWS_DECISIONS;
    r->decisions = months_open(&options);
    options.table = "offers";
    options.heading = ROWS_OFFERS;
    r->offers = months_open(&options);
    options.table = "duties";
    options.heading = ROWS_DUTIES;
    r->duties = months_open(&options);
    st = st == STATUS_OK ? sources_rules(r->store, &r->judges, &rules) : st;
    st = st == STATUS_OK ? decisions_open(r->judges, &r->decided) : st;
    if (st == STATUS_OK) {
        st = heads_read(&r->heads, t->folder, r->error);
        if (st == STATUS_NOT_FOUND && !t->check) {
            r->error[0] = '\0';
            st = STATUS_OK;
        }
    }
    if (st == STATUS_OK && (!t->check || t->compare)) {
        st = sources_list(&r->sources, r->work, r->store, could_not, r);
    }
    if (st == STATUS_OK && t->update && r->continues) {
        r->changes = xcalloc(r->sources.count + 1, sizeof *r->changes);
        changes_find(r->store, &r->sources, &r->heads, &r->files, r->changes);
    }
    return st;
}

static void
close_run(struct export_run *r)
{
    for (size_t i = 0; r->changes != NULL && i < r->sources.count; i++) {
        held_close(&r->changes[i].held);
    }
    free(r->changes);
    json_decref(r->parts);
    json_decref(r->told);
    free(r->row.bytes);
    free(r->offer.bytes);
    free(r->head.note);
    clock_free(&r->clock);
    months_close(r->entries);
    months_close(r->decisions);
    months_close(r->offers);
    months_close(r->duties);
    decisions_close(r->decided);
    export_files_free(&r->files);
    heads_free(&r->heads);
    sources_free(&r->sources);
    policy_set_free(r->policy);
    policy_set_free(r->judges);
    store_close(r->store);
    free(r);
}

json_t *
export_run(const struct audit_work *w)
{
    if (w->from > 0) {
        return NULL;
    }
    struct export_run *r = xcalloc(1, sizeof *r);
    r->work = w;
    r->task = w->task;
    r->trouble = open_run(r);
    read_logs(r);
    if (r->trouble == STATUS_OK) {
        (void)audit_at(w, STEP_DECISIONS, "decisions", text_view(""), 0);
        r->trouble = decisions_write(r->decided, r->decisions, r->offers, r->duties,
                                     r->task->check ? &r->files : NULL, r->error);
    }
    if (r->trouble == STATUS_OK && r->task->check) {
        r->trouble = check_rest(r);
    } else if (r->trouble == STATUS_OK && r->logs > 0) { /* logs.csv last: it vouches */
        r->trouble = write_schema(r);
        THEN(r->trouble, heads_write(&r->heads, r->task->folder, r->error));
        THEN(r->trouble, export_parts_write(r->task->folder, r->parts, r->error));
    }
    if (r->trouble != STATUS_OK) {
        const char *why =
            r->trouble == STATUS_IO ? _(strerror(errno)) : status_text(r->trouble);
        const bool is_explained = r->error[0] != '\0' || temporary_trouble(r->error);
        could_not(r, r->task->folder, is_explained ? r->error : why);
    }
    json_t *counts = json_pack(
        "{s:I,s:I,s:I,s:I,s:I}", "logs", (json_int_t)r->logs, "hashed", (json_int_t)r->hashed,
        "entries", (json_int_t)months_rows(r->entries), "decisions",
        (json_int_t)months_rows(r->decisions), "differences", (json_int_t)r->differences);
    if (r->task->check && r->trouble == STATUS_OK) {
        json_object_set_new(counts, "not_covered", not_covered(r));
    }
    close_run(r);
    return counts;
}
