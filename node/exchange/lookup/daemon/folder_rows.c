#include "node/exchange/lookup/daemon/folder_rows.h"

#include <sodium.h>

#include "crypto/blake2b.h"
#include "node/core/engine/acting.h"
#include "node/core/logs/visit_number.h"
#include "node/results/publish/identity.h"
#include "proto/bigend.h"
#include "proto/json/json_set.h"
#include "proto/patient/name.h"
#include "proto/patient/relative.h"
#include "store/cursor.h"

enum row_kind { KIND_FOLDER = 'V', KIND_REMOVAL = 'R' };
enum {
    PREFIX_BYTES = HANDLE_BYTES + 2,
    TIME_BYTES = 8,
    HEAD_BYTES = TIME_BYTES + crypto_secretbox_NONCEBYTES,
    SEAL_BYTES = HEAD_BYTES + crypto_secretbox_MACBYTES
};

/* ---- names ---- */

/* A patient's document at a member. */
struct holder {
    const struct network *network;
    const char *member, *type, *value;
};

static struct holder
holder_of(const struct lookup_run *run, const struct network *network)
{
    return (struct holder){network, run->stated.member, run->question.type,
                           run->question.value};
}

/* `about` tells the rows of one kind apart.  `encounter` is NULL for a row of no visit. */
static struct folder_row
name_row(struct holder holder, enum row_kind kind, const char *encounter, uint64_t at_ms,
         const char *about)
{
    struct folder_row row = {.network = holder.network,
                             .name[HANDLE_BYTES + 1] = (uint8_t)kind};
    uint8_t key[KEY_BYTES], visit[SHORT_HASH_BYTES];
    identity_person_at(holder.network->ledger_key, holder.member, holder.type, holder.value,
                       row.name);
    const uint8_t *members_key = acting_key(holder.network, holder.member, key);

    struct view parts[] = {{row.name, HANDLE_BYTES}, text_view(about)};
    if (encounter != NULL) {
        kept_visit(members_key, holder.type, holder.value, encounter, at_ms, visit);
        parts[0] = (struct view){visit, sizeof visit};
    }
    blake2b_parts(key, parts, 2, row.name + PREFIX_BYTES, SHORT_HASH_BYTES);
    sodium_memzero(key, sizeof key);
    return row;
}

static struct view
name_of(const struct folder_row *row)
{
    return (struct view){row->name, FOLDER_NAME_BYTES};
}

bool
folder_is_of_child(const struct lookup_question *question)
{
    return relative_holds_document(&(struct stated_patient){question->type, question->value,
                                                            question->name,
                                                            question->birth_date},
                                   (int32_t)lookup_day(question->at_s));
}

/* A child who is seen under a relative's document has a row of her own. */
static struct folder_row
name_visit(const struct lookup_run *run, const struct network *network)
{
    const struct lookup_question *question = &run->question;
    json_auto_t *whose =
        folder_is_of_child(question)
            ? json_sprintf("child %s", question->name == NULL ? "" : question->name)
            : json_string("");
    return name_row(holder_of(run, network), KIND_FOLDER, run->stated.encounter, run->at_ms,
                    json_string_value(whose));
}

/* ---- whose a report is ---- */

/* Only its visit tells a child without a name from her twin. */
static json_t *
describe_patient(const struct lookup_run *run)
{
    const struct lookup_question *question = &run->question;
    const bool is_child = folder_is_of_child(question);
    json_t *whose = json_pack("{s:b}", "child", is_child);
    if (question->name != NULL && !name_is_nobody(question->name)) {
        json_set_text(whose, "name", question->name);
    } else if (is_child && run->stated.encounter[0] != '\0') {
        json_set_text(whose, "visit", visit_number_fold(run->stated.encounter).text);
    } else if (is_child) {
        json_object_set_new(whose, "visit",
                            json_sprintf("day %lld", (long long)lookup_day(question->at_s)));
    }

    json_set_stated(whose, "birth_date",
                    question->birth_date == NULL ? "" : question->birth_date);
    return whose;
}

static bool
both_state(const json_t *one, const json_t *other, const char *member)
{
    return json_has_text(one, member) && json_has_text(other, member);
}

/* One document may serve a mother and her children, and a mistyped number a stranger. */
static bool
is_same_patient(const json_t *stored, const json_t *asked)
{
    const char *name = json_text(stored, "name");
    if (json_flag(stored, "child") != json_flag(asked, "child") ||
        !json_says(stored, "visit", json_text(asked, "visit"))) {
        return false;
    }

    const char *birth = json_text(stored, "birth_date"),
               *other_birth = json_text(asked, "birth_date");
    if (!text_begins(text_view(birth), other_birth) &&
        !text_begins(text_view(other_birth), birth)) {
        return false;
    }

    if (json_flag(stored, "child") || json_flag(stored, "perhaps_newborn")) {
        return json_says(asked, "name", name);
    }
    return !both_state(stored, asked, "name") || name_same(name, json_text(asked, "name"));
}

/* ---- values ---- */

static void
derive_key(const struct folder_row *row, uint8_t out[KEY_BYTES])
{
    const struct view parts[] = {text_view("huren folder v1"), name_of(row)};
    blake2b_parts(row->network->ledger_key, parts, 2, out, KEY_BYTES);
}

/* Return the content of a row, or NULL if it does not open. */
static json_t *
unseal(const struct folder_row *row, struct view value)
{
    if (value.count <= SEAL_BYTES) {
        return NULL;
    }

    uint8_t key[KEY_BYTES], *plain = xmalloc(value.count);
    derive_key(row, key);
    const bool opens =
        crypto_secretbox_open_easy(plain, value.bytes + HEAD_BYTES, value.count - HEAD_BYTES,
                                   value.bytes + TIME_BYTES, key) == 0;
    json_t *content =
        opens ? json_loadb((char *)plain, value.count - SEAL_BYTES, 0, NULL) : NULL;
    sodium_memzero(key, sizeof key);
    free_secret(plain, value.count);
    return content;
}

static enum status
get_content(struct lookup_run *run, struct store_txn *txn, struct folder_row *row)
{
    struct view value;
    const enum status st =
        store_kv_get(txn, SPACE_REPEATED, text_view(row->network->name), name_of(row), &value);
    row->content = st == STATUS_OK ? unseal(row, value) : NULL;
    if (st == STATUS_CORRUPT || (st == STATUS_OK && row->content == NULL)) {
        run->folder.unusable++;
        return STATUS_OK;
    }
    return none_is_fine(st);
}

enum status
folder_row_of_visit(struct lookup_run *run, const struct network *network,
                    struct store_txn *txn, struct folder_row *out)
{
    *out = name_visit(run, network);
    return get_content(run, txn, out);
}

enum status
folder_row_of_report(struct lookup_run *run, struct store_txn *txn, const char *words,
                     struct folder_row *out)
{
    json_auto_t *whose = describe_patient(run);
    json_set_flag(whose, "perhaps_newborn", run->lookup->of_relative);
    char *patient = json_dumps(whose, JSON_COMPACT | JSON_SORT_KEYS);
    json_auto_t *about = json_sprintf("%s\n%s", patient, words);
    free_secret(patient, strlen(patient));

    *out =
        name_row(holder_of(run, run->network), KIND_FOLDER, NULL, 0, json_string_value(about));
    const enum status st = get_content(run, txn, out);
    if (out->content == NULL) {
        out->content = json_pack("{s:O}", "whose", whose);
    }
    return st;
}

enum status
folder_rows_each(struct lookup_run *run, const struct network *network, struct store_txn *txn,
                 folder_row_visitor *visit)
{
    const struct folder_row of_visit = name_visit(run, network);
    json_auto_t *patient = describe_patient(run);
    struct cursor c = cursor_under(txn, SPACE_REPEATED, network->name,
                                   (struct view){of_visit.name, PREFIX_BYTES});
    while (cursor_next(&c) && c.name.count == FOLDER_NAME_BYTES) {
        struct folder_row row = {.network = network};
        memcpy(row.name, c.name.bytes, FOLDER_NAME_BYTES);
        json_auto_t *content = row.content = unseal(&row, c.value);
        run->folder.unusable += content == NULL;

        const json_t *whose = json_object_get(content, "whose");
        const bool is_hers = whose != NULL ? is_same_patient(whose, patient)
                                           : view_equal(c.name, name_of(&of_visit));
        if (content != NULL && is_hers) {
            TRY(visit(run, txn, &row));
        }
    }

    run->folder.unusable += c.status == STATUS_CORRUPT;
    return c.status == STATUS_CORRUPT ? STATUS_OK : c.status;
}

enum status
folder_row_put(const struct lookup_run *run, struct store_txn *txn,
               const struct folder_row *row)
{
    const size_t count = json_dumpb(row->content, NULL, 0, JSON_COMPACT);
    uint8_t key[KEY_BYTES], *value = xmalloc(SEAL_BYTES + count);
    json_dumpb(row->content, (char *)value + SEAL_BYTES, count, JSON_COMPACT);
    put_be64(value, run->at_ms);
    randombytes_buf(value + TIME_BYTES, crypto_secretbox_NONCEBYTES);
    derive_key(row, key);
    crypto_secretbox_easy(value + HEAD_BYTES, value + SEAL_BYTES, count, value + TIME_BYTES,
                          key);
    sodium_memzero(key, sizeof key);

    const enum status st = store_kv_put(txn, SPACE_REPEATED, text_view(row->network->name),
                                        name_of(row), (struct view){value, SEAL_BYTES + count});
    free(value);
    return st;
}

bool
folder_has_expired(struct view name, struct view value, int64_t oldest_ms)
{
    const bool is_folder = name.count == FOLDER_NAME_BYTES && name.bytes[HANDLE_BYTES] == 0 &&
                           name.bytes[HANDLE_BYTES + 1] == KIND_FOLDER;
    return is_folder && value.count > SEAL_BYTES && (int64_t)get_be64(value.bytes) < oldest_ms;
}

/* ---- removals ---- */

enum status
folder_note_removal(const struct lookup_run *run, const struct network *network,
                    struct store_txn *txn, const char *words, bool is_removed)
{
    const struct folder_row row =
        name_row(holder_of(run, network), KIND_REMOVAL, NULL, 0, words);
    if (!is_removed) {
        return none_is_fine(
            store_kv_drop(txn, SPACE_REPEATED, text_view(network->name), name_of(&row)));
    }
    return store_kv_put_u64(txn, SPACE_REPEATED, text_view(network->name), name_of(&row),
                            run->at_ms);
}

enum status
folder_removed_ms(const struct network *network, struct store_txn *txn, const char *member,
                  const Hr__Kept *decision, uint64_t decided_ms, int64_t *out)
{
    const struct holder holder = {network, member, decision->type, decision->value};
    const char *const visits[] = {NULL, decision->encounter};
    uint64_t removed_ms = 0;
    for (size_t i = 0; removed_ms == 0 && i < sizeof visits / sizeof *visits; i++) {
        const struct folder_row row =
            name_row(holder, KIND_REMOVAL, visits[i], decided_ms, decision->paper);
        TRY(store_kv_get_u64(txn, SPACE_REPEATED, text_view(network->name), name_of(&row),
                             &removed_ms));
    }
    *out = (int64_t)removed_ms;
    return STATUS_OK;
}
