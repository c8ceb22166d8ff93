#include "node/results/import/cli/unmapped.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "node/core/commands/files.h"
#include "node/core/table/spreadsheet.h"
#include "node/results/import/codes/matcher.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"

enum { CODES_MAX = 100000, PARTS = 7, PART_BYTES = 256, ADVICE_CHARS = 2048 };
enum part { SENDER, SYSTEM, CODE, NAME, UNIT, SPECIMEN, SUGGESTION };

struct entry {
    char part[PARTS][PART_BYTES];
    bool other_specimen, by_unit, gained, certain;
    bool disputed; /* The code's results are certainly of different items. */
    const char *refused, *reason;
    const struct catalog_item *nearest[MATCH_NEAREST_MAX];
    size_t nearest_count;
    uint32_t count;    /* of the results that were read */
    uint32_t reviewed; /* of all that the review has counted */
};

struct unmapped_list {
    struct entry *entries; /* sorted by what names them */
    size_t count, room;
    bool lost;
};

struct unmapped_list *
unmapped_new(void)
{
    return xcalloc(1, sizeof(struct unmapped_list));
}

void
unmapped_free(struct unmapped_list *l)
{
    if (l != NULL) {
        free(l->entries);
        free(l);
    }
}

static const char *
only_specimen(const struct entry *e)
{
    return e->other_specimen ? e->part[SPECIMEN] : "";
}

static const char *
only_unit(const struct entry *e)
{
    return e->by_unit ? e->part[UNIT] : "";
}

/* Entries are ordered by the conditions of their rows. */
static int
compare(const struct entry *a, const struct entry *b)
{
    for (size_t i = SENDER; i <= CODE; i++) {
        int c = strcmp(a->part[i], b->part[i]);
        if (c != 0) {
            return c;
        }
    }
    int c = strcmp(only_specimen(a), only_specimen(b));
    return c != 0 ? c : strcmp(only_unit(a), only_unit(b));
}

/* Count a further result of an entry.  One row will serve both, so they must not disagree. */
static void
merge(struct entry *kept, const struct entry *next)
{
    uint32_t count = kept->count + 1;
    if (next->certain && !kept->certain && !kept->disputed &&
        strcmp(kept->part[NAME], next->part[NAME]) == 0) {
        *kept = *next;
    } else if (next->certain && strcmp(kept->part[SUGGESTION], next->part[SUGGESTION]) != 0) {
        kept->certain = false;
        kept->disputed = true;
    }
    kept->count = count;
}

/* One answer about an unknown word serves all names of examinations that contain it.  A name of
 * which nothing is understood is asked about as a whole. */
static bool
ask_for_word(const struct import_unmapped *u, struct entry *e)
{
    if (u->query == NULL || u->query->examined == NULL || u->certain || u->refused != NULL) {
        return false;
    }
    const struct examinations reading = examinations_read(u->query->examined);
    const struct examinations name = examinations_named(u->name);
    if (reading.unknown[0] == '\0' || !examinations_say_something(&name)) {
        return false;
    }
    snprintf(e->part[SYSTEM], PART_BYTES, "word");
    snprintf(e->part[CODE], PART_BYTES, "%s", reading.unknown);
    e->part[SUGGESTION][0] = '\0';
    return true;
}

/* `reviewed` is 0 for a result that was read. */
static void
add(struct unmapped_list *l, const struct import_unmapped *u, uint32_t reviewed)
{
    struct entry e = {.other_specimen = u->other_specimen,
                      .by_unit = u->by_unit,
                      .gained = u->gained,
                      .certain = u->certain && reviewed == 0,
                      .refused = u->refused,
                      .reason = u->reason,
                      .count = reviewed == 0 ? 1 : reviewed,
                      .reviewed = reviewed};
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
    const bool is_word = ask_for_word(u, &e);
    size_t at;
    LIST_PLACE(at, l->count, compare(&e, &l->entries[at]) > 0);
    struct entry *kept =
        at < l->count && compare(&e, &l->entries[at]) == 0 ? &l->entries[at] : NULL;
    if (kept != NULL && reviewed != 0) {
        kept->reviewed += reviewed;
        kept->count = MAX(kept->count, kept->reviewed);
    } else if (kept != NULL) {
        merge(kept, &e);
    } else if (l->count < CODES_MAX) {
        list_insert(&l->entries, &l->count, &l->room, at, sizeof *l->entries);
        if (u->suggestion == NULL && !is_word) {
            e.nearest_count = match_nearest(u->names, u->query, e.nearest);
        }
        l->entries[at] = e;
    } else {
        l->lost = true;
    }
}

void
unmapped_add(struct unmapped_list *l, const struct import_unmapped *u)
{
    add(l, u, 0);
}

void
unmapped_add_reviewed(struct unmapped_list *l, const struct import_unmapped *u,
                      uint32_t results)
{
    add(l, u, results);
}

static int
by_count(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;
    return x->count != y->count ? (x->count < y->count ? 1 : -1) : compare(x, y);
}

/* The code map skips a row with "?", so pasting the list unread maps no result by a guess. */
static const char *
item_cell(const struct entry *e)
{
    return e->part[SUGGESTION][0] != '\0' ? e->part[SUGGESTION] : "?";
}

/* Say why the code's item was refused, and which items are nearest. */
static const char *
advice_of(const struct entry *e, char out[ADVICE_CHARS])
{
    out[0] = '\0';
    if (strcmp(e->part[SYSTEM], "word") == 0) {
        snprintf(out, ADVICE_CHARS, "%s",
                 _("This word in names of examinations is unknown. Write known words for it, "
                   "such as 胸部 or 增强, or ignore if it does not change the examination."));
    } else if (e->refused != NULL) {
        snprintf(out, ADVICE_CHARS, _("The code means %s, but %s. "), e->refused, e->reason);
    }
    for (size_t i = 0; i < e->nearest_count; i++) {
        const struct catalog_item *item = e->nearest[i];
        size_t n = strlen(out);
        snprintf(out + n, ADVICE_CHARS - n, "%s%s %s", i == 0 ? _("Nearest items: ") : " | ",
                 item->code, words_english() ? item->name_en : item->name);
    }
    return out;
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
                              json_string(only_specimen(e)));
    char advice[ADVICE_CHARS];
    json_t *nearest = json_array();
    for (size_t i = 0; i < e->nearest_count; i++) {
        (void)json_array_append_new(nearest, json_string(e->nearest[i]->code));
    }
    (void)json_object_set_new(o, "only_unit", json_string(only_unit(e)));
    (void)json_object_set_new(o, "certain", json_boolean(e->certain));
    if (e->gained) {
        (void)json_object_set_new(o, "gained", json_true());
    }
    (void)json_object_set_new(o, "nearest", nearest);
    (void)json_object_set_new(o, "advice", json_string(advice_of(e, advice)));
    (void)json_object_set_new(o, "results", json_integer(e->count));
    cli_answer_new(cli, o);
}

/* A cell of the code map, quoted if it must be; "*" for nothing. */
static void
print_cell(struct cli *cli, const char *text)
{
    if (strpbrk(text, ",;\"\t") == NULL) {
        fprintf(cli->out, "%s%s", spreadsheet_guard(text), text[0] == '\0' ? "*" : text);
        return;
    }
    fprintf(cli->out, "\"%s", spreadsheet_guard(text));
    for (; *text != '\0'; text++) {
        fputs(*text == '"' ? "\"\"" : (char[2]){*text, '\0'}, cli->out);
    }
    fputc('"', cli->out);
}

static const char *
remark_of(const struct entry *e)
{
    if (e->gained) {
        return _(" (mapped to \"-\", but the catalog has this name now; write no to "
                 "keep it unmapped)");
    }
    if (e->part[SUGGESTION][0] != '\0' || strcmp(e->part[SYSTEM], "word") == 0) {
        return "";
    }
    if (strcmp(e->part[SYSTEM], "LN") == 0 && e->refused == NULL) {
        return _(" (LOINC: look up in which specimen it is measured)");
    }
    return _(" (replace the ? by an item, or by - if none is right)");
}

static void
print_row(struct cli *cli, const struct entry *e)
{
    char advice[ADVICE_CHARS];
    const char *item = item_cell(e);
    fprintf(cli->out, _("# %u results: %s%s%s%s%s%s\n"), (unsigned)e->count, e->part[NAME],
            e->part[UNIT][0] != '\0' ? ", " : "", e->part[UNIT],
            e->part[SPECIMEN][0] != '\0' ? ", " : "", e->part[SPECIMEN], remark_of(e));
    if (advice_of(e, advice)[0] != '\0') {
        fprintf(cli->out, "# %s\n", advice);
    }
    for (size_t i = SENDER; i <= CODE; i++) {
        print_cell(cli, e->part[i]);
        fputc(',', cli->out);
    }
    fprintf(cli->out, "%s,", item);
    if (e->by_unit) {
        print_cell(cli, e->part[UNIT]);
    }
    fputc(',', cli->out);
    if (e->other_specimen && e->part[SPECIMEN][0] != '\0') {
        print_cell(cli, e->part[SPECIMEN]);
    }
    fputc('\n', cli->out);
}

bool
unmapped_write(struct cli *cli, struct unmapped_list *l, const char *path)
{
    char advice[ADVICE_CHARS];
    struct page p = {.size = 0};
    list_sort(l->entries, l->count, sizeof *l->entries, by_count);
    page_put(&p, "sender,system,local_code,item,unit,specimen,%s,%s,note\n",
             _("name of the test"), _("number of results"));
    for (size_t i = 0; i < l->count; i++) {
        const struct entry *e = &l->entries[i];
        for (size_t k = SENDER; k <= CODE; k++) {
            page_put_csv(&p, e->part[k][0] == '\0' ? "*" : e->part[k]);
            page_put(&p, ",");
        }
        page_put(&p, "%s,", item_cell(e));
        page_put_csv(&p, only_unit(e));
        page_put(&p, ",");
        page_put_csv(&p, only_specimen(e));
        page_put(&p, ",");
        page_put_csv(&p, e->part[NAME]);
        page_put(&p, ",%u,", (unsigned)e->count);
        page_put_csv(&p, advice_of(e, advice));
        page_put(&p, "\n");
    }
    int code =
        book_or_say(cli, path, _("Check each item; \"-\" says that the catalog has none."),
                    page_take(&p), false);
    return code == CLI_YES && !l->lost;
}

bool
unmapped_print(struct cli *cli, struct unmapped_list *l)
{
    list_sort(l->entries, l->count, sizeof *l->entries, by_count);
    if (!cli->json) {
        cli_print(cli, "# Check each item; \"-\" says that the catalog has none.\n");
        fputs("sender,system,local_code,item,unit,specimen\n", cli->out);
    }
    for (size_t i = 0; i < l->count; i++) {
        (cli->json ? print_json : print_row)(cli, &l->entries[i]);
    }
    return !l->lost;
}
