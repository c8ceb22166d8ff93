/* web/source/form.c: the page on which the operator confirms what a source's data means. */
#include "node/app/web/desk/wording.h"
#include "node/app/web/source/pages.h"
#include "node/results/import/profile.h"
#include "node/results/source/meaning_table.h"
#include "proto/list.h"
#include "proto/plural.h"
#include "proto/remark.h"

static const char *const meanings[][2] = {{"final", N_("Reviewed: publish")},
                                          {"corrected", N_("Corrected: publish")},
                                          {"preliminary", N_("Preliminary report")},
                                          {"unreviewed", N_("Not reviewed: wait")},
                                          {"withdrawn", N_("Void: withdraw if published")},
                                          {"N", N_("Within the interval")},
                                          {"H", N_("Above the interval")},
                                          {"L", N_("Below the interval")},
                                          {"HH", N_("Critically high")},
                                          {"LL", N_("Critically low")},
                                          {"A", N_("Abnormal")},
                                          {"AA", N_("Critical value")},
                                          {"S", N_("Susceptible")},
                                          {"I", N_("Intermediate")},
                                          {"R", N_("Resistant")},
                                          {"E", N_("Error of measurement")},
                                          {"M", N_("male")},
                                          {"F", N_("female")},
                                          {"U", N_("unknown")},
                                          {"other", N_("Another document")},
                                          {"yes", N_("yes")},
                                          {"no", N_("no")},
                                          {"血清", N_("Serum")},
                                          {"血浆", N_("Plasma")},
                                          {"全血", N_("Whole blood")},
                                          {"动脉血", N_("Arterial blood")},
                                          {"尿液", N_("Urine")},
                                          {"粪便", N_("Stool")},
                                          {"脑脊液", N_("Spinal fluid")},
                                          {"胸腹水", N_("Pleural or abdominal fluid")},
                                          {"痰", N_("Sputum")},
                                          {"分泌物", N_("Secretion")},
                                          {"其他", N_("Another specimen, not blood")}};

/* Return the meanings offered for a field's codes.  A specimen code may map to any text, so
 * only the common specimens are offered. */
static const char *const *
offered_meanings(size_t field)
{
    static const char *const specimens[] = {"血清", "血浆",   "全血",   "动脉血",
                                            "尿液", "粪便",   "脑脊液", "胸腹水",
                                            "痰",   "分泌物", "其他",   NULL};
    return field == COLUMN_SPECIMEN ? specimens : field_meanings(field);
}

static const char *
meaning_label(const char *meaning)
{
    return list_label(meanings, sizeof meanings / sizeof *meanings, meaning,
                      html_card_name(meaning));
}

/* ---- open questions ---- */

enum test_state { TEST_CONTRADICTED, TEST_OPEN, TEST_MAPPED, TEST_UNMAPPED, TEST_STATES };

static enum test_state
state_of_test(const json_t *test)
{
    if (json_has_text(test, "choice")) {
        return json_says(test, "choice", "no") ? TEST_UNMAPPED : TEST_MAPPED;
    }
    if (json_has_text(test, "suggestion")) {
        return TEST_OPEN;
    }
    return json_has_text(test, "reason") ? TEST_CONTRADICTED : TEST_UNMAPPED;
}

static bool
note_is_open(const json_t *note)
{
    bool settled = json_flag(note, "confirmed") || json_flag(note, "routine") ||
                   json_flag(note, "quality");
    return !settled && json_number(note, "count") > 1;
}

size_t
setup_open_questions(const json_t *draft)
{
    const json_t *trial = json_object_get(draft, "trial");
    size_t open = json_array_size(json_object_get(trial, "missing"));
    open += json_flag(draft, "database") &&
            !json_has_text(json_object_get(draft, "settings"), "changed");
    JSON_EACH (column, json_object_get(trial, "columns")) {
        open += json_has_text(column, "suggestion");
    }

    JSON_EACH (code, json_object_get(trial, "codes")) {
        open += !json_has_text(code, "meaning");
    }

    JSON_EACH (test, json_object_get(trial, "tests")) {
        open += state_of_test(test) == TEST_OPEN;
    }

    JSON_EACH (note, json_object_get(trial, "notes")) {
        open += note_is_open(note);
    }
    return open;
}

/* ---- controls ---- */

static void
begin_step(struct page *page, int number, const char *title, const char *hint)
{
    page_html(page,
              "<section class=card><div class=hd><h2><span class=step>%d</span>%s</h2><span "
              "class=s>%s</span>",
              number, title, hint);
}

static void
begin_table(struct page *page, const char *first, const char *second)
{
    page_html(page, "</div><table><thead><tr><th>%s<th>%s<th>%s<tbody>", first, second,
              _("Meaning"));
}

static void
put_prompt(struct page *page, const char *suggestion)
{
    page_html(page, "<option value=\"\">");
    page_html(page,
              suggestion[0] == '\0' ? _("Please choose%s") : _("Please choose (suggested: %s)"),
              suggestion);
}

static void
put_question_tag(struct page *page, bool open)
{
    if (open) {
        page_html(page, " <span class=\"tag amber\">%s</span>", _("Please confirm"));
    }
}

static void
put_input(struct page *page, const char *label, const json_t *values, const char *name,
          const char *example)
{
    page_html(page,
              "<label class=%s>%s<input name=%s value=\"%s\" placeholder=\"%s\" maxlength=4000 "
              "autocomplete=off></label>",
              example[0] == '\0' ? "narrow" : "wide", label, name, json_text(values, name),
              example);
}

static void
begin_form(struct page *page, const struct live_session *session, const char *path,
           const char *style, bool is_upload)
{
    html_styled_form(page, session, path, style, is_upload);
    html_revision(page, json_integer(json_number(session->source_draft, "revision")));
}

/* ---- the steps ---- */

static void
put_login(struct page *page, const json_t *draft)
{
    const json_t *login = json_object_get(draft, "login"),
                 *settings = json_object_get(draft, "settings");
    bool has_password = json_flag(draft, "exists") || json_has_text(draft, "password");
    page_html(page, "<label>%s<select name=driver>", _("Database"));
    JSON_EACH (driver, json_object_get(draft, "drivers")) {
        html_option(page, json_string_value(driver), json_string_value(driver),
                    json_text(login, "driver"));
    }

    page_html(page, "</select></label>");
    put_input(page, _("Address"), login, "address",
              json_flag(draft, "exists") ? _("as before") : _("HOST:PORT/DATABASE"));
    put_input(page, _("View or query"), settings, "query", "V_LIS_RESULT");
    put_input(page, _("Patient view (optional)"), settings, "patient_query", "");
    put_input(page, _("Read-only account"), login, "user", "");
    page_html(page,
              "<label>%s<input name=password type=password placeholder=\"%s\" "
              "autocomplete=new-password></label>",
              _("Password"), has_password ? _("as before") : "");
}

static void
put_origin(struct page *page, const struct live_session *session)
{
    const json_t *draft = session->source_draft;
    bool database = json_flag(draft, "database"),
         read = json_object_get(draft, "trial") != NULL;
    begin_form(page, session, "/sources/sample", "row", true);
    if (database) {
        bool has_driver = json_array_size(json_object_get(draft, "drivers")) > 0;
        begin_step(
            page, 1, _("Connect a database view"),
            has_driver
                ? _("Huren only reads the database, and fetches new reports automatically")
                : _("This node has no ODBC driver yet. Install the one for your database."));
    } else {
        begin_step(page, 1, _("Choose a sample file"),
                   _("Excel, CSV, XML, JSON or HL7. Give an HL7 source the name that its "
                     "messages have in MSH-3."));
    }

    if (read && database) {
        page_html(page, "<span class=\"s ok\">✓ %s</span>", _("Connected"));
    }
    if (!json_flag(draft, "exists")) {
        page_html(page, "<a class=aside href=/sources/new/%s>%s</a>",
                  database ? "file" : "database",
                  database ? _("Use a sample file or HL7 messages instead")
                           : _("Use a database instead"));
    }

    page_html(
        page,
        "</div><div class=fields><label>%s<input name=name value=\"%s\" required%s></label>",
        _("Name of the source"), json_text(draft, "name"),
        json_flag(draft, "exists") ? " readonly" : "");
    if (database) {
        put_login(page, draft);
    } else {
        page_html(page, "<label class=wide>%s<input type=file name=file></label>",
                  read ? _("Another sample") : _("File"));
        put_input(page, _("Watched folder on this node (optional)"),
                  json_object_get(draft, "settings"), "folder", _("Full path"));
    }

    page_html(page, "<button class=%s>%s</button></div></section></form>", read ? "" : "main",
              _("Read a sample"));
}

static void
put_layout_options(struct page *page, const json_t *draft, const json_t *trial)
{
    const char *field;
    json_t *text;
    json_object_foreach(json_object_get(trial, "constants"), field, text)
    {
        page_html(page, "<tr><th>%s<td>%s<td>%s", _("Constant"), json_string_value(text),
                  field_title(field_find(text_view(field))));
    }

    page_html(
        page,
        "<tr><th>%s<td class=set><input name=constant_text maxlength=200 aria-label=\"%s\"><td "
        "class=set><select name=constant aria-label=\"%s\"><option value=\"\">—",
        _("Constant"), _("Constant"), _("Meaning"));
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        html_option(page, field_name(i), field_title(i), "");
    }

    html_option(page, field_name(FIELD_INSTITUTION), field_title(FIELD_INSTITUTION), "");
    page_html(page, "</select>");
    if (json_flag(trial, "asks_numbers") || json_flag(trial, "hospital_numbers")) {
        page_html(page,
                  "<tr><td colspan=3><label><input type=checkbox name=hospital_numbers "
                  "value=1%s> %s</label>",
                  json_flag(trial, "hospital_numbers") ? " checked" : "",
                  _("These patient numbers are used throughout the hospital"));
    }
    if (json_says(trial, "kind", "table")) {
        page_html(page,
                  "<tr><td colspan=3><label><input type=checkbox name=fill_down value=1%s> "
                  "%s</label>",
                  json_flag(trial, "fill_down") ? " checked" : "",
                  _("A row without a patient belongs to the patient above it"));
    } else if (json_flag(draft, "database")) {
        const char *changed = json_text(json_object_get(draft, "settings"), "changed");
        const char *label = _("Column with the time of the last change");
        page_html(page, "<tr class=\"%s\"><th colspan=2>%s", changed[0] == '\0' ? "low" : "",
                  label);
        put_question_tag(page, changed[0] == '\0');
        page_html(page, "<td class=set><select name=changed required aria-label=\"%s\">",
                  label);
        put_prompt(page, "");
        JSON_EACH (column, json_object_get(trial, "columns")) {
            const char *heading = json_text(column, "heading");
            html_option(page, text_is_nocase(text_view(heading), changed) ? changed : heading,
                        heading, changed);
        }
        page_html(page, "</select>");
        if (json_has_text(trial, "encoding")) {
            page_html(page, "<tr><th colspan=2>%s<td>%s", _("Encoding of the texts"),
                      json_text(trial, "encoding"));
        }
    }
}

static void
put_examples(struct page *page, const json_t *column)
{
    JSON_EACH (example, json_object_get(column, "examples")) {
        page_html(page, "%s%s", example_at > 0 ? "、" : "", json_string_value(example));
    }
}

static void
put_columns(struct page *page, const json_t *draft, const json_t *trial)
{
    const json_t *missing = json_object_get(trial, "missing");
    if (json_says(trial, "kind", "messages")) {
        begin_step(page, 3, _("Meaning of the columns"),
                   _("The standard defines the fields of these messages"));
        page_html(page, "</div></section>");
        return;
    }

    begin_step(page, 3, _("Meaning of the columns"),
               json_array_size(missing) == 0 ? _("All required columns were found") : "");
    const json_t *questions = json_object_get(trial, "questions");
    if (json_object_size(questions) > 0) {
        page_html(page, "<p class=warn>%s %s %s</p>", json_text(questions, "name"),
                  json_text(questions, "drugs"), json_text(questions, "values"));
    }

    begin_table(page, _("Heading"), _("Values read"));
    JSON_EACH (heading, json_object_get(trial, "dropped")) {
        page_html(page, "<tr class=fails><td colspan=3>");
        page_html(page, _("The sample lacks the column %s, which will no longer be read.\n"),
                  json_string_value(heading));
    }

    JSON_EACH (sentence, missing) {
        page_html(page, "<tr class=fails><td colspan=3>%s", json_string_value(sentence));
    }

    JSON_EACH (column, json_object_get(trial, "columns")) {
        const char *heading = json_text(column, "heading"), *slash = strrchr(heading, '/');
        bool is_path = slash != NULL && json_says(trial, "kind", "document");
        bool open = json_has_text(column, "suggestion"),
             has_effect = !open && json_has_text(column, "effect"),
             known = has_effect || json_has_text(column, "field");
        page_html(page, "<tr class=\"%s\"><th><code title=\"%s\">%s</code>", known ? "" : "low",
                  heading, is_path ? slash + 1 : heading);
        put_question_tag(page, open);
        page_html(page, "<td class=examples>");
        put_examples(page, column);
        page_html(page, "<td class=set><select name=column%zu required aria-label=\"%s\">",
                  column_at, heading);
        if (open) {
            put_prompt(page,
                       field_title(field_find(text_view(json_text(column, "suggestion")))));
        }
        if (has_effect) {
            html_option(page, "effect", json_text(column, "effect"), "");
        }
        html_option(page, "-",
                    known || open ? _("Do not read") : _("Not recognized: do not read"), "");
        for (size_t i = 0; i <= FIELD_TEST; i++) {
            html_option(page, field_name(i), field_title(i), json_text(column, "field"));
        }
        page_html(page, "</select>");
        if (json_has_text(column, "why")) {
            page_html(page, "<tr class=low><td class=s colspan=3>%s", json_text(column, "why"));
        }
    }

    put_layout_options(page, draft, trial);
    page_html(page, "</table></section>");
}

/* Write a row for defining a code that the sample lacks.  Such a rare code could hold reports
 * back. */
static void
put_further_code(struct page *page)
{
    static const size_t fields[] = {COLUMN_STATUS, COLUMN_FLAGS, COLUMN_SPECIMEN};
    page_html(
        page,
        "<tr><th>%s<td class=set><input name=further_code maxlength=200 aria-label=\"%s\"><td "
        "class=set><select name=further_meaning aria-label=\"%s\"><option value=\"\">—",
        _("Another code"), _("Another code"), _("Meaning"));
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        page_html(page, "<optgroup label=\"%s\">", field_title(fields[i]));
        for (const char *const *one = offered_meanings(fields[i]); *one != NULL; one++) {
            page_html(page, "<option value=\"%s=%s\">%s", field_name(fields[i]), *one,
                      meaning_label(*one));
        }
    }
    page_html(page, "</select>");
}

static void
put_codes(struct page *page, const json_t *codes)
{
    begin_step(page, 4, _("Statuses, flags and specimens"),
               json_array_size(codes) > 0 ? _("The meaning of each code")
                                          : _("The sample has none"));
    begin_table(page, _("Code"), _("Occurrences"));
    JSON_EACH (code, codes) {
        size_t field = field_find(text_view(json_text(code, "field")));
        const char *meaning = json_text(code, "meaning"), *text = json_text(code, "text");
        bool open = meaning[0] == '\0';
        page_html(page, "<tr class=\"%s\"><th>%s <code>= %s</code><td>%lld", open ? "low" : "",
                  field_title(field), text[0] == '\0' ? _("(empty)") : text,
                  json_number(code, "count"));
        put_question_tag(page, open);
        page_html(page, "<td class=set><select name=code%zu required aria-label=\"%s %s\">",
                  code_at, field_title(field), text);
        if (open) {
            put_prompt(page, meaning_label(json_text(code, "suggestion")));
        } else {
            html_option(page, meaning, meaning_label(meaning), meaning);
        }
        for (const char *const *other = offered_meanings(field);
             other != NULL && *other != NULL; other++) {
            if (strcmp(*other, meaning) != 0) {
                html_option(page, *other, meaning_label(*other), meaning);
            }
        }
        page_html(page, "</select>");
    }

    put_further_code(page);
    page_html(page, "</table></section>");
}

static void
put_test(struct page *page, const struct policy_set *policy, const json_t *test, size_t number)
{
    static const struct {
        const char *row, *colour, *label;
    } looks[TEST_STATES] = {{"fails", "red", N_("Does not fit")},
                            {"low", "amber", N_("Please confirm")},
                            {"", "green", N_("Fits")},
                            {"", "", N_("Not mapped")}};
    enum test_state state = state_of_test(test);
    const char *name = json_text(test, json_has_text(test, "name") ? "name" : "code");
    const char *code = json_text(test, json_has_text(test, "item") ? "item" : "suggestion");
    const struct phrase label = phrase_item(&(struct desk){.policy = policy}, code);
    page_html(page,
              "<tr class=\"%s\"><th>%s<td>%s<td>%s<td class=r>%s<td><span class=\"tag "
              "%s\">%s</span><td class=set>",
              looks[state].row, name, json_text(test, "unit"), json_text(test, "specimen"),
              json_text(test, "example"), looks[state].colour, _(looks[state].label));
    if (code[0] == '\0') {
        page_html(page, "%s", _("Show under its own name"));
    } else {
        page_html(page, "<select name=test%zu required aria-label=\"%s\">", number, name);
        if (state == TEST_OPEN) {
            put_prompt(page, label.text);
        }
        html_option(page, code, label.text, json_text(test, "choice"));
        html_option(page, "no", _("Show under its own name"), json_text(test, "choice"));
        page_html(page, "</select>");
    }

    if (state == TEST_CONTRADICTED) {
        page_html(page, "<tr class=fails><td class=s colspan=6>%s", json_text(test, "reason"));
    }
}

static void
put_tests(struct page *page, const struct policy_set *policy, const json_t *tests)
{
    size_t counts[TEST_STATES] = {0};
    char hint[300];
    JSON_EACH (test, tests) {
        counts[state_of_test(test)]++;
    }

    plural_snprintf(
        hint, sizeof hint,
        _("%zu tests: %zu mapped, %zu to confirm, %zu do not fit, %zu without an item"),
        json_array_size(tests), counts[TEST_MAPPED], counts[TEST_OPEN],
        counts[TEST_CONTRADICTED], counts[TEST_UNMAPPED]);
    begin_step(page, 5, _("Mapping of tests"), hint);
    page_html(page,
              "</div><div class=scroll tabindex=0><table><thead><tr><th>%s<th>%s<th>%s<th "
              "class=r>%s<th>%s<th>%s<tbody>",
              _("Local name"), _("Unit"), _("Specimen"), _("Example result"), _("Comparison"),
              _("Mapped to"));
    for (unsigned state = 0; state < TEST_STATES; state++) {
        JSON_EACH (test, tests) {
            if (state_of_test(test) == state) {
                put_test(page, policy, test, test_at);
            }
        }
    }
    page_html(page, "</table></div></section>");
}

static void
put_notes(struct page *page, const json_t *notes)
{
    begin_step(page, 6, _("Recurring notes"),
               json_array_size(notes) > 0 ? _("A result with a warning is not preselected")
                                          : _("The sample has none"));
    page_html(page, "</div><ul class=list>");
    JSON_EACH (note, notes) {
        bool open = note_is_open(note), routine = json_flag(note, "routine");
        page_html(page, "<li class=\"%s\"><p>%s <span class=s>× %lld</span>", open ? "low" : "",
                  json_text(note, "text"), json_number(note, "count"));
        put_question_tag(page, open);
        if (json_flag(note, "quality")) {
            page_html(page, "</p><span class=s>%s</span>",
                      _("About the specimen's quality: always a warning"));
        } else if (remark_is_harmless(text_view(json_text(note, "text")))) {
            page_html(page, "</p><span class=ok>✓ %s</span>", _("Routine note"));
        } else {
            page_html(page,
                      "</p><span class=toggle role=radiogroup aria-label=\"%s\"><label><input "
                      "type=radio name=note%zu value=routine%s%s><span>%s</span></label>"
                      "<label><input type=radio name=note%zu "
                      "value=warning%s><span>%s</span></label></span>",
                      json_text(note, "text"), note_at, open ? " required" : "",
                      routine ? " checked" : "", _("Routine note"), note_at,
                      !routine && json_flag(note, "confirmed") ? " checked" : "",
                      _("Warn the physician"));
        }
    }
    page_html(page, "</ul></section>");
}

/* An answer is optional, because the operator may have to ask the laboratory first. */
static void
put_wordings(struct page *page, const json_t *wordings)
{
    if (json_array_size(wordings) == 0) {
        return;
    }

    page_html(page,
              "<div class=row><section class=card><div class=hd><h2>%s</h2><span "
              "class=s>%s</span></div><ul class=list>",
              _("Unclear wordings"),
              _("They alarm physicians at other hospitals until you confirm that they always "
                "mean that nothing was found"));
    JSON_EACH (wording, wordings) {
        const bool is_open = note_is_open(wording), is_routine = json_flag(wording, "routine");
        page_html(page, "<li class=\"%s\"><p>%s", is_open ? "low" : "",
                  json_text(wording, "text"));
        if (json_number(wording, "count") > 0) {
            page_html(page, " <span class=s>× %lld</span>", json_number(wording, "count"));
        }
        put_question_tag(page, is_open);
        page_html(page,
                  "</p><span class=toggle role=radiogroup aria-label=\"%s\"><label><input "
                  "type=radio name=wording%zu value=routine%s><span>%s</span></label>"
                  "<label><input type=radio name=wording%zu "
                  "value=warning%s><span>%s</span></label></span>",
                  json_text(wording, "text"), wording_at, is_routine ? " checked" : "",
                  _("Means nothing found"), wording_at,
                  !is_routine && json_flag(wording, "confirmed") ? " checked" : "",
                  _("Warn the physician"));
    }
    page_html(page, "</ul></section></div>");
}

/* Write the control that changes a row of the table of meanings. */
static void
put_column_choice(struct page *page, const json_t *trial, const json_t *row, size_t index)
{
    const bool adds = json_flag(row, "adds"),
               has_column = json_array_size(json_object_get(row, "columns")) > 0;
    const char *prompt = adds ? _("Add a column") : _("Replace with another column");
    page_html(page, "<select name=meaning%zu aria-label=\"%s\"><option value=\"\">%s", index,
              meaning_table_label(row), has_column ? prompt : _("Choose a column"));
    if (has_column && !adds) {
        html_option(page, "-", _("No column"), "");
    }

    JSON_EACH (column, json_object_get(trial, "columns")) {
        page_html(page, "<option value=%zu>%s　%s", column_at, json_text(column, "heading"),
                  json_string_value(json_array_get(json_object_get(column, "examples"), 0)));
    }
    page_html(page, "</select>");
}

static void
put_meaning(struct page *page, const json_t *trial, const json_t *row, size_t index)
{
    const json_t *columns = json_object_get(row, "columns");
    page_html(page, "<tr><th>%s<td>", meaning_table_label(row));
    JSON_EACH (column, columns) {
        page_html(page, "<div><code>%s</code> <span class=s>", json_text(column, "heading"));
        put_examples(page, column);
        page_html(page, "</span></div>");
    }

    if (json_array_size(columns) == 0) {
        page_html(page, "<b>%s</b> %s",
                  json_has_text(row, "constant") ? _("Constant") : _("No column"),
                  json_text(row, "constant"));
    }

    JSON_EACH (heading, json_object_get(row, "suggested")) {
        page_html(page, "<div class=warn>%s<code>%s</code></div>",
                  _("suggested, but not read: "), json_string_value(heading));
    }

    page_html(page, "<td class=set>");
    put_column_choice(page, trial, row, index);
}

static void
put_meanings(struct page *page, const json_t *trial)
{
    const json_t *rows = json_object_get(trial, "meanings");
    if (json_array_size(rows) == 0) {
        return;
    }

    page_html(page, "<div class=row>");
    begin_step(page, 7, _("Which column holds each meaning?"),
               _("Physicians do not see a meaning that has no column"));
    page_html(page,
              "<button class=\"link aside\" name=do value=refresh formnovalidate>%s</button>"
              "</div><table><thead><tr><th>%s<th>%s<th>%s<tbody>",
              _("Apply my choices"), _("Meaning"), _("Column and sample cells"),
              _("Your correction"));
    JSON_EACH (row, rows) {
        put_meaning(page, trial, row, row_at);
    }
    page_html(page, "</table></section></div>");
}

static void
put_trial(struct page *page, const struct turn *turn, const json_t *draft, const json_t *trial)
{
    const struct site_options *options = &turn->site->options;
    begin_form(page, turn->session, "/sources/draft", "", false);
    put_wordings(page, json_object_get(trial, "wordings"));
    page_html(page, "<div class=row>");
    begin_step(page, 2, _("Preview"), _("What a physician at another hospital receives"));
    page_html(
        page,
        "<button class=\"link aside\" name=do value=refresh formnovalidate>%s</button><button "
        "class=link name=do value=next formnovalidate>%s</button></div>",
        _("Apply my choices"), _("Show another"));
    setup_put_preview(page, draft);
    page_html(page, "</section></div>");
    page_html(page, "<div class=\"row split\">");
    put_columns(page, draft, trial);
    page_html(page, "<div class=col>");
    put_codes(page, json_object_get(trial, "codes"));
    put_tests(page, options->policy(options->ctx), json_object_get(trial, "tests"));
    page_html(page, "</div></div><div class=row>");
    put_notes(page, json_object_get(trial, "notes"));
    page_html(page, "</div>");
    put_meanings(page, trial);
    setup_put_balance(page, trial);
    page_html(page, "</form>");
}

void
setup_show(struct turn *turn)
{
    const json_t *draft = turn->session->source_draft, *trial = json_object_get(draft, "trial");
    struct page page = {0};
    if (draft == NULL) {
        turn_go(turn, "/sources");
        return;
    }

    turn_frame(turn, &page, _("Set up a source"), NULL);
    page_html(&page, "<div class=sources><div class=sum><h1>");
    if (trial == NULL) {
        page_html(&page, "%s", _("Set up a source"));
    } else {
        size_t open = setup_open_questions(draft);
        page_html(&page, _("%s: %lld reports read in a trial run, "), json_text(draft, "name"),
                  json_number(json_object_get(trial, "counts"), "read"));
        page_html(&page, "<span class=%s>", open > 0 ? "warn" : "ok");
        if (open > 0) {
            page_html(&page, _("%zu questions for you"), open);
        } else {
            page_html(&page, "%s", _("please check the preview"));
        }
        page_html(&page, "</span>");
    }

    page_html(&page, "</h1><span class=s>%s</span></div>",
              json_flag(draft, "exists") ? _("Nothing changes until you confirm")
                                         : _("Nothing is published until you confirm"));
    if (json_has_text(draft, "error")) {
        page_html(&page, "<div class=row><p class=\"tell stop\" role=alert>%s</p></div>",
                  json_text(draft, "error"));
    }

    put_origin(&page, turn->session);
    if (trial != NULL) {
        put_trial(&page, turn, draft, trial);
    }

    page_html(&page, "</div>");
    turn_page(turn, &page);
}
