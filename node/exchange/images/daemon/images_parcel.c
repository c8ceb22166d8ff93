#include "node/exchange/images/daemon/images_parcel.h"

#include "proto/base.h"
#include <sodium.h>
#include <unistd.h>

#include "crypto/tlog/origin.h"
#include "node/core/attachments/vault_io.h"
#include "node/core/logs/replaced.h"
#include "node/exchange/bundle/file.h"
#include "node/exchange/images/images.h"
#include "node/exchange/recall/rows.h"
#include "proto/day.h"
#include "proto/wire.pb-c.h"
#include "store/kv.h"

enum { NAME_CHARS = ORIGIN_CHARS_MAX + 24 };

/* ---- received parcels -------------------------------------------------------------------- */

void
engine_parcel_name(const char *origin, uint64_t leaf, char out[NAME_CHARS])
{
    snprintf(out, NAME_CHARS, "%s.%" PRIu64, origin, leaf);
    for (char *at = out; *at != '\0'; at++) {
        *at = *at == '/' ? '.' : *at;
    }
}

/* Build the path of the file `name` in a result's parcel, or of its folder if `name` is "". */
static bool
path_of(const struct network *network, const char *origin, uint64_t leaf, const char *name,
        char out[HOME_IO_PATH_CHARS])
{
    char folder[NAME_CHARS], inside[NAME_CHARS + 24];
    engine_parcel_name(origin, leaf, folder);
    snprintf(inside, sizeof inside, "images/%s%s%s", folder, name[0] == '\0' ? "" : "/", name);
    return home_io_path(network->engine->path, inside, out) == STATUS_OK;
}

bool
engine_parcels_are_here(const struct engine *engine)
{
    return home_io_has(engine->path, "images");
}

bool
engine_parcel_is_here(const struct network *network, const char *origin, uint64_t leaf)
{
    char path[HOME_IO_PATH_CHARS];
    return path_of(network, origin, leaf, "LIST", path) && access(path, F_OK) == 0;
}

bool
engine_parcel_is_valid(const struct network *network, const char *origin, uint64_t leaf)
{
    struct recall_row heard = recall_row_of(RECALL_HEARD, "", origin, leaf);
    struct store_txn *txn;
    struct store_log log;
    bool replaced = false;
    if (!engine_parcel_is_here(network, origin, leaf) ||
        store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return false;
    }
    enum status st = store_log_find(txn, text_view(origin), &log);
    THEN(st, replaced_is(txn, log.id, leaf, &replaced));
    const bool recalled = recall_row_get(txn, network->name, &heard) != STATUS_NOT_FOUND;
    store_abort(txn);
    return (st == STATUS_OK || st == STATUS_NOT_FOUND) && !replaced && !recalled;
}

void
engine_parcel_drop(const struct network *network, const char *origin, uint64_t leaf)
{
    char path[HOME_IO_PATH_CHARS];
    if (path_of(network, origin, leaf, "LIST", path)) {
        (void)unlink(path);
    }
}

/* Parse the decrypted content of a LIST file.  The result that it names must be in a log of
 * `sender`. */
static enum status
read_list(struct view plain, const char *sender, json_t **list)
{
    struct frame frame;
    struct pb_box box;
    struct origin origin;
    enum status st = frame_next(&plain, &frame);
    if (st != STATUS_OK || frame.kind != (FRAME_IMAGE | FRAME_ANSWER)) {
        return STATUS_MALFORMED;
    }

    st = pb_open(&box, &hr__image_tell__descriptor, frame.message, MESSAGE_BYTES_MAX);
    const Hr__ImageTell *tell = box.message;
    json_auto_t *o_list = json_loadb((const char *)frame.raw.bytes, frame.raw.count, 0, NULL);
    if (st == STATUS_OK &&
        (origin_parse(text_view(json_text(o_list, "origin")), &origin) != STATUS_OK ||
         strcmp(origin.institution, sender) != 0 || tell->answer == 0)) {
        st = STATUS_MALFORMED;
    }
    if (st == STATUS_OK) {
        json_set_text(o_list, "from", sender);
        json_set_text(o_list, "reason", images_reason_name(tell->answer - 1));
        *list = json_incref(o_list);
    }

    pb_close(&box);
    return st;
}

enum status
engine_parcel_open(const struct network *network, struct view file, bool check, json_t **list)
{
    struct frame frame;
    struct letter letter = {.m = NULL};
    uint8_t *plain = NULL;
    size_t count = 0;
    *list = NULL;
    enum status st = frame_next(&file, &frame);
    if (st != STATUS_OK || frame.kind != BUNDLE_LETTER) {
        return STATUS_MALFORMED;
    }

    st = letter_open(frame.message, frame.raw, network->name, &letter);
    if (st == STATUS_OK && strcmp(letter.m->to, network->engine->institution) != 0) {
        st = STATUS_BAD_KEY;
    }
    if (st == STATUS_OK && check) {
        st = network->charter == NULL
                 ? STATUS_UNKNOWN_KEY
                 : letter_check(&letter, network->charter, engine_now_ms() / 1000);
    }

    THEN(st, engine_unseal(network, letter.raw, &plain, &count));
    THEN(st, read_list((struct view){plain, count}, letter.sender, list));
    free_secret(plain, count);
    letter_close(&letter);
    return st;
}

json_t *
engine_parcel_of(const struct network *network, const char *origin, uint64_t leaf)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count;
    json_t *list = NULL;
    if (!path_of(network, origin, leaf, "LIST", path) ||
        file_read_own(path, FRAME_BYTES_MAX + FRAME_LENGTH_BYTES, &bytes, &count, error) !=
            STATUS_OK ||
        engine_parcel_open(network, (struct view){bytes, count}, false, &list) != STATUS_OK ||
        !json_says(list, "origin", origin) || json_number(list, "leaf") != (json_int_t)leaf ||
        !path_of(network, origin, leaf, "", path)) {
        json_decref(list);
        list = NULL;
    } else {
        json_set_text(list, "parcel", path);
    }

    free(bytes);
    return list;
}

const json_t *
engine_parcel_attachments(const json_t *parcel, const char *member)
{
    return strcmp(json_text(parcel, "member"), member) == 0
               ? json_object_get(parcel, "attachments")
               : NULL;
}

enum status
engine_parcel_read(const json_t *parcel, size_t place, const char *sha256, uint8_t **content,
                   size_t *count)
{
    const char *hex = json_text(parcel, "secret");
    char path[HOME_IO_PATH_CHARS];
    uint8_t secret[KEY_BYTES] = {0};
    TRY(vault_parcel_path(json_text(parcel, "parcel"), place, path));
    (void)sodium_hex2bin(secret, sizeof secret, hex, strlen(hex), NULL, NULL, NULL);
    const enum status st = vault_read(path, secret, sha256, content, count);
    sodium_memzero(secret, sizeof secret);
    return st;
}

/* ---- asking ------------------------------------------------------------------------------ */

/* Build the key of the row that records when a result's images were requested. */
static struct view
row_name(const char *origin, uint64_t leaf, char out[NAME_CHARS + 8])
{
    int length = snprintf(out, NAME_CHARS + 8, "asked %s %" PRIu64, origin, leaf);
    return (struct view){(uint8_t *)out, (size_t)length};
}

uint64_t
engine_parcel_asked(const struct network *network, struct store_txn *txn, const char *origin,
                    uint64_t leaf)
{
    char name[NAME_CHARS + 8];
    uint64_t at_ms = 0;
    bool known = store_kv_get_u64(txn, SPACE_IMAGES, text_view(network->name),
                                  row_name(origin, leaf, name), &at_ms) == STATUS_OK;
    return known && at_ms + LETTER_DAYS * DAY_MS > (uint64_t)engine_now_ms() ? at_ms : 0;
}

enum status
engine_parcel_ask(const struct network *network, struct store_txn *txn, const char *institution,
                  const char *origin, uint64_t leaf, const uint8_t k[KEY_BYTES],
                  const struct hash *asked, const Hr__ImageAsk *wish)
{
    const struct mail_place mail = engine_mail_place(network);
    const Hr__MemberRow *row = charter_member(network->charter, institution);
    const Hr__PublicKeys *keys = row == NULL ? NULL : charter_keys_newest(row);
    uint8_t sealed[KEY_BYTES + crypto_box_SEALBYTES], message[512];
    char name[NAME_CHARS + 8];
    Hr__ImageAsk ask = *wish;
    Hr__WireLeaf which = HR__WIRE_LEAF__INIT;
    if (keys == NULL || keys->box.len != KEY_BYTES ||
        crypto_box_seal(sealed, k, KEY_BYTES, keys->box.data) != 0) {
        return STATUS_BAD_KEY;
    }

    which.origin = text_lend(origin);
    which.index = leaf;
    ask.what = IMAGES_TRAVEL;
    ask.leaf = &which;
    ask.key = (ProtobufCBinaryData){sizeof sealed, sealed};
    ask.asked = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)asked->bytes};
    struct frame frame = {.kind = FRAME_IMAGE, .last = true, .message = {message, 0}};
    TRY(pb_pack(&ask.base, message, sizeof message, &frame.message.count));
    TRY(mail_post(txn, &mail, institution, &frame));
    return store_kv_put_u64(txn, SPACE_IMAGES, text_view(network->name),
                            row_name(origin, leaf, name), (uint64_t)engine_now_ms());
}
