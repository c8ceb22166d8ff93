/* source/cli/run_batch.c: publishes the new and changed reports in a batch of rows.
 *
 * The register learns of a report before the publisher does, and of its outcome afterwards, so
 * a crash at any point only repeats work.  Nothing goes to the quarantine: the database keeps
 * what waits, and a copy would become stale. */
#include "node/results/source/cli/run.h"

#include "crypto/hash_chain.h"
#include "node/results/import/attachments.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/publish/pending.h"
#include "node/results/source/profiles_io.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/pbcheck.h"
#include "proto/report.h"

enum { ARENA_BYTES = 512 * 1024 * 1024 };

/* Consecutive rows with the same key columns: the hash of the keys, and the rows' lowest and
 * highest positions. */
struct group {
    uint64_t hash;
    int64_t first, last;
};

/* One part of a report.  The importer may split a report, for example to restrict its sensitive
 * results. */
struct piece {
    struct imported imported; /* the importer's metadata; the report itself is in `packed` */
    struct view packed;
    struct piece *next;
};

struct report {
    struct sighting sighting;
    uint8_t key[SIGHTING_KEY_BYTES];
    struct piece *pieces; /* NULL: there is nothing to publish */
    /* Pieces that are not published, but only announced as waiting (importer_pending). */
    struct piece *waiting;
    enum record_outcome outcome;
    char reason[400];
    const char *left_out; /* why an attachment was left out of the report, or NULL */
    /* The daemon held the change back (compared.held), or deferred it (compared.earlier). */
    bool held, deferred;
};

struct batch {
    struct run *run;
    const struct rows *rows;
    struct report_arena *arena;
    struct group **groups; /* maps a row's index to its group */
    struct report *reports;
    size_t count, room;
    json_t *remarked; /* the columns to ask the operator about (imported.remarked), or NULL */
    /* maps a hash of a report's day, number, clinic and patient to its index in `reports` */
    json_t *places;
};

static void
remember(struct run *r, uint64_t seen)
{
    list_grow(&r->seen, &r->seen_room, r->seen_count + 1, sizeof *r->seen);
    r->seen[r->seen_count++] = seen;
}

/* ---- from rows to reports ---- */

static enum status
find_groups(struct batch *b)
{
    struct run *r = b->run;
    const struct statement *s = &r->database.statement;
    struct group *g = NULL;
    b->groups = report_alloc(b->arena, b->rows->count * sizeof(struct group *));
    for (size_t row = 0; row < b->rows->count; row++) {
        const int64_t at =
            scale_position(&s->scale, rows_cell(b->rows, row, r->database.changed));
        uint64_t hash = 0;
        for (size_t k = 0; k < s->key_count; k++) {
            hash = hash_chain(hash, text_view(rows_cell(b->rows, row, r->keys[k])));
        }
        if (g == NULL || g->hash != hash) {
            g = report_alloc(b->arena, sizeof *g);
            if (g == NULL || b->groups == NULL) {
                return STATUS_NO_MEMORY;
            }
            *g = (struct group){hash, at, at};
        }
        g->first = at < g->first ? at : g->first;
        g->last = at > g->last ? at : g->last;
        r->cursor = at > r->cursor && at <= r->horizon ? at : r->cursor;
        b->groups[row] = g;
    }
    return STATUS_OK;
}

/* Find the batch's report with the day, number, clinic and patient of `s`, and add the counts
 * of `s` to it.  Append a new report if there is none. */
static enum status
find_report(struct batch *b, struct sighting s, const struct group *g, struct report **out)
{
    s.clinic = s.clinic == NULL ? "" : s.clinic;
    const char **texts[] = {&s.number, &s.clinic, &s.id_type, &s.id, &s.detail};
    char name[24];
    uint64_t hash = s.day;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        hash = texts[i] == &s.detail ? hash : hash_chain(hash, text_view(*texts[i]));
        *texts[i] = report_text(b->arena, text_view(*texts[i]));
    }
    snprintf(name, sizeof name, "%" PRIx64, hash);
    if (json_object_get(b->places, name) != NULL) {
        *out = &b->reports[json_number(b->places, name)];
        (*out)->sighting.counted.results += s.counted.results;
        (*out)->sighting.drugs += s.drugs;
        (*out)->sighting.counted.unmapped += s.counted.unmapped;
        return STATUS_OK;
    }
    if (s.wording != NULL) {
        s.wording = report_text(b->arena, text_view(s.wording));
    }
    if (report_arena_failed(b->arena)) {
        return STATUS_NO_MEMORY;
    }
    json_set_number(b->places, name, b->count);
    list_grow(&b->reports, &b->room, b->count + 1, sizeof *b->reports);
    s.first = g->first;
    s.last = g->last;
    s.group = (uint32_t)g->hash;
    s.digest = (uint64_t)g->last * FATE_COUNT + s.counted.fate + g->hash;
    *out = &b->reports[b->count++];
    **out = (struct report){.sighting = s, .outcome = RECORD_REPEAT};
    return STATUS_OK;
}

/* Count an unpublishable group of rows under a made-up report number.  An earlier version of
 * their report then counts as vanished, unless the rows only await the operator's
 * confirmation. */
static enum status
add_unpublished(struct batch *b, const struct sighting *why, const struct group *g)
{
    char number[24];
    struct report *report;
    snprintf(number, sizeof number, "\t%" PRIx64, g->hash);
    if (why->counted.fate == FATE_UNCONFIRMED) {
        remember(b->run, (uint32_t)g->hash);
    }
    const struct sighting s = {.number = number,
                               .id_type = "",
                               .id = "",
                               .detail = why->detail,
                               .counted.fate = why->counted.fate};
    return find_report(b, s, g, &report);
}

static enum status
add_waiting_piece(struct batch *b, struct report *report, const struct imported *n)
{
    const Hr__Report fitting = pending_fitting(n->report);
    struct piece *piece = report_alloc(b->arena, sizeof *piece);
    uint8_t *packed = report_alloc(b->arena, hr__report__get_packed_size(&fitting));
    if (piece == NULL || packed == NULL) {
        return STATUS_NO_MEMORY;
    }
    *piece = (struct piece){.packed = {packed, hr__report__pack(&fitting, packed)},
                            .next = report->waiting};
    memcpy(piece->imported.usable, n->usable, sizeof n->usable);
    piece->imported.may_stand_in = n->may_stand_in;
    report->waiting = piece;
    return STATUS_OK;
}

/* Count a report that cannot be published now.  If it is legible (`n` is not NULL) and its fate
 * keeps an earlier version published, also queue it for mark_published. */
static enum status
add_waiting(struct batch *b, const struct imported *n, const struct sighting *why,
            const struct group *g)
{
    struct report *report;
    if (n == NULL || !fate_keeps_published(why->counted.fate)) {
        return add_unpublished(b, why, g);
    }
    struct sighting s = sighting_of(n);
    s.counted = (struct counted){.fate = why->counted.fate};
    s.detail = why->detail;
    if (why->counted.fate == FATE_UNCONFIRMED) {
        remember(b->run, (uint32_t)g->hash);
    }
    TRY(find_report(b, s, g, &report));
    return add_waiting_piece(b, report, n);
}

/* Return the group of the row that the importer numbers `record`, or NULL if the number refers
 * to no data row. */
static const struct group *
group_of(const struct batch *b, uint32_t record)
{
    return record >= 2 && record - 2 < b->rows->count ? b->groups[record - 2] : NULL;
}

/* Return `reason` prefixed with the row's report number.  If the source has no report numbers,
 * use the row's change column instead, since the first key then identifies the patient. */
static const char *
with_name(struct batch *b, size_t row, const char *reason)
{
    const struct run *r = b->run;
    const struct profile_column *key =
        profile_column(r->profile, r->database.columns.texts[r->keys[0]]);
    const size_t column = key->field == COLUMN_REPORT_ID ? r->keys[0] : r->database.changed;
    char name[80], text[700];
    text_show(text_view(rows_cell(b->rows, row, column)), name, sizeof name);
    snprintf(text, sizeof text, _("the report %s: %.500s"), name, reason);
    return report_text(b->arena, text_view(text));
}

static enum status
on_problem(void *user, const struct problem *p)
{
    struct batch *b = user;
    if (p->kind == PROBLEM_WARNING) {
        return STATUS_OK;
    }
    struct sighting s = sighting_of_problem(p, "");
    if (group_of(b, p->record) != NULL) {
        if (s.counted.fate == FATE_FAULTY) {
            s.detail = with_name(b, p->record - 2, s.detail);
        }
        return add_waiting(b, p->legible, &s, group_of(b, p->record));
    }
    s.counted.fate = FATE_UNCONFIRMED;
    for (size_t row = 0; p->kind == PROBLEM_REFUSED && row < b->rows->count; row++) {
        TRY(add_unpublished(b, &s, b->groups[row]));
    }
    return STATUS_OK;
}

static const struct view *
copy_files(struct report_arena *arena, const struct imported *n)
{
    const size_t count = n->report->n_attachments;
    struct view *files = count == 0 ? NULL : report_alloc(arena, count * sizeof *files);
    for (size_t i = 0; files != NULL && i < count; i++) {
        uint8_t *bytes = report_alloc(arena, n->files[i].count);
        if (bytes != NULL) {
            files[i] = (struct view){memcpy(bytes, n->files[i].bytes, n->files[i].count),
                                     n->files[i].count};
        }
    }
    return files;
}

static enum status
add_piece(struct batch *b, struct report *report, const struct imported *n, size_t bytes)
{
    struct sighting *s = &report->sighting;
    struct piece *piece = report_alloc(b->arena, sizeof *piece), **end = &report->pieces;
    const struct view *files = copy_files(b->arena, n);
    uint8_t *packed = report_alloc(b->arena, bytes);
    uint8_t *shape = report_alloc(b->arena, s->shape.count + 16 * (n->report->n_items + 1));
    if (piece == NULL || packed == NULL || shape == NULL) {
        return STATUS_NO_MEMORY;
    }
    *piece = (struct piece){
        .packed = {packed, hr__report__pack(n->report, packed)},
        .imported = {.file = "",
                     .files = files,
                     .action = n->action == IMPORT_WITHDRAW ? IMPORT_WITHDRAW : IMPORT_PUBLISH,
                     .withdraw_reason = n->withdraw_reason,
                     .whole = n->whole,
                     .substitute_time = n->substitute_time,
                     .uncoded = n->uncoded,
                     .lost_item = n->lost_item}};
    memcpy(piece->imported.usable, n->usable, sizeof n->usable);
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = piece;
    if (s->shape.count > 0) {
        memcpy(shape, s->shape.bytes, s->shape.count);
    }
    s->shape = (struct view){shape, s->shape.count +
                                        sighting_shape(n->report, shape + s->shape.count)};
    s->digest = hash_chain(s->digest + n->uncoded, piece->packed);
    s->counted.fate = FATE_IN_TRANSIT;
    return STATUS_OK;
}

static enum status
on_report(void *user, const struct imported *n)
{
    struct batch *b = user;
    const struct group *g = group_of(b, n->record);
    const size_t bytes = hr__report__get_packed_size(n->report);
    struct sighting s = sighting_of(n);
    struct report *report;
    if (g == NULL) {
        return STATUS_MALFORMED;
    }
    s.may_replace = n->substitute_time && b->run->defers && !s.withdraws;
    b->remarked = b->remarked != NULL ? b->remarked : json_incref(n->remarked);
    if (!run_repair_files(b->run, n)) {
        return STATUS_IO;
    }
    if (bytes > REPORT_BYTES_MAX) {
        s.counted.fate = FATE_FAULTY;
        s.detail = with_name(b, n->record - 2, _("larger than a sealed report may be"));
    }
    if (s.counted.fate != FATE_IN_TRANSIT &&
        !(s.counted.fate == FATE_UNREVIEWED && n->unsays)) {
        return add_waiting(b, n, &s, g);
    }
    TRY(find_report(b, s, g, &report));
    /* Announce an unreviewed report as waiting, since another channel may have published it. */
    if (s.counted.fate == FATE_UNREVIEWED) {
        TRY(add_waiting_piece(b, report, n));
    }
    for (size_t i = 0; i < n->warning_count; i++) {
        if (attachments_is_loss(&n->warnings[i])) {
            report->left_out = with_name(b, n->record - 2, n->warnings[i].reason);
        }
    }
    return s.counted.fate == FATE_IN_TRANSIT ? add_piece(b, report, n, bytes) : STATUS_OK;
}

/* Set "profile_changed" if the saved profile, by which each batch is imported, has changed
 * since the run began.  The withdrawals that the change causes can then be held back. */
static void
note_profile_change(struct run *r, const struct profiles *saved)
{
    json_auto_t *then = profile_encode(r->profile);
    json_auto_t *now = profile_encode(profiles_find(saved, text_view(r->profile->name)));
    if (!json_equal(then, now)) {
        json_set_flag(r->poll, "profile_changed", true);
    }
}

static bool
import_rows(struct batch *b, struct view table)
{
    struct ingest in;
    struct import_counts counts;
    bool good = ingest_begin(&in, b->run->cli, INGEST_REQUEST);
    /* If the source was removed during this poll, its rows would be read without their profile.
     */
    if (good && profiles_find(in.options.profiles, text_view(b->run->profile->name)) == NULL) {
        good = run_check(b->run, STATUS_NOT_FOUND);
    }
    if (good) {
        const struct import_handler handler = {b, on_report, on_problem, NULL};
        note_profile_change(b->run, in.options.profiles);
        in.options.sender = b->run->profile->name;
        good = run_check(b->run, import_bytes(&in.options, "", table, &handler, &counts));
    }
    ingest_end(&in);
    return good;
}

/* ---- publishing ---- */

static bool
is_due(const struct report *report)
{
    return report->sighting.sent_s != 0 && report->pieces != NULL;
}

/* With `answer`, send all sightings to "source-compare".  If `answer` is NULL, send those that
 * were due for publishing to "source-settle". */
static bool
send_sightings(struct run *r, const struct report *reports, size_t count,
               struct run_answer *answer)
{
    struct view blobs[RUN_CALL_BLOBS];
    size_t used = 0;
    for (size_t i = 0; i < count; i++) {
        if (answer != NULL || is_due(&reports[i])) {
            blobs[used].bytes = sighting_encode(&reports[i].sighting, true, &blobs[used].count);
            used++;
        }
    }
    const bool good =
        used == 0 ||
        run_call(r, answer != NULL ? "source-compare" : "source-settle", blobs, used, answer);
    while (used > 0) {
        free((void *)(uintptr_t)blobs[--used].bytes);
    }
    return good;
}

static void
on_outcome(void *user, const struct record_result *result)
{
    struct report *report = user;
    enum report_fate *fate = &report->sighting.counted.fate;
    if (*fate == FATE_IN_TRANSIT || *fate == FATE_PUBLISHED) {
        *fate = fate_of_outcome(result->outcome);
        report->outcome = result->outcome == RECORD_REPEAT ? report->outcome : result->outcome;
    }
    if (result->reason[0] != '\0') {
        text_show(text_view(result->reason), report->reason, sizeof report->reason);
        report->sighting.detail = report->reason;
    }
    if (result->outcome == RECORD_STALE || result->outcome == RECORD_PAST) {
        *fate = FATE_FAULTY;
        report->sighting.detail =
            _("a version with a later report time was published or withdrawn");
    }
}

/* Announce a waiting or held-back report (importer_pending), so that its published version is
 * marked as being corrected.  Every poll that reads the report repeats this, so a crash loses
 * no mark. */
static enum status
mark_published(struct importer *importer, const struct report *report)
{
    const enum report_fate fate = report->sighting.counted.fate;
    const bool is_unclear = fate == FATE_UNCONFIRMED || fate == FATE_UNREVIEWED;
    enum status st = STATUS_OK;
    for (struct piece *p = report->held ? report->pieces : report->waiting;
         st == STATUS_OK && p != NULL; p = p->next) {
        struct pb_box box;
        const enum status opened =
            pb_open(&box, &hr__report__descriptor, p->packed, REPORT_BYTES_MAX);
        p->imported.report = box.message;
        p->imported.raw = (struct view){report->key, sizeof report->key};
        if (opened == STATUS_OK) { /* A damaged row must not fail the poll. */
            st = importer_pending(importer, &p->imported, is_unclear);
        }
        pb_close(&box);
    }
    return st;
}

static bool
publish(struct run *r, struct report *reports, size_t count)
{
    struct importer *importer = importer_open(r->cli, r->network);
    importer->polled = importer->alone = true;
    enum status st = STATUS_OK;
    for (size_t i = 0; i < count; i++) {
        THEN(st, mark_published(importer, &reports[i]));
        for (struct piece *p = reports[i].pieces;
             st == STATUS_OK && p != NULL && is_due(&reports[i]); p = p->next) {
            struct pb_box box;
            st = pb_open(&box, &hr__report__descriptor, p->packed, REPORT_BYTES_MAX);
            p->imported.report = box.message;
            p->imported.sent_s = reports[i].sighting.sent_s;
            importer_tell(importer, on_outcome, &reports[i]);
            THEN(st, importer_report(importer, &p->imported));
            pb_close(&box);
        }
    }
    const bool stored = run_check(r, st) && importer_flush(importer);
    importer_close(importer);
    return stored;
}

static void
count_report(struct run *r, const struct report *report)
{
    const struct sighting *s = &report->sighting;
    const enum report_fate fate = s->counted.fate;
    if (fate != FATE_PUBLISHED) {
        ++*(fate < FATE_FAULTY ? &r->waiting : &r->refused);
    } else if (report->outcome == RECORD_PUBLISHED) {
        r->published++;
    } else if (report->outcome == RECORD_CORRECTED) {
        r->corrected++;
    } else {
        ++*(report->outcome == RECORD_WITHDRAWN ? &r->withdrawn : &r->unchanged);
    }
    if (fate == FATE_PUBLISHED && report->reason[0] != '\0') {
        /* The report may also be published under a wrong patient, so make a comparison due
         * now. */
        json_set_number(r->poll, "compare_at", 0);
    }
    if (report->left_out != NULL && is_due(report)) {
        json_set_text(r->poll, "left_out", report->left_out);
        json_set_number(r->poll, "left_out_at", r->now_s);
    }
    const bool waits_for_us = fate >= FATE_UNCONFIRMED && fate <= FATE_EARLY;
    if (waits_for_us && (r->waiting_from == 0 || s->last < r->waiting_from)) {
        r->waiting_from = s->last > 0 ? s->last : 1;
    }
}

/* Note a report whose change was held back, as when it lost rows.  A comparison will decide on
 * it, knowing how many other reports are affected. */
static void
hold(struct run *r, const struct sighting *s)
{
    const int64_t from = json_number(r->poll, "held_from");
    if (!json_flag(r->poll, "holds") || s->last < from) {
        json_set_number(r->poll, "held_from", s->last);
    }
    if (json_number(r->poll, "vanished") == 0) {
        json_set_number(r->poll, "compare_at", 0);
    }
    json_set_flag(r->poll, "holds", true);
    r->held++;
}

/* Note a deferred report and the earlier report that it may replace.  The new one counts as a
 * correction only if the earlier one is withdrawn first. */
static void
defer(struct run *r, const struct report *report, const struct compared *c)
{
    (void)json_object_setn_new_nocheck(r->replaced, (const char *)&c->earlier,
                                       sizeof c->earlier, json_true());
    r->replaced_from = c->earlier_at < r->replaced_from ? c->earlier_at : r->replaced_from;
    r->deferred_from =
        report->sighting.last < r->deferred_from ? report->sighting.last : r->deferred_from;
}

static bool
publish_changed(struct run *r, struct report *reports, size_t count)
{
    struct run_answer answer = {0};
    bool good =
        send_sightings(r, reports, count, &answer) &&
        run_check(r, answer.count == count * sizeof(struct compared) ? STATUS_OK
                                                                     : STATUS_MALFORMED);
    const struct compared *compared = answer.bytes;
    for (size_t i = 0; good && i < count; i++) {
        reports[i].sighting.sent_s = compared[i].sent_s;
        reports[i].sighting.counted.fate = (enum report_fate)compared[i].fate;
        const uint64_t hash = get_be64(compared[i].key + SIGHTING_KEY_BYTES - 8);
        remember(r, hash);
        reports[i].held = compared[i].held;
        memcpy(reports[i].key, compared[i].key, SIGHTING_KEY_BYTES);
        reports[i].deferred = compared[i].earlier != 0;
        if (reports[i].deferred) {
            defer(r, &reports[i], &compared[i]);
        }
        if (compared[i].held) {
            hold(r, &reports[i].sighting);
            remember(r, ~hash);
        }
    }
    free(answer.bytes);
    return good && publish(r, reports, count) && send_sightings(r, reports, count, NULL);
}

/* A report is counted only once, although each network has an outcome for it.  Return whether
 * to count `report` instead of `known`: `known` is unchanged or excluded, and `report` is not
 * excluded. */
static bool
tells_more(const struct report *report, const struct report *known)
{
    const enum report_fate fate = known->sighting.counted.fate;
    const bool is_unchanged = fate == FATE_PUBLISHED && known->outcome == RECORD_REPEAT;
    return report->sighting.counted.fate != FATE_EXCLUDED &&
           (is_unchanged || fate == FATE_EXCLUDED);
}

static bool
publish_everywhere(struct run *r, const struct report *reports, size_t count)
{
    const size_t networks = json_array_size(r->networks);
    struct report *copies = xmalloc(networks * count * sizeof *copies);
    bool good = true;
    for (size_t k = 0; good && k < networks; k++) {
        run_enter_network(r, k);
        good = publish_changed(r, memcpy(copies + k * count, reports, count * sizeof *copies),
                               count);
    }
    for (size_t i = 0; good && i < count; i++) {
        const struct report *best = &copies[i];
        for (size_t at = i + count; at < networks * count; at += count) {
            best = tells_more(&copies[at], best) ? &copies[at] : best;
        }
        if (!best->deferred) {
            count_report(r, best);
        }
    }
    free(copies);
    return good;
}

static enum status
refuse_rows(struct batch *b)
{
    static_assert(SQL_REPORT_ROWS_MAX == 20000 && RUN_REPORT_BYTES_MAX == 32 << 20,
                  "see the message");
    for (size_t row = 0; row < b->rows->count; row++) {
        const struct sighting why = {
            .counted.fate = FATE_FAULTY,
            .detail = with_name(b, row,
                                _("is too large; the limits are 20,000 rows, 10 MiB for a "
                                  "file, 24 MiB for all files, and 160 KiB of text"))};
        TRY(add_unpublished(b, &why, b->groups[row]));
    }
    return STATUS_OK;
}

bool
run_batch(struct run *r, const struct rows *rows, bool oversized)
{
    struct batch b = {.run = r,
                      .rows = rows,
                      .arena = report_arena_new(ARENA_BYTES),
                      .places = json_object()};
    uint8_t *bytes = NULL;
    size_t count = 0;
    enum status st = find_groups(&b);
    if (oversized) {
        THEN(st, refuse_rows(&b));
    } else {
        bytes = rows_csv(rows, &count);
    }
    const struct view table = {bytes, count};
    bool good = run_check(r, st) && (oversized || import_rows(&b, table));
    for (size_t at = 0; good && at < b.count; at += RUN_CALL_BLOBS) {
        good = publish_everywhere(
            r, b.reports + at, b.count - at < RUN_CALL_BLOBS ? b.count - at : RUN_CALL_BLOBS);
    }
    free(bytes);
    free(b.reports);
    profiles_ask_columns(r->cli->home, r->profile->name, b.remarked);
    json_decref(b.remarked);
    json_decref(b.places);
    report_arena_free(b.arena);
    return good;
}
