#include "node/results/publish/numbers.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/results/publish/carried.h"
#include "node/results/publish/journal/journal.h"
#include "node/results/publish/message_row.h"
#include "node/results/publish/quarantine/due.h"
#include "proto/bigend.h"
#include "proto/patient/name.h"
#include "proto/text.h"
#include "store/kv.h"

enum {
    SEEN_AGAIN_S = 180 * 86400,
    HOPS_MAX = 8, /* a number may be merged into one that is merged later */
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SEAL_BYTES = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES
};

/* ---- hashes ---- */

static uint64_t
hash_of(const struct publish_context *c, const char *label, const char *a, const char *b)
{
    const char *texts[] = {label, a, b};
    uint8_t bytes[8];
    identity_hash(publish_identity_key(c), texts, 3, bytes, sizeof bytes);
    return get_be64(bytes);
}

uint64_t
numbers_own(const struct publish_context *c, const char *number)
{
    /* One system writes 0001001, another 1001. */
    if (number[strspn(number, "0123456789")] == '\0') {
        number += strspn(number, "0");
    }
    return hash_of(c, "huren own number v1", number, "");
}

uint64_t
numbers_identifier(const struct publish_context *c, const Hr__Identifier *id)
{
    return hash_of(c, "huren given up v1", id->type, id->value);
}

uint64_t
numbers_name(const struct publish_context *c, const char *name)
{
    return hash_of(c, "huren patient name v1", name, "");
}

/* ---- sealed identifiers ---- */

static const char key_label[] = "huren known person v1";

enum status
numbers_seal(struct publisher *p, const Hr__Identifier *id, Hr__KnownPerson **out)
{
    uint8_t key[KEY_BYTES];
    size_t type = strlen(id->type) + 1, count = type + strlen(id->value) + 1;
    unsigned long long sealed_count;
    Hr__KnownPerson *k = report_alloc(p->arena, sizeof *k);
    uint8_t *person = report_alloc(p->arena, HANDLE_BYTES);
    uint8_t *plain = report_alloc(p->arena, count);
    uint8_t *sealed = report_alloc(p->arena, count + SEAL_BYTES);
    if (k == NULL || person == NULL || plain == NULL || sealed == NULL) {
        return STATUS_NO_MEMORY;
    }
    memcpy(plain, id->type, type);
    memcpy(plain + type, id->value, count - type);
    identity_subkey(p->context->ledger_key, key_label, key);
    crypto_generichash(sealed, NONCE_BYTES, plain, count, key, sizeof key);
    crypto_aead_xchacha20poly1305_ietf_encrypt(sealed + NONCE_BYTES, &sealed_count, plain,
                                               count, NULL, 0, NULL, sealed, key);
    sodium_memzero(key, sizeof key);
    identity_person(publish_identity_key(p->context), id, person);
    hr__known_person__init(k);
    k->person = (ProtobufCBinaryData){HANDLE_BYTES, person};
    k->sealed = (ProtobufCBinaryData){NONCE_BYTES + (size_t)sealed_count, sealed};
    *out = k;
    return STATUS_OK;
}

enum status
numbers_open(struct publisher *p, const Hr__KnownPerson *known, const Hr__Identifier **out)
{
    return numbers_open_bytes(p, (struct view){known->sealed.data, known->sealed.len}, out);
}

enum status
numbers_open_bytes(struct publisher *p, struct view sealed, const Hr__Identifier **out)
{
    uint8_t key[KEY_BYTES];
    unsigned long long count = 0;
    Hr__Identifier *id = report_alloc(p->arena, sizeof *id);
    char *plain = report_alloc(p->arena, sealed.count + 2);
    if (id == NULL || plain == NULL) {
        return STATUS_NO_MEMORY;
    }
    identity_subkey(p->context->ledger_key, key_label, key);
    bool opens = sealed.count > SEAL_BYTES &&
                 crypto_aead_xchacha20poly1305_ietf_decrypt(
                     (uint8_t *)plain, &count, NULL, sealed.bytes + NONCE_BYTES,
                     sealed.count - NONCE_BYTES, NULL, 0, sealed.bytes, key) == 0;
    sodium_memzero(key, sizeof key);
    if (!opens) {
        return STATUS_CORRUPT;
    }
    plain[count] = plain[count + 1] = '\0';
    hr__identifier__init(id);
    id->type = plain;
    id->value = plain + strlen(plain) + 1;
    *out = id;
    return STATUS_OK;
}

/* ---- what is known of a number ---- */

enum status
numbers_read(struct publisher *p, uint64_t number, Hr__PatientNumber **out)
{
    uint8_t name[8];
    struct view value;
    ProtobufCMessage *m = NULL;
    put_be64(name, number);
    enum status st = store_kv_get(p->txn, SPACE_NUMBERS, text_view(p->context->network),
                                  (struct view){name, sizeof name}, &value);
    if (st == STATUS_NOT_FOUND) {
        *out = report_alloc(p->arena, sizeof **out);
        if (*out == NULL) {
            return STATUS_NO_MEMORY;
        }
        hr__patient_number__init(*out);
        return STATUS_OK;
    }
    if (st == STATUS_OK) {
        st = pb_unpack(&hr__patient_number__descriptor, value, STORE_KV_VALUE_BYTES_MAX,
                       &p->opened, &m);
        st = st == STATUS_MALFORMED || st == STATUS_TOO_BIG ? STATUS_CORRUPT : st;
    }
    *out = (Hr__PatientNumber *)m;
    return st;
}

enum status
numbers_write(struct publisher *p, uint64_t number, const Hr__PatientNumber *known)
{
    uint8_t name[8];
    Hr__PatientNumber next = *known;
    next.seen = p->context->now_s;
    if (known->n_persons + known->n_owner > 0) {
        next.awaited = false;
        TRY(quarantine_wake(p->txn, number));
    }
    put_be64(name, number);
    return message_row_put(p->txn, SPACE_NUMBERS, p->context->network,
                           (struct view){name, sizeof name}, &next.base);
}

static bool
is_among(const struct publisher *p, Hr__KnownPerson *const *persons, size_t count,
         const Hr__Identifier *id)
{
    uint8_t person[HANDLE_BYTES];
    bool found = false;
    identity_person(publish_identity_key(p->context), id, person);
    for (size_t i = 0; !found && i < count; i++) {
        found = persons[i]->person.len == HANDLE_BYTES &&
                memcmp(persons[i]->person.data, person, HANDLE_BYTES) == 0;
    }
    return found;
}

/* Put the identifiers last, where the present holder stands.  The store is written only if that
 * changes the row. */
static enum status
note_one(struct publisher *p, uint64_t number, const Hr__Identifier *const *ids, size_t count)
{
    Hr__PatientNumber *known;
    Hr__KnownPerson *persons[NUMBERS_PERSONS_MAX];
    bool changed = false;
    enum status st = numbers_read(p, number, &known);
    if (st != STATUS_OK || known->crowded) {
        return st;
    }
    Hr__PatientNumber next = *known;
    next.n_persons = 0;
    next.persons = persons;
    while (next.n_persons < known->n_persons && next.n_persons < NUMBERS_PERSONS_MAX) {
        persons[next.n_persons] = known->persons[next.n_persons];
        next.n_persons++;
    }
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        const size_t latest = next.n_persons < count ? next.n_persons : count;
        if (is_among(p, persons + next.n_persons - latest, latest, ids[i])) {
            continue;
        }
        size_t others = 0;
        for (size_t k = 0; k < next.n_persons; k++) {
            persons[others] = persons[k];
            others += !is_among(p, &persons[k], 1, ids[i]);
        }
        next.n_persons = others;
        p->holder_changed = p->holder_changed || others >= count;
        changed = true;
        next.crowded = next.n_persons == NUMBERS_PERSONS_MAX;
        st = next.crowded ? STATUS_OK : numbers_seal(p, ids[i], &persons[next.n_persons]);
        next.n_persons += !next.crowded && st == STATUS_OK;
    }
    /* Rows that nobody names for years go (keep_years). */
    changed = changed || p->context->now_s - known->seen > SEEN_AGAIN_S;
    return st == STATUS_OK && changed ? numbers_write(p, number, &next) : st;
}

enum status
numbers_note(struct publisher *p, const uint64_t *numbers, size_t number_count,
             const Hr__Identifier *const *ids, size_t count)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < number_count; i++) {
        st = note_one(p, numbers[i], ids, count);
    }
    return st;
}

void
numbers_add(struct publisher *p, uint64_t number)
{
    for (size_t i = 0; i < p->number_count; i++) {
        if (p->numbers[i] == number) {
            return;
        }
    }
    p->number_count -= p->number_count == LEDGER_NUMBERS_MAX;
    p->numbers[p->number_count++] = number;
}

/* ---- changes that the journal records ---- */

enum status
numbers_apply(struct publisher *p, const Hr__NumberChanged *item)
{
    TRY(carried_identify(p, item->now));
    static const struct view any = {(const uint8_t *)"any", 3};
    const Hr__PatientNumber *now = item->now;
    Hr__PatientNumber *known;
    enum status st = now == NULL ? STATUS_CORRUPT : numbers_read(p, item->number, &known);
    if (st != STATUS_OK) {
        return st;
    }
    Hr__PatientNumber next = *now;
    next.persons = known->persons;
    next.n_persons = known->n_persons;
    next.crowded = known->crowded;
    next.named = known->named;
    next.awaited = known->awaited;
    st = numbers_write(p, item->number, &next);
    for (size_t i = 0; st == STATUS_OK && i < now->n_persons + now->n_owner; i++) {
        const Hr__Identifier *id = NULL;
        st = numbers_open(
            p, i < now->n_persons ? now->persons[i] : now->owner[i - now->n_persons], &id);
        st = st == STATUS_OK ? note_one(p, item->number, &id, 1) : st;
    }
    if (st == STATUS_OK && now->changed != 0 && !p->merged) {
        p->merged = true;
        st = store_kv_put(p->txn, SPACE_NUMBERS, text_view(p->context->network), any,
                          (struct view){NULL, 0});
    }
    return st;
}

/* The part of a row that the journal holds.  The rest is learned again from messages. */
static Hr__PatientNumber
decided_part(const Hr__PatientNumber *known)
{
    Hr__PatientNumber part = *known;
    part.n_persons = 0;
    part.crowded = part.awaited = false;
    part.named = 0;
    part.seen = 0;
    return part;
}

enum status
numbers_change(struct publisher *p, uint64_t number, const Hr__PatientNumber *next,
               const Hr__Identifier *was)
{
    Hr__NumberChanged item = HR__NUMBER_CHANGED__INIT;
    Hr__KnownPerson *former[NUMBERS_PERSONS_MAX + 1];
    Hr__PatientNumber *known;
    enum status st = numbers_read(p, number, &known);
    if (st != STATUS_OK) {
        return st;
    }
    Hr__PatientNumber before = decided_part(known), now = decided_part(next);
    if (pb_equal(&now.base, &before.base)) {
        return STATUS_OK; /* the message came before */
    }
    /* A restored node finds the earlier versions of moved results under the former holders. */
    bool moved = now.n_owner > 0 && now.changed != before.changed;
    now.persons = former;
    for (size_t i = 0; moved && i < known->n_persons && i < NUMBERS_PERSONS_MAX; i++) {
        former[now.n_persons++] = known->persons[i];
    }
    st = was == NULL ? STATUS_OK : numbers_seal(p, was, &former[now.n_persons++]);
    item.number = number;
    item.now = &now;
    TRY(st);
    TRY(numbers_apply(p, &item));
    return journal_add_decision(p, HR__JOURNAL_ITEM__WHAT_NUMBER, &item);
}

enum status
numbers_republished(struct publisher *p, const Hr__Identifier *id)
{
    Hr__NumberChanged item = HR__NUMBER_CHANGED__INIT;
    Hr__PatientNumber *known;
    Hr__KnownPerson *person;
    item.number = numbers_identifier(p->context, id);
    TRY(numbers_read(p, item.number, &known));
    TRY(numbers_seal(p, id, &person));
    Hr__PatientNumber now = decided_part(known);
    now.persons = &person;
    now.n_persons = 1;
    item.now = &now;
    journal_add(p, HR__JOURNAL_ITEM__WHAT_NUMBER, &item);
    return STATUS_OK;
}

enum status
numbers_add_erased(struct publisher *p, Hr__PatientNumber *known,
                   const Hr__ErasedHolder *holder)
{
    Hr__ErasedHolder **all = report_alloc(p->arena, NUMBERS_PERSONS_MAX * sizeof *all);
    Hr__ErasedHolder *copy = report_alloc(p->arena, sizeof *copy);
    size_t count = 0, first = known->n_erased < NUMBERS_PERSONS_MAX
                                  ? 0
                                  : known->n_erased - NUMBERS_PERSONS_MAX + 1;
    if (all == NULL || copy == NULL) {
        return STATUS_NO_MEMORY;
    }
    for (size_t i = first; i < known->n_erased; i++) {
        if (known->erased[i]->at == holder->at && known->erased[i]->size == holder->size) {
            return STATUS_OK;
        }
        all[count++] = known->erased[i];
    }
    *copy = *holder;
    all[count++] = copy;
    known->erased = all;
    known->n_erased = count;
    return STATUS_OK;
}

void
numbers_people_add(struct people *people, const Hr__Identifier *id)
{
    bool there = people->count == PEOPLE_MAX;
    for (size_t i = 0; !there && i < people->count; i++) {
        there = strcmp(people->ids[i]->type, id->type) == 0 &&
                strcmp(people->ids[i]->value, id->value) == 0;
    }
    if (!there) {
        people->ids[people->count++] = id;
    }
}

enum status
numbers_people(struct publisher *p, uint64_t number, struct people *people)
{
    Hr__PatientNumber *known;
    enum status st = numbers_read(p, number, &known);
    for (size_t i = 0; st == STATUS_OK && known->changed != 0 && i < known->n_persons; i++) {
        const Hr__Identifier *id = NULL;
        st = numbers_open(p, known->persons[i], &id);
        if (st == STATUS_OK) {
            numbers_people_add(people, id);
        }
    }
    return st;
}

/* ---- whose results are they now? ---- */

enum status
numbers_moved_since(struct publisher *p, int64_t sent_s, bool *moved)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && p->merged && !*moved && i < p->number_count; i++) {
        Hr__PatientNumber *known;
        st = numbers_read(p, p->numbers[i], &known);
        *moved = st == STATUS_OK && known->changed != 0 && sent_s <= known->changed;
    }
    return st;
}

enum status
numbers_stood_for(struct publisher *p, const Hr__Identifier *const *ids, size_t count,
                  bool *has)
{
    *has = false;
    for (size_t i = 0; i < p->number_count; i++) {
        Hr__PatientNumber *known;
        TRY(numbers_read(p, p->numbers[i], &known));
        for (size_t k = 0; k < count; k++) {
            *has = *has || is_among(p, known->persons, known->n_persons, ids[k]);
        }
    }
    return STATUS_OK;
}

/* A resident card has the birth date (11010519491231002X: 1949-12-31), and its 17th digit is
 * odd for men. */
static bool
read_card(struct publisher *p, const Hr__Identifier *id, Hr__Patient *out)
{
    static char male[] = "M", female[] = "F";
    enum { BIRTH_AT = 6, SEX_AT = 16, CARD_CHARS = 18, DATE_CHARS = 10 };
    const char *d = id->value + BIRTH_AT;
    if (strcmp(id->type, "RI") != 0 || strlen(id->value) != CARD_CHARS) {
        return true;
    }
    char *date = report_alloc(p->arena, DATE_CHARS + 1);
    if (date != NULL) {
        (void)snprintf(date, DATE_CHARS + 1, "%.4s-%.2s-%.2s", d, d + 4, d + 6);
        out->birth_date = date;
        out->sex = (id->value[SEX_AT] - '0') % 2 == 1 ? male : female;
    }
    return date != NULL;
}

enum status
numbers_adopt(struct publisher *p, const Hr__Report *report, const Hr__Identifier *id,
              const Hr__Report **out)
{
    static char nothing[] = "";
    Hr__Report *copy = report_alloc(p->arena, sizeof *copy);
    Hr__Patient *patient = report_alloc(p->arena, sizeof *patient);
    if (copy == NULL || patient == NULL) {
        return STATUS_NO_MEMORY;
    }
    *copy = *report;
    hr__patient__init(patient);
    patient->name = report->patient == NULL ? nothing : report->patient->name;
    copy->patient = patient;
    *out = copy;
    return read_card(p, id, patient) ? STATUS_OK : STATUS_NO_MEMORY;
}

/* Find what is known of the first of these numbers or identifiers that was merged; *out is NULL
 * if none was. */
static enum status
find_merged(struct publisher *p, const uint64_t *numbers, size_t number_count,
            const Hr__Identifier *const *ids, size_t id_count, Hr__PatientNumber **out)
{
    enum status st = STATUS_OK;
    *out = NULL;
    for (size_t i = 0; st == STATUS_OK && i < number_count + id_count; i++) {
        uint64_t number = i < number_count
                              ? numbers[i]
                              : numbers_identifier(p->context, ids[i - number_count]);
        Hr__PatientNumber *known;
        st = numbers_read(p, number, &known);
        if (st == STATUS_OK && known->n_owner > 0) {
            *out = known;
            return STATUS_OK;
        }
    }
    return st;
}

/* Does the message mean the patient who had this number before it was merged?  The name tells.
 * If none is known, the message must be as old as the merge, or have an identifier of that
 * patient. */
static bool
means(const struct publisher *p, const struct publish_message *m,
      const Hr__PatientNumber *known, const Hr__Identifier *const *ids, size_t count)
{
    const char *name = m->report->patient == NULL ? "" : m->report->patient->name;
    bool same = false, old = m->sent_s <= known->changed;
    for (size_t i = 0; !same && i < known->n_names; i++) {
        same = known->names[i] == numbers_name(p->context, name);
    }
    if (known->n_names > 0 && !name_is_nobody(name)) {
        return same;
    }
    for (size_t i = 0; !old && i < count; i++) {
        old = is_among(p, known->persons, known->n_persons, ids[i]);
    }
    return old;
}

static enum status
take_owner(struct publisher *p, const Hr__PatientNumber *known,
           const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX], size_t *count)
{
    enum status st = STATUS_OK;
    *count = 0;
    for (size_t i = 0; st == STATUS_OK && i < known->n_owner && i < PUBLISH_IDENTIFIERS_MAX;
         i++) {
        st = numbers_open(p, known->owner[i], &ids[(*count)++]);
    }
    return st;
}

enum status
numbers_owner(struct publisher *p, const struct publish_message *m, bool merging,
              const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX], size_t *count, bool *doubt)
{
    Hr__PatientNumber *known;
    if (!p->merged) {
        return STATUS_OK;
    }
    enum status st = find_merged(p, p->numbers, p->number_count, ids, *count, &known);
    for (int hop = 0; st == STATUS_OK && known != NULL && hop < HOPS_MAX; hop++) {
        bool agrees = false;
        for (size_t i = 0; i < *count; i++) {
            agrees = agrees || is_among(p, known->owner, known->n_owner, ids[i]);
        }
        bool in_use = merging || (!agrees && !known->retired);
        if (hop == 0 && in_use && m->sent_s > known->changed) {
            return STATUS_OK; /* newer messages say whose the number is */
        }
        if (!agrees && hop == 0 && !means(p, m, known, ids, *count)) {
            *doubt = true;
            return STATUS_OK;
        }
        st = agrees ? STATUS_OK : take_owner(p, known, ids, count);
        const Hr__PatientNumber *last = known;
        for (size_t i = 0; i < last->n_into; i++) {
            numbers_add(p, last->into[i]);
        }
        if (st == STATUS_OK) {
            st = find_merged(p, last->into, last->n_into, ids, *count, &known);
        }
    }
    return st;
}
