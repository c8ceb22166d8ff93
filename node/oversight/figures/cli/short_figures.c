#include "node/oversight/figures/cli/short_figures.h"

#include "node/oversight/figures/cli/lookup_rate.h"
#include "node/oversight/office/names_io.h"
#include "node/results/rules/cli/packs.h"

enum { COUNTS = 5, RECOGNIZED_COLUMN = 1, JUSTIFIED_COLUMN = 2 };

struct counts {
    struct {
        const char *heading;
        uint64_t count;
    } at[COUNTS];
};

static struct counts
counts_of(const struct figures_row *row)
{
    return (struct counts){{{_("ELIGIBLE"), row->prompts},
                            {_("RECOGNIZED"), row->count[FIGURES_RECOGNIZED]},
                            {_("JUSTIFIED"), row->count[FIGURES_JUSTIFIED]},
                            {_("IMPROPER"), row->count[FIGURES_VIOLATION]},
                            {_("NO OUTCOME"), row->count[FIGURES_UNRECORDED]}}};
}

static struct office_text
rate_among(const struct figures_row *row, uint64_t eligible)
{
    return office_percent(
        office_share((struct portion){row->count[FIGURES_RECOGNIZED], eligible}));
}

static struct office_text
adjusted_rate(const struct figures_row *row)
{
    return rate_among(row, row->adjusted_base);
}

static struct office_text
rate_of_lookups(const struct overview_lookups *lookups)
{
    return office_percent(office_share(
        (struct portion){lookups->looked_up, lookups->looked_up + lookups->not_looked_up}));
}

static void
put_row(struct page *page, const struct office_names *names, const struct figures_row *row,
        unsigned by, const struct counts *totals, bool has_adjusted)
{
    const char *gap = "";
    for (unsigned key = 0; key < FIGURES_KEYS; key++) {
        if ((by >> key & 1) != 0) {
            struct office_row named = {.key = ""};
            /* Fall back to the hash if the staff number is unknown, as at another hospital's
             * node. */
            const char *staff = row->person[0] != '\0' ? row->person : row->key[key];
            office_name(names, (enum office_key)key, row->key[key], staff, &named);
            page_put(page, "%s%s", gap, named.name);
            if (key == FIGURES_CITY && named.aside[0] != '\0') {
                page_put(page, " %s", named.aside);
            }
            gap = " / ";
        }
    }

    page_put(page, "\v%s", rate_among(row, row->prompts).text);
    if (has_adjusted) {
        page_put(page, "\v%s", adjusted_rate(row).text);
    }

    const struct counts counts = counts_of(row);
    for (size_t i = 0; i < COUNTS; i++) {
        if (totals->at[i].count > 0) {
            page_put(page, "\v%s",
                     counts.at[i].count == 0 ? "-" : office_number(counts.at[i].count).text);
        }
    }
}

/* A heading of two words takes two lines, which leaves more room for the names. */
static void
put_headings(struct page *page, const char *const *headings, size_t count)
{
    struct page upper = {0}, lower = {0};
    bool has_upper = false;
    for (size_t i = 0; i < count; i++) {
        const char *blank = strchr(headings[i], ' ');
        page_put(&upper, "\v%.*s", blank == NULL ? 0 : (int)(blank - headings[i]), headings[i]);
        page_put(&lower, "\v%s", blank == NULL ? headings[i] : blank + 1);
        has_upper |= blank != NULL;
    }

    if (has_upper) {
        page_put(page, "%s\n", upper.bytes);
    }

    page_put(page, "%s\n", lower.bytes);
    free(upper.bytes);
    free(lower.bytes);
}

static void
put_table(struct page *page, const struct office_names *names,
          const struct figures_query *query, const struct figures_table *table, unsigned by)
{
    const bool has_lookups =
        lookup_rate_applies(by) && lookup_rate_of(query, &table->total, 0).is_known;
    const bool has_adjusted = table->total.adjusted_base < table->total.prompts;

    /* A terminal has no room for all columns, so those go that the others imply. */
    struct counts totals = counts_of(&table->total);
    if (has_lookups || has_adjusted) {
        totals.at[RECOGNIZED_COLUMN].count = 0;
    }
    if (has_lookups && has_adjusted) {
        totals.at[JUSTIFIED_COLUMN].count = 0;
    }

    const char *headings[COUNTS + 3] = {_("RATE"), _("ADJUSTED")};
    size_t count = has_adjusted ? 2 : 1;
    for (size_t i = 0; i < COUNTS; i++) {
        if (totals.at[i].count > 0) {
            headings[count++] = totals.at[i].heading;
        }
    }

    if (has_lookups) {
        headings[count++] = _("LOOKED UP");
    }

    put_headings(page, headings, count);

    for (size_t i = 0; i < table->count; i++) {
        put_row(page, names, &table->rows[i], by, &totals, has_adjusted);
        if (has_lookups) {
            const struct overview_lookups lookups = lookup_rate_of(query, &table->rows[i], by);
            page_put(page, "\v%s",
                     lookups.is_known ? rate_of_lookups(&lookups).text : _("unknown"));
        }
        page_put(page, "\n");
    }
}

void
short_figures_print(struct cli *cli, const struct figures_query *query, unsigned by,
                    const struct figures_table *table, bool has_gaps)
{
    static const struct office_view no_uploads;
    const struct figures_row *total = &table->total;
    struct page page = {0};
    page_put(&page, "%s%s%s", office_month(query->month).text,
             has_gaps ? _(" (INCOMPLETE, see below)") : "", _(": "));
    if (total->prompts == 0) {
        page_put(&page, "%s\n",
                 _("no ordered test had a result to recognize. --month shows another month."));
    } else {
        page_put(&page,
                 _("physicians recognized %s of %s eligible results from other hospitals\n"),
                 rate_among(total, total->prompts).text, office_number(total->prompts).text);
        if (total->adjusted_base < total->prompts) {
            page_put(&page,
                     _("The adjusted rate, without advised repeats and old results, is %s.\n"),
                     adjusted_rate(total).text);
        }
        (void)packs_tables(cli);
        put_table(&page, &(struct office_names){&no_uploads, query->overview, packs_kept()},
                  query, table, by);
    }

    const struct overview_lookups lookups = lookup_rate_of(query, total, 0);
    const uint64_t patients = lookups.looked_up + lookups.not_looked_up;
    if (patients > 0) {
        page_put(
            &page,
            _("The look-up rate is %s of %s patients, as counted by each hospital's node.\n"),
            rate_of_lookups(&lookups).text, office_number(patients).text);
    }
    if (lookups.for_others > 0) {
        page_put(&page, _("Reports left out, because other members requested them: %s.\n"),
                 office_number(lookups.for_others).text);
    }

    if (total->reordered > 0) {
        page_put(&page, _("Items that were accepted, then done again within three days: %s.\n"),
                 office_number(total->reordered).text);
    }

    if (total->count[FIGURES_VIOLATION] > 0) {
        page_put(&page, "%s\n",
                 _("Improper repeats lack an accepted reason. To prove them: huren audit find "
                   "--evidence DIR"));
    }
    if (total->not_explained > 0) {
        page_put(&page,
                 _("Repeats not explained to the patient: %s. To list them, add --list "
                   "unexplained.\n"),
                 office_number(total->not_explained).text);
    }
    if (total->not_signed > 0) {
        page_put(&page, _("Repeats not yet signed: %s. To list them, add --list unsigned.\n"),
                 office_number(total->not_signed).text);
    }
    short_form_print(cli->out, &page);
}
