#include "node/results/worklist/cli/docket.h"

#include <time.h>

#include "node/results/import/cli/importer_state.h"
#include "node/results/publish/plan.h"
#include "node/results/worklist/review.h"
#include "proto/json/json_set.h"

enum { CALL_ENTRIES = 16 };

/* ---- loading and storing ---- */

static json_t *
list_for(const struct docket *d, const json_t *entry)
{
    if (!json_flag(entry, "published")) {
        return d->entries;
    }
    if (d->now_ms - worklist_changed_ms(entry) > WORKLIST_DAYS * INT64_C(86400000) &&
        !json_flag(entry, "resend")) {
        return d->changed;
    }
    const bool is_gone = json_flag(entry, "gone") && !json_flag(entry, "missing");
    return json_flag(entry, "withdrawn") || is_gone ? d->withdrawn : d->entries;
}

enum status
docket_open(struct docket *d, struct cli *cli, const char *network)
{
    struct timespec now;
    json_auto_t *args = json_pack("{s:s*}", "network", network);
    (void)clock_gettime(CLOCK_REALTIME, &now);
    *d = (struct docket){.cli = cli,
                         .network = network,
                         .now_ms = now.tv_sec * 1000 + now.tv_nsec / 1000000,
                         .entries = json_array(),
                         .withdrawn = json_array(),
                         .changed = json_array()};
    if (!ingest_begin(&d->in, cli, INGEST_REQUEST) ||
        importer_call(d->in.importer, "worklist", args, NULL, 0) != CLI_YES) {
        return STATUS_UNAVAILABLE;
    }
    size_t i;
    json_t *entry;
    json_array_foreach(d->in.importer->answers, i, entry)
    {
        json_t *list = list_for(d, entry);
        json_set_flag(entry, "deleted", list == d->changed);
        json_array_append(list, entry);
    }
    return STATUS_OK;
}

enum status
docket_flush(struct docket *d)
{
    return importer_flush(d->in.importer) ? STATUS_OK : STATUS_UNAVAILABLE;
}

int
docket_close(struct docket *d, enum status st)
{
    THEN(st, docket_flush(d));
    for (size_t at = 0; st == STATUS_OK && at < json_array_size(d->changed);) {
        json_auto_t *args = json_pack("{s:s*,s:[]}", "network", d->network, "entries");
        for (size_t n = 0; n < CALL_ENTRIES && at < json_array_size(d->changed); n++, at++) {
            json_array_append(json_object_get(args, "entries"), json_array_get(d->changed, at));
        }
        THEN(st, importer_call(d->in.importer, "worklist-put", args, NULL, 0) == CLI_YES
                     ? STATUS_OK
                     : STATUS_UNAVAILABLE);
    }
    json_decref(d->entries);
    json_decref(d->withdrawn);
    json_decref(d->changed);
    ingest_end(&d->in);
    if (st == STATUS_OK && d->erased > 0) {
        fputs(_("Reports of a patient whose data were erased have been left out. All other "
                "reports are saved."),
              d->cli->err);
        return CLI_NO;
    }
    if (st == STATUS_OK) {
        return CLI_YES;
    }
    return st == STATUS_REFUSED ? CLI_NO : CLI_TROUBLE;
}

/* ---- sending ---- */

static enum status
mark_published(void *user, const struct imported *n)
{
    const struct docket *d = user;
    struct imported draft = *n;
    /* Announce no stand-in for a draft that the clinic's doctor has not reviewed yet. */
    draft.may_stand_in = false;
    return importer_pending(d->in.importer, &draft, false);
}

enum status
docket_announce(struct docket *d, json_t *entry)
{
    return worklist_review(&d->in.options, entry, mark_published, d);
}

static void
note_outcome(void *user, const struct record_result *result)
{
    json_t *entry = user;
    const enum record_outcome o = result->outcome;
    const bool is_gone = o == RECORD_WITHDRAWN || o == RECORD_WAITS || o == RECORD_UNSAID;
    const bool is_taken = (is_gone || o == RECORD_PUBLISHED || o == RECORD_CORRECTED ||
                           o == RECORD_REPEAT || o == RECORD_QUEUED) &&
                          !json_flag(entry, "declined");
    (void)json_set_flag(entry, "published", is_taken);
    (void)json_set_flag(entry, "declined", !is_taken);
    (void)json_set_flag(entry, "issued", is_taken || json_flag(entry, "issued"));
    json_set_stated(entry, "said", result->reason);
    (void)json_set_text(entry, "outcome", record_outcome_name(o));
    if (is_taken) {
        (void)json_object_del(entry, "previous");
    }

    const bool is_logged = !json_has_text(entry, "rows");
    (void)json_set_flag(entry, "deleted", o == RECORD_ERASED || (is_logged && !is_taken));
    if (is_taken && json_flag(json_object_get(entry, "view"), "withdraws")) {
        (void)json_set_flag(entry, "withdrawn", true);
        /* An earlier release knows no withdrawn entries, and deletes this one as expired. */
        (void)json_set_number(entry, "changed", 0);
    }
}

/* Publish a report without its raw rows, so that nothing is quarantined: a failed entry stays
 * on the page.  The sending time puts corrections in order. */
static enum status
send_report(void *user, const struct imported *n)
{
    struct importer *importer = user;
    struct imported sent = *n;
    sent.raw = text_view("");
    sent.sent_s = json_number(importer->user, "sent");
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
docket_send(struct docket *d, json_t *entry, bool follows)
{
    (void)json_object_del(entry, "declined");
    TRY(set_mode(d->in.importer, follows));
    importer_tell(d->in.importer, note_outcome, entry);
    return worklist_review(&d->in.options, entry, send_report, d->in.importer);
}

enum status
docket_send_again(struct docket *d, json_t *version)
{
    const bool has_time = json_number(version, "sent") != 0;
    json_set_flag(version, "issued", has_time && !json_flag(version, "first"));
    if (!has_time) { /* An undated report would count as new, and end a later doubt. */
        json_set_number(version, "sent", json_number(version, "changed") / 1000);
    }

    /* Not even a report that followed a withdrawal may undo a later one. */
    TRY(docket_send(d, version, false));
    return docket_flush(d);
}

enum status
docket_refill(struct docket *d, json_t *entry)
{
    if (!json_flag(entry, "missing") || !json_flag(entry, "published") ||
        json_flag(entry, "withdrawn")) {
        return STATUS_OK;
    }
    json_auto_t *version = json_copy(entry);
    return docket_send_again(d, version);
}
