#include "node/results/publish/local_patients.h"

#include "proto/base.h"

#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/numbers.h"
#include "proto/bigend.h"
#include "proto/patient/name.h"

/* Whether the birth year in a resident ID card number agrees with `birth`.  Also true if there
 * is nothing to compare. */
static bool
fits_birth(const Hr__Identifier *id, const char *birth)
{
    enum { BIRTH_AT = 6, YEAR_CHARS = 4, CARD_CHARS = 18 };
    return strcmp(id->type, "RI") != 0 || strlen(id->value) != CARD_CHARS ||
           strlen(birth) < YEAR_CHARS || memcmp(id->value + BIRTH_AT, birth, YEAR_CHARS) == 0;
}

/* Whether `id` is a resident card whose holder was born no earlier than the year before the
 * examination. */
static bool
is_newborn(const Hr__Identifier *id, const char *examined_at)
{
    enum { BIRTH_AT = 6, CARD_CHARS = 18 };
    int born = 0, examined = 0;
    return strcmp(id->type, "RI") == 0 && strlen(id->value) == CARD_CHARS &&
           sscanf(id->value + BIRTH_AT, "%4d", &born) == 1 &&
           sscanf(examined_at, "%4d", &examined) == 1 && examined - born <= 1;
}

/* Whether the name is a placeholder, such as 无名氏.  An empty name or a newborn's is none. */
static bool
is_unidentified(const Hr__Patient *patient)
{
    return patient->name[0] != '\0' && name_is_nobody(patient->name) &&
           !name_is_child(patient->name);
}

/* Whether `id` is a resident card, and the patient is stated to have the other sex. */
static bool
has_other_sex(const Hr__Patient *patient, const Hr__Identifier *id)
{
    enum { SEX_AT = 16, CARD_CHARS = 18 };
    if (strcmp(id->type, "RI") != 0 || strlen(id->value) != CARD_CHARS) {
        return false;
    }

    const bool is_mans_card = (id->value[SEX_AT] - '0') % 2 == 1;
    return strcmp(patient->sex, is_mans_card ? "F" : "M") == 0;
}

bool
known_birth_is_estimate(const Hr__Report *report, const Hr__Identifier *id)
{
    enum { BIRTH_AT = 6, ADULT_YEARS = 18, OFF_YEARS_MAX = 12 };
    const Hr__Patient *patient = report->patient;
    if (patient == NULL || !is_unidentified(patient) || fits_birth(id, patient->birth_date)) {
        return false;
    }

    int born = 0, stated = 0, examined = 0;
    const bool has_years = sscanf(id->value + BIRTH_AT, "%4d", &born) == 1 &&
                           sscanf(patient->birth_date, "%4d", &stated) == 1 &&
                           sscanf(report->examined_at, "%4d", &examined) == 1;
    const bool are_adults = examined - born >= ADULT_YEARS && examined - stated >= ADULT_YEARS;
    return has_years && are_adults && abs(born - stated) <= OFF_YEARS_MAX;
}

/* Only the letters of the name are hashed, so that its formatting does not matter. */
uint64_t
known_name_hash(const struct publish_context *context, const char *name)
{
    enum { NAME_BYTES = 400 };
    char letters[NAME_BYTES];
    name_letters(name, letters, sizeof letters);
    return name_is_nobody(name) ? 0 : numbers_name(context, letters);
}

/* ---- messages without a number of the patient ---- */

/* Besides patient numbers, the table of numbers has keys for a report's number with its
 * results, and for a name with a birth date.  The row with the key ANYBODY flags that some
 * message waits for its patient. */
enum { ANYBODY = 0 };

static uint64_t
key_of_results(const struct publisher *publisher, const Hr__Report *report)
{
    uint8_t content[HANDLE_BYTES];
    char text[300];
    identity_content(publish_identity_key(publisher->context), report, content);
    (void)snprintf(text, sizeof text, "results %016llx %.200s",
                   (unsigned long long)get_be64(content), report->report_id);
    return numbers_name(publisher->context, text);
}

/* Return the table key for a patient's name and birth date, or 0 if either is unknown. */
static uint64_t
key_of_person(const struct publisher *publisher, const Hr__Patient *patient)
{
    enum { DATE_CHARS = 10 };
    char text[300], letters[200];
    name_letters(patient->name, letters, sizeof letters);
    (void)snprintf(text, sizeof text, "person %s %s", letters, patient->birth_date);
    return name_is_nobody(patient->name) || strlen(patient->birth_date) != DATE_CHARS
               ? 0
               : numbers_name(publisher->context, text);
}

/* Whether `typed` differs from a card number of at least 15 characters in exactly one of them,
 * or by swapping two adjacent ones. */
static bool
is_mistyped(const char *typed, const char *card)
{
    size_t length = strlen(card), at = 0, end = length;
    if (length < 15 || strlen(typed) != length) {
        return false;
    }
    while (at < length && typed[at] == card[at]) {
        at++;
    }
    while (end > at && typed[end - 1] == card[end - 1]) {
        end--;
    }
    return end - at == 1 ||
           (end - at == 2 && typed[at] == card[at + 1] && typed[at + 1] == card[at]);
}

/* Identify the patient from another message that had the same results, or the same name and
 * birth date and nearly the same card number. */
static enum status
find_by_other_message(struct publisher *publisher, const struct publish_message *message,
                      const Hr__Identifier **id)
{
    Hr__PatientNumber *known;
    enum status st =
        numbers_read(publisher, key_of_results(publisher, message->report), &known);
    if (st == STATUS_OK && known->n_persons > 0) {
        return numbers_open(publisher, known->persons[0], id);
    }

    uint64_t person = key_of_person(publisher, message->report->patient);
    st = st == STATUS_OK && person != 0 ? numbers_read(publisher, person, &known) : st;
    for (size_t i = 0; st == STATUS_OK && person != 0 && i < known->n_persons && *id == NULL;
         i++) {
        const Hr__Identifier *one = NULL;
        st = numbers_open(publisher, known->persons[i], &one);
        for (size_t k = 0; st == STATUS_OK && k < message->number_count; k++) {
            *id = is_mistyped(message->numbers[k], one->value) ? one : *id;
        }
    }
    return st;
}

static enum status
mark_awaited(struct publisher *publisher, uint64_t number)
{
    Hr__PatientNumber *known;
    enum status st = numbers_read(publisher, number, &known);
    if (st == STATUS_OK && !known->awaited && known->n_persons + known->n_owner == 0) {
        known->awaited = true;
        st = numbers_write(publisher, number, known);
    }
    return st;
}

/* Link `key` to the identifiers `ids`, if a message waits for that key. */
static enum status
link_if_awaited(struct publisher *publisher, uint64_t key, const Hr__Identifier *const *ids,
                size_t count)
{
    Hr__PatientNumber *known;
    enum status st = key == 0 ? STATUS_OK : numbers_read(publisher, key, &known);
    return st == STATUS_OK && key != 0 && known->awaited
               ? numbers_note(publisher, &key, 1, ids, count)
               : st;
}

enum status
known_found(struct publisher *publisher, const struct publish_message *message,
            const Hr__Identifier *const *ids, size_t count)
{
    Hr__PatientNumber *any;
    enum status st = numbers_read(publisher, ANYBODY, &any);
    if (st != STATUS_OK || !any->awaited || count == 0 || message->withdraw != 0) {
        return st;
    }
    st = link_if_awaited(publisher, key_of_results(publisher, message->report), ids, count);
    return st == STATUS_OK && message->report->patient != NULL
               ? link_if_awaited(publisher, key_of_person(publisher, message->report->patient),
                                 ids, count)
               : st;
}

/* ---- messages with a local patient number ---- */

/* Get the person whom a local number is linked to, and set *why to any reason for not taking
 * that person as the message's patient. */
static enum status
check_link(struct publisher *publisher, const struct publish_message *message,
           const Hr__PatientNumber *known, const Hr__Identifier **id, enum obstacle *why)
{
    const Hr__Patient *patient = message->report->patient;
    const char *examined_at = message->report->examined_at;
    const bool same =
        known->named != 0 && known->named == known_name_hash(publisher->context, patient->name);

    /* A newborn gets a name and an ID card later, and until then may have its mother's
     * number. */
    const bool child = !same && name_is_child(patient->name) &&
                       !text_has_any(text_view(patient->name), "双|胎|之一|之二|之三|twin");
    const bool is_nameless = !same && (child || name_is_nobody(patient->name));

    if (known->crowded || (is_nameless && known->n_persons > 1)) {
        *why = OBSTACLE_LINK_SHARED;
        return STATUS_OK;
    }
    if (!same && !is_nameless) {
        *why = known->named == 0 ? OBSTACLE_LINK_WITHOUT_NAME : OBSTACLE_LINK_OTHER_NAME;
        return STATUS_OK;
    }

    TRY(numbers_open(publisher, known->persons[known->n_persons - 1], id));

    /* Temporary numbers are reused, and the published report takes its sex from the card. */
    const bool is_stranger = is_unidentified(patient) && has_other_sex(patient, *id);
    const bool fits = !is_stranger &&
                      (fits_birth(*id, patient->birth_date) ||
                       known_birth_is_estimate(message->report, *id)) &&
                      stated_age_fit(message->age, (*id)->type, (*id)->value,
                                     patient->birth_date, examined_at) != AGE_CONTRADICTS &&
                      (!child || is_newborn(*id, examined_at));
    *why = fits ? OBSTACLE_NONE : OBSTACLE_LINK_OTHER_AGE;
    return STATUS_OK;
}

enum status
known_patient(struct publisher *publisher, const struct publish_message *message,
              const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX], size_t *count,
              enum obstacle *why)
{
    const Hr__Patient *patient = message->report->patient;
    enum status st = STATUS_OK;
    if (*count > 0 || patient == NULL) {
        return STATUS_OK;
    }

    for (size_t i = 0; st == STATUS_OK && *count == 0 && i < publisher->number_count; i++) {
        Hr__PatientNumber *known;
        const Hr__Identifier *id = NULL;
        st = numbers_read(publisher, publisher->numbers[i], &known);
        if (st != STATUS_OK || known->n_persons == 0) {
            continue;
        }
        TRY(check_link(publisher, message, known, &id, why));
        if (*why == OBSTACLE_NONE) {
            ids[(*count)++] = id;
        }
    }

    const Hr__Identifier *told = NULL;
    st = st == STATUS_OK && *count == 0 ? find_by_other_message(publisher, message, &told) : st;
    if (told != NULL) {
        ids[(*count)++] = told;
    }
    return st;
}

enum status
known_note(struct publisher *publisher, const Hr__Patient *patient, const char *const *numbers,
           size_t count)
{
    enum { NUMBERS_MAX = 16 };
    uint64_t own[NUMBERS_MAX];
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    size_t id_count = 0, number_count = 0;

    for (size_t i = 0; i < count && i < NUMBERS_MAX; i++) {
        own[number_count++] = numbers_own(publisher->context, numbers[i]);
    }

    for (size_t i = 0; i < patient->n_identifiers && id_count < PUBLISH_IDENTIFIERS_MAX; i++) {
        ids[id_count++] = patient->identifiers[i];
    }

    TRY(numbers_note(publisher, own, number_count, ids, id_count));
    TRY(link_if_awaited(publisher, key_of_person(publisher, patient), ids, id_count));
    return known_named(publisher, own, number_count, patient->name);
}

enum status
known_stays_erased(struct publisher *publisher, const Hr__Patient *patient,
                   const char *const *numbers, size_t count, bool *stays)
{
    *stays = false;
    for (size_t i = 0; publisher->erased && !*stays && i < patient->n_identifiers; i++) {
        uint8_t person[HANDLE_BYTES];
        Hr__ErasedPerson *said = NULL;
        identity_person(publish_identity_key(publisher->context), patient->identifiers[i],
                        person);
        const enum status st = erased_get(publisher->txn, publisher->context->network, person,
                                          &publisher->opened, &said);
        TRY(none_is_fine(st));
        *stays = st == STATUS_OK && !erased_is_lifted(said);
    }

    for (size_t i = 0; *stays && i < count; i++) {
        Hr__PatientNumber *known;
        TRY(numbers_read(publisher, numbers_own(publisher->context, numbers[i]), &known));
        *stays = !known->awaited && known->n_persons == 0;
    }
    return STATUS_OK;
}

enum status
known_named(struct publisher *publisher, const uint64_t *numbers, size_t count,
            const char *name)
{
    uint64_t named = count == 0 ? 0 : known_name_hash(publisher->context, name);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && named != 0 && i < count; i++) {
        Hr__PatientNumber *known;
        st = numbers_read(publisher, numbers[i], &known);
        if (st == STATUS_OK && known->named != named && !known->crowded) {
            known->named = named;
            st = numbers_write(publisher, numbers[i], known);
        }
    }
    return st;
}

size_t
known_keys(const struct publisher *publisher, const struct publish_message *message,
           uint64_t keys[KNOWN_KEYS_MAX])
{
    size_t count = 0;
    for (; count < message->number_count && count < LEDGER_NUMBERS_MAX; count++) {
        keys[count] = numbers_own(publisher->context, message->numbers[count]);
    }
    keys[count++] = key_of_results(publisher, message->report);

    const Hr__Patient *patient = message->report->patient;
    keys[count] = patient == NULL ? 0 : key_of_person(publisher, patient);
    return count + (keys[count] != 0);
}

enum status
known_await(struct publisher *publisher, const struct publish_message *message)
{
    uint64_t keys[KNOWN_KEYS_MAX];
    const size_t count = known_keys(publisher, message, keys);
    TRY(mark_awaited(publisher, ANYBODY));
    for (size_t i = 0; i < count; i++) {
        TRY(mark_awaited(publisher, keys[i]));
    }
    return STATUS_OK;
}
