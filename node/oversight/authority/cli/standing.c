/* authority/cli/standing.c: suspends a member, orders its rectification, or readmits it.  Each
 * action appends periods to the member's listings.  Where periods overlap, the last one
 * applies. */
#include "proto/base.h"
#include "proto/day.h"

#include "node/core/charter/listing.h"
#include "node/oversight/authority/cli/propose.h"
#include "policy/policy.h"

struct new_periods {
    const struct charter *charter;
    const char *member;
    Hr__Listing period, *added, **all;
    char exit_days[GOVERN_PACKS_MAX][CHARTER_DATE_CHARS];
    size_t count;
};

/* Add the periods that lift a member's sanction under one pack.  They restore the listing that
 * the sanction overrode, including its end date and any future periods.  Nothing is added if
 * that listing has ended or is an exit. */
static void
readmit(struct new_periods *periods, const Hr__MemberRow *member, Hr__Listing period,
        char *exit_day)
{
    static char exited_status[] = "exited";
    const Hr__Listing *plan = NULL;
    for (size_t i = 0; i < member->n_listings; i++) {
        const Hr__Listing *listing = member->listings[i];
        const bool begun =
            strcmp(listing->pack, period.pack) == 0 && strcmp(listing->from, period.from) <= 0;
        const bool ended = listing->to[0] != '\0' && strcmp(listing->to, period.from) < 0;

        /* Ignore a period that has ended if an earlier one was found already, or if no sanction
         * or other period overrode it on its last day. */
        const bool superseded = ended && (plan != NULL || listing_on(member, listing->pack,
                                                                     listing->to) == listing);
        if (begun && !superseded && text_is_any(text_view(listing->status), "listed|exited")) {
            plan = listing;
        }
    }

    period.to = plan != NULL ? plan->to : period.to;
    const bool ends = period.to[0] != '\0' && strcmp(period.to, "9999-12-31") < 0;
    const bool exited = plan != NULL && strcmp(plan->status, "exited") == 0;
    if (exited || (ends && strcmp(period.to, period.from) < 0)) {
        return;
    }

    periods->added[periods->count++] = period;
    if (ends && listing_on(member, period.pack, period.to) != plan) {
        /* Add an exit after the listing's last day, or the sanction would apply again from then
         * on. */
        const int64_t last = hr_date_parse((struct hr_text){period.to, strlen(period.to)}).day;
        charter_date((last + 1) * DAY_S, exit_day);
        Hr__Listing *gone = &periods->added[periods->count++];
        hr__listing__init(gone);
        gone->pack = period.pack;
        gone->status = exited_status;
        gone->from = exit_day;
    }

    for (size_t i = 0; i < member->n_listings; i++) {
        const Hr__Listing *listing = member->listings[i];
        if (strcmp(listing->pack, period.pack) == 0 && strcmp(listing->from, period.from) > 0) {
            periods->added[periods->count++] = *listing;
        }
    }
}

static void
add_periods(ProtobufCMessage *row, void *user)
{
    struct new_periods *periods = user;
    Hr__MemberRow *member = (Hr__MemberRow *)row;
    const size_t room = (member->n_listings + 2) * GOVERN_PACKS_MAX;
    if (strcmp(member->institution, periods->member) != 0) {
        return;
    }

    periods->added = xcalloc(room, sizeof *periods->added);
    periods->all = xcalloc(member->n_listings + room, sizeof(Hr__Listing *));
    const bool readmits = strcmp(periods->period.status, "listed") == 0;
    size_t changed = 0;

    /* A member with unknown listings counts as listed only if the new period has no end.  After
     * a deadline, such a member would be on no list for good. */
    const bool counts_as_listed = !member->listings_known && periods->period.to[0] == '\0';
    for (size_t i = 0; i < charter_pack_count(periods->charter) && changed < GOVERN_PACKS_MAX;
         i++) {
        periods->period.pack = charter_pack_at(periods->charter, i)->pack;
        const Hr__Listing *now = listing_on(member, periods->period.pack, periods->period.from);

        /* A readmission must not put the member on a list that it was not on. */
        const bool is_on_list =
            now != NULL ? strcmp(now->status, "exited") != 0 : counts_as_listed;
        const bool is_so = now != NULL && strcmp(now->status, periods->period.status) == 0 &&
                           (readmits || strcmp(now->to, periods->period.to) == 0);
        if (!is_on_list || is_so) {
            continue;
        }
        if (readmits) {
            readmit(periods, member, periods->period, periods->exit_days[changed]);
        } else {
            periods->added[periods->count++] = periods->period;
        }
        changed++;
    }

    for (size_t i = 0; i < member->n_listings + periods->count; i++) {
        periods->all[i] = i < member->n_listings ? member->listings[i]
                                                 : &periods->added[i - member->n_listings];
    }

    member->listings = periods->all;
    member->n_listings += periods->count;
    member->listings_known = true;
}

int
propose_listing(struct drafts *drafts, const char *member, struct govern_listing listing)
{
    char today[CHARTER_DATE_CHARS];
    struct new_periods periods = {
        .charter = drafts->charter, .member = member, .period = HR__LISTING__INIT};
    struct charter_next next = {0};
    int code = draft_begin(drafts, CHARTER_MEMBERS, &next);
    charter_date(next.header.issued_at_s, today);
    periods.period.status = listing.status;
    periods.period.reason = listing.reason;
    periods.period.from = today;
    if (code == CLI_YES && strcmp(listing.status, "rectifying") == 0) {
        periods.period.to = listing.deadline;
        if (strcmp(listing.deadline, today) < 0) {
            code = cli_error(drafts->cli, CLI_NO,
                             "a rectification needs a deadline that has not passed");
        }
    }
    const bool has_deadline = listing.deadline[0] != '\0';
    if (code == CLI_YES && strcmp(listing.status, "suspended") == 0 && has_deadline) {
        code = cli_error(drafts->cli, CLI_NO,
                         "a suspension lasts until readmission. Clear the deadline, or order "
                         "rectification");
    }
    if (code == CLI_YES && !charter_next_copy(drafts->cli, &next, add_periods, &periods)) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_YES) {
        code =
            periods.count > 0
                ? draft_save(drafts, &next)
                : cli_error(
                      drafts->cli, CLI_NO,
                      "%s is in this state already, or is on no list of recognized hospitals",
                      member);
    }

    free(periods.added);
    free(periods.all);
    charter_next_end(&next);
    return code;
}
