/* bundle/cli/gaps.c: finds the data that the applied bundles should have delivered but did not.
 *
 * Each file states which logs its maker has.  After all files were applied, whatever this node
 * still lacks is missing: log entries, or records in a fully replicated network.  A bundle's
 * parts are written in the order of the logs, so the position of a gap tells which part is
 * absent from the drive. */
#include "proto/base.h"
#include <time.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/store.h"
#include "node/core/charter/territory.h"
#include "node/core/commands/store_reader.h"
#include "node/core/gossip/range.h"
#include "node/core/logs/linked.h"
#include "node/core/logs/walk.h"
#include "node/exchange/bundle/cli/apply.h"
#include "node/exchange/bundle/lines.h"
#include "node/exchange/bundle/state.h"
#include "proto/list.h"

enum { PARTS_NAMED_MAX = 8 };

/* ---- what a file shows ---- */

static void
add_log(struct applied *applied, struct view origin, bool records, uint64_t from, uint64_t to)
{
    list_grow(&applied->logs, &applied->log_room, applied->log_count + 1,
              sizeof *applied->logs);
    struct applied_log *log = &applied->logs[applied->log_count++];
    *log = (struct applied_log){.records = records, .span = {from, to}};
    memcpy(log->origin, origin.bytes, origin.count < ORIGIN_CHARS_MAX ? origin.count : 0);
}

/* Record how many entries and records of a log the bundle's maker says it has. */
static void
add_shown(struct applied *applied, const struct bundle_state *state, struct view origin,
          uint64_t size)
{
    add_log(applied, origin, false, 0, size);
    add_log(applied, origin, true, 0, bundle_state_records(state, origin, size));
}

static void
add_spans(struct applied *applied, const struct bundle_contents *contents, const char *origin)
{
    struct bundle_span span;
    for (int records = 0; records < 2; records++) {
        for (uint64_t at = 0;
             bundle_contents_next(contents, origin, records == 1, at, &span) && span.to > at;
             at = span.to) {
            add_log(applied, text_view(origin), records == 1, span.from, span.to);
        }
    }
}

void
missing_note(struct applied *applied, const struct bundle_contents *contents,
             const struct frame *state)
{
    struct bundle_state bundle_state = {.m = NULL};
    pb_box_init(&bundle_state.box);
    applied->log_count = 0;
    applied->goes_on = bundle_contents_goes_on(contents);
    for (size_t i = 0; i < bundle_contents_log_count(contents); i++) {
        add_spans(applied, contents, bundle_contents_log(contents, i)->origin);
    }

    applied->span_count = applied->log_count;
    if (state != NULL &&
        bundle_state_open(state->message, state->raw, applied->file.label.network,
                          &bundle_state) == STATUS_OK) {
        struct view rest = bundle_state.lines, text;
        struct frontier_line line;
        while (line_take(&rest, &text) == STATUS_OK) {
            if (frontier_read(text, &line) == STATUS_OK && line.what == FRONTIER_LOG) {
                add_shown(applied, &bundle_state, line.name, line.number);
            }
        }
    }

    for (size_t i = 0; i < bundle_contents_log_count(contents); i++) {
        const struct bundle_log *log = bundle_contents_log(contents, i);
        add_shown(applied, &bundle_state, text_view(log->origin), log->size);
    }
    bundle_state_close(&bundle_state);
}

/* ---- which part of a bundle has the missing data ---- */

/* Compare two ranges of logs by the order in which a bundle is written. */
static int
compare_logs(const struct applied_log *a, const struct applied_log *b)
{
    int order = strcmp(a->origin, b->origin);
    order = order != 0 ? order : a->records - b->records;
    return order != 0 ? order : (a->span.from > b->span.from) - (a->span.from < b->span.from);
}

static bool
is_here(const struct run *run, const struct applied *applied, uint32_t part)
{
    bool here = false;
    for (size_t i = 0; i < run->count && !here; i++) {
        const struct bundle_label *label = &run->files[i].file.label;
        here = label->part == part && strcmp(label->set, applied->file.label.set) == 0;
    }
    return here;
}

/* Return the numbers of up to PARTS_NAMED_MAX absent parts of `applied`'s bundle that may
 * contain the range `gap`. */
static json_t *
absent_parts(const struct run *run, const struct applied *applied,
             const struct applied_log *gap)
{
    uint32_t before = 0, behind = UINT32_MAX, last = 0;
    bool goes_on = false;
    json_t *parts = json_array();
    for (size_t i = 0; i < run->count; i++) {
        const struct applied *other = &run->files[i];
        uint32_t part = other->file.label.part;
        if (strcmp(other->file.label.set, applied->file.label.set) != 0) {
            continue;
        }
        if (part >= last) {
            last = part;
            goes_on = other->goes_on;
        }
        if (other->span_count > 0 && compare_logs(&other->logs[0], gap) <= 0) {
            before = part > before ? part : before;
        } else if (other->span_count > 0) {
            behind = part < behind ? part : behind;
        }
    }

    uint32_t end = behind != UINT32_MAX ? behind : last + goes_on + 1;
    for (uint32_t p = before + 1; p < end && json_array_size(parts) < PARTS_NAMED_MAX; p++) {
        if (!is_here(run, applied, p)) {
            json_array_append_new(parts, json_integer(p));
        }
    }
    return parts;
}

/* ---- what is missing ---- */

/* One file's claim that its maker has a log.  Sorting puts all claims about one log
 * together. */
struct wanted {
    const struct applied_log *log;
    struct applied *file;
};

static int
compare_wanted(const void *a, const void *b)
{
    const struct wanted *one = a, *other = b;
    int order = strcmp(one->log->origin, other->log->origin);
    return order != 0 ? order : (one->file > other->file) - (one->file < other->file);
}

/* Add a gap to the `missing` list of just one file, preferably one whose bundle has absent
 * parts that may fill the gap. */
static void
add_gap(const struct run *run, const struct wanted *wanted, size_t count,
        const struct applied_log *gap, uint64_t have, uint64_t many)
{
    struct applied *teller = wanted[0].file;
    json_t *parts = json_array();
    for (size_t i = 0; i < count && json_array_size(parts) == 0; i++) {
        if (wanted[i].log->span.to > gap->span.from && !wanted[i].file->kept) {
            teller = teller->kept ? wanted[i].file : teller;
            json_decref(parts);
            parts = absent_parts(run, wanted[i].file, gap);
            teller = json_array_size(parts) > 0 ? wanted[i].file : teller;
        }
    }

    json_array_append_new(teller->missing,
                          json_pack("{s:s,s:s,s:I,s:I,s:I,s:I,s:o,s:[]}", "origin", gap->origin,
                                    "what", gap->records ? "reports" : "entries", "have",
                                    (json_int_t)have, "from", (json_int_t)gap->span.from, "to",
                                    (json_int_t)gap->span.to, "count", (json_int_t)many,
                                    "parts", parts, "ask"));
}

/* Return where the next range of entries in any file begins after `at`, or `size` if none does.
 * Set *covered to the furthest end of a range that contains `at`, or else to `at`. */
static uint64_t
next_held(const struct run *run, const char *origin, uint64_t at, uint64_t size,
          uint64_t *covered)
{
    uint64_t next = size;
    *covered = at;
    for (size_t i = 0; i < run->count; i++) {
        for (size_t k = 0; k < run->files[i].span_count; k++) {
            const struct applied_log *log = &run->files[i].logs[k];
            if (log->records || strcmp(log->origin, origin) != 0) {
                continue;
            }
            if (log->span.from <= at && log->span.to > *covered) {
                *covered = log->span.to;
            } else if (log->span.from > at && log->span.from < next) {
                next = log->span.from;
            }
        }
    }
    return next;
}

static void
find_entries(const struct run *run, const struct wanted *wanted, size_t count, uint64_t here,
             uint64_t size)
{
    struct applied_log gap = *wanted[0].log;
    gap.records = false;
    for (uint64_t at = here; at < size;) {
        uint64_t covered, next = next_held(run, gap.origin, at, size, &covered);
        /* There is a gap if no file has entry `at`.  There is also one where the local log
         * ends, because a file that has that entry must be damaged. */
        if (covered == at || at == here) {
            gap.span = (struct bundle_span){at, next};
            add_gap(run, wanted, count, &gap, here, next - at);
            at = next;
        } else {
            at = covered;
        }
    }
}

/* Report as one gap the records of entries [from, to) that should be replicated but are missing
 * here. */
static void
find_records(const struct run *run, struct store_txn *txn, const struct wanted *wanted,
             size_t count, uint64_t from, uint64_t to)
{
    struct applied_log gap = *wanted[0].log;
    struct store_log log;
    struct hash sealed;
    uint64_t many = 0;
    bool owes;
    gap.records = true;
    enum status st = store_log_find(txn, text_view(gap.origin), &log);
    for (uint64_t leaf = from; st == STATUS_OK && leaf < to; leaf++) {
        st = range_owes_record(txn, &log, leaf, &sealed, &owes);
        if (st == STATUS_OK && owes && store_record_has(txn, log.id, leaf) != STATUS_OK) {
            gap.span.from = many == 0 ? leaf : gap.span.from;
            gap.span.to = leaf + 1;
            many++;
        }
    }

    if (many > 0) {
        add_gap(run, wanted, count, &gap, log.size, many);
    }
}

/* Return whether this node would replicate a log of which it has no entries yet. */
static bool
would_follow(const struct charter *charter, const char *origin)
{
    struct origin parsed;
    return origin_parse(text_view(origin), &parsed) == STATUS_OK &&
           charter_member(charter, parsed.institution) != NULL &&
           linked_pub(charter, text_view(origin));
}

static void
find_in_log(const struct run *run, const struct charter *charter, struct store_txn *txn,
            const struct wanted *wanted, size_t count)
{
    const char *origin = wanted[0].log->origin;
    const json_t *size = json_object_get(run->sizes, origin);
    const json_t *records = json_object_get(run->records, origin);
    json_int_t here = json_integer_value(size);
    uint64_t shown = 0, shown_records = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t *most = wanted[i].log->records ? &shown_records : &shown;
        *most = wanted[i].log->span.to > *most ? wanted[i].log->span.to : *most;
    }
    if (here < 0 || (size == NULL && !would_follow(charter, origin))) {
        return; /* This node keeps at most the checkpoint of this log. */
    }

    find_entries(run, wanted, count, (uint64_t)here, shown);
    if (records != NULL) {
        shown_records = shown_records < (uint64_t)here ? shown_records : (uint64_t)here;
        find_records(run, txn, wanted, count, (uint64_t)json_integer_value(records),
                     shown_records);
    }
}

/* ---- which members could supply the missing data ---- */

/* Return whether the member that signed state `state` has the first entry or record of `gap`.
 */
static bool
holds(const struct bundle_state *state, const json_t *gap)
{
    struct frontier_line line;
    struct view origin = text_view(json_text(gap, "origin"));
    uint64_t from = (uint64_t)json_number(gap, "from");
    if (!bundle_state_find(state, FRONTIER_LOG, origin, &line) || line.number <= from) {
        return false;
    }
    return json_says(gap, "what", "entries") ||
           bundle_state_records(state, origin, line.number) > from;
}

static void
name_holders(const struct run *run, const struct charter *charter, struct store_txn *txn)
{
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const char *institution = charter_member_at(charter, i)->institution;
        struct bundle_state state;
        bool known = bundle_state_newest(txn, charter_network(charter), institution, &state) ==
                     STATUS_OK;
        for (size_t k = 0; known && k < run->count; k++) {
            if (strcmp(run->files[k].file.label.network, charter_network(charter)) != 0) {
                continue;
            }
            JSON_EACH (gap, run->files[k].missing) {
                if (holds(&state, gap)) {
                    json_array_append_new(json_object_get(gap, "ask"),
                                          json_string(institution));
                }
            }
        }
        bundle_state_close(&state);
    }
}

/* ---- checking all networks ---- */

/* Return whether this node should expect the log by USB drive.  A former member gets only its
 * own logs.  Exchange logs that the charter excludes are not expected, although older releases
 * send them to every auditor. */
static bool
is_due(const struct charter *charter, const Hr__MemberRow *us, const char *origin)
{
    struct origin parsed;
    if (origin_parse(text_view(origin), &parsed) != STATUS_OK) {
        return true;
    }
    if (us != NULL && !charter_is_member(us, (int64_t)time(NULL))) {
        return strcmp(parsed.institution, us->institution) == 0;
    }
    return parsed.log != ORIGIN_EXCH || !charter_excludes(charter, us, parsed.institution);
}

/* Find the gaps in all logs of one network. run->files[first] is that network's first file. */
static void
find_in_network(const struct run *run, struct store_txn *txn, size_t first)
{
    const char *network = run->files[first].file.label.network;
    char reason[CHARTER_REASON_CHARS];
    struct charter *charter = NULL;
    size_t count = 0, room = 0;
    for (size_t i = first; i < run->count; i++) {
        room += run->files[i].log_count - run->files[i].span_count;
    }

    struct wanted *all = xcalloc(room + 1, sizeof *all);
    if (charter_store_load(txn, network, &charter, reason) == STATUS_OK) {
        for (size_t i = first; i < run->count; i++) {
            struct applied *applied = &run->files[i];
            bool same = strcmp(applied->file.label.network, network) == 0;
            for (size_t k = applied->span_count; same && k < applied->log_count; k++) {
                all[count++] = (struct wanted){&applied->logs[k], applied};
            }
        }
        qsort(all, count, sizeof *all, compare_wanted);
        const Hr__MemberRow *us = logwalk_own_member(txn, charter);
        for (size_t i = 0, next; i < count; i = next) {
            for (next = i + 1;
                 next < count && strcmp(all[next].log->origin, all[i].log->origin) == 0;) {
                next++;
            }
            if (is_due(charter, us, all[i].log->origin)) {
                find_in_log(run, charter, txn, all + i, next - i);
            }
        }
        name_holders(run, charter, txn);
    }

    charter_free(charter);
    free(all);
}

void
missing_find(struct run *run)
{
    struct beside beside = {.store = NULL};
    bool any = false;
    for (size_t i = 0; i < run->count; i++) {
        any = any || run->files[i].log_count > 0;
    }

    if (any && beside_open(run->cli, &beside) == STATUS_OK) {
        for (size_t i = 0; i < run->count; i++) {
            bool seen = run->files[i].log_count == 0;
            for (size_t k = 0; k < i && !seen; k++) {
                seen = run->files[k].log_count > 0 &&
                       strcmp(run->files[k].file.label.network,
                              run->files[i].file.label.network) == 0;
            }
            if (!seen) {
                find_in_network(run, beside.txn, i);
            }
        }
    }
    beside_close(&beside);
}
