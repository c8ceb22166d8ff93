/* charter/notice.c: new rules must be announced before they are in force.  See charter.h. */
#include <stdio.h>
#include <string.h>

#include "node/core/charter/impl.h"
#include "node/core/charter/pack_row.h"
#include "proto/pbcheck.h"
#include "proto/words.h"

enum { DAY_S = 86400 };

/* Whether people know the rules of `row` from a document that held until `until_s`: it
 * announced them for the same day or an earlier one, or they had begun; and they had not
 * ended before the last 30 days. */
static bool
is_known(const Hr__PolicyRow *row, const Hr__PolicyRow *then, int64_t until_s, int64_t now_s)
{
    char until[CHARTER_DATE_CHARS], recent[CHARTER_DATE_CHARS];
    charter_date(until_s, until);
    charter_date(now_s - CHARTER_RETURN_S, recent);
    return pack_is_same(row, then) &&
           (strcmp(then->in_force_from, row->in_force_from) <= 0 ||
            strcmp(then->in_force_from, until) <= 0) &&
           !pack_has_ended(then, recent);
}

static enum status
find_known(const Hr__PolicyRow *row, const struct charter_document *earlier, size_t count,
           int64_t now_s, bool *known, char *reason)
{
    enum status st = STATUS_OK;
    *known = false;
    for (size_t i = 0; i < count; i++) {
        const struct charter_document *d = &earlier[i];
        int64_t until_s = i == 0 ? now_s : earlier[i - 1].header.issued_at_s;
        for (size_t r = 0; st == STATUS_OK && !*known && r < d->row_count; r++) {
            struct pb_box box;
            st = charter_row_open(&d->header, d->rows[r], &box, reason);
            *known = st == STATUS_OK && is_known(row, box.message, until_s, now_s);
            pb_close(&box);
        }
    }
    return st;
}

static enum status
check_row(const struct charter_header *header, const Hr__PolicyRow *row,
          const struct charter_document *earlier, size_t count, int64_t now_s, char *reason)
{
    char recent[CHARTER_DATE_CHARS], last[CHARTER_DATE_CHARS], ready[CHARTER_DATE_CHARS];
    char what[CHARTER_WHAT_CHARS];
    bool known;
    /* in_force_from is a day that begins at midnight, UTC+8.  It must be later than the day
     * on which the 48 hours end.  A row that ended lately counts, too: rules of the last 30
     * days may return at once, so the next version could bring it into force unannounced. */
    charter_date(now_s - CHARTER_RETURN_S, recent);
    charter_date(now_s + CHARTER_NOTICE_S - 1, last);
    if (row->pack[0] == '\0' || strcmp(row->in_force_from, last) > 0 ||
        pack_has_ended(row, recent)) {
        return STATUS_OK;
    }
    enum status st = find_known(row, earlier, count, now_s, &known, reason);
    if (st != STATUS_OK || known) {
        return st;
    }
    charter_date(now_s + CHARTER_NOTICE_S - 1 + DAY_S, ready);
    charter_what(header, what);
    return charter_say(
        reason, STATUS_REFUSED,
        _("%s: the rules of %s are new or changed, and in force less than 48 hours from "
          "now; set valid_from (for an additional pack, in_force_from) to %s or later and "
          "have it signed again (or "
          "--announced, if other members have had this version in time)"),
        what, row->pack, ready);
}

enum status
charter_check_notice(const struct charter_document *next,
                     const struct charter_document *earlier, size_t count, int64_t now_s,
                     char reason[CHARTER_REASON_CHARS])
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < next->row_count; i++) {
        struct pb_box box;
        st = charter_row_open(&next->header, next->rows[i], &box, reason);
        st = st == STATUS_OK
                 ? check_row(&next->header, box.message, earlier, count, now_s, reason)
                 : st;
        pb_close(&box);
    }
    return st;
}
