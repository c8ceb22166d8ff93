#include "node/results/worklist/cli/drafts.h"

#include "node/results/import/cli/importer_state.h"
#include "node/results/worklist/changes.h"
#include "node/results/worklist/conflicts.h"
#include "node/results/worklist/review.h"

void
drafts_reopen(json_t *entry, const json_t *before)
{
    if (json_flag(before, "published")) {
        json_t *previous = json_deep_copy(before);
        json_object_del(previous, "view");
        json_object_del(entry, "stood");
        json_object_del(entry, "uncorrected");
        worklist_note_stood(entry, before);
        json_object_set_new(entry, "stood_values", changes_values(before));
        json_object_set_new(entry, "previous", previous);
    }
    json_object_del(entry, "published");
    json_object_del(entry, "declined");
    json_object_del(entry, "said");
}

void
drafts_undelete(struct docket *docket, json_t *entry)
{
    JSON_EACH (old, docket->withdrawn) {
        if (json_says(entry, "deleted_as", json_text(old, "id"))) {
            docket_touch(docket, old, true);
        }
    }
    json_object_del(entry, "deleted_as");
}

void
drafts_delete(struct docket *docket, json_t *entry)
{
    static const char *const dropped[] = {"rows",  "later",    "slots",
                                          "edits", "returned", "upload"};
    drafts_undelete(docket, entry);
    for (size_t i = 0; i < sizeof dropped / sizeof *dropped; i++) {
        json_object_del(entry, dropped[i]);
    }
    json_object_del(json_object_get(entry, "view"), "cells");

    json_set_flag(entry, "discarded", true);
    json_set_flag(entry, "published", true);
    json_set_flag(entry, "withdrawn", true);
    json_set_number(entry, "sent", docket->now_ms / 1000);
    docket_touch(docket, entry, false);
}

/* Count the report if an erasure of its patient bars it.  An erasure bars only earlier
 * examinations, so a report without a time cannot be judged yet. */
static enum status
count_erased(void *user, const struct imported *imported)
{
    struct docket *docket = user;
    if (imported->report->examined_at[0] == '\0') {
        return STATUS_OK;
    }

    Hr__Report brief = HR__REPORT__INIT;
    brief.institution = imported->report->institution;
    brief.patient = imported->report->patient;
    brief.examined_at = imported->report->examined_at;
    uint8_t *bytes = xmalloc(hr__report__get_packed_size(&brief));
    json_auto_t *args = json_object();
    const struct view packed = {bytes, hr__report__pack(&brief, bytes)};
    const int code = importer_call(docket->in.importer, "source-misread", args, &packed, 1);
    free(bytes);
    JSON_EACH (found,
               json_object_get(json_array_get(docket->in.importer->answers, 0), "found")) {
        docket->erased += json_flag(found, "erased");
    }
    return code == CLI_YES ? STATUS_OK : STATUS_UNAVAILABLE;
}

enum status
drafts_mark(struct docket *docket, json_t *entry)
{
    json_auto_t *others = json_array(), *withdrawn = json_array();
    TRY(docket_neighbours(docket, entry, others, withdrawn));
    conflicts_mark(entry, others, withdrawn);
    return STATUS_OK;
}

enum status
drafts_keep(struct docket *docket, json_t *entry)
{
    const size_t erased = docket->erased;
    TRY(json_flag(entry, "issued")
            ? docket_announce(docket, entry)
            : worklist_review(&docket->in.options, entry, count_erased, docket));
    docket_touch(docket, entry, docket->erased > erased);
    json_set_flag(entry, "held", false);
    return drafts_mark(docket, entry);
}
