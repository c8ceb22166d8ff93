#include "node/results/publish/withdrawal.h"

#include "node/results/publish/narrative.h"
#include "node/results/publish/spelling.h"
#include "node/results/publish/title.h"
#include "proto/bigend.h"

static uint64_t
hash_of(const uint8_t key[KEY_BYTES], const char *label, const char *name, const char *sub_id)
{
    uint8_t bytes[8];
    const char *texts[] = {label, name, sub_id};
    identity_hash(key, texts, 3, bytes, sizeof bytes);
    return name[0] == '\0' ? 0 : get_be64(bytes);
}

uint64_t
withdrawal_test(const uint8_t ledger_key[KEY_BYTES], const Hr__Item *item)
{
    return hash_of(ledger_key, "huren test v1",
                   item->local_code[0] != '\0' ? item->local_code : item->name, item->sub_id);
}

uint64_t
withdrawal_item(const uint8_t ledger_key[KEY_BYTES], const Hr__Item *item)
{
    return hash_of(ledger_key, "huren item v1", item->code, item->sub_id);
}

uint64_t
withdrawal_text(const uint8_t ledger_key[KEY_BYTES], const char *text)
{
    return hash_of(ledger_key, "huren specimen v1", text, "");
}

uint64_t
withdrawal_program(const uint8_t ledger_key[KEY_BYTES], const Hr__Report *report)
{
    return hash_of(ledger_key, "huren program v1", "sender", report->sending_application);
}

void
withdrawal_name_value(const uint8_t ledger_key[KEY_BYTES], const struct result *result,
                      uint64_t out[WITHDRAWAL_VALUE_HASHES])
{
    char value[SPELLING_CHARS];
    out[0] = withdrawal_test(ledger_key, result->item);
    out[1] = withdrawal_item(ledger_key, result->item);
    out[2] = hash_of(ledger_key, "huren value v1", spelling_value(result->item->value, value),
                     result->report->impression);
}

enum withdrawn_value
withdrawal_compare(const struct withdrawal *withdrawal, const uint8_t ledger_key[KEY_BYTES],
                   const struct result *result)
{
    uint64_t own[WITHDRAWAL_VALUE_HASHES];
    withdrawal_name_value(ledger_key, result, own);

    enum withdrawn_value found = WITHDRAWN_UNKNOWN;
    for (size_t i = 0; i < withdrawal->value_count / WITHDRAWAL_VALUE_HASHES; i++) {
        const uint64_t *named = &withdrawal->values[i * WITHDRAWAL_VALUE_HASHES];
        const bool is_same_test = named[0] == own[0] || (own[1] != 0 && named[1] == own[1]);
        if (is_same_test && named[2] == own[2]) {
            return WITHDRAWN_SAME;
        }
        if (is_same_test) {
            found = WITHDRAWN_OTHER;
        }
    }
    return found;
}

/* Is one of them not stated, or do they agree? */
static bool
agrees(const uint8_t ledger_key[KEY_BYTES], uint64_t withdrawn, const char *text)
{
    uint64_t own = withdrawn == 0 ? 0 : withdrawal_text(ledger_key, text);
    return own == 0 || own == withdrawn;
}

uint64_t
withdrawal_time(const Hr__Item *item)
{
    int64_t first, last;
    return identity_seconds(item->examined_at, &first, &last) && first > 0 ? (uint64_t)first
                                                                           : 0;
}

/* Whether a withdrawal that lists its tests may mean this result under another title.  Its own
 * title is only a hash, so the catalog item must show that it named no other specimen. */
static bool
outlasts_title(const struct withdrawal *w, const uint8_t ledger_key[KEY_BYTES],
               const struct result *r)
{
    if (r->item == NULL || w->test_count == 0) {
        return false;
    }
    if (!w->from_table && r->report->from_table &&
        withdrawal_compare(w, ledger_key, r) == WITHDRAWN_SAME) {
        return true;
    }

    const uint64_t item = withdrawal_item(ledger_key, r->item);
    bool has_item = item == 0;
    for (size_t i = 0; i < w->test_count; i++) {
        has_item |= w->tests[i] == item;
    }
    return has_item && !title_identifies(r);
}

bool
withdrawal_means(const struct withdrawal *w, const uint8_t ledger_key[KEY_BYTES],
                 const struct result *r, bool surely)
{
    uint64_t service = w->service == 0 ? 0 : identity_service_of(ledger_key, r);
    int64_t first, last;
    /* Another program has other names for the order and the specimen.  Its tests identify the
     * results; if it lists none, it may mean another order. */
    bool other = w->program != 0 && w->program != withdrawal_program(ledger_key, r->report);
    bool by_name = !other || (surely && w->test_count == 0);
    const bool has_other_title = service != 0 && service != w->service;
    if ((by_name && ((has_other_title && !outlasts_title(w, ledger_key, r)) ||
                     !agrees(ledger_key, w->specimen, identity_specimen(r)))) ||
        !agrees(ledger_key, w->container, identity_container(r)) ||
        !identity_collected(r, &first, &last) || first > w->collected_last_s ||
        last < w->collected_first_s) {
        return false;
    }
    /* A result in words stands for all rows of its order, which 0.8.0 withdrew by their names.
     */
    const bool is_whole_order = !other && service != 0 && !has_other_title && r->item != NULL &&
                                r->report->n_items == 1 && narrative_is_result(r->item) &&
                                strcmp(r->item->name, r->report->service) == 0;
    bool means = w->test_count == 0 || is_whole_order;
    uint64_t test = r->item == NULL ? 0 : withdrawal_test(ledger_key, r->item);
    uint64_t item = r->item == NULL ? 0 : withdrawal_item(ledger_key, r->item);
    uint64_t time = r->item == NULL ? 0 : withdrawal_time(r->item);
    for (size_t i = 0; r->item != NULL && !means && i < w->test_count; i++) {
        uint64_t then = w->times_s == NULL ? 0 : w->times_s[i];
        means = (w->tests[i] == test || (item != 0 && w->tests[i] == item)) &&
                (!surely || then == 0 || time == 0 || then == time);
    }
    return means;
}
