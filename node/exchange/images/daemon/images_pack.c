/* images/daemon/images_pack.c: the RPCs that pack images which other hospitals requested by
 * letter, and that check parcels arriving on a USB drive.  See images_parcel.h.
 *
 * "images-wanted" with {network} returns the open requests: {network, maker, list: [{to, leaf,
 * id, secret, question or reason}]}.
 *
 * "images-pack" with {network, to, leaf, reason, series} returns the parcel's LIST file as a
 * blob.  With `done` it deletes the request instead, and with `sha256` it returns that
 * attachment, encrypted for the parcel.
 *
 * "images-came" takes a LIST file as a blob, and returns {name, folder, reason, secret,
 * images}.  All three RPCs may also carry `attachments`, a list of hashes. */
#include "proto/base.h"
#include "proto/day.h"
#include <sodium.h>

#include "crypto/blake2b.h"
#include "node/core/attachments/daemon/files.h"
#include "node/core/attachments/vault_io.h"
#include "node/core/charter/hosts.h"
#include "node/core/logs/parties.h"
#include "node/exchange/access/basis.h"
#include "node/exchange/bundle/file.h"
#include "node/exchange/images/daemon/images.h"
#include "node/exchange/images/daemon/images_parcel.h"
#include "node/exchange/images/daemon/viewings.h"
#include "node/exchange/lookup/daemon/stated.h"
#include "store/cursor.h"
#include "store/kv.h"

enum {
    ROW_CHARS = INSTITUTION_CHARS_MAX + 32,
    LEAF_DIGITS = 20,
    ID_BYTES = 8,
    WANTED_MAX = 200
};

/* ---- requests that came by letter -------------------------------------------------------- */

/* Build the key "for INSTITUTION LEAF" of a stored request.  The row's value is the time of
 * arrival, followed by the ImageAsk message. */
static struct view
row_name(const char *institution, uint64_t leaf, char out[ROW_CHARS])
{
    int length = snprintf(out, ROW_CHARS, "for %s %020" PRIu64, institution, leaf);
    return (struct view){(uint8_t *)out, (size_t)length};
}

enum status
engine_images_letter(struct letter_part *part)
{
    const struct network *network = part->network;
    const struct view message = part->frame->message;
    struct pb_box box;
    char name[ROW_CHARS];
    uint8_t row[8 + 1024];
    enum status st = pb_open(&box, &hr__image_ask__descriptor, message, sizeof row - 8);
    const Hr__ImageAsk *ask = box.message;
    const bool is_well_formed =
        st == STATUS_OK && ask->what == IMAGES_TRAVEL && ask->leaf != NULL &&
        ask->key.len == KEY_BYTES + crypto_box_SEALBYTES && ask->asked.len == HASH_BYTES;
    if (!is_well_formed || strcmp(ask->leaf->origin, network->pub.origin) != 0 ||
        !charter_ever_hosts(network->charter, part->sender,
                            party_code(part->sender, ask->member))) {
        snprintf(part->why, sizeof part->why, "%s",
                 _("it asks for images that are not of this hospital"));
        st = STATUS_OK;
    } else {
        uint64_t at_ms = (uint64_t)engine_now_ms();
        memcpy(row, &at_ms, sizeof at_ms);
        memcpy(row + 8, message.bytes, message.count);
        st = store_kv_put(part->txn, SPACE_IMAGES, text_view(network->name),
                          row_name(part->sender, ask->leaf->index, name),
                          (struct view){row, 8 + message.count});
    }

    pb_close(&box);
    return st;
}

/* Derive a parcel's secret from the ledger key, the recipient `to` and the stored request
 * `row`. */
static void
secret_of(const struct network *network, struct view row, const char *to,
          uint8_t out[KEY_BYTES])
{
    static const char label[] = "huren images v1";
    const struct view parts[] = {
        {(const uint8_t *)label, sizeof label}, {(const uint8_t *)to, strlen(to) + 1}, row};
    blake2b_parts(network->ledger_key, parts, 3, out, KEY_BYTES);
}

/* Decrypt the record key in a request, and open the report with it.  Returns {question} for the
 * PACS or the {reason} of a refusal, either of them with any requested `attachments`. */
static json_t *
read_wanted(struct network *network, const char *to, const Hr__ImageAsk *asked)
{
    struct images_asker who = {.network = network};
    Hr__ImageAsk ask = *asked;
    json_t *report = NULL, *files = NULL;
    uint8_t k[KEY_BYTES];
    enum images_reason why = IMAGES_NO_RESULT;
    snprintf(who.institution, sizeof who.institution, "%s", to);
    snprintf(who.member, sizeof who.member, "%s", ask.member);
    ask.key = (ProtobufCBinaryData){KEY_BYTES, k};
    for (size_t i = network->generation_count; i-- > 0 && why != IMAGES_SHOWN;) {
        const struct dh_key *box = &network->generations[i].box;
        if (crypto_box_seal_open(k, asked->key.data, asked->key.len, box->public_key,
                                 box->secret_key) == 0) {
            why = engine_images_find(&who, &ask, &report, ask.attachments ? &files : NULL);
            break;
        }
    }

    sodium_memzero(k, sizeof k);
    return json_pack("{s:o*,s:s*,s:o*}", "question", report, "reason",
                     report == NULL ? images_reason_name(why) : NULL, "attachments", files);
}

/* Return whether a stored request is still valid: its sender `to` is a member, and it arrived
 * less than LETTER_DAYS ago. */
static bool
is_open(const struct network *network, const char *to, struct view row)
{
    uint64_t at_ms;
    const Hr__MemberRow *member = charter_member(network->charter, to);
    memcpy(&at_ms, row.bytes, sizeof at_ms);
    return member != NULL && charter_is_member(member, engine_now_ms() / 1000) &&
           at_ms + LETTER_DAYS * DAY_MS > (uint64_t)engine_now_ms();
}

/* Describe one stored request for the command that writes the USB drive.  Returns NULL if the
 * row is malformed or no longer valid. */
static json_t *
wanted_json(struct network *network, struct view name, struct view row)
{
    struct pb_box box;
    uint8_t secret[KEY_BYTES], id[ID_BYTES];
    char to[INSTITUTION_CHARS_MAX + 1], hex[2 * KEY_BYTES + 1], id_hex[2 * ID_BYTES + 1];
    if (row.count <= 8 || name.count < sizeof "for " + LEAF_DIGITS) {
        return NULL;
    }

    snprintf(to, sizeof to, "%.*s", (int)(name.count - sizeof "for " - LEAF_DIGITS),
             (const char *)name.bytes + sizeof "for " - 1);
    if (!is_open(network, to, row)) {
        return NULL;
    }
    if (pb_open(&box, &hr__image_ask__descriptor, (struct view){row.bytes + 8, row.count - 8},
                row.count) != STATUS_OK) {
        pb_close(&box);
        return NULL;
    }

    const Hr__ImageAsk *ask = box.message;
    secret_of(network, row, to, secret);
    crypto_generichash(id, sizeof id, secret, sizeof secret, NULL, 0);
    json_t *wanted = read_wanted(network, to, ask);
    json_set_text(wanted, "to", to);
    json_set_number(wanted, "leaf", ask->leaf->index);
    json_set_text(wanted, "id", sodium_bin2hex(id_hex, sizeof id_hex, id, ID_BYTES));
    json_set_text(wanted, "secret", sodium_bin2hex(hex, sizeof hex, secret, KEY_BYTES));
    sodium_memzero(secret, sizeof secret);
    pb_close(&box);
    return wanted;
}

enum status
engine_images_wanted_call(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    struct cursor cursor = cursor_under(txn, SPACE_IMAGES, network->name, text_view("for "));
    json_t *list = json_array();
    while (json_array_size(list) < WANTED_MAX && cursor_next(&cursor)) {
        json_array_append_new(list, wanted_json(network, cursor.name, cursor.value));
    }
    engine_answer(rpc->sink, json_pack("{s:s,s:s,s:o}", "network", network->name, "maker",
                                       rpc->engine->institution, "list", list));
    return cursor.status;
}

/* ---- the list of a parcel ---------------------------------------------------------------- */

/* The state of one "images-pack" RPC. */
struct packing {
    struct network *network;
    char to[INSTITUTION_CHARS_MAX + 1];
    uint64_t leaf;
    enum images_reason why;
    uint8_t secret[KEY_BYTES];
    struct viewing viewing;
    struct basis_logged basis;
};

static enum status
log_packed(struct packing *packing, const json_t *args, struct store_txn *txn)
{
    if (json_array_size(json_object_get(args, "attachments")) > 0) {
        struct viewing files = packing->viewing;
        files.attachment = true;
        TRY(viewing_write(&files, txn, OPENED_IMAGES_TO, basis_field(&packing->basis)));
        if (packing->why != IMAGES_SHOWN) {
            return STATUS_OK;
        }
    }
    const uint32_t why =
        packing->why == IMAGES_SHOWN ? OPENED_IMAGES_TO : OPENED_IMAGES_REFUSED;
    return viewing_write(&packing->viewing, txn, why, basis_field(&packing->basis));
}

/* Build the parcel's LIST file: a signed letter, encrypted to the recipient, with the parcel's
 * table of contents and secret. */
static enum status
make_list(const struct packing *packing, const json_t *args, struct frame_queue *out)
{
    const struct network *network = packing->network;
    const Hr__PublicKeys *keys =
        charter_keys_newest(charter_member(network->charter, packing->to));
    char hex[2 * KEY_BYTES + 1];
    uint8_t tell_bytes[16], message[LETTER_MESSAGE_BYTES_MAX], *sealed = NULL;
    struct frame_queue inside = {.bytes_max = LETTER_RAW_BYTES_MAX - crypto_box_SEALBYTES};
    struct frame frame = {.kind = FRAME_IMAGE | FRAME_ANSWER, .last = true};
    Hr__ImageTell tell = HR__IMAGE_TELL__INIT;
    Hr__Letter letter = HR__LETTER__INIT;
    tell.answer = 1 + packing->why;
    json_t *series = json_object_get(args, "series");
    json_auto_t *list =
        json_pack("{s:s,s:I,s:s,s:o,s:O*,s:O*,s:s}", "origin", network->pub.origin, "leaf",
                  (json_int_t)packing->leaf, "secret",
                  sodium_bin2hex(hex, sizeof hex, packing->secret, KEY_BYTES), "series",
                  series == NULL ? json_array() : json_incref(series), "study",
                  json_object_get(args, "study"), "attachments",
                  json_object_get(args, "attachments"), "member", packing->viewing.member);
    char *text = list == NULL ? NULL : json_dumps(list, JSON_COMPACT);
    enum status st =
        text == NULL ? STATUS_NO_MEMORY
                     : pb_pack(&tell.base, tell_bytes, sizeof tell_bytes, &frame.message.count);
    frame.message.bytes = tell_bytes;
    frame.raw = (struct view){(uint8_t *)text, text == NULL ? 0 : strlen(text)};
    THEN(st, frame_queue_add(&inside, &frame));
    struct view plain = frame_queue_view(&inside);
    sealed = xmalloc(plain.count + crypto_box_SEALBYTES);
    if (st == STATUS_OK &&
        (keys == NULL || keys->box.len != KEY_BYTES ||
         crypto_box_seal(sealed, plain.bytes, plain.count, keys->box.data) != 0)) {
        st = STATUS_BAD_KEY;
    }

    letter.from = text_lend(network->exch.origin);
    letter.to = text_lend(packing->to);

    /* This letter is outside the numbered sequence of ordinary letters. */
    letter.number = INT64_MAX;
    letter.at_ms = (uint64_t)engine_now_ms();
    frame = (struct frame){.kind = BUNDLE_LETTER, .last = true, .message = {message, 0}};
    frame.raw = (struct view){sealed, plain.count + crypto_box_SEALBYTES};
    THEN(st, letter_sign(&letter, frame.raw, &network->keys.statement, message,
                         &frame.message.count));
    THEN(st, frame_queue_add(out, &frame));
    frame_queue_free(&inside);
    free(sealed);
    free(text);
    return st;
}

static enum status
write_packed(struct rpc *rpc, struct store_txn *txn)
{
    struct packing *packing = rpc->state;
    char name[ROW_CHARS];
    if (json_flag(rpc->args, "done")) {
        TRY(none_is_fine(store_kv_drop(txn, SPACE_IMAGES, text_view(rpc->network->name),
                                       row_name(packing->to, packing->leaf, name))));
        return rpc_answer(rpc, json_pack("{s:b}", "done", true));
    }
    TRY(log_packed(packing, rpc->args, txn));
    struct frame_queue list = {.bytes_max = FRAME_BYTES_MAX + FRAME_LENGTH_BYTES};
    const enum status st = make_list(packing, rpc->args, &list);
    engine_answer(rpc->sink, json_pack("{s:b}", "done", false));
    rpc->sink->blob(rpc->sink->ctx, "list", frame_queue_view(&list));
    frame_queue_free(&list);
    return st;
}

/* Load the stored request for packing->to and packing->leaf, and fill in the viewing, basis and
 * secret of `packing`.  Returns false if there is no readable request. */
static bool
find_wanted(const struct network *network, struct store_txn *txn, struct packing *packing)
{
    struct view row;
    char name[ROW_CHARS];
    struct pb_box box;
    pb_box_init(&box);
    bool found = store_kv_get(txn, SPACE_IMAGES, text_view(network->name),
                              row_name(packing->to, packing->leaf, name), &row) == STATUS_OK &&
                 row.count > 8 &&
                 pb_open(&box, &hr__image_ask__descriptor,
                         (struct view){row.bytes + 8, row.count - 8}, row.count) == STATUS_OK;
    if (found) {
        const Hr__ImageAsk *ask = box.message;
        struct images_asker who = {.network = packing->network};
        memcpy(who.institution, packing->to, sizeof who.institution);
        snprintf(who.member, sizeof who.member, "%s", party_member(packing->to, ask->member));
        packing->viewing = viewing_by(&who, packing->leaf, ask->asked);
        packing->basis = basis_copy(ask->basis);
        secret_of(network, row, packing->to, packing->secret);
    }

    pb_close(&box);
    return found;
}

/* Answer the RPC with an attachment, encrypted under the parcel's secret.  Nothing is logged
 * here: the requester gets the secret only with the LIST file, whose creation is logged. */
static enum status
seal_attachment(struct rpc *rpc, const char *sha256)
{
    const struct packing *packing = rpc->state;
    uint8_t *content;
    size_t count;
    if (attachments_read(packing->network, sha256, &content, &count) != STATUS_OK) {
        return rpc_refuse(
            rpc, 2, CALL_FAILED,
            json_pack("{s:s,s:s}", "what", packing->to, "why",
                      _("an attachment that it requested cannot be read here; see huren help "
                        "attachments")));
    }

    uint8_t *file = vault_seal(packing->secret, sha256, (struct view){content, count});
    engine_answer(rpc->sink, json_object());
    rpc->sink->blob(rpc->sink->ctx, "attachment",
                    (struct view){file, count + VAULT_ADDED_BYTES});
    free(content);
    free(file);
    return rpc_end(rpc, 0);
}

static enum status
read_packing(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    struct packing *packing = rpc->state;
    packing->network = network;
    packing->leaf = (uint64_t)json_number(rpc->args, "leaf");
    packing->why = images_reason_find(json_text(rpc->args, "reason"));
    snprintf(packing->to, sizeof packing->to, "%s", json_text(rpc->args, "to"));
    if (network->charter == NULL || charter_member(network->charter, packing->to) == NULL ||
        !find_wanted(network, txn, packing)) {
        return rpc_refuse(rpc, 2, CALL_IMAGES_NOT_LOOKED_UP, NULL);
    }
    return json_has_text(rpc->args, "sha256")
               ? seal_attachment(rpc, json_text(rpc->args, "sha256"))
               : STATUS_OK;
}

void
engine_images_pack_call(struct network *network, const struct call *call,
                        struct call_sink *sink)
{
    static const struct part_call row = {.read = read_packing,
                                         .write = write_packed,
                                         .purpose = STORE_EXCHANGE,
                                         .bytes = 2048,
                                         .state_bytes = sizeof(struct packing),
                                         .failure = CALL_IMAGES_NOT_LOGGED};
    rpc_run(&row, network->engine, network, call, sink);
}

/* ---- arriving parcels -------------------------------------------------------------------- */

/* Return whether this node requested the parcel within the last LETTER_DAYS.  Without this
 * check, any member could fill the node's disk. */
static bool
was_asked(const struct network *network, const json_t *list)
{
    struct store_txn *txn;
    if (store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return false;
    }
    bool asked = engine_parcel_asked(network, txn, json_text(list, "origin"),
                                     (uint64_t)json_number(list, "leaf")) != 0;
    store_abort(txn);
    return asked;
}

void
engine_images_came_call(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    const struct network *network = NULL;
    char folder[ORIGIN_CHARS_MAX + 24];
    json_auto_t *list = NULL;
    enum status st = call->blob_count != 1 ? STATUS_MALFORMED : STATUS_REFUSED;
    for (size_t i = 0; st == STATUS_REFUSED && i < engine->network_count; i++) {
        network = &engine->networks[i];
        st = engine_parcel_open(network, call->blobs[0], true, &list);
    }

    if (st == STATUS_OK && !was_asked(network, list)) {
        st = STATUS_REFUSED;
    }
    if (st != STATUS_OK) {
        engine_answer(sink, json_pack("{s:b,s:s}", "foreign",
                                      st == STATUS_BAD_KEY || st == STATUS_REFUSED, "why",
                                      _(status_text(st))));
        sink->done(sink->ctx, 1);
        return;
    }

    const Hr__MemberRow *member = charter_member(network->charter, json_text(list, "from"));
    json_int_t images = 0;
    JSON_EACH (series, json_object_get(list, "series")) {
        images += (json_int_t)json_array_size(json_object_get(series, "frames"));
    }

    engine_parcel_name(json_text(list, "origin"), (uint64_t)json_number(list, "leaf"), folder);
    engine_answer(sink, json_pack("{s:s,s:s,s:s,s:s,s:I,s:O*}", "name",
                                  member == NULL ? json_text(list, "from") : member->name,
                                  "folder", folder, "reason", json_text(list, "reason"),
                                  "secret", json_text(list, "secret"), "images", images,
                                  "attachments", json_object_get(list, "attachments")));
    sink->done(sink->ctx, 0);
}
