#include "node/exchange/images/daemon/viewings.h"

#include "proto/base.h"

#include "node/core/logs/parties.h"
#include "node/exchange/lookup/daemon/stated.h"
#include "proto/log.pb-c.h"

struct viewing_job {
    struct job job;
    struct viewing viewing;
    uint32_t why;
};

struct viewing
viewing_of(struct network *network, const char *institution, const char *origin, uint64_t leaf,
           const struct hash *asked)
{
    struct viewing viewing = {.network = network, .leaf = leaf, .asked = *asked};
    snprintf(viewing.institution, sizeof viewing.institution, "%s", institution);
    snprintf(viewing.origin, sizeof viewing.origin, "%s", origin);
    return viewing;
}

struct viewing
viewing_by(const struct images_asker *who, uint64_t leaf, ProtobufCBinaryData asked)
{
    struct hash hash = {{0}};
    if (asked.len == HASH_BYTES) {
        memcpy(hash.bytes, asked.data, HASH_BYTES);
    }
    struct viewing viewing =
        viewing_of(who->network, who->institution, who->network->pub.origin, leaf, &hash);
    memcpy(viewing.member, who->member, sizeof viewing.member);
    viewing.is_issuer = true;
    return viewing;
}

enum status
viewing_write(const struct viewing *viewing, struct store_txn *txn, uint32_t why,
              Hr__Basis *basis)
{
    char issuer[INSTITUTION_CHARS_MAX + 1] = "";
    Hr__Opened opened;
    Hr__ExchEntry entry = engine_opened_entry(&opened, viewing->institution, why);
    Hr__Leaf result = parties_leaf(viewing->origin, viewing->leaf);
    opened.what = (ProtobufCBinaryData){why == OPENED_IMAGES_COPIED ? 0 : HASH_BYTES,
                                        (uint8_t *)(uintptr_t)viewing->asked.bytes};
    opened.attachment = viewing->attachment;
    opened.leaf = &result;
    opened.basis = basis;
    (void)parties_publisher(txn, viewing->origin, viewing->leaf, issuer);
    parties_mark(&entry, viewing->is_issuer ? issuer : viewing->member,
                 viewing->is_issuer ? viewing->member : issuer);
    return engine_exch_log(viewing->network, txn, &entry, NULL);
}

static enum status
write_viewing(struct store_txn *txn, void *ctx)
{
    const struct viewing_job *job = ctx;
    return viewing_write(&job->viewing, txn, job->why, NULL);
}

void
viewing_log(struct viewing *viewing, uint32_t why)
{
    if (viewing->network == NULL) {
        return;
    }
    struct viewing_job *viewing_job = xcalloc(1, sizeof *viewing_job);
    viewing_job->viewing = *viewing;
    viewing_job->why = why;
    engine_write(viewing->network->engine, &viewing_job->job, STORE_EXCHANGE, 1024,
                 write_viewing, engine_written, viewing_job);
    viewing->network = NULL;
}
