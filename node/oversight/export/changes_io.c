#include "node/oversight/export/changes_io.h"

#include "proto/base.h"

#include "node/core/upgrade/entry.h"
#include "node/oversight/export/rows.h"

static enum status
lower_month(void *ctx, uint64_t index, struct view entry, const struct hash *leaf)
{
    int32_t *since = ctx, month = MONTHS_ALL;
    struct pb_box box;
    (void)index;
    (void)leaf;
    const enum status st = exch_open(&box, entry);
    const Hr__ExchEntry *exchange = box.message;
    if (st == STATUS_OK && exchange->what_case != HR__EXCH_ENTRY__WHAT__NOT_SET) {
        const int64_t at_ms = trail_date(exchange);
        month = trail_month_of(at_ms);
        month -= month > 0 && at_ms < trail_due_ms(month - 1);
    }
    pb_close(&box);
    *since = month < *since ? month : *since;
    return STATUS_OK;
}

/* Lower change->from to the first entry index in the log's exported files from the month
 * change->since on.  Returns false if one of these files is unreadable, or if such files should
 * exist but none does. */
static bool
find_first_row(const struct export_files *files, const struct export_head *head,
               struct export_change *change)
{
    static const char key[] = "/month=";
    char since[8], last[8];
    trail_month_name(change->since, since);
    trail_month_name(trail_month_of(head->last_ms), last);
    for (size_t i = 0; i < files->count; i++) {
        const struct export_file *file = &files->at[i];
        const char *month =
            file->entries && strcmp(file->log, head->log) == 0 ? strstr(file->name, key) : NULL;
        if (month == NULL || strcmp(month + strlen(key), since) < 0) {
            continue;
        }
        struct export_rows rows = {0};
        const bool readable =
            export_rows_open(files, file->name, ROWS_ENTRIES, &rows) == STATUS_OK &&
            export_rows_next(&rows) && rows.index != UINT64_MAX;
        change->from = readable && rows.index < change->from ? rows.index : change->from;
        export_rows_close(&rows);
        if (!readable) {
            return false;
        }
    }

    const bool was_removed = change->from == head->size && strcmp(last, since) >= 0;
    return !was_removed;
}

static bool
is_same_author(const char *origin, const char *other)
{
    return strncmp(origin, other, (size_t)(strrchr(origin, '/') - origin) + 1) == 0;
}

/* Set `since` of every log to the earliest among the logs of the same hospital.  A hospital's
 * logs are adjacent in `sources`. */
static void
share_months(const struct sources *sources, struct export_change *all)
{
    for (size_t first = 0, end = 0; first < sources->count;) {
        int32_t since = MONTHS_NONE;
        for (; end < sources->count &&
               is_same_author(sources->at[first].origin, sources->at[end].origin);
             end++) {
            since = all[end].since < since ? all[end].since : since;
        }
        while (first < end) {
            all[first++].since = since;
        }
    }
}

void
changes_find(struct store *store, const struct sources *sources,
             const struct export_heads *heads, const struct export_files *files,
             struct export_change *out)
{
    struct charter *charter = NULL;
    for (size_t i = 0; i < sources->count; i++) {
        const struct export_head *head = heads_find(heads, sources->at[i].origin);
        struct export_change *change = &out[i];
        change->since = MONTHS_NONE;
        const bool continues =
            head != NULL && files->has_duties == files->has_offers && head->month[0] == '\0' &&
            sources_open_held(store, head->log, &charter, &change->held, &change->root) ==
                STATUS_OK &&
            tail_continues(&change->held, head->size, &head->root) &&
            tail_read(&change->held, head->size, &change->root, lower_month, &change->since) ==
                STATUS_OK;
        change->since = continues ? change->since : MONTHS_ALL;
        change->from = continues ? head->size : 0;
    }

    charter_free(charter);
    share_months(sources, out);
    for (size_t i = 0; i < sources->count; i++) {
        const bool is_partial = out[i].since != MONTHS_ALL && out[i].since != MONTHS_NONE;
        if (is_partial &&
            !find_first_row(files, heads_find(heads, sources->at[i].origin), &out[i])) {
            out[i].since = MONTHS_ALL;
        }
    }
    share_months(sources, out);
}
