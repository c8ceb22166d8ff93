#include "node/import/cli/unmapped.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "node/commands/files.h"
#include "node/rules/page.h"
#include "proto/list.h"
#include "proto/text.h"
#include "proto/words.h"

enum { CODES_MAX = 100000, PARTS = 7, PART_BYTES = 256 };
enum part { SENDER, SYSTEM, CODE, NAME, UNIT, SPECIMEN, SUGGESTION };

struct entry {
    char part[PARTS][PART_BYTES];
    bool other_specimen, gained;
    uint32_t count;
};

struct unmapped_list {
    struct entry *entries; /* sorted by what names them */
    size_t count, room;
    bool lost;
};

struct unmapped_list *
unmapped_new(void)
{
    return calloc(1, sizeof(struct unmapped_list));
}

void
unmapped_free(struct unmapped_list *l)
{
    if (l != NULL) {
        free(l->entries);
        free(l);
    }
}

/* By sender, system, code, and specimen where that is why the code does not help. */
static int
compare(const struct entry *a, const struct entry *b)
{
    for (size_t i = SENDER; i <= CODE; i++) {
        int c = strcmp(a->part[i], b->part[i]);
        if (c != 0) {
            return c;
        }
    }
    return a->other_specimen != b->other_specimen ? (a->other_specimen ? 1 : -1)
           : a->other_specimen                    ? strcmp(a->part[SPECIMEN], b->part[SPECIMEN])
                                                  : 0;
}

void
unmapped_add(struct unmapped_list *l, const struct import_unmapped *u)
{
    struct entry e = {.other_specimen = u->other_specimen, .gained = u->gained, .count = 1};
    const struct view parts[PARTS] = {u->sender,
                                      text_view(u->system),
                                      text_view(u->code),
                                      text_view(u->name),
                                      text_view(u->unit),
                                      text_view(u->specimen),
                                      text_view(u->suggestion == NULL ? "" : u->suggestion)};
    for (size_t i = 0; i < PARTS; i++) {
        text_show(parts[i], e.part[i], PART_BYTES);
    }
    size_t at;
    LIST_PLACE(at, l->count, compare(&e, &l->entries[at]) > 0);
    if (at < l->count && compare(&e, &l->entries[at]) == 0) {
        l->entries[at].count++;
    } else if (l->count < CODES_MAX &&
               list_insert(&l->entries, &l->count, &l->room, at, sizeof *l->entries)) {
        l->entries[at] = e;
    } else {
        l->lost = true;
    }
}

static int
by_count(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;
    return x->count != y->count ? (x->count < y->count ? 1 : -1) : compare(x, y);
}

static void
print_json(struct cli *cli, const struct entry *e)
{
    static const char *const names[PARTS] = {"sender", "system",   "local_code", "name",
                                             "unit",   "specimen", "suggestion"};
    json_t *o = json_object();
    for (size_t i = 0; i < PARTS; i++) {
        (void)json_object_set_new(o, names[i], json_string(e->part[i]));
    }
    (void)json_object_set_new(o, "only_specimen", /* a row for it must name it */
                              json_string(e->other_specimen ? e->part[SPECIMEN] : ""));
    (void)json_object_set_new(o, "results", json_integer(e->count));
    cli_answer_new(cli, o);
}

/* A cell of the code map, quoted if it must be; "*" for nothing. */
static void
print_cell(struct cli *cli, const char *text)
{
    if (strpbrk(text, ",;\"\t") == NULL) {
        fputs(text[0] == '\0' ? "*" : text, cli->out);
        return;
    }
    fputc('"', cli->out);
    for (; *text != '\0'; text++) {
        fputs(*text == '"' ? "\"\"" : (char[2]){*text, '\0'}, cli->out);
    }
    fputc('"', cli->out);
}

static void
print_row(struct cli *cli, const struct entry *e)
{
    const char *item = e->part[SUGGESTION];
    fprintf(cli->out, _("# %u results: %s%s%s%s%s%s\n"), (unsigned)e->count, e->part[NAME],
            e->part[UNIT][0] != '\0' ? ", " : "", e->part[UNIT],
            e->part[SPECIMEN][0] != '\0' ? ", " : "", e->part[SPECIMEN],
            e->gained ? _(" (mapped to \"-\", but the catalog has this name now; write no to "
                          "keep it unmapped)")
            : item[0] != '\0' ? ""
            : strcmp(e->part[SYSTEM], "LN") == 0
                ? _(" (LOINC: look up in which specimen it is measured)")
                : _(" (no item of the catalog has this name)"));
    for (size_t i = SENDER; i <= CODE; i++) {
        print_cell(cli, e->part[i]);
        fputc(',', cli->out);
    }
    fprintf(cli->out, "%s,,", item[0] == '\0' ? "-" : item);
    if (e->other_specimen && e->part[SPECIMEN][0] != '\0') {
        print_cell(cli, e->part[SPECIMEN]);
    }
    fputc('\n', cli->out);
}

bool
unmapped_write(struct cli *cli, struct unmapped_list *l, const char *path)
{
    static const enum part before[] = {SENDER, SYSTEM, CODE};
    struct page p = {.size = 0};
    qsort(l->entries, l->count, l->count == 0 ? 0 : sizeof *l->entries, by_count);
    page_put(&p, "sender,system,local_code,item,unit,specimen,%s,%s\n", _("name of the test"),
             _("number of results"));
    for (size_t i = 0; i < l->count; i++) {
        const struct entry *e = &l->entries[i];
        for (size_t k = 0; k < sizeof before / sizeof *before; k++) {
            page_put_csv(&p, e->part[before[k]][0] == '\0' ? "*" : e->part[before[k]]);
            page_put(&p, ",");
        }
        page_put(&p, "%s,,", e->part[SUGGESTION][0] == '\0' ? "-" : e->part[SUGGESTION]);
        page_put_csv(&p, e->other_specimen ? e->part[SPECIMEN] : "");
        page_put(&p, ",");
        page_put_csv(&p, e->part[NAME]);
        page_put(&p, ",%u\n", (unsigned)e->count);
    }
    char *text;
    enum status st = page_finish(&p, &text);
    int code =
        book_or_say(cli, path, _("Check each item; \"-\" says that the catalog has none."), st,
                    text, false);
    return code == CLI_YES && !l->lost;
}

bool
unmapped_print(struct cli *cli, struct unmapped_list *l)
{
    if (l->count > 0) {
        qsort(l->entries, l->count, sizeof *l->entries, by_count);
    }
    if (!cli->json) {
        cli_print(cli, "# Check each item; \"-\" says that the catalog has none.\n");
        fputs("sender,system,local_code,item,unit,specimen\n", cli->out);
    }
    for (size_t i = 0; i < l->count; i++) {
        (cli->json ? print_json : print_row)(cli, &l->entries[i]);
    }
    return !l->lost;
}
