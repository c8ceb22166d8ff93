#include "node/publish/ledger.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "proto/bigend.h"
#include "proto/ledger.pb-c.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "store/kv.h"
#include "store/log.h"

/* ---- rows ---- */

void
ledger_describe(const struct publish_context *c, const Hr__Report *report,
                const Hr__Identifier *id, int64_t sent_s, struct ledger_row *row)
{
    row->version = identity_version(report, sent_s);
    row->type = (uint8_t)id->type[0];
    row->day = publish_day(report, &row->day) ? row->day : 0;
    row->values = identity_values(c->ledger_key, report);
    identity_person(c->ledger_key, id, row->person);
    identity_service(c->ledger_key, report, row->service);
    identity_content(c->ledger_key, report, row->content);
}

/* The numbers of a row, in their order. */
enum {
    NUMBERS = 7 + LEDGER_NUMBERS_MAX,
    DOUBTED_BYTES = 8, /* each is left out if it is 0; their sum tells which are there */
    VALUES_BYTES = 4,
    DAY_BYTES = 2,
    ROW_BYTES_MAX = LEDGER_ROW_BYTES + DOUBTED_BYTES + VALUES_BYTES + DAY_BYTES
};

/* Pack what the store keeps as `rank` bytes. */
static struct view
ledger_row_pack(const struct ledger_row *row, uint8_t bytes[ROW_BYTES_MAX])
{
    uint8_t *out = bytes;
    uint64_t numbers[NUMBERS] = {row->group,
                                 row->replaces,
                                 row->replaced_by,
                                 row->continues,
                                 (uint64_t)row->version.first_s,
                                 (uint64_t)row->version.last_s,
                                 (uint64_t)row->version.sent_s};
    memcpy(&numbers[7], row->numbers, sizeof row->numbers);
    memcpy(out, row->person, HANDLE_BYTES);
    memcpy(out + HANDLE_BYTES, row->service, SERVICE_BYTES);
    out += HANDLE_BYTES + SERVICE_BYTES;
    for (size_t i = 0; i < NUMBERS; i++, out += 8) {
        put_be64(out, numbers[i]);
    }
    out[0] = row->what;
    out[1] = row->type;
    out[2] = row->held;
    out += 3;
    if (row->doubted_s != 0) {
        put_be64(out, (uint64_t)row->doubted_s);
        out += DOUBTED_BYTES;
    }
    if (row->values != 0) {
        put_be32(out, row->values);
        out += VALUES_BYTES;
    }
    if (row->day != 0) {
        put_be16(out, row->day);
        out += DAY_BYTES;
    }
    return (struct view){bytes, (size_t)(out - bytes)};
}

static enum status
ledger_row_unpack(struct view rank, struct ledger_row *row)
{
    const uint8_t *at = rank.bytes;
    uint64_t numbers[NUMBERS];
    size_t more = rank.count - LEDGER_ROW_BYTES;
    if (rank.count < LEDGER_ROW_BYTES || rank.count > ROW_BYTES_MAX || more % 2 != 0) {
        return STATUS_CORRUPT;
    }
    memcpy(row->person, at, HANDLE_BYTES);
    memcpy(row->service, at + HANDLE_BYTES, SERVICE_BYTES);
    at += HANDLE_BYTES + SERVICE_BYTES;
    for (size_t i = 0; i < NUMBERS; i++, at += 8) {
        numbers[i] = get_be64(at);
    }
    row->group = numbers[0];
    row->replaces = numbers[1];
    row->replaced_by = numbers[2];
    row->continues = numbers[3];
    row->version = (struct version){.first_s = (int64_t)numbers[4],
                                    .last_s = (int64_t)numbers[5],
                                    .sent_s = (int64_t)numbers[6]};
    memcpy(row->numbers, &numbers[7], sizeof row->numbers);
    row->what = at[0];
    row->type = at[1];
    row->held = at[2] != 0;
    row->doubted_s = more >= DOUBTED_BYTES ? (int64_t)get_be64(at + 3) : 0;
    row->values = (more & VALUES_BYTES) != 0 ? get_be32(at + 3 + (more & DOUBTED_BYTES)) : 0;
    row->day = (more & DAY_BYTES) != 0 ? get_be16(rank.bytes + rank.count - DAY_BYTES) : 0;
    return at[0] < PUBLISH_NEW || at[0] > PUBLISH_WITHDRAW || at[2] > 1 ? STATUS_CORRUPT
                                                                        : STATUS_OK;
}

enum status
ledger_get(struct store_txn *txn, uint32_t log, uint64_t leaf, struct ledger_row *row)
{
    struct store_own own;
    enum status st = store_own_get(txn, log, leaf, &own);
    if (st != STATUS_OK) {
        return st;
    }
    row->leaf = leaf;
    memcpy(row->handle, own.report, HANDLE_BYTES);
    memcpy(row->content, own.content, HANDLE_BYTES);
    return ledger_row_unpack(own.rank, row);
}

enum status
ledger_put(struct store_txn *txn, uint32_t log, const struct ledger_row *row)
{
    uint8_t rank[ROW_BYTES_MAX];
    struct store_own own = {.rank = ledger_row_pack(row, rank)};
    memcpy(own.report, row->handle, HANDLE_BYTES);
    memcpy(own.content, row->content, HANDLE_BYTES);
    return store_own_put(txn, log, row->leaf, &own);
}

enum status
ledger_put_again(struct store_txn *txn, uint32_t log, const struct ledger_row *row)
{
    uint8_t rank[ROW_BYTES_MAX];
    struct store_own own = {.rank = ledger_row_pack(row, rank)};
    memcpy(own.report, row->handle, HANDLE_BYTES);
    memcpy(own.content, row->content, HANDLE_BYTES);
    return store_own_again(txn, log, row->leaf, &own);
}

void
ledger_order(const struct ledger_row *row, uint8_t out[HANDLE_BYTES])
{
    uint8_t parts[2 * HANDLE_BYTES + SERVICE_BYTES];
    memcpy(parts, row->handle, HANDLE_BYTES);
    memcpy(parts + HANDLE_BYTES, row->person, HANDLE_BYTES);
    memcpy(parts + 2 * HANDLE_BYTES, row->service, SERVICE_BYTES);
    crypto_generichash(out, HANDLE_BYTES, parts, sizeof parts, NULL, 0);
}

enum status
ledger_replace(struct store_txn *txn, uint32_t log, uint64_t leaf, uint64_t by)
{
    uint8_t rank[ROW_BYTES_MAX];
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    row.replaced_by = by;
    return store_own_change(txn, log, leaf, ledger_row_pack(&row, rank));
}

/* ---- entries ---- */

static bool
take(uint8_t *out, size_t count, ProtobufCBinaryData from)
{
    if (from.len == count) {
        memcpy(out, from.data, count);
    }
    return from.len == count;
}

/* Entries of version 1 have no order tag. */
static bool
take_tag(struct ledger_entry *out, ProtobufCBinaryData order)
{
    out->untagged = order.len == 0;
    return out->untagged || take(out->order, ORDER_TAG_BYTES, order);
}

static bool
read_entry(const Hr__PubEntry *e, struct ledger_entry *out)
{
    out->replaces = NO_LEAF;
    if (e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH) {
        const Hr__Publish *p = e->publish;
        out->what = PUBLISH_NEW;
        out->epoch = p->epoch;
        out->held = p->brief.len == 0;
        return take(out->token, TOKEN_BYTES, p->token) &&
               take(out->sealed.bytes, HASH_BYTES, p->sealed) && take_tag(out, p->order);
    }
    if (e->what_case == HR__PUB_ENTRY__WHAT_CORRECT) {
        const Hr__Correct *k = e->correct;
        out->what = PUBLISH_CORRECT;
        out->epoch = k->epoch;
        out->held = k->brief.len == 0;
        out->replaces = k->replaces;
        return take(out->token, TOKEN_BYTES, k->token) &&
               take(out->sealed.bytes, HASH_BYTES, k->sealed) && take_tag(out, k->order);
    }
    out->what = PUBLISH_WITHDRAW;
    if (e->what_case == HR__PUB_ENTRY__WHAT_DIGEST) {
        return true; /* no result either, and nothing that it replaces */
    }
    if (e->what_case != HR__PUB_ENTRY__WHAT_WITHDRAW) {
        return false;
    }
    out->epoch = e->withdraw->epoch;
    out->replaces = e->withdraw->replaces;
    out->reason = e->withdraw->reason;
    out->at_s = e->withdraw->at > INT64_MAX ? 0 : (int64_t)e->withdraw->at;
    return take(out->token, TOKEN_BYTES, e->withdraw->token);
}

enum status
ledger_entry(struct store_txn *txn, uint32_t log, uint64_t leaf, struct ledger_entry *out)
{
    struct pb_box box;
    struct view bytes;
    memset(out, 0, sizeof *out);
    enum status st = store_entry_get(txn, log, leaf, &bytes);
    if (st != STATUS_OK) {
        return st;
    }
    st = pb_open(&box, &hr__pub_entry__descriptor, bytes, ENTRY_BYTES_MAX);
    if (st == STATUS_OK && !read_entry(box.message, out)) {
        st = STATUS_CORRUPT; /* our own entries are always well-formed */
    }
    pb_close(&box);
    return st;
}

/* ---- withdrawals ---- */

/* Read the stored withdrawals of a number ("": of lone results, which name none): those of this
 * person; or, if NULL, those of its program that name nobody, where earlier releases kept all.
 */
static enum status
read_list(struct store_txn *txn, const struct publish_context *c, const Hr__Report *report,
          const char *number, const uint8_t *person, uint8_t name[HANDLE_BYTES],
          struct pb_arena *arena, Hr__TakenBackList **list)
{
    char hex[2 * HANDLE_BYTES + 1];
    const char *whose = person == NULL ? report->sending_application
                                       : sodium_bin2hex(hex, sizeof hex, person, HANDLE_BYTES);
    struct view value;
    ProtobufCMessage *m = NULL;
    identity_number(c->ledger_key, whose, number, ANY_DAY, name);
    enum status st = store_kv_get(txn, SPACE_TAKEN_BACK, text_view(c->network),
                                  (struct view){name, HANDLE_BYTES}, &value);
    if (st == STATUS_OK) {
        st = pb_unpack(&hr__taken_back_list__descriptor, value, STORE_KV_VALUE_BYTES_MAX, arena,
                       &m);
        st = st == STATUS_MALFORMED || st == STATUS_TOO_BIG ? STATUS_CORRUPT : st;
    }
    *list = (Hr__TakenBackList *)m;
    return st;
}

/* Fill `out` with what the message withdraws for this reason; the bytes of `out` point into
 * `person`, `service` and `tests`. */
static void
describe(const struct publish_context *c, const struct publish_message *m, uint32_t reason,
         uint8_t *person, const Hr__Report *stood, uint8_t service[SERVICE_BYTES],
         uint64_t *tests, Hr__TakenBack *out)
{
    const struct result first = {m->report,
                                 m->report->n_items == 0 ? NULL : m->report->items[0]};
    struct version v = identity_version(m->report, m->sent_s);
    hr__taken_back__init(out);
    if (person != NULL) {
        out->person = (ProtobufCBinaryData){HANDLE_BYTES, person};
    }
    identity_service(c->ledger_key, m->report, service);
    if (stood != NULL && get_be64(service) == 0) {
        identity_service(c->ledger_key, stood, service);
    }
    if (get_be64(service) != 0 && get_be64(service) != UINT64_MAX) {
        out->service = (ProtobufCBinaryData){SERVICE_BYTES, service};
    }
    if (!identity_seconds(m->report->examined_at, &out->collected_from, &out->collected_to) &&
        (stood == NULL ||
         !identity_seconds(stood->examined_at, &out->collected_from, &out->collected_to))) {
        out->collected_from = out->collected_to = 0;
    }
    out->reported_from = v.first_s;
    out->reported_to = v.last_s;
    out->sent = v.sent_s;
    out->reason = reason;
    out->program = withdrawal_program(c->ledger_key, m->report);
    out->unsaid = m->unsays;
    out->specimen = withdrawal_text(c->ledger_key, identity_specimen(&first));
    out->container = withdrawal_text(c->ledger_key, identity_container(&first));
    out->tests = tests;
    out->times = tests + 2 * m->report->n_items;
    for (size_t i = 0; i < m->report->n_items && !m->whole; i++) {
        const Hr__Item *item = m->report->items[i];
        if (plan_reason(m, item) == reason) {
            out->tests[out->n_tests++] = withdrawal_test(c->ledger_key, item);
            out->tests[out->n_tests++] = withdrawal_item(c->ledger_key, item);
            out->times[out->n_times++] = withdrawal_time(item);
            out->times[out->n_times++] = withdrawal_time(item);
        }
    }
}

static bool
is_same(const Hr__TakenBack *a, const Hr__TakenBack *b)
{
    size_t n = hr__taken_back__get_packed_size(a);
    uint8_t *x = n == hr__taken_back__get_packed_size(b) ? malloc(2 * n + 1) : NULL;
    if (x == NULL) {
        return false;
    }
    hr__taken_back__pack(a, x);
    hr__taken_back__pack(b, x + n);
    bool same = memcmp(x, x + n, n) == 0;
    free(x);
    return same;
}

static enum status
write_list(struct store_txn *txn, const struct publish_context *c, const uint8_t *name,
           const Hr__TakenBackList *list)
{
    size_t count = hr__taken_back_list__get_packed_size(list);
    uint8_t *bytes = malloc(count + 1);
    if (bytes == NULL) {
        return STATUS_NO_MEMORY;
    }
    hr__taken_back_list__pack(list, bytes);
    enum status st =
        store_kv_put(txn, SPACE_TAKEN_BACK, text_view(c->network),
                     (struct view){name, HANDLE_BYTES}, (struct view){bytes, count});
    free(bytes);
    return st;
}

/* Write the list with `one` added, unless it has it already.  A full list drops its oldest. */
static enum status
add_to_list(struct store_txn *txn, const struct publish_context *c, const uint8_t *name,
            const Hr__TakenBackList *old, Hr__TakenBack *one)
{
    Hr__TakenBack *items[TAKEN_BACK_MAX];
    Hr__TakenBackList list = HR__TAKEN_BACK_LIST__INIT;
    size_t have = old == NULL ? 0 : old->n_items;
    size_t skip = have < TAKEN_BACK_MAX ? 0 : have - TAKEN_BACK_MAX + 1;
    for (size_t i = skip; i < have; i++) {
        if (is_same(old->items[i], one)) {
            return STATUS_OK;
        }
        items[list.n_items++] = old->items[i];
    }
    items[list.n_items++] = one;
    list.items = items;
    return write_list(txn, c, name, &list);
}

static enum status
take_back(struct store_txn *txn, const struct publish_context *c,
          const struct publish_message *m, uint32_t reason, const uint8_t *person,
          const Hr__Report *stood)
{
    uint8_t name[HANDLE_BYTES], whose[HANDLE_BYTES], service[SERVICE_BYTES];
    struct pb_box box;
    Hr__TakenBackList *old;
    Hr__TakenBack one;
    uint64_t *tests = calloc(4 * m->report->n_items + 1, sizeof *tests);
    if (tests == NULL) {
        return STATUS_NO_MEMORY;
    }
    pb_box_init(&box);
    enum status st =
        read_list(txn, c, m->report,
                  identity_is_lone(m->report) && person != NULL ? "" : m->report->report_id,
                  person, name, &box.arena, &old);
    if (st == STATUS_OK || st == STATUS_NOT_FOUND) {
        if (person != NULL) {
            memcpy(whose, person, HANDLE_BYTES);
        }
        describe(c, m, reason, person == NULL ? NULL : whose, stood, service, tests, &one);
        bool none = one.collected_from == 0 ||
                    (!plan_is_whole(m) && m->withdraw == 0 && one.n_tests == 0);
        st = none ? STATUS_OK : add_to_list(txn, c, name, old, &one);
    }
    pb_close(&box);
    free(tests);
    return st;
}

enum status
ledger_take_back(struct store_txn *txn, const struct publish_context *c,
                 const struct publish_message *m, const uint8_t *person,
                 const Hr__Report *stood)
{
    if (m->withdraw != 0) {
        return take_back(txn, c, m, m->withdraw, person, stood);
    }
    enum status st = take_back(txn, c, m, REASON_IN_ERROR, person, stood);
    return st == STATUS_OK && !m->unsays ? take_back(txn, c, m, REASON_CANCELLED, person, stood)
                                         : st;
}

enum status
ledger_give_back(struct store_txn *txn, const struct publish_context *c,
                 const Hr__Report *report, const uint8_t person[HANDLE_BYTES])
{
    const uint8_t *const lists[] = {person, NULL};
    enum status st = STATUS_OK;
    for (size_t k = 0; k < 2 && (st == STATUS_OK || st == STATUS_NOT_FOUND); k++) {
        uint8_t name[HANDLE_BYTES];
        struct pb_box box;
        Hr__TakenBackList *list;
        pb_box_init(&box);
        st = read_list(txn, c, report, report->report_id, lists[k], name, &box.arena, &list);
        size_t before = st == STATUS_OK ? list->n_items : 0, kept = 0;
        for (size_t i = 0; i < before; i++) {
            Hr__TakenBack *t = list->items[i];
            bool drops = t->reason == REASON_WRONG_PATIENT && t->person.len == HANDLE_BYTES &&
                         memcmp(t->person.data, person, HANDLE_BYTES) == 0;
            list->items[kept] = t;
            kept += !drops;
        }
        if (kept < before) {
            list->n_items = kept;
            st = write_list(txn, c, name, list);
            list->n_items = before;
        }
        pb_close(&box);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Add those of one list that may apply to results of this person. */
static enum status
take_list(const Hr__TakenBackList *list, const uint8_t person[HANDLE_BYTES],
          struct report_arena *arena, struct withdrawal **out, size_t *count)
{
    struct withdrawal *w = report_alloc(arena, (*count + list->n_items + 1) * sizeof *w);
    if (w == NULL) {
        return STATUS_NO_MEMORY;
    }
    if (*count > 0) {
        memcpy(w, *out, *count * sizeof *w);
    }
    for (size_t i = 0; i < list->n_items; i++) {
        const Hr__TakenBack *t = list->items[i];
        if (t->person.len != HANDLE_BYTES ||
            memcmp(t->person.data, person, HANDLE_BYTES) == 0) {
            w[(*count)++] = (struct withdrawal){
                .version = {.first_s = t->reported_from,
                            .last_s = t->reported_to,
                            .sent_s = t->sent},
                .program = t->program,
                .unsaid = t->unsaid,
                .reason = t->reason,
                .service = t->service.len == SERVICE_BYTES ? get_be64(t->service.data) : 0,
                .collected_first_s = t->collected_from,
                .collected_last_s = t->collected_to,
                .specimen = t->specimen,
                .container = t->container,
                .test_count = t->n_tests,
                .tests = t->tests,
                .times_s = t->n_times == t->n_tests ? t->times : NULL};
        }
    }
    *out = w;
    return STATUS_OK;
}

enum status
ledger_taken_back(struct store_txn *txn, const struct publish_context *c,
                  const Hr__Report *report, const Hr__Identifier *id,
                  struct report_arena *arena, struct pb_arena *unpacked,
                  struct withdrawal **out, size_t *count)
{
    uint8_t name[HANDLE_BYTES], person[HANDLE_BYTES];
    const uint8_t *const lists[] = {person, NULL, person};
    enum status st = STATUS_OK;
    *out = NULL;
    *count = 0;
    identity_person(c->ledger_key, id, person);
    for (size_t i = 0; i < 3 && st == STATUS_OK; i++) {
        Hr__TakenBackList *list;
        st = read_list(txn, c, report, i < 2 ? report->report_id : "", lists[i], name, unpacked,
                       &list);
        st = st == STATUS_OK ? take_list(list, person, arena, out, count) : st;
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}
