#include "node/results/source/cli/prompt.h"

#include "node/core/commands/short_form.h"
#include "node/results/clinical/span.h"
#include "node/results/source/meaning_table.h"
#include "proto/memory.h"

/* ---- the table ---- */

/* Write a row, with one line for each of its columns. */
static void
put_row(struct page *page, const json_t *row)
{
    const json_t *columns = json_object_get(row, "columns");
    page_put(page, "\v%lld\t%s\t", json_number(row, "number"), json_text(row, "label"));
    JSON_EACH (column, columns) {
        page_put(page, "%s", column_at > 0 ? "\n\v\t\t" : "");
        page_put_foreign(page, json_text(column, "heading"));
        page_put(page, "\t");
        JSON_EACH (example, json_object_get(column, "examples")) {
            page_put(page, "[");
            page_put_foreign(page, json_string_value(example));
            page_put(page, "] ");
        }
    }

    if (json_array_size(columns) == 0) {
        page_put(page, "%s\t", json_has_text(row, "constant") ? _("(constant)") : _("(none)"));
        page_put_foreign(page, json_text(row, "constant"));
        page_put(page, "%s", json_has_text(row, "constant") ? " " : "");
    }

    JSON_EACH (heading, json_object_get(row, "suggested")) {
        page_put(page, "%s", heading_at == 0 ? _("suggested, but not read: ") : ", ");
        page_put_foreign(page, json_string_value(heading));
    }
    page_put(page, "\n");
}

void
prompt_print_meanings(struct cli *cli, const json_t *trial)
{
    struct page page = {0};
    JSON_EACH (row, json_object_get(trial, "meanings")) {
        if (row_at == 0) {
            page_put(&page, "%s\n",
                     _("Check which column holds each meaning. Physicians do not see a meaning "
                       "that has none:"));
        }
        put_row(&page, row);
    }

    if (page.size > 0) {
        short_form_print(cli->out, &page);
    }
}

/* ---- what has changed, and what is open ---- */

/* Return what `print` writes.  The caller frees it. */
static char *
capture(struct cli *cli, prompt_printer *print, const json_t *trial)
{
    struct page text = {0};
    struct cli silent = *cli;
    silent.out = short_form_stream(&text);
    print(&silent, trial);
    (void)fclose(silent.out);
    return page_take(&text);
}

void
prompt_print_changes(struct cli *cli, const char *title, prompt_printer *print,
                     const json_t *before, const json_t *trial)
{
    char *old = capture(cli, print, before), *now = capture(cli, print, trial);
    json_auto_t *known = json_object();
    for (struct view rest = text_view(old), line; text_next_line(&rest, &line);) {
        json_object_setn_nocheck(known, (const char *)line.bytes, line.count, json_true());
    }

    for (struct view rest = text_view(now), line; text_next_line(&rest, &line);) {
        if (json_object_getn(known, (const char *)line.bytes, line.count) == NULL) {
            fprintf(cli->out, "%s%.*s\n", title, (int)line.count, (const char *)line.bytes);
            title = "";
        }
    }
    free(old);
    free(now);
}

static void
put_open_code(struct page *page, const json_t *code)
{
    const char *const *meaning =
        field_meanings(field_find(text_view(json_text(code, "field"))));
    page_put(page, "  %s:%s=?  ", json_text(code, "field"), json_text(code, "text"));
    for (; meaning != NULL && *meaning != NULL; meaning++) {
        page_put(page, " %s", *meaning);
    }
    page_put(page, "\n");
}

/* Print the open questions in the syntax that the prompt accepts. */
static void
print_open(struct cli *cli, const json_t *trial)
{
    struct page open = {0};
    JSON_EACH (column, json_object_get(trial, "columns")) {
        if (json_has_text(column, "suggestion")) {
            const size_t field = field_find(text_view(json_text(column, "suggestion")));
            page_put(&open, _("  %s=%s  or  %s=-\n"), json_text(column, "heading"),
                     field_label(field), json_text(column, "heading"));
        }
    }

    JSON_EACH (code, json_object_get(trial, "codes")) {
        if (!json_has_text(code, "meaning")) {
            put_open_code(&open, code);
        }
    }

    JSON_EACH (wording, json_object_get(trial, "wordings")) {
        if (!json_flag(wording, "confirmed") && json_number(wording, "count") > 1) {
            page_put(&open, _("  %s=?   routine (nothing was found), warning\n"),
                     json_text(wording, "text"));
        }
    }

    if (open.size > 0) {
        cli_print(cli, "Still open (type one answer, with a meaning in place of the ?):\n");
        fputs(open.bytes, cli->out);
    }
    free(open.bytes);
}

/* ---- what the operator types ---- */

/* Ask a question, and return the trimmed line, which the caller frees.  Return NULL at the end
 * of the input. */
static char *
read_reply(struct cli *cli, const char *question)
{
    char *line = NULL, *reply = NULL;
    size_t room = 0;
    fputs(question, cli->out);
    (void)fflush(cli->out);

    if (getline(&line, &room, stdin) >= 0) {
        const struct view text = text_trim(text_view(line));
        reply = xstrndup((const char *)text.bytes, text.count);
    }
    free(line);
    return reply;
}

static bool
is_yes(const char *reply)
{
    return reply != NULL && text_is_any(text_view(reply), "y|yes|是");
}

/* Add the columns that `list` names to `headings`.  Commas separate them, unless the rest of
 * the list is one heading. */
static bool
read_headings(struct cli *cli, struct profile *profile, struct view list, json_t *headings)
{
    while (list.count > 0) {
        const size_t count =
            profile_column(profile, list) != NULL ? list.count : span_before_any(list, ",|，");
        const struct profile_column *column =
            source_column(cli, profile, text_trim((struct view){list.bytes, count}));
        if (column == NULL) {
            return false;
        }

        json_array_append_new(headings, json_string(column->heading));
        list = view_from(list, count);
        list = text_trim(view_from(list, text_begins_any(list, ",|，")));
    }
    return true;
}

/* Return the changes (meaning_table_change) that give a row the columns of `list`, or NULL
 * after an error. */
static json_t *
read_row(struct cli *cli, struct profile *profile, const json_t *row, struct view list)
{
    json_auto_t *headings = json_array();
    const bool is_none =
        text_is_any(list, "-|none|无") && profile_column(profile, list) == NULL;
    if (is_none && json_flag(row, "adds") &&
        json_array_size(json_object_get(row, "columns")) > 0) {
        (void)cli_fail(cli, "this row only gains columns; to stop reading one, type HEADING=-");
        return NULL;
    }
    if (!is_none && !read_headings(cli, profile, list, headings)) {
        return NULL;
    }

    json_t *changes = json_object();
    meaning_table_change(row, headings, changes);
    return changes;
}

/* Apply an answer in the form of --means or --column, or TEXT=routine or TEXT=warning.  A
 * heading may contain a colon too. */
static bool
apply_answer(struct cli *cli, struct profile *profile, const char *text)
{
    const size_t verdict = text_ends_any(text_view(text), "=routine|=warning");
    if (verdict > 0) {
        char *subject = xstrndup(text, strlen(text) - verdict);
        const bool is_routine = text_ends_any(text_view(text), "=routine") > 0;
        const bool is_accepted =
            source_answer(cli, profile, is_routine ? ANSWER_ROUTINE : ANSWER_WARNING, subject);
        free(subject);
        return is_accepted;
    }

    const struct view field = {(const uint8_t *)text, strcspn(text, ":")};
    return source_answer(cli, profile,
                         field_find(field) == FIELD_OPEN ? ANSWER_COLUMN : ANSWER_MEANS, text);
}

/* Return what a reply changes: an object for a row of the table, or the text of another answer.
 * Return NULL after an error. */
static json_t *
read_change(struct cli *cli, struct profile *profile, const json_t *trial, const char *reply)
{
    char *rest;
    const long long number = strtoll(reply, &rest, 10);
    const struct view list = text_trim(text_view(rest));
    JSON_EACH (row, json_object_get(trial, "meanings")) {
        if (json_number(row, "number") == number && list.count < strlen(rest)) {
            return read_row(cli, profile, row, list);
        }
    }

    if (strchr(reply, '=') == NULL) {
        (void)cli_fail(cli, "type y, n, or the number of a row, a blank and a column");
        return NULL;
    }
    return apply_answer(cli, profile, reply) ? json_string(reply) : NULL;
}

enum prompt_reply
prompt_ask(struct cli *cli, struct profile *profile, const json_t *trial, json_t *typed)
{
    if (json_array_size(typed) == 0 &&
        json_array_size(json_object_get(trial, "meanings")) > 0) {
        cli_print(
            cli,
            "To change a row, type its number and its columns, as in \"1 BGDH\", "
            "or \"1 -\" for none. A row of times, statuses or notes keeps its columns and adds "
            "yours.\nYou may also type HEADING=FIELD or FIELD:TEXT=MEANING.\n");
    }

    print_open(cli, trial);

    const bool is_complete = json_array_size(json_object_get(trial, "missing")) == 0;
    const char *question = is_complete ? _("Save this profile? [y/N] ")
                                       : _("Complete the profile, or press Enter to stop: ");
    for (;;) {
        char *reply = read_reply(cli, question);
        const bool confirms = is_complete && is_yes(reply);
        if (confirms || reply == NULL || reply[0] == '\0' ||
            text_is_any(text_view(reply), "n|no|否")) {
            free(reply);
            return confirms ? PROMPT_CONFIRMED : PROMPT_DECLINED;
        }

        json_t *change = is_yes(reply) ? NULL : read_change(cli, profile, trial, reply);
        json_auto_t *line = json_string_nocheck(reply);
        free(reply);
        if (change != NULL) {
            json_array_append_new(typed,
                                  json_pack("{s:O,s:o}", "line", line, "change", change));
            return PROMPT_CHANGED;
        }
    }
}

void
prompt_print_typed(struct cli *cli, const json_t *typed)
{
    JSON_EACH (answer, typed) {
        if (answer_at == 0) {
            cli_print(cli, "To go on later, repeat the command and paste your answers:\n");
        }
        fprintf(cli->out, "%s\n", json_text(answer, "line"));
    }
}

bool
prompt_replay(struct cli *cli, struct profile *profile, const json_t *typed)
{
    JSON_EACH (answer, typed) {
        const json_t *change = json_object_get(answer, "change");
        if (json_is_object(change)) {
            meaning_table_apply(profile, change);
        } else if (!apply_answer(cli, profile, json_string_value(change))) {
            return false;
        }
    }
    return true;
}
