#include "node/exchange/lookup/answer/attachments.h"

#include "node/core/attachments/attachment.h"

void
answer_attachments(const struct lookup_leaf *leaf, struct pb_arena *memory,
                   Hr__Answer__Row *row)
{
    const Hr__Report *report = leaf->report;
    bool offered = report->n_attachments > 0 && report->n_attachments <= ATTACHMENTS_MAX &&
                   !leaf->withheld;
    for (size_t i = 0; offered && i < report->n_attachments; i++) {
        offered = attachment_is_valid(report->attachments[i]);
    }

    char *note = offered ? pb_take(memory, strlen(report->note) + 1) : NULL;
    if (note == NULL) {
        return;
    }

    row->attachments = report->attachments;
    row->n_attachments = report->n_attachments;
    if (attachment_notices(report) > report->n_attachments) {
        return; /* At least one file really is missing, so the notices stay. */
    }

    row->report_note = attachment_strip_notices(report->note, note);
    Hr__Item *item = row->report->items[0];
    if (attachment_is_notice(text_view(item->value))) {
        static char see_attachment[] = "见附件";
        item->value = see_attachment;
    }
}
