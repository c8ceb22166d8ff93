#include "node/results/publish/readings.h"

#include "proto/base.h"

#include "node/results/publish/local_patients.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/part.h"
#include "proto/bigend.h"
#include "proto/patient/name.h"
#include "store/kv.h"

/* Whether a source has published by the hospital's patient numbers or by its own.  These enum
 * values are stored. */
enum numbering { NUMBERING_UNUSED, NUMBERING_OF_HOSPITAL, NUMBERING_OWN };

static const char empty[] = "{}"; /* This most common reading is stored as zero bytes. */
static const char changes_name[] = "tables";

static struct view
reading_key(uint64_t leaf, uint8_t out[8])
{
    put_be64(out, leaf);
    return (struct view){out, 8};
}

enum status
readings_note(struct publisher *publisher, uint64_t leaf, const struct plan_step *step)
{
    const struct view network = text_view(publisher->context->network);
    uint8_t name[8];
    struct view value = text_view("");

    if (publisher->reading == NULL || step->rest_of != NO_LEAF || step->doubts) {
        const uint64_t earlier = step->what == PUBLISH_NEW ? step->follows : step->replaces;
        const enum status st = store_kv_get(publisher->txn, SPACE_READINGS, network,
                                            reading_key(earlier, name), &value);
        if (st != STATUS_OK) {
            return st == STATUS_NOT_FOUND ? STATUS_OK : st;
        }
        uint8_t *copy = report_alloc(publisher->arena, value.count + 1);
        if (copy == NULL) {
            return STATUS_NO_MEMORY;
        }
        value.bytes = memcpy(copy, value.bytes, value.count);
    } else if (strcmp(publisher->reading, empty) != 0) {
        /* Include the leaf, because equal readings would otherwise encrypt to equal bytes. */
        char unique[24];
        Hr__KnownPerson *box;
        snprintf(unique, sizeof unique, "%llx", (unsigned long long)leaf);
        TRY(numbers_seal(
            publisher,
            &(Hr__Identifier){.type = unique, .value = text_lend(publisher->reading)}, &box));
        value = (struct view){box->sealed.data, box->sealed.len};
    }

    if (value.count > STORE_KV_VALUE_BYTES_MAX) {
        return STATUS_OK;
    }

    return store_kv_put(publisher->txn, SPACE_READINGS, network, reading_key(leaf, name),
                        value);
}

enum status
readings_drop(struct publisher *publisher, uint64_t leaf)
{
    uint8_t name[8];
    return store_kv_drop(publisher->txn, SPACE_READINGS, text_view(publisher->context->network),
                         reading_key(leaf, name));
}

enum status
readings_text(struct publisher *publisher, uint64_t leaf, const char **out)
{
    uint8_t name[8];
    struct view value;
    const Hr__Identifier *box = NULL;
    *out = NULL;
    const enum status st =
        store_kv_get(publisher->txn, SPACE_READINGS, text_view(publisher->context->network),
                     reading_key(leaf, name), &value);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    TRY(value.count == 0 ? STATUS_OK : numbers_open_bytes(publisher, value, &box));
    *out = box == NULL ? empty : box->value;
    return STATUS_OK;
}

enum status
readings_get(struct publisher *publisher, uint64_t leaf, json_t **out)
{
    const char *text;
    const enum status st = readings_text(publisher, leaf, &text);
    *out = json_loads(text, 0, NULL);
    return st;
}

/* ---- patient numbers ---- */

static const char *
source_of(const json_t *reading, const Hr__Report *report)
{
    return json_has_text(reading, "sender") ? json_text(reading, "sender")
                                            : report->sending_application;
}

/* Whether `number` has the form SOURCE/NUMBER, which a source with its own patient table
 * uses. */
static bool
is_of_source(const char *number, const char *source)
{
    return text_begins(text_view(number), source) && number[strlen(source)] == '/';
}

static struct view
source_name(const char *text, char out[STORE_KV_NAME_BYTES_MAX])
{
    snprintf(out, STORE_KV_NAME_BYTES_MAX, "/%.*s", (int)strcspn(text, "/"), text);
    return text_view(out);
}

static enum status
set_numbers(struct publisher *publisher, json_t *reading, const char *const *numbers,
            size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count && i < LEDGER_NUMBERS_MAX; i++) {
        (void)json_array_append_new(list, json_string(numbers[i]));
    }
    json_object_set_new(reading, "numbers", list);
    char *text = json_dumps(reading, JSON_COMPACT);
    publisher->reading = text == NULL ? NULL : report_text(publisher->arena, text_view(text));
    free(text);
    return publisher->reading == NULL || report_arena_failed(publisher->arena)
               ? STATUS_NO_MEMORY
               : STATUS_OK;
}

enum status
readings_table_changes(struct store_txn *txn, const char *network, uint64_t *count)
{
    return store_kv_get_u64(txn, SPACE_MEANINGS, text_view(network), text_view(changes_name),
                            count);
}

enum status
readings_add_numbers(struct publisher *publisher, const struct publish_message *message)
{
    char name[STORE_KV_NAME_BYTES_MAX];
    if (message->reading == NULL || message->number_count == 0) {
        return STATUS_OK;
    }
    json_auto_t *reading = json_loadb(message->reading, strlen(message->reading), 0, NULL);
    const char *source = source_of(reading, message->report);
    TRY(set_numbers(publisher, reading, message->numbers, message->number_count));
    return store_kv_put_u64(publisher->txn, SPACE_MEANINGS,
                            text_view(publisher->context->network), source_name(source, name),
                            is_of_source(message->numbers[0], source) ? NUMBERING_OWN
                                                                      : NUMBERING_OF_HOSPITAL);
}

enum status
readings_note_holder(struct publisher *publisher, const char *number)
{
    const struct view network = text_view(publisher->context->network);
    char name[STORE_KV_NAME_BYTES_MAX];
    struct view first, value;
    uint64_t numbering = NUMBERING_UNUSED, changes;
    if (strchr(number, '/') != NULL) {
        TRY(store_kv_get_u64(publisher->txn, SPACE_MEANINGS, network, source_name(number, name),
                             &numbering));
    }

    const bool may_concern_reports =
        publisher->holder_changed &&
        store_kv_next(publisher->txn, SPACE_MEANINGS, network, text_view(""), &first, &value) ==
            STATUS_OK &&
        text_begins(first, "/");
    if (numbering == NUMBERING_OF_HOSPITAL) {
        TRY(store_kv_put_u64(publisher->txn, SPACE_MEANINGS, network, text_view(name),
                             NUMBERING_OWN));
    } else if (!may_concern_reports) {
        return STATUS_OK;
    }

    TRY(readings_table_changes(publisher->txn, publisher->context->network, &changes));
    return store_kv_put_u64(publisher->txn, SPACE_MEANINGS, network, text_view(changes_name),
                            changes + 1);
}

/* Whether two identifiers must belong to different persons.  Documents of different types may
 * be the same person's. */
static bool
is_other_person(const Hr__Identifier *a, const Hr__Identifier *b)
{
    return strcmp(a->type, b->type) == 0 && strcmp(a->value, b->value) != 0;
}

enum status
readings_holder(struct publisher *publisher, const struct reopened *reopened, enum holder *out,
                const Hr__Identifier **id)
{
    json_auto_t *reading = NULL;
    Hr__PatientNumber *known;
    *out = HOLDER_SAME;
    TRY(readings_get(publisher, reopened->row.leaf, &reading));
    const json_t *stated = json_object_get(reading, "numbers");
    if (json_array_size(stated) == 0) {
        return STATUS_OK;
    }

    char name[STORE_KV_NAME_BYTES_MAX];
    const char *source = source_of(reading, reopened->report), *numbers[LEDGER_NUMBERS_MAX];
    uint64_t numbering;
    bool is_renumbered = false;
    TRY(store_kv_get_u64(publisher->txn, SPACE_MEANINGS, text_view(publisher->context->network),
                         source_name(source, name), &numbering));
    for (publisher->number_count = 0; publisher->number_count < json_array_size(stated) &&
                                      publisher->number_count < LEDGER_NUMBERS_MAX;
         publisher->number_count++) {
        char *number = report_text(
            publisher->arena,
            text_view(json_string_value(json_array_get(stated, publisher->number_count))));
        if (numbering == NUMBERING_OWN && !is_of_source(number, source)) {
            number = report_join(publisher->arena,
                                 report_text(publisher->arena, text_view(source)), "/", number);
            is_renumbered = true;
        }
        numbers[publisher->number_count] = number;
        publisher->numbers[publisher->number_count] = numbers_own(publisher->context, number);
    }

    TRY(set_numbers(publisher, reading, numbers, publisher->number_count));

    TRY(numbers_read(publisher, publisher->numbers[0], &known));
    if (known->n_owner > 0) { /* An explicit move or merge overrides the patient tables. */
        return STATUS_OK;
    }

    /* Match by name only, because the report's birth date came from the number's former
     * holder. */
    Hr__Patient patient = HR__PATIENT__INIT;
    Hr__Report report = *reopened->report;
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    size_t count = 0;
    patient.name = report.patient->name;
    report.patient = &patient;
    TRY(known_patient(publisher,
                      &(struct publish_message){.report = &report,
                                                .numbers = numbers,
                                                .number_count = publisher->number_count},
                      ids, &count, &(enum obstacle){OBSTACLE_NONE}));

    if (count > 0) {
        const bool differs = is_renumbered ? strcmp(ids[0]->value, reopened->id->value) != 0
                                           : is_other_person(ids[0], reopened->id);
        *out = differs ? HOLDER_OTHER : HOLDER_SAME;
        *id = ids[0];
    } else if (name_is_nobody(patient.name) && is_renumbered) {
        *out = HOLDER_NONE;
    } else if (name_is_nobody(patient.name) && known->n_persons > 0 &&
               !part_is_marked(reopened->report)) {
        TRY(numbers_open(publisher, known->persons[known->n_persons - 1], id));
        *out = is_other_person(*id, reopened->id) ? HOLDER_UNCLEAR : HOLDER_SAME;
    }
    return STATUS_OK;
}
