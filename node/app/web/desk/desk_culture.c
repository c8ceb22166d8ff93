/* web/desk/desk_culture.c: an organism with its antibiogram. */
#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/rules/facts.h"

/* The categories of an antibiogram, in display order.  Rows without an interpretation come
 * first, because ESBL and other resistance markers are among them. */
static const struct category {
    const char *code, *title, *class;
} categories[] = {{"", N_("other findings"), ""},
                  {"R", N_("resistant"), "ask"},
                  {"NS", N_("not susceptible"), "ask"},
                  {"I", N_("intermediate"), "open"},
                  {"SDD", N_("susceptible, dose-dependent"), "open"},
                  {"S", N_("susceptible"), ""}};
enum { CATEGORIES = sizeof categories / sizeof *categories };

/* Return the index of the category that `text` names, or 0.  The whole text must match, so that
 * 不敏感 (not susceptible) is never read as 敏感 (susceptible). */
static size_t
category_named(const char *text)
{
    for (size_t k = 1; text != NULL && k < CATEGORIES; k++) {
        if (text_is(reading_flag(text_view(text)), categories[k].code)) {
            return k;
        }
    }
    return 0;
}

/* Laboratories send the interpretation as the value, or as a flag (OBX-8) beside the MIC.  A
 * row whose statements disagree has no category, and is shown as it was sent. */
static size_t
category_of(const struct order_row *row)
{
    size_t found = category_named(row->value);
    for (size_t i = 0; i < row->measured->n_flags; i++) {
        size_t k = category_named(row->measured->flags[i]);
        if (k != 0 && found != 0 && k != found) {
            return 0;
        }
        found = k != 0 ? k : found;
    }
    return found;
}

static void
put_test(const struct desk *desk, const struct order_row *row, size_t category)
{
    page_html(desk->p, "<span>"); /* The span keeps an antibiotic and its MIC on one line. */
    page_html(desk->p, "%s", phrase_row(desk, row).text);
    if (category == 0) {
        page_html(desk->p, " ");
        desk_value(desk, row);
    } else if (category_named(row->value) == 0) {
        page_html(desk->p, " <small>%s%s%s</small>", row->value, unit_gap(row->unit),
                  unit_text(row->unit));
    }
    page_html(desk->p, "</span>");
}

/* The state of one organism's antibiogram while its table is being written. */
struct antibiogram {
    const struct desk *desk;
    const struct order_row *isolate;
    bool is_unassigned;      /* This table lists the drug tests that name no organism. */
    const char *shared_note; /* This note is written once, below the tests. */
    size_t category, in_category, in_table;
};

static bool
add_test(struct antibiogram *antibiogram, const struct order_row *test)
{
    const struct category *category = &categories[antibiogram->category];
    if (strcmp(test->value, antibiogram->isolate->germ) == 0 ||
        category_of(test) != antibiogram->category) {
        return false;
    }

    if (antibiogram->in_table++ == 0) {
        if (antibiogram->is_unassigned) {
            page_html(antibiogram->desk->p, "<p><span class=\"tag amber\">%s</span></p>",
                      _("The report does not say to which organism these tests belong"));
        }
        page_html(antibiogram->desk->p, "<table class=ast>");
    }
    if (antibiogram->in_category++ == 0) {
        page_html(antibiogram->desk->p, "<tr class=\"%s\"><th scope=row>%s</th> <td>",
                  category->class, _(category->title));
    } else {
        page_html(antibiogram->desk->p, "%s", _(", "));
    }

    put_test(antibiogram->desk, test, antibiogram->category);
    return true;
}

static bool
has_own_row(const struct antibiogram *antibiogram, const Hr__Item *test)
{
    ROWS_EACH (row, antibiogram->desk->a->results) {
        if (strcmp(row->item, test->code) == 0 && rows_same_germ(row, antibiogram->isolate)) {
            return true;
        }
    }
    return false;
}

/* Return the note that all tests of an organism have, or "".  A table repeats the colony count
 * in each drug's row, where it would read as the drug's MIC. */
static const char *
note_of_all_tests(const Hr__Report *report, const char *organism)
{
    const char *note = NULL;
    for (size_t i = 1; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        if (strcmp(item->organism, organism) != 0 || strcmp(item->value, organism) == 0) {
            continue;
        }
        if (note != NULL && strcmp(note, item->note) != 0) {
            return "";
        }
        note = item->note;
    }
    return note == NULL ? "" : note;
}

/* Add the susceptibility tests that were not ordered, which follow the organism in the report
 * of `carrier`.  They have no caveats, so any doubt or note is written beside the test. */
static void
add_unordered_tests(struct antibiogram *antibiogram, const struct order_row *carrier)
{
    for (size_t i = 1; i < carrier->report->n_items; i++) {
        const Hr__Item *item = carrier->report->items[i];
        const char *status = decision_status(carrier->report, item);
        if (status == NULL || strcmp(status, "cancelled") == 0 ||
            antibiogram->is_unassigned != (item->organism[0] == '\0') ||
            (!antibiogram->is_unassigned && has_own_row(antibiogram, item))) {
            continue;
        }
        struct order_row test = *carrier;
        test.measured = item;
        test.name = item->name[0] != '\0' ? item->name : item->local_code;
        test.value = item->value[0] != '\0' ? item->value : " ";
        test.unit = item->unit;
        test.abnormal = false;
        test.side = SIDE_UNKNOWN;
        test.specimen = item->specimen[0] != '\0' ? item->specimen : carrier->report->specimen;
        if (!rows_same_germ(&test, antibiogram->isolate) || !add_test(antibiogram, &test)) {
            continue;
        }
        if (item->doubtful || strcmp(status, "preliminary") == 0) {
            page_html(antibiogram->desk->p, " <span class=\"tag amber\">%s</span>",
                      _("unconfirmed"));
        }
        if (item->note[0] == '\0') {
            continue;
        }
        if (strcmp(item->note, note_of_all_tests(carrier->report, item->organism)) == 0) {
            antibiogram->shared_note = item->note;
        } else {
            page_html(antibiogram->desk->p, " <small>%s</small>", item->note);
        }
    }
}

static void
put_table(const struct desk *desk, const struct order_row *row, bool is_unassigned)
{
    struct antibiogram antibiogram = {
        .desk = desk, .isolate = row, .is_unassigned = is_unassigned};
    for (; antibiogram.category < CATEGORIES; antibiogram.category++) {
        const struct order_row *carrier = row;
        antibiogram.in_category = 0;
        ROWS_EACH (one, desk->a->results) {
            if (rows_same_germ(one, row)) {
                if (!is_unassigned) {
                    (void)add_test(&antibiogram, one);
                }
                carrier = carrier->report->n_items > 1 ? carrier : one;
            }
        }
        add_unordered_tests(&antibiogram, carrier);
        page_html(desk->p, antibiogram.in_category > 0 ? "</td></tr>" : " ");
    }

    if (antibiogram.shared_note != NULL) {
        page_html(desk->p, "<tr><th scope=row>%s</th> <td>%s</td></tr>", _("Remarks"),
                  antibiogram.shared_note);
    }
    page_html(desk->p, antibiogram.in_table > 0 ? "</table>" : " ");
}

void
desk_culture(const struct desk *desk, const struct order_row *row)
{
    const struct order_row *last = row;
    page_html(desk->p, "<b>%s</b> <small>%s</small>", row->germ, fit_specimen(row_result(row)));
    if (row->measured->doubtful && strcmp(row->value, row->germ) == 0) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>", _("unconfirmed"));
    }
    put_table(desk, row, false);
    ROWS_EACH (one, desk->a->results) {
        last = one->report->n_items > 1 && rows_same_report(one, row) ? one : last;
    }
    if (rows_same_germ(last, row)) {
        put_table(desk, row, true);
    }
}
