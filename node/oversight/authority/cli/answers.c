#include "node/oversight/authority/cli/answers.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/core/commands/output.h"
#include "node/core/home/file_io.h"
#include "node/core/table/open_io.h"
#include "node/core/table/write_io.h"
#include "node/oversight/authority/other_texts.h"
#include "node/oversight/authority/table_record.h"
#include "node/results/rules/cli/packs.h"
#include "proto/text.h"
#include "proto/words.h"

enum { ANSWER_CHARS = 256 };

bool
answers_load(struct cli *cli, const struct charter *c, const char *map, struct names **out)
{
    const struct catalog_texts *tables = packs_tables(cli);
    char error[FILE_ERROR_CHARS + 512];
    uint8_t *bytes = NULL;
    size_t count;
    *out = NULL;
    enum status st = names_new(tables->items, tables->names, out);
    for (size_t i = 0; st == STATUS_OK && i < charter_member_count(c); i++) {
        const Hr__MemberRow *m = charter_member_at(c, i);
        st = names_add_member(*out, m->institution, m->name);
    }
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE, "%s", status_text(st));
    } else {
        st = table_open(map, SHEET_BYTES_MAX, names_is_heading, &bytes, &count, error);
        if (st == STATUS_OK && count > 0) {
            st = names_read_map(*out, (struct view){bytes, count}, map, error, sizeof error);
        }
        free(bytes);
        if (st == STATUS_OK || st == STATUS_NOT_FOUND) {
            return true;
        }
        cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    names_free(*out);
    *out = NULL;
    return false;
}

/* ---- asking ----------------------------------------------------------------- */

static bool
keep(struct cli *cli, const struct names *names, const char *map)
{
    char error[FILE_ERROR_CHARS];
    size_t count;
    char *text = names_write_map(names, &count);
    const struct view csv = {(const uint8_t *)text, count};
    const enum status st =
        table_is_book(map)
            ? workbook_write(map, _("What names in tables mean"), csv, false, error)
            : file_write(map, csv, 0644, true, error);
    free(text);
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return st == STATUS_OK;
}

static void
put_quoted(struct page *page, const char *before, const char *text)
{
    page_put(page, "%s\"", before);
    page_put_foreign(page, text);
    page_put(page, "\"");
}

static bool
has_open_names(const struct rounds *rounds)
{
    for (size_t i = 0; i < rounds->unknown_count; i++) {
        if (!rounds_text(rounds, rounds->unknown[i].text, &(struct round_text){0})) {
            return true;
        }
    }
    return false;
}

/* Return what the answer "no" to a section does, or NULL if it has no pass to fail. */
static char *
effect_of_denial(const struct rounds *rounds, const struct round_text *text)
{
    const bool may_be_more = has_open_names(rounds);
    if (text->passes == NULL) {
        return may_be_more ? xstrdup(_("Also fail any passes that it governs, once the other "
                                       "questions are answered"))
                           : NULL;
    }

    struct page page = {0};
    char *effect = record_effect(text->passes);
    page_put(&page, "%s%s", effect,
             may_be_more ? _("; and any that it governs once the other questions are answered")
                         : "");
    free(effect);
    return page_take(&page);
}

static void
print_sheet(FILE *out, const char *sheet)
{
    char shown[NAME_SHEET_BYTES];
    if (text_show(text_view(sheet), shown, sizeof shown) > 0) {
        fprintf(out, "[%s] ", shown);
    }
}

/* Write a text of the table with the question about it. */
static void
print_text_question(FILE *out, const struct rounds *rounds, uint32_t line,
                    const struct round_text *text, const char *end)
{
    struct page page = {0};
    page_put(&page, _("Line %u: "), (unsigned)line);
    put_quoted(&page, "", text->said);
    if (text->beside[0] != '\0') {
        put_quoted(&page, _(", beside "), text->beside);
    }

    page_put(&page, "%s", _(": "));
    char *denial = text->question == ROUND_SECTION ? effect_of_denial(rounds, text) : NULL;
    if (text->question == ROUND_MARK) {
        page_put(&page, "%s",
                 _("What does this mark mean in this table? yes: passed; no: failed; -: "
                   "no result"));
    } else if (denial != NULL) {
        page_put(&page, _("What follows from this text? yes: %s. no: %s"),
                 _("Keep the results as written"), denial);
    } else {
        page_put(&page,
                 _("Huren does not act on this text. If it changes a filled cell, correct "
                   "the table; otherwise answer %s"),
                 text->question == ROUND_NOTE ? NAME_NONE : "yes");
    }

    print_sheet(out, text->sheet);
    fprintf(out, "%s%s", page.bytes, end);
    fflush(out);
    free(page.bytes);
    free(denial);
}

static void
print_question(struct cli *cli, const struct names *names, const struct unknown_name *u,
               const char *proposal)
{
    char text[NAME_BYTES_MAX * 2];
    text_show(text_view(u->text), text, sizeof text);
    print_sheet(cli->out, u->sheet);
    cli_print(
        cli,
        u->kind == NAME_INSTITUTION
            ? N_("Line %u: which member is \"%s\"? Its code or name; ? lists them; - if it is "
                 "none; -- if no other unknown hospital of this table is one either")
        : u->kind == NAME_ITEM ? N_("Line %u: which item is \"%s\"? Its code or name (see "
                                    "huren policy items); - if "
                                    "the catalog has none")
        : u->kind == NAME_ORGANISER
            ? N_("Line %u: who is \"%s\"? national, provincial, city, county or "
                 "consortium; - if its rounds do not count")
            : N_("Line %u: what does \"%s\" mean? yes: passed; no: failed; -: no result"),
        (unsigned)u->line, text);
    if (proposal[0] != '\0') {
        fprintf(cli->out, " [%s %s]", proposal,
                names_text(names, u->kind, proposal, words_english()));
    }
    fputs(": ", cli->out);
    fflush(cli->out);
}

static void
list_members(struct cli *cli, const struct names *names)
{
    const char *code, *name;
    for (size_t i = 0; names_member(names, i, &code, &name); i++) {
        fprintf(cli->out, "  %-20s %s\n", code, name);
    }
}

/* Ask until there is an answer that fits; false at the end of the input.  *no_others is set
 * when all further hospitals are none of ours. */
static bool
ask(struct cli *cli, struct names *names, const struct rounds *rounds,
    const struct unknown_name *u, bool *no_others)
{
    struct round_text text;
    char line[ANSWER_CHARS], code[NAME_CODE_BYTES];
    const char *proposal = names_suggest(names, u->kind, u->text);
    for (;;) {
        if (rounds_text(rounds, u->text, &text)) {
            print_text_question(cli->out, rounds, u->line, &text, ": ");
        } else {
            print_question(cli, names, u, proposal);
        }
        if (fgets(line, sizeof line, stdin) == NULL) {
            fputc('\n', cli->out);
            return false;
        }
        line[strcspn(line, "\r\n")] = '\0';
        *no_others = u->kind == NAME_INSTITUTION && strcmp(line, "--") == 0;
        if (u->kind == NAME_INSTITUTION && strcmp(line, "?") == 0) {
            list_members(cli, names);
            continue;
        }
        const char *given = *no_others ? NAME_NONE : line[0] == '\0' ? proposal : line;
        if (given[0] != '\0' && names_find(names, u->kind, given, 0, code) &&
            names_answer(names, u->kind, u->text, code, NAME_JUST_ANSWERED) == STATUS_OK) {
            return true;
        }
        cli_print(cli, "\"%s\" is not known here.\n", line);
    }
}

/* Ask for hospitals first, then for items and so on. */
static bool
ask_all(struct cli *cli, struct names *names, const char *map, const struct rounds *rounds)
{
    bool no_others = false;
    for (size_t i = 0; i < NAME_KINDS * rounds->unknown_count; i++) {
        const struct unknown_name *u = &rounds->unknown[i % rounds->unknown_count];
        if (u->kind != (enum name_kind)(i / rounds->unknown_count)) {
            continue;
        }
        bool good = no_others && u->kind == NAME_INSTITUTION
                        ? names_answer(names, u->kind, u->text, NAME_NONE,
                                       NAME_JUST_ANSWERED) == STATUS_OK
                        : ask(cli, names, rounds, u, &no_others);
        if (!good || !keep(cli, names, map)) {
            return false;
        }
    }
    return true;
}

/* ---- listing ---------------------------------------------------------------- */

static void
list(struct cli *cli, const struct names *names, const struct rounds *rounds)
{
    output_set_prose(cli->bytes, false); /* The user copies these rows into a table. */
    for (size_t i = 0; i < rounds->unknown_count; i++) {
        const struct unknown_name *u = &rounds->unknown[i];
        const char *proposal = names_suggest(names, u->kind, u->text);
        struct round_text text;
        const bool is_text = rounds_text(rounds, u->text, &text);
        if (is_text) {
            print_text_question(cli->err, rounds, u->line, &text, "\n");
        }
        if (cli->json) {
            json_t *o = json_pack("{s:s,s:s,s:s,s:s,s:i}", "unknown", names_kind(u->kind),
                                  "name", u->text, "proposal", proposal, "sheet", u->sheet,
                                  "line", (int)u->line);
            if (is_text) {
                json_set_text(o, "text", text.said);
            }
            cli_answer_new(cli, o);
        } else {
            struct page row = {0};
            names_put_row(&row, u->kind, u->text, proposal);
            fputs(row.bytes, cli->out);
            free(row.bytes);
        }
    }
}

bool
answers_ask(struct cli *cli, struct names *names, const char *map, const struct rounds *rounds)
{
    if (!cli->json && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1) {
        return ask_all(cli, names, map, rounds) ||
               (cli_error(cli, CLI_NO, "names are not answered; nothing was added"), false);
    }
    list(cli, names, rounds);
    cli_error(cli, CLI_NO,
              "%zu names are not known here: complete the rows above, add them to %s, and try "
              "again (code -: does not count)",
              rounds->unknown_count, map);
    return false;
}

/* ---- remembered answers ---- */

/* Return what people call the member or item of a code, or else the code. */
static const char *
label_of(const struct names *names, enum name_kind kind, const char *code)
{
    const char *name = names_text(names, kind, code, words_english());
    if (strcmp(code, NAME_NONE) == 0) {
        return _("It does not count here");
    }
    return name[0] != '\0' ? name : code;
}

void
answers_tell(struct cli *cli, const struct names *names, const char *map, bool of_failures)
{
    const struct name *one;
    for (size_t i = 0; (one = names_at(names, i)) != NULL; i++) {
        if (one->used_at != 0 && one->source == NAME_REMEMBERED &&
            one->decides_failure == of_failures) {
            cli_error(
                cli, CLI_YES,
                of_failures
                    ? N_("line %u: whether a failure counts depends on the answer \"%s\": %s "
                         "(change it in %s)")
                    : N_("line %u uses the answer \"%s\": %s (change it in %s)"),
                (unsigned)one->used_at, one->text, label_of(names, one->kind, one->code), map);
        }
    }
}

void
answers_record(const struct names *names, const struct rounds *rounds, json_t *record)
{
    const struct name *one;
    for (size_t i = 0; (one = names_at(names, i)) != NULL; i++) {
        if (one->used_at == 0) {
            continue;
        }

        struct round_text text;
        const bool is_text = rounds_text(rounds, one->text, &text);
        if (is_text && text.question != ROUND_MARK) {
            record_ruling(record, text.sheet, text.said,
                          strcmp(one->code, "no") == 0 ? text.passes : NULL);
            continue;
        }

        const char *means = one->code;
        if (strcmp(means, NAME_NONE) != 0 && one->kind == NAME_INSTITUTION) {
            means = label_of(names, one->kind, means);
        } else if (one->kind == NAME_INSTITUTION) {
            means = RECORD_NOT_OURS;
        } else if (strcmp(means, NAME_NONE) == 0 && one->kind == NAME_RESULT) {
            means = RECORD_NO_RESULT;
        }

        struct page said = {0};
        page_put(&said, "%s", is_text ? text.said : one->text);
        if (text.beside[0] != '\0') {
            page_put(&said, " (%s)", text.beside);
        }
        record_answer(record, said.bytes, means);
        free(said.bytes);
    }

    const char *stranger;
    json_t *unused;
    json_object_foreach(rounds->strangers, stranger, unused)
    {
        record_answer(record, stranger, RECORD_NOT_OURS);
    }
}

/* ---- on a page -------------------------------------------------------------- */

static struct review_question *
review_text(const struct rounds *rounds, uint32_t line, const char *key,
            const struct round_text *text, struct review *review)
{
    static const char *const questions[] = {
        [ROUND_SECTION] = N_("What follows from this title, heading or remark?"),
        [ROUND_NOTE] = N_("Huren does not act on this text. Does it change a filled cell?"),
        [ROUND_MARK] = N_("What does this mark mean in this table?")};
    struct review_question *q = review_ask(review, text->sheet, line, names_kind(NAME_RESULT),
                                           key, _(questions[text->question]));
    q->is_closed = true;
    free(q->said);
    q->said = xstrdup(text->said);
    text_show(text_view(text->beside), q->row, sizeof q->row);
    if (text->question == ROUND_MARK) {
        review_offer(q, "yes", _("passed"));
        review_offer(q, "no", _("FAILED"));
        review_offer(q, NAME_NONE, _("No result"));
        return q;
    }

    const bool is_section = text->question == ROUND_SECTION;
    char *denial = is_section ? effect_of_denial(rounds, text) : NULL;
    review_offer(q, is_section ? "yes" : NAME_NONE, _("Keep the results as written"));
    if (denial != NULL) {
        review_offer(q, "no", denial);
    }
    review_offer_correction(q);
    free(denial);
    return q;
}

/* Ask what a name means.  `proposal` is a code to offer, or "". */
static struct review_question *
review_name(const struct names *names, const struct rounds *rounds, enum name_kind kind,
            const char *sheet, uint32_t line, const char *text, const char *proposal,
            struct review *review)
{
    static const char *const questions[NAME_KINDS] = {
        [NAME_INSTITUTION] = N_("Which hospital is this?"),
        [NAME_ITEM] =
            N_("Which item is this? If it is a whole programme, give each of its items "
               "a result in the table."),
        [NAME_ORGANISER] = N_("Who organised this round?"),
        [NAME_RESULT] = N_("Does this mean passed?")};
    struct round_text other;
    if (rounds_text(rounds, text, &other)) {
        return review_text(rounds, line, text, &other, review);
    }

    struct review_question *q =
        review_ask(review, sheet, line, names_kind(kind), text, _(questions[kind]));
    if (kind == NAME_ORGANISER) {
        review_offer(q, "national", _("The national centre"));
        review_offer(q, "provincial", _("The provincial centre"));
        review_offer(q, "city", _("The city's centre"));
        review_offer(q, "county", _("The county's centre"));
        review_offer(q, "consortium", _("The consortium's leading hospital"));
    } else if (kind == NAME_RESULT) {
        review_offer(q, "yes", _("passed"));
        review_offer(q, "no", _("FAILED"));
    }
    if (proposal[0] != '\0') {
        review_offer(q, proposal, label_of(names, kind, proposal));
    }
    review_offer(q, NAME_NONE, _("It does not count here"));
    if (kind == NAME_ITEM) {
        review_offer(q, REVIEW_CORRECT, _("It is several items; I will correct the table"));
    }
    return q;
}

/* Add the used answers that decide a failure, or the others.  Return whether the official has
 * yet to see one of them. */
static bool
review_used(const struct names *names, const struct rounds *rounds, bool of_failures,
            struct review *review)
{
    const struct name *one;
    bool is_unseen = false;
    for (size_t i = 0; (one = names_at(names, i)) != NULL; i++) {
        if (one->used_at == 0 || one->decides_failure != of_failures) {
            continue;
        }
        struct review_question *q = review_name(names, rounds, one->kind, one->sheet,
                                                one->used_at, one->text, one->code, review);
        is_unseen |= one->source == NAME_REMEMBERED;

        /* The same note may concern other cells in this table, so it is asked anew. */
        struct round_text text;
        const bool is_text = rounds_text(rounds, one->text, &text);
        if (is_text && text.question != ROUND_MARK && one->source == NAME_REMEMBERED) {
            continue;
        }
        strcpy(q->chosen, one->code);
        if (!is_text) {
            q->question =
                of_failures
                    ? _("Whether a failure counts depends on this earlier answer. Is it right?")
                    : _("Is this earlier answer still right?");
        }
    }
    return is_unseen;
}

bool
answers_review(const struct names *names, const struct rounds *rounds, struct review *review)
{
    const bool hides_failure = review_used(names, rounds, true, review);
    for (size_t i = 0; i < rounds->unknown_count; i++) {
        const struct unknown_name *u = &rounds->unknown[i];
        (void)review_name(names, rounds, u->kind, u->sheet, u->line, u->text,
                          names_suggest(names, u->kind, u->text), review);
    }
    if (!review_used(names, rounds, false, review) && !hides_failure &&
        rounds->unknown_count == 0) {
        review_drop_questions(review);
    }
    return review->question_count > 0;
}

bool
answers_take(struct cli *cli, struct names *names, const char *map,
             const struct review_answer *answers, size_t count, bool has_draft)
{
    char code[NAME_CODE_BYTES], before[NAME_CODE_BYTES];
    for (size_t i = 0; i < count; i++) {
        if (strcmp(answers[i].means, REVIEW_CORRECT) == 0) {
            continue;
        }

        enum name_kind kind = NAME_INSTITUTION;
        while (kind < NAME_KINDS && strcmp(names_kind(kind), answers[i].subject) != 0) {
            kind++;
        }
        const bool is_known =
            kind < NAME_KINDS && names_find(names, kind, answers[i].means, 0, code);
        if (is_known && has_draft && names_find(names, kind, answers[i].text, 0, before) &&
            strcmp(before, NAME_NONE) != 0 && strcmp(before, code) != 0) {
            return cli_fail(cli,
                            "The draft may have results that rest on the earlier answer about "
                            "\"%s\". To change that answer, discard the draft, and upload its "
                            "tables again.",
                            answers[i].text);
        }
        if (!is_known ||
            names_answer(names, kind, answers[i].text, code, NAME_JUST_ANSWERED) != STATUS_OK) {
            cli_error(cli, CLI_YES,
                      "the answer \"%s\" is not a name or code that is known here",
                      answers[i].means); /* its question comes again */
        }
    }
    return count == 0 || keep(cli, names, map);
}

bool
answers_go_on(struct cli *cli, enum charter_kind kind, const struct review_answer *answers,
              size_t count)
{
    struct page texts = {0};
    for (size_t i = 0; i < count; i++) {
        if (strcmp(answers[i].means, REVIEW_CORRECT) == 0) {
            const struct view text = other_key_text(answers[i].text);
            page_put(&texts, "%s\"%.*s\"", texts.size == 0 ? "" : _("; "), (int)text.count,
                     (const char *)text.bytes);
        }
    }

    const bool goes_on = texts.size == 0;
    if (!goes_on && kind == CHARTER_QUALITY) {
        cli_error(cli, CLI_NO,
                  "Nothing was entered. For each test that %s concerns, write %s or %s into a "
                  "cell of its own. Then upload the table again.",
                  texts.bytes, "合格", "不合格");
    } else if (!goes_on) {
        cli_error(
            cli, CLI_NO,
            "Nothing was entered. In each row that %s concerns, write %s under the heading "
            "%s, or correct its time limit. Then upload the table again.",
            texts.bytes, "否", "是否互认");
    }
    free(texts.bytes);
    return goes_on;
}
