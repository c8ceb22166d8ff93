#include "node/app/web/desk/paper_list.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/report_list.h"
#include "node/app/web/scan/scan.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/results/import/codes/intimate.h"
#include "proto/list.h"

/* A list names this many of a sheet's tests. */
enum { NAMED_TESTS_MAX = 6 };

/* ---- in a line ---- */

const Hr__Answer__Sheet *
paper_sheet_of(const Hr__Answer__Lookup *answer, const struct order_row *row)
{
    SHEETS_EACH (sheet, answer) {
        const bool is_its_report = strcmp((*sheet)->day, row->examined_at) == 0 &&
                                   strcmp((*sheet)->number, row->report_id) == 0;
        if (row->result->paper && is_its_report &&
            strcmp((*sheet)->printed, row->findings) == 0 &&
            list_has_text((*sheet)->items, (*sheet)->n_items, row->item)) {
            return *sheet;
        }
    }
    return NULL;
}

/* Return the name of a paper row's part, or else that of the line, or of its tests there. */
static struct phrase
paper_part_name(const struct desk *desk, const struct line *line, const struct order_row *row)
{
    struct phrase name = {""};
    const Hr__Answer__Sheet *sheet = paper_sheet_of(desk->a->lookup, row);
    if (sheet != NULL && sheet->name[0] != '\0') {
        phrase_append(&name, "", sheet->name);
        return name;
    }

    bool covers_line = true;
    LINE_PARTS (part, line) {
        bool is_covered = false;
        LINE_ENTRIES (entry, line) {
            if (entry->part == part && paper_is_same_sheet(entry->row, row)) {
                phrase_append(&name, _(", "), phrase_row(desk, entry->row).text);
                is_covered = true;
            }
        }
        covers_line &= is_covered || part->supplement;
    }
    return covers_line ? phrase_heading(desk, line) : name;
}

void
paper_put_result(const struct desk *desk, const struct line *line, const struct order_row *row)
{
    const struct phrase name = paper_part_name(desk, line, row);
    if (strcmp(name.text, phrase_heading(desk, line).text) != 0) {
        page_html(desk->p, "<span class=s>%s%s</span>", name.text, _(": "));
    }
    desk_value(desk, row);
}

/* ---- the list ---- */

struct phrase
paper_source(const Hr__Answer__Sheet *sheet)
{
    struct phrase source = {""};
    phrase_append(&source, " ", sheet->hospital);
    phrase_append(&source, " ", sheet->day);
    phrase_append(&source, " ", sheet->number);
    return source;
}

static bool
is_same_report(const Hr__Answer__Sheet *a, const Hr__Answer__Sheet *b)
{
    return strcmp(a->hospital, b->hospital) == 0 && strcmp(a->day, b->day) == 0 &&
           strcmp(a->number, b->number) == 0;
}

size_t
paper_list_count(const Hr__Answer__Lookup *answer)
{
    json_auto_t *reports = json_object();
    SHEETS_EACH (sheet, answer) {
        if ((*sheet)->removed_ms == 0) {
            json_set_flag(reports, paper_source(*sheet).text, true);
        }
    }
    return json_object_size(reports);
}

static struct phrase
name_part(const struct desk *desk, const Hr__Answer__Sheet *sheet)
{
    struct phrase names = {""};
    if (sheet->name[0] != '\0') {
        phrase_append(&names, "", sheet->name);
        return names;
    }

    for (size_t i = 0; i < sheet->n_items && i < NAMED_TESTS_MAX; i++) {
        phrase_append(&names, _(", "), phrase_item(desk, sheet->items[i]).text);
    }
    phrase_append(&names, "", sheet->n_items > NAMED_TESTS_MAX ? _(" and more") : "");
    return names;
}

/* Return whether a sheet's name, or that of one of its tests, is `intimate`. */
static bool
has_name(const struct desk *desk, const Hr__Answer__Sheet *sheet,
         bool (*intimate)(unsigned specialties, struct view text))
{
    const unsigned specialties = desk->a->lookup->specialties;
    bool has = intimate(specialties, text_view(sheet->name));
    for (size_t i = 0; i < sheet->n_items; i++) {
        const struct hr_item *item = policy_set_item(desk->policy, sheet->items[i]);
        has |= item != NULL && intimate(specialties, rule_view(item->name_zh));
    }
    return has;
}

static bool
is_intimate(const struct desk *desk, const Hr__Answer__Sheet *sheet)
{
    return sheet->printed[0] != '\0' && !sheet->critical &&
           (intimate_text(desk->a->lookup->specialties, text_view(sheet->printed)) ||
            has_name(desk, sheet, intimate_text));
}

/* An order's page leaves intimate text out, because not every browser can fold it. */
static void
put_sheet(const struct desk *desk, const Hr__Answer__Sheet *sheet)
{
    if (desk->deciding && !sheet->critical && has_name(desk, sheet, intimate_name)) {
        page_html(desk->p, "<div class=typed>");
        report_list_put_withheld(desk);
        page_html(desk->p, "</div>");
        return;
    }

    page_html(desk->p, "<div class=typed>%s%s", name_part(desk, sheet).text,
              sheet->printed[0] == '\0' ? "" : _(": "));
    if (desk->printed || !is_intimate(desk, sheet)) {
        page_html(desk->p, "<span class=text>%s</span>", sheet->printed);
    } else if (desk->deciding) {
        desk_button(desk, "/all", 0, _("All reports"));
    } else {
        page_html(desk->p, "<details><summary>%s</summary><p class=text>%s</p></details>",
                  _("Read the report"), sheet->printed);
    }

    if (sheet->critical) {
        page_html(desk->p, " <b class=bad>%s</b>", _("it has a critical value"));
    }
    page_html(desk->p, "</div>");
}

/* A button names a sheet by one of its tests, and by how many sheets before it have that test.
 * It has the test "" if it has none. */
static json_t *
key_of(const Hr__Answer__Lookup *answer, const Hr__Answer__Sheet *sheet, const char *item)
{
    size_t earlier = 0;
    for (Hr__Answer__Sheet **other = answer->folder->sheets; *other != sheet; other++) {
        earlier += item[0] == '\0' || list_has_text((*other)->items, (*other)->n_items, item);
    }
    return earlier == 0 && item[0] != '\0' ? json_string(item)
                                           : json_sprintf("%s/%zu", item, earlier);
}

const Hr__Answer__Sheet *
paper_sheet_named(const Hr__Answer__Lookup *answer, const char *key)
{
    json_auto_t *item = json_stringn(key, strcspn(key, "/"));
    const char *code = json_is_string(item) ? json_string_value(item) : "";
    SHEETS_EACH (sheet, answer) {
        json_auto_t *own = key_of(answer, *sheet, code);
        const bool has_test =
            code[0] == '\0' || list_has_text((*sheet)->items, (*sheet)->n_items, code);
        if (has_test && (*sheet)->removed_ms == 0 && strcmp(json_string_value(own), key) == 0) {
            return *sheet;
        }
    }
    return NULL;
}

static const char *
name_colleague(const char *staff_number)
{
    return staff_number[0] == '\0' ? _("a colleague") : staff_number;
}

static void
put_remove_button(const struct desk *desk, const Hr__Answer__Sheet *sheet, const char *words)
{
    json_auto_t *key =
        key_of(desk->a->lookup, sheet, sheet->n_items == 0 ? "" : sheet->items[0]);
    page_html(desk->p,
              " <button class=link formnovalidate formaction=\"%s/unpaper\" name=item "
              "value=\"%s\">%s</button>",
              desk->s->base, json_string_value(key), words);
}

static void
put_removal(const struct desk *desk, const Hr__Answer__Sheet *sheet)
{
    if (!sheet->accepted_by_other) {
        put_remove_button(desk, sheet, _("Remove this report"));
        return;
    }

    page_html(desk->p, " <details><summary>%s</summary>", _("Remove this report"));
    page_html(
        desk->p,
        _("<b class=ask>This report was accepted by %s. Remove it for all physicians?</b>"),
        name_colleague(sheet->accepted_by));
    put_remove_button(desk, sheet, _("Remove it anyway"));
    page_html(desk->p, "</details>");
}

static void
put_report(const struct desk *desk, const Hr__Answer__Sheet *first)
{
    char when[ALERT_TIME_CHARS];
    if (first->removed_ms != 0) {
        page_html(desk->p,
                  _("<p class=s>The paper report from %s of %s was removed by %s (%s).</p>"),
                  first->hospital, first->day, name_colleague(first->removed_by),
                  alerts_moment(first->removed_ms / 1000, when));
        return;
    }

    page_html(desk->p, "<div class=\"s brought\">%s%s", _("Report on paper: "),
              paper_source(first).text);
    if (desk->deciding) {
        put_removal(desk, first);
    }
    page_html(desk->p, "</div>");

    SHEETS_EACH (sheet, desk->a->lookup) {
        if (is_same_report(*sheet, first) && !(*sheet)->ordered) {
            put_sheet(desk, *sheet);
        }
    }
}

void
paper_list_put(const struct desk *desk)
{
    const Hr__Answer__Folder *folder = desk->a->lookup->folder;
    const bool is_card = desk->v->unordered && folder != NULL && folder->n_sheets > 0;
    if (folder != NULL && folder->unusable > 0) {
        page_html(desk->p, "<p class=\"tell warning\">%s</p>",
                  _("A report that the patient brought cannot be read or verified "
                    "now. Enter or scan it again."));
    }
    if (is_card) {
        page_html(desk->p,
                  "<section class=\"card papers\"><div class=hd><h2>%s</h2><span "
                  "class=s>%s</span></div>",
                  _("The patient's paper reports"), _("typed in here, and not verified"));
    }

    json_auto_t *seen = json_object();
    SHEETS_EACH (sheet, desk->a->lookup) {
        if (desk_first_time(seen, paper_source(*sheet).text)) {
            put_report(desk, *sheet);
        }
    }
    if (is_card) {
        page_html(desk->p, "</section>");
    }
}

/* ---- reports that leave ---- */

void
paper_list_tell_lost(const struct live_view *view, const Hr__Answer__Lookup *now)
{
    json_auto_t *known = json_object();
    struct phrase words = {""};
    SHEETS_EACH (sheet, now) {
        if ((*sheet)->removed_ms == 0) {
            json_set_flag(known, paper_source(*sheet).text, true);
        }
    }
    SHEETS_EACH (sheet, view->answer->told.answer) {
        if ((*sheet)->ordered && desk_first_time(known, paper_source(*sheet).text)) {
            json_auto_t *sentence = json_sprintf(
                _("The paper report from %s was removed elsewhere, or has expired. "),
                (*sheet)->hospital);
            phrase_append(&words, "", json_string_value(sentence));
        }
    }

    if (words.text[0] != '\0') {
        scan_refuse(view->asked, words.text);
    }
}
