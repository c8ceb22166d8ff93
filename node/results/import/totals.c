#include "node/results/import/totals.h"

struct import_verdict
import_verdict_of(const struct import_totals *totals)
{
    const bool has_changed =
        totals->published + totals->corrected + totals->withdrawn + totals->mended > 0;
    const bool is_whole =
        !totals->has_faults &&
        totals->left_out + totals->postponed + totals->quarantined + totals->unmapped == 0;
    if (!is_whole) {
        return (struct import_verdict){IMPORT_ALARMING,
                                       has_changed || totals->patients > 0
                                           ? _("imported, but with EXCEPTIONS; see below")
                                           : _("NOTHING was published; see below")};
    }

    if (has_changed && totals->has_notes) {
        return (struct import_verdict){IMPORT_DONE, _("imported; please read the notes below")};
    }
    if (has_changed) {
        return (struct import_verdict){IMPORT_DONE, _("the import is complete")};
    }
    if (totals->patients > 0) {
        return (struct import_verdict){
            IMPORT_NEUTRAL, totals->has_notes
                                ? _("the patients are stored; please read the notes below")
                                : _("the patients are stored")};
    }
    return (struct import_verdict){
        IMPORT_NEUTRAL, totals->has_notes
                            ? _("there was nothing new to publish; please read the notes below")
                            : _("there was nothing new to publish")};
}

static void
put_count(struct page *page, unsigned count, const char *what)
{
    if (count > 0) {
        page_put(page, "%7u %s\n", count, what);
    }
}

void
import_totals_put(struct page *page, const struct import_totals *totals)
{
    put_count(page, totals->published, _("published"));
    put_count(page, totals->corrected, _("corrected"));
    put_count(page, totals->withdrawn, _("withdrawn"));
    put_count(page, totals->unchanged, _("unchanged, nothing to do"));
    put_count(page, totals->left_out, _("not published"));
    put_count(page, totals->quarantined, _("waiting in quarantine: huren quarantine list"));
}
