#include "node/results/import/cli/repair.h"

#include "crypto/sha256.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/specimen.h"
#include "node/results/publish/identity.h"
#include "node/results/publish/rereading.h"
#include "node/results/source/sighting.h"
#include "proto/day.h"
#include "proto/list.h"
#include "proto/pbcheck.h"
#include "proto/report.h"

enum {
    EARLIER_MAX = 4,
    EARLIER_KEPT_S = 90 * DAY_S,
    CALL_REPORTS = 64,
    TRANSACTION_REPORTS = 1000,
    TRANSACTION_BYTES = 2 * 1024 * 1024,
    ARENA_BYTES = 1024 * 1024 * 1024
};

/* What to do with a published report after rereading its rows with the current profile.  If
 * several verdicts apply, the highest value wins. */
enum verdict {
    VERDICT_WITHDRAW,
    VERDICT_REPLACE,
    VERDICT_CORRECT,
    VERDICT_RENEW, /* Only a restriction or Huren's own remark differs, so nobody is told. */
    VERDICT_KEEP
};

/* A report as an earlier profile reads it. */
struct reading {
    const char *file;
    struct view raw, packed;
    struct sighting sighting; /* Only the shape and time of this sighting are valid. */
    struct hash patient, order, meaning;
    uint8_t content[HANDLE_BYTES];
    int64_t since, until; /* the range of leaves published under the earlier profile */
    bool is_foreign;      /* The report's log entry lies outside [since, until). */
    bool sensitive, held, is_open, is_remarked, is_kept;
    int routine_notes, routine_wordings;
    enum verdict verdict;
};

struct repair {
    struct importer *importer;
    struct import_options options;
    struct profiles profile; /* holds the one profile with which rows are being read */
    struct report_arena *arena;
    struct reading *at, *current;
    size_t count, room;
    int64_t since, until;
    json_t *sizes; /* the sizes of this node's logs before the repair */
    bool has_rounded;
    bool reads_kept; /* repair_text.is_kept of the current text */
};

static bool
succeeded(struct importer *im, enum status st)
{
    if (st != STATUS_OK && !im->cli->said) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", status_text(st));
    }
    return st == STATUS_OK;
}

static enum status
call(struct importer *im, const struct view *reports, size_t count)
{
    json_auto_t *args = json_object();
    return importer_call(im, "source-misread", args, reports, count) == CLI_YES
               ? STATUS_OK
               : STATUS_UNAVAILABLE;
}

/* ---- earlier versions ---- */

static bool
is_recent(const json_t *earlier, int64_t now_s)
{
    return now_s - json_number(earlier, "at") < EARLIER_KEPT_S;
}

/* Could profile `next` give a different reading of a row that was published under `saved`? */
static bool
reads_otherwise(const struct profile *saved, const struct profile *next)
{
    bool differs =
        saved->fill_down != next->fill_down || !json_equal(saved->means, next->means);
    const char *note;
    json_t *is_routine;
    json_object_foreach(saved->notes, note, is_routine)
    {
        differs =
            differs || (json_is_true(is_routine) && !profile_is_routine(next, text_view(note)));
    }

    json_object_foreach(saved->wordings, note, is_routine)
    {
        differs |= json_is_true(is_routine) && !profile_confirms_wording(next, note);
    }

    for (size_t i = 0; i < saved->column_count; i++) {
        const struct profile_column *old = &saved->columns[i],
                                    *now = profile_column(next, text_view(old->heading));
        const bool was_read = old->field != FIELD_OPEN || old->usual != NULL ||
                              (old->doubt != DOUBT_NONE && !profile_doubt_blocks(saved, old));
        differs = differs || (was_read && now != NULL && now->field != old->field);
    }

    for (size_t field = 0; field < FIELD_TEST; field++) {
        const char *one = saved->constants[field], *other = next->constants[field];
        differs =
            differs || (one == NULL || other == NULL ? one != other : strcmp(one, other) != 0);
    }
    return differs;
}

bool
repair_remember(struct importer *im, const struct profile *saved, struct profile *next,
                int64_t now_s)
{
    if (saved == NULL || saved->kind != next->kind || !reads_otherwise(saved, next)) {
        return true;
    }
    if (!succeeded(im, call(im, NULL, 0))) {
        return false;
    }

    const json_int_t size = json_number(json_array_get(im->answers, 0), "size");
    if (size == json_number(json_array_get(next->earlier, 0), "until")) {
        return true; /* Nothing was published under `saved`. */
    }

    json_t *stored = profile_encode(saved);
    (void)json_object_del(stored, "settings");
    (void)json_object_del(stored, "earlier");
    (void)json_array_remove(next->earlier, EARLIER_MAX - 1);
    json_t *earlier =
        json_pack("{s:o,s:I,s:I}", "profile", stored, "until", size, "at", (json_int_t)now_s);
    json_array_insert_new(next->earlier, 0, earlier);
    return true;
}

/* ---- comparing two readings ---- */

#define HASH_TEXTS(hash, ...) hash_texts(hash, (const char *const[]){__VA_ARGS__, NULL})
static void
hash_texts(struct hash *hash, const char *const *texts)
{
    for (; *texts != NULL; texts++) {
        sha256_2((struct view){hash->bytes, sizeof hash->bytes}, text_view(*texts), hash);
    }
}

static bool
is_publishable(const struct imported *imported)
{
    return imported->action == IMPORT_PUBLISH || (imported->unnamed && !imported->unsays);
}

/* Fill *out with hashes of the report for comparison.  `meaning` covers only what a physician
 * acts on, so a changed department, for example, causes no repair. */
static enum status
describe(struct report_arena *arena, const struct imported *imported, struct reading *out)
{
    static const uint8_t any_key[KEY_BYTES];
    const Hr__Report *report = imported->report;
    uint8_t *shape = report_alloc(arena, SIGHTING_RESULT_BYTES * (report->n_items + 1));
    if (shape == NULL) {
        return STATUS_NO_MEMORY;
    }

    *out = (struct reading){.sighting = sighting_of(imported),
                            .sensitive = report->held,
                            .is_remarked = imported->is_remarked,
                            .verdict = VERDICT_KEEP};
    out->sighting.shape = (struct view){shape, sighting_shape(report, shape)};
    identity_content(any_key, report, out->content);
    HASH_TEXTS(&out->patient, out->sighting.id);
    HASH_TEXTS(&out->order, out->sighting.id, report->institution, report->sending_application,
               report->report_id, report->examined_at);
    out->meaning = out->order;
    out->routine_notes = report->routine_remarks;
    HASH_TEXTS(&out->meaning, report->patient->name, report->patient->sex, report->findings,
               report->impression, report->side, report->body_site);
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        out->routine_notes += item->routine_remarks;
        out->routine_wordings += item->routine_wording;
        const char *specimen = identity_specimen(&(struct result){report, item});
        const char *note = report_text(arena, rereading_senders_note(item->note));
        HASH_TEXTS(&out->meaning, item->code, item->local_code, item->name, item->value,
                   item->unit, item->reference, item->status, note, item->specimen_state,
                   item->n_flags > 0 ? item->flags[0] : "", item->critical ? "critical" : "",
                   specimen_of_text(text_view(specimen)) == SPECIMEN_BLOOD ? "" : specimen);
    }
    return STATUS_OK;
}

static enum status
collect(void *user, const struct imported *imported)
{
    struct repair *repair = user;
    if (!is_publishable(imported)) {
        return STATUS_OK;
    }

    uint8_t *bytes = report_alloc(
        repair->arena, imported->raw.count + hr__report__get_packed_size(imported->report));
    if (bytes == NULL) {
        return STATUS_NO_MEMORY;
    }

    list_grow(&repair->at, &repair->room, repair->count + 1, sizeof *repair->at);
    struct reading *old = &repair->at[repair->count++];
    TRY(describe(repair->arena, imported, old));
    old->file = report_text(repair->arena, text_view(imported->file));
    old->raw = (struct view){memcpy(bytes, imported->raw.bytes, imported->raw.count),
                             imported->raw.count};
    old->packed =
        (struct view){bytes + imported->raw.count,
                      hr__report__pack(imported->report, bytes + imported->raw.count)};
    old->is_kept = repair->reads_kept;
    old->since = repair->since;
    old->until = repair->until;
    return STATUS_OK;
}

/* Is `now` another order of the same message than the one being repaired?  A message may hold
 * several orders, and no profile changes their identity. */
static bool
is_other_order(const struct repair *repair, const struct reading *now)
{
    return repair->profile.at[0]->kind == PROFILE_MESSAGES &&
           memcmp(&now->order, &repair->current->order, sizeof now->order) != 0;
}

static enum status
compare(void *user, const struct imported *imported)
{
    struct repair *repair = user;
    struct reading now, *old = repair->current;
    TRY(describe(repair->arena, imported, &now));
    if (is_other_order(repair, &now)) {
        return STATUS_OK;
    }

    const bool fits = !sighting_drops_results(&old->sighting, &now.sighting) &&
                      memcmp(&now.order, &old->order, sizeof now.order) == 0;
    const bool is_same = fits && now.routine_notes >= old->routine_notes &&
                         now.routine_wordings >= old->routine_wordings &&
                         memcmp(&now.meaning, &old->meaning, sizeof now.meaning) == 0;
    const bool is_repaired =
        old->is_foreign && memcmp(now.content, old->content, sizeof now.content) == 0;
    const bool lost_patient =
        imported->unnamed && memcmp(&now.patient, &old->patient, sizeof now.patient) != 0;
    enum verdict verdict = fits ? VERDICT_CORRECT : VERDICT_REPLACE;
    const bool has_news =
        (now.sensitive && old->is_open) || now.is_remarked != old->is_remarked;
    if (is_same && is_publishable(imported) && has_news) {
        verdict = VERDICT_RENEW;
    } else if (imported->waits || is_repaired || (is_same && is_publishable(imported))) {
        verdict = VERDICT_KEEP;
    } else if (!is_publishable(imported) || lost_patient) {
        verdict = VERDICT_WITHDRAW;
    }

    old->verdict = verdict > old->verdict ? verdict : old->verdict;
    return STATUS_OK;
}

/* Note rounded numbers, and keep a report published if its rows merely wait for the operator's
 * answer. */
static enum status
note_problem(void *user, const struct problem *problem)
{
    struct repair *repair = user;
    repair->has_rounded = repair->has_rounded || problem->cause == PROBLEM_ROUNDED;
    if (repair->current != NULL && problem->kind == PROBLEM_REFUSED &&
        problem->waits_for == IMPORT_WAIT_ROW) {
        repair->current->verdict = VERDICT_KEEP;
    }
    return STATUS_OK;
}

static enum status
read_rows(struct repair *repair, const char *file, struct view rows,
          enum status (*each)(void *user, const struct imported *imported))
{
    struct import_counts counts;
    return import_bytes(&repair->options, file, rows,
                        &(struct import_handler){repair, each, note_problem, NULL}, &counts);
}

static enum status
skip(void *user, const struct imported *imported)
{
    (void)user;
    (void)imported;
    return STATUS_OK;
}

/* Give a verdict to each old reading that is published.  Two earlier profiles may lead to the
 * same log entry, which is changed only once. */
static enum status
judge(struct repair *repair, struct repair_counts *counts)
{
    json_auto_t *leaves = json_object();
    for (size_t from = 0; from < repair->count; from += CALL_REPORTS) {
        struct view reports[CALL_REPORTS];
        size_t count = 0;
        for (; count < CALL_REPORTS && from + count < repair->count; count++) {
            reports[count] = repair->at[from + count].packed;
        }
        TRY(call(repair->importer, reports, count));
        const json_t *answer = json_array_get(repair->importer->answers, 0);
        json_object_update(repair->sizes, json_object_get(answer, "sizes"));
        JSON_EACH (found, json_object_get(answer, "found")) {
            char leaf[24 + NETWORK_CHARS_MAX];
            snprintf(leaf, sizeof leaf, "%s/%lld", json_text(found, "network"),
                     json_number(found, "leaf"));
            if (json_object_get(found, "leaf") == NULL || json_flag(leaves, leaf) ||
                (repair->at[from + found_at].is_kept && !json_flag(found, "exact"))) {
                continue;
            }
            struct reading *old = repair->current = &repair->at[from + found_at];
            old->is_open = !json_flag(found, "held");
            old->held = !old->is_open && !old->sensitive;
            const int64_t at = json_number(found, "leaf");
            old->is_foreign =
                !json_has_text(found, "network") && (at < old->since || at >= old->until);
            old->verdict = VERDICT_WITHDRAW;
            TRY(read_rows(repair, old->file, old->raw, compare));
            (void)json_set_flag(leaves, leaf, old->verdict != VERDICT_KEEP);
            counts->withdraws += old->verdict == VERDICT_WITHDRAW;
            counts->corrects +=
                old->verdict == VERDICT_REPLACE || old->verdict == VERDICT_CORRECT;
        }
    }

    counts->published = json_object_size(leaves);
    counts->are_many = sighting_are_many(counts->withdraws, counts->published);
    return STATUS_OK;
}

/* ---- applying the repair ---- */

static enum status
publish(void *user, const struct imported *imported)
{
    struct repair *repair = user;
    struct reading now;
    TRY(describe(repair->arena, imported, &now));
    /* A report that is withdrawn and published again must not lose its restriction. */
    imported->report->held |=
        repair->current->held && repair->current->verdict != VERDICT_RENEW;
    return is_publishable(imported) && !is_other_order(repair, &now)
               ? importer_report(repair->importer, imported)
               : STATUS_OK;
}

static enum status
publish_from(struct repair *repair, struct reading *readings, size_t count, enum verdict first)
{
    for (repair->current = readings; repair->current < readings + count; repair->current++) {
        if (repair->current->verdict >= first && repair->current->verdict != VERDICT_KEEP) {
            TRY(read_rows(repair, repair->current->file, repair->current->raw, publish));
        }
    }
    return STATUS_OK;
}

/* Try a correction first, because it tells the users of a value what the value is now.  Then
 * withdraw whatever is still current of the old reading, and publish the new one. */
static enum status
replace(struct repair *repair, struct reading *readings, size_t count, enum verdict first)
{
    json_auto_t *meta = json_pack("{s:b,s:O}", "misread", true, "sizes", repair->sizes);
    TRY(publish_from(repair, readings, count, VERDICT_CORRECT));
    for (size_t i = 0; i < count; i++) {
        if (readings[i].verdict >= first && readings[i].verdict < VERDICT_RENEW) {
            TRY(importer_add_silent(repair->importer, readings[i].packed, meta));
        }
    }
    TRY(publish_from(repair, readings, count, first));
    return importer_flush(repair->importer) ? STATUS_OK : STATUS_UNAVAILABLE;
}

/* Apply the verdicts in batches.  The rows are marked as polled, because the right reading may
 * equal a version that was superseded before. */
static enum status
carry_out(struct repair *repair, const struct repair_counts *counts, bool withdraws)
{
    struct importer *im = repair->importer;
    const struct importer before = *im;
    enum status st = STATUS_OK;
    im->polled = im->repairs = true;
    im->told = outcome_ignore;
    for (size_t from = 0, end = 0; from < repair->count; from = end) {
        size_t changed = 0, bytes = 0;
        for (;
             end < repair->count && changed < TRANSACTION_REPORTS && bytes < TRANSACTION_BYTES;
             end++) {
            if (repair->at[end].verdict != VERDICT_KEEP) {
                changed++;
                bytes += repair->at[end].packed.count + repair->at[end].raw.count;
            }
        }
        THEN(st, replace(repair, repair->at + from, end - from,
                         withdraws ? VERDICT_WITHDRAW : VERDICT_REPLACE));
    }

    im->repairs = false;
    im->polled = before.polled;
    im->told = before.told;
    if (st == STATUS_OK) {
        im->counts = before.counts;
        im->counts.corrected += (uint32_t)counts->corrects;
        im->counts.withdrawn += withdraws ? (uint32_t)counts->withdraws : 0;
    }
    return st;
}

bool
repair_texts(struct importer *im, const struct import_options *options,
             const struct profile *profile, const struct repair_text *texts, size_t count,
             enum repair_mode mode, struct repair_counts *out)
{
    *out = (struct repair_counts){0};
    if (!is_recent(json_array_get(profile->earlier, 0), options->now_s)) {
        return true;
    }

    json_auto_t *sizes = json_object();
    struct repair repair = {.sizes = sizes,
                            .importer = im,
                            .options = *options,
                            .arena = report_arena_new(ARENA_BYTES)};
    repair.options.profiles = &repair.profile;
    repair.options.sender = profile->name;
    enum status st = importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE;
    JSON_EACH (earlier, profile->earlier) {
        repair.since = json_number(json_array_get(profile->earlier, earlier_at + 1), "until");
        repair.until = json_number(earlier, "until");
        THEN(st, profile_decode(json_object_get(earlier, "profile"), &repair.profile.at[0]));
        if (st == STATUS_OK) {
            repair.profile.count = 1;
            repair.profile.at[0]->own_numbers = profile->own_numbers;
        }
        for (size_t i = 0; i < count; i++) {
            repair.reads_kept = texts[i].is_kept;
            THEN(st, read_rows(&repair, texts[i].file, texts[i].text, collect));
        }
        profiles_free(&repair.profile);
    }

    repair.profile = (struct profiles){{profile_copy(profile)}, 1};
    THEN(st, repair.profile.at[0] == NULL ? STATUS_NO_MEMORY : STATUS_OK);
    if (st == STATUS_OK) {
        profile_close_columns(repair.profile.at[0]);
        /* Taken alone, an ID number that ends in 000 looks rounded by a spreadsheet.  So judge
         * rounding from the whole tables. */
        repair.has_rounded = false;
        for (size_t i = 0; profile->kind == PROFILE_TABLE && i < count; i++) {
            THEN(st, read_rows(&repair, texts[i].file, texts[i].text, skip));
        }
        repair.options.unrounded = !repair.has_rounded;
        THEN(st, judge(&repair, out));
    }
    if (mode != REPAIR_PREVIEW) {
        THEN(st, carry_out(&repair, out, mode == REPAIR_CONFIRMED || !out->are_many));
    }

    profiles_free(&repair.profile);
    report_arena_free(repair.arena);
    free(repair.at);
    return succeeded(im, st);
}
