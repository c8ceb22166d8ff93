/* authority/member_exit_io.c: the listings of a member that leaves or returns.
 *
 * The rules read a member's listings, but not the day on which it left.  A removal therefore
 * appends the period "exited" under every pack.  A readmission deletes these periods, so that
 * the earlier ones, such as a suspension, hold again.  Decisions are replayed with the version
 * of their own time, so neither step changes an old one. */
#include "proto/base.h"

#include "node/core/charter/listing.h"
#include "node/oversight/authority/source_io.h"

/* The reason that marks an exit of a member whose listings were unknown.  Appending an exit
 * sets `listings_known`, so only this reason preserves the fact. */
static char unknown_before[] = LISTING_UNKNOWN_BEFORE;

static bool
is_exit_on(const Hr__Listing *listing, const char *day)
{
    return strcmp(listing->status, "exited") == 0 && strcmp(listing->from, day) == 0 &&
           listing->to[0] == '\0';
}

/* Delete the "exited" periods that were appended when the member left on `day`.  An exit for
 * which an official gave a reason is a separate sanction, and stays. */
static void
delete_exits(Hr__MemberRow *row, const char *day)
{
    size_t kept = 0;
    bool were_unknown = false;
    for (size_t i = 0; i < row->n_listings; i++) {
        Hr__Listing *listing = row->listings[i];
        const bool marks_unknown = strcmp(listing->reason, unknown_before) == 0;
        were_unknown |= marks_unknown;
        if (!is_exit_on(listing, day) || (listing->reason[0] != '\0' && !marks_unknown)) {
            row->listings[kept++] = listing;
        }
    }

    row->n_listings = kept;
    if (kept == 0 && were_unknown) {
        row->listings_known = false;
    }
}

static void
append_exit(struct charter_source *source, Hr__MemberRow *row, const char *pack)
{
    const Hr__Listing *last = NULL;
    for (size_t i = 0; i < row->n_listings; i++) {
        if (strcmp(row->listings[i]->pack, pack) == 0) {
            last = row->listings[i];
        }
    }
    if (pack[0] == '\0' || (last != NULL && is_exit_on(last, row->left))) {
        return;
    }

    Hr__Listing *period = source_alloc(source, sizeof *period);
    hr__listing__init(period);
    period->pack = source_text(source, pack);
    period->status = source_text(source, "exited");
    period->from = row->left;
    if (!row->listings_known) {
        period->reason = unknown_before;
    }

    Hr__Listing **all = source_alloc(source, (row->n_listings + 1) * sizeof(Hr__Listing *));
    memcpy(all, row->listings, row->n_listings * sizeof(Hr__Listing *));
    all[row->n_listings++] = period;
    row->listings = all;
    row->listings_known = true;
}

enum status
charter_source_exit(struct charter_source *source, const Hr__MemberRow *before,
                    Hr__MemberRow *row)
{
    if (before != NULL && before->left[0] != '\0' && strcmp(before->left, row->left) != 0) {
        delete_exits(row, before->left);
    }
    if (row->left[0] == '\0' || !listing_concerns(row)) {
        return STATUS_OK;
    }

    /* First exit from the packs that the listings name, because the policy in force may not
     * have them yet. */
    for (size_t i = 0, count = row->n_listings; i < count; i++) {
        append_exit(source, row, row->listings[i]->pack);
    }

    const struct charter_document *policy = source_in_force(source, CHARTER_POLICY);
    for (size_t i = 0; policy != NULL && i < policy->row_count; i++) {
        char reason[CHARTER_REASON_CHARS];
        struct pb_box box;
        const enum status st = charter_row_open(&policy->header, policy->rows[i], &box, reason);
        if (st == STATUS_OK) {
            append_exit(source, row, ((const Hr__PolicyRow *)box.message)->pack);
        }
        pb_close(&box);
        TRY(st);
    }
    return STATUS_OK;
}
