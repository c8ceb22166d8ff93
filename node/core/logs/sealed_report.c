#include "node/core/logs/sealed_report.h"

#include "crypto/keys.h"
#include "proto/base.h"

enum status
sealed_report_open(struct sealed_report sealed, const uint8_t k[KEY_BYTES],
                   struct pb_arena *arena, Hr__Report **out)
{
    uint8_t *plain = xmalloc(sealed.record.count + 1);
    size_t count = 0;
    ProtobufCMessage *message = NULL;
    enum status st = record_open_with_k(sealed.record, k, sealed.network, sealed.issuer, plain,
                                        sealed.record.count, &count);
    st = st == STATUS_OK ? STATUS_OK : STATUS_BAD_KEY;
    THEN(st, pb_unpack(&hr__report__descriptor, (struct view){plain, count}, REPORT_BYTES_MAX,
                       arena, &message));
    free_secret(plain, sealed.record.count);
    *out = st == STATUS_OK ? (Hr__Report *)message : NULL;
    return st;
}
