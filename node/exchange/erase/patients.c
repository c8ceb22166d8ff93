#include "node/exchange/erase/patients.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/blake2b.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/member.h"
#include "node/core/upgrade/entry.h"
#include "node/core/upgrade/glance.h"
#include "proto/bigend.h"
#include "proto/fnv.h"
#include "proto/list.h"
#include "store/archive.h"

/* A row is a nonce and the encrypted runs, in the order of their first entries.  A run is a
 * tag, its first entry in the segment, and its number of entries.  The row whose name is only
 * the log's id holds the first segment that may lack a row. */
enum {
    RUN_BYTES = 4 + 2 + 2,
    NAME_BYTES = 4 + 8,
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SEAL_BYTES = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    RUNS_MAX = (STORE_KV_VALUE_BYTES_MAX - SEAL_BYTES) / RUN_BYTES,
    WHY_SAMPLE = 1, /* Opened.why of a sample, whose texts may list entries of any patient */
    TAG_ANYBODY = 0 /* the wildcard tag, which every search matches */
};

static const struct view NO_NETWORK = {(const uint8_t *)"", 0};

uint32_t
patients_tag_of_person(const uint8_t person[HANDLE_BYTES])
{
    return get_be32(person);
}

uint32_t
patients_tag_of_decision(const struct hash *decided)
{
    return get_be32(decided->bytes);
}

uint32_t
patients_tag_of_result(const char *origin, uint64_t leaf)
{
    return fnv_add(FNV_START, text_view(origin)) + (uint32_t)leaf;
}

static struct view
row_name(uint32_t log, uint64_t segment, uint8_t name[NAME_BYTES])
{
    put_be32(name, log);
    put_be64(name + 4, segment);
    return (struct view){name, NAME_BYTES};
}

static void
row_key(const uint8_t key[KEY_BYTES], uint8_t out[KEY_BYTES])
{
    const struct view label = text_view("huren patient index v1");
    blake2b_parts(key, &label, 1, out, KEY_BYTES);
}

static enum status
get_next_segment(struct store_txn *txn, uint32_t log, uint64_t *segment)
{
    uint8_t name[4];
    put_be32(name, log);
    return store_kv_get_u64(txn, SPACE_PATIENTS, NO_NETWORK, (struct view){name, 4}, segment);
}

static enum status
put_next_segment(struct store_txn *txn, uint32_t log, uint64_t segment)
{
    uint8_t name[4];
    put_be32(name, log);
    return store_kv_put_u64(txn, SPACE_PATIENTS, NO_NETWORK, (struct view){name, 4}, segment);
}

/* ---- indexing ---- */

struct indexing {
    struct store_txn *txn;
    const uint8_t *key;
    uint32_t log;
    uint64_t first; /* the log index of the segment's first entry */
    uint16_t at;    /* the offset of the current entry within the segment */
    /* The question hash of the previous entry, if that belongs to a look-up whose run can be
     * extended; otherwise empty. */
    struct view question;
    size_t run_count;
    struct view entries[PATIENTS_SEGMENT];
    uint8_t row[SEAL_BYTES + RUNS_MAX * RUN_BYTES];
};

static uint8_t *
run_at(struct indexing *indexing, size_t index)
{
    return indexing->row + NONCE_BYTES + index * RUN_BYTES;
}

static void
add_run(struct indexing *indexing, uint32_t tag)
{
    uint8_t *run = run_at(indexing, indexing->run_count++);
    put_be32(run, tag);
    put_be16(run + 4, indexing->at);
    put_be16(run + 6, 1);
}

/* Tag the current entry with each of these results.  If that would not leave room for four more
 * runs per entry of the segment, use TAG_ANYBODY instead. */
static void
add_results(struct indexing *indexing, Hr__Leaf *const *leaves, size_t count)
{
    if (count > 0 && indexing->run_count + count > RUNS_MAX - 4 * PATIENTS_SEGMENT) {
        add_run(indexing, TAG_ANYBODY);
        return;
    }
    for (size_t i = 0; i < count && leaves[i] != NULL; i++) {
        add_run(indexing, patients_tag_of_result(leaves[i]->origin, leaves[i]->index));
    }
}

/* Tag an entry by what the log itself says. */
static void
add_by_content(struct indexing *indexing)
{
    struct pb_box box;
    const Hr__ExchEntry *entry =
        exch_open(&box, indexing->entries[indexing->at]) == STATUS_OK ? box.message : NULL;
    const int kind = entry == NULL ? 0 : (int)entry->what_case;
    if (kind == HR__EXCH_ENTRY__WHAT_ANSWERED) {
        add_results(indexing, entry->answered->leaves, entry->answered->n_leaves);
        add_results(indexing, entry->answered->missing, entry->answered->n_missing);
        add_results(indexing, entry->answered->listed, entry->answered->n_listed);
    } else if (kind == HR__EXCH_ENTRY__WHAT_REFUSED) {
        add_results(indexing, entry->refused->leaves, entry->refused->n_leaves);
    } else if (kind == HR__EXCH_ENTRY__WHAT_RELIED) {
        add_results(indexing, &entry->relied->leaf, 1);
    } else if (kind == HR__EXCH_ENTRY__WHAT_OPENED && entry->opened->why != WHY_SAMPLE) {
        add_results(indexing, &entry->opened->leaf, 1);
    } else if (kind == HR__EXCH_ENTRY__WHAT_OUTCOME &&
               entry->outcome->decided.len == HASH_BYTES) {
        add_run(indexing, get_be32(entry->outcome->decided.data));
    } else {
        add_run(indexing, TAG_ANYBODY);
    }
    pb_close(&box);
}

/* Tag an entry by the patient in its kept texts or its access record.  Other texts may concern
 * anybody, unless they are erased or belong to an outcome.  For example, the patient of a
 * look-up of the first release can be found only by hashing a candidate identifier. */
static void
add_by_texts(struct indexing *indexing, const struct glance *glance)
{
    uint8_t salt[STORE_SALT_BYTES], person[HANDLE_BYTES];
    struct pb_box box;
    Hr__Kept *kept = NULL;

    pb_box_init(&box);
    enum status st = kept_get(indexing->txn, indexing->key, indexing->log,
                              indexing->first + indexing->at, &box.arena, salt, &kept);
    char member[INSTITUTION_CHARS_MAX + 1];
    THEN(st, member_of_exchange(indexing->txn, indexing->log, indexing->first + indexing->at,
                                member));

    if (st == STATUS_OK && kept->value[0] != '\0') {
        uint8_t key[KEY_BYTES];
        const Hr__Identifier id = {.type = kept->type, .value = kept->value};
        identity_person(member_key(indexing->key, member, key), &id, person);
        add_run(indexing, patients_tag_of_person(person));
        indexing->question = glance->question;
    } else if (st == STATUS_OK && kept->access != NULL) {
        const Hr__AccessRecord *record = kept->access;
        const bool one = record->n_patients == 1 && record->patients[0].len == HANDLE_BYTES;
        add_run(indexing, one ? patients_tag_of_person(record->patients[0].data) : TAG_ANYBODY);
    } else if (st == STATUS_OK
                   ? kept->erased == 0 && glance->kind != HR__EXCH_ENTRY__WHAT_OUTCOME
                   : st != STATUS_NOT_FOUND) {
        add_run(indexing, TAG_ANYBODY);
    }
    pb_close(&box);
}

static void
add_entry(struct indexing *indexing)
{
    const struct view question = indexing->question;
    struct glance glance;
    indexing->question = (struct view){NULL, 0};
    if (glance_read(indexing->entries[indexing->at], &glance) != STATUS_OK || glance.newer) {
        add_run(indexing, TAG_ANYBODY);
        return;
    }

    /* The same question hash implies the same patient, so extend the last run without
     * decrypting the texts. */
    if (question.count > 0 && view_equal(question, glance.question)) {
        uint8_t *count = run_at(indexing, indexing->run_count - 1) + 6;
        put_be16(count, (uint16_t)(get_be16(count) + 1));
        indexing->question = question;
        return;
    }

    add_by_texts(indexing, &glance);
    if (glance.kind == HR__EXCH_ENTRY__WHAT_ANSWERED ||
        glance.kind == HR__EXCH_ENTRY__WHAT_REFUSED ||
        glance.kind == HR__EXCH_ENTRY__WHAT_RELIED ||
        glance.kind == HR__EXCH_ENTRY__WHAT_OPENED ||
        glance.kind == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        add_by_content(indexing);
    }
}

static enum status
put_row(struct indexing *indexing, struct view name)
{
    uint8_t secret[KEY_BYTES], *const runs = run_at(indexing, 0);
    const struct view parts[] = {name, {runs, indexing->run_count * RUN_BYTES}};
    row_key(indexing->key, secret);
    blake2b_parts(secret, parts, 2, indexing->row, NONCE_BYTES);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(
        runs, NULL, runs, parts[1].count, name.bytes, name.count, NULL, indexing->row, secret);
    sodium_memzero(secret, sizeof secret);
    return store_kv_put(indexing->txn, SPACE_PATIENTS, NO_NETWORK, name,
                        (struct view){indexing->row, SEAL_BYTES + parts[1].count});
}

/* Build and store the index row of one segment.  A segment with a damaged entry gets no row, so
 * that searches run into the damage and report it. */
static enum status
index_segment(struct store_txn *txn, const uint8_t key[KEY_BYTES], uint32_t log,
              uint64_t segment)
{
    uint8_t name[NAME_BYTES];
    size_t got = 0;
    struct indexing *indexing = xmalloc(sizeof *indexing);
    indexing->txn = txn;
    indexing->key = key;
    indexing->log = log;
    indexing->first = segment * PATIENTS_SEGMENT;
    indexing->question = (struct view){NULL, 0};
    indexing->run_count = 0;
    enum status st =
        store_entries_get(txn, log, indexing->first, PATIENTS_SEGMENT, indexing->entries, &got);
    /* NOLINTNEXTLINE(bugprone-too-small-loop-variable): `got` is at most PATIENTS_SEGMENT. */
    for (indexing->at = 0; indexing->at < got; indexing->at++) {
        add_entry(indexing);
    }

    st = got == PATIENTS_SEGMENT ? put_row(indexing, row_name(log, segment, name)) : st;
    free(indexing);
    if (st == STATUS_CORRUPT &&
        got == 0) { /* Leave the segment without an index row; a search then reads all of it. */
        store_accept_damage(txn);
        return STATUS_OK;
    }
    return st;
}

bool
patients_index_lags(struct store_txn *txn, const struct store_log *log)
{
    uint64_t segment;
    return get_next_segment(txn, log->id, &segment) == STATUS_OK &&
           segment < log->size / PATIENTS_SEGMENT;
}

enum status
patients_index_next(struct store_txn *txn, const uint8_t key[KEY_BYTES], uint32_t log)
{
    uint8_t name[NAME_BYTES];
    struct store_log row;
    struct view there;
    uint64_t segment = 0;
    enum status st = store_log_get(txn, log, &row);
    THEN(st, get_next_segment(txn, log, &segment));
    if (st != STATUS_OK || segment >= row.size / PATIENTS_SEGMENT) {
        return st == STATUS_OK ? STATUS_NOT_FOUND : st;
    }
    st = store_kv_get(txn, SPACE_PATIENTS, NO_NETWORK, row_name(log, segment, name), &there);
    st = st == STATUS_OK ? st : index_segment(txn, key, log, segment);
    TRY(st);
    return put_next_segment(txn, log, segment + 1);
}

enum status
patients_forget(struct store_txn *txn, uint32_t log, uint64_t entry)
{
    const uint64_t segment = entry / PATIENTS_SEGMENT;
    uint8_t name[NAME_BYTES];
    uint64_t next = 0;
    enum status st =
        store_kv_drop(txn, SPACE_PATIENTS, NO_NETWORK, row_name(log, segment, name));
    THEN(st, get_next_segment(txn, log, &next));
    st = st == STATUS_OK && segment < next ? put_next_segment(txn, log, segment) : st;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- searching ---- */

/* The place of the first wanted tag that is not less than `tag`. */
static size_t
tag_place(const struct patients_search *search, uint32_t tag)
{
    size_t at;
    LIST_PLACE(at, search->tag_count, search->tags[at] < tag);
    return at;
}

void
patients_want(struct patients_search *search, uint32_t tag)
{
    const size_t at = tag_place(search, tag);
    if (at < search->tag_count && search->tags[at] == tag) {
        return;
    }
    list_insert(&search->tags, &search->tag_count, &search->tag_room, at, sizeof *search->tags);
    search->tags[at] = tag;
}

static bool
is_wanted(const struct patients_search *search, uint32_t tag)
{
    const size_t at = tag_place(search, tag);
    return tag == TAG_ANYBODY || (at < search->tag_count && search->tags[at] == tag);
}

static void
read_row(struct patients_search *search, struct store_txn *txn, const uint8_t key[KEY_BYTES])
{
    uint8_t bytes[NAME_BYTES], secret[KEY_BYTES];
    const struct view name = row_name(search->log, search->segment, bytes);
    struct view row;
    free(search->runs);
    search->runs = NULL;
    if (store_kv_get(txn, SPACE_PATIENTS, NO_NETWORK, name, &row) != STATUS_OK ||
        row.count < SEAL_BYTES) {
        return;
    }

    search->runs = xmalloc(row.count);
    search->run_count = (row.count - SEAL_BYTES) / RUN_BYTES;
    row_key(key, secret);
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(
            search->runs, NULL, NULL, row.bytes + NONCE_BYTES, row.count - NONCE_BYTES,
            name.bytes, name.count, row.bytes, secret) != 0) {
        free(search->runs);
        search->runs = NULL;
    }
    sodium_memzero(secret, sizeof secret);
}

uint64_t
patients_skip(struct patients_search *search, struct store_txn *txn,
              const uint8_t key[KEY_BYTES], uint32_t log, uint64_t entry)
{
    const uint64_t segment = entry / PATIENTS_SEGMENT, base = segment * PATIENTS_SEGMENT;
    if (search->log != log || search->segment != segment) {
        search->log = log;
        search->segment = segment;
        read_row(search, txn, key);
    }
    if (search->runs == NULL) {
        return entry;
    }

    for (size_t i = 0; i < search->run_count; i++) {
        const uint8_t *run = search->runs + i * RUN_BYTES;
        const uint64_t first = base + get_be16(run + 4);
        if (first + get_be16(run + 6) > entry && is_wanted(search, get_be32(run))) {
            return first > entry ? first : entry;
        }
    }
    return base + PATIENTS_SEGMENT;
}

void
patients_search_free(struct patients_search *search)
{
    free(search->tags);
    free(search->runs);
    *search = (struct patients_search){.tags = NULL};
}
