/* A row is the digest in 8 bytes, and a byte that says whether it was replayed. */
#include "node/results/publish/journal/settings.h"

#include "proto/base.h"
#include "proto/bigend.h"

enum { ROW_BYTES = 9 };

enum status
settings_put(struct store_txn *txn, const char *network, const char *name, uint64_t digest,
             bool replayed)
{
    uint8_t row[ROW_BYTES] = {[8] = replayed};
    put_be64(row, digest);
    return store_kv_put(txn, SPACE_SETTINGS, text_view(network), text_view(name),
                        (struct view){row, sizeof row});
}

enum status
settings_next(struct store_txn *txn, const char *network, struct setting *setting)
{
    struct view name, row;
    TRY(store_kv_next(txn, SPACE_SETTINGS, text_view(network), text_view(setting->name), &name,
                      &row));
    if (name.count >= sizeof setting->name || row.count != ROW_BYTES) {
        return STATUS_CORRUPT;
    }
    *setting = (struct setting){.digest = get_be64(row.bytes), .replayed = row.bytes[8] != 0};
    memcpy(setting->name, name.bytes, name.count);
    return STATUS_OK;
}

enum status
settings_admit(struct store_txn *txn, const char *network, const char *sender)
{
    struct setting setting = {0};
    enum status st;
    /* Token settings pause no input and sort last, so stop at the first one. */
    while ((st = settings_next(txn, network, &setting)) == STATUS_OK &&
           !text_begins(text_view(setting.name), SETTING_OF_TOKEN)) {
        const bool is_of_other = sender != NULL &&
                                 text_begins(text_view(setting.name), SETTING_OF_SOURCE) &&
                                 strcmp(setting.name + strlen(SETTING_OF_SOURCE), sender) != 0;
        if (setting.replayed && !is_of_other) {
            return STATUS_NOT_YET;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

const char *
settings_paused_text(void)
{
    return _("this input is paused, because the restore has undone a change to its settings; "
             "huren todo says what to repeat");
}
