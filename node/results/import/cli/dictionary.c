/* import/cli/dictionary.c: huren map --orders, and the page that does the same.
 *
 * HOME/dictionary.csv keeps the newest table, from which the open questions are derived.
 * HOME/dictionary.json keeps what each code meant in the last table that had it, because a
 * hospital may upload its laboratory's and its radiology's orders in turn. */
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/home/state_file_io.h"
#include "node/core/table/open_io.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/orders.h"
#include "node/results/import/codes/dictionary.h"
#include "node/results/import/services.h"

#define DICTIONARY_FILE "dictionary.csv"

/* Read the stored dictionary.  *orders stays NULL if there is none.  False: see `error`. */
static bool
read_stored(const struct cli *cli, const struct ordered_book *book, json_t **orders,
            char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    uint8_t *bytes;
    size_t count;
    snprintf(path, sizeof path, "%s/" DICTIONARY_FILE, cli->home);
    const enum status st = file_read_own(path, IMPORT_FILE_BYTES_MAX, &bytes, &count, error);
    if (st == STATUS_OK) {
        *orders = dictionary_read(book, (struct view){bytes, count}, DICTIONARY_FILE, error);
        free(bytes);
    }
    return st == STATUS_NOT_FOUND || *orders != NULL;
}

static int
add_rows(struct cli *cli, json_t *rows)
{
    const char **cells = xcalloc(CODEMAP_CELLS * json_object_size(rows) + 1, sizeof *cells),
               *code;
    json_t *meaning;
    size_t count = 0;
    json_object_foreach(rows, code, meaning)
    {
        const char *const row[CODEMAP_CELLS] = {"", "order", code, json_string_value(meaning),
                                                "", ""};
        memcpy(cells + CODEMAP_CELLS * count++, row, sizeof row);
    }
    const int exit_code = map_add_rows(cli, cells, count, true);
    free(cells);
    return exit_code;
}

/* Store an order dictionary.  Its code map rows are written before its files, so that a failed
 * upload can simply be repeated. */
static int
store_locked(struct cli *cli, const char *name, struct view table)
{
    char error[FILE_ERROR_CHARS], path[FILE_PATH_CHARS_MAX];
    const struct ordered_book *book = orders_kept(cli);
    if (book == NULL) {
        return cli_error(cli, CLI_TROUBLE, "the built-in catalog cannot be read");
    }

    json_auto_t *orders = dictionary_read(book, table, name, error), *former = NULL;
    if (orders == NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    /* A damaged stored dictionary is no error, because it is replaced below. */
    (void)read_stored(cli, book, &former, error);
    snprintf(path, sizeof path, "%s/dictionary.json", cli->home);
    json_auto_t *said = json_object();
    json_object_update_new(said, state_file_peek(path, IMPORT_FILE_BYTES_MAX));

    json_auto_t *rows = dictionary_rows(book, orders, former, said);
    if (add_rows(cli, rows) != CLI_YES) {
        return CLI_TROUBLE;
    }
    if (state_file_write(path, said, JSON_COMPACT, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    snprintf(path, sizeof path, "%s/" DICTIONARY_FILE, cli->home);
    return write_or_say(cli, path, table, 0644, true);
}

static int
store(struct cli *cli, const char *name, struct view table)
{
    if (cli->member[0] != '\0') {
        return cli_error(
            cli, CLI_TROUBLE,
            "only the host can change rows of this kind, because they hold for the whole node");
    }
    const int lock = lock_or_say(cli, MAP_LOCK);
    if (lock < 0) {
        return CLI_TROUBLE;
    }
    const int code = store_locked(cli, name, table);
    (void)close(lock);
    return code;
}

int
dictionary_upload(struct cli *cli, struct view file)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = memcpy(xcalloc(file.count + 1, 1), file.bytes, file.count);
    const char *name = _("the table");
    const int code =
        table_decode(name, dictionary_is_heading, &bytes, &file.count, error) == STATUS_OK
            ? store(cli, name, (struct view){bytes, file.count})
            : cli_error(cli, CLI_TROUBLE, "%s", error);
    free(bytes);
    return code;
}

bool
dictionary_stored(struct cli *cli, json_t **orders)
{
    char error[FILE_ERROR_CHARS];
    const struct ordered_book *book = orders_kept(cli);
    if (book == NULL) {
        return cli_fail(cli, "the built-in catalog cannot be read");
    }
    return read_stored(cli, book, orders, error) || cli_fail(cli, "%s", error);
}

int
dictionary_show(struct cli *cli, const char *changed, const json_t *sent, json_t **survey)
{
    json_auto_t *orders = NULL;
    if (!dictionary_stored(cli, &orders)) {
        return CLI_TROUBLE;
    }

    const struct ordered_book *book = orders_kept(cli);
    *survey = dictionary_survey(book, orders, sent);
    json_t *questions = json_object_get(*survey, "questions");
    if (changed[0] != '\0') {
        json_array_insert_new(questions, 0,
                              json_pack("{s:s,s:i}", "name", changed, "orders", 1));
    }

    for (size_t i = 0; i < json_array_size(questions) && i < DICTIONARY_QUESTIONS_SHOWN; i++) {
        json_t *question = json_array_get(questions, i);
        if (json_has_text(question, "name") && json_object_get(question, "choices") == NULL) {
            json_object_set_new(question, "choices",
                                ordered_choices(book, json_text(question, "name")));
        }
    }
    return CLI_YES;
}

static void
print_survey(struct cli *cli, const json_t *survey)
{
    const json_t *questions = json_object_get(survey, "questions");
    cli_print(cli, "%lld orders: %zu understood, %zu skipped as drugs or fees, %lld open\n",
              json_number(survey, "orders"),
              json_array_size(json_object_get(survey, "understood")),
              json_array_size(json_object_get(survey, "skipped")), json_number(survey, "open"));
    JSON_EACH (question, questions) {
        char shown[300];
        const bool is_word = json_has_text(question, "word");
        text_show(text_view(json_text(question, is_word ? "word" : "name")), shown,
                  sizeof shown);
        if (is_word) {
            cli_print(cli, "  What does the word %s mean? Orders: %lld\n", shown,
                      json_number(question, "orders"));
        } else {
            cli_print(cli, "  Which tests does %s include?\n", shown);
        }
    }

    if (json_array_size(questions) > 0) {
        cli_print(cli, "Answer on the page Order dictionary, or with huren map NAME TEST+TEST "
                       "--system order and huren map WORD MEANING --system word\n");
    }
}

int
map_dictionary(struct cli *cli, const char *path)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    if (table_open(path, IMPORT_FILE_BYTES_MAX, dictionary_is_heading, &bytes, &count, error) !=
        STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    const int code = store(cli, path, (struct view){bytes, count});
    free(bytes);
    json_auto_t *survey = NULL;
    if (code != CLI_YES || dictionary_show(cli, "", NULL, &survey) != CLI_YES) {
        return CLI_TROUBLE;
    }

    if (cli->json) {
        json_t *skipped = json_object_get(survey, "skipped");
        JSON_EACH (order, skipped) {
            json_array_set_new(skipped, order_at,
                               json_pack("{s:s,s:b}", "name", json_text(order, "name"), "drug",
                                         json_says(order, "skipped", "drug")));
        }
        cli_answer(cli, survey);
    } else {
        print_survey(cli, survey);
    }
    return CLI_YES;
}
