#include "node/oversight/figures/cases_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "proto/list.h"

/* When there are more than LATEST_MAX latest records, all but LATEST_KEPT move to the
 * append-only file.  Most cases get their outcome before that, and so leave only one record. */
enum { LATEST_KEPT = 2000, LATEST_MAX = 2 * LATEST_KEPT };

void
cases_add(struct cases *list, const struct cache_record *records, size_t count)
{
    list_grow(&list->at, &list->room, list->count + count + 1, sizeof *list->at);
    for (size_t i = 0; i < count; i++) {
        list->at[list->count++] = records[i];
    }
}

static int
time_order(const void *left, const void *right)
{
    const struct cache_record *one = left, *other = right;
    if (one->at_ms != other->at_ms) {
        return one->at_ms < other->at_ms ? -1 : 1;
    }
    if (one->entry != other->entry) {
        return one->entry < other->entry ? -1 : 1;
    }
    return memcmp(one, other, offsetof(struct cache_record, count));
}

void
cases_merge(struct cases *list)
{
    size_t kept = 0;
    list_sort(list->at, list->count, sizeof *list->at, time_order);
    for (size_t i = 0; i < list->count;) {
        struct cache_record sum = list->at[i++];
        for (; i < list->count && time_order(&sum, &list->at[i]) == 0; i++) {
            sum.count += list->at[i].count;
            sum.eligible_weight += list->at[i].eligible_weight;
            sum.accepted_weight += list->at[i].accepted_weight;
        }

        /* If only a case's weights have changed, the record holds just that difference. */
        if (sum.count != 0 || sum.eligible_weight != 0 || sum.accepted_weight != 0) {
            list->at[kept++] = sum;
        }
    }
    list->count = kept;
}

/* Initialize *older for the file PATH.older, and lock that file, so that a reader never sees
 * only one of the two files rewritten.  Returns the descriptor, or -1 if the file cannot be
 * opened, as before any record has moved there. */
static int
lock_older(const char *path, int operation, struct pieces *older)
{
    *older = (struct pieces){.width = sizeof(struct cache_record)};
    snprintf(older->path, sizeof older->path, "%s.older", path);
    const int fd = open(older->path, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (fd >= 0) {
        (void)flock(fd, operation);
    }
    return fd;
}

enum status
cases_write(char *path, const struct cache_file *latest, struct pieces_mark older,
            char error[FILE_ERROR_CHARS])
{
    struct pieces file;
    const int lock = lock_older(path, LOCK_EX, &file);
    const size_t count = latest->item_bytes / file.width;
    struct cache_file cache_file = *latest;
    enum status st = STATUS_OK;

    file.end = older;
    if (count > LATEST_MAX) {
        st = pieces_append(&file, latest->items, count - LATEST_KEPT, error);
        cache_file.items = (struct cache_record *)latest->items + (count - LATEST_KEPT);
        cache_file.item_bytes = LATEST_KEPT * file.width;
    }

    cache_file.rest_bytes += sizeof file.end;
    cache_file.rest = xmalloc(cache_file.rest_bytes);
    memcpy(cache_file.rest, &file.end, sizeof file.end);
    memcpy((char *)cache_file.rest + sizeof file.end, latest->rest, latest->rest_bytes);
    THEN(st, cache_write(path, &cache_file, error));

    free(cache_file.rest);
    if (lock >= 0) {
        (void)close(lock);
    }
    return st;
}

enum status
cases_read_latest(const char *path, struct cache_file *out, struct pieces_mark *older,
                  char error[FILE_ERROR_CHARS])
{
    TRY(cache_read(path, out, error));
    if (out->rest_bytes < sizeof *older) {
        return cache_discard(path, out, error);
    }

    memcpy(older, out->rest, sizeof *older);
    out->rest = (char *)out->rest + sizeof *older;
    out->rest_bytes -= sizeof *older;
    return STATUS_OK;
}

static enum status
take_piece(void *list, const struct piece *piece)
{
    cases_add(list, piece->items, piece->count);
    return STATUS_OK;
}

/* Merge the latest records in `file` with the older ones in `all`.  Afterwards `file` holds all
 * records, and owns the memory of `all`. */
static void
join_latest(struct cases *all, struct cache_file *file)
{
    cases_add(all, file->items, file->item_bytes / sizeof *all->at);
    cases_merge(all);

    file->item_bytes = all->count * sizeof *all->at;
    file->items = xrealloc(all->at, file->item_bytes + file->rest_bytes + 1);
    file->rest =
        memcpy((char *)file->items + file->item_bytes, file->rest, file->rest_bytes + 1);
    free(file->memory);
    file->memory = file->items;
}

enum status
cases_read(const char *path, struct cache_file *out, char error[FILE_ERROR_CHARS])
{
    struct pieces older;
    struct cases all = {0};
    const int lock = lock_older(path, LOCK_SH, &older);
    enum status st = cases_read_latest(path, out, &older.end, error);
    if (st == STATUS_OK &&
        pieces_read(&older, (struct pieces_mark){0}, take_piece, &all) != STATUS_OK) {
        free(all.at);
        st = cache_discard(path, out, error);
    }
    if (lock >= 0) {
        (void)close(lock);
    }

    if (st == STATUS_OK && all.count > 0) {
        join_latest(&all, out);
    }
    return st;
}
