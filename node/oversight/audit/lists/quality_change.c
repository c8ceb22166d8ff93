#include "node/oversight/audit/lists/quality_change.h"

#include "proto/base.h"

#include "node/core/charter/quality_row.h"

static const char NEVER[CHARTER_DATE_CHARS] = "9999-12-31";

/* The rounds or the half-years of a row. */
struct dated_list {
    ProtobufCMessage *const *at;
    size_t count;
};

#define DATED(row, field)                                                                      \
    ((struct dated_list){(ProtobufCMessage *const *)(row)->field, (row)->n_##field})

static void
lower_to_item(const ProtobufCMessage *item, char day[CHARTER_DATE_CHARS])
{
    char own[CHARTER_DATE_CHARS];
    if (item->descriptor == &hr__round__descriptor) {
        snprintf(own, sizeof own, "%s", ((const Hr__Round *)item)->date);
    } else {
        const char *half = ((const Hr__HalfYear *)item)->half;
        snprintf(own, sizeof own, "%.4s-%s", half, half[5] == '1' ? "01-01" : "07-01");
    }

    if (strcmp(own, day) < 0) {
        memcpy(day, own, sizeof own);
    }
}

/* Lower `day` to the earliest item between the lists' common beginning and their common end.
 * The order matters, because of two rounds on one day the later one counts. */
static void
lower_to_difference(struct dated_list a, struct dated_list b, char day[CHARTER_DATE_CHARS])
{
    size_t first = 0;
    while (first < a.count && first < b.count && pb_equal(a.at[first], b.at[first])) {
        first++;
    }
    while (first < a.count && first < b.count &&
           pb_equal(a.at[a.count - 1], b.at[b.count - 1])) {
        a.count--;
        b.count--;
    }

    for (size_t i = first; i < a.count; i++) {
        lower_to_item(a.at[i], day);
    }
    for (size_t i = first; i < b.count; i++) {
        lower_to_item(b.at[i], day);
    }
}

/* A row that comes or goes concerns every day: without it the quality is unknown, and with it a
 * hospital has missed all rounds before its first. */
static void
compare_rows(const Hr__QualityRow *row, const Hr__QualityRow *other, quality_change_take *take,
             void *ctx)
{
    struct quality_change change = {row->institution, quality_item(row->item), ""};
    if (other != NULL && row->inspection_failed_year == other->inspection_failed_year) {
        memcpy(change.day, NEVER, sizeof NEVER);
        lower_to_difference(DATED(row, rounds), DATED(other, rounds), change.day);
        lower_to_difference(DATED(row, local_rounds), DATED(other, local_rounds), change.day);
        lower_to_difference(DATED(row, institution_halves), DATED(other, institution_halves),
                            change.day);
    }

    if (strcmp(change.day, NEVER) != 0) {
        take(ctx, &change);
    }
}

/* Compare each row of `charter` with that of `other`, or only those that `other` lacks. */
static enum status
compare_documents(const struct charter *charter, const struct charter *other, bool only_lacking,
                  quality_change_take *take, void *ctx)
{
    const struct charter_document *document = charter_document(charter, CHARTER_QUALITY);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < document->row_count; i++) {
        char reason[CHARTER_REASON_CHARS];
        struct pb_box box;
        st = charter_row_open(&document->header, document->rows[i], &box, reason);
        if (st == STATUS_OK) {
            const Hr__QualityRow *row = box.message;
            const Hr__QualityRow *match = charter_quality(other, row->institution, row->item);
            if (match == NULL || !only_lacking) {
                compare_rows(row, match, take, ctx);
            }
        }
        pb_close(&box);
    }
    return st;
}

enum status
quality_changes(const struct charter *before, const struct charter *after,
                quality_change_take *take, void *ctx)
{
    TRY(compare_documents(after, before, false, take, ctx));
    return compare_documents(before, after, true, take, ctx);
}
