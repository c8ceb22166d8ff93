#include "node/exchange/lookup/daemon/folder_sheets.h"

#include "node/core/engine/acting.h"
#include "node/exchange/lookup/arena_text.h"
#include "node/exchange/lookup/daemon/paper_acceptors.h"
#include "node/exchange/lookup/daemon/sensitive_filter.h"
#include "proto/json/json_set.h"

static const json_t *
paper_of(const json_t *sheet)
{
    return json_object_get(sheet, "paper");
}

static json_t *
items_of(const json_t *sheet)
{
    return json_object_get(sheet, "items");
}

json_t *
folder_sheets_words(const json_t *paper)
{
    return json_sprintf("%s\n%s\n%s", json_text(paper, "hospital"), json_text(paper, "day"),
                        json_text(paper, "number"));
}

static bool
is_same_report(const json_t *one, const json_t *other)
{
    return json_says(one, "hospital", json_text(other, "hospital")) &&
           json_says(one, "day", json_text(other, "day")) &&
           json_says(one, "number", json_text(other, "number"));
}

/* Another network may have its own code for a test. */
static const char *
code_here(struct lookup_run *run, const json_t *item)
{
    const char *code = json_is_string(item) ? json_string_value(item) : "";
    const char *ours = engine_lookup_item(run, code);
    return ours == NULL ? code : ours;
}

static bool
lists(const char *const *codes, size_t count, const char *code)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(codes[i], code) == 0) {
            return true;
        }
    }
    return false;
}

static bool
is_ordered(const struct lookup_run *run, const char *code)
{
    return lists(run->items, run->question.item_count, code);
}

/* ---- changes ---- */

static bool
is_same_part(const json_t *one, const json_t *other)
{
    return json_says(one, "printed", json_text(other, "printed")) &&
           json_equal(items_of(one), items_of(other));
}

static bool
has_number(const json_t *sheets, const char *day, const char *number)
{
    JSON_EACH (sheet, sheets) {
        if (json_says(paper_of(sheet), "day", day) &&
            json_says(paper_of(sheet), "number", number)) {
            return true;
        }
    }
    return false;
}

static json_t *
number_for(const struct folder *folder, const json_t *added)
{
    const char *day = json_text(paper_of(added), "day");
    JSON_EACH (sheet, folder->sheets) {
        if (json_flag(sheet, "unnumbered") && is_same_part(sheet, added) &&
            json_says(paper_of(sheet), "day", day) &&
            json_says(paper_of(sheet), "hospital", json_text(paper_of(added), "hospital"))) {
            return json_string(json_text(paper_of(sheet), "number"));
        }
    }

    json_t *number = json_string(_("no number"));
    for (unsigned serial = 2; has_number(folder->sheets, day, json_string_value(number)) ||
                              has_number(folder->removed, day, json_string_value(number));
         serial++) {
        json_decref(number);
        number = json_sprintf("%s (%u)", _("no number"), serial);
    }
    return number;
}

void
folder_sheets_number(struct lookup_run *run, const json_t *change)
{
    const json_t *added = json_object_get(change, "add"), *first = json_array_get(added, 0);
    if (first == NULL || json_has_text(paper_of(first), "number")) {
        return;
    }

    json_auto_t *number = number_for(&run->folder, first);
    for (size_t i = 0; i < json_array_size(added); i++) {
        json_t *sheet = json_array_get(added, i);
        json_object_set(json_object_get(sheet, "paper"), "number", number);
        json_set_flag(sheet, "unnumbered", true);
    }
}

static const char *
fault_of(struct lookup_run *run, const json_t *sheet)
{
    const char *item = code_here(run, json_array_get(items_of(sheet), 0));
    struct lookup_paper paper;
    if (lookup_paper_read(paper_of(sheet), run->network->charter, &item, 1, run->question.at_s,
                          &run->memory.arena, &paper) != STATUS_OK) {
        return _("The paper report was not entered. Check its date, and shorten its hospital, "
                 "number or mark to one brief line.");
    }
    if (strcmp(paper.institution, acting_institution(run->network, run->stated.member)) == 0) {
        return _("This is your own hospital. Enter the hospital that issued the paper report.");
    }
    if (strlen(json_text(sheet, "printed")) > PAPER_PRINTED_BYTES_MAX ||
        strlen(json_text(sheet, "name")) > PAPER_PRINTED_BYTES_MAX) {
        return _("The typed result is too long. Shorten it to 1,000 characters.");
    }
    return NULL;
}

const char *
folder_sheets_fault(struct lookup_run *run, const json_t *change)
{
    JSON_EACH (sheet, json_object_get(change, "add")) {
        const char *fault = fault_of(run, sheet);
        if (fault != NULL) {
            return fault;
        }
    }
    return NULL;
}

static bool
shares_test(struct lookup_run *run, const json_t *one, const json_t *other)
{
    json_auto_t *tests = json_object();
    JSON_EACH (item, items_of(one)) {
        json_set_flag(tests, code_here(run, item), true);
    }
    JSON_EACH (item, items_of(other)) {
        if (json_flag(tests, code_here(run, item))) {
            return true;
        }
    }
    return false;
}

/* Entering a part of a report again mends it, unless that would drop its typed result. */
static bool
is_mended(struct lookup_run *run, const json_t *sheet, const json_t *added_sheets)
{
    JSON_EACH (added, added_sheets) {
        const bool is_free =
            json_array_size(items_of(added)) + json_array_size(items_of(sheet)) == 0;
        const bool is_its_part = is_free ? json_says(added, "name", json_text(sheet, "name"))
                                         : shares_test(run, added, sheet);
        if (is_its_part &&
            (json_has_text(added, "printed") || !json_has_text(sheet, "printed"))) {
            return true;
        }
    }
    return false;
}

bool
folder_sheets_take_out(struct lookup_run *run, const json_t *change, json_t *sheets,
                       json_t *removed)
{
    const json_t *added = json_object_get(change, "add");
    const json_t *paper =
        added != NULL ? paper_of(json_array_get(added, 0)) : json_object_get(change, "remove");
    bool has_changed = false;
    for (size_t i = json_array_size(removed); added != NULL && i-- > 0;) {
        if (is_same_report(paper_of(json_array_get(removed, i)), paper)) {
            json_array_remove(removed, i);
            has_changed = true;
        }
    }

    for (size_t i = json_array_size(sheets); i-- > 0;) {
        json_t *sheet = json_array_get(sheets, i);
        if (!is_same_report(paper_of(sheet), paper) ||
            (added != NULL && !is_mended(run, sheet, added))) {
            continue;
        }
        if (added == NULL) {
            json_set_number(sheet, "removed_ms", run->at_ms);
            json_set_text(sheet, "removed_by", run->stated.person);
            json_array_append(removed, sheet);
        }
        json_array_remove(sheets, i);
        has_changed = true;
    }
    return has_changed;
}

void
folder_sheets_add(struct lookup_run *run, const json_t *change, json_t *sheets)
{
    const json_t *all = json_object_get(change, "add");
    JSON_EACH (added, all) {
        bool is_double = false; /* Two order lines may ask for the same tests. */
        for (size_t i = 0; json_array_size(items_of(added)) > 0 && i < added_at; i++) {
            is_double |= is_same_part(json_array_get(all, i), added);
        }
        if (is_double) {
            continue;
        }

        json_t *sheet = json_deep_copy(added);
        if (json_object_get(sheet, "typed_for") == NULL) {
            json_object_set_new(sheet, "typed_for", json_deep_copy(items_of(added)));
        }
        json_set_number(sheet, "entered_ms", run->at_ms);
        json_set_text(sheet, "entered_by", run->stated.person);
        json_array_append_new(sheets, sheet);
    }
}

static bool
precedes(const json_t *one, const json_t *other)
{
    const int by_day =
        strcmp(json_text(paper_of(one), "day"), json_text(paper_of(other), "day"));
    return by_day != 0 ? by_day > 0
                       : json_number(one, "entered_ms") > json_number(other, "entered_ms");
}

/* The sort is stable, so the parts of one entry keep their order. */
void
folder_sheets_sort(json_t *sheets)
{
    for (size_t i = 1; i < json_array_size(sheets); i++) {
        json_auto_t *sheet = json_incref(json_array_get(sheets, i));
        size_t place = i;
        while (place > 0 && precedes(sheet, json_array_get(sheets, place - 1))) {
            place--;
        }
        json_array_remove(sheets, i);
        json_array_insert(sheets, place, sheet);
    }
}

/* ---- what may be shown ---- */

static bool
has_sensitive_test(const struct lookup_run *run, const json_t *items, bool unless_ordered)
{
    static const Hr__Report no_report = HR__REPORT__INIT;
    JSON_EACH (code, items) {
        Hr__Item item = HR__ITEM__INIT;
        item.code = text_lend(json_string_value(code));
        if (item.code != NULL && !(unless_ordered && is_ordered(run, item.code)) &&
            screen_is_sensitive(run->network, &no_report, &item)) {
            return true;
        }
    }
    return false;
}

static bool
is_sensitive(const struct lookup_run *run, const json_t *sheet)
{
    Hr__Report report = HR__REPORT__INIT;
    report.findings = text_lend(json_text(sheet, "printed"));
    Hr__Item named = HR__ITEM__INIT;
    report.note = named.name = text_lend(json_text(sheet, "name"));
    const bool is_free = json_array_size(items_of(sheet)) == 0;
    return has_sensitive_test(run, json_object_get(sheet, "typed_for"), false) ||
           screen_is_sensitive(run->network, &report, NULL) ||
           (is_free && screen_is_sensitive(run->network, &report, &named));
}

/* One text gives the results of all tests for which it was typed, and its name may list them.
 * So both are withheld if one of those is sensitive and not ordered. */
static const char *
text_for_order(const struct lookup_run *run, const json_t *sheet, const char *member)
{
    const bool is_withheld = has_sensitive_test(run, json_object_get(sheet, "typed_for"), true);
    return is_withheld ? "" : json_text(sheet, member);
}

static bool
has_item(const json_t *sheet, const char *item)
{
    JSON_EACH (code, items_of(sheet)) {
        if (text_is(text_view(item), json_string_value(code))) {
            return true;
        }
    }
    return false;
}

const json_t *
folder_sheets_find(const struct lookup_run *run, const char *words, const char *item,
                   const char *printed)
{
    const json_t *found = NULL;
    JSON_EACH (sheet, run->folder.sheets) {
        json_auto_t *its_words = folder_sheets_words(paper_of(sheet));
        const bool is_better = found == NULL || json_says(sheet, "printed", printed);
        if (is_better && has_item(sheet, item) &&
            strcmp(json_string_value(its_words), words) == 0) {
            found = sheet;
        }
    }
    return found == NULL || is_sensitive(run, found) ? NULL : found;
}

/* ---- the look-up ---- */

/* A HIS that sends a paper report itself has given every ordered test its report. */
static bool
takes_sheets(const struct lookup_run *run)
{
    return lookup_is_for_page(&run->question) && !run->question.for_comparison &&
           json_object_get(run->args, "paper") == NULL;
}

/* Write the sheet's ordered tests to `out`, and return their number. */
static size_t
list_ordered(struct lookup_run *run, const json_t *sheet, const char *out[LOOKUP_ITEMS_MAX])
{
    size_t count = 0;
    JSON_EACH (item, items_of(sheet)) {
        const char *code = code_here(run, item);
        if (takes_sheets(run) && is_ordered(run, code) && !lists(out, count, code)) {
            out[count++] = code;
        }
    }
    return count;
}

enum status
folder_sheets_offer(struct lookup_run *run)
{
    struct lookup_question *question = &run->question;
    JSON_EACH (sheet, run->folder.sheets) {
        const char *items[LOOKUP_ITEMS_MAX];
        const size_t count = list_ordered(run, sheet, items);
        if (count == 0 || question->paper_count == LOOKUP_ITEMS_MAX) {
            continue;
        }

        struct lookup_paper *paper = &run->papers[question->paper_count];
        const enum status st =
            lookup_paper_read(paper_of(sheet), run->network->charter, items, count,
                              question->at_s, &run->memory.arena, paper);
        if (st == STATUS_MALFORMED) { /* It is dated tomorrow if the clock was set back. */
            run->folder.unusable++;
            continue;
        }

        TRY(st);
        paper->printed = text_for_order(run, sheet, "printed");
        paper->entered_earlier =
            lookup_day(json_number(sheet, "entered_ms") / 1000) < lookup_day(question->at_s);
        question->paper_count++;
    }
    return STATUS_OK;
}

/* ---- the answer ---- */

static char *
text_of(const json_t *object, const char *name)
{
    return text_lend(json_text(object, name));
}

/* A part under a free name is never offered, but that name may say which tests it has. */
static bool
names_ordered_test(struct lookup_run *run, const json_t *sheet)
{
    const json_t *tests = json_object_get(sheet, "typed_for");
    bool names = false;
    JSON_EACH (code, json_array_size(items_of(sheet)) == 0 ? tests : NULL) {
        names |= is_ordered(run, code_here(run, code));
    }
    return names && !has_sensitive_test(run, tests, true);
}

/* Return false if the sheet may not be shown. */
static bool
describe(struct lookup_run *run, const json_t *sheet, const json_t *acceptors,
         Hr__Answer__Sheet *to)
{
    const char *ordered[LOOKUP_ITEMS_MAX];
    const size_t ordered_count = list_ordered(run, sheet, ordered);
    if (ordered_count == 0 && !names_ordered_test(run, sheet) && is_sensitive(run, sheet)) {
        return false;
    }

    const json_t *paper = paper_of(sheet);
    const json_t *mark = json_array_get(json_object_get(paper, "marks"), 0);
    to->hospital = text_of(paper, "hospital");
    to->day = text_of(paper, "day");
    to->number = text_of(paper, "number");
    to->removed_ms = json_number(sheet, "removed_ms");
    to->removed_by = text_of(sheet, "removed_by");
    if (to->removed_ms != 0) {
        return true;
    }

    json_auto_t *words = folder_sheets_words(paper);
    to->accepted_by_other = json_object_get(acceptors, json_string_value(words)) != NULL;
    to->accepted_by = arena_text(&run->lookup->memory,
                                 text_view(json_text(acceptors, json_string_value(words))));
    to->ordered = ordered_count > 0;
    to->mark = json_is_string(mark) ? text_lend(json_string_value(mark)) : to->mark;
    to->film = json_flag(paper, "film");
    to->critical = json_flag(paper, "critical");
    to->printed = text_lend(text_for_order(run, sheet, "printed"));
    to->name = text_lend(text_for_order(run, sheet, "name"));

    const size_t count = to->ordered ? ordered_count : json_array_size(items_of(sheet));
    to->items = pb_take(&run->lookup->memory, (count + 1) * sizeof *to->items);
    for (size_t i = 0; to->items != NULL && i < count; i++) {
        const char *code =
            to->ordered ? ordered[i] : code_here(run, json_array_get(items_of(sheet), i));
        to->items[to->n_items++] = text_lend(code);
    }
    return true;
}

Hr__Answer__Folder *
folder_sheets_answer(struct lookup_run *run)
{
    const struct folder *folder = &run->folder;
    const size_t count = json_array_size(folder->sheets) + json_array_size(folder->removed);
    if (count + folder->unusable == 0 || run->question.case_file ||
        run->question.for_comparison) {
        return NULL;
    }

    struct pb_arena *memory = &run->lookup->memory;
    Hr__Answer__Folder *told = pb_new(memory, &hr__answer__folder__descriptor);
    Hr__Answer__Sheet **list = pb_new_list(memory, &hr__answer__sheet__descriptor, count);
    if (told == NULL) {
        return NULL;
    }

    json_auto_t *all = json_copy(folder->sheets), *acceptors = json_object();
    json_array_extend(all, folder->removed);
    THEN(memory->trouble, paper_acceptors_find(run, acceptors));
    told->sheets = list;
    told->unusable = (uint32_t)folder->unusable;
    JSON_EACH (sheet, list == NULL ? NULL : all) {
        told->n_sheets += describe(run, sheet, acceptors, list[told->n_sheets]);
    }
    return told;
}
