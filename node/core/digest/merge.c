/* merge.c: merges the sorted lists of shelf.h, so that each recent day, and each span of older
 * days, has few. */
#include "proto/base.h"
#include "proto/day.h"

#include "node/core/digest/lists.h"

enum {
    LISTS_MAX = 4,      /* If a shelf has more lists than this, the smallest are merged. */
    SOURCES_MAX = 64,   /* the most lists in one merge */
    STEP_ROWS = 1024,   /* rows of 4 KB that one step writes or drops */
    QUIET_S = 6 * 3600, /* A day counts as complete after this long without a new set. */
    /* A list this many times smaller than another may stay unmerged, which saves rewriting the
     * large one. */
    MUCH_SMALLER = 8,
    MEMO = 16384,    /* slots in the cache of is_kept; a shelf can have thousands of sets */
    RECENT_DAYS = 8, /* Each of this many recent days has its own shelf. */
    SPAN_DAYS = 16 /* Older days share a shelf in spans of this length, and expire together. */
};

#define NO_ENTRY UINT64_MAX

/* An input list of a merge, with a copy of its first row. */
struct source {
    struct shelf_list *list;
    uint64_t row[LIST_ROW_ENTRIES], last;
    /* the read position in `row`, and its length; both 0 for an empty list */
    size_t next, count;
};

struct merge {
    struct store_txn *txn;
    struct view network;
    struct shelf_list into;
    struct source from[SOURCES_MAX];
    uint64_t heads[SOURCES_MAX]; /* the next entry of each source list, or NO_ENTRY */
    size_t count;
    uint64_t out[LIST_ROW_ENTRIES];
    size_t out_count, rows;
    /* the cache of is_kept: twice a set's number, plus 1 if the set is still stored */
    uint32_t memo[MEMO];
};

static enum status
load(struct merge *merge, struct source *source)
{
    struct view row;
    enum status st =
        list_row(merge->txn, merge->network, source->list->id, 0, &source->last, &row);
    source->next = source->count = 0;
    if (st == STATUS_NOT_FOUND) {
        source->list->entries = 0;
        return STATUS_OK;
    }
    for (; st == STATUS_OK && source->count < row.count / 8; source->count++) {
        source->row[source->count] = get_be64(row.bytes + 8 * source->count);
    }
    return st;
}

static enum status
is_kept(struct merge *merge, uint64_t entry, bool *kept)
{
    uint32_t number = set_number(entry), *memo = &merge->memo[number % MEMO];
    struct shelf_place place;
    enum status st = STATUS_OK;
    if (*memo >> 1 != number) {
        st = list_place(merge->txn, merge->network, entry, &place);
        *memo = number << 1 | (st == STATUS_OK);
    }
    *kept = (*memo & 1) != 0;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
flush(struct merge *merge)
{
    enum status st = STATUS_OK;
    if (merge->out_count > 0) {
        st = list_row_put(merge->txn, merge->network, merge->into.id, merge->out,
                          merge->out_count);
        merge->into.entries += merge->out_count;
        merge->out_count = 0;
        merge->rows++;
    }
    return st;
}

/* Move the next entry of source `which` to the output, or discard it if its set was removed.
 * Delete the source's row once it is used up. */
static enum status
take(struct merge *merge, size_t which)
{
    struct source *source = &merge->from[which];
    bool kept;
    enum status st = is_kept(merge, merge->heads[which], &kept);
    if (st == STATUS_OK && kept) {
        merge->out[merge->out_count++] = merge->heads[which];
        st = merge->out_count == LIST_ROW_ENTRIES ? flush(merge) : STATUS_OK;
    }

    source->next++;
    if (st == STATUS_OK && source->next == source->count) {
        source->list->entries -=
            source->count < source->list->entries ? source->count : source->list->entries;
        merge->rows++;
        st = list_row_drop(merge->txn, merge->network, source->list->id, source->last);
        THEN(st, load(merge, source));
    }

    merge->heads[which] = source->next < source->count ? source->row[source->next] : NO_ENTRY;
    return st;
}

static size_t
smallest(const struct merge *merge)
{
    size_t found = 0;
    for (size_t i = 1; i < merge->count; i++) {
        found = merge->heads[i] < merge->heads[found] ? i : found;
    }
    return found;
}

/* Write back the unmerged remainder of a source list. */
static enum status
leave(struct merge *merge, struct source *source)
{
    if (source->next >
        0) { /* A row's key is its last entry, so the remainder overwrites the row. */
        TRY(list_row_put(merge->txn, merge->network, source->list->id,
                         source->row + source->next, source->count - source->next));
        source->list->entries -=
            source->next < source->list->entries ? source->next : source->list->entries;
    }
    return lists_put(merge->txn, merge->network, source->list);
}

/* Move the smallest entries of all sources to the end of the new list. */
static enum status
move_some(struct merge *merge)
{
    for (size_t i = 0; i < merge->count; i++) {
        TRY(load(merge, &merge->from[i]));
        merge->heads[i] = merge->from[i].count > 0 ? merge->from[i].row[0] : NO_ENTRY;
    }

    while (merge->rows < STEP_ROWS) {
        size_t next = smallest(merge);
        if (merge->heads[next] == NO_ENTRY) {
            break;
        }
        TRY(take(merge, next));
    }

    TRY(flush(merge));
    for (size_t i = 0; i < merge->count; i++) {
        TRY(leave(merge, &merge->from[i]));
    }
    return lists_put(merge->txn, merge->network, &merge->into);
}

/* Do one step of merging the lists that are marked for the target list `into`. */
static enum status
merge_some(struct store_txn *txn, struct view network, struct shelf_list *lists, size_t count,
           uint32_t into)
{
    struct merge *merge = xcalloc(1, sizeof *merge);

    merge->txn = txn;
    merge->network = network;
    merge->into.id = into;
    for (size_t i = 0; i < count; i++) {
        if (lists[i].id == into) {
            merge->into.entries = lists[i].entries;
        } else if (lists[i].into == into && merge->count < SOURCES_MAX) {
            merge->from[merge->count++].list = &lists[i];
        }
        if (lists[i].id == into || lists[i].into == into) {
            merge->into.day = lists[i].day > merge->into.day ? lists[i].day : merge->into.day;
            merge->into.made_s =
                lists[i].made_s > merge->into.made_s ? lists[i].made_s : merge->into.made_s;
        }
    }

    const enum status st = move_some(merge);
    free(merge);
    return st;
}

static int
by_size(const void *a, const void *b)
{
    const struct shelf_list *one = a, *other = b;
    return (one->entries > other->entries) - (one->entries < other->entries);
}

/* Return how many of a shelf's smallest lists to merge now.  `lists` is sorted by size. */
static size_t
how_many(const struct shelf_list *lists, size_t count, int64_t now_s)
{
    uint64_t sum = lists[0].entries;
    size_t many = 1;
    int64_t newest = lists[0].made_s;
    bool full = count > LISTS_MAX, one_day = true;
    for (size_t i = 1; i < count; i++) {
        newest = lists[i].made_s > newest ? lists[i].made_s : newest;
        one_day = one_day && lists[i].day == lists[0].day;
    }
    if (!full && (!one_day || now_s - newest < QUIET_S)) {
        return 0;
    }

    /* Add lists to the merge until one is much larger than all smaller ones together.  An entry
     * thus moves only a few times, however many sets arrive. */
    while (many < count && many < SOURCES_MAX &&
           (many == 1 || lists[many].entries / (full ? 2 : MUCH_SMALLER) <= sum)) {
        sum += lists[many++].entries;
    }

    bool enough = !full && count == 2 && lists[1].entries / MUCH_SMALLER > lists[0].entries;
    return many == 1 || enough ? 0 : many;
}

/* Start or continue a merge on one shelf. *idle is set if there is nothing to merge. */
static enum status
tidy_shelf(struct store_txn *txn, struct view network, struct shelf_list *lists, size_t count,
           int64_t now_s, bool *idle)
{
    uint32_t into = 0;
    enum status st = STATUS_OK;
    for (size_t i = 0; i < count; i++) {
        into = into == 0 ? lists[i].into : into;
    }

    if (into == 0) {
        qsort(lists, count, sizeof *lists, by_size);
        size_t many = how_many(lists, count, now_s);
        st = many == 0 ? STATUS_OK : lists_number(txn, network, &into);
        for (size_t i = 0; i < many; i++) {
            lists[i].into = into;
        }
    }

    *idle = into == 0;
    return st == STATUS_OK && !*idle ? merge_some(txn, network, lists, count, into) : st;
}

/* Drop the first rows of a list. */
static enum status
drop_some(struct store_txn *txn, struct view network, struct shelf_list *list)
{
    uint64_t last;
    struct view row;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < STEP_ROWS; i++) {
        st = list_row(txn, network, list->id, 0, &last, &row);
        THEN(st, list_row_drop(txn, network, list->id, last));
    }
    if (st == STATUS_NOT_FOUND) {
        list->entries = 0;
        st = lists_put(txn, network, list);
    }
    return st;
}

static bool
share_shelf(uint32_t a, uint32_t b, uint32_t today)
{
    return a == b || (a / SPAN_DAYS == b / SPAN_DAYS && a + RECENT_DAYS <= today &&
                      b + RECENT_DAYS <= today);
}

enum status
shelf_tidy(struct store_txn *txn, const char *network, uint32_t from_day, int64_t now_s,
           bool *more)
{
    struct view net = text_view(network);
    struct shelf_list *lists;
    size_t count, end;
    const uint32_t today = (uint32_t)(now_s / DAY_S);
    bool idle = true;
    enum status st = lists_read(txn, net, 0, &lists, &count);
    if (st == STATUS_OK && count > 0 && lists[0].day < from_day) {
        st = drop_some(txn, net, &lists[0]);
        idle = false;
    }

    for (size_t i = 0; st == STATUS_OK && idle && i < count; i = end) {
        end = i + 1;
        while (end < count && share_shelf(lists[i].day, lists[end].day, today)) {
            end++;
        }
        st = tidy_shelf(txn, net, &lists[i], end - i, now_s, &idle);
    }

    free(lists);
    *more = st == STATUS_OK && !idle;
    return st;
}
