/* authority/cli/standing.c: suspends a member, orders its rectification, or readmits it.  Each
 * adds a period to its listings, of which the last one over a date holds. */
#include "proto/base.h"

#include "node/authority/cli/propose.h"

struct new_periods {
    const struct charter *charter;
    const char *member;
    Hr__Listing period, added[GOVERN_PACKS_MAX], **all;
    size_t count;
};

static void
add_periods(ProtobufCMessage *row, void *user)
{
    struct new_periods *p = user;
    Hr__MemberRow *m = (Hr__MemberRow *)row;
    if (strcmp(m->institution, p->member) != 0 ||
        (p->all = calloc(m->n_listings + GOVERN_PACKS_MAX, sizeof(Hr__Listing *))) == NULL) {
        return;
    }
    for (size_t i = 0; i < m->n_listings; i++) {
        p->all[i] = m->listings[i];
    }
    /* After a deadline, a member whose listings were unknown would be on no list for good. */
    const bool counts_as_listed = !m->listings_known && p->period.to[0] == '\0';
    for (size_t i = 0; i < charter_pack_count(p->charter) && p->count < GOVERN_PACKS_MAX; i++) {
        char *pack = charter_pack_at(p->charter, i)->pack;
        const Hr__Listing *now = govern_listing(m, pack, p->period.from);
        /* A readmission must not put the member on a list that it was not on. */
        const bool is_on_list =
            now != NULL ? strcmp(now->status, "exited") != 0 : counts_as_listed;
        const bool is_so = now != NULL && strcmp(now->status, p->period.status) == 0 &&
                           strcmp(now->to, p->period.to) == 0;
        if (is_on_list && !is_so) {
            p->added[p->count] = p->period;
            p->added[p->count].pack = pack;
            p->all[m->n_listings + p->count] = &p->added[p->count];
            p->count++;
        }
    }
    m->listings = p->all;
    m->n_listings += p->count;
    m->listings_known = true;
}

int
propose_standing(struct drafts *d, const char *member, struct govern_standing s)
{
    char today[CHARTER_DATE_CHARS];
    struct new_periods p = {
        .charter = d->charter, .member = member, .period = HR__LISTING__INIT};
    struct charter_next next = {0};
    uint8_t *file = NULL;
    size_t count = 0;
    int code = draft_begin(d, CHARTER_MEMBERS, &next);
    charter_date(next.header.issued_at_s, today);
    p.period.status = s.status;
    p.period.reason = s.reason;
    p.period.from = today;
    if (code == CLI_YES && strcmp(s.status, "rectifying") == 0) {
        p.period.to = s.deadline;
        if (strcmp(s.deadline, today) < 0) {
            code = cli_error(d->cli, CLI_NO,
                             "a rectification needs a deadline that has not passed");
        }
    }
    if (code == CLI_YES && !charter_next_copy(d->cli, &next, add_periods, &p, &file, &count)) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_YES) {
        code =
            p.count > 0
                ? draft_save(d, &next, (struct view){file, count})
                : cli_error(
                      d->cli, CLI_NO,
                      "%s is in this state already, or is on no list of recognized hospitals",
                      member);
    }
    free(file);
    free(p.all);
    charter_next_end(&next);
    return code;
}
