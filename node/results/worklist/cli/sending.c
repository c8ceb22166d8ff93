/* worklist/cli/sending.c: sends the reports of a docket's entries, and notes their outcomes. */
#include "node/results/import/cli/importer_state.h"
#include "node/results/publish/plan.h"
#include "node/results/worklist/cli/docket.h"
#include "node/results/worklist/review.h"
#include "proto/json/json_set.h"

static enum status
mark_published(void *user, const struct imported *imported)
{
    const struct docket *docket = user;
    struct imported draft = *imported;
    /* Announce no stand-in for a draft that the clinic's doctor has not reviewed yet. */
    draft.may_stand_in = false;
    draft.raw = text_view(""); /* It stays on the page, and is not quarantined. */
    return importer_pending(docket->in.importer, &draft, false);
}

enum status
docket_announce(struct docket *docket, json_t *entry)
{
    return worklist_review(&docket->in.options, entry, mark_published, docket);
}

static void
note_outcome(void *user, const struct record_result *result)
{
    json_t *entry = user;
    const enum record_outcome outcome = result->outcome;
    /* A withdrawal that has matched nothing has failed if the log still holds the report. */
    const bool still_stands = json_flag(entry, "issued") && !json_flag(entry, "gone") &&
                              !json_flag(entry, "missing") && !json_flag(entry, "withdrawn");
    const bool is_gone = outcome == RECORD_WITHDRAWN || outcome == RECORD_UNSAID ||
                         (outcome == RECORD_WAITS && !still_stands);
    const bool is_taken =
        (is_gone || outcome == RECORD_PUBLISHED || outcome == RECORD_CORRECTED ||
         outcome == RECORD_REPEAT || outcome == RECORD_QUEUED) &&
        !json_flag(entry, "declined");
    (void)json_set_flag(entry, "published", is_taken);
    (void)json_set_flag(entry, "declined", !is_taken);
    (void)json_set_flag(entry, "issued", is_taken || json_flag(entry, "issued"));
    json_set_stated(entry, "said", result->reason);
    (void)json_set_text(entry, "outcome", record_outcome_name(outcome));
    if (is_taken) {
        json_set_flag(entry, "unpooled", true);
        (void)json_object_del(entry, "previous");
    }

    const bool is_logged = !json_has_text(entry, "rows");
    (void)json_set_flag(entry, "deleted", outcome == RECORD_ERASED || (is_logged && !is_taken));
    if (is_taken && json_flag(json_object_get(entry, "view"), "withdraws")) {
        (void)json_set_flag(entry, "withdrawn", true);
        /* An earlier release knows no withdrawn entries, and deletes this one as expired. */
        (void)json_set_number(entry, "changed", 0);
    }
}

/* Publish a report without its raw rows, so that nothing is quarantined: a failed entry stays
 * on the page.  The sending time puts corrections in order. */
static enum status
send_report(void *user, const struct imported *imported)
{
    struct importer *importer = user;
    struct imported sent = *imported;
    sent.raw = text_view("");
    sent.sent_s = json_number(importer->user, "sent");
    /* The page's buttons withdraw the whole panel, and not only this version's tests. */
    sent.whole |= json_says(json_object_get(importer->user, "edits"), "status", "withdrawn") &&
                  strcmp(sent.report->kind, "laboratory") == 0;
    if (json_flag(importer->user, "misfiled")) {
        sent.withdraw_reason = REASON_WRONG_PATIENT;
    }
    if (sent.unnamed) {
        sent.unnamed = false;
        sent.action = IMPORT_PUBLISH;
    }
    return importer_report(importer, &sent);
}

/* The node takes a report that follows a withdrawal for an old message, unless it is sent as
 * what its source holds now.  That mode applies to a whole batch. */
static enum status
set_mode(struct importer *importer, bool follows)
{
    if (importer->polled != follows && !importer_flush(importer)) {
        return STATUS_UNAVAILABLE;
    }
    importer->polled = follows;
    return STATUS_OK;
}

enum status
docket_send(struct docket *docket, json_t *entry, bool follows)
{
    (void)json_object_del(entry, "declined");
    TRY(set_mode(docket->in.importer, follows));
    importer_tell(docket->in.importer, note_outcome, entry);
    return worklist_review(&docket->in.options, entry, send_report, docket->in.importer);
}

enum status
docket_send_again(struct docket *docket, json_t *version)
{
    const bool has_time = json_number(version, "sent") != 0;
    json_set_flag(version, "issued", has_time && !json_flag(version, "first"));
    if (!has_time) { /* An undated report would count as new, and end a later doubt. */
        json_set_number(version, "sent", json_number(version, "changed") / 1000);
    }

    /* Not even a report that followed a withdrawal may undo a later one. */
    TRY(docket_send(docket, version, false));
    return docket_flush(docket);
}

enum status
docket_refill(struct docket *docket, json_t *entry)
{
    if (!json_flag(entry, "missing") || !json_flag(entry, "published") ||
        json_flag(entry, "withdrawn")) {
        return STATUS_OK;
    }
    json_auto_t *version = json_copy(entry);
    return docket_send_again(docket, version);
}

enum status
docket_unpool(struct docket *docket, json_t *entry)
{
    const bool is_current = json_flag(entry, "published") && !json_flag(entry, "withdrawn") &&
                            !json_flag(entry, "gone");
    const bool has_several_rows = json_number(json_object_get(entry, "view"), "slot_count") > 1;
    if (json_flag(entry, "unpooled") || !is_current || !has_several_rows) {
        return STATUS_OK;
    }

    json_auto_t *version = json_copy(entry);
    TRY(docket_send_again(docket, version));
    json_set_flag(entry, "unpooled", true);
    json_array_append(docket->changed, entry);
    return STATUS_OK;
}
