#include "node/app/web/desk/report_list.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/flow.h"
#include "node/app/web/desk/value_table.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/order/impressions.h"
#include "node/exchange/order/other_reports.h"
#include "node/exchange/order/unordered_count.h"
#include "proto/memory.h"
#include "proto/plural.h"

enum { ROWS_OPEN = 5, GROUP_NAMED_MAX = 4 };

void
report_list_put_withheld(const struct desk *desk)
{
    desk_button(desk, "/all", 0,
                _("Some names and conclusions are not shown: click to read them"));
}

/* ---- a card ---- */

/* Return the name of items[at], or of its group, such as "Blood count", if the report has many
 * tests of that group. */
static struct phrase
name_in_report(const struct desk *desk, char *const *items, size_t item_count, size_t at)
{
    const struct hr_item *item = policy_set_item(desk->policy, items[at]);
    struct phrase group = {""};
    size_t count = 0;
    for (size_t i = 0; item != NULL && item->kind == HR_LAB && i < item_count; i++) {
        count += flow_group(policy_set_item(desk->policy, items[i])) == flow_group(item);
    }
    if (count <= GROUP_NAMED_MAX || item_is_tumour_genetics(item)) {
        return phrase_item(desk, items[at]);
    }
    phrase_append(&group, "", flow_group_title(flow_group(item)));
    return group;
}

bool
desk_recent_day(const struct desk *desk, size_t *at, struct recent_day *out)
{
    const Hr__Answer__Lookup *answer = desk->a->lookup;
    if (*at == answer->n_recent_reports ||
        (*at > 0 && !order_is_within(desk->a, answer->recent_reports[*at]->examined * 1000,
                                     LOOKUP_LISTED_DAYS))) {
        return false;
    }

    const Hr__Answer__Recent *first = answer->recent_reports[*at];
    json_auto_t *seen = json_object();
    size_t unmapped = 0;
    bool more = false;
    *out = (struct recent_day){.hospital = first->issuer_name};
    charter_date(first->examined, out->day);
    for (; *at < answer->n_recent_reports; ++*at) {
        const Hr__Answer__Recent *recent = answer->recent_reports[*at];
        if (recent->examined != first->examined || strcmp(recent->issuer, first->issuer) != 0) {
            break;
        }
        for (size_t i = 0; i < recent->n_items; i++) {
            if (impression_name_is_withheld(desk->a, recent->items[i])) {
                more = true;
                continue;
            }
            const struct phrase name = name_in_report(desk, recent->items, recent->n_items, i);
            phrase_append(&out->tests, _(", "),
                          desk_first_time(seen, name.text) ? name.text : "");
        }
        more |= recent->more;
        unmapped += recent->unmapped != 0;
    }

    char counted[200];
    plural_snprintf(counted, sizeof counted, _("%zu reports with unmapped tests"), unmapped);
    phrase_append(&out->tests, "", more ? _(" and more") : "");
    phrase_append(&out->tests, _("; "), unmapped > 0 ? counted : "");
    return true;
}

/* ---- what the list says of a report ---- */

/* A row of the list: one report with named tests, or all other reports of one hospital and
 * day. */
struct listed_row {
    const Hr__Answer__Listed *first;
    const struct order_row *impression; /* the row whose words are printed, or NULL */
    json_t *names; /* Its keys are the names of tests, or of their groups. */
    size_t reports, waiting;
    bool alone;       /* It is one report, whose tests are named. */
    bool has_unnamed; /* It has tests that `names` lacks, and that the page does not show. */
    bool in_doubt, folded;
};

struct report_list {
    const struct desk *desk;
    struct order_values fetched;
    struct listed_row *rows; /* with room for one row per report */
    size_t count;
    bool withheld; /* A name or an impression is intimate. */
};

static bool
is_shown_in_full(const struct desk *desk, const Hr__Answer__Listed *listed)
{
    bool shown = listed->in_results;
    ROWS_EACH (row, desk->a->results) {
        if (shown && result_is_of_listed(row->result, listed)) {
            shown = lines_have(desk->lines, row, ROLE_BESIDE) ||
                    (row->succession != ROW_SUPERSEDED &&
                     lines_contradiction(desk->lines, row) != NULL);
        }
    }
    return shown;
}

static bool
has_result(const struct desk *desk, const Hr__Answer__Listed *listed)
{
    ROWS_EACH (row, desk->a->results) {
        if (row->opened && result_is_of_listed(row->result, listed)) {
            return true;
        }
    }
    return false;
}

/* The laboratory tests of one report, by the groups of the flowsheet. */
struct report_groups {
    size_t tests[FLOW_GROUPS], shown[FLOW_GROUPS];
};

/* Count the tests of a report, and those that a line or the table of blood counts shows. */
static struct report_groups
count_groups(const struct report_list *list, const Hr__Answer__Listed *listed)
{
    const struct desk *desk = list->desk;
    const bool is_in_line = has_result(desk, listed);
    const bool is_in_table = unordered_count_has(desk->a, &list->fetched, listed);
    struct report_groups groups = {0};
    for (size_t i = 0; i < listed->n_items; i++) {
        const struct hr_item *item = policy_set_item(desk->policy, listed->items[i]);
        const size_t group = flow_group(item);
        groups.tests[group]++;
        groups.shown[group] += (is_in_line && lines_order(desk->lines, listed->items[i])) ||
                               (is_in_table && item_is_of_count(item));
    }
    return groups;
}

/* Name the groups of a laboratory's report that the page does not show.  Panels differ between
 * hospitals, so a group counts as shown if more than half of its tests are. */
static void
name_groups(const struct report_list *list, const Hr__Answer__Listed *listed,
            struct listed_row *row)
{
    const struct desk *desk = list->desk;
    const struct report_groups groups = count_groups(list, listed);
    for (size_t i = 0; i < listed->n_items; i++) {
        const struct hr_item *item = policy_set_item(desk->policy, listed->items[i]);
        const size_t group = flow_group(item);
        if (2 * groups.shown[group] > groups.tests[group]) {
            continue;
        }

        if (item_is_diagnosis(item)) {
            if (desk->printed) { /* A screen has it under the patient's name. */
                json_set_flag(row->names, phrase_item(desk, listed->items[i]).text, true);
            }
        } else if (!flow_group_may_be_named(group)) {
            row->has_unnamed = true;
        } else if (item_is_of_count(item) && !listed_has_count(listed)) {
            /* A sedimentation rate alone is no blood count. */
            json_set_flag(row->names, phrase_item(desk, listed->items[i]).text, true);
        } else {
            json_set_flag(row->names, flow_group_title(group), true);
        }
    }
}

static void
name_tests(struct report_list *list, const Hr__Answer__Listed *listed, struct listed_row *row)
{
    const struct desk *desk = list->desk;
    for (size_t i = 0; i < listed->n_items; i++) {
        if (impression_name_is_withheld(desk->a, listed->items[i])) {
            list->withheld = true;
        } else {
            json_set_flag(row->names,
                          name_in_report(desk, listed->items, listed->n_items, i).text, true);
        }
    }
}

/* The name of a laboratory test can be sensitive, so the list has it only if the order has a
 * line that was not understood. */
static bool
names_each_test(const struct desk *desk, const Hr__Answer__Listed *listed)
{
    bool names = listed->examination;
    LINES_EACH (line, desk->lines) {
        names |= line_is_unknown(line);
    }
    return names && listed->n_items > 0;
}

/* Describe a report as a row of its own.  The tests of a report in doubt are never named. */
static struct listed_row
describe(struct report_list *list, const Hr__Answer__Listed *listed)
{
    const struct desk *desk = list->desk;
    struct listed_row row = {.first = listed,
                             .names = json_object(),
                             .reports = 1,
                             .waiting = listed->waits != 0,
                             .has_unnamed = listed->more || listed->tests > listed->n_items,
                             .in_doubt = listed->in_doubt};
    if (listed->in_doubt) {
        row.has_unnamed = true;
    } else if (names_each_test(desk, listed)) {
        name_tests(list, listed, &row);
        row.alone = json_object_size(row.names) > 0;
        row.has_unnamed &= row.alone;
    } else {
        name_groups(list, listed, &row);
    }

    if (row.alone && listed->examination && !desk->printed) {
        row.impression = impression_of(desk->a, &list->fetched, listed, NULL);
        list->withheld |= impression_is_withheld(desk->a, &list->fetched, listed);
    }
    return row;
}

static bool
share_row(const struct listed_row *one, const struct listed_row *other)
{
    return !one->alone && !other->alone && one->first->examined == other->first->examined &&
           strcmp(one->first->issuer, other->first->issuer) == 0;
}

/* Add a report to the list, unless nothing is left to say of it. */
static void
add_report(struct report_list *list, const Hr__Answer__Listed *listed)
{
    const struct listed_row own = describe(list, listed);
    if (json_object_size(own.names) == 0 && !own.has_unnamed) {
        json_decref(own.names);
        return;
    }

    for (struct listed_row *row = list->rows; row < list->rows + list->count; row++) {
        if (share_row(row, &own)) {
            json_object_update_new(row->names, own.names);
            row->reports++;
            row->waiting += own.waiting;
            row->has_unnamed |= own.has_unnamed;
            row->in_doubt |= own.in_doubt;
            return;
        }
    }
    list->rows[list->count++] = own;
}

/* ---- the list ---- */

static struct phrase
count_tests(const struct listed_row *row)
{
    const Hr__Answer__Listed *listed = row->first;
    struct phrase title = {""};
    if (row->reports > 1 && row->waiting > 0) {
        snprintf(title.text, sizeof title.text, _("%zu reports, %zu of them not published yet"),
                 row->reports, row->waiting);
    } else if (row->reports > 1) {
        snprintf(title.text, sizeof title.text, _("%zu reports"), row->reports);
    } else if (listed->tests == 0) {
        phrase_append(&title, "",
                      listed->waits ? _("A report that is not published yet")
                                    : _("A report with unmapped tests"));
    } else {
        plural_snprintf(title.text, sizeof title.text,
                        listed->more ? _("Report of more than %u tests")
                                     : _("Report of %u tests"),
                        listed->tests);
    }
    return title;
}

static struct phrase
title_of(const struct desk *desk, const struct listed_row *row)
{
    if (row->impression != NULL && row->first->n_items == 1) {
        return phrase_row(desk, row->impression); /* The report knows its side and specimen. */
    }
    if (json_object_size(row->names) == 0 || (row->waiting > 0 && row->reports > 1)) {
        return count_tests(row);
    }

    struct phrase title = {""};
    for (void *at = json_object_iter(row->names); at != NULL;
         at = json_object_iter_next(row->names, at)) {
        phrase_append(&title, _(", "), json_object_iter_key(at));
    }
    phrase_append(&title, "", row->has_unnamed ? _(" and more") : "");
    return title;
}

/* Fold all but the first rows, and those with an impression.  Return how many reports are
 * folded. */
static size_t
fold_rows(struct report_list *list)
{
    size_t folded = 0;
    for (size_t i = ROWS_OPEN; i < list->count; i++) {
        struct listed_row *row = &list->rows[i];
        row->folded = row->impression == NULL;
        folded += row->folded ? row->reports : 0;
    }
    return folded;
}

static void
put_impression(const struct desk *desk, const struct order_row *row)
{
    struct page words = {0};
    const bool is_whole = impression_write(desk->a, row, &words);
    page_html(desk->p, "<p class=impression><b class=text>%s</b>",
              words.size > 0 ? words.bytes : "");
    free(words.bytes);

    if (!is_whole) {
        page_html(desk->p, " <span class=ask>%s</span>",
                  _("INCOMPLETE: click the name for the whole impression."));
    }
    if (impression_may_be_outdated(desk->a, row)) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>",
                  _("A later report may differ: see All reports"));
    }
    if (strcmp(row->status, "preliminary") == 0) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>", _(row->status));
    }
    page_html(desk->p, "</p>");
}

static void
put_row(const struct desk *desk, const struct listed_row *row)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(row->first->examined, day);
    page_html(desk->p, "<p class=recent><span>");
    desk_age(desk, day);
    page_html(desk->p, "</span><span>%s</span>", row->first->issuer_name);
    desk_button(desk, "/all", 0, title_of(desk, row).text);
    if (row->in_doubt) {
        page_html(desk->p, "<b class=\"tag amber\">%s</b>", _("patient or value in doubt"));
    }
    page_html(desk->p, "</p>");

    if (row->impression != NULL) {
        put_impression(desk, row->impression);
    }
}

/* Write the rows that are `folded`, or else the others. */
static void
put_rows(const struct report_list *list, bool folded)
{
    for (const struct listed_row *row = list->rows; row < list->rows + list->count; row++) {
        if (row->folded == folded) {
            put_row(list->desk, row);
        }
    }
}

static void
put_list(struct report_list *list, uint32_t older)
{
    const struct desk *desk = list->desk;
    const size_t folded = desk->printed ? 0 : fold_rows(list);
    bool is_recent = list->count > 0;
    for (size_t i = 0; i < list->count; i++) {
        is_recent &=
            order_is_within(desk->a, list->rows[i].first->examined * 1000, LOOKUP_LISTED_DAYS);
    }

    page_html(desk->p, "<li><span class=name>%s</span><div class=what>",
              is_recent ? _("Elsewhere in the last 30 days") : _("Elsewhere"));
    put_rows(list, false);
    if (folded > 0) {
        page_html(desk->p, _("<details><summary><i>%zu more reports</i></summary>"), folded);
        put_rows(list, true);
        page_html(desk->p, "</details>");
    }

    if (list->withheld) {
        report_list_put_withheld(desk);
    }
    if (older > 0) {
        char words[100];
        plural_snprintf(words, sizeof words, _("%u reports older than 30 days"), older);
        desk_button(desk, "/all", 0, words);
    }
    page_html(desk->p, "</div>");
}

/* A laboratory may report other tests together with a tumour's genes. */
static bool
is_left_to_strip(const struct desk *desk, const Hr__Answer__Listed *listed)
{
    const bool may_list_more =
        !listed->examination && !listed->in_doubt &&
        order_is_within(desk->a, listed->examined * 1000, LOOKUP_LISTED_DAYS);
    return listed->diagnosis && !desk->printed && !may_list_more;
}

static void
put_blood_count(const struct report_list *list)
{
    const struct desk *desk = list->desk;
    const struct order_rows draws = unordered_count_rows(desk->a, &list->fetched);
    const struct order_row *newest = NULL;
    ROWS_EACH (row, draws) {
        newest = newest == NULL || row->at_ms > newest->at_ms ? row : newest;
    }

    if (newest != NULL) {
        page_html(desk->p,
                  "<li><span class=name>%s</span><div class=what><p class=recent><span>",
                  _("Blood count elsewhere"));
        desk_age(desk, newest->examined_at);
        page_html(desk->p, "</span><span>%s</span>", newest->issuer_name);
        desk_button(desk, "/all", 0, _("Read the report"));
        page_html(desk->p, "</p>");
        (void)value_table_put_unordered(desk, draws);
        page_html(desk->p, "</div>");
    }
    free(draws.at);
}

void
report_list_put(const struct desk *desk)
{
    const Hr__Answer__Inventory *all = desk->a->lookup->inventory;
    if (all == NULL) {
        return;
    }

    struct report_list list = {.desk = desk,
                               .rows = xcalloc(all->n_recent + 1, sizeof *list.rows)};
    if (!desk->printed) {
        list.fetched = impressions_read(desk->a);
    }
    for (size_t i = 0; i < all->n_recent; i++) {
        if (!is_left_to_strip(desk, all->recent[i]) &&
            !is_shown_in_full(desk, all->recent[i])) {
            add_report(&list, all->recent[i]);
        }
    }

    put_blood_count(&list);
    if (list.count + all->older > 0 || list.withheld) {
        put_list(&list, all->older);
    }

    for (size_t i = 0; i < list.count; i++) {
        json_decref(list.rows[i].names);
    }
    free(list.rows);
    order_values_free(&list.fetched);
}
