/* import/cli/map.c: checks new rows of the code map, and makes those of exact names. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/commands/form_revision.h"
#include "node/core/commands/own_members.h"
#include "node/core/commands/short_form.h"
#include "node/results/import/advice.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/orders.h"
#include "node/results/import/services.h"
#include "proto/json/json_read.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

/* Is every part of this order known?  False: an error was written. */
static bool
check_order(struct cli *cli, const char *order)
{
    const struct ordered_book *book = orders_kept(cli);
    json_auto_t *list = json_array();
    if (book != NULL) {
        ordered_read_names(book, text_view(order), list);
    }
    return ordered_are_known(book, list) ||
           cli_fail(cli, "the catalog has no item or panel '%s'; huren catalog lists them",
                    order);
}

int
map_add_checked(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped)
{
    const bool is_clinic = cli->member[0] != '\0';
    const size_t bytes = rows * CODEMAP_CELLS * sizeof *cells;
    const char **own = memcpy(xmalloc(bytes), cells, bytes);
    bool ok = own_members_check(cli);
    for (const char **row = own; ok && row < own + rows * CODEMAP_CELLS; row += CODEMAP_CELLS) {
        const bool names_tests = strcmp(row[1], "order") == 0 && strcmp(row[3], "-") != 0;
        ok = !names_tests || check_order(cli, row[3]);
        if (ok && is_clinic && text_is_any(text_trim(text_view(row[1])), "order|member")) {
            ok = cli_fail(
                cli, "only the host can change rows of this kind, because they hold for the "
                     "whole node");
        }
        row[0] = is_clinic ? cli->member : row[0]; /* A clinic explains only its own codes. */
    }
    const int code = ok ? map_add_rows(cli, own, rows, is_unmapped) : CLI_TROUBLE;
    free(own);
    return code;
}

static bool
is_as_seen(struct cli *cli, const char *const *row, const json_t *seen)
{
    const struct ordered_book *book = orders_kept(cli);
    json_auto_t *now =
        book == NULL ? NULL : codemap_revision(ordered_map(book), cli->member, row);
    return form_revision_check(cli, seen, now) == CLI_YES;
}

int
map_add(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped,
        const json_t *const *seen)
{
    const int lock = lock_or_say(cli, MAP_LOCK);
    if (lock < 0) {
        return CLI_TROUBLE;
    }

    bool is_current = true;
    for (size_t i = 0; seen != NULL && is_current && i < rows; i++) {
        is_current = seen[i] == NULL || is_as_seen(cli, cells + i * CODEMAP_CELLS, seen[i]);
    }

    const int code = is_current ? map_add_checked(cli, cells, rows, is_unmapped) : CLI_NO;
    (void)close(lock);
    return code;
}

/* Only the operator may replace a "-", so an automatic run leaves such a code alone. */
static bool
is_accepted(const json_t *code, bool automatic)
{
    return json_flag(code, "certain") && !(automatic && json_flag(code, "gained"));
}

/* Print the exact matches among the codes, and add their rows to `cells`.  Returns how many. */
static size_t
list_exact(struct cli *cli, const struct codemap *m, const json_t *codes, bool automatic,
           const char **cells)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(codes); i++) {
        json_t *code = json_array_get(codes, i);
        const struct catalog_item *item =
            catalog_by_code(codemap_catalog(m), text_view(json_text(code, "suggestion")));
        if (item == NULL || !is_accepted(code, automatic)) {
            continue;
        }
        const char *const row[CODEMAP_CELLS] = {
            json_text(code, "sender"),     json_text(code, "system"),
            json_text(code, "local_code"), item->code,
            json_text(code, "only_unit"),  json_text(code, "only_specimen")};
        memcpy(cells + CODEMAP_CELLS * count++, row, sizeof row);
        if (cli->json) {
            cli_answer_new(cli, json_incref(code));
        } else {
            fprintf(cli->out, "%s %s %s %s = %s %s\n", row[0], row[2], json_text(code, "name"),
                    json_text(code, "unit"), item->code,
                    words_english() ? item->name_en : item->name);
        }
    }
    return count;
}

/* The unmapped codes of what is stored, as an array; NULL: an error was written. */
static json_t *
stored_codes(struct cli *cli, bool only_newest)
{
    struct cli listing = *cli;
    listing.json = true;
    listing.answers = json_array();
    if (import_list_unmapped(&listing, only_newest) != CLI_YES) {
        json_decref(listing.answers);
        listing.answers = NULL;
    }
    cli->said = cli->said || listing.said;
    return listing.answers;
}

static int
add_for_any_member(struct cli *cli, const char *const *cells, size_t rows)
{
    const int lock = lock_or_say(cli, MAP_LOCK);
    if (lock < 0) {
        return CLI_TROUBLE;
    }
    const int code = map_add_rows(cli, cells, rows, true);
    (void)close(lock);
    return code;
}

/* Add the rows of the exact matches among `codes`. */
static int
add_exact_of(struct cli *cli, const json_t *codes, bool automatic, bool dry_run)
{
    size_t all = json_array_size(codes);
    const char **cells = xcalloc(CODEMAP_CELLS * all + 1, sizeof *cells);
    struct codemap *m = codes != NULL ? codemap_load(cli, NULL, 0) : NULL;
    size_t count = m == NULL ? 0 : list_exact(cli, m, codes, automatic, cells);
    int code = m == NULL               ? CLI_TROUBLE
               : dry_run || count == 0 ? CLI_YES
                                       : add_for_any_member(cli, cells, count);
    if (code == CLI_YES && !cli->json && !automatic) {
        cli_print(cli, "%zu of %zu unmapped codes can be matched by name\n", count, all);
    }
    codemap_free(m);
    free(cells);
    return code;
}

int
map_exact(struct cli *cli, bool only_newest, bool dry_run)
{
    json_auto_t *codes = stored_codes(cli, only_newest);
    return add_exact_of(cli, codes, false, dry_run);
}

bool
map_before_import(struct cli *cli, const json_t *codes)
{
    size_t matched = 0;
    JSON_EACH (code, codes) {
        matched += is_accepted(code, true);
    }
    if (matched == 0) {
        return true;
    }

    if (!cli->json) {
        struct page note = {0};
        page_put(&note, "%s",
                 _("These tests are mapped by their names (`map: exact` in "
                   "config.yaml). Please check them:\n"));
        short_form_print(cli->out, &note);
    }
    return add_exact_of(cli, codes, true, false) == CLI_YES;
}
