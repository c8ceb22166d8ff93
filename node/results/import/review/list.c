#include "node/results/import/review/list.h"

#include "crypto/sha256.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/report.h"

struct review_list
review_list_new(void)
{
    return (struct review_list){.arena = report_arena_new(SIZE_MAX / 2)};
}

void
review_list_free(struct review_list *list)
{
    report_arena_free(list->arena);
    free(list->rows);
}

/* Append a cell and a tab.  This avoids page_put, because it runs for every cell of the
 * list. */
static void
put_cell(struct page *page, const char *text)
{
    const size_t count = strlen(text);
    list_grow(&page->bytes, &page->capacity, page->size + count + 2, 1);
    memcpy(stpcpy(page->bytes + page->size, text), "\t", 2);
    page->size += count + 1;
}

void
review_hash(const char *const *texts, size_t count, size_t digits, char *out)
{
    struct page all = {0};
    struct hash hash;
    for (size_t i = 0; i < count; i++) {
        put_cell(&all, texts[i]);
    }
    sha256((const uint8_t *)all.bytes, all.size, &hash);
    free(all.bytes);
    for (size_t i = 0; i < digits; i++) {
        out[i] = "0123456789abcdef"[hash.bytes[i] % 16];
    }
    out[digits] = '\0';
}

static size_t
place_of(const struct review_list *list, const char *id)
{
    size_t at;
    LIST_PLACE(at, list->count, strcmp(list->rows[at]->cell[REVIEW_ID], id) < 0);
    return at;
}

struct review_line *
review_find(const struct review_list *list, const char *id)
{
    const size_t at = place_of(list, id);
    return at < list->count && review_says(list->rows[at], REVIEW_ID, id) ? list->rows[at]
                                                                          : NULL;
}

static struct review_line *
insert(struct review_list *list, size_t at)
{
    struct review_line *row = report_alloc(list->arena, sizeof *row);
    for (size_t k = 0; k < REVIEW_CELLS; k++) {
        row->cell[k] = "";
    }
    list_insert(&list->rows, &list->count, &list->room, at, sizeof(struct review_line *));
    return list->rows[at] = row;
}

struct review_line *
review_add(struct review_list *list, const char *cells[REVIEW_CELLS])
{
    char id[REVIEW_ID_DIGITS + 1];
    for (size_t k = 0; k < REVIEW_CELLS; k++) {
        cells[k] = cells[k] == NULL ? "" : cells[k];
    }
    review_hash(cells + REVIEW_KIND, REVIEW_PANEL - REVIEW_KIND, REVIEW_ID_DIGITS, id);
    struct review_line *row = review_find(list, id);
    if (row == NULL && list->count < REVIEW_ROWS_MAX) {
        row = insert(list, place_of(list, id));
        for (enum review_cell cell = 0; cell < REVIEW_CELLS; cell++) {
            review_set(list, row, cell, cell == REVIEW_ID ? id : cells[cell]);
        }
    }
    return row;
}

void
review_set(struct review_list *list, struct review_line *row, enum review_cell cell,
           const char *text)
{
    char shown[REVIEW_TEXT_CHARS];
    text_show(text_view(text), shown, sizeof shown);
    if (!review_says(row, cell, shown)) {
        row->cell[cell] = report_text(list->arena, text_view(shown));
    }
}

bool
review_says(const struct review_line *row, enum review_cell cell, const char *text)
{
    return strcmp(row->cell[cell], text) == 0;
}

const char *
review_sender(const struct review_line *row)
{
    return row
        ->cell[review_says(row, REVIEW_APPLICATION, "") ? REVIEW_SOURCE : REVIEW_APPLICATION];
}

bool
review_is_confirmed(const struct review_line *row)
{
    return review_says(row, REVIEW_SEEN, row->cell[REVIEW_ITEMS]);
}

bool
review_has_lapsed(const struct review_line *row)
{
    return row->cell[REVIEW_SEEN][0] != '\0' && !review_is_confirmed(row);
}

bool
review_is_disputed(const struct review_line *row)
{
    return row->cell[REVIEW_RIVAL][0] != '\0' && row->cell[REVIEW_SEEN][0] == '\0' &&
           review_says(row, REVIEW_ITEMS, row->cell[REVIEW_PUBLISHED]);
}

/* Cut a whole line of exactly `count` cells off *text. */
static bool
take_line(char **text, const char **cells, size_t count)
{
    for (size_t k = 0; k < count; k++) {
        char *end = *text + strcspn(*text, "\t\n");
        if (*end != (k + 1 < count ? '\t' : '\n')) {
            return false;
        }
        cells[k] = *text;
        *end = '\0';
        *text = end + 1;
    }
    return true;
}

void
review_put_rows(const struct review_list *list, struct page *out)
{
    for (size_t i = 0; i < list->count; i++) {
        for (size_t k = 0; k < REVIEW_SEEN; k++) {
            put_cell(out, list->rows[i]->cell[k]);
        }
        page_put(out, "%lld\n", list->rows[i]->count);
    }
}

bool
review_take_rows(struct review_list *list, char *text)
{
    const char *cells[REVIEW_SEEN + 1];
    while (text[0] != '\0') {
        if (!take_line(&text, cells, REVIEW_SEEN + 1)) {
            return false;
        }
        struct review_line *row = insert(list, list->count);
        memcpy(row->cell, cells, REVIEW_SEEN * sizeof *cells);
        row->count = strtoll(cells[REVIEW_SEEN], NULL, 10);
    }
    return true;
}

void
review_put_confirmation(const struct review_line *row, struct page *out)
{
    const char *const *cells = row->cell;
    page_put(out, "%s\t%s\t%s\t%s\t%s\t%s\n", cells[REVIEW_ID], cells[REVIEW_SEEN],
             cells[REVIEW_BY], cells[REVIEW_AT], cells[REVIEW_CODE], cells[REVIEW_NAME]);
}

bool
review_take_confirmations(struct review_list *list, char *text)
{
    const char *cells[6];
    while (text[0] != '\0') {
        if (!take_line(&text, cells, sizeof cells / sizeof *cells)) {
            return false;
        }
        struct review_line *row = review_find(list, cells[0]);
        if (row != NULL) {
            memcpy(row->cell + REVIEW_SEEN, cells + 1, 3 * sizeof *cells);
        }
    }
    return true;
}

void
review_index_confirmations(char *text, json_t *index)
{
    enum { ID, ITEMS, BY, AT, CODE, NAME, CELLS };
    const char *cells[CELLS];
    while (take_line(&text, cells, CELLS)) {
        json_t *rows = json_object_in(json_object_in(index, cells[CODE]), cells[NAME]);
        (void)json_set_text(rows, cells[ID], cells[ITEMS]);
    }
}
