#include "node/results/publish/channels.h"

#include "proto/base.h"

#include "proto/bigend.h"
#include "store/kv.h"

enum {
    PROGRAMS_BYTES_MAX = 4096, /* size limit of the list of NUL-terminated program names */
    PERSON_BYTES = 4,
    HANDLES_MAX = 8
};

/* The stored value for a document id. */
struct document {
    /* when the replacing document was made; 0 if none has arrived */
    uint8_t replaced_s[8];
    uint8_t person[PERSON_BYTES]; /* a prefix of the patient's identity_person hash */
    /* nonzero if the document id was seen with several patients */
    uint8_t reused;
    uint8_t count;
    uint8_t handles[HANDLES_MAX][HANDLE_BYTES]; /* only the first `count` are stored */
};

static enum status
get_channel_row(struct publisher *publisher, struct view name, struct view *value)
{
    enum status st = store_kv_get(publisher->txn, SPACE_CHANNELS,
                                  text_view(publisher->context->network), name, value);
    *value = st == STATUS_OK ? *value : text_view("");
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
put_channel_row(struct publisher *publisher, struct view name, const void *value, size_t count)
{
    return store_kv_put(publisher->txn, SPACE_CHANNELS, text_view(publisher->context->network),
                        name, (struct view){value, count});
}

/* ---- programs ---- */

static enum status
read_programs(struct publisher *publisher, char names[PROGRAMS_BYTES_MAX], size_t *count)
{
    struct view value;
    enum status st = get_channel_row(publisher, text_view("programs"), &value);
    if (value.count > PROGRAMS_BYTES_MAX ||
        (value.count > 0 && value.bytes[value.count - 1] != 0)) {
        return STATUS_CORRUPT;
    }
    memcpy(names, value.bytes, value.count);
    *count = value.count;
    return st;
}

enum status
channels_keep_senders(struct store_txn *txn, const char *network)
{
    struct publisher publisher = {.txn = txn,
                                  .context = &(struct publish_context){.network = network}};
    char names[PROGRAMS_BYTES_MAX], name[STORE_KV_NAME_BYTES_MAX] = "=";
    size_t count = 0;
    TRY(read_programs(&publisher, names, &count));
    for (size_t at = 0; at < count; at += strlen(names + at) + 1) {
        text_show(text_view(names + at), name + 1, sizeof name - 1);
        TRY(store_kv_put(txn, SPACE_SENDERS, text_view(""), text_view(name), text_view("")));

        /* Have the clinics' opt-outs applied again after the upgrade (daemon/assumptions.h). */
        if (text_is_any(text_view(name), "=FHIR|=WST500")) {
            TRY(store_kv_put(txn, SPACE_ASSUMED, text_view(network), text_view(name + 1),
                             text_view("")));
        }
    }
    return STATUS_OK;
}

static enum status
note_program(struct publisher *publisher, const char *program)
{
    char names[PROGRAMS_BYTES_MAX];
    size_t count = 0, bytes = strlen(program) + 1;
    enum status st = read_programs(publisher, names, &count);
    for (size_t at = 0; at < count; at += strlen(names + at) + 1) {
        if (strcmp(names + at, program) == 0) {
            return st;
        }
    }
    if (st != STATUS_OK || bytes > sizeof names - count) {
        return st;
    }
    memcpy(names + count, program, bytes);
    return put_channel_row(publisher, text_view("programs"), names, count + bytes);
}

enum status
channels_rows(struct publisher *publisher, const Hr__Report *report, struct rows *rows)
{
    char names[PROGRAMS_BYTES_MAX];
    uint8_t handle[HANDLE_BYTES];
    size_t count = 0;
    uint16_t day;
    enum status st =
        publish_day(report, &day) ? read_programs(publisher, names, &count) : STATUS_OK;
    for (size_t at = 0; st == STATUS_OK && at < count; at += strlen(names + at) + 1) {
        if (strcmp(names + at, report->sending_application) != 0) {
            identity_number(publish_identity_key(publisher->context), names + at,
                            report->report_id, day, handle);
            st = standing_rows(publisher, handle, rows);
        }
    }
    return st;
}

enum status
channels_rows_of_other_days(struct publisher *publisher, const Hr__Report *report,
                            struct rows *rows)
{
    /* Even a number such as SH0017 may begin anew each day. */
    enum { PADDED_COUNTER_CHARS = 6 };
    uint16_t day;
    if (strlen(report->report_id) <= PADDED_COUNTER_CHARS || !publish_day(report, &day)) {
        return STATUS_OK;
    }

    for (int other = day - CORRECTION_DAYS; other <= day + CORRECTION_DAYS; other++) {
        if (other != day && other > 0 && other < UINT16_MAX) {
            uint8_t handle[HANDLE_BYTES];
            identity_number(publish_identity_key(publisher->context),
                            report->sending_application, report->report_id, (uint16_t)other,
                            handle);
            TRY(standing_rows(publisher, handle, rows));
        }
    }
    return STATUS_OK;
}

enum status
channels_join(struct publisher *publisher, const struct publish_message *message,
              const Hr__Identifier *id, struct found *found)
{
    struct rows rows = {.at = NULL};
    TRY(channels_rows(publisher, message->report, &rows));
    return standing_join(publisher, message, id, &rows, found);
}

/* ---- documents ---- */

static void
name_document(const struct publisher *publisher, const char *id, uint8_t name[HANDLE_BYTES])
{
    const char *texts[] = {"huren document v1", id};
    identity_hash(publish_identity_key(publisher->context), texts, 2, name, HANDLE_BYTES);
}

static enum status
read_document_row(struct publisher *publisher, const uint8_t name[HANDLE_BYTES],
                  struct document *document)
{
    struct view value;
    enum status st = get_channel_row(publisher, (struct view){name, HANDLE_BYTES}, &value);
    memset(document, 0, sizeof *document);
    memcpy(document, value.bytes,
           value.count < sizeof *document ? value.count : sizeof *document);
    return document->count > HANDLES_MAX ? STATUS_CORRUPT : st;
}

static enum status
read_document(struct publisher *publisher, const char *id, uint8_t name[HANDLE_BYTES],
              struct document *document)
{
    name_document(publisher, id, name);
    return read_document_row(publisher, name, document);
}

static enum status
write_document(struct publisher *publisher, const uint8_t name[HANDLE_BYTES],
               const struct document *document)
{
    return put_channel_row(publisher, (struct view){name, HANDLE_BYTES}, document,
                           offsetof(struct document, handles) +
                               (size_t)document->count * HANDLE_BYTES);
}

static bool
replaces_another(const Hr__Report *report)
{
    return identity_is_replacement(report) && strcmp(report->corrects, report->document) != 0;
}

static enum status
note_document(struct publisher *publisher, const Hr__Report *report, const Hr__Identifier *id)
{
    uint8_t name[HANDLE_BYTES], person[HANDLE_BYTES], handle[HANDLE_BYTES];
    struct document document;
    uint16_t day;
    if (report->document[0] == '\0' || !publish_day(report, &day)) {
        return STATUS_OK;
    }

    enum status st = read_document(publisher, report->document, name, &document);
    identity_person(publish_identity_key(publisher->context), id, person);
    identity_number(publish_identity_key(publisher->context), report->sending_application,
                    report->report_id, day, handle);
    document.reused = document.reused || (document.count > 0 &&
                                          memcmp(document.person, person, PERSON_BYTES) != 0);
    memcpy(document.person, person, PERSON_BYTES);
    bool known = document.count == HANDLES_MAX;
    for (size_t i = 0; !known && st == STATUS_OK && i < document.count; i++) {
        known = memcmp(document.handles[i], handle, HANDLE_BYTES) == 0;
    }

    if (st == STATUS_OK && !known) {
        memcpy(document.handles[document.count++], handle, HANDLE_BYTES);
    }

    TRY(st);
    return write_document(publisher, name, &document);
}

enum status
channels_apply(struct publisher *publisher, const Hr__DocumentReplaced *item, bool *changed)
{
    struct document document = {.count = 0};
    enum status st = item->name.len == HANDLE_BYTES
                         ? read_document_row(publisher, item->name.data, &document)
                         : STATUS_CORRUPT;
    *changed = st == STATUS_OK && item->at > (int64_t)get_be64(document.replaced_s);
    put_be64(document.replaced_s, (uint64_t)item->at);
    return *changed ? write_document(publisher, item->name.data, &document) : st;
}

enum status
channels_note(struct publisher *publisher, const struct publish_message *message,
              const Hr__Identifier *id)
{
    enum status st = note_program(publisher, message->report->sending_application);
    THEN(st, note_document(publisher, message->report, id));
    if (st == STATUS_OK && replaces_another(message->report)) {
        const struct version version = identity_version(message->report, message->sent_s);
        uint8_t name[HANDLE_BYTES];
        Hr__DocumentReplaced item = HR__DOCUMENT_REPLACED__INIT;
        bool changed;
        name_document(publisher, message->report->corrects, name);
        item.name = (ProtobufCBinaryData){HANDLE_BYTES, name};
        item.at = version.last_s > version.sent_s ? version.last_s : version.sent_s;
        st = channels_apply(publisher, &item, &changed);
        if (st == STATUS_OK && changed) {
            journal_add(publisher, HR__JOURNAL_ITEM__WHAT_DOCUMENT, &item);
        }
    }
    return st;
}

enum status
channels_parent_rows(struct publisher *publisher, const Hr__Report *report, struct rows *rows)
{
    uint8_t name[HANDLE_BYTES];
    struct document document = {.count = 0};
    enum status st = replaces_another(report)
                         ? read_document(publisher, report->corrects, name, &document)
                         : STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && !document.reused && i < document.count; i++) {
        struct rows all = {.at = NULL};
        st = standing_rows(publisher, document.handles[i], &all);
        for (size_t k = 0; st == STATUS_OK && k < all.count; k++) {
            if (memcmp(all.at[k].person, document.person, PERSON_BYTES) == 0) {
                st = standing_push_row(publisher, rows, &all.at[k]);
            }
        }
    }
    return st;
}

enum status
channels_is_replaced(struct publisher *publisher, const Hr__Report *report, bool *replaced)
{
    uint8_t name[HANDLE_BYTES];
    struct document document;
    int64_t first, last;
    *replaced = false;
    if (report->document[0] == '\0' || strcmp(report->corrects, report->document) == 0) {
        return STATUS_OK;
    }

    enum status st = read_document(publisher, report->document, name, &document);

    /* A report dated after the replacement is not replaced: a sender may reuse a document
     * id. */
    *replaced = !document.reused &&
                (identity_seconds(report->reported_at, &first, &last) ||
                 identity_seconds(report->examined_at, &first, &last)) &&
                first <= (int64_t)get_be64(document.replaced_s);
    return st;
}

enum status
channels_erase(struct publisher *publisher, struct view name,
               const struct erased_persons *persons, int64_t older_s)
{
    struct document document;
    if (name.count != HANDLE_BYTES) {
        return STATUS_OK; /* This row is the list of programs, not a document. */
    }

    enum status st = read_document_row(publisher, name.bytes, &document);
    bool goes = persons == NULL;
    for (size_t i = 0; !goes && document.count > 0 && i < persons->count; i++) {
        goes = memcmp(persons->at[i], document.person, PERSON_BYTES) == 0;
    }

    for (size_t i = 0; st == STATUS_OK && goes && i < document.count; i++) {
        struct rows rows = {.at = NULL};
        st = standing_rows(publisher, document.handles[i], &rows);
        for (size_t k = 0; k < rows.count; k++) {
            goes = goes &&
                   (rows.at[k].type == LEDGER_ERASED || rows.at[k].what == PUBLISH_WITHDRAW);
        }
    }
    if (st != STATUS_OK || !goes) {
        return st;
    }

    if ((int64_t)get_be64(document.replaced_s) <= older_s) {
        return store_kv_drop(publisher->txn, SPACE_CHANNELS,
                             text_view(publisher->context->network), name);
    }

    memset(document.person, 0, sizeof document.person);
    document.count = 0;
    return write_document(publisher, name.bytes, &document);
}
