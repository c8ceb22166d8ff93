/* huren policy items: the codes of the catalog, found by any name. */
#include <string.h>

#include "node/commands/cli.h"
#include "node/commands/packs.h"
#include "node/import/codes/catalog.h"
#include "node/rules/cli/policy.h"
#include "node/table/fold.h"
#include "proto/text.h"
#include "proto/words.h"

/* Whether the text contains the word, apart from case, blanks and brackets. */
static bool
has_word(const char *text, const char *word)
{
    struct folded f;
    size_t at = 0;
    fold(text_view(text), &at, &f);
    return text_has((struct view){f.upper, f.count}, word);
}

static bool
is_wanted(const struct catalog *c, const struct catalog_item *item, const char *word)
{
    size_t count;
    const struct catalog_name *names = catalog_names(c, &count);
    if (word[0] == '\0' || has_word(item->code, word) || has_word(item->name, word) ||
        has_word(item->name_en, word) || has_word(item->abbreviation, word) ||
        has_word(item->loinc, word)) {
        return true;
    }
    for (size_t i = 0; i < count; i++) {
        if (names[i].item == item && names[i].match == MATCH_NAME &&
            has_word(names[i].text, word)) {
            return true;
        }
    }
    return false;
}

static void
print_item(struct cli *cli, const struct catalog_item *item)
{
    if (cli->json) {
        json_t *o =
            json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s}", "item", item->code, "kind", item->kind,
                      "name_zh", item->name, "name_en", item->name_en, "abbreviation",
                      item->abbreviation, "specimen", item->specimen, "loinc", item->loinc);
        cli_answer_new(cli, o);
        return;
    }
    bool english = words_english();
    fprintf(cli->out, "%-24s %s%s%s\n", item->code, english ? item->name_en : item->name,
            item->abbreviation[0] != '\0' ? ", " : "", item->abbreviation);
}

int
cmd_policy_items(struct cli *cli, int argc, char **argv)
{
    const struct catalog_texts *tables = packs_tables(cli);
    struct catalog *c;
    struct folded f = {.count = 0};
    char word[FOLD_BYTES_MAX + 1] = "";
    size_t count, at = 0, found = 0;
    if (!cli_operands(cli, NULL, &argc, argv, 0, 1, "takes one word at most")) {
        return CLI_TROUBLE;
    }
    if (tables == NULL || catalog_new(tables->items, tables->names, &c) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "the built-in catalog cannot be read");
    }
    if (argc == 2) {
        fold(text_view(argv[1]), &at, &f);
        memcpy(word, f.upper, f.count);
    }
    const struct catalog_item *list = catalog_items(c, &count);
    for (size_t i = 0; i < count; i++) {
        if (is_wanted(c, &list[i], word)) {
            print_item(cli, &list[i]);
            found++;
        }
    }
    catalog_free(c);
    return found > 0 ? CLI_YES
                     : cli_error(cli, CLI_NO, "no item of the catalog has '%s' in its names",
                                 argv[1]);
}
