#include "node/core/logs/cosigned.h"

#include <stdio.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/cosignature.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "store/log.h"

size_t
cosigned_lines(struct view bytes, uint64_t *size)
{
    struct note note;
    struct checkpoint c;
    size_t lines = 0;
    *size = 0;
    if (note_parse(bytes, &note) != STATUS_OK || checkpoint_parse(note.text, &c) != STATUS_OK) {
        return 0;
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        lines += note.signatures[i].payload_count == COSIGNATURE_PAYLOAD_BYTES;
    }
    *size = c.size;
    return lines;
}

int64_t
cosigned_at(struct view bytes, const char *network, const char *witness)
{
    struct note note;
    char name[KEY_NAME_CHARS_MAX + 1];
    int64_t at_s = 0;
    int count = snprintf(name, sizeof name, "%s/%s/witness", network, witness);
    if (count < 0 || (size_t)count >= sizeof name || note_parse(bytes, &note) != STATUS_OK) {
        return 0;
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        const struct note_signature *s = &note.signatures[i];
        if (s->payload_count == COSIGNATURE_PAYLOAD_BYTES && text_is(s->name, name)) {
            int64_t time_s = (int64_t)get_be64(s->payload);
            at_s = time_s > at_s ? time_s : at_s;
        }
    }
    return at_s;
}

/* How many entries a head covers, without a look at its signatures: they are most of a note. */
static uint64_t
size_of(struct view note)
{
    struct checkpoint c;
    size_t n = note.count > 0 ? 1 : 0;
    while (n < note.count && (note.bytes[n] != '\n' || note.bytes[n - 1] != '\n')) {
        n++; /* an empty line ends the text */
    }
    return checkpoint_parse((struct view){note.bytes, n}, &c) == STATUS_OK ? c.size : 0;
}

enum status
cosigned_note(struct store_txn *txn, uint32_t log, uint64_t leaf, struct view *note)
{
    struct view offered;
    uint64_t size;
    enum status st = store_note_get(txn, log, STORE_NOTE_COSIGNED, note);
    if (st == STATUS_OK && size_of(*note) > leaf) {
        return STATUS_OK;
    }
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    enum status newer = store_note_get(txn, log, STORE_NOTE_OFFERED, &offered);
    if (newer == STATUS_OK && size_of(offered) > leaf && cosigned_lines(offered, &size) > 0) {
        *note = offered;
        return STATUS_OK;
    }
    return newer == STATUS_OK || newer == STATUS_NOT_FOUND ? st : newer;
}
