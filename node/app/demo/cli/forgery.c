/* demo/cli/forgery.c: the step of the tour in which somebody changes a value in its evidence.
 */
#define _GNU_SOURCE /* for memmem() */
#include "node/app/demo/cli/tour.h"

#include "proto/base.h"

#include "crypto/record.h"
#include "node/exchange/evidence/evidence.h"
#include "node/exchange/evidence/format.h"
#include "proto/evidence.pb-c.h"
#include "proto/pbcheck.h"

/* Change "4.7" to "3.7" in the encrypted report of an evidence file.  The file carries the
 * report's key, so a forger can decrypt the report and encrypt it again. */
static enum status
change_value(uint8_t *file, size_t count, const Hr__Evidence *evidence)
{
    uint8_t *record = memmem(file, count, evidence->record.data, evidence->record.len);
    assert(record != NULL);
    record_toggle_cipher(record, evidence->record.len, evidence->k.data);
    uint8_t *value = memmem(record, evidence->record.len, "4.7", 3);
    if (value == NULL) {
        return STATUS_NOT_FOUND;
    }
    value[0] = '3';
    record_toggle_cipher(record, evidence->record.len, evidence->k.data);
    return STATUS_OK;
}

void
tour_forgery(struct stage *stage)
{
    if (!stage_is_well(stage)) {
        return;
    }

    const size_t head = strlen(EVIDENCE_HEAD);
    char error[FILE_ERROR_CHARS];
    uint8_t *file = NULL;
    size_t count = 0;
    struct pb_box box;
    pb_box_init(&box);

    enum status st = file_read("potassium.hre", EVIDENCE_BYTES_MAX, &file, &count, error);
    THEN(st, pb_open(&box, &hr__evidence__descriptor, (struct view){file + head, count - head},
                     EVIDENCE_BYTES_MAX));
    THEN(st, change_value(file, count, box.message));
    THEN(st, file_write("forged.hre", (struct view){file, count}, 0600, true, error));
    pb_close(&box);
    free(file);
    if (st != STATUS_OK) {
        stage_fail(stage, "forged.hre", status_text(st));
    }

    stage_tell(stage,
               _("Somebody changes the potassium in a copy of that file from 4.7 to 3.7."));
    stage_show_whole(stage, AUTHORITY, CLI_NO, ARGS("verify", "forged.hre", "--compact"));
}
