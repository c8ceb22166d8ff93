#include "node/exchange/order/other_networks.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/order/other_reports.h"
#include "node/results/publish/fingerprint.h"
#include "proto/patient/name.h"

static bool
equals(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* Return whether both are the same row of one report, in any of its versions. */
static bool
is_same_row(const Hr__Answer__Result *a, const Hr__Answer__Result *b)
{
    if (a->row == NULL || b->row == NULL || a->paper || b->paper ||
        !equals(a->issuer, b->issuer)) {
        return false;
    }
    const Hr__Report *x = a->row->report, *y = b->row->report;
    return equals(x->report_id, y->report_id) && equals(a->item, b->item) &&
           equals(x->items[0]->name, y->items[0]->name);
}

/* Return whether `theirs` is the same as `ours`, or is the version that `ours` has corrected.
 */
static bool
is_same_or_corrects(const Hr__Answer__Result *ours, const Hr__Answer__Result *theirs)
{
    if (ours->row == NULL && theirs->row == NULL) {
        return equals(ours->issuer, theirs->issuer) && equals(ours->status, theirs->status) &&
               ours->examined == theirs->examined;
    }
    if (!is_same_row(ours, theirs)) {
        return false;
    }
    const Hr__Report *x = ours->row->report, *y = theirs->row->report;
    const struct fingerprint a = fingerprint_of(&(struct result){x, x->items[0]});
    const struct fingerprint b = fingerprint_of(&(struct result){y, y->items[0]});
    return fingerprint_equal(&a, &b) ||
           (ours->correction &&
            (!theirs->correction || strcmp(x->reported_at, y->reported_at) > 0));
}

static bool
has_result(const Hr__Answer__Lookup *a, const Hr__Answer__Result *r)
{
    for (size_t i = 0; i < a->n_results; i++) {
        if (is_same_or_corrects(a->results[i], r)) {
            return true;
        }
    }
    return false;
}

bool
other_networks_is_news(const Hr__Answer__Lookup *a, const Hr__Answer__Result *r)
{
    bool is_history = false;
    for (size_t i = 0; i < a->n_items; i++) {
        for (size_t k = 0; k < a->items[i]->n_skipped; k++) {
            is_history |= equals(a->items[i]->item, r->asked) &&
                          order_is_of_skipped(r, a->items[i]->skipped[k]);
        }
    }
    return !r->own && !is_history && !caveat_is_void(r) && !has_result(a, r);
}

/* Count the reports, among the first `count`, with the same issuer, day and kind as `r`. */
static size_t
count_alike(const Hr__Answer__Inventory *all, size_t count, const Hr__Answer__Listed *r)
{
    size_t alike = 0;
    for (size_t i = 0; all != NULL && i < count && i < all->n_recent; i++) {
        const Hr__Answer__Listed *o = all->recent[i];
        alike += equals(o->issuer, r->issuer) && o->examined == r->examined &&
                 o->examination == r->examination;
    }
    return alike;
}

static bool
has_critical(const Hr__Answer__Lookup *a, const Hr__Answer__Critical *c)
{
    bool has = false;
    for (size_t i = 0; i < a->n_critical_values; i++) {
        const Hr__Answer__Critical *o = a->critical_values[i];
        has |= equals(o->issuer, c->issuer) && equals(o->examined_at, c->examined_at) &&
               equals(o->name, c->name) && equals(o->value, c->value);
    }
    return has;
}

static bool
has_correction(const Hr__Answer__Lookup *a, const char *issuer, const char *item)
{
    bool has = false;
    for (size_t i = 0; i < a->n_corrections; i++) {
        has |=
            equals(a->corrections[i]->issuer, issuer) && equals(a->corrections[i]->item, item);
    }
    return has;
}

static uint64_t
count_unmapped(const Hr__Answer__Lookup *a, const char *issuer)
{
    uint64_t count = 0;
    for (size_t i = 0; i < a->n_unseen; i++) {
        count += equals(a->unseen[i]->institution, issuer) ? a->unseen[i]->reports : 0;
    }
    return count;
}

static struct network_news
find_news(const Hr__Answer__Lookup *ours, const Hr__Answer__Lookup *theirs)
{
    const Hr__Answer__Inventory *listed = theirs->inventory;
    struct network_news news = {0};
    for (size_t i = 0; i < theirs->n_results; i++) {
        const Hr__Answer__Result *r = theirs->results[i];
        if (other_networks_is_news(ours, r)) {
            news.any = true;
            news.alarms += r->row != NULL && r->row->alarm;
        }
    }
    for (size_t i = 0; i < theirs->n_critical_values; i++) {
        news.alarms += !has_critical(ours, theirs->critical_values[i]);
    }

    for (size_t i = 0; listed != NULL && i < listed->n_recent; i++) {
        news.reports += count_alike(listed, i + 1, listed->recent[i]) >
                        count_alike(ours->inventory, SIZE_MAX, listed->recent[i]);
    }

    for (size_t i = 0; i < theirs->n_corrections; i++) {
        news.any |=
            !has_correction(ours, theirs->corrections[i]->issuer, theirs->corrections[i]->item);
    }
    for (size_t i = 0; i < theirs->n_unseen; i++) {
        news.any |=
            theirs->unseen[i]->reports > count_unmapped(ours, theirs->unseen[i]->institution);
    }
    for (size_t i = 0; i < theirs->n_silent; i++) {
        news.any |= !caveat_is_silent(ours, theirs->silent[i]);
    }

    news.any |= news.alarms + news.reports > 0;
    return news;
}

/* ---- later reports ---- */

static enum sequel
sequel_between(const struct order_answer *a, const Hr__Answer__Result *later,
               const Hr__Answer__Result *r)
{
    if (later->row == NULL || r->row == NULL || r->paper || caveat_is_void(later)) {
        return SEQUEL_UNRELATED;
    }
    const Hr__Report *x = later->row->report, *y = r->row->report;
    return sequel_of(a->told.policy, (struct result){x, x->items[0]},
                     (struct result){y, y->items[0]});
}

/* A doubted report is not quoted, because it could wrongly reassure.  The other look-up has
 * already left out what is restricted or sensitive. */
static Hr__Answer__LaterReport
describe_later(const Hr__Answer__Result *later, const Hr__Answer__Result *r)
{
    const Hr__Report *report = later->row->report;
    const Hr__Item *item = report->items[0];
    Hr__Answer__LaterReport out = HR__ANSWER__LATER_REPORT__INIT;
    out.issuer_name = later->issuer_name;
    out.reported_at =
        report->reported_at[0] != '\0' ? report->reported_at : report->examined_at;
    out.status = later->status;

    const bool names_differ = later->reported_name[0] != '\0' && r->reported_name[0] != '\0' &&
                              !name_same(later->reported_name, r->reported_name);
    if (!names_differ && later->identity_in_doubt[0] == '\0' && later->doubted[0] == '\0' &&
        !later->disputed && !item->doubtful) {
        later_report_quote(report, item, &out);
    }
    return out;
}

/* Several parts of a report, or several networks, may bring the same words. */
static bool
is_listed(const struct later_elsewhere *list, const Hr__Answer__LaterReport *later)
{
    bool has = false;
    for (const Hr__Answer__LaterReport *o = list->reports; o < list->reports + list->count;
         o++) {
        has |= equals(o->issuer_name, later->issuer_name) &&
               equals(o->reported_at, later->reported_at) &&
               equals(o->impression, later->impression);
    }
    return has;
}

/* Unlike has_result, this ignores the date, because only the network that has the study gives
 * a reading the date of that study. */
static bool
has_same_row(const Hr__Answer__Lookup *a, const Hr__Answer__Result *r)
{
    bool has = false;
    for (size_t i = 0; i < a->n_results; i++) {
        has |= is_same_row(a->results[i], r);
    }
    return has;
}

struct later_elsewhere
other_networks_later_reports(const struct order_answer *a, const Hr__Answer__Result *r)
{
    struct later_elsewhere list = {0};
    for (const struct other_answer *other = a->others; other != NULL; other = other->next) {
        const Hr__Answer__Lookup *theirs = other->answer->found;
        for (size_t i = 0; i < theirs->n_results && list.count < LATER_REPORTS_MAX; i++) {
            const enum sequel relation = sequel_between(a, theirs->results[i], r);
            if (relation == SEQUEL_UNRELATED || has_same_row(a->found, theirs->results[i])) {
                continue;
            }

            Hr__Answer__LaterReport later = describe_later(theirs->results[i], r);
            later.relation = (Hr__Answer__LaterReport__Relation)relation;
            if (!is_listed(&list, &later)) {
                list.networks[list.count] = other->network;
                list.reports[list.count++] = later;
            }
        }
    }
    return list;
}

static void
add_later_readings(struct order_answer *a, size_t result)
{
    const struct later_elsewhere list =
        other_networks_later_reports(a, a->told.answer->results[result]);
    for (size_t i = 0; i < list.count; i++) {
        if (sequel_is_reading((enum sequel)list.reports[i].relation)) {
            char *text = caveat_later_report(&list.reports[i]);
            caveat_add(&a->told.results[result].caveats, CAVEAT_KIND_newer_value, "%s", text)
                ->network = list.networks[i];
            free(text);
        }
    }
}

/* ---- caveats ---- */

/* Return why another network's answer speaks against `r`, or NULL.  A correction may arrive
 * there first, for example if our network works by USB drive. */
static json_t *
objection_to(const struct order_answer *a, const struct other_answer *other,
             const Hr__Answer__Result *r)
{
    const Hr__Answer__Lookup *ours = a->found, *theirs = other->answer->found;
    const Hr__Answer__Result *newest = NULL;
    bool is_unsure = other->failed, is_recalled = false;
    for (size_t i = 0; i < theirs->n_results; i++) {
        const Hr__Answer__Result *o = theirs->results[i];
        is_recalled |= o->row == NULL && o->recalled != NULL &&
                       (o->examined == 0 ||
                        lookup_day(o->examined) == lookup_day(r->examined_ms / 1000)) &&
                       equals(o->issuer, r->issuer) && !has_result(ours, o);
        if ((!caveat_may_follow(o, r) && !is_same_row(o, r)) || has_result(ours, o)) {
            continue;
        }
        if (o->row == NULL || is_same_row(o, r)) {
            is_unsure = true;
        } else if (!sequel_is_reading(sequel_between(a, o, r)) &&
                   (newest == NULL || o->examined_ms > newest->examined_ms)) {
            newest = o;
        }
    }

    if (newest != NULL) {
        return json_sprintf(
            _("The network %s has a newer result of %s, examined %s%s."), other->network,
            newest->issuer_name,
            alerts_time(newest->row->report->examined_at, (char[ALERT_TIME_CHARS]){0}),
            newest->row->critical ? _(", treated as a CRITICAL VALUE") : "");
    }

    is_recalled |=
        has_correction(theirs, r->issuer, r->item) && !has_correction(ours, r->issuer, r->item);
    if (is_unsure || (is_recalled && !has_result(theirs, r))) {
        return json_sprintf(_("The network %s may have a newer result or a correction."),
                            other->network);
    }
    return NULL;
}

static void
add_banner(struct order_answer *a, const struct other_answer *other, bool is_critical)
{
    struct caveat_list *list = &a->told.caveats;
    struct caveat *c;
    if (is_critical) {
        c = caveat_add(list, CAVEAT_KIND_unordered_critical,
                       _("The network %s has a CRITICAL VALUE of this patient."),
                       other->network);
    } else {
        c = caveat_add(
            list, CAVEAT_KIND_unseen,
            other->failed
                ? _("The network %s has reports of this patient, but could not be searched.")
                : _("The network %s has further results of this patient."),
            other->network);
    }
    c->network = other->network;
}

/* Rewrite the item codes in `theirs` to those of `ours`.  A test that several networks added to
 * the catalog may have a different code in each. */
static void
adopt_codes(const Hr__Answer__Lookup *ours, const Hr__Answer__Lookup *theirs)
{
    for (size_t i = 0; i < ours->n_items && i < theirs->n_items; i++) {
        char *code = ours->items[i]->item;
        for (size_t k = 0; code[0] != '\0' && k < theirs->n_results; k++) {
            Hr__Answer__Result *r = theirs->results[k];
            if (r->row != NULL && r->item[0] != '\0' && !equals(r->item, code) &&
                equals(r->item, theirs->items[i]->item)) {
                r->asked = r->item = r->row->report->items[0]->code = code;
            }
        }
    }
}

void
other_networks_compare(struct order_answer *a)
{
    a->news = (struct network_news){0};
    for (const struct other_answer *other = a->others; other != NULL; other = other->next) {
        adopt_codes(a->found, other->answer->found);
        struct network_news news = find_news(a->found, other->answer->found);
        for (size_t i = 0; i < a->told.answer->n_results; i++) {
            const Hr__Answer__Result *r = a->told.answer->results[i];
            if (!a->told.results[i].caveats.against) {
                caveat_add_related(&a->told.results[i].caveats, other->answer->found, r);
            }
            if (!a->told.results[i].caveats.lasts) {
                caveat_add_other_group(&a->told.results[i].caveats, other->answer->found, r);
            }
            json_auto_t *why = r->row == NULL || r->older ? NULL : objection_to(a, other, r);
            if (why != NULL) {
                struct caveat *c =
                    caveat_add(&a->told.results[i].caveats, CAVEAT_KIND_newer_value, "%s",
                               json_string_value(why));
                c->network = other->network;
                c->only_earlier = false;
                news.any = true;
            }
        }
        if (news.any || other->failed) {
            add_banner(a, other, news.alarms > 0 || other->has_critical);
            a->news.any = true;
            a->news.interrupts |= other->interrupts;
            a->news.alarms += news.alarms;
            a->news.reports += news.reports;
        }
    }

    for (size_t i = 0; a->others != NULL && i < a->told.answer->n_results; i++) {
        add_later_readings(a, i);
    }
}

const char *
other_networks_decision(const struct order_answer *a, const char *network,
                        const Hr__Answer__Result *r)
{
    for (const struct other_answer *other = a->others; other != NULL; other = other->next) {
        const struct order_answer *theirs = other->answer;
        for (size_t i = 0; equals(other->network, network) && i < theirs->found->n_results;
             i++) {
            const Hr__Answer__Result *o = theirs->found->results[i];
            const struct lookup_again *verdicts = &theirs->told.results[i];
            const bool is_open = verdicts->count > 0 && verdicts->decisions->shown != HR_BARRED;
            if (is_open && equals(o->asked, r->asked) && is_same_or_corrects(o, r) &&
                is_same_or_corrects(r, o)) {
                return o->decisions[0]->entry;
            }
        }
    }
    return "";
}

json_t *
other_networks_open_text(const char *network)
{
    return json_sprintf(_("This is recorded. The network %s also has results that need an "
                          "answer; confirm again to see them."),
                        network);
}

const char *
other_networks_absence(const struct order_answer *a, const char *item, const char *absence)
{
    for (const struct other_answer *other = a->others; other != NULL; other = other->next) {
        for (size_t i = 0; i < other->answer->found->n_results; i++) {
            const Hr__Answer__Result *r = other->answer->found->results[i];
            if (equals(r->asked, item) && !result_is_other_assay(r) &&
                other_networks_is_news(a->found, r)) {
                return _("Another network has a result of this test.");
            }
        }
        if (absence[0] == '\0' && (other->failed || other->answer->found->n_silent > 0)) {
            absence = _("Another network may have a result of this test.");
        }
    }
    return absence;
}
