#include "node/oversight/authority/cli/timetable.h"

#include "proto/base.h"

#include "node/core/charter/build.h"
#include "node/core/charter/pack_row.h"
#include "node/core/charter/settings_diff.h"
#include "store/kv.h"

static enum status
decode(struct charter_opened *opened)
{
    char reason[CHARTER_REASON_CHARS];
    return charter_document_decode((struct view){opened->bytes, opened->count}, &opened->doc,
                                   reason);
}

static enum status
copy(struct view file, struct charter_opened *opened)
{
    *opened =
        (struct charter_opened){.bytes = xmemdup(file.bytes, file.count), .count = file.count};
    return decode(opened);
}

static enum status
load(struct timetable *timetable, struct store_txn *txn)
{
    const struct charter *charter = timetable->drafts->charter;
    const struct charter_document *held = charter_document(charter, CHARTER_POLICY);
    struct charter_later at = {.kind = CHARTER_POLICY};
    enum status st;
    TRY(held == NULL
            ? STATUS_NOT_FOUND
            : charter_open_stored(txn, charter_network(charter), CHARTER_POLICY,
                                  held->header.version, &timetable->at[timetable->count++]));
    while ((st = charter_later_next(txn, charter_network(charter), &at)) == STATUS_OK) {
        struct view file;
        if (!charter_later_is_overtaken(txn, charter, &at)) {
            TRY(timetable->count > LATER_POLICIES_MAX ? STATUS_TOO_BIG
                                                      : store_blob_get(txn, &at.file, &file));
            TRY(copy(file, &timetable->at[timetable->count++]));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
timetable_open(struct drafts *drafts, struct timetable *out)
{
    struct beside beside;
    *out = (struct timetable){.drafts = drafts};
    enum status st = beside_open(drafts->cli, &beside);
    THEN(st, load(out, beside.txn));
    beside_close(&beside);
    return st;
}

void
timetable_close(struct timetable *timetable)
{
    while (timetable->count > 0) {
        charter_opened_free(&timetable->at[--timetable->count]);
    }
}

/* Return the index in timetable->at of the version that is in force at `at_s`. */
static size_t
place_of(const struct timetable *timetable, int64_t at_s)
{
    size_t place = timetable->count - 1;
    while (place > 0 && timetable->at[place].doc.header.valid_from_s > at_s) {
        place--;
    }
    return place;
}

enum status
timetable_planned(struct drafts *drafts, int64_t at_s, struct charter **out)
{
    char reason[CHARTER_REASON_CHARS];
    struct timetable timetable;
    enum status st = timetable_open(drafts, &timetable);
    THEN(st, charter_with_draft(drafts->charter, &timetable.at[place_of(&timetable, at_s)].doc,
                                out, reason));
    timetable_close(&timetable);
    return st;
}

/* ---- merging ---- */

/* A merge of policy documents: what differs between `before` and `after` is copied from
 * `source` into the target. */
struct merge {
    const struct charter_document *before, *after, *source;
    struct pb_arena arena;
    enum status trouble;
};

static Hr__PolicyRow *
row_at(struct merge *merge, const struct charter_document *document, size_t index)
{
    char reason[CHARTER_REASON_CHARS];
    ProtobufCMessage *row = NULL;
    if (index < document->row_count) {
        THEN(merge->trouble,
             charter_row_decode(CHARTER_POLICY, document->header.network, document->rows[index],
                                &merge->arena, &row, reason));
    }
    return merge->trouble == STATUS_OK ? (Hr__PolicyRow *)row : NULL;
}

static Hr__PolicyRow *
find_row(struct merge *merge, const struct charter_document *document, const char *pack)
{
    Hr__PolicyRow *row;
    for (size_t i = 0; (row = row_at(merge, document, i)) != NULL; i++) {
        if (strcmp(row->pack, pack) == 0) {
            break;
        }
    }
    return row;
}

/* Apply the merge to `to`, the target's row for `pack`, and return the resulting row.  In both,
 * NULL means that the pack has no row. */
static Hr__PolicyRow *
merge_row(struct merge *merge, const char *pack, Hr__PolicyRow *to)
{
    const Hr__PolicyRow *one = find_row(merge, merge->before, pack),
                        *other = find_row(merge, merge->after, pack);
    Hr__PolicyRow *from = find_row(merge, merge->source, pack);
    if (pack_local_territory(pack) != NULL) {
        return pack_is_same(one, other) ? to : from;
    }
    if (one == NULL && other != NULL && pack[0] != '\0') {
        return from;
    }
    if (to == NULL || one == NULL || other == NULL || from == NULL) {
        return to;
    }

    if (to->settings != NULL && one->settings != NULL && other->settings != NULL &&
        from->settings != NULL) {
        settings_merge(to->settings, one->settings, other->settings, from->settings);
    }
    if (!pack_is_same(one, other)) {
        to->annexes = from->annexes;
        to->n_annexes = from->n_annexes;
    }
    return to;
}

/* Build an unsigned document with the header `header`, from the version timetable->at[place]
 * with the merge `merge` applied. */
static enum status
issue(const struct timetable *timetable, size_t place, struct charter_header header,
      struct merge merge, struct charter_opened *out)
{
    const struct charter_document *base = &timetable->at[place].doc;
    ProtobufCMessage **rows =
        xcalloc(base->row_count + merge.source->row_count + 1, sizeof(ProtobufCMessage *));
    size_t count = 0;
    char reason[CHARTER_REASON_CHARS];
    max_align_t memory[64];
    pb_arena_init(&merge.arena, (uint8_t *)memory, sizeof memory,
                  8 * (size_t)CHARTER_FILE_BYTES_MAX);
    Hr__PolicyRow *row;
    for (size_t i = 0; (row = row_at(&merge, base, i)) != NULL; i++) {
        row = merge_row(&merge, row->pack, row);
        if (row != NULL) {
            rows[count++] = &row->base;
        }
    }

    for (size_t i = 0; (row = row_at(&merge, merge.source, i)) != NULL; i++) {
        if (find_row(&merge, base, row->pack) == NULL &&
            merge_row(&merge, row->pack, NULL) != NULL) {
            rows[count++] = &row->base;
        }
    }

    THEN(merge.trouble, charter_build(&header, rows, count, &out->bytes, &out->count, reason));
    free(rows);
    pb_free(&merge.arena);
    TRY(merge.trouble);
    return decode(out);
}

enum status
timetable_fit(const struct timetable *timetable, struct view file, struct charter_opened *out,
              uint64_t *last)
{
    struct charter_opened draft;
    enum status st = copy(file, &draft);
    struct charter_header header = draft.doc.header;
    const size_t place = place_of(timetable, header.valid_from_s);
    if (timetable->count > LATER_POLICIES_MAX && header.valid_from_s > header.issued_at_s) {
        /* A USB drive carries at most LATER_POLICIES_MAX future versions. */
        st = STATUS_TOO_BIG;
    }

    header.version += place > 0 ? place + 1 : 0;
    *last = header.version + (timetable->count - 1 - place);
    THEN(st,
         issue(timetable, place, header,
               (struct merge){
                   .before = &timetable->at[0].doc, .after = &draft.doc, .source = &draft.doc},
               out));
    charter_opened_free(&draft);
    return st;
}

enum status
timetable_reissue(const struct timetable *timetable, const struct charter_document *draft,
                  struct timetable *out)
{
    const size_t place = place_of(timetable, draft->header.valid_from_s);
    const struct hash *content = NULL; /* the content hash of the preceding version */
    if (timetable->at[timetable->count - 1].doc.header.version + (place > 0 ? place + 1 : 0) >=
        draft->header.version) {
        return STATUS_ROLLBACK;
    }

    for (size_t i = place > 0 ? 0 : 1; i < timetable->count; i++) {
        const bool is_later = i > place;
        const struct merge merge = {.before = &timetable->at[place].doc,
                                    .after = draft,
                                    .source = is_later ? draft : &timetable->at[0].doc};
        struct charter_header header = timetable->at[i].doc.header;
        struct charter_opened *opened = &out->at[out->count++];
        header.version = draft->header.version + i - place - !is_later;
        header.issued_at_s = draft->header.issued_at_s;
        if (header.valid_from_s < header.issued_at_s) {
            header.valid_from_s = header.issued_at_s;
        }
        if (is_later && header.stale_after_s < draft->header.stale_after_s) {
            header.stale_after_s = draft->header.stale_after_s;
        }
        TRY(issue(timetable, i, header, merge, opened));
        content = i == place + 1 ? &draft->header.tree : content;
        if (content != NULL && hash_equal(content, &opened->doc.header.tree)) {
            /* Drop a version that now has the same content as the one before it. */
            charter_opened_free(&out->at[--out->count]);
        } else {
            content = &opened->doc.header.tree;
        }
    }
    return STATUS_OK;
}
