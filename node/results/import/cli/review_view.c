#include "node/results/import/cli/review_view.h"

#include "node/results/import/services.h"
#include "proto/list.h"

enum { REPORTS_FOR_A_PAGE = 2000 };

void
review_key(const struct review_line *row, const char *items, char key[REVIEW_KEY_CHARS])
{
    char *at = key + 1 + REVIEW_ID_DIGITS;
    /* The leading letter keeps a spreadsheet from converting the key to a number. */
    snprintf(key, REVIEW_KEY_CHARS, "k%s", row->cell[REVIEW_ID]);
    review_hash(&items, 1, REVIEW_HASH_DIGITS, at);
    review_hash(row->cell + REVIEW_SEEN, 3, REVIEW_HASH_DIGITS, at + REVIEW_HASH_DIGITS);
}

char *
review_label(const struct review_cache *cache, const char *items)
{
    struct page page = {0};
    for (size_t n; *items != '\0'; items += n + (items[n] != '\0')) {
        n = strcspn(items, " ");
        const struct catalog_item *item = catalog_by_code(
            codemap_catalog(cache->catalog), (struct view){(const uint8_t *)items, n});
        page_markup(&page, page.size > 0 ? "; " : "");
        if (item != NULL) {
            page_put(&page, "%s ", words_english() ? item->name_en : item->name);
        }
        page_put(&page, "%.*s", (int)n, items);
    }
    return page_take(&page);
}

static const char *
list_of(const struct review_cache *cache, const struct review_line *row)
{
    const char *kind = row->cell[REVIEW_KIND], *items = row->cell[REVIEW_ITEMS];
    if (strcmp(kind, "unused") == 0) {
        const struct view first = {(const uint8_t *)items, strcspn(items, " ")};
        const struct catalog_item *item =
            catalog_by_code(codemap_catalog(cache->catalog), first);
        kind = item == NULL ? "laboratory" : item->kind;
    }
    return strcmp(kind, "laboratory") == 0 || strcmp(kind, "order") == 0 ? kind : "imaging";
}

/* Does `search` occur in the texts that the hospital sends for this row, or in the labels of
 * its items? */
static bool
is_found(const struct review_cache *cache, const struct review_line *row, const char *search)
{
    bool found = search[0] == '\0';
    for (size_t k = REVIEW_MEMBER; !found && k <= REVIEW_PANEL; k++) {
        found = text_has_nocase(text_view(row->cell[k]), search);
    }
    char *label = found ? NULL : review_label(cache, row->cell[REVIEW_ITEMS]);
    found = found || text_has_nocase(text_view(label), search);
    free(label);
    return found;
}

static int
compare_rows(const void *a, const void *b)
{
    const struct review_line *one = *(struct review_line *const *)a,
                             *other = *(struct review_line *const *)b;
    if (review_is_confirmed(one) != review_is_confirmed(other)) {
        return review_is_confirmed(one) ? 1 : -1;
    }
    if (one->count != other->count) {
        return one->count > other->count ? -1 : 1;
    }
    const int order = strcmp(one->cell[REVIEW_CODE], other->cell[REVIEW_CODE]);
    return order != 0 ? order : strcmp(one->cell[REVIEW_ID], other->cell[REVIEW_ID]);
}

static json_t *
remark_of(const struct review_cache *cache, const struct review_line *row)
{
    const bool has_results = !text_is_any(text_view(row->cell[REVIEW_KIND]), "order|unused");
    const bool has_item = !text_is_any(text_view(row->cell[REVIEW_ITEMS]), "-|?");
    json_t *remark;
    char *label = NULL;

    if (row->cell[REVIEW_REFUSED][0] != '\0') {
        remark =
            json_sprintf(_("Its results stay unmapped: %s."), _(row->cell[REVIEW_REFUSED]));
    } else if (has_results && has_item && review_says(row, REVIEW_PUBLISHED, "")) {
        remark = json_string(
            _("Its results are still unmapped. Apply the mappings on the page of the "
              "quarantine; if that does not help, check their unit and specimen."));
    } else if (review_has_lapsed(row)) {
        label = review_label(cache, row->cell[REVIEW_SEEN]);
        remark = json_sprintf(_("It was confirmed as %s."), label);
    } else if (review_is_disputed(row)) {
        label = review_label(cache, row->cell[REVIEW_RIVAL]);
        remark = json_sprintf(_("Its results are now read as %s."), label);
    } else {
        label = review_label(
            cache, review_says(row, REVIEW_ITEMS, "?") ? row->cell[REVIEW_NEAREST] : "");
        remark = json_sprintf("%s%s", label[0] == '\0' ? "" : _("Nearest items: "), label);
    }

    free(label);
    return remark;
}

static json_t *
shown_row(const struct review_cache *cache, const struct review_line *row)
{
    static const char *const names[REVIEW_CELLS] = {
        [REVIEW_CODE] = "code", [REVIEW_NAME] = "name",         [REVIEW_PANEL] = "panel",
        [REVIEW_UNIT] = "unit", [REVIEW_INTERVAL] = "interval", [REVIEW_RULE] = "sender"};
    char key[REVIEW_KEY_CHARS], *label = review_label(cache, row->cell[REVIEW_ITEMS]);
    const char *const *cell = row->cell;
    review_key(row, cell[REVIEW_ITEMS], key);
    json_t *json = json_pack(
        "{s:s,s:s,s:s,s:I,s:o,s:b}", "key", key, "list", list_of(cache, row), "items", label,
        "count", (json_int_t)row->count, "remark", remark_of(cache, row), "is_open",
        cell[REVIEW_NAME][0] != '\0' && strchr(cell[REVIEW_ITEMS], '?') == NULL);
    for (size_t k = 0; k < REVIEW_CELLS; k++) {
        if (names[k] != NULL) {
            json_set_text(json, names[k], cell[k]);
        }
    }

    /* The code map row applies to any sender, so show the actual one. */
    if (!json_has_text(json, "sender")) {
        json_set_text(json, "sender", review_sender(row));
    }

    char specimen[REVIEW_TEXT_CHARS];
    snprintf(specimen, sizeof specimen, "%s %s %s", cell[REVIEW_SPECIMEN], cell[REVIEW_SIDE],
             cell[REVIEW_METHOD]);
    const struct view trimmed = text_trim(text_view(specimen));
    json_object_set_new(json, "specimen",
                        json_stringn((const char *)trimmed.bytes, trimmed.count));
    if (review_says(row, REVIEW_PUBLISHED, "") && !review_says(row, REVIEW_ITEMS, "-") &&
        !review_says(row, REVIEW_ITEMS, cell[REVIEW_SUGGESTED])) {
        char *suggestion = review_label(cache, cell[REVIEW_SUGGESTED]);
        json_set_text(json, "suggestion", suggestion);
        free(suggestion);
    }
    if (review_is_confirmed(row)) {
        json_set_text(json, "by", cell[REVIEW_BY]);
        json_set_number(json, "at", strtoll(cell[REVIEW_AT], NULL, 10));
    }

    free(label);
    return json;
}

static json_t *
catalog_for(const struct review_cache *cache, const char *list)
{
    size_t count;
    const struct catalog_item *items = catalog_items(codemap_catalog(cache->catalog), &count);
    json_t *labels = json_array();
    for (const struct catalog_item *item = items; item < items + count; item++) {
        if (list == NULL ||
            strcmp(list, strcmp(item->kind, "laboratory") == 0 ? "imaging" : "laboratory") !=
                0) {
            char *label = review_label(cache, item->code);
            json_array_append_new(labels, json_string(label));
            free(label);
        }
    }
    return labels;
}

static void
count_in(json_t *shown, const char *name, long long count)
{
    json_set_number(shown, name, json_number(shown, name) + count);
}

int
review_show(struct cli *cli, const struct review_query *query, json_t **shown)
{
    struct review_cache cache;
    const bool ok = review_open(&cache, cli, query->reads_reports ? REPORTS_FOR_A_PAGE : 0);
    struct review_line **found = xcalloc(cache.list.count + 1, sizeof(struct review_line *));
    size_t count = 0;
    *shown =
        ok ? json_pack("{s:[],s:b}", "rows", "is_partial", json_flag(cache.head, "is_partial"))
           : NULL;
    for (size_t i = 0; ok && i < cache.list.count; i++) {
        struct review_line *row = cache.list.rows[i];
        if (!review_is_own(&cache, row)) {
            continue;
        }
        const bool has_task = review_has_lapsed(row) || review_is_disputed(row);
        const char *list = list_of(&cache, row);
        const bool is_listed = query->list == NULL || strcmp(query->list, list) == 0 ||
                               (has_task && strcmp(query->list, "tasks") == 0);
        if (is_listed && is_found(&cache, row, query->search)) {
            found[count++] = row;
        }
        count_in(*shown, list, 1);
        count_in(*shown, "tasks", has_task);
        count_in(*shown, "named", row->cell[REVIEW_NAME][0] != '\0');
        count_in(*shown, "confirmed", review_is_confirmed(row));

        const long long results = review_says(row, REVIEW_KIND, "order") ? 0 : row->count;
        count_in(*shown, "results", results);
        count_in(*shown, "confirmed_results", review_is_confirmed(row) ? results : 0);
    }

    list_sort(found, query->rows_max > 0 ? count : 0, sizeof(struct review_line *),
              compare_rows);
    const size_t first = query->first < count ? query->first : 0;
    for (size_t i = first; i < count && i - first < query->rows_max; i++) {
        json_array_append_new(json_object_get(*shown, "rows"), shown_row(&cache, found[i]));
    }

    json_object_set_new(*shown, "catalog",
                        ok && query->lists_catalog ? catalog_for(&cache, query->list) : NULL);
    json_set_number(*shown, "first", first);
    json_set_number(*shown, "found", count);
    free(found);
    review_close(&cache);
    return ok ? CLI_YES : CLI_TROUBLE;
}
