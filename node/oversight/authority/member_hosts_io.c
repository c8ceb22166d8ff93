/* authority/member_hosts_io.c: the hosts of a member.  A source names only the present host,
 * and the earlier periods come from the previous version, because old results depend on them.
 */
#include "proto/base.h"
#include <strings.h>

#include "node/core/charter/hosts.h"
#include "node/oversight/authority/source_io.h"
#include "proto/civil.h"
#include "proto/day.h"

static bool
is_given(const char *text)
{
    return text != NULL && text[0] != '\0';
}

/* Fail if the network's format is below 5, which hosted members need.  A network without a
 * policy is still being founded, and passes. */
static enum status
check_format(struct charter_source *source)
{
    char reason[CHARTER_REASON_CHARS];
    struct pb_box box;
    const struct charter_document *policy = source_in_force(source, CHARTER_POLICY);
    if (policy == NULL || policy->row_count == 0) {
        return STATUS_OK;
    }

    enum status st = charter_row_open(&policy->header, policy->rows[0], &box, reason);
    const Hr__PolicyRow *first = box.message;
    const bool permitted = st == STATUS_OK && first->settings != NULL &&
                           first->settings->format >= CHARTER_FORMAT_5;
    pb_close(&box);
    if (!permitted) {
        return source_fail(source, STATUS_REFUSED, NULL, NULL,
                           _("hosted members need format 5: first switch to it, under Access "
                             "rules (huren network format 5)"));
    }
    return STATUS_OK;
}

/* Return the only current hospital with keys whose code or name is `given`; NULL if there is
 * none or several. */
static const Hr__MemberRow *
find_host(const struct charter_source *source, Hr__MemberRow *const *rows, size_t count,
          const char *given)
{
    const Hr__MemberRow *found = NULL;
    size_t matches = 0;
    for (size_t i = 0; i < count; i++) {
        const Hr__MemberRow *member = rows[i];
        if (member->n_keys > 0 &&
            (strcasecmp(member->institution, given) == 0 || strcmp(member->name, given) == 0) &&
            charter_has_role(member, "hospital") &&
            charter_is_member(member, source->header.issued_at_s)) {
            found = member;
            matches++;
        }
    }
    return matches == 1 ? found : NULL;
}

/* End the member's hosting by the day before `from`, and drop the periods that would begin
 * later. */
static enum status
end_periods(struct charter_source *source, const char *from, Hr__MemberRow *row)
{
    char eve[CHARTER_DATE_CHARS];
    struct civil civil;
    if (civil_parse_rfc3339(text_view(from), &civil) != STATUS_OK ||
        civil.precision != CIVIL_DAY || civil.year < 2000) {
        return source_fail(source, STATUS_MALFORMED, row->institution, NULL,
                           _("'%s' is not a date like 2027-01-01"), from);
    }

    while (row->n_hosts > 0 && strcmp(row->hosts[row->n_hosts - 1]->from, from) >= 0) {
        row->n_hosts--;
    }

    Hr__Host *last = row->n_hosts == 0 ? NULL : row->hosts[row->n_hosts - 1];
    if (last == NULL || (is_given(last->to) && strcmp(last->to, from) < 0)) {
        return STATUS_OK;
    }

    charter_date(((int64_t)civil_days(civil.year, civil.month, civil.day) - 1) * DAY_S, eve);
    last->to = source_text(source, eve);
    return STATUS_OK;
}

static enum status
begin_period(struct charter_source *source, const Hr__MemberRow *host, const char *from,
             Hr__MemberRow *row)
{
    TRY(check_format(source));
    if (is_given(from)) {
        TRY(end_periods(source, from, row));
    }

    Hr__Host *period = source_alloc(source, sizeof *period);
    hr__host__init(period);
    period->institution = host->institution;
    period->from = source_text(source, from);
    row->hosts[row->n_hosts++] = period;

    /* A member that gives up its server can cosign nothing more.  It keeps its keys, because
     * they verify its earlier results. */
    size_t kept = 0;
    for (size_t i = 0; i < row->n_roles; i++) {
        if (strcmp(row->roles[i], "witness") != 0) {
            row->roles[kept++] = row->roles[i];
        }
    }

    row->n_roles = kept;
    return STATUS_OK;
}

enum status
charter_source_hosts(struct charter_source *source, Hr__MemberRow *const *rows, size_t count,
                     struct host_wish wish, const Hr__MemberRow *before, Hr__MemberRow *row)
{
    const size_t old = before == NULL ? 0 : before->n_hosts;
    row->hosts = source_alloc(source, (old + 1) * sizeof *row->hosts);
    for (size_t i = 0; i < old; i++) {
        row->hosts[row->n_hosts++] = before->hosts[i];
    }

    const bool has_host = old > 0 && !is_given(row->hosts[old - 1]->to);
    const char *present = has_host ? row->hosts[old - 1]->institution : "";
    const char *wanted = is_given(wish.host) ? wish.host : present;
    if (!is_given(wanted) || (old > 0 && !charter_is_member(row, source->header.issued_at_s))) {
        return STATUS_OK;
    }

    /* By default a move to another host begins tomorrow, so that today's results at the old
     * node stay valid. */
    char tomorrow[CHARTER_DATE_CHARS] = "";
    if (before != NULL) {
        charter_date(source->header.issued_at_s + DAY_S, tomorrow);
    }

    const char *from = is_given(wish.from) ? wish.from : tomorrow;
    const bool gets_node = has_host && before->n_keys == 0 && row->n_keys > 0;
    if (gets_node && !is_given(wish.host)) {
        return end_periods(source, from, row);
    }

    const Hr__MemberRow *host = find_host(source, rows, count, wanted);
    if (host == NULL || host == row) {
        return source_fail(source, STATUS_REFUSED, row->institution, NULL,
                           _("'%.150s' cannot host %.150s: name another hospital that has a "
                             "node and stays a member"),
                           wanted, row->name);
    }

    if (before == NULL && source->o->adds && !is_given(row->territory)) {
        row->territory = host->territory;
    }
    if (before == NULL && source->o->adds && !row->alliances_known) {
        row->alliances = host->alliances;
        row->n_alliances = host->n_alliances;
        row->alliances_known = host->alliances_known;
    }

    const bool stays =
        strcmp(host->institution, present) == 0 &&
        (!is_given(wish.from) || strcmp(wish.from, row->hosts[old - 1]->from) >= 0);
    return stays ? STATUS_OK : begin_period(source, host, from, row);
}
