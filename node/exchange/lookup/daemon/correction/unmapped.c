#include "node/exchange/lookup/daemon/correction/unmapped.h"

#include <sodium.h>

#include "node/exchange/lookup/arena_text.h"
#include "node/exchange/lookup/rows.h"
#include "node/exchange/lookup/visibility.h"
#include "node/results/clinical/presence.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/part.h"
#include "proto/bigend.h"

enum { PRINT_BYTES = 6, REPORTS_MAX = 64, LIST_BYTES_MAX = 5 * 1024 };
static_assert(sizeof(struct fingerprint) % PRINT_BYTES != 0,
              "no reader takes a list of prints for a fingerprint");

struct print {
    uint8_t bytes[crypto_generichash_BYTES_MIN];
};

static struct print
print_of_text(const char *text, const uint8_t *key, size_t key_bytes)
{
    struct print print;
    crypto_generichash(print.bytes, sizeof print.bytes, (const uint8_t *)text, strlen(text),
                       key, key_bytes);
    return print;
}

static struct print
print_of(const Hr__Report *report, const Hr__Item *item)
{
    static char none[] = "";
    Hr__Item without_code = *item;
    without_code.code = none;
    const struct fingerprint whole = fingerprint_of(&(struct result){report, &without_code});
    return print_of_text(item->name, whole.content, sizeof whole.content);
}

/* Append a result's name and value to `values`, or "…" if they do not fit.  Operators read the
 * recalls, so a restricted or sensitive result is left out. */
static void
describe(const struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item,
         char values[CORRECTION_VALUE_CHARS])
{
    char value[CORRECTION_VALUE_CHARS];
    const size_t used = strlen(values), room = CORRECTION_VALUE_CHARS - used;
    if (text_ends_any(text_view(values), "…") > 0 ||
        !rows_may_show_unordered(lookup, leaf, item)) {
        return;
    }

    correction_value(item, value);
    json_auto_t *text = json_sprintf("%s%s %s", used == 0 ? "" : "; ", item->name, value);
    const bool fits = text != NULL && json_string_length(text) + sizeof "…" <= room;
    snprintf(values + used, room, "%s", fits ? json_string_value(text) : "…");
}

/* ---- at the look-up ---- */

static bool
is_unmapped(const struct lookup *lookup, const struct lookup_result *result, size_t leaf)
{
    return result->leaf == leaf && result->item != NULL && result->code[0] == '\0' &&
           presence_has_result(lookup->leaves[leaf].report, result->item);
}

/* Return the texts of one report's unmapped results, or NULL if it shows none. */
static Hr__Kept *
texts_of(const struct lookup *lookup, size_t leaf, struct pb_arena *memory)
{
    const Hr__Report *report = lookup->leaves[leaf].report;
    uint8_t prints[(1 + UNMAPPED_ROWS_MAX) * PRINT_BYTES];
    char values[CORRECTION_VALUE_CHARS] = "";
    size_t count = 0;
    for (size_t i = 0; i < lookup->result_count; i++) {
        const struct lookup_result *result = &lookup->results[i];
        if (is_unmapped(lookup, result, leaf) && ++count <= UNMAPPED_ROWS_MAX) {
            memcpy(prints + count * PRINT_BYTES, print_of(report, result->item).bytes,
                   PRINT_BYTES);
            describe(lookup, &lookup->leaves[leaf], result->item, values);
        }
    }

    const size_t bytes = (1 + count) * PRINT_BYTES;
    Hr__Kept *texts = count == 0 ? NULL : pb_new(memory, &hr__kept__descriptor);
    if (texts == NULL) {
        return NULL;
    }
    texts->report = report->report_id;
    texts->restricted = lookup->leaves[leaf].c.held;
    texts->decided_value = arena_text(memory, text_view(values));

    /* The result that stands for a report in words is no row, so it would never be found. */
    uint8_t *copy =
        count <= UNMAPPED_ROWS_MAX && report->n_items > 0 ? pb_take(memory, bytes) : NULL;
    if (copy != NULL) {
        memcpy(prints, print_of_text(report->note, NULL, 0).bytes, PRINT_BYTES);
        texts->decided_print = (ProtobufCBinaryData){bytes, memcpy(copy, prints, bytes)};
    }
    return texts;
}

void
unmapped_keep(const struct lookup *lookup, struct pb_arena *memory, Hr__Kept *kept)
{
    size_t bytes = 0;
    kept->older = pb_take(memory, REPORTS_MAX * sizeof(Hr__Older *));
    for (size_t i = 0; kept->older != NULL && i < lookup->leaf_count; i++) {
        const struct lookup_leaf *leaf = &lookup->leaves[i];
        Hr__Kept *texts =
            leaf->report == NULL || leaf->paper ? NULL : texts_of(lookup, i, memory);
        Hr__Older *older = texts == NULL ? NULL : pb_new(memory, &hr__older__descriptor);
        if (older == NULL) {
            continue;
        }

        older->origin = text_lend(leaf->c.origin);
        older->leaf = leaf->c.leaf;
        older->texts = texts;
        bytes += hr__older__get_packed_size(older);
        if (bytes > LIST_BYTES_MAX || kept->n_older == REPORTS_MAX) {
            return;
        }
        kept->older[kept->n_older++] = older;
    }
}

/* ---- after a correction ---- */

bool
unmapped_has_prints(const Hr__Kept *kept)
{
    const size_t bytes = kept->decided_print.len;
    return bytes > PRINT_BYTES && bytes % PRINT_BYTES == 0 &&
           bytes <= (1 + UNMAPPED_ROWS_MAX) * PRINT_BYTES;
}

static size_t
count_prints(const Hr__Kept *kept)
{
    return unmapped_has_prints(kept) ? kept->decided_print.len / PRINT_BYTES - 1 : 0;
}

/* Whether the result is one that was shown.  If so, mark it in `found`. */
static bool
find(const Hr__Kept *kept, const Hr__Report *report, const Hr__Item *item,
     bool found[UNMAPPED_ROWS_MAX])
{
    const struct print print = print_of(report, item);
    bool is_found = false;
    for (size_t i = 0; i < count_prints(kept) && !part_is_contested(item); i++) {
        if (memcmp(kept->decided_print.data + (1 + i) * PRINT_BYTES, print.bytes,
                   PRINT_BYTES) == 0) {
            found[i] = is_found = true;
        }
    }
    return is_found;
}

bool
unmapped_was_shown(const Hr__Kept *kept, const Hr__Report *report, const Hr__Item *item)
{
    bool found[UNMAPPED_ROWS_MAX];
    return find(kept, report, item, found);
}

void
unmapped_compare(struct unmapped_search *search, const struct lookup *lookup,
                 const Hr__Kept *kept, const struct lookup_leaf *leaf, bool note_counts)
{
    const Hr__Report *report = leaf->report;
    search->leaf = leaf;
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        if (find(kept, report, item, search->found) || item->code[0] != '\0' ||
            !presence_has_result(report, item)) {
            continue;
        }
        search->print += get_be64(print_of(report, item).bytes);
        search->critical |= rows_is_critical(lookup, leaf, item);
        describe(lookup, leaf, item, search->values);
    }

    const struct print note = print_of_text(report->note, NULL, 0);
    if (unmapped_has_prints(kept) &&
        memcmp(kept->decided_print.data, note.bytes, PRINT_BYTES) != 0 && note_counts) {
        search->has_new_note = true;
        search->print += get_be64(note.bytes);
    }
}

static size_t
count_missing(const struct unmapped_search *search, const Hr__Kept *kept)
{
    size_t missing = 0;
    for (size_t i = 0; i < count_prints(kept); i++) {
        missing += !search->found[i];
    }
    return missing;
}

bool
unmapped_are_found(const struct unmapped_search *search, const Hr__Kept *kept)
{
    return unmapped_has_prints(kept) && count_missing(search, kept) == 0;
}

void
unmapped_conclude(struct unmapped_search *search, const Hr__Kept *kept, Hr__Followed *followed)
{
    if (search->leaf == NULL) {
        followed->state = CORRECTION_WITHDRAWN;
        return;
    }

    followed->leaf = search->leaf->c.leaf;
    if (unmapped_are_found(search, kept) && !search->has_new_note) {
        followed->state = CORRECTION_UNCHANGED;
        return;
    }

    followed->critical = search->critical;
    if (unmapped_has_prints(kept)) {
        followed->state = CORRECTION_CHANGED;
        followed->print = search->print + count_missing(search, kept);
        followed->value = search->values;
    } else { /* Each version has to be read again. */
        followed->state = CORRECTION_UNCOMPARED;
        followed->print = followed->leaf;
    }
}
