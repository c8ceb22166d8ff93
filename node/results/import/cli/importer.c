#include "node/results/import/cli/importer.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "node/core/home/config.h"
#include "node/core/home/home_io.h"
#include "node/results/clinical/presence.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/meta.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/cli/tally.h"
#include "node/results/import/print.h"
#include "node/results/publish/obstacle.h"
#include "node/results/publish/pending.h"
#include "proto/civil.h"
#include "proto/limits.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    PART_REPORTS = 500,
    SLICE_REPORTS =
        50, /* Beside look-ups, a part ends here, since it takes one turn of the daemon. */
    ATOMIC_REPORTS = 4000, /* below the blobs that one call may have */
    PART_BYTES = 8 * 1024 * 1024,
    KEPT_BYTES = 4 * 1024 * 1024,
    RETRY_BYTES = 64 * 1024 * 1024,
    SENSITIVE_MAX = 8 * 2048 /* sensitive items of all networks */
};

struct waiting_report {
    uint8_t *bytes;
    size_t count;
    char *source; /* file:record */
    char *report_id;
    char *json;   /* with --json: the report as --dry-run prints it */
    bool pending; /* It only marks a published report, and has no outcome. */
    bool never;   /* true: not to be published; `why` has the reason */
    char *why;
    char *doubt; /* as in struct imported */
    /* of a merge of patients, or of a result of nobody known: the message, which is kept if a
     * person has to carry it out, or until it is known whose the result is */
    uint8_t *raw;
    size_t raw_count;
    char *file;
    uint32_t record;
    size_t tallied;
    char clinic[INSTITUTION_CHARS_MAX + 1];
    json_int_t obstacle; /* publish/obstacle.h */
    bool undecided, unnamed, restricted;
    bool lacks_results; /* It only lists tests that are awaited or were not done. */
    bool open_case;     /* it is a merge or has no patient, so only its outcome can settle it */
    bool kept;          /* its message waits in the quarantine */
    /* the source whose answer may repair it, or "" if it has no remark on an unread column */
    char remarked_by[PROFILE_NAME_BYTES_MAX + 1];
    outcome_told *told; /* NULL: the outcome is printed */
    void *user;
    char *kept_as; /* --retry: the hash by which the quarantine has the message */
};

const char *
importer_sender(const char *file)
{
    size_t n = sizeof IMPORTER_LIVE - 1;
    return strncmp(file, IMPORTER_LIVE, n) == 0 ? file + n : NULL;
}

int32_t
importer_zone(const char *home)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config;
    int32_t zone_min = CIVIL_CHINA_MIN;
    if (config_read(home, &config, error, sizeof error) == STATUS_OK) {
        zone_min = config->zone_min;
        config_free(config);
    }
    return zone_min;
}

struct importer *
importer_open(struct cli *cli, const char *network)
{
    struct importer *im = xcalloc(1, sizeof *im);
    im->cli = cli;
    im->member = cli->member;
    im->tally.home = cli->home;
    im->tally.member = cli->member;
    im->network = network;
    im->all_networks = network == NULL;
    im->waiting = xmalloc(ATOMIC_REPORTS * sizeof *im->waiting);
    im->caller = caller_open(cli);
    im->reports = json_array();
    im->settled = json_array();
    im->unsettled = json_array();
    im->obstacles = json_array();
    im->answers = json_array();
    return im;
}

static void
waiting_free(struct waiting_report *w)
{
    free(w->bytes);
    free(w->source);
    free(w->report_id);
    free(w->json);
    free(w->why);
    free(w->doubt);
    free(w->raw);
    free(w->file);
    free(w->kept_as);
}

static void
forget_part(struct importer *im)
{
    for (size_t i = 0; i < im->count; i++) {
        waiting_free(&im->waiting[i]);
    }
    im->count = 0;
    im->bytes = 0;
    json_array_clear(im->reports);
}

void
importer_close(struct importer *im)
{
    if (im == NULL) {
        return;
    }
    forget_part(im);
    for (size_t i = 0; i < im->kept_count; i++) {
        free((void *)(uintptr_t)im->kept[i].bytes);
    }
    tally_send(&im->tally, NULL, NULL);
    free(im->waiting);
    caller_close(im->caller);
    json_decref(im->reports);
    json_decref(im->settled);
    json_decref(im->unsettled);
    json_decref(im->obstacles);
    json_decref(im->returning);
    json_decref(im->answers);
    free(im);
}

void
importer_tell(struct importer *im, outcome_told *told, void *user)
{
    im->told = told;
    im->user = user;
}

/* Copy a text; NULL becomes the empty one. */
static char *
copy_text(const char *s)
{
    return xstrdup(s == NULL ? "" : s);
}

/* ---- receiving the answers of calls ---- */

static void
take_data(void *ctx, struct view json)
{
    struct importer *im = ctx;
    json_array_append_new(im->answers,
                          json_loadb((const char *)json.bytes, json.count, 0, NULL));
}

static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct importer *im = ctx;
    if (im->blobs == NULL || im->blob_count == RETRY_AT_ONCE ||
        (im->blob_count > 0 && bytes.count > RETRY_BYTES - im->blob_bytes)) {
        im->blobs_full = true;
    }
    if (im->blobs_full) {
        return;
    }
    im->blob_bytes =
        bytes.count < RETRY_BYTES - im->blob_bytes ? im->blob_bytes + bytes.count : RETRY_BYTES;
    im->names[im->blob_count] = xstrdup(name);
    im->blobs[im->blob_count++] = (struct view){xmemdup(bytes.bytes, bytes.count), bytes.count};
}

int
importer_call(struct importer *im, const char *command, json_t *args, const struct view *blobs,
              size_t count)
{
    struct call_sink sink = {.ctx = im, .data = take_data, .blob = take_blob};
    if (im->network != NULL) {
        json_object_set_new(args, "network", json_string(im->network));
    }
    struct call call = {.command = command, .args = args, .blobs = blobs, .blob_count = count};
    json_array_clear(im->answers);
    return caller_run(im->caller, &call, &sink);
}

bool
importer_update_sensitive(struct importer *im, struct codemap *m, json_t **known)
{
    json_t *args = json_pack("{s:b,s:b}", "clinical", true, "members", true);
    const char *codes[SENSITIVE_MAX], *clinical = "";
    size_t count = 0;
    bool ok = importer_call(im, "sensitive", args, NULL, 0) == CLI_YES;
    json_decref(args);
    if (ok && json_equal(im->answers, *known)) {
        return true;
    }
    for (size_t i = 0; ok && i < json_array_size(im->answers); i++) {
        json_t *members = json_object_get(json_array_get(im->answers, i), "members");
        if (members != NULL) {
            codemap_set_members(m, json_incref(members));
            continue;
        }
        const char *rows = json_text(json_array_get(im->answers, i), "clinical");
        if (rows[0] != '\0') {
            clinical = rows;
            continue;
        }
        ok = count < SENSITIVE_MAX;
        if (ok) {
            codes[count++] = json_text(json_array_get(im->answers, i), "item");
        }
    }
    if (ok) {
        codemap_add_sensitive(m, codes, count);
        codemap_set_clinical(m, clinical);
    } else if (!im->cli->said) {
        (void)cli_error(im->cli, CLI_TROUBLE,
                        "cannot read which items are sensitive from the data directory");
    }
    json_decref(*known);
    *known = ok ? json_copy(im->answers) : NULL;
    return ok;
}

/* ---- reports ---- */

/* What was erased, or is too old, comes again each night: nobody has to be called, unless it
 * was wrong, which `reason` says then. */
static bool
is_barred(enum record_outcome outcome, const char *reason)
{
    return reason[0] == '\0' && (outcome == RECORD_ERASED || outcome == RECORD_TOO_OLD);
}

static void
count_outcome(struct importer *im, enum record_outcome outcome, const char *reason)
{
    if (outcome == RECORD_PUBLISHED) {
        im->counts.published++;
    } else if (outcome == RECORD_CORRECTED) {
        im->counts.corrected++;
    } else if (outcome == RECORD_WITHDRAWN) {
        im->counts.withdrawn++;
    } else if (outcome == RECORD_REPEAT || outcome == RECORD_PAST) {
        im->counts.repeats++;
    } else if (is_barred(outcome, reason)) {
        im->counts.barred++;
    } else if (outcome == RECORD_MOVED) {
        im->counts.merged++;
    } else if (outcome == RECORD_NOTED) {
        im->counts.noted++;
    } else if (outcome == RECORD_QUEUED) {
        im->counts.queued++;
    } else if (outcome == RECORD_WAITS) {
        im->counts.waiting++;
    } else {
        im->counts.kept_out++;
    }
}

static void
print_outcome(struct importer *im, const struct waiting_report *w, enum record_outcome outcome,
              const char *reason, json_t *details)
{
    char source[400], id[200], why[600] = "";
    const bool quarantined = !im->atomic && (w->kept || w->undecided);
    if (w->told != NULL) {
        w->told(w->user, &(struct record_result){w->record, w->report_id, reason, outcome,
                                                 quarantined, w->restricted});
        return;
    }
    const bool is_routine =
        (outcome == RECORD_PUBLISHED || outcome == RECORD_REPEAT) && reason[0] == '\0';
    if ((outcome == RECORD_NOTED && !im->cli->json) || (is_routine && im->is_short)) {
        return; /* they are counted: a table has thousands */
    }
    text_show(text_view(w->source), source, sizeof source);
    text_show(text_view(w->report_id), id, sizeof id);
    if (im->cli->json) {
        json_t *o = w->json == NULL ? NULL : json_loadb(w->json, strlen(w->json), 0, NULL);
        o = o == NULL ? json_object() : o;
        json_object_set_new(o, "outcome", json_string(record_outcome_name(outcome)));
        json_object_set_new(o, "reason", json_string(reason));
        json_object_update(o, details);
        if (quarantined) {
            json_object_set_new(o, "quarantined", json_true());
        }
        cli_answer_new(im->cli, o);
        return;
    }
    text_show(text_view(reason), why, sizeof why);
    /* A page folds the report of an import away, but shows its warnings. */
    fprintf(im->cli->bare && why[0] != '\0' ? im->cli->err : im->cli->out,
            !w->open_case ? _("%s: report %s: %s%s%s\n") : "%s:%s %s%s%s\n", source, id,
            outcome_words(outcome), why[0] == '\0' ? "" : ": ", why);
}

/* Say what the outcome alone would misstate.  A row that only gains Huren's remark corrects
 * nothing, and a report that changes its patient also withdraws one. */
static void
explain_effects(struct importer *im, const struct waiting_report *report, const json_t *answer,
                enum record_outcome *outcome, const char **reason)
{
    const char *effect = "";
    if (json_flag(answer, "reassigns")) {
        im->counts.withdrawn++;
        effect = _("it was published for another patient before, and is now withdrawn there");
    } else if (json_flag(answer, "keeps_values") && report->remarked_by[0] != '\0') {
        *outcome = RECORD_PUBLISHED;
        effect = _("its values were published before, and now have a remark");
    } else if (*outcome == RECORD_PUBLISHED && report->lacks_results) {
        effect = _("none of its tests has a result, so other hospitals can use nothing of it");
    }

    /* A clinic's page or a sender would take the sentence for a warning. */
    if ((*reason)[0] == '\0' && report->told == NULL) {
        *reason = effect;
    }
}

/* Restricted results follow the rest of their report, and a page counts both as one. */
static bool
is_second_part(const struct waiting_report *report, const struct waiting_report *before)
{
    return before != NULL && report->restricted && !before->restricted &&
           report->record == before->record &&
           strcmp(report->report_id, before->report_id) == 0;
}

/* Read the answer, which has one object for each report that was sent.  Return the number of
 * waiting reports whose outcome is known. */
static size_t
read_answer(struct importer *im)
{
    size_t next = 0, sent = 0;
    const struct waiting_report *last = NULL;
    enum record_outcome last_outcome = RECORD_OUTCOMES;
    for (size_t i = 0; i < im->count; i++) {
        struct waiting_report *w = &im->waiting[i];
        sent += !w->never;
        if (w->pending) {
            continue;
        }
        if (w->never) {
            w->undecided = w->open_case;
            tally_outcome(&im->tally, w->tallied, FATE_FAULTY);
            im->counts.kept_out++;
            print_outcome(im, w, RECORD_NOT_PUBLISHED, w->why, NULL);
            continue;
        }
        const json_t *o = im->spoiled ? NULL : json_array_get(im->answers, next++);
        enum record_outcome outcome =
            im->spoiled ? RECORD_ROLLED_BACK : record_outcome_find(json_text(o, "outcome"));
        const char *reason = json_text(o, "reason");
        if (outcome == RECORD_OUTCOMES) {
            return i;
        }
        if (im->returning != NULL && json_flag(o, "returns")) {
            json_t *blob = json_stringn_nocheck((const char *)w->bytes, w->count);
            json_array_append_new(
                im->returning, json_pack("[O,o]", json_array_get(im->reports, sent - 1), blob));
        }
        tally_outcome(&im->tally, w->tallied, fate_of_outcome(outcome));
        bool is_unnamed = outcome == RECORD_NO_IDENTIFIER || outcome == RECORD_MERGED;
        if (w->why[0] != '\0' &&
            (outcome == RECORD_NO_IDENTIFIER || outcome == RECORD_UNSAID)) {
            outcome = RECORD_NOT_PUBLISHED; /* the import may know more of the reason */
            reason = json_number(o, "obstacle") != OBSTACLE_NONE ? reason : w->why;
        }
        if (w->doubt != NULL && outcome <= RECORD_REPEAT && reason[0] == '\0') {
            reason = w->doubt;
        }
        const bool is_rejected =
            outcome == RECORD_MERGED || outcome == RECORD_REFUSED || outcome == RECORD_NO_TIME;
        w->undecided = outcome == RECORD_UNDECIDED || (w->unnamed && is_unnamed) ||
                       (is_rejected && w->raw_count > 0);
        const json_int_t obstacle =
            outcome == RECORD_MERGED ? OBSTACLE_MERGED : json_number(o, "obstacle");
        if (w->kept_as != NULL && w->undecided && obstacle != w->obstacle) {
            json_array_append_new(
                im->obstacles, json_pack("{s:s,s:I}", "id", w->kept_as, "obstacle", obstacle));
        }
        w->obstacle = obstacle;
        if (outcome > RECORD_REPEAT && outcome != RECORD_QUEUED) {
            w->remarked_by[0] = '\0'; /* Nothing of it is published, so no answer repairs it. */
        }
        explain_effects(im, w, o, &outcome, &reason);
        if (!(im->cli->bare && outcome == last_outcome && is_second_part(w, last))) {
            count_outcome(im, outcome, reason);
            im->counts.without_results += outcome == RECORD_PUBLISHED && w->lacks_results;
        }
        last = w;
        last_outcome = outcome;
        im->counts.incomplete += json_flag(o, "loses_value");
        im->counts.refilled += json_flag(o, "refilled") && outcome != RECORD_ERASED;
        print_outcome(im, w, outcome, reason, json_object_get(o, "details"));
    }
    return im->count;
}

static struct kept
kept_for(const char *clinic, uint32_t record, enum import_wait wait)
{
    struct kept as = {.record = record, .wait = wait};
    snprintf(as.clinic, sizeof as.clinic, "%s", clinic == NULL ? "" : clinic);
    return as;
}

static bool send_kept(struct importer *im);
static enum status keep_record(struct importer *im, const char *file, const struct kept *as,
                               struct view raw);

/* Keep the merges that a person has to carry out, and results of nobody known.  With --retry
 * they are kept already, and the others need not be any longer. */
static bool
keep_undecided(struct importer *im)
{
    bool ok = true;
    for (size_t i = 0; i < im->count; i++) {
        struct waiting_report *w = &im->waiting[i];
        if (w->raw == NULL || !(w->open_case || w->undecided)) {
            continue;
        }
        struct kept as = kept_for(w->clinic, w->record,
                                  w->unnamed ? IMPORT_WAIT_PATIENT : IMPORT_WAIT_MENDING);
        as.obstacle = w->obstacle;
        if (w->kept_as != NULL) {
            json_array_append_new(w->undecided ? im->unsettled : im->settled,
                                  json_string(w->kept_as));
        } else if (w->undecided) {
            ok = keep_record(im, w->file, &as, (struct view){w->raw, w->raw_count}) ==
                     STATUS_OK &&
                 ok;
        }
    }
    return ok;
}

/* Keep the rows that were published with a remark (source/cli/kept_rows.h). */
static bool
keep_remarked(struct importer *im)
{
    bool ok = true;
    for (const struct waiting_report *w = im->waiting; ok && w < im->waiting + im->count; w++) {
        if (w->remarked_by[0] != '\0' && !w->never && w->raw_count <= HL7_MESSAGE_BYTES_MAX) {
            struct kept as = kept_for(w->clinic, w->record, IMPORT_WAIT_ANSWER);
            memcpy(as.remarked_by, w->remarked_by, sizeof as.remarked_by);
            ok =
                keep_record(im, w->file, &as, (struct view){w->raw, w->raw_count}) == STATUS_OK;
        }
    }
    return ok;
}

bool
importer_flush(struct importer *im)
{
    struct view blobs[ATOMIC_REPORTS];
    size_t sent = 0;
    bool ok = true;
    for (size_t i = 0; i < im->count; i++) {
        im->spoiled = im->spoiled || (im->atomic && im->waiting[i].never);
        if (!im->waiting[i].never) {
            blobs[sent++] = (struct view){im->waiting[i].bytes, im->waiting[i].count};
        }
    }
    if (im->count > 0) {
        json_t *args = json_object();
        json_object_set(args, "reports", im->reports);
        json_object_set_new(args, "atomic", json_boolean(im->atomic));
        json_set_flag(args, "polled", im->polled);
        char path[HOME_IO_PATH_CHARS];
        struct stat map;
        if (im->polled && home_io_path(im->cli->home, "codemap.csv", path) == STATUS_OK &&
            stat(path, &map) == 0) {
            json_set_number(args, "mapped", map.st_ctime);
        }
        if (im->alone && im->network != NULL) {
            json_set_flag(args, "alone", true);
        }
        json_set_flag(args, "patient_table", im->patients);
        if (im->returning != NULL) {
            json_set_number(args, "returning", RETURNING_EARLY);
        }
        ok = sent == 0 || im->spoiled ||
             importer_call(im, "publish", args, blobs, sent) == CLI_YES;
        json_decref(args);
        size_t known = ok ? read_answer(im) : 0;
        ok = known == im->count;
        for (size_t i = known; i < im->count; i++) {
            im->counts.failed += !im->waiting[i].pending;
        }
        ok = ok && (im->atomic || keep_undecided(im)) && keep_remarked(im);
        im->lost = im->lost || !ok;
        fflush(im->cli->out);
    }
    forget_part(im);
    tally_send(&im->tally, ok ? im->caller : NULL, im->network);
    return send_kept(im) && ok;
}

void
importer_begin_files(struct importer *importer)
{
    importer->returning = json_array();
}

bool
importer_end_files(struct importer *importer)
{
    bool ok = importer_flush(importer);
    json_auto_t *returning = importer->returning;
    importer->returning = NULL;

    JSON_EACH (report, returning) {
        const json_t *bytes = json_array_get(report, 1);
        const struct view blob = {(const uint8_t *)json_string_value(bytes),
                                  json_string_length(bytes)};
        json_auto_t *args = json_pack("{s:[O],s:i}", "reports", json_array_get(report, 0),
                                      "returning", RETURNING_LATE);
        ok = importer_call(importer, "publish", args, &blob, 1) == CLI_YES && ok;
    }
    return ok;
}

/* The contents of a report's attachments follow it in its blob.  Copy them to `out`, unless
 * that is NULL, and return their size. */
static size_t
pack_files(const struct imported *n, uint8_t *out)
{
    size_t bytes = 0;
    for (size_t i = 0; n->files != NULL && i < n->report->n_attachments; i++) {
        if (out != NULL) {
            memcpy(out + bytes, n->files[i].bytes, n->files[i].count);
        }
        bytes += n->files[i].count;
    }
    return bytes;
}

/* Keep a message until it is known what becomes of it. */
static void
copy_message(const struct importer *im, const struct imported *n, struct waiting_report *w)
{
    w->raw = xmemdup(n->raw.bytes, n->raw.count);
    w->file = copy_text(n->file);
    w->kept_as = im->retried == NULL ? NULL : copy_text(im->retried);
    w->obstacle = json_number(im->waited, "obstacle");
    w->raw_count = n->raw.count;
    snprintf(w->clinic, sizeof w->clinic, "%s", n->clinic == NULL ? "" : n->clinic);
}

/* Why a report is not published; NULL: it is. */
static const char *
why_never(const struct imported *n, size_t count)
{
    if ((n->action == IMPORT_HOLD && !n->unnamed && !n->unsays) || n->action == IMPORT_IGNORE) {
        return n->action_reason != NULL ? n->action_reason : import_action_text(n->action);
    }
    return n->action == IMPORT_MERGE && n->action_reason != NULL ? n->action_reason
           : count > REPORT_BYTES_MAX ? _("larger than a sealed report may be")
                                      : NULL;
}

static bool
lacks_results(const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (presence_has_result(report, report->items[i])) {
            return false;
        }
    }
    return report->n_items > 0;
}

/* Fill `w` from a report that has only usable identifiers. */
static void
fill_waiting(struct importer *im, const struct imported *n, const Hr__Report *report,
             struct waiting_report *w)
{
    char source[512];
    w->count = hr__report__get_packed_size(report);
    const char *why = why_never(n, w->count);
    snprintf(source, sizeof source, n->record == 0 ? "%s" : "%s:%u", n->file, n->record);
    w->never = why != NULL;
    w->record = n->record;
    w->told = im->told;
    w->user = im->user;
    w->unnamed = n->unnamed;
    w->restricted = report->held;
    w->lacks_results = lacks_results(report);
    w->open_case = n->action == IMPORT_MERGE || n->unnamed;
    w->kept = n->waits || n->lacking;
    w->why = copy_text(n->unnamed || n->unsays ? n->action_reason : why);
    w->doubt = n->doubt == NULL ? NULL : xstrdup(n->doubt);
    w->bytes = xmalloc(w->never ? 1 : w->count + pack_files(n, NULL) + 1);
    w->source = copy_text(source);
    w->report_id = copy_text(n->report->report_id);
    const bool prints_json = im->cli->json && im->told == NULL;
    w->json = prints_json ? imported_json(n) : NULL;
    if (w->open_case || n->raw.count > 0) {
        copy_message(im, n, w);
    }
    if (n->is_remarked && n->raw.count > 0 && im->sender != NULL && !im->polled) {
        snprintf(w->remarked_by, sizeof w->remarked_by, "%s", im->sender);
    }
    if (!w->never) {
        json_array_append_new(im->reports, meta_of_report(im, n, pack_files(n, NULL)));
    }
}

/* A report with only those identifiers that are valid in every hospital. */
struct public_report {
    Hr__Report report;
    Hr__Patient patient;
    Hr__Identifier *usable[REPORT_IDENTIFIERS_MAX];
};

static void
keep_usable(const struct imported *n, struct public_report *out)
{
    out->report = *n->report;
    out->report.patient = &out->patient;
    out->patient = *n->report->patient;
    out->patient.n_identifiers = 0;
    out->patient.identifiers = out->usable;
    for (size_t i = 0; i < n->report->patient->n_identifiers; i++) {
        if (n->usable[i]) {
            out->usable[out->patient.n_identifiers++] = n->report->patient->identifiers[i];
        }
    }
}

static void
take_pace(void *ctx, struct view json)
{
    json_auto_t *pace = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    *(bool *)ctx = json_flag(pace, "lookups");
}

static bool
has_lookups(const struct importer *im)
{
    bool has = false;
    json_auto_t *args = json_object();
    /* An earlier daemon answers with a note that it knows no such call. */
    struct call_sink sink = {.ctx = &has, .data = take_pace, .note = take_pace};
    (void)caller_run(im->caller, &(struct call){.command = "pace", .args = args}, &sink);
    return has;
}

static bool
is_full(const struct importer *im)
{
    if (!im->atomic && !im->repairs && im->count == SLICE_REPORTS && has_lookups(im)) {
        return true;
    }
    const size_t most = im->repairs ? ATOMIC_REPORTS - 1 : PART_REPORTS;
    return im->atomic ? im->count == ATOMIC_REPORTS
                      : im->count >= most || im->bytes > PART_BYTES;
}

enum status
importer_add_silent(struct importer *im, struct view packed, json_t *meta)
{
    TRY(!is_full(im) || importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE);
    json_array_append(im->reports, meta);
    im->bytes += packed.count;
    im->waiting[im->count++] = (struct waiting_report){
        .pending = true, .count = packed.count, .bytes = xmemdup(packed.bytes, packed.count)};
    return STATUS_OK;
}

void
importer_resend(struct importer *im, const char *file, struct view record)
{
    const size_t length = strnlen((const char *)record.bytes, record.count);
    json_auto_t *meta = json_loadb((const char *)record.bytes, length, 0, NULL);
    if (meta == NULL || length == record.count ||
        importer_add_silent(im, view_from(record, length + 1), meta) != STATUS_OK) {
        return;
    }
    struct waiting_report *w = &im->waiting[im->count - 1];
    *w = (struct waiting_report){w->bytes,
                                 w->count,
                                 .source = copy_text(file),
                                 .report_id = copy_text(""),
                                 .why = copy_text(""),
                                 .unnamed = true,
                                 .open_case = true,
                                 .told = im->told,
                                 .user = im->user};
    copy_message(im, &(struct imported){.file = file, .raw = record}, w);
}

struct view
importer_pack_waiting(const struct importer *im, const struct imported *n)
{
    struct public_report public;
    keep_usable(n, &public);
    public.report.held = public.report.held || im->hold;
    const Hr__Report report = pending_fitting(&public.report);
    uint8_t *bytes = xmalloc(hr__report__get_packed_size(&report) + 1);
    return (struct view){bytes, hr__report__pack(&report, bytes)};
}

enum status
importer_pending(struct importer *im, const struct imported *n, bool is_unclear)
{
    if (n == NULL || im->atomic || (n->report->report_id[0] == '\0' && !n->may_stand_in)) {
        return STATUS_OK;
    }

    json_auto_t *meta = meta_of_pending(im, n, is_unclear);
    const struct view packed = importer_pack_waiting(im, n);
    const enum status st = importer_add_silent(im, packed, meta);
    free((void *)(uintptr_t)packed.bytes);
    return st;
}

static json_t *
quarantine_arguments(const struct importer *im, const char *file, const struct kept *as,
                     size_t count)
{
    json_t *numbers = json_array(), *waits = json_array(), *until = json_array();
    json_t *obstacles = json_array(), *clinics = json_array(), *sources = json_array();
    for (size_t i = 0; i < count; i++) {
        (void)json_array_append_new(sources, json_string(as[i].remarked_by));
        (void)json_array_append_new(clinics, json_string(as[i].clinic));
        (void)json_array_append_new(numbers, json_integer(as[i].record));
        (void)json_array_append_new(waits, json_string(import_wait_word(as[i].wait)));
        (void)json_array_append_new(until, json_integer(as[i].until_s));
        (void)json_array_append_new(
            obstacles, as[i].obstacle == 0 ? json_null() : json_integer(as[i].obstacle));
    }
    json_t *args =
        json_pack("{s:s,s:s*,s:o,s:o,s:o,s:o,s:o,s:b}", "file", file, "sender", im->sender,
                  "records", numbers, "waits", waits, "until", until, "obstacles", obstacles,
                  "clinics", clinics, "live", importer_sender(file) != NULL);
    json_object_set_new(args, "remarked_by", sources);
    if (importer_sender(file) == NULL) {
        json_set_number(args, "after_good", im->counts.published + im->counts.corrected);
    }
    if (im->hold) {
        json_set_flag(args, "hold", true);
    }
    if (im->zone != NULL) {
        json_set_text(args, "zone", im->zone);
    }
    return args;
}

static void
count_networks(struct importer *im)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config;
    if (config_changed(im->cli->home, &im->config_seen) &&
        config_read(im->cli->home, &config, error, sizeof error) == STATUS_OK) {
        im->network_count = config->network_count;
        config_free(config);
    }
}

/* One of several networks may publish the report long after this process has ended, and must
 * then be able to quarantine its message (publish/daemon/outbox.h). */
static void
append_message(struct importer *im, struct waiting_report *w)
{
    const bool fits = im->count < PART_REPORTS && im->bytes <= PART_BYTES &&
                      w->raw_count <= HL7_MESSAGE_BYTES_MAX;
    if (im->network_count < 2 || im->alone || w->raw_count == 0 || !fits) {
        return;
    }
    char file[sizeof im->kept_file];
    text_show(text_view(w->file), file, sizeof file);
    const struct kept as = kept_for(w->clinic, w->record, IMPORT_WAIT_MENDING);
    json_t *meta = json_array_get(im->reports, json_array_size(im->reports) - 1);
    json_t *message = quarantine_arguments(im, file, &as, 1);
    json_set_number(message, "bytes", w->raw_count);
    json_object_set_new(meta, "message", message);
    json_set_number(meta, "attached", (size_t)json_number(meta, "attached") + w->raw_count);
    w->bytes = xrealloc(w->bytes, w->count + w->raw_count);
    memcpy(w->bytes + w->count, w->raw, w->raw_count);
    w->count += w->raw_count;
}

enum status
importer_report(struct importer *im, const struct imported *n)
{
    if (im->count == ATOMIC_REPORTS && !im->spoiled) {
        (void)cli_error(im->cli, CLI_NO,
                        "one transaction can store at most 4,000 reports, so nothing was "
                        "stored: split the file");
        im->spoiled = true;
    }
    if (is_full(im) && !importer_flush(im)) {
        return STATUS_UNAVAILABLE;
    }
    struct public_report public;
    keep_usable(n, &public);
    struct waiting_report w = {.count = 0};
    if (json_array_size(im->reports) == 0 || im->network_count == 0) {
        count_networks(im);
    }
    fill_waiting(im, n, &public.report, &w);
    if (!w.never) {
        hr__report__pack(&public.report, w.bytes);
        w.count += pack_files(n, w.bytes + w.count);
        append_message(im, &w);
        im->bytes += w.count;
    }
    im->bytes += (w.json == NULL ? 0 : strlen(w.json)) + w.raw_count;
    w.tallied = tally_report(&im->tally, im->sender, n);
    im->waiting[im->count++] = w;
    if (w.never && (n->waits || n->lacking)) {
        const bool is_unclear =
            n->withdraw_reason != 0 || strcmp(n->report->status, "unknown") == 0;
        return importer_pending(im, n, is_unclear);
    }
    if (w.never && n->action == IMPORT_HOLD && n->secrecy.is_labelled) {
        /* A label counts against the published report even if it comes without results. */
        struct imported label = *n;
        label.may_stand_in = false;
        return importer_pending(im, &label, false);
    }
    return STATUS_OK;
}

/* ---- quarantine ---- */

/* Put records of one file into the quarantine; `numbers` are their places in it. */
static bool
put_away(struct importer *im, const char *file, const struct kept *as,
         const struct view *records, size_t count)
{
    json_auto_t *args = quarantine_arguments(im, file, as, count);
    const bool ok =
        args != NULL && importer_call(im, "quarantine", args, records, count) == CLI_YES;
    for (size_t i = 0; ok && i < count; i++) {
        im->counts.quarantined += as[i].wait != IMPORT_WAIT_ANSWER;
    }
    return ok;
}

enum status
importer_problem(struct importer *im, const struct problem *p)
{
    TRY(importer_pending(im, p->legible, p->waits_for == IMPORT_WAIT_ROW));
    tally_problem(&im->tally, im->sender, p);
    im->spoiled = im->spoiled || (im->atomic && p->kind != PROBLEM_WARNING);
    if (im->atomic || p->kind != PROBLEM_REFUSED || p->raw.count == 0 ||
        p->raw.count > HL7_MESSAGE_BYTES_MAX) { /* its file has it, and its reason says so */
        return STATUS_OK;
    }
    const struct kept as = kept_for(p->clinic, p->record, p->waits_for);
    if (p->waits_for ==
        IMPORT_WAIT_ROW) { /* A whole export may wait, so these go in batches. */
        return keep_record(im, p->file, &as, p->raw);
    }
    char file[400]; /* a printable copy: the name may hold any bytes */
    text_show(text_view(p->file), file, sizeof file);
    return put_away(im, file, &as, &p->raw, 1) ? STATUS_OK : STATUS_UNAVAILABLE;
}

/* Send the records that were kept since. */
static bool
send_kept(struct importer *im)
{
    bool ok = true;
    if (im->kept_count > 0) {
        ok = put_away(im, im->kept_file, im->kept_as, im->kept, im->kept_count);
        im->lost = im->lost || !ok;
    }
    for (size_t i = 0; i < im->kept_count; i++) {
        free((void *)(uintptr_t)im->kept[i].bytes);
    }
    im->kept_count = im->kept_bytes = 0;
    return ok;
}

static enum status
keep_record(struct importer *im, const char *name, const struct kept *as, struct view raw)
{
    char file[sizeof im->kept_file];
    text_show(text_view(name), file, sizeof file);
    const struct view *last = im->kept_count == 0 ? NULL : &im->kept[im->kept_count - 1];
    if (last != NULL && view_equal(*last, raw) &&
        strcmp(im->kept_as[im->kept_count - 1].remarked_by, as->remarked_by) == 0 &&
        strcmp(im->kept_as[im->kept_count - 1].clinic, as->clinic) == 0) {
        return STATUS_OK; /* another report of the same message */
    }
    bool other = strcmp(file, im->kept_file) != 0;
    if ((other || im->kept_count == KEPT_AT_ONCE || im->kept_bytes > KEPT_BYTES) &&
        !send_kept(im)) {
        return STATUS_UNAVAILABLE;
    }
    if (im->kept_count == 0) {
        memcpy(im->kept_file, file, sizeof file);
    }
    im->kept_as[im->kept_count] = *as;
    im->kept[im->kept_count++] = (struct view){xmemdup(raw.bytes, raw.count), raw.count};
    im->kept_bytes += raw.count;
    return STATUS_OK;
}

enum status
importer_keep(struct importer *im, const struct imported *n)
{
    struct kept as =
        kept_for(n->clinic, n->record, n->waits ? IMPORT_WAIT_ROW : IMPORT_WAIT_MENDING);
    if (n->until_s > 0) {
        as.wait = IMPORT_WAIT_TIME;
        as.until_s = n->until_s;
    }
    if (im->atomic) {
        return STATUS_OK; /* the report is not published, which spoils the whole */
    }
    if (im->retried != NULL) { /* it is kept already, and has to be */
        json_array_append_new(im->unsettled, json_string(im->retried));
        return STATUS_OK;
    }
    return keep_record(im, n->file, &as, n->raw);
}
