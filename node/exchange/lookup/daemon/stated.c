#include "node/exchange/lookup/daemon/stated.h"
#include "node/core/engine/parts.h"

#include <sodium.h>
#include <string.h>

#include "node/core/engine/acting.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/entry.h"
#include "node/core/logs/parties.h"
#include "node/core/logs/visit_number.h"
#include "proto/text.h"
#include "proto/words.h"

static const char *const purposes[] = {"order", "treatment", "wish", "quality", NULL};
static const char *const informed[] = {"patient", "family", "nobody", NULL};
static const char *const titles[] = {"junior", "intermediate", "associate", "chief", NULL};

/* Read one of `names` as its number, from 1. */
static bool
read_name(const json_t *args, const char *argument, const char *const *names, uint32_t *out)
{
    const char *text = json_text(args, argument);
    *out = 0;
    for (uint32_t i = 0; *out == 0 && names[i] != NULL; i++) {
        *out = strcmp(names[i], text) == 0 ? i + 1 : 0;
    }
    return text[0] == '\0' || *out != 0;
}

/* A number of an encounter, order or person, which only has to be short. */
static bool
read_id(const json_t *args, const char *argument, const char **out)
{
    *out = json_text(args, argument);
    return strlen(*out) <= KEPT_NAME_CHARS_MAX;
}

static bool
complain(struct call_sink *sink, const char *option, const char *why)
{
    engine_note(sink, CALL_OPTION, "{s:s,s:s}", "option", option, "why", why);
    return false;
}

static void
hash_text(const struct network *n, const struct stated *s, enum kept_what what,
          const char *text, uint8_t out[SHORT_HASH_BYTES])
{
    uint8_t key[KEY_BYTES], salt[STORE_SALT_BYTES];
    if (text[0] == '\0') {
        return;
    }
    kept_salt(acting_key(n, s->member, key), what, text, salt);
    sodium_memzero(key, sizeof key);
    kept_hash(salt, text, out);
}

static void
hash_texts(struct network *n, struct stated *s)
{
    hash_text(n, s, KEPT_ENCOUNTER, s->encounter, s->hashes[KEPT_ENCOUNTER]);
    hash_text(n, s, KEPT_ORDER, s->order, s->hashes[KEPT_ORDER]);
    hash_text(n, s, KEPT_PERSON, s->person, s->hashes[KEPT_PERSON]);

    memcpy(s->spellings[SPELLING_STATED], s->hashes[KEPT_ENCOUNTER], SHORT_HASH_BYTES);
    hash_text(n, s, KEPT_ENCOUNTER, visit_number_fold(s->encounter).text,
              s->spellings[SPELLING_FOLDED]);
}

void
stated_set_person(struct network *n, struct stated *s, const char *person)
{
    s->person = person;
    hash_texts(n, s);
}

bool
engine_stated(struct network *n, const json_t *args, struct stated *out, struct call_sink *sink)
{
    const char *too_long = _("has more than 64 bytes");
    *out = (struct stated){.encounter = "", .member = json_text(args, "member")};
    if (!read_name(args, "purpose", purposes, &out->purpose)) {
        return complain(sink, "--purpose", _("is order, treatment, wish or quality"));
    }
    if (!read_name(args, "title", titles, &out->title)) {
        return complain(sink, "--title", _("is junior, intermediate, associate or chief"));
    }
    if (!read_name(args, "informed", informed, &out->informed)) {
        return complain(sink, "--informed", _("is patient, family or nobody"));
    }
    /* The national list has codes like 03.01.  Names would be free text in a signed log. */
    out->department = json_text(args, "department");
    if (out->department[0] != '\0' && !entry_department(out->department)) {
        return complain(sink, "--department",
                        _("expected a code of the national list of clinical departments, such "
                          "as 03 or 03.01"));
    }
    if (!read_id(args, "encounter_id", &out->encounter)) {
        return complain(sink, "--encounter-id", too_long);
    }
    if (!read_id(args, "order_id", &out->order)) {
        return complain(sink, "--order", too_long);
    }
    if (!read_id(args, "person_id", &out->person) || !read_id(args, "token", &out->token)) {
        return complain(sink, "--person", too_long);
    }
    /* A HIS may pad an empty field with blanks. */
    out->encounter = text_trim(text_view(out->encounter)).count == 0 ? "" : out->encounter;
    out->person = text_trim(text_view(out->person)).count == 0 ? "" : out->person;
    hash_texts(n, out);
    return true;
}

ProtobufCBinaryData
stated_hash(const struct stated *s, enum kept_what what)
{
    const char *const texts[] = {
        [KEPT_ENCOUNTER] = s->encounter, [KEPT_ORDER] = s->order, [KEPT_PERSON] = s->person};
    bool given = texts[what] != NULL && texts[what][0] != '\0';
    return (ProtobufCBinaryData){given ? SHORT_HASH_BYTES : 0,
                                 (uint8_t *)(uintptr_t)s->hashes[what]};
}

const char *
stated_purpose(uint32_t purpose)
{
    return purpose == 0 || purpose >= sizeof purposes / sizeof *purposes
               ? NULL
               : purposes[purpose - 1];
}

/* ---- names of our own people --------------------------------------------------------------
 */

/* Call "persons", args {network, log, entries: [index]}: {entry, person} for each decision that
 * named one, for the hospital's own form (huren audit report --by person).  The texts are
 * sealed under a key of this home, so nobody else can ask. */

static void
send_person(const struct network *n, struct store_txn *txn, uint32_t log, uint64_t entry,
            struct call_sink *sink)
{
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    if (kept_get(txn, n->ledger_key, log, entry, &box.arena, NULL, &kept) == STATUS_OK &&
        kept->person[0] != '\0') {
        engine_answer(
            sink, json_pack("{s:I,s:s}", "entry", (json_int_t)entry, "person", kept->person));
    }
    pb_close(&box);
}

static enum status
list_persons(struct rpc *r, struct store_txn *txn)
{
    struct store_log log;
    if (store_log_find(txn, text_view(json_text(r->args, "log")), &log) != STATUS_OK) {
        return rpc_refuse(r, 1, CALL_NO_LOG, NULL);
    }
    JSON_EACH (number, json_object_get(r->args, "entries")) {
        const json_int_t entry = json_integer_value(number);
        struct parties by;
        if (entry >= 0 && parties_read(txn, log.id, (uint64_t)entry, &by) &&
            strcmp(by.member, r->member) == 0) {
            send_person(r->network, txn, log.id, (uint64_t)entry, r->sink);
        }
    }
    return STATUS_OK;
}

static const struct part_call calls[] = {
    {"persons", .read = list_persons, .appends_no_entry = true, .for_clinics = true}, {0}};

const struct part engine_stated_part = {.calls = calls};
