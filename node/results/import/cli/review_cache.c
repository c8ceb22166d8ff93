#include "node/results/import/cli/review_cache.h"

#include <sys/stat.h>

#include "node/core/commands/files.h"
#include "node/core/commands/own_members.h"
#include "node/core/commands/version.h"
#include "node/core/home/file_io.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/orders.h"
#include "node/results/import/cli/published.h"
#include "node/results/import/review/files_io.h"
#include "node/results/import/review/rows.h"
#include "node/results/rules/cli/packs.h"
#include "proto/json/json_set.h"
#include "proto/pbcheck.h"
#include "proto/report.h"

enum { FILE_BYTES_MAX = 512 * 1024 * 1024, REPORTS_AT_ONCE = 50000, NAMED_MAX = 10 };

/* Read a file into the list's arena.  A missing file gives "".  On failure, return NULL and
 * fill `error`. */
static char *
read_text(struct review_cache *cache, const char *name, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    uint8_t *bytes = NULL;
    size_t count = 0;
    snprintf(path, sizeof path, "%s/%s", cache->cli->home, name);
    const enum status st = file_read_own(path, FILE_BYTES_MAX, &bytes, &count, error);
    char *text = report_alloc(cache->list.arena, count + 1);
    if (st == STATUS_OK) {
        memcpy(text, bytes, count);
    }
    free(bytes);
    return st == STATUS_OK || st == STATUS_NOT_FOUND ? text : NULL;
}

static void
start_anew(struct review_cache *cache)
{
    json_decref(cache->head);
    cache->head = json_pack("{s:s,s:b}", "release", version_release, "is_partial", true);
    cache->list.count = 0;
}

/* Load the cache.  Discard it if it is damaged, or is from another release, which may interpret
 * names differently. */
static void
read_cache(struct review_cache *cache)
{
    char error[FILE_ERROR_CHARS], *text = read_text(cache, REVIEW_LIST, error);
    char *end = text == NULL ? NULL : strchr(text, '\n');
    cache->head = end == NULL ? NULL : json_loadb(text, (size_t)(end - text), 0, NULL);
    if (end == NULL || !json_says(cache->head, "release", version_release) ||
        !review_take_rows(&cache->list, end + 1) ||
        json_number(cache->head, "rows") != (json_int_t)cache->list.count) {
        start_anew(cache);
    }
}

/* Write a cache file.  Errors such as a full disk are ignored, because a missing cache only
 * costs time. */
static void
write_cache(const struct review_cache *cache, const char *name, const json_t *head,
            const struct review_list *rows)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS],
        *line = json_dumps(head, JSON_COMPACT);
    struct page page = {0};
    page_put(&page, "%s\n", line);
    review_put_rows(rows, &page);
    snprintf(path, sizeof path, "%s/" REVIEW_FOLDER, cache->cli->home);
    (void)mkdir(path, 0700);
    snprintf(path, sizeof path, "%s/%s", cache->cli->home, name);
    (void)!file_write(path, (struct view){(const uint8_t *)page.bytes, page.size}, 0600, true,
                      error);
    free(page.bytes);
    free(line);
}

struct reading {
    struct ingest in;
    size_t left; /* reports that may still be read */
    bool is_partial, has_read, needs_items;
};

/* Add a network's unread reports to the list.  Every network gets the same reports, so only
 * those of the first are counted.  A correction is not counted if an earlier run saw the
 * version that it replaces. */
static enum status
read_network(struct review_cache *cache, struct reading *reading, bool is_first)
{
    struct importer *im = reading->in.importer;
    json_t *places = json_object_in(cache->head, "next");
    const json_int_t counted =
        json_flag(cache->head, "is_partial") ? 0 : json_number(places, im->network);
    for (bool has_more = true; has_more;) {
        const json_int_t from = json_number(places, im->network);
        json_auto_t *page = NULL;
        TRY(published_fetch_from(im, "all", from, &page));

        /* The log is shorter than the cache expects, so an older store was restored. */
        if (page != NULL && from > json_number(page, "size")) {
            start_anew(cache);
            reading->is_partial = reading->has_read = true;
            return STATUS_OK;
        }
        JSON_EACH (facts, json_object_get(page, "reports")) {
            struct pb_box box;
            const json_int_t replaces = json_number(facts, "replaces");
            const bool repeats = !is_first || json_flag(facts, "is_copy") ||
                                 (replaces >= 0 && replaces < counted);
            if (pb_open(&box, &hr__report__descriptor, im->blobs[facts_at], REPORT_BYTES_MAX) ==
                STATUS_OK) {
                reading->needs_items |=
                    review_note(&cache->list, &reading->in.options, box.message,
                                json_object_get(facts, "reading"), repeats);
            }
            pb_close(&box);
            reading->left -= reading->left > 0;
        }
        const json_int_t next = json_number(page, "next");
        const bool has_moved = next > from, is_behind = next < json_number(page, "size");
        json_set_number(places, im->network, has_moved ? next : from);
        reading->has_read |= has_moved;
        reading->is_partial |= reading->left == 0 && is_behind;
        has_more = reading->left > 0 && has_moved && is_behind;
    }
    return STATUS_OK;
}

static bool
read_reports(struct review_cache *cache, struct reading *reading)
{
    struct importer *im = reading->in.importer;
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct view blobs[RETRY_AT_ONCE];
    enum status st = config_load(im->cli->home, &config, error, sizeof error);
    im->blobs = blobs;
    for (size_t i = 0; st == STATUS_OK && i < config->network_count; i++) {
        im->network = config->networks[i].name;
        st = read_network(cache, reading, i == 0);
    }

    importer_forget_blobs(im);
    im->blobs = NULL;
    im->network = NULL;
    config_free(config);
    reading->has_read |= reading->is_partial != json_flag(cache->head, "is_partial");
    json_set_flag(cache->head, "is_partial", reading->is_partial);
    if (st != STATUS_OK && !im->cli->said) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    return st == STATUS_OK;
}

/* Return a number that changes with everything that decides a row's items. */
static json_int_t
current_stamp(const struct review_cache *cache)
{
    return review_stamp(cache->cli->home) ^ (json_int_t)packs_tables(cache->cli)->items.count;
}

static bool
refresh(struct review_cache *cache, size_t reports_max)
{
    const json_int_t stamp = current_stamp(cache);
    struct reading reading = {.left = reports_max,
                              .needs_items = json_number(cache->head, "stamp") != stamp};
    if (reports_max == 0 && !reading.needs_items) {
        return true;
    }

    /* Act as the host, because the cache holds the rows of all members. */
    struct cli host = *cache->cli;
    host.member[0] = '\0';
    json_auto_t *orders = NULL;
    bool ok = ingest_begin(&reading.in, &host, INGEST_REQUEST) &&
              (reports_max == 0 || read_reports(cache, &reading));
    if (ok && reading.needs_items && (ok = dictionary_stored(&host, &orders))) {
        review_explain(&cache->list, &reading.in.options, orders_kept(&host), orders);
        json_set_number(cache->head, "stamp", stamp);
    }
    if (ok && (reading.needs_items || reading.has_read)) {
        json_set_number(cache->head, "rows", cache->list.count);
        write_cache(cache, REVIEW_LIST, cache->head, &cache->list);
    }

    ingest_end(&reading.in);
    cache->cli->said = host.said;
    return ok;
}

void
review_follow_confirmations(struct review_cache *cache)
{
    struct cli host = *cache->cli;
    host.member[0] = '\0';
    struct ingest in = {0};
    bool is_open = false, ok = true;
    for (size_t i = 0; ok && i < cache->list.count; i++) {
        struct review_line *row = cache->list.rows[i];
        if (review_says(row, REVIEW_REFUSED, "")) {
            continue;
        }
        ok = is_open || ingest_begin(&in, &host, INGEST_REQUEST);
        is_open = true;
        if (ok) {
            review_explain_row(&cache->list, &in.options, row);
        }
    }

    if (is_open) {
        ingest_end(&in);
    }
    if (ok) { /* Otherwise the old stamp makes the next reader explain all rows. */
        json_set_number(cache->head, "stamp", current_stamp(cache));
        write_cache(cache, REVIEW_LIST, cache->head, &cache->list);
    }
}

/* Return the number of rows that satisfy `concerns`, and the names of the first few. */
static json_t *
task_of(const struct review_list *list, bool (*concerns)(const struct review_line *))
{
    struct page names = {0};
    int count = 0;
    for (size_t i = 0; i < list->count; i++) {
        const struct review_line *row = list->rows[i];
        if (concerns(row) && count++ < NAMED_MAX) {
            char name[64], code[32] = "";
            text_show(text_view(row->cell[REVIEW_NAME]), name, sizeof name);
            if (!review_says(row, REVIEW_CODE, row->cell[REVIEW_NAME])) {
                text_show(text_view(row->cell[REVIEW_CODE]), code, sizeof code);
            }
            page_put(&names, "%s%s%s%s", count > 1 ? ", " : "", code,
                     code[0] == '\0' ? "" : " ", name);
        }
    }

    page_put(&names, "%s", count > NAMED_MAX ? " …" : "");
    json_t *task = json_pack("{s:i,s:s}", "count", count, "names", names.bytes);
    free(names.bytes);
    return task;
}

/* Write the summary file if it changed.  The worker always writes it, because the file's time
 * tells the daemon that the worker has run. */
static void
write_summary(const struct review_cache *cache, bool is_worker)
{
    json_int_t read = 0;
    const char *network;
    json_t *next;
    json_object_foreach(json_object_get(cache->head, "next"), network, next)
    {
        read += json_integer_value(next);
    }

    json_auto_t *old = review_summary(cache->cli->home);
    json_auto_t *summary = json_pack("{s:I,s:I,s:b,s:o,s:o}", "files", cache->files, "read",
                                     read, "is_partial", json_flag(cache->head, "is_partial"),
                                     "lapsed", task_of(&cache->list, review_has_lapsed),
                                     "disputed", task_of(&cache->list, review_is_disputed));
    if (is_worker || !json_equal(old, summary)) {
        write_cache(cache, REVIEW_SUMMARY, summary, &(struct review_list){0});
    }
}

bool
review_open(struct review_cache *cache, struct cli *cli, size_t reports_max)
{
    char error[FILE_ERROR_CHARS];
    *cache = (struct review_cache){
        .cli = cli, .list = review_list_new(), .files = review_stamp(cli->home)};
    const struct catalog_texts *tables = packs_tables(cli);
    if (codemap_new(tables->items, tables->names, &cache->catalog) != STATUS_OK) {
        return cli_fail(cli, "the built-in catalog cannot be read");
    }

    read_cache(cache);
    if (!own_members_check(cli) || !refresh(cache, reports_max)) {
        return false;
    }

    char *confirmations = read_text(cache, REVIEW_CONFIRMATIONS, error);
    if (confirmations == NULL) {
        return cli_fail(cli, "%s", error);
    }
    if (!review_take_confirmations(&cache->list, confirmations)) {
        return cli_fail(cli, "confirmations.tsv is damaged; take it from a backup, or "
                             "delete it and confirm the mappings again");
    }

    write_summary(cache, reports_max == REPORTS_AT_ONCE);
    return true;
}

void
review_close(struct review_cache *cache)
{
    review_list_free(&cache->list);
    codemap_free(cache->catalog);
    json_decref(cache->head);
}

bool
review_is_own(const struct review_cache *cache, const struct review_line *row)
{
    return cache->cli->member[0] == '\0' || review_says(row, REVIEW_MEMBER, cache->cli->member);
}

int
review_update(struct cli *cli)
{
    struct review_cache cache;
    json_auto_t *before = NULL;
    bool ok = true;
    for (bool has_more = true; has_more; review_close(&cache)) {
        ok = review_open(&cache, cli, REPORTS_AT_ONCE);
        /* Stop without progress: if the cache cannot be written, the same reports would be read
         * for ever. */
        has_more = ok && json_flag(cache.head, "is_partial") && !json_equal(before, cache.head);
        json_decref(before);
        before = json_incref(cache.head);
    }
    return ok ? CLI_YES : CLI_TROUBLE;
}
