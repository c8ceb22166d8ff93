#include "node/core/logs/reader.h"

enum status
reader_entry(void *context, uint64_t index, struct view *entry)
{
    struct reader *reader = context;
    if (index < reader->from || index - reader->from >= reader->count) {
        reader->from = index;
        enum status st = store_entries_get(reader->txn, reader->log, index, TILE_HASHES,
                                           reader->entries, &reader->count);
        if (st != STATUS_OK || reader->count == 0) {
            /* The batch may have failed because of another entry, so read this one alone. */
            reader->count = 0;
            return store_entry_get(reader->txn, reader->log, index, entry);
        }
    }
    *entry = reader->entries[index - reader->from];
    return STATUS_OK;
}
