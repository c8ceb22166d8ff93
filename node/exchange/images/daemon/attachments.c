#include "node/exchange/images/daemon/attachments.h"

#include <sodium.h>

#include "node/core/attachments/daemon/files.h"
#include "node/exchange/access/basis.h"
#include "node/exchange/images/daemon/viewings.h"
#include "node/exchange/lookup/daemon/stated.h"

enum { TRANSFERS_MAX = 32, IDLE_MS = 30 * 1000 };

struct transfer {
    uint8_t *content; /* the attachment's bytes, or NULL if this slot is free */
    size_t count;
    struct images_asker who;
    uint8_t handle[IMAGES_DOOR_BYTES];
    int64_t used_ms; /* when a part was last sent; 0 until the access is logged */
    struct viewing viewing;
    struct basis_logged basis;
    struct job job;
};

extern const struct part engine_transfers_part;

static struct transfer *
transfers_of(const struct engine *engine)
{
    return engine_state(engine, &engine_transfers_part);
}

static void
end_transfer(struct transfer *transfer)
{
    free_secret(transfer->content, transfer->count);
    transfer->content = NULL;
    transfer->used_ms = 0;
}

static void
send_part(struct transfer *transfer, const struct images_asker *who, uint32_t part)
{
    const uint64_t offset = (uint64_t)part * ATTACHMENT_PART_BYTES;
    if (offset >= transfer->count) {
        images_refuse(who, IMAGES_BROKEN);
        return;
    }

    const struct view rest = {transfer->content + offset, transfer->count - offset};
    transfer->used_ms = net_time_ms();
    if (who->run == 0 && rest.count > ATTACHMENT_PART_BYTES) {
        engine_images_tell(who, IMAGES_SHOWN, transfer->handle,
                           (struct view){rest.bytes, ATTACHMENT_PART_BYTES});
        return;
    }

    viewing_log(&transfer->viewing, OPENED_IMAGES_SHOWN);
    engine_images_tell(who, IMAGES_SHOWN, NULL, rest);
    end_transfer(transfer);
}

static enum status
write_access(struct store_txn *txn, void *ctx)
{
    struct transfer *transfer = ctx;
    return viewing_write(&transfer->viewing, txn, OPENED_IMAGES_TO,
                         basis_field(&transfer->basis));
}

static void
access_logged(void *ctx, enum status st)
{
    struct transfer *transfer = ctx;
    if (st == STATUS_OK) {
        send_part(transfer, &transfer->who, 0);
    } else {
        images_refuse(&transfer->who, IMAGES_NOT_LOGGED);
        end_transfer(transfer);
    }
}

/* Return a free transfer slot, or NULL if there is none or the requester's institution already
 * uses IMAGES_TOGETHER_MAX of them. */
static struct transfer *
free_place(const struct images_asker *who)
{
    struct transfer *all = transfers_of(who->network->engine), *place = NULL;
    size_t theirs = 0;
    for (struct transfer *transfer = all; transfer < all + TRANSFERS_MAX; transfer++) {
        if (transfer->content == NULL) {
            place = transfer;
        } else {
            theirs += strcmp(transfer->who.institution, who->institution) == 0;
        }
    }
    return theirs < IMAGES_TOGETHER_MAX ? place : NULL;
}

size_t
attachments_place(const json_t *hashes, const char *sha256)
{
    JSON_EACH (listed_hash, hashes) {
        const char *listed = json_string_value(listed_hash);
        if (listed != NULL && strcmp(listed, sha256) == 0) {
            return listed_hash_at + 1;
        }
    }
    return 0;
}

static void
begin_transfer(const struct images_asker *who, const Hr__ImageAsk *ask)
{
    json_auto_t *study = NULL, *files = NULL;
    const enum images_reason why = engine_images_find(who, ask, &study, &files);
    if (attachments_place(files, ask->attachment) == 0) {
        engine_images_log_refusal(who, ask);
        images_refuse(who, why == IMAGES_FORBIDDEN ? why : IMAGES_NO_RESULT);
        return;
    }

    struct transfer *transfer = free_place(who);
    if (transfer == NULL) {
        images_refuse(who, IMAGES_BUSY);
        return;
    }

    *transfer = (struct transfer){.who = *who, .basis = basis_copy(ask->basis)};
    if (attachments_read(who->network, ask->attachment, &transfer->content, &transfer->count) !=
        STATUS_OK) {
        images_refuse(who, IMAGES_NO_STUDY);
        return;
    }

    /* The issuer's own access was already logged with its RPC. */
    if (engine_images_is_issuer(who, ask->leaf->index)) {
        send_part(transfer, who, 0);
        return;
    }

    randombytes_buf(transfer->handle, sizeof transfer->handle);
    transfer->viewing = viewing_by(who, ask->leaf->index, ask->asked);
    transfer->viewing.attachment = true;
    engine_write(who->network->engine, &transfer->job, STORE_EXCHANGE, 1024, write_access,
                 access_logged, transfer);
}

void
attachments_asked(const struct images_asker *who, const Hr__ImageAsk *ask)
{
    if (ask->what == IMAGES_ATTACHMENT) {
        begin_transfer(who, ask);
        return;
    }

    struct transfer *all = transfers_of(who->network->engine);
    for (struct transfer *transfer = all;
         ask->door.len == IMAGES_DOOR_BYTES && transfer < all + TRANSFERS_MAX; transfer++) {
        if (transfer->used_ms != 0 && transfer->who.network == who->network &&
            strcmp(transfer->who.institution, who->institution) == 0 &&
            sodium_memcmp(transfer->handle, ask->door.data, IMAGES_DOOR_BYTES) == 0) {
            send_part(transfer, who, ask->slice);
            return;
        }
    }
    images_refuse(who, IMAGES_CLOSED);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct transfer *all = transfers_of(engine);
    (void)now_ms;
    for (struct transfer *transfer = all; transfer < all + TRANSFERS_MAX; transfer++) {
        if (transfer->used_ms != 0 && net_time_ms() - transfer->used_ms > IDLE_MS) {
            end_transfer(transfer);
        }
    }
}

static void
on_close(struct engine *engine)
{
    for (size_t i = 0; i < TRANSFERS_MAX; i++) {
        end_transfer(&transfers_of(engine)[i]);
    }
}

const struct part engine_transfers_part = {
    .state_bytes = TRANSFERS_MAX * sizeof(struct transfer), .tick = on_tick, .close = on_close};
