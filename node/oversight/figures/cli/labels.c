#include "node/oversight/figures/cli/labels.h"

#include "proto/base.h"

#include "node/core/net/call.h"

enum { TOGETHER_MAX = 500 /* the most log entries that one RPC asks about */ };

static void
take_answer(void *ctx, struct view json)
{
    json_array_append_new(ctx, json_loadb((const char *)json.bytes, json.count, 0, NULL));
}

/* Ask the daemon about each [log, index] pair in `entries`, and append one object for each to
 * `answers`.  All logs must belong to one network. */
static int
ask(struct cli *cli, json_t *entries, bool named, json_t *answers)
{
    const size_t count = json_array_size(entries);
    int code = CLI_YES;
    for (size_t from = 0; code == CLI_YES && from < count; from += TOGETHER_MAX) {
        const char *log = json_string_value(json_array_get(json_array_get(entries, from), 0));
        json_t *some = json_array();
        for (size_t i = from; i < count && i < from + TOGETHER_MAX; i++) {
            json_array_append(some, json_array_get(entries, i));
        }
        json_auto_t *args = json_pack("{s:s%,s:o,s:b}", "network", log, strcspn(log, "/"),
                                      "entries", some, "named", named);
        struct call_sink sink = {.ctx = answers, .data = take_answer};
        code = call_run_sink(cli, &(struct call){.command = "entries", .args = args}, &sink);
    }

    /* Answers are matched by position, so none may be missing. */
    if (code == CLI_YES && json_array_size(answers) != count) {
        return cli_error(cli, CLI_TROUBLE, "%s", _(status_text(STATUS_NO_MEMORY)));
    }
    return code;
}

static void
add_entry(json_t *entries, const char *log, uint64_t entry)
{
    json_array_append_new(entries, json_pack("[sI]", log, (json_int_t)entry));
}

static void
copy_text(const json_t *object, const char *name, char out[FIGURES_KEY_CHARS])
{
    text_show(text_view(json_text(object, name)), out, FIGURES_KEY_CHARS);
}

int
figures_name_persons(struct cli *cli, struct figures_table *table)
{
    json_auto_t *entries = json_array(), *answers = json_array();
    for (size_t i = 0; i < table->count; i++) {
        if (table->rows[i].log[0] != '\0') {
            add_entry(entries, table->rows[i].log, table->rows[i].entry);
            add_entry(entries, table->rows[i].log, table->rows[i].oldest_entry);
        }
    }

    const int code = ask(cli, entries, true, answers);
    for (size_t i = 0, k = 0; code == CLI_YES && i < table->count; i++) {
        if (table->rows[i].log[0] != '\0') {
            /* Erasing a patient also erases the staff number stored with that patient's
             * entries.  If the newest entry has none, use the oldest. */
            const bool erased = !json_has_text(json_array_get(answers, k), "person");
            copy_text(json_array_get(answers, k + erased), "person", table->rows[i].person);
            k += 2;
        }
    }
    return code;
}

int
figures_describe(struct cli *cli, struct figures_case *cases, size_t count, bool named,
                 const struct price_list *prices)
{
    json_auto_t *entries = json_array(), *answers = json_array();
    for (size_t i = 0; i < count; i++) {
        add_entry(entries, cases[i].log, cases[i].entry);
        add_entry(entries, cases[i].log, cases[i].person_entry);
    }

    const int code = ask(cli, entries, named, answers);
    for (size_t i = 0; code == CLI_YES && i < count; i++) {
        struct figures_case *figures_case = &cases[i];
        const json_t *decision = json_array_get(answers, 2 * i);
        copy_text(decision, "issuer", figures_case->issuer);
        copy_text(decision, "encounter", figures_case->encounter);
        copy_text(json_array_get(answers, 2 * i + 1), "person", figures_case->person);
        figures_case->examined_s = json_number(decision, "examined");
        figures_case->fen = prices == NULL
                                ? -1
                                : trail_price(prices, price_item(json_text(decision, "item")),
                                              figures_case->at_ms);
    }
    return code;
}
